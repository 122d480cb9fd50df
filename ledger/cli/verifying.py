"""`thidua verify`: verify the ledger against its log and witnesses, or an evidence bundle.

The log is a Merkle transparency log, whose signed checkpoints independent witnesses cosign. A
policy lists the keys to trust. A bundle is a zip of events with proofs, verified without a ledger.
The stored verdict remembers a failed verification, which blocks exports until a full one passes.
Exit codes: 0 sound, 1 tampered with, 2 inconclusive, 3 untrusted, 4 forked or rolled back, and
5 sound with lawful erasures.
"""

from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Annotated

import psycopg
import typer

from ledger.audit.evidence.findings import ERASED, GRAVEST_FIRST, SOUND, VERDICTS
from ledger.audit.verification import Request, VerificationResult, verify_ledger
from ledger.audit.verification.finding import REMARK, verdict_line
from ledger.cli.console import complain, say, tr
from ledger.cli.evidence import (
    Bundle,
    Consistency,
    MaxAge,
    Pin,
    Policy,
    Tsa,
    WithAccount,
    verify_bundle,
)
from ledger.cli.output_files import Replace, expect_can_create, write_files
from ledger.cli.progress_bar import progress_bar
from ledger.cli.screen import All, is_brief, say_lines
from ledger.english.phrases import phrase
from ledger.journal.checking.verdict import WHAT_TO_DO, VerdictFile
from ledger.journal.server.embedded import ServerUnavailable
from ledger.kernel.bilingual import as_layout, both, join_messages, prefer_english
from ledger.kernel.chosen_language import in_chosen_language, mark_untranslated, message_of
from ledger.kernel.system_errors import describe_os_error
from ledger.log.alarm import CannotRun
from ledger.operations.bootstrap import addresses
from ledger.operations.bootstrap.verdicts import verify_and_note
from ledger.operations.bootstrap.verification_request import quick_request, verification_request
from ledger.operations.hosting.outcomes import note_outcome
from ledger.settings import Settings

Since = Annotated[
    Path | None,
    typer.Option("--since", help="Sổ: chỉ đọc phần sau điểm kiểm này, đã kiểm tra từ trước."),
]
Save = Annotated[
    Path | None,
    typer.Option("--save", help="Sổ: khi đúng, ghi điểm kiểm mới nhất vào tệp, cho --since."),
]
NoSignatures = Annotated[
    bool, typer.Option("--no-signatures", help="Sổ: không kiểm tra chữ ký của ứng dụng.")
]
Quick = Annotated[bool, typer.Option("--quick", help="Sổ: chỉ đếm và đọc các sự kiện cuối.")]
Json = Annotated[
    bool,
    typer.Option(
        "--json",
        help="Sổ: mỗi phát hiện một dòng JSON, không có thì không in gì; kết luận là mã thoát. "
        "Gói: in kết quả dạng JSON.",
    ),
]
_FINDINGS_PER_CHECK = 2
app = typer.Typer()


@app.command("verify")
def verify_command(  # noqa: PLR0913, PLR0917 — each is an option
    bundle: Bundle = None,
    policy: Policy = None,
    pin: Pin = None,
    consistency: Consistency = None,
    tsa: Tsa = None,
    max_age: MaxAge = None,
    since: Since = None,
    save: Save = None,
    no_signatures: NoSignatures = False,
    quick: Quick = False,
    json: Json = False,
    *,
    whole: All = False,
    account: WithAccount = False,
    replace: Replace = False,
) -> None:
    """Kiểm chứng sổ cái, hoặc một gói, một bộ chứng cứ (GÓI; không cần sổ).

    Mã thoát: 0 đúng; 1 bị sửa; 2 không kết luận được; 3 không đáng tin; 4 rẽ nhánh hoặc lùi lại;
    5 đúng, có phần đã xóa theo luật.
    """
    if bundle is not None:
        verify_bundle(bundle, policy, pin, consistency, tsa, max_age, json=json, account=account)
    if save is not None:
        replace = replace or (since is not None and since.resolve() == save.resolve())
        expect_can_create([save], replace=replace)
    settings = Settings()
    try:
        with addresses(settings, there=True, despite_damage=True) as urls:
            if quick:
                request = quick_request(settings, urls.owner)
                outcome = verify_and_note(settings, request).result
            else:
                request = verification_request(
                    settings, urls.owner, policy, pin, since, signatures=not no_signatures
                )
                outcome = _verify(settings, request, is_own=not (policy or pin), quiet=json)
    except (psycopg.Error, ServerUnavailable, OSError) as error:
        _say_not_verified(error)
        raise typer.Exit(2) from None
    if not (quick or since or no_signatures):
        note_verdict(settings, outcome)
    if json:
        for finding in (*outcome.findings, *outcome.erased, *outcome.noted):
            say(finding.as_json())
    else:
        say_lines(_report_lines(request, outcome, show_all=not is_brief(whole=whole)))
        _warn_of_stored_failure(settings)
    if save and outcome.code in {SOUND, ERASED}:
        _save_checkpoint(save, outcome, replace=replace)
    raise typer.Exit(outcome.code)


