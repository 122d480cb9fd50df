"""The first start of an office (mở sổ lần đầu): one address, one form, then a checklist.

`address` keeps the one-time address, `usual_bodies` proposes bodies, `office_founding` records
them with the first administrator, and `checklist` says what is still missing.
"""
