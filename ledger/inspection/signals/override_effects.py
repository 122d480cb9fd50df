"""Work out what an override changed, so that an inspector can see whether it mattered.

An override is a command that voids or changes what was already recorded. Each of its `links` pairs
an overriding event with the `earlier` one, and with a `dependent` notice, vote or decision.
Its effects are found by comparing snapshots of each affected cluster just before and just after it.
Later commands do not alter those; they only show whether a quota slot mattered in the end.

A snapshot holds each unit's "outcome" (the awards and grade that it may get or was given) and the
items that an override could remove: findings (automatic reports of irregularities), signals (hints
for inspectors, strong or weak), ballot results, and matters before the council or an inspector.

The major effects are changed outcomes and removed award findings, ballot results, strong signals
and matters. A late entry, voiding or correction is also weighed by the other findings and weak
signals that it removed, and by text that it changed after others had received it. An effect has a
`gravity` if it clears a breach or moves a place that was notified, nominated, proposed or granted.

A "span" is a pair of journal positions to compare. "Ceilings" cap a cluster's slots per award.
`@reckoned` memoises a function of a `Reckoning`, a view of the journal at one point in time.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from difflib import SequenceMatcher
from enum import IntEnum
from typing import Literal, NamedTuple

from ledger.aggregates.award import AwardBallotRecorded
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.complaint import ComplaintReceived
from ledger.aggregates.conduct import InspectionOpened
from ledger.aggregates.dispute import (
    CouncilBallotRecorded,
    CouncilDecisionIssued,
    DisagreementEscalated,
    DisagreementRaised,
    DisagreementReopened,
    DisagreementSettled,
    DisagreementWithdrawn,
)
from ledger.aggregates.erasure_register import ErasureRegister
from ledger.aggregates.inquiry import InquiryPut
from ledger.aggregates.matter import MatterOpened
from ledger.aggregates.objection import Objections
from ledger.aggregates.scorecard import Layer, ResultNotified, Scorecard
from ledger.aggregates.scorecard.movements import line_movements
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.inspection.signals.catalogue import signals_within
from ledger.inspection.signals.record import ClusterRecord, season_record
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded, EnteredInError, Event, standing
from ledger.kernel.fields import STATED, caption_of, fields_with
from ledger.kernel.values import fold_accents
from ledger.projections.cluster_result import cluster_result
from ledger.projections.history import units_of
from ledger.projections.rosters import rosters
from ledger.questions.answer import reason_of
from ledger.questions.awarding.outcome_causes import changed_traits, traits_of
from ledger.questions.awarding.outcome_changes import differences
from ledger.questions.awarding.outcomes import AwardOutcome, SeasonSnapshot, replayed_year
from ledger.questions.inspecting.override_tracker import OverrideLink, is_statement
from ledger.questions.inspecting.overrides import (
    ClusterSpan,
    Override,
    replaces,
)
from ledger.questions.organising.season_streams import streams_of
from ledger.questions.quotations import (
    award_name,
)
from ledger.questions.working_year.dossier import cluster_dossier
from ledger.questions.working_year.finding_kinds import kind_by_code
from ledger.questions.working_year.findings import Finding, findings
from ledger.questions.working_year.findings.unrecorded_steps import rests_on_absence
from ledger.rulebook.regulation import Regulation

EffectKind = Literal["OUTCOME", "FINDING", "SIGNAL", "MATTER", "SCORING", "STATEMENT", "REMARK"]
EFFECT_KINDS: dict[EffectKind, str] = {
    "OUTCOME": "đổi kết quả xét",
    "FINDING": "làm mất phát hiện về khen thưởng",
    "SIGNAL": "làm mất dấu hiệu mạnh",
    "MATTER": "rút vụ việc khỏi nơi xem xét",
    "SCORING": "làm mất phát hiện về chấm điểm",
    "STATEMENT": "đổi hoặc xóa lời đã trình bày",
    "REMARK": "làm mất phát hiện khác, dấu hiệu yếu",
}
name_codes(EffectKind, EFFECT_KINDS)

_MATTERS = (
    DisagreementRaised, DisagreementReopened, DisagreementEscalated, CouncilDecisionIssued,
    InquiryPut, InspectionOpened, MatterOpened, ComplaintReceived,
)  # fmt: skip
_BALLOTS = AwardBallotRecorded, CouncilBallotRecorded
_SAME_NAME = 0.8
"""Names with at least this similarity ratio count as two spellings of the same name."""
_CONFERRED = ("nominated", "granted", "graded")
_STAGES = {
    "GRANTED": both("tặng", "granted"),
    "PROPOSED": both("đề nghị tặng", "proposed for"),
    "NOMINATED": both("suy tôn", "nominated for"),
}
_LEFT_CLUSTER = AwardOutcome(left=True)


class Gravity(IntEnum):
    """How grave it is for a late entry or a correction to have an effect."""

    NONE = 0
    PROCEDURE = 1
    """It cleared a finding that is not about awards or scores."""
    SCORES = 2
    """It cleared a finding on scores or a strong signal, or moved a notified place."""
    AWARDS = 3
    """It cleared a finding on awards, or moved a nominated, proposed or granted place."""


class OverrideEffect(NamedTuple):
    """One consequence of an override: a changed outcome, or something that it removed.

    `says` describes it; for a removed item, it is that item's former message. `has_lapsed` is true
    if it changed a quota slot only for an award that in the end nobody requested.
    `lost_award_stage` describes the nomination, proposal or grant whose award the unit lost.
    """

    kind: EffectKind
    unit: str | None
    says: str
    has_lapsed: bool = False
    lost_award_stage: str = ""
    gravity: Gravity = Gravity.NONE


class _Snapshot(NamedTuple):
    """A cluster at a position: its units' outcomes, and what an override could remove.

    The keys of `removable` are stable across positions, so that snapshots can be compared.
    """

    outcomes: Mapping[str, AwardOutcome]
    removable: Mapping[object, OverrideEffect]
    rules: Regulation
    minor: Mapping[object, OverrideEffect]
    """All signals and findings; they count if rewriting the past ends them."""
    known_year: SeasonSnapshot | None
    notified_units: Collection[str]
    upheld: Mapping[object, OverrideEffect]
    """The changes to a grant's grounds that count as reviewed, by unit and day."""

    @property
    def points(self) -> dict[str, object]:
        """Each unit's total, and its points by criterion."""
        members = self.known_year.units.items() if self.known_year else ()
        return {unit: (m.card.total, m.card.figures(Layer.COUNCIL)) for unit, m in members}

    def outcome_under(self, unit: str, cluster: str, ceilings: Mapping[str, int]) -> AwardOutcome:
        """Return a unit's outcome if its cluster had had these ceilings."""
        if not (self.known_year and unit in self.outcomes):
            return _LEFT_CLUSTER
        results = [
            replace(result, ceilings=ceilings)
            for result in self.known_year.results
            if result.cluster == cluster
        ]
        return replace(self.known_year, results=results).outcome(unit)

    def gravity_of_move(self, unit: str, later: _Snapshot) -> Gravity:
        """Return how grave it is that a unit's outcome has become that of the `later` snapshot.

        A fact that only makes a unit ineligible moves no place; the breach has its own finding.
        """
        old, now = (snapshot.outcomes.get(unit, _LEFT_CLUSTER) for snapshot in (self, later))
        if not (self.known_year and unit in self.outcomes):
            return Gravity.NONE
        changes_points = self.points != later.points
        moved_awards = {*old.inside, *old.tied} - {*now.inside, *now.tied}
        if old.inside or old.tied or old.outside or not old.open:  # a first quota moves nothing
            moved_awards |= {*now.inside} - {*old.inside, *old.tied}
        moved_awards |= {*old.inside} & {*now.tied}
        if changes_points:
            moved_awards |= {*old.open} ^ {*now.open}
        if now.left and not old.left:
            moved_awards |= {*old.open}
        moved_awards |= {*old.nominated} - {*now.nominated} | {*old.granted} - {*now.granted}
        if any(map(self.known_year.units[unit].award.stages_in_quota, moved_awards)):
            return Gravity.AWARDS
        is_notified = changes_points and unit in self.notified_units
        return Gravity.SCORES if moved_awards and is_notified else Gravity.NONE

    def describe_lost_award(self, unit: str, later: AwardOutcome) -> str:
        """Describe the grant, proposal or nomination whose award a unit loses in `later`.

        The most advanced of these stages is named. The result is empty if there is none, or if
        the unit gave that slot up for a higher one.
        """
        if not (self.known_year and (outcome := self.outcomes.get(unit))):
            return ""
        award, rank = self.known_year.units[unit].award, self.rules.rank
        # `inside`: awards for which the unit ranks within the quota. `open`: those it may get.
        won_ranks = [
            rank[code] for code in later.inside if code in rank and code not in outcome.inside
        ]
        lost_awards = ({*outcome.inside} - {*later.inside}) | ({*outcome.open} - {*later.open})
        for stage, stage_name in _STAGES.items():
            for code in self.rules.in_order(lost_awards):
                if stage not in award.stages_in_quota(code):
                    continue
                if all(other > rank.get(code, -1) for other in won_ranks):
                    return join_messages(" ", (stage_name, award_name(self.rules, code)))
        return ""


