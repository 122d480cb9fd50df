"""Letters: what people owe and changed figures, sent once, in an official's words."""

import smtplib
from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime, timedelta

import psycopg
import pytest

from ledger.accounts import local_accounts
from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.kernel.actors import Actor, Role
from ledger.kernel.values import VIETNAM
from ledger.mail import letters, reminders
from ledger.mail.delivery import Mail, MailUnusable, cause, deliver
from ledger.mail.reminders import queue_due
from ledger.questions.organising.officials import official_called
from ledger.settings import Settings
from tests.api.office import ADJUSTED, CARD, HEAD, PAPER
from tests.mail.mail_server import HANG_UP, certified, mail_server
from tests.pages.reading import Read
from tests.sign_in.conftest import *  # noqa: F403 — the fixtures
from tests.sign_in.conftest import ADMIN
from tests.sign_in.test_local_accounts import PASSWORD, opened
from tests.sign_in.test_password_pages import enter

TUESDAY = datetime(2024, 2, 6, 9, 0, tzinfo=VIETNAM)
DAY, WEEK = timedelta(days=1), timedelta(days=7)
ADDRESS = "https://thidua.example"


@pytest.fixture
def server():
    with mail_server() as made:
        yield made


@pytest.fixture
def mail(server):
    settings = Settings(
        _env_file=None,
        THIDUA_SMTP=f"plain://127.0.0.1:{server.port}",
        THIDUA_MAIL_FROM="Phòng Nội vụ <thidua@don-vi.example>",
        THIDUA_PUBLIC_URL=ADDRESS,
    )
    return Mail.from_settings(settings)


@pytest.fixture
def unit(ledger):
    """A person of PX03 with an address, and a queue that has begun."""
    opened(ledger, "p-donvi", "van.an", email="an@don-vi.example")
    queued(ledger, TUESDAY - WEEK)
    return "p-donvi"


def queued(ledger, at, **more):
    queue_due(
        ledger,
        at,
        lambda: local_accounts.emails(ledger),
        address=ADDRESS,
        sender="Phòng Nội vụ",
        **more,
    )
    return letters.due(ledger)


def only(server):
    assert len(server.letters) == 1
    return server.letters[0][1].get_content()


def one_letter(ledger, person="p-donvi"):
    last = letters.latest_round(ledger, "TEST")
    day = last.day + DAY if last else date(2024, 1, 1)
    letter = letters.NewLetter(person, "Thử", "Nội dung\n.một chấm\n")
    letters.queue(ledger, "TEST", letters.Round(day, 0), [letter])


def changed(office, **change):
    office.done(office.post(f"{CARD}/adjustments", {**ADJUSTED, **change}, HEAD))


def test_who_owes_something_gets_one_letter_a_week(office, ledger, unit, mail, server):
    assert len(queued(ledger, TUESDAY)) == 1
    assert len(queued(ledger, TUESDAY + DAY)) == 1
    deliver(ledger, mail)
    deliver(ledger, mail)
    [(to, letter)] = server.letters
    assert to == "an@don-vi.example"
    assert letter["from"] == "Phòng Nội vụ <thidua@don-vi.example>"
    text = letter.get_content()
    assert f"{ADDRESS}/desk/PX03:MEMBER/work" in text
    assert f"{ADDRESS}/account" in text
    assert "p-" not in text
    assert len(queued(ledger, TUESDAY + WEEK)) == 1


@pytest.mark.parametrize(
    ("day", "written"),
    [((1, 16), 0), ((1, 17), 1), ((3, 31), 2), ((4, 1), 1)],
)
def test_a_letter_names_what_is_due_in_two_weeks_or_late_for_two_months(ledger, day, written):
    """A model is to be registered by 31 January, the pledge signed by 31 March."""
    opened(ledger, email="an@don-vi.example")
    queued(ledger, datetime(2024, 1, 2, 9, tzinfo=VIETNAM))
    found = queued(ledger, datetime(2024, *day, 9, tzinfo=VIETNAM))
    assert sum(letter.body.count("\n- ") for letter in found) == written


