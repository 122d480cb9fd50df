"""Record an invented season through the acts that officials use, from January to the agreement."""

from collections.abc import Callable, Sequence
from datetime import date
from decimal import Decimal
from itertools import chain
from pathlib import Path
from tempfile import TemporaryDirectory

from bench.invented.cases import REGULATION
from bench.invented.honest import (
    EVIDENCED,
    LEAVES,
    PRICES,
    REGISTRATION,
    SEASON,
    TABLE,
    Step,
    Story,
    file_of,
    rosters,
)
from bench.season import ADMIN, STANDING, person, write_table
from ledger.acts.act import ACTIONS, Desk, carry_out, handler_fields, resolve_scope
from ledger.acts.submitting import put
from ledger.aggregates.role_binding import RoleBinding
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.season import RegulationAdopted, Season
from ledger.importing import season_files
from ledger.journal.mapper import Mandate
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.rulebook.regulation import regulation

_OFFICE = Actor(person="van-phong", body="VP", role=Role.OFFICE)
_DISTRICT = Actor(person="uy-ban", body="UBND", role=Role.DISTRICT)
_COUNCIL = "HDTDKT"
_QUOTAS = {"GOV_FLAG": 1, "CITY_FLAG": 2, "CITY_MERIT": 3}
_COLUMNS = ("code", "parent", "name", "max", "type", "scored_by")
_REWARDS = {REGISTRATION: "REGISTERED_IN_TIME"}
_REASON = "Theo minh chứng đã đối chiếu"


def found(owner: Ledger, sizes: Sequence[int], season: str = SEASON) -> None:
    """Record what all seasons of these sizes share: units, criteria, people, files, quotas."""
    clusters, first = rosters(sizes), date(int(season), 1, 1)
    season_files.init(owner, person=ADMIN.person, body=ADMIN.body, from_day=first)
    _grant(owner, STANDING, season)
    _load(owner, clusters, season, season)
    for by in (_OFFICE, _DISTRICT):
        body = {"code": by.body, "name": f"{by.body} Mẫu", "kind": by.role.value}
        _put(owner, f"{season}-01-01", STANDING, "body.register", from_day=first, **body)
        _grant(owner, by, season)
    for unit in chain(*clusters.values()):
        _grant(owner, _acting(unit), season)
    _guide(owner, clusters, season)


def open_next(owner: Ledger, sizes: Sequence[int], season: str) -> None:
    """Close the last season, and prepare another for the same units as `found` does."""
    earlier = sorted(owner.states(Season))
    _put(owner, f"{season}-01-01", STANDING, "season.close", earlier[-1], reason="Đã tổng kết")
    _load(owner, rosters(sizes), season, earlier[0])
    _guide(owner, rosters(sizes), season)


def _guide(owner: Ledger, clusters: dict[str, list[str]], season: str) -> None:
    """Keep a season's files of evidence, and issue its quotas."""
    for cluster, units in clusters.items():
        for of, code in [(cluster, ""), *((unit, code) for unit in units for code in EVIDENCED)]:
            file = file_of(season, of, code)
            owner.keep_file(file, "application/pdf", by=STANDING, command=season + of + code)
    quotas = [
        {"cluster": cluster, "level": level, "number": number}
        for cluster in clusters
        for level, number in _QUOTAS.items()
    ]
    guidance = {"printed": "Hướng dẫn mẫu số 1/HD-UBND"}
    _put(
        owner,
        f"{season}-01-05",
        _DISTRICT,
        "guidance.issue",
        season,
        quotas=quotas,
        document=guidance,
    )


def play(
    ledger: Ledger,
    stories: Sequence[Story],
    *,
    agreed: bool = True,
    enter: Callable[..., None] | None = None,
) -> None:
    """Record the season in a ledger that `found` has prepared; unless `agreed`, with no meeting.

    `enter` gets each act in place of the ledger, but for the heads' typos.
    """
    season, enter = stories[0].season, enter or _put
    for story in stories:
        if story.registered:
            enter(
                ledger, f"{season}-01-18", _acting(story.unit), "year.register-model",
                season, story.cluster, kind="MODEL", title=f"Mô hình mẫu của {story.unit}",
            )  # fmt: skip
    for month in range(1, 12):
        batch = _batch(season, month)
        papers = [
            {"code": r.number, "document": r.document, "kind": r.kind, "units": [story.unit]}
            for story in stories
            for r in story.rebukes
            if r.month == month
        ]
        enter(
            ledger, f"{season}-{month:02d}-22", _OFFICE, "reprimand.forward", season, batch,
            month=batch, nil=not papers, documents=papers,
        )  # fmt: skip
    for story in stories:
        lines = [
            {"criterion": code, "points": points}
            | ({"evidence": [story.evidence[code]]} if code in story.evidence else {})
            for code, points in story.claimed.items()
        ]
        by = _acting(story.unit)
        # As on the web form, the unit sends its files along, also those that it took from another.
        sending = ledger.expecting(paper.file for paper in story.evidence.values() if paper.file)
        enter(sending, f"{season}-12-02", by, "scorecard.submit", season, story.unit, lines=lines)
    for cluster in dict.fromkeys(story.cluster for story in stories):
        _review(
            ledger, [story for story in stories if story.cluster == cluster], enter, agreed=agreed
        )


