"""`thidua regulation publish` and `take`, between the ledgers of a register."""

from ledger.operations.hosting.publishing import PUBLISHED
from tests.operations.hosting.test_commands import ADMIN, register, thidua
from tests.regulations.test_taking_over import digest, version

__all__ = ["register", "thidua"]


def test_a_ward_takes_over_only_what_was_published_or_comes_with_its_digest(
    register, thidua, tmp_path
):
    def regulation(ledger, *words, status=0):
        return thidua("--ledger", ledger, "regulation", *words, status=status)

    for name in ("tinh", "an"):
        thidua("ledgers", "add", name)
        thidua("--ledger", name, "init", "an:VP")
    file = tmp_path / "tinh.toml"
    file.write_bytes(version(1).encode())
    regulation("tinh", "issue", file, *ADMIN, "--document", "Quyết định số 5")
    assert "không có quy định" in regulation("an", "take", "tinh-1", *ADMIN, status=1)
    assert digest(1) in regulation("tinh", "publish", "tinh-1")
    assert "Chưa tiếp nhận" not in regulation("tinh", "list")
    assert "Chưa tiếp nhận: tinh-1" in regulation("an", "list")
    assert "phường Mẫu" not in regulation("an", "take", "tinh-1", *ADMIN).rpartition(digest(1))[2]
    assert "không do sổ này ban hành" in regulation("an", "publish", "tinh-1", status=1)
    regulation("tinh", "publish", "tinh-1", "--withdraw")
    assert not [*(register.directory / PUBLISHED).iterdir()]

    file.write_bytes(version(2).encode())
    assert "không khớp" in regulation("an", "take", file, *ADMIN, "--digest", digest(1), status=1)
    assert "thay thế" in regulation("an", "take", file, *ADMIN, "--digest", digest(2))
    verified = thidua("--ledger", "an", "verify")
    assert f"từ UBND tỉnh Mẫu (sổ tinh.localhost:8000), mã SHA-256 {digest(1)}" in verified
    assert f"từ UBND tỉnh Mẫu, mã SHA-256 {digest(2)}" in verified
