"""An erased word is in no table, whichever act it was typed into; after `reapply` in no file."""

from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory

import psycopg
import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.copied_texts import missed_copy_warnings
from ledger.desk.drafts.office_files import keep_file
from ledger.journal import erasure
from ledger.journal.server.embedded import embedded
from ledger.settings import Settings
from tests import server
from tests.acts.conftest import COUNCIL, INSPECTOR, OFFICE, PAPER, STANDING, A, founded, peopled
from tests.acts.typed_words import ERASABLE, YEAR, Typist, all_tables, erasable_in, stored_words
from tests.conftest import _prepared, _stand
from tests.exports.reporting.reading import ask, fed

ORDER = {"council": "HD", "law": "Điều 14", "document": PAPER, "approver": INSPECTOR}
NOT_TYPED = {
    "no order may name it": "person.erase name-register.name-erased name-register.person-named",
    "needs a lost key, a wrong clock or the owner's command": (
        "app-key.replace log.confirm-clock log.app-key-recovered log.app-key-replaced"
        " log.clock-confirmed log.successor-begun role.administrator-appointed"
    ),
    "comes from a file; tests/desk/test_beside_tables.py": "overruling.noted",
    "only the desk adds it to an act": "inquiry.reason-volunteered",
}
"""Acts and topics without a word, by the reason."""
NOT_REWRITTEN = {
    "no erasure changes it": "ledger.events ledger.files ledger.entries ledger.stream_keys",
    "has no text on persons": (
        "ledger.head ledger.reading_lock ledger.keys_announced desk.choice_ended desk.clocks"
        " desk.letter_rounds desk.last_backup desk.case_questions desk.pass_uses desk.log_home"
        " public.migrations"
    ),
}


@pytest.mark.slow
def test_a_word_in_any_erasable_field_goes_with_one_order(office):
    put, ledger = Typist(office), office.stand.ledger
    for part in YEAR:
        part(put)
    events, excused = [*ledger.journal.all()], " ".join(NOT_TYPED.values()).split()
    asked = {(act, field) for act in ACTIONS.keys() - excused for field in erasable_in(act)}
    assert not asked - {*put.words.values()}
    stored = {
        (r.position, r.topic.rpartition(".")[0], field): {w for w in put.words if w in text}
        for r in events
        for field in r.facts.erasable
        for text in [str(getattr(r.facts, field))]
    }
    fields = {(topic, field) for topic in ERASABLE.keys() - excused for field in ERASABLE[topic]}
    assert not fields - {place[1:] for place, words in stored.items() if words}
    left = stored_words(office.stand.owner, r"kin\d+tu")
    assert set().union(*left.values()) == {"ledger.erasable"}
    assert not {word for feeds in [str(fed(ledger))] for word in left if word in feeds}

    for n, word in enumerate(put.words):
        holders = [at for (at, *_), words in stored.items() if word in words]
        if holders and not ledger.journal.at(named := holders[n % len(holders)]).erased:
            office.put("erasure.order", COUNCIL, positions=[named], **ORDER)
        assert all(r.erased for r in ledger.journal.events_at(holders)), put.words[word]
    assert not stored_words(office.stand.owner, r"kin\d+tu")


def test_an_order_spares_other_words_of_the_act_and_the_same_words_of_another(office):
    put, ledger = Typist(office), office.stand.ledger
    office.reviewing(A)
    cut = {"unit": A, "points": "10", "reason": "thiếu", "documents": [PAPER]}
    lines = [
        cut | {"criterion": "I.3", "seen": "75"},
        cut | {"criterion": "I.2", "seen": "120", "reason": "chậm"},
    ]
    first = put("cluster.adjust", lines=lines)
    other = put("scorecard.adjust", criterion="I.1", seen="380", **cut)
    for at in (first, other):
        ask(
            office.stand.owner,
            "insert into desk.forms (id, person, body, role, act, place, typed)"
            " values (%s, '', '', '', '', '{}', %s)", str(at), f'[["corrects.position", "{at}"]]',
        )  # fmt: skip
    [order] = office.put("erasure.order", COUNCIL, positions=[first], **ORDER).events
    assert order.facts.positions == (first,)
    assert not [*missed_copy_warnings(ledger)]
    assert ask(office.stand.owner, "select id from desk.forms") == [(str(other),)]


def test_every_table_is_rewritten_or_has_a_reason(stand):
    """Read models, and the feeds that fill `reports`, never get an erasable word; see above."""
    with psycopg.connect(stand.owner) as owner:
        tables = [
            table for table in all_tables(owner) if not table.startswith(("reading.", "reports."))
        ]
    assert sorted(tables) == sorted(
        [*erasure.TABLES_TO_REWRITE, *" ".join(NOT_REWRITTEN.values()).split()]
    )


@pytest.fixture
def data():
    """A data folder that the server's own account can reach."""
    with TemporaryDirectory(dir=server.place()) as folder:
        Path(folder).chmod(0o755)
        yield Path(folder)


@pytest.mark.slow
def test_after_reapply_only_the_write_ahead_log_has_an_erased_name(data, monkeypatch):
    name, of, warnings = "Trần Văn Mẫu", {"council": "HD", "person": "n-777"}, []

    def folders():
        ask(owner, "checkpoint")
        files = (f for f in data.rglob("*") if f.is_file() and name.encode() in f.read_bytes())
        return {file.relative_to(data).parts[1] for file in files}

    with embedded(data, fsync=False, settings=server.SETTINGS) as owner:
        _prepared(owner, Settings(_env_file=None))
        with closing((stand := _stand(owner)).ledger), psycopg.connect(owner) as reader:
            office = peopled(founded(stand))
            for spelt in (f"{name} A", name):
                office.put("person.name", STANDING, name=spelt, **of)
                file = {"name": name, "content": spelt.encode()}
                keep_file(stand.ledger, by=OFFICE, act="reprimand.forward", place={}, **file)
            said = Typist(office)("evidence.provide", content=name)
            ask(owner, "analyze")
            reader.execute("set transaction isolation level repeatable read; select 1")
            office.put("person.erase", STANDING, law="Điều 14", reason="xin", document=PAPER, **of)
            office.put("erasure.order", COUNCIL, positions=[said], **ORDER)
            monkeypatch.setattr(erasure, "_WAIT_SECONDS", 1)
            erasure.reapply_erasures(owner, warnings.append)
            assert (len(warnings), folders()) == (1, {"base", "pg_wal"})
        erasure.reapply_erasures(owner, warnings.append)
        assert (len(warnings), folders() - {"pg_wal"}) == (1, set())
