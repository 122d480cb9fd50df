"""An office brings its units and people in, and hands work over, on the pages."""

import re
from datetime import date

import pytest
from starlette.testclient import TestClient

from ledger.accounts import local_accounts, sessions
from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.aggregates.unit import Unit
from ledger.desk.drafts import forms
from ledger.importing.season_files.founding import init
from ledger.kernel.actors import Actor, Role
from ledger.mail import letters
from ledger.mail.delivery import Mail, MailFile, deliver
from ledger.questions.organising.directory import directory, roles_of
from ledger.questions.organising.officials import official_names
from tests.opening import open_ledger
from tests.pages.clerk import Clerk
from tests.pages.conftest import HTML, application

FIRST, TODAY = date(2026, 1, 1), date(2026, 12, 26)
OWN, ADMIN = "/desk/VH:STANDING_BODY", "/desk/VH:ADMIN"
HEADINGS = "Tên đơn vị;Khối;Trưởng, phó;Người liên hệ;Email;Tổ chức đảng\n"
LIST = """Trường Sen;Khối Trường học;Trưởng;Lê Thị Mẫu;mau@sen.example;Chi bộ Sen
Trường Mai;Khối Trường học;Phó;Trần Văn Thử;;Chi bộ ghép
Trường Đào;Khối Trường học;;;;Chi bộ ghép
Phòng Kinh tế;Khối Cơ quan;Trưởng;;;
"""
PASSWORD = "con mèo ngủ trên mái nhà xanh"


@pytest.fixture
def ledger(stand):
    founding = open_ledger(stand.owner, pool=1)
    try:
        init(founding, person="p-vh", body="VH", level="COMMUNE", from_day=FIRST)
    finally:
        founding.close()
    stand.ledger.today = lambda: TODAY
    for person in ("p-vh", "p-clerk"):
        grant = ACTIONS["role.grant"].body(body="VH", role="STANDING_BODY", from_day=FIRST)
        put(stand.ledger, "role.grant", {"person": person}, grant, by=actor(Role.ADMIN))
    opening = ACTIONS["season.open"].body(
        code="2026", name="Năm thi đua 2026", kind="CALENDAR", council="HDTDKT",
        starts_on=FIRST, ends_on=date(2026, 12, 31),
    )  # fmt: skip
    put(stand.ledger, "season.open", {}, opening, by=actor(Role.STANDING_BODY))
    return stand.ledger


def actor(role: Role) -> Actor:
    return Actor(person="p-vh", body="VH", role=role)


def seated(ledger, person="p-vh", host="testserver") -> Clerk:
    app = application(ledger, demo=False)
    app.state.sends_mail = True
    if not local_accounts.local_accounts(ledger):
        local_accounts.invite(ledger, "p-vh", by=actor(Role.ADMIN))
    client = TestClient(app, base_url=f"http://{host}", headers={"Origin": f"http://{host}"})
    client.cookies.set("thidua-session", sessions.begin(ledger, person))
    return Clerk(client)


def send(clerk: Clerk, rows: str) -> str:
    files = {"file": ("danh sách.csv", (HEADINGS + rows).encode())}
    sent = clerk.client.post(f"{OWN}/unit-list", files=files, follow_redirects=False)
    return clerk.open(sent.headers["location"])


def code_of(ledger, name: str) -> str:
    [person] = (code for code, one in official_names(ledger).items() if one.name == name)
    return person


def head(ledger) -> int:
    return ledger.journal.head()[0]


