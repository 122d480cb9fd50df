"""A file that is mended and sent again leaves the ledger as if the right one had come first."""

import re
from collections import Counter
from contextlib import closing, nullcontext, suppress
from datetime import date
from itertools import product
from types import SimpleNamespace
from zlib import crc32

import pytest

from bench.calls import counting
from ledger.desk.drafts import shared
from ledger.importing.documents import FILE_KINDS, proposals
from ledger.importing.documents.scores import self_scores, verifications
from ledger.importing.documents.whole_file import WholeFile
from ledger.kernel import patterns
from ledger.kernel.refusals import Invalid, NotAllowed, Refused
from ledger.tables import cells
from tests.cli.issued import AS, dropped, signed_in
from tests.cli.mended_papers import (
    CLERK,
    CUC,
    DAO,
    DECISION,
    MAI,
    MARKED_RATINGS,
    PAPERS,
    RATINGS,
    REPRIMANDS,
    REVIEW,
    SEN,
    KeptPaper,
    entries,
    found,
    mistakes,
    of_clusters,
    results,
    reworded,
    with_cell,
)
from tests.cli.spellings import DAYS, SPELLINGS, spelt, written
from tests.conftest import built, standing
from tests.opening import open_ledger

REASON = "Gõ nhầm khi lập bảng"
REFUSED = "khen-award", "ra-soat-head-source.issuer"
"""The district grants no other award, and a deputy agrees no scores."""
CORRECTING = {"paper": "correct", "correct": REASON}


@pytest.fixture(scope="module")
def founded(postgres, template, tmp_path_factory):
    def build(stand):
        with closing(open_ledger(stand.owner)) as ledger:
            found(ledger, tmp_path_factory.mktemp("season"))

    return built(postgres, template, "mended", build)


@pytest.fixture
def stand(postgres, founded):
    with standing(postgres, founded) as stand:
        yield stand


def enter(ledger, *papers):
    for paper in papers:
        file = WholeFile(paper.name, paper.content(), {"anyway": "co"} | paper.answers)
        with suppress(Invalid):
            file.record(ledger, CLERK)
            continue
        pytest.fail(f"{paper.name}: {file.remarks}, {[q.label for q in file.unanswered]}")


@pytest.fixture(scope="module")
def right_first(postgres, founded):
    with standing(postgres, founded) as stand:
        enter(stand.ledger, *PAPERS)
        return results(stand.ledger), entries(stand.ledger)


@pytest.fixture
def run(thidua, stand, tmp_path):
    def record(paper, *words, status=0):
        (file := tmp_path / paper.name).write_bytes(paper.content("\r\n"))
        ended, *said = thidua(SimpleNamespace(stand=stand), "record", file, *AS, *words)
        assert status in {ended, None}, "".join(said)
        return "".join(said)

    return record


@pytest.fixture
def drop(stand):
    """Return what drops a paper on the clerk's page and opens it."""
    browser = signed_in(stand)
    return lambda paper: dropped(browser, paper.name, paper.content("\r\n"))


def by_command(request, stand, paper):
    answers = [word for pair in paper.answers.items() for word in ("--choose", "=".join(pair))]
    record, head = request.getfixturevalue("run"), stand.journal.head()

    def run(paper, *words, **more):
        return record(paper, *answers, *words, **more)

    shown = run(paper, "--dry-run", status=None)
    assert stand.journal.head() == head
    before = entries(stand.ledger)
    run(paper, status=None)
    assert entries(stand.ledger) >= before  # nothing is changed unasked
    run(paper, "--correct", REASON)
    head = stand.journal.head()
    assert "Khác với sổ" not in run(paper, "--correct", REASON)
    assert stand.journal.head() == head
    return shown


def by_page(request, _stand, paper):
    clerk = request.getfixturevalue("drop")(paper)
    shown = clerk.page.main.text
    while "Đưa vào phiếu" in clerk.page.main.text:
        answers = CORRECTING if "paper" in clerk.named("") else {}
        assert clerk.press("Đưa vào phiếu", answers).startswith("Kiểm tra"), clerk.page.main.text
        done = clerk.press("Ghi vào sổ", dict.fromkeys(clerk.named("_sure"), "1"))
        assert done.startswith("Đã ghi vào sổ"), done
        if "Ghi tiếp bảng" in done:
            clerk.click("Ghi tiếp bảng")
    return shown


