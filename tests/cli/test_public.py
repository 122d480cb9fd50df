"""The Python API: its signatures stay, and the projection of its page works."""

import inspect
import re
from datetime import date
from pathlib import Path

import psycopg
import pytest

from ledger import public
from ledger.aggregates.scorecard import CriterionAdjusted, Scorecard
from tests.journal.putting import UNDER, adjust
from tests.opening import KEY

PAGE = (Path(__file__).parents[2] / "docs/python.md").read_text("utf-8")
CARD = {"season": "2024", "unit": "PX03"}
HEAD = public.Actor(person="p-truong", body="PX01", role=public.Role.HEAD)
UNIT = public.Actor(person="p-donvi", body="PX03", role=public.Role.MEMBER)
AT = "*, as_of=None, valid_on=None"
SIGNATURES = {
    "open_ledger": "settings=None, *, write=False",
    "put": "ledger, act, path, body, *, by, key=None, version=None",
    "verify": "settings=None, *, policy=None",
    "rebuild": "settings=None",
    "sign_log": "settings=None",
    "temporary_ledger": "admin, *, council, from_day",
    "check_bundle": "data, asked",
    "scorecard": f"ledger, season, unit, {AT}",
    "explanation": f"ledger, season, unit, criterion=None, {AT}",
    "history": f"ledger, season, unit, {AT}",
    "standings": f"ledger, season, cluster, {AT}",
    "eligibility": f"ledger, season, unit, {AT}",
    "unit_result": f"ledger, season, unit, {AT}",
    "award_register": f"ledger, season, {AT}",
    "calendar": f"ledger, season, cluster, {AT}",
    "findings_of_season": f"ledger, season, {AT}",
    "findings_of_cluster": f"ledger, season, cluster, {AT}",
    "findings_of_unit": f"ledger, season, unit, {AT}",
    "signals": f"ledger, season, {AT}, cluster=None",
    "disputes": "ledger, season, *, state=None, turn=None, cluster=None, code=None, as_of=None, valid_on=None",
    "dispute": f"ledger, season, code, {AT}",
    "reprimands": "ledger, season, *, cluster=None, unit=None, as_of=None, valid_on=None",
    "events": "ledger, *, after=0, limit=100, as_of=None, valid_on=None, stream=(), stream_prefix=(), topic=(), resume=None, facts=False",
    "event": f"ledger, position, {AT}",
    "feed": "ledger, name, *, after=0, limit=1000, cursor=None, as_of=None, season=None, cluster=None, unverified=False",
    "search": "ledger, asked, *, as_of=None",
    "what_if": "ledger, scenario",
    "application_of": "ledger, *, whole=False",
    "csv_lines": r"rows, delimiter=',', line_end='\r\n'",
    "version_of": "ledger, event",
}
CLASSES = {
    "Actor", "BundleFindings", "CannotRun", "Conflict", "Damaged", "Invalid", "Ledger", "LedgerError", "NotAllowed", "Receipt",
    "Refused", "Role", "Scenario", "Settings", "Stale", "Unknown", "VerificationResult", "VerifierInput",
    "Busy", "ClockWrong", "KeyUnusable", "ServerUnavailable", "Batch", "BatchProjection", "BatchRunner", "BatchView", "HistoryChanged",
    "LedgerApplication", "Recorded", "FactVersion",
}  # fmt: skip


def test_the_api_has_these_names_and_its_page_names_each():
    assert {*public.__all__} == {*SIGNATURES, *CLASSES}
    assert all(inspect.isclass(getattr(public, name)) for name in CLASSES)
    assert [name for name in public.__all__ if not re.search(rf"\b{name}\b", PAGE)] == []


@pytest.mark.parametrize("name", SIGNATURES)
def test_a_function_has_its_signature(name):
    signature = inspect.signature(getattr(public, name))
    bare = [p.replace(annotation=p.empty) for p in signature.parameters.values() if p.name != "to"]
    assert str(inspect.Signature(bare)) == f"({SIGNATURES[name]})"


