"""The verdict on a file says what was checked, and no more."""

import hashlib
import json
import os
import re
import subprocess
import sys
import zlib
from datetime import date
from io import BytesIO
from pathlib import Path
from random import Random
from types import SimpleNamespace

import pytest
from asn1crypto import algos
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import padding, utils
from cryptography.hazmat.primitives.serialization import Encoding, pkcs7
from msgspec import msgpack
from pyhanko.pdf_utils.generic import TextStringObject
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.sign.fields import SigFieldSpec, append_signature_field
from pyhanko.sign.signers import SimpleSigner, pdf_byterange
from pyhanko_certvalidator.registry import SimpleCertificateStore
from pypdf import PdfReader
from pypdf.annotations import Rectangle
from pypdf.generic import NameObject, NumberObject, RectangleObject, StreamObject

from ledger.demo import authority as invented
from ledger.demo.authority import new_key_holder, painted_over
from ledger.kernel.refusals import Refused
from ledger.proofs.paper_signatures.document_heading import parse_paper_head
from ledger.proofs.paper_signatures.pdf_process import report_on
from ledger.proofs.paper_signatures.reader import pdf_reader
from ledger.proofs.paper_signatures.trust import (
    TrustItem,
    items_of_folder,
    trust_items_in,
    trust_store,
)
from ledger.proofs.paper_signatures.verdicts import verdict_on
from tests.proofs.paper_signatures.signing import (
    AT,
    CITIZEN,
    DAY,
    LINE,
    SIGNER,
    authority,
    bundle,
    misnamed_root,
    mistaken_files,
    numbered,
    paper,
    revocations,
    saved_anew,
    sign,
)

BOX = (350, 300, 500, 360)


@pytest.fixture(scope="module")
def read():
    with pdf_reader(trust_store(authority().items)) as reader:
        yield reader


def judged(pdf, *more, items=None):
    items = authority().items if items is None else items
    return verdict_on(pdf, report_on(pdf, trust_store([*items, *more])))


def painted(pdf):
    return painted_over(pdf, paper("Không tặng gì."))


def updated(pdf, change):
    return saved_anew(pdf, change, incremental=True)


def with_box_changed(key, value):
    def change(writer):
        writer.pages[0]["/Annots"][-1].get_object()[NameObject(key)] = value

    return updated(sign(sign(), shows="12", box=BOX), change)


def white_field(writer):
    field = Rectangle(BOX)
    field.update({
        NameObject("/Subtype"): NameObject("/Widget"), NameObject("/FT"): NameObject("/Sig"),
        NameObject("/AP"): writer.pages[0]["/Annots"][0].get_object()["/AP"],
    })  # fmt: skip
    writer.add_annotation(0, field)


def malformed(pdf):
    """The NULL after each `sha256WithRSAEncryption` becomes a sequence."""
    return pdf.replace(b"2A864886F70D01010B0500048201", b"2A864886F70D01010B3000048201")


def with_empty_field():
    writer = IncrementalPdfFileWriter(BytesIO(sign()))
    append_signature_field(writer, SigFieldSpec("next", box=BOX))
    writer.write(written := BytesIO())
    return written.getvalue()


def appended(pdf, objects, *, generation=0, freed=()):
    """Append an update by hand, since libraries write no malformed one."""
    root = PdfReader(BytesIO(pdf)).trailer.raw_get("/Root").idnum
    previous, table = re.findall(rb"startxref\s+(\d+)", pdf)[-1], b"0 1\n0000000000 65535 f \n"
    for number, body in objects.items():
        table += b"%d 1\n%010d %05d n \n" % (number, len(pdf), generation)
        pdf += b"%d %d obj\n%s\nendobj\n" % (number, generation, body)
    table += b"".join(b"%d 1\n0000000000 00001 f \n" % number for number in freed)
    trailer = b"<< /Size 999 /Root %d 0 R /Prev %s >>" % (root, previous)
    return pdf + b"xref\n%strailer\n%s\nstartxref\n%d\n%%%%EOF\n" % (table, trailer, len(pdf))


