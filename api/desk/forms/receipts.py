"""The receipt of a recorded form: what it recorded, and the commands that may follow it.

An "act" is a command, `place` holds its path parameters, and `hat` is the role that the user works
in. The page has three lists of links: `onward` continues this same piece of work, `following` has
the commands that usually come next, and `up_next` the awaited documents and the clerk's own tasks.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple
from urllib.parse import urlencode

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.disagreements.next_steps import IN_SESSION, debts_after_act, links_after_act
from api.desk.forms.recording import (
    Id,
    describe_for_desk,
    opened_form,
    place_of_form,
    redirect_to_form,
)
from api.desk.forms.slips import action_of
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from api.pages.starting.preparations import next_preparation
from api.pages.starting.up_next import up_next
from ledger.acts.correcting.remaining_names import erasable_positions_in
from ledger.acts.custom_regulations import is_called_for
from ledger.acts.guard import is_open
from ledger.acts.scope import Scope, scope_codes_of_stream
from ledger.aggregates.season import RegulationAdopted
from ledger.desk.drafts.forms import Form, events_of_command
from ledger.desk.drafts.office_files import unfinished_file
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.resent.ratings import OTHER_PLANNED_ACTS
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.scoring.awaited_scores import stages_after
from ledger.rulebook.leadership import leaders_called

router = page_router("/desk/{hat}")

_APPLY = "scorecard.apply-reprimand"


@router.get("/forms/{id}/receipt")
def receipt(request: Request, ledger: CurrentLedger, hat: CurrentHat, id: Id) -> Response:  # noqa: A002
    """Return what a form recorded."""
    form = opened_form(ledger, hat, id)
    if form.recorded is None:
        return redirect_to_form(hat, form)
    hat = hat.for_season(form.place.get("season"))
    names = names_now(ledger)
    # Omit the events that were only voided and replayed to insert a late document before them.
    all_events = events_of_command(ledger, form.by, form.command)
    events = tuple(event for event in all_events if not event.makes_room)
    if _has_correction_receipt(form, events):
        return RedirectResponse(hat.link(f"/corrections/{events[0].position}/receipt"), 303)
    recorded_form = _with_new_codes(form, events)
    onward = _onward_links(ledger, hat, recorded_form, names)
    waiting = up_next(ledger, hat, form.place.get("season"), form.place.get("cluster"))
    tasks = (task for group in waiting.values() for task in group)
    task_paths = [path for task in tasks for path in (task.path, *dict(task.shortcuts).values())]
    following: list[_NextAct] = []
    if _has_follow_ups(ledger, form.act, events):
        following = _next_steps(ledger, hat, recorded_form, task_paths)
    # For a dispute, `onward` already links to the forms, each for the organisation that must act.
    if "dispute" in recorded_form.place:
        following = [step for step in following if not step.path]
    return render(
        request,
        "desk/receipt.html",
        Page("Đã ghi vào sổ"),
        hat=hat,
        names=names,
        form=form,
        in_session=form.act in IN_SESSION,
        action=action_of(form.act),
        place=place_of_form(ledger, hat, form, names, events),
        events=describe_for_desk(ledger, events, names),
        onward=onward,
        debts=debts_after_act(ledger, form.act, recorded_form.place),
        following=[step for step in following if step.says not in dict(onward)],
        up_next=waiting,
        pages=list(
            dict.fromkeys(page for e in events for page in _receipt_links(hat, e.stream, names))
        ),
    )


def _has_correction_receipt(form: Form, events: Sequence[AnyRecorded]) -> bool:
    """Return whether the form of a correctable command has replaced or voided earlier events."""
    if not events or not action_of(form.act).records:
        return False
    return bool(events[0].corrects) or isinstance(events[0].facts, EnteredInError)


def _with_new_codes(form: Form, events: Sequence[AnyRecorded]) -> Form:
    """Add to a form's `place` the code of what it created, such as a dispute, for later links."""
    creates_code = action_of(form.act).offer.code_prefix
    new_codes = scope_codes_of_stream(events[0].stream) if events and creates_code else {}
    return form._replace(place={**new_codes, **form.place})


def _onward_links(
    ledger: Ledger, hat: Hat, form: Form, names: Mapping[str, str]
) -> list[tuple[str, str]]:
    """Return the links that continue this work; each later case replaces the earlier ones."""
    links = links_after_act(ledger, hat, form.act, form.place, names)
    # The notices may list events that still hold a name, and that an erasure order could clear.
    if positions := erasable_positions_in(form.notices):
        erasure = action_of("erasure.order")
        url = hat.form_url(erasure.name, council=form.place["council"], positions=positions)
        links = [(erasure.says, url)]
    # The command may be one of several that import an uploaded table: go on with the rest.
    if form.act in OTHER_PLANNED_ACTS and (file := unfinished_file(ledger, hat.actor)):
        url = hat.link(f"/loads/{file.act}/{file.id}")
        links = [(f"Ghi tiếp bảng {file.name}: chưa ghi hết", url)]
    return links or next_preparation(ledger, hat.actor.person)  # else the next setup step


