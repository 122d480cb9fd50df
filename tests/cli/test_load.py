"""`thidua load` on the sample folder, whose results were worked out by hand, and on edits of it."""

import json
import shlex
import shutil
from datetime import date
from decimal import Decimal
from types import SimpleNamespace

import pytest

from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.demo.season_files import FLAT_EXAMPLE
from ledger.kernel.events import standing
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.scoring.standings import standings

TOTALS = {
    "DOGWOOD": "980", "BIRCH": "935.5", "ALDER": "900", "CEDAR": "849.99",
    "ELDER": "905", "FERN": "902", "GORSE": "885",
}  # fmt: skip
CLERK = "import:PNV:STANDING_BODY"
CORRECT = ("--correct", "Mistyped")
BY_FILES, BY_LEDGER = (("--choose", f"chon-theo-tep={answer}") for answer in ("co", "khong"))


class Office:
    """An empty ledger, and a copy of the sample folder to edit and load."""

    def __init__(self, thidua, stand, folder):
        self.thidua, self.stand, self.ledger, self.folder = thidua, stand, stand.ledger, folder

    def run(self, *words, status=0, given=None):
        ended, *said = self.thidua(SimpleNamespace(stand=self.stand), *words, given=given)
        assert ended == status, "".join(said)
        return "".join(said)

    def load(self, *words):
        return self.run("--lang", "en", "load", self.folder, *words)

    def refused(self, *words):
        """Return the English lines of a load that must fail and record nothing."""
        before = self.head
        said = self.run("--lang", "en", "load", self.folder, *words, status=1)
        assert self.head == before
        return said.rstrip("\n")

    def records_nothing(self, *words):
        before = self.head
        said = self.load(*words)
        assert self.head == before
        return said

    def act(self, name, body, who=CLERK, **path):
        named = (word for pair in path.items() for word in ("--in", "{}={}".format(*pair)))
        self.run("act", name, "-", *named, "--as", who, given=json.dumps(body))

    def edit(self, table, old, new):
        text = (file := self.folder / f"{table}.csv").read_text()
        assert old in text
        file.write_text(text.replace(old, new))

    def add(self, table, *rows):
        with (self.folder / f"{table}.csv").open("a") as file:
            file.writelines(f"{row}\n" for row in rows)

    def drop(self, table, containing):
        lines = (file := self.folder / f"{table}.csv").read_text().splitlines(keepends=True)
        file.write_text("".join(line for line in lines if containing not in line))

    @property
    def head(self):
        return self.ledger.journal.head()[0]

    def case(self, unit, day=None):
        return eligibility(self.ledger, "2024", unit, valid_on=day and date(2024, 12, day))

    def totals(self):
        return {unit: f"{self.case(unit).points.normalize():f}" for unit in TOTALS}

    def steps(self, unit, topic):
        history = standing(self.ledger.journal.history(Scorecard.stream_id("2024", unit)))
        return [event for event in history if topic in event.topic]


@pytest.fixture
def office(thidua, stand, tmp_path):
    return Office(thidua, stand, shutil.copytree(FLAT_EXAMPLE, tmp_path / "year"))


@pytest.fixture
def loaded(office):
    office.load()
    return office


