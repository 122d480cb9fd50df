"""The demo's invented authority."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from io import BytesIO

from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.pdf_utils.writer import PageObject, PdfFileWriter

from ledger.demo.authority import new_key_holder, signed_pdf


def test_it_signs_while_an_event_loop_runs_as_in_tests_with_a_browser():
    writer, blank = PdfFileWriter(), BytesIO()
    writer.insert_page(PageObject([], (0, 0, 595, 842)))
    writer.write(blank)

    async def sign() -> bytes:
        return signed_pdf(blank.getvalue(), new_key_holder("Nơi cấp giả định"))

    # On a thread of its own, since a browser's loop may already run on this one.
    with ThreadPoolExecutor(1) as apart:
        signed = apart.submit(asyncio.run, sign()).result()
    assert len(PdfFileReader(BytesIO(signed)).embedded_signatures) == 1
