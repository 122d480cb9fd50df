"""Refusals and notices in English: a programmer who reads no Vietnamese learns what to change."""

import copy
import json
import pickle
import re
from typing import Any, NamedTuple, get_args

import pytest

from api import problems
from ledger.acts.act import ACTIONS
from ledger.acts.series import ActSeries
from ledger.aggregates.role_binding import RoleBinding
from ledger.english.faults import BY_CODE, in_english
from ledger.journal.journal import Mandate
from ledger.kernel.actors import Actor, Role
from ledger.kernel.bilingual import both, english_of
from ledger.kernel.refusals import FaultCode, Faults, Refused
from tests.api.office import ADJUSTED, CARD, FIRST, HEAD, LINES, PAPER, UNIT, Web

CLERK, COUNCIL, CITY = "p-thuongtruc:TT:STANDING_BODY", "p-hoidong:HD:COUNCIL", "p-tp:TP:CITY"
OFFICE, PARTY = "p-vp:VP2:OFFICE", "p-btc:BTC:PARTY_ORG_COMMITTEE"
DOCUMENT = {"printed": PAPER.printed}
SCORE = {"lines": LINES}
APPLIED = {"batch": "B1", "document": "R1", "criterion": "I.2", "amount": "5", "reason": "late"}
RATED = {
    "level": "NOT_COMPLETED", "status": "OFFICIAL", "rated_by": "Quận ủy", "as_of": "2024-12-01",
    "document": DOCUMENT,
}  # fmt: skip
RAISED = {"kind": "SCORE", "unit": "PX03", "criterion": "I.1", "claimed": "395", "reason": "proof"}
ESCALATED = {"reason": "no agreement", "document": DOCUMENT}
DECIDED = {"reasons": "no proof", "document": DOCUMENT}
GRANTED = {"outcome": "GRANTED", "level": "CITY_FLAG", "document": DOCUMENT}
ADMITTED = {"unit": "PX03", "from_day": "2024-03-01", "document": DOCUMENT}
SEASON = {
    "code": "2024", "name": "2024", "kind": "CALENDAR", "council": "HD", "starts_on": "2024-01-01",
    "ends_on": "2024-12-31", "regulation": "ha-dong-2024",
}  # fmt: skip


def send(web: Web, act: str, by: str, body: Any, where=None, **headers: str | None) -> Any:
    usual = {"season": "2024", "unit": "PX03", "cluster": "C1", "organisation": "DB3"}
    return web.post(f"/v1/{ACTIONS[act].path.format(**usual | (where or {}))}", body, by, **headers)


def grant(web: Web, person: str, body: str, role: Role) -> None:
    under = Mandate(by=Actor(person="p-quantri", body="TT", role=Role.ADMIN), on=FIRST)
    web.ledger.journal.decide(
        RoleBinding, f"role/{person}", lambda r: r.grant(body, role, from_day=FIRST), under=under
    )


@pytest.fixture(scope="module")
def year(opening):
    """PX03 is reviewed, reprimanded, rated lowest, and granted a flag. PX02 has only submitted."""
    with opening() as web:

        def do(*request, **headers):
            return web.done(send(web, *request, **headers))

        since = {"from_day": "2024-01-01"}
        for person, body, role in (who.split(":") for who in (CITY, OFFICE, PARTY)):
            do("body.register", CLERK, {"code": body, "name": body, "kind": role, **since})
            grant(web, person, body, Role(role))
        do("body.register", CLERK, {"code": "QU", "name": "QU", "kind": "PARTY_COMMITTEE", **since})
        organisation = {"code": "DB3", "name": "DB3", "managed_by": "QU", **since}
        do("party-organisation.register", PARTY, organisation)
        do("party-organisation.cover", PARTY, {"unit": "PX03", **since})
        do("scorecard.submit", "p-pho:PX02:MEMBER", SCORE, {"unit": "PX02"})
        do("scorecard.submit", UNIT, SCORE | {"on": "2024-12-01"})
        do("scorecard.open-review", HEAD, {"on": "2024-12-01"}, idempotency_key="used")
        papers = [
            {"code": f"R{n}", "kind": "PHE_BINH", "units": [unit],
             "document": {"printed": f"Văn bản số {n}/UBND", "date": "2024-11-05"}}
            for n, unit in ((1, "PX03"), (2, "PX02"))
        ]  # fmt: skip
        do("reprimand.forward", OFFICE, {"month": "2024-11", "documents": papers}, {"batch": "B1"})
        do("scorecard.apply-reprimand", HEAD, APPLIED)
        do("scorecard.complete-review", HEAD, {})
        do("party-rating.record", PARTY, RATED)
        do("dispute.raise", UNIT, RAISED | {"code": "D1"})
        do("dispute.raise", UNIT, RAISED | {"code": "D2", "criterion": "I.2"})
        do("dispute.escalate", HEAD, ESCALATED, {"dispute": "D1"})
        do("dispute.decide", COUNCIL, DECIDED, {"dispute": "D1"})
        web.granted = do("award.decide", CITY, GRANTED).json()
        yield web


