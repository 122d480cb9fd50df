"""Papers say what the ledger says, by name, and look the same whenever they are made again."""

import re
from dataclasses import replace
from io import BytesIO
from itertools import pairwise

import docx
import pytest

from ledger.exports.documents.award_proposal import award_proposal
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.hearing_paper import hearing_paper
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings, Particulars
from ledger.exports.documents.parts import (
    BlankBallot,
    Cell,
    Heading,
    Paragraph,
    PrintedRow,
    PrintedTable,
)
from ledger.exports.documents.printing import render_pdf
from ledger.exports.documents.score_sheet import score_sheet, self_score
from ledger.exports.documents.word import render_docx
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import viet
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.award_views import AwardTold
from ledger.questions.disagreements.dispute import hearing_file
from ledger.questions.disagreements.hearing_sheet import hearing_sheet
from ledger.questions.inspecting.log_root import log_root
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.scoring.standings import standings
from tests.pages.stage import HOSTILE

PAPERS = [
    PaperRequest(PaperKind.SELF_SCORE, "PA"),
    PaperRequest(PaperKind.SCORE_SHEET, "PA"),
    PaperRequest(PaperKind.SUMMARY, "C1"),
    PaperRequest(PaperKind.REVIEW_NOTICE, "C1"),
    PaperRequest(PaperKind.MINUTES, "C1"),
    PaperRequest(PaperKind.DISAGREEMENT_REPORT, "BD1"),
    PaperRequest(PaperKind.HEARING_PAPER, "BD1"),
]


def rows(paper):
    """The rows of all tables, as lists of cells."""
    return [row for part in paper.parts if isinstance(part, PrintedTable) for row in part.rows]


def texts(value):
    """Every text of a paper."""
    if isinstance(value, str):
        return [value]
    if isinstance(value, tuple):
        return [text for one in value for text in texts(one)]
    fields = getattr(value, "__dict__", {})
    return [text for name, one in fields.items() if name != "kind" for text in texts(one)]


@pytest.mark.parametrize("wanted", PAPERS, ids=lambda wanted: wanted.kind.value)
def test_a_paper_is_printed_with_the_same_bytes_each_time(told, drawing, wanted):
    paper = drawing.paper(wanted)
    made = render_pdf(paper, drawing.recorded_at)
    assert made.startswith(b"%PDF-")
    again = DocumentBuilder(told.ledger, "2024", drawing._settings, as_of=drawing.position)
    assert render_pdf(again.paper(wanted), again.recorded_at) == made


@pytest.mark.parametrize("wanted", PAPERS, ids=lambda wanted: wanted.kind.value)
def test_a_paper_names_units_and_bodies_and_never_their_codes(drawing, wanted):
    words = " ".join(texts(drawing.paper(wanted)))
    assert not re.search(r"(?<![\w/.-])(PA|PB|PC|PD|C1|HD|meeting/|scorecard/)(?![\w/.-])", words)
    assert not re.search(r"[A-Z]{3,}_[A-Z]+", words)
    assert not re.search("[«»]", words)


def test_a_score_sheet_has_every_figure_and_marks_what_differs_from_the_column_before(
    told, drawing
):  # fmt: skip
    card = scorecard(told.ledger, "2024", "PA")
    shown = {row.cells[0].text: row.cells[3:] for row in rows(drawing.paper(PAPERS[1]))}
    for line in (line for line in card.lines if not line.heading):
        figures = [line.own, line.review, line.agreed, line.council]
        assert [cell.text for cell in shown[line.criterion]] == [viet(one) for one in figures]
        moved = [a is not None and a != b for a, b in pairwise(figures)]
        assert [cell.bold for cell in shown[line.criterion]][1:] == moved
    assert [cell.text for cell in shown["Tổng cộng"]][-1] == viet(card.totals.council)


@pytest.mark.parametrize("draw", [self_score, score_sheet])
def test_a_sheet_of_a_unit_is_headed_by_the_number_of_its_cluster(drawing, draw):
    scores = drawing.scores("C1")
    places = replace(scores.naming, cluster="Cụm thi đua số 1, các phường An Bình đến Bắc Sơn")
    letter = drawing.letterhead(PaperRequest(PaperKind.SCORE_SHEET, "PA"), Particulars())
    assert draw(scores.cards["PA"], places, letter).over == "Cụm thi đua số 1"


def test_a_hearing_paper_asks_for_no_vote_once_the_council_has_decided(told, drawing):
    sheet = hearing_sheet(told.ledger, "2024", "BD1")
    file = hearing_file(told.ledger, "2024", "BD1")
    letter = drawing.letterhead(PaperRequest(PaperKind.HEARING_PAPER, "BD1"), Particulars())
    places = drawing.scores("C1").naming
    waits = hearing_sheet(told.ledger, "2024", "BD1", as_of=sheet.decision.position - 1)
    decided, open_ = (hearing_paper(one, file, places, letter).parts for one in (sheet, waits))
    assert Heading("Hội đồng đã quyết định") in decided
    assert not [part for part in decided if isinstance(part, BlankBallot)]
    assert [part for part in open_ if isinstance(part, BlankBallot)]


