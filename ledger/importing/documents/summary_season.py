"""Turn a checked summary table of scores into a season (giữ bảng làm năm thi đua).

The user has checked a spreadsheet and wants to keep it in the ledger. `SummarySeason` plans the
ordinary commands for that, recorded today: open the season, enrol the units, issue criteria,
and enter the self-scores and reviews. Each step asks for what the table and the ledger lack, and
continues without the answer where it can. So one pass yields the whole form of questions, and
a pass with all the answers yields the commands. `series.put` only buffers a command, but later
steps see its effects. The questions are in `fields`, and their names mostly begin with "keep-".
The user is shown `faults` (errors), `records` (what will be recorded) and `left_out` (what not).

A layer is a stage of scoring: the self-score (`own`) or the review. A paper is a cited
document. A head is the unit that leads a cluster, except in `_head`, the text above the table.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from datetime import date
from decimal import Decimal
from typing import Any

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.requests import request_of, values_for_model
from ledger.acts.organising.new_codes import code_from_name
from ledger.acts.series import ActSeries
from ledger.aggregates.body import BodyKind
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.council import Council
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.role_binding import HeldRole, RoleBinding
from ledger.aggregates.scorecard import (
    CardStage,
    CriterionAdjusted,
    ReviewCompleted,
    ReviewOpened,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.stages import Layer
from ledger.aggregates.season import Season
from ledger.desk.forms.choices import ChoiceGroup
from ledger.desk.forms.form_fields import FormField
from ledger.desk.regulation_drafts.generated_file import GeneratedFile
from ledger.desk.regulation_drafts.quick_start import draft_from_awards
from ledger.importing.enrolment.unit_changes import ListTerms, UnitChanges, units_listed
from ledger.importing.enrolment.unit_list import UNIT_LIST
from ledger.importing.season_files.files import WHOLE_CLUSTER
from ledger.importing.summary_check.awards import TYPED_RULES_ID, TypedAward
from ledger.importing.summary_check.findings import CheckedSummary
from ledger.importing.summary_check.ranks import by_sheet, group_rows, list_names
from ledger.importing.summary_check.scores import LinePoints, SummaryScores
from ledger.importing.summary_check.sums import scale_in
from ledger.kernel import patterns as re
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.refusals import Conflict, NotAllowed, Refused, Unknown
from ledger.kernel.values import DocumentRef, printed_day, printed_number, viet_day, viet_whole
from ledger.ledger import Ledger
from ledger.questions.organising.coming_season import first_season_defaults
from ledger.questions.organising.directory import NamesView, bodies_of_kinds, names_now
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.regulation import Regulation
from ledger.tables.answers import Answers, Preview, parse_answers
from ledger.tables.cells import BadCell, a_text, points, typed_day
from ledger.tables.file_table import FileRow, FileTable, TablePart
from ledger.tables.paper_head import paper_head
from ledger.tables.summary.columns import REASON, FigureColumn
from ledger.tables.summary.rows import SummaryRow
from ledger.text.names import spelling

_MOST_BUTTONS = 12
_SCHOOL_START_MONTH = 8
_EARLIEST = date(2000, 1, 1)
_REVIEW_EVENTS = (ReviewOpened, CriterionAdjusted, ReviewCompleted)
_SEPARATE_SEASON_FIELD = "keep-apart"
_DIFFERENCE_CHOICES = {
    "adjust": "Điều chỉnh: điểm đã được chấm lại sau bản trước",
    "correct": "Sửa sai: sổ đã ghi nhầm theo bản trước",
}


@dataclass
class _UnitScores:
    """One unit's row, with the `self_score` and `review` points still to be recorded."""

    row: SummaryRow
    unit: str
    cluster: str
    self_score: LinePoints = field(default_factory=dict)
    review: LinePoints = field(default_factory=dict)
    points_before: LinePoints = field(default_factory=dict)
    """The points from which the review begins."""
    table_review: LinePoints = field(default_factory=dict)
    """The table's review, even if the ledger has it."""
    stage: CardStage = CardStage.EMPTY
    differs: bool = False
    """Whether the ledger has other figures for these layers."""


