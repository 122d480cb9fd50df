"""Findings on streams that no decisions could have made, which declarations of error left behind.

An event whose past has changed is put to its aggregate's decision again: in the state that it was
recorded in, and in the one that it follows now. No hearing file freezes these findings.
"""

import inspect
from collections.abc import Callable, Iterator, Sequence
from functools import cache

from ledger.aggregates.scorecard import Layer, Scorecard, ScoresAgreed, ScoreVerified
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, english_of
from ledger.kernel.events import STREAMS, TOPICS, AnyRecorded, Event, State, standing, viet_stream
from ledger.kernel.refusals import LedgerError
from ledger.projections.events import cluster_of
from ledger.projections.history import units_of
from ledger.projections.projection import kind_of
from ledger.questions.quotations import event_quoted
from ledger.questions.supposing.causes import gives, needs, rested_on
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.findings.finding import Finding
from ledger.rulebook.regulation import Regulation

History = Sequence[AnyRecorded]


def impossible_streams(dossier: Dossier) -> Iterator[Finding]:
    """Yield for each stream the first event that could not be recorded where it now stands."""
    members = {member.unit for member in dossier.members}
    for stream, history in dossier.with_errors.items():
        valid = standing(history)
        for n, step in enumerate(valid):
            then = standing([r for r in history if r.position < step.position])
            if step.facts.nature == "DERIVED" or then == valid[:n] or step.on > dossier.on:
                continue
            rules = dossier.by_id(step.regulation) if step.regulation else dossier.rules
            if why := _refusal(step, then, valid[:n], rules) or _groundless(step, then, valid):
                units = units_of(step)
                unit = next((unit for unit in units if unit in members), None)
                if unit or (not units and cluster_of(step) in {None, dossier.cluster.code(1)}):
                    yield Finding(
                        code="IMPOSSIBLE_STREAM", clause=None, rule="", unit=unit,
                        says=phrase(
                            "Sau khi bỏ hoặc khôi phục việc khác trong {stream}, «{event}» "
                            "không còn đúng: {why}",
                            stream=both(viet_stream(stream), stream),
                            event=event_quoted(step.facts), why=why,
                        ),
                        positions=(step.position,), arose_on=step.on,
                    )  # fmt: skip
                break


def _refusal(step: AnyRecorded, then: History, now: History, rules: Regulation) -> str:
    """Return why an aggregate would refuse a step only now, or lock a card at another total."""
    if step.corrects and any(r.position in step.corrects.replaced for r in now):
        return phrase("lần ghi nhầm mà việc này thay thế đã có hiệu lực trở lại")
    kind = STREAMS[kind_of(step.stream)]
    was, decided = (_decided(kind.folded(step.stream, past), step, rules) for past in (then, now))
    if isinstance(decided, LedgerError) and isinstance(was, Event):
        return both(decided.says, english_of(decided.says) or "the ledger would now refuse it")
    if isinstance(decided, ScoresAgreed | ScoreVerified) and decided.total != step.facts.total:
        return phrase("cộng lại được {total} điểm", total=decided.total)
    return ""


def _decided(state: State, step: AnyRecorded, rules: Regulation) -> Event | LedgerError | None:
    """Return what a state decides on a step's facts; None if the decision needs more than those."""
    e = step.facts
    if (decision := _decision(state.stream_kind, step.topic)) is None:
        return None
    own = vars(e)
    given = e.asked() | own | dict.fromkeys(e.erasable, "x") | {"rules": rules, "quorate": True}
    given |= {"on": step.on, "seen": own.get("before")}
    given["role"] = own.get("escalated_by_role", given.get("role"))  # not the matter's role
    if isinstance(state, Scorecard):
        state = state.knowing(own.get("criterion", ""), own.get("covers"))
        seen = state.figure(own.get("criterion", ""), Layer.AGREED)
        given |= {"seen": seen, "code": own.get("reprimand_code"), "measured": None}
        given["itemises"] = False  # a restatement of the group is an event of its own
        given.pop("withdrawal", None)  # the decision takes more than its position
    _, *parameters = inspect.signature(decision).parameters.values()
    if any(p.name not in given and p.default is p.empty for p in parameters):
        return None
    names = (p.name for p in parameters if p.default is p.empty or given.get(p.name) is not None)
    try:
        return decision(state, **{name: given[name] for name in names})
    except LedgerError as refusal:
        return refusal


@cache
def _decision(kind: str, topic: str) -> Callable[..., Event] | None:
    """Return the method of a kind of stream that decides on the events of a topic."""
    state, event = STREAMS[kind], TOPICS[topic]
    methods = (m for name, m in inspect.getmembers(state, inspect.isfunction) if name[0] != "_")
    return next((m for m in methods if m.__annotations__.get("return") is event), None)


def _groundless(step: AnyRecorded, then: History, valid: History) -> str:
    """Return which void event of its stream a step needs, unless another has taken its place."""
    given = {key: r.position for r in then for key in gives(r)}
    lost = given.keys() - {key for r in valid for key in gives(r)}
    loose = [("event", getattr(step.facts, name)) for name in step.facts.as_known]
    for key, why in (*needs(step, given), *rested_on(step, is_needed=True, in_scenarios=False)):
        if key in lost and key not in loose:
            return both(
                f"{why.format(given[key])}, mà sự kiện đó là ghi nhầm",
                f"it depends on event {given[key]}, which was entered in error",
            )
    return ""
