"""Build the notices (warnings) that come with a command's receipt.

They report conflicts that the command causes or meets, documents that may have been entered
twice, and values that were assumed. A notice never blocks the command.

A `Reckoning` is a read-only view of the ledger at one point in time; for a dry run it
includes the unrecorded events. A unit's "grounds" are the facts that its awards depend on.
An "inversion" is a pair of events recorded in the opposite order to their dates. A "paper"
is a source document, a "card" a scorecard, and a "line" one of its criteria. A "setting" is a
value that an event sets and another can overwrite. `standing` drops a history's voided events.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from decimal import Decimal
from functools import cache, partial

from ledger.acts.dry_runs import ValidatingJournal
from ledger.aggregates.award import Award, AwardDecided, AwardNominated, AwardProposed
from ledger.aggregates.criteria import CriteriaSet, CriteriaSetIssued
from ledger.aggregates.document_register import is_same_numbered_document
from ledger.aggregates.grade import GradeDecided
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import (
    CriterionAdjusted,
    CriterionScored,
    ReprimandApplied,
    ReprimandReversed,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import is_early_decision, line_movements
from ledger.aggregates.scorecard.statement import statement
from ledger.aggregates.season import Season, SeasonOpened
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.kernel.setting import SettingKey
from ledger.kernel.values import viet, viet_day
from ledger.ledger import Ledger
from ledger.projections.award_verdicts import AwardJudge, counts_on
from ledger.projections.cluster_result import ClusterRanking, result_of_units_cluster
from ledger.projections.conflict_marks import MARKING
from ledger.projections.eligibility import load_known_facts, unit_eligibility_streams, verdict_for
from ledger.projections.history import units_of
from ledger.projections.inversions import days_of, inversions
from ledger.projections.projection import kind_of
from ledger.projections.rosters import rosters
from ledger.questions.answer import documents_of
from ledger.questions.awarding.ground_conflicts import (
    GroundConflict,
    conflicts_in,
    criteria_version_conflicts,
    ground_conflicts,
    out_of_order_conflict,
    quote_with_position,
)
from ledger.questions.disagreements.disputed_facts import (
    adjusted_after_keeping,
    decisions_without_points,
)

_CROSS_SEASON_KINDS = {"party-organisation", "paper", "conduct", "matter", "reprimand"}
"""The kinds of stream whose events can affect awards in any season."""
_SEASON_WIDE_KINDS = {"paper", "season", "guidance"}
"""The kinds of stream whose events can affect every unit of a season."""
_MAX_NOTICES = 5
"""The limit on conflict notices per command: recalling one document can affect every unit.

