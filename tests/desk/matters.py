"""A cluster after its nominations, and a disagreement of each kind on it."""

from collections.abc import Callable
from datetime import date
from typing import NamedTuple

from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.scorecard import Layer
from ledger.desk.signing import papers
from ledger.exports.documents.document_builder import PaperRequest
from ledger.projections.cluster_result import cluster_result
from tests.acts.conftest import (
    COUNCIL,
    DISTRICT,
    HEAD,
    HEAD_UNIT,
    INSPECTORATE,
    PAPER,
    STANDING,
    UNITS,
    A,
    Office,
    member,
    with_office,
)
from tests.conftest import built
from tests.exports.documents.test_papers import texts

B, C, D = UNITS[3:6]
TODAY, CONFERENCE = date(2024, 12, 27), date(2024, 12, 23)
YEAR = {"season": "2024"}
YK = {**YEAR, "dispute": "YK-01"}
FLAG, MERIT, LOCAL = "CITY_FLAG", "CITY_MERIT", "LOCAL_MERIT"
DECISION = {"document": {"printed": "Quyết định số 9/QĐ-HĐ"}, "reasons": "Đã xem hồ sơ"}
MEMBERS = ["UBQ", "PNV", "VP", "TTQ"]


def nominated(office):
    """A has 947.50 points and the flag, B 945.50 and the Bằng khen, C 942.50, D 937.50."""
    office.stand.ledger.today = lambda: date(2024, 12, 21)
    quotas = [{"cluster": "C1", "level": level, "number": 1} for level in (FLAG, MERIT, LOCAL)]
    office.put("guidance.issue", DISTRICT, quotas=quotas, document=PAPER, **YEAR)
    for unit, points in {A: "20", B: "18", C: "15", D: "10"}.items():
        office.rated(unit)
        office.verified(unit, II_4=points)
    office.stand.ledger.today = lambda: TODAY
    office.put(
        "cluster.hold-conference", HEAD, CONFERENCE, cluster="C1", meeting="TK", chair=HEAD_UNIT,
        attendance=[{"unit": unit, "came": ["LEADER", "SECTION"]} for unit in UNITS], minutes=PAPER,
        elected=[{"unit": A, "level": FLAG}, {"unit": B, "level": MERIT}],
        introduced=[{"unit": A, "role": "HEAD"}, {"unit": C, "role": "DEPUTY"}], for_season="2025",
        **YEAR,
    )  # fmt: skip
    office.put(
        "meeting.hold", STANDING, meeting="HD", kind="COUNCIL", chair="UBQ", members=MEMBERS,
        present=MEMBERS, **YEAR,
    )  # fmt: skip


def after_nominations(postgres, template):
    return built(
        postgres, with_office(postgres, template), "matters", lambda s: nominated(Office(s))
    )


def find_fault(office, unit=A, code="HC"):
    given = {"code": code, "kind": "LIMITATION", "ground": "chậm", "document": PAPER}
    return office.put("conduct.find-shortcoming", COUNCIL, CONFERENCE, unit=unit, **given, **YEAR)


def inspect(office):
    return office.put(
        "conduct.open-inspection", INSPECTORATE, date(2024, 11, 4), unit=A, code="TT",
        body="Thanh tra", signs_of_violation=True, document=PAPER, **YEAR,
    )  # fmt: skip


def prosecute(office):
    return office.put(
        "conduct.record-prosecution",
        STANDING,
        CONFERENCE,
        unit=A,
        code="KT",
        stage="INVESTIGATION",
        person="x-2",
        on_behalf_of="TTQ",
        document=PAPER,
        **YEAR,
    )


def tie(office):
    line = {"criterion": "II.4", "points": "20", "seen": "18"}
    office.put(
        "scorecard.determine", COUNCIL, CONFERENCE, unit=B, lines=[line], document=PAPER,
        reason="Có minh chứng", **YEAR,
    )  # fmt: skip


