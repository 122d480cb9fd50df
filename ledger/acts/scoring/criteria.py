"""Commands for criteria sets (bộ tiêu chí), which a cluster's head issues for each group (B.I)."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Annotated

from pydantic import Field

from ledger.acts.act import JUDGES_OTHERS, Desk, act
from ledger.acts.combined import Combined
from ledger.acts.lookups import of_cluster, require_registered, rules
from ledger.acts.needed import NeededWhen, Reason
from ledger.acts.offering import HEADS, Offering
from ledger.acts.rights import DELEGATED, HEAD
from ledger.acts.scope import resolve
from ledger.aggregates.body import BodyKind
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import (
    BonusInside,
    CriteriaDraft,
    CriteriaSet,
    CriteriaSetIssued,
    CriterionMarkedNotApplicable,
    Origin,
    ReportedTo,
    SetVersion,
    TableRows,
    WhenNotApplicable,
)
from ledger.aggregates.criteria.criteria import with_limits, with_tariff_line
from ledger.aggregates.scorecard import SCORERS
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, Event, standing, viet_stream
from ledger.kernel.fields import NEW_CODE, Called, CodeOf
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.terms import (
    ClusterCode,
    CriterionCode,
    Document,
    ReasonText,
    SeasonCode,
    UnitCode,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, DocumentRef
from ledger.ledger import Ledger
from ledger.questions.organising.directory import (
    bodies_of_kinds,
    councils_served,
    names_now,
    units_in_season,
)
from ledger.questions.organising.issuers import issuer_among, issuer_initials
from ledger.rulebook.regulation import Regulation

CRITERIA = CriteriaSet.stream_template
OF_GROUP = "seasons/{season}/clusters/{cluster}/criteria/{group}"

IssueReason = Annotated[ReasonText | None, NeededWhen("khi ban hành lại bộ tiêu chí đã có")]


@act(
    "criteria.issue",
    OF_GROUP + "/issues",
    says="Ban hành bộ tiêu chí",
    records="criteria.set-issued",
    about="criteria.scale",
    may=(HEAD, DELEGATED),
    stream=CRITERIA,
    ends_with_season=True,
    looks_ahead=True,
    then=("criteria.report",),
    offer=Offering(shared=True, creates=("criterion", "group")),
)
def issue(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    group: Annotated[Code, NEW_CODE],
    *,
    criteria: Annotated[TableRows, Field(min_length=1, max_length=1_000), JUDGES_OTHERS],
    bonus_inside: BonusInside | None = None,
    units: tuple[UnitCode, ...] = (),
    not_applicable: Annotated[
        WhenNotApplicable | None,
        NeededWhen("khi còn giữ tiêu chí không áp dụng cho đơn vị"),
    ] = None,
    document: Document | None = None,
    reason: IssueReason = None,
    keep_exemptions: Annotated[
        bool,
        Called(
            "Giữ các tiêu chí không áp dụng",
            "Có, nếu tiêu chí không áp dụng cho đơn vị ở lần trước thì lần này cũng vậy.",
        ),
    ] = True,
    all_clusters: Annotated[
        bool | None,
        Called(
            "Dùng cho cả các cụm, khối chưa có bộ tiêu chí",
            "Chỉ Thường trực Hội đồng chọn được; cụm, khối đã có bộ tiêu chí thì giữ nguyên.",
        ),
    ] = None,
    tariff_line: Annotated[
        bool | None,
        Called(
            "Thêm dòng điểm trừ theo quy định",
            "Để trừ vào tổng điểm theo mức của quy định, khi bảng chưa có dòng điểm trừ.",
        ),
    ] = None,
) -> Receipt:
    """Issue the next version of a group's table, for the units named or for every unit.

    A unit belongs to one group only, so the act relies on the current tables of the other groups.
    Criteria that did not apply to a unit under the previous version are marked again for this one
    in the same act (R-10: it must be explicit), unless the Head decides otherwise. Without
    `bonus_inside`, the bonus is where the regulation puts it.

    Under an issued regulation the office's committee or council may issue a table too. The standing
    body records one for either, by default for the Head. With `all_clusters` it is also that of
    each other cluster that has none yet, and by default that of its document's issuer.
    `tariff_line` adds a line for the regulation's tariffs to a table that has no deductions.
    A deduction without `max` gets the sum of the other maxima.
    """
    criteria = with_limits(criteria)
    if tariff_line:
        criteria = with_tariff_line(criteria, rules(desk))
    _check_scorers(desk, criteria)
    draft = CriteriaDraft(
        criteria=criteria, units=units, bonus_inside=bonus_inside, not_applicable=not_applicable
    )
    if not all_clusters:
        return _issue(
            _for_head(desk, season, cluster),
            (season, cluster, group),
            draft,
            document=document,
            reason=reason,
            keep_exemptions=keep_exemptions,
        )
    if desk.mandate.by.role not in {Role.STANDING_BODY, Role.DISTRICT, Role.COUNCIL}:
        raise Refused(
            f"chỉ {Role.STANDING_BODY.viet} ghi cho nhiều cụm, khối", field="all_clusters"
        )
    if units:
        raise Refused("bảng dùng cho nhiều cụm, khối thì không nêu riêng đơn vị", field="units")
    notices = list[str]()
    if desk.mandate.by.role is Role.STANDING_BODY and not desk.mandate.on_behalf_of:
        desk = _for_issuer(desk, document)
        author = desk.mandate.on_behalf_of or desk.mandate.by.body
        notices.append(
            f"bộ tiêu chí đứng tên {names_now(desk.ledger).get(author, author)}; "
            "nếu của nơi khác, hãy chọn ở «Ghi thay cơ quan khác»"
        )
    transaction = Combined(desk)
    for cluster_code in (cluster, *without_criteria(desk.ledger, season, but=cluster)):
        with transaction.part() as part:
            scope = resolve(
                part.ledger, {"season": season, "cluster": cluster_code}, desk.mandate.on
            )
            notices += _issue(
                replace(part, scope=scope),
                (season, cluster_code, group),
                draft,
                document=document,
                reason=reason if cluster_code == cluster else None,
                keep_exemptions=keep_exemptions,
            ).notices
        desk.faults.refuse()  # every other cluster would repeat the table's errors
    receipt = transaction.record()
    return receipt._replace(notices=tuple(dict.fromkeys((*receipt.notices, *notices))))


def _for_head(desk: Desk, season: str, cluster: str) -> Desk:
    """Return the context in which the standing body records on behalf of a cluster's head."""
    is_own = desk.mandate.by.role is Role.STANDING_BODY and not desk.mandate.on_behalf_of
    if not (is_own and desk.scope.rules.scoring.review):
        return desk
    state = desk.ledger.state(Cluster, cluster)
    head = state.holder("HEAD", desk.scope.day(desk.mandate.on), season)
    role = Role.HEAD if head else None
    return replace(desk, mandate=replace(desk.mandate, on_behalf_of=head, represented=role))


