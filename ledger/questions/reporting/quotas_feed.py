"""Query: the feed `quotas`, a full snapshot of each cluster's award quotas and grants.

A feed is a table for reporting tools. This one takes the names of clusters and seasons from the
feed `clusters`, and reads the quotas at the same position. `valid_on` is the effective date.
"""

from collections.abc import Iterator
from datetime import date

from ledger.aggregates.season import Season
from ledger.ledger import Ledger
from ledger.questions.answer import Moment
from ledger.questions.awarding.award_register import quotas_and_awards
from ledger.questions.reporting.feed_definitions.declaration import (
    SEASON,
    declare_feed,
    key,
    number,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import CLUSTER_NAME, SEASON_COLUMNS
from ledger.questions.reporting.feeds import FeedRow, whole_feed

QUOTAS = declare_feed(
    "Số lượng khen thưởng",
    "Một hình thức khen thưởng có số lượng, hoặc đã có đơn vị được xét, trong một cụm, khối và một "
    "năm thi đua. Mỗi lần đọc là toàn bộ danh sách.",
    SEASON,
    key("cluster", "Mã cụm, khối"),
    key("level", "Mã hình thức khen thưởng"),
    text("level_name", "Tên hình thức khen thưởng"),
    number("quota", "Số lượng theo hướng dẫn hằng năm hoặc quy định; trống nếu chưa nêu", "đơn vị"),
    number("granted", "Số đơn vị đã được tặng", "đơn vị"),
    CLUSTER_NAME,
    *SEASON_COLUMNS,
    present="level_name",
)


def quota_rows(
    ledger: Ledger, as_of: Moment, valid_on: date | None, season: str | None, cluster: str | None
) -> Iterator[FeedRow]:
    """Yield a row for each cluster and award. Raises Unknown for an unknown season or cluster."""
    with whole_feed(ledger, "clusters", as_of=as_of, season=season, cluster=cluster) as snapshot:
        clusters = {(str(r["season"]), r["cluster"]): r for r in snapshot.rows}
    reckoning = ledger.reckoning(ledger.cut(snapshot.as_of.position, valid_on)[0])
    for code in sorted({code for code, _ in clusters}):
        rules = ledger.regulations.for_season(
            reckoning.state(Season, code), valid_on or ledger.today()
        )
        for quota in quotas_and_awards(reckoning, code, rules.id)[0]:
            if names := clusters.get((code, quota.cluster)):
                row = names | vars(quota)
                yield {column: row[column] for column in QUOTAS.columns}
