"""A form that was open while somebody else recorded keeps their changes, and asks about clashes."""

from contextlib import suppress

import pytest

from api.desk.forms import recording
from ledger.acts.act import ACTIONS
from ledger.acts.rehearsal import rehearse
from ledger.desk.drafts import reissues
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.merging import differences, merge_fields
from ledger.desk.drafts.rebasing import new_form, rebase_form
from ledger.kernel.refusals import Refused, Unknown
from tests.acts import conftest as known
from tests.acts.conftest import CRITERIA, DISTRICT, HEAD, PAPER, STANDING, A, lines, member
from tests.acts.dated_papers import graded
from tests.desk.mistakes import as_typed, mend, resent
from tests.pages.conftest import HTML
from tests.pages.reading import Read
from tests.season import every_act

UNIT = f"/desk/{A}:MEMBER"
SHEET = f"{UNIT}/seasons/2024/units/{A}/self-score"
I1, I3, NOTE = "lines.0.points", "lines.2.points", "notes.0.note"


def send(browser, page, changes=(), do="check"):
    form = page.main.all("form", enctype="multipart/form-data")[-1]
    typed = as_typed(form) | {"_do": do} | dict(changes)
    return browser.send(form.attributes["action"], **typed)


def confirm(browser, check, do="record", **answers):
    (form,) = (f for f in check.main.all("form") if f.all("button", value=do))
    typed = as_typed(form) | {f"_moved.{name}": answer for name, answer in answers.items()}
    return browser.send(check.response.url.path, _do=do, **typed)


def named(page):
    return [item.text for item in page.main.one(id="merged").all("li")]


def asked(page):
    return {one.attributes["name"][7:] for one in page.main.all("input", value="leave")}


def last_sent(office):
    card = office.card(A)
    sent = [e.facts for e in office.stand.journal.histories([card.stream], whole=True)[card.stream]]
    notes = [facts.notes for facts in sent if hasattr(facts, "notes")][-1]
    return card.own["I.1"], card.own["I.3"], [note.note for note in notes]


@pytest.fixture
def unit(at_desk):
    return at_desk(member(A).person)


@pytest.mark.parametrize("saves_first", [False, True])
def test_the_second_tab_keeps_and_names_what_the_first_one_sent(office, unit, saves_first):
    office.submitted(A)
    first, second = unit.read(SHEET), unit.read(SHEET)
    confirm(unit, send(unit, first, {I1: "355", NOTE: "Xem phụ lục"}))
    if saves_first:
        second = send(unit, second, {I3: "70"}, do="save")
        assert second.main.one("input", name=I1).attributes["value"] == "355,00"
    check = send(unit, second, {I3: "70"})
    points, note = named(check)
    assert all(words in points for words in ("I.1", "380", "355"))
    assert all(words in note for words in ("I.1", "Xem phụ lục"))
    confirm(unit, check)
    assert last_sent(office) == (355, 70, ["Xem phụ lục"])


def test_two_people_on_a_first_draft_keep_each_others_changes(office, unit):
    typed = {f"lines.{n}.points": line["points"] for n, line in enumerate(lines())}
    clerks = send(unit, unit.read(SHEET), typed, do="save")
    confirm(unit, send(unit, unit.read(SHEET), {I1: "355"}))
    check = send(unit, clerks, {I3: "70"})
    assert (len(named(check)), asked(check)) == (1, set())
    confirm(unit, check)
    assert last_sent(office) == (355, 70, [])


def test_a_saved_draft_takes_over_what_a_clerk_entered_and_may_then_undo_it(office, unit):
    office.submitted(A)
    send(unit, unit.read(SHEET), {I3: "70"}, do="save")
    entered = {"on_behalf_of": A, "document": PAPER, "lines": lines(I_1="355")}
    office.put("scorecard.submit", STANDING, **entered, **office.of(A))
    sheet = unit.read(SHEET)
    assert "355" in named(sheet)[0]
    check = confirm(unit, send(unit, sheet, {I1: "380"}), "settle", **{I1: "go"})
    confirm(unit, check)
    assert last_sent(office) == (380, 70, [])


