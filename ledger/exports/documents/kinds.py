"""The kinds of generated document ("paper"): the name, subject and features of each."""

from enum import StrEnum
from typing import Literal, NamedTuple

from ledger.aggregates.year import Period
from ledger.kernel.code_names import name_codes
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import has_meeting

SubjectType = Literal["unit", "cluster", "dispute", "council", "meeting", "level"]


class PaperKind(StrEnum):
    """A kind of paper, in the order in which a season needs them."""

    HALF_YEAR_REPORT = "half-year-report"
    SELF_SCORE = "self-score"
    REVIEW_NOTICE = "review-notice"
    SUMMARY = "summary"
    MINUTES = "minutes"
    DISAGREEMENT_REPORT = "disagreement-report"
    HEARING_PAPER = "hearing-paper"
    SCORE_SHEET = "score-sheet"
    DISPUTE_DECISION = "dispute-decision"
    DISPUTE_NOTICE = "dispute-notice"
    BALLOT_RECORD = "ballot-record"
    COUNCIL_MINUTES = "council-minutes"
    GRADE_DECISION = "grade-decision"
    AWARD_PROPOSAL = "award-proposal"
    AWARD_DECISION = "award-decision"
    UPWARD_PROPOSAL = "upward-proposal"
    RESULT_STATEMENT = "result-statement"
    YEAR_REPORT = "year-report"

    def exists_under(self, rules: Regulation) -> bool:
        """Return whether a regulation has the step that the paper belongs to."""
        grantors = {award.granted_by for award in rules.awards}
        needs = {
            PaperKind.SELF_SCORE: rules.scoring.self,
            PaperKind.MINUTES: has_meeting(rules, "PREPARATORY"),
            PaperKind.BALLOT_RECORD: grantors,
            PaperKind.GRADE_DECISION: rules.grades,
            PaperKind.RESULT_STATEMENT: grantors or rules.grades,
            PaperKind.AWARD_PROPOSAL: grantors,
            PaperKind.AWARD_DECISION: grantors,
            PaperKind.UPWARD_PROPOSAL: grantors - {"DISTRICT"},
        }
        return bool(needs.get(self, True))

    @property
    def trait(self) -> PaperTraits:
        """Return the properties of this kind of document."""
        return _TRAITS[self]


class PaperTraits(NamedTuple):
    """The properties of one kind of document.

    `viet_name` is its Vietnamese name, and `subject_type` the type of its subject. `symbol` is the
    abbreviation in its reference number; empty if it has no number. `has_word_file` is whether it
    also comes as an editable Word file. `has_meeting_details` is whether the user types a meeting's
    times, place and officers for it. `act` is the command that cites the signed document, and
    `partial_act` one that records part of the same. `period` is what a periodic report covers.
    """

    viet_name: str
    subject_type: SubjectType
    purpose: str
    symbol: str = ""
    has_word_file: bool = False
    has_meeting_details: bool = False
    act: str | None = None
    period: Period | None = None
    partial_act: str | None = None

    @property
    def acts(self) -> tuple[str, ...]:
        """Return the commands from whose request bodies the document can be drafted."""
        return tuple(filter(None, (self.act, self.partial_act)))


