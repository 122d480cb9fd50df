"""A regulation as an office's file (tệp quy định): checked, summed up, copied and written.

`check` is the way in. It finds the lines (`statements`), compares each value with its field
(`shapes`), the tables with each other (`coherence`), and runs the worked cases (`worked_cases`).
`summary` says the rules in words, with those that do nothing (`idle_rules`). Nothing here needs a
ledger.
"""
