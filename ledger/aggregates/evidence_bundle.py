"""Evidence bundle (gói chứng cứ): records that one was made of a unit's score or a disagreement.

    EvidenceBundleMade*

The event is recorded before the bundle is created. It says where every stream ended then, so that
nobody can later present a bundle without its last events. It is thus also on record who handed
proofs to whom. Stream: `evidence-bundle/<season>/<unit>`.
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
    """The end of a stream: its last version, and the leaf hash of that event's entry."""

    stream: Annotated[Text, Called("Chuỗi")]
    version: Annotated[int, Called("Lần"), Field(ge=1)]
    leaf: Annotated[Base64Hash, Called("Giá trị băm của mục ký")]


class ShownOverride(Value):
    """An event that overrides, the `earlier` one, and what had `rested` on the matter (ADR 57)."""

    kind: Annotated[Code, Called("Cách ghi đè")]
    event: Annotated[Position, Called("Sự kiện")]
    earlier: Annotated[Position | None, Called("Sự kiện bị ghi đè")] = None
    rested: Annotated[Position | None, Called("Sau sự kiện")] = None


class BundleStory(Value):
    """The events that a bundle shows beside its whole streams, and the overrides among them all."""

    events: Annotated[tuple[Position, ...], Called("Sự kiện trích lẻ")]
    overrides: Annotated[tuple[ShownOverride, ...], Called("Ghi đè")]


class EvidenceBundleMade(Event, topic="evidence-bundle.made.v1", called="lập gói chứng cứ"):
    """A bundle was made on a unit's score in a season, from these streams up to their ends.

    `dispute` is the code of the disagreement that it is about, if any. `without_reasons` says that
    the parts that may lawfully be erased are not handed over. Before format 5 there was no `story`.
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
        """Return what happened in plain Vietnamese."""
        subject = f" về ý kiến khác nhau {self.dispute}" if self.dispute else ""
        kept = ", không kèm phần ghi lý do" if self.without_reasons else ""
        return (
            f"Lập gói chứng cứ{subject}: điểm của đơn vị {self.unit}, năm {self.season}, từ "
            f"{len(self.streams)} chuỗi sự kiện{kept}"
        )


@dataclass(frozen=True, kw_only=True)
class EvidenceBundles(
    State, kind="evidence-bundle", key=("season", "unit"), called="sổ gói chứng cứ của {1}, năm {0}"
):
    """The bundles made on a unit in a season, by position."""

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
        """Record that a bundle is made of streams that end there. Refused: no purpose was given."""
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
        """Return the state with one more bundle."""
        return replace(self, made=(*self.made, recorded.position))
