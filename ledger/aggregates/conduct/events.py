"""Events of a unit's conduct record (sổ theo dõi chấp hành): cases that can affect its awards.

See `conduct.py` for their order and for the commands. Each case, such as an inspection, has a code
that is unique in the stream. Later events refer to that code and repeat the case's key details.

`about` is the regulation's subject that covers an event; `called` and `Called` give Vietnamese
labels. "R-21" numbers one of our interpretations of the regulation. Class variables tell generic
code, such as corrections, how to treat an event:

* `identity`: the fields that identify its case. `happened`: the field with its date.
* `follows`: the event types that must come first.
* `sets`: values that a later event can overwrite. `Sets("attribution", of="code", to="after")`
  reads: it sets the attribution of the case in its field `code` to the value of its field `after`.
* `rests_on`: earlier events that it depends on. Voiding one that is named by `needs` or `steps`
  voids this event too; with `mentions` it is only reported.
* `nature`: a DECISION is neither voided nor changed when another event is corrected.
* `as_known`: fields that record what was known at the time, and so survive any correction.
* `asked_as`: pairs of a field and the command's parameter for it, where their names differ.

In the Vietnamese texts, «theo …» cites the source document by its `printed` title, and «Hội đồng»
is the council. `body` is the organisation that inspects. `Erasable` and `Stated` fields can be
erased later.
"""

from typing import Annotated, Any

from ledger.aggregates.conduct.terms import (
    INSPECTIONS,
    OUTCOMES,
    POSTS,
    REVIEWED,
    AssessedBy,
    Authority,
    ConditionCode,
    FactCode,
    GroundText,
    IsLeader,
    KindOfInspection,
    LeadingPost,
    OccurredOn,
    OffenceFrom,
    OffenceTo,
    OffenceUnit,
    OutcomeOfInspection,
    ReliesOn,
    ReviewResult,
    SignsOfViolation,
    WhoReviewed,
)
from ledger.kernel.dependence import AT_ITS_MEETING, mentions, needs, steps
from ledger.kernel.events import Erasable, Event, Stated, StatedText
from ledger.kernel.fields import Called
from ledger.kernel.setting import Sets
from ledger.kernel.terms import (
    AsOfDay,
    BodyInWords,
    Conclusion,
    Document,
    MeetingNamed,
    OpenedOn,
    Person,
    Subject,
)
from ledger.kernel.values import Code, Position, Text, Value, citation_suffix, viet_day
from ledger.rulebook.regulation import (
    DISCIPLINES,
    PARTY_LEVELS,
    PROSECUTION_ENDINGS,
    PROSECUTIONS,
    SHORTCOMINGS,
    FormOfDiscipline,
    KindOfShortcoming,
    LevelOfParty,
    OutcomeOfCase,
    ProsecutionStage,
    StageOfCase,
)


def _units(*units: str | None) -> tuple[str, ...]:
    """Return the given unit codes in order, without blanks or duplicates."""
    return tuple(dict.fromkeys(unit for unit in units if unit))


class InspectionOpened(
    Event,
    topic="conduct.inspection-opened.v1",
    about="award.defer",
    called="mở cuộc thanh tra, kiểm tra, kiểm toán",
):
    """An inspection, check or audit of the unit began; with signs of violation it defers awards."""

    happened = "opened_on"
    identity = ("code",)
    sets = ()
    rests_on = ()

    code: FactCode
    kind: KindOfInspection = "INSPECTION"
    body: BodyInWords
    signs_of_violation: SignsOfViolation
    opened_on: OpenedOn
    document: Document | None = None
    subject: Erasable[Subject] = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        signs = "có" if self.signs_of_violation else "không có"
        return (
            f"{self.body} bắt đầu {INSPECTIONS[self.kind]} từ {viet_day(self.opened_on)} "
            f"({self.code}), {signs} dấu hiệu vi phạm{citation_suffix(self.document)}"
        )


