"""Rewording of the ledger's sentences for display on pages (lời văn).

Query results and generated documents keep regulation codes, digests and generic titles. For pages,
these functions drop them or replace them with names: "ha-dong-2024" becomes the regulation's title.

The sentences are Vietnamese, and are rewritten by regular expressions. A "shipped" regulation comes
with the program, and a "reading" (R-20) is this project's interpretation of one of its clauses. A
cluster of units is of the kind "cụm" or "khối", which decides the titles of its head and deputy.
Some patterns omit a word's first letter, so that they match it in either case.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from contextlib import suppress
from datetime import date
from itertools import chain
from operator import attrgetter, itemgetter

from ledger.aggregates.guidance import Guidance
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.reprimand import batch_label
from ledger.kernel import patterns as re
from ledger.kernel.events import viet_stream
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.questions.answer import EventTold
from ledger.questions.organising.directory import NamesView, season_in_words
from ledger.rulebook.leadership import leaders_called
from ledger.rulebook.regulation import SHIPPED, regulation
from ledger.rulebook.tariffs import TARIFF_LINE, TARIFF_NAME
from ledger.rulebook.total_line import TOTAL_LINE

_SHIPPED = "|".join(SHIPPED)
_REWORDED = re.compile(
    rf"(?:[Qq]uy định |(?<=tham khảo ))(?P<regulation>{_SHIPPED})\b"
    r"|(?<=chép từ )(?P<copied>criteria(?:/[\w.-]+){3})"
    r"|(?<=nhắc nhở )(?P<batch>20\d\d-\d\d(?:-\d+)?)(?:, năm \d{4}(?![\w-]))?"
    r"|(?<=ách hiểu )(?P<reading>R-\d\d)"
    rf"|(?P<total>(?:(?:[Đđ]iểm )?[Tt]iêu chí )?{TOTAL_LINE})"
    r"|(?<=rà soát phiếu) \(lần gửi 1\)"  # the first points may be the cluster's, and never sent
    r"| \(R-\d\d\)| \(mã kiểm SHA-256 \w+…\)|; mã kiểm SHA-256 \w+…|(?<=Mã kiểm) SHA-256"
)
_AS_IF_MORE_WERE_DUE = re.compile(
    r"((?:tặng|đề nghị) Giấy khen[, ][^;]*? điểm, đủ điều kiện), được xét [^,;()]+(?=\))"
)
"""Matches a misleading "eligible for <higher award>" after a certificate of merit (Giấy khen).

