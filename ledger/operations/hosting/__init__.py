"""Many ledgers under one operator (THIDUA_LEDGERS); each is an ordinary ledger. See ADR 50.

`register` lists them and gives each its settings; `adding` makes one, `moving` takes one in or out,
`state` tells the operator how each is, and `needs` what to do about it.
"""
