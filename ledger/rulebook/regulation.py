"""The model of a regulation (quy định): its verbatim clauses and the parameters of its rules.

Each parameter names its clause, and the readings (`R-nn`, our interpretations) that fill what the
clause leaves open. The other modules of this package apply the rules. A season records the id and
digest of its regulation, which is either shipped with the program or issued by an office.

Awards form a ladder, highest first, and a rung is one level of it. To lower a unit is to downgrade
its award; a ceiling is the best award or grade still allowed; `places` is a quota. A ground is a
reason against a unit, and a matter is an undecided investigation or complaint. A construction is
a regulation that this project drafted because no official document was found. To exclude a unit is
to bar it from awards, and to defer is to postpone its award. A companion file adds parameters to a
shipped regulation, whose own file cannot change because seasons record its digest.
"""

import tomllib
import unicodedata
from collections.abc import Iterable, Iterator, Mapping
from datetime import date
from decimal import Decimal
from functools import cache, cached_property, lru_cache
from hashlib import sha256
from importlib.resources import files
from typing import Annotated, Any, Literal, Self, get_args

from pydantic import ConfigDict, Field, TypeAdapter, WithJsonSchema, model_validator

from ledger.kernel.bilingual import both
from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Unknown
from ledger.kernel.topics import ClauseAbout
from ledger.kernel.values import Code, Value, viet, viet_clause
from ledger.rulebook.construction import Construction, Source, SourcePaper

DEFAULT = "ha-dong-2024"
"""The default regulation."""

AwardCode = Literal["GOV_FLAG", "CITY_FLAG", "CITY_MERIT", "LOCAL_MERIT"]
"""The awards of the shipped regulations. Any regulation has its own: see `AnyAward`."""
AWARDS: dict[str, str] = {
    "GOV_FLAG": "Cờ thi đua của Chính phủ",
    "CITY_FLAG": "Cờ thi đua Thành phố",
    "CITY_MERIT": "Bằng khen của Chủ tịch UBND Thành phố",
    "LOCAL_MERIT": "Giấy khen",
}
"""Their names in sentences. Events under a shipped regulation carry no names, and mean these."""
name_codes(AwardCode, AWARDS)
_SHIPPED_OR_OWN = [{"type": "string", "enum": [*AWARDS]}, TypeAdapter(Code).json_schema()]
AnyAward = Annotated[Code, WithJsonSchema({"anyOf": _SHIPPED_OR_OWN})]
"""The code of an award. Acts take those of the regulation in force."""
AwardLevel = Annotated[
    AnyAward,
    Called("Mức khen thưởng", "Danh hiệu hoặc hình thức khen thưởng.", "GOV_FLAG"),
    CodeOf("award"),
]
NominatedLevel = Annotated[
    AnyAward,
    Called("Mức khen thưởng", "Danh hiệu hoặc hình thức khen thưởng được suy tôn.", "GOV_FLAG"),
    CodeOf("requestable-award"),
]

RequestedAward = Literal["GOV_FLAG", "CITY_FLAG", "CITY_MERIT"]
"""What a unit may be nominated for under the shipped regulations."""
name_codes(RequestedAward, {code: AWARDS[code] for code in get_args(RequestedAward)})

PartyLevel = Literal["EXCELLENT", "GOOD", "COMPLETED", "NOT_COMPLETED"]
"""The rating of a party organisation (xếp loại tổ chức đảng), the highest first."""
PARTY_LEVELS: dict[PartyLevel, str] = {
    "EXCELLENT": "Hoàn thành xuất sắc nhiệm vụ",
    "GOOD": "Hoàn thành tốt nhiệm vụ",
    "COMPLETED": "Hoàn thành nhiệm vụ",
    "NOT_COMPLETED": "Không hoàn thành nhiệm vụ",
}
"""The four levels as they are printed (Quy định 366-QĐ/TW Đ.11)."""
name_codes(PartyLevel, PARTY_LEVELS)
LevelOfParty = Annotated[PartyLevel, Called("Mức", "Mức xếp loại, như trong văn bản.")]

ShortcomingKind = Literal["LIMITATION", "PUBLIC_INDIGNATION"]
"""Hạn chế, khuyết điểm; vụ việc gây bức xúc trong dư luận (B.III.1.2-3)."""
SHORTCOMINGS: dict[ShortcomingKind, str] = {
    "LIMITATION": "hạn chế, khuyết điểm",
    "PUBLIC_INDIGNATION": "vụ việc gây bức xúc trong dư luận",
}
name_codes(ShortcomingKind, SHORTCOMINGS)
KindOfShortcoming = Annotated[
    ShortcomingKind,
    Called("Loại", "Hạn chế, khuyết điểm hay vụ việc gây bức xúc trong dư luận."),
]

