"""Look up what the ledger knows about a form's subject, so that nobody retypes it.

The act is the form's command, and the place is the codes in its URL path: season, cluster,
unit, meeting. A unit is a competing organisation, a cluster a group of units, a body any
organisation. The standing body, the council's secretariat, can «enter» an act on behalf of
another body, from that body's paper (source document).

A card is a unit's scorecard, a leaf or line a scored criterion, a figure its points, and an
issue a version of a criteria set. The option lists are in `ledger.desk.forms.choices`.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from datetime import date
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple

from ledger.acts.act import Action
from ledger.acts.lookups import BEGINNINGS
from ledger.acts.policy import LEADS, TABLE
from ledger.acts.rights import Right
from ledger.acts.scoring.criteria import without_criteria
from ledger.acts.standing_in import OWN_PAPERS, entered_rights
from ledger.acts.steps import needless_fields, rights_among, scopes_of, stages_in
from ledger.aggregates.award import Award, Level
from ledger.aggregates.award.procedure_events import AwardBallotRecorded
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.complaint import Complaint
from ledger.aggregates.criteria import CriteriaSet, Criterion
from ledger.aggregates.criteria.titles import Titles, successors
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
from ledger.desk.forms.represented import last_source, representable_bodies
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded, spellings, standing
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.projections.rosters import rosters
from ledger.questions.awarding.award_candidates import awaited_awards, award_by_place
from ledger.questions.awarding.award_register import award_register
from ledger.questions.disagreements.dispute_list import DisputeRow, disputes
from ledger.questions.disagreements.disputed import is_ruled_in_words
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.council_size import council_size
from ledger.questions.organising.directory import standing_bodies
from ledger.questions.organising.present_roles import at_work, bygone_seasons, seasons_of
from ledger.questions.organising.season_names import season_names
from ledger.questions.scoring.awaited_scores import AwaitedScore, awaited_scores, cards_in
from ledger.questions.scoring.criteria_source import CriteriaSource, criteria_source
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.working_year.turns import before_council
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.scale import Summing
from ledger.rulebook.total_line import TOTAL_LINE, total_leaves

_Counts = Callable[[AnyRecorded], bool]
Names = Mapping[str, str]
"""Names by code, in the order in which they are offered."""
STREAMS: Mapping[str, str] = {
    "dispute": Dispute.stream_prefix("{season}"),
    "complaint": Complaint.stream_prefix("{season}"),
    "meeting": Meeting.stream_prefix("{season}"),
    "batch": ReprimandBatch.stream_prefix("{season}"),
}
"""Stream prefixes of the things that have a stream each, and are labelled by its first event."""
_BEGIN: tuple[type, ...] = (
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


class CriteriaGroup(NamedTuple):
    """A heading of the criteria, or the total, with the criteria below it."""

    name: str
    covers: tuple[str, ...]


class KnownPlace:
    """What is known of the place of an act, for the role that submits it."""

    def __init__(self, ledger: Ledger, actor: Actor, action: Action, place: Names) -> None:
        """Take the place as far as it is known: season, cluster, unit and so on, by code."""
        self._ledger = ledger
        self._by = actor
        self._action = action
        self._place = {name: code for name, code in place.items() if code}
        self._read: dict[str, Sequence[AnyRecorded]] = {}
        self._below: dict[str, Mapping[str, Sequence[AnyRecorded]]] = {}
        self._papers: dict[str | None, Sequence[ReprimandTold]] = {}

    @property
    def ledger(self) -> Ledger:
        """The ledger that is asked."""
        return self._ledger

    def takes(self, unit: str) -> bool:
        """Return whether the act is possible at the present stage of a unit's scorecard."""
        return self._stages.get(unit, "EMPTY") in self.stages

    @cached_property
    def stages(self) -> Collection[str]:
        """Return the stages of a scorecard in which the act is possible; empty if in any."""
        return stages_in(self.rules, self._action.name, self._action.stages)

    @cached_property
    def rights(self) -> tuple[Right, ...]:
        """Return who may submit the act at the place."""
        seasons = [self._place["season"]] if "season" in self._place else []
        return rights_among(scopes_of(self._ledger, self._by, seasons), self._action.name)

    @cached_property
    def needless(self) -> frozenset[str]:
        """Return the fields of the act that are about something the regulation does not have."""
        required_names = {
            name for name, field in self._action.body.model_fields.items() if field.is_required()
        }
        clerk_fields = {
            "represented",
            *(() if self.entered and not self._own_paper else ("source",)),
        }
        return (needless_fields(self.rules, self._action.name) | clerk_fields) - required_names

    @cached_property
    def entered(self) -> Names:
        """Return the organisations for which the role can enter the command as a clerk.

        Empty if the role's own right to the command already covers acting for others.
        """
        if any(right.behalf for right in self.rights if right.role is self._by.role):
            return {}
        return representable_bodies(self._ledger, self._by, self._action.name, self._place)

    @property
    def only_enters(self) -> bool:
        """Return whether the role can submit the command here only on behalf of others."""
        is_own = any(right.role is self._by.role for right in self.rights)
        return bool(self.entered) and (not is_own or self._is_of_cluster_meeting)

    @property
    def paper_needed(self) -> str:
        """Return the field for the paper from which the act is entered; empty for an own act."""
        is_entered = self.only_enters or (self.entered and self._place.get("on_behalf_of"))
        return (self._own_paper or "source") if is_entered else ""

    @property
    def file_needed(self) -> bool:
        """Return whether the document in `paper_needed` must come with its signed file."""
        row = TABLE[self._action.name]
        roles = {right.role for right in entered_rights(row, self.rights)}
        return self.only_enters and (row.entering == "FILE" or roles == {Role.COUNCIL})

    @property
    def _own_paper(self) -> str | None:
        """Return the field for the command's own document, or None; a mere code does not count."""
        fields = self._action.body.model_fields
        return next(
            (n for n in OWN_PAPERS if n in fields and fields[n].annotation is not str), None
        )

    @cached_property
    def likely_entry(self) -> Names:
        """Return default values for on whose behalf, and from which document, a clerk enters.

        A cluster's head is preferred to its deputy. The document is that of the organisation's
        previous step. Empty if the ledger cannot tell.
        """
        if not self.only_enters or not (self._is_heads or len(self.entered) == 1):
            return {}
        principal = self._place.get("on_behalf_of") or next(iter(self.entered))
        paper = last_source(self._ledger, self._by, principal.partition(":")[0], self._action)
        paper_line, file = (paper.printed, paper.file or "") if paper else ("", "")
        return {"on_behalf_of": principal, "source.printed": paper_line, "source.file": file}

    @property
    def _is_of_cluster_meeting(self) -> bool:
        return self._action.name.startswith("meeting.") and self._is_heads

    @cached_property
    def clusters_lacking_criteria(self) -> Sequence[str]:
        """Return the other clusters without criteria, if this role can record a table for all."""
        if self._by.role is not Role.STANDING_BODY or "all_clusters" in self.needless:
            return ()
        return without_criteria(self._ledger, self._place["season"], but=self._place["cluster"])

    @cached_property
    def _stages(self) -> dict[str, str]:
        """Return the stage of each scorecard of the season, by unit."""
        query = "select unit, stage from reading.score where season = %s"
        return dict(self._ledger.rows(query, (self.season,)))

    @cached_property
    def cluster_kind(self) -> str:
        """Return whether the place is in a cluster (CUM) or a block (KHOI); empty if unknown."""
        cluster = self._place.get("cluster")
        if cluster is None and "unit" in self._place:
            _, units = self._members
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
        """Return the season of the place, or else the running one of the role."""
        return self._place.get("season") or next(iter(self._seasons), "")

    @cached_property
    def rules(self) -> Regulation:
        """Return the regulation of that season."""
        return rules_at_hand(self._ledger, self.season)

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
            council for season, _, council in rows if season in self._working
        }
        names = {
            season: name
            for season, name, council in rows
            if not own_councils or council in own_councils
        }
        return {season: names[season] for season in (*self._working, *names) if season in names}

    @cached_property
    def _working(self) -> tuple[str, ...]:
        """Return the seasons in which the role works, the running one first."""
        roles = at_work(self._ledger, self._by.person, self._ledger.today()).roles
        return seasons_of(roles, self._by.body, self._by.role)

    @property
    def open_season(self) -> str:
        """Return the role's only open season, bygone ones aside; empty if not exactly one."""
        bygone = bygone_seasons(self._ledger, self._ledger.today())
        seasons = [season for season in self._open if season not in bygone] or self._open
        return seasons[0] if len(seasons) == 1 else ""

    @cached_property
    def _open(self) -> tuple[str, ...]:
        seasons = self._ledger.column(
            "select season from reading.season where starts_on is not null and not closed"
        )
        return tuple(season for season in seasons if season in (self._working or self._seasons))

    @cached_property
    def _members(self) -> tuple[dict[str, tuple[str, str]], dict[str, _Unit]]:
        """Return clusters with name and council, and units with name and clusters.

        A unit's first cluster is its cluster in the season of the place.
        """
        with self._ledger.reading() as connection:
            clusters = connection.execute(
                "select cluster, name, council from reading.cluster order by cluster"
            ).fetchall()
            units = connection.execute(
                "select u.unit, u.name, coalesce(array_agg(m.cluster order by"
                " m.from_day > least(greatest(%s, s.starts_on), s.ends_on), m.from_day desc)"
                " filter (where m.from_day is not null), '{}') from reading.unit u"
                " left join reading.member m using (unit)"
                " left join reading.season s on s.season = %s"
                " group by u.unit, u.name order by u.name",
                (self._ledger.today(), self._place.get("season")),
            ).fetchall()
        return (
            {cluster: (name, council) for cluster, name, council in clusters},
            {unit: _Unit(name, tuple(dict.fromkeys(codes))) for unit, name, codes in units},
        )

    @cached_property
    def _councils(self) -> tuple[str, ...]:
        """Return the councils that the role belongs to; none if it is limited to none."""
        if self._by.role is Role.COUNCIL:
            return (self._by.body,)
        if self._by.role is Role.STANDING_BODY:
            standing_now = standing_bodies(self._ledger, self._ledger.today())
            return tuple(c for c, body in standing_now.items() if body == self._by.body)
        return ()

    def _clusters(self) -> Names:
        """Return the clusters that the role may act in."""
        clusters, units = self._members
        councils = self._councils
        names = {
            cluster: name
            for cluster, (name, council) in clusters.items()
            if not councils or council in councils
        }
        anywhere = Right(self._by.role, "ledger")
        if self._by.role not in {Role.MEMBER, *LEADS} or anywhere in self.rights:
            return names
        own_clusters = units[self._by.body].clusters if self._by.body in units else ()
        led_clusters = (
            [cluster for cluster in own_clusters if self._leads(cluster)]
            if self._by.role in LEADS
            else own_clusters
        )
        return {code: names[code] for code in led_clusters or own_clusters if code in names}

    def _leads(self, cluster: str) -> bool:
        """Return whether the unit leads a cluster in a term of its own or of the season."""
        state = self._ledger.state(Cluster, cluster)
        lead, today = LEADS[self._by.role], self._ledger.today()
        seasons = [self.season] if "season" in self._place else [*self._seasons, None]
        return any(state.holder(lead, today, season) == self._by.body for season in seasons)

    def _organisations(self) -> Names:
        return {
            stream.partition("/")[2]: spelling.name
            for stream, history in self._ledger.journal.below(
                PartyOrganisation.stream_prefix()
            ).items()
            for spelling in spellings(history)
        }

    def _stream_labels(self, prefix: str, describe: Callable[[AnyRecorded], str]) -> Names:
        """Return a label for each stream below `prefix`, keyed by the last part of its id.

        The label describes the stream's opening event. A stream whose opening event was voided is
        left out, even if it has other valid events.
        """
        labels = {}
        for stream, history in self._ledger.journal.below(prefix).items():
            if beginnings := [r for r in standing(history) if isinstance(r.facts, _BEGIN)]:
                labels[stream.rpartition("/")[2]] = describe(beginnings[0])
        return labels

    @cached_property
    def _meetings(self) -> Mapping[str, Meeting]:
        """Return the meetings that the act can name, by code."""
        return {
            meeting.code(2): meeting
            for meeting in self._all_meetings
            if can_name_meeting(self._action.name, meeting, self.rules)
        }

    @cached_property
    def _all_meetings(self) -> list[Meeting]:
        """Return all meetings of the season, planned ones too."""
        return [*self._ledger.states(Meeting, self.season).values()]

    @property
    def meeting(self) -> Meeting | None:
        """Return the meeting of the place, if the ledger has it already."""
        return self._meetings.get(self._place.get("meeting", ""))

    @property
    def today(self) -> date:
        """Return today by the ledger's clock."""
        return self._ledger.today()

    @property
    def meeting_planned(self) -> date | None:
        """Return for which day the meeting of the place was proposed."""
        return self.meeting.proposed_for if self.meeting else None

    @property
    def own_cluster(self) -> str:
        """Return the cluster that the role leads; empty for roles of no single cluster."""
        led = tuple(self._clusters()) if self._by.role in LEADS else ()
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
    def numbers_itself(self) -> bool:
        """Return whether the code of what the command creates is assigned automatically.

        Codes in the registers stay for years and are on documents, so people choose those.
        """
        return self._action.name.partition(".")[0] in _NUMBERED

    @property
    def own_name(self) -> str:
        """Return the name of the role's body; empty if it records what other bodies did."""
        if self._by.role is Role.STANDING_BODY:
            return ""
        return self._registers["body"].get(self._by.body, "")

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
    def group_before(self) -> str:
        """Return a group for which the cluster had criteria last year; empty if it had none."""
        cluster = self._place.get("cluster")
        source = criteria_source(self._ledger, self.season, cluster, "") if cluster else None
        return source.group if source else ""

    @property
    def nominated(self) -> str:
        """Return the award that the unit may get, by its nomination or its rank; empty if none."""
        unit = self._place.get("unit", "")
        level = awaited_awards(self._ledger, self.season).get(unit)
        if unit and not level and self._action.name in {"award.nominate", "award.propose"}:
            level = award_by_place(self._ledger, self.season, unit)
        elif level and self._action.name == "award.propose":
            by_place = award_by_place(self._ledger, self.season, unit)
            level = level if by_place in {None, level} else None  # the author chooses
        if level and is_ruled_in_words(self._ledger.reckoning(), self.season, unit, level):
            return ""
        return level or ""

    def without_ballot(self, level: str) -> list[str]:
        """Return the units that are up for an award on which the council has not voted yet."""
        pending = awaited_awards(self._ledger, self.season)

        def awaits_ballot(unit: str, award: Award) -> bool:
            return (
                award.is_nominated(level)
                and (unit in pending or level in award.titles)
                and "COUNCIL" not in award.procedure.of(level).ballots
            )

        nominees = [unit for unit, award in self._awards.items() if awaits_ballot(unit, award)]
        if not level:
            return []
        register = award_register(self._ledger, self.season)
        dropped_units = {a.unit for a in register.awards if a.level == level and a.dropped}
        waiting = before_council(self._ledger, self.season, register)
        others = (a.unit for a in waiting if a.level == level and not a.ballots)
        return [unit for unit in dict.fromkeys((*nominees, *others)) if unit not in dropped_units]

    @cached_property
    def _awards(self) -> Mapping[str, Award]:
        return self._ledger.states(Award, self.season)

    @property
    def unrated_organisations(self) -> Mapping[str, str]:
        """Return the party organisations without an official rating, each with its present level.

        The level is that of the provisional rating; empty if there is none.
        """
        return {
            code: rating.level if rating else ""
            for code, _ in sorted(self._organisations().items(), key=lambda pair: pair[1])
            if (rating := self.ratings.get(code)) is None or rating.status != "OFFICIAL"
        }

    @cached_property
    def organisation_of(self) -> Mapping[str, str]:
        """Return for each unit the party organisation that covered it last."""
        organisations = self._ledger.states(PartyOrganisation).values()
        coverages = sorted(
            (coverage.from_day, coverage.what, state.code(1))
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
        return [e.in_favour for e in ballots if e.voters == "COUNCIL"][-1:] == [in_favour]

    def is_granted(self, unit: str, level: Level) -> bool:
        """Return whether a unit has an award of the season."""
        return unit in self._awards and self._awards[unit].granted(level)

    @cached_property
    def unscored_lines(self) -> list[AwaitedScore]:
        """Return the criteria in the cluster of the place that the role has to score."""
        if "cluster" not in self._place:
            return []
        cards = cards_in(self._ledger, self.season, self._place["cluster"])
        return awaited_scores(cards, self._scorer, self.rules)

    @property
    def _scorer(self) -> Actor:
        """Return whose lines a form of scores has: the role's own, or the represented body's."""
        body, _, role_name = self._place.get("on_behalf_of", "").partition(":")
        if not body or not self.entered:
            return self._by
        leads = self._ledger.state(Cluster, self._place["cluster"]).holder
        is_head = role_name != "MEMBER" and body == leads("HEAD", self._ledger.today(), self.season)
        return self._by.model_copy(
            update={"body": body, "role": Role.HEAD if is_head else Role.SCORER}
        )

    @property
    def records_session(self) -> bool:
        """Return whether the act is on a session of the council, which is of no cluster."""
        is_meeting = self._action.name.startswith("meeting.")
        is_own = self._by.role is Role.STANDING_BODY and not self.entered
        return is_meeting and self._is_heads and is_own

    @property
    def _is_heads(self) -> bool:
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
        """Return the unit whose points the act is about; for a disagreement, the one it names."""
        if "dispute" not in self._place or "unit" in self._place:
            return self._place.get("unit")
        matter = self._matter
        return (matter.unit or matter.raised_by) if matter else None

    @cached_property
    def _sets(self) -> list[CriteriaSet]:
        """Return the criteria sets of the season that cover the place."""
        return self._sets_of(self._scored_unit)

    def _sets_of(self, unit: str | None, counts: _Counts = _all) -> list[CriteriaSet]:
        """Return the criteria sets that cover a unit, or else the place.

        Only the events for which `counts` is true are folded.
        """
        _, units = self._members
        cluster = self._place.get("cluster")
        if unit in units and cluster not in units[unit].clusters:
            clusters = units[unit].clusters
            its_clusters = (c for c in clusters if counts is _all or self._has_had(c, unit, counts))
            cluster = next(its_clusters, cluster)
        prefix = (
            CriteriaSet.stream_prefix(self.season, cluster)
            if cluster
            else CriteriaSet.stream_prefix(self.season)
        )
        if prefix not in self._below:
            self._below[prefix] = self._ledger.journal.below(prefix)
        histories = self._below[prefix].items()
        sets = [
            CriteriaSet.folded(stream, [*filter(counts, history)]) for stream, history in histories
        ]
        return [s for s in sets if s.latest and (unit is None or s.covers(unit))]

    def _has_had(self, cluster: str, unit: str, counts: _Counts) -> bool:
        """Return whether any event of the cluster that passes `counts` names the unit."""
        history = filter(counts, self._histories(Cluster.stream_id(cluster))[0])
        return any(getattr(r.facts, "unit", None) == unit for r in history)

    def _histories(self, *streams: str) -> list[Sequence[AnyRecorded]]:
        if new := [stream for stream in streams if stream not in self._read]:
            self._read |= self._ledger.journal.histories(new)
        return [self._read[stream] for stream in streams]

    def _sent_under(self, *units: str, counts: _Counts = _all) -> list[tuple[CriteriaSet, int]]:
        """Return the distinct (criteria set, version) pairs of the units' last self-scores."""
        last = []
        for card in self._histories(*(Scorecard.stream_id(self.season, unit) for unit in units)):
            submissions = [
                event.facts
                for event in card
                if isinstance(event.facts, SelfScoreSubmitted) and counts(event)
            ]
            last += [(facts.criteria, facts.criteria_version) for facts in submissions[-1:]]
        issues = [*dict.fromkeys(reversed(last))][::-1]  # the last unit's stays last
        return [(CriteriaSet.folded(s, self._histories(s)[0]), n) for s, n in issues]

    def _issues(self, unit: str, counts: _Counts = _all) -> list[tuple[CriteriaSet, int]]:
        """Return the (criteria set, version) pairs that the command's criterion codes refer to.

        For a command on a submitted scorecard they are that scorecard's, otherwise the latest.
        """
        sent_issues = self._sent_under(unit, counts=counts) if unit and self._is_on_cards else []
        return sent_issues or [
            (table, table.latest) for table in self._sets_of(unit or None, counts)
        ]

    @property
    def _is_on_cards(self) -> bool:
        """Return whether the command uses a scorecard's own criteria, rather than the latest."""
        return not (self._action.offer.latest_criteria or self._action.name.startswith("criteria."))

    @property
    def unit_meant(self) -> str:
        """Return whose criteria a form means where it names no unit; empty if nobody's."""
        return self._scored_unit or (self._by.body if self._by.role is Role.MEMBER else "")

    @property
    def units_meant(self) -> tuple[str, ...]:
        """Return the units whose criteria a form can be about, as far as its place tells."""
        return (
            (self._scored_unit,) if self._scored_unit else (*self._cluster_units, self.unit_meant)
        )

    @property
    def _cluster_units(self) -> list[str]:
        _, units = self._members
        return [
            unit for unit, member in units.items() if self._place.get("cluster") in member.clusters
        ]

    def titles(self, unit: str, counts: _Counts = _all) -> Titles:
        """Return what each code means for a unit in this act, by the events that `counts` takes."""
        issues = self._issues(unit, counts)
        return {
            code: title
            for table, issue in issues
            for code, title in table.titles(unit or None, issue).items()
        }

    @property
    def criteria(self) -> tuple[Criterion, ...]:
        """Return the rows of the place's latest criteria tables, headings included."""
        return tuple(row for table in self._sets for row in table.sets[table.latest].criteria)

    @cached_property
    def leaves(self) -> Mapping[str, Leaf]:
        """Return the criteria on which the unit or the cluster of the place is scored."""
        if self._scored_unit:
            return self._total_leaves(self._scored_unit) or self.leaves_of(self._scored_unit)
        units = (*self._cluster_units, self.unit_meant) if self._is_on_cards else ()
        sent_issues = self._sent_under(*filter(None, units))
        used_streams = {table.stream for table, _ in sent_issues}
        issues = [
            *((table, table.latest) for table in self._sets if table.stream not in used_streams),
            *sent_issues,
        ]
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
        if len(self._sent_under(*units)) > 1:
            for unit in filter(self._sent_under, units):
                for code, leaf in self.leaves_of(unit).items():
                    if leaf.name != self.leaves[code].name:
                        meanings.setdefault(code, {}).setdefault(leaf.name, []).append(unit)
        return meanings

    @cached_property
    def names_of_units(self) -> Names:
        """Return the units of the place's cluster, also where the act is about one of them."""
        _, units = self._members
        unit = units.get(self._place.get("unit", ""))
        cluster = self._place.get("cluster") or next(iter(unit.clusters if unit else ()), None)
        return self.named_in_season(
            *(unit for unit, member in units.items() if cluster in member.clusters)
        )

    def members_on(self, day: date | None) -> Names:
        """Return those of `names_of_units` that were in the cluster on a day, by default today.

        A day outside the season counts as its nearest one.
        """
        cluster = self._ledger.state(Cluster, self._place["cluster"])
        day = self._ledger.state(Season, self.season).within(day or self.today)
        roster, names = cluster.roster(day), self.names_of_units
        return {unit: name for unit, name in names.items() if unit in roster} or names

    @property
    def open_disputes(self) -> list[DisputeRow]:
        """Return the cluster's unresolved disagreements."""
        rows = disputes(self._ledger, self.season, cluster=self._place["cluster"]).disputes
        return [row for row in rows if row.is_unresolved]

    @property
    def members_of_dispute(self) -> list[str]:
        """Return the units of the cluster in which the place's disagreement was raised."""
        rows = disputes(self._ledger, self.season, code=self._place.get("dispute")).disputes
        staying = rosters(self._ledger.reckoning(), self.season)
        return [u for row in rows[:1] for u, left in staying.get(row.cluster or "", ()) if not left]

    def unapplied_reprimands(self, unit: str | None = None) -> list[ReprimandTold]:
        """Return the season's reprimands, or a unit's, that have cost no points yet."""
        return [paper for paper in self.reprimands_of(unit or "") if paper.state == "UNAPPLIED"]

    def reprimands_of(self, *units: str) -> list[ReprimandTold]:
        """Return the season's reprimands of some units; if none is named, those of all."""
        wanted_units, season = {*filter(None, units)}, self.season
        only = self.one_unit if wanted_units == {self.one_unit} else None
        if only not in self._papers:
            with suppress(Unknown):  # the act says so itself
                self._papers[only] = reprimands(self._ledger, season, unit=only).papers
        of_season = (p for p in self._papers.get(only, ()) if (p.belongs_to or p.season) == season)
        return [paper for paper in of_season if not wanted_units or paper.unit in wanted_units]

    def still_named(self, code: str) -> list[str]:
        """Return the units that the batch's document `code` still reprimands.

        If the batch has no such document, all its documents count.
        """
        batch = self._ledger.state(ReprimandBatch, self.season, self._place.get("batch", ""))
        codes = [code] if code in batch.documents else batch.documents
        return [*dict.fromkeys(unit for paper in codes for unit in batch.still_named(paper))]

    @property
    def act(self) -> str:
        """Return the name of the act."""
        return self._action.name

    @property
    def role(self) -> Role:
        """Return the role that submits the act."""
        return self._by.role

    def named_in_season(self, *units: str) -> Names:
        """Return units by the names that they had in the season, which its files use."""
        return season_names(self._ledger, self.season, units)

    def criteria_of(self, unit: str) -> list[Criterion]:
        """Return the criteria on which a unit is scored, with the headings above them."""
        leaves = self.leaves_of(unit)
        return [
            row
            for table in self._sets_of(unit)
            for row in table.sets[table.latest].criteria
            if row.type is None or row.code in leaves
        ]

    def summing_of(self, unit: str) -> Summing | None:
        """Return how the lines of a unit become its total; None if it has no criteria."""
        return next((table.summing(unit) for table in self._sets_of(unit)), None)

    def criteria_version(self, unit: str) -> int | None:
        """Return which issue of its criteria set a unit is scored by now."""
        return next((table.latest for table in self._sets_of(unit)), None)

    def leaves_of(self, unit: str) -> dict[str, Leaf]:
        """Return what a unit is scored on."""
        return {
            code: leaf
            for table, issue in self._issues(unit)
            for code, leaf in table.leaves(unit, issue).items()
        }

    def sent_by(self, unit: str) -> Mapping[str, Decimal]:
        """Return a unit's last self-scored points by current criterion code; empty if none."""
        card = self.card_of(unit)
        points = card.figures(Layer.SELF) if card.own else {}
        return {new: points[old] for new, old in self.sent_as(unit).items() if old in points}

    def card_of(self, unit: str) -> Scorecard:
        """Return a unit's scorecard of the season."""
        stream = Scorecard.stream_id(self.season, unit)
        return Scorecard.folded(stream, self._histories(stream)[0])

    def groups_of(self, unit: str) -> dict[str, CriteriaGroup]:
        """Return what a paper may score as a whole: groups of several criteria, then the total."""
        groups = {}
        for table, issue in self._issues(unit):
            leaves = table.leaves(unit or None, issue)
            # The issue may have been voided.
            rows = table.sets[issue].criteria if issue in table.sets else ()
            for row in (row for row in rows if row.type is None):
                below = tuple(code for code in table.below(row.code, issue) if code in leaves)
                groups[row.code] = CriteriaGroup(row.name, below)
            groups[TOTAL_LINE] = CriteriaGroup("Tổng điểm", (*leaves,))
        return {code: group for code, group in groups.items() if group.covers[1:]}

    def card_with_groups(self, unit: str) -> Scorecard:
        """Return a unit's scorecard, ready to give the figure of each of `groups_of`."""
        card = self.card_of(unit)
        for code, group in self.groups_of(unit).items():
            if code not in card.groups and card.leaves.keys() >= {*group.covers}:
                card = card.knowing(code, group.covers)
        return card

    def is_nominated(self, unit: str, level: str) -> bool:
        """Return whether a unit is nominated for an award already."""
        return self._ledger.state(Award, self.season, unit).is_nominated(level)

    def figures_of(self, unit: str) -> Mapping[str, Decimal]:
        """Return the present points of a unit, by criterion."""
        card = self.card_of(unit)
        return card.figures(Layer.COUNCIL) if card.leaves else {}

    def sent_as(self, unit: str) -> dict[str, str]:
        """Map current criterion codes to those in the unit's last self-score, if named alike."""
        new_titles = self.titles(unit)
        return {
            new: old
            for table, issue in self._sent_under(unit)
            for old_titles in [table.titles(unit, issue)]
            for old, new in successors(old_titles, new_titles).items()
            if old_titles[old][0] == new_titles[new][0]
        }

    @cached_property
    def figures(self) -> Mapping[str, Decimal]:
        """Return the present points of the unit of the place, by criterion."""
        return self._card.figures(Layer.COUNCIL) if self._scored_unit else {}

    @cached_property
    def self_scored(self) -> Mapping[str, Decimal]:
        """Return what the unit of the place gave itself last, by criterion; empty before that."""
        return self.sent_by(self._scored_unit) if self._scored_unit else {}

    @cached_property
    def last_self_score(self) -> SelfScoreSubmitted | None:
        """Return what the unit of the place sent last, with its notes; None before that."""
        past = self._card.past if self._scored_unit else ()
        positions = [r.position for r in past if isinstance(r.facts, SelfScoreSubmitted)]
        events = self._ledger.journal.chosen(positions[-1:]) if positions else []
        return next((r.facts for r in events if isinstance(r.facts, SelfScoreSubmitted)), None)

    @cached_property
    def _card(self) -> Scorecard:
        return self._ledger.state(Scorecard, self.season, self._scored_unit)

    @property
    def forwarded(self) -> frozenset[str]:
        """Return the documents of criticism and reminder of the season, as they are printed."""
        return frozenset(document.printed for document in self.units_reprimanded)

    @cached_property
    def units_reprimanded(self) -> Mapping[DocumentRef, frozenset[str]]:
        """Return the units that each of these documents names."""
        units: dict[DocumentRef, frozenset[str]] = {}
        for batch in self._ledger.states(ReprimandBatch, self.season).values():
            for paper in batch.documents.values():
                units[paper.document] = units.get(paper.document, frozenset()).union(paper.units)
        return units
