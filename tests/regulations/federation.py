"""A federation's whole season, recorded at the desk by people who then read all that there is.

No name, number or day in it is Hà Đông's, so whatever of Hà Đông is read comes from the program.
"""

import re
from collections import Counter, deque
from collections.abc import Iterator
from contextlib import closing
from dataclasses import fields, is_dataclass
from datetime import date, datetime
from io import BytesIO
from pathlib import Path
from urllib.parse import parse_qsl, urlencode, urljoin, urlsplit
from zipfile import ZipFile

from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.acts.act import ACTIONS
from ledger.acts.dry_runs import ValidationPassed, validating_ledger
from ledger.acts.submitting import put
from ledger.cli.console import refusal_lines
from ledger.desk.signing import papers
from ledger.exports.documents.document_builder import PaperRequest
from ledger.exports.documents.kinds import PROCEEDINGS_PAPERS, PaperKind
from ledger.exports.documents.word import render_docx
from ledger.importing.season_files import init
from ledger.kernel.actors import Actor
from ledger.kernel.refusals import LedgerError
from ledger.kernel.values import VIETNAM, viet_day
from ledger.mail import letters
from ledger.mail.reminders import queue_due
from ledger.questions.organising.clauses import cite_refusal
from ledger.rulebook.regulation import SHIPPED, Regulation
from tests.acts.conftest import Office, actor
from tests.conftest import Stand
from tests.opening import open_ledger
from tests.pages.conftest import HTML, application
from tests.pages.reading import Node, Read

OWN_RULES = Path(__file__).with_suffix(".toml").read_text("utf-8")
FIRST = date(2026, 1, 1)
PAPER = {"printed": "Văn bản số 12/LĐ"}
UNITS = A, B, C, D, E = tuple(f"DV{n}" for n in range(1, 6))
BODIES = {
    "TLD": ("CITY", "Tổng liên đoàn Mẫu"),
    "LD": ("DISTRICT", "Liên đoàn Mẫu"),
    "VP": ("OFFICE", "Văn phòng Liên đoàn"),
    "BKT": ("INSPECTORATE", "Ban Kiểm soát"),
    "DU": ("PARTY_COMMITTEE", "Đảng ủy Liên đoàn"),
}
ADMIN, CLERK = actor("n-qt", "BPT", "ADMIN"), actor("n-bpt", "BPT", "STANDING_BODY")
COUNCIL, HEAD = actor("n-hd", "HD", "COUNCIL"), actor(f"n-{B}", B, "HEAD")
ABOVE, OFFICE, SECRETARIAT, INSPECTORATE, PARTY = (
    actor(f"n-{code}", code, kind) for code, (kind, _) in BODIES.items()
)
MEMBERS = {unit: actor(f"n-{unit}", unit, "MEMBER") for unit in UNITS}
READERS = (
    CLERK, ADMIN, COUNCIL, HEAD, MEMBERS[A], ABOVE, OFFICE, SECRETARIAT, INSPECTORATE, PARTY,
)  # fmt: skip
PLACE = {
    "season": "2026", "cluster": "K1", "unit": A, "group": "CHUNG", "dispute": "YK1",
    "complaint": "KN1", "meeting": "TK", "batch": "2026-11", "organisation": f"CB-{A}",
    "council": "HD", "body": "VP", "person": "n-hd", "inspection": "TT1",
}  # fmt: skip
"""What an act concerns, unless it says otherwise."""
_ASKED = (
    "/search?q=DV1", f"/seasons/2026/units/{A}/what-if?criterion=1&points=3",
)  # fmt: skip
"""Pages to which a form leads, and no link."""
_SHOWN = ("title", "aria-label", "placeholder", "alt", "label")
_CODES = re.compile(r"(?<=/)(DV\d|CB-DV\d|n-\w+|[0-9a-f]{16}|\d+|[A-C]\.[\w.+-]+)(?=/|$)")


