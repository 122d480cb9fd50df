"""The results of a cluster, or of all clusters of a season, as a workbook.

Its sheets show standings, points by criterion, changes after the self-scores, and awards,
all for one point in time. A season's workbook ends with its "signals", patterns that an
inspector should check. A "layer" is the points at one stage of scoring, such as the review.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date
from typing import NamedTuple

from ledger.aggregates.award import Award
from ledger.exports.workbooks.book import Cell, Drawable
from ledger.exports.workbooks.criteria_table import CriteriaTable
from ledger.exports.workbooks.sheet import Tab, TabColumn, workbook
from ledger.exports.workbooks.signal_rows import sheet_of_signals
from ledger.inspection.signals.query import signals
from ledger.journal.journal import Cut
from ledger.kernel.values import upper_first, viet, viet_day, viet_moment
from ledger.ledger import Ledger
from ledger.projections.card_score import LAYER_FIELDS
from ledger.projections.history import units_of
from ledger.projections.rosters import rosters
from ledger.questions.answer import CutTold, Moment, ObjectionView
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.award_views import AwardRegister, AwardTold
from ledger.questions.awarding.eligibility import eligibilities, verdict_words
from ledger.questions.inspecting.attribution import attribution, objections_at
from ledger.questions.inspecting.corrections import corrected_figures
from ledger.questions.inspecting.log_root import provenance_line
from ledger.questions.organising.clauses import event_clauses
from ledger.questions.organising.directory import (
    NamesView,
    names_in_season,
    season_name_for_documents,
    short_name,
)
from ledger.questions.scoring.card_results import CardResult, PointsChange, card_results
from ledger.questions.scoring.scorecard import names_of_lines
from ledger.questions.scoring.standings import Standing, Standings, standings
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import layer_names, layers_under, stages_under
from ledger.rulebook.total_line import is_total_only
from ledger.rulebook.unitemised import code_shown

CLUSTER = TabColumn("Cụm, khối", 22)
STANDINGS = (
    TabColumn("Hạng", 6), TabColumn("Đơn vị", 24), TabColumn("Mã đơn vị", 8),
    TabColumn("Tổng điểm", 10, bold=True), TabColumn("Theo bước", 11),
    TabColumn("Tình trạng phiếu", 16), TabColumn("Ghi chú", 20),
)  # fmt: skip
"""The columns that every regulation has; the layers of figures follow the third."""
CHANGES = (
    TabColumn("Ngày", 11), TabColumn("Đơn vị", 20), TabColumn("Mục", 7), TabColumn("Tiêu chí", 24),
    TabColumn("Bước chấm", 11), TabColumn("Từ", 8), TabColumn("Thành", 8, bold=True),
    TabColumn("Chênh lệch", 8), TabColumn("Cơ quan, đơn vị ghi", 20), TabColumn("Lý do", 32),
    TabColumn("Văn bản", 26), TabColumn("Điều khoản", 12), TabColumn("Sự kiện số", 8),
)  # fmt: skip
REGISTER = (
    TabColumn("Đơn vị", 24), TabColumn("Hình thức", 22), TabColumn("Tình trạng", 12),
    TabColumn("Quyết định", 30), TabColumn("Ngày quyết định", 11), TabColumn("Điểm khi xét", 9),
    TabColumn("Điểm hiện nay", 9), TabColumn("Có từ ngày", 11), TabColumn("Cần xem xét lại", 9),
    TabColumn("Điều cần xem", 42),
)  # fmt: skip


class ResultsWorkbook(NamedTuple):
    """A workbook's sheets, their point in time, and the footer that names their source data."""

    sheets: tuple[Drawable, ...]
    as_of: CutTold
    made_from: str

    def workbook(self) -> bytes:
        """Return them as a workbook."""
        return workbook(self.sheets, self.as_of, self.made_from)


def season_results(
    ledger: Ledger, season: str, *, as_of: Moment = None, valid_on: date | None = None
) -> ResultsWorkbook:
    """Return the results of all clusters. Raises Unknown if the season did not exist by then."""
    return _results(ledger, season, None, as_of, valid_on)


def cluster_results(
    ledger: Ledger, season: str, cluster: str, *, as_of: Moment = None, valid_on: date | None = None
) -> ResultsWorkbook:
    """Return a cluster's results. Raises Unknown if the season or cluster did not exist yet."""
    return _results(ledger, season, cluster, as_of, valid_on)


