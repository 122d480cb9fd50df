"""A regulation's file is checked whole, in words from which a clerk can mend it."""

import re
import time
import tomllib
import unicodedata
from datetime import date
from hashlib import sha256
from pathlib import Path

import pytest

from ledger.kernel.topics import clause_about, topics
from ledger.regulation_files.check import check
from ledger.regulation_files.copies import copy_of, examples
from ledger.regulation_files.summary import TOPIC_GROUPS, summary
from ledger.regulation_files.toml_writer import to_toml
from ledger.rulebook.ballots import votes_needed
from ledger.rulebook.laws import full_citation
from ledger.rulebook.regulation import SHIPPED, Regulation, from_text, regulation
from tests.regulations.ward import PROVINCE, SCHOOLS, WARD

CAN_THO, HUNG_YEN = (
    file.read_text("utf-8") for file in sorted(Path(__file__).with_name("real").iterdir())
)
SOUND = {"ward": WARD, "province": PROVINCE, "schools": SCHOOLS, "Cần Thơ": CAN_THO, "Hưng Yên": HUNG_YEN}  # fmt: skip


@pytest.mark.parametrize("name", SOUND)
def test_the_examples_and_the_real_texts_are_sound_and_all_their_cases_come_out(name):
    checked = check(SOUND[name].encode())
    assert [str(fault) for fault in checked.faults] == []
    assert checked.rules == from_text(SOUND[name])
    assert [case.passed for case in checked.cases] == [True] * SOUND[name].count("[[cases]]")


def test_two_thirds_of_fifteen_are_ten():
    rules = from_text(WARD.replace("ballot_percent = 80", 'ballot_percent = "2/3"'))
    assert [votes_needed(rules.awards[0].code, n, rules) for n in (15, 16)] == [10, 11]
    assert "bỏ phiếu từ 2/3 tổng số" in str(summary(rules))


def test_a_byte_order_mark_and_windows_line_ends_are_fine_and_count_in_the_digest():
    raw = b"\xef\xbb\xbf" + WARD.replace("\n", "\r\n").encode()
    checked = check(raw)
    assert checked.is_sound
    assert checked.rules.digest == sha256(raw).hexdigest() == from_text(checked.text).digest


