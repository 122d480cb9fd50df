"""Prefill a verification (thẩm định) from a table of points by criterion, or of totals.

In a verification, the council or its secretariat checks the scores that the clusters (groups of
competing units) gave. The table often has both "layers" of points side by side. It is then read
twice: the verified points fill the form, and the cluster's are only compared with the ledger.

A card is a scorecard, a line is a criterion, a figure is its points, and a paper is a document.
To take a unit is to add it to the form, with the lines that differ from the ledger; to postpone it
is to leave it out with a reason. `choices` looks up the ledger's state, and `plan` compares the
file with earlier imports of its document. The preview shows `form.read` (summary), `form.doubts`
(warnings) and `form.sent` (differences). `_ask` adds a question and returns its current answer.
"""

from collections.abc import Collection, Mapping
from copy import deepcopy
from dataclasses import replace
from datetime import date
from decimal import Decimal
from functools import cached_property, partial

from ledger.acts.scoring.verification import VERIFY
from ledger.aggregates.scorecard import CardStage, Layer, Scorecard
from ledger.aggregates.scorecard.stages import only_council_changes
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import PREFILLED_MARKER
from ledger.exports.workbooks.sheet import Tab
from ledger.importing.documents.filled_form import (
    FILE_KINDS,
    UNUSABLE_CELL_MESSAGE,
    FileDifference,
    FileKind,
    FilledForm,
)
from ledger.importing.documents.plan import FilePlan, Key
from ledger.importing.documents.resent import verifications as resent
from ledger.importing.documents.scores import reviews
from ledger.importing.documents.scores.cards import (
    COLUMNS,
    FileLine,
    FileScorecard,
    line_of,
    read_cards,
)
from ledger.importing.documents.scores.deductions import Deductions, NotedCell
from ledger.importing.documents.scores.group_lines import PaperLines, paper_lines
from ledger.importing.documents.scores.totals import NO_REASON, TotalsTable, prose_totals
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.kernel.values import viet
from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.tables.answers import Preview
from ledger.tables.cells import cell_text
from ledger.tables.choice_questions import NO
from ledger.tables.files.sheets import Cell, Sheet
from ledger.tables.headings import HEADER_SEARCH_ROWS, is_figure, normalised_text
from ledger.tables.paper_head import TableHead
from ledger.tables.scores.unit_columns import REVIEW_LAYER, may_hold_layer
from ledger.tables.table import TableReading, read_sheets

ACT = VERIFY
# In text without accents: headings such as "points verified by the council" and "points given by
# the cluster", and the names of bodies above the clusters (secretariat, council, office).
_POINTS = "(?:cot )?(?:tong )?(?:so )?(?:diem |ket qua )?(?:do |cua |sau )?"
_VERIFIED_HEADING = re.compile(
    _POINTS + "(?:(?:co quan )?(?:thuong truc|hoi dong|phong) [a-z ]{0,30})?tham dinh"
)
_CLUSTER_HEADING = re.compile(
    _POINTS + "(?:(?:cum|khoi|cum khoi)(?: truong| thi dua)? "
    "(?:cham|danh gia|de nghi|ra soat|tham dinh|thong nhat)|thong nhat|ra soat)"
)
_ABOVE_CLUSTERS = re.compile("(?:co quan )?thuong truc|hoi dong|(?:van )?phong|so |ban ")
_LINES = {TOTAL_LINE: "tổng điểm", TARIFF_LINE: "điểm trừ"}
_LAYERS = {_VERIFIED_HEADING: "council", _CLUSTER_HEADING: "agreed"}
"""The layer of each column of a verification's totals."""


