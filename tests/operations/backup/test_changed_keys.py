"""A copy of before a change of the application's key begins its new log with whichever key is left."""

import pytest

from tests.operations.backup.conftest import answer
from tests.operations.backup.test_backups import HEAD, LAWFULLY_ERASED, acted

GROUNDS = ("--reason", "hỏng đĩa", "--document", "Biên bản 12/BB-VP")
ADMIN = ("--as", "p-quan-tri:PNV:ADMIN")


@pytest.mark.parametrize("old_key_is_kept", [True, False])
def test_a_copy_of_before_a_change_of_the_key_goes_on_with_the_new_one(
    stored, elsewhere, thidua, tmp_path, old_key_is_kept
):
    file, keys = tmp_path / "so.backup", tmp_path / "elsewhere" / "keys"
    assert acted(thidua, stored, tmp_path)[0] == 0
    assert thidua(stored, "backup", file)[0] == 0
    assert thidua(stored, "keys", "replace", *ADMIN, *GROUNDS)[0] == 0
    place = elsewhere(stored)
    more = ()
    if old_key_is_kept:
        assert thidua(place, "restore", file)[0] == 0
    else:
        for kept in keys.glob("app-*.key"):
            kept.unlink()
        status, _, complained = thidua(place, "restore", file)
        assert (status, "đang có một khóa khác" in complained) == (2, True)
        assert thidua(place, "restore", file, "--without-keys")[0] == 0
        status, _, complained = thidua(place, "log", "succeed", *ADMIN, *GROUNDS)
        assert (status, "--lost-key" in complained) == (2, True)
        more = ("--lost-key",)
    status, _, complained = thidua(place, "log", "succeed", *ADMIN, *GROUNDS, *more)
    assert status == 0, complained
    assert acted(thidua, place, tmp_path)[0] == 0
    assert answer(place.owner, "select position from ledger.head") == HEAD + 4
    status, said, _ = thidua(place, "verify")
    assert status == LAWFULLY_ERASED, said
    assert ("không có chữ ký của khóa cũ" in said) == (not old_key_is_kept)
