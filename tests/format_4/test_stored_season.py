"""A ledger of format 4 is whole after an upgrade, and after a restore of its backup or its dump."""

from hashlib import sha256

import psycopg

from ledger.desk.signing import papers
from ledger.desk.signing.letterheads import letterhead
from ledger.inspection.case_files.reading import case_file
from ledger.kernel.events import EnteredInError
from ledger.questions.disagreements.roll_call import roll_calls
from ledger.questions.organising.persons import NameAccess
from tests.acts.conftest import INSPECTOR, STANDING
from tests.exports.reporting.reading import copied, fed
from tests.format_4.conftest import (
    CASE,
    HEAD,
    INVITATION,
    LOG,
    MINUTES,
    PASS,
    changed_answers,
    differences,
    feed_after_signing_in,
)

ON_BEHALF, OBJECTION, WELL_SIGNED, SIGNED_AFTER_REVOCATION = 72, 73, 83, 84


def test_a_changed_figure_a_lost_field_and_a_lost_row_are_noticed_but_no_new_field():
    then = {"rows": [{"total": "900.00"}]}
    assert [*differences(then, {"rows": [{"total": "900.00", "rank": 1}]})] == []
    for rows in [{"total": "899.99"}], [{}], []:
        assert len([*differences(then, {"rows": rows})]) == 1


def test_it_is_verified_with_its_corrections(stored, ledger, thidua):
    status, said, complained = thidua(stored, "verify")
    assert (status, "không có sai lệch nào" in said) == (0, True), said + complained
    events = [*ledger.journal.all()]
    void = {r.facts.position for r in events if isinstance(r.facts, EnteredInError)}
    assert (len(events), void) == (HEAD, {74, 78, 81})


def test_it_answers_as_its_release_did(stored, ledger, kept_in, log_round):
    """A restore rebuilds the read models. A dump has no log, so that is witnessed anew."""
    assert log_round(stored) == set()
    # The row has the points that were lost, so it moves with the card.
    assert changed_answers(ledger, kept_in) == [
        " /v1/feeds/reprimands rows 0 position was 69, is 93"
    ]


def test_its_entry_on_behalf_keeps_its_author_its_source_and_the_objection(ledger):
    entry = ledger.journal.at(ON_BEHALF)
    assert (entry.by, entry.on_behalf_of, entry.represented) == (STANDING, "PX05", "MEMBER")
    assert ledger.file(entry.source.file) == ("application/pdf", "%PDF-1.7 Báo cáo 15".encode())
    objection = ledger.journal.at(OBJECTION).facts
    assert (objection.entry, objection.reason) == (ON_BEHALF, "Báo cáo ghi số khác")


def test_its_session_keeps_its_members_and_its_signed_minutes(ledger):
    (session,) = roll_calls(ledger, "2026", NameAccess(frozenset({"HD"})))
    assert [seat.name for seat in session.members] == [
        "Hoàng Văn Mẫu", "Lê Thị Mẫu", "Đỗ Quang Mẫu", "Vũ Lan Mẫu",
    ]  # fmt: skip
    assert (session.chair.title, session.secretary.name) == ("Chủ tịch UBND phường", "Lê Thị Mẫu")
    minutes = papers.issued_paper(ledger, MINUTES)
    assert minutes.document.printed == "Biên bản số 01/BB-HĐTĐKT ngày 29/12/2026"
    for file in minutes.sha256, minutes.signed:
        assert sha256(ledger.file(file)[1]).hexdigest() == file
    assert letterhead(ledger, "HD", minutes.version).settings.signer == "Hoàng Văn Mẫu"


def test_its_certificates_give_the_same_verdicts_when_the_files_are_read_again(stored, ledger):
    kinds = sorted(row.item.kind for row in ledger.certificates.stored_items())
    assert kinds == ["ISSUER", "LIST", "LIST", "ROOT"]
    with psycopg.connect(stored.owner) as connection:
        connection.execute("delete from desk.pdf_reports")
    adjustments = map(ledger.journal.at, (WELL_SIGNED, SIGNED_AFTER_REVOCATION))
    files = [event.facts.documents[0].file for event in adjustments]
    reports = ledger.certificates.reports(files)
    assert [reports[file].verdict for file in files] == ["VALID", "EXPIRED"]


def test_its_case_keeps_its_pins_and_its_note(ledger):
    entry, figure = case_file(ledger, CASE, INSPECTOR.person).matters
    assert [event.position for event in entry.events] == [ON_BEHALF]
    assert [note.text for note in entry.notes] == ["Đã xem báo cáo."]
    assert (figure.figure.points, figure.figure.own) == (115, 120)


def test_its_password_its_invitation_and_its_reading_pass_are_accepted(ledger):
    assert "Phường Tên Đúng" in feed_after_signing_in(ledger, INVITATION, PASS)


def test_its_reports_say_what_its_feeds_say(stored, ledger, thidua):
    status, said, complained = thidua(stored, "reports", "run")
    assert status == 0, said + complained
    assert copied(stored.owner, LOG) == fed(ledger)
