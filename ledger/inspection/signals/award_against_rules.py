"""The signal AWARD_AGAINST_RULES: a valid award or nomination that the rules did not allow.

A signal is a pattern that an inspector should check. The rules are not evaluated again here. Each
decision comes with the verdict of its own day, and the quota findings say which
units rank outside an award's limited slots ("places"). A "level" is an award's code.
"""

from collections.abc import Iterator

from ledger.aggregates.award import Award, AwardDecided
from ledger.english.phrases import phrase
from ledger.inspection.signals.grants import (
    award_as_recorded,
    nomination_stake,
    nominations,
    standing_grants,
)
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import SignalKind, SignalView
from ledger.kernel.bilingual import join_messages
from ledger.kernel.events import AnyRecorded
from ledger.projections.day_order import is_before
from ledger.questions.awarding.ended_nominations import ended_nominations
from ledger.questions.awarding.first_verdicts import late_entries, with_first_verdict
from ledger.questions.quotations import quote_verdict
from ledger.questions.working_year.findings.awards import over_quota
from ledger.rulebook.placing import depends_on_cluster
from ledger.rulebook.regulation import Regulation

AWARD_AGAINST_RULES = SignalKind(
    "AWARD_AGAINST_RULES",
    phrase("Khen thưởng khác kết quả xét theo quy định"),
    phrase("Khi quyết định đã có văn bản hoặc số liệu mà sổ chưa ghi."),
    rests_on="FACT",
)


def award_against_rules_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield one strong signal for each such award, and each such nomination that is undecided."""
    yield from _nomination_signals(record)
    grants = [*standing_grants(record)]
    findings = (
        over_quota(record.dossier)
        if grants and (record.result.quotas or depends_on_cluster(record.rules))
        else ()
    )
    outside = {finding.positions[0] for finding in findings if finding.code == "OUTSIDE_PLACES"}
    for grant in grants:
        decision = grant.decision.facts
        if decision.against_rules:
            reason = _verdict_then(grant.decision)
        elif any(r.position in outside and r.facts.level == decision.level for r in grant.history):
            reason = phrase("theo thứ hạng hiện có, đơn vị ở ngoài số suất")
        else:
            continue
        yield AWARD_AGAINST_RULES.signal(
            phrase(
                "{unit} được tặng {award} theo {document}; {why}.",
                unit=grant.name,
                award=grant.award,
                document=decision.document.printed,
                why=reason,
            ),
            cluster=grant.cluster,
            units=[grant.unit],
            about=[grant.unit, decision.level],
            positions=[grant.decision.position, *late_entries(grant.decision)],
            strong=True,
            stake=grant.stake(record.rules),
            figures=grant.figures(),
        )


def _verdict_then(step: AnyRecorded) -> str:
    verdict = quote_verdict(step.facts.verdict, step.facts.display_names)
    return with_first_verdict(phrase("xét theo quy định khi đó: {verdict}", verdict=verdict), step)


def _nomination_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield signals for nominations against the rules' verdict, or made with the quota full."""
    standing = [*nominations(record)]
    units = record.result.units
    ended_unit_levels = ended_nominations(record.result)
    slot_holders = [
        event
        for event, unit in standing
        if (unit.code, event.facts.level) not in ended_unit_levels
        and units[unit.code].award.stages_in_quota(event.facts.level)  # empty if it uses no slot
    ]
    for event, unit in standing:
        level = event.facts.level
        rule = record.rules.award(level)
        slots = record.result.quotas.get(level, rule.places) if rule else None
        slots_taken = sum(
            other.facts.level == level and is_before(other, event) for other in slot_holders
        )
        reasons = []
        if event.facts.against_rules:
            reasons.append(_verdict_then(event))
        was_quota_full = slots is not None and slots_taken >= slots
        if was_quota_full and event in slot_holders:
            reasons.append(
                phrase(
                    "cụm, khối có {number} suất và đã suy tôn {before} đơn vị khác",
                    number=slots,
                    before=slots_taken,
                )
            )
        if reasons and not _is_decided_since(event, units[unit.code].award, record.rules):
            name = award_as_recorded(event.facts.display_names, level)
            yield AWARD_AGAINST_RULES.signal(
                phrase(
                    "{unit} được suy tôn {award}; {why}.",
                    unit=unit.name,
                    award=name,
                    why=join_messages("; ", reasons),
                ),
                cluster=record.code,
                units=[unit.code],
                about=[unit.code, level],
                positions=[event.position, *late_entries(event)],
                strong=True,
                stake=nomination_stake(record.rules, level, name),
            )


def _is_decided_since(nomination: AnyRecorded, award: Award, rules: Regulation) -> bool:
    """Return whether a later decision has dealt with a nomination.

    The ranked awards are alternatives, so a decision on any of them counts. A title is
    independent of them, and needs a decision on that very title.
    """
    level = nomination.facts.level
    titles = {*rules.titles}
    decided_levels = (
        event.facts.level
        for event in award.past
        if type(event.facts) is AwardDecided and is_before(nomination, event)
    )
    return any(other == level or not ({other, level} & titles) for other in decided_levels)
