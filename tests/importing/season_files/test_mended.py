"""A season's files that come again: what is void or gone is asked about."""

from datetime import date

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.aggregates.criteria import CriteriaSetIssued
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.importing.documents.whole_file import WholeFile
from ledger.importing.season_files import season_load
from ledger.kernel.events import standing
from ledger.tables.answers import parse_answers
from ledger.tables.faults import FaultyFiles
from tests.importing.season_files.office import (
    CRITERIA,
    OFFICER,
    SEASON,
    SELF_SCORES,
    faults,
)

REASON = "Gõ nhầm khi lập tệp"
DATED = SEASON + "criteria_on = 2024-04-01\nself_scored_on = 2024-12-05\n"
MINUTES = """BIÊN BẢN HỌP THỐNG NHẤT ĐIỂM NĂM 2024,,,
(Kèm theo Biên bản số 09/BB-CTĐ ngày 13/12/2024),,,
Đơn vị,Mã tiêu chí,Điểm cụm chấm,Ghi chú
UBND phường Mẫu 01,I.2,430,Lấn vỉa hè
"""


def load(stand, files, correcting=None, *, by_file=None, anyway=False):
    answers = parse_answers(
        {
            "chon-theo-tep": {None: "", True: "co", False: "khong"}[by_file],
            "chon-doi-tong": "co" * anyway,
        }
    )
    more = {"on": date(2024, 12, 5), "correcting": correcting, "answers": answers}
    return season_load(stand.ledger, files, by=OFFICER, **more)


def self_scores(stand, unit):
    history = stand.journal.history(Scorecard.stream_id("2024", unit))
    return [r for r in standing(history) if isinstance(r.facts, SelfScoreSubmitted)]


def points(stand, unit, criterion):
    (sent,) = self_scores(stand, unit)
    return next(line.points for line in sent.facts.lines if line.criterion == criterion)


@pytest.mark.parametrize("correcting", [None, REASON])
def test_a_file_saved_anew_does_not_revive_a_void_self_score(founded, directory, correcting):
    load(founded, directory())
    (sent,), act = self_scores(founded, "TH01"), "event.declare-error"
    void = ACTIONS[act].body(reason="nhầm")
    put(founded.ledger, act, {"position": sent.position}, void, by=OFFICER)
    for files in (directory(), directory(self_scores=SELF_SCORES + "\n")):
        with pytest.raises(FaultyFiles, match=r"TH01.*đã bỏ.*chon-theo-tep=khong"):
            load(founded, files, correcting)
        assert load(founded, files, correcting, by_file=False).events == ()
    load(founded, directory(self_scores=SELF_SCORES.replace("590", "580")))
    assert points(founded, "TH01", "I") == 580


def test_an_old_file_undoes_a_correction_only_with_a_reason(founded, directory):
    load(founded, directory())
    for _ in range(2):
        load(founded, directory(self_scores=SELF_SCORES.replace("440", "430")), REASON)
        assert "--correct" in faults(founded.ledger, directory())[0]
        assert points(founded, "PX01", "I.2") == 430
        load(founded, directory(), REASON)
        assert points(founded, "PX01", "I.2") == 440


def test_criteria_that_are_corrected_back_are_issued_again(founded, directory):
    load(founded, directory(self_scores=None))
    load(
        founded,
        directory(criteria=CRITERIA.replace("Thu ngân", "Chi ngân"), self_scores=None),
        REASON,
    )
    assert "khác với sổ cái" in faults(founded.ledger, directory(self_scores=None))[0]
    (issued,) = load(founded, directory(self_scores=None), REASON).events
    assert issued.facts.criteria[1].name.startswith("Thu ngân")


def test_a_unit_that_the_file_has_lost_is_named_and_dropped_only_if_asked(founded, directory):
    load(founded, directory())
    files = directory(self_scores=SELF_SCORES.partition("TH01")[0])
    for reason in (None, REASON):
        with pytest.raises(FaultyFiles, match=r"không còn điểm tự chấm của TH01.*chon-theo-tep=co"):
            load(founded, files, reason)
    load(founded, files, REASON, by_file=False)
    assert self_scores(founded, "TH01")
    assert "nên đã bỏ khỏi sổ" in load(founded, files, REASON, by_file=True).words()
    assert not self_scores(founded, "TH01")
    load(founded, directory(self_scores=SELF_SCORES + "\n"), REASON, by_file=True)
    assert self_scores(founded, "TH01")


def test_a_file_of_other_units_drops_nothing(founded, directory):
    first, _, others = SELF_SCORES.partition("TH01")
    load(founded, directory(self_scores=first))
    annex = f"{first.splitlines()[0]}\nTH01{others}"
    assert not load(founded, directory(self_scores=annex), REASON).doubts
    assert self_scores(founded, "PX01")


