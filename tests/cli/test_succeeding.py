"""A ledger restored from a copy behind its log goes on openly, in a log that follows the old one."""

import re
import shutil
from contextlib import closing

import pytest

from ledger.aggregates.role_binding import RoleBinding
from ledger.kernel.actors import Role
from ledger.log.alarm import Alarm
from ledger.log.restored import RestoreMark, write_restore_mark
from ledger.log.serving import signer_app, witness_app
from ledger.log.signer import Signer
from ledger.log.succession import promise_file_of
from ledger.log.witness import Witness
from ledger.operations import successor_log
from ledger.operations.bootstrap import (
    keyring,
    log_directory,
    log_view,
    open_log,
    own_signer,
    rebuild,
)
from ledger.proofs.signing.promises import Promises
from ledger.questions.inspecting.proof import log_state_view
from ledger.settings import Settings
from tests.api.office import FIRST
from tests.cli.test_guard import put, restored, witnessed_at, written  # noqa: F401 — fixtures
from tests.journal.putting import UNDER
from tests.log.logged import LOG, WITNESS, as_superuser, roll_back
from tests.log.trees import served, submission_only

pytestmark = pytest.mark.slow

INSPECTOR = ("--as", "p-thanhtra:TT:INSPECTOR", "--reason", "thanh tra", "--wait", "0")
ADMIN = ("--as", "p-quantri:TT:ADMIN")
GROUNDS = ("--reason", "hỏng đĩa máy chủ", "--document", "Biên bản 12/BB-VP")
SUCCEED = ("log", "succeed", *ADMIN, *GROUNDS)


class Killed(BaseException):
    """The process ends here."""


@pytest.fixture
def office(written, monkeypatch):  # noqa: F811
    """An office with all its keys on one machine; `before` is in every backup, what came later in none."""
    monkeypatch.setenv("THIDUA_LOG_KEY", LOG.text())
    monkeypatch.setenv("THIDUA_WITNESS_KEY", WITNESS.text())
    written.stand.journal.decide(
        RoleBinding,
        "role/p-quantri",
        lambda r: r.grant("TT", Role.ADMIN, from_day=FIRST),
        under=UNDER,
    )
    written.before = written.head()
    written.logged.record(3)
    written.logged.round()
    return written


def restore(office, to) -> None:
    """Put the whole database back to where it was, as a backup does; the files stay."""
    roll_back(office.logged, to)
    as_superuser(
        office.stand,
        f"delete from ledger.erasable where position > {to}",
        f"delete from ledger.commands where last > {to}",
        "delete from ledger.stream_keys k where not exists"
        " (select from ledger.events e where e.originator_id = k.stream)",
    )
    rebuild(office.stand.owner, [])


def run_log(office) -> None:
    """One round of the log as `thidua serve` runs it."""
    settings = Settings()
    log = open_log(settings, office.stand.service, keyring(settings))
    log.refuse_behind(office.stand.service)
    with log._integrator:
        log.round()


def published(office):
    return log_view(Settings()).published().checkpoint


def test_a_copy_behind_its_log_goes_on_in_a_log_named_after_the_old_one(office, thidua):
    restore(office, office.before)
    assert put(office, thidua)[0] == 2
    status, said, complained = thidua(office, *SUCCEED)
    assert (status, complained) == (0, "")
    assert f"{LOG.name}/tiep.{office.before}." in said
    assert f"thiếu sự kiện số {office.before + 1} đến {office.before + 3} của nhật ký cũ" in said
    assert put(office, thidua)[0] == 0
    run_log(office)
    assert published(office).origin.startswith(f"{LOG.name}/tiep.{office.before}.")
    assert published(office).size == office.before + 2
    office.stand.ledger.log = log_view(Settings())
    told = log_state_view(office.stand.ledger)
    assert (told.origin, told.size) == (published(office).origin, office.before + 2)
    assert f"nối tiếp nhật ký {LOG.name} từ sau sự kiện số {office.before}" in told.says
    status, said, _ = thidua(office, "verify")
    assert (status, "sổ cái đúng" in said) == (0, True), said
    assert f"thiếu sự kiện số {office.before + 1} đến {office.before + 3} của nhật ký cũ" in said
    assert f"người ký có {office.before + 3} sự kiện" in said


