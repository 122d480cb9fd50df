"""The commands on reprimands, on the furnished office with a paper that cost points."""

import json
import re

from tests.api.reprimanded import DOUBLE, reprimanded
from tests.cli.english import vietnamese_in


def test_a_paper_is_said_with_what_it_moved_and_whose_turn_it_is(thidua, review):
    applied = reprimanded(review)
    _, before, _ = thidua(review, "reprimands", "2024", "--as-of", str(applied - 1))
    assert "chưa áp dụng; cụm trưởng, khối trưởng xử lý" in before
    _, now, _ = thidua(review, "reprimands", "2024", "--unit", "PX03")
    assert "Số 12/UBND-VP: đã áp dụng" in now
    assert f"P.1: −2,00 → −5,00; cụm, khối trưởng hoặc phó (sự kiện {applied})" in now


def test_the_double_effect_prints_the_body_of_its_route_and_says_it_otherwise(thidua, review):
    applied = reprimanded(review)
    words = ["double-effect", "2024", "PX03", "2024-11", "VB1"]
    status, printed, complained = thidua(review, *words, "--json")
    assert (status, complained) == (0, "")
    assert json.loads(printed) == review.get(DOUBLE).json()
    _, said, _ = thidua(review, *words, "--shortcoming", "PUBLIC_INDIGNATION")
    assert "Số 12/UBND-VP đã trừ 3,00 điểm của đơn vị; kết luận vụ việc gây bức xúc" in said
    assert f"−2,00 → −5,00; cụm, khối trưởng hoặc phó (sự kiện {applied})" in said
    assert "đề nghị Cờ thi đua của Chính phủ, được xét: " in said
    assert "_MERIT" not in said


def test_a_reprimand_is_told_in_english_with_codes_that_can_be_given_back(thidua, review):
    reprimanded(review)
    _, papers, _ = thidua(review, "--lang", "en", "reprimands", "2024", "--unit", "PX03")
    (codes,) = re.findall(r"batch (\S+), code (\S+)", papers)
    status, effect, _ = thidua(review, "--lang", "en", "double-effect", "2024", "PX03", *codes)
    assert status == 0
    assert "has cost the unit 3.00 points; a finding of a shortcoming would " in effect
    assert vietnamese_in(papers + effect, review.ledger) == []