_NEEDS_CASE = needs(
    "conduct.condition-replaced",
    "conduct.deep-review-recorded",
    "conduct.discipline-recorded",
    "conduct.inspection-opened",
    "conduct.prosecution-recorded",
    "conduct.shortcoming-found",
    why="về việc ghi tại sự kiện số {}",  # "about the case recorded in event {}"
)
"""Depends on the event that opened the case with the same `code`, whatever kind of case it is."""

_SAME_INSPECTION = (("ground", "code"),)
"""Pairs an exception's `ground` (for deferring awards) with the `code` of its inspection."""


class InspectionConcluded(
    Event,
    topic="conduct.inspection-concluded.v1",
    about="award.defer",
    called="kết luận thanh tra, kiến nghị kiểm toán",
):
    """An inspection ended, with either no violation or findings that the unit must remedy."""

    follows = (InspectionOpened,)
    identity = ("code",)
    sets = ()
    rests_on = (_NEEDS_CASE,)
    asked_as = (("code", "inspection"),)

    code: FactCode
    kind: KindOfInspection
    body: BodyInWords
    outcome: OutcomeOfInspection
    document: Document
    conclusion: Erasable[Conclusion] = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.body} kết luận {INSPECTIONS[self.kind]} ({self.code}): "
            f"{OUTCOMES[self.outcome]}, "
            f"theo {self.document.printed}"
        )


class RemediationCompleted(
    Event, topic="conduct.remediation-completed.v1", about="award.defer", called="khắc phục xong"
):
    """The unit fixed everything that an inspection's conclusion or recommendation required."""

    follows = (InspectionOpened, InspectionConcluded)
    identity = ("code",)
    sets = ()
    rests_on = (
        needs(InspectionConcluded, why="khắc phục kết luận tại sự kiện số {}"),
        _NEEDS_CASE,
        *steps(*follows),
    )
    asked_as = (("code", "inspection"),)

    code: FactCode
    kind: KindOfInspection
    body: BodyInWords
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Đơn vị khắc phục xong kết luận, kiến nghị {INSPECTIONS[self.kind]} của {self.body} "
            f"({self.code}), theo {self.document.printed}"
        )


class DeferralExceptionApproved(
    Event,
    topic="conduct.deferral-exception-approved.v1",
    about="award.defer",
    called="cấp có thẩm quyền chấp thuận ngoại lệ",
):
    """The competent authority approved that one inspection does not defer awards (R-21)."""

    identity = ("ground",)
    sets = (Sets("exception", of="ground"),)
    rests_on = (
        _NEEDS_CASE._replace(matching_fields=_SAME_INSPECTION),
        mentions(InspectionConcluded, same=_SAME_INSPECTION),
    )
    asked_as = (("ground", "inspection"),)

    ground: Annotated[Code, Called("Căn cứ")]
    kind: KindOfInspection
    body: BodyInWords
    authority: Authority
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.authority} chấp thuận trường hợp ngoại lệ đối với căn cứ chưa xét khen thưởng "
            f"{self.ground} ({INSPECTIONS[self.kind]} của {self.body}), "
            f"theo {self.document.printed}"
        )


class DeferralExceptionRevoked(
    Event,
    topic="conduct.deferral-exception-revoked.v1",
    about="award.defer",
    called="thu hồi chấp thuận ngoại lệ",
):
    """An inspection's exception was revoked, so it defers awards again while it is unresolved."""

    follows = (DeferralExceptionApproved,)
    identity = ("ground",)
    sets = (Sets("exception", of="ground"),)
    rests_on = (needs(DeferralExceptionApproved, why="rút chấp thuận tại sự kiện số {}"),)
    asked_as = (("ground", "inspection"),)

    ground: Annotated[Code, Called("Căn cứ")]
    kind: KindOfInspection
    body: BodyInWords
    authority: Authority
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.authority} rút chấp thuận ngoại lệ đối với căn cứ chưa xét khen thưởng "
            f"{self.ground} ({INSPECTIONS[self.kind]} của {self.body}), "
            f"theo {self.document.printed}"
        )


