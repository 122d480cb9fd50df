"""An endpoint gets only a body that has passed our checks, however it reads that body."""

from typing import Annotated

import pytest
from fastapi import FastAPI, Form, Request
from pydantic import BaseModel
from starlette.testclient import TestClient

from api.bodies import StrictBodyRoute, limited_form
from ledger.kernel.json_input import JsonNumber


class Measure(BaseModel):
    points: object


@pytest.fixture
def client():
    app = FastAPI()
    app.router.route_class = StrictBodyRoute

    @app.post("/json")
    def is_exact(measure: Measure):
        return measure.points == JsonNumber("0.10")

    @app.post("/declared")
    def declared(name: Annotated[str, Form()]):
        return name

    @app.post("/entered")
    async def entered(request: Request):
        async with limited_form(request, 100) as form:
            return form["name"]

    return TestClient(app)


def test_an_endpoint_gets_the_json_that_was_read_strictly(client):
    headers = {"Content-Type": "application/json"}
    assert client.post("/json", content='{"points": 0.10}', headers=headers).json() is True


@pytest.mark.parametrize("path", ["/declared", "/entered"])
def test_a_form_holds_only_text(client, path):
    assert client.post(path, data={"name": "ab"}).json() == "ab"
    assert client.post(path, data={"name": "a\0b"}).status_code == 422
