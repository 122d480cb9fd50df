"""Law 15 in a walk, for the many kinds of document that the years of `by_date.py` lack.

When a walk has ended, its twin gets a few documents on one matter in the order of their days. They
are voided, and typed again in other orders. If the council or its standing body types them with
their days, every order is accepted and gives the same results. Other authors may lack the right to
insert, and a request without a day keeps its place; then a refusal or finding names the conflict.
"""

import re
from collections import Counter
from collections.abc import Sequence
from datetime import date, timedelta
from itertools import permutations
from random import Random
from typing import Any

from ledger.aggregates.scorecard import (
    Layer,
    Scorecard,
)
from ledger.ledger import Ledger
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import eligibilities
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import findings_of_season
from tests.season.clerk import Clerk
from tests.season.entering import entry_of
from tests.season.excuses import Excuse
from tests.season.inserting import card_on
from tests.season.laws import alike, clusters_of, same_conflicts
from tests.season.mending import with_rating_seen
from tests.season.oracle import Put
from tests.season.oracle_late import ABOVE
from tests.season.playing import cites_a_document, rewind, told
from tests.season.verifying import figures_add_up

MATTERS = (
    ("party-rating.record", "party-rating.revise", "party-rating.revise"),
    ("party-rating.revise", "party-rating.cancel", "party-rating.record"),
    ("party-rating.record", "party-rating.certify-coverage", "party-rating.revise"),
    ("award.decide", "award.cancel", "award.decide"),
    ("award.decide", "conduct.record-prosecution", "award.decide"),
    ("award.propose", "award.return-proposal", "award.decide"),
    ("scorecard.submit", "scorecard.return", "scorecard.submit"),
    ("scorecard.adjust", "scorecard.apply-reprimand", "scorecard.adjust"),
    ("scorecard.adjust", "scorecard.determine", "scorecard.complete-review"),
    ("scorecard.determine",) * 2,
    ("conduct.replace-condition",) * 2,
    ("guidance.issue",) * 2,
    ("award.nominate",) * 2,
    ("grade.decide",) * 2,
)
"""Acts that bear on each other. One that a ledger does not take is left out."""
TRIED = 5
"""How many matters a walk tries: with the last two papers swapped, and three in one more order."""
REORDERED = "reordered"
"""The property in which a walk counts how the other orders ended."""
Refusals = list[tuple[Put, str]]


def reorder(ledger: Ledger, rng: Random) -> Counter[str]:
    """Try the law on a few matters; count how the other orders ended."""
    ended, tried, clerk = Counter[str](), 0, Clerk(rng, ledger, frozenset())
    clerk.days_off, clerk.usual = (9, 40), {"document", "rows"}
    clusters = clusters_of(ledger)
    last = max([ledger.today(), *(r.on for r in ledger.journal.all() if r.dated)])
    for names in rng.sample(MATTERS, len(MATTERS)) if clusters else ():
        papers = _drawn(clerk, names, [*rng.choice(clusters)], last)
        if others := [*permutations(papers)][1:]:
            ended += in_any_order(
                ledger, papers, [others[0], *rng.sample(others[1:], len(papers) - 2)]
            )
            if (tried := tried + 1) == TRIED:
                break
    return ended


def _drawn(clerk: Clerk, names: Sequence[str], near: list[str], last: date) -> list[Put]:
    """Return acts of successive days that are accepted in that order, about the same if possible.

    In some matters only the documents have the day, where there is a document. The standing body
    enters most papers.
    """
    papers, head = list[Put](), clerk.ledger.journal.head()[0]
    by_document = clerk.rng.random() < 0.3 and not {*names} & _BY_ITS_DAY
    is_entered = clerk.rng.random() < 0.8
    for n, name in enumerate(names, 1):
        if not (act := clerk.next(near, name)):
            continue
        act.on = last - timedelta(len(names) - n)
        if act.body.get("document"):
            act.body["document"] = {"printed": f"Quyết định số {head}{n}/QĐ-TT", "date": act.on}
            act.on = None if by_document else act.on
        if is_entered and (entry := entry_of(clerk.ledger, act, clerk.rng)):
            act = entry.act
        if told(clerk.ledger, with_rating_seen(clerk.ledger, act))[0]:
            papers.append(act)
            lines = (act.body, *act.body.get("lines", ()))
            near = [*act.path.values(), *filter(None, (line.get("criterion") for line in lines))]
            near += [act.body["level"]] if name.startswith("award.") else []
    rewind(clerk.ledger, head)
    return papers


_BY_ITS_DAY = {"award.propose", "scorecard.apply-reprimand"}
"""These may cite an old document, whose date is not theirs."""


