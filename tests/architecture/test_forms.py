"""Each act has a form that an official can find and fill in."""

import pytest
from pydantic import BaseModel

from api.desk.forms.act_menu import heading_of_act
from ledger.acts.act import ACTIONS
from ledger.desk.forms.fields import variants
from ledger.kernel.fields import NEW_CODE, bare_type, caption_of, marks_of, referenced_kinds
from ledger.kernel.values import Code

TYPED = {
    "criteria.code", "criteria.parent",  # the table's own numbering, as on paper
    "lines.key", "table.first.key", "criteria.rule.table.key",  # levels of one criterion
}  # fmt: skip
"""Codes that people write themselves."""
_CODE = Code.__metadata__[0]


def fields_within(model: type[BaseModel], within: str = ""):
    """Yield all fields of a body, with those of its records and of their variants."""
    for name, field in model.model_fields.items():
        yield f"{within}{name}", field
        bare = bare_type(field.annotation)
        item = bare_type(bare.__args__[0]) if getattr(bare, "__origin__", None) is tuple else bare
        for one in variants(field.annotation) or (item,):
            if isinstance(one, type) and issubclass(one, BaseModel):
                yield from fields_within(one, f"{within}{name}.")


@pytest.mark.parametrize("act", ACTIONS)
def test_every_field_of_an_act_has_words_and_no_code_is_typed_that_could_be_chosen(act):
    for name, field in fields_within(ACTIONS[act].body):
        assert caption_of(field), f"{act} {name} has no words"
        if _CODE in marks_of(field, type(_CODE)) and name.removeprefix("tables.") not in TYPED:
            new = NEW_CODE in marks_of(field, type(NEW_CODE))
            assert new or referenced_kinds(field), f"{act} {name}: nobody knows what it names"


@pytest.mark.parametrize("act", ACTIONS)
def test_every_act_is_under_a_subject_where_officials_look_for_it(act):
    assert heading_of_act(act), "add it in api/desk/forms/act_menu.py"
