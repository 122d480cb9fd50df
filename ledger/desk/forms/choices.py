"""Build the option lists (danh sách chọn) of a form, so that people pick names, not codes.

Each kind of thing that a field can name (see `ledger.kernel.fields.CodeOf`) has its list here;
`Choices._groups_of_kind` is the index. A list (`Names`) maps codes to labels. It holds only what
the user's role may touch, as far as that follows from the role; the command checks the rest.

The act is the form's command, its `offer` says when pages offer it, and the place is the codes in
its URL path (season, cluster, unit). A unit is a competing organisation, a cluster a group of
units, and a body any organisation. A clerk "enters" an act for another body. A card is a unit's
scorecard, a line or leaf a scored criterion, and a figure its points. A level is a kind of award,
and a batch a set of reprimand documents (papers).

Stream ids look like `scorecard/<season>/<unit>`, and `code(2)` is the part at index 2. `standing`
drops voided events, and a `reckoning` is a view of the journal at one point in time.
"""

from collections import Counter
from collections.abc import Callable, Collection, Container, Iterable, Mapping, Sequence
from datetime import date
from functools import cached_property
from itertools import count, islice
from textwrap import shorten
from typing import Any, NamedTuple

from ledger.acts.act import Action
from ledger.acts.awarding.results import ResultValidator
from ledger.acts.correcting.erasures import APPROVER_RIGHTS
from ledger.acts.correcting.errors import ABOVE_THE_LOCK
from ledger.acts.correcting.late_papers import may_be_late
from ledger.acts.correcting.requests import row_model
from ledger.acts.offering import IN_SESSION, offer_of
from ledger.acts.organising.new_codes import person_code
from ledger.acts.policy import LEADS, TABLE
from ledger.acts.rights import DELEGATED, Behalf, RightScope
from ledger.acts.scope import resolve
from ledger.acts.working_year.calendars import may_revoke
from ledger.aggregates.award import Award
from ledger.aggregates.award.terms import Authority
from ledger.aggregates.body import BodyKind
from ledger.aggregates.calendar_feed import CalendarAddressIssued, CalendarFeed
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.dispute.terms import OUTCOMES
from ledger.aggregates.matter import Matters
from ledger.aggregates.meeting import MeetingKind
from ledger.aggregates.meeting.terms import anonymous_member_label
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.reprimand import ReprimandBatch, ReprimandKind, batch_label
from ledger.aggregates.role_binding import RoleBinding
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import STAGES_WITH_RESULT, Layer
from ledger.aggregates.season import Season
from ledger.aggregates.year import ClusterYear
from ledger.aggregates.year.terms import VIET_DUTY
from ledger.desk.forms.adoptions import proposed_adoption, regulation_labels
from ledger.desk.forms.form_context import STREAMS, FormContext, Names
from ledger.desk.forms.known_documents import known_documents
from ledger.desk.forms.long_lists import under_headings
from ledger.desk.forms.meetings import meeting_kinds_for
from ledger.desk.forms.on_behalf import representable_bodies
from ledger.desk.forms.open_matters import is_matter_offered, is_past, units_with_open_matter
from ledger.inspection.signals.override_list import overrides_of_body
from ledger.inspection.signals.override_wording import describe_override
from ledger.kernel.actors import Actor, Role
from ledger.kernel.code_names import names_of
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.fields import NEW_CODE, marks_in
from ledger.kernel.terms import CouncilOrDistrict
from ledger.kernel.values import viet, viet_day, viet_signed
from ledger.ledger import Ledger
from ledger.projections.history import units_of
from ledger.questions.answer import reason_of
from ledger.questions.disagreements.dispute_list import arose_on
from ledger.questions.disagreements.disputed_facts import adverse_facts, ratings_of
from ledger.questions.disagreements.ties import has_open_tie
from ledger.questions.inspecting.proxy_entries import acts_entered_for
from ledger.questions.organising.directory import (
    NamesView,
    bodies_of_kinds,
    names_over_time,
    people,
)
from ledger.questions.organising.officials import with_official_qualifier
from ledger.questions.organising.persons import name_access_of, stored_names
from ledger.questions.owed.debts import debts
from ledger.questions.plain_words import reword_for_officials, role_with_workplace
from ledger.questions.working_year.calendar import calendar
from ledger.questions.working_year.duties import DUTIES_OUTSIDE_CALENDAR
from ledger.rulebook.eligibility import (
    condition_name,
    conditions_to_confirm,
    describe_condition_effect,
)
from ledger.rulebook.leadership import leaders_called
from ledger.rulebook.regulation import SHIPPED, regulation
from ledger.rulebook.steps import agrees_at_conference
from ledger.rulebook.total_line import code_prefix, is_total_only
from ledger.rulebook.unitemised import itemises_question, rest_of

MAX_EVENTS_OFFERED = 200
"""How many events a list offers at most, the latest first."""
_PASSED = "Đã qua bước này: chỉ ghi văn bản có ngày sớm hơn"
_QUOTE_LENGTH = 160
"""How many characters of an event's free text its label quotes."""


class ChoiceGroup(NamedTuple):
    """Choices under one heading; the heading is empty where there is one group only."""

    heading: str
    names: Names


WITHIN_UNIT: Mapping[str, tuple[str, ...]] = {
    "inspection": (Conduct.stream_template, "conduct.inspection-opened.v1"),
    "discipline": (Conduct.stream_template, "conduct.discipline-recorded.v1"),
    "prosecution": (Conduct.stream_template, "conduct.prosecution-recorded.v1"),
    "shortcoming": (Conduct.stream_template, "conduct.shortcoming-found.v1"),
    "replacement": (Conduct.stream_template, "conduct.condition-replaced.v1"),
    "matter": (Matters.stream_template, "matter.opened.v1"),
}
"""Things that a stream holds several of: the stream, and the topic of the event that begins one."""


