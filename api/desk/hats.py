"""Hats (tư cách): the role in which somebody works, read from a URL such as `/desk/PC:HEAD`."""

from typing import Annotated

from fastapi import Depends, Path
from starlette.requests import Request

from api.dependencies import ROLE_OF_BODY, By, CurrentLedger, actor_in_role
from api.pages.hat import Hat
from ledger.acts.policy import holds_role
from ledger.kernel.refusals import NotAllowed
from ledger.questions.organising.present_roles import seasons_of, work_context

__all__ = ["CurrentHat", "Hat"]


def _hat(
    request: Request,
    ledger: CurrentLedger,
    caller: By,
    hat: Annotated[str, Path(pattern=ROLE_OF_BODY)],
) -> Hat:
    """Return the role named in the URL. Raises NotAllowed unless the caller holds it today."""
    worn = Hat(actor_in_role(caller, hat))
    if not holds_role(ledger, worn.actor, ledger.today()):
        role, body = worn.actor.role.viet, worn.actor.body
        raise NotAllowed(f"hôm nay anh/chị không giữ vai trò {role} của {body}")
    roles = work_context(ledger, caller.person, ledger.today()).roles
    titles = (r.title for r in roles if (r.body, r.role) == (worn.actor.body, worn.actor.role))
    seasons = seasons_of(roles, worn.actor.body, worn.actor.role)
    season = request.path_params.get("season") or request.query_params.get("season")
    worn = Hat.at_work(ledger, worn.actor, next(titles, worn.actor.role.viet), seasons, season)
    request.state.hat = worn
    return worn


CurrentHat = Annotated[Hat, Depends(_hat)]
