"""The files of docs/deploy as an administrator uses them: the unit, nginx, a private authority."""

import json
import os
import re
import shlex
import shutil
import signal
import ssl
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import httpx2
import pytest
from joserfc import jwt
from joserfc.jwk import OKPKey

from tests.failover.cluster import free_ports
from tests.operations.running import running
from tests.preloaded import THIDUA
from tests.server import CLONE, database

DEPLOY = CLONE / "docs" / "deploy"
NGINX = shutil.which("nginx", path="/usr/sbin:/usr/bin")
ISSUER = "https://danh-tinh.don-vi.vn"


def test_the_unit_is_valid_and_starts_again_only_where_that_can_help(tmp_path):
    if shutil.which("systemd-analyze") is None:
        pytest.skip("thiếu systemd-analyze: apt-get install systemd")
    unit = (DEPLOY / "thidua.service").read_text()
    assert "RestartPreventExitStatus=1 2\n" in unit
    program = Path(sys.executable).parent / "thidua"
    made = tmp_path / "thidua.service"
    made.write_text(
        unit.replace("/opt/thidua/venv/bin/thidua", f'"{program}"').replace("=thidua\n", "=root\n")
    )
    said = subprocess.run(
        ["systemd-analyze", "verify", str(made)], capture_output=True, text=True, check=False
    )
    assert said.returncode == 0, said.stderr
    assert "thidua.service" not in said.stderr


@pytest.mark.slow
def test_the_guides_commands_lead_from_an_empty_database_to_the_first_backup(postgres, tmp_path):
    guide = (CLONE / "docs/operator/installing.md").read_text().partition("\n## Thiết lập\n")[0]
    copied = re.findall(r"^    (?:cp|install) .*?(docs/deploy/\S+)", guide, re.MULTILINE)
    assert [name for name in copied if not (CLONE / name).is_file()] == []
    env = (DEPLOY / "env").read_text()
    with database(postgres) as owner:
        given = {"DATABASE_URL": owner, "THIDUA_DATA": str(tmp_path / "so")}
        written = dict(word.split("=", 1) for word in shlex.split(env, comments=True))
        environment = {"PATH": os.environ["PATH"], **written, **given}
        commands = re.findall(
            r"^    thidua (.*)", guide.replace("/sao-luu", str(tmp_path)), re.MULTILINE
        )
        for command in commands:
            ended = subprocess.run(
                [*THIDUA, *shlex.split(command, comments=True)],
                env=environment, capture_output=True, text=True, check=False,
            )  # fmt: skip
            assert ended.returncode == 0, (command, ended.stderr)
    steps = [command.split()[0] for command in commands]
    assert steps == ["keys", "keys", "init", "account", "backup"]
    assert (tmp_path / "lan-dau.backup").stat().st_size > 0


def free_port():
    return next(free_ports())


@pytest.fixture
def authority(tmp_path):
    """A private authority, and a certificate of it for this machine; made as the guide says."""
    key = ("-newkey", "rsa:2048", "-nodes", "-days", "30")
    of_it = ("-CA", "ca.pem", "-CAkey", "ca.key", "-addext", "basicConstraints=critical,CA:FALSE")
    for words in (
        (*key, "-subj", "/CN=CA nội bộ", "-utf8", "-addext", "keyUsage=critical,keyCertSign",
         "-keyout", "ca.key", "-out", "ca.pem"),
        (*key, "-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost", *of_it,
         "-keyout", "thidua.key", "-out", "thidua.pem"),
    ):  # fmt: skip
        subprocess.run(
            ["openssl", "req", "-x509", *words], cwd=tmp_path, capture_output=True, check=True
        )
    return tmp_path / "ca.pem"


