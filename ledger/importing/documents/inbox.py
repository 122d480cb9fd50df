"""The clerk's inbox: uploaded files that wait to be recorded (tệp chờ ghi).

The clerk drops files without saying what they are. This module works out each file's kind,
its owner (unit or cluster) and the order in which to record them. A file is parsed once on
upload, into a summary called its glance. The owner is matched against the ledger's current
names each time the inbox is shown.

A letter is a document without a readable table; its form is typed by hand. A bundle is a
set of self-score files that are read together. A place is a command's scope (season,
cluster, unit). Rulings are the council's decisions on disputes.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import cache, partial
from hashlib import sha256
from typing import NamedTuple
from unicodedata import normalize

from ledger.acts.act import ACTIONS
from ledger.acts.scoring.criteria import without_criteria
from ledger.acts.scoring.verification import VERIFY
from ledger.aggregates.award import Award
from ledger.aggregates.paper import is_one_paper
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.season import Season
from ledger.desk.drafts.forms import Form, new_id
from ledger.desk.drafts.office_files import (
    OfficeFile,
    explain,
    files_with,
    keep_file,
    office_file,
)
from ledger.desk.drafts.paper_files import SentFile
from ledger.desk.drafts.uploads import READING_TURN, Upload
from ledger.desk.forms.choices import Choices
from ledger.importing.documents import criteria, proposals, ratings
from ledger.importing.documents.letters import forms_typed_for, is_cited, recorded_letters
from ledger.importing.documents.minutes.council_minutes import is_minutes
from ledger.importing.documents.recognising import (
    DISAGREEMENT,
    HOLDS,
    LETTERS,
    REGULATION,
    UNITS,
    FileGlance,
    glance_at,
)
from ledger.importing.documents.scores import reviews
from ledger.importing.documents.scores.self_scores import MANY, ONE
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import DocumentRef, printed_number
from ledger.ledger import Ledger
from ledger.questions.disagreements.dispute_list import DisputeRow, disputes
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.directory import names_now, units_in_season
from ledger.questions.organising.season_names import season_names
from ledger.questions.supposing.foreseen import units_concerned
from ledger.questions.working_year.turns import council_ballots
from ledger.tables.cells import words
from ledger.tables.files.limits import MOST_ROWS_SHOWN, reading_in_time
from ledger.tables.files.opening import open_sheets
from ledger.tables.files.sheets import Sheet, Sheets
from ledger.tables.prose_lists.prose_confirming import is_of_one_unit
from ledger.tables.scores.printed_forms import MARKS
from ledger.text.names import unit_named, units_mentioned
from ledger.text.unreadable import UnreadableFile

GLANCE = "_glance"
"""The key of a file's `FileGlance` in its answers; only dropped files have one."""


class DroppedFile(NamedTuple):
    """A file in the inbox. `whose` names its owner; `waits` names what must be recorded first."""

    id: str
    name: str
    glance: FileGlance
    place: Mapping[str, str] = {}
    whose: str = ""
    waits: str = ""
    is_recorded: bool = False
    """Whether its table is recorded. It then stays in the inbox only while it has `undecided`."""
    undecided: Sequence[tuple[DisputeRow, str]] = ()
    """The unresolved disputes that these minutes may decide, each with its author's name."""
    ballots: Sequence[tuple[str, str]] = ()
    """The code and name of each award whose missing ballot may be in the file's text."""
    is_early: bool = False
    """Whether it is dated before its season starts, usually because of a typo in the year."""

    @property
    def holds(self) -> str:
        """Return the Vietnamese label of the file's kind; empty if it was not recognised."""
        by_hand = self.glance.by_hand
        is_prose = not self.glance.kind and is_minutes(self.glance.head)
        if is_prose and (by_hand == proposals.ACT or (self.glance.has_rulings and not by_hand)):
            return "biên bản họp Hội đồng"
        return f"{LETTERS[by_hand][0]}, điền tay" if by_hand else HOLDS.get(self.glance.kind, "")


