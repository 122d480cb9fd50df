"""Enrol officials (thêm người): name, role, account and invitation in one transaction.

Only a new person is invited. An address that a list gives for somebody whom the ledger knows
changes nothing, because whoever reads that mailbox could take the account over.

A `body` or "place" is the organisation at which a role is held, and a "binding" a role with its
period. A `Plan` collects events in memory until they are recorded. Names and email addresses are
written to tables in the same transaction. `NO` is the choice "none of the known people".
"""

import secrets
from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import date, timedelta
from typing import Any, NamedTuple

from ledger.accounts import local_accounts, sessions
from ledger.accounts.local_accounts import LOCAL, Invitation, is_email
from ledger.acts.act import ACTIONS, Desk
from ledger.acts.organising.new_codes import person_code
from ledger.acts.policy import Scope, require
from ledger.acts.rights import granted_role
from ledger.aggregates.account import Accounts
from ledger.aggregates.council import Council
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.role_binding import (
    LEADER_ROLES,
    OFFICE_ROLES_OPEN_TO_UNITS,
    HeldRole,
    RoleBinding,
)
from ledger.desk.drafts import forms
from ledger.importing.season_files.plan import Plan
from ledger.journal.beside.accounts import IssuerAccount
from ledger.journal.beside.names import names_insertion
from ledger.journal.journal import Act, Mandate
from ledger.journal.statements import Write
from ledger.kernel import patterns as re
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import Event, State
from ledger.kernel.refusals import Faults, Invalid, Refused
from ledger.kernel.values import line, viet_moment
from ledger.ledger import Ledger
from ledger.mail import letters
from ledger.mail.letters import NewLetter
from ledger.questions.organising.accounts import accounts_of, ever_linked
from ledger.questions.organising.directory import (
    councils_served,
    names_now,
    roles_of,
    standing_bodies,
)
from ledger.questions.organising.officials import official_names
from ledger.rulebook.binding import Binding
from ledger.tables.choice_questions import NO
from ledger.tables.headings import normalised_text
from ledger.text.damage import typed_text_damage
from ledger.text.names import spelling

MAX_NAME_LENGTH = 200
EMAIL_EXAMPLE = "một địa chỉ thư như nguyen.van.an@don-vi.vn"
_TITLE = re.compile(r"^(?:ong|ba|anh|chi|thay|co|d c|dc|dong chi) ")
_PLACES = "select {0}, name from reading.{0} where name is not null order by name"
_LETTER = """Kính gửi anh/chị {name},

Anh/chị được mời vào sổ cái thi đua. Hãy mở địa chỉ sau để đặt tên đăng nhập và mật khẩu:

{address}

Địa chỉ dùng một lần, đến {until}. Xin đừng chuyển thư này cho người khác.
"""


class Newcomer(NamedTuple):
    """Somebody who is to hold a role of a body, a council or a unit."""

    name: str
    email: str
    body: str
    role: Role


class InvitationSettings(NamedTuple):
    """How new people are invited.

    `address` is the service's base URL. Unless `by_mail` is set, no email is sent, and all
    invitations are to be printed.
    """

    address: str
    by_mail: bool = False


class EnrolledPerson(NamedTuple):
    """A new person with their invitation, if they got one, and the address that it was sent to."""

    person: str
    name: str
    invitation: Invitation | None = None
    mailed_to: str = ""


class RolePlacement(NamedTuple):
    """The person that a newcomer was matched to or created as, and whether they gain the role."""

    person: str
    is_new: bool
    gets_role: bool
    has_other_email: bool = False
    """Whether the address given is not that of their account."""