def test_the_sample_gives_the_results_of_its_readme(office):
    said = office.load()
    assert office.totals() == TOTALS
    ranked = [
        row.unit for c in ("RIVER", "HILL") for row in standings(office.ledger, "2024", c).rows
    ]
    assert ranked == [*TOTALS]
    assert [office.case("ALDER", d).points for d in (1, 5, 6, 9, 16)] == [950, 900, 885, 895, 900]
    changes = office.steps("ALDER", "criterion-adjusted") + office.steps("ALDER", "determined")
    assert [(e.on.day, e.author.body, e.facts.reason) for e in changes] == [
        (5, "BIRCH", "Tax receipts missing"),
        (9, "BIRCH", "Two receipts were found"),
        (16, "HDTDKT", "One more receipt was proven"),
    ]
    assert {event.by.person for event in office.ledger.journal.since(0)} == {"import"}

    def eligible(level, day=None):
        cases = {unit: office.case(unit, day).verdicts for unit in TOTALS}
        return {
            u for u, of in cases.items() for v in of if v.requested == level and v.requested_met
        }

    assert eligible("CITY_FLAG") == {"ALDER", "ELDER"}
    assert eligible("CITY_MERIT") == {"ALDER", "BIRCH", "ELDER", "FERN", "GORSE"}
    assert eligible("CITY_FLAG", 10) == set()
    assert {verdict.headline for verdict in office.case("DOGWOOD").verdicts} == {"EXCLUDED"}
    awards = award_register(office.ledger, "2024").awards
    assert {(a.unit, a.level, a.status) for a in awards} == {
        ("ALDER", "CITY_FLAG", "GRANTED"), ("ELDER", "CITY_FLAG", "GRANTED"),
        ("BIRCH", "CITY_MERIT", "GRANTED"), ("CEDAR", "CITY_MERIT", "GRANTED"),
        ("GORSE", "CITY_MERIT", "REFUSED"),
    }  # fmt: skip
    for counted in ("reprimands.csv: 3", "adjustments.csv: 7", "ratings.csv: 8", "awards.csv: 5"):
        assert f"{counted} new" in said
    assert (
        "decided):\n· CEDAR: CITY_MERIT, by Decision 78\n    its conditions were not met\n" in said
    )
    assert "No status in 8 of the rows; taken by default: OFFICIAL" in said
    assert {letter for letter in said if letter.isalpha() and not letter.isascii()} == set()


@pytest.mark.parametrize("language", ["vi", "en"])
@pytest.mark.resting
def test_the_next_commands_work_and_vietnamese_points_to_english(office, language):
    said = office.run("--lang", language, "load", office.folder)
    commands = [line.split(" thidua ")[1] for line in said.splitlines() if "THIDUA_DATA=" in line]
    assert len(commands) == 2
    for command in commands:
        assert "Elder" in (shown := office.run(*shlex.split(command))) or "CEDAR" in shown
    office.edit("awards", "ALDER", "ELM")
    for output in (said, office.run("--lang", language, "load", office.folder, status=1)):
        assert ("For English: thidua --lang en" in output) == (language == "vi")


@pytest.mark.resting
def test_a_dry_run_lists_the_events_and_a_second_load_has_none(office):
    listed = [line.split() for line in office.records_nothing("--dry-run").splitlines()]
    office.load()
    events = office.ledger.journal.since(0)
    assert listed[: len(events)] == [
        [str(e.position), str(e.on), e.stream, e.topic] for e in events
    ]
    header, *rows = (file := office.folder / "adjustments.csv").read_text().splitlines()
    file.write_text("\n".join([header, *reversed(rows)]))
    assert "adjustments.csv: 0 new, 7 already recorded" in office.records_nothing()


def test_all_faults_come_at_once_and_dependent_rows_are_only_counted(office):
    office.edit("reprimands", "ELDER,reprimand", "ELDER,scolding")
    office.edit("adjustments", "480,430", "480,501")
    office.edit("adjustments", "BIRCH,B", "BIRCH,Z")
    office.edit("party_ratings", "FERN", "FREN")
    office.add(
        "party_ratings", "GORSE,GOOD,2024-12-08,Notice 88,", "BIRCH,EXCELLENT,2024-12-09,N 9,"
    )
    office.edit("awards", "GORSE,CITY_MERIT,REFUSED,2024", "GORSE,CITY_MERIT,REFUSED,2099")
    *faults, last = office.refused().splitlines()
    assert [fault.partition(", «")[0].partition(":")[0] for fault in faults] == [
        "reprimands.csv, row 3, column kind",
        "adjustments.csv, row 3, column to_points",
        "adjustments.csv, row 4, column criterion",
        "party_ratings.csv, row 7, column unit",
        "party_ratings.csv, row 10",
        "party_ratings.csv, row 11, column reason",
        "awards.csv, row 6, column decided_on",
    ]
    assert "in Vietnamese" not in "".join(faults[1:])
    # ELDER's deduction, and the two later changes of ALDER's criterion A.
    assert last.endswith("unchecked: 3. Nothing was recorded.")


