"""A paper is drawn from the sheet of its act, signed, and only then cited by that act."""

import json
from datetime import date, timedelta
from functools import partial
from io import BytesIO
from operator import add

import docx
import pytest

from ledger.acts.act import ACTIONS
from ledger.desk.signing import letterheads, papers
from ledger.desk.signing.paper_drafts import PLACEHOLDER_PAPER, paper_field, rehearse_draft
from ledger.exports.documents.document_builder import PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.kernel.refusals import NotAllowed, Refused
from tests.acts.conftest import CITY, COUNCIL, DISTRICT, HEAD, OWN, STANDING, UNITS, A, member
from tests.cli.conftest import thidua
from tests.desk.conftest import at_desk, office, stand
from tests.desk.test_hearing_sheet import B, disagree, heard, sit
from tests.desk.test_recording import PDF, confirm
from tests.desk.test_taking_back import as_shown
from tests.exports.documents.test_papers import texts
from tests.pages.conftest import HTML
from tests.regulations import test_small_seasons as small

__all__ = ["at_desk", "heard", "office", "stand", "thidua"]

KNOWN = {"season": "2024", "cluster": "C1", "dispute": "YK-01", "unit": A}
MERIT, FLAG = "LOCAL_MERIT", "CITY_FLAG"
SIGNED = {"printed": "Văn bản số 9/VB"}
BALLOT = {
    "level": FLAG, "members": 4, "present": 4, "meeting": "HD-23",
    "results": [{"unit": A, "in_favour": 3, "against": 1}],
}  # fmt: skip
PROPOSED = {"lines": [{"unit": A, "level": FLAG}]}
GRANTED = {"lines": [{"unit": A, "level": MERIT, "outcome": "GRANTED"}]}


def draft(office, act, by, given):
    """Return which paper an act cites, and its draft."""
    action, ledger = ACTIONS[act], office.stand.ledger
    place = {name: KNOWN[name] for name in action.parameters}
    wanted, coming = rehearse_draft(ledger, act, place, action.body.model_validate(given), by)
    return wanted, papers.drawing(ledger, "2024", coming=coming).paper(wanted)


def record(office, act, by, given):
    place = {name: KNOWN[name] for name in ACTIONS[act].parameters}
    return office.put(act, by, **place, **given, **{paper_field(act): SIGNED})


def test_a_draft_records_nothing_and_says_what_the_paper_says_after_its_act(heard):
    heard.reviewed(B)
    sit(heard, "HD-23", 23)
    ledger, lowered = heard.stand.ledger, {"unit": B, "criterion": "I.1", "points": "371"}
    effect = {"unit": A, "criterion": "I.3", "points": "73", "seen": "75"}
    sheets = [
        (PaperKind.REVIEW_NOTICE, HEAD, "947,50",
         {"units": [B], "addressees": [{"kind": "UNIT", "code": B}]}),
        (PaperKind.MINUTES, HEAD, "thống nhất 371,00. Sai số.",
         {"meeting": "TB2", "chair": HEAD.body, "attendance": [{"unit": unit, "came": ["LEADER"]} for unit in UNITS],
          "lines": [{**lowered, "seen": "380", "reason": "Sai số"}], "cards": [{"unit": B}]}),
        (PaperKind.SUMMARY, HEAD, "938,50", {"meeting": "TB2"}),
        (PaperKind.DISPUTE_DECISION, COUNCIL, "là 73,00 điểm",
         {"effects": [effect], "reasons": "Đã xem hồ sơ"}),
        (PaperKind.BALLOT_RECORD, COUNCIL, "Phường PX01", BALLOT),
        (PaperKind.AWARD_PROPOSAL, COUNCIL, "tại phiên họp ngày 23/12/2024 (có mặt 4/4", PROPOSED),
        (PaperKind.UPWARD_PROPOSAL, DISTRICT, "3/4 thành viên đồng ý", PROPOSED),
        (PaperKind.AWARD_DECISION, DISTRICT, "cho 01 tập thể", GRANTED),
    ]  # fmt: skip
    for kind, by, says, given in sheets:
        head = ledger.journal.head()
        wanted, before = draft(heard, kind.trait.act, by, given)
        assert (wanted.kind, ledger.journal.head()) == (kind, head)
        words = " ".join(texts(before))
        assert says in words, kind
        assert PLACEHOLDER_PAPER.printed not in words, kind
        assert f"đến hết sự kiện số {head[0]}," in before.proof
        if kind is not PaperKind.MINUTES:  # which tell the day of their meeting
            ledger.today = partial(add, ledger.today(), timedelta(days=1))
        record(heard, kind.trait.act, by, given)
        assert papers.drawing(ledger, "2024").paper(wanted).parts == before.parts, kind


