"""The reports of a season (báo cáo): tables that its web page shows and that programs download.

`rows` declares the columns, `query` fills them in, and `files` writes them as a workbook or CSV.
"""
