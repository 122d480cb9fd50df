"""Open one ledger for serving: its parts, the checks before the first request, its application.

The single service, its workers and the service of many ledgers all open a ledger here.
"""

from collections.abc import Callable
from contextlib import suppress
from urllib.parse import urlsplit

from fastapi import FastAPI

from api.app import create_app
from api.incidents import Incidents
from api.metrics import Metrics
from api.sign_in.identity import Identity, identity
from api.sign_in.keys import KeysUnavailable
from api.tracebacks import safe_traceback
from ledger.accounts import person_choice
from ledger.acts.administering.log import begin_log_at_startup
from ledger.audit.evidence.findings import TAMPERED
from ledger.audit.verification import Request
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.checking.verdict import with_advice
from ledger.journal.migrations import EditedMigration
from ledger.journal.server.postgres import ServerUnavailable, SetupProblem
from ledger.kernel.bilingual import both, english_of, join_messages
from ledger.kernel.chosen_language import mark_untranslated, message_of
from ledger.kernel.system_errors import chown_advice, describe_os_error
from ledger.ledger import DATABASE_AWAY, Ledger
from ledger.log.guard import LastEntryDiffers
from ledger.log.running import RunningLog
from ledger.mail import delivery
from ledger.mail.delivery import Mail, MailUnusable
from ledger.operations.bootstrap import (
    POOL_SIZE,
    Addresses,
    CannotRun,
    KeyUnusable,
    ServiceOverprivileged,
    keyring,
    log_view,
    open_ledger,
    open_log,
    promises,
    refuse_lost_keys,
    refuse_owner,
    warn,
)
from ledger.operations.bootstrap.verdicts import Verification, verify_and_note
from ledger.operations.health import ServiceHealth, ServicePart
from ledger.operations.hosting.publishing import publications_directory
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.settings import Settings

EXIT_FIX_FIRST = 1
"""Exit status if the service cannot start until somebody has fixed the cause."""
EXIT_TRY_AGAIN = 75
"""Exit status of a service that may start by itself later, as EX_TEMPFAIL of sysexits.h."""
EXIT_FAULT = 70
"""Exit status after a fault of the program, as EX_SOFTWARE of sysexits.h."""

MAIL_INCIDENT = "gửi thư"
"""The name of the incident for emails that could not be sent."""

Fill = Callable[[Addresses, Ledger], None]
"""A startup hook that may load data, such as the demo. `Addresses` are the database's URLs."""


class CannotServe(CannotRun):
    """The service cannot start until its setup or ledger is fixed; the message says why."""


class ServedLedger:
    """One ledger in one process, with all that requests need; the caller closes it."""

    def __init__(
        self,
        settings: Settings,
        service: str,
        people: Identity,
        *,
        pool: int = POOL_SIZE,
        since: float | None = None,
    ) -> None:
        """Open the migrated database at the URL `service`. `since` is for `ServiceHealth`."""
        self.settings, self.identity, self.mail = settings, people, mail_of(settings)
        self._keys = keyring(settings)
        promise_journal = promises(settings)
        self.ledger = open_ledger(
            service,
            self._keys,
            pool=pool,
            log=log_view(settings),
            promises=promise_journal,
            certificates=settings.certificates,
        )
        self.health = ServiceHealth(
            settings, service, self.ledger, self._keys, promise_journal, since=since
        )
        self.health.checks[ServicePart.ISSUER] = _issuers(people, settings)

    def check(self, addresses: Addresses, fill: Fill) -> RunningLog | None:
        """Run the startup checks; return the transparency log, or None if it runs elsewhere.

        Raises if the ledger must not be served. `fill` is called once the ledger may record, and
        before its latest events are verified. Tampering does not stop the service: it is noted in
        the verification verdict, and reads of the affected data are refused.
        """
        settings, ledger, keys = self.settings, self.ledger, self._keys
        refuse_lost_keys(addresses.owner, keys, settings)
        ledger.journal.hold_key()  # should its file be lost, it can still announce the next one
        refuse_owner(addresses.service)  # the service's login must be unable to alter events
        if (log := open_log(settings, addresses.service, keys)) is None:
            warn(_NO_LOG)
        else:
            try:
                log.refuse_behind(addresses.service)  # a ledger that is behind records nothing
            except LastEntryDiffers:
                if not self._verify_last_events(addresses).tampering:
                    raise
        if settings.database_url is None and (receipt := begin_log_at_startup(ledger)):
            warn(receipt.events[0].facts.words())
        with suppress(Damaged):  # it is in the verdict now, and all else is served
            fill(addresses, ledger)
        findings = self._verify_last_events(addresses).result.findings
        says = join_messages(
            "\n", (mark_untranslated(finding.line) for finding in findings[:_FINDINGS_SHOWN])
        )
        if ledger.journal.has_unsigned_events() or any(
            finding.blocks_startup and finding.code != TAMPERED for finding in findings
        ):
            raise CannotServe(says)
        if says:
            warn(says)
        if (settings.issuer or settings.public_url) and not settings.demo:
            person_choice.end(ledger)  # ends trial mode for good
        with suppress(Damaged):
            if warning := self.identity.warning(ledger):
                warn(warning)
        self.prepare_to_serve(has_log=log is not None)
        if log is not None:
            self.health.log_starts_now()
        return log

    def _verify_last_events(self, addresses: Addresses) -> Verification:
        apps = self._keys.known_app_keys()
        quick = Request(
            conninfo=addresses.owner, apps=apps, quick=True, always_check_form=True, processes=0
        )
        return verify_and_note(self.settings, quick)

    def prepare_to_serve(self, *, has_log: bool) -> None:
        """Get ready to serve a ledger that has passed `check`, here or in another process."""
        self.ledger.journal.hold_key()
        if not has_log:  # it runs on another machine, which tells what is in its way
            self.health.checks.pop(ServicePart.LOG, None)

    def failing_parts(self) -> frozenset[str]:
        """Return the names of the parts that are not well."""
        return frozenset(part.value for part in self.health.recent_faults())

    def application(self, incidents: Incidents, counted_in: Metrics | None = None) -> FastAPI:
        """Return the ledger's application. `counted_in` as for `create_app`."""
        return create_app(
            self.ledger,
            self.identity,
            health=self.health,
            incidents=incidents,
            monitor_secret=self.settings.monitor_secret,
            sends_mail=self.mail is not None,
            published_dir=publications_directory(self.settings),
            shares_at_first=self.settings.shares_at_first,
            counted_in=counted_in,
        )

    def close(self) -> None:
        """Close the connections, and the on-disk record of accepted events ("promises")."""
        self.ledger.close()


