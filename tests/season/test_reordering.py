"""Papers out of order: the law on them can fail, and ledger and oracle judge them alike."""

from dataclasses import replace
from datetime import date, timedelta
from itertools import permutations
from random import Random

import pytest

from ledger.acts import days, submitting
from ledger.questions.working_year.findings import conflicts
from tests.season import around, mending, rewarding
from tests.season.acts import Season
from tests.season.comparing import compare
from tests.season.oracle import Put
from tests.season.oracle_facts import SEASON
from tests.season.playing import set_up, step
from tests.season.reordering import in_any_order
from tests.season.story import HEAD, UNIT
from tests.season.world import actor, paper


def revision(level, day):
    path, on = {"season": SEASON, "organisation": f"TCD-{UNIT}"}, date(2024, 12, day)
    body = {"level": level, "rated_by": "Quận ủy", "reason": "xét lại", "document": paper(day)}
    return Put("party-rating.revise", path, body, actor("BTC"), on)


def test_the_law_fails_once_neither_guard_nor_finding_names_an_inversion(story, monkeypatch):
    story.rated("EXCELLENT", "OFFICIAL", date(2024, 12, 1))
    papers = revision("GOOD", 10), revision("COMPLETED", 20)
    trial = story.ledger, papers, [papers[::-1]]
    assert in_any_order(*trial) == {"the same results": 1}

    monkeypatch.setattr(submitting, "may_be_late", lambda _: False)
    monkeypatch.setattr(mending, "is_later", lambda *_: False)  # The typist sees today's rating.
    assert in_any_order(*trial) == {"a refusal names the other paper": 1}

    monkeypatch.setattr(days, "inversions", lambda _: [])
    assert in_any_order(*trial) == {"a finding names both papers": 1}

    monkeypatch.setattr(conflicts, "inversions", lambda _: [])
    with pytest.raises(AssertionError, match="typed in this order, and by their days"):
        in_any_order(*trial)


def test_the_law_does_not_excuse_a_refusal_that_names_no_conflict(story):
    story.rated("EXCELLENT", "OFFICIAL", date(2024, 12, 1))
    papers = revision("GOOD", 10), revision("COMPLETED", 20)
    unreasoned = [replace(act, body=act.body | {"reason": None}) for act in papers[::-1]]
    with pytest.raises(AssertionError, match="typed in this order, and by their days"):
        in_any_order(story.ledger, papers, [unreasoned])


def cut(points, day):
    body = {
        "criterion": "A",
        "points": points,
        "seen": None,
        "reason": "thiếu",
        "documents": [paper(day)],
    }
    body |= {"on_behalf_of": HEAD[1], "represented": "HEAD", "source": paper(day)}
    path = {"season": SEASON, "unit": UNIT}
    return Put("scorecard.adjust", path, body, actor("PNV"), date(2024, 12, day))


@pytest.mark.resting
def test_the_law_fails_once_a_cards_late_paper_is_not_put_at_its_day(story, monkeypatch):
    story.submitted("950")
    papers = cut("940", 11), cut("930", 12), cut("935", 13)
    trial = story.ledger, papers, [*permutations(papers)][1:]
    assert in_any_order(*trial) == {"each goes in at its day": 5}

    monkeypatch.setattr(submitting, "may_be_late", lambda _: False)
    with pytest.raises(AssertionError, match="typed in this order, refuses"):
        in_any_order(*trial)


@pytest.mark.parametrize("seed", range(4))
@pytest.mark.resting
def test_ledger_and_oracle_agree_when_a_third_of_the_papers_come_late(stands, seed):
    with stands() as stand:
        history, rng = set_up(stand.ledger, seed), Random(seed)  # noqa: S311 — no secret
        season = Season(rng, history)
        season.units = season.units[:3]
        for _ in range(400):
            act = season.next()
            if rng.random() < 0.4:
                act = rng.choice((around.rating, rewarding.award, rewarding.way))(season)
            act.on -= timedelta(rng.choice((0, 0, rng.randrange(40))))
            step(stand.ledger, history, act)
        compare(stand.ledger, history)
