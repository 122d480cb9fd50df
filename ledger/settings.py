"""Settings from the environment. Only this module and the package `bootstrap` read it."""

import hashlib
import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

from pydantic import Field, field_validator
from pydantic_core import PydanticCustomError
from pydantic_settings import (
    BaseSettings,
    InitSettingsSource,
    PydanticBaseSettingsSource,
    SettingsConfigDict,
)

from ledger.kernel.bilingual import both

_CLONE = Path(__file__).resolve().parent.parent
# PostgreSQL refuses to run as root, and other accounts can rarely enter root's home directory.
_ROOT_DATA_PARENT = Path("/var/lib/thidua")
FIRST_START = "first-start"
"""The marker file of a data directory whose ledger still awaits its first administrator."""


def default_data_directory() -> Path:
    """Return `.data/` in the clone, or `~/.local/share/thidua` if installed as a package.

    Root's directory is below /var/lib instead, and named after the clone. For a package it has a
    fixed name, whatever the virtual environment, unless a directory that an earlier release named
    after the environment exists: this environment's, or else the only one.
    """
    in_clone = (_CLONE / "pyproject.toml").exists()
    if os.geteuid() != 0:
        return _CLONE / ".data" if in_clone else Path.home() / ".local" / "share" / "thidua"
    mark = hashlib.sha256(os.fsencode(_CLONE)).hexdigest()[:8]
    clone_directory = _ROOT_DATA_PARENT / f"{_CLONE.name}-{mark}"
    if in_clone or clone_directory.exists():
        return clone_directory
    fixed_directory = _ROOT_DATA_PARENT / "so"
    earlier = [] if fixed_directory.exists() else ledgers_in(_ROOT_DATA_PARENT, f"{_CLONE.name}-*")
    return earlier[0] if len(earlier) == 1 else fixed_directory


def office_data_directory() -> Path:
    """Return where `thidua start` keeps an office's ledger: beside the demo's, never inside it."""
    demo = default_data_directory()
    if demo.parent == _ROOT_DATA_PARENT and not (_CLONE / "pyproject.toml").exists():
        return _ROOT_DATA_PARENT / "office"  # whatever the virtual environment
    return demo.with_name(".data-office" if demo.name == ".data" else f"office-{demo.name}")


def ledgers_in(place: Path, pattern: str = "*") -> list[Path]:
    """Return the data directories below a directory that have an embedded database, in order."""
    try:
        return sorted(database.parent for database in place.glob(f"{pattern}/postgres"))
    except OSError:
        return []


def other_ledgers(data: Path) -> list[Path]:
    """Return root's other data directories, to be listed when a new ledger begins in `data`."""
    if os.geteuid() != 0:
        return []
    return [directory for directory in ledgers_in(_ROOT_DATA_PARENT) if directory != data]


_WILDCARD_HOSTS = frozenset({"0.0.0.0", "::"})  # noqa: S104 — a service may listen so; no browser opens it
MASK = "***"
_ALWAYS_MASKED_LENGTH = 4
"""From this length on, a part of a secret is masked everywhere, quoted or not."""
_PASSWORD_PARAMETER = re.compile(r"password\s*=\s*(.*?)(?=\s+\w+\s*=|&|$)")
"""The password in an address like `host=… password=…`, or in a URL's parameters."""
_UNENCODED_PASSWORD = re.compile(r"\w+://[^?]*[@/][^?]*@")
"""An address with an `@` or a `/` before the `@` that ends the password."""


def _parts(secret: str) -> Iterator[str]:
    """Return the forms in which a secret may be quoted: whole, decoded, split like an address."""
    yield from filter(None, (secret, unquote(secret), *re.split(r"[@/:?#\s]+", secret)))


def _setting(variable: str, vietnamese: str, english: str, **field: Any) -> Any:  # noqa: ANN401 — as `Field`
    """Declare a setting, with its row in the manual's two lists. It is None without a default."""
    if "default_factory" not in field:
        field.setdefault("default", None)
    return Field(validation_alias=variable, description=both(vietnamese, english), **field)


