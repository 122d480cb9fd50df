"""OVERRIDE: an override that mattered, or to which somebody objects.

What it changed is the difference between its clusters just before it and just after it. Later acts
do not alter that, so what it removed can still be read. They only show whether a place mattered.

The comparison covers outcomes, findings on awards, results of ballots, strong signals, and matters
before the council or an inspector. A voiding or correction is also weighed by the findings on
scores that it removed, and by text that it changed after others had received it. Other findings
and weak signals that it removed are named, and leave it weak.

- A correction that takes a nominated, proposed or granted award from a unit is always strong,
  because the ledger cannot tell a true correction from a false one.
- Typing is weak for 14 days, unless somebody objects: a first entry from a document after the
  decision was entered, or the typist's own slip on which nothing has relied.
- An organisation that restores its own event stays weak. The signal is on whoever voided it.
- One story gives one signal. An override that only moved an outcome adds none if another strong
  signal cites it, unless it is a correction that takes an award. A correction and its undoing are
  one signal.

Terms: an override is a command that voids or changes what was already recorded. An outcome is
the awards that a unit may get, a place is a quota slot, and ceilings cap the slots to fill. A
slip is a typo. A span has the positions around an override, alone (`own`) or together with the
corrections of its typos (`mended`). A `Reckoning` is the journal at a point in time.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from difflib import SequenceMatcher
from typing import Literal, NamedTuple

from ledger.aggregates.award import Award, AwardBallotRecorded, AwardNominated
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
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.objection import Objections
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.movements import lines_set
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.english.phrases import phrase
from ledger.inspection.signals.catalogue import signals_within
from ledger.inspection.signals.record import ClusterRecord, season_record
from ledger.inspection.signals.view import MOVES_AWARD, SignalKind, SignalView, Stake, StakeLevel
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded, EnteredInError, Event, NameCorrected, standing
from ledger.kernel.fields import STATED, fields_with, words_of
from ledger.kernel.values import fold_marks
from ledger.projections.cluster_result import cluster_result
from ledger.projections.entry_keys import entered_with
from ledger.projections.history import units_of
from ledger.projections.rosters import rosters
from ledger.projections.versions import is_correction, mistaken
from ledger.questions.answer import reason_of
from ledger.questions.awarding.deciding_acts import changed_traits, traits_of
from ledger.questions.awarding.empty_places import vacated_places
from ledger.questions.awarding.outcome_changes import differences
from ledger.questions.awarding.outcomes import AwardOutcome, KnownYear, replayed_year
from ledger.questions.inspecting.overrides import (
    ClusterSpan,
    Override,
    OverrideLink,
    has_day_of_document,
    is_statement,
    replaces,
)
from ledger.questions.organising.season_streams import streams_of
from ledger.questions.quotations import (
    award_name,
    capitalise,
    event_name,
    with_others,
)
from ledger.questions.working_year.dossier import cluster_dossier
from ledger.questions.working_year.finding_kinds import kind_by_code
from ledger.questions.working_year.findings import Finding, findings
from ledger.rulebook.regulation import Regulation

OVERRIDE = SignalKind(
    "OVERRIDE",
    phrase("Ghi đè việc đã ghi"),
    phrase("Việc trước đúng là ghi nhầm, hoặc văn bản đến muộn."),
    rests_on="FACT",
)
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
_GONE = AwardOutcome(left=True)


class OverrideEffect(NamedTuple):
    """One consequence of an override: a changed outcome, or something that it removed.

    `says` describes it; for a removed item, it is that item's former message. `has_lapsed` is
    true if it changed a quota slot only for an award that in the end nobody requested. `held`
    describes the nomination, proposal or grant whose award the unit thereby lost.
    """

    kind: EffectKind
    unit: str | None
    says: str
    has_lapsed: bool = False
    held: str = ""


class _Snapshot(NamedTuple):
    """A cluster at a position: its units' outcomes, and what an override could remove.

    The keys of `removable` are stable across positions, so that snapshots can be compared.
    """

    outcomes: Mapping[str, AwardOutcome]
    removable: Mapping[object, OverrideEffect]
    rules: Regulation
    minor: Mapping[object, OverrideEffect]
    """All signals, and findings not on awards; they count if a voiding or correction ends them."""
    known: KnownYear | None

    def outcome_under(self, unit: str, cluster: str, ceilings: Mapping[str, int]) -> AwardOutcome:
        """Return a unit's outcome if its cluster had had these ceilings."""
        if not (self.known and unit in self.outcomes):
            return _GONE
        results = [
            replace(result, ceilings=ceilings)
            for result in self.known.results
            if result.cluster == cluster
        ]
        return replace(self.known, results=results).outcome(unit)

    def held_and_lost(self, unit: str, later: AwardOutcome) -> str:
        """Describe the grant, proposal or nomination whose award a unit loses in `later`.

        The most advanced of these stages is named. The result is empty if there is none, or if
        the unit gave that slot up for a higher one.
        """
        if not (self.known and (outcome := self.outcomes.get(unit))):
            return ""
        award, rank = self.known.units[unit].award, self.rules.rank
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
    events = (link.event for link in override.links)
    is_change = any(r.corrects or r.inserted_at or type(r.facts) is EnteredInError for r in events)
    comparisons = (_major_effects, _minor_removals) if is_change else (_major_effects,)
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
    act = (
        reckoning.with_its_act(override.event)
        if any(effect.kind == "MATTER" for effect in effects)
        else ()
    )
    if any(type(r.facts) is DisagreementSettled and not r.corrects for r in act):
        # It ends in the open.
        effects = {effect: None for effect in effects if effect.kind != "MATTER"}
    return sorted(effects, key=lambda effect: [*EFFECT_KINDS].index(effect.kind))


