"""Every field and every code that people meet has its words where it is declared."""

from enum import Enum
from types import UnionType
from typing import Annotated, Literal, Union, get_args, get_origin

import pytest
from pydantic import BaseModel

import ledger.acts  # noqa: F401 — makes every act and every topic known
from ledger.acts.act import ACTIONS
from ledger.kernel.code_names import names_of
from ledger.kernel.events import TOPICS
from ledger.kernel.fields import caption_of, example_of
from ledger.questions.supposing.scenario import Scenario
from ledger.rulebook.assessments import AssessmentRequest


def models_in(hint):
    """Return the models that a type is made of, itself and those inside them."""
    if get_origin(hint) in {Annotated, Union, UnionType, tuple}:
        return {model for one in get_args(hint) for model in models_in(one)}
    if isinstance(hint, type) and issubclass(hint, BaseModel):
        inside = (models_in(field.annotation) for field in hint.model_fields.values())
        return {hint}.union(*inside)
    return set()


def lists_in(hint):
    """Return the lists of codes that a type is made of."""
    if get_origin(hint) in {Annotated, Union, UnionType, tuple}:
        return [found for one in get_args(hint) for found in lists_in(one)]
    of_words = get_origin(hint) is Literal and all(isinstance(c, str) for c in get_args(hint))
    return [hint] if of_words or (isinstance(hint, type) and issubclass(hint, Enum)) else []


def fields_of(models):
    return [
        (f"{model.__name__}.{name}", field)
        for model in sorted(models, key=str)
        for name, field in model.model_fields.items()
    ]


EVENTS = {model for kind in TOPICS.values() for model in models_in(kind)}
ASKED = [Scenario, AssessmentRequest]
"""What is sent to ask, and records nothing."""
REQUESTS = {
    model for body in [*(a.body for a in ACTIONS.values()), *ASKED] for model in models_in(body)
}


@pytest.mark.parametrize("models", [EVENTS, REQUESTS], ids=["events", "requests"])
def test_every_field_has_a_label(models):
    assert [name for name, field in fields_of(models) if caption_of(field) is None] == []


def test_every_field_of_a_request_says_how_it_is_filled_in_and_has_an_example():
    wanting = []
    for name, field in fields_of(REQUESTS):
        words = caption_of(field)
        if words is None or not words.hint or example_of(field) is None:
            wanting.append(name)
    assert wanting == []


def test_an_example_is_one_that_the_request_takes():
    for body in [*(action.body for action in ACTIONS.values()), *ASKED]:
        body.model_validate({name: example_of(f) for name, f in body.model_fields.items()})


def test_every_code_has_a_name():
    lists = {
        (str(codes), name): codes
        for name, field in fields_of(EVENTS | REQUESTS)
        for codes in lists_in(field.annotation)
    }
    nameless = [key for key, codes in lists.items() if not names_of(codes)]
    assert nameless == []


def test_every_event_has_a_vietnamese_name_and_says_what_happened():
    assert [topic for topic, kind in TOPICS.items() if not (kind.viet_name and kind.__doc__)] == []