class EnrolmentPlan:
    """Plans an administrator's changes to people and roles, to record alone or with others."""

    def __init__(self, ledger: Ledger, actor: Actor, council: str | None = None) -> None:
        """Load people and roles. Raises NotAllowed if the actor is no administrator today."""
        self._ledger, self._actor, self._today = ledger, actor, ledger.today()
        grant = ACTIONS["role.grant"]
        require(ledger, grant.says, grant.clause, grant.may, actor, self._today, Scope())
        self._council = council or _council_of(ledger, actor)
        self._register = NameRegister.stream_id(self._council)
        # The register is read before the names: whoever adds a person meanwhile changes it.
        histories = ledger.journal.histories([self._register])
        self.plan = Plan({**histories, **ledger.journal.below(RoleBinding.stream_prefix())})
        self._names = {person: official.name for person, official in official_names(ledger).items()}
        self._emails = local_accounts.emails(ledger)
        self._bare_names = {person: _bare_name(name) for person, name in self._names.items()}
        self._new_people: list[str] = []

    def add(
        self, newcomer: Newcomer, from_day: date, to_day: date | None = None, *, same: str = NO
    ) -> RolePlacement:
        """Plan a role for a newcomer, unless they hold it. Raises Refused if it cannot be given.

        A namesake is the same person if they work or will work there, or have the same email.
        `same` is a choice from `identity_choices`: a person's code, or `NO`.
        """
        person = self._find_person(newcomer) if same == NO else same
        is_new = person is None
        if person is None:
            person = person_code()
            self._new_people.append(person)
            self._names[person], self._emails[person] = newcomer.name, newcomer.email
        gets_role = not self.roles(person).holds(
            newcomer.body, newcomer.role, max(from_day, self._today)
        )
        if gets_role:
            self.grant(person, HeldRole(newcomer.body, newcomer.role), from_day, to_day)
        known_email = self._emails.get(person, "").casefold()
        has_other_email = newcomer.email.casefold() not in {"", known_email}
        return RolePlacement(person, is_new, gets_role, has_other_email)

    def _find_person(self, newcomer: Newcomer) -> str | None:
        """Return the namesake who works or will work at the same place, or has the same email."""
        namesakes = [
            person
            for person, name in self._names.items()
            if spelling(name) == spelling(newcomer.name)
        ]
        for person in namesakes:
            bindings = (b for b in self.roles(person).bindings if b.what.body == newcomer.body)
            if any(b.overlaps(self._today, None) for b in bindings):
                return person
        with_same_email = (
            person
            for person in namesakes
            if self._emails.get(person, "").casefold() == newcomer.email.casefold()
        )
        return next(with_same_email, None) if newcomer.email else None

    def identity_choices(self, newcomer: Newcomer) -> dict[str, str]:
        """Return the choices for who a newcomer is, with their labels; none if that is certain.

        They are `NO`, and the people with a role today who have the same email address, or the
        same name but for its diacritics and a title before it.
        """
        if self._find_person(newcomer):
            return {}
        name = _bare_name(newcomer.name)
        email = newcomer.email.casefold()
        workplaces: dict[str, str] = {}
        for person, bare in self._bare_names.items():
            is_similar = bare == name or (
                email and self._emails.get(person, "").casefold() == email
            )
            if is_similar and (roles := self.roles(person).roles_on(self._today)):
                workplaces[person] = roles[0].body
        if not workplaces:
            return {}
        places = names_now(self._ledger)
        answers = {
            person: f"là {self._names[person]}, {places.get(body, body)}"
            for person, body in workplaces.items()
        }
        return answers | {NO: "là người khác, chưa có trong sổ"}

    def roles_held_tomorrow(self) -> list[tuple[str, str, HeldRole]]:
        """Return (person code, name, role) for each role that a named person holds tomorrow."""
        day = self._today + timedelta(days=1)
        return [
            (person, name, role)
            for person, name in self._names.items()
            for role in self.roles(person).roles_on(day)
        ]

    def roles(self, person: str) -> RoleBinding:
        """Return a person's roles, with those that are planned."""
        return self.plan.state(RoleBinding, RoleBinding.stream_id(person))

    def has_left(self, name: str, body: str) -> bool:
        """Return whether somebody of this name worked at a place, and does so no more."""
        namesakes = [p for p, other in self._names.items() if spelling(other) == spelling(name)]
        bindings = [b for p in namesakes for b in self.roles(p).bindings if b.what.body == body]
        return bool(bindings) and not any(b.overlaps(self._today, None) for b in bindings)

    def grant(self, person: str, held: HeldRole, from_day: date, to_day: date | None) -> None:
        """Plan to give a role."""
        event = self.roles(person).grant(*held, from_day=from_day, to_day=to_day)
        self.put(RoleBinding, RoleBinding.stream_id(person), event)

    def put(self, kind: type[State], stream: str, event: Event) -> None:
        """Plan an event of today."""
        self.plan.put(kind, stream, lambda _: event, on=self._today)

    def prepare_writes(
        self, inviting: InvitationSettings | None
    ) -> tuple[list[Act[Any]], list[Write], list[EnrolledPerson]]:
        """Return the planned acts, the database writes that go with them, and the new people."""
        people = [EnrolledPerson(person, self._names[person]) for person in self._new_people]
        writes = [names_insertion(self._council, {new.person: new.name for new in people})]
        for official in people:
            event = NameRegister(stream=self._register).record_name(
                official.person, known=False, erased=False
            )
            self.put(NameRegister, self._register, event)
        if inviting and people:
            people, invitation_writes = self._invite(people, inviting)
            writes += invitation_writes
        acts = [replace(act, by=self._actor) for act in self.plan.acts()]
        return acts, writes if people else [], people

    def _invite(
        self, people: Sequence[EnrolledPerson], inviting: InvitationSettings
    ) -> tuple[list[EnrolledPerson], list[Write]]:
        """Plan an account for each new person; return them with invitations, and the writes."""
        accounts = [IssuerAccount.new(LOCAL, secrets.token_hex(16), new.person) for new in people]
        for account in accounts:
            stream = Accounts.stream_id(account.person)
            event = Accounts(stream=stream).link(account.mark)
            self.put(Accounts, stream, event)
        invitations, writes = local_accounts.invitations_for(accounts, self._emails)
        invitees, new_letters = [], []
        for official, invitation in zip(people, invitations, strict=True):
            email = self._emails[official.person] if inviting.by_mail else ""
            invitees.append(official._replace(invitation=invitation, mailed_to=email))
            if email:
                address, until = inviting.address + invitation.path, viet_moment(invitation.until)
                text = _LETTER.format(name=official.name, address=address, until=until)
                new_letters.append(NewLetter(official.person, "Lời mời vào sổ cái thi đua", text))
        mail_writes = [letters.queue_statement(new_letters)] if new_letters else []
        return invitees, [*writes, *mail_writes]

    def record(
        self, inviting: InvitationSettings | None, beside: Sequence[Write] = ()
    ) -> list[EnrolledPerson]:
        """Record the plan. Raises Conflict if roles or names have changed meanwhile."""
        acts, writes, people = self.prepare_writes(inviting)
        has_no_accounts = not ever_linked(self._ledger)
        Desk(self._ledger, Mandate(by=self._actor, on=self._today), Scope()).record(
            acts,
            relies_on={stream: len(history) for stream, history in self.plan.histories.items()},
            beside=[*writes, *beside],
        )
        if has_no_accounts:
            end_sessions_if_invited(self._ledger, people)
        return people


