"""Query: who gained and who lost in a season, and by which acts (ai được, ai mất, do việc nào)."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import date

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.scorecard import ScorecardReturned
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import VIETNAM, Points, Value, viet
from ledger.ledger import Ledger
from ledger.questions.answer import (
    Answer,
    EventView,
    Moment,
    cut_view,
    event_view,
    unknown_season,
    voiders,
)
from ledger.questions.awarding.outcomes import (
    AwardOutcome,
    Baseline,
    BaselineKind,
    OutcomeHistory,
    outcome_histories,
)
from ledger.questions.inspecting.corrected import mistaken
from ledger.questions.working_year.dossier import AtOnce
from ledger.rulebook.regulation import Regulation

BASELINES: dict[str, str] = {
    "FIRST_SCORE": "có điểm lần đầu",
    "NOTICE": "thông báo kết quả",
    "AGREEMENT": "thống nhất điểm",
}
name_codes(BaselineKind, BASELINES)

_OF_AWARDS = (
    ("open", "được xét", "không còn được xét"),
    ("inside", "vào số suất", "ra khỏi số suất"),
    ("tied", "chờ phân định suất", "không còn chờ phân định suất"),
    ("nominated", "được suy tôn", "không còn được suy tôn"),
    ("granted", "được tặng", "không còn được tặng"),
)
_OUTSIDE = ("nay ngoài số suất", "không còn ngoài số suất")
_OF_GRADES = (("grade", "xếp loại theo quy định"), ("graded", "xếp loại đã quyết định"))


class OutcomeDifference(Value):
    """One thing that differs between two outcomes; `gained` is None if it is not gain or loss."""

    gained: bool | None
    says: str


_UNDONE = OutcomeDifference(gained=None, says="đã đổi, rồi trở lại như cũ")


class OutcomeView(Value):
    """A unit's total, and what it may get and gets; awards and grades are codes.

    `open`: the awards that its own case allows if missing facts turn out well; `waiting`: those
    that need such a fact. `inside`: the awards with a number that its place gives it; `tied`: those
    for which it is in an open tie. `grade` is the rules', `graded` the decided one.
    `outside`: the open awards whose number it misses. `left`: no cluster has it any more.
    """

    total: Points | None
    open: tuple[str, ...]
    waiting: tuple[str, ...]
    inside: tuple[str, ...]
    tied: tuple[str, ...]
    grade: str | None
    graded: str | None
    nominated: tuple[str, ...]
    granted: tuple[str, ...]
    outside: tuple[str, ...]
    left: bool


class OutcomeComparison(Value):
    """What was known at a baseline, and how the present differs. The acts after it did that."""

    baseline: BaselineKind
    position: int
    on: date
    then: OutcomeView
    differences: tuple[OutcomeDifference, ...]


class OutcomeAct(Value):
    """An act that changed a unit's outcome, or only its card if it has no `differences`.

    `own`: the positions of those events that are about this unit; a rival's act has none.
    """

    events: tuple[EventView, ...]
    own: tuple[int, ...]
    total_before: Points | None
    total_after: Points | None
    after_notice: bool
    differences: tuple[OutcomeDifference, ...]

    @property
    def telling(self) -> list[EventView]:
        """The events to show. An act may fill a whole table; the unit's own rows tell enough."""
        return [event for event in self.events if event.position in self.own] or [*self.events[:3]]

    @property
    def effect(self) -> str:
        """What it did to the unit, in Vietnamese."""
        says = "; ".join(difference.says for difference in self.differences)
        before, after = self.total_before, self.total_after
        if before == after:
            if self.telling[0].topic == ScorecardReturned.topic:
                return says or "đơn vị được gửi lại điểm"
            return says or "chỉ đổi điểm tiêu chí, tổng chưa đổi"
        says = says or "chỉ đổi điểm"
        if before is None or after is None:
            return says
        return f"{says} (từ {viet(before)} thành {viet(after)} điểm)"


