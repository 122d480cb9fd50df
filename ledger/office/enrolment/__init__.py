"""Enrolment (ghi danh): bring an office's units and officials into the ledger in one step.

- `officials`: name, role and invitation of one person or many, and handing over to a successor
- `unit_list`: the office's list of units as a table, and its template
- `unit_changes`: what such a list adds to the ledger, planned and then recorded as a whole
"""
