"""Reading feeds in tests, and an office that follows them after each act."""

from datetime import date
from typing import Any

from ledger.journal.journal import Receipt
from ledger.questions.reporting.feeds import FEEDS, feed
from tests.acts.conftest import STANDING, Office

FILTERS = ({}, {"season": "2024", "cluster": "C1"})


def live(office: Office, name: str, **asked: Any) -> list[dict[str, Any]]:
    rows = feed(office.stand.ledger, name, **asked).rows
    return [row for row in rows if not FEEDS[name].is_deleted(row)]


def said(office: Office, name: str, columns: str, **where: Any) -> list[tuple[Any, ...]]:
    rows = [row for row in live(office, name) if where.items() <= row.items()]
    return [tuple(row[column] for column in columns.split()) for row in rows]


def by_key(name: str, rows: Any) -> dict[tuple[Any, ...], dict[str, Any]]:
    return {tuple(row.values())[: FEEDS[name].key_length]: row for row in rows}


class Mirrored(Office):
    """An office whose feeds, or some of them, are mirrored after each act, with and without filters."""

    def __init__(self, office: Office, *names: str) -> None:
        super().__init__(office.stand)
        self.__dict__.update(held={}, seen=0, then={}, names=names or FEEDS)

    def put(self, *act: Any, **given: Any) -> Receipt:
        receipt = super().put(*act, **given)
        state = self.__dict__
        for name in state["names"]:
            shape, whole = FEEDS[name], live(self, name)
            for n, only in enumerate(FILTERS):
                moved = feed(self.stand.ledger, name, after=state["seen"], **only).rows
                held = state["held"].get((name, n), {}) | by_key(name, moved)
                state["held"][name, n] = held
                wanted = [row for row in whole if only.items() <= row.items()]
                kept = {key: row for key, row in held.items() if not shape.is_deleted(row)}
                assert kept == by_key(name, wanted), (act, name, only)
            state["then"].setdefault(receipt.position, {})[name] = whole
        state["seen"] = receipt.position
        return receipt

    def declare(self, position: int, by: Any = STANDING) -> int:
        return self.put("event.declare-error", by, position=position, reason="ghi nhầm").position

    def last(self) -> int:
        return self.stand.journal.head()[0]


def open_season(office: Office, year: int) -> None:
    office.put(
        "season.open", STANDING, code=str(year), name=f"Năm {year}", kind="CALENDAR", council="HD",
        starts_on=date(year, 1, 1), ends_on=date(year, 12, 31),
    )  # fmt: skip
