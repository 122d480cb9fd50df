"""Reading passes (khóa đọc số liệu): how programs are let in to read feeds and reports (ADR 48).

`secret` makes a pass and recognises it; `overview` lists the passes for an administrator.
"""
