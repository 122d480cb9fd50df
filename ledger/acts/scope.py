"""Resolve a command's target ("scope"): its season, council, cluster, unit and regulation.

A request names only some of these, and the rest are looked up. For example, a season and a
unit give the unit's cluster, the season's council, and the regulation in force on the date.
Permissions are checked against the scope.

An "act" is a command. A "declaration" is an `EnteredInError` event, which voids another.
The "registers" hold the seasons, units, councils, bodies and party organisations.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from functools import partial
from operator import attrgetter

from ledger.aggregates.body import Body
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.complaint import Complaint, ComplaintEvent
from ledger.aggregates.council import Council
from ledger.aggregates.dispute import DisagreementRaised, Dispute
from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.overruling import Overrulings
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import STREAMS, AnyRecorded, EnteredInError, standing
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.projections.directory import Membership, cluster_on_day
from ledger.questions.answer import no_season
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.regulation import regulation as shipped


@dataclass(frozen=True, slots=True)
class Scope:
    """A command's target, with the loaded season and cluster and the regulation in force."""

    season: str | None = None
    council: str | None = None
    cluster: str | None = None
    unit: str | None = None
    regulation: str | None = None
    season_state: Season | None = None
    cluster_state: Cluster | None = None
    recorded: AnyRecorded | None = None
    """The event that the act is about, if there is one."""
    act: str | None = None
    """The name of the act, if one is being submitted."""
    rules: Regulation = field(default_factory=shipped, compare=False, repr=False)
    """The regulation that `regulation` names, or else the default one."""
    is_commune_council: bool = False
    """Whether the council is a ward's or a commune's; known only outside seasons."""
    voided: AnyRecorded | None = None
    """If `recorded` is an error declaration, the event that voiding it would restore."""

    @property
    def founds_clusters(self) -> bool:
        """Return whether the office founds its clusters itself; otherwise the City does."""
        return self.is_commune_council or not self.rules.is_shipped

    @property
    def roster(self) -> tuple[str, ...]:
        """Return the units that were members of the cluster on any day of the season."""
        season, cluster = self.season_state, self.cluster_state
        if season is None or season.starts_on is None or cluster is None:
            return ()
        of_season = [b for b in cluster.memberships if b.overlaps(season.starts_on, season.ends_on)]
        return tuple(dict.fromkeys(b.what for b in of_season))

    def day(self, on: date) -> date:
        """Return `on` clamped to the season's dates; unchanged if there is no season."""
        season = self.season_state
        return on if season is None else season.clamp_date(on)


def resolve(ledger: Ledger, codes: Mapping[str, str], on: date, *, strict: bool = True) -> Scope:
    """Build a command's scope as of the date `on`, from the codes in its path or body.

    Within a season, a unit that has left its cluster still belongs to its last one. If
    `strict`, raises `Unknown` when a code does not exist, or the cluster belongs to another
    council than the season.
    """
    loader = _ScopeLoader(ledger, codes, strict=strict)
    season = loader.season()
    unit = loader.unit()
    cluster_code = codes.get("cluster")
    loader.check_registrations()
    if cluster_code is None and unit is None:
        unit, cluster_code = loader.unit_and_cluster_of_case()
    if unit is not None and cluster_code is None:
        cluster_code = cluster_of(ledger, unit, on, season)
    cluster = loader.cluster(cluster_code)
    if strict and season and cluster and cluster.council != season.council:
        raise Unknown(
            both(
                f"cụm, khối {cluster_code} không thuộc Hội đồng của năm thi đua {season.code(1)}",
                f"The cluster {cluster_code} is not under this season's council.",
            ),
            field="cluster",
        )
    council = (
        codes.get("council")
        or (season.council if season else None)
        or (cluster.council if cluster else None)
    )
    if season is None:
        regulation = ledger.regulations.outside_seasons(council, on)
        in_force = regulation.id if regulation else None
    else:
        adoption = season.regulation(on)
        in_force = adoption.regulation if adoption else None
    return Scope(
        season=codes.get("season"), council=council, cluster=cluster_code, unit=unit,
        regulation=in_force, season_state=season, cluster_state=cluster,
        rules=ledger.regulations.by_id(in_force),
        is_commune_council=(
            season is None and council is not None and _is_of_commune(ledger, council)
        ),
    )  # fmt: skip


def _is_of_commune(ledger: Ledger, council: str) -> bool:
    return ledger.state(Council, council).level == "COMMUNE"


