"""An office's own awards, from the nomination to the decision and the Tờ trình."""

from datetime import date

import pytest

from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.questions.awarding.award_register import award_register
from ledger.questions.working_year.turns import turns
from ledger.rulebook.awarding import AwardCase, contradictions
from ledger.rulebook.ballots import votes_needed
from ledger.rulebook.regulation import from_text
from ledger.tables.proposals import award_named
from tests.acts.conftest import (
    ADMIN,
    CITY,
    COUNCIL,
    DISTRICT,
    HEAD,
    HEAD_UNIT,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
    lines,
    member,
)
from tests.desk.conftest import at_desk  # noqa: F401 — a fixture
from tests.exports.documents.test_papers import texts
from tests.regulations.ward import SEASON, WARD, under

B, C = UNITS[3:5]
CONFERENCE = f"/seasons/{SEASON}/clusters/C1/year-end-conference"
BY_PLACE = """
id = "theo-thu-hang"
title = "Quy chế thi đua xã Mẫu"
valid_from = 2026-01-01
paper = { example = true, issuer = "UBND xã Mẫu", symbol = "QĐ-UBND", year = 2026, subject = "Quy chế" }
names = { DISTRICT = "UBND xã Mẫu", CITY = "UBND tỉnh Mẫu" }
scale = { clause = "1", total = "1000.00" }
clauses = [{ id = "1", cited = "Điều 1" }, { id = "2", cited = "Điều 2", about = ["award", "meeting.yearend"] }]

[[awards]]
clause = "2"
code = "CO"
name = "Cờ dẫn đầu khối"
granted_by = "CITY"
by_place = true
places = 1
needs = ["TT"]
ballot_percent = 70
cluster_ballot_percent = 60
before = ["NOMINATED"]

[[awards]]
clause = "2"
code = "GK"
name = "Giấy khen của xã"
by_place = true
places = 2

[[awards]]
clause = "2"
code = "TT"
name = "Tập thể lao động tiên tiến"
threshold = "700.00"
beside = true
"""


def scored(ward, totals):
    """Give units their totals, of 567.50 and more, and hold the year-end conference."""
    for unit, total in totals.items():
        ward.submitted(unit, I_1=str(total - 567.5))
    ward.put(
        "meeting.hold", HEAD, season=SEASON, meeting="TK", kind="YEAREND", cluster="C1",
        chair=HEAD_UNIT, present=UNITS,
    )  # fmt: skip


def nominate(ward, unit, level):
    return ward.put("award.nominate", HEAD, level=level, meeting="TK", **ward.of(unit)).events[0]


def decide(ward, by, unit, level):
    given = {"outcome": "GRANTED", "level": level, "document": PAPER, **ward.of(unit)}
    return ward.put("award.decide", by, **given).events[0]


def breaches(ward):
    awards = award_register(ward.stand.ledger, SEASON).awards
    return {(a.unit, a.level): [(c.code, c.clause) for c in a.contradictions] for a in awards}


def waiting(ward):
    found = turns(ward.stand.ledger, SEASON, STANDING)
    return {turn.act: turn.units for turn in found if turn.act}


def proposal(ward):
    drawing = DocumentBuilder(ward.stand.ledger, SEASON, lambda _: OfficeSettings())
    return "\n".join(texts(drawing.paper(PaperRequest(PaperKind.AWARD_PROPOSAL, "HD")).parts))


def test_a_ward_takes_its_own_awards_from_the_nomination_to_the_decision(stand):
    ward = under(stand, WARD)
    scored(ward, {A: 950, B: 820})
    for unit in (A, B):
        ward.put(
            "party-rating.record", PARTY, season=SEASON, organisation=f"DB-{unit}",
            level="EXCELLENT", status="OFFICIAL", rated_by="Đảng ủy", as_of="2026-11-30",
            document=PAPER,
        )  # fmt: skip
    refusal = ward.refused(
        Refused, "award.nominate", HEAD, level="CITY_FLAG", meeting="TK", **ward.of(A)
    )
    assert refusal.field == "level"
    assert "GK-PHUONG (Giấy khen của Chủ tịch UBND phường)" in refusal.says

    assert not nominate(ward, A, "CO-TP").facts.contradicts
    assert "chỉ được xét Giấy khen của Chủ tịch" in nominate(ward, B, "BK-TP").facts.words()
    nominate(ward, B, "GK-PHUONG")
    assert waiting(ward) == {
        "cluster.find-standards": (A,), "cluster.publish-awards": (A,),
        "award.record-ballot": (A,), "award.propose-all": (A, B),
    }  # fmt: skip
    assert "Cờ thi đua" not in proposal(ward)  # its ballot is still to come

    listed = [{"unit": A, "level": "CO-TP"}, {"unit": B, "level": "GK-PHUONG"}]
    ward.put("award.propose-all", COUNCIL, season=SEASON, lines=listed, document=PAPER)
    assert breaches(ward) == {
        (A, "CO-TP"): [("NO_STANDARDS", "9.1"), ("NO_BALLOT", "9.1"), ("NOT_PUBLISHED", "9.1")],
        (B, "GK-PHUONG"): [],
    }
    paper = proposal(ward)
    assert "Đề nghị UBND phường Mẫu trình UBND thành phố Hà Nội tặng:" in paper
    assert "- Giấy khen của Chủ tịch UBND phường cho 01 tập thể, theo Điều 9 khoản 2." in paper

    with pytest.raises(NotAllowed, match="do UBND thành phố Hà Nội tặng, không do UBND phường Mẫu"):
        decide(ward, DISTRICT, A, "CO-TP")
    granted = decide(ward, DISTRICT, B, "GK-PHUONG").facts.words()
    assert granted.startswith("UBND phường Mẫu quyết định tặng Giấy khen của Chủ tịch UBND phường,")
    flag = ward.put("scorecard.submit", member(B), lines=lines(I_1="100"), **ward.of(B)).events[-1]
    assert "xem xét lại Giấy khen của Chủ tịch UBND phường" in flag.facts.words()


