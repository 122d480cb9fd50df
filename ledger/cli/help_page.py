"""The page that `thidua --help` prints: the commands by reader, each with its first sentence."""

from collections.abc import Iterator
from textwrap import wrap

from typer.main import get_command

from ledger.cli.program import program

app = program()
"""The program with all commands; the old name `ledger.cli.app` leads here."""
WIDTH = 100
GROUPS = {
    "Bắt đầu": "start serve check",
    "Thanh tra, Hội đồng: tra cứu": (
        "explain signals outcomes findings scorecard standings eligibility awards history what-if"
        " reprimands double-effect dispute hearing-file complaint year calendar compare-criteria"
        " leadership lineage clause events event"
    ),
    "Thanh tra, người ngoài: kiểm chứng": "verify signatures bundle policy proof consistency",
    "Cơ quan: quy định, bảng tính, văn bản": (
        "regulation assess season record self-score-form results paper meeting-papers"
        " calendar-address"
    ),
    "Người vận hành": (
        "init account person role backup restore reopen migrate rebuild keys log witness signer"
        " reading-pass acting-pass reports erasure ledgers"
    ),
    "Người lập trình": "act feed token",
}
"""The headings of the page, and the commands under each, in order."""


def help_page() -> str:
    """Return the page. Raises LookupError unless `GROUPS` has exactly the program's commands."""
    return "\n".join([*_lines(), ""])


def _lines() -> Iterator[str]:
    whole = get_command(app)
    commands: dict[str, object] = getattr(whole, "commands", {})
    if stray := commands.keys() ^ " ".join(GROUPS.values()).split():
        raise LookupError(f"GROUPS of {__name__} and the commands differ in {sorted(stray)}")
    column = max(map(len, commands)) + 4
    yield "Cách dùng: thidua [TÙY CHỌN] LỆNH [THAM SỐ]…"
    yield ""
    yield f"  {whole.help}"
    yield ""
    yield "Tùy chọn:"
    yield f"  {'--ledger TÊN':<{column - 2}}Làm việc với một trong nhiều sổ (THIDUA_LEDGERS)."
    yield f"  {'--version':<{column - 2}}In phiên bản của chương trình."
    yield f"  {'--help':<{column - 2}}In trang này; sau tên lệnh: in cách dùng lệnh đó."
    for heading, names in GROUPS.items():
        yield ""
        yield f"{heading}:"
        for name in names.split():
            says = (getattr(commands[name], "help", None) or "").partition("\n\n")[0]
            first, *rest = wrap(" ".join(says.split()), WIDTH - column) or [""]
            yield f"  {name:<{column - 2}}{first}"
            yield from (" " * column + line for line in rest)
