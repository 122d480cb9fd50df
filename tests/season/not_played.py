"""Acts that the oracle does not judge: who may put each, and why the oracle has no rule for it.

Who may put the others is said in `oracle_rights.WHO`.
"""

SIGNS_IN = "who signs in how is no fact of a season; tests/api/test_accounts.py"
READS = "which program may read is no fact of a season; tests/accounts/passes"
SHARES = "who gets the reports is no fact of a season; tests/operations/hosting/test_oversight.py"
PROVES = "what the ledger proves of itself; tests/log, tests/format_1"
BEGINS = (
    "done by a command of its own; tests/journal/test_beginning.py, tests/importing/season_files"
)

MEETS = "does what several acts of the season do, as one; tests/acts/test_cluster_meetings.py"
MANY = "does what the act on one card does, for many; tests/acts/test_whole_cluster.py"

BY_ONE_PAPER = "does what the act on one award does, for many; tests/acts/test_awards_together.py"

ASKS = "moves no figure and no verdict; tests/acts/test_inquiries.py"

FROM_PAPERS = "moves no figure and no verdict; tests/desk/test_unit_years.py"

OWN_RULES = "no shipped regulation has it; tests/regulations/test_small_seasons.py"

NOT_PLAYED: dict[str, tuple[tuple[str, ...], str]] = {
    "account.link": (("ADMIN",), SIGNS_IN),
    "account.unlink": (("ADMIN",), SIGNS_IN),
    "reading-pass.issue": (("ADMIN",), READS),
    "reading-pass.revoke": (("ADMIN",), READS),
    "report-sharing.agree": (("ADMIN",), SHARES),
    "report-sharing.withdraw": (("ADMIN",), SHARES),
    "app-key.recover": (("ADMIN",), PROVES),
    "app-key.replace": (("ADMIN",), PROVES),
    "log.confirm-clock": (("ADMIN",), PROVES),
    "award.close-review": (
        ("CITY", "COUNCIL", "DISTRICT", "STANDING_BODY"),
        "moves no figure and no verdict; tests/acts/test_closed_flags.py",
    ),
    "award.decide-all": (("CITY", "DISTRICT", "STANDING_BODY"), BY_ONE_PAPER),
    "award.propose-all": (("COUNCIL", "DISTRICT", "STANDING_BODY"), BY_ONE_PAPER),
    "event.correct-name": (
        ("COUNCIL", "STANDING_BODY"),
        "moves no figure and no verdict; tests/acts/test_spellings.py",
    ),
    "event.object": (
        (
            "INSPECTOR",
            "CITY",
            "COUNCIL",
            "DISTRICT",
            "FINANCE",
            "INSPECTORATE",
            "MEMBER",
            "OFFICE",
            "PARTY_COMMITTEE",
            "PARTY_INSPECTION",
            "PARTY_ORG_COMMITTEE",
            "SCORER",
        ),
        "moves no figure and no verdict; tests/acts/test_standing_in.py",
    ),
    "year.remind-all": (
        ("STANDING_BODY",),
        "does what year.remind does, for several duties; tests/acts/test_working_year.py",
    ),
    "cluster.complete-reviews": (("HEAD", "DEPUTY"), MANY),
    "cluster.confirm-changes": (
        ("DEPUTY", "HEAD"),
        "a finding follows from it, no figure; tests/acts/test_confirmations.py",
    ),
    "cluster.hold-conference": (("HEAD", "DEPUTY"), MEETS),
    "cluster.hold-preparatory": (("HEAD", "DEPUTY"), MEETS),
    "cluster.find-standards": (("COUNCIL", "STANDING_BODY"), BY_ONE_PAPER),
    "cluster.open-reviews": (("HEAD", "DEPUTY"), MANY),
    "cluster.publish-awards": (("COUNCIL", "STANDING_BODY"), BY_ONE_PAPER),
    "cluster.receive-files": (("STANDING_BODY",), BY_ONE_PAPER),
    "cluster.score": (
        (
            "HEAD",
            "DEPUTY",
            "STANDING_BODY",
            "DISTRICT",
            "OFFICE",
            "FINANCE",
            "INSPECTORATE",
            "PARTY_ORG_COMMITTEE",
            "PARTY_INSPECTION",
            "SCORER",
        ),
        MANY,
    ),
    "cluster.submit-scores": (("STANDING_BODY",), MANY),
    "cluster.verify-scores": (("COUNCIL", "STANDING_BODY"), MANY),
    "conduct.confirm-conditions": (("COUNCIL", "STANDING_BODY"), OWN_RULES),
    "council.keep-ledger-from": (
        ("STANDING_BODY",),
        "said once, when an office begins; tests/acts/test_kept_from.py",
    ),
    "erasure.order": (
        ("COUNCIL", "STANDING_BODY"),
        "erases what is stored, which no oracle of facts can know; tests/acts/test_erasures.py",
    ),
    "evidence-bundle.make": (
        ("INSPECTOR", "COUNCIL", "STANDING_BODY"),
        "cuts out of the ledger what is there; tests/audit/evidence",
    ),
    "grade.decide": (("COUNCIL", "DISTRICT", "STANDING_BODY"), OWN_RULES),
    "grade.decide-all": (("COUNCIL", "DISTRICT", "STANDING_BODY"), OWN_RULES),
    "inquiry.answer": (("MEMBER", "HEAD"), ASKS),
    "inquiry.ask": (("INSPECTOR", "INSPECTORATE"), ASKS),
    "ledger.init": ((), BEGINS),
    "role.appoint-admin": (
        (),
        "done by a command of its own; tests/acts/test_last_administrator.py",
    ),
    "log.begin": (("ADMIN",), PROVES),
    "log.succeed": (("ADMIN",), PROVES),
    "party-rating.record-all": (
        ("PARTY_ORG_COMMITTEE", "PARTY_INSPECTION", "PARTY_COMMITTEE", "STANDING_BODY"),
        MANY,
    ),
    "party-rating.record-units": (
        ("PARTY_ORG_COMMITTEE", "PARTY_INSPECTION", "PARTY_COMMITTEE", "STANDING_BODY"),
        "registers, covers and rates as the acts for each do; tests/desk/test_ratings_by_unit.py",
    ),
    "regulation.issue": (("ADMIN", "STANDING_BODY"), OWN_RULES),
    "results.cancel": (("STANDING_BODY",), FROM_PAPERS),
    "results.record": (("STANDING_BODY",), FROM_PAPERS),
    "scorecard.enter": (
        ("HEAD", "DEPUTY"),
        "walked without the oracle; tests/desk/test_unsent.py",
    ),
    "season.load": (("STANDING_BODY",), BEGINS),
    "season.open-next": (
        ("STANDING_BODY",),
        "does what several acts of the season do, as one; tests/desk/test_next_season.py",
    ),
}
"""The roles that may put each act, and the reason."""

NOT_REACHED = {
    "log.begin": "needs a ledger from before signed entries; tests/format_1",
    "app-key.replace": "needs a second key on the service's disk; tests/format_1",
    "log.confirm-clock": "follows a wrong clock; tests/operations/breakage/test_clocks.py",
}
"""The acts that no walk puts, and why."""
