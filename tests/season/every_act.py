"""A year with every act that can be corrected and every event that can be voided."""

from collections.abc import Callable
from contextlib import closing
from datetime import date
from functools import partial
from typing import NamedTuple

import pytest

from ledger.acts.submitting import put as submit
from ledger.aggregates.inquiry import Inquiries
from ledger.aggregates.overruling import Overrulings, ReadingOverruled
from ledger.aggregates.role_binding import AdministratorAppointed, RoleBinding
from ledger.journal.journal import Act, Mandate
from ledger.kernel.values import DocumentRef
from tests.acts import conftest as known
from tests.acts import typed_words
from tests.acts.conftest import CRITERIA, FIRST, PAPER, STANDING, A, Office, actor, lines
from tests.acts.typed_words import TODAY, Typist
from tests.opening import open_ledger
from tests.season.oracle import Put

FIRST_DAY = date.fromisoformat(TODAY)
X, Y, Z = OTHERS = "PX11", "PX12", "PX13"
HEAD, DEPUTY = actor(f"n-{X}", X, "HEAD"), actor(f"n-{Y}", Y, "DEPUTY")


class Step(NamedTuple):
    """What was recorded on a day; `again` records the same in another ledger."""

    today: date
    act: Put | None
    again: Callable
    events: tuple


def founding(put):
    put.usual |= {"cluster": "C2", "unit": X, "from_day": FIRST}
    put("cluster.establish", code="C2", name="Cụm hai")
    for unit in OTHERS:
        put("unit.register", code=unit, name=f"Phường {unit}")
        put("role.grant", person=f"n-{unit}", body=unit, role="MEMBER")
        put("cluster.admit", unit=unit)
        put("party-organisation.register", code=f"DB-{unit}", name=f"Đảng {unit}", managed_by="QU")
        put("party-organisation.cover", organisation=f"DB-{unit}", unit=unit)
    for leader in HEAD, DEPUTY:
        put("cluster.assign-leadership", unit=leader.body, role=leader.role, season="2024")
    put("person.name", person=f"n-{X}")
    put("council.keep-ledger-from", kept_from=FIRST)


def one_by_one(put):
    heads = partial(put, by=HEAD)
    heads("criteria.issue", criteria=CRITERIA, bonus_inside=True)
    heads("criteria.report", to=["COUNCIL"])
    heads("scorecard.miss", unit=Z)
    heads("scorecard.enter", unit=Z, lines=lines(I_1="370"), document=PAPER)
    for unit in X, Y:
        put("scorecard.submit", unit=unit, lines=lines(I_1=f"3{unit[-1]}0"), notes=[])
        heads("scorecard.open-review", unit=unit)
    heads("scorecard.adjust", points="70", seen="75", documents=[PAPER])
    put("cluster.confirm-changes", DEPUTY)
    for unit in OTHERS:
        heads("scorecard.complete-review", unit=unit)
    heads("cluster.notify-results", addressees=[{"kind": "UNIT", "code": u} for u in OTHERS])
    held = {"cluster": "C2", "chair": X, "present": OTHERS}
    heads("meeting.hold", meeting="TB2", kind="PREPARATORY", **held)
    heads("meeting.arrange", meeting="TB2", host=Y)
    heads(
        "meeting.detail-attendance",
        meeting="TB2",
        delegates=[{"unit": X, "came": ["SECTION"], "right": True}],
    )
    heads("cluster.agree-scores", meeting="TB2", cards=[{"unit": unit} for unit in OTHERS])
    heads("year.report-agreed-scores", meeting="TB2")
    put("scorecard.verify", unit=Z)
    rated = [{"organisation": f"DB-{unit}", "level": "EXCELLENT"} for unit in (Y, Z)]
    put("party-rating.record-all", ratings=rated, status="OFFICIAL", as_of="2024-11-30")
    put("party-rating.certify-coverage", organisation=f"DB-{Y}", units=[X], certified_by="QU")
    heads("meeting.hold", meeting="TK2", kind="YEAREND", **held)
    heads("cluster.introduce-leadership", unit=Y, role="HEAD", for_season="2025", meeting="TK2")
    votes = [{"unit": Z, "in_favour": 3}]
    heads("cluster.record-ballot", meeting="TK2", results=votes)
    heads("award.nominate", unit=Z, meeting="TK2")
    came = [{"unit": unit, "came": ["SECTION"]} for unit in (X, Y)]
    unvoted = {"unit": X, "level": "CITY_MERIT"}
    voted = unvoted | {"unit": Y, "in_favour": 1, "against": 2, "nominated": False}
    heads(
        "cluster.hold-conference", meeting="TK3", chair=X, minutes=PAPER, items=["PLEDGE_SIGNED"],
        attendance=[*came, {"unit": Z, "in_writing": True}], elected=[voted, unvoted],
        introduced=[{"unit": X, "role": "DEPUTY"}], for_season="2025",
    )  # fmt: skip
    days = {"first_day": TODAY, "last_day": "2024-12-31"}
    both = [{"unit": unit, "level": "CITY_MERIT"} for unit in (X, Y)]
    put("cluster.receive-files", lines=both)
    put("cluster.find-standards", lines=[both[0] | {"unmet": ["Có mô hình mới"]}, both[1]])
    put("cluster.publish-awards", lines=both, **days)
    put("award.find-standards", unit=Z)
    put("award.publish", unit=Z, **days)
    put("award.record-ballot", members=3, results=votes)
    granted = put("award.decide", unit=Z, outcome="GRANTED")
    put("complaint.receive", STANDING, unit=Z, against=granted)
    for step in "accept", "decide":
        put(f"complaint.{step}", known.CITY)
    put("complaint.send", known.CITY, addressees=[Z])


