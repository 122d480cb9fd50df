"""Generate the command line's help for `thidua act`: the list of commands, and a page for each.

An "act" is a command. The text comes from the command registry and the JSON schemas of the
request bodies. Each line exists in Vietnamese and English (`phrase`, `both`).
"""

import shlex
from collections.abc import Iterator, Mapping
from textwrap import fill

from ledger.acts.act import ACTIONS, ENVELOPE, Action
from ledger.acts.cli_options import body_schema, option_of, path_parameters_from
from ledger.acts.policy import TABLE
from ledger.acts.proxy_entry import rights_open_to_proxy
from ledger.english.descriptions import translate_description
from ledger.english.phrases import phrase
from ledger.journal.journal import Receipt
from ledger.kernel.bilingual import both, join_messages, prefer_english
from ledger.kernel.fields import Called, marks_in
from ledger.kernel.json_input import Schema

SAMPLE_CLERK = "import:PNV:STANDING_BODY"
"""The author (person:organisation:role) to use on a ledger that `thidua load` has created."""
SAMPLE_EXAMPLES = {
    "scorecard.submit": (
        "--season 2024 --unit DOGWOOD --lines criterion=A,points=480 --lines criterion=B,points=290"
        " --lines criterion=C,points=190 --on-behalf-of DOGWOOD --source 'Dogwood letter 2'"
    ),
    "scorecard.adjust": (
        "--season 2024 --unit CEDAR --criterion B --seen 260 --points 255 --reason 'Site unfenced'"
        " --on 2024-12-10 --on-behalf-of BIRCH --source 'River note 7' --documents 'Site report 1'"
    ),
    "reprimand.forward": (
        "--batch 2024/2024-10-1 --month 2024-10 --sent-on 2024-10-25 --documents"
        " 'code=1,kind=PHE_BINH,units=FERN,document=9/UBND-VP,date=2024-10-07'"
    ),
    "reprimand.withdraw": (
        "--batch 2024/2024-11-1 --code 1 --document 15/UBND-VP --reason 'The report was on time'"
    ),
    "party-rating.revise": (
        "--organisation 2024/TO-CHUC-DANG-FERN-WARD --seen GOOD --level EXCELLENT --reason Appeal"
        " --rated-by 'Party committee' --document 'Notice 92' --on 2024-12-21"
    ),
    "scorecard.determine": (
        "--season 2024 --unit BIRCH --lines criterion=B,seen=285.5,points=290"
        " --reason 'The sites were fenced' --on 2024-12-16 --on-behalf-of HDTDKT"
        " --document 'Decision 5' --attach document=signed/decision-5.txt"
    ),
    "dispute.raise": (
        "--season 2024 --cluster RIVER --code D1 --kind SCORE --unit CEDAR --criterion A"
        " --claimed 450 --reason 'The target was met' --on 2024-12-10 --on-behalf-of CEDAR"
        " --source 'Cedar letter 3'"
    ),
    "dispute.escalate": "--dispute 2024/D1 --reason 'No agreement' --on 2024-12-12",
    "dispute.decide": (
        "--dispute 2024/D1 --effects unit=CEDAR,criterion=A,seen=439.99,points=450"
        " --reasons 'The target was met' --on 2024-12-16 --on-behalf-of HDTDKT"
        " --document 'Decision 5' --attach document=signed/decision-5.txt"
    ),
}
"""The commands listed first, each with example options that work in the loaded sample's folder."""
_SUBJECTS = {
    "disagreements": phrase("Ý kiến khác nhau và khiếu nại"),
    "scoring": phrase("Tiêu chí, điểm và phê bình"),
    "awarding": phrase("Xếp loại, vi phạm và khen thưởng"),
    "correcting": phrase("Sửa sai và xóa theo luật"),
    "organising": phrase("Đơn vị, cụm, năm thi đua và vai trò"),
    "working_year": phrase("Cuộc họp và công việc trong năm"),
    "inspecting": phrase("Kiểm tra và văn bản"),
    "administering": phrase("Tài khoản và khóa"),
}
"""The heading for the acts of each subpackage."""
_AS_PRINTED = phrase("Mã, như sổ in ra; viết NĂM/MÃ thì không cần --season")
_WIDTH = 100


def list_of_acts() -> Iterator[str]:
    """Yield the help's list of commands: those of `SAMPLE_EXAMPLES`, then the rest by subject."""
    groups = {phrase("Năm loại dữ kiện, và ý kiến khác nhau"): [*SAMPLE_EXAMPLES]}
    groups |= {heading: [] for heading in _SUBJECTS.values()}
    for name in sorted(ACTIONS.keys() - SAMPLE_EXAMPLES.keys()):
        groups[_SUBJECTS[ACTIONS[name].function.__module__.split(".")[2]]].append(name)
    column = max(map(len, ACTIONS))
    for heading, names in groups.items():
        yield join_messages("", (heading, ":"))
        for name in names:
            yield join_messages("  ", ("", name.ljust(column), phrase(ACTIONS[name].says)))
        yield ""
    yield phrase("Ai được làm, các mục và ví dụ: thidua act VIỆC --help")


