"""Check an office's existing summary table of results (soát bảng tổng hợp), without a ledger.

`checking` is the entry point. It verifies the sums (`sums`), and compares ranks with totals
(`order`), awards with totals and rules (`awards`), and the table with an earlier one (`versions`).
"""
