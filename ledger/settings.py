"""Settings from the environment. Only this module and the package `bootstrap` read it."""

import hashlib
import os
import re
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote, urlsplit

from pydantic import Field, field_validator
from pydantic_core import PydanticCustomError
from pydantic_settings import (
    BaseSettings,
    InitSettingsSource,
    PydanticBaseSettingsSource,
    SettingsConfigDict,
)

_CLONE = Path(__file__).resolve().parent.parent
# PostgreSQL refuses to run as root, and other accounts can rarely enter root's home directory.
_ROOTS_PLACE = Path("/var/lib/thidua")
FIRST_START = "first-start"
"""The file in a data directory whose office's ledger waits for its first administrator."""


def default_data_directory() -> Path:
    """Return `.data/` in the clone; for root, a directory below /var/lib.

    Root's directory is named after the clone. If the program was installed as a package, it has a
    fixed name, whatever the virtual environment. But if there is exactly one directory that an
    earlier release named after the environment, that one is used.
    """
    in_clone = (_CLONE / "pyproject.toml").exists()
    if os.geteuid() != 0:
        return _CLONE / ".data" if in_clone else Path.home() / ".local" / "share" / "thidua"
    mark = hashlib.sha256(os.fsencode(_CLONE)).hexdigest()[:8]
    named = _ROOTS_PLACE / f"{_CLONE.name}-{mark}"
    if in_clone or named.exists():
        return named
    lasting = _ROOTS_PLACE / "so"
    earlier = [] if lasting.exists() else ledgers_in(_ROOTS_PLACE, f"{_CLONE.name}-*")
    return earlier[0] if len(earlier) == 1 else lasting


def office_data_directory() -> Path:
    """Return where `thidua start` keeps an office's ledger: beside the demo's, never inside it."""
    demo = default_data_directory()
    if demo.parent == _ROOTS_PLACE and not (_CLONE / "pyproject.toml").exists():
        return _ROOTS_PLACE / "office"  # whatever the virtual environment
    return demo.with_name(".data-office" if demo.name == ".data" else f"office-{demo.name}")


def ledgers_in(place: Path, pattern: str = "*") -> list[Path]:
    """Return the data directories below a directory that have an embedded database, in order."""
    try:
        return sorted(found.parent for found in place.glob(f"{pattern}/postgres"))
    except OSError:
        return []


def other_ledgers(data: Path) -> list[Path]:
    """Return root's other data directories, to be listed when a new ledger begins in `data`."""
    if os.geteuid() != 0:
        return []
    return [found for found in ledgers_in(_ROOTS_PLACE) if found != data]


_EVERYWHERE = frozenset({"0.0.0.0", "::"})  # noqa: S104 — a service may listen so; no browser opens it
MASK = "***"
_TELLING = 4
"""From this length on, a part of a secret is masked everywhere, quoted or not."""
_WRITTEN_OUT = re.compile(r"password\s*=\s*(.*?)(?=\s+\w+\s*=|&|$)")
"""The password in an address like `host=… password=…`, or in a URL's parameters."""
_MISREAD = re.compile(r"\w+://[^?]*[@/][^?]*@")
"""An address with an `@` or a `/` before the `@` that ends the password."""


def _parts(secret: str) -> Iterator[str]:
    """Return the forms in which a secret may be quoted: whole, decoded, split like an address."""
    yield from filter(None, (secret, unquote(secret), *re.split(r"[@/:?#\s]+", secret)))


