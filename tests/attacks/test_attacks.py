"""What the log must withstand, row by row, each tried as a superuser with every trigger off.

One test for each row: what `thidua verify` says, and what the integrator, the signer and the
witnesses say who are asked to go on. The numbers are those of the design's table of attacks.
"""

import shutil
from contextlib import closing
from datetime import timedelta

import psycopg
import pytest

from ledger.kernel.durable import replace
from ledger.log.publisher import Publisher
from ledger.log.signer import SignerRefuses, SignRequest
from ledger.log.witness import Witness
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note, sign
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.strict_parsing import NoteError
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.merkle.witnessing import AddCheckpoint
from ledger.proofs.signing.entry import instant
from ledger.proofs.signing.keys import AppKey
from ledger.proofs.signing.promises import PromisesLost
from ledger.proofs.signing.signatures import verify
from tests.attacks.scene import EVENTS, WITNESSES, now, roll_back, told
from tests.log.logged import LOG
from tests.log.test_integrator import resigned
from tests.opening import KEY

EDIT = (
    "update ledger.events set state = convert_to(replace(convert_from(state, 'UTF8'), 'Tên ',"
    " 'Ten '), 'UTF8') where notification_id = 17"
)
"""Another name in the facts of event 17, in canonical JSON as before."""


def expect(scene, code, *says, pins=()):
    """What `thidua verify` ends with, and what it says on the way."""
    verdict = scene.verify(*pins)
    lines = told(verdict)
    assert verdict.code == code, lines
    for words in says:
        assert words in lines, lines


def test_nothing_is_wrong_before_an_attack(scene):
    expect(scene, 0)
    assert scene.verify().remarks == []
    assert scene.alarm() == ""


def test_1_a_payload_is_edited(scene):
    scene.spoil(EDIT)
    expect(scene, 1, "vị trí 17: bản ghi không khớp với cam kết trong mục ký")


def test_2_and_its_commitment_made_again_without_the_key(scene):
    scene.spoil(EDIT)
    stranger = AppKey.new(KEY.name)
    scene.sign_again(17)  # the right commitment, and then a signature of nobody's
    resigned(scene, 17, lambda entry: entry, stranger)
    follower = next(
        row.position
        for row in scene.rows()
        if row.position > 17 and row.stream == scene.rows()[16].stream
    )
    expect(
        scene, 1,
        "vị trí 17: chữ ký của ứng dụng trên mục ký sai",
        "vị trí 17: mục không phải là lá 16 của cây đã ký",
        f"vị trí {follower}: mục ký không nối về mục trước của chuỗi",
    )  # fmt: skip


def test_2b_11_all_is_rewritten_with_the_stolen_keys_of_application_and_log(scene):
    pin, honest = scene.kept(), scene.view.published().checkpoint
    scene.rewrite()
    forged = scene.forged()
    checkpoint = Checkpoint(KEY.origin, forged.size, forged.root)
    assert (forged.size, forged.root != honest.root) == (honest.size, True)
    with pytest.raises(SignerRefuses, match="không nối tiếp"):
        scene.signer.sign(SignRequest(honest.size, (), checkpoint))
    note = Note(checkpoint.text(), (sign(checkpoint.text(), LOG.signer, LOG.sign),))
    witness = Witness(scene.data / "thanh-tra.sqlite", WITNESSES["thanh-tra"], [LOG.verifier], now)
    answer = witness.add(AddCheckpoint(honest.size, (), note).text().encode())
    assert answer.status == 422
    assert [size for _, size, _ in witness.evidence()] == [honest.size]
    expect(scene, 1, "vị trí 17: mục không phải là lá 16 của cây đã ký")  # the tiles still say so
    _publish(scene, forged, note)
    expect(
        scene, 4,
        "trust: điểm kiểm đã công bố: chưa đủ nhân chứng theo nhom: không ai đồng ký",
        f"gốc khác với gốc mà điểm kiểm {pin} giữ", "gốc khác với gốc mà người ký giữ",
        "gốc khác với gốc mà nhân chứng thanh-tra giữ", pin.read_text(),
        pins=[pin],
    )  # fmt: skip


