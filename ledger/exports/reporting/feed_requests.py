"""Serve a request for a feed, one page or all rows, for both the web and the command line.

A feed is a flat table for external reporting tools. An incremental feed returns the rows
changed after a journal position, and a resume token with which to continue. A snapshot feed
always returns all its rows.
"""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import date
from typing import NamedTuple

from ledger.exports.reporting.overrides_feed import OVERRIDES, override_rows
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Conflict, Faults, Refused, Unknown
from ledger.ledger import Ledger
from ledger.questions.answer import Moment, cut_view
from ledger.questions.organising.directory import directory
from ledger.questions.reporting.feed_definitions.catalogue import VERSIONS
from ledger.questions.reporting.feed_definitions.declaration import Feed
from ledger.questions.reporting.feed_tokens import (
    ResumeToken,
    apply_mask,
    mark_of_position,
    token_subject_of,
)
from ledger.questions.reporting.feeds import (
    FEEDS,
    FEEDS_WITH_VALID_ON,
    LIMIT,
    FeedPage,
    FeedRow,
    WholeFeed,
    feed,
    whole_feed,
)
from ledger.questions.reporting.findings_feed import FINDINGS, finding_rows
from ledger.questions.reporting.quotas_feed import QUOTAS, quota_rows
from ledger.questions.reporting.results_feed import RESULTS, result_rows

FINDINGS_FEED = "findings"
_SNAPSHOTS = {
    FINDINGS_FEED: finding_rows,
    "overrides": override_rows,
    "results": result_rows,
    "quotas": quota_rows,
}
"""The feeds that are always read whole."""
SERVED: dict[str, Feed] = {
    **FEEDS,
    FINDINGS_FEED: FINDINGS,
    "overrides": OVERRIDES,
    "results": RESULTS,
    "quotas": QUOTAS,
}
PAGING_PARAMETERS = ("after", "resume", "cursor", "limit")
"""The parameters with which a feed is read in parts."""


class FeedRequest(NamedTuple):
    """The parameters of a request for a feed; None means that one was omitted."""

    name: str
    season: str | None = None
    cluster: str | None = None
    as_of: Moment = None
    valid_on: date | None = None
    after: int | None = None
    resume: str | None = None
    cursor: str | None = None
    limit: int | None = None
    live: bool = False
    """Omit the rows marked as deleted; allowed for a first download only, not to resume one."""
    unverified: bool = False
    """Give rows although the ledger has failed a check."""

    @property
    def declaration(self) -> Feed:
        """Return the feed's declaration. Raises Unknown if there is no such feed."""
        if self.name not in SERVED:
            raise Unknown(f"không có luồng {self.name}; có: {', '.join(SERVED)}")
        return SERVED[self.name]

    @property
    def accepted_parameters(self) -> tuple[str, ...]:
        """Return the names of the parameters that this feed takes."""
        day = ("valid_on",) if self.name in {*_SNAPSHOTS, *FEEDS_WITH_VALID_ON} else ()
        parts = () if self.is_snapshot else PAGING_PARAMETERS
        return ("season", "cluster", "as_of", *day, *parts, "live", "unverified")

    @property
    def is_snapshot(self) -> bool:
        """Return whether all rows come in one response, with no paging or resume token."""
        return self.name in _SNAPSHOTS or self.valid_on is not None


def decimal_columns(name: str) -> set[str]:
    """Return the columns of a feed that hold decimal numbers."""
    return {column.name for column in SERVED[name].column_definitions if column.type == "decimal"}


def read_page(ledger: Ledger, feed_request: FeedRequest) -> FeedPage:
    """Return a page with its resume token; a snapshot is one page.

    Raises Unknown if there is no such feed, season or cluster, and Refused for an invalid
    parameter. Raises Conflict if the token is not, or no longer, from this ledger's history, or
    is from another version of the feed. Raises Damaged as `feed` does.
    """
    if feed_request.is_snapshot:
        with read_whole(ledger, feed_request) as whole_rows:
            rows = tuple(whole_rows.rows)
            day = ledger.day_asked(feed_request.as_of, feed_request.valid_on)
        return FeedPage(
            as_of=cut_view(whole_rows.as_of), valid_on=day, feed=feed_request.name, rows=rows
        )
    after, cursor = _check_and_find_start(ledger, feed_request)
    page = feed(
        ledger, feed_request.name, after=after, limit=feed_request.limit or LIMIT, cursor=cursor,
        as_of=feed_request.as_of, season=feed_request.season, cluster=feed_request.cluster,
        unverified=True,
    )  # fmt: skip
    token = _token(ledger, feed_request, page.as_of.position)
    if page.next is not None:
        # More rows may have the last row's position, so all is read only up to the one before.
        last = int(page.rows[-1]["position"] or 1) if page.rows else after + 1
        token = token._replace(after=last - 1, cursor=page.next)
    rows = tuple(row for row in page.rows if not (feed_request.live and row["deleted"]))
    return page.model_copy(update={"rows": rows, "resume": str(token)})


