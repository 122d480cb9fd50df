"""Write a command's output files atomically, and overwrite none without `--replace`.

Only a backup is too large for this, and is streamed under the same rule
(`backup.taking.new_file`).
"""

from collections.abc import Iterable, Mapping
from functools import partial
from operator import eq
from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.console import expect_writable
from ledger.kernel import durable
from ledger.kernel.bilingual import both
from ledger.log.alarm import CannotRun

Out = Annotated[Path | None, typer.Option("--out", help="Ghi vào tệp nào.")]
Replace = Annotated[bool, typer.Option("--replace", help="Thay tệp đã có cùng tên.")]


def write_files(files: Mapping[Path, bytes], *, replace: bool) -> None:
    """Write files one after another, each atomically.

    Without `replace`, raises CannotRun before writing if any file exists with other content.
    """
    changed_files = [
        file
        for file, content in files.items()
        if not (file.is_file() and file.read_bytes() == content)
    ]
    expect_can_create(changed_files, replace=replace)
    for file, content in files.items():
        try:
            durable.write_shared(
                file, content, over=(lambda _: True) if replace else partial(eq, content)
            )
        except durable.FileDiffers as taken_meanwhile:
            raise CannotRun(str(taken_meanwhile)) from None


def expect_can_create(files: Iterable[Path], *, replace: bool) -> None:
    """Raise CannotRun if any file cannot be written, or exists and `replace` is not set."""
    existing = []
    for file in files:
        expect_writable(file)
        if file.exists() and not file.is_file():
            says = f"{file} không phải là tệp; hãy chọn tên khác"
            raise CannotRun(both(says, f"{file} is not a regular file. Choose another name."))
        if file.exists() and not replace:
            existing.append(str(file))
    if names := ", ".join(existing):
        raise CannotRun(
            both(
                f"đã có tệp {names}; chọn tên khác, hoặc thêm --replace để thay nó",
                f"Already there: {names}. Choose another name, or add --replace.",
            )
        )
