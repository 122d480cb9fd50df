"""Show, ask for and default the effective date (the field `on`) in a command's form.

A blank date usually means the date of the paper, the source document that the form cites,
or else today. A paper is typed as one line, from which its number and date are parsed. The
rule itself is in `ledger.acts.default_day`.

`act` is a command's name. The command `reprimand.forward` records a monthly batch of reprimands,
each a document with its own date. Its field `assumed` names the values that the paper did not
state. `ACTION_DAY_FIELDS` hold the dates on which something was done, such as `sent_on`.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import Any, NamedTuple

from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.acts.default_day import (
    ACTION_DAY_FIELDS,
    action_days,
    dating_paper_fields,
    paper_day,
    session_day,
)
from ledger.desk.drafts.forms import Form, Typed
from ledger.desk.forms.citation_details import parse_citation
from ledger.desk.forms.form_fields import FormField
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
    """Return a recorded command's form fields without the values derived from its documents.

    If a correction then changes a document's line, its details, dates and month are derived anew.
    """
    values = dict(form_fields)
    derived_names = _fields_parsed_from_lines(form_fields)
    paper_days = [day for name in dating_paper_fields(act) if (day := values.get(f"{name}.date"))]
    if act == "reprimand.forward":
        reprimand_days = [day for name, day in form_fields if name.endswith(".document.date")]
        if "sent_on" not in values:  # no paper states it, so the latest reprimand dates the batch
            paper_days += sorted(reprimand_days, key=_year_month_day, reverse=True)
            if ("assumed", "sent_on") in form_fields:
                derived_names.add(DAY)
        months = {"-".join(_year_month_day(day)[:-1]) for day in reprimand_days}
        if months == {values.get("month")}:
            derived_names.add("month")
    derived_names.update(_days_copied_from_paper(act, values, paper_days))
    is_council_session = act == "meeting.hold" and values.get("kind") == "COUNCIL"
    if is_council_session and values.get(DAY) == values.get("held_on"):  # its default date
        derived_names.add(DAY)
    return [(name, value) for name, value in form_fields if name not in derived_names]


def _fields_parsed_from_lines(form_fields: Typed) -> set[str]:
    """Return the fields, such as `source.date`, that repeat their paper's line (`printed`)."""
    values = dict(form_fields)
    line_details = {
        name.removesuffix("printed") + part: value
        for name, line in form_fields
        if name.endswith(".printed")
        for part, value in parse_citation(line).items()
    }
    return {
        name for name, value in line_details.items() if _is_same_detail(values.get(name, ""), value)
    }


def _days_copied_from_paper(
    act: str, values: Mapping[str, str], paper_days: Sequence[str]
) -> list[str]:
    """Return the optional date fields, provided that all dates equal the first paper's."""
    fields = ACTIONS[act].body.model_fields
    day_names = [name for name in (DAY, *ACTION_DAY_FIELDS) if name in values]
    optional_names = [name for name in day_names if not fields[name].is_required()]
    are_copies = paper_days and all(values[name] == paper_days[0] for name in day_names)
    return optional_names if are_copies else []


def _year_month_day(typed_day: str) -> list[str]:
    """Return the parts of a day typed as DD/MM/YYYY, in the order in which they sort."""
    return typed_day.split("/")[::-1]


def _is_same_detail(in_field: str, from_line: str) -> bool:
    """Return whether two details agree; a line may write a day without its leading zeros."""
    return [part.lstrip("0") for part in in_field.split("/")] == [
        part.lstrip("0") for part in from_line.split("/")
    ]


def derived_batch_values(act: str, values: Mapping[str, Any]) -> dict[str, Any]:
    """Return the values that a `reprimand.forward` form leaves to be derived; {} for others.

    Without a month, each reprimand goes into the batch of its own month. A missing sending
    date is marked as assumed.
    """
    if act != "reprimand.forward":
        return {}
    sent_on = values.get("sent_on") or values.get(DAY) or values.get("source", {}).get("date")
    assumed_names = [name for name in values.get("assumed", ()) if name != "sent_on"]
    if not sent_on and "documents" in values:
        assumed_names.append("sent_on")
    derived_values = {"assumed": assumed_names}
    if "month" in values:
        return derived_values
    days = (row.get("document", {}).get("date", "") for row in values.get("documents", ()))
    months = {match[0] for day in days if (match := re.match(r"20\d\d-(0[1-9]|1[0-2])", day))}
    if len(months) <= 1:
        return derived_values | ({"month": months.pop()} if months else {})
    return derived_values | {"month": max(months), "by_month": True, "sent_on": sent_on}


