"""The answers in English; what they say of awards is in `awards`."""

from collections.abc import Iterator
from contextlib import suppress

from ledger.aggregates.dispute import DisputeStage
from ledger.aggregates.dispute.terms import OUTCOMES, Kind
from ledger.aggregates.scorecard.statement import POSTING_KINDS
from ledger.cli.in_english.awards import (
    awards_said,
    bar_said,
    eligibility_said,
    flagged_awards,
    grade_said,
    places_said,
    result_said,
)
from ledger.cli.in_english.wording import (
    EnglishWords,
    called,
    cited,
    line_named,
    listed,
    named,
    points,
)
from ledger.journal.checked_reads import Damaged
from ledger.kernel.code_names import names_of
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.log.view import Proven
from ledger.questions.awarding.award_register import AwardRegister
from ledger.questions.awarding.eligibility import Eligibility
from ledger.questions.disagreements.dispute import DisputeView
from ledger.questions.disagreements.rulings import decided_ruling
from ledger.questions.inspecting.history import History
from ledger.questions.inspecting.proof import ProofView
from ledger.questions.scoring.explanation import Explanation, FigureStep, LineExplained
from ledger.questions.scoring.reprimand_states import STATES
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.scoring.standings import Standings
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import UNITEMISED

_RULED = {
    "ACCEPTED": "The council accepted the claim",
    "STANDS": "The council rejected the claim",
    "OTHERWISE": "The council decided differently from what the sides asked",
}
Worded = Explanation | History | Standings | DisputeView | Eligibility | AwardRegister
"""The answers that have English words."""


def said(ledger: Ledger, answer: Worded, *, whole: bool, of_criterion: bool) -> Iterator[str]:
    """Yield the lines of an answer; `whole`: also the steps and awards that need no look."""
    words = EnglishWords(ledger, answer, answer.season)
    match answer:
        case Explanation():
            yield from _explanation(words, answer, of_criterion=of_criterion, whole=whole)
        case History():
            yield from _history(words, answer)
        case Standings():
            yield from _standings(words, answer)
        case DisputeView():
            yield from _dispute(words, answer, whole=whole)
        case Eligibility():
            yield from eligibility_said(words, answer)
        case AwardRegister():
            yield from awards_said(words, answer, whole=whole)
    yield from words.foot()


def _explanation(
    words: EnglishWords, answer: Explanation, *, of_criterion: bool, whole: bool
) -> Iterator[str]:
    """Yield a criterion with every step, or the result and the total with what changed it."""
    line = answer.lines[0] if of_criterion else None
    if line:
        layers = (line.council, line.agreed, line.review, line.own)
        reached = points(next((figure for figure in layers if figure is not None), None))
        has = "a group of criteria" if line.heading else f"{reached} points"
        if line.rest_of:
            yield f"The difference in {_stated(line.rest_of)}: {has}"
        else:
            yield f"{line.criterion} {line.name}: {has} (at most {points(line.max)})"
    total, in_all = (
        words.total(answer.figure, answer.layer),
        "in all " * (answer.figure is not None),
    )
    yield f"{words.name(answer.unit)}, season {answer.season}: {in_all}{total}"
    yield from _making_of_total(answer)
    if not line:
        try:
            yield from result_said(words, answer)
        except Damaged:
            yield "Rank and result are unknown, because related data was tampered with."
    yield ""
    for step in line.steps if line else ():
        was = "" if step.before is None else f"{points(step.before)} → "
        yield from _step(words, step, f"{was}{points(step.after)}")
    yield from _postings(words, answer, line, whole=whole)
    yield ""
    for due in (one for one in answer.lines if one.due is not None):
        yield f"{due.criterion} now computes to {points(due.due)}; the council has yet to decide."
    with suppress(Unknown, Damaged):  # a void opening or a damaged batch; the card can be read
        at = answer.as_of.position
        for paper in reprimands(
            words.ledger, answer.season, unit=answer.unit, as_of=at, valid_on=answer.valid_on
        ).papers:
            if not line or any(cost.criterion == line.stated_as for cost in paper.lines):
                cost = f"{named(paper.state, STATES)}; points lost: {points(paper.points_lost)}"
                back = f", given back: {paper.points_returned}" if paper.points_returned else ""
                yield f"Reprimand or reminder {paper.document.printed}: {cost}{back}"
    yield _proof(answer.proof)


