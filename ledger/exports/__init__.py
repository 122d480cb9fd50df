"""Exports of the ledger's data as files or tables: documents, workbooks and reports."""
