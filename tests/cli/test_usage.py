"""How a command is used, and what stands in its way, is told in Vietnamese and without secrets."""

import errno
import sys

import pytest

from ledger import cli
from ledger.importing.season_files.files import read_files
from ledger.kernel.system_errors import os_error_reason

ENGLISH = (
    "Usage", "Options", "Commands", "Arguments", "Show this", "required", "default", "Invalid",
    "Missing", "Input should", "Value error", "such", "not ", "extra", "Did you",
)  # fmt: skip


@pytest.fixture
def said(monkeypatch, capsys, tmp_path):
    """Run a command in an empty place; its status, and all it says."""
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path / "so"))

    def run(*words):
        monkeypatch.setattr(sys, "argv", ["thidua", *words])
        with pytest.raises(SystemExit) as ended:
            cli.main()
        return ended.value.code or 0, "".join(capsys.readouterr())

    return run


@pytest.mark.parametrize(
    ("words", "told"),
    [
        ("events --limit x", "'--limit': phải là số nguyên"),
        ("events --after -1", "'--after': phải từ 0 trở lên"),
        ("events --limit 1000000", "'--limit': không được quá"),
        ("events --limit", "tùy chọn '--limit' cần một giá trị"),
        ("events --json=1", "tùy chọn '--json' không nhận giá trị"),
        ("events --aftr 1", "không có tùy chọn --aftr; gần giống: --after"),
        ("events x y", "thừa x y"),
        ("event", "thiếu 'SỐ'"),
        ("role end a b ADMIN", "thiếu tùy chọn '--as'"),
        ("evnts", "không có lệnh 'evnts'; gần giống: 'events'"),
        ("keys new x", "«x» không được nhận; được nhận: 'app'"),
        ("init an:VP --from 2024-13-01", "«2024-13-01» không phải ngày có thật"),
        ("season load /khong-co --as x", "không có '/khong-co'"),
        ("season load /etc/passwd --as x", "'/etc/passwd' là tệp, không phải thư mục"),
        ("season", "Cách dùng: thidua season"),
        ("year --help", "Mã năm thi đua.  [bắt buộc]"),
        ("restore /khong-co", "không đọc được /khong-co: không có tệp"),
    ],
)
def test_wrong_usage_and_help_are_told_in_vietnamese(said, words, told):
    status, says = said(*words.split())
    assert status == (0 if "--help" in words else 2)
    assert told in says
    assert not [word for word in ENGLISH if word in says]
    assert says.count("Cách dùng") <= 1


def test_the_list_of_a_groups_commands_cuts_no_sentence_short(said):
    listed = " ".join(said("ledgers", "--help")[1].split())
    assert "cho người quản trị đầu tiên" in listed
    assert "..." not in listed


@pytest.mark.parametrize(
    "command",
    ["log run", "log rebuild", "log clock", "log succeed", "log succeed --as an:VP:ADMIN"],
)
def test_no_command_of_the_log_begins_a_ledger(said, tmp_path, command):
    assert said("keys", "new")[0] == 0
    status, says = said(*command.split())
    assert status == 2
    assert "chưa có sổ nào" in says
    assert not (tmp_path / "so" / "postgres").exists()


@pytest.mark.parametrize("command", ["verify", "events", "migrate"])
def test_no_part_of_a_password_is_told_by_any_command(said, monkeypatch, command):
    monkeypatch.setenv("DATABASE_URL", "postgresql://u:bi%zzmat@127.0.0.1:1/so")
    status, says = said(command)
    assert status == 2
    assert "bi%zzmat" not in says
    assert "***" in says


def test_a_file_of_a_season_that_cannot_be_read_is_told_in_vietnamese(tmp_path, monkeypatch):
    for name in ("season.toml", "units.csv"):
        (tmp_path / name).write_text("")

    def spoiled(*_, **__):
        raise OSError(errno.EIO, "Input/output error")

    monkeypatch.setattr("pathlib.Path.open", spoiled)
    told = [str(fault) for fault in read_files(tmp_path).faults]
    assert any(os_error_reason(OSError(errno.EIO, "")) in fault for fault in told)
    assert not any("Input/output" in fault for fault in told)