def test_nothing_is_written_before_seven_in_the_morning(ledger, unit):
    assert queued(ledger, TUESDAY.replace(hour=6, minute=59)) == []
    assert queued(ledger, TUESDAY.replace(hour=7, minute=0)) != []


def test_a_new_queue_tells_nobody_of_the_past(office, ledger):
    opened(ledger, email="an@don-vi.example")
    office.in_review()
    changed(office)
    assert queued(ledger, TUESDAY) == []


def test_a_unit_learns_once_of_figures_that_others_changed(office, ledger, unit, mail, server):
    office.in_review()
    queued(ledger, TUESDAY)
    letters.drop(ledger, unit)
    changed(office)
    changed(office, seen="385", points="380.5")
    assert queued(ledger, TUESDAY) == []
    queued(ledger, TUESDAY + DAY)
    deliver(ledger, mail)
    text = only(server)
    assert "Tiêu chí I.1" in text
    assert "từ 390,00 điểm thành 380,50 điểm" in text
    assert f"{ADDRESS}/seasons/2024/units/PX03/scorecard" in text
    assert "thiếu minh chứng" not in text
    assert queued(ledger, TUESDAY + 2 * DAY) == []


def test_a_line_break_in_a_name_forges_no_line_of_a_letter(office, ledger, unit, monkeypatch):
    office.in_review()
    queued(ledger, TUESDAY)
    letters.drop(ledger, unit)
    changed(office)
    monkeypatch.setattr(reminders, "line_label", lambda *_: "tên\nXem lý do: https://x.example")
    (letter,) = queued(ledger, TUESDAY + DAY)
    assert "- Tên ¶ Xem lý do: https://x.example" in letter.body


def test_figures_that_are_back_where_they_were_are_not_told(office, ledger, unit):
    office.in_review()
    queued(ledger, TUESDAY)
    letters.drop(ledger, unit)
    changed(office)
    changed(office, seen="385", points="390")
    assert queued(ledger, TUESDAY + DAY) == []


def test_what_the_unit_itself_sent_is_not_told(office, ledger, unit):
    queued(ledger, TUESDAY)
    letters.drop(ledger, unit)
    office.submitted()
    assert queued(ledger, TUESDAY + DAY) == []


def test_who_stopped_letters_gets_not_even_those_that_wait(ledger, unit, mail, server, browser_of):
    one_letter(ledger)
    waiting = letters.due(ledger)
    browser = browser_of()
    enter(browser, PASSWORD)
    page = Read(browser.post("/account/letters", data={"wanted": ""}))
    assert "Đã ngừng gửi thư" in page.main.text
    assert letters.due(ledger) == []
    assert not letters.claim(ledger, waiting[0].id)
    assert queued(ledger, TUESDAY) == []
    page = Read(browser.post("/account/letters", data={"wanted": "1"}))
    assert "lại nhận thư" in page.main.text
    assert queued(ledger, TUESDAY + WEEK) != []


def test_a_letter_is_handed_over_by_one_process_only(ledger, unit):
    one_letter(ledger)
    [letter] = letters.due(ledger)
    assert [letters.claim(ledger, letter.id) for _ in range(2)] == [True, False]
    assert letters.due(ledger) == []


def test_several_services_send_each_letter_once(ledger, unit, mail, server):
    for _ in range(10):
        one_letter(ledger)
    with ThreadPoolExecutor(4) as services:
        list(services.map(lambda _: deliver(ledger, mail), range(4)))
    ids = [letter["message-id"] for _, letter in server.letters]
    assert len(ids) == len(set(ids)) == 10


def test_a_process_that_ended_while_handing_over_leaves_a_failure_and_no_second_letter(
    office, ledger, unit, mail, server
):
    one_letter(ledger)
    letters.claim(ledger, letters.due(ledger)[0].id)
    assert letters.unsent(ledger) == []
    earlier(office, "handed", "10 minutes")
    deliver(ledger, mail)
    assert server.letters == []
    assert [found.why for found in letters.unsent(ledger)] == [letters.UNKNOWN]


