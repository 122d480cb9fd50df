"""The refusal of a whole file, which every reader of files raises."""

from ledger.kernel.refusals import Invalid


class UnreadableFile(Invalid):
    """A file of which nothing can be read: why, in which line if known, and what is accepted."""

    def __init__(self, says: str, accepts: str | None = None, line: int = 0) -> None:
        """Take the message in Vietnamese."""
        super().__init__(says)
        self.accepts = accepts
        self.line = line