def test_one_list_gives_everything_and_a_later_one_only_the_difference(ledger, tmp_path):
    clerk = seated(ledger)
    before = head(ledger)
    assert "Tải tệp mẫu" in clerk.open(OWN, "Danh sách đơn vị")
    assert "đã có cụm, khối trưởng ở dòng 2" in send(clerk, LIST.replace("Phó", "Trưởng"))
    assert not clerk.page.main.all("button", value="record")
    twice = LIST + "Trường Sen;Khối Trường học;;;;Chi bộ Cúc\n"
    assert "khác với dòng 2 của cùng đơn vị" in send(clerk, twice)
    assert "chưa tính cho Trường Mai" in send(clerk, LIST)
    assert "Hãy xem lại" in clerk.press("Ghi vào sổ", {"certificate": "Công văn số 5-CV/ĐU"})
    assert head(ledger) == before
    done = clerk.press("Ghi vào sổ")
    assert "Lê Thị Mẫu: mau@sen.example" in done
    assert [h.text for s in clerk.page.main.all("section") for h in s.all("h2")] == [
        "Lời mời cho Trần Văn Thử"
    ]
    assert clerk.page.main.one("path").attributes["d"]
    clusters = directory(ledger).seasons[0].clusters
    assert [(c.name, c.members, c.head, c.deputy) for c in clusters] == [
        ("Khối Cơ quan", 1, "PHONG-KINH-TE", None),
        ("Khối Trường học", 3, "TRUONG-SEN", "TRUONG-MAI"),
    ]
    person = code_of(ledger, "Lê Thị Mẫu")
    assert ledger.journal.history(f"role/{person}")[0].by == actor(Role.ADMIN)
    assert ledger.journal.history("unit/TRUONG-SEN")[0].by == actor(Role.STANDING_BODY)
    assert len(ledger.journal.history("party-organisation/CHI-BO-GHEP")) == 3

    deliver(ledger, Mail(MailFile(tmp_path / "thư"), "Sổ", "so@phuong.example", ""))
    [link] = re.findall(r"http://testserver\S+", (tmp_path / "thư").read_text())
    colleague = Clerk(TestClient(clerk.client.app, headers={"Origin": "http://testserver"}))
    colleague.open(link)
    assert "Trường Sen" in colleague.press("Đặt", {"password": PASSWORD, "again": PASSWORD})
    assert local_accounts.email_of(ledger, person) == "mau@sen.example"
    assert colleague.open(f"/persons/{person}").startswith("Lê Thị Mẫu")
    other = code_of(ledger, "Trần Văn Thử")
    assert colleague.open(f"/persons/{other}").startswith("Cán bộ Trường Mai")

    assert "không phải ghi thêm gì" in send(clerk, LIST)
    template = clerk.client.get(f"{OWN}/unit-list.xlsx").content
    again = clerk.client.post(f"{OWN}/unit-list", files={"file": ("a", template)}, headers=HTML)
    assert "không phải ghi thêm gì" in again.text

    before, account = head(ledger), local_accounts.local_account_of(ledger, person)
    later = """Trường Sen;Khối Trường học;Phó;Lê Thị Mẫu;khac@sen.example;
Trường Mai;Khối Trường học;Trưởng;;;
Truong Dao;Khối Cơ quan;;;;
"""
    assert "«Truong Dao» đã có trong sổ chưa?" in send(clerk, later)
    [question] = {n for n in clerk.named("") if n.startswith("chon-")}
    shown = clerk.press("Trả lời", {question: "TRUONG-DAO"})
    assert "vẫn giữ nguyên: Phòng Kinh tế" in shown
    assert "không gửi lời mời đến khac@sen.example" in shown
    clerk.press("Ghi vào sổ")
    assert [r.topic for r in ledger.journal.events_at(range(before + 1, head(ledger) + 1))] == [
        "cluster.member-left.v1",
        "cluster.member-admitted.v1",
        *["cluster.leadership-ended.v1"] * 2,
        *["cluster.leadership-assigned.v1"] * 2,
        "overruling.noted.v1",
    ]
    assert local_accounts.local_account_of(ledger, person) == account
    assert (local_accounts.email_of(ledger, person), letters.due(ledger)) == ("mau@sen.example", [])


