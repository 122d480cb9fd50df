"""The verdict on a signed paper: against pyHanko alone, against a tenth of the pages, its memory.

The paper has four signatures with timestamps, as one has whose number and day a clerk added. Each
side starts a process of its own. Lengths are compared in a running one, without that start.
"""

import subprocess
import sys
import zlib
from collections.abc import Iterator
from datetime import UTC, datetime
from io import BytesIO
from random import Random

from pypdf import PdfWriter
from pypdf.generic import NameObject, StreamObject

from bench.figures import Figure, in_turns
from ledger.demo.authority import certified, signed_pdf, timestamp_service
from ledger.exports.documents.office import Letterhead, OfficeSettings, Particulars
from ledger.exports.documents.parts import Paragraph
from ledger.exports.documents.printing import printed
from ledger.proofs.paper_signatures.reader import MEMORY, pdf_reader
from ledger.proofs.paper_signatures.trust import TrustItem, trust_store

NAMES = ("verdict-against-pyhanko", "verdict-of-ten-times-the-pages", "verdict-memory")
_PARAGRAPHS = 500
_ALONE = """
import io, sys
from asn1crypto.x509 import Certificate
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.validation import validate_pdf_signature
from pyhanko_certvalidator import ValidationContext
roots = [Certificate.load(bytes.fromhex(sys.argv[1]))]
for one in PdfFileReader(io.BytesIO(sys.stdin.buffer.read()), strict=False).embedded_signatures:
    context = ValidationContext(
        roots, moment=one.self_reported_timestamp, weak_hash_algos={"md2", "md5"}
    )
    assert validate_pdf_signature(one, context, skip_diff=True).trusted
"""
_PEAK = """
import resource, sys
from ledger.proofs.paper_signatures.reader import TrustStore, pdf_reader
with pdf_reader(TrustStore(frozenset())) as read:
    assert read(sys.stdin.buffer.read()).verdict == "UNREADABLE"
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)
"""


def figures(rounds: int, rng: Random) -> Iterator[Figure]:
    """Measure all three."""
    root, now = certified("Gốc"), datetime.now(UTC)
    signer, stamp = certified("Người ký", root), (timestamp_service(root), now)
    trust = trust_store([TrustItem("ROOT", root.der, confirmed=True)])

    def signed(paragraphs: int) -> bytes:
        texts = (" ".join(str(rng.randrange(10**5)) for _ in range(70)) for _ in range(paragraphs))
        letter = Letterhead(OfficeSettings(name="UBND xã Mẫu"), Particulars(), "BC", "")
        pdf = printed(letter.paper(title="Báo cáo", about="", parts=(*map(Paragraph, texts),)), now)
        for n in range(4):
            pdf = signed_pdf(pdf, signer, stamp, shows="1", box=(90 * n, 730, 90 * n + 30, 745))
        return pdf

    def ours(pdf: bytes) -> None:
        with pdf_reader(trust) as read:
            if read(pdf).verdict != "VALID":
                raise RuntimeError("the paper is not valid")

    paper, long = signed(_PARAGRAPHS), signed(10 * _PARAGRAPHS)
    turns = in_turns(ours, lambda pdf: _run(_ALONE, pdf, root.der.hex()), [[paper] * 2] * rounds)
    says = f"chữ ký số của một văn bản {len(paper) // 1000} kB, so với riêng pyHanko"
    yield Figure(
        name=NAMES[0], says=says, rounds=turns.ratios, bound=2.0, beside=turns.milliseconds()
    )
    ours(long)
    with pdf_reader(trust) as read:
        read(paper)
        turns = in_turns(lambda _: read(long), lambda _: read(paper), [[None]] * rounds)
    says = "chữ ký số của văn bản dài gấp mười"
    yield Figure(
        name=NAMES[1], says=says, rounds=turns.ratios, bound=12.0, beside=turns.milliseconds()
    )
    says, peak = "bộ nhớ khi đọc một tệp PDF giải nén ra 4 GB", int(_run(_PEAK, _inflating()))
    yield Figure(name=NAMES[2], says=says, rounds=[peak / 1024], unit="MB", bound=MEMORY / 2**20)


def _run(program: str, pdf: bytes, *arguments: str) -> bytes:
    return subprocess.check_output([sys.executable, "-Ic", program, *arguments], input=pdf)  # noqa: S603 — our own


def _inflating() -> bytes:
    writer, written, packed = PdfWriter(), BytesIO(), zlib.compress(b" " * 2**26)
    for _ in range(64):
        stream = StreamObject()
        stream.set_data(packed)
        stream[NameObject("/Filter")] = NameObject("/FlateDecode")
        writer.add_blank_page(595, 842)[NameObject("/Contents")] = writer._add_object(stream)  # noqa: SLF001 — no public way
    writer.write(written)
    return written.getvalue()
