"""A worker of the verification: what it cannot read is its parent's to tell, not a traceback."""

import pytest

from ledger.audit.verification.forked import Worker


def test_an_error_of_what_was_read_is_raised_where_the_result_is_asked_for(capfd):
    with Worker(lambda: b"" + None) as worker, pytest.raises(TypeError):
        worker.result()
    assert capfd.readouterr().err == ""
