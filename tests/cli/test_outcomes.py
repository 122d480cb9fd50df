"""`thidua outcomes`: who gained and who lost, on the command line."""

import re
import sys

from tests.acts.conftest import HEAD, PAPER, UNITS, A, Office, with_office
from tests.conftest import standing


def test_of_an_act_on_many_units_each_gets_its_own_row_with_reason_and_effect(
    thidua, postgres, template, monkeypatch
):
    with standing(postgres, with_office(postgres, template)) as stand:
        office, cuts = Office(stand), {A: "300", UNITS[3]: "379"}
        for unit in cuts:
            office.reviewing(unit)
        office.put(
            "cluster.adjust", HEAD, season="2024", cluster="C1", reason="Báo cáo chậm",
            lines=[{"unit": u, "criterion": "I.1", "points": p, "seen": "380"} for u, p in cuts.items()],
            documents=[PAPER],
        )  # fmt: skip
        status, printed, _ = thidua(office, "outcomes", "2024", "--all")
        since_notice = thidua(office, "outcomes", "2024", "--since", "notice")[1]
        monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
        brief = thidua(office, "outcomes", "2024")[1]
    act = printed.rpartition("\n  · ")[2]
    assert (status, "379,00" in printed, "380,00 → 300,00" in act) == (0, False, True)
    assert re.search(r"Việc quyết định \(sự kiện \d+\)\. Nếu không có việc này", printed)
    assert re.search(
        r"(?s)Do: Cụm trưởng.*Lý do: Báo cáo chậm\n.*Hệ quả: đủ điều kiện đến: Cờ", act
    )
    assert brief.startswith("1 đơn vị được hoặc mất so với lúc có điểm lần đầu")
    assert re.search(r"điểm: 947,50 → 867,50.*→ 300,00.*Cụm trưởng", " ".join(brief.split()))
    assert re.fullmatch(rf"Mất: .*{A}\.", brief.splitlines()[1])
    assert printed.splitlines()[:2] == brief.splitlines()[:2]
    claim = r"Nếu không có việc này – điểm: 867,50 → 947,50; .*→ Cờ [^;]*\(chờ thông tin\)"
    assert re.search(claim, " ".join(brief.split()))
    assert since_notice.startswith("Không đơn vị nào")
