"""Answers in English, worded from their fields and codes; no Vietnamese sentence is read.

Names, reasons and documents stay as they were typed. The names of codes and events come from the
catalogue `ledger.english`.
"""
