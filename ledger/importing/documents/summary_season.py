"""Turn a checked summary table of scores into a season (giữ bảng làm năm thi đua).

The user has checked a spreadsheet and wants to keep it in the ledger. `SummarySeason` plans the
ordinary commands for that, recorded today: open the season, enrol the units, issue criteria,
and enter the self-scores and reviews. Each step asks for what the table and the ledger lack, and
continues without the answer where it can. So one pass yields the whole form of questions, and
a pass with all the answers yields the commands.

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
from ledger.acts.correcting.requests import request_of, typed_into
from ledger.acts.organising.new_codes import code_from_name
from ledger.acts.series import ActSeries
from ledger.aggregates.body import BodyKind
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.council import Council
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.role_binding import Held, RoleBinding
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
from ledger.desk.regulation_drafts.short_way import typed_draft
from ledger.desk.regulation_drafts.written import WrittenDraft
from ledger.importing.enrolment.unit_changes import ListTerms, UnitChanges, units_listed
from ledger.importing.enrolment.unit_list import UNIT_LIST
from ledger.importing.season_files.files import WHOLE_CLUSTER
from ledger.importing.summary_check.awards import TYPED, TypedAward
from ledger.importing.summary_check.findings import CheckedSummary
from ledger.importing.summary_check.order import by_sheet, group_rows, list_names
from ledger.importing.summary_check.scores import LinePoints, SummaryScores
from ledger.importing.summary_check.sums import scale_in
from ledger.kernel import patterns as re
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.refusals import Conflict, NotAllowed, Refused, Unknown
from ledger.kernel.values import DocumentRef, printed_day, printed_number, viet_day, viet_whole
from ledger.ledger import Ledger
from ledger.questions.organising.coming_season import first_year
from ledger.questions.organising.directory import NamesView, bodies_of_kinds, names_now
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.regulation import Regulation
from ledger.tables.answers import Answers, Preview, parse_answers
from ledger.tables.cells import BadCell, a_text, points, typed_day
from ledger.tables.file_table import FileRow, FileTable, TablePart
from ledger.tables.paper_head import paper_head
from ledger.tables.summary.columns import REASON
from ledger.tables.summary.rows import SummaryRow
from ledger.text.names import spelling

_MOST_BUTTONS = 12
_SCHOOL_BEGINS = 8
_EARLIEST = date(2000, 1, 1)
_OF_A_TABLE = (ReviewOpened, CriterionAdjusted, ReviewCompleted)
_APART = "keep-apart"
_LATER = {
    "adjust": "Điều chỉnh: điểm đã được chấm lại sau bản trước",
    "correct": "Sửa sai: sổ đã ghi nhầm theo bản trước",
}


@dataclass
class _Card:
    """One unit's row, with the self-score (`own`) and `review` points still to be recorded."""

    row: SummaryRow
    unit: str
    cluster: str
    own: LinePoints = field(default_factory=dict)
    review: LinePoints = field(default_factory=dict)
    before: LinePoints = field(default_factory=dict)
    """The points from which the review begins."""
    stated: LinePoints = field(default_factory=dict)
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
        self._ledger, self._by, self._said, self._file = self.series.ledger, actor, answers, file
        self._rows, self._names = summary.summary.rows, {**names_now(ledger)}
        self._head = paper_head(self._rows[0].table.sheet)
        self._table = DocumentRef(printed=f"Bảng tổng hợp điểm (tệp {summary.file})", file=file)
        bindings = ledger.state(RoleBinding, actor.person).bindings
        self._since = min(
            binding.from_day for binding in bindings if binding.what == Held(actor.body, actor.role)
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
        self._apart, self._offers_apart = answers.get(_APART, ""), False
        with self._refusals():
            if self._open(rules, typed_awards) and (cards := self._enrol()):
                self._score(cards)
        if self._apart or (self.faults and self._offers_apart and not self.new_rules):
            label = "Mở một năm riêng cho bảng này, với quy chế mới theo thang điểm của bảng"
            self.fields = {
                _APART: FormField(_APART, "offer", label, value=self._apart)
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
        value = self._said.get(name, default)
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
        kind, value = "radio" if len(choices) <= _MOST_BUTTONS else "select", self._said.get(name)
        groups = (ChoiceGroup("", choices),)
        self.fields[name] = FormField(name, kind, label, "", True, value or "", groups=groups)  # noqa: FBT003
        return value if value in choices and value else self._add_fault(name, "chưa chọn")

    def _paper(self, name: str, label: str, example: str, proposed: str = "") -> DocumentRef:
        """Ask for a document's citation with its date; until valid, return a placeholder."""
        line = self._ask(name, label, f"Ghi cả ngày, như: {example}/{self._year}.", proposed)
        day = printed_day(line)
        today = self._ledger.today()
        if day is None or not _EARLIEST <= day <= today:
            self._add_fault(name, "cần có «ngày» và một ngày từ năm 2000 đến hôm nay")
            return DocumentRef(printed=example, date=today)
        return DocumentRef(printed=line, date=day, **printed_number(line))

    @contextmanager
    def _refusals(self) -> Iterator[None]:
        """Catch a refused command, and add its messages to `faults`."""
        try:
            yield
        except (Refused, Conflict, NotAllowed, Unknown) as refusal:
            errors = [error.says for error in getattr(refusal, "errors", ())] or [refusal.says]
            self.faults += map(NamesView(self._names, {}).within, dict.fromkeys(errors))

    # The season and its regulation

    def _open(self, chosen_rules: Regulation | None, typed_awards: Sequence[TypedAward]) -> bool:
        """Find or open the season; False while it is not known which."""
        ledger, years = self._ledger, self._head.years
        if not years:
            answer = self._ask("keep-year", "Năm thi đua", "Như 2026, hoặc 2025-2026.")
            years = [*map(int, re.findall(r"20\d\d", answer))]
            is_year = re.fullmatch(r"20\d\d(?: ?[-–] ?20\d\d)?", answer)
            if not is_year or years[-1] - years[0] != len(years) - 1:
                return bool(self._add_fault("keep-year", "ghi như 2026, hoặc 2025-2026"))
        councils = ledger.states(Council)
        own_councils = (
            code
            for code, state in councils.items()
            if state.standing_body(ledger.today()) == self._by.body
        )
        council = self._choose(
            "keep-council", "Hội đồng", {code: self._names[code] for code in own_councils}
        )
        if not council:
            return False
        self._year, seasons = years[-1], ledger.states(Season)
        own_seasons = {
            code: season
            for code, season in seasons.items()
            if season.council == council and season.starts_on
        }
        days = {
            code: [d.year for d in (season.starts_on, season.ends_on) if d]
            for code, season in own_seasons.items()
        }
        same_years = {
            code: own_seasons[code].name or code
            for code in own_seasons
            if days[code] == [years[0], years[-1]]
        }
        if same_years and not self._apart:
            self.season = self._choose("keep-season", "Năm thi đua", same_years)
        else:
            founding_day = councils[council].from_day or date.min
            month = (
                (founding_day.month if founding_day.month > 1 else _SCHOOL_BEGINS)
                if years[1:]
                else 1
            )
            first = date(years[0], month, 1)
            adopted_ids = [
                adoption.regulation
                for season in own_seasons.values()
                for adoption in season.regulations
            ]
            if not (
                regulation := self._regulation(
                    council, first, chosen_rules, typed_awards, adopted_ids
                )
            ):
                return False
            new = first_year(first)
            code = str(first.year)
            new["name"] += f" (bảng {len(same_years) + 1})" if same_years else ""
            self._offers_apart = True
            self.season = code if code not in seasons else code_from_name(new["name"], seasons)
            self.series.put(
                "season.open", code=self.season, name=new["name"], kind=new["kind"],
                starts_on=first, ends_on=typed_day(new["ends_on"]), council=council,
                regulation=regulation, on=max(first, self._since),
            )  # fmt: skip
            rules_title = ledger.regulations.title(regulation)
            span = f"từ {new['starts_on']} đến {new['ends_on']}"
            self.records.append(f"Mở {new['name']}, {span}, theo {rules_title}")
        if not self.season:
            return False
        self._season = season = ledger.state(Season, self.season)
        self._first = season.within(date.min)
        self._rules = ledger.regulations.of(season, season.within(ledger.today()))
        self._offers_apart |= self._rules.is_shipped
        if not self._rules.scoring.self and SummaryScores(self._rows[:1], with_own=True).own:
            self.left_out.append(f"Điểm tự chấm: {self._rules.title} không có bước tự chấm")
        if chosen_rules and chosen_rules.id != self._rules.id and not self.new_rules:
            self.left_out.append(f"Mốc đã dùng để soát: {season.name} theo {self._rules.title}")
        return True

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
        if chosen_rules and chosen_rules.id != TYPED and not self._apart:
            return chosen_rules.id
        issued_ids = (
            issue.code(1)
            for issue in regulations.issued_regulations()
            if issue.council in {None, council}
        )
        titles = {code: regulations.title(code) for code in (*issued_ids, *adopted_ids)}
        if titles and not self._apart:
            return self._choose("keep-regulation", "Quy định của năm này", titles)
        example = "Quyết định số 1/QĐ-UBND ngày 05/01"
        paper = self._paper("keep-rules", "Văn bản ban hành quy chế thi đua", example)
        if not paper.symbol:
            self._add_fault("keep-rules", "cần có số và ký hiệu, như 1/QĐ-UBND")
        scores = SummaryScores(self._rows[:1], with_own=True)
        headless = self._said.get("keep-headless", "")
        if scores.review:
            label = "Cụm, khối không có trưởng: Thường trực Hội đồng chấm"
            self.fields["keep-headless"] = FormField(
                "keep-headless", "offer", label, value=headless
            )
        draft = typed_draft(self._ledger, paper, first, typed_awards)
        draft.set("scoring.0.scoring.self", "1" if scores.own else "")
        draft.set("scoring.0.scoring.agreed", "")
        draft.set("scoring.0.scoring.review", "" if headless else "1")
        written_draft = WrittenDraft(draft)
        if written_draft.faults or not (rules := written_draft.checked.rules):
            self.faults += (
                f"Quy chế: {says}" for faults in written_draft.faults.values() for says in faults
            )
            return ""
        on = max(first, paper.date or first, self._since)
        self.series.put(
            "regulation.issue", text=written_draft.text, council=council, document=paper, on=on
        )
        self.new_rules = rules
        awards = "các mốc đã gõ" if typed_awards else "chưa có mức khen thưởng nào, vì chưa gõ mốc"
        self.records.append(f"{rules.title}, theo {paper.printed}: {awards}")
        return rules.id

    # Units and clusters

    def _enrol(self) -> list[_Card]:
        """Enrol the table's units as a list of units would; nothing while a name is unclear."""
        cluster_by_unit = {
            spelling(name): cluster for name, cluster, _ in units_listed(self._ledger, self.season)
        }
        file_rows, tables = [], [*dict.fromkeys(row.table for row in self._rows)]
        for index, row in enumerate(self._rows):
            sheet, unit_column = row.table.sheet.name, min(row.table.columns.all_of("unit"))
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
                self.faults.append(str(row.at(unit_column, bad.says)))
        if self.faults:
            return []
        changes = UnitChanges(
            self._ledger, FileTable(UNIT_LIST, tuple(file_rows), named=tables[0].file), self.season,
            by=self._by, answers=parse_answers(self._said, preview := Preview()),
            terms=ListTerms(self._first, self._table.printed, file=self._file),
        )  # fmt: skip
        self.faults += (str(fault) for fault in changes.faults if not fault.asked)
        for question in (f.asked for f in (*preview.answered.values(), *changes.faults) if f.asked):
            self._choose(question.key, question.asks, dict(question.choices))
        if changes.faults:
            return []
        changes.answers = Answers()  # nothing of the list was chosen on a preview
        changes.record(None)
        if changes.changed:
            self.records.append(f"Đơn vị vào cụm, khối từ {viet_day(self._first)}, theo bảng này")
        self.units = {unit.name: unit.changes for unit in changes.units.values()}
        cards = [_Card(self._rows[row["n"]], unit, cluster) for row, unit, cluster in changes.rows]
        for card in cards:
            unit = changes.units[card.unit]
            self._names |= {card.unit: unit.name, card.cluster: unit.cluster}
        first = {card.unit: card for card in cards[::-1]}
        if twice := [card.row for card in cards if card is not first[card.unit]]:
            raise Refused(f"{list_names(twice)}: đơn vị này đã có ở một dòng khác")
        return cards

    # Criteria and points

    def _score(self, cards: Sequence[_Card]) -> None:
        """Ask for papers, reviewers and reasons; with all of them, add the acts on the cards."""
        scores, criteria = {}, dict[str, list[Any]]()
        for rows in group_rows(self._rows, by_sheet):
            scores[rows[0].table] = SummaryScores(rows, with_own=self._rules.scoring.self)
        if not any(table_scores.own or table_scores.review for table_scores in scores.values()):
            raise Refused("bảng không có cột điểm tự chấm hay điểm của cụm, khối")
        sets = [s for s in self._ledger.states(CriteriaSet, self.season).values() if s.latest]
        leaves = {}
        for card in cards:
            table_scores = scores[card.row.table]
            own_sets = (s for s in sets if s.code(2) == card.cluster and s.covers(card.unit))
            if criteria_set := max(
                own_sets, key=lambda s: len(s.sets[s.latest].units), default=None
            ):
                leaves[card.unit] = criteria_set.leaves(card.unit)
            else:
                new = criteria.setdefault(
                    card.cluster, table_scores.criteria(self._scale(table_scores))
                )
                leaves[card.unit] = {c.code: Leaf(c.type, c.max, "SELF", c.name) for c in new}
            self._compare(card, table_scores, leaves[card.unit])
            if columns := table_scores.left_out(by_group=len(leaves[card.unit]) > 1):
                self.left_out.append(f"Các cột {', '.join(columns)}")
        self.left_out[:] = dict.fromkeys(self.left_out)
        if changed_cards := [card for card in cards if card.differs]:
            label = f"Bảng khác sổ ở {list_names([card.row for card in changed_cards])}. Đó là"
            if not (later := self._choose("keep-later", label, _LATER)):
                return
            if later == "correct":
                reason = self._ask("keep-mistake", "Lý do sửa sai")
                for card in changed_cards if reason else ():
                    with self._refusals():
                        self._correct(card, reason)
                cards = [card for card in cards if not card.differs]
        self._record([card for card in cards if card.own or card.review], criteria)

    def _scale(self, scores: SummaryScores) -> Decimal | None:
        """Return the maximum total, from the regulation, the table or the clerk; None if unset."""
        if isinstance(total := self._rules.scale.total, Decimal):
            top = scale_in(scores.table) or max(
                max(row.figures.values(), default=0) for row in self._rows
            )
            if top * 2 <= total:
                says = f"điểm của bảng chỉ đến {viet_whole(Decimal(top))}, mà quy định của năm này"
                self._offers_apart = True
                raise Refused(f"{says} có thang {viet_whole(total)}; hãy chọn mở một năm riêng")
            return total
        if scores.groups or (scale := scale_in(scores.table)):
            return None if scores.groups else scale
        try:
            return points(self._ask("keep-scale", "Tổng điểm tối đa", "Như 100."), Answers(","))
        except BadCell as bad:
            self._add_fault("keep-scale", bad.says)
            return None

    def _compare(self, card: _Card, scores: SummaryScores, leaves: Mapping[str, Leaf]) -> None:
        """Store in `card` the row's points that the ledger lacks or has differently."""
        state, row = self._card(card), card.row
        lacking = []
        leaves = {code: leaves.get(code, leaf) for code, leaf in state.leaves.items()} or leaves
        for column, layer in ((scores.own, Layer.SELF), (scores.review, Layer.REVIEW)):
            new: LinePoints | None = {}
            if column and column.at in row.figures:
                new = scores.points(row, column, leaves)
                if new is None and state.sum(layer)[0] != row.figures[column.at]:
                    says = "sổ chấm theo các tiêu chí mà bảng này không có; hãy ghi ở phiếu điểm"
                    self.faults.append(str(row.at(column.at, f"{row.unit}: {says}")))
            lacking.append(new or {})
        self_score, review = lacking
        card.stated = review
        card.stage, sent_points = state.stage, state.figures(Layer.SELF)
        is_unreviewed = not state.leaves or state.stage in {CardStage.SUBMITTED, CardStage.RETURNED}
        card.own = (
            self_score if self_score != sent_points or state.stage is CardStage.RETURNED else {}
        )
        card.before = card.own or state.figures(Layer.REVIEW)
        card.review = review if is_unreviewed or review != card.before else {}
        card.differs = bool((card.own and sent_points) or (card.review and not is_unreviewed))

    def _correct(self, card: _Card, reason: str) -> None:
        """Correct the events that gave a scorecard its wrong points, the latest first."""
        submission, *events = self._entries(card)
        old_card = self._card(card)
        first = card.own or old_card.figures(Layer.SELF)
        steps = [e for e in events if isinstance(e.facts, CriterionAdjusted)]
        last = {e.facts.criterion: e for e in steps}
        if card.stated and old_card.stage not in {CardStage.SUBMITTED, CardStage.RETURNED}:
            for wrong in (e for e in steps[::-1] if e is last[e.facts.criterion]):
                code, right = wrong.facts.criterion, card.stated[wrong.facts.criterion]
                is_only = sum(e.facts.criterion == code for e in steps) == 1
                if right == wrong.facts.before or (is_only and right == first.get(code)):
                    self.series.put(
                        "event.declare-error",
                        position=wrong.position,
                        reason=reason,
                        along="DEPENDENT",
                    )
                elif right != wrong.facts.after:
                    self._replace("cluster.adjust", wrong, {code: right}, reason)
        elif card.stated:
            card.differs, card.own = False, {}  # its first review follows, as for any card
        if submission.facts.entered_by:
            unadjusted_points = {
                line: figure for line, figure in card.stated.items() if line not in last
            }
            if any(
                self._card(card).figures(Layer.REVIEW)[line] != figure
                for line, figure in unadjusted_points.items()
            ):
                self._replace("scorecard.enter", submission, unadjusted_points, reason)
        elif first != old_card.figures(Layer.SELF):
            review_points = self._card(card).figures(Layer.REVIEW)
            changed_codes = (
                line for line in first if first[line] != old_card.own.get(line) and line not in last
            )
            keep = all(
                card.stated.get(line) in {None, review_points.get(line)} for line in changed_codes
            )
            self._replace("cluster.submit-scores", submission, first, reason, keep_stated=keep)
        self._add_omitted(card, [submission, *events], reason)
        self._report_correction(card, old_card)

    def _entries(self, card: _Card) -> Sequence[AnyRecorded]:
        """Return a scorecard's latest submission and the review events after it.

        Raises Refused if anything else has happened to the scorecard since.
        """
        events = standing(self._ledger.journal.history(self._card(card).stream))
        start = [n for n, e in enumerate(events) if isinstance(e.facts, SelfScoreSubmitted)][-1]
        if not all(isinstance(event.facts, _OF_A_TABLE) for event in events[start + 1 :]):
            raise Refused(f"phiếu của {card.unit} đã có việc khác; hãy sửa sai ở lịch sử của phiếu")
        return events[start:]

    def _report_correction(self, card: _Card, old_card: Scorecard) -> None:
        for layer, name in ((Layer.SELF, "tự chấm"), (Layer.REVIEW, "đã chấm")):
            old = old_card.figures(layer)
            new = self._card(card).figures(layer)
            if old != new and (card.differs or layer is Layer.SELF):
                self._report(card, f"Sửa sai điểm {name}: {_total(old)} thành {_total(new)}")

    def _add_omitted(self, card: _Card, events: Sequence[AnyRecorded], reason: str) -> None:
        """Add adjustments for the points that still differ, dated and cited as the last review."""
        now = self._card(card).figures(Layer.REVIEW)
        omitted_points = {c: p for c, p in card.stated.items() if card.differs and p != now.get(c)}
        if omitted_points:
            reviews = (
                event
                for event in events
                if isinstance(event.facts, CriterionAdjusted | ReviewCompleted)
            )
            review = [events[0], *reviews][-1]
            paper = review.source or next(iter(getattr(review.facts, "documents", ())), None)
            self.records += [] if paper else [f"Điểm sửa của {card.row.unit}, theo bảng này"]
            lines = [
                {"unit": card.unit, "seen": now[line["criterion"]], **line}
                for line in _lines(omitted_points)
            ]
            self.series.put(
                "cluster.adjust", season=self.season, cluster=card.cluster, lines=lines,
                reason=f"Sửa sai: {reason}", **_envelope(review),
                documents=[paper or self._table],
            )  # fmt: skip

    def _card(self, card: _Card) -> Scorecard:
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
        fields = request | typed_into(ACTIONS[act].body, request) | _envelope(wrong)
        if wrong.represented is Role.MEMBER:  # the act itself names the unit
            fields |= {"on_behalf_of": None, "represented": None}
        for line in fields["lines"]:
            line["points"] = right.get(line["criterion"], line.get("points"))
            line.update({"seen": wrong.facts.before} if act == "cluster.adjust" else {})
        fields["corrects"] = {
            "position": wrong.position,
            "reason": reason,
            "keep_stated": keep_stated,
        }
        names = {*ACTIONS[act].parameters, *ACTIONS[act].body.model_fields} & fields.keys()
        self.series.put(act, **{name: fields[name] for name in names})

    def _record(self, cards: Sequence[_Card], criteria: Mapping[str, Sequence[Any]]) -> None:
        """Plan the criteria, self-scores and reviews, once all their questions are answered."""
        head, self_paper, review = self._head, None, None
        if any(card.own for card in cards):
            self_paper = self._paper("keep-own", "Văn bản tự chấm", "Bảng tự chấm điểm ngày 16/11")
        if reviewed_cards := [card for card in cards if card.review]:
            default_title = head.paper or (
                f"{head.title} ngày {viet_day(head.day)}" if head.day else ""
            )
            label, example = "Văn bản của nơi chấm điểm", "Biên bản số 3/BB-KTĐ ngày 25/11"
            review = self._paper("keep-review", label, example, default_title)
            review = review.model_copy(update={"file": self._file})
        days = [paper.date for paper in (self_paper, review) if paper and paper.date]
        if self.is_ready and days != sorted(days):
            self._add_fault("keep-review", "ngày chấm ở trước ngày tự chấm")
        days = days or [self._first]
        by_head = [*criteria] if self._rules.is_shipped else []  # only a head issues criteria there
        heads = {
            code: self._reviewer(code, days[-1])
            for code in (*by_head, *(card.cluster for card in reviewed_cards))
        }
        reason, missing = self._reasons(reviewed_cards)
        issuer = self._issuer() if criteria else None
        if not self.is_ready:
            return
        for cluster, unit in heads.items():
            self._appoint(cluster, unit, days[-1])
        for cluster, lines in criteria.items():
            author = self._holder(cluster, days[0]) if by_head else None
            self.series.put(
                "criteria.issue", season=self.season, cluster=cluster, group=WHOLE_CLUSTER,
                criteria=lines, document=self._table, on=days[0], on_behalf_of=author or issuer,
                represented=author and "HEAD", source=author and self._table,
            )  # fmt: skip
            description = "; ".join(f"{line.name} ({viet_whole(line.max)} điểm)" for line in lines)
            self.records.append(f"Tiêu chí của {self._names[cluster]}: {description}")
        for cluster in dict.fromkeys(card.cluster for card in cards):
            cluster_cards = [card for card in cards if card.cluster == cluster]
            with self._refusals():
                if self_paper and (to_submit := [card for card in cluster_cards if card.own]):
                    self._submit(to_submit, self_paper)
                if review and (to_review := [card for card in cluster_cards if card.review]):
                    self._review(to_review, review, heads[cluster], reason, missing)
        self.records += (
            [f"Điểm tự chấm, ghi thay từng đơn vị, theo {self_paper.printed}"] if self_paper else []
        )
        author_note = (
            "ghi thay trưởng cụm, khối" if self._rules.scoring.review else "của Thường trực"
        )
        self.records += [f"Điểm đã chấm, {author_note}, theo {review.printed}"] if review else []

    def _reasons(self, cards: Sequence[_Card]) -> tuple[str, str]:
        """Ask why points changed, and why self-scores are missing, where the table does not say."""
        reason = missing = ""
        changed_cards = (c for c in cards if c.before and c.before != c.review)
        if silent := [card.row for card in changed_cards if not card.row.text_in(REASON)]:
            hint = f"Bảng không ghi lý do cho {list_names(silent)}."
            reason = self._ask("keep-reason", "Lý do thay đổi điểm", hint)
        unsent = [c.row for c in cards if not c.before and c.stage is CardStage.EMPTY]
        if unsent and self._rules.scoring.self:
            hint = f"Sổ sẽ ghi là không gửi điểm tự chấm: {list_names(unsent)}."
            missing = self._ask("keep-missing", "Vì sao không có điểm tự chấm", hint)
        return reason, missing

    def _holder(self, cluster: str, on: date) -> str | None:
        state = self._ledger.state(Cluster, cluster)
        return state.holder("HEAD", self._season.within(on), self.season)

    def _reviewer(self, cluster: str, on: date) -> str | None:
        """Return a cluster's head, as the ledger or the clerk says; None where there are none."""
        if not self._rules.scoring.review:
            return None
        roster = self._ledger.state(Cluster, cluster).roster(self._first)
        units = {unit: self._names[unit] for unit in roster}
        label = f"Đơn vị trưởng của {self._names[cluster]}"
        return self._holder(cluster, on) or self._choose(f"keep-head-{cluster}", label, units)

    def _appoint(self, cluster: str, unit: str | None, on: date) -> None:
        if unit and not self._holder(cluster, on):
            self.series.put(
                "cluster.assign-leadership", cluster=cluster, unit=unit, role="HEAD",
                on=max(self._first, self._since), season=self.season, from_day=self._first,
                to_day=self._season.ends_on,
            )  # fmt: skip
            self.units.setdefault(self._names[unit], []).append("Làm trưởng cụm, khối")

    def _issuer(self) -> str | None:
        """Return in whose name the criteria are; None: the head's, or the standing body's."""
        bodies = (
            {} if self._rules.is_shipped else bodies_of_kinds(self._ledger, [BodyKind.DISTRICT])
        )
        if not self._rules.is_shipped and (council := self._season.council):
            bodies[council] = self._names[council]
        bodies["-"] = "Trưởng từng cụm, khối" if self._rules.scoring.review else "Thường trực"
        issuer = self._choose("keep-issuer", "Nơi đặt ra tiêu chí, thang điểm", bodies)
        self.records.append(f"Tiêu chí đứng tên: {bodies.get(issuer)}")
        return None if issuer == "-" else issuer

    def _submit(self, cards: Sequence[_Card], paper: DocumentRef) -> None:
        lines = [{"unit": card.unit, **line} for card in cards for line in _lines(card.own)]
        self.series.put(
            "cluster.submit-scores", season=self.season, cluster=cards[0].cluster, lines=lines,
            document=paper, on=paper.date,
        )  # fmt: skip
        for card in cards:
            self._report(card, f"Tự chấm {_total(card.own)}")

    def _review(
        self,
        cards: Sequence[_Card],
        paper: DocumentRef,
        head: str | None,
        reason: str,
        missing: str,
    ) -> None:
        steps, lines = [], list[object]()
        for card in cards:
            is_first, unit_reason = not card.before, card.row.text_in(REASON) or reason
            steps.append({
                "unit": card.unit, "first": _lines(card.review) if is_first else (),
                "unsent": is_first and self._rules.scoring.self,
                "missing": (is_first and card.stage is CardStage.EMPTY and missing) or None,
                "opened": bool(card.own) or card.stage is CardStage.SUBMITTED,
                "completed": card.stage is not CardStage.REVIEWED,
            })  # fmt: skip
            changes = {c: p for c, p in card.review.items() if card.before.get(c, p) != p}
            common_fields = {"unit": card.unit, "reason": unit_reason}
            lines += [
                common_fields | line | {"seen": card.before[line["criterion"]]}
                for line in _lines(changes)
            ]
            change_note = (
                f", trước là {_total(card.before)}; lý do: {unit_reason}" if changes else ""
            )
            self._report(
                card, f"{'Chấm' if is_first else 'Chấm lại'} {_total(card.review)}{change_note}"
            )
        self.series.put(
            "cluster.adjust", season=self.season, cluster=cards[0].cluster, table=steps,
            lines=lines, documents=[paper], on=paper.date, on_behalf_of=head,
            represented=head and "HEAD", source=head and paper,
        )  # fmt: skip

    def _report(self, card: _Card, says: str) -> None:
        self.units[self._names[card.unit]].append(says)


def _envelope(event: AnyRecorded) -> dict[str, Any]:
    return {name: getattr(event, name) for name in ("on", "on_behalf_of", "represented", "source")}


def _lines(figures: LinePoints) -> list[dict[str, Any]]:
    return [{"criterion": code, "points": figure} for code, figure in figures.items()]


def _total(figures: LinePoints) -> str:
    return viet_whole(sum(figures.values(), Decimal(0)))
