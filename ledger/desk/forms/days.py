"""Show, ask for and default the effective date (the field `on`) in a command's form.

A blank date usually means the date of the paper, the source document that the form cites,
or else today. A paper is typed as one line, from which its number and date are parsed. The
rule itself is in `ledger.acts.default_day`.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import Any, NamedTuple

from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.acts.default_day import OWN_DAYS, own_days, paper_day, recorded_papers, session_day
from ledger.desk.drafts.forms import Form, Typed
from ledger.desk.forms.form_fields import FormField
from ledger.desk.forms.paper_lines import details_in
from ledger.kernel import patterns as re
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.working_year.board import boards

DAY = "on"


def with_paper_day(act: str, body: BaseModel) -> BaseModel:
    """Return the request with a blank date set to its document's date, or later sending date."""
    values = dict(body)
    if values[DAY] or (paper_date := paper_day(act, body)) is None:
        return body
    return body.model_copy(update={DAY: paper_date.act_day})


def without_days_derived(act: str, form_fields: Typed) -> Typed:
    """Return a recorded command's fields without the values that derive from its documents.

    If a document's line is then corrected, its details, the dates and the month are derived
    anew.
    """
    values = dict(form_fields)
    line_details = {
        name.removesuffix("printed") + part: value
        for name, line in form_fields
        if name.endswith(".printed")
        for part, value in details_in(line).items()
    }
    derived_names = {
        name for name, value in line_details.items() if _is_same_detail(values.get(name, ""), value)
    }
    days = [day for name in recorded_papers(act) if (day := values.get(f"{name}.date"))]
    if act == "reprimand.forward":
        # Dates are typed as DD/MM/YYYY: reversed parts sort by time and give the month YYYY-MM.
        batch = [v for n, v in form_fields if n.endswith(".document.date")]
        if "sent_on" not in values:  # no paper states it
            days += sorted(batch, key=lambda day: day.split("/")[::-1], reverse=True)
            derived_names.update([DAY] if ("assumed", "sent_on") in form_fields else ())
        if {"-".join(day.split("/")[:0:-1]) for day in batch} == {values.get("month")}:
            derived_names.add("month")
    fields = ACTIONS[act].body.model_fields
    optional = [n for n in (DAY, *OWN_DAYS) if n in values and not fields[n].is_required()]
    if days and all(values[name] == days[0] for name in (DAY, *OWN_DAYS) if name in values):
        derived_names.update(optional)
    if (
        act == "meeting.hold"
        and values.get("kind") == "COUNCIL"
        and values.get(DAY) == values.get("held_on")
    ):
        derived_names.add(DAY)
    return [(name, value) for name, value in form_fields if name not in derived_names]


def _is_same_detail(in_field: str, from_line: str) -> bool:
    """Return whether two details agree; a line may write a day without its leading zeros."""
    return [part.lstrip("0") for part in in_field.split("/")] == [
        part.lstrip("0") for part in from_line.split("/")
    ]


def batches_of(act: str, values: Mapping[str, Any]) -> dict[str, Any]:
    """Return the values that a `reprimand.forward` form leaves to be derived; {} for others.

    Without a month, each reprimand goes into the batch of its own month. A missing sending
    date is marked as assumed.
    """
    if act != "reprimand.forward":
        return {}
    sent_on = values.get("sent_on") or values.get(DAY) or values.get("source", {}).get("date")
    assumed_names = [name for name in values.get("assumed", ()) if name != "sent_on"]
    marks = {
        "assumed": assumed_names
        if sent_on or "documents" not in values
        else [*assumed_names, "sent_on"]
    }
    if "month" in values:
        return marks
    days = (row.get("document", {}).get("date", "") for row in values.get("documents", ()))
    months = {match[0] for day in days if (match := re.match(r"20\d\d-(0[1-9]|1[0-2])", day))}
    if len(months) <= 1:
        return marks | ({"month": max(months)} if months else {})
    return marks | {"month": max(months), "by_month": True, "sent_on": sent_on}


def overdue(ledger: Ledger, form: Form) -> date | None:
    """Return the earliest missed deadline among the duties that a form may fulfil, or None."""
    try:
        (work,) = boards(ledger, form.place["season"], [form.by], before_ledger=True)
    except KeyError, Unknown:
        return None
    act = "scorecard.submit" if form.act == "cluster.submit-scores" else form.act
    cluster, unit = form.place.get("cluster"), form.place.get("unit")
    missed_days = []
    for duty in (*work.own, *work.others):
        if duty.act != act or not duty.due or duty.due >= work.on:
            continue
        is_other_cluster = cluster and duty.cluster and cluster != duty.cluster
        is_other_unit = unit and duty.units and unit not in duty.units
        if not is_other_cluster and not is_other_unit:
            missed_days.append(duty.due)
    return min(missed_days, default=None)


def is_dated_by_paper(act: str, fields: Sequence[FormField]) -> bool:
    """Return whether a blank day is that of a paper. A reprimand does not date its points."""
    if act.endswith("-reprimand"):
        return any(field.name == "source" for field in fields)
    return bool(recorded_papers(act))


def with_day_explained(
    fields: Sequence[FormField], act: str, due: date | None = None
) -> list[FormField]:
    """Return the fields with a hint on what a blank date means, or that `due` has passed."""
    has_paper = act == "reprimand.forward" or is_dated_by_paper(act, fields)
    if due:
        hint = f"Hạn {viet_day(due)} đã qua. Việc này làm ngày nào?"
        hint += " Văn bản có ghi ngày thì bỏ trống được." if has_paper else ""
    elif act.endswith(".record-ballot"):
        hint = "Bỏ trống là ngày của phiên họp, nếu không thì của văn bản, hoặc hôm nay."
    elif has_paper:
        hint = "Bỏ trống là ngày của văn bản; văn bản không ghi ngày thì là hôm nay."
    else:
        hint = "Bỏ trống là hôm nay."
    hints = {DAY: hint}
    if act == "reprimand.forward":
        hints["month"] = "Bỏ trống thì mỗi văn bản vào đợt của tháng ban hành."
    return [replace(field, hint=hints.get(field.name, field.hint)) for field in fields]


class DaySaid(NamedTuple):
    """A form's effective date, its origin in words, and the deadline missed if it is blank."""

    day: date
    origin: str
    missed: date | None = None


def day_said(ledger: Ledger, form: Form, body: BaseModel) -> DaySaid:
    """Return what the check page says of a form's day."""
    day = dict(body)[DAY]
    paper_date = paper_day(form.act, body)
    if day is None:
        missed_day = None if own_days(body) else overdue(ledger, form)
        return DaySaid(ledger.today(), "là hôm nay, vì phiếu không ghi ngày", missed_day)
    origin = (
        "là ngày của phiên họp"
        if day == session_day(ledger, form.act, form.place, body)
        else "như đã nhập"
    )
    if paper_date is None or paper_date.day == day:
        return DaySaid(day, f"theo «{paper_date.paper}»" if paper_date else origin)
    return DaySaid(day, f"{origin}; văn bản đề ngày {viet_day(paper_date.day)}")
