"""Let the ledgers hosted on one server publish their regulations for each other.

The "register" is the directory that holds those ledgers' data directories; each of them has a
`LISTING` file. One ledger publishes a regulation that it issued, and others can take it over.
"""

from pathlib import Path

from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.kernel.refusals import Refused
from ledger.ledger import Ledger
from ledger.operations.hosting.listing import LISTING
from ledger.regulation_files.published import Publication
from ledger.settings import Settings

PUBLISHED = ".regulations"
"""The directory in the register; no ledger can have this name."""


def publications_directory(settings: Settings) -> Path | None:
    """Return the shared directory of published regulations; None if the ledger is not hosted."""
    return settings.data.parent / PUBLISHED if (settings.data / LISTING).exists() else None


def publication_for(ledger: Ledger, settings: Settings, id: str) -> Publication:  # noqa: A002
    """Return a regulation as others get it: without who recorded it, and without the signed paper.

    Raises Unknown if there is no such regulation, and Refused if another ledger issued it.
    """
    text = ledger.regulations.text(id)
    stream = IssuedRegulation.stream_id(id)
    history = ledger.journal.histories([stream])[stream]
    issuance = IssuedRegulation.folded(stream, history[:1]).issued  # as it was first recorded
    if issuance is None or issuance.taken_from:
        raise Refused(f"quy định {id} không do sổ này ban hành, nên sổ này không công bố được")
    host = settings.address.partition("://")[2]
    paper = ledger.regulations.by_id(id).paper
    return Publication(
        id=id,
        source=f"{paper.issuer} (sổ {host})" if paper else f"sổ {host}",
        document=issuance.document.model_copy(update={"file": None}),
        digest=issuance.digest,
        text=text,
    )
