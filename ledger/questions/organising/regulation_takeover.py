"""Queries for «taking over» (tiếp nhận): importing a regulation that another office published.

They list the publications on offer, and propose this office's own names for the organisations
(«bodies») that the regulation mentions. A «correction» is a publication that replaces an
earlier one.
"""

from pathlib import Path
from typing import NamedTuple

from ledger.aggregates.body import BodyKind
from ledger.aggregates.council import Council
from ledger.aggregates.issued_regulation import REGULATION_STREAM_PREFIX, OwnNames
from ledger.kernel.refusals import Refused, Unknown
from ledger.ledger import Ledger
from ledger.questions.organising.directory import bodies_of_kinds
from ledger.regulation_files.published import Publication, publications
from ledger.rulebook.regulation import NamedBody, Regulation

_BODIES: dict[NamedBody, BodyKind] = {
    "DISTRICT": BodyKind.DISTRICT, "CITY": BodyKind.CITY, "PARTY": BodyKind.PARTY_COMMITTEE,
    "STANDING_BODY": BodyKind.STANDING_BODY, "OFFICE": BodyKind.OFFICE,
}  # fmt: skip


class OfferedRegulation(NamedTuple):
    """A published regulation that the ledger lacks; it `corrects` an imported one, if any."""

    publication: Publication
    corrects: str | None


class OfferedRegulations(NamedTuple):
    """What can be taken over, and the ids of the publications that are damaged."""

    sound: list[OfferedRegulation]
    damaged: list[str]


def offered_regulations(ledger: Ledger, directory: Path | None) -> OfferedRegulations:
    """Return the publications that this ledger can import, and the ids of damaged ones.

    Of a regulation already imported, only the next correction is offered. Of any other, only
    the latest version is.
    """
    if not (catalogue := publications(directory)):
        return OfferedRegulations([], [])
    used_ids = regulation_ids(ledger)
    taken_ids = ledger.regulations.imported_ids()
    lacking = {id_: entry for id_, entry in catalogue.items() if id_ not in used_ids}
    earlier = {id_: entry.rules.replaces for id_, entry in catalogue.items() if entry}

    def is_next(id_: str) -> bool:
        if earlier[id_] in taken_ids:
            return True
        # Follow the chain of replacements back, to see whether any ancestor was imported.
        first, visited_ids = earlier[id_], {id_}
        while first in earlier and first not in visited_ids | taken_ids:
            visited_ids.add(first)
            first = earlier[first]
        return first not in taken_ids and id_ not in earlier.values()

    return OfferedRegulations(
        [
            OfferedRegulation(entry, earlier[id_] if earlier[id_] in taken_ids else None)
            for id_, entry in lacking.items()
            if entry and is_next(id_)
        ],
        [id_ for id_, entry in lacking.items() if entry is None],
    )


def publication_of(directory: Path | None, id: str) -> Publication:  # noqa: A002 — the word that fits
    """Return a published regulation. Raises `Unknown` if it is missing, `Refused` if damaged."""
    catalogue = publications(directory)
    if id not in catalogue:
        ids = ", ".join(catalogue) or "chưa có"
        raise Unknown(f"không có quy định «{id[:40]}» đã công bố; hiện có: {ids}")
    if (publication := catalogue[id]) is None:
        raise Refused(
            "bản công bố đã hỏng hoặc bị sửa, không còn khớp mã kiểm; hãy đề nghị người vận hành "
            "công bố lại"
        )
    return publication


def registered_names(ledger: Ledger, council: Council | None) -> dict[NamedBody, str]:
    """Return the names of a council and of each kind of body of which the ledger has just one."""
    names: dict[NamedBody, str] = {"COUNCIL": council.name} if council and council.name else {}
    for body, kind in _BODIES.items():
        if len(bodies := bodies_of_kinds(ledger, [kind])) == 1:
            (names[body],) = bodies.values()
    if (office := names.get("DISTRICT", "")).startswith("UBND "):
        names["CHAIR"] = f"Chủ tịch {office}"
    return names


def proposed_names(ledger: Ledger, rules: Regulation, council: str | None) -> OwnNames:
    """Propose this office's names for the organisations in another office's regulation.

    They come from its registered organisations and its latest own regulation. Of the names in
    `rules`, only the higher authority's (CITY) can be kept, if the ledger knows none.
    """
    councils = [*ledger.states(Council).values()]
    matches = [candidate for candidate in councils if council in {None, candidate.code(1)}]
    names: dict[NamedBody, str] = {"CITY": rules.names["CITY"]} if "CITY" in rules.names else {}
    names |= registered_names(ledger, matches[0] if len(matches) == 1 else None)
    for state in reversed(ledger.regulations.issued_regulations()):
        if council is None or state.council in {None, council}:
            own_rules = ledger.regulations.by_id(state.code(1))
            is_taken_over = state.issued and state.issued.taken_from
            names = {**own_rules.names} if is_taken_over else {**names, **own_rules.names}
            break
    return OwnNames(**{body.lower(): name for body, name in names.items()})


def regulation_ids(ledger: Ledger) -> list[str]:
    """Return the ids that regulations in the journal have taken, void ones too."""
    return [
        stream.removeprefix(REGULATION_STREAM_PREFIX)
        for stream in ledger.journal.streams(REGULATION_STREAM_PREFIX)
    ]
