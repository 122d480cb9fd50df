"""Stored files that no valid event cites, such as the wrong attachment of a voided event.

Only the organisation that sent such a file, the standing body and inspectors may get or cite it.
A paper that the ledger issued is published without an event. So is its present signed copy, until
the events that cited that are voided.
"""

from collections.abc import Collection
from itertools import product

from ledger.aggregates.role_binding import HeldRole
from ledger.journal.beside.document_files import FILE_KINDS, upload_request
from ledger.journal.journal import fingerprint
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import standing
from ledger.ledger import Ledger

_CITING = (
    "select at_position, stream, body, exists (select from reading.event v"
    " where v.voids = e.at_position) as was_voided from reading.event e"
    " where words @@ ('''#' || %s || '''')::tsquery"
)
_IS_CITED = f"select true from ({_CITING} offset 0) citing where not was_voided limit 1"  # noqa: S608
_PUBLISHED = "select true from desk.papers where sha256 = %s or signed = %s limit 1"
_UPLOADS = "select person, fingerprint from ledger.commands where file = %s"
_OWN_UPLOADS = "select file from ledger.commands where person = %s and file = any(%s)"
_OVERSEERS = frozenset({Role.STANDING_BODY, Role.INSPECTOR})


def files_closed_to(ledger: Ledger, files: set[str], author: Actor) -> set[str]:
    """Return the stored files among these that an author may not cite."""
    if not files or author.role in _OVERSEERS:
        return set()
    own_files = ledger.column(_OWN_UPLOADS, (author.person, [*files]))  # the usual case, by index
    roles = [HeldRole(author.body, author.role)]
    return {file for file in files.difference(own_files) if not is_open_to(ledger, file, roles)}


def is_open_to(ledger: Ledger, file: str, roles: Collection[HeldRole]) -> bool:
    """Return whether somebody with these roles may have the stored file with this SHA-256."""
    if any(grant.role in _OVERSEERS for grant in roles):
        return True
    if ledger.row(_IS_CITED, (file,)):
        return True
    citing = ledger.rows(_CITING, (file,))  # each was voided, and may have been restored
    histories = ledger.journal.histories(sorted({stream for _, stream, *_ in citing}))
    valid = {event.position for history in histories.values() for event in standing(history)}
    bodies = {grant.body for grant in roles}
    if any(position in valid or body in bodies for position, _, body, _ in citing):
        return True
    if ledger.row(_PUBLISHED, (file, None if citing else file)):
        return True
    # An upload's command names only the person, but its fingerprint covers the organisation too.
    uploads = ledger.rows(_UPLOADS, (file,))
    return any(
        fingerprint(upload_request(file, kind, Actor(person=person, body=body, role=role))) == mark
        for (person, mark), kind, body, role in product(uploads, FILE_KINDS, bodies, Role)
    )
