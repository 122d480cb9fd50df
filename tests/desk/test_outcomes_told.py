"""By pages: what the list of gains and losses tells of the acts under a unit."""

from ledger.inspection.signals.query import signals
from ledger.questions.awarding.outcome_changes import outcome_changes
from tests.acts.conftest import (
    ADMIN,
    CITY,
    DISTRICT,
    HEAD,
    INSPECTOR,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
)
from tests.regulations.ward import WARD


def expect_excellent(office, *units):
    """Record first ratings; only a rating that changes one is a gain or a loss."""
    office.put(
        "party-rating.record-units", PARTY, season="2024", status="PROVISIONAL", rated_by="Quận ủy",
        as_of="2024-11-30", document=PAPER,
        ratings=[{"unit": unit, "level": "EXCELLENT"} for unit in units],
    )  # fmt: skip


def test_of_a_table_of_ratings_a_unit_is_shown_its_own_row(office, at_desk):
    expect_excellent(office, *UNITS)
    office.submitted(A)
    rated = office.put(
        "party-rating.record-units", PARTY, season="2024", status="OFFICIAL", rated_by="Quận ủy",
        as_of="2024-11-30", document=PAPER,
        ratings=[{"unit": unit, "level": "GOOD", "seen": "EXCELLENT"} for unit in UNITS],
    ).events  # fmt: skip
    page = at_desk(INSPECTOR.person).read("/seasons/2024/outcomes")
    acts = page.main.one(class_="outcome").text
    shown = [r.facts.covers for r in rated if f"số {r.position} " in acts]
    assert shown == [(A,)]


def test_a_rival_s_rating_stands_under_the_rival_s_name(office):
    quota = {"cluster": "C1", "level": "CITY_FLAG", "number": 1}
    office.put("guidance.issue", DISTRICT, season="2024", document=PAPER, quotas=[quota])
    office.submitted(A)
    office.submitted(UNITS[3], I_1="379")
    expect_excellent(office, A)
    office.put(
        "party-rating.record-units", PARTY, season="2024", status="OFFICIAL", rated_by="Quận ủy",
        as_of="2024-11-30", document=PAPER,
        ratings=[{"unit": A, "level": "GOOD", "seen": "EXCELLENT"}],
    )  # fmt: skip
    named = {
        unit.unit: [act.rival(e) for act in unit.comparisons[0].deciding for e in act.shown_events]
        for unit in outcome_changes(office.stand.ledger, "2024").units
    }
    assert named == {A: [""], UNITS[3]: [A]}


def test_steps_that_nobody_entered_make_no_row_and_a_cancelled_award_comes_first(office, at_desk):
    office.verified(A)
    office.rated(A, "EXCELLENT")
    office.granted(A)
    read = at_desk(INSPECTOR.person).read
    page = read(f"/seasons/2024/matters?unit={A}").main
    assert len(page.one(class_="unrecorded").all("li")) == 1
    assert not page.all(class_="to-see")
    office.put(
        "award.cancel", CITY, level="CITY_FLAG", ground="UNLAWFUL_APPRAISAL", reason="sai",
        document=PAPER, **office.of(A),
    )  # fmt: skip
    first = read("/seasons/2024/matters").main.all(class_="to-see")[0]
    assert "Hủy quyết định tặng Cờ thi đua" in first.one(class_="cancellation").text


def test_a_card_sent_again_is_told_with_its_return_and_the_comparisons_point_there(office, at_desk):
    office.submitted(A, I_1="300")
    read, pointer = at_desk(INSPECTOR.person).read, "Phiếu gửi lại và việc đã bỏ vì ghi nhầm"
    assert pointer not in read("/seasons/2024/changes?cluster=C1").main.text
    office.put("scorecard.return", HEAD, reason="Chấm lại mục I", **office.of(A))
    office.submitted(A)
    returned, sent = outcome_changes(office.stand.ledger, "2024").units[0].acts
    assert (returned.events[0].reason, returned.effect) == (
        "Chấm lại mục I",
        "đơn vị được gửi lại điểm",
    )
    assert "từ 867,50 thành 947,50 điểm" in sent.effect
    assert (
        f"số {sent.own[0]} "
        in read("/seasons/2024/outcomes").main.one(class_="outcome").one("li").text
    )
    assert pointer in read("/seasons/2024/changes?cluster=C1").main.text


def notify(office) -> int:
    return office.put(
        "cluster.notify-results", HEAD, season="2024", cluster="C1", units=[A],
        addressees=[{"kind": "UNIT", "code": A}],
    ).position  # fmt: skip


def adjust(office, seen: str, points: str) -> None:
    office.put(
        "scorecard.adjust", HEAD, criterion="I.1", points=points, seen=seen, reason="Báo cáo chậm",
        documents=[PAPER], **office.of(A),
    )  # fmt: skip


def test_two_notices_are_told_apart_and_each_late_act_says_so(office, at_desk):
    office.reviewed(A)
    adjust(office, "380", "379")
    first = notify(office)
    adjust(office, "379", "300")
    second = notify(office)
    adjust(office, "300", "200")
    page = at_desk(INSPECTOR.person).read("/seasons/2024/outcomes").main
    (unit,) = outcome_changes(office.stand.ledger, "2024").units
    # Without the last cut, the one before it stands; without that one, the last figure does.
    last = unit.acts[-1].own
    assert [(c.position, *(a.decisive for a in c.causes)) for c in unit.comparisons[1:]] == [
        (first, last),
        (second, last),
    ]
    assert [act.after_notice for act in unit.acts] == [False, True, True]
    late = ["ghi sau thông báo" in act.text for act in page.one(class_="outcome").all("li")]
    assert late == [True]


