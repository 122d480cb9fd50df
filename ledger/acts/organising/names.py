"""Acts on names of persons (tên người), which are kept outside the journal and can be erased.

The name is a private field: it is neither in the event nor in the fingerprint of the command. A
command that is repeated with another name therefore gets its first answer and stores nothing.
`desk.record` commits the events together with the SQL writes in `beside`, which hold the names,
provided that the streams in `relies_on` still have those versions.
"""

from collections.abc import Sequence
from itertools import chain
from typing import Annotated, NamedTuple

from pydantic import Field

from ledger.acts.act import PRIVATE, Desk, act
from ledger.acts.administering.accounts import plan_unlinking
from ledger.acts.administering.administrators import require_remaining_admin
from ledger.acts.correcting.erased_names import (
    clear_titles_write,
    contains_name,
    earlier_names,
    erasure_effects,
    mail_addresses,
    mark_fields_write,
)
from ledger.acts.correcting.remaining_names import remaining_name_notices
from ledger.acts.offering import Offering
from ledger.acts.required_fields import Needed, NeededWhen, Paper, Reason
from ledger.acts.rights import STANDING_BODY
from ledger.aggregates.name_register import ERASED_NAME_LABEL, NameRegister
from ledger.journal.beside.names import StoredName, name_upsert, title_upsert
from ledger.journal.journal import Act, Receipt
from ledger.journal.statements import Write
from ledger.kernel.fields import NEW_CODE, Called
from ledger.kernel.terms import CouncilCode, LegalBasis
from ledger.kernel.values import Code, OneLine, Value
from ledger.questions.organising.accounts import accounts_of

REGISTER = NameRegister.stream_template
OF_PERSON = "councils/{council}/persons/{person}"
Name = Annotated[
    OneLine,
    Called("Họ và tên", "Họ và tên đầy đủ của người mang mã này.", "Nguyễn Văn An"),
    Field(max_length=200),
    PRIVATE,
]
"""A person's name; refusals never quote it."""


class NamedMember(Value):
    """Somebody who sits in the council. What is left out stays as the register has it."""

    member: Annotated[Code, Called("Mã", "Mã của người này trong sổ.", "TVHD-01"), NEW_CODE]
    name: Annotated[Name | None, NeededWhen("khi sổ chưa có tên người này")] = None
    title: (
        Annotated[
            OneLine,
            Called("Chức vụ", "Chức vụ, ghi như trong biên bản.", "Chủ tịch UBND phường"),
            Field(max_length=200),
        ]
        | None
    ) = None


class NameChanges(NamedTuple):
    """The decisions, database writes and expected versions needed to store names and titles."""

    acts: list[Act[NameRegister]]
    writes: list[Write]
    relies_on: dict[str, int]


@act(
    "person.name",
    OF_PERSON + "/names",
    says="Ghi tên người vào kho tên",
    may=(STANDING_BODY,),
)
def name_person(
    desk: Desk, council: CouncilCode, person: Annotated[Code, NEW_CODE], *, name: Name
) -> Receipt:
    """Store the name of a person whom the council's events refer to by a code."""
    version, stored_name = _load_name(desk, council, person)
    return desk.record(
        [
            Act(
                NameRegister,
                REGISTER.format(council=council),
                lambda register: register.record_name(
                    person, known=stored_name is not None, erased=_is_erased(stored_name)
                ),
            )
        ],
        relies_on=version,
        beside=[name_upsert(council, person, name)],
    )


