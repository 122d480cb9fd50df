"""Acts on names of persons (tên người), which are kept outside the journal and can be erased.

The name is a private field: it is neither in the event nor in the fingerprint of the command. A
command that is repeated with another name therefore gets its first answer and stores nothing.
"""

from typing import Annotated

from pydantic import Field

from ledger.acts.act import PRIVATE, Desk, act
from ledger.acts.administering.accounts import unlinking
from ledger.acts.administering.administrators import keep_administrator
from ledger.acts.correcting.erased_names import marking_fields, names_in, touched
from ledger.acts.needed import Needed, Paper, Reason
from ledger.acts.rights import STANDING_BODY
from ledger.aggregates.name_register import NameRegister
from ledger.journal.journal import Act, Receipt
from ledger.journal.names import StoredName, named
from ledger.kernel.fields import NEW_CODE, Called
from ledger.kernel.terms import CouncilCode, LegalBasis
from ledger.kernel.values import Code, OneLine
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
    version, held = _held(desk, council, person)
    return desk.record(
        [
            Act(
                NameRegister,
                REGISTER.format(council=council),
                lambda r: r.name(person, known=held is not None, erased=_erased(held)),
            )
        ],
        relies_on=version,
        beside=[named(council, person, name)],
    )


@act(
    "person.erase",
    OF_PERSON + "/erasures",
    says="Xóa tên người khỏi kho tên theo quy định",
    may=(STANDING_BODY,),
    locks="Tên và tài khoản đăng nhập đã xóa không lấy lại được; mã người vẫn còn trong sổ.",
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
    drafts, letterheads and the records of issued papers; the result lists these.
    """
    version, held = _held(desk, council, person)
    linked = accounts_of(desk.ledger, person)
    also, beside = unlinking(person, linked) if linked else ([], [])
    if also:
        version |= keep_administrator(desk, also[0], "person")
    texts = [law, reason, *(document.model_dump(mode="json").values() if document else ())]
    name = (held and held.name) or ""
    desk.faults.check(
        not name or not any(names_in(desk.ledger, str(text), name) for text in texts if text),
        "căn cứ, lý do và văn bản không được nêu chính tên phải xóa",
        field="law",
    )
    notices = tuple(touched(desk.ledger, person, name)) if name else ()
    receipt = desk.record(
        [
            Act(
                NameRegister,
                REGISTER.format(council=council),
                lambda r: r.erase(
                    person,
                    known=held is not None,
                    erased=_erased(held),
                    law=law,
                    reason=reason,
                    document=document,
                ),
            ),
            *also,
        ],
        relies_on=version,
        beside=[marking_fields(council, person), named(council, person, None), *beside],
    )
    return receipt._replace(notices=notices)


def _held(desk: Desk, council: str, person: str) -> tuple[dict[str, int], StoredName | None]:
    """Return what the store has on a person, and the version that the register had before.

    The version is read first: if anyone changes a name meanwhile, the register changes too and the
    act is tried again.
    """
    stream = REGISTER.format(council=council)
    version = len(desk.ledger.journal.histories([stream])[stream])
    return {stream: version}, desk.ledger.names(council, [person]).get(person)


def _erased(held: StoredName | None) -> bool:
    return held is not None and held.name is None
