"""Work that other organisations owe (đang chờ nơi khác), as the council's clerk sees it.

The clerk works for the standing body, the council's secretariat. When the documents ("papers") of
other organisations ("bodies") arrive, the clerk enters them on their behalf, so each item links to
the form for that. Units compete in clusters; a cluster's head and deputy review the units' scores.

A "hat" is the role that the reader works in. `hat.offer` returns the URL of a command's form, or
None if that role may not submit it now. A "turn" is a step that waits for a role, a "duty" is an
obligation in the calendar, a "debt" is an owed follow-up, and a "board" lists one role's duties.
An "act" is a command. Each Vietnamese text is the label of an item or a link.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import partial
from typing import NamedTuple
from urllib.parse import urlencode

from api.pages.current_page import address
from api.pages.hat import Hat
from api.pages.offers import debt_forms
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
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import council_of, names_now
from ledger.questions.owed.debt_types import Debt
from ledger.questions.scoring.awaited_scores import clusters_with_criteria, stages_in
from ledger.questions.scoring.cluster_review import self_score_deadlines
from ledger.questions.working_year.board import WorkView, boards
from ledger.questions.working_year.calendar import clusters_of
from ledger.questions.working_year.turns import UPWARD_PARAMETER, Turn, awards_before_council

type _Links = tuple[tuple[str, str], ...]  # (label, URL) pairs

_UNSENT = frozenset({CardStage.EMPTY, CardStage.RETURNED})
_NOT_YET_REVIEWED = _UNSENT | {CardStage.SUBMITTED, CardStage.REVIEW}
_DISPUTABLE = frozenset({CardStage.REVIEWED, CardStage.AGREED})
_RATE, _DECIDE = "party-rating.record-units", "dispute.decide"
_FEW_CLUSTERS = 6
"""The most clusters of a small office. A longer list would swamp a receipt or the start page."""


class AwaitedItem(NamedTuple):
    """An item that waits for another organisation; `path` is the form to enter its document.

    An optional document, which nobody owes, has no `path` and only `shortcuts`.
    """

    who: str
    """Empty for the standing body's own work."""
    says: str
    path: str
    cluster: str | None = None
    units: tuple[str, ...] = ()
    due: date | None = None
    days_late: int = 0
    shortcuts: tuple[tuple[str, str], ...] = ()
    """Shortcuts, such as loading a spreadsheet, as (label, URL) pairs."""
    before_ledger: bool = False


def awaited_papers(ledger: Ledger, hat: Hat, season: str) -> dict[str | None, list[AwaitedItem]]:
    """Return what the clerk can enter for others, by cluster; None keys items of no cluster."""
    if hat.actor.role is not Role.STANDING_BODY or hat.is_former:
        return {}
    if not council_of(ledger, season):  # its opening was declared an error
        return {}

    cache_key = ("awaited", season, hat.actor, ledger.today())
    return ledger.cache.cached_result(cache_key, lambda: _collect_awaited(ledger, hat, season))


def _collect_awaited(ledger: Ledger, hat: Hat, season: str) -> dict[str | None, list[AwaitedItem]]:
    """Return the awaited items by cluster, with one item for each form."""
    by_cluster: dict[str | None, dict[str, AwaitedItem]] = {}
    for find_items in (_self_scores, _ratings, _work_of_others):
        for item in find_items(ledger, hat, season):
            item_by_form = by_cluster.setdefault(item.cluster, {})
            # URLs that differ only in a prefilled `kind` or `role` open the same form.
            form = re.sub(r"&(kind|role)=\w+", "", item.path)
            earlier = item_by_form.get(form)
            if earlier is None or earlier.due is None:  # the first item with a due date wins
                item_by_form[form] = item
    return {
        cluster: [*by_cluster[cluster].values()]
        for cluster in (*clusters_of(ledger, season), None)
        if cluster in by_cluster
    }


def keeps_small_office(ledger: Ledger, hat: Hat, season: str) -> bool:
    """Return whether a role is the clerk of a ledger founded on the web page, with few clusters."""
    is_clerk = hat.actor.role is Role.STANDING_BODY and not hat.is_former
    return (
        is_clerk and started_by_page(ledger) and len(clusters_of(ledger, season)) <= _FEW_CLUSTERS
    )


def papers_to_enter(
    ledger: Ledger, hat: Hat, season: str | None
) -> dict[str | None, list[AwaitedItem]]:
    """Return by cluster the documents that a small office's clerk awaits, then optional ones."""
    if not season or not keeps_small_office(ledger, hat, season):
        return {}
    papers = {cluster: [*items] for cluster, items in awaited_papers(ledger, hat, season).items()}
    for paper in _optional_papers(ledger, hat, season):
        papers.setdefault(paper.cluster, []).append(paper)
    return papers


