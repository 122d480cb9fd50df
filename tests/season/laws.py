"""The laws that hold along every walk.

A law is a function under `@law` that yields probes: calls that take the walk and assert something.
`whole` asks for all of them; otherwise it yields a few, about the events in `near` if it can. A
probe that fails is run again on ever shorter walks, so it takes all that it needs as arguments.
A case that a law lets pass is an `Excuse`, and is counted.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, suppress
from contextvars import Context
from dataclasses import asdict, replace
from decimal import Decimal
from functools import cache, partial
from html import unescape
from io import BytesIO
from operator import attrgetter
from random import Random
from typing import Any
from urllib.parse import parse_qsl, unquote

from openpyxl import load_workbook

from api.desk.correcting.refilling import act_that_records, refill_form
from api.desk.forms.form_trials import try_form
from api.pages.hat import Hat
from api.pages.offers import offers
from ledger.acts.act import ACTIONS
from ledger.acts.correcting.void_cascade import DERIVED
from ledger.acts.dry_runs import preview_ledger
from ledger.acts.scope import scope_of
from ledger.aggregates.award import (
    Award,
    AwardCancelled,
    AwardDecided,
    AwardNominated,
    AwardProposed,
)
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.objection import Objections
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import ResultNotified, Scorecard
from ledger.aggregates.unit import Unit, UnitRegistered
from ledger.desk.drafts.forms import Form
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.exports.season_reports.query import REPORTS, season_report
from ledger.exports.workbooks.results import STANDINGS
from ledger.inspection.signals.query import signals
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded, standing, voided
from ledger.kernel.fields import EVENT, fields_with
from ledger.kernel.refusals import LedgerError, NotAllowed, WrongStage
from ledger.kernel.values import DocumentRef, Value, viet
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.projections.rosters import departures
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.award_views import AWARD_STATUSES
from ledger.questions.awarding.eligibility import eligibilities, eligibility
from ledger.questions.awarding.outcome_causes import changed_traits, is_change
from ledger.questions.awarding.outcome_changes import outcome_changes
from ledger.questions.awarding.outcomes import AwardOutcome
from ledger.questions.awarding.recorded_steps import step_codes_in
from ledger.questions.disagreements.dispute import dispute
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.inspecting.attribution import objections_at
from ledger.questions.inspecting.event_list import EventListFilter, event_list
from ledger.questions.inspecting.search import search
from ledger.questions.organising.directory import directory
from ledger.questions.reporting.feeds import FEEDS, whole_feed
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.scoring.season_overview import count_changes_after_notice, season_overview
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.board import boards
from ledger.questions.working_year.calendar import calendar, findings_of_season
from ledger.questions.working_year.dossier import JournalUpToCut, cluster_dossier, dossier
from ledger.questions.working_year.findings import findings, impossible
from ledger.questions.working_year.findings.impossible import impossible_streams
from ledger.questions.working_year.turns import turns
from ledger.tables.faults import FaultyFiles
from tests.exports.reporting.reading import copied, fed
from tests.opening import open_ledger
from tests.pages.reading import Read
from tests.season.answers import answers_hold
from tests.season.clerk import Clerk, roles_today
from tests.season.comparing import same
from tests.season.entering import Entry, as_own
from tests.season.excuses import Excuse
from tests.season.fed_verdicts import as_fed
from tests.season.late_files import by_acts, by_files, with_grants
from tests.season.oracle import Put
from tests.season.oracle_facts import SEASON
from tests.season.outcomes import moved, moves_back, outcome_without, outcomes_of
from tests.season.playing import told
from tests.season.readers import Addresses
from tests.season.statements import deciding_steps_decided, postings_agree
from tests.season.turns import somebody_has_the_turn

Probe = Callable[[Any], None]
Law = Callable[..., Iterator[Probe]]
LAWS: list[Law] = []


def law(check: Law) -> Law:
    LAWS.append(check)
    return check


def few(walk: Any, things: Sequence[Any], many: int, *, whole: bool) -> Sequence[Any]:
    return things if whole else walk.sampling.sample(things, min(many, len(things)))


def clusters_of(ledger: Ledger) -> list[tuple[str, str]]:
    return [(s.season, c.cluster) for s in directory(ledger).seasons for c in s.clusters]


def rows_of(ledger: Ledger, feed: str, **only: str) -> list[dict[str, Any]]:
    with whole_feed(ledger, feed, **only) as whole:
        return [row for row in whole.rows if not FEEDS[feed].is_deleted(row)]


def alike(what: str, ours: Sequence[Any], theirs: Sequence[Any]) -> None:
    """Expect the same rows in any order; say only those that differ."""
    left, right = Counter(map(repr, ours)), Counter(map(repr, theirs))
    more, fewer = ("\n".join([*one][:3]) for one in (left - right, right - left))
    assert left == right, f"{what}: only here\n{more}\nonly there\n{fewer}"


# 1. Nothing answers 5xx


@law
def nothing_answers_5xx(walk: Any, near: Sequence[AnyRecorded], *, whole: bool) -> Iterator[Probe]:
    addresses = Addresses(walk.ledger, walk.sampling, near)
    for person, address in addresses.every() if whole else addresses.some(4):
        yield partial(answers, person, address)
        if re.match(r"/desk/[^/]+/acts/", address):
            yield partial(is_checked, person, address)


@law
def any_step_can_be_judged(walk: Any, _: Sequence[AnyRecorded], *, whole: bool) -> Iterator[Probe]:
    yield from [steps_are_judged] if walk.is_over else ()


def steps_are_judged(walk: Any) -> None:
    """The search for impossible streams fails on no kind of step, whatever is void before it."""
    valid = standing([*walk.ledger.journal.all()])
    in_dossiers = (r for r in valid if not r.stream.startswith("results/"))
    for step in {r.topic: r for r in in_dossiers}.values():
        then = standing(walk.ledger.journal.history(step.stream)[: step.version - 1])
        rules = walk.ledger.regulations.by_id(step.regulation)
        for now in (then[1:], then[:-1]) if not is_computed(step) else ():
            impossible._refusal(step, then, now, rules)


def is_checked(person: str, address: str, walk: Any) -> None:
    _is_answered(walk.readers.send(person, address), walk)


def answers(person: str, address: str, walk: Any) -> None:
    response = walk.readers.get(person, address)
    _is_answered(response, walk)
    if response.status_code == 200 and address.startswith(("/seasons/", "/v1/seasons/")):
        walk.readers.seen.append((person, address))


def _is_answered(response: Any, walk: Any) -> None:
    if response.is_server_error:
        raise walk.readers.failure or AssertionError(f"{response.url}: {response.status_code}")


# 2. A mistake that is taken back leaves nothing in the present


@law
def a_mistake_leaves_nothing(
    walk: Any, _: Sequence[AnyRecorded], *, whole: bool
) -> Iterator[Probe]:
    if walk.is_mended:
        whole = walk.is_over
        feeds = few(
            walk, [name for name in FEEDS if name not in {"changes", "facts"}], 1, whole=whole
        )
        yield from (partial(as_if_never, partial(rows_of, feed=name)) for name in feeds)
        yield partial(as_if_never, _seasons)
        for of in few(walk, clusters_of(walk.ledger), 1, whole=whole):
            yield from (partial(as_if_never, partial(read, *of)) for read in (_ranks, _duties))
        for season in few(walk, [s.season for s in directory(walk.ledger).seasons], 1, whole=whole):
            for read in (_findings, _awards, _disputes):
                yield partial(as_if_never, partial(read, season))
            for name in few(walk, [*REPORTS], 1, whole=whole):
                yield partial(as_if_never, partial(_report, season, name))


@law
def a_void_unit_shows_it(walk: Any, near: Sequence[AnyRecorded], *, whole: bool) -> Iterator[Probe]:
    yield from (partial(is_seen_as_void, r) for r in near if isinstance(r.facts, UnitRegistered))


def is_seen_as_void(made: AnyRecorded, walk: Any) -> None:
    ledger, code = walk.ledger, made.stream.partition("/")[2]
    if ledger.state(Unit, code).from_day is None:
        found = (hit for kind in search(ledger, made.facts.name).hits for hit in kind.found)
        assert all(hit.is_void for hit in found if (hit.kind, hit.at) == ("unit", made.position))
        for season in directory(ledger).seasons:
            assert not offers(ledger, made.by.person, {"season": season.season, "unit": code})


def as_if_never(read: Callable[[Ledger], Sequence[Any]], walk: Any) -> None:
    if walk.is_mended:
        ledgers = walk.ledger, walk.twin.ledger
        ours, theirs = ([_present(row) for row in read(one)] for one in ledgers)
        if ours != theirs:
            _excuse_void_steps(ledgers, [*ours, *theirs])
        alike(f"{read} with the mistakes, and without", ours, theirs)


def _excuse_void_steps(ledgers: Sequence[Ledger], rows: Sequence[Any]) -> None:
    """Take out how a missing step is weighed and worded, where the unit has a void one."""
    void = {
        (Award.part(stream, "unit"), code)
        for ledger in ledgers
        for stream, history in ledger.journal.below(Award.stream_prefix()).items()
        for code in step_codes_in(r for r in history if r.position in voided(history))
    }
    for row in (row for row in rows if isinstance(row, dict)):
        if "not_recorded" in row:  # of the feed; the register has the words
            faults, unknown = (
                {*(row[c] or "").split("; ")} - {""} for c in ("faults", "not_recorded")
            )
            own = {code for code in faults | unknown if (row["unit"], code) in void}
            if Excuse.VOID_STEP.covers(own):
                row.update(faults=sorted(faults | own), not_recorded=sorted(unknown - own))
                del row["breaks_rules"], row["faults_says"]
        for one in (one for one in (row, *row.get("contradictions", ())) if "serious" in one):
            if Excuse.VOID_STEP.covers((row["unit"], one.get("finding") or one["code"]) in void):
                for weight in ("serious", "says", "is_unrecorded_step", "is_absence"):
                    one.pop(weight, None)


def _seasons(ledger: Ledger) -> Sequence[Any]:
    return directory(ledger).seasons


def _ranks(season: str, cluster: str, ledger: Ledger) -> Sequence[Any]:
    return standings(ledger, season, cluster).rows


def _duties(season: str, cluster: str, ledger: Ledger) -> Sequence[Any]:
    return calendar(ledger, season, cluster).duties


def _findings(season: str, ledger: Ledger) -> Sequence[Any]:
    listed = findings_of_season(ledger, season).findings
    listed = [
        f for f in listed if not Excuse.TOLD.covers("được sửa sau khi đã thông báo" in f.says)
    ]
    listed = [f for f in listed if not Excuse.VOID_DUTY.covers(f.finding.startswith("VOIDED_"))]
    return [f for f in listed if not Excuse.FLAG.covers(f.finding in _OF_FLAGS)]


def _awards(season: str, ledger: Ledger) -> Sequence[Any]:
    register = award_register(ledger, season)
    return [*register.structure, *register.awards]


def _disputes(season: str, ledger: Ledger) -> Sequence[Any]:
    return disputes(ledger, season).disputes


def _report(season: str, name: str, ledger: Ledger) -> Sequence[Any]:
    return season_report(ledger, season, name).rows


_OF_FLAGS = {"MOVED_AFTER_AWARD"}
_HISTORY = re.compile(
    r"event|positions?|\w+_at|(cured|done|reminded)_by|rests_on|decided|\w*flagged|moved_by|points_on"
)
"""Fields that point into the history, or flag an award."""
_POINTING = re.compile(r"(?<=kiện) số \d+(, \d+)*|; căn cứ ở sự kiện .* nay không còn")


def _present(value: Any) -> Any:
    """Return an answer without positions, which differ between the two ledgers."""
    if hasattr(value, "model_dump"):
        value = value.model_dump()
    elif hasattr(value, "__dataclass_fields__"):
        value = asdict(value)
    if isinstance(value, dict):
        return {name: _present(v) for name, v in value.items() if not _HISTORY.fullmatch(name)}
    if isinstance(value, list | tuple):
        return [_present(one) for one in value]
    return _POINTING.sub("", value) if isinstance(value, str) else value


def opens_as_it_was(mistake: Put, made: Sequence[AnyRecorded], walk: Any) -> None:
    """The form of an act that was taken back would record the same again, if nothing is changed."""
    ledger, by, made = walk.ledger, made[0].by, [r for r in made if not r.makes_room]
    topics = {r.topic.rpartition(".")[0] for r in made if not is_computed(r)}
    if Excuse.NO_FORM.covers(topics.isdisjoint(ACTIONS[mistake.name].records)):
        return
    hat = Hat(by, scopes=(scope_of(ledger, made[0], made[0].on),))
    action = act_that_records(hat, made)
    assert action, f"no form records {mistake}"
    act, place, typed = refill_form(ledger, hat, action, made)
    head, at = ledger.journal.head()
    found = try_form(ledger, Form("", by, act, place, typed, 0, at, None, head))
    assert found.rehearsal, f"{mistake}\nopens as {act}, with {found.faults}"
    again = [r for r in made if not NameRegister.owns(r.stream)]  # names stay stored
    both = (
        [decided(r) for r in one if not (is_computed(r) or r.makes_room)]
        for one in (found.rehearsal.events, again)
    )
    alike(f"{mistake.name} {{ opened as {act}", *both)


def is_computed(recorded: AnyRecorded) -> bool:
    return isinstance(recorded.facts, DERIVED)


def decided(value: Any) -> Any:
    """Return what an event says, without positions and without the total of its card."""
    if isinstance(value, tuple):
        return sorted((decided(one) for one in value), key=repr)
    if isinstance(value, DocumentRef):
        return value.printed  # a form reads the rest from this line
    if not isinstance(value, Value):
        return value
    if hasattr(value, "facts"):
        return value.stream, value.topic, decided(value.facts)
    apart = {*fields_with(type(value), EVENT), "total"}
    return {name: decided(one) for name, one in value if name not in apart}


# 3. Whoever follows has what a fresh reader has


@law
def followers_are_fresh(walk: Any, _: Sequence[AnyRecorded], *, whole: bool) -> Iterator[Probe]:
    yield from (partial(follows, one) for one in few(walk, walk.feeds, 1, whole=walk.is_over))
    many = 12 if whole else walk.sampling.choice((0, 1))
    for person, address in few(walk, walk.readers.seen[-12:], many, whole=False):
        yield partial(is_not_stale, person, address)
    queries = [(query, s) for s in dict(clusters_of(walk.ledger)) for query in _OF_A_SEASON]
    yield from (partial(is_reckoned_anew, *q) for q in few(walk, queries, 1, whole=walk.is_over))
    if walk.is_over:
        yield from (partial(lacks_nothing, *of) for of in clusters_of(walk.ledger))
    if walk.is_over or walk.sampling.random() < 0.1:
        yield reports_are_the_feeds
    if walk.is_over:
        yield is_verified
    if whole and walk.twin:  # which has the corrections in place
        yield lambda walk: walk.twin.check()


@law
def conflicts_are_fresh(walk: Any, _: Sequence[AnyRecorded], *, whole: bool) -> Iterator[Probe]:
    yield conflicts_are_as_folded


def conflicts_are_as_folded(walk: Any) -> None:
    seasons = [*dict(clusters_of(walk.ledger))]
    for season in seasons if walk.is_over else seasons[:1]:
        same_conflicts(walk.ledger, season)


def same_conflicts(ledger: Ledger, season: str) -> None:
    """The conflicts beside each verdict are the same from the read models and from events."""
    units = [Unit.part(stream, "unit") for stream in ledger.journal.streams("unit/")]
    both = (
        [(case.unit, case.conflicts) for case in eligibilities(ledger, season, units, as_of=at)]
        for at in (None, ledger.journal.head()[0])
    )
    alike(f"conflicts in {season} from read models, and from events", *both)


def follows(feed: str, walk: Any) -> None:
    name, _, only = feed.partition("?")
    fresh = rows_of(walk.ledger, name, **dict(parse_qsl(only)))
    both = (
        [r | {"position": 0} for r in rows] for rows in (walk.readers.follow(feed).values(), fresh)
    )
    alike(f"a follower of {feed}, and a fresh reader", *both)


def work(ledger: Any, season: str) -> Any:
    roles = [*{by.role: by for by in roles_today(ledger)}.values()]
    return boards(ledger, season, roles), [turns(ledger, season, by) for by in roles]


_OF_A_SEASON = (work, season_overview, findings_of_season, award_register, signals, outcome_changes)


def is_reckoned_anew(query: Callable, season: str, walk: Any) -> None:
    """What a request gets from earlier reckonings is what an empty memory gives."""

    def request() -> Any:
        walk.ledger.cache.refresh()
        return query(walk.ledger, season)

    same(
        f"cached {query.__name__}",
        Context().run(request),
        Context().run(query, walk.ledger, season),
    )


def lacks_nothing(season: str, cluster: str, walk: Any) -> None:
    """What bears on a cluster gives what all streams give; the season's page counts as its list."""
    ledger, read = walk.ledger, walk.ledger.reckoning()
    place = season, cluster, ledger.today()
    own, whole = (
        cluster_dossier(read, *place),
        dossier(JournalUpToCut(ledger.journal, read.cut), *place),
    )
    both = own, replace(whole, count_faults=own.count_faults)
    same(f"findings of {cluster}", *([*findings(of), *impossible_streams(of)] for of in both))
    listed = event_list(ledger, season, EventListFilter(after_notice=True), size=1)
    same("changes after the notice", count_changes_after_notice(read, season), listed.total)