def is_verification(sheet: Sheet, head: TableHead, *, is_review: bool) -> bool:
    """Return whether a sheet is a verification; a cluster's review may be «thẩm định» too.

    A verification has a column of verified points beside the cluster's. Or it comes from a body
    above the clusters, and has that column or is a review with «thẩm định» in its title.
    """
    rows = [row.cells or () for row in sheet.rows[:HEADER_SEARCH_ROWS]]
    figure_columns = {
        column for cells in rows for column, cell in enumerate(cells) if is_figure(cell)
    }
    headings = {
        _plain_text(cell)
        for cells in rows
        for column, cell in enumerate(cells)
        if column in figure_columns
    }
    has_column = any(map(_VERIFIED_HEADING.fullmatch, headings))
    if has_column and any(_CLUSTER_HEADING.fullmatch(text) and "cham" in text for text in headings):
        return True
    # Whether the letterhead or title names a cluster's head; «khối trường học» only looks alike.
    is_heads = re.search(
        "(?:cum|khoi) truong(?! hoc| mam| tieu)", normalised_text(" ".join(head.lines))
    )
    is_above = _ABOVE_CLUSTERS.match(normalised_text(head.issuer)) and not is_heads
    return bool(is_above) and (
        has_column or (is_review and "tham dinh" in normalised_text(head.title))
    )


