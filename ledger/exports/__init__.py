"""What leaves the ledger as a file or a table: papers, workbooks, reports."""
