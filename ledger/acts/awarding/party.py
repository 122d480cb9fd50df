"""Commands that record party ratings (xếp loại tổ chức cơ sở đảng; C.4).

A unit's eligibility for awards depends on the rating of the party organisation that covers it.
Party bodies supply the ratings, and one organisation can cover several units. To replace a rating,
the author sends its current level as `seen` (optimistic concurrency). `desk` is a command's
context, and `desk.mandate` its author and effective date.
"""

from collections import Counter
from collections.abc import Collection, Mapping
from datetime import date
from typing import Annotated, NamedTuple

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.combined import CombinedCommand
from ledger.acts.days import must_not_precede
from ledger.acts.faults import with_path_prefix
from ledger.acts.lookups import (
    check_office_name,
    check_registered_units,
    on_new_stream,
    require_registered,
)
from ledger.acts.offering import Offering
from ledger.acts.organising.new_codes import CodeGenerator
from ledger.acts.organising.registers import cover_unit, other_covering_organisation
from ledger.acts.required_fields import NeededWhen, Paper, Reason
from ledger.acts.rights import FOR_PARTY, PARTY_COMMITTEE, PARTY_INSPECTION, PARTY_ORG_COMMITTEE
from ledger.aggregates.body import Body, BodyKind
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import (
    CertifiedBy,
    PartyRating,
    RatedBy,
    RatingBody,
    Status,
    StatusOfRating,
    UnitsCovered,
)
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.english.phrases import phrase
from ledger.journal.journal import Act, Receipt
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.chosen_language import as_recorded
from ledger.kernel.events import Event
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Refused
from ledger.kernel.terms import Name, SeasonCode, UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, DocumentRef, PastDay, Value, viet_day
from ledger.rulebook.raters import ANY_RATERS, Evaluator, Rater, rater
from ledger.rulebook.regulation import PARTY_LEVELS, LevelOfParty, PartyLevel

RATING = PartyRating.stream_template
OF_ORGANISATION = "seasons/{season}/party-organisations/{organisation}"
PROVIDERS = (PARTY_ORG_COMMITTEE, PARTY_INSPECTION, PARTY_COMMITTEE, FOR_PARTY)
RatedAsOf = Annotated[
    PastDay | None,
    Called(
        "Tính đến ngày",
        "Văn bản không ghi thì bỏ trống: sổ tạm lấy ngày của văn bản.",
        "2024-11-30",
    ),
]
LevelSeen = Annotated[PartyLevel, Called("Mức đã xem", "Mức đang ghi trong sổ, trước khi thay.")]


@act(
    "party-rating.record",
    OF_ORGANISATION + "/ratings",
    says="Ghi nhận xếp loại tổ chức đảng",
    records="party-rating.recorded",
    about="party.rating",
    may=PROVIDERS,
    stream=RATING,
)
def record(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    organisation: Code,
    *,
    level: LevelOfParty,
    status: StatusOfRating,
    rated_by: RatedBy,
    as_of: RatedAsOf = None,
    covers: UnitsCovered = (),
    rated_by_body: RatingBody | None = None,
    seen: Annotated[
        LevelSeen | None, NeededWhen("khi đã có xếp loại dự kiến: ghi mức đang có")
    ] = None,
    evaluator: Evaluator | None = None,
    document: Paper = None,
) -> Receipt:
    """Record a party organisation's rating, by default for all units that it covers on `as_of`.

    `covers` can name only units covered on that date; others need a separate certificate (R-18).
    Units certified for the provisional rating stay covered, unless `covers` is given and omits
    them. If the rating body is registered, its relation to the organisation comes from the
    registers.
    """
    check_office_name(desk, rated_by, "rated_by", under=clause_about("party.rating"))
    paper = _rating_document(desk, status, rated_by, as_of, rated_by_body, evaluator, document)
    row = RatedOrganisation(organisation=organisation, level=level, covers=covers, seen=seen)
    rating_act, read_versions = _prepare_rating(desk, season, row, paper)
    return desk.record([rating_act], relies_on=read_versions)


