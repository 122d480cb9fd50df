"""What the manual shows to programs, as lines: Python names, routes, schemas, commands and settings.

A line is a place and the words that it has, such as the parameters of a function. For a release:

    .venv/bin/python -m tests.architecture.interface | xz -9 > tests/architecture/interface.txt.xz

Words of a signature: `0:name` is a parameter that can be given first or by name, `name` one that is
given by name only, and `!name` says that it must be given.
"""

import inspect
import sys
from collections.abc import Iterator
from enum import Enum

import typer
from pydantic import BaseModel

from api.app import create_app
from api.sign_in.identity import Identity
from api.sign_in.sessions import BrowserSessions
from ledger import public
from ledger.cli.program import program
from ledger.settings import Settings

Lines = Iterator[tuple[str, set[str]]]
OURS = ("ledger", "api")


def names() -> Lines:
    """Yield the names of `ledger.public`, with their parameters, attributes and methods."""
    for name in sorted(public.__all__):
        found = getattr(public, name)
        yield name, words_of(found)
        for member in sorted(members_of(found)) if inspect.isclass(found) else ():
            if words := words_of(getattr(found, member, None)):
                yield f"{name}.{member}", words


def members_of(kind: type) -> set[str]:
    """Return the public attributes of a class, but for those that a library gives it."""
    found = set(kind.__members__) if issubclass(kind, Enum) else set()
    for base in kind.__mro__:
        if base.__module__.partition(".")[0] in OURS:
            found |= {*vars(base), *inspect.get_annotations(base)}
    return {name for name in found if not name.startswith(("_", "model_"))}


def words_of(found: object) -> set[str]:
    """Return the parameters of a function or class of ours, and the `.attributes` of a class."""
    is_class = inspect.isclass(found)
    if not is_class and not (inspect.isroutine(found) and callable(found)):
        return set()
    if (getattr(found, "__module__", None) or "").partition(".")[0] not in OURS:
        return set()
    words = {f".{name}" for name in members_of(found)} if is_class else set()
    if is_class and issubclass(found, Enum):
        return words
    if is_class and issubclass(found, BaseModel):
        needed = {f"!{name}" for name, field in found.model_fields.items() if field.is_required()}
        return words | needed | {*found.model_fields}
    try:
        parameters = inspect.signature(found).parameters.values()
    except ValueError:  # a class with the constructor of a built-in one
        return words
    for n, parameter in enumerate(parameters):
        if parameter.kind in {parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD}:
            words.add("*" if parameter.kind is parameter.VAR_POSITIONAL else "**")
            continue
        name = str(n) if parameter.kind is parameter.POSITIONAL_ONLY else parameter.name
        words.add(name if parameter.kind is parameter.KEYWORD_ONLY else f"{n}:{name}")
        if parameter.default is parameter.empty:
            words.add(f"!{name}")
    return words


def routes() -> Lines:
    """Yield each route of the API with its parameters, and the fields of its body and answer."""
    described = create_app(None, Identity([], BrowserSessions(), None)).openapi()
    schemas = described["components"]["schemas"]
    yield "schemas", {*schemas}  # generated clients have these names in their source
    for path, methods in described["paths"].items():
        for method, route in methods.items():
            words = set()
            for parameter in route.get("parameters", ()):
                name = f"{parameter['in']}:{parameter['name']}"
                words |= {name, f"!{name}"} if parameter.get("required") else {name}
            for content in route.get("requestBody", {}).get("content", {}).values():
                words |= {*_fields(content.get("schema", {}), schemas, "body", sent=True)}
            for status, answer in route["responses"].items():
                for media, content in answer.get("content", {}).items() if status < "3" else ():
                    schema = content.get("schema", {})
                    words |= {media.replace(" ", ""), *_fields(schema, schemas, "answer")}
            yield f"{method.upper()}:{path}", words


def _fields(schema, schemas, path, *, sent=False, within=()) -> Iterator[str]:
    """Yield the paths of a schema's fields; of what is `sent`, also which are needed, and codes."""
    if reference := schema.get("$ref"):
        if reference not in within:
            named = schemas[reference.rpartition("/")[2]]
            yield from _fields(named, schemas, path, sent=sent, within=(*within, reference))
        return
    if sent:
        yield from (f"{path}={code}" for code in schema.get("enum", ()))
        yield from (f"!{path}.{name}" for name in schema.get("required", ()))
    for name, field in schema.get("properties", {}).items():
        yield f"{path}.{name}"
        yield from _fields(field, schemas, f"{path}.{name}", sent=sent, within=within)
    inner = [schema.get("items"), schema.get("additionalProperties")]
    for other in (*inner, *(s for key in ("anyOf", "oneOf", "allOf") for s in schema.get(key, ()))):
        if isinstance(other, dict):
            yield from _fields(other, schemas, path, sent=sent, within=within)


def commands(command=None, path: str = "thidua") -> Lines:
    """Yield each command with its flags, and its arguments by their places."""
    command = command or typer.main.get_command(program())
    words = set()
    arguments = [p for p in command.params if p.param_type_name == "argument"]
    for parameter in command.params:
        flags = [*parameter.opts, *parameter.secondary_opts]
        called = [str(arguments.index(parameter))] if parameter in arguments else flags
        words |= {*called, f"!{called[0]}"} if parameter.required else {*called}
    yield path, words
    for name, below in getattr(command, "commands", {}).items():
        yield from commands(below, f"{path}/{name}")


def settings() -> Lines:
    """Yield the environment variables."""
    yield "environment", {str(field.validation_alias) for field in Settings.model_fields.values()}


if __name__ == "__main__":
    for kind in (names, routes, commands, settings):
        for place, words in kind():
            sys.stdout.write(" ".join([kind.__name__, place, *sorted(words)]) + "\n")
