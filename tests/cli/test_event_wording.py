"""Events at the terminal: every kind says what happened, with the same figures in both languages."""

import re

import pytest

from ledger.aggregates.reprimand import ReprimandBatchForwarded
from ledger.cli.inspecting.wording import AnswerFormatter, join_parts
from ledger.kernel.chosen_language import using_language
from ledger.kernel.events import TOPICS
from ledger.kernel.fields import values_in
from ledger.questions.answer import reason_of
from ledger.questions.inspecting.history import events
from tests.facts import sample

VIETNAMESE = re.compile("[À-ÖØ-öø-ưẠ-ỹ]")
SAID_BY_THEIR_NAME = {
    "AccountLinked", "AccountUnlinked", "SeasonClosed", "SharingAgreed", "SharingWithdrawn",
    "ChangesConfirmed",  # its sample changes no points
}  # fmt: skip


@pytest.fixture
def facts_in(reviewed):
    ledger = reviewed.stand.ledger
    words = AnswerFormatter(ledger, events(ledger, limit=1), whole=True)

    def facts_in(event, *, english):
        with using_language(english=english):
            return words.facts(event)

    return facts_in


def test_every_kind_of_event_has_the_same_facts_in_both_languages(facts_in):
    silent, untranslated = set(), {}
    for kind in TOPICS.values():
        event = sample(kind)
        vietnamese, english = (facts_in(event, english=english) for english in (False, True))
        assert len(vietnamese) == len(english), kind
        if not english:
            silent.add(kind.__name__)
        ours = "; ".join(english)
        typed = {value for _, _, value in values_in(event) if isinstance(value, str)}
        for text in sorted(typed, key=len, reverse=True):
            ours = ours.replace(text, "")
        if VIETNAMESE.search(ours.replace("155/2026/NĐ-CP", "")):
            untranslated[kind.__name__] = ours
    assert (silent, untranslated) == (SAID_BY_THEIR_NAME, {})


@pytest.mark.parametrize("english", [False, True])
def test_every_name_that_an_event_registers_is_told(facts_in, english):
    for kind in (kind for kind in TOPICS.values() if "name" in kind.model_fields):
        event = sample(kind)
        assert event.name in join_parts(*facts_in(event, english=english), reason_of(event)), kind


@pytest.mark.parametrize("english", [False, True])
def test_a_reprimand_is_told_with_its_subject_and_its_units(facts_in, english):
    batch = sample(ReprimandBatchForwarded)
    (reprimand,) = batch.documents
    (line,) = (fact for fact in facts_in(batch, english=english) if reprimand.code in fact)
    assert reprimand.document.subject in line
    assert reprimand.units[0] in line


@pytest.mark.parametrize(
    "command",
    [
        "history 2024 PX03", "history 2024 PX03 --all", "events", "events --all", "event 5",
        "year 2024 C1", "leadership C1", "lineage PX03", "clause B.II.2",
        "compare-criteria 2024 C1 CHUNG --from 1 --to 1",
    ],
)  # fmt: skip
def test_both_languages_give_the_same_rows(thidua, reviewed, command):
    answers = [thidua(reviewed, "--lang", language, *command.split()) for language in ("vi", "en")]
    vietnamese, english = ((status, len(printed.splitlines())) for status, printed, _ in answers)
    assert vietnamese == english
    assert vietnamese[0] == 0


def test_the_whole_history_adds_who_recorded_each_event_and_when(thidua, reviewed):
    short, whole = (
        thidua(reviewed, "history", "2024", "PX03", *option)[1].splitlines()
        for option in ((), ("--all",))
    )
    assert {*short} < {*whole}
    recordings = [line for line in whole if re.match(r" +Ghi lúc \d\d:.*người ghi: p-", line)]
    assert len(recordings) == sum(line.startswith("· ") for line in whole)
