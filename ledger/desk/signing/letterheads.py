"""Store every version of an office's letterhead (thể thức văn bản) for generated documents.

An office here is the organisation, council or cluster in whose name a document (paper) is
issued.
"""

from datetime import datetime
from typing import NamedTuple

from ledger.acts.custom_regulations import current_scopes
from ledger.acts.policy import holds_writing_role
from ledger.desk.drafts import ownership
from ledger.exports.documents.office import OfficeSettings
from ledger.kernel.actors import Actor, Role
from ledger.kernel.refusals import NotAllowed
from ledger.ledger import Ledger
from ledger.questions.organising.directory import standing_bodies
from ledger.questions.organising.districts import districts
from ledger.questions.working_year.calendar import clusters_of

_LAST = (
    "select version, settings::text, at from desk.letterheads where office = %s"
    " and (%s::int is null or version = %s) order by version desc limit 1"
)
_SAVE = (
    "insert into desk.letterheads (office, version, settings, person)"
    " select %s, coalesce(max(version), 0) + 1, %s::jsonb, %s from desk.letterheads"
    " where office = %s on conflict do nothing"
)


class StoredLetterhead(NamedTuple):
    """What an office typed; `version` is None if it has typed nothing."""

    settings: OfficeSettings
    version: int | None = None
    saved_at: datetime | None = None


def letterhead(ledger: Ledger, office: str, version: int | None = None) -> StoredLetterhead:
    """Return what an office typed, by default the last version."""
    row = ledger.row(_LAST, (office, version, version))
    if row is None:
        return StoredLetterhead(OfficeSettings())
    return StoredLetterhead(OfficeSettings.model_validate_json(row[1]), row[0], row[2])


def save(ledger: Ledger, office: str, settings: OfficeSettings, by: Actor) -> StoredLetterhead:
    """Store a new version of a letterhead, unless it equals the last one.

    Raises NotAllowed if the author may not issue the office's documents.
    """
    expect_may_issue(ledger, office, by)
    # Retry if a concurrent save took the version number, in which case nothing is inserted.
    while (last := letterhead(ledger, office)).settings != settings:
        parameters = (office, settings.model_dump_json(), by.person, office)
        if ledger.execute(_SAVE, parameters):
            return letterhead(ledger, office)
    ledger.journal.wait_replicated()
    return last


def issuing_offices(ledger: Ledger, actor: Actor) -> tuple[str, ...]:
    """Return the codes of the offices in whose names `actor` may issue documents today.

    The council's secretariat also prepares those of the organisation that its council works
    for, and of clusters without a head.
    """
    if actor.role in {Role.MEMBER, Role.COUNCIL, Role.DISTRICT}:
        return (actor.body,)
    if actor.role in {Role.HEAD, Role.DEPUTY}:
        return ownership.owners(ledger, actor)
    if actor.role is Role.STANDING_BODY:
        serves = standing_bodies(ledger, ledger.today()).items()
        seasons = [s.season for s in current_scopes(ledger, actor) if not s.rules.scoring.review]
        headless = [cluster for s in seasons if s for cluster in clusters_of(ledger, s)]
        councils = [council for council, body in serves if body == actor.body]
        above = [
            code for council in councils for code in districts(ledger, council, ledger.today())
        ]
        return (*councils, *headless, *above)
    return ()


def expect_may_issue(ledger: Ledger, office: str, actor: Actor) -> None:
    """Raise NotAllowed unless `actor` may issue the office's documents today."""
    if not holds_writing_role(ledger, actor, ledger.today()):
        raise NotAllowed(f"người này không giữ vai trò {actor.role.viet} của {actor.body}")
    if office not in issuing_offices(ledger, actor):
        raise NotAllowed(f"{actor.role.viet} của {actor.body} không lập văn bản của {office}")
