"""Hold a regulation that is being edited as flat form fields, and load it from a TOML file.

    awards.on, awards.clause     whether a topic (form section) applies, and its citation
    awards.order                 the numbers of its rows, which never change
    awards.7.places              an entry (field); a topic without rows has the single row 0
    awards.7.rest                what the file had and no entry asks for

An entry that names an award, a grade or a condition holds the name of its row, such as
`awards.7`. A case is a worked example that tests the rules. A borrowed draft is copied from
an example or a shipped regulation.
"""

import tomllib
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Self

from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.rows import ADD, DROP
from ledger.desk.regulation_drafts.citations import clause_id, split_letter
from ledger.desk.regulation_drafts.entries import RuleEntry, Table
from ledger.desk.regulation_drafts.outline import (
    ABOUT,
    AWARDS,
    BY_HAND,
    COMMENT,
    CONDITIONS,
    GRADES,
    LETTER,
    NAME,
    OWN_CITATION,
    TOPICS,
    FormTopic,
    Step,
    winners,
)
from ledger.kernel import patterns as re
from ledger.kernel.values import fold_marks
from ledger.regulation_files.writing import to_toml
from ledger.rulebook.regulation import PARTY_LEVELS

UP = "up:"
"""Begins the value of a button that moves a row up by one."""
PASTED = "clauses.pasted"
"""The field for a letter's text, until it is split into clauses."""
LEFT_OUT = "clauses.left_out"
"""The lines of that text which went into no clause."""
MOST_CLAUSES = 2_000
KEEP = RuleEntry("keep", "Giữ trường hợp này: nó đúng với văn bản của cơ quan", "check")
"""The checkbox that must be ticked before a borrowed test case is written to the file."""
_LISTS = {
    "awards": (AWARDS,),
    "awards or nothing": (AWARDS,),
    "grades": (GRADES,),
    "outcomes": (AWARDS, GRADES),
    "conditions": (CONDITIONS,),
}
_CODE_LENGTH = 40
_OF_ONE_OFFICE = (
    "id", "title", "valid_from", "valid_to", "replaces", "paper", "names", "clauses", COMMENT,
)  # fmt: skip
_STRINGS = (r'"""(?:\\.|[^\\])*?"{3,5}', r'"(?:\\.|[^"\\])*"', "'''.*?'{3,5}", "'[^']*'")
_COMMENT = re.compile("|".join([*_STRINGS, r"#([^\n]*)"]), re.DOTALL)
"""Finds the comments of a file, and skips its strings."""


