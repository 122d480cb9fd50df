"""Commands that finalise points: the cluster agrees them, the council verifies or sets them.

A "card" is a unit's scorecard, a "line" one criterion, and a "figure" its points. `@act` registers
a command, `may` lists who can run it, and `offer` says when the UI offers it. `desk` is the
command's context. `relies_on` holds the versions of other streams that must not have changed.
`other_matter` confirms that a deduction does not repeat an earlier one citing the same document.
"""

from typing import Annotated

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.faults import with_line_paths, with_path_prefix
from ledger.acts.lookups import check_handled_units, cluster_meeting, scoring_kind, with_groups
from ledger.acts.offering import AGREEING, AT_PREPARATORY, Offering
from ledger.acts.required_fields import NeededWhen, Paper, Reason, Seen
from ledger.acts.rights import COUNCIL, DELEGATED, HEAD, STANDING_BODY
from ledger.acts.scoring.cited_numbers import CitedNumbers
from ledger.acts.scoring.determinations import CitedPapers, Withdrawals, build_determination
from ledger.acts.scoring.repeated_deductions import (
    OtherMatter,
    PointCut,
    cited_reprimand_keys,
    refuse_repeated_deductions,
)
from ledger.acts.scoring.scorecards import CARD_STREAM, SCORECARD_PATH
from ledger.aggregates.scorecard import CardStage, Scorecard, ScoresAgreed
from ledger.aggregates.scorecard.stages import (
    LOCKED_STAGES,
    RECOMPUTABLE_STAGES,
    stages_ready_for_agreement,
    stages_ready_for_council,
)
from ledger.aggregates.scorecard.terms import ForOther, Unsettled
from ledger.journal.journal import Act, Receipt
from ledger.kernel.fields import Called
from ledger.kernel.terms import (
    ClusterCode,
    CriterionCode,
    CriterionPoints,
    Document,
    Itemises,
    MeetingCode,
    SeasonCode,
    UnitCode,
)
from ledger.kernel.values import Value

AGREEMENT_LOCK_WARNING = (
    "Sau khi thống nhất, cụm, khối không điều chỉnh được điểm nữa; chỉ Hội đồng TĐKT còn quyết "
    "định được."
)
"""What the author of an agreement confirms before it is recorded."""


class Agreed(Value):
    """One card as the cluster agreed it; lines in `unsettled` wait for the council."""

    unit: UnitCode
    unsettled: Unsettled = ()


@act(
    "cluster.agree-scores",
    "seasons/{season}/clusters/{cluster}/agreements",
    says="Thống nhất kết quả chấm điểm",
    records="scorecard.scores-agreed",
    about="score.agree",
    may=(HEAD, DELEGATED),
    ends_with_season=True,
    locks=AGREEMENT_LOCK_WARNING,
    then=("year.report-agreed-scores", "scorecard.verify"),
    stages={CardStage.REVIEWED},
    offer=Offering(
        stages=stages_ready_for_agreement,
        cards=lambda card, _: card.leaves,
        needs=(AGREEING,),
        meetings=AT_PREPARATORY,
    ),
)
def agree(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    meeting: Annotated[
        MeetingCode | None, NeededWhen("khi quy định có họp thống nhất điểm")
    ] = None,
    cards: Annotated[
        tuple[Agreed, ...],
        Called("Các phiếu", "Từng đơn vị có phiếu được thống nhất."),
        Field(min_length=1),
    ],
    document: Document | None = None,
) -> Receipt:
    """Agree cards at the preparatory meeting or the conference; this locks them for the cluster."""
    del cluster  # it is the scope
    kind = scoring_kind(desk, season, meeting)
    meeting_state = cluster_meeting(desk, season, meeting, kind)
    meeting_stream = meeting_state.stream if meeting_state else None
    quorate = meeting_state.quorate if meeting_state else True
    units = [c.unit for c in cards]
    desk.faults.check_unique(units, field="cards")
    cluster_units = check_handled_units(desk, units, "cards")

    def agreeing(index: int, entry: Agreed) -> Act[Scorecard]:
        def decision(card: Scorecard) -> ScoresAgreed:
            return with_groups(desk, card, entry.unsettled).agree(
                meeting=meeting_stream,
                quorate=quorate,
                quorum_of=meeting_state.quorum_of if meeting_state else None,
                rules=desk.scope.rules,
                unsettled=entry.unsettled,
                document=document,
                by_meeting=desk.by_meeting,
                at_conference=kind == "YEAREND",
            )

        stream = CARD_STREAM.format(season=season, unit=entry.unit)
        return Act(Scorecard, stream, with_path_prefix(decision, "cards", index))

    acts = [agreeing(index, card) for index, card in enumerate(cards) if card.unit in cluster_units]
    return desk.record(
        acts, relies_on={meeting_state.stream: meeting_state.version} if meeting_state else None
    )


