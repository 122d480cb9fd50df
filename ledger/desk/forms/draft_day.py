"""Read the date of a form that may be unfinished, so that it can show that day's figures."""

from datetime import date

from ledger.acts.default_day import dating_paper_fields
from ledger.desk.drafts.forms import Form
from ledger.desk.forms.citation_details import parse_citation
from ledger.tables.cells import typed_day


def form_day(form: Form) -> date | None:
    """Return the date as typed, or else that of the form's document; None if it has neither."""
    values = dict(form.typed)
    days = [values.get("on")]
    for paper in dating_paper_fields(form.act):
        line = parse_citation(values.get(f"{paper}.printed", ""))
        days += values.get(f"{paper}.date"), line.get("date")
    return next((typed_day(day) for day in days if day), None)
