"""An office's papers go in by command as they do by page: whole, and once."""

import csv
import json
import re
import shlex
import shutil
from datetime import date
from types import SimpleNamespace
from unicodedata import normalize

import openpyxl
import pytest
from openpyxl.comments import Comment
from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.kernel import patterns
from ledger.kernel.values import viet
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.working_year.calendar import duties_of_cluster, findings_of_season
from tests.cli.readme import readme_commands
from tests.conftest import standing
from tests.desk.conftest import Browser, application
from tests.pages.clerk import Clerk
from tests.server import CLONE

SEASON = CLONE / "tests/format_7/season"
"""The example's units and self-scores, with four papers that leave much unstated."""
PAPERS = [
    SEASON / f"papers/{name}.csv"
    for name in ("reprimands", "adjustments", "party_ratings", "awards")
]
AS = "--as", "lan:PNV:STANDING_BODY"
PDF = b"%PDF-1.7 signed"


@pytest.fixture
def loaded(thidua, monkeypatch, tmp_path):
    """Run the manual's lines up to the self-scores; return what runs further commands."""
    monkeypatch.chdir(CLONE)

    def load(stand, without=()):
        def run(*words, status=0, **more):
            monkeypatch.setenv("THIDUA_DATA", str(tmp_path / str(id(stand))))
            ended, *said = thidua(SimpleNamespace(stand=stand), *words, **more)
            assert ended == status, said
            return "".join(said)

        for words in readme_commands()[:2]:
            run(*(word for word in words if word not in without))
        return run

    return load


@pytest.fixture
def run(loaded, stand):
    return loaded(stand)


def stored(stand):
    with stand.ledger.glancing() as connection:
        return connection.execute(
            "select (select count(*) from ledger.events), (select count(*) from ledger.files),"
            " (select count(*) from desk.forms), (select count(*) from desk.office_files)"
        ).fetchone()


def facts(stand):
    events = map(stand.ledger.journal.at, range(1, stored(stand)[0] + 1))
    return [(e.stream, e.on, e.by, e.on_behalf_of, e.source, e.facts) for e in events]


def changed(folder, paper, old, new):
    (file := folder / paper.name).write_text(paper.read_text("utf-8").replace(old, new), "utf-8")
    return file


@pytest.mark.resting
def test_papers_that_are_sent_again_are_not_recorded_again(run, stand, tmp_path):
    run("record", *PAPERS, *AS)
    before = stored(stand)
    assert run("record", *PAPERS, *AS).count("đã ghi từ trước") == 4
    saved_again = [changed(tmp_path, paper, "\n", "\r\n") for paper in PAPERS]
    assert run("record", *saved_again, *AS).count("sổ đã có cả") == 4
    assert stored(stand) == before


@pytest.mark.parametrize("words", [("record", *AS), ("check",)], ids=lambda words: words[0])
def test_a_file_that_spends_its_budget_is_refused_by_name(run, stand, tmp_path, monkeypatch, words):
    file = changed(tmp_path, PAPERS[0], "Chậm giải quyết hồ sơ", "a " * 60_000)
    before, run_with_limits = stored(stand), patterns._run_with_limits

    def time_long_texts(method, text, *arguments):
        """With so small an allowance, a pause of the process would count against a short text."""
        if len(text) < 60_000:
            return method(*arguments)
        return run_with_limits(method, text, *arguments)

    monkeypatch.setattr(patterns, "_run_with_limits", time_long_texts)
    monkeypatch.setattr(patterns, "ALLOWANCE_PER_CALL", 0.002)
    monkeypatch.setattr(patterns, "ALLOWANCE_PER_CHARACTER", 0)
    monkeypatch.setattr(patterns, "BUDGET_SECONDS", 0)
    said = " ".join(run(*words, file, status=1 if "record" in words else 2).split())
    assert "reprimands.csv" in said
    quoted = said.partition("đọc quá lâu nên đã dừng ở đoạn «")[2]
    assert quoted.lower().startswith(("a a a", "45/ubnd-vp"))  # the long cell, or its whole row
    assert stored(stand) == before


