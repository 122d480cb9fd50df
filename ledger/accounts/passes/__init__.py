"""API keys ("passes") that let programs read (khóa đọc số liệu) or write (khóa ghi sổ); ADR 8.

`secret` creates and authenticates a key. `tenure` checks that the person and role behind a write
key are still valid. `overview` lists and revokes keys.

No route under `/v1` issues a key, so a key cannot create another. Events that a write key records
have `pass/<number>` as their `correlation`; uploads and other things that are no events do not name
it. Code that looks at all roles of the caller must use `usable_roles`.
"""
