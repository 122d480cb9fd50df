"""Query: what a decision on a disagreement does, as recorded or as supposed (ADR 73).

The sentences have the codes of units and bodies; whoever shows them puts in the names.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import date
from typing import Any

from ledger.aggregates.award import Award, NominationEnded
from ledger.aggregates.award.terms import STEPS
from ledger.aggregates.cluster import Cluster, LeadershipAssigned, LeadershipEnded
from ledger.aggregates.conduct import ShortcomingWithdrawn
from ledger.aggregates.dispute import Dispute, Matter
from ledger.aggregates.season import Season
from ledger.journal.journal import Act, Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded, Event, standing
from ledger.kernel.refusals import LedgerError
from ledger.kernel.values import viet, viet_day
from ledger.ledger import Ledger
from ledger.projections.cluster_result import histories_of
from ledger.projections.history import units_of
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.disagreements.remedies import DisputeRemedy, Ruling, remedy_of
from ledger.questions.disagreements.supposed_cluster import SupposedCluster
from ledger.questions.supposing.shifts import Allotment, Shift, shifts
from ledger.questions.supposing.supposed_cards import imagined
from ledger.rulebook.leadership import VIET_LEADS
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import Regulation


@dataclass(frozen=True, kw_only=True)
class RulingView:
    """What a ruling `does` besides points and ties, and what it `asks` of the body `referred_to`.

    `shifts` are the totals, ranks and awards that it changes by itself, as of its own moment;
    `changes` has them in words.
    """

    outcome: str | None = None
    does: tuple[str, ...] = ()
    referred_to: str | None = None
    asks: str | None = None
    shifts: tuple[Shift, ...] = ()
    changes: tuple[str, ...] = ()

    @property
    def orders(self) -> tuple[str, ...]:
        """What it does and asks, in sentences."""
        return *self.does, *([f"Đề nghị {self.referred_to} {self.asks}"] if self.asks else ())


def remedy_in(
    read: Reckoning,
    state: Dispute,
    matter: Matter,
    cluster: SupposedCluster,
    on: date | None = None,
) -> DisputeRemedy:
    """Return a disagreement's remedy on a day, by default that of its last event."""
    leaders = Leaders(read, read.state(Season, state.code(1)), on or max(r.on for r in state.past))
    return remedy_of(leaders, cluster.result.cluster or None, state, matter)


def supposed_parts(read: Reckoning, parts: Iterable[Act[Any]]) -> list[AnyRecorded]:
    """Return the events that some parts would record; none of a part that would be refused."""
    events: list[tuple[str, Any]] = []
    for part in parts:
        with suppress(LedgerError):
            [history] = read.histories([part.stream], undated=True).values()
            made = part.decision(part.kind.folded(part.stream, history))
            events += ((part.stream, e) for e in (made if isinstance(made, list) else [made]))
    return [imagined(*event, at) for at, event in enumerate(events, read.cut.position + 1)]


def ruling_of(
    ledger: Ledger, read: Reckoning, state: Dispute, cluster: SupposedCluster
) -> RulingView | None:
    """Return what the decision did, or the carried motion would do; without either, upholding.

    None: it has ended otherwise, or it is about points and no figure is carried.
    """
    if not (matter := state.matter) or (state.is_closed and not state.decision):
        return None
    remedy = remedy_in(read, state, matter, cluster, read.valid_on or ledger.today())
    if state.decision:
        return _recorded(ledger, remedy, cluster)
    motion = state.ballot.motion if state.ballot and state.ballot.ballot.carried else None
    if motion and motion.points is not None:
        line = {(remedy.unit, matter.criterion or ""): motion.points}
        return _view(remedy, Ruling(), (), None, (cluster, cluster.placing(line)))
    ruling = Ruling((motion and motion.outcome) or "ACCEPTED")
    if ruling.outcome == "STANDS" or (matter.kind == "SCORE" and not remedy.fact):
        return None
    parts = supposed_parts(read, remedy.parts(ruling))
    after = SupposedCluster(read, remedy.season, remedy.unit, parts) if parts else cluster
    return _view(remedy, ruling, parts, remedy.referee(ruling, read), (cluster, after.placing({})))


