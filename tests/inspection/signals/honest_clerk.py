"""One honest clerk enters a whole invented season from papers, up to the decision on awards.

The rates are invented, and were fixed before anything was measured.
"""

from collections import Counter
from collections.abc import Container, Iterator, Sequence
from copy import deepcopy
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from hashlib import sha256
from random import Random
from typing import Any

from bench.invented.honest import Story
from bench.invented.playing import play
from bench.season import STANDING
from ledger.acts.act import ACTIONS
from ledger.acts.dry_runs import preview_ledger
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.ledger import Ledger
from tests.inspection.signals.later_starts import (
    CITY,
    COUNCIL,
    FIRST,
    PARTY,
    composed,
    of_unit,
    who,
)
from tests.season.entering import SIGNED, keep_signed_file
from tests.season.oracle import Put
from tests.season.playing import told
from tests.season.world import paper

MISTYPED, MISLAID = 0.05, 0.05
"""The shares of papers that get a typo, and that are entered after later ones."""
TYPOS = {"figure": 5, "number of the paper": 3, "day": 2}
AT_ONCE, IN_PLACE = 0.7, 0.5
"""The shares of typos that are seen at once, and that are corrected rather than voided."""
SEEN_WITHIN, FOUND_WITHIN = 20, 40
"""After at most so many further papers the other typos are seen, and mislaid papers turn up."""
_IN_ORDER = {
    "cluster.score",
    "cluster.adjust",
    "scorecard.apply-reprimand",
    "cluster.notify-results",
}
"""The ledger refuses these after the agreement. `honest.slip` has adjustments entered late."""
_AWARDS = (("CITY_FLAG", 900, 2), ("CITY_MERIT", 850, 3))


def enter_in_december(ledger: Ledger, stories: Sequence[Story], counts: Counter[str]) -> None:
    """Record the season as the standing body; count the papers and what went wrong with them."""
    ledger.today = lambda: date(2024, 12, 31)
    keep_signed_file(ledger)
    rng = Random(str([story.total for story in stories]))  # noqa: S311 — no secret
    desk, papers = _Desk(ledger, rng, counts), []
    for by in (CITY, PARTY):
        desk.put(composed("body.register", STANDING, FIRST, code=by.body, name=f"Cơ quan {by.body}",
                          kind=by.role.value, from_day=FIRST))  # fmt: skip

    def collect(_: Ledger, day: str, by: Actor, name: str, /, *path: str, **body: Any) -> None:
        place = dict(zip(ACTIONS[name].parameters, path, strict=True))
        if name in {"cluster.open-reviews", "cluster.complete-reviews"}:
            body["units"] = [story.unit for story in stories if story.cluster == place["cluster"]]
        papers.append(Put(name, place, body, who(by), date.fromisoformat(day)))

    play(ledger, [replace(story, typos=[]) for story in stories], enter=collect)
    for n, act in enumerate((*papers, *_awarding(stories))):
        desk.take(n, _from_paper(act, n))
    desk.catch_up()


def _awarding(stories: Sequence[Story]) -> Iterator[Put]:
    """Yield ratings, conferences, nominations, ballots, proposals and decisions, all by the rules."""

    def on(day: int, name: str, by: Actor, /, **known: Any) -> Put:
        return composed(name, by, date(2024, 12, day), document=paper(9000 + day), **known)

    chosen = []
    yield on(1, "party-rating.record-units", PARTY, status="OFFICIAL", rated_by="Đảng ủy Mẫu",
             as_of=date(2024, 11, 30), ratings=[{"unit": s.unit, "level": "EXCELLENT"} for s in stories])  # fmt: skip
    for cluster in dict.fromkeys(story.cluster for story in stories):
        ours = [story for story in stories if story.cluster == cluster]
        head, at = (
            of_unit(ours[0].unit, Role.HEAD),
            {"cluster": cluster, "meeting": f"{cluster}-TK"},
        )
        yield on(21, "meeting.hold", head, kind="YEAREND", chair=head.body, minutes=paper(9021),
                 present=[s.unit for s in ours], standing_body_present=True, **at)  # fmt: skip
        ranked = sorted(ours, key=lambda story: -story.total)
        for level, least, number in _AWARDS:
            units = [story.unit for story in ranked[:number] if story.total >= least]
            ranked = ranked[len(units) :]
            chosen += [{"unit": unit, "level": level} for unit in units]
            results = [{"unit": unit, "in_favour": len(ours), "against": 0} for unit in units]
            if units:
                yield on(21, "cluster.record-ballot", head, level=level, results=results, **at)
            yield from (on(21, "award.nominate", head, unit=u, level=level, **at) for u in units)
        yield on(22, "cluster.verify-scores", STANDING, **at)
    for level, *_ in _AWARDS:
        results = [
            {"unit": c["unit"], "in_favour": 14, "against": 1}
            for c in chosen
            if c["level"] == level
        ]
        yield on(
            23, "award.record-ballot", COUNCIL, level=level, members=15, present=15, results=results
        )
    yield on(24, "award.propose-all", COUNCIL, lines=chosen)
    for day, (level, *_) in enumerate(_AWARDS, 27):
        lines = [one | {"outcome": "GRANTED"} for one in chosen if one["level"] == level]
        yield on(day, "award.decide-all", CITY, lines=lines)


