"""Pages do not say what a file holds once an erasure withholds it."""

from tests.acts.conftest import ADMIN, COUNCIL, INSPECTOR, OFFICE, PAPER, STANDING, A
from tests.proofs.paper_signatures.signing import SIGNER, authority, sign


def test_the_page_and_the_signers_of_a_withheld_file_are_for_inspectors(office, at_desk):
    clerk = at_desk(STANDING.person)
    clerk.ledger.certificates.add(authority().items, ADMIN.person)
    file = clerk.ledger.keep_file(sign(), "application/pdf", by=OFFICE, command="f").sha256
    position = office.put(
        "evidence.provide", OFFICE, subject="Phản ánh", content="ông Mẫu ở tổ 7",
        document={**PAPER, "file": file}, **office.of(A),
    ).position  # fmt: skip
    event = f"/events/{position}"
    assert SIGNER in clerk.read(event).main.text
    order = {"law": "Điều 14", "document": PAPER, "approver": INSPECTOR.model_dump(mode="json")}
    office.put("erasure.order", COUNCIL, council="HD", positions=[position], **order)
    assert SIGNER not in clerk.read(event).main.text
    assert "chỉ thanh tra mở được" in clerk.read(f"/files/{file}", 403).main.text
    assert SIGNER in at_desk(INSPECTOR.person).read(f"/files/{file}").main.text