@pytest.fixture
def configured(review, monkeypatch, tmp_path):
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path / "data"))
    monkeypatch.setenv("DATABASE_URL", review.stand.owner)
    monkeypatch.setenv("THIDUA_APP_URL", review.stand.service)
    monkeypatch.setenv("THIDUA_APP_KEY", KEY.text())
    return review


def test_the_projection_of_the_page_counts_each_event_once_across_restarts(
    configured, monkeypatch, capsys
):
    example = re.findall(r"```python\n(.*?)```", PAGE, re.DOTALL)[2]
    counted = "select body, count(*) from ledger.events, jsonb_extract_path_text("
    counted += "convert_from(state, 'UTF8')::jsonb, 'by', 'body') body where topic = %s group by 1"
    with psycopg.connect(configured.stand.owner, autocommit=True) as owner:
        monkeypatch.setenv("TEAM_URL", configured.stand.owner)
        for criterion in ("I.1", "I.2", None):
            exec(example, {})  # noqa: S102 — our own page
            assert capsys.readouterr().out == f"{configured.ledger.journal.head()[0]}\n"
            expected = owner.execute(counted, (CriterionAdjusted.topic,)).fetchall()
            assert owner.execute("select body, changes from changes").fetchall() == expected
            if criterion:
                change = adjust(criterion, "1.00")
                configured.ledger.journal.decide(
                    Scorecard, "scorecard/2024/PX03", change, under=UNDER
                )
        assert expected == [("PX01", 2)]
        owner.execute("drop table changes, changes_tracking")


def test_the_follower_of_the_page_prints_each_adjustment(configured, capsys):
    example = re.findall(r"```python\n(.*?)```", PAGE, re.DOTALL)[3]
    change = adjust("I.1", "1.00")
    act = configured.ledger.journal.decide(Scorecard, "scorecard/2024/PX03", change, under=UNDER)
    exec(example, {})  # noqa: S102 — our own page
    assert capsys.readouterr().out == f"{act.position} {act.events[0].facts.after}\n"


CHANGE = {
    "criterion": "I.1",
    "points": "370",
    "seen": "390",
    "on": date(2024, 12, 20),
    "reason": "Thiếu số liệu.",
}


@pytest.mark.parametrize(
    ("error", "says", "act", "path", "body", "by"),
    [
        (public.Unknown, "không có việc", "scorecard.adjst", CARD, CHANGE, HEAD),
        (public.Invalid, "season, unit", "scorecard.adjust", {"season": "2024"}, CHANGE, HEAD),
        (public.Invalid, "poinst", "scorecard.adjust", CARD, CHANGE | {"poinst": "1"}, HEAD),
        (public.Invalid, "points", "scorecard.adjust", CARD, CHANGE | {"points": 370.5}, HEAD),
        (public.Invalid, "set", "scorecard.adjust", CARD, CHANGE | {"points": {1}}, HEAD),
        (public.NotAllowed, "", "scorecard.adjust", CARD, CHANGE, UNIT),
        (public.NotAllowed, "", "scorecard.adjust", CARD | {"season": 2024}, CHANGE, UNIT),
        (public.Refused, "", "scorecard.adjust", CARD, CHANGE | {"points": "999"}, HEAD),
    ],
)
def test_a_wrong_act_is_a_ledger_error_and_records_nothing(
    configured, error, says, act, path, body, by
):
    with public.open_ledger(write=True) as ledger, pytest.raises(error) as answer:
        public.put(ledger, act, path, body, by=by)
    assert says in str(answer.value)
    assert configured.ledger.journal.head()[0] == configured.head


def test_a_ledger_that_does_not_exist_is_not_created(tmp_path, monkeypatch):
    monkeypatch.delenv("DATABASE_URL", raising=False)
    settings = public.Settings(THIDUA_DATA=tmp_path / "none", _env_file=None)
    with pytest.raises(public.CannotRun), public.open_ledger(settings, write=True):
        pass
    assert not (tmp_path / "none").exists()