def stream(content):
    head = b"<< /Subtype /Form /BBox [0 0 600 900] /Length %d >>" % len(content)
    return b"%s\nstream\n%s\nendstream" % (head, content)


BLACK = stream(b"0 0 600 900 re f")


def rewritten(pdf, mark, pattern, new):
    """Append the last object that has some bytes again, with a pattern replaced."""
    objects = re.findall(rb"\n(\d+) 0 obj\s(.*?)endobj", pdf, re.DOTALL)
    *_, (number, body) = (one for one in objects if mark in one[1])
    return appended(pdf, {int(number): re.sub(pattern, new, body, count=1), 900: BLACK})


def plain_page():
    """Return a page that only draws object 902, under a name that is also a key of PDF."""
    page = PdfReader(BytesIO(paper())).pages[0]
    body = (
        b"<< /Type /Page /Parent %d 0 R /MediaBox [0 0 595 842] /Contents 901 0 R"
        b" /Resources << /XObject << /Metadata 902 0 R >> >> >>"
    ) % page.raw_get("/Parent").idnum
    objects = {page.indirect_reference.idnum: body, 901: stream(b"/Metadata Do"), 902: stream(b"")}
    return appended(paper() + b"\n", objects)


def with_other_bytes_in_the_gap():
    file = sign()
    before, after = map(int, re.findall(rb"/ByteRange \[0 (\d+) (\d+)", file)[-1])
    file = rewritten(file, b"/ByteRange", b"/Type", b"/Type")
    return file[:before] + b"null".ljust(after - before) + file[after:]


def with_cross_references_freed():
    """As some signing tools do it to the stream of the revision before."""
    file = sign(updated(paper(), lambda writer: writer.add_metadata({"/Title": "x"})))
    number = re.findall(rb"(\d+) 0 obj\s*<<(?:(?!endobj).)*?/XRef\b", file, re.DOTALL)[-1]
    return appended(file, {}, freed=[int(number)])


