"""Start a regulation draft quickly: blank, or from an example, with the office's names.

Such drafts ask for a few steps (form pages) only, and then lead to the review. Until the
clerk names a rule's clause, the rule cites the office's paper, the issuing document, as a
whole.

A draft is a set of form fields, named like "awards.0.name"; `draft.set(name)` with no value clears
one. A topic is a group of rules, switched on by its field "<topic>.on". The field "left" lists the
steps that the user has visited and left.
"""

from collections.abc import Mapping, Sequence
from datetime import date

from ledger.aggregates.council import Council
from ledger.desk.regulation_drafts.draft import Draft
from ledger.desk.regulation_drafts.generated_file import TAKEN_IDS
from ledger.desk.regulation_drafts.outline import AWARDS, GRADES, STEPS, TOPICS, FormTopic, Step
from ledger.importing.summary_check.awards import TypedAward
from ledger.kernel.values import DocumentRef, viet_day, viet_whole
from ledger.ledger import Ledger
from ledger.questions.organising.accounts import started_by_page
from ledger.questions.organising.directory import first_council
from ledger.questions.organising.regulation_takeover import registered_names, regulation_ids
from ledger.regulation_files.copies import examples
from ledger.rulebook.regulation import Regulation, from_text

SHORT = "short"
"""The field that marks a draft whose steps lead straight to the review."""
BLANK = "blank"
"""The field that marks a draft which began with no rules."""
_ASKED_FIRST = ("paper", "scale", "awards", "grades")
_EMPTY_ROWS = {AWARDS.name: 2, GRADES.name: 4}
_DUTIES = ("deadlines", "leads", "windows", "sessions")
_WHOLE_DOCUMENT = "Quy chế"
_WARD, _DEPARTMENTS, _SCHOOLS = "vi-du-phuong-2026", "vi-du-khoi-so-2026", "vi-du-cum-truong-2026"
_FOR_WHOM = {_WARD: "phường, xã", _DEPARTMENTS: "sở, ngành, tỉnh", _SCHOOLS: "trường học"}


def examples_for_office(ledger: Ledger) -> list[tuple[str, Regulation]]:
    """Return (kind of office, example regulation) pairs, the likeliest first.

    Only a ledger that was set up through its first web page knows the office's names, so
    others get none.
    """
    if not started_by_page(ledger):
        return []
    council = first_council(ledger)
    likeliest = _WARD if council.level == "COMMUNE" else _DEPARTMENTS
    if council.from_day and council.from_day.month != 1:
        likeliest = _SCHOOLS
    ids = sorted(_FOR_WHOM, key=lambda example: example != likeliest)
    return [(_FOR_WHOM[example], from_text(examples()[example])) for example in ids]


def draft_from_example(ledger: Ledger, example: str, regulations: Mapping[str, str]) -> Draft:
    """Return the draft of an example with everything filled in that the ledger knows."""
    draft = Draft.of(examples()[example], regulations, borrowed=True)
    _name_office(draft, ledger, first_council(ledger))
    draft.set(SHORT, "1")
    return draft


def draft_without_paper(ledger: Ledger, example: str, regulations: Mapping[str, str]) -> Draft:
    """Return an example's draft for an office that has no regulation: it names no paper.

    Nobody has set its due days and required steps, so nobody may be found to have missed them.
    """
    draft = draft_from_example(ledger, example, regulations)
    draft.set("paper.0.title", f"{_WHOLE_DOCUMENT} mẫu")
    draft.set("paper.0.paper.symbol", "không có")
    draft.set("paper.0.paper.unwritten", "1")
    for topic in TOPICS.values():
        if topic.cited:
            draft.set(f"{topic.name}.clause", f"{_WHOLE_DOCUMENT} mẫu")
    for name in _DUTIES:
        draft.set(f"{name}.on")
    for row in draft.rows(AWARDS):
        draft.set(f"{row}.before")
        draft.set(f"{row}.ballot_percent")
    return draft


