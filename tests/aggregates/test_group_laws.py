"""The laws of figures for a group or the total, on seeded scorecards with caps and rescaling."""

from collections import Counter
from datetime import UTC, date, datetime
from decimal import Decimal
from random import Random

import pytest

from ledger.aggregates.scorecard import Adjustment, Layer, Scorecard, SelfScored
from ledger.aggregates.scorecard.movements import covered_criteria
from ledger.aggregates.scorecard.statement import statement
from ledger.audit.evidence.card import card_of, mismatched_totals
from ledger.audit.evidence.events import BundleEvent
from ledger.audit.verification.replaying import replay
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.refusals import Refused
from ledger.kernel.values import DocumentRef
from ledger.projections.projection import rows_in_memory
from ledger.projections.scores import SCORE, SCORE_LINE, CardDraft
from ledger.questions.supposing.supposed_cards import events_setting_points, points_without
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.scale import GroupCap, Rescaling, Scale
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import enclosing_groups

STREAM, PAPER = "scorecard/2024/PA", DocumentRef(printed="Biên bản số 1/BB")
BY = Actor(person="p", body="PB", role=Role.HEAD)
LEAVES = {
    code: Leaf(kind, Decimal(f"{most}.00"), by)
    for code, kind, most, by in (
        ("I.1.a", "graded", 20, "SELF"), ("I.1.b", "graded", 20, "SELF"),
        ("I.2", "graded", 20, "HEAD"), ("II.1", "graded", 27, "SELF"),
        ("II.2", "graded", 3, "SELF"), ("V.1", "bonus", 5, "SELF"), ("V.2", "bonus", 5, "SELF"),
        ("V.3", "penalty", 4, "SELF"), ("P.1", "penalty", 6, "SELF"),
    )
}  # fmt: skip
GROUPS = {
    group: tuple(code for code in LEAVES if code.startswith(f"{group}.") or group == TOTAL_LINE)
    for group in ("I", "I.1", "II", "V", "P", TOTAL_LINE)
}
CAPS = (
    GroupCap(group="I.1", cap="33", criteria=GROUPS["I.1"]),
    GroupCap(group="I", cap="50", criteria=GROUPS["I"]),
)
SCALES = (
    (Scale(total="100"), None),
    (Scale(total="100", highest="105", bonus_highest="6", penalty_highest="5", caps=CAPS), None),
    (Scale(total="100", caps=CAPS), Rescaling(reach="87", outside=("V.1", "V.2", "V.3", "P.1"))),
)
STEPS = 25


class Drawn:
    """A scorecard under review, to which drawn commands are put."""

    def __init__(self, seed, *, groups=True):
        self.rng, self.history = Random(seed), []  # noqa: S311 — no secret
        self.codes = [*LEAVES, *(GROUPS if groups else ())]
        scale, rescaling = SCALES[seed % len(SCALES)]
        lines = [SelfScored(criterion=c, points=self.within(*n.span())) for c, n in LEAVES.items()]
        issued = {"criteria": "criteria/2024/C1/CHUNG", "criteria_version": 1}
        self.record(self.card.submit(lines, LEAVES, scale=scale, rescaling=rescaling, **issued))
        self.record(self.card.open_review())

    @property
    def card(self):
        return Scorecard.folded(STREAM, self.history)

    def within(self, low, high):
        return (high - (high - low) * self.rng.randrange(8) / 20).quantize(Decimal("0.01"))

    def record(self, *events):
        now = datetime(2024, 12, 1, 0, 0, 0, len(self.history), tzinfo=UTC)
        for facts in events:
            at = len(self.history) + 1
            self.history.append(
                AnyRecorded(
                    stream=STREAM, version=at, position=at, topic=facts.topic, facts=facts, by=BY,
                    on=date(2024, 12, 1), recorded_at=now,
                )
            )  # fmt: skip

    def step(self, *, is_last):
        """Record one command; return the figures that it states, and its answer `itemises`."""
        rng, card = self.rng, self.card
        if "I.2" not in card.moved and not card.is_locked and rng.random() < 0.7:
            self.record(card.score("I.2", self.within(0, Decimal(20)), scored_by="HEAD"))
            return {}, None
        if rng.random() < 0.1 and card.past[2:]:
            self.record(EnteredInError(position=rng.choice(card.past[2:]).position, reason="nhầm"))
            return {}, None
        codes, itemises = rng.sample(self.codes, rng.choice((1, 1, 2, 4))), rng.random() < 0.5
        for code in codes:
            card = card.with_group(code, GROUPS.get(code))
        figures = {code: self.within(*card.span_of(code)) for code in codes}
        seen = {code: card.figure(code, Layer.COUNCIL) for code in codes}
        if is_last:
            answers = dict.fromkeys(codes, itemises)
            decided = card.but(stage=card.stage.AGREED).determine(
                figures, seen=seen, document=PAPER, reason="xét", itemises=answers
            )
            self.record(decided)
        elif rng.random() < 0.2:
            code, at = codes[0], str(len(self.history))
            applied = self.card.with_group(code, GROUPS.get(code)).apply_reprimand(
                code, seen=None, amount=Decimal("1.00"), reprimand="reprimand/2024/B", code=at,
                document=PAPER,
            )  # fmt: skip
            card, figures = self.card.with_group(code, GROUPS.get(code)), {code: applied.after}
            self.record(*card.with_group_figures(applied, itemises=itemises))
        else:
            lines = [
                Adjustment(code, points, seen[code], "rà soát", (PAPER,), itemises=itemises)
                for code, points in figures.items()
            ]
            self.record(*card.adjust_all(lines, by_meeting=rng.random() < 0.1))
        return figures, itemises

    def steps(self):
        """Yield the scorecard before each accepted command, its figures and its answer."""
        for n in range(STEPS):
            before = self.card
            try:
                yield before, *self.step(is_last=n == STEPS - 1)
            except Refused:
                continue

    def shown(self):
        stored = (
            {"topic": r.topic, "facts": r.facts.model_dump(mode="json", exclude_none=True)}
            for r in self.history
        )
        return [
            BundleEvent(n, None, {"stream": STREAM, **e}, None) for n, e in enumerate(stored, 1)
        ]

    def rows(self):
        tables = rows_in_memory(CardDraft, STREAM, self.history)
        lines = {key[2]: SCORE_LINE.by_name(row) for key, row in tables["score_line"].items()}
        return SCORE.by_name(tables["score"]["2024", "PA"]), lines


