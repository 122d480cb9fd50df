"""What falls with a mistake (mất theo): the events that could not have been recorded without it.

This widens the causes of a scenario (`ledger.questions.supposing.causes`) by the steps that come
first and by the registers. An event that only went by a figure of the mistake stays, and so does
one that names a mistaken unit among others. So does what somebody did in a role that was a mistake,
and what is final.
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

_Joined = Callable[[Key, int], bool]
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
"""What the ledger records by itself. Lines are computed again and flags stay; only an overruling
falls, with the last event of its act."""


class Falling(NamedTuple):
    """What a correction is about. `events` has every event that the other fields name."""

    meant: tuple[AnyRecorded, ...]
    """The event that was named, or all that its act recorded."""
    along: Mapping[int, ExclusionCause]
    staying: Mapping[int, ExclusionCause]
    """The events that stay, though they went by something that falls or name it."""
    restored: tuple[AnyRecorded, ...]
    """The events that count again, if declarations of error are meant."""
    events: Mapping[int, AnyRecorded]

    @property
    def declared(self) -> list[AnyRecorded]:
        """Return the events that are declared errors, the meant ones first."""
        return [*self.meant, *(self.events[position] for position in sorted(self.along))]


def usual_along(named: AnyRecorded) -> Along:
    """Return what is voided with an event unless the author chooses: what depends on it.

    A voiding or a late document is undone as a whole, so that all that it voided counts again.
    """
    is_late = named.inserted_at and not named.corrects
    return "ACT" if is_late or isinstance(named.facts, EnteredInError) else "DEPENDENT"


def falling(ledger: Ledger, position: int, along: Along) -> Falling:
    """Return what falls with an event, or with its whole entry. Unknown: there is no such event."""
    named = ledger.journal.at(position)
    if along == "NOTHING":
        return Falling((named,), {}, {}, (), {position: named})
    meant = _first_entry_of(ledger, named) if along == "ACT" else [named]
    if along == "ACT" and meant[0].makes_room and not named.corrects:  # a late paper is undone
        named, position = meant[0], meant[0].position
    histories = ledger.journal.below(*_prefixes([named, *meant]), Overrulings.stream_prefix())
    events = sorted((r for h in histories.values() for r in h), key=attrgetter("position"))
    before = voided(events)
    in_place = successors(standing(events))
    # A correction's copy of a derived event falls with it, since the original comes back.
    meant = [
        in_place.get(r.position, r) for r in meant if r.corrects or r.facts.nature != "DERIVED"
    ]
    final = {r.position for r in (*events, *meant) if STREAMS[kind_of(r.stream)].final}
    skipped = {position, *before, *final}
    meant = [named, *(r for r in meant if r.position not in skipped)]
    after = voided(events, [r.position for r in meant])
    told = [r for r in events if not isinstance(r.facts, (EnteredInError, *DERIVED))]
    restored = tuple(r for r in told if r.position in before and r.position not in after)
    void = before & after
    counted = [r for r in told if r.position not in void]
    # What was recorded before a restoring did not go on from it.
    since = position if isinstance(named.facts, EnteredInError) else 0
    fallen, leaning = _fallen(counted, after - before, _joined(events, before), since)
    leaning |= {position: fallen.pop(position) for position in final & fallen.keys()}
    out = {r.position for r in counted if r.position in after or r.position in fallen}
    fallen |= _overrulings_left(ledger, [r for r in events if r.position not in void], out, after)
    streams = {r.stream for r in counted if r.position in out}
    touched = {stream: [r for r in histories[stream] if _counts(r, void)] for stream in streams}
    staying = {**leaning, **resting(touched, out, counted)}
    return Falling(tuple(meant), fallen, staying, restored, {r.position: r for r in events})


def _first_entry_of(ledger: Ledger, named: AnyRecorded) -> list[AnyRecorded]:
    """Return the events of the entry that recorded an event, or the one that it replaces."""
    if not (named.corrects and named.corrects.replaced):
        return entered_with(named, ledger.journal.with_its_act(named))
    transaction = ledger.journal.with_its_act(ledger.journal.at(named.corrects.act_from))
    originals = (event for event in transaction if event.position == named.corrects.replaced[0])
    return entered_with(next(originals, transaction[0]), transaction)


def _overrulings_left(
    ledger: Ledger, counted: Sequence[AnyRecorded], out: Collection[int], void: Collection[int]
) -> dict[int, ExclusionCause]:
    """Return the overrulings of the acts of which nothing counts once some events are `out`."""
    acts = {r.act: r.position for r in counted if r.position in out}
    left = {}
    for noted in (r for r in counted if isinstance(r.facts, ReadingOverruled)):
        if noted.position in void or (last := acts.get(noted.act)) is None:
            continue
        whole = ledger.journal.with_its_act(noted)
        act = [r for r in whole if not isinstance(r.facts, DERIVED)]
        histories = ledger.journal.histories(sorted({r.stream for r in act}))
        if {*out}.union(*map(voided, histories.values())).issuperset(r.position for r in act):
            left[noted.position] = ExclusionCause(last, f"ghi cùng sự kiện số {last}")
    return left


def _counts(recorded: AnyRecorded, void: Collection[int]) -> bool:
    return recorded.position not in void and not isinstance(recorded.facts, EnteredInError)


def obstacles(fallout: Falling) -> dict[int, ExclusionCause]:
    """Return the events that cannot count again: recorded anew, or resting on a void one."""
    if not (restored := {r.position: r for r in fallout.restored}):
        return {}
    events = [
        r for r in fallout.events.values() if not isinstance(r.facts, (EnteredInError, *DERIVED))
    ]
    void = voided([*fallout.events.values()], [r.position for r in fallout.meant])
    declared = (r for r in fallout.events.values() if isinstance(r.facts, EnteredInError))
    since = {r.facts.position: r.position for r in declared}
    # An event does not depend on one that was already void when it was recorded.
    counted = [
        r for r in events if r.position not in void or since.get(r.position, 0) > min(restored)
    ]
    replaced = successors(r for r in events if r.position not in void)
    # Nor on a later correction's copy, once that is undone and the original counts again.
    later = (r for r in counted if r.position > max(restored) and r.position in void)
    undone = {r.position for r in later if r.corrects and {*r.corrects.replaced} - void}
    # Nor on a late paper that is undone, or on a step that a late paper took itself.
    undone |= void & {r.position for r in counted if r.inserted_at or r.makes_room}
    makers = (r for r in fallout.events.values() if r.makes_room and r.position not in void)
    undone |= {r.facts.position for r in makers if isinstance(r.facts, EnteredInError)}
    counted = [r for r in counted if r.position not in replaced and r.position not in undone]
    fallen, _ = _fallen(counted, void, _joined([*fallout.events.values()], void))
    blocked = {
        position: cause._replace(why=f"{cause.why}, mà sự kiện đó đang là ghi nhầm")
        for position, cause in fallen.items()
        if position in restored
    }
    valid = [r for r in events if r.position not in void]
    anew = {thing: r.stands_at for r in valid for thing in _things(r)}
    for position, recorded in restored.items():
        if (again := max(anew[thing] for thing in _things(recorded))) > since[position]:
            why = f"đã ghi lại ở sự kiện số {again}; hãy bỏ lần ghi lại đó trước"
            blocked[position] = ExclusionCause(again, why)
    return blocked


def _things(recorded: AnyRecorded) -> Iterator[Key]:
    """Yield what an event is about, as far as one that replaces it is about the same."""
    yield recorded.subject
    if recorded.facts.known_by_name:
        yield recorded.topic, recorded.by.body, recorded.facts.name


def _prefixes(meant: Sequence[AnyRecorded]) -> list[str]:
    """Return where events can be that go on from these: anywhere, unless all are a unit's own."""
    named = [named_by_stream(r.stream) for r in meant]
    restores = any(isinstance(r.facts, EnteredInError) for r in meant)  # on any ground
    if restores or not all({"season", "unit"} <= names.keys() for names in named):
        return [""]
    seasons = {names["season"] for names in named}
    kinds = (kind for kind in STREAMS if kind != "scorecard" or meant[2:])  # a row may have moved
    return [*(f"{k}/{s}" for k in kinds for s in seasons), *{r.stream for r in meant}]