def _results(
    ledger: Ledger, season: str, cluster: str | None, as_of: Moment, valid_on: date | None
) -> ResultsWorkbook:
    ledger.expect_verified()
    register = award_register(ledger, season, as_of=as_of, valid_on=valid_on)
    ledger.cache.expect_complete(recount_for=register.as_of)
    position = register.as_of.position
    clusters = [cluster] if cluster is not None else _clusters(ledger, season, position)
    rankings = [standings(ledger, season, c, as_of=position, valid_on=valid_on) for c in clusters]
    units = list(dict.fromkeys(row.unit for ranking in rankings for row in ranking.rows))
    cluster_data = _ClusterData(
        season_name_for_documents(ledger, season),
        tuple(rankings),
        card_results(ledger, season, units, as_of=position, valid_on=valid_on),
        names_in_season(ledger, season, position, valid_on),
        _as_of_sentence(register, valid_on),
        ledger.regulations.by_id(register.regulation),
        is_whole_season=cluster is None,
    )
    staying = [row.unit for ranking in rankings for row in ranking.rows if not row.left_on]
    verdicts = {
        (case.unit, verdict.requested): verdict_words(verdict, case.lowered)
        for case in eligibilities(ledger, season, staying, as_of=position, valid_on=valid_on)
        for verdict in case.verdicts
    }
    cut = Cut(position, valid_on)
    score_notes: dict[str, list[str]] = defaultdict(list)
    award_notes: dict[str, list[str]] = defaultdict(list)
    for event, note in corrected_figures(ledger, season, cut, cluster_data.names):
        notes_by_unit = award_notes if Award.owns(event.stream) else score_notes
        for unit in units_of(event):
            notes_by_unit[unit].append(note)
    cluster_data = cluster_data._replace(score_notes=score_notes, award_notes=award_notes)
    sheets: list[Drawable] = [
        cluster_data.standings(verdicts, cluster_data.rules),
        *cluster_data.tables(),
        cluster_data.changes(ledger, objections_at(ledger, cut)),
        cluster_data.awards(register),
    ]
    if cluster_data.is_whole_season:
        season_signals = signals(ledger, season, as_of=position, valid_on=valid_on)
        sheets.append(
            sheet_of_signals(
                season_signals,
                cluster_data.names,
                cluster_data.season_name,
                cluster_data.as_of_text,
            )
        )
    proof = provenance_line(
        ledger, position, register.as_of.recorded_at, valid_on, cluster_data.rules
    )
    return ResultsWorkbook(tuple(sheets), register.as_of, proof)


def _clusters(ledger: Ledger, season: str, position: int) -> list[str]:
    """Return the clusters of a season that were known at a position."""
    return [*rosters(ledger.reckoning(Cut(position)), season)]


def _as_of_sentence(register: AwardRegister, valid_on: date | None) -> str:
    """Return the subtitle's sentence that states the figures' point in time."""
    until = f"các việc đến hết ngày {viet_day(valid_on)}, " if valid_on else ""
    point = register.as_of
    recorded = viet_moment(point.recorded_at)
    return f"Số liệu {until}theo sổ cái đến hết sự kiện số {point.position}, lúc {recorded}."