def test_an_act_on_one_unit_gives_the_draft_that_a_sheet_of_one_line_gives(heard):
    for act, by, sheet in (
        ("award.propose", COUNCIL, PROPOSED),
        ("award.propose", DISTRICT, PROPOSED),
        ("award.decide", DISTRICT, GRANTED),
    ):
        own = {name: value for name, value in sheet["lines"][0].items() if name != "unit"}
        assert draft(heard, act, by, own) == draft(heard, f"{act}-all", by, sheet)


def test_minutes_are_drafted_for_an_agreement_at_a_meeting_that_is_recorded_already(heard):
    heard.reviewed(B)
    held = {"kind": "PREPARATORY", "cluster": "C1", "chair": HEAD.body, "present": UNITS}
    heard.put("meeting.hold", HEAD, season="2024", meeting="TB2", **held)
    act, given = "cluster.agree-scores", {"meeting": "TB2", "cards": [{"unit": B}]}
    wanted, before = draft(heard, act, HEAD, given)
    assert wanted == (PaperKind.MINUTES, "C1")
    assert papers.drawing(heard.stand.ledger, "2024").paper(wanted).parts != before.parts
    record(heard, act, HEAD, given)
    assert papers.drawing(heard.stand.ledger, "2024").paper(wanted).parts == before.parts


def test_the_decision_on_grades_is_drafted_for_the_body_that_will_decide(office):
    ward, ledger = small.under(office.stand, small.PROVINCE, small.HUNDRED), office.stand.ledger
    small.send(ward, small.A, "58", "37")
    ward.put("cluster.open-reviews", HEAD, **small.C1)
    ward.put("cluster.complete-reviews", HEAD, **small.C1)
    ward.put("scorecard.verify", STANDING, **ward.of(small.A))
    act, lines = "grade.decide-all", [{"unit": small.A, "grade": "XUAT-SAC"}]
    wanted, coming = rehearse_draft(ledger, act, small.C1, ACTIONS[act].body(lines=lines), COUNCIL)
    drawing = papers.drawing(ledger, small.SEASON, coming=coming)
    assert (wanted.kind, drawing.office(wanted)) == (PaperKind.GRADE_DECISION, "HD")
    before = drawing.paper(wanted)
    alone = ACTIONS["grade.decide"].body(grade="XUAT-SAC")
    of_one = rehearse_draft(ledger, "grade.decide", ward.of(small.A), alone, COUNCIL)
    assert (
        papers.drawing(ledger, small.SEASON, coming=of_one.pending_events).paper(of_one.request)
        == before
    )
    ward.put(act, COUNCIL, lines=lines, document=SIGNED, **small.C1)
    assert papers.drawing(ledger, small.SEASON).paper(wanted).parts == before.parts


def test_a_report_does_not_tell_of_its_own_sending(office):
    office.agreed(A)
    disagree(office)
    for act, given in (
        ("dispute.escalate", {"reason": "Chưa xong"}),
        ("year.report", {"period": "YEAR"}),
    ):
        wanted, paper = draft(office, act, HEAD, given)
        assert wanted.kind.trait.period == given.get("period")
        assert paper == papers.drawing(office.stand.ledger, "2024").paper(wanted)


def test_a_proposal_lists_the_lines_of_its_sheet_with_their_votes_and_no_others(heard):
    heard.agreed(B)
    sit(heard, "HD-23", 23)
    both = [*BALLOT["results"], {"unit": B, "in_favour": 4, "against": 0}]
    record(heard, "award.record-ballot", COUNCIL, {**BALLOT, "results": both})
    _, paper = draft(heard, "award.propose-all", COUNCIL, {"lines": [{"unit": B, "level": FLAG}]})
    (_, row, _) = paper.parts[-1].rows
    assert (row.cells[1].text, row.cells[-1].text) == (f"Phường {B}", "4/4")
    assert f"theo {SIGNED['printed']}." in " ".join(texts(paper))


