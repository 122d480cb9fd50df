"""Under an office's own regulation the standing body records one table for many clusters."""

from datetime import date
from types import SimpleNamespace

import pytest

from api.desk.correcting.refilling import refill_form
from ledger.acts.act import ACTIONS
from ledger.acts.rights import FOR_ANYBODY
from ledger.desk.forms.choices import Choices
from ledger.kernel.refusals import Refused
from tests.acts.conftest import CRITERIA, DEPUTY, HEAD, PAPER, STANDING, UNITS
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


def test_the_form_names_the_head_and_a_deputy_who_has_a_delegation(office):
    ward, place = under(office.stand, WARD, None), {"season": SEASON, "cluster": "C1"}

    def offered():
        return {*Choices(ward.stand.ledger, STANDING, ACTIONS[ACT], place).names("behalf")}

    assert offered() == {HEAD.body, "UBQ", "HD"}
    ward.put(
        "cluster.delegate", HEAD, FIRST, cluster="C1", deputy=DEPUTY.body, scope="Tiêu chí",
        from_day=FIRST, to_day=date(2026, 12, 31), season=SEASON, document=PAPER,
    )  # fmt: skip
    assert offered() == {HEAD.body, DEPUTY.body, "UBQ", "HD"}
    table = {"group": "CHUNG", "criteria": CRITERIA, "document": PAPER, **place}
    (issued,) = ward.put(ACT, STANDING, on_behalf_of=DEPUTY.body, **table).events
    assert (issued.author.body, issued.author.role) == (DEPUTY.body, "DEPUTY")


def test_the_correction_of_a_table_without_a_paper_does_not_name_the_head(office):
    ward = under(office.stand, WARD, None)
    table = {"season": SEASON, "cluster": "C1", "group": "CHUNG", "criteria": CRITERIA}
    events = ward.put(ACT, STANDING, **table).events
    hat = SimpleNamespace(actor=STANDING, rights=lambda _: [FOR_ANYBODY])
    assert events[0].on_behalf_of == HEAD.body
    typed = refill_form(ward.stand.ledger, hat, ACTIONS[ACT], events).typed
    assert not dict(typed).get("on_behalf_of")