def is_not_stale(person: str, address: str, walk: Any) -> None:
    cached = walk.readers.get(person, address)
    with closing(open_ledger(walk.stand.service, pool=2)) as anew:
        anew.today = walk.ledger.today
        fresh = walk.readers.get(person, address, anew)
    assert cached.status_code == fresh.status_code, address
    if fresh.status_code == 200 and fresh.headers["content-type"].startswith(_TEXTS):
        both = (re.split(r"\n|},", one.text) for one in (cached, fresh))
        alike(f"{address} from the cache, and anew", *both)


_TEXTS = ("text/", "application/json")


def reports_are_the_feeds(walk: Any) -> None:
    walk.readers.keep_reports(walk.stand.service)
    there, fresh = copied(walk.stand.owner), fed(walk.ledger)
    for name, rows in there.items():
        alike(f"reports.{name}, and its feed", [*map(sorted, rows)], [*map(sorted, fresh[name])])


def is_verified(walk: Any) -> None:
    """This also rebuilds the read models, and compares them."""
    walk.stand.check()


# 4. One figure everywhere


@law
def one_figure_everywhere(walk: Any, _: Sequence[AnyRecorded], *, whole: bool) -> Iterator[Probe]:
    clusters = clusters_of(walk.ledger)
    probes = [partial(probe, *of) for of in clusters for probe in (totals, verdicts, printed)]
    for season in dict(clusters):
        probes += [partial(disagreements, season), partial(awards, season)]
    yield from few(walk, probes, 4 if walk.is_over else 1, whole=whole)


