"""Attach a command's validation errors (chỗ chưa đúng) to the fields of its request body.

An aggregate names fields as it received them. These functions translate its error paths to the
request as the author sent it. `error.tell` replaces an exception's list of errors in place.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import contextmanager
from types import UnionType
from typing import Annotated, Any, Union, get_args, get_origin

from pydantic import BaseModel

from ledger.acts.required_fields import Needed, NeededWhen
from ledger.journal.journal import Decided
from ledger.kernel.events import State
from ledger.kernel.refusals import Conflict, Fault, Path, Refused

HEADERS = frozenset({"If-Match", "Idempotency-Key"})
"""Parts of a request, outside its body and path, that an error may name."""


def with_line_paths[S: State](
    decision: Callable[[S], Decided | Sequence[Decided]],
    field: str,
    places: Sequence[Path],
) -> Callable[[S], Decided | Sequence[Decided]]:
    """Wrap a decision on some of a request's lines, so that its errors point into the request.

    The decision's errors index the lines that it was given, as `(field, index)`. `places[index]` is
    the path of that line in the request body.
    """

    def decide(state: S) -> Decided | Sequence[Decided]:
        try:
            return decision(state)
        except Refused, Conflict:
            with errors_at_line_paths(field, places):
                raise

    return decide


@contextmanager
def errors_at_line_paths(field: str, places: Sequence[Path]) -> Iterator[None]:
    """Translate the paths of errors raised in a block, as `with_line_paths` does for a decision."""
    try:
        yield
    except (Refused, Conflict) as error:
        error.tell([f._replace(path=_relocate_path(f.path, field, places)) for f in error.errors])
        raise


def with_path_prefix[S: State](
    decision: Callable[[S], Decided | Sequence[Decided]], *way: str | int
) -> Callable[[S], Decided | Sequence[Decided]]:
    """Wrap a decision so that the path of each of its errors is prefixed with `way`."""

    def decide(state: S) -> Decided | Sequence[Decided]:
        try:
            return decision(state)
        except (Refused, Conflict) as error:
            error.tell([f._replace(path=(*way, *f.path)) for f in error.errors])
            raise

    return decide


def with_errors_at_field[S: State](
    field: str, inner_fields: Collection[str], decision: Callable[[S], Decided | Sequence[Decided]]
) -> Callable[[S], Decided | Sequence[Decided]]:
    """Wrap a decision so that its errors about `inner_fields` point at `field` instead."""

    def decide(state: S) -> Decided | Sequence[Decided]:
        try:
            return decision(state)
        except (Refused, Conflict) as error:
            error.tell(
                [
                    fault._replace(path=(field,)) if {*fault.path} & {*inner_fields} else fault
                    for fault in error.errors
                ]
            )
            raise

    return decide


def _relocate_path(path: Path, field: str, places: Sequence[Path]) -> Path:
    match path:
        case (str(name), int(n), *rest) if name == field:
            return (*places[n], *rest)
        case _:
            return path


def missing_field_faults(body: BaseModel) -> Iterator[Fault]:
    """Yield an error for each required field that was omitted."""
    for name, field in type(body).model_fields.items():
        mark = next((m for m in field.metadata if isinstance(m, Needed)), None)
        if mark is not None and getattr(body, name) is None:
            yield Fault(mark.says, path=(name,), code=mark.code)


def locate_faults(
    body: BaseModel, faults: Iterable[Fault], address: Sequence[str] = ()
) -> tuple[Fault, ...]:
    """Map the errors' paths to fields of the request body or URL, and drop duplicates.

    `address` holds the names of the URL parameters. A decision on one line may name a field
    that the request has once for all lines. It may also use `code` for the last URL parameter.
    An omitted field is reported once, even if several decisions require it.
    """
    unique_faults: dict[tuple[Path, str], Fault] = {}
    for fault in faults:
        path = _existing_subpath(type(body), fault.path)
        if address and path == ("code",) and not hasattr(body, "code"):
            path = (address[-1],)
        if path and types_at_path(type(body), path) is None and path[0] not in {*HEADERS, *address}:
            path = ()  # a name used only by the decision, unknown to the author
        missing = len(path) == 1 and getattr(body, str(path[0]), "") is None
        mark = _requirement_if_omitted(body, path) if fault.code == Refused.code else None
        located_fault = fault._replace(path=path, code=mark.code if mark else fault.code)
        unique_faults.setdefault((path, "" if missing else fault.says), located_fault)
    return tuple(unique_faults.values())


def _requirement_if_omitted(part: object, path: Path) -> Needed | NeededWhen | None:
    """Return the `Needed` or `NeededWhen` mark of the field at `path` if it is empty, or None."""
    match part, path:
        case tuple(), (int(n), *rest) if n < len(part):
            return _requirement_if_omitted(part[n], tuple(rest))
        case BaseModel(), (str(name), *rest) if name in type(part).model_fields:
            if rest or getattr(part, name) not in (None, ()):
                return _requirement_if_omitted(getattr(part, name), tuple(rest))
            marks = type(part).model_fields[name].metadata
            return next((mark for mark in marks if isinstance(mark, Needed | NeededWhen)), None)
    return None


def _existing_subpath(model: type[BaseModel], path: Path) -> Path:
    """Return the longest suffix, or else prefix, of `path` that `model` has, or else `path`."""
    shorter = [path[n:] for n in range(len(path))]
    shorter += [path[:n] for n in range(len(path) - 1, 0, -1)]
    return next((way for way in shorter if types_at_path(model, way) is not None), path)


def types_at_path(model: type[BaseModel], path: Path) -> tuple[Any, ...] | None:
    """Return the types possible at the end of a path; None if the body has no such part."""
    hints: tuple[Any, ...] = (model,)
    for step in path:
        if isinstance(step, int):
            hints = tuple(get_args(h)[0] for h in hints if get_origin(h) in {tuple, list})
        else:
            models = [h for h in hints if isinstance(h, type) and issubclass(h, BaseModel)]
            hints = tuple(m.model_fields[step].annotation for m in models if step in m.model_fields)
        hints = tuple(option for hint in hints for option in _alternatives(hint))
        if not hints:
            return None
    return hints


def _alternatives(hint: Any) -> Iterator[Any]:  # noqa: ANN401 — any annotation
    if get_origin(hint) is Annotated:
        yield from _alternatives(get_args(hint)[0])
    elif get_origin(hint) in {Union, UnionType}:
        for option in get_args(hint):
            yield from _alternatives(option)
    else:
        yield hint
