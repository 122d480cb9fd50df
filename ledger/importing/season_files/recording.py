"""Import a season from an office's directory of files (nạp năm thi đua), all or nothing.

This load is a command of the standing body (the council's secretariat). Each event has its
own effective date, and names on whose behalf it is recorded. Loading the same files again
is idempotent and returns the first result; a directory that has grown adds only what is new.
"""

from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import date
from decimal import Decimal
from pathlib import Path, PurePath
from typing import Any, NamedTuple
from uuid import uuid4

from psycopg import Connection

from ledger.acts.act import ACTIONS, Desk
from ledger.acts.correcting.in_place import correction_warnings
from ledger.acts.correcting.stated_points import (
    FOLLOW_CHOICE,
    asks_to_keep,
    keep_stated,
)
from ledger.acts.dry_runs import PreviewJournal
from ledger.acts.notices import notices_on
from ledger.acts.overrulings import acts_recording_rulings
from ledger.acts.policy import SEASON_LOAD, Scope, require
from ledger.acts.rehearsal import rehearse
from ledger.acts.series import ActSeries
from ledger.acts.submitting import put
from ledger.aggregates.body import BodyKind
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.council import Council
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.stages import Layer
from ledger.aggregates.season import RegulationAdopted, Season
from ledger.importing.matching import load_key, was_loaded
from ledger.importing.season_files.check import KINDS_SHARING_CODES, KnownElsewhere, LoadCheck
from ledger.importing.season_files.comparative_scores import (
    compared_card_versions,
    scorecard_streams_to_read,
)
from ledger.importing.season_files.criteria import check_criteria
from ledger.importing.season_files.files import LAYOUTS, FoundFiles, SeasonFiles, find_files
from ledger.importing.season_files.leaders import check_leaders
from ledger.importing.season_files.members import check_clusters, check_units
from ledger.importing.season_files.plan import Plan
from ledger.importing.season_files.scores import check_self_scores
from ledger.importing.season_files.season_toml import SEASON
from ledger.importing.season_files.seasons import check_season
from ledger.journal.journal import Act, Mandate, Receipt
from ledger.journal.mapper import canonical
from ledger.kernel.actors import CITY, Actor
from ledger.kernel.bilingual import both, english_of, join_messages
from ledger.kernel.chosen_language import mark_untranslated
from ledger.kernel.events import AnyRecorded, voided
from ledger.kernel.refusals import NotAllowed, Refused, Unknown
from ledger.kernel.values import viet
from ledger.ledger import Ledger
from ledger.projections.directory import memberships
from ledger.questions.organising.namesakes import names_in_use
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.faults import FaultyFiles, FileFault
from ledger.tables.overruling import describe_all_rulings
from ledger.tables.scores.printed_sums import LOOK_AGAIN, is_warning
from ledger.tables.scores.self_scores import SELF_SCORES
from ledger.text.damage import typed_text_damage

_ORDER = {
    PurePath(name).stem: n for n, name in enumerate((SEASON, *(layout.file for layout in LAYOUTS)))
}
_COUNTED = {
    "season.opened.v1": both("năm thi đua", "seasons"),
    "cluster.established.v1": both("cụm, khối", "clusters"),
    "unit.registered.v1": both("đơn vị", "units"),
    "cluster.member-admitted.v1": both("lần vào cụm, khối", "memberships"),
    "cluster.leadership-assigned.v1": both("nhiệm kỳ trưởng, phó", "terms of heads and deputies"),
    "criteria.set-issued.v1": both("bộ tiêu chí", "tables of criteria"),
    "scorecard.self-score-submitted.v1": both("phiếu tự chấm", "self-scores"),
    "scorecard.line-recomputed.v1": both("dòng điểm tính lại", "recomputed lines"),
    "scorecard.recomputation-flagged.v1": both(
        "dòng điểm đã khóa cần xem lại", "locked lines to review"
    ),
    "award.review-flagged.v1": both(
        "khen thưởng đã tặng cần xem xét lại", "granted awards to review"
    ),
}

