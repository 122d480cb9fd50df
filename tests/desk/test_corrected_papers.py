"""A document whose number is recorded is compared with that entry, whichever way it comes in."""

from datetime import date

import pytest

from ledger.aggregates.award import Award
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.kernel.refusals import Refused
from tests.acts.conftest import OFFICE, STANDING, UNITS
from tests.acts.reprimanding import forward, told
from tests.acts.reprimanding import paper as listed
from tests.desk.test_inbox import dropped
from tests.desk.test_office_files import workbook
from tests.desk.test_verification import HEAD_OF_PAPER, TOTALS, A, B, C, reviewed
from tests.tables.papers_in_prose import paper

CORRECTING = {"paper": "correct", "correct": "Văn bản ghi nhầm đơn vị"}
LETTER = {"printed": "Công văn số 412/UBND-VP", "date": "2024-09-18"}


def reprimanded(office):
    return [(one.unit, one.kind) for one in told(office)]


def opened(browser, holds, name, content):
    clerk = dropped(browser, **{name: content})
    clerk.click(f"{holds}: {name}")
    return clerk


def recorded(clerk, answers=None):
    assert clerk.press("Đưa vào phiếu", answers or {}).startswith("Kiểm tra"), clerk.page.main.text
    done = clerk.press("Ghi vào sổ", dict.fromkeys(clerk.named("_sure"), "1"))
    assert done.startswith("Đã ghi vào sổ"), done


@pytest.mark.resting
def test_a_corrected_letter_in_the_inbox_moves_the_reprimand_to_its_unit(office, at_desk):
    office.put(
        "reprimand.forward", STANDING, date(2024, 9, 22), season="2024", batch="2024-09",
        month="2024-09", documents=[listed(document=LETTER, units=["PX01"])], on_behalf_of="VP",
    )  # fmt: skip
    letter = paper(
        "412/UBND-VP\nV/v phê bình chậm báo cáo", "Phê bình Phường PX02 do chậm báo cáo.",
        day="18 tháng 9 năm 2024",
    )  # fmt: skip
    holds = "Văn bản phê bình, nhắc nhở, điền tay"
    clerk = opened(at_desk(STANDING.person), holds, "a.docx", letter)
    clerk.answer("có")  # the ledger has its issuer under another name
    assert "Tệp khác với lần đã ghi" in clerk.page.main.text
    recorded(clerk, CORRECTING)
    assert reprimanded(office) == [("PX02", "PHE_BINH")]


@pytest.mark.parametrize(
    "change",
    [{"units": UNITS[1:2]}, {"kind": "NHAC_NHO"}, {"units": UNITS[1:2], "document": LETTER | {"date": "2024-09-19"}}],
)  # fmt: skip
def test_an_act_with_a_differing_copy_is_refused_and_told_what_to_correct(office, change):
    first = listed(document=LETTER, units=UNITS[:1])
    position = forward(office, "2024-09", first).position
    with pytest.raises(Refused, match=f"sự kiện số {position}"):
        forward(office, "2024-10", first | change)
    office.put(
        "reprimand.forward", OFFICE, date(2024, 12, 22), season="2024", batch="2024-09",
        month="2024-09", documents=[first | change],
        corrects={"position": position, "reason": "Bản sửa lại"},
    )  # fmt: skip
    assert reprimanded(office) == [((first | change)["units"][0], (first | change)["kind"])]


def test_a_typed_letter_adds_its_unit_only_when_the_clerk_says_so(office, at_desk):
    forward(office, "2024-09", listed(document=LETTER, units=["PX01"]), on=date(2024, 9, 22))
    letter = "sep=;\nSố: 412/UBND-VP;Mẫu, ngày 18 tháng 9 năm 2024\nV/v phê bình".encode()
    clerk = opened(at_desk(STANDING.person), "Văn bản phê bình, nhắc nhở, điền tay", "a", letter)
    said = {"on_behalf_of": "VP", "documents.0.kind": "PHE_BINH", "documents.0.units": "PX02"}
    assert "Nếu đây là bản sửa lại" in clerk.press("Kiểm tra", said)
    clerk.press("Kiểm tra", {"adds_units": "1"})
    clerk.press("Ghi vào sổ")
    assert reprimanded(office) == [("PX01", "PHE_BINH"), ("PX02", "PHE_BINH")]


@pytest.mark.resting
def test_a_corrected_proposal_takes_the_place_of_the_first(office, at_desk):
    browser = at_desk(STANDING.person)
    for unit, answers in ("PX01", {}), ("PX02", CORRECTING):
        notice = paper(
            "5/TB-HĐTĐKT", "THÔNG BÁO", "Kết luận phiên họp Hội đồng ngày 18/12/2024",
            f"1. Đề nghị tặng Giấy khen cho Phường {unit}.", by="HỘI ĐỒNG THI ĐUA - KHEN THƯỞNG",
        )  # fmt: skip
        recorded(opened(browser, "Đề nghị khen thưởng", f"{unit}.docx", notice), answers)
    awards = browser.ledger.states(Award, "2024")
    assert [unit for unit, award in awards.items() if award.proposals] == ["PX02"]


@pytest.mark.resting
def test_a_corrected_verification_leaves_no_cut_and_no_raise_on_the_first_unit(
    stand, office, at_desk
):
    reviewed(stand)
    browser = at_desk(STANDING.person)

    def table(cut, points=78):
        rows = [
            (n, f"Phường {unit}", 80, *((points, "Thiếu hồ sơ") if unit == cut else (80, "")))
            for n, unit in enumerate((A, B, C), 1)
        ]
        return opened(
            browser,
            "Điểm thẩm định",
            f"{cut}-{points}.xlsx",
            workbook(*HEAD_OF_PAPER, TOTALS, *rows),
        )

    recorded(table(A, 77))
    recorded(table(A), CORRECTING)
    recorded(clerk := table(B), CORRECTING)
    clerk.click("Ghi tiếp bảng")
    recorded(clerk)
    cards = [stand.ledger.state(Scorecard, "2026", unit) for unit in (A, B, C)]
    assert [card.total_and_missing(Layer.COUNCIL)[0] for card in cards] == [80, 78, 80]
    assert not cards[0].determined


@pytest.mark.resting
def test_a_corrected_letter_is_cited_and_changes_neither_issuer_nor_day_of_sending(office, at_desk):
    browser, holds = at_desk(STANDING.person), "Văn bản phê bình, nhắc nhở, điền tay"
    first, second = (
        paper(
            "412/UBND-VP\nV/v phê bình chậm báo cáo", f"Phê bình Phường {unit} do chậm báo cáo.",
            day="18 tháng 9 năm 2024",
        )
        for unit in ("PX01", "PX02")
    )  # fmt: skip

    def batch():
        events = map(browser.ledger.journal.at, range(browser.ledger.journal.head()[0], 0, -1))
        return next(e.facts for e in events if e.topic == "reprimand.batch-forwarded.v1")

    clerk = opened(browser, holds, "a.docx", first)
    clerk.press("Kiểm tra", {"on_behalf_of": "VP", "documents.0.document.issuer": "UBND quận Mẫu"})
    clerk.press("Ghi vào sổ")
    assert (batch().sent_on, "sent_on" in batch().assumed) == (date(2024, 9, 18), True)
    recorded(opened(browser, holds, "b.docx", second), CORRECTING)
    (row,) = batch().documents
    assert (row.units, row.document.issuer) == (("PX02",), "UBND quận Mẫu")
    assert browser.ledger.file(row.document.file)[1] == second
    assert "sent_on" in batch().assumed
