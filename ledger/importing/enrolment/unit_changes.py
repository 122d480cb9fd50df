"""Compare an uploaded list of units with the ledger, preview the changes, and record them.

A row names a unit and its cluster (a group of competing units). It may add the unit's role
as the cluster's head or deputy, its party organisation and a contact person. A name that
may be a known one is put to the user as a question, which is a fault until it is answered.

Only the difference is recorded, in one transaction. A missing row and a blank cell end
nothing. A cell that names another cluster, leader or party organisation replaces the
previous one, and the preview says so.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from datetime import date
from hashlib import sha256
from typing import NamedTuple

from ledger.acts.act import Desk
from ledger.acts.lookups import KINDS_SHARING_CODES
from ledger.acts.organising.clusters import admission_event
from ledger.acts.organising.new_codes import CodeGenerator
from ledger.acts.overrulings import acts_recording_rulings
from ledger.acts.policy import SEASON_LOAD, require, resolve
from ledger.aggregates import KINDS
from ledger.aggregates.body import Body, BodyKind
from ledger.aggregates.cluster import Cluster, ClusterKind
from ledger.aggregates.overruling import USER_CHOSEN_SUFFIX
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.unit import Unit, UnitInherited, UnitKind
from ledger.importing.enrolment.officials import (
    EnrolledPerson,
    EnrolmentPlan,
    InvitationSettings,
    Newcomer,
    end_sessions_if_invited,
)
from ledger.importing.season_files.plan import Plan
from ledger.journal.journal import Mandate
from ledger.journal.statements import Write
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import Chronicle, Event, State, naming_position
from ledger.kernel.refusals import Conflict, Refused, Unknown
from ledger.kernel.values import ONE_DAY, DocumentRef, viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.accounts import ever_linked
from ledger.questions.organising.directory import (
    NamesView,
    bodies_of_kinds,
    body_above,
    names_now,
    roles_of,
    short_name,
)
from ledger.questions.organising.issuers import issuer_among, issuer_initials
from ledger.rulebook.binding import years_later
from ledger.rulebook.leadership import VIET_LEADS, Leads, leaders_called
from ledger.tables.answers import Answers
from ledger.tables.choice_questions import NO, YES, choose
from ledger.tables.faults import FaultyFiles, FileFault
from ledger.tables.file_table import FileRow, FileTable
from ledger.tables.headings import normalised_text
from ledger.tables.overruling import describe_all_rulings
from ledger.text.names import Namesakes, near_names, numbers_differ, spelling, unit_named

_REASON = "Theo danh sách đơn vị mới"
_RENAMED, _MISSPELT = "ten-moi", "viet-sai"
"""Prefixes of the answers `<prefix>:<code>`: a row renames a known unit, or fixes its spelling."""
_LEFT_OUT = ""
"""Stands for the code of a unit or cluster that has ended, whose rows are left out."""
_MAX_OMITTED_UNITS = 5
"""If a list omits at most this many of a cluster's units, a new name may be one of them renamed."""
_LEADS: tuple[Leads, ...] = ("HEAD", "DEPUTY")
_KINDS = {
    "trường ": UnitKind.SCHOOL, "phòng ": UnitKind.OFFICE, "ubnd phường ": UnitKind.WARD,
    "ubnd xã ": UnitKind.WARD,
}  # fmt: skip
"""The kinds of units that the beginning of a name makes certain."""


class ListTerms(NamedTuple):
    """The options given along with a list. Any that is omitted gets a default, which is shown."""

    from_day: date | None = None
    document: str = ""
    certificate: str = ""
    """The document by which one party organisation counts for several units."""
    signed_on: date | None = None
    """The day of `document`, which the changes then bear."""
    file: str | None = None
    """The SHA-256 of the signed copy of `document`."""
    issuer: str = ""
    """Who issued `document`, as its letterhead says."""
    appointer: str = ""
    """The council or the standing body, in whose name heads and deputies are appointed."""


@dataclass
class ListedUnit:
    """A unit of the list, and what will be recorded about it, in Vietnamese."""

    name: str
    cluster: str
    changes: list[str] = field(default_factory=list)


