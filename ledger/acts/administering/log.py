"""Commands for the transparency log (nhật ký minh bạch): its signing key and its clock.

The application signs a log "entry" for each event with its "app key". These commands sign
events that have no entry yet, replace or recover the key, and confirm a clock that jumped.
"""

from collections.abc import Iterator

from ledger.acts.act import Desk, act
from ledger.acts.offering import Offering
from ledger.acts.policy import KEY_RECOVER, Scope, require
from ledger.acts.required_fields import Reason
from ledger.acts.rights import ADMIN
from ledger.aggregates.log import LOG_STREAM, AppKey, FirstDoubtful, LastDoubtful, Log
from ledger.aggregates.role_binding import RoleBinding
from ledger.journal.beside import code_keys
from ledger.journal.clock import SET_BACK
from ledger.journal.journal import Act, Mandate, Receipt
from ledger.journal.statements import Write
from ledger.kernel.actors import Actor, Role
from ledger.kernel.refusals import Refused
from ledger.kernel.terms import Document, ReasonText
from ledger.kernel.values import DocumentRef, viet_moment
from ledger.ledger import Ledger


@act(
    "log.begin",
    "log-beginnings",
    says="Ký mục cho các sự kiện ghi từ trước",
    may=(ADMIN,),
    locks="Mục đã ký không bỏ đi hay ký lại được.",
)
def begin_log(desk: Desk) -> Receipt:
    """Give every older event its signed entry, once; no other event is recorded meanwhile."""
    return desk.ledger.journal.begin_entries(
        Log, LOG_STREAM, Log.begin, under=desk.mandate, content=desk.content
    )


@act(
    "app-key.replace",
    "app-key-replacements",
    says="Thay khóa ký của ứng dụng",
    may=(ADMIN,),
    locks="Khóa đang dùng ký việc này là lần cuối; sau đó sổ chỉ nhận khóa mới.",
    offer=Offering(done_now=True),
)
def replace_app_key(
    desk: Desk,
    *,
    app: AppKey,
    document: Document | None = None,
    reason: ReasonText | None = None,
) -> Receipt:
    """Announce the public key whose entries the ledger accepts from the next event on.

    The key in use signs this act, and nothing after it.
    """
    signing = desk.ledger.journal.app_key()
    has_signed = desk.ledger.journal.has_signed(app)
    replacing = Act(
        Log,
        LOG_STREAM,
        lambda log: log.replace_key(
            app, signing=signing, document=document, reason=reason, has_signed=has_signed
        ),
    )
    return desk.record([replacing], beside=_code_keys_for(desk.ledger, app))


def _code_keys_for(ledger: Ledger, app: str) -> list[Write]:
    """Return the writes that re-encrypt the one-time code keys with `app`, if it is available.

    The old key may be gone after a restart, if it is only in memory or in a variable.
    """
    available = ledger.journal.recorder.entries.available_keys()
    if (new_key := next((key for key in available if key.vkey == app), None)) is None:
        return []
    with ledger.glancing() as connection:
        return code_keys.reencryption_writes(new_key, code_keys.stored_keys(connection), available)


@act(
    "log.confirm-clock",
    "clock-confirmations",
    says="Xác nhận giờ của sổ",
    may=(ADMIN,),
    locks="Từ đây sổ ghi theo giờ này; giờ đã ghi thì không sửa được.",
)
def confirm_clock(
    desk: Desk,
    *,
    reason: Reason = None,
    first: FirstDoubtful | None = None,
    last: LastDoubtful | None = None,
) -> Receipt:
    """Vouch for a clock that has jumped, and name the events that bear a wrong time.

    If the last event lies in the future, only `thidua log clock` can record it.
    """
    # `clocks.now` is the database's time, which dates events, and `clocks.service` this machine's.
    # `is_behind` means that the last event lies in the future.
    clocks, journal = desk.ledger.clocks(), desk.ledger.journal
    now, latest = viet_moment(clocks.now), viet_moment(clocks.last_recorded_at)
    if clocks.is_behind and not desk.ledger.can_reset_clock:
        raise Refused(f"bây giờ là {now}, mà sổ đã ghi đến {latest}; nếu giờ đúng, hãy {SET_BACK}")
    ahead = journal.recorded_after(clocks.now) if clocks.is_behind else []
    minutes = round((clocks.service - clocks.now).total_seconds() / 60)
    receipt = desk.decide(
        Log,
        LOG_STREAM,
        lambda log: log.confirm_clock(
            first=first,
            last=last,
            reason=reason,
            head=journal.head()[0],
            ahead=[recorded.position for recorded in ahead],
            set_back_from=latest if clocks.is_behind else None,
            apart=minutes if clocks.are_apart() else 0,
        ),
    )
    notices = [f"Theo đồng hồ của sổ, bây giờ là {now}; lần ghi trước là {latest}"]
    doubtful_events = (r for r in ahead if r.position in receipt.events[0].facts.doubtful)
    if any(r.on > desk.ledger.today() and not r.dated for r in doubtful_events):
        notices.append("Việc nào để trống ngày thì đã mang ngày sai: hãy «Sửa sai» và ghi rõ ngày")
    return receipt._replace(notices=tuple(notices))


def recover(ledger: Ledger, actor: Actor, reason: str, document: DocumentRef) -> Receipt:
    """Record the current key as the new signing key, because the previous one is lost.

    The ledger must be opened as the database's owner. Raises `NotAllowed` if the actor is not
    an administrator, and `Refused` if no key is lost.
    """
    on = ledger.today()
    require(ledger, KEY_RECOVER.says, None, KEY_RECOVER.may, actor, on, Scope())
    app = ledger.journal.app_key()
    lost_key = ledger.journal.key_due()
    has_signed = ledger.journal.has_signed(app)
    return ledger.journal.decide(
        Log,
        LOG_STREAM,
        lambda log: log.recover_key(
            app, lost=lost_key, document=document, reason=reason, has_signed=has_signed
        ),
        under=Mandate(by=actor, on=on),
    )


def begin_log_at_startup(ledger: Ledger) -> Receipt | None:
    """Give older events their entries when a program with the embedded database starts.

    This is recorded in an administrator's name. None: no entry is missing, or there is no
    administrator.
    """
    admin = next(administrators(ledger), None) if ledger.journal.has_unsigned_events() else None
    if admin is None:
        return None
    return ledger.journal.begin_entries(
        Log,
        LOG_STREAM,
        lambda log, older: log.begin(older, by_itself=True),
        under=Mandate(by=admin, on=ledger.today()),
    )


def administrators(ledger: Ledger) -> Iterator[Actor]:
    """Yield today's administrators, in the order of their codes."""
    for binding in ledger.states(RoleBinding).values():
        for body, role in binding.roles_on(ledger.today()):
            if role is Role.ADMIN:
                yield Actor(person=binding.code(1), body=body, role=role)
