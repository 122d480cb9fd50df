"""Query: the feed `findings` (breaches of the regulation), as a full snapshot for one day.

It cannot be incremental: a finding may arise because a deadline passes, without any event.
A feed is a flat table for export; as in all feeds, no name of a person is looked up. A finding
about a duty, something required by a deadline, also fills the columns `_OF_DUTY`.
"""

from collections.abc import Iterator, Mapping
from datetime import date

from ledger.journal.cut import Cut
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.questions.answer import Moment, unknown_season
from ledger.questions.organising.directory import SeasonListed, directory, names_in_season
from ledger.questions.plain_words import reword_for_officials
from ledger.questions.reporting.feed_definitions.declaration import (
    SEASON,
    FeedColumn,
    day,
    declare_feed,
    flag,
    text,
)
from ledger.questions.reporting.feeds import FeedRow
from ledger.questions.working_year.calendar import (
    Findings,
    cluster_duties,
    dossiers_in,
    findings_of_cluster,
    findings_of_season,
)
from ledger.questions.working_year.duties.duty import State
from ledger.questions.working_year.finding_kinds import KINDS, TITLES, kind_by_code
from ledger.questions.working_year.findings.duties import findings_on_duties

_OF_DUTY = (
    text(
        "duty_state",
        "Với việc có hạn của năm thi đua: LATE là làm muộn, MISSING là quá hạn chưa làm; "
        "TOO_EARLY, ON_BOUNDARY_DAY, SPECIAL không phải muộn. Hồ sơ muộn: file_late của awards",
        State,
    ),
    text("duty_name", "Tên việc phải làm"),
    day("due_on", "Ngày cuối của hạn"),
    FeedColumn("days_late", "integer", "Số ngày muộn; chưa làm thì tính đến valid_on", "ngày"),
    text("owed_by", "Mã nơi phải làm; có thể khác unit; trống nếu chỉ biết vai trò"),
    text("owed_by_name", "Tên nơi hoặc vai trò phải làm"),
    text("owed_by_role", "Mã vai trò của nơi phải làm", Role),
)
FINDINGS = declare_feed(
    "Phát hiện",
    "Một việc làm chưa đúng quy định, tính đến hết một ngày. Mỗi lần đọc là toàn bộ danh sách, "
    "thay cho lần đọc trước.",
    SEASON,
    FeedColumn("number", "integer", "Số thứ tự trong năm thi đua, chỉ của lần đọc này", key=True),
    text("season_name", "Tên năm thi đua"),
    day("valid_on", "Danh sách được tính đến hết ngày này"),
    text("council_code", "Mã hội đồng"),
    text("council_name", "Tên hội đồng"),
    text("cluster", "Mã cụm, khối; trống nếu là việc chung của nhiều cụm, khối"),
    text("cluster_name", "Tên cụm, khối"),
    text("unit", "Mã đơn vị; trống nếu không của riêng đơn vị nào"),
    text("unit_name", "Tên đơn vị"),
    text("kind", "Mã nhóm phát hiện", {kind.code: kind.name for kind in KINDS}),
    text("kind_name", "Tên nhóm phát hiện"),
    text("finding", "Mã phát hiện"),
    text("finding_name", "Tên ngắn của phát hiện"),
    flag("serious", "Ảnh hưởng đến điểm, xếp loại, khen thưởng; không tính bước chỉ chưa ghi sổ"),
    FeedColumn("says", "text", "Nội dung phát hiện", personal=True),
    text("regulation", "Mã quy định được áp dụng"),
    text("clause", "Mã điều khoản; trống nếu quy định không nói đến"),
    day("arose_on", "Ngày phát sinh"),
    day("cured_on", "Ngày khắc phục; trống nếu chưa khắc phục"),
    text("events", "Các sự kiện làm căn cứ, như «#12 #40»"),
    text("cured_by", "Các sự kiện đã khắc phục, viết như cột trên"),
    *_OF_DUTY,
    flag("before_ledger", "Việc có hạn trước khi dùng sổ và chưa ghi: không rõ đã làm hay chưa"),
    present="finding",
)