def in_any_order(
    ledger: Ledger, papers: Sequence[Put], orders: Sequence[Sequence[Put]]
) -> Counter[str]:
    """Check the law for papers that are given in the order of their days."""
    ended, season, head = Counter[str](), papers[0].path["season"], ledger.journal.head()[0]
    by_date = all(act.on and act.by[2] in ABOVE and cites_a_document(act) for act in papers)
    by_date = by_date and not Excuse.IMPOSSIBLE.covers(_has_impossible_card(ledger, papers))
    refused = _refused(ledger, papers)
    assert not refused, "\n".join(map(str, ["typed by their days", *papers, "refused", *refused]))
    right = _results(ledger, season) | (_by_day(ledger, papers) if by_date else set())
    for order in orders:
        rewind(ledger, head)
        head = ledger.journal.head()[0]
        refused = _refused(ledger, order)
        refusals = " ".join(says for _, says in refused)
        if by_date:
            _check_by_date(ledger, order, refused, right, head)
            ended["each goes in at its day"] += 1
        elif any(int(at) > head for at in re.findall(r"sự kiện số (\d+)", refusals)):
            ended["a refusal names the other paper"] += 1
        elif (results := _results(ledger, season)) == right:
            ended["the same results"] += 1
        elif _is_found(ledger, season, head):
            ended["a finding names both papers"] += 1
            same_conflicts(ledger, season)
        elif not Excuse.OVERTAKEN.covers(refused and all(map(_is_overtaken, refused))):
            typed = "\n".join(map(str, order))
            alike(f"{typed}\ntyped in this order, and by their days", results, right)
    rewind(ledger, head)
    return ended


def _is_overtaken(refusal: tuple[Put, str]) -> bool:
    """Return whether a certificate of coverage was refused because a revision of a later day had
    made two ratings of a unit differ. That refusal names the other rating, not its event."""
    act, says = refusal
    return act.name == "party-rating.certify-coverage" and "đã xếp loại «" in says


def _check_by_date(
    ledger: Ledger, order: Sequence[Put], refused: Refusals, right: set[Any], head: int
) -> None:
    """Check papers that the standing body has typed with their days, after `head`."""
    season, typed = order[0].path["season"], "\n".join(map(str, order))
    assert not refused, f"{typed}\ntyped in this order, refuses\n{refused[0][0]}\n{refused[0][1]}"
    results = _results(ledger, season) | _by_day(ledger, order)
    alike(f"{typed}\ntyped in this order, and by their days", results, right)
    assert not _is_found(ledger, season, head), f"{typed}\ntyped in this order, is a finding"
    cards = {Scorecard.stream_id(season, act.path["unit"]) for act in _on_cards(order)}
    figures_add_up(ledger, cards)


def _on_cards(papers: Sequence[Put]) -> list[Put]:
    return [act for act in papers if act.name.startswith("scorecard.")]


def _has_impossible_card(ledger: Ledger, papers: Sequence[Put]) -> bool:
    """Return whether a finding says that a step of a paper's card cannot be recorded again."""
    units = {act.path["unit"] for act in _on_cards(papers)}
    if not units:
        return False
    found = findings_of_season(ledger, papers[0].path["season"]).findings
    return any(f.finding == "IMPOSSIBLE_STREAM" and f.unit in units for f in found)


def _by_day(ledger: Ledger, papers: Sequence[Put]) -> set[Any]:
    """Return the stage and the points of each paper's card on its day."""
    cards = ((act.on, card_on(ledger, **act.path, day=act.on)) for act in _on_cards(papers))
    return {(day, c.stream, c.stage, *sorted(c.figures(Layer.COUNCIL).items())) for day, c in cards}


def _refused(ledger: Ledger, papers: Sequence[Put]) -> Refusals:
    """Type papers in, and try the refused ones again while that helps; return those left, and why."""
    left = [
        (act, says) for act in papers if (says := told(ledger, with_rating_seen(ledger, act))[3])
    ]
    if len(left) == len(papers):
        return left
    return _refused(ledger, [act for act, _ in left])


def _results(ledger: Ledger, season: str) -> set[Any]:
    clusters = (cluster for of, cluster in clusters_of(ledger) if of == season)
    rows = [row for cluster in clusters for row in standings(ledger, season, cluster).rows]
    cases = eligibilities(ledger, season, [*{row.unit: 0 for row in rows}])
    register = award_register(ledger, season)
    return {
        *((row.unit, row.figure, row.rank) for row in rows),
        *((case.unit, case.party_rating, case.grade and case.grade.grade) for case in cases),
        *((case.unit, v.requested, v.headline, v.award) for case in cases for v in case.verdicts),
        *((award.unit, award.level, award.status, award.within_quota) for award in register.awards),
        *((places.cluster, places.level, places.quota) for places in register.structure),
    }


def _is_found(ledger: Ledger, season: str, head: int) -> bool:
    """Tell whether an open finding on a conflict names two events after a position."""
    return any(
        sum(at > head for at in f.positions) > 1
        for f in findings_of_season(ledger, season).findings
        if f.finding in {"OUT_OF_ORDER", "RATING_CONFLICT"} and not f.cured_on
    )
