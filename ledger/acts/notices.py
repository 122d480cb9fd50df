"""Build the notices (warnings) that come with a command's receipt.

They report conflicts that the command causes or meets, documents that may have been entered
twice, and values that were assumed. A notice never blocks the command.

A `Reckoning` is a read-only view of the ledger at one point in time; for a dry run it
includes the unrecorded events. A unit's "grounds" are the facts that its awards depend on.
An "inversion" is a pair of events recorded in the opposite order to their dates. A "paper"
is a source document, a "card" a scorecard, and a "line" one of its criteria.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from decimal import Decimal
from functools import cache

from ledger.acts.judging import Judging
from ledger.aggregates.award import Award, AwardDecided, AwardNominated, AwardProposed
from ledger.aggregates.criteria import CriteriaSet, CriteriaSetIssued
from ledger.aggregates.grade import GradeDecided
from ledger.aggregates.paper import same_numbered
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import (
    CriterionAdjusted,
    CriterionScored,
    ReprimandApplied,
    ReprimandReversed,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import is_early, lines_set
from ledger.aggregates.scorecard.statement import statement
from ledger.aggregates.season import Season, SeasonOpened
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.kernel.values import viet, viet_day
from ledger.ledger import Ledger
from ledger.projections.cluster_result import result_around
from ledger.projections.eligibility import known_now, own_streams, verdict_for
from ledger.projections.history import units_of
from ledger.projections.inversions import days_of, inversions
from ledger.projections.marks import MARKING
from ledger.projections.projection import kind_of
from ledger.projections.rosters import rosters
from ledger.questions.answer import documents_of
from ledger.questions.awarding.award_grounds import case_without, facts_after
from ledger.questions.awarding.ground_conflicts import (
    GroundConflict,
    conflicts_in,
    ground_conflicts,
    on_other_criteria,
    out_of_order,
    quote_with_position,
)
from ledger.questions.disagreements.disputed import adjusted_after_keeping, keeping_decisions

_OF_ANY_SEASON = {"party-organisation", "paper", "conduct", "matter", "reprimand"}
_MAX_NOTICES = 5
"""The limit on conflict notices per command: recalling one document can affect every unit."""
_REPORT_ALL_CONFLICTS = {AwardNominated, AwardProposed, AwardDecided, GradeDecided, EnteredInError}
"""Event types whose author is told of all the unit's open conflicts, not only the new ones."""
_CLUSTER_CHANGES = {CriterionScored, CriterionAdjusted, ReprimandApplied, ReprimandReversed}
_EFFECTS = {
    "EXCLUDES": "excludes the unit",
    "UNMET": "does not meet the condition",
    "DEFERS": "defers the award",
    "LOWERS": "lowers the award",
}
"""English wording for each way in which a finding can count against an award."""


