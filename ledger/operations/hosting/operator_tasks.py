"""What the operator has to do, worked out from the states of the ledgers.

The operator hosts many offices' ledgers. Each ledger's problems, such as a fault or an overdue
backup, are its "needs". The ledgers with one kind of need form a "chore", which has a "remedy":
advice and a command to type. `says` is always a Vietnamese message.
"""

import re
from collections.abc import Iterator, Mapping
from datetime import datetime, timedelta
from typing import Literal, NamedTuple

from ledger.kernel.values import VIETNAM, Value, viet_day
from ledger.operations.health import ServicePart
from ledger.operations.hosting.outcomes import LastRun
from ledger.operations.hosting.state import LedgerState, Stage

BACKUP_DAYS, VERIFICATION_DAYS = 2, 8
"""A nightly backup and a weekly verification may each be a day late."""

NeedKind = Literal[
    "DISCREPANT", "FAULTY", "BACKUP_FAILED", "BACKUP_DUE", "VERIFICATION_DUE", "NOT_ASKED",
    "KEYS_UNSAVED", "REPORTS_STALE",
]  # fmt: skip


class Remedy(NamedTuple):
    """The advice for one kind of need.

    `says` completes a phrase such as «3 sổ …» (3 ledgers …). `command` is a template in which
    `{one}` or `{all}` stands for the ledgers' names.
    """

    says: str
    to_do: str
    command: str = ""
    is_grave: bool = False
    """Whether something has failed, and is not merely late."""


REMEDIES: dict[NeedKind, Remedy] = {
    "DISCREPANT": Remedy(
        "không qua được kiểm chứng",
        "Xem từng sai lệch trước khi sửa hay phục hồi gì:",
        "thidua --ledger {one} verify",
        is_grave=True,
    ),
    "FAULTY": Remedy(
        "đang có lỗi",
        "Sửa theo docs/operator/incidents.md, rồi xem lại:",
        "thidua ledgers list {all}",
        is_grave=True,
    ),
    "BACKUP_FAILED": Remedy(
        "sao lưu không thành",
        "Sửa nguyên nhân, rồi sao lưu lại:",
        "thidua ledgers backup THƯ_MỤC {all}",
        is_grave=True,
    ),
    "KEYS_UNSAVED": Remedy(
        "chưa cất khóa ký",
        "Bản sao lưu không có khóa. Tạo một thư mục trên ổ riêng, rồi cất khóa vào đó:",
        "thidua ledgers save-keys THƯ_MỤC",
    ),
    "BACKUP_DUE": Remedy(
        f"không có bản sao lưu trong {BACKUP_DAYS} ngày qua",
        "Sao lưu ngay, và xem lại lịch chạy hằng đêm:",
        "thidua ledgers backup THƯ_MỤC {all}",
    ),
    "VERIFICATION_DUE": Remedy(
        f"chưa kiểm chứng trong {VERIFICATION_DAYS} ngày qua",
        "Kiểm chứng mỗi tuần một lần:",
        "thidua ledgers verify {all}",
    ),
    "REPORTS_STALE": Remedy(
        "chưa chép được số liệu báo cáo",
        "Việc ghi vẫn chạy. Nếu kho báo cáo chung không nhận sổ:",
        "thidua ledgers reports {all}",
    ),
    "NOT_ASKED": Remedy("chưa kịp kiểm tra", "Tải lại trang sau ít giây."),
}  # fmt: skip
"""The most harmful first."""
_REPAIRS = {
    ServicePart.DATABASE: "Chưa ghi được. Nếu mất kết nối, xem PostgreSQL và mạng đến nó.",
    ServicePart.DATABASE_DISK: "Chưa ghi được. Giải phóng đĩa của máy chủ PostgreSQL.",
    ServicePart.DISK: "Đĩa đầy thì giải phóng; đĩa chỉ cho đọc thì gắn lại.",
    ServicePart.KEYS: (
        "Đừng dừng dịch vụ. Khóa bị mất thì chép lại thư mục keys của sổ từ nơi cất khóa."
    ),
    ServicePart.CLOCK: "Chưa ghi được. Chỉnh đồng hồ của máy dịch vụ và máy PostgreSQL.",
    ServicePart.STANDBY: "Chưa ghi được. Chạy lại máy dự phòng, hoặc nối lại mạng đến nó.",
}
"""The first thing to do when a part fails."""
# The transparency log's faults read «CODE: text; CODE: text». `_ADVICE` splits such a text before
# the labels «safe», «stopped» and «to do».
_CODE = re.compile(r"(?:^|(?<=; ))([A-Z_]{4,}): ")
_ADVICE = re.compile(r" (?=(?:An toàn|Đã dừng|Cần làm): )")
_MAX_NAMED = 4
"""For more ledgers than this, a command is given for all."""


class Need(Value):
    """Why a ledger needs attention."""

    kind: NeedKind
    says: str


class LastWitness(Value):
    """Who cosigned last; `here`: on the ledger's own machine, which proves little.

    The policy may say which office is `called` its keeper, and whether that runs the ledger too.
    """

    name: str
    at: datetime
    here: bool
    called: str | None
    same_operator: bool | None


