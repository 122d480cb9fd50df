"""Each documented use of the compose file, read by Compose itself and started without containers.

A container is a process with the image's variables and those that Compose yields. A directory stands
for the volume, the bundled PostgreSQL for its image, and free loopback ports for the network.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
from contextlib import ExitStack, contextmanager
from pathlib import Path

import httpx2
import pytest

from api.opening import EXIT_FIX_FIRST
from ledger.journal.server.programs import Programs, account_for
from tests import server
from tests.operations.test_compose import FILE
from tests.operations.test_deploying import free_port

pytestmark = pytest.mark.slow
COMPOSE = [given] if (given := os.environ.get("THIDUA_COMPOSE")) else ["docker", "compose"]
IMAGE = (server.CLONE / "Dockerfile").read_text().partition("\nENV ")[2]
GUIDE = (server.CLONE / "docs/operator/installing.md").read_text().partition("## Vùng chứa")[2]
ONE, _, MANY = GUIDE.partition("**Nhiều sổ**")
USES = {
    "demo": re.findall(r"POSTGRES_PASSWORD=… (.*?) +#", FILE.read_text())[0],
    "one": f"THIDUA_ISSUER=urn:thidua:local\n{ONE}",
    "many": MANY,
}


@pytest.fixture
def folder():
    """A directory that PostgreSQL's account can write."""
    if not shutil.which(COMPOSE[0]) or subprocess.call([*COMPOSE, "version"]):
        pytest.skip("thiếu Docker Compose 2 trở lên; THIDUA_COMPOSE có thể nêu chương trình đó")
    with tempfile.TemporaryDirectory() as made:
        if account := account_for(Path(made, "cluster")):
            os.chown(made, account.uid, account.gid)
        yield Path(made)


@contextmanager
def database(folder, port, given):
    """Run PostgreSQL as its image does with these variables."""
    account, user = account_for(folder), given["POSTGRES_USER"]
    programs = Programs.locate(None, account, copies=folder).folder
    (folder / "password").write_text(password := given["POSTGRES_PASSWORD"])
    variables = {"PGDATA": "cluster", "PGPORT": str(port), "PGPASSWORD": password}

    def run(program, *words):
        uid = account and account.uid
        subprocess.run(
            [programs / program, *words], cwd=folder, env=variables, user=uid, check=True
        )

    more = given["POSTGRES_INITDB_ARGS"].split()
    run("initdb", "-N", "-U", user, "--pwfile=password", "--auth=scram-sha-256", *more)
    run("pg_ctl", "start", "-l", "log", "-o", "-F -h 127.0.0.1 -k ''")
    try:
        run("createdb", "-h", "127.0.0.1", "-U", user, given["POSTGRES_DB"])
        yield
    finally:
        run("pg_ctl", "stop", "-m", "immediate")


@pytest.mark.parametrize("use", USES)
@pytest.mark.rotates(only_pinned=True)
def test_compose_accepts_the_use_and_the_service_starts_with_what_it_yields(folder, use):
    text, port, postgres = re.sub(r"`.*?`", "", USES[use]), free_port(), free_port()
    variables = ["POSTGRES_PASSWORD='m@t/kh:au %'", *re.findall(r"THIDUA_\w+=\S+", text)]
    (folder / ".env").write_text("\n".join(variables))
    shutil.copy(FILE, folder)
    config = subprocess.check_output(
        [*COMPOSE, "config", "--format", "json"],
        cwd=folder, env={"PATH": os.environ["PATH"], "HOME": str(Path.home())}, text=True,
    )  # fmt: skip

    def here(written):
        written = written.replace("database:5432", f"127.0.0.1:{postgres}").replace("$$", "$")
        return written.replace("/var/lib/thidua", f"{folder}/volume").replace(":8000/", f":{port}/")

    (folder / "volume").mkdir()
    (folder / "saved").mkdir()
    services, image = json.loads(here(config))["services"], re.findall(r"(\w+)=(\S+)", here(IMAGE))
    ours = {"PATH": f"{Path(sys.executable).parent}:/bin", "HOST": "127.0.0.1", "PORT": str(port)}
    keys, ledger = (dict(image) | services[s]["environment"] | ours for s in ("keys", "ledger"))
    with ExitStack() as stack:
        for command in re.findall(r"docker compose ([^#\n]+)", text):
            if not command.startswith("up"):
                options, _, inside = here(command).partition(" ledger ")
                for mounted in re.findall(r"--volume /\S+:(\S+)", options):
                    inside = inside.replace(f"{mounted}/", f"{folder}/saved/")
                subprocess.run(["sh", "-c", inside], cwd=folder, env=ledger, check=True)
                continue
            stack.enter_context(database(folder, postgres, services["database"]["environment"]))
            subprocess.run(services["keys"]["command"], env=keys, check=True)
            serve = json.loads(IMAGE.partition("CMD ")[2])
            changed = ledger | {"PGPASSWORD": "khac"}
            refused = subprocess.run(
                serve, env=changed, capture_output=True, text=True, check=False, timeout=60
            )
            assert (refused.returncode, "DATABASE_URL" in refused.stderr) == (EXIT_FIX_FIRST, False)
            assert "POSTGRES_PASSWORD" in refused.stderr
            process = subprocess.Popen(serve, env=ledger, stdout=subprocess.PIPE, text=True)
            stack.callback(stack.enter_context(process).terminate)
            assert any(line.startswith("Sẵn sàng") for line in process.stdout)
        subprocess.run(services["ledger"]["healthcheck"]["test"][1:], env=ledger, check=True)
        host = {"Host": "ha-dong.thidua.tinh.example"} if use == "many" else {}
        answer = httpx2.get(f"http://127.0.0.1:{port}/readyz", headers=host, timeout=60)
        assert answer.status_code == 200, answer.text
    if use == "one":
        (saved,) = (folder / "saved").iterdir()
        with tarfile.open(saved) as archive:
            assert "keys/app.key" in archive.getnames()
        assert saved.stat().st_mode & 0o077 == 0
