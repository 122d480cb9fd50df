"""Issue generated documents for signing (văn bản đã lập để ký), and keep their signed copies.

A paper is such a document; to draw it is to generate it from the ledger. It is kept as
issued, with its inputs. Issuing records no event: the business fact is the command (act)
that cites it. The signed copy is stored as a second file, because signing changes the
bytes. Erasing a person's name removes it from letterheads and later drafts, but not from
issued documents.
"""

from collections.abc import Collection, Sequence
from contextlib import suppress
from datetime import date
from hashlib import sha256
from typing import Any

from psycopg.errors import UniqueViolation
from pydantic import AwareDatetime, BaseModel

from ledger.acts.act import ACTIONS
from ledger.acts.stored_files import files_named
from ledger.desk.drafts.forms import new_id
from ledger.desk.signing.letterheads import expect_may_issue, letterhead
from ledger.exports.documents.document_builder import NO_PARTICULARS, DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import Letterhead, OfficeSettings, Particulars
from ledger.exports.documents.parts import PrintedPaper
from ledger.exports.documents.printing import PDF, render_pdf
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Faults, KeyReused, LedgerError, Refused, Unknown
from ledger.kernel.values import Code, DocumentRef, Position, Value, viet_day
from ledger.ledger import Ledger
from ledger.proofs.paper_signatures.report import PaperHead
from ledger.questions.answer import Moment
from ledger.questions.organising.persons import NOBODY, NameAccess, name_access_of

_BARE_NUMBER = "chỉ ghi số, không ghi ký hiệu sau dấu /"
_ISSUER_VIEW = NameAccess(all_councils=True)
"""An issued paper has the names of the council's members, as a signed paper does."""
_COLUMNS = (
    "id, season, kind, about, office, version, typed::text, position, valid_on, document::text,"
    " sha256, signed, at, drafted"
)
_LISTED = (
    f"select {_COLUMNS} from desk.papers where season = %s and (%s::text is null or kind = %s)"  # noqa: S608 — constants
    " and (%s::text is null or about = %s) order by at desc, id"
)
_OF_OFFICES = (
    f"select {_COLUMNS} from desk.papers"  # noqa: S608 — constants
    " where signed is not null and office = any(%s) order by at desc, id"
)
_SIGNED_IN = f"select {_COLUMNS} from desk.papers where signed = any(%s) order by at, id"  # noqa: S608 — constants
_PAPER_BY_ID = f"select {_COLUMNS} from desk.papers where id = %s"  # noqa: S608 — constants
_NUMBERED = (
    "select from desk.papers where id <> %s and office = %s and document ->> 'symbol' = %s"
    " and ltrim(document ->> 'number', '0') = ltrim(%s, '0') and left(document ->> 'date', 4) = %s"
)
_SAVE = (
    "insert into desk.papers (id, season, kind, about, office, version, typed, position, valid_on,"
    " document, sha256, person, drafted) values (%s, %s, %s, %s, %s, %s, %s::jsonb, %s, %s,"
    " %s::jsonb, %s, %s, %s)"
)
_SET_SIGNED = (
    "update desk.papers set replaced = array_remove(replaced || signed, null), signed = %s,"
    " document = %s::jsonb where id = %s"
)


class IssuedPaper(Value):
    """A paper that was made to be signed.

    `office` issued it, with this `version` of its letterhead. `position` is the last event that it
    counts, `document` is how acts name it. `sha256` is the file as it was issued, `signed` the
    signed one. `drafted` is the digest of what it says, if it was drawn from an act's body.
    """

    id: str
    season: Code
    kind: PaperKind
    about: Code
    office: Code
    version: int | None = None
    typed: Particulars
    position: Position
    valid_on: date | None = None
    document: DocumentRef
    sha256: str
    signed: str | None = None
    at: AwareDatetime
    drafted: str | None = None

    @property
    def request(self) -> PaperRequest:
        """Return the paper's kind and subject, from which it can be generated again."""
        return PaperRequest(self.kind, self.about)

    @classmethod
    def of(cls, row: Sequence[Any]) -> IssuedPaper:
        """Return the paper in a row."""
        columns = dict(zip(cls.model_fields, row, strict=True))
        columns["typed"] = Particulars.model_validate_json(columns["typed"])
        columns["document"] = DocumentRef.model_validate_json(columns["document"])
        columns["kind"] = PaperKind(columns["kind"])
        return cls(**columns)


