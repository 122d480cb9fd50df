"""Extract the text of stored files: Office documents, PDFs and plain text.

The files are untrusted, so this module runs itself as a subprocess with limited memory and time.
"""

import json
import re
import resource
import signal
import subprocess
import sys
from collections.abc import Generator, Iterable
from contextlib import suppress
from html import unescape
from io import BytesIO
from typing import IO, cast
from zipfile import ZipFile

_MEMORY, _SECONDS, _LETTERS = 750 * 2**20, 15, 2_000_000
"""The most address space, time and text for one file."""
_LEAST_ON_PAGE = 40
"""A page with fewer letters is taken for a scan."""
_BREAK = re.compile(r"</(?:w:p|si|c|author|comment|dc:\w+|cp:\w+)>|<w:(?:br|tab)\b[^<>]*>")
_SIGNATURE = re.compile(rb"/Contents\s*<((?:[0-9a-fA-F]{2})+)>")


def texts_of(files: Iterable[bytes]) -> Generator[tuple[str, bool]]:
    """Yield each file's text, and whether it is complete (not so for scans or pictures).

    A file that exceeds the time or memory limit has no text. If it ends the subprocess, the
    remaining files are not read.
    """
    with subprocess.Popen(  # noqa: S603 — runs this program's own interpreter
        [sys.executable, "-I", __file__],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,  # the library logs what it reads
    ) as process:
        asking, answers = cast("tuple[IO[bytes], IO[bytes]]", (process.stdin, process.stdout))
        for file in files:
            asking.write(b"%d\n%b" % (len(file), file))
            asking.flush()
            if not (line := answers.readline()):
                yield "", False
                return
            text, is_whole = json.loads(line)
            yield text, is_whole


def _text(file: bytes) -> tuple[str, bool]:
    if file.startswith(b"PK"):
        with ZipFile(BytesIO(file)) as parts:
            xml = b" ".join(parts.read(n) for n in parts.namelist() if n.endswith(".xml")).decode()
            has_picture = any("/media/" in name for name in parts.namelist())
        return unescape(re.sub(r"<[^<>]*>", "", _BREAK.sub(" ", xml))), not has_picture
    if b"%PDF-" in file[:2048]:
        from pypdf import PdfReader  # noqa: PLC0415 — only this process needs it

        pages = [page.extract_text() for page in PdfReader(BytesIO(file)).pages]
        certificates = (bytes.fromhex(digits.decode()) for digits in _SIGNATURE.findall(file))
        signers = (der.decode(errors="replace") for der in certificates)
        return " ".join([*pages, *signers]), all(len(page) >= _LEAST_ON_PAGE for page in pages)
    return file.decode(), True


def _serve() -> None:
    """Run the subprocess: read length-prefixed files, and print a line of JSON for each."""
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    resource.setrlimit(resource.RLIMIT_AS, (_MEMORY, _MEMORY))
    while size := sys.stdin.buffer.readline():
        file, text, is_whole = sys.stdin.buffer.read(int(size)), "", False
        signal.alarm(_SECONDS)
        with suppress(Exception):  # a picture, or a damaged file
            text, is_whole = _text(file)
        signal.alarm(0)
        clean = re.sub("[\0\ud800-\udfff]", " ", text[:_LETTERS])
        sys.stdout.write(json.dumps([clean, is_whole and len(text) <= _LETTERS]) + "\n")
        sys.stdout.flush()


if __name__ == "__main__":
    _serve()
