"""Documents name files that the ledger keeps: refused in the act, and named by the verification."""

from collections.abc import Sequence
from hashlib import sha256
from typing import get_args, get_origin

import psycopg
import pytest
from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.acts.stored_files import missing_file_errors
from ledger.aggregates.evidence import Evidence
from ledger.audit.verification import REMARK, check_named_files
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.kernel.values import DocumentRef
from tests.acts.conftest import OFFICE, lines, member
from tests.journal.putting import UNDER
from tests.opening import check_ledger

SIGNED, ONE, OTHER = (sha256(body).hexdigest() for body in (b"signed", b"1", b"2"))


def paper(printed, **more):
    return {"printed": printed, "date": "2024-11-05", **more}


ACTS = {
    "evidence.provide": (
        OFFICE,
        {"season": "2024", "unit": "PX01", "subject": "Thu ngân sách"},
        lambda *papers: {"document": papers[0]},
        ("document", "file"),
    ),
    "scorecard.submit": (
        member("PX01"),
        {"season": "2024", "unit": "PX01"},
        lambda *papers: {"lines": [{**lines()[0], "evidence": papers}, *lines()[1:]]},
        ("lines", 0, "evidence", 0, "file"),
        ("lines", 0, "evidence", 2, "file"),
    ),
    "reprimand.forward": (
        OFFICE,
        {"season": "2024", "batch": "2024-11", "month": "2024-11"},
        lambda *papers: {
            "documents": [
                {"code": f"{n}", "kind": "PHE_BINH", "units": ["PX01"], "document": one}
                for n, one in enumerate(papers)
            ]
        },
        ("documents", 0, "document", "file"),
        ("documents", 2, "document", "file"),
    ),
}
"""Acts with a document in the body, in a list, and in each of a list's parts."""


@pytest.mark.parametrize("act", ACTS)
def test_an_act_names_files_that_were_sent_before(office, act):
    by, given, body, *paths = ACTS[act]
    unsent = [paper("Báo cáo 1", file=ONE), paper("Giấy"), paper("Báo cáo 2", file=OTHER)]
    answer = office.refused(Refused, act, by, **given, **body(*unsent))
    assert [fault.path for fault in answer.errors] == list(paths)
    assert answer.errors[0].says == "tệp của văn bản «Báo cáo 1» phải được gửi vào sổ trước"
    office.stand.ledger.keep_file(b"signed", "text/plain", by=by, command="gửi")
    office.put(act, by, **given, **body(paper("Báo cáo 1", file=SIGNED, sha256=ONE)))


def test_of_a_documents_two_codes_it_is_said_which_file_is_to_be_sent():
    told = DocumentRef.model_json_schema()["properties"]
    assert "chưa ký" in told["sha256"]["description"]
    assert "không phải gửi tệp" in told["sha256"]["description"]
    assert "đã ký" in told["file"]["description"]


def filled(kind):
    """A value of a type with a document wherever one may stand; None where none may."""
    if kind is DocumentRef:
        return DocumentRef(printed="Giấy", file=ONE)
    if isinstance(kind, type) and issubclass(kind, BaseModel):
        parts = {name: filled(field.annotation) for name, field in kind.model_fields.items()}
        return kind.model_construct(**parts) if any(parts.values()) else None
    inner = next(filter(None, map(filled, get_args(kind))), None)
    return [inner] if inner and get_origin(kind) in {tuple, list, Sequence} else inner


@pytest.mark.resting
def test_every_act_that_takes_a_document_is_asked_for_its_file(office):
    bodies = {name: action.body for name, action in ACTIONS.items()}
    taking = {n for n, body in bodies.items() if "DocumentRef" in str(body.model_json_schema())}
    assert len(taking) > 100
    asked = {n for n in taking if missing_file_errors(office.stand.ledger, filled(bodies[n]))}
    assert asked == taking


def test_what_else_is_wrong_with_the_act_is_told_with_it(office):
    document = paper("Báo cáo 1", file=ONE)
    given = {"season": "2024", "unit": "PX01", "subject": "Thu ngân sách", "criterion": "XX"}
    answer = office.refused(Refused, "evidence.provide", OFFICE, **given, document=document)
    assert [fault.path for fault in answer.errors] == [("document", "file"), ("criterion",)]


def test_who_has_no_right_learns_nothing_of_files(office):
    given = {"season": "2024", "unit": "PX01", "subject": "Thu ngân sách"}
    document = paper("Báo cáo 1", file=ONE)
    office.refused(NotAllowed, "evidence.provide", member("PX02"), **given, document=document)


@pytest.fixture
def named(stand):
    """A ledger whose last event names a file that was never sent, whoever recorded it."""
    document = DocumentRef(printed="Báo cáo", file=ONE, sha256=OTHER)
    stand.journal.decide(
        Evidence, "evidence/2024/PX01",
        lambda e: e.provide("VP", "Thu ngân sách", document=document), under=UNDER,
    )  # fmt: skip
    yield stand
    with psycopg.connect(stand.owner) as owner:  # the ledger is checked once more
        owner.execute("insert into ledger.files values (%s, 'text/plain', '1')", (ONE,))


def test_an_event_that_names_a_file_that_is_not_kept_is_told(named):
    says = f"dẫn tệp {ONE} mà sổ không lưu"
    assert check_ledger(named.owner) == [("files", f"vị trí {named.journal.head()[0]}", says)]


def test_what_was_recorded_before_there_was_the_rule_is_a_remark(named):
    first, _ = named.journal.head()
    with psycopg.connect(named.owner) as owner:
        owner.execute("set session_replication_role = replica")
        owner.execute("update ledger.head set files_kept_after = %s", (first,))
    document = DocumentRef(printed="Báo cáo", file=ONE)
    named.journal.decide(
        Evidence, "evidence/2024/PX01",
        lambda e: e.provide("VP", "như đã gửi", document=document), under=UNDER,
    )  # fmt: skip
    assert check_ledger(named.owner) == []
    with psycopg.connect(named.owner) as owner:
        remarks = [(f.check, f.where, f.code) for f in check_named_files(owner)]
        later = [(f.check, f.where, f.code) for f in check_named_files(owner, first)]
    assert remarks == [(REMARK, f"vị trí {first + n}", 0) for n in (0, 1)]
    assert later == remarks[1:]


def test_nobody_moves_the_beginning_of_a_rule(stand):
    with psycopg.connect(stand.owner) as owner, pytest.raises(psycopg.Error, match="append-only"):
        owner.execute("update ledger.head set files_kept_after = 1")
