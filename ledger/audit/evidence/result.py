"""Check that the result which an evidence bundle claims follows from the bundle's events.

A bundle is a set of files (`parts`, by name) with which anyone can verify a score offline. Its
`subject` names a season, a unit and perhaps a dispute. The unit's score, its eligibility for awards
and the decision on the dispute are recomputed, and compared with `result.json`. Each difference is
added to `findings` as tampering.
"""

from typing import Any

from ledger.audit.evidence.awards import (
    REGULATION_ISSUED_TOPIC,
    case_of,
    check_issued_regulation,
    ranking_caveats,
    rules_in_force,
    verdicts,
)
from ledger.audit.evidence.card import card_of, mismatched_totals
from ledger.audit.evidence.decisions import departures_from_decision, last_decision
from ledger.audit.evidence.events import BundleEvent
from ledger.audit.evidence.findings import TAMPERED, BundleFindings
from ledger.audit.evidence.json_text import json_object
from ledger.audit.evidence.manifest import Manifest
from ledger.proofs.merkle.strict_parsing import MalformedText

RESULT = "result.json"


def check_result(
    parts: dict[str, bytes], events: list[BundleEvent], manifest: Manifest, findings: BundleFindings
) -> None:
    """Report where the result, or a total recorded earlier, does not follow from the events."""
    try:
        if RESULT not in parts:
            raise MalformedText(RESULT, "không có trong gói")
        claimed_result = json_object(parts[RESULT], RESULT)
        recomputed_result = recompute_result(parts, events, manifest.subject, findings)
    except (ArithmeticError, AttributeError, LookupError, TypeError, ValueError) as error:
        # Forged content can raise any of these. "Cannot be recomputed from the events".
        findings.add(TAMPERED, RESULT, f"không tính lại được từ các sự kiện: {error}")
        return
    for path, claimed_value, recomputed_value in _differences(
        claimed_result, recomputed_result, path=""
    ):
        findings.add(
            TAMPERED, RESULT, f"{path} ghi là {claimed_value}, tính lại là {recomputed_value}"
        )


def recompute_result(
    parts: dict[str, bytes],
    events: list[BundleEvent],
    subject: dict[str, str],
    findings: BundleFindings,
) -> dict[str, Any]:
    """Return the result that follows from the events, and report contradictions among them."""
    season, unit = subject.get("season", ""), subject.get("unit", "")
    history = [event for event in events if event.stream == f"scorecard/{season}/{unit}"]
    for position, says in mismatched_totals(history):
        findings.add(TAMPERED, f"sự kiện {position}", says)
    for position in departures_from_decision(events, history, unit):
        # "The points that the council set differ from its decision on the dispute."
        says = "điểm Hội đồng quyết định khác với quyết định về ý kiến khác nhau"
        findings.add(TAMPERED, f"sự kiện {position}", says)
    card = card_of(history)
    result: dict[str, Any] = {"about": subject, "score": card.as_result()}
    season_events = [event for event in events if event.stream == f"season/{season}"]
    if (regulation := rules_in_force(parts, season_events, findings)) is not None:
        regulation_id, rules = regulation
        is_office_issued = check_issued_regulation(regulation_id, parts, events, findings)
        award_verdicts = verdicts(case_of(events, subject, card), rules, issued=is_office_issued)
        for says in ranking_caveats(rules):  # a bundle about one unit cannot prove its rank
            findings.remark("giới hạn", says)  # "limits"
        result["eligibility"] = {"regulation": regulation_id, "verdicts": award_verdicts}
    elif any(event.topic == REGULATION_ISSUED_TOPIC for event in events):
        # "The text of the season's regulation is missing."
        findings.add(TAMPERED, "rules/", "thiếu văn bản của quy định mà năm thi đua áp dụng")
    if (dispute := subject.get("dispute")) is not None:
        ruling = last_decision(events, f"dispute/{season}/{dispute}")
        if ruling is not None:
            result["decision"] = ruling
    return result


def _differences(first: object, second: object, path: str) -> list[tuple[str, str, str]]:
    """Return the dotted paths at which two JSON values differ, with both values."""
    if not (isinstance(first, dict) and isinstance(second, dict)):
        return [] if first == second else [(path, _short_text(first), _short_text(second))]
    differences: list[tuple[str, str, str]] = []
    for key in sorted(first.keys() | second.keys()):
        key_path = f"{path}.{key}" if path else str(key)
        differences += _differences(first.get(key), second.get(key), key_path)
    return differences


def _short_text(value: object) -> str:
    return "không có" if value is None else str(value)[:80]
