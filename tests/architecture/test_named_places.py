"""Files and modules that guides and docstrings name are where they say."""

import ast
import re
from functools import cache
from importlib import import_module
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PAGES = sorted(str(page.relative_to(ROOT)) for page in (ROOT / "docs").rglob("*.md"))
GUIDES = ["README.md", *(page for page in PAGES if not page.startswith("docs/adr/"))]
GENERATED = [page for page in PAGES if page.startswith("docs/reference/")]
HANDWRITTEN = ["README.md", "CHANGELOG.md", "bench/README.md", *sorted({*PAGES} - {*GENERATED})]
FILE = re.compile(r"`((?:api|docs|ledger|scripts|tests)/[\w./-]+)`")
MODULE = re.compile(r"`((?:api|ledger)(?:\.\w+){2,})`")
"""With one dot it may be a table of the database."""


def found(name: str) -> bool:
    """Tell whether a dotted name is a module, or something in one."""
    module, _, last = name.rpartition(".")
    try:
        import_module(name)
    except ModuleNotFoundError:
        return bool(module) and hasattr(import_module(module), last)
    return True


@pytest.mark.parametrize("guide", GUIDES)
def test_every_file_that_a_guide_names_exists(guide):
    named = FILE.findall((ROOT / guide).read_text("utf-8"))
    assert [path for path in named if not (ROOT / path).exists()] == []


def test_every_test_that_a_guide_names_exists():
    tests = "\n".join(path.read_text("utf-8") for path in (ROOT / "tests").rglob("test_*.py"))
    there = set(re.findall(r"^def (test_\w+)", tests, re.MULTILINE))
    for guide in GUIDES:
        named = set(re.findall(r"`(test_\w+)`", (ROOT / guide).read_text("utf-8")))
        assert named - there == set(), guide


def test_every_module_that_the_code_names_in_words_exists():
    code = [path for part in ("api", "ledger") for path in (ROOT / part).rglob("*.py")]
    named = {(name, path) for path in code for name in MODULE.findall(path.read_text("utf-8"))}
    assert [f"{path.relative_to(ROOT)}: {name}" for name, path in named if not found(name)] == []


def bare(code: str) -> str:
    return re.sub(r"#.*|\s", "", code)


def test_the_code_that_the_architecture_begins_with_is_in_the_files_that_it_names():
    shown = (ROOT / "docs/architecture.md").read_text("utf-8").split("```python\n")[1]
    parts = shown.partition("```")[0].split("\n\n")
    assert len(parts) == 3
    for part in parts:
        file, name = re.match(r"# (\S+):.*\n(?:class|def) (\w+)", part).groups()
        source = (ROOT / file).read_text("utf-8")
        (node,) = (n for n in ast.walk(ast.parse(source)) if getattr(n, "name", "") == name)
        rest = bare(ast.get_source_segment(source, node))
        for piece in (piece for line in part.splitlines() for piece in bare(line).split("...")):
            assert piece in rest, (file, piece)
            rest = rest[rest.index(piece) + len(piece) :]


def anchors(guide: Path) -> set[str]:
    headings = re.findall(r"^#+ (.*)", guide.read_text("utf-8"), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def test_every_link_of_a_guide_leads_to_a_file_and_a_heading():
    broken = []
    for guide in (ROOT / name for name in HANDWRITTEN + GENERATED):
        for file, anchor in re.findall(r"\]\(([\w./-]*)(?:#([^)]+))?\)", guide.read_text("utf-8")):
            target = guide.parent / file if file else guide
            if not target.exists() or (anchor and anchor not in anchors(target)):
                broken.append(f"{guide.name}: {file}#{anchor}")
    assert broken == []


@cache
def texts() -> dict[str, str]:
    """Return the project's pages, code, templates and configuration by path."""
    folders = ("api", "bench", "docs", "examples", "ledger", "scripts", "tests", ".ci")
    files = [*ROOT.iterdir(), *(path for folder in folders for path in (ROOT / folder).rglob("*"))]
    suffixes = {"", ".py", ".md", ".html", ".js", ".sql", ".toml", ".txt", ".po", ".yml", ".yaml"}
    return {
        str(path.relative_to(ROOT)): path.read_text("utf-8", "replace")
        for path in files
        if path.is_file() and (path.suffix in suffixes or path.parent.name == "deploy")
    }


def test_every_page_that_a_text_names_exists():
    """A page is named by its path or by its end; a bundle and the sample have their own README."""
    pages = [f"/{name}" for name in texts() if name.endswith(".md")]
    pages += ["/README.vi.md", "/INTEROP.md"]
    assert [
        f"{name}: {page}"
        for name, text in texts().items()
        for page in re.findall(r"(?<![\w{}*/-])(?:\.\./|/)*(\w[\w./-]*\.md)\b", text)
        if not any(known.endswith(f"/{page}") for known in pages)
        and (page.startswith("docs/") or not name.startswith("tests/"))
    ] == []


def test_every_adr_that_a_text_cites_exists():
    numbers = {int(path.name[:4]) for path in (ROOT / "docs/adr").glob("0*.md")}
    assert [
        f"{name}: {number}"
        for name, text in texts().items()
        for cited in re.findall(r"\bADRs?\s+(\d+(?:(?:,| and| và)\s+\d+\b)*)", text)
        for number in re.findall(r"\d+", cited)
        if int(number) not in numbers
    ] == []


def test_the_index_has_each_adr_under_its_title_and_no_other():
    index = (ROOT / "docs/adr/README.md").read_text("utf-8")
    for record in (ROOT / "docs/adr").glob("0*.md"):
        number, title = re.match(r"# (\d+)\. (.*)", record.read_text("utf-8")).groups()
        assert f"- {number}: [{title}]({record.name})" in index
    listed = sorted(map(int, re.findall(r"(?m)^- (\d+): ", index)))
    assert listed == sorted(int(path.name[:4]) for path in (ROOT / "docs/adr").glob("0*.md"))


def test_the_manual_stays_short():
    words = {page: len((ROOT / page).read_text("utf-8").split()) for page in HANDWRITTEN}
    assert words["README.md"] < 850
    assert {page: count for page, count in words.items() if count > 4500} == {}
    assert sum(words.values()) < 60_000


def test_every_section_that_a_message_names_exists():
    named = re.findall(r"(docs/[\w/-]+\.md), (?:mục|section) «([^»]+)»", "".join(texts().values()))
    assert named
    for guide, heading in named:
        assert f"## {heading}\n" in (ROOT / guide).read_text("utf-8")