def _bare_name(name: str) -> str:
    """Return a name without its diacritics and the title before it.

    >>> _bare_name("Đ/c Lê Thị Hòa"), _bare_name("Bà Lê Thị Hoa")
    ('le thi hoa', 'le thi hoa')
    """
    return _TITLE.sub("", normalised_text(name))


def end_sessions_if_invited(ledger: Ledger, people: Sequence[EnrolledPerson]) -> None:
    """End all sessions if any of `people` was invited.

    Call it only if the ledger had no accounts before: its first invitation ends all sessions.
    """
    if any(official.invitation for official in people):
        sessions.end_all(ledger)


def _council_of(ledger: Ledger, actor: Actor) -> str:
    """Return the council whose register keeps the names that an administrator enters."""
    today = ledger.today()
    served_councils = councils_served(ledger, actor.body, today, standing_bodies(ledger, today))
    councils = served_councils or [
        stream.partition("/")[2] for stream in ledger.journal.streams(Council.stream_prefix())
    ]
    if not councils:
        raise Refused("sổ chưa có Hội đồng nào để giữ tên người")
    return councils[0]


def workplace_names(ledger: Ledger) -> dict[str, dict[str, str]]:
    """Return the names of the bodies, councils and units at which roles are held, by kind."""
    with ledger.reading() as connection:
        return {
            kind: dict(connection.execute(_PLACES.format(kind)).fetchall())
            for kind in ("body", "council", "unit")
        }


def enrol(
    ledger: Ledger,
    newcomers: Sequence[Newcomer],
    *,
    by: Actor,
    from_day: date,
    inviting: InvitationSettings | None,
    identities: Sequence[str] | None = None,
) -> tuple[list[RolePlacement], list[EnrolledPerson]]:
    """Give each newcomer their role, and invite those who are new; all or none.

    If `identities` is given, it must hold, at the index of each newcomer who resembles a known
    person, one of the choices of `EnrolmentPlan.identity_choices`.

    Raises NotAllowed unless `by` is an administrator, and Refused with every fault, each at
    its row's index and field.
    """
    enrolling = EnrolmentPlan(ledger, by)
    faults = Faults()
    places = workplace_names(ledger)
    placements = []
    for index, entry in enumerate(newcomers):
        with faults.at(index):
            newcomer = _check_newcomer(entry, places)
            answers = enrolling.identity_choices(newcomer) if identities else {}
            answer = identities[index] if identities and answers else NO
            if answers and answer not in answers:
                raise Refused("có thể là người đã có trong sổ; hãy chọn", field="same")
            placements.append(enrolling.add(newcomer, from_day, same=answer))
    faults.refuse()
    return placements, enrolling.record(inviting)


def checked_name(faults: Faults, text: str, field: str) -> str:
    """Return a typed name as it is stored; if it cannot be one, add the fault at its field."""
    try:
        name = line(" ".join(text.split()))
    except Invalid as invalid:
        faults.check(sound=False, says=invalid.says, field=field)
        return ""
    faults.check(len(name) <= MAX_NAME_LENGTH, f"dài quá {MAX_NAME_LENGTH} ký tự", field=field)
    if damage := typed_text_damage(name):
        faults.check(sound=False, says=f"tên {damage}", field=field)
    return name


