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
from ledger.audit.evidence.decisions import decision, departures_from_decision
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
        claimed_result = json_object(parts[RESULT], RESULT)
        own_result = recompute_result(parts, events, manifest.about, findings)
    except (ArithmeticError, AttributeError, LookupError, TypeError, ValueError) as wrong:
        findings.add(TAMPERED, RESULT, f"không tính lại được từ các sự kiện: {wrong}")
        return
    for place, claim, other in _differences(claimed_result, own_result, ""):
        findings.add(TAMPERED, RESULT, f"{place} ghi là {claim}, tính lại là {other}")


def recompute_result(
    parts: dict[str, bytes], events: list[Shown], subject: dict[str, str], findings: BundleFindings
) -> dict[str, Any]:
    """Return the result that follows from the events."""
    season, unit = subject.get("season", ""), subject.get("unit", "")
    history = [event for event in events if event.stream == f"scorecard/{season}/{unit}"]
    for position, says in figures_recorded(history):
        findings.add(TAMPERED, f"sự kiện {position}", says)
    for position in departures_from_decision(events, history, unit):
        says = "điểm Hội đồng quyết định khác với quyết định về ý kiến khác nhau"
        findings.add(TAMPERED, f"sự kiện {position}", says)
    card = card_of(history)
    result: dict[str, Any] = {"about": subject, "score": card.as_result()}
    season_events = [event for event in events if event.stream == f"season/{season}"]
    rules = rules_in_force(parts, season_events, findings)
    if rules is None and any(event.topic == ISSUED for event in events):
        findings.add(TAMPERED, "rules/", "thiếu văn bản của quy định mà năm thi đua áp dụng")
    if rules is not None:
        regulation, text = rules
        is_local = is_issued(regulation, parts, events, findings)
        awards = verdicts(case_of(events, subject, card), text, issued=is_local)
        for says in not_proven(text):
            findings.remark("giới hạn", says)
        result["eligibility"] = {"regulation": regulation, "verdicts": awards}
    if (dispute := subject.get("dispute")) is not None:
        ruling = decision(events, f"dispute/{season}/{dispute}")
        result |= {} if ruling is None else {"decision": ruling}
    return result


def _differences(first: object, second: object, place: str) -> list[tuple[str, str, str]]:
    """Return the places where two JSON values differ, with both values."""
    if isinstance(first, dict) and isinstance(second, dict):
        return [
            difference
            for key in sorted(first.keys() | second.keys())
            for difference in _differences(
                first.get(key), second.get(key), f"{place}.{key}" if place else str(key)
            )
        ]
    return [] if first == second else [(place, _short_text(first), _short_text(second))]


def _short_text(value: object) -> str:
    return "không có" if value is None else str(value)[:80]
