"""Generate a regulation's TOML file from a draft, validate it, and map errors to fields.

A regulation is an office's rules for scores and awards, and a draft holds it as flat form fields.
A topic (section of the form) has rows, and a row has entries (inputs): `awards.7.places` is an
entry of row `awards.7`. While writing, each path in the file is mapped to the field that filled
it, so that a fault (error message) of the validator can be shown at that field. Placeholders such
as "?" stand in for missing values.

The letter is the regulation's pasted wording, split into clauses. Each rule cites a clause, and a
clause lists the subjects that it is `about`, such as `score.review`. A `by_hand` clause is a rule
that a person must confirm. A case is a worked example that tests the rules. One that is borrowed
(copied from another regulation) is written only if the user ticks `KEEP_CASE`.
"""

from collections.abc import Mapping
from functools import cached_property
from typing import Any

from ledger.desk.regulation_drafts.citations import clause_id, is_subclause
from ledger.desk.regulation_drafts.draft import KEEP_CASE, MOST_CLAUSES, PASTED, Draft, free_code
from ledger.desk.regulation_drafts.entries import Path, RuleEntry, Table
from ledger.desk.regulation_drafts.outline import (
    ABOUT,
    BY_HAND,
    COMMENT,
    DEFERRALS,
    LETTER,
    NAME,
    PAPER,
    SCALE,
    TOPICS,
    FormTopic,
)
from ledger.kernel import patterns as re
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import fold_accents
from ledger.regulation_files.check import CheckedRegulation, check
from ledger.regulation_files.toml_writer import to_toml

UPLOADED = "uploaded"
"""The field with two values: the text first generated from an upload, and the upload itself."""
TAKEN_IDS = "taken"
"""The field for the ids that were ever issued, also those declared errors."""
_ID_LENGTH = 35
_REWORDINGS = (
    (r"^chưa ghi «\w+».*", "còn để trống"),
    (r" \((?:bảng )?[a-z_]+\)", ""),
    (r"(?:: season| như scale) = .*", ""),
    (r"\b[A-Z][A-Z0-9_-]{2,} \(([^)]+)\)", r"\1"),
)
"""Regex replacements that reword the file validator's messages for a clerk."""


