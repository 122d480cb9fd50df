"""A page's digest covers the bytes of its pictures, which are never decoded."""

from io import BytesIO

from pypdf import PdfWriter
from pypdf.generic import DictionaryObject, NameObject, StreamObject

from ledger.proofs.paper_signatures.page_digests import PdfRevision


def digest_of_scan(packed):
    writer, picture, file = PdfWriter(), StreamObject(), BytesIO()
    picture.set_data(packed)
    picture[NameObject("/Subtype")] = NameObject("/Image")
    picture[NameObject("/Filter")] = NameObject("/UnknownDecode")
    pictures = DictionaryObject({NameObject("/Scan"): writer._add_object(picture)})
    writer.add_blank_page(595, 842)["/Resources"][NameObject("/XObject")] = pictures
    writer.write(file)
    return PdfRevision(file.getvalue()).pages[0].hex()


def test_pictures_that_cannot_be_decoded_are_told_apart():
    assert digest_of_scan(b"scan") != digest_of_scan(b"scam")


def test_the_digest_of_a_page_is_the_same_with_every_version_of_the_library():
    assert (
        digest_of_scan(b"scan")
        == "f006978d5cde3c116e1cff46ad5c31a38c0d38177062e86221599a6af348bd1f"
    )
