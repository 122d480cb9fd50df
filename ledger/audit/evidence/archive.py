"""Verify an inspection report's archive (bộ chứng cứ): its bundles and its index.

The index is an unsigned text file that lists figures, each with an event and a bundle. A figure
is proven only if the named event of a valid bundle contains that number. Its label was chosen
by the inspector, so the stream and the field that hold the number are printed beside it.
"""

import re
from collections.abc import Callable, Iterator
from decimal import Decimal

from ledger.audit.evidence.events import BundleEvent
from ledger.audit.evidence.findings import ERASED, SOUND, TAMPERED, UNDECIDED, BundleFindings

INDEX = "muc-luc.txt"
PROVEN_FIGURE_LABEL = "số liệu"
"""The `where` label of the remarks that report a proven figure."""

_LINE = re.compile(
    r"- (?:Việc đã ghi|(?P<name>.*) \| "
    r"(?P<value>[-−]?(?:[1-9][0-9]{0,2}(?:\.[0-9]{3}){1,6}|[0-9]{1,20})(?:,[0-9]{1,9})?))"
    r" \| sự kiện số (?P<position>[0-9]{1,19}) \| (?P<file>[^|]*)"
)
_NUMBER = re.compile(r"-?[0-9]{1,20}(?:\.[0-9]{1,9})?")
_AS_STORED = str.maketrans({".": None, ",": ".", "−": "-"})
"""Converts a Vietnamese number such as `1.000,50` to the form in events, `1000.50`."""

CheckOne = Callable[[bytes, BundleFindings], list[BundleEvent]]
"""Adds the findings about one bundle, and returns its events."""


def check_archive(parts: dict[str, bytes], check: CheckOne, findings: BundleFindings) -> None:
    """Add the findings of every bundle, then the figures that the valid ones prove."""
    valid: dict[str, dict[int, BundleEvent]] = {}
    remarks: dict[tuple[str, str], None] = {}
    files = sorted(parts.keys() - {INDEX, "verify.py"})
    for file in files:
        bundle_findings = BundleFindings()
        events = check(parts[file], bundle_findings)
        findings.checked += bundle_findings.checked
        for finding in bundle_findings.found:
            if finding.code != SOUND or finding.where == "gói":
                findings.add(finding.code, f"{file}, {finding.where}", finding.says, *finding.notes)
            else:
                remarks[finding.where, finding.says] = None
        if bundle_findings.code in {SOUND, ERASED}:
            valid[file] = {event.position: event for event in events}
    if not files:
        findings.add(UNDECIDED, "bộ chứng cứ", "không có gói nào")
    for location, says in remarks:
        findings.remark(location, says)
    _check_index(parts, valid, findings)


def _check_index(
    parts: dict[str, bytes], valid: dict[str, dict[int, BundleEvent]], findings: BundleFindings
) -> None:
    """Check each line of the index against the `valid` bundles' events, and add findings."""
    proven: dict[str, None] = {}
    unproven = 0
    events = set()
    lines = parts[INDEX].decode("utf-8-sig", "replace").replace("\u00a0", " ").splitlines()
    for line in (line for line in lines if line.startswith("- ")):
        match = _LINE.fullmatch(line)
        if match is None or not match["file"].endswith(".zip"):
            unproven += 1
            continue
        file = match["file"]
        position = int(match["position"])
        if file not in valid:
            unproven += 1
            if file not in parts:
                findings.add(TAMPERED, INDEX, f"sự kiện {position}: bộ chứng cứ không có {file}")
        elif (event := valid[file].get(position)) is None:
            findings.add(TAMPERED, INDEX, f"{file} không có sự kiện {position}")
        elif match["value"] is None:
            events.add(position)
        else:
            figure = f"{match['name']} = {match['value']}"
            number = Decimal(match["value"].translate(_AS_STORED))
            if fields := ", ".join(dict.fromkeys(_fields_holding(event.facts, number, ""))):
                proven[f"{figure} (sự kiện {position}, {event.stream}: {fields})"] = None
            else:
                findings.add(TAMPERED, INDEX, f"{figure}: sự kiện {position} không có số này")
    for says in proven:
        findings.remark(PROVEN_FIGURE_LABEL, says)
    findings.remark(
        "mục lục",
        f"{len(proven)} số liệu và {len(events)} việc đã ghi được chứng minh; {unproven} dòng "
        "không gói nào chứng minh, như số liệu tính ra",
    )
    findings.remark("giới hạn", "tên của số liệu do người lập mục lục đặt, không được chứng thực")


def _fields_holding(facts: object, number: Decimal, field: str) -> Iterator[str]:
    """Yield the names of the fields that hold `number`, with their criterion if there is one."""
    if isinstance(facts, dict):
        for name, value in facts.items():
            suffix = f" {facts['criterion']}" if "criterion" in facts else ""
            yield from _fields_holding(value, number, name + suffix)
    elif isinstance(facts, list):
        for value in facts:
            yield from _fields_holding(value, number, field)
    elif isinstance(facts, str) and _NUMBER.fullmatch(facts) and Decimal(facts) == number:
        yield field
