"""What the ledger can tell about its clock, and what its confirmation cannot hide (ADR 60)."""

import time
from datetime import timedelta

import psycopg
import pytest
from eventsourcing.persistence import ProgrammingError

from ledger.aggregates.log import LOG_STREAM, ClockConfirmed, Log, SuccessorBegun
from ledger.aggregates.unit import Unit
from ledger.audit.evidence.checkpoint_checks import WitnessedSize
from ledger.audit.evidence.times import ClockConfirmations
from ledger.audit.verification import Request, verify_ledger
from ledger.desk.drafts.forms import DELETE_EXPIRED_FORMS
from ledger.journal import clock
from ledger.journal.clock import Clocks, ClockWrong
from ledger.log.beginning import policy_file
from ledger.log.running import LogThread
from ledger.log.serving import witness_app
from ledger.log.timestamps import TimestampUnavailable
from ledger.log.witness import Witness
from tests.failover.cluster import until
from tests.journal.putting import PAPER, UNDER, rename
from tests.log.logged import LOG, WITNESS, as_superuser
from tests.log.trees import Clock, served
from tests.opening import KEY, open_ledger

YEAR = 365 * 86_400
FALLS = {("order", "vị trí 4")}


def confirm(ledger, **facts):
    return ledger.journal.decide(Log, LOG_STREAM, lambda _: ClockConfirmed(**facts), under=UNDER)


def ask(stand, statement):
    with psycopg.connect(stand.service) as connection:
        return connection.execute(statement).rowcount


def findings(logged):
    view = logged.view
    asked = Request(
        conninfo=logged.stand.owner,
        apps=[KEY.verifier],
        view=view,
        policy=view.policy(),
        processes=0,
    )
    return {(finding.check, finding.where) for finding in verify_ledger(asked).findings}


@pytest.fixture
def elsewhere(spoiled, tmp_path):
    """The clock of another office's witness, which the log of `spoiled` needs."""
    theirs = Clock()
    theirs.now = spoiled.clock.now = int(time.time())
    Witness.begin(file := tmp_path / "witness.sqlite")
    theirs.witness = Witness(file, WITNESS, [LOG.verifier], theirs)
    with served(witness_app(theirs.witness, lambda: "")) as address:
        policy = f"log {LOG.vkey}\nwitness tinh {WITNESS.vkey} {address}\nquorum tinh\n"
        policy_file(spoiled.directory).write_text(policy)
        yield theirs


@pytest.fixture
def as_owner(spoiled):
    ledger = open_ledger(spoiled.stand.owner)
    yield ledger
    ledger.close()


def test_a_witness_with_another_time_stops_recording_until_they_agree(spoiled, elsewhere):
    spoiled.record(2)
    elsewhere.now += 301
    assert (spoiled.round(witness=None), spoiled.view.size()) == ({"WITNESS_AWAY"}, 0)
    with pytest.raises(ClockWrong, match="nhân chứng tinh chỉ"):
        spoiled.record()
    spoiled.clock.now += 1

    def away(_):
        raise TimestampUnavailable("mất mạng")

    assert spoiled.round(witness=None, stamp=away) == {"STAMP_AWAY"}
    assert spoiled.record() == 3


def test_a_log_that_starts_asks_its_witness_for_the_time(spoiled, elsewhere):
    spoiled.record(2)
    spoiled.round(witness=None)
    spoiled.clock.now += YEAR
    with LogThread(spoiled.log(witness=None), every=0.02):
        until("it is noted", lambda: ask(spoiled.stand, f"select where {clock.CLOCK_IN_DOUBT}"))
    with pytest.raises(ClockWrong):
        spoiled.record()


def test_a_witness_that_was_ahead_holds_up_no_act_and_no_proof_for_ever(spoiled, elsewhere):
    spoiled.record(2)
    elsewhere.now += YEAR
    spoiled.round(witness=None)
    confirm(spoiled.stand.ledger)
    assert spoiled.round(witness=None) == {"WITNESS_AWAY"}
    assert spoiled.record() == 4
    elsewhere.now -= YEAR
    assert spoiled.round(witness=None) == {"WITNESS_AWAY"}
    elsewhere.witness.trust_clock()
    assert (spoiled.round(witness=None), spoiled.view.size()) == (set(), 4)
    assert findings(spoiled) == set()


def test_a_service_whose_clock_is_not_the_databases_records_only_once_confirmed(
    logged, monkeypatch
):
    read = Clocks.at

    def ahead(minutes):
        later = timedelta(minutes=minutes)
        monkeypatch.setattr(Clocks, "at", lambda *a: read(*a)._replace(service=a[0] + later))

    ahead(5)
    logged.record()
    for minutes in (6, -420):
        ahead(minutes)
        with pytest.raises(ClockWrong, match="máy chạy dịch vụ chỉ"):
            logged.record()
    confirm(logged.stand.ledger, apart=-420)
    assert logged.record() == 3


