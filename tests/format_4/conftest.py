"""A ledger as release 0.4.0 left it: format 4, which every later release opens whole.

That release recorded 125 events of the invented office of `tests/acts/conftest.py`. Season 2026
runs under an issued regulation, from self-scores to grades and awards. Among the events:

    72, 73   a self-score entered on behalf of PX05, and the unit's objection
    79, 80   a self-score taken back, with the review that depended on it
    81-83    an adjustment, declared an error and entered again
    83, 84   they cite signed files: one certificate ends on 2027-06-30, the other was revoked
    85       a corrected name
    97-106   a session of the council, its ballots and its decision
    116-118  results of earlier years, one of them cancelled
    123      an overruled reading of a file
    124      the application's key is replaced

It also left certificates and revocation lists, signed minutes, two drafts, a case file, a reading
pass, an account, an invitation and schema `reports`.

Three files are those of `tests/format_3/`. `answers.json.xz` is what that release's API answered an
inspector, by address. None of them is ever made anew.
"""

import json
from datetime import date
from decimal import Decimal
from operator import itemgetter
from pathlib import Path

import pytest
from starlette.testclient import TestClient

from ledger.accounts import local_accounts
from ledger.questions.reporting.feeds import FEEDS
from tests.acts.conftest import INSPECTOR, OWN, STANDING
from tests.desk.test_recording import confirm
from tests.format_2.conftest import kept, opened, seated, stored, upgraded  # noqa: F401 — fixtures
from tests.operations.backup.conftest import log_round, thidua  # noqa: F401 — fixtures
from tests.pages.conftest import application

HEAD = 125
TODAY = date(2026, 12, 29)
"""The day of the last events. The ledger is opened on it, so its reading pass never runs out."""
LOG = "thidua.local/d814b0bf"
CASE, MINUTES = "dd06fa5b5004d780", "0aa0d8440012cf3f"
OWN_DRAFT = "/desk/PNV:STANDING_BODY/forms/15a2f3aed56c31d6"
SHARED_DRAFT = "/desk/PX06:MEMBER/forms/8d7c6ea29ca2eddd"
PASS = "thidua_d0dbbb4537bbd2e91a5fe9d77730073dddf04389e2539aafca50157c9f7c1aa0"
INVITATION = "IDnA-_Sbevnlq4o0wLTXguMtTlg_2UWukV-apTSjFB8"
_CORRECTED = {
    "Cuộc họp, chủ trì là cụm trưởng, Khối trưởng": "Cuộc họp, đứng tên cụm trưởng, Khối trưởng",
    "thống nhất tại họp trừ bị": "thống nhất",
    "đã thống nhất tại họp trừ bị": "đã thống nhất điểm",
    "đã suy tôn hình thức khác": "không còn được suy tôn",  # the council had ended the nomination
}
"""Wrong answers of earlier releases, with the right ones."""
_SENT_AGAIN = {
    "/v1/feeds/eligibility": ("season unit requested", "conflicts"),
    "/v1/feeds/awards": ("season unit level", "unit"),
    "/v1/feeds/disagreements": ("season code", "criterion"),
    "/v1/feeds/clusters": ("season cluster", "head"),
}
"""Feeds whose new columns depend on more events: the key, and a field whose rows may come later."""
_FINDINGS = "/v1/seasons/2024/findings"


@pytest.fixture(scope="module")
def kept_in():
    return Path(__file__).parent


@pytest.fixture(scope="module")
def ledger(stored):  # noqa: F811
    """The open ledger after each way into today's release. The tests of a module share it."""
    with opened(stored, TODAY) as ledger:
        yield ledger


def differences(then, now, place=""):
    """Yield where an answer has changed. It may gain fields, and `says` may be reworded."""
    if isinstance(then, dict) and isinstance(now, dict):
        for name, value in then.items():
            if name not in now:
                yield f"{place} {name} is gone"
            elif name != "says":
                yield from differences(value, now[name], f"{place} {name}")
    elif isinstance(then, list) and isinstance(now, list) and len(then) == len(now):
        for n, value in enumerate(then):
            yield from differences(value, now[n], f"{place} {n}")
    elif _CORRECTED.get(str(then), then) != now:
        yield f"{place} was {then!r}, is {now!r}"


