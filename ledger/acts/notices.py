"""Tell an act's author which conflicts it brings or meets, what it enters twice or assumes."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from decimal import Decimal
from functools import cache

from ledger.acts.judging import Judging
from ledger.aggregates.award import Award, AwardDecided, AwardNominated, AwardProposed
from ledger.aggregates.criteria import CriteriaSet, CriteriaSetIssued
from ledger.aggregates.grade import GradeDecided
from ledger.aggregates.paper import same_numbered
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import (
    CriterionAdjusted,
    CriterionScored,
    ReprimandApplied,
    ReprimandReversed,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import is_early, lines_set
from ledger.aggregates.scorecard.statement import statement
from ledger.aggregates.season import Season, SeasonOpened
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.kernel.values import viet, viet_day
from ledger.ledger import Ledger
from ledger.projections.cluster_result import result_around
from ledger.projections.eligibility import known_now, own_streams, verdict_for
from ledger.projections.history import units_of
from ledger.projections.inversions import days_of, inversions
from ledger.projections.marks import MARKING
from ledger.projections.projection import kind_of
from ledger.projections.rosters import rosters
from ledger.questions.answer import documents_of
from ledger.questions.awarding.award_grounds import case_without, facts_after
from ledger.questions.awarding.ground_conflicts import (
    GroundConflict,
    conflicts_in,
    ground_conflicts,
    on_other_criteria,
    out_of_order,
    quoted,
)
from ledger.questions.disagreements.disputed import adjusted_after_keeping, keeping_decisions

_OF_ANY_SEASON = {"party-organisation", "paper", "conduct", "matter", "reprimand"}
_MOST = 5
"""How many notices an act gets on what it brings: one recall can touch every unit."""
_TOLD_ALL = {AwardNominated, AwardProposed, AwardDecided, GradeDecided, EnteredInError}
"""Their authors hear of all open conflicts of their units."""
_OF_CLUSTER = {CriterionScored, CriterionAdjusted, ReprimandApplied, ReprimandReversed}
_EFFECTS = {
    "EXCLUDES": "excludes the unit",
    "UNMET": "does not meet the condition",
    "DEFERS": "defers the award",
    "LOWERS": "lowers the award",
}
"""The effects by which a finding stands against an award, in English."""


def notices_on(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[str]:
    """Return the notices on the events of one act, which are stored or only rehearsed."""
    try:
        return _notices(ledger, events)
    except Damaged as damage:  # the act may be recorded already, so it must not seem refused
        return [f"chưa xét được ảnh hưởng của việc này, vì {damage}"]


def _notices(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[str]:
    are_stored = not isinstance(ledger.journal, Judging)

    @cache
    def read() -> Reckoning:
        if are_stored:
            return ledger.reckoning()
        return ledger.reckoning(Cut(events[0].position - 1)).supposing(events)

    new_positions = {event.position for event in events}
    bearing = [event for event in events if _may_conflict(event)]
    notices = list[str]()
    streams = {r.stream for r in bearing if not Scorecard.owns(r.stream)}
    for history in read().histories(sorted(streams)).values() if streams else ():
        notices += _in_stream(standing(history), events[0].position)
    cards = {r.stream for r in events if type(r.facts) is EnteredInError} - streams
    histories = read().histories(sorted(cards)).values() if cards else ()
    notices += (says for card in histories for says in _remainders(card, events[0].position))
    notices += _against_council(read, events)
    for r in (r for r in events if r.dated):
        notices += (one.says for one in _of_criteria(read, r) if r.position in one.positions)
    notices += (says for r in events for says in _lowered(read, r))
    told_all = {unit for r in events if type(r.facts) in _TOLD_ALL for unit in units_of(r)}
    for season, units in _units_by_season(read, bearing).items():
        found = dict[str, tuple[GroundConflict, ...]]()
        if are_stored:
            with ledger.glancing() as connection:
                now = known_now(connection, season, [*units])
            found = {u: ground_conflicts(read, season, u, known) for u, known in now.known.items()}
        if unread := units - found.keys():
            found |= conflicts_in(read(), season, unread)
        for unit, conflicts in sorted(found.items()):
            notices += (
                conflict.says
                for conflict in conflicts
                if unit in told_all or new_positions & {*conflict.positions}
            )
    notices = [*dict.fromkeys(notices)]
    if not told_all and (more := notices[_MOST:]):
        notices[_MOST:] = [
            both(
                f"Còn {len(more)} điều tương tự; xem ở «Cần xem» sau khi ghi",
                f"Further notices of this kind: {len(more)}.",
            )
        ]
    grants = (r for r in events if type(r.facts) is AwardDecided and r.facts.contradicts)
    notices += (_against_rules(read(), grant) for grant in grants)
    return [*notices, *on_assumed_values(events), *_noted(events)]


def _against_rules(reckoning: Reckoning, grant: AnyRecorded) -> str:
    """Return which rules a grant breaks. Its event stores the verdict, but not the reasons."""
    season, unit = (Award.part(grant.stream, part) for part in ("season", "unit"))
    level, verdict = grant.facts.level, grant.facts.verdict
    ratings = reckoning.streams(PartyRating.stream_prefix(season))
    histories = reckoning.histories([*own_streams(season, unit), *ratings])
    later = facts_after(histories, unit, grant.on) if grant.dated else []
    case = case_without(histories, Award(stream=grant.stream), grant.on, later)
    rules = reckoning.regulations.by_id(case.regulation)
    _, judged = verdict_for(case, level, verdict.requested, rules)
    vietnamese, english = [verdict.words(grant.facts.said)], []
    for finding in (finding for finding in judged.findings if finding.effect in _EFFECTS):
        clause = rules.cite(finding.clause)
        vietnamese.append(finding.says + (f" ({clause})" if clause else ""))
        ground = finding.ground.lower().replace("_", " ")
        english.append(
            f"the {ground} {_EFFECTS[finding.effect]}" + (f" (clause {clause})" if clause else "")
        )
    most = f"at most {verdict.award}" if verdict.award else "no award"
    return both(
        f"Việc tặng {grant.facts.said.award(level)} cho {unit} trái với kết quả xét theo quy định: "
        + "; ".join(vietnamese),
        f"Granting {level} to {unit} breaks the rules, which allow {most}"
        + (f": {'; '.join(dict.fromkeys(english))}." if english else "."),
    )


def _noted(events: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield the documents that the ledger has read from the notes of self-scores."""
    for r in events:
        if isinstance(sent := r.facts, SelfScoreSubmitted) and sent.noted_papers:
            leaves, points = sent.summing().leaves, {n.criterion: n.points for n in sent.lines}
            yield from (
                f"Theo ghi chú, sổ hiểu là {Scorecard.part(r.stream, 'unit')} đã tự trừ điểm ở "
                f"tiêu chí {paper.criterion} theo văn bản số {paper.number}"
                for paper in sent.noted_papers
                if points[paper.criterion] < leaves[paper.criterion].full
            )


