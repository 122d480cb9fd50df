"""Correct or void a recorded event by its position, as its form would."""

from ledger.acts.correcting.in_place import entry_at
from ledger.acts.correcting.requests import acts_that_record, request_of, values_for_model
from tests.season.oracle import Put
from tests.season.playing import told


def read_back(ledger, position):
    """Return the act that would record an event again, by its typist."""
    entry = entry_at(ledger, position)
    action, first = acts_that_record(entry)[0], entry[0]
    known = request_of(ledger, action, entry)
    body = values_for_model(action.body, known)
    body |= {k: v for k in ("on_behalf_of", "represented", "source") if (v := getattr(first, k))}
    path = {name: known[name] for name in action.parameters}
    by = first.by.person, first.by.body, first.by.role.value
    return Put(action.name, path, body, by, body.pop("on", None))


def accepted(ledger, act):
    events, *_, says = told(ledger, act)
    assert events, says
    return events


def correct(ledger, position, line=None, **right):
    """Return the events of a correction; `line` has the right fields of the entry's first row."""
    act = read_back(ledger, position)
    for name, value in right.items():
        (act.path if name in act.path else act.body)[name] = value
    if line:
        next(v for v in act.body.values() if type(v) is list and v)[0].update(line)
    act.body["corrects"] = {"position": position, "reason": "gõ nhầm", "keep_stated": False}
    return accepted(ledger, act)


def void(ledger, position, by):
    """Return the events that declare an act an error; a correction is undone so."""
    body = {"reason": "ghi nhầm", "along": "ACT"}
    return accepted(ledger, Put("event.declare-error", {"position": position}, body, by, None))
