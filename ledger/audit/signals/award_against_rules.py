"""AWARD_AGAINST_RULES: an award or a nomination stands that the rules did not allow.

Nothing is judged here. The decision records its own verdict, and the findings say who is outside
the places of an award that has only so many.
"""

from collections.abc import Iterator
from functools import cache

from ledger.aggregates.award import Award
from ledger.audit.signals.grants import nominations, standing_grants
from ledger.audit.signals.record import ClusterRecord, SeasonRecord
from ledger.audit.signals.view import SignalKind, SignalView, Stake
from ledger.questions.working_year.findings.awards import over_quota
from ledger.rulebook.placing import depends_on_cluster

AWARD_AGAINST_RULES = SignalKind(
    "AWARD_AGAINST_RULES",
    "Khen thưởng khác kết quả xét theo quy định",
    "Khi quyết định đã có văn bản hoặc số liệu mà sổ chưa ghi.",
)


def award_against_rules(record: SeasonRecord) -> Iterator[SignalView]:
    """Yield one strong signal for each such award, and each such nomination that is undecided."""

    @cache
    def outside_places(cluster: str) -> frozenset[int]:
        """Return the events on awards that their units' present places do not give."""
        found = over_quota(record.dossier(cluster)) if depends_on_cluster(record.rules) else ()
        return frozenset(one.positions[0] for one in found if one.code == "OUTSIDE_PLACES")

    for cluster in record.clusters.values():
        yield from _nominated(record, cluster)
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


def _nominated(record: SeasonRecord, cluster: ClusterRecord) -> Iterator[SignalView]:
    """Yield the nominations against their verdict, and those that came when the number was full."""
    streams = {
        Award.stream_id(record.season.code(1), u.code): u for u in cluster.units if not u.left
    }
    standing = [
        (r, streams[stream], award)
        for stream, history in record.read.histories([*streams]).items()
        for award in [Award.folded(stream, history)]
        for r in nominations(award, history)
    ]
    for r, unit, award in standing:
        level, rule = r.facts.level, record.rules.award(r.facts.level)
        number = cluster.stakes.number_of(rule) if rule else None
        before = sum(o.facts.level == level and o.order < r.order for o, _, _ in standing)
        why = []
        if r.facts.against_rules:
            why.append(f"xét theo quy định khi đó: {r.facts.verdict.words(r.facts.said)}")
        if number is not None and before >= number:
            why.append(f"cụm, khối có {number} suất và đã suy tôn {before} đơn vị khác")
        # A decision on any award of the ladder answers its nomination; a title stands by itself.
        titles = record.rules.titles
        if why and not any(of == level or not ({of, level} & {*titles}) for of in award.decisions):
            name = r.facts.said.award(level)
            yield AWARD_AGAINST_RULES.seen(
                f"{unit.name} được suy tôn {name}; {'; '.join(why)}.",
                cluster=cluster.code,
                units=[unit.code],
                about=[unit.code, level],
                positions=[r.position],
                strong=True,
                stake=Stake("AWARD", f"Được suy tôn {name}"),
            )
