"""The web service: commands and queries over HTTP. It calls the ledger, never the database."""