def drawing(
    ledger: Ledger,
    season: str,
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
    coming: Sequence[AnyRecorded] = (),
    reader: str | None = None,
) -> DocumentBuilder:
    """Return the generator of a season's documents, with the current letterheads.

    The council's members are named only for a `reader` who may see their names (ADR 14).
    """

    def settings(office: str) -> OfficeSettings:
        return letterhead(ledger, office).settings

    viewer = name_access_of(ledger, reader, ledger.today()) if reader else NOBODY
    return DocumentBuilder(
        ledger, season, settings, as_of=as_of, valid_on=valid_on, coming=coming, seer=viewer
    )


def issue(  # noqa: PLR0913 — the paper, who issues it, and what it is drawn from
    ledger: Ledger,
    season: str,
    wanted: PaperRequest,
    typed: Particulars,
    *,
    by: Actor,
    id: str | None = None,  # noqa: A002 — the word that fits
    as_of: Moment = None,
    valid_on: date | None = None,
    coming: Sequence[AnyRecorded] = (),
    command: tuple[str, bytes] | None = None,
) -> IssuedPaper:
    """Generate and store a document to be signed; its number and date may stay blank.

    `coming` are the dry-run events of the command that will cite it. The same id again
    returns the same document. `command` is an API client's idempotency key and request,
    remembered like those of any command. Raises NotAllowed if another office issues it, and
    Refused if the number, the id or the key is taken, or `_require_valid_reference` fails.
    """
    digest = content_digest(ledger, season, wanted, coming) if coming else None
    if existing := issued_before(ledger, id, season, wanted, typed):
        if existing.drafted != digest:
            raise _used_for_another()
        return existing
    # The first builder only finds the office and fixes the position. The second one prints, with
    # the exact version of the letterhead that is stored below, and with the members' names.
    first_builder = drawing(ledger, season, as_of=as_of, valid_on=valid_on, coming=coming)
    office = first_builder.office(wanted)
    expect_may_issue(ledger, office, by)
    office_letterhead = letterhead(ledger, office)
    drawer = DocumentBuilder(
        ledger,
        season,
        lambda _: office_letterhead.settings,
        as_of=first_builder.position,
        valid_on=valid_on,
        coming=coming,
        seer=_ISSUER_VIEW,
    )
    paper = drawer.paper(wanted, typed)
    letter = drawer.letterhead(wanted, typed)
    document = _document_ref(paper, letter)
    id_ = id or new_id()
    _require_valid_reference(document, letter)
    _require_unused_number(ledger, id_, office, document)
    file = render_pdf(paper, drawer.recorded_at)
    stored_file = ledger.keep_file(file, PDF, by=by, command=f"paper-{id_}")
    if command:  # the file is stored once; this call only claims the client's key
        idempotency_key, client_request = command
        ledger.keep_file(file, PDF, by=by, command=idempotency_key, content=client_request)
    document = document.model_copy(update={"sha256": stored_file.sha256})
    values = (
        id_, season, wanted.kind.value, wanted.subject, office, office_letterhead.version,
        typed.model_dump_json(), drawer.as_of.position, valid_on,
        document.model_dump_json(exclude_none=True), stored_file.sha256, by.person, digest,
    )  # fmt: skip
    try:
        ledger.execute(_SAVE, values)
    except UniqueViolation:
        if existing := issued_before(ledger, id, season, wanted, typed):
            return existing  # the same request was sent twice at once
        raise _number_in_use(document) from None
    return issued_paper(ledger, id_)


def issued_before(
    ledger: Ledger,
    id: str | None,  # noqa: A002 — the word that fits
    season: str,
    paper_request: PaperRequest,
    particulars: Particulars,
) -> IssuedPaper | None:
    """Return the document already issued under `id`, or None.

    Raises Refused if that id was used for a different document.
    """
    if id is None:
        return None
    try:
        existing = issued_paper(ledger, id)
    except Unknown:
        return None
    if (existing.season, existing.request, existing.typed) != (season, paper_request, particulars):
        raise _used_for_another()
    ledger.journal.wait_replicated()
    return existing


