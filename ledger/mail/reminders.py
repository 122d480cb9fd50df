"""Write and queue reminder emails ("letters"; thư nhắc việc).

There are two kinds. `OWED` is weekly, and lists a person's upcoming and overdue duties.
`FIGURES` is daily, and reports points that others changed and entries that they overrode.
Letters are written from recorded events, and name no person.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from datetime import date, datetime, time, timedelta

from ledger.aggregates.season import Season
from ledger.inspection.signals.override_list import bodies_concerned
from ledger.inspection.signals.override_wording import override_deed
from ledger.journal.journal import Cut
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import join_messages
from ledger.kernel.values import VIETNAM, viet, viet_day, viet_integer
from ledger.ledger import Ledger
from ledger.mail import letters
from ledger.mail.letters import NewLetter, Round
from ledger.questions.inspecting.overrides import changes_in
from ledger.questions.organising.directory import NamesView, names_in_season, names_now, people
from ledger.questions.organising.present_roles import PresentRole, seasons_of, work_context
from ledger.questions.scoring.changed_figures import ChangedCard, ChangedFigure, changed_cards
from ledger.questions.working_year.board import WorkView, boards
from ledger.rulebook.unitemised import UNITEMISED, line_label

FROM_HOUR = time(7)
"""The earliest time of day, in Vietnam, at which letters are queued."""
REMINDER_HORIZON = timedelta(days=14)
"""How far ahead a letter reminds of a duty."""
LATE_DAYS = 60
"""How many days letters mention an overdue duty; after that only the work board shows it."""
MAX_LINES = 30

OWED, FIGURES = "OWED", "FIGURES"

_WHY_OWED = "Anh/chị nhận thư này vì đang giữ vai trò nêu trên. Khi còn việc, mỗi tuần có một thư."
_WHY_FIGURES = (
    "Anh/chị nhận thư này vì là người của đơn vị nêu trên. Mỗi ngày có nhiều nhất một thư."
)
_GREETING = "Kính gửi anh/chị,"
_ENDING = """\
Không muốn nhận thư này nữa, anh/chị mở {account} và chọn «Ngừng gửi thư cho tôi».

