"""The texts of a season's page: its heading, and the things that need attention.

Scoring has up to four stages ("steps"): self-score, review, agreement in the cluster, and the
council's verification. Progress at a stage is a pair: (units that passed it, all units).
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from api.pages.scoring.dot_plot import brief_points
from api.pages.short_names import short_names
from ledger.kernel.values import viet_count, viet_day, viet_integer
from ledger.questions.awarding.award_views import AwardTold
from ledger.questions.awarding.place_views import UNVERIFIED
from ledger.questions.disagreements.dispute_list import DisputeRow
from ledger.questions.scoring.season_overview import (
    ClusterOverview,
    has_completed_layer,
    is_unranked,
    layer_progress,
)
from ledger.questions.scoring.standings import Standing
from ledger.questions.working_year.calendar import describe_unrecorded_duties
from ledger.questions.working_year.season_duties import DutyOfMany
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import layers_under

MOST_URGENT = 3
_MOST_NAMED = 4


class ScoringStep(NamedTuple):
    """A stage of scoring: its heading, and the phrases for units that passed or await it."""

    layer: str
    name: str
    done_phrase: str
    awaited_phrase: str


_STEPS = (
    ScoringStep("SELF", "Tự chấm", "đã gửi điểm tự chấm", "chưa gửi điểm tự chấm"),
    ScoringStep("REVIEW", "Rà soát", "đã được rà soát", "chờ rà soát"),
    ScoringStep("AGREED", "Thống nhất", "đã thống nhất điểm", "chờ thống nhất điểm"),
    ScoringStep("COUNCIL", "Thẩm định", "đã được thẩm định", "chờ thẩm định"),
)


class UrgentItem(NamedTuple):
    """An item that needs attention: its headline, its detail, and a link labelled `link_label`.

    The link's `path` is relative to the season's URL, and `query` holds its query parameters.
    """

    says: str
    detail: str
    link_label: str
    path: str
    query: tuple[tuple[str, str], ...] = ()


def steps_of(rules: Regulation) -> list[ScoringStep]:
    """Return the steps that every card takes under a regulation."""
    layers = layers_under(rules.scoring, has_review=False)
    return [step for step in _STEPS if step.layer in layers]


def first_incomplete_step(
    clusters: Sequence[ClusterOverview], steps: Sequence[ScoringStep]
) -> ScoringStep | None:
    """Return the first step that some unit has not taken; None once all have a result."""
    behind = [step for step in steps if _is_incomplete(*layer_progress(clusters, step.layer))]
    return behind[0] if steps[-1] in behind else None  # a unit that sent nothing may have a result


def _is_incomplete(done_count: int, total: int) -> bool:
    return done_count != total


def awaited_words(step: ScoringStep, clusters: Sequence[ClusterOverview]) -> str:
    """Return the phrase for units that have not passed a stage.

    Once awards have been granted, they are called unverified rather than awaiting verification.
    """
    lacking = (cluster for cluster in clusters if _is_incomplete(*cluster.progress[step.layer]))
    has_grants = any(row.granted for cluster in lacking for row in cluster.rows)
    return UNVERIFIED if step.layer == "COUNCIL" and has_grants else step.awaited_phrase


def slowest_first(
    clusters: Sequence[ClusterOverview], steps: Sequence[ScoringStep]
) -> list[ClusterOverview]:
    """Return clusters by how many units lack each step, the earliest step first."""

    def lacking(cluster: ClusterOverview) -> list[int]:
        return [
            total - done_count
            for done_count, total in (cluster.progress[step.layer] for step in steps)
        ]

    return sorted(clusters, key=lacking, reverse=True)


def heading(
    clusters: Sequence[ClusterOverview], steps: Sequence[ScoringStep], *, closed: bool = False
) -> str:
    """Return in one sentence how far the scoring of a season has come."""
    rows = [row for cluster in clusters for row in cluster.rows]
    scoring_clusters = [cluster for cluster in clusters if cluster.progress["SELF"][1]]
    if not scoring_clusters:
        return "Chưa có đơn vị nào được chấm điểm" if rows else "Chưa có đơn vị nào dự thi đua"
    done_clusters = [
        cluster for cluster in scoring_clusters if not first_incomplete_step([cluster], steps)
    ]
    verified_count, total = layer_progress(clusters, "COUNCIL")
    step = first_incomplete_step(clusters, steps)
    if step is None:
        subject = (
            _count_clusters(done_clusters)
            if len(done_clusters) > 1
            else f"{layer_progress(clusters, 'SELF')[1]} đơn vị"
        )
        return f"Cả {subject} đã có kết quả"
    if closed:
        return f"Năm thi đua đã kết thúc; {total - verified_count} đơn vị chưa được thẩm định"
    if done_clusters:
        rest = awaited_words(step, clusters) if step is steps[-1] else "đang chấm điểm"
        return (
            f"{_count_clusters(done_clusters).capitalize()} đã có kết quả; "
            f"{total - verified_count} đơn vị còn {rest}"
        )
    return _at_step(clusters, steps, step)


def _at_step(
    clusters: Sequence[ClusterOverview], steps: Sequence[ScoringStep], step: ScoringStep
) -> str:
    """Return a sentence on how many units have passed `step`, or that all still await it."""
    done_count, total = layer_progress(clusters, step.layer)
    if done_count:
        return f"{done_count} trong {total} đơn vị {step.done_phrase}"
    if step is steps[0]:
        return f"{total} đơn vị dự thi đua; chưa đơn vị nào {step.done_phrase.removeprefix('đã ')}"
    lacks = awaited_words(step, clusters)
    lacks = lacks if lacks == UNVERIFIED else f"đang {lacks}"
    return f"{total} đơn vị {steps[steps.index(step) - 1].done_phrase}, {lacks}"


def _count_clusters(clusters: Sequence[ClusterOverview]) -> str:
    kinds = sorted({"khối" if cluster.kind == "KHOI" else "cụm" for cluster in clusters})
    return f"{viet_count(len(clusters))} {', '.join(kinds)}"


def lapsed_awards(awards: Sequence[AwardTold], names: Mapping[str, str]) -> Iterator[UrgentItem]:
    """Yield the awards that wait for a decision although their conditions are no longer met."""
    for award in awards:
        if award.lapsed and award.status != "GRANTED":  # a granted one is on the list of matters
            says = f"{award.level_name} của {names.get(award.unit, award.unit)} cần xét lại"
            yield UrgentItem(
                says, f"{award.lapsed.says}.", "Xem hồ sơ", "/awards", (("against", "1"),)
            )


def waiting_items(
    clusters: Sequence[ClusterOverview],
    steps: Sequence[ScoringStep],
    disputes: Sequence[DisputeRow],
    names: Mapping[str, str],
) -> Iterator[UrgentItem]:
    """Yield items on pending disagreements, ties among final totals and units awaiting a step."""
    for is_unresolved, state in (
        (True, "chưa giải quyết"),
        (False, "đã quyết định, chờ thông báo"),
    ):
        if rows := [row for row in disputes if row.turn and row.is_unresolved == is_unresolved]:
            since = min(row.waiting_since or row.raised_on for row in rows)
            says = f"{len(rows)} ý kiến khác nhau {state}"
            yield UrgentItem(says, f"Chờ từ ngày {viet_day(since)}.", "Xem ý kiến", "/disputes")
    final = [cluster for cluster in clusters if not first_incomplete_step([cluster], steps)]
    if tied_clusters := [c.cluster for c in final if any(row.awaits_tie for row in c.rows)]:
        others_text = (
            f" và {len(tied_clusters) - 1} cụm, khối khác" if len(tied_clusters) > 1 else ""
        )
        yield UrgentItem(
            "Các đơn vị ngang nhau chưa được phân định",
            f"{names.get(tied_clusters[0], '')}{others_text}.",
            "Xem xếp hạng",
            f"/clusters/{tied_clusters[0]}/standings",
        )
    if any(row.stage != "EMPTY" for cluster in clusters for row in cluster.rows):
        yield from _units_at_each_step(clusters, steps, names)


def _units_at_each_step(
    clusters: Sequence[ClusterOverview], steps: Sequence[ScoringStep], names: Mapping[str, str]
) -> Iterator[UrgentItem]:
    """Yield, for each step at which clusters stand, how many of their units still await it."""
    short = short_names([cluster.cluster for cluster in clusters], names)
    for step in steps:
        at_step = [
            cluster for cluster in clusters if first_incomplete_step([cluster], steps) is step
        ]
        if not at_step:
            continue
        counts = {cluster.cluster: cluster.progress[step.layer] for cluster in at_step}
        left = Counter({code: total - done_count for code, (done_count, total) in counts.items()})
        detail = "; ".join(
            f"{short[code]} còn\u00a0{count}" for code, count in left.most_common(_MOST_NAMED)
        )
        if len(at_step) > _MOST_NAMED:
            detail += f"; và {len(at_step) - _MOST_NAMED} cụm, khối khác"
        elif len(at_step) == 1:
            detail = names.get(at_step[0].cluster, "")
        path = f"/clusters/{at_step[0].cluster}/standings" if len(at_step) == 1 else "/units"
        says = f"{left.total()} đơn vị {awaited_words(step, at_step)}"
        yield UrgentItem(says, f"{detail}.", "Xem đơn vị", path)


def duty_items(duties: Sequence[DutyOfMany], unrecorded_count: int = 0) -> Iterator[UrgentItem]:
    """Yield one item each on overdue duties, the next deadline and unrecorded duties, if any."""
    if missing := [
        duty for duty in duties if duty.lateness == "MISSING" and not duty.before_ledger
    ]:
        first = min(missing, key=lambda duty: duty.due)
        detail = f"Lâu nhất: {first.name}, hạn\u00a0{viet_day(first.due)}."
        count = viet_integer(sum(len(duty.units) or 1 for duty in missing))
        yield UrgentItem(f"{count} việc quá hạn, chưa làm", detail, "Xem việc còn thiếu", "/duties")
    if coming := [duty for duty in duties if duty.lateness == "COMING"]:
        first = min(coming, key=lambda duty: duty.due)
        day = viet_day(first.due)
        params = (("before", first.due.isoformat()),)
        yield UrgentItem(
            f"Hạn gần nhất: ngày {day}", f"{first.name}.", "Xem việc", "/duties", params
        )
    if says := describe_unrecorded_duties(unrecorded_count):
        yield UrgentItem(says, "Vẫn ghi bổ sung được.", "Xem việc", "/duties")


def cluster_heading(rows: Sequence[Standing], names: Mapping[str, str]) -> str:
    """Return who leads a cluster, and with how many points."""
    first = [row for row in rows if row.rank == 1]
    if not first or first[0].figure is None:
        return "Chưa đơn vị nào có điểm"
    row = first[0]
    leader = names.get(row.unit, row.name) if len(first) == 1 else f"{len(first)} đơn vị cùng"
    is_final = all(is_unranked(row) or has_completed_layer(row, "COUNCIL") for row in rows)
    is_final |= any(row.granted and not row.left_on for row in rows)
    leads = "dẫn đầu" if is_final else "tạm dẫn đầu"
    figure = (
        f"{brief_points(row.percent)} %" if row.percent else f"{brief_points(first[0].figure)} điểm"
    )
    return f"{leader} {leads} với {figure}"
