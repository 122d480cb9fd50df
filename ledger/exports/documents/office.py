"""The letterhead (thể thức): an office's standing settings, and one document's details."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Annotated

from pydantic import Field

from ledger.exports.documents.lettering import replace_letters
from ledger.exports.documents.parts import Closing, Layout, Part, PrintedPaper, Signature
from ledger.kernel.fields import Called
from ledger.kernel.values import PastDay, Text, Value

BLANK = "……"
"""Stands where something is still to be written by hand."""
_MAX_LINES = 12
_QUOTES = {ord("«"): "“", ord("»"): "”"}
"""Pages and the sentences of events quote with « », official papers with “ ”."""


# `over` is the parent organisation, `symbol` the office's abbreviation in reference numbers,
# `signs_as` the signer's titles, and `maker` the person who prepares tables.
class OfficeSettings(Value):
    """How the papers of an office begin and end; what is left out comes from the ledger."""

    over: Annotated[
        Text | None,
        Called(
            "Cơ quan, tổ chức chủ quản",
            "Dòng trên cùng, bên trái của văn bản.",
            "UBND xã Mẫu",
        ),
    ] = None
    name: Annotated[
        Text | None,
        Called(
            "Tên trên văn bản",
            "Tên ghi dưới cơ quan chủ quản; bỏ trống là tên trong sổ.",
            "Cụm thi đua số 6",
        ),
    ] = None
    symbol: Annotated[
        Text | None,
        Called("Chữ viết tắt", "Phần cuối của số, ký hiệu văn bản.", "CTĐ"),
    ] = None
    place: Annotated[
        Text | None,
        Called("Địa danh", "Ghi trước ngày tháng của văn bản.", "Mẫu"),
    ] = None
    signs_as: Annotated[
        tuple[Text, ...],
        Called(
            "Quyền hạn, chức vụ của người ký",
            "Như trên văn bản, kể cả TM., KT., TL., Q.",
            ["TM. Cụm thi đua số 6", "Cụm trưởng"],
        ),
        Field(max_length=_MAX_LINES),
    ] = ()
    signer: Annotated[
        Text | None, Called("Họ tên người ký", "Chỉ ghi họ và tên.", "Nguyễn Văn Mẫu")
    ] = None
    maker: Annotated[
        Text | None,
        Called("Họ tên người lập biểu", "Người ký bên trái các bảng, biểu.", "Đỗ Thị Mẫu"),
    ] = None
    receivers: Annotated[
        tuple[Text, ...],
        Called("Nơi nhận", "Ngoài nơi được kính gửi.", ["Các đơn vị thành viên", "Lưu: VT, TĐKT"]),
        Field(max_length=_MAX_LINES),
    ] = ()


class Particulars(Value):
    """What is typed for a single paper: its number and day, and how a meeting went."""

    number: Annotated[
        Text | None,
        Called("Số", "Số do văn thư cấp, không ghi ký hiệu.", "07"),
    ] = None
    date: Annotated[PastDay | None, Called("Ngày ban hành", "Ngày ghi trên văn bản.")] = None
    began: Annotated[Text | None, Called("Bắt đầu lúc", "Giờ bắt đầu cuộc họp.", "08 giờ 30")] = (
        None
    )
    ended: Annotated[Text | None, Called("Kết thúc lúc", "Giờ kết thúc cuộc họp.", "10 giờ 45")] = (
        None
    )
    hall: Annotated[
        Text | None,
        Called("Địa điểm họp", "Phòng họp, trụ sở.", "Phòng họp tầng 2, UBND xã Mẫu"),
    ] = None
    chair: Annotated[
        Text | None,
        Called("Chủ trì", "Họ tên, chức vụ.", "Nguyễn Văn Mẫu, Chủ tịch UBND xã"),
    ] = None
    secretary: Annotated[
        Text | None, Called("Thư ký", "Họ tên, chức vụ.", "Đỗ Thị Mẫu, công chức Văn phòng")
    ] = None


@dataclass(frozen=True)
class Letterhead:
    """What frames one document: office settings, typed details and provenance footer (`proof`)."""

    office: OfficeSettings
    particulars: Particulars
    kind: str
    """The letters for the kind of paper in its number; empty: it has none."""
    proof: str
    year: str = ""
    """What the season is called, such as «năm 2026»."""

    @property
    def issuer(self) -> str:
        """Return the name of the office as its papers have it."""
        return self.office.name or BLANK

    @property
    def symbol(self) -> str:
        """Return what follows the number: the kind of paper, and the office."""
        return f"{self.kind}-{self.office.symbol or BLANK}"

    @property
    def number(self) -> str:
        """Return number and symbol; the number is open until the clerk gives one."""
        return f"{self.particulars.number or BLANK}/{self.symbol}"

    def paper(
        self,
        *,
        title: str,
        parts: Sequence[Part],
        layout: Layout = "letter",
        about: str = "",
        under: tuple[str, ...] = (),
        to: tuple[str, ...] = (),
        over: str | None = None,
        dated: bool = True,
    ) -> PrintedPaper:
        """Return a document that wraps `parts` in this letterhead.

        `over` overrides the line above the office's name. `dated` is whether the header shows a
        place and date; minutes have none.
        """
        paper = PrintedPaper(
            layout=layout,
            over=(self.office.over or "") if over is None else over,
            issuer=self.issuer.replace("Khen thưởng", "Khen\u00a0thưởng"),
            number=f"Số: {self.number}" if self.kind else "",
            place=f"{self.office.place or BLANK}, {day_in_words(self.particulars)}"
            if dated
            else "",
            title=title,
            about=about,
            under=under,
            to=to,
            parts=tuple(parts),
            proof=self.proof,
        )
        quoted_paper: PrintedPaper = replace_letters(paper, _QUOTES)
        return quoted_paper

    @property
    def signature(self) -> Signature:
        """Return who signs."""
        return Signature(self.office.signs_as, name=self.office.signer or "")

    def table_signatures(self) -> tuple[Signature, Signature]:
        """Return who signs a table: who made it, and who answers for it."""
        return (
            Signature(("Người lập biểu",), "(Ký, họ tên)", self.office.maker or ""),
            Signature(self.office.signs_as, "(Ký, họ tên, đóng dấu)", self.office.signer or ""),
        )

    def closing(self, last: str, first: Iterable[str] = ("Như trên",)) -> Closing:
        """Return a letter's ending. `first` are recipients to list before the office's usual."""
        return Closing(f"{last}./.", self.receivers(first), self.signature)

    def receivers(self, first: Iterable[str] = ()) -> tuple[str, ...]:
        """Return who receives a paper, punctuated as a list."""
        names = [name.rstrip(" ;.") for name in (*first, *self.office.receivers)]
        return tuple(f"{name};" for name in names[:-1]) + tuple(f"{name}." for name in names[-1:])


def day_in_words(particulars: Particulars) -> str:
    """Return a document's date as «ngày … tháng … năm …», with blanks if it has none."""
    if particulars.date is None:
        return f"ngày {BLANK} tháng {BLANK} năm {BLANK}"
    day, month = f"{particulars.date.day:02d}", particulars.date.month
    return f"ngày {day} tháng {month if month > 2 else f'0{month}'} năm {particulars.date.year}"  # noqa: PLR2004 — NĐ 30/2020: days below 10 and the first two months have a nought
