"""The table of figures: the work of each, and what its time is set against."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

from bench import deciding, loading, own_files, rebuilding, serving, verifying, views
from bench.bare import bare_loop
from bench.counting import Steps
from bench.office import CLUSTER_OF
from bench.questions import Asked, asking, of_season
from bench.serving import MANY, engine, load
from bench.stage import Invented, Stage
from ledger.public import signals
from ledger.questions.working_year.calendar import findings_of_season

Work = Callable[[Stage], Steps]
_TENTH, _BARE_READ = "a tenth of the units", "a bare read and decode"
_ONE, _ENGINE = "one client", "the engine alone"


class Reference(NamedTuple):
    """Other work of the same run, and the highest ratio of times that is aimed at."""

    says: str
    work: Work
    aim: float | None = None
    share: float = 1.0
    """It does only this share of the figure's work, and its time is scaled up."""


class Figure(NamedTuple):
    """Work that is counted and timed."""

    work: Work
    references: Sequence[Reference]
    turns: int = 15
    """How many steps are timed."""
    warming: int = 2
    """How many steps come first, to load modules and compile templates."""
    counted: Work | None = None
    """What is counted in place of `work`."""


def _bare(_stage: Stage) -> Steps:
    while True:
        yield bare_loop


def _question(
    question: Callable[[Asked], None], says: str, bare: Callable[[Asked], None], aim: float
) -> Figure:
    return Figure(partial(asking, question), [Reference(says, partial(asking, bare), aim)])


def _view(path: str, which: Invented, says: str, aim: float) -> Figure:
    page = partial(views.first_views, path)
    return Figure(partial(page, which), [Reference(says, partial(page, "small"), aim)], turns=7)


DEFAULT = {
    "act-on-long-stream": Figure(
        deciding.on_long_stream,
        [Reference("a stock get and save", deciding.stock_get_and_save, 1.4)],
    ),
    "act-on-known-stream": Figure(deciding.on_known_stream, []),
    "act-of-many-lines": Figure(
        deciding.many_lines,
        [Reference("line by line", deciding.line_by_line, 1 / 15, 1 / CLUSTER_OF)],
        turns=5,
    ),
    "explanation": _question(Asked.explanations, _BARE_READ, Asked.whole_cards, 2),
    "eligibility": _question(Asked.verdicts, "reading one row", Asked.rows, 3),
    "past-standings": _question(Asked.past_standings, _BARE_READ, Asked.all_cards, 1.3),
    "rebuild": Figure(
        rebuilding.in_process,
        [
            Reference("a bare read, decode and COPY", rebuilding.bare, 2),
            Reference("ProjectionRunner", rebuilding.stock_runner, 1 / 25, rebuilding.SHARE),
        ],
        turns=3,
        warming=0,
        counted=rebuilding.as_program,
    ),
    "verify": Figure(
        verifying.in_process,
        [Reference("the signatures alone", verifying.signatures_alone, 0.83, verifying.SHARE)],
        turns=3,
        warming=0,
        counted=verifying.as_program,
    ),
    "own-files": Figure(
        partial(own_files.loading, 4),
        [Reference("a quarter of the units", partial(own_files.loading, 1), 4.8)],
        turns=3,
        warming=1,
    ),
    "load": Figure(
        loading.flat_year, [Reference("a stock save", loading.stock_save)], turns=3, warming=1
    ),
    "first-view-of-unit": _view(views.UNIT_PAGE, "large", _TENTH, 2),
    "first-view-of-season": _view(views.SEASON_PAGE, "large", _TENTH, 3),
    "first-view-of-hearing": _view(views.HEARING, "large", _TENTH, 2),
    "tenth-season": _view(views.SEASON_PAGE, "old", "the first season", 1.3),
    # These come last, because their services run until the end.
    "act-over-http": Figure(
        partial(load, serving.self_score, 1, requests=1),
        [Reference("a bare loop", _bare)],
        turns=20,
        counted=partial(serving.in_process, 1),
    ),
    "acts-beside-readers": Figure(
        serving.beside_readers,
        [Reference("no readers", partial(load, serving.self_score, MANY), 1.5)],
        turns=3,
        warming=1,
        counted=partial(serving.in_process, 10, read=True),
    ),
}
BY_NAME = {
    "known-act-over-http": Figure(
        partial(load, serving.self_score, 1, requests=1), [], turns=150, warming=130
    ),
    "signals": Figure(
        partial(of_season, signals, "large"),
        [
            Reference("the findings", partial(of_season, findings_of_season, "large"), 3),
            Reference(_TENTH, partial(of_season, signals, "small"), 12),
        ],
        turns=5,
    ),
    "fifty-reading": Figure(
        partial(serving.reading, MANY),
        [
            Reference(_ONE, partial(serving.reading, 1), 1),
            Reference(_ENGINE, partial(engine, serving.read_card), 2.6),
        ],
        turns=5,
    ),
    "fifty-writing": Figure(
        partial(load, serving.batch, MANY),
        [
            Reference(_ONE, partial(load, serving.batch, 1), 1),
            Reference(_ENGINE, partial(engine, serving.put_batch), 2.6),
        ],
        turns=5,
    ),
}
"""Figures that a guide or an ADR cites; they are timed, but not counted."""
FIGURES = DEFAULT | BY_NAME
