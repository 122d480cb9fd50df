"""The papers of the small season that the pages are tested on; tests only read it."""

import pytest

from ledger.exports.documents.document_builder import DocumentBuilder
from ledger.exports.documents.office import OfficeSettings
from tests.pages.conftest import told  # noqa: F401 — a fixture

OFFICE = OfficeSettings(symbol="CTĐ", place="Mẫu", signer="Nguyễn Văn Mẫu")


@pytest.fixture
def drawing(told):  # noqa: F811
    """Draws the papers of the season as it is at its end, for an office that typed something."""
    return DocumentBuilder(told.ledger, "2024", lambda _: OFFICE)
