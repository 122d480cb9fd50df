"""Feeds with names: what they say, and that a reader of changes is never left with a stale row."""

from typing import Any

import pytest

from ledger.exports.reporting.feed_requests import FeedRequest, read_page, read_whole
from ledger.kernel.events import spellings
from ledger.kernel.refusals import Refused, Unknown
from ledger.questions.reporting.feeds import FEEDS, feed, whole_feed
from tests.acts.conftest import (
    CITY,
    COUNCIL,
    CRITERIA,
    FIRST,
    HEAD,
    HEAD_UNIT,
    PAPER,
    STANDING,
    UNITS,
    A,
    Office,
    lines,
    member,
)
from tests.acts.following import Mirrored, live, open_season, said
from tests.acts.test_reprimands import apply, forward, paper, reverse, withdraw

B = UNITS[3]
C1 = {"season": "2024", "cluster": "C1"}
JULY = {"from_day": "2024-07-01", "document": PAPER}


def reissue(office: Office, **more: Any) -> None:
    """Issue the set again: I.9 stands where I.3 was, and I.1 means something else."""
    other = {"I.3": {"code": "I.9"}, "I.1": {"name": "Thu ngân sách"}}
    office.put(
        "criteria.issue", HEAD, group="CHUNG", bonus_inside=True, reason="thay", document=PAPER,
        criteria=[c | other.get(c["code"], {}) for c in CRITERIA], **C1, **more,
    )  # fmt: skip


@pytest.mark.resting
def test_changes_applied_one_by_one_give_the_whole_of_every_feed(office):
    office.reviewing(A)
    office.submitted(B)
    forward(office, "2024-11", paper(units=[A, B]))
    forwarded = office.stand.journal.head()[0]
    office.granted(B, "CITY_MERIT")
    office = Mirrored(office)
    complained = office.put(
        "complaint.receive", member(B), season="2024", code="KN1", unit=B, against=office.last(),
        known_on=office.stand.ledger.today(), document=PAPER,
    ).position  # fmt: skip
    applied = apply(office).position
    raised = office.put(
        "dispute.raise", member(B), code="YK1", kind="CRITERION", criterion="I.1", reason="x", **C1
    ).position
    voted = office.put(
        "award.record-ballot", STANDING, season="2024", level="CITY_MERIT", members=9, present=8,
        results=[{"unit": B, "in_favour": 6}], document=PAPER,
    ).position  # fmt: skip
    assert all(live(office, name) for name in FEEDS)
    assert said(office, "ballots", "unit members present in_favour needed") == [(B, 9, 8, 6, 5)]
    office.declare(voted)
    office.declare(complained)
    assert live(office, "ballots") == live(office, "complaints") == []

    renamed = office.put("unit.rename", STANDING, unit=B, name="Phường Mới", **JULY).position
    assert said(office, "awards", "unit_name") == [("Phường Mới",)]
    office.put("unit.rename", STANDING, unit=HEAD_UNIT, name="Phường Trưởng", **JULY)
    assert said(office, "changes", "body_name") == [("Phường Trưởng",)]
    office.put("cluster.rename", CITY, cluster="C1", name="Cụm Một", **JULY)
    office.declare(renamed)
    named = {
        f"unit/{A}": "unit_name", "cluster/C1": "cluster_name", "season/2024": "season_name",
        "council/HD": "council_name",
    }  # fmt: skip
    for stream, column in named.items():
        given = spellings(office.stand.journal.history(stream))[-1].position
        office.put("event.correct-name", STANDING, position=given, name="Tên đúng", reason="nhầm")
        assert {*said(office, "scores", column, unit=A)} == {("Tên đúng",)}
    office.declare(office.last())

    reissue(office)
    reissued = office.last()
    assert said(office, "criteria", "criteria_version", criterion="I.3") == []
    again = [line | {"criterion": line["criterion"].replace("I.3", "I.9")} for line in lines()]
    office.put("scorecard.submit", member(B), lines=again, **office.of(B))
    assert said(office, "disagreements", "criterion_name") == [("Thu ngân sách",)]
    office.declare(office.last(), member(B))
    office.declare(reissued)
    assert said(office, "criteria", "criteria_version", criterion="I.3") == [(1,)]

    office.put(
        "cluster.establish", CITY, FIRST, code="C2", name="Cụm 2", kind="CUM", council="HD",
        from_day=FIRST, document=PAPER,
    )  # fmt: skip
    office.put("cluster.leave", CITY, cluster="C1", unit=B, to_day="2024-06-30", document=PAPER)
    admitted = office.put("cluster.admit", CITY, cluster="C2", unit=B, **JULY).position
    assert said(office, "scores", "cluster criteria_set", unit=B)[0] == ("C2", "C1/CHUNG")
    office.declare(admitted)

    open_season(office, 2023)
    assert said(office, "standings", "previous_season", unit=A) == [("2023",)]
    office.declare(office.last())
    office.declare(raised)
    withdraw(office)
    office.declare(office.declare(applied))
    office.declare(forwarded)
    office.declare(office.stand.journal.history("season/2024")[1].position)
    office.declare(office.stand.journal.history(f"unit/{A}")[0].position)

    for position, feeds in list(office.__dict__["then"].items())[::4]:
        assert {name: live(office, name, as_of=position) for name in FEEDS} == feeds


