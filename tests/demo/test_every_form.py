"""Every form of every role of the demo opens, and has no list that is too long to be read."""

import pytest
from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.acts.scope import scope_codes_of_stream
from ledger.demo.persons import ADMIN, CLERK, OFFICE_PERSONS, UNIT_PERSONS
from ledger.kernel.events import standing
from tests.demo.whole import demo_application, whole_demo
from tests.desk.mistakes import resent
from tests.pages.conftest import HTML, Visit
from tests.pages.reading import Read

pytestmark = pytest.mark.slow

LONGEST = 40


@pytest.mark.parametrize("part", range(6))
@pytest.mark.resting
def test_no_list_of_choices_is_long_without_headings(postgres, template, part):
    with whole_demo(postgres, template) as ledger:
        client = TestClient(demo_application(ledger))
        visit, seen, too_long = Visit(ledger, client.app, client), set(), {}
        for person in (*OFFICE_PERSONS, ADMIN, UNIT_PERSONS["PC"], UNIT_PERSONS["PA"]):
            visit.sign_in(person.id)
            for link in [a for hat in person.acting_as for a in visit.read(f"/desk/{hat}").links]:
                act = link.partition("/acts/")[2]
                if act and act not in seen:
                    seen.add(act)
                    if len(seen) % 6 != part:
                        continue
                    too_long |= {
                        f"{act} {name}": count
                        for main in steps(visit, link)
                        for name, count in lists_in(main)
                        if count > LONGEST
                    }
    assert {"dispute.raise", "party-rating.record", "erasure.order"} <= seen
    assert not too_long


@pytest.mark.resting
def test_a_form_offers_only_what_it_can_go_on_with_and_leads_to_corrections(postgres, template):
    with whole_demo(postgres, template) as ledger:
        client = TestClient(demo_application(ledger))
        visit, acts = Visit(ledger, client.app, client), f"/desk/{CLERK.acting_as[0]}/acts"
        visit.sign_in(CLERK.id)

        def units(act: str) -> set[str]:
            asked = visit.read(f"{acts}/{act}?season=2024&choose").main.one("select", name="unit")
            return {option.attributes["value"] for option in asked.all("option")} - {""}

        every = units("conduct.open-inspection")
        assert {"PA", "PB"} <= units("award.cancel") < every - {"PG"}
        assert 0 < len(units("conduct.end-prosecution")) < 3 < LONGEST < len(every)
        for typed in ("abc", "9" * 30):
            assert (
                visit.read(f"{acts}/event.declare-error?position={typed}").main.one("h1").text
                == "Sửa sai"
            )
        assert visit.read(f"{acts}/event.declare-error?position=900").main.all(name="reason")
        visit.sign_in(UNIT_PERSONS["PC"].id)
        for season, is_open in (("2024", False), ("NAM-NAY", True)):
            links = visit.read(f"/seasons/{season}/clusters/CUM-06/standings").main.all("a")
            assert any("cluster.adjust" in a.attributes["href"] for a in links) == is_open


def steps(visit, path):
    """Yield the pages that ask what an act concerns, taking the first choices, and its form."""
    given = {}
    for _ in range(5):
        response = visit.client.get(path, params=given, follow_redirects=True)
        assert response.status_code == 200, (path, given)
        yield (main := Read(response).main)
        asking = main.all("form", method="get", class_="slip")
        if not asking or not asking[0].all("button"):
            return
        given |= {i.attributes["name"]: i.attributes["value"] for i in asking[0].all("input")}
        for known in asking[0].all("datalist"):
            name = asking[0].one("input", list=known.attributes["id"]).attributes["name"]
            given[name] = known.all("option")[0].attributes["value"]
        for select in asking[0].all("select"):
            codes = [option.attributes["value"] for option in select.all("option")]
            given[select.attributes["name"]] = next(filter(None, codes))


def lists_in(main):
    """Yield the length of each run of choices that stands under one heading, or under none."""
    for select in main.all("select"):
        groups = [len(group.all("option")) for group in select.all("optgroup")]
        yield select.attributes["name"], max([len(select.all("option")) - sum(groups) - 1, *groups])
    for boxes in main.all("div", class_="boxes"):
        if inputs := boxes.all("input"):
            yield inputs[0].attributes["name"], len(inputs)


@pytest.mark.parametrize("part", range(6))
@pytest.mark.resting
def test_a_correction_in_a_season_that_is_sent_back_as_it_opened_changes_nothing(
    postgres, template, part
):
    with whole_demo(postgres, template) as ledger:
        client = TestClient(demo_application(ledger))
        visit, answers = Visit(ledger, client.app, client), {}
        valid = standing(ledger.journal.since(0, limit=10_000))
        latest = {r.topic: r for r in valid if "season" in scope_codes_of_stream(r.stream)}
        for recorded in [*latest.values()][part::6]:
            client.cookies.set("thidua-session", sessions.begin(ledger, recorded.by.person))
            form = Read(client.get(f"/events/{recorded.position}/correction?form=1", headers=HTML))
            assert form.response.status_code in {200, 403}, recorded.topic
            if form.main.all(name="corrects.reason"):
                page = resent(visit, form).main
                answers[recorded.topic] = [*page.all(class_="faults"), page][0].text[:350]
    assert answers
    assert not (other := {t: s for t, s in answers.items() if "không khác gì" not in s}), str(other)
