"""The sweep of mistakes: each type of event is voided and restored, each act's form is reopened.

The cases come from the registries, so a new event or act fails until `every_act.py` has it.
"""

from contextlib import closing, contextmanager
from dataclasses import replace
from functools import partial
from types import SimpleNamespace
from typing import get_args

import pytest

from ledger.acts.act import ACTIONS, ENVELOPE
from ledger.acts.correcting.errors import FINAL
from ledger.acts.correcting.void_cascade import Along
from ledger.acts.dry_runs import preview_ledger
from ledger.acts.guard import allows
from ledger.kernel.actors import Actor
from ledger.kernel.events import TOPICS, EnteredInError
from ledger.kernel.fields import example_of
from tests import server
from tests.acts.conftest import INSPECTOR, STANDING, A, with_office
from tests.opening import open_ledger
from tests.season import laws
from tests.season.conftest import Founded, copied, name_of
from tests.season.every_act import FIRST_DAY, played
from tests.season.excuses import FIRED, Excuse
from tests.season.playing import told
from tests.season.readers import Readers
from tests.season.starts import Start
from tests.season.walking import Walk

pytestmark = pytest.mark.slow

NEVER_VOID = {
    "scorecard.line-recomputed.v1": "it follows its cause",
    "scorecard.recomputation-flagged.v1": "it follows its cause",
    "dispute.hearing-file-frozen.v1": "it goes with its report",
    "name-register.name-erased.v1": "the name is gone",
}
"""The events outside `FINAL` streams whose voiding is refused."""
VOIDABLE = [t for t in sorted(TOPICS.keys() - NEVER_VOID) if t.partition(".")[0] not in FINAL]
CORRECTABLE = sorted(name for name, action in ACTIONS.items() if action.records)
LAWS = (
    laws.nothing_answers_5xx, laws.a_mistake_leaves_nothing, laws.followers_are_fresh,
    laws.conflicts_are_fresh, laws.one_figure_everywhere, laws.offers_are_kept,
    laws.every_matter_moves_on,
)  # fmt: skip
"""Laws 1 to 5 and 13."""


class Year:
    """The year of `every_act.py`, and ledgers that stand anywhere in it."""

    def __init__(self, postgres, office):
        self.postgres, self.office = postgres, office
        with copied(postgres, office, FIRST_DAY) as stand:
            self.steps, self.ends = played(stand)
            self.events = [*stand.ledger.journal.all()]

    @contextmanager
    def after(self, count):
        """Yield a ledger with so many steps."""
        done = max((end for end in self.ends if end <= count), default=0)
        with copied(self.postgres, self._template(done), self.steps[count - 1].today) as stand:
            self.go_on(stand, self.steps[done:count])
            yield stand

    @contextmanager
    def walk(self, count, seed):
        """Yield a walk after so many steps, with a twin."""
        with self.after(count) as stand:
            stand.ledger.close()
            copy = partial(copied, self.postgres, name_of(stand.owner), stand.ledger.today())
            with copy() as ours, copy() as twin:
                walk = Walk(ours, seed, Start.DEMO, twin)
                walk.is_over = True
                for feed in walk.feeds:
                    walk.readers.follow(feed)
                yield walk

    def _template(self, end):
        if not end:
            return self.office
        done = max((earlier for earlier in self.ends if earlier < end), default=0)

        def record(owner):
            with closing(open_ledger(owner, pool=2)) as ledger:
                self.go_on(Founded(owner, ledger), self.steps[done:end])

        return server.template(self.postgres, record, f"year_{end}", self._template(done))

    @staticmethod
    def go_on(stand, steps):
        for step in steps:
            stand.ledger.today = lambda step=step: step.today
            assert step.again(stand).events[-1].position == step.events[-1].position

    def moments(self, topic):
        """Yield an event of a type and a number of steps, first those where most rests on it."""
        first, *_, last = [r.position for r in self.events if r.topic == topic] * 2
        counts = (n for n, step in enumerate(self.steps, 1) if step.events[-1].position >= last)
        own = next(counts)
        end = next(end for end in self.ends if end >= own)
        yield from dict.fromkeys([(first, max(end, self.ends[3])), (last, end), (last, own)])


@pytest.fixture(scope="module")
def year(postgres, template):
    return Year(postgres, with_office(postgres, template))


def check(walk, near, *, is_mended):
    walk.mended = is_mended
    for law in LAWS:
        for probe in law(walk, near, whole=False):
            walk.probe(probe)


