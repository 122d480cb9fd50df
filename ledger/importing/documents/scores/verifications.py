"""Prefill a verification (thẩm định) from a table of points by criterion, or of totals.

In a verification, the council or its secretariat checks the scores that the clusters gave.
A card is a scorecard, a line is a criterion, a figure is its points, and a paper is a document.
To take a unit is to add it to the form, with the lines that differ from the ledger.
"""

from collections.abc import Collection, Mapping
from copy import deepcopy
from dataclasses import replace
from decimal import Decimal
from functools import cached_property, partial

from ledger.acts.scoring.verification import VERIFY
from ledger.aggregates.scorecard import CardStage, Layer, Scorecard
from ledger.aggregates.scorecard.stages import only_council_changes
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import GIVEN
from ledger.exports.workbooks.sheet import Tab
from ledger.importing.documents.filled_form import (
    KINDS,
    STOPPED,
    FileDifference,
    FileKind,
    FilledForm,
)
from ledger.importing.documents.plan import FilePlan, Key
from ledger.importing.documents.resent import verifications as resent
from ledger.importing.documents.scores import reviews
from ledger.importing.documents.scores.cards import COLUMNS, ReadCard, ReadLine, line_of, read_cards
from ledger.importing.documents.scores.deductions import Deductions, NotedCell
from ledger.importing.documents.scores.group_lines import PaperLines, paper_lines
from ledger.importing.documents.scores.totals import NO_REASON, TotalsTable, prose_totals
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.kernel.values import viet
from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.tables.answers import Preview
from ledger.tables.candidates import NO
from ledger.tables.cells import words
from ledger.tables.files.sheets import Cell, Sheet
from ledger.tables.headings import LOOKED_AT, is_figure, plain
from ledger.tables.paper_head import TableHead
from ledger.tables.scores.unit_columns import REVIEWED, may_hold
from ledger.tables.table import TableReading, read_sheets

ACT = VERIFY
_POINTS = "(?:cot )?(?:tong )?(?:so )?(?:diem |ket qua )?(?:do |cua |sau )?"
_VERIFIED = re.compile(
    _POINTS + "(?:(?:co quan )?(?:thuong truc|hoi dong|phong) [a-z ]{0,30})?tham dinh"
)
_OF_CLUSTER = re.compile(
    _POINTS + "(?:(?:cum|khoi|cum khoi)(?: truong| thi dua)? "
    "(?:cham|danh gia|de nghi|ra soat|tham dinh|thong nhat)|thong nhat|ra soat)"
)
_ABOVE_CLUSTERS = re.compile("(?:co quan )?thuong truc|hoi dong|(?:van )?phong|so |ban ")
_LINES = {TOTAL_LINE: "tổng điểm", TARIFF_LINE: "điểm trừ"}
_LAYERS = {_VERIFIED: "council", _OF_CLUSTER: "agreed"}
"""The layer of each column of a verification's totals."""


def is_verification(sheet: Sheet, head: TableHead, *, is_review: bool) -> bool:
    """Return whether a sheet is a verification; a cluster's review may be «thẩm định» too.

    A verification has the cluster's points beside its own, or comes from a body above the clusters.
    """
    rows = [row.cells or () for row in sheet.rows[:LOOKED_AT]]
    figure_columns = {
        column for cells in rows for column, cell in enumerate(cells) if is_figure(cell)
    }
    headings = {
        _plain_text(cell)
        for cells in rows
        for column, cell in enumerate(cells)
        if column in figure_columns
    }
    has_column = any(map(_VERIFIED.fullmatch, headings))
    if has_column and any(_OF_CLUSTER.fullmatch(text) and "cham" in text for text in headings):
        return True
    is_heads = re.search("(?:cum|khoi) truong(?! hoc| mam| tieu)", plain(" ".join(head.lines)))
    is_above = _ABOVE_CLUSTERS.match(plain(head.issuer)) and not is_heads
    return bool(is_above) and (has_column or (is_review and "tham dinh" in plain(head.title)))