def _for_issuer(desk: Desk, document: DocumentRef | None) -> Desk:
    """Return a context that records a table for all clusters on behalf of its document's issuer.

    If the document names no issuer, that is the office's committee. If it names neither the
    committee nor the council, the table is recorded in the standing body's own name.
    """
    ledger, council = desk.ledger, desk.scope.council or ""
    committees = {
        body: name
        for body, name in bodies_of_kinds(ledger, [BodyKind.DISTRICT]).items()
        if council in (councils_served(ledger, body, desk.mandate.on, {}) or [council])
    }
    issuer = next(iter(committees)) if len(committees) == 1 else None
    if initials := document and issuer_initials(document.printed, document.issuer):
        issuer = issuer_among(initials, committees | {council: names_now(ledger)[council]})
    role = Role.COUNCIL if issuer == council else Role.DISTRICT if issuer else None
    return replace(desk, mandate=replace(desk.mandate, on_behalf_of=issuer, represented=role))


def without_criteria(ledger: Ledger, season: str, *, but: str) -> list[str]:
    """Return the season's other clusters that have members and no table."""
    sets = [*ledger.states(CriteriaSet, season).values()]
    excluded_clusters = {but, *(table.code(2) for table in sets if table.latest)}
    return [
        cluster for cluster in units_in_season(ledger, season) if cluster not in excluded_clusters
    ]


