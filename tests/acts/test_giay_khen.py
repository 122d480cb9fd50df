"""A numbered Giấy khen in the feed, and what the author of a lowered nomination is told."""

from ledger.questions.reporting.feeds import feed
from tests.acts.conftest import COUNCIL, DISTRICT, HEAD, HEAD_UNIT, PAPER, UNITS, A


def test_giay_khen_has_a_row_in_the_feed_while_a_paper_numbers_it(office):
    def issue(level):
        quotas = [{"cluster": "C1", "level": level, "number": 1}]
        return office.put("guidance.issue", DISTRICT, season="2024", quotas=quotas, document=PAPER)

    def rows(**asked):
        fed = feed(office.stand.ledger, "eligibility", **asked).rows
        own = (row for row in fed if row["requested"] == "LOCAL_MERIT")
        return [(r["unit"], r["headline"], r["award"], bool(r["deleted"])) for r in own]

    office.reviewed(A, I_1="10")
    office.rated(A)
    without = issue("CITY_FLAG").position
    assert rows() == []
    numbered = issue("LOCAL_MERIT").position
    assert rows(after=without) == [(A, "ELIGIBLE", "LOCAL_MERIT", False)]
    issue("CITY_FLAG")
    assert rows(after=numbered) == [(A, None, None, True)]
    assert (len(rows(as_of=numbered)), rows(as_of=without)) == (1, [])


def test_nominating_a_lowered_unit_says_what_it_will_be_lowered_to(office):
    office.verified(A, I_1="337.50")
    office.rated(A)
    held = {"meeting": "TK", "kind": "YEAREND", "chair": HEAD_UNIT, "present": list(UNITS)}
    office.put("meeting.hold", HEAD, season="2024", cluster="C1", **held)

    def notices(level):
        done = office.put("award.nominate", HEAD, meeting="TK", level=level, **office.of(A))
        return [says for says in done.notices if "hạ mức" in says]

    assert notices("CITY_MERIT") == []
    found = {"code": "HC", "kind": "LIMITATION", "ground": "chậm", "document": PAPER}
    office.put("conduct.find-shortcoming", COUNCIL, **found, **office.of(A))
    (says,) = notices("CITY_FLAG")
    assert "thì chỉ được xét Bằng khen" in says
