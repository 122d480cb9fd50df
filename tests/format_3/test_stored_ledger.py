"""A ledger of format 3 is whole after an upgrade, and after a restore of its backup or its dump."""

import re
from decimal import Decimal
from hashlib import sha256

import pytest

from ledger.aggregates.season import Season
from ledger.desk.signing import papers
from ledger.desk.signing.letterheads import letterhead
from ledger.inspection.case_files.cases import cases_of
from ledger.inspection.case_files.notes_and_closings import write_note
from ledger.inspection.case_files.reading import case_file
from ledger.kernel.events import EnteredInError
from ledger.operations import bootstrap
from ledger.questions.awarding.grades import cluster_grades
from tests.accounts.passes.test_reading_passes import bearer, program
from tests.acts.conftest import INSPECTOR, INSPECTORATE, STANDING, Office
from tests.conftest import Stand
from tests.desk.test_recording import confirm
from tests.exports.reporting.reading import copied, fed
from tests.format_2.conftest import opened, seated
from tests.format_3.conftest import (
    CASE,
    HEAD,
    OWN_DRAFT,
    PAPER,
    PASS,
    REVOKED_PASS,
    SHARED_DRAFT,
    TODAY,
)
from tests.pages.conftest import application

LOG = "thidua.example.vn/so"
RAISED_POINTS, QUESTION = 91, 104
DECLARATIONS = {113: 109, 116: 115, 117: 50, 118: 53}
"""The position of each declaration, and of the event that it calls an error."""


def test_it_is_verified_with_its_mistakes(stored, ledger, thidua):
    status, said, complained = thidua(stored, "verify")
    assert (status, "không có sai lệch nào" in said) == (0, True), said + complained
    events = [*ledger.journal.all()]
    declared = {r.position: r.facts.position for r in events if isinstance(r.facts, EnteredInError)}
    assert (len(events), declared) == (HEAD, DECLARATIONS)


def test_it_answers_as_it_did_before_and_after_a_rebuild(stored, ledger, thidua):
    def answers():
        asked = (
            ("standings", "2026", "C1"), ("standings", "2024", "C1"), ("history", "2026", "PX02"),
            ("awards", "2024"), ("events",),
        )  # fmt: skip
        return [thidua(stored, *words) for words in asked], fed(ledger)

    printed, _ = before = answers()
    assert [status for status, _, _ in printed] == [0] * len(printed)
    assert re.findall(r"\((PX\d+)\): (\S+) điểm", printed[0][1])[:4] == [
        ("PX01", "95,00"), ("PX02", "94,00"), ("PX04", "91,00"), ("PX03", "79,50"),
    ]  # fmt: skip
    bootstrap.rebuild(stored.owner, [])
    assert answers() == before


def test_its_season_stays_under_the_issued_regulation_and_keeps_its_grades(ledger):
    season = Season.folded("season/2026", ledger.journal.history("season/2026"))
    assert ledger.regulations.for_season(season, TODAY).id == "vi-du-khoi-so-2026"
    graded = cluster_grades(ledger, "2026", "C1")
    assert {unit: one.decided.grade for unit, one in graded.items() if one.decided} == {
        "PX01": "XUAT-SAC", "PX02": "TOT", "PX03": "KHA",
    }  # fmt: skip


def test_its_files_and_its_issued_paper_keep_their_bytes(ledger):
    (document,) = ledger.journal.at(RAISED_POINTS).facts.documents
    assert ledger.file(document.file) == ("application/pdf", "%PDF-1.7 Biên bản rà soát".encode())
    paper = papers.issued_paper(ledger, PAPER)
    assert paper.document.printed == "Thông báo số 07/TB-CTĐ ngày 22/12/2026"
    assert sha256(ledger.file(paper.sha256)[1]).hexdigest() == paper.sha256
    assert ledger.file(paper.signed)[1] == "%PDF-1.7 Thông báo đã ký".encode()
    assert letterhead(ledger, "C1", paper.version).settings.signer == "Lê Minh Mẫu"


def test_its_case_keeps_its_pins_and_what_was_written_and_asked(ledger):
    case = case_file(ledger, CASE, INSPECTORATE.person)
    assert case.title == "Kiểm tra điểm của cụm trưởng"
    assert set(case.inspectors) == {INSPECTOR.person, INSPECTORATE.person}
    assert cases_of(ledger, STANDING.person) == []
    assert [note.text for note in case.notes] == ["Làm việc với cụm trưởng trong tháng 12."]
    signal, figure, event = case.matters
    assert (signal.signal.key, signal.signal.positions) == ("OWN_UNIT~PX02", (RAISED_POINTS,))
    assert [note.text for note in signal.notes] == ["Đã xem biên bản.\nCòn thiếu chữ ký."]
    assert (signal.questions, signal.closing.outcome) == ((QUESTION,), "EXPLAINED")
    assert (figure.figure.points, figure.figure.own) == (59, 55)
    assert [one.position for one in event.events] == [RAISED_POINTS]


def test_its_reading_pass_reads_a_feed_and_the_revoked_one_does_not(ledger):
    client, feed = program(ledger), "/v1/feeds/standings?format=csv"
    read = client.get(feed, headers=bearer(PASS))
    assert (read.status_code, ",79.50," in read.text) == (200, True), read.text
    assert client.get(feed, headers=bearer(REVOKED_PASS)).status_code == 401


def test_its_reports_say_what_its_feeds_say_without_the_void_regulation(stored, ledger, thidua):
    status, said, complained = thidua(stored, "reports", "run")
    assert (status, f"đến sự kiện số {HEAD}" in said) == (0, True), said + complained
    assert copied(stored.owner, LOG) == fed(ledger)


@pytest.mark.slow
def test_it_goes_on_recording_and_stays_sound(own, thidua, log_round):
    with opened(own, TODAY) as ledger:
        app = application(ledger, demo=False)
        for person, draft in (("n-PX05", SHARED_DRAFT), (STANDING.person, OWN_DRAFT)):
            browser = seated(app, ledger, person)
            confirm(browser, browser.read(draft))
        sent, registered = (r.facts for r in ledger.journal.all() if r.position > HEAD)
        assert [line.points for line in sent.lines] == [Decimal("52.5"), 31]
        assert ledger.file(registered.document.file)[1] == "%PDF-1.7 Quyết định 50".encode()

        write_note(ledger, CASE, INSPECTOR.person, "Viết tiếp.")
        assert case_file(ledger, CASE, INSPECTOR.person).notes[-1].text == "Viết tiếp."

        office = Office(Stand(own.owner, "", ledger))
        assert "PX06" not in cluster_grades(ledger, "2026", "C1")
        office.put("event.declare-error", STANDING, position=117, reason="Không nhầm")
        assert "PX06" in cluster_grades(ledger, "2026", "C1")
    assert log_round(own) == set()
    assert thidua(own, "verify")[0] == 0
