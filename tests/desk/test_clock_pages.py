"""What the pages say and offer when the clock may be wrong."""

from datetime import timedelta

from ledger.accounts import password_attempts
from ledger.journal.clock import Clocks
from tests.acts.conftest import ADMIN, STANDING
from tests.desk.test_recording import DESK, NEW, confirm, version
from tests.log.logged import as_superuser

REGISTER = f"{DESK}/acts/unit.register"
CONFIRM = f"/desk/{ADMIN.body}:ADMIN/acts/log.confirm-clock"


def test_a_refused_form_leads_the_administrator_to_the_confirmation(office, at_desk):
    clerk, admin = at_desk(STANDING.person), at_desk(ADMIN.person)
    check = clerk.send(REGISTER, **NEW)
    as_superuser(office.stand, "insert into desk.clocks values ('another machine', 0, 'nhảy', 1)")
    sent = {"_version": version(check), "_do": "record"}
    refused = clerk.send(check.response.url.path, 503, **sent).main
    assert ("Việc vừa gửi chưa được ghi" in refused.text, refused.all("a")) == (True, [])

    grant = {"o.person": "p-moi", "body": "PX01", "role": "MEMBER", "from_day": "05/12/2024"}
    own = admin.send(f"/desk/{ADMIN.body}:ADMIN/acts/role.grant", **grant)
    refused = admin.send(own.response.url.path, 503, _version=version(own), _do="record").main
    assert refused.one("a").attributes["href"].replace("%3A", ":") == CONFIRM

    doubtful = admin.recorded
    asked = admin.send(CONFIRM, reason="máy vừa thức dậy", first=str(doubtful))
    assert "Theo đồng hồ của sổ, bây giờ là" in asked.main.text
    confirm(admin, asked, _sure="1")
    confirm(clerk, check)
    assert clerk.recorded == doubtful + 2
    listed = clerk.client.get("/v1/seasons/2024/events").json()["events"]
    marked = [(e["position"], e["days_late"]) for e in listed if e["has_doubtful_time"]]
    assert marked == [(doubtful, 0)]
    assert "giờ ghi không chắc" in clerk.read("/seasons/2024/events").main.text


def test_the_first_form_in_months_asks_about_the_date(office, at_desk, monkeypatch):
    clerk, read = at_desk(STANDING.person), Clocks.at
    for days, asks in (59, False), (60, True):
        monkeypatch.setattr(Clocks, "at", lambda now, _, n=days: read(now, now - timedelta(n)))
        assert ("Nếu giờ này sai, đừng ghi" in clerk.send(REGISTER, **NEW).main.text) == asks


def test_a_wrong_password_under_a_clock_that_was_ahead_locks_nobody_out(stand):
    password_attempts.count(stand.ledger, "lan")
    as_superuser(stand, "update desk.guesses set last = now() + interval '1 year'")
    password_attempts.count(stand.ledger, "lan")
    with stand.ledger.glancing() as connection:
        assert connection.execute("select failed from desk.guesses").fetchall() == [(1,)]
