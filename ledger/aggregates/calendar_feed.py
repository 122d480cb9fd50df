"""Calendar feed (lịch nghĩa vụ): the secret addresses at which a calendar can be subscribed to.

    CalendarAddressIssued -> CalendarAddressRevoked

A calendar program sends no credentials, so the address itself is the secret. Those who ask for one
choose the secret and keep it; the ledger gets only its SHA-256, so that nobody who reads the
journal can subscribe. Revoking is final. An address shows no more than the person who took it may
read, so it is closed while they hold no role. Stream: `calendar-feed/<season>/<cluster>`.
"""

import hmac
from dataclasses import dataclass, replace
from hashlib import sha256
from typing import Annotated, Self

from ledger.kernel.events import AnyRecorded, Event, State
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused
from ledger.kernel.values import Code, OneLine, Sha256

SECRET_LENGTH = 32
"""The fewest characters of a secret: 32 of base64url hold 192 bits."""

SecretHash = Annotated[
    Sha256,
    Called(
        "Mã kiểm của địa chỉ",
        "Mã SHA-256 của mã bí mật trong địa chỉ; không gửi chính mã bí mật.",
        "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08",
    ),
]
"""A secret's SHA-256 in lower-case hexadecimal."""
IssuedTo = Annotated[Code, Called("Cấp cho")]
AddressLabel = Annotated[
    OneLine, Called("Tên gợi nhớ", "Ai dùng địa chỉ này, để sau dễ nhận ra.", "Máy văn thư phường")
]


class CalendarAddressIssued(
    Event, topic="calendar-feed.address-issued.v1", called="cấp địa chỉ lịch nghĩa vụ"
):
    """A body or unit got a secret address; only the hash of the secret is kept."""

    identity = ("secret_sha256",)
    sets = ()
    rests_on = ()

    secret_sha256: SecretHash
    issued_to: IssuedTo
    label: AddressLabel | None = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        label = f" ({self.label})" if self.label else ""
        return f"Cấp địa chỉ lịch nghĩa vụ cho {self.issued_to}{label}"


class CalendarAddressRevoked(
    Event, topic="calendar-feed.address-revoked.v1", called="thu hồi địa chỉ lịch nghĩa vụ"
):
    """A secret address was revoked."""

    identity = ("secret_sha256",)
    sets = ()
    rests_on = ()

    secret_sha256: SecretHash
    issued_to: IssuedTo

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        return f"Thu hồi địa chỉ lịch nghĩa vụ đã cấp cho {self.issued_to}"


@dataclass(frozen=True, kw_only=True)
class CalendarFeed(
    State,
    kind="calendar-feed",
    key=("season", "cluster"),
    called="địa chỉ lịch nghĩa vụ của {1}, năm {0}",
):
    """The addresses in use, by the hash of their secret, and all earlier ones."""

    final = (
        "địa chỉ lịch nghĩa vụ không tuyên bố ghi nhầm, vì thu hồi là dứt khoát; hãy thu hồi địa "
        "chỉ này và cấp địa chỉ khác"
    )

    in_use: tuple[tuple[str, str], ...] = ()
    known: frozenset[str] = frozenset()
    takers: tuple[tuple[str, str], ...] = ()
    """The person who took each address, by the hash of its secret."""

    def issue(
        self, secret_sha256: str, *, issued_to: str, label: str | None = None
    ) -> CalendarAddressIssued:
        """Issue an address with a secret that was never used before."""
        if secret_sha256 in self.known:
            raise Refused("địa chỉ này đã cấp; hãy tạo mã bí mật khác", field="secret_sha256")
        return CalendarAddressIssued(secret_sha256=secret_sha256, issued_to=issued_to, label=label)

    def revoke(self, secret_sha256: str) -> CalendarAddressRevoked:
        """Revoke an address."""
        issued_to = dict(self.in_use).get(secret_sha256)
        if issued_to is None:
            raise Refused("không có địa chỉ nào đang dùng với mã này", field="secret_sha256")
        return CalendarAddressRevoked(secret_sha256=secret_sha256, issued_to=issued_to)

    def opens(self, secret: str) -> bool:
        """Tell whether a secret belongs to an address in use, in constant time."""
        given = sha256(secret.encode()).hexdigest()
        matches = [hmac.compare_digest(given, kept) for kept, _ in self.in_use]
        return any(matches)

    def taken_by(self, secret: str) -> str | None:
        """Return the person who took the address with a secret; None if it is not in use."""
        if not self.opens(secret):
            return None
        return dict(self.takers)[sha256(secret.encode()).hexdigest()]

    def after(self, recorded: AnyRecorded) -> Self:
        """Return the feed after one more event."""
        match recorded.facts:
            case CalendarAddressIssued() as e:
                row = (e.secret_sha256, e.issued_to)
                return replace(
                    self,
                    in_use=(*self.in_use, row),
                    known=self.known | {e.secret_sha256},
                    takers=(*self.takers, (e.secret_sha256, recorded.by.person)),
                )
            case CalendarAddressRevoked() as e:
                left = tuple(row for row in self.in_use if row[0] != e.secret_sha256)
                return replace(self, in_use=left)
            case _:
                return self
