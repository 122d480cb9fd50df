"""English output for the command line, built from the fields and codes of query results.

No Vietnamese sentence is parsed or translated. Names, reasons and documents appear as they were
typed. The names of codes and events come from the translation catalogue, `ledger.english`.
"""
