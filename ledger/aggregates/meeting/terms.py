"""Codes and field types, with their labels, shared by the events and commands of a meeting."""

from enum import StrEnum
from typing import Annotated, Literal

from pydantic import Field

from ledger.kernel import patterns as re
from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.terms import UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, DocumentRef, EffectiveDay, PastDay, Value
from ledger.rulebook.meeting_requirements import AgendaItem, DelegateKind


class MeetingKind(StrEnum):
    """What a meeting is for.

    A new kind has a row in `_KINDS` below. If a regulation says who attends it or by when it is
    held, see "Add a code" in docs/programmer/changing.md.
    """

    PREPARATORY = "PREPARATORY"
    SIGNING = "SIGNING"
    MIDYEAR = "MIDYEAR"
    YEAREND = "YEAREND"
    THEMATIC = "THEMATIC"
    COUNCIL = "COUNCIL"

    @property
    def viet(self) -> str:
        """Return the Vietnamese name of this kind of meeting."""
        return _KINDS[self][0]

    @property
    def viet_noun(self) -> str:
        """Return the Vietnamese name as a noun, for phrases such as "at the preparatory meeting".

        >>> MeetingKind.PREPARATORY.viet_noun, MeetingKind.MIDYEAR.viet_noun
        ('cuộc họp trừ bị', 'hội nghị sơ kết')
        """
        return f"cuộc {self.viet}" if self.viet.startswith("họp") else self.viet

    @property
    def clause(self) -> str:
        """Return the clause of the regulation that governs this kind of meeting."""
        return _KINDS[self][1]


_KINDS = {
    MeetingKind.PREPARATORY: ("họp trừ bị", clause_about("score.agree")),
    MeetingKind.SIGNING: ("hội nghị ký giao ước thi đua", clause_about("meeting.signing")),
    MeetingKind.MIDYEAR: ("hội nghị sơ kết", clause_about("meeting.midyear")),
    MeetingKind.YEAREND: ("hội nghị tổng kết, bình xét thi đua", clause_about("meeting.yearend")),
    MeetingKind.THEMATIC: ("hội nghị chuyên đề", clause_about("meeting.thematic")),
    MeetingKind.COUNCIL: ("phiên họp Hội đồng TĐKT", clause_about("score.council")),
}
"""The name of each kind, and the clause under which it is held."""
name_codes(MeetingKind, {kind: name for kind, (name, _) in _KINDS.items()})
KindOfMeeting = Annotated[
    MeetingKind, Called("Loại", "Loại hội nghị hoặc cuộc họp.", MeetingKind.YEAREND.value)
]

Objection = Literal["REFUSED", "CHANGES_ASKED"]
"""What the council answers when it does not agree to a meeting as proposed."""
VIET_OBJECTION: dict[Objection, str] = {
    "REFUSED": "chưa thống nhất",
    "CHANGES_ASKED": "đề nghị điều chỉnh",
}
name_codes(Objection, VIET_OBJECTION)
CouncilObjection = Annotated[
    Objection, Called("Kết quả", "Hội đồng chưa thống nhất hay đề nghị điều chỉnh.")
]

PlannedFor = Annotated[
    EffectiveDay, Called("Ngày dự kiến", "Ngày dự kiến tổ chức cuộc họp.", "2024-12-20")
]
HeldOn = Annotated[
    PastDay,
    Called("Ngày họp", "Ngày họp, hoặc ngày đầu của cuộc họp nhiều ngày.", "2024-12-20"),
]
EndedOn = Annotated[
    PastDay, Called("Ngày bế mạc", "Ngày cuối của cuộc họp nhiều ngày.", "2024-12-21")
]

Chair = Annotated[
    Code,
    Called(
        "Chủ trì",
        "Mã của đơn vị chủ trì; với phiên họp Hội đồng là mã của người chủ trì.",
        "PA",
    ),
    CodeOf("unit", "member"),
]
Secretary = Annotated[
    Code,
    Called("Thư ký", "Chỉ ghi với phiên họp Hội đồng: mã của người ghi biên bản.", "TVHD-02"),
    CodeOf("member"),
]