def _making_of_total(answer: Explanation) -> Iterator[str]:
    """Yield why the total is not the plain sum of the last points, where it is not."""
    for last in answer.postings[-1:]:
        if last.total != answer.figure:
            yield f"With the scoring still under way: {points(last.total)} points"
    if parts := answer.parts:
        rest = f", not itemised {parts.unitemised:+}" if parts.unitemised else ""
        yield f"Of that: base {parts.base}, bonus {parts.bonus}, penalty {parts.penalty}{rest}"
    if answer.reach:
        yield f"The total is rescaled from the {answer.reach} points that apply to the unit."
    if answer.scale or (parts and parts.limits):
        clause = answer.scale.clause if answer.scale else None
        yield f"A limit of the scale cut the total{cited(clause)}."


def _stated(group: str) -> str:
    """Name a figure that a document states for a whole group, or for the total."""
    whole = "the total" if group == TOTAL_LINE else f"group {group}"
    return f"{whole} (not itemised, «{UNITEMISED}»)"


def _postings(
    words: EnglishWords, answer: Explanation, line: LineExplained | None, *, whole: bool
) -> Iterator[str]:
    """Yield what moved the total; of one line, only what none of its steps accounts for."""
    events, groups = answer.events(), {one.rest_of for one in answer.lines}
    for row in answer.postings:
        what = listed(row.criterion, row.criterion_name, between=" ")
        if row.criterion and row.criterion in groups:
            kept = f", kept at {points(row.after)}" if row.restates else ""
            what = _stated(row.criterion) + kept
        size = points(row.amount) if row.kind == "FIRST" else f"{row.amount:+.2f}"
        effect = row.effect != row.amount and f"{row.effect:+.2f} of it counts"
        total = row.kind != "FIRST" and f"total {points(row.total)}"
        figures = listed(listed(size, what, between=" on "), effect, total, between=", ")
        if row.kind == "REMAINDER":
            if not line or row.criterion == line.stated_as:
                yield f"· {row.on}  {figures}: {named(row.kind, POSTING_KINDS)}"
        elif not line and (whole or row.amount or row.kind == "FIRST"):
            yield from _step(words, events[row.position], figures)
            for later in (*row.withdrawals, *row.amendments):
                yield f"    Later, on {later.on}: {called(later)}{cited(None, [later.position])}"
    if whole and not line:
        for event in answer.events().values():
            if event.voided_by:
                yield from words.event(event)


def _step(words: EnglishWords, step: FigureStep, figures: str) -> Iterator[str]:
    yield from words.event(step, figures)
    papers = (paper for cause in step.causes for paper in cause.reprimands)
    if deducted := listed(*dict.fromkeys(papers)) or listed(*step.cited_numbers):
        yield f"    For the reprimand: {deducted}"
    if step.causes:
        yield f"    Follows from: {listed(*(f'event {cause.position}' for cause in step.causes))}"


def _proof(proof: ProofView) -> str:
    if proof.stopped:
        return "The public log has STOPPED: run «thidua verify»."
    if proof.state is not Proven.WITNESSED:
        return "The newest figures are not witnessed yet."
    others = [w.called or w.name for w in proof.witnesses if not (w.here or w.same_operator)]
    return f"Witnessed by {', '.join(others)}." if others else "No independent witness has signed."


def _history(words: EnglishWords, answer: History) -> Iterator[str]:
    """Yield every event about a unit."""
    yield f"{words.name(answer.unit)}, season {answer.season}"
    yield ""
    for entry in answer.entries:
        moved = entry.after is not None and entry.before not in {None, entry.after}
        line = line_named(entry.criterion or TOTAL_LINE)
        figures = f"{line} {points(entry.before)} → {points(entry.after)}"
        yield from words.event(entry, figures if moved else "")
        if entry.after is not None and not (moved or entry.criterion):
            yield f"    Total: {points(entry.after)}"
        if entry.corrected:
            yield f"    It went by a mistyped total; the right one was {entry.corrected.points}."
    yield ""


