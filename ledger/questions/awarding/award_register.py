"""Query: the award candidates of a season, their progress, and what breaks the rules.

The quotas come first (B.III.2). For each cluster and level they show the quota of the annual
guidance, how many units are nominated, proposed and granted, by how many the quota is exceeded, and
whether units are tied for its last place. Each award follows, by unit and level, with its steps and
contradictions, and the verdict of the rules then and now.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from fractions import Fraction
from itertools import groupby
from typing import Any, Literal, NamedTuple

from ledger.aggregates.award import (
    Award,
    AwardCancelled,
    AwardDecided,
    AwardNominated,
    AwardProposed,
    AwardReviewFlagged,
    Level,
    Verdict,
    contradicts,
)
from ledger.aggregates.award.events import only_lowered
from ledger.aggregates.award.wording import Wording, recorded_names
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.paper import Noted
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut, Journal
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.values import VIETNAM, DocumentRef, Points, Value, viet_day
from ledger.ledger import Ledger
from ledger.questions.answer import (
    Answer,
    Moment,
    cut_view,
    documents_of,
    season_at,
)
from ledger.questions.awarding.entrants import Histories, Votes, facts_at, tie_points, votes_in
from ledger.questions.awarding.place_views import outside_places
from ledger.questions.awarding.placing import Placings
from ledger.questions.inspecting.corrected import mistaken
from ledger.questions.inspecting.papers import PaperFate, fates, noted
from ledger.questions.organising.rosters import places as members_of
from ledger.questions.scoring.card_score import NO_SCORE, Score, scores_of
from ledger.rulebook.awarding import (
    CONDITION,
    AwardCase,
    contradictions,
    steps_asked,
    void_grounds,
)
from ledger.rulebook.case import Facts
from ledger.rulebook.eligibility import assess_level
from ledger.rulebook.placing import Placing, comparable, depends_on_cluster
from ledger.rulebook.quota import TIES, Candidate, over, places
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import asks_for_award_files

AwardStatus = Literal[
    "PREPARED", "NOMINATED", "PROPOSED", "GRANTED", "REFUSED", "DEFERRED", "CANCELLED"
]
AWARD_STATUSES: dict[str, str] = {
    "PREPARED": "đang chuẩn bị",
    "NOMINATED": "được suy tôn",
    "PROPOSED": "được đề nghị",
    "GRANTED": "đã tặng",
    "REFUSED": "không tặng",
    "DEFERRED": "chưa xét",
    "CANCELLED": "đã hủy",
}
name_codes(AwardStatus, AWARD_STATUSES)

MENDED, LAPSED = "AGAINST_RULES_THEN", "AGAINST_RULES_NOW"
"""Faults of awards whose conditions were unmet only at an earlier step, or only today."""
_STEPS: dict[type, str] = {
    AwardNominated: "suy tôn",
    AwardProposed: "đề nghị",
    AwardDecided: "quyết định",
}


@dataclass(frozen=True, kw_only=True)
class ContradictionView:
    """A step that contradicts a clause, with the events that show it."""

    code: str
    clause: str | None
    says: str
    positions: tuple[int, ...] = ()


@dataclass(frozen=True, kw_only=True)
class AwardReason:
    """An event by which the basis of an award changed, in words."""

    position: int
    on: date
    says: str


@dataclass(frozen=True, kw_only=True)
class AwardVerdict:
    """The verdict of the rules on an award; one that a step recorded has its name, day, position.

    `allowed` is the highest award that it allows. `void_at` are its grounds that are now void.
    """

    says: str
    headline: str
    allowed: str | None
    against_rules: bool
    step: str | None = None
    on: date | None = None
    position: int | None = None
    void_at: tuple[int, ...] = ()


@dataclass(frozen=True, kw_only=True)
class AwardProgress:
    """One award of one unit: how far it is, its steps, and what contradicts the rules.

    `decision` is the document of the last decision on it, also of one that refuses, defers or
    cancels it, and `decided_on` the day of that decision.
    `points` are those of the cut, in force since `points_on`; `points_then` those that the last
    nomination, proposal or decision went by, on its day `points_then_on`. `moved_by` is the event
    or correction that gave the present points, if they differ; `flagged` are those that ask for
    another look at a granted award. `papers` says what became of documents that acts on this award
    rest on. `granted_by`, `steps` and `beside` are what the regulation in force says of the award;
    nobody grants one that it no longer has. `allowed` is what the last act's verdict allowed.
    """

    unit: str
    cluster: str | None = None
    level: str
    status: str
    authority: str | None = None
    points: Points | None = None
    proposed_by: tuple[str, ...] = ()
    ballot_met: bool | None = None
    cluster_ballot_met: bool | None = None
    standards_met: bool | None = None
    published_from: date | None = None
    published_to: date | None = None
    file: str | None = None
    file_on: date | None = None
    file_late: bool = False
    within_quota: bool | None = None
    review_flagged: bool = False
    papers: tuple[PaperFate, ...] = ()
    contradictions: tuple[ContradictionView, ...] = ()
    positions: tuple[int, ...] = ()
    points_on: date | None = None
    points_at: int | None = None
    """The position of the event that gave the present points."""
    status_at: int | None = None
    """The position of the last nomination, proposal or decision."""
    points_then: Points | None = None
    points_then_on: date | None = None
    moved_by: AwardReason | None = None
    flagged: tuple[AwardReason, ...] = ()
    decision: DocumentRef | None = None
    decided_on: date | None = None
    level_name: str = ""
    granted_by: str | None = None
    steps: tuple[str, ...] = ()
    beside: bool = False
    allowed: str | None = None
    nominated: bool = False
    """Whether its cluster nominated the unit for it, or for one that was lowered to it."""
    verdict_then: AwardVerdict | None = None
    """That of the last valid step against the rules; without one, that of the last step."""
    verdict_now: AwardVerdict | None = None
    """At the cut; None before the first step, and if the regulation no longer has the award."""
    lapsed: ContradictionView | None = None
    """Set if every step kept the conditions, the award is still on, and today they are unmet."""

    @property
    def allowed_now(self) -> str | None:
        """The highest award that today's verdict on this one allows."""
        return self.verdict_now.allowed if self.verdict_now else None

    @property
    def verdict_moved(self) -> bool:
        """Whether the rules say something else today than at the step, apart from the points."""
        then, now = self.verdict_then, self.verdict_now
        return bool(then and now and (then.headline, then.allowed) != (now.headline, now.allowed))

    @property
    def faults(self) -> tuple[ContradictionView, ...]:
        """All that pages hold against the award: `lapsed`, then its contradictions, dated."""
        dated = map(self.dated, self.contradictions)
        return (self.lapsed, *dated) if self.lapsed else (*dated,)

    def dated(self, unmet: ContradictionView) -> ContradictionView:
        """Return a contradiction; one about unmet conditions says when, and how they stand now."""
        then, now = self.verdict_then, self.verdict_now
        if not (unmet.code == "AGAINST_RULES" and then and then.on and now):
            return unmet
        today = "còn thiếu thông tin" if now.headline == "PENDING" else "đã đủ"
        says = (
            f"Khi {then.step} ngày {viet_day(then.on)} chưa đủ điều kiện, "
            f"nay {'cũng chưa đủ' if now.against_rules else today}{void_grounds(then.void_at)}"
        )
        is_mended = not now.against_rules and now.headline != "PENDING"
        return replace(unmet, code=MENDED if is_mended else unmet.code, says=says)


