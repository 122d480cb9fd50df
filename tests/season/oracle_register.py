"""The oracle's award register: who is up for what, within which quota, and what does not fit
(B.III.1.1, B.III.2, B.III.3, R-25, R-26)."""

from typing import Any

from tests.season.oracle_answers import LADDER, eligibility, falls_from, ranked_by
from tests.season.oracle_awards import award_of, granted
from tests.season.oracle_facts import ENDS, SEASON, STARTS, Fact, counting, meets, memberships, of
from tests.season.oracle_procedure import carried, file_of, guidance
from tests.season.oracle_registers import same_paper

OF_CITY = LADDER[:3]
FLAGS = LADDER[:2]
STAGES = ("nominated", "proposed", "granted")


def last(known: list[Fact], unit: str, level: str, what: str, **more: Any) -> Any:
    """Return the last word of a kind on a unit's award of a level."""
    stream = f"award/{SEASON}/{unit}"
    found = of(known, what, stream=stream, level=level, **more)
    return found[-1] if found else None


def cluster_in_register(known: list[Fact], unit: str) -> str | None:
    """Return the cluster a unit stands under: the first it did not leave, else the first it
    did."""
    if not of(known, "season opened"):
        return None
    rows = [m for m in memberships(known) if m["unit"] == unit and meets(m, STARTS, ENDS)]
    latest = {
        m["cluster"]: m for m in rows if of(known, "cluster established", cluster=m["cluster"])
    }
    stays = [c for c, m in latest.items() if m["to"] is None or m["to"] >= ENDS]
    if stays:
        return max(stays)
    return min(latest, default=None)


def reached(known: list[Fact], unit: str, level: str) -> set[str]:
    """Return how far a unit has come with a level."""
    award = award_of(known, unit)
    so = {
        "nominated": award["nominated"] == level,
        "proposed": any(proposed == level for _, proposed in award["proposed"]),
        "granted": level in granted(known, unit),
    }
    return {stage for stage, is_so in so.items() if is_so}


def places(candidates: list[Any], quota: int, order: list[str]) -> tuple[set[str], str, set[str]]:
    """Return who is within a quota, how a tie at its last place was told apart, and who stood
    alike there: by points, then at least 70 % women (NĐ 152/2025 Đ.4.6), then the council's order.
    """
    ranked = sorted(candidates, key=lambda c: (c[1] is None, -(c[1] or 0), c[0]))
    if quota <= 0 or len(ranked) <= quota or ranked[quota - 1][1] != ranked[quota][1]:
        return {unit for unit, _, _ in ranked[: max(quota, 0)]}, "NONE", set()
    points = ranked[quota - 1][1]
    alike = [c for c in ranked if c[1] == points]
    inside = {c[0] for c in ranked[: ranked.index(alike[0])]}
    tied, places_left = {c[0] for c in alike}, quota - len(inside)
    women = [c[0] for c in alike if c[2]]
    if len(women) == places_left:
        return inside | set(women), "BY_RULE", tied
    contenders = women if len(women) > places_left else [c[0] for c in alike if not c[2]]
    if len(women) < places_left:
        inside, places_left = inside | set(women), places_left - len(women)
    if set(contenders) - set(order):
        return inside, "OPEN", tied
    chosen = sorted(contenders, key=order.index)[:places_left]
    return inside | set(chosen), "DECIDED", tied


def in_quota(known: list[Fact], unit: str, level: str, dropped: Any) -> set[str]:
    """Return the stages that use a place: none of a dropped or denied award, no lowered nomination."""
    award, so = award_of(known, unit), reached(known, unit, level)
    decision = award["decided"].get(level)
    is_denied = decision and (decision["cancelled"] or decision["outcome"] == "REFUSED")
    if is_denied or (unit, level) in dropped:
        return set()
    return so if award["lowered"] in {None, level} else so - {"nominated"}


def register(history: list[Fact], upto: int | None = None, dropped: Any = ()) -> Any:
    """Return the structure by cluster and level, and each award by unit and level.

    `dropped` are the units and levels whose nominations have ended.
    """
    known = counting(history, upto)
    units = sorted({f["stream"].split("/")[2] for f in known if f["stream"].startswith("award/")})
    home = {u: cluster_in_register(known, u) for u in units}
    up = {(u, level): reached(known, u, level) for u in units for level in LADDER}
    holds = guidance(known)
    named = {*holds["quotas"], *((home[u], lv) for (u, lv), so in up.items() if so and home[u])}
    points = {u: ranked_by(history, u, upto)[2] for u in units}
    structure: dict[Any, Any] = {}
    within: dict[Any, set[str]] = {}
    for cluster, level in named:
        here = [u for u in units if home[u] == cluster and up[u, level]]
        count = [sum(stage in up[u, level] for u in here) for stage in STAGES]
        quota = holds["quotas"].get((cluster, level))
        order = [f["order"] for f in of(known, "tie decided", cluster=cluster, level=level)]
        taking = {u: in_quota(known, u, level, dropped) for u in here}
        taken = max(sum(stage in so for so in taking.values()) for stage in STAGES)
        candidates = [(u, points[u], mostly_women(known, u, level)) for u in here if taking[u]]
        inside, tie, tied = places(
            candidates, len(here) if quota is None else quota, order[-1] if order else []
        )
        over = 0 if quota is None else max(taken - quota, 0)
        structure[cluster, level] = (quota, *count, over, tie, tied)
        within[cluster, level] = inside if quota is not None else set(units)
    awards = {
        (u, level): row
        for u in units
        for level in LADDER
        if (row := award(known, u, level, structure.get((home[u], level)), dropped))
    }
    for (u, level), row in awards.items():
        quota = holds["quotas"].get((home[u], level))
        row["within"] = None if quota is None else u in within[home[u], level]
        row["papers"] = fates(known, u, level)
    return structure, awards


