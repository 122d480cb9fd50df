"""Check what a bundle's unsigned manifest claims against the signed events.

An `evidence-bundle.made` event was recorded before the bundle was created. It lists where every
complete stream ended, and the single events added from other streams, so none of these can be
left out. Likewise, text that is missing as erased must be covered by a recorded erasure order.
"""

from typing import Any

from ledger.audit.evidence.events import Shown
from ledger.audit.evidence.findings import ERASED, TAMPERED, BundleFindings
from ledger.audit.evidence.manifest import WHOLE, Manifest
from ledger.audit.evidence.times import moment
from ledger.proofs.merkle.reading import base64_of

ORDERED = "erasure.ordered.v1"
MADE = "evidence-bundle.made.v1"

_ABOUT = ("season", "unit", "dispute")


def check_made(events: list[Shown], manifest: Manifest, findings: BundleFindings) -> None:
    """Compare the bundle with the event that recorded its making."""
    location = f"sự kiện {manifest.made}"
    making = next((event for event in events if event.position == manifest.made), None)
    if making is None or making.topic != MADE:
        findings.add(TAMPERED, location, "gói không có sự kiện lập gói này")
        return
    if {k: making.facts[k] for k in _ABOUT if k in making.facts} != manifest.about:
        findings.add(TAMPERED, location, "lập gói về việc khác với danh mục")
    if manifest.withheld and making.facts.get("without_reasons") is not True:
        findings.add(TAMPERED, location, "lập gói đủ phần ghi lý do, gói lại không kèm")
    ends = _ends(making, location, findings)
    _check_ends(ends, [e for e in events if e.position < manifest.made], findings)
    for stream in sorted(ends.keys() | manifest.streams.keys()):
        if (manifest.streams.get(stream) == WHOLE) != (stream in ends):
            says = "danh mục và sự kiện lập gói không cùng nói là trình đủ"
            findings.add(TAMPERED, f"chuỗi {stream}", says)
    story = making.facts.get("story")
    single_events = story.get("events") if isinstance(story, dict) else None
    present = {event.position for event in events}
    for position in single_events if isinstance(single_events, list) else ():
        if not isinstance(position, int) or position not in present:
            findings.add(TAMPERED, f"sự kiện {position}", "có khi lập gói, gói lại không có")
    made_time = moment(int(making.entry.at.timestamp()))
    findings.remark("gói", f"lập lúc {made_time}; điều ghi sau đó không có trong gói")


def _ends(making: Shown, location: str, findings: BundleFindings) -> dict[str, tuple[int, str]]:
    """Return where each stream ended: its last version, and the leaf hash of that event."""
    claimed_heads = making.facts.get("streams")
    ends: dict[str, tuple[int, str]] = {}
    # A missing or empty list becomes `[None]`, which the loop reports as unreadable.
    heads: list[Any] = (
        claimed_heads if isinstance(claimed_heads, list) and claimed_heads else [None]
    )
    for head in heads:
        try:
            ends[str(head["stream"])] = int(head["version"]), str(head["leaf"])
        except (KeyError, TypeError, ValueError):
            findings.add(TAMPERED, location, "không đọc được danh sách chuỗi đã lập gói")
    return ends


def _check_ends(
    ends: dict[str, tuple[int, str]], events: list[Shown], findings: BundleFindings
) -> None:
    """Report streams that do not end where they ended when the bundle was made."""
    actual_ends: dict[str, tuple[int, str]] = {}
    for event in events:
        end = event.entry.ov, base64_of(event.entry.leaf)
        actual_ends[event.stream] = max(end, actual_ends.get(event.stream, end))
    for stream, (version, leaf) in ends.items():
        if actual_ends.get(stream) != (version, leaf):
            says = f"khi lập gói kết thúc ở phiên bản {version}, gói lại khác"
            findings.add(TAMPERED, f"chuỗi {stream}", says)


def check_erased(events: list[Shown], manifest: Manifest, findings: BundleFindings) -> None:
    """Report missing erasable parts for which the ledger has no erasure order."""
    by_position = {event.position: event for event in events}
    for position, order in sorted((manifest.erased or {}).items()):
        location = f"sự kiện {position}"
        order_event = by_position.get(order)
        positions = order_event.facts.get("positions") if order_event else None
        if order_event is None or order_event.topic != ORDERED:
            findings.add(TAMPERED, location, f"sự kiện {order} không phải quyết định xóa")
        elif not isinstance(positions, list) or position not in positions or position >= order:
            findings.add(
                TAMPERED, location, f"quyết định xóa (sự kiện {order}) không nêu sự kiện này"
            )
        elif by_position.get(position) is None or by_position[position].private is not None:
            findings.add(TAMPERED, location, "danh mục nói đã xóa, gói lại không như vậy")
        elif _is_self_approved(order_event):
            findings.add(TAMPERED, location, f"một người vừa ra lệnh vừa duyệt (sự kiện {order})")
        else:
            findings.add(ERASED, location, f"phần ghi lý do đã xóa theo sự kiện {order}")
    withheld = [str(position) for position in manifest.withheld if position in by_position]
    if withheld:
        says = f"không kèm phần ghi lý do của sự kiện {', '.join(withheld)}"
        findings.remark("gói", says)


def _is_self_approved(order: Shown) -> bool:
    """Return whether one person both issued and approved an erasure order."""
    approver = order.facts.get("approver")
    author = order.envelope["by"].get("person")
    return not isinstance(approver, dict) or approver.get("person") in {None, author}
