"""What a service shows, refuses and reports once its ledger is damaged."""

import ast
import json
import shutil
from datetime import date

import httpx2
import pytest

from ledger.aggregates.log import AppKeyRecovered
from ledger.aggregates.unit import Unit
from ledger.importing.season_files.founding import init
from ledger.journal.checking.verdict import VerdictFile, VerdictLine
from ledger.operations.bootstrap import keyring
from ledger.operations.bootstrap.opening import configured
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.entry import Entry
from ledger.proofs.signing.keys import AppKey
from ledger.public import Damaged, explanation, open_ledger, temporary_ledger
from ledger.settings import Settings
from tests.acts.conftest import INSPECTOR, actor
from tests.architecture.parsed import tree_of
from tests.forgery.conftest import SOUND, forget_verdict, verdict
from tests.forgery.forgeries import (
    FORGERIES,
    append,
    as_owner,
    deleted,
    forged_rows,
    set_state,
    stored,
)
from tests.forgery.reading import WARNING, adjust
from tests.format_9.conftest import LOG
from tests.journal.putting import UNDER, rename
from tests.operations.backup.conftest import answer
from tests.operations.running import PROGRAM, running
from tests.server import CLONE

HURRIED = (
    "import ledger.operations.background_verification as b;"
    f" b.ROUND_SECONDS, b.REST_FACTOR = 0.5, 0; {PROGRAM}"
)
CARD_OF = "/v1/seasons/2024/units/{}/scorecard"


def serving(place, program=PROGRAM):
    return running(place.data, program=program, DATABASE_URL=place.owner, THIDUA_APP_KEY="")


def unwell(address, **headers):
    ready = httpx2.get(f"{address}/readyz", headers=headers)
    assert ready.status_code == 200
    return {one["part"] for one in ready.json().get("unwell", ())}


def test_other_units_and_earlier_states_stay_readable(place, reader):
    FORGERIES["event"].commit(place.owner)
    refusal = reader.request("GET", CARD_OF.format("PX07"))
    assert (refusal.status_code, refusal.json()["code"]) == (423, "damaged")
    assert "sự kiện số 106" in refusal.json()["detail"]
    assert reader.get(CARD_OF.format("PX07") + "?as_of=104").status == 200
    assert reader.get(CARD_OF.format("PX07") + "?as_of=105").status == 423  # 106 may be dated anew
    assert reader.get("/v1/seasons/2024/units/PX03/scorecard/explanation").status == 200
    page = reader.get("/seasons/2024/units/PX01/scorecard")
    assert (page.status, WARNING in page.text, "Chưa nêu được thứ hạng" in page.text) == (
        200,
        True,
        True,
    )
    assert "dẫn đầu" not in page.text


@pytest.mark.parametrize("kind", ["scorecard/2024/PX07", "party-rating", "dispute", "award"])
def test_another_units_figures_and_the_start_page_open_whichever_stream_is_damaged(
    place, reader, thidua, kind
):
    position = answer(
        place.owner,
        "select max(notification_id) from ledger.events"
        f" where originator_id like '{kind}%' and originator_id not like '%PX03'",
    )
    as_owner(place.owner, set_state(position, stored(place.owner, position)[0] + b" "))
    assert thidua(place, "verify")[0] == 1
    reader.forget()
    unit = "/seasons/2024/units/PX03"
    for address in "/", f"{unit}/scorecard", f"{unit}/history", f"/v1{unit}/scorecard/explanation":
        page = reader.get(address)
        assert (page.status, page.header) == (200, "failed"), address
        assert "Chưa có gì để xét" not in page.text
    assert [
        thidua(place, *language, "explain", "2024", "PX03")[0]
        for language in ([], ["--lang", "en"])
    ] == [0, 0]


def test_a_slow_verification_does_not_report_what_was_repaired_meanwhile(tmp_path):
    verdicts = VerdictFile(tmp_path)
    verdicts.note_failures([("repair", "")])
    repaired = verdicts.read().length
    verdicts.note_failures([("reported before the pass", "")], began=0)
    verdicts.append(VerdictLine(kind="passed", clears=repaired))
    verdicts.note_failures([("reported after the pass", "")], began=0)
    verdicts.note_failures([("found later", "")], began=repaired)
    assert [*verdicts.read().failures] == ["found later"]


def test_an_events_page_shows_the_stored_text_labelled_as_signed_or_not(place, reader):
    FORGERIES["event"].commit(place.owner)
    forged, sound = reader.get("/events/106").text, reader.get("/events/105").text
    assert ("không có chữ ký" in forged, "337.25" in forged) == (True, True)
    assert ("không có chữ ký" in sound, "vẫn đúng như đã ký" in sound) == (False, True)