def is_strong(reckoning: Reckoning, override: Override, on: date) -> bool:
    """Return whether an override deserves a strong signal.

    A plain correction (of one's own entry, on which nothing relied) is not strong merely
    because it changed an outcome.
    """
    if override.objections or _awards_taken(reckoning, override, on):
        return True
    light = {"REMARK", "OUTCOME"} if override.is_plain else {"REMARK"}
    return (
        not override.is_clerical
        and any(not (e.kind in light or e.has_lapsed) for e in effects_of(reckoning, override, on))
        and not _follows_places(reckoning, override, on)
    )


def _awards_taken(reckoning: Reckoning, override: Override, on: date) -> list[OverrideEffect]:
    """Return the effects by which a correction cost units awards they were put forward for.

    Even a clerical correction counts: the ledger cannot tell a true correction from a false
    one, and a nomination, proposal or grant relied on the old figure. A correction of such an
    award event itself is weighed like any other override.
    """
    streams = [link.event.stream for link in override.links if link.event.corrects]
    if not (streams and override.is_after_awards) or any(map(Award.owns, streams)):
        return []
    effects = (
        effect
        for span in override.spans
        for effect in _major_effects(reckoning, override.season, span, on)
    )
    return [effect for effect in effects if effect.held and not effect.has_lapsed]


def _follows_places(reckoning: Reckoning, override: Override, on: date) -> bool:
    """Return whether an override only nominates units again, for slots they have won since.

    Whatever changed the slots is weighed separately. A clerk may enter the cluster's new
    nomination, and a slot freed by a cancelled grant counts as won.
    """
    season, cluster = override.season, next(iter(override.clusters), "")
    for kind, event, earlier, _ in override.links:
        is_anew = kind == "ANEW" or (kind == "OTHERS" and earlier and earlier.whose == event.whose)
        is_nomination = type(event.facts) is AwardNominated and not event.corrects
        if not (is_anew and is_nomination and earlier and cluster in rosters(reckoning, season)):
            return False
        [unit] = units_of(event)
        ceilings = cluster_result(reckoning, season, cluster).as_asked.ceilings
        earlier_outcome, now = (
            _snapshot_at(reckoning, season, cluster, on, position).outcome_under(
                unit, cluster, ceilings
            )
            for position in (earlier.position, override.spans[0].own[0])
        )
        level, before = event.facts.level, reckoning.at(override.spans[0].own[0])
        is_won = level in {*now.inside} - {*earlier_outcome.inside}
        if not (is_won or (unit, level) in vacated_places(before, season, cluster)):
            return False
    return True