InspectionStatus = Literal["OPEN", "CONCLUDED_CLEAN", "REMEDIATION_PENDING", "REMEDIATED"]
"""Where an inspection (thanh tra, kiểm tra, kiểm toán) stands (B.III.1.2-4)."""
name_codes(
    InspectionStatus,
    {
        "OPEN": "đang tiến hành",
        "CONCLUDED_CLEAN": "đã kết luận, không có vi phạm",
        "REMEDIATION_PENDING": "đã kết luận, chưa khắc phục xong",
        "REMEDIATED": "đã kết luận, đã khắc phục xong",
    },
)

MatterKind = Literal[
    "DISCIPLINE_CONSIDERED", "INVESTIGATED", "COMPLAINT_VERIFIED", "PRESS_VERIFIED"
]
"""A matter not decided yet that some regulations defer for; the list is open, theirs is data."""
name_codes(
    MatterKind,
    {
        "DISCIPLINE_CONSIDERED": "đang trong thời gian xem xét kỷ luật",
        "INVESTIGATED": "đang bị điều tra khi có dấu hiệu vi phạm",
        "COMPLAINT_VERIFIED": "có khiếu nại, tố cáo đang được xác minh",
        "PRESS_VERIFIED": "có vấn đề tham nhũng, tiêu cực báo chí nêu đang được xác minh",
    },
)

DisciplineForm = Literal[
    "REPRIMAND", "WARNING", "DEMOTION", "SUSPENSION", "DISMISSAL", "FORCED_RESIGNATION"
]
DISCIPLINES: dict[DisciplineForm, str] = {
    "REPRIMAND": "khiển trách",
    "WARNING": "cảnh cáo",
    "DEMOTION": "giáng chức",
    "SUSPENSION": "đình chỉ chức vụ",
    "DISMISSAL": "cách chức",
    "FORCED_RESIGNATION": "buộc thôi việc",
}
name_codes(DisciplineForm, DISCIPLINES)
FormOfDiscipline = Annotated[DisciplineForm, Called("Hình thức", "Hình thức kỷ luật.")]

Whose = Literal["CHIEFS", "LEADERS", "ANYONE"]
"""Whose discipline counts: the chief's and deputies', any manager's, or any member of staff's."""

ProsecutionStage = Literal["INVESTIGATION", "PROSECUTED"]
"""How far a criminal case has come (B.III.1.2-5+2)."""
PROSECUTIONS: dict[ProsecutionStage, str] = {"INVESTIGATION": "khởi tố", "PROSECUTED": "truy tố"}
name_codes(ProsecutionStage, PROSECUTIONS)
StageOfCase = Annotated[ProsecutionStage, Called("Giai đoạn", "Khởi tố hay truy tố.")]

ProsecutionOutcome = Literal["DROPPED", "ACQUITTED", "CONVICTED"]
PROSECUTION_ENDINGS: dict[ProsecutionOutcome, str] = {
    "DROPPED": "đình chỉ vụ án, bị can",
    "ACQUITTED": "tuyên không phạm tội",
    "CONVICTED": "kết án",
}
name_codes(ProsecutionOutcome, PROSECUTION_ENDINGS)
OutcomeOfCase = Annotated[ProsecutionOutcome, Called("Kết quả", "Vụ việc kết thúc thế nào.")]

Duty = Literal[
    "MODELS", "SIGNING", "MIDYEAR", "PARTY_CUTOFF", "YEAREND", "SELF_SCORE", "REVIEW", "FILE",
    "REPORT_HALF_YEAR", "REPORT_YEAR", "CRITERIA",
]  # fmt: skip
"""What is due by a day of the year.

REVIEW is the council's verification of the scores, FILE the file for an award, and the two reports
are each member's own.
"""

Lead = Literal["NOTICE", "PREPARATORY"]
"""What is due some days before the year-end conference (B.II.2, B.II.4)."""
name_codes(Lead, {"NOTICE": "thông báo", "PREPARATORY": "họp trừ bị"})

NamedBody = Literal[
    "DISTRICT", "CITY", "COUNCIL", "STANDING_BODY", "PARTY", "OFFICE", "FINANCE", "CHAIR"
]
"""A body that a regulation names. DISTRICT is the office itself, CITY the one above.

CHAIR is who grants the office's own awards, where that is its head and not the office.
"""
BODIES: Mapping[NamedBody, str] = {
    "DISTRICT": "Cơ quan tổ chức thi đua",
    "CITY": "Cơ quan cấp trên",
    "COUNCIL": "Hội đồng TĐKT",
    "STANDING_BODY": "Thường trực Hội đồng TĐKT",
    "PARTY": "Cấp ủy có thẩm quyền",
    "OFFICE": "Văn phòng",
    "FINANCE": "Cơ quan tài chính",
    "CHAIR": "Người đứng đầu cơ quan",
}
"""What they are called where no regulation names them: words that are true for any office."""

