"""Find the events that must be voided with a mistaken one (mất theo), because they needed it.

An event is voided by a later error declaration (`EnteredInError`). Others "fall" with it: voiding a
unit's registration voids its scorecard. An event "gives" keys, such as ("event", position) or
("member", season, unit). A later event either "needs" a key, and falls with its giver, or only
"leans" on it (mentions it), and stays valid. Voiding a declaration restores what it had voided.

This adds required earlier steps and registrations to the dependencies of what-if scenarios
(`ledger.questions.supposing.event_dependencies`). An event stays if it only used points that the
mistake set, names a mistaken unit among others, was recorded in a role that was granted by
mistake, or is in a stream whose events are final.

A late document is inserted into the past: the events that should follow it are voided and
replayed (`makes_room`). An overruling notes how a person corrected the reading of an imported file.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from datetime import date
from functools import cache
from itertools import chain
from operator import attrgetter
from typing import Literal, NamedTuple

from pydantic import BaseModel

from ledger.acts.lookups import KINDS_SHARING_CODES
from ledger.acts.scope import scope_codes_of_stream
from ledger.aggregates.cluster import Cluster, LeadershipAssigned, MemberAdmitted, MemberLeft
from ledger.aggregates.inquiry import InquiryPut
from ledger.aggregates.overruling import Overrulings, ReadingOverruled
from ledger.aggregates.season import Season, SeasonOpened
from ledger.aggregates.year import Reminded
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import (
    STREAMS,
    TOPICS,
    AnyRecorded,
    EnteredInError,
    standing,
    successors,
    voided,
)
from ledger.kernel.fields import referenced_kinds, values_in
from ledger.ledger import Ledger
from ledger.projections.entry_keys import entered_with
from ledger.projections.projection import kind_of
from ledger.questions.inspecting.stored_event import positions_named
from ledger.questions.supposing.consequences import ExclusionCause
from ledger.questions.supposing.event_dependencies import (
    Key,
    Need,
    cited_keys,
    declared_dependencies,
    provided_keys,
    providers_of_late_events,
    required_keys,
)
from ledger.questions.supposing.reliant_decisions import decisions_on_changed_figures

_MembershipTest = Callable[[Key, int], bool]
Along = Literal["NOTHING", "DEPENDENT", "ACT"]
name_codes(
    Along,
    {
        "NOTHING": "chỉ riêng việc này",
        "DEPENDENT": "việc này và những việc dựa vào nó",
        "ACT": "cả lần ghi này và những việc dựa vào đó",
    },
)

DERIVED = tuple(kind for kind in TOPICS.values() if kind.nature == "DERIVED")
"""The event types that the ledger records by itself. They do not fall: points are recomputed and
flags stay. Only an overruling falls, when the last valid event of its command does."""


class VoidCascade(NamedTuple):
    """The events that a declaration of error voids, restores or leaves dependent.

    `events` has every event that the other fields name.
    """

    targets: tuple[AnyRecorded, ...]
    """The targets: the event that the author named, or all events of its command."""
    dependents: Mapping[int, ExclusionCause]
    """The dependent events that are voided too, by position, each with its cause."""
    still_valid: Mapping[int, ExclusionCause]
    """The events that stay valid, although they used or mention a voided one."""
    restored: tuple[AnyRecorded, ...]
    """The events that become valid again, if the targets are themselves error declarations."""
    events: Mapping[int, AnyRecorded]

    @property
    def events_to_void(self) -> list[AnyRecorded]:
        """Return all events to void, the targets first."""
        return [*self.targets, *(self.events[position] for position in sorted(self.dependents))]


def default_void_scope(target: AnyRecorded) -> Along:
    """Return the default scope for voiding an event, which is normally "DEPENDENT".

    An error declaration or a late document is undone with its whole command ("ACT"), so that
    everything it voided becomes valid again.
    """
    is_late = target.inserted_at and not target.corrects
    return "ACT" if is_late or isinstance(target.facts, EnteredInError) else "DEPENDENT"


def find_void_cascade(ledger: Ledger, position: int, along: Along) -> VoidCascade:
    """Work out what is voided or restored with the event at `position`.

    `along` says what goes with it: "NOTHING", its "DEPENDENT" events, or ("ACT") also the events
    entered together with it and their dependents. Raises Unknown if there is no such event.
    """
    target = ledger.journal.at(position)
    if along == "NOTHING":
        return VoidCascade(
            targets=(target,), dependents={}, still_valid={}, restored=(), events={position: target}
        )
    entry = _first_entry_of(ledger, target) if along == "ACT" else [target]
    undoes_late_document = along == "ACT" and entry[0].makes_room and not target.corrects
    if undoes_late_document:  # Start from the insertion's first error declaration.
        target = entry[0]
    histories = ledger.journal.below(
        *_prefixes_to_search([target, *entry]), Overrulings.stream_prefix()
    )
    events = sorted(chain(*histories.values()), key=attrgetter("position"))

    # The targets are the named event, and those of its entry that can still be voided.
    void_before = voided(events)
    entry = _current_versions(entry, events)
    final = {event.position for event in (*events, *entry) if STREAMS[kind_of(event.stream)].final}
    skip = {target.position, *void_before, *final}
    targets = (target, *(event for event in entry if event.position not in skip))
    void_after = voided(events, without=[event.position for event in targets])
    still_void = void_before & void_after
    live_events = [event for event in _entered_facts(events) if event.position not in still_void]

    # When a declaration is undone, only events recorded after it can depend on it.
    since = target.position if isinstance(target.facts, EnteredInError) else 0
    dependents, still_valid = _find_dependents(
        live_events, void_after - void_before, _membership_test(events, void_before), since
    )
    for final_position in final & dependents.keys():
        still_valid[final_position] = dependents.pop(final_position)
    voided_now = {
        event.position
        for event in live_events
        if event.position in void_after or event.position in dependents
    }
    remaining_events = [event for event in events if event.position not in still_void]
    dependents |= _orphaned_overrulings(ledger, remaining_events, voided_now, void_after)

    # A decision that used points which now change stays valid, but is reported.
    streams = {event.stream for event in live_events if event.position in voided_now}
    affected_histories = {
        stream: [event for event in histories[stream] if _is_valid_fact(event, still_void)]
        for stream in streams
    }
    still_valid |= decisions_on_changed_figures(affected_histories, voided_now, live_events)
    return VoidCascade(
        targets=targets,
        dependents=dependents,
        still_valid=still_valid,
        restored=tuple(event for event in live_events if event.position in void_before),
        events={event.position: event for event in events},
    )


def _current_versions(
    entry: Sequence[AnyRecorded], events: Sequence[AnyRecorded]
) -> list[AnyRecorded]:
    """Return an entry's events as corrections among `events` left them, without derived ones.

    A correction's copy of a derived event is included, since the original comes back.
    """
    replacements = successors(standing(events))
    return [
        replacements.get(event.position, event)
        for event in entry
        if event.corrects or event.facts.nature != "DERIVED"
    ]


def _entered_facts(events: Iterable[AnyRecorded]) -> list[AnyRecorded]:
    """Return the events that are neither error declarations nor derived by the ledger."""
    return [event for event in events if not isinstance(event.facts, (EnteredInError, *DERIVED))]


def _first_entry_of(ledger: Ledger, target: AnyRecorded) -> list[AnyRecorded]:
    """Return the events entered with `target`; for a replacement, those of the original."""
    if not (target.corrects and target.corrects.replaced):
        return entered_with(target, ledger.journal.with_its_act(target))
    transaction = ledger.journal.with_its_act(ledger.journal.at(target.corrects.act_from))
    originals = (event for event in transaction if event.position == target.corrects.replaced[0])
    return entered_with(next(originals, transaction[0]), transaction)


def _orphaned_overrulings(
    ledger: Ledger,
    events: Sequence[AnyRecorded],
    voided_now: Collection[int],
    void: Collection[int],
) -> dict[int, ExclusionCause]:
    """Return the overrulings whose commands have no valid event left without `voided_now`."""
    last_voided_by_command = {r.act: r.position for r in events if r.position in voided_now}
    orphans = {}
    for overruling in (r for r in events if isinstance(r.facts, ReadingOverruled)):
        cause = last_voided_by_command.get(overruling.act)
        if overruling.position in void or cause is None:
            continue
        transaction = ledger.journal.with_its_act(overruling)
        command_events = [r for r in transaction if not isinstance(r.facts, DERIVED)]
        histories = ledger.journal.histories(sorted({r.stream for r in command_events}))
        all_void = {*voided_now}.union(*map(voided, histories.values()))
        if all(event.position in all_void for event in command_events):
            orphans[overruling.position] = ExclusionCause(cause, f"ghi cùng sự kiện số {cause}")
    return orphans


def _is_valid_fact(recorded: AnyRecorded, void: Collection[int]) -> bool:
    """Return whether an event is valid, and is not itself an error declaration."""
    return recorded.position not in void and not isinstance(recorded.facts, EnteredInError)


def restore_obstacles(fallout: VoidCascade) -> dict[int, ExclusionCause]:
    """Return the events that cannot be restored, by position, each with the reason.

    Such an event needs one that is void, or its subject has been recorded again since.
    """
    if not (to_restore := {event.position: event for event in fallout.restored}):
        return {}
    all_events = [*fallout.events.values()]
    events = _entered_facts(all_events)
    void = voided(all_events, without=[event.position for event in fallout.targets])
    declarations = (event for event in all_events if isinstance(event.facts, EnteredInError))
    voided_at = {event.facts.position: event.position for event in declarations}
    candidates = _possible_prerequisites(fallout, events, void, voided_at)
    fallen, _ = _find_dependents(candidates, void, _membership_test(all_events, void))
    blockers = {
        position: cause._replace(why=f"{cause.why}, mà sự kiện đó đang là ghi nhầm")
        for position, cause in fallen.items()
        if position in to_restore
    }
    valid = [event for event in events if event.position not in void]
    latest_entry = {key: event.stands_at for event in valid for key in _subject_keys(event)}
    for position, recorded in to_restore.items():
        newer_position = max(latest_entry[key] for key in _subject_keys(recorded))
        if newer_position > voided_at[position]:
            reason = f"đã ghi lại ở sự kiện số {newer_position}; hãy bỏ lần ghi lại đó trước"
            blockers[position] = ExclusionCause(newer_position, reason)
    return blockers


def _possible_prerequisites(
    fallout: VoidCascade,
    events: Sequence[AnyRecorded],
    void: frozenset[int],
    voided_at: Mapping[int, int],
) -> list[AnyRecorded]:
    """Return those of `events` on which an event that is being restored can depend.

    `voided_at` maps a void event's position to that of its error declaration.
    """
    to_restore = [event.position for event in fallout.restored]
    # An event does not depend on one that was already void when it was recorded.
    candidates = [
        event
        for event in events
        if event.position not in void or voided_at.get(event.position, 0) > min(to_restore)
    ]
    # Nor on one that a valid event has replaced.
    excluded_positions = {*successors(event for event in events if event.position not in void)}
    for event in candidates:
        if event.position not in void:
            continue
        # Nor on a later correction's copy, once that is undone and the original counts again.
        is_later = event.position > max(to_restore)
        is_undone_copy = is_later and event.corrects and {*event.corrects.replaced} - void
        # Nor on a late document that is undone.
        if is_undone_copy or event.inserted_at or event.makes_room:
            excluded_positions.add(event.position)
    # Nor on an event that a valid late document voided itself.
    for event in fallout.events.values():
        is_valid = event.position not in void
        if event.makes_room and is_valid and isinstance(event.facts, EnteredInError):
            excluded_positions.add(event.facts.position)
    return [event for event in candidates if event.position not in excluded_positions]


def _subject_keys(recorded: AnyRecorded) -> Iterator[Key]:
    """Yield the keys by which a later event is recognised as a new entry of this one."""
    yield recorded.subject
    if recorded.facts.known_by_name:
        yield recorded.topic, recorded.by.body, recorded.facts.name


def _prefixes_to_search(targets: Sequence[AnyRecorded]) -> list[str]:
    """Return the stream prefixes in which dependents of `targets` can be.

    That is everywhere, unless each target is in a stream of one unit and season, and none of them
    is an error declaration.
    """
    stream_keys = [scope_codes_of_stream(r.stream) for r in targets]
    # A restored event may need an event of any stream.
    restores = any(isinstance(event.facts, EnteredInError) for event in targets)
    if restores or not all({"season", "unit"} <= names.keys() for names in stream_keys):
        return [""]  # the prefix of every stream
    seasons = {names["season"] for names in stream_keys}
    # Other scorecards matter only to an entry of several events: a row may have been moved there.
    has_several_events = len(targets) > 2  # noqa: PLR2004 — the named event is listed twice
    kinds = (kind for kind in STREAMS if kind != "scorecard" or has_several_events)
    season_prefixes = (f"{kind}/{season}" for kind in kinds for season in seasons)
    return [*season_prefixes, *{event.stream for event in targets}]


def _find_dependents(
    events: Sequence[AnyRecorded],
    void: Collection[int],
    was_member: _MembershipTest,
    since: int = 0,
) -> tuple[dict[int, ExclusionCause], dict[int, ExclusionCause]]:
    """Return the events after `since` that need a `void` one, and those that only mention one.

    A code may have been registered again after an event that needs it, so the search repeats
    until it finds nothing new. An event needs a unit's admission to a cluster only if the unit
    `was_member` at that event's position.
    """
    registrations = _registrations(events, void)
    events = sorted(events, key=attrgetter("order"))
    fallen: dict[int, ExclusionCause] = {}
    while True:
        out = {*void, *fallen}
        # A registration is lost only if every event that established it is out.
        lost_entries = {
            key: positions[-1]
            for key, positions in registrations.items()
            if out.issuperset(positions)
        }
        givers = providers_of_late_events(events) | lost_entries
        leaning = dict[int, ExclusionCause]()
        count_before = len(fallen)
        for recorded in events:
            if (position := recorded.position) not in out and position > since:
                prerequisites = (
                    (key, reason)
                    for key, reason in _needs(recorded, givers)
                    if was_member(key, position)
                )
                if cause := _first_void_need(prerequisites, givers, out):
                    fallen[position] = cause
                    out.add(position)
                elif cause := _first_void_need(_mentions(recorded, lost_entries), givers, out):
                    leaning[position] = cause
            for key in provided_keys(recorded):
                # The latest event gives a key, except that a command is known by its first event.
                key_kind = key[0]
                if key_kind != "act" or key not in givers:
                    givers[key] = position
        if len(fallen) == count_before:
            return fallen, leaning


def _first_void_need(
    prerequisites: Iterator[Need], givers: Mapping[Key, int], out: Collection[int]
) -> ExclusionCause | None:
    """Return the cause for the first prerequisite whose giving event is in `out`, or None."""
    missing = ((givers[key], reason) for key, reason in prerequisites if givers.get(key) in out)
    return next((ExclusionCause(giver, reason.format(giver)) for giver, reason in missing), None)


def _registrations(events: Sequence[AnyRecorded], void: Collection[int]) -> dict[Key, list[int]]:
    """Map each registration key to the positions of the events that establish it.

    The keys are (series, code) for a registered code, ("head", season, unit),
    ("member", season, unit) and ("newcomer", unit). A newcomer joins after the last season, but
    that season's late events may still name it.
    """
    seasons = {r.stream: r.facts for r in events if isinstance(r.facts, SeasonOpened)}
    entries: dict[Key, list[int]] = defaultdict(list)
    last_admissions = dict[tuple[str, str], int]()
    end_by_admission = dict[int | None, date]()
    for recorded in events:
        facts, position = recorded.facts, recorded.position
        if facts.registers:
            own_code, *_ = _codes_of_stream(recorded.stream)
            entries[own_code].append(position)
        if isinstance(facts, MemberLeft) and position not in void:
            end_by_admission[last_admissions.get((recorded.stream, facts.unit))] = facts.to_day
        if isinstance(facts, LeadershipAssigned) and facts.role == "HEAD":
            entries["head", facts.season, facts.unit].append(position)
        if not isinstance(facts, MemberAdmitted):
            continue
        last_admissions[recorded.stream, facts.unit] = position
        if all(facts.from_day > season.ends_on for season in seasons.values()):
            entries["newcomer", facts.unit].append(position)
        for stream, season in seasons.items():
            if _overlaps(facts, season):
                key = "member", Season.part(stream, "season"), facts.unit
                # An earlier admission that had ended before the season no longer counts.
                ongoing = (
                    admission
                    for admission in entries[key]
                    if end_by_admission.get(admission, date.max) >= season.starts_on
                )
                entries[key] = [*ongoing, position]
    return entries


def _overlaps(admission: MemberAdmitted, season: SeasonOpened) -> bool:
    last_day = admission.to_day or season.ends_on
    return admission.from_day <= season.ends_on and last_day >= season.starts_on


def _membership_test(events: Sequence[AnyRecorded], void: Collection[int]) -> _MembershipTest:
    """Return a test of whether a unit was a member at a position. Other keys always pass it."""
    admissions = {
        key: positions
        for key, positions in _registrations(events, void).items()
        if key[0] == "member"
    }
    declarations = [r for r in events if type(r.facts) is EnteredInError and Cluster.owns(r.stream)]

    def was_member(key: Key, position: int) -> bool:
        if key not in admissions:
            return True
        void_then = voided([r for r in declarations if r.position < position])
        return any(
            admission < position and admission not in void_then for admission in admissions[key]
        )

    return was_member


def _needs(recorded: AnyRecorded, givers: Mapping[Key, int]) -> Iterator[Need]:
    """Yield an event's prerequisites, each as a key and a Vietnamese template for the reason."""
    facts = recorded.facts
    if facts.nature == "DEED":  # an action took place, even if what it referred to was wrong
        return
    # These fields only say what was known at the time, so the events that they name are not needed.
    informational_keys = [("event", getattr(facts, name)) for name in facts.as_known]
    for key, reason in required_keys(recorded, givers):
        if key not in informational_keys:
            yield key, reason
    yield from declared_dependencies(recorded, is_needed=True, in_scenarios=False)
    yield from _needed_registrations(recorded)


