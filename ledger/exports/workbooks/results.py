"""The results of a cluster, or of all clusters of a season, as a workbook.

Standings, points by criterion, changes after the self-scores, and awards, all for one point in
time. That of a whole season ends with its signals.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date
from typing import NamedTuple

from ledger.aggregates.award import Award
from ledger.exports.workbooks.book import Cell, Drawn
from ledger.exports.workbooks.criteria_table import CriteriaTable
from ledger.exports.workbooks.sheet import Tab, TabColumn, workbook
from ledger.exports.workbooks.signal_rows import sheet_of_signals
from ledger.inspection.signals.query import signals
from ledger.journal.journal import Cut
from ledger.kernel.values import viet, viet_day, viet_moment
from ledger.ledger import Ledger
from ledger.projections.card_score import LAYER_FIELDS
from ledger.projections.history import units_of
from ledger.projections.rosters import rosters
from ledger.questions.answer import CutTold, Moment, ObjectionView
from ledger.questions.awarding.award_register import AwardRegister, AwardTold, award_register
from ledger.questions.awarding.eligibility import eligibilities, verdict_words
from ledger.questions.inspecting.attribution import attribution, objections_at
from ledger.questions.inspecting.corrected import corrected_figures
from ledger.questions.inspecting.log_root import made_from
from ledger.questions.organising.clauses import event_clauses
from ledger.questions.organising.directory import (
    NamesView,
    names_in_season,
    season_called,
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


class Results(NamedTuple):
    """The sheets of a workbook, the point in time that they show, and the line that proves it."""

    sheets: tuple[Drawn, ...]
    as_of: CutTold
    made_from: str

    def workbook(self) -> bytes:
        """Return them as a workbook."""
        return workbook(self.sheets, self.as_of, self.made_from)


def season_results(
    ledger: Ledger, season: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Results:
    """Return the results of all clusters. Unknown: there was no such season by then."""
    return _results(ledger, season, None, as_of, valid_on)


def cluster_results(
    ledger: Ledger, season: str, cluster: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Results:
    """Return the results of a cluster. Unknown: there was no such season or cluster by then."""
    return _results(ledger, season, cluster, as_of, valid_on)


def _results(
    ledger: Ledger, season: str, cluster: str | None, as_of: Moment, valid_on: date | None
) -> Results:
    ledger.expect_verified()
    register = award_register(ledger, season, as_of=as_of, valid_on=valid_on)
    ledger.kept.expect_complete(recount_for=register.as_of)
    at = register.as_of.position
    clusters = [cluster] if cluster is not None else _clusters(ledger, season, at)
    ranked = [standings(ledger, season, c, as_of=at, valid_on=valid_on) for c in clusters]
    units = list(dict.fromkeys(row.unit for of in ranked for row in of.rows))
    found = _Found(
        season_called(ledger, season),
        tuple(ranked),
        card_results(ledger, season, units, as_of=at, valid_on=valid_on),
        names_in_season(ledger, season, at, valid_on),
        _shown(register, valid_on),
        ledger.regulations.by_id(register.regulation),
        whole=cluster is None,
    )
    staying = [row.unit for of in ranked for row in of.rows if not row.left_on]
    verdicts = {
        (of.unit, verdict.requested): verdict_words(verdict, of.lowered)
        for of in eligibilities(ledger, season, staying, as_of=at, valid_on=valid_on)
        for verdict in of.verdicts
    }
    corrected = defaultdict(list)
    for step, note in corrected_figures(ledger, season, Cut(at, valid_on), found.names):
        for unit in units_of(step):
            corrected[unit, Award.owns(step.stream)].append(note)
    found = found._replace(corrected=corrected)
    sheets: list[Drawn] = [
        found.standings(verdicts, found.rules),
        *found.tables(),
        found.changes(ledger, objections_at(ledger, Cut(at, valid_on))),
        found.awards(register),
    ]
    if found.whole:
        seen = signals(ledger, season, as_of=at, valid_on=valid_on)
        sheets.append(sheet_of_signals(seen, found.names, found.year, found.shown))
    proof = made_from(ledger, at, register.as_of.recorded_at, valid_on, found.rules)
    return Results(tuple(sheets), register.as_of, proof)


def _clusters(ledger: Ledger, season: str, at: int) -> list[str]:
    """Return the clusters of a season that were known at a position."""
    return [*rosters(ledger.reckoning(Cut(at)), season)]


def _shown(register: AwardRegister, valid_on: date | None) -> str:
    """Return as of when the figures are."""
    until = f"các việc đến hết ngày {viet_day(valid_on)}, " if valid_on else ""
    at = register.as_of
    recorded = viet_moment(at.recorded_at)
    return f"Số liệu {until}theo sổ cái đến hết sự kiện số {at.position}, lúc {recorded}."


class _Found(NamedTuple):
    """What was found of some clusters, from which each sheet is made."""

    year: str
    ranked: tuple[Standings, ...]
    cards: Mapping[str, CardResult]
    names: NamesView
    shown: str
    rules: Regulation
    whole: bool
    """All clusters of the season: then every table says which cluster a row is about."""
    corrected: Mapping[tuple[str, bool], Sequence[str]] = {}
    """The notes on corrected figures, by unit and by whether they are about its awards."""

    def _sheet(
        self,
        name: str,
        title: str,
        columns: Sequence[TabColumn],
        rows: Iterable[tuple[Cell, ...]],
    ) -> Tab:
        """Return a sheet; each of its rows begins with the cluster, which is left out if alone.

        The columns up to the unit's name stay in view.
        """
        kept = [column.name for column in columns].index("Đơn vị") + 1
        title = f"{title} {self.year.upper()}"
        if self.whole:
            return Tab(name, (CLUSTER, *columns), list(rows), title, self.shown, kept + 1)
        about = f"{self.ranked[0].name}. {self.shown}"
        return Tab(name, columns, [row[1:] for row in rows], title, about, kept)

    def standings(self, verdicts: Mapping[tuple[str, str], str], rules: Regulation) -> Tab:
        """Return the units of each cluster in order, with what they could be proposed for."""
        asked = (TabColumn(f"Nếu đề nghị {rules.award_label(c)}", 19) for c in rules.requestable)
        layers = self._layers()
        columns = (
            *STANDINGS[:3], *(TabColumn(name, 9) for name in layers.values()), *STANDINGS[3:],
            *([TabColumn("Xếp loại", 24)] if rules.grades else []), *asked,
            TabColumn("Sự kiện số", 8),
        )  # fmt: skip
        return self._sheet("Xếp hạng", "XẾP HẠNG THI ĐUA", columns, self._places(verdicts, rules))

    def _layers(self) -> dict[str, str]:
        """Return the names of the layers of figures that have a column, by code."""
        changes = (change for card in self.cards.values() for change in card.changes)
        return layers_under(self.rules.scoring, reviewed=any(c.layer == "REVIEW" for c in changes))

    def _places(
        self, verdicts: Mapping[tuple[str, str], str], rules: Regulation
    ) -> Iterator[tuple[Cell, ...]]:
        layers = layer_names(rules.scoring)
        stages = stages_under(rules)
        figures = [LAYER_FIELDS[layer] for layer in self._layers()]
        for of in self.ranked:
            for row in of.rows:
                notes = _capital(_note(row)), *self.corrected.get((row.unit, False), ())
                yield (
                    of.name, row.rank, self.names.get(row.unit, row.unit), row.unit,
                    *(getattr(row, figure) for figure in figures), row.figure,
                    layers.get(row.layer or "", ""),
                    _capital(stages.get(row.stage, row.stage)), "\n".join(filter(None, notes)),
                    *([row.grade.says if row.grade else None] if rules.grades else []),
                    *(verdicts.get((row.unit, level)) for level in rules.requestable),
                    row.position,
                )  # fmt: skip

    def tables(self) -> Iterator[CriteriaTable]:
        """Yield the points by criterion: a table for each set of criteria, as units are scored."""
        for of in self.ranked:
            units = sorted(row.unit for row in of.rows if row.unit in self.cards)
            cards = [(self.names.get(unit, unit), self.cards[unit]) for unit in units]
            tables = _by_criteria([(name, card) for name, card in cards if card.card.lines])
            for alike in tables:
                first = alike[0][1].card
                name = _on_a_tab(of.name) if self.whole else "Điểm theo tiêu chí"
                about = of.name
                if len(tables) > 1:
                    group = str(first.criteria).rpartition("/")[2]
                    name += f" {group}"
                    about += f", nhóm {group}, tiêu chí ban hành lần {first.criteria_version}"
                title = f"ĐIỂM THEO TIÊU CHÍ {self.year.upper()}"
                yield CriteriaTable(name, title, f"{about}. {self.shown}", alike, self._layers())

    def changes(self, ledger: Ledger, objections: Sequence[ObjectionView]) -> Tab:
        """Return every change of points after the self-scores, in the order of the days."""
        found: list[tuple[PointsChange, str, str]] = []
        for cluster in self.ranked:
            for row in cluster.rows:
                if row.unit in self.cards:
                    changes = self.cards[row.unit].changes
                    found += ((change, cluster.name, row.unit) for change in changes)
        found.sort(key=lambda one: (one[0].event.on, one[0].event.order))
        clauses = event_clauses(ledger, [change.event for change, _, _ in found])
        rows = (self._change(*one, clauses, objections) for one in found)
        return self._sheet("Điều chỉnh", "ĐIỂM THAY ĐỔI SAU KHI TỰ CHẤM", CHANGES, rows)

    def _change(
        self,
        of: PointsChange,
        cluster: str,
        unit: str,
        clauses: Mapping[int, str],
        objections: Sequence[ObjectionView],
    ) -> tuple[Cell, ...]:
        event = of.event
        criteria = names_of_lines(self.cards[unit].card.lines)
        name = criteria.get(of.criterion)
        name = f"{name}: giữ nguyên" if of.restates else name
        who = self.names.on(event.author.body, event.on)
        who += str(attribution(event, self.names.get(event.on_behalf_of or ""), objections))
        return (
            cluster, event.on, self.names.get(unit, unit), code_shown(of.criterion),
            name, layer_names(self.rules.scoring)[of.layer],
            of.before, of.after,
            None if of.before is None else of.after - of.before,
            who, event.reason,
            "; ".join(document.printed for document in event.documents),
            clauses.get(event.position), event.position,
        )  # fmt: skip

    def awards(self, register: AwardRegister) -> Tab:
        """Return the awards, with the decision on each, and what contradicts the rules."""
        names = {of.cluster: of.name for of in self.ranked}
        found = [one for one in register.awards if self.whole or one.cluster in names]
        found.sort(key=lambda one: (one.cluster or "", self.names.get(one.unit, one.unit)))
        rows = (self._award_row(award, names.get(award.cluster or "")) for award in found)
        return self._sheet("Khen thưởng", "KHEN THƯỞNG", REGISTER, rows)

    def _award_row(self, award: AwardTold, cluster_name: str | None) -> tuple[Cell, ...]:
        remarks = [f"Khi xét, {award.corrected.says}"] if award.corrected else []
        remarks += (self.names.within(fault.says, award.decided_on) for fault in award.faults)
        remarks += self.corrected.get((award.unit, True), ())
        return (
            cluster_name,
            self.names.get(award.unit, award.unit),
            award.level_name,
            _capital(award.status_says),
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
    for name, of in cards:
        own: dict[str, object] = {
            line.criterion: (of.card.criteria, line.name, line.parent, line.max)
            for line in of.card.lines
        }
        for known, alike in tables:
            fits = all(known.get(code, criterion) == criterion for code, criterion in own.items())
            if fits and is_total_only(known) == is_total_only(own):
                known.update(own)
                alike.append((name, of))
                break
        else:
            tables.append((own, [(name, of)]))
    return [alike for _, alike in tables]


def _on_a_tab(cluster: str) -> str:
    """Return the name of a cluster as short as the tab of a sheet needs it.

    >>> _on_a_tab("Cụm thi đua số 1, các phường Mẫu")
    'Cụm số 1'
    """
    return short_name(cluster).replace(" thi đua", "", 1)


def _capital(text: str) -> str:
    return text[:1].upper() + text[1:]


def _note(row: Standing) -> str:
    """Return what has to be known of a unit's place."""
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
