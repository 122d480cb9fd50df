"""Bulk commands that record one document's effect on the awards of several units, atomically.

Each "line" of the request names a unit and an award level, and is handled like the
single-award command in `awards.py` or `award_procedure.py`. A "file" is the dossier submitted for
an award. A verdict says whether the rules allow an award; `then` is that on the command's date.
"""

from collections.abc import Callable, Sequence
from typing import Annotated, Any

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.awarding.award_flags import StepVerdict, step_verdict
from ledger.acts.awarding.award_procedure import (
    AWARD_FILE_CLAUSE,
    PublishedFrom,
    PublishedTo,
    check_against_guidance,
    check_standard_is_not_code,
)
from ledger.acts.awarding.awards import (
    AUTHORITY_RIGHTS,
    AWARD_STREAM,
    FOR_PROPOSER,
    deciding_authority,
    must_be_awards,
    proposer,
    submitter,
)
from ledger.acts.lookups import CLUSTER_PATH, check_cluster_members
from ledger.acts.offering import Offering
from ledger.acts.required_fields import NeededWhen, Paper
from ledger.acts.rights import COUNCIL, DISTRICT, STANDING_BODY
from ledger.acts.scoring.support import units_by_cluster
from ledger.aggregates.award import Award, DossierCheck, Level
from ledger.aggregates.award.procedure_events import StandardFound
from ledger.aggregates.award.terms import AwardOutcome, FileItems, People, Place, Women
from ledger.journal.journal import Act, Receipt
from ledger.kernel.events import Event
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Faults
from ledger.kernel.terms import ClusterCode, Document, ReasonText, ReceivedOn, SeasonCode, UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Text, Value
from ledger.rulebook.regulation import AwardLevel

LINE_LIMITS = Field(min_length=1, max_length=2_000)


class UnitAward(Value):
    """One award of one unit."""

    unit: UnitCode
    level: AwardLevel


class FileOfUnit(UnitAward):
    """A file that was received for a unit's award."""

    items: FileItems = ()
    women: Annotated[Women | None, NeededWhen("khi ghi tổng số người")] = None
    people: Annotated[People | None, NeededWhen("khi ghi số nữ")] = None


class StandardsOfUnit(UnitAward):
    """What a unit does not meet; it meets all other standards that were examined."""

    unmet: Annotated[
        tuple[Text, ...],
        Called("Không đạt", "Tiêu chuẩn mà đơn vị không đạt, như luật nêu.", ["Điều 26"]),
    ] = ()


class ProposalOfUnit(UnitAward):
    """A unit that is proposed for an award."""

    reason: ReasonText | None = None


class DecisionOnUnit(UnitAward):
    """What the authority decided on a unit's award."""

    outcome: AwardOutcome
    reason: ReasonText | None = None


@act(
    "cluster.receive-files",
    CLUSTER_PATH + "/award-files",
    says="Nhận hồ sơ khen thưởng của nhiều đơn vị",
    records="award.file-received",
    about="award.file",
    may=(STANDING_BODY,),
    then=("cluster.find-standards",),
    offer=Offering(shared=True),
)
def receive_files(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    lines: Annotated[
        tuple[FileOfUnit, ...], Called("Hồ sơ", "Hồ sơ của từng đơn vị, từng mức."), LINE_LIMITS
    ],
    received_on: ReceivedOn | None = None,
    document: Document | None = None,
) -> Receipt:
    """Record the files of several units, each checked against the annual guidance (B.III.3)."""
    del cluster  # it is the scope
    check_cluster_members(desk, [line.unit for line in lines], "lines")
    must_be_awards(desk, "lines", (line.level for line in lines))
    guidance = check_against_guidance(desk, season, (), "lines")
    for index, line in enumerate(lines):
        check_against_guidance(desk, season, line.items, "lines", index, "items")

    def receiving(award: Award, line: FileOfUnit) -> Event:
        return award.procedure.receive_file(
            line.level,
            received_on=received_on or desk.mandate.on,
            items=line.items,
            measured=DossierCheck(
                guidance.deadline, guidance.missing_items(line.items), guidance.issued or None
            ),
            women=line.women,
            people=line.people,
            rules=desk.scope.rules,
            document=document,
        )

    return _record_lines(
        desk, season, lines, receiving, {guidance.stream: guidance.version}, AWARD_FILE_CLAUSE
    )


