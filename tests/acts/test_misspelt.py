"""Codes that name nothing: whoever misspells one is told so, and nothing is recorded."""

from datetime import date

import pytest

from ledger.kernel.refusals import Refused
from tests.acts.conftest import (
    COUNCIL,
    DISTRICT,
    FIRST,
    HEAD,
    INSPECTORATE,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
    member,
)

CLUSTER = {"season": "2024", "cluster": "C1"}


def refused(office, act, by, way, says, under, /, **given):
    """Expect one fault, of this part of the request, that names what was misspelt."""
    answer = office.refused(Refused, act, by, **given)
    assert [("/".join(map(str, e.path)), e.under) for e in answer.errors] == [(way, under)]
    assert says in answer.says
    return answer


@pytest.mark.clause("A.I.3")
def test_a_unit_that_is_none_is_not_taken_for_a_guest_of_the_meeting(office):
    given = {"season": "2024", "meeting": "H1", "kind": "PREPARATORY", "chair": UNITS[1],
             "cluster": "C1"}  # fmt: skip
    came = [UNITS[1], UNITS[2], "PX3"]
    refused(office, "meeting.hold", HEAD, "present/2", "không có đơn vị, cơ quan PX3", "A.I.3",
            present=came, **given)  # fmt: skip
    office.put("meeting.hold", HEAD, present=[*came[:2], "PNV"], **given)


@pytest.mark.clause("A.I.3")
def test_a_disagreement_is_about_a_criterion_that_there_is(office):
    office.submitted(A)
    given = {"code": "YK1", "kind": "SCORE", "unit": A, "reason": "chấm thiếu", **CLUSTER}
    refused(office, "dispute.raise", member(A), "criterion", "không có tiêu chí I.9", "A.I.3",
            criterion="I.9", claimed="500", **given)  # fmt: skip
    office.put("dispute.raise", member(A), criterion="I.1", claimed="390", **given)


@pytest.mark.clause("B.III.1.2-4")
@pytest.mark.parametrize(
    ("act", "more"),
    [
        ("conduct.open-inspection", {"signs_of_violation": True}),
        ("matter.open", {"kind": "COMPLAINT_VERIFIED"}),
    ],
)
def test_an_office_is_named_by_its_code_or_in_words(office, act, more):
    refused(office, act, INSPECTORATE, "body", "không có cơ quan UBKTT", "B.III.1.2-4",
            code="V1", body="UBKTT", **more, **office.of(A))  # fmt: skip
    office.put(act, INSPECTORATE, code="V1", body="TTQ", **more, **office.of(A))
    office.put(act, INSPECTORATE, code="V2", body="Kiểm toán Nhà nước", **more, **office.of(A))


@pytest.mark.clause("C.4")
def test_a_rating_is_by_an_office_that_there_is(office):
    given = {"season": "2024", "organisation": f"DB-{A}", "as_of": date(2024, 11, 30),
             "status": "OFFICIAL", "level": "GOOD", "document": PAPER}  # fmt: skip
    refused(office, "party-rating.record", PARTY, "rated_by", "không có cơ quan QUY", "C.4",
            rated_by="QUY", **given)  # fmt: skip
    office.put("party-rating.record", PARTY, rated_by="QU", **given)


@pytest.mark.clause("B.III.3")
def test_a_file_holds_and_lacks_papers_that_the_annual_guidance_asks_for(office):
    of = {"level": "CITY_FLAG", **office.of(A)}
    office.put("award.receive-file", STANDING, items=["XX"], **of)  # nothing is asked for yet
    asked = [{"code": "BC", "name": "Báo cáo thành tích"}, {"code": "BB", "name": "Biên bản"}]
    office.put("guidance.issue", DISTRICT, season="2024", dossier_items=asked, document=PAPER)
    says = "không có giấy tờ XX trong hướng dẫn hằng năm; hướng dẫn có: BC (Báo cáo thành tích)"
    refused(office, "award.receive-file", STANDING, "items/1", says, "B.III.3",
            items=["BC", "XX"], **of)  # fmt: skip
    office.put("award.receive-file", STANDING, items=["BC"], **of)
    refused(office, "award.find-file-incomplete", STANDING, "missing/0", says, "B.III.3",
            missing=["XX"], **of)  # fmt: skip
    office.put("award.find-file-incomplete", STANDING, missing=["BB", "chữ ký"], **of)


@pytest.mark.clause("B.III.1.1")
def test_a_standard_is_cited_as_the_law_has_it(office):
    given = {"level": "CITY_FLAG", "document": PAPER, **office.of(A)}
    refused(office, "award.find-standards", COUNCIL, "standards/0/standard",
            "không có tiêu chuẩn TC1", "B.III.1.1", standards=[{"standard": "TC1", "met": True}],
            **given)  # fmt: skip


@pytest.mark.clause("B.I")
def test_a_criterion_is_scored_by_an_office_that_there_is(office):
    given = {"season": "2024", "cluster": "C1", "group": "G2", "units": [A], "bonus_inside": True}
    row = {"code": "I", "name": "Mục", "max": "1000", "type": "graded"}
    refused(office, "criteria.issue", HEAD, "criteria/0", "không có đơn vị, cơ quan VPP", "B.I",
            criteria=[{**row, "scored_by": "VPP"}], **given)  # fmt: skip
    office.put("criteria.issue", HEAD, FIRST, criteria=[{**row, "scored_by": "VP"}], **given)