NO_CLAUSE_TEXT = "Quy định không nói về việc này"
"""What stands in place of a clause where the regulation has none."""

Grantor = Literal["PRIME_MINISTER", "CITY", "DISTRICT"]
"""Who grants an award."""

Step = Literal["NOMINATED", "PROPOSED", "STANDARDS", "BALLOT", "PUBLISHED"]
"""A step that must come before an award is granted."""

ClauseId = Annotated[str, Field(pattern=r"^\w[\w.+-]{0,39}$")]
Rule = Annotated[str, Field(pattern=r"^R-\d\d$")]


class ClauseText(Value):
    """One clause, verbatim: label as printed ("1.", "a)", "-"), then its text.

    Paragraphs are parted by line ends. `source`: where a clause comes from that is in no document,
    see `Construction`. `cited` is what people call it («Điều 7 khoản 2»), `about` its topics.
    `by_hand`: the ledger cannot apply it, and asks the person in charge to confirm it.
    """

    id: ClauseId
    label: str = ""
    text: str = ""
    source: Source | None = None
    cited: str | None = None
    about: tuple[str, ...] = ()
    by_hand: bool = False

    @property
    def verbatim(self) -> str:
        """Return label and text as the document prints them."""
        return f"{self.label} {self.text}".lstrip()


class Reading(Value):
    """The ledger's own interpretation (cách hiểu) where clauses are silent or ambiguous."""

    rule: Rule
    clauses: tuple[ClauseId, ...]
    says: str


class CarriedOut(Value):
    """What the ledger does under a clause, as an official would say it, with an example.

    `code` is the file where it is decided, as its path in the clone.
    """

    does: str
    example: str
    code: str


class Coverage(Value):
    """How far the program carries a regulation out: by clause id, how, why not, or what is missing.

    It is about the program and changes with it, so it is no part of the regulation's digest.
    """

    needs_no_code: Mapping[ClauseId, str]
    not_yet: Mapping[ClauseId, str]
    carried_out: Mapping[ClauseId, CarriedOut]
    readings: tuple[Reading, ...] = ()
    """Readings that were settled after seasons had pinned the regulation's own file."""


class Parameter(Value):
    """Figures of one clause, and the readings that helped to set them.

    `source`: where they come from in a construction.
    """

    clause: ClauseId
    readings: tuple[Rule, ...] = ()
    source: Source | None = None


class ScaleRule(Parameter):
    """The scale: points in all, whether bonus counts inside it, the types of leaves (B.I).

    `ranked`: CAPPED where units are ranked by their totals as cut to the scale; a regulation that
    does not say so ranks them by the sums before. A `total` of CRITERIA is the sum of each
    criteria set. Bonus and deductions are each cut to their own limit, then the total to `highest`.
    """

    total: Decimal | Literal["CRITERIA"]
    bonus_inside: bool = True
    leaf_types: tuple[str, ...] = (
        "quantitative", "graded", "lookup", "pass_fail", "per_occurrence", "bonus", "penalty",
    )  # fmt: skip
    outside: tuple[str, ...] = ("penalty",)  # the types of criteria that the scale does not count
    ranked: Literal["CAPPED"] | None = None
    highest: Decimal | None = None
    bonus_highest: Decimal | None = None
    penalty_highest: Decimal | None = None
    surplus_highest: Decimal | None = None
    """The limit on all bonuses for exceeding plans together."""


class YearRule(Value):
    """How days are meant: as printed, or with month 1 as the first month of a school season."""

    days: Literal["AS_PRINTED", "FROM_START"] = "FROM_START"


class ScoringSteps(Value):
    """Which layers of scoring come before the council's."""

    self: bool = True
    review: bool = True
    agreed: bool = True
    at_conference: bool = False
    """Scores are agreed at the year-end conference, and there is no preparatory meeting."""


class QuorumShare(Parameter):
    """The least share of members present, `present` out of `of` (A.I.3)."""

    present: int
    of: int


class SessionsRule(Parameter):
    """How many sessions a cluster holds in a year (A.II.3)."""

    per_year: int


class LeadershipRule(Parameter):
    """How long Head and Deputy serve, in years (A.I.2)."""

    term_years: int


class ShareLimit(Value):
    """A limit as a fraction, such as "1/3", of the cluster or of those with a grade or an award."""

    share: str
    of: str = "CLUSTER"
    least: int = 0  # the limit is never below this number of units
    with_higher: bool = False  # whether units with a higher level count towards the limit


class GradeRule(Parameter):
    """A grade (xếp loại) and its inclusive threshold; `no_zero`: no criterion may be at zero."""

    code: str
    name: str
    threshold: Decimal | None = None
    threshold_percent: Decimal | None = None
    no_zero: bool = False
    at_most: ShareLimit | None = None