def is_harmless(reckoning: Reckoning, change: Override, on: date) -> bool:
    """Return whether a plain correction fixed a typo in time, or had no effect at all."""
    is_plain = change.is_plain and not (
        _cleared_by_day(change) or _awards_taken(reckoning, change, on)
    )
    return is_plain and (change.is_clerical or not effects_of(reckoning, change, on))


def override_signals(
    reckoning: Reckoning, overrides: Sequence[Override], on: date, others: Sequence[SignalView]
) -> Iterator[SignalView]:
    """Yield a signal for each strong override: one of the `others`, if that covers all it did.

    A correction and its undoing share one signal, if both are strong.
    """
    strong_signal_at = {
        position: signal
        for signal in reversed(others)
        if signal.strength == "STRONG"
        for position in signal.positions
    }
    strong = {
        override.entry: override for override in overrides if is_strong(reckoning, override, on)
    }
    undone = {act: override.undone_entry for act, override in strong.items() if override.undoes}
    for act, override in strong.items():
        if undone.get(act) in strong and not override.objections:
            continue
        effects = [
            effect for effect in effects_of(reckoning, override, on) if effect.kind != "REMARK"
        ]
        undoing = [strong[other] for other, target in undone.items() if target == act]
        positions = [
            link.event.position
            for related_act in (override, *undoing)
            for link in related_act.links
        ]
        kinds = dict.fromkeys(effect.kind for effect in effects)
        mended_spans = {span.mended for span in override.spans}
        story = (
            related_act
            for related_act in overrides
            if any(span.mended in mended_spans for span in related_act.spans)
        )
        cited_positions = strong_signal_at.keys() & (
            link.event.position for related_act in story for link in related_act.links
        )
        lost_awards = _awards_taken(reckoning, override, on)
        if [*kinds] == ["OUTCOME"] and cited_positions and not (override.objections or lost_awards):
            yield _at_the_top(strong_signal_at[min(cited_positions)])
            continue
        moved_units = [effect.unit for effect in effects if effect.unit]
        units = [
            *dict.fromkeys((*(u for u in override.units if u in moved_units), *moved_units))
        ] or override.units
        stake = [phrase(EFFECT_KINDS[kind]) for kind in kinds]
        stake += [phrase("bị phản đối")] if override.objections else []
        # Each further undoing reverses the last, so an odd count means that it is undone now.
        undo_note = [phrase("Lần sửa này đã bị bỏ.")] * (len(undoing) % 2)
        clusters = rosters(reckoning, override.season)
        homes = (
            cluster
            for unit in units
            for cluster in override.clusters
            if unit in dict(clusters.get(cluster, ()))
        )
        home = next(homes, None) or next(iter(override.clusters or clusters), "")
        level: StakeLevel = "AWARD" if kinds.keys() & {"OUTCOME", "FINDING"} else "NONE"
        is_on_points = [*kinds] == ["OUTCOME"] and Scorecard.owns(override.event.stream)
        computed_stake = (
            _stake(reckoning, override, home, units, on) if lost_awards or is_on_points else None
        )
        signal = OVERRIDE.seen(
            join_messages(" ", (_sentence(reckoning, override, units, lost_awards), *undo_note)),
            cluster=home,
            units=units,
            about=[str(override.event.position)],
            positions=(*positions, *(r.position for r in override.objections)),
            strong=True,
            stake=computed_stake or Stake(level, capitalise(join_messages("; ", stake))),
        )
        yield _at_the_top(signal)


