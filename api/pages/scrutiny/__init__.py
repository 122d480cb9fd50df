"""Pages that show what deserves a closer look in a season (soát xét), with supporting comparisons.

`ledger.inspection.scrutiny` computes these items ("matters"). `matter_rows` adds their texts, and
`matter_list` is the page that lists them. `routes` has the comparison pages, and `overview` picks
the other seasons to link to.
"""