def fill(
    table: TableReading, choices: Choices, typed_fields: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Return the form with the table's units, of any cluster, and the lines that differ."""
    names = choices.named_in_season(*choices.names_of_units, *choices.names("unit"))
    cluster_units, choices.names_of_units = choices.names_of_units, names
    cards, before = ({}, {}) if prose_totals(table, choices) else _read_layers(table, choices)
    paper = _Verification(table, choices)
    totals = {} if cards else paper.totals.read(_LAYERS)
    if plan:
        figures = {
            unit: {TOTAL_LINE: layers.get("council", layers.get(None))}
            for unit, layers in totals.items()
        }
        figures |= {
            unit: {c: line.figure for c, line in card.lines.items()} for unit, card in cards.items()
        }
        paper.recorded = resent.compare(
            plan, figures, lambda key: f"{names[key[0]]}, {_LINES.get(key[1], key[1])}",
            is_whole=not table.faults,
        )  # fmt: skip
    for unit in () if plan and plan.goes_on else names:
        if unit in cards:
            paper.take(unit, cards[unit], before.get(unit))
        elif unit in totals:
            paper.take_total(unit, totals[unit])
    form, file_units = paper.form, {*cards, *totals}
    is_read = file_units and not (plan and plan.goes_on)
    if is_read and (
        absent := [
            name for unit, name in names.items() if unit not in file_units and choices.takes(unit)
        ]
    ):
        form.read.append(f"bảng không có {', '.join(absent)}; phiếu vẫn chờ thẩm định")
    if not cluster_units.keys() >= file_units:
        paper.fields.append(("all_clusters", "1"))
    kept_fields = (
        (name, value)
        for name, value in typed_fields
        if not name.startswith(("units", "lines.", "all_clusters", "on_behalf_of"))
    )
    form.typed = [*kept_fields, *(("units", unit) for unit in paper.units), *paper.fields]
    form.reason = NO_REASON if totals else ""
    form.is_empty = not paper.units
    form.is_known = bool(file_units) and form.is_empty and not (table.faults or form.doubts)
    return form


def _plain_text(cell: Cell) -> str:
    return plain(words(cell))


def _read_layers(
    table: TableReading, choices: Choices
) -> tuple[dict[str, ReadCard], dict[str, ReadCard]]:
    """Return by unit the verified points, and the cluster's if they stand beside them."""
    verified_answers, cluster_answers = _columns_meant(table, choices)
    second_reading = _separate_reading(table, cluster_answers)
    before = read_cards(second_reading, choices, "", REVIEWED) if cluster_answers else {}
    user_answers = table.answers
    table.answers = user_answers._replace(chosen=(*verified_answers.items(), *user_answers.chosen))
    cards = read_cards(table, choices, "", REVIEWED)
    for sheet, other in (
        zip(table.sheets.sheets, second_reading.sheets.sheets, strict=True) if before else ()
    ):
        meanings = dict.fromkeys(other.grid.meanings, "Điểm cụm, khối chấm")
        sheet.grid.meanings = meanings | sheet.grid.meanings
    if user_answers.preview:  # nobody was asked
        for key in verified_answers.keys() - dict(user_answers.chosen).keys():
            user_answers.preview.answered.pop(key, None)
    for says in [says for says in table.remarks if before and says.startswith("bỏ qua cột")]:
        headings = (plain(label.rpartition(": ")[2]) for label in re.findall("«(.*?)»", says))
        if all(map(_OF_CLUSTER.fullmatch, headings)):
            table.remarks.remove(says)
    return cards, before


def _separate_reading(table: TableReading, answers: Mapping[str, str]) -> TableReading:
    """Return another reading of the file, of which the preview shows nothing."""
    sheets = tuple(replace(s, grid=deepcopy(s.grid)) for s in table.sheets.sheets)
    choices = (*table.answers.chosen, *answers.items())
    new_answers = table.answers._replace(chosen=choices, preview=Preview())
    return read_sheets(replace(table.sheets, sheets=sheets), COLUMNS, new_answers, {}, table.years)


def _columns_meant(table: TableReading, choices: Choices) -> list[dict[str, str]]:
    """Return two sets of answers: one picks the verified points' column, one the cluster's.

    The table reader sees both columns as reviews, and asks which to read. If a third column
    could be meant, the question is left to the user.
    """
    read_cards(reading := _separate_reading(table, {}), choices, "", REVIEWED)
    answered_faults = reading.answers.preview.answered.values() if reading.answers.preview else ()
    questions = (*reading.questions, *(fault.asked for fault in answered_faults if fault.asked))
    verified_answers: dict[str, str] = {}
    cluster_answers: dict[str, str] = {}
    for question in questions:
        if REVIEWED not in question.asks:
            continue
        if not all(key == NO or _is_known(plain(label)) for key, label in question.choices):
            continue
        for pattern, answers in ((_VERIFIED, verified_answers), (_OF_CLUSTER, cluster_answers)):
            fitting = [key for key, label in question.choices if pattern.fullmatch(plain(label))]
            if len(fitting) == 1:
                answers[question.key] = fitting[0]
    return [verified_answers, cluster_answers]


def _is_known(heading: str) -> bool:
    is_layer = _VERIFIED.fullmatch(heading) or _OF_CLUSTER.fullmatch(heading)
    return bool(is_layer) or not may_hold(heading.removeprefix("cot "), REVIEWED)


class _Verification:
    """Collects the units that a table verifies, and the fields of the lines that it changes."""

    def __init__(self, table: TableReading, choices: Choices) -> None:
        self._table, self._choices, self._names = table, choices, choices.names_of_units
        self.form = FilledForm(())
        self._ask = partial(self.form.ask, table)
        self.units: list[str] = []
        self.fields: list[tuple[str, str]] = []
        self.totals = TotalsTable(table, choices, self.form)
        self.recorded: Collection[Key] = ()
        """The lines recorded from this document with other points; they need a correction."""

    @cached_property
    def is_councils(self) -> bool:
        """Return whether the council itself changed the points; a clerk is asked, once."""
        choices = self._choices
        if not choices.entered:
            return choices.role is Role.COUNCIL
        options = {code: f"{name} (kèm bản đã ký)" for code, name in choices.entered.items()}
        if not only_council_changes(choices.rules):
            options = {NO: Role.STANDING_BODY.called(choices.rules.names), **options}
        if (body := self._ask("noi-tham-dinh", "Nơi đã đổi điểm", options)) != NO:
            self.fields.append(("on_behalf_of", body))
        return body != NO

    def take_total(self, unit: str, totals: Mapping[str | None, Decimal]) -> None:
        """Take a unit's total, and what else the paper states of it; the other lines stay."""
        card = self._choices.card_of(unit)
        now, agreed_total = card.sum(Layer.COUNCIL)[0], card.sum(Layer.AGREED)[0]
        total = totals.get("council", totals.get(None))
        if agreed_total is not None and totals.get("agreed", agreed_total) not in {
            agreed_total,
            now,
        }:
            self._differs(unit, f"sổ ghi {viet(agreed_total)}, bảng ghi {viet(totals['agreed'])}")
        if total is None or now is None:
            self.form.leave(
                self._names[unit], "bảng không có điểm thẩm định" if now else card.why_not_waiting
            )
            return
        if total != now and not self._is_open(unit, card):
            return
        reason = self.totals.reasons.get(unit, "")
        figures = card.figures(Layer.COUNCIL)
        lines = {code: line_of(figures[code], reason) for code in card.leaves}
        lines |= self.totals.lines(unit, total) if card.is_determinable(self._choices.rules) else {}
        self._record(unit, ReadCard(card.leaves, lines, is_from_ledger=True), f"{viet(total)} điểm")

    def take(self, unit: str, file_card: ReadCard, cluster_card: ReadCard | None) -> None:
        """Take a unit's lines; a blank cell leaves its line as it is."""
        card = self._choices.card_of(unit)
        if card.is_total_only:
            total = self.totals.of_lines(unit, file_card)
            self.take_total(unit, {} if total is None else {None: total})
            return
        now, agreed_points = card.figures(Layer.COUNCIL), card.figures(Layer.AGREED)
        for code, line in cluster_card.lines.items() if cluster_card else ():
            if code in agreed_points and line.figure not in {None, agreed_points[code], now[code]}:
                difference = f"sổ ghi {viet(agreed_points[code])}, bảng ghi {viet(line.figure)}"
                self._differs(unit, f"{code} {difference}")
        if file_card.is_stopped or any(line.figure is None for line in file_card.lines.values()):
            self.form.leave(self._names[unit], STOPPED)
        else:
            self._record(unit, file_card, next(file_card.says()))

    def _is_open(self, unit: str, card: Scorecard) -> bool:
        """Return whether a card has come far enough for a change; if not, say so."""
        if not (is_open := card.is_determinable(self._choices.rules)):
            self.form.leave(self._names[unit], card.why_not_waiting)
        return is_open

    def _record(self, unit: str, file_card: ReadCard, says: str) -> None:
        """Take the lines that differ from the ledger's, and those that have a paper deducted."""
        choices, name = self._choices, self._names[unit]
        card = choices.card_with_groups(unit)
        file_lines = paper_lines(card, Layer.COUNCIL, file_card)
        changed_codes = {
            code
            for code, line in file_lines.lines.items()
            if line.figure != file_lines.now.get(code)
        }
        if changed_codes and not self._is_open(unit, card):
            return
        deductions = Deductions(self._table, choices, self.form, unit, in_steps=False)
        open_lines = file_lines.lines if card.is_determinable(choices.rules) else {}
        if (
            cells := deductions.cells(
                open_lines, {**card.leaves, **file_lines.groups}, file_lines.now
            )
        ) is None:
            return
        changed_codes |= {code for code, cell in cells.items() if cell.shares}
        changed_codes -= {code for its_unit, code in self.recorded if its_unit == unit}
        lines = {code: line for code, line in open_lines.items() if code in changed_codes}
        if lines and not self.is_councils and (council_codes := card.decided_by_council(lines)):
            self.form.leave(
                self._names[unit],
                f"bảng khác điểm Hội đồng đã quyết định ở {', '.join(council_codes)}",
            )
        elif lines or card.waits_for_council(choices.rules):
            self.units.append(unit)
            self.form.read.append(f"{name}: {says}, {'khác' if lines else 'khớp'} với sổ")
            self._put(unit, file_lines, lines, cells)
        elif card.stage is CardStage.VERIFIED:
            self.form.read.append(f"{name}: khớp với sổ, không ghi lại vì {card.why_not_waiting}")
        else:
            self.form.leave(self._names[unit], card.why_not_waiting)

    def _put(
        self,
        unit: str,
        stated: PaperLines,
        lines: Mapping[str, ReadLine],
        cells: Mapping[str, NotedCell],
    ) -> None:
        name, now = self._names[unit], stated.seen
        for code, line in lines.items():
            row, label = f"lines.{len(self.form.sent)}.", f"{name}, {_LINES.get(code, code)}"
            self.form.sent.append(FileDifference(label, viet(now.get(code)), viet(line.figure)))
            values = {GIVEN: "unit criterion seen", "unit": unit, "criterion": code}
            values |= {"seen": str(now.get(code, "")), "points": line.points}
            cell = cells.get(code)
            values |= cell.fields if cell else {}
            values |= stated.itemises(code, label, f"da-tinh-{unit}-{code}", self._ask)
            for index, share in enumerate(cell.shares if cell else ()):
                values |= {
                    f"reprimands.{index}.{part}": value for part, value in share.fields.items()
                }
            if line.note:
                question = f"ly-do-{unit}-{code}", f"Lý do ({label})"
                values["reason"] = self._ask(*question, kind="line", first=line.note)
            elif cell and cell.shares and cell.rest == cell.was:
                values["reason"] = "; ".join(share.reason for share in cell.shares)
            if not values.get("reason"):
                self.form.reason_in = (*self.form.reason_in, f"{row}reason")
            self.fields += [(row + part, value) for part, value in values.items()]

    def _differs(self, unit: str, difference: str) -> None:
        name = self._names[unit]
        self.form.doubts.append(f"điểm cụm, khối chấm cho {name} khác với sổ: {difference}")


def _to_verify(choices: Choices) -> Tab:
    tab = KINDS[reviews.ACT].to_fill(choices)
    return Tab("Thẩm định", tab.columns, tab.rows)


KINDS[ACT] = FileKind(
    ACT, "điểm thẩm định", COLUMNS, fill, has_layouts=True, template=_to_verify, is_planned=True
)
