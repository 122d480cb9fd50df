"""Import a season from an office's own files (tệp của cơ quan): read, validate and record it.

files -> cells and tables -> all errors at once -> a plan of decisions -> one transaction
"""

from ledger.importing.season_files.founding import init
from ledger.importing.season_files.recording import SeasonLoadResult, season_load
from ledger.tables.faults import FaultyFiles, FileFault

__all__ = ["FaultyFiles", "FileFault", "SeasonLoadResult", "init", "season_load"]
