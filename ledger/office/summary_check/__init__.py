"""Check the summary that an office has (soát bảng tổng hợp); no ledger is needed.

`checking` is the way in. It adds the rows up (`sums`), compares ranks with totals (`order`), awards
with totals and with rules (`awards`), and a table with an earlier one (`versions`).
"""
