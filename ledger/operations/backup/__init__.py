"""Backup (sao lưu) and restore (phục hồi) of a whole ledger as one file."""
