"""An erased name goes from the whole desk, however it is written, and nothing else goes with it."""

import json
import re
from io import BytesIO
from unicodedata import normalize

import docx
import psycopg
import pytest

from ledger.acts.correcting.remaining_names import _rough_pattern, remaining_name_notices
from ledger.aggregates.overruling import Overrulings, ReadingOverruled
from ledger.desk.drafts import forms, shared, uploads
from ledger.desk.signing import letterheads, papers
from ledger.exports.documents.office import OfficeSettings, Particulars
from ledger.journal.journal import Act, Mandate
from ledger.kernel.refusals import Refused
from ledger.kernel.values import fold_accents
from ledger.proofs.paper_signatures.trust import TrustItem
from tests.acts.conftest import ADMIN, COUNCIL, HEAD, PAPER, STANDING, A, member
from tests.acts.test_corrections import DECLARE
from tests.acts.test_erasures import ORDER
from tests.desk.test_office_files import to, workbook
from tests.desk.test_recording import confirm

NAME = "Nguyễn Văn An"
OF = {"council": "HD", "person": "n-777"}
LAW = {"law": "Luật 91/2025/QH15, Điều 14", "reason": "yêu cầu", "document": PAPER}
SAME = (
    NAME, NAME.upper(), normalize("NFD", NAME), "ông nguyễn  văn\u00a0an, Chủ tịch",
    "Ông Nguyễn Văn An", "Nguyễn Văn An Chủ tịch", "Nguyen_Van_An.pdf", "QD-NguyenVanAn-2024",
    "Nguyễn Văn An Khang, Nguyễn Văn An",
)  # fmt: skip
OTHERS = (
    "Nguyễn Văn Anh", "NGUYỄN VĂN ANH", normalize("NFD", "Nguyễn Văn Ân"), "Nguyễn Văn Án",
    "Nguyễn Văn An Khang, Chủ tịch", "bà Lê Nguyễn Văn An dự", "12,5",
)  # fmt: skip


@pytest.fixture
def named(office):
    office.put("person.name", STANDING, name=NAME, **OF)
    office.put("person.name", STANDING, name="Lê Nguyễn Văn An", council="HD", person="n-778")
    return office


def draft(ledger, texts):
    return shared.save(
        ledger, by=member(A), owner=f"{A}:MEMBER", act="scorecard.submit",
        place={"season": "2024", "unit": A}, page=shared.OpenedPage("p"), begun_with=list,
        typed=[(f"notes.{n}.note", text) for n, text in enumerate(texts)],
    )  # fmt: skip


def test_a_shared_draft_loses_the_fields_with_the_whole_name_and_no_others(named):
    ledger = named.stand.ledger
    form = draft(ledger, (*SAME, *OTHERS))
    uploads.store_upload(ledger, form, "a.upload", "Đơn NGUYỄN VĂN AN.pdf", "application/pdf", b"1")
    uploads.store_upload(ledger, form, "b.upload", "Nguyen Van Anh.pdf", "application/pdf", b"2")
    told = named.put("person.erase", STANDING, **LAW, **OF).notices
    (kept,) = shared.unfinished_drafts(ledger, member(A))
    assert [text for _, text in kept.typed] == [*[""] * len(SAME), *OTHERS]
    assert [file.name for file in uploads.list_uploads(ledger, kept)] == [
        "tệp.pdf",
        "Nguyen Van Anh.pdf",
    ]
    with ledger.glancing() as connection:
        saved = {text for (text,) in connection.execute("select unnest(typed) from desk.saves")}
    assert saved == {"", *OTHERS}
    assert [says.partition(" của ")[2] for says in told] == [
        f"Phường {A}: {len(SAME)} ô nêu người này bị để trống",
        f"Phường {A}: 1 tệp bị đổi tên; hãy xem lại nội dung tệp",
    ]


def test_letterheads_and_issued_papers_lose_only_the_fields_with_the_name(named):
    ledger = named.stand.ledger
    kept = {"symbol": "CTĐ", "signer": "Nguyễn Văn Anh"}
    settings = OfficeSettings(maker=NAME.upper(), receivers=(f"Ông {NAME}", "Lưu: VT"), **kept)
    letterheads.save(ledger, "C1", settings, HEAD)
    file = ledger.keep_file(b"%PDF-1.7", "application/pdf", by=HEAD, command="tep").sha256
    typed = {"chair": "Nguyễn Văn Anh, Chủ tịch", "secretary": normalize("NFD", NAME)}
    with ledger.glancing() as connection:
        connection.execute(
            "insert into desk.papers (id, season, kind, about, office, typed, position, document,"
            " sha256, person) values ('x', '2024', %s, 'C1', 'C1', %s, 1, %s, %s, 'n-777')",
            (next(iter(papers.PaperKind)).value, json.dumps(typed), json.dumps(PAPER), file),
        )
    told = named.put("person.erase", STANDING, **LAW, **OF).notices
    left = letterheads.letterhead(ledger, "C1").settings
    assert left == OfficeSettings(receivers=("Lưu: VT",), **kept)
    assert papers.issued_paper(ledger, "x").typed == Particulars(chair=typed["chair"])
    assert ["Cụm thi đua số 1" in says for says in told] == [True, True, False]
    assert told[-1].startswith("1 tệp là ảnh, bản quét hoặc không đọc được")


