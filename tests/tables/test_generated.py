"""Generated tables give the figures that were meant, or a question. `make tables` runs all parts."""

import pytest

from tests.seeds import rotating
from tests.tables.generated.verdicts import FIRST_VERIFICATION, PARTS, failures, judged


@pytest.mark.parametrize("seed", [*range(20), *range(FIRST_VERIFICATION, FIRST_VERIFICATION + 5)])
def test_a_generated_table_is_not_misread_in_silence(seed):
    verdict = judged(seed)
    assert not verdict.failure, str(verdict)


@pytest.mark.slow
@pytest.mark.parametrize("seeds", rotating(PARTS, len(PARTS)), ids=str)
def test_none_is_misread_and_nine_sound_tables_in_ten_need_no_question(seeds):
    failed = failures([*map(judged, seeds)])
    assert not failed, "\n".join(failed)