def _at_the_top(signal: SignalView) -> SignalView:
    """Return the signal of a strong override, sorted before all other kinds.

    It often removes the very signal or finding that would have stood there, and a season's doubtful
    awards alone can fill the first page.
    """
    return replace(signal, priority=(MOVES_AWARD - 1, signal.priority[1]))


def _stake(
    reckoning: Reckoning, override: Override, cluster: str, units: Sequence[str], on: date
) -> Stake | None:
    """Return the total and the award that would differ today without an override, if any would.

    The total is that of the first of the `units`.
    """
    record = season_record(reckoning, override.season, on, units[:1]).clusters.get(cluster)
    if not (record and (unit := record.units.get(units[0]))) or override.undoes:
        return None
    # One error declaration stands for the whole correction that recorded it.
    act = entered_with(override.event, record.events.in_order)
    without = [*filter(is_correction, act)][:1] or [link.event for link in override.links]
    for event in without:
        is_voiding = type(event.facts) is EnteredInError and not is_correction(event)
        if is_voiding or event.position in mistaken(record.events.histories.get(event.stream, ())):
            return None  # a what-if can leave out neither a voiding nor what is void
    stake = record.stakes.of(unit, without=[event.position for event in without])
    return stake if stake.is_award and stake.scenario else None


def override_said(override: Override) -> str:
    """Return what was done, as the end of a sentence about who did it."""
    owner = phrase(" của nơi khác") if is_of_others(override) else ""
    return join_messages("", (override_deed(override), owner, _cleared_by_day(override)))


def _cleared_by_day(override: Override) -> str:
    """Return a clause with both dates if correcting a date hid a breach of rules; else ""."""
    for _, new, old, _ in override.links:
        is_clear = vars(new.facts).get("contradicts") is False
        if is_clear and old and old.on != new.on and vars(old.facts).get("contradicts"):
            return phrase(
                ", đổi ngày {old} thành {new} nên hết trái quy định", old=old.on, new=new.on
            )
    return ""


def is_of_others(override: Override) -> bool:
    """Return whether `override_deed` ends with an act of another body, whose name may follow."""
    kind, event, earlier, _ = override.links[0]
    restores = override.undoes or (earlier and type(earlier.facts) is EnteredInError)
    renames = NameRegister.owns(event.stream) and not earlier
    return kind == "OTHERS" and not (restores or renames)


def override_deed(override: Override) -> str:
    """Describe what an override did, without naming whose event it overrode."""
    kind, event, earlier, dependent = override.links[0]
    new, old = map(_event_phrase, (event, earlier or event))
    if undone := override.undoes:
        target = phrase(
            "một văn bản ghi muộn" if undone.declaration.makes_room else "lần sửa {entry}",
            entry=_event_phrase(undone.fact),
        )
        return phrase("khôi phục {what}" if undone.is_again else "bỏ {what}", what=target)
    if earlier and type(earlier.facts) is EnteredInError:
        return phrase("khôi phục một việc đã bỏ")
    keeps_day = event.corrects and (earlier is None or earlier.on == event.on)
    if kind == "BACKDATED" and dependent and not (override.losing or keeps_day):
        return phrase(
            "ghi muộn {entry} khi đã có quyết định ngày {day}"
            if has_day_of_document(event)
            else "ghi lùi ngày {entry} khi đã có quyết định ngày {day}",
            entry=new,
            day=dependent.on,
        )
    if NameRegister.owns(event.stream) and not earlier:
        return phrase(
            "sửa hoặc xóa họ tên một thành viên đã biểu quyết"
            if dependent
            else "sửa hoặc xóa họ tên một người"
        )
    deed = _describe_link(override.links[0], new, old)
    is_itself = dependent == earlier or (
        dependent and replaces(override.links[0]) and dependent.topic == event.topic
    )
    if kind in {"OTHERS", "LATE"} or not dependent or is_itself:
        return deed
    return phrase("{deed} sau «{event}»", deed=deed, event=event_name(dependent.facts))


