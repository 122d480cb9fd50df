"""Suggest form values from the text of a document that has no table; the clerk checks them.

The document is a unit's disagreement with its points, a position on one, a reprimand, a report
that verifies scores (`VERIFY`), or the council's ruling. `choices` gives the ledger's units,
criteria ("leaves") and scorecards. A tariff is a regulation's standard deduction, which goes to the
criterion `TARIFF_LINE`. `line_of(points).points` is the points as text with a decimal comma.
"""

from collections.abc import Iterator, Mapping, Sequence
from textwrap import shorten

from ledger.acts.scoring.verification import VERIFY
from ledger.aggregates.scorecard import Layer
from ledger.desk.forms.choices import Choices
from ledger.importing.documents import reprimands
from ledger.importing.documents.minutes.prose_totals import totals_in_prose
from ledger.importing.documents.recognising import DISAGREEMENT, POSITION
from ledger.importing.documents.scores.cards import line_of
from ledger.kernel import patterns as re
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.tariffs import TARIFF_LINE, reprimand_tariff
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.tables.headings import normalised_text, without_closing
from ledger.text.names import units_mentioned

_NUMBERED = re.compile(
    r"(?i:\b(?:tiểu mục|mục|tiêu chí|nội dung)(?: số)?) "
    r"((?:[IVX]+|[A-Z]|\d+)(?:\.(?:\d+|[a-z]))*)(?!\w)"
)
_ASKS = re.compile(r"\b(?:de nghi|kien nghi|kinh mong)\b")
_MAX_QUOTE_LENGTH = 700
"""The maximum length of a quotation in a field, limited because it is passed in the form's URL."""


def suggested_fields(act: str, lines: Sequence[str], choices: Choices) -> dict[str, str]:
    """Return form fields for the command `act`, from the units, criteria and kinds in the text."""
    sentences = [sentence for line in lines for sentence in re.split(r"(?<=[.;])\s+", line)]
    if act == DISAGREEMENT:
        criterion = _criterion(" ".join(lines), choices.leaves)
        return {"kind": "SCORE", "criterion": criterion, "reason": _request(lines)}
    if act == POSITION:
        return {"statement": _request(lines)}
    if act == reprimands.ACT:
        return _reprimand_fields(sentences, choices)
    if act != VERIFY:
        return {}
    # If a unit's criterion is mentioned twice, the last mention counts.
    rows = {(row["unit"], row["criterion"]): row for row in _score_change_rows(sentences, choices)}
    fields: dict[str, str] = {}
    for index, row in enumerate(rows.values()):
        fields |= {f"lines.{index}.{name}": value for name, value in row.items()}
    named_units = units_mentioned(". ".join(lines), choices.names("unit"))
    return fields | ({"all_clusters": "1"} if choices.span_all_clusters(named_units) else {})


def _reprimand_fields(sentences: Sequence[str], choices: Choices) -> dict[str, str]:
    """Return a reprimand's kind and unit, each only if the blaming sentences name just one."""
    blaming_text = ". ".join(filter(reprimands.reprimand_kinds_in, sentences))
    kinds = reprimands.reprimand_kinds_in(blaming_text)
    units = units_mentioned(blaming_text, choices.names("unit"))
    candidates = {"documents.0.kind": kinds, "documents.0.units": [*units]}
    return {name: codes[0] for name, codes in candidates.items() if len(codes) == 1}


def ruled_points(ruling: Sequence[str], unit: str, code: str, choices: Choices) -> dict[str, str]:
    """Return the points for disputed criterion `code` that give the total stated in a ruling.

    The result is form fields. It is empty unless the ruling states exactly one new total, and
    that criterion alone can reach it.
    """
    card = choices.card_with_groups(unit)
    names = choices.named_in_season(unit)
    totals = {total for _, total in totals_in_prose(ruling, names)}
    old_total, _ = card.total_and_missing(Layer.COUNCIL)
    old_points = card.figure(code, Layer.COUNCIL)
    if len(totals) != 1 or old_total is None or old_points is None:
        return {}
    (total,) = totals
    if total == old_total:
        return {}
    figures = card.figures(Layer.COUNCIL)
    low, high = card.span_of(code)
    points = old_points + total - old_total
    # The total may be rescaled, so recompute it to check that these points really give it.
    figures |= card.line_change(code, points, figures)
    fits = low <= points <= high and card.group_figure(TOTAL_LINE, figures) == total
    return {"criterion": code, "points": line_of(points).points} if fits else {}


def quote_paragraphs(lines: Sequence[str]) -> str:
    """Join paragraphs into one field value, without list markers, cut to `_MAX_QUOTE_LENGTH`."""
    bare = (re.sub(r"^(?:\d{1,2}[.)]|[-+]) ", "", line).replace("./.", ".") for line in lines)
    return shorten(" ".join(bare), _MAX_QUOTE_LENGTH, placeholder=" …")


def _request(lines: Sequence[str]) -> str:
    """Return the body of a letter; of a long one, the paragraphs in which it asks for something."""
    is_head = re.compile(r"(?:kinh gui|noi nhan|v v|can cu)\b").match
    body = [
        line
        for line in without_closing(lines)
        if line.endswith(".") and not is_head(normalised_text(line))
    ]
    asking = [line for line in body if _ASKS.search(normalised_text(line))]
    return quote_paragraphs(asking if asking and len(" ".join(body)) > _MAX_QUOTE_LENGTH else body)


def _criterion(text: str, leaves: Mapping[str, Leaf]) -> str:
    """Return the only criterion that a text names by its number, or else by its whole name.

    Empty if there is not just one.
    """
    if numbers := {*_NUMBERED.findall(text)}:
        return numbers.pop() if len(numbers) == 1 and numbers <= leaves.keys() else ""
    matches = [
        code
        for code, leaf in leaves.items()
        if f" {normalised_text(leaf.name)} " in f" {normalised_text(text)} "
    ]
    return matches[0] if len(matches) == 1 else ""


def _score_change_rows(sentences: Sequence[str], choices: Choices) -> Iterator[dict[str, str]]:
    """Yield a form row for each score change that a verification report describes.

    Points are suggested only if the sentence repeats the standard deduction for a reprimand.
    """
    for sentence in sentences:
        says = normalised_text(sentence)
        # Look for "deduct", "lower", "add" or "raise", unless it follows "not" or "not yet".
        if not re.search(r"(?<!khong )(?<!chua )\b(?:tru|giam|cong|tang|nang)\b", says):
            continue
        for unit in sorted(units_mentioned(sentence, choices.names("unit"))):
            current_deduction = choices.figures_of(unit).get(TARIFF_LINE)
            papers = (
                choices.unapplied_reprimands(unit)
                if reprimands.reprimand_kinds_in(sentence)
                else []
            )
            if code := _criterion(sentence, choices.leaves_of(unit)):
                yield {"unit": unit, "criterion": code}
            elif len(papers) == 1 and (tariff := reprimand_tariff(choices.rules, papers[0].kind)):
                is_repeated = normalised_text(f"tru {-tariff.points.normalize():f} diem") in says
                criterion = points = ""  # left to the clerk if the card has no tariff line
                if current_deduction is not None:
                    criterion = TARIFF_LINE
                    points = line_of(current_deduction + tariff.points).points
                yield {
                    "unit": unit,
                    "criterion": criterion,
                    "points": points if is_repeated else "",
                    "reprimands.0.batch": papers[0].batch,
                    "reprimands.0.document": papers[0].code,
                    "reprimands.0.batch_season": papers[0].season,
                }
