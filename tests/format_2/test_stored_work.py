"""A ledger of format 2 is whole after an upgrade, and after a restore of its backup or its dump."""

import re
from hashlib import sha256

import pytest

from ledger.accounts import local_accounts
from ledger.desk.signing import papers
from ledger.desk.signing.letterheads import letterhead
from ledger.mail import letters
from ledger.operations import bootstrap
from tests.desk.test_recording import confirm
from tests.format_2.conftest import HEAD, opened, seated
from tests.operations.backup.conftest import answer
from tests.pages.conftest import application

SELF_SCORE = "/desk/PX04:MEMBER/seasons/2024/units/PX04/self-score"
SELF_SCORE_FORM = "/desk/PX04:MEMBER/forms/4ff2c1a6f28b8cf1"
REVIEW = "/seasons/2024/clusters/C1/review"
TYPED = {
    "I.1": "381", "I.2": "119,5", "I.3": "73", "II.1": "171", "II.4": "18", "III.1": "142,5",
    "V.1": "35", "P.1": "0",
}  # fmt: skip
PAPER = "6b35c1aa1061fc79"


def inputs(page):
    return {
        n.attributes["name"]: n.attributes.get("value", "")
        for n in page.main.all("input")
        if "name" in n.attributes
    }


def by_line(page, key, field="points"):
    """What a sheet shows in a field of each line, by the line's criterion or unit."""
    shown = inputs(page)
    return {
        value: shown.get(name.removesuffix(key) + field)
        for name, value in shown.items()
        if name.startswith("lines.") and name.endswith(f".{key}")
    }


def test_it_is_verified(stored, thidua):
    status, said, complained = thidua(stored, "verify")
    assert (status, "không có sai lệch nào" in said) == (0, True), said + complained
    assert answer(stored.owner, "select count(*) from ledger.events") == HEAD


def test_it_answers_as_it_did_before_and_after_a_rebuild(stored, thidua):
    def answers():
        asked = (("standings", "2024", "C1"), ("history", "2024", "PX06"), ("events",))
        return [thidua(stored, *words) for words in asked]

    standings, history, events = before = answers()
    assert re.findall(r"\((PX\d+)\): ([\d,]+) điểm", standings[1])[:4] == [
        ("PX06", "962,50"), ("PX02", "957,50"), ("PX01", "942,50"), ("PX03", "937,50"),
    ]  # fmt: skip
    assert (history[0], events[0], len(events[1].splitlines())) == (0, 0, HEAD)
    bootstrap.rebuild(stored.owner, [])
    assert answers() == before


def test_a_shared_self_score_shows_each_figure_on_its_line(at_desk):
    page = at_desk("n-van-thu").read(SELF_SCORE)
    assert by_line(page, "criterion") == TYPED
    evidence = by_line(page, "criterion", "evidence.0.printed")
    assert {code: text for code, text in evidence.items() if text} == {"I.2": "Báo cáo 15/BC-UBND"}
    assert "Báo cáo 15.pdf" in page.main.text


def test_a_presented_draft_still_waits_for_the_colleague(at_desk):
    presented = (
        at_desk("n-van-thu").read("/").main.one("section", **{"aria-labelledby": "presented"})
    )
    assert presented.one("a").attributes["href"].startswith(SELF_SCORE_FORM)


def test_a_shared_review_shows_each_change_at_its_unit_and_criterion(at_desk):
    head = at_desk("n-PX02")
    first = head.read(f"/desk/PX02:HEAD{REVIEW}?criterion=I.1")
    assert by_line(first, "unit") == {"PX01": "371,5", "PX02": "390,00", "PX03": "380,00"}
    assert by_line(first, "unit", "reason")["PX01"] == "Hai khoản thu tính trùng"
    assert inputs(first)["documents.0.printed"] == "Biên bản rà soát số 04"
    second = head.read(f"/desk/PX02:HEAD{REVIEW}?criterion=II.1")
    assert by_line(second, "unit") == {"PX01": "170,00", "PX02": "166", "PX03": "170,00"}


