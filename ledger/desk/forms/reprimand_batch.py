"""Choose the monthly batch (đợt), such as 2024-11, in which a form's reprimands are recorded.

A reprimand is a document that costs a unit points. A month's further batches are 2024-11-2, etc.
"""

from collections.abc import Mapping

from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.aggregates.reprimand import batch_label
from ledger.desk.correcting.wrong_entry import wrong_entry
from ledger.desk.drafts.forms import Form
from ledger.desk.forms.choices import Choices
from ledger.ledger import Ledger
from ledger.questions.scoring.reprimands import reprimands


def place_with_month_batch(ledger: Ledger, form: Form, body: BaseModel) -> Mapping[str, str]:
    """Return the form's path codes, with `batch` changed to fit the month that the form names.

    The form was opened for some month's batch before anybody said which month it is about. A
    corrected batch keeps its code if any of its reprimands is no longer in state UNAPPLIED.
    """
    month = getattr(body, "month", None)
    batch = form.place.get("batch", "")
    # `batch_label` returns a code unchanged if it names no month.
    if not month or batch.startswith(month) or batch_label(batch) == batch:
        return form.place
    wrong = wrong_entry(ledger, form.typed)  # the entry that this form corrects, if any
    replaced_batches = [r.stream.rpartition("/")[2] for r in (wrong.events if wrong else ())]
    papers = reprimands(ledger, form.place["season"]).papers if replaced_batches == [batch] else ()
    if any(paper.batch == batch and paper.state != "UNAPPLIED" for paper in papers):
        return form.place
    same_month_batch = next((code for code in replaced_batches if code.startswith(month)), None)
    choices = Choices(ledger, form.by, ACTIONS[form.act], form.place)
    return {**form.place, "batch": same_month_batch or choices.free_batch(month)}
