"""With `--lang en`, the commands that find and repair tampering speak English."""

import pytest

from tests.cli.english import vietnamese_lines
from tests.forgery.conftest import SOUND
from tests.forgery.forgeries import CARD, FORGERIES


@pytest.fixture
def run(place, thidua):
    def run(*words, status=0):
        ended, *printed = thidua(place, "--lang", "en", *words)
        assert (ended, vietnamese_lines("".join(printed))) == (status, []), printed
        return "".join(printed)

    return run


@pytest.mark.parametrize("name", FORGERIES)
def test_tampering_is_found_and_repaired_in_english(place, run, backup, name):
    forgery = FORGERIES[name]
    forgery.commit(place.owner)
    assert "TAMPERED WITH" in run("verify", "--all", status=1)
    if forgery.in_events:
        assert "thidua repair" in run("rebuild", status=2)
    assert "Next: " in run("repair", backup)
    assert "Rebuilt up to event" in run("rebuild")
    assert "VALID" in run("verify", status=SOUND)


def test_a_loss_is_accepted_in_english(place, run, backup):
    FORGERIES["event"].commit(place.owner)
    assert "either a backup file or" in run("repair", status=2)
    assert "not made by «thidua backup»" in run("repair", __file__, status=2)
    assert "Cannot read" in run("repair", backup.with_name("absent"), status=2)
    assert CARD in run("repair", "--accept-loss", "7", "--reason", "Minutes 5", status=2)
    assert "not what was signed" in run("repair", "--accept-loss", CARD, "--reason", "Minutes 5")
    assert "WARNING: Data was tampered with and lost" in run("rebuild")
