"""Looks up who must act on a disagreement for a cluster or for the council, and by when.

A cluster (or «block») of units is led by a head unit. Under a regulation without heads, the
«standing body» (the council's secretariat) does the head's work.
"""

from collections.abc import Mapping
from datetime import date
from functools import cached_property
from typing import NamedTuple

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.council import Council
from ledger.aggregates.dispute import DisputeStage
from ledger.aggregates.meeting import MeetingKind
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning
from ledger.kernel.actors import Role
from ledger.questions.owed.debt_types import OwedTold
from ledger.questions.working_year.dossier import meeting_days
from ledger.rulebook.deadlines import due_before
from ledger.rulebook.steps import has_meeting


class DisputeDeadline(NamedTuple):
    """The day by which a disagreement should have ended, and what it is due for."""

    due: date | None
    due_for: str


class Leaders:
    """Who acts for the clusters and the council of a season on a day, and their deadlines."""

    def __init__(self, reckoning: Reckoning, season: Season, on: date) -> None:
        """Resolve the regulation in force on `on`; clusters are loaded on first use."""
        self.reckoning, self._season, self.on = reckoning, season, on
        self.rules = reckoning.regulations.for_season(season, season.clamp_date(on))
        self.has_heads = self.rules.scoring.review

    @cached_property
    def _clusters(self) -> Mapping[str, Cluster]:
        clusters = self.reckoning.states(Cluster).values()
        return {c.code(1): c for c in clusters if c.council == self._season.council}

    def cluster_of(self, unit: str, day: date) -> str | None:
        """Return the cluster in which a unit was on a day of the season."""
        on = self._season.clamp_date(day)
        return next((code for code, c in self._clusters.items() if unit in c.roster(on)), None)

    def role_holder(self, role: Role, cluster: str | None) -> OwedTold:
        """Return the organisation that holds `role`, for the cluster or the council."""
        code: str | None = self._season.council
        if role is Role.STANDING_BODY:
            council = self.reckoning.state(Council, self._season.council)
            code = council.standing_body(self.on)
        elif role is Role.HEAD:
            day = self._season.clamp_date(self.on)
            season = self._season.code(1)
            code = self._clusters[cluster].holder("HEAD", day, season) if cluster else None
        return OwedTold(role=role.value, role_name=self.title(role, cluster), code=code)

    def reviewer(self, cluster: str | None) -> OwedTold:
        """Return who reviews a cluster's cards: its head, or the standing body without heads."""
        return self.role_holder(Role.HEAD if self.has_heads else Role.STANDING_BODY, cluster)

    def cluster_kind(self, cluster: str | None) -> str:
        """Return whether it is a cluster (CUM) or a block (KHOI); empty for none."""
        return (self._clusters[cluster].kind or "") if cluster else ""

    def title(self, role: Role, cluster: str | None) -> str:
        """Return a role's Vietnamese title; a head's differs between clusters and blocks."""
        if role is Role.HEAD and not self.has_heads:
            return Role.STANDING_BODY.viet
        if role is not Role.HEAD or cluster is None:
            return role.viet
        return "Khối trưởng" if self._clusters[cluster].kind == "KHOI" else "Cụm trưởng"

    def deadline(self, cluster: str | None, stage: DisputeStage) -> DisputeDeadline | None:
        """Return the due date of a disagreement, and the meeting that needs its result.

        Returns None without a cluster, or unless the stage is RAISED or ESCALATED.
        """
        if cluster is None or stage not in {DisputeStage.RAISED, DisputeStage.ESCALATED}:
            return None
        schedule = meeting_days(self.reckoning, self._season.code(1), cluster, self.on)
        day = schedule.conference_day("YEAREND", schedule.conference)
        preparatory = schedule.sitting(MeetingKind.PREPARATORY)
        due = due_before("PREPARATORY", conference=day, regulation=schedule.rules) if day else None
        if (
            stage is DisputeStage.RAISED
            and due
            and has_meeting(schedule.rules, "PREPARATORY")
            and not any(
                meeting and meeting.quorate_event for meeting in (preparatory, schedule.conference)
            )
        ):
            return DisputeDeadline(due.last, "họp trừ bị")
        return DisputeDeadline(day, "hội nghị tổng kết")
