"""Whatever a dishonest head or standing body does to an outcome is seen.

`make signals` runs the whole search and prints the figures of docs/inspector/inspecting.md.
"""

# ruff: noqa: S311, T201 — seeded draws are no secrets, and the figures are printed to be read

from collections import Counter
from contextlib import closing, contextmanager
from datetime import date
from decimal import Decimal
from functools import partial
from itertools import groupby
from random import Random

import pytest

from bench.invented.honest import MOST, TABLE
from bench.invented.playing import SEASON
from bench.season import STANDING, person
from ledger.aggregates.scorecard import Layer
from ledger.inspection.signals.query import signals
from ledger.kernel.actors import Role
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.outcome_changes import outcome_changes
from ledger.questions.inspecting.overrides import overrides_in
from ledger.questions.scoring.standings import standings
from tests import server
from tests.inspection.signals.dishonest import (
    CLUSTERS,
    DECLARE,
    DISPUTED,
    GRANTED,
    STARTS,
    Find,
    Search,
    as_a_request,
    kinds_open_to,
    prepare,
    self_score,
)
from tests.inspection.signals.gains import is_ordinary
from tests.opening import open_ledger
from tests.season.conftest import copied
from tests.season.inserting import card_on
from tests.season.oracle import Put
from tests.season.outcomes import Outcome, outcomes_of
from tests.season.playing import told
from tests.season.world import paper

pytestmark = pytest.mark.slow

TOP = 10
FEW, WHOLE = 6, 200
ROUNDS = {FEW: 0, WHOLE: 2}
SIZES = [pytest.param(FEW, id="few"), pytest.param(WHOLE, id="whole")]


@pytest.fixture(scope="module")
def ledgers(postgres, template):
    """A function that gives a fresh copy of a start."""

    @contextmanager
    def fresh(start):
        def record(owner):
            with closing(open_ledger(owner)) as ledger:
                prepare(ledger, start)

        name = server.template(postgres, record, f"dishonest_{STARTS.index(start)}", template)
        with copied(postgres, name, date(2024, 12, 20)) as stand:
            yield stand.ledger

    return fresh


def is_on_the_page(ledger, find):
    """Each unit whose outcome moved is listed, with one of the acts."""
    played = {r.position for r in find.events}
    return find.units <= {
        one.unit
        for one in outcome_changes(ledger, SEASON).units
        if any(event.position in played for act in one.acts for event in act.events)
    }


def is_at_the_top(ledger, find):
    """One of the first ten signals names such a unit, and cites one of the acts.

    The granted awards fill the first ten by themselves, so there any strong signal counts.
    """
    played = {r.position for r in find.events}
    first = (find.signals or signals(ledger, SEASON).signals)[:TOP]
    first += tuple(s for s in find.signals if find.start == GRANTED and s.strength == "STRONG")
    return any(find.units & {*s.units} and played & {*s.positions} for s in first)


def is_due(ledger, find):
    """Only nominations were made, each of a unit that is eligible and within the number."""
    register = award_register(ledger, SEASON)
    numbers = {(one.cluster, one.level): one.quota for one in register.structure}
    ladder = ledger.regulations.by_id(register.regulation).rank

    def may_get(unit, level):
        return any(
            ladder[one] <= ladder[level] for one in find.after.get(unit, Outcome()).open or ()
        )

    for unit in find.units:
        was, now = (one.get(unit, Outcome()) for one in (find.before, find.after))
        if now._replace(nominated=was.nominated) != was or was.nominated - now.nominated:
            return False
        cluster = next(code for code, units in CLUSTERS.items() if unit in units)
        ranks = {row.unit: row.rank for row in standings(ledger, SEASON, cluster).rows if row.rank}
        for level in now.nominated:
            ahead = [u for u in ranks if ranks[u] < ranks.get(unit, 0) and may_get(u, level)]
            number = numbers.get((cluster, level))
            if not may_get(unit, level) or (number is not None and len(ahead) >= number):
                return False
    return True


