"""The command that opens the next season from the current one (mở năm sau từ năm nay).

It combines several commands ("parts") in one transaction: open the season, move units
between clusters, rename clusters, assign their leaders, and copy their criteria sets
("tables"). `ComingSeason` holds the proposed defaults, which the request can override.
Units, clusters and letterheads belong to no season, so only their changes are recorded.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Annotated

from pydantic import Field

from ledger.acts.act import JUDGES_OTHERS, Desk, act
from ledger.acts.combined import Combined
from ledger.acts.needed import NeededWhen
from ledger.acts.offering import Offering
from ledger.acts.organising.clusters import admit, leave, rename
from ledger.acts.organising.clusters_leadership import assign
from ledger.acts.organising.seasons import SEASON, open_season
from ledger.acts.rights import STANDING_BODY
from ledger.acts.scope import resolve
from ledger.acts.scoring.criteria import carry_over
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import CriteriaDraft, CriteriaSet, TableRows
from ledger.aggregates.criteria.criteria import problems
from ledger.aggregates.season import EndsOn, RegulationCode, Season, StartsOn
from ledger.journal.journal import Receipt
from ledger.kernel.fields import NEW_CODE, Called, CodeOf
from ledger.kernel.refusals import WrongStage
from ledger.kernel.terms import ClusterCode, Document, Name, SeasonCode, UnitCode
from ledger.kernel.values import ONE_DAY, Code, DocumentRef, EffectiveDay, Value, viet_day
from ledger.questions.organising.coming_season import (
    ComingSeason,
    coming_season,
    opened_after,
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
    this = desk.state(Season, SEASON.format(season=season))
    if later := opened_after(desk.ledger, season):
        raise WrongStage(f"năm sau đã được mở: {later.name}", field="season")
    coming = coming_season(desk.ledger, season, starts_on)
    coming = coming._replace(
        code=code or coming.code,
        name=name or coming.name,
        ends_on=ends_on or coming.ends_on,
        regulation=regulation or coming.regulation,
    )
    _check_rows(desk, coming, clusters, members)
    # Dry-run the opening alone; this `Combined` is never recorded.
    with Combined(desk).part() as trial:
        _open(trial, this, coming)
    desk.faults.refuse()  # everything else is judged by the season's days and regulation

    rules = desk.ledger.regulations.by_id(coming.regulation)
    desk = replace(desk, mandate=replace(desk.mandate, regulation=coming.regulation, rules=rules))
    opening = _Opening(desk, Combined(desk), season, coming, document, {**coming.members})
    opening.changed = {
        (table.cluster, table.group): (index, table)
        for index, table in enumerate(tables)
        if table.criteria
    }
    desk.faults.once((f"{table.cluster}/{table.group}" for table in tables), field="tables")
    opening.notices += regulation_remarks(desk.ledger, this, coming.regulation, coming.ends_on)
    with opening.whole.part() as part:
        _open(part, this, coming)
    for index, member in enumerate(members):
        opening.move(member, ("members", index, "cluster"))
    places = {row.cluster: ("clusters", index) for index, row in enumerate(clusters)}
    rows = {cluster: proposed_row(coming, cluster) for cluster in coming.clusters}
    for row in (rows | {row.cluster: row for row in clusters}).values():
        opening.carry(row, places.get(row.cluster, ("clusters",)), from_day)
    # `carry` removes each edited table that it uses, so any left over is an error.
    for index, table in opening.changed.values():
        says = f"năm sau {table.cluster} không chép bộ tiêu chí này, nên không sửa ở đây được"
        desk.faults.check(sound=False, says=says, path=("tables", index))
    receipt = opening.whole.record()
    names = names_now(desk.ledger)
    return receipt._replace(notices=(*receipt.notices, *map(names.within, opening.notices)))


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
    faults.once((row.cluster for row in clusters), field="clusters")
    faults.once((row.unit for row in members), field="members")
    references = [("clusters", index, row.cluster) for index, row in enumerate(clusters)]
    references += [
        ("members", index, row.cluster) for index, row in enumerate(members) if row.cluster
    ]
    for rows, index, cluster in references:
        says = f"ngày {first} Hội đồng không có cụm, khối {cluster}"
        faults.check(cluster in coming.clusters, says, path=(rows, index, "cluster"))
    for index, member in enumerate(members):
        says = f"ngày {first} không có đơn vị {member.unit}, hoặc đơn vị thuộc Hội đồng khác"
        faults.check(member.unit in coming.members, says, path=("members", index, "unit"))


def _open(desk: Desk, this: Season, coming: ComingSeason) -> None:
    open_season(
        desk, code=coming.code, name=coming.name, starts_on=coming.starts_on,
        kind="SCHOOL" if this.kind == "SCHOOL" else "CALENDAR", ends_on=coming.ends_on,
        council=this.council, regulation=coming.regulation,
    )  # fmt: skip


_Path = tuple[str | int, ...]


@dataclass
class _Opening:
    """Builds the parts that follow the season's opening. `members` maps units to next clusters."""

    desk: Desk
    whole: Combined
    season: str
    coming: ComingSeason
    document: DocumentRef | None
    members: dict[str, str | None]
    notices: list[str] = field(default_factory=list)
    changed: dict[tuple[str, str], tuple[int, NextTable]] = field(default_factory=dict)
    """The changed tables that are not issued yet, with their rows' index, by cluster and group."""

    def move(self, member: NextMember, path: _Path) -> None:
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

    def carry(self, row: NextCluster, path: _Path, from_day: date | None) -> None:
        """Give a cluster its name, its leaders and its criteria."""
        cluster, first = row.cluster, self.coming.starts_on
        proposal = self.coming.clusters[cluster]
        if row.name and row.name != proposal.state.names.on(first) and self._has_document():
            with self._part(cluster, (*path, "name"), self._founder(cluster)) as part:
                rename(part, cluster, name=row.name, from_day=first, document=self.document)
        if cluster not in self.members.values():
            self._note(cluster, "năm sau không có đơn vị nào, nên không ghi gì thêm")
            return
        has_leaders = self.desk.ledger.regulations.by_id(self.coming.regulation).scoring.review
        leaders: Mapping[Leads, str | None] = {"HEAD": row.head, "DEPUTY": row.deputy}
        for role, unit in leaders.items():
            if has_leaders and unit:
                self._assign(cluster, unit, role, (*path, role.lower()), from_day)
        if has_leaders and not row.head:
            self._note(cluster, f"chưa có cụm, khối trưởng, nên {_LATER}")
        elif not row.criteria_of:
            self._note(cluster, "chưa có bộ tiêu chí của năm sau")
        else:
            self._copy(cluster, row.criteria_of, (*path, "criteria_of"))

    def _assign(
        self, cluster: str, unit: str, role: Leads, path: _Path, from_day: date | None
    ) -> None:
        """Assign a leader; from the season's first day if the term cannot begin before it."""
        coming, proposal = self.coming, self.coming.clusters[cluster]
        says = f"năm sau đơn vị {unit} không phải là thành viên của {cluster}"
        if not self.desk.faults.check(self.members.get(unit) == cluster, says, path=path):
            return
        if proposal.state.holder(role, coming.starts_on, coming.code) == unit:
            return
        if role in proposal.staying and proposal.leaders[role] == unit:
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

    def _copy(self, cluster: str, source: str, path: _Path) -> None:
        """Carry this season's tables over, each for the units that stay."""
        below = self.desk.states_below(CriteriaSet, CriteriaSet.stream_prefix(self.season, source))
        sets = [old_set for old_set in below if old_set.latest]
        if not self.desk.faults.check(sets, f"năm nay {source} không có bộ tiêu chí", path=path):
            return
        rules = self.desk.ledger.regulations.by_id(self.coming.regulation)
        units_without_criteria = [
            unit for unit, next_cluster in self.members.items() if next_cluster == cluster
        ]
        members = frozenset(units_without_criteria)
        for old_set in sets:
            table = old_set.sets[old_set.latest]
            units = tuple(unit for unit in table.units if unit in members)
            if table.units and not units:
                continue
            inside, group = table.bonus_inside, old_set.code(3)
            index, new_table = self.changed.pop((cluster, group), (0, None))
            rows, error_path = table.criteria, path
            if new_table and new_table.criteria != rows:
                rows, error_path = new_table.criteria, ("tables", index)
                inside = inside if rules.is_shipped else rules.scale.bonus_inside
            elif wrong := problems(rows, bonus_inside=inside, regulation=rules):
                self._note(cluster, f"theo quy định năm sau, {wrong[0]}, nên {_LATER}")
                continue
            draft = CriteriaDraft(
                criteria=rows, units=units, bonus_inside=inside, not_applicable=table.not_applicable
            )
            with self._part(cluster, error_path) as part:
                target = self.coming.code, cluster, group
                self.notices += carry_over(part, target, old_set, draft).notices
            units_without_criteria = [
                unit for unit in units_without_criteria if units and unit not in units
            ]
            if any(version == table.version for version, _ in old_set.spared):
                self._note(cluster, "các trường hợp «không áp dụng» của năm nay không chuyển sang")
        if units_without_criteria:
            unit_names = (
                ", ".join(units_without_criteria)
                if len(units_without_criteria) < len(members)
                else "các đơn vị"
            )
            self._note(cluster, f"{unit_names} chưa có bộ tiêu chí của năm sau")

    @contextmanager
    def _part(self, cluster: str, path: _Path, on_behalf_of: str | None = None) -> Iterator[Desk]:
        """Return the context of a part that is about a cluster in the next season."""
        with self.whole.part(*path) as part:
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
        says = "đổi tên hoặc thành viên của cụm, khối phải dẫn quyết định của cơ quan có thẩm quyền"
        return bool(self.desk.faults.basis(self.document, says, field="document"))

    def _note(self, cluster: str, says: str) -> None:
        kind = self.coming.clusters[cluster].state.kind
        self.notices.append(f"{cluster}: {leaders_called(says, kind)}")


_LATER = "chưa chép bộ tiêu chí; bảng của năm nay sẽ được điền sẵn ở trang «Bộ tiêu chí»"


def _can_begin(cluster: Cluster, unit: str, role: Leads, day: date) -> bool:
    """Return whether a unit is a member on `day`, and no term without a season blocks it."""
    return unit in cluster.roster(day) and not any(
        term.what.season is None
        and term.overlaps(day, None)
        and (term.what.role == role or term.what.unit == unit)
        for term in cluster.leadership.terms
    )
