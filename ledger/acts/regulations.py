"""Acts on regulations (quy định): an office issues its own rules."""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.needed import Needed
from ledger.acts.rights import ADMIN, REGISTRY
from ledger.aggregates.council import Council
from ledger.aggregates.issued_regulation import IssuedRegulation, regulation_stream
from ledger.fields import Called
from ledger.journal.journal import Receipt
from ledger.refusals import Refused
from ledger.regulation_files.check import check
from ledger.rulebook.regulation import SHIPPED, Regulation
from ledger.rulebook.validity import newer_law
from ledger.terms import CouncilCode, Document

_SHORTEST = """id = "quy-che-2026"
title = "Quy chế thi đua năm 2026"
valid_from = 2026-01-01
paper = { issuer = "UBND xã Mẫu", symbol = "QĐ-UBND", year = 2026, subject = "Quy chế thi đua" }
scale = { clause = "1", total = "100.00" }
clauses = [{ id = "1", cited = "Điều 1" }]"""


@act(
    "regulation.issue",
    "regulations",
    says="Ban hành quy định",
    may=(ADMIN, REGISTRY),
    names=("council",),
    then=("season.adopt-regulation", "season.open"),
)
def issue(
    desk: Desk,
    *,
    text: Annotated[
        str, Called("Tệp quy định", "Toàn bộ nội dung của tệp quy định, tối đa 1 MB.", _SHORTEST)
    ],
    council: CouncilCode | None = None,
    document: Annotated[Document | None, Needed("phải dẫn văn bản ban hành")] = None,
) -> Receipt:
    """Issue a regulation whose file is sound and whose cases come out; its bytes are kept.

    Only the seasons of its council can adopt it. If no council is named, it is the one that the
    author's body serves, or that of the regulation which it replaces; otherwise it serves all.
    """
    checked = check(text)
    wrong = [f"dòng {f.line}: {f.says}" if f.line else f.says for f in checked.faults]
    for says in wrong:
        desk.faults.add(Refused(says, field="text"))
    if (rules := checked.rules) is None:
        raise Refused(wrong[0], field="text")
    issued = {state.code(1): state for state in desk.ledger.regulations.issued()}
    replaced = issued.get(rules.replaces or "")
    council = council or _served(desk) or (replaced.council if replaced else None)
    if rules.replaces and rules.replaces not in SHIPPED:
        _can_replace(desk, rules, council, issued)
    receipt = desk.decide(
        IssuedRegulation,
        regulation_stream(rules.id),
        lambda s: s.issue(rules, text, council=council, document=document),
        relies_on={replaced.stream: replaced.version} if replaced else None,
    )
    return receipt._replace(notices=(*receipt.notices, *newer_law(rules)))


def _served(desk: Desk) -> str | None:
    """Return the council whose standing body issues; add an error if it serves several."""
    by = desk.mandate.by
    if by.role is not REGISTRY.role:
        return None
    councils = desk.states_below(Council, "council/")
    served = [c.code(1) for c in councils if c.standing_body(desk.mandate.on) == by.body]
    says = f"phải nêu Hội đồng dùng quy định này: {', '.join(served)}"
    desk.faults.check(len(served) <= 1, says, field="council")
    return next(iter(served), None)


def _can_replace(
    desk: Desk, rules: Regulation, council: str | None, issued: dict[str, IssuedRegulation]
) -> None:
    """Add an error unless what a regulation replaces is the council's, and not yet replaced."""
    own = [code for code, state in issued.items() if state.council in {None, council}]
    desk.faults.check(
        rules.replaces in own,
        f"không có quy định «{rules.replaces}» để thay thế; hiện có: {', '.join([*SHIPPED, *own])}",
        field="text",
    )
    for code, state in issued.items():
        replaces = state.issued and state.issued.replaces
        desk.faults.check(
            code == rules.id or (replaces, state.council) != (rules.replaces, council),
            f"quy định {rules.replaces} đã được thay bằng {code}; hãy ghi là thay thế {code}",
            field="text",
        )
