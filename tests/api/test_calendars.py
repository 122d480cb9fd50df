"""The calendar at its secret address: whoever knows it reads it, nobody else, until it is revoked."""

import json
from datetime import UTC, date, datetime, time
from hashlib import sha256

import icalendar
import pytest

from ledger.aggregates.cluster import Cluster
from ledger.journal.mapper import Mandate
from ledger.kernel.actors import Actor, Role
from ledger.kernel.values import VIETNAM
from ledger.operations.bootstrap import rebuild
from ledger.questions.working_year.calendar import calendar
from ledger.questions.working_year.ics_feed import ics, ledger_fingerprint
from tests.api.office import HEAD, PAPER, TODAY, UNIT

CLUSTER = "/v1/seasons/2024/clusters/C1"
SECRET = "x" * 43
MARK = sha256(SECRET.encode()).hexdigest()
FEED = f"/calendars/2024/C1/{SECRET}.ics"
STANDING = "p-thuongtruc:TT:STANDING_BODY"


def issue(web, acting=HEAD, mark=MARK):
    return web.post(
        f"{CLUSTER}/calendar-addresses", {"secret_sha256": mark, "label": "lịch"}, acting
    )


def revoke(web, acting):
    return web.post(f"{CLUSTER}/calendar-address-revocations", {"secret_sha256": MARK}, acting)


def test_whoever_knows_the_address_reads_it_without_credentials_until_it_is_revoked(web):
    assert web.get(FEED, None).status_code == 404
    web.done(issue(web))
    response = web.get(FEED, None)
    assert (response.status_code, response.headers["content-type"]) == (
        200,
        "text/calendar; charset=utf-8; method=PUBLISH",
    )
    assert response.headers["cache-control"] == "no-store"
    for wrong in ("y" * 43, MARK):
        assert web.get(f"/calendars/2024/C1/{wrong}.ics", None).status_code == 404
    assert web.get(f"/calendars/2024/C2/{SECRET}.ics", None).status_code == 404
    assert web.get("/calendars/2024/C1/short.ics", None).status_code == 422
    web.done(revoke(web, HEAD))
    assert web.get(FEED, None).status_code == 404
    assert issue(web).status_code == 422


def test_the_ledger_never_holds_the_secret(web):
    told = web.done(issue(web)).text
    history = web.stand.journal.history("calendar-feed/2024/C1")
    assert SECRET not in told + json.dumps([e.model_dump(mode="json") for e in history])


def test_an_address_is_revoked_by_whom_it_was_given_the_head_and_the_standing_body(web):
    web.done(issue(web, HEAD))
    refused = revoke(web, UNIT)
    assert refused.status_code == 403
    assert "cụm, khối trưởng" in refused.json()["detail"]
    web.done(revoke(web, STANDING))


@pytest.mark.clause("A.II.3.1.a", "C.3-2")
def test_a_calendar_program_finds_each_duty_on_its_day_under_a_name_that_stays(web):
    web.done(issue(web))
    feed = icalendar.Calendar.from_ical(web.get(FEED, None).content)
    events = {str(e["uid"]).partition("@")[0]: e for e in feed.walk("VEVENT")}
    signing = events["SIGNING.2024.C1"]
    assert (signing.decoded("dtstart"), signing.decoded("dtend")) == (
        date(2024, 3, 31),
        date(2024, 4, 1),
    )
    assert "ký giao ước" in signing["summary"]
    assert "A.II.3.1.a" in signing["description"]
    batch = events["REPRIMANDS.2024-05.2024.C1"]
    assert batch.decoded("dtstart") == date(2024, 5, 20)
    assert "VALUE=DATE" in signing.to_ical().decode()
    assert len(events) == len(list(feed.walk("VEVENT")))
    assert feed["description"] == "Theo quy định ha-dong-2024 (theo văn bản)."
    web.done(
        web.post(
            "/v1/seasons/2024/meetings/TK/proposals",
            {"kind": "YEAREND", "cluster": "C1", "on_day": "2024-12-24"}, HEAD,
        )
    )  # fmt: skip
    moved = icalendar.Calendar.from_ical(web.get(FEED, None).content)
    notice = next(e for e in moved.walk("VEVENT") if e["uid"].startswith("NOTICE.2024.C1@"))
    assert notice.decoded("dtstart") == date(2024, 12, 19)
    assert notice["description"].count("PX0") >= 3


def test_a_program_may_ask_for_the_heads_of_the_answer_alone(web):
    web.done(issue(web))
    asked = web.client.head(FEED)
    assert (asked.status_code, asked.content) == (200, b"")
    assert asked.headers["content-type"] == "text/calendar; charset=utf-8; method=PUBLISH"
    assert web.client.head(FEED.replace("x", "y")).status_code == 404