class GeneratedFile:
    """The TOML file of a draft. Input that cannot be parsed is left out, and reported as a fault.

    `all_cases` also writes the borrowed cases that nobody has ticked.
    """

    def __init__(self, draft: Draft, *, all_cases: bool = False) -> None:
        self._draft = draft
        self._all_cases = all_cases
        self._codes = draft.codes()
        self._input_faults: dict[str, list[str]] = {}
        self._fields: dict[Path, str] = {}
        self._clauses: dict[str, Table] = {}
        self._wording: dict[str, str] = {}
        """Each clause as it was pasted; one that is cited gains the wording of those below it."""
        self.cases: dict[str, str] = {}
        """What each case of the file says, by the name of its row."""
        self.unquoted: list[str] = []
        """Citations that the letter's wording does not have."""
        self.tables: Table = {"id": "", **draft.unedited_table("")}
        for topic in TOPICS.values():
            self._write(topic)
        if draft.value(PASTED):
            says = "chưa tách được: mỗi điều cần bắt đầu một dòng mới, như «Điều 1. …»"
            self._fault(PASTED, f"{says}; tối đa {MOST_CLAUSES} điều, khoản, điểm")
        self._identify()
        self._write_clauses()
        self.tables = _without_empty(self.tables)

    @cached_property
    def text(self) -> str:
        """The file; one that was uploaded and not changed keeps its bytes."""
        tables = {**self.tables}
        comment = tables.pop(COMMENT, "")
        text = to_toml(tables, comment)
        as_written, uploaded_text = self._draft.values(UPLOADED) or ("", "")
        return uploaded_text if text == as_written else text

    @cached_property
    def check_result(self) -> CheckedRegulation:
        """The result of running the validator of regulation files on `text`."""
        return check(self.text)

    @cached_property
    def faults(self) -> Mapping[str, list[str]]:
        """Everything that is wrong, by the name of a field, a row or a topic; "" for the rest."""
        faults = {name: [*says] for name, says in self._input_faults.items()}
        for fault in self.check_result.faults:
            # Blame the field of the longest known prefix of the path. Skip the fault if input in
            # or below that field is already reported, since that is its likely cause.
            places = (fault.path[:n] for n in range(len(fault.path), 0, -1))
            name = next((self._fields[place] for place in places if place in self._fields), "")
            if not any(f"{unread}.".startswith(f"{name}.") for unread in self._input_faults):
                faults.setdefault(name, []).append(self._in_words(fault.says))
        return {name: [*dict.fromkeys(says)] for name, says in faults.items()}

    @property
    def has_all_rules(self) -> bool:
        """Whether the file has all rules that were typed, so that a summary of it is true."""
        return all(name.startswith("cases_") for name in self._input_faults)

    def wording_of(self, citation: str) -> str:
        """Return the wording of the clause that a citation means; empty if there is none."""
        return self._clauses.get(clause_id(citation).lower(), {}).get("text") or ""

    def _in_words(self, says: str) -> str:
        """Reword a fault of the file check for a clerk: without keys, and with names for codes."""
        for pattern, instead in _REWORDINGS:
            says = re.sub(pattern, instead, says)
        choice_lists = (e.choices for t in TOPICS.values() for e in t.entries if e.kind == "select")
        names_by_code = {
            code: name
            for choices in choice_lists
            if not isinstance(choices, str)
            for code, name in choices.items()
        }
        names_by_code |= {
            code: self._draft.value(f"{row}.name") for row, code in self._codes.items()
        }
        return re.sub(r"«([A-Z][A-Z0-9_-]+)»", lambda m: f"«{names_by_code.get(m[1], m[1])}»", says)

    def _fault(self, name: str, says: str) -> None:
        self._input_faults.setdefault(name, [says])

    def _write(self, topic: FormTopic) -> None:
        """Write a topic's rows to the file's top level, to one table, or to a list of tables."""
        rows = self._draft.filled_rows(topic)
        self._fields.setdefault((topic.table,), topic.name)
        if topic.optional and self._draft.is_on(topic) and not rows:  # «add a row, or untick it»
            self._fault(topic.name, f"chưa ghi {topic.row} nào; không có thì bỏ đánh dấu")
        for row in filter(self._should_write, rows):
            if not topic.table:
                self._write_row(topic, row, self.tables, row_path=())
            elif not topic.row:
                self.tables[topic.table] = table = self._draft.unedited_table(row)
                self._write_row(topic, row, table, row_path=(topic.table,))
            else:
                self._append_row(topic, row)
        if topic is LETTER:
            self._index_pasted_clauses()

    def _should_write(self, row: str) -> bool:
        """Return False for a borrowed case that nobody has ticked, unless all cases are wanted."""
        if self._all_cases or not self._draft.value(f"{row}.borrowed"):
            return True
        return bool(self._draft.value(f"{row}.{KEEP_CASE.name}"))

    def _append_row(self, topic: FormTopic, row: str) -> None:
        row_tables = self.tables.setdefault(topic.table, [])
        row_path = (topic.table, len(row_tables))
        table = self._draft.unedited_table(row)
        row_tables.append(table)
        self._fields[row_path] = row
        self._write_row(topic, row, table, row_path)
        if topic.marked_by:  # only topics of cases have this
            self.cases[row] = table.get("says", "")

    def _index_pasted_clauses(self) -> None:
        """Remember the letter's clauses and their wording, so that citations can find them."""
        for clause in self.tables.get("clauses", ()):
            key = clause_id(clause.get("cited", "")).lower()
            self._clauses.setdefault(key, clause)
            verbatim = f"{clause.get('label', '')} {clause.get('text', '')}"
            self._wording.setdefault(key, verbatim.strip())

    def _write_row(self, topic: FormTopic, row: str, table: Table, row_path: Path) -> None:
        draft = self._draft
        if topic.coded:
            table["code"] = self._codes.get(row, "X")
        for entry in draft.entries(topic, row):
            if entry is KEEP_CASE:
                continue
            name = f"{row}.{entry.name}"
            for path in entry.paths:
                self._fields[(*row_path, *path)] = name
            try:
                entry.put_into(table, self._with_codes(entry, draft.values(name)))
            except Invalid as invalid:
                self._fault(name, invalid.says)
        self._complete(topic, row, table)

    def _complete(self, topic: FormTopic, row: str, table: Table) -> None:
        """Add to a row what the file needs and nobody typed."""
        draft = self._draft
        if NAME in topic.entries:
            table.setdefault("name", draft.usual_name(topic, row) or "?")
        for key, value in topic.given.items():
            table.setdefault(key, value)
        if topic is DEFERRALS:
            is_open = table.get("status") == "OPEN"
            table["ground"] = "INSPECTION" if is_open else "REMEDIATION"
        if topic is SCALE and draft.value(f"{row}.total") and draft.value(f"{row}.of_criteria"):
            self._fault(f"{row}.total", "không có thang chung thì để trống ô này")
        if topic.cited:
            if not draft.citation(topic, row):
                self._fault(f"{topic.name}.clause", "còn để trống")
            table["clause"] = self._clause(draft.citation(topic, row))["id"]

    def _with_codes(self, entry: RuleEntry, texts: list[str]) -> list[str]:
        """Return what was typed, with codes for the rows that it names."""
        # A string in `choices` means that the options come from the draft, not from a fixed list.
        if not entry.choices or not isinstance(entry.choices, str):
            return texts
        if any(text not in self._draft.choices(entry.choices) for text in texts):
            raise Invalid("mục đã chọn không còn trong quy định; hãy chọn lại")
        return [self._codes.get(text, text) for text in texts]

    def _identify(self) -> None:
        """Give the regulation an unused id, and complete the details of its issuing document."""
        tables, draft = self.tables, self._draft
        paper = tables.setdefault("paper", {})
        if signed_on := paper.get("date"):
            paper["year"] = signed_on.year
        elif "year" not in paper:
            valid_from = tables.get("valid_from")
            paper["year"] = valid_from.year if valid_from else 2000  # a placeholder
        if paper.get("number") or paper.get("date"):
            paper.pop("unwritten", None)  # the office has a paper by now
        paper.setdefault("subject", tables.get("title", "?"))
        # The id names the issuer without the words «People's Committee».
        issuer = re.sub("uy ban nhan dan|ubnd", "", fold_accents(paper.get("issuer", "")))
        used_ids = [*draft.regulation_titles, *draft.values(TAKEN_IDS)]
        new_id = free_code(f"{paper['year']} {paper.get('number', '')} {issuer}", used_ids)
        tables["id"] = new_id if draft.value("id") in {"", *used_ids} else draft.value("id")
        self._fields["paper",] = PAPER.name

    def _clause(self, citation: str) -> Table:
        """Return the clause that a citation means; one that the letter lacks is added to it."""
        clauses = self.tables.setdefault("clauses", [])
        key = clause_id(citation).lower()
        if key not in self._clauses:
            if self._draft.filled_rows(LETTER) and citation:
                self.unquoted.append(citation)
            self._clauses[key] = {"cited": " ".join(citation.split()) or "?"}
            clauses.append(self._clauses[key])
        clause = self._clauses[key]
        if "id" not in clause:  # cited for the first time: add the wording of its subclauses
            below = [line for name, line in self._wording.items() if is_subclause(name, key)]
            clause["text"] = "\n".join(filter(None, [clause.get("text"), *below])) or None
            self._give_id(clause)
        return clause

    def _give_id(self, clause: Table) -> None:
        base_id = clause_id(clause.get("cited", ""))[:_ID_LENGTH]
        clause["id"], suffix = base_id, 1
        while clause["id"] in self._ids:
            suffix += 1
            clause["id"] = f"{base_id}_{suffix}"
        self._ids.add(clause["id"])

    @cached_property
    def _ids(self) -> set[str]:
        return {self._draft.unedited_table(row).get("id", "") for row in self._draft.rows(LETTER)}

    def _write_clauses(self) -> None:
        """Set the `about` and `by_hand` keys on the cited clauses, and give each clause an id."""
        self._write_subjects()
        self._write_by_hand_rules()
        for clause in self.tables.get("clauses", ()):
            if "id" not in clause:
                self._give_id(clause)
        # Re-insert these keys, so that they come last in the file.
        for key in ("clauses", "cases"):
            self.tables[key] = self.tables.pop(key, None) or None

    def _write_subjects(self) -> None:
        """List each subject on the clause typed for it, or else on the one that its rule cites."""
        # Subjects that the loaded file did not list on any clause, and that must not be added.
        omitted_subjects = self._draft.values("unnamed")
        citations = {
            subject: citation
            for subject, citation in self._draft.implied_topics().items()
            if subject not in omitted_subjects
        }
        for form_key, citation in self.tables.pop(ABOUT, {}).items():
            citations[form_key.replace(":", ".")] = citation  # the form writes `score:review`
        for subject, citation in citations.items():
            self._clause(citation).setdefault("about", []).append(subject)

    def _write_by_hand_rules(self) -> None:
        """Flag the clauses that a person must confirm; each needs a pasted or a typed wording."""
        rules = self.tables.pop(BY_HAND.table, ())
        for row, rule in zip(self._draft.filled_rows(BY_HAND), rules, strict=True):
            clause = self._clause(rule.get("clause", ""))
            clause["by_hand"] = True
            wording = clause.get("text") or ""
            if rule.get("text", "") not in wording:
                clause["text"] = f"{wording}\n{rule['text']}".strip()
            if not clause.get("text"):
                self._fault(f"{row}.text", "chưa dán nguyên văn điều này thì phải ghi nội dung")
                clause["text"] = "?"


def _without_empty(value: Any) -> Any:  # noqa: ANN401 — any value of a file
    """Drop Nones, empty tables, and lists that held only those; an empty list stays."""
    if isinstance(value, dict):
        parts = ((key, _without_empty(part)) for key, part in value.items())
        return {key: part for key, part in parts if part is not None} or None
    if isinstance(value, list) and value:
        return [part for part in map(_without_empty, value) if part is not None] or None
    return value
