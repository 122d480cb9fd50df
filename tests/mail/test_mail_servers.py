"""Letters at mail servers as they are: who is refused, at which rate, and how slowly."""

import re
import smtplib
import socket
import threading
from contextlib import suppress

import psycopg
import pytest
from starlette.testclient import TestClient

from ledger.accounts import local_accounts
from ledger.kernel.refusals import Refused
from ledger.mail import delivery, letters
from ledger.mail.delivery import Mail, MailFile, MailUnusable, deliver, delivering
from ledger.settings import Settings
from tests.mail.test_letters import (  # noqa: F401 — fixtures among them
    ADDRESS,
    attempt,
    earlier,
    mail,
    one_letter,
    server,
    unit,
)
from tests.pages.reading import Read
from tests.sign_in.conftest import *  # noqa: F403 — the fixtures
from tests.sign_in.test_local_accounts import PASSWORD, opened
from tests.sign_in.test_password_pages import enter

# ruff: noqa: F811 — the imported fixtures are parameters

UNWRITABLE = ["an@don-vi.vn.", "an@", "an@don-vi..vn", "an@đơn-vị.vn", "(an)@[don-vi.vn"]
NO_ADDRESSES = [
    *UNWRITABLE,
    *("an.@don-vi.vn", "an@don-vi,vn", "an@gmail", "<an@don-vi.vn>", "an@a.vn;binh@b.vn"),
    *("ân@don-vi.vn", "an@-don-vi.vn", "a" * 65 + "@don-vi.vn", "=?utf-8?q?an?=@don-vi.vn"),
]


def as_owner(office, statement, *values):
    with psycopg.connect(office.stand.owner, autocommit=True) as owner:
        done = owner.execute(statement, values)
        return done.fetchall() if done.description else None


def tries(office):
    return [n for (n,) in as_owner(office, "select tries from desk.letters order by id")]


def many_letters(ledger, count):
    written = [letters.NewLetter("p-donvi", "Thử", f"Thư {n}") for n in range(count)]
    letters.queue(ledger, "MANY", letters.Round(ledger.today(), 0), written)


@pytest.mark.parametrize("typed", NO_ADDRESSES)
@pytest.mark.rotates
def test_what_is_no_address_is_refused_at_the_invitation(ledger, typed):
    with pytest.raises(Refused) as refused:
        opened(ledger, email=typed)
    assert [fault.path for fault in refused.value.errors] == [("email",)]


def test_an_address_is_checked_when_it_is_changed(ledger, unit):
    with pytest.raises(Refused):
        local_accounts.change_email(ledger, unit, now=PASSWORD, email="an@don-vi.vn.")
    usual = "Van.An+thi_dua'26@ha-dong.ha-noi.example"
    local_accounts.change_email(ledger, unit, now=PASSWORD, email=f" {usual} ")
    assert local_accounts.email_of(ledger, unit) == usual


@pytest.mark.parametrize(
    "given",
    [
        {"THIDUA_MAIL_FROM": "Phòng Nội vụ <thidua@don-vi.example.>"},
        {"THIDUA_MAIL_FROM": "thiđua@don-vi.example"},
        {"THIDUA_SMTP_USER": "thidua", "THIDUA_SMTP_PASSWORD": "mật khẩu"},
        {"THIDUA_SMTP": "smtp://thu..example"},
    ],
)
def test_settings_with_which_no_letter_could_be_sent_are_named_at_the_start(given):
    sound = {"THIDUA_SMTP": "smtp://thu.example", "THIDUA_MAIL_FROM": "thidua@localhost"}
    assert Mail.from_settings(Settings(_env_file=None, **sound))
    with pytest.raises(MailUnusable, match=next(iter(given))):
        Mail.from_settings(Settings(_env_file=None, **sound | given))


def test_a_stored_address_that_cannot_be_written_ends_its_own_letter_only(
    office, ledger, unit, mail, server
):
    opened(ledger, "p-pho", "van.binh", email="binh@don-vi.example")
    for count, stored in enumerate(UNWRITABLE, 1):
        as_owner(office, "update ledger.accounts set email = %s where person = %s", stored, unit)
        one_letter(ledger, unit)
        one_letter(ledger, "p-pho")
        deliver(ledger, mail)
        assert [to for to, _ in server.letters] == ["binh@don-vi.example"] * count
        assert [found.why for found in letters.unsent(ledger)] == [delivery.NO_ADDRESS] * count


