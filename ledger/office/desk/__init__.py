"""Users' work in progress (bàn làm việc), stored in the database but outside the ledger.

It has its own database schema. It is not evidence, and may be changed or deleted.
"""