class _ClusterData(NamedTuple):
    """The query results for some clusters, from which each sheet is made."""

    season_name: str
    rankings: tuple[Standings, ...]
    cards: Mapping[str, CardResult]
    names: NamesView
    as_of_text: str
    rules: Regulation
    is_whole_season: bool
    """All clusters of the season: then every table says which cluster a row is about."""
    award_notes: Mapping[str, Sequence[str]] = {}
    """By unit, the notes on corrections of its awards; `score_notes` has those on all else."""
    score_notes: Mapping[str, Sequence[str]] = {}

    def _sheet(
        self,
        name: str,
        title: str,
        columns: Sequence[TabColumn],
        rows: Iterable[tuple[Cell, ...]],
    ) -> Tab:
        """Return a sheet from rows whose first cell is the cluster's name.

        That column is dropped in a single cluster's workbook. The columns up to the unit's name
        are frozen.
        """
        frozen_count = [column.name for column in columns].index("Đơn vị") + 1
        title = f"{title} {self.season_name.upper()}"
        if self.is_whole_season:
            return Tab(
                name, (CLUSTER, *columns), list(rows), title, self.as_of_text, frozen_count + 1
            )
        subtitle = f"{self.rankings[0].name}. {self.as_of_text}"
        return Tab(name, columns, [row[1:] for row in rows], title, subtitle, frozen_count)

    def standings(self, verdicts: Mapping[tuple[str, str], str], rules: Regulation) -> Tab:
        """Return the units of each cluster in order, with what they could be proposed for."""
        award_columns = (
            TabColumn(f"Nếu đề nghị {rules.award_label(level)}", 19) for level in rules.requestable
        )
        layers = self._layers()
        columns = (
            *STANDINGS[:3], *(TabColumn(name, 9) for name in layers.values()), *STANDINGS[3:],
            *([TabColumn("Xếp loại", 24)] if rules.grades else []), *award_columns,
            TabColumn("Sự kiện số", 8),
        )  # fmt: skip
        return self._sheet(
            "Xếp hạng", "XẾP HẠNG THI ĐUA", columns, self._standing_rows(verdicts, rules)
        )

    def _layers(self) -> dict[str, str]:
        """Return the names of the layers of figures that have a column, by code."""
        changes = (change for card in self.cards.values() for change in card.changes)
        return layers_under(
            self.rules.scoring, has_review=any(c.layer == "REVIEW" for c in changes)
        )

    def _standing_rows(
        self, verdicts: Mapping[tuple[str, str], str], rules: Regulation
    ) -> Iterator[tuple[Cell, ...]]:
        """Yield each unit's row of the standings sheet."""
        layers = layer_names(rules.scoring)
        stages = stages_under(rules)
        figures = [LAYER_FIELDS[layer] for layer in self._layers()]
        for cluster in self.rankings:
            for row in cluster.rows:
                notes = upper_first(_note(row)), *self.score_notes.get(row.unit, ())
                yield (
                    cluster.name, row.rank, self.names.get(row.unit, row.unit), row.unit,
                    *(getattr(row, figure) for figure in figures), row.figure,
                    layers.get(row.layer or "", ""),
                    upper_first(stages.get(row.stage, row.stage)), "\n".join(filter(None, notes)),
                    *([row.grade.says if row.grade else None] if rules.grades else []),
                    *(verdicts.get((row.unit, level)) for level in rules.requestable),
                    row.position,
                )  # fmt: skip

    def tables(self) -> Iterator[CriteriaTable]:
        """Yield the points by criterion: a table for each set of criteria, as units are scored."""
        for cluster in self.rankings:
            units = sorted(row.unit for row in cluster.rows if row.unit in self.cards)
            cards = [(self.names.get(unit, unit), self.cards[unit]) for unit in units]
            tables = _by_criteria([(name, card) for name, card in cards if card.card.lines])
            for table_cards in tables:
                _, first_result = table_cards[0]
                first_card = first_result.card
                name = _tab_name(cluster.name) if self.is_whole_season else "Điểm theo tiêu chí"
                subtitle = cluster.name
                if len(tables) > 1:  # tell them apart by group of units and version of the criteria
                    group = str(first_card.criteria).rpartition("/")[2]  # the end of a stream id
                    version = first_card.criteria_version
                    name += f" {group}"
                    subtitle += f", nhóm {group}, tiêu chí ban hành lần {version}"
                title = f"ĐIỂM THEO TIÊU CHÍ {self.season_name.upper()}"
                yield CriteriaTable(
                    name, title, f"{subtitle}. {self.as_of_text}", table_cards, self._layers()
                )

    def changes(self, ledger: Ledger, objections: Sequence[ObjectionView]) -> Tab:
        """Return every change of points after the self-scores, in the order of the days."""
        entries: list[tuple[PointsChange, str, str]] = []  # (change, cluster's name, unit)
        for cluster in self.rankings:
            for row in cluster.rows:
                if row.unit in self.cards:
                    changes = self.cards[row.unit].changes
                    entries += ((change, cluster.name, row.unit) for change in changes)
        entries.sort(key=lambda entry: (entry[0].event.on, entry[0].event.order))
        clauses = event_clauses(ledger, [change.event for change, _, _ in entries])
        rows = (self._change_row(*entry, clauses, objections) for entry in entries)
        return self._sheet("Điều chỉnh", "ĐIỂM THAY ĐỔI SAU KHI TỰ CHẤM", CHANGES, rows)

    def _change_row(
        self,
        change: PointsChange,
        cluster: str,
        unit: str,
        clauses: Mapping[int, str],
        objections: Sequence[ObjectionView],
    ) -> tuple[Cell, ...]:
        event = change.event
        criteria = names_of_lines(self.cards[unit].card.lines)
        name = criteria.get(change.criterion)
        if change.restates:  # it only keeps a group's stated subtotal as it was
            name = f"{name}: giữ nguyên"  # "unchanged"
        author = self.names.on(event.author.body, event.on)
        author += str(attribution(event, self.names.get(event.on_behalf_of or ""), objections))
        return (
            cluster, event.on, self.names.get(unit, unit), code_shown(change.criterion),
            name, layer_names(self.rules.scoring)[change.layer],
            change.before, change.after,
            None if change.before is None else change.after - change.before,
            author, event.reason,
            "; ".join(document.printed for document in event.documents),
            clauses.get(event.position), event.position,
        )  # fmt: skip

    def awards(self, register: AwardRegister) -> Tab:
        """Return the awards, with the decision on each, and what contradicts the rules."""
        names = {cluster.cluster: cluster.name for cluster in self.rankings}
        awards = [
            award for award in register.awards if self.is_whole_season or award.cluster in names
        ]
        awards.sort(key=lambda award: (award.cluster or "", self.names.get(award.unit, award.unit)))
        rows = (self._award_row(award, names.get(award.cluster or "")) for award in awards)
        return self._sheet("Khen thưởng", "KHEN THƯỞNG", REGISTER, rows)

    def _award_row(self, award: AwardTold, cluster_name: str | None) -> tuple[Cell, ...]:
        remarks = [f"Khi xét, {award.corrected.says}"] if award.corrected else []
        remarks += (f"Kết quả xét khác lúc ghi sổ, {step.says}" for step in award.rejudged)
        remarks += (
            self.names.replace_codes(fault.says, award.decided_on) for fault in award.faults
        )
        remarks += self.award_notes.get(award.unit, ())
        return (
            cluster_name,
            self.names.get(award.unit, award.unit),
            award.level_name,
            upper_first(award.status_says),
            award.decision.printed if award.decision else None,
            (award.decision and award.decision.date) or award.decided_on,
            award.points_then,
            award.points,
            award.points_on,
            "Có" if award.review_flagged else None,
            "; ".join(remarks),
        )


