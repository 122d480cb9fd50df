"""AWARD_AGAINST_RULES: an award or a nomination stands that the rules did not allow.

Nothing is judged here. The decision records its own verdict, and the findings say who is outside
the places of an award that has only so many.
"""

from collections.abc import Iterator

from ledger.aggregates.award import AwardDecided
from ledger.audit.signals.grants import nominations, standing_grants
from ledger.audit.signals.record import ClusterRecord
from ledger.audit.signals.stake import rank_of
from ledger.audit.signals.view import SignalKind, SignalView, Stake
from ledger.questions.awarding.nominations import dropped_in
from ledger.questions.working_year.findings.awards import is_lowered_twice, over_quota
from ledger.rulebook.placing import depends_on_cluster

AWARD_AGAINST_RULES = SignalKind(
    "AWARD_AGAINST_RULES",
    "Khen thưởng khác kết quả xét theo quy định",
    "Khi quyết định đã có văn bản hoặc số liệu mà sổ chưa ghi.",
    rests_on="FACT",
)


def award_against_rules(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield one strong signal for each such award, and each such nomination that is undecided."""
    yield from _nominated(record)
    grants = [*standing_grants(record)]
    findings = (
        over_quota(record.dossier)
        if grants and (record.result.quotas or depends_on_cluster(record.rules))
        else ()
    )
    outside = {one.positions[0] for one in findings if one.code == "OUTSIDE_PLACES"}
    for grant in grants:
        decision = grant.decided.facts
        if decision.against_rules and not is_lowered_twice(record.dossier, grant.decided):
            why = f"xét theo quy định khi đó: {decision.verdict.words(decision.said)}"
        elif any(r.position in outside and r.facts.level == decision.level for r in grant.history):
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
            stake=Stake(
                "AWARD",
                f"Đã tặng {grant.award}",
                rank=rank_of(record.rules, grant.decided.facts.level),
            ),
            figures=grant.figures(),
        )


def _nominated(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield the nominations against their verdict, and those that came when the number was full."""
    standing = [*nominations(record)]
    units, dropped = record.result.units, dropped_in(record.result)
    live = ((r, unit) for r, unit in standing if (unit.code, r.facts.level) not in dropped)
    taking = [r for r, unit in live if units[unit.code].award.stages_in_quota(r.facts.level)]
    for r, unit in standing:
        level, rule = r.facts.level, record.rules.award(r.facts.level)
        number = record.result.quotas.get(level, rule.places) if rule else None
        before = sum(o.facts.level == level and o.order < r.order for o in taking)
        why = []
        if r.facts.against_rules:
            why.append(f"xét theo quy định khi đó: {r.facts.verdict.words(r.facts.said)}")
        if number is not None and before >= number and r in taking:
            why.append(f"cụm, khối có {number} suất và đã suy tôn {before} đơn vị khác")
        # A later decision on any award of the ladder answers it; a title stands by itself.
        titles, award = record.rules.titles, record.result.units[unit.code].award
        later = (
            d.facts.level for d in award.past if type(d.facts) is AwardDecided and d.order > r.order
        )
        if why and not any(of == level or not ({of, level} & {*titles}) for of in later):
            name = r.facts.said.award(level)
            yield AWARD_AGAINST_RULES.seen(
                f"{unit.name} được suy tôn {name}; {'; '.join(why)}.",
                cluster=record.code,
                units=[unit.code],
                about=[unit.code, level],
                positions=[r.position],
                strong=True,
                stake=Stake("AWARD", f"Được suy tôn {name}", rank=rank_of(record.rules, level)),
            )
