"""AWARD_AGAINST_RULES: an award stands that the rules did not allow.

Nothing is judged here. The decision records its own verdict, and the findings say who is outside
the places of an award that has only so many.
"""

from collections.abc import Iterator
from functools import cache

from ledger.audit.signals.grants import standing_grants
from ledger.audit.signals.record import SeasonRecord
from ledger.audit.signals.view import SignalKind, SignalView, Stake
from ledger.questions.working_year.findings.awards import over_quota
from ledger.rulebook.placing import depends_on_cluster

AWARD_AGAINST_RULES = SignalKind(
    "AWARD_AGAINST_RULES",
    "Khen thưởng khác kết quả xét theo quy định",
    "Khi quyết định đã có văn bản hoặc số liệu mà sổ chưa ghi.",
)


def award_against_rules(record: SeasonRecord) -> Iterator[SignalView]:
    """Yield one strong signal for each such award."""

    @cache
    def outside_places(cluster: str) -> frozenset[int]:
        """Return the events on awards that their units' present places do not give."""
        found = over_quota(record.dossier(cluster)) if depends_on_cluster(record.rules) else ()
        return frozenset(one.positions[0] for one in found if one.code == "OUTSIDE_PLACES")

    for grant in standing_grants(record):
        decision = grant.decided.facts
        if decision.against_rules:
            why = f"xét theo quy định khi đó: {decision.verdict.words(decision.said)}"
        elif any(
            r.position in outside_places(grant.cluster) and r.facts.level == decision.level
            for r in grant.history
        ):
            why = "theo thứ hạng hiện có, đơn vị ở ngoài số suất"
        else:
            continue
        yield AWARD_AGAINST_RULES.seen(
            f"{grant.name} được tặng {grant.award} theo {decision.document.printed}; {why}.",
            cluster=grant.cluster,
            units=[grant.unit],
            about=[grant.unit, decision.level],
            positions=[grant.decided.position],
            strong=True,
            stake=Stake("AWARD", f"Đã tặng {grant.award}"),
            figures=grant.figures(),
        )