def test_a_fault_of_the_program_ends_one_letter_and_is_reported(office, ledger, unit, mail, server):
    many_letters(ledger, 2)
    as_owner(office, "update desk.letters set subject = %s where body = 'Thư 0'", "hai\ndòng")
    with pytest.raises(ValueError, match="linefeed"):
        deliver(ledger, mail)
    assert len(server.letters) == 1
    assert [found.why for found in letters.unsent(ledger)] == [delivery.NOT_WRITTEN]


def test_waiting_letters_are_sent_even_if_new_ones_cannot_be_queued(
    office, ledger, unit, mail, tmp_path
):
    taken, failures = threading.Event(), []

    class Watched(MailFile):  # letters for a file are queued at any hour
        def hand_over(self, _):
            taken.set()

    one_letter(ledger)
    as_owner(office, "alter table desk.letter_rounds rename upto to gone")
    with delivering(ledger, mail._replace(transport=Watched(tmp_path)), failures.append):
        assert taken.wait(30)
    assert [type(failure) for failure in failures] == [psycopg.errors.UndefinedColumn]


@pytest.mark.parametrize(
    ("at", "reply"),
    [
        ("RCPT", "554 5.7.1 <thidua@don-vi.example>: Sender address rejected: Access denied"),
        ("RCPT", "504 5.5.2 <thidua@so>: Sender address rejected: need fully-qualified address"),
        ("RCPT", "550 Sender verify failed"),
        ("RCPT", "530 5.7.0 Must issue a STARTTLS command first"),
        ("RCPT", "550 5.4.5 Daily quota exceeded"),
        ("DATA", "550 5.4.5 Daily quota exceeded"),
        ("TEXT", "550-5.4.5 Daily user sending limit exceeded.\r\n550 5.4.5 See the help"),
        ("TEXT", "554 5.2.252 SendAsDenied"),
        ("RSET", "421 4.7.0 Try again later"),
    ],
)
@pytest.mark.rotates
def test_a_refusal_of_the_sender_gives_up_no_letter_and_is_shown(
    office, ledger, unit, mail, server, at, reply
):
    many_letters(ledger, 20)
    server.answers[at] = reply
    with pytest.raises(smtplib.SMTPResponseException):
        deliver(ledger, mail)
    assert letters.unsent(ledger) == []
    assert tries(office) == [1] + [0] * 19
    waiting = letters.unsent(ledger, waiting=True)
    assert len(waiting) == 20
    assert all(reply[:3] in one.why and one.why.endswith(reply.split()[-1]) for one in waiting)
    server.answers.clear()
    earlier(office, "due", "5 minutes")
    deliver(ledger, mail)
    assert len({letter["message-id"] for _, letter in server.letters}) == len(server.letters) == 20
    assert letters.unsent(ledger, waiting=True) == []


def test_a_refused_greeting_costs_no_letter_a_try(office, ledger, unit, mail, server):
    many_letters(ledger, 3)
    server.answers |= {"EHLO": "550 Access denied", "HELO": "550 Access denied"}
    with pytest.raises(smtplib.SMTPHeloError):
        deliver(ledger, mail)
    assert (letters.unsent(ledger), tries(office)) == ([], [0, 0, 0])
    assert letters.unsent(ledger, waiting=True)[0].why.endswith("550: Access denied")


@pytest.mark.parametrize(
    ("reply", "again"),
    [
        ("550 5.1.1 <rate.sender@don-vi.example>: Recipient address rejected: User unknown", False),
        ("552 5.2.2 Mailbox is over quota\0", False),
        ("452 4.2.2 Mailbox is over quota", True),
        ("554 5.7.1 <rate.sender@don-vi.example>: Relay access denied", True),
        ("550 relay not permitted", True),
    ],
)
def test_a_refusal_of_one_recipient_is_kept_without_the_address_and_holds_up_nobody(
    office, ledger, unit, mail, server, reply, again
):
    opened(ledger, "p-pho", "van.binh", email="rate.sender@don-vi.example")
    one_letter(ledger, "p-pho")
    one_letter(ledger, unit)
    server.answers["RCPT"] = lambda command: reply if "rate.sender" in command else None
    deliver(ledger, mail)
    assert [to for to, _ in server.letters] == ["an@don-vi.example"]
    [kept] = letters.unsent(ledger, waiting=True)
    assert kept.why.endswith(reply.split()[-1].rstrip("\0"))
    assert "@" not in kept.why
    earlier(office, "due", "5 minutes")
    assert len(letters.due(ledger)) == again


