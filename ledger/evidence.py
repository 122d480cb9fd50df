"""Print the single-file verifier: `python -m ledger.evidence > verify.py`."""

import sys
from argparse import ArgumentParser

from ledger.audit.evidence.standalone_script import standalone_verifier_source

if __name__ == "__main__":
    ArgumentParser("python -m ledger.evidence", description=__doc__).parse_args()
    sys.stdout.write(standalone_verifier_source())
