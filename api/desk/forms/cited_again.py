"""Fill in the details of a document whose file was chosen among those sent before."""

from collections.abc import Mapping

from ledger.desk.drafts.forms import Typed, with_values
from ledger.desk.drafts.uploads import Upload
from ledger.desk.forms.form_fields import Filled
from ledger.desk.forms.known_documents import known_documents
from ledger.kernel.actors import Actor
from ledger.kernel.values import DocumentRef, viet_day
from ledger.ledger import Ledger

_DETAILS = ("printed", "number", "symbol", "issuer", "date", "subject", "sha256")


def with_details(
    ledger: Ledger, actor: Actor, typed: Typed, uploads: Mapping[str, Upload]
) -> Typed:
    """Return what was typed, with the details that the chosen documents had where they were sent.

    Only where nothing was typed about the document: what somebody typed always counts.
    """
    filled = Filled(typed)
    chosen = {name: value for name, value in typed if name.endswith(".file") and value}
    chosen = {
        name.removesuffix("file"): address
        for name, address in chosen.items()
        if not any(filled.value(name.removesuffix("file") + detail).strip() for detail in _DETAILS)
    }
    if not chosen:
        return typed
    known = known_documents(ledger, actor)
    here = {file.sha256: name.removesuffix("upload") for name, file in uploads.items()}
    added: dict[str, str] = {}
    for begins, address in chosen.items():
        for detail in _DETAILS:
            if address in here:
                value = filled.value(here[address] + detail)
                if detail == "printed":
                    value = value or uploads[f"{here[address]}upload"].line
            else:
                value = _written(known.get(address), detail)
            if value:
                added[begins + detail] = value
    return with_values(typed, added)


def _written(document: DocumentRef | None, detail: str) -> str:
    """Return a detail of a document as people type it; empty if it has none."""
    value = getattr(document, detail, None)
    return "" if value is None else viet_day(value) if detail == "date" else str(value)
