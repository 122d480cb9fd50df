"""What schema `reports` holds, and what it should hold."""

import json
from uuid import uuid4

import psycopg
from psycopg.sql import SQL

from ledger.exports.reporting.layout import FEED_TABLES
from ledger.questions.reporting.feeds import FEEDS, whole_feed

LOG = "thidua.example.vn/thu"


def ask(address, query, *given):
    with psycopg.connect(address, autocommit=True) as connection:
        cursor = connection.execute(query, given or None)
        return cursor.fetchall() if cursor.description else None


def copied(address, log=LOG):
    """The rows of a log in the tables, written as the feeds write them."""
    tables = {}
    for table in FEED_TABLES:
        query = SQL("select (to_jsonb(t) - 'log')::text from {} t where log = %s")
        rows = ask(address, query.format(table.identifier), log)
        tables[table.name] = {frozenset(json.loads(r, parse_float=str).items()) for (r,) in rows}
    return tables


def fed(ledger, as_of=None):
    tables = {}
    for table in FEED_TABLES:
        with whole_feed(ledger, table.name, as_of=as_of) as whole:
            rows = (row for row in whole.rows if not FEEDS[table.name].is_deleted(row))
            tables[table.name] = {
                frozenset((n, row[n]) for n in table.column_names[1:]) for row in rows
            }
    return tables


def role():
    return f"r_{uuid4().hex}"
