"""A ledger of format 1 opens whole, is sound, and takes new acts."""

import json

HEAD = 1519
LAWFULLY_ERASED = 5
CLERK = "p-noi-vu:PNV:STANDING_BODY"


def test_it_is_verified_as_its_own_release_verified_it(thidua):
    status, said, complained = thidua("verify")
    assert status == LAWFULLY_ERASED, complained
    assert "vị trí 1514: đã xóa theo luật, theo lệnh ở sự kiện số 1515" in said


def test_a_paper_whose_file_was_never_kept_is_named_and_no_fault(thidua):
    status, said, _ = thidua("verify")
    assert status == LAWFULLY_ERASED
    assert "· vị trí 1516: dẫn tệp" in said
    remarks = [json.loads(line) for line in thidua("verify", "--json")[1].splitlines()]
    assert [(r["where"], r["code"]) for r in remarks if r["check"] == "remark"] == [
        ("vị trí 1516", 0)
    ]


def test_it_answers_as_it_did(thidua):
    sums = thidua("scorecard", "2024", "PA")[1].partition("\n\n")[0].splitlines()[-1]
    assert sums.split() == ["Tổng", "947,50", "935,50", "935,50", "938,50"]
    status, said, _ = thidua("event", HEAD, "--json")
    assert status == 0
    assert json.loads(said)["event"]["topic"] == "name-register.person-named.v1"


def test_it_takes_new_acts_and_stays_sound(thidua, tmp_path):
    body = tmp_path / "act.json"
    given = {"subject": "Báo cáo", "document": {"printed": "08/UBND-VP"}, "on_behalf_of": "PNV"}
    body.write_text(json.dumps(given), "utf-8")
    act = ("act", "evidence.provide", body, "--as", CLERK, "--in", "season=2024", "--in", "unit=PF")
    status, said, complained = thidua(*act)
    assert (status, complained) == (0, "")
    assert str(HEAD + 1) in said
    assert thidua("verify")[0] == LAWFULLY_ERASED


def test_a_list_that_ends_early_without_being_asked_to_says_where_it_goes_on(thidua):
    status, printed, complained = thidua("events")
    assert (status, len(printed.splitlines())) == (0, 100)
    assert complained == f"sổ có {HEAD} sự kiện; xem tiếp bằng --after 100\n"
    status, printed, complained = thidua("feed", "scores")
    assert (status, len(printed.splitlines()), complained) == (0, 2_196, "")
