"""Find in a meeting's minutes the units that dissent from their scores (không nhất trí).

Phrases of dissent are searched in the text without accents. The uploader is then asked, in the
import's preview (`form`), which criteria each such unit disputes. `choices` gives the ledger's
units and scorecards. "Leaves" are the criteria that are not groups, and a "rest" is the part of a
group's points that is not split by criterion.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from decimal import Decimal

from ledger.aggregates.scorecard import Layer
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.filled_form import FilledForm
from ledger.importing.documents.scores.totals import criteria_named
from ledger.kernel import patterns as re
from ledger.kernel.values import viet
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.total_line import TOTAL_LINE, code_prefix
from ledger.rulebook.unitemised import rest_of
from ledger.tables.choice_questions import NO, choose, question_key
from ledger.tables.faults import FileFault
from ledger.tables.headings import normalised_text
from ledger.tables.paper_head import prose_of
from ledger.tables.table import TableReading
from ledger.text.names import units_mentioned

_DISSENT = re.compile(
    r"\b(?:(?:khong|chua) (?:hoan toan )?(?:thong nhat|nhat tri|dong y|dong tinh|dong thuan"
    r"|tan thanh|chap nhan)|bao luu|kien nghi|khieu nai|phan doi|thac mac|y kien khac|phuc khao"
    r"|(?:xem|xem xet|cham|ra soat) lai|de nghi giu)\b"
)
_OBJECTS = re.compile(r"\b(?:(?:khong|chua) (?:nhat tri|dong y|thong nhat)|bao luu)\b")
_DEDUCTED = re.compile(r"(?i)\bbị trừ (\d{1,4}(?:[.,]\d\d?)?) điểm(?! thưởng)")
_NOBODY = re.compile(r"\bkhong (?:co|con|ai|don vi nao)\b")
_OTHER_MATTER = "viec khac"
"""The answer for a matter other than the unit's own points. No criterion's code has a space."""


def dissenting_sentences(paragraph: str) -> list[str]:
    """Return the sentences with words of dissent or reservation, also within brackets.

    >>> dissenting_sentences("Khối nhất trí. Tổ 2 (chưa đồng ý) xin nêu sau.")
    ['Tổ 2 (chưa đồng ý) xin nêu sau.']
    """
    sentences = re.split(r"(?<=[.!?])\s+", paragraph)
    return [
        sentence
        for sentence in sentences
        if _DISSENT.search(normalised_text(sentence.replace("(", " ")))
    ]


class Dissent:
    """The objections to a table of scores that the surrounding text records, by unit."""

    def __init__(self, table: TableReading, choices: Choices, form: FilledForm) -> None:
        """Put the prose into the preview, and point out a dissent that names no unit."""
        self._table, self._choices, self._form = table, choices, form
        self._passages_by_unit = defaultdict[str, list[str]](list)
        preview, names = table.answers.preview, choices.names_of_units
        sheets = preview.sheets.values() if preview else table.sheets.sheets  # with their foot
        form.prose = [text for sheet in sheets if not sheet.hidden for text in prose_of(sheet)]
        for paragraph in form.prose:
            for says in dissenting_sentences(paragraph):
                if units := units_mentioned(says, names):
                    passage = says
                elif _NOBODY.search(normalised_text(says)):
                    continue
                else:
                    units = units_mentioned(paragraph, names)
                    passage = paragraph
                for unit in units:
                    self._passages_by_unit[unit].append(passage)
                if not units:
                    form.doubts.append(f"không rõ đơn vị nào có ý kiến, nên sổ không ghi: «{says}»")

    def objection_text(self, unit: str, notes: Iterable[str]) -> str:
        """Return the text of a unit's objection, from the prose and from the unit's `notes`."""
        from_notes = (says for note in notes for says in dissenting_sentences(note))
        passages = [*dict.fromkeys((*self._passages_by_unit[unit], *from_notes))]
        # Drop each passage that is contained in a longer one.
        longest = (text for text in passages if sum(text in other for other in passages) == 1)
        return " ".join(text.lstrip("-+•– ") for text in longest)

    def ask_disputed_criteria(
        self,
        unit: str,
        says: str,
        leaves: Mapping[str, Leaf],
        figures: Mapping[str, Decimal | None],
    ) -> list[str]:
        """Ask which criteria a unit disputes, and return their codes.

        Criteria on which it lost points are offered first. If the text `says` clearly objects
        to exactly one of those, that one is the default answer.
        """
        name = self._choices.names_of_units[unit]
        card = self._choices.card_with_groups(unit)
        unit_leaves = self._choices.leaves_of(unit)
        names = {code: unit_leaves.get(code, leaf).name for code, leaf in leaves.items()}
        names |= {code: self._choices.groups_of(unit)[code].name for code in card.groups}
        self_scores = {code: card.figure(code, Layer.SELF) for code in names} if card.own else {}
        council_points = card.figures(Layer.COUNCIL)
        stated_groups = (group for group in card.groups if council_points.get(rest_of(group)))
        figures = {
            **{group: card.figure(group, Layer.COUNCIL) for group in stated_groups},
            **figures,
        }
        losses = {}
        for code, figure in figures.items():
            own_points = self_scores.get(code)
            if figure is not None and own_points is not None and figure < own_points:
                losses[code] = own_points, figure
        if losses.keys() - {TOTAL_LINE} and not council_points.get(rest_of(TOTAL_LINE)):
            losses.pop(TOTAL_LINE, None)  # its criteria and groups explain the whole loss
        cuts = {
            code: f": tự chấm {viet(own_points)}, còn {viet(left)}"
            for code, (own_points, left) in losses.items()
        }
        cut_names = ", ".join(code_prefix(code, "") or names[code] for code in cuts)
        options = {" ".join(cuts): f"Mọi tiêu chí bị trừ: {cut_names}"} if len(cuts) > 1 else {}
        for code in (*cuts, *leaves):
            label = code_prefix(code, ". ") + names[code]
            options[code] = label.rstrip(". ") + cuts.get(code, "")
        options |= {
            _OTHER_MATTER: "Việc khác: ghi riêng sau",
            NO: "Đơn vị này không có ý kiến khác",
        }
        fault = FileFault(self._table.file, 0, "", f"văn bản ghi «{says}»")
        question = f"{name} chưa nhất trí với điểm nào?"
        named_codes = criteria_named(says) & names.keys()
        if not named_codes and (deduction := _DEDUCTED.search(says)):
            amount = Decimal(deduction[1].replace(",", "."))
            penalties = (c for c in losses if c in leaves and leaves[c].type == "penalty")
            named_codes = {
                code for code in penalties if losses[code][0] - losses[code][1] == amount
            }
        is_plain = (
            len(named_codes) == 1
            and named_codes <= cuts.keys()
            and bool(_OBJECTS.search(normalised_text(says)))
        )
        is_plain = is_plain and units_mentioned(says, self._choices.names_of_units) <= {unit}
        answer: str | None
        if is_plain and question_key(question, options) not in dict(self._table.answers.chosen):
            key, hint = f"y-kien-{unit}", f"Chọn sẵn vì {fault.says}"
            answer = self._form.ask(
                self._table, key, question, options, first=min(named_codes), hint=hint
            )
        else:
            answer = choose(self._table, fault, question, options)
        if answer == _OTHER_MATTER:
            self._form.doubts.append(f"chưa ghi ý kiến của {name}: «{says}»")
            self._form.links["Nêu ý kiến khác nhau"] = "dispute.raise"
        return [] if answer is None or answer in {_OTHER_MATTER, NO} else answer.split()