def test_a_later_list_renames_a_unit_once_its_author_says_that_it_is_the_same(ledger):
    clerk = seated(ledger)
    send(clerk, LIST)
    clerk.press("Ghi vào sổ")
    before = head(ledger)
    later = LIST.replace("Phòng Kinh tế;", "Ban Hạ tầng;") + "Tổ Mới;Khối Cơ quan;;;;\n"
    assert "là «Phòng Kinh tế», nay đổi tên" in send(clerk, later)
    questions = {n for n in clerk.named("") if n.startswith("chon-")}
    twice = clerk.press("Trả lời", dict.fromkeys(questions, "ten-moi:PHONG-KINH-TE"))
    assert "«Phòng Kinh tế» đã đổi tên ở một dòng khác" in twice
    send(clerk, LIST.replace("Phòng Kinh tế;", "Ban Hạ tầng;"))
    [question] = {n for n in clerk.named("") if n.startswith("chon-")}
    assert "tên cũ là Phòng Kinh tế" in clerk.press("Trả lời", {question: "ten-moi:PHONG-KINH-TE"})
    clerk.press("Ghi vào sổ")
    [renamed] = ledger.journal.since(before)
    assert (renamed.stream, renamed.facts.name) == ("unit/PHONG-KINH-TE", "Ban Hạ tầng")


def test_people_need_the_administrators_role(ledger):
    clerk = seated(ledger, "p-clerk")
    assert "Không ghi người liên hệ" in send(clerk, LIST)
    clerk.press("Ghi vào sổ")
    assert (ledger.journal.streams("unit/") != (), official_names(ledger)) == (True, {})
    for path in ("/people", "/people/p-vh/successor"):
        assert clerk.client.post(OWN + path, data={"name": "Người Mẫu"}).status_code == 403
    assert clerk.client.get(f"{ADMIN}/unit-list").status_code == 403


def test_a_head_is_named_in_the_preview_which_says_why_it_has_not_recorded_yet(ledger):
    clerk = seated(ledger)
    before = head(ledger)
    assert "«(Trưởng)» sau tên đơn vị" in send(clerk, "Trường Sen;Khối Trường học;;;;")
    shown = clerk.press("Ghi vào sổ", {clerk.named("-A2")[-1]: "Trường Sen (Trưởng)"})
    assert "Chưa ghi vào sổ, vì anh/chị vừa sửa" in shown
    assert ("Làm khối trưởng" in shown, head(ledger)) == (True, before)
    assert "vừa sửa" not in clerk.press("Đọc lại")
    assert clerk.press("Ghi vào sổ").startswith("Đã ghi vào sổ")


