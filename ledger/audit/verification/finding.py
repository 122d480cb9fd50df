"""Findings of a verification, and the exit code of each kind."""

import json
from typing import NamedTuple

from ledger.audit.evidence import findings as codes
from ledger.kernel.bilingual import both, english_of, join_messages, prefer_english

UNREADABLE = "unreadable"
"""An event or a stream cannot be read, so the checks that need it are left out."""
SIGNED = "signed entries"
"""An event lacks its entry, or the application did not sign the event as it is."""
REGULATION = "regulation"
"""A season adopted a regulation whose text is not the one shipped."""
UNCHECKABLE = "cannot be checked"
"""Something is missing that is needed to decide."""
TRUST = "trust"
"""A published checkpoint lacks signatures of the log or its witnesses."""
MISSING_KEY = "missing key"
"""This host lacks the public key of some entries, which may well be the ledger's own."""
FOREIGN_KEY = "foreign key"
"""Some entries are signed by a key that the verifier has reason not to trust."""
FORK = "fork"
"""The ledger does not continue a history that was signed, cosigned, promised or kept."""
TIMES = "times"
"""An event bears a time that the witnesses' cosignatures rule out."""
CLOCK = "clock"
"""The last event's time is in the future, so either that time or the clock is wrong."""
ERASED = "erased"
"""Not an error: data erased by a lawful order."""
REMARK = "remark"
"""Not an error: something worth knowing."""
_CODES = {
    REMARK: codes.SOUND,
    REGULATION: codes.UNDECIDED,
    UNCHECKABLE: codes.UNDECIDED,
    CLOCK: codes.UNDECIDED,
    MISSING_KEY: codes.UNDECIDED,
    TRUST: codes.UNTRUSTED,
    FOREIGN_KEY: codes.UNTRUSTED,
    FORK: codes.FORKED,
    ERASED: codes.ERASED,
}


WHOLE_LEDGER = both("sổ cái", "the ledger")
"""The place of a finding that concerns no single event."""


_VERDICTS = {
    codes.SOUND: "VALID: no discrepancy was found",
    codes.TAMPERED: "TAMPERED WITH: something contradicts the signed log",
    codes.UNDECIDED: "UNDECIDED: something is missing or cannot be read",
    codes.UNTRUSTED: "NOT TRUSTED: signatures or witnesses do not satisfy the policy",
    codes.FORKED: "FORKED OR ROLLED BACK: two signed checkpoints contradict each other",
    codes.ERASED: "VALID, with parts erased by orders on record",
}


def verdict_line(code: int) -> str:
    """Return the last line of a ledger's verification, which scripts read."""
    says = "sổ cái đúng: không có sai lệch nào" if code == codes.SOUND else codes.VERDICTS[code]
    return both(f"KẾT LUẬN {code}: {says}", f"VERDICT {code}: {_VERDICTS[code]}")


def at_event(position: int) -> str:
    """Return the place of a finding at one event."""
    return both(f"vị trí {position}", f"event {position}")


class Discrepancy(NamedTuple):
    """The check that found something, the place, and in Vietnamese what is wrong there."""

    check: str
    where: str
    says: str

    @property
    def code(self) -> int:
        """Return its exit code (`ledger.audit.evidence.findings`)."""
        return _CODES.get(self.check, codes.TAMPERED)

    @property
    def blocks_startup(self) -> bool:
        """Return whether the service must not start.

        It may start if the ledger is sound and only the program ships another regulation. It may
        also start with unknown keys, because each read refuses the events that it cannot check.
        """
        return self.check not in {REGULATION, MISSING_KEY, FOREIGN_KEY}

    @property
    def line(self) -> str:
        """Return the finding as one line, which carries English if its message does."""
        english = english_of(self.says)
        check = "" if self.check == REMARK else f"{self.check}: "
        return both(
            join_messages("", [f"{check}{self.where}: ", self.says]),
            english and join_messages("", [f"{check}{prefer_english(self.where)}: ", english]),
        )

    def as_json(self) -> str:
        """Return the finding as one line of JSON."""
        return json.dumps({**self._asdict(), "code": self.code}, ensure_ascii=False)
