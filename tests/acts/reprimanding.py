"""Sample reprimands, and the acts that tests put on them."""

from datetime import date

from ledger.questions.scoring.reprimands import reprimands
from tests.acts.conftest import COUNCIL, HEAD, OFFICE, PAPER, A, Office

RECALL = {"printed": "Số 90/UBND-VP"}


def ref(number: str = "12", day: str = "2024-11-12") -> dict[str, str]:
    return {
        "printed": f"Số {number}/UBND-VP", "number": number, "symbol": "UBND-VP",
        "issuer": "UBND quận", "date": day,
    }  # fmt: skip


def paper(code: str = "VB1", number: str = "12", day: str = "2024-11-12", **more: object):
    return {
        "code": code, "document": ref(number, day), "kind": "PHE_BINH", "units": [A], **more,
    }  # fmt: skip


def forward(office: Office, batch: str, *papers: object, season: str = "2024", on=None, **more):
    return office.put(
        "reprimand.forward", OFFICE, on or date(2024, 12, 22), season=season, batch=batch,
        month=batch[:7], documents=list(papers), **more,
    )  # fmt: skip


def withdraw(office: Office, batch: str = "2024-11", code: str = "VB1") -> int:
    return office.put(
        "reprimand.withdraw", OFFICE, date(2024, 12, 23), season="2024", batch=batch, code=code,
        document=RECALL, reason="ban hành nhầm",
    ).position  # fmt: skip


def apply(office: Office, unit: str = A, **given: object):
    told = {"batch": "2024-11", "document": "VB1", "criterion": "P.1", "points": "-5", "seen": "0"}
    return office.put("scorecard.apply-reprimand", HEAD, **{**told, **given}, **office.of(unit))


def reverse(office: Office, withdrawal: int, points: str = "0", seen: str = "-5"):
    return office.put(
        "scorecard.reverse-reprimand", HEAD, withdrawal=withdrawal, points=points, seen=seen,
        reason="văn bản bị thu hồi", **office.of(A),
    )  # fmt: skip


def determine(office: Office, points: str, seen: str, **more: object):
    return office.put(
        "scorecard.determine", COUNCIL, document=PAPER, reason="theo R-28",
        lines=[{"criterion": "P.1", "points": points, "seen": seen}], **more, **office.of(A),
    )  # fmt: skip


def agree(office: Office, unit: str = A) -> None:
    office.put("scorecard.complete-review", HEAD, **office.of(unit))
    office.put(
        "cluster.agree-scores", HEAD, date(2024, 12, 21), season="2024", cluster="C1",
        meeting=office.prepared(code=f"TB-{unit}"), cards=[{"unit": unit}],
    )  # fmt: skip


def told(office: Office, season: str = "2024", **asked: object):
    return reprimands(office.stand.ledger, season, **asked).papers