def mostly_women(known: list[Fact], unit: str, level: str) -> bool:
    file = file_of(known, unit, level)
    if not file or file["women"] is None or not file["people"]:
        return False
    return bool(100 * file["women"] >= 70 * file["people"])


def award(
    known: list[Fact], unit: str, level: str, of_quota: Any, dropped: Any
) -> dict[str, Any] | None:
    """Return one award as it stands, None when nothing was recorded of it."""
    so, decision = reached(known, unit, level), award_of(known, unit)["decided"].get(level)
    vote = last(known, unit, level, "voted", voters="COUNCIL")
    cluster_vote = last(known, unit, level, "voted", voters="CLUSTER")
    published = last(known, unit, level, "published")
    standards = last(known, unit, level, "standards found")
    file = file_of(known, unit, level)
    if not (so or decision or vote or cluster_vote or published or standards or file):
        return None
    status = "PREPARED"
    for stage in STAGES[:2]:
        status = stage.upper() if stage in so else status
    if decision:
        status = "CANCELLED" if decision["cancelled"] else decision["outcome"]
    return {
        "status": status,
        "ballot": carried(vote) if vote else None,
        "cluster ballot": carried(cluster_vote) if cluster_vote else None,
        "standards": standards["met"] if standards else None,
        "published": published["days"] if published else (None, None),
        "file": (file["state"], file["came"], file["late"]) if file else (None, None, False),
        "flagged": bool("granted" in so and decision and decision["flags"]),
        "against": against(
            known, unit, level, (so, vote, published, standards, file, of_quota), dropped
        ),
    }


def against(known: list[Fact], unit: str, level: str, steps: Any, dropped: Any) -> set[str]:
    """Return what of an award does not fit (R-26)."""
    so, vote, *_, file, of_quota = steps
    found = miscounted(known, vote) if vote else set()
    if against_rules(known, unit, level, so):
        found.add("AGAINST_RULES")
    if lowered_without_place(known, unit, level, so, dropped):
        found.add("OUTSIDE_PLACES")
    if so & {"proposed", "granted"}:
        found |= left_out(level, steps) - taken_higher_up(known, unit, level)
        found -= {"NOT_NOMINATED"} if went_on_nominated(known, unit, level) else set()
        holds = guidance(known)
        if file is None and (holds["asked"] or holds["deadline"]):
            found.add("NO_FILE")
        if file and file["state"] != "COMPLETE":
            found.add(f"FILE_{file['state']}")
    if file and file["late"]:
        found.add("FILE_LATE")
    if of_quota and of_quota[4] and in_quota(known, unit, level, dropped):
        found.add("OVER_QUOTA")
    if (unit, level) in dropped and of_quota and of_quota[0] is not None:
        own, home = last(known, unit, level, "nominated"), cluster_in_register(known, unit)
        before = {
            f["awarded"]
            for f in of(known, "proposed", "award decided", level=level)
            if f["on"] <= own["on"] and known.index(f) < known.index(own)
        }
        rivals = (u for u in before - {unit} if cluster_in_register(known, u) == home)
        if sum(bool(in_quota(known, u, level, ())) for u in rivals) >= of_quota[0]:
            found.add("OVER_QUOTA")
    return found


def lowered_without_place(
    known: list[Fact], unit: str, level: str, so: set[str], dropped: Any
) -> bool:
    """Tell whether it was lowered to this award from one whose quota has no room for it (R-20)."""
    own = [f["asked"] for f in of(known, "proposed", "award decided", awarded=unit, level=level)]
    is_on = "granted" in so or ("proposed" in so and level not in award_of(known, unit)["decided"])
    home = cluster_in_register(known, unit)
    if not is_on or level not in OF_CITY or own[-1] == level:
        return False
    number, told = guidance(known)["quotas"].get((home, own[-1])), eligibility(known, unit)
    verdict, award = told and told["verdicts"][own[-1]], award_of(known, unit)
    sought = {award["asked"], award["lowered"], award["nominated"], *award["decided"]}
    sought |= {proposed for _, proposed in award["proposed"]}
    if number is None and own[-1] not in sought and home in dict(guidance(known)["quotas"].keys()):
        number = 0  # the paper omits it
    if (
        number is None
        or not verdict
        or (verdict["headline"], verdict["merit"]) != ("DOWNGRADED", own[-1])
    ):
        return False
    units = {m["unit"] for m in memberships(known) if m["cluster"] == home}
    nominees = [u for u in units if award_of(known, u)["nominated"] == own[-1]]
    for other in (u for u, of_level in dropped if of_level == own[-1] and u in nominees):
        told = eligibility(known, other)
        if not (told and any(f[3] == "LOWERS" for f in told["verdicts"][own[-1]]["findings"])):
            nominees.remove(other)
    return not (
        falls_from(known, unit, level, None) or (unit in nominees and len(nominees) <= number)
    )