def _review(  # noqa: C901
    ledger: Ledger, stories: Sequence[Story], enter: Callable[..., None], *, agreed: bool
) -> None:
    """Take one cluster from the opening of the review to its agreement."""
    cluster, head = stories[0].cluster, _acting(stories[0].unit, Role.HEAD)
    season, units = stories[0].season, [story.unit for story in stories]
    standing = {story.unit: dict(story.claimed) for story in stories}
    minutes = {"printed": f"Biên bản rà soát mẫu của {cluster}"}

    def act(day: str, name: str, by: Actor = head, /, **body: object) -> None:
        enter(ledger, f"{season}-{day}", by, name, season, cluster, **body)

    def moved(step: Step) -> list[dict[str, object]]:
        lines: list[dict[str, object]] = []
        for story in stories:
            for _, code, points, paper in (move for move in story.moves if move.step == step):
                seen = standing[story.unit][code]
                standing[story.unit][code] += points
                line = {"unit": story.unit, "criterion": code, "points": seen + points}
                lines.append(line | {"seen": seen, "documents": [paper or minutes]})
        return lines

    def adjust(day: str, step: Step, **body: object) -> None:
        if lines := moved(step):
            act(day, "cluster.adjust", lines=lines, reason=_REASON, with_deputy=True, **body)

    act("12-04", "cluster.open-reviews")
    explained = {(line["unit"], line["criterion"]) for line in moved("SCORED")}
    moved("UNEXPLAINED")
    for by in (head, STANDING):
        lines = [
            {"unit": unit, "criterion": code, "points": standing[unit][code]}
            | ({"reason": _REASON} if (unit, code) in explained else {})
            for unit in units
            for code, leaf in LEAVES.items()
            if leaf["scored_by"] == by.role.value
        ]
        act("12-05", "cluster.score", by, lines=lines)
    for story in stories:
        for rebuke in (r for r in story.rebukes if r.deducted_by == "HEAD"):
            code, price = PRICES[rebuke.kind]
            seen = standing[story.unit][code]
            standing[story.unit][code] -= price
            enter(
                ledger, f"{season}-12-06", head, "scorecard.apply-reprimand", season, story.unit,
                batch=_batch(season, rebuke.month), document=rebuke.number, criterion=code,
                points=seen - price, seen=seen, with_deputy=True,
            )  # fmt: skip
    adjust("12-06", "ADJUSTED", other_matter=True)  # a planted case deducts twice
    _mistype(ledger, stories, late=False)
    act("12-10", "cluster.complete-reviews", with_deputy=True)
    addressees = [{"kind": "UNIT", "code": unit} for unit in units]
    addressees.append({"kind": "COUNCIL", "code": _COUNCIL})
    act("12-11", "cluster.notify-results", units=units, addressees=addressees)
    if lines := moved("BACKDATED"):
        _append(ledger, date(int(season), 12, 9), head, season, cluster, lines)
    adjust("12-13", "LATE")
    _mistype(ledger, stories, late=True)
    if not agreed:
        return
    meeting = f"{cluster}-TRU-BI"
    enter(
        ledger, f"{season}-12-18", head, "meeting.hold", season, meeting,
        kind="PREPARATORY", cluster=cluster, chair=head.body, present=units,
        standing_body_present=True, minutes={"printed": f"Biên bản họp mẫu của {cluster}"},
    )  # fmt: skip
    adjust("12-18", "MEETING", meeting=meeting)
    act("12-18", "cluster.agree-scores", meeting=meeting, cards=[{"unit": u} for u in units])


