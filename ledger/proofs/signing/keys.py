"""The ledger's secret keys: they sign its entries, its log's checkpoints, and local cosignatures.

Each key is one line of text (a C2SP note signer key), in a file that only its owner can read (0600)
or in an environment variable, never in the database. The name of the log's key is the log's origin.
A lost key is never replaced automatically. `make` creates missing keys, and its caller must know
that no entry was signed yet; `prepare` creates the successor of the application's key.
"""

import contextlib
import hmac
import os
import re
import secrets
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from shlex import quote
from typing import Self, TypeVar

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from nacl.bindings import crypto_sign, crypto_sign_BYTES, crypto_sign_seed_keypair

from ledger.kernel import durable
from ledger.kernel.bilingual import both
from ledger.kernel.system_errors import account_name, os_error_reason, path_exists
from ledger.proofs.merkle.cosignature import COSIGNATURE
from ledger.proofs.merkle.keys import ED25519, SignerKey, VerifierKey, check_name
from ledger.proofs.merkle.strict_parsing import MalformedText, NoteError

APP, LOG, WITNESS = "app", "log", "witness"
"""The three keys: of the application (signs entries), of the log (signs checkpoints), and of the
local witness (cosigns them)."""
NEXT_KEY_STEM = "app-moi"
"""The file name of the prepared key that will replace the application's key."""

_ALGORITHM = {APP: ED25519, LOG: ED25519, WITNESS: COSIGNATURE}
_SUFFIX = {APP: "/app", LOG: "", WITNESS: "/nhan-chung-tai-cho"}
_VIET = {APP: "khóa của ứng dụng", LOG: "khóa của nhật ký", WITNESS: "khóa của nhân chứng tại chỗ"}
_SECRET = 0o600  # readable by the owner of the file only
K = TypeVar("K", bound="SigningKey")
_ORIGIN = re.compile(r"[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?(?:/[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?)*")


class KeyUnusable(Exception):
    """A key is missing, unreadable or the wrong one; says so in Vietnamese."""


class KeyMissing(KeyUnusable):
    """A key exists neither in its file nor in its variable."""


def origin_of(app: VerifierKey) -> str:
    """Return the origin of the log for which an application key signs entries."""
    return app.name.removesuffix(_SUFFIX[APP])


def app_key(origin: str, public: bytes) -> VerifierKey:
    """Return the application's public key, with its usual name, from its 32 bytes."""
    return VerifierKey.of(f"{origin}{_SUFFIX[APP]}", ED25519, public)


@dataclass(frozen=True, slots=True)
class SigningKey:
    """A private key with its name; only `text` reveals its seed."""

    signer: SignerKey
    verifier: VerifierKey
    _private: Ed25519PrivateKey = field(repr=False)
    _for_sodium: bytes = field(init=False, repr=False, compare=False)

    def __post_init__(self) -> None:
        """Prepare the key for libsodium, which makes the same signatures as OpenSSL, but faster."""
        _, secret = crypto_sign_seed_keypair(self._private.private_bytes_raw())
        object.__setattr__(self, "_for_sodium", secret)

    @classmethod
    def parse(cls, text: str, place: str = "khóa bí mật") -> Self:
        """Parse a key line. Raises MalformedText, or NoteError if its key id is wrong."""
        signer = SignerKey.parse(text, place)
        private = Ed25519PrivateKey.from_private_bytes(signer.seed)
        return cls(signer, signer.verifier(private.public_key().public_bytes_raw()), private)

    @classmethod
    def new(cls, name: str, algorithm: int = ED25519) -> Self:
        """Return a new random key with a name."""
        check_name(name, "tên khóa")
        private = Ed25519PrivateKey.generate()
        public = private.public_key().public_bytes_raw()
        signer = SignerKey.of(name, algorithm, private.private_bytes_raw(), public)
        return cls(signer, signer.verifier(public), private)

    @property
    def name(self) -> str:
        """Return the name that is written with its signatures."""
        return self.signer.name

    def derived_for(self, name: str) -> "SigningKey":
        """Return the key that the owner of this one uses under another name.

        It is derived from this key's seed and the name. So there is no further secret to store, and
        two copies of a ledger that take the same name sign with the same key.
        """
        if name == self.name:
            return self
        context = f"thidua/log/v1\n{name}".encode()
        private = Ed25519PrivateKey.from_private_bytes(
            hmac.digest(self.signer.seed, context, "sha256")
        )
        seed = private.private_bytes_raw()
        public = private.public_key().public_bytes_raw()
        signer = SignerKey.of(name, self.signer.algorithm, seed, public)
        return SigningKey(signer, signer.verifier(public), private)

    @property
    def k(self) -> str:
        """Return its C2SP key id, 8 hex digits."""
        return self.signer.key_id.hex()

    @property
    def vkey(self) -> str:
        """Return the public key as one line, as verifiers get it."""
        return self.verifier.text()

    def sign(self, message: bytes) -> bytes:
        """Return the Ed25519 signature of a message, 64 bytes."""
        return crypto_sign(message, self._for_sodium)[:crypto_sign_BYTES]

    def text(self) -> str:
        """Return the key as one line: a secret."""
        return self.signer.text()


