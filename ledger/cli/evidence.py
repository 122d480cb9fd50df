"""Commands that create and verify evidence bundles, and print the policy for verifiers.

A bundle is a zip of the events on one unit's score or one disagreement, with proofs that an
outsider can check. The policy lists the keys of the log and witnesses that a verifier trusts.
"""

import time
from pathlib import Path
from typing import Annotated, NoReturn

import typer

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.audit.evidence.account import report_of
from ledger.audit.evidence.bundle import bundle, bundle_event_at
from ledger.audit.evidence.findings import ERASED, SOUND
from ledger.audit.evidence.glossary import glossary
from ledger.audit.evidence.verifier import VerifierInputPaths, verify_bundle_file
from ledger.audit.verification.finding import verdict_line
from ledger.cli.console import complain, say, tr
from ledger.cli.opening import Season, parse_actor, reading_ledger, recording_ledger
from ledger.cli.output_files import Out, Replace, expect_can_create, write_files
from ledger.cli.pasting import pasteable_command
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import as_layout, both, join_messages, prefer_english
from ledger.kernel.chosen_language import message_of
from ledger.kernel.system_errors import describe_os_error
from ledger.ledger import Ledger
from ledger.log.alarm import CannotRun
from ledger.operations.bootstrap import log_view
from ledger.questions.inspecting.proof import proof_words, wait_for_proof
from ledger.settings import Settings

WAIT_SECONDS = 30
_LIMITS = (
    "A bundle proves that its events are genuine, in order and unchanged. It does not prove that "
    "other streams have no further events, or that what was recorded is true."
)

Bundle = Annotated[
    Path | None, typer.Argument(metavar="GÓI", help="Gói chứng cứ; bỏ trống: kiểm tra sổ cái.")
]
Policy = Annotated[
    Path | None,
    typer.Option("--policy", help="Sổ hoặc gói: tệp chính sách lấy từ bên ngoài; gói phải có."),
]
Pin = Annotated[Path | None, typer.Option("--pin", help="Sổ hoặc gói: điểm kiểm đã giữ từ trước.")]
Consistency = Annotated[
    Path | None,
    typer.Option("--consistency", help="Gói: bằng chứng nhất quán giữa điểm kiểm đó và gói."),
]
Tsa = Annotated[
    Path | None, typer.Option("--tsa", help="Gói: chứng thư gốc (PEM) của nơi cấp dấu thời gian.")
]
WithAccount = Annotated[bool, typer.Option("--account", help="Gói: in cả bản tường thuật.")]
MaxAge = Annotated[
    int | None,
    typer.Option("--max-age", min=0, max=999_999, help="Gói: điểm kiểm cũ nhất, tính bằng ngày."),
]
app = typer.Typer()


@app.command("bundle")
def bundle_command(  # noqa: PLR0913, PLR0917 — each is an option
    season: Season,
    unit: Annotated[
        str | None, typer.Argument(metavar="ĐƠN_VỊ", help="Mã đơn vị, khi gói về điểm.")
    ] = None,
    dispute: Annotated[
        str | None, typer.Option("--dispute", help="Mã ý kiến khác nhau, khi gói về ý kiến.")
    ] = None,
    who: Annotated[
        str | None, typer.Option("--as", help="Người làm: NGƯỜI:ĐƠN_VỊ:VAI_TRÒ.")
    ] = None,
    reason: Annotated[str | None, typer.Option("--reason", help="Lập gói để làm gì.")] = None,
    without_reasons: Annotated[
        bool, typer.Option("--without-reasons", help="Không kèm phần ghi lý do.")
    ] = False,
    made: Annotated[
        int | None, typer.Option("--made", min=1, help="Cắt lại gói đã lập ở sự kiện này.")
    ] = None,
    out: Out = None,
    key: Annotated[
        str | None, typer.Option("--key", help="Mã lệnh; lặp lại cùng mã thì không ghi hai lần.")
    ] = None,
    wait: Annotated[
        int,
        typer.Option("--wait", min=0, max=600, help="Chờ nhân chứng nhiều nhất bao nhiêu giây."),
    ] = WAIT_SECONDS,
    *,
    replace: Replace = False,
) -> None:
    """Lập gói chứng cứ về điểm của một đơn vị, hoặc về một ý kiến khác nhau, và ghi ra tệp zip."""
    with recording_ledger() if made is None else reading_ledger() as ledger:
        if made is None:
            if who is None:
                raise typer.BadParameter(
                    phrase("phải nêu --as NGƯỜI:CƠ_QUAN:VAI_TRÒ, hoặc --made SỐ")
                )
            if out is not None and key is None:  # a repeated command finds its own file
                expect_can_create([out], replace=replace)
            request = {"season": season, "unit": unit, "dispute": dispute, "reason": reason}
            fields = {name: value for name, value in request.items() if value is not None}
            body = ACTIONS["evidence-bundle.make"].body.model_validate(
                {**fields, "without_reasons": without_reasons}
            )
            put_as = parse_actor(who, ledger)
            made = put(ledger, "evidence-bundle.make", {}, body, by=put_as, command=key).position
            say(tr("đã ghi việc lập gói: sự kiện số {position}", position=made))
        elif (its_season := bundle_event_at(ledger, made).facts.season) != season:
            actual = phrase("gói số {made} thuộc năm {season}", made=made, season=its_season)
            mismatch = phrase(", không phải {season}", season=season)
            raise typer.BadParameter(join_messages("", [actual, mismatch]))
        file = out or Path(f"goi-chung-cu-{season}-{made}.zip")
        retry_command = pasteable_command("bundle", season, "--made", str(made))
        try:
            _write_bundle(ledger, made, file, wait, retry_command, replace=replace)
        except (CannotRun, OSError) as error:
            _complain(_write_failure_message(error, retry_command))


