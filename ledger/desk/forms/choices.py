"""Build the option lists (danh sách chọn) of a form, so that people pick names, not codes.

Each kind of thing that a field can name (see `ledger.kernel.fields.CodeOf`) has its list
here. Lists hold only what the role may touch, as far as that follows from the role; the
command checks the rest.

The act is the form's command, and the place is the codes in its URL path (season, cluster,
unit). A unit is a competing organisation, a cluster a group of units, and a body any
organisation. A card is a unit's scorecard, a line or leaf a scored criterion, and a figure
its points.
"""

from collections import Counter
from collections.abc import Callable, Collection, Container, Iterable, Mapping, Sequence
from datetime import date
from functools import cached_property
from itertools import count, islice
from textwrap import shorten
from typing import Any, NamedTuple

from ledger.acts.act import Action
from ledger.acts.awarding.results import ResultList
from ledger.acts.correcting.erasures import APPROVES
from ledger.acts.correcting.requests import row_model
from ledger.acts.offering import IN_SESSION, offer_of
from ledger.acts.organising.new_codes import person_code
from ledger.acts.policy import LEADS, TABLE
from ledger.acts.rights import DELEGATED, Behalf, Of
from ledger.acts.scope import resolve
from ledger.acts.working_year.calendars import may_revoke
from ledger.aggregates.award.terms import Authority
from ledger.aggregates.body import BodyKind
from ledger.aggregates.calendar_feed import CalendarAddressIssued, CalendarFeed
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.dispute.terms import OUTCOMES
from ledger.aggregates.matter import Matters
from ledger.aggregates.meeting import MeetingKind
from ledger.aggregates.meeting.terms import member_called
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.reprimand import ReprimandBatch, ReprimandKind, batch_named
from ledger.aggregates.role_binding import RoleBinding
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import WITH_RESULT, Layer
from ledger.aggregates.season import Season
from ledger.aggregates.year import ClusterYear
from ledger.aggregates.year.terms import VIET_DUTY
from ledger.desk.forms.adoptions import proposed_adoption, regulations_named
from ledger.desk.forms.known_documents import known_documents
from ledger.desk.forms.known_place import STREAMS, KnownPlace, Names
from ledger.desk.forms.long_lists import under_headings
from ledger.desk.forms.meetings import kinds_for
from ledger.desk.forms.open_matters import open_within, takes
from ledger.desk.forms.represented import representable_bodies
from ledger.inspection.signals.override_list import overrides_of_body
from ledger.inspection.signals.overriding import override_said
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
from ledger.questions.disagreements.disputed import adverse_facts, ratings_of
from ledger.questions.disagreements.ties import has_open_tie
from ledger.questions.inspecting.entries import entered_for
from ledger.questions.organising.directory import (
    NamesView,
    bodies_of_kinds,
    names_over_time,
    people,
)
from ledger.questions.organising.officials import with_official
from ledger.questions.organising.persons import seer, stored_names
from ledger.questions.owed.debts import debts
from ledger.questions.plain_words import for_officials, role_at
from ledger.questions.working_year.calendar import calendar
from ledger.questions.working_year.duties import UNDATED
from ledger.rulebook.eligibility import condition_name, effect_of, to_confirm
from ledger.rulebook.leadership import leaders_called
from ledger.rulebook.regulation import SHIPPED, regulation
from ledger.rulebook.steps import agrees_at_conference
from ledger.rulebook.total_line import before_name, is_total_only
from ledger.rulebook.unitemised import itemises_question, rest_of

LATEST = 200
"""How many events a list offers at most, the latest first."""
_QUOTED = 160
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


