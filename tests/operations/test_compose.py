"""The compose file is valid by its schema, opens nothing to the network, and asks for secrets."""

import json
import re
import subprocess
import sys

import yaml

from ledger.settings import Settings
from tests.server import CLONE

FILE = CLONE / "docker-compose.yml"
COMPOSE = yaml.safe_load(FILE.read_text())
SERVICES = COMPOSE["services"]


def test_the_file_is_valid_by_the_compose_schema():
    said = subprocess.run(
        [
            *(sys.executable, "-m", "check_jsonschema", "--output-format", "json"),
            *("--builtin-schema", "vendor.compose-spec", str(FILE)),
        ],
        capture_output=True,
        text=True,
        check=False,
    )
    assert json.loads(said.stdout)["status"] == "ok"


def test_ports_are_published_on_the_loopback_address_only():
    published = [port for service in SERVICES.values() for port in service.get("ports", [])]
    assert published == ["127.0.0.1:${PORT:-8000}:8000"]


def test_postgres_18_keeps_its_data_where_its_image_wants_the_volume():
    assert SERVICES["database"]["image"] == "postgres:18"
    assert SERVICES["database"]["volumes"] == ["database:/var/lib/postgresql"]


def test_no_password_and_no_issuer_has_a_default():
    database, ledger = SERVICES["database"]["environment"], SERVICES["ledger"]["environment"]
    assert database["POSTGRES_PASSWORD"].startswith("${POSTGRES_PASSWORD:?")
    assert ledger["PGPASSWORD"].startswith("${POSTGRES_PASSWORD:?")
    assert ledger["THIDUA_ISSUER"].startswith("${THIDUA_ISSUER:?")
    assert ledger["THIDUA_DEMO"] == "${THIDUA_DEMO:-}"


def test_every_service_says_whether_it_is_well():
    lasting = [service for service in SERVICES.values() if service["restart"] != "no"]
    assert all(service["healthcheck"]["test"][0] == "CMD" for service in lasting)
    awaited = SERVICES["ledger"]["depends_on"]["database"]["condition"]
    assert awaited == "service_healthy"


def test_every_setting_reaches_the_service():
    """But for those that the image or the file itself sets."""
    passed = {*SERVICES["ledger"]["environment"]}
    own = {"HOST", "PORT", "THIDUA_DATA", "THIDUA_PG_BIN", "THIDUA_KEYS"}
    own |= {"NOTIFY_SOCKET", "WATCHDOG_USEC"}  # set by systemd
    in_files = {"THIDUA_APP_KEY", "THIDUA_LOG_KEY", "THIDUA_WITNESS_KEY"}
    known = {field.validation_alias for field in Settings.model_fields.values()}
    assert known - own - in_files <= passed


def test_without_keys_nothing_is_started_again_and_again(tmp_path):
    keys = SERVICES["keys"]
    assert keys["restart"] == "no"
    awaited = SERVICES["ledger"]["depends_on"]["keys"]["condition"]
    assert awaited == "service_completed_successfully"
    data = tmp_path / "keys"
    data.mkdir()
    words = [
        w.replace("$$", "$").replace("/var/lib/thidua", str(tmp_path)) for w in keys["command"]
    ]

    def status(**environment):
        said = subprocess.run(words, env=environment, capture_output=True, text=True, check=False)
        return said.returncode, said.stdout.partition(".")[0]

    assert status(THIDUA_DEMO="") == (1, "Thiếu khóa ký")
    assert status(THIDUA_DEMO="1") == (0, "")
    (data / "app.key").write_text("khóa")
    assert status(THIDUA_DEMO="") == (0, "")


def test_the_image_is_built_once_and_never_fetched_from_a_registry():
    built = [service["image"] for service in SERVICES.values() if "build" in service]
    assert built == [SERVICES["keys"]["image"]]
    assert SERVICES["keys"]["pull_policy"] == "never"


def test_up_builds_the_image_anew():
    assert SERVICES["ledger"]["pull_policy"] == "build"


def test_git_ignores_the_file_with_the_password():
    assert ".env" in (CLONE / ".gitignore").read_text().splitlines()


def test_certificates_and_key_sets_have_a_place():
    assert "${THIDUA_FILES:-./files}:/etc/thidua:ro" in SERVICES["ledger"]["volumes"]


def test_no_documented_command_keeps_an_output_that_compose_writes_to():
    """`run` and `up` print the build's progress there, and a terminal changes the bytes of `exec`."""
    folders = ("docs", "scripts", "examples")
    files = [FILE, *CLONE.glob("*.md"), *(f for name in folders for f in (CLONE / name).rglob("*"))]
    text = "\n".join(file.read_text("utf-8", "replace") for file in files if file.is_file())
    commands = re.findall(r"(?:\$\()?docker[ -]compose [^`\n]*", text.replace("\\\n", " "))
    kept = [command for command in commands if re.search(r"^\$\(|[>|]", command)]
    assert kept
    assert [command for command in kept if "compose exec -T " not in command] == []