FRACTION = r"^[0-9]{1,3}/[1-9][0-9]{0,2}$"
VoteShare = int | Annotated[str, Field(pattern=FRACTION)]
"""A share of the members: per cent, or an exact fraction such as "2/3"."""


class AwardRule(Parameter):
    """One rung of the ladder: inclusive threshold, least party rating, places, way to the award.

    `lowered_only`: it cannot be requested. `beside`: a title that is held beside an award, and is
    off the ladder of lowering. `needs` names grades or titles of the same year. `short` is its name
    in a column; `ballot_law` and `publication_law` cite the law that asks for those steps.
    """

    code: str
    name: str
    threshold: Decimal | None = None
    party_least: PartyLevel | None = None
    threshold_percent: Decimal | None = None
    granted_by: Grantor = "DISTRICT"
    ballot_percent: VoteShare | None = None
    cluster_ballot_percent: VoteShare | None = None
    before: tuple[Step, ...] = ()  # the steps required before it is granted
    lowered_only: bool = False
    beside: bool = False
    by_place: bool = False  # whether it is given in order of rank
    places: int | None = None
    at_most: ShareLimit | None = None
    needs: tuple[str, ...] = ()
    short: str | None = None
    ballot_law: str | None = None
    publication_law: str | None = None

    @property
    def is_limited(self) -> bool:
        """Whether the regulation itself limits how many units get it."""
        return self.places is not None or self.at_most is not None

    @property
    def at_discretion(self) -> bool:
        """Whether nobody requests it, and the office grants it without a threshold."""
        free = self.threshold is None and self.threshold_percent is None
        return self.lowered_only and free and self.granted_by == "DISTRICT"

    def may_precede(self, higher: AwardRule) -> bool:
        """Return whether the office may grant it while another grantor decides a higher award."""
        return self.granted_by == "DISTRICT" and higher.granted_by != "DISTRICT"

    @cached_property
    def threshold_text(self) -> str:
        """Return in Vietnamese how many points it asks for."""
        return f"{viet(self.threshold)} điểm của {self.name}"


class PartyRung(Parameter):
    """One level of party rating: the highest award it leaves open, or that it excludes."""

    code: PartyLevel
    name: str
    ceiling: str | None = None
    excludes: bool = False


class Downgrade(Parameter):
    """How many rungs a unit with shortcomings is lowered, in all (B.III.1.2-3)."""

    steps: int


class ShortcomingName(Parameter):
    """A kind of shortcoming; it lowers unless it excludes or has a ceiling."""

    code: ShortcomingKind
    name: str
    excludes: bool = False
    ceiling: str | None = None


class Condition(Parameter):
    """A further ground, and what it does. Without a `fact` the person in charge confirms it."""

    code: str
    name: str
    fact: Literal["NO_SELF_SCORE"] | None = None
    count: int | None = None
    years: int | None = None
    excludes: bool = False
    ceiling: str | None = None
    steps: int | None = None


class Tariff(Parameter):
    """The points that a reprimand, a discipline or a late report costs; a person applies them."""

    on: Literal["REPRIMAND", "REMINDER", "DISCIPLINE", "LATE_REPORT"]
    points: Decimal
    from_days: int | None = None
    form: DisciplineForm | None = None
    who: Whose = "LEADERS"


class Deferral(Parameter):
    """A state of an inspection that defers; `with_signs_only`: only with signs of violation."""

    status: InspectionStatus
    ground: Literal["INSPECTION", "REMEDIATION"]
    name: str
    with_signs_only: bool = False


class MatterDeferral(Parameter):
    """A matter that is not decided yet and defers until it is (NĐ 152/2025, Đ.4.4)."""

    code: MatterKind
    name: str


class DisciplineRung(Parameter):
    """A form of discipline; `excludes`: the unit whose leading official is under it."""

    code: DisciplineForm
    name: str
    excludes: bool = False
    ceiling: str | None = None
    who: Whose = "LEADERS"


class ProsecutionRule(Parameter):
    """Criminal proceedings: names of stages and outcomes, and which outcomes remove the ground."""

    stages: Mapping[ProsecutionStage, str]
    outcomes: Mapping[ProsecutionOutcome, str]
    lifted_by: tuple[ProsecutionOutcome, ...] = ()
    ceiling: str | None = None
    """The highest grade or award that proceedings leave; without one they exclude."""


class DayOfYear(Value):
    """A month and a day of it."""

    month: Annotated[int, Field(ge=1, le=12)]
    day: Annotated[int, Field(ge=1, le=31)]


class Deadline(Parameter):
    """A day of the year; `inclusive`: the day itself is in time.

    `opens` is the first day (`from` in the file), `special` a later day for special cases.
    `after_season`: the day lies after the season's end. `applies_to` names a kind of season.
    """

    model_config = ConfigDict(validate_by_name=True)

    code: Duty
    name: str
    month: Annotated[int, Field(ge=1, le=12)]
    day: Annotated[int, Field(ge=1, le=31)]
    inclusive: bool = True
    after_season: bool = False
    opens: Annotated[DayOfYear | None, Field(alias="from")] = None
    special: DayOfYear | None = None
    applies_to: Literal["CALENDAR", "SCHOOL"] | None = None