Totals = tuple[tuple[str, Decimal | None], ...]
Requests = Sequence[tuple[dict[str, str], dict[str, Any]]]
"""The path and body of each command that corrects a reviewed self-score, or inserts a late one."""
# `_ANYWAY` is the user's choice («co» is yes, «khong» no) to correct despite the warnings.
_SUBMIT, _ANYWAY = "cluster.submit-scores", (FOLLOW_CHOICE, "co")


class SeasonLoadResult(NamedTuple):
    """The result of a load: its events, which are none if the ledger had everything.

    `again` means that the same files were loaded before, and this is that load's result.
    `remarks` say what was ignored in the files, and how they were interpreted. `totals` has
    the name and the self-scored total of each unit whose scorecard is new.
    """

    season: str
    events: tuple[AnyRecorded, ...]
    again: bool = False
    remarks: tuple[str, ...] = ()
    totals: Totals = ()

    @property
    def doubts(self) -> tuple[str, ...]:
        """Return the remarks that are warnings, such as a printed total that differs."""
        return tuple(filter(is_warning, self.remarks))

    @property
    def counts(self) -> dict[str, int]:
        """Return how many items of each kind were recorded, by their Vietnamese names."""
        topics = Counter(recorded.topic for recorded in self.events)
        return {name: topics[topic] for topic, name in _COUNTED.items() if topics[topic]}

    @property
    def notices(self) -> tuple[str, ...]:
        """Return remarks for a person to check, such as a regulation that has ended."""
        adoptions = (
            event.facts for event in self.events if isinstance(event.facts, RegulationAdopted)
        )
        return tuple(
            both(
                facts.words(),
                f"The regulation {facts.regulation} applies only until {facts.served_until}.",
            )
            for facts in adoptions
            if facts.served_until
        )

    def words(self) -> str:
        """Return the summary that the command line prints."""
        totals = (
            both(f"{name}: tự chấm {viet(total)} điểm", f"{name}: self-score {total}")
            for name, total in self.totals
        )
        remarks = sorted(self.remarks, key=is_warning, reverse=True)
        return join_messages(
            "\n", map(mark_untranslated, (self._summary(), *totals, *self.notices, *remarks))
        )

    def _summary(self) -> str:
        if not self.events:
            return both(
                f"Năm thi đua {self.season}: sổ cái đã có đủ, không ghi thêm gì.",
                f"Season {self.season}: the ledger has all of this; nothing was recorded.",
            )
        in_vietnamese = ", ".join(f"{count} {name}" for name, count in self.counts.items())
        counts = ", ".join(f"{english_of(name)}: {count}" for name, count in self.counts.items())
        first, last = self.events[0].position, self.events[-1].position
        if self.again:
            return both(
                f"Năm thi đua {self.season}: các tệp này đã nạp trước đó (sự kiện {first}–{last}).",
                f"Season {self.season}: these files were loaded before (events {first}–{last}).",
            )
        return both(
            f"Năm thi đua {self.season}: đã ghi {in_vietnamese} (sự kiện {first}–{last}).",
            f"Season {self.season}: recorded events {first}–{last} ({counts}).",
        )