def _from_paper(act: Put, number: int) -> Put:
    source = paper(2000 + number)
    if act.by == who(STANDING):
        return (
            act if "document" in act.body else replace(act, body=act.body | {"documents": [source]})
        )
    if act.by[2] == "COUNCIL" or act.body.get("with_deputy"):
        source["file"] = sha256(SIGNED).hexdigest()
    entered = {"on_behalf_of": act.by[1], "represented": act.by[2], "source": source}
    return replace(act, body=act.body | entered, by=who(STANDING))


@dataclass
class _Desk:
    """`waiting`: by when each paper is taken up again, with its wrong events if it has any."""

    ledger: Ledger
    rng: Random
    counts: Counter[str]
    waiting: list[tuple[int, Put, Sequence[AnyRecorded]]] = field(default_factory=list)

    def take(self, n: int, act: Put) -> None:
        rng = self.rng
        self.counts["papers"] += 1
        if act.name == "award.decide-all":  # after it, the ledger refuses nominations and proposals
            self.catch_up(
                only={"meeting.hold", "cluster.agree-scores", "award.nominate", "award.propose-all"}
            )
        if rng.random() < MISLAID and act.name not in _IN_ORDER:
            self.counts["mislaid"] += 1
            self.waiting.append((n + rng.randint(1, FOUND_WITHIN), act, ()))
        elif rng.random() < MISTYPED and (wrong := self._mistyped(act)):
            after = 0 if rng.random() < AT_ONCE else rng.randint(1, SEEN_WITHIN)
            self.counts["typos seen later" if after else "typos seen at once"] += 1
            self.waiting.append((n + after, act, wrong))
        elif not told(self.ledger, act)[0]:  # a refusal makes the clerk look for what is missing
            self.catch_up()
            self.put(act)
        self.catch_up(n)

    def put(self, act: Put) -> None:
        events, *_, says = told(self.ledger, act)
        assert events, f"{act.name}: {says}"

    def catch_up(self, until: int | None = None, only: Container[str] = ACTIONS) -> None:
        for one in [one for one in self.waiting if until is None or one[0] <= until]:
            _, act, wrong = one
            if act.name not in only:
                continue
            if wrong:
                self._mend(act, wrong)
            elif until is None:
                self.put(act)
            elif not told(self.ledger, act)[0]:
                continue
            self.waiting.remove(one)

    def _mistyped(self, act: Put) -> Sequence[AnyRecorded]:
        """Record a paper with a typo, unless the ledger refuses that."""
        body = deepcopy(act.body)
        rows = [*body.get("lines", ()), *body.get("results", ()), body]
        figures = [(row, name) for row in rows for name in ("points", "in_favour") if row.get(name)]
        cited = next((body[k] for k in ("document", "source") if type(body.get(k)) is dict), None)
        kinds = [kind for kind, has in zip(TYPOS, (figures, cited, True), strict=True) if has]
        [kind] = self.rng.choices(kinds, [TYPOS[kind] for kind in kinds])
        if kind == "figure":
            row, name = self.rng.choice(figures)
            row[name] //= 10
        elif kind != "day":
            cited["printed"] = cited["printed"].replace("số ", "số 9")
        return told(self.ledger, replace(act, body=body, on=act.on - timedelta(kind == "day")))[0]

    def _mend(self, act: Put, wrong: Sequence[AnyRecorded]) -> None:
        """Correct a typo in place, or void it and type it again if nothing else falls with it."""
        history = standing(self.ledger.journal.history(wrong[0].stream))
        at = next(r.position for r in history if r.stands_at == wrong[0].position)
        void = composed(
            "event.declare-error", STANDING, None, position=at, reason="gõ nhầm", along="ACT"
        )
        falling = [
            r for r in told(preview_ledger(self.ledger), void)[0] if type(r.facts) is EnteredInError
        ]
        if 0 < len(falling) <= len(wrong) and self.rng.random() >= IN_PLACE:
            declared = told(self.ledger, void)[0]
            if told(self.ledger, act)[0]:
                self.counts["voided and typed again"] += 1
                return
            self.counts["voided and restored"] += 1
            self.put(replace(void, path={"position": declared[0].position}))
        self.counts["corrected in place"] += 1
        corrects = {"position": at, "whole": True, "reason": "gõ nhầm", "keep_stated": False}
        self.put(replace(act, body=act.body | {"corrects": corrects}))