def test_a_ledger_that_has_all_that_anybody_has_seen_keeps_its_log(office, thidua):
    status, _, complained = thidua(office, *SUCCEED)
    assert (status, "đi tiếp được, không mở nhật ký mới" in complained) == (1, True)
    assert office.head() == office.before + 3
    office.logged.record()
    assert thidua(office, *SUCCEED)[0] == 1  # more than was signed yet is no reason either
    assert log_directory(Settings()) == office.data / "log"


def test_a_ledger_that_went_on_by_itself_or_was_edited_begins_no_new_log(office, thidua):
    restore(office, office.before)
    office.logged.record(1)
    status, _, complained = thidua(office, *SUCCEED)
    assert (status, "một sổ khác" in complained) == (2, True)
    assert office.head() == office.before + 1


def test_a_checkpoint_that_a_reader_kept_shows_that_a_copy_is_behind(office, thidua, tmp_path):
    kept = tmp_path / "kept"
    kept.write_bytes((office.data / "log" / "public" / "checkpoint").read_bytes())
    shutil.rmtree(office.data / "log")  # the machine is another one: nothing of the log is here
    restore(office, office.before)
    assert thidua(office, *SUCCEED)[0] == 1
    status, said, complained = thidua(office, *SUCCEED, "--seen", kept)
    assert (status, complained) == (0, "")
    assert f"điểm kiểm kept có {office.before + 3} sự kiện" in said
    run_log(office)
    assert thidua(office, "verify", "--pin", kept)[0] == 0


def test_a_witness_that_tells_only_its_size_contradicts_no_copy(office, thidua):
    logged, head = office.logged, office.head()
    with served(submission_only(logged.witness())) as address:
        witnessed_at(logged, f"{address}/w1")
        logged.round()
        write_restore_mark(
            logged.directory, RestoreMark(LOG.name, head, b"r" * 32, "2026-01-02T03:04:05+00:00")
        )
        status, said, complained = thidua(office, *SUCCEED)
    assert (status, complained) == (0, ""), complained
    assert f"{LOG.name}/tiep.{head}." in said


def test_who_is_not_administrator_begins_no_log(office, thidua):
    restore(office, office.before)
    words = ("log", "succeed", "--as", "p-thanhtra:TT:INSPECTOR", *GROUNDS)
    assert thidua(office, *words)[0] == 1
    assert thidua(office, "log", "succeed", *ADMIN)[0] == 1  # no reason, no paper
    assert office.head() == office.before


def test_a_crash_after_the_act_is_recorded_is_made_good_by_the_next_start(
    office, thidua, monkeypatch
):
    restore(office, office.before)

    def killed(*_):
        raise Killed

    with monkeypatch.context() as patched:
        patched.setattr(successor_log, "activate_prepared", killed)
        with pytest.raises(Killed):
            thidua(office, *SUCCEED)
    assert office.head() == office.before + 1
    assert log_directory(Settings()) == office.data / "log"
    assert put(office, thidua)[0] == 0
    assert log_directory(Settings()) == office.data / "log" / "successors" / "1"
    run_log(office)
    assert thidua(office, "verify")[0] == 0


def test_a_crash_before_the_act_leaves_nothing_behind(office, thidua, monkeypatch):
    restore(office, office.before)

    def killed(*_, **__):
        raise Killed

    with monkeypatch.context() as patched:
        patched.setattr(successor_log, "open_ledger", killed)
        with pytest.raises(Killed):
            thidua(office, *SUCCEED)
    assert put(office, thidua)[0] == 2
    assert thidua(office, *SUCCEED)[0] == 0
    assert put(office, thidua)[0] == 0


