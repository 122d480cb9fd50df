"""Queries: the seasons and clusters, the people with their roles, and the name behind each code.

Events and messages refer to organisations by code; `NamesView` replaces codes with the names
valid on a day. A «unit» is an organisation that competes, and a «body» is an office or
authority. A council's «standing body» is its secretariat.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from datetime import date
from functools import cached_property, partial
from typing import Self

from ledger.aggregates.body import Body, BodyKind
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.council import Council
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.meeting.terms import anonymous_member_label
from ledger.aggregates.role_binding import (
    LEADER_ROLES,
    OFFICE_ROLES_OPEN_TO_UNITS,
    HeldRole,
    RoleBinding,
)
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.journal.journal import Cut
from ledger.journal.read_tracing import all_streams_under, note_reads
from ledger.kernel import patterns as re
from ledger.kernel.actors import CITY, PASS_IN_USE, Actor, Role
from ledger.kernel.values import Value, viet_day
from ledger.ledger import Ledger
from ledger.projections.directory import all_names, names
from ledger.questions.answer import Answer, Moment, cut_view, no_season
from ledger.rulebook.binding import Binding, NameHistory
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.validity import status_on


class ClusterListed(Value):
    """A cluster of a season: how many units were members on any day of it, and who led it last."""

    cluster: str
    name: str
    kind: str
    members: int
    head: str | None = None
    deputy: str | None = None


class SeasonListed(Value):
    """A season and the clusters that had members in it, by code."""

    season: str
    name: str
    kind: str
    starts_on: date
    ends_on: date
    council: str
    regulation: str | None = None
    regulation_status: str | None = None
    """What the regulation is, and whether it still serves at the season's end."""
    closed: bool = False
    clusters: tuple[ClusterListed, ...] = ()


class Directory(Answer):
    """The seasons, the latest first."""

    seasons: tuple[SeasonListed, ...]


def directory(ledger: Ledger) -> Directory:
    """Return every season with its present clusters."""
    _, moment = ledger.cut(None)
    ask = partial(_list_seasons, ledger)
    seasons = ledger.cache.cached_result("directory", ask, at=moment.position)
    return Directory(as_of=cut_view(moment), seasons=seasons)


def _list_seasons(ledger: Ledger, only: str | None = None) -> tuple[SeasonListed, ...]:
    """Return all seasons, the latest first, or only the one of a code."""
    with ledger.reading() as connection:
        seasons = connection.execute(
            "select season, name, kind, starts_on, ends_on, council, regulation, closed"
            " from reading.season where starts_on is not null and season = coalesce(%s, season)"
            " order by starts_on desc, season",
            (only,),
        ).fetchall()
        clusters = connection.execute(
            "select s.season, c.cluster, c.name, c.kind, count(distinct m.unit)"
            " from reading.season s join reading.member m"
            " on m.from_day <= s.ends_on and coalesce(m.to_day, s.starts_on) >= s.starts_on"
            " join reading.cluster c using (cluster) where c.council = s.council"
            " and s.season = coalesce(%s, s.season)"
            " group by s.season, c.cluster, c.name, c.kind order by c.cluster",
            (only,),
        ).fetchall()
    fields = ("season", "name", "kind", "starts_on", "ends_on", "council", "regulation", "closed")
    season_rows = [dict(zip(fields, row, strict=True)) for row in seasons]
    ends = {row["season"]: row["ends_on"] for row in season_rows}
    states = _clusters(ledger, {row[1] for row in clusters})
    by_season: dict[str, list[ClusterListed]] = {}
    for season, cluster, name, kind, members in clusters:
        state = states[cluster]
        listing = ClusterListed(
            cluster=cluster,
            name=name,
            kind=kind,
            members=members,
            head=state.holder("HEAD", ends[season], season),
            deputy=state.holder("DEPUTY", ends[season], season),
        )
        by_season.setdefault(season, []).append(listing)
    for row in season_rows:
        row["clusters"] = by_season.get(row["season"], ())
        row["regulation_status"] = None
        if regulation := row["regulation"]:
            row["regulation_status"] = _status(ledger, regulation, row["council"], row["ends_on"])
    return tuple(map(SeasonListed.model_validate, season_rows))