def _say_not_verified(error: Exception) -> None:
    says = describe_os_error(error) if isinstance(error, OSError) else error
    english = str(error)
    if isinstance(error, ServerUnavailable):
        english = mark_untranslated(message_of(error))
    message = both(f"không kiểm tra được: {says}", f"Not verified: {prefer_english(english)}")
    complain(as_layout(message))


def _save_checkpoint(file: Path, result: VerificationResult, *, replace: bool) -> None:
    if result.newest is None:
        says = f"chưa ghi {file}: nhật ký chưa công bố điểm kiểm nào"
        raise CannotRun(both(says, f"{file} was not written: the log has no checkpoint yet."))
    write_files({file: result.newest.bytes()}, replace=replace)


def _verify(
    settings: Settings, request: Request, *, is_own: bool, quiet: bool
) -> VerificationResult:
    """Verify the ledger, and store the verdict only if `is_own`: its own policy was used.

    A policy supplied by the user could be wrong, and would then fail any ledger.
    """
    with progress_bar(both("Đang kiểm chứng", "Verifying"), quiet=quiet) as progress:
        if is_own:
            return verify_and_note(settings, request, progress).result
        return verify_ledger(request, progress)


def _warn_of_stored_failure(settings: Settings) -> None:
    if VerdictFile(settings.log_home).read().failures:
        complain(
            phrase(
                "Sổ ngừng xuất số liệu cho đến khi qua một lần kiểm chứng toàn bộ; {advice}",
                advice=WHAT_TO_DO,
            )
        )


def note_verdict(settings: Settings, result: VerificationResult) -> None:
    """Store a full verification's outcome for the operator; only for a hosted ledger."""
    good = result.code in {SOUND, ERASED}
    note_outcome(settings.data, "verification", VERDICTS[result.code], good=good)


def _report_lines(request: Request, result: VerificationResult, *, show_all: bool) -> Iterator[str]:
    """Yield the findings, how far the checks went, and last the verdict, which scripts read.

    Unless `show_all`, each check lists only its first findings, so none crowds out the others.
    """
    counts = Counter[str]()
    findings = (*result.findings, *result.erased, *result.noted)
    for finding in sorted(findings, key=lambda finding: GRAVEST_FIRST.index(finding.code)):
        counts[finding.check] += 1
        if show_all or counts[finding.check] <= _FINDINGS_PER_CHECK:
            yield join_messages("", ["· ", mark_untranslated(finding.line)])
    yield from (f"· {in_chosen_language(mark_untranslated(remark))}" for remark in result.remarks)
    if not show_all and max(counts.values(), default=0) > _FINDINGS_PER_CHECK:
        yield tr("Muốn xem mọi phát hiện thì thêm --all.")
    del counts[REMARK]
    for check, count in counts.items():
        yield tr("Số phát hiện của phép kiểm «{check}»: {count}", check=check, count=count)
    yield from _coverage_lines(request, result)
    if result.events or result.code != SOUND:
        yield verdict_line(result.code)
    else:
        yield tr("sổ trống: chưa có sự kiện nào được ghi, nên không có gì để kiểm chứng")


def _coverage_lines(request: Request, result: VerificationResult) -> Iterator[str]:
    yield tr("Số sự kiện trong sổ: {count}", count=result.events)
    if request.quick:
        yield tr("Kiểm tra nhanh: chỉ đọc thứ tự, các lệnh, quy định và các sự kiện cuối.")
    elif result.newest is None:
        yield tr("Chưa có điểm kiểm đáng tin nào của nhật ký xác nhận các sự kiện này.")
    elif result.code in {SOUND, ERASED} and not request.is_vouched_for(result.events):
        yield tr("Chưa có nhân chứng độc lập nào ký các sự kiện mới nhất.")
    if request.since:
        yield tr("Chỉ đọc phần sau điểm kiểm của --since.")
    if not request.signatures:
        yield tr("Không kiểm tra chữ ký của ứng dụng.")
