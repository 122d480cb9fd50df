"""An inspection that is entered twice does not defer its unit in silence."""

from datetime import date

from tests.acts.conftest import INSPECTORATE, PAPER, A


def test_the_second_entry_names_the_first_and_a_conclusion_names_what_is_open(office):
    def put(act, **given):
        return office.put(f"conduct.{act}", INSPECTORATE, date(2024, 9, 5), **office.of(A), **given)

    first, second = (
        put("open-inspection", code=code, body=body, signs_of_violation=True)
        for code, body in (("TT1", "Thanh tra quận"), ("TT2", "thanh tra quan"))
    )
    assert not first.notices
    assert any("Đã có cuộc TT1" in notice for notice in second.notices)

    clean = {"outcome": "CLEAN", "document": PAPER}
    [notice] = put("conclude-inspection", inspection="TT1", **clean).notices
    assert "còn cuộc TT2" in notice
    assert f"sự kiện số {second.position}" in notice
    last = put("conclude-inspection", inspection="TT2", **clean)
    assert not any("còn cuộc" in notice for notice in last.notices)