@pytest.mark.parametrize(
    ("table", "row", "column", "words"),
    [
        ("adjustments", "FERN,A,111,400,2024-12-05,N 1,Why,", "from_points", "455.00"),
        ("adjustments", "FERN,A,,400,2024-11-05,N 1,Why,", "day", "2024-12-01"),
        ("adjustments", "ELDER,A,,400,2024-12-07,N 1,Why,11/UBND-VP", "reprimand", "already"),
        ("adjustments", "BIRCH,A,,400,2024-12-07,N 1,Why,7/UBND-VP", "reprimand", "no such"),
        ("party_ratings", "GORSE,GOOD,2024-12-10,N 1,Why", "party_rating", "already"),
        ("party_ratings", "GORSE,COMPLETED,2023-12-31,N 1,", "day", "outside season 2024"),
        ("reprimands", "CEDAR,reminder,2025-01-01,N 1,", "issued_on", "outside season 2024"),
        ("awards", "ALDER,CITY_FLAG,GRANTED,2024-12-31,N 1,", "level", "already"),
    ],
)
def test_an_ordinary_mistake_is_explained_in_english(office, table, row, column, words):
    office.add(table, row)
    fault, _ = office.refused().splitlines()
    assert fault.startswith(f"{table}.csv, row ")
    assert f"column {column}, " in fault
    assert words in fault


def test_a_faulty_season_file_leaves_every_row_unchecked(office):
    office.edit("self_scores", "ALDER,A,480", "ALDER,A,many")
    assert "unchecked: 24." in office.refused()


@pytest.mark.parametrize("name", ["signed/none.txt", "../outside.txt", "season.toml"])
def test_a_signed_copy_must_be_a_storable_file_inside_the_folder(office, name):
    (office.folder.parent / "outside.txt").write_text("Not for the ledger.")
    office.edit("council_decisions", "signed/decision-5.txt", name)
    assert "council_decisions.csv, row 2, column file" in office.refused()


def test_a_founded_ledger_needs_a_clerk_and_gets_the_bodies_that_it_lacks(office):
    office.run("init", "clerk:TT", "--from", "2024-01-01", "--clerk")
    assert "--as PERSON:BODY:STANDING_BODY" in office.refused()
    assert "generic ones are registered" in office.load("--as", "clerk:TT:STANDING_BODY", "--all")
    assert office.totals() == TOTALS


@pytest.mark.resting
def test_a_row_that_left_the_folder_stays_in_the_ledger_if_the_user_says_so(loaded):
    loaded.drop("adjustments", "CEDAR")
    assert "No row lists 1 of the facts" in loaded.refused()
    assert "No row lists 1 of the ledger's facts" in loaded.records_nothing(*BY_LEDGER)
    assert loaded.totals() == TOTALS


@pytest.mark.resting
def test_the_next_season_loads_into_the_same_ledger(loaded):
    for file in (*loaded.folder.glob("*.csv"), loaded.folder / "season.toml"):
        if file.stem != "units":
            file.write_text(file.read_text().replace("2024", "2025").replace("g-2025", "g-2024"))
    assert "No row lists" not in loaded.load()
    assert eligibility(loaded.ledger, "2025", "ALDER").points == 900
    assert loaded.totals() == TOTALS


EDITS = {
    "points": ("adjustments", "285.5", "280", "to_points", {"BIRCH": "930"}),
    "no points": ("adjustments", "285.5", "0", "to_points", {"BIRCH": "650"}),
    "deduction": ("adjustments", "ELDER,C,,175", "ELDER,C,,170", "to_points", {"ELDER": "900"}),
    "council": ("council_decisions", "440,445", "440,450", "to_points", {"ALDER": "905"}),
    "reason": ("adjustments", "Target missed", "Two targets missed", "reason", {}),
    "first reason": ("adjustments", "Tax receipts missing", "No receipts", "reason", {}),
    "rating": ("party_ratings", "FERN,GOOD", "FERN,EXCELLENT", "party_rating", {}),
    "revised rating": ("party_ratings", "ELDER,EXCELLENT", "ELDER,COMPLETED", "party_rating", {}),
    "award": ("awards", "GORSE,CITY_MERIT,REFUSED", "GORSE,CITY_MERIT,DEFERRED", "status", {}),
    "subject": ("reprimands", "Late quarterly", "Late monthly", "subject", {}),
    "day of issue": ("reprimands", "2024-09-12", "2024-08-12", "issued_on", {}),
    # These look like new facts, because day and document identify a row.
    "day": ("adjustments", "439.99,2024-12-05", "439.99,2024-12-07", "day", {}),
    "document": ("adjustments", "River note 6", "River note 7", "document", {}),
    "number": ("reprimands", "7/UBND-VP", "8/UBND-VP", "document", {}),
    "day of a rating": ("party_ratings", "FERN,GOOD,2024-12-08", "FERN,GOOD,2024-12-09", "day", {}),
    "decision": ("awards", "Decision 79", "Decision 80", "document", {}),
}


