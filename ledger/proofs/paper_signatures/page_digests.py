"""Hash what each page of a PDF shows, to detect changes made after signing.

A revision is the file up to the end of one incremental update. pyHanko's own analysis of
differences flags one in nine unchanged documents, and can take a minute.

pypdf and viewers repair a malformed update in different ways. So a file counts as unreadable if
an update after signing repeats a key, reshapes the page tree, or frees an object that a page
uses.
"""

import logging
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from functools import cached_property
from hashlib import sha256
from io import BytesIO
from itertools import zip_longest
from typing import Any, NamedTuple

from pypdf import PageObject, PdfReader
from pypdf.generic import IndirectObject, RectangleObject, StreamObject

_PAGE_KEYS = ("/Resources", "/UserUnit", "/Group")
_ANNOTATION_KEYS = (
    "/Subtype", "/Rect", "/AP", "/AS", "/OC", "/MK", "/C", "/IC", "/CA", "/BS", "/Border",
    "/Contents", "/QuadPoints", "/InkList", "/L", "/Vertices",
)  # fmt: skip
_NOT_SHOWN = frozenset({"/Length", "/Parent", "/ProcSet", "/Metadata"})
_BY_NAME = frozenset({
    "/XObject", "/Font", "/Pattern", "/Shading", "/ExtGState", "/ColorSpace", "/Properties",
    "/CharProcs", "/N",
})  # fmt: skip
"""Dictionaries whose keys are names of the writer's choice, so `_NOT_SHOWN` must not apply."""
_PACKING = frozenset({"/Filter", "/DecodeParms"})
_VISIBILITY = 0b100111
"""The flags Invisible, Hidden, Print and NoView of an annotation (ISO 32000, 12.5.3)."""
_MARGIN = 60
"""In points; text begins 30 mm, or 85 points, from the left edge."""
_MAX_COVERED_SHARE = 0.15
"""The share of a page above which signatures may hide text; real ones take at most a tenth."""


class SignatureBox(NamedTuple):
    """A signature field on a page. `signed_end` is the end of the bytes that it signs; 0 if empty.

    `share` is the fraction of the page that it covers, and `digest` a hash of its
    appearance.
    """

    page: int
    signed_end: int
    share: float
    digest: bytes


