"""Confirmations (cùng rà soát): the Deputy confirms what the Head changed alone in the review.

B.II.2 has both review together. The Head's change stands at once; a missing confirmation is a
finding and hinders nothing.
"""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.faults import of_part
from ledger.acts.guard import card_takes
from ledger.acts.lookups import cards_here, with_cards_here
from ledger.acts.needed import NeededWhen
from ledger.acts.offering import HEADS, Offering
from ledger.acts.rights import DEPUTY, HEAD
from ledger.acts.scoring.review import OF_CLUSTER
from ledger.acts.scoring.scorecards import CARD
from ledger.acts.scoring.whole_cluster import Units
from ledger.aggregates.scorecard import ChangesConfirmed, Scorecard, head_alone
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
    OF_CLUSTER + "/change-confirmations",
    says="Xác nhận đã cùng cụm, khối trưởng rà soát",
    records="scorecard.changes-confirmed",
    about="score.review",
    may=(DEPUTY, HEAD),
    offer=Offering(needs=(HEADS,), cards=lambda card, _: head_alone(card.past).waiting),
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
    del cluster  # it is the scope
    desk.faults.once(units, field="units")
    cluster_units = with_cards_here(desk, units, "units")
    needs_document = desk.mandate.by.role is Role.HEAD

    def confirming(card: Scorecard) -> ChangesConfirmed:
        return card.confirm_changes(document=document, needs_document=needs_document)

    decisions = [
        (unit, of_part(confirming, "units", index))
        for index, unit in enumerate(units)
        if unit in cluster_units
    ]
    if not units:
        streams = [CARD.format(season=season, unit=unit) for unit in cards_here(desk)]
        cards, rules = desk.states(Scorecard, streams), desk.scope.rules
        decisions = [
            (card.code(2), confirming) for card in cards if card_takes(_CONFIRM, card, rules)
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
            Act(Scorecard, CARD.format(season=season, unit=unit), decide)
            for unit, decide in decisions
        ]
    )