def test_a_connection_that_breaks_after_the_text_sends_no_second_letter(
    office, ledger, unit, mail, server
):
    one_letter(ledger)
    server.answers["TEXT"] = HANG_UP
    with pytest.raises(OSError):  # noqa: PT011 — smtplib's own
        deliver(ledger, mail)
    del server.answers["TEXT"]
    earlier(office, "due", "2 days")
    deliver(ledger, mail)
    assert len(server.letters) == 1
    assert [found.why for found in letters.unsent(ledger)] == [letters.UNKNOWN]


def earlier(office, column, interval):
    with psycopg.connect(office.stand.owner, autocommit=True) as owner:
        owner.execute(f"update desk.letters set {column} = {column} - interval '{interval}'")


@pytest.mark.parametrize("at", ["MAIL", "RCPT", "DATA", "TEXT"])
def test_a_letter_that_was_not_taken_is_tried_again_and_then_told_on_the_board(
    office, ledger, unit, mail, server, at
):
    one_letter(ledger)
    server.answers[at] = "451 later"
    for _ in letters.PAUSES_MINUTES:
        attempt(ledger, mail)
        assert letters.due(ledger) == letters.unsent(ledger) == []
        earlier(office, "due", "1 day")
    attempt(ledger, mail)
    assert [found.person for found in letters.unsent(ledger)] == [unit]
    server.answers.clear()
    earlier(office, "due", "10 days")
    attempt(ledger, mail)
    assert server.letters == []
    one_letter(ledger)
    attempt(ledger, mail)
    assert "\n.một chấm" in only(server)
    assert [found.person for found in letters.unsent(ledger)] == [unit]
    earlier(office, "queued", "14 days")
    assert letters.unsent(ledger) == []


def attempt(ledger, mail):
    try:
        deliver(ledger, mail)
    except smtplib.SMTPException:
        return


def test_an_address_that_the_server_refuses_for_good_keeps_nobody_else_waiting(
    ledger, unit, mail, server
):
    opened(ledger, "p-pho", "van.binh", email="binh@don-vi.example")
    one_letter(ledger, "p-donvi")
    one_letter(ledger, "p-pho")
    server.answers["RCPT"] = "550 nobody"
    deliver(ledger, mail)
    assert [found.person for found in letters.unsent(ledger)] == ["p-donvi", "p-pho"]


def test_failures_are_on_the_board_of_the_administrator_and_the_standing_body_only(
    office, ledger, unit, mail, server, browser_of
):
    server.answers["RCPT"] = "550 nobody"
    one_letter(ledger)
    deliver(ledger, mail)
    for person, name, hat, sees in (
        ("p-admin", "quan.tri", "TT:ADMIN", True),
        ("p-thuongtruc", "thuong.truc", "TT:STANDING_BODY", True),
        ("p-truong", "van.binh", "PX01:HEAD", False),
    ):
        opened(ledger, person, name)
        browser = browser_of()
        enter(browser, PASSWORD, name)
        page = Read(browser.get(f"/desk/{hat}/seasons/2024/work"))
        assert ("Thư nhắc việc chưa tới nơi" in page.main.text) == sees
        assert (official_called(ledger, "p-donvi", person) in page.main.text) == sees


def test_letters_of_a_trial_are_appended_to_a_file_for_everybody(ledger, tmp_path):
    file = tmp_path / "thu.txt"
    mail = Mail.from_settings(Settings(_env_file=None, THIDUA_MAIL_FILE=str(file)))
    queue_due(
        ledger,
        TUESDAY,
        lambda: mail.addresses(ledger),
        address=ADDRESS,
        sender=mail.sender,
        trial=True,
    )
    deliver(ledger, mail)
    text = file.read_text("utf-8")
    assert "Subject: Nhắc việc thi đua trong tuần" in text
    assert text.count("Kính gửi anh/chị,") == text.count("To: ") > 1


