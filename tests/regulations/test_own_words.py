"""Under another regulation, nothing that people read has a word, clause or figure of Hà Đông."""

import re
from collections.abc import Sequence
from types import SimpleNamespace

import pytest

from ledger.kernel.values import viet, viet_day
from ledger.operations.bootstrap.opening import today
from ledger.rulebook.regulation import SHIPPED, from_text, regulation
from tests.cli.conftest import thidua
from tests.conftest import template
from tests.regulations.federation import OWN_RULES, READERS, A, Federation

__all__ = ["template", "thidua"]  # an empty ledger: the office of other tests has Hà Đông's names

pytestmark = pytest.mark.slow

HA_DONG = regulation()
COMMANDS = (
    f"scorecard 2026 {A}", f"explain 2026 {A}", f"history 2026 {A}", "eligibility 2026 DV2",
    "eligibility 2026 DV3", "eligibility 2026 DV4", "standings 2026 K1", "awards 2026",
    "calendar 2026 K1", "calendar 2026 K1 --ics", "findings 2026 --all", "year 2026 K1",
    "dispute 2026 YK1", "hearing-file 2026 YK1", "complaint 2026 KN1", "events --limit 500",
    "event 30",
)  # fmt: skip

_WORDS = (
    "quận", "Hà Đông", "Hà Nội", "thành phố", "Nội vụ", "Chính phủ", "Tài chính - Kế hoạch", "HĐND",
    r"\bcờ\b", "Bằng khen", "Giấy khen", "Hướng dẫn năm", "Quang Trung", r"\bPNV\b", "UBNDQ",
    r"\b(98/2023|152/2025)", "Luật (TĐKT|Thi đua)", "ha-dong", "GOV_FLAG|CITY_FLAG|CITY_MERIT",
)  # fmt: skip
_CLAUSES = r"(?<![\w.])(?-i:[AB]\.I{1,3}|C\.[1-4N]|R-\d\d)\b"
_FIGURES = (
    *(viet(award.threshold) for award in HA_DONG.awards if award.threshold),
    *(f"{day.day:02d}/{day.month:02d}/2026" for day in HA_DONG.deadlines),
    r"1\.000,00", r"1\.?000 điểm", r"thang (điểm )?1\.?000", "(900|850) điểm", r"(?<![\d/])2/3\b",
    r"\b(70|80) ?%",
)  # fmt: skip
OF_HA_DONG = re.compile("|".join((*_WORDS, _CLAUSES, *_FIGURES)), re.IGNORECASE)


def whole_season(season: Federation, thidua) -> dict[str, str]:
    """Play the season, and return every text that its people can read, by where it stands."""
    season.play()
    season.events()
    season.crawl("", *READERS, each=4)
    season.papers("at the end")
    season.letters()
    season.refusals()
    for command in COMMANDS:
        status, printed, complaint = thidua(SimpleNamespace(stand=season.stand), *command.split())
        assert status == 0, complaint
        season.read[f"thidua {command}"] = printed
    assert [where for where, page in season.pages.items() if page.response.is_server_error] == []
    return season.read


def found(pattern: re.Pattern[str], read: dict[str, str], quoted: Sequence[str] = ()) -> list[str]:
    """Return each different passage with the pattern, and one place at which it stands.

    Other regulations may be named where they can be chosen, listed, compared or copied.
    """
    passages = {}
    for where, whole in read.items():
        if (
            re.search(r"/regulations(/[^/]+/compare)?$|regulation\.issue|/2026/what-if", where)
            and "refusal" not in where
        ):
            continue
        text = whole
        for allowed in (*(regulation(id_).title for id_ in SHIPPED), *quoted):
            text = text.replace(allowed, "")
        for hit in pattern.finditer(text):
            key = re.sub(r"\d", "", text[max(hit.start() - 12, 0) : hit.end() + 12])
            passages.setdefault(key, f"{where}: {text[max(hit.start() - 60, 0) : hit.end() + 40]}")
    return list(passages.values())


def test_the_search_would_find_each_clause_award_and_body_of_ha_dong():
    clauses = [c.id for c in HA_DONG.clauses if "." in c.id]  # not the letters of its three parts
    own = (*clauses, *(a.name for a in HA_DONG.awards), HA_DONG.known_as)
    assert [text for text in (*own, "R-17", "900,00") if not OF_HA_DONG.search(text)] == []


@pytest.mark.resting
def test_a_whole_season_under_an_offices_own_regulation_has_nothing_of_ha_dong(stand, thidua):
    began = today()
    read = whole_season(Federation(stand, from_text(OWN_RULES), OWN_RULES), thidua)
    recorded_on = [viet_day(began), viet_day(today())]  # the clock may show one of the deadlines
    progress = "Khối 1 2/3"  # a count of units, and no quorum
    own = {where: text for where, text in read.items() if "summary-check?template" not in where}
    assert not (left := found(OF_HA_DONG, own, [*recorded_on, progress])), "\n".join(left)

    def said(where: str) -> str:
        texts = [text for place, text in read.items() if where in place]
        assert texts, where
        return " ".join(" ".join(texts).split())

    for where in ("receipt scorecard.adjust", "/scorecard", "thidua explain", "results.xlsx"):
        assert "Điều 5 khoản 2" in said(where), where
    for where in ("/standings", "/eligibility", "thidua awards", "event ", "paper award-proposal"):
        assert "Cúp Sen Vàng" in said(where), where
    assert "Khối trưởng rà soát điểm và thông báo kết quả." in said("/clauses/5.2")
    assert "là việc của Tổng liên đoàn Mẫu, Liên đoàn Mẫu" in said("refusal award.decide")
    assert "Hội nghị ký giao ước: quá hạn" in said("letter ")
    assert (
        "Kính gửi: Liên đoàn Mẫu. Căn cứ Điều lệ Liên đoàn Mẫu; Căn cứ Quyết định số 07/QĐ-LĐ ngày "
        "05/01/2026 của Liên đoàn Mẫu ban hành Quy chế bình xét thi đua (ví dụ, không phải văn bản "
        "thật);"
    ) in said("paper award-proposal at the end")
    for where in (*(w for w in read if w.startswith("paper ")), "results.xlsx", "/standings"):
        assert "ví dụ, không phải văn bản thật" in said(where), where


@pytest.mark.resting
def test_a_whole_season_under_the_construction_never_says_quan(stand, thidua):
    rules = regulation("sau-2025-07")
    read = whole_season(Federation(stand, rules), thidua)
    assert f"({rules.status});" in read["paper award-proposal at the end"]
    # Its clauses are quoted as they are, with the pages that explain them.
    quoted = [" ".join(clause.text.split()) for clause in rules.clauses if "quận" in clause.text]
    others = {
        where: text
        for where, text in read.items()
        if not re.search("/(clauses|regulations)/", where)
    }
    assert not (left := found(re.compile("quận", re.IGNORECASE), others, quoted)), "\n".join(left)
