"""The command that orders an evidence bundle (gói chứng cứ) on a unit's score or a dispute.

The event pins the last version of each stream that the bundle shows. The bundle itself is
built afterwards, when it is downloaded.
"""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.required_fields import NeededWhen, Reason
from ledger.acts.rights import COUNCIL, INSPECTOR, STANDING_BODY
from ledger.aggregates.evidence_bundle import WITHOUT_REASONS, EvidenceBundles
from ledger.aggregates.scorecard import Scorecard
from ledger.audit.evidence.bundle import stream_heads
from ledger.audit.evidence.selection import is_of_season, story_of, streams_for_bundle
from ledger.inspection.signals.override_effects import effects_of
from ledger.journal.journal import Act, Cut, Receipt
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused
from ledger.kernel.terms import DisputeCode, SeasonCode, UnitCode
from ledger.kernel.values import Position

BUNDLES = EvidenceBundles.stream_template
FurtherEvents = Annotated[
    tuple[Position, ...],
    Called("Kèm thêm sự kiện", "Số của các sự kiện khác trong năm cần chứng minh, nếu có.", [305]),
]


@act(
    "evidence-bundle.make",
    "evidence-bundles",
    says="Lập gói chứng cứ về điểm của đơn vị hoặc về ý kiến khác nhau",
    may=(INSPECTOR, COUNCIL, STANDING_BODY),
    entering="NEVER",
    names=("season", "unit", "dispute"),
)
def make(
    desk: Desk,
    *,
    season: SeasonCode,
    unit: Annotated[UnitCode | None, NeededWhen("khi không nêu ý kiến khác nhau")] = None,
    dispute: Annotated[DisputeCode | None, NeededWhen("khi không nêu đơn vị")] = None,
    without_reasons: Annotated[bool, WITHOUT_REASONS] = False,
    reason: Reason = None,
    events: FurtherEvents = (),
) -> Receipt:
    """Record that a bundle is made, and where every stream ends; GET it at the event's position.

    It is about a unit's score, or about a disagreement and the score that it concerns. It shows
    the whole streams of `events` too, which must be of the same season.
    """
    subject_unit = desk.scope.unit
    if subject_unit is None or (unit is None) == (dispute is None):
        raise Refused("phải chọn một trong hai: đơn vị hoặc ý kiến khác nhau", field="unit")
    ledger = desk.ledger
    cut = Cut(ledger.journal.head()[0])
    extra_events = ledger.journal.events_at(
        [position for position in events if position <= cut.position]
    )
    further = {r.position: r.stream for r in extra_events if is_of_season(r.stream, season)}
    for index, position in enumerate(events):
        says = f"năm {season} không có sự kiện số {position}"
        desk.faults.check(position in further, says, path=("events", index))
    heads = stream_heads(
        ledger, [*streams_for_bundle(ledger, season, subject_unit, dispute, cut), *further.values()]
    )
    if not any(head.stream == Scorecard.stream_id(season, subject_unit) for head in heads):
        raise Refused(
            f"chưa có phiếu chấm điểm của đơn vị {subject_unit} trong năm {season}", field="unit"
        )
    reckoning = ledger.reckoning()
    today = ledger.today()
    # Single events of other streams that the bundle needs, such as those of meetings.
    story = story_of(
        reckoning,
        season,
        subject_unit,
        [head.stream for head in heads],
        maker=desk.mandate.by.body,
        moves=lambda override: any(
            effect.unit == subject_unit for effect in effects_of(reckoning, override, today)
        ),
    )
    making = Act(
        EvidenceBundles,
        BUNDLES.format(season=season, unit=subject_unit),
        lambda bundles: bundles.make(
            heads, dispute=dispute, without_reasons=without_reasons, reason=reason, story=story
        ),
    )
    return desk.record([making], relies_on={head.stream: head.version for head in heads})
