"""Write and read a bundle's zip file, so that the same parts always give the same bytes.

Parts are ordered by name, stored without compression, with one fixed date, and without extra
fields, comments or gaps. Any other file is refused. So nothing can be hidden in a bundle, no name
leads outside of it, and it does not grow when unpacked. Every zip program can read it. (PKWARE
APPNOTE 6.3.10, sections 4.3.7, 4.3.12 and 4.3.16.)
"""

import re
import struct
from collections.abc import Mapping
from io import BytesIO
from zipfile import ZipFile, ZipInfo

from ledger.proofs.merkle.strict_parsing import MalformedText, quote_excerpt

MAX_BUNDLE_BYTES = 256_000_000
"""The largest bundle that is accepted; one with a thousand events has about 5 MB."""

MAX_PARTS = 60_000
"""The most parts in a bundle; the format's 16 bits can count no more than 65,535."""

_NAME = re.compile(r"[A-Za-z0-9_-][A-Za-z0-9._-]{0,79}(?:/[A-Za-z0-9_-][A-Za-z0-9._-]{0,79}){0,3}")
_LOCAL_HEADER = struct.Struct("<4sHHHHHIIIHH")
_FIRST_MOMENT = (1980, 1, 1, 0, 0, 0)  # the earliest that the format can write
_UNIX = 3  # the system whose file attributes a part has
_PLAIN_FILE = 0o100644 << 16


def pack_zip(parts: Mapping[str, bytes]) -> bytes:
    """Return the zip file of parts by name. The same parts give the same bytes."""
    if len(parts) > MAX_PARTS:
        raise MalformedText("gói", f"quá {MAX_PARTS} tệp")
    buffer = BytesIO()
    with ZipFile(buffer, "w") as archive:
        for name in sorted(parts):
            _check_name(name, "gói")
            part = ZipInfo(name, _FIRST_MOMENT)
            part.create_system, part.external_attr = _UNIX, _PLAIN_FILE
            archive.writestr(part, parts[name])
            if buffer.tell() > MAX_BUNDLE_BYTES:
                raise MalformedText("gói", f"lớn quá {MAX_BUNDLE_BYTES} byte")
    return buffer.getvalue()


def unpack_zip(data: bytes) -> dict[str, bytes]:
    """Return a zip's files. Raises MalformedText unless `pack_zip` would write the same bytes."""
    if len(data) > MAX_BUNDLE_BYTES:
        raise MalformedText("gói", f"lớn quá {MAX_BUNDLE_BYTES} byte")
    parts: dict[str, bytes] = {}
    offset = 0
    while data[offset : offset + 4] == b"PK\3\4":
        name, body, after = _part(data, offset)
        if parts and name <= next(reversed(parts)):
            raise MalformedText(f"byte {offset}", f"tệp {name} trùng tên hoặc sai thứ tự")
        if len(parts) == MAX_PARTS:
            raise MalformedText(f"byte {offset}", f"quá {MAX_PARTS} tệp")
        parts[name], offset = body, after
    if not parts:
        raise MalformedText("byte 0", "không phải tệp zip của một gói chứng cứ")
    canonical = pack_zip(parts)
    if canonical != data:
        byte_pairs = enumerate(zip(canonical, data, strict=False))
        differences = (index for index, (expected, actual) in byte_pairs if expected != actual)
        place = next(differences, min(len(canonical), len(data)))
        raise MalformedText(
            f"byte {place}", "tệp zip bị cắt, bị sửa, hoặc đã được nén lại: không ở dạng chuẩn"
        )
    return parts


def _part(data: bytes, offset: int) -> tuple[str, bytes, int]:
    """Return name and content of the part that begins here, and where the next one begins."""
    head = data[offset : offset + _LOCAL_HEADER.size]
    if len(head) != _LOCAL_HEADER.size:
        raise MalformedText(f"byte {offset}", "tệp zip bị cắt")
    _, _, flags, method, _, _, _, stored_size, size, length, extra = _LOCAL_HEADER.unpack(head)
    if flags or method or extra or stored_size != size:
        raise MalformedText(f"byte {offset}", "tệp nén, mã hóa hoặc có trường phụ: không được dùng")
    begin = offset + _LOCAL_HEADER.size
    raw_name = data[begin : begin + length]
    name = raw_name.decode("ascii", "backslashreplace")
    _check_name(name, f"byte {begin}")
    body = data[begin + length : begin + length + size]
    if len(body) != size:
        raise MalformedText(f"byte {begin}", f"tệp {name} bị cắt")
    return name, body, begin + length + size


def _check_name(name: str, place: str) -> None:
    """Refuse a name that leads outside the bundle or that programs interpret differently."""
    if not _NAME.fullmatch(name):
        raise MalformedText(place, f"tên tệp không được dùng: {quote_excerpt(name)}")