@act(
    "cluster.find-standards",
    CLUSTER_PATH + "/award-standards",
    says="Ghi kết quả thẩm định tiêu chuẩn của nhiều đơn vị",
    records="award.standards-found",
    about="award.standards",
    may=(COUNCIL, STANDING_BODY),
    then=("cluster.publish-awards",),
    offer=Offering(
        called_for=lambda rules: any("STANDARDS" in a.before for a in rules.awards), shared=True
    ),
)
def find_standards(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    standards: Annotated[
        tuple[Text, ...],
        Called(
            "Tiêu chuẩn đã thẩm định",
            "Từng tiêu chuẩn như luật nêu.",
            ["Luật Thi đua, khen thưởng năm 2022, Điều 26"],
        ),
        Field(min_length=1, max_length=100),
    ],
    lines: Annotated[
        tuple[StandardsOfUnit, ...],
        Called("Đơn vị", "Từng đơn vị, từng mức đã thẩm định."),
        LINE_LIMITS,
    ],
    document: Paper = None,
) -> Receipt:
    """Record which standards of the law several units meet (B.III.1.1)."""
    del cluster  # it is the scope
    check_cluster_members(desk, [line.unit for line in lines], "lines")
    must_be_awards(desk, "lines", (line.level for line in lines))
    for index, standard in enumerate(standards):
        check_standard_is_not_code(desk, standard, "standards", index)

    def finding(award: Award, line: StandardsOfUnit) -> Event:
        findings = [
            StandardFound(standard=standard, met=standard not in line.unmet)
            for standard in dict.fromkeys((*standards, *line.unmet))
        ]
        return award.procedure.find_standards(
            line.level, findings, document=document, rules=desk.scope.rules
        )

    return _record_lines(desk, season, lines, finding)


@act(
    "cluster.publish-awards",
    CLUSTER_PATH + "/award-publications",
    says="Công khai nhiều đơn vị được đề nghị khen thưởng",
    records="award.published",
    about="award.standards",
    may=(COUNCIL, STANDING_BODY),
    then=("award.propose-all",),
    offer=Offering(
        called_for=lambda rules: any("PUBLISHED" in a.before for a in rules.awards), shared=True
    ),
)
def publish_awards(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    lines: Annotated[
        tuple[UnitAward, ...],
        Called("Đơn vị", "Từng đơn vị, từng mức được công khai."),
        LINE_LIMITS,
    ],
    first_day: PublishedFrom,
    last_day: PublishedTo,
    place: Place | None = None,
    document: Paper = None,
) -> Receipt:
    """Record that several nominated units were made public, from a first to a last day."""
    del cluster  # it is the scope
    check_cluster_members(desk, [line.unit for line in lines], "lines")
    must_be_awards(desk, "lines", (line.level for line in lines))

    def publishing(award: Award, line: UnitAward) -> Event:
        return award.procedure.publish(
            line.level,
            first_day=first_day,
            last_day=last_day,
            place=place,
            document=document,
            rules=desk.scope.rules,
        )

    return _record_lines(desk, season, lines, publishing)


@act(
    "award.propose-all",
    "seasons/{season}/award-proposals",
    says="Đề nghị khen thưởng nhiều đơn vị",
    records="award.proposed",
    about="award.propose",
    may=(COUNCIL, DISTRICT, FOR_PROPOSER),
    then=("award.decide-all",),
    offer=Offering(called_for=lambda rules: rules.awards, shared=True),
)
def propose_all(
    desk: Desk,
    season: SeasonCode,
    *,
    lines: Annotated[
        tuple[ProposalOfUnit, ...],
        Called("Đề nghị", "Từng đơn vị, từng mức được đề nghị."),
        LINE_LIMITS,
    ],
    document: Paper = None,
) -> Receipt:
    """Propose several units by one document, as the council or the district."""
    _require_council_units(desk, lines)
    must_be_awards(desk, "lines", (line.level for line in lines))
    verdicts, relies_on = _verdicts(desk, season, lines)

    def proposing(award: Award, line: ProposalOfUnit) -> Event:
        verdict = verdicts[line.unit, line.level].then
        return award.propose(
            line.level,
            proposer(desk),
            submitted_by=submitter(desk),
            document=document,
            verdict=verdict,
            reason=line.reason,
            rules=desk.scope.rules,
        )

    return _record_lines(desk, season, lines, proposing, relies_on)