@pytest.mark.parametrize(("table", "old", "new", "column", "moved"), EDITS.values(), ids=EDITS)
@pytest.mark.rotates
def test_an_edited_row_is_refused_until_it_is_corrected(loaded, table, old, new, column, moved):
    loaded.edit(table, old, new)
    said = loaded.refused()
    assert all(words in said for words in (f"column {column}", "Event ", "--correct REASON"))
    assert " corrected" in loaded.load(*CORRECT)
    assert loaded.totals() == TOTALS | moved
    said = loaded.records_nothing()
    assert "No row lists" not in said
    assert "skipped" not in said


@pytest.mark.resting
def test_several_corrections_of_one_line_and_a_new_row_go_in_one_load(loaded):
    loaded.edit("adjustments", "480,430", "480,420")
    loaded.edit("adjustments", "430,440", "420,440")
    loaded.edit("adjustments", "Two receipts", "Four receipts")
    loaded.edit("council_decisions", "440,445", "440,446")
    loaded.add("adjustments", "ALDER,B,,270,2024-12-17,River note 9,A fence fell,")
    assert "1 new, 2 corrected, 5 already recorded" in loaded.load(*CORRECT)
    assert [loaded.case("ALDER", day).points for day in (5, 9, 16, 17)] == [890, 895, 901, 891]
    loaded.records_nothing()


@pytest.mark.resting
def test_a_reviewed_self_score_is_corrected_together_with_the_rows(loaded):
    loaded.edit("self_scores", "BIRCH,A,470", "BIRCH,A,460")
    loaded.edit("adjustments", "285.5", "280")
    loaded.refused()
    loaded.records_nothing("--dry-run", *CORRECT)
    loaded.load(*CORRECT)
    assert loaded.totals() == TOTALS | {"BIRCH": "920"}
    loaded.records_nothing()


@pytest.mark.resting
def test_a_correction_changes_the_points_that_the_council_saw_only_with_its_row(loaded):
    loaded.edit("adjustments", "430,440", "430,435")
    assert "council_decisions.csv, row 2, column from_points" in loaded.refused(*CORRECT)
    loaded.edit("council_decisions", "440,445", "435,445")
    loaded.load(*CORRECT)
    assert [loaded.case("ALDER", day).points for day in (9, 16)] == [890, 900]


@pytest.mark.resting
def test_a_document_of_two_units_is_corrected_for_one(loaded):
    loaded.edit("reprimands", "ALDER,reprimand", "ALDER,reminder")
    loaded.load(*CORRECT)
    batches = loaded.ledger.states(ReprimandBatch, "2024").values()
    kinds = {paper.units: paper.kind for b in batches for paper in b.documents.values()}
    assert kinds == {("ALDER",): "NHAC_NHO", ("ELDER",): "PHE_BINH", ("GORSE",): "NHAC_NHO"}
    assert loaded.totals() == TOTALS
    loaded.records_nothing()


@pytest.mark.resting
def test_a_second_fact_with_the_same_points_is_taken_if_both_are_listed(loaded):
    loaded.add("adjustments", "CEDAR,A,,439.99,2024-12-07,River note 8,Confirmed,")
    assert "adjustments.csv: 1 new" in loaded.load()


@pytest.mark.parametrize(
    ("table", "row"),
    [
        ("adjustments", "CEDAR,A,,435,2024-12-03,River note 9,Late,"),
        ("adjustments", "ALDER,A,,440,2024-12-16,River note 9,Before the council met,"),
        ("party_ratings", "ELDER,COMPLETED,2024-12-10,Notice 89,Late"),
    ],
)
@pytest.mark.resting
def test_a_row_before_a_loaded_step_is_recorded_in_its_turn(loaded, table, row):
    loaded.add(table, row)
    assert f"{table}.csv: 1 new" in loaded.load()
    assert loaded.totals() == TOTALS
    assert loaded.case("ELDER").party_rating == "EXCELLENT"
    loaded.records_nothing()


