"""The council hears, votes and decides: on what, at which session, and what that leaves open."""

from collections import Counter
from datetime import date
from decimal import Decimal
from functools import partial
from urllib.parse import urlencode

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.requests import request_of
from ledger.acts.custom_regulations import why_command_unavailable
from ledger.aggregates.dispute import HearingFileFrozen
from ledger.aggregates.guidance import Guidance
from ledger.audit.evidence.bundle import score_result
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.kernel.refusals import Refused
from ledger.questions.disagreements.dispute import dispute
from ledger.questions.disagreements.hearing import hearing_file_digest, reproduce_hearing
from ledger.questions.disagreements.hearing_sheet import hearing_sheet
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.working_year.dossier import JournalUpToCut
from ledger.questions.working_year.season_duties import season_duties
from ledger.questions.working_year.turns import turns
from ledger.rulebook.regulation import regulation
from tests.acts.conftest import (
    ADMIN,
    CITY,
    COUNCIL,
    DEPUTY,
    DISTRICT,
    HEAD,
    HEAD_UNIT,
    INSPECTORATE,
    OFFICE,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
    lines,
    member,
)
from tests.desk.test_recording import confirm
from tests.desk.test_taking_back import as_shown
from tests.exports.documents.test_papers import texts

B = UNITS[3]
YK = {"season": "2024", "dispute": "YK-01"}
SHEET = "/seasons/2024/disputes/YK-01/hearing"
AT_COUNCIL = "/desk/HD:COUNCIL/acts"
PLACE = {"o.season": "2024", "o.dispute": "YK-01"}
RAISED, TODAY = date(2024, 12, 22), date(2024, 12, 26)
CARRIED, FAILED = ({"members": 4, "votes_for": n} for n in (3, 2))


def disagree(office, unit: str = A, code: str = "YK-01", on: date | None = RAISED, **more) -> None:
    """Let a unit ask for 70 instead of 75 on I.3."""
    office.put(
        "dispute.raise", member(unit), on, season="2024", cluster="C1", code=code, kind="SCORE",
        unit=unit, criterion="I.3", claimed="70", reason="Số liệu đã đổi", **more,
    )  # fmt: skip


def report(office, code: str = "YK-01"):
    return office.put("dispute.escalate", HEAD, season="2024", dispute=code, reason="Chưa xong")


def sit(office, code: str, day: int) -> None:
    office.put(
        "meeting.hold", STANDING, date(2024, 12, day), season="2024", meeting=code, kind="COUNCIL",
        chair="UBQ", members=["UBQ", "PNV", "VP", "TTQ"], present=["UBQ", "PNV", "VP", "TTQ"],
    )  # fmt: skip


def decide(office, points: str | None = "73", **more):
    effects = [{"unit": A, "criterion": "I.3", "points": points, "seen": "75"}] if points else []
    given = {"effects": effects, "document": PAPER, "reasons": "Đã xem hồ sơ", **more}
    return office.put("dispute.decide", COUNCIL, **YK, **given)


@pytest.fixture
def heard(office):
    """A disagreement on an agreed card that waits for the council."""
    office.agreed(A)
    office.stand.ledger.today = lambda: TODAY
    disagree(office)
    report(office)
    return office


# What it waits for


def test_the_sheet_says_who_must_do_what_before_the_points_can_be_decided(office, at_desk):
    def waits() -> list[tuple[str, str]]:
        sheet = hearing_sheet(office.stand.ledger, "2024", "YK-01")
        return [(one.owed_by.code, one.says) for one in sheet.waits_for]

    office.submitted(A)
    disagree(office)
    assert waits() == [(HEAD_UNIT, "báo cáo Hội đồng")]
    report(office)
    assert waits() == []
    lead = at_desk(COUNCIL.person).read(SHEET).main.one("p", class_="lead").text
    assert "Chờ Hội đồng từ" in lead


def test_a_disagreement_on_an_agreed_card_waits_for_nothing(heard):
    assert hearing_sheet(heard.stand.ledger, "2024", "YK-01").waits_for == ()


# The motion


