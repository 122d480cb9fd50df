"""Parse a submitted form into control fields, path parameters, typed values and files.

The names of control fields (`Sent.own`), such as the button `_do`, begin with `_`, so that
they cannot collide with a field of a command.
"""

import json
from collections.abc import Mapping
from pathlib import PurePath
from typing import Annotated, NamedTuple

from fastapi import Depends
from fastapi.exceptions import RequestValidationError
from pydantic import BaseModel, ValidationError
from starlette.requests import Request

from api.bodies import limited_form, strict_json
from api.problems import NotServed
from ledger.desk.drafts.forms import Typed
from ledger.desk.drafts.paper_files import FILE_BYTES, SentFile
from ledger.desk.forms.filled import body_of, names_of_faults
from ledger.desk.forms.form_fields import Filled
from ledger.kernel import patterns as re
from ledger.kernel.json_input import in_vietnamese

SENT_BYTES = 5 * FILE_BYTES
"""The largest form that is read, with its files."""
FIELDS = 100_000
"""The most fields of a form; the scores of a whole cluster are some thousands."""
ROWS = 10_000
"""The most rows in all lists of a form, empty ones too; each is drawn again if one is wrong."""
NAME_LENGTH = 200
PLACE = "o."
"""The name prefix of the fields that hold a command's path parameters, such as `o.season`."""
_ROW = re.compile(r".*\.\d+(?=\.)")


class Sent(NamedTuple):
    """A form as a browser sent it."""

    own: Mapping[str, str]
    place: Mapping[str, str]
    typed: Typed
    files: tuple[SentFile, ...]


async def _read_form(request: Request) -> Sent:
    async with limited_form(
        request, SENT_BYTES, max_files=100, max_fields=FIELDS, max_part_size=FILE_BYTES
    ) as form:
        texts = [(name, value) for name, value in form.multi_items() if isinstance(value, str)]
        _check_limits(texts)
        files = [
            SentFile(name, PurePath(value.filename).name[-NAME_LENGTH:], await value.read())
            for name, value in form.multi_items()
            if not isinstance(value, str) and value.filename
        ]
    return Sent(
        {name: value for name, value in texts if name.startswith("_")},
        {name.removeprefix(PLACE): v.strip() for name, v in texts if name.startswith(PLACE)},
        [(name, value) for name, value in texts if not name.startswith(("_", PLACE))],
        tuple(files),
    )


def _check_limits(texts: Typed) -> None:
    """Refuse (413) a form with too many rows or entries; a line of a field may be an entry."""
    rows = {row[0] for name, _ in texts if (row := _ROW.match(name))}
    if len(rows) > ROWS or sum(value.count("\n") for _, value in texts) > FIELDS:
        raise NotServed(413, "biểu mẫu có quá nhiều dòng; hãy chia làm nhiều lần gửi")
    if any(name == "_do" and len(value) > NAME_LENGTH for name, value in texts):
        raise NotServed(422, "biểu mẫu không có nút này")  # its value may be copied into every row


SentForm = Annotated[Sent, Depends(_read_form)]


def read_as[M: BaseModel](
    model: type[M], form_data: Filled
) -> tuple[M | None, dict[str, list[str]]]:
    """Validate a form against a model; return (instance, {}) or (None, errors by field name)."""
    try:
        return model.model_validate(
            strict_json(model, json.dumps(body_of(model, form_data)).encode())
        ), {}
    except (RequestValidationError, ValidationError) as error:
        body = isinstance(error, RequestValidationError)
        faults = [
            (tuple(detail["loc"][1 if body else 0 :]), in_vietnamese(detail))
            for detail in error.errors()
        ]
        return None, names_of_faults(faults, form_data)
