"""Parse a submitted form into control fields, path parameters, typed values and files.

The names of control fields (`Submission.controls`), such as the button `_do`, begin with `_`, so
that they cannot collide with a field of a command.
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
from ledger.desk.forms.form_fields import FormInput
from ledger.desk.forms.request_body import body_of, faults_by_field
from ledger.kernel import patterns as re
from ledger.kernel.json_input import in_vietnamese

SUBMISSION_BYTES = 5 * FILE_BYTES
"""The largest form that is read, with its files."""
FIELDS = 100_000
"""The most fields of a form; the scores of a whole cluster are some thousands."""
ROWS = 10_000
"""The most rows in all lists of a form, empty ones too; each is drawn again if one is wrong."""
NAME_LENGTH = 200
PLACE = "o."
"""The name prefix of the fields that hold a command's path parameters, such as `o.season`."""
_ROW = re.compile(r".*\.\d+(?=\.)")


class Submission(NamedTuple):
    """A form as a browser sent it."""

    controls: Mapping[str, str]
    place: Mapping[str, str]
    typed: Typed
    files: tuple[SentFile, ...]


async def _read_form(request: Request) -> Submission:
    async with limited_form(
        request, SUBMISSION_BYTES, max_files=100, max_fields=FIELDS, max_part_size=FILE_BYTES
    ) as form:
        texts = [(name, value) for name, value in form.multi_items() if isinstance(value, str)]
        _check_limits(texts)
        files = [
            SentFile(name, PurePath(value.filename).name[-NAME_LENGTH:], await value.read())
            for name, value in form.multi_items()
            if not isinstance(value, str) and value.filename
        ]
    return Submission(
        {name: value for name, value in texts if name.startswith("_")},
        {name.removeprefix(PLACE): v.strip() for name, v in texts if name.startswith(PLACE)},
        [(name, value) for name, value in texts if not name.startswith(("_", PLACE))],
        tuple(files),
    )


def _check_limits(texts: Typed) -> None:
    """Refuse too many rows or lines of text (413), or an overlong button value (422)."""
    rows = {row[0] for name, _ in texts if (row := _ROW.match(name))}
    if len(rows) > ROWS or sum(value.count("\n") for _, value in texts) > FIELDS:
        raise NotServed(413, "biểu mẫu có quá nhiều dòng; hãy chia làm nhiều lần gửi")
    if any(name == "_do" and len(value) > NAME_LENGTH for name, value in texts):
        raise NotServed(422, "biểu mẫu không có nút này")  # its value may be copied into every row


SubmittedForm = Annotated[Submission, Depends(_read_form)]


def read_as[M: BaseModel](
    model: type[M], form_data: FormInput
) -> tuple[M | None, dict[str, list[str]]]:
    """Validate a form against a model; return (instance, {}) or (None, errors by field name)."""
    try:
        values = strict_json(model, json.dumps(body_of(model, form_data)).encode())
        return model.model_validate(values), {}
    except (RequestValidationError, ValidationError) as error:
        start = 1 if isinstance(error, RequestValidationError) else 0  # skips its prefix "body"
        faults = [
            (tuple(detail["loc"][start:]), in_vietnamese(detail)) for detail in error.errors()
        ]
        return None, faults_by_field(faults, form_data)