@pytest.mark.resting
def test_a_ballot_says_what_was_voted_on_wherever_it_is_shown(heard, at_desk):
    sit(heard, "HD-23", 23)
    council = at_desk(COUNCIL.person)
    assert council.read(SHEET).main.all("input", name="motion.points")
    votes = {"votes.0.member": "UBQ", "votes.1.member": "PNV", "votes.2.member": "VP"}
    votes |= {f"votes.{n}.opinion": "FOR" for n in range(3)}
    typed = {**PLACE, **votes, "motion.points": "73", "meeting": "HD-23"}
    check = council.send(f"{AT_COUNCIL}/dispute.record-ballot", **typed)
    confirm(council, check)
    for page in (check, council.read(SHEET), council.read("/desk/HD:COUNCIL/seasons/2024/session")):
        assert "«tính 73,00 điểm» được quá nửa số thành viên đồng ý" in page.main.text
    drawing = DocumentBuilder(heard.stand.ledger, "2024", lambda _: OfficeSettings())
    paper = drawing.paper(PaperRequest(PaperKind.HEARING_PAPER, "YK-01"))
    assert "“tính 73,00 điểm” được quá nửa" in " ".join(texts(paper))


def test_a_ballot_without_a_motion_is_stored_as_before_and_its_author_is_told(heard):
    receipt = heard.put("dispute.record-ballot", COUNCIL, **YK, ballot=CARRIED)
    stored = receipt.events[0].facts.model_dump(exclude_none=True)
    assert not {"motion", "figure"} & stored.keys()
    assert "chưa ghi phương án biểu quyết" in receipt.notices[0]
    assert decide(heard).notices == ()


@pytest.mark.parametrize(
    ("motion", "ballot", "points", "differs"),
    [
        ({"points": "73"}, CARRIED, "73", False),
        ({"points": "73"}, CARRIED, "70", True),
        ({"points": "73"}, CARRIED, None, True),
        ({"points": "75"}, CARRIED, None, False),
        ({"points": "73"}, FAILED, "73", True),
        ({"points": "73"}, FAILED, None, False),
        ({"outcome": "ACCEPTED"}, CARRIED, "70", False),
        ({"outcome": "STANDS"}, CARRIED, "70", True),
    ],
)
def test_a_decision_against_the_ballot_is_recorded_with_a_warning(
    heard, motion, ballot, points, differs
):
    heard.put("dispute.record-ballot", COUNCIL, **YK, ballot=ballot, motion=motion)
    told = [says for says in decide(heard, points).notices if "chưa ghi mức điểm" not in says]
    assert bool(told) is differs
    (only,) = dispute(heard.stand.ledger, "2024", "YK-01").rounds
    assert any("khác với kết quả biểu quyết" in flaw for flaw in only.flaws) is differs


def test_the_check_page_warns_of_a_decision_that_differs_from_what_was_carried(heard, at_desk):
    heard.put("dispute.record-ballot", COUNCIL, **YK, ballot=CARRIED, motion={"points": "73"})
    line = {"effects.0.unit": A, "effects.0.criterion": "I.3", "effects.0.points": "70"}
    typed = {**PLACE, **line, "reasons": "Đã xem", "document.printed": "QĐ 30"}
    check = at_desk(COUNCIL.person).send(f"{AT_COUNCIL}/dispute.decide", **typed)
    assert "khác với kết quả biểu quyết: phương án «tính 73,00 điểm»" in check.main.text


def test_the_figure_that_was_voted_on_is_offered_for_the_decision(heard, at_desk):
    heard.put("dispute.record-ballot", COUNCIL, **YK, ballot=CARRIED, motion={"points": "73"})
    offered = at_desk(COUNCIL.person).read(SHEET).main.all("input", name="effects.0.points")
    assert [one.attributes.get("value") for one in offered] == ["73"]


def test_a_motion_that_failed_is_not_offered_for_the_decision_and_the_council_votes_again(
    heard, at_desk
):
    sit(heard, "HD-23", 23)
    heard.put("dispute.record-ballot", COUNCIL, **YK, ballot=FAILED, motion={"points": "73"})
    page = at_desk(COUNCIL.person).read(SHEET).main
    assert page.one("input", name="effects.0.points").attributes["value"] == ""
    assert page.one("section", id="ballot").one("input", name="motion.points")
    assert "Chưa được quá nửa đồng ý" in page.one("section", class_="warnings").text