def on_assumed_values(events: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield what events mark as assumed. Corrections and a season's load name their own marks."""
    own = (r for r in events if not r.corrects and "on" not in r.facts.stand_ins)
    unstated = dict.fromkeys(what for r in own for what in r.facts.unstated)
    if unstated:
        yield both(
            f"Văn bản không ghi {', '.join(unstated)}; sổ chỉ tạm lấy và ghi rõ như vậy",
            "The document omits some details; the values that were assumed are marked as such.",
        )


def _lowered(get_reckoning: Callable[[], Reckoning], event: AnyRecorded) -> Iterator[str]:
    """Yield to what a nominee will be lowered, and from which higher award it is or could be."""
    if type(e := event.facts) is not AwardNominated or e.verdict.headline != "DOWNGRADED":
        return
    season, unit = (Award.part(event.stream, part) for part in ("season", "unit"))
    rules = get_reckoning().regulations.by_id(event.regulation)
    lower = e.said.award(e.level)
    if e.verdict.requested != e.level:
        higher = rules.award_name(e.verdict.requested)
        yield f"{unit} bị hạ mức từ {higher}; {lower} là mức đã hạ, không hạ thêm"
        return
    left = (
        f"chỉ được xét {rules.award_name(to)}" if (to := e.verdict.award) else "không còn mức nào"
    )
    yield f"{unit} bị hạ mức: được suy tôn {lower} thì {left}"
    if result := result_around(get_reckoning(), season, unit, rules):
        first = result.open_placing.lowered.get(unit)
        if first and rules.rank[first] < rules.rank[e.level]:
            higher = rules.award_name(first)
            yield f"{unit} bị hạ mức. Nếu cụm, khối đã hạ từ {higher}, hãy ghi suy tôn {higher}"


def _against_council(
    get_reckoning: Callable[[], Reckoning], events: Sequence[AnyRecorded]
) -> Iterator[str]:
    """Yield the lines that some events change although the council has decided or kept them."""
    changes = defaultdict[str, list[AnyRecorded]](list)
    for r in events:
        is_resent = type(r.facts) is SelfScoreSubmitted and r.facts.submission > 1
        if is_resent or type(r.facts) in _OF_CLUSTER:
            changes[r.stream].append(r)
    for stream, history in get_reckoning().histories([*changes]).items() if changes else ():
        season, unit = Scorecard.part(stream, "season"), Scorecard.part(stream, "unit")
        for r in changes[stream] if any(is_early(r.facts) for r in history) else ():
            early = Scorecard.folded(
                stream, [e for e in standing(history) if e.order < r.order]
            ).early
            for _, code, _, after, _ in lines_set(r.facts):
                if early.get(code, after) != after:
                    yield (
                        both(
                            f"Hội đồng đã quyết định tiêu chí {code} của đơn vị {unit} là "
                            f"{viet(early[code])} điểm; sổ ghi lại mức "
                            f"{viet(after)} điểm, nhưng vẫn "
                            "tính theo điểm của Hội đồng",
                            f"The council set {code} of {unit} to {early[code]}. The {after} "
                            "points are recorded, but do not count.",
                        )
                    )
        for dispute in keeping_decisions(get_reckoning(), season):
            is_its = dispute.matter and dispute.matter.unit == unit
            line = adjusted_after_keeping(get_reckoning(), dispute) if is_its else None
            if line and any(r.position in line.positions for r in changes[stream]):
                yield (
                    both(
                        f"Hội đồng đã giữ nguyên tiêu chí {line.criterion} của "
                        f"đơn vị {unit} (ý kiến "
                        f"{dispute.code(2)}); hãy ghi lại {viet(line.kept)} "
                        "điểm, hoặc mở lại ý kiến",
                        f"The council kept {line.criterion} of {unit} at {line.kept}. Restore "
                        f"that, or reopen the disagreement {dispute.code(2)}.",
                    )
                )


def _remainders(card: Sequence[AnyRecorded], first: int) -> Iterator[str]:
    """Yield the remainders that the events from a position on leave on a card."""
    earlier = _remainder_rows([event for event in card if event.position < first])
    current = _remainder_rows(card)
    for criterion, before, after in (row for row in current if row not in earlier):
        yield (
            f"Tiêu chí {criterion} của đơn vị {Scorecard.part(card[0].stream, 'unit')} vẫn "
            f"{'tăng' if after > before else 'giảm'} {viet(abs(after - before))} điểm không thuộc "
            "việc nào còn hiệu lực, vì lần chấm khác giữ nguyên điểm đã ghi. Nếu điểm đó không "
            "đúng, hãy điều chỉnh lại tiêu chí"
        )


def _remainder_rows(card: Sequence[AnyRecorded]) -> list[tuple[str, Decimal, Decimal]]:
    return [
        (posting.criterion, posting.before, posting.after)
        for posting in statement(card)
        if posting.kind == "REMAINDER"
    ]


def _units_by_season(
    get_reckoning: Callable[[], Reckoning], bearing: Sequence[AnyRecorded]
) -> dict[str, set[str]]:
    """Return the units whose grounds some events bear on."""
    asked = defaultdict[str, set[str]](set)
    for r in bearing:
        kind, own, *codes = r.stream.split("/")
        if kind in MARKING or kind in _OF_ANY_SEASON or type(r.facts) is SeasonOpened:
            for season in get_reckoning().states(Season) if kind in _OF_ANY_SEASON else [own]:
                asked[season].update(units_of(r))
                if PartyRating.owns(r.stream):
                    asked[season].update(get_reckoning().state(PartyRating, own, *codes).dropped)
                if kind in {"paper", "season", "guidance"}:
                    asked[season].update(
                        u for of in rosters(get_reckoning(), season).values() for u, _ in of
                    )
    return asked


def _of_criteria(
    get_reckoning: Callable[[], Reckoning], event: AnyRecorded
) -> Iterator[GroundConflict]:
    if type(event.facts) is SelfScoreSubmitted and event.facts.criteria_version > 1:
        yield from on_other_criteria(get_reckoning(), [event])
    elif type(event.facts) is CriteriaSetIssued and event.facts.version > 1:
        cards = get_reckoning().below(
            Scorecard.stream_prefix(CriteriaSet.part(event.stream, "season"))
        )
        for card in cards.values():
            yield from on_other_criteria(get_reckoning(), standing(card))


def _may_conflict(event: AnyRecorded) -> bool:
    if type(event.facts) in {EnteredInError, SeasonOpened}:
        return True
    if Scorecard.owns(event.stream):
        return bool(event.facts.sets and (event.dated or event.source or documents_of(event.facts)))
    return bool(event.facts.sets) or kind_of(event.stream) in {*MARKING, *_OF_ANY_SEASON}


def _in_stream(valid: Sequence[AnyRecorded], first: int) -> Iterator[str]:
    """Yield new inversions, a replaced event whose day nobody gave, and a paper entered twice."""
    found = inversions(valid)
    for one in found:
        if one.older.position >= first and not one.ended_by:
            yield out_of_order(one).says
    earlier = [r for r in valid if r.position < first and r.facts.nature != "DERIVED"]
    last = {thing: (r, value) for r in earlier for thing, value in r.facts.settings().items()}
    restating = [one.ended_by for one in found]
    for new in (r for r in valid if r.position >= first and not (r.corrects or r in restating)):
        values = new.facts.settings()
        paper = vars(new.facts).get("document")
        for was in (last[t][0] for t, value in values.items() if t in last and last[t][1] != value):
            if not days_of(was) and min(days_of(new), default=was.on) < was.on:
                yield (
                    both(
                        f"Việc này thay cho {quoted(was)}, được ghi ngày "
                        f"{viet_day(was.on)} mà không "
                        "nêu ngày làm. Hãy xem việc nào có sau",
                        f"This replaces event {was.position}, which states no day. Check which "
                        "is later.",
                    )
                )
        for was in (r for r in earlier if paper and r.topic == new.topic and r.facts.document):
            if was.facts.settings() == values and same_numbered(
                new.facts.document, was.facts.document
            ):
                yield both(
                    f"Văn bản này đã được ghi: {quoted(was)}. Hãy xem có ghi trùng không",
                    f"This document is already recorded (event {was.position}). Check for a "
                    "duplicate.",
                )