class Draft:
    """What was typed, by the names of fields. `known` has the ledger's regulations: title by id."""

    def __init__(self, fields: Typed, regulations: Mapping[str, str]) -> None:
        self.known = regulations
        self.fields: dict[str, list[str]] = {}
        for name, value in fields:
            self.fields.setdefault(name, []).append(value)

    @classmethod
    def of(cls, text: str, regulations: Mapping[str, str], *, borrowed: bool = False) -> Self:
        """Return the draft of a valid regulation file.

        From a `borrowed` file, only the rules that the form shows are taken: no issuing document,
        organisation names, citations, wording or codes. Its test cases count only once `KEEP` is
        ticked.
        """
        return cls._of_tables(
            _tables_of(text, regulations, is_borrowed=borrowed), regulations, is_borrowed=borrowed
        )

    @classmethod
    def blank(cls, regulations: Mapping[str, str]) -> Self:
        """Return a draft without rules; checkboxes have the file format's defaults."""
        return cls._of_tables({}, regulations, is_borrowed=True)

    @classmethod
    def _of_tables(
        cls, tables: Table, regulations: Mapping[str, str], *, is_borrowed: bool
    ) -> Self:
        draft = cls((), regulations)
        draft.set("id", tables.pop("id", ""))
        citations = _take_clauses(tables)
        rows = {name: draft._take_rows(topic, tables) for name, topic in TOPICS.items()}
        for name, topic in TOPICS.items():
            draft._fill(topic, rows[name], citations)
        for name, topic in TOPICS.items():
            for row, rest in rows[name].items():
                if is_borrowed:
                    draft._forget_origin(topic, row)
                if rest is not tables and (topic.marked_by or not is_borrowed):
                    draft.keep_rest(row, rest)
            if topic.optional and topic.row and not rows[name]:
                draft._begin_rows(topic)
        if not is_borrowed:
            draft.keep_rest("", tables)
            draft._settle_topics()
        return draft

    def _begin_rows(self, topic: FormTopic) -> None:
        """Give a topic that does not apply the rows with which it begins once it does."""
        for code in PARTY_LEVELS if topic.name == "party_levels" else [""]:
            self.set(f"{self.add_row(topic)}.code", code)

    def _take_rows(self, topic: FormTopic, tables: Table) -> dict[str, Table]:
        """Remove a topic's tables from those of a file, and give each a row."""
        if not topic.table:
            return {f"{topic.name}.0": tables}
        topic_tables = tables.pop(topic.table, None)
        if topic.marked_by and topic_tables:
            tables[topic.table] = [row for row in topic_tables if not topic.has(row)]
            topic_tables = [row for row in topic_tables if topic.has(row)]
        self.set(f"{topic.name}.on", "1" if topic_tables else "")
        if not topic.row:
            return {f"{topic.name}.0": topic_tables or {}}
        rows = {self.add_row(topic): row for row in topic_tables or ()}
        for name, row in rows.items() if topic.coded else ():
            self.set(f"{name}.code", row.pop("code"))
        return rows

    def _fill(
        self, topic: FormTopic, rows: Mapping[str, Table], citations: Mapping[str, str]
    ) -> None:
        """Move what the rows of a file say into their fields."""
        for row in rows.values():
            if "clause" in row and topic is not BY_HAND:
                row["clause"] = citations.get(row["clause"], "")
        commonest = Counter(row.get("clause", "") for row in rows.values()).most_common(1)
        if topic.cited and commonest:
            self.set(f"{topic.name}.clause", common_clause := commonest[0][0])
            for row in rows.values():
                if row.get("clause") == common_clause:
                    del row["clause"]
        by_code = {self.value(f"{name}.code"): name for name in self.choices("outcomes")}
        conditions = {self.value(f"{name}.code"): name for name in self.choices("conditions")}
        for name, row in rows.items():
            for entry in self.entries(topic, name):
                texts = entry.taken_from(row)
                if entry.choices and isinstance(entry.choices, str):
                    rows_by_code = conditions if entry.choices == "conditions" else by_code
                    texts = [rows_by_code.get(code, code) for code in texts]
                self.set(f"{name}.{entry.name}", *texts)
            if NAME in topic.entries and self.value(f"{name}.name") == self.usual_name(topic, name):
                self.set(f"{name}.name")

    def _forget_origin(self, topic: FormTopic, row: str) -> None:
        """Clear a borrowed row's office-specific values, and mark a test case as borrowed."""
        if topic.marked_by:
            self.set(f"{row}.borrowed", "1")
        if NAME in topic.entries:
            self.set(f"{row}.name")
        for entry in ("code", "short", "ballot_law", "publication_law") if topic.coded else ():
            self.set(f"{row}.{entry}")

    def _settle_topics(self) -> None:
        """Adjust citations by subject, so that the draft writes the same ones as the file had.

        One that equals its rule's citation is cleared, to follow that rule. A subject that the
        file lacks is listed in `unnamed`, so that it is not added.
        """
        for subject, citation in self.implied_topics().items():
            fields = (f"{t}.0.{ABOUT}.{subject.replace('.', ':')}" for t in TOPICS)
            field = next(filter(self.value, fields), None)
            if field is None:
                self.set("unnamed", *self.values("unnamed"), subject)
            elif self.value(field) == citation and not field.startswith("scoring."):
                self.set(field)

    @property
    def typed(self) -> Typed:
        """Return it as the desk stores it."""
        return [(name, value) for name, values in self.fields.items() for value in values]

    def values(self, name: str) -> list[str]:
        """Return everything that was typed or marked in a field."""
        return self.fields.get(name, [])

    def value(self, name: str) -> str:
        """Return what was typed in a field."""
        return (self.values(name) or [""])[-1].strip()

    def set(self, name: str, *values: str) -> None:
        """Replace what a field has."""
        self.fields[name] = [value for value in values if value]

    def rest(self, row: str) -> Table:
        """Return what the file had in a row and no entry asks for; "" is the top level."""
        return tomllib.loads(self.value(f"{row}.rest"))

    def keep_rest(self, row: str, rest: Table) -> None:
        """Keep what the form cannot edit."""
        self.set(f"{row}.rest", to_toml(rest))

    def is_on(self, topic: FormTopic) -> bool:
        """Return whether a topic applies."""
        return not topic.optional or bool(self.value(f"{topic.name}.on"))

    def rows(self, topic: FormTopic) -> list[str]:
        """Return the names of a topic's rows, in order."""
        numbers = self.values(f"{topic.name}.order") if topic.row else ["0"]
        return [f"{topic.name}.{number}" for number in numbers]

    def filled_rows(self, topic: FormTopic) -> list[str]:
        """Return the rows that count: of a topic that applies, and not left empty."""
        if not self.is_on(topic):
            return []
        return [
            row
            for row in self.rows(topic)
            if not topic.row or any(self.value(f"{row}.{entry.name}") for entry in topic.entries)
        ]

    def entries(self, topic: FormTopic, row: str) -> list[RuleEntry]:
        """Return the fields of a row."""
        entries = [*topic.entries]
        if topic.marked_by == "units":
            codes = self.codes()
            entries += [winners(r, codes[r], name) for r, name in self.choices("outcomes").items()]
        if topic.cited and topic.row:
            entries.append(OWN_CITATION)
        return [*entries, KEEP] if self.value(f"{row}.borrowed") else entries

    def choices(self, source: Mapping[str, str] | str) -> Mapping[str, str]:
        """Return what can be chosen in an entry."""
        if not isinstance(source, str):
            return source
        if source == "regulations":
            return self.known
        rows = (row for topic in _LISTS[source] if self.is_on(topic) for row in self.rows(topic))
        names = {
            row: self.value(f"{row}.name") or "(chưa đặt tên)"
            for row in rows
            if self.value(f"{row}.name") or self.value(f"{row}.code")
        }
        return {**names, "-": "Không được gì"} if source == "awards or nothing" else names

    def codes(self) -> dict[str, str]:
        """Return the code of each award, grade and condition; a new one is made from its name."""
        names = {**self.choices("outcomes"), **self.choices("conditions")}
        codes = {row: code for row in names if (code := self.value(f"{row}.code"))}
        for row, name in names.items():
            if row not in codes:
                codes[row] = free_code(name, [*codes.values(), "CLUSTER"]).upper()
        return codes

    def usual_name(self, topic: FormTopic, row: str) -> str:
        """Return the name of what was chosen in a row's first entry."""
        first = topic.entries[0]
        return self.choices(first.choices).get(self.value(f"{row}.{first.name}"), "")

    def citation(self, topic: FormTopic, row: str) -> str:
        """Return the citation of a row: its own, or that of its topic."""
        return self.value(f"{row}.clause") or self.value(f"{topic.name}.clause")

    def implied_topics(self) -> dict[str, str]:
        """Return the citations that the rules give to topics of `ledger/kernel/topics.toml`."""
        citations: dict[str, str] = {}
        for topic in TOPICS.values():
            for row in self.filled_rows(topic):
                subject = topic.about.get("") or topic.about.get(self.value(f"{row}.code"))
                if subject and (citation := self.citation(topic, row)):
                    citations.setdefault(subject, citation)
        return citations

    def add_row(self, topic: FormTopic) -> str:
        """Add an empty row below a topic's others, and return its name."""
        number = str(int(self.value("rows") or 0) + 1)
        self.set("rows", number)
        self.fields.setdefault(f"{topic.name}.order", []).append(number)
        return f"{topic.name}.{number}"

    def take(self, step: Step, fields: Typed) -> None:
        """Take over what a page sent; rows that it did not show stay as they are."""
        page = Draft(fields, {})
        for name in self._fields_on(step, page):
            self.set(name, *page.values(name))

    def _fields_on(self, step: Step, page: Draft) -> Iterator[str]:
        if LETTER in step.topics:
            yield PASTED
        for topic in step.topics:
            yield from (f"{topic.name}.on", f"{topic.name}.clause")
            for row in self.rows(topic):
                if page.values(f"{row}._"):
                    yield from (f"{row}.{entry.name}" for entry in self.entries(topic, row))

    def press(self, button: str) -> str:
        """Add, remove or move the row that a button names; return the row or topic to show."""
        verb, _, name = button.partition(":")
        topic_name, _, number = name.partition(".")
        topic = TOPICS.get(topic_name)
        if topic is None or not topic.row:
            return ""
        if f"{verb}:" == ADD:
            return self.add_row(topic)
        order = self.values(f"{topic.name}.order")
        if number in order and f"{verb}:" == DROP:
            self._drop_rows(topic, [name])
        elif number in order[1:] and f"{verb}:" == UP:
            place = order.index(number)
            order.insert(place - 1, order.pop(place))
            return name
        return topic.name

    def _drop_rows(self, topic: FormTopic, rows: Sequence[str]) -> None:
        dropped_rows = {*rows}
        numbers = (row.partition(".")[2] for row in self.rows(topic) if row not in dropped_rows)
        self.set(f"{topic.name}.order", *numbers)
        self.fields = {
            name: values
            for name, values in self.fields.items()
            if ".".join(name.split(".", 2)[:2]) not in dropped_rows
        }

    def split_pasted(self) -> None:
        """Replace the wording by the clauses of the text that was pasted, if it has any."""
        letter = split_letter(self.value(PASTED))
        if not 0 < len(letter.clauses) <= MOST_CLAUSES:
            return
        self.set(PASTED)
        self._drop_rows(LETTER, self.rows(LETTER))
        for clause in letter.clauses:
            row = self.add_row(LETTER)
            self.set(f"{row}.cited", clause.cited)
            self.set(f"{row}.text", "\n".join(clause.lines))
            self.keep_rest(row, {"label": clause.label})
        bases, pasted_bases = "paper.0.paper.legal_bases", "clauses.legal_bases"
        if self.value(bases).splitlines() in ([], self.values(pasted_bases)):  # nobody typed them
            self.set(bases, "\n".join(letter.legal_bases))
            self.set(pasted_bases, *letter.legal_bases)
        kept_bases = {*self.value(bases).splitlines()}
        self.set(
            LEFT_OUT, *(b for b in letter.legal_bases if b not in kept_bases), *letter.left_out
        )


