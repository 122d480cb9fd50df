"""Laws 10 to 12: the story that a ledger tells after corrections.

10. Whatever a unit's history once showed, it still shows: as it was, or marked with who changed,
    moved, voided or erased it.
11. Where voiding and typing again is accepted and gives a strong signal, so does the correction.
12. After a correction that is undone at once, open findings are as before, and there is at most
    one more signal.
"""

import re
from collections import Counter
from contextlib import closing, contextmanager, suppress
from contextvars import Context
from dataclasses import replace
from datetime import timedelta
from itertools import count

from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.season import Season
from ledger.inspection.signals.query import signals
from ledger.journal.journal import Cut
from ledger.kernel.events import EnteredInError, standing
from ledger.kernel.refusals import Unknown
from ledger.projections.history import units_of
from ledger.projections.rosters import rosters
from ledger.questions.awarding.outcome_causes import traits_of
from ledger.questions.awarding.outcomes import cluster_outcomes
from ledger.questions.inspecting.history import history
from ledger.questions.working_year.calendar import findings_of_season
from tests.opening import open_ledger
from tests.season.excuses import Excuse
from tests.season.oracle import Put
from tests.season.playing import told

_NUMBERS = re.compile(
    r"(?<=kiện số )\d+(, \d+)*| \(sau khi (sửa sai|có văn bản ghi muộn): [^()]*\)"
)
_TOLD = ("scorecard.result-notified.v1", "scorecard.scores-agreed.v1")


def forgets_nothing(ledger, act):
    """Compare the histories of the units of a recorded act with those just before it."""
    seasons = _seasons(ledger)
    for unit in sorted({unit for r in act for unit in units_of(r)})[:3]:
        for season in seasons:
            with suppress(Unknown):
                then = history(ledger, season, unit, as_of=act[0].position - 1)
                _still_shows(then, history(ledger, season, unit).entries)


def _still_shows(then, now):
    shown, since = {entry.position for entry in now}, then.as_of.position
    for old in then.entries:
        what = f"the history of {then.unit} had «{old.says}» ({old.position}) at {since}"
        same = [new for new in now if _first(new) == _first(old)]
        assert same, f"{what}, and has lost it"
        assert all(new.voided_by in {None, *shown} for new in same), f"{what}; who voided it?"
        if old.topic in _TOLD:
            assert _total(old) in map(_total, same), f"{what}, and now says «{same[-1].says}»"
        if any(_is_as_it_was(old, new) or _is_marked(new, since) for new in same):
            continue
        is_copy = old.corrects and not old.corrects.changes
        assert Excuse.UNDONE.covers(is_copy and max(new.position for new in same) < old.position), (
            f"{what}, and now says «{same[-1].says}» without a mark"
        )


def _first(entry):
    return (*(entry.corrects.replaced if entry.corrects else ()), entry.position)[0]


def _total(entry):
    return re.search(r"(\S+) điểm", entry.says)[1]


def _is_as_it_was(old, new):
    was, now = ((_NUMBERS.sub("", e.says), e.on, e.author, e.documents) for e in (old, new))
    return was == now and (old.reason == new.reason or new.erased_by)


def _is_marked(entry, since):
    return any(one.position > since and one.by.body for one in entry.revisions)


@contextmanager
def weeks_later(stand):
    """Yield a ledger that records when the time for mending slips is over."""
    begins = stand.ledger.journal.head()[1] + timedelta(days=20)
    times = (begins + timedelta(seconds=n) for n in count())
    with closing(open_ledger(stand.owner, pool=2)) as owner:
        owner.today = stand.ledger.today
        yield owner.at_given_times(times.__next__)


def is_watched(ledger, wrong, events, counted):
    """Correct an entry and undo that, then void it and type it again; tell whether that began."""
    return Context().run(_is_watched, ledger, wrong, events, counted)


