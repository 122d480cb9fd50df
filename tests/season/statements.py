"""All readers have the same postings, and a step named as deciding did decide."""

import re
from decimal import Decimal

from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.scorecard.movements import movements
from ledger.cli.inspecting.explaining import explanation_lines
from ledger.cli.inspecting.wording import AnswerFormatter
from ledger.exports.documents.result_statement import steps_table
from ledger.kernel.refusals import Refused
from ledger.projections.cluster_result import cluster_result
from ledger.questions.awarding.effect_table import effect_table
from ledger.questions.awarding.unit_result import unit_result
from ledger.questions.organising.directory import names_in_season
from ledger.questions.scoring.explanation import explanation
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from tests.pages.reading import Read


def figure(text):
    text = text.removesuffix(" bị phản đối")
    return Decimal(text.replace(".", "").replace(",", ".").replace("\N{MINUS SIGN}", "-"))


def paper_rows(ledger, season, unit):
    """Return day, words and total of each row of «Bản giải trình»."""
    result, names = unit_result(ledger, season, unit), names_in_season(ledger, season, None, None)
    [table] = steps_table(ledger, result, names, with_rivals=False)
    return [[cell.text for cell in row.cells] for row in table.rows]


def postings_agree(season, unit, walk):
    ledger, readers = walk.ledger, walk.readers
    state = ledger.state(Scorecard, season, unit)
    if not state.leaves:
        return
    card = explanation(ledger, season, unit)
    rows = [row for row in card.postings if row.amount or row.kind == "FIRST"]
    amounts, totals = [row.amount for row in rows], [row.total for row in rows]
    assert sum(row.effect for row in rows) == totals[-1], unit
    assert state.total_and_missing(Layer.COUNCIL)[0] in {None, totals[-1]}, unit

    page = Read(readers.get(readers.anybody(), f"/seasons/{season}/units/{unit}/scorecard")).main
    for name, expected in (("amount", amounts[1:]), ("running", totals)):
        assert [figure(b.text) for b in page.all("b", class_=name)] == expected, ("page", unit)

    said = "\n".join(explanation_lines(AnswerFormatter(ledger, card, season), card, None))
    changes = said.split("\n\n")[1]
    sizes = re.findall(r"^· \S+  ([+−]?[\d.]+,\d\d)", changes, re.MULTILINE)
    running = re.findall(r"^· .*, tổng thành (\S+): ", changes, re.MULTILINE)
    assert [*map(figure, sizes)] == amounts, ("command", unit)
    assert [*map(figure, running)] == [row.total for row in rows if row.kind != "FIRST"], unit

    printed = amounts[:1]
    for _, text, total in (row for row in paper_rows(ledger, season, unit) if row[2]):
        sizes = re.findall(r"(cộng|trừ) ([\d.,]+) điểm", re.sub(r"«.*?»|\(.*?\)", "", text.lower()))
        printed += [figure(size) * (1 if verb == "cộng" else -1) for verb, size in sizes]
        assert figure(total) == totals[len(printed) - 1], ("paper", unit, text)
    assert printed == amounts, ("paper", unit)

    fed = readers.follow("changes")
    lines = {(season, unit, p.position, p.criterion) for p in card.postings if p.criterion}
    resent = {p.position for p in card.postings if not p.criterion}
    # A change on a self-score that is void keeps its row, though it has no posting.
    valid = (
        (r, moves) for r, moves in movements(state.stream, state.past) if r.position not in resent
    )
    every = {(season, unit, r.position, move.criterion) for r, moves in valid for move in moves}
    assert {k for k in fed if k[:2] == (season, unit) and k[2] not in resent} == every, unit
    assert lines == every or len(state.past) < state.version, unit
    for key in lines:
        own = [p for p in card.postings if (p.position, p.criterion) == key[2:]]
        [act], row = [p for p in own if p.kind != "REMAINDER"], fed[key]
        assert Decimal(row["to_points"]) == act.after, row
        assert Decimal(row["remainder"]) == sum(p.amount for p in own) - act.amount, row
        if row["from_points"] is not None:
            assert Decimal(row["amount"]) == act.amount, row
            assert Decimal(row["difference"]) == sum(p.amount for p in own), row


def deciding_steps_decided(season, cluster, walk):
    """Each claim of a unit's result is what the what-if of its scenario answers, and is a gain."""
    ledger = walk.ledger
    for unit, score in cluster_result(ledger.reckoning(), season, cluster).scores.items():
        answer = None if score.figure is None else unit_result(ledger, season, unit)
        steps = answer.steps if answer and answer.cluster == cluster else ()
        assert all(step.claim for step in steps if step.decisive and step.postings), unit
        for claim in {step.claim for step in steps if step.claim}:
            scenario = Scenario(season=season, without=claim.without, units=(unit,))
            try:
                [supposed] = (one for one in what_if(ledger, scenario).units if one.unit == unit)
            except Refused as refusal:
                if not refusal.says.startswith("không tính được giả định"):
                    raise
                continue
            assert supposed.after.figure == claim.total, (unit, claim)
            assert _is_gain(claim, supposed, ledger.regulations.by_id(answer.regulation)), claim


def _is_gain(claim, supposed, rules):
    """Tell whether a claim has the line of its what-if, and the unit is better off in that."""
    now, would = supposed.states.before, supposed.states.after
    table = effect_table([supposed.states], rules)
    ranks = {**rules.rank, **rules.grade_rank}

    def best(*codes):
        return min((ranks[code] for code in codes if code in ranks), default=len(ranks))

    def ladders(state):
        places = state.places or ()
        return (
            best(state.meets), -len(state.titles), best(*places), best(*places, *state.tied),
            best(state.grade), best(state.wanted) if state.wanted else -1,
        )  # fmt: skip

    is_better = any(a < b for a, b in zip(ladders(would), ladders(now), strict=True))
    return is_better and claim.says.endswith(table.line(table.rows[0]))
