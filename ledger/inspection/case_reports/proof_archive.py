"""Build the zip archive (bộ chứng cứ) that proves the events cited in an inspection report.

It contains evidence bundles (files with which an outsider verifies events offline), the
verifier script and an index. The bundles are ordinary ones (ADR 19), so making one records an
event, but they name no case. Only the index, which is never stored, says which section of the
report each event belongs to. The verifier parses its lines, also in archives of earlier
releases (`ledger.audit.evidence.archive`).
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.aggregates.evidence_bundle import EvidenceBundleMade, EvidenceBundles
from ledger.aggregates.scorecard import Scorecard
from ledger.audit.evidence.archive import INDEX
from ledger.audit.evidence.bundle import bundle
from ledger.audit.evidence.selection import is_of_season
from ledger.audit.evidence.standalone_script import standalone_verifier_source
from ledger.audit.evidence.verifier import LIMITS
from ledger.audit.evidence.zip import pack_zip
from ledger.inspection.case_reports.sections import ReportSection
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import join_messages
from ledger.kernel.events import standing
from ledger.kernel.refusals import Conflict
from ledger.ledger import Ledger
from ledger.questions.inspecting.proof import published_log

PURPOSE = "Phục vụ công tác kiểm tra"
"""The reason recorded for every bundle of a report; it is generic because all roles can read it."""
_MAKE = "evidence-bundle.make"


class ProofPlan(NamedTuple):
    """Which of a report's events are already in a bundle, need a new one, or cannot have one."""

    bundle_by_event: dict[int, int]
    """Maps an event's position to the position at which the bundle containing it was recorded."""
    unbundled_by_unit: dict[str, list[int]]
    """Maps a unit to the positions of the events that a new bundle about that unit must contain."""
    unprovable: set[int]
    """The positions of events that no bundle of the season can contain; see `why_unprovable`."""
    why_unprovable: str

    def is_covered(self, ledger: Ledger) -> bool:
        """Return whether a published checkpoint covers all the bundles."""
        sizes = published_log(ledger).sizes()
        return max(self.bundle_by_event.values(), default=0) <= max(sizes, default=0)


def proof_plan(ledger: Ledger, season: str, sections: Sequence[ReportSection]) -> ProofPlan:
    """Assign each cited event to the latest bundle that contains it and includes reasons.

    The bundle may have been made by anybody. If there is none, a scorecard's event is planned
    for its unit's bundle, where the verifier adds up the totals. Any other event of the
    season goes with a unit of its section.
    """
    bundles = _bundles_with_reasons(ledger, season)
    card_streams = ledger.journal.streams(Scorecard.stream_prefix(season))
    cards = {stream: stream.rpartition("/")[2] for stream in card_streams}
    bundle_by_event: dict[int, int] = {}
    lacking: defaultdict[str, list[int]] = defaultdict(list)
    outside = set()
    for section in sections:
        scored_units = (unit for unit in section.matter.units if unit in cards.values())
        # Every bundle is about a unit with a scorecard; use any such unit if the section has none.
        host = next(scored_units, next(iter(cards.values()), None))
        for event in ledger.journal.events_at(section.positions):
            showing = [
                bundle_position
                for bundle_position, streams in bundles
                if bundle_position > event.position and event.stream in streams
            ]
            if showing:
                bundle_by_event[event.position] = showing[-1]
            elif is_of_season(event.stream, season) and (unit := cards.get(event.stream, host)):
                lacking[unit].append(event.position)
            else:
                outside.add(event.position)
    why_outside = (
        "ở ngoài năm thi đua này" if cards else "năm thi đua này chưa có phiếu chấm điểm nào"
    )
    return ProofPlan(bundle_by_event, dict(lacking), outside, why_outside)


def _bundles_with_reasons(ledger: Ledger, season: str) -> list[tuple[int, set[str]]]:
    """Return the position and the streams of each valid bundle that shows reasons, oldest first."""
    histories = ledger.journal.below(EvidenceBundles.stream_prefix(season)).values()
    events = (event for history in histories for event in standing(history))
    return sorted(
        (event.position, {head.stream for head in event.facts.streams})
        for event in events
        if isinstance(event.facts, EvidenceBundleMade) and not event.facts.without_reasons
    )


def make_bundles(ledger: Ledger, season: str, plan: ProofPlan, actor: Actor) -> None:
    """Record the bundles that a plan lacks. Raises NotAllowed if the actor may not make any."""
    for unit, events in sorted(plan.unbundled_by_unit.items()):
        body = ACTIONS[_MAKE].body(season=season, unit=unit, events=events, reason=PURPOSE)
        put(ledger, _MAKE, {}, body, by=actor)


def proof_archive(ledger: Ledger, season: str, sections: Sequence[ReportSection]) -> bytes:
    """Return the zip archive; a partial one is never returned.

    Raises Conflict if a bundle is still to be made or no published checkpoint covers it yet,
    and Unknown if the ledger has no transparency log.
    """
    plan = proof_plan(ledger, season, sections)
    if plan.unbundled_by_unit:
        raise Conflict("báo cáo có sự kiện chưa nằm trong gói nào; hãy lập gói chứng cứ trước")
    if not plan.is_covered(ledger):
        raise Conflict("nhân chứng chưa xác nhận các gói vừa lập; hãy tải lại sau ít phút")
    bundles = {
        _bundle_file_name(position): bundle(ledger, position)
        for position in {*plan.bundle_by_event.values()}
    }
    index = join_messages("\r\n", _index(sections, plan)).encode("utf-8-sig")
    return pack_zip({**bundles, "verify.py": standalone_verifier_source().encode(), INDEX: index})


def _bundle_file_name(position: int) -> str:
    return f"goi-chung-cu-{position}.zip"


def _index(sections: Sequence[ReportSection], plan: ProofPlan) -> Iterator[str]:
    """Yield the lines of the index, which name the bundle that proves each figure and event."""

    def where(position: int) -> str:
        bundle_position = plan.bundle_by_event.get(position)
        file = (
            _bundle_file_name(bundle_position)
            if bundle_position
            else f"không gói nào chứng minh, vì {plan.why_unprovable}"
        )
        return f"sự kiện số {position} | {file}"

    yield "MỤC LỤC BỘ CHỨNG CỨ"
    yield ""
    yield "Mỗi dòng: số liệu | giá trị | sự kiện | gói. Số liệu tính ra không có trong gói nào."
    yield "Kiểm tra cả bộ, như khi nhận: python verify.py BỘ_CHỨNG_CỨ.zip --policy CHÍNH_SÁCH"
    yield "Tệp chính sách phải nhận bằng đường khác; cũng nên lấy verify.py từ nơi mình tin."
    yield f"Giới hạn: {LIMITS}."
    yield "Mục lục này thuộc hồ sơ kiểm tra; các gói không chứa gì của hồ sơ."
    for section in sections:
        yield ""
        yield section.heading
        for name, value, position, source in section.figures:
            yield f"- {name} | {value} | {where(position) if position else source.lower()}"
        yield from (f"- Việc đã ghi | {where(position)}" for position in section.positions)
    yield ""
