"""What the feed `eligibility` must say of a verdict that the query gives."""


def as_fed(headline, requested, award, *, left=False):
    """Return the feed's headline and award: ELIGIBLE means the requested award, in a cluster."""
    if left:
        return "LEFT", None
    return "LOWER_ONLY" if headline == "ELIGIBLE" and award != requested else headline, award
