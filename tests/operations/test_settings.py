"""Settings are given by their variables or, in a program, by the names of their fields."""

from ledger.settings import Settings


def test_a_field_is_given_by_its_name_but_never_read_from_a_variable_of_that_name(
    tmp_path, monkeypatch
):
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path / "other"))
    monkeypatch.delenv("THIDUA_DEMO", raising=False)
    monkeypatch.setenv("DEMO", "1")
    settings = Settings(data=tmp_path, THIDUA_WORKERS=3)
    assert (settings.data, settings.workers, settings.demo) == (tmp_path, 3, False)
