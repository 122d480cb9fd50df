"""The reports of a season (báo cáo): tables that its page draws and that programs download.

`rows` declares the columns, `query` fills them in, and `files` writes them as workbook and CSV.
"""
