"""A ledger of format 5 is whole after an upgrade, and after a restore of its backup or its dump."""

from decimal import Decimal
from hashlib import sha256

from ledger.desk.signing import papers
from ledger.desk.signing.letterheads import letterhead
from ledger.inspection.case_files.reading import case_file
from ledger.kernel.events import voided
from tests.acts.conftest import INSPECTOR
from tests.exports.reporting.reading import copied, fed
from tests.format_4.conftest import changed_answers, feed_after_signing_in
from tests.format_5.conftest import (
    CASE,
    CORRECTED_CUT,
    CUT,
    HEAD,
    INVITATION,
    LOG,
    NOTICE,
    PAPER,
    PASS,
)
from tests.operations.backup.conftest import answer


def test_it_is_verified(stored, ledger, thidua):
    status, said, complained = thidua(stored, "verify")
    assert (status, "không có sai lệch nào" in said) == (0, True), said + complained
    assert ledger.journal.head()[0] == HEAD


def test_it_answers_as_its_release_did(stored, ledger, kept_in, log_round):
    assert log_round(stored) == set()
    # That release kept the old outcome of the reopened disagreement.
    assert [line.partition(" was ")[0] for line in changed_answers(ledger, kept_in)] == [
        f" /v1/feeds/disagreements rows 0 {column}" for column in ("outcome", "outcome_name")
    ]


def test_its_corrections_name_what_they_replace_also_in_other_streams(ledger):
    assert {*voided([*ledger.journal.all()])} == {CUT, 88, NOTICE, 105, 106, 107, 108}
    replacements = map(ledger.journal.at, (110, 112, 115, CORRECTED_CUT))
    assert {event.stream: [*event.corrects.replaced] for event in replacements} == {
        "award/2024/PX03": [108],
        "conduct/2024/PX08": [105],
        "award/2024/PX08": [106],
        "scorecard/2024/PX04": [CUT],
    }


def test_it_keeps_the_notice_and_the_papers_from_before_the_correction(ledger):
    assert ledger.journal.at(NOTICE).facts.total == Decimal("933.50")
    notice = papers.issued_paper(ledger, PAPER)
    assert notice.document.printed == "Thông báo số 08/TB-C1 ngày 20/12/2024"
    for file in notice.sha256, notice.signed, ledger.journal.at(CUT).facts.documents[0].file:
        assert sha256(ledger.file(file)[1]).hexdigest() == file
    assert letterhead(ledger, "C1", notice.version).settings.signer == "Hoàng Văn Mẫu"


def test_its_case_keeps_what_was_pinned_before_the_correction(ledger):
    entry, figure = case_file(ledger, CASE, INSPECTOR.person).matters
    assert [event.position for event in entry.events] == [CUT]
    assert [note.text for note in entry.notes] == ["Đã xem biên bản."]
    assert (figure.figure.points, figure.figure.own) == (61, 75)


def test_it_keeps_both_names_of_a_person(stored, ledger):
    assert ledger.names("HD", ["x-2"])["x-2"].name == "Lê Thị Mẫu"
    assert answer(stored.owner, "select name from ledger.earlier_names") == "Lê Thị Mẩu"


def test_its_password_its_invitation_and_its_reading_pass_are_accepted(ledger):
    assert "Phường PX04" in feed_after_signing_in(ledger, INVITATION, PASS)


def test_its_reports_say_what_its_feeds_say(stored, ledger, thidua):
    status, said, complained = thidua(stored, "reports", "run")
    assert status == 0, said + complained
    assert copied(stored.owner, LOG) == fed(ledger)
