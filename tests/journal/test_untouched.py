"""The check after a test is spared only if the test wrote nothing at all."""

import psycopg
import pytest

from tests import server


@pytest.mark.parametrize(
    ("statement", "untouched"),
    [
        ("select count(*) from ledger.events", True),
        ("insert into desk.guesses (name) values ('x')", False),
        ("truncate reading.score", False),
        ("alter table ledger.events disable trigger user", False),
    ],
)
def test_any_write_is_seen_once_its_connection_has_ended(postgres, template, statement, untouched):
    with server.database(postgres, template) as owner:
        with psycopg.connect(owner, autocommit=True) as connection:
            connection.execute(statement)
            assert not server.untouched(postgres, owner)
            pid = connection.info.backend_pid
        with psycopg.connect(postgres, autocommit=True) as other:
            other.execute("select pg_terminate_backend(%s, 10000)", [pid])  # waits for its end
        assert server.untouched(postgres, owner) is untouched