def sheets_or_fault(name: str, content: bytes) -> Sheets | str:
    """Return the sheets of an uploaded file, or in Vietnamese why it cannot be read."""
    if not content:
        return f"«{name}» là tệp rỗng."
    try:
        return open_sheets(name, content, most_rows=MOST_ROWS_SHOWN)
    except UnreadableFile as unreadable:
        line = f", dòng {unreadable.line}" if unreadable.line else ""
        accepts = f". Cách làm: {unreadable.accepts}" if unreadable.accepts else ""
        return f"«{name}»{line}: {unreadable.says}{accepts}."


def drop_files(ledger: Ledger, actor: Actor, files: Iterable[tuple[str, bytes]]) -> None:
    """Store uploaded files, each only once, with a guess at their kind.

    A file is assigned to a command only when it is opened.
    """
    drops: dict[object, str] = {}
    namesakes = Counter[str]()
    waiting = {file.glance.digest for file in _dropped_files(ledger, actor) if not file.is_recorded}
    for name, content in files:
        if (digest := sha256(content).hexdigest()) in waiting:
            continue
        namesakes[name] += 1
        if isinstance(sheets := sheets_or_fault(name, content), str):
            is_paper = not SentFile("", name, content).fault  # a scan can still be attached
            glance = FileGlance(fault=sheets, digest=digest if is_paper else "")
        else:  # the files of a bundle have distinct names and come from one issue of our template
            bundle_key = namesakes[name], repr([sheet.rows for sheet in _marks(sheets)])
            with reading_in_time(name):
                glance = glance_at(sheets, drops.setdefault(bundle_key, new_id()))
            glance = glance._replace(digest=digest)
        waiting.add(glance.digest)
        kept_content, answers = content if glance.digest else b"", {GLANCE: glance.written}
        keep_file(
            ledger, by=actor, act="", place={}, name=name, content=kept_content, answers=answers
        )


def _dropped_files(ledger: Ledger, actor: Actor) -> list[DroppedFile]:
    """Return an actor's dropped files that are not yet recorded, and all minutes with rulings."""
    files = [
        DroppedFile(id_, name, FileGlance.of(glance_text), is_recorded=is_recorded)
        for id_, name, glance_text, is_recorded in files_with(ledger, actor, GLANCE)
    ]
    typed_ids = recorded_letters(
        ledger, actor, {file.id: file.glance for file in files if not file.is_recorded}
    )
    typed_ids |= {
        file.id
        for file in files
        if file.glance.kind and not file.is_recorded and _is_typed(ledger, actor, file)
    }
    files = [file._replace(is_recorded=True) if file.id in typed_ids else file for file in files]
    return [file for file in files if file.glance.has_rulings or not file.is_recorded]


def _is_typed(ledger: Ledger, actor: Actor, table: DroppedFile) -> bool:
    """Return whether a waiting table was recorded by typing it into a form.

    Different clusters use the same document numbers, so the form's cluster must match too.
    """
    for form in forms_typed_for(ledger, actor, table.id, table.glance):
        if "cluster" not in form.place or table.glance.typed_as:
            return True
        cluster = _SeasonNames(ledger, form.place["season"]).place_file(table).place.get("cluster")
        if cluster in {form.place["cluster"], None}:
            return True
    return False


def letters_cited(ledger: Ledger, form: Form) -> dict[str, OfficeFile]:
    """Return the dropped letters that a form cites, by the name of each paper's field."""
    citations = {
        name.removesuffix(".printed"): value
        for name, value in form.typed
        if value and name.endswith(".printed")
    }
    files = files_with(ledger, form.by, GLANCE) if citations else ()
    glances = {id_: FileGlance.of(glance_text) for id_, _, glance_text, _ in files}
    letters = {}
    for field, citation in citations.items():
        matches = [id_ for id_, glance in glances.items() if is_cited(glance, citation, form.act)]
        if len(matches) == 1 and (file := office_file(ledger, matches[0], form.by)):
            letters[field] = file
    return letters


def letters_miscited(ledger: Ledger, form: Form, files: Sequence[Upload]) -> Iterator[str]:
    """Yield the upload fields whose attached letter has another number than the form cites."""
    dropped_files = files_with(ledger, form.by, GLANCE) if files else ()
    glances = {
        glance.digest: glance
        for _, _, glance_text, _ in dropped_files
        if not (glance := FileGlance.of(glance_text)).kind
    }
    for file in (file for file in files if file.sha256 in glances):
        citation = dict(form.typed).get(file.field.replace(".upload", ".printed"), "")
        numbers = [printed_number(line) for line in (citation, glances[file.sha256].head.paper)]
        if all(numbers) and len({number["number"].lstrip("0") for number in numbers}) > 1:
            yield file.field