def _tables_of(text: str, regulations: Mapping[str, str], *, is_borrowed: bool) -> Table:
    """Return the tables of a file with its comments, as far as a draft takes them."""
    tables = tomllib.loads(text.removeprefix("\ufeff"))
    comments = (match[1] for match in _COMMENT.finditer(text) if match[1])
    tables[COMMENT] = "\n".join(comment.strip() for comment in comments)
    if tables["paper"]["subject"] == tables["title"]:
        del tables["paper"]["subject"]  # so that it follows the title
    if tables["paper"]["year"] == tables["paper"].get("date", tables["valid_from"]).year:
        del tables["paper"]["year"]  # so that it follows the days
    if tables.get("replaces") not in regulations:
        tables.pop("replaces", None)
    return {n: table for n, table in tables.items() if not (is_borrowed and n in _OF_ONE_OFFICE)}


def _take_clauses(tables: Table) -> dict[str, str]:
    """Move the clauses' `about` and `by_hand` keys into own tables; return citations by id."""
    clauses = tables.get("clauses", [])
    citations: dict[str, str] = {}
    tables[ABOUT], tables[BY_HAND.table] = {}, []
    used_ids = set[str]()
    for clause in clauses:
        citation = clause.get("cited") or f"mục {clause['id']}"
        citation += f" ({clause['id']})" if clause_id(citation).lower() in used_ids else ""
        used_ids.add(clause_id(citation).lower())
        clause["cited"] = citations[clause["id"]] = citation
        tables[ABOUT] |= {
            subject.replace(".", ":"): citation for subject in clause.pop("about", ())
        }
        if clause.pop("by_hand", False):
            tables[BY_HAND.table].append({"clause": citation})
    tables["clauses"] = [clause for clause in clauses if clause.get("text")]
    return citations


def free_code(name: str, used_codes: Sequence[str]) -> str:
    """Return a code for a name that is none of those taken, in whichever case.

    >>> free_code("Cờ thi đua", ["CO-THI-DUA"])
    'co-thi-dua-2'
    """
    words = "-".join(re.findall("[a-z0-9]+", fold_marks(name))) or "ma"
    stem = words if len(words) <= _CODE_LENGTH else words[:_CODE_LENGTH].rsplit("-", 1)[0]
    lower_codes = {code.lower() for code in used_codes}
    return next(
        candidate
        for index in range(len(lower_codes) + 1)
        if (candidate := f"{stem}-{index + 1}" if index else stem) not in lower_codes
    )
