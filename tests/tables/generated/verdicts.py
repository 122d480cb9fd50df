"""Read generated tables as the pages do, and compare what comes out with what was meant."""

from decimal import Decimal
from itertools import product
from types import SimpleNamespace
from typing import NamedTuple
from unicodedata import normalize

from ledger.aggregates.criteria import Criterion
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.desk.forms.form_context import CriteriaGroup, FormContext
from ledger.desk.forms.form_fields import FormInput
from ledger.importing import documents as filling
from ledger.importing.documents.scores import cards, verifications
from ledger.importing.enrolment.unit_list import read_unit_list
from ledger.importing.season_files.printed_criteria import COLUMNS, criteria_rows, read_criteria
from ledger.kernel.actors import Role
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.regulation import regulation
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.tables import Answers, open_sheets
from ledger.tables.answers import Preview
from ledger.tables.faults import FileFault, questions_of
from ledger.tables.files.sheets import column_letters
from ledger.tables.overruling import apply_rulings
from ledger.tables.scores.arithmetic import KEEP_AS_WRITTEN
from ledger.tables.scores.printed_sums import parse_figure
from ledger.tables.scores.unit_columns import OWN_LAYER, REPEATED_LAYER, REVIEW_LAYER
from ledger.tables.table import ask_for_missing, cell_at, read_sheets
from ledger.tables.unread_content import row_text
from ledger.text.names import spelling
from ledger.text.unreadable import UnreadableFile
from tests.tables.generated.drafts import (
    MISTYPED,
    TABLES,
    UNKNOWN,
    UNUSABLE,
    VERIFICATIONS,
    YEAR,
    Draft,
    begun,
)
from tests.tables.generated.lists import AWARDS, LISTS
from tests.tables.generated.papers import saved

KINDS = TABLES | LISTS | VERIFICATIONS
FIRST_VERIFICATION = 2000
"""The seeds from this one on give verifications; those before it, the other kinds."""
_FORMS = {
    "ratings": ("party-rating.record-units", "ratings", "unit level"),
    "proposals": ("award.propose-all", "lines", "unit level"),
    "reprimands": ("reprimand.forward", "documents", "document.printed document.date kind units"),
    "earlier years": ("results.record", "lines", "unit year kind name document.printed"),
}
"""The act that each list is sent for, the rows of its form, and the fields that are compared."""
PARTS = [range(first, first + 250) for first in range(0, 2250, 250)]


class Verdict(NamedTuple):
    draft: Draft
    faults: list[FileFault]
    failure: str = ""
    pointed: str = ""
    """Where the question about a sum stands, if a cell was mistyped."""

    def __str__(self):
        says = self.failure or "; ".join(map(str, self.faults[:2])) or "read rightly"
        return f"seed {self.draft.habits.number}, {self.draft.kind}: {says}\n  {self.draft.habits}"


def drafted(seed, *, sound=False):
    kinds = [*(TABLES | LISTS if seed < FIRST_VERIFICATION else VERIFICATIONS)]
    kind = kinds[seed % len(kinds)]
    laid_out, faults = KINDS[kind]
    draft = begun(seed, kind, faults, sound=sound)
    draft.raw = saved(laid_out(draft), draft.habits)
    return draft


def judged(seed):
    draft = drafted(seed)
    try:
        return _judged(draft)
    except Exception as error:
        error.add_note(str(Verdict(draft, [], "the reader crashed")))
        raise


def failures(verdicts):
    """Return each misreading; and each needless question, if over one sound table in ten has one."""
    sound = [verdict for verdict in verdicts if not verdict.draft.fault]
    asked = [f"too many questions: {verdict}" for verdict in sound if verdict.faults]
    return [str(v) for v in verdicts if v.failure] + (asked if 10 * len(asked) > len(sound) else [])


