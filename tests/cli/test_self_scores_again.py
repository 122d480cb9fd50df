"""A self-score file that differs from the last one: a typo to correct, or a new submission?"""

from contextlib import closing
from datetime import date
from types import SimpleNamespace

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.scorecard import Layer, Scorecard, SelfScoreSubmitted
from ledger.importing.documents.whole_file import WholeFile
from ledger.questions.scoring.standings import standings
from tests.cli.issued import AS, dropped, signed_in
from tests.cli.mended_papers import CLERK, CUC, DAO, LINES, OWN, REPRIMANDS, REVIEW, found
from tests.conftest import built, standing
from tests.opening import open_ledger

DAY = "--choose", "on=06/12/2024"


@pytest.fixture(scope="module")
def founded(postgres, template, tmp_path_factory):
    def build(stand):
        with closing(open_ledger(stand.owner)) as ledger:
            found(ledger, tmp_path_factory.mktemp("season"))

    return built(postgres, template, "self_scored", build)


@pytest.fixture
def stand(postgres, founded):
    with standing(postgres, founded) as stand:
        yield stand


def table(more):
    """Return the self-scores of two units, each with some more points on its first line."""
    rows = ["BẢNG TỔNG HỢP ĐIỂM TỰ CHẤM NĂM 2024,,", "Đơn vị,Mã tiêu chí,Điểm tự chấm"]
    for unit in DAO, CUC:
        points = OWN[unit][0] + more, *OWN[unit][1:]
        rows += (f"{unit},{code},{n}" for code, n in zip(LINES, points, strict=True))
    return "\n".join(rows).encode()


@pytest.fixture
def record(thidua, stand, tmp_path):
    def run(more, *words):
        (file := tmp_path / "tu-cham.csv").write_bytes(table(more))
        status, *said = thidua(SimpleNamespace(stand=stand), "record", file, *AS, *words)
        return status, "".join(said)

    return run


def sent(stand):
    """Return the totals of the self-scores that stand on the two cards."""
    cards = (stand.ledger.state(Scorecard, "2024", unit) for unit in ("DAO", "CUC"))
    return [[r.facts.total for r in c.past if type(r.facts) is SelfScoreSubmitted] for c in cards]


def test_the_command_asks_and_a_typo_is_corrected_for_good(stand, record):
    status, said = record(2)
    assert (status > 0, sent(stand)) == (True, [[930], [860]])
    assert "Lần trước ghi nhầm" in said
    assert "lần gửi mới" in said
    status, said = record(2, "--correct", "Gõ nhầm")
    assert (status, sent(stand)) == (0, [[932], [862]]), said
    head = stand.journal.head()
    assert [record(more)[0] for more in (2, 0)] == [0, 1]  # the same file, and the wrong one
    assert record(0, "--choose", "paper=keep")[0] == 0
    assert stand.journal.head() == head


def reviewed(stand):
    cards = (stand.ledger.state(Scorecard, "2024", unit) for unit in ("DAO", "CUC"))
    return [card.total_and_missing(Layer.COUNCIL)[0] for card in cards]


@pytest.mark.resting
def test_a_corrected_self_score_leaves_the_points_of_the_clusters_table(stand, record):
    for paper in REPRIMANDS, REVIEW:
        WholeFile(paper.name, paper.content(), paper.answers).record(stand.ledger, CLERK)
    before = reviewed(stand)
    status, said = record(2, "--correct", "Gõ nhầm")
    assert (status, sent(stand), reviewed(stand)) == (0, [[932], [862]], before), said
    mended = REVIEW.content().replace(b"405", b"404")
    answers = REVIEW.answers | {"correct": "Gõ nhầm"}
    WholeFile(REVIEW.name, mended, answers | {"anyway": "co"}).record(stand.ledger, CLERK)
    assert reviewed(stand) == [before[0], before[1] - 1]
    card = stand.ledger.state(Scorecard, "2024", "DAO")
    assert [r.facts.restates for r in card.past if "adjusted" in r.topic] == ["I.1"]


@pytest.mark.parametrize(("answer", "points"), [("khong", 930), ("co", 932)])
@pytest.mark.resting
def test_the_command_asks_whether_another_document_states_the_points(stand, record, answer, points):
    head = stand.ledger.state(Cluster, "C1").holder("HEAD", date(2024, 12, 9), "2024")
    for act in ("scorecard.open-review", "scorecard.complete-review"):
        paper = {"printed": "Báo cáo rà soát"}
        body = ACTIONS[act].body(on=date(2024, 12, 9), on_behalf_of=head, source=paper)
        put(stand.ledger, act, {"season": "2024", "unit": "DAO"}, body, by=CLERK)
    status, said = record(2, "--correct", "Gõ nhầm")
    assert status > 0
    assert "chon-doi-tong" in said
    status, said = record(2, "--correct", "Gõ nhầm", "--choose", f"chon-doi-tong={answer}")
    assert (status, reviewed(stand)[0]) == (0, points), said


def test_a_new_submission_stands_beside_the_first(stand, record):
    status, said = record(2, "--choose", "paper=new", "--choose", "reason=Số liệu mới", *DAY)
    assert (status, sent(stand)) == (0, [[930, 932], [860, 862]]), said


@pytest.mark.resting
def test_after_the_review_it_can_only_be_a_typo(stand, record):
    for paper in REPRIMANDS, REVIEW:
        WholeFile(paper.name, paper.content(), paper.answers).record(stand.ledger, CLERK)
    assert "lần gửi mới" not in record(2)[1]
    following = "--correct", "Gõ nhầm", "--choose", "chon-doi-tong=co"
    status, said = record(2, *following)
    assert (status > 0, "đổi từ 855,00 thành 857,00" in said) == (True, True), said
    status, said = record(2, *following, "--choose", "anyway=co")
    totals = {row.unit: row.figure for row in standings(stand.ledger, "2024", "C1").rows}
    assert (status, totals["DAO"], totals["CUC"]) == (0, 932, 857), said


@pytest.mark.resting
def test_the_page_asks_and_leads_through_each_correction(stand):
    clerk = dropped(signed_in(stand), "tu-cham.csv", table(2))
    assert "Khác với lần đã ghi" in clerk.page.main.text
    assert "lần gửi mới" in clerk.page.main.text
    for is_last in False, True:
        checked = clerk.press("Đưa vào phiếu", {"paper": "correct", "correct": "Gõ nhầm"})
        assert checked.startswith("Kiểm tra"), checked
        done = clerk.press("Ghi vào sổ", dict.fromkeys(clerk.named("_sure"), "1"))
        assert ("Ghi tiếp bảng" in done) != is_last
        if not is_last:
            clerk.click("Ghi tiếp bảng")
    assert sent(stand) == [[932], [862]]


@pytest.mark.resting
def test_the_page_records_a_new_submission_with_its_reason(stand):
    clerk = dropped(signed_in(stand), "tu-cham.csv", table(2))
    assert "Lý do thay đổi" in clerk.press("Đọc lại", {"paper": "new"})
    clerk.press("Đưa vào phiếu", {"reason": "Số liệu mới", "on": "06/12/2024"})
    clerk.press("Ghi vào sổ", dict.fromkeys(clerk.named("_sure"), "1"))
    assert sent(stand) == [[930, 932], [860, 862]]
