"""Commands on a season's duties: their calendar, its secret subscription URL, and findings.

A "duty" is a task that the regulation requires, usually by a deadline. A "finding" is a
breach of the regulation that the ledger detected; it is "cured" once it has been made good.
"""

import secrets
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from hashlib import sha256
from typing import Annotated

import typer

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.cli.console import end_with_json, say, say_file, say_json, tr
from ledger.cli.inspecting.wording import (
    AnswerFormatter,
    code_name,
    day_text,
    join_parts,
    source_suffix,
)
from ledger.cli.opening import (
    As,
    AsOf,
    Cluster,
    Json,
    Season,
    ValidOn,
    option_date,
    parse_actor,
    parse_as_of,
    reading_ledger,
    recording_ledger,
)
from ledger.cli.screen import All, ShortAnswer, say_lines
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.chosen_language import in_chosen_language
from ledger.kernel.code_names import names_of
from ledger.questions.organising.directory import season_in_words
from ledger.questions.quotations import bilingual_number
from ledger.questions.working_year import calendar as calendars
from ledger.questions.working_year.calendar import Calendar, DutyFinding, DutyTold, Findings
from ledger.questions.working_year.finding_kinds import KINDS
from ledger.questions.working_year.finding_severity import (
    findings_heading,
    kind_of,
    most_urgent_by_topic,
    sorted_by_harm,
    topic_name,
    topic_of,
)
from ledger.questions.working_year.ics_feed import ics, ledger_fingerprint
from ledger.rulebook.regulation import Regulation
from ledger.settings import Settings

SECRET_BYTES = 32
_FEW_FINDINGS = 5
"""The most findings that are listed individually without `--all`."""
app = typer.Typer()


@app.command("calendar")
def calendar_command(
    season: Season,
    cluster: Cluster,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    ics_: Annotated[
        bool, typer.Option("--ics", help="In lịch dạng iCalendar, cho chương trình lịch.")
    ] = False,
) -> None:
    """Lịch nghĩa vụ của cụm, khối: hạn, trạng thái, trách nhiệm, việc nào đã đáp ứng."""
    with reading_ledger() as ledger:
        answer = calendars.calendar(
            ledger, season, cluster, as_of=parse_as_of(as_of), valid_on=option_date(valid_on)
        )
        rules = ledger.regulations.by_id(answer.regulation)
        if ics_:
            say_file(ics(answer, ledger_fingerprint(ledger), rules).decode())
        elif json:
            say_json(answer)
        else:
            say_lines(_calendar_lines(AnswerFormatter(ledger, answer, season), answer, rules))


def _calendar_lines(words: AnswerFormatter, answer: Calendar, rules: Regulation) -> Iterator[str]:
    yield join_parts(
        _scope(words, answer, f"{answer.name} ({answer.cluster})"),
        answer.conference_on and tr("hội nghị tổng kết {day}", day=answer.conference_on),
        answer.ended_on and tr("giải thể sau ngày {day}", day=answer.ended_on),
    )
    yield from (words.regulation_line(), "")
    yield from (_duty_row(duty, rules) for duty in answer.duties)
    yield from ("", *words.footer_lines())


def _duty_row(duty: DutyTold, rules: Regulation) -> str:
    role = in_chosen_language(
        both(duty.owed_by.role_name, code_name(duty.owed_by.role, names_of(Role)))
    )
    facts = join_parts(
        tr("{duty} của {unit}: {state}" if duty.unit else "{duty}: {state}",
           duty=duty.name, unit=duty.unit, state=duty.state_label),
        duty.done_on and not duty.day_assumed and tr("làm ngày {day}", day=duty.done_on),
        duty.note and in_chosen_language(duty.note),
        tr("việc của {body}", body=join_parts(role, duty.owed_by.code, between=" ")),
    )  # fmt: skip
    due = day_text(duty.due) if duty.due else "—"
    return f"{due:>10}  {facts}{source_suffix(rules.cite(duty.clause), duty.done_by)}"


def _scope(words: AnswerFormatter, answer: Calendar | Findings, place: str | None) -> str:
    season = both(
        season_in_words(words.ledger, answer.season, "năm" if place else "Năm"),
        f"{'season' if place else 'Season'} {answer.season}",
    )
    scope = tr("{season}, xét ngày {day}", season=season, day=answer.on)
    return join_parts(place, scope, between=", ")


