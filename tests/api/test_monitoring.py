"""Monitoring: who may see how the service is, and what its administrator reads."""

import logging
from types import SimpleNamespace

from api.incidents import Incidents, reporting_to
from api.main import NEW_KEYS, _stale_key_incident

SECRET = "bi-mat-cua-giam-sat"


def test_metrics_are_for_the_monitoring_program_and_administrators(fresh):
    fresh.app.state.monitor_secret = SECRET
    try:
        asked = {
            who: fresh.client.get("/metrics", headers=headers).status_code
            for who, headers in {
                "stranger": {},
                "wrong secret": {"Authorization": "Bearer bi-mat-khac"},
                "monitor": {"Authorization": f"Bearer {SECRET}"},
                "inspector": fresh.bearer("p-thanhtra"),
            }.items()
        }
    finally:
        fresh.app.state.monitor_secret = None
    assert asked == {"stranger": 401, "wrong secret": 401, "monitor": 200, "inspector": 403}


def test_what_a_library_logs_is_written_once_and_filled_in(capsys):
    with Incidents() as incidents, reporting_to(incidents):
        logging.getLogger("thu-vien").warning("không gửi được: %r", "đầy")
        logging.getLogger("thu-vien").warning("%s đã đóng", "cổng")
        logging.getLogger("thu-vien").warning("hết chỗ")
    said = [line.partition("sự cố, ")[2] for line in capsys.readouterr().err.splitlines()]
    assert said == [
        "thu-vien: không gửi được: 'đầy'",
        "thu-vien: cổng đã đóng",
        "thu-vien: hết chỗ",
    ]


def test_no_text_in_an_incident_passes_for_an_entry_of_the_log(capsys):
    entry = "2024-12-23T08:00:00+07:00 đã hết, sự cố"
    with Incidents() as incidents:
        incidents.report(f"tên\n{entry}", lambda: f"\x1b[2Klỗi\n{entry}")
    written = capsys.readouterr().err
    assert (written.count(entry), f"\n{entry}" in written, "\x1b" in written) == (2, False, False)


def test_keys_that_lag_are_told_until_newer_ones_are_there():
    people = SimpleNamespace(issuers=[SimpleNamespace(lagging=lambda: "trả lời 502")])
    assert _stale_key_incident(people) == {
        NEW_KEYS: "không lấy được khóa mới, dùng tiếp bộ khóa cũ: trả lời 502"
    }
    people.issuers[0].lagging = lambda: None
    assert _stale_key_incident(people) == {}
