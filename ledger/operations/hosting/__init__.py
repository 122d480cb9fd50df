"""Hosting of many ordinary ledgers by one operator (THIDUA_LEDGERS). See ADR 50.

`register` lists the ledgers and their settings, `adding` creates one, and `moving` moves one in or
out. `state` reports each ledger's health, and `operator_tasks` lists what the operator should do.
"""
