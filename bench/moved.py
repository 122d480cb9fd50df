"""Modules of the ledger that the release with which the bench compares keeps elsewhere."""

from importlib import import_module
from importlib.util import find_spec
from typing import TYPE_CHECKING

if TYPE_CHECKING or find_spec("ledger.importing"):
    from ledger.accounts import sessions
    from ledger.importing import season_files
    from ledger.importing.documents import whole_file
    from ledger.importing.flat_files import loading as flat_loading
    from ledger.journal.checking import checked_reads
else:
    sessions = import_module("ledger.office.desk.sessions")
    season_files = import_module("ledger.office.season_files")
    whole_file = import_module("ledger.office.filling.whole_file")
    flat_loading = import_module("ledger.office.flat_files.loading")
    checked_reads = import_module("ledger.journal.checked_reads")

__all__ = ["checked_reads", "flat_loading", "season_files", "sessions", "whole_file"]
