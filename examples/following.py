"""A projection in a process of its own: each scorecard's total, kept in SQLite, over HTTP alone.

    THIDUA_TOKEN=… python examples/following.py http://127.0.0.1:8000 totals.db

It prints the totals whenever it has caught up, and waits for more. Kill it at any time: a page and
its resume token are stored in one transaction. A total is the plain sum of a card's lines, with the
differences of figures that a document states for a whole group. The ledger's differs where it cuts
or rescales that sum, or still awaits a reviewer's points; the feed `standings` has that figure.

While the service is away it asks again. Any other refusal, such as 423 for a damaged event, stops
it with the server's message; its copy and its token stay, so it goes on from there when restarted.
"""

import json
import os
import sqlite3
import ssl
import sys
import time
from typing import Any

import httpx2

TOPICS = [
    f"scorecard.{name}.v1"
    for name in (
        "self-score-submitted", "criterion-scored", "criterion-adjusted", "line-recomputed",
        "reprimand-applied", "reprimand-reversed", "council-score-determined",
    )
]  # fmt: skip
TOTAL = "TONG-DIEM"
AWAY = {502, 503, 504}  # 502 and 504 come from a proxy whose service does not answer
TABLES = """
create table if not exists bookmark (resume text);
create table if not exists line (
    position int, place int, topic text, card text, criterion text, covers text, cents int,
    counts int
);
create index if not exists line_position on line (position);
create index if not exists line_card on line (card);
create table if not exists total (card text primary key, cents int);
"""


def apply(event: dict[str, Any]) -> set[str]:
    """Store the lines that an event sets, or mark those that it voids; return their cards."""
    if event["topic"] in TOPICS:
        # A correction or a late paper counts where it belongs, not where it was recorded.
        place = (event.get("corrects") or {}).get("stands_at") or event.get("inserted_at")
        where = event["position"], place or event["position"], event["topic"], event["stream"]
        for line in event["facts"].get("lines", [event["facts"]]):
            cents = round(100 * float(line.get("after") or line["points"]))
            figure = line["criterion"], json.dumps(line.get("covers", [])), cents
            db.execute("insert into line values (?, ?, ?, ?, ?, ?, ?, 0)", (*where, *figure))
    effect = event["effect"]
    db.execute("update line set counts = counts + :counts where position = :position", effect)
    cards = db.execute("select card from line where position = :position", effect)
    return {card for (card,) in cards}


def add_up(card: str) -> None:
    """Store a card's total, from the lines that count, in their order."""
    points: dict[str, int] = {}
    council: dict[str, int] = {}  # the council's points outlast later changes by others
    rests: dict[str, tuple[set[str], int]] = {}  # by group: its criteria, and its difference
    sent = 0
    for position, topic, code, covers, cents in db.execute(
        "select position, topic, criterion, covers, cents from line"
        " where card = ? and counts = 1 order by place, position, rowid",
        [card],
    ).fetchall():
        if "self-score" in topic and position != sent:  # it says which lines the card has
            sent, points, rests = position, {}, {}
        if below := {*json.loads(covers)}:  # the figure of a whole group, or the total
            inner = (
                rest
                for group, (its, rest) in rests.items()
                if group not in {code, TOTAL} and its <= below
            )
            summed = sum(council.get(c, points[c]) for c in below & points.keys()) + sum(inner)
            rests[code] = below, cents - summed
        elif "council" in topic:
            council[code] = cents
        elif position == sent or code in points:
            points[code] = cents
    total = sum(council.get(c, points[c]) for c in points) + sum(n for _, n in rests.values())
    db.execute("delete from total where card = ?", [card])
    db.executemany("insert into total values (?, ?)", [(card, total)] if sent else [])


address, file = sys.argv[1:]
db = sqlite3.connect(file)
db.executescript(TABLES)
headers = {"Authorization": f"Bearer {os.environ['THIDUA_TOKEN']}"}
trusted = ssl.create_default_context()  # the system's authorities, or those in SSL_CERT_FILE
http = httpx2.Client(base_url=address, headers=headers, timeout=60, verify=trusted, trust_env=False)
wait = 0
while True:
    asked: dict[str, Any] = {"topic": TOPICS, "facts": True, "limit": 1000, "wait": wait}
    asked |= dict(db.execute("select 'resume', resume from bookmark"))
    try:
        answer = http.get("/v1/events", params=asked)
    except httpx2.TransportError as error:  # the service is restarting
        print(f"{error!r}; asking again", file=sys.stderr)
        time.sleep(1)
        continue
    pause = int(answer.headers.get("Retry-After", 0))
    if answer.status_code in AWAY:
        print(f"{answer.status_code}; asking again", file=sys.stderr)
        pause = max(pause, 1)
    elif answer.status_code == httpx2.codes.CONFLICT:  # the ledger was restored from a backup
        db.executescript("begin; delete from line; delete from total; delete from bookmark; commit")
    elif not answer.is_success:
        is_problem = answer.headers.get("Content-Type", "").startswith("application/problem+json")
        sys.exit(f"{answer.status_code}: {answer.json()['detail'] if is_problem else answer.text}")
    else:
        page = answer.json()
        with db:
            for card in {card for event in page["events"] for card in apply(event)}:
                add_up(card)
            db.execute("replace into bookmark (rowid, resume) values (1, ?)", [page["resume"]])
        if page["next"] is None and (page["events"] or not wait):
            totals = dict(db.execute("select card, printf('%.2f', cents / 100.0) from total"))
            print(json.dumps({"position": page["as_of"]["position"], "totals": totals}), flush=True)
        wait = 0 if page["next"] else 20
    time.sleep(pause)
