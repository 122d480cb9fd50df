"""The clerk's inbox: uploaded files that wait to be recorded (tệp chờ ghi).

The clerk drops files without saying what they are. This module works out each file's kind,
its owner (unit or cluster) and the order in which to record them. A file is parsed once on
upload, into a summary called its glance. The owner is matched against the ledger's current
names each time the inbox is shown.

A letter is a document without a readable table; its form is typed by hand. A bundle is a
set of self-score files that are read together. A place is a command's scope (season,
cluster, unit). Rulings are the council's decisions on disputes.

A glance's `kind` is the name of the command ("act") that records the file's table, such as
`CLUSTER_ACT` for the self-scores of one or more units. A letter has no `kind`; its
`manual_act` is the command guessed from its text. `head` is the text at the top of the file, and
`head.paper` its title and number. A file's `answers` are the values stored with the upload.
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
from ledger.acts.scoring.criteria import clusters_without_criteria
from ledger.acts.scoring.verification import VERIFY
from ledger.aggregates.award import Award
from ledger.aggregates.document_register import is_same_document_ignoring_day
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.season import Season
from ledger.desk.drafts.forms import Form, new_id
from ledger.desk.drafts.office_files import (
    OfficeFile,
    files_with_answer,
    keep_file,
    office_file,
    save_file_answers,
)
from ledger.desk.drafts.paper_files import SentFile
from ledger.desk.drafts.uploads import READING_TURN, Upload
from ledger.desk.forms.choices import Choices
from ledger.importing.documents import criteria, proposals, ratings
from ledger.importing.documents.letters import forms_typed_for, is_cited, recorded_letters
from ledger.importing.documents.minutes.council_minutes import is_council_minutes
from ledger.importing.documents.recognising import (
    DISAGREEMENT,
    KIND_LABELS,
    LETTER_PATTERNS,
    REGULATION,
    UNITS,
    FileSummary,
    summarise_file,
)
from ledger.importing.documents.scores import reviews
from ledger.importing.documents.scores.self_scores import CLUSTER_ACT, UNIT_ACT
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import DocumentRef, printed_number
from ledger.ledger import Ledger
from ledger.questions.disagreements.dispute_list import DisputeRow, disputes
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import names_now, units_in_season
from ledger.questions.organising.season_names import season_names
from ledger.questions.supposing.previews import units_concerned
from ledger.questions.working_year.turns import council_ballots
from ledger.tables.cells import cell_text
from ledger.tables.files.limits import MOST_ROWS_SHOWN, reading_in_time
from ledger.tables.files.opening import open_sheets
from ledger.tables.files.sheets import Sheet, Sheets
from ledger.tables.prose_lists.prose_confirming import is_of_one_unit
from ledger.tables.scores.printed_forms import HIDDEN_SHEET_NAME
from ledger.text.names import unit_named, units_mentioned
from ledger.text.unreadable import UnreadableFile

GLANCE = "_glance"
"""The key of a file's `FileSummary` in its answers; only dropped files have one."""
_KINDS_WITH_OWNER = frozenset({criteria.ACT, CLUSTER_ACT, UNIT_ACT, reviews.ACT, VERIFY})