def test_it_may_happen_again_on_the_log_that_follows(office, thidua):
    restore(office, office.before)
    assert thidua(office, *SUCCEED)[0] == 0
    office.logged.record(4)
    run_log(office)
    first = published(office)
    restore(office, office.before + 3)
    assert put(office, thidua)[0] == 2
    status, said, _ = thidua(office, *SUCCEED)
    assert (status, f"{first.origin}/tiep.{office.before + 3}." in said) == (0, True)
    run_log(office)
    status, said, _ = thidua(office, "verify")
    assert status == 0, said
    assert said.count("nối tiếp nhật ký") == 2


@pytest.mark.parametrize(
    ("restores", "last_shared"), [((3,), 3), ((3, 2), 2)], ids=["two restores", "a third, lower"]
)
def test_a_successor_logs_promises_hold_up_to_the_lowest_later_restore(
    office, thidua, restores, last_shared
):
    restore(office, office.before)
    assert thidua(office, *SUCCEED)[0] == 0
    promise_file = promise_file_of(log_directory(Settings()))
    for _ in range(3):
        assert put(office, thidua)[0] == 0
    run_log(office)
    for kept_events in restores:
        restore(office, office.before + kept_events)
        assert thidua(office, *SUCCEED)[0] == 0
        run_log(office)

    def verify_with_broken_promise(position):
        with closing(Promises(promise_file)) as promises:
            promises.ensure_writable()
            promises.promise([(position, b"x" * 32)])
        return thidua(office, "verify")

    status, report, _ = verify_with_broken_promise(office.before + last_shared + 1)
    assert status == 0, report
    status, report, _ = verify_with_broken_promise(office.before + last_shared)
    assert status == 4, report
    assert report.count("không phải mục đã hứa") == 1, report


def test_the_same_backup_restored_twice_gets_another_name_each_time(office, thidua):
    restore(office, office.before)
    assert thidua(office, *SUCCEED)[0] == 0
    run_log(office)
    first = published(office).origin
    restore(office, office.before)  # the act that began that log is gone again
    assert put(office, thidua)[0] == 2
    assert thidua(office, *SUCCEED)[0] == 0
    run_log(office)
    assert published(office).origin.startswith(f"{first}/tiep.{office.before}.")
    status, said, _ = thidua(office, "verify")
    assert status == 0, said


def test_two_copies_that_both_go_on_clash_at_a_witness(office, thidua, tmp_path, monkeypatch):
    logged = office.logged
    with served(witness_app(logged.witness())) as address:
        witnessed_at(logged, address)
        logged.round()
        shutil.copytree(office.data, tmp_path / "copy", dirs_exist_ok=True)
    restore(office, office.before)
    assert thidua(office, *SUCCEED)[0] == 0
    names = {published_key(Settings())}
    witness = tmp_path / "theirs.sqlite"
    Witness.begin(witness)
    known = Witness(witness, WITNESS, [LOG.derived_for(*names).verifier], logged.clock)
    with served(witness_app(known)) as address:
        _asked_at(address)
        run_log(office)
        assert published(office).size == office.before + 1
        restore(office, office.before)
        monkeypatch.setenv("THIDUA_DATA", str(tmp_path / "copy"))
        assert "chỉ có một nhật ký" in thidua(office, *SUCCEED)[2]
        as_superuser(office.stand, "delete from desk.log_home")  # as in a database of its own
        assert thidua(office, *SUCCEED)[0] == 0
        assert {published_key(Settings())} == names
        _asked_at(address)
        settings = Settings()
        log = open_log(settings, office.stand.service, keyring(settings))
        with log._integrator, pytest.raises(Alarm) as alarm:
            log.round()
        assert alarm.value.code == "WITNESS_REFUSES"


def published_key(settings) -> str:
    """The name of the log that runs now."""
    return (log_directory(settings) / "origin").read_text("utf-8").strip()