class PdfRevision:
    """A PDF as it was up to some byte."""

    def __init__(self, pdf: bytes) -> None:
        self._digests: dict[tuple[int, int], bytes] = {}
        self.repeated_keys: set[str] = set()
        with self._noting_repeated_keys():
            self._reader = PdfReader(BytesIO(pdf))
            self._cross_references = {*self._reader.resolved_objects}  # signing tools free these
            if self._reader.is_encrypted or not self._reader.pages:
                raise ValueError("the file is encrypted or has no page")

    @cached_property
    def pages(self) -> list[bytes]:
        """A digest of each page with its annotations, apart from signature fields."""
        with self._noting_repeated_keys():
            root = self._reader.root_object
            form = _inherited_value(root, "/AcroForm")
            # Some viewers show an XFA form, or a file of a collection, in place of the pages.
            shared_parts = [*map(root.get, ("/OCProperties", "/Collection"))]
            shared_parts.append(form.get("/XFA") if isinstance(form, dict) else None)
            return [
                self._digest([
                    shared_parts, page.mediabox, page.cropbox, page.rotation,
                    *map(page.get, _PAGE_KEYS),
                    sha256(_drawing_operators(page.get("/Contents"))).hexdigest(),
                    [
                        [_appearance(annotation), _inherited_value(annotation, "/V")]
                        for annotation in _annotations(page, signatures=False)
                    ],
                ])
                for page in self._reader.pages
            ]  # fmt: skip

    @cached_property
    def boxes(self) -> set[SignatureBox]:
        """The signature fields that show something."""
        with self._noting_repeated_keys():
            return {
                SignatureBox(number, _signed_end(field), share, self._digest(_appearance(field)))
                for number, page in enumerate(self._reader.pages, 1)
                for field in _annotations(page, signatures=True)
                if (share := _area(field["/Rect"]) / _area(page.cropbox))
                and _shows_something(field)
            }

    @property
    def tree(self) -> object:
        """The shape of the page tree."""
        return _tree(self._reader.root_object["/Pages"])

    def objects_read(self) -> set[int]:
        """Return the numbers of the objects of generation 0 that have been read so far."""
        references = self._reader.resolved_objects.keys() - self._cross_references
        return {number for generation, number in references if not generation}

    def is_ambiguous_since(self, earlier: PdfRevision) -> bool:
        """Return whether a viewer may show other pages than were compared; call it after comparing.

        pypdf ignores `/Count` and kids of an unknown type, and takes the first of repeated keys.
        """
        return self.tree != earlier.tree or bool(self.repeated_keys - earlier.repeated_keys)

    def changed_since(
        self, revisions: Mapping[int, PdfRevision], *, unread: bool
    ) -> tuple[int, ...]:
        """Return the numbers of the pages that differ from any signed revision.

        `revisions` holds the signed revisions by their end offsets. The only addition allowed is a
        later signature's picture, exactly as that signature signed it. With `unread`, some
        signatures could not be read, and their pictures do not count as changes.
        """
        changed_pages = {
            number
            for revision in revisions.values()
            for number, (old_page, new_page) in enumerate(
                zip_longest(revision.pages, self.pages), 1
            )
            if old_page != new_page
        }
        signed_boxes = {
            box
            for end, revision in revisions.items()
            for box in revision.boxes
            if box.signed_end == end
        }
        new_boxes = self.boxes - signed_boxes - revisions[min(revisions)].boxes
        lost_boxes = signed_boxes - self.boxes
        new_boxes = {box for box in new_boxes if not unread or box.signed_end in {0, *revisions}}
        return tuple(sorted(changed_pages | {box.page for box in new_boxes | lost_boxes}))

    def has_signatures(self) -> bool:
        """Return whether a field of the form is signed."""
        fields = (self._reader.get_fields() or {}).values()
        return any(field.get("/FT") == "/Sig" and field.get("/V") for field in fields)

    def has_attachments(self) -> bool:
        """Return whether other files are embedded."""
        return bool(self._reader.attachments)

    def covered_pages(self) -> tuple[int, ...]:
        """Return the pages of which signatures cover a large part."""
        shares: dict[int, float] = {}
        for box in self.boxes:
            shares[box.page] = shares.get(box.page, 0) + box.share
        return tuple(sorted(page for page, share in shares.items() if share > _MAX_COVERED_SHARE))

    def first_page(self) -> tuple[str, list[str]]:
        """Return the text of page 1, and of the signatures on its upper half from left to right."""
        page = self._reader.pages[0]
        middle = (page.cropbox.top + page.cropbox.bottom) / 2
        boxes = [a for a in _annotations(page, signatures=True) if a["/Rect"][1] > middle]
        # The number under which a receiver files the paper stands in the margin.
        boxes = [a for a in boxes if a["/Rect"][0] > page.cropbox.left + _MARGIN]
        boxes.sort(key=lambda box: box["/Rect"][0])
        texts = [page.extract_xform_text(box["/AP"]["/N"]) for box in boxes if "/AP" in box]
        return page.extract_text(), texts

    def made_by(self) -> str:
        """Return a digest of the programs that wrote the revision."""
        metadata: Mapping[str, object] = self._reader.metadata or {}
        return self._digest([metadata.get("/Creator"), metadata.get("/Producer")]).hex()

    @contextmanager
    def _noting_repeated_keys(self) -> Iterator[None]:
        def note(record: logging.LogRecord) -> bool:
            if str(record.msg).startswith("Multiple definitions"):
                self.repeated_keys.add(record.getMessage())
            return False

        handler = logging.Handler()
        logger = logging.getLogger("pypdf")
        handler.addFilter(note)
        logger.addHandler(handler)
        try:
            yield
        finally:
            logger.removeHandler(handler)

    def _digest(self, value: object) -> bytes:
        """Return a digest of an object that is the same however objects are numbered or packed."""
        parts: Iterable[bytes]
        match value:
            case IndirectObject():
                if (key := (value.idnum, value.generation)) not in self._digests:
                    self._digests[key] = b"cycle"
                    self._digests[key] = self._digest(value.get_object())
                return self._digests[key]
            case StreamObject() if value.get("/Subtype") == "/Image":
                # The base class gives the bytes as they are packed; decoding a scan is slow.
                parts = b"image", self._digest({**value}), StreamObject.get_data(value)
            case StreamObject():
                entries = {key: entry for key, entry in value.items() if key not in _PACKING}
                parts = b"stream", self._digest(entries), value.get_data()
            case dict():
                visible_entries = sorted(
                    [key, _entries(entry) if key in _BY_NAME else entry]
                    for key, entry in value.items()
                    if key not in _NOT_SHOWN
                )
                parts = b"dictionary", self._digest(visible_entries)
            case list():
                parts = b"array", *map(self._digest, value)
            case int() | float():
                parts = b"number", f"{float(value):.4f}".encode()
            case _:
                parts = b"other", ascii(value).encode()
        return sha256(b"".join(parts)).digest()


