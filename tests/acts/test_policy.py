"""Who may put what: every act, every role, in the right body and in a wrong one."""

from dataclasses import replace
from datetime import date

import pytest

import ledger.acts  # noqa: F401 — fills the table
from ledger.acts.act import ACTIONS
from ledger.acts.policy import TABLE, may_read, right_held
from ledger.acts.policy_docs import READ_ONLY_ROLES, policy_page
from ledger.acts.scope import Scope
from ledger.aggregates.cluster import (
    Cluster,
    ClusterEstablished,
    DelegationGranted,
    LeadershipAssigned,
    MemberAdmitted,
)
from ledger.aggregates.role_binding import RoleBinding, RoleGranted
from ledger.aggregates.season import Season, SeasonOpened
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.kernel.values import DocumentRef
from tests.acts.conftest import (
    ADMIN,
    CITY,
    COUNCIL,
    CRITERIA,
    DEPUTY,
    FEED,
    FIRST,
    HEAD,
    INSPECTOR,
    OFFICE,
    PAPER,
    STANDING,
    UNITS,
    A,
    actor,
    lines,
    member,
)
from tests.given import at, recorded
from tests.season.not_played import NOT_PLAYED
from tests.season.oracle import RULES
from tests.season.oracle_rights import WHO

EXPECTED: dict[str, set[str]] = {
    **{act: {role for role, *_ in WHO[act]} - {"*"} for act in RULES},
    **{act: {*roles} for act, (roles, _) in NOT_PLAYED.items()},
}
"""The roles that may put each act, as the seasons' oracle has them from the guidance."""

WITHIN_THE_REVIEW = {
    "cluster.adjust", "cluster.complete-reviews", "cluster.confirm-changes",
    "cluster.notify-results", "cluster.open-reviews", "cluster.score", "scorecard.adjust", "scorecard.answer-explanation",
    "scorecard.apply-reprimand", "scorecard.complete-review", "scorecard.miss",
    "scorecard.open-review", "scorecard.request-explanation", "scorecard.return",
    "scorecard.reverse-reprimand", "scorecard.score", "scorecard.enter",
}  # fmt: skip
"""Where the Deputy's cooperation is itself the mandate (B.II.2, R-03)."""

DAY = date(2024, 12, 10)
DOC = DocumentRef(printed="QĐ 1664/QĐ-UBND")
SEASON = Season.folded(
    "season/2024",
    recorded(
        [
            SeasonOpened(
                name="Năm 2024", kind="CALENDAR", starts_on=FIRST, ends_on=date(2024, 12, 31),
                council="HD",
            )
        ],
        stream="season/2024",
    ),
)  # fmt: skip


def cluster(*more: object) -> Cluster:
    events = [
        ClusterEstablished(name="C1", kind="CUM", council="HD", from_day=FIRST, document=DOC),
        *(MemberAdmitted(unit=u, from_day=FIRST, document=DOC) for u in UNITS),
        LeadershipAssigned(
            unit=UNITS[1], role="HEAD", from_day=FIRST, to_day=date(2024, 12, 31), season="2024"
        ),
        LeadershipAssigned(
            unit=UNITS[2], role="DEPUTY", from_day=FIRST, to_day=date(2024, 12, 31), season="2024"
        ),
        *more,
    ]
    return Cluster.folded("cluster/C1", recorded(events, stream="cluster/C1"))


DELEGATION = DelegationGranted(
    head=UNITS[1], deputy=UNITS[2], scope="mọi việc", from_day=FIRST, to_day=date(2024, 12, 31),
    season="2024", document=DOC,
)  # fmt: skip


def spoken_of(stream: str) -> AnyRecorded:
    """Return an event that somebody else recorded."""
    by = Actor(person="q-99", body="XX", role=Role.CITY)
    event = RoleGranted(body="TP", role=Role.CITY, from_day=FIRST)
    return recorded([at(event, by=by)], stream=stream)[0]


def scope(*more: object, recorded: AnyRecorded | None = None) -> Scope:
    return Scope("2024", "HD", "C1", A, None, SEASON, cluster(*more), recorded)


BODIES = {
    Role.HEAD: UNITS[1], Role.DEPUTY: UNITS[2], Role.MEMBER: A, Role.COUNCIL: "HD",
    Role.STANDING_BODY: "PNV",
}  # fmt: skip
DECLARE = "event.declare-error"
LEADS = {Role.HEAD: Role.MEMBER, Role.DEPUTY: Role.MEMBER}


def bound(*roles: tuple[str, Role]) -> RoleBinding:
    events = [RoleGranted(body=b, role=r, from_day=FIRST) for b, r in roles]
    return RoleBinding.folded("role/p", recorded(events, stream="role/p"))


