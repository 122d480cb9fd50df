"""Findings (phát hiện): breaches of the guidance, when each began, and whether it was resolved."""

from ledger.questions.working_year.findings.finding import Finding
from ledger.questions.working_year.findings.year import READING, findings

__all__ = ["READING", "Finding", "findings"]