class DisciplineRecorded(
    Event,
    topic="conduct.discipline-recorded.v1",
    about="conduct.exclude",
    called="kỷ luật cá nhân của đơn vị",
):
    """A person of the unit was disciplined; the offence's dates and place are given if known."""

    identity = ("code",)
    sets = ()
    rests_on = ()

    code: FactCode
    person: Person = None
    leader: IsLeader
    form: FormOfDiscipline
    document: Document
    offence_from: OffenceFrom | None = None
    offence_to: OffenceTo | None = None
    offence_unit: OffenceUnit | None = None
    post: LeadingPost | None = None

    def words(self) -> str:
        """Describe in Vietnamese the measure, the offender's rank, the document and the offence."""
        return (
            f"Ghi nhận kỷ luật {DISCIPLINES[self.form]} đối với {self._describe_offender()} "
            f"({self.code}), theo {self.document.printed}{self._describe_offence()}"
        )

    def _describe_offender(self) -> str:
        """Name the offender's post if it is known, or else say whether they are a leader."""
        if self.post:
            return POSTS[self.post]
        return "cán bộ lãnh đạo" if self.leader else "người không giữ chức vụ lãnh đạo"

    def _describe_offence(self) -> str:
        """Return "; offence from … to … at …" with the parts that are known, or "" if none is."""
        since = f" từ {viet_day(self.offence_from)}" if self.offence_from else ""
        until = f" đến {viet_day(self.offence_to)}" if self.offence_to else ""
        at_unit = f" tại {self.offence_unit}" if self.offence_unit else ""
        return f"; vi phạm{since}{until}{at_unit}" if since or until or at_unit else ""

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the unit where the offence happened, if one is named."""
        return _units(self.offence_unit)


class DisciplineAnnulled(
    Event,
    topic="conduct.discipline-annulled.v1",
    about="conduct.exclude",
    called="hủy quyết định kỷ luật",
):
    """A disciplinary measure was annulled, and no longer counts against the unit."""

    follows = (DisciplineRecorded,)
    identity = ("code",)
    sets = ()
    rests_on = (_NEEDS_CASE,)
    asked_as = (("code", "discipline"),)

    code: FactCode
    form: FormOfDiscipline
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"Hủy kỷ luật {DISCIPLINES[self.form]} ({self.code}), theo {self.document.printed}"


class ProsecutionRecorded(
    Event,
    topic="conduct.prosecution-recorded.v1",
    about="conduct.exclude",
    called="khởi tố, truy tố",
):
    """A person of the unit came under investigation (khởi tố) or was prosecuted (truy tố)."""

    identity = ("code",)
    sets = ()
    rests_on = ()

    code: FactCode
    person: Person = None
    stage: StageOfCase
    document: Document
    offence_unit: OffenceUnit | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        at_unit = f"; hành vi xảy ra tại {self.offence_unit}" if self.offence_unit else ""
        return (
            f"Ghi nhận cán bộ, công chức, viên chức của đơn vị bị {PROSECUTIONS[self.stage]} "
            f"({self.code}), theo {self.document.printed}{at_unit}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the unit where the offence happened, if one is named."""
        return _units(self.offence_unit)


class ProsecutionAdvanced(
    Event,
    topic="conduct.prosecution-advanced.v1",
    about="conduct.exclude",
    called="từ khởi tố chuyển sang truy tố",
):
    """A person under criminal investigation was prosecuted."""

    follows = (ProsecutionRecorded,)
    identity = ("code",)
    sets = ()
    rests_on = (_NEEDS_CASE,)
    asked_as = (("code", "prosecution"),)

    code: FactCode
    before: Annotated[ProsecutionStage, Called("Từ")]
    after: Annotated[ProsecutionStage, Called("Thành")]
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Vụ việc {self.code} chuyển từ {PROSECUTIONS[self.before]} sang "
            f"{PROSECUTIONS[self.after]}, theo {self.document.printed}"
        )