def notices_on(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[str]:
    """Return the notices for one command's events, which may be stored or come from a dry run."""
    try:
        return _notices(ledger, events)
    except Damaged as damage:  # the act may be recorded already, so it must not seem refused
        return [f"chưa xét được ảnh hưởng của việc này, vì {damage}"]


def _notices(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[str]:
    are_stored = not isinstance(ledger.journal, Judging)

    @cache
    def get_reckoning() -> Reckoning:
        if are_stored:
            return ledger.reckoning()
        return ledger.reckoning(Cut(events[0].position - 1)).supposing(events)

    new_positions = {event.position for event in events}
    relevant_events = [event for event in events if _may_conflict(event)]
    notices = list[str]()
    streams = {event.stream for event in relevant_events if not Scorecard.owns(event.stream)}
    for history in get_reckoning().histories(sorted(streams)).values() if streams else ():
        notices += _on_stream_conflicts(standing(history), events[0].position)
    cards = {event.stream for event in events if type(event.facts) is EnteredInError} - streams
    histories = get_reckoning().histories(sorted(cards)).values() if cards else ()
    notices += (says for card in histories for says in _remainders(card, events[0].position))
    notices += _against_council(get_reckoning, events)
    for event in (event for event in events if event.dated):
        notices += (
            conflict.says
            for conflict in _criteria_conflicts(get_reckoning, event)
            if event.position in conflict.positions
        )
    notices += (says for event in events for says in _on_downgrade(get_reckoning, event))
    fully_notified = {
        unit
        for event in events
        if type(event.facts) in _REPORT_ALL_CONFLICTS
        for unit in units_of(event)
    }
    for season, units in _units_by_season(get_reckoning, relevant_events).items():
        # Take what the read model already knows, and compute only the remaining units.
        conflicts_by_unit = dict[str, tuple[GroundConflict, ...]]()
        if are_stored:
            with ledger.glancing() as connection:
                now = known_now(connection, season, [*units])
            conflicts_by_unit = {
                unit: ground_conflicts(get_reckoning, season, unit, grounds)
                for unit, grounds in now.known.items()
            }
        if unread := units - conflicts_by_unit.keys():
            conflicts_by_unit |= conflicts_in(get_reckoning(), season, unread)
        for unit, conflicts in sorted(conflicts_by_unit.items()):
            notices += (
                conflict.says
                for conflict in conflicts
                if unit in fully_notified or new_positions & {*conflict.positions}
            )
    notices = [*dict.fromkeys(notices)]
    if not fully_notified and (surplus := notices[_MAX_NOTICES:]):
        notices[_MAX_NOTICES:] = [
            both(
                f"Còn {len(surplus)} điều tương tự; xem ở «Cần xem» sau khi ghi",
                f"Further notices of this kind: {len(surplus)}.",
            )
        ]
    grants = (
        event for event in events if type(event.facts) is AwardDecided and event.facts.contradicts
    )
    notices += (_against_rules(get_reckoning(), grant) for grant in grants)
    return [*notices, *on_assumed_values(events), *_on_noted_papers(events)]


def _against_rules(reckoning: Reckoning, grant: AnyRecorded) -> str:
    """Return a notice that lists the rules that a granted award breaks.

    The event stores the verdict but not the reasons, so the unit's case is assessed again.
    """
    season, unit = (Award.part(grant.stream, part) for part in ("season", "unit"))
    level, verdict = grant.facts.level, grant.facts.verdict
    ratings = reckoning.streams(PartyRating.stream_prefix(season))
    histories = reckoning.histories([*own_streams(season, unit), *ratings])
    later = facts_after(histories, unit, grant.on) if grant.dated else []
    case = case_without(histories, Award(stream=grant.stream), grant.on, later)
    rules = reckoning.regulations.by_id(case.regulation)
    _, assessment = verdict_for(case, level, verdict.requested, rules)
    vietnamese, english = [verdict.words(grant.facts.said)], []
    for finding in (finding for finding in assessment.findings if finding.effect in _EFFECTS):
        clause = rules.cite(finding.clause)
        vietnamese.append(finding.says + (f" ({clause})" if clause else ""))
        ground = finding.ground.lower().replace("_", " ")
        english.append(
            f"the {ground} {_EFFECTS[finding.effect]}" + (f" (clause {clause})" if clause else "")
        )
    most = f"at most {verdict.award}" if verdict.award else "no award"
    return both(
        f"Việc tặng {grant.facts.said.award(level)} cho {unit} trái với kết quả xét theo quy định: "
        + "; ".join(vietnamese),
        f"Granting {level} to {unit} breaks the rules, which allow {most}"
        + (f": {'; '.join(dict.fromkeys(english))}." if english else "."),
    )


def _on_noted_papers(events: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a notice for each document that a self-score's notes seem to cite for a deduction."""
    for event in events:
        if isinstance(facts := event.facts, SelfScoreSubmitted) and facts.noted_papers:
            leaves, points = (
                facts.summing().leaves,
                {line.criterion: line.points for line in facts.lines},
            )
            yield from (
                f"Theo ghi chú, sổ hiểu là {Scorecard.part(event.stream, 'unit')} đã tự trừ điểm ở "
                f"tiêu chí {paper.criterion} theo văn bản số {paper.number}"
                for paper in facts.noted_papers
                if points[paper.criterion] < leaves[paper.criterion].full
            )


def on_assumed_values(events: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a notice that lists the details that a document omitted, and that were assumed.

    Corrections and season imports are skipped, because they report their own assumptions.
    """
    new_events = (
        event for event in events if not event.corrects and "on" not in event.facts.stand_ins
    )
    omitted_details = dict.fromkeys(
        detail for event in new_events for detail in event.facts.unstated
    )
    if omitted_details:
        yield both(
            f"Văn bản không ghi {', '.join(omitted_details)}; sổ chỉ tạm lấy và ghi rõ như vậy",
            "The document omits some details; the values that were assumed are marked as such.",
        )


def _on_downgrade(get_reckoning: Callable[[], Reckoning], event: AnyRecorded) -> Iterator[str]:
    """Yield notices for a downgraded nominee: the award it drops to, and the one it drops from."""
    if type(facts := event.facts) is not AwardNominated or facts.verdict.headline != "DOWNGRADED":
        return
    season, unit = (Award.part(event.stream, part) for part in ("season", "unit"))
    rules = get_reckoning().regulations.by_id(event.regulation)
    lower = facts.said.award(facts.level)
    if facts.verdict.requested != facts.level:
        higher = rules.award_name(facts.verdict.requested)
        yield f"{unit} bị hạ mức từ {higher}; {lower} là mức đã hạ, không hạ thêm"
        return
    outcome = (
        f"chỉ được xét {rules.award_name(level)}"
        if (level := facts.verdict.award)
        else "không còn mức nào"
    )
    yield f"{unit} bị hạ mức: được suy tôn {lower} thì {outcome}"
    if result := result_around(get_reckoning(), season, unit, rules):
        first = result.open_placing.lowered.get(unit)
        if first and rules.rank[first] < rules.rank[facts.level]:
            higher = rules.award_name(first)
            yield f"{unit} bị hạ mức. Nếu cụm, khối đã hạ từ {higher}, hãy ghi suy tôn {higher}"


def _against_council(
    get_reckoning: Callable[[], Reckoning], events: Sequence[AnyRecorded]
) -> Iterator[str]:
    """Yield a notice for each criterion that `events` change after the council set or upheld it."""
    changes = defaultdict[str, list[AnyRecorded]](list)
    for event in events:
        is_resent = type(event.facts) is SelfScoreSubmitted and event.facts.submission > 1
        if is_resent or type(event.facts) in _CLUSTER_CHANGES:
            changes[event.stream].append(event)
    for stream, history in get_reckoning().histories([*changes]).items() if changes else ():
        season, unit = Scorecard.part(stream, "season"), Scorecard.part(stream, "unit")
        for event in changes[stream] if any(is_early(event.facts) for event in history) else ():
            early = Scorecard.folded(
                stream, [e for e in standing(history) if e.order < event.order]
            ).early
            for _, code, _, after, _ in lines_set(event.facts):
                if early.get(code, after) != after:
                    yield (
                        both(
                            f"Hội đồng đã quyết định tiêu chí {code} của đơn vị {unit} là "
                            f"{viet(early[code])} điểm; sổ ghi lại mức "
                            f"{viet(after)} điểm, nhưng vẫn "
                            "tính theo điểm của Hội đồng",
                            f"The council set {code} of {unit} to {early[code]}. The {after} "
                            "points are recorded, but do not count.",
                        )
                    )
        for dispute in keeping_decisions(get_reckoning(), season):
            is_its = dispute.matter and dispute.matter.unit == unit
            line = adjusted_after_keeping(get_reckoning(), dispute) if is_its else None
            if line and any(event.position in line.positions for event in changes[stream]):
                yield (
                    both(
                        f"Hội đồng đã giữ nguyên tiêu chí {line.criterion} của "
                        f"đơn vị {unit} (ý kiến "
                        f"{dispute.code(2)}); hãy ghi lại {viet(line.kept)} "
                        "điểm, hoặc mở lại ý kiến",
                        f"The council kept {line.criterion} of {unit} at {line.kept}. Restore "
                        f"that, or reopen the disagreement {dispute.code(2)}.",
                    )
                )


def _remainders(card: Sequence[AnyRecorded], first: int) -> Iterator[str]:
    """Yield a notice for each new remainder: points that no valid event accounts for.

    Only remainders left by the scorecard's events from position `first` on are reported.
    """
    earlier = _remainder_rows([event for event in card if event.position < first])
    current = _remainder_rows(card)
    for criterion, before, after in (row for row in current if row not in earlier):
        yield (
            f"Tiêu chí {criterion} của đơn vị {Scorecard.part(card[0].stream, 'unit')} vẫn "
            f"{'tăng' if after > before else 'giảm'} {viet(abs(after - before))} điểm không thuộc "
            "việc nào còn hiệu lực, vì lần chấm khác giữ nguyên điểm đã ghi. Nếu điểm đó không "
            "đúng, hãy điều chỉnh lại tiêu chí"
        )


def _remainder_rows(card: Sequence[AnyRecorded]) -> list[tuple[str | None, Decimal, Decimal]]:
    return [
        (posting.criterion, posting.before, posting.after)
        for posting in statement(card)
        if posting.kind == "REMAINDER"
    ]


def _units_by_season(
    get_reckoning: Callable[[], Reckoning], events: Sequence[AnyRecorded]
) -> dict[str, set[str]]:
    """Return, per season, the units whose award eligibility `events` may affect."""
    season_units = defaultdict[str, set[str]](set)
    for event in events:
        kind, own_season, *codes = event.stream.split("/")
        if kind in MARKING or kind in _OF_ANY_SEASON or type(event.facts) is SeasonOpened:
            for season in (
                get_reckoning().states(Season) if kind in _OF_ANY_SEASON else [own_season]
            ):
                season_units[season].update(units_of(event))
                if PartyRating.owns(event.stream):
                    season_units[season].update(
                        get_reckoning().state(PartyRating, own_season, *codes).dropped
                    )
                if kind in {"paper", "season", "guidance"}:
                    season_units[season].update(
                        unit
                        for roster in rosters(get_reckoning(), season).values()
                        for unit, _ in roster
                    )
    return season_units


def _criteria_conflicts(
    get_reckoning: Callable[[], Reckoning], event: AnyRecorded
) -> Iterator[GroundConflict]:
    """Yield conflicts over the criteria version that a self-score used, for a revised set."""
    if type(event.facts) is SelfScoreSubmitted and event.facts.criteria_version > 1:
        yield from on_other_criteria(get_reckoning(), [event])
    elif type(event.facts) is CriteriaSetIssued and event.facts.version > 1:
        cards = get_reckoning().below(
            Scorecard.stream_prefix(CriteriaSet.part(event.stream, "season"))
        )
        for card in cards.values():
            yield from on_other_criteria(get_reckoning(), standing(card))


def _may_conflict(event: AnyRecorded) -> bool:
    if type(event.facts) in {EnteredInError, SeasonOpened}:
        return True
    if Scorecard.owns(event.stream):
        return bool(event.facts.sets and (event.dated or event.source or documents_of(event.facts)))
    return bool(event.facts.sets) or kind_of(event.stream) in {*MARKING, *_OF_ANY_SEASON}


def _on_stream_conflicts(valid: Sequence[AnyRecorded], first: int) -> Iterator[str]:
    """Yield notices about one stream's new events, which are those from position `first` on.

    They report an event dated out of order, an event that replaces one with no stated date, and
    a document that seems to be entered twice.
    """
    stream_inversions = inversions(valid)
    for inversion in stream_inversions:
        if inversion.older.position >= first and not inversion.ended_by:
            yield out_of_order(inversion).says
    earlier = [
        event for event in valid if event.position < first and event.facts.nature != "DERIVED"
    ]
    last = {
        thing: (event, value)
        for event in earlier
        for thing, value in event.facts.settings().items()
    }
    restating = [inversion.ended_by for inversion in stream_inversions]
    for new in (
        event
        for event in valid
        if event.position >= first and not (event.corrects or event in restating)
    ):
        values = new.facts.settings()
        paper = vars(new.facts).get("document")
        for old in (last[t][0] for t, value in values.items() if t in last and last[t][1] != value):
            if not days_of(old) and min(days_of(new), default=old.on) < old.on:
                yield (
                    both(
                        f"Việc này thay cho {quote_with_position(old)}, được ghi ngày "
                        f"{viet_day(old.on)} mà không "
                        "nêu ngày làm. Hãy xem việc nào có sau",
                        f"This replaces event {old.position}, which states no day. Check which "
                        "is later.",
                    )
                )
        for old in (
            event
            for event in earlier
            if paper and event.topic == new.topic and event.facts.document
        ):
            if old.facts.settings() == values and same_numbered(
                new.facts.document, old.facts.document
            ):
                yield both(
                    "Văn bản này đã được ghi: "
                    f"{quote_with_position(old)}. Hãy xem có ghi trùng không",
                    f"This document is already recorded (event {old.position}). Check for a "
                    "duplicate.",
                )