def test_awards_by_place_have_their_number_and_a_title_stands_beside_them(stand, at_desk):  # noqa: F811
    ward = under(stand, BY_PLACE)
    scored(ward, {A: 950, B: 900, C: 850})
    ward.put(
        "cluster.hold-conference", HEAD, season=SEASON, cluster="C1", meeting="TK-2",
        chair=HEAD_UNIT, attendance=[{"unit": unit, "came": ["LEADER"]} for unit in UNITS],
        elected=[{"unit": A, "level": "CO", "titles": ["TT"]}, {"unit": B, "level": "GK"}],
    )  # fmt: skip
    head = at_desk(HEAD.person).read(f"/desk/{HEAD_UNIT}:HEAD{CONFERENCE}?again=1")
    assert "kèm Tập thể lao động tiên tiến" in head.main.text
    assert [*breaches(ward)] == [(A, "CO"), (A, "TT"), (B, "GK")]
    assert waiting(ward) == {"award.propose-all": (A, B)}
    sheet = at_desk(COUNCIL.person).client.get(
        f"/desk/HD:COUNCIL/seasons/{SEASON}/awards/proposals"
    )
    assert [sheet.text.count(f'value="{code}" selected') for code in ("CO", "GK", "TT")] == [1] * 3
    assert "awards/standards" not in sheet.text
    paper = proposal(ward)
    assert "Có 2 tập thể được đề nghị" in paper
    assert "- Cờ dẫn đầu khối cho 01 tập thể, theo Điều 2 (xét theo thứ hạng" in paper
    assert "- Tập thể lao động tiên tiến cho 01 tập thể" in paper

    decide(ward, CITY, A, "CO")
    assert breaches(ward)[A, "CO"] == [("NEEDS_TITLE", "2")]
    decide(ward, DISTRICT, A, "TT")
    assert breaches(ward)[A, "CO"] == []
    nominate(ward, C, "CO")
    assert ("OVER_QUOTA", "2") in breaches(ward)[C, "CO"]


@pytest.mark.resting
def test_awards_of_an_earlier_regulation_are_still_shown_and_can_be_cancelled(stand, at_desk):  # noqa: F811
    ward = under(stand, BY_PLACE)
    scored(ward, {A: 950, B: 900})
    nominate(ward, A, "CO")
    quotas = [{"cluster": "C1", "level": "GK", "number": 1}]
    ward.put("guidance.issue", DISTRICT, season=SEASON, quotas=quotas, document=PAPER)
    granted = decide(ward, DISTRICT, B, "GK")
    ward.put("regulation.issue", ADMIN, text=WARD, document=PAPER)
    ward.put(
        "season.adopt-regulation", STANDING, season=SEASON, regulation=from_text(WARD).id,
        from_day=date(2026, 12, 26), document=PAPER,
    )  # fmt: skip
    ward.submitted(B, I_1="300")

    assert breaches(ward)[A, "CO"] == [("NOT_IN_REGULATION", "8.1")]
    client, season = at_desk(STANDING.person).client, f"/seasons/{SEASON}"
    desk = "/desk/PNV:STANDING_BODY"
    named = (f"{season}/awards", f"{season}/units/{B}/scorecard", f"/events/{granted.position}")
    for path in named:
        assert "Giấy khen của xã" in client.get(path).text, path
    for path in (
        desk, f"{desk}{season}/awards/proposals", f"{desk}{season}/awards/decisions",
        f"{season}/awards/changed", f"{season}/units/{A}/eligibility",
        f"{season}/clusters/C1/standings", f"{season}/clusters/C1/findings",
    ):  # fmt: skip
        assert client.get(path).status_code == 200, path
    of = {"document": PAPER, **ward.of(B)}
    ward.refused(Refused, "award.propose", COUNCIL, level="GK", **of)
    done = ward.put("award.cancel", DISTRICT, level="GK", ground="FRAUD", reason="khai sai", **of)
    assert "hủy quyết định tặng Giấy khen của xã" in done.events[0].facts.words()


def test_a_shipped_regulation_refuses_every_line_with_another_award(office):
    listed = [{"unit": A, "level": "CO-TP"}, {"unit": B, "level": "GK"}]
    refusal = office.refused(
        Refused, "award.propose-all", COUNCIL, season="2024", lines=listed, document=PAPER
    )
    assert [fault.path for fault in refusal.errors] == [("lines", n, "level") for n in (0, 1)]
    lowest = {"level": "LOCAL_MERIT", "meeting": "TK", **office.of(A)}
    assert office.refused(Refused, "award.nominate", HEAD, **lowest).field == "level"


def test_the_share_of_votes_is_that_of_the_award_and_of_those_who_vote():
    rules = from_text(BY_PLACE)
    assert votes_needed("CO", 20, rules) == 14
    assert votes_needed("CO", 20, rules, of_cluster=True) == 12
    assert votes_needed("GK", 20, rules) == 11
    outvoted = AwardCase("CO", nominated=True, cluster_ballot_met=False)
    assert [c.code for c in contradictions(outvoted, rules)] == ["CLUSTER_BALLOT_UNMET"]


@pytest.mark.parametrize(
    ("cell", "code"),
    [("Giấy khen", "GK"), ("tập thể lao động tiên tiến", "TT"), ("Bằng khen", None)],
)
def test_a_list_is_read_by_the_names_of_the_regulation(cell, code):
    awards = {award.code: award.name for award in from_text(BY_PLACE).awards}
    assert award_named(cell, awards=awards) == code