class UnitChanges:
    """The difference between a list and the ledger, for one season.

    `faults` include the open questions. `warnings` say what the list has and is not recorded.
    """

    def __init__(
        self,
        ledger: Ledger,
        table: FileTable,
        season: str,
        *,
        by: Actor,
        answers: Answers,
        terms: ListTerms,
    ) -> None:
        """Plan the changes.

        Raises NotAllowed unless `by` is of the standing body (secretariat) of the season's
        council.
        """
        self._ledger, self._table, self._actor, self._season = ledger, table, by, season
        self._today = today = ledger.today()
        self._scope = scope = resolve(ledger, {"season": season}, today)
        require(ledger, SEASON_LOAD.says, SEASON_LOAD.clause, SEASON_LOAD.may, by, today, scope)
        state = scope.season_state
        if state is None or state.starts_on is None or state.ends_on is None:
            raise Unknown(f"không có năm thi đua {season}")
        if state.closed:
            raise Refused(f"{state.name} đã kết thúc")
        self._council, self._last_day = state.council, state.ends_on
        self._plan = Plan(
            ledger.journal.below(
                Unit.stream_prefix(), Cluster.stream_prefix(), PartyOrganisation.stream_prefix()
            )
        )
        self._codes = CodeGenerator(ledger)
        self.file, self.answers = table.file, answers
        self._rulings = describe_all_rulings(answers.preview) if answers.preview else []
        self.faults: list[FileFault] = [*table.faults]
        self.remarks: list[str] = [*table.remarks]
        self.warnings: list[str] = []
        self.units: dict[str, ListedUnit] = {}
        self.new_clusters: list[str] = []
        self.shares_party = self.appoints = self._admits = False
        self.headless_regulation = ""
        """The regulation's id, if the list names cluster heads but the regulation has none."""
        self.new_people_count = 0
        self.first_position: int | None = None
        """The position of the first event, once it is recorded."""
        self._enrolling: EnrolmentPlan | None = None
        self._spelling_messages: dict[str, str] = {}
        """Messages on corrected spellings, by code. Each is shown once, at its first row."""

        clusters = [
            cluster
            for cluster in self._states(Cluster, Cluster.stream_prefix())
            if cluster.council == state.council
        ]
        has_members = any(
            membership.overlaps(state.starts_on, state.ends_on)
            for cluster in clusters
            for membership in cluster.memberships
        )
        self._day = day = terms.from_day or (
            state.clamp_date(terms.signed_on or today) if has_members else state.starts_on
        )
        paper = terms.document or f"Danh sách đơn vị, {state.name}"
        self._paper = DocumentRef(printed=paper, date=terms.signed_on, file=terms.file)
        appointer = self._choose_appointer(state.council, paper, terms)
        self._appointer = appointer if appointer == state.council else None
        self.terms = terms._replace(from_day=day, document=paper, appointer=appointer)
        if state.clamp_date(day) != day:
            self.faults.append(FileFault("Ô «Từ ngày»", 0, "", f"nằm ngoài {state.name}"))
            return
        self._founder = body_above(ledger) if scope.rules.is_shipped else None
        """On whose behalf clusters change: under a built-in regulation, the higher authority."""

        self.rows = rows = self._identify_rows(
            [cluster for cluster in clusters if (cluster.to_day or day) >= day]
        )
        self._plan_memberships(rows)
        self._plan_leaders(rows)
        self._warn_of_missing_heads(rows)
        self._plan_party_organisations(rows)
        self._plan_people(rows)
        self.faults.sort(key=lambda fault: fault.line)

    def _choose_appointer(self, council: str, paper: str, terms: ListTerms) -> str:
        """Set `appointers`, and return the one in whose name heads and deputies are appointed.

        Only the council or its standing body may appoint. `terms.appointer` decides if it names one
        of them. Otherwise it is the council if it issued the document, or else the clerk's body.
        """
        councils = {council: names_now(self._ledger)[council]}
        self.appointers = councils | {self._actor.body: "Nơi khác; Thường trực đứng tên ghi"}
        issuer = issuer_among(issuer_initials(paper, terms.issuer), councils)
        return terms.appointer if terms.appointer in self.appointers else issuer or self._actor.body

    @property
    def has_changes(self) -> bool:
        """Return whether there is anything to record."""
        return any(unit.changes for unit in self.units.values())

    @property
    def fingerprint(self) -> str:
        """Return a hash of the changes as the preview shows them."""
        terms = self.terms._replace(
            document="", signed_on=None, issuer="", file=None
        )  # typed on the same page
        contents = (terms, self.new_clusters, self.units, self.warnings, self._rulings)
        return sha256(repr(contents).encode()).hexdigest()

    def record(
        self, inviting: InvitationSettings | None, beside: Sequence[Write] = ()
    ) -> list[EnrolledPerson]:
        """Record all changes, and the writes `beside`, in one transaction. Return the new people.

        Raises FaultyFiles if the list has errors, and Conflict if the ledger has changed since
        the changes were planned.
        """
        if self.faults:
            raise FaultyFiles(tuple(self.faults))
        plan, scope = self._plan, self._scope
        people_acts, writes, new_people = (
            self._enrolling.prepare_writes(inviting) if self._enrolling else ([], [], [])
        )
        streams = dict.fromkeys(entry.stream for entry in plan.planned)
        new_codes = [stream.partition("/")[2] for stream in streams if stream not in plan.histories]
        # Expecting version 0 ensures that no stream of any kind has taken a new code meanwhile.
        relies_on = {f"{kind}/{code}": 0 for code in new_codes for kind in KINDS_SHARING_CODES}
        relies_on |= {stream: len(history) for stream, history in plan.histories.items()}
        mandate = Mandate(
            by=self._actor, on=self._today, regulation=scope.regulation, rules=scope.rules
        )
        has_no_accounts = not ever_linked(self._ledger)
        rulings = [*self._rulings] if self.has_changes else []
        starts_periods = self._admits or self.appoints
        if starts_periods and self.answers.preview and self._day != self.terms.signed_on:
            # The start day is not the document's date, so note that the user chose it.
            rulings.append(f"«Từ ngày {viet_day(self._day)}» {USER_CHOSEN_SUFFIX}")
        ruling_acts = acts_recording_rulings(self._actor, rulings)
        receipt = Desk(self._ledger, mandate, scope).record(
            [
                *plan.acts(),
                *people_acts,
                *(replace(act, on=self.terms.signed_on or self._day) for act in ruling_acts),
            ],
            relies_on=relies_on,
            beside=[*writes, *beside],
        )
        self.first_position = receipt.events[0].position if receipt.events else None
        if has_no_accounts:
            end_sessions_if_invited(self._ledger, new_people)
        return new_people

    # Which units and clusters the rows mean

    def _identify_rows(self, clusters: Sequence[Cluster]) -> list[_Row]:
        """Return the rows with their codes; units and clusters that are new get planned."""
        file_rows = [row for row in self._table.rows if row["unit"] and row["cluster"]]
        foreign = {
            unit
            for cluster in self._states(Cluster, Cluster.stream_prefix())
            if cluster.council != self._council
            for unit in cluster.roster(self._day)
        }
        units = self._states(Unit, Unit.stream_prefix())
        active_units = [
            unit for unit in units if unit.from_day and (unit.to_day or date.max) >= self._day
        ]
        unit_names = {
            unit.code(1): unit.names.on(self._day)
            for unit in active_units
            if unit.code(1) not in foreign
        }
        cluster_names = {cluster.code(1): cluster.names.on(self._day) for cluster in clusters}
        cluster_codes = self._codes_of(file_rows, "cluster", cluster_names, self._establish)
        file_rows = [
            row for row in file_rows if cluster_codes.get(spelling(row["cluster"])) != _LEFT_OUT
        ]
        rosters = {
            spelt: self._cluster(code).roster(self._day)
            for spelt, code in cluster_codes.items()
            if code != _LEFT_OUT
        }
        unit_codes = self._codes_of(file_rows, "unit", unit_names, self._register, rosters)
        rows: list[_Row] = []
        first_rows: dict[str, _Row] = {}
        for row in file_rows:
            unit = unit_codes.get(spelling(row["unit"]))
            cluster = cluster_codes.get(spelling(row["cluster"]))
            if not unit or not cluster:
                continue
            first_row = first_rows.setdefault(unit, _Row(row, unit, cluster))
            if first_row.cluster != cluster:
                self._fault(row, "cluster", f"khác với dòng {first_row.cells.line} của cùng đơn vị")
                continue
            rows.append(_Row(row, unit, cluster))
            name = self._plan.state(Unit, Unit.stream_id(unit)).names.on(self._day)
            preview = self.units.setdefault(unit, ListedUnit(name, ""))
            preview.changes += filter(
                None, (self._spelling_messages.pop(c, None) for c in (unit, cluster))
            )
            preview.cluster = self._cluster(cluster).names.on(self._day)
        members = [unit for cluster in clusters for unit in cluster.roster(self._day)]
        if missing := [
            unit_names[unit] for unit in members if unit in unit_names and unit not in first_rows
        ]:
            self.warnings.append(f"Không có trong tệp, vẫn giữ nguyên: {'; '.join(missing)}.")
        return rows

    def _codes_of(
        self,
        rows: Sequence[FileRow],
        column: str,
        names: Mapping[str, str],
        begin: Callable[[str, str], None],
        rosters: Mapping[str, Collection[str]] | None = None,
    ) -> dict[str, str]:
        """Map each name in a column, by its spelling, to the code of its unit or cluster.

        `names` has the ledger's names by code, and `begin` plans a new unit or cluster. A name
        is omitted while a question about it is unanswered. The user is asked about a name that:

        - may be a variant of one in the ledger or in an earlier row, or of one that has ended;
        - is similar to a name in the ledger that no other row has;
        - is new in a cluster of whose members (`rosters`) the list omits a few.
        """
        first_rows = {spelling(row[column]): row for row in reversed(rows)}
        exact = _codes_by_spelling(names, with_short_names=column == "cluster")
        codes = {spelt: exact[spelt] for spelt in first_rows if spelt in exact}
        unmatched_names = {code: name for code, name in names.items() if code not in codes.values()}
        former = self._ended_by_code(column)
        namesakes = Namesakes(
            {**names, **{code: state.names.last for code, state in former.items()}}
        )
        renamed_codes: set[str] = set()
        for spelt in dict.fromkeys(spelling(row[column]) for row in rows):
            if spelt in codes:
                continue
            row = first_rows[spelt]
            name, answer = row[column], NO
            roster = (rosters or {}).get(spelling(row["cluster"]), ())
            omitted_members = [unit for unit in roster if unit in unmatched_names]
            if candidates := self._candidates(
                name, column, namesakes, unmatched_names, former, omitted_members
            ):
                fault = self._table.fault(row, column, "có thể là một tên đã có", name)
                candidates[NO] = "là tên mới, chưa có trong sổ"
                answer = choose(self, fault, f"«{name}» đã có trong sổ chưa?", candidates) or ""
            # The answer is `NO` (a new name), `<change>:<code>`, a known code, or "" (unanswered).
            change, _, code = answer.rpartition(":")
            if answer == NO:
                codes[spelt] = self._codes.code_for(name)
                namesakes.add(codes[spelt], name)
                with self._faults_at(row, column):
                    begin(codes[spelt], name)
            elif change and code in renamed_codes:
                self._fault(row, column, f"«{unmatched_names[code]}» đã đổi tên ở một dòng khác")
            elif change:
                codes[spelt] = code
                renamed_codes.add(code)
                with self._faults_at(row, column):
                    if change == _RENAMED:
                        self._rename(code, name)
                    else:
                        self._respell(column, code, unmatched_names[code], name)
            elif answer:
                codes[spelt] = _LEFT_OUT if code in former else code
        return codes

    def _candidates(
        self,
        name: str,
        column: str,
        namesakes: Namesakes,
        free: Mapping[str, str],
        former: Mapping[str, Unit | Cluster],
        lacking: Sequence[str],
    ) -> dict[str, str]:
        """Return the choices, with labels, for what a name that the ledger lacks may refer to.

        `free` has the ledger's names that no row matches exactly: only these can have been
        renamed or misspelt. `former` has the units or clusters that have ended, and `lacking`
        the members of the row's cluster that the list omits.
        """
        match = unit_named(name, free)
        near = [(match, free[match])] if match else near_names(name, free)
        similar = {code: other for code, other in near if not numbers_differ(name, other)}
        candidates = {}
        similar |= namesakes.similar_to(name)
        for code, other in similar.items():
            candidates[code] = f"là «{other}»"
            if code in former:
                candidates[code] += f", {self._describe_end(former[code])}: bỏ qua dòng này"
            elif code in free:
                candidates[f"{_MISSPELT}:{code}"] = f"là «{other}»: sổ viết sai, sửa lại tên"
            elif f"{column}/{code}" not in self._plan.histories:
                candidates[code] += " ở một dòng khác của tệp"
        few_omitted = lacking if len(lacking) <= _MAX_OMITTED_UNITS else ()
        renamable = [*similar, *few_omitted] if column == "unit" else []
        return candidates | {
            f"{_RENAMED}:{code}": f"là «{free[code]}», nay đổi tên"
            for code in renamable
            if code in free
        }

    def _ended_by_code(self, column: str) -> dict[str, Unit | Cluster]:
        """Return the council's units or clusters that ended before the list's day, by code."""
        clusters = self._states(Cluster, Cluster.stream_prefix())
        foreign = [cluster for cluster in clusters if cluster.council != self._council]
        foreign_codes = {
            code
            for cluster in foreign
            for code in (cluster.code(1), *(b.what for b in cluster.members))
        }
        states: Sequence[Unit | Cluster] = (
            self._states(Unit, Unit.stream_prefix()) if column == "unit" else clusters
        )
        past = [
            state
            for state in states
            if state.from_day and state.to_day and state.to_day < self._day
        ]
        return {state.code(1): state for state in past if state.code(1) not in foreign_codes}

    def _describe_end(self, state: Unit | Cluster) -> str:
        successors = state.successors if isinstance(state, Unit) else ()
        heirs = ", ".join(f"«{self._names().get(code, code)}»" for code in successors)
        ending = f"nhập vào {heirs}" if heirs else "kết thúc hoạt động"
        return f"đã {ending} sau ngày {viet_day(state.to_day or self._day)}"

    def _respell(self, column: str, code: str, old_name: str, name: str) -> None:
        """Plan the correction of a name that the ledger has misspelt."""
        stream = f"{column}/{code}"
        history = self._plan.histories[stream]
        correction = Chronicle.folded(stream, history).correct_name(
            naming_position(history, old_name) or 0, name, reason=_REASON
        )
        self._plan.put(KINDS[column], stream, lambda _: correction, on=self._today)
        self._spelling_messages[code] = f"Sửa tên viết sai «{old_name}» thành «{name}»"

    def _rename(self, code: str, name: str) -> None:
        unit = self._plan.state(Unit, Unit.stream_id(code))
        self._put(Unit, unit.stream, unit.rename(name, from_day=self._day, document=self._paper))
        self.units[code] = ListedUnit(name, "", [f"Đổi tên; tên cũ là {unit.names.last}"])

    def _establish(self, code: str, name: str) -> None:
        kind: ClusterKind = "KHOI" if normalised_text(name).startswith("khoi") else "CUM"
        event = self._cluster(code).establish(
            name, kind=kind, council=self._council, from_day=self._day, document=self._paper
        )
        self._put(Cluster, Cluster.stream_id(code), event, behalf=self._founder)
        self.new_clusters.append(name)

    def _register(self, code: str, name: str) -> None:
        kinds = (kind for begins, kind in _KINDS.items() if name.casefold().startswith(begins))
        kind = next(kinds, UnitKind.OTHER)
        stream = Unit.stream_id(code)
        self._put(Unit, stream, Unit(stream=stream).register(name, kind=kind, from_day=self._day))
        label = "Đơn vị mới" + ("" if kind is UnitKind.OTHER else f" ({kind.viet})")
        self.units[code] = ListedUnit(name, "", [label])

    # What changes

    def _plan_memberships(self, rows: Sequence[_Row]) -> None:
        day = self._day
        for row, unit, code in rows:
            if self._cluster(code).memberships.overlapping(unit, day, None):
                continue
            with self._faults_at(row, "cluster"):
                self._leave_clusters(unit)
                cluster = self._cluster(code)
                event = admission_event(
                    cluster, self._unit_backdated_if_needed(unit), (), day, None, self._paper
                )
                self._put(Cluster, cluster.stream, event, behalf=self._founder)
                self._admits = True
                self.units[unit].changes.append(f"Vào {cluster.names.last}")

    def _leave_clusters(self, unit: str) -> None:
        """End a unit's memberships on the eve of the list's day; refuse any that start later."""
        for cluster in self._states(Cluster, Cluster.stream_prefix()):
            if not (membership := cluster.memberships.overlapping(unit, self._day, None)):
                continue
            if membership.from_day >= self._day:
                raise Refused(
                    f"đơn vị thuộc {cluster.names.last} {membership.days()}; {_LATER_DAY_ADVICE}"
                )
            events = cluster.leave(unit, to_day=self._day - ONE_DAY, document=self._paper)
            self._put(Cluster, cluster.stream, *events, behalf=self._founder)
            ends_leadership = len(events) > 1
            leadership_note = ", thôi làm trưởng, phó ở đó" if ends_leadership else ""
            self.units[unit].changes.append(f"Rời {cluster.names.last}{leadership_note}")

    def _unit_backdated_if_needed(self, code: str) -> Unit:
        """Return a unit, moving a later start back to the list's day unless it is a successor."""
        unit = self._plan.state(Unit, Unit.stream_id(code))
        is_heir = any(isinstance(r.facts, UnitInherited) for r in unit.past)  # its start is certain
        if unit.from_day and unit.from_day > self._day and not is_heir:
            earlier = unit.register_earlier(unit.names.on(unit.from_day), from_day=self._day)
            self._put(Unit, unit.stream, earlier)
            days = f"{viet_day(self._day)}; sổ đang ghi từ ngày {viet_day(unit.from_day)}"
            self.units[code].changes.append(f"Đơn vị có từ ngày {days}")
        return self._plan.state(Unit, unit.stream)

    def _skip_leaders(self, row: FileRow) -> None:
        """Ignore the list's heads, as the regulation has none. On a preview page, ask first."""
        self.headless_regulation = self._scope.rules.id
        fault = self._table.fault(
            row, "lead", "quy định đã ghi không có cụm, khối trưởng, phó", None
        )
        question = "Danh sách có trưởng, phó. Sửa quy định trước, hay vẫn ghi?"
        anyway = {YES: "Vẫn ghi, bỏ qua trưởng, phó"}
        if not self.answers.preview or choose(self, fault, question, anyway):
            self.warnings.append("Quy định không có cụm, khối trưởng, phó, nên không ghi cột đó.")

    def _plan_leaders(self, rows: Sequence[_Row]) -> None:
        leaders: dict[tuple[str, Leads], _Row] = {}
        for entry in rows:
            if lead := entry.cells["lead"]:
                first_row = leaders.setdefault((entry.cluster, lead), entry)
                if first_row.unit != entry.unit:
                    says = f"cụm, khối này đã có {VIET_LEADS[lead]} ở dòng {first_row.cells.line}"
                    self._fault(entry.cells, "lead", says)
        if leaders and not self._scope.rules.scoring.review:
            self._skip_leaders(next(iter(leaders.values())).cells)
            return
        for (code, lead), (row, unit, _) in leaders.items():
            if self._cluster(code).holder(lead, self._day, self._season) == unit:
                continue
            with self._faults_at(row, "lead"):
                self._end_terms(code, lead, unit)
                cluster, term = self._cluster(code), self._scope.rules.leadership
                term_end = (
                    years_later(self._day, term.term_years) - ONE_DAY if term else self._last_day
                )
                is_late = self._scope.day(date.min) < self._day  # after the season's first day
                event = cluster.assign(
                    unit,
                    lead,
                    from_day=self._day,
                    to_day=self._last_day if is_late else term_end,
                    season=self._season,
                    document=self._paper,
                )
                self._put(Cluster, cluster.stream, event, behalf=self._appointer)
                self.appoints = True
                self.units[unit].changes.append(f"Làm {self._title(cluster, lead)}")

    def _warn_of_missing_heads(self, rows: Sequence[_Row]) -> None:
        """Warn of each cluster that has no head to review its scores."""
        clusters = map(self._cluster, dict.fromkeys(row.cluster for row in rows))
        self.warnings += [
            f"{cluster.names.last} chưa có {self._title(cluster, 'HEAD')} để rà soát điểm. Hãy ghi "
            "«(Trưởng)» sau tên đơn vị đó ở bảng dưới rồi bấm «Đọc lại», hoặc phân công sau."
            for cluster in clusters
            if self._scope.rules.scoring.review
            and cluster.holder("HEAD", self._day, self._season) is None
        ]

    def _end_terms(self, code: str, lead: Leads, unit: str) -> None:
        """End the terms that block an appointment: the predecessor's, and the unit's other role."""
        for term in self._cluster(code).leadership.terms:
            holder, role, season = term.what
            is_in_way = (role == lead or holder == unit) and season in {None, self._season}
            if not is_in_way or not term.covers(self._day):
                continue
            cluster = self._cluster(code)
            name = self._names().get(holder, holder)
            title = self._title(cluster, role)
            if term.from_day == self._day:
                raise Refused(f"{name} làm {title} {term.days()}; {_LATER_DAY_ADVICE}")
            event = cluster.end_leadership(
                holder, role, to_day=self._day - ONE_DAY, reason=_REASON, season=season
            )
            self._put(Cluster, cluster.stream, event, behalf=self._appointer)
            self.units[unit].changes.append(f"{name} thôi làm {title}")

    def _plan_party_organisations(self, rows: Sequence[_Row]) -> None:
        """Plan which party organisation covers each unit, so that its rating counts for it."""
        day, prefix = self._day, PartyOrganisation.stream_prefix()
        party_rows = [row for row in rows if row.cells["party"]]
        streams = {spelling(o.name): o.stream for o in self._states(PartyOrganisation, prefix)}
        manager = ""
        first_rows: dict[str, FileRow] = {}
        for row, unit, _ in party_rows:
            name, changes = row["party"], self.units[unit].changes
            if spelling(first_rows.setdefault(unit, row)["party"]) != spelling(name):
                self._fault(row, "party", f"khác với dòng {first_rows[unit].line} của cùng đơn vị")
                continue
            if spelling(name) not in streams:
                if not (manager := manager or self._party_committee(row, changes)):
                    return
                stream = streams[spelling(name)] = prefix + self._codes.code_for(name)
                registration = PartyOrganisation(stream=stream).register(
                    name, managed_by=manager, from_day=day
                )
                self._put(PartyOrganisation, stream, registration)
                changes.append(f"Tổ chức đảng mới: {name}")
            organisation = self._plan.state(PartyOrganisation, streams[spelling(name)])
            if organisation.coverages.overlapping(unit, day, None):
                continue
            covered_units = {
                other.unit
                for other in party_rows
                if spelling(other.cells["party"]) == spelling(name)
            }
            covered_units.update(organisation.units(day))
            is_own = covered_units == {unit}  # a shared organisation needs a certificate
            self.shares_party |= not is_own
            if not is_own and not self.terms.certificate:
                self.warnings.append(
                    f"{name} là của nhiều đơn vị: chưa tính cho {self.units[unit].name}, vì chưa "
                    "ghi văn bản xác nhận của cấp ủy."
                )
                continue
            with self._faults_at(row, "party"):
                self._end_party_coverages(unit)
                paper = None if is_own else DocumentRef(printed=self.terms.certificate)
                event = organisation.cover(unit, from_day=day, own=is_own, certificate=paper)
                self._put(PartyOrganisation, organisation.stream, event)
                changes.append(f"Xếp loại đảng lấy theo {name}")

    def _end_party_coverages(self, unit: str) -> None:
        """End a unit's coverages on the eve of the list's day; refuse any that start later."""
        for party in self._states(PartyOrganisation, PartyOrganisation.stream_prefix()):
            if not (coverage := party.coverages.overlapping(unit, self._day, None)):
                continue
            if coverage.from_day >= self._day:
                raise Refused(f"đơn vị thuộc {party.name} {coverage.days()}; {_LATER_DAY_ADVICE}")
            ending = party.end_coverage(unit, to_day=self._day - ONE_DAY, reason=_REASON)
            self._put(PartyOrganisation, party.stream, ending)
            self.units[unit].changes.append(f"Xếp loại đảng không còn lấy theo {party.name}")

    def _party_committee(self, row: FileRow, changes: list[str]) -> str:
        """Return the code of the body that manages new party organisations; "" if undecided.

        If the ledger has several such bodies, the user is asked. If it has none, one is planned.
        """
        for kind in (BodyKind.PARTY_COMMITTEE, BodyKind.PARTY_ORG_COMMITTEE):
            bodies = bodies_of_kinds(self._ledger, [kind])
            if len(bodies) == 1:
                self.remarks.append(f"tổ chức đảng mới do {next(iter(bodies.values()))} quản lý")
                return next(iter(bodies))
            if bodies:
                fault = self._table.fault(row, "party", "chưa có trong sổ", row["party"])
                return choose(self, fault, "Cấp ủy nào quản lý các tổ chức đảng mới?", bodies) or ""
        name = Role.PARTY_COMMITTEE.called(self._scope.rules.names)
        code = self._codes.code_for(name)
        body = Body(stream=Body.stream_id(code))
        event = body.register(name, kind=BodyKind.PARTY_COMMITTEE, from_day=self._day)
        self._put(Body, body.stream, event)
        changes.append(f"Đăng ký {name}, nơi quản lý các tổ chức đảng")
        return code

    def _plan_people(self, rows: Sequence[_Row]) -> None:
        self.warnings += [
            f"Dòng {row.line} có địa chỉ thư mà không có tên người, nên chưa mời ai."
            for row, _, _ in rows
            if row["email"] and not row["person"]
        ]
        contacts = [row for row in rows if row.cells["person"]]
        roles = roles_of(self._ledger, self._actor.person).roles_on(self._today)
        place = next((grant.body for grant in roles if grant.role is Role.ADMIN), None)
        if not contacts:
            return
        if place is None:
            self.warnings.append(
                f"Không ghi người liên hệ, vì việc đó cần cả vai trò {Role.ADMIN.viet}. Người quản "
                "trị thêm họ ở trang «Thêm người»."
            )
            return
        administrator = Actor(person=self._actor.person, body=place, role=Role.ADMIN)
        enrolling = self._enrolling = EnrolmentPlan(self._ledger, administrator, self._council)
        current_roles = enrolling.roles_held_tomorrow()
        listed_people: set[tuple[str, str]] = set()
        staffed_units: set[str] = set()
        for row, unit, _ in contacts:
            name, email, preview = row["person"], row["email"] or "", self.units[unit]
            if enrolling.has_left(name, unit):
                self.warnings.append(
                    f"{name} đã thôi việc ở {preview.name}: không giao lại vai trò."
                )
                continue
            newcomer = Newcomer(name, email, unit, Role.MEMBER)
            identity = self._ask_identity(row, enrolling.identity_choices(newcomer))
            if identity is None:
                continue
            with self._faults_at(row, "person"):
                placement = enrolling.add(newcomer, min(self._day, self._today), same=identity)
                listed_people.add((placement.person, unit))
                staffed_units |= {unit} if placement.gets_role else set()
                self.new_people_count += placement.is_new
                if placement.is_new:
                    preview.changes.append(f"Người mới: {name}" + (f", {email}" if email else ""))
                elif placement.gets_role:
                    preview.changes.append(f"Giao thêm đơn vị này cho {name}")
                if placement.has_other_email:
                    self.warnings.append(
                        f"{name} đã có trong sổ: không đổi địa chỉ thư và không gửi lời mời đến "
                        f"{email}. Người đó tự đổi ở trang «Tài khoản», hoặc được mời lại."
                    )
        self.warnings += [
            f"{name} không có trong tệp, vẫn giữ vai trò ở {self.units[unit].name}. Nếu đã thôi, "
            "người quản trị kết thúc hoặc bàn giao ở trang «Người và vai trò»."
            for person, name, (unit, role) in current_roles
            if role is Role.MEMBER and unit in staffed_units and (person, unit) not in listed_people
        ]

    def _ask_identity(self, row: FileRow, answers: Mapping[str, str]) -> str | None:
        """Return the known person that a row means, or `NO`; None until the user answers."""
        fault = self._table.fault(
            row, "person", "có thể là một người đã có trong sổ", row["person"]
        )
        question = f"«{row['person']}» của {row['unit']} đã có trong sổ chưa?"
        return choose(self, fault, question, answers) if answers else NO

    # The plan

    def _states[S: State](self, kind: type[S], prefix: str) -> list[S]:
        streams = (*self._plan.histories, *(entry.stream for entry in self._plan.planned))
        return [self._plan.state(kind, s) for s in dict.fromkeys(streams) if s.startswith(prefix)]

    def _cluster(self, code: str) -> Cluster:
        return self._plan.state(Cluster, Cluster.stream_id(code))

    def _names(self) -> NamesView:
        states: list[Unit | Cluster] = [
            *self._states(Unit, Unit.stream_prefix()),
            *self._states(Cluster, Cluster.stream_prefix()),
        ]
        return NamesView({state.code(1): state.names.last for state in states}, {})

    def _title(self, cluster: Cluster, lead: Leads) -> str:
        return leaders_called(VIET_LEADS[lead], cluster.kind)

    def _put[S: State](
        self, kind: type[S], stream: str, *events: Event, behalf: str | None = None
    ) -> None:
        on = self.terms.signed_on or self._day
        for event in events:
            self._plan.put(kind, stream, lambda _, e=event: e, on=on, behalf=behalf)  # type: ignore[misc]

    def _fault(self, row: FileRow, column: str, says: str) -> None:
        self.faults.append(self._table.fault(row, column, says, None))

    @contextmanager
    def _faults_at(self, row: FileRow, column: str) -> Iterator[None]:
        """Turn a Refused or Conflict raised in the block into a fault at a cell."""
        try:
            yield
        except (Refused, Conflict) as refused:
            self._fault(row, column, self._names().replace_codes(refused.says))