def places(office):
    placing = cluster_result(office.stand.ledger.reckoning(), "2024", "C1").as_requested.placing
    return {level: (*sorted(of.inside),) for level, of in placing.awards.items() if of.inside}


def award(office, unit):
    return office.stand.ledger.state(Award, "2024", unit)


def next_head(office):
    return office.stand.ledger.state(Cluster, "C1").holder("HEAD", date(2025, 1, 2), "2025")


class Case(NamedTuple):
    """A matter, the ruling that upholds it, the `fact` that this changes, and its paper's words."""

    by: str
    about: dict
    says: str
    ruling: dict | None = None
    before: Callable | None = None
    fact: Callable | None = None
    cites: bool = False


CASES = {
    "SCORE": Case(
        C, {"kind": "SCORE", "unit": C, "criterion": "I.1", "claimed": "390"},
        f"{C} – điểm: 942,50 → 952,50; hạng: 3 → 1;",
        {"effects": [{"unit": C, "criterion": "I.1", "points": "390", "seen": "380"}]},
        fact=lambda office: office.card(C).figure("I.1", Layer.COUNCIL),
    ),
    "RANKING": Case(
        B, {"kind": "RANKING", "unit": B}, f": Phường {B}, Phường {A}.", {"order": [B, A]}, tie, places
    ),
    "SHORTCOMING": Case(
        A, {"kind": "ELIGIBILITY", "unit": A},
        f"Rút kết luận về hạn chế, khuyết điểm của {A} nêu tại QĐ 12/QĐ-UBND.",
        before=find_fault,
        fact=lambda office: office.stand.ledger.state(Conduct, "2024", A).shortcomings["HC"].counts,
    ),
    "OUTSIDE_FACT": Case(A, {"kind": "ELIGIBILITY", "unit": A}, "Đề nghị TTQ xem xét lại", before=inspect),
    "RIVALS_FACT": Case(
        B, {"kind": "ELIGIBILITY", "unit": A}, f"Giữ nguyên việc khởi tố, truy tố đối với {A}",
        before=prosecute, cites=True,
    ),
    "ELIGIBILITY": Case(B, {"kind": "ELIGIBILITY", "unit": A}, "Đề nghị Phòng Nội vụ thực hiện"),
    "NOMINATION": Case(
        C, {"kind": "NOMINATION", "level": MERIT, "unit": B, "instead": C},
        f"Thôi suy tôn Bằng khen của Chủ tịch UBND Thành phố đối với {B}.",
        fact=lambda office: award(office, B).nominated,
    ),
    "LEADERSHIP": Case(
        C, {"kind": "LEADERSHIP", "instead": C},
        f"Phân công {C} làm cụm trưởng năm 2025, từ ngày 01/01/2025.", fact=next_head,
    ),
    "CRITERION": Case(
        D, {"kind": "CRITERION", "criterion": "I.3"}, "rà soát lại điểm tiêu chí I.3 theo kết luận"
    ),
    "OTHER": Case(D, {"kind": "OTHER"}, "Đơn vị nêu: “Đề nghị xét lại”."),
}  # fmt: skip


def report(office, case, **more):
    """Raise a matter and report it; return the raising."""
    made = case.before and case.before(office)
    more |= {"disputed": made.events[0].position} if case.cites else {}
    given = {"cluster": "C1", "code": "YK-01", "reason": "Đề nghị xét lại", **case.about, **more}
    raised = office.put("dispute.raise", member(case.by), **given, **YEAR)
    office.put("dispute.escalate", HEAD, reason="Chưa thống nhất", **YK)
    return raised


def uphold(office, case):
    ruling = case.ruling or {"outcome": "ACCEPTED"}
    return office.put("dispute.decide", COUNCIL, **ruling, **DECISION, **YK)


def on_paper(office, kind):
    paper = papers.drawing(office.stand.ledger, "2024").paper(PaperRequest(kind, "YK-01"))
    return " ".join(texts(paper.parts))
