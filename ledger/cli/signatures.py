"""The command that checks the digital signatures of any PDF, without a ledger."""

from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.console import say
from ledger.cli.opening import Json
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import join_messages
from ledger.kernel.chosen_language import in_chosen_language
from ledger.operations.bootstrap import CannotRun, warn
from ledger.proofs.paper_signatures.reader import pdf_reader
from ledger.proofs.paper_signatures.trust import items_of_folder, trust_store
from ledger.proofs.paper_signatures.verdicts import verdict_lines, verdict_on
from ledger.settings import Settings

app = typer.Typer()


@app.command("signatures")
def signatures_command(
    files: Annotated[list[Path], typer.Argument(metavar="TỆP", help="Các tệp PDF.")],
    certificates: Annotated[
        Path | None,
        typer.Option(metavar="THƯ_MỤC", help="Thư mục chứng thư; mặc định THIDUA_CERTIFICATES."),
    ] = None,
    json: Json = False,
) -> None:
    """Kiểm tra chữ ký số của các tệp PDF; không cần sổ.

    Mã thoát 0 khi tệp nào cũng hợp lệ hoặc không có chữ ký số; nếu không thì 1.
    """
    if missing := [str(path) for path in files if not path.is_file()]:
        raise CannotRun(phrase("không có tệp {missing}", missing=", ".join(missing)))
    items, faults = items_of_folder(certificates or Settings().certificates)
    trust = trust_store(items)
    verdicts = set()
    faults += (
        phrase(
            "không dùng mục có dấu vân tay {id}: {why}",
            id=certificate.fingerprint,
            why=certificate.fault,
        )
        for certificate in items
        if certificate.fault
    )
    faults += (
        phrase(
            "chứng thư gốc có dấu vân tay {fingerprint} chưa được tin; nếu nơi cấp xác nhận, hãy "
            "lấy dấu đó làm tên tệp",
            fingerprint=certificate.fingerprint,
        )
        for certificate in items
        if certificate.kind == "ROOT"
        and certificate.fingerprint not in trust.roots
        and not certificate.fault
    )
    if not items:
        faults.append(phrase("chưa có chứng thư nào: lệnh này chỉ đọc thư mục của --certificates"))
    for fault in faults:
        warn(fault)
    with pdf_reader(trust) as read_pdf:
        for path in files:
            file = path.read_bytes()
            report = read_pdf(file)
            answer = verdict_on(file, report)
            verdicts.add(answer.verdict)
            if json:
                say(answer.model_dump_json())
                continue
            says, *notes = verdict_lines(file, report)
            say(join_messages(": ", [str(path), says]))
            signers = (signature.line for signature in answer.signatures)
            for line in filter(None, dict.fromkeys([report.head.line, *signers, *notes])):
                say(f"  {in_chosen_language(line)}")
    raise typer.Exit(0 if verdicts <= {"VALID", "UNSIGNED"} else 1)