def scope_of(ledger: Ledger, recorded: AnyRecorded, on: date) -> Scope:
    """Return the scope of a command that targets an event: the scope of the event's stream.

    This works for voided registrations too. An event of `Overrulings` (a manual change to how a
    file was read) has the scope of the command that it was recorded with.
    """
    if Overrulings.owns(recorded.stream) and (
        earlier := getattr(recorded.facts, "position", recorded.causation)
    ):
        return replace(scope_of(ledger, ledger.journal.at(earlier), on), recorded=recorded)
    names = scope_codes_of_stream(recorded.stream)
    of_council = recorded.stream.startswith(
        (Body.stream_prefix(), IssuedRegulation.stream_prefix())
    )
    if of_council and (council := _council_named_in(ledger, recorded)):
        names["council"] = council
    scope = resolve(ledger, names, on, strict=False)
    return replace(scope, recorded=recorded, voided=event_voided_by(ledger, recorded))


def event_voided_by(ledger: Ledger, declaration: AnyRecorded) -> AnyRecorded | None:
    """Return the event that an error declaration voids.

    Return None if `declaration` is not one, is part of a correction or undoes one, or if the
    voided event is derived.
    """
    if not isinstance(declaration.facts, EnteredInError) or declaration.corrects:
        return None
    journal = ledger.journal
    voided_event = journal.at(declaration.facts.position)
    if voided_event.corrects:  # undoing a correction brings back what that replaced
        act = (r for r in journal.with_its_act(declaration) if type(r.facts) is EnteredInError)
        undone = journal.events_at([r.facts.position for r in act])
        if any(r.corrects and type(r.facts) is EnteredInError for r in undone):
            return None
    return None if voided_event.facts.nature == "DERIVED" else voided_event


def is_author(body: str, role: Role, event: AnyRecorded | None) -> bool:
    """Return whether this body and role authored `event`, even if a clerk entered it for them.

    If the event names no represented role, any of the body's roles except ADMIN and
    FEED_CONSUMER counts.
    """
    if event and event.entered_for and not event.represented:
        return body == event.entered_for and role not in {Role.ADMIN, Role.FEED_CONSUMER}
    return event is not None and (event.author.body, event.author.role) == (body, role)


def scope_codes_of_stream(stream: str) -> dict[str, str]:
    """Return what the parts of a stream's id name, such as its season and its unit."""
    kind, *codes = stream.split("/")
    parts = zip(STREAMS[kind].stream_key, codes, strict=False)
    return {name: code for name, code in parts if name in SCOPE_KEYS}


def _council_named_in(ledger: Ledger, recorded: AnyRecorded) -> str | None:
    """Return the council that an event names, also for declarations of error on that event."""
    while isinstance(recorded.facts, EnteredInError):
        recorded = ledger.journal.at(recorded.facts.position)
    return getattr(recorded.facts, "council", None)


SCOPE_KEYS = frozenset({"season", "council", "cluster", "unit", "dispute", "complaint", "meeting"})


