"""Read a file of commands (`acts.toml`), for source documents that have no table.

An "act" is a command to the ledger. Each entry equals one `thidua act` and is one transaction.
Its key is the idempotency key: a second run skips the entry, or refuses it if it has changed.
"""

import json
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import typer
from pydantic import BaseModel, ConfigDict, Field

from ledger.acts.act import ACTIONS
from ledger.acts.cli_options import path_parameters_from
from ledger.cli.console import text_of
from ledger.cli.writing import attach_files, read_attachment, submit
from ledger.desk.drafts.paper_files import SentFile
from ledger.importing.documents import proposals
from ledger.importing.documents.recognising import FileSummary
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import join_messages
from ledger.kernel.events import voided
from ledger.kernel.json_input import FaultyInput, parse_strictly
from ledger.kernel.refusals import Invalid, KeyReused, Refused
from ledger.kernel.system_errors import path_exists
from ledger.ledger import Ledger

ACTS_FILE_SORT_KEY = FileSummary(kind=proposals.BALLOT).recording_order
"""This file's sort key in a run: after files of scores and ratings, before those on awards."""


class _EntryInFile(BaseModel):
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
        """Execute the command, or return its earlier receipt if its key was used before.

        Raises KeyReused if the key was used for different content. If part of that content was
        erased, it cannot be compared, so the earlier receipt is returned with a notice.
        """
        first = ledger.journal.events_of_command(by.person, self.key)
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
            if any(event.erased for event in ledger.journal.events_at([e.position for e in first])):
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
    """Return the entries of a file. Raises Invalid, listing all errors, if it has any."""
    try:
        document = tomllib.loads(text_of(file), parse_float=str)
    except (ValueError, RecursionError) as error:
        place = str(error).rpartition("(at line ")[2].partition(",")[0]
        line = f", dòng {place}" if place.isdecimal() else ""
        raise Invalid(f"{file}{line}: không phải TOML hợp lệ") from None
    if [*document] != ["acts"] or not isinstance(document["acts"], list):
        raise Invalid(f"{file}: mỗi việc phải bắt đầu bằng một dòng [[acts]]")
    entries: list[ActEntry] = []
    faults: list[str] = []
    for number, table in enumerate(document["acts"], start=1):
        try:
            entries.append(_entry(table, file.parent, {entry.key for entry in entries}))
        except (FaultyInput, typer.BadParameter) as error:
            faults += (f"{file}, việc thứ {number}: {says}" for says in _error_messages(error))
    if faults:
        raise Invalid(join_messages("\n", faults))
    return entries


def _entry(table: object, folder: Path, keys: set[str]) -> ActEntry:
    entry = parse_strictly(_EntryInFile, json.dumps(table, default=str))
    if (action := ACTIONS.get(entry.act)) is None:
        raise typer.BadParameter(f"không có việc {entry.act}")
    if entry.key in keys:
        raise typer.BadParameter(f"key «{entry.key}» đã dùng cho một việc ở trên")
    if entry.where.keys() != {*action.parameters}:
        raise typer.BadParameter(f"«in» phải có đúng: {', '.join(action.parameters) or 'không gì'}")
    if missing := [name for name in entry.attach.values() if not path_exists(folder / name)]:
        raise typer.BadParameter(f"không có tệp {', '.join(missing)}")
    papers = [read_attachment(folder / name, field) for field, name in entry.attach.items()]
    body = attach_files(parse_strictly(action.body, json.dumps(entry.body)), papers)
    path = path_parameters_from(action, ((name, str(code)) for name, code in entry.where.items()))
    return ActEntry(entry.key, entry.act, path, body, papers)


def _error_messages(error: FaultyInput | typer.BadParameter) -> Iterator[str]:
    if isinstance(error, FaultyInput):
        yield from (f"{fault.field}: {fault.says}" for fault in error.faults)
    else:
        yield error.message
