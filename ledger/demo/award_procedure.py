"""Demo: the award procedure (trình tự khen thưởng), from the guidance to publication.

The first cluster is proposed for more flags (top awards) than its quota, one dossier is late,
and one unit is proposed although it lost the vote. The award register shows each of these,
but none prevents an award. `@on` schedules a step for a day of the demo, and `seeder.put` submits
a command. `A` and `C` are the codes of two units in the demo's story.
"""

from collections.abc import Iterator

from ledger.acts.awarding.award_procedure import CountedVotes
from ledger.aggregates.award import StandardFound
from ledger.aggregates.guidance import DossierItem, Quota
from ledger.demo.awards import VERIFIED_CLUSTERS, nominations_of, proposed_level
from ledger.demo.persons import CLERK, DISTRICT
from ledger.demo.places import ALL_CLUSTERS, SEASON
from ledger.demo.steps import DemoSeeder, on, paper
from ledger.demo.story import A, C

DOSSIER_ITEMS = (
    DossierItem(code="TTR", name="Tờ trình"),
    DossierItem(code="BCTT", name="Báo cáo thành tích"),
    DossierItem(code="BBBX", name="Biên bản bình xét và kết quả bỏ phiếu"),
)
QUOTAS = {"GOV_FLAG": 1, "CITY_FLAG": 2, "CITY_MERIT": 3}
LATE_DOSSIER_UNIT, VOTED_DOWN_UNIT = "PM03", "PM02"
STANDARDS = {
    "GOV_FLAG": "Luật Thi đua, khen thưởng Điều 25",
    "CITY_FLAG": "Luật Thi đua, khen thưởng Điều 26 khoản 1",
    "CITY_MERIT": "Luật Thi đua, khen thưởng Điều 74",
}


def award_candidates() -> Iterator[tuple[str, str]]:
    """Yield each unit with verified figures, and the award for which it will be proposed."""
    for cluster in VERIFIED_CLUSTERS:
        for unit, level in nominations_of(cluster).items():
            yield unit, proposed_level(unit, level)
    yield from ((A, "CITY_MERIT"), (C, "CITY_MERIT"))


@on("2024-11-15")
def guidance(seeder: DemoSeeder) -> None:
    """Issue the annual guidance of UBND quận (B.III.2, B.III.3)."""
    seeder.put(
        "guidance.issue",
        SEASON,
        DISTRICT.actor(),
        quotas=[
            Quota(cluster=cluster.code, level=level, number=number)
            for cluster in ALL_CLUSTERS
            for level, number in QUOTAS.items()
        ],
        dossier_items=DOSSIER_ITEMS,
        dossier_deadline="2024-12-28",
        document=paper("Hướng dẫn mẫu số 210/HD-UBND ngày 15/11/2024 của UBND quận"),
    )


@on("2024-12-28")
def files(seeder: DemoSeeder) -> None:
    """Receive the award files that are on time."""
    for unit, level in award_candidates():
        if unit != LATE_DOSSIER_UNIT:
            _receive(seeder, unit, level)


@on("2024-12-29")
def appraisal(seeder: DemoSeeder) -> None:
    """Receive the late file; record standards that are met, vote, and publish (B.III.1.1)."""
    document = paper("Biên bản mẫu số 18/BB-HĐTĐKT ngày 29/12/2024")
    units = dict(award_candidates())
    _receive(seeder, LATE_DOSSIER_UNIT, units[LATE_DOSSIER_UNIT])
    for unit, level in units.items():
        seeder.put(
            "award.find-standards",
            f"{SEASON}/{unit}",
            CLERK.actor(),
            level=level,
            standards=[StandardFound(standard=STANDARDS[level], met=True)],
            document=document,
        )
        seeder.put(
            "award.publish",
            f"{SEASON}/{unit}",
            CLERK.actor(),
            level=level,
            first_day="2024-12-29",
            last_day="2025-01-07",
            place="Cổng thông tin điện tử quận Mẫu",
            document=document,
        )
    for level in QUOTAS:
        votes = [
            CountedVotes(unit=unit, in_favour=3 if unit == VOTED_DOWN_UNIT else 4, against=1)
            for unit, unit_level in units.items()
            if unit_level == level
        ]
        seeder.put(
            "award.record-ballot",
            SEASON,
            CLERK.actor(),
            level=level,
            members=5,
            present=4,
            in_writing=1,
            results=votes,
            document=document,
        )


def _receive(seeder: DemoSeeder, unit: str, level: str) -> None:
    seeder.put(
        "award.receive-file",
        f"{SEASON}/{unit}",
        CLERK.actor(),
        level=level,
        items=[item.code for item in DOSSIER_ITEMS],
    )
