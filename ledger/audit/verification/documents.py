"""Hearing files and evidence bundles, compared with the events they were made from.

A hearing file is the snapshot of a dispute that is frozen when it is escalated. An evidence
bundle is an export for outsiders, whose event records where each included stream ended.
"""

from collections.abc import Iterator, Sequence
from functools import partial
from typing import NamedTuple

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.aggregates.dispute import HearingFileFrozen
from ledger.audit.verification.finding import Discrepancy, at_event
from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.journal.mapper import decode
from ledger.journal.signed_events import misstated_stream_ends
from ledger.kernel.events import AnyRecorded
from ledger.questions.disagreements.hearing import as_frozen, hearing_file_digest, reproduce_hearing


def check_hearing_files(connection: Connection[TupleRow], after: int = 0) -> Iterator[Discrepancy]:
    """Find frozen hearing files that the events before them do not reproduce."""
    for (state,) in connection.execute(
        "select state from ledger.events where topic = %s and notification_id > %s"
        " order by notification_id",
        (HearingFileFrozen.topic, after),
    ).fetchall():
        frozen = decode(HearingFileFrozen.topic, state)
        facts: HearingFileFrozen = frozen.facts
        location = phrase(
            "{stream}, vị trí {position}", stream=frozen.stream, position=frozen.position
        )
        if hearing_file_digest(facts.file) != facts.sha256:
            yield Discrepancy(
                "hearing files", location, phrase("mã SHA-256 không phải là của hồ sơ đã chốt")
            )
        if not frozen.position - 1 == facts.escalated == frozen.causation:
            yield Discrepancy(
                "hearing files", location, phrase("hồ sơ không gắn với lần báo cáo ngay trước đó")
            )
        rebuilt_file = reproduce_hearing(
            frozen.stream, as_frozen(frozen), partial(_JournalAt, connection)
        )
        if rebuilt_file is None or rebuilt_file.sha256 != facts.sha256:
            says = phrase(
                "khác với hồ sơ dựng lại từ các sự kiện đến vị trí {position}",
                position=facts.escalated - 1,
            )
            yield Discrepancy("hearing files", location, says)


def check_bundles(connection: Connection[TupleRow], after: int = 0) -> Iterator[Discrepancy]:
    """Find bundle events that misstate a stream's last version or leaf at their position."""
    for position, stream, recorded, version in misstated_stream_ends(connection, after):
        says = phrase(
            "nói chuỗi {stream} kết thúc ở phiên bản {recorded}; khi đó nó ở {version}, hoặc mục "
            "ký là mục khác",
            stream=stream,
            recorded=recorded,
            version=version or 0,
        )
        yield Discrepancy("evidence bundles", at_event(position), says)


class _JournalAt(NamedTuple):
    """The journal at an earlier point in time, read in the snapshot that is verified."""

    connection: Connection[TupleRow]
    cut: Cut

    def streams(self, prefix: str) -> tuple[str, ...]:
        """Return the ids of the streams with a prefix, in order."""
        rows = self.connection.execute(
            "select originator_id from ledger.events where originator_version = 1"
            " and originator_id >= %s and originator_id < %s and notification_id <= %s order by 1",
            (prefix, prefix + "\uffff", self.cut.position),
        )
        return tuple(stream for (stream,) in rows)

    def histories(self, streams: Sequence[str]) -> dict[str, list[AnyRecorded]]:
        """Return the events of each stream, without their erasable parts."""
        histories: dict[str, list[AnyRecorded]] = {stream: [] for stream in streams}
        for stream, topic, state in self.connection.execute(
            "select originator_id, topic, state from ledger.events where originator_id = any(%s)"
            " and notification_id <= %s order by originator_id, originator_version",
            (list(histories), self.cut.position),
        ):
            recorded = decode(topic, bytes(state))
            if self.cut.valid_on is None or self.cut.keeps(recorded):
                histories[stream].append(recorded)
        return histories