That certificate is judged as the lowest requestable award, whatever the cluster's slots.
"""
_SAID_TWICE = re.compile(
    r"(?:tổ chức đảng|cụm, khối) (?=Tổ chức đảng|Cụm thi đua|Khối thi đua)"
    r"|((?:phê bình|nhắc nhở) [^;:]+?|ngày [\d/]{10}),? (?=\1)"
)
"""Matches words that the following name or document title repeats, so that they can be dropped."""
_OWN_POINTS = re.compile(r"(khác nhau của (\S+) về [^;:]*?) của \2(?![\w-])")
"""Matches "disagreement of X about … of X", so that the second "of X" can be dropped."""
_UNIT_OR_NAMED = re.compile(
    r"[Đđ]ơn vị (?P<unit>[\w.-]*\w)|(?<![\w.-])(?P<code>[\w.-]++)(?<=\w) \((?P<name>[^()]+)\)"
)
_ITEMS = re.compile(r": (?:(?<=gồm: )[\w-]+(?:, [\w-]+)*|(?<=thiếu: )[\w-]+(?:[,;] [\w-]+)*)")
"""Matches a list of the item codes that an award dossier contains or lacks."""
_AFTER_ITS_KIND = re.compile(
    r"([Nn]ăm(?: thi đua)?|[Qq]uy định|tổ chức đảng) ([A-Za-z0-9]+(?:[-_.][A-Za-z0-9]+)+)(?![\w/])"
)
"""Matches "season", "regulation" or "party organisation", followed by a code such as "a-1"."""
_WORD = re.compile(r"[\w.-]*\w")


def reword_plainly(text: str) -> str:
    """Return a sentence with shipped regulations by name, and without digests and readings' codes.

    >>> reword_plainly("Áp dụng quy định ha-dong-2024 (mã kiểm SHA-256 d53875a2b224…)")
    'Áp dụng Hướng dẫn năm 2024 của Ủy ban nhân dân quận Hà Đông'
    >>> reword_plainly("đợt văn bản phê bình, nhắc nhở 2024-11, năm 2024 (R-20)")
    'đợt văn bản phê bình, nhắc nhở tháng 11/2024'
    >>> reword_plainly("tặng Giấy khen (930,00 điểm, đủ điều kiện, được xét Bằng khen)")
    'tặng Giấy khen (930,00 điểm, đủ điều kiện)'
    >>> reword_plainly("đề nghị Cờ thi đua (94,50 điểm, đủ điều kiện, được xét Cờ thi đua)")
    'đề nghị Cờ thi đua (94,50 điểm, đủ điều kiện xét Cờ thi đua)'
    """
    text = _AS_IF_MORE_WERE_DUE.sub(r"\1", text).replace(TARIFF_LINE, f"«{TARIFF_NAME}»")
    # On pages «được xét» means that a unit ranks within the quota; an event's verdict ignores rank.
    text = text.replace("điểm, đủ điều kiện, được xét ", "điểm, đủ điều kiện xét ")
    return _REWORDED.sub(_plain_replacement, text).replace("tiêu chí nhóm CHUNG", "tiêu chí chung")


def _plain_replacement(match: re.Match[str]) -> str:
    """Return the wording for a match of `_REWORDED`; a match with no named group is dropped."""
    match match.lastgroup:
        case "regulation":  # a shipped regulation's id becomes its name
            rules = regulation(match["regulation"])
            words_before_id = match[0].removesuffix(rules.id)
            return rules.known_as if rules.paper else f"{words_before_id}«{rules.title}»"
        case "copied":  # the stream id after "copied from" is put in words
            return f"{viet_stream(match[0])},"
        case "batch":  # the code of a batch of reprimands becomes its month
            return batch_label(match["batch"])
        case "total":  # the pseudo-criterion for the total becomes "total points"
            is_capitalised = match[0].startswith(("Đ", "Ti"))
            return "Tổng điểm" if is_capitalised else "tổng điểm"
        case "reading":  # "interpretation R-20" becomes "the ledger's interpretation"
            return "của sổ"
    return ""


def reword_for_officials(
    text: str,
    names: NamesView,
    on: date | None = None,
    *,
    context_codes: Iterable[str] = (),
    keep: Iterable[str] = (),
) -> str:
    """Return a sentence with names in place of codes, as an official would say it.

    `context_codes` are units or clusters that decide the head's title if the sentence names none.
    `keep` are parts that stay as they are written, such as the names of documents.
    """
    text = _OWN_POINTS.sub(r"\1", reword_plainly(text))
    text = _UNIT_OR_NAMED.sub(lambda match: _code_alone(match, names), text)
    if names.meetings:  # the remaining steps need the ledger, which only `meetings` holds
        ledger = names.meetings.ledger
        possible_codes = map(itemgetter(0), _WORD.finditer(text))
        text = adapt_leader_titles(ledger, text, chain(possible_codes, context_codes), on)
        text = _ITEMS.sub(lambda match: _items_named(ledger, match[0], on), text)
        text = _AFTER_ITS_KIND.sub(lambda match: _with_its_kind(ledger, *match.groups()), text)
    return _SAID_TWICE.sub("", names.replace_codes(text, on, keep))


def _code_alone(match: re.Match[str], names: NamesView) -> str:
    """Strip «đơn vị» before a unit's code, or its name after it; the caller inserts the name."""
    if match["unit"] in names:
        return match["unit"]
    is_code_with_its_name = match["code"] and names.get(match["code"]) == match["name"]
    return match["code"] if is_code_with_its_name else match[0]


def _with_its_kind(ledger: Ledger, kind: str, code: str) -> str:
    """Name a party organisation, regulation or season; `kind` is the noun before its code."""
    if kind == "tổ chức đảng":
        return f"{kind} {ledger.state(PartyOrganisation, code).name or code}"
    if kind.lower() == "quy định":
        with suppress(Unknown):
            code = f"«{ledger.regulations.title(code)}»"
        return f"{kind} {code}"
    return season_in_words(ledger, code, kind)


