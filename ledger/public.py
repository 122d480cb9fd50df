"""The stable Python API: open a ledger, submit commands, run queries, and verify the ledger.

These names and their signatures stay in every later release. See `docs/python.md`.
"""

import json
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager
from datetime import date
from decimal import Decimal
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from ledger.acts import act as acts
from ledger.acts import submitting
from ledger.audit.evidence.findings import BundleFindings
from ledger.audit.evidence.verifier import VerifierInput, check_bundle
from ledger.audit.verification import VerificationResult, verify_ledger
from ledger.desk.signing.papers import with_outdated_notices
from ledger.importing.season_files.founding import init
from ledger.inspection.signals.query import signals
from ledger.journal.application import LedgerApplication
from ledger.journal.batches import Batch, BatchProjection, BatchRunner, BatchView
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.clock import ClockWrong
from ledger.journal.journal import Receipt
from ledger.journal.notifications import HistoryChanged
from ledger.journal.server.programs import ServerUnavailable
from ledger.journal.writers import Busy
from ledger.kernel.actors import Actor, Role
from ledger.kernel.csv_cells import csv_lines
from ledger.kernel.events import Recorded
from ledger.kernel.json_input import parse_strictly
from ledger.kernel.refusals import (
    Conflict,
    Invalid,
    LedgerError,
    NotAllowed,
    Refused,
    Stale,
    Unknown,
)
from ledger.ledger import Ledger
from ledger.log.alarm import CannotRun
from ledger.operations import bootstrap
from ledger.operations.bootstrap.opening import addresses, configured
from ledger.operations.bootstrap.read_check import configured_read_check
from ledger.operations.bootstrap.verdicts import verify_and_note
from ledger.operations.bootstrap.verification_request import verification_request
from ledger.proofs.signing.keys import KeyUnusable
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.awarding.unit_result import unit_result
from ledger.questions.disagreements.dispute import dispute
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.inspecting.fact_versions import FactVersion, version_of
from ledger.questions.inspecting.history import event, events, history
from ledger.questions.inspecting.search import search
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.explanation import explanation
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.scoring.standings import standings
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from ledger.questions.working_year.calendar import (
    calendar,
    findings_of_cluster,
    findings_of_season,
    findings_of_unit,
)
from ledger.settings import Settings

__all__ = [
    "Actor",
    "Batch",
    "BatchProjection",
    "BatchRunner",
    "BatchView",
    "BundleFindings",
    "Busy",
    "CannotRun",
    "ClockWrong",
    "Conflict",
    "Damaged",
    "FactVersion",
    "HistoryChanged",
    "Invalid",
    "KeyUnusable",
    "Ledger",
    "LedgerApplication",
    "LedgerError",
    "NotAllowed",
    "Receipt",
    "Recorded",
    "Refused",
    "Role",
    "Scenario",
    "ServerUnavailable",
    "Settings",
    "Stale",
    "Unknown",
    "VerificationResult",
    "VerifierInput",
    "application_of",
    "award_register",
    "calendar",
    "check_bundle",
    "csv_lines",
    "dispute",
    "disputes",
    "eligibility",
    "event",
    "events",
    "explanation",
    "feed",
    "findings_of_cluster",
    "findings_of_season",
    "findings_of_unit",
    "history",
    "open_ledger",
    "put",
    "rebuild",
    "reprimands",
    "scorecard",
    "search",
    "sign_log",
    "signals",
    "standings",
    "temporary_ledger",
    "unit_result",
    "verify",
    "version_of",
    "what_if",
]


def open_ledger(
    settings: Settings | None = None, *, write: bool = False
) -> AbstractContextManager[Ledger]:
    """Open the ledger that `settings` point to; by default, the one that the `thidua` CLI opens.

    The application's key is needed only with `write`. Raises CannotRun if there is no such ledger.
    """
    return configured(settings or Settings(), write=write)


class _GivenSettings(Settings):
    """Settings that use only their constructor arguments, and ignore the environment."""

    @classmethod
    def settings_customise_sources(cls, *kind: Any, **sources: Any) -> tuple[Any, ...]:  # noqa: ANN401
        return super().settings_customise_sources(*kind, **sources)[:1]


