"""A late self-score that lowers a unit that has its award, as acts and as files."""

from datetime import date

import pytest

from ledger.acts import act
from ledger.acts.scope import Scope
from ledger.acts.series import ActSeries
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import CriteriaSet
from ledger.importing.season_files import season_load
from ledger.inspection.signals.query import signals
from ledger.journal.journal import Act, Mandate
from ledger.kernel.actors import Actor
from ledger.kernel.refusals import Refused
from ledger.kernel.values import DocumentRef
from ledger.questions.working_year.calendar import findings_of_season
from tests.season import world
from tests.season.late_files import ACHIEVED, CLERK, by_acts, by_files, with_grants, write_files
from tests.season.story import HEAD, UNIT, UNITS
from tests.season.world import actor, member, paper

GRANTED, LATER = date(2024, 12, 15), date(2024, 12, 20)
FLAG = {"level": "CITY_FLAG"}


@pytest.fixture
def leading(story):
    """The ward leads its cluster, and its card is not locked."""
    story.put(
        "criteria.issue", {"cluster": "C1", "group": "CHUNG"}, HEAD, date(2024, 3, 2),
        **world.computing(UNITS), document=paper(6), reason="chấm theo kết quả",
    )  # fmt: skip
    achieved = ACHIEVED | {"I.1": "110", "II.1": "HTXS"}
    lines = [{"criterion": c, "measured" if v.isdigit() else "key": v} for c, v in achieved.items()]
    story.on_card("submit", member(UNIT), date(2024, 12, 2), lines=lines)
    story.rated("EXCELLENT", "OFFICIAL", date(2024, 12, 3))
    return story


@pytest.fixture
def granted(leading, story):
    story.put(
        "award.decide",
        {"unit": UNIT},
        actor("UBTP"),
        GRANTED,
        **FLAG,
        outcome="GRANTED",
        document=paper(7),
    )
    return story


def criteria(story):
    return story.ledger.state(CriteriaSet, "2024", "C1", "CHUNG")


def load(story, folder):
    write_files(story.ledger, criteria(story), folder)
    return season_load(story.ledger, folder, by=CLERK)


def moved(story):
    listed = findings_of_season(story.ledger, "2024").findings
    return [f for f in listed if f.finding == "MOVED_AFTER_AWARD" and not f.cured_on]


def strengths(story):
    return [s.strength for s in signals(story.ledger, "2024").signals if s.signal == "AWARD_MOVED"]


def test_a_file_has_the_same_consequences_as_its_acts(leading):
    ledger = with_grants(leading.ledger, criteria(leading))
    followed = by_files(ledger, criteria(leading))
    assert followed == by_acts(ledger, criteria(leading))
    assert [stream for stream, *_ in followed] == [f"scorecard/2024/{UNIT}", f"award/2024/{UNIT}"]


def test_a_load_flags_the_award_and_gives_a_finding_and_a_strong_signal(granted, tmp_path):
    loaded = load(granted, tmp_path)
    *_, line, flag = loaded.events
    assert "1 khen thưởng đã tặng cần xem xét lại" in loaded.words()
    assert (flag.facts.because_of, flag.facts.contradicts) == (line.position, True)
    assert [finding.positions[-1] for finding in moved(granted)] == [flag.position]
    assert strengths(granted) == ["STRONG"]

    granted.put(
        "event.declare-error",
        {"position": flag.position},
        actor("HD"),
        LATER,
        reason="nhầm",
        along="NOTHING",
    )
    assert moved(granted) == []


def test_an_award_that_an_earlier_release_left_unflagged_is_found_until_it_is_reviewed(
    granted, tmp_path, monkeypatch
):
    assert moved(granted) == strengths(granted) == []
    with monkeypatch.context() as earlier:
        earlier.setattr(act, "consequences", lambda *_: ([], {}))
        line = load(granted, tmp_path).events[-1]
    (finding,) = moved(granted)
    assert (finding.unit, finding.positions[-1]) == (UNIT, line.position)
    assert "962,50 điểm" in finding.says
    assert "nay 740,31 điểm" in finding.says
    assert strengths(granted) == ["STRONG"]

    by_clerk = {"unit": UNIT}, actor("PNV"), LATER
    with pytest.raises(Refused, match="đã đánh dấu"):  # The flag is worked out on reading.
        granted.put(
            "award.flag-review", *by_clerk, **FLAG, because_of=line.position, cause="SCORE_MOVED"
        )
    granted.put("award.close-review", *by_clerk, **FLAG, reason="giữ nguyên")
    assert moved(granted) == []


def test_each_self_score_of_a_load_has_its_flag_and_none_is_dated_before_the_grant(
    granted, tmp_path
):
    write_files(granted.ledger, criteria(granted), tmp_path)
    scores, units = tmp_path / "self_scores.csv", tmp_path / "units.csv"
    head, *late = scores.read_text().splitlines(keepends=True)
    first = (
        "".join(late).replace("MUON", "C1-4").replace(";900;", ";111;").replace("12-20", "12-05")
    )
    scores.write_text(head + first + "".join(late))
    units.write_text(
        units.read_text("utf-8") + "C1-4;Phường Mẫu C1-4;C1;2023-06-01;;CHUNG;\n", "utf-8"
    )
    flags = season_load(granted.ledger, tmp_path, by=CLERK).events[-2:]
    causes = granted.ledger.journal.events_at([flag.facts.because_of for flag in flags])
    assert [cause.facts.moved_by for cause in causes] == ["C1-4", "MUON"]
    assert [(flag.on, flag.facts.contradicts) for flag in flags] == [
        (GRANTED, False),
        (LATER, True),
    ]


def test_what_follows_from_a_list_of_units_has_the_lists_day(granted, tmp_path):
    load(granted, tmp_path)
    granted.ledger.today, day = lambda: date(2024, 12, 30), date(2024, 12, 23)
    leaving = Act(
        Cluster,
        "cluster/C1",
        lambda c: c.leave("MUON", to_day=day, document=DocumentRef(**paper(8))),
        on=day,
    )
    desk = act.Desk(granted.ledger, Mandate(by=CLERK, on=granted.ledger.today()), Scope())
    assert [(r.stream.partition("/")[0], r.on) for r in desk.record([leaving]).events] == [
        ("cluster", day),
        ("scorecard", day),
        ("award", day),
    ]


def test_an_act_that_moves_nothing_relies_on_no_other_card(granted):
    granted.on_card("open-review", HEAD, LATER)
    series = ActSeries(granted.ledger, Actor(person=f"p-{UNIT}", body=UNIT, role="MEMBER"))
    series.put(
        "scorecard.explain", season="2024", unit=UNIT, criterion="I.1", explanation="Đã bổ sung"
    )
    assert {*series.relies_on} == {f"scorecard/2024/{UNIT}", f"award/2024/{UNIT}"}
