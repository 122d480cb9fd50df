"""What commands tell an operator whose ledger has no administrator who can sign in."""

from ledger import demo
from ledger.accounts import person_choice
from ledger.kernel.bilingual import both
from ledger.kernel.system_errors import path_exists
from ledger.ledger import Ledger
from ledger.operations.first_start.first_sign_in import locked_out_admins, renew_address
from ledger.operations.hosting.listing import LISTING
from ledger.settings import Settings


def address_lines(ledger: Ledger, settings: Settings) -> list[str]:
    """Issue a one-time sign-in URL at start-up and return lines showing it; [] if not needed."""
    path = None if _is_open_demo(ledger, settings) else renew_address(ledger, settings.data)
    if path is None:
        return []
    says = both(
        "Chưa người quản trị nào có tài khoản. Mở địa chỉ sau trong trình duyệt để đặt mật khẩu và "
        "vào sổ. Địa chỉ dùng một lần; đừng đưa cho ai:",
        "No administrator has an account yet. Open this address in a browser to set a password and "
        "sign in. It works once; give it to nobody:",
    )
    return [says, "", f"    {settings.address}{path}", ""]


def how_to_sign_in(ledger: Ledger, settings: Settings) -> list[str]:
    """Return the line on how the administrator first signs in; none if somebody can already."""
    admins = [] if _is_open_demo(ledger, settings) else locked_out_admins(ledger)
    if not admins:
        return []
    person, body = admins[0].person, admins[0].body
    invite = f"account invite {person} --as {person}:{body}:ADMIN"
    if path_exists(settings.data / LISTING):  # a service of many ledgers prints no addresses
        command = f"«thidua --ledger {settings.data.name} {invite}»"
        vietnamese, english = f"Lệnh {command}", command
    else:
        vietnamese = f"Lệnh «thidua serve», «thidua start» hay «thidua {invite}»"
        english = f"«thidua serve», «thidua start» or «thidua {invite}»"
    return [
        both(
            f"{vietnamese} in một địa chỉ dùng một lần để người quản trị vào trang web.",
            f"{english} prints a one-time address at which the administrator signs in.",
        )
    ]


def _is_open_demo(ledger: Ledger, settings: Settings) -> bool:
    return demo.has_only_demo_data(ledger) and (
        settings.demo or not person_choice.has_ended(ledger)
    )