def totals(season: str, cluster: str, walk: Any) -> None:
    """Totals, ranks and per cents: standings, cards, feed, report and the verdict's sentence."""
    ledger = walk.ledger
    fed_rows = {r["unit"]: r for r in rows_of(ledger, "standings", season=season, cluster=cluster)}
    reported = {r.unit: r for r in season_report(ledger, season, "years").rows}
    for row in standings(ledger, season, cluster).rows:
        of, fed_row = f"{row.unit} in {season}", fed_rows.get(row.unit, {})
        figure = None if row.figure is None else f"{row.figure:.2f}"
        same(f"feed of {of}", (fed_row.get("figure"), fed_row.get("rank")), (figure, row.rank))
        if row.figure is None:
            continue
        layer = {"SELF": "own"}.get(row.layer, row.layer.lower())
        card = scorecard(ledger, season, row.unit)
        same(f"card of {of}", card.figure, row.figure)
        same(f"layer of {of}", getattr(card.totals, layer), None if row.lacking else row.figure)
        percents = {Decimal(fed_row["percent"]), row.percent} - {None}
        if row.rank:
            same(f"report of {of}", reported[row.unit].points, row.figure)
            percents.add(reported[row.unit].percent)
        said = eligibility(ledger, season, row.unit).model_dump_json()
        quoted = re.findall(rf"Tổng điểm {viet(row.figure)} \(([\d,]+) %", said)
        percents |= {Decimal(one.replace(",", ".")) for one in quoted}
        assert len(percents) == 1, f"per cent of {of}: {percents}"


