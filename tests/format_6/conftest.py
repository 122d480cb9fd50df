"""A ledger as release 0.6.0 (`a4848f1f`) left it: format 6, which every later release opens whole.

That release recorded 168 events of the invented office of `tests/acts/conftest.py`, with its clock
set to 2025-02-12. Cluster C1 also has PX08; a second cluster, C2, has PX09 to PX11. The constants
below name the papers that conflict. Each was entered with its true day, on the act and the document.

It also replaced the application's key, and left a signed notice, a case file, two drafts, a reading
pass, an account, an invitation and schema `reports`.

The five files are of the same kinds as in `tests/format_5/`, and are never made anew. The dump leaves
out the row of `desk.log_home`, which names a machine and counts only in the database that wrote it.
"""

from datetime import date
from pathlib import Path
from typing import NamedTuple

import pytest

from tests.format_2.conftest import opened, stored, upgraded  # noqa: F401 — fixtures
from tests.operations.backup.conftest import log_round, thidua  # noqa: F401 — fixtures


class Pair(NamedTuple):
    """Two events about a unit, by their positions."""

    unit: str
    first: int
    last: int


GRANT = Pair("PX01", 158, 159)
"""The flag is cancelled for fraud on 10/02/2025. Then its grant of 10/01 (157) is entered again."""
RATING = Pair("PX03", 155, 160)
"""The rating is revised to COMPLETED on 20/12, then to GOOD on 10/12."""
LINE = Pair("PX05", 156, 161)
"""The council sets I.1 on 27/12, for a total of 957; then on 25/12, for 893."""
GUIDANCE = Pair("PX10", 154, 162)
"""C2 gets three CITY_MERIT on 16/12, then one on 02/12. PX11 loses its place too."""
CERTIFICATE = Pair("PX08", 104, 163)
"""The unit's own rating is COMPLETED. A certificate on DB-PX02, which is EXCELLENT, names it."""
BEFORE_CONFLICTS = 158
"""The position with the first event of these five pairs, and none of the last."""
CUTS = Pair("PX04", 116, 117)
"""I.3 is cut from 60 to 50, then to 44. Event 118 voids the first cut."""
SETTLEMENT, SETTLEMENT_WORD = Pair("PX07", 121, 122), "thanhlong"
"""One act sets I.3 to 72 and settles disagreement YK. No other act has that word."""

HEAD = 168
TODAY = date(2025, 2, 12)
"""The day of the last events. The ledger is opened on it, so its reading pass never runs out."""
LOG = "thidua.local/f3bb6786"
CASE, PAPER = "adf45eb70e7e7afd", "a005d56af7782718"
OWN_DRAFT = "/desk/PNV:STANDING_BODY/forms/2e756a39f15baa2b"
SHARED_DRAFT = "/desk/PX06:MEMBER/forms/207f71ece5a29f01"
PASS = "thidua_ce0ff7e277b3e6ed784f276305644962671d268b753869ee5168d7ca73742e92"
INVITATION = "8amHVAtXNEybGRNAeM4_sPbiZfygceKdUAXL6IxLnio"


@pytest.fixture(scope="module")
def kept_in():
    return Path(__file__).parent


@pytest.fixture(scope="module")
def ledger(stored):  # noqa: F811
    """The open ledger after each way into today's release. The tests of a module share it."""
    with opened(stored, TODAY) as ledger:
        yield ledger
