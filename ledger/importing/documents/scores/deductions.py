"""Attribute a table's deductions to the reprimands that its notes cite (trừ điểm theo văn bản).

A review or verification may lower a criterion (`line`) from 10 to 7 points and note «trừ 2 điểm
theo văn bản 45/UBND». That is a 2-point deduction for the reprimand and a 1-point adjustment.
The user confirms on which criterion each reprimand was deducted, and by how much.

Here a paper is a reprimand document, a figure is a criterion's points, and a cut is the points
that the table takes off. A reprimand is applied once the ledger has deducted it.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from functools import partial
from typing import NamedTuple

from ledger.acts.scoring.repeated_cuts import OTHER_MATTER, PointCut, question_on_cuts
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.filled_form import FilledForm
from ledger.importing.documents.reprimands import kinds_named
from ledger.importing.documents.scores.cards import ReadLine
from ledger.importing.documents.scores.totals import criteria_named
from ledger.kernel import patterns as re
from ledger.kernel.values import numbers_cited, viet, viet_whole
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.rulebook.leaf import NOTHING, Leaf
from ledger.rulebook.tariffs import TARIFF_LINE, reprimand_price
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import line_called
from ledger.tables.candidates import NO
from ledger.tables.cells import BadCell, points
from ledger.tables.headings import plain
from ledger.tables.table import TableReading
from ledger.text.cited_papers import Mention, read_note

_NOT_FOR_IT, _YES = "Bảng không trừ theo văn bản này", "so"
_DENIED = re.compile(r"\b(?:khong|chua) (?:bi|co|tru|tinh)\b")


class PaperShare(NamedTuple):
    """One reprimand's deduction in a cell. `included`: the ledger's points already reflect it."""

    paper: ReprimandTold
    amount: Decimal
    included: bool = False

    @property
    def reason(self) -> str:
        """The reason of the deduction, where the table gives none."""
        return f"Trừ điểm theo {self.paper.document.printed}"

    @property
    def fields(self) -> dict[str, str]:
        """Return the form fields that apply the reprimand."""
        place = {"batch": self.paper.batch, "document": self.paper.code}
        return place | {"batch_season": self.paper.season, "amount": viet_whole(self.amount)}


@dataclass
class NotedCell:
    """A criterion that a table changes from `was` to `figure`, with the reprimands it deducts.

    The change is an adjustment from `was` to `rest`, which cites the document `numbers`, followed
    by the deductions in `shares`. `for_other` means that the adjustment raises the points for a
    reason other than refunding a reprimand.
    """

    code: str
    leaf: Leaf
    was: Decimal
    figure: Decimal
    note: str
    name: str
    """The criterion's name for use in messages."""
    held: Decimal
    """The minimum that reprimands already applied have deducted on this criterion."""
    returned: Decimal = NOTHING
    """The part of those deductions that the note refunds."""
    is_rows: bool = False
    """Whether the note is that of the unit's row, which other cells have too."""
    shares: list[PaperShare] = field(default_factory=list)
    numbers: list[str] = field(default_factory=list)
    for_other: bool = False

    @property
    def cut(self) -> Decimal:
        """The points that the table takes."""
        return self.was - self.figure

    @property
    def room(self) -> Decimal:
        """The points below the maximum that no applied reprimand accounts for."""
        return self.leaf.full - self.figure - self.held

    @property
    def is_at_floor(self) -> bool:
        """Return whether the line can lose no more."""
        return self.figure == self.leaf.span()[0]

    @property
    def rest(self) -> Decimal:
        """The points before the reprimands in `shares` are deducted."""
        rest = self.figure + sum(share.amount for share in self.shares if not share.included)
        return min(rest, max(self.was + self.returned, self.figure)) if self.is_at_floor else rest

    @property
    def says(self) -> str:
        """The label of this cell as an option in a question."""
        figure = viet(self.figure)
        moves = f"từ {viet(self.was)} còn {figure}" if self.cut > 0 else f"{figure}, đã trừ rồi"
        label = {TARIFF_LINE: "điểm trừ", TOTAL_LINE: self.name}.get(self.code, self.code)
        return f"{label}: {moves}"

    @property
    def fields(self) -> dict[str, str]:
        """Return the adjustment's form fields that refer to reprimands."""
        return {"cited_numbers": "; ".join(self.numbers), "for_other": "1" * self.for_other}


