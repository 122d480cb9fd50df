"""Pages of regulations (quy định): the list, one with its clauses and cases, two side by side."""

from typing import Annotated

from fastapi import Query
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.downloads import download
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.desk.forms.adoptions import regulation_labels
from ledger.kernel.values import Code
from ledger.questions.organising.directory import directory, names_now
from ledger.questions.organising.regulation_change import compare_rules, compare_wording
from ledger.questions.organising.regulation_takeover import offered_regulations
from ledger.questions.organising.regulations import regulation_list, regulation_view
from ledger.regulation_files.copies import copy_of

router = page_router("/regulations")

_TRAIL = (("Quy định", "/regulations"),)


@router.get("")
def regulations_page(request: Request, ledger: CurrentLedger) -> Response:
    """Return the regulations that the ledger knows, and the one of each season."""
    return render(
        request,
        "regulations.html",
        Page("Quy định", trail=_TRAIL),
        answer=regulation_list(ledger),
        published=offered_regulations(ledger, request.app.state.published),
        seasons=directory(ledger).seasons,
        names=names_now(ledger),
    )


@router.get("/{regulation}")
def regulation_page(request: Request, ledger: CurrentLedger, regulation: Code) -> Response:
    """Return a regulation: who issued it, its summary, its worked cases and its clauses."""
    answer = regulation_view(ledger, regulation)
    title = ledger.regulations.title(regulation)
    return render(
        request,
        "regulation.html",
        Page(title, trail=(*_TRAIL, ("Nội dung", f"/regulations/{regulation}"))),
        answer=answer,
        published=offered_regulations(ledger, request.app.state.published),
        rules=ledger.regulations.by_id(regulation),
        seasons=directory(ledger).seasons,
        names=names_now(ledger),
    )


@router.get("/{regulation}/file")
def regulation_file(ledger: CurrentLedger, regulation: Code) -> Response:
    """Return the bytes that were issued; of a shipped one, a copy that an office can change."""
    rules = ledger.regulations.by_id(regulation)
    if rules.is_shipped:
        copy = f"chep-{rules.id}"
        return regulation_download(copy, copy_of(rules, None, copy))
    return regulation_download(rules.id, ledger.regulations.text(rules.id))


@router.get("/{regulation}/compare")
def comparison_page(
    request: Request,
    ledger: CurrentLedger,
    regulation: Code,
    other: Annotated[Code | None, Query(alias="with")] = None,
) -> Response:
    """Return two regulations side by side; by default with the one replaced, or the latest."""
    first = ledger.regulations.by_id(regulation)
    others = [rules for rules in ledger.regulations.adoptable() if rules.id != first.id]
    second = ledger.regulations.by_id(other or first.replaces or others[-1].id)
    return render(
        request,
        "regulation_compared.html",
        Page("So sánh hai quy định", trail=_TRAIL),
        first=first,
        second=second,
        others=regulation_labels(ledger),
        seasons=directory(ledger).seasons,
        subjects=compare_rules(first, second),
        wording=compare_wording(first, second),
    )


def regulation_download(id: str, text: str) -> Response:  # noqa: A002 — the word that fits
    """Return a regulation's file for the browser to save."""
    return download(text.encode(), "application/toml", f"{id}.toml")
