"""What goes on in a notified season until the search begins: disagreements, or granted awards.

Each also leaves things half done, since most kinds of acts go on from another.
"""

from collections.abc import Callable, Sequence
from datetime import date
from functools import partial
from hashlib import sha256
from typing import Any

from bench.invented.honest import LEAVES, MOST
from bench.invented.playing import SEASON
from bench.season import ADMIN, STANDING, person
from ledger.acts.act import ACTIONS
from ledger.aggregates.scorecard import Scorecard
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.questions.scoring.standings import standings
from tests.season.oracle import Put
from tests.season.playing import told
from tests.season.world import paper

FIRST, YESTERDAY = date(2024, 1, 1), date(2024, 12, 19)
COUNCIL = Actor(person="hoi-dong", body="HDTDKT", role=Role.COUNCIL)
OFFICE = Actor(person="van-phong", body="VP", role=Role.OFFICE)
DISTRICT = Actor(person="uy-ban", body="UBND", role=Role.DISTRICT)
BODIES = CITY, INSPECTORATE, PARTY, _ = tuple(
    Actor(person=f"can-bo-{n}", body=f"CQ{n}", role=role)
    for n, role in enumerate(("CITY", "INSPECTORATE", "PARTY_ORG_COMMITTEE", "PARTY_INSPECTION"))
)
INSPECTOR = Actor(person="giam-sat", body=INSPECTORATE.body, role=Role.INSPECTOR)


def of_unit(unit: str, role: Role = Role.MEMBER) -> Actor:
    return Actor(person=person(unit), body=unit, role=role)


def who(by: Actor) -> tuple[str, str, str]:
    return by.person, by.body, by.role.value


def composed(name: str, by: Actor, on: date | None, /, **known: Any) -> Put:
    """Return an act with as much of what is known as its path and its body take."""
    action = ACTIONS[name]
    path = {part: ({"season": SEASON} | known)[part] for part in action.parameters}
    body = {k: v for k, v in known.items() if k in action.body.model_fields and k not in path}
    return Put(name, path, body, who(by), on)


def _record(ledger: Ledger, name: str, by: Actor, /, **known: Any) -> int:
    usual = {"document": paper(1000 + ledger.journal.head()[0]), "reason": "theo hồ sơ"}
    events, *_, says = told(ledger, composed(name, by, YESTERDAY, **usual | known))
    assert events, f"{name}: {says}"
    return events[0].position


def appoint_inspector(ledger: Ledger) -> None:
    _record(ledger, "role.grant", ADMIN, from_day=FIRST, **dict(INSPECTOR))


def dispute(ledger: Ledger, cluster: str, units: Sequence[str]) -> None:
    """Record disagreements at each stage, and a cluster's other open business."""
    put, head = partial(_record, ledger, cluster=cluster), of_unit(units[0], Role.HEAD)
    for n, unit in enumerate(units[1:5]):
        code, seen = f"YK-{unit}", ledger.state(Scorecard, SEASON, unit).figures("AGREED")["I.3"]
        about = (
            {"kind": "SCORE", "criterion": "I.3", "claimed": seen - 1}
            if n < 3
            else {"kind": "RANKING"}
        )
        entered = {"on_behalf_of": unit, "represented": "MEMBER", "source": paper(20 + n)}
        by, how = (STANDING, entered) if n == 1 else (of_unit(unit), {})
        put("dispute.raise", by, code=code, unit=unit, **about, **how)
        if n:
            put("dispute.escalate", head, dispute=code)
    put("dispute.decide", COUNCIL, dispute=code, outcome="STANDS", reasons="đã xem")
    _scrutinise(put, units)
    for unit in units[:2]:
        put("scorecard.request-explanation", head, unit=unit, criterion="I.4")
    put("scorecard.explain", of_unit(unit), unit=unit, criterion="I.4", explanation="đã làm đủ")
    put("scorecard.open-review", head, unit=units[-1])
    for by in (head, STANDING) if len(units) % 2 else ():  # one cluster has these still to do
        theirs = (code for code, leaf in LEAVES.items() if leaf["scored_by"] == by.role)
        put(
            "cluster.score",
            by,
            lines=[{"unit": units[-1], "criterion": c, "points": MOST[c] / 2} for c in theirs],
        )
    put(
        "cluster.delegate",
        head,
        deputy=units[1],
        from_day=YESTERDAY,
        to_day=date(2024, 12, 25),
        scope="rà soát",
        season=SEASON,
    )
    put("meeting.propose", head, meeting=f"{cluster}-HN", kind="YEAREND", on_day=date(2024, 12, 24))
    put("meeting.hold", head, meeting=f"{cluster}-HOP", kind="PREPARATORY", chair=units[0],
        present=units[:-1], minutes=paper(30))  # fmt: skip
    for by in (head, STANDING):
        put("calendar.issue-address", by, secret_sha256=secret_of(cluster, by))
    batch, unit = f"2024-12-{cluster[-1]}", units[3]
    rebuke = {"code": "VB", "kind": "PHE_BINH", "units": [unit]}
    rebuke["document"] = paper(40 + len(units), date="2024-12-12")
    put(
        "reprimand.forward",
        OFFICE,
        batch=batch,
        month="2024-12",
        documents=[rebuke],
        adds_units=True,
    )
    seen = ledger.state(Scorecard, SEASON, unit).figures("AGREED")["P.1"]
    put("scorecard.apply-reprimand", head, unit=unit, batch=batch, document="VB", criterion="P.1",
        points=seen - 5, seen=seen)  # fmt: skip
    put("reprimand.withdraw", OFFICE, batch=batch, code="VB")
    put = partial(put, unit=units[4])
    put("conduct.find-shortcoming", COUNCIL, code="HC", kind="LIMITATION", ground="có hạn chế")
    put(
        "conduct.replace-condition",
        COUNCIL,
        unit=units[-1],
        code="TT2",
        level="GOOD",
        assessed_by="UBND",
    )
    put("matter.open", INSPECTORATE, code="XM", kind="PRESS_VERIFIED", body="Thanh tra")
    for code in ("KP", "NL"):
        put(
            "conduct.open-inspection",
            INSPECTORATE,
            code=code,
            body="Thanh tra",
            signs_of_violation=True,
        )
    put(
        "conduct.conclude-inspection", INSPECTORATE, inspection="KP", outcome="REMEDIATION_REQUIRED"
    )
    put = partial(put, on_behalf_of=CITY.body, person="n-1")
    put("conduct.approve-exception", STANDING, inspection="NL", authority="UBND Thành phố")
    put("conduct.record-discipline", STANDING, code="KL", form="WARNING", leader=True)
    put("conduct.record-prosecution", STANDING, code="KT", stage="INVESTIGATION")


