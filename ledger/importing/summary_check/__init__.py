"""Check an office's existing summary table of results (soát bảng tổng hợp), without a ledger.

`checking` is the entry point. It verifies the sums (`sums`), and compares ranks with totals
(`ranks`), awards with totals and rules (`awards`), and the table with an earlier version
(`versions`).

A summary does not say which columns make a total or how it ranks, and asking first would
cost the user more than the check is worth. So the check takes the interpretation that fits
most rows, and says which. It records nothing, so a wrong choice does no lasting harm. A cell
is wrong only if it breaks a relation that the headings state or most rows confirm; otherwise
the user is asked. Each fault is reported at one cell: a rank that is wrong only because of
another row's sum is not reported.

The check misses a fault that leaves the table consistent under another usual interpretation.
It does not estimate weights that the table omits, or split a cell with two figures.
"""