class Mistake(NamedTuple):
    """A request, and the facts that the English must tell, as patterns."""

    tells: tuple[str, ...]
    act: str = "scorecard.adjust"
    by: str = HEAD
    body: Any = ADJUSTED
    where: Any = None
    headers: Any = None

    def answer(self, web: Web, **more: str) -> dict[str, Any]:
        headers = (self.headers or {}) | more
        return send(web.again(), self.act, self.by, self.body, self.where, **headers).json()


def adjusting(*tells: str, **changed: Any) -> Mistake:
    return Mistake(tells, body={k: v for k, v in (ADJUSTED | changed).items() if v is not None})


D1, D2, D9 = ({"dispute": code} for code in ("D1", "D2", "D9"))
MISTAKES = {
    "no token": Mistake(("Authorization: Bearer",), headers={"authorization": None}),
    "unit in lower case": Mistake(("no unit px03",), where={"unit": "px03"}),
    "unknown season": Mistake(("no season 2025",), where={"season": "2025"}),
    "no key": Mistake(("idempotency-key", "required"), headers={"idempotency_key": None}),
    "no role": Mistake(("acting-as", "required"), headers={"acting_as": None}),
    "key reused": Mistake(("key", "different content"), headers={"idempotency_key": "used"}),
    "a member adjusts": Mistake(("MEMBER may not", "HEAD, DEPUTY"), by=UNIT),
    "too many points": adjusting("points", "0.00 to 400.00", points="401"),
    "three decimals": adjusting("points", "two decimals", points="255.555"),
    "outdated seen": adjusting("seen", "390.00", seen="380"),
    "no reason": adjusting("reason", "required", reason=None),
    "misspelt field": adjusting("no such field", "documents", documents=None, document=DOCUMENT),
    "unknown criterion": adjusting("no criterion D", "I.1, I.2, P.1", criterion="D"),
    "day first": adjusting("/on", "2024-12-20", on="20/12/2024"),
    "before the self-score": adjusting("2024-12-01", on="2024-11-20"),
    "before the review": Mistake(("scorecard.open-review first",), where={"unit": "PX02"}),
    "criterion left out": Mistake(
        ("Missing: P.1",), "scorecard.submit", "p-pho:PX02:MEMBER", {"lines": LINES[:2]},
        {"unit": "PX02"},
    ),
    "second self-score": Mistake(("reviewed", "scorecard.return"), "scorecard.submit", UNIT, SCORE),
    "reprimand twice": Mistake(("already applied",), "scorecard.apply-reprimand", HEAD, APPLIED),
    "another's reprimand": Mistake(
        ("does not name the unit PX03",), "scorecard.apply-reprimand", HEAD,
        APPLIED | {"document": "R2"},
    ),
    "second rating": Mistake(("exists", "party-rating.revise"), "party-rating.record", PARTY, RATED),
    "granted twice": Mistake(("already granted", r"event \d+"), "award.decide", CITY, GRANTED),
    "not escalated": Mistake(("dispute.escalate first",), "dispute.decide", COUNCIL, DECIDED, D2),
    "decided twice": Mistake(("already decided",), "dispute.decide", COUNCIL, DECIDED, D1),
    "not the head": Mistake(("head .* is PX01",), by="p-donvi:PX03:HEAD"),
    "escalated too late": Mistake(("decided", "reopen"), "dispute.escalate", HEAD, ESCALATED, D1),
    "review opened twice": Mistake(("review is completed",), "scorecard.open-review", HEAD, {}),
    "admitted twice": Mistake(("member, since 2024-01-01",), "cluster.admit", CITY, ADMITTED),
    "unknown disagreement": Mistake(("no disagreement D9",), "dispute.decide", COUNCIL, DECIDED, D9),
    "clerk adjusts": Mistake(("on_behalf_of", "source"), by=CLERK),
    "person without a role": Mistake(("no role",), by="p-laai:PX01:HEAD"),
    "points as a number": adjusting("points", "string", points=385),
    "document as a text": adjusting("documents/0", "object", "printed", documents=["Note 4"]),
    "wrong year": adjusting("/on", "2000 to 2100", on="1924-12-20"),
    "season opened twice": Mistake(("2024",  "already"), "season.open", CLERK, SEASON),
    "unknown award": Mistake(("level", "CITY_FLAG"), "award.decide", CITY, GRANTED | {"level": "X"}),
    "rating in lower case": Mistake(
        ("level", "EXCELLENT"), "party-rating.record", PARTY, RATED | {"level": "good"}
    ),
}  # fmt: skip


def test_every_code_has_a_sentence():
    kinds = {kind.name for kind in (*problems.KINDS.values(), problems.CLOCK)}
    assert BY_CODE.keys() == {*get_args(FaultCode), *kinds}