@pytest.mark.parametrize(("tried", "warned"), [("70", False), ("73", True), ("75", False)])
def test_the_council_is_warned_of_a_figure_that_neither_side_has(heard, at_desk, tried, warned):
    page = at_desk(COUNCIL.person).read(f"{SHEET}?points={tried}").main
    assert page.all(class_="side")[0].one("b").text == "70"
    assert page.one("input", id="points").attributes["value"] == tried
    assert ("Khác ý kiến cả hai bên" in page.one("section", class_="warnings").text) is warned


def test_the_outcome_that_was_carried_is_offered_for_the_decision(heard, at_desk):
    raised = {"season": "2024", "cluster": "C1", "code": "YK-02", "reason": "Chưa đúng"}
    heard.put("dispute.raise", member(A), kind="RANKING", **raised)
    report(heard, "YK-02")
    voted = {"season": "2024", "dispute": "YK-02", "motion": {"outcome": "STANDS"}}
    heard.put("dispute.record-ballot", COUNCIL, ballot=CARRIED, **voted)
    form = at_desk(COUNCIL.person).read(SHEET.replace("01", "02")).main.one(id="decide")
    chosen = form.find(lambda node: {"checked", "selected"} & node.attributes.keys())
    assert [node.attributes["value"] for node in chosen] == ["STANDS"]


@pytest.mark.parametrize(("ballot", "waits"), [(CARRIED, True), (FAILED, False)])
@pytest.mark.resting
def test_after_the_vote_the_decision_waits_in_the_list_of_work_with_its_draft(
    heard, at_desk, ballot, waits
):
    heard.put("dispute.record-ballot", COUNCIL, **YK, ballot=ballot, motion={"points": "73"})
    draft = "/seasons/2024/papers/dispute-decision/YK-01?format=docx"
    for who in (COUNCIL, STANDING):
        reader, board = at_desk(who.person), f"/desk/{who.body}:{who.role.value}/work"
        links = reader.read(board).links
        assert (f"{SHEET}#decide" in links, draft in links) == (waits, waits)
    if waits:
        assert reader.client.get(draft).status_code == 200
        decide(heard)
        assert draft not in reader.read(board).links


def test_a_receipt_leads_to_the_decision_and_then_to_the_next_matter(heard, at_desk):
    heard.agreed(B)
    disagree(heard, B, "YK-02")
    report(heard, "YK-02")
    council, typed = at_desk(COUNCIL.person), {"ballot.members": "4", "ballot.votes_for": "3"}
    check = council.send(f"{AT_COUNCIL}/dispute.record-ballot", **PLACE, **typed)
    assert "Không gắn với phiên họp" in check.main.one("section", class_="warnings").text
    following = SHEET.replace("01", "02")

    def onward(receipt) -> list[str]:
        return [a.attributes["href"] for a in receipt.main.all("a", class_="button")]

    assert onward(confirm(council, check)) == [f"{SHEET}#decide", following]
    typed = {"outcome": "STANDS", "reasons": "Đã xem", "document.printed": "QĐ 30"}
    check = council.send(f"{AT_COUNCIL}/dispute.decide", **PLACE, **typed)
    assert onward(confirm(council, check, _sure="1")) == [following]


def test_the_agenda_leads_to_the_ballot_on_an_award_which_says_how_many_votes_it_needs(
    office, at_desk
):
    office.verified(A)
    office.put(
        "meeting.hold", HEAD, date(2024, 12, 24), season="2024", meeting="TK", kind="YEAREND",
        cluster="C1", chair=HEAD_UNIT, present=list(UNITS),
    )  # fmt: skip
    nominated = {"level": "CITY_FLAG", "meeting": "TK", **office.of(A)}
    office.put("award.nominate", HEAD, date(2024, 12, 24), **nominated)
    sit(office, "HD-24", 24)
    council, session = at_desk(COUNCIL.person), "/desk/HD:COUNCIL/seasons/2024/session"
    assert council.read("/seasons/2024/disputes").main.one(id="ballots").one("a")
    ballot = council.read(council.read(session).main.one(id="ballots").one("a").attributes["href"])
    assert "Cần ít nhất 4 phiếu đồng ý trên 4 thành viên" in ballot.main.text
    assert ballot.main.one("input", name="results.0.in_favour").attributes["value"] == ""
    typed = {"o.season": "2024", "level": "CITY_FLAG", "members": "4", "present": "4"}
    typed |= {"results.0.unit": A, "document.printed": "Biên bản 1"}
    form = f"{AT_COUNCIL}/award.record-ballot"
    wrong = council.send(form, **typed, **{"results.0.in_favour": "bốn"})
    assert "#results.0.in_favour" in wrong.links
    confirm(council, council.send(form, **typed, **{"results.0.in_favour": "4"}))
    assert council.read(session).main.one("h1").text == "Không có việc nào chờ Hội đồng"