@dataclass(frozen=True, slots=True)
class AppKey(SigningKey):
    """The application's key, which signs entries; its name begins with the log's origin."""

    @property
    def origin(self) -> str:
        """Return the origin of the log."""
        return origin_of(self.verifier)


@dataclass(frozen=True, slots=True)
class Keyring:
    """Finds, creates and rotates a ledger's keys, in a directory or in environment variables.

    `from_environment` has the keys from the environment as text, by role: `APP`, `LOG`, `WITNESS`.
    `origin` is the configured name of the log, if any. In `folder`, `<role>.key` is a secret key,
    `<role>.vkey` its public half, and `app-<key id>.*` an archived application key.
    """

    folder: Path
    from_environment: Mapping[str, str] = field(default_factory=dict, repr=False)
    origin: str | None = None

    def app(self) -> AppKey:
        """Return the application's key. Raises KeyMissing, or KeyUnusable with the reason."""
        key = self._key(APP, AppKey)
        self._check(APP, key)
        return key

    def log(self) -> SigningKey:
        """Return the log's key, whose name is the origin. Raises like `app`."""
        key = self._key(LOG, SigningKey)
        self._check(LOG, key)
        return key

    def witness(self) -> SigningKey:
        """Return the local witness's key, which may have any name. Raises like `app`."""
        return self._key(WITNESS, SigningKey)

    def known_app_keys(self) -> tuple[VerifierKey, ...]:
        """Return the application's public keys with which entries may be signed.

        These are the current key, if it is available, and every `app*.vkey` in the directory:
        earlier keys, or those on a machine that only verifies.
        """
        keys = {key.text(): key for key in self.published_apps()}
        with contextlib.suppress(KeyMissing):
            current = self.app()
            keys[current.vkey] = current.verifier
        return tuple(keys.values())

    def published_apps(self, pattern: str = "app*.vkey") -> tuple[VerifierKey, ...]:
        """Return the application's public keys in the directory."""
        texts = {_text(file) for file in sorted(self.folder.glob(pattern))}
        return tuple(VerifierKey.parse(text, "khóa công khai của ứng dụng") for text in texts)

    def prepared_keys(self) -> tuple[AppKey, ...]:
        """Return the key prepared to replace the application's key, if there is one."""
        file = self.folder / f"{NEXT_KEY_STEM}.key"
        return (AppKey.parse(_text(file), str(file)),) if _key_file_exists(file) else ()

    def former_keys(self) -> tuple[AppKey, ...]:
        """Return the application's former keys, if their files are still here."""
        files = [f for f in sorted(self.folder.glob(f"{APP}-*.key")) if f.stem != NEXT_KEY_STEM]
        return tuple(AppKey.parse(_text(f), str(f)) for f in files)

    def readable_apps(self) -> list[AppKey]:
        """Return those of the application's current, prepared and former keys that can be read."""
        keys: list[AppKey] = []
        for read_keys in (lambda: (self.app(),), self.prepared_keys, self.former_keys):
            with contextlib.suppress(KeyUnusable, MalformedText, NoteError, OSError):
                keys += read_keys()
        return keys

    def prepare(self) -> AppKey:
        """Return the key that will replace the application's key; create it if there is none.

        If the prepared key is already in use through the environment variable, archive it under its
        id and prepare another.
        """
        prepared_key = next(iter(self.prepared_keys()), None)
        if prepared_key is None:
            self._create_prepared_key()
        elif APP in self.from_environment and self.app().k == prepared_key.k:  # `k` is the key id
            archive_file = self.folder / f"{APP}-{prepared_key.k}.key"
            (self.folder / f"{NEXT_KEY_STEM}.key").replace(archive_file)
            self._create_prepared_key()
        (key,) = self.prepared_keys()  # read it back: another process may have written it first
        return key

    def _create_prepared_key(self) -> None:
        """Write a new key, named like the known application keys or else after the origin."""
        known_names = [key.name for key in self.known_app_keys()]
        if not known_names and self.origin is None:
            self.app()  # raises, and says what is missing
        name = known_names[0] if known_names else f"{self.origin}{_SUFFIX[APP]}"
        self.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        key_line = f"{SigningKey.new(name).text()}\n".encode()
        durable.write_first(self.folder / f"{NEXT_KEY_STEM}.key", key_line, mode=_SECRET)

    def promote_prepared(self) -> None:
        """Replace the application's key by the prepared one, and keep the old one under its id.

        Each step can be repeated after a crash. If a variable holds the key, it cannot be replaced
        here; then the prepared key signs as soon as the ledger accepts it.
        """
        (new,) = self.prepared_keys()
        if APP in self.from_environment:
            for key in self.app(), new:  # old events need the old one when the variable changes
                durable.write_first(self.folder / f"{APP}-{key.k}.vkey", f"{key.vkey}\n".encode())
            return
        if path_exists(self.file(APP)):
            old = AppKey.parse(self.file(APP).read_text("utf-8").strip())
            if old.k != new.k:
                durable.write_first(
                    self.folder / f"{APP}-{old.k}.key", f"{old.text()}\n".encode(), mode=_SECRET
                )
        self._publish_app(new)
        durable.move(self.folder / f"{NEXT_KEY_STEM}.key", self.file(APP))

    def promote_if_signing(self, key_id: str) -> None:
        """Promote the prepared key if it already signs and the current key's file is gone.

        `key_id` is the id of the key that signs. Several processes may do this at once.
        """
        is_lost = APP not in self.from_environment and not _key_file_exists(self.file(APP))
        if is_lost and any(key.k == key_id for key in self.prepared_keys()):
            with contextlib.suppress(FileNotFoundError, ValueError):  # another process did it first
                self.promote_prepared()

    def publish_app(self) -> None:
        """Write the application's public key to its file, and keep the former one."""
        self._publish_app(self.app())

    def _publish_app(self, key: SigningKey) -> None:
        file = self.folder / f"{APP}.vkey"
        if path_exists(file):
            old = VerifierKey.parse(file.read_text("utf-8").strip(), str(file))
            if old.text() == key.vkey:
                return
            archive_file = self.folder / f"{APP}-{old.key_id.hex()}.vkey"
            durable.write_first(archive_file, f"{old.text()}\n".encode())
        durable.write_shared(file, f"{key.vkey}\n".encode(), over=lambda _: True)  # overwrites

    def missing_roles(self) -> tuple[str, ...]:
        """Return which of the three keys exist neither as a file nor as a variable."""
        return tuple(
            role
            for role in _ALGORITHM
            if role not in self.from_environment and not _key_file_exists(self.file(role))
        )

    def make(self, *roles: str) -> list[Path]:
        """Create the missing ones of these keys, or of all three; return the new files.

        The public key is written next to each, as `.vkey`. The caller must know that the ledger has
        no entries yet, because entries signed with one key cannot be verified with another.
        """
        origin = self.origin or self._origin_known() or f"thidua.local/{secrets.token_hex(4)}"
        if not _ORIGIN.fullmatch(origin):
            raise KeyUnusable(f"THIDUA_ORIGIN phải như thidua.example.vn/don-vi: {origin!r}")
        self.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        new_files = []
        for role in self.missing_roles():
            if roles and role not in roles:
                continue
            key = SigningKey.new(origin + _SUFFIX[role], _ALGORITHM[role])
            if durable.write_first(self.file(role), f"{key.text()}\n".encode(), mode=_SECRET):
                new_files.append(self.file(role))
        for role in _ALGORITHM:
            with contextlib.suppress(KeyMissing):
                vkey = self._key(role, SigningKey).vkey
                durable.write_first(self.folder / f"{role}.vkey", f"{vkey}\n".encode())
        return new_files

    def copy_from(self, source: Path) -> None:
        """Copy keys from another directory. Raises durable.Differs rather than replace one."""
        self.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        for pattern, mode in (("*.key", _SECRET), ("*.vkey", 0o644)):
            files = {self.folder / file.name: file.read_bytes() for file in source.glob(pattern)}
            durable.write_once(files, mode=mode)

    def file(self, role: str) -> Path:
        """Return the path of a key's file."""
        return self.folder / f"{role}.key"

    def _origin_known(self) -> str | None:
        for role in (APP, LOG):
            with contextlib.suppress(KeyMissing):
                return self._key(role, SigningKey).name.removesuffix(_SUFFIX[role])
        return next(map(origin_of, self.published_apps()), None)

    def _key(self, role: str, kind: type[K]) -> K:
        """Load a role's key from its environment variable, or else from its file."""
        file = self.file(role)
        text = self.from_environment.get(role)
        try:
            if text is None:
                text = _text(file)
            key = kind.parse(text.strip(), self._place(role))
        except FileNotFoundError:
            raise KeyMissing(
                both(
                    f"không có {_VIET[role]}: cần tệp {file} hoặc biến {_variable(role)}. Sổ "
                    "mới thì "
                    "tạo bằng «thidua keys new»; sổ đã có sự kiện thì chép lại khóa từ nơi cất "
                    "khóa",
                    f"A signing key is missing: the file {file}, or {_variable(role)}. For a new "
                    "ledger, run «thidua keys new»; otherwise restore the key.",
                )
            ) from None
        except OSError as error:
            raise KeyUnusable(
                f"không đọc được {self._place(role)}: {os_error_reason(error)}"
            ) from None
        except UnicodeDecodeError:
            raise KeyUnusable(f"{self._place(role)}: không phải chữ mã hóa UTF-8") from None
        except (MalformedText, NoteError) as error:
            raise KeyUnusable(str(error)) from None
        if key.signer.algorithm != _ALGORITHM[role]:
            raise KeyUnusable(f"{self._place(role)}: không phải loại khóa của {_VIET[role]}")
        return key

    def _check(self, role: str, key: SigningKey) -> None:
        """Refuse a key whose name does not belong to this ledger's log."""
        if not key.name.endswith(_SUFFIX[role]):
            says = f"tên khóa là {key.name}, phải có dạng GỐC{_SUFFIX[role]}"
            raise KeyUnusable(f"{self._place(role)}: {says}")
        origin = key.name.removesuffix(_SUFFIX[role])
        if self.origin not in {None, origin}:
            says = f"là khóa của sổ {origin}, mà THIDUA_ORIGIN là {self.origin}"
            raise KeyUnusable(f"{self._place(role)}: {says}")

    def _place(self, role: str) -> str:
        """Name a key and its variable or file in Vietnamese, for error messages."""
        is_in_variable = role in self.from_environment
        return f"{_VIET[role]} ({_variable(role) if is_in_variable else self.file(role)})"


