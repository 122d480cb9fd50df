"""On a terminal the conclusion comes first and the rest is counted; printed commands can be copied."""

import errno
import shlex
import subprocess
import sys

import pytest

from ledger.audit.verification import Discrepancy, Request, VerificationResult
from ledger.cli import screen, verifying
from ledger.kernel.bilingual import as_layout
from ledger.kernel.system_errors import chown_advice


@pytest.fixture
def terminal(monkeypatch):
    """Call it to make both outputs a terminal of 80 by 24."""

    def attach():
        monkeypatch.setenv("COLUMNS", "80")
        monkeypatch.setenv("LINES", "24")
        for stream in (sys.stdout, sys.stderr):
            monkeypatch.setattr(stream, "isatty", lambda: True)

    return attach


@pytest.mark.parametrize(
    ("command", "conclusion"),
    [
        ("explain 2024 PX03 I.1", "điểm (tối đa"),
        ("explain 2024 PX03", "năm 2024: tổng"),
        ("outcomes 2024", "so với lúc"),
        ("findings 2024", "phát hiện"),
        ("findings 2024 --unit PX03", "phát hiện"),
        ("awards 2024", "0 trường hợp"),
    ],
)
def test_a_terminal_gets_one_screen_with_the_rows_of_a_pipe(
    thidua, reviewed, terminal, monkeypatch, command, conclusion
):
    words = [*command.split(), "--valid-on", "2024-12-31"]
    piped = thidua(reviewed, *words)
    terminal()
    status, printed, _ = thidua(reviewed, *words)
    lines = printed.splitlines()
    assert status == 0
    assert conclusion in lines[0]
    assert len(lines) < 24
    assert max(map(len, lines)) <= 80
    monkeypatch.setenv("LINES", "10000")
    assert thidua(reviewed, *words)[1].split() == piped[1].split()
    assert thidua(reviewed, *words, "--json")[1].startswith("{")


def test_signals_prints_the_same_list_to_a_terminal_and_a_pipe(thidua, reviewed, terminal):
    words = "signals", "2024", "--valid-on", "2024-12-31"
    piped = thidua(reviewed, *words)[1]
    terminal()
    printed = thidua(reviewed, *words)[1]
    assert "việc cần xem" in printed.splitlines()[0]
    assert printed.split() == piped.split()
    assert "số dấu hiệu: 0" in thidua(reviewed, *words, "--all")[1]
    assert thidua(reviewed, *words, "--json")[1].startswith("{")


def test_rows_beyond_the_screen_are_counted(terminal, capsys):
    terminal()
    screen.print_short_answer(["Kết luận"], ["dòng"] * 100, noun="việc", abridged=False)
    lines = capsys.readouterr().out.splitlines()
    assert len(lines) == 23
    assert lines[-3:] == [
        f"… và {100 - lines.count('dòng')} việc nữa.",
        "",
        "Xem đầy đủ: thêm --all",
    ]


@pytest.mark.parametrize("kept", ["/srv/so thi dua/app.key", "thidua log status", "0f" * 64])
def test_wrapping_breaks_no_path_command_or_hash(terminal, kept):
    terminal()
    assert any(kept in line for line in screen.wrap_for_terminal("chữ " * 18 + kept))


def test_many_faults_of_one_check_hide_none_of_another(terminal, capsys):
    terminal()
    faults = [Discrepancy("leaf", f"sự kiện {n}", "đã đổi") for n in range(50)]
    signed = as_layout(f"sổ đã bị lùi\nso\n30\n\n— so {'A' * 92}\n")
    result = VerificationResult(50, [*faults, Discrepancy("fork", "điểm kiểm", signed)])
    screen.say_lines(verifying._report_lines(Request(conninfo="", apps=()), result, show_all=False))
    printed = capsys.readouterr().out
    assert printed.startswith(f"· fork: điểm kiểm: {signed}")
    assert printed.count("· leaf: ") == 2
    assert "thêm --all" in printed
    assert "«leaf»: 50" in printed
    assert "\nKẾT LUẬN 4: NHẬT KÝ RẼ NHÁNH" in printed


def test_the_faults_of_a_regulation_are_counted_first_and_reach_a_redirection(
    thidua, reviewed, terminal, monkeypatch
):
    piped = thidua(reviewed, "regulation", "check", "-", given='id = "a b"')
    terminal()
    status, printed, _ = thidua(reviewed, "regulation", "check", "-", given='id = "a b"')
    assert status == 1
    assert printed.startswith(f"Tệp có {printed.count('· ')} chỗ chưa đúng")
    monkeypatch.setattr(sys.stderr, "isatty", lambda: False)
    assert thidua(reviewed, "regulation", "check", "-", given='id = "a b"') == piped


def test_the_command_after_a_copy_runs_though_its_path_has_spaces(
    thidua, reviewed, terminal, tmp_path
):
    terminal()
    _, printed, _ = thidua(
        reviewed, "regulation", "copy", "vi-du-phuong-2026", tmp_path / "quy che.toml"
    )
    words = shlex.split(printed.splitlines()[-1])  # they begin with the ledger's settings
    status, printed, _ = thidua(reviewed, *words[words.index("thidua") + 1 :])
    assert status == 0
    assert printed.startswith("Tệp không có lỗi")


def test_the_advice_to_give_a_directory_back_quotes_it(tmp_path):
    data = tmp_path / "so thi dua"
    advice = chown_advice(PermissionError(errno.EACCES, "", data / "keys"), data)
    assert shlex.split(advice)[-1] == str(data)


@pytest.mark.slow
def test_a_short_answer_does_not_wait_for_the_web_framework():
    program = "import sys, ledger.cli.inspecting.explaining; sys.exit('fastapi' in sys.modules)"
    subprocess.run([sys.executable, "-c", program], check=True)


@pytest.mark.slow
def test_a_rebuild_holds_no_acts_in_memory():
    program = (
        "import sys; from ledger.cli.program import program; program(['rebuild']);"
        " sys.exit('ledger.acts' in sys.modules)"
    )
    subprocess.run([sys.executable, "-c", program], check=True)
