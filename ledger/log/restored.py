"""Marks a ledger restored from a backup (bản phục hồi) that may lack events recorded after it.

A backup made while people work does not show which events were recorded and which checkpoints were
signed after it. If the copy continued under the old log's name, it would sign a second history. So
nothing can be recorded in such a copy until a new log has begun, which deletes the mark.
"""

import json
from datetime import datetime
from pathlib import Path
from typing import NamedTuple

from ledger.english.phrases import phrase
from ledger.kernel import durable
from ledger.kernel.values import viet_moment
from ledger.proofs.merkle.strict_parsing import HASH_BYTES, base64_of, parse_base64

_FILE = "restored.json"


class RestoreMark(NamedTuple):
    """The position and time of the backup from which a ledger was restored."""

    origin: str
    position: int
    root: bytes
    made_at: str
    """When the backup was made, in RFC 3339 format."""

    def when(self) -> str:
        """Return when the backup was made, formatted for people."""
        return viet_moment(datetime.fromisoformat(self.made_at))

    def says(self) -> str:
        """Return why nothing may be recorded, and what to do."""
        return phrase(
            "Không ghi tiếp được: sổ này phục hồi từ bản sao lưu lúc {at}, đến sự kiện số "
            "{position}, và có thể thiếu những gì được ghi sau đó. Các lệnh xem và «thidua verify» "
            "chạy được ngay; dịch vụ («thidua serve») chưa mở được. Cần làm trước khi mở dịch vụ: "
            "(1) mở nhật ký nối tiếp: gõ lại lệnh «thidua restore» và trả lời các câu hỏi, hoặc "
            "«thidua log succeed --as NGƯỜI:CƠ_QUAN:ADMIN --reason LÝ_DO --document VĂN_BẢN» "
            "(NGƯỜI là tên đăng nhập); (2) ghi lại theo văn bản mọi lệnh xóa theo luật có sau thời "
            "điểm đó. Nếu máy cũ còn chạy được thì đừng dùng bản này: lập bản chuyển máy bằng "
            "«thidua backup TỆP --move» rồi phục hồi bản đó",
            at=datetime.fromisoformat(self.made_at),
            position=self.position,
        )


def restore_mark(directory: Path) -> RestoreMark | None:
    """Return the mark in a log's directory; None if there is none."""
    file = directory / _FILE
    try:
        record = json.loads(file.read_bytes())
    except FileNotFoundError:
        return None
    root = parse_base64(record["root"], str(file), HASH_BYTES)
    return RestoreMark(record["origin"], int(record["position"]), root, record["made_at"])


def write_restore_mark(directory: Path, copy: RestoreMark) -> None:
    """Mark the log in a directory; the mark is on disk when this returns."""
    record = copy._asdict() | {"root": base64_of(copy.root)}
    durable.replace(directory / _FILE, f"{json.dumps(record, ensure_ascii=False)}\n".encode())


def clear_restore_mark(directory: Path) -> None:
    """Delete the mark, because a new log has begun."""
    durable.remove([directory / _FILE])
