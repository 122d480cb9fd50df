"""What one place knows of a ledger's health, the others tell too."""

import pytest

from api.switchboard.own_host import SharedParts
from ledger.journal.server.passwords import stored_login
from ledger.operations.bootstrap import log_view
from ledger.operations.health import LedgerHealth, ServicePart
from ledger.operations.hosting.adding import drop_database
from ledger.operations.hosting.moving import remove_ledger
from ledger.operations.hosting.not_served import note_not_served
from ledger.operations.hosting.state import state_of
from ledger.operations.probes import location, note_reports_trouble
from tests.log.test_running import until
from tests.operations.hosting.test_saving import needing
from tests.operations.hosting.test_switchboard import QUICK, as_owner, found, serving, status


def test_a_refused_service_role_is_told_and_watched_until_it_may_log_in(wards):
    settings = wards.settings_of("an")
    role = stored_login(settings.data).role
    with as_owner(wards, "an") as owner:
        owner.execute(f'alter role "{role}" nologin')
        faults = LedgerHealth(settings, settings.database_url).faults()
        assert "không được đăng nhập" in faults[ServicePart.DATABASE]
        assert (
            state_of(wards, "an").faults_by_part
            == state_of(wards, "an", sparing=True).faults_by_part
            == faults
        )
        owner.execute(f'alter role "{role}" login')
    assert state_of(wards, "an", sparing=True).faults == []
    assert state_of(wards, "an", sparing=True).stage is None  # its database is spared again


def test_an_incident_that_a_request_met_lasts_while_the_database_is_gone(wards):
    incident = "sổ an: cơ sở dữ liệu"
    with serving(wards) as (app, client):
        assert status(client, "an") == 200
        assert incident not in app._faults()
        drop_database(wards.server, wards.listing("an").database)
        app.incidents.report(incident, str, seen=True)
        assert "thidua ledgers restore" in app._faults()[incident]


@pytest.mark.resting
def test_a_vanished_directory_is_a_fault_and_an_emptied_one_is_not(wards, tmp_path):
    with serving(wards) as (_, client):
        away = wards.directory.rename(tmp_path / "away")
        wards.directory.mkdir()  # as a mount point without its disk
        assert status(client, "an") == 503
        until(lambda: client.get("http://localhost/readyz").status_code == 503)
        away.replace(wards.directory)
        until(lambda: client.get("http://localhost/readyz").status_code == 200)
    for name in wards.names():
        remove_ledger(wards, name, anyway=True)
    assert wards.names() == []


def test_reports_that_stand_still_are_told_though_the_ledger_is_well(wards):
    note_reports_trouble(wards.directory / "an", "kho không nhận")
    parts = SharedParts(wards)
    until(lambda: parts.unwell() == [ServicePart.REPORTS])
    assert parts.faults_by_ledger() == {"an": {}, "binh": {}}
    assert needing(wards, "REPORTS_STALE") == ["an"]


@pytest.mark.resting
def test_an_idle_ledger_stays_open_while_its_key_is_only_in_memory(wards, tmp_path):
    found(wards, "an")
    key = wards.directory / "an/keys/app.key"
    with serving(wards) as (app, client):
        assert [status(client, "an"), status(client, "binh")] == [200, 200]
        away = key.rename(tmp_path / "app.key")
        app.ledgers.limits = QUICK._replace(idle=0)
        until(lambda: "binh" not in app.ledgers.open_names())
        assert app.ledgers.open_names() == ["an"]
        away.rename(key)
        until(lambda: not app.ledgers.open_names())


@pytest.mark.resting
def test_keys_lost_in_use_are_told_though_another_worker_failed_to_open_first(wards, monkeypatch):
    found(wards, "an")
    lost = {}
    monkeypatch.setattr(SharedParts, "faults_by_ledger", lambda _: {"an": {**lost}})
    with serving(wards) as (app, client):
        assert status(client, "an") == 200
        (wards.directory / "an/keys/app.key").unlink()
        note_not_served(wards.directory / "an", "thiếu khóa ký")
        until(app.ledgers.faults, seconds=60)
        lost |= state_of(wards, "an").faults_by_part
        assert "app.key" in app._faults()["sổ an: khóa ký"]


def test_late_events_that_the_rounds_missed_are_signed_before_the_next_visit(wards, monkeypatch):
    head = found(wards, "an")
    late = {"an": {ServicePart.CHECKPOINT: "chờ lâu"}}
    monkeypatch.setattr("api.switchboard.scheduler._LedgerJobs.poll", lambda *_: None)
    monkeypatch.setattr(SharedParts, "faults_by_ledger", lambda _: late)
    with serving(wards, QUICK._replace(visit=10**9)):
        until(lambda: log_view(wards.settings_of("an")).size() == head)


def test_each_host_is_named_with_its_port():
    assert location("postgresql://vai@a:1,b:2/so") == "vai tại a:1,b:2/so"