def shown(node: Node) -> str:
    """Return the text of an element with its tips and labels, but not an event's stored bytes."""
    for stored in node.all("pre", **{"aria-label": "Bản ghi gốc"}):
        stored.children.clear()
    tips = (n.attributes.get(name) for n in node.find(lambda _: True) for name in _SHOWN)
    return " ".join([node.text, *filter(None, tips)])


def in_file(body: bytes) -> str:
    """Return the text of a Word file or a workbook."""
    with ZipFile(BytesIO(body)) as file:
        wanted = r"word/(document|header|footer)|xl/(shared|comments|worksheets/sheet|workbook)"
        parts = [file.read(name).decode() for name in file.namelist() if re.match(wanted, name)]
    tips = re.findall(r'(?:prompt|error|Title|name)="([^"]*)"', " ".join(parts))
    return " ".join([*(re.sub(r"<[^>]+>", " ", part) for part in parts), *tips])


def _texts(part: object) -> Iterator[str]:
    if isinstance(part, str):
        yield part
    elif isinstance(part, tuple):
        yield from (text for one in part for text in _texts(one))
    elif is_dataclass(part):
        yield from _texts(tuple(getattr(part, field.name) for field in fields(part)))


def _typed(name: str, value: object) -> Iterator[tuple[str, str]]:
    """Yield the fields of a form that say a value."""
    if isinstance(value, dict):
        for part, one in value.items():
            yield from _typed(f"{name}.{part}".lstrip("."), one)
    elif isinstance(value, list):
        for n, one in enumerate(value):
            yield from _typed(f"{name}.{n}" if isinstance(one, dict) else name, one)
    elif isinstance(value, date):
        yield name, viet_day(value)
    elif value is not None:
        yield name, {True: "1", False: "0"}[value] if isinstance(value, bool) else str(value)


