"""One service that hosts many ledgers (ADR 50).

`application` selects a request's ledger by host name, `ledgers` opens and closes the ledgers,
`scheduler` runs their background jobs, and `own_host` serves the service's own host name.
"""
