"""The report of a case (báo cáo kiểm tra), and the archive that proves its recorded figures.

`sections` gathers what is said of each matter; `report_paper` words it as a paper, and
`proof_archive` finds the bundles for the same events. Nothing is stored: both are made on request.
"""