def _judged(draft):
    answers = Answers(preview=Preview(), previewed=True)
    figures, faults = _read(draft, answers)
    if waived := tuple((f.question, "khong") for f in faults if f.sheet == "Nháp"):
        answers = answers._replace(preview=Preview(), chosen=waived)  # A question was due.
        figures, faults = _read(draft, answers)
    verdict = Verdict(draft, faults)
    at = draft.planted and draft.planted.column + draft.habits.drawn.get("margin", 0)
    if draft.fault == MISTYPED:
        verdict = verdict._replace(pointed=_pointed(draft, at, faults, answers.preview))
    if draft.fault == UNKNOWN and faults:
        questions = questions_of(faults)
        if chosen := tuple(
            (q.key, column_letters(at)) for q in questions if column_letters(at) in dict(q.choices)
        ):
            figures, faults = _read(
                draft, answers._replace(preview=Preview(), chosen=waived + chosen)
            )
        elif not questions and not _read(drafted(draft.habits.number, sound=True), answers)[1]:
            return verdict._replace(failure=f"the unknown heading is not asked about: {faults[0]}")
    choices = (
        (q.key, *choice) for q in questions_of(faults) if draft.answer for choice in q.choices
    )
    if chosen := tuple(
        (q, key) for q, key, says in choices if spelling(draft.answer) in spelling(says)
    ):
        figures, faults = _read(draft, answers._replace(preview=Preview(), chosen=waived + chosen))
        verdict = verdict if draft.fault else verdict._replace(faults=faults)  # a question was due
    is_stopped = draft.fault in UNUSABLE and not questions_of(faults)
    has_rows = draft.kind not in {"units", "criteria"}  # these are taken only without errors
    if is_stopped and has_rows and (false := figures.items() - draft.truth.items()):
        return verdict._replace(failure=f"a spoilt row goes into the form: {false!s:.200}")
    if faults or figures == draft.truth:
        return verdict
    wrong = [
        f"{key!s:.200} is {figures.get(key)}, not {draft.truth.get(key)}"
        for key in draft.truth | figures
        if figures.get(key) != draft.truth.get(key)
    ]
    return verdict._replace(failure=f"misread in silence: {'; '.join(wrong[:3])}")


def _pointed(draft, at, faults, preview):
    asked = [
        fault for fault in faults if fault.asked and KEEP_AS_WRITTEN in dict(fault.asked.choices)
    ]
    for fault in asked:
        row = next(
            r for r in preview.sheets[fault.file, fault.sheet].rows if r.number == fault.line
        )
        if (
            fault.cell == f"{column_letters(at)}{row.number}"
            and parse_figure(cell_at(row, at)) == draft.planted.value
            and spelling(draft.planted.label) in spelling(row_text(row))
        ):
            return "at the planted cell"
    if any(len(fault.asked.choices) > 1 for fault in asked):
        return "at another cell, with a correction"
    return "at another cell, left open" if asked else "no question about a sum"


def _read(draft, answers):
    """Return the figures in the shape of the draft's truth, and all questions and errors."""
    if draft.kind == "units":
        table = read_unit_list(draft.file, draft.raw, answers)
        units = {r["unit"]: ((r["cluster"] or "").casefold(), r["lead"]) for r in table.rows}
        return units, table.faults
    try:
        sheets = apply_rulings(open_sheets(draft.file, draft.raw), answers)
    except UnreadableFile as unreadable:
        return {}, [FileFault(draft.file, 0, "", unreadable.says)]
    if draft.kind in LISTS:
        return _list(draft, sheets, answers)
    columns = COLUMNS if draft.kind == "criteria" else cards.COLUMNS
    table = read_sheets(sheets, columns, answers, {}, (YEAR,))
    if draft.kind == "criteria":
        ask_for_missing(table)
    if not table.parts or (draft.kind == "criteria" and table.missing):
        return {}, table.faults or [FileFault(draft.file, 0, "", "no table was found")]
    if draft.is_verification:
        return _verification(draft, table)
    return (_criteria if draft.kind == "criteria" else _scores)(draft, table), table.faults


