"""Acts on the transparency log (nhật ký minh bạch): what is signed, and by which key."""

from ledger.acts.act import Desk, act
from ledger.acts.policy import KEY_RECOVER, Scope, require
from ledger.acts.rights import ADMIN
from ledger.aggregates.log import STREAM, AppKey, Log
from ledger.aggregates.role_binding import RoleBinding
from ledger.journal.journal import Mandate, Receipt
from ledger.kernel.actors import Actor, Role
from ledger.kernel.terms import Document, ReasonText
from ledger.kernel.values import DocumentRef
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
        Log, STREAM, Log.begin, under=desk.mandate, content=desk.content
    )


@act(
    "app-key.replace",
    "app-key-replacements",
    says="Thay khóa ký của ứng dụng",
    may=(ADMIN,),
    locks="Khóa đang dùng ký việc này là lần cuối; sau đó sổ chỉ nhận khóa mới.",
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
    signing, has_signed = desk.ledger.journal.app_key(), desk.ledger.journal.has_signed(app)
    return desk.decide(
        Log,
        STREAM,
        lambda log: log.replace_key(
            app, signing=signing, document=document, reason=reason, has_signed=has_signed
        ),
    )


def recover(ledger: Ledger, by: Actor, reason: str, document: DocumentRef) -> Receipt:
    """Record the current key as the new one, because the key that signed last is lost.

    The ledger must be opened with the address of the database's owner. NotAllowed: the person is no
    administrator. Refused: no key is lost.
    """
    on = ledger.today()
    require(ledger, KEY_RECOVER.says, None, KEY_RECOVER.may, by, on, Scope())
    app, lost = ledger.journal.app_key(), ledger.journal.key_due()
    has_signed = ledger.journal.has_signed(app)
    return ledger.journal.decide(
        Log,
        STREAM,
        lambda log: log.recover_key(
            app, lost=lost, document=document, reason=reason, has_signed=has_signed
        ),
        under=Mandate(by=by, on=on),
    )


def begin_by_itself(ledger: Ledger) -> Receipt | None:
    """Give older events their entries when a program with the embedded database starts.

    This is recorded in an administrator's name. None: no entry is missing, or there is no
    administrator.
    """
    admin = _administrator(ledger) if ledger.journal.wants_entries() else None
    if admin is None:
        return None
    return ledger.journal.begin_entries(
        Log,
        STREAM,
        lambda log, older: log.begin(older, by_itself=True),
        under=Mandate(by=admin, on=ledger.today()),
    )


def _administrator(ledger: Ledger) -> Actor | None:
    """Return today's administrator, the first one by person code if there are several."""
    for binding in ledger.states(RoleBinding).values():
        for body, role in binding.held(ledger.today()):
            if role is Role.ADMIN:
                return Actor(person=binding.code(1), body=body, role=role)
    return None
