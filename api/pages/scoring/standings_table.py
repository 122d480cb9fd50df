"""The table of a cluster's standings: its columns and their texts, for the page and its CSV.

Beside each unit's rank and total there are two optional columns. The "outcome" names the awards
that the unit was granted, and its "place": what its rank in the cluster earns it. "Highest" names
the best award that it may still get, among those that can be requested and are not given by rank.

A "verdict" says whether a unit meets the conditions of one award. Its "tone" is the CSS class that
displays it, such as eligible or pending; "lower" means a lesser award, or too low a rank.
"""

from collections import Counter
from typing import NamedTuple

from api.pages import words
from api.pages.filters import award_named
from api.pages.rendering import PageCut
from ledger.exports.workbooks.book import Cell
from ledger.exports.workbooks.sheet import Tab, TabColumn
from ledger.journal.journal import Cut
from ledger.ledger import Ledger
from ledger.questions.awarding.eligibility import eligibilities_at
from ledger.questions.organising.directory import names_in_season
from ledger.questions.plain_words import reword_for_officials
from ledger.questions.scoring.season_overview import cluster_overview, is_unranked
from ledger.questions.scoring.standings import Standing, standings
from ledger.rulebook.steps import layer_names

_LAYER_ENDED = {
    "SUBMITTED": "SELF",
    "REVIEWED": "REVIEW",
    "AGREED": "AGREED",
    "VERIFIED": "COUNCIL",
}
"""For a scorecard's stage, the round of scoring ("layer") that it has just completed."""
_OPEN_TONES = frozenset({"eligible", "pending", "downgraded"})
"""The tones of the verdicts under which a unit may still get the award."""
_PROVISIONAL = " (tạm tính)"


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
        # The awards of the "highest" column, best first; `lowered_only` ones cannot be requested.
        self.awards = [
            award.code for award in rules.awards if not (award.lowered_only or award.by_place)
        ]
        units = [row.unit for row in answer.rows]
        position = answer.as_of.position
        eligibilities = (
            eligibilities_at(ledger, season, units, position, **cut._asdict())
            if self.awards
            else []
        )
        self.verdicts = {
            (eligibility.unit, verdict.requested): verdict
            for eligibility in eligibilities
            for verdict in eligibility.verdicts
        }
        # By unit: the award to which its nomination was already downgraded, or None.
        self.lowered = {eligibility.unit: eligibility.lowered for eligibility in eligibilities}
        # If so, the heading says "provisional" once, instead of every cell.
        self._all_provisional = all(verdict.provisional for verdict in self.verdicts.values())
        self._has_grants = any(row.granted for row in answer.rows)
        self.outcome_heading = self._outcome_heading()
        self.highest_heading = self._highest_heading(has_verdicts=bool(eligibilities))

    def _outcome_heading(self) -> str:
        if self._has_grants:
            return "Khen thưởng"  # awards
        has_awards_by_rank_or_quota = bool(self.answer.places)
        return "Xét theo thứ hạng" if has_awards_by_rank_or_quota else ""  # judged by rank

    def _highest_heading(self, *, has_verdicts: bool) -> str:
        """Return the "highest" column's heading; "" if it has no awards or rivals the outcome."""
        if not self.awards or self._has_grants:
            return ""
        if any(award.by_place for award in self.rules.awards):
            heading = "Mức không xét theo thứ hạng"  # the award that is not given by rank
        elif self.answer.places:  # the outcome column already hands out these same awards
            return ""
        else:
            heading = "Mức cao nhất được xét"  # the highest award that it is eligible for
        return heading + _PROVISIONAL if self._all_provisional and has_verdicts else heading

    def progress(self) -> tuple[str | None, int, int]:
        """Return the most common stage, how many units have passed it, and how many have to.

        Units are counted as on the season's page: not those that left or sent nothing.
        """
        counted_rows = [row for row in self.answer.rows if not is_unranked(row)]
        stages = Counter(row.stage for row in counted_rows).most_common(1)
        stage, count = stages[0] if stages else (None, 0)
        if layer := _LAYER_ENDED.get(stage or ""):
            answer = self.answer
            reckoning = self._ledger.reckoning(Cut(answer.as_of.position, answer.valid_on))
            overview = cluster_overview(reckoning, answer.season, answer.cluster)
            units_done, units_expected = overview.progress[layer]
            return stage, units_done, units_expected
        return stage, count, len(counted_rows)

    def outcome(self, row: Standing) -> str:
        """Describe a unit's granted awards, then what its rank earns unless that is the same."""
        sentences = []
        if row.granted:
            award_names = (award_named(self._ledger, code, self.rules) for code in row.granted)
            sentences.append(f"Đã tặng {', '.join(award_names)}")  # "Granted …"
        if place := row.place:
            repeats_grants = row.granted and sorted(place.awards) == sorted(row.granted)
            if place.tied or not repeats_grants:
                # Its rank, perhaps "by percentage of full marks", then what that earns (`gist`).
                basis = "" if row.percent is None else " theo phần trăm thang điểm"
                rank = f"Đứng thứ {place.rank}{basis}, " if place.rank else ""
                sentences.append(rank + place.gist)
        return ". ".join(filter(None, sentences))

    def highest(self, row: Standing) -> HighestAward | None:
        """Return a unit's cell under `highest_heading`; None if it left or was not judged."""
        unit = row.unit
        if row.left_on or (unit, self.awards[0]) not in self.verdicts:
            return None
        downgrade = self.lowered[unit]
        verdicts = {code: self.verdicts[unit, code] for code in self.awards}
        tones = {code: words.verdict_tone(verdicts[code], downgrade) for code in self.awards}
        best_award, lowest_award = self.awards[0], self.awards[-1]
        award = next((code for code in self.awards if tones[code] in _OPEN_TONES), lowest_award)
        verdict, tone = verdicts[award], tones[award]
        is_downgraded = verdict.headline == "DOWNGRADED" and tone == "lower"
        # A verdict's `award` is what the unit would get in place of the requested one.
        depends_on_request = verdicts[best_award].award != verdict.award
        if tone == "eligible":
            says = self.rules.award_label(award)
        elif is_downgraded and depends_on_request:
            says = "Bị hạ mức; được mức nào còn tùy số suất"  # downgraded; how far is up to quotas
        else:
            says = words.verdict_words(verdict, downgrade)
        is_marked_provisional = verdict.provisional and not self._all_provisional
        return HighestAward(award, tone, says, is_marked_provisional)

    def sheet(self) -> Tab:
        """Return the page's columns and rows as a table to download."""
        rows = self.answer.rows
        # Rank, unit, self-score and total; then grade, outcome, highest award and a note, if any.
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
                cell and cell.says + (_PROVISIONAL if cell.is_marked_provisional else "")
                for cell in map(self.highest, rows)
            ]
        # A total is provisional while criteria are `lacking` points in the latest round of scoring.
        if any(row.lacking for row in rows):
            columns["Ghi chú"] = ["tổng điểm tạm tính" if row.lacking else None for row in rows]
        return Tab("Xếp hạng", [*map(TabColumn, columns)], zip(*columns.values(), strict=True))

    def _with_names(self, text: str) -> str:
        return reword_for_officials(text, self.names, None, context_codes=(self.answer.cluster,))
