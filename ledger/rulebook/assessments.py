"""Assessments (xét thử): compute award eligibility from given facts, without a ledger.

`assess_input` handles the files that `thidua assess` reads, one JSON object or JSON Lines;
`assess_request` handles the body of POST /v1/assessments. The input is parsed strictly: unknown
fields, duplicate keys and numbers instead of text are errors. All errors are reported together,
each with its line and field.
"""

from collections.abc import Mapping
from decimal import Decimal
from typing import Annotated

from pydantic import (
    BeforeValidator,
    Field,
    StrictBool,
    ValidationError,
    ValidationInfo,
    WithJsonSchema,
    field_validator,
)
from pydantic_core import PydanticCustomError

from ledger.kernel import patterns as re
from ledger.kernel.fields import Called
from ledger.kernel.json_input import (
    WHOLE_OBJECT,
    FaultyInput,
    InputFault,
    JsonNumber,
    entries,
    is_json_lines,
    locate_errors,
    long_lists,
    printable_excerpt,
    read,
)
from ledger.kernel.values import MAX_POINTS, Code, Text, Value
from ledger.rulebook.case import (
    Confirmation,
    DeferralException,
    Discipline,
    Facts,
    Inspection,
    ProsecutionCase,
    Shortcoming,
    VerifiedMatter,
)
from ledger.rulebook.eligibility import (
    Effect,
    Ground,
    Headline,
    assess,
    conditions_to_confirm,
    grade_of,
)
from ledger.rulebook.raters import Rater
from ledger.rulebook.regulation import (
    AnyAward,
    ClauseId,
    FormOfDiscipline,
    InspectionStatus,
    KindOfShortcoming,
    MatterKind,
    OutcomeOfCase,
    PartyLevel,
    Regulation,
    StageOfCase,
    regulation,
)

_JSON_LINES_SUFFIXES = (".jsonl", ".ndjson")
_POINTS = re.compile(r"(0|[1-9][0-9]*)(\.[0-9]+)?")
_TWO_DECIMALS = 2
_MISSING = "thiếu, đây là trường bắt buộc"


def _parse_points(raw: object) -> Decimal:
    """Return the points in a text with at most two decimals, up to any scale; refuse others."""
    if isinstance(raw, bool | int | JsonNumber | Decimal) or not isinstance(raw, str):
        says = f'phải là chuỗi như "900.00", không phải {printable_excerpt(raw)}'
    elif not _POINTS.fullmatch(raw):
        says = (
            f"«{printable_excerpt(raw)}» không phải là điểm viết bằng chữ số với dấu chấm thập phân"
        )
    elif len(raw.partition(".")[2]) > _TWO_DECIMALS:
        says = f"«{printable_excerpt(raw)}» có quá hai chữ số thập phân"
    elif Decimal(raw) > MAX_POINTS:
        says = f"«{printable_excerpt(raw)}» lớn hơn mọi thang điểm"
    else:
        return Decimal(raw)
    raise _invalid(says)


def _invalid(says: str) -> PydanticCustomError:
    return PydanticCustomError("invalid", "{says}", {"says": says})


def _require_one_of(raw: object, names_by_code: Mapping[str, str]) -> None:
    if not isinstance(raw, str) or raw not in names_by_code:
        names = ", ".join(f"{code} ({name})" for code, name in names_by_code.items())
        choices = f"các giá trị được nhận: {names}" if names else "quy định không có mục này"
        raise _invalid(f"«{printable_excerpt(raw)}» không được nhận; {choices}")


def _require_within_scale(points: Decimal, card_scale: Decimal | None, rules: Regulation) -> None:
    """Refuse points above both the given scale and the regulation's cap on totals.

    If neither is set, the limit is the regulation's full score, if that is a fixed number.
    """
    max_points = max(card_scale or 0, rules.scale.highest or 0) or rules.scale.total
    if isinstance(max_points, Decimal) and points > max_points:
        raise _invalid(f"«{points}» nằm ngoài khoảng từ 0 đến {max_points.normalize():f}")


AssessedPoints = Annotated[
    Decimal,
    BeforeValidator(_parse_points),
    WithJsonSchema(
        {
            "type": "string",
            "pattern": r"^(0|[1-9][0-9]{0,3})(\.[0-9]{1,2})?$",
            "examples": ["900.00"],
        }
    ),
]