def effects_of(reckoning: Reckoning, override: Override, on: date) -> list[OverrideEffect]:
    """Return what an override changed, most important first, ignoring typos corrected since."""
    comparisons = (major_effects, _minor_removals) if override.rewrites_past else (major_effects,)
    differing = (
        effect
        for span in override.spans
        for compare in comparisons
        for effect in compare(reckoning, override.season, span, on)
    )
    effects = dict.fromkeys(
        (
            *_renaming_effects(reckoning, override),
            *differing,
            *_statement_effects(reckoning, override),
        )
    )
    removes_matter = any(effect.kind == "MATTER" for effect in effects)
    act = reckoning.with_its_act(override.event) if removes_matter else ()
    if any(type(r.facts) is DisagreementSettled and not r.corrects for r in act):
        # The command openly settles the disagreement, so ending it is not a hidden removal.
        effects = {effect: None for effect in effects if effect.kind != "MATTER"}
    return sorted(effects, key=lambda effect: [*EFFECT_KINDS].index(effect.kind))


def grave_effects(reckoning: Reckoning, override: Override, on: date) -> list[OverrideEffect]:
    """Return the breaches that rewriting the past cleared and the places it moved, gravest first.

    The fix of a typo on which nothing relied is measured from before that typo, so to undo the
    typo's own effect counts for nothing.
    """
    effects: list[OverrideEffect] = []
    for span in override.spans if override.rewrites_past else ():
        first, last = span.chain_span
        if override.is_clerical and span.before_typo:
            first = min(first, span.before_typo)
        measured_span = span._replace(chain_span=(first, last))
        for compare in (major_effects, _minor_removals):
            effects += compare(reckoning, override.season, measured_span, on)
    # A corrected fact that bars a holder takes its award away, with or without a quota.
    weighed_effects = (
        effect._replace(gravity=Gravity.AWARDS)
        if effect.lost_award_stage and override.corrects
        else effect
        for effect in effects
    )
    grave = dict.fromkeys(
        effect for effect in weighed_effects if effect.gravity and not effect.has_lapsed
    )
    return sorted(grave, key=lambda effect: (-effect.gravity, not effect.lost_award_stage))


