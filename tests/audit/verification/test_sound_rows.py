"""Rows checked together get the verdict that each would get alone."""

from datetime import UTC, datetime, timedelta

import pytest

from ledger.aggregates.unit import Unit
from ledger.audit.verification.rows import read_row, read_sound_rows
from ledger.journal.mapper import seal
from tests.journal.putting import UNDER, rename

AT = datetime(2024, 12, 10, 3, tzinfo=UTC)
EVENT, ROW = seal(rename(Unit(stream="unit/PA")), UNDER, "unit/PA", 1, 7, AT)
COLUMNS = (7, ROW.stream, 1, ROW.topic, AT, ROW.on)


@pytest.mark.parametrize("signed", [False, True])
def test_after_a_change_at_any_byte_both_ways_agree(signed):
    verdicts = set()
    for at in range(len(ROW.state)):
        for put in (b"", b" ", b"1", b".0", rb"\u0000", rb"\u0061"):
            for dropped in (0, 1):
                state = ROW.state[:at] + put + ROW.state[at + dropped :]
                wrong, event = read_row(*COLUMNS[:4], state, *COLUMNS[4:], is_signed=signed)
                together = read_sound_rows([COLUMNS] * 2, [ROW.state, state], is_signed=signed)
                assert together == (None if wrong else [EVENT, event]), state
                verdicts.add(bool(wrong))
    assert verdicts == {False, True}


@pytest.mark.parametrize(
    ("column", "value"),
    [*enumerate([8, "unit/PB", 2, "no.v1", AT + timedelta(microseconds=1), ROW.on + timedelta(1)])],
)
def test_a_column_that_differs_from_its_event_is_not_sound(column, value):
    other = (*COLUMNS[:column], value, *COLUMNS[column + 1 :])
    assert read_sound_rows([COLUMNS, other], [ROW.state] * 2, is_signed=True) is None
