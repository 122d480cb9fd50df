"""The check of canonical JSON accepts what the journal writes, and no other form of it."""

import sys

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ledger.journal.canonical import all_canonical, canonical, canonical_event, read_canonical

VALUES = st.recursive(
    st.none() | st.booleans() | st.integers() | st.text(),
    lambda inner: st.lists(inner) | st.dictionaries(st.text(), inner),
    max_leaves=10,
)


@settings(derandomize=True)
@given(st.dictionaries(st.text(), VALUES, max_size=5))
@pytest.mark.slow
def test_what_is_written_is_accepted(value):
    assert read_canonical(canonical(value)) == value
    assert all_canonical([canonical(value)])
    assert canonical_event(value) == canonical(value)


def test_every_character_is_accepted_as_it_is_written_and_keys_go_by_code_points():
    text = "".join(chr(n) for n in range(sys.maxunicode + 1) if not 0xD800 <= n <= 0xDFFF)
    value = {"\uffff": text, "😀": 2**80, "a": 1, "B": 2, "đ": 3, "a\0": 4}
    assert read_canonical(canonical(value)) == value
    assert canonical_event(value) == canonical(value)


@pytest.mark.parametrize(
    "data",
    [
        b'{"a":1,"a":1}', b'{"a":[{"c":1,"b":1}]}', b'{"a": 1}', b'{"a":1}\n', b'{"a":1}{}',
        b'{"a":[1.0]}', b'{"a":1e2}', b'{"a":NaN}', b'{"a":-0}', b'{"a":01}', b'{"a":"\xff"}',
        rb'{"a":"\u0061"}', rb'{"a":"\/"}', rb'{"a":"\u001F"}', rb'{"a":"\u000a"}',
        rb'{"a":"\ud800"}', b"\xef\xbb\xbf{}", b"",
    ],
)  # fmt: skip
def test_another_form_is_refused(data):
    assert read_canonical(data) is None
    assert not all_canonical([b"{}", data])


@pytest.mark.parametrize(("depth", "accepted"), [(150, True), (250, False), (100_000, False)])
def test_what_is_nested_too_deeply_for_an_event_is_refused(depth, accepted):
    data = b'{"a":' + b"[" * depth + b"]" * depth + b"}"
    assert (read_canonical(data) is not None) is accepted
