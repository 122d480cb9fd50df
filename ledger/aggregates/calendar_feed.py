"""Secret URLs for subscribing to a cluster's calendar of obligations (lịch nghĩa vụ).

    CalendarAddressIssued -> CalendarAddressRevoked

A calendar program sends no credentials, so the URL (the "address") itself is the secret. The
requester chooses the secret and stores it. The ledger gets only its SHA-256, so that nobody can
subscribe by reading the journal. Revoking is final. A URL shows no more than its requester may
read, so it does not work while that person holds no role.
Stream: `calendar-feed/<season>/<cluster>`.
"""

import hmac
from dataclasses import dataclass, replace
from hashlib import sha256
from typing import Annotated, Self

from ledger.english.phrases import phrase
from ledger.kernel.events import AnyRecorded, Event, State
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused
from ledger.kernel.values import Code, OneLine, Sha256

SECRET_LENGTH = 32
"""The minimum length of a secret: 32 base64url characters hold 192 bits."""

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
    """An organisation or unit got a secret calendar URL; only the secret's hash is stored."""

    identity = ("secret_sha256",)
    sets = ()
    rests_on = ()

    secret_sha256: SecretHash
    issued_to: IssuedTo
    label: AddressLabel | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        label = f" ({self.label})" if self.label else ""
        return f"Cấp địa chỉ lịch nghĩa vụ cho {self.issued_to}{label}"


class CalendarAddressRevoked(
    Event, topic="calendar-feed.address-revoked.v1", called="thu hồi địa chỉ lịch nghĩa vụ"
):
    """A secret calendar URL was revoked."""

    identity = ("secret_sha256",)
    sets = ()
    rests_on = ()

    secret_sha256: SecretHash
    issued_to: IssuedTo

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return phrase("Thu hồi địa chỉ lịch nghĩa vụ đã cấp cho {body}", body=self.issued_to)


@dataclass(frozen=True, kw_only=True)
class CalendarFeed(
    State,
    kind="calendar-feed",
    key=("season", "cluster"),
    called="địa chỉ lịch nghĩa vụ của {1}, năm {0}",
):
    """The secret calendar URLs of one cluster and season.

    Attributes:
        in_use: The secret's hash and the recipient's code, for each URL that is not revoked.
        known: The hashes of all secrets ever issued, to prevent their reuse.
    """

    final = (
        "địa chỉ lịch nghĩa vụ không tuyên bố ghi nhầm, vì thu hồi là dứt khoát; hãy thu hồi địa "
        "chỉ này và cấp địa chỉ khác"
    )

    in_use: tuple[tuple[str, str], ...] = ()
    known: frozenset[str] = frozenset()
    takers: tuple[tuple[str, str], ...] = ()
    """The secret's hash and the person who requested it, for each URL."""

    def issue(
        self, secret_sha256: str, *, issued_to: str, label: str | None = None
    ) -> CalendarAddressIssued:
        """Issue a secret calendar URL. Raises Refused if the secret was ever used for this feed."""
        if secret_sha256 in self.known:
            raise Refused("địa chỉ này đã cấp; hãy tạo mã bí mật khác", field="secret_sha256")
        return CalendarAddressIssued(secret_sha256=secret_sha256, issued_to=issued_to, label=label)

    def revoke(self, secret_sha256: str) -> CalendarAddressRevoked:
        """Revoke a secret calendar URL for good. Raises Refused if no active URL has this hash."""
        issued_to = dict(self.in_use).get(secret_sha256)
        if issued_to is None:
            raise Refused("không có địa chỉ nào đang dùng với mã này", field="secret_sha256")
        return CalendarAddressRevoked(secret_sha256=secret_sha256, issued_to=issued_to)

    def accepts_secret(self, secret: str) -> bool:
        """Return whether a secret belongs to an active calendar URL, comparing in constant time."""
        digest = sha256(secret.encode()).hexdigest()
        matches = [hmac.compare_digest(digest, active_hash) for active_hash, _ in self.in_use]
        return any(matches)

    def requester_of(self, secret: str) -> str | None:
        """Return who requested the calendar URL with this secret, or None if it is not active."""
        if not self.accepts_secret(secret):
            return None
        return dict(self.takers)[sha256(secret.encode()).hexdigest()]

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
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
