"""Entering (ghi thay): an act that a body would put, as the standing body enters it from a paper."""

from dataclasses import replace
from hashlib import sha256
from io import BytesIO
from random import Random
from typing import NamedTuple

from pypdf import PdfWriter

from ledger.acts.act import ACTIONS
from ledger.acts.custom_regulations import adapted_rights
from ledger.acts.policy import holds_role
from ledger.acts.scope import resolve
from ledger.aggregates.body import Body
from ledger.aggregates.council import Council
from ledger.aggregates.dispute import Dispute
from ledger.kernel.actors import Actor
from ledger.kernel.refusals import LedgerError
from ledger.ledger import Ledger
from ledger.questions.organising.directory import standing_bodies
from tests.season.clerk import roles_today
from tests.season.oracle import Put
from tests.season.oracle_rights import ENTERING, NEVER_REPRESENTED


def _without_its_signature() -> bytes:
    writer, written = PdfWriter(), BytesIO()
    writer.add_blank_page(595, 842)
    writer.add_metadata({"/ByteRange": "left over"})
    writer.write(written)
    return written.getvalue()


SIGNED = _without_its_signature()
"""Each act that cites it is a finding, so the laws also hold for findings on papers."""
_REPORTS = {}
"""What was read of it in the first ledger; each reading starts a process."""


class Entry(NamedTuple):
    """An act as the clerk puts it, and the paper that its events must name."""

    act: Put
    paper: str
    by_own_right: bool
    """Whether the standing body has a right to record the act for others, which may allow more."""


def keep_signed_file(ledger: Ledger) -> None:
    by = Actor(person="p-PNV", body="PNV", role="STANDING_BODY")
    ledger.keep_file(SIGNED, "application/pdf", by=by, command="ban-da-ky")
    certificates, file = ledger.certificates, sha256(SIGNED).hexdigest()
    if not _REPORTS:
        _REPORTS.update(certificates.reports([file]))
    certificates._cache(file, certificates.version(), _REPORTS[file])


def as_own(act: Put) -> Put:
    """Return an act as its body would put it itself."""
    if act.author is None:
        return act
    body = {name: value for name, value in act.body.items() if name not in ENTERING}
    return replace(act, body=body, by=act.author, author=None)


def entry_of(ledger: Ledger, act: Put, rng: Random) -> Entry | None:
    """Return the entry of a body's act; None if its author or the council's clerk is not in office."""
    person, body, role = act.by
    action, today = ACTIONS.get(act.name), ledger.today()
    if action is None or "source" not in action.body.model_fields or role in NEVER_REPRESENTED:
        return None
    by, day = Actor(person=person, body=body, role=role), act.on or today
    if act.body.get("on_behalf_of") or not all(holds_role(ledger, by, d) for d in (day, today)):
        return None
    kind = "COUNCIL" if ledger.state(Council, body).name else ledger.state(Body, body).kind
    if kind and kind != role and (role != "SCORER" or kind == "COUNCIL"):
        return None  # the role is the person's only: a body is represented as what it is
    named = {name: act.body[name] for name in action.names if act.body.get(name)}
    try:
        scope = resolve(ledger, named | act.path, day)
        merged = [resolve(ledger, {"cluster": c}, day) for c in act.body.get("clusters") or ()]
    except LedgerError:
        return None
    standing = standing_bodies(ledger, today)
    councils = {one.council for one in (scope, *merged)} - {None}
    bodies = [one for one in standing.values() if all(standing.get(c) == one for c in councils)]
    clerks = [c for c in roles_today(ledger) if c.role == "STANDING_BODY" and c.body in bodies]
    if not clerks:
        return None
    clerk = rng.choice(clerks)
    by_own_right = any(r.role is clerk.role and r.behalf for r in adapted_rights(scope, act.name))
    given = {"on_behalf_of": body, "represented": role}
    if role == "COUNCIL" and not by_own_right:  # a council has no other role
        del given["represented"]
    confirms = act.name == "cluster.confirm-changes" or act.body.get("with_deputy")
    paper = act.body.get("minutes") or act.body.get("document")
    is_a_paper = isinstance(paper, dict) and "printed" in paper
    if role == "COUNCIL" or confirms or by_own_right or not is_a_paper or rng.random() < 0.3:
        paper = given["source"] = {"printed": f"Biên bản số {rng.randrange(1, 10**6)}/BB-GT"}
    if role == "COUNCIL" or confirms:
        paper["file"] = sha256(SIGNED).hexdigest()
    if _cites_its_source(ledger, act):
        given["documents"] = [paper]  # so that the body's own act cites it too
    who = clerk.person, clerk.body, clerk.role.value
    entered = replace(act, body=act.body | given, by=who, author=act.by)
    return Entry(entered, paper["printed"], by_own_right)


def _cites_its_source(ledger: Ledger, act: Put) -> bool:
    """Tell whether an entry's source stands in for the documents that an act needs and lacks."""
    if act.body.get("documents"):
        return False
    if act.name == "dispute.settle":
        return ledger.state(Dispute, act.path["season"], act.path["dispute"]).is_with_council
    return act.name == "cluster.adjust" and not act.body.get("meeting")


def objection(entered: Put, position: int) -> Put:
    """Return a body's objection to an event of an entry; a head or deputy objects as a member."""
    person, body, role = entered.author
    by = person, body, "MEMBER" if role in {"HEAD", "DEPUTY"} else role
    return Put("event.object", {}, {"entry": position, "reason": "sai văn bản"}, by, entered.on)
