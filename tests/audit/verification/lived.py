"""A ledger with its log, verified as `thidua verify` does."""

from ledger.audit.verification import Request, VerificationResult, verify_ledger
from ledger.proofs.merkle.policy import Policy
from tests.log.logged import Logged
from tests.opening import KEY


def verified(logged: Logged, **more) -> VerificationResult:
    """Verify a logged ledger with the policy that its log began with."""
    more.setdefault("policy", Policy.parse((logged.directory / "policy").read_bytes()))
    request = {
        "conninfo": logged.stand.owner,
        "apps": [KEY.verifier],
        "view": logged.view,
        "promises": logged.directory / "promises",
        **more,
    }
    return verify_ledger(Request(**request))


def told(verdict: VerificationResult) -> list[tuple[str, str, str]]:
    """What was found, each with the first line of its words."""
    return [(f.check, f.where, f.says.partition("\n")[0]) for f in verdict.findings]