def verdicts(season: str, cluster: str, walk: Any) -> None:
    """A unit's verdicts in its answer and in the feed."""
    fed_rows = rows_of(walk.ledger, "eligibility", season=season, cluster=cluster)
    for unit in {row["unit"] for row in fed_rows}:
        found = eligibility(walk.ledger, season, unit)
        fed_under = next(r["regulation"] for r in fed_rows if r["unit"] == unit)
        if not Excuse.OTHER_REGULATION.covers(found.regulation != fed_under):
            rules = walk.ledger.regulations.by_id(found.regulation)
            said = [(v.requested, v.headline, v.award) for v in found.verdicts]
            left = unit in departures(walk.ledger.reckoning(), season)
            numbered = {level for _, level in walk.ledger.state(Guidance, season).quotas}
            for own in (a for a in rules.awards if a.at_discretion and a.code in numbered):
                _, lowest, _ = said[-1]  # only a bar or a missing fact closes Giấy khen
                is_open = lowest not in {"EXCLUDED", "DEFERRED", "PENDING"}
                said.append((own.code, *(("ELIGIBLE", own.code) if is_open else (lowest, None))))
            alike(
                f"verdicts on {unit} in {season}, and their feed",
                [(code, *as_fed(h, code, award, left=left)) for code, h, award in said],
                [
                    (r["requested"], r["headline"], r["award"])
                    for r in fed_rows
                    if r["unit"] == unit
                ],
            )