ONE_MEETING = """UBND phường Mẫu Đào,,
BIÊN BẢN HỘI NGHỊ TỔNG KẾT NĂM 2024,,
(Kèm theo Biên bản số 11/BB-CTĐ ngày 16/12/2024),,
Hội nghị thống nhất kết quả chấm điểm như sau:,,
Đơn vị,Mã tiêu chí,Điểm cụm chấm,Ghi chú
UBND phường Mẫu Cúc,I.2,412,Đăng cai hội thi
"""
COUNCILS = """[[acts]]
act = "scorecard.determine"
key = "hoi-dong"
in = { season = "2024", unit = "SEN" }
body = { on = 2024-12-18, on_behalf_of = "HDTDKT", reason = "Đã xử lý", lines = [
    { criterion = "I.2", seen = "432.5", points = "435" },
], document = { printed = "Quyết định số 30/QĐ-HĐTĐKT ngày 18/12/2024" } }
attach = { document = "signed.pdf" }
"""


@pytest.mark.resting
def test_the_minutes_of_a_clusters_only_meeting_agree_its_scores(run, stand, tmp_path):
    review = changed(tmp_path, PAPERS[1], "BIÊN BẢN HỌP THỐNG NHẤT ĐIỂM", "KẾT QUẢ RÀ SOÁT")
    run("record", changed(tmp_path, review, "Biên bản số 09/BB", "Thông báo số 09/TB"), *AS)
    (minutes := tmp_path / "minutes.csv").write_text(ONE_MEETING, "utf-8")
    (decision := tmp_path / "acts.toml").write_text(COUNCILS, "utf-8")
    (tmp_path / "signed.pdf").write_bytes(PDF)

    def totals():
        card = stand.ledger.state(Scorecard, "2024", "CUC")
        return (
            card.stage,
            card.total_and_missing(Layer.REVIEW)[0],
            card.total_and_missing(Layer.AGREED)[0],
        )

    asked = "record", minutes, *AS, "--all"
    unlocked = "--dry-run", "--choose", "chon-san-bang=tong-ket", "--choose", "anyway=co"
    assert "thống nhất tổng" not in run(*asked, *unlocked)
    said = run(*asked)
    assert "Hội nghị tổng kết thống nhất tổng 862,00" in said
    assert "bảng này là «Biên bản hội nghị tổng kết, có thống nhất điểm" in " ".join(said.split())
    assert "trừ bị" not in said
    assert totals() == ("AGREED", 860, 862)

    minutes.write_text(ONE_MEETING.replace("412", "413"), "utf-8")
    run(*asked, "--correct", "Gõ nhầm", "--choose", "anyway=co")
    assert totals() == ("AGREED", 860, 863)

    run("record", decision, *AS)
    assert stand.ledger.state(Scorecard, "2024", "SEN").determined == {"I.2": 435}
    [[held]] = stand.ledger.journal.below("meeting/2024/").values()
    assert held.facts.kind == "YEAREND"
    found = [one.finding for one in findings_of_season(stand.ledger, "2024").findings]
    owed = [one.duty for one in duties_of_cluster(stand.ledger, "2024", "C1")]
    assert [c for c in (*found, *owed) if "PREPARATORY" in c or "AGREED" in c] == ["NO_PREPARATORY"]


def review_of(folder, day, *rows):
    head = [
        "UBND phường Mẫu Đào,,",
        "KẾT QUẢ RÀ SOÁT ĐIỂM NĂM 2024,,",
        f"(Kèm theo Thông báo số {day}/TB-CTĐ ngày {day:02}/12/2024),,",
        "Đơn vị,Mã tiêu chí,Điểm cụm chấm,Ghi chú",
    ]
    lines = [*head, *(f"UBND phường Mẫu {row}" for row in rows)]
    (file := folder / f"review-{day}.csv").write_text("\n".join(lines), "utf-8")
    return file


