"""What a programmer tries first on the demo of `make run`: snippets, explorer, a generated client.

The snippets of the guides to verifying, reporting, installing and season files have tests of their own.
"""

import json
import re
import shlex
import subprocess
import sys
from pathlib import Path

import httpx2
import pytest

from api.sign_in.demo_issuer import demo_issuer
from api.sign_in.guard import CONTENT_SECURITY_POLICY
from ledger import cli
from tests import server
from tests.cli.readme import OF_DEMO, is_shown, readme_sessions
from tests.interop.guide import API_ON_DEMO, JUDGES
from tests.interop.office import THIDUA, office
from tests.pages.test_browser import browser
from tests.preloaded import PYTHON

__all__ = ["browser"]

pytestmark = pytest.mark.slow

PAGES = {
    str(page.relative_to(server.CLONE)): page.read_text("utf-8")
    for pattern in (
        "README.md",
        "docs/*.md",
        "docs/inspector/*",
        "docs/office/*",
        "docs/programmer/*",
    )
    for page in sorted(server.CLONE.glob(pattern))
}
ALL = "\n".join(PAGES.values())


def blocks(page, language):
    return re.findall(rf"(?s)```{language}\n(.*?)```", PAGES[page])


@pytest.fixture(scope="module")
def demo():
    with office() as serving:
        serving.first_checkpoint()
        yield serving


@pytest.fixture
def token(demo):
    return demo_issuer(demo.data, "thidua-ledger").issue("p-pa")


