"""Debtors at their desks: each follows the link on its list of work, and types the least."""

from dataclasses import dataclass
from functools import cached_property

from starlette.testclient import TestClient

from api.pages.starting.role_overviews import turn_address
from api.pages.starting.tasks import page_of_debt
from ledger.accounts import sessions
from ledger.inspection.signals.override_wording import describe_override
from ledger.inspection.signals.query import signals
from ledger.questions.inspecting.overrides import overrides_in
from ledger.questions.owed.debts import debts
from ledger.questions.working_year.turns import turns
from tests.acts.conftest import (
    CITY,
    COUNCIL,
    DISTRICT,
    HEAD,
    INSPECTORATE,
    OFFICE,
    PARTY,
    STANDING,
    Office,
)
from tests.pages.clerk import Clerk
from tests.pages.conftest import application

PEOPLE = (HEAD, COUNCIL, CITY, DISTRICT, OFFICE, INSPECTORATE, PARTY, STANDING)
WHY, SIGNED = {"reason": "Đã xét lại"}, {"document.printed": "QĐ 40/QĐ-UBND"}
TYPED = {
    "award.cancel": {**WHY, **SIGNED, "ground": "UNLAWFUL_APPRAISAL"},
    "award.close-review": {**WHY, **SIGNED},
    "award.decide": {**SIGNED, "outcome": "GRANTED"},
    "conduct.annul-discipline": {**WHY, **SIGNED},
    "conduct.complete-remediation": SIGNED,
    "conduct.conclude-inspection": {**SIGNED, "outcome": "CLEAN"},
    "conduct.end-prosecution": {**SIGNED, "outcome": "ACQUITTED"},
    "conduct.withdraw-shortcoming": {**WHY, **SIGNED},
    "dispute.reopen": WHY,
    "dispute.state-position": {"statement": "Đã xét lại, xin giữ nguyên"},
    "guidance.decide-tie": {**WHY, **SIGNED},
    "party-rating.revise": {**WHY, **SIGNED, "level": "EXCELLENT"},
    "reprimand.withdraw": {**WHY, **SIGNED},
    "scorecard.adjust": {**WHY, "documents.0.printed": "Biên bản 08"},
    "scorecard.determine": {**WHY, **SIGNED},
    "scorecard.reverse-reprimand": WHY,
}
"""By act, what only a person knows: the judgement, its reason and its paper."""


@dataclass(frozen=True)
class Debtors(Office):
    """An office whose people pay their debts by forms."""

    @cached_property
    def app(self):
        return application(self.stand.ledger)

    def owed(self, **wanted):
        ledger = self.stand.ledger
        every = debts(ledger.reckoning(), "2024", ledger.today())
        return [d for d in every if all(getattr(d, name) == wanted[name] for name in wanted)]

    def follow(self, debt, by, act, typed=None):
        """Take a way out of a debt as `by`; expect that this closes it and overrides nobody."""
        ledger, desk = self.stand.ledger, f"/desk/{by.body}:{by.role}"
        [turn] = [turn for turn in turns(ledger, "2024", by) if turn.debt == debt]
        clerk = Clerk(TestClient(self.app))
        clerk.client.cookies.set("thidua-session", sessions.begin(ledger, by.person))
        clerk.open(f"{desk}/seasons/2024/work")
        link = turn_address(turn, "2024", desk) if act == turn.act else page_of_debt(debt, "2024")
        assert link in clerk.page.links
        if act != turn.act:
            clerk.open(link)
            shown = clerk.page.main.one(id=f"owed-{debt.fact}")
            offered = (a.attributes["href"] for a in shown.all("a"))
            link = next((one for one in offered if f"/acts/{act}?" in one), None)
            assert link, shown.text
        clerk.open(link)
        before = ledger.journal.head()[0]
        checked = clerk.press("Kiểm tra", TYPED.get(act, {}) | (typed or {}))
        assert checked.startswith("Kiểm tra trước khi ghi"), checked
        receipt = clerk.press("Ghi vào sổ", dict.fromkeys(clerk.named("_sure"), "1"))
        assert receipt.startswith("Đã ghi vào sổ"), receipt
        assert debt not in self.owed(), debt
        overrides = [s for s in signals(ledger, "2024").signals if s.signal == "OVERRIDE"]
        caused = [s.says for s in overrides if max(s.positions) > before]
        listed = overrides_in(ledger.reckoning(), "2024")
        caused += [describe_override(one) for one in listed if one.event.position > before]
        assert not caused, caused

    def pay(self, by, acts, way=0, typed=None, **wanted):
        """Expect one such debt, with these ways out, and take one of them."""
        [debt] = self.owed(**wanted)
        assert tuple(one.act for one in debt.ways) == acts, debt
        self.follow(debt, by, acts[way], typed)
        assert not (left := self.owed(**wanted)), left

    def pay_all(self):
        """Follow each debt, and those that come of it, until nothing is owed."""
        for _ in range(6):
            for debt in self.owed()[:1]:
                self.follow(debt, next(filter(debt.debtor.is_owed_by, PEOPLE)), debt.ways[0].act)
        assert not (left := self.owed()), left