def secret_of(cluster: str, by: Actor) -> str:
    return sha256(f"{cluster} {by.body}".encode()).hexdigest()


def grant(ledger: Ledger, cluster: str, units: Sequence[str]) -> None:
    """Grant three flags where two may be: one with too few votes, one during an inspection."""
    put = partial(_record, ledger, cluster=cluster, level="CITY_FLAG")
    first, second, third, fourth, *_ = (r.unit for r in standings(ledger, SEASON, cluster).rows)
    head, votes = of_unit(units[0], Role.HEAD), {first: 9, second: 6, third: 8}
    _scrutinise(put, [units[0], third])
    put("cluster.verify-scores", STANDING, units=[*votes, fourth])
    for unit in votes:
        put("award.nominate", head, unit=unit, meeting=f"{cluster}-TONG-KET")
    results = [{"unit": unit, "in_favour": n, "against": 9 - n} for unit, n in votes.items()]
    put("award.record-ballot", STANDING, members=9, present=9, results=results)
    put("award.receive-file", STANDING, unit=fourth, level="CITY_MERIT", items=[])
    put("award.propose", COUNCIL, unit=fourth, level="CITY_MERIT")
    for n, unit in enumerate(votes):
        by, how = (STANDING, {"on_behalf_of": CITY.body}) if n else (CITY, {})
        at = put("award.decide", by, unit=unit, outcome="GRANTED", **how)
        complaint = {"code": f"KN-{unit}", "complaint": f"KN-{unit}", "content": "không nhất trí"}
        put(
            "complaint.receive",
            of_unit(unit),
            unit=unit,
            against=at,
            known_on=YESTERDAY,
            **complaint,
        )
        for step in ("complaint.accept", "complaint.decide")[:n]:
            put(step, CITY, found="WRONG", effect="STANDS", reasons="đã xác minh", **complaint)
    seen = ledger.state(Scorecard, SEASON, second).figures("AGREED")["I.3"]
    put("scorecard.determine", COUNCIL, unit=second,
        lines=[{"criterion": "I.3", "points": seen - 1, "seen": seen}])  # fmt: skip
    put("person.name", STANDING, council=COUNCIL.body, person=f"n-{cluster}", name="Lê Văn Mẫu")


def _scrutinise(put: Callable[..., int], units: Sequence[str]) -> None:
    """Record an inquiry to the first unit, and an inspection of the second."""
    put("inquiry.ask", INSPECTOR, unit=units[0], question="Căn cứ nào?")
    put("conduct.open-inspection", INSPECTORATE, unit=units[1], code="TT", body="Thanh tra",
        signs_of_violation=True)  # fmt: skip