class Choices(FormContext):
    """What one role may choose in the form of one act, at the place that the act concerns."""

    current_points_words = "đang có"
    """The words before a criterion's current points; correction forms override them."""

    def __init__(self, ledger: Ledger, actor: Actor, action: Action, place: Names) -> None:
        """Take the place as far as it is known: season, cluster, unit and so on, by code."""
        super().__init__(ledger, actor, action, place)
        if self.day:
            self.current_points_words = f"ngày {viet_day(self.day)} có"
        self._options_by_kinds: dict[tuple[str, ...], tuple[ChoiceGroup, ...]] = {}
        """Cached option lists by kinds, since every row of a long form needs the same ones."""
        self._cards_with_group_points: dict[str, Scorecard | None] = {}
        """Cache by unit: its scorecard if that has points for a whole group of criteria."""

    def on_day(self, day: date | None, units: Collection[str] = ()) -> Choices:
        """Return the choices for a document of `day` about `units`; see `ledger_on`."""
        if (ledger := self.ledger_on(day, units)) is self._ledger:
            return self
        choices = Choices(ledger, self._actor, self._action, self._place)
        choices.names_of_units = self.names_of_units
        return choices

    def options(self, *kinds: str) -> tuple[ChoiceGroup, ...]:
        """Return what can be chosen, in groups; none if the ledger has nothing of these kinds."""
        if kinds not in self._options_by_kinds:
            wanted_kinds = [
                kind for kind in kinds if len(kinds) == 1 or kind not in self._excluded_kinds()
            ]
            if self.records_session:
                wanted_kinds.sort(key=lambda kind: kind != "member")
            groups = (
                group
                for kind in wanted_kinds
                for group in self._groups_of_kind(kind)
                if group.names
            )
            self._options_by_kinds[kinds] = tuple(groups)
        return self._options_by_kinds[kinds]

    def span_all_clusters(self, unit_codes: Collection[str]) -> bool:
        """Return whether the units touch every cluster with scorecards, and there are several."""
        # Here and below: a unit's first cluster is the one that it belongs to in this season.
        homes = {unit: member.clusters[:1] for unit, member in self._directory.units.items()}
        scored_clusters = {cluster for unit in self._stages for cluster in homes.get(unit, ())}
        touched_clusters = {cluster for unit in unit_codes for cluster in homes.get(unit, ())}
        return len(scored_clusters) > 1 and scored_clusters <= touched_clusters

    def criteria_for(self, unit: str, *, all_clusters: bool) -> tuple[ChoiceGroup, ...]:
        """Return the criteria to offer in a row about `unit`.

        If the command accepts units of other clusters, such a unit gets its own cluster's
        criteria.
        """
        _, units = self._directory
        home_cluster = units[unit].clusters[:1] if unit in units else ()
        is_here = unit in self._cluster_units or not (home_cluster or all_clusters)
        if is_here or not self._action.offer.names_outsiders:
            return self.options("criterion")
        return tuple(
            group for code in home_cluster or self._clusters() for group in self._criteria_in(code)
        )

    def _criteria_in(self, cluster: str) -> tuple[ChoiceGroup, ...]:
        if (key := ("criterion", cluster)) not in self._options_by_kinds:
            cluster_choices = Choices(
                self._ledger, self._actor, self._action, self._place | {"cluster": cluster}
            )
            name = self._directory.clusters[cluster].name
            self._options_by_kinds[key] = tuple(
                ChoiceGroup(", ".join(filter(None, (name, group.heading))), group.names)
                for group in cluster_choices.options("criterion")
            )
        return self._options_by_kinds[key]

    def reprimands_from(self, batch: str) -> tuple[ChoiceGroup, ...]:
        """Return the reprimands, one batch first: each batch numbers its documents anew."""
        heading = _BATCH.format(batch_label(batch))
        return tuple(sorted(self.options("reprimand"), key=lambda group: group.heading != heading))

    def absent_kinds(self) -> frozenset[str]:
        """Return the kinds of things of which the season has none yet."""
        histories = self._ledger.journal.below(
            Conduct.stream_prefix(self.season), Matters.stream_prefix(self.season)
        )
        topics = {event.topic for history in histories.values() for event in standing(history)}
        absent_in_units = {kind for kind, (_, topic) in WITHIN_UNIT.items() if topic not in topics}
        absent_streams = {
            kind
            for kind, prefix in STREAMS.items()
            if not self._ledger.journal.streams(prefix.format(season=self.season))
        }
        return frozenset(absent_in_units | absent_streams)

    def filter_by_stage(
        self, groups: Sequence[ChoiceGroup], chosen_units: Container[str] = ()
    ) -> tuple[ChoiceGroup, ...]:
        """Filter out the units whose scorecard is at a stage that refuses the command.

        `chosen_units` always stay. If no unit is left, all stay: the command then says why it
        refuses.
        """
        if not self.season or not self.stages:
            return tuple(groups)
        return _filter_groups(
            groups, lambda unit: unit in chosen_units or self.is_stage_allowed(unit)
        )

    def without_always_refused(self, groups: Sequence[ChoiceGroup]) -> tuple[ChoiceGroup, ...]:
        """Filter out options that `role.end`, `cluster.admit` or `cluster.merge` always refuse."""
        act, place_cluster = self._action.name, self._place.get("cluster")
        if act == "role.end":
            return _filter_groups(groups, {body for body, _ in self._past_roles}.__contains__)
        if place_cluster is None or act not in {"cluster.admit", "cluster.merge"}:
            return tuple(groups)
        clusters = self._ledger.states(Cluster)
        if act == "cluster.merge":
            ended_clusters = {code for code, cluster in clusters.items() if cluster.to_day}
            refused_codes = {place_cluster, *ended_clusters}
        else:
            first_day = (place_cluster in clusters and clusters[place_cluster].from_day) or date.min
            refused_codes = _members_ever_since(first_day, clusters.values())
        return _filter_groups(groups, lambda code: code not in refused_codes)

    @cached_property
    def _past_roles(self) -> list[tuple[str, str]]:
        """Return the roles that the person of the place has or had, as body and role."""
        state = self._ledger.state(RoleBinding, self._place.get("person", ""))
        return [(binding.what.body, binding.what.role.value) for binding in state.bindings]

    def filter_ready(self, name: str, groups: Sequence[ChoiceGroup]) -> tuple[ChoiceGroup, ...]:
        """Filter the options for the path parameter `name` to those ready for the command."""
        if name == "unit":
            fit = self._units_concerned()
            ready = (
                self.filter_by_stage(groups)
                if fit is None
                else _filter_groups(groups, fit.__contains__)
            )
            ready_units = {unit for group in ready for unit in group.names}
            passed_units = {
                unit: unit_name
                for group in groups
                for unit, unit_name in group.names.items()
                if unit not in ready_units and self._takes_late_document(unit)
            }
            return (*ready, ChoiceGroup(_PASSED, passed_units)) if passed_units else ready
        if name not in STREAMS and name not in WITHIN_UNIT:
            return tuple(groups)
        ledger, act = self._ledger, self._action.name
        return _filter_groups(
            groups, lambda code: is_matter_offered(ledger, act, {**self._place, name: code})
        )

    def _takes_late_document(self, unit: str) -> bool:
        """Return whether a unit is past this step, and the role may still record it at its day."""
        if self._actor.role not in ABOVE_THE_LOCK or not may_be_late(self._action):
            return False
        if self._action.offer.levels is Award.is_open:
            award = self._awards.get(unit)
            return award is not None and any(map(award.is_granted, award.decisions))
        return bool(self.stages) and is_past(self._stages.get(unit, "EMPTY"), self.stages)

    def _units_concerned(self) -> Container[str] | None:
        """Return the units with an award or case for the command to act on; None if any will do."""
        act = self._action.name
        if "unit" not in self._action.parameters:
            return None
        if (offer := self._action.offer).follows_award:
            ready = {unit for unit, award in self._awards.items() if offer.has_level(award)}
            return ready | {unit for unit, _ in self._owed_awards()}
        last_parameter_type = self._action.hints[self._action.parameters[-1]]
        opens_new_case = NEW_CODE in marks_in(last_parameter_type, object)
        return None if opens_new_case else units_with_open_matter(self._ledger, act, self.season)

    @property
    def blocking_stage(self) -> str:
        """Return the stage of the place's scorecard if it refuses the act; else empty."""
        unit = self._place.get("unit", "") if "unit" in self._action.parameters else ""
        is_refused = unit and self.stages and not self.is_stage_allowed(unit)
        return self._stages.get(unit, "EMPTY") if is_refused else ""

    @cached_property
    def documents(self) -> Names:
        """Return the citations of the `known_documents`, by the SHA-256 of their files."""
        documents = known_documents(self._ledger, self._actor)
        return {address: document.printed for address, document in documents.items()}

    @property
    def scorers(self) -> Names:
        """Return labels for the generic scorers: the unit itself, its head, the standing body.

        The head is left out if the regulation has no review.
        """
        names = {code: leaders_called(name, self.cluster_kind) for code, name in _SCORERS.items()}
        if not self.rules.scoring.review:
            del names["HEAD"]
        return names if self.rules.scoring.self else names | {"SELF": "Nơi chấm điểm đơn vị"}

    def adoption(self, wanted_id: str) -> tuple[str, date] | None:
        """Return the regulation that the season most likely adopts, and from which day."""
        return proposed_adoption(self._ledger, self.season, wanted_id)

    def result_list(self) -> ResultValidator:
        """Return the checker for a list of results that is entered today."""
        return ResultValidator(self._ledger, self._ledger.today())

    def _excluded_kinds(self) -> tuple[str, ...]:
        """Return the kinds to leave out: bodies in an act on units, units in an act on bodies."""
        return {"unit": ("body",), "body": ("unit",)}.get(self._action.name.partition(".")[0], ())

    def names(self, *kinds: str) -> dict[str, str]:
        """Return the choices of some kinds as names by code, without their groups."""
        return {code: name for group in self.options(*kinds) for code, name in group.names.items()}

    def code_names(self, hint: Any) -> Names:  # noqa: ANN401 — any annotation
        """Return the names of the codes that a field takes, as far as the role can use them."""
        names = names_of(hint)
        accepted_codes = self._accepted_codes(names)
        if names.keys() & {"DISTRICT", "CITY"}:
            names = {code: self._name_in_regulation(code, name) for code, name in names.items()}
        return {code: name for code, name in names.items() if code in accepted_codes} or names

    def _name_in_regulation(self, code: str, name: str) -> str:
        """Return the name that the regulation gives to a role or a kind of body, if it has one."""
        local_name = Role(code).called(self.rules.names) if code in Role.__members__ else name
        return local_name if local_name in self.rules.names.values() else name

    def _accepted_codes(self, names: Names) -> Container[str]:
        """Recognise an enumeration by `names`; return the codes that the role may use here."""
        act, role = self._action.name, self._actor.role
        if names == names_of(MeetingKind):
            return self._meeting_kinds()
        if names == names_of(Authority):  # who grants an award
            if role in {Role.CITY, Role.DISTRICT}:  # an authority can name only itself
                return {role.value}
            return {"CITY", "DISTRICT", *(award.granted_by for award in self.rules.awards)}
        if names == names_of(Role) and act in {"role.end", "erasure.order"}:
            approver_roles = {right.role.value for right in APPROVER_RIGHTS if right.role}
            return {name for _, name in self._past_roles} if act == "role.end" else approver_roles
        if names == names_of(CouncilOrDistrict) and act == "award.return-proposal":
            return names.keys() - {role.value}
        dispute = self._place.get("dispute") if names == OUTCOMES else None
        is_tied = dispute and has_open_tie(self._ledger.reckoning(), self.season, dispute)
        return names.keys() - {"STANDS"} if is_tied else names  # a tie has no result to stand

    def _meeting_kinds(self) -> Container[str]:
        """Return the kinds of meeting that the role may record under the season's regulation."""
        role = Role.HEAD if self.is_clerk_only else self._actor.role  # a clerk enters a head's
        kinds = meeting_kinds_for(role) if self.rules.scoring.review else frozenset(MeetingKind)
        agrees_beforehand = self.rules.scoring.agreed and not agrees_at_conference(self.rules)
        return kinds if agrees_beforehand else kinds - {MeetingKind.PREPARATORY}

    def _levels(self, *, requestable: bool = False) -> Names:
        """Return the regulation's awards, narrowed to those on which the command can act now."""
        offer, rules = self._action.offer, self.rules
        names = {
            code: rules.award_name(code)
            for code in (rules.requestable if requestable else rules.rank)
        }
        is_possible = offer.levels  # tests one level of a unit; None if the command takes any
        unit_awards = self._awards.get(self._place.get("unit", "")) if is_possible else None
        if unit_awards is None or is_possible is None:
            return names
        recorded_names = {
            event.facts.level: event.facts.display_names.award(event.facts.level)
            for event in unit_awards.past
        }
        all_names = recorded_names | names if offer.accepts_earlier_rules else names
        unit = unit_awards.code(2)
        possible_codes = {
            code
            for code in all_names
            if is_possible(unit_awards, code) or (unit, code) in self._owed_awards()
        }
        return {code: all_names[code] for code in rules.in_order(possible_codes)} or names

    def _owed_awards(self) -> set[tuple[str, str | None]]:
        """Return the (unit, award level) pairs with an outstanding duty that this command meets."""
        ledger, action = self._ledger, self._action
        open_debts = (
            debts(ledger.reckoning(), self.season, self.today)
            if action.offer.only_for_duty_of
            else ()
        )
        return {
            (debt.unit, debt.level)
            for debt in open_debts
            for way in debt.ways
            if way.act == action.name
        }

    def event_labels(self, *topics: str) -> Names:
        """Return labels of the latest valid events of some topics, by position, latest first.

        A label quotes the author's reason, and names the unit unless the form is about one unit.
        """
        units = {} if self._place.get("unit") else self.names("unit")
        cluster = self._place.get("cluster")

        def is_in_scope(stream: str) -> bool:
            if units and stream.startswith(_PER_UNIT_STREAMS) and _subject_of(stream) not in units:
                return False
            return _subject_of(stream) == cluster if cluster and ClusterYear.owns(stream) else True

        positions = [
            recorded.position
            for stream, history in self._ledger.journal.below(*self._prefixes(topics)).items()
            if is_in_scope(stream)
            for recorded in standing(history)
            if recorded.topic.startswith(topics)
        ]
        latest = self._ledger.journal.events_at(sorted(positions)[-MAX_EVENTS_OFFERED:])
        return {
            str(event.position): self._unit_prefix(event, units)
            + self._numbered_label(event)
            + self._quoted_reason(event)
            for event in sorted(latest, key=lambda event: -event.position)
        }

    def contestable_events(self) -> tuple[ChoiceGroup, ...]:
        """Return by unit the events that an eligibility dispute can contest; own unit first."""
        reckoning = self._ledger.reckoning()
        units = self.names("unit")
        own_unit = self._place.get("on_behalf_of", self._actor.body).partition(":")[0]
        labels: dict[str, dict[str, str]] = {
            unit: {} for unit in (own_unit, *units) if unit in units
        }
        for fact in (
            *adverse_facts(reckoning, self.season, units),
            *ratings_of(reckoning, self.season, units),
        ):
            for unit in labels.keys() & units_of(fact):
                labels[unit][str(fact.position)] = f"{units[unit]}: {self._describe_event(fact)}"
        for paper in self.reprimands_of(*units):
            if paper.withdrawal is not None or paper.unit not in labels:
                continue
            # One event can forward several reprimands of a unit; its label lists them all.
            unit_labels, position = labels[paper.unit], str(paper.forwarded)
            before = (
                f"{unit_labels[position]}; "
                if position in unit_labels
                else f"{units[paper.unit]}: phê bình, nhắc nhở tại "
            )
            unit_labels[position] = before + paper.document.printed
        return tuple(ChoiceGroup(units[unit], facts) for unit, facts in labels.items() if facts)

    def with_leader_titles(self, text: str) -> str:
        """Return the text with leaders' titles adapted to the place: a cluster or a block."""
        return leaders_called(text, self.cluster_kind)

    def group_events(self, events: Names) -> tuple[ChoiceGroup, ...]:
        """Return a long list of events by unit, that of the place first; others by their kind."""
        units = {code: unit.name for code, unit in self._directory.units.items()}

        def headings() -> Names:
            by_position = {}
            for recorded in self._ledger.journal.events_at([int(position) for position in events]):
                kind, *codes = recorded.stream.split("/")
                unit = units.get(codes[1]) if kind in _PER_UNIT_STREAMS else None
                heading = unit or recorded.facts.short_label
                by_position[str(recorded.position)] = heading[:1].upper() + heading[1:]
            return by_position

        own_heading = units.get(self._place.get("unit", ""))
        groups = (ChoiceGroup(*part) for part in under_headings(events, headings))
        return tuple(sorted(groups, key=lambda group: group.heading != own_heading))

    def _party_organisations(self) -> list[ChoiceGroup]:
        parts = under_headings(self._organisations(), self._clusters_of_organisations)
        return [ChoiceGroup(*part) for part in parts]

    def _clusters_of_organisations(self) -> Names:
        """Return for each party organisation the cluster of a unit that it covers or covered."""
        clusters, units = self._directory
        cluster_names = {}
        for code, organisation in self._ledger.states(PartyOrganisation).items():
            for coverage in organisation.coverages:
                unit = units.get(coverage.what)
                for cluster in () if unit is None else unit.clusters:
                    if cluster in clusters:
                        cluster_names[code] = clusters[cluster].name
        return cluster_names

    def _unit_prefix(self, recorded: AnyRecorded, units: Names) -> str:
        kind, *codes = recorded.stream.split("/")
        return f"{units[codes[1]]}: " if kind in _PER_UNIT_STREAMS and codes[1] in units else ""

    def _quoted_reason(self, recorded: AnyRecorded) -> str:
        text = " ".join((reason_of(recorded.facts) or "").split())
        return f": «{shorten(text, _QUOTE_LENGTH, placeholder='…')}»" if text else ""

    def event_label(self, position: str) -> Names:
        """Return one event's label by its position; empty if no event has that position."""
        events = self._ledger.journal.events_at([int(position)]) if position.isdecimal() else []
        return {str(event.position): self._numbered_label(event) for event in events}

    def _describe_event(self, recorded: AnyRecorded) -> str:
        """Return an event in words, with names and its day."""
        subjects = recorded.stream.split("/")[1:]
        words = reword_for_officials(
            recorded.facts.words(), self._names, recorded.on, context_codes=subjects
        )
        day = viet_day(recorded.on)
        return words if day in words else f"{words}, {day}"

    def _numbered_label(self, recorded: AnyRecorded) -> str:
        return f"{self._describe_event(recorded)} (số {recorded.position})"

    @cached_property
    def _names(self) -> NamesView:
        return names_over_time(self._ledger, None, None)

    def _prefixes(self, topics: Sequence[str]) -> Iterable[str]:
        """Yield the narrowest stream prefixes under which the place's events of `topics` are."""
        season = self.season
        for kind in dict.fromkeys(topic.partition(".")[0] for topic in topics):
            if kind == "cluster":
                yield Cluster.stream_id(self._place.get("cluster", ""))
            elif kind in {"unit", "body", "council", "party-organisation", "season", "results"}:
                yield f"{kind}/"
            elif kind:
                unit = self._place.get("unit", "") if kind in _PER_UNIT_STREAMS else ""
                yield f"{kind}/{season}/{unit}"
            else:  # the empty topic matches every event
                yield from (f"{unit_kind}/{season}/" for unit_kind in _PER_UNIT_STREAMS)

    def _groups_of_kind(self, kind: str) -> Sequence[ChoiceGroup]:
        grouped_lists = {
            "unit": self._units,
            "reprimand": self._reprimands,
            "member": self._council_members,
            "organisation": self._party_organisations,
        }
        if kind in grouped_lists:
            return grouped_lists[kind]()
        if kind == "criterion" and (groups := self.scorable_groups):
            return [ChoiceGroup("", self._criteria()), ChoiceGroup(_AS_A_WHOLE, groups)]
        if kind in WITHIN_UNIT:
            return [ChoiceGroup("", self._names_within_unit(kind))]
        if kind in STREAMS:
            return [ChoiceGroup("", self._streams(kind))]
        lists: Mapping[str, Callable[[], Names]] = {
            "season": lambda: self._seasons,
            "cluster": lambda: {} if self.records_session else self._clusters(),
            "council": lambda: self._council_names,
            "body": lambda: self._registers["body"],
            "behalf": self._represented_bodies,
            "entry": self._entries,
            "person": self._registered_persons
            if self._action.name == "person.erase"
            else self._persons,
            "criterion": self._criteria,
            "group": self._criteria_groups,
            "award": self._levels,
            "requestable-award": lambda: self._levels(requestable=True),
            "grade": lambda: {grade.code: grade.name for grade in self.rules.grades},
            "dossier-item": self._dossier_items,
            "condition": self._conditions,
            "matter-kind": lambda: {m.code: m.name for r in SHIPPED for m in regulation(r).matters},
            "duty": self._duties,
            "calendar-address": self._addresses,
            "regulation": lambda: regulation_labels(self._ledger, self._place.get("season", "")),
            "act": lambda: {a: row.says for a, row in TABLE.items() if DELEGATED in row.may},
            "scorer": lambda: {
                **self.scorers,
                **self._registers["body"],
                **({} if self.rules.is_shipped else self.names("unit")),
            },
        }
        headings = {"body": "Cơ quan", "council": "Hội đồng"}
        return [ChoiceGroup(headings.get(kind, ""), lists[kind]())]

    @cached_property
    def _right_scope(self) -> RightScope:
        """Return the scope of the role's right to the command, such as `unit` or `ledger`."""
        return next((r.scope for r in self.rights if r.role is self._actor.role), "ledger")

    def _only_own(self, names: Names, own: Sequence[str]) -> Names:
        """Return the names whose codes are in `own`; all of them if `own` is empty."""
        return {code: name for code, name in names.items() if not own or code in own}

    def _units(self) -> list[ChoiceGroup]:
        """Return the units by cluster; those of the act's own cluster come first."""
        clusters, units = self._directory
        if self._right_scope == "unit":
            names = {code: unit.name for code, unit in units.items() if code == self._actor.body}
            return [ChoiceGroup("", names)]
        if self._action.name == "dispute.notify" and "dispute" in self._place:
            names = {code: units[code].name for code in self.members_of_dispute if code in units}
            return [ChoiceGroup("", names)]
        allowed_clusters = self._clusters()
        own_cluster = self._cluster_of_place()
        if own_cluster and own_cluster in allowed_clusters and self._is_on_members:
            members = self._member_names(own_cluster)
            return [ChoiceGroup(clusters[own_cluster].name, members)]
        order = sorted(allowed_clusters, key=lambda cluster: cluster != own_cluster)
        groups = [
            ChoiceGroup(
                clusters[cluster].name,
                {code: unit.name for code, unit in units.items() if cluster in unit.clusters[:1]},
            )
            for cluster in order
        ]
        in_no_cluster = {code: unit.name for code, unit in units.items() if not unit.clusters}
        return [*groups, ChoiceGroup("Chưa thuộc cụm, khối nào", in_no_cluster)]

    def _cluster_of_place(self) -> str | None:
        """Return the cluster that the place names, or else that of the place's unit."""
        clusters, units = self._directory
        cluster = self._place.get("cluster")
        if cluster or self._place.get("unit") not in units:
            return cluster
        unit_clusters = units[self._place["unit"]].clusters
        return next((code for code in unit_clusters if code in clusters), None)

    def _member_names(self, cluster: str) -> Names:
        """Return a cluster's units; for an act in a season, only those on that season's roster."""
        units = self._directory.units
        members = {code: unit.name for code, unit in units.items() if cluster in unit.clusters}
        if "season" not in self._action.parameters or not self.season:
            return members
        place = {"season": self.season, "cluster": cluster}
        roster = resolve(self._ledger, place, self.today, strict=False).roster
        return {unit: name for unit, name in members.items() if unit in roster}

    @property
    def _is_on_members(self) -> bool:
        """Return whether the act is on a cluster, and refuses units that are not its members."""
        return "cluster" in self._action.parameters and not self._action.offer.names_outsiders

    @cached_property
    def behalf(self) -> Behalf | None:
        """Return for whom the role may submit the act; None if only for itself."""
        if self.enterable_bodies:
            return Behalf(required=self.is_clerk_only)
        return next((r.behalf for r in self.rights if r.role is self._actor.role), None)

    @property
    def reviewed_units(self) -> list[str]:
        """Return the units whose review is complete and whose scores are not agreed yet."""
        return [unit for unit in self.names("unit") if self._stages.get(unit) == "REVIEWED"]

    @property
    def early_result_units(self) -> list[str]:
        """Return the units that have a result of the review, as long as others still lack one."""
        stages = {unit: self._stages.get(unit) for unit in self.names("unit")}
        ready = [unit for unit, stage in stages.items() if stage in STAGES_WITH_RESULT]
        unfinished_stages = {*stages.values()} - {*STAGES_WITH_RESULT, "MISSING"}
        return ready if unfinished_stages else []

    def bodies_of(self, kind: BodyKind) -> list[str]:
        """Return the names of the registered bodies of a kind."""
        return [*bodies_of_kinds(self._ledger, (kind,)).values()]

    def _represented_bodies(self) -> Names:
        """Return the bodies for which the role may submit the act."""
        if self.behalf is None or self.enterable_bodies:
            return self.enterable_bodies
        kinds = self.behalf.kinds or tuple(BodyKind)
        bodies = bodies_of_kinds(self._ledger, kinds)
        with_council = self.behalf.allows_council or not self.behalf.kinds
        bodies |= self._council_names if with_council else {}
        # Acting for a cluster's head or deputy needs a field in which to cite their document.
        if self._heads_may_submit and self._own_paper:
            bodies = (
                representable_bodies(self._ledger, self._actor, self._action.name, self._place)
                | bodies
            )
        return bodies

    def _entries(self) -> Names:
        """Return the entries made for the actor's organisation, and overrides of it, by position.

        Those to which it has already objected are left out.
        """
        acts = acts_entered_for(self._ledger, self._actor.body)
        unopposed_events = self._ledger.journal.events_at(
            [a.event.position for a in acts if not a.is_contested]
        )
        reckoning, actor = self._ledger.reckoning(), self._actor
        overrides = overrides_of_body(reckoning, reckoning.states(Season), actor.body, [actor.role])
        labels = {}
        for override in overrides:
            if all(objection.by.body != actor.body for objection in override.objections):
                position = override.event.position
                labels[str(position)] = f"Ghi đè: {describe_override(override)} (số {position})"
        for event in reversed(unopposed_events):
            labels[str(event.position)] = self._numbered_label(event)
        return labels

    @property
    def _council_names(self) -> dict[str, str]:
        return {**self._only_own(self._registers["council"], self._councils)}

    def _registered_persons(self) -> Names:
        """Return the persons whose names the council's register holds, with or without a role."""
        viewer = name_access_of(self._ledger, self._actor.person, self._ledger.today())
        names = stored_names(self._ledger, self._place.get("council", ""), viewer)
        return {person: f"{name} ({person})" for person, name in names.items()}

    def _persons(self, role: Role | None = None) -> Names:
        """Return role holders, or only those of `role`, each labelled with the roles held."""
        _, units = self._directory
        names = {code: unit.name for code, unit in units.items()} | self._registers["body"]
        names |= self._registers["council"]
        labels = {}
        for holder in people(self._ledger):
            if holder.roles and (
                role is None or any(held_role.role is role for held_role in holder.roles)
            ):
                titles = (
                    role_with_workplace(
                        held_role.role.viet, names.get(held_role.body, held_role.body)
                    )
                    for held_role in holder.roles
                )
                labels[holder.person] = with_official_qualifier(
                    self._ledger,
                    "; ".join(dict.fromkeys(titles)),
                    holder.person,
                    self._actor.person,
                )
        return labels

    def _council_members(self) -> list[ChoiceGroup]:
        """Return who can be a member of the council: persons, or the bodies that they come from."""
        bodies = self._registers["body"] if self._councils else {}
        viewer = name_access_of(self._ledger, self._actor.person, self._ledger.today())
        registers = (stored_names(self._ledger, council, viewer) for council in self._councils)
        members = {
            code: name
            for register in registers
            for code, name in register.items()
            if anonymous_member_label(code)
        }
        return [
            ChoiceGroup("Thành viên Hội đồng", {**members, **self._persons(Role.COUNCIL)}),
            ChoiceGroup("Cơ quan có người là thành viên Hội đồng", bodies),
        ]

    def _duties(self) -> Names:
        """Return by code the names of the duties that a reminder to the cluster can be about."""
        if "cluster" not in self._place:
            return {}
        names = {}
        for duty in calendar(self._ledger, self.season, self._place["cluster"]).duties:
            code = duty.duty.partition("/")[0] if duty.unit else duty.duty
            names[code] = duty.name
        return {
            **names,
            **{code: VIET_DUTY[code].capitalize() for code in sorted(DUTIES_OUTSIDE_CALENDAR)},
        }

    def _streams(self, kind: str) -> Names:
        """Return labels of the disputes, complaints, meetings or batches that the role may pick."""
        prefix = STREAMS[kind].format(season=self.season)
        labels = self._stream_labels(prefix, self._describe_event)
        if kind == "meeting":
            labels = {code: labels[code] for code in self._meetings_since if code in labels}
        if kind == "meeting" and self.records_session:
            meeting_kinds = self._stream_labels(
                prefix, lambda event: getattr(event.facts, "kind", "")
            )
            # In its own right the role records council sessions; otherwise, the other meetings.
            wants_sessions = any(right.role is self._actor.role for right in self.rights)
            return {
                code: label
                for code, label in labels.items()
                if (meeting_kinds[code] == "COUNCIL") is wants_sessions
            }
        if kind == "batch":
            changes_unit_points = self.one_unit and "amount" in self._action.body.model_fields
            return (self._batches_of_unit() or labels) if changes_unit_points else labels
        if self._actor.role not in {Role.MEMBER, *LEADS}:
            return labels
        # Units and their cluster's leaders may pick only what belongs to their own clusters.
        of_season = {"season": self.season}
        own_clusters = self._clusters()
        today = self._ledger.today()
        return {
            code: label
            for code, label in labels.items()
            if resolve(self._ledger, {**of_season, kind: code}, today, strict=False).cluster
            in own_clusters
        }

    def _batches_of_unit(self) -> Names:
        """Return the batches that name the unit of the place, each with those papers."""
        by_batch: dict[str, list[str]] = {}
        for paper in self.reprimands_of(self.one_unit):
            if paper.season == self.season:
                by_batch.setdefault(paper.batch, []).append(paper.document.printed)
        return {
            code: f"{batch_label(code)} ({', '.join(papers)})" for code, papers in by_batch.items()
        }

    @property
    def _meetings_since(self) -> Iterable[str]:
        """Return the meetings that the command can name, without sessions before its dispute."""
        if self._action.offer.meetings != IN_SESSION or "dispute" not in self._place:
            return self._meetings
        first_day = arose_on(
            self._ledger, self._ledger.state(Dispute, self.season, self._place["dispute"])
        )
        return [
            code
            for code, meeting in self._meetings.items()
            if meeting.held_on and meeting.held_on >= first_day
        ]

    def _addresses(self) -> Names:
        """Return labels of the calendar addresses that the role may revoke, by secret's hash."""
        stream = CalendarFeed.stream_id(self.season, self._place.get("cluster"))
        history = self._ledger.journal.history(stream)
        in_use = dict(CalendarFeed.folded(stream, history).in_use)
        issue_events = (
            event for event in standing(history) if isinstance(event.facts, CalendarAddressIssued)
        )
        return {
            event.facts.secret_sha256: self._numbered_label(event)
            for event in issue_events
            if event.facts.secret_sha256 in in_use
            and may_revoke(self._actor, event.facts.issued_to)
        }

    def _names_within_unit(self, kind: str) -> Names:
        template, topic = WITHIN_UNIT[kind]
        if "unit" not in self._place:
            return {}
        stream = template.format(season=self.season, unit=self._place["unit"])
        return {
            recorded.facts.code: self._describe_event(recorded)
            for recorded in standing(self._ledger.journal.history(stream))
            if recorded.topic == topic
        }

    def _criteria(self) -> Names:
        return {code: self.criterion_label(code) for code in self.leaves}

    def criterion_label(self, code: str, unit: str = "") -> str:
        """Return a criterion's name and maximum, with the points of the form's unit, if any.

        `unit` selects whose version of the criterion is named. Without it, the label also lists
        the units for which the code means another criterion.
        """
        leaf = (self.leaves_of(unit).get(code) if unit else None) or self.leaves[code]
        figure = self.figures.get(code)
        most = f"{'trừ ' if leaf.type == 'penalty' else ''}tối đa {viet(leaf.max)}"
        now = "" if figure is None else f", {self.current_points_words} {viet(figure)}"
        others = ""
        for name, units in ({} if unit else self.other_meanings.get(code, {})).items():
            unit_names = ", ".join(self.names_of_units.get(other, other) for other in units)
            others += f"; với {unit_names} là «{name}»"
        return f"{code_prefix(code, '. ')}{leaf.name} ({most}{now}){others}"

    @cached_property
    def scorable_groups(self) -> Names:
        """Return the criteria groups and the total, if the command accepts points for them."""
        body = self._action.body
        rows = filter(None, (row_model(field.annotation) for field in body.model_fields.values()))
        sets_points = any("itemises" in model.model_fields for model in (body, *rows))
        if not (sets_points or self.act == "dispute.raise") or is_total_only(self.leaves):
            return {}
        card = self.card_with_groups(self.one_unit) if self.one_unit else None
        names = {}
        for code, group in self.groups_of(self.one_unit).items():
            figure = card.figure(code, Layer.COUNCIL) if card else None
            now = "" if figure is None else f" ({self.current_points_words} {viet(figure)})"
            names[code] = code_prefix(code, ". ") + group.name + now
        return {code: name for code, name in names.items() if code not in self.leaves}

    def itemising_question(self, unit: str, code: str) -> str:
        """Return the question whether a change is already in its group's points, or "".

        It is needed where points were stated for a whole group without a breakdown by criterion.
        """
        code = (self.disputed_code if self.act == "dispute.settle" else code) or ""
        if unit and unit not in self._cards_with_group_points:
            self._cards_with_group_points[unit] = (
                self.card_with_groups(unit) if self.card_of(unit).groups else None
            )
        card = self._cards_with_group_points.get(unit)
        if not card or not code:
            return ""
        for group in card.unitemised_groups(code, Layer.COUNCIL):  # only the first is asked about
            return itemises_question(group, viet_signed(self.figures_of(unit)[rest_of(group)]))
        return ""

    def name_of_line(self, unit: str, code: str) -> str:
        """Return the name of a unit's criterion, of a group of them, or of the total."""
        line = self.leaves_of(unit).get(code) or self.groups_of(unit)[code]
        return code_prefix(code, ". ") + line.name

    def new_code(self, act: str, today: date | None = None, *, nth: int = 0) -> str:
        """Return a free code for something new, such as TT-02 after TT-01.

        `act` is the name of a command, or of the path parameter or list field that holds the
        code. `nth` skips that many free codes, for the rows of a list.
        """
        if act == "batch" and today:
            return self.free_batch(f"{today.year}-{today.month:02d}")
        if act == "person":
            return person_code()
        if act == "season.open":
            years = map(str, count(self._ledger.today().year))
            used_codes = {*self._used_codes("season")}
            return next(year for year in years if year not in used_codes)
        offer = self._action.offer if act == "new" else offer_of(act)
        default_numbering = (
            (offer.code_prefix, offer.creates[0]) if offer.code_prefix else ("MOI", "")
        )
        prefix, kind = _NUMBERED_PARTS.get(act, default_numbering)
        if not (used_codes := {*self._used_codes(kind)}):  # each row of a long list asks
            return f"{prefix}-{nth + 1:02d}"
        candidates = (f"{prefix}-{number:02d}" for number in count(1))
        free_codes = (code for code in candidates if code not in used_codes)
        return next(islice(free_codes, nth, None))

    def free_batch(self, code: str) -> str:
        """Return the code of a new batch: this one, or the next of its month if it is taken.

        What is forwarded later in a month is a batch of its own, such as 2024-11-2.
        """
        used_codes = {*self._used_codes("batch")}
        if code not in used_codes:
            return code
        month = code[:7]
        candidates = (f"{month}-{number}" for number in count(2))
        return next(candidate for candidate in candidates if candidate not in used_codes)

    def _used_codes(self, kind: str) -> Iterable[str]:
        """Yield the codes already used for a kind of thing, including voided ones."""
        if kind in WITHIN_UNIT:
            template, _ = WITHIN_UNIT[kind]
            stream = template.format(season=self.season, unit=self._place.get("unit", ""))
            for recorded in self._ledger.journal.history(stream):
                yield getattr(recorded.facts, "code", "")
            return
        if not kind:
            return
        prefix = STREAMS.get(kind, f"{kind}/").format(season=self.season)
        yield from (
            stream_id.rpartition("/")[2] for stream_id in self._ledger.journal.streams(prefix)
        )

    def _criteria_groups(self) -> Names:
        return {
            group.code(3): _GROUP.format(len(group.sets[group.latest_version].criteria))
            for group in self._sets
        }

    def _reprimands(self) -> list[ChoiceGroup]:
        """Return the documents of criticism and reminder by batch."""
        groups = []
        for batch in self._ledger.states(ReprimandBatch, self.season).values():
            if self._place.get("batch") in {None, batch.code(2)}:
                papers = {code: entry.document.printed for code, entry in batch.documents.items()}
                titles = Counter(papers.values())  # a letter with two kinds stands twice
                for code in (code for code in papers if titles[papers[code]] > 1):
                    papers[code] += f" ({names_of(ReprimandKind)[batch.documents[code].kind]})"
                groups.append(ChoiceGroup(_BATCH.format(batch_label(batch.code(2))), papers))
        return groups

    def _conditions(self) -> Names:
        """Return the conditions to confirm for a unit, each with its effect and quoted clause."""
        rules, labels = self.rules, {}
        for condition in conditions_to_confirm(rules):
            effect = describe_condition_effect(condition, rules)
            text = rules.clause(condition.clause).text
            summary = condition_name(condition) + (f": {effect}" if effect else "")
            quotation = f": «{text}»" if text else ""
            labels[condition.code] = f"{summary} ({rules.citation(condition.clause)}{quotation})"
        return labels

    def _dossier_items(self) -> Names:
        return {item.code: item.name for item in self.guidance.items}