@pytest.mark.resting
def test_a_row_goes_before_a_step_that_no_table_has(loaded):
    paper = {"printed": "Hill note 3", "date": "2024-12-09"}
    body = {"criterion": "C", "points": "170", "seen": "175", "reason": "Late", "on": "2024-12-09"}
    body |= {"documents": [paper], "source": paper, "on_behalf_of": "FERN"}
    loaded.act("scorecard.adjust", body, season="2024", unit="GORSE")
    loaded.add("adjustments", "GORSE,C,,160,2024-12-07,Hill note 9,Late,")
    loaded.load()
    assert [loaded.case("GORSE", day).points for day in (7, 9)] == [870, 880]
    loaded.records_nothing()


@pytest.mark.resting
def test_a_late_row_must_fit_the_points_from_which_the_next_row_starts(loaded):
    loaded.add("adjustments", "ALDER,A,,435,2024-12-07,River note 9,Late,")
    assert "adjustments.csv, row 2, column from_points" in loaded.refused()


@pytest.mark.parametrize(
    ("old", "new"),
    [("450,2024-12-05", "450,2024-12-10"), ("440,2024-12-09", "440,2024-12-04")],
)
@pytest.mark.resting
def test_a_corrected_day_that_passes_another_step_of_its_line_changes_their_order(office, old, new):
    office.add("adjustments", "FERN,A,,450,2024-12-05,N1,Late,", "FERN,A,,440,2024-12-09,N2,Late,")
    office.add("adjustments", "FERN,B,,270,2024-12-02,N0,This opens the review,")
    office.load()
    office.edit("adjustments", f",,{old}", f",,{new}")
    assert "--correct REASON" in office.refused()
    office.load(*CORRECT)
    assert office.totals()["FERN"] == "892"


@pytest.mark.resting
def test_days_that_keep_their_order_are_corrected_and_the_replaced_events_are_named(office):
    office.add("adjustments", "FERN,A,,450,2024-12-05,N1,Late,", "FERN,A,,440,2024-12-09,N2,Late,")
    office.load()
    office.edit("adjustments", "2024-12-05,N1", "2024-12-10,N1")
    office.edit("adjustments", "2024-12-09,N2", "2024-12-11,N2")
    said = office.load(*CORRECT)
    assert "which had «2024-12-05»" in said
    assert "which had «2024-12-09»" in said
    assert office.totals()["FERN"] == "887"


@pytest.mark.resting
def test_an_award_that_lost_its_grounds_is_named_by_every_later_load(office):
    office.drop("awards", "CEDAR")
    assert "No award breaks the rules" in office.load()
    office.add("adjustments", "ELDER,A,,400,2024-12-07,Hill note 3,Late,")
    for said in (office.load(), office.records_nothing()):
        assert "ELDER: CITY_FLAG, by Decision 77\n    its conditions were not met\n" in said


def test_an_award_that_has_gained_its_grounds_by_a_correction_breaks_no_rule(loaded):
    loaded.edit("adjustments", "439.99", "445")
    assert "No award breaks the rules" in loaded.load(*CORRECT)


def test_a_late_row_of_another_line_is_taken_and_its_award_is_judged_with_it(loaded):
    loaded.add("adjustments", "ALDER,B,,270,2024-12-07,River note 9,Late,")
    said = loaded.load()
    assert loaded.case("ALDER").points == 890
    assert "ALDER: CITY_FLAG, by Decision 77\n    its conditions were not met\n" in said
    assert "flagged for review" not in said


@pytest.mark.resting
def test_a_load_is_one_act_but_one_row_can_be_voided_and_is_then_asked_about(loaded):
    assert len({event.act for event in loaded.ledger.journal.since(0)}) == 1
    (event,) = loaded.steps("GORSE", "criterion-adjusted")
    loaded.act("event.declare-error", {"reason": "Never happened"}, position=event.position)
    assert loaded.totals() == TOTALS | {"GORSE": "880"}
    assert "row 8: The ledger had this fact" in loaded.refused(*CORRECT)
    assert "1 skipped" in loaded.records_nothing(*BY_LEDGER)
    loaded.load(*BY_FILES, *CORRECT)
    assert loaded.totals() == TOTALS


@pytest.mark.resting
def test_a_fact_that_was_entered_by_an_act_is_recognised(loaded):
    paper = {"printed": "Hill note 3", "date": "2024-12-07"}
    body = {"criterion": "C", "points": "170", "seen": "175", "reason": "Late", "on": "2024-12-07"}
    body |= {"documents": [paper], "source": paper, "on_behalf_of": "FERN"}
    loaded.act("scorecard.adjust", body, season="2024", unit="GORSE")
    loaded.add("adjustments", "GORSE,C,,170,2024-12-07,Hill note 3,Late,")
    assert "0 new, 8 already recorded" in loaded.records_nothing()


