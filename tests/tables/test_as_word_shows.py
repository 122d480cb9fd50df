"""Marks, styles, fields and frames are read as they are shown; LibreOffice is the judge."""

import io
import random
import re
import shutil
import subprocess

import pytest
import xlsxwriter
from lxml import html

from ledger.tables import open_sheets
from ledger.tables.files.word_tables import read_word
from tests.importing.season_files.test_issued_tables import tree
from tests.tables.test_shown_cells import packed
from tests.tables.test_word_tables import HEADER, cells

RAISED = '<vertAlign val="superscript"/>'
STYLES = (
    f'<style type="character" styleId="Up"><name val="Up"/><rPr>{RAISED}</rPr></style>'
    '<style type="character" styleId="Mark"><name val="Mark"/><basedOn val="Up"/></style>'
    '<style type="paragraph" styleId="Gone"><name val="Gone"/><rPr><strike/></rPr></style>'
    '<style type="table" styleId="Unseen"><name val="Unseen"/><rPr><vanish/></rPr></style>'
    '<style type="paragraph" styleId="Part"><name val="Part"/>'
    '<pPr><numPr><numId val="1"/></numPr></pPr></style>'
)
MARKS = [RAISED, '<vertAlign val="subscript"/>', '<position val="8"/>', '<rStyle val="Mark"/>']


def run(text, formats=""):
    return f"<r><rPr>{formats}</rPr><t>{text}</t></r>"


def table(*rows, formats=""):
    body = "".join(f"<tr>{''.join(f'<tc><p>{c}</p></tc>' for c in row)}</tr>" for row in rows)
    grid = '<gridCol w="2000"/>' * len(rows[0])
    return f"<tbl><tblPr>{formats}</tblPr><tblGrid>{grid}</tblGrid>{body}</tbl>"


def framed(inner):
    return table(["@"]).replace("<p>@</p>", f"{inner}<p/>")


def drop_down(chosen):
    entries = "".join(f'<listEntry val="{points}"/>' for points in (10, 20, 30))
    return (
        f'<r><fldChar fldCharType="begin"><ffData><ddList><result val="{chosen}"/>{entries}'
        "</ddList></ffData></fldChar></r><r><instrText>FORMDROPDOWN</instrText></r>"
        '<r><fldChar fldCharType="end"/></r>'
    )


def document(body, numbering=""):
    """Return a whole package, with the main part named as Word Online does."""
    site = "http://schemas.openxmlformats.org"

    def part(root, inner):
        marked = re.sub(r"(</?| (?=\w+=))", r"\1w:", f"<{root}>{inner}</{root}>")
        return marked.replace(">", f' xmlns:w="{site}/wordprocessingml/2006/main">', 1)

    def links(**targets):
        kinds = f"{site}/officeDocument/2006/relationships"
        inner = "".join(
            f'<Relationship Id="{k}" Type="{kinds}/{k}" Target="{t}"/>' for k, t in targets.items()
        )
        return f'<Relationships xmlns="{site}/package/2006/relationships">{inner}</Relationships>'

    return packed(
        {
            "[Content_Types].xml": f'<Types xmlns="{site}/package/2006/content-types">'
            '<Override PartName="/word/document2.xml" ContentType="application/vnd.openxmlformats-'
            'officedocument.wordprocessingml.document.main+xml"/></Types>',
            "_rels/.rels": links(officeDocument="word/document2.xml"),
            "word/_rels/document2.xml.rels": links(styles="styles2.xml", numbering="numbering.xml"),
            "word/document2.xml": part("document", f"<body><p/>{body}<p/></body>"),
            "word/styles2.xml": part("styles", STYLES),
            "word/numbering.xml": part("numbering", numbering),
        }
    )


def rich_text(inline):
    with xlsxwriter.Workbook(out := io.BytesIO(), {"constant_memory": inline}) as book:
        book.add_worksheet().write_rich_string(0, 0, "25", book.add_format({"font_script": 1}), "1")
    return out.getvalue()


def test_a_note_mark_is_no_digit_and_is_named():
    marks = [*(run(1, mark) for mark in MARKS), run("a", RAISED), "<r><footnoteReference/></r>"]
    for raw in (
        *(document(table([run(25) + mark])) for mark in marks),
        *map(rich_text, (True, False)),
        *map(str.encode, ("25¹", "25(1)", "25*", "25 (*)")),
    ):
        sheets = open_sheets("bang", raw)
        assert sheets.sheets[0].rows[0].cells == ("25",)
        assert sheets.remarks[0].endswith("đọc là 25")


def test_cells_in_a_frame_are_read_as_shown():
    shown = {
        run("5 m") + run(2, RAISED): "5 m²",
        run(25, '<position val="8"/>'): "25",
        run(25) + run(1, "<vanish/>"): "25",
        run(20, "<strike/>") + run(25): "25",
        drop_down(1): "20",
        f"<sdt><sdtPr><dropDownList/></sdtPr><sdtContent>{run(7)}</sdtContent></sdt>": "7",
    }
    assert cells(document(framed(table(shown)))) == [[(*shown.values(),)]]


def test_digits_that_stand_apart_in_an_equation_or_by_a_tab_are_not_joined():
    half = f"<oMath>{run(2)}<f><num>{run(1)}</num><den>{run(2)}</den></f></oMath>"
    noted = f"<oMath><sSup><e>{run(25)}</e><sup>{run(1)}</sup></sSup></oMath>"
    tabbed = f"{run(1)}<r><ptab/></r>{run(2)}"
    assert cells(document(table([half, noted, tabbed]))) == [[("2(1)/(2)", "25", "1 2")]]


