"""Sessions of browsers, in the database that all processes of a service share."""

import psycopg
import pytest

from ledger.accounts import sessions


@pytest.fixture
def ledger(stand):
    return stand.ledger


def older(stand, column, hours):
    """Let every session have begun, or been used, so many hours before."""
    with psycopg.connect(stand.owner, autocommit=True) as connection:
        connection.execute(
            f"update desk.sessions set {column} = {column} - interval '{hours} hours'"
        )


def test_a_session_is_its_persons_until_it_is_ended(ledger):
    first, second = sessions.begin(ledger, "p-01"), sessions.begin(ledger, "p-02")
    assert [sessions.person_of(ledger, s) for s in (first, second)] == ["p-01", "p-02"]
    sessions.end(ledger, first)
    assert [sessions.person_of(ledger, s) for s in (first, second, "")] == [None, "p-02", None]


@pytest.mark.parametrize(
    ("column", "hours", "person"),
    [("seen", 1.99, "p-01"), ("seen", 2, None), ("began", 11.99, "p-01"), ("began", 12, None)],
)
def test_it_ends_after_two_idle_hours_and_after_twelve_in_all(stand, ledger, column, hours, person):
    session = sessions.begin(ledger, "p-01")
    older(stand, column, hours)
    assert sessions.person_of(ledger, session) == person


def test_a_request_begins_the_idle_time_again(stand, ledger):
    session = sessions.begin(ledger, "p-01")
    for _ in range(3):
        older(stand, "seen", 1.5)
        assert sessions.person_of(ledger, session) == "p-01"


def test_ended_sessions_are_removed_when_another_begins(stand, ledger):
    sessions.begin(ledger, "p-01")
    older(stand, "seen", 3)
    sessions.begin(ledger, "p-02")
    with psycopg.connect(stand.owner) as connection:
        assert connection.execute("select person from desk.sessions").fetchall() == [("p-02",)]


def test_the_id_of_a_session_is_not_kept(stand, ledger):
    session = sessions.begin(ledger, "p-01", "Firefox")
    with psycopg.connect(stand.owner) as connection:
        assert session not in str(connection.execute("select * from desk.sessions").fetchall())


def test_people_end_their_own_sessions_and_nobody_elses(ledger):
    mine, theirs = sessions.begin(ledger, "p-01", "Firefox"), sessions.begin(ledger, "p-02")
    (listed,) = sessions.open_sessions(ledger, "p-01")
    (other,) = sessions.open_sessions(ledger, "p-02")
    assert (listed.person, listed.browser) == ("p-01", "Firefox")
    assert not sessions.end_by_mark(ledger, other.mark, "p-01")
    assert sessions.end_by_mark(ledger, listed.mark, "p-01")
    assert [sessions.person_of(ledger, s) for s in (mine, theirs)] == [None, "p-02"]
    assert sessions.end_by_mark(ledger, other.mark)
    assert sessions.open_sessions(ledger) == []
