"""Fail if the source defines a name that only tests use, or nothing. Part of «make check»."""

import re
import sys
from pathlib import Path

from vulture import Vulture

ROOT = Path(__file__).parents[1]
PRODUCT = ("ledger", "api")
CALLERS = ("bench", "examples", "scripts")
REGISTERING = [
    "@act", "@ago", "@on", "@*.callback", "@*.command", "@*.get", "@*.post", "@*serializer",
    "@*validator",
]  # fmt: skip
"""Decorators that hand a function to whatever calls it."""
USED_ELSEWHERE = [
    # Libraries call or read these.
    "capture_signals", "construct_*", "create_table", "crl_distribution_points_value",
    "delta_crl_indicator_value", "emit", "get_alg", "if_none_match", "insert_events",
    "issuing_distribution_point_value", "log_section_size", "mime_headers", "model_config",
    "originator_version", "process_event", "readinto", "redirect_request", "register_type_adapters",
    "select_events", "select_notifications", "subscribe", "take_snapshot", "to_stored_event",
    # Programs that follow docs/python.md call this.
    "start_again",
    # These are named in a string, or are fields of stored data.
    "_Moment", "finance", "over_person", "own_title",
    # Tests build logs and signed notes with these parts of the published formats.
    "bundles_of", "root_of", "tiles_of", "with_signatures",
]  # fmt: skip
EXPORTS = re.compile(r"^__all__ = \[.*?\]", re.MULTILINE | re.DOTALL)
EXPRESSIONS = re.compile(r"\{[{%].*?[%}]\}", re.DOTALL)


def unused_names() -> list[str]:
    """Return a line for each definition of the product that no code or template names."""
    finder = Vulture(ignore_names=USED_ELSEWHERE, ignore_decorators=REGISTERING)
    for folder in (*PRODUCT, *CALLERS):
        for file in sorted((ROOT / folder).rglob("*.py")):
            source = file.read_text("utf-8")
            if file != ROOT / "ledger/public.py":  # elsewhere, to export a name is not to use it
                source = EXPORTS.sub(lambda found: "\n" * found[0].count("\n"), source)
            finder.scan(source, file.relative_to(ROOT))
    for template in (ROOT / "api").rglob("*.html"):
        for expression in EXPRESSIONS.findall(template.read_text("utf-8")):
            finder.used_names.update(re.findall(r"\w+", expression))
    return [
        f"{item.filename}:{item.first_lineno}: {item.message}"
        for item in finder.get_unused_code()
        if item.filename.parts[0] in PRODUCT and item.typ not in {"attribute", "import"}
    ]


if __name__ == "__main__":
    sys.exit("\n".join(unused_names()) or None)