def season_load(
    ledger: Ledger,
    directory: Path | FoundFiles,
    *,
    by: Actor,
    on: date | None = None,
    command: str | None = None,
    answers: Answers = NOTHING_ANSWERED,
    correcting: str | None = None,
) -> SeasonLoadResult:
    """Record what an office's files contain and the ledger lacks, in one transaction.

    `answers` decide what the files leave open, such as whether 1.000 is a thousand.
    `correcting` is the reason for replacing self-scores and criteria that differ from the
    ledger's; without it they are errors. A self-score that was reviewed since is corrected
    first, in its own transaction.

    Raises FaultyFiles with all the files' errors, NotAllowed if the person is not of the
    council's standing body on that day, and Conflict if the ledger changed meanwhile. Nothing
    was recorded then, except corrections of reviewed self-scores.
    """
    if says := typed_text_damage(correcting or ""):
        raise FaultyFiles((FileFault("lý do thay", 0, "", says, correcting),))
    day = on or ledger.today()
    files = directory if isinstance(directory, FoundFiles) else find_files(directory)
    cell_answers = (answers.decimal, answers.dates, answers.year, answers.unit)
    # Without choices, files loaded before keep their digest.
    digest = files.digest(*cell_answers, correcting, *answers.chosen)
    toml, _ = files.season()
    season = toml["id"]
    mandate = Mandate(
        by=by,
        on=day,
        command=command or load_key(season, digest[:32]),
        regulation=toml["regulation"],
    )
    content = canonical({"act": SEASON_LOAD.act, "season": season, "digest": digest})
    # These files were loaded before. If that load has been superseded, derive a new idempotency
    # key from its first position, and look again.
    while season and (first := ledger.journal.original_receipt(mandate, content)):
        if command or not _is_superseded(ledger, first.events):
            return SeasonLoadResult(
                season, first.events, again=True, remarks=files.unread_file_remarks
            )
        mandate = replace(mandate, command=load_key(first.events[0].position, digest[:32]))
    _require_right_to_load(ledger, by, day, season, toml["council"])
    rules = None
    with suppress(Unknown):  # reported when the files are checked
        rules = ledger.regulations.by_id(mandate.regulation)
    acts, relies_on, remarks, totals, in_place, late = _plan_load(
        ledger, files.read(answers, rules), day, correcting
    )
    transaction_count = len(in_place) + (1 if acts or late else 0)
    if isinstance(ledger.journal, PreviewJournal) and transaction_count > 1:
        # «This page replaces only one reviewed scorecard at a time; use the command line.»
        says = "trang này mỗi lần chỉ thay một phiếu đã rà soát; dùng lệnh thidua season load"
        raise FaultyFiles((FileFault(SELF_SCORES.file, 0, "", says),))
    corrections, correction_remarks = _correct(ledger, by, in_place, answers)
    remarks += correction_remarks
    if not (acts or late):
        # Answering «nothing new» confirms the events that were read, so they must be replicated.
        ledger.journal.wait_replicated()
        return SeasonLoadResult(season, corrections, remarks=remarks)
    acts += acts_recording_rulings(
        by, describe_all_rulings(answers.preview) if answers.preview else ()
    )
    desk = Desk(ledger, replace(mandate, rules=rules), Scope(), content)
    if late:
        receipt = _record_with_late(desk, acts, relies_on, late)
    else:
        receipt = desk.record(acts, relies_on=relies_on)
    remarks += (*notices_on(ledger, receipt.events),)
    return SeasonLoadResult(season, corrections + receipt.events, receipt.again, remarks, totals)


def _record_with_late(
    desk: Desk, acts: Sequence[Act[Any]], relies_on: dict[str, int], late: Requests
) -> Receipt:
    """Record the plan, then insert each late self-score at its day, in one transaction."""
    series = ActSeries(desk.ledger, desk.mandate.by)
    if acts:
        replace(desk, ledger=series.ledger).record(acts, relies_on=relies_on)
    for path, body in late:
        try:
            series.put(_SUBMIT, **path, **body)
        except (Refused, NotAllowed) as refusal:
            raise FaultyFiles((FileFault(SELF_SCORES.file, 0, "", refusal.says),)) from None
    return series.record_all((), (), desk.mandate.command, desk.content)


def _require_right_to_load(ledger: Ledger, by: Actor, day: date, season: str, council: str) -> None:
    """Check the author's right. A missing or unknown council is left to the files' check."""
    if council and ledger.journal.history(Council.stream_id(council)):
        scope = Scope(season=season, council=council)
        require(ledger, SEASON_LOAD.says, SEASON_LOAD.clause, SEASON_LOAD.may, by, day, scope)