FILES = {
    "old cross-references freed": ("VALID", with_cross_references_freed),
    "an unused object added": ("VALID", lambda: appended(sign(plain_page()), {900: BLACK})),
    "a resource with an odd name replaced": ("CHANGED", lambda: appended(sign(plain_page()), {902: BLACK})),
    "made a collection": ("CHANGED", lambda: rewritten(sign(), b"/Catalog", b"<<", b"<< /Collection << /D (a.pdf) >>")),
    "the count of pages lowered": ("UNREADABLE", lambda: rewritten(sign(), b"/Kids", rb"/Count 1", b"/Count 0")),
    "a page of an unknown type put first": ("UNREADABLE", lambda: rewritten(sign(), b"/Kids", rb"/Kids ?\[", b"/Kids [<< /Type /Leaf >> ")),
    "other contents under a repeated key": ("UNREADABLE", lambda: rewritten(sign(), b"/MediaBox", rb">>\s*$", b"/Contents 900 0 R >>")),
    "other contents in a new generation": ("UNREADABLE", lambda: appended(sign(plain_page()), {901: BLACK}, generation=1)),
    "the contents freed": ("UNREADABLE", lambda: appended(sign(plain_page()), {}, freed=[901])),
    "other bytes in the signature's place": ("BROKEN", with_other_bytes_in_the_gap),
    "signed": ("VALID", sign),
    "with SHA-1": ("VALID", lambda: sign(digest="sha1")),
    "stray bytes before": ("VALID", lambda: b"\xef\xbb\xbf" * 7 + sign()),
    "stray bytes after": ("VALID", lambda: sign() + b"\0<html>" * 400),
    "painted before signing": ("VALID", lambda: sign(painted(paper()))),
    "only described afterwards": ("VALID", lambda: updated(sign(), lambda w: w.add_metadata({"/Title": "x"}))),
    "expired since": ("VALID", lambda: sign(by=new_key_holder("Cũ", authority().issuer, until=AT))),
    "painted between": ("CHANGED", lambda: sign(painted(sign()))),
    "painted after": ("CHANGED", lambda: painted(sign())),
    "painted, without the end mark": ("CHANGED", lambda: painted(sign()).rpartition(b"%%EOF")[0]),
    "painted and cut off": ("UNREADABLE", lambda: painted(sign()).rpartition(b"startxref")[0]),
    "painted, then signed in an unknown way": ("CHANGED", lambda: b"Other".join(sign(painted(sign())).rsplit(b"CAdES", 1))),
    "signed in an unknown way": ("UNREADABLE", lambda: sign().replace(b"CAdES", b"Other")),
    "a signature that cannot be parsed": ("UNREADABLE", lambda: malformed(sign())),
    "that one saved anew": ("BROKEN", lambda: saved_anew(malformed(sign()))),
    "the first signature dropped": ("BROKEN", lambda: sign(updated(painted(sign(shows="x", box=BOX)), lambda w: w.root_object["/AcroForm"]["/Fields"].clear()))),
    "a field for the next signer": ("VALID", with_empty_field),
    "padded": ("VALID", lambda: sign() + bytes(5_000)),
    "a signed paper attached": ("UNSIGNED", lambda: saved_anew(paper(), lambda w: w.add_attachment("a.pdf", sign()))),
    "a page added": ("CHANGED", lambda: updated(sign(), lambda w: w.add_blank_page())),
    "an annotation added": ("CHANGED", lambda: updated(sign(), lambda w: w.add_annotation(0, Rectangle(BOX)))),
    "an empty field laid over": ("CHANGED", lambda: updated(sign(shows="x", box=BOX), white_field)),
    "a number moved": ("CHANGED", lambda: with_box_changed("/Rect", RectangleObject((9, 9, 99, 99)))),
    "a number hidden": ("CHANGED", lambda: with_box_changed("/F", NumberObject(2))),
    "saved anew": ("BROKEN", lambda: saved_anew(sign())),
    "saved without its form": ("BROKEN", lambda: saved_anew(sign(), lambda w: w.root_object.pop("/AcroForm"))),
    "a byte changed": ("BROKEN", lambda: sign().replace(b"%PDF-1.7", b"%PDF-1.6", 1)),
    "another's key": ("BROKEN", lambda: sign(by=authority().person._replace(key=authority().clock.key))),
    "expired": ("EXPIRED", lambda: sign(by=new_key_holder("Cũ", authority().issuer, until=AT - DAY))),
    "a stranger": ("UNKNOWN_ISSUER", lambda: sign(by=new_key_holder("Lạ"))),
    "a stranger signs too": ("UNKNOWN_ISSUER", lambda: sign(sign(), by=new_key_holder("Lạ"))),
    "the issuer's name alone": ("UNKNOWN_ISSUER", lambda: sign(by=new_key_holder("Lạ", new_key_holder("Nơi cấp thử")))),
    "unsigned": ("UNSIGNED", paper),
    "encrypted": ("UNREADABLE", lambda: saved_anew(paper(), lambda w: w.encrypt("x", algorithm="AES-128"))),
    "cut off": ("UNREADABLE", lambda: paper()[:3000]),
    "damaged": ("UNREADABLE", lambda: b"%PDF-1.7\nstartxref\n5\n%%EOF"),
}  # fmt: skip


@pytest.mark.parametrize("case", FILES)
@pytest.mark.slow
def test_each_file_gets_its_verdict(read, case):
    verdict, make = FILES[case]
    assert read(make()).verdict == verdict


def test_a_verdict_names_signer_time_and_root_but_no_citizen_number(read):
    report = read(file := b"\n" + sign())
    answer = verdict_on(file, report)
    assert answer.says == "Chữ ký số hợp lệ theo «Gốc thử», chưa kiểm tra thu hồi"
    assert answer.signers == f"{SIGNER} ký ngày 05/12/2024"
    assert CITIZEN not in answer.model_dump_json()
    assert SIGNER.encode() not in msgpack.encode(report)