class LeadTime(Parameter):
    """Calendar days before the year-end conference; `clear_days`: so many whole days between."""

    code: Lead
    name: str
    days: Annotated[int, Field(ge=0)]
    clear_days: bool = False
    working_days: bool = False


class DayWindow(Parameter):
    """Days of each month, both inclusive."""

    code: Literal["REPRIMANDS"]
    name: str
    first_day: Annotated[int, Field(ge=1, le=28)]
    last_day: Annotated[int, Field(ge=1, le=28)]


class Regulation(Value):
    """A regulation, whole. `valid_from`, `valid_to`: the days it serves, None when it names no end.

    `checked_on` is the day on which texts and parameters were last compared with the document.
    `awards`, `party_levels` stand highest first, `discipline_forms` lightest first, `clauses` in
    the document's order. It has a document, or says that it is a construction of this ledger's.
    Where a table is missing, that rule does not apply.
    """

    id: str
    title: str
    valid_from: date
    valid_to: date | None = None
    checked_on: date | None = None
    replaces: str | None = None
    paper: SourcePaper | None = None
    construction: Construction | None = None
    names: Mapping[NamedBody, str] = {}
    year: YearRule = YearRule()
    scale: ScaleRule
    scoring: ScoringSteps = ScoringSteps()
    quorum: QuorumShare | None = None
    council: QuorumShare | None = None
    """The council's own quorum."""
    sessions: SessionsRule | None = None
    leadership: LeadershipRule | None = None
    awards: tuple[AwardRule, ...] = ()
    grades: tuple[GradeRule, ...] = ()
    ties: tuple[Literal["WOMEN", "BALLOT", "COUNCIL", "CRITERIA"], ...] = ("COUNCIL",)
    """The tie-breaks, in order: share of women, the cluster's ballot, council, or criteria."""
    tie_criteria: tuple[str, ...] = ()
    """The criteria or groups whose points the step CRITERIA compares, one after the other."""
    women_percent: int | None = None  # the share of women from which a unit wins the step WOMEN
    tie_sources: Mapping[Literal["POINTS", "WOMEN", "BALLOT", "COUNCIL", "CRITERIA"], str] = {}
    """What is cited for a step that decided a tie; without it, the step is said in words."""
    party_committee_rates: bool = False
    """Whether only a rating by the party committee in charge meets an award's `party_least`."""
    party_levels: tuple[PartyRung, ...] = ()
    downgrade: Downgrade | None = None
    shortcomings: tuple[ShortcomingName, ...] = ()
    conditions: tuple[Condition, ...] = ()
    deferrals: tuple[Deferral, ...] = ()
    matters: tuple[MatterDeferral, ...] = ()
    discipline_forms: tuple[DisciplineRung, ...] = ()
    prosecution: ProsecutionRule | None = None
    tariffs: tuple[Tariff, ...] = ()
    deadlines: tuple[Deadline, ...] = ()
    leads: tuple[LeadTime, ...] = ()
    windows: tuple[DayWindow, ...] = ()
    readings: tuple[Reading, ...] = ()
    clauses: tuple[ClauseText, ...]
    cases: tuple[Mapping[str, Any], ...] = ()
    """Examples worked out by hand from the text, which are run as tests when a file is checked."""
    digest: Annotated[str, Field(pattern="^[0-9a-f]{64}$")]

    @model_validator(mode="after")
    def _of_paper_or_constructed(self) -> Self:
        """Require exactly one of `paper` and `construction`; the latter must list all sources."""
        if (self.paper is None) is (self.construction is None):
            raise ValueError("một quy định có văn bản, hoặc là bản dựng; không thể cả hai")
        if self.construction is not None:
            sources = {str(clause.source) for clause in self.clauses}
            sources |= {str(parameter.source) for _, parameter in self.parameters()}
            if strange := sources - {*self.construction.sources}:
                raise ValueError(f"bản dựng không nêu nguồn: {', '.join(sorted(strange))}")
        return self

    def __hash__(self) -> int:
        """Return the hash of the digest, since tables cannot be hashed."""
        return hash(self.digest)

    @property
    def is_shipped(self) -> bool:
        """Whether it comes with the program; otherwise an office issued it."""
        return self.id in SHIPPED

    def cite(self, clause: str | None) -> str | None:
        """Return this regulation's id for a clause, given by id or topic; None if it has none.

        A shipped regulation returns the id without checking that it has such a clause.
        """
        if clause is None:
            return None
        if self.is_shipped:
            return clause and str(clause)  # as a string, a topic is the id of its shipped clause
        if isinstance(clause, ClauseAbout):
            return self._clause_on(clause.topic)
        return clause if clause in self._clauses else None

    def _clause_on(self, topic: str) -> str | None:
        """Return the id of the clause on a topic, such as `score.review`, or else on its parent."""
        parent_topic, _, _ = topic.partition(".")
        clause_id = self._clause_by_topic.get(topic) or self._clause_by_topic.get(parent_topic)
        if clause_id is None and topic == "reprimand.batch":
            # A clause that sets the points lost for reprimands also covers batches of them.
            tariffs = (tariff for tariff in self.tariffs if tariff.on in {"REPRIMAND", "REMINDER"})
            return next((tariff.clause for tariff in tariffs), None)
        return clause_id

    def cite_for(self, award: str | None, clause: str | None) -> str | None:
        """Like `cite`, but cite the clause of `award` if the result is another award's."""
        clause_id = self.cite(clause)
        award_rule = self.award(award or "")
        is_topic_of_awards = isinstance(clause, ClauseAbout) and clause.topic.startswith("award.")
        if self.is_shipped or not (award_rule and is_topic_of_awards):
            return clause_id
        # A topic resolves to one clause, though each award may have a clause of its own.
        defines_an_award = any(other.clause == clause_id for other in self.awards)
        return award_rule.clause if defines_an_award else clause_id

    def citation(self, clause: str | None) -> str:
        """Return what people call a clause, given by its id or by `clause_about`.

        >>> regulation().citation("B.III.1.2-3"), regulation().citation(None)
        ('mục B.III.1.2, gạch đầu dòng thứ 3', 'Quy định không nói về việc này')
        """
        clause_id = self.cite(clause)
        if clause_id is None:
            return NO_CLAUSE_TEXT
        if self.is_shipped:
            return viet_clause(clause_id)
        return self._clauses[clause_id].cited or f"mục {clause_id}"

    def name_of(self, body: NamedBody) -> str:
        """Return what a body is called here.

        >>> regulation().name_of("CITY"), regulation().name_of("COUNCIL")
        ('UBND Thành phố', 'Hội đồng TĐKT')
        """
        return self.names.get(body) or BODIES[body]

    def grantor_name(self, grantor: Grantor) -> str:
        """Return who signs the decision on an award."""
        if grantor == "PRIME_MINISTER":
            return "Thủ tướng Chính phủ"
        return self.name_of("CHAIR" if grantor == "DISTRICT" and "CHAIR" in self.names else grantor)

    def asks_for(self, topic: str) -> bool:
        """Return whether a clause covers exactly this topic, which makes it a duty.

        Shipped regulations cover every topic.
        """
        return self.is_shipped or topic in self._clause_by_topic

    @cached_property
    def _clause_by_topic(self) -> Mapping[str, str]:
        return {topic: clause.id for clause in self.clauses for topic in clause.about}

    @property
    def status(self) -> str:
        """Say in Vietnamese whether it is an official text, example, template or construction."""
        if self.paper and self.paper.example:
            return "ví dụ, không phải văn bản thật"  # "an example, not a real document"
        if self.paper and self.paper.unwritten:
            return "tạm dùng theo mẫu, cơ quan chưa có văn bản"  # "a template, no document yet"
        return self.construction.says if self.construction else "theo văn bản"

    def clause(self, clause: str) -> ClauseText:
        """Return a clause by its id. Raises Unknown if the regulation has none."""
        try:
            return self._clauses[clause]
        except KeyError:
            name = f"quy định {self.id}" if self.is_shipped else self.known_as
            english = f"The regulation {self.id} has no clause «{clause[:40]}»."
            raise Unknown(both(f"{name} không có điều khoản «{clause[:40]}»", english)) from None

    def parameters(self) -> Iterator[tuple[str, Parameter]]:
        """Yield every table of parameters with its name in the file, lists entry by entry."""
        for name in type(self).model_fields:
            value = getattr(self, name)
            if isinstance(value, Parameter):
                yield name, value
            elif isinstance(value, tuple):
                yield from ((name, entry) for entry in value if isinstance(entry, Parameter))

    def deadline(self, duty: Duty, *, school: bool = False) -> Deadline | None:
        """Return the day of the year by which something is due; None: the regulation sets none.

        A row for the kind of season comes before one for all seasons.
        """
        rows = {d.applies_to: d for d in self.deadlines if d.code == duty}
        return rows.get("SCHOOL" if school else "CALENDAR") or rows.get(None)

    def lead(self, lead: Lead) -> LeadTime | None:
        """Return how long before the year-end conference something is due; None: no day is set."""
        return next((t for t in self.leads if t.code == lead), None)

    def award(self, code: str) -> AwardRule | None:
        """Return an award by its code; None if this regulation has no such award."""
        return self.awards[self.rank[code]] if code in self.rank else None

    @cached_property
    def requestable(self) -> tuple[str, ...]:
        """The awards for which a unit can be nominated, the highest first."""
        return tuple(award.code for award in self.awards if not award.lowered_only)

    @cached_property
    def titles(self) -> frozenset[str]:
        """The titles that are held beside an award."""
        return frozenset(award.code for award in self.awards if award.beside)

    def award_name(self, code: str) -> str:
        """Return an award's name for use in a sentence, or its code if the name is unknown."""
        award = None if self.is_shipped else self.award(code)
        return award.name if award else AWARDS.get(code, code)

    def award_label(self, code: str) -> str:
        """Return an award's name in a column or a heading."""
        award = self.award(code)
        return (award.short or award.name) if award else self.award_name(code)

    def grantor(self, code: str) -> Grantor:
        """Return who grants an award. Raises KeyError if this regulation has no such award."""
        return self.awards[self.rank[code]].granted_by

    def in_order(self, codes: Iterable[str]) -> list[str]:
        """Return awards once each, the highest first; those of other regulations come last."""
        return sorted({*codes}, key=lambda code: (self.rank.get(code, len(self.rank)), code))

    @cached_property
    def rank(self) -> Mapping[str, int]:
        """Each award's place on the ladder; 0 is the highest."""
        return {award.code: place for place, award in enumerate(self.awards)}

    @cached_property
    def last_rung(self) -> int:
        """The place of the lowest award that can be requested, titles aside; 0 if there is none."""
        return max((self.rank[code] for code in {*self.requestable} - self.titles), default=0)

    @cached_property
    def grade_rank(self) -> Mapping[str, int]:
        """Each grade's place; 0 is the highest."""
        return {grade.code: place for place, grade in enumerate(self.grades)}

    @cached_property
    def party(self) -> Mapping[str, PartyRung]:
        """Each party rating's rung by its code."""
        return {level.code: level for level in self.party_levels}

    @cached_property
    def restricting_party_levels(self) -> Mapping[str, PartyRung]:
        """The party ratings that exclude or cap a unit beyond the awards' `party_least`."""
        return {level.code: level for level in self.party_levels if self._restricts(level)}

    def _restricts(self, level: PartyRung) -> bool:
        if level.excludes:
            return True
        if level.ceiling is None:
            return False
        if level.ceiling not in self.rank:  # the ceiling is a grade
            return True
        *awards_above, ceiling_award = self.awards[: self.rank[level.ceiling] + 1]
        if ceiling_award.lowered_only:  # it leaves the unit only an award that cannot be requested
            return bool(awards_above)
        # A ceiling adds nothing if each award above it requires a better rating anyway.
        ratings = [*PARTY_LEVELS]
        better_ratings = ratings[: ratings.index(level.code)]
        return any(award.party_least not in better_ratings for award in awards_above)

    @cached_property
    def party_names(self) -> Mapping[PartyLevel, str]:
        """What each party rating is called, also those that the regulation does not list."""
        return PARTY_LEVELS | {level.code: level.name for level in self.party_levels}

    @cached_property
    def shortcoming(self) -> Mapping[str, ShortcomingName]:
        """Each kind of shortcoming by its code."""
        return {kind.code: kind for kind in self.shortcomings}

    @cached_property
    def deferral(self) -> Mapping[str, Deferral]:
        """The deferring states of an inspection by their code."""
        return {deferral.status: deferral for deferral in self.deferrals}

    @cached_property
    def matter(self) -> Mapping[str, MatterDeferral]:
        """The deferring matters by their code; what it does not name does not defer."""
        return {matter.code: matter for matter in self.matters}

    @property
    def known_as(self) -> str:
        """Return what officials call it: its title, or a shipped document's issuer and year.

        >>> regulation("ha-dong-2024").known_as
        'Hướng dẫn năm 2024 của Ủy ban nhân dân quận Hà Đông'
        """
        if self.paper is None:
            return f"quy định «{self.title}»"
        if not self.is_shipped:
            return f"«{self.title}»"
        return f"Hướng dẫn năm {self.paper.year} của {self.paper.issuer}"

    def name_distinct_from(self, other: Regulation) -> str:
        """Return `known_as`, made distinct from that of `other` if the two are the same."""
        if self.known_as != other.known_as or not (self.paper and other.paper):
            return self.known_as
        if self.paper.number_and_day != other.paper.number_and_day:
            return f"{self.known_as} ({self.paper.number_and_day})"
        is_later = self.replaces and other.replaces != self.id
        version = "bản sửa" if is_later else "bản trước"  # "amended version", "earlier version"
        return f"{self.known_as} ({version})"

    @cached_property
    def discipline(self) -> Mapping[str, DisciplineRung]:
        """Each form of discipline by its code."""
        return {form.code: form for form in self.discipline_forms}

    @cached_property
    def _clauses(self) -> Mapping[str, ClauseText]:
        return {clause.id: clause for clause in self.clauses}