def _publish(scene, forged, *notes):
    """Put a forged log's tiles and checkpoint in the place of the published ones."""
    shutil.rmtree(scene.view.public / "tile")
    shutil.copytree(forged.view.public / "tile", scene.view.public / "tile")
    shutil.rmtree(scene.view.public / "checkpoints")
    for note in notes:
        replace(scene.view.public / "checkpoint", note.bytes())


def test_3_the_tail_is_deleted(scene):
    scene.spoil("delete from ledger.events where notification_id > 110")
    expect(scene, 1, "vị trí 111: thiếu sự kiện", "vị trí 120: thiếu sự kiện")
    scene.spoil("delete from ledger.entries where position > 110")
    expect(scene, 1, "vị trí 111: thiếu, mà là lá 110 của cây đã ký")


def test_3b_and_the_head_and_the_tree_put_back(scene):
    roll_back(scene, 110)
    forged = scene.forged()
    assert forged.size == 110
    says = "có cây 120 sự kiện, sổ chỉ còn 110: sổ đã bị lùi"
    expect(scene, 4, f"điểm kiểm đã công bố {says}", f"nhân chứng van-phong {says}")
    _publish(scene, forged)
    expect(scene, 4, f"người ký {says}")
    assert scene.alarm() == "BEHIND"


def test_4_an_event_in_the_middle_is_deleted(scene):
    scene.spoil("delete from ledger.events where notification_id = 60")
    expect(scene, 1, "vị trí 60: thiếu sự kiện", "phiên bản cuối là")


@pytest.mark.parametrize("entries", [False, True])
def test_5_two_events_change_places(scene, entries):
    tables = {"ledger.events": "notification_id"}
    if entries:
        tables["ledger.entries"] = "position"
    for table, column in tables.items():
        scene.spoil(f"update {table} set {column} = 101 - {column} where {column} in (50, 51)")
    says = ["vị trí 50: cột position là 50, bản ghi là 51"]
    if entries:
        says += ["vị trí 50: mục không phải là lá 49 của cây đã ký"]
    else:
        says += ["vị trí 50: mục ký không phải của chuỗi"]
    expect(scene, 1, *says)


def test_6_a_column_is_back_dated(scene):
    scene.spoil(
        "update ledger.events set recorded_at = recorded_at - interval '3 days'"
        " where notification_id = 60"
    )
    expect(scene, 1, "vị trí 60: cột recorded_at là", "vị trí 60: mục ký ghi lúc")


def test_6b_an_entry_is_back_dated_under_the_stolen_key_of_the_application(scene):
    before = next(row for row in scene.rows() if row.position == 110).recorded_at
    scene.restate(110, recorded_at=instant(before - timedelta(days=3)))
    scene.sign_again(110)
    expect(
        scene, 1,
        "vị trí 110: mục không phải là lá 109 của cây đã ký",
        "vị trí 110: giờ ghi của",
        "vị trí 110: mang giờ sớm hơn lúc cây trước nó được đồng ký",
    )  # fmt: skip


def test_7_two_events_change_streams(scene):
    one, two = (scene.rows()[n].stream for n in (40, 41))
    scene.spoil(
        f"update ledger.events set originator_id = case originator_id when '{one}' then '{two}'"
        f" else '{one}' end where notification_id in (41, 42)"
    )
    expect(scene, 1, f"vị trí 41: cột stream là {two}, bản ghi là {one}", "không phải của chuỗi")


def test_8_a_forged_event_is_inserted_without_the_key(scene):
    scene.record(1)
    resigned(scene, EVENTS + 1, lambda entry: entry, AppKey.new(KEY.name))
    scene.promises.unlink()  # the thief would have
    assert scene.alarm() == "SIGNATURE"
    assert scene.view.integrated_size() == EVENTS
    expect(scene, 1, "vị trí 121: chữ ký của ứng dụng trên mục ký sai")


REPLAYED = (
    "insert into ledger.events select originator_id, originator_version, topic, {state},"
    " 121, recorded_at, on_day, salt from ledger.events where notification_id = 17",
    "insert into ledger.entries select 121, entry, leaf from ledger.entries where position = 17",
    "update ledger.head set position = 121",
)
MOVED = (
    "convert_to(replace(convert_from(state, 'UTF8'), '\"position\":17', '\"position\":121'),"
    " 'UTF8')"
)