def test_a_persons_own_draft_keeps_its_fields_and_its_file(at_desk):
    clerk = at_desk("q-02")
    page = clerk.read("/desk/PNV:STANDING_BODY/forms/d09b95d87f1b68e0?edit")
    typed = {"code": "PX50", "name": "UBND phường Mới", "document.printed": "QĐ 50/QĐ-UBND"}
    assert typed.items() <= inputs(page).items()
    assert "Quyết định.pdf" in page.main.text
    receipt = clerk.read("/desk/PNV:STANDING_BODY/forms/a1f5a6d5a5bf3ab9")
    assert f"sự kiện số {HEAD}" in receipt.main.text


def test_a_kept_file_is_found_by_the_event_that_names_it(ledger):
    (adjusted,) = [r for r in ledger.journal.all() if "adjusted" in r.topic]
    (document,) = adjusted.facts.documents
    assert ledger.file(document.file) == ("application/pdf", "%PDF-1.7 Biên bản rà soát".encode())


def test_an_issued_paper_keeps_its_files_and_the_letterhead_it_was_made_with(ledger):
    paper = papers.issued_paper(ledger, PAPER)
    assert paper.document.printed == "Thông báo số 07/TB-CTĐ ngày 22/12/2024"
    assert sha256(ledger.file(paper.sha256)[1]).hexdigest() == paper.sha256
    assert ledger.file(paper.document.file)[1] == "%PDF-1.7 Thông báo đã ký".encode()
    assert not papers.is_outdated(ledger, paper)
    versions = (("C1", 1), ("C1", None), ("HD", None))
    assert [letterhead(ledger, *version).settings.signer for version in versions] == [
        "Lê Minh Mẫu", "Phạm Hà Mẫu", "Hoàng Văn Mẫu",
    ]  # fmt: skip


def test_people_sign_in_as_before_and_keep_their_names_and_choices(stored, ledger):
    assert (
        local_accounts.check_sign_in(ledger, "van.mau", "trời hôm nay nhiều mây").person == "n-PX04"
    )
    assert local_accounts.emails(ledger) == {"n-PX04": "mau@don-vi.example"}
    assert letters.unsubscribed_persons(ledger) == {"q-01"}
    names = "select json_object_agg(person, name) from ledger.names"
    assert answer(stored.owner, names) == {"n-PX04": "Trần Văn Mẫu", "n-PX07": None}
    meanings = "select json_object_agg(heading, means) from desk.column_meanings"
    assert answer(stored.owner, meanings) == {"noi bi nhac": "units"}


def test_an_upgrade_keeps_what_backups_leave_out(upgraded):
    with opened(upgraded) as ledger:
        waiting = "select array_agg(subject || ': ' || body) from desk.letters where ended is null"
        assert answer(upgraded.owner, waiting) == [
            "Nhắc gửi điểm tự chấm: Đơn vị chưa gửi điểm tự chấm.\n"
        ]
        unit = seated(application(ledger, demo=False), ledger, "n-PX05")
        page = unit.read("/desk/PX05:MEMBER/loads/scorecard.submit/b0e923f2dfaf1ef9")
        assert "942,50" in page.main.text


@pytest.mark.slow
def test_its_drafts_are_recorded_as_they_were_typed_and_it_stays_sound(own, thidua, log_round):
    with opened(own) as ledger:
        app = application(ledger, demo=False)
        unit, head = seated(app, ledger, "n-PX04"), seated(app, ledger, "n-PX02")
        confirm(unit, unit.read(SELF_SCORE_FORM))
        confirm(head, head.read("/desk/PX02:HEAD/forms/831a0020eaea49ba"))
        sent, *adjusted = [r for r in ledger.journal.all() if r.position > HEAD]
        lines = {line.criterion: line for line in sent.facts.lines}
        assert {code: float(line.points) for code, line in lines.items()} == {
            code: float(points.replace(",", ".")) for code, points in TYPED.items()
        }
        assert ledger.file(lines["I.2"].evidence[0].file)[1] == "%PDF-1.7 Báo cáo 15".encode()
        assert [(r.stream, r.facts.criterion) for r in adjusted] == [
            ("scorecard/2024/PX01", "I.1"), ("scorecard/2024/PX02", "II.1"),
        ]  # fmt: skip
    assert log_round(own) == set()
    assert thidua(own, "verify")[0] == 0
