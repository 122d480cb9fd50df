"""Attribute a table's deductions to the reprimands that its notes cite (trừ điểm theo văn bản).

A review or verification may lower a criterion (`line`) from 10 to 7 points and note «trừ 2 điểm
theo văn bản 45/UBND». That is a 2-point deduction for the reprimand and a 1-point adjustment.
The user confirms on which criterion each reprimand was deducted, and by how much.

Here a paper is a reprimand document, a figure is a criterion's points, and a cut is the points
that the table takes off. A reprimand is applied once the ledger has deducted it. A mention is a
document that a note cites; it is "spared" if the note says that it costs nothing or is refunded.
A `Leaf` is a criterion's definition, and `TARIFF_LINE` is the criterion that a regulation adds
for deductions. Doubts are warnings in the preview. `_ask` adds a question to the preview, and
returns the user's answer, or the default `first`.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from functools import partial
from typing import NamedTuple

from ledger.acts.scoring.repeated_deductions import (
    OTHER_MATTER,
    PointCut,
    repeated_deduction_refusal,
)
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.filled_form import FilledForm
from ledger.importing.documents.reprimands import reprimand_kinds_in
from ledger.importing.documents.scores.cards import FileLine
from ledger.importing.documents.scores.totals import criteria_named
from ledger.kernel import patterns as re
from ledger.kernel.values import numbers_cited, viet, viet_whole
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.rulebook.leaf import NOTHING, Leaf
from ledger.rulebook.tariffs import TARIFF_LINE, reprimand_price
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import line_label
from ledger.tables.cells import BadCell, points
from ledger.tables.choice_questions import NO
from ledger.tables.headings import normalised_text
from ledger.tables.table import TableReading
from ledger.text.cited_papers import CitedDocument, read_note

_NOT_FOR_IT, _YES = "Bảng không trừ theo văn bản này", "so"
_DENIED = re.compile(r"\b(?:khong|chua) (?:bi|co|tru|tinh)\b")
_Rank = tuple[bool | Decimal, ...]
"""A sort key for the criteria on which a reprimand may be deducted; the greatest is the default."""
_INFERRED: _Rank = (True,)
"""Ranks just below a citing cell whose criterion the note names, and above all other cells."""


class ReprimandShare(NamedTuple):
    """One reprimand's deduction in a cell; `is_already_deducted` if the ledger's points show it."""

    paper: ReprimandTold
    amount: Decimal
    is_already_deducted: bool = False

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
    """A criterion that a table changes from `before` to `figure`, with the reprimands it deducts.

    The change is an adjustment from `before` to `before_deductions`, which cites the documents in
    `cited_numbers`, followed by the deductions in `shares`. `for_other` means that the adjustment
    raises the points for a reason other than refunding a reprimand.
    """

    code: str
    leaf: Leaf
    before: Decimal
    figure: Decimal
    note: str
    name: str
    """The criterion's name for use in messages."""
    already_deducted: Decimal
    """The minimum that reprimands already applied have deducted on this criterion."""
    refunded: Decimal = NOTHING
    """The part of those deductions that the note refunds."""
    has_shared_note: bool = False
    """Whether the note is that of the unit's row, which other cells have too."""
    shares: list[ReprimandShare] = field(default_factory=list)
    cited_numbers: list[str] = field(default_factory=list)
    for_other: bool = False

    @property
    def decrease(self) -> Decimal:
        """The points that the table takes off; negative if it raises them."""
        return self.before - self.figure

    @property
    def unexplained_loss(self) -> Decimal:
        """The points below the maximum that no applied reprimand accounts for."""
        return self.leaf.full_points - self.figure - self.already_deducted

    @property
    def is_at_floor(self) -> bool:
        """Return whether the line can lose no more."""
        return self.figure == self.leaf.span()[0]

    @property
    def before_deductions(self) -> Decimal:
        """The points before the reprimands in `shares` are deducted."""
        rest = self.figure + sum(
            share.amount for share in self.shares if not share.is_already_deducted
        )
        return (
            min(rest, max(self.before + self.refunded, self.figure)) if self.is_at_floor else rest
        )

    @property
    def says(self) -> str:
        """The label of this cell as an option in a question."""
        figure = viet(self.figure)
        moves = (
            f"từ {viet(self.before)} còn {figure}" if self.decrease > 0 else f"{figure}, đã trừ rồi"
        )
        label = {TARIFF_LINE: "điểm trừ", TOTAL_LINE: self.name}.get(self.code, self.code)
        return f"{label}: {moves}"

    @property
    def fields(self) -> dict[str, str]:
        """Return the adjustment's form fields that refer to reprimands."""
        for_other = "1" if self.for_other else ""
        return {"cited_numbers": "; ".join(self.cited_numbers), "for_other": for_other}


