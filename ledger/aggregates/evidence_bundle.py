"""A record of each evidence bundle (gói chứng cứ) exported for a unit's score or a dispute.

    EvidenceBundleMade*

Somebody could present a bundle with its latest events cut off. To prevent that, this event is
recorded before the bundle is created, and states where every stream ended at that moment. It also
puts on record who handed proofs to whom. Stream: `evidence-bundle/<season>/<unit>`.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Annotated, Literal, Self

from pydantic import Field

from ledger.kernel.events import AnyRecorded, Event, State, StatedText
from ledger.kernel.fields import FOR_PROGRAMS, Called
from ledger.kernel.refusals import Unjustified
from ledger.kernel.terms import DisputeCode, SeasonCode, UnitCode
from ledger.kernel.values import Code, Position, Text, Value

Base64Hash = Annotated[str, Field(pattern="^[A-Za-z0-9+/]{43}=$")]
"""A SHA-256 hash in base64."""


WITHOUT_REASONS = Called(
    "Không kèm phần ghi lý do", "Có, nếu gói không kèm lý do và nội dung đã ghi."
)


class StreamHead(Value):
    """The end of a stream: its last version, and the Merkle leaf hash of that event's log entry."""

    stream: Annotated[Text, Called("Chuỗi")]
    version: Annotated[int, Called("Lần"), Field(ge=1)]
    leaf: Annotated[Base64Hash, Called("Giá trị băm của mục ký")]


class ShownOverride(Value):
    """An override shown in a bundle: `event` overrides the event at `earlier`.

    `rested` is the position of an event that had already relied on the matter concerned.
    """

    kind: Annotated[Code, Called("Cách ghi đè")]
    event: Annotated[Position, Called("Sự kiện")]
    earlier: Annotated[Position | None, Called("Sự kiện bị ghi đè")] = None
    rested: Annotated[Position | None, Called("Sau sự kiện")] = None


class BundleStory(Value):
    """The extra events that a bundle shows besides whole streams, and all its overrides."""

    events: Annotated[tuple[Position, ...], Called("Sự kiện trích lẻ")]
    overrides: Annotated[tuple[ShownOverride, ...], Called("Ghi đè")]


class EvidenceBundleMade(Event, topic="evidence-bundle.made.v1", called="lập gói chứng cứ"):
    """An evidence bundle was made for a unit's score in a season, from the listed streams.

    `streams` says where each stream ended. `dispute` is the code of the dispute that the bundle is
    about, if any. `without_reasons` means that the legally erasable parts of events were left out.
    `story` is None before bundle format 5.
    """

    identity = ()
    sets = ()
    rests_on = ()
    nature = "DEED"

    season: SeasonCode
    unit: UnitCode
    dispute: DisputeCode | None = None
    streams: Annotated[tuple[StreamHead, ...], Called("Các chuỗi đã trình"), Field(min_length=1)]
    without_reasons: Annotated[Literal[True] | None, WITHOUT_REASONS] = None
    story: Annotated[BundleStory | None, Called("Kèm theo"), FOR_PROGRAMS] = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        subject = f" về ý kiến khác nhau {self.dispute}" if self.dispute else ""
        omission = ", không kèm phần ghi lý do" if self.without_reasons else ""
        return (
            f"Lập gói chứng cứ{subject}: điểm của đơn vị {self.unit}, năm {self.season}, từ "
            f"{len(self.streams)} chuỗi sự kiện{omission}"
        )


@dataclass(frozen=True, kw_only=True)
class EvidenceBundles(
    State, kind="evidence-bundle", key=("season", "unit"), called="sổ gói chứng cứ của {1}, năm {0}"
):
    """The positions of the events that record a unit's evidence bundles in a season."""

    made: tuple[int, ...] = ()

    def make(
        self,
        streams: Sequence[StreamHead],
        *,
        dispute: str | None = None,
        without_reasons: bool = False,
        reason: str | None = None,
        story: BundleStory | None = None,
    ) -> EvidenceBundleMade:
        """Record that an evidence bundle is being exported, and where each of its streams ends.

        Raises Unjustified if `reason`, the purpose of the bundle, is empty.
        """
        if not reason:
            raise Unjustified("lập gói chứng cứ phải nêu lý do, mục đích", field="reason")
        return EvidenceBundleMade(
            season=self.code(1),
            unit=self.code(2),
            dispute=dispute,
            streams=tuple(streams),
            without_reasons=True if without_reasons else None,
            story=story,
            reason=reason,
        )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        return replace(self, made=(*self.made, recorded.position))
