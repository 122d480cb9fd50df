"""Classify an SMTP refusal (RFC 5321, 4.2) as about the sender or one email, and quote it.

Neither the code nor the SMTP command is enough: Postfix refuses a sender in its reply to
RCPT, and Gmail's daily quota has the 550 of an unknown mailbox. So the enhanced status
(RFC 3463) and the text are read too. Wrongly blaming the sender only delays emails.
"""

import smtplib
from enum import Enum, auto

from ledger.kernel import patterns as re

SHOWN_LENGTH = 300

_CLOSING, _SIGN_IN_FIRST, _PERMANENT = 421, 530, 500
_ADDRESS = re.compile(r"[^\s<>]+@[^\s<>]+")
_OF_SENDER = re.compile(
    r"^[45]\.(1\.[78]|4\.5)\b"  # the sender's mailbox, the sender's domain, congestion
    r"|sender|sending|send ?as|submission|client host|helo|authenticat|\brate\b|too m(any|uch)",
    re.IGNORECASE,
)
_OF_POLICY = re.compile(r"^5\.7\.|relay(ing)? (access|denied|not)|to relay", re.IGNORECASE)


class RefusalKind(Enum):
    """What a refusal is about."""

    SENDER = auto()
    """The sender or its rate: the next letter would be refused as well."""
    LETTER_FOR_NOW = auto()
    """This letter, for a passing reason or by a rule that the server's administrator can change."""
    LETTER_FOR_GOOD = auto()


def classify_refusal(reply: smtplib.SMTPResponseException) -> RefusalKind:
    """Return what a refusal is about."""
    text = _ADDRESS.sub("", _text(reply))
    if (
        isinstance(reply, smtplib.SMTPSenderRefused)
        or reply.smtp_code in {_CLOSING, _SIGN_IN_FIRST}
        or _OF_SENDER.search(text)
    ):
        return RefusalKind.SENDER
    if reply.smtp_code < _PERMANENT or _OF_POLICY.search(text):
        return RefusalKind.LETTER_FOR_NOW
    return RefusalKind.LETTER_FOR_GOOD


def quote_reply(reply: smtplib.SMTPResponseException) -> str:
    """Return a reply on one line. Addresses are left out: no erasure would reach them there."""
    text = _ADDRESS.sub("…", _text(reply))[:SHOWN_LENGTH]
    return f"máy chủ thư trả lời {reply.smtp_code}: {text}"


def _text(reply: smtplib.SMTPResponseException) -> str:
    says = reply.smtp_error
    text = says.decode(errors="replace") if isinstance(says, bytes) else says
    return " ".join("".join(c if c.isprintable() else " " for c in text).split())
