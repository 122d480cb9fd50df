"""The command `rebuild`. It loads no acts, which would stay in memory while it runs."""

import sys
from typing import Annotated

import typer

from ledger.cli.console import say
from ledger.journal.checking.verdict import VerdictFile
from ledger.kernel.bilingual import both, english_of, prefer_english
from ledger.kernel.chosen_language import in_chosen_language
from ledger.operations.bootstrap import addresses, rebuild
from ledger.operations.bootstrap.read_check import configured_read_check
from ledger.projections.rebuilding import Progress
from ledger.projections.shipped import PROJECTIONS
from ledger.settings import Settings

app = typer.Typer()


@app.command("rebuild")
def rebuild_command(
    names: Annotated[
        list[str] | None,
        typer.Argument(
            metavar="[TÊN]…", help=f"Bảng đọc: {', '.join(p.name for p in PROJECTIONS)}."
        ),
    ] = None,
    without_damaged: Annotated[
        bool,
        typer.Option(
            "--without-damaged", help="Cách cuối cùng: bỏ qua các chuỗi sự kiện đã bị sửa."
        ),
    ] = False,
) -> None:
    """Dựng lại các bảng đọc từ sự kiện, trong khi mọi người vẫn làm việc."""
    known = {p.name for p in PROJECTIONS}
    if strange := [n for n in names or [] if n not in known]:
        raise typer.BadParameter(
            both(
                f"không có bảng đọc {', '.join(strange)}; có: {', '.join(sorted(known))}",
                f"There is no read model {', '.join(strange)}. Accepted: "
                f"{', '.join(sorted(known))}",
            )
        )
    settings = Settings()
    with addresses(settings, there=True, despite_damage=True) as where:
        position = rebuild(
            where.owner, list(names or []), _report,
            checked=configured_read_check(settings), without_damaged=without_damaged,
        )  # fmt: skip
    say("", err=True)
    say(both(f"đã dựng lại đến sự kiện số {position}", f"Rebuilt up to event {position}."))
    if warning := VerdictFile(settings.log_home).read().warning:
        say(
            both(
                f"CHÚ Ý: {warning}; chạy «thidua verify» để xem lại",
                f"WARNING: {english_of(warning)} Run «thidua verify» to check again.",
            ),
            err=True,
        )


def _report(progress: Progress) -> None:
    # All names would need two lines on a terminal.
    name = both("Đang dựng lại", "Rebuilding") if sys.stderr.isatty() else progress.name
    says = both(
        f"\r{name}: {progress.done}/{progress.of} sự kiện, {progress.rate}/giây, "
        f"còn {progress.seconds_left} giây   ",
        f"\r{prefer_english(name)}: {progress.done}/{progress.of} events, {progress.rate}/s, "
        f"{progress.seconds_left} s left   ",
    )
    sys.stderr.write(in_chosen_language(says))
    sys.stderr.flush()