def fill(
    table: TableReading, choices: Choices, typed_fields: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Return the form with the table's units, of any cluster, and the lines that differ."""
    names = choices.named_in_season(*choices.names_of_units, *choices.names("unit"))
    cluster_units = choices.names_of_units
    choices.names_of_units = names
    cards, cluster_cards = (
        ({}, {}) if prose_totals(table, choices) else _read_layers(table, choices)
    )
    verification = _VerificationFormBuilder(table, choices)
    totals = {} if cards else verification.totals.read(_LAYERS)
    if plan:
        figures = {unit: {TOTAL_LINE: _verified_total(layers)} for unit, layers in totals.items()}
        figures |= {
            unit: {c: line.figure for c, line in card.lines.items()} for unit, card in cards.items()
        }
        verification.lines_to_correct = resent.compare(
            plan, figures, lambda key: f"{names[key[0]]}, {_LINES.get(key[1], key[1])}",
            is_whole=not table.faults,
        )  # fmt: skip
    form, file_units = verification.form, {*cards, *totals}
    corrections_come_first = plan and plan.has_more_to_record
    if file_units and not corrections_come_first:
        choices = verification.go_to_day(plan.day, file_units) if plan else choices
        for unit in names:
            if unit in cards:
                verification.take(unit, cards[unit], cluster_cards.get(unit))
            elif unit in totals:
                verification.take_total(unit, totals[unit])
        absent = [
            names[unit]
            for unit in names
            if unit not in file_units and choices.is_stage_allowed(unit)
        ]
        if absent:
            form.read.append(f"bảng không có {', '.join(absent)}; phiếu vẫn chờ thẩm định")
    if not cluster_units.keys() >= file_units:
        verification.fields.append(("all_clusters", "1"))
    kept_fields = (
        (name, value)
        for name, value in typed_fields
        if not name.startswith(("units", "lines.", "all_clusters", "on_behalf_of"))
    )
    form.typed = [
        *kept_fields,
        *(("units", unit) for unit in verification.units),
        *verification.fields,
    ]
    form.reason = NO_REASON if totals else ""
    form.is_empty = not verification.units
    form.is_known = bool(file_units) and form.is_empty and not (table.faults or form.doubts)
    return form


def _verified_total(totals_by_layer: Mapping[str | None, Decimal]) -> Decimal | None:
    """Return the council's total, or else the total whose heading names no layer."""
    return totals_by_layer.get("council", totals_by_layer.get(None))


def _plain_text(cell: Cell) -> str:
    return normalised_text(cell_text(cell))


def _read_layers(
    table: TableReading, choices: Choices
) -> tuple[dict[str, FileScorecard], dict[str, FileScorecard]]:
    """Return by unit the verified points, and the cluster's if they stand beside them."""
    verified_answers, cluster_answers = _column_answers(table, choices)
    second_reading = _separate_reading(table, cluster_answers)
    cluster_cards = read_cards(second_reading, choices, "", REVIEW_LAYER) if cluster_answers else {}
    user_answers = table.answers
    table.answers = user_answers._replace(chosen=(*verified_answers.items(), *user_answers.chosen))
    cards = read_cards(table, choices, "", REVIEW_LAYER)
    if cluster_cards:
        for sheet, other in zip(table.sheets.sheets, second_reading.sheets.sheets, strict=True):
            meanings = dict.fromkeys(other.grid.meanings, "Điểm cụm, khối chấm")
            sheet.grid.meanings = meanings | sheet.grid.meanings
    if user_answers.preview:  # hide the questions that were answered automatically
        for key in verified_answers.keys() - dict(user_answers.chosen).keys():
            user_answers.preview.answered.pop(key, None)
    if cluster_cards:  # the main reading skipped their column, but it was read after all
        table.remarks[:] = [says for says in table.remarks if not _skips_cluster_column(says)]
    return cards, cluster_cards


def _skips_cluster_column(remark: str) -> bool:
    """Return whether a remark is «bỏ qua cột» (column skipped), for the cluster's points only."""
    if not remark.startswith("bỏ qua cột"):
        return False
    headings = (label.rpartition(": ")[2] for label in re.findall("«(.*?)»", remark))
    return all(_CLUSTER_HEADING.fullmatch(normalised_text(heading)) for heading in headings)


def _separate_reading(table: TableReading, answers: Mapping[str, str]) -> TableReading:
    """Return another reading of the file, of which the preview shows nothing."""
    sheets = tuple(replace(s, grid=deepcopy(s.grid)) for s in table.sheets.sheets)
    choices = (*table.answers.chosen, *answers.items())
    new_answers = table.answers._replace(chosen=choices, preview=Preview())
    return read_sheets(replace(table.sheets, sheets=sheets), COLUMNS, new_answers, {}, table.years)


def _column_answers(table: TableReading, choices: Choices) -> list[dict[str, str]]:
    """Return two sets of answers: one picks the verified points' column, one the cluster's.

    The table reader sees both columns as reviews, and asks which to read. If a third column
    could be meant, the question is left to the user.
    """
    reading = _separate_reading(table, {})
    read_cards(reading, choices, "", REVIEW_LAYER)  # only to collect its questions
    answered_faults = reading.answers.preview.answered.values() if reading.answers.preview else ()
    questions = (*reading.questions, *(fault.asked for fault in answered_faults if fault.asked))
    verified_answers: dict[str, str] = {}
    cluster_answers: dict[str, str] = {}
    for question in questions:
        if REVIEW_LAYER not in question.asks:
            continue
        if not all(
            key == NO or _is_unambiguous_heading(normalised_text(label))
            for key, label in question.choices
        ):
            continue
        for pattern, answers in (
            (_VERIFIED_HEADING, verified_answers),
            (_CLUSTER_HEADING, cluster_answers),
        ):
            fitting = [
                key for key, label in question.choices if pattern.fullmatch(normalised_text(label))
            ]
            if len(fitting) == 1:
                answers[question.key] = fitting[0]
    return [verified_answers, cluster_answers]


def _is_unambiguous_heading(heading: str) -> bool:
    is_layer = _VERIFIED_HEADING.fullmatch(heading) or _CLUSTER_HEADING.fullmatch(heading)
    return bool(is_layer) or not may_hold_layer(heading.removeprefix("cot "), REVIEW_LAYER)


class _VerificationFormBuilder:
    """Collects the units that a table verifies, and the fields of the lines that it changes."""

    def __init__(self, table: TableReading, choices: Choices) -> None:
        self._table, self._choices, self._names = table, choices, choices.names_of_units
        self.form = FilledForm(())
        self._ask = partial(self.form.ask, table)
        self.units: list[str] = []
        self.fields: list[tuple[str, str]] = []
        self.totals = TotalsTable(table, choices, self.form)
        self.lines_to_correct: Collection[Key] = ()
        """The lines recorded from this document with other points; they need a correction."""

    @cached_property
    def is_by_council(self) -> bool:
        """Return whether the council itself changed the points; a clerk is asked, once."""
        choices = self._choices
        if not choices.enterable_bodies:
            return choices.role is Role.COUNCIL
        options = {
            code: f"{name} (kèm bản đã ký)" for code, name in choices.enterable_bodies.items()
        }
        if not only_council_changes(choices.rules):
            options = {NO: Role.STANDING_BODY.called(choices.rules.names), **options}
        if (body := self._ask("noi-tham-dinh", "Nơi đã đổi điểm", options)) != NO:
            self.fields.append(("on_behalf_of", body))
        return body != NO

    def go_to_day(self, day: date | None, units: Collection[str]) -> Choices:
        """Continue with the scorecards of `units` as they were on the document's day."""
        self._choices = self.totals.choices = self._choices.on_day(day, units)
        return self._choices

    def take_total(self, unit: str, totals: Mapping[str | None, Decimal]) -> None:
        """Take a unit's total, and what else the paper states of it; the other lines stay."""
        card = self._choices.card_of(unit)
        current_total, _ = card.total_and_missing(Layer.COUNCIL)
        agreed_total, _ = card.total_and_missing(Layer.AGREED)
        file_total = _verified_total(totals)
        agreed_in_file = totals.get("agreed", agreed_total)
        if agreed_total is not None and agreed_in_file not in {agreed_total, current_total}:
            self._note_cluster_difference(
                unit, f"sổ ghi {viet(agreed_total)}, bảng ghi {viet(totals['agreed'])}"
            )
        if file_total is None or current_total is None:
            has_total = current_total is not None
            obstacle = "bảng không có điểm thẩm định" if has_total else card.why_not_waiting
            self.form.postpone(self._names[unit], obstacle)
            return
        if file_total != current_total and not self._is_open(unit, card):
            return
        reason = self.totals.reasons.get(unit, "")
        figures = card.figures(Layer.COUNCIL)
        lines = {code: line_of(figures[code], reason) for code in card.leaves}
        if card.is_determinable(self._choices.rules):  # the cluster has finished with it
            lines |= self.totals.stated_lines(unit, file_total)
        file_card = FileScorecard(card.leaves, lines, is_from_ledger=True)
        self._take_changed_lines(unit, file_card, f"{viet(file_total)} điểm")

    def take(self, unit: str, file_card: FileScorecard, cluster_card: FileScorecard | None) -> None:
        """Take a unit's lines; a blank cell leaves its line as it is."""
        card = self._choices.card_of(unit)
        if card.is_total_only:
            total = self.totals.sum_of_lines(unit, file_card)
            self.take_total(unit, {} if total is None else {None: total})
            return
        now, agreed_points = card.figures(Layer.COUNCIL), card.figures(Layer.AGREED)
        for code, line in cluster_card.lines.items() if cluster_card else ():
            if code in agreed_points and line.figure not in {None, agreed_points[code], now[code]}:
                difference = f"sổ ghi {viet(agreed_points[code])}, bảng ghi {viet(line.figure)}"
                self._note_cluster_difference(unit, f"{code} {difference}")
        if file_card.is_stopped or any(line.figure is None for line in file_card.lines.values()):
            self.form.postpone(self._names[unit], UNUSABLE_CELL_MESSAGE)
        else:
            self._take_changed_lines(unit, file_card, next(file_card.preview_notes()))

    def _is_open(self, unit: str, card: Scorecard) -> bool:
        """Return whether the cluster has finished with a scorecard; if not, postpone the unit."""
        if not (is_open := card.is_determinable(self._choices.rules)):
            self.form.postpone(self._names[unit], card.why_not_waiting)
        return is_open

    def _take_changed_lines(self, unit: str, file_card: FileScorecard, says: str) -> None:
        """Add a unit with the lines that differ from the ledger's or that deduct a reprimand.

        A unit without such lines is added only if its scorecard awaits verification.
        """
        choices, name = self._choices, self._names[unit]
        card = choices.card_with_groups(unit)
        file_lines = paper_lines(card, Layer.COUNCIL, file_card)
        changed_codes = {
            code
            for code, line in file_lines.lines.items()
            if line.figure != file_lines.points_before_line.get(code)
        }
        if changed_codes and not self._is_open(unit, card):
            return
        deductions = Deductions(self._table, choices, self.form, unit, in_steps=False)
        open_lines = file_lines.lines if card.is_determinable(choices.rules) else {}
        cells = deductions.cells(
            open_lines, {**card.leaves, **file_lines.groups}, file_lines.points_before_line
        )
        if cells is None:  # a reprimand's amount is unknown, or does not fit
            return
        changed_codes |= {code for code, cell in cells.items() if cell.shares}
        changed_codes -= {code for its_unit, code in self.lines_to_correct if its_unit == unit}
        lines = {code: line for code, line in open_lines.items() if code in changed_codes}
        secretariat_changes_points = lines and not self.is_by_council
        if secretariat_changes_points and (council_codes := card.decided_by_council(lines)):
            # It may not overrule the council. The message names the lines that the council decided.
            self.form.postpone(
                self._names[unit],
                f"bảng khác điểm Hội đồng đã quyết định ở {', '.join(council_codes)}",
            )
        elif lines or card.waits_for_council(choices.rules):  # matching points are verified too
            self.units.append(unit)
            self.form.read.append(f"{name}: {says}, {'khác' if lines else 'khớp'} với sổ")
            self._put(unit, file_lines, lines, cells)
        elif card.stage is CardStage.VERIFIED:
            self.form.read.append(f"{name}: khớp với sổ, không ghi lại vì {card.why_not_waiting}")
        else:
            self.form.postpone(self._names[unit], card.why_not_waiting)

    def _put(
        self,
        unit: str,
        stated: PaperLines,
        lines: Mapping[str, FileLine],
        cells: Mapping[str, NotedCell],
    ) -> None:
        """Add a form row per line. `seen` is the old points; `cell.shares` are its reprimands."""
        name, now = self._names[unit], stated.points_before_command
        for code, line in lines.items():
            row, label = f"lines.{len(self.form.sent)}.", f"{name}, {_LINES.get(code, code)}"
            self.form.sent.append(FileDifference(label, viet(now.get(code)), viet(line.figure)))
            values = {PREFILLED_MARKER: "unit criterion seen", "unit": unit, "criterion": code}
            values |= {"seen": str(now.get(code, "")), "points": line.points}
            cell = cells.get(code)
            values |= cell.fields if cell else {}
            values |= stated.itemises_field(code, label, f"da-tinh-{unit}-{code}", self._ask)
            for index, share in enumerate(cell.shares if cell else ()):
                values |= {
                    f"reprimands.{index}.{part}": value for part, value in share.fields.items()
                }
            if line.note:
                key, question = f"ly-do-{unit}-{code}", f"Lý do ({label})"
                values["reason"] = self._ask(key, question, kind="line", first=line.note)
            elif cell and cell.shares and cell.before_deductions == cell.before:
                # The reprimands account for the whole change, so they are its reason.
                values["reason"] = "; ".join(share.reason for share in cell.shares)
            if not values.get("reason"):
                self.form.reason_in = (*self.form.reason_in, f"{row}reason")
            self.fields += [(row + part, value) for part, value in values.items()]

    def _note_cluster_difference(self, unit: str, difference: str) -> None:
        name = self._names[unit]
        self.form.doubts.append(f"điểm cụm, khối chấm cho {name} khác với sổ: {difference}")


def _verification_template(choices: Choices) -> Tab:
    tab = FILE_KINDS[reviews.ACT].blank_template(choices)
    return Tab("Thẩm định", tab.columns, tab.rows)


FILE_KINDS[ACT] = FileKind(
    ACT,
    "điểm thẩm định",
    COLUMNS,
    fill,
    has_layouts=True,
    template=_verification_template,
    is_planned=True,
)
