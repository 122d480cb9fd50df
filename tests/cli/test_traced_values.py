"""Every value that a file records has a cell, an answer, or an assumption that is marked or shown."""

import re
from datetime import date
from decimal import Decimal
from hashlib import sha256

import pytest
from pydantic import BaseModel

from ledger.importing.documents.table_import import OTHER_ISSUER_ACTS
from ledger.questions.organising.directory import names_now
from ledger.rulebook.regulation import AWARDS, PARTY_LEVELS
from tests.cli.issued import finish, paper

ENVELOPE = "season on on_behalf_of source"
FIELDS = {
    # topic: what a paper has to bear out; what the ledger works out or numbers itself
    "reprimand.batch-forwarded.v1": (
        "month sent_on documents listing",
        "nil direct assumed",
    ),
    "scorecard.review-opened.v1": ("", "submission implied"),
    "scorecard.criterion-adjusted.v1": (
        "criterion after reason documents relies_on with_deputy by_meeting for_other"
        " measured meeting explanation itemises",
        "layer before total computed conflict covers restates",
    ),
    "scorecard.review-completed.v1": ("with_deputy", "total lacking implied conflict"),
    "meeting.held.v1": (
        "kind held_on chair present absent_in_writing guests standing_body_present minutes"
        " ended_on secretary appointment workplaces",
        "cluster members present_count members_count quorum_of quorate assumed",
    ),
    "scorecard.scores-agreed.v1": (
        "unsettled document by_meeting at_conference", "meeting total lacking"
    ),
    "party-organisation.registered.v1": ("name managed_by from_day document", "assumed"),
    "party-organisation.unit-covered.v1": ("unit own from_day to_day certificate", "assumed"),
    "party-rating.recorded.v1": (
        "level status rated_by rated_by_body as_of covers document evaluator", "before assumed"
    ),
    "award.decided.v1": (
        "outcome level document wording reason", "authority proposed verdict contradicts"
    ),
}  # fmt: skip
SHOWN = {
    "season": "tạm lấy: Năm thi đua 2024",
    "on_behalf_of": "tạm lấy: .*ghi thay cho",
    "kind": "tạm lấy: .*bảng này là «Biên bản họp thống nhất",
    "by_meeting": "tạm lấy: .*bảng này là «Biên bản họp thống nhất",
    "held_on": "tạm lấy: .*ngày họp là ngày của biên bản",
    "standing_body_present": "tạm lấy: .*không ghi Thường trực",
    "from_day": "từ ngày 01/01/2024: văn bản xếp loại không nêu ngày này",
    "own": "tạm lấy: .*của riêng một đơn vị",
    "managed_by": "tạm lấy: .*do nơi gửi xếp loại quản lý",
    "issued_by_district": "tạm lấy: .*không ghi nơi ban hành là của",
}
"""How a receipt shows each value that may be assumed without a mark."""
LEADS = {
    "as_of": "Tính đến", "sent_on": "Mẫu, ngày", "month": "DANH SÁCH", "chair": "Chủ trì",
    "present": "Có mặt", "held_on": "Họp ngày", "managed_by": "Quản lý",
}  # fmt: skip
"""Only a line that begins so states the value: the samples have the same words for other things."""
WORDS = {
    **AWARDS, **PARTY_LEVELS, "PHE_BINH": "Phê bình", "NHAC_NHO": "Nhắc nhở", "GRANTED": "tặng",
    "OFFICIAL": "Quyết định",
}  # fmt: skip


def below_letterhead(name):
    return paper(name).partition("\n")[2]


SENT = '"Mẫu, ngày 24 tháng 9 năm 2024"\nDANH SÁCH VĂN BẢN PHÊ BÌNH THÁNG 9 NĂM 2024'
ATTENDED = (
    "Chủ trì: UBND phường Mẫu Mai\n"
    "Có mặt: UBND phường Mẫu Đào; UBND phường Mẫu Mai; UBND phường Mẫu Sen\nĐơn vị,"
)
FILES = {
    "reprimand.forward": [
        (paper("reprimands"), {}),
        (below_letterhead("reprimands"), {}),
        (paper("reprimands", "DANH SÁCH VĂN BẢN PHÊ BÌNH VÀ NHẮC NHỞ", SENT), {}),
    ],
    "cluster.adjust": [
        (paper("adjustments"), {}),
        (below_letterhead("adjustments"), {}),
        (paper("adjustments", "Đơn vị,", ATTENDED), {}),
    ],
    "party-rating.record-units": [
        (paper("party_ratings"), {}),
        (below_letterhead("party_ratings"), {"rated_by": "Ban Thường vụ"}),
        (paper("party_ratings", "TT,", "Tính đến ngày 30/11/2024\nTT,"), {}),
    ],
    "party-rating.record-all": [],  # the same reader, and the same events
    "award.decide-all": [(paper("awards"), {}), (below_letterhead("awards"), {})],
}


