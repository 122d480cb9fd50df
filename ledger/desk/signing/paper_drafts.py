"""Draft a document for signing (dự thảo theo phiếu) before the command that will cite it.

Some commands (acts) cite a signed document (paper), such as minutes, which is itself generated
from the command's events. So the command is rehearsed (dry-run) with a placeholder for the
document, which is then generated from the ledger as it would be, and needs no code of its own for
this. A command that would be refused gets no draft. The dry run is not a rolled-back transaction,
because that would hold the append lock while generating.

The request may hold text that must be erasable, so only a SHA-256 of the draft's parts is kept, on
the saved web form. The form's check page uses it to warn if the document would now read
differently. A document that was issued before its command can therefore not be generated again;
its file is kept instead.

`place` holds a command's path parameters, and `body` its request body. A kind's `trait` describes
that kind of document: which commands cite it, and what it is about (`subject_type`).
"""

from collections.abc import Mapping, Sequence
from datetime import date
from typing import NamedTuple

from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.acts.proxy_entry import DOCUMENT_FIELDS
from ledger.acts.rehearsal import rehearse
from ledger.acts.scope import cluster_of
from ledger.aggregates.award import AwardDecided, AwardProposed
from ledger.aggregates.season import Season
from ledger.desk.drafts.forms import Form
from ledger.desk.signing.papers import content_digest
from ledger.exports.documents.document_builder import PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.upward_proposal import awards_granted_above
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Refused
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger

_NO_FILE = "0" * 64
PLACEHOLDER_PAPER = DocumentRef(printed="Dự thảo chưa ký", file=_NO_FILE)
"""Cited in a rehearsal in place of the paper, which nobody has signed yet."""

_KIND_BY_PROPOSER = {"COUNCIL": PaperKind.AWARD_PROPOSAL, "DISTRICT": PaperKind.UPWARD_PROPOSAL}
"""The council proposes awards to the district, and the district to the authority above it."""
_REPORT_SYMBOL = "BC"
"""The symbol of reports. They are generated without the command's events, which only send them."""

# In `desk.forms`, `drafted` is the digest, `drafted_on` its day, and `drafted_as` the `_paper_key`.
_STORE_DIGEST = (
    "update desk.forms set drafted = case when id = %(id)s then %(digest)s end,"
    " drafted_on = %(day)s, drafted_as = %(paper)s"
    " where id = %(id)s or drafted_as = %(paper)s and recorded is null"
)
# The form's own digest comes first; else that of an unsubmitted form for the same document.
_LAST_DIGEST = (
    "select drafted, drafted_on, id from desk.forms where drafted is not null"
    " and (id = %(id)s or drafted_as = %(paper)s and recorded is null) order by id <> %(id)s"
)


class RehearsedPaper(NamedTuple):
    """The document that a command cites, and the dry-run events to generate it with."""

    request: PaperRequest
    pending_events: Sequence[AnyRecorded]


def paper_field(act: str) -> str | None:
    """Return the field in which a command cites a generated document, or None.

    >>> paper_field("cluster.hold-preparatory"), paper_field("scorecard.adjust")
    ('minutes', None)
    """
    if all(act not in kind.trait.acts for kind in PaperKind):
        return None
    return next(name for name in DOCUMENT_FIELDS if name in ACTIONS[act].body.model_fields)


def citing_request_model(kind: PaperKind) -> type[BaseModel]:
    """Return the request model of the command that cites a kind of document.

    Raises Refused if no command does.
    """
    if kind.trait.act is None:
        raise Refused(f"{kind.trait.viet_name} không soạn theo nội dung của việc nào", field="act")
    return ACTIONS[kind.trait.act].body


def rehearse_draft(
    ledger: Ledger, act: str, place: Mapping[str, str], body: BaseModel, actor: Actor
) -> RehearsedPaper:
    """Dry-run a command with a placeholder document. It raises what the real command would."""
    unsigned_body = body.model_copy(update={str(paper_field(act)): PLACEHOLDER_PAPER})
    events = rehearse(ledger.expecting([_NO_FILE]), act, place, unsigned_body, by=actor).events
    return _cited_paper(ledger, act, place, body, events)


def rehearsed_events(
    ledger: Ledger, season: str, paper_request: PaperRequest, body: BaseModel, actor: Actor
) -> Sequence[AnyRecorded]:
    """Dry-run the command that cites a document, and return the events to generate it with.

    Raises Refused if the request `body` belongs to another document.
    """
    trait = paper_request.kind.trait
    action = ACTIONS[str(trait.act)]
    codes = {"season": season, trait.subject_type: paper_request.subject}
    place = {name: codes[name] for name in action.parameters}
    draft = rehearse_draft(ledger, action.name, place, body, actor)
    if draft.request != paper_request:
        other = f"{draft.request.kind.trait.viet_name} ({draft.request.subject})"
        raise Refused(f"nội dung này là của văn bản khác: {other}", field="act")
    return draft.pending_events