@pytest.fixture
def run(demo, tmp_path):
    """Run a program beside the demo, in an empty folder; what it prints."""

    def ran(*words, **more):
        done = subprocess.run(
            words,
            cwd=tmp_path,
            env=demo.environment | more,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stdout[-2000:] + done.stderr
        return done.stdout

    return ran


@pytest.fixture
def thidua(demo, tmp_path, monkeypatch, capsys):
    monkeypatch.setenv("THIDUA_DATA", str(demo.data))
    monkeypatch.chdir(tmp_path)

    def ran(command):
        monkeypatch.setattr(sys, "argv", shlex.split(command))
        with pytest.raises(SystemExit) as ended:
            cli.main()
        printed = capsys.readouterr()
        assert not ended.value.code, (command, printed)
        return printed.out

    return ran


def test_the_readme_shows_what_its_three_uses_print_on_a_terminal(thidua, monkeypatch):
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    monkeypatch.setenv("COLUMNS", "100")
    sessions = readme_sessions(OF_DEMO)
    assert len(sessions) == 4
    for words, shown in sessions:
        assert is_shown(shown, printed := thidua(shlex.join(["thidua", *words]))), printed[:3000]


def test_every_command_that_names_something_of_the_demo_runs(thidua, tmp_path):
    (tmp_path / "gia-dinh.json").write_text(*blocks("docs/inspector/inspecting.md", "json"))
    named = re.findall(r"`(thidua (?!init )[^`]+)`", ALL)  # `init` needs an empty ledger
    commands = [
        c for c in named if re.search(r" (2024|PA|CUM-06|120|gia-dinh|vi-du|check quy-che)\b", c)
    ]
    commands += re.findall(r"bin/(thidua (?!check)[\w. -]+)", OF_DEMO)
    assert len(commands) > 25
    for command in dict.fromkeys(commands):
        assert thidua(command.replace("--as …", "--as p-pa:PA:MEMBER")), command


def test_every_address_that_names_something_of_the_demo_answers(demo, token):
    addresses = {*re.findall(r"`(?:GET )?(/v1/[^`{…]*(?:2024|PA)[^`{…]*)`", ALL)}
    with httpx2.Client(
        base_url=demo.address, headers={"Authorization": f"Bearer {token}"}, timeout=60
    ) as client:
        assert [address for address in addresses if client.get(address).is_error] == []
    assert len(addresses) > 10


def test_the_python_of_the_page_runs_and_records_once_when_run_twice(
    run, postgres, thidua, monkeypatch
):
    act, state, projection, follower = blocks("docs/python.md", "python")
    with server.database(postgres) as team:
        head = int(run(sys.executable, "-c", projection, TEAM_URL=team))
        assert run(PYTHON, "-c", act * 2).splitlines() == ["p-pc 63.50 60.00", "860.50", "0"] * 2
        assert int(run(PYTHON, "-c", projection, TEAM_URL=team)) == head + 2
    assert run(PYTHON, "-c", follower).splitlines()[-1] == f"{head + 2} 60.00"
    assert run(PYTHON, "-c", state).split() == ["SUBMITTED", "AGREED"]
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    assert "857,00 điểm" in thidua("thidua explain NAM-NAY PE")


def test_the_requests_of_the_pages_are_accepted(demo, run, tmp_path):
    (tmp_path / ".venv").symlink_to(THIDUA.parents[1])
    (tmp_path / "examples").symlink_to(server.CLONE / "examples")
    script = "\n".join(
        [
            'curl() { command curl --silent --show-error --fail "$@"; }',
            *re.findall(r"(?s)```sh\n(.*?)```", API_ON_DEMO),
            "SO=http://127.0.0.1:8000 KHOA=$PASS",
            *blocks("docs/office/reporting.md", "sh"),
        ]
    )
    said = run("bash", "-euc", script.replace("http://127.0.0.1:8000", demo.address))
    assert said.startswith("HTTP/1.1 201 Created")
    assert [file.read_bytes()[:2] for file in tmp_path.glob("*.docx")] == [b"PK"] * 2
    assert len([*tmp_path.glob("log=so-1/*.csv")]) == 3


@pytest.mark.browser
def test_the_explorer_answers_with_a_demo_token_and_loads_nothing_from_elsewhere(
    demo, token, browser
):
    page, complaints, asked = browser.new_page(), [], []
    page.on("console", lambda message: complaints.append(message.text))
    page.on("pageerror", lambda error: complaints.append(str(error)))
    page.on("request", lambda request: asked.append(request.url))
    page.set_default_timeout(120_000)
    page.goto(f"{demo.address}/docs")
    page.click("button.authorize")
    page.locator(".auth-container input").first.fill(token)
    page.keyboard.press("Enter")
    page.click(".close-modal")
    main = re.findall(
        r'(?m)^    "\S+": "(.*)",', page.request.get(f"{demo.address}/static/explorer.js").text()
    )
    assert page.locator(".opblock-summary-description").all_inner_texts() == main
    page.get_by_text("Why a score is what it is").click()
    with page.expect_response("**/explanation*") as answer:
        page.click("button.execute")
    assert answer.value.json()["figure"] == "938.50"
    page.get_by_text("A unit disagrees").last.click()
    with page.expect_response("**/disputes") as answer:
        page.click(".opblock-post button.execute")
    assert answer.value.status == 201, answer.value.text()
    assert (complaints, [url for url in asked if not url.startswith(demo.address)]) == ([], [])
    assert page.goto(demo.address).headers["content-security-policy"] == CONTENT_SECURITY_POLICY
    page.close()


def test_a_generated_client_has_every_operation_and_asks_and_records(demo, run, tmp_path):
    programs = JUDGES / "client/bin"
    if not programs.exists():
        pytest.skip("thiếu openapi-python-client: scripts/judges (pip install)")
    (tmp_path / "config.yml").write_text("post_hooks: []")  # formatting it would take longest
    described = httpx2.get(f"{demo.address}/openapi.json", timeout=60)
    (tmp_path / "openapi.json").write_bytes(described.content)
    run(
        programs / "python",
        "-c",
        "import gc; gc.set_threshold(200_000); from openapi_python_client.cli import app; app()",
        "generate",
        "--path=openapi.json",
        "--meta=setup",
        "--config=config.yml",
    )
    offline = ("--no-index", "--no-deps", "--no-build-isolation", "--no-compile")
    run(sys.executable, "-m", "pip", "install", *offline, "--target=.", "./thidua-client")
    program = Path(__file__).with_name("generated_client.py.txt").read_text("utf-8")
    clerk = demo_issuer(demo.data, "thidua-ledger").issue("p-noi-vu")
    done = json.loads(
        run(programs / "python", "-c", f"import gc; gc.disable()\n{program}", demo.address, clerk)
    )
    assert done["operations"] == sum(map(len, described.json()["paths"].values()))
    assert len(done["asked"]) > 45
    assert {name: status for name, status in done["asked"].items() if status != 200} == {}
    assert done["recorded"] == ["application/pdf", "body.renamed.v1"]