def test_number_and_day_are_read_from_the_clerks_signatures(read):
    report = read(numbered(sign(paper(number=None, day=None)), "12", "05", "12", "2024"))
    assert (report.verdict, report.head.line, len(report.signatures)) == ("VALID", LINE, 5)


def test_without_the_issuer_nobody_is_verified_and_the_missing_certificate_is_named():
    answer = judged(sign(), items=authority().items[:1])
    assert (answer.verdict, answer.signers) == ("UNKNOWN_ISSUER", "")
    assert "«Nơi cấp thử»" in answer.notes[1]
    assert judged(painted(sign()), items=[]).changed_pages == (1,)


def test_only_a_revocation_before_signing_counts_and_only_a_list_for_that_time_checks():
    own, file = authority(), sign()
    old = {"on": AT - 60 * DAY, "issued": AT - 30 * DAY}
    for listed, expected in (
        (revocations(own.issuer), ("VALID", True)),
        (revocations(own.issuer, own.person), ("EXPIRED", True)),
        (revocations(own.issuer, own.person, on=AT + DAY), ("VALID", True)),
        (revocations(own.issuer, issued=AT - DAY), ("VALID", False)),
        (revocations(own.issuer, **old), ("VALID", False)),
        (revocations(own.issuer, own.person, **old), ("EXPIRED", True)),
        (revocations(own.issuer, own.person, key=own.clock.key), ("VALID", False)),
        (revocations(own.root), ("VALID", False)),
        (revocations(own.root, own.issuer), ("EXPIRED", True)),
    ):
        answer = judged(file, listed, revocations(own.root))
        assert (answer.verdict, answer.revocation_checked) == expected
    assert not judged(file, revocations(own.issuer)).revocation_checked


def scope(*, at=None, people=False, authorities=False, reasons=None):
    names = at and [x509.UniformResourceIdentifier(at)]
    return x509.IssuingDistributionPoint(
        names, None, people, authorities, reasons and frozenset(reasons),
        indirect_crl=False, only_contains_attribute_certs=False,
    )  # fmt: skip


