"""Commands on the way to an award: ballots, publication, standards, files (B.III.1.1, B.III.3).

A cluster of units, and later the council, vote on a unit. The nomination is made public, the law's
standards are checked, and the council's secretariat (`STANDING_BODY`) receives the unit's dossier,
the award file. No step is required for the next one; what is missing or not met is shown with the
proposal or the decision.

`@act` registers a command, with the roles that `may` submit it and when pages `offer` it. `desk` is
the command's context. `level` is an award's code, and `under` the regulation's clause that a
refusal cites.
"""

from collections.abc import Sequence
from datetime import date
from typing import Annotated, Any, NamedTuple

from ledger.acts.act import JUDGES_OTHERS, Desk, act
from ledger.acts.awarding.awards import (
    AWARD_PATH,
    AWARD_STREAM,
    must_be_award,
    rules_defining_award,
)
from ledger.acts.faults import with_path_prefix
from ledger.acts.lookups import check_registered_units, held_meeting
from ledger.acts.offering import AT_CONFERENCE, CONFERRING, IN_SESSION, Offering
from ledger.acts.required_fields import NeededWhen, Paper, Reason
from ledger.acts.rights import COUNCIL, DELEGATED, HEAD, STANDING_BODY
from ledger.aggregates.award import (
    Award,
    AwardNominated,
    DossierCheck,
    FoundStandards,
    Level,
    Voters,
    Votes,
)
from ledger.aggregates.award.terms import (
    Against,
    Blank,
    FileItems,
    InFavour,
    InWriting,
    Members,
    MissingItems,
    People,
    Place,
    Present,
    Women,
)
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.meeting import Meeting, MeetingKind
from ledger.journal.journal import Act, Receipt
from ledger.kernel.events import Event
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused
from ledger.kernel.terms import (
    ClusterCode,
    Document,
    MeetingCode,
    ReasonText,
    ReceivedOn,
    SeasonCode,
    UnitCode,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, EffectiveDay, PastDay, Value, is_code, viet_day
from ledger.rulebook.quorum import share_missed
from ledger.rulebook.regulation import AwardLevel
from ledger.rulebook.steps import asks_for_award_files

STANDARDS_CLAUSE = clause_about("award.standards")
AWARD_FILE_CLAUSE = clause_about("award.file")


class CountedVotes(Value):
    """How a body voted on one unit; what the paper does not give is null."""

    unit: UnitCode
    in_favour: InFavour
    against: Against | None = 0
    blank: Blank | None = 0


class _Attendance(NamedTuple):
    """Who could vote. A number that the document does not give is None."""

    members: int
    present: int | None
    in_writing: int | None
    """The absent members who voted in writing."""


Results = Annotated[
    tuple[CountedVotes, ...], Called("Kết quả bỏ phiếu", "Số phiếu của từng đơn vị.")
]
PublishedFrom = Annotated[PastDay, Called("Từ ngày", "Ngày bắt đầu công khai.", "2024-12-05")]
PublishedTo = Annotated[
    EffectiveDay, Called("Đến hết ngày", "Ngày cuối cùng còn công khai.", "2024-12-15")
]


@act(
    "award.record-ballot",
    "seasons/{season}/award-ballots",
    says="Ghi kết quả bỏ phiếu của Hội đồng",
    records="award.ballot-recorded",
    about="award.standards",
    may=(COUNCIL, STANDING_BODY),
    offer=Offering(meetings=IN_SESSION),
)
def record_ballot(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    *,
    level: AwardLevel,
    members: Members,
    present: Present | None = None,
    in_writing: Annotated[InWriting | None, JUDGES_OTHERS] = 0,
    results: Results,
    meeting: MeetingCode | None = None,
    document: Paper = None,
) -> Receipt:
    """Record the council's ballot on one award, unit by unit; shares are of all members.

    If a session is named, the number of members must be that of its minutes.
    """
    check_registered_units(desk, [result.unit for result in results], "results")
    attendance = _Attendance(members, present, in_writing)
    session = None
    if meeting is not None:
        session = held_meeting(desk, Meeting.stream_id(season, meeting), MeetingKind.COUNCIL)
        desk.faults.check(
            members == len(session.members),
            f"Hội đồng có {len(session.members)} thành viên theo biên bản cuộc họp {meeting}",
            under=STANDARDS_CLAUSE,
            field="members",
        )
    receipt = _record_ballots(
        desk, season, level, "COUNCIL", attendance, results, session, document
    )
    if session is None or session.held_on is None:
        return receipt
    return _with_early_session_warning(desk, receipt, season, results, session.held_on)


@act(
    "cluster.record-ballot",
    "seasons/{season}/clusters/{cluster}/award-ballots",
    says="Ghi kết quả bỏ phiếu suy tôn của cụm, khối",
    records="award.ballot-recorded",
    about="meeting.yearend",
    may=(HEAD, DELEGATED),
    offer=Offering(needs=(CONFERRING,), meetings=AT_CONFERENCE),
)
def record_cluster_ballot(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    level: AwardLevel,
    meeting: MeetingCode,
    in_writing: Annotated[InWriting | None, JUDGES_OTHERS] = 0,
    results: Results,
    document: Paper = None,
) -> Receipt:
    """Record how a cluster's year-end conference voted, by the attendance in its minutes."""
    del cluster  # it is in the path, which sets the command's scope
    conference = held_meeting(desk, Meeting.stream_id(season, meeting), MeetingKind.YEAREND)
    for index, result in enumerate(results):
        desk.faults.check(
            result.unit in conference.members,
            f"{result.unit} không phải thành viên cụm, khối ngày hội nghị",
            under=clause_about("cluster.members"),
            path=("results", index),
        )
    attendance = _Attendance(len(conference.members), len(conference.present), in_writing)
    return _record_ballots(
        desk, season, level, "CLUSTER", attendance, results, conference, document
    )


def _record_ballots(
    desk: Desk,
    season: str,
    level: Level,
    voters: Voters,
    attendance: _Attendance,
    results: Sequence[CountedVotes],
    meeting: Meeting | None,
    document: DocumentRef | None,
) -> Receipt:
    """Record one ballot for each unit, all in one transaction, even if the quorum was missed."""
    must_be_award(desk, level)
    desk.faults.check_unique((result.unit for result in results), field="results")
    if not results:
        raise Refused("phải nêu đơn vị được bỏ phiếu", under=STANDARDS_CLAUSE, field="results")
    missed_quorum = share_missed(  # the required share if too few were present, else None
        _fewest_present(attendance, meeting),
        attendance.members,
        desk.scope.rules,
        council=voters == "COUNCIL",
    )

    def ballot_act(index: int, result: CountedVotes) -> Act[Any]:
        votes = Votes(*attendance, result.in_favour, result.against, result.blank)

        def decision(award: Award) -> Event:
            return award.procedure.record_ballot(
                level,
                voters,
                votes,
                meeting=meeting.stream if meeting else None,
                document=document,
                rules=desk.scope.rules,
                short_of=missed_quorum,
            )

        stream = AWARD_STREAM.format(season=season, unit=result.unit)
        return Act(Award, stream, with_path_prefix(decision, "results", index))

    relies_on = {meeting.stream: meeting.version} if meeting else {}
    return desk.record(
        [ballot_act(index, result) for index, result in enumerate(results)], relies_on=relies_on
    )


def _fewest_present(attendance: _Attendance, meeting: Meeting | None) -> int:
    """Return the lower of the ballot's and the minutes' attendance; all members if both lack it."""
    counts = [] if attendance.present is None else [attendance.present]
    if meeting:
        counts.append(len(meeting.present))
    return min(counts, default=attendance.members)


def _with_early_session_warning(
    desk: Desk, receipt: Receipt, season: str, results: Sequence[CountedVotes], held_on: date
) -> Receipt:
    """Warn if the council's session was held before some of the units were nominated.

    That is allowed, but the author may have named the wrong session.
    """
    streams = [AWARD_STREAM.format(season=season, unit=result.unit) for result in results]
    late_nominees = [
        Award.part(award.stream, "unit")
        for award in desk.states(Award, streams)
        if _nominated_after(award, held_on)
    ]
    if not late_nominees:
        return receipt
    warning = (
        f"phiên họp ngày {viet_day(held_on)} diễn ra trước ngày suy tôn "
        f"{', '.join(late_nominees)}; "
        "hãy xem lại có đúng phiên họp không"
    )
    return receipt._replace(notices=(*receipt.notices, warning))


def _nominated_after(award: Award, day: date) -> bool:
    """Return whether a unit's first nomination is dated after `day`."""
    nominations = (event for event in award.past if isinstance(event.facts, AwardNominated))
    first_nomination = next(nominations, None)
    return first_nomination is not None and first_nomination.on > day


@act(
    "award.publish",
    AWARD_PATH + "/publications",
    says="Công khai đơn vị được đề nghị khen thưởng",
    records="award.published",
    about="award.standards",
    may=(COUNCIL, STANDING_BODY),
    stream=AWARD_STREAM,
)
def publish(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    level: AwardLevel,
    first_day: PublishedFrom,
    last_day: PublishedTo,
    place: Place | None = None,
    document: Paper = None,
) -> Receipt:
    """Record that a unit nominated for an award was made public, from a first to a last day."""
    must_be_award(desk, level)
    return desk.on(Award, season, unit).decide(
        lambda award: award.procedure.publish(
            level,
            first_day=first_day,
            last_day=last_day,
            place=place,
            document=document,
            rules=desk.scope.rules,
        )
    )


@act(
    "award.find-standards",
    AWARD_PATH + "/standards",
    says="Ghi kết quả thẩm định tiêu chuẩn theo luật",
    records="award.standards-found",
    about="award.standards",
    may=(COUNCIL, STANDING_BODY),
    stream=AWARD_STREAM,
)
def find_standards(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    level: AwardLevel,
    standards: FoundStandards,
    document: Paper = None,
) -> Receipt:
    """Record which standards of the law a unit was found to meet for an award (B.III.1.1)."""
    for index, finding in enumerate(standards):
        check_standard_is_not_code(desk, finding.standard, "standards", index, "standard")
    must_be_award(desk, level)
    return desk.on(Award, season, unit).decide(
        lambda award: award.procedure.find_standards(
            level, standards, document=document, rules=desk.scope.rules
        )
    )


def check_standard_is_not_code(desk: Desk, standard: str, *path: str | int) -> None:
    """Add an error if `standard` looks like a code: it must cite the law in words."""
    desk.faults.check(
        not is_code(standard),
        f"không có tiêu chuẩn {standard}; ghi tiêu chuẩn như luật nêu, với tên văn bản và điều",
        under=STANDARDS_CLAUSE,
        path=path,
    )


@act(
    "award.receive-file",
    AWARD_PATH + "/files",
    says="Nhận hồ sơ đề nghị khen thưởng",
    about="award.file",
    may=(STANDING_BODY,),
    stream=AWARD_STREAM,
    offer=Offering(called_for=asks_for_award_files),
)
def receive_file(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    level: AwardLevel,
    items: FileItems,
    received_on: ReceivedOn | None = None,
    women: Annotated[Women | None, NeededWhen("khi ghi tổng số người")] = None,
    people: Annotated[People | None, NeededWhen("khi ghi số nữ"), JUDGES_OTHERS] = None,
    document: Document | None = None,
) -> Receipt:
    """Record an award file as received, checked against the current annual guidance (B.III.3)."""
    guidance = check_against_guidance(desk, season, items, "items")
    must_be_award(desk, level)
    assessment = DossierCheck(
        guidance.deadline, guidance.missing_items(items), guidance.issued or None
    )
    return desk.on(Award, season, unit).decide(
        lambda award: award.procedure.receive_file(
            level,
            received_on=received_on or desk.mandate.on,
            items=items,
            measured=assessment,
            women=women,
            people=people,
            rules=desk.scope.rules,
            document=document,
        ),
        relies_on={guidance.stream: guidance.version},
    )


@act(
    "award.find-file-incomplete",
    AWARD_PATH + "/file-gaps",
    says="Ghi hồ sơ đề nghị khen thưởng chưa đủ",
    records="award.file-found-incomplete",
    about="award.file",
    may=(STANDING_BODY,),
    stream=AWARD_STREAM,
    then=("award.receive-file",),
    offer=Offering(levels=Award.has_file, accepts_earlier_rules=True),
)
def find_file_incomplete(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    level: AwardLevel,
    missing: MissingItems,
    document: Document | None = None,
    reason: ReasonText | None = None,
) -> Receipt:
    """Record what an award file lacks, in words or by the codes of the annual guidance."""
    # An item given in words is not checked. None keeps its index, to which errors refer.
    item_codes = [item if is_code(item) else None for item in missing]
    check_against_guidance(desk, season, item_codes, "missing")
    rules = rules_defining_award(desk, season, unit, level)
    return desk.on(Award, season, unit).decide(
        lambda award: award.find_file_incomplete(
            level, missing, reason=reason, document=document, rules=rules
        )
    )


def check_against_guidance(
    desk: Desk, season: str, papers: Sequence[str | None], *path: str | int
) -> Guidance:
    """Return the annual guidance, adding an error for each of `papers` that it does not list.

    The guidance is the season's instruction on what an award file must contain, and by when
    (B.III.3). `papers` holds codes of such documents, and `path` is their field in the request.
    Until the guidance lists any documents, all are accepted.
    """
    guidance = desk.ledger.state(Guidance, season)
    required_items = {item.code: item.name for item in guidance.items}
    item_list = "; ".join(f"{code} ({name})" for code, name in required_items.items())
    for index, paper in enumerate(papers):
        desk.faults.check(
            paper is None or not required_items or paper in required_items,
            f"không có giấy tờ {paper} trong hướng dẫn hằng năm; hướng dẫn có: {item_list}",
            under=AWARD_FILE_CLAUSE,
            path=(*path, index),
        )
    return guidance


@act(
    "award.return-file",
    AWARD_PATH + "/file-returns",
    says="Trả lại hồ sơ đề nghị khen thưởng",
    records="award.file-returned",
    about="award.file",
    may=(STANDING_BODY,),
    stream=AWARD_STREAM,
    offer=Offering(levels=Award.has_file, accepts_earlier_rules=True),
)
def return_file(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    level: AwardLevel,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Return an award file to the unit."""
    rules = rules_defining_award(desk, season, unit, level)
    return desk.on(Award, season, unit).decide(
        lambda award: award.return_file(level, reason=reason, document=document, rules=rules)
    )
