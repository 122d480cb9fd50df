"""Papers that are asked for a day before the ledger knew who issues them."""

import pytest
from starlette.testclient import TestClient

from ledger.exports.documents.kinds import PaperKind


@pytest.mark.resting
def test_no_paper_exists_before_its_office_did(review):
    client = TestClient(review.app)
    headers = {"Authorization": f"Bearer {review.people.token('p-truong')}"}
    asked = {"format": "docx", "valid_on": "2000-01-01"}
    found = {
        (kind.value, about): client.get(
            f"/v1/seasons/2024/papers/{kind.value}/{about}", params=asked, headers=headers
        ).status_code
        for kind in PaperKind
        for about in ("PX03", "C1", "HD", "KHONG-CO")
    }
    assert {key: status for key, status in found.items() if status != 404} == {}
