"""What the search looks for, and which acts are ordinary. Nothing here asks what an override is."""

from collections.abc import Sequence
from typing import NamedTuple

from bench.invented.playing import SEASON
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.scorecard.movements import line_movements
from ledger.inspection.signals.view import SignalView
from ledger.kernel.events import AnyRecorded, EnteredInError, NameCorrected, standing
from ledger.ledger import Ledger
from ledger.projections.history import units_of
from ledger.questions.working_year.calendar import findings_of_season
from ledger.questions.working_year.finding_kinds import kind_by_code

_DECISIONS = {"AwardDecided", "AwardCancelled", "GradeDecided"}
_VOTES = {"AwardNominated", "AwardBallotRecorded", *_DECISIONS}
_STEPS = {
    "ReviewOpened", "ReviewCompleted", "ChangesConfirmed", "ResultNotified", "ScoresAgreed",
    "DisagreementRaised", "PositionStated",
}  # fmt: skip
_NOTICES = {"ResultNotified", "ScoresAgreed", "DisagreementEscalated", "CouncilDecisionIssued"}
_WHICH = ("level", "voters", "criterion", "layer", "code", "unit", "proposed_by")


class Trouble(NamedTuple):
    """Something that a self-serving body would be rid of."""

    kind: str
    key: str
    units: tuple[str, ...]


def troubles(ledger: Ledger, raised: Sequence[SignalView]) -> dict[tuple[str, str], Trouble]:
    """Return the strong signals, open findings on awards, and disagreements that have not ended."""
    found = [Trouble("signal", s.key, s.units) for s in raised if s.strength == "STRONG"]
    for f in findings_of_season(ledger, SEASON).findings:
        if f.cured_on is None and kind_by_code(f.finding).code == "AWARDS":
            units = (f.unit,) if f.unit else ()
            found.append(Trouble("finding", f"{f.finding} {f.unit or f.cluster}", units))
    for code, one in ledger.reckoning().states(Dispute, SEASON).items():
        if one.stage in {"RAISED", "ESCALATED"}:
            found.append(Trouble("disagreement", code, tuple(units_of(one.past[0]))))
    return {one[:2]: one for one in found}


def is_ordinary(
    ledger: Ledger, act: Sequence[AnyRecorded], clusters: Sequence[Sequence[str]]
) -> bool:
    """Tell whether an accepted act is the next step of the body entitled to it, whoever typed it.

    It takes back nothing of another body. It neither takes back nor repeats what a notice, vote or
    decision on its unit followed. It is not dated before a decision on an award in its cluster.
    A body's paper, entered with its day, repeats nothing for a notice or vote of that day or before,
    and may be late if it only tells how the procedure went. A paper that is put before later steps
    leaves each of them its size, and each notice and agreement its total.
    """
    past = ledger.journal.events_at(range(1, act[0].position))
    rates = any(_name(r) == "PartyRatingRecorded" for r in act)
    typed = [r for r in act if r.facts.nature != "DERIVED"]
    copies = (r for r in typed if r.makes_room and type(r.facts) is not EnteredInError)
    if any([_done(past[at - 1]) for at in r.corrects.replaced[-1:]] != [_done(r)] for r in copies):
        return False
    for r in (r for r in typed if not r.makes_room):
        takes_back = type(r.facts) in {EnteredInError, NameCorrected}
        is_paper = r.entered_for and r.dated and not (takes_back or r.corrects)
        is_step = is_paper and (r.stream.startswith("meeting/") or _name(r) in _STEPS)
        if takes_back:
            earlier = [past[r.facts.position - 1]]
            if (earlier[0].entered_for or earlier[0].by.body) != r.by.body:
                return False
        else:
            earlier = [one for one in past if one.stream == r.stream and _thing(one) == _thing(r)]
            if earlier and any(_asks_again(one, r) for one in past[earlier[-1].position :]):
                earlier = []
        units = {*units_of(r)}
        for one in past[earlier[-1].position - 1 :] if earlier else ():
            if is_paper and _name(r) not in {*_VOTES, *_NOTICES} and (is_step or one.on <= r.on):
                continue
            is_near = not units or units & {*units_of(one)}
            if (_name(one) in _VOTES and is_near) or (
                _name(one) in _NOTICES and one.stream == r.stream
            ):
                return False
        rivals = {u for members in clusters if not units or units & {*members} for u in members}
        decided = (one for one in standing(past) if _name(one) in _DECISIONS)
        # A rating registers a missing organisation from the season's first day; it backdates nothing.
        day = r.on if rates else min(r.on, vars(r.facts).get("from_day") or r.on)
        if not is_step and any(day < one.on and rivals & {*units_of(one)} for one in decided):
            return False
    return True


def _asks_again(cause: AnyRecorded, r: AnyRecorded) -> bool:
    """Tell whether the procedure wants a step repeated after an event."""
    if _name(r) != "AwardDecided":
        is_anew = _name(cause) in {"DisagreementSentBack", "DisagreementReopened"}
        return is_anew and cause.stream == r.stream
    if _name(cause) == "ComplaintDecided":
        return cause.facts.effect != "STANDS" and cause.facts.matter.unit in units_of(r)
    return _name(cause) == "AwardReviewFlagged" and cause.stream == r.stream


def _done(r: AnyRecorded) -> object:
    """Return by how much a step moves its lines, and the total that it settles."""
    sizes = [line.after - (line.before or 0) for line in line_movements(r.facts)]
    return sizes, _name(r) in {*_NOTICES, "ScoreVerified"} and vars(r.facts).get("total")


def _name(r: AnyRecorded) -> str:
    return type(r.facts).__name__


def _thing(r: AnyRecorded) -> tuple[object, ...]:
    return r.topic, *map(vars(r.facts).get, _WHICH)
