"""Commands for criteria sets (bộ tiêu chí): the versioned tables by which units are scored.

Units compete in clusters for a season (an emulation year). A cluster's Head issues one table for
each group of its units (B.I); a table that names no units is for all of them. The "standing body"
is the council's secretariat, which may record a table on another organisation's behalf. A
regulation is either "shipped" with the program or "issued" by an office.

`desk` is the command context, and `desk.mandate` says who acts, for whom and on which date.
`relies_on` holds the versions of streams that must not have changed when the events are recorded.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Annotated

from pydantic import Field

from ledger.acts.act import JUDGES_OTHERS, Desk, act
from ledger.acts.combined import CombinedCommand
from ledger.acts.lookups import check_cluster_members, require_registered, rules
from ledger.acts.offering import HEADS, Offering
from ledger.acts.required_fields import NeededWhen, Reason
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
from ledger.aggregates.criteria.criteria import with_default_penalty_limits, with_tariff_line
from ledger.aggregates.scorecard import SCORERS, Scorecard
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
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
GROUP_PATH = "seasons/{season}/clusters/{cluster}/criteria/{group}"

IssueReason = Annotated[ReasonText | None, NeededWhen("khi ban hành lại bộ tiêu chí đã có")]


@act(
    "criteria.issue",
    GROUP_PATH + "/issues",
    says="Ban hành bộ tiêu chí",
    records="criteria.set-issued",
    about="criteria.scale",
    may=(HEAD, DELEGATED),
    stream=CRITERIA,
    ends_with_season=True,
    looks_ahead=True,
    then=("criteria.report",),
    offer=Offering(shared=True, restates=True, creates=("criterion", "group")),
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
    criteria = with_default_penalty_limits(criteria)
    if tariff_line:
        criteria = with_tariff_line(criteria, rules(desk))
    _check_scorers(desk, criteria)
    draft = CriteriaDraft(
        criteria=criteria, units=units, bonus_inside=bonus_inside, not_applicable=not_applicable
    )
    if all_clusters:
        stream_key = season, cluster, group
        return _issue_for_all_clusters(
            desk, stream_key, draft, document, reason, keep_exemptions=keep_exemptions
        )
    return _issue(
        _for_head(desk, season, cluster),
        (season, cluster, group),
        draft,
        document=document,
        reason=reason,
        keep_exemptions=keep_exemptions,
    )


def _issue_for_all_clusters(
    desk: Desk,
    stream_key: tuple[str, str, str],
    draft: CriteriaDraft,
    document: DocumentRef | None,
    reason: str | None,
    *,
    keep_exemptions: bool,
) -> Receipt:
    """Issue a table for one cluster and for every other that has none yet, atomically."""
    season, cluster, group = stream_key
    if desk.mandate.by.role not in {Role.STANDING_BODY, Role.DISTRICT, Role.COUNCIL}:
        # A cluster's Head or Deputy cannot issue for other clusters.
        raise Refused(
            f"chỉ {Role.STANDING_BODY.viet} ghi cho nhiều cụm, khối", field="all_clusters"
        )
    if draft.units:  # a table for several clusters cannot name particular units
        raise Refused("bảng dùng cho nhiều cụm, khối thì không nêu riêng đơn vị", field="units")
    notices = list[str]()
    if _is_secretariat_naming_nobody(desk):
        desk = _for_issuer(desk, document)
        author = desk.mandate.on_behalf_of or desk.mandate.by.body
        # "The table is recorded in the name of …; if it is another's, choose that organisation"
        notices.append(
            f"bộ tiêu chí đứng tên {names_now(desk.ledger).get(author, author)}; "
            "nếu của nơi khác, hãy chọn ở «Ghi thay cơ quan khác»"
        )
    transaction = CombinedCommand(desk)
    for cluster_code in (cluster, *clusters_without_criteria(desk.ledger, season, but=cluster)):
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


def _is_secretariat_naming_nobody(desk: Desk) -> bool:
    """Return whether the standing body submits the command without saying on whose behalf."""
    return desk.mandate.by.role is Role.STANDING_BODY and not desk.mandate.on_behalf_of


def _for_head(desk: Desk, season: str, cluster: str) -> Desk:
    """Return a context that credits the cluster's Head, if the standing body named no issuer.

    A regulation without a review of scores has no Heads, so the context then stays as it is.
    """
    if not (_is_secretariat_naming_nobody(desk) and desk.scope.rules.scoring.review):
        return desk
    cluster_state = desk.ledger.state(Cluster, cluster)
    day_in_season = desk.scope.day(desk.mandate.on)
    head = cluster_state.holder("HEAD", day_in_season, season)
    role = Role.HEAD if head else None
    return replace(desk, mandate=replace(desk.mandate, on_behalf_of=head, represented=role))


def _for_issuer(desk: Desk, document: DocumentRef | None) -> Desk:
    """Return a context that records a table for all clusters on behalf of its document's issuer.

    If the document names no issuer, that is the office's committee, provided there is exactly one.
    If no committee or council results, the table is recorded in the standing body's own name.
    """
    council = desk.scope.council or ""
    committees = _committees_serving(desk, council)
    # A document names its issuer outright, or by the initials in its number, as in 12/QĐ-UBND.
    if initials := document and issuer_initials(document.printed, document.issuer):
        issuer = issuer_among(initials, committees | {council: names_now(desk.ledger)[council]})
    else:
        issuer = next(iter(committees)) if len(committees) == 1 else None
    role = Role.DISTRICT if issuer else None
    if issuer == council:
        role = Role.COUNCIL
    return replace(desk, mandate=replace(desk.mandate, on_behalf_of=issuer, represented=role))


def _committees_serving(desk: Desk, council: str) -> dict[str, str]:
    """Return by code the names of the committees (`DISTRICT`) tied to this council, or to none."""
    committees = {}
    for body, name in bodies_of_kinds(desk.ledger, [BodyKind.DISTRICT]).items():
        councils = councils_served(desk.ledger, body, desk.mandate.on, standing={})
        if not councils or council in councils:
            committees[body] = name
    return committees


def clusters_without_criteria(ledger: Ledger, season: str, *, but: str) -> list[str]:
    """Return the season's other clusters that have members and no table."""
    issued_sets = [
        table for table in ledger.states(CriteriaSet, season).values() if table.latest_version
    ]
    excluded_clusters = {but, *(CriteriaSet.part(table.stream, "cluster") for table in issued_sets)}
    return [
        cluster for cluster in units_in_season(ledger, season) if cluster not in excluded_clusters
    ]


