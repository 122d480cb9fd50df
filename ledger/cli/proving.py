"""Commands that print proofs of the transparency log in formats that other programs read."""

from typing import Annotated

import typer

from ledger.cli.console import say
from ledger.cli.opening import reading_ledger
from ledger.proofs.merkle.strict_parsing import base64_of
from ledger.questions.inspecting.proof import consistency, proof

app = typer.Typer()


@app.command("proof")
def proof_command(
    position: Annotated[int, typer.Argument(min=1, metavar="VỊ_TRÍ", help="Vị trí của sự kiện.")],
) -> None:
    """In bằng chứng rằng một sự kiện nằm trong nhật ký minh bạch (C2SP tlog-proof)."""
    with reading_ledger() as ledger:
        typer.echo(proof(ledger, position).text(), nl=False)


@app.command("consistency")
def consistency_command(
    old: Annotated[int, typer.Argument(min=0, metavar="CŨ", help="Cỡ cây nhỏ.")],
    new: Annotated[int, typer.Argument(min=0, metavar="MỚI", help="Cỡ cây lớn.")],
) -> None:
    """In bằng chứng rằng cây lớn là cây nhỏ viết tiếp, mỗi dòng một giá trị băm."""
    with reading_ledger() as ledger:
        for node_hash in consistency(ledger, old, new):
            say(base64_of(node_hash))
