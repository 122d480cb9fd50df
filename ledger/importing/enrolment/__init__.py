"""Enrolment (ghi danh): register an office's units and officials in one operation.

- `officials`: the name, role and invitation of one or many people, and handover to a successor
- `unit_list`: the table that lists the office's units, and its template
- `listed_names`: splits one cell of that table into unit names, titles and remarks
- `unit_changes`: plans the changes that such a list requires, then records them all together
"""
