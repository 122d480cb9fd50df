"""The desk (bàn làm việc): forms, drafts and documents to sign, for acts not yet recorded.

This work in progress has its own database schema. It is not evidence, and may be changed or
deleted.
"""
