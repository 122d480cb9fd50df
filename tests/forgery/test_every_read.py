"""Every forgery, crossed with every way of reading and writing, with cold and warm caches."""

from contextlib import closing, suppress

import pytest

from ledger.exports.reporting.keeper import ReportKeeper
from ledger.public import Damaged, application_of, explanation, feed, put
from tests.acts.conftest import INSPECTOR
from tests.forgery.conftest import SOUND, forget_verdict, verdict
from tests.forgery.forgeries import CARD, FILE, FORGERIES, MARKS
from tests.forgery.reading import WARNING, adjust
from tests.operations.backup.conftest import answer

SEEN = [name for name, forgery in FORGERIES.items() if forgery.seen_on_read]
UNSEEN = [name for name in FORGERIES if name not in SEEN]
IN_EVENTS = [name for name, forgery in FORGERIES.items() if forgery.in_events]
caches = pytest.mark.parametrize("is_warm", [False, True], ids=["cold", "warm"])

COMMANDS = [
    ("explain", "2024", "PX07"),
    ("--lang", "en", "explain", "2024", "PX07"),
    ("scorecard", "2024", "PX07"),
    ("standings", "2024", "C1"),
    ("history", "2024", "PX07"),
    ("eligibility", "2024", "PX07"),
    ("event", "106"),
    ("events", "--after", "100"),
    ("feed", "changes", "--csv"),
    ("signals", "2024"),
]
IN_PYTHON = {
    "explanation": lambda ledger: explanation(ledger, "2024", "PX07"),
    "feed": lambda ledger: feed(ledger, "changes"),
    "file": lambda ledger: ledger.file(FILE),
    "repository": lambda ledger: application_of(ledger, whole=True)().repository.get(CARD).past,
    "version": lambda ledger: application_of(ledger)().repository.get(CARD, version=6).past,
    "notifications": lambda ledger: application_of(ledger)().notification_log.select(98, 10),
    "notifications of a topic": lambda ledger: application_of(
        ledger
    )().recorder.select_notifications(1, 100, topics=["scorecard.criterion-adjusted.v1"]),
}


def is_honest(address, given, true):
    """The true answer, a refusal, or a page that leaves something out and says so."""
    if given.content == true.content:
        return True
    if address.startswith("/events/") and given.status == 423:
        return "không có chữ ký" in given.text or not any(mark in given.text for mark in MARKS)
    is_clean = not any(mark in given.text for mark in MARKS)
    return is_clean and (given.status == 423 or (given.status == 200 and WARNING in given.text))


def test_the_matrix_has_pages_answers_feeds_and_files(truth):
    assert len(truth) > 120
    assert sum(answer.is_file for answer in truth.values()) > 10
    assert sum("330,00" in a.text or "330.00" in a.text for a in truth.values()) > 15


@caches
@pytest.mark.parametrize("name", SEEN)
def test_no_address_serves_a_forgery(place, reader, truth, name, is_warm):
    if is_warm:
        reader.everything(truth)
    FORGERIES[name].commit(place.owner)
    wrong, refused = [], 0
    for address, true in truth.items():
        if not is_warm:
            reader.forget()
        given = reader.get(address)
        wrong += [] if is_honest(address, given, true) else [f"{given.status} {address}"]
        if given.status == 423:
            refused += 1
            assert given.header == verdict(place).code == "failed", address
        forget_verdict(place)
    assert not wrong
    assert refused


@caches
@pytest.mark.parametrize("name", UNSEEN)
def test_what_only_a_verification_sees_is_never_served_in_silence_after_it(
    place, reader, truth, thidua, name, is_warm
):
    if is_warm:
        reader.everything(truth)
    FORGERIES[name].commit(place.owner)
    assert thidua(place, "verify")[0] == 1
    for address, true in truth.items():
        given = reader.get(address)
        if given.content != true.content and given.status != 423:
            is_api = address.startswith("/v1/") and not address.startswith("/v1/feeds/")
            assert given.status < 500, address
            assert not given.is_file, address
            assert given.header == "failed" if is_api else WARNING in given.text, address
    assert reader.get("/v1/feeds/scores").status == 423
    assert reader.get("/v1/feeds/scores?unverified=true").status == 200
    assert "không qua kiểm chứng" in thidua(place, "scorecard", "2024", "PX03")[2]


