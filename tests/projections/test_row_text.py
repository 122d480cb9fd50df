"""Rows written in bulk arrive in PostgreSQL as the values that they were."""

from datetime import date
from decimal import Decimal
from random import Random

import psycopg
import pytest

from ledger.projections.folding import FLUSH_ROWS, CopyBuffers
from ledger.projections.projection import Table
from ledger.projections.tables import FRESH, create, index
from ledger.projections.writing import RowChanges

PIECES = [
    *"\"\\\n\r\t\b\f\x01\x7f,{}[]' đ😀\u2028",
    *("null", "NULL", "\\N", "\\n", "\\u0041", "]\n[", "\n\\.\n"),
]
COLUMNS = (
    ("n", "int8"), ("day", "date"), ("points", "numeric(6,2)"), ("yes", "bool"), ("says", "text"),
)  # fmt: skip


def copied(connection, table, rows):
    copies = CopyBuffers(connection, [table], FRESH)
    for key, row in rows.items():
        copies.add(table, {key: row})
    copies.close()


def copied_together(connection, table, rows):
    copies = CopyBuffers(connection, [table], FRESH)
    copies.add(table, rows)
    copies.close()


def upserted(connection, table, rows):
    difference = RowChanges()
    difference.add(table, {}, rows)
    difference.write(connection.cursor(), FRESH)


@pytest.fixture(params=[copied, copied_together, upserted])
def read_back(request, postgres):
    def written(columns, rows):
        table = Table("trial", columns, key=1)
        with psycopg.connect(postgres) as connection:
            for statement in (*create(table, FRESH), *index(table, FRESH)):
                connection.execute(statement)
            request.param(connection, table, rows)
            return {(n,): rest for n, *rest in connection.execute("table trial__check")}

    return written


def test_any_text_and_every_empty_value_comes_back(read_back):
    rng = Random(13)  # noqa: S311 — the same rows every time
    mixed = ["".join(rng.choices(PIECES, k=rng.randint(2, 6))) for _ in range(FLUSH_ROWS)]
    rows = {
        (n,): [
            rng.choice([None, date(2024, 2, 29), date.max]),
            rng.choice([None, Decimal("-0.50"), Decimal("1E+3"), Decimal(0)]),
            rng.choice([None, True, False]),
            text,
        ]
        for n, text in enumerate([None, "", *PIECES, *mixed])
    }
    assert read_back(COLUMNS, rows) == rows


def test_a_type_that_json_writes_in_another_way_is_left_to_the_driver(read_back):
    rows = {(1,): [b"\x00\xff"], (2,): [None]}
    assert read_back((("n", "int8"), ("body", "bytea")), rows) == rows


def test_a_text_that_postgresql_cannot_hold_is_refused_and_not_cut(read_back):
    with pytest.raises(psycopg.DataError):
        read_back((("n", "int8"), ("says", "text")), {(1,): ["a\0b"], (2,): ["c"]})
