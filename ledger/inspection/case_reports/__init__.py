"""The report on an inspection case (báo cáo kiểm tra), and an archive of proofs for its data.

`sections` gathers the content for each matter in the case, `report_paper` renders it as a document,
and `proof_archive` collects proof bundles for the same events. Report and archive are generated on
request and never stored.
"""