HERE, ELSEWHERE = "http://ca.invalid/a.crl", "http://ca.invalid/b.crl"
LOST = {x509.ReasonFlags.key_compromise}
NOT_LOST = (
    {*x509.ReasonFlags} - LOST - {x509.ReasonFlags.unspecified, x509.ReasonFlags.remove_from_crl}
)
HELD = {"why": "certificate_hold", "on": AT - 5 * DAY, "issued": AT - 4 * DAY}
DELTA = x509.DeltaCRLIndicator(1)
CLEAR, UNCHECKED, REVOKED = ("VALID", True), ("VALID", False), ("EXPIRED", True)
# A list with `on` has the signer's certificate.
LISTS = {
    "the key lost before signing": (REVOKED, [{"on": AT + DAY, "why": "key_compromise", "since": AT - DAY}]),
    "the key lost after signing": (CLEAR, [{"on": AT + 2 * DAY, "why": "key_compromise", "since": AT + DAY}]),
    "a later list tells of an earlier loss": (REVOKED, [{"on": AT + DAY}, {"on": AT + DAY, "since": AT - DAY, "issued": AT + 60 * DAY}]),
    "revoked at the second of signing": (REVOKED, [{"on": AT}]),
    "revoked, then dropped from the lists": (REVOKED, [HELD | {"why": "superseded"}, {"issued": AT - DAY}, {}]),
    "on hold": (REVOKED, [HELD]),
    "on hold, says a later list": (REVOKED, [{"issued": AT - DAY}, HELD | {"issued": AT + DAY}]),
    "a hold lifted before signing": (CLEAR, [HELD, {"issued": AT - DAY}, {}]),
    "a hold lifted after signing": (REVOKED, [HELD, {}]),
    "a hold lifted and set again": (REVOKED, [HELD, {"issued": AT - 3 * DAY}, HELD | {"issued": AT - DAY}]),
    "a hold lifted by a delta": (UNCHECKED, [HELD, HELD | {"why": "remove_from_crl", "issued": AT - DAY, "scope": DELTA}]),
    "a hold and a silent delta": (REVOKED, [HELD, {"issued": AT - DAY, "scope": DELTA}]),
    "a hold on a lapsed list": (UNCHECKED, [HELD | {"on": AT - 9 * DAY, "issued": AT - 8 * DAY}]),
    "a list for persons": (CLEAR, [{"scope": scope(people=True)}]),
    "a list for authorities": (UNCHECKED, [{"scope": scope(authorities=True)}]),
    "the certificate's own list": (CLEAR, [{"scope": scope(at=HERE)}]),
    "revoked on its own list": (REVOKED, [{"scope": scope(at=HERE), "on": AT - DAY}]),
    "another list": (UNCHECKED, [{"scope": scope(at=ELSEWHERE)}]),
    "revoked on another list": (REVOKED, [{"scope": scope(at=ELSEWHERE), "on": AT - DAY}]),
    "a list for one reason": (UNCHECKED, [{"scope": scope(reasons=LOST)}]),
    "two lists for all reasons": (CLEAR, [{"scope": scope(reasons=LOST)}, {"scope": scope(reasons=NOT_LOST)}]),
    "a delta that only lifts a hold": (UNCHECKED, [{"why": "remove_from_crl", "on": AT - DAY, "scope": DELTA}]),
    "a delta alone": (UNCHECKED, [{"scope": DELTA}]),
    "revoked on a delta": (REVOKED, [{"scope": DELTA, "on": AT - DAY}]),
    "an unknown critical extension": (UNCHECKED, [{"scope": x509.UnrecognizedExtension(x509.ObjectIdentifier("2.999.1"), b"\5\0")}]),
}  # fmt: skip


@pytest.fixture(scope="module")
def listed():
    """A signer whose certificate names its list and has expired since, and their paper."""
    point = x509.DistributionPoint([x509.UniformResourceIdentifier(HERE)], None, None, None)
    issuer = new_key_holder("Nơi cấp cũ", authority().root, issues=True, until=AT + 90 * DAY)
    signer = new_key_holder("Ký", issuer, x509.CRLDistributionPoints([point]), until=AT + 90 * DAY)
    return issuer, signer, sign(by=signer)


@pytest.mark.parametrize("case", LISTS)
def test_lists_tell_how_a_certificate_stood_at_signing_without_the_network(
    listed, case, monkeypatch
):
    (issuer, signer, file), (expected, lists) = listed, LISTS[case]
    for call in "socket.getaddrinfo", "socket.socket.connect":
        monkeypatch.setattr(call, lambda *_, **__: pytest.fail("the network was used"))
    other, root = authority().person, revocations(authority().root)
    lists = [revocations(issuer, other, *[signer][: "on" in how], **how) for how in lists]
    answer = judged(file, TrustItem("ISSUER", issuer.der), root, *lists)
    assert (answer.verdict, answer.revocation_checked) == expected


def test_an_entry_counts_though_the_certificate_names_who_issues_its_lists():
    own = authority()
    named = [x509.DirectoryName(own.issuer.certificate.subject)]
    point = x509.DistributionPoint([x509.UniformResourceIdentifier(HERE)], None, None, named)
    signer = new_key_holder("Ký", own.issuer, x509.CRLDistributionPoints([point]))
    answer = judged(sign(by=signer), revocations(own.issuer, signer, why="key_compromise"))
    assert answer.verdict == "EXPIRED"


def test_an_issuers_key_that_was_lost_before_signing_spoils_the_signature():
    own = authority()
    lost = revocations(own.root, own.issuer, on=AT + DAY, why="ca_compromise", since=AT - DAY)
    answer = judged(sign(), lost)
    assert (answer.verdict, "đã lộ khóa" in answer.notes[0]) == ("EXPIRED", True)


