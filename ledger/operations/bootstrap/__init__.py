"""The composition root: the only place that wires the clock, addresses and ledger components."""

import ledger.aggregates  # noqa: F401 — registers every topic
from ledger.log.alarm import CannotRun
from ledger.operations.bootstrap.database import (
    ServiceOverprivileged,
    ensure_read_models,
    owner_address,
    prepare,
    prepare_restored,
    rebuild,
    refuse_missing_owner,
    refuse_owner,
    upgrade,
)
from ledger.operations.bootstrap.keys import (
    make_keys,
    refuse_lost_keys,
    refuse_unaccepted_key,
    signing_app,
)
from ledger.operations.bootstrap.log import (
    checkpoint_holders,
    first_log,
    keyring,
    log_directory,
    log_key,
    log_view,
    open_log,
    own_signer,
    posix_seconds,
    promise_file,
    promises,
    refuse_behind,
    remote_signer,
    settle_log,
    warn,
    warning_about,
)
from ledger.operations.bootstrap.opening import POOL_SIZE, Addresses, addresses, open_ledger
from ledger.proofs.signing.keys import KeyUnusable

__all__ = [
    "POOL_SIZE",
    "Addresses",
    "CannotRun",
    "KeyUnusable",
    "ServiceOverprivileged",
    "addresses",
    "checkpoint_holders",
    "ensure_read_models",
    "first_log",
    "keyring",
    "log_directory",
    "log_key",
    "log_view",
    "make_keys",
    "open_ledger",
    "open_log",
    "own_signer",
    "owner_address",
    "posix_seconds",
    "prepare",
    "prepare_restored",
    "promise_file",
    "promises",
    "rebuild",
    "refuse_behind",
    "refuse_lost_keys",
    "refuse_missing_owner",
    "refuse_owner",
    "refuse_unaccepted_key",
    "remote_signer",
    "settle_log",
    "signing_app",
    "upgrade",
    "warn",
    "warning_about",
]
