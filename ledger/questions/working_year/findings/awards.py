"""Findings on awards: against the rules, based on changed facts, missing steps, over quota.

For steps and quotas the events of each award are checked by day. A finding begins with the
event that breaks a rule, and is cured by the event after which the rule is met (R-25, R-26).

A "verdict" is the unit's eligibility on the day of a nomination, proposal or decision. A
"flag" marks a granted award for review. A "place" is one slot of an award's quota, given by
rank. To "lower" a unit is to allow it only a lower award than its points would earn.

A finding reports a breach of the rules. Each check reads a `Dossier`: the valid events of one
cluster in one season, whose `code` is the season's. A `level` is an award's code.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from heapq import merge
from itertools import dropwhile
from typing import NamedTuple

from ledger.aggregates.award import (
    Award,
    AwardCancelled,
    AwardDecided,
    AwardNominated,
    AwardReviewFlagged,
    Level,
)
from ledger.aggregates.award.wording import recorded_names
from ledger.aggregates.guidance import Guidance, QuotaTieDecided
from ledger.aggregates.scorecard import Scorecard
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, join_messages, prefer_english
from ledger.kernel.events import AnyRecorded
from ledger.kernel.topics import clause_about
from ledger.projections.day_order import day_keys, in_day_order, is_before
from ledger.questions.awarding.award_register import case_of_award
from ledger.questions.awarding.downgrades import downgrade_slot_fault
from ledger.questions.awarding.ended_nominations import (
    EndedNominations,
    ended_nominations,
    was_nominated,
)
from ledger.questions.awarding.first_verdicts import late_entries, with_first_verdict
from ledger.questions.awarding.place_views import why_ranked_too_low
from ledger.questions.awarding.recorded_steps import step_codes_in, unrecorded_step_codes
from ledger.questions.quotations import quote_event, quote_verdict, translate_award_name
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.findings.finding import Finding, clause_of, cure_fields
from ledger.rulebook.awarding import (
    AwardCase,
    Contradiction,
    contradictions,
    describe_voided_grounds,
)
from ledger.rulebook.placing import Placing, comparable_scores, depends_on_cluster
from ledger.rulebook.regulation import Regulation

_REPORTED_SEPARATELY = frozenset({"AGAINST_RULES", "OVER_QUOTA"})
"""Faults that `steps_left_out` skips, because other functions report them."""
_STAGES = {
    "GRANTED": phrase("được tặng"),
    "PROPOSED": phrase("được đề nghị"),
    "NOMINATED": phrase("được suy tôn"),
}
"""The stages at which a unit uses up a slot of the quota, the most advanced first."""


class _Gap(NamedTuple):
    """Something that an award lacks: since which event, the award's case then, and the fault."""

    since: AnyRecorded
    case: AwardCase
    fault_code: str


