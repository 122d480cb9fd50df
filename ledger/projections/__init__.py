"""Projections: what is computed from the events, and can be computed again.

Stored as rows, in the transaction that records the events; `shipped.py` lists them all (ADR 3):

    scores.py        a card's points by line and layer, and its totals
    eligibility.py   the facts that bear on a unit's awards; not the verdicts
    history.py       which events concern a unit, with its points before and after

Folded when asked, because they depend on several streams (ADR 56):

    eligibility.py        `verdicts` puts a unit's facts to the rules of `ledger/rulebook/`
    cluster_result.py     a cluster's verdicts, ranks and places
    reprimand_account.py  what a reprimand costs

A question about the past runs the same folds in memory. `projection.py` has their contract.
"""
