"""Identity: the person who sends a request, known by a bearer token or a session.

The request itself names the role in which the person acts. The ledger decides what a role may do.
In the demo, a visitor may instead "choose" a person without credentials (see `person_choosing`).
"""

from collections.abc import Callable, Sequence
from pathlib import Path
from typing import NamedTuple

from starlette.requests import Request

from api.characters import UNSTORABLE
from api.sign_in.demo_issuer import DemoIssuer, demo_issuer
from api.sign_in.keys import keys_at
from api.sign_in.person_choosing import ChoiceSettings, TokenReach
from api.sign_in.provider import Provider
from api.sign_in.sessions import BrowserSessions
from api.sign_in.tokens import Issuer, Keys, Unauthenticated, verified_subject
from ledger.accounts.local_accounts import LOCAL
from ledger.kernel.actors import ActingPass
from ledger.kernel.bilingual import both
from ledger.kernel.chosen_language import mark_untranslated
from ledger.ledger import Ledger
from ledger.questions.organising import accounts
from ledger.settings import Settings

NO_DEMO = "chỉ bản trình diễn mới cho chọn người; hãy đăng nhập ở cơ quan mình"
NOT_BEARER = "tiêu đề Authorization phải có dạng «Bearer …»"
_ISSUER_MISSING = (
    "sổ cái này có địa chỉ công khai (THIDUA_PUBLIC_URL) nên không cho chọn người; người quản trị "
    "cần mời từng người đặt mật khẩu («thidua account invite»), hoặc đặt nơi cấp danh tính của cơ "
    "quan: THIDUA_ISSUER và THIDUA_JWKS"
)
_NOT_A_TRIAL = (
    "sổ cái này có dữ liệu ngoài mùa mẫu nên không cho chọn người; hãy đăng nhập qua nơi cấp danh "
    "tính của cơ quan (THIDUA_ISSUER và THIDUA_JWKS)"
)
_NOT_LINKED = both(
    "tài khoản này chưa gắn với ai trong sổ cái nên chưa có vai trò nào; người quản trị gắn tài "
    "khoản bằng lệnh «thidua person link NGƯỜI MÃ_TÀI_KHOẢN --as NGƯỜI:CƠ_QUAN:ADMIN»",
    "The token names nobody in this ledger, so it has no role. An administrator grants the person "
    "a role, and links an identity provider's account with «thidua person link PERSON ACCOUNT --as "
    "PERSON:BODY:ADMIN», where ACCOUNT is the token's sub.",
)
_NO_DEMO_TOKEN = (
    "sổ của cơ quan không nhận thẻ của «thidua token» khi có địa chỉ công khai hoặc qua máy chủ "  # noqa: S105
    "trung gian; hãy dùng khóa ghi sổ: «thidua acting-pass issue TÊN --as NGƯỜI:CƠ_QUAN:VAI_TRÒ»"
)
_FROM_AFAR = (
    "Sổ này không phải sổ mẫu mà vẫn nhận thẻ của «thidua token» từ xa. Nếu là sổ thật, hãy bỏ "
    "THIDUA_ISSUER=demo và THIDUA_DEMO=1"
)
LOOPBACK = frozenset({"127.0.0.1", "::1", "localhost"})


class Caller(NamedTuple):
    """The person who sends a request; `by_session` is true if a cookie identified them."""

    person: str
    by_session: bool
    is_chosen: bool = False
    """Whether the session, or the acting pass, stems from choosing a person without credentials."""
    may_read: bool = False
    """Whether they may read: a person who holds a role today, or a program with a valid pass."""
    acting_pass: ActingPass | None = None


class NotLinked(Exception):  # noqa: N818 — an answer, as those of the ledger
    """The caller proved who they are, but the ledger has no such person (403); in Vietnamese."""