def test_what_a_page_takes_from_the_ledger_replaces_nothing_that_a_colleague_typed(office, unit):
    office.submitted(A)
    stale = send(unit, unit.read(SHEET), {NOTE: "Xem phụ lục"}, do="save")
    office.submitted(A, I_1="355")
    send(unit, unit.read(SHEET), {I1: "350"}, do="save")
    sheet = send(unit, stale, {I3: "70"}, do="save")
    assert [sheet.main.one("input", name=n).attributes["value"] for n in (I1, I3)] == ["350", "70"]


def evidence(office):
    history = office.stand.journal.history(office.card(A).stream)
    return [(paper.number, paper.date.day) for paper in history[-1].facts.lines[0].evidence]


def add_evidence(unit, page, printed, do):
    added = send(unit, page, do="add:lines.0.evidence")
    names = [name for name in as_typed(added.main) if name.startswith("lines.0.evidence.")]
    return send(unit, added, {[n for n in names if n.endswith("printed")][-1]: printed}, do)


def test_two_people_add_evidence_to_one_criterion_of_a_draft(office, unit):
    office.submitted(A)
    first, second = unit.read(SHEET), unit.read(SHEET)
    add_evidence(unit, first, "Báo cáo số 63/BC ngày 03/12/2024", "save")
    confirm(unit, add_evidence(unit, second, "Báo cáo số 64/BC ngày 04/12/2024", "check"))
    assert evidence(office) == [("63", 3), ("64", 4)]


def test_the_details_of_evidence_that_is_sent_again_follow_its_line(office, unit):
    office.submitted(A)
    confirm(unit, add_evidence(unit, unit.read(SHEET), "Báo cáo số 11/BC ngày 5/12/2024", "check"))
    other = {"lines.0.evidence.0.printed": "Báo cáo số 99/BC ngày 08/12/2024"}
    confirm(unit, send(unit, unit.read(SHEET), other))
    assert evidence(office) == [("99", 8)]


def test_the_check_page_names_the_draft_figure_that_its_author_replaced(office, unit):
    office.submitted(A)
    first, second = unit.read(SHEET), unit.read(SHEET)
    send(unit, first, {I3: "30"}, do="save")
    said = send(unit, second, {I3: "31"}).main.one(id="twice").text
    assert all(words in said for words in ("I.3", "31", "«30»"))


def test_a_change_does_not_pass_to_the_criterion_that_a_renumbering_gave_its_code():
    def row(name, most):
        return [("criteria.1.code", "I.3"), ("criteria.1.name", name), ("criteria.1.max", most)]

    then, typed, now = row("Cũ", "20"), row("Khác", "20"), row("Cũ", "30")
    assert merge_fields(then, typed, now) == typed
    assert [change.is_taken for change in differences(then, typed, now)] == [False]


@pytest.mark.parametrize(("answer", "points"), [("leave", 355), ("go", 360)])
def test_a_clash_is_asked_about_before_anything_is_recorded(office, unit, answer, points):
    office.submitted(A)
    second = unit.read(SHEET)
    office.submitted(A, I_1="355")
    question = send(unit, second, {I1: "360", I3: "70"})
    assert asked(question) == {I1}
    assert not question.main.all("button", value="record")
    assert asked(confirm(unit, question, "settle")) == {I1}
    confirm(unit, confirm(unit, question, "settle", **{I1: answer}))
    assert last_sent(office) == (points, 70, [])


def test_an_answer_does_not_cover_a_change_that_its_page_did_not_show(office, unit):
    office.submitted(A)
    second = unit.read(SHEET)
    office.submitted(A, I_1="355")
    question = send(unit, second, {I1: "360"})
    office.submitted(A, I_1="350")
    assert "350" in confirm(unit, question, "settle", **{I1: "go"}).main.one("legend").text


def test_what_is_recorded_during_the_confirmation_is_not_undone(office, unit, monkeypatch):
    office.submitted(A)
    check = send(unit, unit.read(SHEET), {I3: "70"})
    whole_body = recording.whole_body

    def after_another(*arguments):
        monkeypatch.undo()
        office.submitted(A, I_1="355")
        return whole_body(*arguments)

    monkeypatch.setattr(recording, "whole_body", after_another)
    confirm(unit, confirm(unit, check))
    assert last_sent(office) == (355, 70, [])