def _needed_registrations(recorded: AnyRecorded) -> Iterator[Need]:
    """Yield the registration of each code that an event is about, and its units' memberships."""
    facts = recorded.facts
    codes = _codes_of_stream(recorded.stream)
    # Without a season, the "member" key matches nothing: the event's units need not be members.
    season = dict(codes)["season"] if STREAMS[kind_of(recorded.stream)].of_members else None
    for record in filter(None, (facts, vars(facts).get("matter"))):  # `matter`: what is disputed
        model = record.__class__
        codes += [(_series(model, name), code) for name, code in record if isinstance(code, str)]
    # An event that concerns several units does not fall with one of them.
    if len(units := {*facts.concerns()}) == 1:
        codes += [("code", units.pop())]
    for series, code in codes:
        yield (series, code), "nói về điều đã đăng ký tại sự kiện số {}"
        if series == "code":
            yield ("member", season, code), "của đơn vị vào cụm, khối tại sự kiện số {}"


def _mentions(recorded: AnyRecorded, lost_entries: Mapping[Key, int]) -> Iterator[Need]:
    """Yield the keys that an event mentions without needing them, in the form of `_needs`."""
    yield from cited_keys(recorded)
    yield from declared_dependencies(recorded, is_needed=False, in_scenarios=False)
    for position in positions_named(recorded.facts):
        yield ("event", position), "dựa vào sự kiện số {}"
    codes = codes_named(recorded) if lost_entries else set()
    yield ("code", recorded.on_behalf_of), "ghi thay cơ quan đã đăng ký tại sự kiện số {}"
    for head in _heads_addressed(recorded):
        for season in scope_codes_of_stream(recorded.stream)["season"], None:
            yield ("head", season, head), "gửi cụm, khối trưởng được phân công tại sự kiện số {}"
    for key, position in lost_entries.items():
        kind, code = key[0], key[-1]
        is_admission = kind == "member" or (kind == "newcomer" and position < recorded.position)
        if key in codes or (is_admission and ("code", code) in codes):
            yield key, "chỉ nhắc tên, nên không bỏ theo sự kiện số {}"