@pytest.mark.parametrize(
    ("state", "alarm"), [("state", "COLUMNS"), (MOVED, "COMMITMENT")], ids=["as it was", "moved"]
)
def test_8b_a_genuine_row_is_played_again(scene, state, alarm):
    scene.spoil(*(statement.format(state=state) for statement in REPLAYED))
    assert scene.alarm() == alarm
    assert scene.view.integrated_size() == EVENTS
    expect(
        scene, 1,
        "vị trí 121: giờ ghi của", "vị trí 121: mục ký không nối về mục trước của chuỗi",
        "phiên bản cuối là",
    )  # fmt: skip


def test_8b_and_with_the_stolen_key_it_is_signed_where_it_is_played(scene):
    """What the prototype's integrator missed: everything of the row is sound by itself."""
    scene.spoil(*(statement.format(state=MOVED) for statement in REPLAYED))
    scene.sign_one(121)
    assert scene.alarm() == "CHAIN"
    expect(scene, 1, "phiên bản cuối là", "vị trí 121: giờ ghi của")


def test_9_an_old_backup_is_restored_and_gone_on_with(scene):
    pin = scene.kept()
    roll_back(scene, 100)
    with pytest.raises(PromisesLost):
        scene.record(10)  # the service sees what an earlier one promised
    scene.stand.ledger._recorder.entries.promises = None
    scene.record(10)  # a thief goes on, with the application's key
    expect(scene, 4, "có cây 120 sự kiện, sổ chỉ còn 110: sổ đã bị lùi", pins=[pin])
    assert scene.alarm() == "BEHIND"
    scene.record(20)  # grown past what was witnessed
    assert scene.alarm() == "OTHER"
    expect(
        scene, 4,
        "fork: sổ cái: từ vị trí 101 sổ là một lịch sử khác với cây 120 sự kiện",
        pin.read_text(), pins=[pin],
    )  # fmt: skip


def test_9_with_the_log_and_the_signer_rolled_back_too_the_witnesses_refuse(scene):
    roll_back(scene, 100)
    shutil.rmtree(scene.directory / "integrator")
    shutil.rmtree(scene.view.public)
    (scene.directory / "signer" / "signed.json").unlink()
    scene.signer.begin()
    scene.promises.unlink()
    scene.record(5)
    assert scene.alarm() == "WITNESS_AHEAD"
    expect(
        scene, 4, "nhân chứng to-chuc có cây 120 sự kiện, sổ chỉ còn 105: sổ đã bị lùi",
        "trust: nhật ký: chưa có điểm kiểm nào được công bố với đủ nhân chứng",
    )  # fmt: skip
    scene.record(30)
    assert scene.alarm() == "WITNESS_REFUSES"
    expect(scene, 4, "cây 120 sự kiện của sổ có gốc khác với gốc mà nhân chứng to-chuc giữ")


def test_10_the_log_shows_others_another_tree(scene):
    """Equivocation with the log's real key: nobody stands for it, and without a policy nobody asks."""
    honest = scene.view.published().checkpoint
    other = Checkpoint(KEY.origin, honest.size, b"\x07" * 32)
    note = Note(other.text(), (sign(other.text(), LOG.signer, LOG.sign),))
    for name, key in WITNESSES.items():
        witness = Witness(scene.data / f"{name}.sqlite", key, [LOG.verifier], now)
        answer = witness.add(AddCheckpoint(honest.size, (), note).text().encode())
        assert answer.status == 422
        assert witness.evidence()
    with pytest.raises(NoteError, match="chưa đủ nhân chứng"):
        Policy.parse(scene.policy("nhom")).open(note, verify)
    assert Policy.parse(scene.policy("none")).open(note, verify).checkpoint == other
    replace(scene.view.public / "checkpoint", note.bytes())
    expect(scene, 3, "trust: điểm kiểm đã công bố: chưa đủ nhân chứng")


def test_12_a_row_of_a_read_model_is_edited(scene):
    scene.spoil("update reading.unit set name = 'Tên khác' where unit = 'U3'")
    expect(scene, 1, "read models: unit ('U3',): khác với dựng lại từ đầu")