def miscounted(known: list[Fact], vote: Fact) -> set[str]:
    """Return whether the council voted with another size than its own, or with too few there."""
    rolls = of(known, "meeting held", kind="COUNCIL")
    session = next((f for f in rolls if f["meeting"] == vote["session"]), None)
    by_day = sorted(rolls, key=lambda f: f["day"])
    until = [f for f in by_day if f["day"] <= vote["on"]]
    came = vote["came"]
    if session:
        until = by_day[: by_day.index(session) + 1]
        came = min(came, len({*session["present"]} & {*session["members"]}))
    counts = [*rolls, *of(known, "voted", voters="COUNCIL"), *of(known, "ballot recorded")]
    changes = [f["day"] for f in rolls if f["appointed"]]
    size = [
        *(f for f in reversed(until) if f["appointed"]),
        *(f for f in rolls if f in until),
        *(f for f in known if f in counts and all(f.get("day", f["on"]) < day for day in changes)),
    ][0]["members"]
    wrong = {
        "BALLOT_OTHER_SIZE": vote["members"] != (size if isinstance(size, int) else len(size)),
        "BALLOT_NO_QUORUM": 3 * came < 2 * vote["members"],
    }
    return {code for code, is_so in wrong.items() if is_so}


def taken_higher_up(known: list[Fact], unit: str, level: str) -> set[str]:
    """Return the steps that were taken for the award from which the unit was lowered to this one."""
    award = award_of(known, unit)
    if award["lowered"] != level:
        return set()
    proposed = award["asked"] in {higher for _, higher in award["proposed"]}
    return {"NOT_NOMINATED", "NOT_PROPOSED"} if proposed else {"NOT_NOMINATED"}


def went_on_nominated(known: list[Fact], unit: str, level: str) -> bool:
    """Tell whether the award was nominated at its last step, which is a grant or was outbid since."""
    steps = of(known, "proposed", "award decided", stream=f"award/{SEASON}/{unit}", level=level)
    if not steps or award_of(known[: known.index(steps[-1])], unit)["nominated"] != level:
        return False
    is_outbid = LADDER.index(award_of(known, unit)["nominated"]) < LADDER.index(level)
    return is_outbid or steps[-1].get("outcome") == "GRANTED"


def left_out(level: str, steps: Any) -> set[str]:
    """Return the steps on the way that were left out, or went against it."""
    so, vote, published, standards, *_ = steps
    found = set()
    if level in OF_CITY and standards is None:
        found.add("NO_STANDARDS")
    elif level in OF_CITY and not standards["met"]:
        found.add("STANDARDS_UNMET")
    if vote is None and level in FLAGS:
        found.add("NO_BALLOT")
    elif vote is not None and not carried(vote):
        found.add("BALLOT_UNMET")
    if level in OF_CITY and published is None:
        found.add("NOT_PUBLISHED")
    if level in OF_CITY and "nominated" not in so:
        found.add("NOT_NOMINATED")
    if level in OF_CITY and "granted" in so and "proposed" not in so:
        found.add("NOT_PROPOSED")
    return found


def against_rules(known: list[Fact], unit: str, level: str, so: set[str]) -> bool:
    """Tell whether a nomination, proposal or grant that stands went against the verdict of its
    day."""
    proposed = award_of(known, unit)["proposed"]
    words = [last(known, unit, level, "nominated")] if "nominated" in so else []
    words += [
        last(known, unit, level, "proposed", proposer=body)
        for body in ("COUNCIL", "DISTRICT")
        if (body, level) in proposed
    ]
    words += [last(known, unit, level, "award decided")] if "granted" in so else []
    return any(f["against"] for f in words)


def fates(known: list[Fact], unit: str, level: str) -> list[tuple[str, int]]:
    """Return what became of the papers that what stands of an award rests on, in order."""
    own = [f for f in known if f["stream"] == f"award/{SEASON}/{unit}" and f.get("level") == level]
    cited = [p for f in own if "put" in f and (p := f["put"].body.get("document"))]
    noted = of(known, "paper replaced", "paper corrected", "paper recalled")
    return [
        (f["what"].removeprefix("paper ").upper(), f["at"])
        for f in noted
        if any(same_paper(f["paper"], paper) for paper in cited)
    ]
