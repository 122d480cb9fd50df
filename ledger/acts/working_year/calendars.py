"""Commands that issue and revoke the secret URLs for subscribing to a cluster's calendar."""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.lookups import CLUSTER_PATH
from ledger.acts.offering import Offering
from ledger.acts.rights import HEAD, MEMBER, STANDING_BODY
from ledger.aggregates.calendar_feed import AddressLabel, CalendarFeed, SecretHash
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Actor, Role
from ledger.kernel.fields import CodeOf
from ledger.kernel.refusals import NotAllowed
from ledger.kernel.terms import ClusterCode, SeasonCode

FEED = CalendarFeed.stream_template


@act(
    "calendar.issue-address",
    CLUSTER_PATH + "/calendar-addresses",
    says="Cấp địa chỉ bí mật để theo dõi lịch nghĩa vụ",
    may=(HEAD, MEMBER, STANDING_BODY),
    entering="NEVER",
    stream=FEED,
    offer=Offering(creates=("calendar-address",)),
)
def issue_address(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    secret_sha256: SecretHash,
    label: AddressLabel | None = None,
) -> Receipt:
    """Issue an address whose secret only the author knows; the ledger gets its SHA-256."""
    return desk.on(CalendarFeed, season, cluster).decide(
        lambda feed: feed.issue(secret_sha256, issued_to=desk.mandate.by.body, label=label)
    )


@act(
    "calendar.revoke-address",
    CLUSTER_PATH + "/calendar-address-revocations",
    says="Thu hồi địa chỉ bí mật của lịch nghĩa vụ",
    may=(HEAD, MEMBER, STANDING_BODY),
    entering="NEVER",
    stream=FEED,
    locks="Địa chỉ đã thu hồi không dùng lại được; cần thì cấp địa chỉ khác.",
)
def revoke_address(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    secret_sha256: Annotated[SecretHash, CodeOf("calendar-address")],
) -> Receipt:
    """Revoke an address; its own body or unit, the Head and the standing body may do so."""
    feed = desk.ledger.state(CalendarFeed, season, cluster)
    issued_to = dict(feed.in_use).get(secret_sha256)
    if issued_to and not may_revoke(desk.mandate.by, issued_to):
        raise NotAllowed(
            f"địa chỉ này cấp cho {issued_to}; chỉ {issued_to}, cụm, khối trưởng và Thường trực "
            "Hội đồng TĐKT được thu hồi"
        )
    return desk.on(CalendarFeed, season, cluster).decide(
        lambda state: state.revoke(secret_sha256), relies_on={feed.stream: feed.version}
    )


def may_revoke(actor: Actor, issued_to: str) -> bool:
    """Return whether somebody may revoke an address that was issued to a body."""
    return issued_to == actor.body or actor.role in {Role.HEAD, Role.STANDING_BODY}
