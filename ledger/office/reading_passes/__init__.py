"""API keys ("passes") that let programs read (khóa đọc số liệu) or write (khóa ghi sổ); ADR 48.

`secret` creates and authenticates a key. `tenure` checks that the person and role behind a write
key are still valid. `overview` lists and revokes keys.
"""