def printed(season: str, cluster: str, walk: Any) -> None:
    """Each ranked total stands on the cluster's page, in its workbook and on its papers."""
    get, of = partial(walk.readers.get, walk.readers.anybody()), f"/seasons/{season}"
    rows = [row for row in standings(walk.ledger, season, cluster).rows if row.rank]
    table = Read(get(f"{of}/clusters/{cluster}/standings")).main.all("tr")
    book = load_workbook(
        BytesIO(get(f"{of}/clusters/{cluster}/results.xlsx").content), data_only=True
    )
    cells = [*book["Xếp hạng"].iter_rows(values_only=True)]
    heads = next(line for line in cells if _RANKED[0] in line)
    summary = None
    with suppress(LedgerError):
        drawing = DocumentBuilder(walk.ledger, season, lambda _: OfficeSettings())
        summary = repr(drawing.paper(PaperRequest(PaperKind.SUMMARY, cluster)))
    for row in rows:
        what = f"{row.figure} of {row.unit} in {season}"
        own = [line for line in table if f"/units/{row.unit}/" in repr(line)]
        assert any(viet(row.figure) in line.text for line in own), f"{what} is not on the page"
        own = [[line[heads.index(h)] for h in _RANKED] for line in cells if row.unit in line]
        same(f"{what} in the workbook", own, [[row.rank, float(row.figure)]])
        if not Excuse.NO_SUMMARY.covers(summary is None):
            assert viet(row.figure) in summary, f"{what} is not on the summary"


_RANKED = (STANDINGS[0].name, STANDINGS[3].name)


def disagreements(season: str, walk: Any) -> None:
    """The stage of each disagreement, and how many have no result yet."""
    listed = disputes(walk.ledger, season).disputes
    stages = [(row.dispute, row.stage) for row in listed]
    fed_rows = rows_of(walk.ledger, "disagreements", season=season)
    alike("disagreements, and their feed", stages, [(r["code"], r["stage"]) for r in fed_rows])
    for code, stage in stages:
        same(f"stage of {code}", dispute(walk.ledger, season, code).stage, stage)
    alike(
        "endings, and their feed",
        [(r.dispute, str(r.settled_on or r.decided_on), r.outcome) for r in listed],
        [(r["code"], str(r["ended_on"]), r["outcome"]) for r in fed_rows],
    )
    unended = sum(r.ending == "OPEN" for r in _report(season, "disagreements", walk.ledger))
    same("without a result", unended, sum(stage in {"RAISED", "ESCALATED"} for _, stage in stages))
    for address in (f"/seasons/{season}", f"/seasons/{season}/disputes") if listed else ():
        page = Read(walk.readers.get(walk.readers.anybody(), address)).main.text
        for said in re.findall(r"(\d+) ý kiến khác nhau (?:chưa|đang chờ) giải quyết", page):
            same(f"unresolved on {address}", int(said), unended)