It is lifted if one of `_REPORT_ALL_CONFLICTS` concerns a unit.
"""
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
        # "The effects of this could not be checked, because…"
        return [f"chưa xét được ảnh hưởng của việc này, vì {damage}"]


def _notices(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[str]:
    @cache
    def get_reckoning() -> Reckoning:
        """Return a view that includes `events`, built only if some check needs it."""
        if _is_dry_run(ledger):
            return ledger.reckoning(Cut(events[0].position - 1)).supposing(events)
        return ledger.reckoning()

    notices = _history_notices(get_reckoning, events)
    notices += _council_override_notices(get_reckoning, events)
    for event in events:
        if event.dated:  # its author chose its date
            notices += (
                conflict.says
                for conflict in _criteria_conflicts(get_reckoning, event)
                if event.position in conflict.positions
            )
    for event in events:
        notices += _downgrade_notices(get_reckoning, event)
    fully_reported_units = {
        unit
        for event in events
        if type(event.facts) in _REPORT_ALL_CONFLICTS
        for unit in units_of(event)
    }
    notices += _eligibility_notices(ledger, get_reckoning, events, fully_reported_units)
    notices = [*dict.fromkeys(notices)]
    if not fully_reported_units:
        notices = _limit_notices(notices)
    for event in events:
        if type(event.facts) is AwardDecided and event.facts.contradicts:
            notices.append(_broken_rules_notice(get_reckoning(), event))
    return [*notices, *assumed_value_notices(events), *_noted_paper_notices(events)]


def _is_dry_run(ledger: Ledger) -> bool:
    return isinstance(ledger.journal, ValidatingJournal)


def _history_notices(
    get_reckoning: Callable[[], Reckoning], events: Sequence[AnyRecorded]
) -> list[str]:
    """Return the notices from comparing `events` with the earlier events of their own streams."""
    notices = list[str]()
    streams_to_check = {event.stream for event in events if _may_conflict(event)}
    if other_streams := {stream for stream in streams_to_check if not Scorecard.owns(stream)}:
        for history in get_reckoning().histories(sorted(other_streams)).values():
            notices += _stream_conflict_notices(standing(history), events[0].position)
    # A scorecard's history is checked only for points that voiding an event leaves behind.
    voided_streams = {event.stream for event in events if type(event.facts) is EnteredInError}
    if card_streams := voided_streams - other_streams:
        for history in get_reckoning().histories(sorted(card_streams)).values():
            notices += _remainder_notices(history, events[0].position)
    return notices


def _eligibility_notices(
    ledger: Ledger,
    get_reckoning: Callable[[], Reckoning],
    events: Sequence[AnyRecorded],
    fully_reported_units: set[str],
) -> list[str]:
    """Return the conflicts in units' grounds that involve `events`; all of them for some units."""
    notices = list[str]()
    new_positions = {event.position for event in events}
    relevant_events = [event for event in events if _may_conflict(event)]
    for season, units in _units_by_season(get_reckoning, relevant_events).items():
        conflicts_by_unit = _conflicts_by_unit(ledger, get_reckoning, season, units)
        for unit, conflicts in sorted(conflicts_by_unit.items()):
            notices += (
                conflict.says
                for conflict in conflicts
                if unit in fully_reported_units or new_positions & {*conflict.positions}
            )
    return notices


def _limit_notices(notices: list[str]) -> list[str]:
    """Replace the notices beyond the limit with one that counts them."""
    if not (surplus := notices[_MAX_NOTICES:]):
        return notices
    summary = both(
        f"Còn {len(surplus)} điều tương tự; xem ở «Cần xem» sau khi ghi",
        f"Further notices of this kind: {len(surplus)}.",
    )
    return [*notices[:_MAX_NOTICES], summary]


def _conflicts_by_unit(
    ledger: Ledger, get_reckoning: Callable[[], Reckoning], season: str, units: set[str]
) -> dict[str, tuple[GroundConflict, ...]]:
    """Return the units' open conflicts: from the read model where possible, else computed."""
    conflicts = dict[str, tuple[GroundConflict, ...]]()
    if not _is_dry_run(ledger):  # a dry run's events are not in the read model
        with ledger.glancing() as connection:
            now = load_known_facts(connection, season, [*units])
        conflicts = {
            unit: ground_conflicts(get_reckoning, season, unit, grounds)
            for unit, grounds in now.facts_by_unit.items()
        }
    if unread := units - conflicts.keys():
        conflicts |= conflicts_in(get_reckoning(), season, unread)
    return conflicts


