"""A load of season files is taken back in one act."""

from datetime import date

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.importing.season_files import season_load
from tests.importing.season_files.office import OFFICER

DECLARE = "event.declare-error"


def test_files_whose_load_was_taken_back_are_loaded_again_once(founded, directory):
    ledger, files, day = founded.ledger, directory(), date(2024, 12, 5)
    first = season_load(ledger, files, by=OFFICER, on=day).events
    whole = ACTIONS[DECLARE].body(reason="nhầm", along="ACT")
    put(ledger, DECLARE, {"position": first[0].position}, whole, by=OFFICER)
    second = season_load(ledger, files, by=OFFICER, on=day)
    assert (second.again, len(second.events)) == (False, len(first))
    assert season_load(ledger, files, by=OFFICER, on=day).again
