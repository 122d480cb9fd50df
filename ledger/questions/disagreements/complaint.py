"""Query: a complaint about an award decision, with the state of every legal deadline on a day.

A «clock» is one such deadline, with its start, its due date and the days that it is late.
An «instance» is the level at which the complaint is heard. A «debt» is a follow-up action
that somebody still owes.
"""

from datetime import date

from pydantic import SkipValidation

from ledger.aggregates.complaint import Complaint, ComplaintMatter
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Value
from ledger.ledger import Ledger
from ledger.projections.day_order import in_day_order
from ledger.projections.versions import FactVersions
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    version_view,
)
from ledger.questions.owed.debt_types import Debt
from ledger.questions.owed.debts import debts_of_unit_cluster
from ledger.rulebook.complaints import INSTANCES, SHORTFALLS, Clock, clocks, shortfalls


class ClockTold(Value):
    """A clock of the law; `certain` is false where no official schedule of days off is known."""

    kind: str
    instance: str
    law: str
    starts: date
    # The deadline's length: in working days if `working`, or else in calendar days.
    counted: int
    working: bool
    due: date
    done: date | None = None
    state: str
    days_late: int
    certain: bool
    says: SkipValidation[str]


class ComplaintTold(Answer):
    """A complaint with its events, its clocks as of the end of `counted_on`, and what it lacks.

    `findings` are late clocks and shortfalls in words: nothing is refused for them.
    """

    season: str
    complaint: str
    matter: ComplaintMatter
    says: str
    stage: str
    stage_name: str
    instance: str
    counted_on: date
    clocks: tuple[ClockTold, ...]
    findings: SkipValidation[tuple[str, ...]]
    events: tuple[EventTold, ...]
    owed: tuple[Debt, ...] = ()


def complaint(
    ledger: Ledger, season: str, code: str, *, as_of: Moment = None, valid_on: date | None = None
) -> ComplaintTold:
    """Return a complaint with the state of its deadlines.

    They are counted on `valid_on`, else on the day of `as_of`, else today. Raises `Unknown` if the
    complaint did not exist at the requested point in time.
    """
    stream = Complaint.stream_id(season, code)
    histories, cut, moment = ledger.histories([stream], as_of, valid_on, whole=True)
    versions = FactVersions(histories[stream], ledger.journal)
    history = versions.visible_history()
    state = Complaint.folded(stream, history)
    if state.matter is None:
        says = f"không có khiếu nại {code} trong năm thi đua {season}"
        unknown = Unknown(both(says, f"There is no complaint {code} in the season {season}."))
        raise unknown.with_missing_code(Complaint.stream_prefix(season), code)
    on = ledger.day_asked(as_of, valid_on)
    running: tuple[Clock, ...] = ()
    if state.known_on is not None:
        running = clocks(state.known_on, state.courses, on=on, withdrawn_on=state.withdrawn_on)
    late = [clock.words() for clock in running if clock.days_late]
    lacking = [
        join_messages(": ", [phrase(INSTANCES[instance]), SHORTFALLS[shortfall]])
        for instance, shortfall in shortfalls(state.courses)
    ]
    debts = debts_of_unit_cluster(ledger.reckoning(cut), season, on, state.matter.unit)
    return ComplaintTold(
        as_of=cut_view(moment),
        valid_on=valid_on,
        season=season,
        complaint=code,
        matter=state.matter,
        says=state.matter.words(),
        stage=state.stage.value,
        stage_name=state.stage.viet,
        instance=state.instance,
        counted_on=on,
        clocks=tuple(_clock_view(clock) for clock in running),
        findings=(*late, *lacking),
        events=tuple(version_view(event, versions) for event in in_day_order(history)),
        owed=tuple(debt for debt in debts if debt.complaint == code),
    )


def _clock_view(clock: Clock) -> ClockTold:
    fields = {name: getattr(clock, name) for name in ClockTold.model_fields if name != "says"}
    return ClockTold(**fields, says=clock.words())
