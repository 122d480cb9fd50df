"""For «record» and the uploads, history does not matter, and two runs at once record once."""

from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from datetime import date
from random import Random
from threading import Barrier

import pytest

from ledger.importing.documents.whole_file import WholeFile
from ledger.inspection.signals.query import signals
from ledger.kernel.refusals import Invalid, Refused
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import findings_of_season
from tests.cli import mended_papers as sample
from tests.cli.issued import dropped, signed_in
from tests.cli.mended_papers import CLERK, OWN, PAPERS, found, results
from tests.conftest import built, standing
from tests.opening import open_ledger
from tests.seeds import rotating
from tests.tables.papers_in_prose import paper as in_prose

NAMES = [*OWN]
LEVELS = [f"{n} nhiệm vụ" for n in ("Hoàn thành xuất sắc", "Hoàn thành tốt", "Không hoàn thành")]
KINDS = "Phê bình", "Nhắc nhở"
HISTORIES = "parts", "corrected", "back-again", "twice-corrected"
REASON = {"correct": "Gõ nhầm khi lập bảng"}


@pytest.fixture(scope="module")
def founded(postgres, template, tmp_path_factory):
    def build(stand):
        with closing(open_ledger(stand.owner)) as ledger:
            found(ledger, tmp_path_factory.mktemp("season"))

    return built(postgres, template, "mended", build)


class Letter(sample.KeptPaper):
    """A reprimand in prose; `folder` is its sentence."""

    def content(self, _end=None):
        return in_prose(
            "412/UBND-VP\nV/v chấn chỉnh báo cáo", self.folder, day="18 tháng 9 năm 2024"
        )


def letter(draw):
    blamed = " và ".join(draw.sample(NAMES, draw.randint(1, 2)))
    answers = {"kind": sample.REPRIMANDS.act}
    return Letter(f"{draw.choice(KINDS)} {blamed} do chậm báo cáo.", "412.docx", answers)


def reprimand_list(draw):
    rows = [
        row
        | {"units": "; ".join(draw.sample(NAMES, draw.randint(1, 2))), "kind": draw.choice(KINDS)}
        for row in sample.REPRIMANDS.rows
    ]
    return sample.REPRIMANDS._replace(rows=rows)


def review(draw):
    rows = []
    for row in sample.REVIEW.rows:
        own = OWN[row["unit"]][[*sample.LINES].index(row["number"])]
        cut = draw.choice((0, 0, 0, 5, 40)) if row["number"] != "II" else 0
        rows.append(row | {"points": own - cut, "note": "Thiếu hồ sơ" if cut else ""})
    head = [
        sample.DAO,
        "KẾT QUẢ RÀ SOÁT NĂM 2024",
        "(Kèm theo Thông báo số 09/TB-CTĐ ngày 13/12/2024)",
    ]
    return sample.REVIEW._replace(rows=rows, head=head)


def minutes(draw):
    return review(draw)._replace(head=sample.REVIEW.head)


def ratings(draw):
    rated = (name.replace("UBND", "Đảng bộ") for name in draw.sample(NAMES, draw.randint(3, 4)))
    return sample.RATINGS._replace(
        rows=[{"organisation": n, "level": draw.choice(LEVELS)} for n in rated]
    )


def decision(draw):
    names = draw.sample(NAMES, draw.randint(2, 3))
    return sample.DECISION._replace(rows=[sample.DECISION.rows[0] | {"name": n} for n in names])


def parts_of(paper):
    """Return two files that have a paper's rows between them; a unit's rows stay together."""
    if isinstance(paper, Letter):
        return [paper]
    half = 6 if paper.act == sample.REVIEW.act else 1
    return [paper._replace(rows=rows) for rows in (paper.rows[:half], paper.rows[half:])]


def record(ledger, paper, meant=()):
    """Record a file, and answer as somebody who means it; `meant` are the answers on its plan."""
    answers = {"anyway": "co", **paper.answers} | (REASON if "correct" in meant else {})
    while True:
        file = WholeFile(paper.name, paper.content(), answers)
        with suppress(Invalid):
            return file.record(ledger, CLERK)
        asked = {
            question.name: answer
            for question in file.unanswered
            for answer in ("co", *meant)
            if answer in question.choices and question.name not in answers
        }
        if "reason" not in answers and "reason" in (question.name for question in file.unanswered):
            asked["reason"] = "Theo biên bản"
        assert asked, f"{paper.name}: {file.unanswered} {file.remarks} {file.differences}"
        answers |= asked


def outcome(ledger):
    blamed = {(p.unit, p.document.number, p.kind) for p in reprimands(ledger, "2024").papers}
    return results(ledger) | {"reprimands": blamed}