class Settings(BaseSettings):
    """Every setting, under the name of its environment variable; programs may use the field's too.

    An empty variable counts as missing, because compose files pass unset variables as empty ones.
    The command line also reads `THIDUA_LANG`, `vi` or `en`, which it needs even if these fail.
    """

    model_config = SettingsConfigDict(env_ignore_empty=True, extra="ignore", frozen=True)

    host: str = _setting(
        "HOST",
        "Địa chỉ mà dịch vụ nghe.",
        "The address on which the service listens.",
        default="127.0.0.1",
    )
    port: int = _setting("PORT", "Cổng của dịch vụ.", "Its port.", default=8000, ge=0, le=65535)
    public_url: str | None = _setting(
        "THIDUA_PUBLIC_URL",
        "Địa chỉ mọi người dùng để vào sổ, như `https://thidua.example.vn`.",
        "The address that people open, such as `https://thidua.example.vn`. Set it behind a proxy.",
    )
    workers: int | None = _setting(
        "THIDUA_WORKERS",
        "Số tiến trình; bỏ trống là số nhân của máy, tối đa 8.",
        "How many processes answer requests; by default one for each core, up to 8.",
        ge=1,
        le=64,
    )

    data: Path = _setting(
        "THIDUA_DATA",
        "Thư mục dữ liệu; bỏ trống là `.data/`, với root thì nằm dưới `/var/lib/thidua`.",
        "The data directory; by default `.data/`, and for root one below `/var/lib/thidua`.",
        default_factory=default_data_directory,
    )
    ledgers: Path | None = _setting(
        "THIDUA_LEDGERS",
        "Thư mục chứa [nhiều sổ](../operator/province.md).",
        "A directory with a data directory for each of [many ledgers](../operator/province.md).",
    )
    shared: Path | None = _setting(
        "THIDUA_SHARED",
        "Thư mục nhật ký mà mọi máy của một sổ dùng chung; bỏ trống là thư mục dữ liệu.",
        "The directory of the log, which all hosts share; by default the data directory.",
    )
    database_url: str | None = _setting(
        "DATABASE_URL",
        "Địa chỉ kết nối của chủ cơ sở dữ liệu; bỏ trống thì dùng PostgreSQL nhúng.",
        "The database owner's address, for migrating; by default the embedded server.",
        repr=False,
    )
    app_url: str | None = _setting(
        "THIDUA_APP_URL",
        "Địa chỉ kết nối của dịch vụ; bỏ trống thì sổ tự tạo vai trò `thidua_app_<tên>`.",
        "The service's address, whose role only reads and adds; by default made when migrating.",
        repr=False,
    )
    pg_bin: Path | None = _setting(
        "THIDUA_PG_BIN",
        "Thư mục chương trình PostgreSQL; bỏ trống là bản kèm theo.",
        "The directory of PostgreSQL's programs; by default the bundled ones.",
    )

    reports: bool = _setting(
        "THIDUA_REPORTS",
        "`0`: không chép số liệu báo cáo.",
        "`0`: do not keep the schema `reports`.",
        default=True,
    )
    reports_url: str | None = _setting(
        "THIDUA_REPORTS_URL",
        "Địa chỉ để ghi vào [kho báo cáo chung](../operator/province.md#kho-báo-cáo-chung).",
        "The writer's address of another database that holds that schema.",
        repr=False,
    )
    reports_consent: bool = _setting(
        "THIDUA_REPORTS_CONSENT",
        "`1`: chỉ gửi vào kho khi người quản trị đã đồng ý. Luôn bật khi có nhiều sổ.",
        "`1`: rows go there only after the administrator has agreed. On with many ledgers.",
        default=False,
    )
    reports_owner_url: str | None = _setting(
        "THIDUA_REPORTS_OWNER_URL",
        "Địa chỉ kết nối của chủ kho; chỉ đặt khi chạy lệnh quản lý kho.",
        "The owner's address of that database; set it only to admit ledgers and readers.",
        repr=False,
    )

    keys: Path | None = _setting(
        "THIDUA_KEYS",
        "Thư mục khóa ký; bỏ trống là `keys/` trong thư mục dữ liệu.",
        "The directory of the signing keys; by default `keys/` in the data directory.",
    )
    app_key: str | None = _setting(
        "THIDUA_APP_KEY",
        "Nội dung khóa ký sự kiện, thay cho tệp.",
        "The key that signs events, instead of its file.",
        repr=False,
    )
    log_key: str | None = _setting(
        "THIDUA_LOG_KEY",
        "Nội dung khóa của nhật ký, thay cho tệp.",
        "The log's key, instead of its file.",
        repr=False,
    )
    witness_key: str | None = _setting(
        "THIDUA_WITNESS_KEY",
        "Nội dung khóa của nhân chứng tại chỗ, thay cho tệp.",
        "The local witness's key, instead of its file.",
        repr=False,
    )
    origin: str | None = _setting(
        "THIDUA_ORIGIN",
        "Tên nhật ký, như `thidua.example.vn/ha-dong`; đặt trước khi tạo khóa, sau đó không đổi.",
        "The log's name, such as `thidua.example.vn/ha-dong`. It is fixed when the keys are made.",
    )

    signer: str | None = _setting(
        "THIDUA_SIGNER",
        "Địa chỉ của máy ký riêng (`thidua signer`).",
        "The address of a separate signer of checkpoints (`thidua signer`).",
    )
    signer_secret: str | None = _setting(
        "THIDUA_SIGNER_SECRET",
        "Bí mật chung của nhật ký và máy ký đó.",
        "The secret that the log shares with that signer.",
        repr=False,
    )
    witness: Path | None = _setting(
        "THIDUA_WITNESS",
        "Tệp lời mời của [một nhân chứng](../operator/province.md#nhân-chứng-của-tỉnh).",
        "A file from `thidua witness --invite`; that witness is entered in the log's policy.",
    )
    tsa: str | None = _setting(
        "THIDUA_TSA",
        "Địa chỉ nơi cấp dấu thời gian (RFC 3161).",
        "The address of a time-stamping authority (RFC 3161).",
    )
    tsa_roots: Path | None = _setting(
        "THIDUA_TSA_ROOTS",
        "Tệp PEM các chứng thư gốc của nơi đó.",
        "A PEM file with that authority's trusted root certificates.",
    )
    certificates: Path | None = _setting(
        "THIDUA_CERTIFICATES",
        "Thư mục chứng thư và danh sách thu hồi, để kiểm tra chữ ký số của văn bản.",
        "A directory of certificates and revocation lists, for the signatures of documents.",
    )

    issuer: str | None = _setting(
        "THIDUA_ISSUER",
        "Nơi cấp danh tính, đúng từng ký tự của `iss`.",
        "The trusted issuer of tokens, exactly as their `iss` has it.",
    )
    audience: str = _setting(
        "THIDUA_AUDIENCE",
        "Người nhận ghi trong thẻ truy cập (`aud`).",
        "The required audience of tokens (`aud`).",
        default="thidua-ledger",
    )
    jwks: str | None = _setting(
        "THIDUA_JWKS",
        "Tệp hay địa chỉ https có khóa công khai của nơi cấp; cần khi thiếu `THIDUA_CLIENT_ID`.",
        "The issuer's public keys, as a file or https address; needed without `THIDUA_CLIENT_ID`.",
    )
    client_id: str | None = _setting(
        "THIDUA_CLIENT_ID",
        "Tên của sổ ở nơi cấp danh tính, để đăng nhập bằng trình duyệt.",
        "The id under which the issuer knows this service, so that browsers can sign in there.",
    )
    client_secret: str | None = _setting(
        "THIDUA_CLIENT_SECRET",
        "Bí mật đi cùng tên đó, nếu có.",
        "The secret that goes with that id; none for a public client.",
        repr=False,
    )
    demo: bool = _setting(
        "THIDUA_DEMO",
        "`1`: ai cũng chọn được người mẫu, và sổ nhận từ xa thẻ mẫu. **Đừng đặt cho sổ thật.**",
        "`1`: demo people and tokens work from other machines. **Never for a real ledger.**",
        default=False,
    )

    smtp: str | None = _setting(
        "THIDUA_SMTP",
        "Máy chủ thư: `smtp://MÁY:587` (STARTTLS), `smtps://MÁY:465` hoặc `plain://127.0.0.1:25`.",
        "Mail server: `smtp://HOST:587` (STARTTLS), `smtps://HOST:465` or `plain://127.0.0.1:25`.",
    )
    smtp_user: str | None = _setting(
        "THIDUA_SMTP_USER", "Tài khoản ở máy chủ thư.", "The account at the mail server."
    )
    smtp_password: str | None = _setting(
        "THIDUA_SMTP_PASSWORD", "Mật khẩu của tài khoản đó.", "Its password.", repr=False
    )
    mail_from: str | None = _setting(
        "THIDUA_MAIL_FROM",
        "Người gửi, như `Phòng Nội vụ <thidua@don-vi.vn>`; cần khi có máy chủ thư.",
        "The sender, such as `Office <thidua@example.org>`; needed with a mail server.",
    )
    mail_file: Path | None = _setting(
        "THIDUA_MAIL_FILE",
        "Để thử: ghi thư vào tệp này thay vì gửi.",
        "For trials: letters are appended to this file, and not sent.",
    )

    monitor_secret: str | None = _setting(
        "THIDUA_MONITOR_SECRET",
        "Bí mật từ 16 ký tự để đọc `/metrics` và toàn bộ `/readyz`.",
        "The bearer token, of 16 characters or more, for `/metrics` and all of `/readyz`.",
        min_length=16,
        repr=False,
    )
    notify_socket: str | None = _setting(
        "NOTIFY_SOCKET", "systemd tự đặt, với `Type=notify`.", "Set by systemd for `Type=notify`."
    )
    watchdog: int | None = _setting(
        "WATCHDOG_USEC", "systemd tự đặt, với `WatchdogSec=`.", "Set by systemd for `WatchdogSec=`."
    )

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
        by_variable = {variables.get(name, name): value for name, value in init_settings().items()}
        arguments = InitSettingsSource(settings_cls, by_variable)
        return arguments, env_settings, dotenv_settings, file_secret_settings

    @property
    def log_home(self) -> Path:
        """Return the directory that holds the log and the promises."""
        return self.shared or self.data

    @property
    def address(self) -> str:
        """Return the address at which people open the service in a browser."""
        host = "127.0.0.1" if self.host in _WILDCARD_HOSTS else self.host
        host = f"[{host}]" if ":" in host else host
        return self.public_url or f"http://{host}:{self.port}"

    @property
    def shares_at_first(self) -> bool | None:
        """Whether rows go to the shared reporting database until an administrator decides.

        None if no such database is configured, or reports are off.
        """
        return not self.reports_consent if self.reports and self.reports_url else None

    def without_secrets(self, text: str) -> str:
        """Return a text for the operator with every secret of these settings masked.

        PostgreSQL's client quotes the part of an address that it could not read, and that is often
        part of a password with an `@` or a `%` in it.
        """
        secret_parts = {part for secret in self._secrets() for part in _parts(secret)}
        for part in sorted(secret_parts, key=len, reverse=True):
            text = re.sub(rf"(?<=[\"'«]){re.escape(part)}(?=[\"'»@])", MASK, text)
            if len(part) >= _ALWAYS_MASKED_LENGTH:
                text = text.replace(part, MASK)
        return text

    def _secrets(self) -> Iterator[str]:
        keys = (self.app_key, self.log_key, self.witness_key, self.signer_secret)
        yield from filter(None, (*keys, self.monitor_secret, self.client_secret))
        yield from filter(None, (self.smtp_password,))
        reports = (self.reports_url, self.reports_owner_url)
        for address in filter(None, (self.database_url, self.app_url, *reports)):
            # An address without its scheme still contains the password.
            yield address.split("://", 1)[-1].rpartition("@")[0].partition(":")[2]
            yield from _PASSWORD_PARAMETER.findall(address)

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
    def _require_encoded_password(cls, address: str | None) -> str | None:
        """Refuse a password with a raw `@` or `/`: part of it would be taken for the host."""
        if address and _UNENCODED_PASSWORD.match(address):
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
        port_suffix = "" if parts.port in {None, usual[parts.scheme]} else f":{parts.port}"
        return f"{parts.scheme}://{host}{port_suffix}"
