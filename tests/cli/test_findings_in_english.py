"""Every kind of finding, and every duty of a shipped regulation, can be told in English."""

import ast
import inspect
import pkgutil
import re
from importlib import import_module

import pytest

from ledger.english import english
from ledger.kernel.bilingual import english_of
from ledger.questions.awarding import downgrades, ground_conflicts, place_views
from ledger.questions.inspecting import signatures
from ledger.questions.organising import council_size
from ledger.questions.working_year import findings
from ledger.questions.working_year.duties import duty, working_year
from ledger.questions.working_year.finding_kinds import KINDS, TITLES
from ledger.rulebook import awarding
from ledger.rulebook.regulation import SHIPPED, regulation
from ledger.rulebook.validity import OutOfDate

VIETNAMESE = re.compile("[À-ÖØ-öø-ưẠ-ỹ]")
MODULES = [
    import_module(f"{findings.__name__}.{module.name}")
    for module in pkgutil.iter_modules(findings.__path__)
]
SOURCES = [
    *MODULES, awarding, ground_conflicts, council_size._faults, signatures.describe_mismatch,
    downgrades.downgrade_slot_fault, place_views.why_ranked_too_low, OutOfDate, duty, *working_year.PARTS,
]  # fmt: skip
"""Where the sentences of findings and the names of duties are made."""
COMPOSED_CODE = re.compile("^PAPER_|^(BALLOT|COUNCIL)_(OTHER_SIZE|NO_QUORUM)$")


def without_english(node):
    """Yield the Vietnamese texts that get no English, and the sentences that would drop theirs."""
    match node:
        case ast.Expr(ast.Constant()) | ast.Call(ast.Name("both")):
            return
        case ast.Call(ast.Name("phrase"), [template], values):
            for part in ast.walk(template):
                if isinstance(part, ast.Constant) and VIETNAMESE.search(english(str(part.value))):
                    yield part.value
            for value in values:
                yield from without_english(value)
        case ast.keyword("says", ast.JoinedStr() | ast.BinOp() | ast.Call(ast.Attribute())):
            if (
                ast.unparse(node.value) != "stretch.expiry.words()"
            ):  # `OutOfDate` has both languages
                yield ast.unparse(node)
        case ast.Constant(str(text)) if VIETNAMESE.search(text):
            yield text
        case _:
            for child in ast.iter_child_nodes(node):
                yield from without_english(child)


@pytest.mark.parametrize("kind", KINDS, ids=lambda kind: kind.code)
def test_a_kind_and_each_of_its_topics_has_an_english_name(kind):
    names = [kind.name, *(title for _, title in kind.findings.values())]
    assert [name for name in names if VIETNAMESE.search(english_of(name) or name)] == []


def test_every_sentence_of_a_finding_has_its_english():
    trees = [ast.parse(inspect.getsource(source)) for source in SOURCES]
    lacking = {text for tree in trees for text in without_english(tree)}
    assert lacking == {" vì "}  # the reason of `OutOfDate` is the regulation's own text
    literals = {n.value for tree in trees for n in ast.walk(tree) if isinstance(n, ast.Constant)}
    made_elsewhere = [code for code in TITLES.keys() - literals if not COMPOSED_CODE.match(code)]
    assert made_elsewhere == []


@pytest.mark.parametrize("shipped", SHIPPED)
def test_the_duties_of_a_shipped_regulation_have_english_names(shipped):
    rules = regulation(shipped)
    deadlines = (deadline for deadline in rules.deadlines if deadline.code != "PARTY_CUTOFF")
    for rule in (*deadlines, *rules.windows, rules.lead("PREPARATORY")):
        assert not VIETNAMESE.search(english_of(working_year._with_english(rule.name)) or rule.name)


@pytest.mark.parametrize("command", ["findings 2024", "findings 2024 --all", "calendar 2024 C1"])
def test_both_languages_give_the_same_rows_and_events(thidua, reviewed, command):
    words = [*command.split(), "--valid-on", "2024-12-31"]
    vietnamese = thidua(reviewed, *words)[1]
    status, in_english, _ = thidua(reviewed, "--lang", "en", *words)
    assert status == 0
    assert len(in_english.splitlines()) == len(vietnamese.splitlines())
    assert re.findall(r"\(events? ([\d, ]+)", in_english) == re.findall(
        r"\((?:các )?sự kiện ([\d, ]+)", vietnamese
    )
    assert not re.search("hạn|ngày|sự kiện|chưa", in_english)
