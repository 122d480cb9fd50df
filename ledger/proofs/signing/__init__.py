"""Signing: the ledger's keys, the signed entry of each event, and the journal of promises."""