def test_people_are_added_in_one_step_and_hand_over_with_their_drafts(ledger, monkeypatch):
    monkeypatch.setitem(HTML, "Origin", "http://127.0.0.1")
    clerk = seated(ledger, host="127.0.0.1")
    assert "THIDUA_PUBLIC_URL" in clerk.open(ADMIN, "Thêm người")
    assert not clerk.page.main.all("input", value="mail")
    before = head(ledger)
    rows = {"0.name": "Lê Thị Mẫu", "0.role": "STANDING_BODY", "0.body": "VH", "1.name": "Ai Đó"}
    rows |= {"1.email": "sai", "1.role": "MEMBER", "1.body": "VH", "from_day": "01/01/2026"}
    refused = clerk.client.post(f"{ADMIN}/people", data=rows, headers=HTML)
    assert re.findall(r'href="#(\d\.\w+)"', refused.text) == ["1.email", "1.body"]
    assert head(ledger) == before

    clerk.press("Thêm dòng")
    typed = {"0.name": "Lê Thị Mẫu", "0.role": "Thường trực", "0.body": "Thường trực"}
    typed |= {"2.name": "Trần Văn Thử", "2.role": "Hội đồng", "2.body": "Hội đồng"}
    assert "THIDUA_PUBLIC_URL" in clerk.press("Thêm và mời", typed)
    assert len(clerk.page.main.all("svg")) == 2
    clerk.open(f"{ADMIN}/people")
    assert clerk.press("Thêm và mời", dict([*typed.items()][:3])).startswith("Không phải ghi")
    clerk.open(f"{ADMIN}/accounts")
    assert "Lời mời cho Trần Văn Thử" in clerk.press("In phiếu mời mới")

    old = code_of(ledger, "Lê Thị Mẫu")
    by = Actor(person=old, body="VH", role=Role.STANDING_BODY)
    draft = forms.save_form(
        ledger, by=by, act="unit.register", place={}, typed=[("name", "Tổ Một")]
    )
    assert "NG-" not in clerk.open(f"{ADMIN}/roles")
    clerk.click("Bàn giao việc của Lê Thị Mẫu")
    assert "Lời mời cho Phạm Kế Nhiệm" in clerk.press("Bàn giao", {"name": "Phạm Kế Nhiệm"})
    new = code_of(ledger, "Phạm Kế Nhiệm")
    assert [b.to_day for b in roles_of(ledger, old).bindings] == [TODAY]
    assert roles_of(ledger, new).holds("VH", Role.STANDING_BODY, TODAY)
    assert [(f.id, f.typed) for f in forms.pending_forms(ledger, new)] == [(draft.id, draft.typed)]
    assert forms.pending_forms(ledger, old) == []

    to_nobody = {"role.VH:ADMIN": "1", "successor": "p-clerk"}
    refused = clerk.client.post(f"{ADMIN}/people/p-vh/successor", data=to_nobody, headers=HTML)
    assert (refused.status_code, "phải có tài khoản đăng nhập" in refused.text) == (422, True)


GROUPS = "".join(f"Tổ dân phố số {n};Khối Tổ dân phố;;;;\n" for n in (4, 5))


def answer(clerk: Clerk, value: str) -> str:
    [question] = {n for n in clerk.named("") if n.startswith("chon-")}
    return clerk.press("Trả lời", {question: value})


def units(ledger) -> tuple[str, ...]:
    return ledger.journal.streams("unit/")


@pytest.mark.parametrize("known", [False, True], ids=["in one file", "beside the ledger's"])
def test_a_unit_written_in_two_ways_is_asked_about_and_made_once(ledger, known):
    clerk = seated(ledger)
    if known:
        send(clerk, GROUPS)
        clerk.press("Ghi vào sổ")
    more = "TDP số 5;Khối Tổ dân phố;;;;\nTổ dân phố số 6;Khối Tổ dân phố;;;;\n"
    asked = send(clerk, GROUPS + more)
    assert "là «Tổ dân phố số 5»" in asked
    assert ("ở một dòng khác của tệp" in asked) is not known
    assert not clerk.page.main.all("button", value="record")
    answer(clerk, "TO-DAN-PHO-SO-5")
    clerk.press("Ghi vào sổ")
    assert units(ledger) == tuple(f"unit/TO-DAN-PHO-SO-{n}" for n in (4, 5, 6))


def test_a_cluster_written_in_two_ways_is_asked_about_and_may_be_another(ledger):
    clerk = seated(ledger)
    assert "là «Khối Tổ dân phố»" in send(clerk, GROUPS + "Tổ Mới;Khối thi đua TDP;;;;\n")
    assert "2 cụm, khối mới" in answer(clerk, "khong")


def test_another_number_is_not_taken_for_a_unit_that_the_list_lacks(ledger):
    clerk = seated(ledger)
    send(clerk, GROUPS)
    clerk.press("Ghi vào sổ")
    assert "Đơn vị mới" in send(clerk, "Tổ dân phố số 6;Khối Phía Nam;;;;\n")