def season_listed(ledger: Ledger, season: str) -> SeasonListed:
    """Return one season with its current clusters. Raises `Unknown` if there is no such season."""
    seasons = _list_seasons(ledger, season)
    if not seasons:
        raise no_season(ledger, season)
    return seasons[0]


def season_name_for_documents(ledger: Ledger, season: str) -> str:
    """Return a season's name for documents, such as «năm 2026» or «năm học 2026-2027»."""
    return season_in_words(ledger, season_listed(ledger, season).season)


def season_in_words(ledger: Ledger, season: str, word: str = "năm") -> str:
    """Return `word`, such as «Năm thi đua», followed by the season's code or its years.

    The years replace the code if the season is a school year or its code has no digit, but only
    under a regulation that an office issued, not one shipped with the program.
    """

    def load_years() -> dict[str, tuple[bool, str]]:
        rows = ledger.rows(
            "select season, regulation, kind = 'SCHOOL', starts_on, ends_on from reading.season"
            " where (kind = 'SCHOOL' or season !~ '[0-9]') and starts_on is not null"
        )
        return {
            code: (is_school, f"{first.year}-{last.year}" if is_school else _years(first, last))
            for code, regulation_id, is_school, first, last in rows
            if not ledger.regulations.by_id(regulation_id).is_shipped
        }

    is_school, years = ledger.cache.cached_result("years", load_years).get(season, (False, season))
    if is_school:
        return f"{word.partition(' ')[0]} học {years}"  # «năm» ("year") + «học»: "school year"
    return f"{word} {years}"


def _years(first: date, last: date) -> str:
    return str(first.year) if first.year == last.year else f"{first.year}-{last.year}"


def units_in_season(ledger: Ledger, season: str) -> dict[str, tuple[str, ...]]:
    """Return the units that were members on any day of a season, by their clusters' codes."""
    with ledger.reading() as connection:
        rows = connection.execute(
            "select distinct c.cluster, m.unit from reading.season s"
            " join reading.cluster c on c.council = s.council"
            " join reading.member m on m.cluster = c.cluster"
            " where s.season = %s"
            " and m.from_day <= s.ends_on and coalesce(m.to_day, s.starts_on) >= s.starts_on"
            " order by 1, 2",
            (season,),
        ).fetchall()
    by_cluster: dict[str, tuple[str, ...]] = {}
    for cluster, unit in rows:
        by_cluster[cluster] = (*by_cluster.get(cluster, ()), unit)
    return by_cluster


def names_now(ledger: Ledger) -> NamesView:
    """Return the current names of units, clusters, bodies and councils, by code."""
    with ledger.reading() as connection:
        return NamesView(names(connection), {}, MeetingNames(ledger, None))


_CODE = re.compile(r"(?<![\w/.-])(\w+(?:[.-]\w+)*)(?![\w/])")
"""Matches a word that could be a code, but not a part of a document number such as 3/GM-PA."""
_TOTAL = re.compile(f"(?:điểm )?tiêu chí {TOTAL_LINE}")
_MEETING = re.compile(r"cuộc họp ([\w.-]*\w)(?:, năm \w+)?")
"""A meeting in a sentence, which names it by its code."""


