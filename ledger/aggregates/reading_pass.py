"""Reading pass (khóa đọc số liệu): an API key with which a program reads feeds and reports.

    PassIssued -> PassRevoked

The ledger receives only the secret's SHA-256. A reading pass belongs to the office, not to the
administrator who issued it. An acting pass (khóa ghi sổ) runs commands as the author of the event
that issued it. Passes are numbered from 1, and revoking is final. One stream: `reading-pass/1`.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import date, timedelta
from typing import Annotated, Literal, Self

from pydantic import Field

from ledger.english.phrases import phrase
from ledger.kernel.events import ERASABLE, AnyRecorded, Event, Recorded, State
from ledger.kernel.fields import STATED, Called
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.values import EffectiveDay, OneLine, Sha256, viet_day

MAX_PASS_LIFETIME = timedelta(days=731)
"""A pass lasts two years at most, so that a forgotten pass expires by itself."""

PassNumber = Annotated[
    int, Called("Khóa số", "Số của khóa trong danh sách.", 1), Field(ge=1, le=1_000_000)
]
PassHash = Annotated[
    Sha256,
    Called(
        "Mã kiểm của khóa",
        "Mã SHA-256 của khóa; không gửi chính khóa.",
        "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08",
    ),
]
_NAME = Called("Tên khóa", "Máy nào, chương trình nào dùng khóa này.", "Excel của Văn phòng")
PassName = Annotated[OneLine, _NAME]
LastDay = Annotated[
    EffectiveDay, Called("Dùng đến hết ngày", "Lâu nhất là hai năm kể từ hôm nay.", "2025-12-31")
]
_Acting = Annotated[Literal[True] | None, Called("Khóa ghi sổ")]


def _pass_label(number: int, acting: _Acting) -> str:
    return phrase(
        "khóa ghi sổ số {number}" if acting else "khóa đọc số liệu số {number}", number=number
    )


class PassIssued(Event, topic="reading-pass.issued.v1", called="cấp khóa cho chương trình"):
    """An API key was issued that lets a program read feeds and reports, or act as the issuer."""

    identity = ("number",)
    sets = ()
    rests_on = ()

    number: PassNumber
    pass_sha256: PassHash
    until: LastDay
    name: Annotated[OneLine | None, _NAME, ERASABLE, STATED] = None
    acting: _Acting = None
    # The operator issued it from the command line.
    by_operator: Annotated[Literal[True] | None, Called("Do người vận hành cấp")] = None
    # The issuer had been chosen without credentials, before signing in was required.
    on_trial: Annotated[Literal[True] | None, Called("Cấp khi chưa phải đăng nhập")] = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return phrase(
            "Người vận hành cấp {name}, dùng đến hết ngày {until}"
            if self.by_operator
            else "Cấp {name}, dùng đến hết ngày {until}",
            name=_pass_label(self.number, self.acting),
            until=self.until,
        )


class PassRevoked(Event, topic="reading-pass.revoked.v1", called="thu hồi khóa của chương trình"):
    """An API key (pass) was permanently revoked."""

    identity = ("number",)
    sets = ()
    rests_on = ()

    number: PassNumber
    acting: _Acting = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return phrase("Thu hồi {pass_name}", pass_name=_pass_label(self.number, self.acting))


@dataclass(frozen=True, kw_only=True)
class ReadingPasses(
    State, kind="reading-pass", key=("number",), called="các khóa của chương trình"
):
    """All API keys (passes) ever issued, and the numbers of the revoked keys."""

    # These events cannot be voided; this is the message that refuses it.
    final = "việc cấp, thu hồi khóa không tuyên bố ghi nhầm; hãy thu hồi hoặc cấp khóa khác"

    revoked: frozenset[int] = frozenset()

    @property
    def issue_events(self) -> list[Recorded[PassIssued]]:
        """Return the `PassIssued` event of every API key, in order, even if expired or revoked."""
        return [recorded for recorded in self.past if isinstance(recorded.facts, PassIssued)]

    def valid_passes(self, today: date) -> Iterator[Recorded[PassIssued]]:
        """Yield the `PassIssued` event of each API key that is neither expired nor revoked."""
        for recorded in self.issue_events:
            if recorded.facts.number not in self.revoked and today <= recorded.facts.until:
                yield recorded

    def issue(self, pass_sha256: str, *, name: str, until: date, today: date) -> PassIssued:
        """Issue a read-only API key, given the hash of its secret.

        Raises Refused if the secret was used before, or `until` is past or over two years away.
        """
        faults = Faults()
        latest = today + MAX_PASS_LIFETIME
        faults.check(
            today <= until <= latest,
            f"ngày cuối của khóa phải từ {viet_day(today)} đến {viet_day(latest)}",
            field="until",
        )
        faults.check(
            all(pass_sha256 != other.facts.pass_sha256 for other in self.issue_events),
            "khóa này đã từng cấp; hãy tạo khóa khác",
            field="pass_sha256",
        )
        faults.refuse()
        number = len(self.issue_events) + 1
        return PassIssued(number=number, pass_sha256=pass_sha256, until=until, name=name)

    def revoke(self, number: int) -> PassRevoked:
        """Revoke an API key. Raises Refused if it does not exist or is already revoked."""
        if number in self.revoked or number > len(self.issue_events):
            raise Refused(f"khóa số {number} không có hoặc đã thu hồi", field="pass_number")
        return PassRevoked(number=number, acting=self.issue_events[number - 1].facts.acting)

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        if isinstance(recorded.facts, PassRevoked):
            return replace(self, revoked=self.revoked | {recorded.facts.number})
        return self


PASSES_STREAM = ReadingPasses.stream_id("1")