class Workplace(Value):
    """The unit at which a member of the council works."""

    member: Annotated[Code, Called("Thành viên", "Mã của thành viên.", "TVHD-07"), CodeOf("member")]
    unit: UnitCode


Workplaces = Annotated[
    tuple[Workplace, ...],
    Called("Đơn vị công tác", "Chỉ ghi với thành viên Hội đồng thuộc một đơn vị thi đua."),
]
Members = Annotated[
    tuple[Code, ...],
    Called("Thành viên", "Chỉ ghi với phiên họp Hội đồng: mã của từng thành viên.", ["UV-01"]),
    CodeOf("member"),
]
Present = Annotated[
    tuple[Code, ...],
    Called("Có mặt", "Mã của từng thành viên, khách mời đã dự.", ["PA", "PB"]),
    CodeOf("unit", "member"),
]
AbsentInWriting = Annotated[
    tuple[Code, ...],
    Called(
        "Vắng, có ý kiến bằng văn bản",
        "Mã của thành viên vắng mặt nhưng đã gửi ý kiến bằng văn bản.",
        ["PE"],
    ),
    CodeOf("unit", "member"),
]
StandingBodyCame = Annotated[
    bool,
    Called("Có Thường trực Hội đồng", "Đại diện Thường trực Hội đồng TĐKT có dự hay không."),
]
Minutes = Annotated[DocumentRef, Called("Biên bản", "Biên bản cuộc họp, ghi như trên bản giấy.")]
MembersAppointed = Annotated[
    DocumentRef,
    Called("Quyết định kiện toàn Hội đồng", "Chỉ ghi khi số thành viên đổi từ phiên họp này."),
]

HostUnit = Annotated[
    Code,
    Called("Đơn vị đăng cai", "Mã của đơn vị đăng cai tổ chức cuộc họp.", "PB"),
    CodeOf("unit"),
]
Guests = Annotated[
    tuple[Code, ...],
    Called("Khách mời", "Mã của từng cơ quan, đơn vị được mời thêm.", ["VP"]),
    CodeOf("unit", "body"),
]

PartsCame = Annotated[
    tuple[DelegateKind, ...],
    Called("Đại biểu", "Những ai của đơn vị đã dự; bỏ trống nếu đơn vị vắng."),
]
RightParts = Annotated[
    bool, Called("Đúng thành phần", "Người dự có đúng thành phần được triệu tập hay không.")
]
ObserverCame = Annotated[
    bool,
    Called(
        "Có thành viên Hội đồng theo dõi",
        "Thành viên Hội đồng TĐKT theo dõi cụm, khối có dự hay không.",
    ),
]
ItemsTreated = Annotated[
    tuple[AgendaItem, ...],
    Called("Các mục", "Những nội dung đã bàn tại cuộc họp."),
    Field(min_length=1),
]


def member_code(number: int) -> str:
    """Return the code that web pages assign to a council member. It reveals nothing about them."""
    return f"TVHD-{number:02d}"


def anonymous_member_label(code: str) -> str | None:
    """Return an anonymous Vietnamese label for a council member, for users who may not see names.

    Returns None if `code` does not have the form that `member_code` produces.

    >>> anonymous_member_label(member_code(3)), anonymous_member_label("PA")
    ('Thành viên số 3', None)
    """
    match = re.fullmatch(r"TVHD-0*([1-9][0-9]*)", code)
    return f"Thành viên số {match[1]}" if match else None


NotInMinutes = Literal["present", "chair"]
name_codes(NotInMinutes, {"present": "ai dự họp", "chair": "đơn vị nào chủ trì"})
NO_ATTENDANCE = "biên bản không ghi ai dự"
