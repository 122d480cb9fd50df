"""Where a person's name remains after its erasure: in the texts of events, and in files.

Both are searched by their content, so a new kind of event or paper needs nothing here.

The search is for the name, its earlier forms and the e-mail addresses of the person's accounts.
Files are read for a limited time. Those not reached are counted, and the next check before the
erasure continues with them. Somebody who has no code gets one with `person.name`, and is then
erased.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing
from time import monotonic

from ledger.acts.correcting.erased_names import names_in
from ledger.acts.policy import TABLE
from ledger.acts.scope import scope_of
from ledger.aggregates.name_register import NameRegister
from ledger.journal.beside.file_texts import texts_of
from ledger.kernel import patterns as re
from ledger.kernel.values import fold_marks
from ledger.ledger import Ledger
from ledger.questions.inspecting.document import file_citations

_ERASABLE = "tên hoặc địa chỉ thư của người này còn trong phần chữ của sự kiện số "
_BETWEEN = r"(?:[^a-z]|\\[nrt])*"
"""What may stand between two words. JSON writes a line break with a letter."""
_MARKED = r"(?:{}|\\3\d\d|[^ -~])(?:\\\d\d\d|[^ -~]){{0,5}}"
"""A letter with any marks, as text or as the bytes that PostgreSQL escapes."""
_IN_EVENTS = """
    select * from (select position, true, body from ledger.erasable
                   union all select notification_id, false, state from ledger.events)
                  stored (position, is_erasable, body)
     where encode(body, 'escape') ~* %s order by 1
"""
_FILES = (
    "select sha256 from ledger.files union select sha256 from desk.uploads u"
    " join desk.forms f on f.id = u.form where not desk.goes_with(f, %s)"
    " and f.role <> 'INSPECTOR' order by 1"
)
_PLACES = """
    select document ->> 'printed', '' from desk.papers
     where %(file)s = any (replaced || signed || sha256)
    union select '', act from desk.uploads u join desk.forms f on f.id = u.form
     where sha256 = %(file)s and f.role <> 'INSPECTOR'
    order by 1, 2
"""
_SECONDS, _MOST_CACHED = 20, 100_000
_SEARCHED: dict[tuple[str, int], bool | None] = {}
"""Whether a file has some names, by its SHA-256 and their hash; None: it cannot be told."""


def remaining(ledger: Ledger, council: str, person: str, names: Sequence[str]) -> Iterator[str]:
    """Yield in Vietnamese the events and files that keep any of some names, without the names."""
    with ledger.glancing() as connection:
        likely = connection.execute(_IN_EVENTS, (_likely(names),)).fetchall()
        files = [file for (file,) in connection.execute(_FILES, (person,))]
    events = [
        (at, is_erasable)
        for at, is_erasable, body in likely
        if _has(ledger, re.sub(r"\\[nrt]|\0", " ", body.decode(errors="replace")), names)
    ]
    texts = ledger.journal.chosen([at for at, is_erasable in events if is_erasable])
    whose = {
        r.position: scope_of(ledger, r, ledger.today()).council or council
        for r in texts
        if not NameRegister.owns(r.stream)
    }
    if erasable := ", ".join(str(at) for at, of in whose.items() if of == council):
        yield f"{_ERASABLE}{erasable}; muốn xóa, hãy ghi việc «{TABLE['erasure.order'].says}»"
    if others := ", ".join(str(at) for at, of in whose.items() if of != council):
        yield f"tên này còn ở sự kiện số {others}, mà chỉ Hội đồng khác xóa được"
    if fixed := ", ".join(str(at) for at, is_text in events if not (is_text and at in whose)):
        yield f"tên này còn ở sự kiện số {fixed}, trong phần không xóa được"
    found = _search(ledger, files, names)
    for file in filter(found.get, files):
        yield f"{_place(ledger, file, names)}: tệp giữ nguyên, vẫn có tên này"
    if unread := [*found.values()].count(None):
        yield f"{unread} tệp là ảnh, bản quét hoặc không đọc được: giữ nguyên, có thể có tên này"
    if left := len(files) - len(found):
        yield f"{left} tệp chưa dò kịp, có thể có tên này; trước khi xóa, kiểm tra lại thì dò tiếp"


def still_to_erase(notices: Iterable[str]) -> list[str]:
    """Return the positions of the events for which the notices of an erasure offer an order."""
    offers = (says.partition(";")[0] for says in notices if says.startswith(_ERASABLE))
    return re.findall(r"\d+", " ".join(offers))


def _has(ledger: Ledger, text: str, names: Sequence[str]) -> bool:
    return any(names_in(ledger, text, name) for name in names)


def _likely(names: Sequence[str]) -> str:
    """Return a pattern that every spelling of the names matches, and little else.

    It spares most texts the exact rule, which is slow.
    """
    words = (re.findall("[a-z]+", fold_marks(name)) for name in names)
    return "|".join(_BETWEEN.join(map(_spelt, of_name)) for of_name in words)


def _spelt(word: str) -> str:
    return "".join(_MARKED.format(c) if c in "adeiouy" else c for c in word)


def _search(ledger: Ledger, files: Sequence[str], names: Sequence[str]) -> dict[str, bool | None]:
    """Return which files have a name; those for which there was no time are left out."""
    key = hash(tuple(names))
    until = monotonic() + _SECONDS
    likely = _likely(names)
    if len(_SEARCHED) > _MOST_CACHED:
        _SEARCHED.clear()
    while monotonic() < until and (new := [f for f in files if (f, key) not in _SEARCHED]):
        with closing(texts_of(map(ledger.certificates.pdf, new))) as texts:
            for file, (text, is_whole) in zip(new, texts, strict=False):
                has = re.search(likely, text, re.IGNORECASE) and _has(ledger, text, names)
                _SEARCHED[file, key] = True if has else False if is_whole else None
                if monotonic() > until:
                    break
    return {file: _SEARCHED[file, key] for file in files if (file, key) in _SEARCHED}


def _place(ledger: Ledger, file: str, names: Sequence[str]) -> str:
    """Return what a file is: an issued paper, the copy of a recorded document, or a draft's."""
    rows = ledger.rows(_PLACES, {"file": file})
    places = [
        f"tệp kèm bản nháp «{TABLE[act].says if act in TABLE else act}»"
        if act
        else f"«{printed}» đã lập"
        for printed, act in rows
        if not _has(ledger, printed, names)
    ]
    cited = file_citations(ledger, [file], ledger.journal.head()[0])
    places += [f"tệp kèm sự kiện số {one.position}" for one in cited[:1]]
    return ", ".join(places) or f"tệp đã lưu, mã bắt đầu bằng {file[:12]}"
