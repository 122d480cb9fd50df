"""The command by which an office issues its own regulation (quy định), or imports another's.

A regulation is a TOML file of scoring and award rules. It must be valid, and its example
cases must give the expected results. "Taking over" means importing another office's file
unchanged, verified by its SHA-256 `digest`. `SHIPPED` lists the built-in regulations.
"""

from hashlib import sha256
from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.required_fields import Needed, NeededWhen
from ledger.acts.rights import ADMIN, REGISTRY
from ledger.aggregates.council import Council
from ledger.aggregates.issued_regulation import PLACEHOLDER_DOCUMENT, IssuedRegulation, OwnNames
from ledger.journal.journal import Receipt
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused
from ledger.kernel.terms import CouncilCode, Document
from ledger.kernel.values import Sha256, Text
from ledger.questions.organising.regulation_takeover import proposed_names
from ledger.regulation_files.check import check
from ledger.rulebook.regulation import SHIPPED, Regulation
from ledger.rulebook.validity import newer_law_warnings

_EXAMPLE_FILE = """id = "quy-che-2026"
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
        str,
        Called("Tệp quy định", "Toàn bộ nội dung của tệp quy định, tối đa 1 MB.", _EXAMPLE_FILE),
    ],
    council: Annotated[
        CouncilCode | None, NeededWhen("khi Thường trực phục vụ nhiều Hội đồng")
    ] = None,
    document: Annotated[Document | None, Needed("phải dẫn văn bản ban hành")] = None,
    taken_from: Annotated[
        Text | None,
        Called("Tiếp nhận từ", "Cơ quan hoặc sổ cái đã ban hành quy định này.", "UBND tỉnh Mẫu"),
        NeededWhen("khi tiếp nhận"),
    ] = None,
    digest: Annotated[
        Sha256 | None,
        Called(
            "Mã kiểm SHA-256",
            "Do nơi ban hành báo.",
            sha256(_EXAMPLE_FILE.encode()).hexdigest(),
        ),
        NeededWhen("khi tiếp nhận"),
    ] = None,
    own_names: Annotated[
        OwnNames | None,
        Called(
            "Tên các cơ quan của mình",
            "Chỉ khi tiếp nhận; bỏ trống thì lấy tên đã có trong sổ.",
            {"district": "UBND xã Mẫu"},
        ),
    ] = None,
) -> Receipt:
    """Issue a regulation whose file is sound and whose cases come out; its bytes are kept.

    Only the seasons of its council can adopt it. If no council is named, it is the one that the
    author's body serves, or that of the regulation which it replaces; otherwise it serves all.
    A template whose file says `unwritten` needs no document.

    With `taken_from` and `digest`, another office's file is taken over: the office's own names
    stand in for those of the file, and it replaces only what was taken over before.
    """
    _check_takeover(desk, text, digest, taken_from, own_names)
    report = check(text)
    errors = [f"dòng {f.line}: {f.says}" if f.line else f.says for f in report.faults]
    for says in errors:
        desk.faults.add(Refused(says, field="text"))
    if (rules := report.rules) is None:
        raise Refused(errors[0], field="text")
    if document is None and rules.paper and rules.paper.unwritten:
        document = PLACEHOLDER_DOCUMENT
    regulations = {state.code(1): state for state in desk.ledger.regulations.issued_regulations()}
    notices = [*newer_law_warnings(rules)]
    if taken_from and rules.replaces and rules.replaces not in SHIPPED:
        rules = rules.model_copy(update={"replaces": _local_predecessor_id(rules, regulations)})
        if not rules.replaces and desk.ledger.regulations.imported_ids():
            notices.append("Sổ không có bản mà quy định này sửa, nên nó không thay thế bản nào.")
    predecessor = regulations.get(rules.replaces or "")
    council = council or _authors_council(desk) or (predecessor.council if predecessor else None)
    if rules.replaces and rules.replaces not in SHIPPED:
        _check_replaceable(desk, rules, council, regulations)
    if taken_from and own_names is None:
        own_names = proposed_names(desk.ledger, rules, council)
    receipt = desk.on(IssuedRegulation, rules.id).decide(
        lambda state: state.issue(
            rules,
            text,
            council=council,
            document=document,
            taken_from=taken_from,
            own_names=own_names,
        ),
        relies_on={predecessor.stream: predecessor.version} if predecessor else None,
    )
    return receipt._replace(notices=(*receipt.notices, *notices))


def _check_takeover(
    desk: Desk, text: str, digest: str | None, taken_from: str | None, own_names: OwnNames | None
) -> None:
    """Add errors unless another office's file comes with its origin and a matching digest."""
    if digest and (says := digest_mismatch_message(text.encode(errors="surrogatepass"), digest)):
        desk.faults.add(Refused(says, field="digest"))
    desk.faults.check(
        bool(digest or not taken_from), "phải ghi mã kiểm mà nơi ban hành đã báo", field="digest"
    )
    desk.faults.check(
        bool(taken_from or not (digest or own_names)),
        "phải ghi tiếp nhận từ đâu",
        field="taken_from",
    )


def digest_mismatch_message(file: bytes, digest: str) -> str | None:
    """Return a Vietnamese error message if the file's SHA-256 is not `digest`, else None."""
    if sha256(file).hexdigest() == digest:
        return None
    return (
        "tệp không khớp mã kiểm: tệp đã bị sửa, hoặc mã bị chép sai. Hãy xin lại tệp và mã 64 ký "
        "tự của nơi ban hành; đừng mở rồi lưu lại tệp"
    )


def _local_predecessor_id(
    rules: Regulation, regulations: dict[str, IssuedRegulation]
) -> str | None:
    """Return the ID of the local regulation that an imported revision replaces.

    That is the version that it names, or that version's latest replacement. Return None if the
    named version was never imported.
    """
    facts = {code: state.issued for code, state in regulations.items() if state.issued}
    latest = rules.replaces
    if latest not in facts or not facts[latest].taken_from:
        return None
    for code, event in facts.items():
        if event.replaces == latest and code != rules.id:
            latest = code
    return latest


def _authors_council(desk: Desk) -> str | None:
    """Return the council whose secretariat is the author, or None; add an error if several."""
    author = desk.mandate.by
    if author.role is not REGISTRY.role:
        return None
    councils = desk.states_below(Council, Council.stream_prefix())
    served_councils = [
        council.code(1)
        for council in councils
        if council.standing_body(desk.mandate.on) == author.body
    ]
    says = f"phải nêu Hội đồng dùng quy định này: {', '.join(served_councils)}"
    desk.faults.check(len(served_councils) <= 1, says, field="council")
    return next(iter(served_councils), None)


def _check_replaceable(
    desk: Desk, rules: Regulation, council: str | None, regulations: dict[str, IssuedRegulation]
) -> None:
    """Add an error if the regulation that `rules` replaces cannot be replaced.

    It must be this council's or serve all councils, and have no replacement yet for this council.
    """
    replaceable_codes = [
        code for code, state in regulations.items() if state.council in {None, council}
    ]
    desk.faults.check(
        rules.replaces in replaceable_codes,
        f"không có quy định «{rules.replaces}» để thay thế; "
        f"hiện có: {', '.join([*SHIPPED, *replaceable_codes])}",
        field="text",
    )
    for code, state in regulations.items():
        replaces = state.issued and state.issued.replaces
        desk.faults.check(
            code == rules.id or (replaces, state.council) != (rules.replaces, council),
            f"quy định {rules.replaces} đã được thay bằng {code}; hãy ghi là thay thế {code}",
            field="text",
        )