@act(
    "scorecard.verify",
    SCORECARD_PATH + "/verifications",
    says="Thẩm định điểm",
    records="scorecard.verified",
    about="score.council",
    may=(COUNCIL, STANDING_BODY),
    stream=CARD_STREAM,
    stages={CardStage.AGREED},
    offer=Offering(stages=stages_ready_for_council, cards=lambda card, _: card.leaves),
)
def verify(
    desk: Desk, season: SeasonCode, unit: UnitCode, *, document: Document | None = None
) -> Receipt:
    """Verify the agreed figures without changing them."""
    return desk.on(Scorecard, season, unit).decide(
        lambda card: card.verify(document=document, rules=desk.scope.rules)
    )


class Determined(Value):
    """A criterion as the council determines it; `seen` is the figure the council saw."""

    criterion: CriterionCode
    points: CriterionPoints
    seen: Seen = None
    itemises: Itemises = None


@act(
    "scorecard.determine",
    SCORECARD_PATH + "/determinations",
    says="Hội đồng quyết định điểm",
    records="scorecard.council-score-determined",
    about="score.council",
    may=(COUNCIL,),
    stream=CARD_STREAM,
    locks=(
        "Điểm Hội đồng đã quyết định thì đơn vị và cụm, khối không sửa được; chỉ một quyết "
        "định khác của Hội đồng thay được."
    ),
    offer=Offering(
        stages=lambda _: (
            RECOMPUTABLE_STAGES | LOCKED_STAGES | {CardStage.RETURNED, CardStage.CLOSED}
        ),
        cards=lambda card, _: card.leaves,
    ),
)
def determine(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    lines: Annotated[
        tuple[Determined, ...],
        Called("Từng tiêu chí", "Các tiêu chí Hội đồng quyết định và số điểm."),
        Field(min_length=1),
    ],
    document: Paper = None,
    reason: Reason = None,
    reprimands: CitedPapers = (),
    withdrawals: Withdrawals = (),
    cited_numbers: CitedNumbers = None,
    for_other: ForOther = False,
    other_matter: OtherMatter = False,
) -> Receipt:
    """Determine lines by a decision of the council; an award resting on them is flagged.

    A cut takes its points for the `reprimands` that it cites, and a raise gives theirs back. To
    answer the withdrawal of one that cost points, name its position in `withdrawals` (R-28).
    """
    desk.faults.check_unique((line.criterion for line in lines), field="lines")
    if not other_matter:
        grounds = reason, [document], cited_numbers, cited_reprimand_keys(season, reprimands)
        cuts = (PointCut(n.criterion, n.seen, n.points, *grounds) for n in lines if not n.itemises)
        refuse_repeated_deductions(
            desk, desk.state(Scorecard, Scorecard.stream_id(season, unit)), cuts
        )
    decision, relies_on = build_determination(
        desk, unit, lines, reprimands=dict(enumerate(reprimands)),
        withdrawals=dict(enumerate(withdrawals)), document=document, reason=reason,
        cited_numbers=cited_numbers, for_other=for_other,
        itemises={line.criterion: line.itemises for line in lines},
    )  # fmt: skip
    last_indexes = {line.criterion: index for index, line in enumerate(lines)}
    error_paths = [("lines", index) for index in last_indexes.values()]
    return desk.on(Scorecard, season, unit).decide(
        with_line_paths(decision, "lines", error_paths), relies_on=relies_on
    )
