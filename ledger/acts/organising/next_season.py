"""The command that opens the next season from the current one (mở năm sau từ năm nay).

It combines several commands ("parts") in one transaction: open the season, move units
between clusters, rename clusters, assign their leaders, and copy their criteria sets
("tables"). `ComingSeason` holds the proposed defaults, which the request can override.
Units, clusters and letterheads belong to no season, so only their changes are recorded.
`desk` is a command's context. `desk.faults` collects validation errors, and `refuse` raises them.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Annotated

from pydantic import Field

from ledger.acts.act import JUDGES_OTHERS, Desk, act
from ledger.acts.combined import CombinedCommand
from ledger.acts.offering import Offering
from ledger.acts.organising.clusters import admit, leave, rename
from ledger.acts.organising.clusters_leadership import assign
from ledger.acts.organising.seasons import SEASON, open_season
from ledger.acts.required_fields import NeededWhen
from ledger.acts.rights import STANDING_BODY
from ledger.acts.scope import resolve
from ledger.acts.scoring.criteria import carry_over
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import CriteriaDraft, CriteriaSet, TableRows
from ledger.aggregates.criteria.criteria import table_error_messages
from ledger.aggregates.season import EndsOn, RegulationCode, Season, StartsOn
from ledger.journal.journal import Receipt
from ledger.kernel.fields import NEW_CODE, Called, CodeOf
from ledger.kernel.refusals import WrongStage
from ledger.kernel.terms import ClusterCode, Document, Name, SeasonCode, UnitCode
from ledger.kernel.values import ONE_DAY, Code, DocumentRef, EffectiveDay, Value, viet_day
from ledger.questions.organising.coming_season import (
    ComingSeason,
    coming_season,
    next_opened_season,
    regulation_remarks,
)
from ledger.questions.organising.directory import body_above, names_now
from ledger.rulebook.leadership import VIET_LEADS, Leads, leaders_called


class NextCluster(Value):
    """A cluster in the next season; a leader or criteria that are left out are not recorded."""

    cluster: ClusterCode
    name: Annotated[
        Name | None, Called("Tên năm sau", "Bỏ trống nếu không đổi tên.", "Khối các trường")
    ] = None
    head: Annotated[UnitCode | None, Called("Trưởng", "Đơn vị làm trưởng năm sau.", "PA")] = None
    deputy: Annotated[UnitCode | None, Called("Phó", "Đơn vị làm phó năm sau.", "PB")] = None
    criteria_of: Annotated[
        ClusterCode | None,
        Called("Chép tiêu chí của", "Cụm, khối có bộ tiêu chí năm nay được dùng tiếp.", "CUM-06"),
    ] = None


class NextMember(Value):
    """A unit with its cluster in the next season; without one it does not take part."""

    unit: UnitCode
    cluster: ClusterCode | None = None


class NextTable(Value):
    """A table of criteria that a cluster takes over with changes; without rows, it has none."""

    cluster: ClusterCode
    group: Annotated[
        Code, Called("Nhóm", "Mã nhóm của bộ tiêu chí được chép.", "CHUNG"), CodeOf("group")
    ]
    criteria: Annotated[TableRows, Field(max_length=1_000), JUDGES_OTHERS] = ()


@act(
    "season.open-next",
    "seasons/{season}/next-seasons",
    says="Mở năm sau từ năm nay",
    about="council.standing-body",
    may=(STANDING_BODY,),
    stream=SEASON,
    offer=Offering(done_now=True, shared=True),
)
def open_next(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    *,
    code: Annotated[
        Code | None, Called("Mã", "Mã của năm sau; bỏ trống thì sổ tự đặt.", "2025"), NEW_CODE
    ] = None,
    name: Annotated[
        Name | None, Called("Tên năm sau", "Tên này sẽ hiện trên các trang.", "Năm thi đua 2025")
    ] = None,
    starts_on: StartsOn | None = None,
    ends_on: EndsOn | None = None,
    regulation: Annotated[RegulationCode | None, JUDGES_OTHERS] = None,
    from_day: Annotated[
        EffectiveDay | None,
        Called(
            "Trưởng, phó năm sau nhận việc từ ngày",
            "Bỏ trống là hôm nay. Nhận việc quá sớm thì nhiệm kỳ dài hơn quy định.",
            "2024-12-26",
        ),
    ] = None,
    clusters: Annotated[
        tuple[NextCluster, ...],
        Called("Cụm, khối", "Cụm, khối không nêu ở đây thì theo đề nghị của sổ."),
        Field(max_length=1_000),
        JUDGES_OTHERS,
    ] = (),
    members: Annotated[
        tuple[NextMember, ...],
        Called("Đơn vị", "Đơn vị không nêu ở đây thì ở nguyên cụm, khối."),
        Field(max_length=10_000),
        JUDGES_OTHERS,
    ] = (),
    document: Annotated[
        Document | None, NeededWhen("khi đổi tên hoặc thành viên của cụm, khối")
    ] = None,
    tables: Annotated[
        tuple[NextTable, ...],
        Called("Bộ tiêu chí có sửa", "Bộ tiêu chí không nêu ở đây thì chép nguyên."),
        Field(max_length=1_000),
        JUDGES_OTHERS,
    ] = (),
) -> Receipt:
    """Open the next season with this one's regulation, members and criteria, and its new leaders.

    A field that is left out is taken over: the regulation or its successor, the leaders who were
    introduced (or else the present ones), the latest criteria. The leaders' terms begin at once
    and are for the next season only; this season stays open, with its own leaders.
    """
    current_season = desk.state(Season, SEASON.format(season=season))
    if later := next_opened_season(desk.ledger, season):
        raise WrongStage(f"năm sau đã được mở: {later.name}", field="season")
    coming = coming_season(desk.ledger, season, starts_on)
    coming = coming._replace(
        code=code or coming.code,
        name=name or coming.name,
        ends_on=ends_on or coming.ends_on,
        regulation=regulation or coming.regulation,
    )
    _check_rows(desk, coming, clusters, members)
    # Dry-run the opening alone; this `CombinedCommand` is never recorded.
    with CombinedCommand(desk).part() as trial:
        _open(trial, current_season, coming)
    desk.faults.refuse()  # everything else is judged by the season's days and regulation

    rules = desk.ledger.regulations.by_id(coming.regulation)
    desk = replace(desk, mandate=replace(desk.mandate, regulation=coming.regulation, rules=rules))
    opening = _SeasonCarryOver(
        desk, CombinedCommand(desk), season, coming, document, members={**coming.members}
    )
    opening.edited_tables = {
        (table.cluster, table.group): (index, table)
        for index, table in enumerate(tables)
        if table.criteria
    }
    desk.faults.check_unique((f"{table.cluster}/{table.group}" for table in tables), field="tables")
    opening.notices += regulation_remarks(
        desk.ledger, current_season, coming.regulation, coming.ends_on
    )
    with opening.combined.part() as part:
        _open(part, current_season, coming)
    for index, member in enumerate(members):
        opening.move_unit(member, ("members", index, "cluster"))
    error_paths = {row.cluster: ("clusters", index) for index, row in enumerate(clusters)}
    proposed_rows = {cluster: proposed_row(coming, cluster) for cluster in coming.clusters}
    requested_rows = {row.cluster: row for row in clusters}
    for row in (proposed_rows | requested_rows).values():
        opening.carry_cluster(row, error_paths.get(row.cluster, ("clusters",)), from_day)
    # `carry_cluster` removes each edited table that it uses. One that is left over is an error:
    # "the cluster does not copy this table, so it cannot be edited here".
    for index, table in opening.edited_tables.values():
        says = f"năm sau {table.cluster} không chép bộ tiêu chí này, nên không sửa ở đây được"
        desk.faults.check(sound=False, says=says, path=("tables", index))
    receipt = opening.combined.record()
    names = names_now(desk.ledger)
    return receipt._replace(notices=(*receipt.notices, *map(names.replace_codes, opening.notices)))


def proposed_row(coming: ComingSeason, cluster: str) -> NextCluster:
    """Return a cluster's default name, leaders and criteria for the next season."""
    proposal = coming.clusters[cluster]
    return NextCluster(
        cluster=cluster,
        name=proposal.state.names.on(coming.starts_on),
        head=proposal.leaders.get("HEAD"),
        deputy=proposal.leaders.get("DEPUTY"),
        criteria_of=cluster if proposal.criteria else None,
    )


