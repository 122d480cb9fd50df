"""Compare re-uploaded self-scores with the ledger: a change is a typo or a new submission.

A self-score is the points that a unit gives itself. An office may enter it for the unit from a
file (a "copy"), and upload that file again. Both sides are turned into rows, one for each
criterion (`line`) of a unit's scorecard (`card`), keyed by (unit, criterion). `FilePlan.compare`
(in `../plan.py`) finds the differences and takes the user's answer. For a typo, a correction is
added to `plan.acts`; for a `NEW` submission, the unit goes into the ordinary submission form.
"""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from decimal import Decimal, InvalidOperation
from functools import partial

from ledger.acts.correcting.requests import RequestValues
from ledger.aggregates.scorecard import CardStage, Scorecard, SelfScoreSubmitted
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.plan import ANSWER, NEW, FilePlan, Key
from ledger.importing.documents.resent.entries import PaperEntry, entries_in, plan_correction
from ledger.importing.documents.scores.cards import FileScorecard, line_values
from ledger.importing.matching import Values
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import DocumentRef, typed_points

_ACT = "cluster.submit-scores"


def compare(plan: FilePlan, choices: Choices, cards: Mapping[str, FileScorecard]) -> set[str]:
    """Compare the scorecards that the uploader's organisation earlier entered for the units.

    Return the units to keep out of the form. Scores that a unit submitted itself, that follow a
    returned scorecard, or that use other criteria are a new submission, and are not compared.
    """
    rows: dict[Key, Values] = {}
    ledger_rows: dict[Key, Values] = {}
    former: list[tuple[Key, Values]] = []
    copies: dict[str, AnyRecorded] = {}
    for unit, card in cards.items():
        stream = Scorecard.stream_id(choices.season, unit)
        codes = choices.submitted_codes(unit)
        entries = entries_in([plan.ledger.journal.history(stream)], (SelfScoreSubmitted,))
        last = next((entry for entry in reversed(entries) if entry.events), None)
        # `is_stopped`: the file has an unusable cell. `codes` maps present criteria to submitted.
        if not last or card.is_stopped or not card.lines.keys() <= codes.keys():
            continue
        submission = last.events[-1]
        is_returned = choices.card_of(unit).stage is CardStage.RETURNED
        is_copy = submission.by.body == plan.uploader.body and submission.on_behalf_of == unit
        if is_copy and not is_returned:
            copies[unit] = submission
            rows |= {(unit, code): _row(values) for code, values in _values(card).items()}
            ledger_rows |= _rows(unit, submission, codes)
            former += (row for r in last.voided_events for row in _rows(unit, r, codes))
    differing = {key[0] for key in rows if rows[key] != ledger_rows.get(key)}
    plan.labels[NEW] = "Đơn vị gửi lại điểm tự chấm: ghi là lần gửi mới"
    if plan.stated_fields.get("reason") and not plan.reason:  # only a new submission has this field
        plan.stated_fields = {ANSWER: NEW, **plan.stated_fields}
    plan.compare(
        rows,
        ledger_rows,
        former,
        lambda key: f"{choices.names_of_units[key[0]]}, {key[1]}",
        may_be_new=any(map(choices.is_stage_allowed, differing)),
    )
    for unit in sorted({unit for unit, _ in plan.changed}) if plan.corrects else ():
        codes = choices.submitted_codes(unit)
        changed_lines = {
            codes[code]: values
            for code, values in _values(cards[unit]).items()
            if (unit, code) in plan.changed
        }
        patch = partial(_patch, unit, copies[unit], changed_lines)
        plan.acts.append(
            plan_correction(plan, PaperEntry([copies[unit]]), _ACT, patch, whole=False)
        )
    return copies.keys() - (differing if plan.answer == NEW else set())


def _values(card: FileScorecard) -> dict[str, dict[str, str]]:
    return {code: line_values(line, card.leaves[code]) for code, line in card.lines.items()}


def _row(values: Mapping[str, str]) -> Values:
    """Return a row with the one value that a unit enters for a criterion, under an empty label.

    `values` has one item: `points`, a `measured` result, or the `key` of a level reached.
    Numbers are normalised, so that 5,0 equals 5.
    """
    ((part, text),) = values.items()
    with suppress(InvalidOperation):
        if part != "key":
            number = Decimal(typed_points(text))
            return {"": number if part == "points" else f"{number.normalize():f}".replace(".", ",")}
    return {"": text}


def _rows(
    unit: str, submission: AnyRecorded, codes: Mapping[str, str]
) -> Iterator[tuple[Key, Values]]:
    """Yield the rows of a self-score, under the present codes of its criteria."""
    lines = {line.criterion: line for line in submission.facts.lines}
    for code, old_code in codes.items():
        if old_code not in lines:
            continue
        line = lines[old_code]
        rule_input = "key" if line.key else "measured"
        part = "points" if line.rule is None else rule_input
        value = getattr(line, part)
        yield (unit, code), _row({part: "" if value is None else str(value).replace(".", ",")})


def _patch(
    unit: str,
    submission: AnyRecorded,
    lines: Mapping[str, Mapping[str, str]],
    request: RequestValues,
) -> None:
    """Put the file's values into the request of one unit's self-score.

    The request names the unit in its lines, so its on-behalf-of fields are cleared.
    """
    # Correcting a locked scorecard needs a cited document. If there was none, cite the file.
    paper = request.get("document") or request["source"] or DocumentRef(printed="Bảng tự chấm điểm")
    request |= {"document": paper, **dict.fromkeys(("on_behalf_of", "represented", "source"))}
    request["lines"] = [{**line, **lines.get(line["criterion"], {})} for line in request["lines"]]
    if submission.facts.assumed:
        request["papers"] = [{"unit": unit, "assumed": submission.facts.assumed}]
