"""The names that an event on awards needs for its sentence, which takes no regulation."""

from collections.abc import Iterable
from typing import Annotated, Self

from ledger.aggregates.award.terms import AUTHORITIES, body_name
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.fields import FOR_PROGRAMS, Called
from ledger.kernel.values import Code, Text, Value
from ledger.rulebook.regulation import AWARDS, Regulation


class NamedCode(Value):
    """A code, and what a regulation calls it."""

    code: Annotated[Code, Called("Mã")]
    name: Annotated[Text, Called("Tên")]


class Wording(Value):
    """What a regulation calls awards, the highest first, and bodies."""

    awards: Annotated[tuple[NamedCode, ...], Called("Khen thưởng")] = ()
    bodies: Annotated[tuple[NamedCode, ...], Called("Cơ quan")] = ()

    @staticmethod
    def of(rules: Regulation | None, *, deciding: bool = False) -> "Wording":
        """Return all names of a regulation; for None, those of the shipped ones.

        `deciding`: the office is named by whoever signs its decisions on awards.
        """
        if rules is None or rules.is_shipped:
            return SHIPPED_WORDING
        names = {code: body_name(code, rules) for code in AUTHORITIES}
        names |= {"DISTRICT": rules.grantor_name("DISTRICT")} if deciding else {}
        return Wording(
            awards=tuple(NamedCode(code=a.code, name=a.name) for a in rules.awards),
            bodies=tuple(NamedCode(code=code, name=name) for code, name in names.items()),
        )

    def stored(self, *codes: str | None) -> Self | None:
        """Return what an event about these awards and bodies carries: None of shipped names."""
        if self is SHIPPED_WORDING:
            return None
        return type(self)(
            awards=tuple(one for one in self.awards if one.code in codes),
            bodies=tuple(one for one in self.bodies if one.code in codes),
        )

    def award(self, code: str) -> str:
        """Return the name of an award; of one that an earlier regulation had, maybe its code."""
        return next((a.name for a in self.awards if a.code == code), AWARDS.get(code, code))

    def body(self, code: str) -> str:
        """Return the name of a body that proposes or decides."""
        return next((body.name for body in self.bodies if body.code == code), code)

    def above(self, level: str, most: str | None) -> bool:
        """Tell whether an award is higher than the best that a unit can get; None: not known."""
        ladder = [award.code for award in self.awards]
        return level in ladder and most in ladder[ladder.index(level) + 1 :]


SHIPPED_WORDING = Wording(
    awards=tuple(NamedCode(code=code, name=name) for code, name in AWARDS.items()),
    bodies=tuple(NamedCode(code=code, name=name) for code, name in AUTHORITIES.items()),
)


class EventOnAwards(Event):
    """An event that names awards. Under an issued regulation it carries their names."""

    wording: Annotated[Wording | None, Called("Tên gọi theo quy định"), FOR_PROGRAMS] = None

    @property
    def said(self) -> Wording:
        """Return the names of its sentence."""
        return self.wording or SHIPPED_WORDING


def recorded_names(events: Iterable[AnyRecorded]) -> dict[str, str]:
    """Return the names that events give to awards, also to those of an earlier regulation."""
    named = (r.facts.said.awards for r in events if isinstance(r.facts, EventOnAwards))
    return {award.code: award.name for awards in named for award in awards}