@pytest.mark.rotates(parts=37)
@pytest.mark.parametrize("way", [by_command, by_page])
@pytest.mark.parametrize("when", ["before-awards", "after-awards"])
@pytest.mark.parametrize(("right", "wrong"), [pytest.param(*m, id=name) for name, *m in mistakes()])
def test_a_mended_file_leaves_what_the_right_one_would(
    request, stand, right_first, right, wrong, when, way
):
    sent = [wrong if paper is right else paper for paper in PAPERS]
    late = [DECISION] if when == "before-awards" and right is not DECISION else []
    turn = crc32(request.node.callspec.id.encode())
    for paper in sent[: len(sent) - len(late)]:
        is_refused = paper is wrong and request.node.callspec.id.startswith(REFUSED)
        with pytest.raises((NotAllowed, Refused)) if is_refused else nullcontext():
            enter(stand.ledger, spelt(paper, turn))
    before = entries(stand.ledger)
    shown = way(request, stand, spelt(right, turn // SPELLINGS, may_ask=way is by_command))
    after = entries(stand.ledger)
    if before - after:
        assert "Khác với" in shown
    enter(stand.ledger, *late)
    if right is REPRIMANDS and len(wrong.rows) > len(right.rows):
        kept = spelt(wrong, turn).rows[-1]["printed"]
        assert f"ệp không nêu, sổ vẫn giữ như đã ghi: Văn bản {kept}" in shown
        assert after == before
        return
    assert results(stand.ledger) == right_first[0]
    assert entries(stand.ledger) == right_first[1]


@pytest.mark.resting
def test_a_file_in_any_other_spelling_is_the_same_file(stand):
    enter(stand.ledger, *PAPERS)
    for turn, paper in product(range(SPELLINGS), PAPERS):
        again = spelt(paper, turn)
        file = WholeFile(again.name, again.content("\r\n"), again.answers)
        assert file.record(stand.ledger, CLERK) is None, (turn, paper.name)
        assert not file.differences


def test_every_form_of_a_day_that_a_cell_may_have_is_among_the_spellings():
    days = [written(form, date(2024, 5, 21)) for form, _ in DAYS]
    forms = [one for one in vars(cells).values() if isinstance(one, patterns.Pattern)]
    dated = [form for form in forms if "{1,2}" in form.pattern and form is not cells._POINTS_OUT_OF]
    dated = [form for form in dated if form is not cells._SCIENTIFIC]
    assert {cells.NUMERIC_DAY, cells._NO_YEAR} <= {*dated}
    assert [form for form in dated if not any(map(form.fullmatch, days))] == []
    assert any(cells.day_in_text(day) for day in days if not cells.NUMERIC_DAY.search(day))


def test_every_column_of_a_reader_with_a_plan_has_its_mistake():
    tried = {
        (FILE_KINDS[p.act].content_label, name)
        for p in (*PAPERS, MARKED_RATINGS)
        for name in p.rows[0]
    }
    # Of a self-score only the figures are compared: see test_self_scores_again.py.
    # Nor more of a verification, and of a proposal only its awards: see test_corrected_papers.py.
    own = self_scores.UNIT_ACT, self_scores.CLUSTER_ACT, verifications.ACT, proposals.ACT
    planned = (kind for kind in FILE_KINDS.values() if kind.is_planned and kind.act not in own)
    assert {(kind.content_label, c.name) for kind in planned for c in kind.columns} <= tried


def test_every_field_that_a_heading_fills_has_its_mistake(stand):
    follows = {"on_behalf_of", "document.issuer", "status"}  # from the letterhead, and the title
    for paper in PAPERS:
        file = WholeFile(paper.name, paper.content())
        file.record(stand.ledger, CLERK)
        filled = {
            n for n in file.heading_fields if n.partition(".")[0] in file.action.body.model_fields
        }
        assert filled - follows <= paper.wrong_head.keys(), paper.name


def granted(stand):
    return {unit for unit, _ in results(stand.ledger)["awards"]}


@pytest.mark.resting
def test_an_abandoned_file_leaves_nothing_in_the_next_ones_draft(stand, drop):
    enter(stand.ledger, *PAPERS[:3])
    assert "Mẫu Mai" in drop(KeptPaper("W01", "nham.csv")).press("Đưa vào phiếu")
    clerk = drop(KeptPaper("W01", "dung.csv"))
    clerk.press("Đưa vào phiếu")
    clerk.press("Ghi vào sổ", {"_sure": "1"})
    assert granted(stand) == {"SEN", "DAO"}


@pytest.mark.resting
def test_an_abandoned_list_of_ratings_leaves_neither_rows_nor_heading(stand, drop, right_first):
    enter(stand.ledger, REPRIMANDS, REVIEW)
    other = reworded(RATINGS, "số 88", "số 7", "30/11", "01/11")._replace(name="nham.csv")
    drop(other._replace(rows=[other.rows[0] | RATINGS.extra])).press("Đưa vào phiếu")
    clerk = drop(RATINGS)
    clerk.press("Đưa vào phiếu")
    clerk.press("Ghi vào sổ")
    enter(stand.ledger, DECISION)
    assert entries(stand.ledger) == right_first[1]


@pytest.mark.resting
def test_a_mended_review_shows_no_raise_and_a_mended_decision_no_third_award(stand, run):
    run(KeptPaper("W03", "ra-soat-nham.csv"))
    run(KeptPaper("W03", "khen-nham.csv"))
    review, decision = (KeptPaper("W03", f"{name}-dung.csv") for name in ("ra-soat", "khen"))
    assert "sổ ghi 423,50, tệp ghi 432,50" in run(review, status=1)
    assert "Mẫu Mai, Giấy khen: sổ có, tệp không có" in run(decision, status=1)
    assert "943,50 thành 952,50" in run(review, "--correct", REASON)
    run(decision, "--correct", REASON)
    cuts = [said[2:4] for said in entries(stand.ledger) if said[1] == "I.2"]
    assert (cuts, granted(stand)) == ([(440.5, 432.5)], {"SEN", "DAO"})


@pytest.mark.parametrize(
    ("name", "says"),
    [
        ("khac-loai.csv", "loại: sổ ghi Phê bình, tệp ghi Nhắc nhở"),
        ("khac-ngay.csv", "ngày: sổ ghi 21/05/2024, tệp ghi 12/05/2024"),
        ("quyet-dinh-khac.csv", "số: sổ ghi 120/QĐ-UBND, tệp ghi 210/QĐ-UBND"),
    ],
)
def test_a_file_that_differs_is_not_said_to_be_known(stand, run, name, says):
    enter(stand.ledger, KeptPaper("W04", "phe-binh.csv"), KeptPaper("W04", "khen.csv"))
    assert says.casefold() in run(KeptPaper("W04", name), status=1).casefold()
    run(KeptPaper("W04", name), "--correct", REASON)
    assert "Khác với sổ" not in run(KeptPaper("W04", name))


def test_the_file_from_before_a_correction_does_not_undo_it_unless_that_is_asked(stand, run):
    wrong = with_cell(DECISION, 1, name=MAI)
    enter(stand.ledger, wrong)
    run(DECISION, "--correct", REASON)
    assert "paper=…" in run(wrong, status=1)
    assert "như trước lần sửa sai" in run(wrong, "--choose", "paper=keep")
    run(wrong, "--correct", REASON, status=1)
    assert granted(stand) == {"SEN", "DAO"}
    run(wrong, "--correct", REASON, "--choose", "paper=again")
    assert granted(stand) == {"SEN", "MAI"}


def test_an_annex_takes_nothing_away_and_names_the_other_rows(stand, run):
    first, annex = (DECISION._replace(rows=[row]) for row in DECISION.rows)
    enter(stand.ledger, first)
    assert "sổ vẫn giữ như đã ghi: UBND phường Mẫu Sen" in run(annex, "--correct", REASON)
    assert granted(stand) == {"SEN", "DAO"}


def test_a_file_that_is_part_of_its_paper_drops_no_row(stand, run):
    enter(stand.ledger, DECISION)
    run(with_cell(DECISION, 1, name=MAI), "--choose", "paper=part")
    assert granted(stand) == {"SEN", "DAO", "MAI"}


def test_a_later_paper_revises_a_rating_in_whichever_order_the_files_are_named(
    stand, thidua, tmp_path
):
    later = reworded(RATINGS, "số 88", "số 91", "16/12", "18/12")._replace(name="a.csv")
    later = with_cell(later, 0, level="Hoàn thành nhiệm vụ")
    for paper in (later, RATINGS):
        (tmp_path / paper.name).write_bytes(paper.content())
    words = "record", tmp_path / later.name, tmp_path / RATINGS.name, *AS
    for _ in range(2):
        status, *said = thidua(SimpleNamespace(stand=stand), *words)
        assert status == 0, said
    rated = [r for past in stand.journal.below("party-rating/").values() for r in past]
    assert [r.facts.document.number for r in rated if "revised" in r.topic] == ["91"]
    assert results(stand.ledger)["verdicts"]["MAI"][0] == "COMPLETED"


def test_a_later_review_with_another_number_is_a_further_step(stand, run):
    first, later = (KeptPaper("W03", f"ra-soat-{name}.csv") for name in ("nham", "dung"))
    run(first)
    run(later, "--choose", "source.printed=Báo cáo số 08/BC-CTĐ ngày 12/12/2024")
    cuts = {said[2:4] for said in entries(stand.ledger) if said[1] == "I.2"}
    assert cuts == {(440.5, 423.5), (423.5, 432.5)}


def test_a_page_records_no_difference_without_an_answer_and_its_reason(stand, drop):
    enter(stand.ledger, DECISION)
    clerk = drop(with_cell(DECISION, 1, name=MAI))
    for answers in ({}, {"paper": "correct"}):
        with pytest.raises(AssertionError, match="Hãy trả lời"):
            clerk.press("Đưa vào phiếu", answers)
    assert granted(stand) == {"SEN", "DAO"}


@pytest.mark.resting
def test_ten_times_the_units_take_at_most_twelve_times_the_calls(postgres, template, tmp_path):
    def calls(clusters):
        """Return those of the first sending, of files saved anew, and of mended ones."""
        with standing(postgres, template) as stand:
            with closing(open_ledger(stand.owner)) as owner:
                found(owner, tmp_path, clusters)
            wrong = [
                with_cell(REPRIMANDS, 1, kind="Phê bình"), with_cell(REVIEW, 7, points=423.5),
                with_cell(RATINGS, 0, level="Hoàn thành nhiệm vụ"), with_cell(DECISION, 1, name=MAI),
            ]  # fmt: skip
            for papers, end, reason in (
                (wrong, "\n", ""),
                (wrong, "\r\n", ""),
                (PAPERS, "\n", REASON),
            ):
                with counting(counts := Counter()):
                    for paper in papers:
                        for content in of_clusters(paper, end, clusters):
                            WholeFile(paper.name, content, {"correct": reason}).record(
                                stand.ledger, CLERK
                            )
                yield counts["calls"]

    _, few, many = ([*calls(clusters)] for clusters in (1, 1, 10))  # the first loads the modules
    assert [n / of for n, of in zip(many, few, strict=True) if n > 12 * of] == []


def only(paper, *units):
    return paper._replace(rows=[row for row in paper.rows if row["unit"] in units])


def totals(stand):
    return {unit: total for unit, total, *_ in results(stand.ledger)["ranks"]}


def levels(stand):
    return {unit: level for unit, (level, _) in results(stand.ledger)["verdicts"].items()}


@pytest.mark.parametrize("right", [REVIEW, RATINGS, DECISION], ids=lambda paper: paper.name)
@pytest.mark.resting
def test_a_mended_number_reaches_every_entry_of_its_paper(stand, run, right_first, right):
    wrong = reworded(right, "số 09", "số 90", "số 88", "số 68", "120", "210")
    first = only(wrong, DAO, MAI, CUC) if right is REVIEW else wrong._replace(rows=wrong.rows[:1])
    for paper in PAPERS:
        enter(stand.ledger, *((first, wrong) if paper is right else (paper,)))
    run(right, "--correct", REASON)
    assert (results(stand.ledger), entries(stand.ledger)) == right_first


@pytest.mark.resting
def test_a_reason_alone_does_not_replace_what_may_be_another_paper(stand, run):
    enter(stand.ledger, RATINGS, DECISION)
    other = with_cell(reworded(RATINGS, "số 88", "số 91"), 0, level="Hoàn thành nhiệm vụ")
    annex = with_cell(with_cell(DECISION, 0, name=CUC), 1, name=MAI)
    for paper in (other, annex):
        assert "--choose paper=" in run(paper, "--correct", REASON, status=1)
        run(paper, "--correct", REASON, "--choose", "paper=correct")
    assert (levels(stand)["MAI"], granted(stand)) == ("COMPLETED", {"CUC", "MAI"})


def test_a_reason_alone_does_not_drop_a_row_for_one_that_stays_void(stand, run):
    enter(stand.ledger, DECISION)
    run(with_cell(DECISION, 1, name=MAI), "--correct", REASON)
    run(reworded(DECISION, "ngày 19", "ngày 18"), "--correct", REASON, status=1)
    assert granted(stand) == {"SEN", "MAI"}


def test_an_issuer_that_is_filled_in_later_is_a_difference_only_if_it_is_another_body(stand, run):
    enter(stand.ledger, with_cell(REPRIMANDS, 0, issuer=""))
    assert "sổ đã có cả" in run(REPRIMANDS)
    run(with_cell(REPRIMANDS, 0, issuer="UBND thành phố Hà Nội"), "--correct", REASON)
    assert {said[0][0]: said[3] for said in entries(stand.ledger)} == {"45": False, "41": True}


@pytest.mark.resting
def test_a_review_that_had_the_wrong_unit_is_asked_about_and_an_annex_is_not(stand, run):
    review = REVIEW._replace(head=[DAO, "BẢNG RÀ SOÁT ĐIỂM NĂM 2024", REVIEW.head[2]])
    review = reworded(review, "Biên bản số 09/BB", "Báo cáo số 07/BC")
    run(with_cell(only(review, MAI, SEN), 0, points=400, note="Thu thiếu"))
    assert "Khác với sổ" not in run(only(review, CUC), "--choose", "anyway=co")
    run(only(review, DAO, SEN), status=1)
    run(only(review, DAO, SEN), "--correct", REASON)
    assert totals(stand)["MAI"] == 905


@pytest.mark.parametrize("rows", [slice(None), slice(2)], ids=["whole-list", "changes-only"])
@pytest.mark.parametrize("way", [by_command, by_page])
@pytest.mark.rotates
def test_a_revision_that_had_the_wrong_row_is_taken_back(request, stand, rows, way):
    def later(*changed):
        paper = reworded(RATINGS, "số 88", "số 91", "16/12", "18/12")
        for n in changed:
            paper = with_cell(paper, n, level="Không hoàn thành nhiệm vụ")
        return paper._replace(rows=sorted(paper.rows, key=lambda r: r in RATINGS.rows)[rows])

    enter(stand.ledger, RATINGS)
    way(request, stand, later(1, 2))
    assert levels(stand)["SEN"] == levels(stand)["CUC"] == "NOT_COMPLETED"
    way(request, stand, later(0, 2))
    assert [levels(stand)[u] for u in ("MAI", "SEN")] == ["NOT_COMPLETED", "EXCELLENT"]


@pytest.mark.resting
def test_minutes_that_were_taken_for_a_review_are_corrected_and_then_lock(stand, run, right_first):
    wrong = REVIEW
    for n in (0, 3, 6, 9):
        wrong = with_cell(wrong, n, points=400, note="Thu thiếu")
    enter(stand.ledger, REPRIMANDS, wrong._replace(answers={"chon-san-bang": "ra-soat"}))
    run(REVIEW, "--correct", REASON)
    assert results(stand.ledger)["ranks"] == right_first[0]["ranks"]


@pytest.mark.resting
def test_a_deduction_that_locked_minutes_do_not_have_comes_to_nothing(stand, run):
    enter(stand.ledger, REPRIMANDS, REVIEW)
    run(with_cell(REVIEW, 10, points=410, note=""), "--correct", REASON)
    assert totals(stand)["CUC"] == 860


def test_a_paper_of_a_mistyped_year_is_corrected_and_not_revised(stand, run):
    wrong = with_cell(reworded(RATINGS, "16/12/2024", "16/12/2023"), 0, level="Hoàn thành nhiệm vụ")
    enter(stand.ledger, wrong._replace(answers={"as_of": "16/12/2023"}))
    assert "sổ ghi 16/12/2023" in run(RATINGS, status=1)


def test_a_file_that_is_dropped_takes_its_unrecorded_form_along(stand, drop):
    def waiting():
        return len(shared.unfinished_drafts(stand.ledger, CLERK))

    for paper, answers in (DECISION, {}), (with_cell(DECISION, 1, name=MAI), CORRECTING):
        clerk = drop(paper)
        preview = str(clerk.page.response.url)
        clerk.press("Đưa vào phiếu", answers)
        assert waiting() == 1
        clerk.open(preview)
        clerk.press("Bỏ tệp này")
        assert waiting() == 0
        enter(stand.ledger, DECISION)


def test_a_cut_that_a_mended_file_adds_without_a_note_needs_its_own_reason(stand, run):
    enter(stand.ledger, REPRIMANDS, REVIEW)
    mended, key = with_cell(REVIEW, 0, points=470), "chon-san-ly-do-DAO-I.1"
    assert key in run(mended, "--correct", REASON, status=1)
    run(mended, "--correct", REASON, "--choose", f"{key}=Thu thiếu")
    assert (480, 470, "Thu thiếu") in {said[2:5] for said in entries(stand.ledger)}


@pytest.mark.parametrize("paper", [REPRIMANDS, DECISION], ids=lambda paper: paper.name)
def test_a_draft_is_asked_about_also_while_it_has_no_number(run, paper):
    draft = reworded(paper._replace(head=["DỰ THẢO", *paper.head]), "120/", "/")
    assert "đã được ký" in run(draft, status=1)


@pytest.mark.resting
def test_a_mended_review_that_moves_an_agreed_total_is_asked_about_and_the_way_works(stand, run):
    review = REVIEW._replace(
        head=[DAO, "BẢNG RÀ SOÁT ĐIỂM NĂM 2024", "Số: 07/BC-CTĐ", "Mẫu, ngày 10 tháng 12 năm 2024"]
    )
    enter(stand.ledger, REPRIMANDS, review, REVIEW)
    mended = with_cell(review, 7, points=400)
    assert "đổi từ 952,50 thành 920,00" in run(mended, "--correct", REASON, status=1)
    assert "Sen: hạng 1 thành hạng 2" in run(mended, "--correct", REASON, "--choose", "anyway=co")
    run(REVIEW, "--correct", REASON)
    assert totals(stand)["SEN"] == 952.5


@pytest.mark.resting
def test_a_head_who_has_locked_the_cards_is_told_who_takes_the_entry_back(stand, thidua, tmp_path):
    def run(*words, **more):
        status, *said = thidua(SimpleNamespace(stand=stand), *words, **more)
        return status, "".join(said)

    def record(paper, *words):
        (file := tmp_path / paper.name).write_bytes(paper.content())
        return run("record", file, "--as", "minh:DAO:HEAD", "--choose", cited, *words)

    enter(stand.ledger, REPRIMANDS)
    cited = "chon-san-van-ban=Biên bản số 09/BB-CTĐ ngày 13/12/2024"
    grant = "role", "grant", "minh", "DAO", "MEMBER", "--from", "2024-01-01"
    assert run(*grant, "--as", "lan:PNV:ADMIN")[0] == 0
    status, said = record(with_cell(REVIEW, 7, points=423.5))
    assert status == 0, said
    (position,) = re.findall(r"mở sự kiện số (\d+)", record(REVIEW, "--correct", REASON)[1])
    body = '{"reason": "Nhầm tệp", "along": "ACT"}'
    assert (
        run("act", "event.declare-error", "-", "--in", f"position={position}", *AS, given=body)[0]
        == 0
    )
    assert record(REVIEW)[0] == 0
    assert totals(stand)["SEN"] == 952.5


def test_an_erratum_with_its_own_number_and_day_leaves_the_day_of_sending(stand, run):
    enter(stand.ledger, REPRIMANDS)
    erratum = with_cell(reworded(REPRIMANDS, "55/VP", "58/VP", "ngày 25", "ngày 29"), 1, units=SEN)
    run(erratum, "--correct", REASON)
    assert {(*said[2], said[5].day) for said in entries(stand.ledger)} == {("CUC", 25), ("SEN", 25)}


def test_a_paper_with_the_symbol_of_a_department_is_asked_about(run):
    assert "có tính là của" in run(
        with_cell(REPRIMANDS, 1, printed="215/STNMT-TTr", issuer=""), status=1
    )


def test_a_locked_line_that_returned_a_reprimands_points_can_be_mended(stand, run):
    review = REVIEW._replace(
        head=[DAO, "BẢNG RÀ SOÁT ĐIỂM", "Số: 07/BC-CTĐ", "Mẫu, ngày 10 tháng 12 năm 2024"]
    )
    note = "Bị phê bình tại văn bản 45/UBND-VP (trừ 3 điểm)"
    enter(stand.ledger, REPRIMANDS, review, with_cell(REVIEW, 10, points=407, note=note))
    run(with_cell(REVIEW, 10, points=410, note=""), "--correct", REASON)
    assert totals(stand)["CUC"] == 860
