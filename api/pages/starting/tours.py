"""The demo's guided tours (lộ trình): a few real pages, explained in a strip above them.

A cookie names the tour, and the current page determines the step. The units and events of a tour
(its "cast") are looked up in the ledger, so the tour stays correct while visitors record things.
"""

from collections.abc import Callable, Mapping
from typing import NamedTuple
from urllib.parse import urlencode

from starlette.requests import Request

from ledger.inspection.signals.query import signals
from ledger.kernel.actors import Actor, Role
from ledger.kernel.values import viet
from ledger.ledger import Ledger
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.disagreements.hearing_sheet import HearingSheet
from ledger.questions.disagreements.roll_call import roll_calls
from ledger.questions.disagreements.stake import stakes_of
from ledger.questions.inspecting.signatures import cited_pdfs
from ledger.questions.organising.directory import directory, names_now
from ledger.questions.organising.persons import NOBODY
from ledger.questions.organising.present_roles import PresentRole, work_context
from ledger.questions.scoring.explanation import explanation
from ledger.questions.working_year.turns import turns

TOUR_COOKIE = "thidua_tour"

Cast = Mapping[str, str]
"""What a tour is about: the values of the names in braces in its steps."""


class TourStep(NamedTuple):
    """A step: its name, what to look at or do, and its page.

    A page that only an act leads to has no `path`, and is known by its `template`.
    """

    name: str
    says: str
    path: str = ""
    template: str = ""


class Tour(NamedTuple):
    """A tour: its audience, the question it answers, and its steps; the last is the result."""

    who: str
    role: Role
    question: str
    cast: Callable[[Ledger, Actor, PresentRole], Cast | None]
    steps: tuple[TourStep, ...]


class TourProgress(NamedTuple):
    """A visitor's place on a tour. `step_number` counts from 1; it is 0 on a page outside it."""

    name: str
    step_number: int
    steps: tuple[TourStep, ...]


def _inspector_cast(ledger: Ledger, _: Actor, __: PresentRole) -> Cast | None:
    """Return the inspector's cast: a signal about a changed total, in the latest season with one.

    A signal is a suspicious pattern. One that cites a file altered after signing is preferred,
    because the tour has a step for that.
    """
    for season in directory(ledger).seasons:
        pdfs = cited_pdfs(ledger, season.season, ledger.cut(None)[0])
        altered_files = {
            pdf.event.position: pdf.document.file for pdf in pdfs if pdf.report.verdict == "CHANGED"
        }
        season_signals = signals(ledger, season.season).signals
        for signal in sorted(
            season_signals, key=lambda signal: altered_files.keys().isdisjoint(signal.positions)
        ):
            parts = {figure.part.lower(): str(figure.value) for figure in signal.figures}
            if {"before", "after"} <= parts.keys() and parts["before"] != parts["after"]:
                return parts | {
                    "file": str(next(iter(altered_files.values()), "")),
                    "season": season.season, "unit": signal.units[0], "title": signal.title,
                    "name": names_now(ledger)[signal.units[0]], "event": str(signal.positions[-1]),
                }  # fmt: skip
    return None


def _council_cast(ledger: Ledger, actor: Actor, role: PresentRole) -> Cast | None:
    """Return the council's cast: a disagreement, ideally awaiting a vote that affects an award."""
    for season in role.seasons:
        rows = [row for row in disputes(ledger, season).disputes if row.claimed is not None]
        reckoning = ledger.reckoning()
        waiting = {row.dispute for row in rows if row.stage == "ESCALATED"}
        affecting_awards = {
            code for code, stake in stakes_of(reckoning, season, waiting).items() if stake.awards
        }
        rows.sort(
            key=lambda row: (
                row.dispute not in waiting,
                row.voted,
                row.dispute not in affecting_awards,
            )
        )
        if rows:
            meetings = [roll_call.meeting for roll_call in roll_calls(ledger, season, NOBODY)]
            query = f"?{urlencode({'meeting': meetings[-1]})}" if meetings else ""
            return {"season": season, "body": actor.body, "dispute": rows[0].dispute, "at": query}
    return None


def _unit_cast(ledger: Ledger, actor: Actor, role: PresentRole) -> Cast | None:
    """Return a unit's cast: its latest loss of points that it can still dispute.

    A criterion that is not yet disputed is preferred.
    """
    for season in role.seasons:
        if not any(turn.is_on_own_card for turn in turns(ledger, season, actor)):
            continue
        card = explanation(ledger, season, actor.body)
        disputed_lines = {
            row.criterion for row in disputes(ledger, season).disputes if row.unit == actor.body
        }
        losses = (step for step in reversed(card.way[1:]) if step.delta < 0)
        loss = min(losses, key=lambda step: step.criterion in disputed_lines, default=None)
        line = next((row for row in card.lines if loss and row.criterion == loss.criterion), None)
        if line is not None:
            fields = {
                "season": season, "cluster": card.cluster, "kind": "SCORE", "unit": actor.body,
                "criterion": line.criterion, "claimed": viet(line.own) if line.own else "",
            }  # fmt: skip
            cast = {"season": season, "unit": actor.body, "criterion": line.criterion}
            return {**cast, "asked": urlencode(fields)}
    return None


