"""The choice of what the council votes on (phương án), which fills in a ballot's `motion`."""

from ledger.aggregates.dispute.terms import OUTCOMES
from ledger.office.desk.forms import Typed

ENDING = "ending"
"""The radio buttons of the hearing: a figure, an outcome, `BACK`, or empty for a typed figure."""
BACK = "BACK"


def with_motion(typed: Typed) -> Typed:
    """Return what was typed, with the motion that the chosen button stands for."""
    if not (ending := dict(typed).get(ENDING)):
        return typed
    field = "back" if ending == BACK else "outcome" if ending in OUTCOMES else "points"
    others = [(name, value) for name, value in typed if not name.startswith("motion.")]
    return [*others, (f"motion.{field}", "1" if ending == BACK else ending)]
