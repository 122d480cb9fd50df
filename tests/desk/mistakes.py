"""A year that one clerk entered from papers, up to the Quyết định, and the way to correct it."""

from collections import defaultdict
from datetime import date

from ledger.kernel.events import standing
from tests.acts.conftest import HEAD_UNIT, STANDING, UNITS, A, Office, lines, with_office
from tests.conftest import built
from tests.pages.conftest import HTML
from tests.pages.reading import Read

B, UNSCORED = UNITS[3:5]
MINUTES = {"printed": "Biên bản số 3/BB ngày 05/12/2024", "sha256": "ab" * 32}


def mend(browser, position, query="form=1"):
    """Return the form that corrects an event."""
    return browser.read(f"/events/{position}/correction?{query}")


def as_typed(form):
    """Return what a browser would send of a form as it stands."""
    typed = defaultdict(list)
    for one in (node.attributes for node in form.all("input")):
        if one.get("type") not in {"file", "radio", "checkbox"} or "checked" in one:
            typed[one["name"]].append(one.get("value", ""))
    for area in form.all("textarea"):
        typed[area.attributes["name"]].append("\r\n".join("".join(area.children).splitlines()))
    for select in form.all("select"):
        chosen = [o.attributes["value"] for o in select.all("option") if "selected" in o.attributes]
        typed[select.attributes["name"]] += chosen[-1:] or [""]
    return typed


def resent(browser, page, changes=()):
    """Send a correction's form as a browser would, with a reason and some fields changed."""
    form = page.main.all("form", class_="slip")[-1]
    sent = as_typed(form) | {"corrects.reason": "gõ nhầm"} | dict(changes)
    return Read(browser.client.post(form.attributes["action"], data=sent, headers=HTML))


def step(office, stream, topic):
    """Return the first valid event of a stream whose topic has some words."""
    return next(r for r in standing(office.stand.journal.history(stream)) if topic in r.topic)


def with_clerks_year(postgres, empty):
    """Return the name of a template with that year. The first sheet on B's card is another's."""
    return built(postgres, with_office(postgres, empty), "with_clerks_year", _enter)


def _enter(stand):
    office = Office(stand)
    file = stand.ledger.keep_file(b"%PDF-1.7 signed", "application/pdf", by=STANDING, command="t")
    head = {"on_behalf_of": HEAD_UNIT, "source": MINUTES}

    def enter(act, day, **given):
        office.put(act, STANDING, date(2024, 12, day), season="2024", **given)

    def paper(kind):
        return {"printed": f"{kind} số 7/UBND", "issuer": "UBND", "file": file.sha256}

    letter = paper("Công văn") | {"date": "2024-11-05"}
    reprimand = {"code": "VB1", "kind": "PHE_BINH", "document": letter, "units": [A]}
    enter(
        "reprimand.forward",
        1,
        batch="2024-11",
        month="2024-11",
        documents=[reprimand],
        on_behalf_of="VP",
    )
    for unit, day in ((A, 2), (B, 1), (B, 2)):
        enter(
            "scorecard.submit",
            day,
            unit=unit,
            lines=lines(V_1=str(38 + day)),
            on_behalf_of=unit,
            document=paper("Báo cáo"),
        )
    enter("cluster.open-reviews", 4, cluster="C1", units=[A, B], **head)
    cut = {"criterion": "II.4", "points": "8", "seen": "20", "reason": "Thiếu:\nhai báo cáo"}
    enter("scorecard.adjust", 5, unit=A, documents=[paper("Kết luận")], **cut, **head)
    enter("cluster.complete-reviews", 7, cluster="C1", units=[A, B], **head)
    rating = {
        "level": "EXCELLENT",
        "status": "OFFICIAL",
        "rated_by": "Quận ủy",
        "as_of": "2024-11-30",
    }
    enter(
        "party-rating.record",
        8,
        organisation=f"DB-{A}",
        document=paper("Thông báo"),
        on_behalf_of="BTC",
        **rating,
    )
    held = {"kind": "PREPARATORY", "chair": HEAD_UNIT, "present": UNITS}
    enter("meeting.hold", 10, meeting="TB", cluster="C1", **held, **head)
    enter(
        "cluster.agree-scores",
        10,
        cluster="C1",
        meeting="TB",
        cards=[{"unit": A}, {"unit": B}],
        **head,
    )
    claim = {
        "kind": "SCORE",
        "unit": A,
        "criterion": "I.3",
        "reason": "chưa đúng",
        "source": MINUTES,
    }
    enter("dispute.raise", 11, cluster="C1", code="YK", on_behalf_of=A, **claim)
    enter("dispute.escalate", 12, dispute="YK", reason="chưa thống nhất", **head)
    effects = [{"unit": A, "criterion": "I.3", "points": "73", "seen": "75"}]
    enter(
        "dispute.decide",
        14,
        dispute="YK",
        effects=effects,
        reasons="Đã xem",
        other_matter=True,  # every paper here has the number of the reprimand
        document=paper("Nghị quyết"),
        on_behalf_of="HD",
    )
    enter("cluster.verify-scores", 16, cluster="C1", units=[A, B])
    enter(
        "award.decide",
        18,
        unit=A,
        outcome="GRANTED",
        level="CITY_FLAG",
        document=paper("Quyết định"),
        on_behalf_of="TP",
    )
