"""The vocabulary and the generated page of codes name all codes, and nothing that the code lacks."""

import ast
import re
from pathlib import Path
from typing import get_args

import pytest

from ledger.aggregates import KINDS, complaint, dispute
from ledger.aggregates.criteria import LeafType, RewardedFact, Treatment
from ledger.aggregates.meeting import MeetingKind
from ledger.aggregates.party_rating import Status
from ledger.aggregates.scorecard import figures as scorecard_figures
from ledger.aggregates.year import Adoptable, ModelKind, OpinionOn, Period, Recipient
from ledger.kernel.actors import Role
from ledger.kernel.terms import Conflict
from ledger.rulebook import complaints, eligibility, meeting_requirements, regulation
from tests.architecture.parsed import tree_of

ROOT = Path(__file__).parents[2]
WORDS = (ROOT / "docs" / "programmer" / "vocabulary.md").read_text("utf-8")
GENERATED = (ROOT / "docs" / "reference" / "codes.md").read_text("utf-8")
SECTION = re.compile(r"^## (.+?)\n(.*?)(?=^## |\Z)", re.MULTILINE | re.DOTALL)
TABLES = dict(SECTION.findall(GENERATED))
HANDWRITTEN = dict(SECTION.findall(WORDS))
CODED = re.compile(r"`([^`]+)`")
ROW = re.compile(r"^\| `([^`]+)` \|", re.MULTILINE)

CODES = {
    "Awards of the shipped regulations": get_args(regulation.AwardCode),
    "Headlines of eligibility, the gravest first": get_args(eligibility.Headline),
    "Effects of a finding": get_args(eligibility.Effect),
    "Party ratings": (*get_args(regulation.PartyLevel), *get_args(Status)),
    "Layers of points": tuple(scorecard_figures.Layer),
    "Stages of a scorecard": tuple(scorecard_figures.CardStage),
    "Stages of a disagreement": tuple(dispute.DisputeStage),
    "Stages of a complaint": tuple(complaint.ComplaintStage),
    "Time limits of a complaint": (
        *get_args(complaints.ClockKind),
        *get_args(complaints.ClockState),
    ),
    "Meetings": tuple(MeetingKind),
    "Disciplines": get_args(regulation.DisciplineForm),
    "Inspections": get_args(regulation.InspectionStatus),
    "Prosecutions": (
        *get_args(regulation.ProsecutionStage),
        *get_args(regulation.ProsecutionOutcome),
    ),
    "Kinds of criterion": get_args(LeafType),
    "Points for a criterion that does not apply": get_args(Treatment),
    "Facts that a criterion can reward": get_args(RewardedFact),
    "Conflicts of interest": get_args(Conflict),
    "Documents of a cluster": (*get_args(Adoptable), *get_args(OpinionOn)[2:]),
    "Models, recipients and periods of reports": (
        *get_args(ModelKind),
        *get_args(Recipient),
        *get_args(Period),
    ),
    "Delegates": get_args(meeting_requirements.DelegateKind),
    "Agenda items": get_args(meeting_requirements.AgendaItem),
}


def names_of(tree: ast.Module):
    """Return what a module defines, and the codes it writes in literals."""
    for node in ast.walk(tree):
        match node:
            case ast.ClassDef(name=name) | ast.FunctionDef(name=name):
                yield name
            case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)):
                yield name
            case ast.Subscript(value=ast.Name(id="Literal"), slice=ast.Tuple(elts=elts)):
                yield from (e.value for e in elts if isinstance(e, ast.Constant))
            case ast.Subscript(value=ast.Name(id="Literal"), slice=ast.Constant(value=code)):
                yield code
            case _:
                pass


def test_every_stream_stands_in_the_vocabulary():
    told = re.findall(r"^\| `(\w+)` \| `([\w-]+)` \|", TABLES["Streams"], re.MULTILINE)
    assert told == [(kind.__name__, stream) for stream, kind in KINDS.items()]


def test_every_role_stands_in_the_vocabulary_as_people_say_it():
    told = re.findall(r"^\| `(\w+)` \| (.+?) \|", TABLES["Roles"], re.MULTILINE)
    assert told == [(role.value, role.viet) for role in Role]


def test_the_vocabulary_has_the_tables_of_codes_listed_here():
    assert list(TABLES) == ["Streams", "Roles", *CODES]


@pytest.mark.parametrize("table", CODES)
def test_every_code_stands_in_the_vocabulary(table):
    assert ROW.findall(TABLES[table]) == [str(code) for code in CODES[table]]


def test_every_ground_of_a_verdict_stands_in_the_vocabulary():
    """Grounds have no names in the code, so their table is written by hand."""
    assert ROW.findall(HANDWRITTEN["Grounds of a verdict"]) == [*get_args(eligibility.Ground)]


def test_every_code_has_an_english_name():
    rows = re.findall(r"^\| `\w+` \| ([^|]+) \| ([^|]+) \|$", GENERATED, re.MULTILINE)
    assert len(rows) == len(Role) + sum(map(len, CODES.values()))
    assert [vietnamese for vietnamese, english in rows if english == vietnamese] == []


def test_what_the_vocabulary_names_as_code_exists():
    modules = [*(ROOT / "ledger").rglob("*.py")]
    known = {name for m in modules for name in names_of(tree_of(m))}
    known |= {m.stem for m in modules}
    told = {name for section in HANDWRITTEN.values() for name in CODED.findall(section)}
    assert len(told) > 60
    assert told - known - {str(member) for member in Role} == set()


def test_each_row_of_the_vocabulary_has_all_its_words():
    for line in (WORDS + GENERATED).splitlines():
        if line.startswith("| "):
            assert all(cell.strip() for cell in line.strip("|").split("|")), line