def paragraphs(file: OfficeFile) -> list[str]:
    """Return all the text of a file; its glance keeps only the beginning."""
    with READING_TURN.get()():
        sheets = sheets_or_fault(file.name, file.content)
    visible = () if isinstance(sheets, str) else sheets.visible
    if len(visible) == 1 and (prose := visible[0].marks.prose):
        return [" ".join(text.split()) for text in prose.paragraphs.values()]
    rows = (row for sheet in visible for row in sheet.rows)
    texts = (" ".join(" ".join(map(words, row.cells or ())).split()) for row in rows)
    return [normalize("NFC", text) for text in texts if text]


def needs_confirming(ledger: Ledger, actor: Actor, letter: DroppedFile) -> bool:
    """Return whether a letter that seems to reprimand one unit must be previewed as a list.

    It must if it may concern other units too, or if a reprimand with its number is recorded.
    """
    season = letter.place.get("season")
    file = office_file(ledger, letter.id, actor)
    if not (season and file):
        return False
    with READING_TURN.get()():
        sheets = sheets_or_fault(file.name, file.content)
        if isinstance(sheets, str) or sheets.sheets[0].marks.listed != "reprimands":
            return False
        prose = sheets.sheets[0].marks.prose
        if prose and prose.rows and _is_forwarded(ledger, season, letter.glance.head.paper):
            return True
        with reading_in_time(file.name):
            return not is_of_one_unit(sheets.sheets[0], _SeasonNames(ledger, season).units)


def _is_forwarded(ledger: Ledger, season: str, citation: str) -> bool:
    """Return whether a reprimand batch of the season already has the cited document."""
    letter = DocumentRef(printed=citation) if citation else None
    batches = ledger.states(ReprimandBatch, season).values()
    return any(is_one_paper(letter, old.document) for b in batches for old in b.documents.values())


def other_units_named(
    ledger: Ledger, form: Form, files: Sequence[Upload], events: Sequence[AnyRecorded]
) -> Iterator[str]:
    """Yield a warning for each attached letter that names units which the events do not concern.

    A document of a recognised kind often names extra units, so it gets a warning only if it
    also fails to name one of the events' units.
    """
    dropped_files = files_with(ledger, form.by, GLANCE) if files and "season" in form.place else ()
    for id_, name, glance_text, _ in dropped_files:
        glance = FileGlance.of(glance_text)
        is_attached = not glance.kind and any(f.sha256 == glance.digest for f in files)
        if not (is_attached and (file := office_file(ledger, id_, form.by))):
            continue
        units = _SeasonNames(ledger, form.place["season"]).units
        act_units = {
            *units_concerned(events),
            *(e.on_behalf_of or "" for e in events),
        } & units.keys()
        file_units = {unit for text in paragraphs(file) for unit in units_mentioned(text, units)}
        is_known = glance.by_hand or glance.has_rulings
        if act_units and file_units - act_units and not (is_known and act_units <= file_units):
            other_names, act_names = (
                ", ".join(sorted(units[u] for u in codes))
                for codes in (file_units - act_units, act_units)
            )
            yield (
                f"Tệp «{name}» nêu {other_names}, mà việc này ghi cho {act_names}. Hãy xem lại tệp"
            )


