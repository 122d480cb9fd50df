"""By pages and routes: an override is foretold, listed, told to its body, contested and undone."""

from datetime import datetime, time

from ledger.kernel.refusals import NotAllowed, Refused
from ledger.kernel.values import VIETNAM
from ledger.mail import letters, reminders
from tests.acts.conftest import (
    COUNCIL,
    HEAD,
    INSPECTOR,
    OFFICE,
    PAPER,
    STANDING,
    UNITS,
    A,
    member,
)

PAGE, FORETOLD = "/seasons/2024/overrides", "sẽ hiện ở trang «Cần xem»"
DISPUTE, DECLARE = {"season": "2024", "dispute": "YK1"}, "event.declare-error"
CLERK = f"/desk/{STANDING.body}:STANDING_BODY"


def follow(browser, page, words):
    link = next(a for a in page.main.all("a") if words in a.text)
    return browser.read(link.attributes["href"])


def submit(browser, page, **typed):
    hidden = (one.attributes for one in page.main.all("input", type="hidden"))
    return browser.send(page.response.url.path, **{a["name"]: a["value"] for a in hidden} | typed)


def listed(browser, query=""):
    return browser.client.get(f"/v1/overrides?{query}").json()["overrides"]


def void(office, position):
    return office.put(DECLARE, STANDING, position=position, reason="Nhầm", along="ACT").events


def escalated(office, by, **entered):
    office.reviewing(A)
    raised = office.put(
        "dispute.raise", by, season="2024", cluster="C1", code="YK1", kind="SCORE", unit=A,
        criterion="I.3", reason="Chưa đúng", **entered,
    )  # fmt: skip
    report = office.put("dispute.escalate", HEAD, reason="Chưa thống nhất", **DISPUTE)
    return raised.position, report.events[0].position


def test_an_inspector_learns_that_an_inquiry_was_voided_objects_and_restores_it(office, at_desk):
    asked = office.put("inquiry.ask", INSPECTOR, question="Vì sao tăng?", **office.of(A)).position
    clerk, inspector = at_desk(STANDING.person), at_desk(INSPECTOR.person)
    check = clerk.read(f"/events/{asked}/correction")
    assert FORETOLD in check.main.text
    assert "Rút vụ việc" in check.main.text
    submit(clerk, check, reason="Nhầm")

    assert f"{PAGE}?event={asked + 1}" in inspector.read("/seasons/2024/signals").links
    assert [one["over"] for one in listed(clerk, f"person={STANDING.person}")] == [[INSPECTOR.body]]
    assert not listed(clerk, f"person={HEAD.person}")
    assert "Vì sao tăng?" not in inspector.read(f"/overrides?person={HEAD.person}").main.text
    now, readers = datetime.combine(clerk.ledger.today(), time(8), VIETNAM), [INSPECTOR.person]
    reminders.queue_due(clerk.ledger, now, lambda: readers, address="", sender="", trial=True)
    assert f"/overrides?body={INSPECTOR.body}" in letters.due(clerk.ledger)[-1].body

    page = follow(inspector, inspector.read("/"), "bỏ việc")
    assert "Vì sao tăng?" in page.main.text
    form = follow(inspector, page, "Phản đối")
    assert "Ghi đè: gạch bỏ việc" in form.main.text
    submit(inspector, submit(inspector, form, entry=str(asked + 1), reason="Có hỏi thật"))
    office.refused(Refused, "event.object", OFFICE, entry=asked + 1, reason="Không liên quan")
    assert "Có hỏi thật" in clerk.read(f"{PAGE}?kind=objected").main.text
    receipt = submit(inspector, follow(inspector, page, "Khôi phục"), reason="Không nhầm")
    assert "Đã khôi phục" in receipt.main.text


def test_a_unit_restores_what_was_typed_for_it_with_what_fell_along(office, at_desk):
    entered = {"on_behalf_of": A, "represented": "MEMBER", "source": PAPER}
    raised, report = escalated(office, STANDING, **entered)
    first, along, *_ = (r.position for r in void(office, raised))
    back = {"reason": "Có thật", "along": "ACT"}
    office.refused(NotAllowed, DECLARE, member(UNITS[3]), position=first, **back)
    office.refused(NotAllowed, DECLARE, HEAD, position=along, **back)
    office.refused(NotAllowed, DECLARE, member(A), position=first, reason="Không kiểm tra")
    unit = at_desk(member(A).person)
    submit(unit, follow(unit, unit.read(PAGE), "Khôi phục"), reason="Có thật")
    [steps] = [one["steps"] for one in listed(unit) if one["position"] == first]
    assert [(s["earlier"]["position"], s["earlier"]["voided_by"]) for s in steps] == [
        (raised, None), (report, None),
    ]  # fmt: skip
    assert f'"/events/{raised}"' in unit.client.get("/seasons/2024/events?entered=1").text


