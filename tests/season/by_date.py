"""Law 15: neither the order of typing nor a corrected typo changes what the ledger says happened.

One ledger gets a year's documents by date. Another gets them shuffled, some with a typo that is
corrected later. `account` asks both the same questions, and leaves out only what reports the typing
itself (ADR 66).
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date, timedelta
from random import Random
from typing import Any, NamedTuple

from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.inspection.signals.query import signals
from ledger.kernel.events import AnyRecorded, standing
from ledger.ledger import Ledger
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import eligibilities
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.inspecting.history import history
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import findings_of_season
from tests.season.dated_year import CLUSTER, EXEMPT, UNITS, Document
from tests.season.mending import with_rating_seen
from tests.season.oracle import Put
from tests.season.oracle_facts import SEASON
from tests.season.playing import told

TYPOS = 5
"""How many documents of a shuffled year are mistyped."""
ABOUT_TYPING = {"BACKDATED", "OVERRIDE"}
"""The signals and findings that report the typing itself."""
_ADDED_BY_THE_LEDGER = ("fact.", "award.review-flagged", "scorecard.line-recomputed")
"""Corrections, and what the ledger stores when it learns something. Their effects are compared."""


class Entry(NamedTuple):
    """One request of the clerk: a document, perhaps with a `typo`, or the correction of that."""

    document: Document
    typo: Put | None = None
    corrects: bool = False


def shuffled(documents: Sequence[Document], rng: Random) -> list[Entry]:
    """Return the documents in any order, a few with a typo, and each correction somewhere later."""
    entries = [Entry(document) for document in rng.sample(documents, len(documents))]
    for document in rng.sample(documents, len(documents)):
        if sum(entry.corrects for entry in entries) == TYPOS:
            break
        if document.is_correctable and (typo := _typo(document, documents, rng)):
            index = entries.index(Entry(document))
            entries[index] = Entry(document, typo)
            entries.insert(rng.randint(index + 1, len(entries)), Entry(document, corrects=True))
    return entries


def _typo(document: Document, documents: Sequence[Document], rng: Random) -> Put | None:
    """Return a document with a wrong figure, level or day; None if it is to have none."""
    act = document.act
    if document.misread and rng.random() < 0.7:
        return replace(act, body=act.body | document.misread)
    # A wrong day would lose the order among the documents of the true day.
    is_alone = sum(map(document.is_tied_with, documents)) == 1
    if is_alone and document.unit and rng.random() < 0.4:
        return replace(act, on=act.on + timedelta(rng.choice((-30, -10, -2, 2, 10, 30))))
    return None


class Typist:
    """The standing body's clerk, who types a year into a ledger.

    Attributes:
        log: The requests that were accepted, for the message of a failure.
        counts: How many typos were recorded and corrected, and how many requests had to wait.
    """

    def __init__(self, ledger: Ledger, documents: Sequence[Document]) -> None:
        self.ledger, self._documents = ledger, documents
        self._first_events: dict[Document, AnyRecorded] = {}
        self._mistyped: set[Document] = set()
        self.log: list[str] = []
        self.counts = Counter[str]()

    def type_all(self, entries: Sequence[Entry]) -> None:
        """Type entries, then the refused ones again while that helps. None may stay refused."""
        while entries:
            refused = [(entry, says) for entry in entries if (says := self._type(entry))]
            reasons = (
                f"{'correction of ' * e.corrects}{e.document.act}\n  {why}" for e, why in refused
            )
            assert len(refused) < len(entries), "\n".join(
                ["stay refused:", *reasons, "after", *self.log]
            )
            self.counts["typed again"] += len(refused)
            entries = [entry for entry, _ in refused]

    def _type(self, entry: Entry) -> str | None:
        """Type one entry; return why it is refused or must wait, or None."""
        document = entry.document
        if entry.corrects:
            return self._correct(document)
        earlier = self._documents[: self._documents.index(document)]
        awaited = (*filter(document.is_tied_with, earlier), *document.cites.values())
        if any(other not in self._first_events for other in awaited):
            return "it waits for a document that it cites, or for an earlier one of its day"
        if entry.typo and not self._put(document, entry.typo):
            self._mistyped.add(document)
            return None
        return self._put(document, document.act)  # A refusal makes the clerk see the typo.

    def _correct(self, document: Document) -> str | None:
        if document not in self._first_events:
            return "it waits for its document"
        if document not in self._mistyped:
            return None
        wrong = self._current_version(document)
        corrects = {"position": wrong.position, "whole": True, "reason": "gõ nhầm"}
        if document.act.name == "scorecard.submit":
            corrects["keep_stated"] = False
        act = replace(document.act, body=document.act.body | {"corrects": corrects})
        says = self._put(document, act, wrong)
        self.counts["typos corrected"] += not says
        return says

    def _current_version(self, document: Document) -> AnyRecorded:
        """Return a document's first event, or the copy that has replaced it."""
        first = self._first_events[document]
        for event in standing(self.ledger.journal.history(first.stream)):
            if first.position in {
                event.position,
                *(event.corrects.replaced if event.corrects else ()),
            }:
                return event
        raise AssertionError("\n".join([f"{document.act}\nis lost after", *self.log]))

    def _put(self, document: Document, act: Put, wrong: AnyRecorded | None = None) -> str | None:
        cited = {
            name: self._current_version(other).position for name, other in document.cites.items()
        }
        act = self._with_seen(replace(act, body=act.body | cited), wrong)
        events, _, _, says = told(self.ledger, act)
        if not events and act.name == "scorecard.submit" and EXEMPT in says:
            # Until the exemption is typed, the form demands points on its criterion.
            act.body["lines"].append({"criterion": EXEMPT, "points": 0})
            events, _, _, says = told(self.ledger, act)
        if not events:
            return says
        own_events = (event for event in events if not event.makes_room)
        self._first_events.setdefault(document, next(own_events))
        fields = {
            name: act.body[name] for name in (*document.misread, "corrects") if name in act.body
        }
        self.log.append(f"{events[0].position}: {act.on} {act.name} {document.unit or ''} {fields}")
        return None

    def _with_seen(self, act: Put, wrong: AnyRecorded | None) -> Put:
        """Return a copy with the value that the ledger shows for its day, but for a `wrong` event."""
        act = with_rating_seen(self.ledger, act)
        if wrong and "seen" in act.body:
            facts = vars(wrong.facts)
            is_shown = act.body["seen"] == facts.get("after", facts.get("level"))
            if wrong.on == act.on or (wrong.on < act.on and is_shown):
                act.body["seen"] = facts.get("before")
        return act