@reckoned
def major_effects(
    reckoning: Reckoning, season: str, span: ClusterSpan, on: date
) -> list[OverrideEffect]:
    """Return the outcomes that an override changed in a cluster, and major items it removed.

    `before` and `after` enclose the command alone. `first` and `last` also enclose the related
    corrections of typos, and a difference counts only if it shows between both pairs. A voiding
    and a re-entry of the same fact (`reentry_span`) that cancel out have no effects.
    """
    for bounds in (span.reentry_span or span.chain_span, span.chain_span):
        first, last = (
            snapshot_at(reckoning, season, span.cluster, on, position) for position in bounds
        )
        if first.outcomes == last.outcomes and first.removable.keys() <= last.removable.keys():
            return []
    before, after = (
        snapshot_at(reckoning, season, span.cluster, on, position) for position in span.command_span
    )
    effects = []
    for unit in {**before.outcomes, **after.outcomes}:
        old, now, at_first, at_last = (
            snapshot.outcomes.get(unit, _LEFT_CLUSTER) for snapshot in (before, after, first, last)
        )
        if not _outcome_changes(old, now) & _outcome_changes(at_first, at_last):
            continue
        changes = differences(old, now, after.rules, before.rules)
        says = join_messages("; ", (words for _, words in changes))
        # The change has lapsed if it makes no difference under the slots that were finally used.
        ceilings = dict(_final_ceilings(reckoning, season, span.cluster))
        has_lapsed = bool(ceilings) and not _outcome_changes(
            before.outcome_under(unit, span.cluster, ceilings),
            after.outcome_under(unit, span.cluster, ceilings),
        )
        lost_award_stage = before.describe_lost_award(unit, now)
        gravity = before.gravity_of_move(unit, after)
        effects.append(OverrideEffect("OUTCOME", unit, says, has_lapsed, lost_award_stage, gravity))
    removed_keys = first.removable.keys() - after.removable.keys() - last.removable.keys()
    return [*effects, *(effect for key, effect in before.removable.items() if key in removed_keys)]