def _mistype(ledger: Ledger, stories: Sequence[Story], *, late: bool) -> None:
    """Record a cluster's typos before its notice or after it, and put each right."""
    season, head = stories[0].season, _acting(stories[0].unit, Role.HEAD)
    day = f"{season}-12-13" if late else f"{season}-12-06"
    for story, typo in ((s, typo) for s in stories for typo in s.typos if typo.late == late):
        card = ledger.state(Scorecard, season, story.unit)
        right = card.figures(Layer.REVIEW)[typo.criterion]
        for seen, points in [(right, right // 10), (right // 10, right)][: 1 if typo.voided else 2]:
            _put(
                ledger, day, head, "scorecard.adjust", season, story.unit, points=points, seen=seen,
                criterion=typo.criterion, reason=_REASON, with_deputy=True,
                documents=[{"printed": f"Biên bản rà soát mẫu của {story.cluster}"}],
            )  # fmt: skip
        if typo.voided:
            wrong = ledger.journal.history(card.stream)[-1].position
            _put(ledger, day, head, "event.declare-error", str(wrong), reason="Gõ thiếu một chữ số")


def determine(ledger: Ledger, unit: str, criterion: str, points: Decimal, seen: Decimal) -> None:
    """Record that the council moved an agreed figure."""
    by = Actor(person="hoi-dong", body=_COUNCIL, role=Role.COUNCIL)
    if not ledger.state(RoleBinding, by.person).version:
        _grant(ledger, by, SEASON)
    _put(
        ledger, f"{SEASON}-12-20", by, "scorecard.determine", SEASON, unit,
        lines=[{"criterion": criterion, "points": points, "seen": seen}],
        document={"printed": "Quyết định mẫu số 1/QĐ-HĐTĐKT"}, reason=_REASON,
    )  # fmt: skip


def claim(ledger: Ledger, cluster: str, code: str, unit: str, line: str, points: Decimal) -> None:
    """Record that a unit asks for other points on a line."""
    _put(
        ledger, f"{SEASON}-12-20", _acting(unit), "dispute.raise", SEASON, cluster, code=code,
        kind="SCORE", unit=unit, criterion=line, claimed=points, reason=_REASON,
    )  # fmt: skip


def _put(ledger: Ledger, day: str, by: Actor, act: str, /, *path: str, **body: object) -> None:
    action = ACTIONS[act]
    request = action.body.model_validate({"on": day, **body})
    put(ledger, act, dict(zip(action.parameters, path, strict=True)), request, by=by)


def _append(ledger: Ledger, day: date, by: Actor, season: str, cluster: str, lines: object) -> None:
    """Store a head's changes behind a later notice, as releases before 0.13.0 did."""
    action, mandate = ACTIONS["cluster.adjust"], Mandate(by=by, on=day, dated=True)
    body = action.body.model_validate({"lines": lines, "reason": _REASON, "with_deputy": True})
    path, fields = {"season": season, "cluster": cluster}, handler_fields(body)
    scope = resolve_scope(action, ledger, path, fields, mandate)
    carry_out(action, Desk(ledger, mandate, scope), path, fields)


def _acting(unit: str, role: Role = Role.MEMBER) -> Actor:
    return Actor(person=person(unit), body=unit, role=role)


def _grant(ledger: Ledger, to: Actor, season: str) -> None:
    role = {"body": to.body, "role": to.role, "from_day": f"{season}-01-01"}
    _put(ledger, f"{season}-01-01", ADMIN, "role.grant", to.person, **role)


def _batch(season: str, month: int) -> str:
    return f"{season}-{month:02d}"


def _load(owner: Ledger, clusters: dict[str, list[str]], season: str, founded: str) -> None:
    first, last = date(int(season), 1, 1), date(int(season), 12, 31)
    rules = regulation(REGULATION)
    if first < rules.valid_from:  # no act adopts it so early, but the years are to be alike
        owner.journal.decide(
            Season,
            Season.stream_id(season),
            lambda _: RegulationAdopted(regulation=rules.id, digest=rules.digest, from_day=first),
            under=Mandate(by=STANDING, on=first),
        )
    toml = (
        f'id = "{season}"\nname = "Năm đo {season} (dữ liệu mẫu)"\nkind = "CALENDAR"\n'
        f"starts_on = {first}\nends_on = {last}\n"
        f'council = "{_COUNCIL}"\nregulation = "{REGULATION}"\n'
    )
    decision = "Quyết định mẫu số 10/QĐ-UBND"
    tables: dict[tuple[str, str], Sequence[Sequence[object]]] = {
        ("clusters", "cluster,kind,name,decision"): [
            (c, "CUM", f"Cụm thi đua đo {c}", decision) for c in clusters
        ],
        ("units", "unit,name,cluster,from,to,kind"): [
            (u, f"UBND phường đo {u}", c, f"{founded}-01-01", "", "WARD")
            for c in clusters
            for u in clusters[c]
        ],
        ("leaders", "cluster,unit,role,from,to"): [
            (c, u, role, first, last)
            for c in clusters
            for u, role in zip(clusters[c], ("HEAD", "DEPUTY"), strict=False)
        ],
        ("criteria", ",".join(["cluster", *_COLUMNS, "rewards"])): [
            (c, *(row[column] for column in _COLUMNS), _REWARDS.get(row["code"], ""))
            for c in clusters
            for row in TABLE
        ],
        ("self_scores", "unit,code,points,evidence,note"): [],
    }
    with TemporaryDirectory() as directory:
        Path(directory, "season.toml").write_text(toml, "utf-8")
        for (name, head), rows in tables.items():
            write_table(Path(directory, f"{name}.csv"), head, rows)
        season_files.season_load(owner, Path(directory), by=STANDING)
