"""Send the queued emails ("letters"; gửi thư) to the office's SMTP server, or to a file.

`delivering` runs a background thread that queues reminders and sends what is due, once a
minute. `letters.py` explains how each email is sent at most once.
"""

import smtplib
import ssl
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import datetime
from email.headerregistry import Address
from email.message import EmailMessage
from email.policy import SMTP, SMTPUTF8
from email.utils import parseaddr
from ipaddress import ip_address
from pathlib import Path
from typing import NamedTuple, Protocol, Self
from urllib.parse import quote, urlsplit

from ledger.accounts import local_accounts
from ledger.accounts.mail_addresses import is_mail_address
from ledger.kernel import durable
from ledger.kernel.system_errors import describe_os_error, os_error_reason
from ledger.kernel.values import VIETNAM
from ledger.ledger import DATABASE_AWAY, Ledger
from ledger.mail import letters
from ledger.mail.letters import QueuedLetter
from ledger.mail.mail_replies import RefusalKind, classify_refusal, quote_reply
from ledger.mail.reminders import queue_due
from ledger.questions.organising.directory import people
from ledger.settings import Settings

EVERY_SECONDS = 60.0
"""The interval between checks for letters that are due."""
ANSWER_SECONDS, LAST_ANSWER_SECONDS = 300.0, 600.0
"""How long the mail server may take for a reply, and for the one that follows a letter's text
(RFC 5321, 4.5.3.2)."""
STOP_SECONDS = 20.0
"""How long a service that is stopping waits for the letter that is being sent."""

NO_SERVER = "chưa gửi được qua máy chủ thư của cơ quan"
REFUSED = "máy chủ thư không nhận thư cho địa chỉ này"
NO_ADDRESS = "địa chỉ thư không dùng được"
NOT_WRITTEN = "chương trình gặp lỗi khi viết thư này"
_DONE, _FORWARDED, _CLOSING, _REFUSALS = 250, 251, 421, range(400, 600)
"""Replies of a mail server (RFC 5321, 4.2)."""
_ON_THE_WIRE = SMTP.clone(refold_source="none")
_IN_A_FILE = SMTPUTF8.clone(refold_source="none", linesep="\n")
"""Folding would turn a long `List-Unsubscribe` into encoded words, which no mail program reads."""
_PORTS = {"smtp": 587, "smtps": 465, "plain": 25}
_DEFAULT_SENDER = "Sổ cái thi đua <thidua@thidua.invalid>"


class MailUnusable(ValueError):  # noqa: N818 — an answer to the operator, not a fault
    """The settings for letters do not fit together; the text says why, in Vietnamese."""


class MailConnection(Protocol):
    """An open connection to a destination for letters: an SMTP server or a file."""

    def begin(self, recipient: str) -> None:
        """Name the next letter's recipient. Raises `SMTPResponseException` if refused."""

    def hand_over(self, message: EmailMessage) -> None:
        """Send the message. Raises `SMTPResponseException` if it was definitely refused."""


class MailServer(NamedTuple):
    """A mail server, as the settings name it; `scheme` says how the connection is protected."""

    scheme: str
    host: str
    port: int
    user: str | None
    password: str | None
    sender: str

    @contextmanager
    def connect(self) -> Iterator[MailConnection]:
        """Connect and sign in. Raises `OSError`, which includes smtplib's errors."""
        local_hostname = self.sender.rpartition("@")[2]
        context = None if self.scheme == "plain" else ssl.create_default_context()
        if self.scheme == "smtps":
            smtp: smtplib.SMTP = smtplib.SMTP_SSL(
                self.host, self.port, local_hostname, timeout=ANSWER_SECONDS, context=context
            )
        else:
            smtp = smtplib.SMTP(self.host, self.port, local_hostname, timeout=ANSWER_SECONDS)
        try:
            if self.scheme == "smtp":
                smtp.starttls(context=context)
            smtp.ehlo_or_helo_if_needed()  # Now, so that no letter is blamed for a refusal.
            if self.user:
                smtp.login(self.user, self.password or "")
            yield _SmtpConnection(smtp, self.sender)
            with suppress(OSError):
                smtp.quit()
        finally:
            smtp.close()


class _SmtpConnection:
    def __init__(self, smtp: smtplib.SMTP, sender: str) -> None:
        self._smtp, self._sender = smtp, sender

    def begin(self, recipient: str) -> None:
        code, says = self._smtp.rset()
        if code != _CLOSING:
            code, says = self._smtp.mail(self._sender)
        if code != _DONE:
            raise smtplib.SMTPSenderRefused(code, says, self._sender)
        code, says = self._smtp.rcpt(recipient)
        if code not in {_DONE, _FORWARDED}:
            raise smtplib.SMTPResponseException(code, says)

    def hand_over(self, message: EmailMessage) -> None:
        self._wait(LAST_ANSWER_SECONDS)
        try:
            code, says = self._smtp.data(message.as_bytes(policy=_ON_THE_WIRE))
        finally:
            self._wait(ANSWER_SECONDS)
        if code in _REFUSALS:
            raise smtplib.SMTPDataError(code, says)
        if code != _DONE:  # no refusal, so the letter may have been taken
            raise smtplib.SMTPServerDisconnected("câu trả lời không đọc được")

    def _wait(self, seconds: float) -> None:
        if self._smtp.sock:
            self._smtp.sock.settimeout(seconds)