def _by_criteria(cards: Sequence[tuple[str, CardResult]]) -> list[list[tuple[str, CardResult]]]:
    """Group cards that fit into one table.

    Groups of units have criteria of their own, and a set that was issued anew may have changed them
    after some units had sent their self-scores. Cards with only a total stand apart.
    """
    tables: list[tuple[dict[str, object], list[tuple[str, CardResult]]]] = []
    for name, result in cards:
        card_criteria: dict[str, object] = {
            line.criterion: (result.card.criteria, line.name, line.parent, line.max)
            for line in result.card.lines
        }
        for table_criteria, table_cards in tables:
            fits = all(
                table_criteria.get(code, criterion) == criterion
                for code, criterion in card_criteria.items()
            )
            if fits and is_total_only(table_criteria) == is_total_only(card_criteria):
                table_criteria.update(card_criteria)
                table_cards.append((name, result))
                break
        else:
            tables.append((card_criteria, [(name, result)]))
    return [table_cards for _, table_cards in tables]


def _tab_name(cluster: str) -> str:
    """Return the name of a cluster as short as the tab of a sheet needs it.

    >>> _tab_name("Cụm thi đua số 1, các phường Mẫu")
    'Cụm số 1'
    """
    return short_name(cluster).replace(" thi đua", "", 1)


def _note(row: Standing) -> str:
    """Return remarks on a unit's rank: it left, is ranked by percent, is capped or incomplete."""
    notes = []
    if row.left_on:
        notes.append(f"rời cụm, khối sau ngày {viet_day(row.left_on)}")
    if row.percent is not None:
        notes.append(f"xếp hạng theo phần trăm: {viet(row.percent)} % của {viet(row.out_of)} điểm")
    if row.uncut is not None:
        notes.append(f"cộng được {viet(row.uncut)}, giới hạn theo thang điểm")
    if row.lacking:
        notes.append(f"tạm tính, còn thiếu {row.lacking} tiêu chí")
    return "; ".join(notes)
