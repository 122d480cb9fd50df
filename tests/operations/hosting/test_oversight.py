"""The province witnesses every ledger, and its reporting database follows those that agree."""

import sys
from contextlib import closing
from dataclasses import replace
from types import SimpleNamespace

import pytest
from starlette.testclient import TestClient

from ledger import cli
from ledger.log.alarm import CannotRun
from ledger.log.appointment import Appointment
from ledger.log.serving import witness_app
from ledger.log.view import Proven
from ledger.log.witness import Witness
from ledger.operations.bootstrap import (
    addresses,
    keyring,
    log_view,
    open_ledger,
    open_log,
    posix_seconds,
)
from ledger.operations.hosting.adding import add_ledger
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.keys import ED25519
from ledger.proofs.merkle.note import Note, sign
from ledger.proofs.merkle.witnessing import AddCheckpoint
from ledger.proofs.signing.keys import SigningKey
from ledger.questions.inspecting.proof import ProofTold, proof_line, proof_view
from tests import server
from tests.exports.reporting.reading import ask
from tests.log.logged import LOG, WITNESS, roll_back
from tests.log.trees import served

CALLED = "Sở Nội vụ tỉnh Mẫu"
INVITED = Appointment("http://testserver", WITNESS.vkey, "bi-mat", CALLED)
ADMIN = ("--as", "p-quantri:VP:ADMIN")


def witness_in(directory, said):
    Witness.begin(file := directory / "witness.sqlite")
    return witness_app(Witness(file, WITNESS, [], posix_seconds, said.append), lambda: "bi-mat")


@pytest.fixture
def thidua(wards, monkeypatch, capsys):
    """Run a command on the register; return what it printed, if it ends with the status."""
    monkeypatch.setenv("THIDUA_LEDGERS", str(wards.directory))
    monkeypatch.setenv("DATABASE_URL", wards.server)

    def run(*words, status=0):
        monkeypatch.setattr(sys, "argv", ["thidua", *map(str, words)])
        with pytest.raises(SystemExit) as ended:
            cli.main()
        printed = "".join(capsys.readouterr())
        assert (ended.value.code or 0) == status, printed
        return printed

    return run


def test_an_introduced_log_keeps_its_key(tmp_path):
    said, other = [], SigningKey.new(LOG.name, ED25519)

    def offered(key, introduced=None, by=INVITED):
        text = Checkpoint(key.name, 1, bytes(32)).text()
        request = AddCheckpoint(0, (), Note(text, (sign(text, key.signer, key.sign),)))
        address = f"{by.address_for((introduced or key).vkey)}/add-checkpoint"
        witness = TestClient(witness_in(tmp_path, said))  # one that has started again
        return witness.post(address, content=request.text()).status_code

    assert offered(LOG, by=replace(INVITED, secret="khac")) == 403
    assert offered(other, LOG) == 403
    assert offered(LOG.derived_for("xa-khac.example.vn/so"), LOG) == 404
    assert said == []
    assert offered(LOG) == 200
    assert offered(other) == 403
    assert offered(LOG) == 409  # its key holds; the witness is no longer at size 0
    assert [line.split(",")[0] for line in said] == [
        f"bắt đầu làm chứng cho nhật ký {LOG.vkey}",
        "BÁO ĐỘNG",
    ]


def test_all_faults_of_an_appointment_are_told_at_once():
    assert Appointment.parse(INVITED.text().encode(), "tệp") == INVITED
    with pytest.raises(CannotRun, match=r"địa chỉ.*key.*--called"):
        Appointment("10.0.0.40", LOG.vkey, "bi-mat", "Sở\nquorum none")
    with pytest.raises(CannotRun, match="không phải tệp"):
        Appointment.parse(INVITED.text().replace("false", '"false"').encode(), "tệp")


def shown(settings):
    """Let the log run once, and return what pages say of the ledger's last event."""
    with addresses(settings, there=True) as where:
        open_log(settings, where.service, keyring(settings)).catch_up()
        with closing(open_ledger(where.service, None, pool=1, log=log_view(settings))) as ledger:
            return proof_line(proof_view(ledger, ledger.journal.head()[0]))


def test_a_checkpoint_without_a_cosignature_is_not_called_confirmed():
    proof = ProofTold(position=1, state=Proven.WITNESSED, says="", size=1)
    assert proof_line(proof) == "Sổ chưa có xác nhận độc lập"


@pytest.mark.resting
def test_one_command_has_all_ledgers_witnessed_and_later_ones_too(wards, thidua, tmp_path):
    file, said = tmp_path / "loi-moi", []
    thidua("--ledger", "an", "init", "p-quantri:VP")
    assert shown(wards.settings_of("an")) == "Sổ chưa có xác nhận độc lập"
    with served(witness_in(tmp_path, said)) as address:
        file.write_text(replace(INVITED, address=address, secret="cu").text())
        assert "tệp đã cũ" in thidua("ledgers", "witness", file, status=2)
        assert wards.settings_of("an").witness is None

        file.write_text(replace(INVITED, address=address).text())
        thidua("ledgers", "witness", file)
        assert len(said) == 1  # the other ledger is empty
        same = f"Sổ đã được {CALLED} xác nhận; đây cũng là nơi vận hành sổ"
        assert shown(wards.settings_of("an")) == same
        later = add_ledger(wards, "cat")
        thidua("--ledger", "cat", "init", "p-quantri:VP")
        assert shown(later) == same

        file.write_text(replace(INVITED, address=address, independent=True).text())
        thidua("ledgers", "witness", file)
        assert shown(later) == f"Sổ đã được {CALLED} xác nhận"
        assert b"bi-mat" not in log_view(later).policy_text()

        thidua("--ledger", "an", "reports", "agree", *ADMIN)
        an = wards.settings_of("an")
        shown(an)
        with addresses(an, there=True) as where:
            roll_back(SimpleNamespace(stand=where), log_view(an).size() - 1)
        thidua("--ledger", "an", "log", "succeed", *ADMIN, "--reason", "mất", "--document", "12/BB")
        assert shown(an) == f"Sổ đã được {CALLED} xác nhận"
        assert "nhật ký nối tiếp" in said[-1]
    thidua("--ledger", "cat", "reports", "agree", *ADMIN)
    assert shown(later) == "Số liệu mới nhất chưa được chứng thực"


def test_rows_are_in_the_shared_database_only_while_the_ledger_agrees(wards, thidua, monkeypatch):
    with server.database(wards.server) as owner:

        def copied():
            for name in ("an", "binh"):
                thidua("--ledger", name, "reports", "run")
            logs = "select log from reports.sources union all select application_name from reports.tracking"
            return [log.partition(".")[0] for (log,) in ask(owner, logs)]

        monkeypatch.setenv("THIDUA_REPORTS_OWNER_URL", owner)
        for name in ("an", "binh"):
            thidua("--ledger", name, "init", "p-quantri:VP")
            thidua("ledgers", "reports")
        thidua("ledgers", "add", "cat")
        assert ask(owner, "select count(*) from reports.writers") == [(3,)]
        assert copied() == []
        for _ in range(2):
            thidua("--ledger", "an", "reports", "agree", *ADMIN)
            assert copied() == ["an", "an"]
            thidua("--ledger", "an", "reports", "withdraw", *ADMIN)
            assert copied() == []
        assert "từ trước" in thidua("--ledger", "an", "reports", "withdraw", *ADMIN, status=1)
