"""Sign events, so that tampering with the database can be detected.

This package has the ledger's keys, the signed entry of each event, and the journal of promises: a
file outside the database that lists confirmed events.
"""