class SummarySeason:
    """The questions and commands that record a summary table; messages are in Vietnamese."""

    def __init__(
        self,
        ledger: Ledger,
        actor: Actor,
        summary: CheckedSummary,
        *,
        answers: Mapping[str, str],
        rules: Regulation | None,
        typed_awards: Sequence[TypedAward],
        file: str | None,
    ) -> None:
        """Plan the acts, with the check's `rules` and `typed_awards`; `file` is a SHA-256."""
        self.series = ActSeries(ledger.expecting(filter(None, [file])), actor)
        self._ledger = self.series.ledger
        self._actor, self._answers, self._file = actor, answers, file
        self._rows, self._names = summary.summary.rows, {**names_now(ledger)}
        self._head = paper_head(self._rows[0].table.sheet)
        self._table_document = DocumentRef(
            printed=f"Bảng tổng hợp điểm (tệp {summary.file})", file=file
        )
        bindings = ledger.state(RoleBinding, actor.person).bindings
        self._role_start_day = min(
            binding.from_day
            for binding in bindings
            if binding.what == HeldRole(actor.body, actor.role)
        )
        """The clerk's own acts cannot be dated before this day."""
        self.fields: dict[str, FormField] = {}
        self.faults: list[str] = []
        self.records: list[str] = []
        self.left_out: list[str] = []
        self.units: dict[str, list[str]] = {}
        """What is recorded of each unit, by its name."""
        self.new_rules: Regulation | None = None
        self.season = ""
        self._separate_season = answers.get(_SEPARATE_SEASON_FIELD, "")
        """Non-empty if the user chose a season and a regulation just for this table."""
        self._offers_separate_season = False
        with self._collecting_refusals():
            if self._find_or_open_season(rules, typed_awards) and (cards := self._enrol()):
                self._score(cards)
        separate_season_may_help = self.faults and self._offers_separate_season
        if self._separate_season or (separate_season_may_help and not self.new_rules):
            label = "Mở một năm riêng cho bảng này, với quy chế mới theo thang điểm của bảng"
            self.fields = {
                _SEPARATE_SEASON_FIELD: FormField(
                    _SEPARATE_SEASON_FIELD, "offer", label, value=self._separate_season
                )
            } | self.fields
        if any(row.text_in("award") or row.text_in("grade") for row in self._rows):
            self.left_out.append("Đề nghị khen thưởng, xếp loại: ghi sau, theo biên bản, tờ trình")
        self.left_out.append("Thứ hạng: sổ tự xếp theo điểm")

    @property
    def is_ready(self) -> bool:
        """Whether all is answered, and nothing refused."""
        return not self.faults and not any(field.faults for field in self.fields.values())

    # Asking

    def _ask(self, name: str, label: str, hint: str = "", default: str = "") -> str:
        """Ask for a line, and return it; empty if it is not there yet."""
        value = self._answers.get(name, default)
        self.fields[name] = FormField(name, "line", label, hint, required=True, value=value)
        try:
            return a_text(value) if value else self._add_fault(name, "còn để trống")
        except BadCell as bad:
            return self._add_fault(name, bad.says)

    def _add_fault(self, name: str, says: str) -> str:
        self.fields[name] = replace(self.fields[name], faults=self.fields[name].faults or (says,))
        return ""

    def _choose(self, name: str, label: str, choices: Mapping[str, str]) -> str:
        """Return the only choice, or ask for one."""
        if len(choices) == 1:
            return next(iter(choices))
        kind = "radio" if len(choices) <= _MOST_BUTTONS else "select"
        value = self._answers.get(name) or ""
        groups = (ChoiceGroup("", choices),)
        self.fields[name] = FormField(name, kind, label, required=True, value=value, groups=groups)
        return value if value and value in choices else self._add_fault(name, "chưa chọn")

    def _ask_document(self, name: str, label: str, example: str, proposed: str = "") -> DocumentRef:
        """Ask for a document's citation with its date; until valid, return a placeholder."""
        line = self._ask(name, label, f"Ghi cả ngày, như: {example}/{self._year}.", proposed)
        day = printed_day(line)
        today = self._ledger.today()
        if day is None or not _EARLIEST <= day <= today:
            self._add_fault(name, "cần có «ngày» và một ngày từ năm 2000 đến hôm nay")
            return DocumentRef(printed=example, date=today)
        return DocumentRef(printed=line, date=day, **printed_number(line))

    @contextmanager
    def _collecting_refusals(self) -> Iterator[None]:
        """Catch a refused command, and add its messages to `faults`."""
        try:
            yield
        except (Refused, Conflict, NotAllowed, Unknown) as refusal:
            errors = [error.says for error in getattr(refusal, "errors", ())] or [refusal.says]
            self.faults += map(NamesView(self._names, {}).replace_codes, dict.fromkeys(errors))

    # The season and its regulation

    def _find_or_open_season(
        self, chosen_rules: Regulation | None, typed_awards: Sequence[TypedAward]
    ) -> bool:
        """Find or open the season; False while it is not known which."""
        ledger = self._ledger
        years = self._head.years or self._ask_years()
        if not years:
            return False
        councils = ledger.states(Council)
        own_councils = (
            code
            for code, state in councils.items()
            if state.standing_body(ledger.today()) == self._actor.body
        )
        council = self._choose(
            "keep-council", "Hội đồng", {code: self._names[code] for code in own_councils}
        )
        if not council:
            return False
        self._year = years[-1]
        seasons = ledger.states(Season)
        own_seasons = {
            code: season
            for code, season in seasons.items()
            if season.council == council and season.starts_on
        }
        years_by_season = {
            code: [d.year for d in (season.starts_on, season.ends_on) if d]
            for code, season in own_seasons.items()
        }
        same_years = {
            code: own_seasons[code].name or code
            for code in own_seasons
            if years_by_season[code] == [years[0], years[-1]]
        }
        if same_years and not self._separate_season:
            self.season = self._choose("keep-season", "Năm thi đua", same_years)
        else:
            first = _season_start(years, councils[council])
            adopted_ids = [
                adoption.regulation
                for season in own_seasons.values()
                for adoption in season.regulations
            ]
            regulation = self._regulation(council, first, chosen_rules, typed_awards, adopted_ids)
            if not regulation:
                return False
            suffix = f" (bảng {len(same_years) + 1})" if same_years else ""
            self._open_new(council, first, regulation, suffix, seasons)
        if not self.season:
            return False
        self._season = season = ledger.state(Season, self.season)
        self._first_day = season.clamp_date(date.min)
        self._rules = ledger.regulations.for_season(season, season.clamp_date(ledger.today()))
        self._offers_separate_season |= self._rules.is_shipped
        if (
            not self._rules.scoring.self
            and SummaryScores(self._rows[:1], with_own=True).self_score_column
        ):
            self.left_out.append(f"Điểm tự chấm: {self._rules.title} không có bước tự chấm")
        if chosen_rules and chosen_rules.id != self._rules.id and not self.new_rules:
            self.left_out.append(f"Mốc đã dùng để soát: {season.name} theo {self._rules.title}")
        return True

    def _ask_years(self) -> list[int]:
        """Ask for the season's year, or two consecutive years; empty until the answer is valid."""
        answer = self._ask("keep-year", "Năm thi đua", "Như 2026, hoặc 2025-2026.")
        years = [*map(int, re.findall(r"20\d\d", answer))]
        is_year = re.fullmatch(r"20\d\d(?: ?[-–] ?20\d\d)?", answer)
        if not is_year or years[-1] - years[0] != len(years) - 1:
            self._add_fault("keep-year", "ghi như 2026, hoặc 2025-2026")
            return []
        return years

    def _open_new(
        self, council: str, first: date, regulation: str, suffix: str, seasons: Mapping[str, Season]
    ) -> None:
        """Plan a season that starts on `first`, with `suffix` added to its usual name."""
        new = first_season_defaults(first)
        name = new["name"] + suffix
        code = str(first.year)
        self._offers_separate_season = True
        self.season = code if code not in seasons else code_from_name(name, seasons)
        self.series.put(
            "season.open", code=self.season, name=name, kind=new["kind"],
            starts_on=first, ends_on=typed_day(new["ends_on"]), council=council,
            regulation=regulation, on=max(first, self._role_start_day),
        )  # fmt: skip
        rules_title = self._ledger.regulations.title(regulation)
        span = f"từ {new['starts_on']} đến {new['ends_on']}"
        self.records.append(f"Mở {name}, {span}, theo {rules_title}")

    def _regulation(
        self,
        council: str,
        first: date,
        chosen_rules: Regulation | None,
        typed_awards: Sequence[TypedAward],
        adopted_ids: Sequence[str],
    ) -> str:
        """Return the regulation of a new season; if none serves, issue what was typed."""
        regulations = self._ledger.regulations
        if chosen_rules and chosen_rules.id != TYPED_RULES_ID and not self._separate_season:
            return chosen_rules.id
        issued_ids = (
            issue.code(1)
            for issue in regulations.issued_regulations()
            if issue.council in {None, council}
        )
        titles = {code: regulations.title(code) for code in (*issued_ids, *adopted_ids)}
        if titles and not self._separate_season:
            return self._choose("keep-regulation", "Quy định của năm này", titles)
        example = "Quyết định số 1/QĐ-UBND ngày 05/01"
        paper = self._ask_document("keep-rules", "Văn bản ban hành quy chế thi đua", example)
        if not paper.symbol:
            self._add_fault("keep-rules", "cần có số và ký hiệu, như 1/QĐ-UBND")
        scores = SummaryScores(self._rows[:1], with_own=True)
        headless = self._answers.get("keep-headless", "")
        if scores.review_column:
            label = "Cụm, khối không có trưởng: Thường trực Hội đồng chấm"
            self.fields["keep-headless"] = FormField(
                "keep-headless", "offer", label, value=headless
            )
        draft = draft_from_awards(self._ledger, paper, first, typed_awards)
        draft.set("scoring.0.scoring.self", "1" if scores.self_score_column else "")
        draft.set("scoring.0.scoring.agreed", "")
        draft.set("scoring.0.scoring.review", "" if headless else "1")
        written_draft = GeneratedFile(draft)
        if written_draft.faults or not (rules := written_draft.check_result.rules):
            self.faults += (
                f"Quy chế: {says}" for faults in written_draft.faults.values() for says in faults
            )
            return ""
        on = max(first, paper.date or first, self._role_start_day)
        self.series.put(
            "regulation.issue", text=written_draft.text, council=council, document=paper, on=on
        )
        self.new_rules = rules
        awards = "các mốc đã gõ" if typed_awards else "chưa có mức khen thưởng nào, vì chưa gõ mốc"
        self.records.append(f"{rules.title}, theo {paper.printed}: {awards}")
        return rules.id

    # Units and clusters

    def _enrol(self) -> list[_UnitScores]:
        """Enrol the table's units as a list of units would; nothing while a name is unclear."""
        cluster_by_unit = {
            spelling(name): cluster for name, cluster, _ in units_listed(self._ledger, self.season)
        }
        file_rows, tables = [], [*dict.fromkeys(row.table for row in self._rows)]
        for index, row in enumerate(self._rows):
            sheet, unit_column = row.table.sheet.name, min(row.table.columns.indexes_of("unit"))
            cluster = row.cluster or cluster_by_unit.get(spelling(row.unit))
            label = "Tên cụm, khối" + (f" của trang «{sheet}»" if tables[1:] else "")
            cluster = cluster or self._ask(f"keep-cluster-{tables.index(row.table)}", label)
            cells = {
                "n": index,
                "unit": row.unit,
                "cluster": cluster or f"Cụm, khối {sheet}".strip(),
            }
            file_rows.append(
                FileRow(row.number, cells, part=TablePart(sheet, {"unit": unit_column}))
            )
            try:
                for column in (c for c in UNIT_LIST.columns if c.name in cells):
                    cells[column.name] = column.reader(str(cells[column.name]), Answers())
            except BadCell as bad:
                self.faults.append(str(row.fault_at(unit_column, bad.says)))
        if self.faults:
            return []
        changes = UnitChanges(
            self._ledger, FileTable(UNIT_LIST, tuple(file_rows), file_name=tables[0].file),
            self.season,
            by=self._actor, answers=parse_answers(self._answers, preview := Preview()),
            terms=ListTerms(self._first_day, self._table_document.printed, file=self._file),
        )  # fmt: skip
        self.faults += (str(fault) for fault in changes.faults if not fault.asked)
        for question in (f.asked for f in (*preview.answered.values(), *changes.faults) if f.asked):
            self._choose(question.key, question.asks, dict(question.choices))
        if changes.faults:
            return []
        changes.answers = Answers()  # nothing of the list was chosen on a preview
        changes.record(None)
        if changes.has_changes:
            self.records.append(
                f"Đơn vị vào cụm, khối từ {viet_day(self._first_day)}, theo bảng này"
            )
        self.units = {unit.name: unit.changes for unit in changes.units.values()}
        cards = [
            _UnitScores(self._rows[row["n"]], unit, cluster) for row, unit, cluster in changes.rows
        ]
        for card in cards:
            unit = changes.units[card.unit]
            self._names |= {card.unit: unit.name, card.cluster: unit.cluster}
        first_cards = {card.unit: card for card in reversed(cards)}
        if repeated_rows := [card.row for card in cards if card is not first_cards[card.unit]]:
            raise Refused(f"{list_names(repeated_rows)}: đơn vị này đã có ở một dòng khác")
        return cards

    # Criteria and points

    def _score(self, cards: Sequence[_UnitScores]) -> None:
        """Ask for papers, reviewers and reasons; with all of them, add the acts on the cards."""
        scores, criteria = {}, dict[str, list[Any]]()
        for rows in group_rows(self._rows, by_sheet):
            scores[rows[0].table] = SummaryScores(rows, with_own=self._rules.scoring.self)
        if not any(
            table_scores.self_score_column or table_scores.review_column
            for table_scores in scores.values()
        ):
            raise Refused("bảng không có cột điểm tự chấm hay điểm của cụm, khối")
        sets = [
            criteria_set
            for criteria_set in self._ledger.states(CriteriaSet, self.season).values()
            if criteria_set.latest_version
        ]
        leaves = {}
        for card in cards:
            table_scores = scores[card.row.table]
            if criteria_set := _covering_criteria(sets, card):
                leaves[card.unit] = criteria_set.leaves(card.unit)
            else:  # the ledger has no criteria for this unit, so make them from the table
                new = criteria.setdefault(
                    card.cluster, table_scores.criteria(self._scale(table_scores))
                )
                leaves[card.unit] = {c.code: Leaf(c.type, c.max, "SELF", c.name) for c in new}
            self._compare(card, table_scores, leaves[card.unit])
            if columns := table_scores.unused_columns(by_group=len(leaves[card.unit]) > 1):
                self.left_out.append(f"Các cột {', '.join(columns)}")
        self.left_out[:] = dict.fromkeys(self.left_out)
        if changed_cards := [card for card in cards if card.differs]:
            label = f"Bảng khác sổ ở {list_names([card.row for card in changed_cards])}. Đó là"
            if not (later := self._choose("keep-later", label, _DIFFERENCE_CHOICES)):
                return
            if later == "correct":
                reason = self._ask("keep-mistake", "Lý do sửa sai")
                for card in changed_cards if reason else ():
                    with self._collecting_refusals():
                        self._correct(card, reason)
                cards = [card for card in cards if not card.differs]
        self._record([card for card in cards if card.self_score or card.review], criteria)

    def _scale(self, scores: SummaryScores) -> Decimal | None:
        """Return the maximum total, from the regulation, the table or the clerk.

        None until the clerk gives it, or if the regulation has none and the table has groups.
        Raises Refused if the table's scale or best score is at most half the regulation's total.
        """
        if isinstance(total := self._rules.scale.total, Decimal):
            top = scale_in(scores.table) or max(
                max(row.figures.values(), default=0) for row in self._rows
            )
            if top * 2 <= total:
                says = f"điểm của bảng chỉ đến {viet_whole(Decimal(top))}, mà quy định của năm này"
                self._offers_separate_season = True
                raise Refused(f"{says} có thang {viet_whole(total)}; hãy chọn mở một năm riêng")
            return total
        if scores.groups:
            return None
        if scale := scale_in(scores.table):
            return scale
        try:
            return points(self._ask("keep-scale", "Tổng điểm tối đa", "Như 100."), Answers(","))
        except BadCell as bad:
            self._add_fault("keep-scale", bad.says)
            return None

    def _compare(
        self, card: _UnitScores, scores: SummaryScores, leaves: Mapping[str, Leaf]
    ) -> None:
        """Store in `card` the row's points that the ledger lacks or has differently."""
        state, row = self._scorecard(card), card.row
        if state.leaves:  # a submitted scorecard keeps the criteria that it was scored on
            leaves = {code: leaves.get(code, leaf) for code, leaf in state.leaves.items()}

        def row_points(column: FigureColumn | None, layer: Layer) -> LinePoints:
            """Return a column's points by criterion; empty if blank or not divisible by them."""
            if not column or column.column_index not in row.figures:
                return {}
            line_points = scores.points(row, column, leaves)
            if line_points is not None:
                return line_points
            ledger_total, _ = state.total_and_missing(layer)
            if ledger_total != row.figures[column.column_index]:
                says = "sổ chấm theo các tiêu chí mà bảng này không có; hãy ghi ở phiếu điểm"
                self.faults.append(str(row.fault_at(column.column_index, f"{row.unit}: {says}")))
            return {}

        self_score = row_points(scores.self_score_column, Layer.SELF)
        card.table_review = review = row_points(scores.review_column, Layer.REVIEW)
        card.stage = state.stage
        sent_points = state.figures(Layer.SELF)
        is_unreviewed = not state.leaves or state.stage in {CardStage.SUBMITTED, CardStage.RETURNED}
        needs_submission = self_score != sent_points or state.stage is CardStage.RETURNED
        card.self_score = self_score if needs_submission else {}
        card.points_before = card.self_score or state.figures(Layer.REVIEW)
        card.review = review if is_unreviewed or review != card.points_before else {}
        changes_self_score = bool(card.self_score and sent_points)
        changes_review = bool(card.review) and not is_unreviewed
        card.differs = changes_self_score or changes_review

    def _correct(self, card: _UnitScores, reason: str) -> None:
        """Correct the events behind a scorecard's wrong points: adjustments, then the submission.

        Review points that still differ after that get new adjustments.
        """
        submission, *events = self._events_since_submission(card)
        old_card = self._scorecard(card)
        initial_points = card.self_score or old_card.figures(Layer.SELF)
        adjustments = [event for event in events if isinstance(event.facts, CriterionAdjusted)]
        adjusted_codes = {event.facts.criterion for event in adjustments}
        is_reviewed = old_card.stage not in {CardStage.SUBMITTED, CardStage.RETURNED}
        if card.table_review and is_reviewed:
            self._correct_adjustments(card, adjustments, initial_points, reason)
        elif card.table_review:
            card.differs, card.self_score = False, {}  # its first review follows, as for any card
        if submission.facts.entered_by:  # there is no self-score: a reviewer gave the first points
            unadjusted_points = {
                line: figure
                for line, figure in card.table_review.items()
                if line not in adjusted_codes
            }
            if any(
                self._scorecard(card).figures(Layer.REVIEW)[line] != figure
                for line, figure in unadjusted_points.items()
            ):
                self._replace("scorecard.enter", submission, unadjusted_points, reason)
        elif initial_points != old_card.figures(Layer.SELF):
            review_points = self._scorecard(card).figures(Layer.REVIEW)
            changed_codes = (
                line
                for line in initial_points
                if initial_points[line] != old_card.own.get(line) and line not in adjusted_codes
            )
            # Keep the review's points as they are if the table agrees with them on these criteria.
            keep = all(
                card.table_review.get(line) in {None, review_points.get(line)}
                for line in changed_codes
            )
            self._replace(
                "cluster.submit-scores", submission, initial_points, reason, keep_stated=keep
            )
        self._add_omitted(card, [submission, *events], reason)
        self._report_correction(card, old_card)

    def _correct_adjustments(
        self,
        card: _UnitScores,
        adjustments: Sequence[AnyRecorded],
        initial_points: LinePoints,
        reason: str,
    ) -> None:
        """Void or replace each criterion's last adjustment if it is wrong, the latest first."""
        last_adjustments = {event.facts.criterion: event for event in adjustments}
        for event in reversed(adjustments):
            code = event.facts.criterion
            if event is not last_adjustments[code]:
                continue
            right_points = card.table_review[code]
            is_only = sum(other.facts.criterion == code for other in adjustments) == 1
            is_needless = right_points == event.facts.before or (
                is_only and right_points == initial_points.get(code)
            )
            if is_needless:  # without it, the criterion has the table's points
                self.series.put(
                    "event.declare-error", position=event.position, reason=reason, along="DEPENDENT"
                )
            elif right_points != event.facts.after:
                self._replace("cluster.adjust", event, {code: right_points}, reason)

    def _events_since_submission(self, card: _UnitScores) -> Sequence[AnyRecorded]:
        """Return a scorecard's latest submission and the review events after it.

        Raises Refused if anything else has happened to the scorecard since.
        """
        events = standing(self._ledger.journal.history(self._scorecard(card).stream))
        start = [n for n, e in enumerate(events) if isinstance(e.facts, SelfScoreSubmitted)][-1]
        if not all(isinstance(event.facts, _REVIEW_EVENTS) for event in events[start + 1 :]):
            raise Refused(f"phiếu của {card.unit} đã có việc khác; hãy sửa sai ở lịch sử của phiếu")
        return events[start:]

    def _report_correction(self, card: _UnitScores, old_card: Scorecard) -> None:
        for layer, name in ((Layer.SELF, "tự chấm"), (Layer.REVIEW, "đã chấm")):
            old = old_card.figures(layer)
            new = self._scorecard(card).figures(layer)
            if old != new and (card.differs or layer is Layer.SELF):
                self._report(card, f"Sửa sai điểm {name}: {_total(old)} thành {_total(new)}")

    def _add_omitted(self, card: _UnitScores, events: Sequence[AnyRecorded], reason: str) -> None:
        """Add adjustments for the points that still differ, dated and cited as the last review."""
        now = self._scorecard(card).figures(Layer.REVIEW)
        omitted_points = {
            criterion: points
            for criterion, points in card.table_review.items()
            if card.differs and points != now.get(criterion)
        }
        if omitted_points:
            reviews = (
                event
                for event in events
                if isinstance(event.facts, CriterionAdjusted | ReviewCompleted)
            )
            review = [events[0], *reviews][-1]
            paper = review.source or next(iter(getattr(review.facts, "documents", ())), None)
            if not paper:
                self.records.append(f"Điểm sửa của {card.row.unit}, theo bảng này")
            lines = [
                {"unit": card.unit, "seen": now[line["criterion"]], **line}
                for line in _lines(omitted_points)
            ]
            self.series.put(
                "cluster.adjust", season=self.season, cluster=card.cluster, lines=lines,
                reason=f"Sửa sai: {reason}", **_envelope(review),
                documents=[paper or self._table_document],
            )  # fmt: skip

    def _scorecard(self, card: _UnitScores) -> Scorecard:
        return self._ledger.state(Scorecard, self.season, card.unit)

    def _replace(
        self,
        act: str,
        wrong: AnyRecorded,
        right: LinePoints,
        reason: str,
        *,
        keep_stated: bool | None = None,
    ) -> None:
        """Replace the event `wrong` in place (ADR 51) by the same request with `right` points."""
        request = request_of(self._ledger, ACTIONS[act], [wrong])
        fields = request | values_for_model(ACTIONS[act].body, request) | _envelope(wrong)
        if wrong.represented is Role.MEMBER:  # the act itself names the unit
            fields |= {"on_behalf_of": None, "represented": None}
        for line in fields["lines"]:
            line["points"] = right.get(line["criterion"], line.get("points"))
            if act == "cluster.adjust":
                line["seen"] = wrong.facts.before
        fields["corrects"] = {
            "position": wrong.position,
            "reason": reason,
            "keep_stated": keep_stated,
        }
        names = {*ACTIONS[act].parameters, *ACTIONS[act].body.model_fields} & fields.keys()
        self.series.put(act, **{name: fields[name] for name in names})

    def _record(self, cards: Sequence[_UnitScores], criteria: Mapping[str, Sequence[Any]]) -> None:
        """Plan the criteria, self-scores and reviews, once all their questions are answered."""
        reviewed_cards = [card for card in cards if card.review]
        self_paper = review = None
        if any(card.self_score for card in cards):
            self_paper = self._ask_document(
                "keep-own", "Văn bản tự chấm", "Bảng tự chấm điểm ngày 16/11"
            )
        if reviewed_cards:
            review = self._ask_review_document()
        days = [paper.date for paper in (self_paper, review) if paper and paper.date]
        if self.is_ready and days != sorted(days):
            self._add_fault("keep-review", "ngày chấm ở trước ngày tự chấm")
        days = days or [self._first_day]
        criteria_day, review_day = days[0], days[-1]
        # Under a regulation that is shipped with the program, only a head issues criteria.
        by_head = [*criteria] if self._rules.is_shipped else []
        heads = {
            code: self._reviewer(code, review_day)
            for code in (*by_head, *(card.cluster for card in reviewed_cards))
        }
        reason, missing = self._ask_reasons(reviewed_cards)
        issuer = self._issuer() if criteria else None
        if not self.is_ready:
            return
        for cluster, unit in heads.items():
            self._appoint(cluster, unit, review_day)
        for cluster, lines in criteria.items():
            head = self._head_unit(cluster, criteria_day) if by_head else None
            self.series.put(
                "criteria.issue", season=self.season, cluster=cluster, group=WHOLE_CLUSTER,
                criteria=lines, document=self._table_document, on=criteria_day,
                on_behalf_of=head or issuer,
                represented=head and "HEAD", source=head and self._table_document,
            )  # fmt: skip
            description = "; ".join(f"{line.name} ({viet_whole(line.max)} điểm)" for line in lines)
            self.records.append(f"Tiêu chí của {self._names[cluster]}: {description}")
        for cluster in dict.fromkeys(card.cluster for card in cards):
            cluster_cards = [card for card in cards if card.cluster == cluster]
            with self._collecting_refusals():
                if self_paper and (
                    to_submit := [card for card in cluster_cards if card.self_score]
                ):
                    self._submit(to_submit, self_paper)
                if review and (to_review := [card for card in cluster_cards if card.review]):
                    self._review(to_review, review, heads[cluster], reason, missing)
        self._report_documents(self_paper, review)

    def _ask_review_document(self) -> DocumentRef:
        """Ask for the review's document, proposing the table's heading; attach the file to it."""
        heading = self._head
        dated_title = f"{heading.title} ngày {viet_day(heading.day)}" if heading.day else ""
        label, example = "Văn bản của nơi chấm điểm", "Biên bản số 3/BB-KTĐ ngày 25/11"
        document = self._ask_document("keep-review", label, example, heading.paper or dated_title)
        return document.model_copy(update={"file": self._file})

    def _report_documents(self, self_paper: DocumentRef | None, review: DocumentRef | None) -> None:
        if self_paper:
            self.records.append(f"Điểm tự chấm, ghi thay từng đơn vị, theo {self_paper.printed}")
        if review:
            signer = (
                "ghi thay trưởng cụm, khối" if self._rules.scoring.review else "của Thường trực"
            )
            self.records.append(f"Điểm đã chấm, {signer}, theo {review.printed}")

    def _ask_reasons(self, cards: Sequence[_UnitScores]) -> tuple[str, str]:
        """Ask why points changed, and why self-scores are missing, where the table does not say."""
        reason = missing = ""
        changed_cards = (c for c in cards if c.points_before and c.points_before != c.review)
        if silent := [card.row for card in changed_cards if not card.row.text_in(REASON)]:
            hint = f"Bảng không ghi lý do cho {list_names(silent)}."
            reason = self._ask("keep-reason", "Lý do thay đổi điểm", hint)
        unsent = [c.row for c in cards if not c.points_before and c.stage is CardStage.EMPTY]
        if unsent and self._rules.scoring.self:
            hint = f"Sổ sẽ ghi là không gửi điểm tự chấm: {list_names(unsent)}."
            missing = self._ask("keep-missing", "Vì sao không có điểm tự chấm", hint)
        return reason, missing

    def _head_unit(self, cluster: str, on: date) -> str | None:
        state = self._ledger.state(Cluster, cluster)
        return state.holder("HEAD", self._season.clamp_date(on), self.season)

    def _reviewer(self, cluster: str, on: date) -> str | None:
        """Return a cluster's head, or ask for one; None if the regulation has no heads."""
        if not self._rules.scoring.review:
            return None
        roster = self._ledger.state(Cluster, cluster).roster(self._first_day)
        units = {unit: self._names[unit] for unit in roster}
        label = f"Đơn vị trưởng của {self._names[cluster]}"
        return self._head_unit(cluster, on) or self._choose(f"keep-head-{cluster}", label, units)

    def _appoint(self, cluster: str, unit: str | None, on: date) -> None:
        if unit and not self._head_unit(cluster, on):
            self.series.put(
                "cluster.assign-leadership", cluster=cluster, unit=unit, role="HEAD",
                on=max(self._first_day, self._role_start_day), season=self.season,
                from_day=self._first_day, to_day=self._season.ends_on,
            )  # fmt: skip
            self.units.setdefault(self._names[unit], []).append("Làm trưởng cụm, khối")

    def _issuer(self) -> str | None:
        """Ask which body issues the criteria; None means each head, or the standing body."""
        bodies = (
            {} if self._rules.is_shipped else bodies_of_kinds(self._ledger, [BodyKind.DISTRICT])
        )
        if not self._rules.is_shipped and (council := self._season.council):
            bodies[council] = self._names[council]
        bodies["-"] = "Trưởng từng cụm, khối" if self._rules.scoring.review else "Thường trực"
        issuer = self._choose("keep-issuer", "Nơi đặt ra tiêu chí, thang điểm", bodies)
        self.records.append(f"Tiêu chí đứng tên: {bodies.get(issuer)}")
        return None if issuer == "-" else issuer

    def _submit(self, cards: Sequence[_UnitScores], paper: DocumentRef) -> None:
        lines = [{"unit": card.unit, **line} for card in cards for line in _lines(card.self_score)]
        # The rest of the plan starts from these points, so they must not go before a review.
        is_resent = any(card.differs for card in cards)
        self.series.put(
            "cluster.submit-scores", season=self.season, cluster=cards[0].cluster, lines=lines,
            document=paper, on=paper.date, late=False if is_resent else None,
        )  # fmt: skip
        for card in cards:
            self._report(card, f"Tự chấm {_total(card.self_score)}")

    def _review(
        self,
        cards: Sequence[_UnitScores],
        paper: DocumentRef,
        head: str | None,
        reason: str,
        missing: str,
    ) -> None:
        steps, lines = [], list[object]()
        for card in cards:
            is_first, unit_reason = not card.points_before, card.row.text_in(REASON) or reason
            # What to record beside the adjustments: first points if there is no self-score, why
            # that is missing, and whether the review must still be opened and completed.
            steps.append({
                "unit": card.unit, "first": _lines(card.review) if is_first else (),
                "unsent": is_first and self._rules.scoring.self,
                "missing": (is_first and card.stage is CardStage.EMPTY and missing) or None,
                "opened": bool(card.self_score) or card.stage is CardStage.SUBMITTED,
                "completed": card.stage is not CardStage.REVIEWED,
            })  # fmt: skip
            changes = {c: p for c, p in card.review.items() if card.points_before.get(c, p) != p}
            common_fields = {"unit": card.unit, "reason": unit_reason}
            lines += [
                common_fields | line | {"seen": card.points_before[line["criterion"]]}
                for line in _lines(changes)
            ]
            change_note = (
                f", trước là {_total(card.points_before)}; lý do: {unit_reason}" if changes else ""
            )
            self._report(
                card, f"{'Chấm' if is_first else 'Chấm lại'} {_total(card.review)}{change_note}"
            )
        self.series.put(
            "cluster.adjust", season=self.season, cluster=cards[0].cluster, table=steps,
            lines=lines, documents=[paper], on=paper.date, on_behalf_of=head,
            represented=head and "HEAD", source=head and paper,
        )  # fmt: skip

    def _report(self, card: _UnitScores, says: str) -> None:
        self.units[self._names[card.unit]].append(says)


def _season_start(years: Sequence[int], council: Council) -> date:
    """Return 1 January; for a school year, the first of the council's founding month or August."""
    if len(years) == 1:
        return date(years[0], 1, 1)
    founding_month = (council.from_day or date.min).month
    return date(years[0], founding_month if founding_month > 1 else _SCHOOL_START_MONTH, 1)


def _covering_criteria(sets: Sequence[CriteriaSet], card: _UnitScores) -> CriteriaSet | None:
    """Return the cluster's criteria set that covers a unit; of several, that naming most units."""
    cluster_sets = (table for table in sets if table.code(2) == card.cluster)  # 2: its cluster
    covering_sets = (table for table in cluster_sets if table.covers(card.unit))
    return max(
        covering_sets, key=lambda table: len(table.sets[table.latest_version].units), default=None
    )


def _envelope(event: AnyRecorded) -> dict[str, Any]:
    return {name: getattr(event, name) for name in ("on", "on_behalf_of", "represented", "source")}


def _lines(figures: LinePoints) -> list[dict[str, Any]]:
    return [{"criterion": code, "points": figure} for code, figure in figures.items()]


def _total(figures: LinePoints) -> str:
    return viet_whole(sum(figures.values(), Decimal(0)))
