"""Display names of awards and organisations, stored in the events that mention them.

An event describes itself without access to a regulation, yet an office's own regulation may name
awards differently from the shipped (built-in) ones. Such an event stores the names that it needs.
"""

from collections.abc import Iterable
from typing import Annotated, Self

from ledger.aggregates.award.terms import AUTHORITIES, body_name
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.fields import FOR_PROGRAMS, Called
from ledger.kernel.values import Code, Text, Value
from ledger.rulebook.regulation import AWARDS, Regulation


class NamedCode(Value):
    """The code of an award or organisation, with its display name in a regulation."""

    code: Annotated[Code, Called("Mã")]
    name: Annotated[Text, Called("Tên")]


class Wording(Value):
    """A regulation's display names for awards (highest first) and for organisations."""

    awards: Annotated[tuple[NamedCode, ...], Called("Khen thưởng")] = ()
    bodies: Annotated[tuple[NamedCode, ...], Called("Cơ quan")] = ()

    @staticmethod
    def of(rules: Regulation | None, *, deciding: bool = False) -> Wording:
        """Return a regulation's display names; the built-in ones if it is shipped or None.

        With `deciding`, an office's own regulation names the district as it signs award decisions.
        """
        if rules is None or rules.is_shipped:
            return SHIPPED_WORDING
        names = {code: body_name(code, rules) for code in AUTHORITIES}
        if deciding:
            names["DISTRICT"] = rules.grantor_name("DISTRICT")
        return Wording(
            awards=tuple(NamedCode(code=a.code, name=a.name) for a in rules.awards),
            bodies=tuple(NamedCode(code=code, name=name) for code, name in names.items()),
        )

    def subset_to_store(self, *codes: str | None) -> Self | None:
        """Return only the names for `codes`, to store in an event that mentions those codes.

        Returns None for the built-in names, which need not be stored.
        """
        if self is SHIPPED_WORDING:
            return None
        return type(self)(
            awards=tuple(award for award in self.awards if award.code in codes),
            bodies=tuple(body for body in self.bodies if body.code in codes),
        )

    def award(self, code: str) -> str:
        """Return an award's display name, falling back to its built-in name and then its code.

        The fallback is needed for awards that only an earlier regulation defined.
        """
        return next((a.name for a in self.awards if a.code == code), AWARDS.get(code, code))

    def body(self, code: str) -> str:
        """Return the name of a proposing or deciding organisation, or its code if unknown."""
        return next((body.name for body in self.bodies if body.code == code), code)

    def outranks(self, level: str, most: str | None) -> bool:
        """Return whether the award `level` outranks `most`, the best award that a unit can get.

        False if either is not in this list of awards, or if `most` is None, which means unknown.
        """
        ladder = [award.code for award in self.awards]
        return level in ladder and most in ladder[ladder.index(level) + 1 :]


SHIPPED_WORDING = Wording(
    awards=tuple(NamedCode(code=code, name=name) for code, name in AWARDS.items()),
    bodies=tuple(NamedCode(code=code, name=name) for code, name in AUTHORITIES.items()),
)


class EventOnAwards(Event):
    """The base of events that mention awards. It stores their names, unless those are built in."""

    wording: Annotated[Wording | None, Called("Tên gọi theo quy định"), FOR_PROGRAMS] = None

    @property
    def display_names(self) -> Wording:
        """Return the display names for describing this event: stored if any, otherwise built-in."""
        return self.wording or SHIPPED_WORDING


def recorded_names(events: Iterable[AnyRecorded]) -> dict[str, str]:
    """Return the display name of each award code, as recorded in `events`.

    Unlike the current regulation, this also covers awards that only an earlier regulation defined.
    """
    award_lists = (
        event.facts.display_names.awards
        for event in events
        if isinstance(event.facts, EventOnAwards)
    )
    return {award.code: award.name for awards in award_lists for award in awards}
