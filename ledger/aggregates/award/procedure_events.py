"""Events of the formal procedure that leads to an award.

They record ballots, publication, checks of legal standards, dossiers (called files) and returned
proposals. The state that they fold into is in `ledger.aggregates.award.procedure`.

Class variables describe an event to the generic code for corrections and dates (see `Event`):
`identity` names its subject, `sets` the values that a later event can overwrite, `rests_on` what it
depends on, and `follows` what must precede it. `settles` makes changing its basis an override.
`happened` is the field with its date, and `as_known` fields stay true after any correction.
"""

from typing import Annotated

from pydantic import Field

from ledger.aggregates.award.terms import (
    VOTERS,
    Against,
    Blank,
    Count,
    FileItems,
    InFavour,
    InWriting,
    Members,
    MissingItems,
    People,
    Place,
    Present,
    ProposedBy,
    Voters,
    Women,
)
from ledger.aggregates.award.wording import EventOnAwards
from ledger.kernel.dependence import AT_ITS_MEETING, steps
from ledger.kernel.events import StatedText
from ledger.kernel.fields import Called
from ledger.kernel.setting import Sets
from ledger.kernel.terms import Document, MeetingNamed, ReceivedOn
from ledger.kernel.values import Code, Day, Position, Text, Value, meeting_suffix, viet_day
from ledger.rulebook.ballots import describe_vote_counts
from ledger.rulebook.quorum import describe_missed_quorum
from ledger.rulebook.regulation import AwardLevel


class AwardBallotRecorded(
    EventOnAwards,
    topic="award.ballot-recorded.v1",
    about="award.standards",
    called="kết quả bỏ phiếu",
):
    """A ballot on awarding the unit was counted.

    A number that the source document does not give is None.

    Attributes:
        in_writing: The number of absent members who voted in writing.
        needed: The number of votes in favour required, out of all `members`.
        met: Whether `in_favour` reached `needed`.
        short_of: The quorum, as a fraction, if fewer members were present.
        by_default: True if the office's regulation has no rule on this ballot. More than half of
            the members then decide, and no clause is cited.
    """

    settles = True
    identity = ("level", "voters")
    sets = (Sets("ballot", of="level voters", to="members in_favour"),)
    rests_on = (AT_ITS_MEETING,)
    as_known = ("by_default",)

    level: AwardLevel
    voters: Annotated[Voters, Called("Nơi bỏ phiếu")]
    members: Members
    present: Present | None = None
    in_writing: InWriting | None = None
    in_favour: InFavour
    against: Against | None = None
    blank: Blank | None = None
    needed: Annotated[Count, Called("Số phiếu cần")]
    met: Annotated[bool, Called("Đạt")]
    meeting: MeetingNamed | None = None
    document: Document
    short_of: Annotated[tuple[int, int] | None, Called("Thiếu so với tỷ lệ phải có mặt")] = None
    by_default: Annotated[bool | None, Called("Quy định không nêu số phiếu cần")] = None

    def governing_clause(self) -> str | None:
        """Return the regulation's clause on this ballot, or None if the default rule applied."""
        return None if self.by_default else super().governing_clause()

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        at_meeting = meeting_suffix(self.meeting)
        outcome = "ĐẠT" if self.met else "KHÔNG ĐẠT"
        if self.short_of:
            opening = "đủ phiếu nhưng" if self.met else f"{outcome},"
            outcome = f"{opening} có mặt {describe_missed_quorum(self.short_of)}"
        votes = describe_vote_counts(
            {
                "{} phiếu đồng ý": self.in_favour,
                "{} không đồng ý": self.against,
                "{} phiếu trắng": self.blank,
            }
        )
        attendance = describe_vote_counts(
            {"có mặt {}": self.present, "gửi ý kiến bằng văn bản {}": self.in_writing}
        )
        default_note = " (quá nửa, vì quy định không nêu tỷ lệ)" if self.by_default else ""
        return (
            f"{VOTERS[self.voters]} bỏ phiếu về {self.display_names.award(self.level)}"
            f"{at_meeting}: {votes}, "
            f"trên tổng số {self.members} thành viên{f' ({attendance})' if attendance else ''}; "
            f"cần {self.needed} phiếu{default_note}, {outcome}, theo {self.document.printed}"
        )


class NominationPublished(
    EventOnAwards,
    topic="award.published.v1",
    about="award.standards",
    called="công khai đơn vị được đề nghị",
):
    """The nominees for an award were made public (công khai), from a first to a last day."""

    settles = True
    identity = ("level",)
    sets = (Sets("publication", of="level", to="first_day last_day"),)
    rests_on = ()

    level: AwardLevel
    first_day: Annotated[Day, Called("Từ ngày")]
    last_day: Annotated[Day, Called("Đến hết ngày")]
    place: Place | None = None
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        at_place = f" tại {self.place}" if self.place else ""
        return (
            f"Công khai đơn vị được đề nghị {self.display_names.award(self.level)}{at_place} "
            f"từ ngày "
            f"{viet_day(self.first_day)} đến hết ngày {viet_day(self.last_day)}, "
            f"theo {self.document.printed}"
        )