@pytest.mark.slow
def test_long_lists_are_read_within_the_limits():
    own = authority()
    many = [SimpleNamespace(certificate=SimpleNamespace(serial_number=n)) for n in range(1, 20_000)]
    lists = [revocations(own.issuer, *many, own.person, on=AT + DAY)] * 30
    with pdf_reader(trust_store([*own.items, revocations(own.root), *lists]), seconds=5) as read:
        assert [(s.verdict, s.revocation_checked) for s in read(sign()).signatures] == [CLEAR]


def test_earlier_stamps_of_a_revoked_service_hold_only_if_its_key_is_said_to_be_safe():
    own, file = authority(), sign()
    for how, holds in (
        ({"why": "superseded"}, True),
        ({"why": "cessation_of_operation"}, True),
        ({"why": "unspecified"}, True),
        ({"why": "superseded", "on": AT - DAY}, False),
        ({"why": "superseded", "since": AT - DAY}, False),
        ({"why": "key_compromise"}, False),
    ):
        answer = judged(file, revocations(own.root, own.clock, **{"on": AT + DAY} | how))
        assert answer.signatures[0].timestamped == holds, how


def test_a_certificate_with_a_damaged_name_spoils_no_paper(monkeypatch):
    odd = misnamed_root()
    stored = TrustItem("ROOT", odd.der, confirmed=True), revocations(odd)
    assert judged(sign(), *stored).verdict == "VALID"
    carried = SimpleCertificateStore()
    carried.certs[b""] = odd.for_pyhanko()[0]
    monkeypatch.setattr(invented, "SimpleCertificateStore", lambda: carried)
    assert odd.der.hex().upper().encode() in (file := sign())
    assert judged(file).verdict == "VALID"


@pytest.mark.parametrize(
    ("written", "at"),
    [
        ("D:20241205030000Z'", AT),  # LibreOffice 7.4 under UTC
        ("D:20241205030000Z00'00'", AT),
        ("D:20241205100000+07'00'", AT),
        ("D:20241205100000", AT),
        ("5/12/2024", None),
    ],
)
def test_the_way_a_time_is_written_does_not_spoil_a_signature(monkeypatch, written, at):
    monkeypatch.setattr(pdf_byterange, "pdf_date", lambda _: TextStringObject(written))
    answer = judged(sign(at=None))
    assert (answer.verdict, answer.signatures[0].signed_at) == ("VALID", at)


def test_a_time_is_only_claimed_without_a_timestamp_or_with_that_of_a_revoked_service():
    revoked = revocations(authority().root, authority().clock, on=AT + DAY)
    for answer in judged(sign(at=None)), judged(sign(), revoked):
        assert (answer.verdict, answer.signers.endswith("(ngày tự ghi)")) == ("VALID", True)


def test_a_time_that_was_written_after_signing_is_not_the_signers():
    late = sign(by=new_key_holder("Cũ", authority().issuer, until=AT), at=None)
    answer = judged(rewritten(late, b"/ByteRange", rb"/M \(.*?\)", b"/M (D:20230101000000Z)"))
    assert (answer.signatures[0].signed_at, answer.signatures[0].verified) == (None, False)


def test_a_claimed_time_does_not_clear_a_certificate_that_was_revoked_later():
    own, later = authority(), AT.replace(year=2100)
    lists = [revocations(by, own.person, on=later, issued=later) for by in (own.root, own.issuer)]
    claimed, stamped = judged(sign(at=None), *lists), judged(sign(), *lists)
    assert (claimed.revocation_checked, stamped.revocation_checked) == (False, True)
    assert claimed.says.endswith("nhưng chứng thư nay đã bị thu hồi")


def test_a_large_signature_is_warned_of():
    assert "có thể che" in judged(sign(shows="x", box=(0, 0, 595, 130))).says
    assert "có thể che" not in judged(sign(shows="x", box=(0, 0, 595, 120))).says


