"""A last line that a crash left half-written is kept, and does not swallow the next one."""

import json
from email.message import EmailMessage

from ledger.journal.checking.verdict import FILE_NAME, VerdictFile, VerdictLine
from ledger.log.alarm import Alarm, raise_alarm
from ledger.mail.delivery import MailFile

TORN = b'{"at":"2024-12-30T08:00:00Z","kind":"fai'


def test_a_failure_after_a_torn_line_counts_and_so_does_the_torn_line(tmp_path):
    (tmp_path / FILE_NAME).write_bytes(TORN)
    VerdictFile(tmp_path).note_failures([("scorecard/2024/PA", "đã bị sửa")])
    assert [*VerdictFile(tmp_path).read().failures] == [FILE_NAME, "scorecard/2024/PA"]
    assert (tmp_path / FILE_NAME).read_bytes().splitlines()[0] == TORN


def test_a_torn_last_line_does_not_lift_the_failure_that_it_noted(tmp_path):
    (tmp_path / FILE_NAME).write_bytes(TORN)
    assert VerdictFile(tmp_path).read().code == "failed"


def test_a_verification_that_began_after_a_line_was_torn_clears_it(tmp_path):
    (tmp_path / FILE_NAME).write_bytes(TORN)
    verdicts = VerdictFile(tmp_path)
    verdicts.append(VerdictLine(kind="passed", clears=verdicts.read().length))
    assert verdicts.read().code is None


def test_an_alarm_after_a_torn_line_is_listed(tmp_path):
    (file := tmp_path / "alarms.jsonl").write_bytes(TORN)
    raise_alarm(tmp_path, Alarm("GAP", "thiếu sự kiện", 7), "2024-12-30T09:00:00Z")
    torn, alarm = file.read_bytes().splitlines()
    assert (torn, json.loads(alarm)["position"]) == (TORN, 7)


def test_a_letter_after_a_torn_one_begins_on_its_own_line(tmp_path):
    (file := tmp_path / "mail").write_bytes(b"Subject: Th")
    letter = EmailMessage()
    letter["To"] = "a@example.org"
    MailFile(file).hand_over(letter)
    assert file.read_bytes().splitlines()[:2] == [b"Subject: Th", b"To: a@example.org"]