@act(
    "person.erase",
    OF_PERSON + "/erasures",
    says="Xóa tên người khỏi kho tên theo quy định",
    may=(STANDING_BODY,),
    locks="Tên và tài khoản đăng nhập đã xóa không lấy lại được; mã người vẫn còn trong sổ.",
    offer=Offering(done_now=True),
)
def erase_person(
    desk: Desk,
    council: CouncilCode,
    person: Code,
    *,
    law: Annotated[LegalBasis | None, Needed("phải nêu căn cứ pháp luật")] = None,
    reason: Reason = None,
    document: Paper = None,
) -> Receipt:
    """Erase a person's name; the event says by which law and document, but not whose.

    The accounts with which that person signs in go with it. So does the name wherever it stands in
    drafts, letterheads and the records of issued papers; the result lists these, and the events and
    files in which the name remains.
    """
    version, stored_name = _load_name(desk, council, person)
    accounts = accounts_of(desk.ledger, person)
    unlink_acts, unlink_writes = plan_unlinking(person, accounts) if accounts else ([], [])
    if unlink_acts:
        version |= require_remaining_admin(desk, unlink_acts[0], "person")
    paper = " ".join(map(str, document.model_dump(mode="json").values())) if document else None
    names = (
        [stored_name.name, *earlier_names(desk.ledger, council, person)]
        if stored_name and stored_name.name
        else []
    )
    for field, text in {"law": law, "reason": reason, "document": paper}.items():
        has_name = text and any(contains_name(desk.ledger, text, name) for name in names)
        desk.faults.check(not has_name, "không được nêu chính tên phải xóa", field=field)
    mentions = chain(
        *(erasure_effects(desk.ledger, person, name) for name in names),
        remaining_name_notices(
            desk.ledger, council, person, [*names, *mail_addresses(desk.ledger, person)]
        ),
    )
    notices = tuple(dict.fromkeys(mentions)) if names else ()
    receipt = desk.record(
        [
            Act(
                NameRegister,
                REGISTER.format(council=council),
                lambda register: register.erase(
                    person,
                    known=stored_name is not None,
                    erased=_is_erased(stored_name),
                    law=law,
                    reason=reason,
                    document=document,
                ),
            ),
            *unlink_acts,
        ],
        relies_on=version,
        beside=[
            mark_fields_write(council, person),
            clear_titles_write(council, person),
            name_upsert(council, person, None),
            *unlink_writes,
        ],
    )
    return receipt._replace(notices=notices)


def plan_name_changes(desk: Desk, council: str, persons: Sequence[NamedMember]) -> NameChanges:
    """Return what to record to store new names and changed titles; errors go to `persons`.

    An existing code is never given another name here: earlier council sessions would then show
    a different person.
    """
    if not persons:
        return NameChanges([], [], {})
    version, _ = _load_name(desk, council, persons[0].member)
    stored_names = desk.ledger.names(council, [person.member for person in persons])
    desk.faults.check_unique((person.member for person in persons), under=None, field="persons")
    changed_codes, writes = [], []
    for index, person in enumerate(persons):
        stored_name = stored_names.get(person.member)
        path = ("persons", index, "name")
        if stored_name is None:
            desk.faults.check(person.name, "phải ghi họ và tên", path=path)
        elif stored_name.name is None:
            desk.faults.check(
                stored_name.name,
                f"tên của {person.member} {ERASED_NAME_LABEL}, không ghi lại",
                path=path,
            )
        else:
            says = f"{person.member} đã có tên khác trong kho tên; người mới thì ghi vào dòng mới"
            desk.faults.check(person.name in {None, stored_name.name}, says, path=path)
        if stored_name is None or person.title not in {None, stored_name.title}:
            writes.append(
                title_upsert(
                    council,
                    person.member,
                    stored_name.name if stored_name else person.name,
                    person.title,
                )
            )
            changed_codes.append(person.member)
    entering = Act(
        NameRegister,
        REGISTER.format(council=council),
        lambda register: [
            register.record_name(code, known=code in stored_names, erased=False)
            for code in changed_codes
        ],
    )
    return NameChanges([entering] if changed_codes else [], writes, version)


def _load_name(desk: Desk, council: str, person: str) -> tuple[dict[str, int], StoredName | None]:
    """Return the name register's {stream: version}, and the person's stored name or None.

    The version is read first: if anyone changes a name meanwhile, the register changes too and
    the command is retried.
    """
    stream = REGISTER.format(council=council)
    version = len(desk.ledger.journal.histories([stream])[stream])
    return {stream: version}, desk.ledger.names(council, [person]).get(person)


def _is_erased(stored_name: StoredName | None) -> bool:
    return stored_name is not None and stored_name.name is None