_TO_COMPLETE = "Số liệu đã điền sẵn; viết thêm phần nhận xét trong bản Word rồi ký bản đó."
_TRAITS = {
    PaperKind.HALF_YEAR_REPORT: PaperTraits(
        "Báo cáo 6 tháng", "cluster", _TO_COMPLETE,
        symbol="BC", has_word_file=True, act="year.report", period="HALF_YEAR",
    ),
    PaperKind.SELF_SCORE: PaperTraits(
        "Phiếu tự chấm điểm", "unit", "Thủ trưởng đơn vị ký, theo điểm tự chấm.",
        act="scorecard.submit",
    ),
    PaperKind.REVIEW_NOTICE: PaperTraits(
        "Thông báo kết quả rà soát", "cluster", "Gửi các đơn vị thành viên sau khi rà soát.",
        symbol="TB", has_word_file=True, act="cluster.notify-results",
    ),
    PaperKind.SUMMARY: PaperTraits(
        "Bảng tổng hợp kết quả chấm điểm", "cluster", "Kèm báo cáo kết quả chấm điểm.",
        has_word_file=True, act="year.report-agreed-scores",
    ),
    PaperKind.MINUTES: PaperTraits(
        "Biên bản họp trừ bị", "cluster", "Thư ký hoàn thiện và ký tại cuộc họp.",
        symbol="BB", has_word_file=True, has_meeting_details=True, act="cluster.hold-preparatory",
        partial_act="cluster.agree-scores",
    ),
    PaperKind.DISAGREEMENT_REPORT: PaperTraits(
        "Báo cáo ý kiến khác nhau", "dispute", "Xin Hội đồng quyết định sau cuộc họp trừ bị.",
        symbol="BC", act="dispute.escalate",
    ),
    PaperKind.HEARING_PAPER: PaperTraits(
        "Phiếu hồ sơ giải quyết", "dispute", "Gửi từng thành viên Hội đồng trước khi họp."
    ),
    PaperKind.SCORE_SHEET: PaperTraits(
        "Phiếu chấm điểm", "unit", "Mọi số điểm, ai sửa, vì sao; các bên cùng ký."
    ),
    PaperKind.RESULT_STATEMENT: PaperTraits(
        "Bản giải trình", "unit", "Đơn vị được gì, vì sao không được mức cao hơn.",
        has_word_file=True
    ),
    PaperKind.AWARD_PROPOSAL: PaperTraits(
        "Tờ trình đề nghị khen thưởng", "council", "Kèm danh sách tập thể được đề nghị.",
        symbol="TTr", has_word_file=True, act="award.propose-all", partial_act="award.propose",
    ),
    PaperKind.DISPUTE_DECISION: PaperTraits(
        "Quyết định giải quyết ý kiến khác nhau", "dispute", "Ký sau khi Hội đồng biểu quyết.",
        symbol="QĐ", has_word_file=True, act="dispute.decide",
    ),
    PaperKind.DISPUTE_NOTICE: PaperTraits(
        "Thông báo quyết định của Hội đồng", "dispute", "Gửi các đơn vị thành viên.",
        symbol="TB", has_word_file=True, act="dispute.notify",
    ),
    PaperKind.BALLOT_RECORD: PaperTraits(
        "Biên bản kiểm phiếu", "level", "Số phiếu của từng tập thể.",
        symbol="BB", has_word_file=True, has_meeting_details=True, act="award.record-ballot",
    ),
    PaperKind.COUNCIL_MINUTES: PaperTraits(
        "Biên bản họp Hội đồng", "meeting", "Ai dự, từng việc đã biểu quyết, ai bảo lưu ý kiến.",
        symbol="BB", has_word_file=True, has_meeting_details=True,
    ),
    PaperKind.GRADE_DECISION: PaperTraits(
        "Quyết định công nhận kết quả xếp loại", "cluster", "Kèm danh sách xếp loại.",
        symbol="QĐ", has_word_file=True, act="grade.decide-all", partial_act="grade.decide",
    ),
    PaperKind.AWARD_DECISION: PaperTraits(
        "Quyết định khen thưởng", "council", "Kèm danh sách tập thể được khen thưởng.",
        symbol="QĐ", has_word_file=True, act="award.decide-all", partial_act="award.decide",
    ),
    PaperKind.UPWARD_PROPOSAL: PaperTraits(
        "Tờ trình đề nghị cấp trên khen thưởng", "council", "Về các mức do cấp trên tặng.",
        symbol="TTr", has_word_file=True, act="award.propose-all", partial_act="award.propose",
    ),
    PaperKind.YEAR_REPORT: PaperTraits(
        "Báo cáo năm", "cluster", _TO_COMPLETE,
        symbol="BC", has_word_file=True, act="year.report", period="YEAR",
    ),
}  # fmt: skip
PROCEEDINGS_PAPERS = frozenset({
    PaperKind.DISPUTE_DECISION, PaperKind.BALLOT_RECORD, PaperKind.COUNCIL_MINUTES,
    PaperKind.GRADE_DECISION, PaperKind.AWARD_DECISION, PaperKind.UPWARD_PROPOSAL,
})  # fmt: skip
"""The papers that say what the council, or the body that it works for, voted or decided."""
PERIODIC_REPORTS = tuple(kind for kind in PaperKind if kind.trait.period)
name_codes(PaperKind, {kind: trait.viet_name for kind, trait in _TRAITS.items()})


def kinds_about(subject: SubjectType, rules: Regulation | None = None) -> tuple[PaperKind, ...]:
    """Return the kinds of papers about a unit, a cluster and so on, in the order of a season.

    Those of proceedings are left out: there is one only after its vote or decision.

    >>> [str(kind) for kind in kinds_about("unit")]
    ['self-score', 'score-sheet', 'result-statement']
    """
    kinds = (kind for kind in PaperKind if rules is None or kind.exists_under(rules))
    return tuple(
        kind
        for kind in kinds
        if kind.trait.subject_type == subject and kind not in PROCEEDINGS_PAPERS
    )
