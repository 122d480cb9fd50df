"""Record the reason that an author volunteers when the check page warns of an audit signal.

A signal is a pattern in the data that an inspector should look into. The check page, shown
before a form is recorded, lists those that the form would raise, and asks for a reason.
"""

from collections.abc import Callable, Sequence

from api.desk.forms.form_trials import try_form
from ledger.aggregates.inquiry import Inquiries, ReasonVolunteered
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.uploads import Upload
from ledger.inspection.signals.query import previewed_signals_by_season
from ledger.inspection.signals.view import SignalView
from ledger.journal.journal import Act
from ledger.kernel.refusals import Conflict, Invalid
from ledger.kernel.values import text
from ledger.ledger import Ledger
from ledger.text.damage import typed_text_damage

SIGNAL_REASON = "_why"
"""The name of the form field that holds the reason."""


def fault_of(reason: str) -> str | None:
    """Return in Vietnamese why a reason cannot be recorded; None if it can, or if there is none."""
    try:
        return typed_text_damage(text(reason)) if reason else None
    except Invalid as invalid:
        return invalid.says


def signal_reason_acts(
    ledger: Ledger, form: Form, files: Sequence[Upload], reason: str
) -> list[Act[Inquiries]]:
    """Return the commands that record the reason for each signal that a form raises.

    Raises Conflict if the form no longer raises any, since the reason would be silently lost.
    """
    rehearsal = try_form(ledger, form, files).rehearsal
    events = rehearsal.events if rehearsal else ()
    by_stream: dict[str, list[SignalView]] = {}
    for season, signals in previewed_signals_by_season(ledger, events, own_overrides=False).items():
        for signal in (signal for signal in signals if signal.units):
            by_stream.setdefault(Inquiries.stream_id(season, signal.units[0]), []).append(signal)
    if not by_stream:
        raise Conflict("dữ liệu vừa thay đổi, nên việc này không còn gây dấu hiệu")
    return [
        Act(Inquiries, stream, _volunteering(signals, reason), caused_by=0)
        for stream, signals in by_stream.items()
    ]


def _volunteering(
    signals: Sequence[SignalView], reason: str
) -> Callable[[Inquiries], list[ReasonVolunteered]]:
    return lambda state: [
        state.volunteer_reason(signal.key, signal.title, reason) for signal in signals
    ]