def test_the_body_is_as_rfc_5545_has_it(web):
    web.done(issue(web))
    body = web.get(FEED, None).content
    lines = body.split(b"\r\n")
    assert body.count(b"\n") == len(lines) - 1
    assert max(map(len, lines)) <= 75
    assert {b"REFRESH-INTERVAL;VALUE=DURATION:PT6H", b"X-PUBLISHED-TTL:PT6H"} <= set(lines)
    for event in icalendar.Calendar.from_ical(body).walk("VEVENT"):
        assert event.decoded("dtstart") < event.decoded("dtend")
        assert event["dtstamp"].to_ical().endswith(b"Z")


@pytest.mark.parametrize(
    ("name", "shown"),
    [
        ("Cụm A, B; và C", "Cụm A, B; và C"),
        ("Cụm 1\n(khu vực Bắc)", "Cụm 1 (khu vực Bắc)"),
        ("Cụm 1\nBEGIN:VEVENT", "Cụm 1 BEGIN:VEVENT"),
    ],
)
def test_whatever_a_cluster_is_called_its_calendar_is_whole(web, name, shown):
    under = Mandate(by=Actor(person="p-quantri", body="TT", role=Role.ADMIN), on=TODAY)

    def as_once_stored(cluster):
        renamed = cluster.rename(shown, from_day=date(2024, 2, 1), document=PAPER)
        return renamed.model_copy(update={"name": name})

    web.ledger.journal.decide(Cluster, "cluster/C1", as_once_stored, under=under)
    rebuild(web.stand.owner, [])  # as the first start after an upgrade does
    web.done(issue(web))
    response = web.get(FEED, None)
    assert response.status_code == 200
    assert icalendar.Calendar.from_ical(response.content).walk("VEVENT")
    lines = response.content.decode().replace("\r\n ", "").split("\r\n")
    escaped = shown.replace(",", "\\,").replace(";", "\\;")
    for key in ("NAME", "X-WR-CALNAME"):
        assert f"{key}:Thi đua 2024: {escaped}" in lines


def test_an_event_says_when_it_last_changed_with_an_event_or_as_the_day_began(web):
    web.done(issue(web))
    feed = icalendar.Calendar.from_ical(web.get(FEED, None).content)
    rested_on = web.stand.journal.below("cluster/", "criteria/").values()
    recorded_at = max(history[-1].recorded_at for history in rested_on)
    begun = datetime.combine(TODAY, time(), VIETNAM)
    changed = max(recorded_at, begun).astimezone(UTC).replace(microsecond=0)
    for event in feed.walk("VEVENT"):
        assert event.decoded("last-modified") == event.decoded("dtstamp") == changed


PROPOSED = {"kind": "YEAREND", "cluster": "C1", "on_day": "2024-12-24"}


def test_a_program_that_has_the_calendar_loads_it_again_only_once_it_has_changed(web):
    web.done(issue(web))
    first = web.get(FEED, None)
    tag, since = first.headers["etag"], first.headers["last-modified"]
    web.done(issue(web, mark="0" * 64))  # an event that no duty rests on
    assert web.get(FEED, None).content == first.content
    for header, given in (("If-None-Match", tag), ("If-Modified-Since", since)):
        again = web.get(FEED, None, **{header: given})
        assert (again.status_code, again.content) == (304, b"")
    for given in ("Mon, 01 Jan 2001 00:00:00 GMT", "hôm qua".encode()):
        assert web.get(FEED, None, **{"If-Modified-Since": given}).status_code == 200
    web.done(web.post("/v1/seasons/2024/meetings/TK/proposals", PROPOSED, HEAD))
    assert web.get(FEED, None, **{"If-None-Match": tag}).status_code == 200


def test_the_same_duty_of_two_ledgers_has_two_names_and_each_names_who_publishes_it(web):
    told = calendar(web.ledger, "2024", "C1")
    one, other = (
        icalendar.Calendar.from_ical(ics(told, mark)).walk("VEVENT") for mark in ("a1", "b2")
    )
    assert not {str(e["uid"]) for e in one} & {str(e["uid"]) for e in other}
    assert all(str(e["organizer"]).startswith("mailto:") for e in one)
    web.done(issue(web))
    served = icalendar.Calendar.from_ical(web.get(FEED, None).content).walk("VEVENT")
    assert {str(e["uid"]).partition("@")[2] for e in served} == {
        f"{ledger_fingerprint(web.ledger)}.thidua"
    }
