"""A log's tree in memory, and keys made for a test: what signer and witness are asked with."""

from contextlib import contextmanager
from threading import Thread

import uvicorn
from starlette.applications import Starlette
from starlette.responses import Response
from starlette.routing import Route

from api.main import address_of, bind_listener
from ledger.log.signer import SignRequest
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.cosignature import COSIGNATURE
from ledger.proofs.merkle.note import Note, sign
from ledger.proofs.merkle.proofs import consistency_proof
from ledger.proofs.merkle.tiles import Tile, new_tiles
from ledger.proofs.merkle.tree import leaf_hashes, root_of
from ledger.proofs.merkle.witnessing import AddCheckpoint
from ledger.proofs.signing.keys import SigningKey

ORIGIN = "so-cai.vi-du/2024"
LOG = SigningKey.new(ORIGIN)
OTHER = SigningKey.new("khac.vi-du")
WITNESS = SigningKey.new("thanh-tra.vi-du/1", COSIGNATURE)


class Clock:
    """A clock that a test sets, in POSIX seconds."""

    now = 1_800_000_000

    def __call__(self):
        return self.now


class Tree:
    """A tree over made-up entries; `other` makes one that goes its own way from some entry on."""

    def __init__(self, many: int, other_from: int | None = None) -> None:
        def entry(n: int) -> bytes:
            changed = other_from is not None and n >= other_from
            return f"{'khác' if changed else 'mục'} {n}".encode()

        self.leaves = leaf_hashes(entry(n) for n in range(many))
        self.tiles = dict(new_tiles(0, self.leaves, lambda *_: b""))

    def read(self, level, n, width):
        whole = next(t for w in range(width, 257) if (t := self.tiles.get(Tile(level, n, w))))
        return whole[: 32 * width]

    def checkpoint(self, size, origin=ORIGIN):
        return Checkpoint(origin, size, root_of(self.leaves[: 32 * size]))

    def proof(self, old, size):
        made = dict(new_tiles(0, self.leaves[: 32 * size], lambda *_: b""))
        return tuple(consistency_proof(old, size, over(made, self.read)))

    def to_sign(self, old, size):
        return SignRequest(old, self.proof(old, size), self.checkpoint(size))

    def note(self, size, *keys):
        text = self.checkpoint(size).text()
        return Note(text, tuple(sign(text, k.signer, k.sign) for k in keys or (LOG,)))

    def to_cosign(self, old, size, *keys):
        return AddCheckpoint(old, self.proof(old, size), self.note(size, *keys)).text().encode()


@contextmanager
def served(app):
    """An application on a real socket of the loopback; yields its address."""
    made = bind_listener("127.0.0.1", 0)
    server = uvicorn.Server(uvicorn.Config(app, log_level="error", access_log=False))
    thread = Thread(target=server.run, kwargs={"sockets": [made]})
    thread.start()
    try:
        while not server.started and thread.is_alive():
            thread.join(0.01)
        yield address_of(made)
    finally:
        server.should_exit = True
        thread.join()
        made.close()


def submission_only(witness):
    """A witness that serves its checkpoints at another address, as tlog-witness allows."""

    async def add(request):
        answer = witness.add(await request.body())
        return Response(answer.body, answer.status, {"Content-Type": answer.media_type})

    return Starlette(routes=[Route("/w1/add-checkpoint", add, methods=["POST"])])


def over(made, read):
    """Return a reader that returns the given new tiles, and reads all others with `read`."""

    def both(level, n, width):
        known = made.get(Tile(level, n, width))
        return read(level, n, width) if known is None else known

    return both
