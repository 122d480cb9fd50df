"""The types of a "debt": an outstanding task (việc còn phải làm) on a fact that was overruled.

For example, a complaint is upheld, so the organisation that granted an award must cancel it.
A debt says who must act, and offers the commands ("acts") that would end it, with prefilled
form values. See `debts` for how they are derived.

`OwedTold` is the debtor: a role, and the `code` of its organisation. `OwedAct` is one such command.
A `step` is a Vietnamese phrase for what is to be done, and `fact` and `cause` are event positions.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Literal

from ledger.english.phrases import phrase
from ledger.kernel.actors import Actor, Role
from ledger.kernel.code_names import name_codes

DebtCode = Literal[
    "COMPLAINT_UPHELD", "MOVED_AFTER_AWARD", "REFERRED", "TIE_UNORDERED", "UNAPPLIED_POINTS",
    "WITHDRAWAL_UNANSWERED", "REMAINDER", "RECOMPUTATION_DUE", "PLACE_LOST",
]  # fmt: skip
DEBTS: dict[DebtCode, str] = {
    "COMPLAINT_UPHELD": "Chưa thi hành quyết định giải quyết khiếu nại",  # ruling not carried out
    "PLACE_LOST": "Suất khen thưởng đã đổi",  # an award has lost its quota slot or nomination
    "MOVED_AFTER_AWARD": "Khen thưởng cần xem xét lại",  # the basis of a granted award changed
    "REFERRED": "Chưa trả lời đề nghị xem xét lại của Hội đồng",  # the council awaits a reply
    "TIE_UNORDERED": "Chưa phân định các đơn vị ngang điểm",  # tied units are not yet ranked
    # A scorecard lacks the points that were agreed or decided.
    "UNAPPLIED_POINTS": "Phiếu chưa có điểm đã thống nhất, quyết định",
    # A deduction was not reviewed after its document was withdrawn.
    "WITHDRAWAL_UNANSWERED": "Chưa xét lại điểm trừ theo văn bản đã thu hồi",
    "REMAINDER": "Có điểm không thuộc việc nào còn hiệu lực",  # points that no valid event explains
    "RECOMPUTATION_DUE": "Điểm đã khóa khác với điểm tính lại",  # locked and recomputed differ
}
name_codes(DebtCode, DEBTS)


@dataclass(frozen=True, kw_only=True)
class OwedTold:
    """Who owes a duty."""

    role: str
    role_name: str
    code: str | None = None

    def is_owed_by(self, actor: Actor) -> bool:
        """Return whether `actor` owes the duty.

        An office is recognised by its code alone, because old events name no role.
        """
        unit_roles = {Role.HEAD, Role.DEPUTY, Role.MEMBER}
        is_debtor_an_office = self.role not in unit_roles
        is_actor_an_office = actor.role not in {*unit_roles, Role.ADMIN}
        roles_match = (is_debtor_an_office and is_actor_an_office) or self.role == actor.role
        return self.code == actor.body and roles_match


@dataclass(frozen=True)
class OwedAct:
    """An act, and what its form is opened with.

    One that is not the debtor's own is `by` another body; with a `step`, that has it as a task too.
    """

    act: str
    # The prefilled values of the command's form.
    asked: Mapping[str, str | int]
    by: OwedTold | None = None
    step: str | None = None
    label: str | None = None
    """What its link says, if the act's name would not tell it from another."""


@dataclass(frozen=True, kw_only=True)
class Debt:
    """Something that must still be done about the event at `fact`, because of that at `cause`.

    `says` does not name the unit, and `step` continues «Chờ <debtor> …». The first of the `ways`
    leads to its end; the others decline it, or may go with it.
    """

    code: DebtCode
    unit: str
    cluster: str | None = None
    level: str | None = None
    dispute: str | None = None
    complaint: str | None = None
    says: str
    fact: int
    cause: int
    debtor: OwedTold
    step: str
    # The commands by which the task can be ended.
    ways: tuple[OwedAct, ...]

    @property
    def waiting_text(self) -> str:
        """For whom it waits, and for what."""
        debtor = self.debtor.code or phrase(self.debtor.role_name)
        return phrase("chờ {debtor} {step}", debtor=debtor, step=self.step)