@dataclass(frozen=True, kw_only=True)
class QuotaView:
    """One level in one cluster; `quota` is None where guidance and regulation name none.

    `nominated`, `proposed`, `granted` count units that came at least so far.
    """

    cluster: str
    name: str = ""
    level: str
    quota: int | None = None
    nominated: int = 0
    proposed: int = 0
    granted: int = 0
    over: int = 0
    tie: str = "NONE"
    tie_says: str = ""
    tied: tuple[str, ...] = ()
    told_apart_by: str | None = None
    level_name: str = ""


class FileItemView(Value):
    """A document a file must hold."""

    code: str
    name: str


class GuidanceView(Value):
    """The annual guidance in force."""

    position: int
    document: DocumentRef
    dossier_deadline: date | None = None
    dossier_items: tuple[FileItemView, ...] = ()


class AwardRegister(Answer):
    """The register of a season; `guidance` is None while the office has issued none.

    `regulation` is the one in force on the day, `regulation_status` whether a document has it.
    """

    season: str
    regulation: str
    regulation_status: str
    guidance: GuidanceView | None = None
    structure: tuple[QuotaView, ...] = ()
    awards: tuple[AwardProgress, ...] = ()


class _Decided(NamedTuple):
    """The last decision on an award: its document, its day and its position."""

    document: DocumentRef
    on: date
    position: int