@pytest.mark.parametrize("name", MISTAKES)
def test_the_english_tells_what_is_wrong(year, name):
    problem = MISTAKES[name].answer(year)
    for fact in MISTAKES[name].tells:
        assert re.search(fact, problem["detail_en"], re.IGNORECASE), problem
    assert "only in Vietnamese" not in problem["detail_en"]
    assert all(error["says_en"] in problem["detail_en"] for error in problem.get("errors", ()))


def test_accept_language_changes_nothing(year):
    mistake = MISTAKES["too many points"]
    plain, english = mistake.answer(year), mistake.answer(year, accept_language="en")
    assert plain | {"request_id": ""} == english | {"request_id": ""}


@pytest.mark.parametrize("given", [{"points": "-10"}, {"points": "401"}, {"delta": "-10"}])
def test_a_difference_is_told_that_points_are_the_new_points(year, given):
    assert "new points, not the difference" in adjusting(**given).answer(year)["detail_en"]


def test_an_unknown_season_is_told_the_seasons_that_exist(year):
    paths = CARD, "/v1/seasons/2024/units/PX03/eligibility"
    problems = [year.again().get(path.replace("2024", "2025")).json() for path in paths]
    for problem in (*problems, MISTAKES["unknown season"].answer(year)):
        assert "no season 2025. Seasons in this ledger: 2024." in problem["detail_en"]


def test_a_misspelt_field_gets_the_nearest_name(year):
    assert MISTAKES["misspelt field"].answer(year)["errors"][0]["expected"] == ["documents"]


def test_a_grant_against_the_rules_is_recorded_with_a_notice_that_names_the_rule(year):
    verdicts = year.again().get("/v1/seasons/2024/units/PX03/eligibility").json()["verdicts"]
    findings = next(v["findings"] for v in verdicts if v["requested"] == "CITY_FLAG")
    finding = next(f for f in findings if f["effect"] == "EXCLUDES")
    [notice], [english] = year.granted["notices"], year.granted["notices_en"]
    assert f"{finding['says']} ({finding['clause']})" in notice
    assert f"party rating excludes the unit (clause {finding['clause']})" in english


def test_a_refused_award_gets_no_such_notice(year):
    refused = GRANTED | {"outcome": "REFUSED", "level": "CITY_MERIT"}
    answer = send(year.again(), "award.decide", CITY, refused).json()
    assert answer["notices"] == answer["notices_en"] == []


@pytest.mark.resting
def test_every_question_about_a_year_that_was_typed_later_points_to_valid_on(year):
    codes = {"season": "2024", "unit": "PX03", "cluster": "C1", "dispute": "D1"}
    asked = [
        path.format(**codes)
        for path, methods in year.again().app.openapi()["paths"].items()
        if {"as_of", "valid_on"}
        <= {p["name"] for p in methods.get("get", {}).get("parameters", ())}
        and {*re.findall(r"{(\w+)}", path)} <= codes.keys()
    ]
    answers = {path: year.get(f"{path}?as_of=2024-12-10") for path in asked}
    missed = {
        path: answer.json()
        for path, answer in answers.items()
        if answer.status_code == 404 and year.get(f"{path}?valid_on=2024-12-20").status_code == 200
    }
    assert CARD in missed
    silent = {
        path: problem["detail"]
        for path, problem in missed.items()
        if not ("valid_on" in problem["detail"] and "valid_on" in problem["detail_en"])
    }
    assert not silent, json.dumps(silent, ensure_ascii=False)


@pytest.mark.parametrize("parameter", ["as_of", "valid_on"])
def test_a_malformed_point_in_time_is_told_its_format(year, parameter):
    english = year.again().get(f"{CARD}?{parameter}=yesterday").json()["detail_en"]
    assert re.search(rf"{parameter}.* like \d{{4}}-\d\d-\d\d", english)


def test_valid_on_is_not_advised_where_it_cannot_help(year):
    for path in f"{CARD}?valid_on=2024-06-01", f"{CARD.replace('PX03', 'X')}?as_of=2024-12-10":
        assert "valid_on" not in year.again().get(path).json()["detail_en"]


@pytest.mark.parametrize("protocol", range(pickle.HIGHEST_PROTOCOL + 1))
def test_the_english_survives_collecting_copying_and_pickling(protocol):
    faults = Faults()
    for field in "ab":
        faults.add(Refused(both("sai", "It is wrong.")), field)
    with pytest.raises(Refused) as raised:
        faults.refuse()
    refusal = copy.deepcopy(pickle.loads(pickle.dumps(raised.value, protocol)))  # noqa: S301
    assert [(f.says, english_of(f.says)) for f in refusal.errors] == [("sai", "It is wrong.")] * 2


def test_a_series_of_acts_keeps_the_english(year):
    series = ActSeries(year.ledger, Actor(person="p-truong", body="PX01", role=Role.HEAD))
    with pytest.raises(Refused) as raised:
        series.put("scorecard.open-review", season="2024", unit="PX03")
    assert "review is completed" in in_english(raised.value.errors[0])