_FINDINGS_SHOWN = 20
_NO_LOG = both(
    "Nhật ký minh bạch không chạy tại đây: không có khóa của nhật ký (THIDUA_LOG_KEY, "
    "«thidua keys new log») và không có THIDUA_SIGNER",
    "The transparency log does not run here: it needs THIDUA_LOG_KEY («thidua keys new log») or "
    "THIDUA_SIGNER.",
)


def believed(settings: Settings) -> Identity:
    """Return the trusted identity providers and sessions. Raises CannotServe if there are none."""
    try:
        return identity(settings)
    except ValueError as error:
        raise CannotServe(message_of(error)) from error


def mail_of(settings: Settings) -> Mail | None:
    """Return the email settings, or None if email is off. Raises CannotServe if they are wrong."""
    try:
        return Mail.from_settings(settings)
    except MailUnusable as unusable:
        raise CannotServe(str(unusable)) from unusable


def why_unsent(error: Exception) -> str:
    """Return for the administrator why letters were not sent."""
    return delivery.cause(error) if isinstance(error, OSError) else safe_traceback(error)


def why_not_opened(error: Exception, settings: Settings) -> tuple[int, str]:
    """Return the exit status for a startup error, and its message with secrets masked."""
    if isinstance(error, _TO_MEND):
        return EXIT_FIX_FIRST, _mask_secrets(message_of(error), settings)
    if isinstance(error, Damaged):
        return EXIT_FIX_FIRST, with_advice(message_of(error))
    if isinstance(error, PermissionError):
        says = f"chưa chạy được: {describe_os_error(error)}{chown_advice(error, settings.data)}"
        return EXIT_FIX_FIRST, both(says, f"Cannot start: {error}")
    if isinstance(error, (ServerUnavailable, *DATABASE_AWAY, OSError)):
        says = describe_os_error(error) if isinstance(error, OSError) else str(error)
        is_ours = isinstance(error, ServerUnavailable)  # the others' own messages are English
        english = english_of(message_of(error)) if is_ours else f"Cannot start: {error}"
        return EXIT_TRY_AGAIN, _mask_secrets(both(f"chưa chạy được: {says}", english), settings)
    return EXIT_FAULT, f"lỗi của chương trình: {safe_traceback(error)}"


def _mask_secrets(says: str, settings: Settings) -> str:
    """Return a message without secrets, in both of its languages."""
    english = english_of(says)
    return both(settings.without_secrets(says), english and settings.without_secrets(english))


_TO_MEND = (
    SetupProblem,
    CannotRun,
    KeyUnusable,
    ServiceOverprivileged,
    EditedMigration,
    MerkleError,
)


def _issuers(people: Identity, settings: Settings) -> Callable[[], str | None]:
    """Return a health check that says why an issuer's keys are unavailable, or gives None."""
    address = urlsplit(settings.jwks or settings.issuer or "")
    place = f"{address.hostname}{address.path}" if address.hostname else settings.jwks

    def check() -> str | None:
        try:
            for issuer in people.issuers:
                issuer.ready()
        except KeysUnavailable as away:
            return f"{away} ({place}): {away.__cause__}"
        return None

    return check
