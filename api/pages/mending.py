"""Links to «Sửa sai»: who is led to the correction of an event. The act decides the rest."""

from itertools import chain
from typing import Protocol

from api.pages.offers import desks_for
from ledger.acts.correcting.errors import ABOVE_THE_LOCK, FINAL, LOCKED
from ledger.acts.scope import is_author, taken_away
from ledger.aggregates.dispute import HearingFileFrozen
from ledger.aggregates.name_register import NameErased
from ledger.aggregates.scorecard import LineRecomputed, RecomputationFlagged, Scorecard
from ledger.kernel.actors import Role
from ledger.kernel.events import EnteredInError, standing
from ledger.ledger import Ledger
from ledger.projections.versions import FactVersions
from ledger.questions.answer import EventView, version_view
from ledger.questions.inspecting.attribution import objections_at
from ledger.questions.organising.present_roles import PresentRole, at_work
from ledger.questions.organising.season_streams import season_of

COMPUTED = frozenset(
    kind.topic for kind in (HearingFileFrozen, LineRecomputed, RecomputationFlagged, NameErased)
)
"""The topics of events that nobody mends: they go with their causes, or cannot be undone."""


class Author(Protocol):
    """Who recorded an event."""

    @property
    def body(self) -> str:
        """Return the body."""

    @property
    def role(self) -> str:
        """Return the role."""


def origin_of(ledger: Ledger, position: int) -> tuple[str, str, Author]:
    """Return the topic, the stream and the author of an event."""

    def ask() -> tuple[str, str, Author]:
        recorded = ledger.journal.at(position)
        return recorded.topic, recorded.stream, recorded.by

    return ledger.kept.answer(("origin", position), ask)


def entry_of(ledger: Ledger, stream: str, **facts: object) -> int | None:
    """Return the position of the first valid event of a stream that has these facts, if any."""
    events = ledger.kept.answer(("events", stream), lambda: ledger.journal.history(stream))
    for recorded in standing(events):
        if all(getattr(recorded.facts, name, None) == one for name, one in facts.items()):
            return recorded.position
    return None


def meant_by(ledger: Ledger, position: int) -> tuple[EventView, bool]:
    """Return the fact that a declaration of error is about, and whether it restores that fact."""

    def ask() -> tuple[EventView, bool]:
        recorded, restores = ledger.journal.at(position), True
        while isinstance(recorded.facts, EnteredInError):
            recorded, restores = ledger.journal.at(recorded.facts.position), not restores
        return version_view(recorded, FactVersions((), ledger.journal)), restores

    return ledger.kept.answer(("meant", position), ask)


def undone_by(ledger: Ledger, position: int) -> str:
    """Return the changes of the correction that a declaration undoes; empty if it undoes none."""
    meant, restores = meant_by(ledger, position)
    if restores or not meant.corrects:
        return ""
    act = ledger.journal.with_its_act(ledger.journal.at(position))
    declared = (meant_by(ledger, r.position) for r in act if isinstance(r.facts, EnteredInError))
    return "; ".join(meant.corrects.changes) if any(back for _, back in declared) else ""


def role_to_mend(
    ledger: Ledger, person: str, stream: str, by: Author | None, *, in_place: bool = False
) -> PresentRole | None:
    """Return the role in which a person corrects an event; `in_place`, its author's comes first."""
    kind, _, rest = stream.partition("/")
    if kind in FINAL:
        return None
    others: dict[str, tuple[Role, ...]] = {"role": (Role.ADMIN,), "objection": ()}
    today, above = ledger.today(), others.get(kind, ABOVE_THE_LOCK)
    roles = at_work(ledger, person, today).roles
    if by and by.role in {Role.HEAD, Role.DEPUTY} and "/" in rest:
        roles = (*roles, *at_work(ledger, person, today, rest.partition("/")[0]).roles)
    own = (r for r in roles if by and (r.body, r.role) == (by.body, by.role))
    higher = (r for r in roles if r.role in above)
    return next(chain(own, higher) if in_place else chain(higher, own), None)


def role_to_restore(ledger: Ledger, person: str, declaration: int) -> PresentRole | None:
    """Return the role of a person whose own act a declaration of error has voided."""
    if (own := taken_away(ledger, ledger.journal.at(declaration))) is None:
        return None
    places = (at_work(ledger, person, ledger.today(), s) for s in (None, season_of(own.stream)))
    return next((r for at in places for r in at.roles if is_author(r.body, r.role, own)), None)


def is_locked_for(ledger: Ledger, role: PresentRole, stream: str) -> bool:
    """Tell whether a stream is a locked card on which a role can restore nothing."""
    is_bound = Scorecard.owns(stream) and role.role not in ABOVE_THE_LOCK
    return is_bound and ledger.states_of(Scorecard, [stream])[0].stage in LOCKED


def desk_to_object(ledger: Ledger, person: str, position: int) -> str | None:
    """Return where a person objects to an entry made for their body, unless it has objected."""
    body = ledger.journal.at(position).entered_for
    if not body or any(o.body == body and position in o.events for o in objections_at(ledger)):
        return None
    return objecting_desks(ledger, person).get(body)


def objecting_desks(ledger: Ledger, person: str) -> dict[str, str]:
    """Return by body the desk at which a person objects for it."""
    return desks_for(ledger, person, "event.object")