@pytest.mark.resting
def test_an_empty_status_does_not_turn_a_refusal_into_a_grant(loaded):
    loaded.edit("awards", "GORSE,CITY_MERIT,REFUSED", "GORSE,CITY_MERIT,")
    assert "other rows say GRANTED" in loaded.refused(*CORRECT)
    loaded.edit("awards", ",GRANTED,", ",,")
    assert "An empty status would mean GRANTED" in loaded.refused(*CORRECT)


@pytest.mark.parametrize(
    ("steps", "notes", "words"),
    [([("175", "170")], 2, "cites several"), ([("175", "170"), ("170", "168")], 1, "any of the")],
)
@pytest.mark.resting
def test_a_row_corrects_only_one_event_that_it_can_restate(loaded, steps, notes, words):
    papers = [{"printed": f"Hill note {3 + n}", "date": "2024-12-07"} for n in range(notes)]
    for seen, points in steps:
        body = {"criterion": "C", "points": points, "seen": seen, "reason": "Late"}
        body |= {"documents": papers, "source": papers[0], "on_behalf_of": "FERN"}
        loaded.act("scorecard.adjust", body | {"on": "2024-12-07"}, season="2024", unit="GORSE")
    loaded.add("adjustments", "GORSE,C,,165,2024-12-07,Hill note 3,Late,")
    assert words in loaded.refused(*CORRECT)


@pytest.mark.resting
def test_leaders_need_their_cluster_if_a_unit_changed_clusters(office):
    office.edit("units", "RIVER,2024-01-01,,WARD\nCEDAR", "RIVER,2024-03-01,,WARD\nCEDAR")
    office.edit("units", "kind\n", "kind\nBIRCH,Birch Ward,HILL,2024-01-01,2024-02-29,WARD\n")
    (office.folder / "leaders.csv").write_text("unit,role\nBIRCH,HEAD\nFERN,HEAD\n")
    assert "leaders.csv, row 1: Required columns are missing: cluster" in office.refused()
    (office.folder / "leaders.csv").write_text("cluster,unit\nRIVER,BIRCH\nHILL,FERN\n")
    assert "the day that the unit joined" in office.load("--all")


def test_an_erased_reason_is_neither_compared_nor_recorded_again(loaded):
    (event,) = loaded.steps("CEDAR", "criterion-adjusted")
    role = ("approver", "PNV", "INSPECTOR", "--from", "2024-01-01")
    loaded.run("role", "grant", *role, "--as", "import:PNV:ADMIN")
    order = {"positions": [event.position], "law": "Law 1", "document": {"printed": "Order 1"}}
    order["approver"] = {"person": "approver", "body": "PNV", "role": "INSPECTOR"}
    loaded.act("erasure.order", order, council="HDTDKT")
    assert "0 new, 7 already recorded" in loaded.records_nothing(*CORRECT)
    loaded.edit("adjustments", "439.99", "439")
    assert "erased by law" in loaded.refused(*CORRECT)
    loaded.edit("adjustments", "Target missed", "erased")
    loaded.load(*CORRECT)
    assert "Target missed" not in str([*loaded.ledger.journal.all()])


def test_reviews_are_opened_but_never_completed(loaded):
    stages = {unit: loaded.ledger.state(Scorecard, "2024", unit).stage for unit in TOTALS}
    untouched = dict.fromkeys(("DOGWOOD", "FERN"), CardStage.SUBMITTED)
    assert stages == dict.fromkeys(TOTALS, CardStage.REVIEW) | untouched
    assert loaded.steps("ALDER", "review-opened")[0].facts.implied
    assert all(verdict.provisional for verdict in loaded.case("ALDER").verdicts)