class UnitOutcomeChange(Value):
    """A unit whose outcome differs from an earlier one; `acts` are those since the earliest.

    `routine`: its chances are as they were. A rating that it waited for or a nomination followed,
    or a change was undone.
    """

    unit: str
    name: str
    cluster: str
    now: OutcomeView
    routine: bool
    comparisons: tuple[OutcomeComparison, ...]
    acts: tuple[OutcomeAct, ...]


class OutcomeChanges(Answer):
    """The units whose outcome has changed: after the notice first, the routine ones last."""

    season: str
    cluster: str | None = None
    units: tuple[UnitOutcomeChange, ...]


def outcome_changes(
    ledger: Ledger,
    season: str,
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
    cluster: str | None = None,
) -> OutcomeChanges:
    """Return who gained and who lost. Unknown: there is no such season or cluster by then."""
    cut, at = ledger.cut(as_of, valid_on)
    read, stream = AtOnce(ledger.journal, season, cut), Season.stream_id(season)
    year = Season.folded(stream, read.histories([stream])[stream])
    if year.ends_on is None:
        raise unknown_season(ledger, season)
    on = valid_on or year.ends_on  # as in the standings, which count a leaving that is still ahead
    if cluster is not None and Cluster.stream_id(cluster) not in read.streams(
        Cluster.stream_prefix()
    ):
        raise Unknown(f"không có cụm, khối {cluster}", field="cluster")
    rules = ledger.regulations.of(year, year.within(on))

    histories = outcome_histories(read, season, on, regulations=ledger.regulations).values()
    changed = [h for h in histories if cluster in {None, h.cluster} and _compared(h)]
    changed.sort(key=_rank)
    cited = {r.position: r.stream for h in changed for step in h.steps for r in step.events}
    streams = read.histories([*{*cited.values()}]).values()
    wrong = set[int]().union(*map(mistaken, streams))
    void = {at: by for history in streams for at, by in voiders(history).items() if at in wrong}
    # Read again, now with their reasons.
    events = {
        r.position: _view(r, void.get(r.position)) for r in ledger.journal.chosen(sorted(cited))
    }
    units = read.histories([Unit.stream_id(history.unit) for history in changed])
    names = (Unit.folded(*unit).names.on(year.within(on)) for unit in units.items())
    return OutcomeChanges(
        as_of=cut_view(at), valid_on=valid_on, season=season, cluster=cluster,
        units=tuple(_unit(*one, events, rules) for one in zip(changed, names, strict=True)),
    )  # fmt: skip


def _view(recorded: AnyRecorded, voided_by: int | None) -> EventView:
    """Return the view of an event; a corrected one is the act of its corrector, on that day."""
    if not ((corrects := recorded.corrects) and corrects.changes):
        return event_view(recorded, voided_by)
    day = recorded.recorded_at.astimezone(VIETNAM).date()
    own = {"by": corrects.by, "on": day, "on_behalf_of": None, "represented": None}
    view = event_view(recorded.model_copy(update=own), voided_by)
    return replace(view, says=f"Sửa sai ({'; '.join(corrects.changes)}): {view.says}")


