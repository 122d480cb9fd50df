"""While somebody holds the append lock, writers give up and readers go on."""

from concurrent.futures import ThreadPoolExecutor

import httpx2
import psycopg
import pytest

from ledger.aggregates.unit import Unit
from ledger.public import Busy
from tests.journal.putting import UNDER, rename
from tests.operations.running import running
from tests.operations.test_workers import settings  # noqa: F401 — a fixture

pytestmark = pytest.mark.slow

LOCK = "select from ledger.head for update"
WAITING = (
    "select from pg_stat_activity where wait_event_type = 'Lock' and datname = current_database()"
)


def grant(client, number):
    headers = {"Acting-As": "PNV:ADMIN", "Idempotency-Key": f"grant-{number}"}
    body = {"body": "PNV", "role": "STANDING_BODY", "from_day": "2024-01-01"}
    return client.post(f"/v1/persons/p-{number}/roles", json=body, headers=headers)


@pytest.mark.resting
def test_writers_get_503_and_reads_go_on_however_many_writers_wait(settings, tmp_path):  # noqa: F811
    owner, writers = settings["DATABASE_URL"], 70
    with (
        running(tmp_path, **settings | {"THIDUA_WORKERS": "1"}) as service,
        httpx2.Client(
            base_url=service.address, headers=service.bearer("p-quantri"), timeout=30
        ) as client,
        ThreadPoolExecutor(writers) as crowd,
        psycopg.connect(owner, autocommit=True) as observer,
    ):
        with psycopg.connect(owner) as holder:
            holder.execute(LOCK)
            sent = [crowd.submit(grant, client, number) for number in range(writers)]
            service.until(lambda _: observer.execute(WAITING).rowcount >= 2)
            assert client.get("/v1/events").status_code == 200
            assert not all(request.done() for request in sent)
            refusals = [request.result() for request in sent]
        assert {(r.status_code, r.headers["Retry-After"]) for r in refusals} == {(503, "2")}
        assert grant(client, 0).status_code == 201


def test_a_program_is_told_that_nothing_was_recorded(stand):
    journal = stand.ledger.journal
    head = journal.head()
    with psycopg.connect(stand.owner) as holder:
        holder.execute(LOCK)
        with pytest.raises(Busy, match="chưa ghi gì"):
            journal.decide(Unit, "unit/PX99", rename, under=UNDER)
    assert journal.head() == head
