"""Read PDFs in another process, which caps the time and memory of each file."""

import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import cache
from multiprocessing.connection import Connection, Pipe

from msgspec import msgpack

from ledger.proofs.paper_signatures.report import PdfReport, TrustStore, from_header

MEMORY, SECONDS = 750 * 2**20, 30
"""The most address space and processor time for one file."""


@contextmanager
def pdf_reader(
    trust: TrustStore, *, memory: int = MEMORY, seconds: int = SECONDS
) -> Iterator[Callable[[bytes], PdfReport]]:
    """Yield a function that reports on a file. One process serves all calls.

    The function raises OSError if that process fails, which says nothing about the file.
    """

    @cache
    def connection() -> Connection:
        parent_end, child_end = Pipe()
        stack.enter_context(parent_end)
        with child_end:
            process = subprocess.Popen(  # noqa: S603 — runs this program's own interpreter
                [sys.executable, "-Im", f"{__package__}.pdf_process", str(memory), str(seconds)],
                stdin=child_end.fileno(),
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,  # the libraries log signers' names
            )
        stack.callback(process.wait)
        stack.callback(process.kill)
        parent_end.send_bytes(msgpack.encode(trust))
        return parent_end

    def read(file: bytes) -> PdfReport:
        if b"startxref" not in (pdf := from_header(file)):
            return PdfReport("UNREADABLE")
        connection().send_bytes(pdf)
        try:
            return msgpack.decode(connection().recv_bytes(), type=PdfReport)
        except EOFError:
            raise ChildProcessError("chương trình đọc PDF đã dừng giữa chừng") from None

    with ExitStack() as stack:
        yield read