@pytest.mark.parametrize("scorer", ["HEAD", "STANDING_BODY"])
@pytest.mark.resting
def test_a_criterion_that_awaits_its_scorer_is_named_until_it_has_a_row(office, scorer):
    office.edit("criteria", "HILL,B,,Order,300,graded,SELF", f"HILL,B,,Order,300,graded,{scorer}")
    assert "GORSE has a provisional total" in office.load()
    rows = standings(office.ledger, "2024", "HILL").rows
    assert [(r.figure, r.lacking) for r in rows if r.unit == "GORSE"] == [(885, 1)]
    office.add("adjustments", "GORSE,B,,200,2024-12-07,Hill note 3,Inspected,")
    said = office.load()
    assert "GORSE has a provisional" not in said
    assert "ELDER has a provisional" in said
    before = office.case("GORSE").points
    office.edit("adjustments", "GORSE,B,,200", "GORSE,B,,210")
    office.load(*CORRECT)
    assert office.case("GORSE").points == before + 10
    assert office.steps("GORSE", "criterion-scored")[0].facts.reason == "Inspected"
    office.records_nothing()


def test_the_notices_of_the_acts_are_printed(office):
    office.add("adjustments", "ALDER,A,,400,2024-12-17,River note 9,After the council,")
    said = office.run("load", office.folder, "--dry-run")
    assert said.count("vẫn tính theo điểm của Hội đồng") == 1


def test_a_document_is_forwarded_once_and_an_absent_day_of_sending_is_marked(office):
    office.edit("reprimands", "subject\n", "subject,sent_on\n")
    office.edit("reprimands", "report\n", "report,\n")
    office.edit("reprimands", "briefing", "briefing,2024-09-30")
    office.add("reprimands", "FERN,reminder,2024-11-05,11/UBND-VP,Late quarterly report,")
    assert "reprimands.csv: 4 new" in office.load()
    histories = office.ledger.journal.below(ReprimandBatch.stream_prefix("2024")).values()
    assert sorted(
        (e.facts.sent_on, e.facts.assumed, [one.units for one in e.facts.documents])
        for (e,) in histories
    ) == [
        (date(2024, 9, 30), None, [("GORSE",)]),
        (date(2024, 11, 5), ("sent_on",), [("ALDER", "ELDER"), ("FERN",)]),
    ]
    office.records_nothing()


@pytest.mark.parametrize(("itemises", "total"), [("yes", "960"), ("no", "950")])
@pytest.mark.parametrize(("code", "points"), [("TONG-DIEM", 960), ("G", 765)])
@pytest.mark.rotates
def test_a_row_may_state_a_group_or_the_total(office, code, points, itemises, total):
    office.edit("criteria", "RIVER,A,,", "RIVER,G,,Both,800,,\nRIVER,A,G,")
    office.edit("criteria", "RIVER,B,,", "RIVER,B,G,")
    office.edit("adjustments", "\n", ",\n")
    office.edit("adjustments", "reprimand,\n", "reprimand,itemises\n")
    office.add("adjustments", f"DOGWOOD,{code},,{points},2024-12-05,River note 4,Overall,,")
    office.load()
    assert office.case("DOGWOOD").points == 960
    office.add("adjustments", "DOGWOOD,A,,480,2024-12-06,River note 5,In detail,,")
    assert "row 10, column itemises" in office.refused()
    office.edit("adjustments", "In detail,,", f"In detail,,{itemises}")
    office.load()
    assert office.case("DOGWOOD").points == Decimal(total)
    assert "No row lists" not in office.records_nothing()


@pytest.mark.resting
def test_the_council_may_deduct_for_a_reprimand(office):
    office.edit("council_decisions", "file\n", "file,reprimand\n")
    office.edit("council_decisions", ".txt\n", ".txt,\n")
    row = "GORSE,B,,200,2024-12-16,Decision 5,Absent,signed/decision-5.txt,7/UBND-VP"
    office.add("council_decisions", row)
    office.load()
    office.records_nothing()
    office.edit("council_decisions", row, row.replace("200", "210").removesuffix("7/UBND-VP"))
    office.load(*CORRECT)
    (decision,) = (event.facts for event in office.steps("GORSE", "determined"))
    assert (decision.lines[0].after, len(decision.reprimands)) == (210, 1)


def test_the_council_sets_a_total_only_after_the_cluster_has_finished(office):
    office.edit("council_decisions", "ALDER,A,440,445", "ALDER,TONG-DIEM,,905")
    assert "only after the cluster has finished" in office.refused()


@pytest.mark.resting
def test_a_revision_that_flags_an_award_is_not_said_to_lose_its_reason(loaded):
    loaded.add("party_ratings", "ALDER,GOOD,2024-12-31,Notice 92,Rated again")
    said = loaded.load()
    assert "ALDER: CITY_FLAG is flagged for review" in said
    assert "Not recorded" not in said