def _broken_rules_notice(reckoning: Reckoning, grant: AnyRecorded) -> str:
    """Return a notice that lists the rules that a granted award breaks.

    The event stores the verdict but not the reasons, so the unit's case is assessed again.
    """
    season, unit = (Award.part(grant.stream, part) for part in ("season", "unit"))
    level, verdict = grant.facts.level, grant.facts.verdict
    ratings = reckoning.streams(PartyRating.stream_prefix(season))
    histories = reckoning.histories([*unit_eligibility_streams(season, unit), *ratings])
    # Assess the unit as of the grant's date, without what happened after it.
    ranking = ClusterRanking(reckoning, season, unit)
    judge = AwardJudge(season, unit, histories, ranking, reckoning.regulations.by_id)
    case = judge.case(partial(counts_on, grant.on if grant.dated else None), grant.on)
    rules = reckoning.regulations.by_id(case.regulation)
    _, assessment = verdict_for(case, level, verdict.requested, rules)
    vietnamese, english = [verdict.words(grant.facts.display_names)], []
    for finding in (finding for finding in assessment.findings if finding.effect in _EFFECTS):
        clause = rules.cite(finding.clause)
        vietnamese.append(finding.says + (f" ({clause})" if clause else ""))
        ground = finding.ground.lower().replace("_", " ")
        english.append(
            f"the {ground} {_EFFECTS[finding.effect]}" + (f" (clause {clause})" if clause else "")
        )
    most = f"at most {verdict.award}" if verdict.award else "no award"
    return both(
        f"Việc tặng {grant.facts.display_names.award(level)} cho {unit} "
        f"trái với kết quả xét theo quy định: " + "; ".join(vietnamese),
        f"Granting {level} to {unit} breaks the rules, which allow {most}"
        + (f": {'; '.join(dict.fromkeys(english))}." if english else "."),
    )


