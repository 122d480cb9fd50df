"""Events as people read them: every field that is told, and nothing of the envelope besides."""

from dataclasses import fields
from datetime import UTC, date, datetime
from decimal import Decimal

import pytest

from ledger.aggregates.scorecard import (
    CriterionAdjusted,
    LineRecomputed,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import Recorded
from ledger.kernel.values import DocumentRef
from ledger.questions.answer import EventTold, event_view
from ledger.questions.inspecting.attribution import attribution


def test_an_event_is_told_with_every_field_and_with_no_other():
    recorded = Recorded[CriterionAdjusted](
        stream="scorecard/2024/PX01",
        version=3,
        position=12,
        topic=CriterionAdjusted.topic,
        recorded_at=datetime(2024, 12, 1, 8, tzinfo=UTC),
        on=date(2024, 11, 30),
        by=Actor(person="cb-0001", body="PX02", role=Role.HEAD),
        command="a-command",
        facts=CriterionAdjusted(
            criterion="I.1", before=Decimal(40), after=Decimal(35), reason="thiếu minh chứng"
        ),
    )
    told = event_view(recorded, voided_by=15)
    assert vars(told).keys() == {field.name for field in fields(EventTold)}
    assert (told.stream, told.position, told.voided_by) == ("scorecard/2024/PX01", 12, 15)
    assert (told.by.person, told.by.role_name) == ("cb-0001", Role.HEAD.viet)
    assert (told.reason, told.documents, told.erased) == ("thiếu minh chứng", (), False)


def entered(facts, role=Role.STANDING_BODY, **envelope):
    return Recorded.model_construct(
        stream="scorecard/2024/PX01", version=1, position=1, topic=facts.topic, facts=facts,
        recorded_at=datetime(2024, 12, 1, 8, tzinfo=UTC), on=date(2024, 11, 30),
        by=Actor(person="cb-0001", body="TYPIST", role=role), **envelope,
    )  # fmt: skip


@pytest.mark.parametrize(
    ("role", "behalf", "represented", "whose"),
    [
        (Role.STANDING_BODY, None, None, "TYPIST"),
        (Role.STANDING_BODY, "PX02", None, "PX02"),
        (Role.STANDING_BODY, "PX02", Role.HEAD, "PX02"),
        (Role.DEPUTY, "PX02", None, "TYPIST"),
    ],
)
def test_an_event_and_its_view_say_alike_whose_act_it_is(role, behalf, represented, whose):
    agreed = entered(ScoresAgreed(total=900), role, on_behalf_of=behalf, represented=represented)
    assert agreed.whose == event_view(agreed).whose == whose


def test_a_recomputation_has_no_author():
    assert entered(LineRecomputed.model_construct()).whose is None


def test_a_self_score_that_a_clerk_typed_is_the_units():
    facts = SelfScoreSubmitted.model_construct(submission=1, lines=(), total=Decimal(900))
    view = event_view(entered(facts, on_behalf_of="PX01"))
    assert (view.author.body, view.author.role) == ("PX01", "MEMBER")
    assert attribution(view).entry_note == "Thường trực ghi thay"


@pytest.mark.parametrize("title", ["BIÊN BẢN họp", "Biên bản kiểm tra", "Báo cáo"])
@pytest.mark.parametrize("meeting", [None, "meeting/2024/TB"])
def test_a_meeting_is_credited_whoever_typed_and_whatever_the_paper_is_called(title, meeting):
    facts = ScoresAgreed(total=900, meeting=meeting, document=DocumentRef(printed=title))
    for r in entered(facts, Role.HEAD), entered(facts, on_behalf_of="PX02", represented=Role.HEAD):
        assert event_view(r).author.role_name.startswith("Cuộc họp") == bool(meeting)
