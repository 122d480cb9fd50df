"""Query: the feed `results`, a whole snapshot of what each unit's page says of its result."""

from collections.abc import Iterator
from datetime import date
from functools import cache

from ledger.aggregates.scorecard import Layer
from ledger.kernel.terms import LAYERS
from ledger.ledger import Ledger
from ledger.questions.answer import Moment, cut_view
from ledger.questions.awarding.unit_result import AwardStop, result_in
from ledger.questions.organising.directory import names_in_season
from ledger.questions.plain_words import for_officials
from ledger.questions.reporting.feed_definitions.declaration import (
    SEASON,
    UNIT,
    FeedColumn,
    declare,
    flag,
    number,
    points,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import OF_UNIT
from ledger.questions.reporting.feeds import FeedRow, whole_feed

RESULTS = declare(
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
    *OF_UNIT,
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
        units = {(str(r["season"]), str(r["unit"])): r for r in snapshot.rows}
    reckoning = ledger.reckoning(ledger.cut(snapshot.at.position, valid_on)[0])
    names = cache(lambda code: names_in_season(ledger, code, snapshot.at.position, valid_on))
    for codes, unit in sorted(units.items()):
        result = result_in(reckoning, cut_view(snapshot.at), *codes)
        kinds = {obstacle.kind for obstacle in result.obstacles}
        yield {
            "season": result.season, "unit": result.unit,
            "total": None if result.total is None else f"{result.total:.2f}", "rank": result.rank,
            "granted": result.award if result.granted else None,
            "by_rules": result.by_rules, "wanted": result.wanted,
            "lacks_points": "POINTS" in kinds, "lacks_rating": "RATING" in kinds,
            "barred": "BAR" in kinds,
            "needed": next((f"{o.needed:.2f}" for o in result.obstacles if o.needed), None),
            "provisional": result.provisional,
            "says": for_officials(result.says, names(result.season)),
            **{column.name: unit[column.name] for column in OF_UNIT},
            "layer": result.layer,
            "layer_name": result.layer and LAYERS[Layer(result.layer).value],
            "stopped_at": result.stopped_at,
        }  # fmt: skip