class DroppedFile(NamedTuple):
    """A file in the inbox. `waits_for` names what must be recorded before it."""

    id: str
    name: str
    glance: FileSummary
    place: Mapping[str, str] = {}
    owner_name: str = ""
    waits_for: str = ""
    is_recorded: bool = False
    """Whether its table is recorded. It then stays only while it has `undecided_disputes`."""
    undecided_disputes: Sequence[tuple[DisputeRow, str]] = ()
    """The unresolved disputes that these minutes may decide, each with its author's name."""
    ballots: Sequence[tuple[str, str]] = ()
    """The code and name of each award whose missing ballot may be in the file's text."""
    is_early: bool = False
    """Whether it is dated before its season starts, usually because of a typo in the year."""

    @property
    def kind_label(self) -> str:
        """Return the Vietnamese label of the file's kind; empty if it was not recognised."""
        by_hand = self.glance.manual_act
        is_prose = not self.glance.kind and is_council_minutes(self.glance.head)
        if is_prose and (by_hand == proposals.ACT or (self.glance.has_rulings and not by_hand)):
            return "biên bản họp Hội đồng"
        if by_hand:
            letter_label, _pattern = LETTER_PATTERNS[by_hand]
            return f"{letter_label}, điền tay"  # "…, to be typed by hand"
        return KIND_LABELS.get(self.glance.kind, "")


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
    """Store uploaded files with a guess at their kind; skip those that already wait.

    A file is assigned to a command only when it is opened.
    """
    bundle_ids: dict[object, str] = {}
    name_counts = Counter[str]()
    waiting = {file.glance.digest for file in _dropped_files(ledger, actor) if not file.is_recorded}
    for name, content in files:
        if (digest := sha256(content).hexdigest()) in waiting:
            continue
        name_counts[name] += 1
        if isinstance(sheets := sheets_or_fault(name, content), str):
            is_paper = not SentFile("", name, content).fault  # a scan can still be attached
            glance = FileSummary(fault=sheets, digest=digest if is_paper else "")
        else:  # the files of a bundle have distinct names and come from one issue of our template
            bundle_key = name_counts[name], repr([sheet.rows for sheet in _metadata_sheets(sheets)])
            with reading_in_time(name):
                glance = summarise_file(sheets, bundle_ids.setdefault(bundle_key, new_id()))
            glance = glance._replace(digest=digest)
        waiting.add(glance.digest)
        kept_content = content if glance.digest else b""
        answers = {GLANCE: glance.json}
        keep_file(
            ledger, by=actor, act="", place={}, name=name, content=kept_content, answers=answers
        )


