"""Prefill a cluster's review (rà soát điểm) from its table of scores or its minutes.

A cluster is a group of competing units; it reviews the scores that they gave themselves. One table
can imply several steps for each unit: enter first scores, open the review, adjust points, deduct
reprimands, complete the review, and agree the scores, which locks them. It can also record a
meeting. `fill` puts all of these into the cluster's shared draft form, which has a row `table.N.`
per unit and a row `lines.N.` per changed criterion.

A card is a scorecard, a line is a criterion, a figure is its points, and `own` is a self-score.
A paper is a document; an argument `paper` is its kind, a key of `_PAPERS`. An entry is the
events of one earlier command. To take a unit is to add its steps to the form; to postpone it is to
leave it out with a reason. A card in `RECOMPUTABLE_STAGES` is submitted but not yet locked.

`choices` looks up the ledger's state, and `plan` compares the file with earlier imports of its
document. The preview shows `form.read` (summary), `form.doubts` (warnings) and `form.sent`
(differences). `ask` adds a question to it and returns the current answer, by default `first`.
"""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from datetime import date
from decimal import Decimal
from functools import partial
from itertools import count
from urllib.parse import urlencode

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.requests import RequestValues
from ledger.aggregates.scorecard import OPEN_FOR_UNIT, CardStage, Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.stages import LOCKED_STAGES, RECOMPUTABLE_STAGES, Layer
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import PREFILLED_MARKER, FormInput
from ledger.desk.forms.line_names import RowPrefixes
from ledger.desk.forms.request_body import body_of
from ledger.exports.workbooks.sheet import Tab, TabColumn
from ledger.importing.documents.filled_form import (
    FILE_KINDS,
    UNUSABLE_CELL_MESSAGE,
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
from ledger.importing.documents.resent.review_lines import CorrectedTable
from ledger.importing.documents.resent.reviews import ResentReview, row_of
from ledger.importing.documents.scores.cards import (
    COLUMNS,
    FileLine,
    FileScorecard,
    line_of,
    line_values,
    read_cards,
)
from ledger.importing.documents.scores.deductions import Deductions, NotedCell
from ledger.importing.documents.scores.group_lines import PaperLines, paper_lines
from ledger.importing.documents.scores.totals import NO_REASON, TotalsTable, prose_totals
from ledger.importing.documents.scores.typed_table import CITATION_FIELD, on_cited_day, typed_cards
from ledger.importing.matching import Values
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.kernel.values import viet
from ledger.ledger import Ledger
from ledger.rulebook.steps import agrees_at_conference, has_meeting
from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.rulebook.total_line import TOTAL_LINE, total_leaves
from ledger.rulebook.unitemised import line_label
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import Sheets
from ledger.tables.headings import normalised_text
from ledger.tables.paper_head import paper_head
from ledger.tables.scores.unit_columns import OWN_LAYER, REPEATED_LAYER, REVIEW_LAYER, layers_in
from ledger.tables.summary.columns import WHOLE_TABLE
from ledger.tables.summary.rows import IS_SUMMARY_MESSAGE
from ledger.tables.table import TableReading

ACT = "cluster.adjust"
_NO, _YES = "khong", "co"
# Review result, unfinished review, minutes of the agreement, of the year-end conference, of both.
_PAPERS = {
    "ra-soat": "Kết quả rà soát",
    "nhap": "Bản đang rà soát, chưa xong",
    "thong-nhat": "Biên bản họp thống nhất điểm (ghi xong thì phiếu khóa)",
    "tong-ket": "Biên bản hội nghị tổng kết",
    "tong-ket-thong-nhat": "Biên bản hội nghị tổng kết, có thống nhất điểm "
    "(ghi xong thì phiếu khóa)",
}
_RESULT, _UNFINISHED, _AGREEMENT, _CONFERENCE, _CONFERENCE_WITH_AGREEMENT = _PAPERS
_MINUTES = {
    _AGREEMENT: _AGREEMENT,
    _CONFERENCE: _CONFERENCE,
    _CONFERENCE_WITH_AGREEMENT: _CONFERENCE,
}
"""The meeting of each kind of minutes, as `resent.reviews.kind_of` names it."""
_OUTDATED = "sổ đã đổi sau khi gõ; hãy bấm «Sửa điểm đã gõ»"
_LINE_SUFFIXES = {TOTAL_LINE: "", TARIFF_LINE: ", điểm trừ"}
_GIVES_POINTS = re.compile(
    r"(?i)\d\)? ?(?:điểm|đ)\b|\bđiểm\b(?:(?!năm |số )[^.;]){0,40}?(?<![\w/])\d"
)
_UNIT_FIELD = re.compile(r"table\.\d+\.unit")
_ATTENDANCE_FIELD = re.compile(rf"table\.\d+\.(?:at_|attendance|chaired|unit$|{PREFILLED_MARKER}$)")
_MINUTES_FIELD = re.compile(
    r"table\.\d+\.(?:at_|attendance|chaired|agreed|unsettled|dissents|nominated|points_before)"
    r"|keep_agreed$"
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
    cards, self_scores = _read_points(table, choices, cells, is_bare=is_bare)
    review = _ReviewFormBuilder(
        table, choices, typed_fields, cells[CITATION_FIELD] if cells else ""
    )
    totals = {} if cards or cells or is_bare else review.totals()
    units = {*cards, *totals}
    form = review.form
    paper = _RESULT
    meeting: MeetingRows | None = {}
    done_units: set[str] = set()
    if units:
        paper = review.kind_of_paper()
        meeting = review.meeting(paper)
        done_units = review.compare_with_entries(plan, cards, self_scores, totals, paper, meeting)
    if plan and (new_units := units - done_units):
        choices = review.go_to_day(plan.day, new_units)
    if is_bare:
        cards |= _cards_from_ledger(choices)  # the paper's day may have other points
        form.read.append("biên bản không có bảng điểm; các điểm dưới đây lấy theo sổ")
    cards = cards if cells else review.with_unchanged(cards, paper)
    units |= cards.keys()
    for unit, name in choices.names_of_units.items():
        if unit in cards and any(
            layer[unit].is_stopped for layer in (cards, self_scores) if unit in layer
        ):
            review.leave_out_unit(unit, cards[unit], _OUTDATED if cells else UNUSABLE_CELL_MESSAGE)
        elif unit in done_units:
            review.take_already_recorded(unit, cards.get(unit), self_scores.get(unit))
        elif unit in cards and choices.card_of(unit).is_total_only and not cells:
            review.take_sum(unit, cards[unit], paper)
        elif unit in cards:
            form.read.append(f"{name}: {review.summary_of(unit, cards[unit])}")
            review.take(unit, cards[unit], self_scores.get(unit), paper)
        elif unit in totals:
            review.take_total(unit, totals[unit], paper)
    review.finish(plan, typed_fields, meeting, units)
    form.reason = NO_REASON if totals else ""
    has_work_left = (form.waits or form.links) if done_units else form.doubts
    form.is_known = bool(units) and form.is_empty and not (table.faults or has_work_left)
    return form


def _read_points(
    table: TableReading, choices: Choices, cells: Mapping[str, str] | None, *, is_bare: bool
) -> tuple[dict[str, FileScorecard], ...]:
    """Return the review's points and the self-scores; `is_bare` minutes take the ledger's."""
    if is_bare:
        return _cards_from_ledger(choices), {}
    if cells:
        return typed_cards(on_cited_day(choices, cells[CITATION_FIELD]), cells)[0], {}
    if cells is None and not prose_totals(table, choices):
        return _read_layers(table, choices)
    return {}, {}


def has_no_scores(sheets: Sheets) -> bool:
    """Return whether a file is minutes in prose in which no sentence gives points."""
    if len(sheets.sheets) != 1 or not (sheet := sheets.sheets[0]).marks.is_prose:
        return False
    is_minutes = any(
        normalised_text(line).startswith("bien ban") for line in paper_head(sheet).lines
    )
    gives_points = any(map(_GIVES_POINTS.search, paragraphs_of([sheet])))
    return is_minutes and not (gives_points or sheet.marks.listed)


def _cards_from_ledger(choices: Choices) -> dict[str, FileScorecard]:
    """Return the points by criterion that the ledger has, as if a table repeated them."""
    cards = {}
    for unit in choices.names_of_units:
        card = choices.card_of(unit)
        if card.stage not in RECOMPUTABLE_STAGES | LOCKED_STAGES or card.is_total_only:
            continue
        if lines := {code: line_of(points) for code, points in _points_of(card).items()}:
            cards[unit] = FileScorecard(card.leaves, lines, is_from_ledger=True)
    return cards


def _read_layers(table: TableReading, choices: Choices) -> tuple[dict[str, FileScorecard], ...]:
    """Return the cluster's points by unit, and what the table repeats of the self-scores."""
    cards, self_scores = (
        read_cards(table, choices, "", layer) for layer in (REVIEW_LAYER, REPEATED_LAYER)
    )
    for unit, card in cards.items():
        if card.own_total is not None:  # it stands in the column of the review
            self_scores.setdefault(unit, FileScorecard(card.leaves)).own_total = card.own_total
    filled_cards = {unit: card for unit, card in cards.items() if card.lines or card.is_stopped}
    return filled_cards, self_scores


def _layer_to_compare(card: Scorecard) -> Layer:
    """Return the scores to compare with: the latest while under review, else the agreed ones."""
    return Layer.COUNCIL if card.stage in RECOMPUTABLE_STAGES else Layer.AGREED


def _points_of(card: Scorecard) -> Mapping[str, Decimal]:
    """Return a scorecard's points by criterion, without the unitemised rests of its groups."""
    figures = card.figures(_layer_to_compare(card))
    return {code: figures[code] for code in card.leaves if code in figures}


def _has_same_points(card: Scorecard, file_card: FileScorecard) -> bool:
    layer = _layer_to_compare(card)
    return all(line.figure == card.figure(code, layer) for code, line in file_card.lines.items())


def _is_whole(card: FileScorecard) -> bool:
    return all(code in card.lines or leaf.may_be_blank for code, leaf in card.leaves.items())


def _reviewed_total(totals: Mapping[str | None, Decimal]) -> Decimal | None:
    return next((totals[key] for key in ("agreed", "review", None) if key in totals), None)


class _ReviewFormBuilder:
    """Collects the fields that a table fills, and the rows of the draft that it replaces."""

    def __init__(
        self, table: TableReading, choices: Choices, typed_fields: Typed, title: str
    ) -> None:
        self._table, self._choices, self._names = table, choices, choices.names_of_units
        self._disputes = choices.open_disputes
        self.draft = FormInput(typed_fields)
        self.form = FilledForm(typed_fields)
        self.fields: dict[str, str] = {}
        self.ask = partial(self.form.ask, table)
        self.replaced_prefixes: tuple[str, ...] = ()  # draft fields that start so are discarded
        self._planned_nominations: Collection[Key] = ()
        """The nominations that the plan deals with, as unit and award."""
        rows = (f"lines.{n}." for n in self.draft.row_numbers("lines"))
        value = self.draft.value
        draft_rows = {(value(f"{row}unit"), value(f"{row}criterion")): row for row in rows}
        self._line_prefix = RowPrefixes(draft_rows, [*choices.leaves])
        self._row_prefixes = {unit: f"table.{n}." for n, unit in enumerate(choices.names_of_units)}
        self._totals = TotalsTable(table, choices, self.form)
        self._dissent = Dissent(table, choices, self.form)
        heads = [paper_head(sheet) for sheet in table.sheets.visible]
        self._head = [normalised_text(line) for head in heads for line in head.lines] or [
            normalised_text(title)
        ]
        papers = {head.paper for head in heads} - {""}
        self.citation = papers.pop() if len(papers) == 1 else ""

    def kind_of_paper(self) -> str:
        """Ask which kind of paper the table is; its heading may suggest a kind of minutes."""
        options = self._possible_kinds()
        minutes = [kind for kind in (_AGREEMENT, _CONFERENCE) if kind in options]
        is_titled_minutes = any(line.startswith("bien ban") for line in self._head)
        if not (minutes and is_titled_minutes):
            return self.ask("bang", "Bảng này là", options)
        is_titled_year_end = "tong ket" in " ".join(self._head)
        likely = _CONFERENCE if is_titled_year_end and _CONFERENCE in minutes else minutes[0]
        may_agree = likely == _CONFERENCE and _CONFERENCE_WITH_AGREEMENT in options
        if may_agree and states_agreement(self._table, self._choices):
            likely = _CONFERENCE_WITH_AGREEMENT
        return self.ask(
            "bang", "Bảng này là (chọn sẵn vì văn bản đề «Biên bản»)", options, first=likely
        )

    def _possible_kinds(self) -> dict[str, str]:
        """Return the kinds of paper that the regulation provides for, with their labels."""
        rules = self._choices.rules
        options = dict(_PAPERS)
        if not rules.scoring.agreed or agrees_at_conference(rules):
            del options[_AGREEMENT]
        if self._locks_scores(_CONFERENCE):  # so use the label that warns of the lock
            options[_CONFERENCE] = options[_CONFERENCE_WITH_AGREEMENT]
        stages = {self._choices.card_of(unit).stage for unit in self._names}
        is_open = stages & RECOMPUTABLE_STAGES or not stages & LOCKED_STAGES
        if not (is_open and has_meeting(rules, "PREPARATORY") and has_meeting(rules, "YEAREND")):
            del options[_CONFERENCE_WITH_AGREEMENT]
        if not has_meeting(rules, "YEAREND"):
            del options[_CONFERENCE]
        return options

    def _locks_scores(self, paper: str) -> bool:
        """Return whether this kind of document agrees, and so locks, the scores."""
        rules = self._choices.rules
        at_conference = rules.scoring.agreed and not has_meeting(rules, "PREPARATORY")
        return paper in {_AGREEMENT, _CONFERENCE_WITH_AGREEMENT} or (
            paper == _CONFERENCE and at_conference
        )

    def compare_with_entries(
        self,
        plan: FilePlan | None,
        cards: Mapping[str, FileScorecard],
        self_score_cards: Mapping[str, FileScorecard],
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
                file_cards[unit] = FileScorecard(
                    choices.card_of(unit).leaves, parts | {TOTAL_LINE: line}
                )
        rows: dict[Key, Values] = {}
        for unit, card in file_cards.items():
            if card.is_stopped or (unit in cards and choices.card_of(unit).is_total_only):
                continue
            self_scores = self_score_cards[unit].lines if unit in self_score_cards else {}
            for code, line in card.lines.items():
                rows[unit, code] = row_of(line, self_scores.get(code))
        is_whole = not self._table.faults and (bool(totals) or any(map(_is_whole, cards.values())))
        resent_review = ResentReview(plan, choices, meeting or {})
        kind = _MINUTES.get(paper, "")
        units = resent_review.compare(rows, kind, is_whole=is_whole, listed={*cards, *totals})
        resent_review.plan_corrections(
            CorrectedTable(file_cards, self_score_cards, partial(self._reader_in, plan))
        )
        self._planned_nominations = resent_review.planned_nominations
        plan.has_more_to_record = bool(kind) and any(
            choices.card_of(unit).stage in RECOMPUTABLE_STAGES for unit in units
        )
        differing = {key[0] for key in rows.keys() - plan.unchanged}
        done_units = set()
        for unit in units:
            scorecard = choices.card_with_groups(unit)
            is_open = (
                unit not in differing
                and unit in file_cards
                and scorecard.stage in RECOMPUTABLE_STAGES
            )
            if not (is_open and _has_same_points(scorecard, file_cards[unit])):
                done_units.add(unit)
        return done_units

    def go_to_day(self, day: date | None, units: Collection[str]) -> Choices:
        """Continue with the scorecards of `units` as they were on the document's day."""
        self._choices = self._totals.choices = self._choices.on_day(day, units)
        return self._choices

    def _reader_in(self, plan: FilePlan, ledger: Ledger) -> _ReviewFormBuilder:
        """Return a reader of this table against a past `ledger`, sharing this form's questions."""
        earlier = _ReviewFormBuilder(
            self._table, Choices(ledger, plan.uploader, ACTIONS[ACT], plan.place), (), ""
        )
        for attribute in ("defaults", "doubts", "unanswered"):
            setattr(earlier.form, attribute, getattr(self.form, attribute))
        earlier._totals.reasons, earlier._totals.parts = self._totals.reasons, self._totals.parts
        return earlier

    def stated_lines(self, unit: str, total: Decimal) -> dict[str, FileLine]:
        """Return all the lines that a table of totals gives for a unit, by criterion code."""
        return self._totals.stated_lines(unit, total)

    def groups_of(self, unit: str) -> Collection[str]:
        """Return the codes of a card's groups, and that of its total."""
        return self._choices.card_with_groups(unit).groups.keys()

    def summary_of(self, unit: str, card: FileScorecard) -> str:
        """Say how many of a unit's criteria the table has, and what they add up to."""
        lines = {code: line for code, line in card.lines.items() if code in card.leaves}
        has_groups = len(lines) < len(card.lines) or (
            card.is_from_ledger and self._choices.card_of(unit).groups
        )
        caveat = ", chưa kể phần chưa chia theo tiêu chí" if has_groups else ""
        return next(replace(card, lines=lines).preview_notes()) + caveat

    def reason_for(self, unit: str, code: str) -> str:
        """Ask why a line changed; by default `NO_REASON` for a group or total, else empty."""
        question = f"Lý do đổi điểm ({self._line_label(unit, code)}); bảng không ghi"
        first = NO_REASON if code in self.groups_of(unit) else ""
        if not (reason := self.ask(f"ly-do-{unit}-{code}", question, kind="line", first=first)):
            self.form.unanswered.append(self.form.defaults[-1])
        return reason

    def request(
        self, unit: str, lines: Mapping[str, FileLine], now: Mapping[str, Decimal]
    ) -> RequestValues:
        """Return the request fields that change a unit's points from `now` to those in `lines`."""
        card = FileScorecard(self._choices.leaves_of(unit), {**lines})
        self.fields = {}
        file_lines = self._paper_lines(unit, card, now)
        self._put_changed_points(
            unit, card, file_lines, self._cells_with_deductions(unit, card, file_lines) or {}
        )
        return body_of(ACTIONS[ACT].body, FormInput([*self.fields.items()]))

    def _paper_lines(
        self, unit: str, file_card: FileScorecard, first: Mapping[str, Decimal | None] = {}
    ) -> PaperLines:
        """Return a unit's lines in recording order; `first` overrides the current points."""
        card = self._choices.card_with_groups(unit)
        lines = paper_lines(card, _layer_to_compare(card), file_card)
        return lines._replace(
            points_before_line={**lines.points_before_line, **first},
            points_before_command={**lines.points_before_command, **first},
        )

    def _cells_with_deductions(
        self, unit: str, card: FileScorecard, file_lines: PaperLines
    ) -> dict[str, NotedCell] | None:
        """Return a unit's cells with their reprimands; None if an amount is unknown or too big."""
        deductions = Deductions(self._table, self._choices, self.form, unit, in_steps=True)
        leaves = {**card.leaves, **file_lines.groups}
        reason = self._totals.reasons.get(unit, "")
        return deductions.cells(file_lines.lines, leaves, file_lines.points_before_line, reason)

    def _line_label(self, unit: str, code: str) -> str:
        return self._names[unit] + _LINE_SUFFIXES.get(code, f", {code}")

    def take_already_recorded(
        self, unit: str, card: FileScorecard | None, self_score: FileScorecard | None
    ) -> None:
        """Handle a unit already recorded from this document: add only its unrecorded disputes."""
        self.replaced_prefixes += (self._row_prefixes[unit],)
        if self_score and (difference := self._self_score_differences(unit, self_score)[1]):
            self.form.read.append(f"điểm tự chấm của {self._names[unit]} khác với sổ: {difference}")
        if card:
            self._take_disputes(
                unit, card, is_locked=self._choices.card_of(unit).stage not in RECOMPUTABLE_STAGES
            )

    def with_unchanged(
        self, cards: dict[str, FileScorecard], paper: str
    ) -> dict[str, FileScorecard]:
        """Complete the scorecards from the ledger, if agreeing minutes list only the changes.

        A table with a complete scorecard is not such a list. A table with most of all lines, or
        with an unread cell, may have lost a change, so completing it is not the default answer.
        """
        if not (cards and self._locks_scores(paper)) or any(map(_is_whole, cards.values())):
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
            if card.stage in RECOMPUTABLE_STAGES and not card.is_total_only:
                file_card = cards.get(unit) or FileScorecard(card.leaves)
                lines = {code: FileLine(figure=n) for code, n in _points_of(card).items()}
                whole_cards[unit] = replace(file_card, lines=lines | file_card.lines)
        return whole_cards

    def totals(self) -> dict[str, dict[str | None, Decimal]]:
        """Return the totals by unit and layer, if the table has no points by criterion."""
        title_layer = "own" if layers_in(" ".join(self._head)) == {OWN_LAYER} else None
        is_sure = any(fault.says == IS_SUMMARY_MESSAGE for fault in self._table.faults)
        totals = self._totals.read(titled=title_layer, is_sure=is_sure)
        return totals or self._totals.read(WHOLE_TABLE, titled=title_layer, is_sure=False)

    def take_total(self, unit: str, totals: Mapping[str | None, Decimal], paper: str) -> None:
        """Take a unit from a table of totals; criteria that it omits keep the ledger's points."""
        choices, form = self._choices, self.form
        name, card = choices.names_of_units[unit], choices.card_of(unit)
        self.replaced_prefixes += (self._row_prefixes[unit],)
        total = _reviewed_total(totals)
        if card.stage in OPEN_FOR_UNIT - RECOMPUTABLE_STAGES:
            self._take_first_total(unit, None if "own" in totals else total, paper)
            return
        ledger_total, _ = card.total_and_missing(_layer_to_compare(card))
        self_score = FileScorecard(card.leaves, own_total=totals.get("own"))
        if not self._confirm_self_score(unit, self_score):
            form.waits = True
            return
        is_unlocked = card.stage in RECOMPUTABLE_STAGES
        can_change_total = ledger_total is not None and is_unlocked
        if total is not None and (total == ledger_total or can_change_total):
            stated_lines = self._totals.stated_lines(unit, total) if is_unlocked else {}
            form.read.append(
                f"{name}: {viet(total)} điểm, {'khớp' if total == ledger_total else 'khác'} với sổ"
            )
            lines = {code: FileLine(figure=points) for code, points in _points_of(card).items()}
            file_card = FileScorecard(card.leaves, lines | stated_lines, is_from_ledger=True)
            self.take(unit, file_card, self_score=None, paper=paper)
            return
        in_ledger, in_file = (
            "chưa có" if points is None else f"ghi {viet(points)}"
            for points in (ledger_total, total)
        )
        advice = "ghi tiêu chí nào thay đổi"
        if card.stage is CardStage.SUBMITTED and total is not None:
            self._put(unit, opened="1")  # the document shows that the review began, and when
            advice = f"ghi bảng này để mở rà soát, rồi {advice}"
        self.form.postpone(
            self._names[unit], f"tổng điểm sổ {in_ledger}, bảng {in_file}; hãy {advice}"
        )
        form.links["Rà soát điểm"] = ACT

    def _take_first_total(self, unit: str, total: Decimal | None, paper: str) -> None:
        """Take the total of a unit that sent no self-score as the only line of its card."""
        summing = self._choices.summing_of(unit)
        if total is None or summing is None or not self._choices.rules.scoring.self:
            self.form.postpone(self._names[unit], "sổ và bảng chưa có điểm từng tiêu chí")
        elif not 0 <= total <= (top := summing.scale.highest_total):
            self.form.postpone(
                self._names[unit], f"{viet(total)} điểm nằm ngoài khoảng từ 0 đến {viet(top)}"
            )
        else:
            self.form.read.append(f"{self._names[unit]}: {viet(total)} điểm")
            card = FileScorecard(total_leaves(summing.scale), {TOTAL_LINE: line_of(total)})
            self.take(unit, card, None, paper)

    def take_sum(self, unit: str, card: FileScorecard, paper: str) -> None:
        """Take the sum of a unit's lines, for a card that has only a total."""
        total = self._totals.sum_of_lines(unit, card)
        self.take_total(unit, {} if total is None else {None: total}, paper)

    def take(
        self, unit: str, card: FileScorecard, self_score: FileScorecard | None, paper: str
    ) -> None:
        """Add the steps that the table implies for a unit, or note why it is left out."""
        choices, rules = self._choices, self._choices.rules
        name, stage = choices.names_of_units[unit], choices.card_of(unit).stage
        self.replaced_prefixes += (self._row_prefixes[unit],)
        ledger_points: Mapping[str, Decimal | None] | None = _points_of(choices.card_of(unit))
        repeats_self_score = rules.scoring.self and self_score is not None
        is_new = stage in OPEN_FOR_UNIT - RECOMPUTABLE_STAGES  # empty, missing or returned
        if is_new:
            first_card = self_score if self_score and repeats_self_score else card
            ledger_points = self._put_first_points(unit, first_card, is_own=repeats_self_score)
        elif self_score and not self._confirm_self_score(unit, self_score):
            ledger_points = None
            self.form.waits = True
        if ledger_points is None:
            self.replaced_prefixes += tuple(self._line_prefix(unit, code) for code in card.lines)
            return
        file_lines = self._paper_lines(unit, card, ledger_points)
        card = replace(card, lines=file_lines.lines)
        is_locked = not is_new and stage not in RECOMPUTABLE_STAGES
        disputed_codes = self._take_disputes(unit, card, is_locked=is_locked)
        if is_locked:
            self._refuse_changes_to_locked_card(name, file_lines)
            return
        if (cells := self._cells_with_deductions(unit, card, file_lines)) is None:
            self.replaced_prefixes += tuple(self._line_prefix(unit, code) for code in card.lines)
            row = self._row_prefixes[unit]
            self.fields = {n: v for n, v in self.fields.items() if not n.startswith(row)}
            return
        if stage is CardStage.SUBMITTED or (is_new and repeats_self_score):
            self._put(unit, opened="1")
        if lacking := self._put_changed_points(unit, card, file_lines, cells):
            self.form.doubts.append(f"{name}: chưa rà soát xong, còn tiêu chí {', '.join(lacking)}")
        else:
            self._conclude(unit, paper, disputed_codes, is_new=is_new)

    def _refuse_changes_to_locked_card(self, name: str, file_lines: PaperLines) -> None:
        """Add an error for the whole file if it differs from a unit's agreed or closed points."""
        ledger_points = file_lines.points_before_line
        if any(line.figure != ledger_points.get(code) for code, line in file_lines.lines.items()):
            says = f"không đưa điểm của {name} vào phiếu, vì đã thống nhất hoặc đã đóng phiếu"
            accepts = "sửa sai ở phiếu điểm của đơn vị, hoặc không đọc cột đó"
            self._table.faults.append(FileFault(self._table.file, 0, "", says, accepts=accepts))

    def _conclude(self, unit: str, paper: str, disputed_codes: set[str], *, is_new: bool) -> None:
        """Complete a unit's review unless the paper is unfinished; agree it if the paper does."""
        choices = self._choices
        if paper != _UNFINISHED and choices.card_of(unit).stage is not CardStage.REVIEWED:
            self._put(unit, completed="1")
        if self._locks_scores(paper):
            self._put(unit, agreed="1", unsettled="\n".join(sorted(disputed_codes)))
            total = sum(choices.figures_of(unit).values(), Decimal(0))
            self._put(unit, points_before="" if is_new else line_of(total).points)

    def _take_disputes(self, unit: str, card: FileScorecard, *, is_locked: bool) -> set[str]:
        """Return the criteria that a unit disputes, in the ledger or in the table.

        New disputes are noted in the preview; only the standing body's form also records them.
        """
        known_codes = {d.criterion for d in self._disputes if d.unit == unit and d.criterion}
        notes = (self._totals.reasons.get(unit, ""), *(line.note for line in card.lines.values()))
        if not (says := self._dissent.objection_text(unit, notes)) or (is_locked and known_codes):
            return known_codes
        name = self._names[unit]
        figures = {code: line.figure for code, line in card.lines.items()}
        criteria = self._dissent.ask_disputed_criteria(unit, says, card.leaves, figures)
        for index, code in enumerate(code for code in criteria if code not in known_codes):
            if self._choices.role is Role.STANDING_BODY:
                self._put(unit, f"dissents.{index}.", criterion=code, reason=says)
                outcome = "ghi là ý kiến khác nhau của đơn vị"
            else:
                outcome = "đơn vị hoặc Thường trực Hội đồng ghi ý kiến đó vào sổ"
            line_name = line_label(code, self.groups_of(unit))
            self.form.read.append(f"{name} chưa nhất trí ở {line_name}: {outcome}")
        return known_codes.union(criteria)

    def leave_out_unit(self, unit: str, card: FileScorecard, reason: str) -> None:
        """Leave out a unit with a cell that cannot be used, and what the draft has of it."""
        self.replaced_prefixes += (
            self._row_prefixes[unit],
            *(self._line_prefix(unit, code) for code in card.lines),
        )
        self.form.postpone(self._names[unit], reason)

    def meeting(self, paper: str) -> MeetingRows | None:
        """Return the attendance in the minutes, by unit; None until the user has answered."""
        is_prepared = paper == _AGREEMENT and has_meeting(self._choices.rules, "PREPARATORY")
        field = "at_preparatory" if is_prepared else ""
        if _MINUTES.get(paper) == _CONFERENCE:
            field = "at_conference"
        return meeting_rows(
            self._table, self._choices, self.form, field, is_minutes=paper in _MINUTES
        )

    def finish_fields(self, meeting: MeetingRows | None, *, is_entered: bool) -> dict[str, str]:
        """Add the meeting and the document's citation, and return all the fields.

        Return none if `meeting` is still unanswered, or if the document `is_entered` already and
        only its attendance is left.
        """
        self.form.defaults.sort(key=lambda field: field.name == "minutes")  # it is asked last
        for unit, values in (meeting or {}).items():
            row = {part: says for part, says in values.items() if part != IN_PROSE}
            levels = (
                level
                for level in row.pop("nominated", "").split()
                if (unit, level) not in self._planned_nominations
            )
            if new := [level for level in levels if not self._choices.is_nominated(unit, level)]:
                row["nominated"] = "\n".join(new)
            if row:
                self._put(unit, **row)
        if meeting is None or (is_entered and all(map(_ATTENDANCE_FIELD.match, self.fields))):
            return {}
        # A clerk enters the table for others, and cites it as the `source` instead.
        needs_citation = self.fields and not self._choices.is_clerk_only
        question = "van-ban", "Văn bản: loại, số và ngày"
        if needs_citation and (line := self.ask(*question, kind="line", first=self.citation)):
            self.fields["documents.0.printed"] = line
        return self.fields

    def finish(
        self, plan: FilePlan | None, draft: Typed, meeting: MeetingRows | None, units: set[str]
    ) -> None:
        """Put all fields into the form, and note what is missing. `units` are the table's."""
        form = self.form
        members = members_at(self._table, self._choices) if units else {}
        if absent := [name for unit, name in members.items() if unit not in units]:
            form.read.append(f"bảng không có điểm của {', '.join(absent)}")
        fields = self.finish_fields(meeting, is_entered=bool(plan and plan.has_recorded_rows))
        self._merge_into_draft(draft, fields, units)
        if form.waits:
            form.doubts.append("còn đơn vị chưa ghi, nên tệp vẫn chờ để đọc lại")
        form.reason_in = () if self.draft.value("reason") else form.reason_in
        form.is_empty = not (fields or form.drafted)

    def _merge_into_draft(self, draft: Typed, fields: Mapping[str, str], units: set[str]) -> None:
        """Set the form to the draft plus `fields`; warn of units that only the draft has."""
        kept_fields = (
            (name, value)
            for name, value in draft
            if not (
                name in fields
                or name.startswith(self.replaced_prefixes)
                or _MINUTES_FIELD.match(name)
            )
        )
        self.form.typed = [*kept_fields, *fields.items()]
        other_units = {value for name, value in draft if _UNIT_FIELD.match(name)} - units
        names = [name for unit, name in self._choices.names_of_units.items() if unit in other_units]
        if fields and names:
            self.form.doubts.append(
                f"bản nháp còn phần của {', '.join(names)}, sẽ ghi cùng bảng này"
            )

    def _put(self, unit: str, within: str = "", **values: str) -> None:
        """Set fields in a unit's row of the form; `within` is the prefix of a nested row."""
        row = self._row_prefixes[unit]
        self.fields |= {row + PREFILLED_MARKER: "unit", f"{row}unit": unit}
        self.fields |= {row + within + part: value for part, value in values.items()}

    def _put_first_points(
        self, unit: str, card: FileScorecard, *, is_own: bool
    ) -> dict[str, Decimal | None] | None:
        """Add a unit's first points; return those of its self-scored criteria, by code.

        None if they cannot be added; the unit is then postponed.
        `is_own`: they are the self-score that the table repeats, not the cluster's points.
        """
        choices, name = self._choices, self._names[unit]
        leaves, lines = card.leaves, card.lines
        values = {c: line_values(lines.get(c, FileLine()), leaf) for c, leaf in leaves.items()}
        lacking = [c for c in leaves if not (leaves[c].may_be_blank or any(values[c].values()))]
        if is_own and (lacking or choices.role is not Role.STANDING_BODY):
            self.form.postpone(self._names[unit], "sổ chưa có điểm tự chấm")
            return None
        is_unsent = choices.rules.scoring.self and not is_own
        outcome = "đơn vị chưa có điểm" if lacking else "ghi điểm trong bảng là điểm cụm, khối chấm"
        if is_unsent and not self._confirm_no_self_score(unit, outcome):
            return None
        if lacking:
            self.form.postpone(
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

    def _confirm_no_self_score(self, unit: str, outcome: str) -> bool:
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
        self.form.postpone(self._names[unit], "sổ chưa có điểm tự chấm")
        return False

    def _correction_url(self, unit: str, lines: Mapping[str, FileLine], **citation: str) -> str:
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

    def _self_score_differences(
        self, unit: str, self_score: FileScorecard
    ) -> tuple[dict[str, FileLine], str]:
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
        total = card.total_and_missing(Layer.SELF)[0]
        if total is not None and self_score.own_total not in {None, total, sum(card.own.values())}:
            notes.append(f"tổng điểm sổ ghi {viet(total)}, bảng ghi {viet(self_score.own_total)}")
        if card.leaves and not card.own and (self_score.lines or self_score.own_total is not None):
            notes.append("sổ ghi đơn vị không gửi, bảng có điểm tự chấm")
        return other_lines, "; ".join(notes)

    def _confirm_self_score(self, unit: str, self_score: FileScorecard) -> bool:
        """Return whether the recorded self-score is right; ask if the table's copy differs."""
        name = self._names[unit]
        differing_lines, difference = self._self_score_differences(unit, self_score)
        if not difference:
            return True
        self.form.doubts.append(f"điểm tự chấm của {name} khác với sổ: {difference}")
        options = {
            _NO: "Chưa ghi đơn vị này, chờ sửa điểm tự chấm",
            _YES: "Sổ đúng; ghi điểm cụm, khối chấm theo bảng",
        }
        is_confirmed = self.ask(f"tu-cham-{unit}", f"Điểm tự chấm của {name}", options) == _YES
        if not is_confirmed and (link := self._correction_url(unit, differing_lines)):
            label, by_table = f"Sửa điểm tự chấm của {name}", self.citation
            self.form.links |= {
                f"{label} theo văn bản này": self._correction_url(
                    unit, differing_lines, paper=by_table
                ),
                f"{label} theo bảng của đơn vị, nếu đã nhập nhầm": link,
            }
        return is_confirmed

    def _put_changed_points(
        self,
        unit: str,
        card: FileScorecard,
        file_lines: PaperLines,
        cells: Mapping[str, NotedCell],
    ) -> list[str]:
        """Add the points that differ from the ledger's; return the criteria still unreviewed."""
        ledger_points, form, row_numbers = file_lines.points_before_line, self.form, count()
        unreviewed_codes = [
            code
            for code in card.missing
            if not (card.leaves[code].may_be_blank and ledger_points.get(code) == 0)
        ]
        for index, (code, line) in enumerate(file_lines.lines.items()):
            row = self._line_prefix(unit, code)
            label = self._line_label(unit, code)
            # A cell is adjusted from `before` to `before_deductions`, then loses its `shares`.
            cell = cells.get(code)
            is_group = code in file_lines.card.groups
            has_adjustment = cell is not None and cell.before_deductions != cell.before
            itemises = {}
            points = line.points
            # Reprimands follow the adjustment of a criterion, and precede the figure of a group.
            if cell and cell.shares and not is_group:
                points = line_of(cell.before_deductions).points
            if (draft_points := self.draft.value(f"{row}points")) and draft_points != points:
                form.drafted.append(FileDifference(label, draft_points, line.points))
            values = {
                "criterion": code,
                "seen": str(file_lines.points_before_command.get(code, "")),
                "points": points,
            }
            # The cluster's head ("HEAD") gives some criteria their first points in the review.
            if code not in ledger_points and card.leaves[code].scored_by == "HEAD":
                self._put(unit, f"scores.{index}.", **values)
            elif code not in ledger_points:
                unreviewed_codes.append(code)
            elif line.figure != ledger_points[code] or has_adjustment:
                values |= self._note_change(
                    unit, code, line, file_lines.points_before_command[code]
                )
                question_key = f"da-tinh-{unit}-{code}"
                itemises = file_lines.itemises_field(code, label, question_key, self.ask)
                is_only_deductions = cell is not None and not has_adjustment
                if is_group or not is_only_deductions:
                    self._put_adjustment(unit, row, values, cell, itemises, is_group=is_group)
            if f"{row}points" not in self.fields:
                self.replaced_prefixes += (row,)
            if cell:
                fields = {"reason": values.get("reason", cell.note), **itemises}
                self._put_deductions(unit, cell, fields, row_numbers, is_group=is_group)
        return unreviewed_codes

    def _put_adjustment(
        self,
        unit: str,
        row: str,
        values: Mapping[str, str],
        cell: NotedCell | None,
        itemises: Mapping[str, str],
        *,
        is_group: bool,
    ) -> None:
        """Fill the `lines.N.` row of a changed line, with what its cell says of reprimands."""
        fields = {**values, PREFILLED_MARKER: "unit criterion seen", "unit": unit}
        fields |= cell.fields if cell else {}
        fields |= itemises
        if is_group and cell and cell.shares and cell.before_deductions > cell.before:
            fields["for_other"] = "1"  # the increase does not refund the deductions before it
        self.fields |= {row + name: value for name, value in fields.items()}

    def _note_change(
        self, unit: str, code: str, line: FileLine, before: Decimal | None
    ) -> dict[str, str]:
        """Show that a line differs from the ledger's; return its own reason, if it has one."""
        self_score = self._choices.card_of(unit).own.get(code)
        label = self._line_label(unit, code)
        # Points above an unadjusted self-score may mean that the self-score was mistyped.
        is_raised = self_score is not None and before == self_score < (line.figure or 0)
        link = self._correction_url(unit, {code: line}) if is_raised else ""
        self.form.sent.append(
            FileDifference(label, viet(before), viet(line.figure), correction=link)
        )
        question = f"ly-do-{unit}-{code}", f"Lý do ({label}), theo ghi chú của bảng"
        if reason := line.note and self.ask(*question, kind="line", first=line.note):
            return {"reason": reason}
        self.form.reason_in = ["reason"]
        return {}

    def _put_deductions(
        self,
        unit: str,
        cell: NotedCell,
        fields: Mapping[str, str],
        row_numbers: Iterator[int],
        *,
        is_group: bool,
    ) -> None:
        """Add a deduction for each of a cell's reprimands, each starting where the last ended."""
        seen_points = cell.before_deductions
        for share in cell.shares:
            row = {
                "criterion": cell.code,
                "included": "1" if share.is_already_deducted else "",
                **fields,
            }
            row["reason"] = row["reason"] or share.reason
            row |= {} if is_group else {"seen": str(seen_points)}
            self._put(unit, f"reprimands.{next(row_numbers)}.", **row, **share.fields)
            if not share.is_already_deducted:
                seen_points = max(seen_points - share.amount, cell.figure)


def _review_template(choices: Choices) -> Tab:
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


FILE_KINDS[ACT] = FileKind(
    ACT, "điểm rà soát", COLUMNS, fill, has_layouts=True, template=_review_template, is_planned=True
)
