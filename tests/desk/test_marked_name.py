"""A marked name is given wherever a person is asked for. After its erasure it is gone, or listed."""

import re
from functools import cache
from hashlib import sha256
from io import BytesIO
from random import Random
from zipfile import ZipFile, is_zipfile

import psycopg
from pypdf import PdfReader

from ledger.acts.act import ACTIONS, PRIVATE
from ledger.desk.signing import letterheads, papers
from ledger.exports.documents.document_builder import PaperRequest
from ledger.exports.documents.kinds import PROCEEDINGS_PAPERS, PaperKind
from ledger.exports.documents.office import OfficeSettings, Particulars
from ledger.importing.documents import FILE_KINDS
from ledger.importing.enrolment.unit_list import UNIT_LIST
from ledger.importing.season_files import files as season_files
from ledger.kernel.fields import caption_of, fields_with
from ledger.kernel.values import fold_accents
from ledger.tables.file_table import Layout
from tests.acts.conftest import ADMIN, DISTRICT, HEAD, STANDING, A, member
from tests.desk.test_erased_names import LAW
from tests.desk.test_office_files import load, workbook
from tests.desk.test_preview import Previewing
from tests.exports.documents.test_proceedings import COUNT, ended, stand, ward  # noqa: F401
from tests.regulations.ward import SEASON
from tests.season.readers import Addresses, Readers, routes

NAME = "Khiếu Zét Quých"
"""Nothing in it looks like a name, so only declarations can keep it out of events."""
EMAIL, CHAIR, HAT = "zet.quych@example.vn", "TVHD-01", "PNV:STANDING_BODY"
OF_PERSONS = re.compile(r"(?i)^(họ (và )?tên|người liên hệ|thư điện tử|e-?mail|(số )?điện thoại)")
COLUMNS = {
    "unit-list": UNIT_LIST.columns,
    **{act: kind.columns for act, kind in FILE_KINDS.items()},
    **{one.file: one.columns for one in vars(season_files).values() if isinstance(one, Layout)},
}
TABLES = {
    "unit-list": {"unit": "Trường Sen", "cluster": "Khối Trường"},
    "results.record": {
        "unit": f"Phường {A}", "year": "2022", "award": "Giấy khen",
        "document": "Quyết định số 5/QĐ ngày 30/12/2022",
    },
    "award.propose-all": {"name": "Phường PX06", "award": "Giấy khen"},
}  # fmt: skip
"""A sound row for each kind of table that has a column for persons."""
BODIES = {
    ("person.name", "name"): (STANDING, {"council": "HD", "person": CHAIR, "name": NAME}),
    ("meeting.hold", "persons"): (STANDING, {
        "season": SEASON, "meeting": "PH2", "kind": "COUNCIL", "chair": "TVHD-09",
        "members": ["TVHD-09"], "present": ["TVHD-09"],
        "persons": [{"member": "TVHD-09", "name": NAME}],
    }),
    ("account.link", "account"): (
        ADMIN, {"person": "n-moi", "identity_issuer": "https://id.example.vn", "account": EMAIL}
    ),
}  # fmt: skip
"""A request for each field of an act that is meant for persons."""


def person_fields(model):
    labelled = (
        name
        for name, field in model.model_fields.items()
        if (words := caption_of(field)) and any(map(OF_PERSONS.match, (words.label, words.hint)))
    )
    return {*labelled, *fields_with(model, PRIVATE)} - {"identity_issuer"}


@cache
def pages(pdf):
    return [page.extract_text() for page in PdfReader(BytesIO(pdf)).pages]


def is_marked(value):
    """Search a text or a file, with the parts of an archive and the pages of a PDF."""
    if not isinstance(value, bytes):
        return "zetquych" in re.sub(r"<[^<>]*>(?=\w)|\W", "", fold_accents(str(value)))
    if value.startswith(b"%PDF-"):
        return any(map(is_marked, pages(value)))
    if is_zipfile(BytesIO(value)):
        with ZipFile(BytesIO(value)) as parts:
            return any(is_marked(parts.read(name)) for name in parts.namelist())
    return is_marked(value.decode(errors="ignore"))


def marked_rows(connection):
    tables = connection.execute(
        "select schemaname || '.' || tablename from pg_tables"
        " where schemaname not in ('pg_catalog', 'information_schema')"
    )
    found = {
        table: [row for row in connection.execute(f"table {table}") if any(map(is_marked, row))]
        for (table,) in tables.fetchall()
    }
    return {table: rows for table, rows in found.items() if rows}


def send_table(clerk, kind):
    """Send a table with a person in its last row; mend each personal cell, and leave that row out."""
    sound = TABLES[kind]
    columns = [c for c in COLUMNS[kind] if c.name in sound or c.personal]
    marks = {c.name: EMAIL if c.name == "email" else NAME for c in columns if c.personal}
    mistyped = {name: f"x{mark}" for name, mark in marks.items()}
    rows = [[row[c.name] for c in columns] for row in (sound | mistyped, sound | marks)]
    book = workbook([c.usual_heading for c in columns], *rows)
    if kind == "unit-list":
        page = clerk.send(
            f"/desk/{HAT}/unit-list?season={SEASON}", files={"file": ("a.xlsx", book)}
        )
    else:
        page = load(clerk, HAT, kind, book, **dict.fromkeys(ACTIONS[kind].parameters, SEASON))
    right = marks | sound if kind == "unit-list" else sound
    mended = {
        f"{'ABCDEFG'[at]}2": right.get(c.name, "") for at, c in enumerate(columns) if c.personal
    }
    seen = Previewing(clerk, page)
    seen.rule(_2="Dòng", _3="Dòng")  # only cells of rows that are read can be mended
    seen.rule(_3="Bỏ qua", **mended)
    if kind == "award.propose-all":
        seen.press("Đưa vào phiếu", {"document.printed": "Tờ trình số 9/TTr ngày 26/12/2026"})
    elif kind != "unit-list":
        seen.press("Đưa vào phiếu")
    assert "Ghi vào sổ" in [b.text for b in seen.page.main.all("button")], seen.page.main.text
    assert "dòng 3: bỏ qua" in seen.page.main.text
    seen.press("Ghi vào sổ")


