"""Build the council's decision on a scorecard, with the reprimands that it deducts or gives back.

Three commands share this: a determination, a verification and a decision on a dispute. Each sets
new points for some criteria (lines), and may cite reprimands (papers), which are official letters
that cost a unit points. Reprimands reach the ledger in batches, and one letter may be listed in
several; its `places` are those entries. A reprimand's account says how many points it currently
costs on the scorecard. A withdrawal is the event that revoked a reprimand.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from decimal import Decimal
from typing import Annotated, Protocol

from ledger.acts.act import Desk
from ledger.acts.faults import with_line_paths
from ledger.acts.lookups import with_groups
from ledger.acts.scoring.reprimand_amounts import check_determination
from ledger.acts.scoring.reprimand_papers import (
    ApplicableReprimand,
    WithdrawnReprimand,
    account_at,
    load_applicable_reprimand,
    load_reprimand_accounts,
    load_withdrawal,
    with_accounts_applied,
)
from ledger.aggregates.scorecard import CouncilScoreDetermined, PaperCited, Scorecard
from ledger.aggregates.scorecard.terms import (
    Amount,
    BatchCode,
    BatchSeason,
    ReprimandCode,
    WithdrawnAt,
)
from ledger.journal.journal import Decided
from ledger.kernel.actors import Role
from ledger.kernel.fields import Called
from ledger.kernel.terms import CriterionCode, UnitCode
from ledger.kernel.values import DocumentRef, Value, numbers_cited
from ledger.projections.reprimand_account import Accounts


class Cited(Value):
    """A reprimand document where a batch brought it, with the points that it moves on a line."""

    batch: BatchCode
    document: ReprimandCode
    batch_season: BatchSeason | None = None
    criterion: CriterionCode | None = None
    amount: Amount | None = None


class CitedForUnit(Cited):
    """A reprimand document that moves points of one of the units that it names."""

    unit: UnitCode


CitedPapers = Annotated[
    tuple[Cited, ...],
    Called("Văn bản phê bình", "Văn bản phê bình, nhắc nhở bị trừ điểm, hoặc được trả lại điểm."),
]
Withdrawals = Annotated[
    tuple[WithdrawnAt, ...],
    Called("Văn bản bị thu hồi", "Số của các sự kiện thu hồi văn bản đã trừ điểm."),
]


class NewFigure(Protocol):
    """The new points of one criterion, as any of the three commands gives them."""

    @property
    def criterion(self) -> str:
        """Its code."""

    @property
    def points(self) -> Decimal:
        """Its new points."""

    @property
    def seen(self) -> Decimal | None:
        """The points that the author saw."""


def build_determination(  # noqa: PLR0913 — each is a fact of the event
    desk: Desk,
    unit: str,
    lines: Sequence[NewFigure],
    *,
    reprimands: Mapping[int, Cited],
    withdrawals: Mapping[int, int],
    document: DocumentRef | None,
    reason: str | None,
    for_other: bool,
    cited_numbers: str | None = None,
    dispute: str | None = None,
    itemises: Mapping[str, bool | None] | None = None,
    alongside: Collection[str] = (),
) -> tuple[Callable[[Scorecard], Decided | Sequence[Decided]], dict[str, int]]:
    """Return the decision function for a unit's scorecard, and the stream versions that it needs.

    `reprimands` and `withdrawals` (event positions) are keyed by their index in the request, for
    error paths. `for_other` says that an increase is not a refund for a reprimand.

    Points may also be stated for a whole group of criteria. `itemises` says, by criterion, whether
    its change is already included in such points. `alongside` names the groups whose points the
    same document states in other events.
    """
    season = str(desk.scope.season)
    papers, withdrawn_papers = _load_papers(desk, unit, reprimands, withdrawals)
    relies_on: dict[str, int] = {}
    for paper in papers:
        relies_on |= paper.relies_on
    for withdrawn_paper in withdrawn_papers:
        relies_on |= withdrawn_paper.relies_on
    accounts: Accounts = {}
    if papers or withdrawn_papers:
        current_card = desk.state(Scorecard, Scorecard.stream_id(season, unit))
        accounts = load_reprimand_accounts(desk, current_card)
        relies_on[current_card.stream] = current_card.version
    citations = [  # not strict: `papers` is empty if the request has errors
        PaperCited(paper.document.printed, paper.places, reference.criterion, reference.amount)
        for paper, reference in zip(papers, reprimands.values(), strict=False)
    ]
    citable_again = _citable_again(citations, lines, accounts)
    cited_withdrawals = [paper.withdrawal for paper in withdrawn_papers]

    def decision(card: Scorecard) -> CouncilScoreDetermined:
        # A line may name a group of criteria, so the card must know which criteria that covers.
        card = with_groups(desk, card, [line.criterion for line in lines])
        # The card alone does not know what each reprimand still costs.
        card_with_accounts = with_accounts_applied(
            card, accounts, withdrawn=cited_withdrawals, free=citable_again
        )
        event = card_with_accounts.determine(
            {line.criterion: line.points for line in lines},
            seen={line.criterion: line.seen for line in lines},
            document=document,
            reason=reason,
            dispute=dispute,
            papers=citations,
            withdrawals=cited_withdrawals,
            rules=desk.scope.rules,
            # The secretariat (standing body) comes here when it verifies scores, and also when a
            # correction replays one line of a verification through the council's command.
            by_standing_body=desk.mandate.by.role is Role.STANDING_BODY and not dispute,
            cited_numbers=numbers_cited(cited_numbers or ""),
            for_other=for_other,
            itemises=itemises,
            alongside=alongside,
            replays=desk.replays,
        )
        if not desk.replays:  # only new commands are checked against the accounts
            check_determination(card, event, accounts)
        return event

    # Make the decision's errors point to the reprimands' and withdrawals' indexes in the request.
    reprimand_paths = [("reprimands", index) for index in reprimands]
    withdrawal_paths = [("withdrawals", index) for index in withdrawals]
    decision_with_paths = with_line_paths(decision, "reprimands", reprimand_paths)
    return with_line_paths(decision_with_paths, "withdrawals", withdrawal_paths), relies_on


def _load_papers(
    desk: Desk, unit: str, reprimands: Mapping[int, Cited], withdrawals: Mapping[int, int]
) -> tuple[list[ApplicableReprimand], list[WithdrawnReprimand]]:
    """Load the cited reprimands and withdrawals; return none if the request has any error."""
    papers = list[ApplicableReprimand]()
    withdrawn_papers = list[WithdrawnReprimand]()
    desk.faults.check_unique(map(str, withdrawals.values()), field="withdrawals")
    for index, reference in reprimands.items():
        season = reference.batch_season or str(desk.scope.season)
        with desk.faults.at("reprimands", index):
            papers.append(
                load_applicable_reprimand(desk, unit, season, reference.batch, reference.document)
            )
    for index, position in withdrawals.items():
        with desk.faults.at("withdrawals", index):
            withdrawn_papers.append(load_withdrawal(desk, position, unit=unit))
    if desk.faults:  # with gaps in the list, the decision would report wrong indexes
        return [], []
    return papers, withdrawn_papers


def _citable_again(
    citations: Sequence[PaperCited], lines: Sequence[NewFigure], accounts: Accounts
) -> list[Sequence[tuple[str, str]]]:
    """Return the batch entries of the cited reprimands that the card must treat as not applied.

    A scorecard refuses a reprimand that it has already applied. These are the exceptions.
    """
    gains = [(line.criterion, line.points - line.seen) for line in lines if line.seen is not None]
    raised_criteria = {criterion for criterion, gain in gains if gain > 0}
    lowered_criteria = {criterion for criterion, gain in gains if gain < 0}
    citable_entries: list[Sequence[tuple[str, str]]] = []
    for citation in citations:
        account = account_at(accounts, citation.batch_entries)
        charged_criteria = {cost.criterion for cost in account.outstanding_costs}
        costs_nothing_now = not charged_criteria
        restores_points = charged_criteria & raised_criteria
        deducts_further_amount = citation.amount and charged_criteria & lowered_criteria
        if costs_nothing_now or restores_points or deducts_further_amount:
            citable_entries.append(citation.batch_entries)
    return citable_entries