def _check_rows(
    desk: Desk, coming: ComingSeason, clusters: Sequence[NextCluster], members: Sequence[NextMember]
) -> None:
    """Add errors for a too early start date, and for repeated or unknown clusters and units."""
    faults, first = desk.faults, viet_day(coming.starts_on)
    faults.check(
        coming.starts_on > coming.this_ends_on,
        f"năm sau phải bắt đầu sau ngày cuối của năm nay, {viet_day(coming.this_ends_on)}",
        field="starts_on",
    )
    faults.check_unique((row.cluster for row in clusters), field="clusters")
    faults.check_unique((row.unit for row in members), field="members")
    named_clusters = [("clusters", index, row.cluster) for index, row in enumerate(clusters)]
    named_clusters += [
        ("members", index, row.cluster) for index, row in enumerate(members) if row.cluster
    ]
    for list_field, index, cluster in named_clusters:
        says = f"ngày {first} Hội đồng không có cụm, khối {cluster}"
        faults.check(cluster in coming.clusters, says, path=(list_field, index, "cluster"))
    for index, member in enumerate(members):
        says = f"ngày {first} không có đơn vị {member.unit}, hoặc đơn vị thuộc Hội đồng khác"
        faults.check(member.unit in coming.members, says, path=("members", index, "unit"))


