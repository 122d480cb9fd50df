"""An act put twice: once to the ledger, once to the oracle, and their results compared."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date
from fractions import Fraction
from functools import partial
from random import Random
from typing import Any

from pydantic import ValidationError

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.late_papers import may_be_late
from ledger.acts.dry_runs import preview_ledger
from ledger.acts.submitting import put
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.importing.enrolment.unit_changes import ListTerms, UnitChanges
from ledger.importing.enrolment.unit_list import read_unit_list
from ledger.journal.journal import Act, Mandate
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import Chronicle, EnteredInError, voided
from ledger.kernel.fields import EVENT, fields_with
from ledger.kernel.refusals import Conflict, LedgerError, NotAllowed, Stale, Unknown
from ledger.kernel.values import LAST_POSITION, Value
from ledger.ledger import Ledger
from ledger.tables.answers import NOTHING_ANSWERED
from tests.season import oracle_answers, oracle_days, oracle_procedure
from tests.season.acts import Season
from tests.season.comparing import DisagreementError, same
from tests.season.excuses import Excuse
from tests.season.oracle import Judged, Put, judge
from tests.season.oracle_computing import recomputed
from tests.season.oracle_facts import Fact, counting, quorate
from tests.season.oracle_figures import card_of, total
from tests.season.oracle_late import (
    COMPUTED,
    crosses_an_award,
    later_facts,
    may_insert,
    on_its_day,
    points_after,
)
from tests.season.world import founding, setting_up

UNIT_LIST = "unit-list"
"""The upload of a list of units, which is no row of the table of acts."""


def kind_of(answer: LedgerError) -> int:
    """Return the status by which a person would see an answer."""
    for kind, status in ((NotAllowed, 403), (Unknown, 404), (Stale, 412), (Conflict, 409)):
        if isinstance(answer, kind):
            return status
    return 422


def told(ledger: Ledger, act: Put) -> tuple[list[Any], int, str | None, str]:
    """Return what the ledger says to an act: its events, or the kind, clause and words of its
    refusal."""
    person, body, role = act.by
    by = Actor(person=person, body=body, role=Role(role))
    try:
        if act.name == UNIT_LIST:
            return uploaded(ledger, act, by), 0, None, ""
        try:
            request = ACTIONS[act.name].body(**act.body, on=act.on)
        except ValidationError as invalid:
            return [], 422, None, str(invalid)
        receipt = put(ledger, act.name, act.path, request, by=by, version=act.version)
    except LedgerError as answer:
        return [], kind_of(answer), answer.under, answer.says
    return list(receipt.events), 0, None, ""


def renumbered(act: Put, positions: dict[int, int]) -> Put | None:
    """Return an act that names the same events in another ledger; None if one is not there."""
    body = ACTIONS[act.name].body if act.name in ACTIONS else Value
    named = {"position", "explanation", "entry", *fields_with(body, EVENT)}

    def moved(value: Any, name: str = "") -> Any:
        if isinstance(value, dict):
            return {key: moved(one, key) for key, one in value.items()}
        if isinstance(value, list | tuple):
            return [moved(one, name) for one in value]
        return positions[value] if name in named and type(value) is int else value

    try:
        return replace(act, path=moved(act.path), body=moved(act.body))
    except KeyError:
        return None


def rewind(ledger: Ledger, head: int) -> None:
    """Void all that a ledger has recorded after a position, without asking any rule."""
    later = ledger.journal.since(head, limit=LAST_POSITION)
    void = voided(later)
    acts = [
        Act(
            Chronicle,
            r.stream,
            partial(Chronicle.declare_error, position=r.position, reason="thử"),
        )
        for r in reversed(later)
        if r.position not in void
        if not isinstance(r.facts, EnteredInError) or r.facts.position <= head
    ]
    if acts:
        ledger.journal.record(acts, under=Mandate(by=later[0].by, on=ledger.today()))


def uploaded(ledger: Ledger, act: Put, by: Actor) -> list[Any]:
    """Return the events of a list of units; one with faults or questions has none."""
    head, answers = ledger.journal.head()[0], NOTHING_ANSWERED
    table = read_unit_list("danh-sach.csv", act.body["text"].encode(), answers)
    season = act.path["season"]
    changes = UnitChanges(ledger, table, season, by=by, answers=answers, terms=ListTerms())
    if changes.has_changes and not changes.faults:
        changes.record(None)
    return ledger.journal.since(head)


def step(ledger: Ledger, history: list[Fact], act: Put) -> bool:
    """Put one act to both, and append what it left; tell whether it was accepted."""
    return bool(to_both(ledger, history, act))


def to_both(ledger: Ledger, history: list[Fact], act: Put) -> list[Any]:
    """Do the same, and return its events.

    The oracle keeps its facts in the order of entry. So a document that belongs before others is
    only rehearsed at its own day, and judged there. It is then put with the day of the last one.
    """
    judged = judge(history, act)
    is_dated = act.on and may_be_late(ACTIONS[act.name])
    while is_dated and (later := later_facts(counting(history), act.on)):
        last_day = rehearse_late(ledger, history, act, judged, later)
        if not Excuse.REDATED.covers(last_day):
            break
        act.on = last_day
        judged = judge(history, act)
    events, kind, clause, says = told(ledger, act)
    if kind:
        if not judged.objections:
            raise DisagreementError(f"refused {kind} {clause} «{says}», the oracle accepts: {act}")
        if not judged.allows(kind, clause):
            raise DisagreementError(f"{kind} {clause} «{says}», not {judged.objections}: {act}")
        return []
    topics = [e.topic for e in events]
    if judged.objections:
        raise DisagreementError(
            f"accepted as {topics} in {events[0].stream}, not {judged.objections}: {act}"
        )
    append(history, act, events, judged.facts)
    return events


def rehearse_late(
    ledger: Ledger, history: list[Fact], act: Put, today: Judged, later: list[Fact]
) -> date | None:
    """Expect that a document is decided at its day, and goes before later facts only if it may.

    Return the day to which it must move for the oracle to follow; None if it can keep its own.
    """
    last_day = max(map(oracle_days.day, later))
    needed_day = last_day if crosses_an_award(today.facts, later) else None
    reads_cards = any(f["stream"].startswith(_READING_CARDS) for f in today.facts)
    if not (today.objections or (reads_cards and any("card" in f for f in later))):
        return needed_day
    events, kind, clause, says = told(preview_ledger(ledger), act)
    then, judged = on_its_day(history, later, act)
    cards = {
        f["stream"]: f["card"] for f in judged.facts if f["what"] not in COMPUTED and "card" in f
    }
    behind = [f for f in later if f["stream"] in cards]
    is_inserted = any(r.makes_room for r in events)
    must_go_before = behind and may_insert(act, behind) and cites_a_document(act)
    if kind:
        if must_go_before and kind != 412 and "không còn ghi được" not in says:
            raise DisagreementError(f"refused {kind} {clause} «{says}», the oracle accepts: {act}")
        if today.allows(kind, clause):
            return None
        is_barred = "vào trước việc" in says or "không còn ghi được" in says
        if not (judged.allows(kind, clause) or (judged.facts and is_barred)):
            raise DisagreementError(f"{kind} {clause} «{says}», not {judged.objections}: {act}")
        return last_day
    if not (is_inserted or today.objections):
        if must_go_before:
            raise DisagreementError(f"appended behind {behind}: {act}")
        return last_day if behind else needed_day
    same(f"objections at its day to {act}", [], judged.objections)
    if is_inserted and not may_insert(act, behind):
        raise DisagreementError(f"inserted before {behind}: {act}")
    events.sort(key=lambda r: r.position)
    void = {r.facts.position for r in events if type(r.facts) is EnteredInError}
    same(f"later steps that stay before {act}", {f["at"] for f in behind} - void, set())
    for stream, unit in cards.items():
        new_events = (r for r in events if r.stream == stream)
        card = Scorecard.folded(stream, [*ledger.journal.history(stream), *new_events])
        points = points_after(counting([*then, *judged.facts]), behind, unit)
        ours = {k: card.figure(k, Layer.COUNCIL) for k in points}
        same(f"points of {unit} after {act}", ours, points)
    return last_day


_READING_CARDS = ("scorecard/", "criteria/", "dispute/")


def cites_a_document(act: Put) -> bool:
    cited = map(act.body.get, ("document", "documents", "source"))
    return any(type(papers) in {dict, list} and papers for papers in cited)


def follow_correction(history: list[Fact], act: Put, events: Sequence[Any]) -> None:
    """Append a correction with all that fell with it. What falls is taken from the ledger, since
    the second law judges that; the lines and flags that follow are the oracle's own."""
    told = {"on": act.on, "by": act.by}
    made = [
        {"what": "entered in error", "stream": e.stream, "target": e.facts.position,
         "cause": e.causation, "at": e.position, "put": act, **told}
        for e in events if isinstance(e.facts, EnteredInError)
    ]  # fmt: skip
    for fact in recomputed(history, made):
        made.append({**told, **fact, "at": len(history) + 1 + len(made)})
    append(history, act, events, [*made, *oracle_answers.moved_awards(history, made, act)])


