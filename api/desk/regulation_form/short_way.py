"""The short way to a first regulation (cách nhanh): an example's rules under the office's names.

Only the office's paper is asked for. Each rule cites that paper as a whole, because the numbers
of an example's clauses are not those of the office's.
"""

from collections.abc import Mapping

from api.desk.regulation_form.draft import Draft
from api.desk.regulation_form.outline import TOPICS
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.operations.first_start.checklist import first_council
from ledger.questions.organising.accounts import started_by_page
from ledger.questions.organising.taking_over import registered_names
from ledger.regulation_files.copies import examples
from ledger.rulebook.regulation import Regulation, from_text

SHORT = "short"
"""The field that marks a draft whose steps lead straight to the review."""
_WHOLE = "Quy chế"
_WARD, _DEPARTMENTS, _SCHOOLS = "vi-du-phuong-2026", "vi-du-khoi-so-2026", "vi-du-cum-truong-2026"
_FOR_WHOM = {_WARD: "phường, xã", _DEPARTMENTS: "sở, ngành, tỉnh", _SCHOOLS: "trường học"}


def examples_for_office(ledger: Ledger) -> list[tuple[str, Regulation]]:
    """Return the examples with whom each is for, the likeliest first.

    Only a ledger that began with its first page knows the office's names, so others get none.
    """
    if not started_by_page(ledger):
        return []
    council = first_council(ledger)
    likeliest = _WARD if council.level == "COMMUNE" else _DEPARTMENTS
    if council.from_day and council.from_day.month != 1:
        likeliest = _SCHOOLS
    ids = sorted(_FOR_WHOM, key=lambda one: one != likeliest)
    return [(_FOR_WHOM[one], from_text(examples()[one])) for one in ids]


def ready_draft(ledger: Ledger, example: str, known: Mapping[str, str]) -> Draft:
    """Return the draft of an example with everything filled in that the ledger knows."""
    draft, council = Draft.of(examples()[example], known, borrowed=True), first_council(ledger)
    names = registered_names(ledger, council)
    office = names.get("DISTRICT", "")
    for field, name in names.items():
        draft.set(f"names.0.{field}", name)
    draft.set("paper.0.title", "Quy chế thi đua")
    draft.set("paper.0.paper.issuer", office)
    draft.set("paper.0.paper.symbol", "QĐ-UBND" if "CHAIR" in names else "QĐ")
    draft.set("paper.0.valid_from", viet_day(council.from_day or ledger.today()))
    for topic in TOPICS.values():
        if topic.cited and draft.is_on(topic):
            draft.set(f"{topic.name}.clause", _WHOLE)
    draft.set(SHORT, "1")
    return draft