@pytest.mark.parametrize("name", ["event and entry", "last event deleted"])
def test_a_follower_is_never_told_to_drop_its_true_copy(place, reader, name):
    token = reader.request("GET", "/v1/events?as_of=106&limit=200").json()["resume"]
    FORGERIES[name].commit(place.owner)
    assert reader.get(f"/v1/events?resume={token}").status == 423
    assert reader.get("/v1/feeds/scores?after=106&unverified=true").status in {200, 423}


@pytest.mark.parametrize("is_announced", [False, True])
def test_an_inserted_event_does_not_pass_for_one_whose_key_is_missing(
    place, reader, thidua, backup, is_announced
):
    stranger = AppKey.new(f"{LOG}/app")
    if is_announced:
        facts = json.loads(stored(place.owner, 117)[0])["facts"] | {"app": stranger.vkey}
        append(place.owner, 117, 2, stranger.k.encode(), topic=AppKeyRecovered.topic, facts=facts)
    else:
        as_owner(place.owner, "update ledger.keys_announced set after = 500")
    append(place.owner, 106, 7, stranger.k.encode())
    with pytest.raises(Damaged):
        explanation(reader.ledger, "2024", "PX07")
    forget_verdict(place)
    assert thidua(place, "backup", backup, "--replace")[0] == 2


def test_a_lowered_head_does_not_hide_a_deleted_event(place, reader):
    as_owner(place.owner, *deleted(106, 119)(place.owner), "update ledger.head set position = 118")
    with pytest.raises(Damaged):
        explanation(reader.ledger, "2024", "PX07")


def test_tables_that_seem_outdated_do_not_switch_the_background_verification_off(place):
    with serving(place, HURRIED) as service:
        as_owner(place.owner, "comment on table reading.score is 'of another release'")
        service.until(lambda s: "verification" in unwell(s.address))


def test_a_damaged_role_stream_stops_its_holder(place, reader):
    role = reader.ledger.journal.history(f"role/{INSPECTOR.person}")[0].position
    as_owner(place.owner, set_state(role, stored(place.owner, role)[0].replace(b"TTT", b"PNV")))
    assert [reader.get(address).status for address in ("/seasons/2024", "/v1/events")] == [423, 423]


def test_a_warm_process_does_not_link_to_an_entry_that_was_swapped(place, reader):
    """The link would confirm that entry, and its event could be swapped afterwards."""
    explanation(reader.ledger, "2024", "PX07")
    as_owner(place.owner, forged_rows(place.owner)[1])
    with pytest.raises(Damaged, match="sự kiện số 106"):
        adjust(reader.ledger)


def test_a_stream_that_was_deleted_whole_does_not_begin_again(place, reader):
    as_owner(place.owner, "delete from ledger.events where originator_id = 'unit/PX07'")
    with pytest.raises(Damaged):
        reader.ledger.journal.decide(Unit, "unit/PX07", rename, under=UNDER)


def test_the_log_shows_an_entry_that_was_signed_with_a_stolen_key(place, reader):
    state, (change, (entry, _, position)) = forged_rows(place.owner)
    (key,) = keyring(Settings(data=place.data)).former_keys()
    entry = Entry.parse(entry).signed_copy(key.origin, key.sign).bytes
    as_owner(place.owner, state, (change, (entry, leaf_hash(entry), position)))
    with pytest.raises(Damaged):
        explanation(reader.ledger, "2024", "PX07")


@pytest.mark.parametrize("swap", [("originator_id", 65, 72), ("notification_id", 64, 71)])
def test_genuine_events_that_changed_places_are_refused_by_a_warm_process(place, reader, swap):
    column, one, other = swap
    journal = reader.ledger.journal
    journal.events_at([one, other])
    as_owner(
        place.owner,
        "alter table ledger.events drop constraint events_position",
        "alter table ledger.events drop constraint events_stream_version",
        f"update ledger.events e set {column} = o.{column} from ledger.events o"
        f" where e.notification_id in ({one}, {other})"
        f" and e.notification_id + o.notification_id = {one + other}",
    )
    with pytest.raises(Damaged):
        journal.at(one)


def test_what_one_ledger_has_checked_does_not_pass_in_another(place, reader):
    admin = actor("p-quantri", "PNV", "ADMIN")
    with temporary_ledger(admin, council="HD", from_day=date(2024, 1, 1)) as settings:
        with open_ledger(settings) as other, other.glancing() as connection:
            genuine = other.journal.at(1)
            [(state,)] = connection.execute(
                "select state from ledger.events where notification_id = 1"
            )
        assert genuine.stream == reader.ledger.journal.at(1).stream
        as_owner(place.owner, set_state(1, state))
        with pytest.raises(Damaged):
            reader.ledger.journal.at(1)