class Settings(BaseSettings):
    """Every setting, under the name of its environment variable; programs may use the field's too.

    An empty variable counts as missing, because compose files pass unset variables as empty ones.
    The command line also reads `THIDUA_LANG`, `vi` or `en`, which it needs even if these fail.
    """

    model_config = SettingsConfigDict(env_ignore_empty=True, extra="ignore", frozen=True)

    host: str = Field(default="127.0.0.1", validation_alias="HOST")
    port: int = Field(default=8000, ge=0, le=65535, validation_alias="PORT")
    workers: int | None = Field(default=None, ge=1, le=64, validation_alias="THIDUA_WORKERS")
    """How many processes answer requests; None: as many as there are processor cores."""

    data: Path = Field(default_factory=default_data_directory, validation_alias="THIDUA_DATA")
    """The data directory: the embedded server's cluster and all other files."""
    ledgers: Path | None = Field(default=None, validation_alias="THIDUA_LEDGERS")
    """A directory with a data directory for each of many ledgers; None: there is one ledger."""
    shared: Path | None = Field(default=None, validation_alias="THIDUA_SHARED")
    """The directory of the log and the promises, which all hosts share; None: `data`."""
    database_url: str | None = Field(default=None, validation_alias="DATABASE_URL", repr=False)
    """The owner's address, for migrating and rebuilding; None: the embedded server."""
    app_url: str | None = Field(default=None, validation_alias="THIDUA_APP_URL", repr=False)
    """The service's address, with a role that only reads and adds; None: made when migrating."""
    pg_bin: Path | None = Field(default=None, validation_alias="THIDUA_PG_BIN")
    """The directory of PostgreSQL's programs; None: those from the installation."""

    reports: bool = Field(default=True, validation_alias="THIDUA_REPORTS")
    """Whether schema `reports` is made at the start and kept by the service."""
    reports_url: str | None = Field(default=None, validation_alias="THIDUA_REPORTS_URL", repr=False)
    """The writer's address of another database that holds it; None: it lies in the ledger's."""
    reports_consent: bool = Field(default=False, validation_alias="THIDUA_REPORTS_CONSENT")
    """Whether rows go to that database only after the ledger's administrator has agreed."""
    reports_owner_url: str | None = Field(
        default=None, validation_alias="THIDUA_REPORTS_OWNER_URL", repr=False
    )
    """The owner's address of that database, for admitting ledgers and readers only."""

    keys: Path | None = Field(default=None, validation_alias="THIDUA_KEYS")
    """The directory of the signing keys; None: `keys` in the data directory."""
    app_key: str | None = Field(default=None, validation_alias="THIDUA_APP_KEY", repr=False)
    """The application's key itself, instead of `app.key` there; the next two likewise."""
    log_key: str | None = Field(default=None, validation_alias="THIDUA_LOG_KEY", repr=False)
    witness_key: str | None = Field(default=None, validation_alias="THIDUA_WITNESS_KEY", repr=False)
    origin: str | None = Field(default=None, validation_alias="THIDUA_ORIGIN")
    """The log's name, such as `thidua.example.vn/ha-dong`; None: from its keys, or a new one."""

    signer: str | None = Field(default=None, validation_alias="THIDUA_SIGNER")
    """The address of the signer of checkpoints (`thidua signer`); None: it runs with the log."""
    signer_secret: str | None = Field(
        default=None, validation_alias="THIDUA_SIGNER_SECRET", repr=False
    )
    """The shared secret of the log and a remote signer."""
    witness: Path | None = Field(default=None, validation_alias="THIDUA_WITNESS")
    """A file from `thidua witness --invite`: that witness is entered in the log's policy."""
    tsa: str | None = Field(default=None, validation_alias="THIDUA_TSA")
    """The address of a time-stamping authority (RFC 3161); None: no timestamps."""
    tsa_roots: Path | None = Field(default=None, validation_alias="THIDUA_TSA_ROOTS")
    """A PEM file with trusted root certificates for the authority."""

    certificates: Path | None = Field(default=None, validation_alias="THIDUA_CERTIFICATES")
    """A directory of certificates and revocation lists, for the signatures of papers."""

    issuer: str | None = Field(default=None, validation_alias="THIDUA_ISSUER")
    """The trusted issuer of tokens: their `iss`."""
    audience: str = Field(default="thidua-ledger", validation_alias="THIDUA_AUDIENCE")
    """The required audience of tokens: their `aud`."""
    jwks: str | None = Field(default=None, validation_alias="THIDUA_JWKS")
    """The issuer's public keys: a file, or an https address; None: where the issuer says."""
    client_id: str | None = Field(default=None, validation_alias="THIDUA_CLIENT_ID")
    """The id under which the issuer knows this service; None: browsers cannot sign in there."""
    client_secret: str | None = Field(
        default=None, validation_alias="THIDUA_CLIENT_SECRET", repr=False
    )
    """The secret that goes with it; None: the service is a public client."""
    public_url: str | None = Field(default=None, validation_alias="THIDUA_PUBLIC_URL")
    """The service's public address, such as `https://thidua.example.vn`; None: HOST and PORT."""
    demo: bool = Field(default=False, validation_alias="THIDUA_DEMO")
    """Whether the demo's own token issuer is trusted beyond the loopback address."""

    smtp: str | None = Field(default=None, validation_alias="THIDUA_SMTP")
    """The mail server for letters, such as `smtp://thu.don-vi.vn:587`; None: no letters."""
    smtp_user: str | None = Field(default=None, validation_alias="THIDUA_SMTP_USER")
    """The account there; None: the server asks for none."""
    smtp_password: str | None = Field(
        default=None, validation_alias="THIDUA_SMTP_PASSWORD", repr=False
    )
    mail_from: str | None = Field(default=None, validation_alias="THIDUA_MAIL_FROM")
    """Who sends the letters, such as `Phòng Nội vụ <thidua@don-vi.vn>`."""
    mail_file: Path | None = Field(default=None, validation_alias="THIDUA_MAIL_FILE")
    """A file to which letters are appended in place of being sent, to try them out."""

    monitor_secret: str | None = Field(
        default=None, min_length=16, validation_alias="THIDUA_MONITOR_SECRET", repr=False
    )
    """The bearer token with which a monitoring program reads /metrics and /readyz in full."""
    notify_socket: str | None = Field(default=None, validation_alias="NOTIFY_SOCKET")
    """The socket to inform systemd that the service is ready; set by systemd for `Type=notify`."""
    watchdog: int | None = Field(default=None, validation_alias="WATCHDOG_USEC")
    """Set by systemd for `WatchdogSec=`: it restarts a service that gives no sign of life."""

    @classmethod
    def settings_customise_sources(
        cls,
        settings_cls: type[BaseSettings],
        init_settings: PydanticBaseSettingsSource,
        env_settings: PydanticBaseSettingsSource,
        dotenv_settings: PydanticBaseSettingsSource,
        file_secret_settings: PydanticBaseSettingsSource,
    ) -> tuple[PydanticBaseSettingsSource, ...]:
        """Take arguments by the names of fields too.

        Pydantic's `validate_by_name` would also read variables such as `DEMO` and `KEYS`.
        """
        variables = {name: str(field.validation_alias) for name, field in cls.model_fields.items()}
        given = {variables.get(name, name): value for name, value in init_settings().items()}
        arguments = InitSettingsSource(settings_cls, given)
        return arguments, env_settings, dotenv_settings, file_secret_settings

    @property
    def log_home(self) -> Path:
        """Return the directory that holds the log and the promises."""
        return self.shared or self.data

    @property
    def address(self) -> str:
        """Return the address at which people open the service in a browser."""
        host = "127.0.0.1" if self.host in _EVERYWHERE else self.host
        host = f"[{host}]" if ":" in host else host
        return self.public_url or f"http://{host}:{self.port}"

    @property
    def shares_at_first(self) -> bool | None:
        """Say whether rows go to a shared database before any act on that; None: there is none."""
        return not self.reports_consent if self.reports and self.reports_url else None

    def without_secrets(self, text: str) -> str:
        """Return a text for the operator with every secret of these settings masked.

        PostgreSQL's client quotes the part of an address that it could not read, and that is often
        part of a password with an `@` or a `%` in it.
        """
        found = {part for secret in self._secrets() for part in _parts(secret)}
        for part in sorted(found, key=len, reverse=True):
            text = re.sub(rf"(?<=[\"'«]){re.escape(part)}(?=[\"'»@])", MASK, text)
            if len(part) >= _TELLING:
                text = text.replace(part, MASK)
        return text

    def _secrets(self) -> Iterator[str]:
        given = (self.app_key, self.log_key, self.witness_key, self.signer_secret)
        yield from filter(None, (*given, self.monitor_secret, self.client_secret))
        yield from filter(None, (self.smtp_password,))
        reports = (self.reports_url, self.reports_owner_url)
        for address in filter(None, (self.database_url, self.app_url, *reports)):
            # Who forgets the scheme has written the password all the same.
            yield address.split("://", 1)[-1].rpartition("@")[0].partition(":")[2]
            yield from _WRITTEN_OUT.findall(address)

    @field_validator(
        "data", "shared", "ledgers", "pg_bin", "keys", "tsa_roots", "mail_file", "witness"
    )
    @classmethod
    def _absolute(cls, path: Path | None) -> Path | None:
        try:
            return path if path is None else path.expanduser().absolute()
        except RuntimeError:
            raise ValueError(f"không rõ thư mục nhà trong «{path}»; hãy ghi đủ đường dẫn") from None

    @field_validator("database_url", "app_url", "reports_url", "reports_owner_url")
    @classmethod
    def _encoded(cls, address: str | None) -> str | None:
        """Refuse an address that would lead to a machine named by a part of the password."""
        if address and _MISREAD.match(address):
            raise PydanticCustomError(
                "invalid",
                "mật khẩu có ký tự phải viết theo kiểu địa chỉ web: @ là %40, / là %2F, : là %3A, "
                "% là %25",
            )
        return address

    @field_validator("public_url")
    @classmethod
    def _origin(cls, address: str | None) -> str | None:
        """Return an address as browsers write an origin: in lower case, without a usual port."""
        if address is None:
            return None
        usual = {"http": 80, "https": 443}
        parts = urlsplit(address.strip())
        rest = parts.path.strip("/") or parts.query or parts.fragment or parts.username
        if parts.scheme not in usual or not parts.hostname or rest:
            raise PydanticCustomError("invalid", "cần dạng https://tên-miền, không có đường dẫn")
        host = f"[{parts.hostname}]" if ":" in parts.hostname else parts.hostname
        at = "" if parts.port in {None, usual[parts.scheme]} else f":{parts.port}"
        return f"{parts.scheme}://{host}{at}"
