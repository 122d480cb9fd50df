"""Under an office's own regulation the standing body records one table for many clusters."""

from datetime import date

import pytest

from ledger.kernel.refusals import Refused
from tests.acts.conftest import CRITERIA, HEAD, PAPER, STANDING, UNITS
from tests.regulations.ward import SEASON, WARD, under

ACT, FIRST = "criteria.issue", date(2026, 1, 1)


@pytest.mark.parametrize(
    ("paper", "named", "whose"),
    [
        (None, None, ("UBQ", "DISTRICT")),
        ("Hướng dẫn số 2/HD-HĐTĐKT", None, ("HD", "COUNCIL")),
        ("Nghị quyết số 2/NQ-HĐND", None, (None, None)),
        ("Hướng dẫn số 2/HD-HĐTĐKT", "UBQ", ("UBQ", "DISTRICT")),
        (None, "HD", ("HD", "COUNCIL")),
    ],
)
def test_it_goes_to_each_cluster_without_a_table_in_its_issuers_name(office, paper, named, whose):
    ward = under(office.stand, WARD, None)
    for cluster in ("C2", "C3"):
        ward.put(
            "cluster.establish", STANDING, code=cluster, name=f"Khối {cluster}", kind="KHOI",
            council="HD", from_day=FIRST, document=PAPER,
        )  # fmt: skip
        unit = f"DV-{cluster}"
        ward.put("unit.register", STANDING, code=unit, name=f"Tổ {cluster}", from_day=FIRST)
        ward.put(
            "cluster.admit", STANDING, cluster=cluster, unit=unit, from_day=FIRST, document=PAPER
        )
    table = {"season": SEASON, "group": "CHUNG", "criteria": CRITERIA}
    ward.put(ACT, STANDING, cluster="C3", **table)

    for_all = table | {"cluster": "C1", "all_clusters": True}
    assert "chỉ Thường trực" in str(ward.refused(Refused, ACT, HEAD, **for_all))
    assert "không nêu riêng" in str(
        ward.refused(Refused, ACT, STANDING, units=UNITS[:1], **for_all)
    )
    ward.refused(Refused, ACT, STANDING, **(for_all | {"criteria": CRITERIA[:2]}))
    document = paper and {"printed": paper}
    events = ward.put(ACT, STANDING, document=document, on_behalf_of=named, **for_all).events
    assert [(event.stream, event.on_behalf_of, event.represented) for event in events] == [
        (f"criteria/{SEASON}/C1/CHUNG", *whose),
        (f"criteria/{SEASON}/C2/CHUNG", *whose),
    ]