class Deductions:
    """Asks which reprimands one unit's cells deduct, and notes the result in the preview.

    With `in_steps`, a cell becomes several events, so it can both raise the points and deduct.
    """

    def __init__(
        self, table: TableReading, choices: Choices, form: FilledForm, unit: str, *, in_steps: bool
    ) -> None:
        """Keep the form that takes the questions and doubts."""
        self._choices, self._form, self._unit, self._in_steps = choices, form, unit, in_steps
        self._ask = partial(form.ask, table)
        self._name = choices.names_of_units[unit]
        self._papers: list[ReprimandTold] = []

    def cells(
        self,
        lines: Mapping[str, FileLine],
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
                line_label(code, groups),
                sum((cost.least for cost in costs if cost.criterion == code), NOTHING),
            )
        self._warn_of_missing_papers([cell.note for cell in cells.values() if cell.decrease > 0])
        notes = Counter(cell.note for cell in cells.values())
        for cell in cells.values():
            cell.refunded = self._points_returned(cell) if self._in_steps else NOTHING
            cell.has_shared_note = notes[cell.note] > 1
        due = [p for p in self._papers if p.state == "UNAPPLIED"]
        placements = [(paper, self._ask_for_criterion(paper, [*cells.values()])) for paper in due]
        faults = []
        for code, cell in cells.items():
            papers = [paper for paper, line_code in placements if line_code == code]
            if fault := self._assign_shares(cell, papers):
                faults.append(fault)
        if faults:
            self._form.postpone(self._name, "; ".join(faults))
            return None
        for cell in cells.values():
            self._ask_for_citations(cell)
            self._report_shares(cell)
            self._offer_other_matter(cell)
        return cells

    def _offer_other_matter(self, cell: NotedCell) -> None:
        """Offer a «different matter» check box if an earlier deduction cites the same reprimand."""
        reprimand_keys = [
            (ReprimandBatch.stream_id(paper.season, paper.batch), paper.code)
            for paper, _, is_already_deducted in cell.shares
            if not is_already_deducted
        ]
        cuts = (
            [PointCut(cell.code, cell.before, cell.figure, reprimand_keys=reprimand_keys)]
            if reprimand_keys
            else []
        )
        card = self._choices.card_of(self._unit)
        if question := repeated_deduction_refusal(self._choices.ledger, card, cuts):
            self._form.offers = {**self._form.offers, OTHER_MATTER: f"Là việc khác ({question})"}

    def _reprimand_meant(self, mention: CitedDocument) -> ReprimandTold | None:
        """Return the unit's reprimand with a mention's number; None unless just one has it."""
        matches = [
            paper
            for paper in self._papers
            for number in _number(paper)
            if mention.number in {number, number.partition("/")[0]} and not paper.duplicate_of
        ]
        return matches[0] if len(matches) == 1 else None

    def _mention(self, paper: ReprimandTold, cell: NotedCell) -> CitedDocument | None:
        return next(
            (m for m in read_note(cell.note).mentions if self._reprimand_meant(m) is paper), None
        )

    def _warn_of_missing_papers(self, notes: Sequence[str]) -> None:
        """Warn of each reprimand that a cut cites and the ledger lacks."""
        for note in filter(reprimand_kinds_in, dict.fromkeys(notes)):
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
                if mention.number not in known_numbers and not self._reprimand_meant(mention)
            ]:
                self._form.doubts.append(
                    f"{self._name} bị trừ theo văn bản số {', '.join(lacking)}, mà sổ chưa có "
                    "văn bản phê bình, nhắc nhở đó của đơn vị; hãy ghi cả văn bản ấy"
                )

    def _ask_for_criterion(self, paper: ReprimandTold, cells: Sequence[NotedCell]) -> str:
        """Ask on which criterion a reprimand is deducted; return its code, or `NO`.

        The default is the best match for the notes that cite the reprimand. If none cites it, it
        is a cut whose note names its kind, or else an unexplained cut on `TARIFF_LINE`.
        """
        citing = [
            (cell, mention)
            for cell in cells
            if (mention := self._mention(paper, cell)) and mention.may_cost(cell.decrease)
        ]
        ranks = self._rank_criteria(citing, cells)
        if not citing and (kind_match := self._criterion_by_kind(paper, cells)):
            ranks[kind_match] = _INFERRED
        is_guessed = not (citing or ranks) and self._is_unexplained(cells)
        if is_guessed:
            ranks[TARIFF_LINE] = _INFERRED
        options = {
            cell.code: cell.says for cell in cells if cell.decrease > 0 or cell.code in ranks
        }
        citation, code = paper.document.printed, NO
        if options:
            key = f"tru-{self._unit}-{paper.batch}-{paper.code}"
            label = f"{self._name} bị trừ theo «{citation}» ở"
            likely = max(ranks, key=ranks.__getitem__, default=NO)
            code = self._ask(key, label, {NO: _NOT_FOR_IT, **options}, first=likely)
        if citing and not ranks and code == NO:
            says = f"ghi chú của {self._name} nêu «{citation}», mà điểm trong bảng chưa trừ đủ"
            self._form.doubts.append(f"{says}; văn bản đó vẫn chưa áp dụng")
        elif is_guessed and code == TARIFF_LINE:
            says = f"bảng không ghi vì sao {self._name} có điểm trừ"
            self._form.doubts.append(f"{says}; sổ tính cho «{citation}», hãy đối chiếu")
        elif code != NO and len({cell.note for cell, _ in citing if cell.decrease > 0}) > 1:
            says = f"{self._name} bị trừ theo «{citation}» ở nhiều tiêu chí"
            line_name = next(cell.name for cell in cells if cell.code == code)
            self._form.doubts.append(f"{says}; sổ chỉ tính cho văn bản đó phần ở {line_name}")
        return code

    def _rank_criteria(
        self, citing: Sequence[tuple[NotedCell, CitedDocument]], cells: Sequence[NotedCell]
    ) -> dict[str, _Rank]:
        """Rank the criteria that may bear a reprimand, given the cells whose notes cite it."""
        ranks: dict[str, _Rank] = {}
        for cell, mention in citing:
            named_codes = criteria_named(mention.sentence)
            is_named = cell.code in named_codes
            if not is_named and (other_codes := named_codes & {*self._choices.leaves}):
                # The note points away from its own cell, so look at the criteria that it names.
                for other in cells:
                    is_named_penalty = other.code in other_codes and other.leaf.type == "penalty"
                    if is_named_penalty and other.unexplained_loss > 0:
                        ranks.setdefault(other.code, _INFERRED)
            elif rank := self._rank_citing_cell(cell, mention.amount, is_named=is_named):
                ranks[cell.code] = rank
        return ranks

    def _rank_citing_cell(
        self, cell: NotedCell, amount: Decimal | None, *, is_named: bool
    ) -> _Rank | None:
        """Rank a cell whose note cites a reprimand for `amount`; None if it cannot bear it."""
        note_total = sum(mention.amount or 0 for mention in read_note(cell.note).mentions)
        room = cell.unexplained_loss + cell.refunded
        has_room = room >= (amount or 0) and room > 0
        can_cover_amount = has_room and (self._in_steps or cell.decrease >= 0)
        is_penalty = cell.leaf.type == "penalty"
        is_subject_of_note = is_penalty or is_named or not cell.has_shared_note
        may_hide_deduction = can_cover_amount or (is_penalty and cell.is_at_floor)
        if cell.decrease <= 0 and not (is_subject_of_note and may_hide_deduction):
            return None
        is_exact = cell.decrease in {amount, note_total or None}
        is_enough = cell.decrease >= (amount or 1)
        return is_named, is_exact, is_penalty and can_cover_amount, is_enough, cell.decrease

    def _is_unexplained(self, cells: Sequence[NotedCell]) -> bool:
        """Return whether the penalty line has an unexplained cut that fits unapplied reprimands.

        If that cut were recorded on its own, the reprimands would later be deducted again.
        """
        due = [paper for paper in self._papers if paper.state == "UNAPPLIED"]
        prices = sum(reprimand_price(self._choices.rules, paper.kind) for paper in due)
        cuts = (
            cell.decrease
            for cell in cells
            if cell.code == TARIFF_LINE and cell.decrease > 0 and not cell.note
        )
        return any(len(due) == 1 or cut == prices for cut in cuts)

    def _criterion_by_kind(self, paper: ReprimandTold, cells: Sequence[NotedCell]) -> str:
        """Return the criterion whose note names this kind of reprimand without a number.

        An example is «bị nhắc nhở». Empty unless just one cut and one reprimand match.
        """
        same_kind_papers = [p for p in self._papers if p.kind == paper.kind and not p.duplicate_of]
        bare_cuts = (
            cell for cell in cells if cell.decrease > 0 and not read_note(cell.note).mentions
        )
        cuts = [
            cell.code
            for cell in bare_cuts
            if reprimand_kinds_in(cell.note) == [paper.kind]
            and not _DENIED.search(normalised_text(cell.note))
        ]
        return cuts[0] if len(cuts) == len(same_kind_papers) == 1 else ""

    def _points_returned(self, cell: NotedCell) -> Decimal:
        """Return the points that a note says applied papers get back."""
        refunds = (m for m in read_note(cell.note).mentions if m.is_spared)
        limits = ((_points_held(self._reprimand_meant(m), cell), m.amount) for m in refunds)
        return sum((min(most, amount or most) for most, amount in limits), NOTHING)

    def _assign_shares(self, cell: NotedCell, papers: Sequence[ReprimandTold]) -> str:
        """Ask for each reprimand's amount and set `cell.shares`; return an error, or empty."""
        if not papers:
            return ""
        cut, room = cell.decrease + cell.refunded, cell.unexplained_loss + cell.refunded
        likely_amounts = self._likely_amounts(cell, papers, cut)
        amounts = [
            self._ask_for_amount(cell, paper, likely)
            for paper, likely in zip(papers, likely_amounts, strict=True)
        ]
        known_amounts = [amount for amount in amounts if amount is not None]
        if len(known_amounts) < len(papers):
            return f"chưa rõ mỗi văn bản trừ bao nhiêu điểm ở {cell.name}"
        if (total := sum(known_amounts, NOTHING)) > max(room, cut) and not cell.is_at_floor:
            return (
                f"các văn bản trừ {viet_whole(total)} điểm, mà {cell.name} chỉ bị trừ "
                f"{viet_whole(max(room, cut, NOTHING))}; hãy sửa số điểm trừ hoặc điểm trong bảng"
            )
        deducted_indexes = _already_deducted_indexes(known_amounts, cut, room)
        shares = (
            ReprimandShare(
                paper, known_amounts[index], is_already_deducted=index in deducted_indexes
            )
            for index, paper in enumerate(papers)
        )
        cell.shares = sorted(shares, key=lambda share: not share.is_already_deducted)
        return ""

    def _likely_amounts(
        self, cell: NotedCell, papers: Sequence[ReprimandTold], cut: Decimal
    ) -> list[Decimal | None]:
        """Return each reprimand's likely amount, from the note or from the cut; None if unclear."""
        note = read_note(cell.note)
        mentions = [self._mention(paper, cell) for paper in papers]
        amounts = [mention.amount if mention else None for mention in mentions]
        other_amounts = []
        for mention in note.mentions:
            is_other_charge = (
                mention not in mentions and mention.may_reprimand and not mention.is_spared
            )
            if is_other_charge and not _points_held(self._reprimand_meant(mention), cell):
                other_amounts.append(mention.amount)
        available = cut if cut > 0 or cell.leaf.type != "penalty" else cell.unexplained_loss
        unexplained_points = available - sum(filter(None, (*amounts, *other_amounts)))
        if any(mentions):
            unexplained_points -= sum(
                amount for amount in note.unassigned_amounts if amount < available
            )
        # A sole reprimand without an amount gets those points, unless another may share them.
        # Otherwise the regulation's standard amounts are used, if they add up to them.
        may_be_shared = any(mentions) and None in other_amounts
        if unexplained_points > 0 and len(papers) == 1 and not may_be_shared:
            return [unexplained_points if amount is None else amount for amount in amounts]
        prices = {
            index: reprimand_price(self._choices.rules, paper.kind)
            for index, paper in enumerate(papers)
            if amounts[index] is None
        }
        if all(prices.values()) and sum(prices.values()) == unexplained_points:
            return [prices.get(index, amount) for index, amount in enumerate(amounts)]
        return amounts

    def _ask_for_amount(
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

    def _ask_for_citations(self, cell: NotedCell) -> None:
        """Ask which other documents in the note explain the adjustment; set `cell.cited_numbers`.

        A decrease may be for a reprimand, and an increase may refund one. A cited reprimand that
        the ledger lacks will count as deducted once it is recorded.
        """
        mentions = read_note(cell.note).mentions
        change = cell.before_deductions - cell.before
        question_count = 0
        stated_amounts: list[Decimal | None] = []
        for mention in mentions if change or cell.decrease > 0 else ():
            paper = self._reprimand_meant(mention)
            held_points, amount = _points_held(paper, cell), mention.amount
            number = next(iter(_number(paper)), "") if paper else mention.number
            lacks_symbol = "/" not in number
            if lacks_symbol or (paper and paper.state == "UNAPPLIED"):  # the latter was asked about
                continue
            if change > 0 and held_points:
                is_likely = _is_likely_refund(mention, mentions, held_points)
                verb = "được trả lại điểm đã trừ"  # "gets the deducted points back"
                options = {_YES: "Đúng", NO: "Bảng nâng điểm vì lý do khác"}
                amount = amount if mention.is_spared or not amount else held_points - amount
            elif change <= 0:
                amount = amount - held_points if amount and held_points else amount
                is_likely = _is_likely_charge(cell, mention, paper, amount)
                verb = "bị trừ"  # "loses points"
                options = {_YES: "Đúng, đó là văn bản phê bình, nhắc nhở", NO: _NOT_FOR_IT}
            else:
                continue
            question_count += 1
            key = f"so-{self._unit}-{cell.code}-{number}"
            label = f"{self._name} {verb} theo văn bản số {number}"
            if self._ask(key, label, options, first=_YES if is_likely else NO) == _YES:
                cell.cited_numbers.append(number)
                if mention.may_reprimand and (change or not cell.has_shared_note):
                    stated_amounts.append(amount)
            elif held_points and amount and not mention.is_spared:
                says = (
                    f"sổ đã trừ {self._name} {viet_whole(held_points)} điểm "
                    f"theo văn bản số {number}"
                )
                self._form.doubts.append(f"{says}, ghi chú nêu {viet_whole(mention.amount)}")
        refundable_count = sum(bool(_points_held(paper, cell)) for paper in self._papers)
        is_every_refund_denied = not cell.cited_numbers and 0 < refundable_count == question_count
        cell.for_other = change > 0 and is_every_refund_denied
        self._warn_if_amounts_differ(cell, stated_amounts, change)

    def _warn_if_amounts_differ(
        self, cell: NotedCell, stated_amounts: Sequence[Decimal | None], change: Decimal
    ) -> None:
        """Warn if the note states every amount, and they do not add up to the adjustment."""
        total = sum(filter(None, stated_amounts))
        if stated_amounts and None not in stated_amounts and total != abs(change):
            self._form.doubts.append(
                f"{self._name}, {cell.name}: ghi chú nêu {viet_whole(Decimal(total))} điểm "
                f"theo văn bản số {', '.join(cell.cited_numbers)}, "
                f"mà sổ sẽ tính theo bảng là {viet_whole(abs(change))}"
            )

    def _report_shares(self, cell: NotedCell) -> None:
        """Note in the preview how a cell is split, and warn if the amounts exceed its cut."""
        if not cell.shares:
            return
        parts = [
            f"{'đã trừ rồi' if is_already_deducted else 'trừ'} {viet_whole(amount)} điểm "
            f"theo «{paper.document.printed}»"
            for paper, amount, is_already_deducted in cell.shares
        ]
        if change := cell.before_deductions - cell.before:
            parts.append(f"điều chỉnh {'tăng' if change > 0 else 'giảm'} {viet_whole(abs(change))}")
        location = f"{self._name}, {cell.name}"
        self._form.read.append(f"{location}: {'; '.join(parts)}")
        total = sum((share.amount for share in cell.shares), NOTHING)
        says = f"{location}: các văn bản trừ {viet_whole(total)} điểm"
        if cell.is_at_floor and total > max(cell.unexplained_loss, cell.decrease):
            self._form.doubts.append(f"{says}, mà tiêu chí đã hết mức trừ")
        elif 0 < cell.decrease < total and change <= 0 and (change or cell.leaf.type != "penalty"):
            self._form.doubts.append(
                f"{says}, bảng chỉ giảm {viet_whole(cell.decrease)}; "
                f"sổ coi phần còn lại là đã trừ rồi"
            )


def _already_deducted_indexes(
    amounts: Sequence[Decimal], cut: Decimal, room: Decimal
) -> tuple[int, ...]:
    """Return which amounts the points already showed: the smallest sum that lets the rest fit.

    If a criterion worth 10 goes from 8 to 7 (`cut` 1, `room` 3) for amounts 2 and 1, it is the 2.
    """
    total = sum(amounts, NOTHING)
    subsets: dict[Decimal, tuple[int, ...]] = {NOTHING: ()}  # indexes, by the sum of their amounts
    for index, amount in enumerate(amounts):
        larger_subsets = {
            subtotal + amount: (*indexes, index) for subtotal, indexes in subsets.items()
        }
        subsets = larger_subsets | subsets
    if total > max(room, cut):  # the line is at its floor, so take what its earlier loss covers
        earlier_loss = max(room - max(cut, NOTHING), NOTHING)
        return subsets[max(subtotal for subtotal in subsets if subtotal <= earlier_loss)]
    sufficient_sums = (subtotal for subtotal in subsets if total - subtotal <= cut)
    return subsets[min(sufficient_sums, default=total)]


def _is_likely_refund(
    mention: CitedDocument, note_mentions: Sequence[CitedDocument], held_points: Decimal
) -> bool:
    """Return whether an increase probably gives back some of a reprimand's `held_points`."""
    if mention.is_spared:
        return True
    if mention.amount:  # the amount that the reprimand still costs
        return mention.amount < held_points
    return not any(other.is_spared for other in note_mentions)


def _is_likely_charge(
    cell: NotedCell, mention: CitedDocument, paper: ReprimandTold | None, amount: Decimal | None
) -> bool:
    """Return whether a cell's adjustment is probably a deduction for a mentioned reprimand.

    `amount` is what the note states, less what the reprimand has already deducted on this line.
    """
    if mention.is_spared:
        return False
    if _points_held(paper, cell):
        return amount == cell.before - cell.before_deductions
    if paper and paper.points_most and cell.has_shared_note:  # it was deducted on another line
        return False
    return bool(reprimand_kinds_in(cell.note) or paper or (amount and mention.may_reprimand))


def _number(paper: ReprimandTold) -> list[str]:
    """Return a list with a paper's own number and symbol; empty if it has none."""
    document = paper.document
    prefix = f"{document.number}/{document.symbol}; " if document.number and document.symbol else ""
    return numbers_cited(prefix + document.printed)[:1]


def _points_held(paper: ReprimandTold | None, cell: NotedCell) -> Decimal:
    """Return the most points that a reprimand may already have deducted on a cell's line."""
    lines = paper.lines if paper else ()
    return next((line.most for line in lines if line.criterion == cell.code), NOTHING)
