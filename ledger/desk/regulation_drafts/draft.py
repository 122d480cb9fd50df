"""Hold a regulation that is being edited as flat form fields, and load it from a TOML file.

A regulation is an office's rules for scores and awards. Its form has topics (sections), each for
one TOML table or list of tables. A topic has rows, and a row has entries (input fields):

    awards.on, awards.clause     whether the topic applies, and the clause that it cites
    awards.order                 the numbers of its rows, which never change
    awards.7.places              an entry of row 7; a topic without rows has the single row 0
    awards.7.rest                as TOML, the row's keys that the form cannot edit
    rows                         the last row number given out, in any topic

Loading pops each key that an entry edits from the parsed tables; what remains becomes `rest`.
An entry that names an award, a grade or a condition holds the name of its row, such as
`awards.7`. A case is a worked example that tests the rules. A borrowed draft is copied from
an example or a shipped regulation. The letter is the wording of the signed regulation. A subject
is something that a clause can be about, such as `score.review` (see `ledger/kernel/topics.toml`).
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
    winners_entry,
)
from ledger.kernel import patterns as re
from ledger.kernel.values import fold_accents
from ledger.regulation_files.toml_writer import to_toml
from ledger.rulebook.regulation import PARTY_LEVELS

UP = "up:"
"""Begins the value of a button that moves a row up by one."""
PASTED = "clauses.pasted"
"""The field for a letter's text, until it is split into clauses."""
LEFT_OUT = "clauses.left_out"
"""The lines of that text which went into no clause."""
MOST_CLAUSES = 2_000
KEEP_CASE = RuleEntry("keep", "Giữ trường hợp này: nó đúng với văn bản của cơ quan", "check")
"""The checkbox that must be ticked before a borrowed test case is written to the file."""
_LISTS = {
    "awards": (AWARDS,),
    "awards or nothing": (AWARDS,),
    "grades": (GRADES,),
    "outcomes": (AWARDS, GRADES),
    "conditions": (CONDITIONS,),
}
_CODE_LENGTH = 40
_OFFICE_SPECIFIC_KEYS = (
    "id", "title", "valid_from", "valid_to", "replaces", "paper", "names", "clauses", COMMENT,
)  # fmt: skip
_STRINGS = (r'"""(?:\\.|[^\\])*?"{3,5}', r'"(?:\\.|[^"\\])*"', "'''.*?'{3,5}", "'[^']*'")
_COMMENT = re.compile("|".join([*_STRINGS, r"#([^\n]*)"]), re.DOTALL)
"""Finds the comments of a file, and skips its strings."""


