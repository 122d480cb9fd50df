"""Collect the data for a cluster's half-year or annual report.

A "model" is an exemplary initiative that a unit registers and that others may adopt.
"""

from calendar import monthrange
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import date, timedelta

from ledger.aggregates.season import Season, SeasonOpened
from ledger.aggregates.year import (
    ActivityHeld,
    DocumentAdopted,
    ModelIntroduced,
    ModelRegistered,
    ModelSpread,
    Period,
)
from ledger.exports.documents.scores import ClusterNames, cluster_names
from ledger.journal.journal import Cut
from ledger.kernel.actors import Role
from ledger.kernel.events import Event
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.projections.day_order import in_day_order
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.award_views import AwardTold
from ledger.questions.disagreements.dispute_list import DisputeRow, disputes
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.scoring.self_scoring import season_before
from ledger.questions.scoring.standings import Standings, standings
from ledger.questions.working_year.calendar import DutyTold, calendar
from ledger.questions.working_year.year import MeetingTold, YearTold, year

_CLUSTER_ROLES = frozenset({Role.HEAD, Role.DEPUTY, Role.MEMBER})
_NOT_COUNTED = frozenset(
    {"DUPLICATE", "WITHDRAWN_UNAPPLIED", "WITHDRAWN_ANSWERED", "WITHDRAWN_UNANSWERED"}
)


@dataclass(frozen=True)
class PeriodFacts:
    """A cluster's work in the period from `first_day` to `last_day`, counted up to `until`."""

    season_name: str
    first_day: date
    last_day: date
    until: date
    standings: Standings
    work: tuple[Event, ...]
    meetings: tuple[MeetingTold, ...]
    reprimands: tuple[ReprimandTold, ...]
    disputes: tuple[DisputeRow, ...]

    @property
    def documents(self) -> list[DocumentAdopted]:
        """Return what the cluster adopted or signed, without what was replaced."""
        return [facts for facts in self.work if isinstance(facts, DocumentAdopted)]

    @property
    def models(self) -> list[ModelRegistered]:
        """Return the registered models; one that was sent to two places counts once."""
        registrations = (facts for facts in self.work if isinstance(facts, ModelRegistered))
        return list({(model.unit, model.title): model for model in registrations}.values())

    @property
    def shared_models(self) -> list[ModelIntroduced | ModelSpread]:
        """Return the models that were introduced to others, or taken up by them."""
        return [facts for facts in self.work if isinstance(facts, ModelIntroduced | ModelSpread)]

    @property
    def activities(self) -> list[ActivityHeld]:
        """Return the joint activities other than meetings."""
        return [facts for facts in self.work if isinstance(facts, ActivityHeld)]


@dataclass(frozen=True)
class ReportFacts:
    """All that a periodic report says; `previous` is the same period of the previous season."""

    period: Period
    names: ClusterNames
    current: PeriodFacts
    previous: PeriodFacts | None
    duties: tuple[DutyTold, ...]
    awards: tuple[AwardTold, ...]


def six_months_end(first: date) -> date:
    """Return the last day of the six months that begin on a day.

    >>> [str(six_months_end(date(2026, *day))) for day in ((1, 1), (9, 5), (8, 31))]
    ['2026-06-30', '2027-03-04', '2027-02-28']
    """
    years, month = divmod(first.month + 5, 12)
    begins = date(first.year + years, month + 1, 1)
    days = monthrange(begins.year, begins.month)[1]
    return begins + timedelta(days=min(first.day - 1, days) - 1)


def why_no_report(
    ledger: Ledger, season: str, period: Period, on: date, until: Cut | None = None
) -> str | None:
    """Return why no cluster can report on a period on the day `on`, or None if they can."""
    year = ledger.state(Season, season, until=until)
    for recorded in year.past:
        facts = recorded.facts
        if not isinstance(facts, SeasonOpened):
            continue
        if on < facts.starts_on:
            return f"{year.name} chưa bắt đầu"
        if period == "HALF_YEAR" and recorded.on > six_months_end(facts.starts_on):
            day = viet_day(recorded.on)
            return f"sổ mở {year.name} vào ngày {day}, nên không có số liệu 6 tháng đầu"
    return None


