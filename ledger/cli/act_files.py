"""A file of acts (`acts.toml`), for papers without a table; each entry is one `thidua act`.

Each entry is one transaction, and its key is its command's id. So a second run skips the entry, and
refuses it if it has changed.
"""

import json
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import typer
from pydantic import BaseModel, ConfigDict, Field

from ledger.acts.act import ACTIONS
from ledger.acts.typed_fields import path_from
from ledger.cli.console import text_of
from ledger.cli.writing import paper_file, submit, with_files
from ledger.desk.drafts.paper_files import SentFile
from ledger.importing.documents import proposals
from ledger.importing.documents.recognising import FileGlance
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Actor
from ledger.kernel.events import voided
from ledger.kernel.json_input import FaultyInput, judged
from ledger.kernel.refusals import Invalid, KeyReused, Refused
from ledger.kernel.system_errors import is_there
from ledger.ledger import Ledger

TURN = FileGlance(kind=proposals.BALLOT).turn
"""Its place among files: after what sets scores and ratings, before the steps to an award."""


class _Written(BaseModel):
    model_config = ConfigDict(extra="forbid")

    act: str
    key: str = Field(min_length=1)
    where: dict[str, str | int] = Field(default={}, alias="in")
    body: dict[str, Any] = {}
    attach: dict[str, str] = {}


class ActEntry(NamedTuple):
    """An act of a file; its `key` is the id of its command."""

    key: str
    act: str
    path: dict[str, str]
    body: BaseModel
    papers: list[SentFile]

    def record(self, ledger: Ledger, by: Actor, *, dry: bool) -> Receipt:
        """Record it unless its key was used. Refused: the key was used for something else."""
        first = ledger.journal.of_command(by.person, self.key)
        try:
            receipt = submit(
                ledger,
                self.act,
                self.path,
                self.body,
                self.papers,
                by=by,
                command=self.key,
                dry=dry,
            )
        except Refused:
            if not first:
                raise
            if any(event.erased for event in ledger.journal.chosen([e.position for e in first])):
                says = f"lần ghi «{self.key}» có phần đã xóa theo luật, nên sổ không so với tệp"
                return Receipt(first, again=True, notices=(says,))
            raise KeyReused(
                f"key «{self.key}» đã dùng cho sự kiện số {first[0].position}, với nội dung khác. "
                "Là việc khác thì đặt key mới. Sổ ghi nhầm thì đặt key mới và thêm vào mục này: "
                f'body.corrects = {{ position = {first[0].position}, reason = "lý do" }}'
            ) from None
        if first and first[0].position in voided(ledger.journal.history(first[0].stream)):
            says = f"lần ghi «{self.key}» đã được sửa hoặc đã bỏ; muốn ghi lại thì đặt key mới"
            return receipt._replace(notices=(says,))
        return receipt


def read_acts(file: Path) -> list[ActEntry]:
    """Return the entries of a file. Invalid: it has errors, and all are named."""
    try:
        given = tomllib.loads(text_of(file), parse_float=str)
    except (ValueError, RecursionError) as error:
        place = str(error).rpartition("(at line ")[2].partition(",")[0]
        line = f", dòng {place}" if place.isdecimal() else ""
        raise Invalid(f"{file}{line}: không phải TOML hợp lệ") from None
    if [*given] != ["acts"] or not isinstance(given["acts"], list):
        raise Invalid(f"{file}: mỗi việc phải bắt đầu bằng một dòng [[acts]]")
    entries: list[ActEntry] = []
    faults: list[str] = []
    for number, written in enumerate(given["acts"], start=1):
        try:
            entries.append(_entry(written, file.parent, {entry.key for entry in entries}))
        except (FaultyInput, typer.BadParameter) as error:
            faults += (f"{file}, việc thứ {number}: {says}" for says in _said(error))
    if faults:
        raise Invalid("\n".join(faults))
    return entries


def _entry(given: object, folder: Path, keys: set[str]) -> ActEntry:
    written = judged(_Written, json.dumps(given, default=str))
    if (action := ACTIONS.get(written.act)) is None:
        raise typer.BadParameter(f"không có việc {written.act}")
    if written.key in keys:
        raise typer.BadParameter(f"key «{written.key}» đã dùng cho một việc ở trên")
    if written.where.keys() != {*action.parameters}:
        raise typer.BadParameter(f"«in» phải có đúng: {', '.join(action.parameters) or 'không gì'}")
    if lost := [name for name in written.attach.values() if not is_there(folder / name)]:
        raise typer.BadParameter(f"không có tệp {', '.join(lost)}")
    papers = [paper_file(folder / name, field) for field, name in written.attach.items()]
    body = with_files(judged(action.body, json.dumps(written.body)), papers)
    path = path_from(action, ((name, str(code)) for name, code in written.where.items()))
    return ActEntry(written.key, written.act, path, body, papers)


def _said(error: FaultyInput | typer.BadParameter) -> Iterator[str]:
    if isinstance(error, FaultyInput):
        yield from (f"{fault.field}: {fault.says}" for fault in error.faults)
    else:
        yield error.message