def _fields(value: object, names: str) -> str:
    """Return those of the named attributes that have a value, as text."""
    values = {name: getattr(value, name) for name in names.split()} if value else {}
    return " ".join(f"{name}={v}" for name, v in values.items() if v is not None)


def account(ledger: Ledger, days: Sequence[date]) -> list[str]:
    """Return what a ledger says happened, as lines that begin with their kind."""
    rows = [row for day in (*days, None) for row in _results(ledger, day)]
    rows += (row for unit in UNITS for row in _history(ledger, unit))
    rows += _awards(ledger)
    for row in disputes(ledger, SEASON).disputes:
        figures = "stage figure changed_to claimed in_dispute outcome raised_on decided_on unheard"
        rows.append(("disagreement", row.dispute, _fields(row, figures)))
    rows += sorted(
        ("finding", finding.finding, _fields(finding, "unit clause arose_on cured_on"))
        for finding in findings_of_season(ledger, SEASON).findings
        if finding.finding not in ABOUT_TYPING
    )
    rows += sorted(
        ("signal", signal.signal, _fields(signal, "units strength stake points listed"))
        for signal in signals(ledger, SEASON).signals
        if signal.signal not in ABOUT_TYPING
    )
    return [" ".join(map(str, row)) for row in rows]


def _results(ledger: Ledger, day: date | None) -> Iterator[tuple[Any, ...]]:
    for row in standings(ledger, SEASON, CLUSTER, valid_on=day).rows:
        figures = _fields(row, "stage own review agreed council figure rank granted")
        yield "standing", day, row.unit, figures, _fields(row.place, "awards provisional")
    for case in eligibilities(ledger, SEASON, UNITS, valid_on=day):
        for verdict in case.verdicts:
            result = _fields(verdict, "requested headline award provisional")
            yield "verdict", day, case.unit, case.party_rating, result


def _history(ledger: Ledger, unit: str) -> Iterator[tuple[Any, ...]]:
    """Yield a unit's entries in order, and the total that each step of its card states.

    Under a formula, a self-score's total shows which rivals of the same day were typed before it.
    So that total is compared only as the day's, in the standings.
    """
    card = ledger.journal.history(Scorecard.stream_id(SEASON, unit))
    steps = (event for event in card if type(event.facts) is not SelfScoreSubmitted)
    totals = {event.position: vars(event.facts).get("total") for event in steps}
    entries = [
        entry
        for entry in history(ledger, SEASON, unit).entries
        if not (
            entry.voided_by or entry.replaced_by or entry.topic.startswith(_ADDED_BY_THE_LEDGER)
        )
    ]
    for entry in entries:
        figures = _fields(entry, "criterion before after")
        yield "history", unit, entry.on, entry.topic, figures, totals.get(entry.position)


def _awards(ledger: Ledger) -> Iterator[tuple[Any, ...]]:
    for award in award_register(ledger, SEASON).awards:
        name = f"{award.unit} {award.level}"
        figures = "status points points_on points_then points_then_on allowed within_quota"
        yield "award", name, _fields(award, figures)
        for when in ("verdict_then", "verdict_now"):
            yield (
                when,
                name,
                _fields(getattr(award, when), "headline allowed against_rules step on"),
            )
        yield "breaches", name, sorted((c.code, c.serious) for c in award.contradictions)
        flag_days = [f"{flag.on}" for flag in award.flagged]
        yield "flags", name, award.review_flagged, flag_days, bool(award.lapsed)