class MeetingNames:
    """What people call the meetings known at a point in time: by kind and day, not by code.

    Few sentences name a meeting, so a meeting is only read when one does.
    """

    def __init__(self, ledger: Ledger, until: Cut | None) -> None:
        """Take the ledger and the point in time; None is now."""
        self.ledger = ledger
        self._until = until
        self._meetings_by_code: dict[str, list[tuple[date, str]]] = {}
        # Declare the cache dependency now: reads are lazy.
        note_reads([all_streams_under(Meeting.stream_prefix())])

    def on(self, code: str, day: date | None) -> str | None:
        """Return the name of the last meeting with this code up to a day; None if none was held.

        Clusters use the same code again in another year.
        """
        if code not in self._meetings_by_code:
            states = self.ledger.states_of(Meeting, self._streams[code], self._until)
            self._meetings_by_code[code] = sorted(
                (meeting.held_on, f"{meeting.kind.viet_noun} ngày {viet_day(meeting.held_on)}")
                for meeting in states
                if meeting.held_on and meeting.kind
            )
        meetings = self._meetings_by_code[code]
        return next((name for on, name in reversed(meetings) if day is None or on <= day), None)

    @cached_property
    def _streams(self) -> Mapping[str, list[str]]:
        by_code = defaultdict(list)
        for stream in self.ledger.journal.streams(Meeting.stream_prefix(), self._until):
            by_code[stream.rpartition("/")[2]].append(stream)
        return by_code


def short_name(cluster: str) -> str:
    """Return the name of a cluster up to its number; one without a number keeps its whole name.

    >>> short_name("Cụm thi đua số 6, các phường Mẫu A đến G")
    'Cụm thi đua số 6'
    >>> short_name("Khối thi đua các phòng, ban Mẫu")
    'Khối thi đua các phòng, ban Mẫu'
    """
    match = re.match(r".*?\bsố \d+\b", cluster)
    return match[0] if match else cluster


class NamesView(dict[str, str]):
    """The name behind each code; `on` returns the name that was effective on a day.

    An event is shown with the names of its own day, so old records keep old names.
    """

    def __init__(
        self,
        names: Mapping[str, str],
        borne: dict[str, NameHistory],
        meetings: MeetingNames | None = None,
    ) -> None:
        """Take the default names, each code's name history (`borne`), and meeting names."""
        super().__init__(names)
        self.name_histories = borne
        self.meetings = meetings

    def on(self, code: str, day: date) -> str:
        """Return the name that a code had on a day; the code itself if it has none."""
        names = self.name_histories.get(code)
        return names.on(day) if names else self.get(code, code)

    def replace_codes(self, text: str, day: date | None = None, keep: Iterable[str] = ()) -> str:
        """Return a sentence with names in place of codes.

        `keep` are parts that stay as they are written, such as the names of documents.

        >>> names = NamesView({"PA": "UBND phường Mẫu A"}, {})
        >>> names.replace_codes("PA vắng họp, theo Giấy mời 3/GM-PA")
        'UBND phường Mẫu A vắng họp, theo Giấy mời 3/GM-PA'
        >>> NamesView({"HD": "Hội đồng TĐKT xã Mẫu"}, {}).replace_codes("thuộc Hội đồng HD")
        'thuộc Hội đồng TĐKT xã Mẫu'
        """
        verbatim = [part for part in keep if part]
        parts = re.split(f"({'|'.join(map(re.escape, verbatim))})", text) if verbatim else [text]
        return "".join(
            part if part in verbatim else self._replace_all_codes(part, day) for part in parts
        )

    def _replace_all_codes(self, text: str, day: date | None) -> str:
        if TOTAL_LINE in text:
            text = _TOTAL.sub("tổng điểm", text)
        pieces = _CODE.split(_MEETING.sub(lambda match: self._meeting_name(match, day), text))
        # `split` puts the captured words, the possible codes, at the odd indexes.
        pieces[1::2] = [
            self._name_of(word, day) if word in self else anonymous_member_label(word) or word
            for word in pieces[1::2]
        ]
        return "".join(pieces).replace("Hội đồng Hội đồng", "Hội đồng")

    def _meeting_name(self, match: re.Match[str], day: date | None) -> str:
        return (self.meetings and self.meetings.on(match[1], day)) or match[0]

    def _name_of(self, code: str, day: date | None) -> str:
        if code in self._words:
            return code
        return self[code] if day is None else self.on(code, day)

    @cached_property
    def _words(self) -> frozenset[str]:
        """The words of all names. A code among them is not replaced: it may be in a name."""
        return frozenset(word for name in self.values() for word in re.findall(r"[\w-]+", name))