@act(
    "criteria.clone",
    GROUP_PATH + "/clones",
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
    version = from_version or source.latest_version
    if (table := source.sets.get(version)) is None:
        # "There is no such table (or version) to copy". Blame the version only if the table exists.
        version_text = f", lần {from_version}," if from_version else ""
        field = "from_version" if from_version and source.latest_version else "from_season"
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
    original = _original_issue(desk, source)
    origin = Origin(
        criteria=source.stream,
        version=source.latest_version,
        issuer=original.on_behalf_of or original.by.body,
        document=original.facts.document or original.source,
        changed=True if draft.criteria != original.facts.criteria else None,
    )
    relies_on = {source.stream: source.version}
    return _issue(
        desk, stream_key, draft, document=None, reason=None, origin=origin, relies_on=relies_on
    )


def _original_issue(desk: Desk, criteria_set: CriteriaSet) -> AnyRecorded:
    """Follow a table's chain of copies back to an issue that is no copy or cites a document."""
    event = _issue_events(desk, criteria_set.stream)[criteria_set.latest_version]
    while (origin := event.facts.origin) and not event.facts.document:
        copied_event = _issue_events(desk, origin.criteria).get(origin.version)
        # If the copied version was voided, it is gone, or a later issue has taken its number.
        if not copied_event or copied_event.order >= event.order:
            break
        event = copied_event
    return event


def _issue_events(desk: Desk, stream: str) -> dict[int, AnyRecorded]:
    """Return the events that issued a criteria set and were not voided, by version."""
    events = standing(desk.ledger.journal.history(stream))
    return {
        event.facts.version: event for event in events if isinstance(event.facts, CriteriaSetIssued)
    }


def _check_scorers(desk: Desk, criteria: TableRows) -> None:
    """Add an error for each row that is to be scored by an organisation that is not registered."""
    # The built-in `SCORERS` need no check; None keeps the other rows' indexes for error paths.
    scorers = [None if row.scored_by in SCORERS else row.scored_by for row in criteria]
    # An office's own regulation may also let a unit score the others.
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
    """Issue a table for a group, unless its units already belong to the cluster's other groups.

    With `keep_exemptions`, criteria that did not apply to a unit are marked so in this version too.
    """
    season, cluster, group = stream_key
    stream = CRITERIA.format(season=season, cluster=cluster, group=group)
    check_cluster_members(desk, draft.units, "units")
    cluster_streams = desk.ledger.journal.streams(CriteriaSet.stream_prefix(season, cluster))
    other_sets = desk.states(CriteriaSet, [other for other in cluster_streams if other != stream])
    units_by_group = {
        CriteriaSet.part(other.stream, "group"): other.sets[other.latest_version].units
        for other in other_sets
        if other.latest_version
    }
    other_group_by_unit = {unit: code for code, units in units_by_group.items() for unit in units}
    catch_all_groups = [code for code, units in units_by_group.items() if not units]

    # Read the exemptions from the stored events, because their reasons are copied too.
    history = desk.ledger.journal.history(stream)
    payloads = [recorded.facts for recorded in standing(history)] if keep_exemptions else []
    exemptions = [facts for facts in payloads if isinstance(facts, CriterionMarkedNotApplicable)]

    def decision(criteria_set: CriteriaSet) -> Sequence[Event]:
        faults = Faults(clause_about("criteria.scale"))
        with faults.at():
            event = criteria_set.issue(
                draft,
                regulation=rules(desk),
                document=document,
                reason=reason,
                elsewhere=other_group_by_unit,
                origin=origin,
            )
        # Only one group can be for all of the cluster's units; the others must name theirs.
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
            **{other.stream: other.version for other in other_sets},
        },
    )
    return receipt._replace(
        notices=(*receipt.notices, *_bonus_mismatch_notices(draft, rules(desk)))
    )


