"""Work that other organisations owe (đang chờ nơi khác), as the council's clerk sees it.

The clerk works for the standing body, the council's secretariat. When the documents ("papers") of
other organisations ("bodies") arrive, the clerk enters them on their behalf, so each item links to
the form for that.

A "hat" is the role that the reader works in. A "turn" is a step that waits for a role, a "duty" is
an obligation in the calendar, and a "debt" is an owed follow-up. "Ways" are (label, URL) links.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import partial
from typing import NamedTuple
from urllib.parse import urlencode

from api.pages.hat import Hat
from api.pages.offers import debt_forms
from api.pages.rendering import address
from api.pages.starting.tasks import page_of_debt
from ledger.acts.act import ACTIONS
from ledger.acts.guard import is_open
from ledger.aggregates.scorecard import CardStage
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.next_steps import duty_step, open_turns, working_bodies
from ledger.kernel import patterns as re
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.questions.awarding.party_basis import has_party_ratings
from ledger.questions.disagreements.dispute import dispute_progress
from ledger.questions.organising.accounts import started_by_page
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.directory import council_of, names_now
from ledger.questions.owed.terms import Debt
from ledger.questions.scoring.awaited_scores import clusters_with_criteria, stages_in
from ledger.questions.scoring.cluster_review import days_to_send
from ledger.questions.working_year.board import boards
from ledger.questions.working_year.calendar import clusters_of
from ledger.questions.working_year.turns import UPWARD, Turn, before_council

_UNSENT = frozenset({CardStage.EMPTY, CardStage.RETURNED})
_RATE, _DECIDE = "party-rating.record-units", "dispute.decide"
_FEW_CLUSTERS = 6
"""The most clusters of a small office. A longer list would swamp a receipt or the start page."""


class Awaiting(NamedTuple):
    """An item that waits for another organisation; `path` is the form to enter its document.

    An optional document, which nobody owes, has no `path` and only `ways`.
    """

    who: str
    """Empty for the standing body's own work."""
    says: str
    path: str
    cluster: str | None = None
    units: tuple[str, ...] = ()
    due: date | None = None
    late: int = 0
    ways: tuple[tuple[str, str], ...] = ()
    """Shortcuts, such as loading a spreadsheet, as (label, URL) pairs."""
    before_ledger: bool = False


def awaited_papers(ledger: Ledger, hat: Hat, season: str) -> dict[str | None, list[Awaiting]]:
    """Return what the clerk can enter for others, by cluster; None keys items of no cluster."""
    if hat.actor.role is not Role.STANDING_BODY or hat.is_former:
        return {}
    if not council_of(ledger, season):  # its opening was declared an error
        return {}

    def ask() -> dict[str | None, list[Awaiting]]:
        by_cluster: dict[str | None, dict[str, Awaiting]] = {}
        parts = (_self_scores, _ratings, _of_others)
        for paper in (paper for part in parts for paper in part(ledger, hat, season)):
            form = re.sub(r"&(kind|role)=\w+", "", paper.path)  # only each form's first duty
            earlier = by_cluster.setdefault(paper.cluster, {}).get(form)
            if earlier is None or earlier.due is None:  # a turn that is a duty too keeps its place
                by_cluster[paper.cluster][form] = paper
        return {
            cluster: [*by_cluster[cluster].values()]
            for cluster in (*clusters_of(ledger, season), None)
            if cluster in by_cluster
        }

    return ledger.kept.cached_result(("awaited", season, hat.actor, ledger.today()), ask)


def keeps_small_office(ledger: Ledger, hat: Hat, season: str) -> bool:
    """Return whether a role is the clerk of an office whose work fits into one list."""
    is_clerk = hat.actor.role is Role.STANDING_BODY and not hat.is_former
    return (
        is_clerk and started_by_page(ledger) and len(clusters_of(ledger, season)) <= _FEW_CLUSTERS
    )


def papers_to_enter(
    ledger: Ledger, hat: Hat, season: str | None
) -> dict[str | None, list[Awaiting]]:
    """Return by cluster the documents that a small office's clerk awaits, then optional ones."""
    if not season or not keeps_small_office(ledger, hat, season):
        return {}
    papers = {cluster: [*items] for cluster, items in awaited_papers(ledger, hat, season).items()}
    for paper in _occasional(ledger, hat, season):
        papers.setdefault(paper.cluster, []).append(paper)
    return papers