def issued_papers(
    ledger: Ledger, season: str, paper_request: PaperRequest | None = None
) -> tuple[IssuedPaper, ...]:
    """Return the issued papers of a season, or those of one kind on one thing, the last first."""
    kind, subject = (
        (paper_request.kind.value, paper_request.subject) if paper_request else (None, None)
    )
    rows = ledger.rows(_LISTED, (season, kind, kind, subject, subject))
    return tuple(IssuedPaper.of(row) for row in rows)


def signed_papers(ledger: Ledger, offices: Sequence[str]) -> tuple[IssuedPaper, ...]:
    """Return the signed papers of some offices, the last first."""
    return tuple(IssuedPaper.of(row) for row in ledger.rows(_OF_OFFICES, ([*offices],)))


def issued_paper(ledger: Ledger, id: str) -> IssuedPaper:  # noqa: A002 — the word that fits
    """Return an issued document. Raises Unknown if there is none with this id."""
    row = ledger.row(_PAPER_BY_ID, (id,))
    if row is None:
        raise Unknown("không có văn bản này: có thể đã được bỏ trước khi ký")
    return IssuedPaper.of(row)


def keep_signed(
    ledger: Ledger,
    paper: IssuedPaper,
    file: str,
    actor: Actor,
    additions: Particulars = NO_PARTICULARS,
) -> IssuedPaper:
    """Attach a signed file, which must be stored already, to an issued document.

    `additions` has the number and date that were left blank until signing; what it lacks is
    read from the file. Raises NotAllowed if another office issued the document. Raises
    Refused if the file is missing, is the unsigned one or belongs to another document, or the
    number is taken.
    """
    expect_may_issue(ledger, paper.office, actor)
    if file == paper.sha256:
        raise Refused("đây là bản chưa ký; hãy gửi tệp đã ký số hoặc bản quét", field="file")
    others = (other for other in signed_papers(ledger, [paper.office]) if other.id != paper.id)
    if any(other.signed == file for other in others):
        raise Refused("tệp này đã gửi cho một văn bản khác", field="file")
    if ledger.unkept([file]):
        raise Refused("tệp đã ký phải được gửi vào sổ trước", field="file")
    document = _with_number_and_day(paper, additions)
    if file != paper.signed:
        with suppress(Refused):  # a number that was only read is no reason to refuse the file
            details = _with_details_from_file(ledger, paper, file, additions)
            return _with_file(ledger, paper, _with_number_and_day(paper, details), file)
    return _with_file(ledger, paper, document, file)


def _with_details_from_file(
    ledger: Ledger, paper: IssuedPaper, file: str, additions: Particulars
) -> Particulars:
    """Return `additions`, with the number and date read from the file where nobody typed them.

    Values that were read from the previous signed file are replaced too.
    """
    # The signature report of a file includes the number, symbol and date read from its first page.
    reports = ledger.certificates.reports(filter(None, (paper.signed, file)))
    previous_head = reports[paper.signed].head if paper.signed in reports else PaperHead()
    new_head = reports[file].head if file in reports else PaperHead()
    document = paper.document
    if new_head.symbol != document.symbol:  # the file is another paper
        return additions
    from_file: dict[str, object] = {}
    is_number_typed = additions.number or paper.typed.number
    if not is_number_typed and document.number in {None, previous_head.number}:
        from_file["number"] = new_head.number
    is_date_typed = additions.date or paper.typed.date
    if not is_date_typed and document.date in {None, previous_head.day}:
        is_plausible = new_head.day and new_head.day <= ledger.latest_day()
        from_file["date"] = new_head.day if is_plausible else None
    return additions.model_copy(update=from_file)


def _with_file(ledger: Ledger, paper: IssuedPaper, document: DocumentRef, file: str) -> IssuedPaper:
    """Save a paper's signed file and completed reference. Raises Refused if the number is taken."""
    if document.key() != paper.document.key():
        _require_unused_number(ledger, paper.id, paper.office, document)
    document_json = document.model_copy(update={"file": file}).model_dump_json(exclude_none=True)
    try:
        ledger.execute(_SET_SIGNED, (file, document_json, paper.id))
    except UniqueViolation:
        raise _number_in_use(document) from None
    return issued_paper(ledger, paper.id)