@dataclass(frozen=True, kw_only=True)
class _Known:
    """What the register is computed from."""

    season: Season
    guidance: Guidance
    awards: Mapping[str, Award]
    clusters: Mapping[str, Cluster]
    of_unit: Mapping[str, str]
    scores: Mapping[str, Score]
    rules: Regulation
    cited: Mapping[tuple[str, str], tuple[DocumentRef, ...]]
    noted: tuple[Noted, ...]
    judged: Mapping[str, Sequence[AnyRecorded]]
    """By unit, the valid nominations, proposals and decisions."""
    facts: Mapping[str, Facts]
    scored: Mapping[str, AwardReason]
    flagged: Mapping[tuple[str, str], tuple[AwardReason, ...]]
    void: Mapping[int, tuple[int, ...]]
    decided: Mapping[tuple[str, str], _Decided]
    former: Mapping[str, str]
    """The names under which awards were recorded."""
    placings: Mapping[str, Placing]
    """By cluster, where awards may depend on the other units."""
    cards: Histories
    votes: Votes

    def name(self, level: Level) -> str:
        """Return the short name of an award, which the regulation in force may no longer have."""
        if level in self.rules.rank:
            return self.rules.award_label(level)
        return self.former.get(level, level)


def award_register(
    ledger: Ledger, season: str, *, as_of: Moment = None, valid_on: date | None = None
) -> AwardRegister:
    """Return the award register. Unknown: there was no such season by then."""
    cut, at = ledger.cut(as_of, valid_on)
    day = valid_on or ledger.today()
    known = _known(ledger, season, cut, day)
    structure = _structure(known)
    return AwardRegister(
        as_of=cut_view(at),
        valid_on=valid_on,
        season=season,
        regulation=known.rules.id,
        regulation_status=ledger.regulations.status(known.rules, known.season, day, cut),
        guidance=_guidance(known.guidance),
        structure=tuple(structure[key][0] for key in structure),
        awards=tuple(
            _award(known, unit, level, structure)
            for unit, award in known.awards.items()
            for level in known.rules.in_order(award.levels)
        ),
    )


def asks_for_files(register: AwardRegister, rules: Regulation) -> bool:
    """Tell whether the regulation or the annual guidance asks for award files."""
    guidance = register.guidance
    guided = guidance and (guidance.dossier_items or guidance.dossier_deadline)
    return bool(guided) or asks_for_award_files(rules)