class Choices(KnownPlace):
    """What one role may choose in the form of one act, at the place that the act concerns."""

    has = "đang có"
    """The words before a criterion's current points; correction forms override them."""

    def __init__(self, ledger: Ledger, actor: Actor, action: Action, place: Names) -> None:
        """Take the place as far as it is known: season, cluster, unit and so on, by code."""
        super().__init__(ledger, actor, action, place)
        self._found: dict[tuple[str, ...], tuple[ChoiceGroup, ...]] = {}
        """Cached option lists by kinds, since every row of a long form needs the same ones."""
        self._stated: dict[str, Scorecard | None] = {}
        """Cache by unit: its scorecard if that has points for a whole group of criteria."""

    def of(self, *kinds: str) -> tuple[ChoiceGroup, ...]:
        """Return what can be chosen, in groups; none if the ledger has nothing of these kinds."""
        if kinds not in self._found:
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
            self._found[kinds] = tuple(groups)
        return self._found[kinds]

    def span_all_clusters(self, unit_codes: Collection[str]) -> bool:
        """Return whether the units touch every cluster with scorecards, and there are several."""
        homes = {unit: member.clusters[:1] for unit, member in self._members[1].items()}
        scored_clusters = {cluster for unit in self._stages for cluster in homes.get(unit, ())}
        return len(scored_clusters) > 1 and scored_clusters <= {
            home for unit in unit_codes for home in homes.get(unit, ())
        }

    def criteria_for(self, unit: str, *, all_clusters: bool) -> tuple[ChoiceGroup, ...]:
        """Return the criteria to offer in a row about `unit`.

        If the command accepts units of other clusters, such a unit gets its own cluster's
        criteria.
        """
        _, units = self._members
        home_cluster = units[unit].clusters[:1] if unit in units else ()
        is_here = unit in self._cluster_units or not (home_cluster or all_clusters)
        if is_here or not self._action.offer.outsiders:
            return self.of("criterion")
        return tuple(
            group for code in home_cluster or self._clusters() for group in self._criteria_in(code)
        )

    def _criteria_in(self, cluster: str) -> tuple[ChoiceGroup, ...]:
        if (key := ("criterion", cluster)) not in self._found:
            cluster_choices = Choices(
                self._ledger, self._by, self._action, self._place | {"cluster": cluster}
            )
            name, _ = self._members[0][cluster]
            self._found[key] = tuple(
                ChoiceGroup(", ".join(filter(None, (name, group.heading))), group.names)
                for group in cluster_choices.of("criterion")
            )
        return self._found[key]

    def reprimands_from(self, batch: str) -> tuple[ChoiceGroup, ...]:
        """Return the reprimands, one batch first: each batch numbers its documents anew."""
        heading = _BATCH.format(batch_named(batch))
        return tuple(sorted(self.of("reprimand"), key=lambda group: group.heading != heading))

    def absent(self) -> frozenset[str]:
        """Return the kinds of things of which the season has none yet."""
        topics = {
            recorded.topic
            for history in self._ledger.journal.below(
                Conduct.stream_prefix(self.season), Matters.stream_prefix(self.season)
            ).values()
            for recorded in standing(history)
        }
        absent_in_units = {kind for kind, (_, topic) in WITHIN_UNIT.items() if topic not in topics}
        absent_streams = {
            kind
            for kind, prefix in STREAMS.items()
            if not self._ledger.journal.streams(prefix.format(season=self.season))
        }
        return frozenset(absent_in_units | absent_streams)

    def possible(
        self, groups: Sequence[ChoiceGroup], chosen_units: Container[str] = ()
    ) -> tuple[ChoiceGroup, ...]:
        """Filter out the units whose scorecard is at a stage that refuses the command.

        `chosen_units` always stay. If no unit is left, all stay: the command then says why it
        refuses.
        """
        if not self.season or not self.stages:
            return tuple(groups)
        return _filter_groups(groups, lambda unit: unit in chosen_units or self.takes(unit))

    def fitting(self, groups: Sequence[ChoiceGroup]) -> tuple[ChoiceGroup, ...]:
        """Filter out options that `role.end`, `cluster.admit` or `cluster.merge` always refuse."""
        act, place_cluster = self._action.name, self._place.get("cluster")
        if act == "role.end":
            return _filter_groups(groups, {body for body, _ in self._roles_had}.__contains__)
        if place_cluster is None or act not in {"cluster.admit", "cluster.merge"}:
            return tuple(groups)
        clusters = self._ledger.states(Cluster)
        if act == "cluster.merge":
            refused_codes = {
                place_cluster,
                *(code for code, cluster in clusters.items() if cluster.to_day),
            }
        else:
            first_day = (place_cluster in clusters and clusters[place_cluster].from_day) or date.min
            bindings = (
                binding
                for cluster in clusters.values()
                if not cluster.to_day
                for binding in cluster.memberships
            )
            refused_codes = {
                binding.what
                for binding in bindings
                if binding.to_day is None and binding.from_day <= first_day
            }
        return _filter_groups(groups, lambda code: code not in refused_codes)

    @cached_property
    def _roles_had(self) -> list[tuple[str, str]]:
        """Return the roles that the person of the place has or had, as body and role."""
        state = self._ledger.state(RoleBinding, self._place.get("person", ""))
        return [(binding.what.body, binding.what.role.value) for binding in state.bindings]

    def open_to_act(self, name: str, groups: Sequence[ChoiceGroup]) -> tuple[ChoiceGroup, ...]:
        """Filter the options for the path parameter `name` to those ready for the command."""
        if name == "unit":
            fit = self._units_concerned()
            return (
                self.possible(groups) if fit is None else _filter_groups(groups, fit.__contains__)
            )
        if name not in STREAMS and name not in WITHIN_UNIT:
            return tuple(groups)
        ledger, act = self._ledger, self._action.name
        return _filter_groups(groups, lambda code: takes(ledger, act, {**self._place, name: code}))

    def _units_concerned(self) -> Container[str] | None:
        """Return the units with an award or case for the command to act on; None if any will do."""
        act = self._action.name
        if "unit" not in self._action.parameters:
            return None
        if (offer := self._action.offer).follows_award:
            ready = {unit for unit, award in self._awards.items() if offer.has_level(award)}
            return ready | {unit for unit, _ in self._owed_awards()}
        begins = NEW_CODE in marks_in(self._action.hints[self._action.parameters[-1]], object)
        return None if begins else open_within(self._ledger, act, self.season)

    @property
    def hindrance(self) -> str:
        """Return the stage of the place's scorecard if it refuses the act; else empty."""
        unit = self._place.get("unit", "") if "unit" in self._action.parameters else ""
        is_refused = unit and self.stages and not self.takes(unit)
        return self._stages.get(unit, "EMPTY") if is_refused else ""

    @cached_property
    def documents(self) -> Names:
        """Return the documents that the role's body sent with a file, by the file's SHA-256."""
        documents = known_documents(self._ledger, self._by)
        return {address: document.printed for address, document in documents.items()}

    @property
    def scorers(self) -> Names:
        """Return who scores criteria, apart from single bodies, as people here call them."""
        names = {code: leaders_called(name, self.cluster_kind) for code, name in _SCORERS.items()}
        if not self.rules.scoring.review:
            del names["HEAD"]
        return names if self.rules.scoring.self else names | {"SELF": "Nơi chấm điểm đơn vị"}

    def adoption(self, wanted_id: str) -> tuple[str, date] | None:
        """Return the regulation that the season most likely adopts, and from which day."""
        return proposed_adoption(self._ledger, self.season, wanted_id)

    def result_list(self) -> ResultList:
        """Return the checker for a list of results that is entered today."""
        return ResultList(self._ledger, self._ledger.today())

    def _excluded_kinds(self) -> tuple[str, ...]:
        """Return the kinds to leave out: bodies in an act on units, units in an act on bodies."""
        return {"unit": ("body",), "body": ("unit",)}.get(self._action.name.partition(".")[0], ())

    def names(self, *kinds: str) -> dict[str, str]:
        """Return the choices of some kinds as names by code, without their groups."""
        return {code: name for group in self.of(*kinds) for code, name in group.names.items()}

    def codes(self, hint: Any) -> Names:  # noqa: ANN401 — any annotation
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
        """Return the codes of a list that the act takes from this role, at this place."""
        act, role = self._action.name, self._by.role
        if names == names_of(MeetingKind):
            role = Role.HEAD if self.only_enters else role
            kinds = kinds_for(role) if self.rules.scoring.review else frozenset(MeetingKind)
            may_prepare = self.rules.scoring.agreed and not agrees_at_conference(self.rules)
            return kinds if may_prepare else kinds - {MeetingKind.PREPARATORY}
        if names == names_of(Authority) and role in {Role.CITY, Role.DISTRICT}:
            return {role.value}
        if names == names_of(Authority):
            return {"CITY", "DISTRICT", *(award.granted_by for award in self.rules.awards)}
        if names == names_of(Role) and act in {"role.end", "erasure.order"}:
            approving = {right.role.value for right in APPROVES if right.role}
            return (
                {past_role for _, past_role in self._roles_had} if act == "role.end" else approving
            )
        if names == names_of(CouncilOrDistrict) and act == "award.return-proposal":
            return names.keys() - {role.value}
        dispute = self._place.get("dispute") if names == OUTCOMES else None
        is_tied = dispute and has_open_tie(self._ledger.reckoning(), self.season, dispute)
        return names.keys() - {"STANDS"} if is_tied else names

    def _levels(self, *, requestable: bool = False) -> Names:
        """Return the awards of the regulation, without those that the unit's own steps rule out."""
        offer, rules = self._action.offer, self.rules
        names = {
            code: rules.award_name(code)
            for code in (rules.requestable if requestable else rules.rank)
        }
        award = self._awards.get(self._place.get("unit", "")) if offer.levels else None
        if award is None or offer.levels is None:
            return names
        recorded_names = {r.facts.level: r.facts.said.award(r.facts.level) for r in award.past}
        all_names = recorded_names | names if offer.takes_back else names
        possible_codes = {
            code
            for code in all_names
            if offer.levels(award, code) or (award.code(2), code) in self._owed_awards()
        }
        return {code: all_names[code] for code in rules.in_order(possible_codes)} or names

    def _owed_awards(self) -> set[tuple[str, str | None]]:
        """Return the (unit, award level) pairs with an outstanding duty that this command meets."""
        ledger, action = self._ledger, self._action
        open_debts = (
            debts(ledger.reckoning(), self.season, self.today) if action.offer.as_debtors else ()
        )
        return {
            (debt.unit, debt.level)
            for debt in open_debts
            for way in debt.ways
            if way.act == action.name
        }

    def events(self, *topics: str) -> Names:
        """Return labels of the latest valid events of some topics, by position, latest first.

        A label quotes the author's reason, and names the unit unless the form is about one unit.
        """
        units = {} if self._place.get("unit") else self.names("unit")
        cluster = self._place.get("cluster")

        def is_in_scope(stream: str) -> bool:
            if units and stream.startswith(_OF_UNITS) and stream.split("/")[2] not in units:
                return False
            return not (cluster and ClusterYear.owns(stream)) or stream.split("/")[2] == cluster

        positions = [
            recorded.position
            for stream, history in self._ledger.journal.below(*self._prefixes(topics)).items()
            if is_in_scope(stream)
            for recorded in standing(history)
            if recorded.topic.startswith(topics)
        ]
        latest = self._ledger.journal.chosen(sorted(positions)[-LATEST:])
        return {
            str(event.position): self._unit_prefix(event, units)
            + self._numbered_label(event)
            + self._quoted_reason(event)
            for event in sorted(latest, key=lambda event: -event.position)
        }

    def facts_against(self) -> tuple[ChoiceGroup, ...]:
        """Return by unit the events that an eligibility dispute can contest; own unit first."""
        reckoning = self._ledger.reckoning()
        units = self.names("unit")
        own_unit = self._place.get("on_behalf_of", self._by.body).partition(":")[0]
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
            unit_labels, position = labels[paper.unit], str(paper.forwarded)
            before = (
                f"{unit_labels[position]}; "
                if position in unit_labels
                else f"{units[paper.unit]}: phê bình, nhắc nhở tại "
            )
            unit_labels[position] = before + paper.document.printed
        return tuple(ChoiceGroup(units[unit], facts) for unit, facts in labels.items() if facts)

    def led(self, text: str) -> str:
        """Return the text with leaders' titles adapted to the place: a cluster or a block."""
        return leaders_called(text, self.cluster_kind)

    def group_events(self, events: Names) -> tuple[ChoiceGroup, ...]:
        """Return a long list of events by unit, that of the place first; others by their kind."""
        units = {code: unit.name for code, unit in self._members[1].items()}

        def headings() -> Names:
            by_position = {}
            for recorded in self._ledger.journal.chosen([int(position) for position in events]):
                kind, *codes = recorded.stream.split("/")
                unit = units.get(codes[1]) if kind in _OF_UNITS else None
                heading = unit or recorded.facts.called_in_short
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
        clusters, units = self._members
        cluster_names = {}
        for code, organisation in self._ledger.states(PartyOrganisation).items():
            for coverage in organisation.coverages:
                unit = units.get(coverage.what)
                for cluster in () if unit is None else unit.clusters:
                    if cluster in clusters:
                        cluster_names[code] = clusters[cluster][0]
        return cluster_names

    def _unit_prefix(self, recorded: AnyRecorded, units: Names) -> str:
        kind, *codes = recorded.stream.split("/")
        return f"{units[codes[1]]}: " if kind in _OF_UNITS and codes[1] in units else ""

    def _quoted_reason(self, recorded: AnyRecorded) -> str:
        text = " ".join((reason_of(recorded.facts) or "").split())
        return f": «{shorten(text, _QUOTED, placeholder='…')}»" if text else ""

    def event(self, position: str) -> Names:
        """Return one event's label by its position; empty if no event has that position."""
        events = self._ledger.journal.chosen([int(position)]) if position.isdecimal() else []
        return {str(event.position): self._numbered_label(event) for event in events}

    def _describe_event(self, recorded: AnyRecorded) -> str:
        """Return an event in words, with names and its day."""
        subjects = recorded.stream.split("/")[1:]
        words = for_officials(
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
                unit = self._place.get("unit", "") if kind in _OF_UNITS else ""
                yield f"{kind}/{season}/{unit}"
            else:
                yield from (f"{unit_kind}/{season}/" for unit_kind in _OF_UNITS)

    def _groups_of_kind(self, kind: str) -> Sequence[ChoiceGroup]:
        grouped_lists = {
            "unit": self._units,
            "reprimand": self._reprimands,
            "member": self._council_members,
            "organisation": self._party_organisations,
        }
        if kind in grouped_lists:
            return grouped_lists[kind]()
        if kind == "criterion" and (groups := self.statable):
            return [ChoiceGroup("", self._criteria()), ChoiceGroup(_AS_A_WHOLE, groups)]
        if kind in WITHIN_UNIT:
            return [ChoiceGroup("", self._names_within_unit(kind))]
        if kind in STREAMS:
            return [ChoiceGroup("", self._streams(kind))]
        lists: Mapping[str, Callable[[], Names]] = {
            "season": lambda: self._seasons,
            "cluster": lambda: {} if self.records_session else self._clusters(),
            "council": lambda: self._councils_named,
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
            "regulation": lambda: regulations_named(self._ledger, self._place.get("season", "")),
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
    def _reach(self) -> Of:
        """Return the scope of the role's right to the command, such as `unit` or `ledger`."""
        return next((r.of for r in self.rights if r.role is self._by.role), "ledger")

    def _only_own(self, names: Names, own: Sequence[str]) -> Names:
        """Return the names whose codes are in `own`; all of them if `own` is empty."""
        return {code: name for code, name in names.items() if not own or code in own}

    def _units(self) -> list[ChoiceGroup]:
        """Return the units by cluster; those of the act's own cluster come first."""
        clusters, units = self._members
        if self._reach == "unit":
            return [
                ChoiceGroup(
                    "", {code: unit.name for code, unit in units.items() if code == self._by.body}
                )
            ]
        if self._action.name == "dispute.notify" and "dispute" in self._place:
            return [
                ChoiceGroup(
                    "",
                    {code: units[code].name for code in self.members_of_dispute if code in units},
                )
            ]
        allowed_clusters = self._clusters()
        own_cluster = (
            self._place.get("cluster")
            or next(
                (cluster for cluster in units[self._place["unit"]].clusters if cluster in clusters),
                None,
            )
            if self._place.get("unit") in units
            else self._place.get("cluster")
        )
        if own_cluster and own_cluster in allowed_clusters and self._is_on_members:
            members = {
                code: unit.name for code, unit in units.items() if own_cluster in unit.clusters
            }
            if "season" in self._action.parameters and self.season:
                place = {"season": self.season, "cluster": own_cluster}
                roster = resolve(self._ledger, place, self.today, strict=False).roster
                members = {unit: name for unit, name in members.items() if unit in roster}
            return [ChoiceGroup(clusters[own_cluster][0], members)]
        order = sorted(allowed_clusters, key=lambda cluster: cluster != own_cluster)
        groups = [
            ChoiceGroup(
                clusters[cluster][0],
                {code: unit.name for code, unit in units.items() if cluster in unit.clusters[:1]},
            )
            for cluster in order
        ]
        loose = {code: unit.name for code, unit in units.items() if not unit.clusters}
        return [*groups, ChoiceGroup("Chưa thuộc cụm, khối nào", loose)]

    @property
    def _is_on_members(self) -> bool:
        """Return whether the act is on a cluster, and refuses units that are not its members."""
        return "cluster" in self._action.parameters and not self._action.offer.outsiders

    @cached_property
    def behalf(self) -> Behalf | None:
        """Return for whom the role may submit the act; None if only for itself."""
        if self.entered:
            return Behalf(required=self.only_enters)
        return next((r.behalf for r in self.rights if r.role is self._by.role), None)

    @property
    def reviewed(self) -> list[str]:
        """Return the units whose review is complete and whose scores are not agreed yet."""
        return [unit for unit in self.names("unit") if self._stages.get(unit) == "REVIEWED"]

    @property
    def first_with_result(self) -> list[str]:
        """Return the units that have a result of the review, as long as others still lack one."""
        stages = {unit: self._stages.get(unit) for unit in self.names("unit")}
        ready = [unit for unit, stage in stages.items() if stage in WITH_RESULT]
        return ready if {*stages.values()} - {*WITH_RESULT, "MISSING"} else []

    def bodies_of(self, kind: BodyKind) -> list[str]:
        """Return the names of the registered bodies of a kind."""
        return [*bodies_of_kinds(self._ledger, (kind,)).values()]

    def _represented_bodies(self) -> Names:
        """Return the bodies for which the role may submit the act."""
        if self.behalf is None or self.entered:
            return self.entered
        kinds = self.behalf.kinds or tuple(BodyKind)
        bodies = bodies_of_kinds(self._ledger, kinds)
        with_council = self.behalf.council or not self.behalf.kinds
        bodies |= self._councils_named if with_council else {}
        if self._is_heads and self._own_paper:  # the act of a head or a deputy needs their paper
            bodies = (
                representable_bodies(self._ledger, self._by, self._action.name, self._place)
                | bodies
            )
        return bodies

    def _entries(self) -> Names:
        """Return the entries made for the actor's organisation, and overrides of it, by position.

        Those to which it has already objected are left out.
        """
        acts = entered_for(self._ledger, self._by.body)
        unopposed_events = self._ledger.journal.chosen(
            [a.event.position for a in acts if not a.objected]
        )
        reckoning, actor = self._ledger.reckoning(), self._by
        return {
            str(
                override.event.position
            ): f"Ghi đè: {override_said(override)} (số {override.event.position})"
            for override in overrides_of_body(
                reckoning, reckoning.states(Season), actor.body, [actor.role]
            )
            if all(r.by.body != actor.body for r in override.objections)
        } | {str(r.position): self._numbered_label(r) for r in reversed(unopposed_events)}

    @property
    def _councils_named(self) -> dict[str, str]:
        return {**self._only_own(self._registers["council"], self._councils)}

    def _registered_persons(self) -> Names:
        """Return the persons whose names the council's register holds, with or without a role."""
        viewer = seer(self._ledger, self._by.person, self._ledger.today())
        names = stored_names(self._ledger, self._place.get("council", ""), viewer)
        return {person: f"{name} ({person})" for person, name in names.items()}

    def _persons(self, role: Role | None = None) -> Names:
        """Return the persons by the roles that they have or had."""
        _, units = self._members
        names = {code: unit.name for code, unit in units.items()} | self._registers["body"]
        names |= self._registers["council"]
        labels = {}
        for holder in people(self._ledger):
            if holder.roles and (role is None or any(r.role is role for r in holder.roles)):
                titles = (role_at(r.role.viet, names.get(r.body, r.body)) for r in holder.roles)
                labels[holder.person] = with_official(
                    self._ledger, "; ".join(dict.fromkeys(titles)), holder.person, self._by.person
                )
        return labels

    def _council_members(self) -> list[ChoiceGroup]:
        """Return who can be a member of the council: persons, or the bodies that they come from."""
        bodies = self._registers["body"] if self._councils else {}
        viewer = seer(self._ledger, self._by.person, self._ledger.today())
        registers = (stored_names(self._ledger, council, viewer) for council in self._councils)
        members = {
            code: name
            for register in registers
            for code, name in register.items()
            if member_called(code)
        }
        return [
            ChoiceGroup("Thành viên Hội đồng", {**members, **self._persons(Role.COUNCIL)}),
            ChoiceGroup("Cơ quan có người là thành viên Hội đồng", bodies),
        ]

    def _duties(self) -> Names:
        """Return the duties of the cluster's year by the names that a reminder may use."""
        if "cluster" not in self._place:
            return {}
        names = {}
        for duty in calendar(self._ledger, self.season, self._place["cluster"]).duties:
            code = duty.duty.partition("/")[0] if duty.unit else duty.duty
            names[code] = duty.name
        return {**names, **{code: VIET_DUTY[code].capitalize() for code in sorted(UNDATED)}}

    def _streams(self, kind: str) -> Names:
        """Return labels of the disputes, complaints, meetings or batches that the role may pick."""
        prefix = STREAMS[kind].format(season=self.season)
        labels = self._stream_labels(prefix, self._describe_event)
        if kind == "meeting":
            labels = {code: labels[code] for code in self._meetings_since if code in labels}
        if kind == "meeting" and self.records_session:
            kind_of = self._stream_labels(prefix, lambda r: getattr(r.facts, "kind", ""))
            is_own = any(right.role is self._by.role for right in self.rights)
            return {
                code: label
                for code, label in labels.items()
                if (kind_of[code] == "COUNCIL") is is_own
            }
        if kind == "batch" and self.one_unit and "amount" in self._action.body.model_fields:
            return self._batches_of_unit() or labels
        if kind == "batch" or self._by.role not in {Role.MEMBER, *LEADS}:
            return labels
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
            code: f"{batch_named(code)} ({', '.join(papers)})" for code, papers in by_batch.items()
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
        """Return the secret addresses of the calendar that the role may revoke, by their hashes."""
        stream = CalendarFeed.stream_id(self.season, self._place.get("cluster"))
        history = self._ledger.journal.history(stream)
        in_use = dict(CalendarFeed.folded(stream, history).in_use)
        issue_events = (
            event for event in standing(history) if isinstance(event.facts, CalendarAddressIssued)
        )
        return {
            event.facts.secret_sha256: self._numbered_label(event)
            for event in issue_events
            if event.facts.secret_sha256 in in_use and may_revoke(self._by, event.facts.issued_to)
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
        return {code: self.criterion_said(code) for code in self.leaves}

    def criterion_said(self, code: str, unit: str = "") -> str:
        """Return a criterion with its name, its maximum and the unit's present points."""
        leaf = (self.leaves_of(unit).get(code) if unit else None) or self.leaves[code]
        figure = self.figures.get(code)
        most = f"{'trừ ' if leaf.type == 'penalty' else ''}tối đa {viet(leaf.max)}"
        now = "" if figure is None else f", {self.has} {viet(figure)}"
        others = "".join(
            f"; với {', '.join(self.names_of_units.get(u, u) for u in units)} là «{name}»"
            for name, units in ({} if unit else self.other_meanings.get(code, {})).items()
        )
        return f"{before_name(code, '. ')}{leaf.name} ({most}{now}){others}"

    @cached_property
    def statable(self) -> Names:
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
            now = "" if figure is None else f" ({self.has} {viet(figure)})"
            names[code] = before_name(code, ". ") + group.name + now
        return {code: name for code, name in names.items() if code not in self.leaves}

    def itemising(self, unit: str, code: str) -> str:
        """Return the question whether a change is already in its group's points, or "".

        It is needed where points were stated for a whole group without a breakdown by criterion.
        """
        code = (self.disputed_code if self.act == "dispute.settle" else code) or ""
        if unit and unit not in self._stated:
            self._stated[unit] = self.card_with_groups(unit) if self.card_of(unit).groups else None
        card = self._stated.get(unit)
        for group in card.unitemised_groups(code, Layer.COUNCIL) if card and code else ():
            return itemises_question(group, viet_signed(self.figures_of(unit)[rest_of(group)]))
        return ""

    def name_of_line(self, unit: str, code: str) -> str:
        """Return the name of a unit's criterion, of a group of them, or of the total."""
        line = self.leaves_of(unit).get(code) or self.groups_of(unit)[code]
        return before_name(code, ". ") + line.name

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
            year, used_codes = self._ledger.today().year, {*self._used_codes("season")}
            return next(code for number in count(year) if (code := str(number)) not in used_codes)
        offer = self._action.offer if act == "new" else offer_of(act)
        default_numbering = (offer.numbered, offer.creates[0]) if offer.numbered else ("MOI", "")
        prefix, kind = _NUMBERED_PARTS.get(act, default_numbering)
        if not (used_codes := {*self._used_codes(kind)}):  # each row of a long list asks
            return f"{prefix}-{nth + 1:02d}"
        free_codes = (
            new_code
            for number in count(1)
            if (new_code := f"{prefix}-{number:02d}") not in used_codes
        )
        return next(islice(free_codes, nth, None))

    def free_batch(self, code: str) -> str:
        """Return the code of a new batch: this one, or the next of its month if it is taken.

        What is forwarded later in a month is a batch of its own, such as 2024-11-2.
        """
        used_codes = {*self._used_codes("batch")}
        if code not in used_codes:
            return code
        return next(
            next_code
            for number in count(2)
            if (next_code := f"{code[:7]}-{number}") not in used_codes
        )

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
            group.code(3): _GROUP.format(len(group.sets[group.latest].criteria))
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
                groups.append(ChoiceGroup(_BATCH.format(batch_named(batch.code(2))), papers))
        return groups

    def _conditions(self) -> Names:
        """Return what is asked about a unit, each with what it does and its clause, quoted."""
        rules, labels = self.rules, {}
        for condition in to_confirm(rules):
            effect, text = effect_of(condition, rules), rules.clause(condition.clause).text
            summary = f"{condition_name(condition)}{f': {effect}' if effect else ''}"
            labels[condition.code] = (
                f"{summary} ({rules.cited(condition.clause)}{f': «{text}»' if text else ''})"
            )
        return labels

    def _dossier_items(self) -> Names:
        return {item.code: item.name for item in self.guidance.items}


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
_OF_UNITS = ("scorecard", "conduct", "award", "matter", "evidence", "inquiry")
"""Kinds of streams with one for each unit in each season."""
_SCORERS = {
    "SELF": "Chính đơn vị",
    "HEAD": "Cụm, khối trưởng",
    "STANDING_BODY": "Thường trực Hội đồng",
}
_AS_A_WHOLE = "Cả mục hoặc tổng điểm, chưa chia theo tiêu chí"
_BATCH = "Đợt {}"
_GROUP = "Bộ tiêu chí gồm {} mục"