def test_a_warning_is_no_task_on_the_receipt(heard, at_desk):
    council, typed = at_desk(COUNCIL.person), {"ballot.members": "4", "ballot.votes_for": "3"}
    receipt = confirm(
        council, council.send(f"{AT_COUNCIL}/dispute.record-ballot", **PLACE, **typed)
    )
    assert "Lưu ý Chưa ghi phương án biểu quyết" in receipt.main.text


def test_a_motion_that_no_decision_could_adopt_is_refused(heard):
    for motion, path in (
        ({"points": "75.01"}, ("motion", "points")),
        ({}, ("motion",)),
        ({"points": "73", "outcome": "STANDS"}, ("motion",)),
    ):
        given = {**YK, "ballot": CARRIED, "motion": motion}
        refused = heard.refused(Refused, "dispute.record-ballot", COUNCIL, **given)
        assert [fault.path for fault in refused.errors] == [path]


# The session


def test_a_session_before_the_matter_arose_is_refused_and_not_offered(heard, at_desk):
    sit(heard, "HD-21", 21)
    sit(heard, "HD-22", 22)
    for act, given in (
        ("dispute.record-ballot", {"ballot": CARRIED}),
        ("dispute.decide", {"document": PAPER, "reasons": "Đã xem"}),
    ):
        refused = heard.refused(Refused, act, COUNCIL, **YK, **given, meeting="HD-21")
        assert refused.field == "meeting"
        assert "21/12/2024 diễn ra trước khi có ý kiến này (ngày 22/12/2024" in refused.says
    council = at_desk(COUNCIL.person)
    asked = council.read(SHEET).main.all("input", name="meeting")
    assert {one.attributes["value"] for one in asked} == {"HD-22", ""}
    assert not [one for one in asked if one.attributes["type"] == "hidden"]
    assert not [one for one in asked if "checked" in one.attributes]
    slip = council.read(f"{AT_COUNCIL}/dispute.decide?season=2024&dispute=YK-01")
    offered = slip.main.one("select", name="meeting").all("option")
    assert [one.attributes["value"] for one in offered] == ["", "HD-22"]
    decide(heard, meeting="HD-22")


def test_a_reopened_disagreement_is_not_heard_at_the_session_of_its_first_round(heard):
    sit(heard, "HD-22", 22)
    decide(heard, meeting="HD-22")
    heard.put("dispute.reopen", member(A), **YK, reason="Có tài liệu mới")
    report(heard)
    given = {**YK, "ballot": CARRIED, "meeting": "HD-22"}
    assert heard.refused(Refused, "dispute.record-ballot", COUNCIL, **given).field == "meeting"


def test_a_disagreement_entered_late_arose_at_the_meeting_that_it_names(office):
    office.agreed(A)
    sit(office, "HD-22", 22)
    office.stand.ledger.today = lambda: TODAY
    disagree(office, on=None, meeting=f"TB-{A}")
    report(office)
    office.put("dispute.record-ballot", COUNCIL, **YK, ballot=CARRIED, meeting="HD-22")


