"""An office's files can name a regulation that it issued."""

from datetime import date

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.importing.season_files import season_load
from tests.importing.season_files.office import OFFICER, SEASON, faults
from tests.regulations.ward import WARD

ID = "vi-du-phuong-2026"


def test_a_season_is_loaded_under_an_issued_regulation_and_cites_its_clauses(founded, directory):
    files = directory(season=SEASON.replace("ha-dong-2024", ID))
    assert f"không có quy định «{ID}»" in str(faults(founded.ledger, files))
    text = WARD.replace("valid_from = 2026", "valid_from = 2024")
    body = ACTIONS["regulation.issue"].body(text=text, document={"printed": "Quyết định số 5"})
    put(founded.ledger, "regulation.issue", {}, body, by=OFFICER)
    loaded = season_load(founded.ledger, files, by=OFFICER, on=date(2024, 12, 5))
    cited = {e.topic: (e.regulation, e.clause) for e in loaded.events}
    assert cited["criteria.set-issued.v1"] == (ID, "6.1")
    assert {clause for _, clause in cited.values()} <= {None, "3.1", "3.2", "6.1", "7.1"}
