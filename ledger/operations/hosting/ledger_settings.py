"""Work out the settings of each ledger when one service hosts many ledgers.

The operator configures the service through its environment. Each ledger has a "listing", the file
`ledger.toml` with its host name, database and own settings. The "register" is the directory of all
the ledgers.

A setting that no list here names belongs to one ledger: it is refused in the service's environment
and accepted in a ledger's listing. So a new secret is not shared by oversight.
"""

from email.utils import parseaddr
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from pydantic import ValidationError

from ledger.accounts.local_accounts import LOCAL
from ledger.journal.server.addresses import for_database
from ledger.kernel.json_input import field_name, in_vietnamese
from ledger.log.alarm import CannotRun
from ledger.operations.hosting.listing import LISTING, Listing
from ledger.settings import Settings

SERVICE_WIDE = {
    "host",
    "port",
    "workers",
    "pg_bin",
    "notify_socket",
    "watchdog",
    "reports_owner_url",
}
"""The same for all ledgers."""
DERIVED = {"ledgers", "data", "database_url", "public_url"}
"""The service's values say where the ledgers are; each ledger's are worked out from its listing."""
_MAIL = {"smtp", "smtp_user", "smtp_password", "mail_file"}
INHERITED = {*_MAIL, "mail_from", "tsa", "tsa_roots", "certificates", "reports", "monitor_secret"}
"""The operator's values hold unless a ledger has its own."""

WITNESS_FILE = "witness.toml"
"""The file in the register that names the witness, who cosigns the logs of all its ledgers."""

VARIABLES = {name: str(field.validation_alias) for name, field in Settings.model_fields.items()}
_DEFAULTS = {name: field.default for name, field in Settings.model_fields.items()}
_PER_LEDGER_SETTINGS = {
    v: name for name, v in VARIABLES.items() if name not in {*SERVICE_WIDE, *DERIVED, "demo"}
}


def refuse_per_ledger_settings(service: Settings) -> None:
    """Refuse settings of the service that would give all ledgers one key, role or identity."""
    variables = [
        variable
        for name, variable in VARIABLES.items()
        if name not in SERVICE_WIDE | DERIVED | INHERITED
        and getattr(service, name) != _DEFAULTS[name]
        and (name, service.issuer) != ("issuer", LOCAL)  # local accounts are never shared
    ]
    if variables:
        raise CannotRun(
            f"{', '.join(variables)} là của riêng một sổ, không đặt chung với THIDUA_LEDGERS được: "
            f"hãy bỏ khỏi môi trường của dịch vụ; sổ nào cần thì ghi vào mục [settings] trong tệp "
            f"{LISTING} của sổ đó"
        )


def settings_for(service: Settings, server: str, listing: Listing, data: Path) -> Settings:
    """Return the settings of the ledger in `data`, whatever the environment says.

    `server` is the owner's address of any database on the ledgers' server. Raises CannotRun if the
    ledger's own settings are wrong.
    """
    unsettable = [name for name in listing.own_settings if name not in _PER_LEDGER_SETTINGS]
    if unsettable:
        raise CannotRun(
            f"sổ {listing.name}: không đặt riêng được {', '.join(unsettable)}; đặt riêng được: "
            f"{', '.join(_PER_LEDGER_SETTINGS)}"
        )
    own_values: dict[str, Any] = {
        _PER_LEDGER_SETTINGS[variable]: value
        for variable, value in listing.own_settings.items()
        if value
    }
    # The operator's mail account is never shown to a server that a ledger has chosen.
    has_own_mail = own_values.keys() & {"smtp", "mail_file"}
    inherited_names = SERVICE_WIDE | (INHERITED - _MAIL if has_own_mail else INHERITED)
    values: dict[str, Any] = _DEFAULTS | {name: getattr(service, name) for name in inherited_names}
    values |= {
        "data": data,
        "database_url": for_database(server, listing.database),
        "public_url": _address(service, listing.host),
        "issuer": LOCAL,
        "reports_consent": True,
        "witness": _witness_file(service),
        "audience": f"thidua-ledger/{listing.name}",
        # If the operator set these: the same sender under the ledger's name, and a file of its own.
        "mail_from": service.mail_from
        and f"Sổ thi đua {listing.name} <{parseaddr(service.mail_from)[1]}>",
        "mail_file": values["mail_file"] and data / values["mail_file"].name,
    }
    try:
        return Settings(**values | own_values)
    except ValidationError as error:
        faults = (f"{field_name(e['loc'])}: {in_vietnamese(e)}" for e in error.errors())
        raise CannotRun(f"sổ {listing.name}: {'; '.join(faults)}") from None


def shared_secrets(service: Settings, ledger: Settings) -> list[str]:
    """Return the variables of the operator's secrets that a ledger uses too."""
    # A secret is a field that is hidden from `repr`.
    secrets = (name for name in sorted(INHERITED) if not Settings.model_fields[name].repr)
    return [
        VARIABLES[name]
        for name in secrets
        if getattr(service, name) is not None and getattr(ledger, name) == getattr(service, name)
    ]


def host_of(service: Settings) -> str:
    """Return the service's own host name, below which ledgers get theirs unless they name one."""
    return (service.public_url and urlsplit(service.public_url).hostname) or "localhost"


def _witness_file(service: Settings) -> Path | None:
    file = service.ledgers and service.ledgers / WITNESS_FILE
    return file if file and file.exists() else None


def _address(service: Settings, host: str) -> str:
    """Return a ledger's public address, with the scheme and port of the service's."""
    if service.public_url:
        parts = urlsplit(service.public_url)
        port = f":{parts.port}" if parts.port else ""
        return f"{parts.scheme}://{host}{port}"
    return f"http://{host}:{service.port}" if host.endswith(".localhost") else f"https://{host}"
