"""Events of a scorecard (phiếu chấm điểm), and the records inside them.

The order in which they can happen and the decisions are in `ledger.aggregates.scorecard`.
"""

from decimal import Decimal
from typing import Annotated, Any, Literal

from pydantic import Field

from ledger.aggregates.scorecard.terms import (
    Accepted,
    AdjustedLayer,
    Amount,
    ClosedAs,
    ComputedPoints,
    Explanation,
    ExplanationAt,
    Lacking,
    ReliedOn,
    ReprimandCode,
    RequestedAt,
    Result,
    Submission,
    Successor,
    Unsettled,
    WithdrawnAt,
)
from ledger.kernel.code_names import name_codes
from ledger.kernel.dependence import AT_ITS_MEETING, cites, mentions, needs, steps
from ledger.kernel.events import ERASABLE, Event, StatedText
from ledger.kernel.fields import STATED, Called, CodeOf, Link
from ledger.kernel.setting import Sets
from ledger.kernel.terms import (
    Assumed,
    BatchNamed,
    ComputablePoints,
    Conflicted,
    CriteriaNamed,
    CriterionCode,
    CriterionPoints,
    DisputeNamed,
    Document,
    Documents,
    FromMinutes,
    MaxPoints,
    MeetingNamed,
    NotifiedOf,
    PointsAfter,
    PointsBefore,
    Scorer,
    TotalPoints,
    WithDeputy,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, DocumentRef, Points, Position, Text, Value, viet
from ledger.rulebook.formulas import LevelCode, MeasuredValue, Rule, highest_points
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.scale import SHIPPED_SCALE, Rescaling, Scale, Summing
from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.rulebook.total_line import is_total_only


class SelfScored(Value):
    """What a unit enters for one criterion: its points, its result, and the documents to prove it.

    If the criteria set computes the points, only the result is needed: a measured value, a count or
    the key of a level.
    """

    criterion: CriterionCode
    points: ComputablePoints = None
    measured: Annotated[
        MeasuredValue | None,
        Called("Số đo", "Kết quả đạt được. Bắt buộc khi điểm tính theo công thức.", "97.25"),
    ] = None
    evidence: Annotated[
        tuple[DocumentRef, ...], Called("Minh chứng", "Các văn bản, tài liệu chứng minh kết quả.")
    ] = ()
    key: LevelCode | None = None


class Line(SelfScored):
    """A criterion of a self-score together with its rule, so that a card can be read alone.

    `full_marks` is true if the criterion does not apply to the unit and gives it full marks. Later
    decisions cannot change these (R-10).
    """

    points: CriterionPoints
    type: Annotated[Code, Called("Loại")]
    max: MaxPoints
    scored_by: Annotated[Code, Called("Người chấm theo bộ tiêu chí"), CodeOf("scorer")]
    rule: Rule | None = None
    computed: ComputedPoints | None = None
    full_marks: Annotated[Literal[True] | None, Called("Không áp dụng, tính trọn điểm")] = None


class LineNote(Value):
    """Free text of a unit on one of its lines."""

    criterion: CriterionCode
    note: Annotated[
        Text,
        Called("Ghi chú", "Điều cần nói thêm về tiêu chí này.", "Chờ số liệu của Chi cục Thuế."),
    ]


Notes = Annotated[tuple[LineNote, ...], Called("Ghi chú của đơn vị", "Ghi chú cho từng tiêu chí.")]


class Figure(Value):
    """The points of a criterion before and after a decision."""

    criterion: CriterionCode
    before: PointsBefore | None = None
    after: PointsAfter


_SCORERS = {"HEAD": "Cụm trưởng, khối trưởng", "STANDING_BODY": "Thường trực Hội đồng TĐKT"}

NoHead = Annotated[Literal[True] | None, Called("Không có cụm, khối trưởng")]
"""True where the regulation has no head, so that the standing body did the head's work."""


def _reviewer(no_head: NoHead) -> str:
    return _SCORERS["STANDING_BODY"] if no_head else "Cụm trưởng"


def _own(conflict: Conflicted, did: str) -> str:
    return f" (cụm trưởng hoặc cụm phó {did} chính đơn vị mình)" if conflict else ""


_CRITERIA = cites(
    "criteria.set-issued",
    within="criteria",
    same=(("criteria_version", "version"),),
    why="chấm theo bộ tiêu chí ban hành tại sự kiện số {}",
)


_CHAIR_RAISED = " (nâng điểm của đơn vị chủ trì)"
ByMeeting = Annotated[Literal[True] | None, Called("Do cuộc họp chấm")]
THE_MEETING = "Cuộc họp"
"""Begins the sentence of every figure that is `by_meeting`."""
Implied = Annotated[Literal[True] | None, Called("Bước do sổ tự thêm")]
"""The ledger added the step to reach the next one; no paper says that anybody took it."""
THE_LEDGER = "Sổ tự thêm"
RaisedForOther = Annotated[Literal[True] | None, Called("Nâng điểm vì lý do khác")]
"""The raise returns no points that a reprimand cost."""


class SelfScoreSubmitted(
    Event, topic="scorecard.self-score-submitted.v1", about="score.self", called="gửi điểm tự chấm"
):
    """The unit sent its self-score (tự chấm điểm), all lines at once, to head unit and council.

    `rescaling` is given if some criteria do not apply to the unit and the set rescales the others
    to the scale. `scale` is given if it is not the shipped one. Both apply to every total of the
    card.
    """

    identity = ()
    sets = (Sets("self-score", to="lines"),)
    rests_on = (
        _CRITERIA,
        _CRITERIA._replace(is_needed=True, in_scenarios=False),
        mentions("scorecard.self-score-missing")._replace(only_with="entered_by"),
    )

    submission: Submission
    criteria: CriteriaNamed
    criteria_version: Annotated[int, Called("Lần ban hành bộ tiêu chí")]
    lines: Annotated[tuple[Line, ...], Called("Từng tiêu chí")]
    total: TotalPoints
    rescaling: Annotated[Rescaling | None, Called("Quy đổi về thang điểm")] = None
    scale: Annotated[Scale | None, Called("Thang điểm")] = None
    entered_by: Scorer | None = None
    """Who gave these first points, where units do not score themselves or this one did not."""
    unsent: Annotated[Literal[True] | None, Called("Đơn vị không gửi điểm tự chấm")] = None
    """The unit owed a self-score and sent none, so these points are the review's."""
    by_meeting: ByMeeting = None
    notes: Annotated[Notes, ERASABLE] = ()
    document: Document | None = None
    assumed: Assumed = None

    @property
    def layer(self) -> Literal["SELF", "REVIEW"]:
        """Return the layer in which its points stand."""
        return "REVIEW" if self.unsent else "SELF"

    @property
    def is_total_only(self) -> bool:
        """Return whether its paper gives a total and no points by criterion."""
        return bool(self.unsent) and is_total_only([line.criterion for line in self.lines])

    @property
    def called_in_short(self) -> str:
        """Return what it is called; points that another body gave are no self-score."""
        return "chấm điểm ban đầu" if self.entered_by else self.viet_name

    def summing(self) -> Summing:
        """Return how the card's lines become its total."""
        leaves = {
            line.criterion: Leaf(
                line.type, line.max, line.scored_by, "", bool(line.full_marks), line.rule
            )
            for line in self.lines
        }
        return Summing(self.scale or SHIPPED_SCALE, self.rescaling, leaves)

    @property
    def gives_surplus(self) -> bool:
        """Return whether a line gives bonus for exceeding its plan."""
        computed = [line for line in self.lines if line.rule]
        return any(highest_points(line.max, line.rule) > line.max for line in computed)

    def totalling(self) -> Summing:
        """Return `summing` for working out totals only: a plain sum needs no leaves."""
        bare = Summing(self.scale or SHIPPED_SCALE, self.rescaling)
        return bare if bare.is_plain else self.summing()

    def asked(self) -> dict[str, Any]:
        """Return what its act was given, each line with its note."""
        notes = {one.criterion: one.note for one in self.notes or ()}
        lines = [{**dict(one), "note": notes.get(one.criterion)} for one in self.lines]
        return super().asked() | {"lines": lines}

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        again = f" lần {self.submission}" if self.submission > 1 else ""
        of = f" (thang {viet(self.scale.total)})" if self.scale else ""
        scaled = f", quy đổi trên {viet(self.rescaling.reach)} điểm" if self.rescaling else ""
        did = "Đơn vị gửi điểm tự chấm"
        if self.entered_by:
            scorer = _SCORERS.get(self.entered_by, self.entered_by)
            did = f"{THE_MEETING if self.by_meeting else scorer} chấm điểm đơn vị"
            did += " không gửi điểm tự chấm" if self.unsent else ""
        count = sum(line.criterion != TARIFF_LINE for line in self.lines)
        many = "không ghi từng tiêu chí" if self.is_total_only else f"{count} tiêu chí"
        return f"{did}{again}: {many}, tổng {viet(self.total)} điểm{of}{scaled}"


ON_THE_SELF_SCORE = needs(SelfScoreSubmitted, why="trên điểm tự chấm gửi tại sự kiện số {}")
_AFTER_A_DECISION = mentions("scorecard.council-score-determined")
"""The council's decision may have reopened a closed card, and so made this step possible."""


class SelfScoreMissing(
    Event,
    topic="scorecard.self-score-missing.v1",
    about="score.self",
    called="không gửi điểm tự chấm",
):
    """The unit sent no self-score; nothing is invented in its place (R-11)."""

    identity = ()
    sets = ()
    rests_on = ()

    no_head: NoHead = None
    reason: StatedText = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        # Head, deputy and standing body may each record it; the envelope says who did.
        who = f"{_reviewer(self.no_head)} ghi" if self.no_head else "Ghi"
        return f"{who} nhận đơn vị không gửi điểm tự chấm"


class ScorecardReturned(
    Event, topic="scorecard.returned.v1", about="score.review", called="trả lại phiếu"
):
    """The head sent the card back to the unit, before reviewing it."""

    follows = (SelfScoreSubmitted,)
    identity = ()
    sets = (Sets("self-score"),)
    rests_on = (ON_THE_SELF_SCORE,)

    submission: Submission
    no_head: NoHead = None
    reason: StatedText = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        who = _reviewer(self.no_head)
        return f"{who} trả lại phiếu (lần gửi {self.submission}) để đơn vị chấm lại"


class ReviewOpened(
    Event, topic="scorecard.review-opened.v1", about="score.review", called="mở rà soát"
):
    """The head with the deputy began the review.

    From now on the unit cannot change its self-score.
    """

    follows = (SelfScoreSubmitted,)
    identity = ()
    sets = ()
    rests_on = (ON_THE_SELF_SCORE,)
    as_known = ("implied",)

    submission: Submission
    implied: Implied = None

    @property
    def called_in_short(self) -> str:
        """Return what it is called; a step that the ledger added is nobody's review."""
        return "bước do sổ tự thêm" if self.implied else self.viet_name

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        if self.implied:
            return f"{THE_LEDGER} để ghi bước sau: mở phiếu"
        return f"Mở rà soát phiếu (lần gửi {self.submission})"


class CriterionScored(
    Event,
    topic="scorecard.criterion-scored.v1",
    about="score.review",
    called="cơ quan được giao chấm tiêu chí",
):
    """A criterion that the unit does not score itself got its first points, from the body named."""

    follows = (SelfScoreSubmitted, ReviewOpened)
    identity = ("criterion",)
    sets = (Sets("line", of="criterion", to="after", is_line=True),)
    rests_on = (ON_THE_SELF_SCORE, *steps(*follows))
    asked_as = (("after", "points"),)

    criterion: CriterionCode
    self_scored: Annotated[Points | None, Called("Đơn vị tự chấm")] = None
    no_self_score: Annotated[Literal[True] | None, Called("Không có bước tự chấm")] = None
    after: PointsAfter
    scored_by: Scorer
    total: TotalPoints | None = None
    measured: Result | None = None
    computed: ComputedPoints | None = None
    documents: Documents = ()
    conflict: Conflicted = None
    by_meeting: ByMeeting = None
    reason: StatedText = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        scorer = THE_MEETING if self.by_meeting else _SCORERS.get(self.scored_by, self.scored_by)
        first = "dự kiến" if self.no_self_score else "đơn vị tự chấm"
        is_unsent = self.no_self_score and self.self_scored is None
        before = "" if is_unsent else f" ({first} {viet(self.self_scored)})"
        own = _CHAIR_RAISED if self.by_meeting and self.conflict else _own(self.conflict, "chấm")
        return f"{scorer} chấm tiêu chí {self.criterion}: {viet(self.after)} điểm{before}{own}"


class CriterionAdjusted(
    Event, topic="scorecard.criterion-adjusted.v1", about="score.review", called="điều chỉnh điểm"
):
    """Other points were set on one criterion (điều chỉnh), in the review or at the meeting."""

    follows = (SelfScoreSubmitted, ReviewOpened)
    goes_back = ("explanation",)
    identity = ("criterion",)
    sets = (Sets("line", of="criterion", to="after", is_line=True),)
    rests_on = (AT_ITS_MEETING, ON_THE_SELF_SCORE, *steps(*follows))
    asked_as = (("after", "points"),)
    goes_by_lines = "AGREED"

    criterion: CriterionCode
    layer: Annotated[AdjustedLayer, Called("Bước chấm")] = "REVIEW"
    before: PointsBefore
    after: PointsAfter
    total: TotalPoints | None = None
    measured: Result | None = None
    computed: ComputedPoints | None = None
    documents: Documents = ()
    meeting: MeetingNamed | None = None
    explanation: ExplanationAt | None = None
    relies_on: ReliedOn = ()
    with_deputy: WithDeputy = False
    conflict: Conflicted = None
    by_meeting: ByMeeting = None
    for_other: RaisedForOther = None
    reason: StatedText = None

    @property
    def is_of_meeting(self) -> bool:
        """Return whether a meeting changed the review; a head can also change an agreed layer."""
        return self.layer == "AGREED" and bool(self.meeting or self.by_meeting)

    def happens_under(self) -> str | None:
        """Return the clause: at a meeting, that of the agreement."""
        return clause_about("score.agree") if self.is_of_meeting else super().happens_under()

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        if self.by_meeting:
            own = _CHAIR_RAISED if self.conflict else ""
            moved = f"từ {viet(self.before)} thành {viet(self.after)} điểm"
            return f"{THE_MEETING} chấm tiêu chí {self.criterion}: {moved}{own}"
        where = "tại họp trừ bị " if self.meeting else ""
        return (
            f"Điều chỉnh {where}tiêu chí {self.criterion}:"
            f" từ {viet(self.before)} thành {viet(self.after)} điểm"
            f"{_own(self.conflict, 'điều chỉnh' if self.before != self.after else 'rà soát')}"
        )


def _cited(batch: str, code: str) -> dict[str, str]:
    """Return a reprimand document as acts name it."""
    _, season, batch_code = batch.split("/")
    return {"batch": batch_code, "batch_season": season, "document": code}


class ReprimandApplied(
    Event,
    topic="scorecard.reprimand-applied.v1",
    about="reprimand.batch",
    called="trừ điểm theo văn bản phê bình, nhắc nhở",
):
    """Points were taken from a criterion for a reprimand or reminder document (C.3-2).

    `amount` is stored only if it differs from `before - after`: at the floor, if the line had
    `included` it already, or if a table's figure was kept under a correction.
    """

    follows = (SelfScoreSubmitted, ReviewOpened)
    identity = ("reprimand", "reprimand_code", "again")
    sets = (Sets("line", of="criterion", to="after", by_paper=False, adds=True, is_line=True),)
    rests_on = (
        needs(
            "reprimand.batch-forwarded",
            within="reprimand",
            why="áp dụng văn bản ghi tại sự kiện số {}",
        ),
        ON_THE_SELF_SCORE,
        *steps(*follows),
    )
    asked_as = (("after", "points"),)
    goes_by_lines = "AGREED"
    as_known = ("from_table", "again")

    criterion: CriterionCode
    before: PointsBefore | None = None
    after: PointsAfter
    total: TotalPoints | None = None
    reprimand: BatchNamed
    reprimand_code: ReprimandCode
    document: Document
    with_deputy: WithDeputy = False
    conflict: Conflicted = None
    by_meeting: ByMeeting = None
    amount: Amount | None = None
    included: Annotated[Literal[True] | None, Called("Đã trừ trong điểm trước")] = None
    from_table: Annotated[Literal[True] | None, Called("Điểm theo bảng")] = None
    again: Annotated[int | None, Called("Lần áp dụng lại")] = None
    """How many times it was applied before; each time its points came back."""
    reason: StatedText = None

    @property
    def size(self) -> Decimal | None:
        """Return what the document was to cost; None if its author saw no points on the line."""
        if self.amount is not None or self.before is None:
            return self.amount
        return self.before - self.after

    @property
    def keeps_figure(self) -> bool:
        """Return whether its paper states the line's figure, rather than an amount."""
        return bool(self.from_table or self.by_meeting or self.before is None) and not self.included

    def asked(self) -> dict[str, Any]:
        """Return what its act was given: the document by its code, and the amount."""
        sized = {"amount": self.size, "points": self.after if self.keeps_figure else None}
        return super().asked() | _cited(self.reprimand, self.reprimand_code) | sized

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        applied = f"{THE_MEETING} áp dụng" if self.by_meeting else "Áp dụng"
        moved = f"từ {viet(self.before)} thành {viet(self.after)} điểm"
        if self.included:
            moved = f"giữ {viet(self.after)} điểm, vì đã trừ {viet(self.amount)} điểm từ trước"
        elif self.amount is not None:
            moved += f" (mức trừ {viet(self.amount)} điểm)"
        return (
            f"{applied} {self.document.printed} vào tiêu chí {self.criterion}: {moved}"
            f"{_own(self.conflict, 'điều chỉnh' if self.before != self.after else 'rà soát')}"
        )


class ReprimandReversed(
    Event,
    topic="scorecard.reprimand-reversed.v1",
    about="reprimand.batch",
    called="trả lại điểm khi văn bản bị thu hồi",
):
    """Points were given back before the cluster's lock, because a document was withdrawn (R-28).

    `application` is the position of the event that took them, `withdrawal` that of the withdrawal.
    """

    follows = (SelfScoreSubmitted, ReviewOpened)
    identity = ("reprimand", "reprimand_code", "criterion")
    sets = (Sets("line", of="criterion", to="after", by_paper=False, adds=True, is_line=True),)
    rests_on = (ON_THE_SELF_SCORE, *steps(*follows))
    asked_as = (("after", "points"),)
    goes_by_lines = "AGREED"

    criterion: CriterionCode
    before: PointsBefore
    after: PointsAfter
    total: TotalPoints | None = None
    reprimand: BatchNamed
    reprimand_code: ReprimandCode
    application: Annotated[
        Position, Called("Trừ điểm tại sự kiện"), Link("trả lại điểm đã trừ tại sự kiện số {}")
    ]
    withdrawal: WithdrawnAt
    withdrawn: Annotated[DocumentRef, Called("Văn bản bị thu hồi")]
    document: Document
    with_deputy: WithDeputy = False
    conflict: Conflicted = None
    reason: StatedText = None

    def asked(self) -> dict[str, Any]:
        """Return what its act was given: the amount."""
        return super().asked() | {"amount": self.after - self.before, "points": None}

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        return (
            f"Trả lại điểm do {self.withdrawn.printed} bị thu hồi (sự kiện số {self.withdrawal}, "
            f"theo {self.document.printed}): tiêu chí {self.criterion} "
            f"từ {viet(self.before)} thành {viet(self.after)} điểm"
            f"{_own(self.conflict, 'điều chỉnh' if self.before != self.after else 'rà soát')}"
        )


class ReviewCompleted(
    Event, topic="scorecard.review-completed.v1", about="score.review", called="hoàn thành rà soát"
):
    """The head with the deputy closed the review with this total.

    None while lines still lack a figure.
    """

    follows = (SelfScoreSubmitted, ReviewOpened)
    identity = ()
    sets = ()
    rests_on = (ON_THE_SELF_SCORE, *steps(*follows))
    goes_by_total = "REVIEW"
    as_known = ("implied",)

    total: TotalPoints | None = None
    lacking: Lacking = ()
    with_deputy: WithDeputy = False
    conflict: Conflicted = None
    implied: Implied = None

    @property
    def called_in_short(self) -> str:
        """Return what it is called; a step that the ledger added is nobody's review."""
        return "bước do sổ tự thêm" if self.implied else self.viet_name

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        lacking = f", còn thiếu điểm {', '.join(self.lacking)}" if self.lacking else ""
        own = _own(self.conflict, "rà soát")
        did = f"{THE_LEDGER} để ghi bước sau" if self.implied else "Hoàn thành rà soát"
        return f"{did}: tổng {viet(self.total)} điểm{lacking}{own}"


AddresseeKind = Literal["UNIT", "COUNCIL"]
name_codes(AddresseeKind, {"UNIT": "đơn vị", "COUNCIL": "Hội đồng"})


class Addressee(Value):
    """A unit or a council that a result is made known to."""

    kind: Annotated[AddresseeKind, Called("Loại", "Nơi nhận là đơn vị hay Hội đồng.")]
    code: Annotated[
        Code,
        Called("Mã", "Mã của đơn vị hoặc Hội đồng nhận thông báo.", "PA"),
        CodeOf("unit", "council"),
    ]


ResultAddressees = Annotated[
    tuple[Addressee, ...],
    Called("Nơi nhận", "Từng đơn vị và Hội đồng được thông báo kết quả."),
    Field(min_length=1),
]


class ResultNotified(
    Event, topic="scorecard.result-notified.v1", about="score.notice", called="thông báo kết quả"
):
    """The result was made known to these addressees.

    `told` is the position of the event whose figures they received.
    """

    settles = True
    follows = (SelfScoreSubmitted, ReviewCompleted)
    identity = ()
    sets = ()
    rests_on = (ON_THE_SELF_SCORE, *steps(*follows))

    addressees: ResultAddressees
    told: NotifiedOf
    total: TotalPoints | None = None
    document: Document | None = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        to = ", ".join(a.code for a in self.addressees)
        return f"Thông báo kết quả {viet(self.total)} điểm (theo sự kiện số {self.told}) tới {to}"


class ExplanationRequested(
    Event,
    topic="scorecard.explanation-requested.v1",
    about="score.review",
    called="yêu cầu giải trình",
):
    """The head asked the unit to explain one line (giải trình)."""

    follows = (SelfScoreSubmitted, ReviewOpened)
    identity = ("criterion",)
    sets = ()
    rests_on = (ON_THE_SELF_SCORE, *steps(*follows))

    criterion: CriterionCode
    figure: Annotated[Points | None, Called("Số điểm")] = None
    reason: StatedText = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        return f"Yêu cầu đơn vị giải trình tiêu chí {self.criterion}"


class ExplanationGiven(
    Event, topic="scorecard.explanation-given.v1", about="score.review", called="giải trình"
):
    """The unit explained a line; `request` is the position of what it answers, if it was asked."""

    follows = (SelfScoreSubmitted, ReviewOpened)
    goes_back = ("request",)
    identity = ("criterion",)
    sets = ()
    rests_on = (ON_THE_SELF_SCORE, *steps(*follows))

    criterion: CriterionCode
    request: RequestedAt | None = None
    documents: Documents = ()
    explanation: Annotated[Explanation | None, ERASABLE, STATED] = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        return f"Đơn vị giải trình tiêu chí {self.criterion}"


class ExplanationAnswered(
    Event,
    topic="scorecard.explanation-answered.v1",
    about="score.review",
    called="trả lời giải trình",
):
    """The head answered an explanation: accepted, or not, with the reason.

    A changed figure is an adjustment of its own.
    """

    follows = (SelfScoreSubmitted, ReviewOpened)
    goes_back = ("explanation",)
    identity = ("explanation",)
    sets = ()
    rests_on = (ON_THE_SELF_SCORE, *steps(*follows))

    criterion: CriterionCode
    explanation: ExplanationAt
    accepted: Accepted
    no_head: NoHead = None
    reason: StatedText = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        verdict = "chấp nhận" if self.accepted else "không chấp nhận"
        return f"{_reviewer(self.no_head)} {verdict} giải trình tiêu chí {self.criterion}"


class ConfirmedChange(Value):
    """A change of the Head that the Deputy confirmed: its event, and the points it moved."""

    position: Annotated[Position, Called("Thay đổi tại sự kiện")]
    criterion: CriterionCode
    before: PointsBefore | None = None
    after: PointsAfter

    def words(self) -> str:
        """Return the change in plain Vietnamese."""
        return (
            f"{self.criterion} từ {viet(self.before)} thành {viet(self.after)} điểm "
            f"(sự kiện số {self.position})"
        )


class ChangesConfirmed(
    Event,
    topic="scorecard.changes-confirmed.v1",
    about="score.review",
    called="xác nhận cùng rà soát",
):
    """The Deputy confirmed changes that the Head had recorded alone (cùng rà soát).

    A document that both signed may stand for the Deputy's own confirmation.
    """

    follows = (SelfScoreSubmitted, ReviewOpened)
    identity = ()
    sets = ()
    rests_on = (ON_THE_SELF_SCORE, *steps(*follows))

    changes: Annotated[tuple[ConfirmedChange, ...], Called("Các thay đổi"), Field(min_length=1)]
    document: Document | None = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        by = (
            f"{self.document.printed}, do cả hai cùng ký, xác nhận"
            if self.document
            else "Cụm, khối phó xác nhận"
        )
        changes = "; ".join(change.words() for change in self.changes)
        return f"{by} đã cùng cụm, khối trưởng rà soát: {changes}"


class ScoresAgreed(
    Event,
    topic="scorecard.scores-agreed.v1",
    about="score.agree",
    called="thống nhất điểm",
):
    """The cluster agreed the card: at a preparatory meeting (họp trừ bị), its conference, or none.

    Lines in `unsettled` are reserved for the council.
    """

    settles = True
    follows = (SelfScoreSubmitted, ReviewCompleted)
    identity = ()
    sets = ()
    rests_on = (AT_ITS_MEETING, ON_THE_SELF_SCORE, *steps(*follows))
    goes_by_total = "AGREED"
    as_known = ("by_meeting",)

    meeting: MeetingNamed | None = None
    total: TotalPoints | None = None
    lacking: Lacking = ()
    unsettled: Unsettled = ()
    document: Document | None = None
    by_meeting: FromMinutes = None
    at_conference: Annotated[Literal[True] | None, Called("Tại hội nghị tổng kết")] = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        rest = f", còn ý kiến khác nhau ở {', '.join(self.unsettled)}" if self.unsettled else ""
        meeting = "Hội nghị tổng kết" if self.at_conference else "Họp trừ bị"
        who = meeting if self.meeting else "Cụm, khối"
        return f"{who} thống nhất tổng {viet(self.total)} điểm{rest}"


class ScoreVerified(
    Event,
    topic="scorecard.verified.v1",
    about="score.council",
    called="Hội đồng thẩm định, giữ nguyên",
):
    """The council or its standing body verified (thẩm định) the figures as they stood."""

    settles = True
    follows = (SelfScoreSubmitted, ScoresAgreed, ReviewCompleted)
    identity = ()
    sets = ()
    rests_on = (
        needs(ScoresAgreed, why="thẩm định kết quả thống nhất tại sự kiện số {}"),
        ON_THE_SELF_SCORE,
        *steps(*follows),
        _AFTER_A_DECISION,
    )
    goes_by_total = "COUNCIL"

    total: TotalPoints | None = None
    lacking: Lacking = ()
    document: Document | None = None

    @property
    def called_in_short(self) -> str:
        """Return what it is called, whichever of the two verified."""
        return "thẩm định điểm"

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        return f"Thẩm định điểm, xác nhận tổng {viet(self.total)} điểm"


class ReprimandCited(Value):
    """A reprimand document for which the council took points after the cluster's lock (R-28).

    On a line that it raises, the council gives the points back.
    """

    batch: BatchNamed
    code: ReprimandCode
    criterion: CriterionCode | None = None
    amount: Amount | None = None


class CouncilScoreDetermined(
    Event,
    topic="scorecard.council-score-determined.v1",
    about="score.council",
    called="Hội đồng quyết định điểm",
):
    """The council determined lines on a document, or its standing body did in verifying them.

    `dispute` names the disagreement it decided. An `early` one came before the cluster was done:
    it leaves the card's stage alone, and rests on none of the cluster's steps.
    """

    follows = (SelfScoreSubmitted, ScoresAgreed, ReviewCompleted)
    identity = ()
    sets = (
        Sets("line", of="criterion", to="after", rows="lines", is_line=True),
        Sets("closure", by_paper=False, is_line=True),
    )
    rests_on = (
        needs(
            "dispute.council-decision-issued",
            within="dispute",
            why="theo quyết định của Hội đồng tại sự kiện số {}",
        ),
        cites(ScoresAgreed, why="trên kết quả thống nhất tại sự kiện số {}"),
        mentions(
            "reprimand.batch-forwarded",
            within="reprimands.batch",
            why="dẫn văn bản ghi tại sự kiện số {}",
        ),
        ON_THE_SELF_SCORE,
        *steps(SelfScoreSubmitted),
        *(step._replace(unless="early") for step in steps(ScoresAgreed, ReviewCompleted)),
    )
    nature = "DECISION"
    asked_as = (("after", "points"),)
    goes_by_lines = "COUNCIL"

    lines: Annotated[tuple[Figure, ...], Called("Từng tiêu chí"), Field(min_length=1)]
    total: TotalPoints | None = None
    document: Document
    dispute: DisputeNamed | None = None
    reprimands: Annotated[tuple[ReprimandCited, ...], Called("Văn bản phê bình")] = ()
    relies_on: ReliedOn = ()
    verifies: Annotated[Literal[True] | None, Called("Giữ nguyên các tiêu chí khác")] = None
    """True where no agreement has locked the card: the decision then settles all of it."""
    by_standing_body: Annotated[Literal[True] | None, Called("Do Thường trực thẩm định")] = None
    cited_numbers: Annotated[tuple[Text, ...] | None, Called("Trừ theo văn bản số")] = None
    """Reprimands that no batch need have yet."""
    for_other: RaisedForOther = None
    early: Annotated[Literal[True] | None, Called("Trước khi cụm, khối chấm xong")] = None
    reason: StatedText = None

    def comes_after(self) -> tuple[type[Event], ...]:
        """Return what it follows. An early one that only keeps lines may precede a resubmission."""
        if not self.early:
            return self.follows
        return (SelfScoreSubmitted,) if any(f.after != f.before for f in self.lines) else ()

    def happens_under(self) -> str | None:
        """Return the clause: where a disagreement was decided, that of disagreements."""
        return clause_about("dispute.council") if self.dispute else super().happens_under()

    @property
    def called_in_short(self) -> str:
        """Return what it is called; the standing body's change is no decision of the council."""
        return "đổi điểm khi thẩm định" if self.by_standing_body else self.viet_name

    def asked(self) -> dict[str, Any]:
        """Return what its act was given: documents by their codes."""
        of_each = {
            "reason": self.reason,
            "reprimands": [dict(one) | _cited(one.batch, one.code) for one in self.reprimands],
            "cited_numbers": "; ".join(self.cited_numbers or ()) or None,
            "withdrawals": self.relies_on,
            "for_other": self.for_other,
        }
        lines = [dict(line, points=line.after) | of_each for line in self.lines]
        return super().asked() | of_each | {"lines": lines}

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        moves = "; ".join(
            f"{f.criterion} từ {viet(f.before)} thành {viet(f.after)}" for f in self.lines
        )
        did = "Thường trực thẩm định" if self.by_standing_body else "Hội đồng quyết định"
        when = ", trước khi cụm, khối chấm xong" if self.early else ""
        return f"{did} theo {self.document.printed}{when}: {moves}"


class ScorecardClosed(
    Event, topic="scorecard.closed.v1", about="score.council", called="đóng phiếu"
):
    """The card ended.

    The unit left the cluster (NOT_ASSESSED), its card was carried to a successor, or the season
    closed.
    """

    follows = (SelfScoreSubmitted,)
    identity = ()
    sets = (Sets("closure", by_paper=False, is_line=True),)
    rests_on = (_AFTER_A_DECISION,)

    outcome: ClosedAs
    successor: Successor | None = None
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        return {
            "NOT_ASSESSED": "Đóng phiếu: đơn vị không thuộc diện xét trong năm",
            "CARRIED": f"Đóng phiếu: chuyển sang đơn vị {self.successor}",
            "SEASON_CLOSED": "Đóng phiếu khi kết thúc năm thi đua",
        }[self.outcome]

    def concerns(self) -> tuple[str, ...]:
        """Return the successor."""
        return (self.successor,) if self.successor else ()