def _cited_paper(
    ledger: Ledger,
    act: str,
    place: Mapping[str, str],
    body: BaseModel,
    events: Sequence[AnyRecorded],
) -> RehearsedPaper:
    """Return which document a command cites, given its dry-run events.

    Raises Refused if there is nothing to draft.
    """
    if not events:
        raise Refused("điều này đã có trong sổ, nên không còn gì để soạn dự thảo")
    season = ledger.state(Season, place["season"])
    arguments = {"council": season.council, **dict(body), **place}
    # The half-year and the annual report differ by `period`; for other kinds it is None.
    kind = next(
        candidate
        for candidate in PaperKind
        if act in candidate.trait.acts and candidate.trait.period == arguments.get("period")
    )
    if kind.trait.subject_type not in arguments:  # a command on a unit cites its cluster's paper
        arguments["cluster"] = cluster_of(ledger, place["unit"], events[0].on, season)
    if isinstance(first_facts := events[0].facts, AwardProposed):
        kind = _KIND_BY_PROPOSER[first_facts.proposed_by]
    _require_draftable(ledger, kind, events)
    pending_events = () if kind.trait.symbol == _REPORT_SYMBOL else events
    return RehearsedPaper(PaperRequest(kind, arguments[kind.trait.subject_type]), pending_events)


def _require_draftable(ledger: Ledger, kind: PaperKind, events: Sequence[AnyRecorded]) -> None:
    """Refuse a higher authority's decision, or an upward proposal with no award granted above."""
    first_facts = events[0].facts
    if isinstance(first_facts, AwardDecided) and first_facts.authority != "DISTRICT":
        raise Refused("quyết định của cấp trên do cấp đó soạn; hãy ghi theo bản đã ký")
    if kind is PaperKind.UPWARD_PROPOSAL:
        higher_awards = awards_granted_above(ledger.regulations.by_id(events[0].regulation))
        if all(event.facts.level not in higher_awards for event in events):
            raise Refused("không có mức nào do cấp trên tặng, nên không có tờ trình gửi cấp trên")


def remember_draft(ledger: Ledger, form: Form, draft: RehearsedPaper) -> None:
    """Store a digest of a draft on its form, when somebody takes the draft to be signed."""
    today = ledger.today()
    _save_digest(ledger, form, draft, _digest(ledger, form, draft, today), today)


def outdated_draft_day(
    ledger: Ledger, form: Form, body: BaseModel | None, events: Sequence[AnyRecorded]
) -> date | None:
    """Return the day of the last draft of a form's document if it would now differ, else None.

    People often begin a new form when the signed document is back, so this also moves the digest
    from an earlier, unrecorded form for the same document to this one.
    """
    if body is None or not events or paper_field(form.act) is None:
        return None
    try:
        draft = _cited_paper(ledger, form.act, form.place, body, events)
    except Refused:  # there is no document to draft now, though there may have been one before
        draft = None
    parameters = {"id": form.id, "paper": _paper_key(form, draft) if draft else None}
    row = ledger.row(_LAST_DIGEST, parameters)
    if row is None:  # no draft was taken to be signed
        return None
    stored_digest, drafted_on, drafting_form_id = row
    if draft and drafting_form_id != form.id:  # take the digest over from the earlier form
        _save_digest(ledger, form, draft, stored_digest, drafted_on)
    is_current = draft and _digest(ledger, form, draft, drafted_on) == stored_digest
    return None if is_current else drafted_on


def _digest(ledger: Ledger, form: Form, draft: RehearsedPaper, day: date) -> str:
    return content_digest(ledger, form.place["season"], draft.request, draft.pending_events, on=day)


def _save_digest(ledger: Ledger, form: Form, draft: RehearsedPaper, digest: str, day: date) -> None:
    """Store a draft's digest on a form; clear it on other unsubmitted forms for that document."""
    parameters = {"id": form.id, "paper": _paper_key(form, draft), "digest": digest, "day": day}
    ledger.execute(_STORE_DIGEST, parameters)


def _paper_key(form: Form, draft: RehearsedPaper) -> str:
    """Return a document's identity. It includes the unit, as each may get its own decision."""
    kind, subject = draft.request
    return "/".join((form.place["season"], kind, subject, form.place.get("unit", "")))