@pytest.mark.parametrize("seed", [0, 1, *rotating(range(2, 42))])
def test_any_history_of_files_gives_the_results_of_their_last_versions(postgres, founded, seed):
    draw = Random(seed)  # noqa: S311 — seeded draws are no secrets
    kinds = reprimand_list, letter, draw.choice((review, minutes)), ratings, decision
    last = [kind(draw) for kind in kinds]
    with standing(postgres, founded) as stand:
        for paper in last:
            record(stand.ledger, paper)
        at_once = outcome(stand.ledger)
    with standing(postgres, founded) as stand:
        corrections = []
        for n, (kind, paper) in enumerate(zip(kinds, last, strict=True)):
            history = HISTORIES[(seed + n) % len(HISTORIES)]
            if history == "parts":
                for part in parts_of(paper):
                    record(stand.ledger, part, ("part",))
                continue
            first, *later = {
                "corrected": (kind(draw), paper),
                "back-again": (paper, kind(draw), paper),
                "twice-corrected": (kind(draw), kind(draw), paper),
            }[history]
            record(stand.ledger, first)
            corrections += later
        for paper in corrections:
            record(stand.ledger, paper, ("correct", "again"))
        assert outcome(stand.ledger) == at_once


def account(ledger):
    """Return each day's totals, the findings and the signals that are not about the typing."""
    days = (date(2024, 12, day) for day in (9, 10, 12, 13, 19))
    return (
        outcome(ledger),
        [
            {r.unit: r.figure for r in standings(ledger, "2024", "C1", valid_on=d).rows}
            for d in days
        ],
        Counter((f.finding, f.unit) for f in findings_of_season(ledger, "2024").findings),
        Counter(
            (signal.signal, signal.units, signal.points)
            for signal in signals(ledger, "2024").signals
            if signal.signal not in {"BACKDATED", "OVERRIDE"}
        ),
    )


@pytest.mark.parametrize("seed", [0, *rotating(range(1, 8))])
def test_the_order_of_files_and_of_their_rows_changes_nothing(postgres, founded, seed):
    draw = Random(seed)  # noqa: S311 — seeded draws are no secrets
    early = sample.reworded(review(draw), "số 09", "số 07", "13/12", "10/12")
    papers, accounts = (
        [reprimand_list(draw), early, minutes(draw), ratings(draw), decision(draw)],
        [],
    )
    shuffled = [paper._replace(rows=draw.sample(paper.rows, len(paper.rows))) for paper in papers]
    for files in (papers, draw.sample(shuffled, len(shuffled)) if seed else shuffled[::-1]):
        with standing(postgres, founded) as stand:
            for paper in files:
                record(stand.ledger, paper, ("new",))
            accounts.append(account(stand.ledger))
    assert accounts[0] == accounts[1]


@pytest.mark.parametrize("paper", [sample.RATINGS, sample.DECISION], ids=lambda paper: paper.name)
def test_a_row_that_a_second_version_added_goes_with_the_third(postgres, founded, paper):
    grown = paper._replace(rows=[*paper.rows, paper.rows[-1] | paper.extra])
    with standing(postgres, founded) as stand:
        record(stand.ledger, paper)
        first = outcome(stand.ledger)
        record(stand.ledger, grown, ("correct",))
        with pytest.raises(Invalid):  # the row may also be an annex
            WholeFile(paper.name, paper.content(), REASON).record(stand.ledger, CLERK)
        record(stand.ledger, paper, ("correct",))
        assert outcome(stand.ledger) == first


@pytest.mark.parametrize("ends", [("\n", "\n"), ("\n", "\r\n")], ids=["same-file", "saved-anew"])
@pytest.mark.resting
def test_two_runs_at_once_record_a_file_once(postgres, founded, ends):
    with standing(postgres, founded) as stand:
        for paper in PAPERS:
            record(stand.ledger, paper)
        once = stand.journal.head()[0], outcome(stand.ledger)
    with standing(postgres, founded) as stand, ThreadPoolExecutor(2) as pool:
        start = Barrier(2)

        def run(paper, end):
            file = WholeFile(paper.name, paper.content(end), {"anyway": "co"})
            start.wait()
            file.record(stand.ledger, CLERK)

        for paper in PAPERS:
            list(pool.map(run, [paper] * 2, ends))
        assert (stand.journal.head()[0], outcome(stand.ledger)) == once


@pytest.mark.resting
def test_a_review_that_deducts_a_reprimand_which_an_earlier_cut_names_asks(postgres, founded):
    earlier = sample.with_cell(sample.REVIEW, 10, note="Theo văn bản số 45")._replace(
        head=[
            sample.DAO,
            "KẾT QUẢ RÀ SOÁT NĂM 2024",
            "(Kèm theo Thông báo số 08/TB-CTĐ ngày 12/12/2024)",
        ]
    )
    later = sample.with_cell(sample.REVIEW, 10, points=400)
    with standing(postgres, founded) as stand:
        record(stand.ledger, earlier)
        record(stand.ledger, sample.REPRIMANDS)
        file = WholeFile(later.name, later.content(), {"anyway": "co"})
        with pytest.raises(Refused, match="45/UBND-VP"):
            file.record(stand.ledger, CLERK)
        assert [question.name for question in file.unanswered] == ["other_matter"]
        clerk = dropped(signed_in(stand), later.name, later.content())
        assert clerk.press("Đưa vào phiếu", {"other_matter": "1"}).startswith("Kiểm tra")
        record(stand.ledger, later._replace(answers={"other_matter": "1"}))
        assert ("CUC", 850) in [rank[:2] for rank in results(stand.ledger)["ranks"]]