def test_no_draft_is_drawn_of_an_act_that_would_be_refused_or_of_another_bodys_paper(heard):
    with pytest.raises(NotAllowed):
        draft(heard, "award.propose-all", HEAD, PROPOSED)
    record(heard, "award.decide-all", DISTRICT, GRANTED)
    above = {"lines": [{"unit": A, "level": FLAG, "outcome": "GRANTED"}]}
    with pytest.raises(Refused, match="do cấp đó soạn"):
        draft(heard, "award.decide-all", CITY, above)
    with pytest.raises(Refused, match="không có mức nào do cấp trên tặng"):
        draft(heard, "award.propose-all", DISTRICT, {"lines": [{"unit": B, "level": MERIT}]})


# At the desk

SHEET = "/desk/HD:COUNCIL/acts/award.propose-all"
TYPED = {"o.season": "2024", "lines.0.unit": A, "lines.0.level": FLAG}
DIFFERS = "đã khác với"


def at(page) -> str:
    return f"{page.response.url.path}?{page.response.url.query.decode()}"


def words_of(file: bytes) -> str:
    word = docx.Document(BytesIO(file))
    cells = [cell for table in word.tables for row in table.rows for cell in row.cells]
    return " | ".join(part.text for part in (*word.paragraphs, *cells))


def test_a_sheet_with_faults_gives_no_draft_and_is_not_asked_for_its_paper(heard, at_desk):
    page = at_desk(COUNCIL.person).send(SHEET, _do="draft", **{"o.season": "2024"})
    (fault,) = page.main.one("section", class_="faults").all("li")
    assert "chưa điền dòng nào" in fault.text


@pytest.mark.parametrize("change", [None, "sheet", "figures"])
@pytest.mark.rotates
def test_the_check_page_says_whether_the_draft_still_holds(heard, at_desk, change):
    council = at_desk(COUNCIL.person)
    assert "Soạn văn bản để ký" in council.read(f"{SHEET}?season=2024").main.text
    page = council.send(SHEET, _do="draft", **TYPED)
    word = council.client.post(at(page), data={"_do": "docx"}, headers=HTML)
    assert "Phường PX01" in words_of(word.content)
    typed = {**TYPED, "document.printed": "Tờ trình số 7/TTr-HĐ"}
    if change == "sheet":
        typed["lines.0.level"] = MERIT
    if change == "figures":
        effect = {"unit": A, "criterion": "I.3", "points": "73", "seen": "75"}
        record(heard, "dispute.decide", COUNCIL, {"effects": [effect], "reasons": "Đã xem"})
    check = council.send(SHEET, _do="check", **typed)
    assert (f"{DIFFERS} dự thảo tải ngày 26/12/2024" in check.main.text) is bool(change)
    assert confirm(council, check).main.text.count("Đã ghi vào sổ")


ALONE = "/desk/HD:COUNCIL/acts/award.propose"
OF_A = {"o.season": "2024", "o.unit": A, "level": FLAG}
CITED = {"document.printed": "Tờ trình số 7/TTr-HĐ ngày 27/12/2024"}


@pytest.mark.parametrize("change", [None, "sheet", "figures"])
@pytest.mark.rotates
def test_a_new_form_days_later_is_compared_with_the_draft_too(heard, at_desk, change):
    heard.agreed(B)
    council = at_desk(COUNCIL.person)
    assert "Soạn văn bản để ký" in council.read(f"{ALONE}?season=2024&unit={A}").main.text
    page = council.send(ALONE, _do="draft", **OF_A)
    assert council.client.post(at(page), data={"_do": "docx"}, headers=HTML).is_success
    heard.stand.ledger.today = lambda: date(2024, 12, 30)
    if change == "figures":
        effect = {"unit": A, "criterion": "I.3", "points": "73", "seen": "75"}
        record(heard, "dispute.decide", COUNCIL, {"effects": [effect], "reasons": "Đã xem"})

    def checked(**typed):
        check = council.send(ALONE, _do="check", **{**OF_A, **CITED, **typed})
        assert check.main.one("h1").text.startswith("Kiểm tra trước khi ghi")
        return check

    assert DIFFERS not in checked(**{"o.unit": B}).main.text
    for _ in range(2):  # the first is left lying
        check = checked(level=MERIT if change == "sheet" else FLAG)
        assert (f"{DIFFERS} dự thảo tải ngày 26/12/2024" in check.main.text) is bool(change)
    confirm(council, check)
    assert DIFFERS not in checked(level="CITY_MERIT").main.text