def test_a_later_list_corrects_the_names_that_the_ledger_misspelt(ledger):
    clerk = seated(ledger)
    send(clerk, "Trường Tiểu học Lê Văn Tấm;Khối Trường hoc;;;;\n")
    clerk.press("Ghi vào sổ")
    before, right = head(ledger), "Trường Tiểu học Lê Văn Tám;Khối Trường học;;;;\n"
    assert "sổ viết sai, sửa lại tên" in send(clerk, right)
    radios = [i.attributes for i in clerk.page.main.all("input", type="radio")]
    misspelt = {r["name"]: r["value"] for r in radios if r["value"].startswith("viet-sai")}
    shown = clerk.press("Trả lời", misspelt)
    assert "Sửa tên viết sai «Khối Trường hoc» thành «Khối Trường học»" in shown
    clerk.press("Ghi vào sổ")
    assert [(e.topic, e.facts.name, e.facts.from_day) for e in ledger.journal.since(before)] == [
        ("fact.name-corrected.v1", "Khối Trường học", FIRST),
        ("fact.name-corrected.v1", "Trường Tiểu học Lê Văn Tám", FIRST),
    ]
    assert "không phải ghi thêm gì" in send(clerk, right)


@pytest.mark.resting
def test_a_list_that_still_names_a_merged_unit_is_asked_about(ledger):
    clerk = seated(ledger)
    send(clerk, GROUPS)
    clerk.press("Ghi vào sổ")
    clerk.open(f"{OWN}/acts/unit.reorganise")
    merger = {
        "transfers.0.predecessor": "Tổ dân phố số 5", "transfers.0.successor": "Tổ dân phố số 4",
        "to_day": "30/06/2026", "document.printed": "Nghị quyết số 5/NQ-HĐND",
    }  # fmt: skip
    clerk.press("Kiểm tra", merger)
    clerk.press("Ghi vào sổ")
    assert ledger.journal.at(head(ledger)).topic == "cluster.member-left.v1"

    before = units(ledger)
    for name in ("Tổ dân phố số 5", "TDP 05"):
        asked = send(clerk, GROUPS.replace("Tổ dân phố số 5", name))
        assert "đã nhập vào «Tổ dân phố số 4» sau ngày 30/06/2026: bỏ qua dòng này" in asked
        assert "không phải ghi thêm gì" in answer(clerk, "TO-DAN-PHO-SO-5")
    send(clerk, GROUPS)
    answer(clerk, "khong")
    clerk.press("Ghi vào sổ")
    assert units(ledger) == (*before, "unit/TO-DAN-PHO-SO-5-2")


def test_the_list_bears_the_day_of_the_decision_that_is_sent_with_it(ledger):
    clerk, before = seated(ledger), ledger.journal.head()[0]
    files = {
        "file": ("danh sách.csv", (HEADINGS + "Trường Sen;Khối Trường học;Trưởng;;;").encode())
    }
    paper = {"document": "Quyết định số 16/QĐ-UBND ngày 05/01/2026"}
    sent = clerk.client.post(f"{OWN}/unit-list", data=paper, files=files, follow_redirects=False)
    clerk.open(sent.headers["location"])
    assert clerk.press("Ghi vào sổ").startswith("Đã ghi vào sổ")
    events = [ledger.journal.at(n + 1) for n in range(before, ledger.journal.head()[0])]
    of_block = [event for event in events if event.stream.startswith("cluster/")]
    assert {(e.on, e.facts.from_day) for e in of_block} == {(date(2026, 1, 5), FIRST)}


def test_a_list_admits_no_unit_before_its_first_day_but_says_that_it_began_earlier(ledger):
    unit = ACTIONS["unit.register"].body(code="SEN", name="Trường Sen", from_day=TODAY)
    put(ledger, "unit.register", {}, unit, by=actor(Role.STANDING_BODY))
    clerk = seated(ledger)
    shown = send(clerk, "Trường Sen;Khối Trường học;;;;\n")
    assert "Đơn vị có từ ngày 01/01/2026; sổ đang ghi từ ngày 26/12/2026" in shown
    clerk.press("Ghi vào sổ")
    assert ledger.state(Unit, "SEN").exists(FIRST)