def report_facts(
    ledger: Ledger, season: Season, cluster: str, period: Period, *, as_of: int, on: date
) -> ReportFacts:
    """Return the data for a report dated `on`.

    Raises Unknown if the cluster did not exist by then, or `why_no_report` gives a reason.
    """
    code = season.code(1)
    cut = Cut(as_of, on)
    if reason := why_no_report(ledger, code, period, on, Cut(as_of)):
        raise Unknown(reason)
    now = _period_facts(ledger, season, cluster, period, cut)
    seasons = ledger.states(Season, until=Cut(as_of))
    previous = season_before(seasons, code)
    before = None
    if previous:
        with suppress(Unknown):  # the ledger or the cluster began after that period
            before = _period_facts(ledger, seasons[previous], cluster, period, cut)
    duties: tuple[DutyTold, ...] = ()
    if now.standings.rows:
        duties = calendar(ledger, code, cluster, as_of=as_of, valid_on=now.until).duties
    awards = award_register(ledger, code, as_of=as_of, valid_on=now.until).awards
    return ReportFacts(
        period,
        cluster_names(ledger, code, cluster, as_of=as_of, valid_on=now.until),
        now,
        before if before and before.standings.rows else None,
        tuple(duty for duty in duties if _is_reported(duty, period)),
        tuple(award for award in awards if award.cluster == cluster and award.status != "PREPARED"),
    )


def _period_facts(
    ledger: Ledger, season: Season, cluster: str, period: Period, cut: Cut
) -> PeriodFacts:
    """Return a period's facts up to `cut`; only a half-year also stops at its own last day."""
    code = season.code(1)
    on = cut.valid_on or date.max
    first, last = season.clamp_date(date.min), season.clamp_date(date.max)  # the whole season
    until = on
    if period == "HALF_YEAR":
        last = min(last, six_months_end(first))
        until = min(on, last)
    # Activities and reprimands are entered after their own day, so they are chosen by that day.
    cluster_year = year(ledger, code, cluster, as_of=cut.position, valid_on=on)
    papers = reprimands(ledger, code, cluster=cluster, as_of=cut.position, valid_on=on).papers
    dispute_rows = disputes(
        ledger, code, cluster=cluster, as_of=cut.position, valid_on=until
    ).disputes

    def counts_in_period(paper: ReprimandTold) -> bool:
        if paper.belongs_to != code or paper.state in _NOT_COUNTED:
            return False
        return (paper.document.date or first) <= until

    return PeriodFacts(
        season.name,
        first,
        last,
        until,
        standings(ledger, code, cluster, as_of=cut.position, valid_on=until),
        tuple(_work(ledger, cluster_year, until)),
        tuple(
            meeting
            for meeting in cluster_year.meetings
            if meeting.held_on and meeting.held_on <= until
        ),
        tuple(filter(counts_in_period, papers)),
        dispute_rows,
    )


def _work(ledger: Ledger, cluster_year: YearTold, until: date) -> Iterator[Event]:
    """Yield the documents, models and activities up to a day that still count."""
    entries = (*cluster_year.documents, *cluster_year.models, *cluster_year.activities)
    counting = [entry.position for entry in entries if not (entry.voided_by or entry.replaced_by)]
    for recorded in in_day_order(ledger.journal.events_at(counting)):
        facts = recorded.facts
        if (facts.held_on if isinstance(facts, ActivityHeld) else recorded.on) <= until:
            yield facts


def _is_reported(duty: DutyTold, period: Period) -> bool:
    """Return whether a duty is of the cluster or its units, and is not this very report."""
    return duty.owed_by.role in _CLUSTER_ROLES and duty.duty != f"REPORT_{period}"
