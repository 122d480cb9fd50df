"""The command that lists award candidates, their progress, and what breaks the rules."""

from collections import Counter
from collections.abc import Iterator

import typer

from ledger.cli.console import end_with_json, tr
from ledger.cli.inspecting.score_wording import award_lines, award_status, tie_text
from ledger.cli.inspecting.wording import AnswerFormatter, code_name, join_parts
from ledger.cli.opening import AsOf, Json, Season, ValidOn, option_date, parse_as_of, reading_ledger
from ledger.cli.screen import All, say_lines
from ledger.questions.awarding.award_faults import TASK_TITLES, open_tasks_by_award
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.award_views import AwardRegister, QuotaTold
from ledger.questions.awarding.loose_ends import loose_ends

app = typer.Typer()


@app.command("awards")
def awards_command(
    season: Season,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    whole: All = False,
) -> None:
    """Sổ khen thưởng của năm: số lượng, từng đơn vị được đề nghị gì, đến đâu, trái quy định gì."""
    with reading_ledger() as ledger:
        answer = award_register(
            ledger, season, as_of=parse_as_of(as_of), valid_on=option_date(valid_on)
        )
        end_with_json(answer, wanted=json)
        say_lines(register_lines(AnswerFormatter(ledger, answer, season), answer, whole=whole))


def register_lines(words: AnswerFormatter, answer: AwardRegister, *, whole: bool) -> Iterator[str]:
    """Yield counts, then quotas and awards: all if `whole`, else only those needing attention."""
    position, awards = answer.as_of.position, answer.awards
    ends = open_tasks_by_award(
        awards, loose_ends(words.ledger, answer.season, as_of=position, valid_on=answer.valid_on)
    )
    yield tr(
        "Khen thưởng năm {season}: {count} trường hợp, chưa đúng quy định: {faulty}",
        season=answer.season, count=len(awards), faulty=sum(bool(award.faults) for award in awards),
    )  # fmt: skip
    yield words.regulation_line()
    for level in words.rules.in_order(award.level for award in awards):
        counts = Counter(award_status(award) for award in awards if award.level == level)
        statuses = (f"{count} {status}" for status, count in counts.most_common())
        yield f"{words.award_name(level)}: {', '.join(statuses)}"
    if whole and (guidance := answer.guidance):
        yield join_parts(
            tr("Hướng dẫn hằng năm: {document}", document=guidance.document.printed),
            guidance.dossier_deadline
            and tr("hồ sơ gửi chậm nhất {day}", day=guidance.dossier_deadline),
        )
    yield ""
    for quota in answer.structure:
        if whole or quota.over or quota.tie == "OPEN":
            yield f"· {quota.cluster}, {_quota(words, quota)}"
    for award in awards:
        tasks = dict.fromkeys(end.code for end in ends[award.unit, award.level])
        needs_a_look = award.faults or award.review_flagged or award.rejudged or tasks
        if whole or award.status == "REFUSED" or needs_a_look:
            first, *others = award_lines(words, award)
            yield from (f"· {award.unit}, {first}", *others)
            for code in tasks:
                yield "    " + tr("Việc chưa xong: {task}", task=code_name(code, TASK_TITLES))
    yield ""
    if not whole:
        yield tr("Xem mọi chỉ tiêu và trường hợp: thêm --all.")
    yield from words.footer_lines()


def _quota(words: AnswerFormatter, quota: QuotaTold) -> str:
    room = tr(
        "không nêu số lượng" if quota.quota is None else "số lượng {count}", count=quota.quota
    )
    return join_parts(
        f"{words.award_name(quota.level)}: {room}",
        tr(
            "suy tôn {nominated}, đề nghị {proposed}, đã tặng {granted}",
            nominated=quota.nominated, proposed=quota.proposed, granted=quota.granted,
        ),
        quota.over and tr("vượt {count}", count=quota.over),
        tie_text(quota),
    )  # fmt: skip
