"""Parse command-line options, such as `--points 445`, into a command's JSON request.

The command's JSON schema guides the parsing. A document is given by its title, a record as
`name=value,name=value`, and a list by repeating its option. A code may be written as query
results print it: `2024/2024-11-1`, `dispute/2024/YK-01`, `TOTAL`. This module only builds
the request, which is then validated like any other.
"""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from difflib import get_close_matches
from functools import cache
from typing import Any, NamedTuple

from ledger.acts.act import ACTIONS, Action
from ledger.english.phrases import phrase
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, extend_message, prefer_english
from ledger.kernel.events import STREAMS
from ledger.kernel.json_input import Schema, field_name, printable_excerpt
from ledger.kernel.refusals import Fault, Invalid, LedgerError
from ledger.rulebook.total_line import TOTAL_LINE

_BOOLEANS = {"true": True, "false": False}


class CommandLineRequest(NamedTuple):
    """An act as it was typed: its path, and either the name of its JSON file or its JSON body."""

    path: dict[str, str]
    file: str | None
    body: str


def parse_command_line(
    action: Action, words: Sequence[str], path_pairs: Sequence[tuple[str, str]]
) -> CommandLineRequest:
    """Build a request from the arguments after the command's name, and the pairs of `--in`.

    Raises `Invalid` if an option is unknown or repeated, a path parameter is missing, or fields
    are given both as options and in a file.
    """
    files, options = _split_words(action, words)
    codes = [*path_pairs, *(option for option in options if option[0] in action.parameters)]
    fields = [option for option in options if option[0] not in action.parameters]
    names = [name for name, _ in codes]
    if len({*names} & {*action.parameters}) < len(names):
        says = phrase(
            "thừa --in; việc {act} nhận, mỗi tên một lần: {names}",
            act=action.name, names=action.parameters or None,
        )  # fmt: skip
        raise Invalid(says)
    path = path_parameters_from(action, codes)
    if missing := [option_of(name) for name in action.parameters if name not in path]:
        raise Invalid(phrase("thiếu tùy chọn {options}", options=missing))
    extra = files if fields else files[1:]  # one file is allowed, and only instead of options
    if extra:
        says = phrase(
            "thừa «{word}»: hãy đưa các mục bằng tùy chọn, hoặc bằng một tệp JSON; giá trị có dấu "
            "cách phải ở trong dấu nháy",
            word=printable_excerpt(extra[0]),
        )
        raise Invalid(says)
    body = _parse_object(body_schema(action.name), fields, path.get("season"))
    return CommandLineRequest(
        path, files[0] if files else None, json.dumps(body, ensure_ascii=False)
    )


def prefix_errors_with_options(answer: LedgerError) -> LedgerError:
    """Prefix each of the exception's errors with the option that it is about, and return it."""
    answer.errors = tuple(
        _with_option_prefix(fault) if fault.path else fault for fault in answer.errors
    )
    return answer


def _with_option_prefix(fault: Fault) -> Fault:
    option = option_of(field_name(fault.path))
    says = fault.says
    if fault.path[-1] == "file" and fault.code == "required-here":
        option = phrase("--attach {field}=TỆP", field=".".join(map(str, fault.path[:-1])))
        says = both(says, "Attach the signed copy.")
    before = both(f"{option}: ", f"{prefer_english(option)}:")
    return fault._replace(says=extend_message(says, before=before), path=())


def action_named(name: str) -> Action:
    """Look up a command by name. Raises `Invalid`, suggesting similar names, if there is none."""
    if name not in ACTIONS:
        says = phrase(
            "không có việc {name}; «thidua act» kê các việc", name=printable_excerpt(name)
        )
        raise Invalid(_with_similar(says, name, ACTIONS))
    return ACTIONS[name]


@cache
def body_schema(act: str) -> Schema:
    """Return the JSON schema of an act's body, without references and without null."""
    schema = ACTIONS[act].body.model_json_schema()

    def inline_refs(part: Schema, open_refs: tuple[str, ...]) -> Schema:
        kinds = [kind for kind in part.get("anyOf", [part]) if kind.get("type") != "null"]
        merged_schema = kinds[-1] | part
        if (name := merged_schema.get("$ref", "").rpartition("/")[2]) and name not in open_refs:
            merged_schema = schema["$defs"][name] | merged_schema
            open_refs = (*open_refs, name)
        if "items" in merged_schema:
            merged_schema["items"] = inline_refs(merged_schema["items"], open_refs)
        members = merged_schema.get("properties", {}).items()
        return {
            **merged_schema,
            "properties": {name: inline_refs(member, open_refs) for name, member in members},
        }

    return inline_refs(schema, ())


def option_of(field: str) -> str:
    """Return the option that gives a field."""
    return "--" + field.replace("_", "-")


def _split_words(action: Action, words: Sequence[str]) -> tuple[list[str], list[tuple[str, str]]]:
    """Split arguments into the positional ones and a (field, value) pair for each option.

    Raises `Invalid` if the command has no such field, or an option lacks its value.
    """
    fields = body_schema(action.name)["properties"]
    rest = [*words]
    arguments: list[str] = []
    options: list[tuple[str, str]] = []
    while rest:
        if not (word := rest.pop(0)).startswith("--"):
            arguments.append(word)
            continue
        option, has_value, value = word.partition("=")
        name = option[2:].replace("-", "_")
        if name not in (valid_names := [*action.parameters, *fields]):
            says = phrase(
                "không có tùy chọn {option}; xem «thidua act {act} --help»",
                option=printable_excerpt(option), act=action.name,
            )  # fmt: skip
            raise Invalid(_with_similar(says, option, map(option_of, valid_names)))
        if not has_value and fields.get(name, {}).get("type") == "boolean":
            value = rest.pop(0) if rest and rest[0] in _BOOLEANS else "true"
        elif not has_value:
            if not rest or rest[0].startswith("--"):
                raise Invalid(phrase("tùy chọn {option} cần một giá trị", option=option))
            value = rest.pop(0)
        options.append((name, value))
    return arguments, options