class LedgerRow(Value):
    """A ledger as its operator sees it. It is sound if it has no `needs`."""

    name: str
    needs: tuple[Need, ...]
    address: str | None = None
    stage: Stage | None = None
    last_backup: LastRun | None = None
    last_verification: LastRun | None = None
    last_witness: LastWitness | None = None


class Chore(NamedTuple):
    """The ledgers that share one kind of need. `causes` groups their `names` by message."""

    remedy: Remedy
    names: list[str]
    causes: dict[str, list[str]]
    part: ServicePart | None = None

    @property
    def repair(self) -> str | None:
        """Return what to do first about the part that has failed."""
        return _REPAIRS.get(self.part) if self.part else None

    def lines(self, cause: str) -> list[str]:
        """Return a cause in lines; the log's codes, by which the manual lists it, come last."""
        if self.part is not ServicePart.LOG:
            return [cause]
        codes = ", ".join(dict.fromkeys(_CODE.findall(cause)))
        lines = _ADVICE.split(_CODE.sub("", cause))
        return [*lines, f"Mã để tra tài liệu: {codes}"] if codes else lines

    @property
    def command(self) -> str:
        """Return the command to type."""
        all_names = " ".join(self.names) if len(self.names) <= _MAX_NAMED else ""
        only_name = self.names[0] if len(self.names) == 1 else "TÊN"
        return self.remedy.command.format(one=only_name, all=all_names).strip()


class Overview(Value):
    """All ledgers, those that need attention first; `attention` counts them."""

    at: datetime
    attention: int
    ledgers: tuple[LedgerRow, ...]

    def chores(self) -> Iterator[Chore]:
        """Yield what is to be done, the most harmful first; each failed part is a chore."""
        for kind, remedy in REMEDIES.items():
            parts: dict[ServicePart | None, dict[str, list[str]]] = {}
            for row in self.ledgers:
                for part, cause in (_by_part(need) for need in row.needs if need.kind == kind):
                    parts.setdefault(part, {}).setdefault(cause, []).append(row.name)
            for part in (*ServicePart, None):
                if causes := parts.get(part):
                    names = sorted({name for names in causes.values() for name in names})
                    yield Chore(remedy, names, causes, part)


def _by_part(need: Need) -> tuple[ServicePart | None, str]:
    """Return the part that a fault begins with, if any, and the rest of its words."""
    part_name, _, cause = need.says.partition(": ")
    part = next((part for part in ServicePart if part.value == part_name), None)
    return (part, cause) if part and need.kind == "FAULTY" else (None, need.says)


def overview(states: Mapping[str, LedgerState | None], now: datetime) -> Overview:
    """Return the overview of these states; None stands for a ledger that was not asked yet."""
    rows = [_row(name, state, now) for name, state in states.items()]
    order = [*REMEDIES]
    rows.sort(key=lambda row: min((order.index(n.kind) for n in row.needs), default=len(order)))
    return Overview(at=now, attention=sum(bool(row.needs) for row in rows), ledgers=tuple(rows))


def _row(name: str, state: LedgerState | None, now: datetime) -> LedgerRow:
    if state is None:
        return LedgerRow(name=name, needs=(Need(kind="NOT_ASKED", says="chưa trả lời"),))
    witness = state.last_witness
    return LedgerRow(
        name=name,
        needs=tuple(needs_of(state, now)),
        address=state.address,
        stage=state.stage,
        last_backup=state.last_backup,
        last_verification=state.last_verification,
        last_witness=LastWitness.model_validate(witness, from_attributes=True) if witness else None,
    )


def needs_of(state: LedgerState, now: datetime) -> Iterator[Need]:
    """Yield a ledger's needs; no work falls due for one that is empty or has moved away."""
    yield from (Need(kind="FAULTY", says=fault) for fault in state.faults)
    has_keys = ServicePart.KEYS not in state.faults_by_part  # lost keys differ from their copy too
    if has_keys and state.keys_unsaved and state.stage in {"EMPTY", "OPEN"}:
        yield Need(kind="KEYS_UNSAVED", says="khóa hoặc thiết lập hiện nay chưa có bản cất riêng")
    if state.reports_trouble:
        yield Need(kind="REPORTS_STALE", says=state.reports_trouble)
    works: tuple[tuple[LastRun | None, NeedKind, NeedKind, int], ...] = (
        (state.last_verification, "DISCREPANT", "VERIFICATION_DUE", VERIFICATION_DAYS),
        (state.last_backup, "BACKUP_FAILED", "BACKUP_DUE", BACKUP_DAYS),
    )
    for last, failure_kind, overdue_kind, days in works:
        if last and not last.good:
            yield Need(kind=failure_kind, says=last.says)
        elif state.stage == "OPEN" and last is None:
            yield Need(kind=overdue_kind, says="chưa lần nào")
        elif state.stage == "OPEN" and last and now - last.at > timedelta(days=days):
            day = viet_day(last.at.astimezone(VIETNAM).date())
            yield Need(kind=overdue_kind, says=f"lần cuối ngày {day}")