def test_at_five_letters_a_minute_seventy_take_fourteen_rounds_and_no_try(
    office, ledger, unit, mail, server
):
    many_letters(ledger, 70)
    limit = "421 4.4.2 Message submission rate for this client has exceeded the configured limit"
    for minute in range(1, 15):
        most = 5 * minute
        server.answers["MAIL"] = lambda _, most=most: limit if len(server.taken) >= most else None
        attempt(ledger, mail)
        assert len(server.taken) == most
    assert len({letter["message-id"] for _, letter in server.letters}) == 70
    assert tries(office) == [0] * 70
    assert letters.unsent(ledger, waiting=True) == []


def test_letters_wait_four_days_for_a_server_that_is_away_and_use_no_try(
    office, ledger, unit, mail
):
    one_letter(ledger)
    with socket.socket() as deaf:
        deaf.bind(("127.0.0.1", 0))
        away = mail._replace(transport=mail.transport._replace(port=deaf.getsockname()[1]))
        for _ in range(8):
            assert letters.unsent(ledger) == []
            with pytest.raises(ConnectionRefusedError):
                deliver(ledger, away)
            assert (letters.due(ledger), tries(office)) == ([], [0])
            earlier(office, "due", "2 hours")
            earlier(office, "queued", "12 hours")
        with suppress(OSError):
            deliver(ledger, away)
    [given_up] = letters.unsent(ledger)
    assert given_up.why.startswith(f"{delivery.NO_SERVER}; không gặp được máy chủ thư")


def test_the_reply_to_a_letters_text_is_awaited_longer_than_any_other(
    ledger, unit, mail, server, monkeypatch
):
    rfc_5321 = 5 * 60, 10 * 60
    assert rfc_5321 == (delivery.ANSWER_SECONDS, delivery.LAST_ANSWER_SECONDS)
    monkeypatch.setattr(delivery, "ANSWER_SECONDS", 0.7)
    server.answers["TEXT"] = lambda _: threading.Event().wait(0.9) or None  # a slow virus scanner
    one_letter(ledger)
    deliver(ledger, mail)
    assert (len(server.letters), letters.unsent(ledger)) == (1, [])


def test_a_letter_whose_last_reply_is_unreadable_is_not_sent_again(
    office, ledger, unit, mail, server
):
    one_letter(ledger)
    server.answers["TEXT"] = "queued"
    attempt(ledger, mail)
    earlier(office, "due", "1 day")
    assert letters.due(ledger) == []
    assert [found.why for found in letters.unsent(ledger)] == [letters.UNKNOWN]


def test_the_board_shows_the_reply_while_letters_still_wait(ledger, unit, mail, server, browser_of):
    server.answers["RCPT"] = "550 5.4.5 Daily quota exceeded"
    one_letter(ledger)
    attempt(ledger, mail)
    opened(ledger, "p-admin", "quan.tri")
    browser = browser_of()
    enter(browser, PASSWORD, "quan.tri")
    text = Read(browser.get("/desk/TT:ADMIN/seasons/2024/work")).main.text
    assert letters.WAITING in text
    assert "550: 5.4.5 Daily quota exceeded" in text


def test_the_address_in_list_unsubscribe_stops_letters_without_signing_in(
    ledger, unit, mail, server, pages
):
    one_letter(ledger)
    deliver(ledger, mail)
    [(_, sent)] = server.taken
    [address] = re.findall(r"\r\nList-Unsubscribe: <(\S+)>\r\n", sent.decode())
    assert address.startswith(f"{ADDRESS}/")
    assert b"\r\nList-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n" in sent
    program = TestClient(pages)
    assert "Ngừng gửi thư cho tôi" in Read(program.get(address)).main.text
    for other in (address[:-1], address[:-1] + ("1" if address.endswith("0") else "0")):
        assert program.post(other).status_code == 404
    assert letters.unsubscribed_persons(ledger) == set()
    stopped = program.post(address, data={"List-Unsubscribe": "One-Click"}, follow_redirects=False)
    assert "Đã ngừng gửi thư" in Read(stopped).main.text
    assert letters.unsubscribed_persons(ledger) == {unit}