def allowed(
    act: str, role: Role, body: str, where: Scope, on: date = DAY, serves: tuple[str, ...] = ()
) -> bool:
    """Decide as the table says, for somebody properly bound to the body in the role."""
    by = Actor(person="p", body=body, role=role)
    roles = bound((body, LEADS.get(role, role)))
    standing = {"HD": "PNV", "HD2": "PNV2"}
    return right_held(TABLE[act].may, by, on, where, roles, standing, serves) is not None


def test_every_act_has_a_row_in_the_matrix():
    assert set(ACTIONS) == set(TABLE) - {
        "season.load",
        "ledger.init",
        "role.appoint-admin",
        "log.succeed",
        "app-key.recover",
    }
    assert sorted(TABLE) == sorted(EXPECTED)


@pytest.mark.parametrize("role", Role)
def test_a_role_may_put_what_the_table_says_and_nothing_else(role):
    body = BODIES.get(role, "B")
    may = {act for act in TABLE if allowed(act, role, body, scope(DELEGATION))}
    if allowed("inquiry.answer", role, body, replace(scope(), unit=body)):
        may.add("inquiry.answer")  # a head answers under its own unit
    expected = {act for act, roles in EXPECTED.items() if role in roles}
    assert may - {DECLARE} == expected - {DECLARE}
    # Of roles only administrators declare an error, of all else only the council's people.
    card = scope(DELEGATION, recorded=spoken_of("scorecard/2024/PX01"))
    of_card = allowed(DECLARE, role, body, card)
    of_role = allowed(DECLARE, role, body, Scope(recorded=spoken_of("role/q-77")))
    assert of_role == (role is Role.ADMIN)
    assert of_card == (DECLARE in expected and role is not Role.ADMIN)


def test_feeds_put_nothing():
    for role in READ_ONLY_ROLES:
        assert not any(right.role is role for row in TABLE.values() for right in row.may)


@pytest.mark.clause("A.II.2.2")
def test_without_a_delegation_the_deputy_acts_in_the_review_only():
    may = {act for act in TABLE if allowed(act, Role.DEPUTY, UNITS[2], scope())}
    assert may == WITHIN_THE_REVIEW


@pytest.mark.parametrize("role", Role)
def test_a_role_of_another_body_puts_nothing_that_is_a_councils_a_clusters_or_a_units(role):
    may = {act for act in TABLE if allowed(act, role, "XX2", scope(DELEGATION))}
    large = {
        act
        for act, row in TABLE.items()
        if any(r.role is role and r.scope == "ledger" for r in row.may)
    }
    assert may == large


def test_the_standing_body_of_another_council_puts_nothing_here():
    for act in TABLE:
        assert not allowed(act, Role.STANDING_BODY, "PNV2", scope(DELEGATION))


@pytest.mark.parametrize("role", Role)
def test_a_body_of_another_council_puts_nothing_here_and_one_of_this_what_its_role_lets_it(role):
    body, here, nowhere = BODIES.get(role, "B"), scope(DELEGATION), Scope()
    for act in TABLE:
        assert not allowed(act, role, body, here, serves=("HD2",))
        free = allowed(act, role, body, here)
        assert allowed(act, role, body, here, serves=("HD",)) == free
        assert allowed(act, role, body, here, serves=("HD", "HD2")) == free
        # What concerns no council is as it was.
        assert allowed(act, role, body, nowhere, serves=("HD2",)) == (
            allowed(act, role, body, nowhere)
        )


def test_a_member_acts_on_its_own_card_only_and_another_member_not():
    assert allowed("scorecard.submit", Role.MEMBER, A, scope())
    assert not allowed("scorecard.submit", Role.MEMBER, UNITS[3], scope())
    assert allowed("dispute.raise", Role.MEMBER, UNITS[3], scope())
    assert not allowed("dispute.raise", Role.MEMBER, "PX99", scope())


def test_the_act_decides_by_its_own_day():
    assert not allowed("scorecard.adjust", Role.HEAD, UNITS[1], scope(), date(2023, 12, 31))
    # Last year's Head keeps last year's season after the term ran out.
    assert allowed("scorecard.adjust", Role.HEAD, UNITS[1], scope(), date(2025, 1, 15))


def test_who_recorded_a_fact_may_declare_it_an_error_in_the_same_role_only():
    by = Actor(person="x", body="VP", role=Role.OFFICE)
    event = recorded(
        [at(RoleGranted(body="TP", role=Role.CITY, from_day=FIRST), by=by)],
        stream="reprimand/2024/1",
    )
    where = Scope("2024", "HD", season_state=SEASON, recorded=event[0])
    assert allowed("event.declare-error", Role.OFFICE, "VP", where)
    assert not allowed("event.declare-error", Role.OFFICE, "VP2", where)
    assert not allowed("event.declare-error", Role.INSPECTORATE, "VP", where)
    assert not allowed("event.declare-error", Role.ADMIN, "PNV", where)


