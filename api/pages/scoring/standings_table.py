"""The table of a cluster's standings: its columns and their texts, for the page and its CSV.

A unit's "place" is what its rank in the cluster earns it. A "verdict" says whether the unit meets
the conditions of one award, and its "tone" classifies it, such as eligible or pending.
"""

from collections import Counter
from typing import NamedTuple

from api.pages import words
from api.pages.rendering import PageCut, award_named
from ledger.exports.workbooks.book import Cell
from ledger.exports.workbooks.sheet import Tab, TabColumn
from ledger.journal.journal import Cut
from ledger.ledger import Ledger
from ledger.questions.awarding.eligibility import eligibilities_at
from ledger.questions.organising.directory import names_in_season
from ledger.questions.plain_words import for_officials
from ledger.questions.scoring.season_overview import cluster_overview, is_left_out
from ledger.questions.scoring.standings import Standing, standings
from ledger.rulebook.steps import layer_names

_LAYER_ENDED = {
    "SUBMITTED": "SELF",
    "REVIEWED": "REVIEW",
    "AGREED": "AGREED",
    "VERIFIED": "COUNCIL",
}


class HighestAward(NamedTuple):
    """A cell with the highest award still open to a unit, or else why even the lowest is not."""

    award: str
    tone: str
    says: str
    is_marked_provisional: bool


class StandingsTable:
    """A cluster's standings at a point in time. A heading is empty if its column is not shown."""

    def __init__(self, ledger: Ledger, season: str, cluster: str, cut: PageCut) -> None:
        """Read the standings and each unit's verdicts."""
        self._ledger = ledger
        self.answer = answer = standings(ledger, season, cluster, **cut._asdict())
        self.names = names_in_season(ledger, season, **cut._asdict())
        self.rules = rules = ledger.regulations.by_id(answer.regulation)
        self.awards = [a.code for a in rules.awards if not (a.lowered_only or a.by_place)]
        units, position = [row.unit for row in answer.rows], answer.as_of.position
        eligibilities = (
            eligibilities_at(ledger, season, units, position, **cut._asdict())
            if self.awards
            else []
        )
        self.verdicts = {(e.unit, v.requested): v for e in eligibilities for v in e.verdicts}
        self.lowered = {e.unit: e.lowered for e in eligibilities}
        self._all_provisional = all(verdict.provisional for verdict in self.verdicts.values())

        has_grants = any(row.granted for row in answer.rows)
        by_place = any(award.by_place for award in rules.awards)
        self.outcome_heading = self.highest_heading = ""
        if has_grants or answer.places:
            self.outcome_heading = "Khen thưởng" if has_grants else "Xét theo thứ hạng"
        # Next to an outcome by rank or a grant, an eligibility column would look like a rival one.
        if self.awards and not has_grants and (by_place or not answer.places):
            name = "Mức không xét theo thứ hạng" if by_place else "Mức cao nhất được xét"
            self.highest_heading = name + " (tạm tính)" * (
                self._all_provisional and bool(eligibilities)
            )

    def progress(self) -> tuple[str | None, int, int]:
        """Return the most common stage, how many units have passed it, and how many have to.

        Units are counted as on the season's page: not those that left or sent nothing.
        """
        counted_rows = [row for row in self.answer.rows if not is_left_out(row)]
        stages = Counter(row.stage for row in counted_rows).most_common(1)
        stage, count = stages[0] if stages else (None, 0)
        if layer := _LAYER_ENDED.get(stage or ""):
            answer = self.answer
            reckoning = self._ledger.reckoning(Cut(answer.as_of.position, answer.valid_on))
            overview = cluster_overview(reckoning, answer.season, answer.cluster)
            return stage, *overview.progress[layer]
        return stage, count, len(counted_rows)

    def outcome(self, row: Standing) -> str:
        """Describe a unit's granted awards, then what its rank earns unless that is the same."""
        parts, place = [], row.place
        if row.granted:
            award_names = (award_named(self._ledger, code, self.rules) for code in row.granted)
            parts.append(f"Đã tặng {', '.join(award_names)}")
        if place and (place.tied or not row.granted or sorted(place.awards) != sorted(row.granted)):
            basis = "" if row.percent is None else " theo phần trăm thang điểm"
            parts.append((f"Đứng thứ {place.rank}{basis}, " if place.rank else "") + place.gist)
        return ". ".join(filter(None, parts))

    def highest(self, row: Standing) -> HighestAward | None:
        """Return a unit's cell under `highest_heading`; None if it left or was not judged."""
        unit = row.unit
        if row.left_on or (unit, self.awards[0]) not in self.verdicts:
            return None
        lowering = self.lowered[unit]
        tones = {a: words.verdict_tone(self.verdicts[unit, a], lowering) for a in self.awards}
        still_open = (a for a in self.awards if tones[a] in {"eligible", "pending", "downgraded"})
        award = next(still_open, self.awards[-1])
        verdict, tone = self.verdicts[unit, award], tones[award]
        is_lowered = verdict.headline == "DOWNGRADED" and tone == "lower"
        if tone == "eligible":
            says = self.rules.award_label(award)
        elif is_lowered and self.verdicts[unit, self.awards[0]].award != verdict.award:
            says = "Bị hạ mức; được mức nào còn tùy số suất"
        else:
            says = words.verdict_words(verdict, lowering)
        return HighestAward(award, tone, says, verdict.provisional and not self._all_provisional)

    def sheet(self) -> Tab:
        """Return the page's columns and rows as a table to download."""
        rows = self.answer.rows
        columns: dict[str, list[Cell]] = {
            "Hạng": [row.rank for row in rows],
            "Đơn vị": [self.names.get(row.unit, row.unit) for row in rows],
            layer_names(self.rules.scoring)["SELF"]: [row.own for row in rows],
            "Tổng điểm": [row.figure for row in rows],
        }
        if self.rules.grades:
            columns["Xếp loại"] = [
                self._with_names(row.grade.says) if row.grade else None for row in rows
            ]
        if self.outcome_heading:
            columns[self.outcome_heading] = [self._with_names(self.outcome(row)) for row in rows]
        if self.highest_heading:
            columns[self.highest_heading] = [
                cell and cell.says + " (tạm tính)" * cell.is_marked_provisional
                for cell in map(self.highest, rows)
            ]
        if any(row.lacking for row in rows):
            columns["Ghi chú"] = ["tổng điểm tạm tính" if row.lacking else None for row in rows]
        return Tab("Xếp hạng", [*map(TabColumn, columns)], zip(*columns.values(), strict=True))

    def _with_names(self, text: str) -> str:
        return for_officials(text, self.names, None, context_codes=(self.answer.cluster,))
