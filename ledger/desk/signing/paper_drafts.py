"""Draft a document for signing (dự thảo theo phiếu) before the command that will cite it.

The command (act) is rehearsed, that is, dry-run, with a placeholder for its document
(paper). The document is then drawn, that is, generated, from the ledger as it would be, so
it needs no code of its own for this. A command that would be refused gets no draft. The dry
run is not a rolled-back transaction, because that would hold the append lock while
generating.

The request may hold erasable text, so only a SHA-256 of the draft's parts is kept. The
check page uses it to warn if the document would now read differently. A document that was
issued before its command can therefore not be generated again; its file is kept instead.
"""

from collections.abc import Mapping, Sequence
from datetime import date
from typing import NamedTuple

from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.acts.rehearsal import rehearse
from ledger.acts.scope import cluster_of
from ledger.acts.standing_in import OWN_PAPERS
from ledger.aggregates.award import AwardDecided, AwardProposed
from ledger.aggregates.season import Season
from ledger.desk.drafts.forms import Form
from ledger.desk.signing.papers import digest_of
from ledger.exports.documents.drawing import WantedPaper
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.upward_proposal import granted_above
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Refused
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger

_NO_FILE = "0" * 64
STAND_IN = DocumentRef(printed="Dự thảo chưa ký", file=_NO_FILE)
"""Cited in a rehearsal in place of the paper, which nobody has signed yet."""

_OF_PROPOSER = {"COUNCIL": PaperKind.AWARD_PROPOSAL, "DISTRICT": PaperKind.UPWARD_PROPOSAL}
_REPORT = "BC"
"""The symbol of reports. They are generated without the command's events, which only send them."""

_NOTE = (
    "update desk.forms set drafted = case when id = %(id)s then %(digest)s end,"
    " drafted_on = %(day)s, drafted_as = %(paper)s"
    " where id = %(id)s or drafted_as = %(paper)s and recorded is null"
)
_LAST = (
    "select drafted, drafted_on, id from desk.forms where drafted is not null"
    " and (id = %(id)s or drafted_as = %(paper)s and recorded is null) order by id <> %(id)s"
)


class Drafted(NamedTuple):
    """The paper that an act cites, and the act's events that it is drawn with."""

    wanted: WantedPaper
    coming: Sequence[AnyRecorded]


def paper_field(act: str) -> str | None:
    """Return the field in which a command cites a generated document, or None.

    >>> paper_field("cluster.hold-preparatory"), paper_field("scorecard.adjust")
    ('minutes', None)
    """
    if all(act not in kind.trait.acts for kind in PaperKind):
        return None
    return next(name for name in OWN_PAPERS if name in ACTIONS[act].body.model_fields)


def citing(kind: PaperKind) -> type[BaseModel]:
    """Return the request model of the command that cites a kind of document.

    Raises Refused if no command does.
    """
    if kind.trait.act is None:
        raise Refused(f"{kind.trait.viet} không soạn theo nội dung của việc nào", field="act")
    return ACTIONS[kind.trait.act].body


def rehearse_draft(
    ledger: Ledger, act: str, place: Mapping[str, str], body: BaseModel, actor: Actor
) -> Drafted:
    """Rehearse an act without its paper. It is refused as it would be with the signed one."""
    unsigned_body = body.model_copy(update={str(paper_field(act)): STAND_IN})
    events = rehearse(ledger.expecting([_NO_FILE]), act, place, unsigned_body, by=actor).events
    return _cited_by(ledger, act, place, body, events)


def drafted_as(
    ledger: Ledger, season: str, paper_request: WantedPaper, body: BaseModel, actor: Actor
) -> Sequence[AnyRecorded]:
    """Dry-run the command that cites a document, and return the events to generate it with.

    Raises Refused if the request `body` belongs to another document.
    """
    trait = paper_request.kind.trait
    action = ACTIONS[str(trait.act)]
    codes = {"season": season, trait.about: paper_request.about}
    draft = rehearse_draft(
        ledger, action.name, {n: codes[n] for n in action.parameters}, body, actor
    )
    if draft.wanted != paper_request:
        other = f"{draft.wanted.kind.trait.viet} ({draft.wanted.about})"
        raise Refused(f"nội dung này là của văn bản khác: {other}", field="act")
    return draft.coming


def _cited_by(
    ledger: Ledger,
    act: str,
    place: Mapping[str, str],
    body: BaseModel,
    events: Sequence[AnyRecorded],
) -> Drafted:
    """Return which document a command cites, given its dry-run events.

    Raises Refused if there is nothing to draft.
    """
    if not events:
        raise Refused("điều này đã có trong sổ, nên không còn gì để soạn dự thảo")
    season = ledger.state(Season, place["season"])
    values = {"council": season.council, **dict(body), **place}
    kind = next(
        candidate
        for candidate in PaperKind
        if act in candidate.trait.acts and candidate.trait.period == values.get("period")
    )
    if kind.trait.about not in values:  # an act on one unit cites a paper about its cluster
        values["cluster"] = cluster_of(ledger, place["unit"], events[0].on, season)
    if isinstance(first := events[0].facts, AwardProposed):
        kind = _OF_PROPOSER[first.proposed_by]
    if isinstance(first, AwardDecided) and first.authority != "DISTRICT":
        raise Refused("quyết định của cấp trên do cấp đó soạn; hãy ghi theo bản đã ký")
    if kind is PaperKind.UPWARD_PROPOSAL:
        above = granted_above(ledger.regulations.by_id(events[0].regulation))
        if all(event.facts.level not in above for event in events):
            raise Refused("không có mức nào do cấp trên tặng, nên không có tờ trình gửi cấp trên")
    coming = () if kind.trait.symbol == _REPORT else events
    return Drafted(WantedPaper(kind, values[kind.trait.about]), coming)


def remember(ledger: Ledger, form: Form, draft: Drafted) -> None:
    """Store a digest of a draft on its form, when somebody takes the draft to be signed."""
    today = ledger.today()
    _note(ledger, form, draft, digest_of(ledger, form.place["season"], *draft, on=today), today)


def changed_since(
    ledger: Ledger, form: Form, body: BaseModel | None, events: Sequence[AnyRecorded]
) -> date | None:
    """Return the day of the last draft of a form's document if it would now differ, else None.

    People often begin a new form when the signed document is back. That form takes over the
    stored digest, so the digest ends with the form that is recorded.
    """
    if body is None or not events or paper_field(form.act) is None:
        return None
    try:
        draft = _cited_by(ledger, form.act, form.place, body, events)
    except Refused:  # it gives no paper, though it may have when it was drafted
        draft = None
    parameters = {"id": form.id, "paper": _key(form, draft) if draft else None}
    row = ledger.row(_LAST, parameters)
    if row is None:
        return None
    digest, day, noted_on = row
    if draft and noted_on != form.id:
        _note(ledger, form, draft, digest, day)
    holds = draft and digest_of(ledger, form.place["season"], *draft, on=day) == digest
    return None if holds else day


def _note(ledger: Ledger, form: Form, draft: Drafted, digest: str, day: date) -> None:
    """Note a paper's last draft on a form, and on no other that waits."""
    parameters = {"id": form.id, "paper": _key(form, draft), "digest": digest, "day": day}
    ledger.execute(_NOTE, parameters)


def _key(form: Form, draft: Drafted) -> str:
    """Return what tells papers apart; decisions on one unit each are different papers."""
    return "/".join((form.place["season"], *draft.wanted, form.place.get("unit", "")))
