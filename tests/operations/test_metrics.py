"""Metrics: what Prometheus reads of a real service."""

import secrets

import httpx2
import pytest

from ledger.importing.season_files import init
from ledger.proofs.signing.keys import APP, LOG, WITNESS, Keyring
from tests.opening import KEY, open_ledger
from tests.operations.running import running

SECRET = "bi-mat-cua-giam-sat"


@pytest.fixture
def office(stand):
    owner = open_ledger(stand.owner, pool=1)
    init(owner, person="p-quantri", body="PNV")
    owner.close()
    return stand


def values(text):
    """The samples by name and labels."""
    lines = [line.rpartition(" ") for line in text.splitlines() if not line.startswith("#")]
    return {name: float(value) for name, _, value in lines}


@pytest.mark.slow
def test_prometheus_reads_requests_events_the_log_and_the_pool(office, tmp_path):
    Keyring(tmp_path / "keys", {APP: KEY.text()}).make(LOG, WITNESS)
    where = {"DATABASE_URL": office.owner, "THIDUA_APP_URL": office.service}
    with (
        running(tmp_path, THIDUA_MONITOR_SECRET=SECRET, **where) as service,
        httpx2.Client(base_url=service.address, timeout=30) as client,
    ):
        admin = service.bearer("p-quantri")
        for position in (1, 2, 3):
            assert client.get(f"/v1/events/{position}", headers=admin).status_code == 200
        client.get(f"/v1/{secrets.token_hex(4)}", headers=admin)
        client.request("PURGE", "/healthz")
        monitor = {"Authorization": f"Bearer {SECRET}"}
        service.until(lambda _: "lag_events 0.0" in client.get("/metrics", headers=monitor).text)
        answer = client.get("/metrics", headers=admin)
        assert answer.status_code == 200
        assert answer.headers["content-type"].startswith("text/plain; version=")
        told = values(answer.text)
        by_route = {
            name: value
            for name, value in told.items()
            if "http_requests_total" in name and "/metrics" not in name
        }
        route = 'thidua_http_requests_total{method="%s",route="%s",status="%s"}'
        assert by_route == {
            route % ("GET", "/v1/events/{position}", 200): 3,
            route % ("GET", "none", 404): 1,
            route % ("other", "/healthz", 405): 1,
        }
        assert told['thidua_http_request_seconds_count{route="/v1/events/{position}"}'] == 3
        assert told["thidua_events_recorded_total"] == office.journal.head()[0]
        assert told["thidua_database_connections_max"] == 12
        assert told["thidua_database_connections_idle"] >= 1
        assert told['thidua_part_up{part="database"}'] == 1
        assert told["process_open_fds"] > 0
        for name in ("integrated", "published"):
            assert told[f"thidua_log_{name}"] == office.journal.head()[0]
        assert told["thidua_log_lag_seconds"] == 0
