"""A draft outlives changes of what it is about, and no typed figure lands on another line."""

from datetime import date

import pytest

from ledger.desk.drafts import shared, uploads
from tests.acts.conftest import (
    CRITERIA,
    DEPUTY,
    HEAD,
    HEAD_UNIT,
    OWN,
    PAPER,
    STANDING,
    A,
    member,
)
from tests.desk.test_recording import PDF, confirm
from tests.pages.conftest import HTML

SHEET = f"/desk/{A}:MEMBER/seasons/2024/units/{A}/self-score"
OF_CLUSTER = "/seasons/2024/clusters/C1"
ROWS = {row["code"]: row for row in CRITERIA}
NEW = ROWS["I.3"] | {"code": "I.4", "name": "Chuyển đổi số", "max": "25"}


def table(**changed):
    """Return the criteria with the rows below I replaced."""
    return [CRITERIA[0], *changed["below"], *CRITERIA[4:]]


ONE_MORE = table(below=[ROWS["I.1"] | {"max": "375"}, NEW, ROWS["I.2"], ROWS["I.3"]])
SHIFTED = table(
    below=[
        NEW | {"code": "I.1"},
        ROWS["I.1"] | {"code": "I.2", "max": "375"},
        ROWS["I.2"] | {"code": "I.3"},
        ROWS["I.3"] | {"code": "I.4"},
    ]
)
ONE_LESS = table(below=[ROWS["I.1"] | {"max": "525"}, ROWS["I.3"] | {"code": "I.2"}])
SWAPPED = table(below=[ROWS["I.1"], ROWS["I.3"] | {"code": "I.2"}, ROWS["I.2"] | {"code": "I.3"}])


def reissue(office, criteria):
    office.put(
        "criteria.issue", HEAD, season="2024", cluster="C1", group="CHUNG", criteria=criteria,
        bonus_inside=True, document=PAPER, reason="sửa bộ tiêu chí",
    )  # fmt: skip


def leave(office, unit):
    office.put(
        "cluster.leave", STANDING, cluster="C1", unit=unit, to_day=date(2024, 12, 1),
        document=PAPER, on_behalf_of="TP",
    )  # fmt: skip


class Sheet:
    """An open page with a draft: what its fields hold, to be sent as a browser would."""

    def __init__(self, browser, path):
        self.browser, self.page = browser, browser.read(path)
        (form,) = [one for one in self.page.main.all("form") if "data-draft" in one.attributes]
        self.action, self.fields = form.attributes["action"], {}
        for field in (one.attributes for one in form.all("input")):
            box = field.get("type") in {"checkbox", "radio"}
            if field.get("type") != "file" and (not box or "checked" in field):
                self.fields.setdefault(field["name"], []).append(field.get("value") or "")

    def row(self, rows, code):
        (name,) = [n for n, v in self.fields.items() if n.startswith(f"{rows}.") and v == [code]]
        return name.rpartition(".")[0]

    def type(self, part, texts, rows="lines"):
        self.fields |= {f"{self.row(rows, code)}.{part}": [text] for code, text in texts.items()}
        return self

    def send(self, do="save", files=None):
        return self.browser.send(self.action, files=files, _do=do, **self.fields)

    def typed(self, part, rows="lines", about="criterion"):
        return {
            self.fields[name.removesuffix(part) + about][0]: text
            for name, (text, *_) in self.fields.items()
            if name.startswith(f"{rows}.") and name.split(".")[2:] == [part] and text
        }


@pytest.fixture
def clerk(at_desk):
    return at_desk(member(A).person)


