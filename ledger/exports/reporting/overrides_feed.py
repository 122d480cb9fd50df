"""The snapshot feed `overrides`. It omits reasons, and does not look up people's names.

An override is a command that overwrote another organisation's entry, or something that had
already been notified, voted on or decided.
"""

from collections.abc import Iterable, Iterator
from datetime import date

from ledger.inspection.signals.override_effects import EFFECT_KINDS
from ledger.inspection.signals.override_list import OverrideFilter, overrides
from ledger.kernel.values import VIETNAM
from ledger.ledger import Ledger
from ledger.questions.answer import EventTold, Moment
from ledger.questions.inspecting.override_tracker import OverrideKind
from ledger.questions.organising.directory import names_over_time
from ledger.questions.plain_words import reword_for_officials
from ledger.questions.reporting.feed_definitions.declaration import (
    SEASON,
    FeedColumn,
    day,
    declare_feed,
    flag,
    text,
)
from ledger.questions.reporting.feeds import FeedRow

OVERRIDES = declare_feed(
    "Ghi đè",
    "Một lần ghi đè lên việc của nơi khác hoặc việc đã thông báo, bỏ phiếu, quyết định. Mỗi lần "
    "đọc là toàn bộ danh sách, thay cho lần đọc trước.",
    SEASON,
    FeedColumn("event", "integer", "Số của sự kiện ghi đè đầu tiên trong lần ghi", key=True),
    day("recorded_on", "Ngày ghi vào sổ"),
    FeedColumn("person", "text", "Mã người ghi", personal=True),
    text("body", "Mã nơi ghi"),
    text("body_name", "Tên nơi ghi"),
    text("over", "Mã những nơi có việc bị ghi đè, cách nhau bằng dấu chấm phẩy"),
    text("units", "Mã các đơn vị liên quan, viết như cột trên"),
    text("kinds", "Mã các cách ghi đè, viết như cột trên", OverrideKind, several=True),
    flag("strong", "Là dấu hiệu mạnh"),
    flag("objected", "Bị phản đối"),
    text("says", "Việc đã làm"),
    FeedColumn("before", "text", "Việc bị ghi đè, hoặc quyết định đã có", personal=True),
    FeedColumn("after", "text", "Việc mới ghi", personal=True),
    FeedColumn("documents", "text", "Văn bản được dẫn", personal=True),
    FeedColumn("effects", "text", "Điều đã đổi hoặc đã mất", personal=True),
    present="kinds",
)


def override_rows(
    ledger: Ledger, as_of: Moment, valid_on: date | None, season: str | None, cluster: str | None
) -> Iterator[FeedRow]:
    """Yield the overrides in their web page's order. Raises Unknown for a bad season or cluster."""
    answer = overrides(ledger, OverrideFilter(season, cluster), as_of=as_of, valid_on=valid_on)
    names = names_over_time(ledger, answer.as_of.position, valid_on)

    def describe(events: Iterable[EventTold | None]) -> str | None:
        return _join_distinct(reword_for_officials(event.says, names) for event in events if event)

    for override in answer.overrides:
        events = [step.event for step in override.steps]
        effects = (
            (names.get(effect.unit or ""), EFFECT_KINDS[effect.kind], effect.says)
            for effect in override.effects
        )
        yield {
            "season": override.season,
            "event": override.position,
            "recorded_on": events[0].recorded_at.astimezone(VIETNAM).date().isoformat(),
            "person": override.by.person,
            "body": override.by.body,
            "body_name": names.get(override.by.body),
            "over": _join_distinct(override.over),
            "units": _join_distinct(override.units),
            "kinds": _join_distinct(step.kind for step in override.steps),
            "strong": override.strong,
            "objected": bool(override.objections),
            "says": override.says,
            "before": describe(step.earlier or step.rested for step in override.steps),
            "after": describe(events),
            "documents": _join_distinct(
                paper.printed for event in events for paper in event.documents
            ),
            "effects": _join_distinct(
                reword_for_officials(": ".join(filter(None, parts)), names) for parts in effects
            ),
        }


def _join_distinct(parts: Iterable[str]) -> str | None:
    return "; ".join(dict.fromkeys(parts)) or None
