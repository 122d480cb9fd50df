"""Spreadsheets (bảng tính) of what pages show, for people who go on working with the figures."""
