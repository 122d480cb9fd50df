"""Validate, summarise, copy and write the file in which an office defines its regulation.

`check` is the entry point for such a file (tệp quy định). It locates the file's lines
(`toml_reader`), validates each value against its field (`value_types`), checks that the tables are
consistent (`coherence`), and runs the worked examples (`worked_cases`). `summary` describes the
rules in prose, including those that have no effect (`idle_rules`). Nothing here needs a ledger.
"""