def earliest_missed_deadline(ledger: Ledger, form: Form) -> date | None:
    """Return the earliest missed deadline among the duties that a form may fulfil, or None."""
    try:  # A board lists what the form's author owes (`own`) and is owed (`others`).
        (board,) = boards(ledger, form.place["season"], [form.by], before_ledger=True)
    except KeyError, Unknown:  # the form has no season, or an unknown one
        return None
    act = "scorecard.submit" if form.act == "cluster.submit-scores" else form.act
    cluster, unit = form.place.get("cluster"), form.place.get("unit")
    missed_days = []
    for duty in (*board.own, *board.others):
        if duty.act != act or not duty.due or duty.due >= board.on:
            continue
        is_other_cluster = cluster and duty.cluster and cluster != duty.cluster
        is_other_unit = unit and duty.units and unit not in duty.units
        if not is_other_cluster and not is_other_unit:
            missed_days.append(duty.due)
    return min(missed_days, default=None)


def is_dated_by_paper(act: str, fields: Sequence[FormField]) -> bool:
    """Return whether a blank date defaults to a document's; for `*-reprimand`, only `source`'s."""
    if act.endswith("-reprimand"):
        return any(field.name == "source" for field in fields)
    return bool(dating_paper_fields(act))


def with_day_explained(
    fields: Sequence[FormField], act: str, due: date | None = None
) -> list[FormField]:
    """Return the fields with a hint on what a blank date means, or that `due` has passed."""
    has_paper = act == "reprimand.forward" or is_dated_by_paper(act, fields)
    if due:  # «The deadline has passed. On which day was this done?»
        hint = f"Hạn {viet_day(due)} đã qua. Việc này làm ngày nào?"
        hint += " Văn bản có ghi ngày thì bỏ trống được." if has_paper else ""
    elif act.endswith(".record-ballot"):  # «Blank is the session's day, the paper's, or today.»
        hint = "Bỏ trống là ngày của phiên họp, nếu không thì của văn bản, hoặc hôm nay."
    elif has_paper:  # «Blank is the paper's day; today if it has none.»
        hint = "Bỏ trống là ngày của văn bản; văn bản không ghi ngày thì là hôm nay."
    else:
        hint = "Bỏ trống là hôm nay."
    hints = {DAY: hint}
    if act == "reprimand.forward":
        hints["month"] = "Bỏ trống thì mỗi văn bản vào đợt của tháng ban hành."
    return [replace(field, hint=hints.get(field.name, field.hint)) for field in fields]


class EffectiveDate(NamedTuple):
    """A form's effective date, its origin in words, and the deadline missed if it is blank."""

    day: date
    origin: str
    missed_deadline: date | None = None


def explain_effective_date(ledger: Ledger, form: Form, body: BaseModel) -> EffectiveDate:
    """Return a form's effective date and where it comes from, for the confirmation page."""
    day = dict(body)[DAY]
    paper_date = paper_day(form.act, body)
    if day is None:
        missed_day = None if action_days(body) else earliest_missed_deadline(ledger, form)
        return EffectiveDate(ledger.today(), "là hôm nay, vì phiếu không ghi ngày", missed_day)
    is_session_day = day == session_day(ledger, form.act, form.place, body)
    origin = "là ngày của phiên họp" if is_session_day else "như đã nhập"  # or «as typed»
    if paper_date is None:
        return EffectiveDate(day, origin)
    if paper_date.day == day:
        return EffectiveDate(day, f"theo «{paper_date.title}»")  # «according to» the paper
    # Point out that «the paper is dated» otherwise.
    return EffectiveDate(day, f"{origin}; văn bản đề ngày {viet_day(paper_date.day)}")
