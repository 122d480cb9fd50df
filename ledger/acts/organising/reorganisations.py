"""Reorganisations (sáp nhập, chia tách): many old units or bodies into many new ones, in one act.

Each predecessor and each successor gets an event in its own stream, in one transaction; all but the
first name the first as their cause. Nothing moves to the successors. Units that end leave their
clusters by default; roles and scorecards are ended by separate acts, and
`ledger.questions.organising.lineage` lists what is still open.

Ending memberships needs the right to `cluster.leave` in each cluster. A membership that begins
after the unit's last day cannot be ended, and a notice names it.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import Annotated

from pydantic import Field

from ledger.acts.act import JUDGES_OTHERS, Desk, act
from ledger.acts.faults import with_errors_at_field
from ledger.acts.lookups import (
    check_registered_units,
    on_new_stream,
    require_registered,
    require_unused_code,
    with_duplicate_notices,
)
from ledger.acts.offering import Offering
from ledger.acts.organising.clusters import EndsMemberships, record_with_departures
from ledger.acts.policy import require
from ledger.acts.required_fields import Paper
from ledger.acts.rights import CITY, REGISTRY
from ledger.acts.scope import resolve
from ledger.aggregates.body import Body, BodyAbove, BodyRegistered, KindOfBody
from ledger.aggregates.unit import KindOfUnit, Unit, UnitKind, UnitRegistered
from ledger.journal.journal import Act, Receipt
from ledger.kernel.events import Event
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.terms import Name, NewCode, ToDay
from ledger.kernel.topics import clause_about
from ledger.kernel.values import ONE_DAY, Code, DocumentRef, Value
from ledger.rulebook.binding import NameHistory
from ledger.rulebook.succession import Share, Transfer, shares_by_predecessor, shares_by_successor

MEMBERSHIP_CLAUSE = clause_about("cluster.members")
REORGANISE_UNITS_TITLE = "Ghi nhận sáp nhập, chia tách đơn vị"
REORGANISE_BODIES_TITLE = "Ghi nhận sáp nhập, chia tách cơ quan"

Transfers = Annotated[
    tuple[Transfer, ...],
    Called("Chuyển giao", "Mỗi dòng ghi một bên chuyển, một bên nhận và phần được chuyển."),
    Field(min_length=1, max_length=500),
    JUDGES_OTHERS,
]
Continuing = Annotated[
    tuple[Code, ...],
    Called("Vẫn hoạt động", "Mã của những nơi chỉ chuyển một phần và vẫn hoạt động.", ["PA"]),
    CodeOf("unit", "body"),
]


class NewUnit(Value):
    """A unit that the reorganisation creates."""

    code: NewCode
    name: Name
    kind: KindOfUnit = UnitKind.OTHER


class NewBody(Value):
    """A body that the reorganisation creates; `under` is the body directly above it."""

    code: NewCode
    name: Name
    kind: KindOfBody
    under: BodyAbove | None = None


NewUnits = Annotated[
    tuple[NewUnit, ...],
    Called("Lập mới", "Những đơn vị được lập mới trong lần này."),
    JUDGES_OTHERS,
]
NewBodies = Annotated[
    tuple[NewBody, ...],
    Called("Lập mới", "Những cơ quan được lập mới trong lần này."),
    JUDGES_OTHERS,
]


@act(
    "unit.reorganise",
    "unit-reorganisations",
    says=REORGANISE_UNITS_TITLE,
    records="unit.dissolved unit.divided unit.inherited",
    about="cluster.members",
    may=(CITY, REGISTRY),
    looks_ahead=True,
    offer=Offering(creates=("unit",), code_prefix="DV"),
)
def reorganise_units(
    desk: Desk,
    *,
    transfers: Transfers,
    to_day: ToDay,
    new: NewUnits = (),
    continuing: Continuing = (),
    document: Paper = None,
    end_memberships: EndsMemberships = True,
) -> Receipt:
    """Let other units succeed these after a last day; those in `continuing` give up a part only.

    A standing body reorganises the units of its own council only; the City does so across councils.
    Unless `end_memberships` is false, the units that end also leave their clusters.
    """
    paper = _require_document(desk, document, MEMBERSHIP_CLAUSE)
    starts = {n.code: _unit_registration(n, to_day + ONE_DAY, paper) for n in new}
    _check_sides(desk, transfers, [n.code for n in new], continuing, MEMBERSHIP_CLAUSE)
    existing_codes = [c for c in _transfer_codes(transfers) if c not in starts]
    check_registered_units(
        desk, existing_codes, "transfers", _first_indexes(transfers, existing_codes)
    )
    desk.faults.refuse()
    for code in existing_codes:
        scope = resolve(desk.ledger, {"unit": code}, desk.mandate.on)
        require(
            desk.ledger,
            REORGANISE_UNITS_TITLE,
            MEMBERSHIP_CLAUSE,
            (CITY, REGISTRY),
            *desk.actor_to_authorise,
            scope,
        )
    acts, relies_on = _reorganisation_acts(
        desk, Unit, "unit", transfers, to_day, starts, continuing, paper
    )
    leaving = [
        code
        for code in shares_by_predecessor(transfers)
        if end_memberships and code not in continuing
    ]
    receipt = record_with_departures(desk, acts, leaving, to_day, paper, relies_on)
    return with_duplicate_notices(desk, receipt)


@act(
    "body.reorganise",
    "body-reorganisations",
    says=REORGANISE_BODIES_TITLE,
    records="body.dissolved body.divided body.inherited",
    may=(CITY, REGISTRY),
    looks_ahead=True,
    offer=Offering(creates=("body",), code_prefix="CQ"),
)
def reorganise_bodies(
    desk: Desk,
    *,
    transfers: Transfers,
    to_day: ToDay,
    new: NewBodies = (),
    continuing: Continuing = (),
    document: Paper = None,
) -> Receipt:
    """Let other bodies succeed these after a last day; roles are ended by separate acts."""
    paper = _require_document(desk, document, None)
    starts = {n.code: _body_registration(n, to_day + ONE_DAY, paper) for n in new}
    _check_sides(desk, transfers, [n.code for n in new], continuing, None)
    existing_codes = [c for c in _transfer_codes(transfers) if c not in starts]
    require_registered(
        desk, existing_codes, "transfers", "body", places=_first_indexes(transfers, existing_codes)
    )
    require_registered(desk, [None if n.under in starts else n.under for n in new], "new", "body")
    acts, relies_on = _reorganisation_acts(
        desk, Body, "body", transfers, to_day, starts, continuing, paper
    )
    return desk.record(acts, relies_on=relies_on)


def _unit_registration(
    new: NewUnit, first: date, paper: DocumentRef
) -> Callable[[Unit], UnitRegistered]:
    return lambda u: u.register(new.name, kind=new.kind, from_day=first, document=paper)


def _body_registration(
    new: NewBody, first: date, paper: DocumentRef
) -> Callable[[Body], BodyRegistered]:
    return lambda body: body.register(
        new.name, kind=new.kind, from_day=first, under=new.under, document=paper
    )


def _require_document(desk: Desk, document: DocumentRef | None, under: str | None) -> DocumentRef:
    return desk.faults.require_justification(
        document,
        "sáp nhập, chia tách phải dẫn nghị quyết hoặc quyết định của cấp có thẩm quyền",
        under=under,
        field="document",
    )


def _transfer_codes(transfers: Sequence[Transfer]) -> tuple[str, ...]:
    """Return every code that the transfers name, predecessors first, each once."""
    return tuple(
        dict.fromkeys([*shares_by_predecessor(transfers), *shares_by_successor(transfers)])
    )


def _first_indexes(transfers: Sequence[Transfer], codes: Sequence[str]) -> list[int]:
    """Return for each code the index of the first transfer that names it, for error paths."""
    pairs = [(t.predecessor, t.successor) for t in transfers]
    return [next(n for n, sides in enumerate(pairs) if code in sides) for code in codes]


def _check_sides(
    desk: Desk,
    transfers: Sequence[Transfer],
    new: Sequence[str],
    continuing: Sequence[str],
    clause: str | None,
) -> None:
    """Add errors for contradictions about which organisations are new, end, or continue."""
    old = shares_by_predecessor(transfers)
    heirs = shares_by_successor(transfers)
    faults = desk.faults
    faults.check_unique(new, field="new")
    for index, code in enumerate(new):
        faults.check(
            code in heirs and code not in old,
            f"{code} được ghi là lập mới thì phải là bên kế thừa của một dòng chuyển và không là "
            "bên chuyển",
            under=clause,
            path=("new", index),
        )
    for index, code in enumerate(continuing):
        faults.check(
            code in old,
            f"{code} được ghi là còn hoạt động nhưng không chuyển phần nào",
            under=clause,
            path=("continuing", index),
        )
    for code in old:
        faults.check(
            code not in heirs or code in continuing,
            f"{code} kết thúc hoạt động thì không kế thừa bên khác được; nếu còn hoạt động thì "
            "phải ghi như vậy",
            under=clause,
            field="continuing",
        )


def _reorganisation_acts[S: Unit | Body](
    desk: Desk,
    kind: type[S],
    noun: str,
    transfers: Sequence[Transfer],
    to_day: date,
    starts: Mapping[str, Callable[[S], UnitRegistered | BodyRegistered]],
    continuing: Sequence[str],
    paper: DocumentRef,
) -> tuple[list[Act[S]], dict[str, int]]:
    """Return a decision for each organisation, predecessors first, and the expected versions.

    `starts` maps the code of each new organisation to the decision that registers it.
    """
    given_shares = shares_by_predecessor(transfers)
    taken_over = shares_by_successor(transfers)
    relies_on: dict[str, int] = {}
    for index, code in enumerate(starts):
        with desk.faults.at("new", index):
            relies_on.update(require_unused_code(desk, noun, code))
    desk.faults.refuse()

    def decision(code: str) -> Callable[[S], list[Event]]:
        def decide(state: S) -> list[Event]:
            if code not in starts:
                return [
                    *_handover_events(
                        state, given_shares.get(code), to_day, paper, goes_on=code in continuing
                    ),
                    *_inheritance_events(state, taken_over.get(code), to_day, paper),
                ]
            registration = on_new_stream(starts[code])(state)
            first = to_day + ONE_DAY
            # Apply the registration by hand, so that the new organisation can inherit at once.
            new_state = replace(
                state, from_day=first, names=NameHistory().with_name(registration.name, first)
            )
            return [registration, *_inheritance_events(new_state, taken_over[code], to_day, paper)]

        return decide

    inner_fields = ("successors", "code")  # the decision's names for the other side and for itself
    acts = [
        Act(
            kind,
            f"{noun}/{code}",
            with_errors_at_field("transfers", inner_fields, decision(code)),
            caused_by=0 if index else None,
        )
        for index, code in enumerate(_transfer_codes(transfers))
    ]
    return acts, relies_on


def _handover_events(
    state: Unit | Body,
    shares: Sequence[Share] | None,
    to_day: date,
    paper: DocumentRef,
    *,
    goes_on: bool,
) -> list[Event]:
    """Return the event by which a unit or body hands over `shares` to its successors.

    It is divided if it continues to exist (`goes_on`), and otherwise dissolved. Returns [] if
    `shares` is None, which means that it is not a predecessor in this reorganisation.
    """
    if shares is None:
        return []
    if goes_on:
        return [state.divide(to_day=to_day, shares=shares, document=paper)]
    return [state.dissolve(to_day=to_day, shares=shares, document=paper)]


def _inheritance_events(
    state: Unit | Body, shares: Sequence[Share] | None, to_day: date, paper: DocumentRef
) -> list[Event]:
    if shares is None:
        return []
    return [state.inherit(from_day=to_day + ONE_DAY, shares=shares, document=paper)]