@act(
    "award.decide-all",
    "seasons/{season}/award-decisions",
    says="Quyết định khen thưởng nhiều đơn vị",
    records="award.decided",
    about="award.decide",
    may=AUTHORITY_RIGHTS,
    locks=(
        "Khen thưởng đã quyết định thì chỉ thôi được bằng quyết định hủy của cấp có thẩm quyền."
    ),
    offer=Offering(
        called_for=lambda rules: rules.awards, shared=True, creates=("award.decided.v1",)
    ),
)
def decide_all(
    desk: Desk,
    season: SeasonCode,
    *,
    lines: Annotated[
        tuple[DecisionOnUnit, ...],
        Called("Quyết định", "Từng đơn vị, từng mức đã được quyết định."),
        LINE_LIMITS,
    ],
    document: Paper = None,
) -> Receipt:
    """Record the decisions of one document, even if they contradict the rules.

    NotAllowed: another authority grants one of the awards.
    """
    _require_council_units(desk, lines)
    must_be_awards(desk, "lines", (line.level for line in lines))
    authorities = {line: deciding_authority(desk, line.outcome, line.level) for line in lines}
    verdicts, relies_on = _verdicts(desk, season, lines)

    def deciding(award: Award, line: DecisionOnUnit) -> Event:
        return award.decide(
            line.outcome,
            line.level,
            authority=authorities[line],
            document=document,
            verdict=verdicts[line.unit, line.level].then,
            reason=line.reason,
            rules=desk.scope.rules,
        )

    return _record_lines(desk, season, lines, deciding, relies_on)


def _require_council_units(desk: Desk, lines: Sequence[UnitAward]) -> None:
    """Add an error for each line whose unit was in no cluster of the season's council."""
    council_units = {unit for units in units_by_cluster(desk).values() for unit in units}
    for index, line in enumerate(lines):
        desk.faults.check(
            line.unit in council_units,
            f"{line.unit} không thuộc cụm, khối nào của Hội đồng trong năm thi đua này",
            under=clause_about("cluster.members"),
            path=("lines", index, "unit"),
        )


def _verdicts(
    desk: Desk, season: str, lines: Sequence[UnitAward]
) -> tuple[dict[tuple[str, Level], StepVerdict], dict[str, int]]:
    """Return the verdict on each award, and the versions of the streams that they rest on."""
    verdicts, relies_on = {}, dict[str, int]()
    for line in lines:
        verdict = step_verdict(desk, season, line.unit, line.level)
        verdicts[line.unit, line.level] = verdict
        relies_on = verdict.relies_on | relies_on  # the version read first is the one relied on
    return verdicts, relies_on


def _record_lines[L: UnitAward](
    desk: Desk,
    season: str,
    lines: Sequence[L],
    decide: Callable[[Award, L], Event],
    relies_on: dict[str, int] | None = None,
    clause: str | None = None,
) -> Receipt:
    """Record an event for each line."""
    desk.faults.check_unique(
        ((line.unit, line.level) for line in lines),
        "một mức khen thưởng của một đơn vị ghi hai lần",
        under=clause,
        field="lines",
    )

    def unit_act(unit: str) -> Act[Any]:
        def decision(award: Award) -> Sequence[Event]:
            faults, events = Faults(), []
            for index, line in enumerate(lines):
                if line.unit == unit:
                    with faults.at("lines", index):
                        events.append(decide(award, line))
            faults.refuse()
            return events

        return Act(Award, AWARD_STREAM.format(season=season, unit=unit), decision)

    units = dict.fromkeys(line.unit for line in lines)
    return desk.record([unit_act(unit) for unit in units], relies_on=relies_on)