def test_a_verification_clears_only_what_failed_before_it_began(tmp_path):
    verdicts = VerdictFile(tmp_path)
    verdicts.note_failures([("a", "earlier")])
    began = verdicts.read().length
    VerdictFile(tmp_path).note_failures([("b", "meanwhile")])
    verdicts.append(VerdictLine(kind="passed", clears=began))
    assert [*VerdictFile(tmp_path).read().failures] == ["b"]


@pytest.mark.parametrize("partly", [("--quick",), ("--no-signatures",), ("--policy", "log/policy")])
def test_only_a_full_verification_with_the_own_policy_clears_the_verdict(place, thidua, partly):
    VerdictFile(place.data).note_failures([("a", "since put back")])
    thidua(place, "verify", *(place.data / word if "/" in word else word for word in partly))
    assert verdict(place).code == "failed"
    assert (thidua(place, "verify")[0], verdict(place).code) == (SOUND, None)


@pytest.mark.parametrize(
    "forge",
    [FORGERIES[name].statements for name in ("event", "event and entry", "last event deleted")]
    + [deleted(106, 119)],
    ids=["event", "entry", "deleted", "the log's last entry too"],
)
def test_a_service_starts_with_recent_damage_and_tells(place, forge):
    as_owner(place.owner, *forge(place.owner))
    with serving(place) as service:
        assert "verification" in unwell(service.address)
        headers = service.bearer(INSPECTOR.person)
        statuses = [
            httpx2.get(service.address + CARD_OF.format(unit), headers=headers).status_code
            for unit in ("PX07", "PX03")
        ]
        assert statuses == [423, 200]
        service.until(lambda s: s.lines("sự cố, kiểm chứng"))
        assert not service.lines("lỗi của chương trình")


def test_the_service_finds_a_changed_read_model_by_itself_and_sees_the_repair(place, thidua):
    with serving(place, HURRIED) as service:
        assert "verification" not in unwell(service.address)
        FORGERIES["read-model row"].commit(place.owner)
        service.until(lambda s: "verification" in unwell(s.address))
        assert thidua(place, "rebuild")[0] == 0
        service.until(lambda s: "verification" not in unwell(s.address))


def test_a_service_of_many_ledgers_finds_the_one_that_was_changed(wards, tmp_path):
    for name in "an", "binh":
        with configured(wards.settings_of(name), write=True, as_owner=True) as ledger:
            init(ledger, person="p-quantri", body="PNV", council="HD", from_day=date(2024, 1, 1))
    forged, sound = wards.settings_of("an"), wards.settings_of("binh")
    as_owner(forged.database_url, "update reading.council set name = 'Tên khác'")
    settings = {"THIDUA_LEDGERS": str(wards.directory), "DATABASE_URL": wards.server}
    with running(tmp_path / "unused", program=HURRIED, THIDUA_APP_KEY="", **settings) as service:
        service.until(lambda _: VerdictFile(forged.log_home).read().failures)
        hosts = {name: f"{name}.localhost:{service.port}" for name in ("an", "binh")}
        assert "verification" in unwell(service.address, host=hosts["an"])
        assert "verification" not in unwell(service.address, host=hosts["binh"])
        assert not service.lines("chưa tự kiểm chứng được")
    assert VerdictFile(sound.log_home).read().length == 0


def test_a_host_without_the_log_says_what_it_does_not_check(place):
    shutil.rmtree(place.data / "log")
    for key in place.data.glob("keys/[lw]*"):
        key.unlink()
    with serving(place) as service:
        ready = httpx2.get(f"{service.address}/readyz").json()
    assert [one["part"] for one in ready["unchecked"]] == ["stream_ends"]
    assert verdict(place).code is None


def test_only_the_checker_and_the_verifier_decode_stored_events():
    def decodes(file):
        return any(
            isinstance(node, ast.ImportFrom)
            and node.module == "ledger.journal.mapper"
            and any(name.name.startswith("decode") for name in node.names)
            for node in ast.walk(tree_of(file))
        )

    files = [file for package in ("ledger", "api") for file in (CLONE / package).rglob("*.py")]
    found = {str(file.relative_to(CLONE)) for file in files if decodes(file)}
    assert {file for file in found if not file.startswith("ledger/audit/verification/")} == {
        "ledger/journal/checking/checked_reads.py",
        "ledger/journal/application.py",  # what the recorder has checked
        "ledger/journal/library_topics.py",  # the same, for a follower of the library
        "ledger/journal/log_history.py",  # these two find the keys and the log to check against
        "ledger/log/key_rotation.py",
    }
