"""Every task and every choice of a hearing works as it is offered, on the demo and the example."""

import re
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import pytest

from ledger.questions.organising.directory import people
from ledger.questions.organising.present_roles import work_context
from tests.cli.conftest import thidua
from tests.cli.readme import readme_commands
from tests.demo.as_offered import OfferError, Official, forms_in, rendered
from tests.demo.whole import demo_application, whole_demo
from tests.pages.conftest import application

__all__ = ["thidua"]
pytestmark = pytest.mark.slow

BALLOT, DECISION = "dispute.record-ballot", "dispute.decide"


def turned_down(app, seen: set, part: int = 0, parts: int = 1) -> dict[str, str]:
    """Follow each kind of task once in each role and season; return what did not work."""
    ledger, failed, hearings = app.state.ledger, {}, {}
    for person in people(ledger):
        roles = work_context(ledger, person.person, ledger.today()).roles
        if (worn := frozenset((role.role, role.cluster) for role in roles)) in seen:
            continue
        seen.add(worn)
        official = Official(app, person.person)
        boards = {
            f"/desk/{r.body}:{r.role.value}/seasons/{s}/work"
            for r in roles
            for s in r.seasons
            if r.role.value not in {"INSPECTOR", "FEED_CONSUMER", "ADMIN"}
        }
        for link in [task for page in ("/", *sorted(boards)) for task in official.tasks(page)]:
            path, asked = urlsplit(link).path, parse_qs(urlsplit(link).query)
            if path.endswith("/hearing"):
                if {role.role.value for role in roles} & {"COUNCIL", "STANDING_BODY"}:
                    hearings.setdefault(path, official)
                continue
            kind = (re.sub(r".*(:|%3A)", "", path), *asked.get("season", ()), *sorted(asked))
            if kind not in seen:
                seen.add(kind)
                try:
                    official.follow(link)
                except OfferError as why:
                    failed[link] = str(why)
    for path, official in hearings.items():
        failed |= heard(official, path, seen)
    return failed


def heard(official: Official, path: str, seen: set) -> dict[str, str]:
    """Vote for each choice of a hearing in turn, and check whatever the receipt offers next."""
    failed, forms = {}, forms_in(official.open(path), BALLOT)
    choices = [
        one.attributes["value"] for form in forms for one in form.all("input", name="ending")
    ]
    for choice in filter(None, choices):
        if not (forms := forms_in(page := official.open(path), BALLOT)):
            break  # after the decision, only one ballot can be added
        seen.add(("ending", choice))
        try:
            [form] = forms
            votes = {one.attributes["name"]: "FOR" for one in form.all("input", value="FOR")}
            if "meeting" not in rendered(form):
                votes["meeting"] = form.all("input", name="meeting")[0].attributes["value"]
            receipt = official.record(official.send(page, form, votes | {"ending": choice}))
            tasks = [*receipt.links, *official.tasks("/")]
            if any(link.startswith(path) and link.endswith("#decide") for link in tasks):
                [form] = forms_in(page := official.open(path), DECISION)
                official.give_up(official.send(page, form))
                seen.add(("decided", choice))
            for link in receipt.links:
                if "/acts/dispute.send-back" in link:
                    official.follow(link)
        except OfferError as why:
            failed[f"{path}: {choice}"] = str(why)
    return failed


def said(failed: dict[str, str]) -> str:
    return "\n".join(f"{link}\n    {why}" for link, why in failed.items())


@pytest.mark.resting
def test_nothing_that_the_demo_offers_is_refused(postgres, template):
    with whole_demo(postgres, template) as ledger:
        failed = turned_down(demo_application(ledger), seen := set())
    assert not failed, said(failed)
    assert len(seen) > 70
    assert ("ending", "BACK") in seen


@pytest.fixture
def example(thidua, stand, monkeypatch, tmp_path):
    """Return what loads the example with a deduction, some of its tables, and its first acts."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path / "so"))
    folder, on = Path("examples/season"), type("On", (), {"stand": stand})

    def run(*words):
        status, *printed = thidua(on, *words)
        assert status == 0, printed

    def load(tables: str, until: str | None, changes=()):
        run("season", "sample", folder)
        acts = folder / "papers/acts.toml"
        if until:
            acts.write_text(acts.read_text("utf-8").split(f'[[acts]]\nact = "{until}"')[0], "utf-8")
        for name, old, new in changes:
            text = (folder / name).read_text("utf-8")
            assert old in text
            (folder / name).write_text(text.replace(old, new), "utf-8")
        start, season, record = readme_commands(tmp_path)
        run(*start)
        run(*season)
        if tables:
            run(*(w for w in record if "papers/" not in w or re.search(tables, w)))
        return application(stand.ledger)

    return load


PENALTY = (
    ("criteria.csv", "C1,II,", "C1,III,,Điểm trừ,20,penalty,SELF\nC1,II,"),
    *(("self_scores.csv", f"{unit},II,", f"{unit},III,{points}\n{unit},II,")
      for unit, points in (("DAO", 0), ("MAI", 0), ("SEN", -5), ("CUC", 0))),
    *(("papers/adjustments.csv", f"{unit},II,", f"{unit},III,{points},\nUBND phường Mẫu {unit},II,")
      for unit, points in (("Đào", 0), ("Mai", 0), ("Sen", "−5"), ("Cúc", 0))),
    ("papers/acts.toml", 'criterion = "I.1"\nbody.claimed = "490"', 'criterion = "III"\nbody.claimed = "−2"'),
    ("papers/acts.toml", 'points = "465"', 'points = "−5"'),
)  # fmt: skip
STOPS = {
    "loaded": ("", None, (), ()),
    "raised": ("acts|adjust|reprimands", "dispute.state-position", (), ()),
    "heard": ("acts|adjust|reprimands|party", "dispute.decide", (), ("465", "490")),
    "on a penalty line": ("acts|adjust|reprimands", "dispute.decide", PENALTY, ("−5", "−2")),
    "before the agreement": ("acts", "dispute.decide", PENALTY, ("−5", "−2")),
    "decided": ("acts|adjust|reprimands|party", "dispute.notify", (), ()),
    "whole": (".", None, (), ()),
}
"""The papers that are recorded, the first act that is not, and the figures that can be decided."""


@pytest.mark.parametrize("stop", STOPS)
@pytest.mark.rotates
def test_nothing_that_the_example_offers_is_refused(example, stop):
    *papers, figures = STOPS[stop]
    failed = turned_down(example(*papers), seen := set())
    assert not failed, said(failed)
    assert {one[1] for one in seen if isinstance(one, tuple) and one[0] == "decided"} == {*figures}