class ShortcomingAsked(Value):
    """A shortcoming found by the council (B.III.1.2-3)."""

    kind: KindOfShortcoming


class ExceptionAsked(Value):
    """An exception to a ground for deferral: who approved it, in which document (B.III.1.2-4)."""

    authority: Annotated[
        Text,
        Called(
            "Người có thẩm quyền",
            "Tên cơ quan hoặc chức vụ của người chấp thuận, ghi như trong văn bản.",
            "Chủ tịch UBND tỉnh Mẫu",
        ),
    ]
    document: Annotated[
        Text,
        Called(
            "Văn bản",
            "Loại, số và ngày của văn bản, ghi như trên bản giấy.",
            "Quyết định số 77/QĐ-UBND ngày 05/12/2024",
        ),
    ]

    def as_deferral_exception(self) -> DeferralException:
        """Return it as an argument of the rule."""
        return DeferralException(self.authority, self.document)


class InspectionAsked(Value):
    """An inspection, or a conclusion that must be carried out (B.III.1.2-4)."""

    signs_of_violation: Annotated[
        StrictBool, Called("Có dấu hiệu vi phạm", "Khi bắt đầu đã có dấu hiệu vi phạm hay chưa.")
    ]
    status: Annotated[
        InspectionStatus, Called("Tình trạng", "Việc thanh tra, kiểm tra đã đến đâu.")
    ]
    exception: Annotated[
        ExceptionAsked | None,
        Called("Ngoại lệ", "Văn bản chấp thuận vẫn xét khen thưởng, nếu có."),
    ] = None


class DisciplineAsked(Value):
    """Discipline of one of the unit's people (B.III.1.2-5+2)."""

    leader: Annotated[
        StrictBool,
        Called("Cán bộ lãnh đạo", "Người bị kỷ luật có giữ chức vụ lãnh đạo hay không."),
    ]
    form: FormOfDiscipline
    chief: Annotated[
        StrictBool | None,
        Called("Người đứng đầu hoặc cấp phó", "Cần nêu khi quy định chỉ tính những người này."),
    ] = None


class ProsecutionAsked(Value):
    """Criminal proceedings against one of the unit's people (B.III.1.2-5+2)."""

    stage: StageOfCase
    ended: Annotated[
        OutcomeOfCase | None,
        Called("Kết quả", "Vụ việc kết thúc thế nào; bỏ trống nếu chưa kết thúc."),
    ] = None


class MatterAsked(Value):
    """A matter under verification, or its conclusion (NĐ 152/2025, Đ.4.4)."""

    kind: Annotated[MatterKind, Called("Loại", "Vụ việc đang được xem xét hay xác minh thế nào.")]
    violation: Annotated[
        StrictBool | None,
        Called("Có vi phạm", "Kết luận có vi phạm hay không; bỏ trống nếu chưa kết luận."),
    ] = None


