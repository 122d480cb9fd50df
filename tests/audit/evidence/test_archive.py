"""The verifier over a case's archive, whose index is written as every release wrote it."""

import pytest

from ledger.audit.evidence.zip import pack_zip
from tests.audit.evidence.synthetic import told
from tests.audit.evidence.test_verifier import restated

FILE = "goi-chung-cu-13.zip"
FIGURE = f"- Điểm sau | khi đổi | 470,25 | sự kiện số 6 | {FILE}"
OTHERS = (
    f"- Việc đã ghi | sự kiện số 2 | {FILE}",
    "- Trung vị | 1.001,50 | tính ra từ sổ",
    "- Việc đã ghi | sự kiện số 99 | không gói nào chứng minh, vì ở ngoài năm thi đua này",
)


@pytest.fixture(scope="module")
def sound():
    world, made = told()
    return world, world.bundle(made)


def archive(bundles, *lines):
    index = "\r\n".join(("MỤC LỤC BỘ CHỨNG CỨ", "", "1. Tổng điểm", *lines, ""))
    return pack_zip({**bundles, "verify.py": b"", "muc-luc.txt": index.encode("utf-8-sig")})


def figures(findings):
    return [one.says for one in findings.found if one.where == "số liệu"]


def test_it_prints_the_figures_that_stand_in_their_events_and_counts_the_rest(sound):
    world, bundle = sound
    found = world.check(archive({FILE: bundle}, FIGURE, *OTHERS))
    assert found.code == 0
    (figure,) = figures(found)
    assert figure.startswith("Điểm sau | khi đổi = 470,25 (sự kiện 6, scorecard/")
    assert figure.endswith(": after I)")
    assert "1 số liệu và 1 việc đã ghi được chứng minh; 2 dòng không" in found.text()


@pytest.mark.parametrize(
    ("old", "new"), [("470,25", "470,26"), ("số 6", "số 2"), ("số 6", "số 99"), ("-13", "-14")]
)
def test_an_index_that_says_something_else_than_the_bundles_is_tampered(sound, old, new):
    world, bundle = sound
    found = world.check(archive({FILE: bundle}, FIGURE.replace(old, new)))
    assert (found.code, figures(found)) == (1, [])


def test_a_figure_with_dots_that_are_not_between_thousands_is_not_proven(sound):
    world, bundle = sound
    found = world.check(archive({FILE: bundle}, FIGURE.replace("470,25", "4.70,25")))
    assert figures(found) == []


def test_a_bundle_that_is_not_valid_proves_no_figure_and_is_named(sound):
    world, bundle = sound
    edited = restated(bundle, "events/000006.state", before="479.00")
    for content, code in ((edited, 1), (b"PK", 2), (archive({FILE: bundle}, FIGURE), 2)):
        found = world.check(archive({FILE: content}, FIGURE))
        assert (found.code, figures(found)) == (code, [])
        assert f"{code} {FILE}, " in found.text()


def test_an_archive_without_bundles_proves_nothing(sound):
    assert sound[0].check(archive({}, OTHERS[1])).code == 2