class Draft:
    """The form's values by field name; `regulation_titles` lists existing regulations by id."""

    def __init__(self, fields: Typed, regulations: Mapping[str, str]) -> None:
        self.regulation_titles = regulations
        self.fields: dict[str, list[str]] = {}
        for name, value in fields:
            self.fields.setdefault(name, []).append(value)

    @classmethod
    def of(cls, text: str, regulations: Mapping[str, str], *, borrowed: bool = False) -> Self:
        """Return the draft of a valid regulation file.

        From a `borrowed` file, only the rules that the form shows are taken: no issuing document,
        organisation names, citations, wording or codes. Its test cases count only once `KEEP_CASE`
        is ticked.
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
        # All rows must exist before any is filled, because entries can name other topics' rows.
        rows = {name: draft._take_rows(topic, tables) for name, topic in TOPICS.items()}
        for name, topic in TOPICS.items():
            draft._fill(topic, rows[name], citations)
        for name, topic in TOPICS.items():
            for row, rest in rows[name].items():
                if is_borrowed:
                    draft._forget_origin(topic, row)
                is_top_level = rest is tables  # shared by several topics, and kept once below
                is_case = bool(topic.marked_by)
                if not is_top_level and (is_case or not is_borrowed):
                    draft.keep_unedited(row, rest)
            if topic.optional and topic.row and not rows[name]:  # a list that the file lacks
                draft._begin_rows(topic)
        if not is_borrowed:
            draft.keep_unedited("", tables)
            draft._settle_topics()
        return draft

    def _begin_rows(self, topic: FormTopic) -> None:
        """Add empty rows to a topic that is switched off, ready for when it is switched on."""
        for code in PARTY_LEVELS if topic.name == "party_levels" else [""]:
            self.set(f"{self.add_row(topic)}.code", code)

    def _take_rows(self, topic: FormTopic, tables: Table) -> dict[str, Table]:
        """Remove a topic's tables from those of a file, and return them by new row names."""
        if not topic.table:  # its keys are at the top level of the file
            return {f"{topic.name}.0": tables}
        topic_tables = tables.pop(topic.table, None)
        if topic.marked_by and topic_tables:  # all kinds of case share one list; leave the others
            tables[topic.table] = [row for row in topic_tables if not topic.owns_row(row)]
            topic_tables = [row for row in topic_tables if topic.owns_row(row)]
        self.set(f"{topic.name}.on", "1" if topic_tables else "")
        if not topic.row:  # a single table, not a list
            return {f"{topic.name}.0": topic_tables or {}}
        rows = {self.add_row(topic): row for row in topic_tables or ()}
        if topic.coded:  # other rows refer to these by their codes
            for name, row in rows.items():
                self.set(f"{name}.code", row.pop("code"))
        return rows

    def _fill(
        self, topic: FormTopic, rows: Mapping[str, Table], citations: Mapping[str, str]
    ) -> None:
        """Move the values of a topic's parsed rows into form fields; codes become row names."""
        self._take_citations(topic, rows, citations)
        outcome_rows = {self.value(f"{name}.code"): name for name in self.choices("outcomes")}
        condition_rows = {self.value(f"{name}.code"): name for name in self.choices("conditions")}
        for name, row in rows.items():
            for entry in self.entries(topic, name):
                texts = entry.pop_texts(row)
                if entry.choices and isinstance(entry.choices, str):  # its options are in the draft
                    row_by_code = condition_rows if entry.choices == "conditions" else outcome_rows
                    texts = [row_by_code.get(code, code) for code in texts]
                self.set(f"{name}.{entry.name}", *texts)
            if NAME in topic.entries and self.value(f"{name}.name") == self.usual_name(topic, name):
                self.set(f"{name}.name")  # clear it: a blank name means the usual one

    def _take_citations(
        self, topic: FormTopic, rows: Mapping[str, Table], citations: Mapping[str, str]
    ) -> None:
        """Replace the rows' clause ids by `citations`, and move the commonest up to the topic."""
        for row in rows.values():
            if "clause" in row and topic is not BY_HAND:  # `_take_clauses` gave those citations
                row["clause"] = citations.get(row["clause"], "")
        commonest = Counter(row.get("clause", "") for row in rows.values()).most_common(1)
        if topic.cited and commonest:
            common_clause, _ = commonest[0]
            self.set(f"{topic.name}.clause", common_clause)
            for row in rows.values():
                if row.get("clause") == common_clause:
                    del row["clause"]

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

        One that equals its rule's citation is cleared, to follow that rule, except in the topic
        "scoring". A subject that the file lacks is listed in `unnamed`, so that it is not added.
        """
        for subject, citation in self.implied_topics().items():
            # Any topic may have the subject's field, in whose name ":" stands for ".".
            fields = (f"{topic}.0.{ABOUT}.{subject.replace('.', ':')}" for topic in TOPICS)
            field = next(filter(self.value, fields), None)
            if field is None:
                self.set("unnamed", *self.values("unnamed"), subject)
            elif self.value(field) == citation and not field.startswith("scoring."):
                self.set(field)

    @property
    def as_fields(self) -> Typed:
        """Return the draft as (field, value) pairs, the form in which it is stored."""
        return [(name, value) for name, values in self.fields.items() for value in values]

    def values(self, name: str) -> list[str]:
        """Return everything that was typed or marked in a field."""
        return self.fields.get(name, [])

    def value(self, name: str) -> str:
        """Return a field's last value, stripped; "" if it has none."""
        return (self.values(name) or [""])[-1].strip()

    def set(self, name: str, *values: str) -> None:
        """Replace a field's values, dropping empty ones; with no values, clear the field."""
        self.fields[name] = [value for value in values if value]

    def unedited_table(self, row: str) -> Table:
        """Return what the file had in a row and no entry asks for; "" is the top level."""
        return tomllib.loads(self.value(f"{row}.rest"))

    def keep_unedited(self, row: str, rest: Table) -> None:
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
        if topic.marked_by == "units":  # a case that ranks units: ask who gets each award or grade
            codes = self.codes()
            for outcome_row, name in self.choices("outcomes").items():
                entries.append(winners_entry(outcome_row, codes[outcome_row], name))
        if topic.cited and topic.row:
            entries.append(OWN_CITATION)
        return [*entries, KEEP_CASE] if self.value(f"{row}.borrowed") else entries

    def choices(self, source: Mapping[str, str] | str) -> Mapping[str, str]:
        """Return an entry's options, as labels by value; a string `source` names a list of them."""
        if not isinstance(source, str):
            return source
        if source == "regulations":
            return self.regulation_titles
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
        """Return, by subject, the citation of the first filled row that is about that subject."""
        citations: dict[str, str] = {}
        for topic in TOPICS.values():
            for row in self.filled_rows(topic):
                # `about` has the subject of all rows under "", or else one for each row's code.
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

    def apply_page(self, step: Step, fields: Typed) -> None:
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
                if page.values(f"{row}._"):  # a hidden field of each row that the page showed
                    yield from (f"{row}.{entry.name}" for entry in self.entries(topic, row))

    def apply_button(self, button: str) -> str:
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
        """Replace the draft's clauses with those of the pasted letter.

        Nothing changes if the letter yields no clauses, or more than `MOST_CLAUSES`.
        """
        letter = split_letter(self.value(PASTED))
        if not 0 < len(letter.clauses) <= MOST_CLAUSES:
            return
        self.set(PASTED)
        self._drop_rows(LETTER, self.rows(LETTER))
        for clause in letter.clauses:
            row = self.add_row(LETTER)
            self.set(f"{row}.cited", clause.citation)
            self.set(f"{row}.text", "\n".join(clause.lines))
            self.keep_unedited(row, {"label": clause.label})
        # Take over the laws that the letter invokes, unless somebody has typed others.
        bases_field, last_paste_field = "paper.0.paper.legal_bases", "clauses.legal_bases"
        present_bases = self.value(bases_field).splitlines()
        if not present_bases or present_bases == self.values(last_paste_field):
            self.set(bases_field, "\n".join(letter.legal_bases))
            self.set(last_paste_field, *letter.legal_bases)
        kept_bases = {*self.value(bases_field).splitlines()}
        unused_bases = [basis for basis in letter.legal_bases if basis not in kept_bases]
        self.set(LEFT_OUT, *unused_bases, *letter.left_out)


