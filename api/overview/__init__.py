"""The operator's page (trang vận hành): the status of every ledger, but none of their contents."""