def _bonus_mismatch_notices(draft: CriteriaDraft, regulation: Regulation) -> Iterator[str]:
    """Warn if a table and an issued regulation differ on whether the bonus is inside the scale."""
    inside = regulation.scale.bonus_inside
    if regulation.is_shipped or draft.bonus_inside in {None, inside}:
        return
    if any(row.type == "bonus" for row in draft.criteria):
        # "trong" is inside and "ngoài" outside. The notice ends: "the table will be followed".
        in_regulation, in_table = ("trong", "ngoài") if inside else ("ngoài", "trong")
        yield (
            f"bộ tiêu chí này để điểm thưởng {in_table} thang điểm, "
            f"còn quy định để {in_regulation} thang "
            f"điểm ({regulation.citation(regulation.scale.clause)}); sổ sẽ tính theo bộ tiêu chí"
        )


@act(
    "criteria.report",
    GROUP_PATH + "/reports",
    says="Báo cáo bộ tiêu chí",
    records="criteria.set-reported",
    about="criteria.scale",
    may=(HEAD, DELEGATED),
    stream=CRITERIA,
    offer=Offering(needs=(HEADS,), called_for=lambda rules: rules.asks_for("criteria.report")),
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
    GROUP_PATH + "/exemptions",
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
    """Record that a criterion does not apply to a unit.

    It counts for the unit's self-scores of later days, also for those that are already recorded.
    """
    check_cluster_members(desk, [unit], "unit")
    card = desk.state(Scorecard, Scorecard.stream_id(season, unit))
    receipt = desk.on(CriteriaSet, season, cluster, group).decide(
        lambda s: s.mark_not_applicable(unit, criterion, reason=reason, document=document)
    )
    if criterion not in card.leaves:
        return receipt
    says = both(
        f"{unit} đã tự chấm tiêu chí {criterion} từ trước; điểm chỉ đổi khi đơn vị gửi lại",
        f"{unit} scored {criterion} before this. Its points change only with a new self-score.",
    )
    return receipt._replace(notices=(says,))
