"""The demo's running season, on any day of loading, and the times of its story."""

from calendar import isleap
from contextlib import closing
from datetime import UTC, date, datetime, time, timedelta
from itertools import count
from pathlib import Path

import psycopg
import pytest
from psycopg.conninfo import make_conninfo

from ledger import demo
from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.demo import running_rules, seeding
from ledger.demo.office_hours import RECORDED_LATE, office_time
from ledger.demo.persons import CLERK, FEED, INSPECTOR, OFFICE_PERSONS, as_leader, as_member
from ledger.demo.places import COUNCIL, RUNNING_SEASON
from ledger.demo.steps import RUNNING_STEPS, STEPS, DemoSeeder
from ledger.kernel.values import VIETNAM, viet_moment
from ledger.log.view import LogView
from ledger.proofs.signing.signatures import verify
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.disagreements.precedents import precedents
from ledger.questions.inspecting.proof import proof_view
from ledger.questions.organising.present_roles import work_context
from ledger.questions.working_year.board import board
from ledger.questions.working_year.turns import turns
from ledger.rulebook.deadlines import due_in_season
from ledger.rulebook.regulation import from_text
from tests import server
from tests.demo.whole import whole_demo
from tests.log.made import Made
from tests.opening import check_ledger, open_ledger

LEAP_DAY = date(next(filter(isleap, count(datetime.now(VIETNAM).year + 1))), 2, 29)
"""One still to come: the demo is loaded for the later of the service's and the database's day."""


class StopError(Exception):
    """Interrupts the loading."""


def stop_at(day):
    def report(on):
        if on >= day:
            raise StopError

    return report


@pytest.fixture
def empty(postgres, template):
    """An empty ledger: the service's, the owner's, and the owner's address."""
    with (
        server.database(postgres, template) as address,
        closing(open_ledger(make_conninfo(address, user="thidua_app"))) as service,
        closing(open_ledger(address)) as owner,
    ):
        yield service, owner, address


@pytest.fixture(scope="module")
def whole(postgres, template):
    with whole_demo(postgres, template) as ledger:
        yield ledger


@pytest.mark.parametrize(
    "day",
    ["2026-12-26", "2027-01-02", "2027-07-01", "2027-12-10", "2028-02-11", "2028-02-29",
     "2029-02-06", "2029-02-07"],
)  # fmt: skip
def test_the_deadlines_follow_from_any_day_of_loading(day):
    loaded_on = date.fromisoformat(day)
    first, last = running_rules.season_span(loaded_on)
    rules = from_text(running_rules.regulation_text(loaded_on))
    assert (rules.valid_from, (last - loaded_on).days) == (first, 21)
    for row in rules.deadlines:
        due = due_in_season(row.code, first, last, school=False, regulation=rules)
        assert (due.boundary - loaded_on).days == running_rules.DUE_IN[row.code]
        assert f"{due.boundary:%d/%m}" in next(c.text for c in rules.clauses if c.id == row.clause)


def test_the_steps_keep_between_the_first_and_the_last_and_in_the_order_of_time():
    assert (min(RUNNING_STEPS), max(RUNNING_STEPS)) == (1, running_rules.FIRST_DAY_AGO)
    times = [office_time(day, act) for day in sorted(STEPS) for act in (1, 50, 500)]
    assert times == sorted(times)


def test_the_services_role_cannot_give_a_time(empty):
    service, owner, address = empty
    with pytest.raises(StopError):
        demo.seed(service, owner, stop_at(seeding.FOUNDED))
    founded, seeder = service.journal.head(), DemoSeeder(service, date(2024, 1, 3))
    seeder.ledger = service.at_given_times(seeder.time)
    with pytest.raises(Exception, match="permission denied for table head"):
        STEPS[seeder.on][0](seeder)
    assert service.journal.head() == founded
    with psycopg.connect(address) as connection:
        may = "select has_any_column_privilege('thidua_app', 'ledger.head', 'update')"
        assert connection.execute(may).fetchone() == (False,)


def test_only_the_loading_of_the_demo_gives_times():
    """So no setting, flag or route leads there."""
    root = Path(seeding.__file__).parents[2]
    sources = (file for top in ("ledger", "api") for file in (root / top).rglob("*.py"))
    giving = {str(f.relative_to(root)) for f in sources if "given_time" in f.read_text("utf-8")}
    assert giving == {"ledger/journal/recorder.py", "ledger/ledger.py", "ledger/demo/seeding.py"}


@pytest.mark.parametrize("files", [{}, {"policy": "", "integrator/integrated": "3"}])
def test_where_the_log_may_have_signed_the_events_get_the_clocks_time(empty, tmp_path, files):
    service, owner, _ = empty
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    service.log = LogView(tmp_path, verify)
    began = datetime.now(UTC) - timedelta(minutes=1)
    with pytest.raises(StopError):
        demo.seed(service, owner, stop_at(date(2024, 1, 4)))
    assert all(r.recorded_at > began for r in service.journal.all())