def test_a_unit_drafts_its_self_score_from_its_sheet_before_it_sends_it(office, at_desk):
    unit, desk = at_desk(member(A).person), f"/desk/{A}:MEMBER"
    assert "Soạn văn bản để ký" in unit.read(f"{desk}/seasons/2024/units/{A}/self-score").main.text
    given = {"lines": [{"criterion": code, "points": points} for code, points in OWN.items()]}
    typed = {f"lines.{n}.{k}": v for n, line in enumerate(given["lines"]) for k, v in line.items()}
    page = unit.send(
        f"{desk}/acts/scorecard.submit", _do="draft", **{"o.season": "2024", "o.unit": A}, **typed
    )
    assert page.main.one("h1").text.startswith("Phiếu tự chấm điểm")
    wanted, before = draft(office, "scorecard.submit", member(A), given)
    record(office, "scorecard.submit", member(A), given)
    assert papers.drawing(office.stand.ledger, "2024").paper(wanted).parts == before.parts


@pytest.mark.resting
def test_a_signed_paper_is_compared_with_an_act_on_one_unit(heard, at_desk):
    letterheads.save(heard.stand.ledger, "HD", OfficeSettings(symbol="HĐ"), STANDING)
    council = at_desk(COUNCIL.person)
    address = at(council.send(ALONE, _do="draft", **OF_A))
    paper = council.send(address, _do="issue").main.one("input", name="_paper").attributes["value"]
    council.send(address, files={"signed": PDF}, _do="sign", _paper=paper, number="7")
    assert DIFFERS not in council.send(address, _do="record", _paper=paper).main.text
    other = at(council.send(ALONE, _do="draft", **{**OF_A, "level": MERIT}))
    assert f"{DIFFERS} «Tờ trình số 7" in council.send(other, _do="record", _paper=paper).main.text


@pytest.mark.resting
def test_a_paper_is_issued_without_number_and_day_and_its_act_gets_both_after_signing(
    heard, at_desk
):
    letterheads.save(heard.stand.ledger, "HD", OfficeSettings(symbol="HĐ"), STANDING)
    council = at_desk(COUNCIL.person)
    address = at(council.send(SHEET, _do="draft", **TYPED))
    paper = council.send(address, _do="issue").main.one("input", name="_paper").attributes["value"]
    unnumbered = papers.issued_paper(heard.stand.ledger, paper).document.printed
    assert unnumbered.startswith("Tờ trình đề nghị khen thưởng các đơn vị")
    mistyped = {"number": "77", "date": "25/12/2024"}
    page = council.send(address, files={"signed": PDF}, _do="sign", _paper=paper, **mistyped)
    assert "Lưu số, ngày" in page.main.text
    council.send(address, _do="sign", _paper=paper, number="7", date="")
    check = council.send(address, _do="record", _paper=paper)
    assert DIFFERS not in check.main.text
    other = council.send(SHEET, _do="draft", **{**TYPED, "lines.0.level": MERIT})
    changed = council.send(at(other), _do="record", _paper=paper).main.text
    assert changed.count(DIFFERS) == changed.count(f"{DIFFERS} «Tờ trình số 7/TTr-HĐ ngày") == 1

    council.send(SHEET, _do="draft", **TYPED)
    confirm(council, council.send(address, _do="record", _paper=paper))
    event = heard.stand.journal.at(council.recorded)
    issued = papers.issued_paper(heard.stand.ledger, paper)
    assert (event.on, event.facts.document) == (date(2024, 12, 25), issued.document)
    assert issued.document.printed == "Tờ trình số 7/TTr-HĐ ngày 25/12/2024"


@pytest.mark.resting
def test_a_mistyped_number_is_told_as_the_signed_papers_and_its_symbol_may_follow(heard, at_desk):
    letterheads.save(heard.stand.ledger, "HD", OfficeSettings(symbol="HĐ"), STANDING)
    council = at_desk(COUNCIL.person)
    address = at(council.send(SHEET, _do="draft", **TYPED))
    paper = council.send(address, _do="issue").main.one("input", name="_paper").attributes["value"]
    sign = partial(council.send, address, files={"signed": PDF}, _do="sign", _paper=paper)
    assert "Số trên bản đã ký: chỉ ghi số" in sign(status=422, number="7/QĐ-HĐ").main.text
    sign(number="7/TTr-HĐ")
    assert papers.issued_paper(heard.stand.ledger, paper).document.printed == "Tờ trình số 7/TTr-HĐ"


