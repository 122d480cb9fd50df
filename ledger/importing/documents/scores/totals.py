"""Read a document that gives each unit's total, and perhaps subtotals for groups of criteria.

A layer is the stage that a total belongs to: "own" (self-score), "review", "agreed" or
"council"; None if the heading names none. Parts are the subtotal, bonus and penalty columns.
A changed total is attributed to a criterion (`line`) where the stated reason allows it.

Criteria form a tree of groups and "leaves"; a "figure" is the points of one, and `TOTAL_LINE` is
the code for the total. `choices` gives the ledger's units, criteria and scorecards. `form` collects
what the user's preview shows: what was `read`, warnings (`doubts`) and questions.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from decimal import Decimal

from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.filled_form import FilledForm
from ledger.importing.documents.minutes.nominees import paragraphs_of
from ledger.importing.documents.minutes.prose_totals import sentences_of, totals_in_prose
from ledger.importing.documents.scores.cards import FileLine, FileScorecard, line_of
from ledger.kernel import patterns as re
from ledger.kernel.values import viet
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import inner_first, rest_of
from ledger.tables.headings import normalised_text
from ledger.tables.summary.columns import FigureColumn
from ledger.tables.summary.group_headings import group_in_heading
from ledger.tables.summary.rows import ClusterSummary, SummaryRow, summary_on_page
from ledger.tables.table import TableReading
from ledger.text.cited_papers import read_note
from ledger.text.names import unit_named, units_mentioned

NO_REASON = "Văn bản không nêu lý do"
_LATEST_FIRST = ("council", "agreed", "review", None)
_PARTS = frozenset({"part", "bonus", "penalty"})
_CODE = r"\w+(?:\.\w+)*"
_CRITERIA = re.compile(
    rf"(?i)\b(?:tiêu chí|mục|tc)(?: số)? ?({_CODE}(?:(?:, | và ){_CODE})*)|\b([a-z]+(?:\.\w+)+)"
)
# In text without accents: "not sent", "adds or deducts points", and "not agreed, or only proposed".
_UNSENT = re.compile("(?:khong|chua) (?:gui|nop|tu cham|cham|co)")
_CHANGES = re.compile(r"\b(?:dieu chinh|cong|tru|nang|tang|giam|ha)\b.* diem\b")
_UNDECIDED = re.compile(
    r"\b(?:khong|chua) (?:nhat tri|thong nhat|dong y|chap nhan)|giu nguyen|de nghi"
)
_POINTS = re.compile(r"(?i)(?<![\w.,])(\d{1,6}(?:[.,]\d\d?)?) ?(?:điểm|đ)\b")


def criteria_named(note: str) -> set[str]:
    """Return what may be codes of criteria in a reason."""
    return {code for match in _CRITERIA.findall(note) for code in re.findall(_CODE, "".join(match))}


def criterion_named(note: str, codes: Collection[str], figures: Collection[Decimal]) -> str:
    """Return the only criterion that a reason names, if all points in it are among `figures`.

    >>> criterion_named("Trừ 1,5 điểm tiêu chí I.2: chậm 1 lần", ["I.2", "1"], [Decimal("1.5")])
    'I.2'
    >>> criterion_named("Trừ ở tiêu chí 1 và 2", ["1", "2"], [])
    ''
    >>> criterion_named("Trừ 2 điểm mục 1, và 1 điểm vì nộp muộn", ["1"], [Decimal(3)])
    ''
    """
    named_codes = criteria_named(note).intersection(codes)
    agrees = all(Decimal(n.replace(",", ".")) in figures for n in _POINTS.findall(note))
    return named_codes.pop() if len(named_codes) == 1 and agrees else ""


def prose_totals(table: TableReading, choices: Choices) -> list[tuple[str, Decimal]]:
    """Return the units and totals in the sentences of a paper that has no table."""
    sheets = [sheet for sheet in table.sheets.sheets if sheet.marks.is_prose]
    is_prose = len(sheets) == len(table.sheets.sheets)
    return [*totals_in_prose(paragraphs_of(sheets), choices.names_of_units)] if is_prose else []


class TotalsTable:
    """A table of totals, with the reason and the figures of groups that it has beside each unit."""

    def __init__(self, table: TableReading, choices: Choices, form: FilledForm) -> None:
        """Keep the table, and the form that takes its doubts and questions."""
        self._table, self.choices, self._form = table, choices, form
        self.reasons: dict[str | None, str] = {}
        self.parts: dict[str, dict[str, Decimal]] = {}
        """By unit and code, the figures of a row that add up to its total."""

    def read(
        self,
        layers_by_heading: Mapping[re.Pattern[str], str] = {},
        *,
        titled: str | None = None,
        is_sure: bool = True,
    ) -> dict[str, dict[str | None, Decimal]]:
        """Return the totals by unit and layer; empty if this is not a table of totals.

        `titled` is the layer for a total whose heading names none. Unless `is_sure`, unread
        numbers are taken to mean that this is another kind of table.
        """
        table, names = self._table, self.choices.names_of_units
        if sentence_totals := prose_totals(table, self.choices):
            return self._read_prose_totals(sentence_totals)
        if not (summary := summary_on_page(table, layers_by_heading)):
            return {}
        rows = {
            unit: (row, self._part_columns(unit, row))
            for row in summary.rows
            if (unit := unit_named(row.unit, names, keep_brackets=True))
        }
        # The table reader skips part columns, giving a cause. Those that we use are not unread.
        causes_of_parts = {
            row.table.skip_reason(column.column_index)
            for row, columns in rows.values()
            for column in columns
        }
        has_groups = any(
            column.kind == "part" for _, columns in rows.values() for column in columns
        )
        if summary.unread and not (is_sure or has_groups):
            return {}
        totals = dict[str, dict[str | None, Decimal]]()
        doubts = [*self._unread_doubts(summary, causes_of_parts)]
        for name, _, layer, points, _ in (figure for figure in summary.figures if not figure.group):
            if not (unit := unit_named(name, names, keep_brackets=True)):
                doubts.append(f"không đọc «{name}»: không phải tên đơn vị nào ở đây")
            elif totals.setdefault(unit, {}).setdefault(layer or titled, points) != points:
                return {}  # several figures of one unit are no total
        if totals:
            table.faults[:], table.remarks[:] = summary.faults, summary.remarks
            summary.note_in_preview(names)
            for name, reason in summary.reasons.items():
                self.reasons[unit_named(name, names, keep_brackets=True)] = reason
            for unit in (unit for unit in rows if unit in totals):
                doubts += self._take_parts(unit, *rows[unit], totals[unit])
            has_parts = any(self.parts.values())
            self._form.read.append(
                "bảng có điểm từng mục và tổng điểm" if has_parts else "bảng chỉ có tổng điểm"
            )
            self._form.doubts += dict.fromkeys(doubts)
        return totals

    def _unread_doubts(
        self, summary: ClusterSummary, ignored_causes: Collection[object]
    ) -> Iterator[str]:
        """Yield one warning for each cause of unread cells, naming the first such cell."""
        unsent_cells = {*self._unsent_cells(summary)}
        for cause, cells in summary.unread.items():
            unexplained_cells = [cell for cell in cells if cell not in unsent_cells]
            if unexplained_cells and cause not in ignored_causes:
                yield f"không đọc {unexplained_cells[0]}: {cause}"

    def _read_prose_totals(
        self, stated_totals: Sequence[tuple[str, Decimal]]
    ) -> dict[str, dict[str | None, Decimal]]:
        """Return the totals stated in sentences, leaving out units with conflicting totals."""
        totals = dict[str, dict[str | None, Decimal]]()
        for unit, total in stated_totals:
            totals.setdefault(unit, {None: total})
        for unit, total in stated_totals:
            if unit in totals and (first := totals[unit][None]) != total:
                reason = f"văn bản ghi cả {viet(first)} và {viet(total)} điểm"
                self._form.postpone(self.choices.names_of_units[unit], reason)
                del totals[unit]
        self._form.read.append("tổng điểm lấy theo phần lời của văn bản")
        return totals

    def _part_columns(self, unit: str, row: SummaryRow) -> dict[FigureColumn, str | None]:
        """Return the columns that are parts of a row's total, each with the code that it scores.

        A bonus or a deduction has no code if the criteria have no single place for it.
        """
        columns = [c for c in row.table.columns.figures.values() if c.kind in _PARTS]
        criteria = self.choices.criteria_of(unit) if columns else []
        leaves = self.choices.leaves_of(unit) if columns else {}
        leaves_under = {
            criterion.code: [criterion.code] for criterion in criteria if criterion.type
        }
        parents = {criterion.code: criterion.parent for criterion in criteria}
        for leaf in [*leaves_under]:
            ancestor = parents[leaf]
            while ancestor:
                leaves_under.setdefault(ancestor, []).append(leaf)
                ancestor = parents[ancestor]
        names = {
            criterion.code: criterion.name
            for criterion in criteria
            if criterion.code in leaves_under
        }
        codes = dict[FigureColumn, str | None]()
        for column in columns:
            # If the heading names no group, take the only top-level group of the column's kind.
            groups_of_kind = [
                group
                for group in names
                if not parents[group]
                and all(leaves[leaf].type == column.kind for leaf in leaves_under[group])
            ]
            only_of_kind = groups_of_kind[0] if len(groups_of_kind) == 1 else None
            if code := group_in_heading(column.group, names) or only_of_kind:
                has_one_leaf = len(leaves_under[code]) == 1
                codes[column] = leaves_under[code][0] if has_one_leaf else code
            elif column.kind != "part":
                codes[column] = code
        return codes

    def _take_parts(
        self,
        unit: str,
        row: SummaryRow,
        columns: Mapping[FigureColumn, str | None],
        totals: Mapping[str | None, Decimal],
    ) -> Iterator[str]:
        """Keep a row's parts if they give its total; warn if its subtotals add up otherwise."""
        layer = next((name for name in _LATEST_FIRST if name in totals), "own")
        figures: dict[FigureColumn, Decimal] = {}
        for column in row.table.columns.figures.values():
            is_part = column.kind in _PARTS and column.layer in {None, layer}
            if is_part and (figure := row.figures.get(column.column_index)) is not None:
                figures[column] = -abs(figure) if column.kind == "penalty" else figure
        parts = {code: n for column, n in figures.items() if (code := columns.get(column))}
        if layer == "own" or not parts:
            return
        card = self.choices.card_with_groups(unit)
        parts_sum = sum(figures.values(), NOTHING)
        # No two columns may score the same criterion or group.
        is_once = len(parts) == sum(bool(columns.get(column)) for column in figures)
        if is_once and totals[layer] in {parts_sum, _total_with(card, parts)}:
            self.parts[unit] = parts
            for column in filter(columns.get, figures):
                grid = row.table.sheet.grid
                grid.note_value(row.number, column.column_index, figures[column])
                grid.meanings[column.column_index] = (
                    "Điểm của mục" if column.kind == "part" else column.group
                )
        elif parts_sum not in totals.values() and any(column.kind == "part" for column in figures):
            yield (
                f"các mục của {self.choices.names_of_units[unit]} cộng lại {viet(parts_sum)} điểm, "
                f"khác tổng {viet(totals[layer])}; sổ chỉ lấy tổng"
            )

    def _unsent_cells(self, summary: ClusterSummary) -> Iterator[str]:
        """Yield the places of cells that say «không gửi» of a self-score that the ledger lacks."""
        for row in summary.rows:
            unit = unit_named(row.unit, self.choices.names_of_units, keep_brackets=True)
            for column, fault in row.unreadable_cells.items():
                is_own = "own" in row.table.columns.sums.get(column, ())
                says_so = is_own and _UNSENT.fullmatch(normalised_text(fault.found or ""))
                if says_so and unit and not self.choices.card_of(unit).own:
                    yield row.place(column)

    def stated_lines(self, unit: str, total: Decimal) -> dict[str, FileLine]:
        """Return the points that the document states for a unit, with reasons; the total last."""
        card = self.choices.card_with_groups(unit)
        row_reason = self.reasons.get(unit)
        reasons = [row_reason] if row_reason else self._sentences_about(unit)
        if card.is_total_only:
            return {TOTAL_LINE: line_of(total, ". ".join(reasons))}
        parts = self.parts.get(unit) or self._attribute_change(
            unit, card, ". ".join(reasons), total
        )
        parts = {c: n for c, n in parts.items() if c in card.leaves or c in card.groups}
        if TOTAL_LINE in card.groups:
            parts[TOTAL_LINE] = total
        changed_codes = _codes_to_explain(card, parts, total)
        notes = {code: list[str]() for code in parts}
        for reason in reasons:
            # A reason in the unit's row is for all its lines; a sentence may be for only some.
            for code in parts if row_reason else _lines_explained_by(reason, card, changed_codes):
                notes[code].append(reason)
        return {code: line_of(points, ". ".join(notes[code])) for code, points in parts.items()}

    def _sentences_about(self, unit: str) -> list[str]:
        """Return the sentences around the table that add or deduct points of a unit."""
        changes = filter(_changes_points, sentences_of(self._form.prose))
        return [
            sentence
            for sentence in changes
            if unit in units_mentioned(sentence, self.choices.names_of_units)
        ]

    def _attribute_change(
        self, unit: str, card: Scorecard, note: str, total: Decimal
    ) -> dict[str, Decimal]:
        """Return the criterion that explains a changed total, with its new points; empty if none.

        It is the one that `note` names, or else the only penalty criterion if `note` deducts for
        reprimands. The user may choose to record the difference on the total instead.
        """
        before, _ = card.total_and_missing(Layer.COUNCIL)
        if before is None or before == total:
            return {}
        codes = [code for code in (*card.leaves, *card.groups) if code != TOTAL_LINE]
        figures = {code: card.figure(code, Layer.COUNCIL) or NOTHING for code in codes}
        change = total - before
        # The note may quote the change, either total, or a named line's old or new points.
        quotable_points = {abs(change), before, total}
        for line in criteria_named(note) & {*codes}:
            quotable_points |= {figures[line], figures[line] + change}
        code = criterion_named(note, codes, quotable_points)
        if not code:
            code, change = self._reprimand_deduction(unit, card, note)
        if not code:
            return {}
        low, high = card.span_of(code)
        if not low <= (points := figures[code] + change) <= high:
            return {}
        name = self.choices.name_of_line(unit, code)
        options = {
            code: f"{name}: từ {viet(figures[code])} thành {viet(points)}",
            TOTAL_LINE: "Tổng điểm, chưa chia theo tiêu chí",
        }
        question = (
            f"{self.choices.names_of_units[unit]} đổi từ {viet(before)} thành {viet(total)} điểm ở"
        )
        hint, key = f"Chọn sẵn vì văn bản ghi «{note}»", f"tieu-chi-{unit}"
        is_kept = self._form.ask(self._table, key, question, options, hint=hint) == code
        return {code: points} if is_kept else {}

    def _reprimand_deduction(self, unit: str, card: Scorecard, note: str) -> tuple[str, Decimal]:
        """Return the only penalty criterion, and the change that `note` states for reprimands.

        The code is empty unless there is such a change, and the unit has unapplied reprimands.
        """
        charges = (m for m in read_note(note).mentions if m.may_reprimand and not m.is_spared)
        change = -sum((mention.amount or NOTHING for mention in charges), NOTHING)
        penalties = [code for code, leaf in card.leaves.items() if leaf.type == "penalty"]
        is_due = change and len(penalties) == 1 and self.choices.unapplied_reprimands(unit)
        return penalties[0] if is_due else "", change

    def sum_of_lines(self, unit: str, card: FileScorecard) -> Decimal | None:
        """Return the sum of a table's lines, for a total-only scorecard; None if incomplete."""
        name, summing = self.choices.names_of_units[unit], self.choices.summing_of(unit)
        figures = {code: Decimal(0) for code, leaf in card.leaves.items() if leaf.may_be_blank}
        figures |= {code: n.figure for code, n in card.lines.items() if n.figure is not None}
        self._form.doubts.append(
            f"phiếu của {name} chỉ có tổng điểm, nên sổ chỉ lấy tổng của bảng. Muốn ghi từng tiêu "
            "chí, hãy bỏ việc chấm tổng điểm ở «Sửa sai», rồi nạp bảng của cụm, khối"
        )
        position = self.choices.card_of(unit).submitted_at
        self._form.links[f"Tổng điểm của {name}"] = f"/events/{position}"
        is_whole = figures.keys() == card.leaves.keys() and not card.is_stopped
        return summing.total(figures) if summing and is_whole else None


