"""The command that erases events' free text and personal references by law (xóa theo luật)."""

from typing import Annotated

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.correcting.copied_texts import missed_copy_warnings, with_copies
from ledger.acts.offering import Offering
from ledger.acts.policy import TABLE, require
from ledger.acts.required_fields import Needed, Paper
from ledger.acts.rights import COUNCIL, INSPECTOR, STANDING_BODY
from ledger.acts.scope import scope_of
from ledger.acts.scoring.recomputing import stream_versions
from ledger.aggregates.erasure_register import Approver, ErasedAt, ErasureRegister
from ledger.aggregates.name_register import NameRegister
from ledger.journal.journal import Act, Receipt
from ledger.kernel.actors import Actor
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.kernel.terms import CouncilCode, LegalBasis
from ledger.questions.inspecting.withheld_files import files_cited

APPROVER_RIGHTS = (COUNCIL, STANDING_BODY, INSPECTOR)
"""The roles in which a second person may approve an order."""
_DELETE_CORRECTION_DRAFTS = """
    delete from desk.forms where recorded is null and exists (
        select from jsonb_array_elements(typed) field, ledger.events erased
          join ledger.events of_act using (recorded_at)
         where erased.notification_id = any(%s)
           and field = jsonb_build_array('corrects.position', of_act.notification_id::text))
"""


@act(
    "erasure.order",
    "councils/{council}/erasures",
    says="Xóa theo luật phần nội dung của sự kiện",
    may=(COUNCIL, STANDING_BODY),
    entering="NEVER",
    locks="Phần đã xóa không lấy lại được bằng bất cứ cách nào; sự kiện và số liệu vẫn còn.",
    offer=Offering(done_now=True),
)
def order_erasure(
    desk: Desk,
    council: CouncilCode,
    *,
    positions: Annotated[ErasedAt, Field(min_length=1, max_length=1_000)],
    law: Annotated[LegalBasis | None, Needed("phải nêu căn cứ pháp luật")] = None,
    document: Paper = None,
    approver: Annotated[Approver | None, Needed("phải có người phê duyệt")] = None,
) -> Receipt:
    """Erase the free text and the references to persons in events permanently.

    The order also names every event into which an act copied these texts. Events and figures
    remain. A second person must approve the order, in a role that they hold on that day: of the
    council, of its standing body, or as an inspector. From then on, only inspectors get the files
    that these events cite; the receipt names them.
    """
    desk.faults.check_unique(map(str, positions), field="positions")
    ledger, on = desk.ledger, desk.mandate.on
    streams = sorted({r.stream for r in with_copies(ledger, positions)})
    # A concurrent command may be copying the texts, so search again after reading the versions.
    read_versions = stream_versions(ledger.journal.histories(streams))
    copies = [r for r in with_copies(ledger, positions) if r.position not in positions]
    own_copies = [r.position for r in copies if scope_of(ledger, r, on).council in {None, council}]
    positions = (*positions, *own_copies)
    erasable, units = _check_positions(desk, council, positions)
    if approver is not None:
        _check_approver(desk, approver)
    order = Act(
        ErasureRegister,
        ErasureRegister.stream_id(council),
        lambda register: register.order(
            positions,
            erasable=erasable,
            units=units,
            law=law,
            document=document,
            approver=approver,
            by=desk.mandate.by,
            with_copies=len(own_copies) == len(copies),
        ),
    )
    receipt = desk.record(
        [order], relies_on=read_versions, beside=[(_DELETE_CORRECTION_DRAFTS, ([*positions],))]
    )
    notices = (
        [f"xóa cả ở sự kiện số {', '.join(map(str, own_copies))}, vì có cùng lời đó"]
        if own_copies
        else []
    )
    notices += (
        f"từ nay chỉ thanh tra mở được tệp của «{title}», mã SHA-256 {file}"
        for file, title in files_cited(ledger, ledger.journal.events_at(positions)).items()
    )
    return receipt._replace(
        notices=(*receipt.notices, *notices, *missed_copy_warnings(ledger, positions))
    )


def _check_positions(
    desk: Desk, council: str, positions: tuple[int, ...]
) -> tuple[frozenset[int], tuple[str, ...]]:
    """Return the positions that have an erasable part, and the units that any event concerns.

    Adds an error for each event of another council or of the register of names.
    """
    erasable: set[int] = set()
    units: set[str] = set()
    for recorded in desk.ledger.journal.events_at(positions):
        path = ("positions", positions.index(recorded.position))
        scope = scope_of(desk.ledger, recorded, desk.mandate.on)
        if scope.council not in {None, council}:
            says = f"sự kiện số {recorded.position} thuộc Hội đồng {scope.council}"
            desk.faults.add(Refused(says, path=path))
        if NameRegister.owns(recorded.stream):
            says = (
                f"sự kiện số {recorded.position} thuộc sổ tên; tên người được xóa bằng việc "
                f"«{TABLE['person.erase'].says}», còn mã người phải giữ để đối chiếu kho tên"
            )
            desk.faults.add(Refused(says, path=path))
        if recorded.commitment is not None:  # the hash of its erasable part, if it has one
            erasable.add(recorded.position)
        units |= {*recorded.facts.concerns(), *([scope.unit] if scope.unit else [])}
    return frozenset(erasable), tuple(sorted(units))


def _check_approver(desk: Desk, approver: Actor) -> None:
    """Add a validation error unless the approver holds a role of `APPROVER_RIGHTS` on that day."""
    says, on = "Phê duyệt việc xóa theo luật", desk.mandate.on
    try:
        require(desk.ledger, says, None, APPROVER_RIGHTS, approver, on, desk.scope)
    except NotAllowed as not_allowed:
        add = "chưa có ai thì người quản trị «Thêm người» với một trong các vai trò đó"
        desk.faults.add(Refused(f"{not_allowed.says}; {add}", field="approver"))
