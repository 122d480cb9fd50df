"""The regulations that a ledger knows: those shipped with the program, and those issued in it."""

from datetime import date

from ledger.aggregates.issued_regulation import (
    REGULATIONS,
    IssuedRegulation,
    RegulationIssued,
    regulation_stream,
)
from ledger.aggregates.season import Season
from ledger.journal.journal import Journal
from ledger.refusals import Unknown
from ledger.rulebook.regulation import DEFAULT, SHIPPED, Regulation, from_text, regulation


class Regulations:
    """The one look-up of regulations: by id, by season and day, or for what has no season."""

    def __init__(self, journal: Journal) -> None:
        """Take the journal in which regulations are issued."""
        self._journal = journal
        self._read: dict[str, Regulation] = {}  # an id keeps its text for ever

    def by_id(self, id: str | None) -> Regulation:  # noqa: A002 — the word that fits
        """Return a regulation; the default one for None. Unknown: none has this id."""
        if id is None or id in SHIPPED:
            return regulation(id or DEFAULT)
        if id not in self._read:
            stream = regulation_stream(id)
            history = self._journal.histories([stream])[stream]
            if not history or not isinstance(issued := history[0].facts, RegulationIssued):
                ids = ", ".join(rules.id for rules in self.offered())
                raise Unknown(f"không có quy định «{id[:40]}»; hiện có: {ids}")
            self._read[id] = from_text(issued.text)
        return self._read[id]

    def offered(self) -> list[Regulation]:
        """Return those that a season can adopt: the shipped ones, then the issued ones in order."""
        return [*map(regulation, SHIPPED), *(self.by_id(s.code(1)) for s in self.issued())]

    def issued(self) -> list[IssuedRegulation]:
        """Return the issued regulations that were not declared errors, the earliest first."""
        histories = self._journal.below(REGULATIONS)
        states = [IssuedRegulation.folded(stream, past) for stream, past in histories.items()]
        return sorted((s for s in states if s.issued), key=lambda s: s.past[0].position)

    def of(self, season: Season, day: date) -> Regulation:
        """Return a season's regulation on a day; the default regulation if it adopted none."""
        adopted = season.regulation(day)
        return self.by_id(adopted.regulation if adopted else None)

    def nearest(self, council: str | None, day: date) -> Regulation:
        """Return the regulation that a council works under, for what has no season.

        It is that of the council's season nearest to the day, or else the latest issued one that
        the council can use, or else the default one. None stands for any council.
        """
        histories = self._journal.below("season/")
        seasons = [Season.folded(stream, past) for stream, past in histories.items()]
        ruled = [s for s in seasons if s.regulations and council in {None, s.council}]
        if ruled:
            season = min(ruled, key=lambda s: abs(s.within(day) - day))
            return self.of(season, season.within(day))
        for state in reversed(self.issued()):
            if state.issued and (council is None or state.issued.council in {None, council}):
                return self.by_id(state.code(1))
        return regulation()

    def outside_seasons(self, council: str | None, day: date) -> Regulation | None:
        """Return the issued regulation for what has no season, such as founding a cluster.

        None: the council works under a shipped regulation.
        """
        if not self.issued():
            return None
        rules = self.nearest(council, day)
        return None if rules.is_shipped else rules
