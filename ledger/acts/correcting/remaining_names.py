"""Report where a person's name remains after its erasure: in event texts, and in files.

Both are searched by content, so a new kind of event or document needs no code here. The
search is for the name, its earlier forms and the e-mail addresses of the person's accounts.

Files are read for a limited time. Those not reached are counted, and the next check before
the erasure continues with them. To erase a person who has no code, first give them one with
the command `person.name`.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing
from time import monotonic

from ledger.acts.correcting.erased_names import contains_name
from ledger.acts.policy import TABLE
from ledger.acts.scope import scope_of
from ledger.aggregates.name_register import NameRegister
from ledger.journal.beside.file_texts import texts_of
from ledger.kernel import patterns as re
from ledger.kernel.values import fold_accents
from ledger.ledger import Ledger
from ledger.questions.inspecting.document import file_citations

_ERASABLE_NOTICE = "tên hoặc địa chỉ thư của người này còn trong phần chữ của sự kiện số "
_WORD_GAP = r"(?:[^a-z]|\\[nrt])*"
"""What may stand between two words. JSON writes a line break with a letter."""
_MARKED_LETTER = r"(?:{}|\\3\d\d|[^ -~])(?:\\\d\d\d|[^ -~]){{0,5}}"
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
_FILE_USES = """
    select document ->> 'printed', '' from desk.papers
     where %(file)s = any (replaced || signed || sha256)
    union select '', act from desk.uploads u join desk.forms f on f.id = u.form
     where sha256 = %(file)s and f.role <> 'INSPECTOR'
    order by 1, 2
"""
_SEARCH_SECONDS, _MOST_CACHED = 20, 100_000
_SEARCHED: dict[tuple[str, int], bool | None] = {}
"""A cache from (file's SHA-256, hash of the names) to whether it has one; None if unreadable."""


def remaining_name_notices(
    ledger: Ledger, council: str, person: str, names: Sequence[str]
) -> Iterator[str]:
    """Yield in Vietnamese the events and files that still contain `names`, without quoting them."""
    with ledger.glancing() as connection:
        likely = connection.execute(_IN_EVENTS, (_rough_pattern(names),)).fetchall()
        files = [file for (file,) in connection.execute(_FILES, (person,))]
    events = [
        (position, is_erasable)
        for position, is_erasable, body in likely
        if _has_any_name(ledger, re.sub(r"\\[nrt]|\0", " ", body.decode(errors="replace")), names)
    ]
    texts = ledger.journal.events_at([position for position, is_erasable in events if is_erasable])
    # Only the council that an event belongs to can order the erasure of its erasable text.
    councils = {
        event.position: scope_of(ledger, event, ledger.today()).council or council
        for event in texts
        if not NameRegister.owns(event.stream)
    }
    erasable = ", ".join(str(position) for position, owner in councils.items() if owner == council)
    others = ", ".join(str(position) for position, owner in councils.items() if owner != council)
    permanent = ", ".join(
        str(position) for position, is_text in events if not (is_text and position in councils)
    )
    if erasable:
        yield (
            f"{_ERASABLE_NOTICE}{erasable}; muốn xóa, hãy ghi việc «{TABLE['erasure.order'].says}»"
        )
    if others:
        yield f"tên này còn ở sự kiện số {others}, mà chỉ Hội đồng khác xóa được"
    if permanent:
        yield f"tên này còn ở sự kiện số {permanent}, trong phần không xóa được"
    has_name = _search(ledger, files, names)
    for file in filter(has_name.get, files):
        yield f"{_describe_file(ledger, file, names)}: tệp giữ nguyên, vẫn có tên này"
    if unread := [*has_name.values()].count(None):
        yield f"{unread} tệp là ảnh, bản quét hoặc không đọc được: giữ nguyên, có thể có tên này"
    if left := len(files) - len(has_name):
        yield f"{left} tệp chưa dò kịp, có thể có tên này; trước khi xóa, kiểm tra lại thì dò tiếp"


def erasable_positions_in(notices: Iterable[str]) -> list[str]:
    """Extract from `remaining_name_notices` the positions that an erasure order could clear."""
    offers = (says.partition(";")[0] for says in notices if says.startswith(_ERASABLE_NOTICE))
    return re.findall(r"\d+", " ".join(offers))


def _has_any_name(ledger: Ledger, text: str, names: Sequence[str]) -> bool:
    return any(contains_name(ledger, text, name) for name in names)


def _rough_pattern(names: Sequence[str]) -> str:
    """Return a regular expression that matches every spelling of the names, and little else.

    It is a prefilter for the exact test, `contains_name`, which is slow.
    """
    words = (re.findall("[a-z]+", fold_accents(name)) for name in names)
    return "|".join(_WORD_GAP.join(map(_word_pattern, of_name)) for of_name in words)


def _word_pattern(word: str) -> str:
    return "".join(_MARKED_LETTER.format(c) if c in "adeiouy" else c for c in word)


def _search(ledger: Ledger, files: Sequence[str], names: Sequence[str]) -> dict[str, bool | None]:
    """Map each file searched in time to whether it has a name; None if it is not fully read."""
    key = hash(tuple(names))
    until = monotonic() + _SEARCH_SECONDS
    likely = _rough_pattern(names)
    if len(_SEARCHED) > _MOST_CACHED:
        _SEARCHED.clear()
    while monotonic() < until and (new := [f for f in files if (f, key) not in _SEARCHED]):
        with closing(texts_of(map(ledger.certificates.pdf, new))) as texts:
            for file, (text, is_whole) in zip(new, texts, strict=False):
                if re.search(likely, text, re.IGNORECASE) and _has_any_name(ledger, text, names):
                    _SEARCHED[file, key] = True
                else:
                    _SEARCHED[file, key] = False if is_whole else None
                if monotonic() > until:
                    break
    return {file: _SEARCHED[file, key] for file in files if (file, key) in _SEARCHED}


def _describe_file(ledger: Ledger, file: str, names: Sequence[str]) -> str:
    """Return what a file is: an issued paper, the copy of a recorded document, or a draft's."""
    rows = ledger.rows(_FILE_USES, {"file": file})
    places = [
        f"tệp kèm bản nháp «{TABLE[act].says if act in TABLE else act}»"
        if act
        else f"«{title}» đã lập"
        for title, act in rows
        if not _has_any_name(ledger, title, names)
    ]
    citations = file_citations(ledger, [file], ledger.journal.head()[0])
    places += [f"tệp kèm sự kiện số {citation.position}" for citation in citations[:1]]
    return ", ".join(places) or f"tệp đã lưu, mã bắt đầu bằng {file[:12]}"