@pytest.mark.resting
def test_reviews_that_are_found_late_go_in_at_their_own_days(run, stand, tmp_path):
    def line(unit, code, *days):
        cuts = (stand.ledger.cut(None, date(2024, 12, day))[0] for day in days)
        cards = (stand.ledger.state(Scorecard, "2024", unit, until=cut) for cut in cuts)
        return [card.figure(code, Layer.COUNCIL) for card in cards]

    anyway = *AS, "--choose", "anyway=co"
    [own] = line("SEN", "I.1", 5)
    run("record", review_of(tmp_path, 7, "Sen,II,25,Thiếu một sáng kiến"), *anyway)
    run("record", review_of(tmp_path, 11, "Sen,I.1,470,Thiếu chứng từ"), *anyway)
    earlier = review_of(tmp_path, 9, "Sen,I.1,480,Thiếu một khoản")
    assert f"từ {viet(own)} thành 480,00" in run("record", earlier, *anyway, "--dry-run")
    said = run("record", earlier, *anyway)
    assert "[ghi muộn]" in said
    assert line("SEN", "I.1", 8, 9, 11) == [own, 480, 470]

    run("record", PAPERS[1], *anyway, "--choose", "reason=Theo giải trình")
    agreed = line("SEN", "I.1", 31), line("CUC", "I.1", 31)
    first = review_of(tmp_path, 6, "Sen,I.1,485,Chưa đối chiếu", "Cúc,I.1,440,Chưa có quyết toán")
    assert "như đã thống nhất" in " ".join(run("record", first, *anyway).split())
    assert (line("SEN", "I.1", 6, 9), line("CUC", "I.1", 6)) == ([485, 480], [440])
    assert (line("SEN", "I.1", 31), line("CUC", "I.1", 31)) == agreed

    before = stored(stand)
    run("record", first, *anyway)
    run("record", changed(tmp_path, PAPERS[1], "Ghi chú", "Ghi chú "), *anyway)  # it is read again
    assert stored(stand) == before


def minutes_noting(run, tmp_path, note):
    """Record two reprimands of one unit; return minutes that cut 8 points of it with a note."""
    run("record", changed(tmp_path, PAPERS[0], "Mẫu Mai", "Mẫu Cúc"), *AS)
    return changed(tmp_path, PAPERS[1], "Cúc,I.2,410,", f"Cúc,I.2,402,{note}")


def costs(stand):
    return [p.cost_text for p in reprimands(stand.ledger, "2024").papers if p.state == "APPLIED"]


@pytest.mark.resting
def test_a_notes_papers_are_shown_and_applied_with_their_amounts(run, stand, tmp_path):
    note = "Bị phê bình tại văn bản 45/UBND-VP (trừ 5 điểm); nhắc nhở tại CV 81/UBND-VP: -2đ"
    minutes = minutes_noting(run, tmp_path, note)
    shown = run("record", minutes, *AS, "--dry-run")
    assert re.search("trừ 5 điểm theo «45/.*; trừ 2 điểm theo «81/.*; điều chỉnh giảm 1", shown)
    assert not costs(stand)
    run("record", minutes, *AS)
    assert costs(stand) == ["trừ 5 điểm ở tiêu chí I.2", "trừ 2 điểm ở tiêu chí I.2"]


@pytest.mark.resting
def test_an_amount_that_the_note_lacks_is_asked(run, stand, tmp_path):
    minutes = minutes_noting(run, tmp_path, "Theo 45/UBND-VP và 81/UBND-VP")
    first, second = re.findall(r"Cần hỏi: .*--choose (\S+)=", run("record", minutes, *AS, status=1))
    answers = "record", minutes, *AS, "--choose", f"{first}=6", "--choose"
    assert "Cần hỏi" in run(*answers, f"{second}=hai ba", status=1)
    run(*answers, f"{second}=2")
    assert costs(stand) == ["trừ 6 điểm ở tiêu chí I.2", "trừ 2 điểm ở tiêu chí I.2"]


@pytest.mark.resting
def test_a_paper_that_is_chosen_for_a_line_bears_its_whole_cut(run, stand, tmp_path):
    minutes = minutes_noting(run, tmp_path, "Theo 81/UBND-VP")
    first, second = re.findall(r"--choose (\S+tru-\S+)=", run("record", minutes, *AS, "--dry-run"))
    run("record", minutes, *AS, "--choose", f"{first}=I.2", "--choose", f"{second}=khong")
    assert costs(stand) == ["trừ 8 điểm ở tiêu chí I.2"]