def _entries(reference: Any) -> object:  # noqa: ANN401 — any PDF object
    """Return all entries of a dictionary as a list, and anything else as it is."""
    value = reference.get_object()
    is_plain = isinstance(value, dict) and not isinstance(value, StreamObject)
    return sorted(map(list, value.items())) if is_plain else reference


def _tree(node: Any) -> object:  # noqa: ANN401 — any PDF object
    """Return the shape of a page tree, with the number of pages that each node claims."""
    if not isinstance(node := node.get_object(), dict):
        return None
    kind, count, kids = (node[k] if k in node else None for k in ("/Type", "/Count", "/Kids"))
    return kind, count, [*map(_tree, kids or ())]


def _annotations(page: PageObject, *, signatures: bool) -> Iterator[Any]:
    entries = page.annotations
    for entry in entries if isinstance(entries, list) else ():
        annotation = entry.get_object()
        if isinstance(annotation, dict):
            is_field = (
                annotation.get("/Subtype") == "/Widget"
                and _inherited_value(annotation, "/FT") == "/Sig"
            )
            if is_field == signatures:
                yield annotation


def _drawing_operators(contents: Any) -> bytes:  # noqa: ANN401 — any PDF object
    """Return the operators of content streams, without the `q … Q` that programs put around."""
    contents = contents if contents is None else contents.get_object()
    streams = (
        (entry.get_object() for entry in contents) if isinstance(contents, list) else [contents]
    )
    operators = b"\n".join(
        stream.get_data().strip() for stream in streams if isinstance(stream, StreamObject)
    )
    while operators[:2].rstrip() == b"q" and operators[-2:].lstrip() == b"Q":
        operators = operators[1:-1].strip()
    return operators


def _shows_something(field: Mapping[str, Any]) -> bool:
    picture = _inherited_value(_inherited_value(field, "/AP") or {}, "/N")
    is_drawn = _drawing_operators(picture) if isinstance(picture, StreamObject) else picture
    return bool(is_drawn or field.get("/MK") or _signed_end(field))


def _appearance(annotation: Mapping[str, Any]) -> list[object]:
    flags = _inherited_value(annotation, "/F")
    return [
        flags & _VISIBILITY if isinstance(flags, int) else 0,
        *map(annotation.get, _ANNOTATION_KEYS),
    ]


def _inherited_value(field: Mapping[str, Any], key: str) -> Any:  # noqa: ANN401 — any PDF object
    if key in field:
        return field[key]
    return _inherited_value(field["/Parent"], key) if "/Parent" in field else None


def _signed_end(field: Mapping[str, Any]) -> int:
    value = _inherited_value(field, "/V")
    return sum(value["/ByteRange"][-2:]) if isinstance(value, dict) and "/ByteRange" in value else 0


def _area(corners: Any) -> float:  # noqa: ANN401 — any PDF object
    box = RectangleObject(corners)
    return round(abs(box.width * box.height))