class Identity:
    """The trusted issuers, the open sessions, and the demo's issuer if there is one."""

    def __init__(
        self,
        issuers: Sequence[Issuer],
        sessions: BrowserSessions,
        demo: DemoIssuer | None = None,
        *,
        choosing: ChoiceSettings | None = None,
        public: str | None = None,
        provider: Provider | None = None,
        data: Path | None = None,
    ) -> None:
        """Take what recognises people, and the public address of the service if it has one.

        `provider` is where browsers sign in. `data` is the data directory, which has the hash of
        the one-time address.
        """
        self.issuers = tuple(issuers)
        self.sessions = sessions
        self.demo = demo
        self.choosing = choosing or ChoiceSettings()
        self.public_url = public
        self.provider = provider
        self.data_directory = data

    @property
    def secure(self) -> bool:
        """Return whether the configured public URL is https."""
        return self.public_url is not None and self.public_url.startswith("https://")

    def choice_refusal(self, request: Request, ledger: Ledger) -> str:
        """Return why a request may not choose a person, in Vietnamese; empty if it may."""
        return self.choosing.refusal(request, ledger) if self.demo else NO_DEMO

    def has_choice_ended(self, caller: Caller | None, request: Request, ledger: Ledger) -> bool:
        """Return whether the caller's person was chosen, and the choice has ended since."""
        if caller is None or not caller.is_chosen:
            return False
        choosing = self.choosing
        may_have_ended = self.demo is None or choosing.is_open_to_all or choosing.barred_reason
        if not may_have_ended and choosing.is_demo(ledger):
            return False
        return self.choice_refusal(request, ledger) != ""

    def warning(self, ledger: Ledger) -> str:
        """Return a warning if a ledger that is no demo accepts demo tokens from anywhere, or ""."""
        is_exposed = self.choosing.reach == "ANYWHERE" and not self.choosing.is_demo(ledger)
        return mark_untranslated(_FROM_AFAR) if is_exposed else ""

    def person(self, ledger: Ledger, issuer: str, subject: str) -> str | None:
        """Return the person to whom a proven account is linked; None if there is none.

        Only the demo's issuer names a person by code: its key is in the data directory. At any
        other issuer, people may be able to choose their subject.
        """
        if UNSTORABLE.search(subject):
            return None
        if self._is_demo(issuer):
            return subject if accounts.can_identify_by_code(ledger, subject) else None
        account = accounts.account_of(ledger, issuer, subject)
        return account.person if account else None

    def token_holder(
        self, request: Request, ledger: Ledger, issuer: str, subject: str
    ) -> str | None:
        """Return the person behind a request's access token; None if there is none.

        Raises Unauthenticated for a demo token that may have reached an office's ledger from afar.
        """
        if self._is_demo(issuer) and not self.choosing.accepts_demo_token(request, ledger):
            raise Unauthenticated(_NO_DEMO_TOKEN)
        return self.person(ledger, issuer, subject)

    def _is_demo(self, issuer: str) -> bool:
        return self.demo is not None and issuer == self.demo.name

    def caller(
        self,
        authorization: str | None,
        session: str | None,
        person_behind: Callable[[str, str], str | None],
    ) -> Caller | None:
        """Return the caller; None if the request has neither a token nor an open session.

        `person_behind` maps an issuer and a subject to a person. Raises Unauthenticated if the
        token is invalid, and NotLinked if it is valid but matches no person in the ledger.
        """
        if authorization is not None:
            scheme, _, token = authorization.partition(" ")
            if scheme.lower() != "bearer" or not token.strip():
                raise Unauthenticated(NOT_BEARER)
            person = person_behind(*verified_subject(token.strip(), self.issuers))
            if person is None:
                raise NotLinked(_NOT_LINKED)
            return Caller(person, by_session=False)
        holder = self.sessions.holder(session) if session else None
        return Caller(holder.person, by_session=True, is_chosen=holder.chosen) if holder else None


def identity(settings: Settings) -> Identity:
    """Build the `Identity` with the token issuers that these settings trust.

    The demo's issuer is trusted if no other is configured and the service listens on a loopback
    address, or if THIDUA_DEMO is set. An office may name the ledger itself as its issuer: then its
    people sign in with passwords only. Raises ValueError if nobody could sign in, or if an issuer
    has no keys.
    """
    if settings.client_id and not settings.issuer:
        raise ValueError(
            both(
                "đã đặt THIDUA_CLIENT_ID thì phải đặt THIDUA_ISSUER: địa chỉ của nơi cấp danh tính",
                "THIDUA_CLIENT_ID needs THIDUA_ISSUER, the address of the identity provider.",
            )
        )
    sessions = BrowserSessions()
    issuers: list[Issuer] = []
    passwords_only = settings.issuer == LOCAL
    issuer = None if passwords_only else settings.issuer
    keys: Keys | None = keys_at(settings.jwks) if issuer and settings.jwks else None
    provider = None
    if issuer and settings.client_id:
        provider = Provider(issuer, settings.client_id, settings.client_secret, keys=keys)
        keys = provider.keys
    if issuer and keys:
        issuers.append(Issuer(issuer, settings.audience, keys))
    elif issuer and not settings.demo:
        raise ValueError(
            both(
                "đã đặt THIDUA_ISSUER thì phải đặt THIDUA_CLIENT_ID (để đăng nhập trên trang web) "
                "hoặc THIDUA_JWKS (khóa của nơi cấp danh tính)",
                "THIDUA_ISSUER needs THIDUA_CLIENT_ID (to sign in with a browser) or THIDUA_JWKS "
                "(the issuer's keys). For a trial on this machine, leave THIDUA_ISSUER unset, "
                "and take a token from «thidua token PERSON».",
            )
        )
    demo = None
    if settings.demo or (not settings.issuer and settings.host in LOOPBACK):
        demo = demo_issuer(settings.data, settings.audience)
        issuers.append(Issuer(demo.name, settings.audience, demo))
    if not issuers and not passwords_only:
        raise ValueError(
            both(
                f"nghe ở {settings.host} thì phải đặt THIDUA_ISSUER: nơi cấp danh tính của cơ "
                f"quan, hoặc {LOCAL} nếu mọi người đăng nhập bằng mật khẩu của sổ cái; bản trình "
                "diễn thì đặt THIDUA_DEMO=1",
                f"Listening on {settings.host} needs THIDUA_ISSUER: the office's identity "
                f"provider, or {LOCAL} if everybody signs in with a password of the ledger. "
                "For the demo, set THIDUA_DEMO=1.",
            )
        )
    return Identity(
        issuers,
        sessions,
        demo,
        choosing=_choosing(settings),
        public=settings.public_url,
        provider=provider,
        data=settings.data,
    )


def _choosing(settings: Settings) -> ChoiceSettings:
    """Return the settings for choosing a person while the demo's issuer is trusted."""
    obstacle = ""
    if settings.issuer or settings.host not in LOOPBACK:
        obstacle = _NOT_A_TRIAL
    elif settings.public_url:
        obstacle = _ISSUER_MISSING
    return ChoiceSettings(settings.demo, obstacle, loopback_only=True, reach=_token_reach(settings))


def _token_reach(settings: Settings) -> TokenReach:
    """Return from where an office's ledger takes the demo's tokens, if their issuer is trusted."""
    if settings.demo and settings.issuer == "demo":
        return "ANYWHERE"
    if settings.public_url:
        return "NOWHERE"
    return "THIS_MACHINE" if settings.host in LOOPBACK else "NO_PROXY"
