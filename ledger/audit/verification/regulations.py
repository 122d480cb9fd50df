"""Issued and adopted regulations, compared with their digests."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from hashlib import sha256
from itertools import groupby
from operator import itemgetter

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.aggregates.issued_regulation import REGULATION_STREAM_PREFIX, RegulationIssued
from ledger.aggregates.season import AdoptedRegulation, Season
from ledger.audit.verification.finding import REGULATION, UNREADABLE, Discrepancy
from ledger.english.phrases import phrase
from ledger.journal.mapper import decode
from ledger.rulebook.regulation import SHIPPED, regulation


def check_regulations(connection: Connection[TupleRow]) -> Iterator[Discrepancy]:
    """Find issued or adopted texts that differ from their digests, or cannot be found."""
    rows = connection.execute(
        "select originator_id, topic, state from ledger.events"
        " where starts_with(originator_id, 'season/') or starts_with(originator_id, %s)"
        " order by originator_id, originator_version",
        [REGULATION_STREAM_PREFIX],
    )
    seasons: list[Season] = []
    digests: dict[str, str] = {}
    for stream, entries in groupby(rows, key=itemgetter(0)):
        try:
            history = [decode(topic, bytes(state)) for _, topic, state in entries]
        except (ValueError, LookupError) as error:
            yield Discrepancy(
                UNREADABLE, stream, phrase("chuỗi không đọc được: {error}", error=error)
            )
            continue
        if not stream.startswith(REGULATION_STREAM_PREFIX):
            seasons.append(Season.folded(stream, history))
        elif isinstance(issue := history[0].facts, RegulationIssued):
            digest = sha256(issue.text.encode()).hexdigest()
            digests[stream.removeprefix(REGULATION_STREAM_PREFIX)] = digest
            if digest != issue.digest:
                says = phrase(
                    "«{title}» được ban hành với mã SHA-256 {issued}, nhưng tệp lưu trong sổ có mã "
                    "SHA-256 {digest}",
                    title=issue.title,
                    issued=issue.digest,
                    digest=digest,
                )
                yield Discrepancy(REGULATION, stream, says)
    for season in seasons:
        for adoption in season.regulations:
            if says := _difference(adoption, digests):
                name = season.name or season.code(1)
                yield Discrepancy(
                    REGULATION,
                    season.stream,
                    phrase("{season} áp dụng quy định {difference}", season=name, difference=says),
                )


def taken_over_remarks(connection: Connection[TupleRow]) -> Iterator[str]:
    """Yield a remark on each regulation of another office, with the SHA-256 of the stored file."""
    rows = connection.execute(
        "select topic, state from ledger.events where starts_with(originator_id, %s)"
        " and originator_version = 1 order by originator_id",
        [REGULATION_STREAM_PREFIX],
    )
    for topic, state in rows.fetchall():
        with suppress(ValueError, LookupError, RecursionError):  # reported where all are read
            issue = decode(topic, bytes(state)).facts
            if isinstance(issue, RegulationIssued) and issue.taken_from:
                digest = sha256(issue.text.encode()).hexdigest()
                yield phrase(
                    "«{title}» tiếp nhận từ {taken_from}, mã SHA-256 {digest}",
                    title=issue.title,
                    taken_from=issue.taken_from,
                    digest=digest,
                )


def _difference(adoption: AdoptedRegulation, digests: Mapping[str, str]) -> str:
    """Return how the shipped or issued text differs from the adopted one; empty if it does not."""
    since = phrase(
        "{regulation} từ ngày {from_day} với văn bản có mã SHA-256 {digest}",
        regulation=adoption.regulation,
        from_day=adoption.from_day,
        digest=adoption.digest,
    )
    if adoption.regulation in SHIPPED:
        digest, source = regulation(adoption.regulation).digest, phrase("kèm chương trình này")
    elif adoption.regulation in digests:
        digest, source = digests[adoption.regulation], phrase("ban hành trong sổ")
    else:
        return phrase(
            "{since}, nhưng chương trình này không kèm quy định đó, và sổ không ghi việc ban hành",
            since=since,
        )
    if digest == adoption.digest:
        return ""
    return phrase(
        "{since}, nhưng văn bản {which} đã khác, mã SHA-256 {digest}; mọi kết quả tính bây giờ là "
        "theo văn bản đó, không theo văn bản năm thi đua đã áp dụng",
        since=since,
        which=source,
        digest=digest,
    )