def _list(draft, sheets, answers):
    act, rows, fields = _FORMS[draft.kind]
    kind, years = filling.FILE_KINDS[act], () if draft.kind == "earlier years" else (YEAR,)
    ask_for_missing(table := read_sheets(sheets, kind.columns, answers, {}, years))
    if table.missing or not table.parts:
        return {}, table.faults or [FileFault(draft.file, 0, "", "no table was found")]
    blank = [(f"{rows}.{n}.unit", unit) for n, unit in enumerate(draft.units)]
    form = FormInput(kind.fill(table, season_of(draft.units, ()), blank).typed)
    facts = {}
    for n in form.row_numbers(rows):
        values = [form.typed.get(f"{rows}.{n}.{field}", [""]) for field in fields.split()]
        for fact in product(*values):
            if any(fact[1:]):
                facts[tuple(normalize("NFC", value) for value in fact)] = True
    return facts, table.faults


def _criteria(draft, table):
    rows, figures = read_criteria(table, criteria_rows(table), draft.scale), {}
    names = {code: normalize("NFC", row.name).casefold() for code, row in rows.items()}
    for row in () if table.faults else rows.values():
        name, most = names[row.code], row.max and Decimal(row.max.replace(",", "."))
        parent = names.get(row.parent)
        figures[f"{name} again" if name in figures else name] = most, row.type or None, parent
    return figures


def season_of(units, items):
    """Return what a page knows of a season in which nothing is recorded yet."""
    criteria = [
        Criterion(
            code=item.code,
            parent=item.parent and item.parent.code,
            name=item.name,
            max=item.max,
            type=item.type,
            scored_by=item.type and "SELF",
        )
        for item in items
    ]
    return SimpleNamespace(
        season=str(YEAR),
        names_of_units=units,
        names=lambda kind: {"unit": units, "award": AWARDS}.get(kind, {}),
        named_in_season=lambda *_: units,
        proposed_levels={},
        organisation_of={},
        bodies_of=lambda _: [],
        rules=SimpleNamespace(titles=("TITLE",), windows=None, name_of=regulation().name_of),
        new_code=lambda _, nth: f"VB{nth}",
        free_batch=lambda month: month,
        result_list=lambda: SimpleNamespace(add_row=lambda *_: True),
        criteria_of=lambda _: criteria,
        criteria_version=lambda _: 1,
        summing_of=lambda _: None,
        leaves_of=lambda _: {i.code: Leaf(i.type, i.max, "SELF", i.name) for i in items if i.type},
    )


def _scores(draft, table):
    season = season_of(draft.units, draft.items)
    layers = (
        {"review": REVIEW_LAYER, "points": REPEATED_LAYER}
        if draft.is_review
        else {"points": OWN_LAYER}
    )
    return {
        (name, unit, code): line.figure
        for name, layer in layers.items()
        for unit, card in cards.read_cards(table, season, "", layer).items()
        if not card.is_stopped
        for code, line in card.lines.items()
    }


def _verification(draft, table):
    """Return the units and changed lines in the form. What it doubts is not passed in silence."""
    season = season_of(draft.units, draft.items)
    vars(season).update(
        rules=regulation(),
        role=Role.COUNCIL,
        ledger=None,
        enterable_bodies={},
        is_stage_allowed=lambda _: True,
        reprimands_of=lambda _: [],
        card_of=lambda unit: Scorecard.folded(Scorecard.stream_id(season.season, unit), ()).but(
            stage=CardStage.AGREED, leaves=season.leaves_of(unit), counting=draft.agreed[unit]
        ),
    )
    season.groups_of = lambda unit: {TOTAL_LINE: CriteriaGroup("", (*season.leaves_of(unit),))}
    season.card_with_groups = lambda unit: FormContext.card_with_groups(season, unit)
    form = verifications.fill(table, season, [])
    filled = FormInput(form.typed)
    figures = {(unit, None): True for unit in filled.typed.get("units", ())}
    for n in filled.row_numbers("lines"):
        unit, code, to = (filled.value(f"lines.{n}.{of}") for of in ("unit", "criterion", "points"))
        figures |= {(unit, code): Decimal(to.replace(",", "."))} if unit else {}
    return figures, [*table.faults, *(FileFault(draft.file, 0, "", says) for says in form.doubts)]