def _items_named(ledger: Ledger, codes: str, on: date | None) -> str:
    return _WORD.sub(lambda code: dossier_item_name(ledger, code[0], on), codes)


def dossier_item_name(ledger: Ledger, code: str, on: date | None = None) -> str:
    """Return a dossier item's name on day `on` (else its first), or its code if it has none."""

    def load_names() -> dict[str, list[tuple[date, str]]]:
        names = defaultdict(list)
        guidance_events = chain.from_iterable(
            ledger.journal.below(Guidance.stream_prefix()).values()
        )
        for recorded in sorted(guidance_events, key=attrgetter("on")):
            for item in getattr(recorded.facts, "dossier_items", ()):
                names[item.code].append((recorded.on, item.name))
        return dict(names)

    names_by_code = ledger.cache.cached_result("papers of a file", load_names)
    return _value_on(names_by_code[code], on or date.max) if code in names_by_code else code


def adapt_leader_titles(
    ledger: Ledger, text: str, codes: Iterable[str], on: date | None = None
) -> str:
    """Adapt the titles of head and deputy in a text to the kind of cluster that `codes` are in.

    `codes` are units or clusters. The text is unchanged if they are in no cluster, or in clusters
    of both kinds.
    """
    if not _has_title(text):
        return text
    kinds_by_code = ledger.cache.cached_result("kinds of clusters", lambda: _kinds(ledger))
    kinds = {
        _value_on(kinds_by_code[code], on or date.max) for code in codes if code in kinds_by_code
    }
    return leaders_called(text, kinds.pop()) if len(kinds) == 1 else text


def _has_title(text: str) -> bool:
    """Return whether a text has «khối trưởng» (head) or «khối phó» (deputy), capitalised or not."""
    return "hối trưởng" in text or "hối phó" in text


def _value_on(since: list[tuple[date, str]], day: date) -> str:
    """Return the value in force on `day` from (first day, value) pairs, or else the earliest."""
    return next((value for first, value in reversed(since) if first <= day), since[0][1])


def _kinds(ledger: Ledger) -> Mapping[str, list[tuple[date, str]]]:
    """Return (first day, kind of cluster) pairs by code: a cluster's own, or a unit's clusters'."""
    rows = ledger.rows(
        "select m.unit, c.cluster, m.from_day, c.kind"
        " from reading.member m join reading.cluster c using (cluster)"
        " where m.from_day is not null order by m.from_day"
    )
    kinds: dict[str, list[tuple[date, str]]] = defaultdict(list)
    for unit, cluster, first, kind in rows:
        kinds[unit].append((first, kind))
        kinds[cluster] = [(first, kind)]
    return dict(kinds)


def role_with_workplace(title: str, place: str) -> str:
    """Return a role with its place of work, whose name may say the role already.

    >>> role_with_workplace("Thanh tra", "Thanh tra xã Mẫu")
    'Thanh tra xã Mẫu'
    >>> role_with_workplace("Thanh tra viên", "Thanh tra xã Mẫu")
    'Thanh tra viên, Thanh tra xã Mẫu'
    >>> role_with_workplace("Hội đồng TĐKT", "Hội đồng Thi đua - Khen thưởng xã Mẫu")
    'Hội đồng Thi đua - Khen thưởng xã Mẫu'
    """
    return place if title.removesuffix(" TĐKT") in place else f"{title}, {place}"


def is_clusters_choice(event: EventTold) -> bool:
    """Return whether an event is a nomination that cites a meeting or a paper."""
    is_nomination = event.topic.startswith("award.nominated.")
    return is_nomination and (bool(event.documents) or event.by_meeting)


def nomination_sentence(event: EventTold) -> str:
    """Return an event's sentence, without saying that a head nominated itself if its cluster did.

    The event's own sentence stays, because findings that quote it are frozen in hearing files.
    """
    return event.says.replace(" tự suy tôn)", ")") if is_clusters_choice(event) else event.says


def sentence(text: str) -> str:
    """Return a text as a sentence: with a capital letter and a full stop.

    >>> sentence("hai báo cáo gửi chậm")
    'Hai báo cáo gửi chậm.'
    """
    content = text.strip()
    ends = "" if content.endswith((".", "!", "?", "…")) else "."
    return f"{content[:1].upper()}{content[1:]}{ends}"