def _known(ledger: Ledger, season: str, cut: Cut, day: date) -> _Known:
    journal = ledger.journal
    state = season_at(ledger, season, cut)
    clusters = {
        code: cluster
        for code, cluster in ledger.states(Cluster, until=cut).items()
        if cluster.council == state.council
    }
    of_unit: dict[str, str] = {}
    for code, cluster in sorted(clusters.items()):
        for unit, left_on in members_of(cluster, state):
            if left_on is None or unit not in of_unit:
                of_unit[unit] = code
    histories = journal.below(Award.stream_prefix(season), until=cut)
    awards = {s.split("/")[2]: Award.folded(s, history) for s, history in histories.items()}
    cards = journal.histories([Scorecard.stream_id(season, unit) for unit in awards], cut)
    scores = scores_of(cards.items())
    guided = Guidance.stream_id(season)
    guidance = Guidance.folded(guided, journal.history(guided, cut))
    rules = ledger.regulations.of(state, day)
    placings = Placings(ledger, season, cut)
    placed = sorted({*of_unit.values()}) if rules.awards and depends_on_cluster(rules) else ()
    votes: dict[str, Mapping[str, Fraction]] = {}
    for code in clusters if "BALLOT" in rules.ties else ():
        votes |= votes_in(
            {s: h for s, h in histories.items() if of_unit.get(s.split("/")[2]) == code}
        )
    return _Known(
        placings={code: placings.of_cluster(code, rules) for code in placed},
        votes=votes,
        cards=cards,
        season=state,
        guidance=guidance,
        former=recorded_names(r for one in (guidance, *awards.values()) for r in one.past),
        awards=dict(sorted(awards.items())),
        clusters=clusters,
        of_unit=of_unit,
        scores=scores,
        rules=rules,
        cited=_cited(histories),
        noted=noted(ledger, cut),
        judged={
            stream.split("/")[2]: [r for r in standing(history) if type(r.facts) in _STEPS]
            for stream, history in histories.items()
        },
        facts=facts_at(ledger, season, [*awards], cut),
        void=_void(journal, histories, cut),
        scored={
            stream.split("/")[2]: _reason(r)
            for stream, history in cards.items()
            for r in history
            if r.position == scores.get(stream.split("/")[2], NO_SCORE).position
        },
        flagged=_flagged(awards),
        decided={
            (stream.split("/")[2], r.facts.level): _Decided(r.facts.document, r.on, r.position)
            for stream, history in histories.items()
            for r in standing(history)
            if isinstance(r.facts, AwardDecided | AwardCancelled)
        },
    )


def _reason(recorded: AnyRecorded) -> AwardReason:
    return AwardReason(position=recorded.position, on=recorded.on, says=recorded.facts.words())


def _flagged(awards: Mapping[str, Award]) -> Mapping[tuple[str, str], tuple[AwardReason, ...]]:
    """Return the events that ask for another look at an award, by unit and level."""
    found: dict[tuple[str, str], tuple[AwardReason, ...]] = {}
    for unit, award in awards.items():
        closed = award.closed_flags
        for recorded in award.past:
            if isinstance(recorded.facts, AwardReviewFlagged) and recorded.position not in closed:
                key = (unit, recorded.facts.level)
                reason = replace(_reason(recorded), says=recorded.facts.why())
                found[key] = (*found.get(key, ()), reason)
    return found


def _void(
    journal: Journal, histories: Mapping[str, Sequence[AnyRecorded]], cut: Cut
) -> Mapping[int, tuple[int, ...]]:
    """Return, by its position, which grounds of an act against the rules are void by now."""
    rested = {
        r.position: r.facts.verdict.positions
        for history in histories.values()
        for r in standing(history)
        if isinstance(r.facts, AwardNominated | AwardProposed | AwardDecided)
        and r.facts.against_rules
    }
    named = sorted({position for positions in rested.values() for position in positions})
    streams = sorted({r.stream for r in journal.chosen(named)}) if named else []
    gone = frozenset[int]().union(*map(mistaken, journal.histories(streams, cut).values()))
    return {act: tuple(p for p in positions if p in gone) for act, positions in rested.items()}


def _cited(
    histories: Mapping[str, Sequence[AnyRecorded]],
) -> Mapping[tuple[str, str], tuple[DocumentRef, ...]]:
    """Return the documents that the effective events of each unit's award and level cite."""
    found: dict[tuple[str, str], tuple[DocumentRef, ...]] = {}
    for stream, history in histories.items():
        for recorded in standing(history):
            key = (stream.split("/")[2], recorded.facts.level)
            found[key] = (*found.get(key, ()), *documents_of(recorded.facts))
    return found


