"""Dated papers about unit A, and what the ledger tells of their conflicts."""

from contextvars import ContextVar
from datetime import date
from typing import Any, NamedTuple, get_args

from ledger.acts.act import ACTIONS
from ledger.acts.rehearsal import rehearse
from ledger.aggregates.scorecard import Layer
from ledger.kernel.actors import Actor
from ledger.questions.awarding.ground_conflicts import ConflictCode
from ledger.questions.working_year.calendar import findings_of_season
from tests.acts.conftest import (
    CITY,
    COUNCIL,
    DISTRICT,
    HEAD,
    INSPECTORATE,
    OFFICE,
    PARTY,
    STANDING,
    UNITS,
    A,
    member,
)
from tests.regulations.ward import PROVINCE, under
from tests.season.inserting import card_before_paper

B, C = UNITS[3:5]
TODAY = date(2025, 7, 1)
KNOWN = {
    "season": "2024", "unit": A, "cluster": "C1", "organisation": f"DB-{A}", "level": "CITY_FLAG",
    "rated_by": "Quận ủy", "dispute": "YK", "reason": "đã xem xét",
}  # fmt: skip
"""What an act is given if it has such a field, and its entry says nothing else."""
PAPER_DAY = ContextVar("day", default=None)
"""The day of the paper that is being filled in."""


def dec(day):
    return date(2024, 12, day)


def paper(day):
    """Return the document of a day, whose number no other day's has."""
    return {"printed": f"Quyết định số {day:1%m%d}/QĐ", "date": day} if day else {"printed": "Thư"}


class Entry(NamedTuple):
    """An act to be put on some day. A value that is a function is read from the office then."""

    act: str
    by: Actor
    given: dict[str, Any]

    def but(self, **other):
        return self._replace(given=self.given | other)

    def fields(self, office, day):
        action = ACTIONS[self.act]
        names = {*action.parameters, *action.body.model_fields}
        known = KNOWN | {"document": paper(day)}
        given = {name: known[name] for name in names & {*known}} | self.given
        PAPER_DAY.set(day)
        return {name: value(office) if callable(value) else value for name, value in given.items()}

    def put(self, office, day=None):
        return office.put(self.act, self.by, day, **self.fields(office, day))

    def rehearse(self, office, day=None):
        action, fields = ACTIONS[self.act], self.fields(office, day)
        path = {name: str(fields.pop(name)) for name in action.parameters}
        body = action.body.model_validate({"on": day, **fields})
        return rehearse(office.stand.ledger, self.act, path, body, by=self.by)


def entry(act, by, /, **given):
    return Entry(act, by, given)


def figure(office, criterion="I.3"):
    card = card_before_paper(office.stand.ledger, "2024", A, PAPER_DAY.get())
    return card.figure(criterion, Layer.COUNCIL)


def void(position):
    return entry("event.declare-error", STANDING, position=position, along="ACT")


def rate(level, unit=A, **other):
    told = {"organisation": f"DB-{unit}", "status": "OFFICIAL", "as_of": "2024-11-30"}
    return entry("party-rating.record", PARTY, level=level, **told | other)


def revise(seen, level):
    return entry("party-rating.revise", PARTY, seen=seen, level=level)


def guide(number):
    quotas = [{"cluster": "C1", "level": "CITY_FLAG", "number": number}]
    return entry("guidance.issue", DISTRICT, quotas=quotas)


def adjust(points):
    told = {"criterion": "I.3", "seen": figure, "documents": [paper(None)]}
    return entry("scorecard.adjust", HEAD, points=points, **told)


def determine(points, criterion="I.3"):
    def lines(office):
        return [{"criterion": criterion, "points": points, "seen": figure(office, criterion)}]

    return entry("scorecard.determine", COUNCIL, lines=lines)


def forward(*documents, batch="T12"):
    """Return a batch of reprimands with the codes VB0, VB1 and so on."""
    told = {"kind": "PHE_BINH", "units": [A]}
    rows = [{"code": f"VB{n}", "document": one, **told} for n, one in enumerate(documents)]
    return entry("reprimand.forward", OFFICE, batch=batch, month="2024-12", documents=rows)


def deduct(n, batch="T12"):
    return entry(
        "scorecard.apply-reprimand", HEAD, batch=batch, document=f"VB{n}", criterion="I.3",
        seen=figure, points=lambda office: (figure(office) or 75) - 5,
    )  # fmt: skip


def certify(unit, to):
    told = {"organisation": f"DB-{unit}", "units": [to], "certified_by": "Quận ủy"}
    return entry("party-rating.certify-coverage", PARTY, **told)


def discipline(form="DISMISSAL", **other):
    told = {"code": "KL", "form": form, "leader": True, "person": "x-1", "on_behalf_of": "UBQ"}
    return entry("conduct.record-discipline", STANDING, **told | other)


def assess(level):
    return entry(
        "conduct.replace-condition",
        COUNCIL,
        code=f"TD-{level[0]}",
        level=level,
        assessed_by="UBND quận",
    )


GRANT = entry("award.decide", CITY, outcome="GRANTED")
CANCEL = entry("award.cancel", CITY, ground="FRAUD")
UNRATE = entry("party-rating.cancel", PARTY)
WITHDRAW = entry("reprimand.withdraw", OFFICE, batch="T12", code="VB0")
INSPECT = entry(
    "conduct.open-inspection",
    INSPECTORATE,
    code="TT",
    body="Thanh tra quận",
    signs_of_violation=True,
)
PROSECUTE = entry(
    "conduct.record-prosecution",
    STANDING,
    code="KT",
    stage="PROSECUTED",
    person="x-1",
    on_behalf_of="UBQ",
)
CONFERENCE = entry(
    "meeting.hold", HEAD, meeting="TK", kind="YEAREND", chair=HEAD.body, present=UNITS
)
NOMINATE = entry("award.nominate", HEAD, meeting="TK")


def open_findings(ledger, *codes, season="2024", as_of=None):
    """Return the open findings with some codes; without any, those on conflicts."""
    found = findings_of_season(ledger, season, as_of=as_of).findings
    return [f for f in found if f.finding in (codes or get_args(ConflictCode)) and not f.cured_on]


CONDITION = "KHONG-DANG-KY"


def graded(office):
    """Open 2026 under a regulation with grades and a condition; A has 95 points of 100."""
    condition = f'clause = "4.2"\ncode = "{CONDITION}"\nname = "không đăng ký"\nexcludes = true'
    text = f"{PROVINCE}\n[[conditions]]\n{condition}\n"
    table = [{"code": "1", "name": "Nhiệm vụ", "max": "100", "type": "graded", "scored_by": "SELF"}]
    of = under(office.stand, text, table).of(A)
    office.put("scorecard.submit", member(A), lines=[{"criterion": "1", "points": "95"}], **of)
    for act, by in ("open-review", HEAD), ("complete-review", HEAD), ("verify", STANDING):
        office.put(f"scorecard.{act}", by, **of)
