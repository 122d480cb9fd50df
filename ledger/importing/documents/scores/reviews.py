"""Prefill a cluster's review (rà soát điểm) from its table of scores or its minutes.

One table can imply several steps for each unit: enter first scores, open the review, adjust
points, deduct reprimands, complete the review, and agree the scores, which locks them. It can
also record a meeting. `fill` puts all of these into the cluster's shared draft form.

A card is a scorecard, a line is a criterion, a figure is its points, and `own` is a self-score.
A paper is a document; an argument `paper` is its kind, a key of `_PAPERS`. An entry is the
events of one earlier command. To take a unit is to add its steps to the form.
"""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from decimal import Decimal
from functools import partial
from itertools import count
from urllib.parse import urlencode

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.late_papers import PastOfDay, card_at_day, in_the_way
from ledger.acts.correcting.requests import Known
from ledger.aggregates.scorecard import OPEN_FOR_UNIT, CardStage, Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.stages import LOCKED, TAKES, Layer
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.filled import body_of
from ledger.desk.forms.form_fields import GIVEN, Filled
from ledger.desk.forms.line_names import LineNames
from ledger.exports.workbooks.sheet import Tab, TabColumn
from ledger.importing.documents.filled_form import (
    KINDS,
    STOPPED,
    FileDifference,
    FileKind,
    FilledForm,
)
from ledger.importing.documents.minutes.attendance import (
    IN_PROSE,
    MeetingRows,
    meeting_rows,
    members_at,
    states_agreement,
)
from ledger.importing.documents.minutes.dissent import Dissent
from ledger.importing.documents.minutes.nominees import paragraphs_of
from ledger.importing.documents.plan import FilePlan, Key
from ledger.importing.documents.resent.review_lines import MendedTable
from ledger.importing.documents.resent.reviews import ResentReview, row_of
from ledger.importing.documents.scores.cards import (
    COLUMNS,
    ReadCard,
    ReadLine,
    line_of,
    line_values,
    read_cards,
)
from ledger.importing.documents.scores.deductions import Deductions, NotedCell
from ledger.importing.documents.scores.group_lines import PaperLines, paper_lines
from ledger.importing.documents.scores.totals import NO_REASON, TotalsTable, prose_totals
from ledger.importing.documents.scores.typed_table import PAPER, typed_cards
from ledger.importing.matching import Values
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.kernel.values import viet, viet_day
from ledger.ledger import Ledger
from ledger.rulebook.steps import agrees_at_conference, has_meeting
from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.rulebook.total_line import TOTAL_LINE, total_leaves
from ledger.rulebook.unitemised import line_called
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import Sheets
from ledger.tables.headings import plain
from ledger.tables.paper_head import paper_head
from ledger.tables.scores.unit_columns import OWN, REPEATED, REVIEWED, layers_in
from ledger.tables.summary.columns import WHOLE_TABLE
from ledger.tables.summary.rows import SAYS
from ledger.tables.table import TableReading

ACT = "cluster.adjust"
_NO, _YES = "khong", "co"
_PAPERS = {
    "ra-soat": "Kết quả rà soát",
    "nhap": "Bản đang rà soát, chưa xong",
    "thong-nhat": "Biên bản họp thống nhất điểm (ghi xong thì phiếu khóa)",
    "tong-ket": "Biên bản hội nghị tổng kết",
    "tong-ket-thong-nhat": "Biên bản hội nghị tổng kết, có thống nhất điểm "
    "(ghi xong thì phiếu khóa)",
}
_RESULT, _UNFINISHED, _AGREEMENT, _CONFERENCE, _BOTH = _PAPERS
_MINUTES = {_AGREEMENT: _AGREEMENT, _CONFERENCE: _CONFERENCE, _BOTH: _CONFERENCE}
"""The meeting of each kind of minutes, as `resent.reviews.kind_of` names it."""
_OUTDATED = "sổ đã đổi sau khi gõ; hãy bấm «Sửa điểm đã gõ»"
_LINES = {TOTAL_LINE: "", TARIFF_LINE: ", điểm trừ"}
_GIVES_POINTS = re.compile(
    r"(?i)\d\)? ?(?:điểm|đ)\b|\bđiểm\b(?:(?!năm |số )[^.;]){0,40}?(?<![\w/])\d"
)
_OF_UNIT = re.compile(r"table\.\d+\.unit")
_ATTENDED = re.compile(rf"table\.\d+\.(?:at_|attendance|chaired|unit$|{GIVEN}$)")
_OF_MINUTES = re.compile(
    r"table\.\d+\.(?:at_|attendance|chaired|agreed|unsettled|dissents|nominated|points_before)"
    r"|(?:late|keep_agreed)$"
)
"""Matches the fields that only minutes fill. Values left by an earlier file are discarded."""


