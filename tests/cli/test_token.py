"""`thidua token` where the demo's tokens are not believed."""

import sys

import pytest

from ledger import cli
from ledger.accounts.local_accounts import LOCAL


@pytest.mark.parametrize(
    "given",
    [{"THIDUA_ISSUER": LOCAL}, {"THIDUA_CLIENT_ID": "so-cai"}],
    ids=["passwords only", "settings that do not fit"],
)
def test_where_no_token_can_be_made_the_command_says_why(monkeypatch, capsys, tmp_path, given):
    for name, value in {**given, "THIDUA_DATA": str(tmp_path)}.items():
        monkeypatch.setenv(name, value)
    monkeypatch.setattr(sys, "argv", ["thidua", "token", "p-001"])
    with pytest.raises(SystemExit) as ended:
        cli.main()
    said = capsys.readouterr()
    assert (ended.value.code, said.out) == (2, "")
    assert "THIDUA_ISSUER" in said.err
