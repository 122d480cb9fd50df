"""A ledger with its log, verified as `thidua verify` does."""

import shutil
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from psycopg.conninfo import conninfo_to_dict

from ledger.audit.verification import Request, VerificationResult, verify_ledger
from ledger.proofs.merkle.policy import Policy
from tests.log.conftest import spoilable, with_events
from tests.log.logged import Logged
from tests.opening import KEY, VERIFY_ONCE


@contextmanager
def witnessed(
    postgres: str,
    empty: str,
    directory: Path,
    then: Callable[[Logged], None] = lambda _: None,
    events: int = 420,
) -> Iterator[Logged]:
    """Yield a closed ledger to copy: so many events, witnessed by the real time, and `then` more."""
    with spoilable(postgres, with_events(postgres, empty, directory, events), directory) as logged:
        logged.clock = lambda: int(time.time())
        logged.round()
        then(logged)
        logged.stand.ledger.close()
        yield logged


@contextmanager
def copy_of(postgres: str, original: Logged, directory: Path) -> Iterator[Logged]:
    """Yield a copy of a closed ledger and of its log, which a test may spoil."""
    shutil.copytree(original.directory, directory / "log")
    with spoilable(postgres, conninfo_to_dict(original.stand.owner)["dbname"], directory) as logged:
        logged.clock = original.clock
        yield logged


def verified(logged: Logged, **more) -> VerificationResult:
    """Verify a logged ledger with the policy that its log began with."""
    more.setdefault("policy", Policy.parse((logged.directory / "policy").read_bytes()))
    request = {
        "conninfo": logged.stand.owner,
        "apps": [KEY.verifier],
        "view": logged.view,
        "promises": logged.directory / "promises",
        "verify_fn": VERIFY_ONCE,
        **more,
    }
    return verify_ledger(Request(**request))


def told(verdict: VerificationResult) -> list[tuple[str, str, str]]:
    """What was found, each with the first line of its words."""
    return [(f.check, f.where, f.says.partition("\n")[0]) for f in verdict.findings]
