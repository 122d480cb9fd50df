"""Record the story through `ledger.public`, then audit it: `make example`."""

from examples.district import district
from examples.story import STORY
from ledger.public import (
    eligibility,
    explanation,
    feed,
    open_ledger,
    put,
    rebuild,
    scorecard,
    sign_log,
    verify,
)

print("An invented district, in a throw-away ledger on PostgreSQL.")
with district() as settings:
    with open_ledger(settings, write=True) as ledger:
        print(f"\n{'1. What happens':<70}total")
        positions = {}
        for step in STORY:
            receipt = put(ledger, step.act, step.path, step.body, by=step.by)
            positions[step.act] = receipt.position
            print(
                f"   #{receipt.position}  {step.says:<61}{scorecard(ledger, '2024', 'PA').figure}"
            )

        print("\n2. Why is the score what it is?")
        for line in explanation(ledger, "2024", "PA").lines:
            print(f"   {line.criterion}. {line.name}")
            for change in line.steps:
                paper = change.documents[0].printed
                print(
                    f"   #{change.position}  {change.on}  {change.before or '':>6} -> "
                    f"{change.after}  {change.by.person:<8}{paper}, clause {change.clause}"
                )

        print("\n3. What was known before the council decided, and what is known now?")
        for as_of in positions["dispute.escalate"], positions["award.decide"]:
            known = eligibility(ledger, "2024", "PA", as_of=as_of)
            flag = next(verdict for verdict in known.verdicts if verdict.requested == "CITY_FLAG")
            may = "may" if flag.requested_met else "may not"
            print(f"   #{as_of}  {known.points} points: the ward {may} get the flag.")

        print("\n4. Rebuild the read models, and read the feed of awards")
        print(f"   Rebuilt from {rebuild(settings)} events.")
        for row in feed(ledger, "awards").rows:
            print("   {unit}: {level} {status} at {points} points, by {document}".format(**row))

    print("\n5. Has anybody rewritten it?")
    if not sign_log(settings):
        raise SystemExit("   The log could not be signed.")
    result = verify(settings)

if result.code:
    raise SystemExit(f"   The ledger is not sound: {result.findings}")
print("   No. Events, signatures, the log and the read models agree.")
