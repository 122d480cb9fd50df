"""An official who presses what is offered, and types only where a form says that it must be."""

import re
from collections import defaultdict
from collections.abc import Iterator

from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.kernel.values import viet_day
from tests.pages.conftest import HTML
from tests.pages.reading import Node, Read

_CONTROLS = {"input", "textarea", "select"}
_TICKED = {"radio", "checkbox"}
_FIGURES = re.compile(r"\w+\.\d+\.(points|measured|key|outcome|in_favour|number)")
"""The cells of a table that is required as a whole."""
_SIGNED = ("da-ky.txt", b"signed", "text/plain")


class OfferError(Exception):
    """What was offered did not work."""


def controls(node: Node) -> list[Node]:
    found = [node] if node.tag in _CONTROLS else node.find(lambda n: n.tag in _CONTROLS)
    return [n for n in found if "name" in n.attributes and "disabled" not in n.attributes]


def rendered(node: Node) -> dict[str, list]:
    """Return what a browser sends of a form, or of a part, that nobody has touched."""
    sent = defaultdict(list)
    for one in controls(node):
        given = one.attributes
        if one.tag == "select":
            options = [option.attributes for option in one.all("option")]
            first = [] if "multiple" in given else options[:1]
            chosen = [option for option in options if "selected" in option] or first
            sent[given["name"]] += [option["value"] for option in chosen]
        elif one.tag == "textarea":
            sent[given["name"]].append("".join(one.children))
        elif given.get("type") not in {"file", *_TICKED} or "checked" in given:
            sent[given["name"]].append(given.get("value", ""))
    return dict(sent)


def forms_in(page: Read, act: str = "") -> list[Node]:
    forms = page.main.all("form", method="post")
    return [form for form in forms if f"/acts/{act}" in form.attributes.get("action", "")]


class Official:
    """Somebody who is signed in."""

    def __init__(self, app, person: str) -> None:
        self.ledger, self.client = app.state.ledger, TestClient(app, headers=HTML)
        self.client.cookies.set("thidua-session", sessions.begin(self.ledger, person))

    def open(self, path: str, **asked) -> Read:
        response = self.client.get(path, params=asked or None)
        if response.status_code != 200:
            raise OfferError(f"{response.status_code}: {Read(response).main.text[:300]}")
        return Read(response)

    def tasks(self, path: str) -> Iterator[str]:
        """Yield the forms and hearings that the lists of work on a page lead to."""
        main = self.open(path).main
        for listed in (*main.all(class_="urgent"), *main.all(class_="work")):
            links = (a.attributes["href"] for a in listed.all("a"))
            yield from (a for a in links if re.search("/acts/|/hearing", a))

    def follow(self, path: str) -> None:
        """Take a task up to the page that would record it, and leave no draft."""
        page = self.open(path)
        while asking := page.main.all("form", method="get", class_="slip"):
            if not asking[0].all("button"):
                break
            sent = rendered(asking[0])
            empty = [
                one for one in asking[0].all("select") if not any(sent[one.attributes["name"]])
            ]
            sent |= {one.attributes["name"]: self._typed(one) for one in empty}
            before, page = page, self.open(asking[0].attributes["action"], **sent)
            if before.main.text == page.main.text:
                raise OfferError(f"asked again: {page.main.text[:300]}")
        if tables := [f for f in page.main.all("form") if f.all("table", class_="typed")]:
            sent = rendered(tables[0])  # the clerk's table is read like a file
            sent["source.printed"] = self._typed(tables[0].one("input", name="source.printed"))
            page = Read(self.client.post(tables[0].attributes["action"], data=sent))
            if page.response.status_code != 200 or page.main.all(class_="faults"):
                raise OfferError(page.main.text[:400])
        elif forms := forms_in(page):
            self.give_up(self.send(page, forms[0]))
        else:
            raise OfferError(f"no form: {page.main.text[:300]}")

    def send(self, page: Read, form: Node, chosen=()) -> Read:
        """Send a form until it is checked; in between, fill in the required fields that it misses."""
        action, typed = form.attributes["action"], dict(chosen)
        for _ in range(5):
            sent = rendered(form) | typed
            files = {name: sent.pop(name) for name in typed if typed[name] is _SIGNED}
            page = Read(self.client.post(action, data=sent | {"_do": "check"}, files=files or None))
            if page.main.all("form", id="recording"):
                return page
            again = [one for one in forms_in(page) if one.attributes["action"] == action]
            if not again or not (typed := dict(self._missed(page, form := again[0]))):
                break
        self.give_up(page)
        raise OfferError([*page.main.all(class_="faults"), page.main][0].text[:400])

    def record(self, checked: Read) -> Read:
        form = checked.main.one("form", id="recording")
        ticks = {one.attributes["name"]: "1" for one in form.all("input", required="")}
        response = self.client.post(form.attributes["action"], data=rendered(form) | ticks)
        if not response.url.path.endswith("/receipt"):
            raise OfferError(Read(response).main.text[:400])
        return Read(response)

    def give_up(self, page: Read) -> None:
        if draft := re.search(
            r"/desk/[^/\"]+/forms/\w{16}", f"{page.response.url} {page.response.text}"
        ):
            self.client.post(f"{draft[0]}/removal", follow_redirects=False)

    def _missed(self, page: Read, form: Node) -> Iterator[tuple[str, object]]:
        sent = rendered(form)
        if re.search("chưa điền dòng nào|phải nêu ít nhất", page.main.text):
            for one in controls(form):
                name = one.attributes["name"]
                if _FIGURES.fullmatch(name) and not any(sent.get(name, ())):
                    yield name, self._typed(one)
        faults = (one.attributes.get("id", "") for one in form.all(class_="fault"))
        for name in dict.fromkeys(fault.rpartition("-fault")[0] for fault in faults):
            for field in form.all(id=name)[:1]:
                label = [*form.all("label", **{"for": name}), *field.all("legend")][:1]
                shown = [c for c in controls(field) if c.attributes.get("type") != "hidden"]
                lines = [c for c in shown if c.attributes["name"].endswith(".printed")]
                if label and "(nếu có)" in label[0].text:
                    continue
                for one in (lines or shown)[:1]:
                    if not any(sent.get(one.attributes["name"], ())):
                        yield one.attributes["name"], self._typed(one)
                    elif lines and shown[0].attributes.get("type") == "file":
                        yield shown[0].attributes["name"], _SIGNED

    def _typed(self, control: Node) -> object:
        """Return the first choice, or something of the kind that a field asks for."""
        given, today = control.attributes, viet_day(self.ledger.today())
        if control.tag == "select":
            if not (
                codes := [*filter(None, (o.attributes["value"] for o in control.all("option")))]
            ):
                raise OfferError(f"nothing to choose for {given['name']}")
            return codes[0]
        if given.get("type") in _TICKED:
            return given["value"]
        if given.get("type") == "file":
            return _SIGNED
        if given["name"].endswith(".printed"):
            return f"Văn bản số 987/VB-TĐ ngày {today}"
        if given.get("inputmode") == "decimal":
            return "0"
        days = {"ngày/tháng/năm": today, "tháng/năm": today[3:]}
        return days.get(given.get("placeholder", ""), "Theo hồ sơ")