def test_a_change_that_was_undone_after_the_notice_is_named_but_not_counted(office, at_desk):
    office.reviewed(A)
    notify(office)
    adjust(office, "380", "300")
    adjust(office, "300", "380")
    page = at_desk(INSPECTOR.person).read("/seasons/2024/outcomes")
    assert page.main.one("h1").text.startswith("Không đơn vị nào được hay mất")
    assert f"/seasons/2024/units/{A}/history" in page.links


def test_an_act_without_a_command_s_id_shows_no_outcome_between_its_events(office):
    office.submitted(A)
    sent = office.stand.journal.head()[0]
    office.put("scorecard.open-review", HEAD, **office.of(A))
    adjust(office, "380", "300")
    declare = {"reason": "Ghi nhầm", "along": "ACT"}
    voided = office.put("event.declare-error", STANDING, position=sent, **declare).position
    office.put("event.declare-error", STANDING, position=voided, **declare)
    (unit,) = outcome_changes(office.stand.ledger, "2024").units
    assert [str(act.total_after) for act in unit.acts] == ["867.50", "None", "867.50"]


def test_the_awards_of_a_regulation_that_no_longer_applies_keep_their_names(office):
    office.reviewed(A)
    text = WARD.partition("[[cases]]")[0].replace("2026", "2024")
    office.put("regulation.issue", ADMIN, text=text, document=PAPER)
    adopted = office.put(
        "season.adopt-regulation", STANDING, season="2024", regulation="vi-du-phuong-2024",
        from_day="2024-02-01", document=PAPER,
    ).position  # fmt: skip
    notify(office)
    office.put("event.declare-error", STANDING, position=adopted, reason="Ghi nhầm")
    [signal] = signals(office.stand.ledger, "2024").signals
    assert (signal.signal, signal.strength) == ("OVERRIDE", "STRONG")
    [unit] = outcome_changes(office.stand.ledger, "2024").units
    assert unit.acts[-1].effect.startswith("đủ điều kiện đến: Cờ")


def test_a_place_that_a_rival_s_row_of_the_same_paper_gave_is_told_with_that_row(office, at_desk):
    quota = {"cluster": "C1", "level": "CITY_FLAG", "number": 1}
    office.put("guidance.issue", DISTRICT, season="2024", document=PAPER, quotas=[quota])
    office.submitted(A)
    office.submitted(UNITS[3], I_1="379")
    expect_excellent(office, A, UNITS[3])
    office.put(
        "party-rating.record-units", PARTY, season="2024", status="OFFICIAL", rated_by="Quận ủy",
        as_of="2024-11-30", document=PAPER,
        ratings=[
            {"unit": unit, "level": level, "seen": "EXCELLENT"}
            for unit, level in ((A, "GOOD"), (UNITS[3], "EXCELLENT"))
        ],
    )  # fmt: skip
    acts = {one.unit: one.acts[-1] for one in outcome_changes(office.stand.ledger, "2024").units}
    named = {unit: [*map(act.rival, act.shown_events)] for unit, act in acts.items()}
    assert named == {A: [""], UNITS[3]: [A, ""]}
    page = at_desk(INSPECTOR.person).read("/seasons/2024/outcomes").main
    assert page.one("h1").text.startswith("2 đơn vị được hoặc mất")
    assert f"Được: {UNITS[3]}. Mất: {A}." in page.text
    cards = page.all("section", class_="card")
    assert {card.one("h2").text: card.all("a")[0].text for card in cards} == {
        "Được": f"Phường {UNITS[3]}",
        "Mất": f"Phường {A}",
    }
    assert all("→ hiện nay" in card.text for card in cards)


def test_an_award_that_was_granted_and_cancelled_is_told_in_each_comparison(office):
    office.verified(A)
    office.rated(A, "EXCELLENT")
    office.granted(A)
    office.put(
        "award.cancel", CITY, level="CITY_FLAG", ground="UNLAWFUL_APPRAISAL", reason="sai",
        document=PAPER, **office.of(A),
    )  # fmt: skip
    (unit,) = outcome_changes(office.stand.ledger, "2024").units
    told = {one.differences[-1].says for one in unit.comparisons}
    assert told == {"được tặng rồi bị hủy Cờ thi đua Thành phố"}


def test_the_page_calls_strong_just_the_signals_that_are(office, at_desk):
    office.reviewed(A)
    office.reviewed(UNITS[3])
    notify(office)
    adjust(office, "380", "300")
    office.put(
        "scorecard.adjust", HEAD, criterion="I.1", points="300", seen="380", reason="Báo cáo chậm",
        documents=[{"printed": "Công văn 5/UBND"}], **office.of(UNITS[3]),
    )  # fmt: skip
    strengths = [one.strength for one in signals(office.stand.ledger, "2024").signals]
    page = at_desk(INSPECTOR.person).read("/seasons/2024/matters?part=all").main
    assert {*strengths} == {"STRONG", "WEAK"}
    assert [page.text.count(f"Dấu hiệu {word}.") for word in ("mạnh", "yếu")] == [
        strengths.count("STRONG"),
        strengths.count("WEAK"),
    ]