def awards(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on awards against the rules, and on grants flagged for review (R-26, R-27)."""
    for unit, award in dossier.awards.items():
        for step in (step for step in award.verdict_events() if step.facts.against_rules):
            grounds = step.facts.verdict.positions
            void = describe_voided_grounds(p for p in grounds if p in dossier.void)
            says = phrase("{step}{void}", step=_against_rules(step), void=void)
            yield Finding(
                code="AGAINST_RULES",
                clause=clause_of(step, dossier.rules) or clause_about("award.conditions"),
                rule="R-26", says=with_first_verdict(says, step), unit=unit,
                positions=tuple(dict.fromkeys((step.position, *grounds, *late_entries(step)))),
                arose_on=step.on, **cure_fields(_cancellations(award, step)),
            )  # fmt: skip
        for flag, closed_by in award.reviews:
            if flag.facts.level not in award.decisions:  # raised by hand, on a grant since voided
                continue
            cures = filter(None, (closed_by, *_cancellations(award, flag)))
            positions = flag.facts.decided, flag.facts.because_of, flag.position
            yield Finding(
                code="MOVED_AFTER_AWARD",
                clause=clause_of(flag, dossier.rules) or clause_about("award.decide"),
                rule="R-27", says=_describe_review_flag(flag.facts), unit=unit,
                positions=tuple(dict.fromkeys(positions)), arose_on=flag.on, **cure_fields(cures),
            )  # fmt: skip


def _against_rules(step: AnyRecorded) -> str:
    verdict = prefer_english(quote_verdict(step.facts.verdict, step.facts.display_names))
    quote = quote_event(step.facts)
    return both(quote, f"{prefer_english(quote)}, against the verdict of that day: {verdict}")


def _describe_review_flag(flag: AwardReviewFlagged) -> str:
    award = prefer_english(translate_award_name(flag.display_names.award(flag.level)))
    before, after = (
        prefer_english(quote_verdict(verdict, flag.display_names))
        for verdict in (flag.before, flag.after)
    )
    return both(
        flag.words(),
        f"{award}, granted in event {flag.decided}, was flagged for review because of event "
        f"{flag.because_of}. When granted: {before}. After that event: {after}",
    )


def _cancellations(award: Award, recorded: AnyRecorded) -> Iterator[AnyRecorded]:
    """Yield the cancellations of an award that follow one of its events."""
    since = dropwhile(lambda event: event is not recorded, award.past)
    return (
        event for event in since
        if type(event.facts) is AwardCancelled and event.facts.level == recorded.facts.level
    )  # fmt: skip


def steps_left_out(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on what an award lacks, such as a ballot, publication or nomination.

    Standards, proposal and file count too (B.III.1.1, A.II.2.1.c, B.II.3, B.III.3). Each unit's
    award events are replayed: a "gap" opens when something is lacking, until an event cures it.
    """
    guidance = guidance_of(dossier)
    histories = _awards(dossier)
    firsts: dict[str, AnyRecorded] = {}
    for event in _merged_by_day(histories):
        for step in step_codes_in([event]):
            firsts.setdefault(step, event)

    def to_finding(gap: _Gap, cure: AnyRecorded | None) -> Finding:
        """Build a gap's finding, given the steps that the cluster had recorded before the cure."""
        since, case, fault_code = gap
        unit = Award.part(since.stream, "unit")
        cluster_steps = frozenset(
            step
            for step, event in firsts.items()
            if not cure or (is_before(event, cure) and event.act != cure.act)  # act: its command
        )
        # A step that no unit has on record may have been taken; it is not held against this one.
        excused_steps = unrecorded_step_codes(
            cluster_steps, dossier.with_errors.get(since.stream, ()), case.level
        )
        faults = contradictions(case._replace(unrecorded_steps=excused_steps), dossier.rules)
        award_name = recorded_names(histories[unit])[case.level]
        fault = next(fault for fault in faults if fault.code == fault_code)
        return _finding(unit, award_name, fault, since, cure)

    for unit, history in histories.items():
        state = Award(stream=Award.stream_id(dossier.code, unit))
        open_gaps: dict[tuple[Level, str], _Gap] = {}
        for count, recorded in enumerate(history, start=1):
            state = state.after(recorded)
            cases = (
                case_of_award(state, lv, guidance) for lv in dossier.rules.in_order(state.levels)
            )
            gaps = _gaps_after(history[:count], cases, dossier.rules)
            for key in [k for k in open_gaps if k not in gaps]:
                yield to_finding(open_gaps.pop(key), recorded)
            for key, gap in gaps.items():
                open_gaps.setdefault(key, gap)
        yield from (to_finding(gap, None) for gap in open_gaps.values())


def _gaps_after(
    history: Sequence[AnyRecorded], cases: Iterable[AwardCase], rules: Regulation
) -> dict[tuple[Level, str], _Gap]:
    """Return what a unit's awards lack after the last event of `history`, by level and code."""
    gaps: dict[tuple[Level, str], _Gap] = {}
    for case in cases:
        for fault in contradictions(case, rules):
            if fault.code in _REPORTED_SEPARATELY:
                continue
            if fault.code != "NOT_NOMINATED" or not was_nominated(history, case.level, rules):
                gaps[case.level, fault.code] = _Gap(history[-1], case, fault.code)
    return gaps


def over_quota(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on awards with too many units, and on units that have no slot by rank."""
    cluster = dossier.cluster.code(1)
    quotas = {
        level: quota
        for (quota_cluster, level), quota in guidance_of(dossier).quotas.items()
        if quota_cluster == cluster and level in dossier.rules.rank
    }
    histories = _awards(dossier)
    has_award_events = any(histories.values())
    placing = None
    if has_award_events and depends_on_cluster(dossier.rules):
        # Here the regulation allots the slots by rank ("placing"), so its limits are the quotas.
        placing = dossier.result.placing
        limits = {level: slots.limit for level, slots in placing.awards.items()}
        quotas = {level: limit for level, limit in limits.items() if limit is not None}
    # A nomination that has ended uses no slot.
    dropped_awards = (
        ended_nominations(dossier.result) if has_award_events and (quotas or placing) else {}
    )
    yield from _exceeded_quotas(dossier, histories, quotas, dropped_awards)
    yield from _without_slot(dossier, placing, dropped_awards)


def _exceeded_quotas(
    dossier: Dossier,
    histories: Mapping[str, Sequence[AnyRecorded]],
    quotas: Mapping[Level, int],
    dropped_awards: EndedNominations,
) -> Iterator[Finding]:
    """Replay all units' award events, and yield a finding for each period over a quota."""
    states = {unit: Award(stream=Award.stream_id(dossier.code, unit)) for unit in histories}
    exceeded_since: dict[Level, AnyRecorded] = {}
    last_excess: dict[Level, str] = {}
    for event in _merged_by_day(histories):
        unit = Award.part(event.stream, "unit")
        states[unit] = states[unit].after(event)
        for level, quota in quotas.items():
            contenders = {
                code: state for code, state in states.items() if (code, level) not in dropped_awards
            }
            if excess := _excess(dossier, contenders, level, quota):
                exceeded_since.setdefault(level, event)
                last_excess[level] = excess
                continue
            since = exceeded_since.pop(level, None)
            if since and not _is_one_nomination(since, event):
                finding = _over_quota_finding(dossier, level, quota, since, cure=event)
                yield replace(finding, detail=last_excess[level])
    for level, since in exceeded_since.items():
        finding = _over_quota_finding(dossier, level, quotas[level], since, cure=None)
        yield replace(finding, detail=last_excess[level])


def _is_one_nomination(first: AnyRecorded, last: AnyRecorded) -> bool:
    """Return whether an excess lasted only while one day's nominations were entered one by one."""
    return first.on == last.on and type(first.facts) is type(last.facts) is AwardNominated


def _excess(dossier: Dossier, states: Mapping[str, Award], level: Level, quota: int) -> str:
    """Describe the units at the most advanced stage that exceeds the quota; empty if none does."""
    taking = {unit: state.stages_in_quota(level) for unit, state in states.items()}
    for stage, verb in _STAGES.items():
        units = [unit for unit in taking if stage in taking[unit]]
        if len(units) <= quota:
            continue
        positions = {states[unit].decisions[level].position for unit in units if stage == "GRANTED"}
        grants = (
            decision.facts
            for decision in dossier.events_of(AwardDecided, "award")
            if decision.position in positions
        )
        papers = "; ".join(dict.fromkeys(grant.document.printed for grant in grants))
        return phrase(
            ": số suất là {quota}, nhưng {count} đơn vị {stage} là {units}{papers}",
            quota=quota, count=len(units), stage=verb, units=units,
            papers=papers and f" ({papers})",
        )  # fmt: skip
    return ""


def _without_slot(
    dossier: Dossier, placing: Placing | None, dropped_awards: EndedNominations
) -> Iterator[Finding]:
    """Yield findings on awards that a unit is up for, though its rank now gives it no slot."""
    for unit, state in dossier.awards.items():
        for award in (award for award in dossier.rules.awards if state.stages(award.code)):
            if (unit, award.code) in dropped_awards:
                continue
            says = why_ranked_too_low(placing, dossier.rules, unit, award.code) if placing else None
            says = says or downgrade_slot_fault(
                state, award.code, dossier.rules, lambda: dossier.result
            )
            if says:
                since = next(r for r in state.past if r.facts.level == award.code)
                outside = Contradiction("OUTSIDE_PLACES", award.clause, says)
                yield _finding(unit, award.name, outside, since, None)


def unequal_ties(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings where the council broke a tie between unequal units (B.III.2, R-25)."""
    cluster = dossier.cluster.code(1)
    decisions = in_day_order(
        decision
        for decision in dossier.events_of(QuotaTieDecided, "guidance")
        if decision.facts.cluster == cluster
    )
    for count, recorded in enumerate(decisions, start=1):
        cards = {unit: _card_before(dossier, unit, recorded) for unit in recorded.facts.units}
        totals = {unit: card.total for unit, card in cards.items()}
        figures, _ = comparable_scores(
            {u: (totals[u], card.scale.total) for u, card in cards.items()}
        )
        is_real_tie = len({figures.get(unit) for unit in cards}) <= 1
        if is_real_tie:
            continue
        later = [
            decision
            for decision in decisions[count:]
            if decision.facts.level == recorded.facts.level
        ]
        award = translate_award_name(recorded.facts.display_names.award(recorded.facts.level))
        units = [phrase("{unit} {points}", unit=unit, points=totals[unit]) for unit in totals]
        yield Finding(
            code="UNEQUAL_TIE", clause=clause_about("award.quota"), rule="R-25",
            says=phrase(
                "Hội đồng quyết định thứ tự xét {award} giữa các đơn vị không ngang điểm: {units}",
                award=award, units=join_messages("; ", units),
            ),
            positions=(recorded.position,), arose_on=recorded.on, **cure_fields(later),
        )  # fmt: skip


def _card_before(dossier: Dossier, unit: str, decision: AnyRecorded) -> Scorecard:
    """Return a unit's card as it was when something was decided."""
    stream = Scorecard.stream_id(dossier.code, unit)
    history = [r for r in dossier.streams.get(stream, ()) if is_before(r, decision)]
    return Scorecard.folded(stream, history)


def guidance_of(dossier: Dossier) -> Guidance:
    """Return the annual guidance of the season as it stands."""
    stream = Guidance.stream_id(dossier.code)
    return Guidance.folded(stream, dossier.streams.get(stream, ()))


def _awards(dossier: Dossier) -> Mapping[str, tuple[AnyRecorded, ...]]:
    """Return each unit's award events by day. Review flags are no steps, and are left out."""
    return {
        unit: tuple(event for event in award.past if type(event.facts) is not AwardReviewFlagged)
        for unit, award in dossier.awards.items()
    }


def _merged_by_day(histories: Mapping[str, Sequence[AnyRecorded]]) -> Iterable[AnyRecorded]:
    """Return the award events of all units by day, keeping each unit's own order."""
    keys = day_keys(event for history in histories.values() for event in history)
    return merge(*histories.values(), key=lambda event: keys[event.position])


def _finding(
    unit: str,
    award: str,
    contradiction: Contradiction,
    since: AnyRecorded,
    cure: AnyRecorded | None,
) -> Finding:
    says = phrase(
        "{unit}, {award}: {says}",
        unit=unit,
        award=translate_award_name(award),
        says=contradiction.says,
    )
    return Finding(
        code=contradiction.code, clause=contradiction.clause, rule="R-26", says=says, unit=unit,
        positions=tuple(dict.fromkeys((since.position, *contradiction.positions))),
        only_unrecorded=not contradiction.serious,
        arose_on=since.on, **cure_fields([cure] if cure else []),
    )  # fmt: skip


def _over_quota_finding(
    dossier: Dossier, level: Level, quota: int, since: AnyRecorded, cure: AnyRecorded | None
) -> Finding:
    is_guided = guidance_of(dossier).quotas.get((dossier.cluster.code(1), level)) == quota
    award = dossier.rules.awards[dossier.rules.rank[level]]
    return Finding(
        code="OVER_QUOTA", clause=clause_about("award.quota") if is_guided else award.clause,
        says=phrase(
            "Cụm, khối có nhiều hơn {quota} đơn vị cho {award} theo hướng dẫn hằng năm" if is_guided
            else "Cụm, khối có nhiều hơn {quota} đơn vị cho {award} theo quy định",
            quota=quota, award=translate_award_name(dossier.rules.award_name(level)),
        ),
        rule="R-25", positions=(since.position,), arose_on=since.on,
        **cure_fields([cure] if cure else []),
    )  # fmt: skip
