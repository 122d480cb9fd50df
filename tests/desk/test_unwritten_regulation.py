"""An office without a regulation uses a template, and the ledger invents no paper for it."""

import pytest

from ledger.exports.documents.legal_basis import legal_basis
from ledger.regulation_files.copies import examples
from tests.acts.conftest import STANDING
from tests.pages.clerk import Clerk


@pytest.mark.parametrize("example", examples())
def test_a_template_is_taken_without_number_day_or_file(office, at_desk, example):
    browser = at_desk(STANDING.person)
    review = browser.send("/desk/PNV:STANDING_BODY/regulations", _unwritten=example)
    (clerk := Clerk(browser.client)).open(review.response.url.path)
    assert not clerk.named("document.printed")
    clerk.press("Kiểm tra và ban hành")
    assert "Tạm dùng «Quy chế mẫu»" in clerk.press("Ghi vào sổ")
    issued = browser.ledger.journal.at(browser.recorded)
    paper = issued.facts.document
    assert (paper.number, paper.date, paper.file) == (None, None, None)
    assert issued.facts.placeholder_fields == {"document"}
    rules = browser.ledger.regulations.by_id(issued.stream.rpartition("/")[2])
    assert legal_basis(rules) == [
        "Căn cứ «Quy chế mẫu» (tạm dùng theo mẫu, cơ quan chưa có văn bản);"
    ]
    assert not rules.deadlines
    assert not any(award.before for award in rules.awards)
