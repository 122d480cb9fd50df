"""The command `rebuild`. It loads no acts, which would stay in memory while it runs."""

import sys
from typing import Annotated

import typer

from ledger.cli.console import say
from ledger.operations.bootstrap import addresses, rebuild
from ledger.projections.rebuilding import Progress
from ledger.projections.shipped import PROJECTIONS
from ledger.settings import Settings


def register(app: typer.Typer) -> None:
    """Add the command."""
    app.command("rebuild")(rebuild_command)


def rebuild_command(
    names: Annotated[
        list[str] | None,
        typer.Argument(
            metavar="[TÊN]…", help=f"Bảng đọc: {', '.join(p.name for p in PROJECTIONS)}."
        ),
    ] = None,
) -> None:
    """Dựng lại các bảng đọc từ sự kiện, trong khi mọi người vẫn làm việc."""
    known = {p.name for p in PROJECTIONS}
    if strange := [n for n in names or [] if n not in known]:
        raise typer.BadParameter(
            f"không có bảng đọc {', '.join(strange)}; có: {', '.join(sorted(known))}"
        )
    with addresses(Settings(), there=True) as where:
        position = rebuild(where.owner, list(names or []), _report)
    say("", err=True)
    say(f"đã dựng lại đến sự kiện số {position}")


def _report(progress: Progress) -> None:
    name = "Đang dựng lại" if sys.stderr.isatty() else progress.name  # all names need two lines
    sys.stderr.write(
        f"\r{name}: {progress.done}/{progress.of} sự kiện, {progress.rate}/giây, "
        f"còn {progress.seconds_left} giây   "
    )
    sys.stderr.flush()
