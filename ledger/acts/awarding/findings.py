"""Commands that add the council's findings to a unit's conduct record.

A "shortcoming" is a failing that can lower an award. A "replacement" accepts another
assessment in place of a party rating. A "confirmation" answers conditions that the ledger
cannot check itself. An "attribution" says which unit a discipline or prosecution counts
against; see `shared_cases.py`.
"""

from collections.abc import Sequence
from typing import Annotated, Any

from ledger.acts.act import Desk, act
from ledger.acts.awarding.conduct import (
    CONDUCT_PATH,
    CONDUCT_STREAM,
    EXCLUSION_CLAUSE,
    record_conduct,
)
from ledger.acts.awarding.shared_cases import (
    acts_on_records,
    case_events,
    has_case,
    records_sharing_case,
)
from ledger.acts.lookups import check_office_name, check_registered_units, council_meeting
from ledger.acts.offering import CONFIRMING, IN_SESSION, Offering
from ledger.acts.required_fields import Needed, NeededWhen, Paper, Reason
from ledger.acts.rights import COUNCIL, STANDING_BODY
from ledger.acts.scoring.recomputing import stream_versions
from ledger.acts.scoring.reprimand_papers import load_council_batches, load_council_seasons
from ledger.acts.scoring.scorecards import CARD_STREAM
from ledger.aggregates.conduct import (
    Conduct,
    DisciplineRecorded,
    ProsecutionRecorded,
)
from ledger.aggregates.conduct.terms import (
    AssessedBy,
    ConditionCode,
    FactCode,
    GroundText,
    OccurredOn,
    ReliesOn,
)
from ledger.aggregates.scorecard import Scorecard
from ledger.journal.journal import Act, Receipt
from ledger.kernel.events import Event, standing
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Faults
from ledger.kernel.terms import Document, MeetingCode, ReasonText, SeasonCode, UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code
from ledger.questions.scoring.reprimands import deductions_behind_finding
from ledger.rulebook.eligibility import condition_name, conditions_to_confirm
from ledger.rulebook.regulation import KindOfShortcoming, LevelOfParty


@act(
    "conduct.find-shortcoming",
    CONDUCT_PATH + "/shortcomings",
    says="Kết luận hạn chế, khuyết điểm",
    records="conduct.shortcoming-found",
    about="award.lower",
    may=(COUNCIL,),
    stream=CONDUCT_STREAM,
    offer=Offering(meetings=IN_SESSION, creates=("shortcoming",), code_prefix="HC"),
)
def find_shortcoming(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    code: FactCode,
    kind: KindOfShortcoming,
    ground: Annotated[GroundText | None, Needed("phải nêu căn cứ")] = None,
    meeting: MeetingCode | None = None,
    occurred_on: OccurredOn | None = None,
    relies_on: ReliesOn = (),
    document: Paper = None,
) -> Receipt:
    """Record the council's finding; `relies_on` are the events that it rests on.

    If one of them is a reprimand that had cost the unit points already, the event says so (R-20).
    """
    grounds = desk.ledger.journal.events_at(relies_on)
    found_positions = {event.position for event in grounds}
    faults = Faults()
    for index, position in enumerate(relies_on):
        exists = position in found_positions
        faults.check(exists, f"không có sự kiện số {position}", path=("relies_on", index))
    faults.refuse()
    session = council_meeting(desk, season, meeting)
    card = desk.state(Scorecard, CARD_STREAM.format(season=season, unit=unit))
    cost = deductions_behind_finding(
        grounds, document, load_council_batches(desk), card, load_council_seasons(desk)
    )
    finding = Act(
        Conduct,
        CONDUCT_STREAM.format(season=season, unit=unit),
        lambda conduct: conduct.find_shortcoming(
            code,
            kind,
            document=document,
            ground=ground,
            meeting=session,
            occurred_on=occurred_on,
            relies_on=relies_on,
            double_effect=cost,
        ),
    )
    card_version = {card.stream: card.version}
    return desk.record([finding], relies_on=card_version)