@act(
    "criteria.clone",
    OF_GROUP + "/clones",
    says="Chép bộ tiêu chí của năm trước",
    about="criteria.scale",
    may=(HEAD, DELEGATED),
    stream=CRITERIA,
    ends_with_season=True,
    looks_ahead=True,
    offer=Offering(done_now=True),
)
def clone(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    group: Annotated[Code, NEW_CODE],
    *,
    from_season: Annotated[
        SeasonCode, Called("Chép từ năm", "Năm thi đua của bộ tiêu chí được chép.", "2023")
    ],
    from_cluster: Annotated[
        ClusterCode | None,
        Called("Chép từ cụm, khối", "Bỏ trống nếu chép của chính cụm, khối này.", "CUM-06"),
        JUDGES_OTHERS,
    ] = None,
    from_group: Annotated[
        Code | None,
        Called("Chép từ nhóm", "Mã nhóm của bộ tiêu chí cũ; bỏ trống nếu cùng nhóm.", "CHUNG"),
        CodeOf("group"),
        JUDGES_OTHERS,
    ] = None,
    from_version: SetVersion | None = None,
    units: Annotated[
        tuple[UnitCode, ...] | None,
        NeededWhen("khi bản được chép dùng cho mọi đơn vị mà nhóm khác cũng vậy"),
    ] = None,
    document: Document | None = None,
    reason: IssueReason = None,
) -> Receipt:
    """Issue a copy of another season's table as this group's next version.

    By default, it is the latest version for the same cluster, group and units. The new version
    names its original. Marks that a criterion does not apply to a unit are not copied.
    """
    source_stream = CRITERIA.format(
        season=from_season, cluster=from_cluster or cluster, group=from_group or group
    )
    source = desk.state(CriteriaSet, source_stream)
    version = from_version or source.latest
    if (table := source.sets.get(version)) is None:
        version_text = f", lần {from_version}," if from_version else ""
        field = "from_version" if from_version and source.latest else "from_season"
        raise Refused(
            f"chưa có {viet_stream(source_stream)}{version_text} để chép",
            under=clause_about("criteria.scale"),
            field=field,
        )
    draft = CriteriaDraft(
        criteria=table.criteria,
        units=table.units if units is None else units,
        bonus_inside=table.bonus_inside,
        not_applicable=table.not_applicable,
    )
    return _issue(
        desk,
        (season, cluster, group),
        draft,
        document=document,
        reason=reason,
        origin=Origin(criteria=source_stream, version=version),
        relies_on={source.stream: source.version},
    )


def carry_over(
    desk: Desk, stream_key: tuple[str, str, str], source: CriteriaSet, draft: CriteriaDraft
) -> Receipt:
    """Issue a criteria table in another season, recording its first issuer and document."""
    _check_scorers(desk, draft.criteria)
    entry = _issues(desk, source.stream)[source.latest]
    while (first := entry.facts).origin and not first.document:
        earlier = _issues(desk, first.origin.criteria).get(first.origin.version)
        if not earlier or earlier.order >= entry.order:  # the original was declared an error
            break
        entry = earlier
    origin = Origin(
        criteria=source.stream, version=source.latest, issuer=entry.on_behalf_of or entry.by.body,
        document=first.document or entry.source, changed=draft.criteria != first.criteria or None,
    )  # fmt: skip
    relies_on = {source.stream: source.version}
    return _issue(
        desk, stream_key, draft, document=None, reason=None, origin=origin, relies_on=relies_on
    )


def _issues(desk: Desk, stream: str) -> dict[int, AnyRecorded]:
    """Return the valid events that issued a criteria set, by version."""
    valid = standing(desk.ledger.journal.history(stream))
    return {r.facts.version: r for r in valid if isinstance(r.facts, CriteriaSetIssued)}


def _check_scorers(desk: Desk, criteria: TableRows) -> None:
    scorers = [None if c.scored_by in SCORERS else c.scored_by for c in criteria]
    kinds = ("body",) if desk.scope.rules.is_shipped else ("body", "unit")
    require_registered(desk, scorers, "criteria", *kinds, under=clause_about("criteria.scale"))