def blank_draft(ledger: Ledger, regulations: Mapping[str, str]) -> Draft:
    """Return a draft without rules, with empty rows for awards and grades."""
    draft = Draft.blank(regulations)
    councils = [*ledger.states(Council).values()]
    _name_office(draft, ledger, councils[0] if len(councils) == 1 else None)
    for name, rows in _EMPTY_ROWS.items():
        draft.set(f"{name}.on", "1")
        for _ in range(rows - len(draft.rows(TOPICS[name]))):
            draft.add_row(TOPICS[name])
    draft.set(BLANK, "1")
    return draft


def draft_from_awards(
    ledger: Ledger, paper: DocumentRef, first: date, awards: Sequence[TypedAward]
) -> Draft:
    """Return a blank draft with its paper and some awards; the criteria give its scale."""
    draft = blank_draft(ledger, {})
    draft.set(TAKEN_IDS, *regulation_ids(ledger))
    draft.set("paper.0.paper.number", paper.number or "")
    draft.set("paper.0.paper.symbol", paper.symbol or draft.value("paper.0.paper.symbol"))
    draft.set("paper.0.paper.date", viet_day(paper.date or first))
    draft.set("paper.0.valid_from", viet_day(first))
    draft.set("scale.0.of_criteria", "1")
    for name, threshold, places in sorted(awards, key=lambda award: -(award.threshold or 0)):
        row = draft.add_row(AWARDS)
        draft.set(f"{row}.name", name)
        draft.set(f"{row}.threshold", "" if threshold is None else viet_whole(threshold))
        draft.set(f"{row}.places", "" if places is None else str(places))
    for step in STEPS:
        switch_topics_by_input(draft, step)
    return draft


def steps_asked(draft: Draft) -> tuple[Step, ...]:
    """Return the steps that a draft leads through; the others are only offered."""
    return tuple(s for s in STEPS if s.name in _ASKED_FIRST or not draft.value(BLANK))


def next_step(draft: Draft, step: Step) -> Step | None:
    """Return the step after `step`, or None for the review.

    A blank draft goes to the first asked step that the user has not left yet.
    """
    if draft.value(BLANK):
        return next((s for s in steps_asked(draft) if s.name not in draft.values("left")), None)
    if draft.value(SHORT) or step == STEPS[-1]:
        return None
    return STEPS[STEPS.index(step) + 1]


def switch_topics_by_input(draft: Draft, step: Step) -> None:
    """On leaving a page of a blank draft, switch topics off or on by what was filled in."""
    for topic in step.topics if draft.value(BLANK) else ():
        rows = draft.filled_rows(topic)
        if topic.name in _EMPTY_ROWS and not rows:
            draft.set(f"{topic.name}.on")
        if any(draft.value(f"{row}.party_least") for row in rows):
            draft.set("party_levels.on", "1")


def missing_topics(draft: Draft) -> list[tuple[Step, list[FormTopic]]]:
    """Return the topics that a blank draft does not have yet, by their steps."""
    steps = STEPS if draft.value(BLANK) else ()
    lacking = ((step, [t for t in step.topics if not draft.is_on(t)]) for step in steps)
    return [(step, topics) for step, topics in lacking if topics]


def _name_office(draft: Draft, ledger: Ledger, council: Council | None) -> None:
    names = registered_names(ledger, council)
    office = names.get("DISTRICT", "")
    for field, name in names.items():
        draft.set(f"names.0.{field}", name)
    draft.set("paper.0.title", "Quy chế thi đua")
    draft.set("paper.0.paper.issuer", office)
    draft.set("paper.0.paper.symbol", "QĐ-UBND" if "CHAIR" in names else "QĐ")
    if council and not ledger.regulations.issued_regulations():
        draft.set("paper.0.valid_from", viet_day(council.from_day or ledger.today()))
    for topic in TOPICS.values():
        if topic.cited:
            draft.set(f"{topic.name}.clause", _WHOLE_DOCUMENT)