def _asked_at(address) -> None:
    """Let the log that runs now ask for its witness at an address."""
    policy = log_directory(Settings()) / "policy"
    lines = [line for line in policy.read_text("utf-8").splitlines() if line.startswith("log ")]
    policy.write_text(
        "\n".join([*lines, f"witness w {WITNESS.vkey} {address}", "quorum w", ""]), "utf-8"
    )


def test_bundles_of_before_and_after_are_verified_by_one_policy(office, thidua, tmp_path):
    def made(file):
        said = thidua(office, "bundle", "2024", "PX03", *INSPECTOR, "--out", file)
        assert said[0] == 2, said  # the log does not run beside a test
        run_log(office)
        cut = ("bundle", "2024", "--made", office.head(), "--out", file)
        assert thidua(office, *cut)[0] == 0

    made(tmp_path / "before.zip")
    restore(office, office.before)
    assert thidua(office, *SUCCEED)[0] == 0
    made(tmp_path / "after.zip")
    policy = log_directory(Settings()) / "policy"
    for file in ("before.zip", "after.zip"):
        status, said, _ = thidua(office, "verify", tmp_path / file, "--policy", policy)
        assert status == 0, said
    assert "/tiep." in said


def test_a_signer_and_a_log_on_other_machines_are_told_what_to_do(
    office, thidua, tmp_path, monkeypatch
):
    """The signer has the log's key; the log's directory is not where the act is recorded."""
    signer, here = tmp_path / "signer", office.data
    shutil.copytree(here / "log" / "signer", signer / "log" / "signer")
    (signer / "log" / "policy").write_bytes((here / "log" / "policy").read_bytes())
    restore(office, office.before)
    monkeypatch.delenv("THIDUA_LOG_KEY")
    own = Signer(signer / "log" / "signer", LOG)
    with served(signer_app(own, "bí mật")) as address:
        monkeypatch.setenv("THIDUA_SIGNER", address)
        monkeypatch.setenv("THIDUA_SIGNER_SECRET", "bí mật")
        status, _, complained = thidua(office, *SUCCEED)
        name = re.search(r"--successor ([^»]+)»", complained)[1]
        assert (status, name.startswith(f"{LOG.name}/tiep.{office.before}.")) == (2, True)
        with monkeypatch.context() as there:
            there.setenv("THIDUA_DATA", str(signer))
            there.setenv("THIDUA_LOG_KEY", LOG.text())
            there.delenv("THIDUA_SIGNER")
            status, said, complained = thidua(office, "signer", "--successor", name)
            assert (status, complained) == (0, "")
            assert thidua(office, "signer", "--successor", f"{name}»")[0] == 2
            new = own_signer(Settings(), keyring(Settings()))
        status, _, complained = thidua(office, *SUCCEED, "--log", said.strip())
        assert status == 0, complained
    with served(signer_app(new, "bí mật")) as address:
        monkeypatch.setenv("THIDUA_SIGNER", address)
        run_log(office)
        assert published(office).origin == name
        assert thidua(office, "verify")[0] == 0
        shutil.rmtree(
            here / "log" / "successors"
        )  # the log runs on a machine that only had the old one
        assert put(office, thidua)[0] == 2
        assert thidua(office, "log", "succeed", "--log", said.strip())[0] == 0
        assert put(office, thidua)[0] == 0
        run_log(office)
        assert published(office).size == office.head()


def test_a_bundle_from_after_a_change_of_the_key_is_verified_by_the_policy_of_before(
    office, thidua, tmp_path
):
    policy, file = tmp_path / "policy", tmp_path / "after.zip"
    policy.write_bytes((office.data / "log" / "policy").read_bytes())
    assert thidua(office, "keys", "replace", *ADMIN, *GROUNDS)[0] == 0
    assert thidua(office, "bundle", "2024", "PX03", *INSPECTOR, "--out", file)[0] == 2
    run_log(office)
    assert thidua(office, "bundle", "2024", "--made", office.head(), "--out", file)[0] == 0
    status, said, _ = thidua(office, "verify", file, "--policy", policy)
    assert status == 0, said
    assert thidua(office, "verify")[0] == 0
