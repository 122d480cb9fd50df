"""Delivery (gửi thư): hand the letters of the queue to the office's mail server, or to a file."""

import os
import smtplib
import ssl
import threading
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from datetime import datetime
from email.headerregistry import Address
from email.message import EmailMessage
from email.policy import SMTP, SMTPUTF8
from email.utils import parseaddr
from ipaddress import ip_address
from pathlib import Path
from typing import NamedTuple, Protocol, Self
from urllib.parse import urlsplit

from ledger.desk import letters, local_accounts
from ledger.desk.letters import QueuedLetter
from ledger.desk.reminders import queue_due
from ledger.ledger import DATABASE_AWAY, Ledger
from ledger.questions.directory import people
from ledger.settings import Settings
from ledger.system_errors import in_words, why
from ledger.values import VIETNAM

EVERY_SECONDS = 60.0
"""How often it is looked whether letters are due."""
ANSWER_SECONDS = 15.0
"""How long the mail server may take for each answer."""
STOP_SECONDS = 20.0

NO_SERVER = "chưa gửi được qua máy chủ thư của cơ quan"
REFUSED = "máy chủ thư không nhận thư cho địa chỉ này"
NO_ADDRESS = "địa chỉ thư không dùng được"
_DONE, _FORWARDED, _FOR_GOOD = 250, 251, 500
"""Answers of a mail server; from the last one on, trying again is of no use (RFC 5321, 4.2)."""
_PORTS = {"smtp": 587, "smtps": 465, "plain": 25}
_BY_DEFAULT = "Sổ cái thi đua <thidua@thidua.invalid>"


class MailUnusable(ValueError):  # noqa: N818 — an answer to the operator, not a fault
    """The settings for letters do not fit together; the text says why, in Vietnamese."""


class MailConnection(Protocol):
    """An open connection to what takes letters."""

    def begin(self, to: str) -> None:
        """Name the recipient of the next letter. SMTPResponseException: they are refused."""

    def hand_over(self, message: EmailMessage) -> None:
        """Hand over the letter itself. SMTPResponseException: it was refused, and not kept."""


class MailServer(NamedTuple):
    """A mail server, as the settings name it; `scheme` says how the connection is protected."""

    scheme: str
    host: str
    port: int
    user: str | None
    password: str | None
    sender: str

    @contextmanager
    def opened(self) -> Iterator[MailConnection]:
        """Connect and sign in. OSError, which smtplib's errors are: it was not possible."""
        own = self.sender.rpartition("@")[2]
        context = None if self.scheme == "plain" else ssl.create_default_context()
        if self.scheme == "smtps":
            smtp: smtplib.SMTP = smtplib.SMTP_SSL(
                self.host, self.port, own, timeout=ANSWER_SECONDS, context=context
            )
        else:
            smtp = smtplib.SMTP(self.host, self.port, own, timeout=ANSWER_SECONDS)
        try:
            if self.scheme == "smtp":
                smtp.starttls(context=context)
            if self.user:
                smtp.login(self.user, self.password or "")
            yield _SmtpLine(smtp, self.sender)
            with suppress(OSError):
                smtp.quit()
        finally:
            smtp.close()


class _SmtpLine:
    def __init__(self, smtp: smtplib.SMTP, sender: str) -> None:
        self._smtp, self._sender = smtp, sender

    def begin(self, to: str) -> None:
        self._smtp.ehlo_or_helo_if_needed()
        self._smtp.rset()
        code, says = self._smtp.mail(self._sender)
        if code != _DONE:
            raise smtplib.SMTPSenderRefused(code, says, self._sender)
        code, says = self._smtp.rcpt(to)
        if code not in {_DONE, _FORWARDED}:
            raise smtplib.SMTPResponseException(code, says)

    def hand_over(self, message: EmailMessage) -> None:
        code, says = self._smtp.data(message.as_bytes(policy=SMTP))
        if code != _DONE:
            raise smtplib.SMTPDataError(code, says)


