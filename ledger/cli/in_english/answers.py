"""The answers in English; what they say of awards is in `awards`."""

from collections.abc import Iterator
from contextlib import suppress
from typing import assert_never

from ledger.aggregates.dispute import DisputeStage
from ledger.aggregates.dispute.terms import OUTCOMES, Kind
from ledger.aggregates.scorecard.statement import POSTING_KINDS
from ledger.cli.explanation_rows import (
    DisagreementRow,
    DueRow,
    FigureRow,
    OpenReviewRow,
    PartyRatingRow,
    PostingRow,
    ResultRow,
    Row,
    StepRow,
    TotalRow,
    UnchangedRow,
    explanation_rows,
    open_review,
    step_notes,
)
from ledger.cli.in_english.awards import (
    awards_said,
    bar_said,
    eligibility_said,
    flagged_awards,
    grade_said,
    places_said,
    result_said,
)
from ledger.cli.wording import (
    Wording,
    called,
    cited,
    line_named,
    listed,
    named,
    party_rating_said,
    points,
)
from ledger.kernel.code_names import names_of
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.log.view import Proven
from ledger.questions.awarding.award_register import AwardRegister
from ledger.questions.awarding.eligibility import Eligibility
from ledger.questions.disagreements.dispute import DisputeTold
from ledger.questions.disagreements.rulings import decided_ruling
from ledger.questions.inspecting.history import History
from ledger.questions.inspecting.proof import ProofTold
from ledger.questions.scoring.explanation import (
    Explanation,
    FigureStep,
    LineExplained,
    PostingView,
    explanation,
)
from ledger.questions.scoring.reprimand_states import STATES, ReprimandTold
from ledger.questions.scoring.scorecard import ScaleCut, TotalParts
from ledger.questions.scoring.standings import Standings
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import UNITEMISED

_RULED = {
    "ACCEPTED": "The council accepted the claim",
    "STANDS": "The council rejected the claim",
    "OTHERWISE": "The council decided differently from what the sides asked",
}
Worded = Explanation | History | Standings | DisputeTold | Eligibility | AwardRegister
"""The answers that have English words."""


def said(ledger: Ledger, answer: Worded, *, whole: bool, of_criterion: bool) -> Iterator[str]:
    """Yield the lines of an answer; `whole`: also the steps and awards that need no look."""
    words = Wording(ledger, answer, answer.season)
    match answer:
        case Explanation():
            yield from _explanation(words, answer, of_criterion=of_criterion, whole=whole)
        case History():
            yield from _history(words, answer)
        case Standings():
            yield from _standings(words, answer)
        case DisputeTold():
            yield from _dispute(words, answer, whole=whole)
        case Eligibility():
            total, *verdicts = eligibility_said(words, answer)
            yield from (total, *_review_of(words, answer), *verdicts)
        case AwardRegister():
            yield from awards_said(words, answer, whole=whole)
    yield from words.foot()


def _explanation(
    words: Wording, answer: Explanation, *, of_criterion: bool, whole: bool
) -> Iterator[str]:
    """Yield a criterion with every step, or the result and the total with what changed it."""
    rows = explanation_rows(words.ledger, answer, of_criterion=of_criterion, whole=whole)
    for part in rows:
        yield from [""] * (part is not rows.head)
        for row in part:
            yield from _row(words, answer, row)


def _row(words: Wording, answer: Explanation, row: Row) -> Iterator[str]:  # noqa: C901, PLR0912 — one case for each row
    match row:
        case LineExplained():
            yield _criterion(row)
        case TotalRow(figure, layer):
            total = "no total yet" if figure is None else f"in all {words.total(figure, layer)}"
            yield f"{words.name(answer.unit)}, season {answer.season}: {total}"
        case OpenReviewRow():
            yield _open_review(words, row)
        case FigureRow("RUNNING", figure):
            yield f"With the scoring still under way: {points(figure)} points"
        case FigureRow(_, figure):
            yield f"The total is rescaled from the {figure} points that apply to the unit."
        case TotalParts():
            rest = f", not itemised {row.unitemised:+}" if row.unitemised else ""
            yield f"Of that: base {row.base}, bonus {row.bonus}, penalty {row.penalty}{rest}"
            yield from ["A limit of the scale cut one of these parts."] * bool(row.limits)
        case ScaleCut():
            yield f"A limit of the scale cut the total{cited(row.clause)}."
        case ResultRow(result):
            yield from result_said(words, result)
        case PartyRatingRow(level):
            yield party_rating_said(level)
        case DisagreementRow(code, matter, claimed):
            yield f"Disagreement {code} is still open: " + listed(
                f"matter: {named(matter.kind, names_of(Kind))}",
                matter.criterion and f"criterion {line_named(matter.criterion)}",
                matter.level and words.rung(matter.level),
                claimed is not None and f"{points(claimed)} claimed",
                between=", ",
            )
        case PostingRow(posting, step):
            yield from _posting(words, answer, posting, step)
        case StepRow(step, is_apart):
            was = "" if step.before is None else f"{points(step.before)} → "
            was = "kept at " if step.restates else was
            where = f"{line_named(step.criterion)} " * is_apart
            is_whole_event = is_apart and step.voided_by  # it may have set many criteria
            yield from _step(
                words, step, "" if is_whole_event else where + was + points(step.after)
            )
        case UnchangedRow(postings):
            yield f"Steps that changed no points: {postings}. To see them, add --all."
        case DueRow(criterion, figure):
            yield f"{criterion} now computes to {points(figure)}; the council has yet to decide."
        case ReprimandTold():
            yield _reprimand(row)
        case ProofTold():
            yield _proof(row)
        case _:
            assert_never(row)


