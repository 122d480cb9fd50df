"""Found the ledger (lập sổ cái): record its first events, as the database's owner.

These create a council, its standing body (secretariat), the link between them, and the
administrator who may grant all further roles. A clerk holds the standing body's role.
If no administrator can work any more, the owner appoints another.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import partial
from typing import Any

from ledger.acts.act import Desk
from ledger.acts.organising.new_codes import CodeGenerator
from ledger.acts.organising.persons import ROLES
from ledger.acts.policy import LEDGER_INIT, Scope
from ledger.aggregates.body import Body, BodyKind
from ledger.aggregates.council import Council, Level
from ledger.aggregates.role_binding import AdministratorAppointed, RoleBinding
from ledger.english.phrases import phrase
from ledger.importing.season_files.plan import Plan
from ledger.journal.journal import Act, Decided, Mandate, Receipt
from ledger.journal.mapper import canonical
from ledger.kernel.actors import Actor, Role
from ledger.kernel.bilingual import both
from ledger.kernel.chosen_language import as_recorded
from ledger.kernel.events import Event
from ledger.kernel.refusals import Faults, NotAllowed, Refused
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.text.damage import typed_text_damage

ALREADY_FOUNDED = both(
    "sổ cái đã có dữ liệu nên không lập lại được; vai trò tiếp theo do quản trị cấp bằng lệnh "
    "thidua role grant",
    "The ledger is already founded. Its administrator gives further roles with «thidua role "
    "grant».",
)

_COUNCIL_NAME = phrase("Hội đồng Thi đua - Khen thưởng")
_BODY_NAME = phrase("Thường trực Hội đồng Thi đua - Khen thưởng")


def init(  # noqa: PLR0913 — the options of its command
    ledger: Ledger,
    *,
    person: str,
    body: str,
    council: str = "HDTDKT",
    council_name: str | None = None,
    body_name: str | None = None,
    level: Level = "DISTRICT",
    from_day: date | None = None,
    is_clerk: bool = False,
    bodies: Mapping[str, str] = {},
    kept_from: date | None = None,
) -> Receipt:
    """Found the ledger: the council, its standing body, and that body's first ADMIN.

    `is_clerk` gives that person the standing body's role too; `bodies` has further names by
    kind. `from_day` is the first day for all of them, today if omitted. `kept_from` is the day
    from which the ledger is kept.

    A name that carries English, as the default ones do, is recorded in the chosen language.
    Codes and the command's content come from its Vietnamese, so that a repeat in either
    language is recognised.

    Raises NotAllowed if this is not the owner's connection, and Refused if the ledger is not
    empty or `kept_from` is after today. Nothing is recorded then. An identical repeat returns
    the first receipt instead.
    """
    council_name = _COUNCIL_NAME if council_name is None else council_name
    body_name = _BODY_NAME if body_name is None else body_name
    if not _is_owner(ledger):
        raise NotAllowed(
            both(
                "lập sổ cái chỉ làm được qua kết nối của chủ cơ sở dữ liệu (DATABASE_URL), "
                "không qua kết nối của dịch vụ",
                "Founding needs the connection of the database's owner (DATABASE_URL).",
            )
        )
    if says := typed_text_damage("\n".join([council_name, body_name, *bodies.values()])):
        raise Refused(f"tên {says}")
    on = from_day or ledger.today()
    actor = Actor(person=person, body=body, role=Role.ADMIN)
    names = {"council": council, "council_name": str(council_name), "body_name": str(body_name)}
    content = canonical(
        {
            "act": LEDGER_INIT.act,
            "by": actor.model_dump(mode="json"),
            "from_day": from_day.isoformat() if from_day else None,
            "level": level,
            **names,
            **{kind: str(name) for kind, name in bodies.items()},
            **({"is_clerk": True} if is_clerk else {}),
            **({"kept_from": kept_from.isoformat()} if kept_from else {}),
        }
    )
    mandate = Mandate(by=actor, on=on, command=LEDGER_INIT.act)
    try:
        earlier_receipt = ledger.journal.original_receipt(mandate, content)
    except Refused as other:  # the same person founded it, and said something else then
        raise Refused(ALREADY_FOUNDED) from other
    if earlier_receipt:
        return earlier_receipt
    if ledger.journal.head()[0]:
        raise Refused(ALREADY_FOUNDED)
    plan = founding_plan(
        actor, council, as_recorded(council_name), as_recorded(body_name), level, on
    )
    if kept_from:
        keeping = partial(Council.keep_ledger_from, kept_from=kept_from, first_day=ledger.today())
        plan.put(Council, Council.stream_id(council), keeping, on=on)
    plan_office(plan, ledger, actor, council, bodies, on, is_clerk=is_clerk)
    return ledger.journal.record(founding_acts(plan), under=mandate, content=content)


def founding_plan(
    actor: Actor, council: str, council_name: str, body_name: str, level: Level, on: date
) -> Plan:
    """Plan a council, the author's body as its standing body, and the author's role there."""
    plan = Plan({})
    stream = Council.stream_id(council)
    body = actor.body
    plan.put(
        Council,
        stream,
        lambda state: state.establish(council_name, level=level, from_day=on),
        on=on,
    )
    plan.put(Council, stream, lambda state: state.name_standing_body(body, from_day=on), on=on)
    plan.put(
        Body,
        Body.stream_id(body),
        lambda state: state.register(body_name, kind=BodyKind.STANDING_BODY, from_day=on),
        on=on,
    )
    plan.put(Body, Body.stream_id(body), lambda state: state.bind(council, from_day=on), on=on)
    plan.put(
        RoleBinding,
        RoleBinding.stream_id(actor.person),
        lambda state: state.grant(body, actor.role, from_day=on),
        on=on,
    )
    return plan


def plan_office(
    plan: Plan,
    ledger: Ledger,
    actor: Actor,
    council: str,
    bodies: Mapping[str, str],
    on: date,
    *,
    is_clerk: bool,
) -> None:
    """Plan further bodies, given as names by kind, and the founder's clerk role if `is_clerk`.

    Each body is bound to the council, except the superior authority (`BodyKind.CITY`).
    """
    if is_clerk:
        role = partial(RoleBinding.grant, body=actor.body, role=Role.STANDING_BODY, from_day=on)
        plan.put(RoleBinding, RoleBinding.stream_id(actor.person), role, on=on)
    codes = CodeGenerator(ledger, (council, actor.body))
    for kind, name in bodies.items():
        stream = Body.stream_id(codes.code_for(name))
        register = partial(Body.register, name=as_recorded(name), kind=BodyKind(kind), from_day=on)
        plan.put(Body, stream, register, on=on)
        if kind != BodyKind.CITY:
            plan.put(Body, stream, partial(Body.bind, council=council, from_day=on), on=on)


def founding_acts(plan: Plan) -> list[Act[Any]]:
    """Return a founding plan's acts, one per stream. Only an empty ledger accepts them."""
    streams = [entry.stream for entry in plan.planned]
    by_stream = sorted(plan.planned, key=lambda entry: streams.index(entry.stream))
    first, *others = replace(plan, planned=by_stream).acts()
    return [replace(first, decision=_requiring_empty_ledger(first)), *others]