def _optional_papers(ledger: Ledger, hat: Hat, season: str) -> Iterator[AwaitedItem]:
    """Yield links for optional documents while they matter: disagreements, reprimands, ballots."""
    names = names_now(ledger)
    rules = rules_for_wording(ledger, season)
    form_by_label = {}
    offer = partial(hat.offer, ledger, season=season)
    for cluster in clusters_of(ledger, season):
        stages = stages_in(ledger.reckoning(), season, cluster)
        dispute_form = partial(offer, "dispute.raise", cluster=cluster, kind="SCORE")
        dispute_links = _available_links(
            (names.get(unit, unit), dispute_form(unit=unit, on_behalf_of=unit))
            for unit, stage in stages.items()
            if stage in _DISPUTABLE
        )
        if dispute_links:
            says = "Nếu đơn vị không đồng ý với điểm"  # if a unit disagrees with its score
            yield AwaitedItem(who="", says=says, path="", cluster=cluster, shortcuts=dispute_links)
        if {*stages.values()} & _NOT_YET_REVIEWED:
            form_by_label["văn bản phê bình, nhắc nhở"] = offer("reprimand.forward")
    for award in awards_before_council(ledger, season):
        has_ballot = award.ballots or "BALLOT" in award.steps
        if not has_ballot:
            ballot_form = offer("award.record-ballot", level=award.level)
            label = f"biên bản bỏ phiếu của Hội đồng: {rules.award_name(award.level)}"
            form_by_label[label] = ballot_form
    if links := _available_links(form_by_label.items()):
        yield AwaitedItem(who="", says="Nếu có", path="", shortcuts=links)  # "if there are any"


def _available_links(links: Iterable[tuple[str, str | None]]) -> _Links:
    """Drop the links without a URL, whose command the clerk may not submit now."""
    return tuple((label, url) for label, url in links if url)


def _self_scores(ledger: Ledger, hat: Hat, season: str) -> Iterator[AwaitedItem]:
    """Yield an item for each cluster with criteria whose units still owe self-scores."""
    if not is_open(ledger, "scorecard.submit", {"season": season}):  # spares asking for each unit
        return
    reckoning = ledger.reckoning()
    offer = partial(hat.offer, ledger, season=season)
    for cluster in clusters_with_criteria(reckoning, season):
        stages = stages_in(reckoning, season, cluster)
        units = tuple(unit for unit, stage in stages.items() if stage in _UNSENT)
        forms = (offer("scorecard.submit", unit=unit) for unit in units)
        first_form = next(filter(None, forms), None)
        if not first_form:
            continue
        links = _spreadsheet_link(hat, "cluster.submit-scores", season=season, cluster=cluster)
        first_unit = units[0]
        if _is_left_behind(ledger, season, cluster, first_unit, stages):
            links += _available_links([("không gửi", offer("scorecard.miss", unit=first_unit))])
        yield AwaitedItem("đơn vị", "Gửi điểm tự chấm", first_form, cluster, units, shortcuts=links)


def _is_left_behind(
    ledger: Ledger, season: str, cluster: str, unit: str, stages: Mapping[str, CardStage]
) -> bool:
    """Return whether a unit sent no self-score although others did, and has no time left."""
    have_others_sent = not {*stages.values()} <= _UNSENT
    if not have_others_sent or stages[unit] is not CardStage.EMPTY:
        return False
    running_deadlines = self_score_deadlines(ledger, season, cluster)
    return unit not in running_deadlines


def _ratings(ledger: Ledger, hat: Hat, season: str) -> Iterator[AwaitedItem]:
    """Yield a small office's item for party ratings, from the first score to the first rating."""
    is_founded_on_web = started_by_page(ledger)
    if not (is_founded_on_web and rules_for_wording(ledger, season).party_levels):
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
        links = _spreadsheet_link(hat, _RATE, season=season)
        yield AwaitedItem("cấp ủy", "Xếp loại tổ chức đảng", form, shortcuts=links)


def _spreadsheet_link(hat: Hat, act: str, **target: str) -> _Links:
    """Return the link to load a command's data from a spreadsheet instead of typing it."""
    return (("nạp từ bảng tính", f"{hat.link(f'/loads/{act}')}?{urlencode(target)}"),)


def _dispute_links(ledger: Ledger, hat: Hat, head: Actor, season: str, dispute: str) -> _Links:
    """Return links to settle, escalate or decide a disagreement still with its cluster."""
    if not dispute_progress(ledger, season, dispute).is_with_cluster:
        return ()
    offer = partial(hat.offer, ledger, season=season, dispute=dispute)
    links = [
        ("đã thống nhất", offer("dispute.settle", on_behalf_of=head.body)),
        ("đã báo cáo", offer("dispute.escalate", on_behalf_of=head.body)),
    ]
    # The third link goes on without the head's report: to the council's decision if that is
    # allowed yet, or else to an escalation in the secretariat's own name.
    if decision_form := offer(_DECIDE):
        links.append(("Hội đồng đã quyết định", decision_form))
    else:
        own_escalation = offer("dispute.escalate", on_behalf_of="")
        links.append(("không có báo cáo, Thường trực tự trình", own_escalation))
    return _available_links(links)


