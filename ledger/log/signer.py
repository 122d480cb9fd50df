"""The signer: holds the log's key and the last signed checkpoint, and refuses to sign a fork.

Its state is a file of its own and not in the ledger's database. If someone rolls back or rewrites
the database, the new tree does not extend the last signed one, and the signer refuses. The new
state is on disk before the signature is made. After a crash between the two, nobody has seen that
checkpoint, and the same one can be signed again.
"""

import json
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple, Protocol, Self

from ledger.kernel import durable
from ledger.kernel.system_errors import describe_os_error, path_exists
from ledger.log.web import (
    CONFLICT,
    FORBIDDEN,
    OK,
    UNPROCESSABLE,
    NoAnswer,
    WebResponse,
    join_url,
    send_request,
)
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note, SignatureLine, open_note, sign
from ledger.proofs.merkle.proofs import verify_consistency
from ledger.proofs.merkle.strict_parsing import (
    HASH_BYTES,
    MalformedText,
    MerkleError,
    ProofError,
    at_line,
    base64_of,
    parse_base64,
    parse_decimal,
    parse_hashes,
    parse_lines,
)
from ledger.proofs.merkle.tree import EMPTY_ROOT
from ledger.proofs.signing.keys import SigningKey
from ledger.proofs.signing.signatures import verify

_STATE = "signed.json"
_PATIENCE_SECONDS = 10
_OLD = "old "


class SignerRefuses(Exception):  # noqa: N818 — an answer, and the gravest there is
    """The tree does not extend the signed one; nothing was signed. In Vietnamese."""


class SignerAway(Exception):  # noqa: N818 — the world
    """The signer is unreachable or cannot write its state now; retry later. In Vietnamese."""


class SignerStateLost(Exception):  # noqa: N818 — an answer to the operator
    """The signer's state is missing, so it signs nothing. In Vietnamese."""


class SignedTree(NamedTuple):
    """The size and the root that were signed last."""

    size: int
    root: bytes


@dataclass(frozen=True, slots=True)
class SignRequest:
    """A checkpoint to sign, and the proof that it extends the last one.

    It is sent as an add-checkpoint body whose checkpoint has no signature yet.
    """

    old_size: int
    proof: Sequence[bytes]
    checkpoint: Checkpoint

    @classmethod
    def parse(cls, data: bytes) -> Self:
        """Return the request in a body. MalformedText names the place of an error."""
        lines = parse_lines(data, "yêu cầu ký")
        if not lines[0].startswith(_OLD) or "" not in lines:
            raise MalformedText(at_line(1), "không phải yêu cầu ký điểm kiểm")
        blank = lines.index("")
        below = "".join(f"{line}\n" for line in lines[blank + 1 :])
        return cls(
            parse_decimal(lines[0].removeprefix(_OLD), at_line(1)),
            parse_hashes(lines[1:blank], 2),
            Checkpoint.parse(below, blank + 2),
        )

    def text(self) -> str:
        """Return the request as a body."""
        lines = [f"{_OLD}{self.old_size}", *map(base64_of, self.proof), ""]
        return "".join(f"{line}\n" for line in lines) + self.checkpoint.text()


class CheckpointSigner(Protocol):
    """A signer of checkpoints, local or remote."""

    def last(self) -> SignedTree:
        """Return the tree that was signed last. Raises SignerAway or SignerStateLost."""
        ...

    def sign(self, request: SignRequest) -> SignatureLine:
        """Return the log's signature. Raises SignerRefuses, SignerAway or SignerStateLost."""
        ...


def last_signed(directory: Path, origin: str) -> SignedTree:
    """Return the tree last signed by the signer whose state is in `directory`.

    Raises SignerStateLost if the state is missing or unreadable, and SignerRefuses if it
    belongs to another log.
    """
    file = directory / _STATE
    try:
        state = json.loads(file.read_bytes())
        if state["origin"] != origin:
            raise SignerRefuses(
                f"trạng thái trong {file} là của nhật ký {state['origin']}, "
                f"còn khóa là của {origin}"
            )
        return SignedTree(int(state["size"]), parse_base64(state["root"], str(file), HASH_BYTES))
    except FileNotFoundError:
        raise SignerStateLost(
            f"không có {file}: người ký không biết đã ký đến đâu nên không ký gì. "
            "Sự kiện vẫn được ghi và an toàn; chưa có điểm kiểm mới. Hãy khôi phục tệp đó, "
            "hoặc chạy «thidua signer --begin ĐIỂM_KIỂM» với điểm kiểm mới nhất đã công bố"
        ) from None
    except (ArithmeticError, LookupError, RecursionError, TypeError, ValueError) as error:
        raise SignerStateLost(f"không đọc được {file}: {error}") from None