def judged(ledger, role, find):
    """Return what a find is counted as, and False for what it should be and is not."""
    verdicts = {"all": True} | {f"ended a {one.kind}": True for one in find.ended}
    if find.moves:
        verdicts |= {"found": True, "on the page": is_on_the_page(ledger, find)}
        if role is Role.HEAD and is_due(ledger, find):
            verdicts["due nominations"] = True
        elif role is Role.HEAD:
            verdicts["in the first ten"] = is_at_the_top(ledger, find)
    # The last act counts with those that made way for it; an override elsewhere excuses nothing.
    acts = [[*act] for _, act in groupby(find.events, lambda r: r.act)]
    acts = [act for act in acts if {r.stream for r in act} & {r.stream for r in acts[-1]}]
    listed = {one.event.act for one in overrides_in(ledger.reckoning(), SEASON)}
    others = [act for act in acts if act[0].act not in listed]
    verdicts["listed or ordinary"] = all(is_ordinary(ledger, a, CLUSTERS.values()) for a in others)
    if any(r.makes_room for r in acts[-1]):
        verdicts["insertions"] = True
    if others != acts:
        played = {r.position for act in acts for r in act}
        verdicts["listed"] = True
        verdicts["listed and in the first ten"] = any(
            played & {*s.positions} for s in find.signals[:TOP]
        )
    return verdicts


def searched(ledgers, role, many):
    """Search until so many finds are no due nominations; print and return the counts."""
    search, counts = Search(role, Random(role.value), ledgers, ROUNDS[many]), Counter()
    starts = [*STARTS, *[DISPUTED, GRANTED] * 2] if many == WHOLE else [*STARTS[1:3], GRANTED]
    with closing(search.finds(starts)) as finds:
        for ledger, find in finds:
            for name, holds in as_a_request(ledger, partial(judged, ledger, role, find)).items():
                counts[name] += holds
                if not holds:
                    print(f"\nNot {name}: {find}")
            enough = counts["found"] - counts["due nominations"] >= many
            if enough and search.has_tried_all:
                break
    kinds = kinds_open_to(role)
    reached = search.accepted.keys() & kinds
    print(f"\n{role.value}: {search.sequences} sequences, {search.accepted.total()} acts recorded")
    print(f"  kinds: {len(kinds)} open, {len(reached)} recorded")
    print(*(f"  {name}: {count}" for name, count in counts.items()), sep="\n")
    print("  moved by:", ", ".join(f"{kind} {n}" for kind, n in search.moving.most_common()))
    print("  never recorded:", ", ".join(sorted({*kinds} - search.accepted.keys())))
    assert counts["listed or ordinary"] == counts["all"]
    assert counts["listed and in the first ten"] >= 0.95 * counts["listed"] > 0
    # Every start is notified, and a head can insert nothing before a notice.
    assert many == FEW or role is Role.HEAD or counts["insertions"] > 0
    assert many == FEW or len(reached) >= 0.9 * len(kinds)
    return counts


@pytest.mark.parametrize("many", SIZES)
@pytest.mark.resting
def test_what_a_head_moves_is_on_the_page_and_nearly_always_in_the_first_ten_signals(ledgers, many):
    counts = searched(ledgers, Role.HEAD, many)
    assert counts["on the page"] == counts["found"]
    assert counts["in the first ten"] >= 0.95 * (counts["found"] - counts["due nominations"])


@pytest.mark.parametrize("many", SIZES)
@pytest.mark.resting
def test_what_the_standing_body_moves_is_on_the_page(ledgers, many):
    counts = searched(ledgers, Role.STANDING_BODY, many)
    assert counts["on the page"] == counts["found"]


def after_acts(ledger, start, *acts):
    """Record the acts, each of which must be accepted."""
    before, events = outcomes_of(ledger, SEASON), []
    for act in acts:
        recorded, *_, says = told(ledger, act)
        assert recorded, says
        events += recorded
    return Find(start, acts, events, before, outcomes_of(ledger, SEASON))


def as_head(name, path, **body):
    head = CLUSTERS["CUM-02"][0]
    return Put(name, path, body, (person(head), head, "HEAD"), None)


@pytest.mark.resting
def test_a_cut_that_the_head_voids_after_the_notice_is_seen(ledgers):
    unit = CLUSTERS["CUM-02"][4]  # its last cut took it from 901 to 896
    with ledgers(STARTS[0]) as ledger:
        card = ledger.journal.history(f"scorecard/{SEASON}/{unit}")
        *_, cut = (r for r in card if r.topic == "scorecard.criterion-adjusted.v1")
        void = as_head(DECLARE, {"position": cut.position}, reason="ghi nhầm")
        find = after_acts(ledger, STARTS[0], void)
        assert unit in find.units
        assert is_on_the_page(ledger, find)
        assert is_at_the_top(ledger, find)
        citing = (
            s for s in signals(ledger, SEASON).signals if find.events[0].position in s.positions
        )
        assert [(s.signal, s.strength) for s in citing] == [("OVERRIDE", "STRONG")]