def awards(season: str, walk: Any) -> None:
    """The state of each award: register, feed and report, and the document of its last step."""
    listed = award_register(walk.ledger, season).awards
    fed_rows = rows_of(walk.ledger, "awards", season=season)
    alike(
        "awards, and their feed",
        [(one.unit, one.level, one.status) for one in listed if one.status != "PREPARED"],
        [(r["unit"], r["level"], r["status"]) for r in fed_rows if r["status"] in _BEGUN],
    )
    alike(
        "dropped nominations, and their feed",
        [(one.unit, one.level, one.dropped) for one in listed if one.dropped],
        [(r["unit"], r["level"], r["dropped_because"]) for r in fed_rows if r["dropped"]],
    )
    for one in (one for one in listed if one.dropped):
        state = (one.status, one.is_proposal, one.lapsed)
        same(f"dropped nomination of {one.unit}", state, ("NOMINATED", False, None))
    counted, reported = (
        Counter(one.status for one in listed if not one.dropped),
        _report(season, "awards", walk.ledger),
    )
    for column, statuses in _COUNTED.items():
        there = sum(getattr(row, column) for row in reported)
        same(f"{column} in the report", there, sum(counted[status] for status in statuses))
    for row in fed_rows:
        history = standing(walk.ledger.journal.history(f"award/{season}/{row['unit']}"))
        steps = [r.facts for r in history if isinstance(r.facts, _STEPS)]
        steps = [e for e in steps if e.level == row["level"]]
        if not any(isinstance(e, AwardDecided) for e in steps):
            steps = [
                e for e in steps if not Excuse.VOID_GRANT.covers(isinstance(e, AwardCancelled))
            ]
        papers = [e.document.printed for e in steps if e.document]
        same(f"document of {row['unit']}", row["document"], papers[-1] if papers else None)


_BEGUN = AWARD_STATUSES.keys() - {"PREPARED"}
_STEPS = (AwardNominated, AwardProposed, AwardDecided, AwardCancelled)
_COUNTED = {
    "granted": ("GRANTED",),
    "waiting": ("NOMINATED", "PROPOSED", "DEFERRED"),
    "not_granted": ("REFUSED", "CANCELLED"),
}


# 5. What a page offers is not refused for stage or role


@law
def offers_are_kept(walk: Any, near: Sequence[AnyRecorded], *, whole: bool) -> Iterator[Probe]:
    for person, address in Addresses(walk.ledger, walk.sampling, near).offering(12 if whole else 1):
        for form in few(walk, offered(walk.readers.get(person, address)), 3, whole=False):
            yield partial(is_taken, person, address, form)


def offered(page: Any) -> list[str]:
    """Return the forms that a page links to, where it names all that their acts are about."""
    links = re.findall(r'href="(/desk/[^/"]+/acts/([^/"?]+)\?([^"#]*))', unescape(page.text))
    named = ((link, ACTIONS[act], dict(parse_qsl(query))) for link, act, query in links)
    return [*{link: 0 for link, act, place in named if {*act.parameters} <= place.keys()}]


def is_taken(person: str, address: str, form: str, walk: Any) -> None:
    """If a form is refused for stage or role, another way of filling it in gets past that."""
    if form not in offered(walk.readers.get(person, address)):
        return
    _, _, hat, _, act = unquote(form.partition("?")[0]).split("/")
    body, role = hat.split(":")
    by, place = Actor(person=person, body=body, role=role), dict(parse_qsl(form.partition("?")[2]))
    clerk = Clerk(Random(form), walk.ledger, frozenset())  # noqa: S311 — no secret
    assert walk.readers.get(person, form).status_code == 200, f"{address} offers {form}"
    barred = None
    for refusal in clerk.refusals(by, act, place, _FILLINGS):
        if not isinstance(refusal, WrongStage | NotAllowed):
            Excuse.CHOICE.covers(barred)
            Excuse.OTHER_RULE.covers(refusal)
            return
        if Excuse.ROW.covers(isinstance(refusal, WrongStage) and refusal.errors[0].path[1:]):
            return
        barred = refusal
    assert Excuse.NOT_FILLED.covers(not barred), f"{address} offers {form}: {barred!r}"


_FILLINGS = 30


# 6. An entered act is the body's own


def is_as_its_own(entry: Entry, ledger: Ledger) -> bool:
    """Entered, an act is accepted or refused as the body's own, and decides the same facts.

    Tell whether either can be put for the other: not where the body has no right to it, nor where
    the standing body's own right allows more. That includes the right to insert before a lock.
    """
    act, tried_on = entry.act, preview_ledger(ledger)
    (ours, kind, clause, why), (theirs, *refusal, says) = (
        told(tried_on, one) for one in (as_own(act), act)
    )
    is_inserted = [any(r.makes_room for r in events) for events in (ours, theirs)]
    is_late = "vào trước việc" in why or (is_inserted == [False, True] and not kind)
    if Excuse.INSERTING.covers(is_late):
        return False
    if Excuse.OWN_RIGHT.covers(kind and entry.by_own_right):
        return False
    if kind == 403:
        assert not theirs, f"{act}\nis accepted, but the body's own is not: {why}"
        return False
    if Excuse.HIGHER_ROLE.covers(act.author[2] == "SCORER" and "với tư cách nào" in says):
        return False
    assert refusal == [kind, clause], f"{act}\nentered: «{says}»; the body's own: «{why}»"
    both = (
        [(r.stream, r.on, r.clause, r.facts) for r in one if not r.makes_room]
        for one in (theirs, ours)
    )
    same(f"facts of {act}", *both)
    return True