@pytest.mark.resting
def test_page_and_command_record_the_same_facts(run, loaded, stand, postgres, template):
    run("record", *PAPERS, *AS)
    with standing(postgres, template) as other:
        loaded(other)
        app = application(other.ledger)
        browser = Browser(other.ledger, app, TestClient(app))
        browser.client.cookies.set("thidua-session", sessions.begin(other.ledger, "lan"))
        clerk = Clerk(browser.client)
        for paper in PAPERS:
            sent = [("files", (paper.name, paper.read_bytes()))]
            clerk.page = browser.send("/desk/PNV:STANDING_BODY/inbox", files=sent)
            clerk.click(next(a.text for a in clerk.page.main.all("a") if paper.name in a.text))
            clerk.press("Đưa vào phiếu")
            clerk.press("Ghi vào sổ", dict.fromkeys(clerk.named("_sure"), "1"))
        assert facts(other) == facts(stand)
        assert stored(other)[1] == stored(stand)[1]


@pytest.mark.parametrize(("without", "in_json"), [((), 2), (("--kept-from", "2025-01-01"), 36)])
@pytest.mark.resting
def test_what_was_due_before_the_ledger_is_counted_and_not_overdue(loaded, stand, without, in_json):
    run = loaded(stand, without)
    run("record", *PAPERS, *AS)
    answer = json.loads(run("findings", "2024", "--json"))
    assert (len(answer["findings"]), answer["unrecorded_duties"]) == (in_json, 33)
    stand.ledger.today = lambda: date(2025, 3, 1)
    app = application(stand.ledger)
    browser = Browser(stand.ledger, app, TestClient(app))
    browser.client.cookies.set("thidua-session", sessions.begin(stand.ledger, "lan"))
    year = "/seasons/2024"
    counting = [browser.read(year + p).main.text for p in ("/duties", "/clusters/C1/calendar")]
    counting.append(run("findings", "2024", "--all"))
    for text in counting:
        assert "33 việc có hạn trước khi dùng sổ: chưa ghi, không rõ đã làm" in text
    others = [browser.read(p).main.text for p in ("/", year, f"/desk/PNV:STANDING_BODY{year}/work")]
    for text in (*counting, *others, run("calendar", "2024", "C1")):
        assert not re.findall(r"(?i:quá hạn \d|đang chậm|chỉ họp)|\d việc quá hạn", text)


def test_a_ledger_is_not_kept_from_a_day_to_come(thidua, stand):
    words = "init", "lan:PNV", "--kept-from", "2099-01-01"
    status, _, complained = thidua(SimpleNamespace(stand=stand), *words)
    assert (status, stored(stand)[0]) == (1, 0)
    assert "muộn hơn ngày mở sổ" in complained


@pytest.mark.resting
def test_a_dry_run_and_a_refused_file_store_nothing(run, stand, tmp_path):
    before = stored(stand)
    assert "từ 440,50 thành 432,50" in run("record", *PAPERS, *AS, "--dry-run")
    for paper in PAPERS:
        faulty = changed(tmp_path, paper, "Mẫu Sen" if "award" in paper.name else "Mẫu Mai", "Lạ")
        assert "phường Lạ" in run("record", faulty, *AS, status=1)
    for slip in ("chon-san-bang=rasoat", "ngay=14/12/2024", "source.day=14/12/2024"):
        assert f"không có lựa chọn {slip}" in run(
            "record", PAPERS[1], *AS, "--choose", slip, status=1
        )
    assert "chỉ nhận 1" in run("record", PAPERS[0], *AS, "--choose", "keeps_file=co", status=1)
    assert stored(stand) == before


@pytest.mark.resting
def test_a_refusal_prints_the_command_that_answers_it(run, stand, tmp_path):
    file = changed(tmp_path, PAPERS[1], "Hai công trình vi phạm chưa xử lý xong", "")
    (again,) = re.findall(
        r"(?m)^  THIDUA_DATA=.* thidua (.*)", run("record", PAPERS[0], file, *AS, status=1)
    )
    run(*shlex.split(again), status=2)
    run(*shlex.split(again.replace("…", "Theo kết quả kiểm tra")))
    assert "Theo kết quả kiểm tra" in run("explain", "2024", "SEN", "I.2")


