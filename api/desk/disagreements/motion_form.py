"""Form handling for the motion that the council votes on (phương án), and for tie-breaks.

A motion proposes how a dispute ends: with a number of points (a «figure»), with a named
outcome, or by being sent back for clarification. The page offers all three as one group of
radio buttons, which this module converts to the command's `motion.*` fields.
"""

from contextlib import suppress

from ledger.aggregates.dispute.terms import OUTCOMES
from ledger.desk.drafts.forms import Form, Typed
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import points, typed_points
from ledger.ledger import Ledger
from ledger.questions.disagreements.ties import has_open_tie

ENDING = "ending"
"""The radio group's name. Its value is points, an outcome, `BACK`, or empty for typed points."""
BACK = "BACK"
ALL_FOR = "all_for"
"""The button that counts every member whose vote is blank as voting in favour."""


def with_motion(inputs: Typed) -> Typed:
    """Return the form values with the `motion.*` and vote fields that the buttons imply."""
    if ALL_FOR in (values := dict(inputs)):
        rows = (name.removesuffix("member") for name in values if name.endswith(".member"))
        blank_votes = [f"{row}opinion" for row in rows if f"{row}opinion" not in values]
        inputs = [
            *(pair for pair in inputs if pair[0] != ALL_FOR),
            *((name, "FOR") for name in blank_votes),
        ]
    if not (ending := dict(inputs).get(ENDING)) or conflicting_motion_fault(inputs):
        return inputs
    others = [(name, value) for name, value in inputs if not name.startswith("motion.")]
    if ending == BACK:
        return [*others, ("motion.back", "1")]
    return [*others, ("motion.outcome" if ending in OUTCOMES else "motion.points", ending)]


def unresolved_tie_fault(ledger: Ledger, form: Form, *, for_draft: bool) -> dict[str, list[str]]:
    """Return a validation error, by field, if a decision would leave a tie unresolved.

    A signed decision may really lack the order of the tied units, so it can be recorded with a
    named outcome. Without one it would count as keeping a result that does not exist. A draft
    always needs the order.
    """
    if form.act != "dispute.decide":
        return {}
    filled_names = {name for name, value in form.typed if value.strip()}
    has_points = any(
        name.startswith("effects.") and name.endswith(".points") for name in filled_names
    )
    if has_points or "order" in filled_names or ("outcome" in filled_names and not for_draft):
        return {}
    if has_open_tie(ledger.reckoning(), form.place["season"], form.place["dispute"]):
        return {"order": ["các đơn vị còn ngang nhau; hãy chọn đơn vị xét trước, xét sau"]}
    return {}


def conflicting_motion_fault(inputs: Typed) -> dict[str, list[str]]:
    """Return a validation error, by field, if typed points contradict the selected button."""
    ending, figure = (dict(inputs).get(name, "").strip() for name in (ENDING, "motion.points"))
    with suppress(Invalid):
        if not (ending and figure) or points(typed_points(ending)) == points(typed_points(figure)):
            return {}
    labels = dict[str, str]([*OUTCOMES.items(), (BACK, "trả lại để làm rõ")])
    ticked_label = labels.get(ending, f"{ending} điểm")
    says = (
        f"đã chọn «{ticked_label}» mà lại ghi mức khác là {figure}; "
        "hãy chọn «Mức khác», hoặc xóa số đó"
    )
    return {"motion.points": [says]}