def _occasional(ledger: Ledger, hat: Hat, season: str) -> Iterator[Awaiting]:
    """Yield links for optional documents while they matter: disagreements, reprimands, ballots."""
    names = names_now(ledger)
    rules = rules_at_hand(ledger, season)
    others = {}
    offer = partial(hat.offer, ledger, season=season)
    for cluster in clusters_of(ledger, season):
        stages = stages_in(ledger.reckoning(), season, cluster)
        form = partial(offer, "dispute.raise", cluster=cluster)
        units = (
            unit
            for unit, stage in stages.items()
            if stage in {CardStage.REVIEWED, CardStage.AGREED}
        )
        forms = (
            (names.get(unit, unit), form(kind="SCORE", unit=unit, on_behalf_of=unit))
            for unit in units
        )
        if ways := tuple((name, path) for name, path in forms if path):
            yield Awaiting("", "Nếu đơn vị không đồng ý với điểm", "", cluster, ways=ways)
        if {*stages.values()} & {*_UNSENT, CardStage.SUBMITTED, CardStage.REVIEW}:
            others["văn bản phê bình, nhắc nhở"] = offer("reprimand.forward")
    for award in before_council(ledger, season):
        if not award.ballots and "BALLOT" not in award.steps:
            ballot = offer("award.record-ballot", level=award.level)
            others[f"biên bản bỏ phiếu của Hội đồng: {rules.award_name(award.level)}"] = ballot
    if ways := tuple((says, path) for says, path in others.items() if path):
        yield Awaiting("", "Nếu có", "", ways=ways)


def _self_scores(ledger: Ledger, hat: Hat, season: str) -> Iterator[Awaiting]:
    """Yield the units of each cluster that have criteria and have sent no self-score."""
    if not is_open(ledger, "scorecard.submit", {"season": season}):  # spares asking for each unit
        return
    reckoning = ledger.reckoning()
    offer = partial(hat.offer, ledger, season=season)
    for cluster in clusters_with_criteria(reckoning, season):
        stages = stages_in(reckoning, season, cluster)
        units = tuple(unit for unit, stage in stages.items() if stage in _UNSENT)
        if form := next(filter(None, (offer("scorecard.submit", unit=u) for u in units)), None):
            load = _from_file(hat, "cluster.submit-scores", season=season, cluster=cluster)
            is_left = {*stages.values()} - _UNSENT and stages[units[0]] is CardStage.EMPTY
            is_late = is_left and units[0] not in days_to_send(ledger, season, cluster)
            miss = offer("scorecard.miss", unit=units[0]) if is_late else None
            ways = (*load, ("không gửi", miss)) if miss else load
            yield Awaiting("đơn vị", "Gửi điểm tự chấm", form, cluster, units, ways=ways)


def _ratings(ledger: Ledger, hat: Hat, season: str) -> Iterator[Awaiting]:
    """Yield the party ratings of a small office, from the first score until the first rating."""
    if not (started_by_page(ledger) and rules_at_hand(ledger, season).party_levels):
        return
    reckoning = ledger.reckoning()
    stages = (
        stage
        for cluster in clusters_of(ledger, season)
        for stage in stages_in(reckoning, season, cluster).values()
    )
    if {*stages} <= _UNSENT or has_party_ratings(ledger, season):
        return
    if form := hat.offer(ledger, _RATE, season=season):
        load = _from_file(hat, _RATE, season=season)
        yield Awaiting("cấp ủy", "Xếp loại tổ chức đảng", form, ways=load)


def _from_file(hat: Hat, act: str, **place: str) -> tuple[tuple[str, str]]:
    return (("nạp từ bảng tính", f"{hat.link(f'/loads/{act}')}?{urlencode(place)}"),)


def _steps_of_dispute(
    ledger: Ledger, hat: Hat, actor: Actor, season: str, dispute: str
) -> tuple[tuple[str, str], ...]:
    """Return the links to record that a cluster's head settled or escalated a disagreement.

    Another link, where allowed, goes on without the head's report.
    """
    if not dispute_progress(ledger, season, dispute).is_with_cluster:
        return ()
    form = partial(hat.offer, ledger, season=season, dispute=dispute, on_behalf_of=actor.body)
    ways = {"đã thống nhất": form("dispute.settle"), "đã báo cáo": form("dispute.escalate")}
    if decide := hat.offer(ledger, _DECIDE, season=season, dispute=dispute):
        ways["Hội đồng đã quyết định"] = decide
    else:
        ways["không có báo cáo, Thường trực tự trình"] = form("dispute.escalate", on_behalf_of="")
    return tuple((says, path) for says, path in ways.items() if path)


