"""Look up regulations, the rule sets under which an emulation season is scored and awarded.

A regulation is either shipped with the program, or issued by an office as an event in its ledger. A
season adopts one from a given day. Something that belongs to no season, such as founding a cluster,
uses the regulation that its council currently works under (see `nearest`).
"""

from collections.abc import Callable
from copy import copy
from datetime import date
from importlib.resources import files
from typing import NamedTuple, Self

from ledger.aggregates.council import Council
from ledger.aggregates.issued_regulation import (
    REGULATION_STREAM_PREFIX,
    IssuedRegulation,
    RegulationIssued,
)
from ledger.aggregates.season import RegulationAdopted, Season
from ledger.journal.history_marks import HistoryBoundCache
from ledger.journal.journal import Cut, Journal
from ledger.kernel.bilingual import both
from ledger.kernel.events import Histories
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import DocumentRef
from ledger.rulebook.regulation import DEFAULT, SHIPPED, Regulation, from_text, regulation
from ledger.rulebook.validity import RegulationEnd, regulation_end, status_on

_COMMUNE_DEFAULT = "sau-2025-07"
"""The shipped regulation to fall back on if every council is at commune level."""


class Adoptable(NamedTuple):
    """A regulation, when it ends, and the version of its stream, on which an adoption relies."""

    rules: Regulation
    ended: RegulationEnd | None
    relies_on: dict[str, int]
    title: str | None = None
    """The title of an issued regulation; None for a shipped one."""

    def adopted_by(
        self, season: Season, from_day: date, document: DocumentRef | None = None
    ) -> RegulationAdopted:
        """Return the event by which `season` adopts this regulation from `from_day`."""
        return season.adopt(
            self.rules.id,
            digest=self.rules.digest,
            from_day=from_day,
            document=document,
            valid_from=self.rules.valid_from,
            ended=self.ended,
            title=self.title,
        )


def _valid_regulations(histories: Histories) -> list[IssuedRegulation]:
    """Return the issued regulations that were not voided, the earliest first."""
    states = [IssuedRegulation.folded(stream, past) for stream, past in histories.items()]
    return sorted((s for s in states if s.issued), key=lambda s: s.past[0].position)