class _ScopeLoader:
    """Loads the aggregates that a request names. If strict, raises `Unknown` for a missing one."""

    def __init__(self, ledger: Ledger, codes: Mapping[str, str], *, strict: bool) -> None:
        self._ledger = ledger
        self._codes = codes
        self._strict = strict
        self._streams = {
            name: f"{kind}/{codes[name]}"
            for name, (kind, _) in _REGISTERED.items()
            if name in codes
        }
        self._histories = ledger.journal.histories(list(self._streams.values()))

    def season(self) -> Season | None:
        """Return the season named."""
        if (stream := self._streams.get("season")) is None:
            return None
        season = Season.folded(stream, self._histories[stream])
        if season.starts_on is None:
            self._raise_if_strict("season")
            return None
        return season

    def unit(self) -> str | None:
        """Return the code of the unit named."""
        return self._codes.get("unit")

    def check_registrations(self) -> None:
        """Check that everything named in the registers exists."""
        for name, stream in self._streams.items():
            _, is_registered = _REGISTERED[name]
            if not is_registered(stream, self._histories[stream]):
                self._raise_if_strict(name)

    def cluster(self, code: str | None) -> Cluster | None:
        """Load a cluster; None without a code, or if it does not exist and this is not strict."""
        if code is None:
            return None
        cluster = self._ledger.state(Cluster, code)
        if cluster.from_day is None:
            self._raise_if_strict("cluster", code)
            return None
        return cluster

    def unit_and_cluster_of_case(self) -> tuple[str | None, str | None]:
        """Return the unit and the cluster of the named dispute, complaint or meeting.

        A complaint's unit is the complaining one, and a meeting has none. A dispute stays with the
        cluster in which it was raised, even if its unit moves to another.
        """
        season = self._codes.get("season")
        if "dispute" in self._codes:
            stream = Dispute.stream_id(season, self._codes["dispute"])
            history = self._history(stream)
            if (matter := Dispute.folded(stream, history).matter) is None:
                self._raise_if_strict("dispute")
                return None, None
            unit = matter.unit or matter.raised_by
            raising_event = next(
                event for event in standing(history) if isinstance(event.facts, DisagreementRaised)
            )
            return unit, cluster_of(self._ledger, unit, raising_event.on, self.season())
        if "complaint" in self._codes:
            return self._complainant_and_cluster(
                Complaint.stream_id(season, self._codes["complaint"])
            )
        if "meeting" in self._codes:
            stream = Meeting.stream_id(season, self._codes["meeting"])
            return None, Meeting.folded(stream, self._history(stream)).cluster
        return None, None

    def _history(self, stream: str) -> Sequence[AnyRecorded]:
        """Return a stream's events; unless strict, its first one counts even if it is void.

        So whoever declared it an error can take that back.
        """
        history = self._ledger.journal.histories([stream])[stream]
        return history if self._strict else (*history[:1], *standing(history[1:]))

    def _complainant_and_cluster(self, stream: str) -> tuple[str | None, str | None]:
        """Return the complaining unit (None: a person complains) and the award's cluster."""
        history = self._history(stream)
        if (matter := Complaint.folded(stream, history).matter) is None:
            self._raise_if_strict("complaint")
            return None, None
        receipt_event = next(r for r in history if isinstance(r.facts, ComplaintEvent))
        cluster = cluster_of(self._ledger, matter.unit, receipt_event.on, self.season())
        return matter.complainant, cluster

    def _raise_if_strict(self, name: str, code: str | None = None) -> None:
        if self._strict:
            code = code or self._codes[name]
            field = name if name in self._codes else None
            if name == "season":
                raise no_season(self._ledger, code, field)
            english = f"There is no {_ENGLISH_NOUNS.get(name, name)} {code}."
            raise Unknown(both(f"không có {_VIETNAMESE_NOUNS[name]} {code}", english), field=field)


_REGISTERED: Mapping[str, tuple[str, Callable[[str, Sequence[AnyRecorded]], object]]] = {
    "season": ("season", lambda s, h: Season.folded(s, h).starts_on),
    "unit": ("unit", lambda s, h: Unit.folded(s, h).from_day),
    "council": ("council", lambda s, h: Council.folded(s, h).name),
    "body": ("body", lambda s, h: Body.folded(s, h).from_day),
    "organisation": ("party-organisation", lambda s, h: PartyOrganisation.folded(s, h).name),
}
"""Names in paths and bodies, with their kind of stream and a check whether it is registered."""
_REGISTRATION_CHECKS = dict(_REGISTERED.values())


def has_valid_registration(stream: str, history: Sequence[AnyRecorded]) -> bool:
    """Return whether a stream of the registers has a valid registration."""
    return bool(_REGISTRATION_CHECKS[stream.partition("/")[0]](stream, history))


_ENGLISH_NOUNS = {"dispute": "disagreement", "organisation": "party organisation"}
_VIETNAMESE_NOUNS = {
    "season": "năm thi đua",
    "unit": "đơn vị",
    "council": "Hội đồng",
    "body": "cơ quan",
    "organisation": "tổ chức đảng",
    "cluster": "cụm, khối",
    "complaint": "khiếu nại",
    "dispute": "ý kiến khác nhau",
}


def units_handled(ledger: Ledger, scope: Scope, on: date) -> tuple[str, ...]:
    """Return the units whose cards a cluster handles on a day; a card moves with its unit, R-01."""
    present = scope.cluster_state.roster(scope.day(on)) if scope.cluster_state else ()
    return tuple(
        unit
        for unit in scope.roster
        if unit in present or cluster_of(ledger, unit, on, scope.season_state) == scope.cluster
    )


def cluster_of(ledger: Ledger, unit: str, on: date, season: Season | None) -> str | None:
    """Return the cluster that a unit belongs to on a day.

    With a season, it is the unit's cluster on the day of the season nearest to that day, or else
    its last one in the season; only clusters of the season's council count. If a unit moves after
    the season, that season's matters stay with the old cluster.
    """
    # Rights and stored verdicts depend on this, so it is not taken from a read model.
    head, _ = ledger.journal.head()  # this request may have recorded since the cache was checked
    clusters = ledger.remembered("clusters", partial(ledger.states, Cluster), at=head)
    memberships = []
    for code, cluster in clusters.items():
        if season is None or cluster.council == season.council:
            memberships += [
                Membership(code, unit, binding.from_day, binding.to_day)
                for binding in cluster.memberships
                if binding.what == unit
            ]
    return cluster_on_day(sorted(memberships, key=attrgetter("from_day")), on, season)
