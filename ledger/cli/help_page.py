"""The pages that `thidua --help` prints: the commands by reader, each with its first sentence."""

from collections.abc import Iterator
from textwrap import wrap

from typer.main import get_command

from ledger.cli.language import INSPECTING, VERIFYING
from ledger.cli.program import program
from ledger.english import Translate

app = program()
"""The program with all commands."""
WIDTH = 100
GROUPS = {
    "Bắt đầu": "start serve load check",
    "Thanh tra, Hội đồng: tra cứu": INSPECTING,
    "Thanh tra, người ngoài: kiểm chứng": VERIFYING,
    "Cơ quan: quy định, bảng tính, văn bản": (
        "regulation assess season record self-score-form results paper meeting-papers"
        " calendar-address"
    ),
    "Người vận hành": (
        "init account person role backup restore reopen repair migrate rebuild"
        " keys log witness signer"
        " reading-pass acting-pass reports erasure ledgers"
    ),
    "Người lập trình": "act feed token",
}
"""The headings of the page, and the commands under each, in order."""
FIRST_PAGE = (
    "start serve load explain signals outcomes standings eligibility awards history what-if"
    " reprimands dispute verify bundle season role backup restore act"
)
"""The commands that a newcomer needs."""
_ENGLISH = "For English, put --lang en before the command, or set THIDUA_LANG=en."
_OPTIONS = {
    "--office": "Làm việc với sổ của cơ quan, do «thidua start» mở.",
    "--ledger TÊN": "Làm việc với một trong nhiều sổ (THIDUA_LEDGERS).",
    "--version": "In phiên bản của chương trình.",
    "--help": "In trang này; sau tên lệnh: in cách dùng lệnh đó.",
    "--help --all": "In mọi lệnh, không chỉ các lệnh hay dùng.",
}


def help_page(say: Translate = str, *, whole: bool) -> str:
    """Return the first page or the `whole` list, with each text as `say` translates it.

    Raises LookupError unless `GROUPS` has exactly the program's commands.
    """
    return "\n".join([_ENGLISH, "", *_lines(say, show_all=whole), ""])


def _lines(say: Translate, *, show_all: bool) -> Iterator[str]:
    group = get_command(app)
    commands: dict[str, object] = getattr(group, "commands", {})
    if stray := commands.keys() ^ " ".join(GROUPS.values()).split():
        raise LookupError(f"GROUPS of {__name__} and the commands differ in {sorted(stray)}")
    column = max(map(len, commands)) + 4
    yield say("Cách dùng: thidua [TÙY CHỌN] LỆNH [THAM SỐ]…")
    yield ""
    yield f"  {say(group.help or '')}"
    yield ""
    yield say("Tùy chọn:")
    for option, says in _OPTIONS.items():
        yield from _entry(say(option), say(says), column)
    for heading, names in GROUPS.items():
        yield ""
        yield f"{say(heading)}:"
        for name in (name for name in names.split() if show_all or name in FIRST_PAGE.split()):
            says = (getattr(commands[name], "help", None) or "").partition("\n\n")[0]
            yield from _entry(name, say(" ".join(says.split())), column)


def _entry(name: str, says: str, column: int) -> Iterator[str]:
    """Yield an option or a command, with its description wrapped in the second column."""
    first, *rest = wrap(says, WIDTH - column) or [""]
    yield f"  {name:<{column - 2}}{first}"
    yield from (" " * column + line for line in rest)
