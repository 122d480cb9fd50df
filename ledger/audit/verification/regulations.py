"""Issued and adopted regulations, compared with their digests."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from hashlib import sha256
from itertools import groupby
from operator import itemgetter

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.aggregates.issued_regulation import REGULATIONS, RegulationIssued
from ledger.aggregates.season import Adopted, Season
from ledger.audit.verification.finding import REGULATION, UNREADABLE, Discrepancy
from ledger.journal.mapper import decode
from ledger.kernel.values import viet_day
from ledger.rulebook.regulation import SHIPPED, regulation


def check_regulations(connection: Connection[TupleRow]) -> Iterator[Discrepancy]:
    """Find issued texts that differ from their digests, and adopted ones that differ or lack."""
    rows = connection.execute(
        "select originator_id, topic, state from ledger.events"
        " where starts_with(originator_id, 'season/') or starts_with(originator_id, %s)"
        " order by originator_id, originator_version",
        [REGULATIONS],
    )
    seasons: list[Season] = []
    digests: dict[str, str] = {}
    for stream, entries in groupby(rows, key=itemgetter(0)):
        try:
            history = [decode(topic, bytes(state)) for _, topic, state in entries]
        except (ValueError, LookupError) as error:
            yield Discrepancy(UNREADABLE, stream, f"chuỗi không đọc được: {error}")
            continue
        if not stream.startswith(REGULATIONS):
            seasons.append(Season.folded(stream, history))
        elif isinstance(issued := history[0].facts, RegulationIssued):
            digest = sha256(issued.text.encode()).hexdigest()
            digests[stream.removeprefix(REGULATIONS)] = digest
            if digest != issued.digest:
                says = (
                    f"«{issued.title}» được ban hành với mã SHA-256 {issued.digest}, "
                    f"nhưng tệp lưu trong sổ có mã SHA-256 {digest}"
                )
                yield Discrepancy(REGULATION, stream, says)
    for season in seasons:
        for adopted in season.regulations:
            if says := _difference(adopted, digests):
                name = season.name or season.code(1)
                yield Discrepancy(REGULATION, season.stream, f"{name} áp dụng quy định {says}")


def taken_over(connection: Connection[TupleRow]) -> Iterator[str]:
    """Yield a remark on each regulation of another office, with the SHA-256 of the stored file."""
    rows = connection.execute(
        "select topic, state from ledger.events where starts_with(originator_id, %s)"
        " and originator_version = 1 order by originator_id",
        [REGULATIONS],
    )
    for topic, state in rows.fetchall():
        with suppress(ValueError, LookupError, RecursionError):  # reported where all are read
            issued = decode(topic, bytes(state)).facts
            if isinstance(issued, RegulationIssued) and issued.taken_from:
                digest = sha256(issued.text.encode()).hexdigest()
                yield f"«{issued.title}» tiếp nhận từ {issued.taken_from}, mã SHA-256 {digest}"


def _difference(adopted: Adopted, issued: Mapping[str, str]) -> str:
    """Return how the shipped or issued text differs from the adopted one; empty if it does not."""
    since = (
        f"{adopted.regulation} từ ngày {viet_day(adopted.from_day)} với văn bản có mã SHA-256 "
        f"{adopted.digest}"
    )
    if adopted.regulation in SHIPPED:
        digest, which = regulation(adopted.regulation).digest, "kèm chương trình này"
    elif adopted.regulation in issued:
        digest, which = issued[adopted.regulation], "ban hành trong sổ"
    else:
        return (
            f"{since}, nhưng chương trình này không kèm quy định đó, và sổ không ghi việc ban hành"
        )
    if digest == adopted.digest:
        return ""
    return (
        f"{since}, nhưng văn bản {which} đã khác, mã SHA-256 {digest}; mọi kết quả "
        "tính bây giờ là theo văn bản đó, không theo văn bản năm thi đua đã áp dụng"
    )
