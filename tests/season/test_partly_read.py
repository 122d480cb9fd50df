"""Acts read in part, over all acts: the rules refuse nothing that was right.

Every act that a seeded season takes is judged again with each part of its body unreadable, one at a
time, and with each field under a wrong name. All else in it is right, so no rule may refuse it.
"""

import json
from collections.abc import Iterator
from copy import deepcopy
from typing import Any

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.partial_validation import further_errors, prerequisite_fields
from ledger.kernel.actors import Actor, Role
from ledger.kernel.json_input import validation_errors
from tests.season import playing
from tests.season.test_misspelt import taken
from tests.season.walking import play

UNREADABLE = {"không": "đọc được"}


def parts(value: Any, way: tuple[Any, ...] = ()) -> Iterator[tuple[Any, ...]]:
    """Yield the way to every part of a body."""
    steps = value.items() if isinstance(value, dict) else ()
    for step, part in enumerate(value) if isinstance(value, list) else steps:
        yield (*way, step)
        yield from parts(part, (*way, step))


def spoiled(body: Any, way: tuple[Any, ...], *, misnamed: bool) -> Any:
    """Return a body with a part of it unreadable, or under a wrong name."""
    sent = deepcopy(body)
    holder = sent
    for step in way[:-1]:
        holder = holder[step]
    if misnamed:
        holder[f"{way[-1]}_x"] = holder.pop(way[-1])
    else:
        holder[way[-1]] = UNREADABLE
    return sent


def said(ledger: Any, act: Any, sent: Any) -> dict[tuple[Any, ...], str]:
    """Return what the rules say of the rest, by the place of which they say it."""
    person, of, role = act.by
    wrong = [e["loc"] for e in validation_errors(ACTIONS[act.name].body, sent, json.dumps(sent))]
    assert wrong, sent
    by = Actor(person=person, body=of, role=Role(role))
    refused = further_errors(ledger, act.name, act.path, sent, wrong, by=by)
    return {fault.path: fault.says for fault in refused.errors} if refused else {}


def untrue(stands: Any, seed: int, monkeypatch: pytest.MonkeyPatch) -> list[Any]:
    """Return what was said of the acts of a season besides what was wrong with them."""
    tried: set[Any] = set()
    found: list[Any] = []
    told = playing.told

    def trying(ledger: Any, act: Any) -> Any:
        if not taken(ledger, act, act.body):
            return told(ledger, act)
        model = ACTIONS[act.name].body
        body = model(**act.body, on=act.on).model_dump(mode="json", exclude_unset=True)
        for way in [way for way in parts(body) if (act.name, *way) not in tried]:
            tried.add((act.name, *way))
            besides = said(ledger, act, spoiled(body, way, misnamed=False))
            if isinstance(way[-1], str) and way[0] not in prerequisite_fields(model):
                besides |= said(ledger, act, spoiled(body, way, misnamed=True))
                besides.pop(way, None)  # that the field is missing is true
            found.extend((act.name, way, *one) for one in besides.items())
        return told(ledger, act)

    monkeypatch.setattr(playing, "told", trying)
    with stands() as stand:
        for _ in play(stand, seed, 150):
            pass
    assert len(tried) > 200
    return found


@pytest.mark.parametrize("seed", range(20))
@pytest.mark.resting
def test_of_an_act_that_was_right_only_what_cannot_be_read_is_refused(stands, monkeypatch, seed):
    assert untrue(stands, seed, monkeypatch) == []