def test_a_digest_info_without_null_is_a_true_signature(monkeypatch):
    def as_some_tokens(_, data, __):
        info = bytes.fromhex("302f300b06096086480165030402010420") + hashlib.sha256(data).digest()
        return authority().person.key.sign(info, padding.PKCS1v15(), utils.NoDigestInfo())

    monkeypatch.setattr(SimpleSigner, "sign_raw", as_some_tokens)
    assert judged(sign()).verdict == "VALID"


def test_stray_parameters_of_the_algorithm_do_not_spoil_a_signature(monkeypatch):
    mechanism = algos.SignedDigestAlgorithm.load(bytes.fromhex("300d06092a864886f70d0101010500"))
    monkeypatch.setattr(SimpleSigner, "get_signature_mechanism_for_digest", lambda *_: mechanism)
    plain, stray = b"0101010500048201", b"0101013000048201"
    for by, verdict in (authority().person, "VALID"), (authority().clock, "BROKEN"):
        file = sign(by=authority().person._replace(key=by.key), at=None)
        assert file.count(plain) == 1
        assert judged(file.replace(plain, stray)).verdict == verdict


def test_no_change_of_a_signed_byte_is_valid(read):
    file, rng = sign(), Random(43)  # noqa: S311 — seeded
    for at in rng.sample(range(len(paper())), 12):
        changed = file[:at] + bytes([file[at] ^ 1]) + file[at + 1 :]
        assert read(changed).verdict in {"BROKEN", "UNREADABLE"}


@pytest.mark.slow
def test_a_file_over_the_limits_is_unreadable_and_spoils_no_other():
    def heavy(content):
        def change(writer):
            stream = StreamObject()
            stream.set_data(zlib.compress(content))
            stream[NameObject("/Filter")] = NameObject("/FlateDecode")
            writer.pages[0][NameObject("/Contents")] = writer._add_object(stream)

        return saved_anew(paper(), change)

    for limit, content in (
        ({"memory": 100 * 2**20}, b" " * 70_000_000),
        ({"seconds": 1}, b"BT (a) Tj ET " * 200_000),
    ):
        with pdf_reader(trust_store([]), **limit) as read:
            assert [read(f).verdict for f in (heavy(content), paper())] == [
                "UNREADABLE",
                "UNSIGNED",
            ]


@pytest.mark.parametrize(
    ("text", "written", "line"),
    [
        ("Số 61-TB/QU\nMẫu, ngày 5 tháng 1 năm 2026\nTHÔNG BÁO", [], "Thông báo số 61-TB/QU ngày 05/01/2026"),
        ("Mẫu, ngày tháng 1 năm 2026\nSố: /UBND-NV\nV/v họp", ["7", "9"], "Công văn số 7/UBND-NV ngày 09/01/2026"),
        ("Số: /QĐ-UBND Mẫu, ngày tháng năm 2026", ["7", "9"], ""),
        ("Số: 3/BC Mẫu, ngày 31 tháng 2 năm 2026", [], "Văn bản số 3/BC"),
        ("Trụ sở: Số 36 - Trần Phú\nPhường 1, ngày 5 tháng 1 năm 2026", [], "Văn bản ngày 05/01/2026"),
        ("Thời gian bắt đầu: …, ngày 2 tháng 2 năm 2026", [], ""),
        ("Số: /QĐ-UBND Mẫu, ngày tháng năm", ["7", "28", "12"], "Văn bản số 7/QĐ-UBND"),
        ("Số: /QĐ-UBND Mẫu, ngày tháng năm", ["28", "12", "2026"], ""),
        ("Số: Mẫu, ngày tháng năm", ["64/QĐ-VP-TH", "25", "6", "2021"], "Văn bản số 64/QĐ-VP-TH ngày 25/06/2021"),
        ("Phụ lục", ["64/QĐ-VP"], ""),
        ("S : 15/QĐ-UBNDố", [], "Văn bản số 15/QĐ-UBND"),
        ("BIÊN BẢN\nHôm nay, ngày 2 tháng 2 năm 2026", [], ""),
        ("QUY CHẾ (Kèm theo Quyết định Số 3/QĐ, ngày 2 tháng 2 năm 2026)", [], ""),
        ("V/v triển khai Kế hoạch số 5/KH, ngày 2 tháng 2 năm 2026", [], ""),
    ],
)  # fmt: skip
def test_a_head_is_read_only_where_it_is_beyond_doubt(text, written, line):
    assert parse_paper_head(text, written).line == line