def declared(walk, position, along):
    events, *_, says = told(walk.ledger, walk.declaration(position, along))
    assert events, f"{position}, {along}: {says}"
    return events


def filled_up(ledger, act):
    """Return an act with each empty field that takes its example; each paper is another one."""
    for n, (name, field) in enumerate(ACTIONS[act.name].body.model_fields.items()):
        paper = {"printed": f"Văn bản số {900 + n}/VB"}
        for value in (
            () if name in {*act.body, *ENVELOPE} else (paper, [paper], example_of(field), True)
        ):
            fuller = replace(act, body=act.body | {name: value})
            if value and told(preview_ledger(ledger), fuller)[0]:
                act = fuller
                break
    return act


def test_the_year_has_every_event_and_act(year):
    assert NEVER_VOID.keys() <= TOPICS.keys()
    assert {*VOIDABLE} - {r.topic for r in year.events} == set()
    assert {*CORRECTABLE} - {step.act.name for step in year.steps if step.act} == set()


def test_the_guard_allows_each_act_that_is_accepted(year):
    hidden = []
    with year.after(1) as stand:
        for step in year.steps[1:]:
            stand.ledger.today = lambda step=step: step.today
            if (act := step.act) and not {"position", "corrects"} & {*act.path, *act.body}:
                by = Actor(**dict(zip(("person", "body", "role"), act.by, strict=True)))
                hidden += [] if allows(stand.ledger, by, act.name, act.body | act.path) else [act]
            step.again(stand)
    assert hidden == []


@pytest.mark.parametrize("topic", VOIDABLE)
@pytest.mark.resting
def test_an_event_is_voided_and_restored(year, topic):
    """A mode that a later decision refuses is tried earlier; like voidings are checked once."""
    refused = dict.fromkeys(get_args(Along))
    for position, count in year.moments(topic):
        with year.walk(count, position) as walk:
            checked = []
            for along in [*refused]:
                would, *_, refused[along] = told(
                    preview_ledger(walk.ledger), walk.declaration(position, along)
                )
                if not would:
                    continue
                del refused[along]
                void = declared(walk, position, along)
                fallen = [r.facts.position for r in void if type(r.facts) is EnteredInError]
                near = walk.ledger.journal.events_at(fallen)
                if fallen not in checked:
                    check(walk, near, is_mended=False)
                declared(walk, void[0].position, "NOTHING" if along == "NOTHING" else "ACT")
                if fallen not in checked:
                    check(walk, near, is_mended=True)
                checked.append(fallen)
        if not refused:
            break
    assert refused == {}


@pytest.mark.parametrize("act", CORRECTABLE)
@pytest.mark.resting
def test_a_form_reopens_with_what_was_sent(year, act):
    """Of the steps that fill in the same fields, the last is taken."""
    own = (
        (n, step.act.body) for n, step in enumerate(year.steps) if step.act and step.act.name == act
    )
    for at in {frozenset(body): n for n, body in own if "corrects" not in body}.values():
        with year.walk(at, at) as walk:
            step = year.steps[at]
            walk.ledger.today = walk.twin.ledger.today = lambda step=step: step.today
            sent = filled_up(walk.ledger, step.act)
            made = told(walk.ledger, sent)[0]
            declared(walk, made[0].position, "ACT")
            FIRED.clear()
            walk.probe(partial(laws.opens_as_it_was, sent, made))
            assert FIRED[Excuse.NO_FORM.value] == (act == "award.flag-review")  # it has no form
            check(walk, made, is_mended=True)


WATCHED = {
    "start": (STANDING, "/"),
    "season": (STANDING, "/seasons/2024"),
    "history": (STANDING, f"/seasons/2024/units/{A}/history"),
    "regulations": (STANDING, "/regulations"),
    "unit": (INSPECTOR, f"/seasons/2024/units/{A}/scorecard"),
    "work": (STANDING, f"/desk/{STANDING.body}:STANDING_BODY/seasons/2024/work"),
}


@pytest.mark.parametrize("page", WATCHED)
@pytest.mark.resting
def test_after_each_act_a_cached_page_equals_a_fresh_one(year, page):
    reader, address = WATCHED[page]
    with copied(year.postgres, year.office, FIRST_DAY) as stand:
        walk = SimpleNamespace(stand=stand, ledger=stand.ledger, readers=Readers(stand.ledger))
        for step in year.steps:
            year.go_on(stand, [step])
            laws.is_not_stale(reader.person, address, walk)
        assert walk.readers.get(reader.person, address).status_code == 200
