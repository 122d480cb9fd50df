"""Papers (văn bản, biểu mẫu) of an emulation cluster: drafts to sign, as PDF and as Word files.

Each paper has one function, which turns answers of the ledger into its parts. `printing` and `word`
draw the parts of any paper.
"""