DAMAGED = [
    (WARD, 'threshold = "880.00"', 'threshold = "940.00"', "không thấp hơn mốc 930,00 điểm của «Cờ thi đua"),
    (WARD, 'threshold = "930.00"', 'threshold = "9300.00"', "chấp nhận từ 0 đến 1.000,00 điểm"),
    (WARD, 'ceiling = "BK-TP"', 'ceiling = "BK-T"', "có phải là «BK-TP»? Chấp nhận: CO-TP (Cờ"),
    (WARD, "day = 29", "day = 31", "không có ngày 31/02; chấp nhận từ 1 đến 29, và ngày cuối tháng 2 thì ghi 29"),
    (WARD, "month = 7", "month = 13", "chấp nhận từ 1 đến 12"),
    (WARD, "month = 7", "month = 07", "không viết số 0 ở đầu"),
    (WARD, 'threshold = "880.00"', 'threshold = "880,50"', 'dấu chấm thập phân: "880.50"'),
    (WARD, 'threshold = "880.00"', "threshold = 880,50", 'như "92.50"'),
    (WARD, 'threshold = "880.00"', "threshold = 880.5", 'trong dấu nháy để khỏi bị làm tròn: "880.5"'),
    (WARD, 'total = "1000.00"', 'total = "1.000"', 'một nghìn thì viết "1000.00"'),
    (WARD, 'threshold = "880.00"', 'treshold = "880.00"', "có phải là «threshold»?"),
    (WARD, "[quorum]", "[quorom]", "có phải là «quorum»?"),
    (WARD, "[[awards]]\nclause", "[[award]]\nclause", "có phải là [[awards]]?"),
    (WARD, "[[shortcomings]]", "[shortcomings]", "phải viết là [[shortcomings]]"),
    (WARD, 'party_least = "EXCELLENT"', 'party_least = "EXELLENT"', "có phải là «EXCELLENT»?"),
    (WARD, 'about = ["score.agree"]', 'about = ["score.agre"]', "có phải là «score.agree»?"),
    (WARD, 'about = ["score.agree"]', 'about = ["score.self"]', "«Điều 7 khoản 1» đã nói về «tự chấm điểm»"),
    (WARD, 'clause = "4.2"', 'clause = "4.9"', "không có điều khoản «4.9»"),
    (WARD, 'code = "SIGNING"', 'code = "MODELS"', "«MODELS» đã có ở mục thứ 1"),
    (WARD, "valid_from = 2026-01-01", "valid_from = 01/01/2026", "năm-tháng-ngày"),
    (WARD, "date = 2026-01-12", "date = 2026-02-31", "không có ngày này"),
    (WARD, 'name = "cách chức"', 'name = "cách chức', "thiếu dấu nháy đóng"),
    (WARD, 'name = "cách chức"', "name = “cách chức”", "dấu nháy cong của Word"),
    (WARD, 'name = "cách chức"', "name = cách chức", "chữ phải đặt trong dấu nháy"),
    (WARD, 'name = "cách chức"', r'name = "cách\u001b[2J chức"', "ký tự điều khiển"),
    (WARD, 'DISTRICT = "UBND phường Mẫu"', 'DISTRICT = "UBND ph\u00adêng MÉu"', "TCVN3"),
    (WARD, "ballot_percent = 80", "ballot_percent = 80%", "không ghi dấu %"),
    (WARD, "ballot_percent = 80", 'ballot_percent = "3/2"', "không quá 1"),
    (WARD, "ballot_percent = 80", 'ballot_percent = "2/0"', "phân số như"),
    (WARD, "ballot_percent = 80", "ballot_percent = 180", "từ 1 đến 100"),
    (WARD, "with_signs_only = true", 'with_signs_only = "có"', "true (có) hoặc false (không)"),
    (WARD, "present = 2", "present = 4", "4/3"),
    (WARD, "per_year = 3", 'readings = ["R-05"]\nper_year = 3', "chỉ có trong quy định kèm chương trình"),
    (WARD, 'id = "vi-du-phuong-2026"', 'id = "ha-dong-2024"', "hãy đặt mã khác"),
    (WARD, '"DROPPED", "ACQUITTED"]', '"DROPPED", "ACQUITTED"', "ngoặc đóng"),
    (WARD, 'award = "BK-TP" }', 'award = "CO-TP" }', "theo quy định thì: đủ điều kiện; Bằng khen của Chủ tịch UBND Thành phố (Tổng điểm 929,99"),
    (WARD, 'requested = "CO-TP"', 'requested = "CO-CP"', "không có hình thức khen thưởng «CO-CP»"),
    (PROVINCE, 'threshold = "80.00"', 'threshold = "95.00"', "ghi từ cao xuống thấp"),
    (PROVINCE, 'total = "103.25"', 'total = "103.00"', "ghi là: tổng 103,00; loại Xuất sắc; theo quy định thì: tổng 103,25"),
    (SCHOOLS, "last = 2027-01-30", "last = 2027-01-31", "theo quy định thì: hạn cuối ngày 30/01/2027"),
    (SCHOOLS, 'points = "108.00", scale = "120.00"', 'points = "108.00"', 'ghi thêm như scale = "120.00"'),
    (WARD, 'total = "1000.00"', 'outside = ["lookup"]\ntotal = "1000.00"', "bonus_inside = false"),
    (HUNG_YEN, 'points = "-10.00"', 'points = "10.00"', "số âm"),
    (HUNG_YEN, 'CO = ["B", "C"]', 'CO = ["A", "B"]', "theo quy định thì: Cờ thi đua của UBND tỉnh: B, C"),
]  # fmt: skip