def _noted_paper_notices(events: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a notice for each document that a self-score's notes seem to cite for a deduction."""
    for event in events:
        if isinstance(facts := event.facts, SelfScoreSubmitted) and facts.noted_papers:
            leaves = facts.summing().leaves
            points = {line.criterion: line.points for line in facts.lines}
            # "From the note, the unit is taken to have deducted points itself for document no. …"
            yield from (
                f"Theo ghi chú, sổ hiểu là {Scorecard.part(event.stream, 'unit')} đã tự trừ điểm ở "
                f"tiêu chí {paper.criterion} theo văn bản số {paper.number}"
                for paper in facts.noted_papers
                if points[paper.criterion] < leaves[paper.criterion].full_points
            )


def assumed_value_notices(events: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a notice that lists the details that a document omitted, and that were assumed.

    Corrections and season imports are skipped, because they report their own assumptions.
    """
    new_events = (
        event
        for event in events
        if not event.corrects and "on" not in event.facts.placeholder_fields  # "on" is the date
    )
    omitted_details = dict.fromkeys(
        detail for event in new_events for detail in event.facts.assumed_labels
    )
    if omitted_details:
        yield both(
            f"Văn bản không ghi {', '.join(omitted_details)}; sổ chỉ tạm lấy và ghi rõ như vậy",
            "The document omits some details; the values that were assumed are marked as such.",
        )


def _downgrade_notices(get_reckoning: Callable[[], Reckoning], event: AnyRecorded) -> Iterator[str]:
    """Yield notices if a nomination is for a unit whose award the rules lower."""
    if type(facts := event.facts) is not AwardNominated or facts.verdict.headline != "DOWNGRADED":
        return
    season, unit = (Award.part(event.stream, part) for part in ("season", "unit"))
    rules = get_reckoning().regulations.by_id(event.regulation)
    nominated_award = facts.display_names.award(facts.level)
    is_already_lowered = facts.verdict.requested != facts.level
    if is_already_lowered:
        higher = rules.award_name(facts.verdict.requested)
        # "The unit is lowered from …; this is the lowered award, and is not lowered again"
        yield f"{unit} bị hạ mức từ {higher}; {nominated_award} là mức đã hạ, không hạ thêm"
        return
    # The notice says which award the unit can still get with this nomination, or that none is left.
    outcome = (
        f"chỉ được xét {rules.award_name(level)}"
        if (level := facts.verdict.award)
        else "không còn mức nào"
    )
    yield f"{unit} bị hạ mức: được suy tôn {nominated_award} thì {outcome}"
    if result := result_of_units_cluster(get_reckoning(), season, unit, rules):
        original_level = result.open_placing.lowered_from.get(unit)
        if original_level and rules.rank[original_level] < rules.rank[facts.level]:
            higher = rules.award_name(original_level)
            # "If the cluster has already lowered it from …, record the nomination for that award"
            yield f"{unit} bị hạ mức. Nếu cụm, khối đã hạ từ {higher}, hãy ghi suy tôn {higher}"


def _council_override_notices(
    get_reckoning: Callable[[], Reckoning], events: Sequence[AnyRecorded]
) -> Iterator[str]:
    """Yield a notice for each criterion that `events` change after the council set or upheld it."""
    changes = defaultdict[str, list[AnyRecorded]](list)
    for event in events:
        is_resent = type(event.facts) is SelfScoreSubmitted and event.facts.submission > 1
        if is_resent or type(event.facts) in _CLUSTER_CHANGES:
            changes[event.stream].append(event)
    if not changes:
        return
    for stream, history in get_reckoning().histories([*changes]).items():
        if any(is_early_decision(event.facts) for event in history):
            for event in changes[stream]:
                yield from _early_decision_notices(event, history)
        yield from _upheld_points_notices(get_reckoning(), stream, changes[stream])


def _upheld_points_notices(
    reckoning: Reckoning, card_stream: str, changes: Sequence[AnyRecorded]
) -> Iterator[str]:
    """Yield a notice if `changes` adjust disputed points that the council decided to keep."""
    season = Scorecard.part(card_stream, "season")
    unit = Scorecard.part(card_stream, "unit")
    for dispute in decisions_without_points(reckoning, season):
        if not dispute.matter or dispute.matter.unit != unit:
            continue
        line = adjusted_after_keeping(reckoning, dispute)
        if line and any(event.position in line.positions for event in changes):
            dispute_code = dispute.part(dispute.stream, "dispute")
            yield both(
                f"Hội đồng đã giữ nguyên tiêu chí {line.criterion} của đơn vị {unit} (ý kiến "
                f"{dispute_code}); hãy ghi lại {viet(line.due_points)} điểm, hoặc mở lại ý kiến",
                f"The council kept {line.criterion} of {unit} at {line.due_points}. "
                f"Restore that, or reopen the disagreement {dispute_code}.",
            )


def _early_decision_notices(event: AnyRecorded, history: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a notice for each criterion that `event` changes after the council decided it.

    The council's decision is "early" if it came before the cluster had finished scoring.
    """
    unit = Scorecard.part(event.stream, "unit")
    earlier = [other for other in standing(history) if other.order < event.order]
    council_points = Scorecard.folded(event.stream, earlier).early
    for movement in line_movements(event.facts):
        code, after = movement.criterion, movement.after
        if code in council_points and council_points[code] != after:
            yield both(
                f"Hội đồng đã quyết định tiêu chí {code} của đơn vị {unit} là "
                f"{viet(council_points[code])} điểm; sổ ghi lại mức {viet(after)} điểm, nhưng vẫn "
                "tính theo điểm của Hội đồng",
                f"The council set {code} of {unit} to {council_points[code]}. The {after} "
                "points are recorded, but do not count.",
            )


def _remainder_notices(card: Sequence[AnyRecorded], first: int) -> Iterator[str]:
    """Yield a notice for each new remainder: points that no valid event accounts for.

    Only remainders left by the scorecard's events from position `first` on are reported.
    """
    earlier = _remainder_rows([event for event in card if event.position < first])
    current = _remainder_rows(card)
    for criterion, before, after in (row for row in current if row not in earlier):
        # "The criterion is still up (or down) by … points that belong to no valid event, because
        # another scoring kept the recorded points. If that is wrong, adjust the criterion"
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
        kind, own_season, *other_codes = event.stream.split("/")
        if kind in _CROSS_SEASON_KINDS:
            seasons = [*get_reckoning().states(Season)]
        elif kind in MARKING or type(event.facts) is SeasonOpened:  # `MARKING`: hold units' grounds
            seasons = [own_season]
        else:
            continue
        for season in seasons:
            season_units[season].update(units_of(event))
            if PartyRating.owns(event.stream):
                # A certificate added these units to a rating, but the current rating omits them.
                rating = get_reckoning().state(PartyRating, own_season, *other_codes)
                season_units[season].update(rating.uncovered_certified_units)
            if kind in _SEASON_WIDE_KINDS:
                for roster in rosters(get_reckoning(), season).values():
                    season_units[season].update(unit for unit, _ in roster)
    return season_units


def _criteria_conflicts(
    get_reckoning: Callable[[], Reckoning], event: AnyRecorded
) -> Iterator[GroundConflict]:
    """Yield conflicts over the criteria version that a self-score used, for a revised set."""
    if type(event.facts) is SelfScoreSubmitted and event.facts.criteria_version > 1:
        yield from criteria_version_conflicts(get_reckoning(), [event])
    elif type(event.facts) is CriteriaSetIssued and event.facts.version > 1:
        cards = get_reckoning().below(
            Scorecard.stream_prefix(CriteriaSet.part(event.stream, "season"))
        )
        for card in cards.values():
            yield from criteria_version_conflicts(get_reckoning(), standing(card))


def _may_conflict(event: AnyRecorded) -> bool:
    """Return whether an event is worth checking for conflicts with other events."""
    if type(event.facts) in {EnteredInError, SeasonOpened}:
        return True
    if Scorecard.owns(event.stream):
        return bool(event.facts.sets and (event.dated or event.source or documents_of(event.facts)))
    return bool(event.facts.sets) or kind_of(event.stream) in {*MARKING, *_CROSS_SEASON_KINDS}


def _stream_conflict_notices(valid: Sequence[AnyRecorded], first: int) -> Iterator[str]:
    """Yield notices about one stream's new events, which are those from position `first` on.

    They report an event dated out of order, an event that replaces one with no stated date, and
    a document that seems to be entered twice.
    """
    stream_inversions = inversions(valid)
    for inversion in stream_inversions:
        if inversion.older.position >= first and not inversion.ended_by:
            yield out_of_order_conflict(inversion).says
    earlier = [
        event for event in valid if event.position < first and event.facts.nature != "DERIVED"
    ]
    last_settings = {
        setting: (event, value)
        for event in earlier
        for setting, value in event.facts.settings().items()
    }
    # Corrections, and events that resolve an inversion, set a value again on purpose.
    resolving_events = [inversion.ended_by for inversion in stream_inversions]
    for new in valid:
        if new.position >= first and not (new.corrects or new in resolving_events):
            yield from _undated_replacement_notices(new, last_settings)
            yield from _duplicate_notices(new, earlier)


def _undated_replacement_notices(
    new: AnyRecorded, last_settings: Mapping[SettingKey, tuple[AnyRecorded, object]]
) -> Iterator[str]:
    """Yield a notice for each undated event that `new` replaces, though it may be the later one.

    `last_settings` maps each setting to the last event that set it, and to its value.
    """
    for setting, value in new.facts.settings().items():
        if setting not in last_settings:
            continue
        old, old_value = last_settings[setting]
        # `days_of` gives the dates that an author or a document stated.
        replaces_undated_value = old_value != value and not days_of(old)
        if replaces_undated_value and any(day < old.on for day in days_of(new)):
            yield both(
                f"Việc này thay cho {quote_with_position(old)}, được ghi ngày "
                f"{viet_day(old.on)} mà không nêu ngày làm. Hãy xem việc nào có sau",
                f"This replaces event {old.position}, which states no day. Check which is later.",
            )


def _duplicate_notices(new: AnyRecorded, earlier: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a notice for each earlier event that has the same document and values as `new`."""
    if not (paper := vars(new.facts).get("document")):
        return
    values = new.facts.settings()
    for old in earlier:
        if old.topic != new.topic or not old.facts.document:
            continue
        if old.facts.settings() == values and is_same_numbered_document(paper, old.facts.document):
            yield both(
                f"Văn bản này đã được ghi: {quote_with_position(old)}. Hãy xem có ghi trùng không",
                f"This document is already recorded (event {old.position}). Check for a duplicate.",
            )