def test_the_letterhead_leads_back_to_the_paper_that_lacked_it(heard, at_desk):
    council = at_desk(COUNCIL.person)
    page = council.send(SHEET, _do="draft", **TYPED)
    (link,) = [one for one in page.links if "/letterheads/" in one]
    assert at(council.send(link, symbol="HĐ", place="Mẫu")) == at(page)
    elsewhere = link.partition("?")[0] + "?paper=/roles"
    assert "/letterheads/" in at(council.send(elsewhere, symbol="HĐ"))


DECIDING = "/desk/PNV:STANDING_BODY/acts/award.decide-all"
PROPOSING = "/desk/PNV:STANDING_BODY/acts/award.propose-all"


def test_a_unit_that_was_voted_down_is_named_before_signing(heard, at_desk):
    council = at_desk(COUNCIL.person)
    sit(heard, "HD-23", 23)
    failed = {**BALLOT, "results": [{"unit": A, "in_favour": 1, "against": 3}]}
    record(heard, "award.record-ballot", COUNCIL, failed)
    page = council.send(SHEET, _do="draft", **TYPED)
    assert "không đủ số phiếu đồng ý" in page.main.one("section", class_="warnings").text


def test_awards_of_two_authorities_are_granted_and_passed_on_apart(heard, at_desk):
    def pressed(act: str, query: str, words: str) -> dict[str, str]:
        sheet = clerk.read(f"{act}?season=2024{query}")
        (button,) = [one for one in sheet.main.all("button") if words in one.text]
        return as_shown(clerk.send(act, **as_shown(sheet) | {"_do": button.attributes["value"]}))

    def units(typed: dict[str, str], part: str, value: str) -> list[str]:
        rows = [n.removesuffix(part) for n, v in typed.items() if n.endswith(part) and v == value]
        return [typed[f"{row}unit"] for row in rows]

    heard.agreed(B)
    lines = [{"unit": A, "level": FLAG}, {"unit": B, "level": MERIT}]
    record(heard, "award.propose-all", COUNCIL, {"lines": lines})
    clerk = at_desk(STANDING.person)
    assert clerk.read(f"{DECIDING}?season=2024").main.text.count("mọi dòng còn trống do") == 2
    granted = pressed(DECIDING, f"&on_behalf_of={DISTRICT.body}", "Chọn «tặng»")
    assert (units(granted, "outcome", "GRANTED"), granted["on_behalf_of"]) == ([B], DISTRICT.body)
    assert units(pressed(PROPOSING, "", "trình cấp trên"), "level", FLAG) == [A]


def test_a_proposal_is_signed_for_the_council_and_its_list_names_the_paper_in_full(heard):
    words = texts(draft(heard, "award.propose-all", COUNCIL, PROPOSED)[1])
    assert "TM. Hội đồng" in words
    assert any(one.startswith("(Kèm theo Tờ trình") and " ngày " in one for one in words)
    assert [one for one in words if one.startswith("Căn cứ")][-1].endswith(".")


def test_who_enters_an_act_for_another_office_gets_its_draft_but_does_not_issue_it(office, at_desk):
    office.agreed(A)
    disagree(office)
    typed = {"o.season": "2024", "o.dispute": "YK-01", "reason": "Chưa xong"}
    typed |= {"on_behalf_of": f"{HEAD.body}:HEAD", "_do": "draft"}
    page = at_desk(STANDING.person).send("/desk/PNV:STANDING_BODY/acts/dispute.escalate", **typed)
    assert [button.text for button in page.main.all("button")] == ["Tải dự thảo PDF"]


def test_the_command_draws_from_the_body_of_an_act(heard, thidua, tmp_path):
    words = ["paper", "award-decision", "2024", "HD", "--word", "--out", tmp_path / "qd.docx"]
    assert thidua(heard, *words)[0] != 0
    assert thidua(heard, *words, "--act", "-", given="{}")[0] == 2
    who = ["--act", "-", "--as", "q-05:UBQ:DISTRICT"]
    assert thidua(heard, *words, *who, given=json.dumps(GRANTED))[0] == 0
    assert "Phường PX01" in words_of((tmp_path / "qd.docx").read_bytes())
    assert (
        PaperRequest(PaperKind.AWARD_DECISION, "HD")
        not in papers.drawing(heard.stand.ledger, "2024").proceedings_requests()
    )