@contextmanager
def read_whole(ledger: Ledger, feed_request: FeedRequest) -> Iterator[WholeFeed]:
    """Yield all rows after the reader's position, unpaged. Raises as `read_page` does.

    When resuming from a page that was not the last, the rows at its last position are repeated.
    """
    after, _ = _check_and_find_start(ledger, feed_request)
    if feed_request.name in _SNAPSHOTS:
        _, point = ledger.cut(feed_request.as_of)
        is_past = ledger.day_asked(feed_request.as_of, None) < ledger.today()
        as_of = feed_request.as_of if is_past else point.position
        rows = _snapshot(ledger, feed_request._replace(as_of=as_of))
        yield WholeFeed(point, feed_request.declaration.columns, iter(rows))
        return
    with whole_feed(
        ledger, feed_request.name, after=after, as_of=feed_request.as_of,
        season=feed_request.season, cluster=feed_request.cluster, valid_on=feed_request.valid_on,
    ) as whole_rows:  # fmt: skip
        yield whole_rows


def _snapshot(ledger: Ledger, feed_request: FeedRequest) -> list[FeedRow]:
    """Return a snapshot's rows, skipping seasons or clusters that depend on a lost stream."""
    rows_of = _SNAPSHOTS[feed_request.name]
    try:
        return [
            *rows_of(
                ledger,
                feed_request.as_of,
                feed_request.valid_on,
                feed_request.season,
                feed_request.cluster,
            )
        ]
    except Damaged as damage:
        ledger.checked.raise_unless_lost(damage)
    rows: dict[tuple[object, ...], FeedRow] = {}  # a row may concern two clusters
    for part in _narrower_requests(ledger, feed_request):
        with suppress(Unknown):
            rows |= {(*row.values(),): row for row in _snapshot(ledger, part)}
    return [*rows.values()]


def _narrower_requests(ledger: Ledger, feed_request: FeedRequest) -> Iterator[FeedRequest]:
    """Split a request by season, or a season's request by cluster; a cluster's has no parts."""
    for season in directory(ledger).seasons:
        if feed_request.season is None:
            yield feed_request._replace(season=season.season)
        elif feed_request.season == season.season and feed_request.cluster is None:
            yield from (
                feed_request._replace(cluster=cluster.cluster) for cluster in season.clusters
            )


def resume_after(ledger: Ledger, feed_request: FeedRequest, position: int) -> str | None:
    """Return the token for a reader who has all rows up to `position`; None for a snapshot.

    This takes a database connection, so call it after `read_whole` has released its own.
    """
    return None if feed_request.is_snapshot else str(_token(ledger, feed_request, position))


def _token(ledger: Ledger, feed_request: FeedRequest, position: int) -> ResumeToken:
    with ledger.glancing() as connection:
        mark = mark_of_position(ledger, connection, position, "as_of")
    mark = apply_mask(mark, _mask(ledger))
    return ResumeToken(
        _subject(feed_request), position, position, mark, version=VERSIONS[feed_request.name]
    )


def _check_and_find_start(ledger: Ledger, feed_request: FeedRequest) -> tuple[int, str | None]:
    """Check a request, and return the position and the cursor after which its rows begin."""
    faults = Faults()
    title = feed_request.declaration.title
    for name, value in feed_request._asdict().items():
        fits = value is None or name == "name" or name in feed_request.accepted_parameters
        says = (
            f"luồng «{title}» không nhận {name}; nhận: "
            f"{', '.join(feed_request.accepted_parameters)}"
        )
        faults.check(fits, says, field=name)
    follows = (feed_request.after or feed_request.resume) and feed_request.cursor is None
    says = "khi đọc tiếp thì bỏ live, để biết dòng nào đã bị xóa"
    faults.check(not (feed_request.live and follows), says, field="live")
    faults.refuse()
    if not feed_request.unverified:
        ledger.expect_verified()
    if feed_request.is_snapshot:
        return 0, None
    if feed_request.resume is None:
        return feed_request.after or 0, feed_request.cursor
    # A link may have both `after` and `resume`; that is allowed with a cursor, which prevails.
    if feed_request.after is not None and feed_request.cursor is None:
        raise Refused("chỉ dùng một trong hai: after hoặc resume", field="after")
    with ledger.glancing() as connection:
        token = ResumeToken.parse_and_check(
            ledger, connection, feed_request.resume, _subject(feed_request), _mask(ledger)
        )
    if token.version != VERSIONS[feed_request.name]:
        says = both(
            "cách tính của luồng này đã đổi khi nâng cấp; hãy bỏ các dòng đã lấy và đọc lại từ đầu",
            "An upgrade has changed this feed's definition. Drop your copy, and read it again"
            " without a token.",
        )
        raise Conflict(says, field="resume")
    return token.after, token.cursor if feed_request.cursor is None else feed_request.cursor


def _mask(ledger: Ledger) -> int:
    """Return the value mixed into every token, which changes with each repair of the ledger.

    A repair changes rows without an event, so it must invalidate all tokens.
    """
    return ledger.checked.verdicts.read().repaired_at


def _subject(feed_request: FeedRequest) -> str:
    return token_subject_of(feed_request.name, feed_request.season, feed_request.cluster)
