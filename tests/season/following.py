"""The oracle follows what a ledger recorded: acts on many things as so many acts on one."""

from collections.abc import Callable, Iterator
from enum import Enum
from typing import Any

from tests.season.comparing import DisagreementError
from tests.season.oracle import Put, judge
from tests.season.oracle_facts import Fact, coverages, covers
from tests.season.playing import append


def follow(history: list[Fact], act: Put, events: list[Any]) -> None:
    """Append what an act left, which the oracle must accept with the same result."""
    if act.name == "party-rating.record-units":
        act = by_organisation(history, act)
    for single in SINGLY.get(act.name, lambda act, _: [act])(act, events):
        judged = judge(history, single)
        if judged.objections:
            raise DisagreementError(f"accepted, not {judged.objections}: {single}")
        own, events = events[: len(judged.facts)], events[len(judged.facts) :]
        append(history, single, own, judged.facts)
    if events:
        raise DisagreementError(f"also {[event.topic for event in events]}: {act}")


def plain(value: Any) -> Any:
    """Return a part of a request as plain values."""
    if isinstance(value, dict):
        return {name: plain(part) for name, part in value.items() if part is not None}
    if isinstance(value, list | tuple):
        return [plain(part) for part in value]
    return value.value if isinstance(value, Enum) else value


def one(act: Put, name: str, path: dict[str, str], body: dict[str, Any]) -> Put:
    """Return an act of the same person and day."""
    season = {"season": act.path["season"]}
    given = {n: v for n, v in body.items() if v not in (None, [], "")}
    return Put(name, {**season, **path}, given, act.by, act.on)


def on_cards(name: str) -> Callable[[Put, list[Any]], Iterator[Put]]:
    """Return how an act on several cards is one on each card that it moved."""

    def singly(act: Put, events: list[Any]) -> Iterator[Put]:
        body = {n: v for n, v in act.body.items() if n != "units"}
        for event in events:
            yield one(act, name, {"unit": event.stream.split("/")[2]}, body)

    return singly


def scores(act: Put, _: list[Any]) -> Iterator[Put]:
    whole = {n: act.body.get(n) for n in ("documents", "reason")}
    for line in sorted(act.body["lines"], key=lambda line: order(act, line["unit"])):
        own = {n: v for n, v in line.items() if n != "unit" and v not in ([], "")}
        yield one(act, "scorecard.score", {"unit": line["unit"]}, {**whole, **own})


def order(act: Put, unit: str) -> int:
    """Return where a unit first stands in the lines of an act."""
    return [line["unit"] for line in act.body["lines"]].index(unit)


def by_organisation(history: list[Fact], act: Put) -> Put:
    """Return ratings of units as those of the organisations that cover them, one unit each."""
    rows = [row for row in coverages(history) if covers(row, act.body["as_of"])]
    covering = {row["unit"]: row["organisation"] for row in rows}
    rated = [dict(rating) for rating in act.body["ratings"]]
    for rating in rated:
        rating["organisation"] = covering[rating.pop("unit")]
    return one(act, "party-rating.record-all", {}, {**act.body, "ratings": rated})


def ratings(act: Put, _: list[Any]) -> Iterator[Put]:
    whole = {n: v for n, v in act.body.items() if n != "ratings"}
    for rating in act.body["ratings"]:
        own = {n: v for n, v in rating.items() if n != "organisation"}
        path = {"organisation": rating["organisation"]}
        yield one(act, "party-rating.record", path, {**whole, **own})