def test_a_ballot_on_an_award_at_a_session_before_the_nomination_is_recorded_with_a_warning(office):
    office.verified(A)
    office.put(
        "meeting.hold", HEAD, date(2024, 12, 24), season="2024", meeting="TK", kind="YEAREND",
        cluster="C1", chair=HEAD_UNIT, present=list(UNITS),
    )  # fmt: skip
    nominated = {"level": "CITY_FLAG", "meeting": "TK", **office.of(A)}
    office.put("award.nominate", HEAD, date(2024, 12, 24), **nominated)
    for day, warned in ((23, True), (24, False)):
        sit(office, f"HD-{day}", day)
        receipt = office.put(
            "award.record-ballot", COUNCIL, season="2024", level="CITY_FLAG", members=4, present=4,
            results=[{"unit": A, "in_favour": 4}], meeting=f"HD-{day}", document=PAPER,
        )  # fmt: skip
        assert any("trước ngày suy tôn" in says for says in receipt.notices) is warned


# Verification


def test_a_card_with_a_decided_line_waits_for_its_verification(heard):
    decide(heard)
    ledger = heard.stand.ledger
    assert (heard.score(A)["stage"], heard.score(A)["figure"]) == ("AGREED", Decimal("945.50"))
    waiting = [t.units for t in turns(ledger, "2024", STANDING) if t.act == "cluster.verify-scores"]
    assert waiting == [(A,)]
    verified = heard.put("cluster.verify-scores", STANDING, season="2024", cluster="C1")
    assert verified.events[0].facts.total == Decimal("945.50")
    assert heard.score(A)["stage"] == "VERIFIED"


def test_the_pages_of_verification_show_the_scores_that_are_verified(heard, at_desk):
    decide(heard)
    clerk = at_desk(STANDING.person)
    for form in ("cluster.verify-scores?cluster=C1", f"scorecard.verify?unit={A}"):
        page = clerk.read(f"/desk/PNV:STANDING_BODY/acts/{form}&season=2024")
        rows = [row.text for row in page.main.all("tr")]
        assert f"Phường {A} 945,50 Hội đồng đã quyết định 947,50 947,50 947,50" in rows
        assert "I.3 Tiêu chí I.3 73,00 Hội đồng đã quyết định 75,00 75,00 75,00" in rows


def test_files_that_call_a_card_with_a_decided_line_verified_still_agree_with_the_journal(heard):
    decide(heard)
    heard.put("dispute.reopen", member(A), **YK, reason="Có tài liệu mới")
    (frozen,) = (r.facts for r in report(heard).events if isinstance(r.facts, HearingFileFrozen))
    assert frozen.file.card.stage == "AGREED"
    again = partial(
        reproduce_hearing,
        "dispute/2024/YK-01",
        readings=partial(JournalUpToCut, heard.stand.journal),
    )
    for stage, sound in (("AGREED", True), ("VERIFIED", True), ("CLOSED", False)):
        card = frozen.file.card.model_copy(update={"stage": stage})
        file = frozen.file.model_copy(update={"card": card})
        assert (
            again(frozen.model_copy(update={"file": file})).sha256 == hearing_file_digest(file)
        ) is sound
    assert score_result(scorecard(heard.stand.ledger, "2024", A))["stage"] == "VERIFIED"


# The sheet


def test_the_other_side_is_the_head_whoever_entered_the_self_score(office, at_desk):
    sent = [{**line, "unit": A} for line in lines()]
    given = {"season": "2024", "cluster": "C1", "lines": sent, "document": PAPER}
    office.put("cluster.submit-scores", STANDING, **given)
    disagree(office)
    sides = hearing_sheet(office.stand.ledger, "2024", "YK-01").sides
    assert [(side.body, side.role) for side in sides] == [(A, "MEMBER"), (HEAD_UNIT, "HEAD")]
    office.submitted(HEAD_UNIT)
    disagree(office, HEAD_UNIT, "YK-02")
    page = at_desk(COUNCIL.person).read(SHEET.replace("01", "02"))
    assert page.main.one("h2", id="side-2").text.startswith("Cụm trưởng Cụm thi đua số 1")


def twice(page) -> list[str]:
    """The ids that a page has more than once."""
    ids = Counter(node.attributes["id"] for node in page.root.find(lambda n: "id" in n.attributes))
    return [one for one, times in ids.items() if times > 1]


def test_the_two_forms_of_the_sheet_share_no_id(heard, at_desk):
    sit(heard, "HD-23", 23)
    page = at_desk(COUNCIL.person).read(SHEET)
    assert len(page.main.all("input", name="document.printed")) == 2
    assert twice(page) == []