def _work_of_others(ledger: Ledger, hat: Hat, season: str) -> Iterator[AwaitedItem]:
    """Yield items for the turns and near duties of heads, deputies, offices and the council."""
    name_by_actor = dict(working_bodies(ledger, hat.actor.person, season))
    their_boards = boards(ledger, season, [*name_by_actor])
    for (actor, body_name), board in zip(name_by_actor.items(), their_boards, strict=True):
        for turn in open_turns(ledger, season, actor, clerk=hat.actor):
            if turn.debt:
                yield from _awaited_debt(ledger, hat, season, body_name, turn, turn.debt)
            elif item := _awaited_turn(ledger, hat, season, body_name, turn, actor):
                yield item
        if actor.role is Role.DEPUTY:  # a deputy shares the head's duties, which are listed
            continue
        for duty in board.own:
            if item := _awaited_duty(ledger, hat, season, body_name, duty, actor):
                yield item


def _awaited_duty(
    ledger: Ledger, hat: Hat, season: str, body_name: str, duty: WorkView, actor: Actor
) -> AwaitedItem | None:
    """Return the item for a duty of `actor`; None if the clerk cannot enter its command now."""
    act, prefill = duty_step(ledger, season, duty.cluster, duty=duty.urges, act=duty.act)
    fields = {"cluster": duty.cluster, "batch": duty.batch, **prefill}
    form = _form_on_behalf(ledger, hat, actor, season, act, fields)
    target = {"season": season, "units": duty.units, **fields}
    if not (form and act and is_open(ledger, act, target)):
        return None
    return AwaitedItem(
        body_name, duty.name, form, duty.cluster, duty.units, duty.due,
        days_late=duty.days, before_ledger=duty.before_ledger,
    )  # fmt: skip


def _awaited_turn(
    ledger: Ledger, hat: Hat, season: str, body_name: str, turn: Turn, actor: Actor
) -> AwaitedItem | None:
    """Return the item for a turn of `actor`; None if the clerk has nothing to enter for it."""
    is_review = turn.act == "cluster.adjust"
    # After a vote the next step is the clerk's own work. A review is listed only under the head.
    if turn.is_voted or (is_review and actor.role is Role.DEPUTY):
        return None
    form: str | None
    if turn.dispute:
        form = address(f"/seasons/{season}/disputes/{turn.dispute}/hearing")
    else:
        form = _form_on_behalf(
            ledger, hat, actor, season, turn.act, {"cluster": turn.cluster, **turn.form_values}
        )
    if not form:
        return None
    links: _Links = ()
    if turn.dispute and actor.role is Role.HEAD:
        links = _dispute_links(ledger, hat, actor, season, turn.dispute)
    elif turn.dispute and actor.role is Role.COUNCIL:
        decision_form = hat.offer(ledger, _DECIDE, season=season, dispute=turn.dispute)
        links = _available_links([("đã có quyết định", decision_form)])
    elif is_review:
        links = _spreadsheet_link(hat, "cluster.adjust", season=season, cluster=turn.cluster or "")
    return AwaitedItem(body_name, turn.says, form, turn.cluster, turn.units, shortcuts=links)


def _awaited_debt(
    ledger: Ledger, hat: Hat, season: str, body_name: str, turn: Turn, debt: Debt
) -> Iterator[AwaitedItem]:
    """Yield the form by which the clerk can settle a turn's debt, if there is one."""
    # A debt's "ways" are the commands that settle it, with their prefilled values (`asked`).
    # The item opens the way that the turn names; the debt's page shows the others.
    links = (("căn cứ, cách xử lý khác", page_of_debt(debt, season)),)
    turn_ways = [way for way in debt.ways if (way.act, way.asked) == (turn.act, turn.form_values)]
    if not turn_ways:
        return
    for _label, form in debt_forms(ledger, season, replace(debt, ways=(*turn_ways,)), [hat.actor]):
        yield AwaitedItem(body_name, turn.says, form, turn.cluster, turn.units, shortcuts=links)


def _form_on_behalf(
    ledger: Ledger,
    hat: Hat,
    represented_actor: Actor,
    season: str,
    act: str | None,
    prefill: Mapping[str, object],
) -> str | None:
    """Return the URL of the form to enter a command on behalf of `represented_actor`.

    Return None if that is not possible, or if the command is the clerk's own work.
    """
    if act is None:
        return None
    is_clerks_own_work = represented_actor.role is Role.COUNCIL and hat.may(act)
    if is_clerks_own_work:
        return None
    action = ACTIONS[act]
    accepted_names = {*action.parameters, *action.body.model_fields, UPWARD_PARAMETER}
    values = {name: value for name, value in prefill.items() if name in accepted_names}
    target = {"season": season, **{name: str(value) for name, value in values.items() if value}}
    # The form's "on behalf of" list names an organisation by its code, with or without a role.
    choices: Sequence[str] = [*Choices(ledger, hat.actor, action, target).names("behalf")]
    spellings = (represented_actor.body, f"{represented_actor.body}:{represented_actor.role.value}")
    behalf_code = next((code for code in spellings if code in choices), None)
    return behalf_code and hat.form_url(act, season=season, **values, on_behalf_of=behalf_code)
