"""Findings on awards: against the rules, based on changed facts, missing steps, over quota.

For steps and quotas the events of each award are checked in order. A finding begins with the
event that breaks a rule, and is cured by the event after which the rule is met (R-25, R-26).

A "verdict" is the computed eligibility stored with a nomination, proposal or decision. A
"flag" marks a granted award for review. A "place" is one slot of an award's quota, given by
rank. To "lower" a unit is to allow it only a lower award than its points would earn.

A finding reports a breach of the rules. Each check reads a `Dossier`: the valid events of one
cluster in one season, whose `code` is the season's. A `level` is an award's code.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from ledger.aggregates.award import (
    Award,
    AwardCancelled,
    AwardDecided,
    AwardNominated,
    AwardProposed,
    AwardReviewFlagged,
    Level,
    contradicts,
)
from ledger.aggregates.award.award import needs_review
from ledger.aggregates.award.wording import recorded_names
from ledger.aggregates.guidance import Guidance, QuotaTieDecided
from ledger.aggregates.scorecard import Scorecard
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, join_messages, prefer_english
from ledger.kernel.events import AnyRecorded
from ledger.kernel.topics import clause_about
from ledger.questions.awarding.award_grounds import (
    AwardGrounds,
    case_without,
    facts_after,
    verdict_to_record,
)
from ledger.questions.awarding.award_register import case_of_award
from ledger.questions.awarding.downgrades import downgrade_slot_fault, without_double_downgrades
from ledger.questions.awarding.ended_nominations import (
    EndedNominations,
    ended_nominations,
    was_nominated,
)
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
    steps: list[AnyRecorded] = [
        *dossier.events_of(AwardNominated, "award"),
        *dossier.events_of(AwardProposed, "award"),
        *dossier.events_of(AwardDecided, "award"),
    ]
    for recorded in steps:
        if recorded.facts.against_rules:
            void = describe_voided_grounds(
                position
                for position in recorded.facts.verdict.positions
                if position in dossier.void
            )
            yield Finding(
                code="AGAINST_RULES",
                clause=clause_of(recorded, dossier.rules) or clause_about("award.conditions"),
                rule="R-26", says=phrase("{step}{void}", step=_against_rules(recorded), void=void),
                unit=Award.part(recorded.stream, "unit"),
                positions=(recorded.position, *recorded.facts.verdict.positions),
                arose_on=recorded.on, **cure_fields(_cancellations(dossier, recorded)),
            )  # fmt: skip
    flagged_in = dict.fromkeys(r.stream for r in dossier.events_of(AwardReviewFlagged, "award"))
    states = (Award.folded(stream, dossier.streams[stream]) for stream in flagged_in)
    for flag, closed_by in (review for award in states for review in award.reviews):
        cures = filter(None, (closed_by, *_cancellations(dossier, flag)))
        yield Finding(
            code="MOVED_AFTER_AWARD",
            clause=clause_of(flag, dossier.rules) or clause_about("award.decide"),
            rule="R-27", says=_describe_review_flag(flag.facts),
            unit=Award.part(flag.stream, "unit"),
            positions=(flag.facts.decided, flag.facts.because_of, flag.position),
            arose_on=flag.on, **cure_fields(cures),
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


def rejudge_by_event_day(dossier: Dossier, findings: Iterable[Finding]) -> Iterator[Finding]:
    """Yield the findings, rejudging AGAINST_RULES ones by the facts of the event's own day.

    Older releases stored verdicts that counted later facts. If only those speak against an
    event, its finding is dropped or, for a decision, becomes MOVED_AFTER_AWARD (to be reviewed).
    A finding is also dropped if its only cause is that the unit was lowered twice.
    """
    for finding in findings:
        if finding.code != "AGAINST_RULES" or not finding.unit:
            yield finding
            continue
        stream = Award.stream_id(dossier.code, finding.unit)
        step = next(r for r in dossier.streams[stream] if r.position == finding.positions[0])
        if is_lowered_twice(dossier, step):
            continue
        dated_later = facts_after(dossier.streams, finding.unit, step.on) if step.dated else []
        wrongly_counted = [event for event in dated_later if event.order < step.order]
        if not wrongly_counted:
            yield finding
            continue
        facts = step.facts
        rejudged_facts = _rejudged_without(dossier, step, wrongly_counted)
        # A position that a wrongly counted event now occupies is void only through a correction.
        grounds = {*finding.positions} - {event.stands_at for event in wrongly_counted}
        if rejudged_facts.against_rules or dossier.void & grounds:  # or a ground was voided
            yield finding
        elif type(facts) is AwardDecided:
            says = phrase(  # the verdict on the day of the grant, and the one by later events
                "{unit}, {award}: khi tặng ngày {day} {then}; theo việc xảy ra sau đó thì {now}",
                unit=finding.unit,
                award=translate_award_name(facts.display_names.award(facts.level)), day=step.on,
                then=quote_verdict(rejudged_facts.verdict, facts.display_names),
                now=quote_verdict(facts.verdict, facts.display_names),
            )  # fmt: skip
            yield replace(
                finding, code="MOVED_AFTER_AWARD", rule=finding.rule and "R-27", says=says
            )


def _rejudged_without(
    dossier: Dossier, step: AnyRecorded, excluded: Sequence[AnyRecorded]
) -> AwardNominated | AwardProposed | AwardDecided:
    """Return a step's payload with the verdict it would have had without the `excluded` events."""
    before_step = {
        stream: [event for event in history if event.order < step.order]
        for stream, history in dossier.streams.items()
    }
    award = Award.folded(step.stream, before_step[step.stream])
    facts: AwardNominated | AwardProposed | AwardDecided = step.facts
    regulation_id = step.facts.verdict.regulation
    rules = dossier.regulation_by_id(regulation_id) if regulation_id else dossier.rules
    case = case_without(before_step, award, step.on, excluded)
    verdict = verdict_to_record(case, facts.level, award, rules)
    return facts.model_copy(
        update={"verdict": verdict, "contradicts": contradicts(facts.level, verdict, rules)}
    )