@pytest.mark.parametrize("saved_first", [True, False], ids=["saved", "still open"])
@pytest.mark.parametrize(
    ("criteria", "points", "remark"),
    [
        (ONE_MORE, {"I.2": "120", "I.3": "70"}, ""),
        (SHIFTED, {"I.3": "120", "I.4": "70"}, "I.2 «Tiêu chí I.2» nay là I.3"),
        (SWAPPED, {"I.3": "120", "I.2": "70"}, "I.3 «Tiêu chí I.3» nay là I.2"),
        (ONE_LESS, {"I.2": "70"}, "I.2 «Tiêu chí I.2» không còn phải chấm; bản nháp đã ghi: 120"),
    ],
    ids=["one more", "shifted", "swapped", "one less"],
)
@pytest.mark.rotates
def test_a_self_score_follows_its_criteria(office, clerk, saved_first, criteria, points, remark):
    before = Sheet(clerk, SHEET).type("points", {"I.2": "120", "I.3": "70"})
    evidence = f"{before.row('lines', 'I.3')}.evidence.0"
    before.fields[f"{evidence}.printed"] = ["Báo cáo 1"]
    steps = [lambda: reissue(office, criteria)]
    steps.insert(not saved_first, lambda: before.send(files={f"{evidence}.upload": PDF}))
    for step in steps:
        step()
    after = Sheet(clerk, SHEET)
    assert after.typed("points") == points
    assert remark in after.page.main.text
    (form,) = shared.unfinished_drafts(clerk.ledger, member(A))
    (file,) = uploads.list_uploads(clerk.ledger, form)
    assert after.fields[file.field.partition(".evidence")[0] + ".points"] == ["70"]
    assert clerk.client.get(f"{SHEET}.xlsx", headers=HTML).status_code == 200


def test_a_draft_from_before_one_more_line_can_be_finished_and_sent(office, clerk):
    Sheet(clerk, SHEET).type("points", OWN | {"I.1": "370"}).send()
    reissue(office, ONE_MORE)
    confirm(clerk, Sheet(clerk, SHEET).type("points", {"I.4": "20"}).send("check"))
    assert str(office.total(A, "self")) == "957.50"


def test_who_checks_a_presented_draft_sends_its_figures_on_their_own_lines(office, clerk):
    Sheet(clerk, SHEET).type("points", OWN | {"I.2": "60"}).send("present")
    reissue(office, SWAPPED)
    (form,) = shared.unfinished_drafts(clerk.ledger, member(A))
    confirm(clerk, clerk.read(f"/desk/{A}:MEMBER/forms/{form.id}"))
    sent = {line.criterion: line.points for line in office.card(A).past[-1].facts.lines}
    assert (sent["I.2"], sent["I.3"]) == (75, 60)


def test_pages_from_before_and_after_a_reissue_save_into_one_draft(office, clerk):
    older = Sheet(clerk, SHEET)
    reissue(office, ONE_MORE)
    newer = Sheet(clerk, SHEET)
    newer.type("points", {"I.4": "20", "II.1": "170"}).send()
    older.type("points", {"I.2": "120"}).send()
    newer.type("points", {"I.3": "70"}).send()
    expected = {"I.4": "20", "II.1": "170", "I.2": "120", "I.3": "70"}
    assert Sheet(clerk, SHEET).typed("points") == expected


def test_votes_stay_with_their_unit_when_the_members_change(office, at_desk):
    path = f"{OF_CLUSTER}/year-end-conference"
    head, deputy = at_desk(HEAD.person), at_desk(DEPUTY.person)
    older = Sheet(head, f"/desk/{HEAD_UNIT}:HEAD{path}")
    leave(office, A)
    newer = Sheet(deputy, f"/desk/{DEPUTY.body}:DEPUTY{path}")
    newer.type("in_favour", {"PX05": "5"}, "elected").send()
    older.type("in_favour", {"PX06": "6"}, "elected").send()
    now = Sheet(head, f"/desk/{HEAD_UNIT}:HEAD{path}")
    assert now.typed("in_favour", "elected", "unit") == {"PX05": "5", "PX06": "6"}


def test_a_change_that_the_review_no_longer_shows_can_be_dropped(office, at_desk):
    office.reviewing(A)
    head, path = at_desk(HEAD.person), f"/desk/{HEAD_UNIT}:HEAD{OF_CLUSTER}/review"
    Sheet(head, f"{path}?criterion=I.3").type("points", {A: "70"}).send()
    leave(office, A)
    sheet = Sheet(head, path)
    (drop,) = [b for b in sheet.page.main.all("button") if b.text.startswith("Bỏ điều chỉnh")]
    assert "0 điều chỉnh chờ ghi" in sheet.send(drop.attributes["value"]).main.text
