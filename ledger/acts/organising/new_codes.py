"""Generate codes (mã do sổ đặt): from the name for organisations, and at random for people."""

from collections.abc import Iterable
from secrets import token_hex

from ledger.acts.lookups import KINDS_SHARING_CODES
from ledger.kernel import patterns as re
from ledger.kernel.actors import CITY
from ledger.kernel.values import fold_accents
from ledger.ledger import Ledger

_MAX_LENGTH = 32


def code_from_name(name: str, taken_codes: Iterable[str] = ()) -> str:
    """Return a code for a name that is none of those taken, in whichever case.

    A long name keeps its last words, which tell it from others, and the initials of those before.

    >>> code_from_name("Trường Mầm non Hoa Sen"), code_from_name("Tổ 1", ["to-1"])
    ('TRUONG-MAM-NON-HOA-SEN', 'TO-1-2')
    >>> code_from_name("Trường Tiểu học và Trung học cơ sở Mẫu Đông")
    'TTH-VA-TRUNG-HOC-CO-SO-MAU-DONG'
    """
    words = re.findall("[A-Z0-9]+", fold_accents(name).upper()) or ["MA"]
    # Messages display codes as names, so a code such as «2026» or «A» could match ordinary text.
    if len(words) == 1:
        words.insert(0, "MA")
    shorter = (
        "-".join(filter(None, ("".join(word[0] for word in words[:count]), *words[count:])))
        for count in range(len(words))
    )
    stem = next((code for code in shorter if len(code) <= _MAX_LENGTH), words[0][:_MAX_LENGTH])
    used_codes = {code.upper() for code in taken_codes}
    candidates = (
        f"{stem}-{number}" if number > 1 else stem for number in range(1, len(used_codes) + 2)
    )
    return next(code for code in candidates if code not in used_codes)


class CodeGenerator:
    """Makes codes for units, bodies, councils, clusters and party organisations.

    Each code is new to the ledger and is made only once. The same names in the same order get the
    same codes while the ledger stays the same, so a preview shows those that will be recorded.
    """

    def __init__(self, ledger: Ledger, taken_codes: Iterable[str] = ()) -> None:
        """Take the ledger, and the codes that are about to be recorded besides."""
        kinds = (*KINDS_SHARING_CODES, "party-organisation")
        streams = (stream for kind in kinds for stream in ledger.journal.streams(f"{kind}/"))
        self._taken = {CITY, *taken_codes, *(stream.partition("/")[2] for stream in streams)}

    def code_for(self, name: str) -> str:
        """Return a new code for a name."""
        code = code_from_name(name, self._taken)
        self._taken.add(code)
        return code


def person_code() -> str:
    """Return a random code for a person, which says nothing about them (ADR 14)."""
    return f"NG-{token_hex(6).upper()}"
