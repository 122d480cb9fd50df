"""Initial setup of an empty ledger (mở sổ lần đầu): a one-time URL, a form, then a checklist.

`address` manages the one-time URL, `usual_bodies` suggests the usual organisations,
`office_founding` records them with the first administrator, and `checklist` lists what remains.
"""
