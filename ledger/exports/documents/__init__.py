"""Generated documents (văn bản, biểu mẫu) of a season: drafts to sign, as PDF or Word files.

Each document has one function, which turns query results into the document's parts. The modules
`printing` and `word` render the parts of any document.

All results are for one point in time, and a document's last line names the last event that it
counts and the log's root. The same release gives the same bytes for the same point in time; only
the names and titles of the council's members are those of today. HTML is not the source, because a
browser would print other bytes after each upgrade. The layout follows Nghị định 30/2020, Phụ lục I.
A document gets its number from the clerk, never from the ledger.
"""