class Deductions:
    """Asks which reprimands one unit's cells deduct, and notes the result in the preview.

    With `in_steps`, a cell becomes several events, so it can both raise the points and deduct.
    """

    def __init__(
        self, table: TableReading, choices: Choices, form: FilledForm, unit: str, *, in_steps: bool
    ) -> None:
        """Keep the form that takes the questions and doubts."""
        self._choices, self._form, self._unit, self._in_steps = choices, form, unit, in_steps
        self._ask, self._name = partial(form.ask, table), choices.names_of_units[unit]
        self._papers: list[ReprimandTold] = []

    def cells(
        self,
        lines: Mapping[str, ReadLine],
        leaves: Mapping[str, Leaf],
        now: Mapping[str, Decimal | None],
        reason: str = "",
    ) -> dict[str, NotedCell] | None:
        """Return the cells by criterion; None if an amount is unknown or does not fit.

        `now` holds the current points. `reason` is the note for lines that have none.
        """
        self._papers = self._choices.reprimands_of(self._unit)
        costs = [line for paper in self._papers for line in paper.lines]
        groups = self._choices.groups_of(self._unit)
        cells: dict[str, NotedCell] = {}
        for code, line in lines.items():
            if line.figure is None or code not in leaves:
                continue
            before = now.get(code)
            if before is None and not (self._in_steps and leaves[code].scored_by == "HEAD"):
                continue
            cells[code] = NotedCell(
                code,
                leaves[code],
                line.figure if before is None else before,
                line.figure,
                line.note or reason,
                line_called(code, groups),
                sum((cost.least for cost in costs if cost.criterion == code), NOTHING),
            )
        self._warn_of_missing_papers([cell.note for cell in cells.values() if cell.cut > 0])
        notes = Counter(cell.note for cell in cells.values())
        for cell in cells.values():
            cell.returned = self._points_returned(cell) if self._in_steps else NOTHING
            cell.is_rows = notes[cell.note] > 1
        due = [p for p in self._papers if p.state == "UNAPPLIED"]
        placements = [(paper, self._line_of(paper, [*cells.values()])) for paper in due]
        faults = [
            fault
            for code, cell in cells.items()
            if (
                fault := self._share(
                    cell, [paper for paper, line_code in placements if line_code == code]
                )
            )
        ]
        if faults:
            self._form.leave(self._name, "; ".join(faults))
            return None
        for cell in cells.values():
            self._cite(cell)
            self._report_shares(cell)
            self._offer_other_matter(cell)
        return cells

    def _offer_other_matter(self, cell: NotedCell) -> None:
        """Offer a «different matter» check box if an earlier deduction cites the same reprimand."""
        places = [
            (ReprimandBatch.stream_id(paper.season, paper.batch), paper.code)
            for paper, _, is_included in cell.shares
            if not is_included
        ]
        cuts = [PointCut(cell.code, cell.was, cell.figure, places=places)] if places else []
        card = self._choices.card_of(self._unit)
        if question := question_on_cuts(self._choices.ledger, card, cuts):
            self._form.offers = {**self._form.offers, OTHER_MATTER: f"Là việc khác ({question})"}

    def _paper(self, mention: Mention) -> ReprimandTold | None:
        """Return the unit's paper that a note means; a number without a symbol may fit several."""
        matches = [
            paper
            for paper in self._papers
            for number in _number(paper)
            if mention.number in {number, number.partition("/")[0]} and not paper.duplicate_of
        ]
        return matches[0] if len(matches) == 1 else None

    def _mention(self, paper: ReprimandTold, cell: NotedCell) -> Mention | None:
        return next((m for m in read_note(cell.note).mentions if self._paper(m) is paper), None)

    def _warn_of_missing_papers(self, notes: Sequence[str]) -> None:
        """Warn of each reprimand that a cut cites and the ledger lacks."""
        for note in filter(kinds_named, dict.fromkeys(notes)):
            papers = self._choices.units_reprimanded.items()
            citations = (document.printed for document, units in papers if self._unit in units)
            known_numbers = {number for citation in citations for number in numbers_cited(citation)}
            mentions = (
                mention
                for mention in read_note(note).mentions
                if mention.may_reprimand and not mention.is_spared
            )
            if lacking := [
                mention.number
                for mention in mentions
                if mention.number not in known_numbers and not self._paper(mention)
            ]:
                self._form.doubts.append(
                    f"{self._name} bị trừ theo văn bản số {', '.join(lacking)}, mà sổ chưa có "
                    "văn bản phê bình, nhắc nhở đó của đơn vị; hãy ghi cả văn bản ấy"
                )

    def _line_of(self, paper: ReprimandTold, cells: Sequence[NotedCell]) -> str:
        """Ask on which criterion a reprimand is deducted; return its code, or `NO`.

        The default is the best match among the cells whose notes cite the reprimand.
        """
        citing = [(c, m) for c in cells if (m := self._mention(paper, c)) and m.may_cost(c.cut)]
        fits: dict[str, tuple[bool | Decimal, ...]] = {}
        for cell, mention in citing:
            amount, is_named = mention.amount, cell.code in criteria_named(mention.sentence)
            if not is_named and (
                named_codes := criteria_named(mention.sentence) & {*self._choices.leaves}
            ):
                others = (c for c in cells if c.code in named_codes and c.leaf.type == "penalty")
                fits |= {c.code: (True,) for c in others if c.room > 0 and c.code not in fits}
                continue
            total = sum(m.amount or 0 for m in read_note(cell.note).mentions)
            room = cell.room + cell.returned
            bears = room >= (amount or 0) and room > 0 and (self._in_steps or cell.cut >= 0)
            is_penalty = cell.leaf.type == "penalty"
            is_own = is_penalty or is_named or not cell.is_rows
            if cell.cut > 0 or (is_own and (bears or (is_penalty and cell.is_at_floor))):
                is_exact, is_enough = cell.cut in {amount, total or None}, cell.cut >= (amount or 1)
                fits[cell.code] = is_named, is_exact, is_penalty and bears, is_enough, cell.cut
        if not citing and (kind_match := self._by_kind(paper, cells)):
            fits[kind_match] = (True,)
        is_guessed = not (citing or fits) and self._is_unexplained(cells)
        if is_guessed:
            fits[TARIFF_LINE] = (True,)
        options = {cell.code: cell.says for cell in cells if cell.cut > 0 or cell.code in fits}
        citation, code = paper.document.printed, NO
        if options:
            key = f"tru-{self._unit}-{paper.batch}-{paper.code}"
            label = f"{self._name} bị trừ theo «{citation}» ở"
            likely = max(fits, key=fits.__getitem__, default=NO)
            code = self._ask(key, label, {NO: _NOT_FOR_IT, **options}, first=likely)
        if citing and not fits and code == NO:
            says = f"ghi chú của {self._name} nêu «{citation}», mà điểm trong bảng chưa trừ đủ"
            self._form.doubts.append(f"{says}; văn bản đó vẫn chưa áp dụng")
        elif is_guessed and code == TARIFF_LINE:
            says = f"bảng không ghi vì sao {self._name} có điểm trừ"
            self._form.doubts.append(f"{says}; sổ tính cho «{citation}», hãy đối chiếu")
        elif code != NO and len({cell.note for cell, _ in citing if cell.cut > 0}) > 1:
            says = f"{self._name} bị trừ theo «{citation}» ở nhiều tiêu chí"
            line_name = next(cell.name for cell in cells if cell.code == code)
            self._form.doubts.append(f"{says}; sổ chỉ tính cho văn bản đó phần ở {line_name}")
        return code

    def _is_unexplained(self, cells: Sequence[NotedCell]) -> bool:
        """Return whether the penalty line has an unexplained cut that fits unapplied reprimands.

        If that cut were recorded on its own, the reprimands would later be deducted again.
        """
        due = [paper for paper in self._papers if paper.state == "UNAPPLIED"]
        prices = sum(reprimand_price(self._choices.rules, paper.kind) for paper in due)
        cuts = (c.cut for c in cells if c.code == TARIFF_LINE and c.cut > 0 and not c.note)
        return any(len(due) == 1 or cut == prices for cut in cuts)

    def _by_kind(self, paper: ReprimandTold, cells: Sequence[NotedCell]) -> str:
        """Return the criterion whose note names this kind of reprimand without a number.

        An example is «bị nhắc nhở». Empty unless just one cut and one reprimand match.
        """
        same_kind_papers = [p for p in self._papers if p.kind == paper.kind and not p.duplicate_of]
        bare_cuts = (cell for cell in cells if cell.cut > 0 and not read_note(cell.note).mentions)
        cuts = [
            cell.code
            for cell in bare_cuts
            if kinds_named(cell.note) == [paper.kind] and not _DENIED.search(plain(cell.note))
        ]
        return cuts[0] if len(cuts) == len(same_kind_papers) == 1 else ""

    def _points_returned(self, cell: NotedCell) -> Decimal:
        """Return the points that a note says applied papers get back."""
        refunds = (m for m in read_note(cell.note).mentions if m.is_spared)
        limits = ((_points_held(self._paper(m), cell), m.amount) for m in refunds)
        return sum((min(most, amount or most) for most, amount in limits), NOTHING)

    def _share(self, cell: NotedCell, papers: Sequence[ReprimandTold]) -> str:
        """Ask for each reprimand's amount and set `cell.shares`; return an error, or empty."""
        if not papers:
            return ""
        cut, room = cell.cut + cell.returned, cell.room + cell.returned
        amounts = [
            *map(
                partial(self._amount, cell),
                papers,
                self._likely_amounts(cell, papers, cut),
                strict=False,
            )
        ]
        known_amounts = [amount for amount in amounts if amount is not None]
        if len(known_amounts) < len(papers):
            return f"chưa rõ mỗi văn bản trừ bao nhiêu điểm ở {cell.name}"
        if (total := sum(known_amounts, NOTHING)) > max(room, cut) and not cell.is_at_floor:
            return (
                f"các văn bản trừ {viet_whole(total)} điểm, mà {cell.name} chỉ bị trừ "
                f"{viet_whole(max(room, cut, NOTHING))}; hãy sửa số điểm trừ hoặc điểm trong bảng"
            )
        # Mark as already deducted the smallest sum of amounts that lets the rest fit the cut.
        sums: dict[Decimal, tuple[int, ...]] = {NOTHING: ()}
        for index, amount in enumerate(known_amounts):
            sums = {
                included_sum + amount: (*indexes, index) for included_sum, indexes in sums.items()
            } | sums
        if total > max(room, cut):  # the line is at its floor
            included_sum = max(
                subtotal for subtotal in sums if subtotal <= max(room - max(cut, NOTHING), NOTHING)
            )
        else:
            included_sum = min(
                (subtotal for subtotal in sums if total - subtotal <= cut), default=total
            )
        shares = (
            PaperShare(paper, known_amounts[index], index in sums[included_sum])
            for index, paper in enumerate(papers)
        )
        cell.shares = sorted(shares, key=lambda share: not share.included)
        return ""

    def _likely_amounts(
        self, cell: NotedCell, papers: Sequence[ReprimandTold], cut: Decimal
    ) -> list[Decimal | None]:
        """Return each reprimand's likely amount, from the note or from the cut; None if unclear."""
        note = read_note(cell.note)
        mentions = [self._mention(paper, cell) for paper in papers]
        amounts = [mention.amount if mention else None for mention in mentions]
        others = []
        for mention in note.mentions:
            is_other_charge = (
                mention not in mentions and mention.may_reprimand and not mention.is_spared
            )
            if is_other_charge and not _points_held(self._paper(mention), cell):
                others.append(mention.amount)
        available = cut if cut > 0 or cell.leaf.type != "penalty" else cell.room
        left = available - sum(filter(None, (*amounts, *others)))
        left -= sum(amount for amount in note.loose if amount < available) if any(mentions) else 0
        if left > 0 and len(papers) == 1 and not (any(mentions) and None in others):
            return [left if amount is None else amount for amount in amounts]
        prices = {
            index: reprimand_price(self._choices.rules, paper.kind)
            for index, paper in enumerate(papers)
            if amounts[index] is None
        }
        if all(prices.values()) and sum(prices.values()) == left:
            return [prices.get(index, amount) for index, amount in enumerate(amounts)]
        return amounts

    def _amount(
        self, cell: NotedCell, paper: ReprimandTold, likely: Decimal | None
    ) -> Decimal | None:
        key = f"muc-{self._unit}-{paper.batch}-{paper.code}-{cell.code}"
        label = f"{self._name} bị trừ bao nhiêu điểm theo «{paper.document.printed}»"
        answer = self._ask(
            key, label, kind="line", first="" if likely is None else viet_whole(likely)
        )
        try:
            amount = points(answer) if answer else None
        except BadCell:
            amount = None
        if amount is None:
            self._form.unanswered.append(self._form.defaults[-1])
        return None if amount is None else abs(amount)

    def _cite(self, cell: NotedCell) -> None:
        """Ask which other documents in the note explain the adjustment; set `cell.numbers`.

        A decrease may be for a reprimand, and an increase may refund one. A cited reprimand that
        the ledger lacks will count as deducted once it is recorded.
        """
        mentions, change = read_note(cell.note).mentions, cell.rest - cell.was
        question_count, stated_amounts = 0, list[Decimal | None]()
        for mention in mentions if change or cell.cut > 0 else ():
            paper = self._paper(mention)
            held_points, amount = _points_held(paper, cell), mention.amount
            number = next(iter(_number(paper)), "") if paper else mention.number
            if "/" not in number or (paper and paper.state == "UNAPPLIED"):
                continue
            if change > 0 and held_points:
                stays = amount >= held_points if amount else any(m.is_spared for m in mentions)
                is_likely, verb = mention.is_spared or not stays, "được trả lại điểm đã trừ"
                options = {_YES: "Đúng", NO: "Bảng nâng điểm vì lý do khác"}
                amount = amount if mention.is_spared or not amount else held_points - amount
            elif change <= 0:
                amount = amount - held_points if amount and held_points else amount
                is_taken = held_points or (paper and paper.points_most and cell.is_rows)
                is_likely = bool(
                    kinds_named(cell.note) or paper or (amount and mention.may_reprimand)
                )
                is_likely = bool(held_points) and amount == -change if is_taken else is_likely
                is_likely, verb = is_likely and not mention.is_spared, "bị trừ"
                options = {_YES: "Đúng, đó là văn bản phê bình, nhắc nhở", NO: _NOT_FOR_IT}
            else:
                continue
            question_count += 1
            key = f"so-{self._unit}-{cell.code}-{number}"
            label = f"{self._name} {verb} theo văn bản số {number}"
            if self._ask(key, label, options, first=_YES if is_likely else NO) == _YES:
                cell.numbers.append(number)
                stated_amounts += (
                    [amount] if mention.may_reprimand and (change or not cell.is_rows) else []
                )
            elif held_points and amount and not mention.is_spared:
                says = (
                    f"sổ đã trừ {self._name} {viet_whole(held_points)} điểm "
                    f"theo văn bản số {number}"
                )
                self._form.doubts.append(f"{says}, ghi chú nêu {viet_whole(mention.amount)}")
        holders = sum(bool(_points_held(paper, cell)) for paper in self._papers)
        cell.for_other = change > 0 and not cell.numbers and 0 < holders == question_count
        if (
            stated_amounts
            and None not in stated_amounts
            and (total := sum(filter(None, stated_amounts))) != abs(change)
        ):
            self._form.doubts.append(
                f"{self._name}, {cell.name}: ghi chú nêu {viet_whole(Decimal(total))} điểm "
                f"theo văn bản số {', '.join(cell.numbers)}, "
                f"mà sổ sẽ tính theo bảng là {viet_whole(abs(change))}"
            )

    def _report_shares(self, cell: NotedCell) -> None:
        """Note in the preview how a cell is split, and warn if the amounts exceed its cut."""
        if not cell.shares:
            return
        parts = [
            f"{'đã trừ rồi' if is_included else 'trừ'} {viet_whole(amount)} điểm "
            f"theo «{paper.document.printed}»"
            for paper, amount, is_included in cell.shares
        ]
        if change := cell.rest - cell.was:
            parts.append(f"điều chỉnh {'tăng' if change > 0 else 'giảm'} {viet_whole(abs(change))}")
        location = f"{self._name}, {cell.name}"
        self._form.read.append(f"{location}: {'; '.join(parts)}")
        total = sum((share.amount for share in cell.shares), NOTHING)
        says = f"{location}: các văn bản trừ {viet_whole(total)} điểm"
        if cell.is_at_floor and total > max(cell.room, cell.cut):
            self._form.doubts.append(f"{says}, mà tiêu chí đã hết mức trừ")
        elif 0 < cell.cut < total and change <= 0 and (change or cell.leaf.type != "penalty"):
            self._form.doubts.append(
                f"{says}, bảng chỉ giảm {viet_whole(cell.cut)}; sổ coi phần còn lại là đã trừ rồi"
            )


def _number(paper: ReprimandTold) -> list[str]:
    """Return a paper's own number with its symbol, if it has one."""
    document = paper.document
    prefix = f"{document.number}/{document.symbol}; " if document.number and document.symbol else ""
    return numbers_cited(prefix + document.printed)[:1]


def _points_held(paper: ReprimandTold | None, cell: NotedCell) -> Decimal:
    """Return the most points that a reprimand may already have deducted on a cell's line."""
    lines = paper.lines if paper else ()
    return next((line.most for line in lines if line.criterion == cell.code), NOTHING)