def _recorded(ledger: Ledger, remedy: DisputeRemedy, cluster: SupposedCluster) -> RulingView:
    read, decision, result = remedy.read, remedy.decision, cluster.result
    histories = {
        **histories_of(read, remedy.season, result.cluster, result.members),
        **read.histories([Cluster.stream_id(result.cluster)]),
    }
    events = (r for history in histories.values() for r in standing(history))
    versions = {decision.position, *(decision.corrects.replaced if decision.corrects else ())}
    parts = [
        r
        for r in sorted(events, key=lambda r: r.position)
        if r.causation in versions
        or (vars(r.facts).get("dispute") == decision.stream and r.order > decision.order)
    ]
    before, after = cluster, cluster
    if parts and decision.position > read.cut.position:  # it is only rehearsed
        before = SupposedCluster(read.supposing(), remedy.season, remedy.unit)
    elif parts:
        then = ledger.reckoning(Cut(parts[-1].position, read.valid_on))
        before = SupposedCluster(then, remedy.season, remedy.unit, without=parts)
        after = SupposedCluster(then, remedy.season, remedy.unit)
    sides = before, after.placing({})
    return _view(remedy, remedy.ruled, parts, decision.facts.referred_to, sides)


def _view(
    remedy: DisputeRemedy,
    ruling: Ruling,
    parts: Sequence[AnyRecorded],
    body: str | None,
    sides: tuple[SupposedCluster, Placing],
) -> RulingView:
    """Return the view; `sides` are the cluster without the ruling, and its placing with it."""
    before, after = sides
    moved, rules, units = shifts(before.placing({}), after), before.rules, before.result.units
    said = (f"{s.unit}: {'; '.join(_changes(s, units[s.unit].award, rules))}" for s in moved)
    does = (says for r in parts if (says := _operative(remedy, r.facts, units_of(r))))
    return RulingView(
        outcome=ruling.outcome,
        does=(*does, *remedy.declares(ruling)),
        referred_to=body,
        asks=remedy.request(ruling) if body else None,
        shifts=tuple(moved),
        changes=tuple(said),
    )


def _operative(remedy: DisputeRemedy, part: Event, units: Sequence[str]) -> str | None:
    """Return the sentence by which a paper orders a part."""
    match part:
        case ShortcomingWithdrawn() if remedy.fact:
            paper = remedy.fact.facts.document.printed
            return f"Rút kết luận về hạn chế, khuyết điểm của {units[0]} nêu tại {paper}"
        case NominationEnded(level=level):
            return f"Thôi suy tôn {part.said.award(level)} đối với {units[0]}"
        case LeadershipEnded(unit=unit, role=role, to_day=day):
            return f"{unit} thôi làm {VIET_LEADS[role]} sau ngày {viet_day(day)}"
        case LeadershipAssigned(unit=unit, role=role, season=season, from_day=day):
            return f"Phân công {unit} làm {VIET_LEADS[role]} năm {season}, từ ngày {viet_day(day)}"
    return None


def _changes(shift: Shift, award: Award, rules: Regulation) -> Iterator[str]:
    """Yield in Vietnamese how a unit's total, rank, award and grade change."""
    was, now = shift.before, shift.after
    if was.total != now.total:
        yield f"tổng điểm từ {viet(was.total)} thành {viet(now.total)}"
    if was.rank != now.rank:
        yield f"từ hạng {was.rank or '—'} sang hạng {now.rank or '—'}"
    beaten = [level for level in was.tied if level not in now.reach]
    if beaten:
        lost = dict.fromkeys((*beaten, *shift.loses))
        yield f"không được xét {', '.join(map(rules.award_name, lost))}"
        yield from filter(None, [_reach(now, rules)])
    elif (was.awards, was.tied) != (now.awards, now.tied):
        old, new = (_reach(side, rules) for side in (was, now))
        yield f"{new}, thay vì {old}" if old and new else new or f"không còn {old}"
    for level in filter(award.stages_in_quota, (*beaten, *shift.loses)):
        step = STEPS.get(award.status(level), "đề nghị")
        yield f"việc đã {step} {rules.award_name(level)} cần được xem xét lại"
    if was.grade != now.grade:
        names = {grade.code: f"«{grade.name}»" for grade in rules.grades}
        yield f"xếp loại theo quy định: {names.get(now.grade or '', 'chưa có')}"


def _reach(has: Allotment, rules: Regulation) -> str:
    awards, tied = (", ".join(map(rules.award_name, codes)) for codes in (has.awards, has.tied))
    return ", ".join(
        filter(None, (tied and f"ngang nhau ở suất {tied}", awards and f"được xét {awards}"))
    )
