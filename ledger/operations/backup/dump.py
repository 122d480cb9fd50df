"""Read a dump of a ledger made by PostgreSQL's own `pg_dump` as if it were a backup.

Only the rows of the tables in the backed up schemas are used, which have the same format as in a
backup. Roles, rights and read models are created again.
"""

import hashlib
import re
from collections.abc import Iterator
from itertools import takewhile
from typing import BinaryIO

from ledger.english.phrases import phrase
from ledger.log.beginning import APP_LINE
from ledger.operations.backup.archive import AppliedMigration, BackupPart, BackupUnusable, Summary
from ledger.operations.backup.tables import SCHEMAS
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.signing.entry import KEY_AT, KEY_DIGITS

_COPY = re.compile(rb'COPY (\w+)\.(\w+) \(([\w", ]+)\) FROM stdin;\n')
_COPY_OTHER = re.compile(rb"COPY .* FROM stdin;\n")
_SIGNER = re.compile(rb"\d+\t\\\\x.{%d}([0-9a-f]{%d})" % (2 * KEY_AT, 2 * KEY_DIGITS))
"""Captures the signing key's id in a row of `ledger.entries`, whose entry is dumped in hex."""
_END_OF_ROWS = b"\\.\n"
_BEGINNING = b"--\n-- PostgreSQL database dump\n"
_END = b"-- PostgreSQL database dump complete\n"
_PACKED = b"PGDMP"
_MIGRATIONS, _HEAD = "public.migrations", "ledger.head"


def is_dump(file: BinaryIO) -> bool:
    """Return whether a file is a plain-text dump. Raises BackupUnusable for a compressed one."""
    file.seek(0)
    beginning = file.read(len(_BEGINNING))
    if beginning.startswith(_PACKED):
        raise BackupUnusable(
            phrase(
                "đây là bản pg_dump dạng nén: hãy đổi ra văn bản bằng «pg_restore --file=so.sql "
                "TỆP» rồi phục hồi tệp so.sql. Chưa ghi gì"
            )
        )
    return beginning == _BEGINNING


def read_dump_summary(file: BinaryIO) -> Summary:
    """Return a dump's summary. Raises BackupUnusable if it is truncated or holds no ledger."""
    parts, rows_by_table = [], dict[str, list[dict[str, str]]]()
    for part, rows in _tables(file):
        digest, size, count = hashlib.sha256(), 0, 0
        for row in rows:
            digest.update(row)
            size += len(row)
            count += 1
            if part.name in {_MIGRATIONS, _HEAD}:
                values = row.decode().rstrip("\n").split("\t")
                rows_by_table.setdefault(part.name, []).append(
                    dict(zip(part.columns, values, strict=True))
                )
        summary = {"rows": count, "bytes": size, "sha256": digest.hexdigest()}
        parts.append(part.model_copy(update=summary))
    if not {_MIGRATIONS, _HEAD} <= rows_by_table.keys():
        raise BackupUnusable(phrase("bản pg_dump này không có sổ cái thi đua. Chưa ghi gì"))
    (head,) = rows_by_table[_HEAD]
    migrations = [AppliedMigration.model_validate(row) for row in rows_by_table[_MIGRATIONS]]
    return Summary(
        made_at=head["recorded_at"],
        position=int(head["position"]),
        root=None,
        origin=None,
        last=False,
        program="?",
        postgresql="?",
        migrations=tuple(sorted(migrations, key=lambda migration: migration.number)),
        keys=(),
        parts=tuple(part for part in parts if part.name != _MIGRATIONS),
    )


def dump_signers(file: BinaryIO) -> dict[str, VerifierKey | None]:
    """Return the keys that signed a dump's entries, by id; None where it has only the id."""
    file.seek(0)
    schema = takewhile(lambda line: not line.startswith(b"COPY "), file)
    prefix = APP_LINE.encode()  # the public keys are stored as such lines in a schema's comment
    vkeys = (line.split()[-1].decode() for line in schema if line.startswith(prefix))
    apps = {app.key_id.hex(): app for app in map(VerifierKey.parse, vkeys)}
    rows = next((rows for part, rows in _tables(file) if part.name == "ledger.entries"), iter(()))
    ids = {bytes.fromhex(k[1].decode()).decode("latin-1") for k in map(_SIGNER.match, rows) if k}
    return {k: apps.get(k) for k in ids}


def dump_parts(file: BinaryIO) -> Iterator[tuple[BackupPart, Iterator[bytes]]]:
    """Yield the tables of the ledger in a dump with their rows."""
    return ((part, rows) for part, rows in _tables(file) if part.name != _MIGRATIONS)


def _tables(file: BinaryIO) -> Iterator[tuple[BackupPart, Iterator[bytes]]]:
    """Yield the ledger's tables and `migrations`. Raises BackupUnusable if the dump is cut off."""
    file.seek(0)
    for line in file:
        if line == _END:
            return
        if match := _COPY.fullmatch(line):
            schema, table, columns = (part.decode() for part in match.groups())
            rows = _rows(file)
            name = f"{schema}.{table}"
            if schema in SCHEMAS or name == _MIGRATIONS:
                names = tuple(column.strip(' "') for column in columns.split(","))
                yield BackupPart(name=name, columns=names, bytes=0, sha256=""), rows
            for _ in rows:  # another program's table, or rows that the caller did not read
                pass
        elif _COPY_OTHER.fullmatch(line):
            for _ in _rows(file):
                pass
    raise BackupUnusable(phrase("bản pg_dump bị cắt ngang, không có phần cuối. Chưa ghi gì"))


def _rows(file: BinaryIO) -> Iterator[bytes]:
    return takewhile(lambda line: line != _END_OF_ROWS, file)