def fill(
    table: TableReading,
    choices: Choices,
    typed_fields: Typed,
    cells: Mapping[str, str] | None = None,
    plan: FilePlan | None = None,
) -> FilledForm:
    """Fill the shared review draft with the file's points; a blank cell changes nothing.

    `cells` is given instead of sheets when the user typed the table by hand.
    """
    is_bare = has_no_scores(table.sheets)
    has_table = cells is None and not (is_bare or prose_totals(table, choices))
    known_cards = (
        _as_stored(choices) if is_bare else typed_cards(choices, cells)[0] if cells else {}
    )
    cards, self_scores = _layers(table, choices) if has_table else (known_cards, {})
    review = _Review(table, choices, typed_fields, cells[PAPER] if cells else "")
    totals = {} if cards or cells or is_bare else review.totals()
    units = {*cards, *totals}
    form, paper = review.form, review.kind_of_paper() if units else _RESULT
    meeting = review.meeting(paper) if units else {}
    done_units = (
        review.compare_with_entries(plan, cards, self_scores, totals, paper, meeting)
        if units
        else set()
    )
    choices = review.on_its_day(plan, units - done_units, paper) if plan else choices
    cards |= _as_stored(choices) if is_bare else {}  # the paper's day may have other points
    form.read += ["biên bản không có bảng điểm; các điểm dưới đây lấy theo sổ"] if is_bare else []
    cards = cards if cells else review.with_unchanged(cards, paper)
    units |= cards.keys()
    for unit, name in choices.names_of_units.items():
        if unit in cards and any(
            layer[unit].is_stopped for layer in (cards, self_scores) if unit in layer
        ):
            review.stop(unit, cards[unit], _OUTDATED if cells else STOPPED)
        elif unit in done_units:
            review.take_again(unit, cards.get(unit), self_scores.get(unit))
        elif unit in cards and choices.card_of(unit).is_total_only and not cells:
            review.take_sum(unit, cards[unit], paper)
        elif unit in cards:
            form.read.append(f"{name}: {review.summary_of(unit, cards[unit])}")
            review.take(unit, cards[unit], self_scores.get(unit), paper)
        elif unit in totals:
            review.take_total(unit, totals[unit], paper)
    if units:
        absent = [name for unit, name in members_at(table, choices).items() if unit not in units]
        form.read += [f"bảng không có điểm của {', '.join(absent)}"] if absent else []
    fields = review.with_paper(meeting, is_entered=bool(plan and plan.has_rows))
    kept_fields = (
        (name, value)
        for name, value in typed_fields
        if name not in fields and not name.startswith(review.replaced)
    )
    kept_fields = ((name, value) for name, value in kept_fields if not _OF_MINUTES.match(name))
    form.typed = [*kept_fields, *fields.items()]
    left = {
        value
        for name, value in typed_fields
        if _OF_UNIT.match(name) and value not in units and fields
    }
    if others := [name for unit, name in choices.names_of_units.items() if unit in left]:
        form.doubts.append(f"bản nháp còn phần của {', '.join(others)}, sẽ ghi cùng bảng này")
    if form.waits:
        form.doubts.append("còn đơn vị chưa ghi, nên tệp vẫn chờ để đọc lại")
    form.reason_in = () if review.draft.value("reason") else form.reason_in
    form.reason = NO_REASON if totals else ""
    form.is_empty = not (fields or form.drafted)
    form.is_known = bool(units) and form.is_empty and not table.faults
    form.is_known &= not (form.waits or form.links) if done_units else not form.doubts
    return form


def has_no_scores(sheets: Sheets) -> bool:
    """Return whether a file is minutes in prose in which no sentence gives points."""
    if len(sheets.sheets) != 1 or not (sheet := sheets.sheets[0]).marks.is_prose:
        return False
    is_minutes = any(plain(line).startswith("bien ban") for line in paper_head(sheet).lines)
    gives_points = any(map(_GIVES_POINTS.search, paragraphs_of([sheet])))
    return is_minutes and not (gives_points or sheet.marks.listed)


def _as_stored(choices: Choices) -> dict[str, ReadCard]:
    """Return the points by criterion that the ledger has, as if a table repeated them."""
    cards = {}
    for unit in choices.names_of_units:
        card = choices.card_of(unit)
        if card.stage not in TAKES | LOCKED or card.is_total_only:
            continue
        if lines := {code: line_of(points) for code, points in _points_of(card).items()}:
            cards[unit] = ReadCard(card.leaves, lines, is_from_ledger=True)
    return cards


def _layers(table: TableReading, choices: Choices) -> tuple[dict[str, ReadCard], ...]:
    """Return the cluster's points by unit, and what the table repeats of the self-scores."""
    cards, self_scores = (read_cards(table, choices, "", layer) for layer in (REVIEWED, REPEATED))
    for unit, card in cards.items():
        if card.own_total is not None:  # it stands in the column of the review
            self_scores.setdefault(unit, ReadCard(card.leaves)).own_total = card.own_total
    return {
        unit: card for unit, card in cards.items() if card.lines or card.is_stopped
    }, self_scores


def _layer_to_compare(card: Scorecard) -> Layer:
    """Return the scores to compare with: the latest while under review, else the agreed ones."""
    return Layer.COUNCIL if card.stage in TAKES else Layer.AGREED


def _points_of(card: Scorecard) -> Mapping[str, Decimal]:
    """Return a scorecard's points by criterion, without the unitemised rests of its groups."""
    figures = card.figures(_layer_to_compare(card))
    return {code: figures[code] for code in card.leaves if code in figures}


def _has_same_points(card: Scorecard, file_card: ReadCard) -> bool:
    layer = _layer_to_compare(card)
    return all(line.figure == card.figure(code, layer) for code, line in file_card.lines.items())