class MailFile(NamedTuple):
    """A file that takes letters in the place of a mail server."""

    path: Path

    @contextmanager
    def connect(self) -> Iterator[MailConnection]:
        """Return what writes to the file."""
        yield self

    def begin(self, recipient: str) -> None:
        """Take any recipient."""

    def hand_over(self, message: EmailMessage) -> None:
        """Append the letter as readable text. A new file is private: it may hold invitations."""
        self.path.touch(0o600)
        durable.append_lines(self.path, message.as_bytes(policy=_IN_A_FILE) + b"\n\n")


class Mail(NamedTuple):
    """The mail configuration: destination, sender's name and email, and base URL for links."""

    transport: MailServer | MailFile
    sender: str
    email: str
    base_url: str

    @classmethod
    def from_settings(cls, settings: Settings) -> Self | None:
        """Read the settings; None if mail is off. Raises `MailUnusable` if they are invalid."""
        sender, email = parseaddr(settings.mail_from or _DEFAULT_SENDER)
        if not is_mail_address(email) or len(sender.splitlines()) > 1:
            raise MailUnusable(
                "THIDUA_MAIL_FROM cần đúng một địa chỉ thư, như «Văn phòng <thidua@don-vi.vn>»"
            )
        identity = sender or "Sổ cái thi đua", email, settings.address
        if settings.mail_file:
            return cls(MailFile(settings.mail_file), *identity)
        if settings.smtp is None:
            return None
        if settings.mail_from is None:
            raise MailUnusable("có THIDUA_SMTP thì cần cả THIDUA_MAIL_FROM, địa chỉ của người gửi")
        return cls(_server(settings, email), *identity)

    def addresses(self, ledger: Ledger) -> dict[str, str]:
        """Map each person to their email; when writing to a file, those without get a dummy."""
        emails = local_accounts.emails(ledger)
        if isinstance(self.transport, MailFile):
            return {
                user.person: f"{user.person}@thidua.invalid" for user in people(ledger)
            } | emails
        return emails

    def message(self, letter: QueuedLetter, recipient: str) -> EmailMessage:
        """Build the email. Raises `ValueError`, among others, if the address is malformed."""
        message = EmailMessage()
        message["From"] = Address(self.sender, addr_spec=self.email)
        message["To"] = Address(addr_spec=recipient)
        message["Subject"] = letter.subject
        message["Date"] = letter.queued_at.astimezone(VIETNAM)
        domain = self.email.rpartition("@")[2]
        message["Message-ID"] = f"<{letter.id}.{letter.queued_at.timestamp():.6f}@{domain}>"
        message["Auto-Submitted"] = "auto-generated"  # so that no absence notice answers (RFC 3834)
        if letter.secret:
            stop = quote(f"{self.base_url}{letters.STOP_PATH}/{letter.secret}", safe=":/[]")
            message.set_raw("List-Unsubscribe", f"<{stop}>")
            if stop.startswith("https:"):  # RFC 8058, 3.1
                message["List-Unsubscribe-Post"] = "List-Unsubscribe=One-Click"
        to_file = isinstance(self.transport, MailFile)
        message.set_content(letter.body, cte="8bit" if to_file else "quoted-printable")
        return message


def _server(settings: Settings, sender: str) -> MailServer:
    try:
        url = urlsplit(settings.smtp or "")
        host, port = url.hostname or "", url.port or _PORTS[url.scheme]
        host.encode("idna")  # as connecting does, where its error would be no OSError
    except KeyError, ValueError:
        host = ""
    if not host or url.username or url.path.strip("/") or url.query:
        raise MailUnusable(
            "THIDUA_SMTP cần dạng smtp://máy-chủ:587 hoặc smtps://máy-chủ:465; tên và mật khẩu đặt "
            "ở THIDUA_SMTP_USER, THIDUA_SMTP_PASSWORD"
        )
    if url.scheme == "plain" and not _is_loopback(host):
        raise MailUnusable(
            "THIDUA_SMTP dạng plain:// không mã hóa, nên chỉ dùng cho máy chủ thư trên chính máy "
            "này, như plain://127.0.0.1:25"
        )
    user, password = settings.smtp_user, settings.smtp_password
    if not f"{user}{password}".isascii():  # smtplib cannot send them
        raise MailUnusable("THIDUA_SMTP_USER và THIDUA_SMTP_PASSWORD chỉ được có chữ không dấu")
    return MailServer(url.scheme, host, port, user, password, sender)


def _is_loopback(host: str) -> bool:
    with suppress(ValueError):
        return ip_address(host).is_loopback
    return host == "localhost"