def meeting(act: Put, kind: str) -> Iterator[Put]:
    """Yield the meeting itself, who came, and what it treated."""
    body, path = act.body, {"meeting": act.body["meeting"]}
    there = [a["unit"] for a in body["attendance"] if a.get("came")]
    held = {
        "kind": kind, "cluster": act.path["cluster"], "chair": body["chair"],
        "present": [*there, *body.get("guests", [])],
        "absent_in_writing": [a["unit"] for a in body["attendance"] if a.get("in_writing")],
        "standing_body_present": body.get("standing_body_present"), "minutes": body.get("minutes"),
    }  # fmt: skip
    yield one(act, "meeting.hold", path, held)
    came = [
        {"unit": a["unit"], "came": a.get("came", []), "right": True} for a in body["attendance"]
    ]
    yield one(act, "meeting.detail-attendance", path, {"delegates": came})
    if body.get("items") or body.get("content"):
        told = {"items": body.get("items"), "content": body.get("content")}
        yield one(act, "meeting.record-content", path, {**told, "document": body.get("minutes")})


def preparatory(act: Put, _: list[Any]) -> Iterator[Put]:
    yield from meeting(act, "PREPARATORY")
    cards = [{n: v for n, v in card.items() if n != "seen"} for card in act.body["cards"]]
    told = {"meeting": act.body["meeting"], "cards": cards, "document": act.body.get("minutes")}
    yield one(act, "cluster.agree-scores", {"cluster": act.path["cluster"]}, told)


def conference(act: Put, _: list[Any]) -> Iterator[Put]:
    yield from meeting(act, "YEAREND")
    at = {"meeting": act.body["meeting"], "document": act.body.get("minutes")}
    cluster = {"cluster": act.path["cluster"]}
    for elected in act.body.get("elected", []):
        level = {"level": elected["level"]}
        votes = {"against": 0, **{n: elected[n] for n in ("in_favour", "against") if n in elected}}
        results = [{"unit": elected["unit"], **votes}]
        ballot = {**at, **level, "in_writing": 0, "results": results}
        yield Put("cluster.record-ballot", {**act.path}, ballot, act.by, act.on)
        yield one(act, "award.nominate", {"unit": elected["unit"]}, {**at, **level})
    for leader in act.body.get("introduced", []):
        told = {**at, **leader, "for_season": act.body["for_season"]}
        yield one(act, "cluster.introduce-leadership", cluster, told)


def council_ballot(act: Put, _: list[Any]) -> Iterator[Put]:
    """Yield the ballot as a count of its votes, as minutes have it."""
    body, votes = dict(act.body), [vote["opinion"] for vote in act.body.get("votes", [])]
    if votes:
        count = {"votes_for": votes.count("FOR"), "votes_against": votes.count("AGAINST")}
        body = {**body, "ballot": {"members": len(votes), **count}}
    yield Put(act.name, act.path, body, act.by, act.on)


def on_awards(name: str) -> Callable[[Put, list[Any]], Iterator[Put]]:
    """Return how an act on several awards is one on each."""

    def singly(act: Put, _: list[Any]) -> Iterator[Put]:
        whole = {n: v for n, v in act.body.items() if n not in {"lines", "standards"}}
        for line in act.body["lines"]:
            own = {n: v for n, v in line.items() if n not in {"unit", "unmet"}}
            if named := act.body.get("standards"):
                unmet = line.get("unmet", [])
                own["standards"] = [{"standard": one, "met": one not in unmet} for one in named]
            yield one(act, name, {"unit": line["unit"]}, {**whole, **own})

    return singly


SINGLY: dict[str, Callable[[Put, list[Any]], Any]] = {
    "cluster.open-reviews": on_cards("scorecard.open-review"),
    "cluster.complete-reviews": on_cards("scorecard.complete-review"),
    "cluster.verify-scores": on_cards("scorecard.verify"),
    "cluster.score": scores,
    "cluster.receive-files": on_awards("award.receive-file"),
    "cluster.find-standards": on_awards("award.find-standards"),
    "cluster.publish-awards": on_awards("award.publish"),
    "award.propose-all": on_awards("award.propose"),
    "award.decide-all": on_awards("award.decide"),
    "dispute.record-ballot": council_ballot,
    "party-rating.record-all": ratings,
    "cluster.hold-preparatory": preparatory,
    "cluster.hold-conference": conference,
}
"""Acts on many cards, organisations or at a meeting, as the acts that exist for each."""