def test_a_line_says_what_it_lost_on_the_criterion_of_its_own_version(office):
    office.reviewing(A)
    forward(office, "2024-11", paper())
    apply(office)
    reissue(office, not_applicable="FULL_MARKS")
    office.put(
        "criteria.mark-not-applicable", HEAD, group="CHUNG", unit=B, criterion="II.4",
        reason="không giao", **C1,
    )  # fmt: skip
    own = [line | {"criterion": line["criterion"].replace("I.3", "I.9")} for line in lines()]
    office.put("scorecard.submit", member(B), lines=own, **office.of(B))
    lost = {
        row[:2]: row[2:] for row in said(office, "scores", "unit criterion points lost applies")
    }
    assert lost[A, "I.1"] == ("380.00", "20.00", True)
    assert lost[A, "II.4"] == ("20.00", "0.00", True)
    assert lost[A, "P.1"] == ("-5.00", "5.00", True)
    assert lost[A, "V.1"] == ("40.00", None, True)
    assert lost[B, "II.4"] == ("20.00", None, False)
    assert said(office, "scores", "unit criterion_name layer_name", criterion="I.1") == [
        (A, "Tiêu chí I.1", "cụm, khối chấm"),
        (B, "Thu ngân sách", "tự chấm"),
    ]
    assert said(office, "standings", "percent cluster_name council_name", unit=A) == [
        ("94.25", "Cụm thi đua số 1", "Hội đồng TĐKT quận")
    ]
    assert said(office, "clusters", "cluster units") == [("C1", len(UNITS))]
    assert said(office, "reprimands", "unit kind_name document_number withdrawn") == [
        (A, "phê bình", "12/UBND-VP", False)
    ]
    reverse(office, withdraw(office), points="-2")
    assert said(office, "reprimands", "points_lost points_returned") == [("2.00", "3.00")]


def test_every_change_of_a_line_is_a_row_without_free_text(office):
    office.submitted(A, I_2="100")
    assert feed(office.stand.ledger, "changes").rows == ()
    office.agreed(A)
    office.put(
        "scorecard.determine", COUNCIL, reason="ông Mẫu báo sai", **office.of(A),
        document={"printed": "Quyết định 7/QĐ-HĐTĐ về ông Mẫu"},
        lines=[{"criterion": c, "points": "70", "seen": s} for c, s in (("I.1", "380"), ("I.3", "75"))],
    )  # fmt: skip
    columns = "criterion from_points to_points difference layer role body document_number"
    assert said(office, "changes", columns) == [
        ("I.2", "100.00", "120.00", "20.00", "SELF", "MEMBER", A, None),
        ("I.1", "380.00", "70.00", "-310.00", "COUNCIL", "COUNCIL", "HD", "7/QĐ-HĐTĐ"),
        ("I.3", "75.00", "70.00", "-5.00", "COUNCIL", "COUNCIL", "HD", "7/QĐ-HĐTĐ"),
    ]
    assert all(clause and cited for clause, cited in said(office, "changes", "clause clause_name"))
    ledger = office.stand.ledger
    whole = feed(ledger, "changes")
    assert "Mẫu" not in whole.model_dump_json()
    first = feed(ledger, "changes", limit=len(whole.rows) - 1)
    assert (*first.rows, *feed(ledger, "changes", cursor=first.next).rows) == whole.rows


@pytest.mark.parametrize(
    ("asked", "says"),
    [
        ({"season": "1999"}, "không có năm thi đua «1999»; có: 2024"),
        ({"cluster": "C\x009"}, "không có cụm, khối «C9»; có: C1"),
    ],
)
def test_a_filter_by_an_unknown_code_is_no_empty_answer(office, asked, says):
    with pytest.raises(Unknown, match=says):
        feed(office.stand.ledger, "scores", **asked)
    with pytest.raises(Unknown, match=says), whole_feed(office.stand.ledger, "units", **asked):
        pass


def test_a_self_score_that_is_sent_again_changes_the_one_before_from_any_position(office):
    sent = []
    for points in ("70", "71", "73", "74"):
        office.submitted(A, I_3=points)
        sent.append(office.stand.journal.head()[0])
    changes = [("70.00", "71.00"), ("71.00", "73.00"), ("73.00", "74.00")]
    for n, after in enumerate(sent):
        rows = feed(office.stand.ledger, "changes", after=after).rows
        assert [(r["from_points"], r["to_points"]) for r in rows if r["to_points"]] == changes[n:]


def test_a_cut_counts_once_for_its_author_and_from_the_points_that_are_left(office):
    office.reviewing(A)
    cut = {"criterion": "I.3", "reason": "thiếu", "documents": [PAPER], **office.of(A)}
    first = office.put("scorecard.adjust", HEAD, seen="75", points="70", **cut).position
    cut |= {"on_behalf_of": HEAD_UNIT, "represented": "HEAD", "source": PAPER, "seen": "70"}
    slip = office.put("scorecard.adjust", STANDING, points="66", **cut).position
    office.put(
        "scorecard.adjust",
        STANDING,
        points="68",
        corrects={"position": slip, "reason": "nhầm"},
        **cut,
    )
    office.put("event.declare-error", STANDING, position=first, reason="nhầm")
    assert said(office, "changes", "difference amount remainder author_role") == [
        ("-7.00", "-2.00", "-5.00", "HEAD")
    ]
    assert said(office, "facts", "kind author typist replaces") == [
        ("SELF_SCORE", A, A, None),
        ("ADJUSTMENT", HEAD_UNIT, STANDING.body, slip),
    ]

    ledger, asked = office.stand.ledger, FeedRequest("changes")
    assert [row["deleted"] for row in feed(ledger, "changes", after=1).rows] == [True, True, False]
    page = read_page(ledger, asked)
    with read_whole(ledger, asked) as whole:
        assert [*whole.rows] == [*page.rows] == live(office, "changes")
    with pytest.raises(Refused, match="bỏ live"):
        read_page(ledger, asked._replace(resume=page.resume, live=True))
