"""Which key signs, and which log follows which."""

import pytest

from ledger.aggregates.log import LOG_STREAM, AppKeyReplaced, Log, LogGap, Seen, SuccessorBegun
from ledger.kernel.events import EnteredInError
from ledger.kernel.fields import Link, marks_of
from ledger.kernel.values import DocumentRef
from ledger.proofs.signing.keys import AppKey, SigningKey
from tests.given import given

PAPER = DocumentRef(printed="Quyết định 05/QĐ-VP")
GROUNDS = {"document": PAPER, "reason": "định kỳ"}
FIRST, SECOND, THIRD = (AppKey.new("so.vi-du/app") for _ in range(3))
REPLACED = AppKeyReplaced(app=SECOND.vkey, before=FIRST.k, document=PAPER)


def replace(new, signing, **grounds):
    return lambda log: log.replace_key(new, signing=signing.vkey, **(grounds or GROUNDS))


def succeed(behind):
    return lambda log: log.begin_successor(
        behind, origin="so.vi-du/tiep.9.00", log="khóa", **GROUNDS
    )


def test_a_successor_log_does_not_call_the_last_shared_event_an_error():
    (link,) = marks_of(SuccessorBegun.model_fields["position"], Link)
    assert link.why.format(9) == "nối tiếp nhật ký cũ từ sự kiện số 9"


def test_the_key_in_use_announces_the_next():
    log = given(Log, stream=LOG_STREAM)
    event = log.state.replace_key(SECOND.vkey, signing=FIRST.vkey, **GROUNDS)
    assert (event.app, event.before) == (SECOND.vkey, FIRST.k)


@pytest.mark.parametrize(
    "decision",
    [
        replace(FIRST.vkey, SECOND),  # replaced before
        replace(SECOND.vkey, SECOND),  # in use
        replace(THIRD.vkey, FIRST),  # signed by a key that was replaced meanwhile
        replace(AppKey.new("so.khac/app").vkey, SECOND),  # of another ledger
        replace("không phải khóa", SECOND),
        replace(THIRD.vkey, SECOND, document=None, reason="lộ"),
        replace(THIRD.vkey, SECOND, document=PAPER, reason=None),
    ],
)
def test_a_key_that_may_not_follow_is_refused(decision):
    given(Log, REPLACED, stream=LOG_STREAM).when(decision).refused(under=None)


def test_a_key_that_is_not_lost_does_not_announce_itself():
    log = given(Log, REPLACED, stream=LOG_STREAM)
    log.when(lambda log: log.recover_key(SECOND.vkey, lost=SECOND.k, **GROUNDS)).refused(under=None)


def test_no_declaration_of_error_brings_a_replaced_key_back():
    log = given(Log, REPLACED, EnteredInError(position=1, reason="nhầm"), stream=LOG_STREAM)
    assert log.state.app == SECOND.vkey


@pytest.mark.parametrize(("size", "may"), [(9, False), (10, True)])
def test_a_log_follows_only_where_somebody_has_seen_more(size, may):
    behind = LogGap("so.vi-du", 9, "gốc", (Seen(who="nhân chứng", size=size),))
    log = given(Log, stream=LOG_STREAM)
    if may:
        assert succeed(behind)(log.state).loss_description.endswith("(nhân chứng có 10 sự kiện)")
    else:
        log.when(succeed(behind)).refused(under=None)


def test_a_key_has_one_other_under_each_name():
    key = SigningKey.new("so.vi-du")
    again = SigningKey.parse(key.text()).derived_for("so.vi-du/tiep.9.00")
    assert key.derived_for("so.vi-du/tiep.9.00").vkey == again.vkey
    assert len({key.vkey, again.vkey, key.derived_for("so.vi-du/tiep.9.01").vkey}) == 3
    assert key.derived_for("so.vi-du") is key