def test_nobody_restores_their_own_event_against_a_later_step(office):
    declared = void(office, escalated(office, member(A))[1])[0].position
    office.put("dispute.settle", HEAD, outcome="Giữ nguyên", **DISPUTE)
    office.refused(Refused, DECLARE, HEAD, position=declared, reason="Có thật", along="ACT")


def test_the_unit_sees_that_the_head_took_its_disagreement_from_the_council(office, at_desk):
    office.put(DECLARE, HEAD, position=escalated(office, member(A))[1], reason="Nhầm", along="ACT")
    office.put("dispute.settle", HEAD, outcome="Giữ nguyên", **DISPUTE)
    unit = at_desk(member(A).person)
    shown = follow(unit, unit.read("/"), "bỏ việc").main.text
    assert all(says in shown for says in ("Dấu hiệu mạnh", "Chưa thống nhất", "Phản đối"))


def test_a_ballot_dated_before_the_decision_is_foretold_and_listed(office, at_desk):
    office.verified(A)
    office.granted(A, "CITY_MERIT")
    clerk = at_desk(STANDING.person)
    ballot = {"o.season": "2024", "level": "CITY_MERIT", "on": "01/12/2024"}
    ballot |= {"results.0.unit": A, "results.0.in_favour": "9", "document.printed": "Biên bản 5"}
    check = clerk.send(f"{CLERK}/acts/award.record-ballot", **ballot, members="9", present="9")
    assert "ghi lùi ngày" in check.main.text
    assert not any(says in check.main.text for says in (FORETOLD, "thanh tra xem"))
    submit(clerk, check)
    [row] = clerk.client.get("/v1/feeds/overrides").json()["rows"]
    assert (row["kinds"], row["units"], row["person"]) == ("BACKDATED", A, STANDING.person)


def test_a_spelling_that_gives_a_result_another_name_is_shown_first(office, at_desk):
    office.reviewed(A)
    office.put(
        "cluster.notify-results", HEAD, season="2024", cluster="C1", units=[A],
        addressees=[{"kind": "UNIT", "code": A}],
    )  # fmt: skip
    own, other = (office.stand.journal.history(f"unit/{unit}")[0] for unit in (A, UNITS[3]))
    clerk, typed = at_desk(STANDING.person), {"name": other.facts.name, "reason": "Sai chính tả"}
    page = clerk.read(f"/events/{own.position}/correction")
    assert "được lưu trong lịch sử" in page.main.all("form")[0].text
    check = submit(clerk, page, _do="respell", **typed)
    assert FORETOLD in check.main.text
    assert "nay mang tên" in check.main.text
    assert not listed(clerk)
    submit(clerk, check, _do="respell", **typed)
    assert "nay mang tên" in clerk.read(PAGE).main.text


def test_an_erasure_is_listed_and_its_text_is_gone_from_the_list(office, at_desk):
    secret, clerk = "ông Mẫu bị kiểm điểm", at_desk(STANDING.person)
    told = office.put(
        "evidence.provide", OFFICE, subject="Phản ánh", content=secret, document=PAPER,
        **office.of(A),
    ).position  # fmt: skip
    void(office, told)
    assert secret in clerk.read(PAGE).main.text
    assert secret not in clerk.client.get("/v1/feeds/overrides").text
    office.put(
        "erasure.order", STANDING, council=COUNCIL.body, positions=[told], law="Điều 14",
        document=PAPER, approver=INSPECTOR.model_dump(mode="json"),
    )  # fmt: skip
    shown = clerk.read(PAGE).main.text
    assert "xóa nội dung việc" in shown
    assert secret not in shown + str(listed(clerk))


def test_an_override_in_a_season_without_clusters_is_among_its_signals(office, at_desk):
    days = {"starts_on": "2023-01-01", "ends_on": "2023-12-31"}
    office.put(
        "season.open", STANDING, code="2023", name="2023", kind="CALENDAR", council="HD", **days
    )
    sent = office.put(
        "reprimand.forward", OFFICE, season="2023", batch="12", month="2023-12", nil=True
    )
    declared = void(office, sent.position)[0].position
    office.put("event.object", OFFICE, entry=declared, reason="Có gửi thật")
    page = at_desk(INSPECTOR.person).read("/seasons/2023/signals")
    assert f"/seasons/2023/overrides?event={declared}" in page.links