def _of_others(ledger: Ledger, hat: Hat, season: str) -> Iterator[Awaiting]:
    """Yield the turns and the near duties of heads, deputies, offices and the council."""
    others = dict(working_bodies(ledger, hat.actor.person, season))
    for (actor, body_name), board in zip(
        others.items(), boards(ledger, season, [*others]), strict=True
    ):
        for turn in open_turns(ledger, season, actor, hat.actor):
            if debt := turn.debt:
                yield from _debt(ledger, hat, season, body_name, turn, debt)
                continue
            is_review = turn.act == "cluster.adjust"
            # After a vote the turn is the clerk's own; a review is listed under the head.
            if turn.voted or (is_review and actor.role is Role.DEPUTY):
                continue
            fields = {"cluster": turn.cluster, **turn.asked}
            path = address(f"/seasons/{season}/disputes/{turn.dispute}/hearing")
            if (
                form := path
                if turn.dispute
                else _form(ledger, hat, actor, season, turn.act, fields)
            ):
                load = _from_file(hat, "cluster.adjust", season=season, cluster=turn.cluster or "")
                ways: tuple[tuple[str, str], ...] = load if is_review else ()
                if turn.dispute and actor.role is Role.HEAD:
                    ways = _steps_of_dispute(ledger, hat, actor, season, turn.dispute)
                elif turn.dispute and actor.role is Role.COUNCIL:
                    decide = hat.offer(ledger, _DECIDE, season=season, dispute=turn.dispute)
                    ways = (("đã có quyết định", decide),) if decide else ()
                yield Awaiting(body_name, turn.says, form, turn.cluster, turn.units, ways=ways)
        for work in board.own if actor.role is not Role.DEPUTY else ():
            act, step_fields = duty_step(ledger, season, work.cluster, work.urges, work.act)
            fields = {"cluster": work.cluster, "batch": work.batch, **step_fields}
            form = _form(ledger, hat, actor, season, act, fields)
            place = {"season": season, "units": work.units, **fields}
            if form and act and is_open(ledger, act, place):
                yield Awaiting(
                    body_name, work.name, form, work.cluster, work.units, work.due, work.days,
                    before_ledger=work.before_ledger,
                )  # fmt: skip


def _debt(
    ledger: Ledger, hat: Hat, season: str, body_name: str, turn: Turn, debt: Debt
) -> Iterator[Awaiting]:
    """Yield the form by which the clerk can settle a turn's debt, if there is one."""
    other_ways = (("căn cứ, cách xử lý khác", page_of_debt(debt, season)),)
    turn_ways = [way for way in debt.ways if (way.act, way.asked) == (turn.act, turn.asked)]
    for _, form in (
        debt_forms(ledger, season, replace(debt, ways=(*turn_ways,)), [hat.actor])
        if turn_ways
        else ()
    ):
        yield Awaiting(body_name, turn.says, form, turn.cluster, turn.units, ways=other_ways)


def _form(
    ledger: Ledger, hat: Hat, by: Actor, season: str, act: str | None, asked: Mapping[str, object]
) -> str | None:
    """Return the URL of the form to enter a command on behalf of `by`.

    Return None if that is not possible, or if the command is the clerk's own work.
    """
    if act is None or (by.role is Role.COUNCIL and hat.may(act)):
        return None
    action = ACTIONS[act]
    field_names = {*action.parameters, *action.body.model_fields, UPWARD}
    values = {n: v for n, v in asked.items() if n in field_names}
    place = {"season": season, **{name: str(value) for name, value in values.items() if value}}
    choices: Sequence[str] = [*Choices(ledger, hat.actor, action, place).names("behalf")]
    behalf_code = next(
        (code for code in (by.body, f"{by.body}:{by.role.value}") if code in choices), None
    )
    return behalf_code and hat.form_of(act, season=season, **values, on_behalf_of=behalf_code)