def _is_whole(card: ReadCard) -> bool:
    return all(code in card.lines or leaf.may_be_blank for code, leaf in card.leaves.items())


def _reviewed_total(totals: Mapping[str | None, Decimal]) -> Decimal | None:
    return next((totals[key] for key in ("agreed", "review", None) if key in totals), None)


class _Review:
    """Collects the fields that a table fills, and the rows of the draft that it replaces."""

    def __init__(
        self, table: TableReading, choices: Choices, typed_fields: Typed, title: str
    ) -> None:
        self._table, self._choices, self._names = table, choices, choices.names_of_units
        self._disputes = choices.open_disputes
        self.draft = Filled(typed_fields)
        self.form = FilledForm(typed_fields)
        self.fields: dict[str, str] = {}
        self.ask = partial(self.form.ask, table)
        self.replaced: tuple[str, ...] = ()
        self._appends = False
        self._planned: Collection[Key] = ()
        """The nominations that the plan deals with, as unit and award."""
        rows, value = (f"lines.{n}." for n in self.draft.rows("lines")), self.draft.value
        draft_rows = {(value(f"{row}unit"), value(f"{row}criterion")): row for row in rows}
        self._line = LineNames(draft_rows, [*choices.leaves])
        self._rows = {unit: f"table.{n}." for n, unit in enumerate(choices.names_of_units)}
        self._totals = TotalsTable(table, choices, self.form)
        self._dissent = Dissent(table, choices, self.form)
        heads = [paper_head(sheet) for sheet in table.sheets.visible]
        self._head = [plain(line) for head in heads for line in head.lines] or [plain(title)]
        papers = {head.paper for head in heads} - {""}
        self.printed = papers.pop() if len(papers) == 1 else ""

    def kind_of_paper(self) -> str:
        """Ask which kind of paper the table is; only the regulation's kinds are offered."""
        rules, options = self._choices.rules, dict(_PAPERS)
        if not rules.scoring.agreed or agrees_at_conference(rules):
            del options[_AGREEMENT]
        if self._agrees(_CONFERENCE):
            options[_CONFERENCE] = options[_BOTH]
        stages = {self._choices.card_of(unit).stage for unit in self._names}
        is_open = stages & TAKES or not stages & LOCKED
        if not (is_open and has_meeting(rules, "PREPARATORY") and has_meeting(rules, "YEAREND")):
            del options[_BOTH]
        if not has_meeting(rules, "YEAREND"):
            del options[_CONFERENCE]
        minutes = [kind for kind in (_AGREEMENT, _CONFERENCE) if kind in options]
        if not (minutes and any(line.startswith("bien ban") for line in self._head)):
            return self.ask("bang", "Bảng này là", options)
        likely = minutes[-1 if "tong ket" in " ".join(self._head) else 0]
        if likely == _CONFERENCE and _BOTH in options:
            likely = _BOTH if states_agreement(self._table, self._choices) else likely
        return self.ask(
            "bang", "Bảng này là (chọn sẵn vì văn bản đề «Biên bản»)", options, first=likely
        )

    def _agrees(self, paper: str) -> bool:
        """Return whether this kind of document agrees, and so locks, the scores."""
        rules = self._choices.rules
        at_conference = rules.scoring.agreed and not has_meeting(rules, "PREPARATORY")
        return paper in {_AGREEMENT, _BOTH} or (paper == _CONFERENCE and at_conference)

    def compare_with_entries(
        self,
        plan: FilePlan | None,
        cards: Mapping[str, ReadCard],
        repeated: Mapping[str, ReadCard],
        totals: Mapping[str, Mapping[str | None, Decimal]],
        paper: str,
        meeting: MeetingRows | None,
    ) -> set[str]:
        """Compare the table with earlier imports of its document; return the units to skip.

        An unlocked scorecard that still matches the table is not skipped: it may now be agreed.
        """
        if plan is None:
            return set()
        choices, file_cards = self._choices, {**cards}
        for unit, layers in totals.items():
            if (total := _reviewed_total(layers)) is not None:
                line = line_of(total, self._totals.reasons.get(unit, ""))
                parts = {code: line_of(n) for code, n in self._totals.parts.get(unit, {}).items()}
                file_cards[unit] = ReadCard(
                    choices.card_of(unit).leaves, parts | {TOTAL_LINE: line}
                )
        rows: dict[Key, Values] = {}
        for unit, card in file_cards.items():
            if card.is_stopped or (unit in cards and choices.card_of(unit).is_total_only):
                continue
            self_scores = repeated[unit].lines if unit in repeated else {}
            for code, line in card.lines.items():
                rows[unit, code] = row_of(line, self_scores.get(code))
        is_whole = not self._table.faults and (bool(totals) or any(map(_is_whole, cards.values())))
        resent_review = ResentReview(plan, choices, meeting or {})
        kind = _MINUTES.get(paper, "")
        units = resent_review.compare(rows, kind, is_whole=is_whole, listed={*cards, *totals})
        resent_review.correct(MendedTable(file_cards, repeated, partial(self._reader_in, plan)))
        self._planned = resent_review.planned_nominations
        plan.goes_on = bool(kind) and any(choices.card_of(unit).stage in TAKES for unit in units)
        differing = {key[0] for key in rows.keys() - plan.same}
        done_units = set()
        for unit in units:
            scorecard = choices.card_with_groups(unit)
            is_open = unit not in differing and unit in file_cards and scorecard.stage in TAKES
            if not (is_open and _has_same_points(scorecard, file_cards[unit])):
                done_units.add(unit)
        return done_units

    def on_its_day(self, plan: FilePlan, units: Collection[str], paper: str) -> Choices:
        """Return the ledger view to continue with: as of the document's date, if it is late.

        It is late if some scorecards have events with later dates. The user may append it instead.
        """
        day, cards = plan.day, map(self._choices.card_of, units)
        later = [r for card in cards if day for r in card_at_day(card.past, day).later]
        if self._agrees(paper) and any(r.facts.nature == "FACT" for r in later):
            return self._choices  # the cluster could not have taken those steps after its lock
        is_locked = any(r.facts.goes_by_total == Layer.AGREED for r in later)
        if not (day and later) or (in_the_way(plan.by, later) and not is_locked):
            return self._choices
        options = {
            _YES: f"Vào đúng ngày {viet_day(day)}",
            _NO: "Sau cùng, như một lần đổi điểm nữa",
        }
        if self.ask("ghi-muon", "Sổ đã có việc của ngày muộn hơn. Ghi bảng này", options) == _NO:
            self._appends = True
        else:
            self._choices = Choices(
                PastOfDay(plan.ledger, day).ledger, plan.by, ACTIONS[ACT], plan.place
            )
            self._totals.choices = self._choices
        return self._choices

    def _reader_in(self, plan: FilePlan, ledger: Ledger) -> _Review:
        """Return a reader of this table against a past `ledger`, sharing this form's questions."""
        earlier = _Review(self._table, Choices(ledger, plan.by, ACTIONS[ACT], plan.place), (), "")
        for attribute in ("defaults", "doubts", "unanswered"):
            setattr(earlier.form, attribute, getattr(self.form, attribute))
        earlier._totals.reasons, earlier._totals.parts = self._totals.reasons, self._totals.parts
        return earlier

    def stated_lines(self, unit: str, total: Decimal) -> dict[str, ReadLine]:
        """Return all the lines that a table of totals gives for a unit, by criterion code."""
        return self._totals.lines(unit, total)

    def groups_of(self, unit: str) -> Collection[str]:
        """Return the codes of a card's groups, and that of its total."""
        return self._choices.card_with_groups(unit).groups.keys()

    def summary_of(self, unit: str, card: ReadCard) -> str:
        """Say how many of a unit's criteria the table has, and what they add up to."""
        lines = {code: line for code, line in card.lines.items() if code in card.leaves}
        has_groups = len(lines) < len(card.lines) or (
            card.is_from_ledger and self._choices.card_of(unit).groups
        )
        caveat = ", chưa kể phần chưa chia theo tiêu chí" if has_groups else ""
        return next(replace(card, lines=lines).says()) + caveat

    def reason_for(self, unit: str, code: str) -> str:
        """Ask why a line was changed, where its table does not say; empty until answered."""
        question = f"Lý do đổi điểm ({self._line_of(unit, code)}); bảng không ghi"
        first = NO_REASON if code in self.groups_of(unit) else ""
        if not (reason := self.ask(f"ly-do-{unit}-{code}", question, kind="line", first=first)):
            self.form.unanswered.append(self.form.defaults[-1])
        return reason

    def request(
        self, unit: str, lines: Mapping[str, ReadLine], now: Mapping[str, Decimal]
    ) -> Known:
        """Return the request fields that change a unit's points from `now` to those in `lines`."""
        card, self.fields = ReadCard(self._choices.leaves_of(unit), {**lines}), {}
        file_lines = self._paper_lines(unit, card, now)
        self._figures(unit, card, file_lines, self._cells(unit, card, file_lines) or {})
        return body_of(ACTIONS[ACT].body, Filled([*self.fields.items()]))

    def _paper_lines(
        self, unit: str, file_card: ReadCard, first: Mapping[str, Decimal | None] = {}
    ) -> PaperLines:
        """Return a unit's lines in recording order; `first` overrides the current points."""
        card = self._choices.card_with_groups(unit)
        lines = paper_lines(card, _layer_to_compare(card), file_card)
        return lines._replace(now={**lines.now, **first}, seen={**lines.seen, **first})

    def _cells(
        self, unit: str, card: ReadCard, file_lines: PaperLines
    ) -> dict[str, NotedCell] | None:
        """Return a unit's cells with the reprimands that they deduct; None while one is asked."""
        deductions = Deductions(self._table, self._choices, self.form, unit, in_steps=True)
        leaves, reason = {**card.leaves, **file_lines.groups}, self._totals.reasons.get(unit, "")
        return deductions.cells(file_lines.lines, leaves, file_lines.now, reason)

    def _line_of(self, unit: str, code: str) -> str:
        return self._names[unit] + _LINES.get(code, f", {code}")

    def take_again(self, unit: str, card: ReadCard | None, self_score: ReadCard | None) -> None:
        """Handle a unit already recorded from this document: add only its unrecorded disputes."""
        self.replaced += (self._rows[unit],)
        if self_score and (difference := self._own_differences(unit, self_score)[1]):
            self.form.read.append(f"điểm tự chấm của {self._names[unit]} khác với sổ: {difference}")
        if card:
            self._take_disputes(
                unit, card, is_locked=self._choices.card_of(unit).stage not in TAKES
            )

    def with_unchanged(self, cards: dict[str, ReadCard], paper: str) -> dict[str, ReadCard]:
        """Complete the scorecards from the ledger, if agreeing minutes list only the changes.

        A table with a complete scorecard is not such a list. A table with most of all lines, or
        with an unread cell, may have lost a change, so completing it is not the default answer.
        """
        if not (cards and self._agrees(paper)) or any(map(_is_whole, cards.values())):
            return cards
        scorecards = {unit: self._choices.card_of(unit) for unit in self._names}
        line_count = sum(len(card.lines) for card in cards.values())
        is_short = 2 * line_count < sum(len(card.leaves) for card in scorecards.values())
        options = {_YES: "Giữ điểm trong sổ, thống nhất cả phiếu", _NO: "Chưa thống nhất"}
        question = "con-lai", "Tiêu chí, đơn vị mà biên bản không nêu", options
        if self.ask(*question, first=_YES if is_short and not self._table.faults else _NO) != _YES:
            return cards
        whole_cards = dict(cards)
        for unit, card in scorecards.items():
            if card.stage in TAKES and not card.is_total_only:
                file_card = cards.get(unit) or ReadCard(card.leaves)
                lines = {code: ReadLine(figure=n) for code, n in _points_of(card).items()}
                whole_cards[unit] = replace(file_card, lines=lines | file_card.lines)
        return whole_cards

    def totals(self) -> dict[str, dict[str | None, Decimal]]:
        """Return the totals by unit and layer, if the table has no points by criterion."""
        title_layer = "own" if layers_in(" ".join(self._head)) == {OWN} else None
        is_sure = any(fault.says == SAYS for fault in self._table.faults)
        totals = self._totals.read(titled=title_layer, is_sure=is_sure)
        return totals or self._totals.read(WHOLE_TABLE, titled=title_layer, is_sure=False)

    def take_total(self, unit: str, totals: Mapping[str | None, Decimal], paper: str) -> None:
        """Take a unit's total, and what else the paper states of it; the other lines stay."""
        choices, form = self._choices, self.form
        name, card = choices.names_of_units[unit], choices.card_of(unit)
        self.replaced += (self._rows[unit],)
        total = _reviewed_total(totals)
        if card.stage in OPEN_FOR_UNIT - TAKES:
            self._first_total(unit, None if "own" in totals else total, paper)
            return
        now = card.sum(_layer_to_compare(card))[0]
        if not self._is_as_sent(unit, ReadCard(card.leaves, own_total=totals.get("own"))):
            form.waits = True
            return
        if total is not None and (total == now or (now is not None and card.stage in TAKES)):
            stated_lines = self._totals.lines(unit, total) if card.stage in TAKES else {}
            form.read.append(
                f"{name}: {viet(total)} điểm, {'khớp' if total == now else 'khác'} với sổ"
            )
            lines = {code: ReadLine(figure=n) for code, n in _points_of(card).items()}
            self.take(
                unit, ReadCard(card.leaves, lines | stated_lines, is_from_ledger=True), None, paper
            )
            return
        in_ledger, in_file = ("chưa có" if n is None else f"ghi {viet(n)}" for n in (now, total))
        advice = "ghi tiêu chí nào thay đổi"
        if card.stage is CardStage.SUBMITTED and total is not None:
            self._put(unit, opened="1")  # the paper bears that out, and gives its day
            advice = f"ghi bảng này để mở rà soát, rồi {advice}"
        self.form.leave(
            self._names[unit], f"tổng điểm sổ {in_ledger}, bảng {in_file}; hãy {advice}"
        )
        form.links["Rà soát điểm"] = ACT

    def _first_total(self, unit: str, total: Decimal | None, paper: str) -> None:
        """Take the total of a unit that sent no self-score as the only line of its card."""
        summing = self._choices.summing_of(unit)
        if total is None or summing is None or not self._choices.rules.scoring.self:
            self.form.leave(self._names[unit], "sổ và bảng chưa có điểm từng tiêu chí")
        elif not 0 <= total <= (top := summing.scale.top):
            self.form.leave(
                self._names[unit], f"{viet(total)} điểm nằm ngoài khoảng từ 0 đến {viet(top)}"
            )
        else:
            self.form.read.append(f"{self._names[unit]}: {viet(total)} điểm")
            card = ReadCard(total_leaves(summing.scale), {TOTAL_LINE: line_of(total)})
            self.take(unit, card, None, paper)

    def take_sum(self, unit: str, card: ReadCard, paper: str) -> None:
        """Take the sum of a unit's lines, for a card that has only a total."""
        self.take_total(
            unit,
            {} if (total := self._totals.of_lines(unit, card)) is None else {None: total},
            paper,
        )

    def take(self, unit: str, card: ReadCard, self_score: ReadCard | None, paper: str) -> None:
        """Add the steps that the table implies for a unit, or note why it is left out."""
        choices, rules = self._choices, self._choices.rules
        name, stage = choices.names_of_units[unit], choices.card_of(unit).stage
        self.replaced += (self._rows[unit],)
        now: Mapping[str, Decimal | None] | None = _points_of(choices.card_of(unit))
        has_own = rules.scoring.self and self_score is not None
        if is_new := stage in OPEN_FOR_UNIT - TAKES:
            now = self._first_points(
                unit, self_score if self_score and has_own else card, is_own=has_own
            )
        elif self_score and not self._is_as_sent(unit, self_score):
            now = None
            self.form.waits = True
        if now is None:
            self.replaced += tuple(self._line(unit, code) for code in card.lines)
            return
        file_lines = self._paper_lines(unit, card, now)
        card = replace(card, lines=file_lines.lines)
        disputed_codes = self._take_disputes(
            unit, card, is_locked=not is_new and stage not in TAKES
        )
        if not is_new and stage not in TAKES:
            if any(line.figure != file_lines.now.get(code) for code, line in card.lines.items()):
                says = f"không đưa điểm của {name} vào phiếu, vì đã thống nhất hoặc đã đóng phiếu"
                accepts = "sửa sai ở phiếu điểm của đơn vị, hoặc không đọc cột đó"
                self._table.faults.append(FileFault(self._table.file, 0, "", says, accepts=accepts))
            return
        if (cells := self._cells(unit, card, file_lines)) is None:
            self.replaced += tuple(self._line(unit, code) for code in card.lines)
            row = self._rows[unit]
            self.fields = {n: v for n, v in self.fields.items() if not n.startswith(row)}
            return
        if stage is CardStage.SUBMITTED or (is_new and has_own):
            self._put(unit, opened="1")
        if lacking := self._figures(unit, card, file_lines, cells):
            self.form.doubts.append(f"{name}: chưa rà soát xong, còn tiêu chí {', '.join(lacking)}")
        else:
            self._conclude(unit, paper, disputed_codes, is_new=is_new)

    def _conclude(self, unit: str, paper: str, disputed_codes: set[str], *, is_new: bool) -> None:
        """Complete the review of a unit with all its lines, and agree it if the paper does."""
        choices = self._choices
        if paper != _UNFINISHED and choices.card_of(unit).stage is not CardStage.REVIEWED:
            self._put(unit, completed="1")
        if self._agrees(paper):
            self._put(unit, agreed="1", unsettled="\n".join(sorted(disputed_codes)))
            total = sum(choices.figures_of(unit).values(), Decimal(0))
            self._put(unit, points_before="" if is_new else line_of(total).points)

    def _take_disputes(self, unit: str, card: ReadCard, *, is_locked: bool) -> set[str]:
        """Return the criteria on which a unit does not agree; add those that the ledger lacks."""
        known_codes = {d.criterion for d in self._disputes if d.unit == unit and d.criterion}
        notes = (self._totals.reasons.get(unit, ""), *(line.note for line in card.lines.values()))
        if not (says := self._dissent.words_of(unit, notes)) or (is_locked and known_codes):
            return known_codes
        name = self._names[unit]
        figures = {code: line.figure for code, line in card.lines.items()}
        criteria = self._dissent.criteria(unit, says, card.leaves, figures)
        for index, code in enumerate(code for code in criteria if code not in known_codes):
            if self._choices.role is Role.STANDING_BODY:
                self._put(unit, f"dissents.{index}.", criterion=code, reason=says)
                outcome = "ghi là ý kiến khác nhau của đơn vị"
            else:
                outcome = "đơn vị hoặc Thường trực Hội đồng ghi ý kiến đó vào sổ"
            line_name = line_called(code, self.groups_of(unit))
            self.form.read.append(f"{name} chưa nhất trí ở {line_name}: {outcome}")
        return known_codes.union(criteria)

    def stop(self, unit: str, card: ReadCard, reason: str) -> None:
        """Leave out a unit with a cell that cannot be used, and what the draft has of it."""
        self.replaced += (self._rows[unit], *(self._line(unit, code) for code in card.lines))
        self.form.leave(self._names[unit], reason)

    def meeting(self, paper: str) -> MeetingRows | None:
        """Return who came to the meeting of some minutes; None while that is asked."""
        is_prepared = paper == _AGREEMENT and has_meeting(self._choices.rules, "PREPARATORY")
        is_last = _MINUTES.get(paper) == _CONFERENCE
        field = "at_conference" if is_last else "at_preparatory" if is_prepared else ""
        return meeting_rows(
            self._table, self._choices, self.form, field, is_minutes=paper in _MINUTES
        )

    def with_paper(self, meeting: MeetingRows | None, *, is_entered: bool) -> dict[str, str]:
        """Add the meeting and the document's citation, and return all the fields.

        Return none if `meeting` is still unanswered, or if the document `is_entered` already and
        only its attendance is left.
        """
        self.form.defaults.sort(key=lambda field: field.name == "minutes")  # it is asked last
        for unit, values in (meeting or {}).items():
            row = {part: says for part, says in values.items() if part != IN_PROSE}
            levels = (n for n in row.pop("nominated", "").split() if (unit, n) not in self._planned)
            if new := [level for level in levels if not self._choices.is_nominated(unit, level)]:
                row["nominated"] = "\n".join(new)
            if row:
                self._put(unit, **row)
        if meeting is None or (is_entered and all(map(_ATTENDED.match, self.fields))):
            return {}
        self.fields |= {"late": "0"} if self.fields and self._appends else {}
        is_own = self.fields and not self._choices.only_enters  # an entry's paper is its `source`
        question = "van-ban", "Văn bản: loại, số và ngày"
        if is_own and (line := self.ask(*question, kind="line", first=self.printed)):
            self.fields["documents.0.printed"] = line
        return self.fields

    def _put(self, unit: str, within: str = "", **values: str) -> None:
        """Set fields in a unit's row of the form; `within` is the prefix of a nested row."""
        row = self._rows[unit]
        self.fields |= {row + GIVEN: "unit", f"{row}unit": unit}
        self.fields |= {row + within + part: value for part, value in values.items()}

    def _first_points(
        self, unit: str, card: ReadCard, *, is_own: bool
    ) -> dict[str, Decimal | None] | None:
        """Add a unit's first points and return those that count; None if they cannot be added.

        `is_own`: they are the self-score that the table repeats, not the cluster's points.
        """
        choices, name = self._choices, self._names[unit]
        leaves, lines = card.leaves, card.lines
        values = {c: line_values(lines.get(c, ReadLine()), leaf) for c, leaf in leaves.items()}
        lacking = [c for c in leaves if not (leaves[c].may_be_blank or any(values[c].values()))]
        if is_own and (lacking or choices.role is not Role.STANDING_BODY):
            self.form.leave(self._names[unit], "sổ chưa có điểm tự chấm")
            return None
        is_unsent = choices.rules.scoring.self and not is_own
        outcome = "đơn vị chưa có điểm" if lacking else "ghi điểm trong bảng là điểm cụm, khối chấm"
        if is_unsent and not self._sent_nothing(unit, outcome):
            return None
        if lacking:
            self.form.leave(
                self._names[unit], f"bảng chưa đủ điểm, còn tiêu chí {', '.join(lacking)}"
            )
            return None
        for index, code in enumerate(leaves):
            self._put(unit, f"first.{index}.", criterion=code, **values[code])
        if is_unsent:
            self.form.read.append(f"{name} không gửi điểm tự chấm: {outcome}")
            self._put(unit, unsent="1")
        elif is_own:
            self.form.read.append(f"{name}: ghi cả điểm tự chấm theo bảng")
            label = f"Ngày {name} tự chấm, nếu trước ngày của bảng"
            self._put(unit, sent_on=self.ask(f"ngay-{unit}", label, kind="day"))
        counting = (code for code, leaf in leaves.items() if leaf.scored_by == "SELF")
        return {code: lines[code].figure if code in lines else Decimal(0) for code in counting}

    def _sent_nothing(self, unit: str, outcome: str) -> bool:
        """Return whether a unit sent no self-score; ask, unless the ledger has that already."""
        name, stage = self._names[unit], self._choices.card_of(unit).stage
        options = {
            _NO: "Chờ điểm tự chấm, ghi đơn vị này sau",
            _YES: f"Ghi nhận không gửi; {outcome}",
        }
        if stage is CardStage.MISSING:
            return True
        question = f"thieu-{unit}", f"{name} chưa có điểm tự chấm", options
        if stage is CardStage.EMPTY and self.ask(*question) == _YES:
            default_reason = "Không có điểm tự chấm khi cụm, khối chấm điểm"
            self._put(unit, missing=self._totals.reasons.get(unit) or default_reason)
            return True
        self.form.leave(self._names[unit], "sổ chưa có điểm tự chấm")
        return False

    def _correction(self, unit: str, lines: Mapping[str, ReadLine], **citation: str) -> str:
        """Return the URL of a prefilled correction of a self-score; empty unless this role sent it.

        A `paper` keyword makes the correction cite that document instead of the unit's own.
        """
        past = self._choices.card_of(unit).past
        submission = next(r for r in reversed(past) if isinstance(r.facts, SelfScoreSubmitted))
        if submission.by.role is not self._choices.role or submission.facts.entered_by:
            return ""
        prefill = {f"points.{code}": line.points for code, line in lines.items()}
        query = urlencode(
            {**prefill, **citation, "reason": "Bảng chấm điểm ghi điểm tự chấm khác với sổ"}
        )
        return f"/events/{submission.position}/correction?{query}"

    def _own_differences(self, unit: str, self_score: ReadCard) -> tuple[dict[str, ReadLine], str]:
        """Return the lines of a repeated self-score that differ, and all that differs in words."""
        card = self._choices.card_of(unit)
        other_lines = {
            code: line
            for code, line in self_score.lines.items()
            if code in card.own and line.figure not in {None, card.own[code]}
        }
        notes = [
            f"{code} sổ ghi {viet(card.own[code])}, bảng ghi {viet(other_lines[code].figure)}"
            for code in other_lines
        ]
        total = card.sum(Layer.SELF)[0]
        if total is not None and self_score.own_total not in {None, total, sum(card.own.values())}:
            notes.append(f"tổng điểm sổ ghi {viet(total)}, bảng ghi {viet(self_score.own_total)}")
        if card.leaves and not card.own and (self_score.lines or self_score.own_total is not None):
            notes.append("sổ ghi đơn vị không gửi, bảng có điểm tự chấm")
        return other_lines, "; ".join(notes)

    def _is_as_sent(self, unit: str, self_score: ReadCard) -> bool:
        """Return whether the recorded self-score is right; ask if the table's copy differs."""
        name, (other, difference) = self._names[unit], self._own_differences(unit, self_score)
        if not difference:
            return True
        self.form.doubts.append(f"điểm tự chấm của {name} khác với sổ: {difference}")
        options = {
            _NO: "Chưa ghi đơn vị này, chờ sửa điểm tự chấm",
            _YES: "Sổ đúng; ghi điểm cụm, khối chấm theo bảng",
        }
        stands = self.ask(f"tu-cham-{unit}", f"Điểm tự chấm của {name}", options) == _YES
        if not stands and (link := self._correction(unit, other)):
            mend, by_table = f"Sửa điểm tự chấm của {name}", self.printed
            self.form.links |= {
                f"{mend} theo văn bản này": self._correction(unit, other, paper=by_table),
                f"{mend} theo bảng của đơn vị, nếu đã nhập nhầm": link,
            }
        return stands

    def _figures(
        self,
        unit: str,
        card: ReadCard,
        file_lines: PaperLines,
        cells: Mapping[str, NotedCell],
    ) -> list[str]:
        """Add the points that differ from the ledger's; return the criteria still unreviewed."""
        now, form, places = file_lines.now, self.form, count()
        lacking = [c for c in card.missing if not (card.leaves[c].may_be_blank and now.get(c) == 0)]
        for index, (code, line) in enumerate(file_lines.lines.items()):
            row = self._line(unit, code)
            label = self._line_of(unit, code)
            cell, is_group, answer = cells.get(code), code in file_lines.card.groups, {}
            # Reprimands follow the adjustment of a criterion, and precede the figure of a group.
            points = (
                line_of(cell.rest).points if cell and cell.shares and not is_group else line.points
            )
            if (before := self.draft.value(f"{row}points")) and before != points:
                form.drafted.append(FileDifference(label, before, line.points))
            values = {
                "criterion": code,
                "seen": str(file_lines.seen.get(code, "")),
                "points": points,
            }
            if code not in now and card.leaves[code].scored_by == "HEAD":
                self._put(unit, f"scores.{index}.", **values)
            elif code not in now:
                lacking.append(code)
            elif line.figure != now[code] or (cell and cell.rest != cell.was):
                values |= self._note_change(unit, code, line, file_lines.seen[code])
                answer = file_lines.itemises(code, label, f"da-tinh-{unit}-{code}", self.ask)
                if cell is None or cell.rest != cell.was or is_group:
                    values |= {GIVEN: "unit criterion seen", "unit": unit}
                    values |= cell.fields if cell else {}
                    values |= answer
                    if is_group and cell and cell.shares and cell.rest > cell.was:
                        values["for_other"] = "1"
                    self.fields |= {row + part: value for part, value in values.items()}
            if f"{row}points" not in self.fields:
                self.replaced += (row,)
            if cell:
                fields = {"reason": values.get("reason", cell.note), **answer}
                self._apply(unit, cell, fields, places, is_group=is_group)
        return lacking

    def _note_change(
        self, unit: str, code: str, line: ReadLine, before: Decimal | None
    ) -> dict[str, str]:
        """Show that a line differs from the ledger's; return its own reason, if it has one."""
        self_score = self._choices.card_of(unit).own.get(code)
        label = self._line_of(unit, code)
        is_raised = self_score is not None and before == self_score < (line.figure or 0)
        link = self._correction(unit, {code: line}) if is_raised else ""
        self.form.sent.append(
            FileDifference(label, viet(before), viet(line.figure), correction=link)
        )
        question = f"ly-do-{unit}-{code}", f"Lý do ({label}), theo ghi chú của bảng"
        if reason := line.note and self.ask(*question, kind="line", first=line.note):
            return {"reason": reason}
        self.form.reason_in = ["reason"]
        return {}

    def _apply(
        self,
        unit: str,
        cell: NotedCell,
        fields: Mapping[str, str],
        places: Iterator[int],
        *,
        is_group: bool,
    ) -> None:
        """Add a deduction for each of a cell's reprimands, each starting where the last ended."""
        seen_points = cell.rest
        for share in cell.shares:
            row = {"criterion": cell.code, "included": "1" * share.included, **fields}
            row["reason"] = row["reason"] or share.reason
            row |= {} if is_group else {"seen": str(seen_points)}
            self._put(unit, f"reprimands.{next(places)}.", **row, **share.fields)
            seen_points = (
                seen_points if share.included else max(seen_points - share.amount, cell.figure)
            )


def _to_review(choices: Choices) -> Tab:
    """Return the downloadable template: a row per criterion, and each unit's current points."""
    units = {unit: _points_of(choices.card_of(unit)) for unit in choices.names_of_units}
    columns = [
        TabColumn("Mục", 8),
        TabColumn("Nội dung tiêu chí", 50),
        TabColumn("Điểm tối đa", 12),
    ]
    columns += (TabColumn(choices.names_of_units[unit], 18) for unit in units)
    rows = [
        (code, leaf.name, leaf.max, *(figures.get(code) for figures in units.values()))
        for code, leaf in choices.leaves.items()
        if code != TOTAL_LINE
    ]
    return Tab("Rà soát", columns, rows)


KINDS[ACT] = FileKind(
    ACT, "điểm rà soát", COLUMNS, fill, has_layouts=True, template=_to_review, is_planned=True
)