def differences(
    before: AwardOutcome, after: AwardOutcome, *rules: Regulation
) -> list[tuple[bool | None, str]]:
    """Return in Vietnamese what differs, each with whether it is a gain; None: it is neither.

    Awards and grades are called as the first of the regulations that has them calls them.
    """
    awards = {a.code: one.award_name(a.code) for one in reversed(rules) for a in one.awards}
    grades = {grade.code: grade.name for one in reversed(rules) for grade in one.grades}
    said: list[tuple[bool | None, str]] = []
    for part, gains, loses in _OF_AWARDS:
        was, now = getattr(before, part), getattr(after, part)
        won, lost = [c for c in now if c not in was], [c for c in was if c not in now]
        new, old = (", ".join(awards.get(code, code) for code in codes) for codes in (won, lost))
        if part == "inside" and won and lost:
            rose = _rises(lost[0], won[0], rules[0].rank)
            said.append((rose, f"từ suất {old} sang suất {new}"))
            continue
        for gained, words, names in ((True, gains, new), (False, loses, old)):
            if names:
                said.append((None if part == "tied" else gained, f"{words} {names}"))
    for part, words in _OF_GRADES:
        was, now = getattr(before, part), getattr(after, part)
        if was != now:
            old, new = (f"«{grades.get(code, code)}»" if code else "chưa có" for code in (was, now))
            said.append((_rises(was, now, rules[0].grade_rank), f"{words} từ {old} thành {new}"))
    if before.left != after.left:
        said.append((before.left, "rời cụm, khối" if after.left else "vào lại cụm, khối"))
    said = said or [  # only a number was set or lifted
        (a in before.outside, f"{_OUTSIDE[a in before.outside]} {awards.get(a, a)}")
        for a in sorted({*before.outside} ^ {*after.outside})
    ]
    if {*after.waiting} & {*before.open} - {*before.waiting}:
        said.append((False, "lại thiếu thông tin để xét"))
    if {*before.waiting} & {*after.open} - {*after.waiting}:
        said.append((None, "đã đủ thông tin để xét"))
    return said


def _rises(was: str, now: str, ranks: Mapping[str, int]) -> bool | None:
    return ranks[now] < ranks[was] if was in ranks and now in ranks else None


def _compared(history: OutcomeHistory) -> list[Baseline]:
    """Return the baselines that the present differs from.

    A change undone after a notice or an agreement counts too: the undoing may be dishonest.
    """
    return [
        one
        for one in history.baselines
        if history.causes(one)
        or (one.kind != "FIRST_SCORE" and any(step.moved for step in history.since(one)))
    ]


def _rank(history: OutcomeHistory) -> int:
    """Return 0 for a change after a notice or an agreement, 1 for one before, 2 for routine."""
    kinds = {b.kind for b in history.baselines if not _follows(b.outcome, history.outcome)}
    return 0 if kinds - {"FIRST_SCORE"} else 1 if kinds else 2


def _follows(then: AwardOutcome, now: AwardOutcome) -> bool:
    """Tell whether the unit's chances are the same, and nothing was taken back."""
    return (
        (then.open, then.inside, then.tied, then.grade, then.outside, then.left)
        == (now.open, now.inside, now.tied, now.grade, now.outside, now.left)
        and then.graded in {None, now.graded}
        and {*now.waiting} <= {*then.waiting}
        and {*then.nominated} <= {*now.nominated}
        and {*then.granted} <= {*now.granted}
    )


def _is_about(unit: str, recorded: AnyRecorded) -> bool:
    return recorded.stream.endswith(f"/{unit}") or unit in recorded.facts.concerns()


def _unit(
    history: OutcomeHistory, name: str, events: Mapping[int, EventView], rules: Regulation
) -> UnitOutcomeChange:
    def between(before: AwardOutcome, after: AwardOutcome) -> Iterator[OutcomeDifference]:
        for gained, says in differences(before, after, rules, *history.regulations.values()):
            yield OutcomeDifference(gained=gained, says=says)

    baselines = _compared(history)
    comparisons = (
        OutcomeComparison(
            baseline=one.kind, position=one.position, on=one.on,
            then=OutcomeView(total=one.total, **one.outcome._asdict()),
            differences=tuple(between(one.outcome, history.outcome)) or (_UNDONE,),
        )
        for one in baselines
    )  # fmt: skip
    acts = (
        OutcomeAct(
            events=tuple(events[recorded.position] for recorded in step.events),
            own=tuple(r.position for r in step.events if _is_about(history.unit, r)),
            total_before=step.total_before, total_after=step.total_after, after_notice=step.late,
            differences=tuple(between(step.before, step.after)),
        )
        for step in history.since(baselines[0])
    )  # fmt: skip
    return UnitOutcomeChange(
        unit=history.unit, name=name, cluster=history.cluster,
        now=OutcomeView(total=history.total, **history.outcome._asdict()),
        routine=all(_follows(one.outcome, history.outcome) for one in baselines),
        comparisons=tuple(comparisons), acts=tuple(acts),
    )  # fmt: skip