@pytest.mark.parametrize(("text", "right", "wrong", "says"), DAMAGED, ids=[d[2] for d in DAMAGED])
def test_one_slip_gets_one_message_at_its_line(text, right, wrong, says):
    (fault,) = check(text.replace(right, wrong, 1)).faults
    assert says in fault.says
    assert fault.line == text[: text.index(right)].count("\n") + 1
    assert wrong.partition("\n")[0][:12] in fault.stands


def in_1258(text: str) -> bytes:
    """Encode as Windows does: tones are separate marks."""
    tones = "\u0300\u0301\u0303\u0309\u0323"
    letters = (unicodedata.normalize("NFD", letter) for letter in text)
    apart = (
        unicodedata.normalize("NFC", "".join(c for c in one if c not in tones))
        + "".join(c for c in one if c in tones)
        for one in letters
    )
    return "".join(apart).encode("cp1258")


@pytest.mark.parametrize(
    ("raw", "says"),
    [
        (WARD.encode("utf-16"), "bảng mã UTF-16; hãy lưu lại với bảng mã UTF-8"),
        (in_1258(WARD), "bảng mã Windows-1258; hãy lưu lại"),
        ('title = "Quy chÕ thi ®ua cña ph\u00adêng MÉu"'.encode("cp1252"), "TCVN3 (ABC); chuyển bảng mã"),
        (b"PK\x03\x04", "tệp Word, Excel hoặc PDF"),
        (b"\n", "tệp trống"),
        (b"#" * 1_000_001, "lớn hơn 1 MB"),
    ],
    ids=["UTF-16", "Windows-1258", "TCVN3", "Word", "empty", "too large"],
)  # fmt: skip
def test_a_file_of_the_wrong_kind_is_named_as_such(raw, says):
    (fault,) = check(raw).faults
    assert says in fault.says


def test_faults_of_every_kind_come_at_once_each_with_its_field():
    damaged = (
        WARD.replace("present = 2", "present = hai")
        .replace('threshold = "800.00"', 'threshold = "890.00"')
        .replace('ceiling = "BK-TP"', 'ceiling = "CO"')
        .replace('name = "cách chức"\n', "")
        .replace("day = 29", "day = 30")
        .replace('points = "799.99"', 'points = "799,99"')
    )
    assert [fault.path for fault in check(damaged).faults] == [
        ("quorum", "present"),
        ("awards", 2, "threshold"),
        ("party_levels", 1, "ceiling"),
        ("discipline_forms", 0, "name"),
        ("deadlines", 1, "day"),
        ("cases", 4, "facts", "points"),
    ]


@pytest.mark.parametrize("text", [WARD, CAN_THO], ids=["ward", "Cần Thơ"])
@pytest.mark.resting
def test_no_value_of_another_type_stops_the_check(text):
    tables = tomllib.loads(text)
    tables["clauses"] = [{"id": clause["id"]} for clause in tables["clauses"]]
    tables["cases"] = tables["cases"][::12]
    rows = [tables, *(t[0] if isinstance(t, list) else t for t in tables.values())]
    for row in (row for row in rows if isinstance(row, dict)):
        for key, right in [*row.items()]:
            for wrong in (1.5, [[1.5]], {"x": {}}):
                row[key] = wrong
                assert not check(to_toml(tables)).is_sound, (key, wrong)
            row[key] = right


def test_the_largest_file_is_checked_and_a_larger_one_refused():
    case = WARD[WARD.index("[[cases]]") :].split("\n\n")[0] + "\n"
    more, words = range(2000 - WARD.count("[[clauses]]")), "Điều này. " * 25
    clauses = "".join(f'[[clauses]]\nid = "x{n}"\ntext = "{words}"\n' for n in more)
    largest = f"{WARD}\n{clauses}{case * 486}"
    assert len(check(largest).cases) == 500
    too_many = check(f'{largest}{case}[[clauses]]\nid = "y"').faults
    assert [fault.says[-11:] for fault in too_many] == ["tối đa 2000", " tối đa 500"]


