"""Fill in the details of a document whose file the user chose among those uploaded before.

A form's document has inputs with a common prefix, such as `document.file` (the file's SHA-256, its
"address") and `document.number`. The details come from another document of the same form if the
file was uploaded there, and otherwise from an earlier citation or signed copy of that file.
"""

from collections.abc import Mapping

from ledger.desk.drafts.forms import Typed, with_values
from ledger.desk.drafts.uploads import Upload
from ledger.desk.forms.form_fields import FormInput
from ledger.desk.forms.known_documents import known_documents
from ledger.kernel.actors import Actor
from ledger.kernel.values import DocumentRef, viet_day
from ledger.ledger import Ledger

_DETAILS = ("printed", "number", "symbol", "issuer", "date", "subject", "sha256")


def with_document_details(
    ledger: Ledger, actor: Actor, inputs: Typed, uploads: Mapping[str, Upload]
) -> Typed:
    """Return the form values, adding the number, issuer etc. of each file that is cited again.

    Details are only added if the user typed none for that document: typed values always win.
    """
    form_data = FormInput(inputs)
    chosen_files = {name: value for name, value in inputs if name.endswith(".file") and value}
    chosen_files = {
        name.removesuffix("file"): address
        for name, address in chosen_files.items()
        if not any(
            form_data.value(name.removesuffix("file") + detail).strip() for detail in _DETAILS
        )
    }
    if not chosen_files:
        return inputs
    documents = known_documents(ledger, actor)
    upload_prefixes = {file.sha256: name.removesuffix("upload") for name, file in uploads.items()}
    details: dict[str, str] = {}
    for prefix, address in chosen_files.items():
        for detail in _DETAILS:
            if address in upload_prefixes:
                value = form_data.value(upload_prefixes[address] + detail)
                if detail == "printed":
                    value = value or uploads[f"{upload_prefixes[address]}upload"].citation
            else:
                value = _format_detail(documents.get(address), detail)
            if value:
                details[prefix + detail] = value
    return with_values(inputs, details)


def _format_detail(document: DocumentRef | None, detail: str) -> str:
    """Return a detail of a document as people type it; empty if it has none."""
    value = getattr(document, detail, None)
    if value is None:
        return ""
    return viet_day(value) if detail == "date" else str(value)
