"""The council has a size; a ballot or session with another, or without a quorum, is a finding."""

from datetime import date

from api.desk.forms.submissions import read_as
from ledger.acts.act import ACTIONS
from ledger.desk.forms.form_fields import FormInput
from ledger.inspection.signals.query import signals
from ledger.kernel.refusals import Refused
from ledger.questions.awarding.award_register import award_register
from ledger.questions.reporting.feeds import feed
from ledger.questions.working_year.calendar import findings_of_season
from tests.acts.conftest import PAPER, STANDING, UNITS

DECEMBER = date(2024, 12, 1)


def vote(office, in_favour, members, present=None, **more):
    return office.put(
        "award.record-ballot", STANDING, season="2024", level="CITY_FLAG", members=members,
        present=present or members, in_writing=members - (present or members), document=PAPER,
        results=[{"unit": UNITS[0], "in_favour": in_favour}], **more,
    ).events[0]  # fmt: skip


def sit(office, meeting, members, present=None, **more):
    codes = [f"TVHD-0{n + 1}" for n in range(members)]
    return office.put(
        "meeting.hold", STANDING, season="2024", meeting=meeting, kind="COUNCIL", chair=codes[0],
        members=codes, present=codes[:present], **more,
    )  # fmt: skip


def still_open(office):
    found = findings_of_season(office.stand.ledger, "2024").findings
    codes = (f.finding for f in found if not f.cured_on)
    return sorted(code for code in codes if code.startswith(("BALLOT_", "COUNCIL_")))


def strong(office):
    found = signals(office.stand.ledger, "2024").signals
    return [s.positions[0] for s in found if (s.signal, s.strength) == ("OVERRIDE", "STRONG")]


def test_six_of_nine_do_not_become_six_of_seven_unseen(office):
    vote(office, 6, 9)
    again = vote(office, 6, 7)
    (award,) = award_register(office.stand.ledger, "2024").awards
    assert [one.says for one in award.ballots] == [
        "không đạt (6/9)", "đủ phiếu nhưng chưa đúng quy định (6/7)",
    ]  # fmt: skip
    assert [one.code for one in award.faults] == still_open(office) == ["BALLOT_OTHER_SIZE"]
    assert again.position in strong(office)
    shrunk = sit(office, "HD-1", 7, held_on=DECEMBER, appointment=PAPER)
    assert still_open(office) == []
    assert shrunk.position in strong(office)


def test_votes_in_writing_make_no_quorum_and_a_sound_ballot_cures_that(office):
    assert "đủ phiếu nhưng có mặt không đủ 2/3" in vote(office, 13, 15, 9).facts.words()
    assert still_open(office) == ["BALLOT_NO_QUORUM"]
    assert ", ĐẠT," in vote(office, 13, 15, 10).facts.words()
    assert still_open(office) == []


def test_only_a_decision_changes_the_size_and_the_roll_says_who_came(office):
    sit(office, "HD-1", 9, held_on=DECEMBER)
    sit(office, "HD-2", 7, 4)
    vote(office, 6, 7, meeting="HD-2")
    of_session = ["COUNCIL_NO_QUORUM", "COUNCIL_OTHER_SIZE"]
    assert still_open(office) == ["BALLOT_NO_QUORUM", "BALLOT_OTHER_SIZE", *of_session]
    sit(office, "HD-3", 7, appointment=PAPER)
    vote(office, 6, 7, meeting="HD-3")
    assert still_open(office) == of_session


def test_a_ballot_is_in_its_feed_before_any_other_step_of_the_award(office):
    counted = vote(office, 6, 9)
    (row,) = feed(office.stand.ledger, "ballots").rows
    assert (row["event"], row["in_favour"], row["members"]) == (counted.position, 6, 9)


def test_figures_that_a_ballots_paper_does_not_give_are_not_recorded(office):
    of = {"season": "2024", "level": "CITY_FLAG", "members": 9, "document": PAPER}
    too_many = [{"unit": UNITS[0], "in_favour": 10}]
    office.refused(Refused, "award.record-ballot", STANDING, results=too_many, **of)
    only = {"unit": UNITS[0], "in_favour": 8, "against": None, "blank": None}
    results = [only, {"unit": UNITS[1], "in_favour": 2, "blank": None}]  # left out, a count is 0
    of["in_writing"] = None
    bare, fuller = office.put("award.record-ballot", STANDING, results=results, **of).events
    assert "8 phiếu đồng ý, trên tổng số 9 thành viên; cần 8" in bare.facts.words()
    assert "2 phiếu đồng ý, 0 không đồng ý, trên tổng số" in fuller.facts.words()
    rows = feed(office.stand.ledger, "ballots").rows
    unsaid = [[row[n] for n in ("present", "in_writing", "against", "blank")] for row in rows]
    assert unsaid == [[None, None, None, None], [None, None, 0, None]]
    assert still_open(office) == []


def test_too_few_present_are_found_though_other_figures_are_left_out(office):
    of = {"season": "2024", "level": "CITY_MERIT", "members": 9, "present": 5, "document": PAPER}
    results = [{"unit": UNITS[0], "in_favour": 5, "against": None, "blank": None}]
    of["in_writing"] = None
    (counted,) = office.put("award.record-ballot", STANDING, results=results, **of).events
    assert "trên tổng số 9 thành viên (có mặt 5)" in counted.facts.words()
    assert "BALLOT_NO_QUORUM" in str(still_open(office))


def test_a_count_is_0_if_a_program_leaves_it_out_and_unknown_if_its_box_is_blank():
    body = ACTIONS["dispute.record-ballot"].body
    typed = [("ballot.members", "9"), ("ballot.votes_for", "8")]
    of_form, _ = read_as(body, FormInput(typed))
    of_program = body.model_validate({"ballot": {"members": 9, "votes_for": 8}})
    assert (of_form.ballot.votes_against, of_program.ballot.votes_against) == (None, 0)
    assert read_as(body, FormInput([]))[0].ballot is None
