"""Every kind of page of the demo, as each role finds it by links and by sending forms."""

import re
from collections import Counter, deque
from collections.abc import Iterator
from functools import cache
from typing import NamedTuple
from urllib.parse import parse_qsl, urljoin, urlsplit

from fastapi import FastAPI
from starlette.testclient import TestClient

from ledger.acts.act import ACTIONS
from ledger.demo.persons import ADMIN, OFFICE_PERSONS, UNIT_PERSONS, Person
from ledger.demo.places import ALL_CLUSTERS, STORY_CLUSTER
from ledger.kernel.fields import example_of
from ledger.questions.organising.directory import directory
from tests.desk.test_fields import typed
from tests.pages.conftest import HTML
from tests.pages.reading import Node, Read

_BLOCK = next(cluster for cluster in ALL_CLUSTERS if cluster.kind == "KHOI")
_PLAIN_MEMBER = next(p for p in UNIT_PERSONS.values() if len(p.acting_as) == 1)
READERS = (
    *OFFICE_PERSONS, UNIT_PERSONS[STORY_CLUSTER.head], UNIT_PERSONS[STORY_CLUSTER.deputy], UNIT_PERSONS[_BLOCK.head],
    _PLAIN_MEMBER, ADMIN,
)  # fmt: skip
"""Somebody in each role, and a head of each kind of cluster."""

_OWN_PAGE = {"act", "name", "season"}
"""Parts of an address whose every value gives another kind of page."""
_SAMPLES = {"unit": 2, "cluster": 2, "dispute": 3}
"""How many pages of a kind are read, by the last part of its address; else one."""
_FILES = re.compile(r"^/(v1|static|docs)\b|\.(xlsx|csv|svg|zip|py|json)$|/file$|/papers/.")
_CORRECTION = re.compile(r"/corrections/\d|/events/\d+/correction")
_UNLINKED = ("/search?q=phuong", "/nowhere", "/seasons/2024?as_of=x", "/seasons/2024?as_of=900")


class Seen(NamedTuple):
    """A page that somebody opened."""

    route: str
    where: str
    page: Read


def every_page(app: FastAPI) -> Crawl:
    """Read a few pages of each kind. Nothing is recorded, and no form is left begun."""
    crawl = Crawl(app)
    crawl.follow(None, ["/", "/sign-in", "/seasons/2024"])
    seasons = [listed.season for listed in directory(app.state.ledger).seasons]
    events = [f"/events/{position}" for position in crawl.topics]
    for person in READERS:
        boards = [f"/desk/{hat}/seasons/{s}/work" for hat in person.acting_as for s in seasons]
        crawl.follow(person, ["/", *boards, *_UNLINKED, *events])
    return crawl


class Crawl:
    """The pages read so far. Corrections take longer than all others, so they are put off."""

    def __init__(self, app: FastAPI) -> None:
        self.app = app
        self.topics = {
            recorded.position: (recorded.topic, recorded.by.role)
            for recorded in app.state.ledger.journal.all()
        }
        self.routes = [r for r in app.routes if not r.path.startswith("/v1")]
        self._route = cache(self._route)  # each reader meets the same links
        self.seen: list[Seen] = []
        self.counts = Counter[tuple]()
        self.put_off: list[tuple[Person | None, str]] = []

    def corrections(self, part: int, parts: int) -> list[Seen]:
        """Read a part of the corrections; return them and the new kinds of pages behind them."""
        start = len(self.seen)
        for person, address in self.put_off[part::parts]:
            self.follow(person, [address], correcting=True)
        return self.seen[start:]

    def follow(
        self, person: Person | None, addresses: list[str], *, correcting: bool = False
    ) -> None:
        client, who = TestClient(self.app, headers=HTML), person.id if person else "nobody"
        if person:
            client.post("/", data={"person": person.id}, follow_redirects=False)
        waiting, known = deque(addresses), {*addresses}
        while waiting:
            address = waiting.popleft()
            was_put_off = correcting and address in addresses
            if not was_put_off and not self._wanted(who, address):
                continue
            if not correcting and _CORRECTION.search(address):
                self.put_off.append((person, address))
                continue
            response = client.get(address)
            if not response.headers["content-type"].startswith("text/html"):
                continue
            page = self._keep(f"{who} {address}", response)
            for link in _links(page) if person else ():
                if link not in known:
                    known.add(link)
                    waiting.append(link)
            for form in page.main.all("form", method="post"):
                self._send(client, who, form)

    def _keep(self, where: str, response) -> Read:
        page = Read(response)
        self.seen.append(Seen(self._route(response.url.path)[0], where, page))
        return page

    def _route(self, path: str) -> tuple[str, dict[str, str]]:
        for route in self.routes:
            if found := route.path_regex.match(path):
                return route.path, found.groupdict()
        return "", {}

    def _wanted(self, who: str, address: str) -> bool:
        path, query = urlsplit(address)[2:4]
        route, parts = self._route(path)
        asked = {name for name, _ in parse_qsl(query)} - {"season"}
        kind: tuple = (route, *(parts[name] for name in parts if name in _OWN_PAGE))
        if "position" in parts:
            kind += (self.topics.get(int(parts["position"])),)
        elif "act" not in parts:
            kind += (bool(asked & {"as_of", "valid_on"}), bool(asked - {"as_of", "valid_on"}))
        else:
            kind += (bool(asked),)
        if who == "nobody" or route in {"/", "/cases"} or route.endswith("/work"):
            kind += (who, parts.get("hat"))
        most = 1 if asked else _SAMPLES.get(next(reversed(parts), ""), 1)
        self.counts[kind] += 1
        return self.counts[kind] <= most and not _FILES.search(path)

    def _send(self, client: TestClient, who: str, form: Node) -> None:
        """Send the form of an act once, and read its check page or what is wrong with it."""
        address = form.attributes.get("action", "")
        act = address.partition("/acts/")[2]
        if act not in ACTIONS or self.counts["sent", act]:
            return
        self.counts["sent", act] += 1
        response = client.post(address, data=_filled_in(form, act))
        self._keep(f"{who} {address} sent", response)
        client.post(f"{response.url.path}/removal", follow_redirects=False)


def _links(page: Read) -> Iterator[str]:
    """Yield where links lead, and where a form leads that only asks for a choice."""
    here = page.response.url.path
    for link in page.links:
        if "://" not in link and not link.startswith(("#", "mailto:")):
            yield urljoin(here, link).partition("#")[0]


def _filled_in(form: Node, act: str) -> dict[str, list[str]]:
    """Return what a form proposes; where it is empty, its first choice or the field's example."""
    fields = ACTIONS[act].body.model_fields
    examples = dict(typed({name: example_of(field) or "" for name, field in fields.items()}))
    sent: dict[str, list[str]] = {}
    for field in form.find(lambda node: node.tag in {"input", "select", "textarea"}):
        given, name = field.attributes, field.attributes.get("name", "")
        needed = name in fields and fields[name].is_required()
        value = field.text if field.tag == "textarea" else given.get("value", "")
        if field.tag == "select":
            options = [o.attributes for o in field.all("option") if o.attributes.get("value")]
            chosen = [o for o in options if "selected" in o] or (options if needed else [])
            value = chosen[0]["value"] if chosen else ""
        elif given.get("type") in {"radio", "checkbox"}:
            if "checked" not in given and (name in sent or not needed):
                continue
        elif not value and given.get("type") != "hidden":
            value = examples.get(name, "") if needed or name.startswith(_ASKED_FOR) else ""
        if name and given.get("type") != "file":
            sent.setdefault(name, []).append(value)
    return sent


_ASKED_FOR = ("reason", "document")