def appoint_administrator(
    ledger: Ledger, *, person: str, body: str, reason: str, document: DocumentRef | None = None
) -> Receipt:
    """Make a person an ADMIN from today on, and record that the owner of the database did so.

    As in `init`, the events are in that person's name. Raises NotAllowed if this is not the
    owner's connection, and Refused if the reason is empty, the body is unknown, or the person
    has the role already.
    """
    if not _is_owner(ledger):
        raise NotAllowed(
            "chỉ định người quản trị chỉ làm được qua kết nối của chủ cơ sở dữ liệu "
            "(DATABASE_URL), không qua kết nối của dịch vụ"
        )
    today = ledger.today()
    body_state = ledger.state(Body, body)
    faults = Faults()
    faults.check(body_state.kind is not None, f"không có cơ quan {body}", field="body")
    faults.require_justification(reason.strip(), "phải nêu lý do", field="reason")
    faults.refuse()
    appointment = AdministratorAppointed(body=body, reason=reason, document=document)
    mandate = Mandate(by=Actor(person=person, body=body, role=Role.ADMIN), on=today)
    return Desk(ledger, mandate, Scope()).decide(
        RoleBinding,
        ROLES.format(person=person),
        lambda roles: (
            appointment,
            roles.grant(body, Role.ADMIN, from_day=today, document=document),
        ),
    )


def _requiring_empty_ledger(act: Act[Any]) -> Callable[[Any], Sequence[Decided]]:
    """Return the act's decision, which refuses under the append lock if the ledger is not empty."""
    first, *others = act.decision(Council(stream=act.stream))  # type: ignore[misc]

    # The journal calls this with the position that the event will get: 1 in an empty ledger.
    def first_event(position: int) -> Event:
        if position != 1 or not isinstance(first, Event):
            raise Refused(ALREADY_FOUNDED)
        return first

    return lambda _: (first_event, *others)


def _is_owner(ledger: Ledger) -> bool:
    with ledger.reading() as connection:
        row = connection.execute(
            "select pg_has_role(current_user, relowner, 'usage') from pg_class"
            " where oid = 'ledger.events'::regclass"
        ).fetchone()
    return bool(row and row[0])