def test_the_page_of_the_matrix_has_a_line_for_every_act():
    page = policy_page()
    assert all(f"| `{act}` |" in page for act in EXPECTED)


# On a real ledger


def test_a_refusal_says_who_may(office):
    answer = office.refused(
        NotAllowed, "scorecard.adjust", member(A), criterion="I.1", points="1", seen="2",
        **office.of(A),
    )  # fmt: skip
    assert "là việc của Cụm trưởng, Khối trưởng" in answer.says
    assert answer.under == "B.II.2"
    assert (
        "chính đơn vị"
        in office.refused(NotAllowed, "scorecard.submit", HEAD, lines=lines(), **office.of(A)).says
    )


@pytest.mark.parametrize("who", [INSPECTOR, FEED])
def test_readers_put_nothing_but_read(office, who):
    for name in ("scorecard.verify", "scorecard.open-review", "season.close"):
        office.refused(
            NotAllowed,
            name,
            who,
            **{p: "2024" if p == "season" else A for p in ACTIONS[name].parameters},
        )
    assert may_read(office.stand.ledger, who.person, DAY)
    assert not may_read(office.stand.ledger, "q-404", DAY)


@pytest.mark.clause("B.I")
def test_the_standing_body_issues_no_criteria(office):
    office.refused(
        NotAllowed, "criteria.issue", STANDING, season="2024", cluster="C1", group="CHUNG",
        criteria=CRITERIA, bonus_inside=True,
    )  # fmt: skip


def test_a_role_claimed_but_not_held_is_refused(office):
    stranger = actor("q-404", "HD", "COUNCIL")
    office.refused(NotAllowed, "scorecard.verify", stranger, **office.of(A))
    borrowed = actor(OFFICE.person, "HD", "COUNCIL")
    office.refused(NotAllowed, "scorecard.verify", borrowed, **office.of(A))


def test_a_role_that_ended_is_held_no_more_the_day_after(office):
    other = {"person": OFFICE.person, "body": "VP", "role": "ADMIN", "from_day": "2024-07-01"}
    office.put("role.grant", ADMIN, **other)  # who has no role there today records nothing at all
    office.put(
        "role.end", ADMIN, person=OFFICE.person, body="VP", role="OFFICE", to_day="2024-06-30"
    )
    of = {"season": "2024", "month": "2024-06", "nil": True}
    office.put("reprimand.forward", OFFICE, date(2024, 6, 30), batch="2024-06", **of)
    office.refused(
        NotAllowed, "reprimand.forward", OFFICE, on=date(2024, 7, 1), batch="2024-07", **of
    )


def test_the_standing_body_enters_for_another_body_only_by_naming_it(office):
    of = {"season": "2024", "batch": "2024-05", "month": "2024-05", "nil": True}
    says = office.refused(Refused, "reprimand.forward", STANDING, **of)
    assert says.field == "on_behalf_of"
    office.refused(Refused, "reprimand.forward", STANDING, on_behalf_of="TTQ", **of)
    office.refused(Refused, "reprimand.forward", STANDING, on_behalf_of="KHONG-CO", **of)
    office.refused(Refused, "reprimand.forward", OFFICE, on_behalf_of="TTQ", **of)
    receipt = office.put("reprimand.forward", STANDING, on_behalf_of="VP", **of)
    assert receipt.events[0].on_behalf_of == "VP"


@pytest.mark.clause("A.II.2.2")
def test_a_deputy_agrees_scores_only_when_authorised_and_for_the_head(office):
    office.reviewed(A)
    of = {
        "season": "2024", "cluster": "C1", "meeting": office.prepared(), "cards": [{"unit": A}],
    }  # fmt: skip
    says = office.refused(NotAllowed, "cluster.agree-scores", DEPUTY, **of).says
    assert "khi được ủy quyền" in says
    office.put(
        "cluster.delegate", HEAD, cluster="C1", deputy=DEPUTY.body, scope="họp trừ bị",
        from_day="2024-12-15", to_day="2024-12-25", season="2024", document=PAPER,
    )  # fmt: skip
    receipt = office.put("cluster.agree-scores", DEPUTY, **of)
    assert receipt.events[0].on_behalf_of == HEAD.body
    assert office.score(A)["stage"] == "AGREED"


def test_an_administrator_puts_no_fact(office):
    office.refused(NotAllowed, "unit.register", ADMIN, code="X", name="X", from_day=FIRST)
    office.refused(
        NotAllowed, "role.grant", COUNCIL, person="q-50", body="HD", role="COUNCIL", from_day=FIRST
    )
    office.refused(
        NotAllowed, "cluster.admit", COUNCIL, cluster="C1", unit=A, from_day=FIRST, document=PAPER
    )
    assert CITY.role is Role.CITY
