"""The paper fills in the form, and the administrator says whom to trust."""

import re
from datetime import UTC, datetime
from hashlib import sha256
from io import BytesIO

import pytest
from docx import Document

from ledger.demo.authority import new_key_holder
from tests.acts.conftest import ADMIN, STANDING
from tests.desk.test_recording import DESK, NEW, confirm
from tests.proofs.paper_signatures.signing import (
    AT,
    LINE,
    SIGNER,
    authority,
    bundle,
    misnamed_root,
    mistaken_files,
    revocations,
    saved_anew,
    sign,
)

TRUST = f"/desk/{ADMIN.body}:ADMIN/certificates"


def checked(clerk, file, **typed):
    files = {"document.upload": ("qd.pdf", file, "application/pdf")}
    return clerk.send(f"{DESK}/acts/unit.register", files=files, **NEW, **typed)


@pytest.mark.resting
def test_a_blank_line_is_read_from_the_file_shown_and_recorded(office, at_desk):
    clerk = at_desk(STANDING.person)
    clerk.ledger.certificates.add(authority().items, ADMIN.person)
    page = checked(clerk, sign())
    assert f"sổ đọc ra: {LINE}" in page.main.text
    assert f"{SIGNER} ký ngày 05/12/2024" in page.main.text
    confirm(clerk, page)
    document = clerk.ledger.journal.at(clerk.recorded).facts.document
    assert (document.printed, document.number, document.symbol) == (LINE, "12", "QĐ-UBND")


@pytest.mark.resting
def test_what_was_typed_counts_and_faults_are_told_beforehand(office, at_desk):
    clerk = at_desk(STANDING.person)
    page = checked(clerk, saved_anew(sign()), **{"document.printed": "Quyết định số 21/QĐ-UBND"})
    assert "chữ ký không còn khớp với tệp; ghi số 21, tệp là số 12" in page.main.text
    confirm(clerk, page)
    assert clerk.ledger.journal.at(clerk.recorded).facts.document.number == "21"


def test_another_root_counts_from_its_confirmation_until_its_removal(office, at_desk):
    admin, (root, issuer) = at_desk(ADMIN.person), authority().items
    file = admin.ledger.keep_file(sign(), "application/pdf", by=ADMIN, command="f").sha256

    def verdict():
        return admin.read(f"/files/{file}").main.one("h1").text

    files = [("files", ("a.crt", root.der)), ("files", ("b.crt", issuer.der))]
    assert "«c.crt»" in admin.send(TRUST, 422, [*files, ("files", ("c.crt", b"x"))]).main.text
    assert admin.ledger.certificates.stored_items() == []
    assert "chưa được tin" in admin.send(TRUST, files=files).main.text
    admin.send(TRUST, 422, _confirm=root.fingerprint, _fingerprint=issuer.fingerprint)
    assert verdict() == "Chưa xác định được nơi cấp"
    admin.send(
        TRUST, _confirm=root.fingerprint, _fingerprint=sha256(root.der).digest().hex(":").upper()
    )
    assert verdict().startswith("Chữ ký số hợp lệ theo «Gốc thử»")
    admin.send(TRUST, _remove=root.fingerprint)
    assert verdict() == "Chưa xác định được nơi cấp"
    at_desk(STANDING.person).send(f"{DESK}/certificates", 403, files)


def test_each_file_that_is_of_no_use_is_named_with_its_cause(office, at_desk):
    admin, mistaken = at_desk(ADMIN.person), mistaken_files()
    page = admin.send(TRUST, 422, [("files", (name, mistaken[name][0])) for name in mistaken])
    for name, (_, cause) in mistaken.items():
        assert re.search(f"«{name}» [^;]*{cause}", page.main.text)
    endless = new_key_holder("Gốc vô hạn", until=datetime(9999, 12, 31, 23, 59, 59, tzinfo=UTC))
    file = bundle(endless, misnamed_root(), lists=[revocations(endless)])
    text = admin.send(TRUST, files=[("files", ("a.p7b", file))]).main.text
    assert "Danh sách thu hồi: Gốc vô hạn" in text
    assert (text.count("chưa được tin"), text.count("Sổ không dùng, vì")) == (1, 1)


def test_the_folder_is_copied_without_a_restart_and_its_faults_are_shown(office, at_desk, tmp_path):
    admin, issuer = at_desk(ADMIN.person), authority().items[1]
    admin.ledger.certificates.folder = tmp_path
    (tmp_path / "hong.crl").write_bytes(b"x")
    assert "«hong.crl» không phải" in admin.read(TRUST).main.text
    (tmp_path / "a.crt").write_bytes(issuer.der)
    assert "Nơi cấp thử" in admin.read(TRUST).main.text
    assert "xóa ở đó trước" in admin.send(TRUST, 422, _remove=issuer.fingerprint).main.text
    (tmp_path / "a.crt").unlink()
    assert "Nơi cấp thử" in admin.read(TRUST).main.text


def test_a_list_is_said_to_serve_signatures_only_up_to_its_issue(office, at_desk):
    listed = revocations(authority().issuer, issued=AT)
    page = at_desk(ADMIN.person).send(TRUST, files=[("files", ("a.crl", listed.der))])
    assert "Dùng cho chữ ký đến ngày 05/12/2024" in page.main.text


def test_a_blank_line_is_read_from_a_word_file(office, at_desk):
    letter, saved = Document(), BytesIO()
    number, day = letter.add_table(1, 2).rows[0].cells
    number.text, day.text = "Số: 412/UBND-VP", "Mẫu, ngày 18 tháng 01 năm 2024"
    letter.add_paragraph("V/v thành lập đơn vị")
    letter.save(saved)
    files = {"document.upload": ("cv.docx", saved.getvalue())}
    page = at_desk(STANDING.person).send(f"{DESK}/acts/unit.register", files=files, **NEW)
    assert "sổ đọc ra: Công văn số 412/UBND-VP ngày 18/01/2024" in page.main.text