def names_over_time(ledger: Ledger, as_of: Moment, valid_on: date | None) -> NamesView:
    """Return the names known at a point in time: the latest of each code, and all by date."""
    if as_of is None and valid_on is None:
        with ledger.glancing() as connection:
            return NamesView(*all_names(connection), MeetingNames(ledger, None))
    cut, _ = ledger.cut(as_of, valid_on)
    streams = [s for kind in _NAMED_AGGREGATES for s in ledger.journal.streams(f"{kind}/", cut)]
    view = NamesView({}, {}, MeetingNames(ledger, cut))
    for stream, history in ledger.journal.iter_histories(streams, cut):
        kind, _, code = stream.partition("/")
        state = _NAMED_AGGREGATES[kind].folded(stream, history)
        if isinstance(state, Council):
            view[code] = state.name
        else:
            view[code], view.name_histories[code] = state.names.last, state.names
    return view


def names_in_season(
    ledger: Ledger,
    season: str,
    as_of: Moment,
    valid_on: date | None,
    *,
    known: Season | None = None,
) -> NamesView:
    """Return the names known at a point in time, by default as they were at the season's end.

    `known` is the season's state at that point, if the caller has already loaded it.
    """
    if as_of is None and valid_on is None:
        return ledger.cache.cached_result(
            ("names", season),
            lambda: _load_season_names(ledger, season, None, None, known),
        )
    return _load_season_names(ledger, season, as_of, valid_on, known)


def _load_season_names(
    ledger: Ledger, season: str, as_of: Moment, valid_on: date | None, season_state: Season | None
) -> NamesView:
    view = names_over_time(ledger, as_of, valid_on)
    year = season_state or _season(ledger, season, as_of)
    note_reads([year.stream])  # declare the cache dependency, in case the caller loaded the season
    if year.ends_on is None:
        return view
    day = min(year.ends_on, valid_on or year.ends_on)
    return NamesView(
        {code: view.on(code, day) for code in view}, view.name_histories, view.meetings
    )


def _season(ledger: Ledger, season: str, as_of: Moment) -> Season:
    until = None if as_of is None else Cut(ledger.cut(as_of)[0].position)
    return ledger.state(Season, season, until=until)


_NAMED_AGGREGATES: Mapping[str, type[Unit | Cluster | Body | Council]] = {
    "unit": Unit, "cluster": Cluster, "body": Body, "council": Council,
}  # fmt: skip


class RoleListed(Value):
    """A role a person was given, with its days."""

    body: str
    role: Role
    from_day: date
    to_day: date | None = None

    @classmethod
    def of(cls, binding: Binding[HeldRole]) -> Self:
        """Return the role that a binding gives."""
        held_role = binding.what
        return cls(
            body=held_role.body,
            role=held_role.role,
            from_day=binding.from_day,
            to_day=binding.to_day,
        )


class PersonListed(Value):
    """A person, by an opaque id, with every role ever given."""

    person: str
    roles: tuple[RoleListed, ...]


def people(ledger: Ledger) -> tuple[PersonListed, ...]:
    """Return all persons who ever had a role, by code."""
    return tuple(
        PersonListed(
            person=person,
            roles=tuple(RoleListed.of(binding) for binding in roles.bindings),
        )
        for person, roles in ledger.states(RoleBinding).items()
    )


def _status(ledger: Ledger, regulation: str, council: str, last_day: date) -> str:
    rules = ledger.regulations.by_id(regulation)
    return status_on(rules, last_day, ledger.regulations.successor(rules, council))


def _clusters(ledger: Ledger, codes: set[str]) -> dict[str, Cluster]:
    streams = [Cluster.stream_id(code) for code in sorted(codes)]
    return {cluster.code(1): cluster for cluster in ledger.states_of(Cluster, streams)}


def unit_names(ledger: Ledger) -> dict[str, str]:
    """Return the latest name of every unit, by its code."""
    return {unit.code(1): unit.names.last for unit in ledger.states(Unit).values()}


