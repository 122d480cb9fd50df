"""How commands print an event: who recorded it, when, under which clause and with which papers."""

from collections.abc import Mapping, Sequence

from ledger.aggregates.award.terms import Authority
from ledger.aggregates.scorecard import Layer
from ledger.cli.console import say
from ledger.kernel.code_names import names_of
from ledger.kernel.values import VIETNAM, viet_day
from ledger.questions.answer import EventTold
from ledger.questions.inspecting.attribution import attribution
from ledger.questions.plain_words import as_nominated
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import layer_names, with_last_layer

LAYERS = names_of(Layer)
_UNREGISTERED = names_of(Authority)
_NO_CLAUSES: Mapping[int, str] = {}


def layer_said(layer: str, rules: Regulation) -> str:
    """Return what a layer of figures is called under a regulation."""
    return with_last_layer(LAYERS if rules.is_shipped else layer_names(rules.scoring), rules)[layer]


def void_mark(event: EventTold) -> str:
    """Return a note that an event was declared entered in error; empty if it was not."""
    return f" [{attribution(event).void}]" if event.voided_by else ""


def recording_time(event: EventTold) -> str:
    """Return when an event was first recorded, in Vietnam's time."""
    return f"{event.first_recorded_at.astimezone(VIETNAM):%H:%M:%S %d/%m/%Y}"


def say_event(event: EventTold, clauses: Mapping[int, str] = _NO_CLAUSES) -> None:
    """Print an event and its source; `clauses` are those of `event_clauses`."""
    say(f"{event.position:>7}  {viet_day(event.on)}  {as_nominated(event)}{void_mark(event)}")
    say_source(event, clauses)


def say_source(event: EventTold, clauses: Mapping[int, str] = _NO_CLAUSES) -> None:
    """Print who did it, when, in which role, under which clause, why and with which documents."""
    papers = "; ".join(d.printed for d in event.documents)
    behalf = event.on_behalf_of
    when = "ghi lúc" if event.first_recorded_at == event.recorded_at else "lần đầu ghi lúc"
    say(
        f"             số {event.position}, ngày {viet_day(event.on)}, {when} "
        f"{recording_time(event)}, {event.by.role_name} {event.by.body} ({event.by.person})"
        + (f", thay mặt {_UNREGISTERED.get(behalf, behalf)}" if behalf else "")
        + (f" ({event.represented_name})" if event.represented else "")
        + (f", {clauses[event.position]}" if event.position in clauses else "")
    )
    if (made_by := event.correlation or "").startswith("pass/"):
        say(f"             chương trình ghi, bằng khóa ghi sổ số {made_by.removeprefix('pass/')}")
    if event.reason or event.erased:
        say(f"             lý do: {event.reason or why_erased(event)}")
    if papers:
        say(f"             văn bản: {papers}")


def say_corrections(corrections: Sequence[str]) -> None:
    """Print the corrections of a step below its source."""
    for says in corrections:
        say(f"             {says}")


def why_erased(event: EventTold) -> str:
    """Return what stands in place of a reason that is gone."""
    if event.erased_by is None:
        return "không còn, mà không có lệnh xóa theo luật: sổ cái đã bị can thiệp"
    return f"đã xóa theo luật, theo lệnh ở sự kiện số {event.erased_by}"