{sender}
Thư này do máy gửi, xin đừng trả lời.
"""


def queue_due(
    ledger: Ledger,
    now: datetime,
    readers: Callable[[], Collection[str]],
    *,
    address: str,
    sender: str,
    trial: bool = False,
) -> None:
    """Queue this week's and today's letters, unless they are queued already.

    `readers` returns the persons who can get letters, and `address` is the service's public
    URL. A new queue's first batch only sets a baseline, so that nobody is told of old events
    and no letter is repeated after a restore. With `trial`, letters are written at any hour
    and cover the whole past.
    """
    local = now.astimezone(VIETNAM)
    if local.time() < FROM_HOUR and not trial:
        return
    day = local.date()
    monday = day - timedelta(days=day.weekday())
    latest = {kind: letters.latest_round(ledger, kind) for kind in (OWED, FIGURES)}
    begins = {OWED: monday, FIGURES: day}
    due = [k for k, last in latest.items() if last is None or last.day < begins[k]]
    if not due:
        return
    recipients = set(readers()) - letters.unsubscribed_persons(ledger)
    oldest_due = date.min if trial else day - timedelta(days=LATE_DAYS)
    ending = _ENDING.format(account=f"{address}/account", sender=sender)
    for kind in due:
        last = latest[kind]
        upto, _ = ledger.journal.head()
        ledger.journal.wait_replicated()
        new_letters: Iterable[NewLetter] = ()
        if last or trial:
            since = last.upto if last else 0
            new_letters = (
                _duty_letters(ledger, day, recipients, address, ending, oldest_due)
                if kind == OWED
                else _change_letters(ledger, day, recipients, address, ending, since, upto)
            )
        letters.queue(ledger, kind, Round(begins[kind], upto), tuple(new_letters))


def _duty_letters(
    ledger: Ledger,
    day: date,
    recipients: Collection[str],
    address: str,
    ending: str,
    oldest_due: date,
) -> Iterator[NewLetter]:
    """Yield a letter for each person with duties due from `oldest_due` to `REMINDER_HORIZON`."""
    roles_by_person = {
        person: work_context(ledger, person, day).roles for person in sorted(recipients)
    }
    parts: dict[str, list[str]] = defaultdict(list)
    all_roles = [role for roles in roles_by_person.values() for role in roles]
    for season in sorted({season for role in all_roles for season in role.seasons}):
        working = [
            (person, role)
            for person in roles_by_person
            for role in work_context(ledger, person, day, season).roles
            if season in role.seasons
        ]
        actors = {(r.body, r.role): r.actor(p) for p, r in working}
        role_boards = boards(ledger, season, [*actors.values()], valid_on=day)
        duties_by_role = {
            role: [
                work
                for work in board.own
                if work.due and oldest_due <= work.due <= day + REMINDER_HORIZON
            ]
            for role, board in zip(actors, role_boards, strict=True)
        }
        names = names_in_season(ledger, season, None, None)
        for person, role in working:
            if due_work := duties_by_role[role.body, role.role]:
                duties = [_duty_line(work, role, names) for work in due_work]
                several = len(seasons_of(roles_by_person[person], role.body, role.role)) > 1
                parts[person].append(
                    _role_paragraph(role, duties, address, season if several else None)
                )
    until = f"Tính đến ngày {viet_day(day)}, anh/chị còn những việc sau."
    for person in sorted(parts):
        text = "\n\n".join((_GREETING, until, *parts[person], _WHY_OWED, ending))
        yield NewLetter(person, "Nhắc việc thi đua trong tuần", text)


def _role_paragraph(
    role: PresentRole, duties: Sequence[str], address: str, season: str | None
) -> str:
    """Return what a role owes; `season` is named if the role works in several."""
    year, of_season = (f", năm {season}", f"/seasons/{season}") if season else ("", "")
    url = f"{address}/desk/{role.body}:{role.role.value}{of_season}/work"
    return join_messages(
        "\n", (f"{role.viet}{year}:", *_bullet_list(duties), f"Mở trang việc cần làm: {url}")
    )


def _duty_line(work: WorkView, role: PresentRole, names: NamesView) -> str:
    other = work.cluster if work.cluster != role.cluster else None
    cluster_note = f", {names.get(other, other)}" if other else ""
    late = f"quá hạn {viet_integer(work.days)} ngày, " if work.days else ""
    return f"{work.name}{cluster_note}: {late}hạn {viet_day(work.due) if work.due else ''}"


def _change_letters(
    ledger: Ledger,
    day: date,
    recipients: Collection[str],
    address: str,
    ending: str,
    since: int,
    upto: int,
) -> Iterator[NewLetter]:
    """Yield a letter for each person whose organisation had points changed or entries overridden.

    Only events after position `since`, up to `upto`, are reported.
    """
    cards: dict[str, list[ChangedCard]] = defaultdict(list)
    for card in changed_cards(ledger, since, upto):
        cards[card.unit].append(card)
    overridden = _override_paragraphs(ledger, address, since, upto)
    for user in (user for user in people(ledger) if user.person in recipients):
        roles = [role for role in user.roles if role.from_day <= day <= (role.to_day or day)]
        units = {role.body for role in roles if role.role is Role.MEMBER}
        bodies = {role.body for role in roles if role.role not in {Role.ADMIN, Role.FEED_CONSUMER}}
        card_paragraphs = [
            _card_paragraph(ledger, card, address) for unit in sorted(units) for card in cards[unit]
        ]
        if parts := [*card_paragraphs, *filter(None, map(overridden.get, sorted(bodies)))]:
            text = "\n\n".join((_GREETING, *parts, _WHY_FIGURES, ending))
            subject = (
                "Điểm thi đua của đơn vị có thay đổi"
                if card_paragraphs
                else "Có việc bị ghi đè trong sổ"
            )
            yield NewLetter(user.person, subject, text)


def _override_paragraphs(ledger: Ledger, address: str, since: int, upto: int) -> dict[str, str]:
    """Return by body the paragraph on the overrides between two positions that concern it."""
    reckoning = ledger.reckoning(Cut(upto))
    names = names_now(ledger)
    seasons = reckoning.states(Season) if since < upto else ()
    lines: dict[str, dict[object, str]] = defaultdict(dict)
    for change in (change for season in seasons for change in changes_in(reckoning, season)):
        is_news = change.event.position > since and not (change.is_plain and change.is_clerical)
        for body in bodies_concerned(change) if is_news else ():
            says = override_deed(change)
            lines[body][change.entry] = f"{names.get(change.by.body, change.by.body)} {says}"
    return {
        body: join_messages("\n", (
            f"Ghi đè liên quan đến {names.get(body, body)}:", *_bullet_list([*body_lines.values()]),
            f"Xem, phản đối hoặc khôi phục: {address}/overrides?body={body}",
        ))
        for body, body_lines in lines.items()
    }  # fmt: skip


def _card_paragraph(ledger: Ledger, card: ChangedCard, address: str) -> str:
    names = names_in_season(ledger, card.season, None, None)
    heading = f"Điểm thi đua năm {card.season} của {names.get(card.unit, card.unit)}"
    url = f"{address}/seasons/{card.season}/units/{card.unit}/scorecard"
    figures = _bullet_list([_figure_line(figure) for figure in card.figures])
    return join_messages(
        "\n", (f"{heading} có thay đổi:", *figures, f"Xem lý do và văn bản: {url}")
    )


def _figure_line(figure: ChangedFigure) -> str:
    before = "chưa có điểm" if figure.before is None else f"{viet(figure.before)} điểm"
    after = "chưa có điểm" if figure.after is None else f"{viet(figure.after)} điểm"
    name = f" ({figure.name})" if figure.name else ""
    line = line_label(figure.criterion, [figure.criterion] if figure.name == UNITEMISED else ())
    return f"{line[0].upper()}{line[1:]}{name}: từ {before} thành {after}"


def _bullet_list(lines: Sequence[str]) -> list[str]:
    """Format up to `MAX_LINES` lines as bullets, followed by a count of the rest."""
    bullets = [f"- {line}" for line in lines[:MAX_LINES]]
    omitted_count = len(lines) - len(bullets)
    return [*bullets, f"- và {omitted_count} mục khác"] if omitted_count else bullets