def _issue(
    desk: Desk,
    stream_key: tuple[str, str, str],
    draft: CriteriaDraft,
    *,
    document: DocumentRef | None,
    reason: str | None,
    origin: Origin | None = None,
    keep_exemptions: bool = True,
    relies_on: Mapping[str, int] | None = None,
) -> Receipt:
    """Issue a table for a group, relying on the current tables of the other groups."""
    season, cluster, group = stream_key
    stream = CRITERIA.format(season=season, cluster=cluster, group=group)
    of_cluster(desk, draft.units, "units")
    streams = desk.ledger.journal.streams(CriteriaSet.stream_prefix(season, cluster))
    others = desk.states(CriteriaSet, [s for s in streams if s != stream])
    elsewhere = {u: s.code(3) for s in others if s.latest for u in s.sets[s.latest].units}
    catch_all_groups = [s.code(3) for s in others if s.latest and not s.sets[s.latest].units]

    history = desk.ledger.journal.history(stream)  # with reasons, which are copied
    marks = [r.facts for r in standing(history)] if keep_exemptions else []
    exemptions = [m for m in marks if isinstance(m, CriterionMarkedNotApplicable)]

    def decision(criteria_set: CriteriaSet) -> Sequence[Event]:
        faults = Faults(clause_about("criteria.scale"))
        with faults.at():
            event = criteria_set.issue(
                draft,
                regulation=rules(desk),
                document=document,
                reason=reason,
                elsewhere=elsewhere,
                origin=origin,
            )
        faults.check(
            not catch_all_groups or draft.units,
            f"nhóm {', '.join(catch_all_groups)} đã dùng cho mọi đơn vị của cụm, khối; "
            "nhóm khác phải nêu các đơn vị của mình",
            field="units",
        )
        faults.refuse()
        return event, *criteria_set.carry_over_exemptions(event, exemptions)

    receipt = desk.decide(
        CriteriaSet,
        stream,
        decision,
        relies_on={
            **(relies_on or {}),
            stream: len(history),
            **{other.stream: other.version for other in others},
        },
    )
    return receipt._replace(notices=(*receipt.notices, *_bonus_elsewhere(draft, rules(desk))))


def _bonus_elsewhere(draft: CriteriaDraft, regulation: Regulation) -> Iterator[str]:
    """Warn if a table and an issued regulation differ on whether the bonus is inside the scale."""
    inside = regulation.scale.bonus_inside
    if regulation.is_shipped or draft.bonus_inside in {None, inside}:
        return
    if any(row.type == "bonus" for row in draft.criteria):
        in_regulation, in_table = ("trong", "ngoài") if inside else ("ngoài", "trong")
        yield (
            f"bộ tiêu chí này để điểm thưởng {in_table} thang điểm, "
            f"còn quy định để {in_regulation} thang "
            f"điểm ({regulation.cited(regulation.scale.clause)}); sổ sẽ tính theo bộ tiêu chí"
        )


@act(
    "criteria.report",
    OF_GROUP + "/reports",
    says="Báo cáo bộ tiêu chí",
    records="criteria.set-reported",
    about="criteria.scale",
    may=(HEAD, DELEGATED),
    stream=CRITERIA,
    offer=Offering(needs=(HEADS,), asked=lambda rules: rules.asks_for("criteria.report")),
)
def report(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    group: Code,
    *,
    to: ReportedTo,
    version: SetVersion | None = None,
    document: Document | None = None,
) -> Receipt:
    """Report a version, or the latest, to the district and the council."""
    return desk.on(CriteriaSet, season, cluster, group).decide(
        lambda s: s.report(to, version=version, document=document)
    )


@act(
    "criteria.mark-not-applicable",
    OF_GROUP + "/exemptions",
    says="Ghi tiêu chí không áp dụng cho một đơn vị",
    records="criteria.criterion-marked-not-applicable",
    about="criteria.scale",
    may=(HEAD, DELEGATED),
    stream=CRITERIA,
    ends_with_season=True,
    looks_ahead=True,
)
def mark_not_applicable(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    group: Code,
    *,
    unit: UnitCode,
    criterion: CriterionCode,
    reason: Reason = None,
    document: Document | None = None,
) -> Receipt:
    """Record that a criterion does not apply to a unit."""
    of_cluster(desk, [unit], "unit")
    return desk.on(CriteriaSet, season, cluster, group).decide(
        lambda s: s.mark_not_applicable(unit, criterion, reason=reason, document=document)
    )