@act(
    "conduct.withdraw-shortcoming",
    CONDUCT_PATH + "/shortcomings/{shortcoming}/withdrawals",
    says="Rút kết luận hạn chế, khuyết điểm",
    records="conduct.shortcoming-withdrawn",
    about="award.lower",
    may=(COUNCIL,),
    stream=CONDUCT_STREAM,
)
def withdraw_shortcoming(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    shortcoming: Code,
    *,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Record that the council withdrew a finding."""
    return record_conduct(
        desk,
        season,
        unit,
        lambda conduct: conduct.withdraw_shortcoming(shortcoming, document=document, reason=reason),
    )


@act(
    "conduct.replace-condition",
    CONDUCT_PATH + "/condition-replacements",
    says="Thay điều kiện xếp loại tổ chức đảng bằng quyết định của Hội đồng",
    records="conduct.condition-replaced",
    about="party.condition",
    may=(COUNCIL,),
    stream=CONDUCT_STREAM,
    offer=Offering(meetings=IN_SESSION, creates=("replacement",), code_prefix="DK"),
)
def replace_condition(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    code: FactCode,
    level: LevelOfParty,
    assessed_by: AssessedBy,
    meeting: MeetingCode | None = None,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Accept another assessment in place of a party rating that the unit cannot have (R-18)."""
    session = council_meeting(desk, season, meeting)
    check_office_name(desk, assessed_by, "assessed_by", under=clause_about("party.condition"))
    return record_conduct(
        desk,
        season,
        unit,
        lambda conduct: conduct.replace_condition(
            code, level, assessed_by=assessed_by, document=document, reason=reason, meeting=session
        ),
    )


@act(
    "conduct.withdraw-replacement",
    CONDUCT_PATH + "/condition-replacements/{replacement}/withdrawals",
    says="Rút quyết định thay điều kiện",
    records="conduct.condition-replacement-withdrawn",
    about="party.condition",
    may=(COUNCIL,),
    stream=CONDUCT_STREAM,
)
def withdraw_replacement(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    replacement: Code,
    *,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Record that the council withdrew its replacement of a condition."""
    return record_conduct(
        desk,
        season,
        unit,
        lambda conduct: conduct.withdraw_replacement(replacement, document=document, reason=reason),
    )


@act(
    "conduct.confirm-conditions",
    CONDUCT_PATH + "/confirmations",
    says="Xác nhận điều kiện mà sổ cái không tự kiểm tra",
    records="conduct.conditions-confirmed",
    about="award.conditions",
    may=(COUNCIL, STANDING_BODY),
    stream=CONDUCT_STREAM,
    offer=Offering(needs=(CONFIRMING,)),
)
def confirm_conditions(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    applies: Annotated[
        tuple[ConditionCode, ...],
        Called(
            "Đơn vị thuộc trường hợp",
            "Chỉ chọn những trường hợp mà đơn vị mắc; còn lại được xác nhận là không mắc.",
            ["KHONG-DANG-KY"],
        ),
        CodeOf("condition"),
    ] = (),
    alike: Annotated[
        tuple[Code, ...],
        Called("Xác nhận như vậy cho cả", "Những đơn vị khác có cùng câu trả lời.", ["PB"]),
        CodeOf("unit"),
    ] = (),
    document: Document | None = None,
    reason: Annotated[
        ReasonText | None, NeededWhen("khi đơn vị thuộc, hoặc không còn thuộc, một trường hợp")
    ] = None,
) -> Receipt:
    """Answer, for one unit or several, the conditions and clauses that are applied by hand."""
    check_registered_units(desk, alike, "alike")
    conditions = {
        condition.code: condition_name(condition)
        for condition in conditions_to_confirm(desk.scope.rules)
    }
    units = list(dict.fromkeys([unit, *alike]))
    acts: list[Act[Any]] = [
        Act(
            Conduct,
            CONDUCT_STREAM.format(season=season, unit=code),
            lambda conduct: conduct.confirm_conditions(
                conditions, applies, document=document, reason=reason
            ),
        )
        for code in units
    ]
    return desk.record(acts)


@act(
    "conduct.attribute",
    CONDUCT_PATH + "/attributions",
    says="Quyết định đơn vị chịu trách nhiệm về kỷ luật, khởi tố, truy tố",
    records="conduct.attributed",
    about="conduct.exclude",
    may=(COUNCIL,),
    stream=CONDUCT_STREAM,
)
def attribute(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    code: Annotated[
        Code,
        Called("Mã", "Mã của vụ kỷ luật hoặc truy tố đã ghi.", "KL-2024-01"),
        CodeOf("discipline", "prosecution"),
    ],
    to: Annotated[
        Code, Called("Tính cho đơn vị", "Mã của đơn vị chịu trách nhiệm.", "PE"), CodeOf("unit")
    ],
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Decide for which unit a discipline or prosecution of this unit's record counts (R-23).

    That unit gets the fact on its own record under the same code, in the same act, with all that
    has happened in the case. Every other record that has the case gets the decision too.
    """
    check_registered_units(desk, [to], "to")
    records = dict(records_sharing_case(desk, season, unit, code))
    own_stream, history = next(iter(records.items()))
    other = CONDUCT_STREAM.format(season=season, unit=to)
    if other not in records:
        records |= desk.ledger.journal.histories([other])
    acts: list[Act[Any]] = [
        *acts_on_records(
            records,
            code,
            lambda conduct: conduct.attribute(code, to, document=document, reason=reason),
        )
    ]
    if not has_case(records[other], code, history):
        own_record = standing(desk.ledger.journal.history(own_stream))
        events = [recorded.facts for recorded in case_events(own_record, code)]
        acts.append(Act(Conduct, other, lambda conduct: _check_copy(conduct, events), caused_by=0))
    return desk.record(acts, relies_on=stream_versions(records))


def _check_copy(record: Conduct, events: Sequence[Event]) -> Sequence[Event]:
    """Return `events`, to copy to another unit's record; raise `Refused` if their code is taken."""
    first = events[0] if events else None
    if isinstance(first, DisciplineRecorded | ProsecutionRecorded):
        record.check_code_unused(first.code, EXCLUSION_CLAUSE)
    return events
