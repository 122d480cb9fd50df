"""Demo: signed PDFs, under an invented root certificate that only the demo ledger trusts."""

import warnings
from functools import cache
from typing import TYPE_CHECKING

from ledger.demo.office_hours import office_time
from ledger.demo.persons import ADMIN
from ledger.demo.steps import COMMAND_PREFIX, DemoSeeder
from ledger.exports.documents.office import Letterhead, OfficeSettings, Particulars
from ledger.exports.documents.parts import Paragraph
from ledger.exports.documents.printing import PDF, render_pdf
from ledger.kernel.actors import Actor
from ledger.kernel.values import DocumentRef, printed_day, printed_number
from ledger.proofs.paper_signatures.trust import TrustItem

if TYPE_CHECKING:
    from ledger.demo.authority import KeyHolder

_INVENTED = "Văn bản, người ký và nơi cấp chứng thư đều là giả định, chỉ dùng cho mùa mẫu."
_SENT = "select file from ledger.commands where person = %s and id = %s"


def with_signed_file(
    seeder: DemoSeeder,
    paper: DocumentRef,
    actor: Actor,
    office: str,
    says: str,
    altered_text: str = "",
) -> DocumentRef:
    """Store a signed PDF with the text `says`, and return `paper` with a reference to that file.

    `altered_text` is painted over the page after signing, to simulate tampering.
    """
    warnings.filterwarnings("ignore", "DSA is deprecated")  # pyHanko imports it
    from ledger.demo import authority  # noqa: PLC0415 — a service that only serves needs no pyHanko

    number = printed_number(paper.printed)
    day = printed_day(paper.printed) or seeder.on
    command = f"{COMMAND_PREFIX}.file.{number['number']}"
    # Reuse the file if an earlier, interrupted run already stored it.
    for file in seeder.ledger.column(_SENT, (actor.person, command)):
        return paper.model_copy(update={"file": file})
    kind, _, symbol = number["symbol"].partition("-")
    settings = OfficeSettings(name=office, symbol=symbol, place="Mẫu", signer="Nguyễn Văn Mẫu")
    letter = Letterhead(settings, Particulars(number=number["number"], date=day), kind, _INVENTED)

    def pdf(text: str) -> bytes:
        parts = Paragraph(text), letter.closing(_INVENTED.rstrip("."), ("Lưu: VT",))
        title = paper.printed.partition(" số ")[0]
        return render_pdf(letter.paper(title=title, about="", parts=parts), seeder.time())

    root, clock, signer = _holders()
    seeder.ledger.certificates.add([TrustItem("ROOT", root.der, confirmed=True)], ADMIN.id)
    body = authority.signed_pdf(pdf(says), signer, (clock, office_time(seeder.on, 0)))
    body = authority.painted_over(body, pdf(altered_text)) if altered_text else body
    stored_file = seeder.ledger.keep_file(body, PDF, by=actor, command=command)
    return paper.model_copy(update={"file": stored_file.sha256})


@cache
def _holders() -> tuple[KeyHolder, KeyHolder, KeyHolder]:
    """Return the invented root authority, timestamp service and signer."""
    from ledger.demo.authority import new_key_holder, timestamp_service  # noqa: PLC0415 — likewise

    root = new_key_holder("Nơi cấp giả định")
    return root, timestamp_service(root), new_key_holder("Nguyễn Văn Mẫu", root)
