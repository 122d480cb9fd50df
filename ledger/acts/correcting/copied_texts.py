"""Find the events into which acts copied the erasable texts of others."""

from collections.abc import Iterator, Sequence
from functools import cache

from ledger.aggregates.conduct import Conduct
from ledger.aggregates.criteria import CriterionMarkedNotApplicable
from ledger.aggregates.erasure_register import ErasureRegister
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.ledger import Ledger
from ledger.questions.inspecting.corrected import copies_from


def with_copies(ledger: Ledger, positions: Sequence[int]) -> list[AnyRecorded]:
    """Return some events, those that share a copied text with them, and so on."""
    steps = [{r.position, *r.corrects.replaced} for r in copies_from(ledger, 1) if r.corrects]
    events = dict[int, AnyRecorded]()
    new = ledger.journal.chosen(positions)
    while new:
        events |= {r.position: r for r in new}
        pairs = [*_related(ledger, new)]
        for step in steps:
            pairs += ((r, ledger.journal.chosen([*step])) for r in new if r.position in step)
        copies = {
            other.position: other
            for r, others in pairs
            for other in others
            if other.position not in events and _texts(r) & _texts(other)
        }
        new = [*copies.values()]
    return [*events.values()]


def missed_copies(ledger: Ledger, going: Sequence[int] = ()) -> Iterator[str]:
    """Yield in Vietnamese the events that may have a text which was erased without its copies.

    That text is gone, so only a reader can tell. `going` are about to be erased.
    """
    registers = ledger.journal.below(ErasureRegister.stream_prefix())
    orders = (r.facts for history in registers.values() for r in history)
    erased = ledger.journal.chosen([at for o in orders if not o.with_copies for at in o.positions])
    for r, others in _related(ledger, erased):
        if left := ", ".join(
            str(o.position) for o in others if _texts(o) and o.position not in going
        ):
            yield (
                f"lời đã xóa ở sự kiện số {r.position} có thể còn ở sự kiện số {left}; "
                "hãy đọc lại, nếu còn thì ra thêm lệnh xóa"
            )


def _related(
    ledger: Ledger, events: Sequence[AnyRecorded]
) -> Iterator[tuple[AnyRecorded, list[AnyRecorded]]]:
    """Yield each event with those of its act, and with those in which other acts repeat it."""
    journal = ledger.journal
    acts = {act: journal.with_its_act(r) for act, r in {r.act: r for r in events}.items()}
    below = cache(lambda prefix: [r for h in journal.below(prefix).values() for r in h])
    for r in events:
        others = [other for other in acts[r.act] if _typed_in(other) == _typed_in(r)]
        if Conduct.owns(r.stream) or type(r.facts) is CriterionMarkedNotApplicable:
            near = below(r.stream.rpartition("/")[0] + "/")
            others += journal.chosen([o.position for o in near if _repeated(o) == _repeated(r)])
        yield r, [*{o.position: o for o in others if not NameRegister.owns(o.stream)}.values()]


def _typed_in(event: AnyRecorded) -> object:
    """Return what keeps texts of one act apart: a unit's sheet, or the act that is replayed."""
    if type(event.facts) is SelfScoreSubmitted:
        return event.stream
    return (
        event.corrects.act_from
        if event.corrects and type(event.facts) is not EnteredInError
        else None
    )


def _repeated(event: AnyRecorded) -> object:
    """Return what stays when an exemption goes into new criteria, or a case to another unit."""
    if type(event.facts) is CriterionMarkedNotApplicable:
        return event.facts.unit, event.facts.document
    return event.topic, {
        name: value for name, value in event.facts if name not in event.facts.erasable
    }


def _texts(recorded: AnyRecorded) -> set[object]:
    values = (getattr(recorded.facts, name) for name in recorded.facts.erasable)
    return {one for v in values if v for one in (v if isinstance(v, tuple) else (v,))}
