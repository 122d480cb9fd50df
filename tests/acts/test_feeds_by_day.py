"""With `valid_on`, a feed has the figures that the questions give for that day."""

from datetime import date

from ledger.exports.reporting.feed_requests import FeedRequest, read_page
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import eligibilities
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.scoring.standings import standings
from tests.acts.conftest import CITY, HEAD, PAPER, UNITS, A, lines, member
from tests.season.fed_verdicts import as_fed

B = UNITS[3]
IN_C1 = {"season": "2024", "cluster": "C1"}


def dec(day):
    return date(2024, 12, day)


def text(points):
    return None if points is None else f"{points:.2f}"


def test_each_day_of_a_year_is_as_the_questions_tell_it(office):
    put, ledger = office.put, office.stand.ledger
    put("scorecard.submit", member(A), dec(2), lines=lines(), **office.of(A))
    put("scorecard.submit", member(B), dec(3), lines=lines(**{"I.3": "74"}), **office.of(B))
    put("cluster.open-reviews", HEAD, dec(4), **IN_C1)
    cut = {"criterion": "I.3", "reason": "đối chiếu", "documents": [PAPER], **office.of(A)}
    wrong = put("scorecard.adjust", HEAD, dec(4), points="20", seen="75", **cut).events[0]
    put("event.declare-error", HEAD, dec(20), position=wrong.position, reason="ghi nhầm")
    put("scorecard.adjust", HEAD, dec(5), points="10", seen="75", **cut)
    put("cluster.complete-reviews", HEAD, dec(5), **IN_C1)
    claim = {"code": "YK", "unit": A, "kind": "SCORE", "criterion": "I.3", "reason": "sai"}
    put("dispute.raise", member(A), dec(6), **claim, **IN_C1)
    put("dispute.settle", HEAD, dec(7), season="2024", dispute="YK", outcome="giữ nguyên")
    put("cluster.leave", CITY, dec(20), cluster="C1", unit=B, to_day="2024-12-06", document=PAPER)
    office.prepared()
    put("cluster.agree-scores", HEAD, dec(21), meeting="TB", cards=[{"unit": A}], **IN_C1)
    office.rated(A)
    granted = {"outcome": "GRANTED", "level": "CITY_MERIT", "document": PAPER}
    put("award.decide", CITY, dec(23), **granted, **office.of(A))

    def rows(name, day, *columns):
        page = read_page(ledger, FeedRequest(name, "2024", valid_on=day))
        assert (page.valid_on, page.next, page.resume) == (day, None, None)
        return {tuple(row[column] for column in columns) for row in page.rows}

    ranks, stages, awards = [], [], []
    for day in map(dec, (1, 2, 4, 5, 6, 7, 23)):
        told = [r for r in standings(ledger, "2024", "C1", valid_on=day).rows if r.figure]
        assert rows("standings", day, "unit", "rank", "figure", "left_on") == {
            (r.unit, r.rank, text(r.figure), r.left_on and str(r.left_on)) for r in told
        }
        assert rows("scores", day, "unit", "criterion", "self", "review") == {
            (r.unit, line.criterion, text(line.own), text(line.review))
            for r in told
            for line in scorecard(ledger, "2024", r.unit, valid_on=day).lines
            if line.own is not None
        }
        left = {r.unit for r in told if r.left_on}
        assert rows("eligibility", day, "unit", "requested", "headline", "points") == {
            (
                one.unit,
                v.requested,
                as_fed(v.headline, v.requested, v.award, left=one.unit in left)[0],
                text(one.points),
            )
            for one in eligibilities(ledger, "2024", [A, B], valid_on=day)
            for v in one.verdicts
        }
        register = award_register(ledger, "2024", valid_on=day).awards
        assert rows("awards", day, "unit", "status") == {(a.unit, a.status) for a in register}
        ranks.append(next((r.rank for r in told if r.unit == A), None))
        stages += rows("disagreements", day, "stage", "ending")
        awards.append(len(register))
    assert ranks == [None, 1, 1, 2, 2, 1, 1]
    assert stages == [("RAISED", "OPEN"), ("SETTLED", "SETTLED"), ("SETTLED", "SETTLED")]
    assert awards == [0, 0, 0, 0, 0, 0, 1]
