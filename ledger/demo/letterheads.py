"""Demo: each office's letterhead settings for generated documents, with invented signers."""

from ledger.demo.persons import DISTRICT, SECRETARY, as_leader
from ledger.demo.places import ALL_CLUSTERS, COUNCIL
from ledger.desk.signing import letterheads
from ledger.exports.documents.office import OfficeSettings
from ledger.ledger import Ledger

_SIGNERS = (
    "Lê Minh Mẫu", "Trần Thu Mẫu", "Phạm Hà Mẫu", "Đỗ Quang Mẫu", "Vũ Lan Mẫu", "Bùi An Mẫu",
)  # fmt: skip


def save_letterheads(ledger: Ledger) -> None:
    """Save the letterheads of the clusters, the council and the district; idempotent."""
    for cluster, signer in zip(ALL_CLUSTERS, _SIGNERS, strict=True):
        kind = "Cụm" if cluster.kind == "CUM" else "Khối"
        name = cluster.name.partition(", các")[0]
        settings = OfficeSettings(
            name=name,
            symbol=f"{kind[0]}TĐ",
            place="Mẫu",
            signs_as=(f"TM. {name}", f"{kind} trưởng"),
            signer=signer,
            maker="Nguyễn Văn Mẫu",
            receivers=("Lưu: VT, TĐKT",),
        )
        letterheads.save(ledger, cluster.code, settings, as_leader(cluster.head))
    council = OfficeSettings(
        symbol="HĐTĐKT",
        place="Mẫu",
        signs_as=("TM. Hội đồng", "Chủ tịch"),
        signer="Hoàng Văn Mẫu",
        receivers=("Phòng Nội vụ", "Lưu: VT"),
    )
    letterheads.save(ledger, COUNCIL, council, SECRETARY.actor())
    committee = OfficeSettings(
        symbol="UBND", place="Mẫu", signer="Hoàng Văn Mẫu", receivers=("Lưu: VT",)
    )
    letterheads.save(ledger, DISTRICT.actor().body, committee, DISTRICT.actor())
