"""Field types and codes that a cluster's events and commands share, with Vietnamese labels."""

from typing import Annotated, Literal

from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import Called, CodeOf, Link, Topics
from ledger.kernel.terms import ClusterCode, UnitCode
from ledger.kernel.values import Code, Position, Text, Value

ClusterKind = Literal["CUM", "KHOI"]
VIET_KIND: dict[ClusterKind, str] = {"CUM": "Cụm", "KHOI": "Khối"}
name_codes(ClusterKind, VIET_KIND)
KindOfCluster = Annotated[ClusterKind, Called("Loại", "Cụm hay khối thi đua.")]


class MemberMove(Value):
    """A member that goes to another cluster when its own is dissolved."""

    unit: UnitCode
    cluster: ClusterCode


MemberMoves = Annotated[
    tuple[MemberMove, ...],
    Called("Chuyển thành viên", "Đơn vị nào chuyển sang cụm, khối nào từ ngày hôm sau."),
]

HeadUnit = Annotated[Code, Called("Cụm, khối trưởng")]
DeputyUnit = Annotated[
    Code, Called("Cụm, khối phó", "Mã của đơn vị đang làm cụm, khối phó.", "PB"), CodeOf("unit")
]
DelegatedScope = Annotated[
    Text,
    Called("Phạm vi", "Công việc được ủy quyền, ghi như trong văn bản.", "Chủ trì họp trừ bị"),
]
DelegatedAct = Annotated[
    Code,
    Called(
        "Việc được ủy quyền",
        "Tên từng việc; bỏ trống thì cụm, khối phó được làm mọi việc trong phạm vi ủy quyền.",
        "award.nominate",
    ),
    CodeOf("act"),
]
DelegationAt = Annotated[
    Position,
    Called("Ủy quyền tại sự kiện", "Số của sự kiện đã ghi việc ủy quyền.", 412),
    Topics("cluster.delegation-granted.v1"),
    Link("kết thúc ủy quyền tại sự kiện số {}"),
]