def deliver(ledger: Ledger, mail: Mail, is_leaving: Callable[[], bool] = lambda: False) -> None:
    """Send the letters that are due. A problem with one letter does not hold up the others.

    `is_leaving` returns True when the service is stopping. Raises `OSError` if the server fails
    or currently refuses this sender; unsent letters are retried later. Any other exception is a
    bug triggered by one letter, and is raised after the others were sent.
    """
    waiting = letters.due(ledger)
    if not waiting:
        return
    ledger.journal.wait_replicated()
    addresses = mail.addresses(ledger)
    is_connected, served_count, program_error = False, 0, None
    try:
        with mail.transport.connect() as connection:
            is_connected = True
            for letter in waiting:
                if is_leaving():
                    break
                if recipient := addresses.get(letter.person):
                    program_error = (
                        _send(ledger, mail, connection, letter, recipient) or program_error
                    )
                else:
                    letters.drop(ledger, letter.person)
                served_count += 1
    except OSError as error:
        ids = [letter.id for letter in waiting[served_count:]]
        fault = f"{NO_SERVER}; {cause(error)}"
        # A server that stops after some letters limits their rate: the next round goes on there.
        # One that stops at the first letter may stumble over it, so that one makes way for others.
        if is_connected and not served_count:
            letters.retry_later(ledger, ids[:1], fault)
        letters.hold(ledger, ids, fault, away=not is_connected)
        raise
    if program_error:
        raise program_error


def _send(
    ledger: Ledger, mail: Mail, connection: MailConnection, letter: QueuedLetter, recipient: str
) -> Exception | None:
    """Send one letter, or record why that failed. Return the exception if the cause was a bug.

    Raises `OSError` if no further letter can be sent over this connection.
    """
    is_claimed = False
    try:
        message = mail.message(letter, recipient)
        connection.begin(recipient)
        if is_claimed := letters.claim(ledger, letter.id):
            # From here on the letter may arrive: whatever is interrupted, nobody sends it again.
            connection.hand_over(message)
            letters.end(ledger, letter.id)
    except smtplib.SMTPResponseException as reply:
        if classify_refusal(reply) is not RefusalKind.SENDER:
            _record_refusal(ledger, letter, reply, is_claimed=is_claimed)
            return None
        if is_claimed:
            letters.release(ledger, letter.id)
        raise
    except OSError:
        if is_claimed:
            letters.end(ledger, letter.id, letters.UNKNOWN)
        raise
    except DATABASE_AWAY:
        raise
    except Exception as error:  # noqa: BLE001 — the mail library's errors have no common class
        if not is_mail_address(recipient):  # stored before addresses were checked
            letters.end(ledger, letter.id, NO_ADDRESS)
            return None
        letters.end(ledger, letter.id, NOT_WRITTEN)
        return error
    return None


def _record_refusal(
    ledger: Ledger, letter: QueuedLetter, reply: smtplib.SMTPResponseException, *, is_claimed: bool
) -> None:
    if classify_refusal(reply) is RefusalKind.LETTER_FOR_GOOD:
        letters.end(ledger, letter.id, f"{REFUSED}; {quote_reply(reply)}")
    else:
        letters.retry_later(ledger, [letter.id], quote_reply(reply), was_refused=is_claimed)


def cause(error: OSError) -> str:
    """Return for the administrator why letters could not be sent."""
    match error:
        case smtplib.SMTPAuthenticationError():
            return f"THIDUA_SMTP_USER và THIDUA_SMTP_PASSWORD không được nhận; {quote_reply(error)}"
        case smtplib.SMTPNotSupportedError():
            return f"máy chủ thư không mã hóa được, hoặc không cho đăng nhập: {error}"
        case smtplib.SMTPResponseException():
            return quote_reply(error)
        case ssl.SSLCertVerificationError():
            return f"chứng thư của máy chủ thư không được tin: {error.verify_message}"
        case _ if error.filename is not None:
            return describe_os_error(error)
        case _:
            return f"không gặp được máy chủ thư: {os_error_reason(error)}"


def queue_and_deliver(
    ledger: Ledger, mail: Mail, failed: Callable[[Exception], None], is_leaving: Callable[[], bool]
) -> None:
    """Queue the due reminders, then send all due letters. Errors are passed to `failed`."""

    def queue() -> None:
        queue_due(
            ledger,
            datetime.now(VIETNAM),
            lambda: mail.addresses(ledger).keys(),
            address=mail.base_url,
            sender=mail.sender,
            trial=isinstance(mail.transport, MailFile),
        )

    for step in (queue, lambda: deliver(ledger, mail, is_leaving)):
        try:
            step()
        except DATABASE_AWAY:
            pass  # the check of the database reports it
        except Exception as error:  # noqa: BLE001 — other letters are sent all the same
            failed(error)


@contextmanager
def delivering(ledger: Ledger, mail: Mail, on_error: Callable[[Exception], None]) -> Iterator[None]:
    """Queue and send letters in a thread; `on_error` reports a failure to the administrator."""

    def run() -> None:
        while not stop.is_set():
            queue_and_deliver(ledger, mail, on_error, stop.is_set)
            stop.wait(EVERY_SECONDS)

    stop = threading.Event()
    thread = threading.Thread(target=run, name="letters", daemon=True)
    thread.start()
    try:
        yield
    finally:
        stop.set()  # it stops after the letter that is being sent
        thread.join(STOP_SECONDS)
