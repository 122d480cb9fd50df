"""Every read of an overlay gives what a journal with the overlay's events would give."""

from datetime import timedelta
from inspect import isfunction

import pytest

from ledger.acts.combined import BufferingJournal
from ledger.acts.correcting.late_papers import PastOfDay
from ledger.acts.correcting.replaying import PastJournal
from ledger.acts.dry_runs import PreviewJournal, ValidatingJournal
from ledger.acts.rehearsal import PreviewCheckedJournal
from ledger.acts.series import ActSeries
from ledger.aggregates.unit import Unit
from ledger.journal.inserting import PositionSpan
from ledger.journal.journal import Act, Cut, Journal
from ledger.journal.overlay import Overlay
from ledger.kernel.events import Chronicle, EnteredInError
from ledger.kernel.refusals import StreamChanged, Unknown
from tests.journal.putting import UNDER, rename

A, B, C = STREAMS = ("unit/PA", "unit/PB", "unit/PC")
ALL = Cut(99)


def at(journal, position):
    try:
        return [journal.at(position)]
    except Unknown:
        return []


def is_at_version(journal, version):
    try:
        journal.require_versions({A: version})
    except StreamChanged:
        return False
    return True


def start(journal):
    return journal.at(1).recorded_at


SCANS = {
    "history": lambda j: [j.history(stream) for stream in STREAMS],
    "histories": lambda j: [j.histories(STREAMS, until) for until in (None, ALL)],
    "below": lambda j: [j.below("unit/"), j.below("unit/PB", "unit/PC"), j.below("body/")],
    "streams": lambda j: [j.streams("unit/"), j.streams("body/")],
    "iter_histories": lambda j: dict(j.iter_histories(STREAMS, ALL)),
    "events_after": lambda j: [j.events_after([A, C], after, ALL) for after in (0, 3)],
    "error_declarations": lambda j: [j.error_declarations([stream], ALL) for stream in STREAMS],
    "since": lambda j: [j.since(n, limit=limit) for n in range(7) for limit in (1, 9)],
    "matching": lambda j: [
        j.matching(PositionSpan(2, 5), 2),
        j.matching(PositionSpan(1, 6), 9, [A], ["unit/PC"]),
        j.matching(PositionSpan(1, 6), 9, topics=[EnteredInError.topic]),
    ],
    "require_versions": lambda j: [is_at_version(j, version) for version in range(6)],
    "all": lambda j: [*j.all()],
    "recorded_after": lambda j: j.recorded_after(start(j) - timedelta(1)),
}
LOOKUPS = {
    "at": lambda j: [at(j, position) for position in range(1, 9)],
    "events_at": lambda j: j.events_at([1, 3, 4, 6, 8]),
    "with_its_act": lambda j: [j.with_its_act(event) for event in j.all()],
    "with_their_acts": lambda j: j.with_their_acts([*j.all()][1:]),
    "position_at": lambda j: [j.position_at(start(j) + timedelta(days)) for days in (-1, 1)],
}
READS = SCANS | LOOKUPS | {"head": lambda j: j.head()[0]}
DERIVED = {"history", "with_its_act", "all", "require_versions"}
"""`Journal` implements these by other reads."""
NO_READS = {
    *(
        "begin",
        "decide",
        "record",
        "begin_entries",
        "in_turn",
        "original_receipt",
        "events_of_command",
    ),
    *("wait_replicated", "wait_promised", "has_unsigned_events", "app_key", "hold_key", "key_due"),
    "has_signed",
}


def plain(result):
    """Return a result with only what an event has both before and after it is stored."""
    if isinstance(result, dict):
        return {key: plain(value) for key, value in result.items()}
    if isinstance(result, list | tuple):
        return [*map(plain, result)]
    is_event = hasattr(result, "facts")
    return (result.position, result.stream, result.version, result.facts) if is_event else result


def first_three(journal):
    journal.record([Act(Unit, s, rename) for s in (A, B)], under=UNDER)
    journal.decide(Unit, A, rename, under=UNDER)


def next_three(journal):
    journal.decide(Chronicle, A, lambda _: EnteredInError(position=3), under=UNDER)
    journal.decide(Unit, C, rename, under=UNDER)
    journal.decide(Unit, A, rename, under=UNDER)


def test_the_overlay_implements_each_read_method_of_the_journal_and_no_subclass_does_it_again():
    public = {n for n, member in vars(Journal).items() if isfunction(member) and n[0] != "_"}
    assert public - NO_READS == READS.keys()
    assert READS.keys() - vars(Overlay).keys() == DERIVED
    for kind in (
        ValidatingJournal,
        PreviewJournal,
        BufferingJournal,
        PreviewCheckedJournal,
        ActSeries,
        PastJournal,
        PastOfDay,
    ):
        assert issubclass(kind, Overlay)
        assert READS.keys().isdisjoint(vars(kind))


@pytest.mark.parametrize("name", READS)
def test_appended_events_are_read_as_if_they_were_stored(stand, name):
    first_three(stand.journal)
    next_three(gathering := BufferingJournal(stand.journal))
    shown = [plain(READS[name](journal)) for journal in (gathering, PreviewJournal(gathering))]
    next_three(stand.journal)
    assert shown == [plain(READS[name](stand.journal))] * 2


@pytest.mark.parametrize("name", SCANS | LOOKUPS)
def test_no_read_goes_beyond_the_point_in_time(stand, name):
    first_three(stand.journal)
    then = plain(READS[name](stand.journal))
    next_three(stand.journal)
    for select in None, lambda _, history: history:
        assert plain(READS[name](Overlay(stand.journal, Cut(3), select))) == then


@pytest.mark.parametrize("name", SCANS)
def test_no_scan_shows_an_event_that_is_left_out_or_replaced(stand, name):
    first_three(stand.journal)
    then, histories = plain(READS[name](stand.journal)), stand.journal.histories(STREAMS)
    next_three(stand.journal)
    leaving = Overlay(stand.journal, None, lambda _, h: tuple(e for e in h if e.position <= 3))
    replacing = Overlay(stand.journal)
    replacing.rewritten = histories
    assert [plain(READS[name](overlay)) for overlay in (leaving, replacing)] == [then, then]
    assert leaving.at(6) == stand.journal.at(6)


def test_a_position_beyond_the_range_of_the_database_is_unknown(stand):
    first_three(stand.journal)
    for journal in stand.journal, ValidatingJournal(stand.journal):
        assert (at(journal, 10**21), journal.events_at([10**21])) == ([], [])