@pytest.mark.resting
def test_no_form_of_the_desk_has_an_id_twice(heard, at_desk):
    sit(heard, "HD-23", 23)
    heard.reviewing(B)
    place = f"season=2024&cluster=C1&unit={A}&dispute=YK-01&group=CHUNG&criterion=I.3"
    left, found = (
        {
            act: one
            for act, one in ACTIONS.items()
            if not why_command_unavailable(regulation(), act)
        },
        {},
    )
    for who in (
        HEAD,
        DEPUTY,
        member(A),
        COUNCIL,
        STANDING,
        CITY,
        PARTY,
        OFFICE,
        INSPECTORATE,
        ADMIN,
    ):
        browser, desk = at_desk(who.person), f"/desk/{who.body}:{who.role.value}"
        own = [act for act, one in left.items() if any(r.role is who.role for r in one.may)]
        for path in (desk, *(f"{desk}/acts/{left.pop(act).name}?{place}" for act in own)):
            found[path] = twice(browser.read(path))
    assert len(found) > 150
    assert {path: ids for path, ids in found.items() if ids} == {}


# What is still open


def test_what_is_missing_before_a_meeting_has_the_open_disagreements(heard, at_desk):
    before = date(2025, 12, 31)
    assert [row.dispute for row in season_duties(heard.stand.ledger, "2024", before).disputes] == [
        "YK-01"
    ]
    council, path = at_desk(COUNCIL.person), "/seasons/2024/duties?before=31/12/2025"
    assert SHEET in council.read(f"{path}&cluster=C1").links
    assert SHEET not in council.read(f"{path}&turn=HEAD").links
    decide(heard)
    heard.put("dispute.notify", HEAD, **YK, addressees=[A])
    assert SHEET not in council.read(path).links


@pytest.mark.parametrize(
    ("act", "typed"),
    [
        (
            "dispute.decide",
            {"effects.0.unit": A, "effects.0.criterion": "I.3", "effects.0.points": "71",
             "reasons": "Đã xem", "document.printed": "QĐ 30"},
        ),
        (
            "dispute.record-ballot",
            {"motion.points": "71", "meeting": "HD-01", "votes.0.member": "UBQ",
             "votes.0.opinion": "FOR"},
        ),
    ],
)  # fmt: skip
def test_a_form_of_the_sheet_is_mended_on_the_sheet(heard, at_desk, act, typed):
    sit(heard, "HD-01", 24)
    council = at_desk(COUNCIL.person)
    assert len(council.read(SHEET).main.all("input", name="on_page")) == 2
    check = council.send(f"{AT_COUNCIL}/{act}", **PLACE, **typed, on_page="1")
    back = next(a for a in check.main.all("a") if a.text == "Sửa lại phiếu").attributes["href"]
    sheet = council.read(back).main
    assert sheet.one("h1").text == council.read(SHEET).main.one("h1").text
    figure = next(name for name in typed if name.endswith(".points"))
    assert sheet.one("input", name=figure).attributes["value"] == "71"
    assert sheet.one("input", name="_form").attributes["value"] in back
    ticked = [i for i in sheet.all("input", name="votes.0.opinion") if "checked" in i.attributes]
    assert len(ticked) == ("votes.0.opinion" in typed)


# Endings


def on_paper(office, kind: PaperKind = PaperKind.HEARING_PAPER) -> str:
    drawing = DocumentBuilder(office.stand.ledger, "2024", lambda _: OfficeSettings())
    return " ".join(" ".join(texts(drawing.paper(PaperRequest(kind, "YK-01")))).split())


def test_what_stands_is_the_figure_of_the_card_at_the_decision(heard, at_desk):
    def set_line(seen, points):
        line = {"criterion": "I.3", "points": points, "seen": seen}
        heard.put(
            "scorecard.determine", COUNCIL, document=PAPER, reason="x", lines=[line], **heard.of(A)
        )

    set_line("75", "72")
    decide(heard, effects=[{"unit": A, "criterion": "I.2", "points": "120", "seen": "120"}])
    set_line("72", "71")
    disagree(heard, code="YK-02", on=None)
    ledger = heard.stand.ledger
    row = hearing_sheet(ledger, "2024", "YK-01").matter
    assert (row.outcome, row.figure, row.changed_to, row.decided) == ("STANDS", 75, 72, 72)
    assert hearing_sheet(ledger, "2024", "YK-02").like[0].decided == 72
    assert dispute(ledger, "2024", "YK-01").points == 72
    page = at_desk(COUNCIL.person).read(SHEET).main
    assert "được 72 điểm" in page.one("h1").text
    assert all(f"của Phường {A}: 120" in text for text in (page.text, on_paper(heard)))
    assert "đến khi giải quyết là 72,00" in on_paper(heard, PaperKind.DISPUTE_DECISION)