def _event_phrase(event: AnyRecorded) -> str:
    return phrase("việc «{event}»", event=event_name(event.facts))


def _describe_link(link: OverrideLink, new: str, old: str) -> str:  # noqa: PLR0911 — one for each deed
    """Describe one link of an override; `new` and `old` are phrases for its two events."""
    kind, event, earlier, dependent = link
    if kind == "LATE" and dependent:
        return phrase(
            "ghi muộn {entry} ngày {day}, vào trước «{later}» ngày {later_day}",
            entry=new,
            day=event.on,
            later=event_name(dependent.facts),
            later_day=dependent.on,
        )
    if type(event.facts) in {EnteredInError, NameCorrected}:
        is_voiding = type(event.facts) is EnteredInError
        return (
            phrase("gạch bỏ {entry}", entry=old)
            if is_voiding
            else both("sửa tên", "corrected a name")
        )
    if ErasureRegister.owns(event.stream):
        return phrase("xóa nội dung {entry}", entry=old)
    if earlier and replaces(link):
        is_others = not {*units_of(earlier)} <= {*units_of(event)} and units_of(event)
        return phrase("đổi đơn vị trong {entry}" if is_others else "sửa {entry}", entry=old)
    if event.corrects:
        return phrase("ghi bổ sung {entry}", entry=new)
    if kind == "OTHERS":
        return phrase("sửa {entry}", entry=old)
    entry = phrase("{entry} lần nữa", entry=new) if earlier and new == old else new
    if dependent and event.on < dependent.on and has_day_of_document(event):
        return phrase("ghi muộn {entry}", entry=entry)
    return phrase("ghi thay {entry}" if event.entered_for else "ghi {entry}", entry=entry)


def _sentence(
    reckoning: Reckoning,
    override: Override,
    units: Sequence[str],
    lost_awards: Sequence[OverrideEffect],
) -> str:
    year = reckoning.state(Season, override.season)
    day = year.within(override.event.on) if year.starts_on else override.event.on
    role = phrase(override.by.role.called(reckoning.regulations.of(year, day).names))

    def name(unit: str) -> str:
        return reckoning.state(Unit, unit).names.on(day) or unit

    if units and lost_awards:
        holdings = (
            phrase("{unit} đã được {step}", unit=name(effect.unit), step=effect.held)
            for effect in lost_awards
            if effect.unit
        )
        return phrase(
            "{unit}: {who} sửa {entry} ngày {day} khi {held}. Lần sửa làm đổi kết quả đó.",
            unit=name(units[0]),
            who=role,
            entry=_event_phrase(override.event),
            day=override.event.on,
            held=join_messages("; ", holdings),
        )
    deed = phrase("{who} {deed}.", who=role, deed=override_said(override))
    return (
        join_messages(": ", (with_others(name(units[0]), len(units) - 1), deed)) if units else deed
    )


@reckoned
def _major_effects(
    reckoning: Reckoning, season: str, span: ClusterSpan, on: date
) -> list[OverrideEffect]:
    """Return the outcomes that an override changed in a cluster, and major items it removed.

    A difference counts only if it also shows across the wider span that includes the
    corrections of typos.
    """
    for bounds in (span.retyped or span.mended, span.mended):
        first, last = (
            _snapshot_at(reckoning, season, span.cluster, on, position) for position in bounds
        )
        if first.outcomes == last.outcomes and first.removable.keys() <= last.removable.keys():
            return []
    before, after = (
        _snapshot_at(reckoning, season, span.cluster, on, position) for position in span.own
    )
    effects = []
    for unit in {**before.outcomes, **after.outcomes}:
        old, now, *around = (s.outcomes.get(unit, _GONE) for s in (before, after, first, last))
        if _outcome_changes(old, now) & _outcome_changes(*around):
            changes = differences(old, now, after.rules, before.rules)
            ceilings = dict(_final_ceilings(reckoning, season, span.cluster))
            sides = (side.outcome_under(unit, span.cluster, ceilings) for side in (before, after))
            says = "; ".join(words for _, words in changes)
            has_lapsed = bool(ceilings) and not _outcome_changes(*sides)
            effects.append(
                OverrideEffect("OUTCOME", unit, says, has_lapsed, before.held_and_lost(unit, now))
            )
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
    return (*result.as_asked.ceilings.items(),) if result and result.is_decided else ()