def _fallen(
    events: Sequence[AnyRecorded], gone: Collection[int], joined: _Joined, since: int = 0
) -> tuple[dict[int, ExclusionCause], dict[int, ExclusionCause]]:
    """Return the events after `since` that fall with some that are gone, and those naming one.

    An entry of a register may have been made again after what needs it, so the events are read
    until no further one falls. An event needs an admission only if its unit had `joined` then.
    """
    entries = _entries(events, gone)
    events = sorted(events, key=attrgetter("order"))
    fallen: dict[int, ExclusionCause] = {}
    while True:
        out = {*gone, *fallen}
        lost = {key: at[-1] for key, at in entries.items() if out.issuperset(at)}
        givers = given_before(events) | lost
        leaning = dict[int, ExclusionCause]()
        known = len(fallen)
        for recorded in events:
            if (position := recorded.position) not in out and position > since:
                needed = (n for n in _needs(recorded, givers) if joined(n[0], position))
                if cause := _first_out(needed, givers, out):
                    fallen[position] = cause
                    out.add(position)
                elif cause := _first_out(_leanings(recorded, lost), givers, out):
                    leaning[position] = cause
            for key in gives(recorded):
                if key[0] != "act" or key not in givers:  # an act is known by its first event
                    givers[key] = position
        if len(fallen) == known:
            return fallen, leaning


def _first_out(
    needed: Iterator[Need], givers: Mapping[Key, int], out: Collection[int]
) -> ExclusionCause | None:
    gone = ((givers[key], why) for key, why in needed if givers.get(key) in out)
    return next((ExclusionCause(giver, why.format(giver)) for giver, why in gone), None)


