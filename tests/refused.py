"""Every refusal that any test meets is read here as an official would read it.

It carries no code that its reader did not write himself, each fault names a part of the request that
is there, and a field that was left out and is asked for is documented as needed.
"""

import re
from collections.abc import Iterator
from typing import Any

import pytest
from pydantic import BaseModel

from ledger.acts import submitting
from ledger.acts.act import Action
from ledger.acts.faults import HEADERS, types_at_path
from ledger.acts.required_fields import Needed, NeededWhen
from ledger.kernel.refusals import LedgerError, StreamChanged
from tests.plain import codes_in


def strings(given: Any) -> Iterator[str]:
    """Yield every text in a request."""
    if isinstance(given, str):
        yield given
    elif isinstance(given, dict):
        for one in given.values():
            yield from strings(one)
    elif isinstance(given, list | tuple):
        for one in given:
            yield from strings(one)


def asks(says: str) -> bool:
    """Tell whether a message demands a field, and not an earlier event or the end of a term."""
    return "phải" in re.split(" của việc phải có trước: «|; phải kết thúc nhiệm kỳ", says)[0]


def wrong_with(
    action: Action, where: dict[str, Any], body: BaseModel, answer: LedgerError, *named: str
) -> list[str]:
    """Return what is wrong with a refusal, in words; `named` are the request's other codes."""
    own = [*named, *strings(body.model_dump(mode="json")), *strings(where), *where.values()]
    wrong = [f"mã {code}: {answer.says}" for code in codes_in(answer.says, map(str, own))]
    for error in answer.errors:
        name = error.path[0] if error.path else None
        if name is None or name in {*HEADERS, *where}:
            continue
        if types_at_path(action.body, error.path) is None:
            wrong.append(f"{error.path}: không có trong yêu cầu")
        elif error.path == (name,) and getattr(body, str(name)) is None and asks(error.says):
            marks = action.body.model_fields[str(name)].metadata
            if name != "on_behalf_of" and not any(
                isinstance(m, Needed | NeededWhen) for m in marks
            ):
                wrong.append(f"{name}: bị đòi mà không ghi là bắt buộc ({error.says})")
    return wrong


@pytest.fixture(scope="session", autouse=True)
def every_refusal_is_read() -> Iterator[None]:
    """Read the refusal of every act that is put in this run."""
    submit = submitting._submit

    def reading(request: Any, desk: Any) -> Any:
        try:
            return submit(request, desk)
        except LedgerError as answer:
            action, where, body = request[:3]
            by = desk.mandate.by.body
            wrong = (
                []
                if isinstance(answer, StreamChanged)
                else wrong_with(action, where, body, answer, by)
            )
            if wrong:
                raise AssertionError(f"{action.name}: {'; '.join(wrong)}") from answer
            raise

    submitting._submit = reading
    yield
    submitting._submit = submit
