"""A reprimand that the points of an award's holder do not count."""

from datetime import date

from ledger.inspection.scrutiny.matters import season_matters
from ledger.inspection.signals.stake import rank_of
from ledger.rulebook.regulation import regulation
from tests.acts.conftest import INSPECTOR, A
from tests.acts.reprimanding import forward, paper


def test_it_names_the_award_ranks_by_it_and_is_shown_beside_the_eligibility(office, at_desk):
    office.verified(A)
    office.rated(A, "EXCELLENT")
    office.granted(A)
    forward(office, "2024-11", paper(), on=date(2024, 11, 26))
    listed = season_matters(office.stand.ledger, "2024").listed()
    (matter,) = (m for m in listed if m.lead.kinds[0] == "UNAPPLIED_REPRIMAND")
    assert matter.lead.order[1] == rank_of(regulation(), "CITY_FLAG")
    assert "đã được tặng: Cờ" in matter.effect_line({})
    read = at_desk(INSPECTOR.person).read
    for leaf in ("eligibility", "scorecard"):
        warnings = read(f"/seasons/2024/units/{A}/{leaf}").main.all(class_="warn")
        assert any("Văn bản phê bình chưa tính vào điểm" in one.text for one in warnings)
