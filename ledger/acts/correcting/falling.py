"""Find the events that must be voided with a mistaken one (mất theo), because they needed it.

Such events "fall" with it: voiding a unit's registration voids its scorecard. An event
"gives" keys, such as its position or a code that it registers. A later event either "needs"
a key, and falls with its giver, or only "leans" on it (mentions it), and stays valid.

This extends the dependencies of what-if scenarios (`ledger.questions.supposing.causes`) with
required earlier steps and with registrations. An event stays if it only used points that the
mistake set, names a mistaken unit among others, was recorded in a role that was granted by
mistake, or is in a stream whose events are final.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from datetime import date
from functools import cache
from operator import attrgetter
from typing import Literal, NamedTuple

from pydantic import BaseModel

from ledger.acts.lookups import CODED
from ledger.acts.scope import named_by_stream
from ledger.aggregates.cluster import Cluster, LeadershipAssigned, MemberAdmitted, MemberLeft
from ledger.aggregates.inquiry import InquiryPut
from ledger.aggregates.overruling import Overrulings, ReadingOverruled
from ledger.aggregates.season import SeasonOpened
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
from ledger.kernel.fields import names_something, values_in
from ledger.ledger import Ledger
from ledger.projections.entry_keys import entered_with
from ledger.projections.projection import kind_of
from ledger.questions.inspecting.entry import positions_named
from ledger.questions.supposing.causes import (
    Key,
    Need,
    given_before,
    gives,
    leanings,
    needs,
    rested_on,
)
from ledger.questions.supposing.consequences import ExclusionCause
from ledger.questions.supposing.resting import resting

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


class Falling(NamedTuple):
    """The events that a declaration of error voids, restores or leaves dependent.

    `events` has every event that the other fields name.
    """

    meant: tuple[AnyRecorded, ...]
    """The targets: the event that the author named, or all events of its command."""
    along: Mapping[int, ExclusionCause]
    """The dependent events that are voided too, by position, each with its cause."""
    staying: Mapping[int, ExclusionCause]
    """The events that stay valid, although they used or mention a voided one."""
    restored: tuple[AnyRecorded, ...]
    """The events that become valid again, if the targets are themselves error declarations."""
    events: Mapping[int, AnyRecorded]

    @property
    def declared(self) -> list[AnyRecorded]:
        """Return all events to void, the targets first."""
        return [*self.meant, *(self.events[position] for position in sorted(self.along))]


def usual_along(target: AnyRecorded) -> Along:
    """Return the default scope for voiding an event, which is normally "DEPENDENT".

    An error declaration or a late document is undone with its whole command ("ACT"), so that
    everything it voided becomes valid again.
    """
    is_late = target.inserted_at and not target.corrects
    return "ACT" if is_late or isinstance(target.facts, EnteredInError) else "DEPENDENT"


def falling(ledger: Ledger, position: int, along: Along) -> Falling:
    """Work out what is voided or restored with an event, or with its whole entry.

    Raises Unknown if there is no such event.
    """
    target = ledger.journal.at(position)
    if along == "NOTHING":
        return Falling((target,), {}, {}, (), {position: target})
    targets = _first_entry_of(ledger, target) if along == "ACT" else [target]
    if along == "ACT" and targets[0].makes_room and not target.corrects:  # a late paper is undone
        target, position = targets[0], targets[0].position
    histories = ledger.journal.below(*_prefixes([target, *targets]), Overrulings.stream_prefix())
    events = sorted(
        (event for history in histories.values() for event in history), key=attrgetter("position")
    )
    void_before = voided(events)
    in_place = successors(standing(events))
    # A correction's copy of a derived event falls with it, since the original comes back.
    targets = [
        in_place.get(event.position, event)
        for event in targets
        if event.corrects or event.facts.nature != "DERIVED"
    ]
    final = {
        event.position for event in (*events, *targets) if STREAMS[kind_of(event.stream)].final
    }
    skip = {position, *void_before, *final}
    targets = [target, *(event for event in targets if event.position not in skip)]
    void_after = voided(events, [event.position for event in targets])
    ordinary_events = [
        event for event in events if not isinstance(event.facts, (EnteredInError, *DERIVED))
    ]
    restored_events = tuple(
        event
        for event in ordinary_events
        if event.position in void_before and event.position not in void_after
    )
    void = void_before & void_after
    live_events = [event for event in ordinary_events if event.position not in void]
    # When a declaration is undone, only events recorded after it can depend on it.
    since = position if isinstance(target.facts, EnteredInError) else 0
    fallen, leaning = _find_dependents(
        live_events, void_after - void_before, _membership_test(events, void_before), since
    )
    leaning |= {position: fallen.pop(position) for position in final & fallen.keys()}
    out = {
        event.position
        for event in live_events
        if event.position in void_after or event.position in fallen
    }
    fallen |= _overrulings_left(
        ledger, [event for event in events if event.position not in void], out, void_after
    )
    streams = {event.stream for event in live_events if event.position in out}
    affected_histories = {
        stream: [event for event in histories[stream] if _is_valid_fact(event, void)]
        for stream in streams
    }
    staying = {**leaning, **resting(affected_histories, out, live_events)}
    return Falling(
        tuple(targets),
        fallen,
        staying,
        restored_events,
        {event.position: event for event in events},
    )


def _first_entry_of(ledger: Ledger, target: AnyRecorded) -> list[AnyRecorded]:
    """Return the events of the entry that recorded an event, or the one that it replaces."""
    if not (target.corrects and target.corrects.replaced):
        return entered_with(target, ledger.journal.with_its_act(target))
    transaction = ledger.journal.with_its_act(ledger.journal.at(target.corrects.act_from))
    originals = (event for event in transaction if event.position == target.corrects.replaced[0])
    return entered_with(next(originals, transaction[0]), transaction)


def _overrulings_left(
    ledger: Ledger, live_events: Sequence[AnyRecorded], out: Collection[int], void: Collection[int]
) -> dict[int, ExclusionCause]:
    """Return the overrulings whose commands have no valid event left once `out` is voided."""
    acts = {r.act: r.position for r in live_events if r.position in out}
    orphans = {}
    for overruling in (r for r in live_events if isinstance(r.facts, ReadingOverruled)):
        if overruling.position in void or (last := acts.get(overruling.act)) is None:
            continue
        transaction = ledger.journal.with_its_act(overruling)
        act = [r for r in transaction if not isinstance(r.facts, DERIVED)]
        histories = ledger.journal.histories(sorted({r.stream for r in act}))
        if {*out}.union(*map(voided, histories.values())).issuperset(r.position for r in act):
            orphans[overruling.position] = ExclusionCause(last, f"ghi cùng sự kiện số {last}")
    return orphans


def _is_valid_fact(recorded: AnyRecorded, void: Collection[int]) -> bool:
    """Return whether an event is valid, and is not itself an error declaration."""
    return recorded.position not in void and not isinstance(recorded.facts, EnteredInError)


def obstacles(fallout: Falling) -> dict[int, ExclusionCause]:
    """Return the events that cannot be restored, by position, each with the reason.

    Such an event needs one that is void, or its subject has been recorded again since.
    """
    if not (to_restore := {event.position: event for event in fallout.restored}):
        return {}
    events = [
        event
        for event in fallout.events.values()
        if not isinstance(event.facts, (EnteredInError, *DERIVED))
    ]
    void = voided([*fallout.events.values()], [event.position for event in fallout.meant])
    declarations = (
        event for event in fallout.events.values() if isinstance(event.facts, EnteredInError)
    )
    voided_at = {event.facts.position: event.position for event in declarations}
    # An event does not depend on one that was already void when it was recorded.
    candidates = [
        event
        for event in events
        if event.position not in void or voided_at.get(event.position, 0) > min(to_restore)
    ]
    successor_of = successors(event for event in events if event.position not in void)
    # Nor on a later correction's copy, once that is undone and the original counts again.
    later = (
        event for event in candidates if event.position > max(to_restore) and event.position in void
    )
    undone = {
        event.position for event in later if event.corrects and {*event.corrects.replaced} - void
    }
    # Nor on a late paper that is undone, or on a step that a late paper took itself.
    undone |= void & {
        event.position for event in candidates if event.inserted_at or event.makes_room
    }
    makers = (
        event
        for event in fallout.events.values()
        if event.makes_room and event.position not in void
    )
    undone |= {event.facts.position for event in makers if isinstance(event.facts, EnteredInError)}
    candidates = [
        event
        for event in candidates
        if event.position not in successor_of and event.position not in undone
    ]
    fallen, _ = _find_dependents(
        candidates, void, _membership_test([*fallout.events.values()], void)
    )
    blockers = {
        position: cause._replace(why=f"{cause.why}, mà sự kiện đó đang là ghi nhầm")
        for position, cause in fallen.items()
        if position in to_restore
    }
    valid = [event for event in events if event.position not in void]
    latest_entry = {thing: event.stands_at for event in valid for thing in _subject_keys(event)}
    for position, recorded in to_restore.items():
        if (
            newer_position := max(latest_entry[thing] for thing in _subject_keys(recorded))
        ) > voided_at[position]:
            reason = f"đã ghi lại ở sự kiện số {newer_position}; hãy bỏ lần ghi lại đó trước"
            blockers[position] = ExclusionCause(newer_position, reason)
    return blockers


def _subject_keys(recorded: AnyRecorded) -> Iterator[Key]:
    """Yield the keys by which a later event is recognised as a new entry of this one."""
    yield recorded.subject
    if recorded.facts.known_by_name:
        yield recorded.topic, recorded.by.body, recorded.facts.name


def _prefixes(targets: Sequence[AnyRecorded]) -> list[str]:
    """Return the stream prefixes in which dependents of `targets` can be.

    That is everywhere, unless each target is in a stream of one unit and season.
    """
    stream_keys = [named_by_stream(r.stream) for r in targets]
    restores = any(isinstance(r.facts, EnteredInError) for r in targets)  # on any ground
    if restores or not all({"season", "unit"} <= names.keys() for names in stream_keys):
        return [""]
    seasons = {names["season"] for names in stream_keys}
    kinds = (kind for kind in STREAMS if kind != "scorecard" or targets[2:])  # a row may have moved
    return [*(f"{k}/{s}" for k in kinds for s in seasons), *{r.stream for r in targets}]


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
    entries = _entries(events, void)
    events = sorted(events, key=attrgetter("order"))
    fallen: dict[int, ExclusionCause] = {}
    while True:
        out = {*void, *fallen}
        lost_entries = {
            key: positions[-1] for key, positions in entries.items() if out.issuperset(positions)
        }
        givers = given_before(events) | lost_entries
        leaning = dict[int, ExclusionCause]()
        count_before = len(fallen)
        for recorded in events:
            if (position := recorded.position) not in out and position > since:
                prerequisites = (
                    need for need in _needs(recorded, givers) if was_member(need[0], position)
                )
                if cause := _first_void_need(prerequisites, givers, out):
                    fallen[position] = cause
                    out.add(position)
                elif cause := _first_void_need(_leanings(recorded, lost_entries), givers, out):
                    leaning[position] = cause
            for key in gives(recorded):
                if key[0] != "act" or key not in givers:  # an act is known by its first event
                    givers[key] = position
        if len(fallen) == count_before:
            return fallen, leaning


def _first_void_need(
    prerequisites: Iterator[Need], givers: Mapping[Key, int], out: Collection[int]
) -> ExclusionCause | None:
    """Return the cause for the first prerequisite whose giving event is in `out`, or None."""
    missing = ((givers[key], reason) for key, reason in prerequisites if givers.get(key) in out)
    return next((ExclusionCause(giver, reason.format(giver)) for giver, reason in missing), None)


def _entries(events: Sequence[AnyRecorded], void: Collection[int]) -> dict[Key, list[int]]:
    """Map each registration key to the positions of the events that establish it.

    The keys stand for a registered code, and for a unit's being a member or head in a season.
    If a unit is admitted again, an admission that had ended before the season no longer counts.
    A `newcomer` joins after the last season, but that season's late events may still name it.
    """
    seasons = {r.stream: r.facts for r in events if isinstance(r.facts, SeasonOpened)}
    entries: dict[Key, list[int]] = defaultdict(list)
    admissions = dict[tuple[str, str], int]()
    end_days = dict[int | None, date]()
    for recorded in events:
        if recorded.facts.registers:
            entries[_codes_of_stream(recorded.stream)[0]].append(recorded.position)
        if isinstance(facts := recorded.facts, MemberLeft) and recorded.position not in void:
            end_days[admissions.get((recorded.stream, facts.unit))] = facts.to_day
        if isinstance(facts, LeadershipAssigned) and facts.role == "HEAD":
            entries["head", facts.season, facts.unit].append(recorded.position)
        if isinstance(facts, MemberAdmitted):
            admissions[recorded.stream, facts.unit] = recorded.position
            if all(facts.from_day > season.ends_on for season in seasons.values()):
                entries["newcomer", facts.unit].append(recorded.position)
            for stream, season in seasons.items():
                if (
                    facts.from_day <= season.ends_on
                    and (facts.to_day or season.ends_on) >= season.starts_on
                ):
                    key = "member", stream.partition("/")[2], facts.unit
                    ongoing = (
                        position
                        for position in entries[key]
                        if end_days.get(position, date.max) >= season.starts_on
                    )
                    entries[key] = [*ongoing, recorded.position]
    return entries


def _membership_test(events: Sequence[AnyRecorded], void: Collection[int]) -> _MembershipTest:
    """Return a test of whether a unit was a member at a position. Other keys always pass it."""
    admissions = {
        key: positions for key, positions in _entries(events, void).items() if key[0] == "member"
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
    if facts.nature == "DEED":
        return
    loose = [("event", getattr(facts, name)) for name in facts.as_known]
    yield from (need for need in needs(recorded, givers) if need[0] not in loose)
    yield from rested_on(recorded, is_needed=True, in_scenarios=False)
    codes = _codes_of_stream(recorded.stream)
    season = dict(codes)["season"] if STREAMS[kind_of(recorded.stream)].of_members else None
    for part in filter(None, (facts, vars(facts).get("matter"))):
        codes += [(_series(part.__class__, n), code) for n, code in part if isinstance(code, str)]
    if len(units := {*facts.concerns()}) == 1:
        codes += [("code", units.pop())]
    for series, code in codes:
        yield (series, code), "nói về điều đã đăng ký tại sự kiện số {}"
        if series == "code":
            yield ("member", season, code), "của đơn vị vào cụm, khối tại sự kiện số {}"


def _leanings(recorded: AnyRecorded, lost_entries: Mapping[Key, int]) -> Iterator[Need]:
    """Yield the keys that an event mentions without needing them, in the form of `_needs`."""
    yield from leanings(recorded)
    yield from rested_on(recorded, is_needed=False, in_scenarios=False)
    for position in positions_named(recorded.facts):
        yield ("event", position), "dựa vào sự kiện số {}"
    codes = codes_named(recorded) if lost_entries else set()
    yield ("code", recorded.on_behalf_of), "ghi thay cơ quan đã đăng ký tại sự kiện số {}"
    for head in _heads_addressed(recorded):
        for season in named_by_stream(recorded.stream)["season"], None:
            yield ("head", season, head), "gửi cụm, khối trưởng được phân công tại sự kiện số {}"
    for key, position in lost_entries.items():
        is_admission = key[0] == "member" or (key[0] == "newcomer" and position < recorded.position)
        if key in codes or (is_admission and ("code", key[-1]) in codes):
            yield key, "chỉ nhắc tên, nên không bỏ theo sự kiện số {}"


def _heads_addressed(recorded: AnyRecorded) -> Sequence[str]:
    """Return the units that an event went to only because they led their cluster."""
    match recorded.facts:
        case Reminded(whole_cluster=True, units=units):
            return units
        case InquiryPut(as_head=True):
            return [named_by_stream(recorded.stream)["unit"]]
    return ()


def codes_named(recorded: AnyRecorded) -> set[tuple[str, str]]:
    """Return the (series, code) pairs in an event's data; see `_series`."""
    texts = (field for field in values_in(recorded.facts) if isinstance(field[2], str))
    return {(series, code) for model, name, code in texts if (series := _series(model, name))}


def _codes_of_stream(stream: str) -> list[tuple[str, str]]:
    kind, *codes = stream.split("/")
    key_parts = zip(STREAMS[kind].stream_key, codes, strict=False)
    return [("code" if name in CODED else name, code) for name, code in key_parts]


@cache
def _series(model: type[BaseModel], name: str) -> str:
    """Return the series (namespace) of the codes in a model's field; "" if it holds no codes.

    The field's annotation says which, or else its name. Units, bodies, councils and clusters
    share the series "code".
    """
    kind = mark.kinds[0] if (mark := names_something(model.model_fields[name])) else name
    is_a_key = any(state.stream_key == (kind,) for state in STREAMS.values())
    return "code" if kind in CODED else kind if is_a_key else ""