def afterwards(put):
    heads = partial(put, by=HEAD)
    put("dispute.raise", known.member(Y), kind="NOMINATION", unit=X, level="CITY_MERIT")
    heads("dispute.escalate", document=PAPER)
    put("dispute.decide", outcome="ACCEPTED", ballot={"members": 5, "votes_for": 5})
    put("dispute.raise", kind="RANKING", unit=Y)
    heads("dispute.escalate", document=PAPER)
    put(
        "dispute.decide",
        outcome="STANDS",
        voters_from=[Y],
        ballot={"members": 5, "votes_for": 5, "votes_against": 0},
    )
    heads("dispute.notify", addressees=[Y])
    notice = heads("cluster.notify-results", units=[Z], addressees=[{"kind": "UNIT", "code": Z}])
    put("award.flag-review", unit=Z, because_of=notice)
    put("conduct.open-inspection", unit=Z)
    put("conduct.conclude-inspection", unit=Z, outcome="REMEDIATION_REQUIRED")
    put("conduct.complete-remediation", unit=Z)
    for step in "record", "advance", "end":
        put(f"conduct.{step}-prosecution")


def reshaping(put):
    put("council.establish", code="HD2", name="Hội đồng hai", level="DISTRICT")
    for body in "B1", "B2", "B3":
        put("body.register", code=body, name=f"Phòng {body}", kind="STANDING_BODY")
    put("role.grant", person="r-1", body="HD2", role="COUNCIL")
    put("council.name-standing-body", actor("r-1", "HD2", "COUNCIL"), council="HD2", body="B3")
    put("body.bind", body="B1")
    put.usual["from_day"] = TODAY
    for kind, old, heir in ("body", "B1", "B2"), ("unit", Y, X):
        put(f"{kind}.rename", **{kind: old})
        part = {"predecessor": old, "successor": heir, "part": "một phần"}
        put(f"{kind}.reorganise", transfers=[part], continuing=[old])
    put("body.dissolve", body="B1", successors=["B2"])
    put("cluster.rename", name="Cụm mới")
    put("cluster.leave", unit=Z)
    put("unit.dissolve", unit=Z, successors=[X])
    put("cluster.dissolve", to_day="2024-12-31")
    put.usual |= {"cluster": "C1", "unit": A}


def _beside_acts(stand):
    """Record the events that only the desk or a command adds to an act."""
    appointed = AdministratorAppointed(body="PNV", reason="mất khóa", document=DocumentRef(**PAPER))
    acts = (
        Act(
            Inquiries, f"inquiry/2024/{A}", lambda one: one.volunteer_reason("LATE", "Muộn", "bận")
        ),
        Act(Overrulings, "overruling/PNV", lambda _: ReadingOverruled(rulings=("a",)), caused_by=0),
    )
    with closing(open_ledger(stand.owner, pool=1)) as ledger:
        ledger.journal.record(acts, under=Mandate(by=STANDING, on=FIRST_DAY))
        under = Mandate(by=known.ADMIN, on=FIRST_DAY)
        return ledger.journal.decide(RoleBinding, "role/q-01", lambda _: appointed, under=under)


*_FIRST, _WORKING, _NEXT = typed_words.YEAR
PARTS = (*_FIRST, founding, one_by_one, afterwards, reshaping, _WORKING, _NEXT)


def played(stand):
    """Return the steps of the year, and how many there are at the end of each of its parts."""
    steps, ends, ledger = [], [], stand.ledger

    def noting(_, name, path, body, *, by, **__):
        def again(other):
            return submit(other.ledger, name, path, body, by=by)

        receipt, sent = again(stand), body.model_dump(exclude_unset=True)
        act = Put(name, path, sent, (by.person, by.body, by.role.value), sent.pop("on", None))
        steps.append(Step(ledger.today(), act, again, receipt.events))
        return receipt

    steps.append(Step(ledger.today(), None, _beside_acts, _beside_acts(stand).events))
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(known, "put", noting)
        typist = Typist(Office(stand))
        for part in PARTS:
            part(typist)
            ends.append(len(steps))
    return steps, ends