class Regulations:
    """The one look-up of regulations: by id, by season and day, or for what has no season."""

    def __init__(self, journal: Journal, history: Callable[[], int] = lambda: 0) -> None:
        """Take the journal, and a counter that changes when its history is replaced."""
        self._journal = self._fallback_journal = journal
        self._cache = HistoryBoundCache[Regulation](history)  # an id's text is fixed in one history

    def with_past(self, past: Journal) -> Self:
        """Return a copy whose `nearest` reads from `past` instead of the current journal."""
        other = copy(self)
        other._fallback_journal = past  # noqa: SLF001 — of this class
        return other

    def by_id(self, id: str | None) -> Regulation:  # noqa: A002 — the word that fits
        """Return a regulation, or the default one for None. Raises Unknown for an unknown id."""
        if id is None or id in SHIPPED:
            return regulation(id or DEFAULT)
        cache = self._cache.current()
        if id not in cache:
            issue = self._issue(id)
            rules = from_text(issue.text)
            if issue.taken_from:
                names = issue.own_names.by_body() if issue.own_names else {}
                rules = rules.model_copy(update={"names": names, "replaces": issue.replaces})
            cache[id] = rules
        return cache[id]

    def title(self, id: str) -> str:  # noqa: A002 — the word that fits
        """Return a regulation's title, made distinct if it replaces one with the same title."""
        rules = self.by_id(id)
        versions = [rules]
        while (old := versions[-1].replaces) and self.by_id(old).title == rules.title:
            versions.append(self.by_id(old))
        if len(versions) == 1:
            return rules.title
        paper, before = (v.paper and v.paper.number_and_day for v in versions[:2])
        if paper != before:
            return f"{rules.title} ({paper})"
        return f"{rules.title} (bản sửa lần {len(versions) - 1})"

    def text(self, id: str) -> str:  # noqa: A002 — the word that fits
        """Return a regulation's source text, whose SHA-256 is its digest. Raises Unknown."""
        if id in SHIPPED:
            return files("ledger.rulebook").joinpath(f"{SHIPPED[id]}.toml").read_bytes().decode()
        return self._issue(id).text

    def _issue(self, id: str) -> RegulationIssued:  # noqa: A002 — the word that fits
        stream = IssuedRegulation.stream_id(id)
        history = self._journal.histories([stream])[stream]
        if not history or not isinstance(facts := history[0].facts, RegulationIssued):
            ids = ", ".join(rules.id for rules in self.adoptable())
            raise Unknown(
                both(
                    f"không có quy định «{id[:40]}»; hiện có: {ids}",
                    f"There is no regulation {id[:40]}. Known: {ids}.",
                )
            )
        return facts

    def to_adopt(self, id: str, council: str | None) -> Adoptable:  # noqa: A002 — likewise
        """Return the regulation `id`, with the data that a council's season needs to adopt it.

        Raises Unknown if none has this id, if it was voided, or if it is another council's.
        """
        rules = self.by_id(id)
        if rules.is_shipped:
            return Adoptable(rules, regulation_end(rules), {})
        state = next((state for state in self.issued_regulations() if state.code(1) == id), None)
        if state is None:
            raise Unknown(f"việc ban hành quy định {id} đã được tuyên bố ghi nhầm")
        if state.council not in {None, council}:
            raise Unknown(
                f"quy định {id} là của Hội đồng {state.council}; muốn dùng thì chép ra và ban hành "
                "với mã khác"
            )
        end = regulation_end(rules, self.successor(rules, council))
        return Adoptable(rules, end, {state.stream: state.version}, self.title(id))

    def successor(
        self, rules: Regulation, council: str | None, cut: Cut | None = None
    ) -> Regulation | None:
        """Return the regulation that replaces an issued one for a council, if there is one."""
        if rules.is_shipped:
            return None
        return self.successors(
            self._journal.below(REGULATION_STREAM_PREFIX, until=cut), council
        ).get(rules.id)

    def successors(self, histories: Histories, council: str | None) -> dict[str, Regulation]:
        """Map the id of each replaced issued regulation to its replacement for a council.

        `histories` holds the streams of all issued regulations.
        """
        successors = {}
        for state in _valid_regulations(histories):
            old_id = state.issued.replaces if state.issued else None
            if old_id and old_id not in SHIPPED and state.council in {None, council}:
                successors[old_id] = self.by_id(state.code(1))
        return successors

    def status(self, rules: Regulation, season: Season, day: date, cut: Cut | None = None) -> str:
        """Describe in Vietnamese a regulation's status on `day`, clamped to the season."""
        return status_on(rules, season.clamp_date(day), self.successor(rules, season.council, cut))

    def seasons_adopting(self, id: str) -> list[Season]:  # noqa: A002 — the word that fits
        """Return the seasons that have adopted a regulation."""
        histories = self._journal.below(Season.stream_prefix())
        seasons = (Season.folded(stream, past) for stream, past in histories.items())
        return [s for s in seasons if any(entry.regulation == id for entry in s.regulations)]

    def adoptable(self) -> list[Regulation]:
        """Return the shipped regulations, then the valid issued ones of all councils, in order."""
        return [
            *map(regulation, SHIPPED),
            *(self.by_id(s.code(1)) for s in self.issued_regulations()),
        ]

    def issued_regulations(self) -> list[IssuedRegulation]:
        """Return the issued regulations that were not declared errors, the earliest first."""
        return _valid_regulations(self._journal.below(REGULATION_STREAM_PREFIX))

    def imported_ids(self) -> set[str]:
        """Return the ids of the issued regulations that came from another office."""
        return {s.code(1) for s in self.issued_regulations() if s.issued and s.issued.taken_from}

    def for_season(self, season: Season, day: date) -> Regulation:
        """Return a season's regulation on a day; the default regulation if it adopted none."""
        adoption = season.regulation(day)
        return self.by_id(adoption.regulation if adoption else None)

    def nearest(self, council: str | None, day: date) -> Regulation:
        """Return the regulation that a council works under, for what has no season.

        It is that of the council's season nearest to the day, or else the latest issued one that
        the council can use, or else a shipped one: without a district if all councils are of
        communes. None stands for any council.
        """
        histories = self._fallback_journal.below(Season.stream_prefix())
        seasons = [Season.folded(stream, past) for stream, past in histories.items()]
        candidates = [s for s in seasons if s.regulations and council in {None, s.council}]
        if candidates:
            season = min(candidates, key=lambda s: abs(s.clamp_date(day) - day))
            return self.for_season(season, season.clamp_date(day))
        for state in reversed(
            _valid_regulations(self._fallback_journal.below(REGULATION_STREAM_PREFIX))
        ):
            if state.issued and (council is None or state.issued.council in {None, council}):
                return self.by_id(state.code(1))
        councils = self._fallback_journal.below(Council.stream_prefix())
        levels = {Council.folded(stream, past).level for stream, past in councils.items()}
        return regulation(_COMMUNE_DEFAULT if levels == {"COMMUNE"} else DEFAULT)

    def outside_seasons(self, council: str | None, day: date) -> Regulation | None:
        """Return the issued regulation for what has no season, such as founding a cluster.

        None: the council works under a shipped regulation.
        """
        if not self.issued_regulations():
            return None
        rules = self.nearest(council, day)
        return None if rules.is_shipped else rules