def append(history: list[Fact], act: Put, events: Sequence[Any], facts: list[Fact]) -> None:
    """Append the facts that an accepted act left, if the ledger recorded the same."""
    topics, whats = [e.topic for e in events], [f["what"] for f in facts]
    if [e.position for e in events] != [f["at"] for f in facts]:
        raise DisagreementError(f"{topics}, not {whats}: {act}")
    facts = in_order_of(events, facts)
    if [e.stream for e in events] != [f["stream"] for f in facts]:
        raise DisagreementError(f"{[e.stream for e in events]}, not {facts}: {act}")
    history.extend(facts)
    for event, fact in zip(events, facts, strict=True):
        counted = recounted(history, fact)
        if recorded(event.facts, fact) != counted:
            raise DisagreementError(f"{event.facts}, not {counted}: {act}")
        if fact["what"] in JUDGED:
            keep_verdict(fact, counted)


def keep_verdict(fact: Fact, counted: Any) -> None:
    """Keep with a fact for which award it was judged, to what the unit was lowered then, and whether
    it went against the rules."""
    headline, award, _, points, fact["asked"], fact["against"] = counted
    fact["verdict"] = headline, award, points
    fact["lowered"] = award if headline == "DOWNGRADED" else None


def in_order_of(events: Sequence[Any], facts: list[Fact]) -> list[Fact]:
    """Return the facts with the flags at their end in the order of the events: that is nobody's
    rule."""
    flags = [f for f in facts if f["what"] == "award flagged"]
    ordered = [f for f in facts if f["what"] != "award flagged"]
    streams = [e.stream for e in events[len(ordered) :]]
    if sorted(streams) == sorted(f["stream"] for f in flags):
        flags.sort(key=lambda f: streams.index(f["stream"]))
    for at, flag in enumerate(flags, start=events[0].position + len(ordered)):
        flag["at"] = at
    return [*ordered, *flags]