class RatedOrganisation(Value):
    """One party organisation's rating, as a row of a document that may rate several."""

    organisation: Annotated[
        Code,
        Called("Tổ chức đảng", "Mã của tổ chức đảng đã ghi vào sổ.", "DB-PA"),
        CodeOf("organisation"),
    ]
    level: LevelOfParty
    covers: UnitsCovered = ()
    seen: Annotated[LevelSeen | None, NeededWhen("khi đã có xếp loại dự kiến: ghi mức đang có")] = (
        None
    )


class RatingDocument(NamedTuple):
    """The details of a rating document that apply to every organisation it rates.

    `rated_by` is the rater's name, `rated_by_body` its code if it is registered, and `evaluator`
    its stated relation to the rated organisation.
    """

    status: Status
    rated_by: str
    as_of: date
    rated_by_body: str | None
    evaluator: Rater | None
    document: DocumentRef | None
    as_of_assumed: bool = False


def _rating_document(
    desk: Desk,
    status: Status,
    rated_by: str,
    stated_day: date | None,
    rated_by_body: str | None,
    evaluator: Rater | None,
    document: DocumentRef | None,
) -> RatingDocument:
    """Bundle the details; an unstated as-of date is taken from the document, else the command."""
    as_of = stated_day or (document.date if document else None) or desk.mandate.on
    return RatingDocument(
        status, rated_by, as_of, rated_by_body, evaluator, document, as_of_assumed=not stated_day
    )


@act(
    "party-rating.record-all",
    "seasons/{season}/party-ratings",
    says="Ghi nhận xếp loại nhiều tổ chức đảng theo một văn bản",
    records="party-rating.recorded",
    about="party.rating",
    may=PROVIDERS,
    offer=Offering(shared=True),
)
def record_all(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    *,
    ratings: Annotated[
        tuple[RatedOrganisation, ...],
        Called(
            "Từng tổ chức đảng", "Từng tổ chức đảng và mức xếp loại; để trống mức thì không ghi."
        ),
        Field(min_length=1, max_length=2_000),
    ],
    status: StatusOfRating,
    rated_by: RatedBy,
    as_of: RatedAsOf = None,
    rated_by_body: RatingBody | None = None,
    evaluator: Evaluator | None = None,
    document: Paper = None,
) -> Receipt:
    """Record the ratings of several party organisations from one document, atomically."""
    desk.faults.check_unique((row.organisation for row in ratings), field="ratings")
    check_office_name(desk, rated_by, "rated_by", under=clause_about("party.rating"))
    paper = _rating_document(desk, status, rated_by, as_of, rated_by_body, evaluator, document)
    by_organisation = {row.organisation: row for row in ratings}  # duplicates are reported above
    return _record_ratings(desk, season, dict(enumerate(by_organisation.values())), paper)


class RatedUnit(Value):
    """The rating of a unit's party organisation, as a row of a document that lists units."""

    unit: UnitCode
    level: LevelOfParty
    organisation_name: Annotated[
        Name | None,
        Called(
            "Tên tổ chức đảng",
            "Như trong văn bản; chỉ dùng khi đơn vị chưa có tổ chức đảng trong sổ.",
            "Chi bộ Trường Mầm non Mẫu",
        ),
    ] = None
    seen: Annotated[LevelSeen | None, NeededWhen("khi đã có xếp loại dự kiến: ghi mức đang có")] = (
        None
    )


