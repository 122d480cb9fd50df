"""Fields of forms: each act has a form in an official's words, and what is typed becomes its body."""

import re
from datetime import date

import pytest
from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.desk.forms.citation_details import parse_citation
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import FormInput, walk_fields
from ledger.desk.forms.request_body import body_of
from ledger.kernel.fields import example_of


@pytest.mark.parametrize("act", ACTIONS)
def test_what_is_typed_becomes_the_body_that_the_interface_takes(act):
    model = ACTIONS[act].body
    body = {n: ex for n, f in model.model_fields.items() if (ex := example_of(f)) is not None}
    assert without_blank_counts(body_of(model, FormInput([*typed(body)]))) == body


def without_blank_counts(value):
    """Return a body without the nulls that the blank boxes of a ballot send."""
    if isinstance(value, list):
        return [*map(without_blank_counts, value)]
    if not isinstance(value, dict):
        return value
    counts = {"against", "blank", "votes_against", "abstained", "in_writing"}
    blank = {name for name in counts & value.keys() if value[name] is None}
    return {name: without_blank_counts(one) for name, one in value.items() if name not in blank}


def typed(value, name=""):
    """Yield what a person types for a JSON value: days and points as on paper."""
    if isinstance(value, dict):
        for key, one in value.items():
            yield from typed(one, f"{name}.{key}" if name else key)
    elif isinstance(value, list):
        for n, one in enumerate(value):
            yield from typed(one, f"{name}.{n}" if isinstance(one, dict) else name)
    elif isinstance(value, bool):
        yield name, "1" if value else "0"
    elif re.fullmatch(r"\d{4}-\d\d-\d\d", str(value)):
        yield name, date.fromisoformat(value).strftime("%d/%m/%Y")
    elif re.fullmatch(r"\d{4}-\d\d", str(value)) and name == "month":
        yield name, f"{value[5:]}/{value[:4]}"
    elif re.fullmatch(r"-?\d+\.\d+", str(value)):
        yield name, value.replace(".", ",")
    else:
        yield name, str(value)


class Paper(BaseModel):
    """A body with one of each kind of value."""

    on: date
    many: int


@pytest.mark.parametrize(
    "day", ["05/12/2024", "5/12/2024", "5.12.2024", "5-12-2024", " 5/12/2024 "]
)
def test_a_day_is_read_as_people_write_it(day):
    assert body_of(Paper, FormInput([("on", day)])) == {"on": "2024-12-05"}


def test_what_cannot_be_read_goes_on_as_it_was_typed():
    assert body_of(Paper, FormInput([("on", "hôm qua"), ("many", "ba")])) == {
        "on": "hôm qua", "many": "ba",
    }  # fmt: skip


def test_a_row_that_only_the_desk_filled_in_is_left_out():
    submit = ACTIONS["scorecard.submit"].body
    begun = [("lines.0._", "criterion"), ("lines.0.criterion", "I.1"), ("lines.0.points", "")]
    filled = [("lines.1._", "criterion"), ("lines.1.criterion", "I.2"), ("lines.1.points", "70,5")]
    assert body_of(submit, FormInput([*begun, *filled])) == {
        "lines": [{"criterion": "I.2", "points": "70.5"}]
    }


def test_every_act_can_be_drawn_without_a_ledger():
    for action in ACTIONS.values():
        names = [field.name for field in walk_fields(draw_fields(action.body, FormInput()))]
        assert len(names) == len({*names}), action.name


@pytest.mark.parametrize(
    ("line", "details"),
    [
        ("Thông báo 12-TB/QU ngày 1 tháng 2 năm 2024", ("12", "TB/QU", "1/2/2024")),
        ("Nghị định số 98/2023/NĐ-CP", ("98", "2023/NĐ-CP")),
        ("Số 5/BC, về việc sửa số 4/BC", ("5", "BC", "Về việc sửa số 4/BC")),
        ("Số 5/BC ngày 02/12/2024 và số 6/BC ngày 03/12/2024", ()),
        ("Biên bản họp 12/2024", ()),
        ("Số 5/CV về việc họp ngày 20/12/2024", ("5", "CV", "Về việc họp ngày 20/12/2024")),
        ("Giấy mời họp ngày 20/12/2999", ()),
        ("Số 5/BC ngày 31/02/2024", ("5", "BC")),
    ],
)
def test_only_what_is_beyond_doubt_is_read_from_the_line_of_a_document(line, details):
    assert tuple(parse_citation(line).values()) == details


def test_no_hint_begins_by_saying_its_label_again():
    fields = [
        f for action in ACTIONS.values() for f in walk_fields(draw_fields(action.body, FormInput()))
    ]
    hints = {(field.label, field.hint) for field in fields if field.hint}
    again = r"(Mã của |Tên )?{}( của việc này|( (?!hoặc)\w+){{0,2}})[.;]"
    assert not [
        h for label, h in hints if re.match(again.format(re.escape(label)), h, re.IGNORECASE)
    ]
    assert ("Ngày gửi", "Bỏ trống là ngày của việc này.") in hints
    assert ("Giai đoạn", "Khởi tố hay truy tố.") in hints


@pytest.mark.parametrize("act", ACTIONS)
def test_the_day_of_an_act_stands_in_sight_after_its_paper(act):
    fields = draw_fields(ACTIONS[act].body, FormInput())
    at = [field.name for field in fields].index("on")
    assert not fields[at].seldom
    assert not fields[at].is_optional
    if any(field.kind == "document" for field in fields):
        assert fields[at - 1].kind == "document"
    else:
        assert not any(field.required for field in fields[at + 1 :])


@pytest.mark.parametrize("act", ACTIONS)
def test_required_fields_come_first_and_none_is_marked_optional(act):
    fields = draw_fields(ACTIONS[act].body, FormInput())
    required = [field.required for field in fields if field.name != "on"]
    assert required == sorted(required, reverse=True)
    assert not [f.name for f in walk_fields(fields) if f.is_optional and "Bắt buộc" in f.hint]
    demanded = ACTIONS[act].body.model_json_schema().get("required", ())
    assert not [f.name for f in fields if f.name in demanded and f.is_optional]


def test_an_objection_to_a_score_is_figure_reason_and_evidence():
    fields = draw_fields(ACTIONS["dispute.raise"].body, FormInput([("kind", "SCORE")]))
    assert [field.name for field in fields] == [
        "objection", "unit", "criterion", "claimed", "reason", "documents", "on_behalf_of", "on",
    ]  # fmt: skip
    assert not fields[0].is_wrong


def test_like_rows_are_lines_of_a_table():
    (lines,) = draw_fields(ACTIONS["scorecard.enter"].body, FormInput(), only=("lines",))
    assert lines.rows[0].is_line


@pytest.mark.parametrize("act", ACTIONS)
def test_a_form_says_optional_once_and_never_of_a_paper_s_day(act):
    for field in walk_fields(draw_fields(ACTIONS[act].body, FormInput())):
        assert not field.hint.endswith(", nếu có.")
        assert not (field.name.endswith(".date") and field.is_optional)


def test_a_batch_asks_for_its_reprimands_before_the_day_and_the_month_that_they_give():
    fields = draw_fields(
        ACTIONS["reprimand.forward"].body, FormInput(), only=("documents", "on", "month")
    )
    assert [field.label for field in fields] == ["Văn bản", "Ngày của việc", "Tháng"]