def _check_newcomer(newcomer: Newcomer, places: dict[str, dict[str, str]]) -> Newcomer:
    """Return a newcomer with the name normalised. Raises Refused with every fault found."""
    faults = Faults()
    name = checked_name(faults, newcomer.name, "name")
    faults.check(
        not newcomer.email or is_email(newcomer.email), f"cần {EMAIL_EXAMPLE}", field="email"
    )
    kinds, place_label = _workplace_kinds(newcomer.role)
    is_valid_place = any(newcomer.body in places[kind] for kind in kinds)
    faults.check(
        is_valid_place, f"cần chọn {place_label} cho vai trò {newcomer.role.viet}", field="body"
    )
    faults.check(
        newcomer.role not in LEADER_ROLES, "vai trò này theo phân công của đơn vị", field="role"
    )
    faults.refuse()
    return newcomer._replace(name=name)


def _workplace_kinds(role: Role) -> tuple[Sequence[str], str]:
    """Return the kinds of place at which a role can be held, and how a message calls them."""
    if role == Role.MEMBER:
        return ["unit"], "một đơn vị"
    if role == Role.COUNCIL:
        return ["council"], "một Hội đồng"
    if role in OFFICE_ROLES_OPEN_TO_UNITS:
        return ["body", "council", "unit"], "một cơ quan"
    return ["body", "council"], "một cơ quan"


def roles_to_hand_over(ledger: Ledger, person: str) -> list[Binding[HeldRole]]:
    """Return the roles that a person holds today and would still hold tomorrow."""
    today = ledger.today()
    return [b for b in roles_of(ledger, person).bindings if b.covers(today) and b.to_day != today]


def hand_over(
    ledger: Ledger,
    person: str,
    roles: Collection[HeldRole],
    *,
    by: Actor,
    successor: str = "",
    name: str = "",
    email: str = "",
    inviting: InvitationSettings | None = None,
) -> tuple[str, list[EnrolledPerson]]:
    """End a person's roles after today, and give them and their drafts to a successor from today.

    The successor is a known person, or else a newcomer called `name`. Returns the successor's
    code and the newly enrolled people. Both hold the roles today, since the predecessor may
    have recorded something today.

    Raises NotAllowed unless `by` is an administrator. If it raises Refused, nothing changed.
    """
    enrolling = EnrolmentPlan(ledger, by)
    today = ledger.today()
    faults = Faults()
    terms = [term for term in roles_to_hand_over(ledger, person) if term.what in roles]
    faults.check(terms, "cần chọn ít nhất một vai trò mà người này còn giữ", field="roles")
    if successor:
        faults.check(enrolling.roles(successor).version, "không có người này", field="successor")
        faults.check(not name.strip(), "chỉ ghi khi người nhận chưa có trong sổ", field="name")
    elif terms:
        with faults.at():
            first_term = terms[0]  # a newcomer is enrolled with one role; the others follow below
            newcomer = Newcomer(name, email, first_term.what.body, first_term.what.role)
            newcomer = _check_newcomer(newcomer, workplace_names(ledger))
            successor = enrolling.add(newcomer, today, first_term.to_day).person
    faults.check(successor != person, "người nhận phải là người khác", field="successor")
    faults.refuse()
    is_new = RoleBinding.stream_id(successor) not in enrolling.plan.histories
    hands_over_admin = any(term.what.role is Role.ADMIN for term in terms)
    if hands_over_admin and accounts_of(ledger, person):
        # An administrator who can sign in must be succeeded by one who can.
        can_sign_in = inviting if is_new else accounts_of(ledger, successor)
        says = "người nhận việc quản trị phải có tài khoản đăng nhập hoặc được mời"
        faults.check(can_sign_in, says, field="successor")
    faults.refuse()
    for term in terms:
        held_term = enrolling.roles(successor).bindings.overlapping(term.what, today, today)
        ends_sooner = held_term and (held_term.to_day or date.max) < (term.to_day or date.max)
        if held_term is None or ends_sooner:
            enrolling.grant(successor, term.what, today, term.to_day)
        event = enrolling.roles(person).end(*term.what, to_day=today, reason="Bàn giao công việc")
        enrolling.put(RoleBinding, RoleBinding.stream_id(person), event)
    draft_roles = [
        (term.what.body, role)
        for term in terms
        for role in Role
        if granted_role(role) is term.what.role
    ]
    return successor, enrolling.record(
        inviting, [forms.hand_over_write(person, successor, draft_roles)]
    )
