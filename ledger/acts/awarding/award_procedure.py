"""Acts on the way to an award: ballots, publication, standards, files (B.III.1.1, B.III.3).

No step is required for the next one; what is missing or not met is shown with the proposal or the
decision.
"""

from collections.abc import Sequence
from datetime import date
from typing import Annotated, Any

from ledger.acts.act import JUDGES_OTHERS, Desk, act
from ledger.acts.awarding.awards import AWARD, OF_UNIT, must_be_award, rules_of_recorded
from ledger.acts.faults import of_part
from ledger.acts.lookups import held_meeting, registered_units
from ledger.acts.needed import NeededWhen, Paper, Reason
from ledger.acts.offering import AT_CONFERENCE, CONFERRING, IN_SESSION, Offering
from ledger.acts.rights import COUNCIL, DELEGATED, HEAD, STANDING_BODY
from ledger.aggregates.award import (
    Award,
    AwardNominated,
    FoundStandards,
    Level,
    Received,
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

STANDARD = clause_about("award.standards")
DOSSIER = clause_about("award.file")


class CountedVotes(Value):
    """How a body voted on one unit; what the paper does not give is null."""

    unit: UnitCode
    in_favour: InFavour
    against: Against | None = 0
    blank: Blank | None = 0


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
    registered_units(desk, [r.unit for r in results], "results")
    if meeting is None:
        return _record_ballots(
            desk, season, level, "COUNCIL", (members, present, in_writing), results, None, document
        )
    session = held_meeting(desk, Meeting.stream_id(season, meeting), MeetingKind.COUNCIL)
    desk.faults.check(
        members == len(session.members),
        f"Hội đồng có {len(session.members)} thành viên theo biên bản cuộc họp {meeting}",
        under=STANDARD,
        field="members",
    )
    return _record_ballots(
        desk, season, level, "COUNCIL", (members, present, in_writing), results, session, document
    )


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
    del cluster
    conference = held_meeting(desk, Meeting.stream_id(season, meeting), MeetingKind.YEAREND)
    for index, result in enumerate(results):
        desk.faults.check(
            result.unit in conference.members,
            f"{result.unit} không phải thành viên cụm, khối ngày hội nghị",
            under=clause_about("cluster.members"),
            path=("results", index),
        )
    count = (len(conference.members), len(conference.present), in_writing)
    return _record_ballots(desk, season, level, "CLUSTER", count, results, conference, document)


def _record_ballots(
    desk: Desk,
    season: str,
    level: Level,
    voters: Voters,
    count: tuple[int, int | None, int | None],
    results: Sequence[CountedVotes],
    meeting: Meeting | None,
    document: DocumentRef | None,
) -> Receipt:
    """Record one ballot for each unit, all in one transaction.

    `count` is (all members, members present, members who voted in writing).
    """
    must_be_award(desk, level)
    desk.faults.once((r.unit for r in results), field="results")
    if not results:
        raise Refused("phải nêu đơn vị được bỏ phiếu", under=STANDARD, field="results")
    members, present, _ = count
    attendance_counts = [
        index for index in (present, len(meeting.present) if meeting else None) if index is not None
    ]
    short_of = share_missed(
        min(attendance_counts, default=members),
        members,
        desk.scope.rules,
        council=voters == "COUNCIL",
    )

    def on(index: int, result: CountedVotes) -> Act[Any]:
        votes = Votes(*count, result.in_favour, result.against, result.blank)

        def decision(award: Award) -> Event:
            return award.procedure.record_ballot(
                level,
                voters,
                votes,
                meeting=meeting.stream if meeting else None,
                document=document,
                rules=desk.scope.rules,
                short_of=short_of,
            )

        stream = AWARD.format(season=season, unit=result.unit)
        return Act(Award, stream, of_part(decision, "results", index))

    relies_on = {meeting.stream: meeting.version} if meeting else {}
    receipt = desk.record(
        [on(index, result) for index, result in enumerate(results)], relies_on=relies_on
    )
    if meeting is None or meeting.held_on is None or voters != "COUNCIL":
        return receipt
    streams = [AWARD.format(season=season, unit=result.unit) for result in results]
    later = [
        award.code(2)
        for award in desk.states(Award, streams)
        if _nominated_after(award, meeting.held_on)
    ]
    if not later:
        return receipt
    says = (
        f"phiên họp ngày {viet_day(meeting.held_on)} diễn ra trước ngày suy tôn "
        f"{', '.join(later)}; "
        "hãy xem lại có đúng phiên họp không"
    )
    return receipt._replace(notices=(*receipt.notices, says))


def _nominated_after(award: Award, day: date) -> bool:
    """Return whether a unit was first nominated after a day; the council may vote on it before."""
    first = next((r for r in award.past if isinstance(r.facts, AwardNominated)), None)
    return first is not None and first.on > day


@act(
    "award.publish",
    OF_UNIT + "/publications",
    says="Công khai đơn vị được đề nghị khen thưởng",
    records="award.published",
    about="award.standards",
    may=(COUNCIL, STANDING_BODY),
    stream=AWARD,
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
    OF_UNIT + "/standards",
    says="Ghi kết quả thẩm định tiêu chuẩn theo luật",
    records="award.standards-found",
    about="award.standards",
    may=(COUNCIL, STANDING_BODY),
    stream=AWARD,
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
        standard_in_words(desk, finding.standard, "standards", index, "standard")
    must_be_award(desk, level)
    return desk.on(Award, season, unit).decide(
        lambda award: award.procedure.find_standards(
            level, standards, document=document, rules=desk.scope.rules
        )
    )


def standard_in_words(desk: Desk, standard: str, *path: str | int) -> None:
    """Add an error if `standard` looks like a code: it must cite the law in words."""
    desk.faults.check(
        not is_code(standard),
        f"không có tiêu chuẩn {standard}; ghi tiêu chuẩn như luật nêu, với tên văn bản và điều",
        under=STANDARD,
        path=path,
    )


@act(
    "award.receive-file",
    OF_UNIT + "/files",
    says="Nhận hồ sơ đề nghị khen thưởng",
    about="award.file",
    may=(STANDING_BODY,),
    stream=AWARD,
    offer=Offering(asked=asks_for_award_files),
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
    guidance = asked_for(desk, season, items, "items")
    must_be_award(desk, level)
    assessment = Received(guidance.deadline, guidance.missing(items), guidance.issued or None)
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
    OF_UNIT + "/file-gaps",
    says="Ghi hồ sơ đề nghị khen thưởng chưa đủ",
    records="award.file-found-incomplete",
    about="award.file",
    may=(STANDING_BODY,),
    stream=AWARD,
    then=("award.receive-file",),
    offer=Offering(levels=Award.has_file, takes_back=True),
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
    asked_for(desk, season, [m if is_code(m) else None for m in missing], "missing")
    rules = rules_of_recorded(desk, season, unit, level)
    return desk.on(Award, season, unit).decide(
        lambda award: award.find_file_incomplete(
            level, missing, reason=reason, document=document, rules=rules
        )
    )


def asked_for(desk: Desk, season: str, papers: Sequence[str | None], *path: str | int) -> Guidance:
    """Return the annual guidance, adding an error for each of `papers` that it does not list.

    `papers` holds codes of the documents in an award file (B.III.3). Until the guidance lists
    any documents, all are accepted.
    """
    guidance = desk.ledger.state(Guidance, season)
    required_items = {item.code: item.name for item in guidance.items}
    item_list = "; ".join(f"{code} ({name})" for code, name in required_items.items())
    for index, paper in enumerate(papers):
        desk.faults.check(
            paper is None or not required_items or paper in required_items,
            f"không có giấy tờ {paper} trong hướng dẫn hằng năm; hướng dẫn có: {item_list}",
            under=DOSSIER,
            path=(*path, index),
        )
    return guidance


@act(
    "award.return-file",
    OF_UNIT + "/file-returns",
    says="Trả lại hồ sơ đề nghị khen thưởng",
    records="award.file-returned",
    about="award.file",
    may=(STANDING_BODY,),
    stream=AWARD,
    offer=Offering(levels=Award.has_file, takes_back=True),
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
    rules = rules_of_recorded(desk, season, unit, level)
    return desk.on(Award, season, unit).decide(
        lambda award: award.return_file(level, reason=reason, document=document, rules=rules)
    )
