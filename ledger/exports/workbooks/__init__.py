"""Spreadsheets (bảng tính) of the data on the web pages, for people who process it further."""