def finding_rows(
    ledger: Ledger, as_of: Moment, valid_on: date | None, season: str | None, cluster: str | None
) -> Iterator[FeedRow]:
    """Yield the findings that the pages show, the earliest season first.

    Raises Unknown if there is no such season, or no season has such a cluster.
    """
    seasons = directory(ledger).seasons
    if season is not None and all(year.season != season for year in seasons):
        raise unknown_season(ledger, season)
    matching_seasons = [
        year for year in seasons if cluster is None or cluster in {c.cluster for c in year.clusters}
    ]
    if cluster is not None and not matching_seasons:
        raise Unknown(f"không năm thi đua nào có cụm, khối {cluster}")
    for year in reversed(matching_seasons):
        if season not in {None, year.season}:
            continue
        try:
            answer = (
                findings_of_season(ledger, year.season, as_of=as_of, valid_on=valid_on)
                if cluster is None
                else findings_of_cluster(
                    ledger, year.season, cluster, as_of=as_of, valid_on=valid_on
                )
            )
        except Unknown:
            continue  # it was recorded after the point in time
        yield from _rows(ledger, year, answer)


def _rows(ledger: Ledger, season: SeasonListed, answer: Findings) -> Iterator[FeedRow]:
    names = names_in_season(ledger, season.season, answer.as_of.position, answer.valid_on)
    duties = dict(_duties(ledger, answer, names))
    no_duty = {column.name: None for column in _OF_DUTY}
    for number, finding in enumerate(answer.findings, 1):
        kind = kind_by_code(finding.finding)
        title = (
            "Chưa ghi nhận"
            if finding.is_unrecorded_step
            else TITLES.get(finding.finding, kind.name)
        )
        subjects = [code for code in (finding.unit, finding.cluster) if code]
        yield {
            "season": season.season, "number": number, "season_name": season.name,
            "valid_on": answer.on.isoformat(),
            "council_code": season.council, "council_name": names.get(season.council),
            "cluster": finding.cluster,
            "cluster_name": finding.cluster and names.get(finding.cluster),
            "unit": finding.unit, "unit_name": finding.unit and names.get(finding.unit),
            "kind": kind.code, "kind_name": kind.name,
            "finding": finding.finding, "finding_name": title,
            "serious": finding.serious,
            "says": reword_for_officials(finding.says, names, context_codes=subjects),
            "regulation": answer.regulation, "clause": finding.clause,
            "arose_on": finding.arose_on.isoformat(),
            "cured_on": finding.cured_on.isoformat() if finding.cured_on else None,
            "events": _format_positions(finding.positions),
            "cured_by": _format_positions(finding.cured_by),
            **duties.get(
                (finding.cluster, finding.finding, finding.says, finding.positions), no_duty
            ),
            "before_ledger": finding.before_ledger,
        }  # fmt: skip


def _duties(
    ledger: Ledger, answer: Findings, names: Mapping[str, str]
) -> Iterator[tuple[object, FeedRow]]:
    """Yield (finding key, duty columns) for each finding about a duty.

    Each comes twice: keyed with its cluster, and with None for findings that clusters share.
    """
    reckoning = ledger.reckoning(Cut(answer.as_of.position, answer.valid_on))
    for dossier in dossiers_in(ledger, reckoning, answer.season, answer.on):
        cluster = dossier.cluster.code(1)
        for duty in cluster_duties(reckoning, answer.season, cluster, answer.on):
            for finding in findings_on_duties([duty]):
                columns: FeedRow = {
                    "duty_state": duty.state, "duty_name": duty.name,
                    "due_on": duty.due.last.isoformat() if duty.due else None,
                    "days_late": duty.days if duty.state in {"LATE", "MISSING"} else None,
                    "owed_by": duty.owed.code,
                    "owed_by_name": names.get(duty.owed.code or "")
                    or duty.owed.role.called(dossier.rules.names),
                    "owed_by_role": duty.owed.role.value,
                }  # fmt: skip
                yield from (
                    ((code, finding.code, finding.says, finding.positions), columns)
                    for code in (cluster, None)
                )


def _format_positions(positions: tuple[int, ...]) -> str | None:
    """Return positions so that no spreadsheet reads «12 400» as one number."""
    return " ".join(f"#{position}" for position in positions) or None