@reckoned
def _minor_removals(
    reckoning: Reckoning, season: str, span: ClusterSpan, on: date
) -> list[OverrideEffect]:
    """Return the weak signals, and findings not about awards, that an override removed."""
    first, last = (
        _snapshot_at(reckoning, season, span.cluster, on, position) for position in span.mended
    )
    if not (removed_keys := first.minor.keys() - last.minor.keys()):
        return []
    before, after = (
        _snapshot_at(reckoning, season, span.cluster, on, position) for position in span.own
    )
    removed_keys -= after.minor.keys() | before.removable.keys()
    return [effect for key, effect in before.minor.items() if key in removed_keys]


def _other_findings(all_findings: Sequence[Finding]) -> dict[object, OverrideEffect]:
    """Return the findings not about awards, even cured ones, keyed by code, unit and ordinal."""
    effects: dict[object, OverrideEffect] = {}
    counts = Counter[object]()
    for finding in all_findings:
        if (kind := kind_by_code(finding.code)).code != "AWARDS":
            counts[finding.code, finding.unit] += 1
            effect = OverrideEffect(
                "SCORING" if kind.serious else "REMARK", finding.unit, finding.says
            )
            effects[finding.code, finding.unit, counts[finding.code, finding.unit]] = effect
    return effects


def _statement_effects(reckoning: Reckoning, override: Override) -> Iterator[OverrideEffect]:
    """Yield an effect for each text that was changed or withdrawn after others received it."""
    for link in override.links:
        kind, event, earlier, dependent = link
        if earlier is None:
            continue
        unit = next(iter(units_of(earlier)), None)
        says = f"lời trong việc «{earlier.facts.called_in_short}», khi nơi khác đã có lời đó"
        if kind == "OTHERS" and Objections.owns(earlier.stream):
            yield OverrideEffect("STATEMENT", None, "lý do phản đối của nơi khác")
        elif ErasureRegister.owns(event.stream) and is_statement(earlier):
            yield OverrideEffect("STATEMENT", unit, says)
        elif dependent and _takes_words(link):
            until = max([event.position, *(span.mended[1] for span in override.spans)])
            if not _is_said_again(reckoning, earlier, until):
                yield OverrideEffect("STATEMENT", unit, says)


def _takes_words(link: OverrideLink) -> bool:
    """Return whether a link voids a statement or rewords a text; erasable texts are not read."""
    _, event, earlier, _ = link
    if not (earlier and earlier.commitment):
        return False
    if not (event.corrects and replaces(link)):
        return type(event.facts) is EnteredInError and is_statement(earlier)
    # A locked change of points cannot be dropped, so its correction leaves the line as it was and
    # the ledger writes a reason of its own. That reason is nobody's words.
    was_idle, is_idle = map(_moves_no_points, (earlier, event))
    if was_idle != is_idle and (is_idle or earlier.corrects):
        return False
    model: type[Event] = type(earlier.facts)
    text_fields = (words_of(model.model_fields[name]) for name in fields_with(model, STATED))
    labels = {(words.label if words else "nội dung").lower() for words in text_fields}
    return any(change.lower() in labels for change in event.corrects.changes)


def _moves_no_points(event: AnyRecorded) -> bool:
    return all(line.before == line.after for line in lines_set(event.facts))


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
        *(trait for trait in new_traits if trait[0] in _CONFERRED),
    }