def help_of(action: Action) -> Iterator[str]:
    """Yield what an act is, who may submit it, its fields and an example."""
    schema = body_schema(action.name)
    fields, required_names = schema["properties"], schema.get("required", ())
    yield join_messages(": ", (action.name, phrase(action.says)))
    yield from ("", phrase("Ai được làm (--as NGƯỜI:ĐƠN_VỊ:VAI_TRÒ):"))
    for right in action.may:
        description = join_messages(", ", (phrase(right.viet), phrase(right.scope_text)))
        yield _help_row(right.role.value if right.role else "", description)
    names_body = any(right.behalf for right in action.may)
    if rights_open_to_proxy(TABLE[action.name], action.may) and not names_body:
        entering = phrase(
            "ghi thay các nơi trên, với --on-behalf-of và văn bản của nơi đó; việc của Hội đồng "
            "phải kèm bản đã ký: --attach document=TỆP"
        )
        yield _help_row("STANDING_BODY", entering)
    yield from ("", phrase("Các mục phải có:"))
    default_label = _AS_PRINTED if "season" in action.parameters else phrase("Mã")
    for name in action.parameters:
        caption = next(marks_in(action.hints[name], Called), None)
        yield _help_row(option_of(name), phrase(caption.label) if caption else default_label)
    for name in required_names:
        yield from _field_rows(name, fields[name])
    yield from ("", phrase("Các mục khác:"))
    for name in sorted(
        (name for name in fields if name not in required_names), key=ENVELOPE.__contains__
    ):
        yield from _field_rows(name, fields[name])
    yield ""
    yield phrase("Văn bản: ghi tên, hoặc 'TÊN,date=2024-12-05'. Danh sách: lặp lại tùy chọn.")
    yield phrase("Mục có nhiều phần: tên=giá trị,tên=giá trị; phần có dấu * là phải có.")
    yield phrase("Có thể đưa nội dung bằng một tệp JSON; xem «thidua act --help».")
    yield ""
    if action.name in SAMPLE_EXAMPLES:
        yield phrase("Ví dụ, trên năm mẫu đã nạp (thidua season sample --flat):")
    else:
        yield phrase("Ví dụ; hãy thay bằng các mã trong sổ của mình:")
    yield join_messages("", ("  ", example_of(action)))


def example_of(action: Action) -> str:
    """Return an example command line, from `SAMPLE_EXAMPLES` or else the schema's examples."""
    if options := SAMPLE_EXAMPLES.get(action.name):
        return f"thidua act {action.name} {options} --as {SAMPLE_CLERK}"
    schema, words = body_schema(action.name), ["thidua act", action.name]
    for name in action.parameters:
        caption = next(marks_in(action.hints[name], Called), None)
        placeholder = "305" if name == "position" else name.upper()
        words += option_of(name), str((caption and caption.example) or placeholder)
    for name in schema.get("required", ()):
        field = schema["properties"][name]
        value = _as_option_value(field, field["examples"][0])
        words += option_of(name), both(shlex.quote(value), shlex.quote(prefer_english(value)))
    role = next((right.role.value for right in action.may if right.role), "MEMBER")
    return join_messages(" ", [*words, "--as", phrase("NGƯỜI:ĐƠN_VỊ:{role}", role=role)])


def next_steps(action: Action, path: Mapping[str, str], receipt: Receipt) -> Iterator[str]:
    """Yield the start of a command line for each command that usually follows a recorded one.

    Path parameters are filled in from `path` and from the stream of the receipt's first event.
    """
    stream = receipt.events[0].stream if receipt.events else ""
    for following in (ACTIONS[name] for name in action.then):
        in_stream = path_parameters_from(
            following, [(name, stream) for name in following.parameters[-1:]]
        )
        codes = {name: code for name, code in in_stream.items() if code != stream} | {**path}
        options = (
            f"{option_of(name)} {codes[name]}" for name in following.parameters if name in codes
        )
        yield " ".join(["thidua act", following.name, *options, "…"])


def _as_option_value(field: Schema, example: object) -> str:
    """Format a JSON example as an option's value. In English, free text becomes its label."""
    match example:
        case [first, *_]:
            return _as_option_value(field["items"] | {"title": field["title"]}, first)
        case {"printed": str(title)}:
            return both(title, "Decision 77")
        case dict():
            members = field["properties"]
            pairs = (
                join_messages("=", (name, _as_option_value(members[name], example[name])))
                for name in example
            )
            return join_messages(",", pairs)
        case str() if not example.isascii():
            return both(example, prefer_english(phrase(field["title"])))
    return str(example).lower() if isinstance(example, bool) else str(example)


def _field_rows(name: str, field: Schema) -> Iterator[str]:
    yield _help_row(option_of(name), _describe_field(field))
    record = field.get("items", field)
    if "printed" not in record["properties"]:
        for part, member in record["properties"].items():
            mark = "*" if part in record.get("required", ()) else ""
            yield _help_row(f"    {part}={mark}", _describe_field(member))


def _describe_field(field: Schema) -> str:
    """Return a field's label, its hint, and the values or the form that it accepts."""
    hint, item = field.get("description", ""), field.get("items", field)
    codes = [code for kind in (item, *item.get("anyOf", ())) for code in kind.get("enum", ())]
    forms = {"date": ["YYYY-MM-DD"], "boolean": ["true", "false"]}
    choices = codes or forms.get(item.get("format") or item.get("type", ""), [])
    shows_choices = not all(f"{code}: " in hint for code in choices)
    parts = (
        join_messages("", (phrase(field["title"]), ".")),
        both(hint, translate_description(hint)),
        f"[{'|'.join(dict.fromkeys(choices))}]" if shows_choices else "",
    )
    return join_messages(" ", filter(None, parts))


def _help_row(name: str, says: str) -> str:
    """Format an option and its description in two columns, wrapping each language separately."""
    first = f"  {name:<22} "
    vietnamese, english = (
        fill(text, _WIDTH, initial_indent=first, subsequent_indent=" " * 25, break_on_hyphens=False)
        for text in (says, prefer_english(says))
    )
    return both(vietnamese, english)
