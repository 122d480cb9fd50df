"""Query: the criteria by which a unit is to score itself, as they are issued now."""

from typing import NamedTuple

from ledger.aggregates.criteria import CriteriaSet
from ledger.english.phrases import phrase
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.questions.answer import CutTold, cut_view, season_at

_LAST_CLUSTER = (
    "select m.cluster from reading.season s"
    " join reading.cluster c on c.council = s.council"
    " join reading.member m on m.cluster = c.cluster"
    " where s.season = %s and m.unit = %s"
    " and m.from_day <= s.ends_on and coalesce(m.to_day, s.starts_on) >= s.starts_on"
    " order by m.from_day desc limit 1"
)


class UnitCriteria(NamedTuple):
    """The criteria set that covers a unit, the unit's cluster, and the point in time."""

    season: str
    unit: str
    cluster: str
    criteria_set: CriteriaSet
    as_of: CutTold


def unit_criteria(ledger: Ledger, season: str, unit: str) -> UnitCriteria:
    """Return a unit's criteria set, preferring one that names it to one for the whole cluster.

    Raises `Unknown` if there is no such season, the unit is in no cluster, or no set covers it.
    """
    cut, moment = ledger.cut(None)
    season_at(ledger, season, cut)
    with ledger.reading() as connection:
        row = connection.execute(_LAST_CLUSTER, (season, unit)).fetchone()
    if row is None:
        raise Unknown(
            phrase(
                "đơn vị {unit} không thuộc cụm, khối nào trong năm thi đua {season}",
                unit=unit,
                season=season,
            )
        )
    (cluster,) = row
    sets = [*ledger.states(CriteriaSet, season, cluster, until=cut).values()]
    covering = sorted(
        (s for s in sets if s.covers(unit)), key=lambda s: not s.sets[s.latest_version].units
    )
    if not covering:
        raise Unknown(f"cụm, khối {cluster} chưa ban hành tiêu chí cho đơn vị {unit}")
    return UnitCriteria(season, unit, cluster, covering[0], cut_view(moment))