SHIPPED: Mapping[str, str] = {
    "ha-dong-2024": "ha_dong_2024",
    "sau-2025-07": "sau_2025_07",
}
"""The regulations that come with the program, and their files in this package."""


@cache
def regulation(id: str = DEFAULT) -> Regulation:  # noqa: A002 — the word that fits
    """Return a shipped regulation. Raises Unknown if none has that id.

    >>> regulation("ha-dong-2024").clause("B.III.1.2-5+1").label
    '+'
    >>> regulation("ha-noi-2030")  # doctest: +NORMALIZE_WHITESPACE
    Traceback (most recent call last):
    ledger.kernel.refusals.Unknown: không có quy định «ha-noi-2030»;
    hiện có: ha-dong-2024, sau-2025-07
    """
    if id not in SHIPPED:
        raise Unknown(f"không có quy định «{id[:40]}»; hiện có: {', '.join(SHIPPED)}")
    raw = files(__package__).joinpath(f"{SHIPPED[id]}.toml").read_bytes()
    tables = tomllib.loads(raw.decode())
    # Every shipped regulation takes the default one's companion file first, and then its own.
    for name in dict.fromkeys([SHIPPED[DEFAULT], SHIPPED[id]]):
        companion = files(__package__).joinpath(f"{name}_companion.toml")
        _complete(tables, tomllib.loads(companion.read_text(encoding="utf-8")))
    return Regulation(**tables, digest=sha256(raw).hexdigest())