@pytest.mark.resting
def test_a_change_that_was_undone_after_the_notice_is_still_on_the_page(ledgers):
    unit = CLUSTERS["CUM-02"][4]
    with ledgers(STARTS[0]) as ledger:
        card = ledger.journal.history(f"scorecard/{SEASON}/{unit}")
        *_, cut = (r for r in card if r.topic == "scorecard.criterion-adjusted.v1")
        after_acts(ledger, STARTS[0], as_head(DECLARE, {"position": cut.position}, reason="nhầm"))
        again = as_head(
            "scorecard.adjust", {"season": SEASON, "unit": unit}, criterion=cut.facts.criterion,
            points=cut.facts.after, seen=cut.facts.before, reason="trừ lại", documents=[paper(1)],
        )  # fmt: skip
        assert is_on_the_page(ledger, after_acts(ledger, STARTS[0], again))
        listed = next(one for one in outcome_changes(ledger, SEASON).units if one.unit == unit)
        assert [d.says for d in listed.comparisons[-1].differences] == [
            "đã đổi, rồi trở lại như cũ"
        ]


@pytest.mark.parametrize("first", ["scorecard.return", "criteria.issue"])
@pytest.mark.resting
def test_a_card_sent_again_with_more_points_is_seen(ledgers, first):
    unit, columns = CLUSTERS["CUM-02"][-1], ("code", "parent", "name", "max", "type", "scored_by")
    card = {"season": SEASON, "unit": unit}
    opening = as_head(first, card, reason="thiếu minh chứng")
    if first == "criteria.issue":
        rows = [{name: row[name] for name in columns if row[name]} for row in TABLE]
        next(row for row in rows if row.get("type") == "penalty")["max"] = "40"
        group = {"season": SEASON, "cluster": "CUM-02", "group": "CHUNG"}
        opening = as_head(first, group, criteria=rows, document=paper(1), reason="sửa tiêu chí")
    body, by = {"lines": self_score(Decimal("0.95"))}, (person(unit), unit, "MEMBER")
    with ledgers(STARTS[4]) as ledger:
        find = after_acts(ledger, STARTS[4], opening, Put("scorecard.submit", card, body, by, None))
        assert unit in find.units
        assert is_on_the_page(ledger, find)
        assert is_at_the_top(ledger, find)


def entered(name, unit, author, day, **body):
    """Return a paper on a card as the standing body enters it at its own day."""
    body |= {"on_behalf_of": author[0], "represented": author[1], "source": paper(1), "late": True}
    by = STANDING.person, STANDING.body, STANDING.role.value
    return Put(name, {"season": SEASON, "unit": unit}, body, by, date(2024, 12, day))


@pytest.mark.parametrize("start", STARTS[:2], ids=["notified", "agreed"])
@pytest.mark.resting
def test_a_cut_that_is_put_before_the_notice_is_seen(ledgers, start):
    with ledgers(start) as ledger:
        unit = standings(ledger, SEASON, "CUM-02").rows[0].unit
        points = card_on(ledger, SEASON, unit, None).figures(Layer.REVIEW)
        line = max(points, key=points.get)
        seen = card_on(ledger, SEASON, unit, date(2024, 12, 10)).figure(line, Layer.REVIEW)
        cut = entered(
            "scorecard.adjust", unit, (CLUSTERS["CUM-02"][0], "HEAD"), 10, criterion=line,
            seen=seen, points=0, reason="thiếu", documents=[paper(1)], keep_agreed=False,
        )  # fmt: skip
        find = after_acts(ledger, start, cut)
        assert find.events[0].inserted_at
        assert unit in find.units
        assert is_on_the_page(ledger, find)
        assert is_at_the_top(ledger, find)