@reckoned
def _final_ceilings(reckoning: Reckoning, season: str, cluster: str) -> tuple[tuple[str, int], ...]:
    """Return a cluster's maximum slots per award; empty until it has an award decision."""
    result = (
        cluster_result(reckoning, season, cluster)
        if cluster in rosters(reckoning, season)
        else None
    )
    # `as_requested` fills no slots for the awards that nobody requested.
    return (*result.as_requested.ceilings.items(),) if result and result.is_decided else ()


@reckoned
def _minor_removals(
    reckoning: Reckoning, season: str, span: ClusterSpan, on: date
) -> list[OverrideEffect]:
    """Return the weak signals, and the findings other than open ones on awards, that it removed."""
    first, last = (
        snapshot_at(reckoning, season, span.cluster, on, position) for position in span.chain_span
    )
    removed_keys = first.minor.keys() - last.minor.keys()
    # A ground that is dated before a closed review counts as reviewed, although nobody saw it.
    upheld_keys = last.upheld.keys() - first.upheld.keys()
    if not (removed_keys or upheld_keys):
        return []
    before, after = (
        snapshot_at(reckoning, season, span.cluster, on, position) for position in span.command_span
    )
    removed_keys -= after.minor.keys() | before.removable.keys()
    upheld_keys -= before.upheld.keys()
    return [
        *(effect for key, effect in before.minor.items() if key in removed_keys),
        *(effect for key, effect in after.upheld.items() if key in upheld_keys),
    ]


def _other_findings(all_findings: Sequence[Finding]) -> dict[object, OverrideEffect]:
    """Return the findings not about awards, even cured ones, keyed by code, unit and ordinal."""
    effects: dict[object, OverrideEffect] = {}
    counts = Counter[object]()
    for finding in all_findings:
        if (kind := kind_by_code(finding.code)).code != "AWARDS":
            counts[finding.code, finding.unit] += 1
            effect = (
                _removal("SCORING", finding, Gravity.SCORES)
                if kind.serious
                else _removal("REMARK", finding, Gravity.PROCEDURE)
            )
            effects[finding.code, finding.unit, counts[finding.code, finding.unit]] = effect
    return effects


def _removal(kind: EffectKind, finding: Finding, gravity: Gravity) -> OverrideEffect:
    """Return the effect of removing a finding. To fill in a missing record clears no breach."""
    is_breach = not (rests_on_absence(finding) or finding.before_ledger)
    return OverrideEffect(
        kind, finding.unit, finding.says, gravity=gravity if is_breach else Gravity.NONE
    )


def _statement_effects(reckoning: Reckoning, override: Override) -> Iterator[OverrideEffect]:
    """Yield an effect for each text that was changed or withdrawn after others received it."""
    for link in override.links:
        kind, event, earlier, dependent = link
        if earlier is None:
            continue
        unit = next(iter(units_of(earlier)), None)
        says = f"lời trong việc «{earlier.facts.short_label}», khi nơi khác đã có lời đó"
        if kind == "OTHERS" and Objections.owns(earlier.stream):
            yield OverrideEffect("STATEMENT", None, "lý do phản đối của nơi khác")
        elif ErasureRegister.owns(event.stream) and is_statement(earlier):
            yield OverrideEffect("STATEMENT", unit, says)
        elif dependent and _changes_statement(link):
            chain_ends = (end for _, end in (span.chain_span for span in override.spans))
            until = max([event.position, *chain_ends])
            if not _is_said_again(reckoning, earlier, until):
                yield OverrideEffect("STATEMENT", unit, says)


