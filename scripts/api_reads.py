"""Fail if anything in api/ reads a stream, folds one or runs SQL. Part of «make check»."""

import ast
import re
import sys
from collections.abc import Iterator
from pathlib import Path

OPERATING = {
    "original_receipt",
    "head",
    "hold_key",
    "wait_promised",
    "wait_replicated",
    "has_unsigned_events",
}
"""What api/ may do with the journal. It may not hand the journal on."""
ALWAYS = {
    "execute",
    "folded",
    "glancing",
    "histories",
    "of_kinds",
    "states_of",
    "with_its_act",
}
OF_A_READER = {
    "below", "events_at", "column", "issued", "reading", "row", "rows", "state", "states",
    "streams",
}  # fmt: skip
"""Other things have these names too, so they count only on a ledger or a reckoning."""
READER = re.compile(r"(ledger|twin|read|reckoning|(ledger_of|reckoning|rehearsing)\(.*\))$")


def reads(tree: ast.AST) -> Iterator[ast.Attribute | ast.alias]:
    """Yield the places at which a module reads for itself."""
    attributes = [node for node in ast.walk(tree) if isinstance(node, ast.Attribute)]
    operated = {node.value for node in attributes if node.attr in OPERATING}
    for node in attributes:
        if (
            node.attr in ALWAYS
            or (node.attr == "journal" and node not in operated)
            or (node.attr in OF_A_READER and READER.search(ast.unparse(node.value)))
        ):
            yield node
    yield from (n for n in ast.walk(tree) if isinstance(n, ast.alias) and n.name == "reckoned")


if __name__ == "__main__":
    root = Path(__file__).parents[1]
    breaches = [
        f"{file.relative_to(root)}:{node.lineno}: {ast.unparse(node)}: ask a question instead"
        for file in sorted((root / "api").rglob("*.py"))
        for node in reads(ast.parse(file.read_bytes()))
    ]
    sys.exit("\n".join(breaches) or None)