_LATER_DAY_ADVICE = "hãy chọn «Từ ngày» muộn hơn, hoặc tuyên bố việc đã ghi là ghi nhầm"


class _Row(NamedTuple):
    """A row of the list with the codes of its unit and cluster."""

    cells: FileRow
    unit: str
    cluster: str


def _codes_by_spelling(names: Mapping[str, str], *, with_short_names: bool) -> dict[str, str]:
    """Map spellings to codes. Short names count only if no two of them are spelt alike."""
    by_short_name = {spelling(short_name(name)): code for code, name in names.items()}
    by_full_name = {spelling(name): code for code, name in names.items()}
    if with_short_names and len(by_short_name) == len(names):
        return by_short_name | by_full_name
    return by_full_name


def units_listed(ledger: Ledger, season: str) -> list[tuple[str, str, str]]:
    """Return (unit name, cluster name, title as head or deputy) for each unit of a season."""
    scope = resolve(ledger, {"season": season}, ledger.today())
    day = scope.day(ledger.today())
    plan = Plan(ledger.journal.below(Unit.stream_prefix(), Cluster.stream_prefix()))
    clusters = [plan.state(Cluster, s) for s in plan.histories if Cluster.owns(s)]
    rows = []
    for cluster in clusters:
        if cluster.council != scope.council:
            continue
        holders = [cluster.holder(lead, day, season) for lead in _LEADS]
        titles = dict(zip(holders, ("Trưởng", "Phó"), strict=True))
        for unit in cluster.roster(day):
            name = plan.state(Unit, Unit.stream_id(unit)).names.on(day)
            rows.append((name, cluster.names.on(day), titles.get(unit, "")))
    return rows