Structure = Mapping[tuple[str, Level], tuple[QuotaView, frozenset[str]]]
"""For each cluster and level the view of its quota, and the units that are certainly within it."""


def _structure(known: _Known) -> Structure:
    """Return the view of each quota, and of each level without a quota that has candidates."""
    named = {*known.guidance.quotas}
    for code, placing in known.placings.items():
        named |= {(code, level) for level, p in placing.awards.items() if p.number is not None}
    for unit, award in known.awards.items():
        if cluster := known.of_unit.get(unit):
            named |= {(cluster, level) for level in award.levels if _stages(award, level)}
    ladder = known.rules.in_order(level for _, level in named)
    return {
        key: _quota(known, *key) for key in sorted(named, key=lambda k: (k[0], ladder.index(k[1])))
    }


def _quota(known: _Known, cluster: str, level: Level) -> tuple[QuotaView, frozenset[str]]:
    stages = {
        unit: found
        for unit, award in known.awards.items()
        if known.of_unit.get(unit) == cluster and (found := _stages(award, level))
    }
    count = {
        stage: sum(stage in found for found in stages.values())
        for stage in ("NOMINATED", "PROPOSED", "GRANTED")
    }
    quota = known.guidance.quotas.get((cluster, level))
    award, placing = known.rules.award(level), known.placings.get(cluster)
    by_rules = placing.awards[level] if award and placing else None
    quota = by_rules.number if by_rules else quota
    within = places(
        _candidates(known, list(stages), level),
        len(stages) if quota is None else quota,
        known.guidance.ties.get((cluster, level), ()),
        known.rules,
    )
    if award and by_rules and award.by_place and within.state == "NONE":
        within = within._replace(tied=by_rules.tied, state=by_rules.state, source=by_rules.source)
    of = known.clusters.get(cluster)
    row = QuotaView(
        cluster=cluster,
        name=of.names.last if of else "",
        level=level,
        level_name=known.name(level),
        quota=quota,
        nominated=count["NOMINATED"],
        proposed=count["PROPOSED"],
        granted=count["GRANTED"],
        over=over(max(count.values()), quota),
        tie=within.state,
        tie_says=TIES[within.state],
        tied=within.tied,
        told_apart_by=within.source,
    )
    return row, frozenset(within.inside)


def _stages(award: Award, level: Level) -> frozenset[str]:
    """Return the stages that a unit reached: nominated, proposed, granted and not cancelled."""
    found = {
        "NOMINATED": award.is_nominated(level),
        "PROPOSED": any(proposed == level for _, proposed in award.proposals),
        "GRANTED": award.granted(level),
    }
    return frozenset(stage for stage, so in found.items() if so)


def _candidates(known: _Known, units: Sequence[str], level: Level) -> list[Candidate]:
    scores = {unit: known.scores.get(unit, NO_SCORE) for unit in units}
    figures, _ = comparable({u: (s.ranks_by(known.rules), s.scale) for u, s in scores.items()})
    found = []
    for unit in units:
        file = known.awards[unit].procedure.of(level).file
        women, people = (file.women, file.people) if file else (None, None)
        votes = known.votes.get(unit, {}).get(level)
        card = Scorecard.stream_id(known.season.code(1), unit)
        criteria = tie_points(known.cards, card, scores[unit].whole_layer, known.rules)
        found.append(Candidate(unit, figures.get(unit), women, people, votes, criteria))
    return found