def _changes_statement(link: OverrideLink) -> bool:
    """Return whether a link voids a statement or rewords a text; erasable texts are not read."""
    _, event, earlier, _ = link
    if not (earlier and earlier.commitment):  # only an event with erasable text has a commitment
        return False
    if not (event.corrects and replaces(link)):
        return type(event.facts) is EnteredInError and is_statement(earlier)
    # A locked change of points cannot be dropped, so it is corrected into one that moves no points
    # ("idle"), with a reason that the ledger generates. That reason is not a person's statement.
    was_idle, is_idle = map(_moves_no_points, (earlier, event))
    if was_idle != is_idle and (is_idle or earlier.corrects):
        return False
    model: type[Event] = type(earlier.facts)
    text_fields = (caption_of(model.model_fields[name]) for name in fields_with(model, STATED))
    labels = {(words.label if words else "nội dung").lower() for words in text_fields}
    return any(change.lower() in labels for change in event.corrects.changes)


def _moves_no_points(event: AnyRecorded) -> bool:
    return all(line.before == line.after for line in line_movements(event.facts))


def _is_said_again(reckoning: Reckoning, original: AnyRecorded, until: int) -> bool:
    """Return whether an event's text was validly recorded again by `until`; False if erased."""
    [history] = reckoning.histories([original.stream], whole=True, undated=True).values()
    words = reason_of(history[original.version - 1].facts)
    line = vars(original.facts).get("criterion")
    return words is not None and any(
        (event.topic, reason_of(event.facts), vars(event.facts).get("criterion"))
        == (original.topic, words, line)
        for event in standing([event for event in history if event.position <= until])
    )


def _outcome_changes(before: AwardOutcome, now: AwardOutcome) -> set[tuple[str, str]]:
    """Return a unit's gains and losses, including any new nomination, grant or grade."""
    new_traits = traits_of(now) - traits_of(before)
    return {
        *changed_traits(before, now),
        *((field, code) for field, code in new_traits if field in _CONFERRED),
    }


@reckoned
def snapshot_at(
    reckoning: Reckoning, season: str, cluster: str, on: date, position: int
) -> _Snapshot:
    """Return a cluster's outcomes, findings, signals and open matters at a position."""
    earlier = reckoning.at(position)
    year = earlier.state(Season, season)
    histories = earlier.histories(streams_of(earlier, season, cluster))
    removable = {
        key: effect
        for history in histories.values()
        for key, effect in _matters_and_ballots(standing(history))
    }
    members = dict(rosters(earlier, season, on).get(cluster, ()))
    exists = cluster in rosters(earlier, season, on) and cluster in earlier.states(Cluster)
    all_findings = findings(cluster_dossier(earlier, season, cluster, on)) if exists else ()
    minor = _other_findings(all_findings)
    if record := season_record(earlier, season, on, members).clusters.get(cluster):
        removable |= _award_findings(record, [f for f in all_findings if not f.cured_on])
        minor |= _award_findings(record, all_findings)
        for signal in signals_within(earlier, record):
            unit = next(iter(signal.units), None)
            if signal.strength == "STRONG":
                removable[signal.key] = OverrideEffect(
                    "SIGNAL", unit, signal.says, gravity=Gravity.SCORES
                )
            minor[signal.key] = OverrideEffect("REMARK", unit, signal.says)
    day = _replay_day(earlier, year, season, cluster, on)
    # False: replay without the reviews.
    past = replayed_year(earlier, season, cluster, day, False) if members else None  # noqa: FBT003
    outcomes = {unit: history.outcome for unit, history in past.histories.items()} if past else {}
    rules = earlier.regulations.for_season(year, on)
    cards = (history for stream, history in histories.items() if Scorecard.owns(stream))
    notices = (r for card in cards for r in standing(card) if type(r.facts) is ResultNotified)
    notified_units = {Scorecard.part(notice.stream, "unit") for notice in notices}
    upheld: dict[object, OverrideEffect] = {
        (finding.unit, finding.arose_on): _removal("FINDING", finding, Gravity.AWARDS)
        for finding in all_findings
        if finding.code == "MOVED_AFTER_AWARD" and finding.cured_on
    }
    known_year = past.now if past else None
    return _Snapshot(outcomes, removable, rules, minor, known_year, notified_units, upheld)