def _changes_points(sentence: str) -> bool:
    """Return whether a sentence decides to add or deduct a number of points."""
    text = normalised_text(sentence)
    return bool(_CHANGES.search(text) and not _UNDECIDED.search(text) and _POINTS.search(sentence))


def _total_with(card: Scorecard, parts: Mapping[str, Decimal]) -> Decimal | None:
    """Return the total that a card would have with some figures of criteria and groups."""
    figures = card.figures(Layer.COUNCIL)
    for code in sorted(parts, key=lambda part: inner_first(card.groups, part)):
        figures |= card.line_change(code, parts[code], figures)
    return card.with_group(TOTAL_LINE, (*card.leaves,)).group_figure(TOTAL_LINE, figures)


def _codes_to_explain(card: Scorecard, parts: Mapping[str, Decimal], total: Decimal) -> list[str]:
    """Return the stated lines that need a reason: those that change, and all deductions."""
    codes = [code for code, points in parts.items() if points != card.figure(code, Layer.COUNCIL)]
    below_total = {code: points for code, points in parts.items() if code != TOTAL_LINE}
    if _total_with(card, below_total) == total:  # the other lines account for the total
        codes = [code for code in codes if code != TOTAL_LINE]
    # An unchanged deduction counts too: a unit may have deducted a reprimand itself.
    return codes + [code for code, points in parts.items() if points < 0 and code not in codes]


def _lines_explained_by(sentence: str, card: Scorecard, changes: Sequence[str]) -> Sequence[str]:
    """Return those of the changed lines that a sentence can be the reason for."""
    kinds = {c: card.summing.part_of(rest_of(c) if c in card.groups else c) for c in changes}
    is_reprimand = any(mention.may_reprimand for mention in read_note(sentence).mentions)
    kind = "penalty" if is_reprimand else "base"
    if "diem thuong" in normalised_text(sentence):  # "bonus points"
        kind = "bonus"
    named_codes = [code for code in changes if code in criteria_named(sentence)]
    of_kind = [code for code in changes if kinds[code] == kind and code != TOTAL_LINE]
    fallback_codes = [TOTAL_LINE] if TOTAL_LINE in changes else changes
    return named_codes or of_kind or fallback_codes