def _text(file: Path) -> str:
    """Return the single line of a key's file. Raises KeyUnusable if permission is denied."""
    try:
        return file.read_text("utf-8").strip()
    except PermissionError:
        raise KeyUnusable(_describe_denied_access(file)) from None


def _key_file_exists(file: Path) -> bool:
    """Return whether a file exists. Raises KeyUnusable if permission is denied."""
    try:
        return path_exists(file)
    except PermissionError:
        raise KeyUnusable(_describe_denied_access(file)) from None


def _describe_denied_access(file: Path) -> str:
    """Return which file or directory this account may not open, its owner, and how to fix it.

    This happens when root copies keys back from a backup: then they belong to root.
    """
    path_from_root = [*reversed(file.parents), file]
    barrier = next((step for step in path_from_root if not _is_accessible(step)), file)
    owner = account_name(barrier.stat().st_uid)
    user = account_name(os.geteuid())
    path = quote(str(barrier))
    if barrier in {file, file.parent}:  # "run as root: …"
        remedy = f"hãy chạy bằng tài khoản root: chown -R {user}: {path} && chmod -R u+rwX {path}"
    else:  # a directory further up: "put the key directory where this account can reach it"
        remedy = f"hãy để thư mục khóa ở nơi tài khoản {user} vào được (THIDUA_KEYS)"
    return (
        f"không đọc được khóa {file}: {barrier} là của {owner}, lệnh này chạy bằng {user}; {remedy}"
    )


def _is_accessible(place: Path) -> bool:
    access_mode = os.X_OK if place.is_dir() else os.R_OK
    return os.access(place, access_mode, effective_ids=True)


def _variable(role: str) -> str:
    return f"THIDUA_{role.upper()}_KEY"
