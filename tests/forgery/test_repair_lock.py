"""`thidua repair` compares before it takes the append lock, and in linear time."""

import re
from dataclasses import replace

import psycopg
from psycopg.conninfo import make_conninfo

from tests.forgery.forgeries import FILE, FORGERIES, as_owner
from tests.server import CLONE


def test_a_backup_with_a_forged_file_is_compared_and_refused_without_the_append_lock(
    place, thidua, tmp_path
):
    forged = tmp_path / "forged.backup"
    with psycopg.connect(place.owner) as owner:
        [(sha256, body)] = owner.execute(
            "select sha256, body from ledger.files where sha256 = %s", (FILE,)
        )
    FORGERIES["file"].commit(place.owner)
    thidua(place, "backup", forged)
    (forged,) = tmp_path.glob("forged.backup*")
    as_owner(place.owner, ("update ledger.files set body = %s where sha256 = %s", (body, sha256)))
    impatient = replace(place, owner=make_conninfo(place.owner, options="-c lock_timeout=2s"))
    with psycopg.connect(place.owner) as writer:
        writer.execute("select from ledger.head for update")
        status, _, complained = thidua(impatient, "repair", forged)
    assert (status, "không dùng được bản sao lưu này" in complained) == (2, True), complained


def test_no_statement_uses_not_in_with_a_subquery():
    """PostgreSQL rescans the subquery for each row once it outgrows `work_mem`."""
    uses = [
        str(file.relative_to(CLONE))
        for package in ("ledger", "api")
        for file in (CLONE / package).rglob("*.py")
        if re.search(r"not in \(\s*select", file.read_text("utf-8"))
    ]
    assert uses == ["ledger/exports/reporting/layout.py"]  # over the few roles that write reports