def _has_follow_ups(ledger: Ledger, act: str, events: Sequence[AnyRecorded]) -> bool:
    """Return whether the receipt should list the commands that usually come next."""
    # Some commands have follow-ups only if they leave a scorecard in one of certain stages.
    stages = action_of(act).offer.follow_up_stages
    if stages and stages_after(ledger, events).isdisjoint(stages):
        return False
    adopts_regulation = any(isinstance(event.facts, RegulationAdopted) for event in events)
    return not adopts_regulation and act not in IN_SESSION


class _NextAct(NamedTuple):
    """A command that usually comes next: its label, who may submit it, and its URL if allowed."""

    says: str
    roles: str
    path: str | None


def acts_after(act: str, scopes: Sequence[Scope]) -> Iterator[str]:
    """Yield the commands that usually follow `act`, skipping over those that no rule requires."""
    for name in action_of(act).then:
        if any(is_called_for(scope.rules, name) for scope in scopes):
            yield name
        else:
            yield from acts_after(name, scopes)


def _next_steps(ledger: Ledger, hat: Hat, form: Form, task_paths: Sequence[str]) -> list[_NextAct]:
    """Return the commands that usually follow a form's, with who may submit each."""
    steps = []
    cluster_kind = Choices(ledger, hat.actor, action_of(form.act), form.place).cluster_kind
    for name in dict.fromkeys(acts_after(form.act, hat.scopes)):
        action = action_of(name)
        user_can_submit = bool(hat.offer(ledger, name, **form.place))
        if not user_can_submit and not is_open(ledger, name, form.place):  # nor can anybody else
            continue
        if user_can_submit and name == _APPLY and not _can_be_applied(ledger, hat, form):
            continue
        roles = "; ".join(dict.fromkeys(right.viet for right in hat.rights(name)))
        roles = leaders_called(roles, cluster_kind)  # leaders' titles depend on the cluster's kind
        is_on_behalf = not hat.may(name) and user_can_submit
        label = f"Ghi thay: {action.says}" if is_on_behalf else action.says
        url = _form_url(hat, name, form.place, task_paths) if user_can_submit else None
        steps.append(_NextAct(label, roles, url))
    return steps


def _form_url(hat: Hat, act: str, place: Mapping[str, str], task_paths: Sequence[str]) -> str:
    """Return the URL of a command's form; prefer a sole task's URL that adds `on_behalf_of`."""
    parameters = {name: place[name] for name in action_of(act).parameters if name in place}
    url = hat.link(f"/acts/{act}") + (f"?{urlencode(parameters)}" if parameters else "")
    task_urls = [path for path in task_paths if path.startswith(f"{url}&on_behalf_of=")]
    return task_urls[0] if len(task_urls) == 1 else url


def _can_be_applied(ledger: Ledger, hat: Hat, form: Form) -> bool:
    """Return whether a form has forwarded a reprimand that its unit's scorecard can accept now."""
    choices = Choices(ledger, hat.actor, action_of(_APPLY), {"season": form.place["season"]})
    positions = {event.position for event in events_of_command(ledger, form.by, form.command)}
    return any(
        paper.forwarded in positions and choices.is_stage_allowed(paper.unit)
        for paper in choices.unapplied_reprimands()
    )


def _receipt_links(hat: Hat, stream: str, names: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield (label, URL) of the pages that a receipt links to for an event's stream."""
    match stream.split("/"):
        case ["scorecard" | "award" | "conduct" | "grade" as kind, season, unit, *_]:
            unit_name = names.get(unit, unit)
            unit_url = f"/seasons/{season}/units/{unit}"
            yield f"Phiếu điểm của {unit_name}", f"{unit_url}/scorecard"
            if kind == "award":
                yield f"Khen thưởng của {unit_name}", f"{unit_url}/eligibility"
        case ["evidence-bundle", season, unit, *_]:
            unit_name = names.get(unit, unit)
            yield f"Tải gói chứng cứ về {unit_name}", f"/seasons/{season}/units/{unit}/evidence"
        case ["dispute", season, dispute, *_]:
            yield "Trang của ý kiến này", f"/seasons/{season}/disputes/{dispute}/hearing"
        case ["year", season, cluster, *_]:
            cluster_name = names.get(cluster, cluster)
            yield f"Lịch của {cluster_name}", f"/seasons/{season}/clusters/{cluster}/calendar"
        case ["guidance", season, *_]:
            yield f"Sổ khen thưởng năm {season}", f"/seasons/{season}/awards"
        case ["unit" | "cluster" | "body" | "results" as kind, code, *_]:
            url = f"/units/{code}/years" if kind == "results" else f"/bodies/{code}"
            yield names.get(code, code), url
        case ["regulation", regulation, *_]:
            yield "Trang của quy định: xem, tải về, áp dụng", f"/regulations/{regulation}"
        case ["role", person, *_]:
            yield "Vai trò và việc đã ghi của người này", f"/persons/{person}"
            yield "Tài khoản đăng nhập: mời người chưa có mật khẩu", hat.link("/accounts")
