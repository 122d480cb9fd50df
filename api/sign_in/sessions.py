"""Browser sessions: the cookie with a session's random id, and access to the stored sessions."""

from collections.abc import Mapping

from api.sign_in.cookies import HOST_PREFIX
from ledger.accounts import sessions
from ledger.accounts.sessions import SessionHolder
from ledger.ledger import Ledger

COOKIE = "thidua-session"
SECURE_COOKIE = f"{HOST_PREFIX}{COOKIE}"
"""Its name under https."""
LIFE_SECONDS = sessions.LIFE_HOURS * 3600


def session_id(cookies: Mapping[str, str]) -> str | None:
    """Return the id of the session that a browser says it has."""
    return cookies.get(SECURE_COOKIE) or cookies.get(COOKIE)


class BrowserSessions:
    """The sessions of one ledger; all processes that serve it know the same ones."""

    def __init__(self, ledger: Ledger | None = None) -> None:
        """Take the ledger that keeps them, or get it from the application later."""
        self.ledger = ledger

    def begin(
        self, person: str, browser: str = "", *, chosen: bool = False, id_token: str = ""
    ) -> str:
        """Start a person's session and return its id; only the id's hash is stored.

        `chosen` means that the person was picked in the demo, without credentials.
        """
        return sessions.begin(
            self._served_ledger, person, browser, chosen=chosen, id_token=id_token
        )

    def person(self, id: str) -> str | None:  # noqa: A002 — the word that fits
        """Return the person of a session; None if it has ended or never existed."""
        return sessions.person_of(self._served_ledger, id)

    def holder(self, id: str) -> SessionHolder | None:  # noqa: A002 — the word that fits
        """Return whose session it is; None if it has ended or never existed."""
        return sessions.holder_of(self._served_ledger, id)

    def end(self, id: str) -> str:  # noqa: A002 — the word that fits
        """End a session; return the ID token of the provider that was kept with it, if any."""
        return sessions.end(self._served_ledger, id)

    @property
    def _served_ledger(self) -> Ledger:
        if self.ledger is None:
            raise RuntimeError("no application serves a ledger with these sessions")
        return self.ledger