def _is_superseded(ledger: Ledger, events: Sequence[AnyRecorded]) -> bool:
    """Return whether a load was voided in part, or a later load wrote to one of its streams."""
    positions = {event.position for event in events}
    histories = ledger.journal.histories([*{event.stream for event in events}]).values()
    return any(
        not positions.isdisjoint(voided(history))
        or any(was_loaded(event) and event.position > events[-1].position for event in history)
        for history in histories
    )


def _correct(
    ledger: Ledger, actor: Actor, requests: Requests, answers: Answers
) -> tuple[tuple[AnyRecorded, ...], tuple[str, ...]]:
    """Correct reviewed self-scores; return the events, and remarks on the agreed totals that move.

    Each is a transaction of its own, so all are tried first. After a crash, a new load resumes.
    """
    model = ACTIONS[_SUBMIT].body
    # The user's choice whether agreed points stay as they are, or follow the correction.
    answer = {"keep_stated": keep_stated(dict(answers.chosen).get(FOLLOW_CHOICE))}
    bodies = [
        (path, model.model_validate(body | {"corrects": body["corrects"] | answer}))
        for path, body in requests
    ]
    doubts = list[str]()
    for path, body in bodies:
        try:
            doubts += correction_warnings(
                ledger, rehearse(ledger, _SUBMIT, path, body, by=actor).events
            )
        except (Refused, NotAllowed) as refusal:
            says = f"chưa thay được điểm của {dict(body)['lines'][0].unit}: {refusal.says}"
            if asks_to_keep(refusal):
                keep, follow = (f"--choose {FOLLOW_CHOICE}={word}" for word in ("khong", "co"))
                says = both(
                    f"{says}. Muốn giữ thì thêm {keep}; muốn đổi thì thêm {follow}",
                    f"{english_of(refusal.says)} Add {keep} to keep it, or {follow} to change it.",
                )
            raise FaultyFiles((FileFault(SELF_SCORES.file, 0, "", says),)) from None
    is_previewed = isinstance(ledger.journal, PreviewJournal) or answers.preview
    if doubts and not (is_previewed or _ANYWAY in answers.chosen):
        remedy = f"vẫn sửa thì thêm --choose {'='.join(_ANYWAY)}"
        raise FaultyFiles(
            tuple(FileFault(SELF_SCORES.file, 0, "", f"{s}. Nếu {remedy}") for s in doubts)
        )
    receipts = [
        put(ledger, _SUBMIT, path, body, by=actor, command=load_key(path["season"], uuid4().hex))
        for path, body in bodies
    ]
    remarks = (
        *(f"{says}; {LOOK_AGAIN}" for says in doubts),
        *(n for r in receipts for n in r.notices),
    )
    return tuple(event for receipt in receipts for event in receipt.events), remarks


def _plan_load(
    ledger: Ledger, files: SeasonFiles, on: date, correcting: str | None
) -> tuple[list[Act[Any]], dict[str, int], tuple[str, ...], Totals, Requests, Requests]:
    """Return the acts, the versions they rely on, remarks, totals, corrections and late scores.

    Raises FaultyFiles if there are errors. The `LoadCheck` is not returned, so that the parsed
    files, which may be large, can be freed before recording.
    """
    check = check_season_files(ledger, files, on, correcting)
    if faults := (*files.faults, *check.faults):
        raise FaultyFiles(_in_order(faults), _in_order(check.unjudged))
    relies_on = {**compared_card_versions(check), **_relied_on(check.plan)}
    relies_on |= check.known.adoptable.relies_on if check.known.adoptable else {}
    return (
        check.plan.acts(),
        relies_on,
        (*files.remarks, *check.remarks),
        _totals(check),
        check.in_place_corrections,
        check.late_self_scores,
    )


def _totals(check: LoadCheck) -> Totals:
    """Return the name and the total of each unit whose self-score is planned."""
    rows_by_unit = check.files.units.rows_by("unit")
    totals = []
    for entry in check.plan.planned:
        if isinstance(entry.event, SelfScoreSubmitted):
            last_row = rows_by_unit[Scorecard.part(entry.stream, "unit")][-1]
            total, _ = check.plan.state(Scorecard, entry.stream).total_and_missing(Layer.SELF)
            totals.append((last_row["name"], total))
    return tuple(totals)