class MailFile(NamedTuple):
    """A file that takes letters in the place of a mail server."""

    path: Path

    @contextmanager
    def opened(self) -> Iterator[MailConnection]:
        """Return what writes to the file."""
        yield self

    def begin(self, to: str) -> None:
        """Take any recipient."""

    def hand_over(self, message: EmailMessage) -> None:
        """Append the letter as people read it."""
        with self.path.open("ab") as file:
            file.write(message.as_bytes(policy=SMTPUTF8.clone(linesep="\n")) + b"\n\n")
            file.flush()
            os.fsync(file.fileno())


class Mail(NamedTuple):
    """What letters need: where they go, who sends them, and the public address for their links."""

    way: MailServer | MailFile
    sender: str
    email: str
    address: str

    @classmethod
    def by(cls, settings: Settings) -> Self | None:
        """Return what the settings say; None: no letters. MailUnusable: they are wrong."""
        sender, email = parseaddr(settings.mail_from or _BY_DEFAULT)
        if "@" not in email[1:-1]:
            raise MailUnusable(
                "THIDUA_MAIL_FROM cần có địa chỉ thư, như «Phòng Nội vụ <thidua@don-vi.vn>»"
            )
        of = sender or "Sổ cái thi đua", email, settings.address
        if settings.mail_file:
            return cls(MailFile(settings.mail_file), *of)
        if settings.smtp is None:
            return None
        if settings.mail_from is None:
            raise MailUnusable("có THIDUA_SMTP thì cần cả THIDUA_MAIL_FROM, địa chỉ của người gửi")
        return cls(_server(settings, email), *of)

    def addresses(self, ledger: Ledger) -> dict[str, str]:
        """Return the address of everybody who can get letters; a file takes them for anybody."""
        known = local_accounts.emails(ledger)
        if isinstance(self.way, MailFile):
            return {one.person: f"{one.person}@thidua.invalid" for one in people(ledger)} | known
        return known

    def message(self, letter: QueuedLetter, to: str) -> EmailMessage:
        """Return a letter as it is sent. ValueError: the address cannot be written."""
        message = EmailMessage()
        message["From"] = Address(self.sender, addr_spec=self.email)
        message["To"] = Address(addr_spec=to)
        message["Subject"] = letter.subject
        message["Date"] = letter.queued.astimezone(VIETNAM)
        domain = self.email.rpartition("@")[2]
        message["Message-ID"] = f"<{letter.id}.{letter.queued.timestamp():.6f}@{domain}>"
        message["Auto-Submitted"] = "auto-generated"  # so that no absence notice answers (RFC 3834)
        to_file = isinstance(self.way, MailFile)
        message.set_content(letter.body, cte="8bit" if to_file else "quoted-printable")
        return message


def _server(settings: Settings, sender: str) -> MailServer:
    try:
        at = urlsplit(settings.smtp or "")
        host, port = at.hostname or "", at.port or _PORTS[at.scheme]
    except (KeyError, ValueError):
        host = ""
    if not host or at.username or at.path.strip("/") or at.query:
        raise MailUnusable(
            "THIDUA_SMTP cần dạng smtp://máy-chủ:587 hoặc smtps://máy-chủ:465; tên và mật khẩu đặt "
            "ở THIDUA_SMTP_USER, THIDUA_SMTP_PASSWORD"
        )
    if at.scheme == "plain" and not _is_here(host):
        raise MailUnusable(
            "THIDUA_SMTP dạng plain:// không mã hóa, nên chỉ dùng cho máy chủ thư trên chính máy "
            "này, như plain://127.0.0.1:25"
        )
    user, password = settings.smtp_user, settings.smtp_password
    return MailServer(at.scheme, host, port, user, password, sender)


def _is_here(host: str) -> bool:
    with suppress(ValueError):
        return ip_address(host).is_loopback
    return host == "localhost"