class StandardFound(Value):
    """One standard of the law, as cited, and whether the unit met it."""

    standard: Annotated[
        Text,
        Called(
            "Tiêu chuẩn", "Tiêu chuẩn như luật nêu.", "Luật Thi đua, khen thưởng năm 2022, Điều 26"
        ),
    ]
    met: Annotated[bool, Called("Đạt", "Đơn vị có đạt tiêu chuẩn này hay không.")]


FoundStandards = Annotated[
    tuple[StandardFound, ...], Called("Tiêu chuẩn", "Từng tiêu chuẩn và kết quả thẩm định.")
]


class StandardsFound(
    EventOnAwards,
    topic="award.standards-found.v1",
    about="award.standards",
    called="thẩm định tiêu chuẩn theo luật",
):
    """An appraisal recorded which of an award's legal standards the unit met."""

    identity = ("level",)
    sets = (Sets("standards", of="level", to="standards"),)
    rests_on = ()

    level: AwardLevel
    standards: Annotated[FoundStandards, Field(min_length=1)]
    met: Annotated[bool, Called("Đạt")]
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        details = "; ".join(
            f"{row.standard}: {'đạt' if row.met else 'KHÔNG ĐẠT'}" for row in self.standards
        )
        overall = "đạt" if self.met else "KHÔNG ĐẠT"
        return (
            f"Thẩm định tiêu chuẩn {self.display_names.award(self.level)} theo luật: "
            f"{overall} ({details}), "
            f"theo {self.document.printed}"
        )


class FileReceived(
    EventOnAwards,
    topic="award.file-received.v1",
    about="award.file",
    called="nhận hồ sơ khen thưởng",
):
    """The unit's award dossier was received, containing the documents in `items`.

    It was checked against the annual guidance at the journal position `guidance`: `missing` lists
    the documents that it lacks, and `late` is true if it came after the `deadline`. `people` is the
    headcount that the dossier states for the unit, and `women` the number of women among them.
    """

    happened = "received_on"
    identity = ("level",)
    sets = (Sets("file", of="level", to="missing women people", is_dated_by_document=False),)
    rests_on = ()

    level: AwardLevel
    received_on: ReceivedOn
    items: FileItems
    missing: Annotated[tuple[Code, ...], Called("Còn thiếu")] = ()
    deadline: Annotated[Day | None, Called("Hạn gửi")] = None
    late: Annotated[bool, Called("Muộn")] = False
    guidance: Annotated[Position | None, Called("Hướng dẫn tại sự kiện")] = None
    women: Women | None = None
    people: People | None = None
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        lacking = f", còn thiếu: {', '.join(self.missing)}" if self.missing else ""
        contents = f", gồm: {', '.join(self.items)}" if self.items else ""
        late = ""
        if self.late and self.deadline is not None:
            late = f", MUỘN so với hạn ngày {viet_day(self.deadline)}"
        return (
            f"Nhận hồ sơ đề nghị {self.display_names.award(self.level)} ngày "
            f"{viet_day(self.received_on)}{late}{contents}{lacking}"
        )


class FileFoundIncomplete(
    EventOnAwards,
    topic="award.file-found-incomplete.v1",
    about="award.file",
    called="hồ sơ chưa đủ",
):
    """The award dossier was found to lack documents, whatever was recorded at its receipt."""

    follows = (FileReceived,)
    identity = ("level",)
    sets = (Sets("file", of="level", to="missing", is_dated_by_document=False),)
    rests_on = (*steps(*follows),)

    level: AwardLevel
    missing: Annotated[MissingItems, Field(min_length=1)]
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Hồ sơ đề nghị {self.display_names.award(self.level)} chưa đủ, còn "
            f"thiếu: {'; '.join(self.missing)}"
        )


class FileReturned(
    EventOnAwards, topic="award.file-returned.v1", about="award.file", called="trả lại hồ sơ"
):
    """The award dossier was sent back to the unit, which may submit another."""

    follows = (FileReceived,)
    identity = ("level",)
    sets = (Sets("file", of="level", is_dated_by_document=False),)
    rests_on = (*steps(*follows),)

    level: AwardLevel
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Trả lại hồ sơ đề nghị {self.display_names.award(self.level)}, "
            f"theo {self.document.printed}"
        )


class ProposalReturned(
    EventOnAwards,
    topic="award.proposal-returned.v1",
    about="award.propose",
    called="trả lại đề nghị khen thưởng",
):
    """A higher authority sent an award proposal back to its proposer, who may submit it again."""

    identity = ("level", "proposed_by")
    sets = (Sets("proposal", of="level proposed_by"),)
    rests_on = (*steps("award.proposed"),)

    level: AwardLevel
    proposed_by: ProposedBy
    returned_by: Annotated[Code, Called("Nơi trả lại")]
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        authority = self.display_names.body(self.returned_by)
        return (
            f"{authority} trả lại đề nghị {self.display_names.award(self.level)} của "
            f"{self.display_names.body(self.proposed_by)}, "
            f"theo {self.document.printed}"
        )