def leaves(name, value):
    """Yield each single value with the name of its field. What is left empty claims nothing."""
    if isinstance(value, BaseModel):
        for part, inner in value:
            yield from leaves(part, inner)
    elif isinstance(value, tuple):
        for inner in value:
            yield from leaves(name, inner)
    elif value is not None and (name, value) != ("with_deputy", False):
        yield name, value


def spellings(value, names):
    if isinstance(value, date):
        return f"{value:%d/%m/%Y}", f"ngày {value.day} tháng {value.month} năm {value.year}"
    if isinstance(value, Decimal):
        return (f",{value.normalize():f},",)
    if month := re.fullmatch(r"(\d{4})-0?(\d+)", str(value)):
        return (f"THÁNG {month[2]} NĂM {month[1]}",)
    return (names.get(value, "").replace("UBND phường", "phường") or WORDS.get(value, str(value)),)


def is_in(lines, name, value, names):
    """Tell whether some lines state a value."""
    text = "\n".join(line for line in lines if line.lstrip('"').startswith(LEADS.get(name, "")))
    if name == "printed" and (parts := re.fullmatch(r"(.+) số (\S+) ngày (\S+)", value)):
        day = date(*map(int, parts[3].split("/")[::-1]))
        is_titled = parts[1].casefold() in text.casefold()
        return is_titled and parts[2] in text and is_in(lines, "date", day, names)
    return any(spelling in text for spelling in spellings(value, names))


def untraced(event, text, answers, receipt, names):
    """Yield the fields and values of an event that come from nowhere."""
    claims, derived = (part.split() for part in FIELDS[event.topic])
    values = {name: vars(event).get(name) for name in ENVELOPE.split()} | dict(event.facts)
    if "sent_on" in event.facts.placeholder_fields:
        assert values.pop("on") == event.facts.sent_on  # the same day, under the same mark
    values["season"] = re.search(r"/(\d{4})/|$", event.stream)[1]
    yield from (
        (name, "has no row") for name in values.keys() - {*claims, *derived, *ENVELOPE.split()}
    )
    # A unit's values stand in its own rows, or around the table.
    own = re.search(r"phường Mẫu \w+|$", names.get(re.split("[/-]", event.stream)[-1], ""))[0]
    rows = text.splitlines()
    cells = [r for r in rows if own in r or not re.search(r"phường Mẫu \w+,[^,]", r)]
    for field in values.keys() - {*derived, *event.facts.placeholder_fields}:
        for name, value in leaves(field, values[field]):
            is_read = is_in(cells, name, value, names)
            is_read &= name != "on_behalf_of" or rows[0].startswith(names[value])
            is_read &= name != "season" or f"năm {value}" in text.casefold()
            is_own = name == "code" or value in {
                sha256(text.encode()).hexdigest(),
                "Bảng kê «van-ban.csv»",
            }
            is_shown = name in SHOWN and re.search(f"(?i){SHOWN[name]}", receipt)
            if not (is_read or is_own or is_shown or answers.get(name) == value):
                yield name, value


@pytest.mark.parametrize("way", ["command", "page"])
@pytest.mark.parametrize(
    ("text", "answers"),
    [
        pytest.param(*file, id=f"{act}-{n}")
        for act in OTHER_ISSUER_ACTS
        for n, file in enumerate(FILES[act])
    ],
)
@pytest.mark.rotates
def test_every_recorded_value_is_traced(district, text, answers, way):
    file = district.file(text)
    if way == "page":
        clerk = district.preview(file)
        preview, receipt = clerk.page.main.text, finish(clerk, answers)
        assert all(says in preview for says in re.findall(r"sổ tạm lấy: [^;.]{15}", receipt))
    else:
        receipt = district.record(file, *map("=".join, answers.items()))
    names, events = names_now(district.stand.ledger), district.events
    assert events
    lacking = {
        (e.topic, *one) for e in events for one in untraced(e, text, answers, receipt, names)
    }
    assert not lacking, "\n".join(map(str, lacking))


@pytest.mark.resting
def test_minutes_show_what_is_taken_for_unlisted_lines_and_nominations(district):
    head = paper("adjustments").partition("UBND phường Mẫu Đào,I.1")[0]
    said = district.record(district.file(f"{head}UBND phường Mẫu Sen,I.2,430,Lấn vỉa hè\n"))
    assert re.search("tạm lấy: .*không nêu «Giữ điểm trong sổ.*đơn vị nào được suy tôn", said)
