"""Deleted streams and changed read models decide no ranking, stored verdict or printed paper."""

import psycopg
import pytest

from ledger.acts.scope import cluster_of
from ledger.aggregates.season import Season
from ledger.public import Damaged, eligibility, feed, standings
from tests.forgery.forgeries import CARD, FORGERIES, as_owner
from tests.forgery.test_serving import serving, unwell
from tests.format_9.conftest import TODAY

STANDINGS = "/seasons/2024/clusters/C1/standings"
RANKINGS_AND_VERDICTS = [
    STANDINGS,
    f"/v1{STANDINGS}",
    f"/v1{STANDINGS}?as_of=110",
    "/v1/seasons/2024/units/PX03/eligibility",
    "/v1/feeds/standings",
]
DELETE_CARD = [
    f"delete from ledger.events where originator_id = '{CARD}'",
    f"delete from ledger.stream_keys where stream = '{CARD}'",
    f"delete from reading.event where stream = '{CARD}'",
]
CHANGE_ROWS = [
    "update reading.score set figure = 100, review = 100, agreed = 100, council = 100",
    "delete from reading.eligibility_fact",
    "delete from reading.member",
    "update reading.unit set name = 'Tên khác'",
    "update reading.name set name = 'Tên khác'",
]


def delete_card(place):
    # Otherwise the session's statistics are published only as it ends, a moment after this returns.
    as_owner(place.owner, *DELETE_CARD, "select pg_stat_force_next_flush()")


@pytest.mark.parametrize("is_warm", [False, True], ids=["cold", "warm"])
@pytest.mark.parametrize("address", RANKINGS_AND_VERDICTS)
def test_rankings_and_verdicts_refuse_once_a_stream_is_deleted_whole(
    place, reader, address, is_warm
):
    if is_warm:
        assert reader.get(address).status == 200
    delete_card(place)
    refusal = reader.get(address)
    assert (refusal.status, refusal.header) == (423, "failed")


def test_commands_and_programs_refuse_too(place, reader, thidua):
    queries = [(standings, "2024", "C1"), (eligibility, "2024", "PX03"), (feed, "standings")]
    for query, *arguments in queries:
        query(reader.ledger, *arguments)
    delete_card(place)
    status, _, complained = thidua(place, "standings", "2024", "C1")
    assert (status, "đã bị xóa khỏi sổ" in complained) == (2, True)
    for query, *arguments in queries:
        with pytest.raises(Damaged):
            query(reader.ledger, *arguments)


def test_events_are_counted_anew_for_each_paper_but_not_for_each_request(place, reader):
    assert reader.get(STANDINGS).status == 200
    with psycopg.connect(place.owner) as owner:
        owner.execute("set session_replication_role = replica; set track_counts = off")
        owner.execute("delete from ledger.events where notification_id = 64")
    assert reader.get(f"/v1{STANDINGS}").status == 200  # only a count could find this deletion
    assert reader.get("/v1/seasons/2024/papers/self-score/PX03").status == 423
    assert reader.get(f"/v1{STANDINGS}").status == 423


def test_no_paper_takes_a_verdict_or_a_name_from_a_read_model(place, reader, truth):
    as_owner(place.owner, *CHANGE_ROWS)
    season = reader.ledger.state(Season, "2024")
    assert cluster_of(reader.ledger, "PX03", TODAY, season) == "C1"
    files = [
        a for a, true in truth.items() if true.is_file and ("/papers" in a or "/results." in a)
    ]
    assert len(files) > 5
    assert [a for a in files if reader.get(a).content != truth[a].content] == []


def test_the_background_check_begins_at_start_up(place):
    FORGERIES["read-model row"].commit(place.owner)
    with serving(place) as service:
        service.until(lambda s: "verification" in unwell(s.address))