_CHECK = TourStep(
    "Kiểm tra rồi ghi vào sổ", "Đọc lại điều sẽ ghi, rồi bấm «Ghi vào sổ».", template="check.html"
)
TOURS: Mapping[str, Tour] = {
    "inspector": Tour("Thanh tra", Role.INSPECTOR, "Nên kiểm tra ở đâu?", _inspector_cast, (
        TourStep(
            "Xem việc cần xem", "Sổ xếp lên đầu những đơn vị nên kiểm tra trước, như {name}.",
            "/seasons/{season}/matters",
        ),
        TourStep(
            "Lần đến sự kiện", "Một lần đổi điểm của {name}: ai ghi, ngày nào, theo văn bản nào?",
            "/events/{event}",
        ),
        TourStep(
            "Xem chữ ký số", "Một văn bản dùng để đổi điểm năm nay đã bị sửa sau khi ký.",
            "/files/{file}",
        ),
        TourStep(
            "Ghim vào hồ sơ", "Bấm «Ghim» ở dòng của {name}.",
            "/seasons/{season}/matters?unit={unit}",
        ),
        TourStep(
            "Ghi hồ sơ, lập báo cáo",
            "Ở đây viết ghi chú, yêu cầu giải trình và kết luận. Xong thì bấm «Báo cáo».",
            template="case.html",
        ),
        TourStep(
            "Nhận báo cáo", "Tải bản Word hoặc PDF; bộ chứng cứ chứng minh từng số liệu đã ghi.",
            template="case_report.html",
        ),
    )),
    "council": Tour("Hội đồng", Role.COUNCIL, "Quyết định mức điểm nào?", _council_cast, (
        TourStep(
            "Xem chương trình phiên họp", "Đây là những việc chờ Hội đồng quyết định.",
            "/desk/{body}:COUNCIL/seasons/{season}/session",
        ),
        TourStep(
            "Nghe hai bên, biểu quyết",
            "Xem Cờ về đơn vị nào ở mỗi mức điểm. Chọn phương án, ghi phiếu rồi bấm kiểm tra.",
            "/seasons/{season}/disputes/{dispute}/hearing{at}", "hearing.html",
        ),
        _CHECK,
        TourStep(
            "Đã ghi", "Ý kiến của Hội đồng đã vào sổ. Quyết định thì ký xong mới ghi.", "",
            "receipt.html",
        ),
    )),
    "unit": Tour("Đơn vị", Role.MEMBER, "Vì sao điểm thay đổi?", _unit_cast, (
        TourStep(
            "Xem lý do bị trừ điểm", "Tiêu chí {criterion} bị trừ điểm: ai trừ, vì sao?",
            "/seasons/{season}/units/{unit}/scorecard",
        ),
        TourStep(
            "Nêu ý kiến nếu chưa nhất trí", "Ghi lý do của đơn vị rồi bấm «Kiểm tra».",
            "/desk/{unit}:MEMBER/acts/dispute.raise?{asked}", "slip.html",
        ),
        _CHECK,
        TourStep(
            "Đã ghi", "Ý kiến đã vào sổ. Trang đầu sẽ báo kết quả giải quyết.", "", "receipt.html"
        ),
    )),
}  # fmt: skip
_TOUR_ACT_PREFIX = "dispute."
"""The name prefix of the commands that a visitor submits on a tour."""


def cast_for(ledger: Ledger, name: str, person: str) -> Cast | None:
    """Return what a tour is about for a person; None if it has nothing to show them."""
    tour, today = TOURS[name], ledger.today()

    def ask() -> Cast | None:
        for role in work_context(ledger, person, today).roles:
            if role.role is tour.role:
                return tour.cast(ledger, role.actor(person), role)
        return None

    return ledger.cache.cached_result(("tour", name, person, today), ask)


def steps_of(name: str, cast: Cast) -> tuple[TourStep, ...]:
    """Return a tour's steps, filled in from `cast`; the step on a file only if it has one."""
    return tuple(
        step._replace(says=step.says.format_map(cast), path=step.path.format_map(cast))
        for step in TOURS[name].steps
        if "{file}" not in step.path or cast["file"]
    )


def tour_progress(
    request: Request, template: str, context: Mapping[str, object]
) -> TourProgress | None:
    """Return where the reader of a page is on their tour; None if they are on none."""
    name = request.cookies.get(TOUR_COOKIE, "")
    person = request.state.caller.person
    cast = cast_for(request.app.state.ledger, name, person) if name in TOURS else None
    if cast is None:
        return None
    steps = steps_of(name, cast)
    is_tour_act = getattr(context.get("form"), "act", _TOUR_ACT_PREFIX).startswith(_TOUR_ACT_PREFIX)
    heard = context.get("answer")
    vote = heard.ballot if isinstance(heard, HearingSheet) else None
    if TOURS[name].role is Role.COUNCIL and vote and vote.ballot.has_passed:
        return TourProgress(name, len(steps), steps)
    path, query = request.scope["path"], request.scope["query_string"].decode("latin-1")
    matches = [
        number
        for number, step in enumerate(steps, 1)
        if step.path.partition("?")[0] == path
        or (is_tour_act and step.template == template.rpartition("/")[2])
    ]
    exactly = [number for number in matches if steps[number - 1].path == f"{path}?{query}"]
    return TourProgress(name, next(iter(exactly or matches), 0), steps)