def _replay_day(reckoning: Reckoning, year: Season, season: str, cluster: str, on: date) -> date:
    """Return the day as of which a snapshot's outcomes are replayed.

    That is the season's last day if the members or the regulation change between `on` and then.
    Otherwise it is `on`, for which `season_record` has already replayed the season.
    """
    last_day = max(on, year.ends_on or on)
    setup_now, setup_at_end = (
        (rosters(reckoning, season, day).get(cluster), year.regulation(day))
        for day in (on, last_day)
    )
    return on if setup_now == setup_at_end else last_day


def _matters_and_ballots(events: Sequence[AnyRecorded]) -> Iterator[tuple[object, OverrideEffect]]:
    """Yield a stream's ballot results and open matters: a key, and the effect of removing it."""
    last_ballots = {event.subject: event for event in events if type(event.facts) in _BALLOTS}
    for subject, event in last_ballots.items():
        unit = next(iter(units_of(event)), None)
        says = event.facts.words()
        on_award = type(event.facts) is AwardBallotRecorded
        has_passed = event.facts.met if on_award else event.facts.ballot.has_passed
        if on_award and not has_passed:
            yield subject, OverrideEffect("FINDING", unit, says, gravity=Gravity.AWARDS)
        else:
            # The result is part of the key, so reversing it counts as removing it ("no longer …").
            yield (subject, has_passed), OverrideEffect("OUTCOME", unit, f"không còn «{says}»")

    endings = {DisagreementSettled, DisagreementWithdrawn}
    ended_at = max((event.stands_at for event in events if type(event.facts) in endings), default=0)
    subjects = dict.fromkeys(event.subject for event in events if type(event.facts) in _MATTERS)
    for subject in subjects:
        open_events = (
            event for event in events if event.subject == subject and event.stands_at > ended_at
        )
        for index, event in enumerate(open_events):
            unit = next(iter(units_of(event)), None)
            yield (subject, index), OverrideEffect("MATTER", unit, event.facts.words())


def _award_findings(
    record: ClusterRecord, all_findings: Sequence[Finding]
) -> dict[object, OverrideEffect]:
    """Return the findings on awards and grades, by code, unit and award."""
    steps = record.dossier.events_of(Event, "award", "grade")
    levels = {r.position: getattr(r.facts, "level", None) for r in steps}
    effects: dict[object, OverrideEffect] = {}
    for finding in all_findings if levels else ():
        if kind_by_code(finding.code).code == "AWARDS" and not finding.only_unrecorded:
            key = (finding.code, finding.unit, *map(levels.get, finding.positions[:1]))
            effects[key] = _removal("FINDING", finding, Gravity.AWARDS)
    return effects


def _renaming_effects(reckoning: Reckoning, override: Override) -> Iterator[OverrideEffect]:
    """Yield an effect if a renaming puts a unit's results under a misleading name.

    That is a name that another unit has had, or one quite unlike the old name.
    """
    for _, event, _, dependent in override.links:
        if not (dependent and Unit.owns(event.stream)):
            continue
        unit = Unit.part(event.stream, "unit")
        before_command, _ = override.spans[0].command_span
        positions = dependent.position, before_command, event.position
        states = [reckoning.at(position) for position in positions]
        old_name, name_before_override, new_name = (
            state.state(Unit, unit).names.on(dependent.on) for state in states
        )
        if not (old_name and new_name) or new_name in {old_name, name_before_override}:
            continue
        units = states[-1].states(Unit)
        others = (r for code, other in units.items() if code != unit for r in other.past)
        is_taken = any(
            getattr(other_event.facts, "name", "").casefold() == new_name.casefold()
            for other_event in others
        )
        similarity = SequenceMatcher(None, fold_accents(old_name), fold_accents(new_name)).ratio()
        if is_taken or similarity < _SAME_NAME:
            yield OverrideEffect(
                "OUTCOME", unit, f"kết quả của «{old_name}» nay mang tên «{new_name}»"
            )