@pytest.mark.parametrize("name", SEEN)
def test_no_command_prints_a_forgery(place, thidua, name):
    truth = {words: thidua(place, *words) for words in COMMANDS}
    assert {status for status, _, _ in truth.values()} == {0}
    FORGERIES[name].commit(place.owner)
    for words, true in truth.items():
        status, said, complained = given = thidua(place, *words)
        if given != true:
            assert (status, "incidents.md" in complained) == (2, True), (words, said)
            assert not any(mark in said for mark in MARKS)
        forget_verdict(place)


@caches
@pytest.mark.parametrize("name", SEEN)
def test_no_program_in_python_gets_a_forgery(place, reader, name, is_warm):
    truth = {way: read(reader.ledger) for way, read in IN_PYTHON.items()}
    FORGERIES[name].commit(place.owner)
    refused = set(IN_PYTHON)
    for way, read in IN_PYTHON.items():
        if not is_warm:
            reader.forget()
        with suppress(Damaged):
            assert read(reader.ledger) == truth[way], way
            refused.remove(way)
        forget_verdict(place)
    assert refused


@caches
@pytest.mark.parametrize("name", IN_EVENTS)
def test_nothing_is_signed_on_top_of_a_forgery(place, reader, name, is_warm):
    ledger, head = reader.ledger, reader.ledger.journal.head()
    if is_warm:
        explanation(ledger, "2024", "PX07")
    FORGERIES[name].commit(place.owner)
    with pytest.raises(Damaged, match="PX07"):
        adjust(ledger)
    asked = {"season": "2024", "unit": "PX07", "reason": "Thanh tra"}
    with pytest.raises(Damaged):
        put(ledger, "evidence-bundle.make", {}, asked, by=INSPECTOR)
    assert ledger.journal.head() == head
    assert adjust(ledger, "PX03").position > head[0]  # other units go on


@pytest.mark.parametrize("name", [*IN_EVENTS, "whole stream deleted"])
def test_no_forgery_is_rebuilt_from(place, thidua, name):
    rows = "select md5(string_agg(s::text, '' order by s::text)) from reading.score_line s"
    before = answer(place.owner, rows)
    FORGERIES[name].commit(place.owner)
    status, _, complained = thidua(place, "rebuild")
    assert (status, "chưa dựng lại được" in complained) == (2, True)
    assert answer(place.owner, rows) == before
    assert {*verdict(place).failures} == {*FORGERIES[name].subjects}


@pytest.mark.parametrize("name", FORGERIES)
def test_the_last_good_backup_is_not_replaced(place, thidua, backup, name):
    good = backup.read_bytes()
    FORGERIES[name].commit(place.owner)
    status, _, complained = thidua(place, "backup", backup, "--replace")
    (beside,) = backup.parent.glob("good.backup.unverified-*")
    assert (status, str(beside) in complained, backup.read_bytes()) == (2, True, good)
    assert thidua(place, "restore", beside, "--check")[0] == 0


@pytest.mark.parametrize("name", FORGERIES)
def test_repair_rebuild_and_verify_restore_every_answer(place, reader, truth, thidua, backup, name):
    FORGERIES[name].commit(place.owner)
    reader.everything(truth)  # whatever this caches must not outlive the repair
    assert thidua(place, "verify")[0] == 1
    with closing(ReportKeeper(reader.ledger, place.owner)) as reports:
        with pytest.raises(Damaged):
            reports.catch_up(refill=True)
        assert thidua(place, "repair", backup)[0] == 0
        assert thidua(place, "rebuild")[0] == 0
        assert verdict(place).code == "failed"
        assert thidua(place, "verify")[0] == SOUND
        assert reports.catch_up() == reader.ledger.journal.head()[0]
    assert [address for address, true in truth.items() if reader.get(address) != true] == []
    assert adjust(reader.ledger).events
    assert thidua(place, "verify")[0] == SOUND