@pytest.mark.resting
def test_explain_lists_a_reprimand_that_costs_nothing(run):
    run("record", PAPERS[0], *AS)
    assert re.search(r"45/UBND-VP.*: chưa áp dụng", run("explain", "2024", "CUC"))
    assert "phê bình" not in run("explain", "2024", "SEN")


@pytest.mark.resting
def test_a_signed_copy_is_stored_with_its_act_and_not_without(run, stand, tmp_path):
    (copy := tmp_path / "qd.pdf").write_bytes(PDF)
    body = {"name": "Thanh tra", "kind": "INSPECTORATE", "from_day": "2024-01-01"}
    body["document"] = {"printed": "Quyết định số 5/QĐ-UBND ngày 01/01/2024"}
    act = "act", "body.register", "-", *AS, "--key", "k", "--attach"
    run(*act, f"document={copy}", given=json.dumps(body | {"code": "PNV"}), status=1)
    run(*act, f"name={copy}", given=json.dumps(body | {"code": "TT"}), status=2)
    assert stored(stand)[1] == 0
    for _ in range(2):
        run(*act, f"document={copy}", given=json.dumps(body | {"code": "TT"}))
    assert stand.ledger.file(facts(stand)[-1][-1].document.file)[1] == PDF
    copy.write_bytes(PDF * 2)
    run("record", PAPERS[3], *AS, "--attach", copy)
    assert stand.ledger.file(facts(stand)[-1][-1].document.file)[1] == PDF * 2


def test_a_load_stops_at_the_tables_that_it_does_not_read(run, tmp_path):
    folder = shutil.copytree(SEASON, tmp_path / "season")
    shutil.copytree(SEASON / "papers", folder, dirs_exist_ok=True)
    refusal = run("season", "load", folder, *AS, status=1)
    assert {*re.findall(r"(\S+): có bảng chưa được đọc", refusal)} == {p.name for p in PAPERS}
    waivers = [f"--choose={answer}" for answer in re.findall(r"--choose (\S+)", refusal)]
    said = run("season", "load", folder, *AS, *waivers)
    assert {*re.findall(r"(\S+): không đọc tệp này", said)} == {paper.name for paper in PAPERS}


def test_letters_typed_with_separate_marks_are_read_alike(run, tmp_path):
    file = changed(tmp_path, PAPERS[2], "Đảng bộ", normalize("NFD", "Đảng bộ"))
    assert "Đăng ký tổ chức đảng Đảng bộ phường Mẫu Sen" in run("record", file, *AS)


def test_a_doubt_holds_a_file_back_until_it_is_answered(run, tmp_path):
    file = changed(tmp_path, PAPERS[1], "I.1,450", "I.1,")
    assert "--choose anyway=co" in run("record", file, *AS, status=1)
    assert "thành 432,50" in run("record", file, *AS, "--choose", "anyway=co")


@pytest.mark.resting
def test_a_file_that_was_taken_back_is_recorded_anew_once(run, stand, tmp_path):
    file = changed(tmp_path, PAPERS[0], "16/09", "16/05")
    run("record", file, *AS)
    where = "--in", f"position={stored(stand)[0]}"
    run("act", "event.declare-error", "-", *where, *AS, given='{"reason": "Nhầm tệp"}')
    assert ["từ trước" in run("record", file, *AS) for _ in range(2)] == [False, True]


@pytest.mark.resting
def test_a_corrected_file_is_not_recorded_again_and_takes_no_late_copy(run, stand, tmp_path):
    file = changed(tmp_path, PAPERS[0], "16/09", "16/05")
    run("record", file, *AS)
    batch = stand.ledger.journal.at(stored(stand)[0])
    right = batch.facts.model_dump(mode="json", include={"month", "documents"})
    right["documents"][0]["document"] |= {"printed": "54/UBND-VP", "number": "54"}
    right["on_behalf_of"] = batch.on_behalf_of
    right |= {"corrects": {"position": batch.position, "reason": "Gõ nhầm số"}}
    where = "--in", "season=2024", "--in", "batch=2024-05"
    run("act", "reprimand.forward", "-", *where, *AS, given=json.dumps(right))
    before = stored(stand)
    assert "từ trước" in run("record", file, *AS)
    (signed := tmp_path / "ky.pdf").write_bytes(PDF)
    assert "không lưu «ky.pdf»" in run("record", file, *AS, "--attach", signed, status=1)
    assert stored(stand) == before