class AssessmentRequest(Value):
    """The facts about a unit; points are the total including bonus and penalty.

    `rated_by` is who issued the party rating (B.III.1.2-2); if omitted, it has no negative effect.
    Validated with a regulation as its context, it takes only that one's codes and points.
    """

    scale: Annotated[
        AssessedPoints | None,
        Called("Thang điểm", "Thang điểm của phiếu; bỏ trống là thang của quy định.", "1000.00"),
        Field(validate_default=True),
    ] = None
    points: Annotated[
        AssessedPoints,
        Called("Tổng điểm", "Tổng điểm của đơn vị, đã gồm điểm thưởng và điểm trừ.", "912.50"),
    ]
    requested: Annotated[
        AnyAward | None,
        Called(
            "Đề nghị xét",
            "Danh hiệu, hình thức khen thưởng được đề nghị; bỏ trống nếu chỉ hỏi xếp loại.",
            "CITY_FLAG",
        ),
    ] = Field(default_factory=str, validate_default=True)  # "" means omitted, as opposed to null
    party_rating: Annotated[
        PartyLevel | None,
        Called("Xếp loại tổ chức đảng", "Mức xếp loại trong năm; bỏ trống nếu chưa có."),
    ] = None
    shortcomings: Annotated[
        tuple[ShortcomingAsked, ...],
        Called("Hạn chế, khuyết điểm", "Những điều Hội đồng đã kết luận."),
    ] = ()
    inspections: Annotated[
        tuple[InspectionAsked, ...],
        Called("Thanh tra, kiểm tra", "Từng cuộc thanh tra, kiểm tra, kiểm toán tại đơn vị."),
    ] = ()
    disciplines: Annotated[
        tuple[DisciplineAsked, ...],
        Called("Kỷ luật", "Từng trường hợp người của đơn vị bị kỷ luật."),
    ] = ()
    prosecutions: Annotated[
        tuple[ProsecutionAsked, ...],
        Called("Khởi tố, truy tố", "Từng trường hợp người của đơn vị bị khởi tố, truy tố."),
    ] = ()
    rated_by: Annotated[
        Rater | None,
        Called(
            "Quan hệ của nơi xếp loại",
            "Nơi xếp loại là cấp nào đối với tổ chức đảng này; bỏ trống thì coi là đúng cấp.",
        ),
    ] = None
    matters: Annotated[
        tuple[MatterAsked, ...],
        Called("Vụ việc đang xác minh", "Từng vụ việc chưa có kết luận, hoặc kết luận của nó."),
    ] = ()

    zero: Annotated[
        StrictBool, Called("Có tiêu chí 0 điểm", "Có tiêu chí nào bị 0 điểm hay không.")
    ] = False
    no_self_score: Annotated[
        StrictBool, Called("Không tự chấm điểm", "Đơn vị không gửi điểm tự chấm.")
    ] = False
    conditions: Annotated[
        tuple[ClauseId, ...],
        Called(
            "Các trường hợp đơn vị mắc", "Mã của những điều kiện trong quy định.", ["KHONG-DANG-KY"]
        ),
    ] = ()
    grade: Annotated[
        Code | None, Called("Xếp loại đã quyết định", "Bỏ trống thì tính theo quy định.", "TOT")
    ] = None

    @field_validator("requested", mode="before")
    @classmethod
    def _an_award_of_the_regulation(cls, code: object, info: ValidationInfo) -> object:
        """Require an award that can be requested, unless the request asks only for a grade."""
        rules = info.context
        is_omitted = code == ""  # the field's default
        if isinstance(rules, Regulation):
            asks_only_for_grade = rules.grades and (is_omitted or code is None)
            if not asks_only_for_grade:
                if is_omitted:
                    raise _invalid(_MISSING)
                names = {award: rules.award_name(award) for award in rules.requestable}
                _require_one_of(code, names)
        return None if is_omitted else code

    @field_validator("scale", "points", "conditions", "grade")
    @classmethod
    def _under_the_regulation(cls, field_value: object, info: ValidationInfo) -> object:
        """Check a field against the regulation, if one was passed as the validation context."""
        rules = info.context
        if not isinstance(rules, Regulation):
            return field_value
        match info.field_name, field_value:
            case "scale", None if rules.scale.total == "CRITERIA":
                raise _invalid(_MISSING)  # each criteria set has its own total, so no default
            case "scale", 0:
                raise _invalid("thang điểm phải lớn hơn 0")
            case "points", Decimal() as points:
                _require_within_scale(points, info.data.get("scale"), rules)
            case "grade", str():
                _require_one_of(field_value, {grade.code: grade.name for grade in rules.grades})
            case "conditions", tuple() as codes if codes:
                names = {rule.code: rule.name for rule in conditions_to_confirm(rules)}
                for code in codes:
                    _require_one_of(code, names)
            case _:
                pass
        return field_value

    def facts(self) -> Facts:
        """Return the facts as an argument of the rule."""
        return Facts(
            self.requested or "",
            self.points,
            self.party_rating,
            tuple(Shortcoming(s.kind) for s in self.shortcomings),
            tuple(
                Inspection(
                    inspection.signs_of_violation,
                    inspection.status,
                    inspection.exception.as_deferral_exception() if inspection.exception else None,
                )
                for inspection in self.inspections
            ),
            tuple(Discipline(d.leader, d.form, chief=d.chief) for d in self.disciplines),
            tuple(ProsecutionCase(p.stage, p.ended) for p in self.prosecutions),
            rated_by=self.rated_by,
            matters=tuple(VerifiedMatter(m.kind, m.violation) for m in self.matters),
            scale=self.scale,
            zero=self.zero,
            no_self_score=self.no_self_score,
            confirmed=tuple(Confirmation(code, applies=True) for code in self.conditions),
            grade=self.grade,
        )