def _tables_of(text: str, regulations: Mapping[str, str], *, is_borrowed: bool) -> Table:
    """Parse a regulation's TOML and its comments, dropping what the draft should not keep."""
    tables = tomllib.loads(text.removeprefix("\ufeff"))
    comments = (match[1] for match in _COMMENT.finditer(text) if match[1])
    tables[COMMENT] = "\n".join(comment.strip() for comment in comments)
    if tables["paper"]["subject"] == tables["title"]:
        del tables["paper"]["subject"]  # so that it follows the title
    if tables["paper"]["year"] == tables["paper"].get("date", tables["valid_from"]).year:
        del tables["paper"]["year"]  # so that it follows the days
    if tables.get("replaces") not in regulations:
        tables.pop("replaces", None)
    return {
        name: table
        for name, table in tables.items()
        if not (is_borrowed and name in _OFFICE_SPECIFIC_KEYS)
    }


def _take_clauses(tables: Table) -> dict[str, str]:
    """Move the clauses' `about` and `by_hand` keys into own tables; return citations by id."""
    clauses = tables.get("clauses", [])
    citations: dict[str, str] = {}
    tables[ABOUT], tables[BY_HAND.table] = {}, []
    used_ids = set[str]()
    for clause in clauses:
        citation = clause.get("cited") or f"mục {clause['id']}"
        if clause_id(citation).lower() in used_ids:  # two clauses must not be cited alike
            citation += f" ({clause['id']})"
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
    words = "-".join(re.findall("[a-z0-9]+", fold_accents(name))) or "ma"
    stem = words if len(words) <= _CODE_LENGTH else words[:_CODE_LENGTH].rsplit("-", 1)[0]
    lower_codes = {code.lower() for code in used_codes}
    candidate, number = stem, 1
    while candidate in lower_codes:
        number += 1
        candidate = f"{stem}-{number}"
    return candidate