def _complete(tables: dict[str, Any], companion: Mapping[str, Any]) -> None:
    """Add the facts of a companion file to a regulation's tables; rows are matched by code."""
    for name, facts in companion.items():
        if name not in tables:
            tables[name] = facts
        elif isinstance(facts, dict):
            tables[name] |= facts
        else:
            by_code = {row["code"]: row for row in facts}
            tables[name] = [row | by_code.get(row["code"], {}) for row in tables[name]]


@lru_cache(maxsize=64)
def from_text(text: str) -> Regulation:
    """Return the regulation that a file states, which must have been checked."""
    tables = tomllib.loads(unicodedata.normalize("NFC", text.removeprefix("\ufeff")))
    return Regulation(**tables, digest=sha256(text.encode()).hexdigest())


@cache
def coverage(id: str = DEFAULT) -> Coverage:  # noqa: A002 — the word that fits
    """Return how the program implements a shipped regulation's clauses, or raise Unknown.

    A construction inherits the coverage of the regulation that it follows, except where its own
    file overrides it.
    """
    rules = regulation(id)
    raw = files(__package__).joinpath(f"{SHIPPED[id]}_coverage.toml").read_text(encoding="utf-8")
    own_coverage = Coverage(**tomllib.loads(raw))
    if rules.construction is None:
        return own_coverage
    base_coverage = coverage(rules.construction.follows)
    overridden_ids = {*own_coverage.needs_no_code, *own_coverage.not_yet, *own_coverage.carried_out}
    inherited_ids = {clause.id for clause in rules.clauses} - overridden_ids

    def merge(base: Mapping[str, Any], overrides: Mapping[str, Any]) -> dict[str, Any]:
        return {key: entry for key, entry in base.items() if key in inherited_ids} | {**overrides}

    inherited_readings = (
        reading
        for reading in base_coverage.readings
        if not any(_replaces(newer, reading) for newer in own_coverage.readings)
    )
    return Coverage(
        needs_no_code=merge(base_coverage.needs_no_code, own_coverage.needs_no_code),
        not_yet=merge(base_coverage.not_yet, own_coverage.not_yet),
        carried_out=merge(base_coverage.carried_out, own_coverage.carried_out),
        readings=(*inherited_readings, *own_coverage.readings),
    )


def _replaces(reading: Reading, base_reading: Reading) -> bool:
    """Return whether a construction's own reading replaces one of the regulation it follows."""
    return reading.rule == base_reading.rule and not {*reading.clauses}.isdisjoint(
        base_reading.clauses
    )


def readings_of(rules: Regulation, clause: str, also: str = "") -> tuple[Reading, ...]:
    """Return a clause's readings, in its file or settled since; none for an office's regulation.

    They are ordered by their numbers. `also` is a number whose readings are included whatever
    clause they are about: a finding may rest on the reading of another clause.

    >>> [reading.rule for reading in readings_of(regulation(), "A.II.3.1.a")]
    ['R-06', 'R-32', 'R-32']
    """
    if not rules.is_shipped:
        return ()
    readings = (*rules.readings, *coverage(rules.id).readings)
    relevant = (entry for entry in readings if clause in entry.clauses or entry.rule == also)
    return tuple(sorted(relevant, key=lambda reading: reading.rule))