def test_page_and_paper_have_every_ending_and_the_award_that_the_unit_holds(office, at_desk):
    def is_shown(*said):
        both = at_desk(COUNCIL.person).read(SHEET).main.text, on_paper(office)
        return all(words in text for words in said for text in both)

    office.verified(A)
    office.rated(A)
    office.granted(A)
    disagree(office, on=None)
    office.put("dispute.settle", HEAD, outcome="Giữ như cũ", documents=[{"printed": "BB 7"}], **YK)
    assert is_shown("Giữ như cũ", "BB 7", "đã được tặng")
    office.put("dispute.reopen", member(A), reason="Thêm", **YK)
    office.put("dispute.withdraw", member(A), reason="Xin thôi", document={"printed": "CV 8"}, **YK)
    assert is_shown("Giữ như cũ", "BB 7", "Xin thôi", "CV 8")


@pytest.mark.parametrize(("ticked", "asked"), [("70", True), ("BACK", True), ("71,50", False)])
def test_a_figure_typed_beside_another_ticked_motion_is_asked_about(heard, at_desk, ticked, asked):
    sit(heard, "HD-23", 23)
    typed = {"motion.points": "71,5", "votes.0.member": "UBQ", "votes.0.opinion": "FOR"}
    typed |= {**PLACE, "ending": ticked, "meeting": "HD-23", "on_page": "1"}
    page = at_desk(COUNCIL.person).send(f"{AT_COUNCIL}/dispute.record-ballot", **typed).main
    assert ("mức khác là 71,5" if asked else "tính 71,50 điểm") in page.text
    kept = [one.attributes["value"] for one in page.all("input", name="motion.points")]
    assert kept == ["71,5"] * asked


@pytest.mark.parametrize(("kind", "asked"), [("pass_fail", True), ("", True), ("bonus", False)])
def test_a_figure_typed_for_another_kind_of_rule_is_asked_about(office, at_desk, kind, asked):
    row = {"code": "I", "name": "Một", "max": "1000", "rule.kind": kind, "rule.each": "2"}
    typed = {f"criteria.0.{name}": value for name, value in row.items()}
    typed |= {"o.season": "2024", "o.cluster": "C1", "o.group": "CHUNG"}
    page = at_desk(HEAD.person).send(f"/desk/{HEAD_UNIT}:HEAD/acts/criteria.issue", **typed)
    assert ("không dùng cho cách đã chọn" in page.main.text) is asked


# Ties


@pytest.fixture
def tied(office):
    """A disagreement on the ranking of two units that tie for one flag."""
    quotas = [
        {"cluster": "C1", "level": level, "number": n}
        for level, n in (("GOV_FLAG", 0), ("CITY_FLAG", 1))
    ]
    office.put("guidance.issue", DISTRICT, season="2024", document=PAPER, quotas=quotas)
    for unit in (A, B):
        office.verified(unit)
        office.rated(unit)
    raised = {"season": "2024", "cluster": "C1", "code": "YK-01", "reason": "Xin xếp trước"}
    office.put("dispute.raise", member(A), kind="RANKING", **raised)
    report(office)
    return office


def test_the_council_hears_the_rival_and_orders_the_tie_on_the_sheet(tied, at_desk):
    assert any(turn.dispute for turn in turns(tied.stand.ledger, "2024", member(B)))
    council = at_desk(COUNCIL.person)
    page = council.read(SHEET).main
    assert page.one("ul", class_="peers").text.count("thứ 1") == 2
    assert len(page.all("select", name="order")) == 2
    typed = {**PLACE, "order": [B, A], "reasons": "Đã xem", "document.printed": "QĐ 30"}
    confirm(council, council.send(f"{AT_COUNCIL}/dispute.decide", **typed), _sure="1")
    for text in (
        council.read(SHEET).main.text,
        on_paper(tied),
        on_paper(tied, PaperKind.DISPUTE_DECISION),
    ):
        assert f": Phường {B}, Phường {A}" in text