@pytest.mark.parametrize("line", ["I.2", "I.2. Trật tự đô thị"])
@pytest.mark.resting
def test_changed_lines_are_read_under_their_everyday_headings(run, tmp_path, line):
    head = PAPERS[1].read_text("utf-8").partition("Đơn vị,")[0].replace(",,,", ",,,,")
    rows = "Đơn vị,Tiêu chí,Tự chấm,Cụm chấm,Lý do\nUBND phường Mẫu Sen,I.2,440.5,430,Lấn vỉa hè\n"
    (file := tmp_path / "bien-ban.csv").write_text(
        head + "Vắng: UBND phường Mẫu Cúc.,,,,\n" + rows.replace("I.2", line), "utf-8"
    )
    assert "thành 430,00" in (said := run("record", file, *AS))
    assert "3 trên 4" in said
    assert "Lấn vỉa hè" in run("explain", "2024", "SEN", "I.2")


@pytest.mark.parametrize("keeps", [0, 1])
def test_a_file_with_an_unread_column_is_kept_only_after_a_question(run, stand, tmp_path, keeps):
    office, title, header, *rows = PAPERS[0].read_text("utf-8").splitlines()
    lines = [office, title, f"{header},Điện thoại", *(f"{row},0900 000 001" for row in rows)]
    (file := tmp_path / "a.csv").write_text("\n".join(lines), "utf-8")
    before = stored(stand)
    asked = run("record", file, *AS, status=1)
    assert "cột «Điện thoại»" in asked
    assert "--choose keeps_file=1 | 0" in asked
    assert stored(stand) == before
    run("record", file, *AS, "--choose", f"keeps_file={keeps}")
    assert stored(stand)[1] == before[1] + keeps
    if keeps:
        assert "không xóa được" in run("record", file, *AS, "--choose", "keeps_file=0", status=1)


@pytest.mark.parametrize("telephone", ["0900 000 001", "(024) 0000.0001", "0900-000-001"])
def test_a_contact_below_the_table_is_kept_only_after_a_question(run, tmp_path, telephone):
    text = f"{PAPERS[0].read_text('utf-8')}\nLiên hệ: Nguyễn Văn Mẫu {telephone}\n"
    (file := tmp_path / "a.csv").write_text(text, "utf-8")
    assert "--choose keeps_file=1 | 0" in run("record", file, *AS, status=1)


def test_a_comment_in_a_cell_is_kept_only_after_a_question(run, tmp_path):
    book = openpyxl.Workbook()
    for row in csv.reader(PAPERS[0].read_text("utf-8").splitlines()):
        book.active.append(row)
    book.active["A4"].comment = Comment("Gọi cô Mẫu, 0900 000 001", "")
    book.save(file := tmp_path / "a.xlsx")
    assert "chú thích trong tệp" in run("record", file, *AS, status=1)


def test_a_correction_that_may_bring_back_an_erased_reason_asks_first(run, stand, tmp_path):
    (minutes := tmp_path / "minutes.csv").write_text(ONE_MEETING, "utf-8")
    run("record", minutes, *AS, "--all", "--choose", "anyway=co")
    [holder] = (
        r for r in stand.ledger.journal.all() if "hội thi" in str(vars(r.facts).get("reason"))
    )
    admin = "--as", "lan:PNV:ADMIN"
    run("role", "grant", "tam", "PNV", "INSPECTOR", "--from", "2024-01-01", *admin)
    order = {"positions": [holder.position], "law": "Điều 14", "document": {"printed": "Lệnh 1"}}
    order["approver"] = {"person": "tam", "body": "PNV", "role": "INSPECTOR"}
    run("act", "erasure.order", "-", "--in", "council=HDTDKT", *AS, given=json.dumps(order))
    minutes.write_text(ONE_MEETING.replace("412", "413"), "utf-8")
    said = run("record", minutes, *AS, "--all", "--correct", "Gõ nhầm", status=1)
    assert "đã xóa theo luật" in " ".join(said.split())
    assert "hội thi" not in str([*stand.ledger.journal.all()])
