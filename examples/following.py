"""A projection in a process of its own: each scorecard's total, kept in SQLite, over HTTP alone.

    THIDUA_TOKEN=… python examples/following.py http://127.0.0.1:8000 totals.db

It prints the totals whenever it has caught up, and waits for more. Kill it at any time: a page and
its resume token are stored in one transaction. A total is the plain sum of a card's lines. The
ledger's differs where it cuts or rescales that sum, or still awaits a reviewer's points; the feed
`standings` has that figure.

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
AWAY = {502, 503, 504}  # 502 and 504 come from a proxy whose service does not answer
TABLES = """
create table if not exists bookmark (resume text);
create table if not exists line (
    position int, topic text, card text, criterion text, cents int, counts int
);
create index if not exists line_position on line (position);
create index if not exists line_criterion on line (card, criterion);
-- The last self-score says which lines a card has. The council's points outlast later changes.
create view if not exists total as select card, sum((
    select cents from line where counts = 1 and card = sent.card and criterion = sent.criterion
    order by topic like '%.council-%' desc, position desc limit 1
)) as cents from line as sent where position in (
    select max(position) from line where counts = 1 and topic like '%.self-score-%' group by card
) group by card;
"""


def apply(event: dict[str, Any]) -> None:
    """Store the lines that an event sets, or mark those that it voids or restores."""
    if event["topic"] in TOPICS:
        for line in event["facts"].get("lines", [event["facts"]]):
            cents = round(100 * float(line.get("after") or line["points"]))
            row = event["position"], event["topic"], event["stream"], line["criterion"], cents
            db.execute("insert into line values (?, ?, ?, ?, ?, 0)", row)
    effect = event["effect"]
    db.execute("update line set counts = counts + :counts where position = :position", effect)


address, file = sys.argv[1:]
db = sqlite3.connect(file)
db.executescript(TABLES)
headers = {"Authorization": f"Bearer {os.environ['THIDUA_TOKEN']}", "Prefer": "handling=strict"}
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
        db.executescript("begin; delete from line; delete from bookmark; commit")
    elif not answer.is_success:
        is_problem = answer.headers.get("Content-Type", "").startswith("application/problem+json")
        sys.exit(f"{answer.status_code}: {answer.json()['detail'] if is_problem else answer.text}")
    else:
        page = answer.json()
        with db:
            for event in page["events"]:
                apply(event)
            db.execute("replace into bookmark (rowid, resume) values (1, ?)", [page["resume"]])
        if page["next"] is None and (page["events"] or not wait):
            totals = dict(db.execute("select card, printf('%.2f', cents / 100.0) from total"))
            print(json.dumps({"position": page["as_of"]["position"], "totals": totals}), flush=True)
        wait = 0 if page["next"] else 20
    time.sleep(pause)