def test_an_interrupted_load_gives_no_times_once_somebody_else_has_recorded(empty):
    service, owner, _ = empty
    with pytest.raises(StopError):
        demo.seed(service, owner, stop_at(date(2024, 1, 4)))
    _open(service, "2029")
    real = service.journal.at(service.journal.head()[0])
    with pytest.raises(StopError):
        demo.seed(service, owner, stop_at(min(day for day in STEPS if day.month > 1)))
    later = service.journal.since(real.position)
    assert min(r.recorded_at for r in later) > real.recorded_at


def test_the_proof_of_an_event_of_the_story_says_since_when_it_holds(empty, tmp_path):
    service, owner, _ = empty
    with pytest.raises(StopError):
        demo.seed(service, owner, stop_at(seeding.FOUNDED))
    made = Made(tmp_path)
    made.integrate(3)
    made.publish()
    service.log = LogView(tmp_path, verify)
    proof = proof_view(service, 1)
    assert f"chỉ được chứng thực từ {viet_moment(proof.witnesses[0].at)}" in proof.says


@pytest.mark.slow
def test_what_was_known_on_a_day_and_what_was_recorded_late_have_true_answers(whole):
    evening = datetime(2024, 12, 12, 23, tzinfo=VIETNAM)
    assert str(eligibility(whole, "2024", "PA", as_of=evening).points) == "945.50"
    late = set()
    for recorded in whole.journal.all():
        at = recorded.recorded_at.astimezone(VIETNAM)
        assert time(8) <= at.time() <= time(17)
        if (at.date() - recorded.on).days > 4:  # January's files count from the first of the month
            late.add(recorded.on)
    assert late == {*RECORDED_LATE}
    assert seeding._has_only_the_story(whole)  # so it goes on at its times, wherever it stopped


@pytest.mark.resting
def test_every_role_finds_work_and_none_is_overdue(whole):
    offices = [p.actor() for p in OFFICE_PERSONS if p not in {INSPECTOR, FEED}]
    for by in (*offices, as_leader("PC"), as_leader("PB"), as_member("PD"), as_member("PG")):
        assert work_context(whole, by.person, whole.today()).season == RUNNING_SEASON
        own = board(whole, RUNNING_SEASON, by).own
        assert own or turns(whole, RUNNING_SEASON, by), by
        assert all(work.due >= whole.today() for work in own), by
    (like,) = precedents(whole, f"dispute/{RUNNING_SEASON}/YK-01", whole.cut(None)[0])
    assert like.season == "2024"


@pytest.mark.slow
def test_the_finished_season_still_takes_what_visitors_record(postgres, template):
    body = ACTIONS["year.register-model"].body(
        kind="MODEL", title="Một cửa không giấy", sent_to=["COUNCIL"], on="2024-01-22"
    )
    with whole_demo(postgres, template) as ledger:
        place = {"season": "2024", "cluster": "CUM-06"}
        put(ledger, "year.register-model", place, body, by=as_member("PA"), command="model-2024-01")
        assert len(ledger.journal.history("year/2024/CUM-06")) == 25


@pytest.mark.slow
def test_an_interrupted_load_goes_on_another_day_and_is_the_demo_until_a_third_season(empty):
    service, owner, address = empty
    service.today = owner.today = lambda: LEAP_DAY
    with pytest.raises(StopError):
        demo.seed(service, owner, stop_at(LEAP_DAY - timedelta(10)))
    assert demo.seed_state(service) == "BEGUN"
    service.today = owner.today = lambda: LEAP_DAY + timedelta(30)
    assert demo.seed(service, owner).days[-1][0] == LEAP_DAY - timedelta(1)
    assert (demo.seed_state(service), demo.has_only_demo_data(service)) == ("TOLD", True)
    assert check_ledger(address) == []
    _open(service, "2029")
    assert not demo.has_only_demo_data(service)


@pytest.mark.slow
def test_a_demo_of_an_earlier_release_is_whole_with_its_one_season(empty, tmp_path):
    service, owner, _ = empty
    service.log = LogView(tmp_path, verify)  # as then, the events get the clock's time
    with pytest.raises(StopError):
        demo.seed(service, owner, stop_at(max(STEPS) + timedelta(1)))
    assert (demo.seed_state(service), demo.has_only_demo_data(service)) == ("TOLD", True)
    assert demo.seed(service, owner).events == 1512
    _open(service, RUNNING_SEASON)
    assert not demo.has_only_demo_data(service)


def _open(ledger, code):
    body = ACTIONS["season.open"].body(
        code=code, name="Năm thật", kind="CALENDAR", starts_on="2029-01-01", ends_on="2029-12-31",
        council=COUNCIL,
    )  # fmt: skip
    put(ledger, "season.open", {}, body, by=CLERK.actor(), command="mo-nam")