@contextmanager
def temporary_ledger(admin: Actor, *, council: str, from_day: date) -> Iterator[Settings]:
    """Yield the settings of a new ledger on an embedded PostgreSQL, and delete it afterwards.

    The ledger starts with what `thidua init` records: a council, the organisation `admin.body` as
    the council's secretariat, and the administrator `admin`. Only THIDUA_PG_BIN is taken from the
    environment, so this never opens a real ledger.
    """
    with TemporaryDirectory(prefix="thidua-") as directory:
        settings = _GivenSettings(data=Path(directory), pg_bin=Settings().pg_bin)
        with configured(settings, write=True, as_owner=True) as ledger:
            init(ledger, person=admin.person, body=admin.body, council=council, from_day=from_day)
            yield settings


def put(
    ledger: Ledger,
    act: str,
    path: Mapping[str, str | int],
    body: Mapping[str, object],
    *,
    by: Actor,
    key: str | None = None,
    version: int | None = None,
) -> Receipt:
    """Execute a command such as `scorecard.adjust`, validated and authorised as in the HTTP API.

    `path` holds the command's URL path parameters, and `body` its request fields; points may be
    `Decimal` and dates `date`. `key` is an idempotency key: a command repeated with the same key is
    recorded once. `version` is the stream version that the author saw (optimistic concurrency).
    If a LedgerError is raised, nothing was recorded.
    """
    if act not in acts.ACTIONS:
        raise Unknown(f"không có việc {act}; có: {', '.join(sorted(acts.ACTIONS))}")
    action = acts.ACTIONS[act]
    if {*path} != {*action.parameters}:
        expected_names = ", ".join(action.parameters) or "không có"
        raise Invalid(
            f"tham số đường dẫn của việc {act}: {expected_names}; đã nhận: {', '.join(path)}"
        )
    fields = parse_strictly(
        action.body, json.dumps(dict(body), default=_as_text, ensure_ascii=False)
    )
    codes = {name: str(value) for name, value in path.items()}
    receipt = submitting.put(ledger, act, codes, fields, by=by, command=key, version=version)
    return with_outdated_notices(ledger, fields, receipt)


def _as_text(value: object) -> str:
    if isinstance(value, Decimal | date):
        return str(value)
    raise Invalid(f"không ghi được giá trị kiểu {type(value).__name__}")


def application_of(ledger: Ledger, *, whole: bool = False) -> type[LedgerApplication]:
    """Expose an open ledger as a read-only application class of the `eventsourcing` library.

    Its events are `Recorded` objects. They include free text and references to persons only if
    `whole` is true. A lawful erasure of that data does not reach copies made by a projection.
    """
    return ledger.application(whole=whole)


def rebuild(settings: Settings | None = None) -> int:
    """Rebuild the read models, as `thidua rebuild` does, and return the event position reached."""
    settings = settings or Settings()
    with addresses(settings, there=True) as urls:
        return bootstrap.rebuild(urls.owner, [], checked=configured_read_check(settings))


def sign_log(settings: Settings | None = None) -> bool:
    """Cover the new events with a signed and witnessed checkpoint, as a running service does.

    Return False if another process or machine is running the log, or if the log has a fault (see
    `thidua log status`).
    """
    settings = settings or Settings()
    with addresses(settings, there=True) as urls:
        log = bootstrap.open_log(settings, urls.service, bootstrap.keyring(settings))
        return log is not None and log.catch_up()


def verify(settings: Settings | None = None, *, policy: Path | None = None) -> VerificationResult:
    """Verify the whole ledger against its signed log and witnesses, as `thidua verify` does.

    `policy` is a file that lists whose signatures to trust. The default is the log's own policy.
    """
    settings = settings or Settings()
    with addresses(settings, there=True, despite_damage=True) as urls:
        request = verification_request(settings, urls.owner, policy)
        return verify_ledger(request) if policy else verify_and_note(settings, request).result