LAYER = {
    "self-scored": "SELF",
    "scored": "REVIEW",
    "review completed": "REVIEW",
    "agreed": "AGREED",
    "verified": "COUNCIL",
    "determined": "COUNCIL",
}
MOVED = {"adjusted", "reprimand applied", "reprimand reversed"}
JUDGED = {"nominated", "proposed", "award decided"}


def recorded(facts: Any, fact: Fact) -> Any:  # noqa: C901, PLR0911 — one return for each kind of fact
    """Return the result an event was recorded with: a total, a quorum, a verdict and whether it is
    against the rules."""
    what = fact["what"]
    if what in COMPUTED:
        points = facts.after if what == "line recomputed" else facts.computed.points
        exact = Fraction(facts.computed.unrounded)
        return facts.criterion, points, exact, facts.because_of, facts.moved_by
    if what in LAYER or what in MOVED:
        return facts.total
    if what == "meeting held":
        return facts.quorate
    if "instance" in fact:
        return facts.instance, getattr(facts, "settled_by", None)
    if what == "delegates told":
        return [list(d.lacking) for d in facts.delegates]
    if what == "named":
        return facts.again
    if what == "reminded":
        return list(facts.units)
    if what == "voted":
        return facts.met
    if what == "file received":
        return facts.late, facts.missing
    if what == "award flagged":
        return facts.level, facts.because_of
    if what in JUDGED:
        v = facts.verdict
        return v.headline, v.award, v.merit, v.points, v.requested, facts.contradicts
    return None