def _write_failure_message(error: CannotRun | OSError, retry_command: str) -> str:
    """Return why a bundle that is already recorded was not written, and how to try again."""
    cause = message_of(error)
    retry = phrase("cắt lại bằng: {again}", again=retry_command)
    if isinstance(error, OSError):
        cause = both(f"hệ điều hành không cho: {describe_os_error(error)}", str(error))
        retry = phrase("hãy xem quyền và chỗ trống của đĩa, rồi {retry}", retry=retry)
    reassurance = phrase("Việc lập gói đã ghi vào sổ, không mất gì; {retry}", retry=retry)
    return join_messages(". ", [cause, reassurance])


def _write_bundle(
    ledger: Ledger, made_position: int, file: Path, wait: int, retry_command: str, *, replace: bool
) -> None:
    """Wait up to `wait` seconds for a checkpoint to cover a bundle, then write it to a file.

    `made_position` is that of the event that created the bundle. If no checkpoint comes, exit
    with 2 and suggest `retry_command`.
    """
    is_proven = wait_for_proof(ledger, made_position, wait).size is not None
    proof = proof_words(ledger, made_position)
    if not is_proven:
        _complain(
            phrase("{proof} Gói cắt sau được bằng: {again}", proof=proof, again=retry_command)
        )
    content = bundle(ledger, made_position)
    write_files({file: content}, replace=replace)
    say(tr("đã ghi {file}: {size} byte. {proof}", file=file, size=len(content), proof=proof))


def _complain(says: str) -> NoReturn:
    complain(says)
    raise typer.Exit(2)


@app.command("policy")
def policy_command() -> None:
    """In chính sách nhân chứng của nhật ký; người kiểm chứng phải nhận nó bằng đường riêng."""
    policy = log_view(Settings()).policy_text()
    if policy is None:
        say(tr("nhật ký minh bạch chưa bắt đầu"), err=True)
        raise typer.Exit(1)
    typer.echo(policy, nl=False)


def verify_bundle(
    bundle: Path,
    policy: Path | None,
    pin: Path | None,
    consistency: Path | None,
    tsa: Path | None,
    max_age: int | None,
    *,
    json: bool,
    account: bool = False,
) -> None:
    """Verify a bundle and exit with its code; only the policy's file determines whom to trust."""
    if policy is None:
        raise typer.BadParameter(phrase("kiểm chứng gói phải nêu --policy, lấy từ ngoài gói"))
    checkpoint, proof, roots = (
        None if path is None else str(path) for path in (pin, consistency, tsa)
    )
    outside = VerifierInputPaths(str(policy), checkpoint, proof, roots)
    outcome = verify_bundle_file(str(bundle), outside, max_age, int(time.time()))
    report = report_of(outcome, glossary() if account else None, as_json=json)
    # The report is the standalone verifier's, which has no English.
    limits = [_LIMITS] if outcome.code in {SOUND, ERASED} else []
    verdict = prefer_english(verdict_line(outcome.code))
    english = "\n".join(["Details, in Vietnamese:", report, *limits, verdict, ""])
    say(as_layout(report if json else both(report, english)), nl=False)  # it guards its own lines
    raise typer.Exit(outcome.code)
