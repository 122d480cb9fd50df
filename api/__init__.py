"""The web service: commands and queries over HTTP. It calls the ledger, never the database."""

import ledger  # noqa: F401 — names that moved within `api` are importable from now on