def path_parameters_from(action: Action, pairs: Iterable[tuple[str, str]]) -> dict[str, str]:
    """Expand (name, code) pairs into path parameters. Raises `Invalid` if two codes conflict.

    >>> path_parameters_from(ACTIONS["dispute.decide"], [("dispute", "dispute/2024/YK-01")])
    {'season': '2024', 'dispute': 'YK-01'}
    """
    path = dict[str, str]()
    for name, text in pairs:
        for part, code in _parts_of(name, text).items():
            if part == "season" and part not in action.parameters and not _is_stream(text):
                raise _unexpected_season_error(name, text)
            if part in action.parameters and path.setdefault(part, code) != code:
                raise _conflicting_values_error(part, path[part], code)
    return path


def _parts_of(name: str, text: str) -> dict[str, str]:
    """Split a stream ID or `SEASON/CODE` into named codes. Any other text gives {name: text}."""
    first, *codes = text.split("/")
    if first in STREAMS and codes:
        keys = [key.strip("{}") for key in STREAMS[first].stream_template.split("/")[1:]]
        if len(keys) == len(codes):
            parts = dict(zip(keys, codes, strict=True))
            return parts if name in parts else {name: text}
    has_season = len(codes) == 1 and name != "season"
    return {"season": first, name: codes[0]} if has_season else {name: text}


def _parse_object(
    schema: Schema, pairs: Iterable[tuple[str, str]], season: str | None
) -> dict[str, Any]:
    """Build a JSON object from (field, text) pairs.

    If a code names a season other than `season`, that season goes into the object's
    `<field>_season` or `season` field. Raises `Invalid` if values conflict.
    """
    record: dict[str, Any] = {}
    fields = schema["properties"]
    seasons: list[tuple[str, str | None]] = []
    for name, raw_text in pairs:
        field, text = fields[name], raw_text
        if _is_code(field) and "/" in text:
            parts = _parts_of(name, text)
            text = parts[name]
            its_season = parts.get("season", season)
            season_field = next(
                (key for key in (f"{name}_season", "season") if key in fields), None
            )
            if season_field and its_season != season:
                seasons.append((season_field, its_season))
            elif season and its_season and its_season != season:
                raise _conflicting_values_error("season", season, its_season)
            elif its_season != season and not _is_stream(raw_text):
                raise _unexpected_season_error(name, raw_text)
        if field.get("type") == "array":
            record.setdefault(name, []).extend(_parse_items(name, field["items"], text, season))
        elif name in record:
            raise _conflicting_values_error(name, record[name], text)
        else:
            record[name] = _parse_value(name, field, text, season)
    for season_field, its_season in seasons:
        if record.setdefault(season_field, its_season) != its_season:
            raise _conflicting_values_error(season_field, record[season_field], str(its_season))
    return record


def _is_stream(text: str) -> bool:
    return text.partition("/")[0] in STREAMS


def _unexpected_season_error(name: str, text: str) -> Invalid:
    """Return the error for `SEASON/CODE` given to an option that accepts no season."""
    says = phrase(
        "{option}: mã «{code}» không được có dấu /",
        option=option_of(name),
        code=printable_excerpt(text),
    )
    return Invalid(says)


def _parse_items(name: str, item: Schema, text: str, season: str | None) -> Iterator[object]:
    is_list = _is_code(item) or "enum" in item or item.get("type") == "integer"
    for part in map(str.strip, text.split(",")) if is_list else [text]:
        yield _parse_value(name, item, part, season)


def _parse_value(name: str, field: Schema, text: str, season: str | None) -> object:
    """Convert text to its field's type, or leave it as text for validation to refuse.

    Raises `Invalid` if a record is not written as `name=value` pairs, or its values conflict.
    """
    if members := field["properties"]:
        # "Title, a=1, b=2" splits into "Title" and the alternating names and values.
        before, *pairs = re.split(rf"(?:^|,\s*)({'|'.join(members)})=", text)
        if before and ("printed" not in members or re.search(r"(?:^|,\s*)[a-z_]+=", before)):
            says = phrase(
                "{option}: hãy viết tên=giá trị, cách nhau bằng dấu phẩy; các tên: {names}",
                option=option_of(name), names=[*members],
            )  # fmt: skip
            raise Invalid(says)
        title = [("printed", before)] if before else []
        return _parse_object(field, [*title, *zip(pairs[::2], pairs[1::2], strict=True)], season)
    if field.get("type") == "integer" and re.fullmatch(r"-?[0-9]{1,18}", text):
        return int(text)
    if field.get("type") == "boolean":
        return _BOOLEANS.get(text, text)
    return TOTAL_LINE if (name, text) == ("criterion", "TOTAL") else text


def _is_code(field: Mapping[str, Any]) -> bool:
    return bool(field.get("pattern", "").startswith("^[A-Za-z0-9]"))


def _conflicting_values_error(name: str, first: object, second: str) -> Invalid:
    return Invalid(
        phrase(
            "{name} có hai giá trị: «{first}» và «{second}»",
            name=name, first=printable_excerpt(first), second=printable_excerpt(second),
        )
    )  # fmt: skip


def _with_similar(says: str, text: str, choices: Iterable[str]) -> str:
    similar = get_close_matches(text, [*choices])
    return phrase("{says}; gần giống: {names}", says=says, names=similar) if similar else says
