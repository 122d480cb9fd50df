"""One cluster's year as a pile of true, dated documents, drawn from a seed (for law 15).

Every year has an exemption, a formula against the leader, deductions by amount and by points, a
withdrawn reprimand, a notice, a disagreement, awards, and grounds against them. Totals lie around
the flag's threshold of 900, so that a few points or one ground change a verdict.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, timedelta
from hashlib import sha256
from random import Random
from typing import Any

from tests.season.oracle import Put
from tests.season.oracle_facts import COUNCIL, SEASON
from tests.season.world import actor, bodies, led, member, party, peopled, put, row, season_opened

CLUSTER = "C1"
UNITS = HEAD, *RIVALS = [f"{CLUSTER}-{n}" for n in range(1, 5)]
TYPED_ON = date(2025, 3, 3)
SIGNED_COPY = "Bản đã ký".encode()
"""The file that the documents of the council and of the authorities cite."""
CUT, DEDUCTED, COMPARED, EXEMPT = "I", "II", "III", "IV"
"""The criteria, named after what happens to them."""
_RATINGS = ("EXCELLENT", "GOOD", "COMPLETED")
_TABLE = {"cluster": CLUSTER, "group": "CHUNG"}
_HERE = {"cluster": CLUSTER}


def setting_up() -> Iterator[Put]:
    """Yield the registers and the criteria, which are typed before any document."""
    yield from bodies()
    yield from peopled(CLUSTER, UNITS)
    yield from season_opened()
    for unit in UNITS:
        yield from party(f"TCD-{unit}", [unit])
    yield from led(CLUSTER, UNITS, Random(0))  # noqa: S311 — no secret
    maxima = {CUT: 500, DEDUCTED: 300, COMPARED: 100, EXEMPT: 100}
    rows = {code: row(code, None, most, "graded", "SELF") for code, most in maxima.items()}
    formula = {"kind": "quantitative", "formula": "AGAINST_LEADER"}
    rows[COMPARED] |= {"type": "quantitative", "rule": formula}
    yield put(
        "criteria.issue", {"season": SEASON, **_TABLE}, member(HEAD, "HEAD"), date(2024, 3, 1),
        criteria=[*rows.values()], not_applicable="RESCALE",
        document={"printed": "Quyết định số 5/QĐ-CTĐ"},
    )  # fmt: skip


@dataclass(eq=False)
class Document:
    """A true document, as the standing body's clerk enters it.

    Attributes:
        unit: Its subject; None if that is the whole cluster.
        misread: Fields as a typo may have them, if it has a figure or a level to mistype.
        cites: By field, the document whose event it names.
        is_correctable: False if the council's decision starts from its points. A correction must
            not change a decision, so it gets no typo.
    """

    act: Put
    unit: str | None
    misread: dict[str, Any] = field(default_factory=dict)
    cites: dict[str, Document] = field(default_factory=dict)
    is_correctable: bool = True

    def is_tied_with(self, other: Document) -> bool:
        """Return whether only the order of typing says which of the two came first."""
        units = {self.unit, other.unit}
        return self.act.on == other.act.on and (len(units) == 1 or None in units)


def _lines(figures: dict[str, int]) -> list[dict[str, str]]:
    return [
        {"criterion": code, "measured" if code == COMPARED else "points": f"{figure}"}
        for code, figure in figures.items()
    ]


class DatedYear:
    """The documents of a year. `documents` has them in the order in which they happened."""

    def __init__(self, seed: int) -> None:
        self._rng = Random(f"year {seed}")  # noqa: S311 — no secret
        self._points: dict[tuple[str, str], int] = {}
        self.documents: list[Document] = []
        self._self_scores()
        claimant = self._rng.choice(RIVALS)
        claimed = self._points[claimant, CUT]
        self._review(claimant)
        self._disagreement(claimant, claimed)
        self._grounds(self._awards())
        self.documents.sort(key=lambda document: document.act.on)

    def _day(self, month: int, first: int, days: int = 1) -> date:
        """Draw one of so many days from the given one. Month 13 is the next January."""
        start = date(2024 + month // 13, (month - 1) % 12 + 1, first)
        return start + timedelta(self._rng.randrange(days))

    def _add(
        self, name: str, author: str | None, day: date, path: dict[str, str], /, **body: Any
    ) -> Document:
        """Add a document. A field whose value is `...` cites it; `source` does if none is."""
        printed = f"Văn bản số {101 + len(self.documents)}/VB-TĐKT"
        paper = {"printed": printed}
        if author in {COUNCIL, "UBTP", "UBQ"}:
            paper["file"] = sha256(SIGNED_COPY).hexdigest()
        for key in [key for key, value in body.items() if value is ...] or ["source"]:
            body[key] = [paper] if key == "documents" else paper
        body |= {"on_behalf_of": author} if author else {}
        act = Put(name, {"season": SEASON, **path}, body, actor("PNV"), day)
        unit = path.get("unit") or body.get("unit") or path.get("organisation", "")[len("TCD-") :]
        self.documents.append(Document(act, unit or None))
        return self.documents[-1]

    def _self_scores(self) -> None:
        rng = self._rng
        exempt = rng.choice(RIVALS)
        self._add(
            "criteria.mark-not-applicable", HEAD, self._day(6, 3, 20), _TABLE,
            unit=exempt, criterion=EXEMPT, reason="không được giao", document=...,
        )  # fmt: skip
        for unit in rng.sample(UNITS, len(UNITS)):
            own = {CUT: rng.randint(445, 475), DEDUCTED: rng.randint(270, 285)}
            self._points |= {(unit, code): points for code, points in own.items()}
            own[COMPARED] = rng.randint(70, 80)
            own |= {} if unit == exempt else {EXEMPT: rng.randint(88, 96)}
            wrong_code = rng.choice([*own])
            misread = own | {wrong_code: own[wrong_code] + rng.choice((-9, 4))}
            self._add(
                "scorecard.submit", unit, self._day(10, 21, 4), {"unit": unit},
                lines=_lines(own), document=...,
            ).misread = {"lines": _lines(misread)}  # fmt: skip

    def _review(self, claimant: str) -> None:
        """Add the review, from its opening to the notice."""
        rng = self._rng
        self._add("cluster.open-reviews", HEAD, self._day(11, 1), _HERE, units=UNITS)
        blamed = rng.choice(RIVALS)
        for day in sorted(self._day(11, 2, 14) for _ in range(2)):
            self._cut(day, claimant)
        self._cut(self._day(11, 2, 14), rng.choice([unit for unit in UNITS if unit != claimant]))
        by_points = rng.sample((False, True), 2)
        self._deduct(8, self._day(11, 2, 3), blamed, by_points=by_points[0])
        self._deduct(9, self._day(11, 4, 4), blamed, by_points=by_points[1])
        self._withdrawn_reprimand(rng.choice(RIVALS))
        self._add("cluster.complete-reviews", HEAD, self._day(11, 17, 2), _HERE, units=UNITS)
        addressees = [{"kind": "UNIT", "code": unit} for unit in UNITS]
        self._add(
            "cluster.notify-results", HEAD, self._day(11, 18, 3), _HERE, units=UNITS,
            addressees=[{"kind": "COUNCIL", "code": COUNCIL}, *addressees], document=...,
        )  # fmt: skip
        if rng.random() < 0.5:  # Points that moved after their notice are a finding.
            self._cut(self._day(11, 21, 8), rng.choice(RIVALS))

    def _cut(self, day: date, unit: str) -> None:
        self._points[unit, CUT] = points = self._points[unit, CUT] - self._rng.randint(4, 12)
        cut = self._add(
            "scorecard.adjust", HEAD, day, {"unit": unit}, criterion=CUT, points=points, seen=None,
            reason=f"thiếu minh chứng số {len(self.documents)}", documents=..., source=...,
        )  # fmt: skip
        cut.misread = {"points": points + self._rng.choice((-30, -2, 3))}

    def _deduct(self, month: int, day: date, unit: str, *, by_points: bool) -> int:
        """Add a month's reprimand and its deduction, which states its amount or the points left."""
        batch, amount = {"batch": f"2024-{month:02}"}, self._rng.choice((2, 5, 10))
        letter = {"printed": f"Công văn số {month}/UBND-VP", "date": date(2024, month, 9)}
        reprimand = {"code": f"PB{month}", "kind": "PHE_BINH", "units": [unit], "document": letter}
        self._add(
            "reprimand.forward", "VP", self._day(month, 25, 4), batch,
            month=batch["batch"], documents=[reprimand],
        ).unit = unit  # fmt: skip
        self._points[unit, DEDUCTED] = points = self._points[unit, DEDUCTED] - amount
        stated = {"points": points, "seen": None} if by_points else {"amount": amount}
        deduction = self._add(
            "scorecard.apply-reprimand", HEAD, day, {"unit": unit},
            **batch, document=reprimand["code"], criterion=DEDUCTED, **stated,
        )  # fmt: skip
        deduction.misread = {"points": points - 10} if by_points else {"amount": amount + 10}
        return amount

    def _withdrawn_reprimand(self, unit: str) -> None:
        amount = self._deduct(10, self._day(11, 8, 3), unit, by_points=self._rng.random() < 0.5)
        withdrawal = self._add(
            "reprimand.withdraw", "VP", self._day(11, 11, 3), {"batch": "2024-10"},
            code="PB10", reason="nhầm đơn vị", document=...,
        )  # fmt: skip
        withdrawal.unit = unit
        if self._rng.random() < 0.5:
            self._points[unit, DEDUCTED] += amount
            self._add(
                "scorecard.reverse-reprimand", HEAD, self._day(11, 13, 3), {"unit": unit},
                amount=amount, reason="văn bản đã thu hồi",
            ).cites = {"withdrawal": withdrawal}  # fmt: skip

    def _disagreement(self, unit: str, claimed: int) -> None:
        """Add a unit's disagreement with its cuts, and the meetings and decisions around it."""
        dispute = {"dispute": "YK1"}
        for document in self.documents:
            if (document.act.name, document.unit) == ("scorecard.adjust", unit):
                document.is_correctable = False
        self._add(
            "dispute.raise", unit, self._day(11, 21, 8), _HERE, code="YK1", kind="SCORE",
            unit=unit, criterion=CUT, claimed=claimed, reason="đã gửi đủ minh chứng",
        ).misread = {"claimed": claimed + 9}  # fmt: skip
        meeting = {"chair": HEAD, "minutes": ...}
        meeting["attendance"] = [{"unit": code, "came": ["LEADER", "SECTION"]} for code in UNITS]
        cards = [{"unit": code, "unsettled": [CUT] if code == unit else []} for code in UNITS]
        self._add(
            "cluster.hold-preparatory", HEAD, self._day(12, 2, 2), _HERE,
            meeting="TRU-BI", standing_body_present=True, cards=cards, **meeting,
        )  # fmt: skip
        self._add(
            "dispute.escalate", HEAD, self._day(12, 4, 2), dispute,
            reason="không thống nhất được", document=...,
        ).unit = unit  # fmt: skip
        self._points[unit, CUT] = points = self._rng.randint(self._points[unit, CUT] + 1, claimed)
        self._add(
            "dispute.decide", COUNCIL, self._day(12, 6, 4), dispute, reasons="theo hồ sơ",
            effects=[{"unit": unit, "criterion": CUT, "points": points, "seen": None}],
            ballot={"members": 7, "votes_for": 7, "votes_against": 0}, document=...,
        ).unit = unit  # fmt: skip
        day = self._day(12, 10, 2)
        self._add("cluster.verify-scores", None, day, _HERE, units=UNITS, document=...)
        day = self._day(12, 12, 2)
        self._add("cluster.hold-conference", HEAD, day, _HERE, meeting="TONG-KET", **meeting)

    def _awards(self) -> list[str]:
        """Add two awards, which go by the points of two criteria alone; return their units."""

        def points(unit: str) -> int:
            return self._points[unit, CUT] + self._points[unit, DEDUCTED]

        winners = dict(
            zip(("CITY_FLAG", "CITY_MERIT"), sorted(UNITS, key=points)[::-1], strict=False)
        )
        quotas = [{"cluster": CLUSTER, "level": level, "number": 1} for level in winners]
        self._add("guidance.issue", "UBQ", self._day(9, 20, 20), {}, quotas=quotas, document=...)
        for level, unit in winners.items():
            path, award = {"unit": unit}, {"level": level, "document": ...}
            self._add(
                "award.nominate", HEAD, self._day(12, 14, 3), path, meeting="TONG-KET", **award
            )
            self._add("award.propose", COUNCIL, self._day(12, 19, 4), path, **award)
            self._add("award.decide", "UBTP", self._day(13, 8, 4), path, outcome="GRANTED", **award)
        return [*winners.values()]

    def _grounds(self, winners: list[str]) -> None:
        """Add the ratings, and grounds that arise before, between or after the awards' steps."""
        rng = self._rng

        def any_day() -> date:
            return self._day(12, 1, 55)

        rated = {"rated_by": "Quận ủy", "document": ...}
        levels = {unit: rng.choice(_RATINGS[:2]) for unit in UNITS} | {winners[0]: _RATINGS[0]}
        for unit, level in levels.items():
            self._add(
                "party-rating.record", "BTC", self._day(10, 10, 2), {"organisation": f"TCD-{unit}"},
                level=level, status="OFFICIAL", **rated,
            ).misread = {"level": "NOT_COMPLETED"}  # fmt: skip
        unit = rng.choice(winners)
        revised, misread = rng.sample([level for level in _RATINGS if level != levels[unit]], 2)
        self._add(
            "party-rating.revise", "BTC", any_day(), {"organisation": f"TCD-{unit}"},
            level=revised, seen=None, reason="xét lại", **rated,
        ).misread = {"level": misread}  # fmt: skip
        path = {"unit": rng.choice(winners)}
        self._add(
            "conduct.open-inspection", "TTR", self._day(10, 1, 75), path,
            code="TT1", body="TTR", signs_of_violation=True, document=...,
        )  # fmt: skip
        outcome, misread = rng.sample(("CLEAN", "REMEDIATION_REQUIRED"), 2)
        self._add(
            "conduct.conclude-inspection", "TTR", self._day(12, 15, 40), path | {"inspection": "TT1"},
            outcome=outcome, document=...,
        ).misread = {"outcome": misread}  # fmt: skip
        form, misread = rng.sample(("WARNING", "SUSPENSION"), 2)
        self._add(
            "conduct.record-discipline", "UBQ", any_day(), {"unit": rng.choice(UNITS)},
            code="KL1", form=form, leader=True, person="can-bo-1", document=...,
            offence_from=date(2024, 4, 1), offence_to=date(2024, 4, 9),
        ).misread = {"form": misread}  # fmt: skip
        self._add(
            "conduct.find-shortcoming", COUNCIL, any_day(), {"unit": rng.choice(winners)},
            code="HC1", kind="LIMITATION", ground="chậm báo cáo", occurred_on=date(2024, 8, 1),
            document=...,
        )  # fmt: skip