class AssessedFinding(Value):
    """A ground, an unmet condition, an exception or a hint; `fact` names the field concerned."""

    rule: Annotated[str | None, Field(examples=["R-16"])]
    clause: Annotated[str | None, Field(examples=["B.III.1.2-1"])]
    ground: Ground
    effect: Effect
    says: str
    fact: Annotated[str, Field(examples=["inspections[0]"])]


class AssessmentAnswer(Value):
    """The verdict; see `ledger.rulebook.eligibility.CaseVerdict`.

    The `headline` ELIGIBLE means eligible for `award`, which may be lower than the requested one.
    `requested_met` says whether the unit may get the requested award itself, quotas aside.
    `grade` is what the unit's own facts give, where the regulation has grades. If no award was
    requested, headline and findings are about that grade.
    """

    headline: Headline
    award: AnyAward | None
    merit: AnyAward | None
    requested_met: bool
    findings: tuple[AssessedFinding, ...]
    regulation: str
    grade: Annotated[str | None, Field(exclude_if=lambda grade: grade is None)] = None


def assess_request(request: AssessmentRequest, under: Regulation | None = None) -> AssessmentAnswer:
    """Return the verdict on a request; without a regulation, the default one applies."""
    facts = request.facts()
    rules = under or regulation()
    verdict = assess(facts, rules)
    grading = grade_of(facts, rules) if rules.grades else None
    if grading and request.requested is None:
        headline: Headline = "ELIGIBLE" if grading.grade else "NOT_ELIGIBLE"
        if grading.pending:
            headline = "PENDING"
        verdict = verdict._replace(headline=headline, findings=grading.findings)
    return AssessmentAnswer(
        headline=verdict.headline,
        award=verdict.award,
        merit=verdict.merit,
        requested_met=verdict.requested_met,
        findings=tuple(
            AssessedFinding(
                rule=finding.rule,
                clause=finding.clause,
                ground=finding.ground,
                effect=finding.effect,
                says=finding.says,
                fact=finding.fact,
            )
            for finding in verdict.findings
        ),
        regulation=verdict.regulation,
        grade=grading.grade if grading else None,
    )


def assess_input(content: bytes, *, name: str = "-", under: Regulation | None = None) -> str:
    """Return the results for a file: JSON for one object, JSON Lines for several, in order.

    A file is JSON Lines if its name ends in .jsonl or .ndjson, or if it has several values. An
    object written on one line gets a result on one line. Raises FaultyInput, which lists all
    errors, if the input has any; then nothing is assessed.

    >>> print(assess_input(b'{"points": "900.00", "requested": "CITY_FLAG"}')[:62])
    {"headline":"PENDING","award":null,"merit":"CITY_FLAG","reques
    >>> assess_input(b'{"points": 900, "requested": "CITY_FLAG"}')  # doctest: +NORMALIZE_WHITESPACE
    Traceback (most recent call last):
    ledger.kernel.json_input.FaultyInput: dòng 1, trường points:
    phải là chuỗi như "900.00", không phải 900
    """
    try:
        text = content.decode("utf-8-sig")
    except UnicodeDecodeError as error:
        line = content.count(b"\n", 0, error.start) + 1
        raise FaultyInput(
            (InputFault(line, WHOLE_OBJECT, "không phải chữ mã hóa UTF-8"),)
        ) from None
    is_lines = name.lower().endswith(_JSON_LINES_SUFFIXES) or is_json_lines(text)
    requests, faults = _parse_requests(text, under or regulation(), lines=is_lines)
    if faults:
        raise FaultyInput(tuple(sorted(faults, key=lambda fault: fault.line)))
    indent = None if is_lines or "\n" not in text.strip() else 2
    return "".join(
        assess_request(request, under).model_dump_json(indent=indent) + "\n" for request in requests
    )


def _parse_requests(
    text: str, rules: Regulation, *, lines: bool
) -> tuple[list[AssessmentRequest], list[InputFault]]:
    """Return the requests that could be read, and every error, in the order of the input."""
    requests: list[AssessmentRequest] = []
    faults: list[InputFault] = []
    for entry in entries(text, lines=lines):
        value, entry_faults = read(entry)
        faults += entry_faults
        if value is None and entry_faults:
            continue
        if too_long := long_lists(AssessmentRequest, value):
            faults += locate_errors(entry, too_long)
            continue
        try:
            requests.append(AssessmentRequest.model_validate(value, context=rules))
        except ValidationError as error:
            faults += locate_errors(entry, error.errors(include_url=False))
    return requests, faults