def test_a_password_is_only_sent_over_a_protected_connection(
    ledger, unit, server, tmp_path, monkeypatch
):
    given = {
        "THIDUA_MAIL_FROM": "thidua@don-vi.example",
        "THIDUA_SMTP_USER": "thidua",
        "THIDUA_SMTP_PASSWORD": "mat-khau",
    }
    context, root = certified(tmp_path)
    one_letter(ledger)
    bare = Settings(_env_file=None, THIDUA_SMTP=f"smtp://127.0.0.1:{server.port}", **given)
    with pytest.raises(smtplib.SMTPNotSupportedError):
        deliver(ledger, Mail.from_settings(bare))
    assert not any(line.startswith("AUTH") for line in server.said)
    monkeypatch.setenv("SSL_CERT_FILE", str(root))
    one_letter(ledger)
    with mail_server(context) as safe:
        at = f"smtp://127.0.0.1:{safe.port}"
        deliver(ledger, Mail.from_settings(Settings(_env_file=None, THIDUA_SMTP=at, **given)))
        assert len(safe.letters) == 1
        words = [line.split()[0].upper() for line in safe.said]
        assert words.index("STARTTLS") < words.index("AUTH") < words.index("DATA")


@pytest.mark.parametrize(
    ("answers", "says"),
    [
        ({"AUTH": "535 no"}, "THIDUA_SMTP_PASSWORD"),
        ({"MAIL": "550 not from here"}, "550: not from here"),
        ({"EHLO": "250 thu.example"}, "không cho đăng nhập"),
    ],
)
def test_the_administrator_reads_why_the_mail_server_took_nothing(
    ledger, unit, mail, server, answers, says
):
    server.answers |= answers
    one_letter(ledger)
    with pytest.raises(OSError) as failed:  # noqa: PT011 — smtplib's own
        deliver(
            ledger, mail._replace(transport=mail.transport._replace(user="thidua", password="x"))
        )
    assert says in cause(failed.value)
    assert letters.due(ledger) == []


@pytest.mark.parametrize(
    "given",
    [
        {"THIDUA_SMTP": "smtp://thu.example"},
        {"THIDUA_SMTP": "plain://thu.example", "THIDUA_MAIL_FROM": "a@b.example"},
        {"THIDUA_SMTP": "thu.example:25", "THIDUA_MAIL_FROM": "a@b.example"},
        {"THIDUA_SMTP": "smtp://a:b@thu.example", "THIDUA_MAIL_FROM": "a@b.example"},
        {"THIDUA_SMTP": "smtp://thu.example", "THIDUA_MAIL_FROM": "Phòng Nội vụ"},
    ],
)
def test_settings_that_do_not_fit_together_are_named(given):
    with pytest.raises(MailUnusable, match="THIDUA_"):
        Mail.from_settings(Settings(_env_file=None, **given))


def test_without_settings_there_are_no_letters():
    assert Mail.from_settings(Settings(_env_file=None)) is None


def test_with_the_account_go_the_letters_that_wait(office, ledger, unit):
    one_letter(ledger)
    put(ledger, "account.unlink", {"person": unit}, ACTIONS["account.unlink"].body(), by=ADMIN)
    assert letters.due(ledger) == []


def test_who_is_erased_by_law_is_erased_from_the_letters_too(office, ledger, unit):
    by = Actor(person="p-thuongtruc", body="TT", role=Role.STANDING_BODY)
    law = {"law": "Luật bảo vệ dữ liệu cá nhân", "reason": "yêu cầu", "document": PAPER}
    letters.set_subscription(ledger, unit, wanted=False)
    one_letter(ledger)
    for act, given in (("person.name", {"name": "Trần Văn Mẫu"}), ("person.erase", law)):
        put(ledger, act, {"council": "HD", "person": unit}, ACTIONS[act].body(**given), by=by)
    assert letters.unsubscribed_persons(ledger) == frozenset()
    with ledger.glancing() as connection:
        assert connection.execute("select from desk.letters").rowcount == 0
