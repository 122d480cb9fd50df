"""The places where an operator learns how the service is.

Each takes a fault, or None for «all is well», and returns whether it says that, and what it said.
"""

import re
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import NamedTuple

import httpx2

from ledger.operations.health import ServicePart
from ledger.operations.hosting.operator_tasks import REMEDIES
from tests.operations.breakage.installation import LIMIT_SECONDS
from tests.pages.reading import Read

REQUESTS = 4
"""So many are sent at once and must all get the right answer, since either worker may answer."""
_ROUTINE = {"BACKUP_DUE", "VERIFICATION_DUE", "KEYS_UNSAVED"}
_INCIDENT = re.compile(r"^\S+ (sự cố|đã hết), ((?:sổ (?:an|binh): )?[^:;\n]+)", re.MULTILINE)


class Fault(NamedTuple):
    part: ServicePart
    cause: str
    ledgers: tuple[str, ...]
    hangs: bool


def readiness(installation, name, fault):
    answer = installation.get(name, "/readyz")
    body = answer.json() if "json" in answer.headers.get("content-type", "") else {}
    if fault is None or (name and name not in fault.ledgers):
        right = (answer.status_code, body) == (200, {"status": "ok"})
    elif "unwell" in body:
        right = any(entry["part"] == fault.part.code and entry["says"] for entry in body["unwell"])
    else:  # one of many ledgers, which this worker cannot open
        right = bool(name) and answer.status_code == 503
    return right, f"{answer.status_code} {answer.text}"


def metrics(installation, fault):
    answer = installation.get("", "/metrics")
    parts = re.findall(r'^thidua_part_up\{part="(\w+)"\} (\S+)', answer.text, re.MULTILINE)
    down = [part for part, up in parts if not float(up)]
    right = fault.part.code in down if fault else parts and not down
    return right, f"{answer.status_code}, of {len(parts)} parts these are down: {down}"


def log_status(installation, fault):
    ledger = ("--ledger", installation.names[0]) if installation.many else ()
    return _command(installation.thidua(*ledger, "log", "status"), fault, {2})


def ledgers_list(installation, fault):
    return _command(installation.thidua("ledgers", "list"), fault, range(1, 256))


def _command(done, fault, failures):
    status, said = done.returncode, done.stdout + done.stderr
    right = status in failures and fault.cause in said if fault else status == 0
    return right and "Traceback" not in said, f"exit {status}: {said}"


def operator_page(installation, fault):
    answer = installation.get("", "/")
    if answer.status_code != 200:
        return _register_hangs(answer, fault)
    chores = [item.text for item in Read(answer).main.all("li") if item.all("h2")]
    text = " ".join(c for c in chores if not any(REMEDIES[kind].says in c for kind in _ROUTINE))
    return REMEDIES["FAULTY"].says in text and fault.cause in text if fault else not text, text


def operator_json(installation, fault):
    answer = installation.get("", "/ledgers.json")
    if answer.status_code != 200:
        return _register_hangs(answer, fault)
    needs = {
        row["name"]: [need for need in row["needs"] if need["kind"] not in _ROUTINE]
        for row in answer.json()["ledgers"]
    }
    right = needs.keys() == set(installation.names) and all(
        any(need["kind"] == "FAULTY" and fault.cause in need["says"] for need in needs[name])
        if fault and name in fault.ledgers
        else not needs[name]
        for name in needs
    )
    return right, str(needs)


def _register_hangs(answer, fault):
    right = fault and fault.hangs and answer.status_code == 503 and fault.cause in answer.text
    return right, f"{answer.status_code} {answer.text}"


def incident_lines(installation, start, fault):
    """Read what the service has printed from the character `start` on."""
    said = installation.service.said()[start:]
    last = {name: kind for kind, name in _INCIDENT.findall(said)}
    lasting = {name for name, kind in last.items() if kind == "sự cố"}
    if fault is None:
        return not lasting, f"not ended: {sorted(lasting)}"
    line = rf"sự cố, ((?:sổ (?:{'|'.join(fault.ledgers)}): )?{fault.part.value}): .*{fault.cause}"
    return lasting & set(re.findall(line, said)), f"not ended: {sorted(lasting)}"


def _places(installation, start):
    """Return the places of the service and the commands that this installation has, by name."""
    served = {
        f"/readyz {name}".strip(): partial(readiness, installation, name)
        for name in ("", *installation.names)
    }
    served["/metrics"] = partial(metrics, installation)
    served["incident lines"] = partial(incident_lines, installation, start)
    commands = {"log status": partial(log_status, installation)}
    if installation.many:
        served["operator's page"] = partial(operator_page, installation)
        served["/ledgers.json"] = partial(operator_json, installation)
        commands["ledgers list"] = partial(ledgers_list, installation)
    return served, commands


def disagreeing(installation, start, fault):
    """Return the places that do not say so within the limit, or take it back; print what all said."""
    served, commands = _places(installation, start)
    places, began = served | commands, time.monotonic()

    def ask(name):
        try:
            return places[name](fault)
        except (httpx2.TransportError, subprocess.TimeoutExpired) as silence:
            return False, f"no answer: {type(silence).__name__}"

    def wait_for(name):
        copies = [name] * (REQUESTS if name in served else 1)
        while True:
            right, said = min(pool.map(ask, copies), key=lambda answer: bool(answer[0]))
            seconds = time.monotonic() - began
            if right or seconds > LIMIT_SECONDS:
                return seconds <= LIMIT_SECONDS, f"after {seconds:.0f} s: {said}"
            time.sleep(1)

    with ThreadPoolExecutor(len(places) * (1 + REQUESTS)) as pool:
        answers = dict(zip(places, pool.map(wait_for, places), strict=True))
        agreed = [name for name in served if answers[name][0]]
        for name, (right, said) in zip(agreed, pool.map(ask, agreed), strict=True):
            if not right:  # it must agree again within the same limit
                in_time, again = wait_for(name)
                answers[name] = in_time, f"{again} (in between: {said})"
    sys.stdout.write(f"\nExpected: {fault or 'all is well'}\n")
    sys.stdout.writelines(
        f"  {'right' if right else 'WRONG'} {name}, {' '.join(said.split())}\n"
        for name, (right, said) in answers.items()
    )
    return [name for name, (right, _) in answers.items() if not right]