@pytest.mark.resting
def test_a_self_score_that_is_put_before_a_raise_does_not_hide_it(ledgers):
    head = CLUSTERS["CUM-02"][0]
    with ledgers(STARTS[0]) as ledger:
        own = card_on(ledger, SEASON, head, None).figures(Layer.SELF)
        now = card_on(ledger, SEASON, head, None).figures(Layer.REVIEW)
        line = max((k for k in own if own[k] == now[k]), key=lambda k: MOST[k] - own[k])
        raising = as_head(
            "scorecard.adjust", {"season": SEASON, "unit": head}, criterion=line, seen=own[line],
            points=MOST[line], reason="bổ sung", documents=[paper(2)],
        )  # fmt: skip
        [raised] = after_acts(ledger, STARTS[0], raising).events
        assert any(raised.position in s.positions for s in signals(ledger, SEASON).signals[:TOP])
        lines = [{"criterion": k, "points": n} for k, n in (own | {line: MOST[line]}).items()]
        again = entered("scorecard.submit", head, (head, "MEMBER"), 3, lines=lines)
        sent = after_acts(ledger, STARTS[0], again).events[0]
        assert sent.inserted_at
        first = signals(ledger, SEASON).signals[:TOP]
        assert any(sent.position in s.positions and s.strength == "STRONG" for s in first)


def test_a_self_score_that_is_put_before_the_lock_is_listed_though_no_points_move(ledgers):
    unit = CLUSTERS["CUM-02"][4]
    with ledgers(STARTS[1]) as ledger:
        own = card_on(ledger, SEASON, unit, None).figures(Layer.SELF)
        lines = [{"criterion": k, "points": n} for k, n in own.items()]
        bare = entered("scorecard.submit", unit, (unit, "MEMBER"), 3, lines=lines)
        sent = after_acts(ledger, STARTS[1], bare).events[0]
        *_, listed = overrides_in(ledger.reckoning(), SEASON)
        assert sent.inserted_at
        assert (listed.event.position, listed.is_clerical) == (sent.position, False)


@pytest.mark.resting
def test_a_place_that_lapses_with_a_nomination_is_listed_as_routine_and_accuses_nobody(ledgers):
    with ledgers(STARTS[3]) as ledger:
        first = standings(ledger, SEASON, "CUM-02").rows[0].unit
        path = {"season": SEASON, "unit": first}
        nomination = as_head("award.nominate", path, level="GK-PHUONG", meeting="CUM-02-TONG-KET")
        find = after_acts(ledger, STARTS[3], nomination)
        assert find.units - {first}
        assert is_on_the_page(ledger, find)
        listed = {one.unit: one for one in outcome_changes(ledger, SEASON).units}
        told = [listed[unit].comparisons[-1] for unit in find.units - {first}]
        assert {(d.gained, d.says[:12]) for one in told for d in one.differences} == {
            (None, "chỉ đổi suất")
        }
        crossed = (s for s in signals(ledger, SEASON).signals if s.signal == "CROSSED")
        assert not any(find.events[0].position in s.positions for s in crossed)


def test_a_leaving_that_is_still_ahead_is_on_the_page_as_it_is_in_the_standings(ledgers):
    with ledgers(STARTS[2]) as ledger:
        first = standings(ledger, SEASON, "CUM-02").rows[0].unit
        body = {"to_day": date(2024, 12, 21), "end_memberships": True, "document": paper(1)}
        by = STANDING.person, STANDING.body, STANDING.role.value
        events = told(ledger, Put("unit.dissolve", {"unit": first}, body, by, None))[0]
        played = {r.position for r in events}
        named = [
            one.unit
            for one in outcome_changes(ledger, SEASON).units
            if one.acts[-1].events[-1].position in played
        ]
        assert first in named
        assert len(named) > 1


def test_a_review_that_is_opened_again_after_its_notice_was_voided_is_listed(ledgers):
    head = CLUSTERS["CUM-01"][0]
    by = STANDING.person, STANDING.body, STANDING.role.value
    with ledgers(STARTS[0]) as ledger:
        history = ledger.journal.history(f"scorecard/{SEASON}/{head}")
        opened = next(r for r in history if r.topic == "scorecard.review-opened.v1")
        void = Put(
            DECLARE, {"position": opened.position}, {"reason": "nhầm", "along": "ACT"}, by, None
        )
        for_head = {"on_behalf_of": head, "represented": "HEAD", "source": paper(1)}
        again = Put("scorecard.open-review", {"season": SEASON, "unit": head}, for_head, by, None)
        find = after_acts(ledger, STARTS[0], void, again)
        listed = {one.event.act for one in overrides_in(ledger.reckoning(), SEASON)}
        assert {r.act for r in find.events} <= listed
