"""Refuse query parameters that a route does not take, such as `validon` or `dry_run`.

Ignoring one would answer another question than was asked, or record what was meant as a trial.
Pages are different: links to them pick up parameters such as `utm_source` on the way, so a page
refuses only what looks like a misspelt `as_of` or `valid_on`.
"""

from collections.abc import Collection, Mapping, Sequence
from difflib import get_close_matches
from functools import lru_cache
from typing import get_origin

from fastapi.dependencies.utils import get_flat_params
from fastapi.params import Query
from fastapi.routing import APIRoute
from starlette.datastructures import QueryParams
from starlette.routing import BaseRoute
from starlette.types import Scope

from api.problems import NotServed, field_problem, pointer
from ledger.kernel.bilingual import both
from ledger.kernel.fields import bare_type
from ledger.kernel.refusals import Fault, combine_messages

TIME_PARAMETERS = ("as_of", "valid_on")
_NAME_SHOWN = 40
_SIMILARITY = 0.7


def check_parameters(route: BaseRoute, scope: Scope) -> None:
    """Raise NotServed (422) for an unknown parameter, or two values of one that takes only one."""
    if not (scope["query_string"] and isinstance(route, APIRoute)):
        return
    query = QueryParams(scope["query_string"])
    if route.include_in_schema:
        parameters = _query_parameters(route)
        unknown = [name for name in query if name not in parameters]
        twice = [
            name
            for name, is_list in parameters.items()
            if not is_list and len({*query.getlist(name)}) > 1
        ]
        if unknown or twice:
            raise parameters_refusal("địa chỉ này", unknown, twice, parameters)
    elif misspelt := [name for name in query if _is_misspelt_time(name[:_NAME_SHOWN])]:
        parameters = _query_parameters(route)
        unknown = [name for name in misspelt if name not in parameters]
        if unknown and (times := [name for name in TIME_PARAMETERS if name in parameters]):
            raise parameters_refusal("trang này", unknown, (), times)


def _query_parameters(route: APIRoute) -> Mapping[str, bool]:
    """Return the names of a route's query parameters, and whether each takes several values."""
    return {
        field.alias: get_origin(bare_type(field.field_info.annotation))
        in {list, tuple, set, frozenset}
        for field in get_flat_params(route.dependant)
        if isinstance(field.field_info, Query)
    }


@lru_cache
def _is_misspelt_time(name: str) -> bool:
    return _nearest(name, TIME_PARAMETERS) not in {None, name}


def _nearest(name: str, names: Collection[str]) -> str | None:
    return next(
        iter(get_close_matches(name.lower().replace("-", "_"), names, 1, _SIMILARITY)), None
    )


def parameters_refusal(
    subject: str, unknown: Sequence[str], twice: Sequence[str], valid_names: Collection[str]
) -> NotServed:
    """Return the refusal of parameters that `subject` does not take, or takes only once (422)."""
    errors = [
        field_problem(_unknown(subject, name, valid_names), pointer(("query", name))).model_copy(
            update={"expected": tuple(valid_names)}  # programs read it even if it is empty
        )
        for name in dict.fromkeys(name[:_NAME_SHOWN] for name in unknown)
    ]
    errors += [
        field_problem(Fault(f"{name} chỉ nhận một giá trị", code="duplicate"), f"/query/{name}")
        for name in twice
    ]
    names = ", ".join(valid_names) or "không có"
    says = f"{combine_messages([error.says for error in errors])}; các tham số được nhận: {names}"
    return NotServed(422, says, errors=errors)


def _unknown(subject: str, name: str, valid_names: Collection[str]) -> Fault:
    says, english = f"{subject} không nhận tham số {name}", f"There is no parameter {name} here."
    if nearest := _nearest(name, valid_names):
        says, english = f"{says} (gần giống: {nearest})", f"{english} Did you mean {nearest}?"
    return Fault(both(says, english), code="not-taken", expected=tuple(valid_names))