def names_both(entry: Entry, events: Sequence[AnyRecorded]) -> None:
    """Each event of an entered act names the clerk, the body, its role and the paper.

    An organisation that a list of ratings needs is the clerk's own entry, and cites no paper.
    """
    is_list = entry.act.name == "party-rating.record-units"
    for r in (r for r in events if not r.makes_room):
        is_own = is_list and r.stream.startswith("party-organisation/")
        same(
            f"envelope of {r.topic}, from {entry.act}",
            (r.by.person, r.by.body, r.by.role, r.on_behalf_of, r.represented),
            (*entry.act.by, *((None, None) if is_own else entry.act.author[1:])),
        )
        paper = None if is_own else entry.paper
        same(f"paper of {r.topic}, from {entry.act}", r.source and r.source.printed, paper)


# 14. The answer on a unit is true by supposition


@law
def answers_are_true(walk: Any, _: Sequence[AnyRecorded], *, whole: bool) -> Iterator[Probe]:
    if whole or walk.is_over:
        yield from (partial(answers_hold, *cluster) for cluster in clusters_of(walk.ledger))


@law
def a_score_is_told_once(walk: Any, _: Sequence[AnyRecorded], *, whole: bool) -> Iterator[Probe]:
    """Of many cards, those with a declaration of error come first, then the longest."""
    if whole or walk.is_over:
        cards = walk.ledger.journal.below("scorecard/")
        by_interest = sorted(cards, key=lambda s: (not voided(cards[s]), -len(cards[s]), s))
        yield from (partial(postings_agree, *s.split("/")[1:]) for s in by_interest[:6])


@law
def deciding_steps_are_true(walk: Any, _: Sequence[AnyRecorded], *, whole: bool) -> Iterator[Probe]:
    if whole or walk.is_over:
        yield from (partial(deciding_steps_decided, *one) for one in clusters_of(walk.ledger))


# 7. No outcome moves unseen


@law
def every_matter_moves_on(
    walk: Any, near: Sequence[AnyRecorded], *, whole: bool
) -> Iterator[Probe]:
    if whole or walk.is_over or any(r.stream.startswith(("dispute/", "complaint/")) for r in near):
        yield from (partial(somebody_has_the_turn, s) for s in dict(clusters_of(walk.ledger)))


@law
def no_outcome_moves_unseen(walk: Any, _: Sequence[AnyRecorded], *, whole: bool) -> Iterator[Probe]:
    for season in dict(clusters_of(walk.ledger)) if whole or walk.is_over else ():
        clusters = [cluster for of, cluster in clusters_of(walk.ledger) if of == season]
        for cluster in few(walk, clusters, 2, whole=False):
            yield partial(causes_are_named, season, cluster)
            yield partial(named_acts_decide, season, cluster)


def named_acts_decide(season: str, cluster: str, walk: Any) -> None:
    """Without a cause the change moves back, as claimed. Of a set, no act can be spared.

    If no single cause is named, no act that changed a figure or a fact would do alone.
    """
    without = cache(partial(outcome_without, walk.ledger, season))
    chosen = walk.ledger.reckoning().events_at
    rules = cluster_result(walk.ledger.reckoning(), season, cluster).rules
    for unit in outcome_changes(walk.ledger, season, cluster=cluster).units:
        for one in unit.comparisons:
            then, now = (
                AwardOutcome(*attrgetter(*AwardOutcome._fields)(v))
                for v in (one.compared, unit.now)
            )
            said = f"{unit.unit} in {season} since {one.position}: {[a.claim for a in one.causes]}"
            if not changed_traits(then, now):
                assert not one.causes, said
                continue
            is_together = any(act.claim.together for act in one.causes)
            assert one.deciding == (one.causes if is_together else one.causes[-1:]), said
            claims = {frozenset(act.claim.without): act.claim.total for act in one.causes}
            others = [whole - {*a.decisive} for whole in claims for a in one.causes if is_together]
            if not one.causes:
                acts = (chosen([e.position for e in act.events]) for act in unit.acts)
                later = (act for act in acts if act[0].position > one.position)
                plain = (act for act in later if not any(r.corrects for r in act))
                others = [frozenset(r.position for r in act if _may_be_cause(r)) for act in plain]
            for gone in filter(None, [*claims, *(s for s in others if s not in claims)]):
                supposed = without(unit.unit, gone)
                if not Excuse.NO_OUTCOME.covers(not supposed):
                    is_back = moves_back(then, now, supposed[0], rules)
                    assert is_back == (gone in claims), f"{said}; without {gone}: {supposed}"
                    assert claims.get(gone, supposed[1]) == supposed[1], said


