"""When a visitor may "choose a person": sign in as anyone without credentials, in the demo only.

Visitors can store their own tables in the demo, so by default only this machine may choose. A
reverse proxy connects from this machine too, so a request must show that it came directly, and no
setting may imply remote requests. Choosing ends permanently once the ledger links an account to a
person, or once the service starts with an issuer or a public address. THIDUA_DEMO lets everyone
choose, as long as the ledger holds only the demo.
"""

from collections.abc import Callable
from ipaddress import ip_address
from typing import Literal, NamedTuple
from urllib.parse import urlsplit

from starlette.datastructures import Headers
from starlette.requests import Request

from ledger.accounts import person_choice
from ledger.ledger import Ledger

_PROXY_HEADERS = frozenset(
    {
        "cf-connecting-ip",
        "client-ip",
        "fastly-client-ip",
        "forwarded",
        "true-client-ip",
        "via",
        "x-client-ip",
        "x-cluster-client-ip",
        "x-original-host",
        "x-real-ip",
    }
)
_PROXIED = (
    "yêu cầu này không đến thẳng từ trình duyệt trên máy chạy sổ cái nên không được chọn người; "
    "nếu sổ cái có máy chủ trung gian đứng trước, người quản trị cần đặt THIDUA_PUBLIC_URL (địa "
    "chỉ công khai), rồi mời từng người đặt mật khẩu («thidua account invite») hoặc đặt nơi cấp "
    "danh tính (THIDUA_ISSUER, cùng THIDUA_CLIENT_ID hoặc THIDUA_JWKS)"
)
_ENDED = (
    "sổ cái này không cho chọn người; hãy đăng nhập, hoặc xin người quản trị một lời mời. Nếu chưa "
    "người quản trị nào có tài khoản, hãy chạy lại sổ rồi mở địa chỉ dùng một lần mà lệnh in ra"
)
TokenReach = Literal["ANYWHERE", "NO_PROXY", "THIS_MACHINE", "NOWHERE"]


class ChoiceSettings(NamedTuple):
    """The settings that decide whether a person may be chosen in the demo."""

    is_open_to_all: bool = False
    """Whether the choice is open to all while the ledger holds the demo season only."""
    barred_reason: str = ""
    """Why the settings bar choosing, unless `is_open_to_all` applies; empty if they do not."""
    loopback_only: bool = False
    """Whether the request's Host, Origin and Referer must name this machine."""
    demo_only: Callable[[Ledger], bool] = lambda _: False
    """Returns whether a ledger holds only the demo's seasons, and tables that its visitors kept."""
    reach: TokenReach = "NO_PROXY"
    """From where a real ledger accepts the demo issuer's tokens, which can also name anyone."""

    def accepts_demo_token(self, request: Request, ledger: Ledger) -> bool:
        """Return whether a token of the demo's issuer counts in a request."""
        is_direct = not is_proxied(request)
        is_within_reach = {
            "ANYWHERE": True,
            "NO_PROXY": is_direct,
            "THIS_MACHINE": is_direct and is_loopback(f"//{request.headers.get('host', '')}"),
            "NOWHERE": False,
        }[self.reach]
        return is_within_reach or (
            self.is_demo(ledger) if self.is_open_to_all else self.is_invented(ledger)
        )

    def is_demo(self, ledger: Ledger) -> bool:
        """Return the answer of `demo_only`, cached because every request of a visitor needs it."""
        return ledger.cache.cached_result(
            "demo", lambda: self.demo_only(ledger), source=self.demo_only
        )

    def is_invented(self, ledger: Ledger) -> bool:
        """Return whether a ledger holds only made-up demo data, without any visitor's tables."""
        return self.demo_only(ledger) and not person_choice.seasons_saved_in_trial(ledger)

    def refusal(self, request: Request, ledger: Ledger) -> str:
        """Return why a request may not choose a person, in Vietnamese; empty: it may."""
        if self.is_open_to_all and self.is_demo(ledger):
            return ""
        if self.barred_reason:
            return self.barred_reason
        if not self.is_demo(ledger) or person_choice.has_ended(ledger):
            return _ENDED
        headers = request.headers
        if is_proxied(request):
            return _PROXIED
        if self.loopback_only and not _names_this_machine(headers):
            return _PROXIED
        # nginx, as installed, names this machine as the host and adds nothing. But no proxy passes
        # on the Connection header, in which every browser asks to keep its connection.
        keeps_alive = "keep-alive" in headers.get("connection", "").lower()
        return "" if keeps_alive or self.is_invented(ledger) else _PROXIED


def is_proxied(request: Request) -> bool:
    """Return whether a request has signs of a proxy."""
    by_proxies = any(n in _PROXY_HEADERS or n.startswith("x-forwarded") for n in request.headers)
    return by_proxies or request.scope.get("http_version") == "1.0"


def _names_this_machine(headers: Headers) -> bool:
    """Return whether the host asked for, and the page that asks, are names of this machine.

    Another name may lead here as well: by a proxy, or by a site whose name was pointed at this
    machine to get past the browser (DNS rebinding).
    """
    hosts = headers.getlist("host")
    pages = [headers[name] for name in ("origin", "referer") if name in headers]
    return (
        len(hosts) == 1
        and is_loopback(f"//{hosts[0]}")
        and all(is_loopback(page) for page in pages)
    )


def is_loopback(address: str) -> bool:
    """Return whether an address belongs to this machine.

    >>> is_loopback("http://127.0.0.1:8000"), is_loopback("//[::1]"), is_loopback("//localhost:1")
    (True, True, True)
    >>> is_loopback("https://thidua.example.vn"), is_loopback("//127.0.0.1.example.vn")
    (False, False)
    """
    try:
        host = urlsplit(address).hostname or ""
        return host == "localhost" or host.endswith(".localhost") or ip_address(host).is_loopback
    except ValueError:
        return False