class ProsecutionEnded(
    Event, topic="conduct.prosecution-ended.v1", about="conduct.exclude", called="vụ án kết thúc"
):
    """A criminal case ended; a conviction still counts, but a dismissal or acquittal does not."""

    follows = (ProsecutionRecorded, ProsecutionAdvanced)
    identity = ("code",)
    sets = ()
    rests_on = (_NEEDS_CASE,)
    asked_as = (("code", "prosecution"),)

    code: FactCode
    stage: StageOfCase
    outcome: OutcomeOfCase
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Vụ việc {self.code} (bị {PROSECUTIONS[self.stage]}) kết thúc: "
            f"{PROSECUTION_ENDINGS[self.outcome]}, theo {self.document.printed}"
        )


class ConductAttributed(
    Event,
    topic="conduct.attributed.v1",
    about="conduct.exclude",
    called="Hội đồng xác định tính cho đơn vị nào",
):
    """The council decided which unit a discipline or prosecution counts against (R-23)."""

    identity = ("code",)
    sets = (Sets("attribution", of="code", to="after"),)
    # One command records the decision in every conduct record that has the case. Only its first
    # event needs the case, so the second rule gets the others reported if their case is voided.
    rests_on = (_NEEDS_CASE, _NEEDS_CASE._replace(is_needed=False))
    nature = "DECISION"
    asked_as = (("after", "to"),)

    code: FactCode
    before: Annotated[Code, Called("Từ")]
    after: Annotated[Code, Called("Thành")]
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Hội đồng quyết định {self.code} tính cho {self.after}, "
            f"không tính cho {self.before}, theo {self.document.printed}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units that the case counted against before and counts now."""
        return _units(self.before, self.after)


class ShortcomingFound(
    Event,
    topic="conduct.shortcoming-found.v1",
    about="award.lower",
    called="Hội đồng xác định hạn chế, khuyết điểm",
):
    """The council found a shortcoming, or an incident that caused outrage; it lowers awards.

    `relies_on` lists the events that the finding is based on. If one is a reprimand that already
    cost points, `double_effect` lists the events that deducted them. This shows everyone that the
    same incident is penalised twice (R-20).
    """

    identity = ("code",)
    sets = ()
    rests_on = (AT_ITS_MEETING,)
    nature = "DECISION"
    as_known = ("double_effect",)

    code: FactCode
    kind: KindOfShortcoming
    occurred_on: OccurredOn | None = None
    document: Document
    meeting: MeetingNamed | None = None
    relies_on: ReliesOn = ()
    double_effect: Annotated[tuple[Position, ...] | None, Called("Đã bị trừ điểm tại sự kiện")] = (
        None
    )
    ground: Stated[GroundText] = None

    def words(self) -> str:
        """Describe in Vietnamese the finding, its evidence, and earlier deductions for it."""
        when = f" ngày {viet_day(self.occurred_on)}" if self.occurred_on else ""
        evidence = double_penalty = ""
        if self.relies_on:
            evidence = f"; căn cứ sự kiện số {', '.join(map(str, self.relies_on))}"
        if self.double_effect:
            deductions = ", ".join(map(str, self.double_effect))
            double_penalty = f"; cùng sự việc đã bị trừ điểm tại sự kiện số {deductions}"
        return (
            f"Hội đồng kết luận đơn vị có {SHORTCOMINGS[self.kind]}{when} ({self.code}), "
            f"theo {self.document.printed}{evidence}{double_penalty}"
        )


class ShortcomingWithdrawn(
    Event,
    topic="conduct.shortcoming-withdrawn.v1",
    about="award.lower",
    called="rút kết luận về hạn chế, khuyết điểm",
):
    """The council withdrew its finding of a shortcoming, which no longer lowers awards."""

    follows = (ShortcomingFound,)
    identity = ("code",)
    sets = ()
    rests_on = (_NEEDS_CASE,)
    asked_as = (("code", "shortcoming"),)

    code: FactCode
    kind: KindOfShortcoming
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Hội đồng rút kết luận {self.code} về {SHORTCOMINGS[self.kind]}, "
            f"theo {self.document.printed}"
        )


