"""Check what a bundle's unsigned manifest claims against the signed events.

A bundle is a zip of events with proofs, for an outsider to verify; its manifest lists its content.
An `evidence-bundle.made` event was recorded before the bundle was created. It lists where every
complete stream ended, and the single events added from other streams, so none of these can be
left out. Likewise, text that is missing as erased must be covered by a recorded erasure order.
"""

from typing import Any

from ledger.audit.evidence.events import BundleEvent
from ledger.audit.evidence.findings import ERASED, TAMPERED, BundleFindings
from ledger.audit.evidence.manifest import WHOLE, Manifest
from ledger.audit.evidence.times import format_posix_time
from ledger.proofs.merkle.strict_parsing import base64_of

ERASURE_ORDERED = "erasure.ordered.v1"
BUNDLE_MADE = "evidence-bundle.made.v1"

_SUBJECT_FIELDS = ("season", "unit", "dispute")


def check_making_event(
    events: list[BundleEvent], manifest: Manifest, findings: BundleFindings
) -> None:
    """Compare the bundle with the event that recorded its making."""
    location = f"sự kiện {manifest.making_position}"
    making = next((event for event in events if event.position == manifest.making_position), None)
    if making is None or making.topic != BUNDLE_MADE:
        findings.add(TAMPERED, location, "gói không có sự kiện lập gói này")
        return
    if {k: making.facts[k] for k in _SUBJECT_FIELDS if k in making.facts} != manifest.subject:
        findings.add(TAMPERED, location, "lập gói về việc khác với danh mục")
    if manifest.withheld and making.facts.get("without_reasons") is not True:
        findings.add(TAMPERED, location, "lập gói đủ phần ghi lý do, gói lại không kèm")
    ends = _recorded_stream_ends(making, location, findings)
    _check_stream_ends(ends, [e for e in events if e.position < manifest.making_position], findings)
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
    made_time = format_posix_time(int(making.entry.at.timestamp()))
    findings.remark("gói", f"lập lúc {made_time}; điều ghi sau đó không có trong gói")


def _recorded_stream_ends(
    making: BundleEvent, location: str, findings: BundleFindings
) -> dict[str, tuple[int, str]]:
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


def _check_stream_ends(
    ends: dict[str, tuple[int, str]], events: list[BundleEvent], findings: BundleFindings
) -> None:
    """Report streams that do not end where they ended when the bundle was made."""
    actual_ends: dict[str, tuple[int, str]] = {}
    for event in events:
        end = event.entry.ov, base64_of(event.entry.leaf)  # `ov` is its version in the stream
        actual_ends[event.stream] = max(end, actual_ends.get(event.stream, end))
    for stream, (version, leaf) in ends.items():
        if actual_ends.get(stream) != (version, leaf):
            says = f"khi lập gói kết thúc ở phiên bản {version}, gói lại khác"
            findings.add(TAMPERED, f"chuỗi {stream}", says)


def check_erased(events: list[BundleEvent], manifest: Manifest, findings: BundleFindings) -> None:
    """Check each erasure that the manifest claims against its order, and report the result.

    A valid one is reported as ERASED, any other as TAMPERED. Withheld parts get a remark.
    """
    by_position = {event.position: event for event in events}
    for position, order in sorted((manifest.erased or {}).items()):
        location = f"sự kiện {position}"
        order_event = by_position.get(order)
        positions = order_event.facts.get("positions") if order_event else None
        if order_event is None or order_event.topic != ERASURE_ORDERED:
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


def _is_self_approved(order: BundleEvent) -> bool:
    """Return whether an erasure order has no approver, or was approved by its own author."""
    approver = order.facts.get("approver")
    author = order.envelope["by"].get("person")
    return not isinstance(approver, dict) or approver.get("person") in {None, author}
