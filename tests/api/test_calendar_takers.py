"""A calendar's secret address lasts as long as the person who took it holds a role."""

from datetime import timedelta

from ledger.aggregates.role_binding import RoleBinding
from ledger.journal.mapper import Mandate
from ledger.kernel.actors import Role
from tests.api.office import FIRST, TODAY, UNIT
from tests.api.test_calendars import FEED, issue
from tests.sign_in.conftest import ADMIN


def test_an_address_ends_the_day_after_the_last_role_of_the_person_who_took_it(web):
    def decide(decision, person="p-donvi"):
        under = Mandate(by=ADMIN, on=TODAY)
        web.ledger.journal.decide(RoleBinding, f"role/{person}", decision, under=under)

    def status(days_later):
        web.ledger.today = lambda: TODAY + timedelta(days_later)
        return web.get(FEED, None).status_code

    web.done(issue(web, UNIT))
    decide(lambda r: r.grant("PX03", Role.MEMBER, from_day=FIRST), "p-dongnghiep")
    decide(lambda r: r.grant("PX02", Role.MEMBER, from_day=FIRST, to_day=TODAY + timedelta(2)))
    decide(lambda r: r.end("PX03", Role.MEMBER, to_day=TODAY))
    assert [status(days) for days in range(4)] == [200, 200, 200, 404]
