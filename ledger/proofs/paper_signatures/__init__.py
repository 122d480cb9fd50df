"""Verify the digital signatures of documents (chữ ký số trên văn bản), without a ledger (ADR 54).

`reader` sends files to the separate process `pdf_process` and gets a `PdfReport` for each.
`verdicts` turns a report into readable text. Only that process imports `signature_checks`,
`page_digests` and the PDF libraries.
"""
