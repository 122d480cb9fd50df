"""The commands ("acts"): one function each, declared with its URL and who may submit it.

The subpackages hold the commands, by subject. The modules beside them are the pipeline that every
command goes through. Importing this package fills the registry `ledger.acts.act.ACTIONS`.
"""

from importlib import import_module
from pathlib import Path

_MODULE_ORDER = """
    accounts scorecards agreement awards award_procedure meetings seasons support awards_together
    calendars clusters_leadership disputes council_decisions meeting_details review cluster_meetings
    clusters year complaints conduct bulk_commands verification confirmations criteria erasures
    errors evidence_bundles findings grades guidance inquiries issued_documents log matters names
    next_season registers party persons reading_passes regulations reorganisations report_sharing
    reprimands spellings year_work
"""
"""The order of command modules in pages and reference documents; unlisted modules come last."""

_SUBJECTS = {file.stem: file.parent.name for file in Path(__file__).parent.glob("*/[a-z]*.py")}
# Importing a module registers its commands, so the import order is the order of the registry.
for _module in (*_MODULE_ORDER.split(), *sorted(_SUBJECTS)):
    import_module(f"{__name__}.{_SUBJECTS[_module]}.{_module}")