def _with_number_and_day(paper: IssuedPaper, additions: Particulars) -> DocumentRef:
    """Return a document's reference with the number and date that it lacked when issued.

    They can be added again, since they may have been mistyped. Raises Refused if they differ
    from those that it was issued with.
    """
    document = paper.document
    if additions.number and document.symbol:  # people copy the whole line from the signed paper
        additions = additions.model_copy(
            update={"number": additions.number.removesuffix(f"/{document.symbol}")}
        )
    _require_valid_additions(paper, additions)
    number = additions.number or document.number
    day = additions.date or document.date
    title = document.printed.removesuffix(
        _after_title(document.number, document.symbol, document.date, document.subject)
    )
    printed_as = title + _after_title(number, document.symbol, day, document.subject)
    return document.model_copy(update={"printed": printed_as, "number": number, "date": day})


def _require_valid_additions(paper: IssuedPaper, additions: Particulars) -> None:
    """Refuse a change to the issued number or date, and a number that the paper cannot have."""
    faults = Faults()
    is_numbered = bool(paper.document.symbol)  # a number is printed as «07/<symbol>»
    for name, new_value, issued_value in (
        ("number", additions.number, paper.typed.number if is_numbered else None),
        ("date", additions.date, paper.typed.date),
    ):
        agrees_with_issued = not issued_value or new_value in {None, issued_value}
        faults.check(agrees_with_issued, "khác với bản đã lập để ký", field=name)
    faults.check(is_numbered or not additions.number, "văn bản này không có số", field="number")
    faults.check("/" not in (additions.number or ""), _BARE_NUMBER, field="number")
    faults.refuse()


def withdraw(ledger: Ledger, paper: IssuedPaper, by: Actor) -> None:
    """Delete an unsigned document, so that its number can be used again.

    Raises NotAllowed if another office issued it, and Refused if it was signed.
    """
    expect_may_issue(ledger, paper.office, by)
    if paper.signed:
        raise Refused("văn bản đã ký thì không bỏ được")
    ledger.execute("delete from desk.papers where id = %s and signed is null", (paper.id,))


def with_outdated_notices(ledger: Ledger, body: BaseModel, receipt: Receipt) -> Receipt:
    """Add a notice to a command's receipt for each cited signed document that is out of date.

    Such a document already differed from the ledger before the command was recorded, or was
    drafted for the command and no longer matches it.
    """
    files = files_named(body)
    before = receipt.events[0].position - 1 if receipt.events else None
    try:
        outdated_papers = outdated_among(ledger, files, as_of=before) if files else []
        mismatches = mismatch_notices(ledger, body, receipt.events)
    except Damaged as damage:  # the act is recorded already
        outdated_papers, mismatches = [], [f"chưa so được văn bản với sổ, vì {damage}"]
    notices = (
        f"sau khi lập «{paper}», sổ đã có thay đổi làm nội dung văn bản khác đi"
        for paper in outdated_papers
    )
    return receipt._replace(notices=(*receipt.notices, *notices, *mismatches))


def mismatch_notices(ledger: Ledger, body: BaseModel, events: Sequence[AnyRecorded]) -> list[str]:
    """Return a notice for each signed paper that was drafted for an act and departs from it."""
    files = files_named(body) if events else []

    def is_drafted_for_act(paper: IssuedPaper) -> bool:
        return bool(paper.drafted) and any(
            isinstance(body, ACTIONS[act].body) for act in paper.kind.trait.acts
        )

    return [
        f"nội dung việc này hoặc số liệu trong sổ đã khác với «{paper.document.printed}» đã ký"
        for paper in (_signed_in(ledger, files) if files else ())
        if is_drafted_for_act(paper)
        and paper.drafted != content_digest(ledger, paper.season, paper.request, events)
    ]


def content_digest(
    ledger: Ledger,
    season: str,
    paper_request: PaperRequest,
    coming: Sequence[AnyRecorded],
    *,
    on: date | None = None,
) -> str:
    """Return the SHA-256 of a paper's content without typed details; "" if it cannot be built.

    `coming` are a command's events, which count as recorded. `on` is the day up to which a periodic
    report counts.
    """
    drawer = DocumentBuilder(ledger, season, lambda _: OfficeSettings(), coming=coming)
    is_periodic_report = paper_request.kind.trait.period
    try:
        paper = drawer.content(paper_request, Particulars(date=on if is_periodic_report else None))
    except LedgerError:
        return ""
    return sha256(repr((paper.about, paper.parts)).encode()).hexdigest()


