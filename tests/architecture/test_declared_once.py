"""A stream's id is made by its aggregate, and an act says when it is offered."""

import ast
import re
from pathlib import Path

import pytest

from ledger import desk
from ledger.acts.act import ACTIONS
from ledger.acts.guard import MATTERS
from ledger.acts.policy import TABLE
from ledger.aggregates import KINDS
from ledger.audit.evidence.standalone_script import standalone_verifier_source
from ledger.kernel.events import TOPICS
from tests.architecture.parsed import nodes_of, tree_of

ROOT = Path(__file__).parents[2]
SOURCES = sorted(path for top in ("ledger", "api") for path in (ROOT / top).rglob("*.py"))
BEGINS = tuple(kind.stream_prefix() for kind in KINDS.values())


def ids_in(nodes: list[ast.AST]) -> list[str]:
    """Return the strings that begin with a kind of stream and a slash."""
    later = {id(v) for f in nodes if isinstance(f, ast.JoinedStr) for v in f.values[1:]}
    texts = (n.value for n in nodes if isinstance(n, ast.Constant) and id(n) not in later)
    return [text for text in texts if isinstance(text, str) and text.startswith(BEGINS)]


def test_no_string_spells_the_id_of_a_stream():
    """The stand-alone verifier knows no aggregate, and has its own strings."""
    verifier = standalone_verifier_source()
    spelt = {
        f"{path.relative_to(ROOT)}: {text}"
        for path in SOURCES
        for text in ids_in(nodes_of(path, *BEGINS))
        if path.parent.name != "evidence" or text not in verifier
    }
    assert spelt == set()


@pytest.mark.parametrize(
    ("source", "ids"),
    [('f"unit/{code}"', ["unit/"]), ('"log/1"', ["log/1"]), ('f"{at}unit/"', []), ('"units/"', [])],
)
def test_such_a_string_is_noticed(source, ids):
    assert ids_in([*ast.walk(ast.parse(source))]) == ids


@pytest.mark.parametrize("kind", KINDS.values(), ids=KINDS)
def test_the_name_of_a_stream_uses_only_codes_that_its_id_has(kind):
    assert kind.stream_key
    assert "{" not in kind.stream_name.format(*kind.stream_key)


def test_an_act_says_when_only_if_its_path_ends_with_a_matter():
    """Nothing else would ask it."""
    ends = {a.name: a.parameters[-1] for a in ACTIONS.values() if a.offer.when}
    assert {act: name for act, name in ends.items() if name not in MATTERS} == {}


def test_the_desk_has_no_table_of_acts():
    """A function may treat one act apart; what holds for several stands on each of them."""
    tables = {
        f"{path.name}: {ast.unparse(statement)[:40]}"
        for path in Path(desk.__file__).parent.rglob("*.py")
        for statement in tree_of(path).body
        if isinstance(statement, ast.Assign | ast.AnnAssign)
        and any(getattr(node, "value", None) in [*ACTIONS] for node in ast.walk(statement))
    }
    assert tables == set()


@pytest.mark.slow
def test_a_table_elsewhere_names_only_acts_that_exist():
    """Menus and lists of work keep their tables, since the order is their content."""
    known = {*TABLE, *(topic.rpartition(".")[0] for topic in TOPICS), *TOPICS}
    for path in SOURCES:
        for table in nodes_of(path, *ACTIONS):
            parts = getattr(table, "keys", None) or getattr(table, "elts", ())
            names = {p.value for p in parts if isinstance(p, ast.Constant)}
            dotted = {n for n in names if re.fullmatch(r"[a-z-]+\.[a-z-]+", str(n))}
            assert not dotted & ACTIONS.keys() or dotted <= known, path
