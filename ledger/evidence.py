"""Print the single-file verifier: `python -m ledger.evidence > verify.py`."""

import sys
from argparse import ArgumentParser

from ledger.audit.evidence.single import single_file

if __name__ == "__main__":
    ArgumentParser("python -m ledger.evidence", description=__doc__).parse_args()
    sys.stdout.write(single_file())