def _is_watched(ledger, wrong, events, counted):
    at = events[0].position
    ledger.cache.refresh()  # as in a request, so that clusters which stay the same are read once
    if at not in {r.position for r in standing(ledger.journal.history(events[0].stream))}:
        return False
    corrects = {"position": at, "whole": True, "reason": "gõ nhầm"}
    correction = told(ledger, replace(wrong, body=wrong.body | {"corrects": corrects}))[0]
    if not correction:
        return False
    what = f"«{events[0].facts.words()}» ({at}), corrected to\n{wrong}\n"
    head = correction[0].position - 1
    before, corrected = _signals(ledger, head), _signals(ledger)
    forgets_nothing(ledger, correction)
    if not (undoing := _declared(ledger, correction[0].position, wrong.by)):
        return True
    forgets_nothing(ledger, undoing)
    was, now = _open_findings(ledger, head), _open_findings(ledger)
    assert was == now, f"{what}and undone, loses {was - now} and gains {now - was}"
    undone = _signals(ledger)
    more = [undone[key].says for key in undone.keys() - before.keys()]
    assert len(undone) <= len(before) + 1, f"{what}and undone, gives {more}"

    voiding = _declared(ledger, at, wrong.by)
    void = {r.facts.position for r in voiding if type(r.facts) is EnteredInError}
    along = ledger.journal.events_at([*void - {r.position for r in events}])
    is_alone = all(r.facts.nature == "DERIVED" for r in along)
    if voiding and is_alone and told(ledger, wrong)[0]:
        counted["corrections compared with typing again"] += 1
        if raised := _strong(retyped := _signals(ledger), undone):
            typed = {r.position for r in correction if r.corrects and r.corrects.changes}
            end = correction[-1].position
            assert (
                _strong(corrected, before, typed)
                or Excuse.KEPT.covers(
                    _findings(ledger, end) - _findings(ledger)
                    or _strong({k: one for k, one in corrected.items() if k in undone}, retyped)
                )
                or Excuse.ANSWERED.covers(
                    _is_answered(ledger, events[0], head)
                    and _outcomes(ledger, head) == _outcomes(ledger, end)
                )
                or Excuse.SUPERSEDED.covers(
                    _is_superseded(ledger, events, head)
                    and _outcomes(ledger, head) == _outcomes(ledger, end) != _outcomes(ledger)
                )
            ), f"{what}is not strong; typed again: {raised}"
    elif voiding:
        _declared(ledger, voiding[0].position, wrong.by)
    return True


def _is_answered(ledger, entry, head):
    """Tell whether an entry is a nomination on whose unit a decision had followed by `head`."""
    past = standing(ledger.journal.history(entry.stream, Cut(head)))
    later = {r.topic for r in past if r.order > entry.order}
    return entry.topic == "award.nominated.v1" and "award.decided.v1" in later


def _is_superseded(ledger, events, head):
    """Tell whether a valid event up to `head` had said anew what an entry says."""

    def about(r):  # a unit has one rating, from whichever organisation
        return {r.subject, *(r.facts.concerns() if PartyRating.owns(r.stream) else ())}

    last = events[-1].position
    later = standing([r for r in ledger.journal.since(last, limit=head) if r.position <= head])
    return any(about(r) & about(own) for r in later for own in events if r.order > own.order)


def _outcomes(ledger, as_of=None):
    read, today = ledger.reckoning(as_of and Cut(as_of)), ledger.today()
    return {
        (season, unit): traits_of(one.outcome)
        for season in _seasons(ledger, as_of)
        for cluster in rosters(read, season)
        for unit, one in cluster_outcomes(read, season, cluster, today).items()
    }


def _declared(ledger, position, by):
    body = {"reason": "ghi nhầm", "along": "ACT"}
    return told(ledger, Put("event.declare-error", {"position": position}, body, by, None))[0]


def _seasons(ledger, as_of=None):
    seasons = ledger.states(Season, until=as_of and Cut(as_of)).items()
    return [code for code, one in seasons if one.starts_on]


def _signals(ledger, as_of=None):
    ledger.cache.refresh()
    return {
        (season, one.key): one
        for season in _seasons(ledger, as_of)
        for one in signals(ledger, season, as_of=as_of).signals
    }


def _strong(now, before, citing=frozenset()):
    """Return the strong signals that are new, or cite some events."""
    was = {key for key, one in before.items() if one.strength == "STRONG"}
    strong = ((key, one) for key, one in now.items() if one.strength == "STRONG")
    return [one.says for key, one in strong if key not in was or citing & {*one.positions}]


def _findings(ledger, as_of=None):
    return Counter(
        (season, f.cluster, f.finding, f.unit, f.arose_on, f.cured_on is None)
        for season in _seasons(ledger, as_of)
        for f in findings_of_season(ledger, season, as_of=as_of).findings
    )


def _open_findings(ledger, as_of=None):
    return Counter(one[:4] for one in _findings(ledger, as_of).elements() if one[-1])