@app.command("findings")
def findings_command(
    season: Season,
    cluster: Annotated[str | None, typer.Option("--cluster", help="Mã cụm, khối.")] = None,
    unit: Annotated[str | None, typer.Option("--unit", help="Mã đơn vị.")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    whole: All = False,
) -> None:
    """Những việc chưa đúng quy định trong năm, của một cụm, khối, hoặc của một đơn vị."""
    point = parse_as_of(as_of)
    on = option_date(valid_on)
    with reading_ledger() as ledger:
        if cluster is not None:
            answer = calendars.findings_of_cluster(
                ledger, season, cluster, as_of=point, valid_on=on
            )
        elif unit is not None:
            answer = calendars.findings_of_unit(ledger, season, unit, as_of=point, valid_on=on)
        else:
            answer = calendars.findings_of_season(ledger, season, as_of=point, valid_on=on)
        end_with_json(answer, wanted=json)  # with --json, this prints the answer and exits
        findings_layout(AnswerFormatter(ledger, answer, season), answer, whole=whole).print(
            whole=whole
        )


def findings_layout(words: AnswerFormatter, answer: Findings, *, whole: bool) -> ShortAnswer:
    """Return the most harmful findings by topic, counts by kind, and the unrecorded steps.

    With `whole`, every topic and every finding is listed.
    """
    rules = words.ledger.regulations.by_id(answer.regulation)
    findings = calendars.substantive_findings(answer.findings)
    topics = {} if whole else most_urgent_by_topic(findings)
    if whole:
        for finding in sorted_by_harm(findings):
            topics.setdefault(topic_of(finding), []).append(finding)
    one_by_one = whole or sum(map(len, topics.values())) <= _FEW_FINDINGS
    rows = []
    for code, group in topics.items():
        places = _place_names(words, (finding.unit or finding.cluster for finding in group))
        topic = join_parts(in_chosen_language(topic_name(code) or code), places, between=": ")
        lines = [f"{in_chosen_language(bilingual_number(len(group))):>3}×  {topic}"]
        lines += (_finding_row(words, finding, rules) for finding in group if one_by_one)
        rows.append(join_messages("\n", lines))
    summary = _counts_line(findings)
    steps = calendars.unrecorded_steps(answer.findings)
    unrecorded_lines = [
        tr("{cluster}. {steps}.", cluster=words.name(code) or tr("Các cụm, khối"), steps=says)
        for code, says in steps.items()
    ]
    if duties := calendars.describe_unrecorded_duties(answer.unrecorded_duties):
        unrecorded_lines.append(f"{in_chosen_language(duties)}.")
    heading = findings_heading(findings)
    if unrecorded_lines and not findings:
        heading = tr("{heading}, ngoài những việc chưa ghi", heading=heading)
    scope = _scope(words, answer, _place_names(words, [answer.cluster or answer.unit]))
    foot = [summary if findings else "", *unrecorded_lines, *words.footer_lines()]
    return ShortAnswer(
        [heading, scope, words.regulation_line()], rows, foot, noun=tr("nhóm phát hiện"),
        abridged=bool(rows),
    )  # fmt: skip


def _counts_line(findings: Sequence[DutyFinding]) -> str:
    """Return how many findings there are: in all, cured, and of each kind."""
    counts = Counter(kind_of(finding).code for finding in findings)
    kinds = (
        tr("{kind} {count}", kind=kind.name, count=bilingual_number(counts[kind.code])).lower()
        for kind in KINDS
        if counts[kind.code]
    )
    return tr(
        "Tất cả {count} phát hiện, đã khắc phục {cured}. Theo loại: {kinds}.",
        count=bilingual_number(len(findings)), kinds=join_parts(*kinds),
        cured=bilingual_number(sum(finding.cured_on is not None for finding in findings)),
    )  # fmt: skip


def _finding_row(words: AnswerFormatter, finding: DutyFinding, rules: Regulation) -> str:
    unit = finding.unit and words.name(finding.unit)
    facts = join_parts(
        words.sentence(finding.says) + source_suffix(rules.cite(finding.clause), finding.positions),
        finding.rule and tr("cách hiểu {rule}", rule=finding.rule),
        finding.cured_on
        and tr("đã khắc phục ngày {day}", day=finding.cured_on)
        + source_suffix(None, finding.cured_by),
    )
    unit_label = unit if unit and unit not in facts else ""
    place = join_parts(finding.cluster or tr("các cụm, khối"), unit_label, between=", ")
    return f"      · {day_text(finding.arose_on)}  {place}: {facts}"


def _place_names(words: AnswerFormatter, codes: Iterable[str | None]) -> str:
    """Return the names of up to two units or clusters; for more, the first and a count."""
    places = [words.name(code) for code in dict.fromkeys(codes) if code]
    if places[2:]:
        return tr("{first} và {count} nơi khác", first=places[0], count=len(places) - 1)
    return ", ".join(places)


@app.command("calendar-address")
def address_command(
    season: Season,
    cluster: Cluster,
    by: As,
    label: Annotated[str | None, typer.Option(help="Ghi chú: lịch này ai dùng.")] = None,
    at: Annotated[
        str, typer.Option("--at", help="Địa chỉ gốc của sổ cái; bỏ trống là THIDUA_PUBLIC_URL.")
    ] = "",
) -> None:
    """Cấp địa chỉ bí mật để theo dõi lịch nghĩa vụ bằng chương trình lịch.

    Mã bí mật chỉ in ra một lần ở đây; sổ cái chỉ giữ mã băm của nó. Thu hồi bằng việc
    calendar.revoke-address với mã băm được in ra.
    """
    secret = secrets.token_urlsafe(SECRET_BYTES)
    mark = sha256(secret.encode()).hexdigest()
    action = ACTIONS["calendar.issue-address"]
    body = action.body.model_validate({"secret_sha256": mark, "label": label})
    with recording_ledger() as ledger:
        put(
            ledger,
            action.name,
            {"season": season, "cluster": cluster},
            body,
            by=parse_actor(by, ledger),
        )
    at = at or Settings().public_url or ""
    say(f"{at.rstrip('/')}/calendars/{season}/{cluster}/{secret}.ics")
    say(f"Mã băm, dùng khi thu hồi: {mark}")