@act(
    "party-rating.record-units",
    "seasons/{season}/party-ratings-of-units",
    says="Ghi nhận xếp loại tổ chức đảng theo danh sách đơn vị",
    about="party.rating",
    may=PROVIDERS,
    offer=Offering(shared=True),
)
def record_units(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    *,
    ratings: Annotated[
        tuple[RatedUnit, ...],
        Called(
            "Từng đơn vị",
            "Mức xếp loại tổ chức đảng của từng đơn vị; để trống mức thì không ghi. "
            "Đơn vị chưa có tổ chức đảng trong sổ thì được ghi là có tổ chức đảng riêng.",
        ),
        Field(min_length=1, max_length=2_000),
    ],
    status: StatusOfRating,
    rated_by: RatedBy,
    as_of: RatedAsOf = None,
    rated_by_body: RatingBody | None = None,
    evaluator: Evaluator | None = None,
    document: Paper = None,
    covered_from: Annotated[
        PastDay | None,
        Called(
            "Tổ chức đảng mới tính cho đơn vị từ ngày",
            "Anh/chị chọn, không theo văn bản xếp loại. Để trống thì sổ lấy ngày đầu năm thi đua.",
        ),
    ] = None,
) -> Receipt:
    """Record party ratings from a list of units rather than of party organisations, atomically.

    If no organisation covers a unit on `as_of`, a new one is registered for it. That is managed by
    `rated_by_body`, or else by the body for which the command is submitted. It is named after the
    unit unless `organisation_name` is given.

    A rating does not say when the coverage began, so the registration is attributed to the clerk.
    Coverage starts on `covered_from`. The default, marked as assumed, is the season's first day, or
    `as_of` if another organisation has ever covered the unit.
    """
    desk.faults.check_unique((row.unit for row in ratings), field="ratings")
    check_office_name(desk, rated_by, "rated_by", under=clause_about("party.rating"))
    paper = _rating_document(desk, status, rated_by, as_of, rated_by_body, evaluator, document)
    organisation_by_unit, ever_covered_units = _coverage(desk, paper.as_of)
    season_start = min(desk.ledger.state(Season, season).starts_on or paper.as_of, paper.as_of)
    stated_start = _checked_coverage_start(desk, covered_from, paper.as_of)
    combination = CombinedCommand(desk)  # its parts are recorded in one transaction
    codes = CodeGenerator(desk.ledger)
    coverage_starts: list[date] = []
    manager = rated_by_body or desk.mandate.on_behalf_of or desk.mandate.by.body
    rating_by_index: dict[int, RatedOrganisation] = {}
    first_row_by_organisation: dict[str, RatedUnit] = {}
    for index, row in enumerate(ratings):
        if row.unit not in organisation_by_unit:
            default_start = paper.as_of if row.unit in ever_covered_units else season_start
            start = stated_start or default_start
            with combination.clerks_part("ratings", index) as part:
                coverage_starts.append(start)
                organisation_by_unit[row.unit] = _register_own_organisation(
                    part, row, start, manager, codes, is_stated=bool(stated_start)
                )
        if not (organisation := organisation_by_unit.get(row.unit)):
            continue  # its registration was refused, and that error is collected
        # Units may share an organisation. Its first row rates it, and the others must agree.
        first_row = first_row_by_organisation.setdefault(organisation, row)
        if first_row is row:
            rating_by_index[index] = RatedOrganisation(
                organisation=organisation, level=row.level, covers=(), seen=row.seen
            )
        _check_same_level(desk, index, row, first_row)
    with combination.part() as part:
        _record_ratings(part, season, rating_by_index, paper)
    receipt = combination.record()
    return receipt._replace(notices=(*receipt.notices, *_coverage_notices(coverage_starts)))


def _coverage(desk: Desk, day: date) -> tuple[dict[str, str], set[str]]:
    """Return each unit's party organisation on `day`, and the units that ever had one."""
    organisations = desk.states_below(PartyOrganisation, PartyOrganisation.stream_prefix())
    organisation_by_unit = {
        unit: PartyOrganisation.part(organisation.stream, "organisation")
        for organisation in organisations
        for unit in organisation.units(day)
    }
    periods = (period for organisation in organisations for period in organisation.coverages)
    return organisation_by_unit, {period.what for period in periods}