def _dropped_files(ledger: Ledger, actor: Actor) -> list[DroppedFile]:
    """Return an actor's dropped files that are not yet recorded, and all minutes with rulings."""
    files = [
        DroppedFile(id_, name, FileSummary.of(glance_text), is_recorded=is_recorded)
        for id_, name, glance_text, is_recorded in files_with_answer(ledger, actor, GLANCE)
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
        cluster = _SeasonNames(ledger, form.place["season"]).with_owner(table).place.get("cluster")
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
    files = files_with_answer(ledger, form.by, GLANCE) if citations else ()
    glances = {id_: FileSummary.of(glance_text) for id_, _, glance_text, _ in files}
    letters = {}
    for field, citation in citations.items():
        matches = [id_ for id_, glance in glances.items() if is_cited(glance, citation, form.act)]
        if len(matches) == 1 and (file := office_file(ledger, matches[0], form.by)):
            letters[field] = file
    return letters


def letters_miscited(ledger: Ledger, form: Form, files: Sequence[Upload]) -> Iterator[str]:
    """Yield the upload fields whose attached letter has another number than the form cites.

    The caller replaces such an attachment.
    """
    dropped_files = files_with_answer(ledger, form.by, GLANCE) if files else ()
    all_glances = (FileSummary.of(glance_text) for _, _, glance_text, _ in dropped_files)
    glances = {glance.digest: glance for glance in all_glances if not glance.kind}
    for file in files:
        if file.sha256 not in glances:
            continue
        citation = dict(form.typed).get(file.field.replace(".upload", ".printed"), "")
        numbers = [printed_number(line) for line in (citation, glances[file.sha256].head.paper)]
        if all(numbers) and len({number["number"].lstrip("0") for number in numbers}) > 1:
            yield file.field


def paragraphs(file: OfficeFile) -> list[str]:
    """Return all the text of a file; its glance keeps only the beginning."""
    with READING_TURN.get()():  # parsing is heavy work, which waits for its turn
        sheets = sheets_or_fault(file.name, file.content)
    visible = () if isinstance(sheets, str) else sheets.visible
    if len(visible) == 1 and (prose := visible[0].marks.prose):
        return [" ".join(text.split()) for text in prose.paragraphs.values()]
    rows = (row for sheet in visible for row in sheet.rows)
    texts = (" ".join(" ".join(map(cell_text, row.cells or ())).split()) for row in rows)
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
    return any(
        is_same_document_ignoring_day(letter, old.document)
        for batch in batches
        for old in batch.documents.values()
    )


def other_unit_warnings(
    ledger: Ledger, form: Form, files: Sequence[Upload], events: Sequence[AnyRecorded]
) -> Iterator[str]:
    """Yield a warning for each attached letter that names units which the events do not concern.

    A document of a recognised kind often names extra units, so it gets a warning only if it
    also fails to name one of the events' units.
    """
    dropped_files = (
        files_with_answer(ledger, form.by, GLANCE) if files and "season" in form.place else ()
    )
    for id_, name, glance_text, _ in dropped_files:
        glance = FileSummary.of(glance_text)
        is_attached = not glance.kind and any(f.sha256 == glance.digest for f in files)
        if not (is_attached and (file := office_file(ledger, id_, form.by))):
            continue
        units = _SeasonNames(ledger, form.place["season"]).units
        act_units = {
            *units_concerned(events),
            *(e.on_behalf_of or "" for e in events),
        } & units.keys()
        file_units = {unit for text in paragraphs(file) for unit in units_mentioned(text, units)}
        is_known = glance.manual_act or glance.has_rulings
        if act_units and file_units - act_units and not (is_known and act_units <= file_units):
            other_names, act_names = (
                ", ".join(sorted(units[u] for u in codes))
                for codes in (file_units - act_units, act_units)
            )
            yield (
                f"Tệp «{name}» nêu {other_names}, mà việc này ghi cho {act_names}. Hãy xem lại tệp"
            )


def early_date_warnings(ledger: Ledger, form: Form, events: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a notice if a form's stated day lies before the season that it concerns."""
    days = [event.on for event in events if event.dated]
    if days and (code := form.place.get("season")):
        season = ledger.state(Season, code)
        if min(days) < season.clamp_date(min(days)):
            yield (
                f"Văn bản đề {season.describe_date_outside(min(days))}. "
                "Hãy xem lại ngày của văn bản"
            )


def waiting_files(ledger: Ledger, actor: Actor) -> list[list[DroppedFile]]:
    """Return the inbox as groups of files to record together, in the order to record them."""
    files = _dropped_files(ledger, actor)
    return group_by_recording_order(ledger, actor, files) if files else []


def group_by_recording_order(
    ledger: Ledger, actor: Actor, files: Iterable[DroppedFile]
) -> list[list[DroppedFile]]:
    """Return files with their seasons and owners, grouped by bundle, in recording order."""
    choices = Choices(ledger, actor, ACTIONS[CLUSTER_ACT], {})
    names_in = cache(partial(_SeasonNames, ledger))
    seasons = {code: ledger.state(Season, code) for code in choices.names("season")}
    bundles: dict[str, list[DroppedFile]] = {}
    for file in sorted(files, key=_recording_order):
        season = _season_of(file.glance, seasons, choices)
        if file.glance.manual_act == REGULATION:  # it needs neither a season nor an owner
            placed_file = file
        elif not season:
            placed_file = file._replace(waits_for="năm thi đua")
        else:
            placed_file = names_in(season).with_owner(file)
            if file.glance.day:
                first = seasons[season].starts_on or date.min
                placed_file = placed_file._replace(is_early=file.glance.day < first)
        if season and file.glance.has_rulings:
            placed_file = _with_undecided_disputes(ledger, season, placed_file)
        if season and not (placed_file.is_recorded or placed_file.waits_for):
            placed_file = _with_award_prerequisites(ledger, season, placed_file)
        if placed_file.undecided_disputes or not placed_file.is_recorded:
            bundles.setdefault(file.glance.bundle or file.id, []).append(placed_file)
    return [*bundles.values()]


def _season_of(glance: FileSummary, seasons: Mapping[str, Season], choices: Choices) -> str:
    """Return the season that the clerk chose, else that of the file's years, else of its date."""
    if (chosen_season := (glance.chosen or {}).get("season", "")) in seasons:
        return chosen_season
    for code, season in seasons.items():
        if {day.year for day in (season.starts_on, season.ends_on) if day} == {*glance.head.years}:
            return code
    return _season_by_day(glance, seasons, choices.season)


def _with_undecided_disputes(ledger: Ledger, season: str, minutes: DroppedFile) -> DroppedFile:
    """Return council minutes with the unresolved disputes that were raised by their date."""
    rows = disputes(ledger, season).disputes
    day = minutes.glance.day or date.max
    names = names_now(ledger)
    open_rows = (row for row in rows if row.is_unresolved and row.raised_on <= day)
    with_authors = [(row, names.get(row.raised_by, row.raised_by)) for row in open_rows]
    return minutes._replace(undecided_disputes=with_authors)


def _recording_order(file: DroppedFile) -> tuple[int, date, bool]:
    """Return a file's sort key. Dated ratings and verifications sort by date among the minutes.

    A meeting's nominations depend on earlier ratings, and a complaint may follow a verification.
    """
    glance = file.glance
    sorts_among_minutes = (glance.kind or glance.manual_act) in {
        ratings.UNIT_RATINGS_ACT,
        ratings.ACT,
        VERIFY,
    }
    return (
        glance._replace(kind=reviews.ACT) if sorts_among_minutes and glance.day else glance
    ).recording_order


def _with_award_prerequisites(ledger: Ledger, season: str, file: DroppedFile) -> DroppedFile:
    """Return the file with its award prerequisites noted.

    Minutes get the ballots that they may contain. A decision is blocked until a proposal exists.
    """
    act, head = file.glance.manual_act, file.glance.head
    proposes = proposals.ACT in {act, file.glance.kind}
    if proposes and is_council_minutes(head) and "phiếu" in " ".join(head.lines).lower():
        levels = [str(ballot.form_values["level"]) for ballot in council_ballots(ledger, season)]
        award_name = rules_for_wording(ledger, season).award_name
        return file._replace(ballots=[(level, award_name(level)) for level in levels])
    if act != proposals.DECISION:
        return file
    has_proposal = any(award.proposals for award in ledger.states(Award, season).values())
    return file if has_proposal else file._replace(waits_for=KIND_LABELS[proposals.ACT])


def _season_by_day(glance: FileSummary, seasons: Mapping[str, Season], running: str) -> str:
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
        self.season = season
        self.clusters_without_criteria = clusters_without_criteria(ledger, season, but="")
        self.cluster_of = {unit: cluster for cluster, units in members.items() for unit in units}
        self.units = season_names(ledger, season, self.cluster_of)
        self.clusters = {cluster: names.get(cluster, cluster) for cluster in members}

    def with_owner(self, file: DroppedFile) -> DroppedFile:
        """Return a file with the unit and cluster that the clerk chose, or else that it names."""
        glance, place = file.glance, {"season": self.season}
        if glance.manual_act == DISAGREEMENT and (
            author := unit_named(glance.head.issuer, self.units, keep_brackets=True)
        ):
            place |= {"cluster": self.cluster_of[author], "unit": author}
            return file._replace(place=place, owner_name=self.units[author])
        if glance.manual_act == VERIFY and (
            mentions := units_mentioned(". ".join(glance.head.lines), self.units)
        ):
            place["cluster"] = self.cluster_of[min(mentions)]
        if self.units and glance.kind in _KINDS_WITH_OWNER:
            return self._with_table_owner(file, place)
        waits_for = "" if self.units or glance.kind == UNITS else KIND_LABELS[UNITS]
        return file._replace(place=(glance.chosen or {}) | place, waits_for=waits_for)

    def _with_table_owner(self, file: DroppedFile, known_place: dict[str, str]) -> DroppedFile:
        """Return a table of criteria or scores with its owner. Scores wait for their criteria."""
        glance = file.glance
        place = self._place_named_in(glance) | (glance.chosen or {}) | known_place
        owner = self.units.get(place["unit"]) or self.clusters.get(place["cluster"])
        if glance.kind == VERIFY and not glance.chosen:
            units = filter(None, (unit_named(label, self.units) for label in glance.labels))
            if len({self.cluster_of.get(unit) for unit in units}) > 1:
                owner = "nhiều cụm, khối"  # "several clusters"
        waits_for = ""
        if glance.kind == criteria.ACT:
            if not owner and self.clusters_without_criteria:
                place["cluster"] = self.clusters_without_criteria[0]
                owner = "các cụm, khối chưa có bộ tiêu chí"  # "the clusters without criteria"
        elif place["cluster"] in self.clusters_without_criteria:
            waits_for = KIND_LABELS[criteria.ACT]
        owner = owner or "chưa rõ của nơi nào"  # "owner unknown"
        return file._replace(place=place, owner_name=owner, waits_for=waits_for)

    def _place_named_in(self, glance: FileSummary) -> dict[str, str]:
        """Return the unit and the cluster that a table belongs to; each is "" if unknown.

        Only a single unit's file has a unit. The cluster is that unit's, else the one in the
        heading, else (except for criteria) that of the first unit named.
        """
        is_of_single_unit = glance.bundle or glance.kind == UNIT_ACT
        unit = glance.head.unit_code(self.units) if is_of_single_unit else None
        cluster = self.cluster_of.get(unit or "") or glance.head.unit_code(self.clusters)
        if not cluster and glance.kind != criteria.ACT:  # take that of the first unit named
            label_units = (unit_named(label, self.units) for label in glance.labels)
            named_units = (*label_units, glance.head.unit_code(self.units))
            cluster = next((self.cluster_of[code] for code in named_units if code), None)
        return {"unit": unit or "", "cluster": cluster or ""}


def bundle_of(ledger: Ledger, file: OfficeFile) -> list[OfficeFile]:
    """Return a file, and the waiting ones of its bundle."""
    bundle = GLANCE in file.answers and FileSummary.of(file.answers[GLANCE]).bundle
    waiting = _dropped_files(ledger, file.by) if bundle else ()
    others = (
        other.id for other in waiting if other.glance.bundle == bundle and other.id != file.id
    )
    return [file, *filter(None, (office_file(ledger, id_, file.by) for id_ in others))]


def share_answers(ledger: Ledger, file: OfficeFile, answers: Mapping[str, str]) -> None:
    """Copy answers to the other waiting files of the user who uploaded `file`."""
    for waiting in _dropped_files(ledger, file.by) if answers else ():
        if waiting.id != file.id and (other := office_file(ledger, waiting.id, file.by)):
            save_file_answers(ledger, other, {**other.answers, **answers}, other.column_meanings)


def as_one_file(files: Sequence[OfficeFile]) -> Sheets:
    """Merge files into one workbook. With several files, sheet names get the file's name added."""
    workbooks = [open_sheets(file.name, file.content, most_rows=MOST_ROWS_SHOWN) for file in files]
    if len(workbooks) == 1:
        return workbooks[0]
    sheets = (
        replace(sheet, name=f"{sheet.name} ({book.file})")
        for book in workbooks
        for sheet in book.sheets
        if sheet.name != HIDDEN_SHEET_NAME
    )
    remarks = (f"{book.file}: {says}" for book in workbooks for says in book.remarks)
    return Sheets("Các bảng tự chấm", (*sheets, *_metadata_sheets(workbooks[0])), tuple(remarks))


def _metadata_sheets(sheets: Sheets) -> list[Sheet]:
    """Return the hidden metadata sheet of our own template, without the row that names the unit."""
    mark_sheets = (sheet for sheet in sheets.sheets if sheet.name == HIDDEN_SHEET_NAME)
    return [
        replace(sheet, rows=[r for r in sheet.rows if "unit" not in (r.cells or ())[:1]])
        for sheet in mark_sheets
    ]
