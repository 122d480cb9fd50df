"""Schema `reports` follows a ledger: in the running service, and by command without it."""

from contextlib import closing

import httpx2
import pytest

from api.main import _reports
from ledger.demo import seed
from ledger.exports.reporting.keeper import ReportKeeper
from ledger.importing.season_files import init
from ledger.operations import bootstrap
from ledger.operations.bootstrap import Addresses, keyring
from ledger.operations.health import ServiceHealth, ServicePart
from ledger.settings import Settings
from tests import server
from tests.cli.test_usage import said
from tests.exports.reporting.reading import LOG, ask, copied, fed, role
from tests.opening import KEY, open_ledger
from tests.operations.running import running

__all__ = ["said"]

POSITION = "select position from reports.sources"


@pytest.fixture
def where(stand):
    with closing(open_ledger(stand.owner, pool=1)) as owner:
        init(owner, person="p-quantri", body="PNV")
    return {"DATABASE_URL": stand.owner, "THIDUA_APP_URL": stand.service}


@pytest.mark.resting
def test_day_by_day_through_the_demo_the_tables_end_equal_to_the_feeds(stand):
    with (
        closing(open_ledger(stand.owner)) as owners,
        closing(ReportKeeper(stand.ledger, stand.service)) as keeper,
    ):
        seed(stand.ledger, owners, lambda _day: keeper.catch_up())
        assert keeper.catch_up() == stand.journal.head()[0]
    tables = copied(stand.owner)
    assert tables == fed(stand.ledger)
    assert [name for name, rows in tables.items() if not rows] == ["complaints"]  # it has none


@pytest.mark.resting
def test_the_service_fills_the_tables_and_their_trouble_refuses_no_request(stand, where, tmp_path):
    ask(stand.owner, "drop schema reports cascade")  # as before an upgrade, or after a restore
    with (
        running(tmp_path, **where) as service,
        httpx2.Client(base_url=service.address, timeout=30) as client,
    ):
        assert client.get(f"{service.address}/readyz").status_code == 200
        service.until(lambda _: ask(stand.owner, POSITION) == [stand.journal.head()[:1]])
        ask(stand.owner, "revoke all on reports.tracking from thidua_app")
        service.until(lambda s: "sự cố, số liệu báo cáo: chưa ghi được" in s.said())
        answer = client.get("/readyz")
        assert (answer.status_code, answer.json()["unwell"][0]["part"]) == (200, "reports")


def test_a_ledger_is_admitted_to_another_database_and_fills_it(
    stand, where, postgres, said, monkeypatch
):
    for name, value in {**where, "THIDUA_APP_KEY": KEY.text()}.items():
        monkeypatch.setenv(name, value)
    assert "THIDUA_REPORTS_OWNER_URL" in said("reports", "admit", LOG)[1]
    with server.database(postgres) as shared:
        monkeypatch.setenv("THIDUA_REPORTS_URL", shared)
        status, says = said("reports", "run")
        assert (status, f"thidua reports admit {LOG}" in says) == (2, True), says
        monkeypatch.setenv("THIDUA_REPORTS_OWNER_URL", shared)
        line = said("reports", "admit", LOG, "--role", role())[1].splitlines()[1]
        monkeypatch.setenv(*line.replace("'", "").split("=", 1))
        for words in ((), ("--refill",)):
            assert said("reports", "run", *words)[0] == 0
        reader = said("reports", "reader", role())[1].splitlines()[1]
        assert ask(reader, POSITION) == [stand.journal.head()[:1]]
    assert ask(stand.owner, POSITION) == []


def test_a_keeper_that_cannot_begin_stays_a_fault_of_the_service(stand, tmp_path, monkeypatch):
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path))
    monkeypatch.delenv("THIDUA_APP_KEY", raising=False)
    settings = Settings()
    keys = keyring(settings)  # none, so nothing names the ledger
    with closing(bootstrap.open_ledger(stand.service, None, named_by=keys)) as ledger:
        health = ServiceHealth(settings, stand.service, ledger, keys, bootstrap.promises(settings))
        assert _reports(settings, Addresses(stand.owner, stand.service), ledger, health) is None
        assert "không rõ tên của sổ" in health.checks[ServicePart.REPORTS]()