@pytest.mark.parametrize("ballot", [True, None])
def test_a_proposal_speaks_of_ballots_only_if_there_was_one_for_each_unit(told, drawing, ballot):
    award = AwardTold(
        unit="PA", level="CITY_FLAG", status="PROPOSED", proposed_by=("COUNCIL",), ballot_met=ballot
    )
    register = award_register(told.ledger, "2024").model_copy(update={"awards": (award,)})
    season = PaperRequest(PaperKind.AWARD_PROPOSAL, drawing._season.council)
    letter = drawing.letterhead(season, Particulars())
    paper = award_proposal(register, drawing._council(), letter)
    assert ("bỏ phiếu" in " ".join(texts(paper.parts))) is bool(ballot)


def test_the_summary_has_every_unit_with_its_total_or_the_reason_why_there_is_none(
    told, drawing
):  # fmt: skip
    found = {row.cells[1].text: row.cells for row in rows(drawing.paper(PAPERS[2]))}
    for row in standings(told.ledger, "2024", "C1").rows:
        cells = next(cells for name, cells in found.items() if name.startswith(row.name))
        if row.own is None:
            assert cells[-1].text in {"chưa gửi điểm tự chấm", "không gửi điểm tự chấm"}
        else:
            assert viet(row.figure) in [cell.text for cell in cells]
            assert cells[-1].text == str(row.rank or "—")


def test_the_proof_line_names_the_last_event_and_the_root_of_the_log(told, drawing):
    root = log_root(told.ledger, drawing.position).hex()
    proof = drawing.paper(PAPERS[0]).proof
    assert f"sự kiện số {drawing.position}," in proof
    assert proof.replace(" ", "").endswith(root[:16])


def test_a_paper_of_the_past_shows_what_was_known_then(told, drawing):
    earlier = next(
        r.position for r in told.ledger.journal.all()
        if r.stream == "scorecard/2024/PA" and "adjusted" in r.topic
    ) - 1  # fmt: skip
    then = DocumentBuilder(told.ledger, "2024", drawing._settings, as_of=earlier)
    sheet = then.paper(PaperRequest(PaperKind.SCORE_SHEET, "PA"))
    card = scorecard(told.ledger, "2024", "PA", as_of=earlier)
    assert viet(card.totals.own) in texts(sheet)
    assert viet(scorecard(told.ledger, "2024", "PA").totals.council) not in texts(sheet)


@pytest.mark.parametrize(
    "typed", ["#panic()", "*đậm* _nghiêng_ $x$ `mã`", "- mục", "= đề mục", "\\ <nhãn> @ai", HOSTILE]
)
def test_typed_text_stays_text_in_both_formats(drawing, typed):
    paper = drawing.paper(PaperRequest(PaperKind.MINUTES, "C1"))
    paper = replace(paper, issuer=typed, parts=(Paragraph(typed), *paper.parts))
    assert render_pdf(paper, drawing.recorded_at).startswith(b"%PDF-")
    document = docx.Document(BytesIO(render_docx(paper)))
    assert typed in [paragraph.text for paragraph in document.paragraphs]
    assert typed.upper() in document.tables[0].cell(0, 0).text


def test_a_letter_that_the_font_lacks_stops_no_paper(drawing):
    table = PrintedTable((None,), (), (PrintedRow((Cell("✓ 👍 日本 ﷽"),)),))
    paper = drawing.paper(PAPERS[0])
    odd = replace(paper, title="Đạt ✓ 👍 日本", parts=(Paragraph("ស្រី \u0301 ﷽"), table))
    assert render_pdf(odd, drawing.recorded_at).startswith(b"%PDF-")


def test_an_office_heads_its_papers_as_it_typed_and_the_ledger_fills_the_rest(told):
    own = OfficeSettings(
        name="Cụm thi đua số 6", symbol="CTĐ", signs_as=("KT. Cụm trưởng", "Cụm phó")
    )
    drawn = DocumentBuilder(told.ledger, "2024", lambda _: own)
    typed = Particulars(number="07", date="2024-12-03")
    paper = drawn.paper(PaperRequest(PaperKind.REVIEW_NOTICE, "C1"), typed)
    assert (paper.issuer, paper.number) == ("Cụm thi đua số 6", "Số: 07/TB-CTĐ")
    assert paper.place.endswith("ngày 03 tháng 12 năm 2024")
    assert paper.over == drawn.scores("C1").unit_name(drawn.scores("C1").naming.head_unit)
    assert paper.parts[-1].sign.lines == ("KT. Cụm trưởng", "Cụm phó")


def test_what_is_not_there_has_no_paper(drawing):
    with pytest.raises(Unknown):
        drawing.paper(PaperRequest(PaperKind.SUMMARY, "C9"))
    with pytest.raises(Unknown):
        drawing.paper(PaperRequest(PaperKind.AWARD_PROPOSAL, "C1"))
    with pytest.raises((Unknown, Refused)):
        drawing.paper(PaperRequest(PaperKind.SCORE_SHEET, "PD"))