def _subject_of(stream: str) -> str:
    """Return the unit or cluster in a stream id of the form `<kind>/<season>/<subject>`."""
    return stream.split("/")[2]


def _members_ever_since(first_day: date, clusters: Iterable[Cluster]) -> set[str]:
    """Return the units that have been in one still existing cluster from `first_day` on."""
    open_clusters = (cluster for cluster in clusters if not cluster.to_day)
    return {
        membership.what
        for cluster in open_clusters
        for membership in cluster.memberships
        if membership.to_day is None and membership.from_day <= first_day
    }


def _filter_groups(
    groups: Sequence[ChoiceGroup], keep: Callable[[str], bool]
) -> tuple[ChoiceGroup, ...]:
    """Keep only the options that pass `keep`; if none does, keep all, so the command says why."""
    reduced_groups = (
        ChoiceGroup(group.heading, {c: n for c, n in group.names.items() if keep(c)})
        for group in groups
    )
    return tuple(group for group in reduced_groups if group.names) or tuple(groups)


_NUMBERED_PARTS = {
    "documents": ("VB", ""), "dossier_items": ("GT", ""), "meeting": ("HOP", "meeting"),
    "group": ("NHOM", "group"),
}  # fmt: skip
"""By path parameter or list field: the prefix of a new code, and the kind of thing it names."""
_PER_UNIT_STREAMS = ("scorecard", "conduct", "award", "matter", "evidence", "inquiry")
"""Kinds of streams with one for each unit in each season."""
_SCORERS = {
    "SELF": "Chính đơn vị",
    "HEAD": "Cụm, khối trưởng",
    "STANDING_BODY": "Thường trực Hội đồng",
}
_AS_A_WHOLE = "Cả mục hoặc tổng điểm, chưa chia theo tiêu chí"
_BATCH = "Đợt {}"
_GROUP = "Bộ tiêu chí gồm {} mục"
