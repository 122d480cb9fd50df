"""Which parts of a request wait for a thread: there are few of them, and a crowd shares them."""

from inspect import iscoroutinefunction

from fastapi.routing import APIRoute


def depended_on(dependant):
    for one in dependant.dependencies:
        yield one.call
        yield from depended_on(one)


def test_a_request_takes_a_thread_only_to_ask_the_ledger(visit):
    """FastAPI gives each dependency that is no coroutine to a thread, and waits until one is free."""
    found = {
        call
        for route in visit.app.routes
        if isinstance(route, APIRoute)
        for call in depended_on(route.dependant)
    }
    threads = {call.__name__ for call in found if not iscoroutinefunction(call)}
    assert threads == {"_hat", "_inspector", "_readable_file", "_seer"}