@pytest.mark.parametrize(
    "text",
    ["x\n" * 400_000, "a" + ".a" * 400_000 + " = 1", "a = {b" + ".b" * 400_000 + " = 1}", "a = " + "[" * 900_000, "a = " + "9" * 900_000, 'a = """\n' * 100_000],
    ids=["lines", "dots", "inner dots", "brackets", "digits", "quotes"],
)  # fmt: skip
def test_a_file_that_is_no_regulation_is_refused_in_short_time(text):
    began = time.process_time()
    assert 0 < len(check(text).faults) <= 201
    assert time.process_time() - began < 2


@pytest.mark.parametrize(
    ("basis", "cited", "noted"),
    [
        ("Căn cứ Luật Thi đua khen thưởng năm 2022;", "Luật Thi đua, khen thưởng ngày 15 tháng 6", 0),
        ("Luật Tổ chức chính quyền địa phương 2015", "Luật Tổ chức chính quyền địa phương ngày 19 tháng 6", 0),
        ("152/2025/NĐ-CP", "Nghị định số 152/2025/NĐ-CP ngày 14 tháng 6 năm 2025 của Chính phủ", 0),
        ("Luật Thi đua, khen thưởng ngày 26/11/2003", None, 0),
        ("Luật Thi đua, khen thưởng năm 2003", None, 1),
        ("Thông tư số 15/2025/TT-BNV", None, 1),
        ("Điều lệ Liên đoàn Mẫu", None, 0),
    ],
)  # fmt: skip
def test_a_law_without_a_date_gets_its_date_or_a_note(basis, cited, noted):
    full = full_citation(basis, date(2026, 1, 1))
    assert full.startswith(cited) if cited else full is None
    notes = check(WARD.replace("year = 2026", f'year = 2026\nlegal_bases = ["{basis}"]')).notes
    assert sum("chưa có ngày ban hành" in note for note in notes) == noted


def test_newer_law_is_a_note_and_no_fault():
    based = WARD.replace("year = 2026", 'year = 2026\nlegal_bases = ["152/2025/NĐ-CP"]')
    assert check(based).is_sound
    assert "đã có Nghị định số 368/2026/NĐ-CP" in check(based).notes[0]
    assert "đã có Nghị định số 368/2026" not in str(
        check(based.replace('CP"]', 'CP", "368/2026/NĐ-CP"]')).notes
    )


@pytest.mark.parametrize("shipped", SHIPPED)
def test_the_copy_of_a_shipped_regulation_is_a_sound_file_with_its_rules_and_clauses(shipped):
    rules = regulation(shipped)
    checked = check(copy_of(rules, None, "cua-ta"))
    assert (checked.faults, checked.rules.id) == ((), "cua-ta")
    assert not re.search(r"R-\d\d", checked.text)
    unsourced = rules.model_copy(update={"tie_sources": {}})
    ours, theirs = (
        [(part.key, line) for part in summary(one)[1:-2] for line in part.lines]
        for one in (checked.rules, unsourced)
    )
    assert [(key, line.says) for key, line in ours] == [(key, line.says) for key, line in theirs]
    # The cut to the scale is a reading of the ledger's, which no clause of the copy states.
    differing = [
        (one[0], one[1].cited) for one, other in zip(ours, theirs, strict=True) if one != other
    ]
    assert differing == [("scale", "mặc định của sổ")] * 2
    for topic in (t for t in topics() if any(c.id == clause_about(t) for c in rules.clauses)):
        assert checked.rules.citation(clause_about(topic)) == rules.citation(clause_about(topic))


