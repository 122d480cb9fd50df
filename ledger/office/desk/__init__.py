"""The desk (bàn làm việc): what people keep in the database while they work, besides the ledger.

It is stored in a schema of its own. It proves nothing and may be changed and removed.
"""