def _checked_coverage_start(desk: Desk, covered_from: date | None, day: date) -> date | None:
    """Return `covered_from`; if it is after the rating's `day`, add an error and return None."""
    if covered_from and covered_from > day:
        says = both(
            f"không được sau ngày xếp loại, {viet_day(day)}",
            f"This cannot be after the day of the rating, {day}.",
        )
        desk.faults.add(Refused(says, field="covered_from"))
        return None  # so that the rows are checked too
    return covered_from


def _check_same_level(desk: Desk, index: int, row: RatedUnit, other: RatedUnit) -> None:
    """Add an error if two units of one party organisation are given different ratings."""
    says = both(
        f"đơn vị {row.unit} chung tổ chức đảng với đơn vị {other.unit}, nên phải cùng một mức",
        f"{row.unit} and {other.unit} share a party organisation, so they need the same rating.",
    )
    path = ("ratings", index, "level")
    desk.faults.check(other.level == row.level, says, under=clause_about("party.rating"), path=path)


def _coverage_notices(first_days: list[date]) -> list[str]:
    """Return a notice for each day from which newly registered organisations cover their units."""
    return [
        both(
            f"{count} tổ chức đảng mới được tính cho đơn vị từ ngày {viet_day(first_day)}: "
            "văn bản xếp loại không nêu ngày này",
            f"New party organisations are assumed to cover their units from {first_day}.",
        )
        for first_day, count in Counter(first_days).items()
    ]


def _register_own_organisation(
    desk: Desk,
    row: RatedUnit,
    from_day: date,
    manager: str,
    codes: CodeGenerator,
    *,
    is_stated: bool,
) -> str:
    """Register a new party organisation that covers just one unit, and return its code.

    Unless `is_stated`, `from_day` is marked as assumed.
    """
    mandate, unit = desk.mandate, row.unit
    check_registered_units(desk, [unit], "unit")
    desk.faults.check(  # this role may supply ratings, but may not register organisations
        mandate.by.role is not Role.PARTY_INSPECTION,
        both(
            f"đơn vị {unit} chưa có tổ chức đảng trong sổ; hãy nhờ Thường trực "
            "Hội đồng đăng ký trước",
            f"{unit} has no party organisation. Record party-organisation.register and "
            "party-organisation.cover first.",
        ),
        under=clause_about("party.condition"),
        field="unit",
    )
    desk.faults.refuse()
    default_name = phrase("Tổ chức đảng {unit}", unit=desk.ledger.state(Unit, unit).names.last)
    name = row.organisation_name or as_recorded(default_name)
    code = codes.code_for(row.organisation_name or default_name)
    assumed_fields = None if is_stated else ("from_day",)
    require_registered(desk, [manager], "managed_by", "body")
    desk.on(PartyOrganisation, code).decide(
        on_new_stream(
            lambda state: state.register(
                name, managed_by=manager, from_day=from_day, assumed=assumed_fields
            )
        )
    )
    cover_unit(desk, code, unit, from_day, assumed=assumed_fields)
    return code


def _record_ratings(
    desk: Desk, season: str, ratings: Mapping[int, RatedOrganisation], paper: RatingDocument
) -> Receipt:
    """Record several party ratings in one transaction.

    `ratings` is keyed by row index in the request, so that errors can point to their row.
    """
    acts, relies_on = [], dict[str, int]()
    for index, row in ratings.items():
        with desk.faults.at("ratings", index):
            rating_act, read_versions = _prepare_rating(desk, season, row, paper, "ratings", index)
            acts.append(rating_act)
            relies_on |= read_versions
    return desk.record(acts, relies_on=relies_on)


