"""Verifying a ledger by itself, without its log, in the test's process."""

from ledger.audit.verification import Request, verify_ledger


def check_ledger(conninfo, apps, **options):
    request = Request(conninfo=conninfo, apps=apps, always_check_form=True, processes=0, **options)
    return verify_ledger(request).findings
