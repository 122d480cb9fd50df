"""Find the route of a request by the parts of its path, instead of trying every route in turn."""

from collections.abc import Iterable

from starlette.exceptions import HTTPException
from starlette.routing import BaseRoute, Match, Route, Router
from starlette.types import Receive, Scope, Send

from api.heavy_work import in_turn
from api.parameters import check_parameters

_ANY = "{}"

Node = dict[str, "Node"]


class FoundByPath:
    """Serves a router's routes; what it does not find is left to the router, which answers 404.

    Among several routes for a path, the one that was added first is served, as Starlette does.
    """

    def __init__(self, router: Router) -> None:
        """Take the router, which has all its routes by now."""
        self._otherwise = router.app
        self._first: Node = {}
        self._left: list[Route] = []
        self._ends: dict[int, list[tuple[int, Route]]] = {}
        for number, route in enumerate(router.routes):
            self._add(number, route)

    def _add(self, number: int, route: BaseRoute) -> None:
        if not isinstance(route, Route):
            return
        if ":" in route.path:  # a parameter with slashes in it
            self._left.append(route)
            return
        node = self._first
        for part in route.path.split("/"):
            node = node.setdefault(_ANY if "{" in part else part, {})
        self._ends.setdefault(id(node), []).append((number, route))

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Serve a request by its route."""
        if scope["type"] == "http":
            found = _reached([self._first], scope["path"].split("/"))
            routes = [end for node in found for end in self._ends.get(id(node), ())]
            allowed: set[str] = set()
            for _, route in sorted(routes, key=lambda end: end[0]):
                match, child = route.matches(scope)
                if match is Match.FULL:
                    scope.update(child)
                    check_parameters(route, scope)
                    await in_turn(route, scope, receive, send)
                    return
                if match is Match.PARTIAL:
                    allowed |= route.methods or set()
            if len(allowed) > 1:  # the router would name only the methods of the first route
                allowed |= {"HEAD"} if "GET" in allowed else set()
                raise HTTPException(405, headers={"Allow": ", ".join(sorted(allowed))})
            if left := next((r for r in self._left if r.matches(scope)[0] is Match.FULL), None):
                check_parameters(left, scope)
        await self._otherwise(scope, receive, send)


def _reached(nodes: Iterable[Node], parts: Iterable[str]) -> Iterable[Node]:
    """Return the nodes at which a path ends: each part is its own name, or a parameter."""
    for part in parts:
        nodes = [node[key] for node in nodes for key in {part, _ANY} if key in node]
    return nodes
