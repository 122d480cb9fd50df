"""Two ledgers with the same codes, in which texts and points show whose they are."""

import re
from hashlib import sha256
from io import BytesIO
from secrets import token_urlsafe
from types import SimpleNamespace
from zipfile import ZipFile

from api.desk.organising import season_files
from api.sign_in.demo_issuer import NAME as ISSUER
from ledger.accounts import local_accounts, sessions
from ledger.accounts.passes.secret import issue, issue_acting
from ledger.desk.drafts import forms
from ledger.desk.drafts.office_files import keep_file
from ledger.desk.regulation_drafts.draft import Draft
from ledger.importing.documents.inbox import drop_files, waiting_files
from ledger.inspection.case_files.cases import open_case
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.mail import letters
from ledger.operations.bootstrap import addresses, keyring, open_log
from ledger.operations.bootstrap.opening import configured, today
from ledger.projections.cited_documents import paper_code
from ledger.rulebook.regulation import from_text
from ledger.settings import Settings
from tests.regulations.federation import (
    ADMIN,
    CLERK,
    COUNCIL,
    HEAD,
    INSPECTORATE,
    MEMBERS,
    OWN_RULES,
    PAPER,
    A,
    Federation,
)

READERS = (CLERK, ADMIN, HEAD, MEMBERS[A], COUNCIL, INSPECTORATE)
_TEXTS = {"name", "title", "printed", "reason", "reasons", "ground", "rated_by"}


class Twin(Federation):
    """The federation's season, recorded without its pages, with the ledger's name in every text.

    `own` has the secrets and ids that only this ledger knows, by how the address before them ends.
    """

    def __init__(self, settings: Settings, ledger: Ledger, cents: int) -> None:
        self.settings, self.name, self._points = settings, settings.data.name, f"44.{cents}"
        self.host = settings.address.partition("://")[2]
        # Every card has a line of 44 points and so many cents, and the first has a total of 96.
        self.marks = re.compile(rf"(?i){self.name}|(?<![\d:.])(44|96)[.,]{cents}(?!\d)")
        text = OWN_RULES.replace("Mẫu", self.name)
        super().__init__(SimpleNamespace(ledger=ledger), from_text(text), text)
        self.play()
        self.sessions = {by: sessions.begin(ledger, by.person, self.name) for by in READERS}
        ledger.today = today  # the service that is asked for the pass has the real calendar
        self.reading_pass = issue(ledger, self.name, by=ADMIN).secret
        self.acting_pass = issue_acting(ledger, self.name, by=CLERK).secret
        self.put("account.link", ADMIN, person=CLERK.person, identity_issuer=ISSUER, account="an")
        self.own = self._secrets() | self._ids()
        with addresses(settings) as where:
            assert open_log(settings, where.service, keyring(settings)).catch_up()

    def _secrets(self) -> dict[str, str]:
        ledger, calendar = self.ledger, token_urlsafe(32)
        self.put(
            "calendar.issue-address", HEAD, secret_sha256=sha256(calendar.encode()).hexdigest()
        )
        letter = letters.NewLetter(CLERK.person, self.name, self.name)
        letters.queue(ledger, "test", letters.Round(ledger.today(), 0), [letter])
        return {
            "{cluster}/{secret}": calendar,
            "letters/{secret}": letters.due(ledger)[0].secret,
            "invitations/{secret}": local_accounts.invite(ledger, "n-DV5", by=ADMIN).secret,
        }

    def _ids(self) -> dict[str, str]:
        ledger, name = self.ledger, self.name
        case = open_case(ledger, INSPECTORATE.person, title=name, season="2026")
        table = f"Mã đơn vị,Tên đơn vị\nDV9,{name}\n".encode()
        with ZipFile(packed := BytesIO(), "w") as archive:
            archive.writestr("units.csv", table)

        def sent(act: str, content: bytes, **place: str) -> str:
            return keep_file(
                ledger, by=CLERK, act=act, place=place, name=f"{name}.csv", content=content
            )

        def draft(act: str, typed) -> str:
            return forms.save_form(ledger, by=CLERK, act=act, place={}, typed=typed).id

        return {
            "files/{sha256}": ledger.keep_file(table, "text/plain", by=CLERK, command="f").sha256,
            "documents/{code}": paper_code(DocumentRef(**self._marked(PAPER))),
            "cases/{id}": case,
            "cases/{case}": case,
            "forms/{id}": draft("unit.register", [("name", name)]),
            "regulations/{id}": draft("regulation.issue", Draft.of(self._text, {}).as_fields),
            "inbox/{id}": self._dropped(ledger, f"{name}.csv"),
            "unit-list/{id}": sent("unit-list", table, season="2026"),
            "season-files/{id}": sent(season_files.ACT, packed.getvalue()),
            "{act}/{id}": sent("reprimand.forward", table, season="2026", batch="2026-12"),
        }

    def _dropped(self, ledger, name: str) -> str:
        drop_files(ledger, CLERK, [(name, b"a;b")])
        return waiting_files(ledger, CLERK)[0][0].id

    def as_owner(self):
        return configured(self.settings, write=True, as_owner=True)

    def put(self, act, by, /, **given):
        return super().put(act, by, **self._marked(given))

    do = put

    def send(self, *_, **__):
        """Read nothing while the season is played."""

    crawl = papers = send

    def _marked(self, value, field=""):
        if isinstance(value, dict):
            return {name: self._marked(one, name) for name, one in value.items()}
        if isinstance(value, list):
            return [self._marked(one, field) for one in value]
        if field in {"points", "seen", "claimed"}:
            return self._points if value == "44" else str(value)
        return f"{value} {self.name}" if field in _TEXTS else value