def test_a_level_that_never_restarts_counts_on_under_the_next_heading():
    numbering = (
        '<abstractNum abstractNumId="0">'
        '<lvl ilvl="0"><numFmt val="upperRoman"/><lvlText val="%1"/></lvl>'
        '<lvl ilvl="1"><lvlRestart val="0"/><lvlText val="%2"/></lvl>'
        '</abstractNum><num numId="1"><abstractNumId val="0"/></num>'
    )
    listed = '<pPr><numPr><ilvl val="{}"/><numId val="1"/></numPr></pPr>'.format
    raw = document(table(*([listed(depth)] for depth in "01101")), numbering)
    assert cells(raw) == [[("I",), ("1",), ("2",), ("II",), ("3",)]]


def test_a_hidden_mark_does_not_make_its_row_a_hidden_one():
    raw = document(table([run(25) + run(1, "<vanish/>")], [run("Thu"), run(2, "<vanish/>")]))
    assert open_sheets("a", raw).sheets[0].marks.hidden_rows == {2}


def test_styles_strike_and_hide():
    rows = ['<pPr><pStyle val="Gone"/></pPr>' + run(1, '<vanish val="0"/>')], [run(2)]
    (sheet,) = open_sheets("a", document(table(*rows, formats='<tblStyle val="Unseen"/>'))).sheets
    assert (sheet.marks.struck_rows, sheet.marks.hidden_rows) == ({1}, {2})


def test_paragraphs_below_the_table_are_named_and_no_criteria():
    signed = [("Người lập", "", "Chủ tịch")]
    criteria, read = tree([HEADER, ("1", "Thu", "100")], "B. NHẬN XÉT", "1. Việc tốt", signed)
    assert len(criteria) == 1
    assert any("NHẬN XÉT" in says and "dưới bảng" in says for says in read.remarks)


def seeded(seed):
    dice = random.Random(seed)  # noqa: S311 — seeded, no secret
    kinds = ["decimal", "upperRoman", "lowerLetter"]
    levels = "".join(
        f'<lvl ilvl="{n}"><start val="{dice.randint(1, 3)}"/><numFmt val="{dice.choice(kinds)}"/>'
        f'<lvlText val="{text}"/></lvl>'
        for n, text in enumerate(["%1.", "%1.%2.", "%1.%2.%3."])
    )
    numbers = [f'<numPr><ilvl val="{n}"/><numId val="1"/></numPr>' for n in range(3)]
    numbers.append('<pStyle val="Part"/>')
    marks = [mark for mark in MARKS if "position" not in mark]  # the export to XHTML loses it
    after = [*(run(1, mark) for mark in marks), run(5), f"<ins>{run(0)}</ins>"]
    rows = [
        [
            f"<pPr>{dice.choice(numbers)}</pPr>{run('Thu')}",
            run(dice.randint(1, 99)) + dice.choice(after),
            f"<sdt><sdtContent>{run(dice.randint(1, 99))}</sdtContent></sdt>",
        ]
        for _ in range(8)
    ]
    return document(
        dice.choice([framed, str])(table(*rows)),
        f'<abstractNum abstractNumId="0">{levels}</abstractNum>'
        '<num numId="1"><abstractNumId val="0"/></num>',
    )


@pytest.fixture(scope="module")
def profile(tmp_path_factory):
    """LibreOffice's option for a profile of these tests; its first start makes it."""
    return f"-env:UserInstallation={tmp_path_factory.mktemp('profile').as_uri()}"


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("lowriter"), reason="apt-get install libreoffice-writer")
def test_each_cell_is_what_libreoffice_shows(tmp_path, profile):
    files = [tmp_path / f"{seed}.docx" for seed in range(20)]
    for seed, file in enumerate(files):
        file.write_bytes(seeded(seed))
    command = ["soffice", profile, "--headless", "--convert-to", "xhtml:XHTML Writer File", *files]
    subprocess.run(command, cwd=tmp_path, check=True, capture_output=True, timeout=300)
    for file in files:
        page = html.fromstring(file.with_suffix(".xhtml").read_bytes())
        shifts = dict(
            re.findall(r"\.(\w+) \{[^}]*vertical-align: ?(sub|super)", page.text_content())
        )
        for span in page.iter("span"):
            if shift := shifts.get(span.get("class")):
                span.text = span.text.replace("1", "₁" if shift == "sub" else "¹")
        shown = [["".join(c.text_content().split()) for c in r] for r in page.xpath("//tr[td[2]]")]
        (sheet,) = read_word("a", file.read_bytes(), "word/document2.xml", 100).sheets
        assert [[c.replace(" ", "") for c in row.cells] for row in sheet.rows] == shown, file.name


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("localc"), reason="apt-get install libreoffice-calc")
def test_a_note_mark_is_no_digit_in_libreoffices_own_format(tmp_path, profile):
    (tmp_path / "a.xlsx").write_bytes(rich_text(inline=False))
    command = ["soffice", profile, "--headless", "--convert-to", "ods", "a.xlsx"]
    subprocess.run(command, cwd=tmp_path, check=True, capture_output=True, timeout=300)
    (sheet,) = open_sheets("a", (tmp_path / "a.ods").read_bytes()).sheets
    assert (sheet.rows[0].cells, sheet.marks.noted) == (("25",), {(1, 0): "25¹"})
