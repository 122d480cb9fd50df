"""Generated documents (văn bản, biểu mẫu) of a cluster: drafts to sign, as PDF or Word files.

Each document has one function, which turns query results into the document's parts. The modules
`printing` and `word` render the parts of any document.
"""