def test_the_act_that_ends_a_doubt_still_waits_for_the_standbys(stand):
    noted = clock._BOOT, stand.ledger.clocks().anchor, "nhảy"
    as_superuser(stand, ("insert into desk.clocks values (%s, %s, %s)", noted))
    with psycopg.connect(stand.service) as act:
        act.execute("set local synchronous_commit = on")
        stand.ledger.clock.expect_right(act)
        assert act.execute("show synchronous_commit").fetchone() == ("on",)
    assert not ask(stand, f"select where {clock.CLOCK_IN_DOUBT}")


def test_a_restored_copy_can_begin_its_log_before_its_time_is_set_back(spoiled, monkeypatch):
    recorded_ahead(spoiled, monkeypatch)
    begun = SuccessorBegun(before="a", position=3, root="r", origin="b", log="k", document=PAPER)
    assert spoiled.stand.journal.decide(Log, LOG_STREAM, lambda _: begun, under=UNDER).position == 4


def test_no_draft_is_deleted_for_its_age_while_the_clock_is_in_doubt(stand):
    as_superuser(
        stand,
        "insert into desk.forms (id, person, body, role, act, place, typed, changed)"
        " values ('f', 'p', 'b', 'MEMBER', 'a', '{}', '[]', now() - interval '1 year')",
        "insert into desk.clocks values ('another machine', 0, 'nhảy', 1)",
    )
    assert ask(stand, DELETE_EXPIRED_FORMS) == 0
    confirm(stand.ledger)
    assert ask(stand, DELETE_EXPIRED_FORMS) == 1


def recorded_ahead(spoiled, monkeypatch):
    """Record event 1 now, and events 2 and 3 under a clock that is a year ahead."""
    spoiled.record()
    as_superuser(spoiled.stand, "update ledger.head set recorded_at = now() + interval '1 year'")
    with pytest.raises(ClockWrong, match="thidua log clock"):
        spoiled.record()
    with monkeypatch.context() as unseen:
        unseen.setattr(clock, "LEEWAY", timedelta(days=400))
        spoiled.record(2)


def test_only_the_owner_sets_the_time_back_and_only_by_that_event(spoiled, as_owner, monkeypatch):
    recorded_ahead(spoiled, monkeypatch)
    with pytest.raises(ClockWrong):
        confirm(spoiled.stand.ledger, first=2, last=3)
    with pytest.raises(ProgrammingError, match="permission denied"):
        spoiled.stand.ledger.setting_back().journal.decide(
            Log, LOG_STREAM, lambda _: ClockConfirmed(), under=UNDER
        )
    with monkeypatch.context() as other_act:
        other_act.setattr(clock, "LEEWAY", timedelta(days=400))
        with pytest.raises(Exception, match="goes back only with an event that says so"):
            as_owner.setting_back().journal.decide(Unit, "unit/U0", rename, under=UNDER)
    assert spoiled.stand.journal.head()[0] == 3


@pytest.mark.parametrize(
    ("first", "says", "found"),
    [(2, "sang năm", set()), (3, "sang năm", FALLS), (2, None, FALLS)],
)
def test_a_step_must_name_every_event_that_it_is_dated_before(
    spoiled, as_owner, monkeypatch, first, says, found
):
    recorded_ahead(spoiled, monkeypatch)
    assert ("clock", "vị trí 3") in findings(spoiled)
    as_superuser(
        spoiled.stand,
        "insert into desk.guesses values ('x', 9, now() + interval '1 year')",
        "insert into desk.sessions (id, person, seen) values (sha256(''), 'p', now() + '1 year')",
    )
    confirm(as_owner.setting_back(), first=first, last=3, set_back_from=says)
    spoiled.record()
    assert findings(spoiled) == found
    assert ask(spoiled.stand, "select from desk.guesses union all select from desk.sessions") == 0


def test_only_the_witness_can_take_back_its_time():
    """Else a step under a clock that was set back would let any event be dated before it."""
    steps, true, ahead = ClockConfirmations({9: range(2, 9)}), 1_000_000, 1_000_000 + YEAR
    rising = [WitnessedSize(1, true), WitnessedSize(8, true + 900), WitnessedSize(9, true + 901)]
    assert steps.valid_bounds(rising) == rising
    fallen = [WitnessedSize(1, true), WitnessedSize(8, ahead), WitnessedSize(9, true + 901)]
    assert steps.valid_bounds(fallen) == [fallen[0], fallen[2]]
    assert ClockConfirmations({}).valid_bounds(fallen) == fallen
    assert not ClockConfirmations({9: range(2, 99)}).is_doubtful(9)
    *_, of_the_step, _ = steps.windows(rising, lambda _: 0, 5)
    assert (of_the_step.after, of_the_step.earliest) == (8, (true + 600) * 1_000_000)
