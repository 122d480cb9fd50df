"""What a list of units changes (thay đổi theo danh sách): planned, shown, then recorded as a whole.

Only the difference is recorded. A missing row and a blank cell end nothing; a cell that names
another cluster, leader or party organisation replaces the one before it, and the preview says so.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from datetime import date
from hashlib import sha256
from typing import NamedTuple

from ledger.acts.act import Desk
from ledger.acts.lookups import CODED
from ledger.acts.organising.clusters import admission
from ledger.acts.organising.new_codes import NewCodes
from ledger.acts.overrulings import noting_rulings
from ledger.acts.policy import SEASON_LOAD, require, resolve
from ledger.aggregates import KINDS
from ledger.aggregates.body import Body, BodyKind
from ledger.aggregates.cluster import Cluster, ClusterKind
from ledger.aggregates.overruling import CHOSEN
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.unit import Unit, UnitInherited, UnitKind
from ledger.importing.enrolment.officials import (
    Enrolled,
    Enrolling,
    Inviting,
    Newcomer,
    end_sessions_if_invited,
)
from ledger.importing.season_files.plan import Plan
from ledger.journal.journal import Mandate
from ledger.journal.statements import Write
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import Chronicle, Event, State, named_at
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
from ledger.tables.candidates import NO, YES, choose
from ledger.tables.faults import FaultyFiles, FileFault
from ledger.tables.file_table import FileRow, FileTable
from ledger.tables.headings import plain
from ledger.tables.overruling import rulings_said
from ledger.text.names import Namesakes, near_names, numbers_differ, spelling, unit_named

_REASON = "Theo danh sách đơn vị mới"
_RENAMED, _MISSPELT = "ten-moi", "viet-sai"
"""Begin the answers that a row has the new or the right name of a known unit; its code follows."""
_LEFT_OUT = ""
"""Stands for the code of a unit or cluster that has ended, whose rows are left out."""
_FEW = 5
"""A list that lacks more of a cluster's units is taken for a part, and not for their renaming."""
_LEADS: tuple[Leads, ...] = ("HEAD", "DEPUTY")
_KINDS = {
    "trường ": UnitKind.SCHOOL, "phòng ": UnitKind.OFFICE, "ubnd phường ": UnitKind.WARD,
    "ubnd xã ": UnitKind.WARD,
}  # fmt: skip
"""The kinds of units that the beginning of a name makes certain."""