def test_13_the_clock_stands_an_hour_back_or_ahead(scene):
    scene.record(3)
    last = scene.rows()[EVENTS - 1].recorded_at
    for position in (121, 122, 123):
        scene.restate(position, recorded_at=instant(last - timedelta(hours=1)))
    scene.promises.unlink()
    scene.sign_again(121, 122, 123)
    assert scene.alarm() == "TIME"
    expect(scene, 1, "vị trí 121: giờ ghi của", "vị trí 121: mang giờ sớm hơn lúc cây trước nó")
    for position in (121, 122, 123):
        scene.restate(position, recorded_at=instant(last + timedelta(hours=1)))
    scene.sign_again(121, 122, 123)
    assert scene.alarm() == ""
    expect(scene, 1, "vị trí 123: mang giờ muộn hơn lúc cây có nó được đồng ký")


def test_14_an_event_is_deleted_before_it_is_integrated(scene):
    scene.record(3)
    scene.spoil("delete from ledger.events where notification_id = 121")
    assert scene.alarm() == "GAP"
    expect(scene, 1, "vị trí 121: thiếu sự kiện")


def test_14b_and_the_head_is_put_back(scene):
    """The tree knows nothing of them: only what was promised outside the database does."""
    scene.record(3)
    roll_back(scene, EVENTS)
    assert scene.alarm() == "PROMISE"
    says = "fork: vị trí 121: đã hứa là đã ghi mà không còn trong sổ"
    expect(scene, 4, says)
    with pytest.raises(PromisesLost):
        scene.record(3)  # the service itself puts no others in their place
    entries = scene.stand.ledger._recorder.entries
    promises, entries.promises = entries.promises, None
    scene.record(3)  # a thief does, with the application's key
    entries.promises = promises
    assert scene.alarm() == "PROMISE"
    expect(scene, 4, "fork: vị trí 121: không phải mục đã hứa")
    scene.promises.unlink()
    expect(scene, 0)  # without it, only the receipt of whoever was answered shows it


def test_14b_before_the_first_checkpoint(scene):
    """A ledger without a log yet: all it has is taken away, and its head put back to nothing."""
    for left in (scene.directory, *scene.data.glob("*.sqlite")):
        shutil.rmtree(left) if left.is_dir() else left.unlink()
    scene.begin()
    for name in WITNESSES:
        Witness.begin(scene.data / f"{name}.sqlite")
    roll_back(scene, 0)
    scene.spoil("delete from ledger.stream_keys")
    assert scene.alarm() == "PROMISE"
    expect(scene, 4, "fork: vị trí 1: đã hứa là đã ghi mà không còn trong sổ")


def test_a_quorum_of_witnesses_colludes_with_the_keys_of_application_and_log(scene):
    """Whoever kept a checkpoint, or one honest witness, shows it; where nobody did, nobody can."""
    pin = scene.kept()
    scene.rewrite()
    forged = scene.forged()
    text = Checkpoint(KEY.origin, forged.size, forged.root).text()
    note = Note(text, (sign(text, LOG.signer, LOG.sign),))
    for name in ("to-chuc", "van-phong"):
        key = WITNESSES[name]
        note = note.with_signatures(sign(text, key.signer, key.sign, now()))
        file = scene.data / f"{name}.sqlite"
        file.unlink()
        Witness.begin(file)
    _publish(scene, forged, note)
    scene.promises.unlink()
    shutil.rmtree(scene.directory / "signer")
    Publisher(scene.view.public).publish(note, lambda _: True)
    scene.rebuild()
    expect(scene, 4, "gốc khác với gốc mà nhân chứng thanh-tra giữ")
    (scene.data / "thanh-tra.sqlite").unlink()
    Witness.begin(scene.data / "thanh-tra.sqlite")
    expect(scene, 4, f"gốc khác với gốc mà điểm kiểm {pin} giữ", pin.read_text(), pins=[pin])
    expect(scene, 0)  # undetectable here: so it is said in the README of every bundle


def test_the_application_itself_records_what_is_not_so(scene):
    """No log judges what is true: it shows who recorded it, when, and that it stayed as it was."""
    scene.record(1)
    assert scene.alarm() == ""
    expect(scene, 0)
    with closing(psycopg.connect(scene.stand.owner)) as owner:
        (entry,) = owner.execute("select entry from ledger.entries where position = 121").fetchone()
    proof = scene.view.proof(121)
    proof.open(leaf_hash(bytes(entry)), scene.view.policy(), verify)
