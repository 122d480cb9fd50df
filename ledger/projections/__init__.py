"""Projections: data that is derived from the events and can be rebuilt from them.

Some are stored as rows, in the transaction that records the events. `shipped.py` lists them all
(ADR 3). For example:

    scores.py        a scorecard's points by criterion and layer, and its totals
    eligibility.py   the data that affects a unit's awards, but not the verdicts
    history.py       which events concern a unit, with its points before and after

Others are computed on demand, because they depend on several streams (ADR 56):

    eligibility.py        `verdicts` evaluates the rules of `ledger/rulebook/` for a unit
    cluster_result.py     a cluster's verdicts, ranks and award slots
    reprimand_account.py  how many points a reprimand costs

A query about the past runs the same folds in memory. `projection.py` defines their contract.
"""