def outdated_among(ledger: Ledger, files: Collection[str], *, as_of: Moment = None) -> list[str]:
    """Return the names of the documents signed in `files` that are out of date at `as_of`."""
    papers = _signed_in(ledger, files)
    return [paper.document.printed for paper in papers if is_outdated(ledger, paper, as_of=as_of)]


def _signed_in(ledger: Ledger, files: Collection[str]) -> list[IssuedPaper]:
    return [IssuedPaper.of(row) for row in ledger.rows(_SIGNED_IN, ([*files],))]


def is_outdated(ledger: Ledger, paper: IssuedPaper, *, as_of: Moment = None) -> bool:
    """Return whether the paper would differ, or could not be built, at `as_of` (default now).

    It is always False for one that was drafted from a command's body; `mismatch_notices` compares
    that with its command instead.
    """
    if paper.drafted:
        return False
    original = _as_issued(ledger, paper, paper.position).content(paper.request, paper.typed)
    try:
        later = _as_issued(ledger, paper, as_of).content(paper.request, paper.typed)
    except LedgerError:  # there is nothing left that it could say
        return True
    return original.parts != later.parts


def _as_issued(ledger: Ledger, paper: IssuedPaper, as_of: Moment) -> DocumentBuilder:
    """Return a builder for the ledger at `as_of`, with the letterhead that the paper had."""
    settings = (
        letterhead(ledger, paper.office, paper.version).settings
        if paper.version
        else OfficeSettings()
    )
    return DocumentBuilder(
        ledger,
        paper.season,
        lambda _: settings,
        as_of=as_of,
        valid_on=paper.valid_on,
        seer=_ISSUER_VIEW,
    )


def _document_ref(paper: PrintedPaper, letter: Letterhead) -> DocumentRef:
    """Return how acts name a paper; by its subject while number and day are not typed."""
    particulars = letter.particulars
    is_numbered_kind = bool(letter.kind)  # the kind's abbreviation, such as «QĐ» for a decision
    number = particulars.number if is_numbered_kind else None
    return DocumentRef(
        printed=paper.title + _after_title(number, letter.symbol, particulars.date, paper.about),
        number=number,
        symbol=letter.symbol if is_numbered_kind else None,
        issuer=letter.issuer,
        date=particulars.date,
        subject=paper.about or None,
    )


def _after_title(
    number: str | None, symbol: str | None, day: date | None, subject: str | None
) -> str:
    """Return what follows a paper's title in its name: number and day, or else its subject."""
    if subject and not number and not day:
        return f" {subject[0].lower()}{subject[1:]}"
    return (f" số {number}/{symbol}" if number else "") + (f" ngày {viet_day(day)}" if day else "")


def _require_valid_reference(document: DocumentRef, letter: Letterhead) -> None:
    """Refuse a number that includes its symbol («07/QĐ»), or an office without an abbreviation."""
    faults = Faults()
    if letter.kind:
        faults.check("/" not in (document.number or ""), _BARE_NUMBER, field="number")
        faults.check(letter.office.symbol, "thể thức văn bản của cơ quan còn thiếu chữ viết tắt")
    faults.refuse()


def _require_unused_number(ledger: Ledger, id_: str, office: str, document: DocumentRef) -> None:
    """Refuse a number that another paper of the office has in that year; «07» is «7»."""
    if document.number and document.date:
        key = (id_, office, document.symbol, document.number, str(document.date.year))
        if ledger.rows(_NUMBERED, key):
            raise _number_in_use(document)


def _used_for_another() -> Refused:
    return KeyReused("lần gửi này đã lập một văn bản có nội dung khác; hãy lập lại")


def _number_in_use(document: DocumentRef) -> Refused:
    year = document.date.year if document.date else ""
    return Refused(
        f"số {document.number}/{document.symbol} năm {year} đã dùng cho văn bản khác",
        field="number",
    )