def deliver(ledger: Ledger, mail: Mail, is_leaving: Callable[[], bool] = lambda: False) -> None:
    """Send the letters that are due.

    OSError: the mail server did not answer as it should; what it did not get is tried again later.
    """
    waiting = letters.due(ledger)
    if not waiting:
        return
    addresses = mail.addresses(ledger)
    try:
        with mail.way.opened() as line:
            while waiting and not is_leaving():
                if to := addresses.get(waiting[0].person):
                    _send(ledger, mail, line, waiting[0], to)
                else:
                    letters.drop(ledger, waiting[0].person)
                waiting.pop(0)
    except OSError:
        letters.put_off(ledger, [letter.id for letter in waiting], NO_SERVER)
        raise


def _send(ledger: Ledger, mail: Mail, line: MailConnection, letter: QueuedLetter, to: str) -> None:
    """Send one letter, or note why it was not taken. OSError: the connection is of no more use."""
    try:
        message = mail.message(letter, to)
        line.begin(to)
    except smtplib.SMTPSenderRefused:
        raise  # that is no fault of this recipient
    except smtplib.SMTPResponseException as refusal:
        return _refused(ledger, letter, refusal)
    except ValueError:
        return letters.end(ledger, letter.id, NO_ADDRESS)
    if not letters.claim(ledger, letter.id):
        return None
    # From here on the letter may arrive: whatever is interrupted, nobody sends it again.
    try:
        line.hand_over(message)
    except smtplib.SMTPResponseException as refusal:
        return _refused(ledger, letter, refusal)
    except OSError:
        letters.end(ledger, letter.id, letters.UNKNOWN)
        raise
    return letters.end(ledger, letter.id)


def _refused(ledger: Ledger, letter: QueuedLetter, refusal: smtplib.SMTPResponseException) -> None:
    if refusal.smtp_code >= _FOR_GOOD:
        letters.end(ledger, letter.id, REFUSED)
    else:
        letters.put_off(ledger, [letter.id], REFUSED, refused=True)


def cause(error: OSError) -> str:
    """Return for the administrator why letters could not be sent."""
    match error:
        case smtplib.SMTPAuthenticationError():
            return "máy chủ thư không nhận THIDUA_SMTP_USER và THIDUA_SMTP_PASSWORD"
        case smtplib.SMTPNotSupportedError():
            return f"máy chủ thư không mã hóa được, hoặc không cho đăng nhập: {error}"
        case smtplib.SMTPResponseException():
            says = error.smtp_error
            text = says.decode(errors="replace") if isinstance(says, bytes) else says
            return f"máy chủ thư trả lời {error.smtp_code}: {' '.join(text.split())}"
        case ssl.SSLCertVerificationError():
            return f"chứng thư của máy chủ thư không được tin: {error.verify_message}"
        case _ if error.filename is not None:
            return in_words(error)
        case _:
            return f"không gặp được máy chủ thư: {why(error)}"


class Delivering(AbstractContextManager["Delivering"]):
    """Queues and sends letters in a thread of its own, inside this context."""

    def __init__(self, ledger: Ledger, mail: Mail, failed: Callable[[Exception], None]) -> None:
        """Take what letters need, and what reports a failure to the administrator."""
        self._ledger, self._mail, self._failed = ledger, mail, failed
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, name="letters", daemon=True)

    def __enter__(self) -> Self:
        """Start."""
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        """Stop after the letter that is being sent."""
        self._stop.set()
        self._thread.join(STOP_SECONDS)

    def _run(self) -> None:
        while not self._stop.is_set():
            try:
                self._round()
            except DATABASE_AWAY:
                pass  # the check of the database reports it
            except Exception as error:  # noqa: BLE001 — later letters are sent all the same
                self._failed(error)
            self._stop.wait(EVERY_SECONDS)

    def _round(self) -> None:
        mail = self._mail
        queue_due(
            self._ledger,
            datetime.now(VIETNAM),
            lambda: mail.addresses(self._ledger).keys(),
            address=mail.address,
            sender=mail.sender,
            trial=isinstance(mail.way, MailFile),
        )
        deliver(self._ledger, mail, self._stop.is_set)
