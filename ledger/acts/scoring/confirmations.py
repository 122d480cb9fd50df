"""Confirmations (cùng rà soát): the Deputy confirms what the Head changed alone in the review.

Clause B.II.2 has a cluster's Head and Deputy review its members' scorecards (cards) together. The
Head's change is valid at once; a missing confirmation is reported as a finding and blocks nothing.
"""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.faults import with_path_prefix
from ledger.acts.guard import card_allows
from ledger.acts.lookups import CLUSTER_PATH, check_handled_units, handled_units
from ledger.acts.offering import HEADS, Offering
from ledger.acts.required_fields import NeededWhen
from ledger.acts.rights import DEPUTY, HEAD
from ledger.acts.scoring.bulk_commands import Units
from ledger.acts.scoring.scorecards import CARD_STREAM
from ledger.aggregates.scorecard import ChangesConfirmed, Scorecard, head_only_changes
from ledger.journal.journal import Act, Receipt
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused
from ledger.kernel.terms import ClusterCode, Document, SeasonCode
from ledger.kernel.topics import clause_about

_CONFIRM = "cluster.confirm-changes"


@act(
    _CONFIRM,
    CLUSTER_PATH + "/change-confirmations",
    says="Xác nhận đã cùng cụm, khối trưởng rà soát",
    records="scorecard.changes-confirmed",
    about="score.review",
    may=(DEPUTY, HEAD),
    offer=Offering(needs=(HEADS,), cards=lambda card, _: head_only_changes(card.past).unconfirmed),
    entering="FILE",
)
def confirm_changes(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    units: Units = (),
    document: Annotated[
        Document | None,
        Called("Văn bản cả hai cùng ký", "Thay cho việc cụm, khối phó tự xác nhận."),
        NeededWhen("khi cụm, khối trưởng ghi thay cụm, khối phó"),
    ] = None,
) -> Receipt:
    """Confirm the Head's changes on these cards, or on all that wait for it.

    The Head may record it from a document that both signed.
    """
    del cluster  # already resolved in `desk.scope`
    desk.faults.check_unique(units, field="units")
    cluster_units = check_handled_units(desk, units, "units")
    needs_document = desk.mandate.by.role is Role.HEAD

    def confirming(card: Scorecard) -> ChangesConfirmed:
        return card.confirm_changes(document=document, needs_document=needs_document)

    decisions = [
        (unit, with_path_prefix(confirming, "units", index))
        for index, unit in enumerate(units)
        if unit in cluster_units
    ]
    if not units:
        streams = [CARD_STREAM.format(season=season, unit=unit) for unit in handled_units(desk)]
        cards, rules = desk.states(Scorecard, streams), desk.scope.rules
        decisions = [
            (card.unit, confirming) for card in cards if card_allows(_CONFIRM, card, rules)
        ]
        if not decisions:
            raise Refused(
                both(
                    "không có thay đổi nào của cụm, khối trưởng đang chờ cụm, khối phó xác nhận",
                    "No change by the head awaits the deputy's confirmation.",
                ),
                under=clause_about("score.review"),
                field="units",
            )
    return desk.record(
        [
            Act(Scorecard, CARD_STREAM.format(season=season, unit=unit), decide)
            for unit, decide in decisions
        ]
    )
