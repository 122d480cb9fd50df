"""Those who read a walk's ledger: people at every route, followers of feeds, schema `reports`."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from contextvars import Context
from functools import cache
from random import Random
from typing import Any
from urllib.parse import parse_qsl, urlencode

from fastapi import FastAPI
from fastapi.dependencies.utils import get_flat_params
from fastapi.routing import APIRoute
from starlette.testclient import TestClient

from api.desk.forms.sheets import SHEETS
from ledger.accounts import sessions
from ledger.acts.act import ACTIONS
from ledger.acts.custom_regulations import current_scopes, rights_among
from ledger.acts.policy import may_read
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.reporting.feed_requests import SERVED, FeedRequest, read_whole, resume_after
from ledger.exports.reporting.keeper import ReportKeeper
from ledger.exports.season_reports.query import REPORTS
from ledger.importing.documents import FILE_KINDS
from ledger.journal.query_cache import QueryCache
from ledger.kernel.actors import Actor
from ledger.kernel.events import STREAMS, TOPICS, AnyRecorded
from ledger.ledger import Ledger
from ledger.questions.answer import Answer
from ledger.questions.organising.directory import people
from ledger.questions.reporting.feeds import FEEDS
from tests.exports.reporting.reading import LOG
from tests.pages.conftest import HTML, application
from tests.season.clerk import roles_today

_NOT_OF_THE_LEDGER = (
    "/healthz",
    "/readyz",
    "/tlog/",
    "/sign-in/provider",
    "/openapi.json",
    "/docs",
)
"""Routes of the service, the log and the provider, none of which a walk has."""
_OFFERING = re.compile(
    r"/|/desk/{hat}(/work)?|/events/{position}|/seasons/{season}/\w+/{\w+}[\w/]*"
)
_KIND_OF = {"code": "unit", "with": "unit", "who": "role", "person": "role", "office": "cluster"}
"""The kind of stream whose codes a parameter takes, where it is not called like it."""


@cache
def web() -> FastAPI:
    """Return the one application that serves the ledgers of all walks, one after another."""
    return application(None, demo=False)


def routes() -> list[APIRoute]:
    """Return every route that reads."""
    found = (r for r in web().routes if isinstance(r, APIRoute) and "GET" in r.methods)
    return [route for route in found if not route.path.startswith(_NOT_OF_THE_LEDGER)]


class Readers:
    """What was read of one ledger so far."""

    def __init__(self, ledger: Ledger) -> None:
        self.ledger = ledger
        self.client = TestClient(self._served, headers=HTML)
        self.failure: Exception | None = None
        """The error behind the last response."""
        self.cookies: dict[str, str] = {}
        self.followed: dict[str, tuple[str | None, dict[tuple, Any]]] = {}
        self.checked: dict[Any, int] = {}
        """At which position each cached answer was last compared with a fresh one."""
        self.seen: list[tuple[str, str]] = []
        """Who read which address, so that its answer may be cached."""

    async def _served(self, scope: Any, receive: Any, send: Any) -> None:
        await web()(scope, receive, send)
        self.failure = scope["state"].get("failure")

    def get(self, person: str, address: str, ledger: Ledger | None = None) -> Any:
        """Return the response to a person; `ledger` is the same one, opened anew."""
        with self._checking_the_cache():
            accepted = {"Accept": "*/*"} if address.startswith("/v1/") else {}
            return self._as(person, ledger).get(address, headers=accepted)

    @contextmanager
    def _checking_the_cache(self) -> Iterator[None]:
        """Ask anew for each cached answer that is used after a later event, and compare."""
        kept, wrong = self.ledger.cache, []

        def answer(key: Any, ask: Any, **at: Any) -> Any:
            since, cached, *_ = kept._cache.answers.get(key, (None, object()))
            given, now = QueryCache.cached_result(kept, key, ask, **at), kept._cache.head[0]
            if "source" in at and isinstance(given, str):  # a template cannot draw a part twice
                return given
            if given is cached and since < now and self.checked.get(key) != now:
                self.checked[key] = now
                fresh = given if ask is dict else Context().run(ask)
                # Some records have no equality of their own.
                if _timeless(given) != _timeless(fresh) and repr(given) != repr(fresh):
                    wrong.append(f"{key} is cached as\n{given}\nbut is\n{fresh}")
            return given

        kept.cached_result = answer
        try:
            yield
        finally:
            del kept.cached_result
        assert not wrong, wrong[0]

    def send(self, person: str, address: str) -> Any:
        """Return the response to the form at an address, sent with nothing but its place."""
        path, _, place = address.partition("?")
        return self._as(person).post(path, data={f"o.{n}": code for n, code in parse_qsl(place)})

    def _as(self, person: str, ledger: Ledger | None = None) -> TestClient:
        web().state.ledger = web().state.identity.sessions.ledger = ledger or self.ledger
        if not sessions.person_of(self.ledger, self.cookies.get(person, "")):  # an act may end it
            self.cookies[person] = sessions.begin(self.ledger, person)
        self.client.cookies.clear()
        self.client.cookies.set("thidua-session", self.cookies[person])
        return self.client

    def anybody(self) -> str:
        return next(
            p.person
            for p in people(self.ledger)
            if may_read(self.ledger, p.person, self.ledger.today())
        )

    def follow(self, feed: str) -> dict[tuple, Any]:
        """Return the rows that the follower of a feed has, once it has read on by its token."""
        name, _, only = feed.partition("?")
        resume, known = self.followed.get(feed, (None, {}))
        asked, shape = FeedRequest(name, **dict(parse_qsl(only)), resume=resume), FEEDS[name]
        with read_whole(self.ledger, asked) as whole:
            for row in whole.rows:
                key = tuple(row[column] for column in shape.columns[: shape.key_length])
                known.pop(key, None)
                if not shape.is_deleted(row):
                    known[key] = row
        self.followed[feed] = resume_after(self.ledger, asked, whole.as_of.position), known
        return known

    def keep_reports(self, service: str) -> None:
        with closing(ReportKeeper(self.ledger, service, log=LOG)) as keeper:
            keeper.catch_up()


class Addresses:
    """Addresses of routes, with the codes that a ledger has or had."""

    def __init__(self, ledger: Ledger, rng: Random, near: Sequence[AnyRecorded] = ()) -> None:
        """`near` are the events whose codes are mostly taken."""
        self.ledger, self.rng, self.roles = ledger, rng, roles_today(ledger)
        self.head = ledger.journal.head()[0]
        self.codes: dict[str, list[str]] = defaultdict(list)
        for stream in ledger.journal.streams(""):
            self.codes[stream.partition("/")[0]].append(stream.rpartition("/")[2])
        self.near = {str(r.position) for r in near}
        self.near |= {code for r in near for code in (*r.stream.split("/"), *r.facts.concerns())}
        self.codes |= {
            "position": [*(str(r.position) for r in near), *map(str, range(1, self.head + 1))],
            "feed": [*SERVED], "report": [*REPORTS], "paper": [*PaperKind], "group": ["CHUNG"],
            "criterion": ["I.1", "A", "1"], "q": ["mau"], "id": ["B.II.2"], "name": ["head"],
            "role": ["MEMBER"], "regulation": ["ha-dong-2024", *self.codes["regulation"]],
            "act": [*ACTIONS], "topic": [*TOPICS],
        }  # fmt: skip
        self.codes["any"] = [code for kind in STREAMS for code in self.codes.get(kind, ())]

    def every(self) -> Iterator[tuple[str, str]]:
        """Yield who reads what: each route thrice, each of its kinds, each role's own pages."""
        for route in routes():
            listed = next((n for n in ("act", "paper", "feed") if f"{{{n}}}" in route.path), None)
            kinds = self.codes[listed] if listed and "/loads/" not in route.path else ()
            for given in [{listed: code} for code in kinds] or [{}] * 3:
                yield self.of(route, given)
        for by in {by.role: by for by in self.rng.sample(self.roles, len(self.roles))}.values():
            for page in ("/", f"/desk/{_hat(by)}", f"/desk/{_hat(by)}/work"):
                yield by.person, page

    def some(self, many: int) -> Iterator[tuple[str, str]]:
        """Yield a few, of the routes that show a season rather than of the others."""
        shown = [3 if "{season}" in r.path or "{act}" in r.path else 1 for r in routes()]
        yield from (self.of(route, {}) for route in self.rng.choices(routes(), shown, k=many))

    def offering(self, many: int) -> Iterator[tuple[str, str]]:
        """Yield a few of the pages that show one thing, or what a role has to do."""
        pages = [r for r in routes() if _OFFERING.fullmatch(r.path)]
        yield from (self.of(route, {}) for route in self.rng.choices(pages, k=many))

    def of(self, route: APIRoute, given: dict[str, str]) -> tuple[str, str]:
        """Return somebody, and an address of a route."""
        given = {name: given.get(name) or self.code(name) for name in route.param_convertors}
        if "about" in given:
            given["about"] = self.code(PaperKind(given["paper"]).trait.subject_type)
        if "/loads/" in route.path:
            given["act"] = self.rng.choice([*FILE_KINDS])
        sheets = (act for act, sheet in SHEETS.items() if route.path.endswith(sheet.path))
        by = self.reader(given.get("act") or next(sheets, None))
        given |= (
            {"unit": by.body} if by.role == "MEMBER" and "unit" in given and "hat" in given else {}
        )
        path = route.path_format.format(**given | {"hat": _hat(by)})
        asked = [p for p in get_flat_params(route.dependant) if p.field_info.in_.value == "query"]
        query = {p.alias: self.code(p.alias) for p in asked if p.field_info.is_required()}
        if "act" in given:
            query |= {name: self.code(name) for name in ACTIONS[given["act"]].parameters}
        if "as_of" in {p.alias for p in asked} and self.rng.random() < 0.1:
            query["as_of"] = self.code("position")
        return by.person, path + (f"?{urlencode(query)}" if query else "")

    def reader(self, act: str | None) -> Actor:
        """Return a role; for an act's form, one that may put the act."""
        by = self.rng.choice(self.roles)
        roles = {r.role for r in rights_among(current_scopes(self.ledger, by), act)} if act else ()
        role = self.rng.choice(
            [*{one.role: 0 for one in self.roles if one.role in roles}] or [None]
        )
        role = role or self.rng.choice([*{one.role: 0 for one in self.roles}, *_BUSY])
        return self.rng.choice([one for one in self.roles if one.role == role] or [by])

    def code(self, name: str) -> str:
        known = self.codes.get(_KIND_OF.get(name, name)) or self.codes["any"]
        near = [code for code in known if code in self.near]
        return str(self.rng.choice(near if near and self.rng.random() < 0.7 else known))


_BUSY = ("STANDING_BODY", "STANDING_BODY", "HEAD", "ADMIN", "INSPECTOR") * 3


def _timeless(answer: Any) -> Any:
    """Return an answer without the position at which it was worked out."""
    return answer.model_copy(update={"as_of": None}) if isinstance(answer, Answer) else answer


def _hat(by: Actor) -> str:
    return f"{by.body}:{by.role.value}"