def test_an_omitted_table_of_criteria_stays_and_is_named(founded, directory):
    load(founded, directory(self_scores=None))
    again = load(founded, directory(criteria=CRITERIA.partition("K2")[0], self_scores=None), REASON)
    assert again.events == ()
    assert "tiêu chí của K2, nhóm MN; sổ vẫn giữ" in again.words()


def test_an_omitted_criterion_is_named_and_stays(founded, directory):
    load(founded, directory(self_scores=None))
    criteria = CRITERIA.replace("C1,P.1,,Văn bản phê bình,25,penalty,SELF,\n", "")
    (says,) = faults(founded.ledger, directory(criteria=criteria, self_scores=None))
    assert "P.1: Văn bản phê bình" in says
    again = load(founded, directory(criteria=criteria, self_scores=None), REASON)
    assert again.events == ()
    assert "không còn tiêu chí P.1 của C1, hãy xem lại; sổ vẫn giữ" in again.words()
    renamed = directory(criteria=criteria.replace("Thu ngân", "Chi ngân"), self_scores=None)
    (issued,) = load(founded, renamed, REASON).events
    assert [c.code for c in issued.facts.criteria] == ["I", "I.1", "I.2", "V", "P.1"]


def test_a_criterion_whose_points_went_to_another_goes_and_is_named(founded, directory):
    load(founded, directory(self_scores=None))
    criteria = CRITERIA.replace("C1,I.2,I,Trật tự đô thị,450,graded,HEAD,\n", "")
    files = directory(criteria=criteria.replace(",500,", ",950,"), self_scores=None)
    again = load(founded, files, REASON)
    assert [c.code for c in again.events[0].facts.criteria] == ["I", "I.1", "V", "P.1"]
    assert "không còn tiêu chí I.2 của C1" in again.words()


@pytest.mark.parametrize("anyway", [False, True])
def test_a_correction_moves_the_total_of_minutes_only_if_asked(founded, directory, anyway):
    scores = SELF_SCORES + "PX02,I.1,400,,,\nPX02,I.2,400,,,\nPX02,V,0,,,\nPX02,P.1,0,,,\n"
    criteria = CRITERIA.replace("HEAD", "SELF")
    load(founded, directory(self_scores=scores, criteria=criteria))
    WholeFile("bien-ban.csv", MINUTES.encode(), {"cluster": "C1"}).record(founded.ledger, OFFICER)
    files = directory(self_scores=scores.replace("480.5", "470.5"), criteria=criteria)
    assert "--correct" in faults(founded.ledger, files)[0]
    said = load(founded, files, REASON, anyway=anyway).words()
    assert ("Mẫu 01 đã thống nhất ngày 13/12/2024 đổi từ 915,50 thành 905,50" in said) == anyway
    assert ("I.1 giữ nguyên 480,50 điểm" in said) != anyway
    agreed = founded.ledger.state(Scorecard, "2024", "PX01").past[-1]
    assert agreed.facts.total == (905.5 if anyway else 915.5)
    assert points(founded, "PX01", "I.1") == 470.5
    assert self_scores(founded, "PX01")[0].facts.assumed == ("on",)
    assert load(founded, files, REASON).events == ()


def test_a_correction_asks_whether_a_review_that_is_no_table_states_the_figure(founded, directory):
    criteria = CRITERIA.replace("HEAD", "SELF")
    load(founded, directory(criteria=criteria))
    for act in ("scorecard.open-review", "scorecard.complete-review"):
        paper = {"printed": "Báo cáo rà soát"}
        body = ACTIONS[act].body(on=date(2024, 12, 6), on_behalf_of="PX01", source=paper)
        put(founded.ledger, act, {"season": "2024", "unit": "PX01"}, body, by=OFFICER)
    files = directory(self_scores=SELF_SCORES.replace("480.5", "470.5"), criteria=criteria)
    with pytest.raises(FaultyFiles, match="--choose chon-doi-tong=khong"):
        load(founded, files, REASON)
    answers = parse_answers({"chon-doi-tong": "khong"})
    loaded = season_load(founded.ledger, files, by=OFFICER, correcting=REASON, answers=answers)
    assert "I.1 giữ nguyên 480,50 điểm" in loaded.words()


@pytest.mark.parametrize(("season", "mark"), [(SEASON, ("on",)), (DATED, None)])
def test_days_that_no_file_states_are_marked_and_shown(founded, directory, season, mark):
    loaded = load(founded, directory(season=season))
    kinds = SelfScoreSubmitted, CriteriaSetIssued
    assert [r.facts.assumed for r in loaded.events if isinstance(r.facts, kinds)] == [mark] * 5
    assert loaded.words().count("không tệp nào ghi ngày") == (2 if mark else 0)


def test_a_season_needs_no_file_of_self_scores(founded, directory):
    loaded = load(founded, directory(self_scores=None))
    assert loaded.counts["bộ tiêu chí"] == 3
    assert "chưa ghi điểm tự chấm nào" in loaded.words()
