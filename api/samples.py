"""Sample requests of the main acts, which `/openapi.json` shows.

Sent in their order to a new ledger, they set up a season and record a score's whole story. They
name no `on`, so they work on any day.
"""

from typing import Any, NamedTuple

from ledger.acts.act import ACTIONS

FOUNDED_BY = "thidua init demo:PNV --clerk --from 2024-01-01"
"""The command that makes their ledger. One person plays every role, so one token is enough."""


class _Sample(NamedTuple):
    says: str
    acting_as: str
    act: str
    body: dict[str, object]


_CODES = {
    "person": "demo", "season": "2024", "cluster": "C1", "group": "ALL", "unit": "PA",
    "batch": "2024-11", "organisation": "DB-PA", "dispute": "D1",
}  # fmt: skip
"""What the samples have in their paths."""
_CLERK, _HEAD, _WARD, _COUNCIL = "PNV:STANDING_BODY", "PB:HEAD", "PA:MEMBER", "HDTDKT:COUNCIL"
_CITY, _OFFICE, _PARTY = "TP:CITY", "VP:OFFICE", "BTC:PARTY_ORG_COMMITTEE"
_SINCE = {"from_day": "2024-01-01"}
_DECIDED = {**_SINCE, "document": {"printed": "Decision 1"}}
_LEAF = {"type": "graded", "scored_by": "SELF"}
_WARDS = {"PA": "Ward A", "PB": "Ward B"}
_BODIES = {
    "TP": ("City", "CITY"),
    "VP": ("District office", "OFFICE"),
    "BTC": ("Party organising committee", "PARTY_ORG_COMMITTEE"),
    "QU": ("District party committee", "PARTY_COMMITTEE"),
}
_GRANTED = (_COUNCIL, _CITY, _OFFICE, _PARTY, _WARD, "PB:MEMBER")

_SAMPLES = (
    *(_Sample(f"Register: {name}", _CLERK, "body.register",
              {"code": code, "name": name, "kind": kind, **_SINCE})
      for code, (name, kind) in _BODIES.items()),
    *(_Sample(f"Register {name}", _CLERK, "unit.register", {"code": code, "name": name, **_SINCE})
      for code, name in _WARDS.items()),
    *(_Sample(f"Let the person act as {held}", "PNV:ADMIN", "role.grant",
              dict(zip(("body", "role"), held.split(":"), strict=True), **_SINCE))
      for held in _GRANTED),
    _Sample("Establish a cluster", _CITY, "cluster.establish",
            {"code": "C1", "name": "Cluster 1", "kind": "CUM", "council": "HDTDKT", **_DECIDED}),
    *(_Sample(f"Admit {name}", _CITY, "cluster.admit", {"unit": code, **_DECIDED})
      for code, name in _WARDS.items()),
    _Sample("Register a party organisation", _PARTY, "party-organisation.register",
            {"code": "DB-PA", "name": "Party branch of Ward A", "managed_by": "QU", **_SINCE}),
    _Sample("Its rating counts for Ward A", _PARTY, "party-organisation.cover",
            {"unit": "PA", **_SINCE}),
    _Sample("Open a season", _CLERK, "season.open",
            {"code": "2024", "name": "Year 2024", "kind": "CALENDAR", "council": "HDTDKT",
             "starts_on": "2024-01-01", "ends_on": "2024-12-31", "regulation": "ha-dong-2024"}),
    _Sample("Ward B heads the cluster", _COUNCIL, "cluster.assign-leadership",
            {"unit": "PB", "role": "HEAD", "season": "2024", **_SINCE}),
    _Sample("Issue criteria; this regulation asks for 1000 points", _HEAD, "criteria.issue",
            {"criteria": [{"code": "I", "name": "Public services", "max": "600", **_LEAF},
                          {"code": "II", "name": "Reporting", "max": "400", **_LEAF}]}),
    _Sample("Ward A scores itself 930", _WARD, "scorecard.submit",
            {"lines": [{"criterion": "I", "points": "560"}, {"criterion": "II", "points": "370"}]}),
    _Sample("The head opens the review", _HEAD, "scorecard.open-review", {}),
    _Sample("The head cuts 30 points", _HEAD, "scorecard.adjust",
            {"criterion": "I", "seen": "560", "points": "530", "reason": "Evidence is missing.",
             "documents": [{"printed": "Review note 4"}]}),
    _Sample("The office sends a reprimand", _OFFICE, "reprimand.forward",
            {"month": "2024-11",
             "documents": [{"code": "R1", "kind": "PHE_BINH", "units": ["PA"],
                            "document": {"printed": "Reprimand 412", "date": "2024-11-05"}}]}),
    _Sample("The head deducts 10 points for it", _HEAD, "scorecard.apply-reprimand",
            {"batch": "2024-11", "document": "R1", "criterion": "II", "amount": "10"}),
    _Sample("The review is complete", _HEAD, "scorecard.complete-review", {}),
    _Sample("The party organisation is rated", _PARTY, "party-rating.record",
            {"level": "EXCELLENT", "status": "OFFICIAL", "rated_by": "District party committee",
             "as_of": "2024-11-30", "document": {"printed": "Notice 88"}}),
    _Sample("Ward A disagrees with the cut", _WARD, "dispute.raise",
            {"code": "D1", "kind": "SCORE", "unit": "PA", "criterion": "I", "claimed": "560",
             "reason": "The evidence was sent in time."}),
    _Sample("The head takes it to the council", _HEAD, "dispute.escalate",
            {"reason": "The cluster did not agree."}),
    _Sample("The council gives 20 points back", _COUNCIL, "dispute.decide",
            {"effects": [{"unit": "PA", "criterion": "I", "seen": "530", "points": "550"}],
             "reasons": "One target was proven.", "document": {"printed": "Decision 5"}}),
)  # fmt: skip


def samples_of(act: str) -> dict[str, Any] | None:
    """Return an act's samples as part of its operation in OpenAPI; None if it has none."""
    examples = {}
    for step, sample in enumerate(_SAMPLES, start=1):
        if sample.act == act:
            path = f"/v1/{ACTIONS[act].path.format(**_CODES)}"
            examples[f"step-{step:02}"] = {
                "summary": f"Step {step}. {sample.says}",
                "description": f"`POST {path}` with `Acting-As: {sample.acting_as}`, after the "
                f"earlier steps on a ledger made by `{FOUNDED_BY}`.",
                "value": sample.body,
                "x-path": path,
                "x-acting-as": sample.acting_as,
            }
    content = {"application/json": {"examples": examples}}
    return {"requestBody": {"content": content}} if examples else None