SEEDS = pytest.mark.parametrize("seed", range(24))


@SEEDS
@pytest.mark.slow
def test_a_command_leaves_every_figure_that_it_states(seed):
    drawn = Drawn(seed)
    for _, figures, _ in drawn.steps():
        card = drawn.card
        for code, points in figures.items():
            assert card.with_group(code, GROUPS.get(code)).figure(code, Layer.COUNCIL) == points
    assert any(covered_criteria(r.facts) for r in drawn.history)


@pytest.mark.slow
def test_itemising_changes_no_figure_above_it_and_a_new_change_keeps_the_differences():
    met = Counter()
    for seed in range(24):
        drawn = Drawn(seed)
        for before, figures, itemises in drawn.steps():
            if len(figures) != 1:
                continue
            (code,), card = figures, drawn.card
            for group in before.with_group(code, GROUPS.get(code)).unitemised_groups(
                code, Layer.COUNCIL
            ):
                met[itemises, group == TOTAL_LINE] += 1
                was, now = (
                    one.figure(group, Layer.COUNCIL) if itemises
                    else one.figures(Layer.COUNCIL)[f"{group}._"]
                    for one in (before, card)
                )  # fmt: skip
                assert now == was or was is None
    assert len(met) == 4


@SEEDS
@pytest.mark.slow
def test_postings_and_rows_add_up_to_the_total(seed):
    drawn = Drawn(seed)
    for _ in drawn.steps():
        card, (score, lines) = drawn.card, drawn.rows()
        postings, total = [*statement(card.past)], card.total_and_missing(Layer.COUNCIL)[0]
        assert sum(p.effect for p in postings) == postings[-1].total
        assert total in {None, postings[-1].total}
        layer = score["layer"]
        assert card.total == postings[-1].total
        assert score["figure"] == card.summing.total(card.counted_points(Layer(layer)))
        assert card.total_and_missing(Layer(layer))[0] in {None, score["figure"]}
        if card.total_and_missing(Layer(layer))[0] is not None and card.summing.is_sum(
            score["figure"]
        ):
            assert sum(line[layer.lower()] or 0 for line in lines.values()) == score["figure"]


@SEEDS
@pytest.mark.slow
def test_the_fold_and_both_verifiers_agree(seed):
    drawn = Drawn(seed)
    for _ in drawn.steps():
        card, replayed, (score, _) = drawn.card, card_of(drawn.shown()), drawn.rows()
        for layer in Layer:
            assert replayed.total(layer.value) == card.total_and_missing(layer)[0]
            assert replayed.figures(layer.value) == card.figures(layer)
        assert replayed.has_zero(score["layer"]) == score["zero"]
    assert not [*mismatched_totals(drawn.shown())]
    assert not [*replay(STREAM, drawn.history)]


@pytest.mark.parametrize("seed", range(6))
@pytest.mark.slow
def test_supposing_the_last_command_away_gives_the_total_before_it(seed):
    drawn, compared = Drawn(seed), 0
    for before, figures, _ in drawn.steps():
        if type(drawn.history[-1].facts) is EnteredInError:
            del drawn.history[-1]  # what-if treats the remainders of voidings by its own rule
        elif figures and (total := before.total_and_missing(Layer.COUNCIL)[0]) is not None:
            history = drawn.history
            gone = {r.position for r in drawn.card.past} - {r.position for r in before.past}
            supposed = events_setting_points(
                history, gone, points_without(history, gone), len(history)
            )
            card = Scorecard.folded(STREAM, [*history, *supposed], gone)
            assert card.total_and_missing(Layer.COUNCIL)[0] == total
            compared += 1
    assert compared


@pytest.mark.parametrize("seed", range(6))
def test_a_card_without_such_figures_has_no_trace_of_them(seed):
    drawn = Drawn(seed, groups=False)
    for _ in drawn.steps():
        assert drawn.rows()[1].keys() == LEAVES.keys()
        assert not any(enclosing_groups(drawn.card.groups, code) for code in LEAVES)
    for event in drawn.shown():
        for figure in (event.facts, *event.facts.get("lines", ())):
            assert not figure.keys() & {"covers", "itemises", "restates"}