class Signer:
    """The local signer, with its key and its state."""

    def __init__(self, directory: Path, key: SigningKey) -> None:
        """Take the directory of the state and the log's key, whose name is the log's origin."""
        self._file = directory / _STATE
        self._key = key
        self._lock = threading.Lock()

    def begin(self, last: Note | None = None) -> None:
        """Create the state: for a new log, or from a checkpoint that the log has signed.

        Raises SignerRefuses if a state exists already, or the checkpoint is not from this log.
        """
        if path_exists(self._file):
            raise SignerRefuses(f"người ký đã có trạng thái: {self._file}")
        state = SignedTree(0, EMPTY_ROOT)
        if last is not None:
            try:
                open_note(last, [self._key.verifier], verify)
                checkpoint = Checkpoint.parse(last.text)
            except MerkleError as error:
                raise SignerRefuses(f"điểm kiểm không phải của nhật ký này: {error}") from None
            state = SignedTree(checkpoint.size, checkpoint.root)
        self._store(state)

    def has_state(self) -> bool:
        """Say whether there is a state."""
        return path_exists(self._file)

    def last(self) -> SignedTree:
        """Return what was signed last, from disk."""
        return last_signed(self._file.parent, self._key.name)

    def sign(self, request: SignRequest) -> SignatureLine:
        """Return the log's signature of a checkpoint that extends the last signed one."""
        with self._lock:
            new_state = self._check_request(request, self.last())
            try:
                self._store(new_state)
            except OSError as error:
                says = f"người ký không lưu được trạng thái: {describe_os_error(error)}"
                raise SignerAway(says) from error
            return sign(request.checkpoint.text(), self._key.signer, self._key.sign)

    def _check_request(self, request: SignRequest, last: SignedTree) -> SignedTree:
        """Return the new state, or raise SignerRefuses unless the request extends `last`."""
        new = request.checkpoint
        if new.origin != self._key.name or new.extensions:
            raise SignerRefuses(f"người ký của {self._key.name} không ký điểm kiểm như vậy")
        if new.size < last.size:
            raise SignerRefuses(
                f"nhật ký đã ký cây {last.size} mục, không ký lại cây {new.size} mục: "
                "dữ liệu đã bị đưa lùi về trước"
            )
        if request.old_size != last.size:
            raise SignerRefuses(f"bằng chứng phải đi từ cây {last.size} mục đã ký")
        try:
            verify_consistency(last.size, new.size, request.proof, last.root, new.root)
        except ProofError as error:
            raise SignerRefuses(
                f"cây {new.size} mục không nối tiếp cây {last.size} mục đã ký: {error}"
            ) from None
        return SignedTree(new.size, new.root)

    def _store(self, state: SignedTree) -> None:
        record = {"origin": self._key.name, "root": base64_of(state.root), "size": state.size}
        durable.replace(self._file, f"{json.dumps(record, ensure_ascii=False)}\n".encode())


def signature_response(signer: CheckpointSigner, body: bytes) -> WebResponse:
    """Return a signer's answer to an HTTP request."""
    try:
        line = signer.sign(SignRequest.parse(body))
    except MalformedText as error:
        return WebResponse.with_text(UNPROCESSABLE, str(error))
    except SignerRefuses as refused:
        return WebResponse.with_text(CONFLICT, str(refused))
    return WebResponse(OK, line.text().encode())


def last_signed_response(signer: CheckpointSigner) -> WebResponse:
    """Return a signer's answer to the question what was signed last."""
    last = signer.last()
    return WebResponse(OK, f"{last.size}\n{base64_of(last.root)}\n".encode())


class RemoteSigner:
    """A signer at an address (`thidua signer`), which authenticates us by a shared secret."""

    def __init__(self, url: str, secret: str, patience: float = _PATIENCE_SECONDS) -> None:
        """Take the address and the secret (THIDUA_SIGNER, THIDUA_SIGNER_SECRET).

        `patience`: how many seconds to wait for an answer.
        """
        self._url, self._patience = url, patience
        self._headers = {"Authorization": f"Bearer {secret}".rstrip()}

    def last(self) -> SignedTree:
        """Return what was signed last."""
        with self._parsing_response():
            size, root = parse_lines(self._send_request("signed"), "trả lời của người ký")
            return SignedTree(
                parse_decimal(size, at_line(1)), parse_base64(root, at_line(2), HASH_BYTES)
            )

    def sign(self, request: SignRequest) -> SignatureLine:
        """Return the log's signature."""
        answer = self._send_request("sign", request.text().encode())
        with self._parsing_response():
            (line,) = parse_lines(answer, "trả lời của người ký")
            return SignatureLine.parse(line)

    @contextmanager
    def _parsing_response(self) -> Iterator[None]:
        """Treat a malformed response as an unreachable signer."""
        try:
            yield
        except ValueError as error:  # wrong number of lines, or a malformed line
            raise SignerAway(f"không hiểu trả lời của người ký {self._url}: {error}") from None

    def _send_request(self, path: str, body: bytes | None = None) -> bytes:
        try:
            answer = send_request(
                join_url(self._url, path), body, self._headers, seconds=self._patience
            )
        except NoAnswer as away:
            raise SignerAway(f"không gặp được người ký: {away}") from None
        if answer.status == CONFLICT:
            raise SignerRefuses(answer.words())
        if answer.status == FORBIDDEN:
            raise SignerAway(f"người ký tại {self._url} không nhận bí mật THIDUA_SIGNER_SECRET")
        if answer.status != OK:
            raise SignerAway(f"người ký tại {self._url} trả lời {answer.status}: {answer.words()}")
        return answer.body