def is_lowered_twice(dossier: Dossier, step: AnyRecorded) -> bool:
    """Return whether a stored step is against the rules only by a second lowering."""
    steps = _lowered_once(dossier, step.stream).verdict_events()
    return any(r.position == step.position and not r.facts.against_rules for r in steps)


def _lowered_once(dossier: Dossier, stream: str) -> Award:
    award = Award.folded(stream, dossier.streams[stream])
    return without_double_downgrades(
        award, dossier.cluster, lambda: dossier.streams, dossier.regulation_by_id
    )


def unflagged_grants(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on granted awards whose total changed without a review flag (R-27)."""
    for unit, history in _awards(dossier).items():
        decisions = {r.facts.level: r for r in history if isinstance(r.facts, AwardDecided)}
        card = dossier.streams.get(Scorecard.stream_id(dossier.code, unit), ())
        for level, grant in decisions.items():
            is_card_untouched_since = not card or card[-1].position < grant.position
            if grant.facts.outcome != "GRANTED" or is_card_untouched_since:
                continue
            grounds = AwardGrounds(dossier.result.units[unit], grant)
            cause = grounds.unflagged_event  # the event that changed the total
            if cause is None:
                continue
            now = grounds.current_verdict
            if now is None:  # the regulation no longer has the award
                continue
            if not (
                grounds.flags or needs_review(level, grounds.recorded_verdict, now, dossier.rules)
            ):
                continue
            with_voided = (event.facts for event in dossier.with_errors.get(grant.stream, ()))
            if any(
                type(facts) is AwardReviewFlagged and facts.after.points == now.points
                for facts in with_voided
            ):
                continue  # it had its flag, which was declared an error
            cancellations = [*_cancellations(dossier, grant)]
            if cancellations and cancellations[0].position < cause.position:
                continue
            yield Finding(
                code="MOVED_AFTER_AWARD", clause=clause_about("award.decide"), rule="R-27",
                says=phrase(
                    "{unit}, {award}: được tặng khi có {then} điểm, nay là {now} điểm; "
                    "chưa đánh dấu xem xét lại",
                    unit=unit, award=translate_award_name(grant.facts.display_names.award(level)),
                    then=grounds.recorded_verdict.points, now=now.points,
                ),
                unit=unit, positions=(grant.position, cause.position),
                arose_on=max(grant.on, cause.on), **cure_fields(cancellations),
            )  # fmt: skip


def _cancellations(dossier: Dossier, recorded: AnyRecorded) -> Iterator[AnyRecorded]:
    return (
        event for event in dossier.events_of(AwardCancelled, recorded.stream)
        if event.position > recorded.position and event.facts.level == recorded.facts.level
    )  # fmt: skip


def steps_left_out(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on what an award lacks, such as a ballot, publication or nomination.

    Standards, proposal and file count too (B.III.1.1, A.II.2.1.c, B.II.3, B.III.3). Each unit's
    award events are replayed: a "gap" opens when something is lacking, until an event cures it.
    """
    guidance = guidance_of(dossier)
    histories = _awards(dossier)
    firsts: dict[str, AnyRecorded] = {}
    events = (event for history in histories.values() for event in history)
    for event in sorted(events, key=lambda event: event.order):
        for step in step_codes_in([event]):
            firsts.setdefault(step, event)

    def to_finding(gap: _Gap, cure: AnyRecorded | None) -> Finding:
        """Build a gap's finding, given the steps that the cluster had recorded before the cure."""
        since, case, fault_code = gap
        unit = Award.part(since.stream, "unit")
        cluster_steps = frozenset(
            step
            for step, event in firsts.items()
            if not cure or (event.order < cure.order and event.act != cure.act)  # act: its command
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
    events = (event for history in histories.values() for event in history)
    for event in sorted(events, key=lambda event: event.order):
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
    histories = _awards(dossier)
    states = {
        unit: _lowered_once(dossier, Award.stream_id(dossier.code, unit)) for unit in histories
    }
    for unit, history in histories.items():
        state = states[unit]
        for award in (award for award in dossier.rules.awards if state.stages(award.code)):
            if (unit, award.code) in dropped_awards:
                continue
            says = why_ranked_too_low(placing, dossier.rules, unit, award.code) if placing else None
            says = says or downgrade_slot_fault(
                state, award.code, dossier.rules, lambda: dossier.result
            )
            if says:
                since = next(r for r in history if r.facts.level == award.code)
                outside = Contradiction("OUTSIDE_PLACES", award.clause, says)
                yield _finding(unit, award.name, outside, since, None)


def unequal_ties(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings where the council broke a tie between unequal units (B.III.2, R-25)."""
    cluster = dossier.cluster.code(1)
    decisions = [
        decision
        for decision in dossier.events_of(QuotaTieDecided, "guidance")
        if decision.facts.cluster == cluster
    ]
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
    history = [r for r in dossier.streams.get(stream, ()) if r.order < decision.order]
    return Scorecard.folded(stream, history)


def guidance_of(dossier: Dossier) -> Guidance:
    """Return the annual guidance of the season as it stands."""
    stream = Guidance.stream_id(dossier.code)
    return Guidance.folded(stream, dossier.streams.get(stream, ()))


def _awards(dossier: Dossier) -> Mapping[str, tuple[AnyRecorded, ...]]:
    streams = {m.unit: Award.stream_id(dossier.code, m.unit) for m in dossier.members}
    return {unit: tuple(dossier.streams[s]) for unit, s in streams.items() if s in dossier.streams}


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
