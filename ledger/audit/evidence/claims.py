"""Compare the bundle's own statements with the events about its making and about erasures.

The event about its making was recorded before the bundle was created. It lists where every stream
ended, and the single events beside them, so none of these can be left out of the bundle.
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
    where = f"sự kiện {manifest.made}"
    made = next((event for event in events if event.position == manifest.made), None)
    if made is None or made.topic != MADE:
        findings.add(TAMPERED, where, "gói không có sự kiện lập gói này")
        return
    if {k: made.facts[k] for k in _ABOUT if k in made.facts} != manifest.about:
        findings.add(TAMPERED, where, "lập gói về việc khác với danh mục")
    if manifest.withheld and made.facts.get("without_reasons") is not True:
        findings.add(TAMPERED, where, "lập gói đủ phần ghi lý do, gói lại không kèm")
    ends = _ends(made, where, findings)
    _check_ends(ends, [e for e in events if e.position < manifest.made], findings)
    for stream in sorted(ends.keys() | manifest.streams.keys()):
        if (manifest.streams.get(stream) == WHOLE) != (stream in ends):
            says = "danh mục và sự kiện lập gói không cùng nói là trình đủ"
            findings.add(TAMPERED, f"chuỗi {stream}", says)
    story = made.facts.get("story")
    listed = story.get("events") if isinstance(story, dict) else None
    present = {event.position for event in events}
    for position in listed if isinstance(listed, list) else ():
        if not isinstance(position, int) or position not in present:
            findings.add(TAMPERED, f"sự kiện {position}", "có khi lập gói, gói lại không có")
    at = moment(int(made.entry.at.timestamp()))
    findings.remark("gói", f"lập lúc {at}; điều ghi sau đó không có trong gói")


def _ends(made: Shown, where: str, findings: BundleFindings) -> dict[str, tuple[int, str]]:
    """Return where each stream ended: its last version, and the leaf hash of that event."""
    claimed = made.facts.get("streams")
    ends: dict[str, tuple[int, str]] = {}
    heads: list[Any] = claimed if isinstance(claimed, list) and claimed else [None]
    for head in heads:
        try:
            ends[str(head["stream"])] = int(head["version"]), str(head["leaf"])
        except (KeyError, TypeError, ValueError):
            findings.add(TAMPERED, where, "không đọc được danh sách chuỗi đã lập gói")
    return ends


def _check_ends(
    ends: dict[str, tuple[int, str]], events: list[Shown], findings: BundleFindings
) -> None:
    """Report streams that do not end where they ended when the bundle was made."""
    shown: dict[str, tuple[int, str]] = {}
    for event in events:
        end = event.entry.ov, base64_of(event.entry.leaf)
        shown[event.stream] = max(end, shown.get(event.stream, end))
    for stream, (version, leaf) in ends.items():
        if shown.get(stream) != (version, leaf):
            says = f"khi lập gói kết thúc ở phiên bản {version}, gói lại khác"
            findings.add(TAMPERED, f"chuỗi {stream}", says)


def check_erased(events: list[Shown], manifest: Manifest, findings: BundleFindings) -> None:
    """Report missing erasable parts for which the ledger has no erasure order."""
    known = {event.position: event for event in events}
    for position, order in sorted((manifest.erased or {}).items()):
        where = f"sự kiện {position}"
        ordered = known.get(order)
        named = ordered.facts.get("positions") if ordered else None
        if ordered is None or ordered.topic != ORDERED:
            findings.add(TAMPERED, where, f"sự kiện {order} không phải quyết định xóa")
        elif not isinstance(named, list) or position not in named or position >= order:
            findings.add(TAMPERED, where, f"quyết định xóa (sự kiện {order}) không nêu sự kiện này")
        elif known.get(position) is None or known[position].private is not None:
            findings.add(TAMPERED, where, "danh mục nói đã xóa, gói lại không như vậy")
        elif _by_one(ordered):
            findings.add(TAMPERED, where, f"một người vừa ra lệnh vừa duyệt (sự kiện {order})")
        else:
            findings.add(ERASED, where, f"phần ghi lý do đã xóa theo sự kiện {order}")
    withheld = [str(position) for position in manifest.withheld if position in known]
    if withheld:
        says = f"không kèm phần ghi lý do của sự kiện {', '.join(withheld)}"
        findings.remark("gói", says)


def _by_one(ordered: Shown) -> bool:
    """Return whether one person both issued and approved an erasure order."""
    approver = ordered.facts.get("approver")
    by = ordered.envelope["by"].get("person")
    return not isinstance(approver, dict) or approver.get("person") in {None, by}