def test_no_table_of_the_desk_keeps_the_name(named):
    ledger = named.stand.ledger
    draft(ledger, [NAME])
    of_person = forms.save_form(
        ledger, by=STANDING, act="person.name", place=OF, typed=[("name", "A")]
    )
    done = forms.save_form(ledger, by=STANDING, act="unit.register", place={}, typed=[])
    forms.mark_recorded(ledger, done, 1, [f"còn {NAME}"])
    with psycopg.connect(named.stand.owner, autocommit=True) as connection:
        for row in (
            "letters (person, subject, body) values ('n-1', 'Nhắc việc', %s)",
            "column_meanings values ('VP', 'x', %s, 'note', 'n-1')",
            "sessions (id, person, id_token) values (sha256(''), 'n-777', %s)",
        ):
            connection.execute(f"insert into desk.{row}", (NAME,))
        named.put("person.erase", STANDING, **LAW, **OF)
        tables = connection.execute("select tablename from pg_tables where schemaname = 'desk'")
        for (table,) in tables.fetchall():
            assert NAME not in str(connection.execute(f"table desk.{table}").fetchall()), table
    assert forms.form(ledger, of_person.id, STANDING.person) is None


def test_a_certificate_forgets_who_added_it(named):
    certificates = named.stand.ledger.certificates
    for person in "n-777", "n-778":
        certificates.add([TrustItem("ISSUER", person.encode())], person)
    named.put("person.erase", STANDING, **LAW, **OF)
    assert [one.person for one in certificates.stored_items()] == ["", "n-778"]


def test_the_order_may_not_quote_the_name_but_may_name_somebody_else(named):
    quoted = LAW | {"reason": "đơn của Nguyen Van An"}
    named.refused(Refused, "person.erase", STANDING, **quoted, **OF)
    named.put("person.erase", STANDING, **LAW | {"reason": "đơn của Nguyễn Văn Anh"}, **OF)


def test_the_check_page_and_the_receipt_list_what_the_erasure_touches(named, at_desk):
    draft(named.stand.ledger, [NAME])
    clerk = at_desk(STANDING.person)
    typed = {"o.council": "HD", "o.person": "n-777", "document.printed": "QĐ 1"}
    path = "/desk/PNV:STANDING_BODY/acts/person.erase"
    check = clerk.send(path, law=LAW["law"], reason="yêu cầu", **typed)
    assert f"{NAME} (n-777)" in check.main.text
    for page in (check, confirm(clerk, check, _sure="1")):
        assert "1 ô nêu người này bị để trống" in page.main.text
    assert named.stand.ledger.names("HD", ["n-777"])["n-777"].name is None


def test_the_form_offers_the_stored_names_also_of_persons_without_a_role(named, at_desk):
    page = at_desk(STANDING.person).read("/desk/PNV:STANDING_BODY/acts/person.erase?council=HD")
    offered = [one.text for one in page.main.one("select", name="person").all("option")]
    assert offered[1:] == [f"{NAME} (n-777)", "Lê Nguyễn Văn An (n-778)"]


def test_a_sheet_left_open_does_not_save_the_erased_name_again(named, at_desk):
    clerk, ledger = at_desk(member(A).person), named.stand.ledger
    desk, note = f"/desk/{A}:MEMBER", "notes.0.note"

    def opened() -> dict[str, str]:
        sheet = clerk.read(f"{desk}/seasons/2024/units/{A}/self-score").main
        fields = [one.attributes for one in sheet.all("input", type="hidden")]
        return {one["name"]: one.get("value", "") for one in fields}

    def saved(page: dict[str, str], **typed: str) -> dict[str, str]:
        clerk.send(f"{desk}/acts/scorecard.submit", **page | typed | {"_do": "save"})
        return dict(shared.unfinished_drafts(ledger, member(A))[0].typed)

    assert saved(opened(), **{note: NAME})[note] == NAME
    left_open = opened()
    named.put("person.erase", STANDING, **LAW, **OF)
    for points in ("7", "8"):
        kept = saved(left_open, **{note: NAME, "lines.0.points": points})
        assert (kept[note], kept["lines.0.points"]) == ("", points)
    with ledger.glancing() as connection:
        assert NAME not in str(connection.execute("table desk.saves").fetchall())
    assert saved(opened(), **{note: "Chủ tịch"})[note] == "Chủ tịch"