def _prepare_rating(
    desk: Desk, season: str, row: RatedOrganisation, paper: RatingDocument, *path: str | int
) -> tuple[Act[PartyRating], dict[str, int]]:
    """Validate one party rating, and return its decision and the organisation's stream version.

    `path` is the rating's field path in the request, for error messages.
    """
    organisation = row.organisation
    state = desk.ledger.state(PartyOrganisation, organisation)
    covered_units = state.units(paper.as_of)
    replaces_provisional_rating = row.seen
    if replaces_provisional_rating:
        # Units that a certificate added to it stay covered, unless rated differently elsewhere.
        certified_units = desk.ledger.state(PartyRating, season, organisation).certified
        rated_elsewhere = _conflicting_ratings(
            desk, season, organisation, certified_units, row.level, paper.as_of
        )
        covered_units += tuple(
            unit for unit in certified_units if unit not in {*covered_units, *rated_elsewhere}
        )
    uncovered_units = [unit for unit in row.covers if unit not in covered_units]
    desk.faults.check(
        not uncovered_units,
        both(
            f"ngày {viet_day(paper.as_of)} tổ chức đảng {organisation} không bao gồm "
            f"đơn vị {', '.join(uncovered_units)}",
            f"The party organisation {organisation} does not cover {', '.join(uncovered_units)} on "
            f"{paper.as_of}.",
        ),
        under=clause_about("party.condition"),
        path=(*path, "covers"),
        code="unknown",
        first_act="party-organisation.cover",
    )
    evaluator = _evaluator(desk, state, paper.rated_by_body, paper.evaluator)
    stream = RATING.format(season=season, organisation=organisation)

    def decision(rating: PartyRating) -> Event:
        return rating.record(
            row.level,
            status=paper.status,
            rated_by=paper.rated_by,
            as_of=paper.as_of,
            covers=row.covers or covered_units,
            document=paper.document,
            rated_by_body=paper.rated_by_body,
            seen=row.seen,
            evaluator=evaluator,
            as_of_assumed=paper.as_of_assumed,
        )

    deciding = Act(PartyRating, stream, with_path_prefix(decision, *path) if path else decision)
    return deciding, {state.stream: state.version}


