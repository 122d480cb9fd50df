"""The award feeds: `eligibility` (who qualifies for what) and `awards` (each award's progress).

A feed is a table that other systems copy incrementally. Its SQL selects each row's key and
`position`, the last event that may have changed the row. Most joins exist only to find that: each
gives as `moved` the last change of one input, and the greatest wins. `{at}` prefixes a read model,
so that it can be read live or at a past point; `placed`, `members`, `seasons` and `errors` come
from `sql_fragments`. The `fill` function computes the remaining columns from events, and a row
whose `present` column is null is a deletion.

A verdict's "headline" is its conclusion, and its "grounds" are the reasons for it. "Conflicts"
are grounds that must be checked first; `ground_mark` lists the streams that may have some. An
"open" award is one that a unit can reach without being downgraded to it.
"""

# ruff: noqa: S608 — our own text

from collections.abc import Container, Iterator
from typing import Any, get_args

from psycopg import Connection

from ledger.aggregates.award import Award
from ledger.aggregates.award.procedure import FileState
from ledger.aggregates.guidance import AnnualGuidanceIssued, Guidance
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.code_names import names_of
from ledger.kernel.events import EnteredInError
from ledger.kernel.terms import Layer
from ledger.ledger import Ledger
from ledger.projections.awards import AWARD, AwardDraft
from ledger.projections.cluster_result import award_history
from ledger.projections.eligibility import (
    KnownFacts,
    build_unit_case,
    load_known_facts,
    unit_eligibility_streams,
)
from ledger.projections.past import TableSnapshot
from ledger.projections.projection import rows_in_memory
from ledger.questions.awarding.award_register import register_row
from ledger.questions.awarding.award_views import LAPSED, MENDED, NO_LONGER_NOMINATED, AwardStatus
from ledger.questions.awarding.ground_conflicts import ConflictCode, ground_conflicts
from ledger.questions.awarding.obstacles import ADVERSE_EFFECTS
from ledger.questions.reporting.feed_definitions import sql_fragments as sql
from ledger.questions.reporting.feed_definitions.declaration import (
    DELETED,
    POSITION,
    SEASON,
    UNIT,
    FeedColumn,
    RawRow,
    day,
    declare_feed,
    flag,
    key,
    points,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import (
    DOCUMENT_NUMBER,
    LAYER_NAME,
    UNIT_COLUMNS,
    document_number,
    name_column,
    party_rating_name,
)
from ledger.questions.reporting.feed_definitions.snapshot import reckoning_on
from ledger.questions.working_year.finding_kinds import TITLES
from ledger.rulebook.awarding import STEP_NAMES, ContradictionCode
from ledger.rulebook.eligibility import ANY_HEADLINES, HEADLINES, CaseVerdict, Headline, UnitGrounds
from ledger.rulebook.placing import open_awards
from ledger.rulebook.regulation import DEFAULT, Grantor, PartyLevel, Regulation, regulation

_UNIT_STREAM_KINDS = ("scorecard", "conduct", "matter", "party-rating", "grade")
"""The stream types whose events give a unit its first rows in the eligibility feed."""
_GROUNDS = {
    "SCORE": "điểm", "PARTY_RATING": "xếp loại tổ chức đảng", "LIMITATION": "hạn chế",
    "PUBLIC_INDIGNATION": "vụ việc gây bức xúc", "INSPECTION": "thanh tra, kiểm tra",
    "REMEDIATION": "khắc phục sau thanh tra", "DISCIPLINE": "kỷ luật", "PROSECUTION": "khởi tố",
    "MATTER": "vụ việc được xác minh", "CONDITION": "điều kiện khác", "GRADE": "xếp loại đơn vị",
    "AWARD": "danh hiệu cần có",
}  # fmt: skip
_HEADLINES = {"LOWER_ONLY": "chỉ đủ điều kiện mức thấp hơn", "LEFT": "đã rời cụm, khối"}
"""The conclusions that the feed `eligibility` has beside those of a verdict."""
_STATUSES = {**names_of(AwardStatus), "REPLACED": NO_LONGER_NOMINATED}
_FAULT_NAMES = TITLES | {
    MENDED: "Chưa đủ điều kiện khi xét, nay đã đủ",
    LAPSED: "Nay không còn đủ điều kiện",
}
_FAULTS = (*get_args(ContradictionCode), MENDED, LAPSED, "BALLOT_OTHER_SIZE", "BALLOT_NO_QUORUM")
_NOT_WAITING = {"PREPARED", "REPLACED", "GRANTED", "REFUSED", "CANCELLED"}


def _further_awards(ledger: Ledger, cut: Cut | None) -> Iterator[tuple[str, str]]:
    """Yield the (season, award code) pairs that need feed rows beyond the regulation's own awards.

    There are two cases. Units had rows for the award under an earlier regulation, until another was
    adopted or the adoption was voided. Or the award cannot normally be requested, but a guidance
    document gave it a quota; it has rows for as long as the quota holds.
    """
    journal = ledger.journal
    histories = journal.below(Season.stream_prefix(), Guidance.stream_prefix(), until=cut)
    for stream, history in histories.items():
        if not Season.owns(stream):
            continue
        season = Season.part(stream, "season")
        with_quota = set[str]()
        for guidance in histories.get(Guidance.stream_id(season), ()):
            if type(guidance.facts) is AnnualGuidanceIssued:
                with_quota.update(quota.level for quota in guidance.facts.quotas)
        # Replay the season event by event, to see which awards each event removed.
        earlier_codes = set[str]()
        for count, recorded in enumerate(history, start=1):
            adoptions = Season.folded(stream, history[:count]).regulations
            regulations = [ledger.regulations.by_id(adoption.regulation) for adoption in adoptions]
            regulations = regulations or [regulation()]  # the default, if none was adopted
            open_codes = {award.code for rules in regulations for award in open_awards(rules)}
            if with_quota - open_codes:
                codes_with_quotas = {
                    award.code for rules in regulations for award in open_awards(rules, with_quota)
                }
                yield from ((season, code) for code in codes_with_quotas - open_codes)
            lost_codes = earlier_codes - open_codes
            if lost_codes and _has_unit_rows(ledger, season, Cut(recorded.position)):
                yield from ((season, code) for code in lost_codes)
            earlier_codes = open_codes


def _has_unit_rows(ledger: Ledger, season: str, cut: Cut) -> bool:
    """Return whether any unit had rows in the season's eligibility feed by `cut`."""
    return any(ledger.journal.streams(f"{kind}/{season}/", cut) for kind in _UNIT_STREAM_KINDS)


def regulation_params(ledger: Ledger, cut: Cut | None) -> dict[str, Any]:
    """Return the SQL parameters that describe the regulations to the feeds' queries.

    `capped` lists the regulations that rank by totals capped to the scale. The parallel arrays
    `rules` and `requests` pair each regulation with each award that can be requested under it.
    `seasons` and `former` pair each season with the awards that it lost through a change of
    regulation or gained through a quota.
    """
    regulations = ledger.regulations.adoptable()
    former = list(_further_awards(ledger, cut))
    pairs = [(rules.id, award.code) for rules in regulations for award in open_awards(rules)]
    return {
        "seasons": [season for season, _ in former],
        "former": [code for _, code in former],
        "capped": [rules.id for rules in regulations if rules.scale.ranked == "CAPPED"],
        "rules": [rules for rules, _ in pairs],
        "requests": [code for _, code in pairs],
    }


def _add_verdicts(
    ledger: Ledger, connection: Connection[Any], rows: list[RawRow], source: TableSnapshot
) -> None:
    """Compute the eligibility verdict of each row's unit and award, and add it to the row.

    A unit with no events in effect has no verdict: its `headline` is None, which marks a deletion.
    """
    units: dict[str, set[str]] = {}
    for row in rows:
        units.setdefault(row["season"], set()).add(row["unit"])
    columns_by_key: dict[tuple[str, str, str], RawRow] = {}
    reckoning = reckoning_on(ledger, connection, source)
    requested_codes = {row["requested"] for row in rows}
    for season, unit_codes in units.items():
        if source.params["damaged"]:  # the stored facts of a damaged stream are missing or in doubt
            reckoning.below(PartyRating.stream_prefix(season))
            reckoning.histories(
                [stream for unit in unit_codes for stream in unit_eligibility_streams(season, unit)]
            )
        facts_by_unit = load_known_facts(
            connection, season, sorted(unit_codes), source
        ).facts_by_unit
        for unit, unit_facts in facts_by_unit.items():
            verdicts = _unit_verdicts(ledger, reckoning, season, unit, unit_facts, requested_codes)
            for award_code, columns in verdicts:
                columns_by_key[season, unit, award_code] = columns
    for row in rows:
        row.update(
            columns_by_key.get((row["season"], row["unit"], row["requested"]), {"headline": None})
        )
        if row["left_on"] and row["headline"]:  # a unit that left its cluster can get no award
            row.update(headline="LEFT", award=None, merit=None, requested_met=False)


def _unit_verdicts(
    ledger: Ledger,
    reckoning: Reckoning,
    season: str,
    unit: str,
    unit_facts: KnownFacts,
    requested_codes: Container[str],
) -> Iterator[tuple[str, RawRow]]:
    """Yield (award code, verdict columns) for each award that is open to a unit."""
    unit_case = build_unit_case(unit_facts, reckoning.valid_on)
    conflicts = ground_conflicts(lambda: reckoning, season, unit, unit_facts)
    grounds = UnitGrounds(unit_case.facts, ledger.regulations.by_id(unit_case.regulation))
    # A discretionary award is open only with a quota; read the quotas only if a row needs them.
    needs_quotas = any(
        award.at_discretion and award.code in requested_codes for award in grounds.rules.awards
    )
    quotas = reckoning.state(Guidance, season).quotas if needs_quotas else {}
    with_quota = {award_code for _, award_code in quotas}
    conflict_codes = sorted({conflict.code for conflict in conflicts})
    for award in open_awards(grounds.rules, with_quota):
        verdict = grounds.verdict(award.code)
        is_lower_only = verdict.headline == "ELIGIBLE" and not verdict.requested_met
        yield award.code, {
            "headline": "LOWER_ONLY" if is_lower_only else verdict.headline,
            "award": verdict.award, "merit": verdict.merit,
            "requested_met": verdict.requested_met, "provisional": verdict.provisional,
            "points": unit_case.facts.points, "layer": unit_case.layer,
            "party_rating": unit_case.facts.party_rating, "regulation": verdict.regulation,
            "rules": unit_case.regulation, "by_points": grounds.by_points(award.code),
            "grounds": _grounds(verdict, ADVERSE_EFFECTS),
            "awaits": _grounds(verdict, {"PENDING"}),
            "conflicts": "; ".join(conflict_codes) or None,
            "conflicts_says": ". ".join(conflict.says for conflict in conflicts) or None,
        }  # fmt: skip


def _grounds(verdict: CaseVerdict, effects: Container[str]) -> str | None:
    """Join the codes of a verdict's reasons that have one of `effects`; None if there are none."""
    return "; ".join(sorted({f.ground for f in verdict.findings if f.effect in effects})) or None


def _ground_names(_: Regulation, codes: str) -> str:
    return "; ".join(_GROUNDS[code] for code in codes.split("; "))


def _add_progress(
    ledger: Ledger, connection: Connection[Any], rows: list[RawRow], source: TableSnapshot
) -> None:
    """Add computed columns to rows of the awards feed: rule violations, dropped, still waiting."""
    reckoning = reckoning_on(ledger, connection, source)
    for row in rows:
        rules = ledger.regulations.by_id(row["rules"])
        award = row["status"] and register_row(
            reckoning, row["season"], row["unit"], row["level"], rules.id
        )
        drop_reason, faults = (award.dropped, award.faults) if award else (None, ())
        row.update(
            dropped=bool(drop_reason), dropped_because=drop_reason, breaks_rules=bool(faults)
        )
        row["faults"] = "; ".join(fault.code for fault in faults) or None
        row["faults_says"] = ". ".join(fault.says for fault in faults) or None
        row["not_recorded"] = "; ".join(award.unrecorded_steps if award else ()) or None
        if award:
            row.update(_columns_by_date(reckoning, row))
        row["waiting"] = not drop_reason and row["status"] not in _NOT_WAITING
        row["document_number"] = document_number(row["document"])


def _columns_by_date(reckoning: Reckoning, row: RawRow) -> dict[str, Any]:
    """Return an award's columns by date, if that differs from the order in which it was typed."""
    season, unit, level = row["season"], row["unit"], row["level"]
    stream = Award.stream_id(season, unit)
    history = award_history(reckoning, season, unit)
    if history == reckoning.histories([stream])[stream]:
        return {}
    values = rows_in_memory(AwardDraft, stream, history)[AWARD.name][season, unit, level]
    return dict(zip(AWARD.names[AWARD.key : -1], values, strict=False))


def _headline(rules: Regulation, code: str) -> str:
    return ((HEADLINES if rules.is_shipped else ANY_HEADLINES) | _HEADLINES)[code]


def _authority(rules: Regulation, code: Any) -> str:  # noqa: ANN401 — a code of a Literal
    return rules.grantor_name(code)


_HEADLINE_NAME = name_column("headline", "Tên kết luận", _headline)
_CITING = " union all ".join(
    f"""select {season}, {unit}, notification_id from {sql.events_of(kind)}
      and notification_id > (select min(notification_id) from {sql.events_of("paper")})"""
    for kind, season, unit in (
        ("scorecard", "split_part(originator_id, '/', 2)", "split_part(originator_id, '/', 3)"),
        ("award", "split_part(originator_id, '/', 2)", "split_part(originator_id, '/', 3)"),
        ("guidance", "split_part(originator_id, '/', 2)", "''"),
        ("reprimand", "''", "''"),
    )
)
"""SQL for the events that may start or stop citing a recalled document.

It selects only events after the first entry in the register of documents.
"""
_CONFLICT_CHANGES_SQL = f"""marked as materialized (
    select season, unit, max(position) as moved from (
      select season, unit, position from {{at}}ground_mark
      union all select f.season, m.unit, f.position from {{at}}ground_mark m
        join {{at}}eligibility_fact f on starts_with(f.source, 'party-rating/')
          and m.source = 'party-organisation/' || split_part(f.source, '/', 3)
      union all select '', m.unit, f.position from {{at}}ground_mark m
        join {{at}}eligibility_fact f on f.unit = m.unit and m.season = ''
          and split_part(f.source, '/', 1) = split_part(m.source, '/', 1)
      union all {_CITING}
    ) x group by 1, 2
  )"""
"""SQL for the last position at which a unit's `conflicts` column may have changed.

An empty season or unit means all seasons or units.
"""

ELIGIBILITY = declare_feed(
    "Điều kiện khen thưởng",
    "Kết luận về một đơn vị đối với một hình thức khen thưởng có thể đề nghị, "
    "chưa xét chỉ tiêu của cụm, khối. Mỗi đơn vị có nhiều dòng: hãy chọn một requested, hoặc đếm "
    "các unit khác nhau. Giấy khen vốn chỉ có khi hạ mức thì có dòng trong năm được giao số lượng.",
    SEASON,
    UNIT,
    key("requested", "Mã hình thức khen thưởng được xét"),
    text("headline", "Mã kết luận về hình thức được xét", {**names_of(Headline), **_HEADLINES}),
    text("award", "Mã hình thức khen thưởng có thể nhận"),
    text(
        "merit",
        "Mã hình thức theo điểm và các điều kiện, trước khi hạ mức; trống nếu bị loại trừ hoặc "
        "không đủ điều kiện. Chỉ theo điểm thì xem by_points",
    ),
    flag("requested_met", "Đủ điều kiện cho chính hình thức được xét"),
    flag("provisional", "Điểm dùng để xét chưa ghi nhận thẩm định"),
    points("points", "Tổng điểm dùng để xét"),
    text("layer", "Mã lớp điểm dùng để xét", Layer),
    text("party_rating", "Mã mức xếp loại của tổ chức đảng", PartyLevel),
    text("regulation", "Mã quy định được áp dụng"),
    POSITION,
    *UNIT_COLUMNS,
    name_column("requested", "Tên hình thức khen thưởng được xét", Regulation.award_name),
    _HEADLINE_NAME,
    name_column("award", "Tên hình thức khen thưởng có thể nhận", Regulation.award_name),
    name_column("merit", "Tên hình thức khen thưởng theo thành tích", Regulation.award_name),
    LAYER_NAME,
    name_column("party_rating", "Tên mức xếp loại của tổ chức đảng", party_rating_name),
    name_column("regulation", "Tên quy định", lambda rules, _: rules.title),
    text("by_points", "Mã hình thức đạt được nếu chỉ xét điểm, không cao hơn hình thức được xét"),
    name_column("by_points", "Tên hình thức đạt được nếu chỉ xét điểm", Regulation.award_name),
    text(
        "grounds",
        "Mã mọi điều cản hình thức được xét, cách nhau bằng dấu chấm phẩy",
        _GROUNDS,
        several=True,
    ),
    name_column("grounds", "Tên những điều đó", _ground_names),
    text("awaits", "Mã những điều còn chờ thông tin, viết như grounds", _GROUNDS, several=True),
    text(
        "conflicts",
        "Mã những căn cứ cần đối chiếu trước khi dùng kết luận, viết như grounds",
        {code: TITLES[code] for code in get_args(ConflictCode)},
        several=True,
    ),
    FeedColumn("conflicts_says", "text", "Những căn cứ đó, và cách xử lý", personal=True),
    day("left_on", "Ngày cuối ở cụm, khối, nếu đơn vị rời đi trong năm"),
    DELETED,
    present="headline",
    # A row is a unit with data (`x`) and an award that it can request (`r`).
    # Awards of the season's earlier regulations remain as deleted rows. `n` is the season's own
    # facts. Conflicts may change for the unit in this season (`own`) or in all (`always`), or for
    # all units (`shared`). `guided` is the last guidance event, which may have set a quota.
    select=f"""{sql.PLACED}, {_CONFLICT_CHANGES_SQL}
      select x.season, x.unit, r.requested,
        greatest(x.moved, n.position, p.moved, own.moved, always.moved, shared.moved,
          guided.moved) as position,
        {sql.UNIT_COLUMNS_SQL}, gone.left_on
      from (
        select season, unit, max(position) as moved from (
          select season, unit, position from {{at}}score
          union all select season, unit, position from {{at}}eligibility_fact where unit <> ''
        ) x where {sql.in_season("x")} group by season, unit
      ) x left join {{at}}eligibility_fact n on n.season = x.season and n.unit = '' join (
        select distinct season, requested from {{at}}eligibility_fact f
        left join json_array_elements(facts::json -> 'adopted') adopted on true
        join unnest(%(rules)s::text[], %(requests)s::text[]) r (regulation, requested)
          on regulation = coalesce(adopted ->> 1, '{DEFAULT}')
        where unit = '' and {sql.in_season("f")}
        union select * from unnest(%(seasons)s::text[], %(former)s::text[])
      ) r on r.season = x.season
      left join (
        select season, unit, max(to_day) as left_on from members join seasons n using (season)
        where during group by 1, 2 having bool_and(
          (to_day < least(n.ends_on, %(valid_on)s::date)) is true
        )
      ) gone on gone.season = x.season and gone.unit = x.unit
      left join marked own on own.season = x.season and own.unit = x.unit
      left join marked always on always.season = '' and always.unit = x.unit
      left join (
        select n.season, max(moved) as moved from {{at}}season n
        join marked m on m.unit = '' and m.season in ('', n.season) group by 1
      ) shared on shared.season = x.season
      left join (
        select season, requested, max(notification_id) as moved
        from unnest(%(seasons)s::text[], %(former)s::text[]) f (season, requested)
        join (select originator_id, notification_id from {sql.events_of("guidance")}) g
          on originator_id = 'guidance/' || season group by 1, 2
      ) guided on guided.season = x.season and guided.requested = r.requested
      left join placed p on p.season = x.season and p.unit = x.unit where {sql.CLUSTER_FILTER}""",
    fill=_add_verdicts,
)._replace(across_seasons=("conduct", "matter", "paper", "reprimand"))

AWARDS = declare_feed(
    "Khen thưởng",
    "Một hình thức khen thưởng của một đơn vị trong một năm, từ đề nghị đến quyết định.",
    SEASON,
    UNIT,
    key("level", "Mã hình thức khen thưởng"),
    text(
        "status",
        "Mã bước sau cùng; chỉ GRANTED là đã tặng. Còn đang xét thì xem waiting",
        _STATUSES,
    ),
    text("authority", "Mã cấp quyết định", Grantor),
    text("headline", "Mã kết luận về điều kiện, ghi cùng bước gần nhất", Headline),
    text("merited", "Mã hình thức khen thưởng có thể nhận theo kết luận đó"),
    points("points", "Tổng điểm khi có kết luận đó"),
    flag(
        "contradicts",
        "Quyết định trái với kết luận về điều kiện lúc đó. Mọi điều chưa đúng quy định thì xem "
        "breaks_rules và luồng findings",
    ),
    flag("review_flagged", "Đã tặng, cần xem xét lại; riêng việc này chưa phải là sai quy định"),
    day("nominated_on", "Ngày cụm, khối suy tôn đúng mức này; trống nếu hạ từ mức khác xuống"),
    day("proposed_on", "Ngày Hội đồng trình"),
    day("decided_on", "Ngày quyết định"),
    day("cancelled_on", "Ngày hủy bỏ quyết định"),
    FeedColumn("document", "text", "Văn bản của bước gần nhất, như đã ghi", personal=True),
    flag("ballot_met", "Đạt tỷ lệ phiếu bầu"),
    flag("standards_met", "Đạt các tiêu chuẩn"),
    day("published_from", "Ngày đầu công khai"),
    day("published_to", "Ngày cuối công khai"),
    text("file", "Mã tình trạng hồ sơ", FileState),
    day("file_on", "Ngày nhận hồ sơ"),
    flag("file_late", "Hồ sơ nộp muộn"),
    day("returned_on", "Ngày trả lại hồ sơ"),
    POSITION,
    points("points_now", "Tổng điểm hiện hành của đơn vị"),
    *UNIT_COLUMNS,
    name_column("level", "Tên hình thức khen thưởng", Regulation.award_name),
    name_column("status", "Tên tình trạng"),
    name_column("authority", "Tên cấp quyết định", _authority),
    _HEADLINE_NAME,
    name_column("merited", "Tên hình thức khen thưởng có thể nhận", Regulation.award_name),
    name_column("file", "Tên tình trạng hồ sơ"),
    DOCUMENT_NUMBER,
    flag("waiting", "Đang xét: chưa tặng, chưa bị từ chối, hủy, thay hay dừng lại"),
    flag("dropped", "Đã suy tôn nhưng dừng lại; status vẫn là NOMINATED"),
    text("dropped_because", "Lý do dừng lại"),
    flag("breaks_rules", "Chưa đúng quy định về điều kiện, số lượng hoặc thủ tục"),
    text(
        "faults",
        "Mã những điều chưa đúng, cách nhau bằng dấu chấm phẩy",
        {code: _FAULT_NAMES[code] for code in _FAULTS},
        several=True,
    ),
    text("faults_says", "Những điều đó, như ở trang khen thưởng"),
    text(
        "not_recorded",
        "Mã những bước mà sổ chưa ghi cho cả cụm, khối; không tính là chưa đúng",
        STEP_NAMES,
        several=True,
    ),
    DELETED,
    present="status",
    # Faults and dropped nominations depend on competing units, and a ballot's faults on head
    # counts recorded elsewhere.
    # Their messages name a voided prerequisite, even one that had already stopped counting.
    select=f"""{sql.PLACED}, rivals as materialized (
        select season, cluster, max(s.position) as moved
        from {{at}}score s join placed p using (season, unit) group by 1, 2
      ), steps as materialized (
        select season, max(position) as moved from (
          select season, position from {{at}}eligibility_fact
          union all select season, moved from members
          union all select split_part(stream, '/', 2), moved from errors
          union all select split_part(originator_id, '/', 2), notification_id
          from {sql.events_of("award")}
          union all select split_part(originator_id, '/', 2), notification_id
          from {sql.events_of("guidance")}
        ) x where {sql.in_season("x")} group by season
      ), counts as materialized (
        select n.season, max(x.position) as moved from {{at}}season n join (
          select split_part(originator_id, '/', 2) as season, notification_id as position, topic
          from {sql.events_of("meeting")}
          union all select split_part(originator_id, '/', 2), notification_id, ''
          from {sql.events_of("dispute")}
        ) x on x.season = n.season or x.topic = '{EnteredInError.topic}' group by 1
      )
      select a.season, a.unit, level, status, authority, headline, merited, points, contradicts,
        review_flagged, nominated_on, proposed_on, decided_on, cancelled_on, document, ballot_met,
        standards_met, published_from, published_to, file, file_on, file_late, returned_on,
        greatest(a.position, s.position, p.moved, r.moved, t.moved,
          case when ballot_met is not null then c.moved end) as position,
        s.figure as points_now, {sql.UNIT_COLUMNS_SQL}
      from {{at}}award a left join {{at}}score s on s.season = a.season and s.unit = a.unit
      left join placed p on p.season = a.season and p.unit = a.unit
      left join rivals r on r.season = a.season and r.cluster = p.cluster
      left join steps t on t.season = a.season left join counts c on c.season = a.season
      where {sql.in_season("a")} and {sql.CLUSTER_FILTER}""",
    fill=_add_progress,
)
