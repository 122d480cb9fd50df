"""Bundles with corrections or late papers pass the verifier."""

import json

import pytest

from ledger.audit.evidence.bundle import bundle
from ledger.audit.evidence.zip import unpack_zip
from tests.acts.conftest import INSPECTOR, PAPER, PARTY, UNITS, A
from tests.acts.late_clerk import Clerk, Paper, december
from tests.acts.typed_year import B, TypedYear
from tests.audit.evidence.published import Log
from tests.audit.evidence.standalone import verified_alone
from tests.desk.conftest import office, stand  # noqa: F401 — fixtures


@pytest.fixture
def accepted(office, tmp_path):  # noqa: F811
    """Make a bundle, put it to the verifier, and return its parts."""
    log = Log(office.stand, tmp_path / "log")

    def verified(says="SỬA SAI bởi", never=(), **about):
        made = office.put(
            "evidence-bundle.make", INSPECTOR, season="2024", reason="thanh tra", **about
        )
        log.publish()
        data = bundle(office.stand.ledger, made.position)
        printed = verified_alone(data, tmp_path, "--account")
        assert says in printed
        assert not [word for word in never if word in printed.lower()], printed
        return unpack_zip(data)

    return verified


def test_a_figure_a_day_a_decision_a_disagreement_and_a_unit_are_mended(office, accepted):  # noqa: F811
    year = TypedYear(office).verified().heard().granted()
    year.mend("cut", points="112.5")
    year.mend("sheet", day=3)
    year.mend("grant", document={"printed": "QĐ 21/QĐ-UBND\n  - Dòng giả"})
    year.mend("dispute", day=23)
    accepted(dispute="YK", events=[year.position("grant")], never=["\n  - dòng giả"])
    year.mend("cut", unit=B)
    accepted(unit=A)
    # The cut on B's card replaces events on A's.
    assert f"scorecard/2024/{A}" in json.loads(accepted(unit=B)["manifest.json"])["streams"]


def test_a_grant_and_a_rating_are_moved_to_other_units(office, accepted):  # noqa: F811
    year, other = TypedYear(office).verified().granted(), UNITS[4]
    year.mend("cut", points="111")
    year.mend("grant", unit=other)
    year.mend("rating", organisation=f"DB-{other}")
    accepted(unit=A)


def test_of_two_ratings_the_later_still_counts_when_the_older_is_mended(office, accepted):  # noqa: F811
    year = TypedYear(office).verified()
    office.put(
        "party-rating.certify-coverage",
        PARTY,
        season="2024",
        organisation=f"DB-{B}",
        units=[A],
        certified_by="Quận ủy",
        document=PAPER,
    )
    before = office.eligibility(A, "CITY_FLAG")
    year.mend("rating", level="NOT_COMPLETED")
    accepted(unit=A)
    assert office.eligibility(A, "CITY_FLAG") == before


@pytest.mark.parametrize("keep_agreed", [True, False])
def test_a_late_paper_is_told_as_late_and_as_no_mistake(office, accepted, keep_agreed):  # noqa: F811
    """The review takes the opening from a later step, and both late papers go behind the lock."""
    review = Paper("review", december(2), {(A, "I.1"): "-10"})
    small = Paper("deduction", december(3), {(A, "P.1"): "-2"}, "VB1")
    large = Paper("deduction", december(9), {(A, "P.1"): "-5"}, "VB2")
    minutes = Paper("preparatory", december(10))
    clerk = Clerk(office, [large, minutes])
    clerk.type(large)
    clerk.type(minutes)
    clerk.papers += review, small
    for late in (small, review):
        clerk.type(late, keep_agreed=keep_agreed)
    accepted("GHI MUỘN", never=("sửa sai bởi", "khi sửa sai", "đã sửa", "ghi nhầm"), unit=A)