def _heads_addressed(recorded: AnyRecorded) -> Sequence[str]:
    """Return the units that an event went to only because they led their cluster."""
    match recorded.facts:
        case Reminded(whole_cluster=True, units=units):
            return units
        case InquiryPut(as_head=True):
            return [scope_codes_of_stream(recorded.stream)["unit"]]
    return ()


def codes_named(recorded: AnyRecorded) -> set[tuple[str, str]]:
    """Return the (series, code) pairs in an event's data; see `_series`."""
    return {
        (series, value)
        for model, name, value in values_in(recorded.facts)
        if isinstance(value, str) and (series := _series(model, name))
    }


def _codes_of_stream(stream: str) -> list[tuple[str, str]]:
    """Return the (series, code) pairs in a stream id; see `_series`."""
    kind, *codes = stream.split("/")
    key_parts = zip(STREAMS[kind].stream_key, codes, strict=False)
    return [("code" if name in KINDS_SHARING_CODES else name, code) for name, code in key_parts]


@cache
def _series(model: type[BaseModel], name: str) -> str:
    """Return the series (namespace) of the codes in a model's field; "" if it holds no codes.

    The field's annotation says which, or else its name. Units, bodies, councils and clusters
    share the series "code".
    """
    kind = mark.kinds[0] if (mark := referenced_kinds(model.model_fields[name])) else name
    is_a_key = any(state.stream_key == (kind,) for state in STREAMS.values())
    if kind in KINDS_SHARING_CODES:
        return "code"
    return kind if is_a_key else ""
