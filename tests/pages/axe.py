"""What axe finds on a page in a real browser."""

from pathlib import Path

_SOURCE = Path(__file__).parent / "vendor" / "axe.min.js"
_RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"]


def violations(page) -> list[tuple[str, str, list[str]]]:
    """Return each violation with its impact and the elements concerned.

    The page is read from its end, where the bar with the buttons lies over nothing else.
    """
    if not page.evaluate("'axe' in window"):
        page.evaluate(_SOURCE.read_text())
    page.evaluate("scrollTo(0, document.body.scrollHeight)")
    asked = {"runOnly": {"type": "tag", "values": _RULES}, "resultTypes": ["violations"]}
    run = "async asked => (await axe.run(document, asked)).violations"
    found = page.evaluate(run, asked)
    if any(v["id"] == "target-size" for v in found) and page.locator(".who[open]").count():
        # The open menu lies over the page and may half cover a link: judge sizes of each alone.
        sizes = {**asked, "runOnly": ["target-size"]}
        found = [v for v in found if v["id"] != "target-size"]
        found += page.evaluate("asked => axe.run('.who', asked)", sizes)["violations"]
        page.evaluate("document.querySelector('.who').open = false")
        found += page.evaluate(run, sizes)
        page.evaluate("document.querySelector('.who').open = true")
    return [(v["id"], v["impact"], [n["html"][:200] for n in v["nodes"]][:3]) for v in found]
