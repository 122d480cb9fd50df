"""The command `rebuild`. It loads no acts, which would stay in memory while it runs."""

from typing import Annotated

import typer

from ledger.cli.console import say
from ledger.cli.progress_bar import progress_bar
from ledger.journal.checking.verdict import VerdictFile
from ledger.kernel.bilingual import both, english_of
from ledger.operations.bootstrap import addresses, rebuild
from ledger.operations.bootstrap.read_check import configured_read_check
from ledger.projections.shipped import PROJECTIONS
from ledger.settings import Settings

app = typer.Typer()


@app.command("rebuild")
def rebuild_command(
    names: Annotated[
        list[str] | None,
        typer.Argument(metavar="TÊN", help=f"Bảng đọc: {', '.join(p.name for p in PROJECTIONS)}."),
    ] = None,
    without_damaged: Annotated[
        bool,
        typer.Option(
            "--without-damaged", help="Cách cuối cùng: bỏ qua các chuỗi sự kiện đã bị sửa."
        ),
    ] = False,
) -> None:
    """Dựng lại các bảng đọc từ sự kiện, trong khi mọi người vẫn làm việc."""
    all_names = {p.name for p in PROJECTIONS}
    if unknown_names := [n for n in names or [] if n not in all_names]:
        raise typer.BadParameter(
            both(
                f"không có bảng đọc {', '.join(unknown_names)}; có: {', '.join(sorted(all_names))}",
                f"There is no read model {', '.join(unknown_names)}. Accepted: "
                f"{', '.join(sorted(all_names))}",
            )
        )
    settings = Settings()
    with (
        addresses(settings, there=True, despite_damage=True) as urls,
        progress_bar(both("Đang dựng lại", "Rebuilding")) as show,
    ):
        position = rebuild(
            urls.owner, list(names or []), show,
            checked=configured_read_check(settings), without_damaged=without_damaged,
        )  # fmt: skip
    say(both(f"đã dựng lại đến sự kiện số {position}", f"Rebuilt up to event {position}."))
    if warning := VerdictFile(settings.log_home).read().warning:
        say(
            both(
                f"CHÚ Ý: {warning}; chạy «thidua verify» để xem lại",
                f"WARNING: {english_of(warning)} Run «thidua verify» to check again.",
            ),
            err=True,
        )