def _award(known: _Known, unit: str, level: Level, structure: Structure) -> AwardProgress:
    award = known.awards[unit]
    steps, decision = award.procedure.of(level), award.decisions.get(level)
    cluster = known.of_unit.get(unit)
    of_quota = structure.get((cluster, level)) if cluster else None
    first, last = steps.published[:2] if steps.published else (None, None)
    case = case_of_award(award, level, known.guidance, over=of_quota[0].over if of_quota else 0)
    case = case._replace(void=tuple(p for act in case.against_rules for p in known.void[act]))
    if placing := known.placings.get(cluster or ""):
        case = case._replace(outside=outside_places(placing, known.rules, unit, level))
    acts = [r for r in known.judged[unit] if r.facts.level == level]
    judged, scored = acts[-1] if acts else None, known.scored.get(unit)
    verdict = judged.facts.verdict if judged else None
    then = next((r for r in reversed(acts) if r.position in case.against_rules), judged)
    now = _verdict_now(known, unit, level) if judged and level in known.rules.rank else None
    decided = known.decided.get((unit, level))
    points = known.scores.get(unit, NO_SCORE).figure
    flagged = award.is_flagged(level)
    has_quota = of_quota is not None and of_quota[0].quota is not None
    is_unmet = now and now.against_rules and not (case.against_rules or flagged)
    return AwardProgress(
        unit=unit,
        cluster=cluster,
        level=level,
        status=award.status(level),
        authority=decision.authority if decision else None,
        points=points,
        proposed_by=tuple(body for body, proposed in award.proposals if proposed == level),
        ballot_met=case.ballot_met,
        cluster_ballot_met=case.cluster_ballot_met,
        standards_met=case.standards_met,
        published_from=first,
        published_to=last,
        file=case.file,
        file_on=steps.file.on if steps.file else None,
        file_late=case.file_late,
        within_quota=unit in of_quota[1] if of_quota and has_quota else None,
        review_flagged=flagged,
        papers=fates(known.cited.get((unit, level), ()), known.noted),
        contradictions=tuple(
            ContradictionView(**c._asdict()) for c in contradictions(case, known.rules)
        ),
        positions=_positions(decision.position if decision else 0, steps),
        points_on=scored.on if scored else None,
        points_at=scored.position if scored else None,
        status_at=max((act.position for act in (judged, decided) if act), default=None),
        points_then=verdict.points if verdict else None,
        points_then_on=judged.on if judged else None,
        moved_by=_moved_by(known, unit) if verdict and verdict.points != points else None,
        flagged=known.flagged.get((unit, level), ()) if flagged else (),
        decision=decided.document if decided else None,
        decided_on=decided.on if decided else None,
        level_name=known.name(level),
        granted_by=known.rules.grantor(level) if level in known.rules.rank else None,
        steps=steps_asked(known.rules, level),
        beside=level in known.rules.titles,
        allowed=verdict.award if verdict else None,
        nominated=case.nominated or case.lowered,
        verdict_then=_verdict_then(then, case.void) if then else None,
        verdict_now=now,
        lapsed=_lapsed(known, unit, judged) if judged and is_unmet else None,
    )


def _moved_by(known: _Known, unit: str) -> AwardReason | None:
    """Return the correction that last moved a unit's points, or else the step that gave them."""
    stream = Scorecard.stream_id(known.season.code(1), unit)
    history, now = known.cards[stream], known.scores.get(unit, NO_SCORE).figure
    is_corrected = any(r.corrects for r in history)
    for _, events in groupby(reversed(history) if is_corrected else (), lambda r: r.act):
        act = [*events]
        history = history[: -len(act)]
        if scores_of([(stream, history)]).get(unit, NO_SCORE).figure == now:
            continue
        last = next((r for r in act if r.corrects and r.corrects.changes), act[0])
        if not last.corrects:
            break
        what = "; ".join(last.corrects.changes) or "điểm được tính lại"
        return AwardReason(
            position=last.position,
            on=last.recorded_at.astimezone(VIETNAM).date(),
            says=f"{last.corrects.by.body} sửa sai, {what}",
        )
    return known.scored.get(unit)