def _open(desk: Desk, current_season: Season, coming: ComingSeason) -> None:
    open_season(
        desk, code=coming.code, name=coming.name, starts_on=coming.starts_on,
        kind="SCHOOL" if current_season.kind == "SCHOOL" else "CALENDAR", ends_on=coming.ends_on,
        council=current_season.council, regulation=coming.regulation,
    )  # fmt: skip


_Path = tuple[str | int, ...]


@dataclass
class _SeasonCarryOver:
    """Builds the parts that follow the season's opening. `members` maps units to next clusters."""

    desk: Desk
    combined: CombinedCommand
    season: str
    coming: ComingSeason
    document: DocumentRef | None
    members: dict[str, str | None]
    notices: list[str] = field(default_factory=list)
    edited_tables: dict[tuple[str, str], tuple[int, NextTable]] = field(default_factory=dict)
    """The changed tables that are not issued yet, with their rows' index, by cluster and group."""

    def move_unit(self, member: NextMember, path: _Path) -> None:
        """Take a unit out of its cluster and into another, if it is to change."""
        unit, before, first = member.unit, self.members[member.unit], self.coming.starts_on
        self.members[unit] = member.cluster
        if before == member.cluster or not self._has_document():
            return
        if before:
            with self._part(before, path, self._founder(before)) as part:
                leave(part, before, unit=unit, to_day=first - ONE_DAY, document=self.document)
        if member.cluster:
            with self._part(member.cluster, path, self._founder(member.cluster)) as part:
                admit(part, member.cluster, unit=unit, from_day=first, document=self.document)

    def carry_cluster(self, row: NextCluster, path: _Path, from_day: date | None) -> None:
        """Give a cluster its name, its leaders and its criteria."""
        cluster, first = row.cluster, self.coming.starts_on
        proposal = self.coming.clusters[cluster]
        if row.name and row.name != proposal.state.names.on(first) and self._has_document():
            with self._part(cluster, (*path, "name"), self._founder(cluster)) as part:
                rename(part, cluster, name=row.name, from_day=first, document=self.document)
        if cluster not in self.members.values():  # it will have no units, so record nothing more
            self._note(cluster, "năm sau không có đơn vị nào, nên không ghi gì thêm")
            return
        # Clusters need leaders only if the regulation has them review the units' scores.
        has_leaders = self.desk.ledger.regulations.by_id(self.coming.regulation).scoring.review
        leaders: Mapping[Leads, str | None] = {"HEAD": row.head, "DEPUTY": row.deputy}
        for role, unit in leaders.items():
            if has_leaders and unit:
                self._assign(cluster, unit, role, (*path, role.lower()), from_day)
        if has_leaders and not row.head:  # no criteria are copied until there is a head
            self._note(cluster, f"chưa có cụm, khối trưởng, nên {_CRITERIA_NOT_COPIED}")
        elif not row.criteria_of:
            self._note(cluster, "chưa có bộ tiêu chí của năm sau")
        else:
            self._copy_criteria(cluster, row.criteria_of, (*path, "criteria_of"))

    def _assign(
        self, cluster: str, unit: str, role: Leads, path: _Path, from_day: date | None
    ) -> None:
        """Assign a leader; from the season's first day if the term cannot begin before it."""
        coming, proposal = self.coming, self.coming.clusters[cluster]
        says = f"năm sau đơn vị {unit} không phải là thành viên của {cluster}"
        if not self.desk.faults.check(self.members.get(unit) == cluster, says, path=path):
            return
        is_assigned_already = proposal.state.holder(role, coming.starts_on, coming.code) == unit
        if is_assigned_already:
            return
        if role in proposal.carried_over_roles and proposal.leaders[role] == unit:
            # No successor was introduced, so the present holder continues.
            self._note(cluster, f"chưa giới thiệu {VIET_LEADS[role]} năm sau; {unit} làm tiếp")
        day = from_day or min(self.desk.mandate.on, coming.starts_on)
        if day < coming.starts_on and not _can_begin(proposal.state, unit, role, day):
            day = coming.starts_on
            self._note(cluster, f"{unit} chỉ nhận việc được từ ngày {viet_day(day)}")
        with self._part(cluster, path) as part:
            assign(
                part, cluster, unit=unit, role=role, from_day=day, to_day=coming.ends_on,
                season=coming.code, document=self.document,
            )  # fmt: skip

    def _copy_criteria(self, cluster: str, source_cluster: str, path: _Path) -> None:
        """Carry this season's tables over, each for the units that stay; note units left out."""
        prefix = CriteriaSet.stream_prefix(self.season, source_cluster)
        old_sets = [
            old for old in self.desk.states_below(CriteriaSet, prefix) if old.latest_version
        ]
        says = f"năm nay {source_cluster} không có bộ tiêu chí"  # "it has no criteria this season"
        if not self.desk.faults.check(old_sets, says, path=path):
            return
        members = [unit for unit, next_cluster in self.members.items() if next_cluster == cluster]
        covered_units = set[str]()
        for old_set in old_sets:
            named_units = old_set.sets[old_set.latest_version].units  # none means every member
            staying_units = tuple(unit for unit in named_units if unit in members)
            if named_units and not staying_units:
                continue
            if self._copy_table(cluster, old_set, staying_units, path):
                covered_units.update(staying_units or members)
        if uncovered_units := [unit for unit in members if unit not in covered_units]:
            # Name the units that have no criteria; if that is all of them, just say "the units".
            unit_names = ", ".join(uncovered_units) if covered_units else "các đơn vị"
            self._note(cluster, f"{unit_names} chưa có bộ tiêu chí của năm sau")

    def _copy_table(
        self, cluster: str, old_set: CriteriaSet, units: tuple[str, ...], path: _Path
    ) -> bool:
        """Issue a set's latest table for the next season, with the request's edits if it has any.

        Returns False, with a notice, if an unedited table breaks the next season's regulation.
        """
        rules = self.desk.ledger.regulations.by_id(self.coming.regulation)
        table = old_set.sets[old_set.latest_version]
        group = CriteriaSet.part(old_set.stream, "group")
        rows = table.criteria
        bonus_inside = table.bonus_inside  # whether bonus points count within the scale's maximum
        request_index, edited_table = self.edited_tables.pop((cluster, group), (0, None))
        if edited_table and edited_table.criteria != rows:
            rows = edited_table.criteria
            path = ("tables", request_index)
            if not rules.is_shipped:  # the office issued its own regulation, so follow that
                bonus_inside = rules.scale.bonus_inside
        elif errors := table_error_messages(rows, bonus_inside=bonus_inside, regulation=rules):
            self._note(cluster, f"theo quy định năm sau, {errors[0]}, nên {_CRITERIA_NOT_COPIED}")
            return False
        draft = CriteriaDraft(
            criteria=rows,
            units=units,
            bonus_inside=bonus_inside,
            not_applicable=table.not_applicable,
        )
        with self._part(cluster, path) as part:
            stream_key = self.coming.code, cluster, group
            self.notices += carry_over(part, stream_key, old_set, draft).notices
        has_exemptions = any(version == table.version for version, _ in old_set.spared)
        if has_exemptions:  # "This season's exemptions from criteria are not carried over"
            self._note(cluster, "các trường hợp «không áp dụng» của năm nay không chuyển sang")
        return True

    @contextmanager
    def _part(self, cluster: str, path: _Path, on_behalf_of: str | None = None) -> Iterator[Desk]:
        """Yield the `Desk` for one part, scoped to a cluster in the next season."""
        with self.combined.part(*path) as part:
            codes = {"season": self.coming.code, "cluster": cluster}
            scope = resolve(part.ledger, codes, self.coming.starts_on)
            yield replace(
                part, scope=scope, mandate=replace(part.mandate, on_behalf_of=on_behalf_of)
            )

    def _founder(self, cluster: str) -> str | None:
        """Return on whose behalf a cluster is changed; None where the office does it itself."""
        ledger = self.desk.ledger
        if resolve(ledger, {"cluster": cluster}, self.coming.starts_on).founds_clusters:
            return None
        return body_above(ledger)

    def _has_document(self) -> bool:
        """Return whether the decision that changes a cluster is cited; if not, add an error."""
        says = "đổi tên hoặc thành viên của cụm, khối phải dẫn quyết định của cơ quan có thẩm quyền"
        return bool(self.desk.faults.require_justification(self.document, says, field="document"))

    def _note(self, cluster: str, says: str) -> None:
        """Add a notice about a cluster, with its leaders' titles adapted to its kind."""
        kind = self.coming.clusters[cluster].state.kind
        self.notices.append(f"{cluster}: {leaders_called(says, kind)}")


_CRITERIA_NOT_COPIED = (
    "chưa chép bộ tiêu chí; bảng của năm nay sẽ được điền sẵn ở trang «Bộ tiêu chí»"
)
"""Says that the criteria were not copied, and that their page will be prefilled with them."""


def _can_begin(cluster: Cluster, unit: str, role: Leads, day: date) -> bool:
    """Return whether a unit can take up a leading role on `day`, before the season starts.

    It must be a member by then. A term that is tied to no season is in the way if it is still
    running, and is for the same role or the same unit.
    """
    if unit not in cluster.roster(day):
        return False
    seasonless_terms = (term for term in cluster.leadership.terms if term.what.season is None)
    running_terms = (term.what for term in seasonless_terms if term.overlaps(day, None))
    return not any(term.role == role or term.unit == unit for term in running_terms)