@reckoned
def _snapshot_at(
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
        removable |= _award_findings(record, all_findings)
        for signal in signals_within(earlier, record):
            unit = next(iter(signal.units), None)
            if signal.strength == "STRONG":
                removable[signal.key] = OverrideEffect("SIGNAL", unit, signal.says)
            minor[signal.key] = OverrideEffect("REMARK", unit, signal.says)
    # What is still ahead counts, as in the standings. If nothing is, the record's replay serves.
    days = on, max(on, year.ends_on or on)
    now, ahead = (
        (rosters(earlier, season, day).get(cluster), year.regulation(day)) for day in days
    )
    day = min(days) if now == ahead else max(days)
    # False: replay without the reviews.
    past = replayed_year(earlier, season, cluster, day, False) if members else None  # noqa: FBT003
    outcomes = {unit: history.outcome for unit, history in past.histories.items()} if past else {}
    rules = earlier.regulations.of(year, on)
    return _Snapshot(outcomes, removable, rules, minor, past.now if past else None)


def _matters_and_ballots(events: Sequence[AnyRecorded]) -> Iterator[tuple[object, OverrideEffect]]:
    """Yield a stream's matters for the council or an inspector, and its ballots' results."""
    ends = (
        event
        for event in events
        if type(event.facts) in {DisagreementSettled, DisagreementWithdrawn}
    )
    ended_at = max((event.stands_at for event in ends), default=0)
    ballots = {event.subject: event for event in events if type(event.facts) in _BALLOTS}
    for subject, event in ballots.items():
        unit = next(iter(units_of(event)), None)
        says = event.facts.words()
        on_award = type(event.facts) is AwardBallotRecorded
        has_passed = event.facts.met if on_award else event.facts.ballot.carried
        if on_award and not has_passed:
            yield subject, OverrideEffect("FINDING", unit, says)
        else:
            yield (subject, has_passed), OverrideEffect("OUTCOME", unit, f"không còn «{says}»")
    for subject in dict.fromkeys(
        event.subject for event in events if type(event.facts) in _MATTERS
    ):
        for index, event in enumerate(
            event for event in events if event.subject == subject and event.stands_at > ended_at
        ):
            unit = next(iter(units_of(event)), None)
            yield (subject, index), OverrideEffect("MATTER", unit, event.facts.words())


def _award_findings(
    record: ClusterRecord, all_findings: Sequence[Finding]
) -> dict[object, OverrideEffect]:
    """Return the open findings on awards and grades, by code, unit and award."""
    steps = record.dossier.of(Event, "award", "grade")
    levels = {r.position: getattr(r.facts, "level", None) for r in steps}
    effects: dict[object, OverrideEffect] = {}
    for finding in all_findings if levels else ():
        is_open_on_award = finding.cured_on is None and kind_by_code(finding.code).code == "AWARDS"
        if is_open_on_award and not finding.only_unrecorded:
            key = (finding.code, finding.unit, *map(levels.get, finding.positions[:1]))
            effects[key] = OverrideEffect("FINDING", finding.unit, finding.says)
    return effects


def _renaming_effects(reckoning: Reckoning, override: Override) -> Iterator[OverrideEffect]:
    """Yield an effect if a renaming puts a unit's results under a misleading name.

    That is a name that another unit has had, or one quite unlike the old name.
    """
    for _, event, _, dependent in override.links:
        if not (dependent and Unit.owns(event.stream)):
            continue
        unit = Unit.part(event.stream, "unit")
        around = [
            *map(reckoning.at, (dependent.position, override.spans[0].own[0], event.position))
        ]
        old_name, last, now = (state.state(Unit, unit).names.on(dependent.on) for state in around)
        if not (old_name and now) or now in {old_name, last}:
            continue
        others = (r for code, u in around[2].states(Unit).items() if code != unit for r in u.past)
        is_taken = any(getattr(r.facts, "name", "").casefold() == now.casefold() for r in others)
        if (
            is_taken
            or SequenceMatcher(None, fold_marks(old_name), fold_marks(now)).ratio() < _SAME_NAME
        ):
            yield OverrideEffect("OUTCOME", unit, f"kết quả của «{old_name}» nay mang tên «{now}»")
