"""The choice of what the council votes on (phương án), which fills in a ballot's `motion`."""

from contextlib import suppress

from ledger.aggregates.dispute.terms import OUTCOMES
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import points, typed_points
from ledger.office.desk.forms import Typed

ENDING = "ending"
"""The radio buttons of the hearing: a figure, an outcome, `BACK`, or empty for a typed figure."""
BACK = "BACK"
ALL_FOR = "all_for"
"""The button that takes every member without a tick to be in favour."""


def with_motion(typed: Typed) -> Typed:
    """Return what was typed, with the motion and the votes that the buttons stand for."""
    if ALL_FOR in (given := dict(typed)):
        rows = (name.removesuffix("member") for name in given if name.endswith(".member"))
        unticked = [f"{row}opinion" for row in rows if f"{row}opinion" not in given]
        typed = [
            *(one for one in typed if one[0] != ALL_FOR),
            *((name, "FOR") for name in unticked),
        ]
    if not (ending := dict(typed).get(ENDING)) or two_motions(typed):
        return typed
    field = "back" if ending == BACK else "outcome" if ending in OUTCOMES else "points"
    others = [(name, value) for name, value in typed if not name.startswith("motion.")]
    return [*others, (f"motion.{field}", "1" if ending == BACK else ending)]


def two_motions(typed: Typed) -> dict[str, list[str]]:
    """Return the fault, by field, of a figure that is typed while another button is ticked."""
    ending, figure = (dict(typed).get(name, "").strip() for name in (ENDING, "motion.points"))
    with suppress(Invalid):
        if not (ending and figure) or points(typed_points(ending)) == points(typed_points(figure)):
            return {}
    named = dict[str, str]([*OUTCOMES.items(), (BACK, "trả lại để làm rõ")])
    ticked = named.get(ending, f"{ending} điểm")
    says = (
        f"đã chọn «{ticked}» mà lại ghi mức khác là {figure}; hãy chọn «Mức khác», hoặc xóa số đó"
    )
    return {"motion.points": [says]}