def recounted(history: list[Fact], fact: Fact) -> Any:  # noqa: C901, PLR0911, PLR0912 — likewise
    """Return the same as the oracle counts it, with the fact and all before it."""
    what, upto = fact["what"], fact["at"]
    if what in COMPUTED:
        return fact["criterion"], fact["points"], fact["exact"], *fact["because"]
    if what in LAYER or what in MOVED:
        layer = LAYER.get(what) or ("AGREED" if fact["meeting"] else "REVIEW")
        return total(card_of(counting(history, upto), fact["card"]), layer)
    if what == "meeting held":
        return quorate(fact)
    if "instance" in fact:
        return fact["instance"], fact["settled_by"]
    if what == "delegates told":
        return fact["lacking"]
    if what == "named":
        return fact["again"]
    if what == "reminded":
        return fact["whom"]
    if what == "voted":
        return oracle_procedure.carried(fact)
    if what == "file received":
        return fact["late"], fact["missing"]
    if what == "award flagged":
        return fact["level"], fact["because"]
    if what in JUDGED:
        level = fact["level"]
        case = oracle_answers.eligibility(history, fact["awarded"], upto) or NOTHING
        asked, v = oracle_answers.for_award(case, level, oracle_answers.asked_at(history, fact))
        rungs, against = oracle_answers.LADDER, oracle_answers.against(level, v)
        if what == "nominated" and v["headline"] == "DOWNGRADED":
            # “Hạ một mức khen thưởng”: the award is lowered, the nomination is not forbidden.
            against = rungs.index(v["merit"]) > rungs.index(level)
        if what == "award decided" and fact["outcome"] != "GRANTED":
            against = False
        return v["headline"], v["award"], v["merit"], case["points"], asked, against
    return None


UNKNOWN = {"headline": "PENDING", "award": None, "merit": None}
NOTHING = {"points": None, "verdicts": dict.fromkeys(oracle_answers.LADDER[:3], UNKNOWN)}
"""The case of a unit of which nothing is known yet."""


def set_up(ledger: Ledger, seed: int) -> list[Fact]:
    """People a founded ledger; every act of it is legal."""
    history = founding()
    for act in setting_up(Random(seed)):  # noqa: S311 — told again from its seed
        if not step(ledger, history, act):
            raise DisagreementError(f"setting up: {judge(history, act).objections} {act}")
    return history


def rehearse(seed: int, length: int) -> Iterator[tuple[list[Fact], Put, bool]]:
    """Yield each act of a season as the oracle alone takes it, with all that was accepted so far
    and whether it was: the way a walk goes in which nothing is corrected."""
    history, rng = founding(), Random(seed)  # noqa: S311 — likewise
    for act in setting_up(Random(seed)):  # noqa: S311 — likewise
        yield history, act, heard(history, act)
    season = Season(rng, history)
    rng.sample(range(length), 5)  # where the other play pauses
    for _ in range(length):
        act = season.next()
        yield history, act, heard(history, act)


def heard(history: list[Fact], act: Put) -> bool:
    """Append what the oracle lets an act leave; tell whether it accepted it."""
    facts = judge(history, act).facts
    history.extend(facts)
    for fact in facts:
        if fact["what"] in JUDGED:
            keep_verdict(fact, recounted(history, fact))
    return bool(facts)
