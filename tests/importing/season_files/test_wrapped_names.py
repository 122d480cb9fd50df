"""Names in a season's files whose cells were wrapped with Alt+Enter."""

from tests.importing.season_files import office
from tests.importing.season_files.test_loading import load


def test_a_name_that_is_wrapped_in_its_cell_is_recorded_on_one_line(founded, directory):
    units = office.UNITS.replace("UBND phường Mẫu 01", '"UBND phường\nMẫu 01"')
    load(founded, directory(units=units))
    with founded.ledger.glancing() as connection:
        stored = connection.execute("select name from reading.unit where unit = 'PX01'").fetchone()
    assert stored == ("UBND phường Mẫu 01",)