class Federation:
    """The season, and every text that was read of it, by where it stood."""

    def __init__(self, stand: Stand, rules: Regulation, text: str | None = None) -> None:
        self.stand, self.ledger, self.rules, self._text = stand, stand.ledger, rules, text
        self.read: dict[str, str] = {}
        self.pages: dict[str, Read] = {}
        self._app = application(stand.ledger)
        self._clients: dict[str, TestClient] = {}
        self._played: dict[str, tuple[Actor, dict[str, object]]] = {}
        self._seen: Counter[tuple[str, ...]] = Counter()
        self._per_cent = int(rules.scale.total) // 100
        self.highest, self.second, *_ = (
            award.code for award in rules.awards if award.granted_by in {"CITY", "DISTRICT"}
        )

    def day(self, month: int, day: int) -> date:
        self.ledger.today = lambda: date(2026, month, day)
        return self.ledger.today()

    def as_owner(self):
        return closing(open_ledger(self.stand.owner))

    def client(self, by: Actor) -> TestClient:
        if by.person not in self._clients:
            client = self._clients[by.person] = TestClient(self._app, headers=HTML)
            client.cookies.set("thidua-session", sessions.begin(self.ledger, by.person))
        return self._clients[by.person]

    def put(self, act: str, by: Actor, /, **given: object) -> int:
        self._played[act] = by, given
        place = {name: PLACE.get(name) for name in ACTIONS[act].parameters}
        return Office(self.stand).put(act, by, **place | given).position

    def send(self, act: str, by: Actor, /, **given: object) -> Read:
        """Fill in the form of an act, and return its check page or its faults."""
        typed: dict[str, list[str]] = {}
        for name in ACTIONS[act].parameters:
            typed[f"o.{name}"] = [str(given.pop(name, PLACE.get(name, "1")))]
        for name, value in _typed("", given):
            typed.setdefault(name, []).append(value)
        sent = self.client(by).post(f"/desk/{by.body}:{by.role}/acts/{act}", data=typed)
        return self._page(f"form {act} {len(self.read)}", sent)

    def do(self, act: str, by: Actor, /, **given: object) -> None:
        """Record an act from its form, and read the check page and the receipt."""
        self._played[act] = by, given
        check = self.send(act, by, **given)
        assert check.main.one("h1").text.startswith("Kiểm tra"), f"{act}: {check.main.text[:900]}"
        version = check.main.one("input", name="_version").attributes["value"]
        sure = {"_version": version, "_do": "record", "_sure": "1"}
        done = self.client(by).post(check.response.url.path, data=sure)
        assert self._page(f"receipt {act} {len(self.read)}", done).response.url.path.endswith(
            "receipt"
        )

    def _page(self, where: str, response) -> Read:
        page = self.pages[where] = Read(response)
        self.read[where] = shown(page.root)
        return page

    # The season

    def play(self) -> None:
        self._found()
        self._year()
        self._scores()
        self._awards()

    def _found(self) -> None:
        self.day(1, 6)
        with self.as_owner() as owner:
            init(
                owner, person=ADMIN.person, body="BPT", council="HD", from_day=FIRST,
                council_name="Hội đồng thi đua Liên đoàn", body_name="Ban Phong trào",
            )  # fmt: skip
        since = {"from_day": FIRST}
        self.put("role.grant", ADMIN, person=CLERK.person, body="BPT", role=CLERK.role, **since)
        for code, (kind, name) in BODIES.items():
            self.put("body.register", CLERK, code=code, name=name, kind=kind, **since)
        for unit in UNITS:
            self.put("unit.register", CLERK, code=unit, name=f"Chi hội {unit[-1]}", **since)
        for who in {*READERS, *MEMBERS.values()} - {CLERK, ADMIN, HEAD}:
            self.put("role.grant", ADMIN, person=who.person, body=who.body, role=who.role, **since)
        # The block is older than the regulation, so its events have clauses of the default one.
        block = {"name": "Khối thi đua số 1", "kind": "KHOI", "council": "HD", "document": PAPER}
        self.put("cluster.establish", ABOVE, code="K1", **block, **since)
        for unit in UNITS:
            self.put("cluster.admit", ABOVE, unit=unit, document=PAPER, **since)
            self.put(
                "party-organisation.register", CLERK, code=f"CB-{unit}", name=f"Chi bộ {unit[-1]}",
                managed_by="DU", **since,
            )  # fmt: skip
            self.put(
                "party-organisation.cover", CLERK, organisation=f"CB-{unit}", unit=unit, **since
            )
        if self._text:
            self.put("regulation.issue", ADMIN, text=self._text, document=PAPER)
        self.put(
            "season.open", CLERK, code="2026", name="Năm thi đua 2026", kind="CALENDAR",
            starts_on=FIRST, ends_on=date(2026, 12, 29), council="HD",
        )  # fmt: skip
        self.put("season.adopt-regulation", CLERK, regulation=self.rules.id, **since)
        for unit, role in ((B, "HEAD"), (C, "DEPUTY")):
            self.do(
                "cluster.assign-leadership", COUNCIL, unit=unit, role=role, season="2026", **since
            )

    def _year(self) -> None:
        self.day(3, 9)
        rows = (("1", 55, "graded"), ("2", 45, "graded"), ("3", 6, "penalty"))
        criteria = [
            {"code": code, "name": f"Việc {code}", "max": most * self._per_cent, "type": kind}
            | {"scored_by": "SELF"}
            for code, most, kind in rows
        ]
        self.put("criteria.issue", HEAD, criteria=criteria, document=PAPER)
        self.do("criteria.report", HEAD, to=["DISTRICT", "COUNCIL"], document=PAPER)
        self.do(
            "year.register-model", MEMBERS[A], kind="MODEL", title="Giờ đọc sách", document=PAPER
        )
        self._hold("GU", "SIGNING", [B, C])
        self.day(11, 27)
        dated = {"date": date(2026, 11, 10)}
        reprimand = {"code": "VB1", "document": PAPER | dated, "kind": "PHE_BINH", "units": [A]}
        foreign = {"code": "VB2", "document": {"printed": "Văn bản số 3/TLĐ"} | dated}
        self.put(
            "reprimand.forward", SECRETARIAT, month="2026-11", on=date(2026, 11, 27),
            documents=[reprimand, reprimand | foreign | {"issued_by_district": False}],
        )  # fmt: skip
        for unit, level in ((A, "EXCELLENT"), (B, "EXCELLENT"), (C, "GOOD"), (D, "NOT_COMPLETED")):
            self.do(
                "party-rating.record", CLERK, organisation=f"CB-{unit}", level=level,
                status="OFFICIAL", rated_by="Đảng ủy Liên đoàn", as_of=date(2026, 11, 26),
                document=PAPER, on_behalf_of="DU",
            )  # fmt: skip
        self.do(
            "conduct.open-inspection", INSPECTORATE, unit=C, code="TT1", body="Ban Kiểm soát",
            signs_of_violation=True, document=PAPER,
        )  # fmt: skip
        self.put(
            "conduct.record-discipline", CLERK, unit=D, code="KL1", form="DISMISSAL", leader=True,
            person="n-9", document=PAPER, on_behalf_of="LD",
        )  # fmt: skip
        self.put(
            "guidance.issue", OFFICE, document=PAPER, dossier_deadline=date(2026, 12, 22),
            quotas=[{"cluster": "K1", "level": self.highest, "number": 1}],
            dossier_items=[{"code": "TTR", "name": "Tờ trình"}, {"code": "BC", "name": "Báo cáo"}],
        )  # fmt: skip

    def _hold(self, meeting: str, kind: str, present: list[str]) -> None:
        self.do(
            "meeting.hold", HEAD, meeting=meeting, kind=kind, cluster="K1", chair=B,
            present=present, minutes=PAPER,
        )  # fmt: skip

    def _scores(self) -> None:
        self.day(12, 7)
        n = self._per_cent
        for unit, points in ((A, 54), (B, 52), (C, 49), (D, 31)):
            lines = {"1": points * n, "2": 44 * n, "3": 0}
            lines = [{"criterion": code, "points": str(p)} for code, p in lines.items()]
            self.put("scorecard.submit", MEMBERS[unit], unit=unit, lines=lines)
        self.crawl("before the review", HEAD, MEMBERS[E], CLERK)
        self.do("scorecard.miss", HEAD, unit=E, reason="Không gửi")
        self.do("cluster.open-reviews", HEAD, units=[A, B, C, D])
        for unit, points in ((A, 54), (B, 52)):
            self.do(
                "scorecard.adjust", HEAD, unit=unit, criterion="1", points=(points - 2) * n,
                seen=points * n, reason="Thiếu tài liệu", documents=[PAPER],
            )  # fmt: skip
        self.put(
            "scorecard.apply-reprimand", HEAD, batch="2026-11", document="VB1", criterion="3",
            points=str(-n), seen="0", other_matter=True,  # every paper here has one number
        )  # fmt: skip
        self.do("cluster.complete-reviews", HEAD, units=[A, B, C, D])
        self.day(12, 16)
        told = [{"kind": "UNIT", "code": unit} for unit in UNITS]
        self.do("cluster.notify-results", HEAD, addressees=told, document=PAPER)
        self.do(
            "dispute.raise", MEMBERS[A], code="YK1", kind="SCORE", unit=A, criterion="1",
            claimed=54 * n, reason="Đã có tài liệu",
        )  # fmt: skip
        self._hold("VANG", "PREPARATORY", [B, C])
        self._hold("TB", "PREPARATORY", [*UNITS])
        cards = [{"unit": unit, "unsettled": ["1"] if unit == A else []} for unit in (A, B, C, D)]
        self.send("cluster.agree-scores", HEAD, meeting="VANG", cards=cards)
        self.put("cluster.agree-scores", HEAD, meeting="TB", cards=cards)
        self.do("dispute.escalate", HEAD, reason="Chưa thống nhất", document=PAPER)
        self.crawl("before the hearing", COUNCIL)
        self.papers("before the hearing")
        self.day(12, 19)
        self.put(
            "dispute.decide", COUNCIL, document=PAPER, reasons="Có một phần tài liệu",
            effects=[{"unit": A, "criterion": "1", "points": str(53 * n), "seen": str(52 * n)}],
            ballot={"members": 7, "votes_for": 6},
        )  # fmt: skip
        self.put("cluster.verify-scores", CLERK, units=[A, B, C, D])

    def _awards(self) -> None:
        self.day(12, 21)
        highest, second = self.highest, self.second
        self._hold("TK", "YEAREND", [*UNITS])
        self.send("award.nominate", HEAD, level=highest, meeting="VANG")
        for unit, level in ((A, highest), (B, highest), (C, second), (D, second)):
            self.do("award.nominate", HEAD, unit=unit, level=level, meeting="TK", document=PAPER)
        self.day(12, 23)
        self.do(
            "conduct.find-shortcoming", COUNCIL, unit=B, code="HC1", kind="LIMITATION",
            ground="Báo cáo chậm", document=PAPER,
        )  # fmt: skip
        self.do("award.receive-file", CLERK, level=highest, items=["TTR"])
        votes = [{"unit": A, "in_favour": 7}, {"unit": B, "in_favour": 4, "against": 3}]
        self.put(
            "award.record-ballot",
            COUNCIL,
            level=highest,
            members=7,
            present=7,
            results=votes,
            document=PAPER,
        )
        for unit, level in ((A, highest), (B, highest), (C, second)):
            self.do("award.propose", COUNCIL, unit=unit, level=level, document=PAPER, reason="Xét")
        self.papers("before the decisions")
        self.day(12, 24)
        decided = {"document": PAPER, "reason": "Theo biên bản"}
        for unit, level in ((A, highest), (C, second)):
            by = ABOVE if self.rules.award(level).granted_by != "DISTRICT" else OFFICE
            self.do("award.decide", by, unit=unit, outcome="GRANTED", level=level, **decided)
        self.send("award.decide", OFFICE, unit=B, outcome="GRANTED", level=highest, **decided)
        refusal = self.put(
            "award.decide", ABOVE, unit=B, outcome="REFUSED", level=highest, **decided
        )
        self.day(12, 26)
        self.put(
            "complaint.receive", MEMBERS[B], code="KN1", unit=B, against=refusal,
            known_on=date(2026, 12, 24), document=PAPER,
        )  # fmt: skip
        self.do("complaint.accept", ABOVE, document=PAPER)
        self.do(
            "complaint.decide", ABOVE, found="WRONG", effect="STANDS", document=PAPER,
            reasons="Đúng quy chế",
        )  # fmt: skip

    # Reading

    def crawl(self, when: str, *readers: Actor, each: int = 1) -> None:
        """Follow every link of the readers; of pages that differ only in a code, `each` are read."""
        for by in readers:
            desk = f"/desk/{by.body}:{by.role}"
            waiting = deque(
                [f"{desk}/work"] if when else ["/", f"{desk}/work", *_ASKED, *self._forms(by)]
            )
            while waiting:
                address = waiting.popleft()
                path, query = urlsplit(address)[2:4]
                asked = sorted({*dict(parse_qsl(query))} - {*PLACE})
                kind = (when, _CODES.sub("*", path), *asked)
                if "/events" in path:  # a list that is narrowed has the same words
                    kind = (when, _CODES.sub("*", path), str(bool(asked)))
                if "/acts/" in path:  # a form is the same for each role
                    kind = (when, path.rpartition("/")[2], str(bool(query)))
                where = f"{when} {address}".strip()
                most = 1 if "/desk/" in path or asked or "/events/" in path else each
                if self._seen[kind] >= most or where in self.read or not self._is_own_text(address):
                    continue
                self._seen[kind] += 1
                links = self._open(where, by, address)
                # While the season runs, only the pages of the work at hand are opened.
                if not when or path.endswith("/work"):
                    waiting += links

    def _forms(self, by: Actor) -> Iterator[str]:
        for name, action in ACTIONS.items():
            if any(right.role is by.role for right in action.may):
                place = {n: PLACE[n] for n in action.parameters if n in PLACE}
                yield f"/desk/{by.body}:{by.role}/acts/{name}?{urlencode(place)}"

    def _open(self, where: str, by: Actor, address: str) -> list[str]:
        """Read a page or a file, and return the addresses to which it leads."""
        response = self.client(by).get(address)
        kind = response.headers["content-type"]
        if "officedocument" in kind:
            self.read[where] = in_file(response.content)
        elif not kind.startswith("text/html"):
            self.read[where] = response.text if kind.startswith("text/") else ""
        else:
            links = self._page(where, response).links
            here = f"{response.url.path}?{response.url.query.decode()}".rstrip("?")
            return [urljoin(here, link).partition("#")[0] for link in links if "://" not in link]
        return []

    def events(self) -> None:
        """Read the sentence of every event, and the page of one event of each kind."""
        recorded = list(self.ledger.journal.all())
        self.read |= {f"event {r.position}": r.facts.words() for r in recorded}
        for position in {type(r.facts): r.position for r in recorded}.values():
            self._open(f"/events/{position}", CLERK, f"/events/{position}")

    def papers(self, when: str) -> None:
        drawing = papers.drawing(self.ledger, "2026")
        others = [kind for kind in PaperKind if kind not in PROCEEDINGS_PAPERS]
        for kind, about in (
            *((kind, PLACE[kind.trait.subject_type]) for kind in others),
            *drawing.proceedings_requests(),
        ):
            is_later = kind in {PaperKind.AWARD_PROPOSAL, PaperKind.DISPUTE_NOTICE}
            if is_later and when == "before the hearing":
                continue
            paper = drawing.paper(PaperRequest(kind, about))
            text = (
                in_file(render_docx(paper)) if kind.trait.has_word_file else " ".join(_texts(paper))
            )
            self.read[f"paper {kind} {when}"] = text

    def letters(self) -> None:
        persons = {by.person for by in (*READERS, *MEMBERS.values())}
        now = datetime(2026, 12, 26, 9, tzinfo=VIETNAM)
        queue_due(
            self.ledger, now, lambda: persons, address="", sender="Ban Phong trào", trial=True
        )
        for letter in letters.due(self.ledger):
            self.read[f"letter {letter.id}"] = f"{letter.subject} {letter.body}"

    def refusals(self) -> None:
        """Send every form empty; send each played act again, also in a role that may not."""
        for name, action in ACTIONS.items():
            roles = {right.role for right in action.may}
            for by in [by for by in READERS if by.role in roles][:1]:
                self.send(name, by)
        for name, (by, given) in self._played.items():
            action = ACTIONS[name]
            path = {n: str(given.get(n, PLACE.get(n))) for n in action.parameters}
            body = action.body.model_validate({n: v for n, v in given.items() if n not in path})
            for who in (by, MEMBERS[E]):
                try:
                    put(validating_ledger(self.ledger), name, path, body, by=who)
                except ValidationPassed:
                    continue
                except LedgerError as answer:
                    cite_refusal(self.ledger, answer)
                    self.read[f"refusal {name} {who.role}"] = " ".join(refusal_lines(answer))

    def _is_own_text(self, address: str) -> bool:
        """Tell whether an address is of a text for people, and not about another regulation.

        Papers are read by `papers`, without printing them.
        """
        path = urlsplit(address).path
        others = {*SHIPPED, "vi-du-"} - {self.rules.id}
        return not (
            path.startswith(("/v1/", "/static/", "/tlog/", "/sign-in"))
            or path.endswith((".pdf", ".zip", ".py", ".json", ".toml"))
            or re.match(r"/seasons/\w+/papers/", path)
            or any(other in address for other in others)
        )
