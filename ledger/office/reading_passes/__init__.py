"""Passes: how programs are let in, to read (khóa đọc số liệu) or to act (khóa ghi sổ); ADR 48.

`secret` makes a pass and recognises it; `tenure` says whether an acting pass still has its person
and role; `overview` lists and revokes passes.
"""