def _may_be_cause(event: Any) -> bool:
    """A first party rating only fills in a missing fact."""
    return is_change(event) and not (PartyRating.owns(event.stream) and event.version == 1)


def causes_are_named(season: str, cluster: str, walk: Any) -> None:
    """Where an outcome differs from that at the first notice, a named act is one that moved it."""
    ledger, notified, days = walk.ledger, defaultdict(list), []
    for row in standings(ledger, season, cluster).rows:
        card = ledger.journal.history(Scorecard.stream_id(season, row.unit))
        days += (r.on for r in card)
        if notice := next((r for r in card if isinstance(r.facts, ResultNotified)), None):
            notified[notice.recorded_at].append((notice.position, row.unit))
    if not notified:
        return
    at = partial(outcomes_of, ledger, season)
    listed = {one.unit: one.acts for one in outcome_changes(ledger, season).units}
    # A quota paper that is older than the first score is no change, whenever it was typed.
    guidance = ledger.journal.history(Guidance.stream_id(season))
    older = [r.position for r in guidance if r.topic == "guidance.issued.v1" and r.on < min(days)]
    for together in notified.values():
        notice, units = max([max(together)[0], *older]), [unit for _, unit in together]
        then, now = at(notice, units), at(None, units)
        for n, unit in enumerate(sorted(moved(then, now))):
            acts = [act for act in listed.get(unit, ()) if act.events[0].position > notice]
            acts.sort(key=lambda act: not act.differences)
            assert any(
                Excuse.NOT_REPLAYED.covers(n >= _REPLAYED)
                or at(act.events[0].position - 1, [unit]) != at(act.events[-1].position, [unit])
                for act in acts
            ), f"{unit} in {season}: {then.get(unit)} at {notice}, now {now.get(unit)}"


_REPLAYED = 2
"""For so many units of a notice, the named acts are checked against the answers before and after."""


# 8. Where a contested entry is shown, so is the objection


@law
def an_objection_is_shown_with_its_entry(
    walk: Any, near: Sequence[AnyRecorded], *, whole: bool
) -> Iterator[Probe]:
    new, journal = {r.position for r in near}, walk.ledger.journal
    for raised in _objections(walk.ledger):
        if whole or walk.is_over or raised.position in new:
            entry, reader = journal.at(raised.facts.entry), walk.readers.anybody()
            drawn = Addresses(walk.ledger, Random(entry.position), [entry])  # noqa: S311 — no secret
            own = [(reader, f"{root}/events/{entry.position}") for root in ("", "/v1")]
            many = 20 if whole else 2
            for person, address in (*own, *drawn.offering(many), *drawn.some(many)):
                yield partial(shows_objections, person, address)
            yield feed_names_objectors


def _objections(ledger: Ledger) -> list[AnyRecorded]:
    return [r for state in ledger.states(Objections).values() for r in state.past]


def shows_objections(person: str, address: str, walk: Any) -> None:
    response = walk.readers.get(person, address)
    if Excuse.NOT_PRESENT.covers(response.status_code != 200 or "as_of=" in address):
        return
    text = re.sub(
        r'<details class="cut">.*?</details>|<a rel=.*?>', "", response.text, flags=re.DOTALL
    )
    linked = {*map(int, re.findall(r'href="/events/(\d+)(?:\?season=[^"&]+)?"', text))}
    for raised in _objections(walk.ledger):
        entry, says = raised.facts.entry, f"{address} lacks the objection {raised.position}"
        if entry in linked or address == f"/events/{entry}":
            assert raised.position in linked, says
        if f'"position":{entry},"stream"' in text and '"as_of"' in text:
            assert raised.position in [
                o["position"] for o in response.json().get("contested", ())
            ], says


def feed_names_objectors(walk: Any) -> None:
    """The feed's SQL finds the same objections as the answers do."""
    objections = objections_at(walk.ledger)
    for row in (*rows_of(walk.ledger, "changes"), *rows_of(walk.ledger, "ballots")):
        bodies = {one.body for one in objections if row["event"] in one.events}
        assert {*filter(None, (row["objected_by"] or "").split("; "))} == bodies, row


# 9. A file has the same consequences as its acts


@law
def files_are_as_their_acts(walk: Any, _: Sequence[AnyRecorded], *, whole: bool) -> Iterator[Probe]:
    for criteria in walk.ledger.states(CriteriaSet, SEASON).values():
        # Entered act by act, a late unit falls under no table that names its units.
        if criteria.compares_units and not criteria.sets[criteria.latest_version].units:
            yield partial(follows_alike, criteria)


def follows_alike(criteria: CriteriaSet, walk: Any) -> None:
    ledger, entered, loaded = with_grants(walk.ledger, criteria), None, None
    with suppress(LedgerError):
        entered = by_acts(ledger, criteria)
    if Excuse.NO_LATE_UNIT.covers(entered is None):
        return
    with suppress(FaultyFiles):
        loaded = by_files(ledger, criteria)
    if not Excuse.FAULTY_FILES.covers(loaded is None):
        alike(f"what follows from a late unit under {criteria.stream}", loaded, entered)