def test_two_corrections_of_one_figure_clash(office, unit):
    sent = office.put("scorecard.submit", member(A), lines=lines(), **office.of(A)).position
    first, second = mend(unit, sent), mend(unit, sent)
    confirm(unit, resent(unit, first, {I1: "355"}))
    question = resent(unit, resent(unit, second, {I1: "360", I3: "70"}))
    assert asked(question) == {I1}
    confirm(unit, confirm(unit, question, "settle", **{I1: "leave"}))
    assert (office.card(A).own["I.1"], office.card(A).own["I.3"]) == (355, 70)


def test_a_table_of_criteria_keeps_the_rows_that_another_added_and_renamed(office, at_desk):
    head = at_desk(HEAD.person)
    place = {"season": "2024", "cluster": "C1", "group": "CHUNG"}
    sheet = head.read(
        f"/desk/{HEAD.body}:HEAD/acts/criteria.issue?season=2024&cluster=C1&group=CHUNG"
    )
    theirs = [c | {"name": "Tên mới"} if c["code"] == "I.2" else c for c in CRITERIA]
    theirs.insert(-1, CRITERIA[-1] | {"code": "P.0", "name": "Nộp muộn"})
    office.put(
        "criteria.issue",
        HEAD,
        criteria=theirs,
        bonus_inside=True,
        document=PAPER,
        reason="Sửa",
        **place,
    )
    (own,) = sheet.main.all("input", value="Tiêu chí I.3")
    confirm(head, send(head, sheet, {own.attributes["name"]: "Tên khác", "reason": "Sửa tên"}))
    issued = office.stand.journal.history("criteria/2024/C1/CHUNG")[-1].facts.criteria
    assert [(c.code, c.name) for c in issued] == [
        (c["code"], "Tên khác" if c["code"] == "I.3" else c["name"]) for c in theirs
    ]


def test_guidance_keeps_the_deadline_that_another_set(office, at_desk):
    district, items = at_desk(DISTRICT.person), [{"code": "TT", "name": "Tờ trình"}]
    given = {"season": "2024", "dossier_items": items, "document": PAPER}
    office.put("guidance.issue", DISTRICT, dossier_deadline="2024-12-20", **given)
    slip = district.read(f"/desk/{DISTRICT.body}:DISTRICT/acts/guidance.issue?season=2024")
    office.put("guidance.issue", DISTRICT, dossier_deadline="2024-12-25", **given)
    typed = {"dossier_items.0.name": "Tờ trình mới", "document.printed": "Số 9/HD"}
    confirm(district, send(district, slip, typed))
    issued = office.stand.journal.history("guidance/2024")[-1].facts
    assert (issued.dossier_deadline.day, issued.dossier_items[0].name) == (25, "Tờ trình mới")


def test_a_scoring_form_drops_a_proposed_score_that_another_has_given(office, at_desk):
    table = [c | {"scored_by": "HEAD"} if c["code"] in {"I.2", "I.3"} else c for c in CRITERIA]
    place = {"season": "2024", "cluster": "C1", "group": "CHUNG"}
    office.put("criteria.issue", HEAD, criteria=table, bonus_inside=True, reason="Sửa", **place)
    office.reviewing(A)
    head = at_desk(HEAD.person)
    slip = head.read(f"/desk/{HEAD.body}:HEAD/acts/cluster.score?season=2024&cluster=C1")
    office.put("scorecard.score", HEAD, criterion="I.3", points="60", **office.of(A))
    check = send(head, slip)
    assert "I.3" in named(check)[0]
    confirm(head, check)
    history = office.stand.journal.history(office.card(A).stream)
    assert [(e.facts.criterion, e.facts.after) for e in history[-2:]] == [
        ("I.3", 60),
        ("I.2", 120),
    ]


