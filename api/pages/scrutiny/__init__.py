"""Pages that say where to look in a season (soát xét): its matters, and comparisons behind them.

`ledger.audit.scrutiny` works them out. `matter_rows` adds the texts, and `matter_list` is the page.
`routes` has the pages of the comparisons, and `sketches` the small graphics.
"""
