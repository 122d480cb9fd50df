"""Spreadsheets (bảng tính) of the data on the web pages, for people who process it further.

Sums are formulas, with the ledger's own total under them, so that an edited figure shows as a
difference. A workbook names the journal position for which it was made.
"""
