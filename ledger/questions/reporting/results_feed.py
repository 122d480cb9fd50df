"""Query: the feed `results`, which exports each unit's result in a season to other systems.

A row says which award level the unit was `granted`, which it earns `by_rules`, and what keeps it
from the next higher one (`wanted`): too few points, its party organisation's rating, or a bar such
as discipline. Every read returns all rows, rather than only the changed ones.

`needed` is the threshold of points that the unit misses or, if it is eligible, the points with
which it would win the last award slot. `stopped_at` is the step that it has not passed, and `says`
explains it all in words. `layer` is the last complete stage of scoring, which gives the `total`.
"""

from collections.abc import Iterator
from datetime import date
from functools import cache

from ledger.aggregates.scorecard import Layer
from ledger.kernel.terms import LAYERS
from ledger.ledger import Ledger
from ledger.questions.answer import Moment, cut_view
from ledger.questions.awarding.unit_result import AwardStop, unit_result_in
from ledger.questions.organising.directory import names_in_season
from ledger.questions.plain_words import reword_for_officials
from ledger.questions.reporting.feed_definitions.declaration import (
    SEASON,
    UNIT,
    FeedColumn,
    declare_feed,
    flag,
    number,
    points,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import UNIT_COLUMNS
from ledger.questions.reporting.feeds import FeedRow, whole_feed

RESULTS = declare_feed(
    "Kết quả của đơn vị",
    "Một đơn vị trong một năm thi đua: được gì và vì sao không được hơn, đã xét chỉ tiêu. Quy định "
    "không có khen thưởng thì mức là mức xếp loại. Mỗi lần đọc là toàn bộ danh sách.",
    SEASON,
    UNIT,
    points("total", "Tổng điểm hiện hành"),
    number("rank", "Hạng trong cụm, khối"),
    text("granted", "Mã mức cao nhất đã có quyết định tặng; trống nếu chưa được tặng"),
    text("by_rules", "Mã mức mà đơn vị có suất theo quy định, dù đã được tặng hay chưa"),
    text("wanted", "Mã mức cao hơn liền kề mà đơn vị chưa được, hoặc mức đã tặng mà không có suất"),
    flag("lacks_points", "Chưa được mức đó vì thiếu điểm so với mốc hoặc với suất cuối"),
    flag("lacks_rating", "Chưa được mức đó vì xếp loại của tổ chức đảng"),
    flag("barred", "Chưa được mức đó vì điều khác, như kỷ luật, thanh tra, hạn chế"),
    points(
        "needed", "Mốc điểm còn thiếu của mức đó; nếu đủ điều kiện thì là điểm để hơn suất cuối"
    ),
    flag("provisional", "Kết quả còn là tạm tính"),
    FeedColumn("says", "text", "Kết quả và lý do, như ở trang của đơn vị", personal=True),
    *UNIT_COLUMNS,
    text("layer", "Mã lớp điểm của total và rank: lớp sau cùng đã chấm đủ", LAYERS),
    text("layer_name", "Tên lớp điểm đó"),
    text("stopped_at", "Bước mà đơn vị chưa qua để được mức wanted", AwardStop),
    present="says",
)


def result_rows(
    ledger: Ledger, as_of: Moment, valid_on: date | None, season: str | None, cluster: str | None
) -> Iterator[FeedRow]:
    """Yield a row for each unit and season. Raises Unknown for an unknown season or cluster."""
    with whole_feed(ledger, "units", as_of=as_of, season=season, cluster=cluster) as snapshot:
        unit_rows = {(str(row["season"]), str(row["unit"])): row for row in snapshot.rows}
    position = snapshot.as_of.position
    cut, _ = ledger.cut(position, valid_on)
    # A view of the events at the snapshot's position, from which the results are computed.
    reckoning = ledger.reckoning(cut)
    names_in = cache(lambda season_code: names_in_season(ledger, season_code, position, valid_on))
    for (season_code, unit_code), unit_row in sorted(unit_rows.items()):
        result = unit_result_in(reckoning, cut_view(snapshot.as_of), season_code, unit_code)
        # The obstacles are what keeps the unit from the level `wanted`.
        obstacle_kinds = {obstacle.kind for obstacle in result.obstacles}
        points_to_reach = (obstacle.needed for obstacle in result.obstacles if obstacle.needed)
        yield {
            "season": result.season, "unit": result.unit,
            "total": None if result.total is None else f"{result.total:.2f}", "rank": result.rank,
            "granted": result.award if result.granted else None,
            "by_rules": result.by_rules, "wanted": result.wanted,
            "lacks_points": "POINTS" in obstacle_kinds, "lacks_rating": "RATING" in obstacle_kinds,
            "barred": "BAR" in obstacle_kinds,
            "needed": next((f"{points:.2f}" for points in points_to_reach), None),
            "provisional": result.provisional,
            "says": reword_for_officials(result.says, names_in(result.season)),
            **{column.name: unit_row[column.name] for column in UNIT_COLUMNS},
            "layer": result.layer,
            "layer_name": result.layer and LAYERS[Layer(result.layer).value],
            "stopped_at": result.stopped_at,
        }  # fmt: skip
