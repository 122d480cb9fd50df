"""Memberships, roles and the like that are still open although their unit or body has ended.

A reorganisation does not end memberships, terms, delegations, coverages or roles, and closes no
scorecards. Each takes its own act by someone with the right to it. Until then it is listed here.
"""

from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from datetime import date
from operator import attrgetter
from typing import Literal

from pydantic import SkipValidation

from ledger.aggregates.body import Body
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.council import Council
from ledger.aggregates.organisation import Organisation
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.role_binding import RoleBinding
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.kernel.events import State
from ledger.kernel.values import Value
from ledger.ledger import Ledger
from ledger.rulebook.binding import Binding
from ledger.rulebook.leadership import VIET_LEADS

OpenKind = Literal[
    "MEMBERSHIP", "LEADERSHIP", "DELEGATION", "COVERAGE", "ROLE", "COUNCIL", "SCORECARD"
]


class StillOpen(Value):
    """Something of an organisation that ended which no act has ended yet."""

    kind: OpenKind
    stream: str
    says: SkipValidation[str]
    from_day: date | None = None
    to_day: date | None = None


def items_still_open(
    ledger: Ledger, organisations: Sequence[Organisation], last_days: Mapping[str, date], cut: Cut
) -> Iterator[tuple[str, StillOpen]]:
    """Yield (organisation code, item) for everything still open after that organisation ended.

    `last_days` maps the code of each ended organisation to its last day.
    """
    if not last_days:
        return
    for cluster in _states(ledger, Cluster, Cluster.stream_prefix(), cut):
        yield from _open_in_cluster(cluster, last_days)
    for body in organisations:
        yield from _open_to_councils(body, last_days)
    for council in _states(ledger, Council, Council.stream_prefix(), cut):
        for binding in _outlasting(council.bodies, last_days, str):
            says = phrase(
                "còn làm Thường trực {council} {days}", council=council.name, days=binding.days()
            )
            yield binding.what, _open_item("COUNCIL", council.stream, says, binding)
    for organisation in _states(ledger, PartyOrganisation, PartyOrganisation.stream_prefix(), cut):
        yield from _open_in_party(organisation, last_days)
    for person in _states(ledger, RoleBinding, RoleBinding.stream_prefix(), cut):
        for grant in _outlasting(person.bindings, last_days, lambda grant: grant.body):
            role = phrase(grant.what.role.viet)
            says = phrase(
                "người {person} còn giữ vai trò {role} {days}",
                person=person.code(1),
                role=role,
                days=grant.days(),
            )
            yield grant.what.body, _open_item("ROLE", person.stream, says, grant)
    yield from _open_cards(ledger, last_days, cut)


def _open_to_councils(
    body: Organisation, last_days: Mapping[str, date]
) -> Iterator[tuple[str, StillOpen]]:
    if isinstance(body, Body):
        code = body.code(1)
        for binding in _outlasting(body.councils, last_days, lambda _: code):
            says = phrase(
                "còn phục vụ Hội đồng {council} {days}", council=binding.what, days=binding.days()
            )
            yield code, _open_item("COUNCIL", body.stream, says, binding)


def _open_in_party(
    organisation: PartyOrganisation, last_days: Mapping[str, date]
) -> Iterator[tuple[str, StillOpen]]:
    for binding in _outlasting(organisation.coverages, last_days, str):
        says = phrase(
            "còn do tổ chức đảng {name} bao gồm {days}", name=organisation.name, days=binding.days()
        )
        yield binding.what, _open_item("COVERAGE", organisation.stream, says, binding)
    if organisation.managed_by in last_days:
        says = phrase(
            "tổ chức đảng {name} còn ghi do cơ quan này quản lý, xếp loại", name=organisation.name
        )
        still = StillOpen(kind="COVERAGE", stream=organisation.stream, says=says)
        yield organisation.managed_by, still


def _open_cards(
    ledger: Ledger, last_days: Mapping[str, date], cut: Cut
) -> Iterator[tuple[str, StillOpen]]:
    """Yield the unclosed scorecards of ended units, in seasons that are not closed."""
    seasons = [
        season
        for season in _states(ledger, Season, Season.stream_prefix(), cut)
        if season.starts_on and not season.closed
    ]
    cards = [Scorecard.stream_id(season.code(1), unit) for season in seasons for unit in last_days]
    for stream, history in ledger.journal.histories(cards, cut).items():
        card = Scorecard.folded(stream, history)
        if history and card.stage is not CardStage.CLOSED:
            says = phrase(
                "phiếu chấm điểm năm {season} chưa đóng, chưa chuyển cho bên kế thừa",
                season=card.code(1),
            )
            yield card.unit, StillOpen(kind="SCORECARD", stream=stream, says=says)


def _open_in_cluster(
    cluster: Cluster, last_days: Mapping[str, date]
) -> Iterator[tuple[str, StillOpen]]:
    name = cluster.names.last
    for member in _outlasting(cluster.memberships, last_days, str):
        says = phrase("còn là thành viên của {cluster} {days}", cluster=name, days=member.days())
        yield member.what, _open_item("MEMBERSHIP", cluster.stream, says, member)
    for term in _outlasting(cluster.leadership.terms, last_days, lambda leader: leader.unit):
        unit, role, season = term.what
        says = phrase(
            "còn nhiệm kỳ {role} của {cluster}, năm thi đua {season}, {days}" if season
            else "còn nhiệm kỳ {role} của {cluster} {days}",
            role=phrase(VIET_LEADS[role]), cluster=name, season=season, days=term.days(),
        )  # fmt: skip
        yield unit, _open_item("LEADERSHIP", cluster.stream, says, term)
    for side in ("head", "deputy"):
        for delegation in _outlasting(cluster.delegations.rows, last_days, attrgetter(side)):
            says = phrase(
                "còn ủy quyền ghi tại sự kiện số {event} {days}",
                event=delegation.what.position,
                days=delegation.days(),
            )
            yield (
                getattr(delegation.what, side),
                _open_item("DELEGATION", cluster.stream, says, delegation),
            )


def _outlasting[W: Hashable](
    bindings: Iterable[Binding[W]], last_days: Mapping[str, date], owner_of: Callable[[W], str]
) -> Iterator[Binding[W]]:
    """Yield the bindings (dated relations) that continue after their organisation's last day.

    `owner_of` returns the organisation's code from a binding's value; `str` if it is the code.
    """
    for binding in bindings:
        last = last_days.get(owner_of(binding.what))
        if last is not None and (binding.to_day is None or binding.to_day > last):
            yield binding


def _open_item[W: Hashable](
    kind: OpenKind, stream: str, says: str, binding: Binding[W]
) -> StillOpen:
    return StillOpen(
        kind=kind, stream=stream, says=says, from_day=binding.from_day, to_day=binding.to_day
    )


def _states[S: State](ledger: Ledger, kind: type[S], prefix: str, cut: Cut) -> Iterator[S]:
    streams = ledger.journal.streams(prefix, cut)
    for stream, history in ledger.journal.iter_histories(streams, cut):
        yield kind.folded(stream, history)
