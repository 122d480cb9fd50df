"""Findings on streams that voided events left in a state no commands could produce.

If an event's past has changed, its aggregate's decision method is run again twice: on the
state in which the event was recorded, and on the state that precedes it now. An event that was
accepted then but is refused now is a finding. These are not frozen into hearing files.
A `Dossier` holds one cluster's year; `with_errors` are its streams that have voided events.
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
from ledger.questions.quotations import quote_event
from ledger.questions.supposing.event_dependencies import (
    declared_dependencies,
    provided_keys,
    required_keys,
)
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.findings.finding import Finding
from ledger.rulebook.regulation import Regulation

History = Sequence[AnyRecorded]


def impossible_streams(dossier: Dossier) -> Iterator[Finding]:
    """Yield for each stream the first event that could not be recorded where it now stands."""
    members = {member.unit for member in dossier.members}
    for stream, history in dossier.with_errors.items():
        valid = standing(history)
        for index, step in enumerate(valid):
            former_past = standing([r for r in history if r.position < step.position])
            if (
                step.facts.nature == "DERIVED"
                or former_past == valid[:index]
                or step.on > dossier.on
            ):
                continue
            rules = dossier.regulation_by_id(step.regulation) if step.regulation else dossier.rules
            refusal = _refusal(step, former_past, valid[:index], rules)
            if reason := refusal or _void_prerequisite(step, former_past, valid):
                units = units_of(step)
                unit = next((unit for unit in units if unit in members), None)
                if unit or (not units and cluster_of(step) in {None, dossier.cluster.code(1)}):
                    yield Finding(
                        code="IMPOSSIBLE_STREAM", clause=None, rule="", unit=unit,
                        says=phrase(
                            "Sau khi bỏ hoặc khôi phục việc khác trong {stream}, «{event}» "
                            "không còn đúng: {why}",
                            stream=both(viet_stream(stream), stream),
                            event=quote_event(step.facts), why=reason,
                        ),
                        positions=(step.position,), arose_on=step.on,
                    )  # fmt: skip
                break


def _refusal(
    step: AnyRecorded, former_past: History, current_past: History, rules: Regulation
) -> str:
    """Return why an event no longer fits its past; empty if it still does.

    The version that it corrected is valid again, or the aggregate would now refuse it, or would
    lock the scorecard at another total.
    """
    if step.corrects and any(r.position in step.corrects.replaced for r in current_past):
        return phrase("lần ghi nhầm mà việc này thay thế đã có hiệu lực trở lại")
    kind = STREAMS[kind_of(step.stream)]
    old_outcome = _decide_again(kind.folded(step.stream, former_past), step, rules)
    outcome = _decide_again(kind.folded(step.stream, current_past), step, rules)
    if isinstance(outcome, LedgerError) and isinstance(old_outcome, Event):
        return both(outcome.says, english_of(outcome.says) or "the ledger would now refuse it")
    if isinstance(outcome, ScoresAgreed | ScoreVerified) and outcome.total != step.facts.total:
        return phrase("cộng lại được {total} điểm", total=outcome.total)
    return ""


def _decide_again(state: State, step: AnyRecorded, rules: Regulation) -> Event | LedgerError | None:
    """Rerun the decision that produced an event, and return the new event or the refusal.

    The arguments are rebuilt from the payload. Returns None if there is no decision method, or
    it needs arguments that the payload lacks.
    """
    facts = step.facts
    if (decision := _decision(state.stream_kind, step.topic)) is None:
        return None
    fields = vars(facts)
    # Erasable texts may be gone, so "x" stands in for them. A quorum is taken for granted.
    arguments = (
        facts.command_arguments()
        | fields
        | dict.fromkeys(facts.erasable, "x")
        | {"rules": rules, "quorate": True}
    )
    arguments |= {"on": step.on, "seen": fields.get("before")}
    # An escalation is decided with the role that escalated, not the role in the disputed matter.
    arguments["role"] = fields.get("escalated_by_role", arguments.get("role"))
    if isinstance(state, Scorecard):
        state = state.with_group(fields.get("criterion", ""), fields.get("covers"))
        points = state.figure(fields.get("criterion", ""), Layer.AGREED)
        arguments |= {"seen": points, "code": fields.get("reprimand_code"), "measured": None}
        arguments["itemises"] = False  # a restatement of the group is an event of its own
        arguments.pop("withdrawal", None)  # the decision takes more than its position
    _, *parameters = inspect.signature(decision).parameters.values()
    if any(param.name not in arguments and param.default is param.empty for param in parameters):
        return None
    names = (
        param.name
        for param in parameters
        if param.default is param.empty or arguments.get(param.name) is not None
    )
    try:
        return decision(state, **{name: arguments[name] for name in names})
    except LedgerError as refusal:
        return refusal


@cache
def _decision(kind: str, topic: str) -> Callable[..., Event] | None:
    """Return the aggregate's public method whose return annotation is the topic's event class."""
    state, event = STREAMS[kind], TOPICS[topic]
    methods = (m for name, m in inspect.getmembers(state, inspect.isfunction) if name[0] != "_")
    return next((m for m in methods if m.__annotations__.get("return") is event), None)


def _void_prerequisite(step: AnyRecorded, former_past: History, valid: History) -> str:
    """Return a message if an event needs a voided event that nothing has replaced; else empty."""
    providers = {key: r.position for r in former_past for key in provided_keys(r)}
    lost_keys = providers.keys() - {key for r in valid for key in provided_keys(r)}
    # Fields in `as_known` only record what was known then, so voiding those events breaks nothing.
    loose = [("event", getattr(step.facts, name)) for name in step.facts.as_known]
    for key, reason in (
        *required_keys(step, providers),
        *declared_dependencies(step, is_needed=True, in_scenarios=False),
    ):
        if key in lost_keys and key not in loose:
            return both(
                f"{reason.format(providers[key])}, mà sự kiện đó là ghi nhầm",
                f"it depends on event {providers[key]}, which was entered in error",
            )
    return ""