def _verdict_then(act: AnyRecorded, void: tuple[int, ...]) -> AwardVerdict:
    verdict = act.facts.verdict
    return AwardVerdict(
        says=verdict.words(act.facts.said), headline=verdict.headline, allowed=verdict.award,
        against_rules=act.facts.against_rules, step=_STEPS[type(act.facts)], on=act.on,
        position=act.position, void_at=void,
    )  # fmt: skip


def _verdict_now(known: _Known, unit: str, level: Level) -> AwardVerdict:
    """Return the verdict that a step would record today; being lowered spoils no nomination."""
    award, facts, said = known.awards[unit], known.facts[unit], Wording.of(known.rules)
    requested, assessed = assess_level(facts, known.rules, level, award.nominated_for)
    verdict = Verdict(
        headline=assessed.headline, requested=requested, award=assessed.award,
        merit=assessed.merit, points=facts.points,
    )  # fmt: skip
    spared = _stages(award, level) == {"NOMINATED"} and only_lowered(level, verdict, said)
    return AwardVerdict(
        says=verdict.words(said),
        headline=verdict.headline,
        allowed=verdict.award,
        against_rules=contradicts(level, verdict, known.rules) and not spared,
    )


def _lapsed(known: _Known, unit: str, last: AnyRecorded) -> ContradictionView | None:
    """Return that an award's conditions are no longer met, unless nobody pursues it any more.

    That is so once it is refused or cancelled, or the unit went on to another award of the ladder.
    """
    level, titles = last.facts.level, known.rules.titles
    status = known.awards[unit].status(level)
    ladder = [r for r in known.judged[unit] if r.facts.level not in titles]
    is_latest = level in titles or ladder[-1] is last
    if status != "GRANTED" and not (status in {"NOMINATED", "PROPOSED"} and is_latest):
        return None
    step = _STEPS[type(last.facts)]
    return ContradictionView(
        code=LAPSED,
        clause=known.rules.cite(CONDITION),
        says=f"Sau khi {step} ngày {viet_day(last.on)}, đơn vị không còn đủ điều kiện",
        positions=(last.position,),
    )


def case_of_award(award: Award, level: Level, guided: Guidance, *, over: int = 0) -> AwardCase:
    """Return the facts about one award of a unit that the rules on awarding need."""
    steps = award.procedure.of(level)
    council, cluster = steps.ballots.get("COUNCIL"), steps.ballots.get("CLUSTER")
    lowered = award.lowered_to == level
    return AwardCase(
        level,
        nominated=award.is_nominated(level),
        proposed=any(proposed == level for _, proposed in award.proposals),
        granted=award.granted(level),
        against_rules=award.against_rules(level),
        standards_met=steps.standards[0] if steps.standards else None,
        ballot_met=council[0] if council else None,
        published=steps.published is not None,
        asks_for_file=bool(guided.items) or guided.deadline is not None,
        file=steps.file.state if steps.file else None,
        file_late=steps.file is not None and steps.file.late,
        over=over,
        lowered=lowered,
        proposed_higher=lowered and any(p == award.nominated_for for _, p in award.proposals),
        proposed_too=frozenset(proposed for _, proposed in award.proposals),
        granted_too=frozenset(filter(award.granted, award.decisions)),
        cluster_ballot_met=cluster[0] if cluster else None,
    )


def _positions(decided: int, steps: Any) -> tuple[int, ...]:  # noqa: ANN401 — steps of any level
    named: Sequence[int] = [
        decided,
        *(position for _, position in steps.ballots.values()),
        *([steps.published[2]] if steps.published else []),
        *([steps.standards[1]] if steps.standards else []),
        *([steps.file.position] if steps.file else []),
    ]
    return tuple(sorted({position for position in named if position}))


def _guidance(guidance: Guidance) -> GuidanceView | None:
    if guidance.document is None:
        return None
    return GuidanceView(
        position=guidance.issued,
        document=guidance.document,
        dossier_deadline=guidance.deadline,
        dossier_items=tuple(FileItemView(code=i.code, name=i.name) for i in guidance.items),
    )