@contextmanager
def nginx(directory, tls, service, issuer, second=None):
    """nginx with the guide's file, on this machine only; it serves the issuer's keys as well.

    With the port of a `second` service, it has the file for two hosts.
    """
    site = (DEPLOY / ("nginx-two-hosts.conf" if second else "nginx.conf")).read_text()
    two = {"10.0.0.21:8000": service, "10.0.0.22:8000": second}
    hosts = two if second else {"127.0.0.1:8000": service}
    for written, here in {
        "listen 80;": f"listen 127.0.0.1:{free_port()};",
        "listen 443 ssl http2;": f"listen 127.0.0.1:{tls} ssl http2;",
        "/etc/ssl/thidua": str(directory),
        "/var/log/nginx": str(directory),
        **{written: f"127.0.0.1:{port}" for written, port in hosts.items()},
    }.items():
        assert written in site
        site = site.replace(written, here)
    kept = "".join(
        f"{one}_temp_path {directory}/{one}; "
        for one in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    )
    whole = directory / "nginx.conf"
    whole.write_text(
        f"daemon off; pid {directory}/pid; error_log {directory}/nginx.log; user root;\n"
        f"events {{}}\nhttp {{ {kept}\n{site}\nserver {{ listen 127.0.0.1:{issuer} ssl;\n"
        f"access_log off; root {directory}/issuer; ssl_certificate {directory}/thidua.pem;\n"
        f"ssl_certificate_key {directory}/thidua.key; }} }}\n"
    )
    subprocess.run([NGINX, "-t", "-c", str(whole)], check=True, capture_output=True)
    with subprocess.Popen([NGINX, "-c", str(whole)]) as process:
        try:
            yield
        finally:
            process.send_signal(signal.SIGTERM)


@pytest.mark.slow
def test_behind_nginx_with_a_private_authority_the_service_is_reached_and_nothing_secret_logged(
    stand, tmp_path, authority
):
    if NGINX is None:
        pytest.skip("thiếu nginx: apt-get install nginx-light")
    key = OKPKey.generate_key("Ed25519", {"kid": "1"})
    (tmp_path / "issuer").mkdir()
    published = json.dumps({"keys": [key.as_dict(private=False)]})
    (tmp_path / "issuer" / "keys.json").write_text(published)
    claims = {"iss": ISSUER, "aud": "thidua-ledger", "sub": "p-laai", "exp": 4_000_000_000}
    token = jwt.encode(
        {"alg": "Ed25519", "typ": "at+jwt", "kid": "1"}, claims, key, algorithms=["Ed25519"]
    )
    tls, port, issuer = free_port(), free_port(), free_port()
    address = f"https://localhost:{tls}"
    where = {
        "DATABASE_URL": stand.owner, "THIDUA_APP_URL": stand.service, "PORT": str(port),
        "THIDUA_ISSUER": ISSUER, "THIDUA_JWKS": f"https://localhost:{issuer}/keys.json",
        "THIDUA_PUBLIC_URL": address,
    }  # fmt: skip
    with nginx(tmp_path, tls, port, issuer):
        untrusted = {"SSL_CERT_FILE": "/dev/null", "SSL_CERT_DIR": str(tmp_path / "none")}
        with running(tmp_path / "so", **where, **untrusted) as service:
            service.until(lambda s: "certificate verify failed" in s.said().lower())
        with (
            running(tmp_path / "so", SSL_CERT_FILE=str(authority), **where) as service,
            httpx2.Client(
                base_url=address, verify=ssl.create_default_context(cafile=authority), timeout=60
            ) as client,
        ):
            service.until(lambda _: reached(client))
            answer = client.get("/", headers={"X-Request-ID": "cua-nguoi-ngoai"})
            assert "max-age" in answer.headers["strict-transport-security"]
            id = answer.headers["x-request-id"]  # noqa: A001 — the word that fits
            assert id != "cua-nguoi-ngoai"
            bearer = {"Authorization": f"Bearer {token}"}
            assert (
                client.get("/v1/events", headers=bearer).status_code == 403
            )  # known, without a role
            assert client.get("/metrics").status_code == 404
            assert client.get("/readyz").status_code == 404
            secret = "bi-mat-" + "k" * 36
            assert client.get(f"/calendars/2024/C1/{secret}.ics").status_code == 404
            assert client.get(f"/sign-in/invitations/{secret}").status_code == 404
            assert client.get("/seasons?ten=Nguyen").status_code == 401
            large = client.post("/v1/files", content=b"%PDF-" + b"0" * 11_000_000, headers=bearer)
            assert large.headers["content-type"] == "application/problem+json"
            service.process.send_signal(signal.SIGTERM)
            service.process.wait(60)
            assert client.get(f"/calendars/2024/C1/{secret}.ics").status_code == 502
            assert client.get(f"/sign-in/invitations/{secret}").status_code == 502
            assert client.get("/healthz").status_code == 502
        logged = "".join(path.read_text() for path in tmp_path.glob("*.log"))
        assert re.search(rf"GET / 200 \d+ [\d.]+ {id}\n", logged)
        assert "/calendars/* " in logged
        assert 'request: "GET /healthz' in logged  # what nginx itself has to complain of
        assert secret not in logged
        assert "Nguyen" not in logged


def reached(client):
    try:
        return client.get("/healthz").status_code == 200
    except httpx2.TransportError:
        return False
