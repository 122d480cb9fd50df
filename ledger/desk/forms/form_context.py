"""Look up what the ledger knows about a form's subject, so that nobody retypes it.

`FormContext` answers many independent questions for one form, each on demand. The act is the
form's command, the role is the user's, and the place is the codes in the URL path: season,
cluster, unit, meeting. A unit is a competing organisation, a cluster a group of units, a body any
organisation. The standing body, the council's secretariat, can «enter» an act as a clerk on behalf
of another body, from that body's paper (source document). A level is a kind of award, or the
rating that a unit's party organisation got.

A card is a unit's scorecard, a leaf or line a scored criterion, and a figure its points. A table is
a criteria set, an issue one version of it, and a row without a `type` a heading. A submitted card
keeps the version that it was scored under, so a criterion's code can mean different things for
different units. The option lists are in `ledger.desk.forms.choices`.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from datetime import date
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple

from ledger.acts.act import Action
from ledger.acts.correcting.late_papers import may_be_late
from ledger.acts.correcting.past_of_day import PastOfDay
from ledger.acts.correcting.replaying import waits_for_its_day
from ledger.acts.custom_regulations import needless_fields, rights_among, scopes_of, stages_in
from ledger.acts.days import is_later
from ledger.acts.lookups import BEGINNINGS
from ledger.acts.policy import LEADS, TABLE
from ledger.acts.proxy_entry import DOCUMENT_FIELDS, rights_open_to_proxy
from ledger.acts.rights import Right
from ledger.acts.scoring.criteria import clusters_without_criteria
from ledger.aggregates.award import Award, Level
from ledger.aggregates.award.procedure_events import AwardBallotRecorded
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.complaint import Complaint
from ledger.aggregates.criteria import CriteriaSet, Criterion
from ledger.aggregates.criteria.titles import Titles, successor_codes
from ledger.aggregates.dispute import Dispute, DisputeMatter
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.meeting import (
    Meeting,
    MeetingArranged,
    MeetingHeld,
    MeetingKind,
    MeetingProposed,
)
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating, Rating
from ledger.aggregates.reprimand import ReprimandBatch, ReprimandBatchForwarded
from ledger.aggregates.scorecard import Layer, Scorecard, SelfScoreSubmitted
from ledger.aggregates.season import Season
from ledger.desk.forms.meetings import can_name_meeting
from ledger.desk.forms.on_behalf import last_source, representable_bodies
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded, spellings, standing
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.projections.cluster_result import awards_by_date
from ledger.projections.rosters import rosters
from ledger.questions.awarding.award_candidates import awaited_awards, award_by_place
from ledger.questions.awarding.award_register import award_register
from ledger.questions.disagreements.dispute_list import DisputeRow, disputes
from ledger.questions.disagreements.disputed_facts import is_ruled_in_words
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.council_size import council_size
from ledger.questions.organising.directory import standing_bodies
from ledger.questions.organising.present_roles import bygone_seasons, seasons_of, work_context
from ledger.questions.organising.season_names import season_names
from ledger.questions.scoring.awaited_scores import AwaitedScore, awaited_scores, cards_in
from ledger.questions.scoring.criteria_source import CriteriaSource, criteria_source
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.working_year.turns import awards_before_council
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.scale import TotalCalculator
from ledger.rulebook.total_line import TOTAL_LINE, total_leaves

_EventFilter = Callable[[AnyRecorded], bool]
Names = Mapping[str, str]
"""Names by code, in the order in which they are offered."""
STREAMS: Mapping[str, str] = {
    "dispute": Dispute.stream_prefix("{season}"),
    "complaint": Complaint.stream_prefix("{season}"),
    "meeting": Meeting.stream_prefix("{season}"),
    "batch": ReprimandBatch.stream_prefix("{season}"),
}
"""Stream prefixes of the things that have a stream each, and are labelled by its first event."""
_OPENING_EVENTS: tuple[type, ...] = (
    *BEGINNINGS,
    MeetingArranged,
    MeetingHeld,
    MeetingProposed,
    ReprimandBatchForwarded,
)
_NUMBERED = frozenset({"conduct", "matter", "complaint", "dispute", "reprimand", "guidance"})
"""Name prefixes of the commands whose new things get their codes automatically."""


def _all(_: AnyRecorded) -> bool:
    return True


class _Unit(NamedTuple):
    name: str
    clusters: tuple[str, ...]


class _Cluster(NamedTuple):
    name: str
    council: str


class _Directory(NamedTuple):
    clusters: dict[str, _Cluster]
    units: dict[str, _Unit]


class CriteriaGroup(NamedTuple):
    """A heading of the criteria, or the total, with the criteria below it."""

    name: str
    covers: tuple[str, ...]


class FormContext:
    """What is known of the place of an act, for the role that submits it."""

    def __init__(self, ledger: Ledger, actor: Actor, action: Action, place: Names) -> None:
        """Take the place as far as it is known: season, cluster, unit and so on, by code."""
        self._ledger = ledger
        self.day = ledger.journal.day if isinstance(ledger.journal, PastOfDay) else None
        """The earlier day as of which the ledger is shown; None for today."""
        self._actor = actor
        self._action = action
        self._place = {name: code for name, code in place.items() if code}
        self._history_by_stream: dict[str, Sequence[AnyRecorded]] = {}
        self._histories_by_prefix: dict[str, Mapping[str, Sequence[AnyRecorded]]] = {}
        self._papers: dict[str | None, Sequence[ReprimandTold]] = {}

    @property
    def ledger(self) -> Ledger:
        """The ledger that is asked."""
        return self._ledger

    def ledger_on(self, day: date | None, units: Collection[str] = ()) -> Ledger:
        """Return the ledger as a command of `day` sees it, if `units` have later events.

        The units are those of the place by default. Without such events, this is today's ledger.
        """
        if not (day and may_be_late(self._action)):
            return self._ledger
        units = units or ([self.one_unit] if self.one_unit else self.names_of_units)
        streams = (Scorecard.stream_id(self.season, unit) for unit in units)
        events = [event for history in self._histories(*streams) for event in standing(history)]
        events += (
            event
            for batch in self._ledger.states(ReprimandBatch, self.season).values()
            for event in batch.past
            if waits_for_its_day(event, day) and not {*units}.isdisjoint(event.facts.concerns())
        )
        has_later = any(is_later(event, day) for event in events)
        return PastOfDay(self._ledger, day).ledger if has_later else self._ledger

    def is_stage_allowed(self, unit: str) -> bool:
        """Return whether a unit's scorecard is at one of `stages`; False if there are none."""
        return self._stages.get(unit, "EMPTY") in self.stages

    @cached_property
    def stages(self) -> Collection[str]:
        """Return the stages of a scorecard in which the act is possible; empty if in any."""
        return stages_in(self.rules, self._action.name, self._action.stages)

    @cached_property
    def rights(self) -> tuple[Right, ...]:
        """Return who may submit the act at the place."""
        seasons = [self._place["season"]] if "season" in self._place else []
        return rights_among(scopes_of(self._ledger, self._actor, seasons), self._action.name)

    @cached_property
    def unused_fields(self) -> frozenset[str]:
        """Return the optional fields that this regulation, or this role as a clerk, never needs."""
        required_names = {
            name for name, field in self._action.body.model_fields.items() if field.is_required()
        }
        asks_source = self.enterable_bodies and not self._own_paper
        clerk_fields = {"represented"} if asks_source else {"represented", "source"}
        return (needless_fields(self.rules, self._action.name) | clerk_fields) - required_names

    @cached_property
    def enterable_bodies(self) -> Names:
        """Return the organisations for which the role can enter the command as a clerk.

        Empty if the role's own right to the command already covers acting for others.
        """
        if any(right.behalf for right in self.rights if right.role is self._actor.role):
            return {}
        return representable_bodies(self._ledger, self._actor, self._action.name, self._place)

    @property
    def is_clerk_only(self) -> bool:
        """Return whether the role can submit the command here only on behalf of others."""
        is_own = any(right.role is self._actor.role for right in self.rights)
        return bool(self.enterable_bodies) and (not is_own or self._is_of_cluster_meeting)

    @property
    def paper_needed(self) -> str:
        """Return the field that must cite the clerk's source; empty if the role acts for itself."""
        is_entered = self.is_clerk_only or (
            self.enterable_bodies and self._place.get("on_behalf_of")
        )
        return (self._own_paper or "source") if is_entered else ""

    @property
    def file_needed(self) -> bool:
        """Return whether the document in `paper_needed` must come with its signed file."""
        policy = TABLE[self._action.name]
        represented_roles = {right.role for right in rights_open_to_proxy(policy, self.rights)}
        is_council_command = represented_roles == {Role.COUNCIL}
        return self.is_clerk_only and (policy.entering == "FILE" or is_council_command)

    @property
    def _own_paper(self) -> str | None:
        """Return the field for the command's own document, or None; a mere code does not count."""
        fields = self._action.body.model_fields
        return next(
            (n for n in DOCUMENT_FIELDS if n in fields and fields[n].annotation is not str), None
        )

    @cached_property
    def clerk_defaults(self) -> Names:
        """Return default values for on whose behalf, and from which document, a clerk enters.

        A cluster's head is preferred to its deputy. The document is that of the organisation's
        previous step. Empty if the ledger cannot tell.
        """
        if not self.is_clerk_only:
            return {}
        has_obvious_principal = self._heads_may_submit or len(self.enterable_bodies) == 1
        if not has_obvious_principal:
            return {}
        principal = self._place.get("on_behalf_of") or next(iter(self.enterable_bodies))
        organisation, _, _role = principal.partition(":")
        paper = last_source(self._ledger, self._actor, organisation, self._action)
        paper_line, file = (paper.printed, paper.file or "") if paper else ("", "")
        return {"on_behalf_of": principal, "source.printed": paper_line, "source.file": file}

    @property
    def _is_of_cluster_meeting(self) -> bool:
        return self._action.name.startswith("meeting.") and self._heads_may_submit

    @cached_property
    def clusters_lacking_criteria(self) -> Sequence[str]:
        """Return the other clusters without criteria, if this role can record a table for all."""
        if self._actor.role is not Role.STANDING_BODY or "all_clusters" in self.unused_fields:
            return ()
        return clusters_without_criteria(
            self._ledger, self._place["season"], but=self._place["cluster"]
        )

    @cached_property
    def _stages(self) -> dict[str, str]:
        """Return the stage of each scorecard of the season, by unit."""
        if self.day:  # The read model has today's.
            cards = self._ledger.states(Scorecard, self.season)
            return {unit: card.stage.value for unit, card in cards.items()}
        query = "select unit, stage from reading.score where season = %s"
        return dict(self._ledger.rows(query, (self.season,)))

    @cached_property
    def cluster_kind(self) -> str:
        """Return whether the place is in a cluster (CUM) or a block (KHOI); empty if unknown."""
        cluster = self._place.get("cluster")
        if cluster is None and "unit" in self._place:
            _, units = self._directory
            unit = units.get(self._place["unit"])
            cluster = next(iter(unit.clusters), None) if unit else None
        row = self._ledger.row("select kind from reading.cluster where cluster = %s", (cluster,))
        return row[0] if row else ""

    @property
    def one_unit(self) -> str:
        """Return the unit whose points the act is about; empty if it concerns several."""
        return self._scored_unit or ""

    @property
    def season(self) -> str:
        """Return the season of the place, or else the one that the role currently works in."""
        return self._place.get("season") or next(iter(self._seasons), "")

    @cached_property
    def rules(self) -> Regulation:
        """Return the regulation of that season."""
        return rules_for_wording(self._ledger, self.season)

    @cached_property
    def _registers(self) -> dict[str, dict[str, str]]:
        """Return the present names of bodies and councils."""
        with self._ledger.reading() as connection:
            registers: dict[str, dict[str, str]] = {}
            for kind in ("body", "council"):
                only_active = " where to_day is null" if kind == "body" else ""
                rows = connection.execute(
                    f"select {kind}, name from reading.{kind}{only_active} order by name"  # noqa: S608
                )
                registers[kind] = dict(rows.fetchall())
            return registers

    @cached_property
    def _seasons(self) -> dict[str, str]:
        """Return the seasons of the role's councils; those that it works in come first."""
        rows = self._ledger.rows(
            "select season, name, council from reading.season where starts_on is not null"
            " order by closed, starts_on desc, season"
        )
        own_councils = self._councils or {
            council for season, _, council in rows if season in self._working_seasons
        }
        names = {
            season: name
            for season, name, council in rows
            if not own_councils or council in own_councils
        }
        return {
            season: names[season] for season in (*self._working_seasons, *names) if season in names
        }

    @cached_property
    def _working_seasons(self) -> tuple[str, ...]:
        """Return the seasons in which the role works, the running one first."""
        roles = work_context(self._ledger, self._actor.person, self._ledger.today()).roles
        return seasons_of(roles, self._actor.body, self._actor.role)

    @property
    def open_season(self) -> str:
        """Return the role's only open season, or ""; bygone ones count only if all are bygone."""
        bygone = bygone_seasons(self._ledger, self._ledger.today())
        seasons = [
            season for season in self._open_seasons if season not in bygone
        ] or self._open_seasons
        return seasons[0] if len(seasons) == 1 else ""

    @cached_property
    def _open_seasons(self) -> tuple[str, ...]:
        seasons = self._ledger.column(
            "select season from reading.season where starts_on is not null and not closed"
        )
        return tuple(
            season for season in seasons if season in (self._working_seasons or self._seasons)
        )

    @cached_property
    def _directory(self) -> _Directory:
        """Return clusters with name and council, and units with name and clusters.

        A unit's first cluster is its cluster in the season of the place.
        """
        with self._ledger.reading() as connection:
            clusters = connection.execute(
                "select cluster, name, council from reading.cluster order by cluster"
            ).fetchall()
            # u = unit, m = its memberships, s = the season. Latest membership first, but those that
            # start after today (clamped to the season) go last.
            units = connection.execute(
                "select u.unit, u.name, coalesce(array_agg(m.cluster order by"
                " m.from_day > least(greatest(%s, s.starts_on), s.ends_on), m.from_day desc)"
                " filter (where m.from_day is not null), '{}') from reading.unit u"
                " left join reading.member m using (unit)"
                " left join reading.season s on s.season = %s"
                " group by u.unit, u.name order by u.name",
                (self._ledger.today(), self._place.get("season")),
            ).fetchall()
        return _Directory(
            {cluster: _Cluster(name, council) for cluster, name, council in clusters},
            {unit: _Unit(name, tuple(dict.fromkeys(codes))) for unit, name, codes in units},
        )

    @cached_property
    def _councils(self) -> tuple[str, ...]:
        """Return the councils of a council or standing body role; empty for other roles."""
        if self._actor.role is Role.COUNCIL:
            return (self._actor.body,)
        if self._actor.role is Role.STANDING_BODY:
            standing_now = standing_bodies(self._ledger, self._ledger.today())
            return tuple(c for c, body in standing_now.items() if body == self._actor.body)
        return ()

    def _clusters(self) -> Names:
        """Return the clusters that the role may act in."""
        clusters, units = self._directory
        councils = self._councils
        names = {
            cluster: name
            for cluster, (name, council) in clusters.items()
            if not councils or council in councils
        }
        anywhere = Right(self._actor.role, "ledger")
        if self._actor.role not in {Role.MEMBER, *LEADS} or anywhere in self.rights:
            return names
        own_clusters = units[self._actor.body].clusters if self._actor.body in units else ()
        led_clusters = (
            [cluster for cluster in own_clusters if self._leads(cluster)]
            if self._actor.role in LEADS
            else own_clusters
        )
        return {code: names[code] for code in led_clusters or own_clusters if code in names}

    def _leads(self, cluster: str) -> bool:
        """Return whether the role's unit holds its office (head or deputy) in a cluster."""
        state = self._ledger.state(Cluster, cluster)
        lead, today = LEADS[self._actor.role], self._ledger.today()
        seasons = [self.season] if "season" in self._place else [*self._seasons, None]
        return any(state.holder(lead, today, season) == self._actor.body for season in seasons)

    def _organisations(self) -> Names:
        histories = self._ledger.journal.below(PartyOrganisation.stream_prefix())
        return {
            stream.partition("/")[2]: spelling.name
            for stream, history in histories.items()
            for spelling in spellings(history)
        }

    def _stream_labels(self, prefix: str, describe: Callable[[AnyRecorded], str]) -> Names:
        """Return a label for each stream below `prefix`, keyed by the last part of its id.

        The label describes the stream's opening event. A stream whose opening event was voided is
        left out, even if it has other valid events.
        """
        labels = {}
        for stream, history in self._ledger.journal.below(prefix).items():
            if beginnings := [r for r in standing(history) if isinstance(r.facts, _OPENING_EVENTS)]:
                labels[stream.rpartition("/")[2]] = describe(beginnings[0])
        return labels

    @cached_property
    def _meetings(self) -> Mapping[str, Meeting]:
        """Return the meetings that the act can name, by code."""
        return {
            meeting.code(2): meeting  # the meeting's code, from its stream id
            for meeting in self._all_meetings
            if can_name_meeting(self._action.name, meeting, self.rules)
        }

    @cached_property
    def _all_meetings(self) -> list[Meeting]:
        """Return all meetings of the season, planned ones too."""
        return [*self._ledger.states(Meeting, self.season).values()]

    @property
    def meeting(self) -> Meeting | None:
        """Return the meeting of the place, if it is recorded and the act can name it."""
        return self._meetings.get(self._place.get("meeting", ""))

    @property
    def today(self) -> date:
        """Return today by the ledger's clock."""
        return self._ledger.today()

    @property
    def planned_meeting_day(self) -> date | None:
        """Return for which day the meeting of the place was proposed."""
        return self.meeting.proposed_for if self.meeting else None

    @property
    def own_cluster(self) -> str:
        """Return the cluster that the role leads; empty for roles of no single cluster."""
        led = tuple(self._clusters()) if self._actor.role in LEADS else ()
        return led[0] if len(led) == 1 else ""

    @property
    def last_session(self) -> Meeting | None:
        """Return the last session of the council that was held in the season."""
        sessions = [m for m in self._all_meetings if m.kind is MeetingKind.COUNCIL and m.held_on]
        return max(sessions, key=lambda m: (m.held_on, m.stream), default=None)

    @property
    def council_size(self) -> int | None:
        """Return how many members the council has today, if the ledger knows."""
        return council_size(self._ledger.reckoning(), self.season or "", self.today)

    @property
    def present_rating(self) -> str:
        """Return the present level of the party organisation of the place; empty if it has none."""
        rating = self._ledger.state(
            PartyRating, self.season, self._place.get("organisation")
        ).rating
        return rating.level if rating else ""

    @property
    def has_automatic_code(self) -> bool:
        """Return whether the code of what the command creates is assigned automatically.

        Codes in the registers stay for years and are on documents, so people choose those.
        """
        return self._action.name.partition(".")[0] in _NUMBERED

    @property
    def own_name(self) -> str:
        """Return the registered name of the role's body, or ""; always "" for the standing body."""
        if self._actor.role is Role.STANDING_BODY:
            return ""
        return self._registers["body"].get(self._actor.body, "")

    @cached_property
    def guidance(self) -> Guidance:
        """Return the season's annual guidance, which a new one replaces as a whole."""
        return self._ledger.state(Guidance, self.season)

    @property
    def quotas(self) -> list[tuple[str, str, str]]:
        """Return (cluster, award level, quota in the current guidance or "") for all pairs."""
        present = self.guidance.quotas
        return [
            (cluster, level, str(present.get((cluster, level), "")))
            for cluster in self._clusters()
            for level in self.rules.rank
        ]

    @cached_property
    def criteria_source(self) -> CriteriaSource | None:
        """Return the table from which the criteria of the place's group are written."""
        if not {"cluster", "group"} <= self._place.keys():
            return None
        place = self.season, self._place["cluster"], self._place["group"]
        return criteria_source(self._ledger, *place)

    @property
    def last_years_group(self) -> str:
        """Return a group for which the cluster had criteria last year; empty if it had none."""
        cluster = self._place.get("cluster")
        source = criteria_source(self._ledger, self.season, cluster, "") if cluster else None
        return source.group if source else ""

    @property
    def expected_award(self) -> str:
        """Return the award that the unit may get, by its nomination or its rank; empty if none."""
        unit = self._place.get("unit", "")
        level = awaited_awards(self._ledger, self.season).get(unit)
        if unit and not level and self._action.name in {"award.nominate", "award.propose"}:
            level = award_by_place(self._ledger, self.season, unit)
        elif level and self._action.name == "award.propose":
            by_place = award_by_place(self._ledger, self.season, unit)
            # If nomination and rank give different awards, leave the choice to the author.
            level = level if by_place in {None, level} else None
        # Suggest nothing while a free-text decision on this nomination awaits action.
        if level and is_ruled_in_words(self._ledger.reckoning(), self.season, unit, level):
            return ""
        return level or ""

    def units_awaiting_ballot(self, level: str) -> list[str]:
        """Return the units that are up for an award on which the council has not voted yet."""
        pending = awaited_awards(self._ledger, self.season)

        def awaits_ballot(unit: str, award: Award) -> bool:
            return (
                award.is_nominated(level)
                and (unit in pending or level in award.titles)
                and "COUNCIL" not in award.procedure.steps_for(level).ballots
            )

        nominees = [unit for unit, award in self._awards.items() if awaits_ballot(unit, award)]
        if not level:
            return []
        register = award_register(self._ledger, self.season)
        dropped_units = {row.unit for row in register.awards if row.level == level and row.dropped}
        before_council = awards_before_council(self._ledger, self.season, register)
        unvoted_units = (
            row.unit for row in before_council if row.level == level and not row.ballots
        )
        return [
            unit for unit in dict.fromkeys((*nominees, *unvoted_units)) if unit not in dropped_units
        ]

    @cached_property
    def _awards(self) -> Mapping[str, Award]:
        return awards_by_date(self._ledger.reckoning(), self.season)

    @property
    def unrated_organisations(self) -> Mapping[str, str]:
        """Return the party organisations without an official rating, each with its present level.

        The level is that of the provisional rating; empty if there is none.
        """
        levels = {}
        for code, _ in sorted(self._organisations().items(), key=lambda pair: pair[1]):
            rating = self.ratings.get(code)
            if rating is None or rating.status != "OFFICIAL":
                levels[code] = rating.level if rating else ""
        return levels

    @cached_property
    def organisation_of(self) -> Mapping[str, str]:
        """Return for each unit the party organisation that covered it last."""
        organisations = self._ledger.states(PartyOrganisation).values()
        coverages = sorted(
            (coverage.from_day, coverage.what, state.code(1))  # since when, unit, organisation
            for state in organisations
            for coverage in state.coverages
        )
        return {unit: organisation for _, unit, organisation in coverages}

    @cached_property
    def ratings(self) -> Mapping[str, Rating]:
        """Return the present ratings of the season, by party organisation."""
        states = self._ledger.states(PartyRating, self.season)
        return {code: state.rating for code, state in states.items() if state.rating}

    @property
    def proposed_levels(self) -> Mapping[str, tuple[Level, ...]]:
        """Return the awards for which each unit is proposed in the season."""
        return {
            unit: tuple(dict.fromkeys(level for _, level in award.proposals))
            for unit, award in self._awards.items()
            if award.proposals
        }

    def has_ballot(self, unit: str, level: Level, in_favour: int | None) -> bool:
        """Return whether the council's last ballot on a unit's award had `in_favour` votes."""
        events = (r.facts for r in (self._awards[unit].past if unit in self._awards else ()))
        ballots = (e for e in events if isinstance(e, AwardBallotRecorded) and e.level == level)
        votes = [ballot.in_favour for ballot in ballots if ballot.voters == "COUNCIL"]
        return bool(votes) and votes[-1] == in_favour

    def is_granted(self, unit: str, level: Level) -> bool:
        """Return whether a unit was granted the award `level` in the season."""
        return unit in self._awards and self._awards[unit].is_granted(level)

    @cached_property
    def unscored_lines(self) -> list[AwaitedScore]:
        """Return the criteria in the cluster of the place that the role has to score."""
        if "cluster" not in self._place:
            return []
        cards = cards_in(self._ledger, self.season, self._place["cluster"])
        return awaited_scores(cards, self._scorer, self.rules)

    @property
    def _scorer(self) -> Actor:
        """Return the actor whose criteria the form scores: the user, or the body represented."""
        body, _, role_name = self._place.get("on_behalf_of", "").partition(":")
        if not body or not self.enterable_bodies:
            return self._actor
        cluster = self._ledger.state(Cluster, self._place["cluster"])
        is_head = role_name != "MEMBER" and body == cluster.holder("HEAD", self.today, self.season)
        return self._actor.model_copy(
            update={"body": body, "role": Role.HEAD if is_head else Role.SCORER}
        )

    @property
    def records_session(self) -> bool:
        """Return whether the form is about a council session, rather than a cluster's meeting."""
        is_meeting = self._action.name.startswith("meeting.")
        is_own = self._actor.role is Role.STANDING_BODY and not self.enterable_bodies
        return is_meeting and self._heads_may_submit and is_own

    @property
    def _heads_may_submit(self) -> bool:
        """Return whether cluster heads have a right to submit the command."""
        return any(right.role is Role.HEAD for right in self.rights)

    @property
    def asked_leaves(self) -> Mapping[str, Leaf]:
        """Return the criteria that the act is about: in a disagreement, the disputed one."""
        if "dispute" not in self._place:
            return self.leaves
        return {code: leaf for code, leaf in self.leaves.items() if code == self.disputed_code}

    @property
    def disputed_code(self) -> str | None:
        """Return the criterion, group or total that the place's disagreement is about, if any."""
        return self._matter.criterion if "dispute" in self._place and self._matter else None

    @cached_property
    def _matter(self) -> DisputeMatter | None:
        return self._ledger.state(Dispute, self.season, self._place["dispute"]).matter

    @cached_property
    def _scored_unit(self) -> str | None:
        """Return the place's unit, or else the unit that its disagreement names or came from."""
        if "dispute" not in self._place or "unit" in self._place:
            return self._place.get("unit")
        matter = self._matter
        return (matter.unit or matter.raised_by) if matter else None

    @cached_property
    def _sets(self) -> list[CriteriaSet]:
        """Return the criteria sets of the season that cover the place."""
        return self._sets_of(self._scored_unit)

    def _sets_of(self, unit: str | None, counts: _EventFilter = _all) -> list[CriteriaSet]:
        """Return the criteria sets that cover a unit, or else the place.

        Only the events for which `counts` is true are folded.
        """
        cluster = self._cluster_for(unit, counts)
        prefix = (
            CriteriaSet.stream_prefix(self.season, cluster)
            if cluster
            else CriteriaSet.stream_prefix(self.season)
        )
        if prefix not in self._histories_by_prefix:
            self._histories_by_prefix[prefix] = self._ledger.journal.below(prefix)
        histories = self._histories_by_prefix[prefix].items()
        sets = [
            CriteriaSet.folded(stream, [*filter(counts, history)]) for stream, history in histories
        ]
        issued_sets = (table for table in sets if table.latest_version)
        return [table for table in issued_sets if unit is None or table.covers(unit)]

    def _cluster_for(self, unit: str | None, counts: _EventFilter) -> str | None:
        """Return the place's cluster; for a unit that was never in it, the unit's own."""
        _, units = self._directory
        place_cluster = self._place.get("cluster")
        if unit in units and place_cluster not in units[unit].clusters:
            for cluster in units[unit].clusters:
                if counts is _all or self._has_had_unit(cluster, unit, counts):
                    return cluster
        return place_cluster

    def _has_had_unit(self, cluster: str, unit: str, counts: _EventFilter) -> bool:
        """Return whether any event of the cluster that passes `counts` names the unit."""
        history = filter(counts, self._stream_history(Cluster.stream_id(cluster)))
        return any(getattr(event.facts, "unit", None) == unit for event in history)

    def _stream_history(self, stream: str) -> Sequence[AnyRecorded]:
        (history,) = self._histories(stream)
        return history

    def _histories(self, *streams: str) -> list[Sequence[AnyRecorded]]:
        if new := [stream for stream in streams if stream not in self._history_by_stream]:
            self._history_by_stream |= self._ledger.journal.histories(new)
        return [self._history_by_stream[stream] for stream in streams]

    def _submitted_versions(
        self, *units: str, counts: _EventFilter = _all
    ) -> list[tuple[CriteriaSet, int]]:
        """Return the distinct (criteria set, version) pairs of the units' last self-scores."""
        versions = []
        for history in self._histories(*(Scorecard.stream_id(self.season, unit) for unit in units)):
            submissions = [
                event.facts
                for event in history
                if isinstance(event.facts, SelfScoreSubmitted) and counts(event)
            ]
            if submissions:
                versions.append((submissions[-1].criteria, submissions[-1].criteria_version))
        # Of repeated pairs keep the last, so that the last unit's stays last.
        distinct_versions = reversed(dict.fromkeys(reversed(versions)))
        return [
            (CriteriaSet.folded(stream, self._stream_history(stream)), version)
            for stream, version in distinct_versions
        ]

    def _criteria_versions(
        self, unit: str, counts: _EventFilter = _all
    ) -> list[tuple[CriteriaSet, int]]:
        """Return the (criteria set, version) pairs that the command's criterion codes refer to.

        For a command on a submitted scorecard they are that scorecard's, otherwise the latest.
        """
        sent_issues = (
            self._submitted_versions(unit, counts=counts) if unit and self._is_on_cards else []
        )
        return sent_issues or [
            (table, table.latest_version) for table in self._sets_of(unit or None, counts)
        ]

    @property
    def _is_on_cards(self) -> bool:
        """Return whether the command uses a scorecard's own criteria, rather than the latest."""
        return not (self._action.offer.latest_criteria or self._action.name.startswith("criteria."))

    @property
    def implied_unit(self) -> str:
        """Return the unit whose criteria apply by default: the scored one, the user's, or ""."""
        return self._scored_unit or (self._actor.body if self._actor.role is Role.MEMBER else "")

    @property
    def implied_units(self) -> tuple[str, ...]:
        """Return the units whose criteria a form can be about, as far as its place tells."""
        return (
            (self._scored_unit,) if self._scored_unit else (*self._cluster_units, self.implied_unit)
        )

    @property
    def _cluster_units(self) -> list[str]:
        _, units = self._directory
        return [
            unit for unit, member in units.items() if self._place.get("cluster") in member.clusters
        ]

    def titles(self, unit: str, counts: _EventFilter = _all) -> Titles:
        """Return each criterion's name and heading for a unit, using events that pass `counts`."""
        issues = self._criteria_versions(unit, counts)
        return {
            code: title
            for table, issue in issues
            for code, title in table.titles(unit or None, issue).items()
        }

    @property
    def criteria(self) -> tuple[Criterion, ...]:
        """Return the rows of the place's latest criteria tables, headings included."""
        return tuple(
            row for table in self._sets for row in table.sets[table.latest_version].criteria
        )

    @cached_property
    def leaves(self) -> Mapping[str, Leaf]:
        """Return the criteria on which the unit or the cluster of the place is scored."""
        if self._scored_unit:
            return self._total_leaves(self._scored_unit) or self.leaves_of(self._scored_unit)
        units = (*self._cluster_units, self.implied_unit) if self._is_on_cards else ()
        sent_issues = self._submitted_versions(*filter(None, units))
        used_streams = {table.stream for table, _ in sent_issues}
        unused_tables = (table for table in self._sets if table.stream not in used_streams)
        # Where codes clash, the issues that units were scored under come last and win.
        issues = [(table, table.latest_version) for table in unused_tables] + sent_issues
        leaves = {
            code: leaf
            for table, issue in issues
            for code, leaf in table.leaves(None, issue).items()
        }
        return leaves | self._total_leaves(*filter(None, units))

    def _total_leaves(self, *units: str) -> dict[str, Leaf]:
        """Return the one criterion of the first unit that is scored by a total only, or {}."""
        cards = map(self.card_of, units if self._is_on_cards else ())
        return next((total_leaves(card.scale) for card in cards if card.is_total_only), {})

    @cached_property
    def other_meanings(self) -> Mapping[str, Mapping[str, Sequence[str]]]:
        """Return {code: {name: units}} where units' criteria are named otherwise than `leaves`."""
        meanings: dict[str, dict[str, list[str]]] = {}
        units = () if self._scored_unit or not self._is_on_cards else self._cluster_units
        if len(self._submitted_versions(*units)) > 1:
            for unit in filter(self._submitted_versions, units):
                for code, leaf in self.leaves_of(unit).items():
                    if leaf.name != self.leaves[code].name:
                        meanings.setdefault(code, {}).setdefault(leaf.name, []).append(unit)
        return meanings

    @cached_property
    def names_of_units(self) -> Names:
        """Return the names of the units in the place's cluster, or in its unit's cluster."""
        _, units = self._directory
        unit = units.get(self._place.get("unit", ""))
        cluster = self._place.get("cluster") or next(iter(unit.clusters if unit else ()), None)
        return self.named_in_season(
            *(unit for unit, member in units.items() if cluster in member.clusters)
        )

    def members_on(self, day: date | None) -> Names:
        """Return those of `names_of_units` that were in the cluster on a day, by default today.

        A day outside the season counts as its nearest one. If none was a member then, return all.
        """
        cluster = self._ledger.state(Cluster, self._place["cluster"])
        day = self._ledger.state(Season, self.season).clamp_date(day or self.today)
        roster, names = cluster.roster(day), self.names_of_units
        return {unit: name for unit, name in names.items() if unit in roster} or names

    @property
    def open_disputes(self) -> list[DisputeRow]:
        """Return the cluster's unresolved disagreements."""
        rows = disputes(self._ledger, self.season, cluster=self._place["cluster"]).disputes
        return [row for row in rows if row.is_unresolved]

    @property
    def members_of_dispute(self) -> list[str]:
        """Return the remaining members of the cluster where the place's disagreement arose."""
        rows = disputes(self._ledger, self.season, code=self._place.get("dispute")).disputes
        by_cluster = rosters(self._ledger.reckoning(), self.season)
        roster = by_cluster.get(rows[0].cluster or "", ()) if rows else ()
        return [unit for unit, left_on in roster if not left_on]

    def unapplied_reprimands(self, unit: str | None = None) -> list[ReprimandTold]:
        """Return the season's reprimands, or a unit's, that have cost no points yet."""
        return [paper for paper in self.reprimands_of(unit or "") if paper.state == "UNAPPLIED"]

    def reprimands_of(self, *units: str) -> list[ReprimandTold]:
        """Return the season's reprimands of some units; if none is named, those of all."""
        wanted_units = {*filter(None, units)}
        season = self.season
        # Query only the form's unit if that is enough; None queries all. Both are cached.
        only_unit = self.one_unit if wanted_units == {self.one_unit} else None
        if only_unit not in self._papers:
            with suppress(Unknown):  # the command reports an unknown season or unit itself
                self._papers[only_unit] = reprimands(self._ledger, season, unit=only_unit).papers
        papers = self._papers.get(only_unit, ())
        of_season = (paper for paper in papers if (paper.belongs_to or paper.season) == season)
        return [paper for paper in of_season if not wanted_units or paper.unit in wanted_units]

    def units_still_reprimanded(self, code: str) -> list[str]:
        """Return the units that the batch's document `code` still reprimands.

        If the batch has no such document, all its documents count.
        """
        batch = self._ledger.state(ReprimandBatch, self.season, self._place.get("batch", ""))
        codes = [code] if code in batch.documents else batch.documents
        return [*dict.fromkeys(unit for paper in codes for unit in batch.remaining_units(paper))]

    @property
    def act(self) -> str:
        """Return the name of the act."""
        return self._action.name

    @property
    def role(self) -> Role:
        """Return the role that submits the act."""
        return self._actor.role

    def named_in_season(self, *units: str) -> Names:
        """Return units by the names that they had in the season, which its files use."""
        return season_names(self._ledger, self.season, units)

    def criteria_of(self, unit: str) -> list[Criterion]:
        """Return the criteria on which a unit is scored, with the headings above them."""
        leaves = self.leaves_of(unit)
        return [
            row
            for table in self._sets_of(unit)
            for row in table.sets[table.latest_version].criteria
            if row.type is None or row.code in leaves
        ]

    def summing_of(self, unit: str) -> TotalCalculator | None:
        """Return the calculator of a unit's total from its points; None if it has no criteria."""
        return next((table.summing(unit) for table in self._sets_of(unit)), None)

    def criteria_version(self, unit: str) -> int | None:
        """Return which issue of its criteria set a unit is scored by now."""
        return next((table.latest_version for table in self._sets_of(unit)), None)

    def leaves_of(self, unit: str) -> dict[str, Leaf]:
        """Return what a unit is scored on."""
        return {
            code: leaf
            for table, issue in self._criteria_versions(unit)
            for code, leaf in table.leaves(unit, issue).items()
        }

    def self_scores_of(self, unit: str) -> Mapping[str, Decimal]:
        """Return a unit's last self-scored points by current criterion code; empty if none."""
        card = self.card_of(unit)
        points = card.figures(Layer.SELF) if card.own else {}
        return {
            new: points[old] for new, old in self.submitted_codes(unit).items() if old in points
        }

    def card_of(self, unit: str) -> Scorecard:
        """Return a unit's scorecard of the season."""
        stream = Scorecard.stream_id(self.season, unit)
        return Scorecard.folded(stream, self._stream_history(stream))

    def groups_of(self, unit: str) -> dict[str, CriteriaGroup]:
        """Return what a paper may score as a whole: groups of several criteria, then the total."""
        groups = {}
        for table, issue in self._criteria_versions(unit):
            leaves = table.leaves(unit or None, issue)
            # The issue may have been voided.
            rows = table.sets[issue].criteria if issue in table.sets else ()
            for row in (row for row in rows if row.type is None):
                below = tuple(code for code in table.codes_below(row.code, issue) if code in leaves)
                groups[row.code] = CriteriaGroup(row.name, below)
            groups[TOTAL_LINE] = CriteriaGroup("Tổng điểm", (*leaves,))
        return {code: group for code, group in groups.items() if len(group.covers) > 1}

    def card_with_groups(self, unit: str) -> Scorecard:
        """Return a unit's scorecard, ready to give the figure of each of `groups_of`."""
        card = self.card_of(unit)
        for code, group in self.groups_of(unit).items():
            if code not in card.groups and card.leaves.keys() >= {*group.covers}:
                card = card.with_group(code, group.covers)
        return card

    def is_nominated(self, unit: str, level: str) -> bool:
        """Return whether a unit is nominated for an award already."""
        return self._ledger.state(Award, self.season, unit).is_nominated(level)

    def figures_of(self, unit: str) -> Mapping[str, Decimal]:
        """Return the present points of a unit, by criterion."""
        card = self.card_of(unit)
        return card.figures(Layer.COUNCIL) if card.leaves else {}

    def submitted_codes(self, unit: str) -> dict[str, str]:
        """Map current criterion codes to those in the unit's last self-score, if named alike."""
        new_titles = self.titles(unit)
        codes: dict[str, str] = {}
        for table, issue in self._submitted_versions(unit):
            old_titles = table.titles(unit, issue)
            for old_code, new_code in successor_codes(old_titles, new_titles).items():
                old_name, _heading = old_titles[old_code]
                new_name, _heading = new_titles[new_code]
                if old_name == new_name:
                    codes[new_code] = old_code
        return codes

    @cached_property
    def figures(self) -> Mapping[str, Decimal]:
        """Return the present points of the unit of the place, by criterion."""
        return self._card.figures(Layer.COUNCIL) if self._scored_unit else {}

    @cached_property
    def self_scored(self) -> Mapping[str, Decimal]:
        """Return the unit's last self-scored points, by criterion; empty if it sent none."""
        return self.self_scores_of(self._scored_unit) if self._scored_unit else {}

    @cached_property
    def last_self_score(self) -> SelfScoreSubmitted | None:
        """Return the unit's last self-score event, with its notes; None if it sent none."""
        past = self._card.past if self._scored_unit else ()
        positions = [r.position for r in past if isinstance(r.facts, SelfScoreSubmitted)]
        events = self._ledger.journal.events_at(positions[-1:]) if positions else []
        return next((r.facts for r in events if isinstance(r.facts, SelfScoreSubmitted)), None)

    @cached_property
    def _card(self) -> Scorecard:
        return self._ledger.state(Scorecard, self.season, self._scored_unit)

    @cached_property
    def units_reprimanded(self) -> Mapping[DocumentRef, frozenset[str]]:
        """Return the units that each of the season's reprimand documents names."""
        units: dict[DocumentRef, frozenset[str]] = {}
        for batch in self._ledger.states(ReprimandBatch, self.season).values():
            for paper in batch.documents.values():
                units[paper.document] = units.get(paper.document, frozenset()).union(paper.units)
        return units
