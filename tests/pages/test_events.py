"""The page of an event, whatever happened, shows no English label and no code without its name."""

from collections.abc import Iterator

import pytest

from api.pages.inspecting.event_fields import DrawnValue, describe_value, fact_rows
from ledger.aggregates.dispute.hearing import CardHeard, FindingHeard, SessionHeard, StepHeard
from ledger.aggregates.issued_regulation import OwnNames
from ledger.aggregates.year import Reminded
from ledger.kernel.events import TOPICS
from tests.facts import sample
from tests.pages.reading import Node
from tests.plain import codes_in

FIELDS = {name.replace("_", " ") for kind in TOPICS.values() for name in kind.model_fields}
"""Names of fields as a label would show them that nobody translated."""


def _prose(child: Node | str) -> bool:
    return isinstance(child, str) or child.tag not in {"code", "pre"}


def words(node: Node) -> str:
    """Return the text of an element without ids and stored bytes, which are set in <code>."""
    parts = (c if isinstance(c, str) else words(c) for c in node.children if _prose(c))
    return " ".join(" ".join(parts).split())


def drawn(shown: DrawnValue | None) -> Iterator[str]:
    """Yield every label and text of a value as it is drawn."""
    if shown is None or shown.kind in {"number", "code", "event", "paper"}:
        return
    if shown.kind in {"text", "sentence"}:
        yield shown.value
    elif shown.kind == "rows":
        for row in shown.value:
            yield row.label
            yield from drawn(row.shown)
    elif shown.kind == "table":
        yield from shown.value.columns
        for cells in shown.value.rows:
            for cell in cells:
                yield from drawn(cell)
    else:
        for one in shown.value:
            yield from drawn(one)


@pytest.mark.resting
def test_no_event_page_of_a_season_shows_a_raw_code_or_an_english_label(visit):
    journal, found = visit.ledger.journal, {}
    given = {code for stream in journal.streams("body/") for code in stream.split("/")[1:]}
    for position in range(1, journal.head()[0] + 1):
        main = visit.read(f"/events/{position}").main
        labels = [n.text for tag in ("dt", "th") for n in main.all(tag)]
        odd = codes_in(words(main), given) + [label for label in labels if label.lower() in FIELDS]
        if odd:
            found[position] = odd
    assert found == {}


@pytest.mark.parametrize("topic", sorted(TOPICS))
def test_no_kind_of_event_shows_a_raw_code_or_an_english_label(topic):
    said = [*drawn(DrawnValue("rows", fact_rows(sample(TOPICS[topic]))))]
    kinds = (*TOPICS.values(), OwnNames)  # a sample's free text is the name of its field
    own = {name for kind in kinds for name in kind.model_fields}
    assert [code for one in said for code in codes_in(one, own)] == []
    assert [one for one in said if one.lower() in FIELDS] == []


def test_codes_of_open_lists_and_streams_are_shown_by_their_names():
    def shown(model, name, text):
        return describe_value(model.model_fields[name], text).value

    assert shown(Reminded, "duty", "MODELS/PX05") == "đăng ký mô hình, chuyên đề thi đua (PX05)"
    assert shown(CardHeard, "stage", "AGREED") == "đã thống nhất điểm"
    assert shown(StepHeard, "layer", "SELF") == "tự chấm"
    assert shown(StepHeard, "role", "MEMBER") == "Đơn vị thành viên"
    assert shown(SessionHeard, "stream", "meeting/2024/TB-1") == "cuộc họp TB-1, năm 2024"


def test_what_only_programs_need_is_left_out():
    finding = sample(FindingHeard)
    assert finding.code
    assert "Mã" not in [row.label for row in fact_rows(finding)]
