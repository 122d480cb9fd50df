"""`thidua repair` puts only signed bytes back, and the operator's page works as it is written."""

import json
import re
import shlex

import pytest

from ledger.exports.reporting.feed_requests import SERVED
from ledger.public import Damaged, explanation, put
from tests.acts.conftest import INSPECTOR, STANDING
from tests.forgery.conftest import SOUND, verdict
from tests.forgery.forgeries import CARD, FORGED_TEXT, FORGERIES, MARKS, as_owner, deleted
from tests.forgery.reading import WARNING, adjust
from tests.format_2.conftest import kept
from tests.operations.backup.conftest import answer
from tests.server import CLONE

JOURNAL = """select md5(concat(
    (select string_agg(e::text, '' order by notification_id) from ledger.events e),
    (select string_agg(e::text, '' order by position) from ledger.entries e),
    (select string_agg(e::text, '' order by position) from ledger.erasable e),
    (select string_agg(f::text, '' order by sha256) from ledger.files f)))"""
NO_ERASURES = (
    "create or replace view ledger.erasures as select 0::int8 as position, 0::int8 as ordered"
)
OUTDATED = "comment on table reading.score is 'made by another release'"


def steps_of_the_page(folder):
    """Return each block of commands on the page, with the exit statuses that it names."""
    page = (CLONE / "docs/operator/incidents.md").read_text("utf-8")
    section = page.partition("## Khi sổ bị sửa\n")[2].partition("\n## ")[0]
    return [
        [
            (
                shlex.split(line.replace("/sao-luu", str(folder)), comments=True)[1:],
                {*map(int, re.findall(r"(?:mã thoát|hoặc) (\d)", line))} or {0},
            )
            for line in block.splitlines()
        ]
        for block in re.findall(r"```sh\n(.*?)```", section, re.DOTALL)
    ]


def accept(thidua, place, *subjects):
    options = [word for subject in subjects for word in ("--accept-loss", subject)]
    return thidua(place, "repair", *options, "--reason", "Biên bản 05")


def test_the_operators_page_leads_from_a_failed_verification_to_a_sound_ledger(
    place, reader, thidua, backup
):
    backup.rename(backup.with_name("ban-tot.backup"))
    later = adjust(reader.ledger, "PX07").position
    FORGERIES["event and entry"].commit(place.owner)
    repairing, _ = steps_of_the_page(backup.parent)
    assert [words[0] for words, _ in repairing] == [
        "verify",
        "backup",
        "repair",
        "rebuild",
        "verify",
    ]
    for words, statuses in repairing:
        status, said, complained = thidua(place, *words)
        assert status in statuses, (words, said, complained)
    steps = explanation(reader.ledger, "2024", "PX07", "I.1").lines[0].steps
    assert [(step.position, step.after) for step in steps[-2:]] == [(106, 330), (later, 300)]
    assert (verdict(place).code, (backup.parent / "hien-trang.backup").is_file()) == (None, True)
    history = (place.data / "verdicts.jsonl").read_text().splitlines()
    assert [json.loads(history[n])["kind"] for n in (0, -1)] == ["failed", "passed"]
    (evidence,) = place.data.glob("repair-*.jsonl")
    assert b"337.25".hex() in evidence.read_text()


def test_the_operators_page_leads_to_an_accepted_loss(place, reader, thidua, backup):
    FORGERIES["event"].commit(place.owner)
    _, [(words, statuses)] = steps_of_the_page(backup.parent)
    assert thidua(place, *words)[0] in statuses
    assert (verdict(place).code, verdict(place).losses) == ("loss-accepted", {CARD})
    assert reader.get("/v1/seasons/2024/units/PX07/scorecard").status == 423


