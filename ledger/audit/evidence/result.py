"""Compare the bundle's result with the one that follows from its events."""

from typing import Any

from ledger.audit.evidence.awards import (
    ISSUED,
    case_of,
    is_issued,
    not_proven,
    rules_in_force,
    verdicts,
)
from ledger.audit.evidence.card import card_of, figures_recorded
from ledger.audit.evidence.decisions import decision, undecided
from ledger.audit.evidence.events import Shown
from ledger.audit.evidence.findings import TAMPERED, BundleFindings
from ledger.audit.evidence.json_text import json_object
from ledger.audit.evidence.manifest import Manifest
from ledger.proofs.merkle.reading import MalformedText

RESULT = "result.json"


def check_result(
    parts: dict[str, bytes], events: list[Shown], manifest: Manifest, findings: BundleFindings
) -> None:
    """Report where the result, or a total recorded earlier, does not follow from the events."""
    try:
        if RESULT not in parts:
            raise MalformedText(RESULT, "không có trong gói")
        written = json_object(parts[RESULT], RESULT)
        again = recomputed(parts, events, manifest.about, findings)
    except (ArithmeticError, AttributeError, LookupError, TypeError, ValueError) as wrong:
        findings.add(TAMPERED, RESULT, f"không tính lại được từ các sự kiện: {wrong}")
        return
    for place, one, other in _differences(written, again, ""):
        findings.add(TAMPERED, RESULT, f"{place} ghi là {one}, tính lại là {other}")


def recomputed(
    parts: dict[str, bytes], events: list[Shown], about: dict[str, str], findings: BundleFindings
) -> dict[str, Any]:
    """Return the result that follows from the events."""
    season, unit = about.get("season", ""), about.get("unit", "")
    history = [event for event in events if event.stream == f"scorecard/{season}/{unit}"]
    for position, says in figures_recorded(history):
        findings.add(TAMPERED, f"sự kiện {position}", says)
    for position in undecided(events, history, unit):
        says = "điểm Hội đồng quyết định khác với quyết định về ý kiến khác nhau"
        findings.add(TAMPERED, f"sự kiện {position}", says)
    card = card_of(history)
    result: dict[str, Any] = {"about": about, "score": card.as_result()}
    adopted = [event for event in events if event.stream == f"season/{season}"]
    rules = rules_in_force(parts, adopted, findings)
    if rules is None and any(event.topic == ISSUED for event in events):
        findings.add(TAMPERED, "rules/", "thiếu văn bản của quy định mà năm thi đua áp dụng")
    if rules is not None:
        regulation, text = rules
        issued = is_issued(regulation, parts, events, findings)
        awards = verdicts(case_of(events, about, card), text, issued=issued)
        for says in not_proven(text):
            findings.remark("giới hạn", says)
        result["eligibility"] = {"regulation": regulation, "verdicts": awards}
    if (dispute := about.get("dispute")) is not None:
        said = decision(events, f"dispute/{season}/{dispute}")
        result |= {} if said is None else {"decision": said}
    return result


def _differences(one: object, other: object, place: str) -> list[tuple[str, str, str]]:
    """Return the places where two JSON values differ, with both values."""
    if isinstance(one, dict) and isinstance(other, dict):
        return [
            difference
            for key in sorted(one.keys() | other.keys())
            for difference in _differences(
                one.get(key), other.get(key), f"{place}.{key}" if place else str(key)
            )
        ]
    return [] if one == other else [(place, _said(one), _said(other))]


def _said(value: object) -> str:
    return "không có" if value is None else str(value)[:80]