def test_certificates_come_in_any_usual_format_and_a_persons_own_is_not_taken():
    own = authority()
    chain = [one.certificate for one in (own.root, own.issuer, own.person)]
    pem = b"".join(one.public_bytes(Encoding.PEM) for one in chain).replace(b"\n", b"\r\n")
    for file in pem, pkcs7.serialize_certificates(chain, Encoding.DER):
        assert sorted(one.kind for one in trust_items_in("a", file)) == ["ISSUER", "ROOT"]
    listed = revocations(own.issuer)
    assert trust_items_in("a", bundle(lists=[listed])) == [listed]
    mixed = trust_store(trust_items_in("a", bundle(own.issuer, misnamed_root(), lists=[listed])))
    assert (mixed.certificates, mixed.revocation_lists) == ((own.issuer.der,), (listed.der,))


def test_a_file_that_is_of_no_use_is_refused_with_its_cause():
    for name, (file, cause) in mistaken_files().items():
        with pytest.raises(Refused, match=f"«{name}» [^;]*{cause}"):
            trust_items_in(name, file)


@pytest.mark.slow
def test_the_command_needs_no_ledger_and_trusts_a_root_that_is_named_after_its_fingerprint(
    tmp_path,
):
    def run():
        done = subprocess.run(
            [Path(sys.executable).with_name("thidua"), "signatures", "--json", tmp_path / "a.pdf"],
            env={"THIDUA_CERTIFICATES": str(tmp_path), "THIDUA_DATA": str(tmp_path / "none")},
            capture_output=True, check=False,
        )  # fmt: skip
        for name, (_, cause) in mistaken_files().items():
            assert re.search(f"«{name}» [^;]*{cause}", done.stderr.decode())
        return done.returncode, json.loads(done.stdout)["verdict"]

    root, issuer = authority().items
    for name, (body, _) in mistaken_files().items():
        (tmp_path / name).write_bytes(body)
    for name, body in ("a.pdf", sign()), ("root.crt", root.der), ("issuer.CER", issuer.der):
        (tmp_path / name).write_bytes(body)
    assert run() == (1, "UNKNOWN_ISSUER")
    (tmp_path / "root.crt").rename(tmp_path / f"{root.fingerprint}.crt")
    assert run() == (0, "VALID")
    assert not (tmp_path / "none").exists()


@pytest.mark.slow
def test_five_real_papers_get_their_verdicts():
    if not (folder := os.environ.get("THIDUA_SIGNED_PAPERS")):
        pytest.skip("THIDUA_SIGNED_PAPERS names no folder with the real papers and certificates/")
    with pdf_reader(trust_store(items_of_folder(Path(folder, "certificates"))[0])) as read:
        for name, *expected in (
            ("nd-49-2026", "VALID", "49", "2026/NĐ-CP", date(2026, 1, 31)),
            ("nd-199-2026", "VALID", None, None, None),
            ("nd-50-2026", "VALID", "50", "2026/NĐ-CP", date(2026, 1, 31)),
            ("nd-149-2016", "VALID", None, None, None),
            ("tt-01-2022-resaved", "BROKEN", "01", "2022/TT-BLĐTBXH", date(2022, 1, 25)),
        ):
            file = Path(folder, f"{name}.pdf").read_bytes()
            answer = verdict_on(file, read(file))
            assert [answer.verdict, answer.number, answer.symbol, answer.day] == expected