def _standings(words: EnglishWords, answer: Standings) -> Iterator[str]:
    """Yield the units by rank, then who gets each award."""
    yield f"{answer.name} ({answer.cluster}), season {answer.season}"
    yield words.regulation()
    yield ""
    flagged = flagged_awards(words, answer.season)
    for row in answer.rows:
        granted = (
            words.rung(level) + " (flagged for review)" * ((row.unit, level) in flagged)
            for level in row.granted
        )
        yield f"{row.rank or '–':>4}  " + listed(
            f"{row.name} ({row.unit}): {words.total(row.figure, row.layer)}",
            row.uncut is not None and f"cut to the scale from {points(row.uncut)}",
            row.percent is not None and f"ranked by {row.percent} % of {points(row.out_of)}",
            row.lacking and f"criteria still unscored in the next step: {row.lacking}",
            row.left_on and f"left on {row.left_on}",
            row.grade and f"grade: {grade_said(words, row.grade)}",
            row.rank and bar_said(words, answer.season, row.unit),
            row.granted and f"granted: {', '.join(granted)}",
        )
    yield ""
    is_open = any(row.place and row.place.provisional for row in answer.rows)
    yield from (places_said(words, places, provisional=is_open) for places in answer.places)


def _ending(words: EnglishWords, answer: DisputeView) -> Iterator[str]:
    """Yield how a disagreement ended or where it stands, and each award that changed hands."""
    ruling = decided_ruling(words.ledger, answer.season, answer.dispute, words.cut)
    if ruling is None:
        ending = f"Stage: {named(answer.stage, names_of(DisputeStage))}"
    elif ruling.is_partial:
        ending = "The council accepted the claim in part"
    elif ruling.is_order and ruling.outcome == "OTHERWISE":
        ending = "The council ordered the tied units"
    else:
        ending = _RULED[ruling.outcome or ""]
    if answer.figure is not None and answer.points not in {None, answer.figure}:
        ending += f"; {points(answer.figure)} points became {points(answer.points)}"
    yield f"{ending}."
    for one in ruling.handovers if ruling else ():
        sides = {"goes to": one.gained_by, "tied between": one.tied, "no longer for": one.lost_by}
        moves = (f"{how} {', '.join(map(words.name, of))}" for how, of in sides.items() if of)
        yield f"By rank, {words.rung(one.level)}: {listed(*moves)}."


def _dispute(words: EnglishWords, answer: DisputeView, *, whole: bool) -> Iterator[str]:
    """Yield a disagreement's ending and what it is about; with `whole`, also its rounds."""
    matter, stages = answer.matter, names_of(DisputeStage)
    yield from _ending(words, answer)
    yield f"{answer.dispute}: {words.name(matter.raised_by)} disagrees; " + listed(
        f"matter: {named(matter.kind, names_of(Kind))}",
        matter.criterion and f"criterion {line_named(matter.criterion)}",
        matter.level and words.rung(matter.level),
        matter.role and f"{named(matter.role)} in season {matter.for_season}",
        matter.unit and f"of {words.name(matter.unit)}",
        matter.instead and f"asking for {words.name(matter.instead)}",
        between=", ",
    )
    last = "now" if answer.stage in {"RAISED", "ESCALATED"} else "in the end"
    figures = {"when raised": answer.figure, "claimed": answer.claimed, last: answer.points}
    if told := [f"{points(at)} {when}" for when, at in figures.items() if at is not None]:
        yield f"Points: {', '.join(told)}"
    for part in answer.rounds if whole else ():
        outcome = part.outcome and f"outcome: {named(part.outcome, OUTCOMES)}"
        yield ""
        yield listed(f"Round {part.round}: {named(part.stage, stages)}", outcome)
        for event in part.events:
            yield from words.event(event)
        if part.told:
            yield f"Notified: {', '.join(part.told)}"
        for flaw in part.flaws:
            yield f"Flaw of procedure, which voids nothing (in Vietnamese): {flaw}"
    yield ""
    if not whole:
        yield from words.source(answer.decision) if answer.decision else ()
        flaws = len(answer.rounds[-1].flaws)
        yield listed(
            flaws and f"Flaws of procedure: {flaws}.", "For every step, add --all.", between=" "
        )
    if answer.declined:
        yield "The body to which the council referred its decision has answered, and kept its fact."
