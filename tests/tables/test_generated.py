"""Generated tables give the figures that were meant, or a question. `make tables` runs all parts."""

import pytest

from tests.seeds import rotating
from tests.tables.generated.summary_verdicts import SUMMARIES, judged_summary
from tests.tables.generated.verdicts import FIRST_VERIFICATION, PARTS, failures, judged


@pytest.mark.parametrize("seed", [*range(20), *range(FIRST_VERIFICATION, FIRST_VERIFICATION + 5)])
def test_a_generated_table_is_not_misread_in_silence(seed):
    verdict = judged(seed)
    assert not verdict.failure, str(verdict)


@pytest.mark.parametrize("seeds", PARTS, ids=str)
@pytest.mark.resting
def test_none_is_misread_and_nine_sound_tables_in_ten_need_no_question(seeds):
    failed = failures([*map(judged, seeds)])
    assert not failed, "\n".join(failed)


@pytest.mark.slow
@pytest.mark.parametrize("seeds", rotating(SUMMARIES), ids=str)
def test_each_fault_of_a_summary_is_told_at_its_cell_and_nothing_else(seeds):
    failed = [str(verdict) for verdict in map(judged_summary, seeds) if verdict.failure]
    assert not failed, "\n".join(failed)