def test_texts_of_a_stored_ledger_are_named_and_their_order_is_offered(named, at_desk):
    ledger, clerk = named.stand.ledger, at_desk(STANDING.person)
    role = {"body": A, "role": "MEMBER", "from_day": ledger.today()}
    named.put("role.grant", ADMIN, person="n-777", **role)
    named.put("account.link", ADMIN, person="n-777", identity_issuer="https://x", account="x")
    with psycopg.connect(named.stand.owner, autocommit=True) as connection:
        connection.execute("update ledger.accounts set email = 'vanthu@example.vn'")
    old = (
        f"ô C2: «Văn An» sửa thành «{NAME}»", "dòng 3 «Nguyễn Văn Anh»: bỏ qua",
        "ô D2: «vanthu@» sửa thành «vanthu@example.vn»", f"dòng 4 «{normalize('NFD', NAME.upper())}»",
    )  # fmt: skip
    first = clerk.recorded + 1
    for says in old:
        noted = Act(Overrulings, "overruling/PNV", lambda _, s=says: ReadingOverruled(rulings=(s,)))
        ledger.journal.record([noted], under=Mandate(by=STANDING, on=ledger.today()))
    paper = {"printed": "Đơn của Nguyen Van An"}
    named.put(
        "unit.register",
        STANDING,
        code="MOI",
        name="Xã Mới",
        from_day=ledger.today(),
        document=paper,
    )
    reason = {"reason": "theo đơn của Nguyễn Văn\nAn", "position": clerk.recorded}
    named.put(DECLARE, STANDING, **reason)
    erasable = [first, first + 2, first + 3, first + 5]

    typed = {"o.council": "HD", "o.person": "n-777", "document.printed": "QĐ 1"}
    path = "/desk/PNV:STANDING_BODY/acts/person.erase"
    check = clerk.send(path, law=LAW["law"], reason="yêu cầu", **typed)
    for page in (check, receipt := confirm(clerk, check, _sure="1")):
        assert f"phần chữ của sự kiện số {', '.join(map(str, erasable))};" in page.main.text
        assert f"sự kiện số {first + 4}, trong phần không xóa được" in page.main.text
    form = clerk.read(to(receipt, "Xóa theo luật")).main
    boxes = [one.attributes for one in form.all("input", name="positions")]
    ticked = sorted(int(box["value"]) for box in boxes if "checked" in box)
    assert ticked == erasable
    named.put("erasure.order", COUNCIL, council="HD", positions=ticked, **ORDER)
    assert len([*remaining_name_notices(ledger, "HD", "n-777", [NAME, "vanthu@example.vn"])]) == 1


@pytest.mark.parametrize("name", ["Đỗ Ý", "Đào Duy", NAME])
def test_the_quick_search_finds_every_spelling_and_passes_over_other_texts(named, name):
    spellings = name, normalize("NFD", name.upper()), fold_accents(name).replace(" ", "_")
    query = "select encode(%s, 'escape') ~* %s"
    with named.stand.ledger.glancing() as connection:
        for text in (*spellings, "Biên bản họp cụm"):
            (found,) = connection.execute(query, (text.encode(), _rough_pattern([name]))).fetchone()
            in_file = bool(re.search(_rough_pattern([name]), text, re.IGNORECASE))
            assert found == in_file == (text in spellings), text


def test_files_are_searched_by_their_content_and_pictures_are_counted(named):
    ledger, letter, word = named.stand.ledger, docx.Document(), BytesIO()
    letter.add_paragraph("Chủ trì")
    letter.add_paragraph("Nguyễn V").add_run("ăn An")
    letter.save(word)
    files = (word.getvalue(), workbook(("Nguyễn Văn Anh",)), b"\x89PNG\r\n", b"%PDF-1.7", b"PK")
    kept = [
        ledger.keep_file(body, "application/pdf", by=HEAD, command=f"tep-{n}").sha256
        for n, body in enumerate(files)
    ]
    uploads.store_upload(
        ledger, draft(ledger, ["x"]), "a.upload", "a.xlsx", "x", workbook((1, NAME, 2))
    )
    told = named.put("person.erase", STANDING, **LAW, **OF).notices
    assert sorted(says.partition(":")[0].partition(" «")[0] for says in told) == [
        "3 tệp là ảnh, bản quét hoặc không đọc được",
        "tệp kèm bản nháp",
        f"tệp đã lưu, mã bắt đầu bằng {kept[0][:12]}",
    ]
