"""Findings (phát hiện): what was not done as the guidance asks, since when, and if it is mended."""

from ledger.questions.working_year.findings.finding import Finding
from ledger.questions.working_year.findings.year import READING, findings

__all__ = ["READING", "Finding", "findings"]