def issue_every_paper(ledger):
    drawing = papers.drawing(ledger, SEASON)
    about = {"unit": A, "cluster": "C1", "dispute": "YK", "council": "HD"}
    wanted = [
        PaperRequest(k, about[k.trait.subject_type])
        for k in PaperKind
        if k not in PROCEEDINGS_PAPERS
    ]
    wanted += drawing.proceedings_requests()
    assert {one.kind for one in wanted} == {*PaperKind}
    issuers = {A: member(A), "C1": HEAD, "HD": STANDING}
    settings = OfficeSettings(symbol="M", **dict.fromkeys(person_fields(OfficeSettings), NAME))
    typed = Particulars(**dict.fromkeys(person_fields(Particulars), NAME))
    for one in wanted:
        by = issuers.get(office := drawing.office(one), DISTRICT)
        letterheads.save(ledger, office, settings, by)
        papers.issue(ledger, SEASON, one, typed, by=by)


def test_each_field_and_column_for_persons_is_declared_and_gets_the_mark():
    columns = [(kind, column) for kind, own in COLUMNS.items() for column in own]
    undeclared = [
        (k, c.name) for k, c in columns if OF_PERSONS.match(c.usual_heading) and not c.personal
    ]
    assert not undeclared
    assert {COLUMNS[k] for k, column in columns if column.personal} == {COLUMNS[k] for k in TABLES}
    fields = {(name, field) for name, act in ACTIONS.items() for field in person_fields(act.body)}
    assert fields - {("account.unlink", "account")} == {*BODIES}
    assert person_fields(OfficeSettings) >= {"signer", "maker"}
    assert person_fields(Particulars) >= {"chair", "secretary"}


def test_an_issued_ballot_record_is_listed_for_its_chair_and_for_no_other_member(ended):  # noqa: F811
    ledger = ended.stand.ledger
    letterheads.save(ledger, "HD", OfficeSettings(symbol="HĐ"), STANDING)
    paper = papers.issue(ledger, SEASON, COUNT, Particulars(number="7"), by=STANDING)
    told = {
        person: ended.put("person.erase", STANDING, council="HD", person=person, **LAW).notices
        for person in (CHAIR, "TVHD-04")
    }
    says = f"«{paper.document.printed}» đã lập: tệp giữ nguyên, vẫn có tên này"
    assert told == {CHAIR: (says,), "TVHD-04": ()}


def test_a_marked_name_is_gone_or_listed(ended, at_desk):  # noqa: F811
    ledger = ended.stand.ledger
    for person, role in ("n-moi", "STANDING_BODY"), (STANDING.person, "ADMIN"):
        ended.put(
            "role.grant", ADMIN, person=person, body="PNV", role=role, from_day=ledger.today()
        )
    for kind in TABLES:
        send_table(at_desk(STANDING.person), kind)  # the first invitation ends all sessions
    for (act, _), (by, body) in BODIES.items():
        ended.put(act, by, **body)
    ended.put("person.name", STANDING, council="HD", person="n-moi", name=NAME)
    issue_every_paper(ledger)

    with psycopg.connect(ended.stand.owner, autocommit=True) as connection:
        before = marked_rows(connection)
        assert not [table for table in before if re.match(r"ledger\.e(ven|ras)|read|rep", table)]
        assert before.keys() >= {"ledger.accounts", "desk.letterheads", "desk.papers"}
        assert len(before["ledger.names"]) == 4
        for _, person, *_ in before["ledger.names"]:
            told = ended.put("person.erase", STANDING, council="HD", person=person, **LAW).notices
        left = marked_rows(connection)
    assert left.keys() == {"ledger.files"}
    kept = {row[0] for row in left["ledger.files"]}
    listed = [says for says in told if says.endswith("vẫn có tên này")]
    assert len(listed) == len(kept) >= len(PaperKind) - 1
    for paper in papers.issued_papers(ledger, SEASON):
        assert paper.sha256 not in kept or any(paper.document.printed in says for says in listed)
    assert not is_marked(told)

    events = [r for r in ledger.journal.since(0, limit=10_000) if r.on.year == int(SEASON)]
    readers, addresses = Readers(ledger), Addresses(ledger, Random(0), events)  # noqa: S311
    addresses.roles = [STANDING]
    ours = {"season": SEASON, "cluster": "C1", "unit": A, "dispute": "YK", "person": CHAIR}
    asked = [addresses.of(route, ours)[1] for route in routes()]
    asked += [f"{v1}/events/{r.position}" for r in events[-20:] for v1 in ("", "/v1")]
    asked += [f"/v1/files/{file}" for file in kept]
    answers = {address: readers.get(STANDING.person, address) for address in asked}
    assert sum(answer.status_code == 200 for answer in answers.values()) > len(asked) / 2
    named = {at: sha256(a.content).hexdigest() for at, a in answers.items() if is_marked(a.content)}
    assert {*named.values()} == kept, named