def test_no_page_offers_to_keep_an_open_tie_though_a_program_may(tied, at_desk):
    sit(tied, "HD-23", 23)
    council = at_desk(COUNCIL.person)
    slips = (f"{AT_COUNCIL}/dispute.{act}?{urlencode(YK)}" for act in ("record-ballot", "decide"))
    for path in (SHEET, *slips):
        page = council.read(path).main
        offered = {one.attributes.get("value") for one in (*page.all("input"), *page.all("option"))}
        assert offered & {"STANDS", "ACCEPTED"} == {"ACCEPTED"}, path
    assert decide(tied, None, outcome="STANDS").events[0].facts.outcome == "STANDS"


@pytest.mark.parametrize(
    ("do", "given", "asked"),
    [
        ("draft", {}, True),
        ("draft", {"outcome": "ACCEPTED"}, True),
        ("draft", {"order": [B, A]}, False),
        ("check", {}, True),
        ("check", {"outcome": "ACCEPTED"}, False),
    ],
)
def test_the_form_asks_for_the_order_of_an_open_tie_before_it_drafts(
    tied, at_desk, do, given, asked
):
    typed = {**PLACE, "reasons": "Đã xem", "document.printed": "QĐ 30", "on_page": "1", **given}
    page = at_desk(COUNCIL.person).send(f"{AT_COUNCIL}/dispute.decide", **typed, _do=do).main
    assert ("hãy chọn đơn vị xét trước" in page.text) is asked
    assert bool(page.all(class_="faults")) is asked


def test_an_order_is_corrected_and_voided_with_its_decision(tied):
    ledger = tied.stand.ledger
    for wrong in ([A], [A, A], [A, HEAD_UNIT]):
        with pytest.raises(Refused, match="hãy xếp đủ"):
            decide(tied, None, order=wrong)
    events = decide(tied, None, order=[B, A]).events
    asked = request_of(ledger, ACTIONS["dispute.decide"], events)
    assert (asked["order"], asked["outcome"]) == ((B, A), None)
    corrects = {"position": events[0].position, "reason": "gõ nhầm", "whole": True}
    decide(tied, None, order=[A, B], corrects=corrects)
    sheet = hearing_sheet(ledger, "2024", "YK-01")
    assert (sheet.orders, sheet.matter.outcome) == ({"CITY_FLAG": (A, B)}, "ACCEPTED")
    void = {"position": sheet.decision.position, "reason": "nhầm"}
    assert (
        "còn theo quyết định" in tied.refused(Refused, "event.declare-error", COUNCIL, **void).says
    )
    tied.put("event.declare-error", COUNCIL, along="DEPENDENT", **void)
    assert ledger.state(Guidance, "2024").ties == {}
    assert "không nêu thứ tự" in decide(tied, None).notices[0]


def test_a_link_for_a_party_opens_its_form_for_that_party(office, at_desk):
    disagree(office)
    clerk = at_desk(STANDING.person)
    links = clerk.read("/seasons/2024/disputes/YK-01/hearing").main.all("a")
    [link] = [a.attributes["href"] for a in links if "dispute.withdraw" in a.attributes["href"]]
    assert as_shown(clerk.read(link))["on_behalf_of"] == A


def test_a_members_letter_is_not_proposed_as_the_paper_of_the_next_step(office, at_desk):
    office.agreed(A)
    office.put(
        "dispute.raise", STANDING, season="2024", cluster="C1", code="YK-01", kind="RANKING",
        reason="Xếp hạng chưa đúng", on_behalf_of=HEAD.body, source={"printed": "Công văn số 11"},
    )  # fmt: skip
    form = f"/desk/{STANDING.body}:STANDING_BODY/acts/dispute.settle?season=2024&dispute=YK-01"
    shown = as_shown(at_desk(STANDING.person).read(form))
    assert shown["on_behalf_of"].startswith(HEAD.body)
    assert not shown.get("source.printed")