@pytest.mark.parametrize("name", [name for name, one in FORGERIES.items() if one.subjects])
def test_after_an_accepted_loss_feeds_and_backups_go_on_and_the_warning_stays(
    place, reader, truth, thidua, backup, elsewhere, name
):
    forgery = FORGERIES[name]
    forgery.commit(place.owner)
    status, said, complained = accept(thidua, place, *forgery.subjects)
    assert status == 0, said + complained
    assert thidua(place, "verify")[0] == 1
    assert verdict(place).code == "loss-accepted"
    for address in truth:
        given = reader.get(address)
        assert given.status in {200, 423}, address
        assert address.startswith("/events/") or not any(mark in given.text for mark in MARKS)
    for feed in SERVED:
        given = reader.get(f"/v1/feeds/{feed}")
        assert (given.status, given.header) == (200, "loss-accepted"), feed
    if forgery.in_events:
        rows = json.loads(reader.get("/v1/feeds/standings").text)["rows"]
        assert {row["unit"] for row in rows} == {"PX01", "PX03", "PX04", "PX05", "PX06"}
        assert {row["rank"] for row in rows} == {None}  # PX07 might have been the first
    assert WARNING in reader.get("/seasons/2024/units/PX03/scorecard").text
    assert thidua(place, "reports", "run")[0] == 0

    rotated = backup.with_name("rotated.backup")
    rotated.write_bytes(b"older")
    assert thidua(place, "backup", rotated, "--replace")[0] == 0
    copy = elsewhere(place)
    assert thidua(copy, "restore", rotated, "--complete")[0] == 0
    assert verdict(copy).losses == {*forgery.subjects}

    assert thidua(place, "repair", backup)[0] == 0  # a true copy is found after all
    assert [thidua(place, "rebuild")[0], thidua(place, "verify")[0]] == [0, SOUND]
    assert verdict(place).code is None


def test_a_unit_whose_rating_is_lost_gets_no_verdict(place, reader, thidua):
    def judged():
        rows = json.loads(reader.get("/v1/feeds/eligibility").text)["rows"]
        return {row["unit"] for row in rows if not row["deleted"]}

    before, forgery = judged(), FORGERIES["whole stream deleted"]
    forgery.commit(place.owner)
    assert accept(thidua, place, *forgery.subjects)[0] == 0
    assert ("PX01" in before, "PX01" in judged()) == (True, False)


def test_a_cluster_that_lost_a_whole_scorecard_has_no_ranks(place, reader, thidua):
    of_card = f"select array_agg(notification_id) from ledger.events where originator_id = '{CARD}'"
    positions = answer(place.owner, of_card)
    as_owner(place.owner, *deleted(*positions)(place.owner))
    assert accept(thidua, place, f"deleted/{CARD}", *map(str, positions))[0] == 0
    rows = json.loads(reader.get("/v1/feeds/standings").text)["rows"]
    assert {row["rank"] for row in rows} == {None}


def test_a_feeds_reader_must_begin_again_after_a_repair(place, reader, thidua, backup):
    def token():
        return reader.request("GET", "/v1/feeds/scores").json()["resume"]

    earlier = token()
    FORGERIES["read-model row"].commit(place.owner)
    assert [thidua(place, step)[0] for step in ("verify", "rebuild", "verify")] == [1, 0, SOUND]
    statuses = [reader.get(f"/v1/feeds/scores?resume={one}").status for one in (earlier, token())]
    assert statuses == [409, 200]


@pytest.mark.parametrize("name", ["read-model row", "whole stream deleted"])
def test_an_accepted_loss_hides_no_later_forgery(place, thidua, name):
    FORGERIES["unreadable event"].commit(place.owner)
    assert accept(thidua, place, CARD)[0] == 0
    statements = FORGERIES[name].statements(place.owner)
    as_owner(place.owner, *(statement.replace("PX07", "PX03") for statement in statements))
    assert (thidua(place, "verify")[0], verdict(place).code) == (1, "failed")


def test_a_loss_is_accepted_only_by_its_whole_name_and_with_a_reason(place, thidua):
    assert accept(thidua, place, CARD)[0] == 2
    FORGERIES["last event deleted"].commit(place.owner)
    status, _, complained = accept(thidua, place, CARD)
    assert (status, f"106, {CARD}" in complained) == (2, True)
    assert thidua(place, "repair", "--accept-loss", CARD, "--accept-loss", "106")[0] == 2
    assert not verdict(place).losses


