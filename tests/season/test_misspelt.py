"""Misspelt codes, over all acts: what an act names in the ledger or the regulation must be there.

Every act that a seeded season takes is judged again with each code in its body misspelt, one at a
time. Nothing is recorded by that.
"""

from collections.abc import Iterator
from copy import deepcopy
from typing import Any

import pytest
from pydantic import ValidationError

from ledger.acts.act import ACTIONS
from ledger.acts.dry_runs import ValidationPassed, validating_ledger
from ledger.acts.submitting import put
from ledger.kernel.actors import Actor, Role
from ledger.kernel.refusals import LedgerError
from tests.season import playing
from tests.season.walking import play

WRONG = "KHONG-CO"
ITS_OWN = "the code of what the act begins"
PERSON = "persons are named by references of the office's own; the ledger knows no list of them"

ANY = {
    "award.receive-file items": "until guidance names papers; tests/acts/test_misspelt.py",
    "body.register code": ITS_OWN,
    "body.reorganise new.code": ITS_OWN,
    "cluster.establish code": ITS_OWN,
    "cluster.introduce-leadership for_season": "the coming season may not be open yet",
    "complaint.receive code": ITS_OWN,
    "complaint.receive person": PERSON,
    "conduct.attribute code": ITS_OWN,
    "conduct.find-shortcoming code": ITS_OWN,
    "conduct.open-inspection code": ITS_OWN,
    "conduct.record-deep-review code": ITS_OWN,
    "conduct.record-deep-review person": PERSON,
    "conduct.record-discipline code": ITS_OWN,
    "conduct.record-discipline person": PERSON,
    "conduct.record-prosecution code": ITS_OWN,
    "conduct.record-prosecution person": PERSON,
    "conduct.replace-condition code": ITS_OWN,
    "council.establish code": ITS_OWN,
    "criteria.issue criteria.code": ITS_OWN,
    "dispute.raise code": ITS_OWN,
    "dispute.record-ballot votes.member": PERSON,
    "guidance.issue dossier_items.code": ITS_OWN,
    "matter.open code": ITS_OWN,
    "meeting.hold members": PERSON,
    "meeting.hold persons.member": PERSON,
    "party-organisation.register code": ITS_OWN,
    "reprimand.forward documents.code": ITS_OWN,
    "season.open code": ITS_OWN,
    "unit.register code": ITS_OWN,
    "unit.reorganise new.code": ITS_OWN,
}
"""The fields that may hold any code, with the reason."""


def codes(schema: Any, parts: Any, way: tuple[str, ...] = ()) -> Iterator[tuple[str, ...]]:
    """Yield the way to every code that a request's schema asks for."""
    if "$ref" in schema:
        schema = parts[schema["$ref"].rpartition("/")[2]]
    for one in schema.get("anyOf", ()):
        yield from codes(one, parts, way)
    for name, field in schema.get("properties", {}).items():
        yield from codes(field, parts, (*way, name))
    if "items" in schema:
        yield from codes(schema["items"], parts, way)
    if schema.get("type") == "string" and "A-Za-z" in schema.get("pattern", ""):
        yield way


def named_by(act: str) -> set[tuple[str, ...]]:
    schema = ACTIONS[act].body.model_json_schema()
    return set(codes(schema, schema.get("$defs", {})))


def misspell(given: Any, way: tuple[str, ...]) -> bool:
    """Misspell the last code that a way leads to; tell whether there is one."""
    if isinstance(given, list | tuple):
        return any(misspell(one, way) for one in reversed(given))
    name, *rest = way
    if not isinstance(given, dict) or not given.get(name):
        return False
    if rest:
        return misspell(given[name], tuple(rest))
    several = isinstance(given[name], list | tuple)
    given[name] = [*given[name][:-1], WRONG] if several else WRONG
    return True


def taken(ledger: Any, act: Any, body: dict[str, Any]) -> bool:
    """Tell whether the ledger would take an act with this body."""
    person, of, role = act.by
    by = Actor(person=person, body=of, role=Role(role))
    try:
        put(
            validating_ledger(ledger),
            act.name,
            act.path,
            ACTIONS[act.name].body(**body, on=act.on),
            by=by,
        )
    except ValidationPassed:
        return True
    except LedgerError, ValidationError:
        return False
    raise AssertionError("judging records nothing")


def silent(stands: Any, seed: int, monkeypatch: pytest.MonkeyPatch) -> set[str]:
    """Return the fields of a season's acts in which a code that names nothing was taken."""
    tried: dict[str, bool] = {}
    told = playing.told

    def trying(ledger: Any, act: Any) -> Any:
        bodies = {}
        for way in named_by(act.name):
            field = f"{act.name} {'.'.join(way)}"
            body = deepcopy(act.body)
            if field not in tried and field not in ANY and misspell(body, way):
                bodies[field] = body
        if bodies and taken(ledger, act, act.body):
            tried.update({field: taken(ledger, act, body) for field, body in bodies.items()})
        return told(ledger, act)

    monkeypatch.setattr(playing, "told", trying)
    for each in (seed, 1_000 + seed):  # a seed that leaves out many acts is followed by another
        if len(tried) <= 30:
            with stands() as stand:
                for _ in play(stand, each, 150):
                    pass
    assert len(tried) > 30
    return {field for field, accepted in tried.items() if accepted}


@pytest.mark.parametrize("seed", range(40))
@pytest.mark.resting
def test_no_act_takes_a_code_that_names_nothing(stands, monkeypatch, seed):
    assert silent(stands, seed, monkeypatch) == set()


def test_what_may_be_any_code_is_a_field_of_an_act():
    known = {f"{act} {'.'.join(way)}" for act in ACTIONS for way in named_by(act)}
    assert set(ANY) <= known
