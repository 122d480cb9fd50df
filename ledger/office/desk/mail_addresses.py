"""Mail addresses (địa chỉ thư): which texts every mail server takes as one."""

from ledger.kernel import patterns as re

LONGEST, LOCAL_PART_LONGEST = 254, 64

_ATOM = r"[A-Za-z0-9!#$%&'*+/=?^_`{|}~-]+"
_LABEL = r"[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?"
_MAILBOX = re.compile(rf"{_ATOM}(?:\.{_ATOM})*@{_LABEL}(?:\.{_LABEL})*")


def is_mail_address(text: str) -> bool:
    """Return whether a text is one mailbox of RFC 5321, 4.1.2, without quotes or an IP address.

    >>> is_mail_address("van.an+thidua@don-vi.vn"), is_mail_address("an@don-vi.vn.")
    (True, False)
    """
    return (
        len(text) <= LONGEST
        and text.find("@") <= LOCAL_PART_LONGEST
        and _MAILBOX.fullmatch(text) is not None
        and "=?" not in text  # headers would read it as an encoded word (RFC 2047)
    )