def test_the_copy_of_an_example_differs_in_its_id_alone():
    copy = copy_of(from_text(WARD), examples()["vi-du-phuong-2026"], "cua-ta")
    assert copy == WARD.replace("vi-du-phuong-2026", "cua-ta")


def test_what_is_written_is_read_back():
    tables = tomllib.loads(HUNG_YEN) | {"title": 'a "b" \\ \n\t\x7f\u2028', "names": {"a b": "c"}}
    assert tomllib.loads(to_toml(tables, "ghi chú\nx = 1")) == tables


def test_the_summary_says_the_rules_in_words_and_what_follows_from_silence():
    ward, province = ({s.key: s for s in summary(from_text(t))} for t in (WARD, PROVINCE))
    assert [*ward] == [*province]
    flag = ward["awards"].lines[0]
    assert flag.cited == "Điều 9 khoản 1"
    assert flag.says.startswith(
        "Cờ thi đua của UBND Thành phố: từ 930,00 điểm; tổ chức đảng từ mức hoàn thành xuất sắc "
        "nhiệm vụ; Hội đồng bỏ phiếu từ 80 % tổng số thành viên; do UBND thành phố Hà Nội quyết định"
    )
    assert (ward["awards"].silent, province["awards"].silent) == (None, "Sổ không xét khen thưởng.")
    by_hand = next(s for s in summary(from_text(HUNG_YEN)) if s.key == "by_hand")
    assert [line.clause for line in by_hand.lines] == ["B.1"]


def with_tables(text: str, **tables) -> str:
    return to_toml(tomllib.loads(text) | tables | {"cases": []})


def said(text: str, key: str) -> list[str]:
    checked = check(text)
    assert checked.faults == ()
    return [line.says for s in summary(checked.rules) if s.key == key for line in s.lines]


def test_the_summary_names_the_rules_that_do_nothing():
    assert [said(text, "idle") for text in SOUND.values()] == [[]] * len(SOUND)
    headless = with_tables(WARD, scoring={"review": False}, ties=["COUNCIL"], women_percent=70)
    idle = [says.partition(":")[0] for says in said(headless, "idle")]
    assert idle == ["Tỷ lệ nữ", "Nhiệm kỳ", from_text(WARD).lead("NOTICE").name]


def test_the_summary_says_whether_the_council_must_vote():
    flag, *others = tomllib.loads(WARD)["awards"]
    optional = with_tables(WARD, awards=[flag | {"before": []}, *others])
    assert "80 % tổng số thành viên, nhưng không bắt buộc bỏ phiếu" in said(optional, "awards")[0]


def test_a_ground_that_could_never_be_applied_is_a_fault():
    condition = {"clause": "4.2", "code": "K" * 41, "name": "không đăng ký", "excludes": True}
    prosecution = {"clause": "4.2", "stages": {}, "outcomes": {}}
    faults = check(with_tables(WARD, conditions=[condition], prosecution=prosecution)).faults
    assert {f.path for f in faults} == {("conditions", 0, "code"), ("prosecution", "stages")}


def test_the_summary_and_the_manual_leave_out_no_field_of_the_format():
    root = Path(__file__).parents[2]
    source = (root / "ledger/regulation_files/summary.py").read_text("utf-8")
    manual = (root / "docs/office/regulations.md").read_text("utf-8")
    schema = Regulation.model_json_schema(by_alias=False)
    ours = {"Construction", "Reading", "RoleRebound"}
    models = [schema, *(model for name, model in schema["$defs"].items() if name not in ours)]
    fields = {name for model in models for name in model["properties"]}
    fields -= {"construction", "readings", "source", "digest"}
    shown_elsewhere = {"title", "label", "cited", "about", "cases", "ground"}
    assert {name for name in fields - shown_elsewhere if f".{name}" not in source} == set()
    assert {name for name in fields - {"opens"} if not re.search(rf"`\[*{name}\b", manual)} == set()
    assert {*TOPIC_GROUPS} == {name.partition(".")[0] for name in topics()}
