"""Issued regulation (quy định đã ban hành): an office's own rules, stored as the text of a file.

    RegulationIssued

A regulation never changes, and its id is used only once. A correction is a new regulation, with a
new id, that names the one it replaces. The same event records the adoption (tiếp nhận) of another
office's regulation, whose bytes and id are preserved. Stream: `regulation/<id>`.
"""

from dataclasses import dataclass, replace
from typing import Annotated, Self, get_args

from pydantic import Field

from ledger.kernel.events import AnyRecorded, Event, State
from ledger.kernel.fields import FOR_PROGRAMS, Called
from ledger.kernel.refusals import Faults
from ledger.kernel.terms import CouncilCode, Document
from ledger.kernel.values import Code, DocumentRef, Text, Value
from ledger.rulebook.regulation import SHIPPED, NamedBody, Regulation

PLACEHOLDER_DOCUMENT = DocumentRef(printed="mẫu của sổ cái (cơ quan chưa có văn bản)")
"""The placeholder document for an office that uses a template without formally issuing it."""


class OwnNames(Value):
    """An office's names for its organisations, replacing those in a regulation that it adopts."""

    district: Annotated[Text | None, Called("Cơ quan mình", "Như UBND phường …", "UBND xã Mẫu")] = (
        None
    )
    chair: Annotated[
        Text | None,
        Called(
            "Người quyết định khen thưởng", "Như Chủ tịch UBND phường …", "Chủ tịch UBND xã Mẫu"
        ),
    ] = None
    council: Annotated[
        Text | None, Called("Hội đồng", "Như Hội đồng TĐKT phường …", "Hội đồng TĐKT xã Mẫu")
    ] = None
    standing_body: Annotated[
        Text | None,
        Called("Cơ quan thường trực", "Như Phòng Văn hóa - Xã hội.", "Phòng Văn hóa - Xã hội"),
    ] = None
    city: Annotated[Text | None, Called("Cơ quan cấp trên", "Như UBND tỉnh …", "UBND tỉnh Mẫu")] = (
        None
    )
    party: Annotated[
        Text | None, Called("Cấp ủy", "Nơi xếp loại tổ chức đảng.", "Đảng ủy xã Mẫu")
    ] = None
    office: Annotated[
        Text | None, Called("Văn phòng", "Nơi chuyển văn bản phê bình, nhắc nhở.", "Văn phòng UBND")
    ] = None
    finance: Annotated[
        Text | None, Called("Cơ quan tài chính", "Như Phòng Kinh tế.", "Phòng Kinh tế")
    ] = None

    def by_body(self) -> dict[NamedBody, str]:
        """Return the names that are set, keyed by the organisation codes that a regulation uses."""
        names = {body: getattr(self, body.lower()) for body in get_args(NamedBody)}
        return {body: name for body, name in names.items() if name}


class RegulationIssued(Event, topic="regulation.issued.v1", called="ban hành quy định"):
    """A regulation was issued, or adopted from another office.

    `text` is the regulation file, and `digest` the SHA-256 of its UTF-8 bytes. If `council` is
    None, any council's seasons can use it. If it was `taken_from` another office, this event's
    `own_names` and `replaces` override the values in the file.
    """

    # For corrections: no key fields, overwritable values or prerequisites; it registers the id.
    identity = ()
    sets = ()
    rests_on = ()
    registers = True

    title: Annotated[Text, Called("Tên quy định")]
    text: Annotated[str, Called("Tệp quy định"), FOR_PROGRAMS]
    digest: Annotated[str, Field(pattern="^[0-9a-f]{64}$"), Called("Mã kiểm SHA-256")]
    replaces: Annotated[Code | None, Called("Thay thế quy định")] = None
    council: CouncilCode | None = None
    document: Document
    taken_from: Annotated[Text | None, Called("Tiếp nhận từ")] = None
    own_names: Annotated[OwnNames | None, Called("Tên các cơ quan của mình")] = None

    @property
    def placeholder_fields(self) -> frozenset[str]:
        """Return the names of placeholder fields: `document`, if no real document was issued."""
        return frozenset({"document"} if self.document == PLACEHOLDER_DOCUMENT else ())

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        old = f"quy định {self.replaces}" if self.replaces in SHIPPED else "bản đã ban hành trước"
        instead = f", thay thế {old}" if self.replaces else ""
        if self.taken_from:
            source = f"«{self.title}» từ {self.taken_from}"
            return f"Tiếp nhận nguyên văn {source}{instead}, theo {self.document.printed}"
        verb = "Tạm dùng" if self.placeholder_fields else "Ban hành"
        return f"{verb} «{self.title}»{instead}, theo {self.document.printed}"


@dataclass(frozen=True, kw_only=True)
class IssuedRegulation(State, kind="regulation", key=("regulation",), called="quy định {0}"):
    """The regulation issued under one id. `issued` is None if there is none, or it was voided."""

    issued: RegulationIssued | None = None

    @property
    def council(self) -> str | None:
        """Return the only council whose seasons can use this regulation, or None if any can."""
        return self.issued.council if self.issued else None

    def issue(
        self,
        rules: Regulation,
        text: str,
        *,
        council: str | None,
        document: DocumentRef | None,
        taken_from: str | None = None,
        own_names: OwnNames | None = None,
    ) -> RegulationIssued:
        """Issue the regulation `rules`, which was parsed from the file contents `text`.

        Raises Refused if its id was ever used, even by a voided or built-in regulation, or if
        `document` is missing.
        """
        faults = Faults()
        faults.check(
            not self.version and rules.id not in SHIPPED,
            f"sổ đã ghi một quy định mã {rules.id}; mỗi mã chỉ ghi được một lần"
            if taken_from
            else f"mã {rules.id} đã là của một quy định khác; bản sửa phải mang mã mới",
            field="text",
        )
        paper = faults.require_document(document, "ban hành quy định")
        faults.refuse()
        return RegulationIssued(
            title=rules.title,
            text=text,
            digest=rules.digest,
            replaces=rules.replaces,
            council=council,
            document=paper,
            taken_from=taken_from,
            own_names=own_names,
        )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        facts = recorded.facts
        return replace(self, issued=facts) if isinstance(facts, RegulationIssued) else self


REGULATION_STREAM_PREFIX = IssuedRegulation.stream_prefix()
"""The prefix of the streams of all issued regulations."""