@pytest.mark.parametrize("name", ["event", "event and entry", "unreadable event", "text", "file"])
def test_a_forged_backup_changes_nothing(place, thidua, backup, name):
    FORGERIES[name].commit(place.owner)
    forged = backup.with_name("forged.backup")
    assert thidua(place, "backup", forged)[0] == 2
    assert thidua(place, "repair", backup)[0] == 0
    assert thidua(place, "verify")[0] == SOUND
    as_owner(place.owner, *deleted(64)(place.owner))  # which that backup could have put back
    before, history = answer(place.owner, JOURNAL), verdict(place)
    status, _, complained = thidua(place, "repair", forged)
    assert (status, "Chưa thay đổi gì" in complained) == (2, True)
    assert (answer(place.owner, JOURNAL), verdict(place)) == (before, history)


def test_another_ledgers_backup_changes_nothing(place, thidua, kept_in, tmp_path):
    other = tmp_path / "other.backup"
    other.write_bytes(kept("ledger.backup", kept_in.with_name("format_8")))
    before = answer(place.owner, JOURNAL)
    assert thidua(place, "repair", other)[0] == 2
    assert (answer(place.owner, JOURNAL), verdict(place).code) == (before, None)


def test_a_dump_repairs_too_and_the_evidence_has_no_erasable_text(place, thidua, kept_in, tmp_path):
    dump, before = tmp_path / "so.sql", answer(place.owner, JOURNAL)
    dump.write_bytes(kept("ledger.sql", kept_in))
    FORGERIES["text"].commit(place.owner)
    as_owner(
        place.owner,
        "update ledger.events set notification_id = 500 where notification_id = 65",
        "update ledger.events set on_day = '2020-01-01' where notification_id = 66",
        "delete from ledger.stream_keys where stream = 'scorecard/2024/PX04'",
    )
    assert thidua(place, "repair", dump)[0] == 0
    assert (answer(place.owner, JOURNAL), thidua(place, "verify")[0]) == (before, SOUND)
    (evidence,) = place.data.glob("repair-*.jsonl")
    assert '"sha256"' in evidence.read_text()
    assert FORGED_TEXT.encode().hex() not in evidence.read_text()


@pytest.mark.parametrize(
    ("hiding", "status"),
    [
        ([], 0),
        (deleted(120)(None), 1),
        ([*deleted(120)(None), "update ledger.head set position = 119"], 1),
        ([NO_ERASURES], 1),
    ],
    ids=["order stands", "order deleted", "head put back", "view replaced"],
)
def test_erased_text_never_comes_back(place, reader, thidua, backup, hiding, status):
    order = {
        "positions": [105], "law": "Nghị định 13/2023/NĐ-CP", "document": {"printed": "QĐ 09"},
        "approver": INSPECTOR.model_dump(mode="json"),
    }  # fmt: skip
    assert (
        put(reader.ledger, "erasure.order", {"council": "HD"}, order, by=STANDING).position == 120
    )
    as_owner(place.owner, *hiding)
    assert thidua(place, "repair", backup)[0] == status
    assert answer(place.owner, "select count(*) from ledger.erasable where position = 105") == 0


def test_damage_that_blocks_the_rebuild_after_an_upgrade_can_be_verified_and_repaired(
    place, thidua, backup
):
    FORGERIES["event"].commit(place.owner)
    as_owner(place.owner, OUTDATED)
    assert thidua(place, "scorecard", "2024", "PX03")[0] == 2
    status, said, _ = thidua(place, "verify")
    assert (status, "vị trí 106" in said) == (1, True)
    assert thidua(place, "repair", backup)[0] == 0
    assert thidua(place, "verify")[0] == SOUND
    assert verdict(place).code is None


def test_the_last_resort_rebuilds_without_the_damaged_stream(place, reader, thidua):
    FORGERIES["event"].commit(place.owner)
    as_owner(place.owner, OUTDATED)
    assert thidua(place, "rebuild", "--without-damaged")[0] == 0
    assert thidua(place, "scorecard", "2024", "PX03")[0] == 0
    assert answer(place.owner, "select count(*) from reading.score where unit = 'PX07'") == 0
    assert verdict(place).code == "failed"
    with pytest.raises(Damaged):
        explanation(reader.ledger, "2024", "PX07")
