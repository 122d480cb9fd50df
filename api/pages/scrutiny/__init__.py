"""Pages that say where to look in a season (soát xét): its signals, and comparisons behind them.

`routes` has the pages, `overview` what stands first, `comparisons` the tables, and `sketches` the
small graphics.
"""