def days_before_season(ledger: Ledger, form: Form, events: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a notice if a form's stated day lies before the season that it concerns."""
    days = [event.on for event in events if event.dated]
    if days and (code := form.place.get("season")):
        season = ledger.state(Season, code)
        if min(days) < season.within(min(days)):
            yield f"Văn bản đề {season.outside(min(days))}. Hãy xem lại ngày của văn bản"


def waiting_files(ledger: Ledger, actor: Actor) -> list[list[DroppedFile]]:
    """Return the inbox as groups of files to record together, in the order to record them."""
    return placed_files(ledger, actor, files) if (files := _dropped_files(ledger, actor)) else []


def placed_files(
    ledger: Ledger, actor: Actor, files: Iterable[DroppedFile]
) -> list[list[DroppedFile]]:
    """Return files with their seasons and owners, grouped and ordered as `waiting_files` does."""
    choices = Choices(ledger, actor, ACTIONS[MANY], {})
    names_in = cache(partial(_SeasonNames, ledger))
    seasons = {code: ledger.state(Season, code) for code in choices.names("season")}
    years = {c: {day.year for day in (s.starts_on, s.ends_on) if day} for c, s in seasons.items()}
    bundles: dict[str, list[DroppedFile]] = {}
    for file in sorted(files, key=_turn):
        year_matches = (code for code in years if years[code] == {*file.glance.head.years})
        season = (file.glance.chosen or {}).get("season", "")
        if season not in seasons:
            season = next(year_matches, "") or _season_by_day(file.glance, seasons, choices.season)
        if file.glance.by_hand == REGULATION:
            placed_file = file
        else:
            placed_file = (
                names_in(season).place_file(file) if season else file._replace(waits="năm thi đua")
            )
        if season and file.glance.day and file.glance.by_hand != REGULATION:
            first = seasons[season].starts_on or date.min
            placed_file = placed_file._replace(is_early=file.glance.day < first)
        if season and file.glance.has_rulings:
            rows, day = disputes(ledger, season).disputes, file.glance.day or date.max
            names = names_now(ledger)
            open_rows = (row for row in rows if row.is_unresolved and row.raised_on <= day)
            placed_file = placed_file._replace(
                undecided=[(row, names.get(row.raised_by, row.raised_by)) for row in open_rows]
            )
        if season and not (placed_file.is_recorded or placed_file.waits):
            placed_file = _before_awards(ledger, season, placed_file)
        if placed_file.undecided or not placed_file.is_recorded:
            bundles.setdefault(file.glance.bundle or file.id, []).append(placed_file)
    return [*bundles.values()]


def _turn(file: DroppedFile) -> tuple[int, date, bool]:
    """Return a file's sort key. Dated ratings and verifications sort by date among the minutes.

    A meeting's nominations depend on earlier ratings, and a complaint may follow a verification.
    """
    glance = file.glance
    is_among = (glance.kind or glance.by_hand) in {ratings.OF_UNITS, ratings.ACT, VERIFY}
    return (glance._replace(kind=reviews.ACT) if is_among and glance.day else glance).turn


def _before_awards(ledger: Ledger, season: str, file: DroppedFile) -> DroppedFile:
    """Return the file with its award prerequisites noted.

    Minutes get the ballots that they may contain. A decision is blocked until a proposal exists.
    """
    act, head = file.glance.by_hand, file.glance.head
    proposes = proposals.ACT in {act, file.glance.kind}
    if proposes and is_minutes(head) and "phiếu" in " ".join(head.lines).lower():
        levels = [str(ballot.asked["level"]) for ballot in council_ballots(ledger, season)]
        award_name = rules_at_hand(ledger, season).award_name
        return file._replace(ballots=[(level, award_name(level)) for level in levels])
    awards = ledger.states(Award, season).values() if act == proposals.DECISION else None
    is_early = awards is not None and not any(award.proposals for award in awards)
    return file._replace(waits=HOLDS[proposals.ACT]) if is_early else file


def _season_by_day(glance: FileGlance, seasons: Mapping[str, Season], running: str) -> str:
    """Return the `running` season or, for a letter dated before it, the open season of its date."""
    day = date.max if glance.kind else glance.day or date.max
    begun_seasons = {
        code: season
        for code, season in seasons.items()
        if season.starts_on and season.starts_on <= day
    }
    open_seasons = (
        code
        for code, season in begun_seasons.items()
        if season.ends_on and day <= season.ends_on and not season.closed
    )
    return running if running in begun_seasons else next(open_seasons, running)


class _SeasonNames:
    """The names of a season's units and clusters, and its clusters that have no criteria."""

    def __init__(self, ledger: Ledger, season: str) -> None:
        members = units_in_season(ledger, season)
        names = names_now(ledger)
        self.season, self.lacking = season, without_criteria(ledger, season, but="")
        self.cluster_of = {unit: cluster for cluster, units in members.items() for unit in units}
        self.units = season_names(ledger, season, self.cluster_of)
        self.clusters = {cluster: names.get(cluster, cluster) for cluster in members}

    def place_file(self, file: DroppedFile) -> DroppedFile:
        """Return a file with the unit and cluster that the clerk chose, or else that it names."""
        glance, place = file.glance, {"season": self.season}
        if glance.by_hand == DISAGREEMENT and (
            author := unit_named(glance.head.issuer, self.units, keep_brackets=True)
        ):
            place |= {"cluster": self.cluster_of[author], "unit": author}
            return file._replace(place=place, whose=self.units[author])
        if glance.by_hand == VERIFY and (
            mentions := units_mentioned(". ".join(glance.head.lines), self.units)
        ):
            place["cluster"] = self.cluster_of[min(mentions)]
        if not self.units or glance.kind not in {criteria.ACT, MANY, ONE, reviews.ACT, VERIFY}:
            waits = "" if self.units or glance.kind == UNITS else HOLDS[UNITS]
            return file._replace(place=(glance.chosen or {}) | place, waits=waits)
        unit = glance.head.named(self.units) if glance.bundle or glance.kind == ONE else None
        cluster = self.cluster_of.get(unit or "") or glance.head.named(self.clusters)
        if not cluster and glance.kind != criteria.ACT:
            label_units = (unit_named(label, self.units) for label in glance.labels)
            cluster = next(
                (
                    self.cluster_of[code]
                    for code in (*label_units, glance.head.named(self.units))
                    if code
                ),
                None,
            )
        place = {"unit": unit or "", "cluster": cluster or ""} | (glance.chosen or {}) | place
        owner = self.units.get(place["unit"]) or self.clusters.get(place["cluster"])
        if glance.kind == VERIFY and not glance.chosen:
            units = filter(None, (unit_named(label, self.units) for label in glance.labels))
            owner = "nhiều cụm, khối" if len({*map(self.cluster_of.get, units)}) > 1 else owner
        if glance.kind == criteria.ACT and not owner and self.lacking:
            place["cluster"], owner = self.lacking[0], "các cụm, khối chưa có bộ tiêu chí"
        lacks = glance.kind != criteria.ACT and place["cluster"] in self.lacking
        waits = HOLDS[criteria.ACT] if lacks else ""
        return file._replace(place=place, whose=owner or "chưa rõ của nơi nào", waits=waits)


def read_with(ledger: Ledger, file: OfficeFile) -> list[OfficeFile]:
    """Return a file, and the waiting ones of its bundle."""
    bundle = GLANCE in file.answers and FileGlance.of(file.answers[GLANCE]).bundle
    waiting = _dropped_files(ledger, file.by) if bundle else ()
    others = (
        other.id for other in waiting if other.glance.bundle == bundle and other.id != file.id
    )
    return [file, *filter(None, (office_file(ledger, id_, file.by) for id_ in others))]


def tell_waiting(ledger: Ledger, file: OfficeFile, answers: Mapping[str, str]) -> None:
    """Copy answers to the other waiting files of the user who uploaded `file`."""
    for waiting in _dropped_files(ledger, file.by) if answers else ():
        if waiting.id != file.id and (other := office_file(ledger, waiting.id, file.by)):
            explain(ledger, other, {**other.answers, **answers}, other.meanings)


def as_one_file(files: Sequence[OfficeFile]) -> Sheets:
    """Merge files into one workbook. With several files, sheet names get the file's name added."""
    workbooks = [open_sheets(file.name, file.content, most_rows=MOST_ROWS_SHOWN) for file in files]
    if len(workbooks) == 1:
        return workbooks[0]
    sheets = (
        replace(sheet, name=f"{sheet.name} ({book.file})")
        for book in workbooks
        for sheet in book.sheets
        if sheet.name != MARKS
    )
    remarks = (f"{book.file}: {says}" for book in workbooks for says in book.remarks)
    return Sheets("Các bảng tự chấm", (*sheets, *_marks(workbooks[0])), tuple(remarks))


def _marks(sheets: Sheets) -> list[Sheet]:
    """Return the hidden metadata sheet of our own template, without the row that names the unit."""
    mark_sheets = (sheet for sheet in sheets.sheets if sheet.name == MARKS)
    return [
        replace(sheet, rows=[r for r in sheet.rows if "unit" not in (r.cells or ())[:1]])
        for sheet in mark_sheets
    ]