class DeepReviewRecorded(
    Event,
    topic="conduct.deep-review-recorded.v1",
    about="party.rating",
    called="kết quả kiểm điểm sâu",
):
    """The result of an in-depth review (kiểm điểm sâu) was filed, for information only (R-19)."""

    identity = ("code",)
    sets = ()
    rests_on = ()

    code: FactCode
    reviewed: WhoReviewed
    person: Person = None
    as_of: AsOfDay
    document: Document
    result: Erasable[ReviewResult] = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Ghi nhận kết quả kiểm điểm sâu đối với {REVIEWED[self.reviewed]} ({self.code}), "
            f"tính đến {viet_day(self.as_of)}, theo {self.document.printed}"
        )


class ConditionReplacedByDecision(
    Event,
    topic="conduct.condition-replaced.v1",
    about="party.condition",
    called="thay điều kiện xếp loại tổ chức đảng",
):
    """The council accepted another assessment for a party rating that a unit cannot have (R-18)."""

    identity = ("code",)
    sets = (
        Sets("replacement", to="level", cancelled_by="conduct.condition-replacement-withdrawn.v1"),
    )
    rests_on = (AT_ITS_MEETING,)
    nature = "DECISION"

    code: FactCode
    clause: Annotated[Text, Called("Điều khoản")]
    level: LevelOfParty
    assessed_by: AssessedBy
    document: Document
    meeting: MeetingNamed | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Hội đồng quyết định dùng đánh giá «{PARTY_LEVELS[self.level]}» của "
            f"{self.assessed_by} thay điều kiện tại {self.clause} ({self.code}), "
            f"theo {self.document.printed}"
        )


class ConditionReplacementWithdrawn(
    Event,
    topic="conduct.condition-replacement-withdrawn.v1",
    about="party.condition",
    called="rút quyết định thay điều kiện",
):
    """The council withdrew its decision to accept another assessment for the party rating."""

    follows = (ConditionReplacedByDecision,)
    identity = ("code",)
    sets = ()
    rests_on = (_NEEDS_CASE,)
    asked_as = (("code", "replacement"),)

    code: FactCode
    clause: Annotated[Text, Called("Điều khoản")]
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Hội đồng rút quyết định {self.code} thay điều kiện tại {self.clause}, "
            f"theo {self.document.printed}"
        )


class ConditionAnswer(Value):
    """Whether one manually checked condition or clause of the regulation holds against a unit."""

    condition: ConditionCode
    name: Annotated[Text, Called("Tên trường hợp")]
    applies: Annotated[bool, Called("Đơn vị thuộc trường hợp này")]


class ConditionsConfirmed(
    Event,
    topic="conduct.conditions-confirmed.v1",
    about="award.conditions",
    called="xác nhận điều kiện mà sổ cái không tự kiểm tra",
):
    """The person in charge confirmed the award conditions that the ledger cannot check itself.

    A later answer on the same condition replaces the earlier answer.
    """

    identity = ()
    sets = (Sets("condition", of="condition", to="applies", rows="answers"),)
    rests_on = ()

    answers: Annotated[tuple[ConditionAnswer, ...], Called("Các trường hợp")]
    document: Document | None = None
    reason: StatedText = None

    def command_arguments(self) -> dict[str, Any]:
        """Reconstruct the command's arguments, including the codes of the conditions that apply."""
        return super().command_arguments() | {
            "applies": tuple(answer.condition for answer in self.answers if answer.applies)
        }

    def words(self) -> str:
        """List in Vietnamese the conditions that apply to the unit, then those that do not."""
        applicable = [f"«{answer.name}»" for answer in self.answers if answer.applies]
        inapplicable = [f"«{answer.name}»" for answer in self.answers if not answer.applies]
        parts = []
        if applicable:
            parts.append(f"thuộc trường hợp {', '.join(applicable)}")
        if inapplicable:
            parts.append(f"không thuộc trường hợp {', '.join(inapplicable)}")
        return f"Xác nhận đơn vị {'; '.join(parts)}{citation_suffix(self.document)}"