@act(
    "party-rating.revise",
    OF_ORGANISATION + "/rating-revisions",
    says="Điều chỉnh xếp loại tổ chức đảng",
    records="party-rating.revised",
    about="party.rating",
    may=PROVIDERS,
    stream=RATING,
)
def revise(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    organisation: Code,
    *,
    level: LevelOfParty,
    seen: LevelSeen,
    rated_by: RatedBy,
    rated_by_body: RatingBody | None = None,
    evaluator: Evaluator | None = None,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Change a party organisation's rating; `seen` must be the level currently recorded."""
    state = desk.ledger.state(PartyOrganisation, organisation)
    check_office_name(desk, rated_by, "rated_by", under=clause_about("party.rating"))
    rater_kind = _evaluator(desk, state, rated_by_body, evaluator)
    return desk.on(PartyRating, season, organisation).decide(
        lambda rating: rating.revise(
            level,
            seen=seen,
            rated_by=rated_by,
            document=document,
            reason=reason,
            rated_by_body=rated_by_body,
            evaluator=rater_kind,
        ),
    )


@act(
    "party-rating.certify-coverage",
    OF_ORGANISATION + "/rating-certificates",
    says="Xác nhận xếp loại áp dụng cho đơn vị khác",
    records="party-rating.coverage-certified",
    about="party.condition",
    may=PROVIDERS,
    stream=RATING,
)
def certify_coverage(
    desk: Desk,
    season: SeasonCode,
    organisation: Code,
    *,
    units: tuple[UnitCode, ...],
    certified_by: CertifiedBy,
    document: Paper = None,
) -> Receipt:
    """Record a certificate that a party organisation's current rating also applies to `units`.

    A unit is refused if another organisation covers it and has a different rating.
    """
    check_registered_units(desk, units, "units")
    check_office_name(desk, certified_by, "certified_by", under=clause_about("party.condition"))
    rating = desk.ledger.state(PartyRating, season, organisation).rating
    if rating and not desk.replays:  # conflicts must not block the replay of a stored certificate
        rated_elsewhere = _conflicting_ratings(
            desk, season, organisation, units, rating.level, rating.as_of
        )
        for unit, (home, level) in rated_elsewhere.items():
            says = both(
                f"ngày {viet_day(rating.as_of)} đơn vị {unit} thuộc {home}, đã xếp loại "
                f"«{PARTY_LEVELS[level]}»; nếu đơn vị đã chuyển đi, hãy ghi việc đó trước",
                f"On {rating.as_of}, {unit} belongs to {home}, which is rated {level}. If the "
                "unit has moved, record that first.",
            )
            path = ("units", units.index(unit))
            desk.faults.add(Refused(says, under=clause_about("party.condition"), path=path))

    def decision(state: PartyRating) -> Event:
        event = state.certify_coverage(units, certified_by=certified_by, document=document)
        if desk.mandate.dated and (first_rating := state.first_rating_event):
            must_not_precede(desk.mandate.on, first_rating, field="on")
        return event

    return desk.on(PartyRating, season, organisation).decide(decision)


@act(
    "party-rating.cancel",
    OF_ORGANISATION + "/rating-cancellations",
    says="Hủy xếp loại tổ chức đảng",
    records="party-rating.cancelled",
    about="party.rating",
    may=PROVIDERS,
    stream=RATING,
)
def cancel(
    desk: Desk,
    season: SeasonCode,
    organisation: Code,
    *,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Cancel a party organisation's current rating for the season."""
    return desk.on(PartyRating, season, organisation).decide(
        lambda rating: rating.cancel(document=document, reason=reason),
    )


def _conflicting_ratings(
    desk: Desk,
    season: str,
    organisation: str,
    units: Collection[str],
    level: PartyLevel,
    as_of: date,
) -> dict[str, tuple[str, PartyLevel]]:
    """Find the units that already have a different rating through another party organisation.

    The result maps each such unit to the name and rating level of that "home" organisation.
    """
    other_ratings = {}
    organisations = desk.ledger.states(PartyOrganisation) if units else {}
    for unit in units:
        if home := other_covering_organisation(organisations, organisation, unit, as_of, as_of):
            home_rating = desk.ledger.state(PartyRating, season, home).rating
            if home_rating and unit in home_rating.covers and home_rating.level != level:
                other_ratings[unit] = organisations[home].name or home, home_rating.level
    return other_ratings


def _evaluator(
    desk: Desk, organisation: PartyOrganisation, body: str | None, stated_kind: Rater | None
) -> Rater | None:
    """Return how the rating `body` is related to the party organisation it rates (B.III.1.2-2).

    It matters because a regulation can demand that a party committee made the rating. None means
    unknown or irrelevant. Adds a validation error if `stated_kind` contradicts the registers.
    """
    require_registered(desk, [body], "rated_by_body", "body")
    rules = desk.scope.rules
    is_built_in_regulation = rules.is_shipped
    if body is None:
        return stated_kind if is_built_in_regulation else None
    rating_body = desk.ledger.state(Body, body)
    is_committee = rating_body.kind is BodyKind.PARTY_COMMITTEE
    if not is_built_in_regulation:
        # An office's own regulation requires at most that the rater is some party committee.
        return "OTHER" if rules.party_committee_rates and not is_committee else None
    parent_body = desk.ledger.state(Body, rating_body.under) if rating_body.under else None
    actual_kind = rater(
        committee=is_committee,
        under_committee=parent_body is not None and parent_body.kind is BodyKind.PARTY_COMMITTEE,
        manages=organisation.managed_by == body,
    )
    is_unregistered = not rating_body.names  # that error is left to `require_registered`
    desk.faults.check(
        is_unregistered or stated_kind in {None, "OTHER", actual_kind},
        both(
            f"theo sổ đăng ký, {body} là {ANY_RATERS[actual_kind]}",
            f"The register gives {body} as a rater of the kind {actual_kind}.",
        ),
        under=clause_about("party.condition"),
        field="evaluator",
    )
    return stated_kind or actual_kind