class ListTerms(NamedTuple):
    """What a list does not say itself; whatever is left out gets a default that is shown."""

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
        """Plan the changes. NotAllowed: only the standing body of the season's council may."""
        self._ledger, self._table, self._by, self._season = ledger, table, by, season
        self._today = today = ledger.today()
        self._scope = scope = resolve(ledger, {"season": season}, today)
        require(ledger, SEASON_LOAD.says, SEASON_LOAD.clause, SEASON_LOAD.may, by, today, scope)
        of = scope.season_state
        if of is None or of.starts_on is None or of.ends_on is None:
            raise Unknown(f"không có năm thi đua {season}")
        if of.closed:
            raise Refused(f"{of.name} đã kết thúc")
        self._council, self._last = of.council, of.ends_on
        self._plan = Plan(
            ledger.journal.below(
                Unit.stream_prefix(), Cluster.stream_prefix(), PartyOrganisation.stream_prefix()
            )
        )
        self._codes = NewCodes(ledger)
        self.file, self.answers = table.file, answers
        self._rulings = rulings_said(answers.preview) if answers.preview else []
        self.faults: list[FileFault] = [*table.faults]
        self.remarks: list[str] = [*table.remarks]
        self.warnings: list[str] = []
        self.units: dict[str, ListedUnit] = {}
        self.new_clusters: list[str] = []
        self.shares_party = self.appoints = self._admits = False
        self.headless = ""
        """The id of the regulation, if the list has heads and that has none."""
        self.new_people = 0
        self.first: int | None = None
        """The position of the first event, once it is recorded."""
        self._enrolling: Enrolling | None = None
        self._respelt: dict[str, str] = {}
        """The corrected names in words, by code, until the first row that has them shows them."""

        ours = [c for c in self._all(Cluster, Cluster.stream_prefix()) if c.council == of.council]
        begun = any(b.overlaps(of.starts_on, of.ends_on) for c in ours for b in c.memberships)
        self._day = day = terms.from_day or (
            of.within(terms.signed_on or today) if begun else of.starts_on
        )
        paper = terms.document or f"Danh sách đơn vị, {of.name}"
        self._paper = DocumentRef(printed=paper, date=terms.signed_on, file=terms.file)
        # No other body has a right to appoint, so another's paper is cited in the clerk's own name.
        council = {of.council: names_now(ledger)[of.council]}
        self.appointers = council | {by.body: "Nơi khác; Thường trực đứng tên ghi"}
        read = issuer_among(issuer_initials(paper, terms.issuer), council)
        appointer = terms.appointer if terms.appointer in self.appointers else read or by.body
        self._appointer = appointer if appointer in council else None
        self.terms = terms._replace(from_day=day, document=paper, appointer=appointer)
        if of.within(day) != day:
            self.faults.append(FileFault("Ô «Từ ngày»", 0, "", f"nằm ngoài {of.name}"))
            return
        self._founder = body_above(ledger) if scope.rules.is_shipped else None

        self.rows = rows = self._identified([c for c in ours if (c.to_day or day) >= day])
        self._memberships(rows)
        self._leaders(rows)
        self._without_head(rows)
        self._party_organisations(rows)
        self._people(rows)
        self.faults.sort(key=lambda fault: fault.line)

    @property
    def changed(self) -> bool:
        """Return whether there is anything to record."""
        return any(unit.changes for unit in self.units.values())

    @property
    def mark(self) -> str:
        """Return what identifies the changes as they are shown."""
        terms = self.terms._replace(
            document="", signed_on=None, issuer="", file=None
        )  # typed on the same page
        shown = (terms, self.new_clusters, self.units, self.warnings, self._rulings)
        return sha256(repr(shown).encode()).hexdigest()

    def record(self, inviting: Inviting | None, beside: Sequence[Write] = ()) -> list[Enrolled]:
        """Record all changes and rows `beside` them in one transaction, and return the new people.

        FaultyFiles: the list has errors. Conflict: the ledger changed since they were planned.
        """
        if self.faults:
            raise FaultyFiles(tuple(self.faults))
        plan, scope = self._plan, self._scope
        of_people, writes, enrolled = (
            self._enrolling.finished(inviting) if self._enrolling else ([], [], [])
        )
        touched = dict.fromkeys(planned.stream for planned in plan.planned)
        new = [stream.partition("/")[2] for stream in touched if stream not in plan.histories]
        relies_on = {f"{kind}/{code}": 0 for code in new for kind in CODED}
        relies_on |= {stream: len(history) for stream, history in plan.histories.items()}
        under = Mandate(by=self._by, on=self._today, regulation=scope.regulation, rules=scope.rules)
        first = not ever_linked(self._ledger)
        rulings = [*self._rulings] if self.changed else []
        begins = self._admits or self.appoints
        if begins and self.answers.preview and self._day != self.terms.signed_on:
            rulings.append(f"«Từ ngày {viet_day(self._day)}» {CHOSEN}")
        noted = noting_rulings(self._by, rulings)
        receipt = Desk(self._ledger, under, scope).record(
            [
                *plan.acts(),
                *of_people,
                *(replace(act, on=self.terms.signed_on or self._day) for act in noted),
            ],
            relies_on=relies_on,
            beside=[*writes, *beside],
        )
        self.first = receipt.events[0].position if receipt.events else None
        if first:
            end_sessions_if_invited(self._ledger, enrolled)
        return enrolled

    # Which units and clusters the rows mean

    def _identified(self, clusters: Sequence[Cluster]) -> list[_Row]:
        """Return the rows with their codes; units and clusters that are new get planned."""
        listed = [row for row in self._table.rows if row["unit"] and row["cluster"]]
        abroad = {
            unit
            for cluster in self._all(Cluster, Cluster.stream_prefix())
            if cluster.council != self._council
            for unit in cluster.roster(self._day)
        }
        units = self._all(Unit, Unit.stream_prefix())
        active_units = [u for u in units if u.from_day and (u.to_day or date.max) >= self._day]
        known = {u.code(1): u.names.on(self._day) for u in active_units if u.code(1) not in abroad}
        of_cluster = {cluster.code(1): cluster.names.on(self._day) for cluster in clusters}
        cluster_codes = self._codes_of(listed, "cluster", of_cluster, self._establish)
        listed = [row for row in listed if cluster_codes.get(spelling(row["cluster"])) != _LEFT_OUT]
        rosters = {
            spelt: self._cluster(code).roster(self._day)
            for spelt, code in cluster_codes.items()
            if code != _LEFT_OUT
        }
        unit_codes = self._codes_of(listed, "unit", known, self._register, rosters)
        rows: list[_Row] = []
        first: dict[str, _Row] = {}
        for row in listed:
            unit = unit_codes.get(spelling(row["unit"]))
            cluster = cluster_codes.get(spelling(row["cluster"]))
            if not unit or not cluster:
                continue
            before = first.setdefault(unit, _Row(row, unit, cluster))
            if before.cluster != cluster:
                self._fault(row, "cluster", f"khác với dòng {before.cells.line} của cùng đơn vị")
                continue
            rows.append(_Row(row, unit, cluster))
            name = self._plan.state(Unit, Unit.stream_id(unit)).names.on(self._day)
            shown = self.units.setdefault(unit, ListedUnit(name, ""))
            shown.changes += filter(None, (self._respelt.pop(c, None) for c in (unit, cluster)))
            shown.cluster = self._cluster(cluster).names.on(self._day)
        members = [unit for cluster in clusters for unit in cluster.roster(self._day)]
        if missing := [known[unit] for unit in members if unit in known and unit not in first]:
            self.warnings.append(f"Không có trong tệp, vẫn giữ nguyên: {'; '.join(missing)}.")
        return rows

    def _codes_of(
        self,
        rows: Sequence[FileRow],
        column: str,
        known: Mapping[str, str],
        begin: Callable[[str, str], None],
        rosters: Mapping[str, Collection[str]] | None = None,
    ) -> dict[str, str]:
        """Return the code of each name in a column, by its spelling; none while a question is open.

        These are questions: a name that may be another way to write one of the ledger or of an
        earlier row, or one that has ended; a name that is only like one of the ledger which no
        other row has; a unit's new name in a cluster whose `rosters` have a few units that the list
        lacks.
        """
        named = {spelling(row[column]): row for row in reversed(rows)}
        exact = {spelling(short_name(name)): code for code, name in known.items()}
        exact = exact if column == "cluster" and len(exact) == len(known) else {}
        exact |= {spelling(name): code for code, name in known.items()}
        codes = {spelt: exact[spelt] for spelt in named if spelt in exact}
        free = {code: name for code, name in known.items() if code not in codes.values()}
        ended = self._ended(column)
        namesakes = Namesakes({**known, **{code: one.names.last for code, one in ended.items()}})
        changed: set[str] = set()
        for spelt in dict.fromkeys(spelling(row[column]) for row in rows):
            if spelt in codes:
                continue
            row = named[spelt]
            name, answer = row[column], NO
            roster = (rosters or {}).get(spelling(row["cluster"]), ())
            lacking = [unit for unit in roster if unit in free]
            if candidates := self._candidates(name, column, namesakes, free, ended, lacking):
                at = self._table.fault(row, column, "có thể là một tên đã có", name)
                candidates[NO] = "là tên mới, chưa có trong sổ"
                answer = choose(self, at, f"«{name}» đã có trong sổ chưa?", candidates) or ""
            change, _, code = answer.rpartition(":")
            if answer == NO:
                codes[spelt] = self._codes.of(name)
                namesakes.add(codes[spelt], name)
                with self._at(row, column):
                    begin(codes[spelt], name)
            elif change and code in changed:
                self._fault(row, column, f"«{free[code]}» đã đổi tên ở một dòng khác")
            elif change:
                codes[spelt] = code
                changed.add(code)
                with self._at(row, column):
                    if change == _RENAMED:
                        self._rename(code, name)
                    else:
                        self._respell(column, code, free[code], name)
            elif answer:
                codes[spelt] = _LEFT_OUT if code in ended else code
        return codes

    def _candidates(
        self,
        name: str,
        column: str,
        namesakes: Namesakes,
        free: Mapping[str, str],
        ended: Mapping[str, Unit | Cluster],
        lacking: Sequence[str],
    ) -> dict[str, str]:
        """Return what a name that the ledger lacks may mean, as answers with their words.

        Only what is `free`, which no row names exactly, can have been renamed or misspelt.
        """
        same = unit_named(name, free)
        near = [(same, free[same])] if same else near_names(name, free)
        alike = {code: called for code, called in near if not numbers_differ(name, called)}
        candidates = {}
        for code, called in (alike := alike | namesakes.of(name)).items():
            candidates[code] = f"là «{called}»"
            if code in ended:
                candidates[code] += f", {self._end_of(ended[code])}: bỏ qua dòng này"
            elif code in free:
                candidates[f"{_MISSPELT}:{code}"] = f"là «{called}»: sổ viết sai, sửa lại tên"
            elif f"{column}/{code}" not in self._plan.histories:
                candidates[code] += " ở một dòng khác của tệp"
        renamed = [*alike, *(lacking if len(lacking) <= _FEW else ())] if column == "unit" else []
        return candidates | {
            f"{_RENAMED}:{code}": f"là «{free[code]}», nay đổi tên"
            for code in renamed
            if code in free
        }

    def _ended(self, column: str) -> dict[str, Unit | Cluster]:
        """Return the council's units or clusters that ended before the list's day, by code."""
        clusters = self._all(Cluster, Cluster.stream_prefix())
        foreign = [cluster for cluster in clusters if cluster.council != self._council]
        abroad = {code for c in foreign for code in (c.code(1), *(b.what for b in c.members))}
        every: Sequence[Unit | Cluster] = (
            self._all(Unit, Unit.stream_prefix()) if column == "unit" else clusters
        )
        past = [one for one in every if one.from_day and one.to_day and one.to_day < self._day]
        return {one.code(1): one for one in past if one.code(1) not in abroad}

    def _end_of(self, ended: Unit | Cluster) -> str:
        successors = ended.successors if isinstance(ended, Unit) else ()
        heirs = ", ".join(f"«{self._names().get(code, code)}»" for code in successors)
        how = f"nhập vào {heirs}" if heirs else "kết thúc hoạt động"
        return f"đã {how} sau ngày {viet_day(ended.to_day or self._day)}"

    def _respell(self, column: str, code: str, before: str, name: str) -> None:
        stream = f"{column}/{code}"
        history = self._plan.histories[stream]
        corrected = Chronicle.folded(stream, history).correct_name(
            named_at(history, before) or 0, name, reason=_REASON
        )
        self._plan.put(KINDS[column], stream, lambda _: corrected, on=self._today)
        self._respelt[code] = f"Sửa tên viết sai «{before}» thành «{name}»"

    def _rename(self, code: str, name: str) -> None:
        unit = self._plan.state(Unit, Unit.stream_id(code))
        self._put(Unit, unit.stream, unit.rename(name, from_day=self._day, document=self._paper))
        self.units[code] = ListedUnit(name, "", [f"Đổi tên; tên cũ là {unit.names.last}"])

    def _establish(self, code: str, name: str) -> None:
        kind: ClusterKind = "KHOI" if plain(name).startswith("khoi") else "CUM"
        established = self._cluster(code).establish(
            name, kind=kind, council=self._council, from_day=self._day, document=self._paper
        )
        self._put(Cluster, Cluster.stream_id(code), established, behalf=self._founder)
        self.new_clusters.append(name)

    def _register(self, code: str, name: str) -> None:
        kinds = (kind for begins, kind in _KINDS.items() if name.casefold().startswith(begins))
        kind = next(kinds, UnitKind.OTHER)
        stream = Unit.stream_id(code)
        self._put(Unit, stream, Unit(stream=stream).register(name, kind=kind, from_day=self._day))
        called = "Đơn vị mới" + ("" if kind is UnitKind.OTHER else f" ({kind.viet})")
        self.units[code] = ListedUnit(name, "", [called])

    # What changes

    def _memberships(self, rows: Sequence[_Row]) -> None:
        day = self._day
        for row, unit, code in rows:
            if self._cluster(code).memberships.clash(unit, day, None):
                continue
            with self._at(row, "cluster"):
                for old in self._all(Cluster, Cluster.stream_prefix()):
                    if not (held := old.memberships.clash(unit, day, None)):
                        continue
                    if held.from_day >= day:
                        raise Refused(f"đơn vị thuộc {old.names.last} {held.days()}; {_LATER}")
                    left = old.leave(unit, to_day=day - ONE_DAY, document=self._paper)
                    self._put(Cluster, old.stream, *left, behalf=self._founder)
                    leading = ", thôi làm trưởng, phó ở đó" if len(left) > 1 else ""
                    self.units[unit].changes.append(f"Rời {old.names.last}{leading}")
                cluster = self._cluster(code)
                admitted = admission(cluster, self._existing(unit), (), day, None, self._paper)
                self._put(Cluster, cluster.stream, admitted, behalf=self._founder)
                self._admits = True
                self.units[unit].changes.append(f"Vào {cluster.names.last}")

    def _existing(self, code: str) -> Unit:
        """Return a unit; one that the ledger knows only from a later day begins on the list's."""
        unit = self._plan.state(Unit, Unit.stream_id(code))
        is_heir = any(isinstance(r.facts, UnitInherited) for r in unit.past)  # its day is no guess
        if unit.from_day and unit.from_day > self._day and not is_heir:
            earlier = unit.register_earlier(unit.names.on(unit.from_day), from_day=self._day)
            self._put(Unit, unit.stream, earlier)
            days = f"{viet_day(self._day)}; sổ đang ghi từ ngày {viet_day(unit.from_day)}"
            self.units[code].changes.append(f"Đơn vị có từ ngày {days}")
        return self._plan.state(Unit, unit.stream)

    def _without_leaders(self, row: FileRow) -> None:
        """Leave out heads that the regulation does not have; a page asks first."""
        self.headless = self._scope.rules.id
        at = self._table.fault(row, "lead", "quy định đã ghi không có cụm, khối trưởng, phó", None)
        asks = "Danh sách có trưởng, phó. Sửa quy định trước, hay vẫn ghi?"
        anyway = {YES: "Vẫn ghi, bỏ qua trưởng, phó"}
        if not self.answers.preview or choose(self, at, asks, anyway):
            self.warnings.append("Quy định không có cụm, khối trưởng, phó, nên không ghi cột đó.")

    def _leaders(self, rows: Sequence[_Row]) -> None:
        wanted: dict[tuple[str, Leads], _Row] = {}
        for one in rows:
            if lead := one.cells["lead"]:
                before = wanted.setdefault((one.cluster, lead), one)
                if before.unit != one.unit:
                    says = f"cụm, khối này đã có {VIET_LEADS[lead]} ở dòng {before.cells.line}"
                    self._fault(one.cells, "lead", says)
        if wanted and not self._scope.rules.scoring.review:
            self._without_leaders(next(iter(wanted.values())).cells)
            return
        for (code, lead), (row, unit, _) in wanted.items():
            if self._cluster(code).holder(lead, self._day, self._season) == unit:
                continue
            with self._at(row, "lead"):
                self._end_terms(code, lead, unit)
                cluster, term = self._cluster(code), self._scope.rules.leadership
                whole = years_later(self._day, term.term_years) - ONE_DAY if term else self._last
                is_late = self._scope.day(date.min) < self._day
                assigned = cluster.assign(
                    unit,
                    lead,
                    from_day=self._day,
                    to_day=self._last if is_late else whole,
                    season=self._season,
                    document=self._paper,
                )
                self._put(Cluster, cluster.stream, assigned, behalf=self._appointer)
                self.appoints = True
                self.units[unit].changes.append(f"Làm {self._title(cluster, lead)}")

    def _without_head(self, rows: Sequence[_Row]) -> None:
        """Name the clusters whose scores nobody could review."""
        clusters = map(self._cluster, dict.fromkeys(one.cluster for one in rows))
        self.warnings += [
            f"{cluster.names.last} chưa có {self._title(cluster, 'HEAD')} để rà soát điểm. Hãy ghi "
            "«(Trưởng)» sau tên đơn vị đó ở bảng dưới rồi bấm «Đọc lại», hoặc phân công sau."
            for cluster in clusters
            if self._scope.rules.scoring.review
            and cluster.holder("HEAD", self._day, self._season) is None
        ]

    def _end_terms(self, code: str, lead: Leads, unit: str) -> None:
        """End the terms in a new leader's way: that of the unit before it, and its own other."""
        for term in self._cluster(code).leadership.terms:
            holder, role, season = term.what
            is_in_way = (role == lead or holder == unit) and season in {None, self._season}
            if not is_in_way or not term.covers(self._day):
                continue
            cluster = self._cluster(code)
            name = self._names().get(holder, holder)
            title = self._title(cluster, role)
            if term.from_day == self._day:
                raise Refused(f"{name} làm {title} {term.days()}; {_LATER}")
            ended = cluster.end_leadership(
                holder, role, to_day=self._day - ONE_DAY, reason=_REASON, season=season
            )
            self._put(Cluster, cluster.stream, ended, behalf=self._appointer)
            self.units[unit].changes.append(f"{name} thôi làm {title}")

    def _party_organisations(self, rows: Sequence[_Row]) -> None:
        day, prefix = self._day, PartyOrganisation.stream_prefix()
        listed = [one for one in rows if one.cells["party"]]
        known = {spelling(o.name): o.stream for o in self._all(PartyOrganisation, prefix)}
        manager = ""
        first: dict[str, FileRow] = {}
        for row, unit, _ in listed:
            name, changes = row["party"], self.units[unit].changes
            if spelling(first.setdefault(unit, row)["party"]) != spelling(name):
                self._fault(row, "party", f"khác với dòng {first[unit].line} của cùng đơn vị")
                continue
            if spelling(name) not in known:
                if not (manager := manager or self._party_committee(row, changes)):
                    return
                stream = known[spelling(name)] = prefix + self._codes.of(name)
                registered = PartyOrganisation(stream=stream).register(
                    name, managed_by=manager, from_day=day
                )
                self._put(PartyOrganisation, stream, registered)
                changes.append(f"Tổ chức đảng mới: {name}")
            organisation = self._plan.state(PartyOrganisation, known[spelling(name)])
            if organisation.coverages.clash(unit, day, None):
                continue
            sharing = {o.unit for o in listed if spelling(o.cells["party"]) == spelling(name)}
            own = sharing | {*organisation.units(day)} == {unit}
            self.shares_party |= not own
            if not own and not self.terms.certificate:
                self.warnings.append(
                    f"{name} là của nhiều đơn vị: chưa tính cho {self.units[unit].name}, vì chưa "
                    "ghi văn bản xác nhận của cấp ủy."
                )
                continue
            with self._at(row, "party"):
                for old in self._all(PartyOrganisation, prefix):
                    if held := old.coverages.clash(unit, day, None):
                        if held.from_day >= day:
                            raise Refused(f"đơn vị thuộc {old.name} {held.days()}; {_LATER}")
                        ended = old.end_coverage(unit, to_day=day - ONE_DAY, reason=_REASON)
                        self._put(PartyOrganisation, old.stream, ended)
                        changes.append(f"Xếp loại đảng không còn lấy theo {old.name}")
                paper = None if own else DocumentRef(printed=self.terms.certificate)
                covered = organisation.cover(unit, from_day=day, own=own, certificate=paper)
                self._put(PartyOrganisation, organisation.stream, covered)
                changes.append(f"Xếp loại đảng lấy theo {name}")

    def _party_committee(self, row: FileRow, changes: list[str]) -> str:
        """Return who rates new party organisations; nothing while that is an open question."""
        for kind in (BodyKind.PARTY_COMMITTEE, BodyKind.PARTY_ORG_COMMITTEE):
            bodies = bodies_of_kinds(self._ledger, [kind])
            if len(bodies) == 1:
                self.remarks.append(f"tổ chức đảng mới do {next(iter(bodies.values()))} quản lý")
                return next(iter(bodies))
            if bodies:
                at = self._table.fault(row, "party", "chưa có trong sổ", row["party"])
                return choose(self, at, "Cấp ủy nào quản lý các tổ chức đảng mới?", bodies) or ""
        name = Role.PARTY_COMMITTEE.called(self._scope.rules.names)
        code = self._codes.of(name)
        body = Body(stream=Body.stream_id(code))
        registered = body.register(name, kind=BodyKind.PARTY_COMMITTEE, from_day=self._day)
        self._put(Body, body.stream, registered)
        changes.append(f"Đăng ký {name}, nơi quản lý các tổ chức đảng")
        return code

    def _people(self, rows: Sequence[_Row]) -> None:
        self.warnings += [
            f"Dòng {row.line} có địa chỉ thư mà không có tên người, nên chưa mời ai."
            for row, _, _ in rows
            if row["email"] and not row["person"]
        ]
        listed = [one for one in rows if one.cells["person"]]
        held = roles_of(self._ledger, self._by.person).held(self._today)
        place = next((one.body for one in held if one.role is Role.ADMIN), None)
        if not listed:
            return
        if place is None:
            self.warnings.append(
                f"Không ghi người liên hệ, vì việc đó cần cả vai trò {Role.ADMIN.viet}. Người quản "
                "trị thêm họ ở trang «Thêm người»."
            )
            return
        administrator = Actor(person=self._by.person, body=place, role=Role.ADMIN)
        enrolling = self._enrolling = Enrolling(self._ledger, administrator, self._council)
        before = enrolling.staying()
        meant: set[tuple[str, str]] = set()
        joined: set[str] = set()
        for row, unit, _ in listed:
            name, email, shown = row["person"], row["email"] or "", self.units[unit]
            if enrolling.has_left(name, unit):
                self.warnings.append(f"{name} đã thôi việc ở {shown.name}: không giao lại vai trò.")
                continue
            newcomer = Newcomer(name, email, unit, Role.MEMBER)
            same = self._who(row, enrolling.resembling(newcomer))
            if same is None:
                continue
            with self._at(row, "person"):
                placed = enrolling.add(newcomer, min(self._day, self._today), same=same)
                meant.add((placed.person, unit))
                joined |= {unit} if placed.gets_role else set()
                self.new_people += placed.is_new
                if placed.is_new:
                    shown.changes.append(f"Người mới: {name}" + (f", {email}" if email else ""))
                elif placed.gets_role:
                    shown.changes.append(f"Giao thêm đơn vị này cho {name}")
                if placed.other_email:
                    self.warnings.append(
                        f"{name} đã có trong sổ: không đổi địa chỉ thư và không gửi lời mời đến "
                        f"{email}. Người đó tự đổi ở trang «Tài khoản», hoặc được mời lại."
                    )
        self.warnings += [
            f"{name} không có trong tệp, vẫn giữ vai trò ở {self.units[unit].name}. Nếu đã thôi, "
            "người quản trị kết thúc hoặc bàn giao ở trang «Người và vai trò»."
            for person, name, (unit, role) in before
            if role is Role.MEMBER and unit in joined and (person, unit) not in meant
        ]

    def _who(self, row: FileRow, answers: Mapping[str, str]) -> str | None:
        """Return which of some people a row means; None while that is an open question."""
        at = self._table.fault(row, "person", "có thể là một người đã có trong sổ", row["person"])
        asks = f"«{row['person']}» của {row['unit']} đã có trong sổ chưa?"
        return choose(self, at, asks, answers) if answers else NO

    # The plan

    def _all[S: State](self, kind: type[S], prefix: str) -> list[S]:
        streams = (*self._plan.histories, *(planned.stream for planned in self._plan.planned))
        return [self._plan.state(kind, s) for s in dict.fromkeys(streams) if s.startswith(prefix)]

    def _cluster(self, code: str) -> Cluster:
        return self._plan.state(Cluster, Cluster.stream_id(code))

    def _names(self) -> NamesView:
        named: list[Unit | Cluster] = [
            *self._all(Unit, Unit.stream_prefix()),
            *self._all(Cluster, Cluster.stream_prefix()),
        ]
        return NamesView({one.code(1): one.names.last for one in named}, {})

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
    def _at(self, row: FileRow, column: str) -> Iterator[None]:
        """Turn what a decision refuses within the block into an error at a cell."""
        try:
            yield
        except (Refused, Conflict) as refused:
            self._fault(row, column, self._names().within(refused.says))


_LATER = "hãy chọn «Từ ngày» muộn hơn, hoặc tuyên bố việc đã ghi là ghi nhầm"


class _Row(NamedTuple):
    """A row of the list with the codes of its unit and cluster."""

    cells: FileRow
    unit: str
    cluster: str


def units_listed(ledger: Ledger, season: str) -> list[tuple[str, str, str]]:
    """Return each unit of a season with its cluster and what it leads, as a list has them."""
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
