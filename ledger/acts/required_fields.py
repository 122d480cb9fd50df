"""Required fields (trường phải có) that a body may omit, so that all errors are reported together.

A field without which an act is always refused is a `Paper` or a `Reason`, or is marked `Needed`; a
field that only some cases require is marked `NeededWhen`. The API's description is generated from
these marks, and a refused act names every required field that was omitted.
"""

from typing import Annotated, Any

from pydantic import BaseModel, GetJsonSchemaHandler
from pydantic_core import CoreSchema

from ledger.kernel.bilingual import both
from ledger.kernel.fields import Called
from ledger.kernel.refusals import FaultCode, Unjustified
from ledger.kernel.terms import Document, ReasonText
from ledger.kernel.values import Points


class FieldRemark:
    """A mark that adds a text to a field's description in the API."""

    def __init__(self, description: str) -> None:
        """Take the text in Vietnamese."""
        self.description = description

    def __get_pydantic_json_schema__(
        self, schema: CoreSchema, handler: GetJsonSchemaHandler
    ) -> dict[str, Any]:
        """Return the field's schema with the text in its description."""
        return {**handler(schema), "description": self.description}


class Needed(FieldRemark):
    """Marks a field without which the act is always refused."""

    def __init__(self, says: str, code: FaultCode = "required") -> None:
        """Take the error for an act without the field: its message in Vietnamese, and its code."""
        super().__init__("Bắt buộc: thiếu thì việc bị từ chối.")
        self.says = says
        self.code = code

    def __get_pydantic_json_schema__(
        self, schema: CoreSchema, handler: GetJsonSchemaHandler
    ) -> dict[str, Any]:
        """Return the field's schema without null, which is refused like a missing field."""
        field_schema = super().__get_pydantic_json_schema__(schema, handler)
        kinds = [kind for kind in field_schema.pop("anyOf", []) if kind != {"type": "null"}]
        if len(kinds) == 1:
            return {**kinds[0], **field_schema}
        return {"anyOf": kinds, **field_schema} if kinds else field_schema


def list_required_fields(schema: dict[str, Any], body: type[BaseModel]) -> None:
    """List the always required fields as required in a body's published schema.

    A body without them can still be read, so that the refusal names them together with all other
    errors.
    """
    required_names = [
        name
        for name, field in body.model_fields.items()
        if any(isinstance(mark, Needed) for mark in field.metadata)
    ]
    schema["required"] = [*schema.get("required", []), *required_names]
    if not schema["required"]:
        del schema["required"]


class NeededWhen(FieldRemark):
    """Marks a field that only some cases of the act require."""

    code: FaultCode = "required-here"

    def __init__(self, when: str) -> None:
        """Take a description of these cases in Vietnamese."""
        super().__init__(f"Bắt buộc {when}.")


Seen = Annotated[
    Points | None,
    Called("Điểm đã xem", "Số điểm đang có của tiêu chí.", "20.00"),
    NeededWhen("khi tiêu chí đã có điểm: ghi điểm mà người quyết định đã xem"),
]
"""The points that the author saw on a criterion, for optimistic concurrency."""
Paper = Annotated[
    Document | None,
    Needed(both("phải dẫn văn bản", "This act must cite a document."), Unjustified.code),
]
"""The document that an act requires."""
Reason = Annotated[
    ReasonText | None, Needed(both("phải nêu lý do", "This act needs a reason."), Unjustified.code)
]
"""The reason that an act requires."""
