"""Somebody who works by links, buttons and offered choices, without a browser."""

from urllib.parse import urljoin

from starlette.testclient import TestClient

from tests.pages.conftest import HTML
from tests.pages.reading import Node, Read


class Clerk:
    """Reads one page at a time, and sends only what its forms offer."""

    def __init__(self, client: TestClient) -> None:
        self.client = client

    def _arrive(self, response) -> str:
        self.page = Read(response)
        assert response.status_code == 200, self.page.main.text
        return self.page.main.text.removeprefix(self.page.context.text).lstrip()

    def open(self, path: str, *links: str) -> str:
        text = self._arrive(self.client.get(path, headers=HTML))
        return self.click(*links) if links else text

    def address(self, link: str) -> str:
        found = [a for a in self.page.root.all("a") if a.text.startswith(link)]
        assert found, f"no «{link}» in {self.page.main.text}"
        return min(found, key=lambda a: a.text != link).attributes["href"]

    def click(self, link: str, *more: str) -> str:
        return self.open(self.address(link), *more)

    def named(self, ending: str) -> list[str]:
        names = (field.attributes.get("name", "") for field in self.page.main.find(_is_field))
        return [*dict.fromkeys(name for name in names if name.endswith(ending))]

    def press(self, label: str, typed: dict | None = None) -> str:
        """Press the last button that begins so; a list is chosen from by its words."""
        *_, (form, button) = (
            (form, button)
            for form in self.page.main.all("form")
            for button in form.all("button")
            if button.text.startswith(label)
        )
        fields = list(form.find(_is_field))
        data: dict[str, list[str]] = {}
        for field in fields:
            data.setdefault(field.attributes["name"], []).extend(value_of(field))
        for name, value in (typed or {}).items():
            options = [o for f in fields if f.attributes["name"] == name for o in f.all("option")]
            assert name in data, name
            data[name] = []
            for one in value if isinstance(value, list) else [value]:
                chosen = [o.attributes["value"] for o in options if o.text.startswith(one)]
                assert chosen or not options, (name, one)
                data[name] += chosen[:1] or [one]
        if "name" in button.attributes:
            data[button.attributes["name"]] = [button.attributes["value"]]
        to = urljoin(str(self.page.response.url), form.attributes.get("action", ""))
        if form.attributes.get("method", "get") == "get":
            return self._arrive(self.client.get(to, params=data, headers=HTML))
        return self._arrive(self.client.post(to, data=data, headers=HTML))

    def record(self, typed: dict | None = None) -> str:
        """Check a form and record it; return what the check said."""
        checked = self.press("Kiểm tra", typed)
        assert checked.startswith("Kiểm tra trước khi ghi"), checked
        assert self.press("Ghi vào sổ").startswith("Đã ghi vào sổ")
        return checked


def _is_field(node: Node) -> bool:
    return node.tag in {"input", "select", "textarea"}


def value_of(field: Node) -> list[str]:
    given = field.attributes
    if given.get("type") in {"checkbox", "radio", "file"} and "checked" not in given:
        return []
    if options := field.all("option"):
        return [
            next((o for o in options if "selected" in o.attributes), options[0]).attributes["value"]
        ]
    return ["".join(field.children) if field.tag == "textarea" else given.get("value", "")]