def _criterion(line: LineExplained) -> str:
    has = "a group of criteria" if line.heading else f"{points(line.latest)} points"
    if line.rest_of:
        return f"The difference in {_stated(line.rest_of)}: {has}"
    limit = "deducts at most" if line.type == "penalty" else "at most"
    most = "" if line.max is None else f" ({limit} {points(line.max)})"
    return f"{line.criterion} {line.name}: {has}{most}"


def _open_review(words: Wording, review: OpenReviewRow) -> str:
    return listed(
        "The review is open" if review.is_in_review else "The scoring is not finished",
        review.own is not None and f"it began with {words.total(review.own, 'SELF')}",
        review.lacking and f"the total is provisional, criteria still unscored: {review.lacking}",
    )


def _review_of(words: Wording, answer: Eligibility) -> Iterator[str]:
    """Yield why a unit that has a scorecard has no total, or a provisional one."""
    if answer.points is None or answer.lacking:
        at, day = answer.as_of.position, answer.valid_on
        with suppress(Unknown):  # it has no scorecard
            card = explanation(words.ledger, answer.season, answer.unit, as_of=at, valid_on=day)
            if review := open_review(card):
                yield _open_review(words, review)


def _reprimand(paper: ReprimandTold) -> str:
    is_unsure = paper.points_least != paper.points_most
    between = f"{points(paper.points_least)} to {points(paper.points_most)}; the ledger cannot tell"
    return f"Reprimand or reminder {paper.document.printed}: " + listed(
        named(paper.state, STATES),
        f"points lost: {between if is_unsure else points(paper.points_lost)}",
        paper.points_returned and f"given back: {points(paper.points_returned)}",
        paper.unpaid and f"still to deduct: {points(paper.unpaid)}",
        paper.self_deducted and f"the unit deducted {points(paper.self_deducted)}, perhaps for it",
    )


def _stated(group: str) -> str:
    """Name a figure that a document states for a whole group, or for the total."""
    whole = "the total" if group == TOTAL_LINE else f"group {group}"
    return f"{whole} (not itemised, «{UNITEMISED}»)"


def _posting(
    words: Wording, answer: Explanation, row: PostingView, step: FigureStep | None
) -> Iterator[str]:
    """Yield one change of the total, with its event unless it is a remainder."""
    what = listed(row.criterion, row.criterion_name, between=" ")
    if row.criterion and any(line.rest_of == row.criterion for line in answer.lines):
        kept = f", kept at {points(row.after)}" if row.restates else ""
        what = _stated(row.criterion) + kept
    size = points(row.amount) if row.kind == "FIRST" else f"{row.amount:+.2f}"
    effect = row.effect != row.amount and f"{row.effect:+.2f} of it counts"
    total = row.kind != "FIRST" and f"total {points(row.total)}"
    figures = listed(listed(size, what, between=" on "), effect, total, between=", ")
    if step is None:
        yield f"· {row.on}  {figures}: {named(row.kind, POSTING_KINDS)}"
        return
    yield from _step(words, step, figures, row)
    for later in (*row.withdrawals, *row.amendments):
        yield f"    Later, on {later.on}: {called(later)}{cited(None, [later.position])}"


def _step(
    words: Wording, step: FigureStep, figures: str, posting: PostingView | None = None
) -> Iterator[str]:
    yield from words.event(step, figures, [note.english for note in step_notes(step, posting)])
    papers = (paper for cause in step.causes for paper in cause.reprimands)
    if deducted := listed(*dict.fromkeys(papers)) or listed(*step.cited_numbers):
        yield f"    For the reprimand: {deducted}"
    if step.causes:
        yield f"    Follows from: {listed(*(f'event {cause.position}' for cause in step.causes))}"


def _proof(proof: ProofTold) -> str:
    if proof.stopped:
        return "The public log has STOPPED: run «thidua verify»."
    if proof.state is not Proven.WITNESSED:
        return "The newest figures are not witnessed yet."
    others = [w.called or w.name for w in proof.witnesses if not (w.here or w.same_operator)]
    return f"Witnessed by {', '.join(others)}." if others else "No independent witness has signed."


def _history(words: Wording, answer: History) -> Iterator[str]:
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


def _standings(words: Wording, answer: Standings) -> Iterator[str]:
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
            row.stage == "REVIEW" and "the review is open",
            row.lacking and f"provisional, criteria still unscored: {row.lacking}",
            row.left_on and f"left on {row.left_on}",
            row.grade and f"grade: {grade_said(words, row.grade)}",
            row.rank and bar_said(words, answer.season, row.unit),
            row.granted and f"granted: {', '.join(granted)}",
        )
    yield ""
    is_open = any(row.place and row.place.provisional for row in answer.rows)
    yield from (places_said(words, places, provisional=is_open) for places in answer.places)


def _ending(words: Wording, answer: DisputeTold) -> Iterator[str]:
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


def _dispute(words: Wording, answer: DisputeTold, *, whole: bool) -> Iterator[str]:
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