def changed_answers(ledger, kept_in):
    """Return where the API answers an inspector otherwise than the release of the files did."""
    then = json.loads(kept("answers.json", kept_in))
    client = seated(application(ledger, demo=False), ledger, INSPECTOR.person).client
    now = {address: client.get(address).json() for address in then}
    for name, shape in FEEDS.items():
        if feed := then.get(f"/v1/feeds/{name}"):  # tokens and deleted rows are for who resumes
            feed.pop("resume", None)
            feed["rows"] = [row for row in feed["rows"] if not shape.is_deleted(row)]
    if findings := then.get(_FINDINGS):  # the season may gain findings; a verdict may not
        now[_FINDINGS]["findings"] = [
            new
            for new in now[_FINDINGS]["findings"]
            if any(not any(differences(old, new)) for old in findings["findings"])
        ]
    _as_in_version_2(then.get("/v1/feeds/eligibility", {}).get("rows", ()))
    for address in (a for a in then if "/clusters/" in a and "/standings" in a):
        _as_listed_then(then[address], now[address])
    for address in (a for a in then if a.endswith("/history")):  # now in the order of days
        then[address]["entries"].sort(key=itemgetter("on"))
    for address, (columns, may_move) in _SENT_AGAIN.items():
        if feed := then.get(address):
            key = itemgetter(*columns.split())
            rows = {key(row): row for row in now[address]["rows"]}
            for old in (old for old in feed["rows"] if rows[key(old)][may_move]):
                old["position"] = max(old["position"], rows[key(old)]["position"])
            feed["rows"].sort(key=lambda row: (row["position"], key(row)))
    return [line for line in differences(then, now) if " witnesses 0 at was " not in line]


def _as_in_version_2(eligibility_rows):
    """ELIGIBLE now means the row's own award."""
    for row in eligibility_rows:
        if row["headline"] == "ELIGIBLE" and row["award"] != row["requested"]:
            row["headline"] = "LOWER_ONLY"
            if "headline_name" in row:
                row["headline_name"] = "chỉ đủ điều kiện mức thấp hơn"


def _as_listed_then(then, now):
    """Undo two corrections of the standings: a tie's order, and places by a quota paper alone."""
    assert [row["rank"] for row in now["rows"]] == [row["rank"] for row in then["rows"]]
    units = [row["unit"] for row in then["rows"]]
    now["rows"].sort(key=lambda row: units.index(row["unit"]))
    if then.get("places") == []:
        now["places"] = []
        for row in now["rows"]:
            row["place"] = None


def expect_drafts_recorded(ledger, shared, own):
    """Send the drafted self-score of PX06, and the clerk's drafted unit with its file."""
    app, head = application(ledger, demo=False), ledger.journal.head()[0]
    for person, draft in (("n-PX06", shared), (STANDING.person, own)):
        browser = seated(app, ledger, person)
        confirm(browser, browser.read(draft))
    sent, registered = (r.facts for r in ledger.journal.all() if r.position > head)
    assert [line.points for line in sent.lines] == [*map(Decimal, OWN.values())]
    assert ledger.file(registered.document.file)[1] == "%PDF-1.7 Quyết định 50".encode()


def feed_after_signing_in(ledger, invitation, reading_pass):
    """Expect the password and the invitation to hold; return the standings that the pass reads."""
    assert (
        local_accounts.check_sign_in(ledger, "van.mau", "trời hôm nay nhiều mây").person == "n-PX04"
    )
    invited = local_accounts.invited_account(ledger, invitation)
    assert local_accounts.invited_person(ledger, invited) == "n-PX06"
    program = TestClient(application(ledger, demo=False))
    feed = program.get("/v1/feeds/standings", headers={"Authorization": f"Bearer {reading_pass}"})
    assert feed.status_code == 200, feed.text
    return feed.text