def _entries(events: Sequence[AnyRecorded], void: Collection[int]) -> dict[Key, list[int]]:
    """Return the events that register each code, and that make a unit a member or head in a season.

    If a unit is admitted again, an admission that had ended before the season no longer counts.
    A `newcomer` joins after the last season, and may still be named in that season's late acts.
    """
    seasons = {r.stream: r.facts for r in events if isinstance(r.facts, SeasonOpened)}
    entries: dict[Key, list[int]] = defaultdict(list)
    admitted = dict[tuple[str, str], int]()
    ended = dict[int | None, date]()
    for recorded in events:
        if recorded.facts.registers:
            entries[_codes_of_stream(recorded.stream)[0]].append(recorded.position)
        if isinstance(e := recorded.facts, MemberLeft) and recorded.position not in void:
            ended[admitted.get((recorded.stream, e.unit))] = e.to_day
        if isinstance(e, LeadershipAssigned) and e.role == "HEAD":
            entries["head", e.season, e.unit].append(recorded.position)
        if isinstance(e, MemberAdmitted):
            admitted[recorded.stream, e.unit] = recorded.position
            if all(e.from_day > season.ends_on for season in seasons.values()):
                entries["newcomer", e.unit].append(recorded.position)
            for stream, season in seasons.items():
                if (
                    e.from_day <= season.ends_on
                    and (e.to_day or season.ends_on) >= season.starts_on
                ):
                    key = "member", stream.partition("/")[2], e.unit
                    still = (p for p in entries[key] if ended.get(p, date.max) >= season.starts_on)
                    entries[key] = [*still, recorded.position]
    return entries


def _joined(events: Sequence[AnyRecorded], void: Collection[int]) -> _Joined:
    """Return a test of whether a unit was a member at a position. Other keys always pass it."""
    admissions = {key: at for key, at in _entries(events, void).items() if key[0] == "member"}
    declared = [r for r in events if type(r.facts) is EnteredInError and Cluster.owns(r.stream)]

    def counted(key: Key, position: int) -> bool:
        if key not in admissions:
            return True
        void_then = voided([r for r in declared if r.position < position])
        return any(at < position and at not in void_then for at in admissions[key])

    return counted


def _needs(recorded: AnyRecorded, givers: Mapping[Key, int]) -> Iterator[Need]:
    """Yield what an event could not have been recorded without."""
    facts = recorded.facts
    if facts.nature == "DEED":
        return
    loose = [("event", getattr(facts, name)) for name in facts.as_known]
    yield from (need for need in needs(recorded, givers) if need[0] not in loose)
    yield from rested_on(recorded, is_needed=True, in_scenarios=False)
    named = _codes_of_stream(recorded.stream)
    season = dict(named)["season"] if STREAMS[kind_of(recorded.stream)].of_members else None
    for part in filter(None, (facts, vars(facts).get("matter"))):
        named += [(_series(part.__class__, n), code) for n, code in part if isinstance(code, str)]
    if len(units := {*facts.concerns()}) == 1:
        named += [("code", units.pop())]
    for series, code in named:
        yield (series, code), "nói về điều đã đăng ký tại sự kiện số {}"
        if series == "code":
            yield ("member", season, code), "của đơn vị vào cụm, khối tại sự kiện số {}"


def _leanings(recorded: AnyRecorded, lost: Mapping[Key, int]) -> Iterator[Need]:
    """Yield what an event names without needing it."""
    yield from leanings(recorded)
    yield from rested_on(recorded, is_needed=False, in_scenarios=False)
    for position in positions_named(recorded.facts):
        yield ("event", position), "dựa vào sự kiện số {}"
    named = codes_named(recorded) if lost else set()
    yield ("code", recorded.on_behalf_of), "ghi thay cơ quan đã đăng ký tại sự kiện số {}"
    for head in _heads_addressed(recorded):
        for season in named_by_stream(recorded.stream)["season"], None:
            yield ("head", season, head), "gửi cụm, khối trưởng được phân công tại sự kiện số {}"
    for key, position in lost.items():
        is_admission = key[0] == "member" or (key[0] == "newcomer" and position < recorded.position)
        if key in named or (is_admission and ("code", key[-1]) in named):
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
    """Return the codes in an event's facts, each with its series; that of units is `code`."""
    texts = (one for one in values_in(recorded.facts) if isinstance(one[2], str))
    return {(series, code) for model, name, code in texts if (series := _series(model, name))}


def _codes_of_stream(stream: str) -> list[tuple[str, str]]:
    kind, *codes = stream.split("/")
    named = zip(STREAMS[kind].stream_key, codes, strict=False)
    return [("code" if name in CODED else name, code) for name, code in named]


@cache
def _series(model: type[BaseModel], name: str) -> str:
    """Return the series of the codes that a field has, by its mark or its name; empty if none."""
    kind = mark.kinds[0] if (mark := names_something(model.model_fields[name])) else name
    is_a_key = any(state.stream_key == (kind,) for state in STREAMS.values())
    return "code" if kind in CODED else kind if is_a_key else ""