def bodies_of_kinds(ledger: Ledger, kinds: Collection[BodyKind]) -> dict[str, str]:
    """Return the names, by code, of the bodies of some kinds and of units that double as such."""
    with ledger.reading() as connection:
        rows = connection.execute(
            "select body, name from reading.body where kind = any(%s) order by body",
            ([kind.value for kind in kinds],),
        ).fetchall()
    return dict(rows) | units_as_offices(ledger, kinds)


def body_above(ledger: Ledger) -> str:
    """Return the code of the authority above the councils, on whose behalf clusters change.

    It is the only registered body of kind CITY; with none or several, it is the constant `CITY`.
    """
    above = bodies_of_kinds(ledger, [BodyKind.CITY])
    return next(iter(above)) if len(above) == 1 else CITY


def units_as_offices(ledger: Ledger, kinds: Collection[BodyKind]) -> dict[str, str]:
    """Return the names, by code, of units that double as an office of one of `kinds`.

    A unit does so if somebody was ever given that office's role at it.
    """
    roles = {role for role in OFFICE_ROLES_OPEN_TO_UNITS if role.value in kinds}
    persons = ledger.remembered("people", lambda: people(ledger)) if roles else ()
    places = {r.body for person in persons for r in person.roles if r.role in roles}
    if not places:
        return {}
    with ledger.reading() as connection:
        rows = connection.execute(
            "select unit, name from reading.unit where unit = any(%s) order by unit", ([*places],)
        ).fetchall()
    return dict(rows)


def roles_of(ledger: Ledger, person: str) -> RoleBinding:
    """Return every role that a person was ever given."""
    key = RoleBinding.stream_id(person)
    return ledger.cache.cached_result(key, lambda: ledger.state(RoleBinding, person))


def usable_roles(ledger: Ledger, person: str, on: date) -> tuple[HeldRole, ...]:
    """Return a person's roles on a day; if the request uses a pass, only that pass's role."""
    roles = roles_of(ledger, person).roles_on(on)
    if (acting_pass := PASS_IN_USE.get()) is None:
        return roles
    pass_role = HeldRole(
        acting_pass.actor.body,
        Role.MEMBER if acting_pass.actor.role in LEADER_ROLES else acting_pass.actor.role,
    )
    return (pass_role,) if pass_role in roles else ()


def councils_served(
    ledger: Ledger, body: str, on: date, standing: Mapping[str, str]
) -> tuple[str, ...]:
    """Return the codes of the councils that a body serves on a day.

    These are the councils to which it is bound and those whose standing body it is. A body that
    serves none, such as one above the councils, is not limited to any.
    """
    bound = ledger.state(Body, body).councils.on(on)
    return tuple(sorted({*bound, *(council for council, b in standing.items() if b == body)}))


def is_former_standing_body(ledger: Ledger, actor: Actor, season: str) -> bool:
    """Return whether `actor` acts as a standing body that is not the season's council's today."""
    if actor.role is not Role.STANDING_BODY:
        return False
    council = ledger.state(Council, ledger.state(Season, season).council)
    return council.standing_body(ledger.today()) != actor.body


def standing_bodies(ledger: Ledger, on: date, until: Cut | None = None) -> dict[str, str]:
    """Return the standing body of each council on a day, as known now or at a point in time."""
    load = partial(ledger.states, Council, until=until)
    councils = load() if until else ledger.remembered("councils", load)
    return {code: body for code, council in councils.items() if (body := council.standing_body(on))}


def first_council(ledger: Ledger) -> Council:
    """Return the council with which the ledger began."""
    return ledger.states_of(Council, [ledger.journal.at(1).stream])[0]


def council_of(ledger: Ledger, season: str) -> str:
    """Return the council of a season; empty if the season was never opened, or only by an error."""
    return ledger.state(Season, season).council


def kind_of_body(ledger: Ledger, body: str) -> BodyKind | None:
    """Return the kind of a registered body; None for any other code."""
    return ledger.state(Body, body).kind


def first_entry_day(ledger: Ledger) -> date:
    """Return the effective date of the ledger's first event."""
    return ledger.journal.at(1).on
