"""Copy an existing regulation under a new id, as the starting point for an office's own file.

The source is an example, a regulation built into the program (shipped), or an issued one.
"""

import tomllib
from collections.abc import Mapping
from functools import cache
from importlib.resources import files
from typing import Any

from ledger.kernel import patterns as re
from ledger.kernel.topics import topics
from ledger.regulation_files.toml_writer import to_toml, toml_value
from ledger.regulation_files.value_types import SHIPPED_ONLY
from ledger.rulebook.regulation import Regulation


@cache
def examples() -> Mapping[str, str]:
    """Return the texts of the invented regulations that come with the program, by their ids."""
    paths = sorted(files("ledger.rulebook").joinpath("examples").iterdir(), key=lambda f: f.name)
    texts = (file.read_text("utf-8") for file in reversed(paths))
    return {tomllib.loads(text)["id"]: text for text in texts}


def copy_of(rules: Regulation, text: str | None, new_id: str) -> str:
    """Return an office's file with the same rules under a new id.

    The `text` of an example or an issued regulation keeps its comments, and loses `replaces`.
    A shipped regulation's text is not reused: the file is generated from its rules, including
    what its companion files say.
    """
    if text is None or rules.is_shipped:
        return to_toml(
            _as_an_office_writes(rules) | {"id": new_id},
            f"Bản chép từ quy định {rules.id}. Hãy sửa tên, văn bản, các cơ quan, số liệu, lời văn"
            "\ntheo văn bản của cơ quan mình, rồi kiểm tra bằng «thidua regulation check».",
        )
    tables = tomllib.loads(text.removeprefix("\ufeff")) | {"id": new_id}
    tables.pop("replaces", None)
    copy = re.sub(r"(?m)^id *= *[^\s#]+", lambda _: f"id = {toml_value(new_id)}", text, count=1)
    copy = re.sub(r"(?m)^replaces *=.*\n", "", copy, count=1)
    # Editing the text keeps its comments. If that did not give the intended data, regenerate it.
    return copy if tomllib.loads(copy.removeprefix("\ufeff")) == tables else to_toml(tables)


def _as_an_office_writes(rules: Regulation) -> dict[str, Any]:
    """Return the tables of a shipped regulation, with topics and citations on its clauses."""
    tables: dict[str, Any] = _without_shipped_keys(
        rules.model_dump(by_alias=True, exclude_defaults=True)
    )
    tables.pop("checked_on", None)
    tables.pop("tie_sources", None)  # they cite the program's own readings
    tables["scale"]["bonus_inside"] = rules.scale.bonus_inside  # its clause says so
    tables["council"] = tables["quorum"]  # the shipped ones have one quorum for both
    if construction := rules.construction:
        tables["paper"] = {
            "example": True,
            "issuer": construction.author,
            "symbol": "QĐ-UBND",
            "year": rules.valid_from.year,
            "subject": rules.title,
            "legal_bases": construction.legal_bases,
        }
    tables["paper"].pop("signer", None)  # a person's name, which could never be erased
    tables["paper"].pop("not_found", None)
    for clause in tables["clauses"]:
        clause["cited"] = rules.citation(clause["id"])
        topic_names = [name for name, topic in topics().items() if topic.clause == clause["id"]]
        clause["about"] = topic_names or None
    return {"id": rules.id, "paper": None} | tables


def _without_shipped_keys(value: Any) -> Any:  # noqa: ANN401 — as TOML has it
    if isinstance(value, dict):
        return {
            key: _without_shipped_keys(child)
            for key, child in value.items()
            if key not in SHIPPED_ONLY
        }
    return [_without_shipped_keys(child) for child in value] if isinstance(value, tuple) else value