def check_season_files(
    ledger: Ledger, files: SeasonFiles, on: date, correcting: str | None = None
) -> LoadCheck:
    """Return the files, checked by themselves and against the ledger, with the planned events."""
    season = files.season["id"]
    units = sorted({row["unit"] for row in files.units.rows if row["unit"]})
    of_cluster = (*files.clusters.rows, *files.units.rows)
    clusters = sorted({row["cluster"] for row in of_cluster if row["cluster"]})
    streams = [
        *ledger.journal.streams(Cluster.stream_prefix()),
        Council.stream_id(files.season["council"]),
        *(f"{kind}/{code}" for code in (*units, *clusters) for kind in KINDS_SHARING_CODES),
    ]
    if season:
        streams += [Season.stream_id(season), *scorecard_streams_to_read(ledger, files, units)]
        streams += ledger.journal.streams(CriteriaSet.stream_prefix(season))
    histories = ledger.journal.histories(streams, whole=True)
    elsewhere = _known_elsewhere(ledger, units)
    if regulation_id := files.season["regulation"]:
        try:
            adoptable = ledger.regulations.to_adopt(regulation_id, files.season["council"])
            elsewhere = replace(elsewhere, adoptable=adoptable)
        except Unknown as unknown:
            elsewhere = replace(elsewhere, not_adoptable=unknown.says)
    check = LoadCheck(files, Plan(histories), elsewhere, on, correcting)
    councils = [check.council] if check.council else []
    in_use = {k: names_in_use(ledger, k, check.days[0], councils) for k in ("unit", "cluster")}
    check.known = replace(elsewhere, names=in_use)
    check_season(check)
    check_clusters(check)
    doubtful_units = check_units(check)
    check_leaders(check, doubtful_units)
    check_self_scores(check, check_criteria(check))
    return check


def _relied_on(plan: Plan) -> dict[str, int]:
    """Return the expected versions of streams, which are checked again under the append lock.

    They ensure that no other kind of stream has taken a new code, that no other cluster has
    admitted one of the units, and that no other group's table names one of them.
    """
    changing = {p.stream for p in plan.planned}
    others = {
        stream: len(history)
        for stream, history in plan.histories.items()
        if stream.startswith((Cluster.stream_prefix(), CriteriaSet.stream_prefix()))
        and stream not in changing
    }
    free_codes: dict[str, int] = {}
    for entry in plan.planned:
        kind, *key = entry.stream.split("/")
        if kind in KINDS_SHARING_CODES and not plan.histories.get(entry.stream):
            # Version 0: the other kinds' streams with this new code must still be empty.
            free_codes |= {f"{other}/{key[0]}": 0 for other in KINDS_SHARING_CODES if other != kind}
    return {**others, **free_codes}


def _known_elsewhere(ledger: Ledger, units: Sequence[str]) -> KnownElsewhere:
    with ledger.reading() as connection:
        city = _codes(connection, "select body from reading.body where kind = %s", BodyKind.CITY)
        return KnownElsewhere(
            memberships={unit: memberships(connection, unit) for unit in units},
            city=city[0] if len(city) == 1 else CITY,
            councils=tuple(_codes(connection, "select council from reading.council")),
            bodies=frozenset(_codes(connection, "select body from reading.body")),
        )


def _codes(connection: Connection[Any], query: str, *params: str) -> list[str]:
    rows = connection.execute(f"{query} order by 1", params).fetchall()
    return [row[0] for row in rows]


def _in_order(faults: Sequence[FileFault]) -> tuple[FileFault, ...]:
    """Return errors sorted by file and line."""

    def file_and_line(fault: FileFault) -> tuple[int, int]:
        usual_stem = PurePath(fault.file).stem.partition("-")[0]
        return _ORDER.get(usual_stem, -1), fault.line

    return tuple(sorted(faults, key=file_and_line))