def test_a_sheet_of_grades_does_not_put_back_the_grade_that_it_proposed(office, at_desk):
    graded(office)
    every_act.Typist(office)("conduct.confirm-conditions", season="2026")
    clerk = at_desk(STANDING.person)
    sheet = clerk.read("/desk/PNV:STANDING_BODY/acts/grade.decide-all?season=2026&cluster=C1")
    decided = {"grade": "TOT", "reason": "Xét", "document": PAPER}
    office.put("grade.decide", known.COUNCIL, season="2026", unit=A, **decided)
    back = send(clerk, sheet, do="save")
    assert A in named(back)[0]
    assert "XUAT-SAC" in str(as_typed(sheet.main.all("form")[-1]))
    assert "XUAT-SAC" not in str(as_typed(back.main.all("form")[-1]))


def test_a_shared_slip_keeps_what_a_colleague_saved(office, at_desk):
    party = at_desk(known.PARTY.person)
    url = f"/desk/{known.PARTY.body}:{known.PARTY.role.value}/acts/party-rating.record-all?season=2024"
    first, second = party.read(url), party.read(url)
    send(party, first, {"ratings.0.level": "GOOD"}, do="save")
    saved = send(party, second, {"ratings.1.level": "EXCELLENT"}, do="save")
    typed = as_typed(saved.main.one("form", class_="slip"))
    assert (typed["ratings.0.level"], typed["ratings.1.level"]) == (["GOOD"], ["EXCELLENT"])


def test_a_letterhead_keeps_anothers_change_and_asks_about_a_clash(at_desk):
    head, url = at_desk(HEAD.person), f"/desk/{HEAD.body}:HEAD/letterheads/C1"
    old = as_typed(head.read(url).main.one("form"))
    head.send(url, **old | {"symbol": "CTĐ", "place": "Hà Đông"})
    back = Read(head.client.post(url, data=old | {"place": "Hà Nội"}, headers=HTML))
    assert "Hà Đông" in back.main.one(id="place-fault-1").text
    assert back.main.one(role="alert").text.startswith("Chưa lưu")
    saved = as_typed(head.send(url, **as_typed(back.main.one("form"))).main.one("form"))
    assert (saved["symbol"], saved["place"]) == (["CTĐ"], ["Hà Nội"])


def test_one_persons_document_is_not_joined_to_anothers():
    then = [("lines.0.criterion", "I.1")]
    typed = [*then, ("lines.0.evidence.0.printed", "Số 1")]
    now = [*then, ("lines.0.evidence.0.printed", "Số 2"), ("lines.0.evidence.0.file", "ab")]
    assert merge_fields(then, typed, now) == typed
    assert [change.name for change in differences(then, typed, now)] == ["lines.0.evidence"]


def test_no_form_that_its_own_command_overtakes_keeps_an_outdated_prefilled_value(
    office, monkeypatch
):
    """Every form of a year is opened, and its command is recorded. The form is then rebased."""
    ledger, put, outdated, overtaken = office.stand.ledger, known.put, [], set()

    def overtaking(_, act, place, body, *, by, **options):
        head, then = ledger.journal.head()[0], None
        with suppress(Refused, Unknown):
            then = new_form(ledger, by, act, place)
        receipt = put(ledger, act, place, body, by=by, **options)
        if then and not reissues.has_field(act, "seen"):  # these ask about each moved figure
            form = Form("", by, act, place, then, 0, None, None, head)
            typed, now = rebase_form(ledger, form).typed, new_form(ledger, by, act, place)
            stale = differences(then, typed, now, adds=ACTIONS[act].offer.restates)
            overtaken.update([act] if stale else ())
            if left := [change for change in stale if not change.is_taken]:
                with suppress(Refused):  # what cannot be recorded twice undoes nothing
                    rehearse(ledger, act, place, body, by=by)
                    outdated.append((act, left))
            # A form that gains rows from its own command replaces a whole record.
            gained = [c.name for c in differences(then, then, now) if c.subject and not c.then]
            outdated.extend([(act, gained)] if gained and not ACTIONS[act].offer.restates else ())
        return receipt

    typist = every_act.Typist(office)
    monkeypatch.setattr(known, "put", overtaking)
    for part in every_act.PARTS:
        part(typist)
    assert not outdated, str(outdated)
    assert overtaken >= {act for act, action in ACTIONS.items() if action.offer.restates}
