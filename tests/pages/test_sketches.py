"""The graphics beside signals stay inside their frame, whatever the figures are."""

from decimal import Decimal

import pytest

from api.pages.scrutiny.sketches import sketch_of
from ledger.audit.signals.view import SignalFigure


def figures(**parts):
    return [
        SignalFigure(name=part, part=part, value=Decimal(value))
        for part, values in parts.items()
        for value in values
    ]


def test_an_arrow_runs_from_the_total_before_across_the_threshold():
    arrow = sketch_of(figures(BEFORE=["905"], AFTER=["899"], MARK=["900"]))
    assert 0 < arrow.end < arrow.mark_x < arrow.start < 100


@pytest.mark.parametrize("peers", [["0", "0"], ["-6", "0", "1"], [str(-n) for n in range(60)]])
@pytest.mark.parametrize("own", ["0", "14", "-70"])
def test_bars_ascend_inside_the_frame_and_name_the_unit_s_own_figure(own, peers):
    sketch = sketch_of(figures(OWN=[own], PEER=peers))
    assert [bar.value for bar in sketch.bars] == sorted(map(Decimal, [own, *peers]))
    assert [(b.value, b.is_named) for b in sketch.bars if b.is_own] == [(Decimal(own), True)]
    assert all(0 < bar.x < 100 and 15 < bar.y <= bar.y + bar.height < 47 for bar in sketch.bars)


def test_figures_that_show_no_difference_make_no_graphic():
    assert sketch_of(figures(BEFORE=["900"], AFTER=["900"], OTHER=["3"])) is None
