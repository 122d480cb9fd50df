"""The council's printed proposal of awards (tờ trình), with the list of units as its annex.

A "level" is the code of an award. An award that is `by_place` goes by a unit's rank in its
cluster; one that is `beside` is a title that a unit can hold on top of its highest award.
The grantor "DISTRICT" is the office that runs the competition. A "shipped" regulation comes
with the program, as opposed to one that an office issued.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass

from ledger.aggregates.award.procedure_events import AwardBallotRecorded
from ledger.aggregates.document_register import distinct_documents, is_same_document
from ledger.exports.documents.council import annex, ground_paragraphs
from ledger.exports.documents.legal_basis import legal_basis
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    Cell,
    Heading,
    Paragraph,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    header_row,
)
from ledger.kernel.refusals import Refused
from ledger.kernel.values import viet, viet_day
from ledger.questions.awarding.award_views import AwardRegister, AwardTold
from ledger.questions.awarding.proceedings import Proceedings, subject_code
from ledger.questions.organising.directory import NamesView
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import AwardRule, Regulation

_Ballots = Mapping[tuple[str, str], AwardBallotRecorded]


@dataclass(frozen=True)
class ProposingCouncil:
    """The council that proposes, the organisation that it addresses, and the regulation.

    `placing` returns a cluster's ranks, and `proceedings` holds the sessions and ballots. When
    drafting for a command that is not recorded yet, `drafted_awards` holds its (unit, award) pairs.
    """

    name: str
    addressee: str
    names: NamesView
    rules: Regulation
    placing: Callable[[str], Placing] | None = None
    proceedings: Proceedings | None = None
    drafted_awards: Collection[tuple[str, str]] = ()


def proposed_awards(register: AwardRegister) -> list[AwardTold]:
    """Return the awards to list: each unit's highest one, plus its additional titles.

    An award counts if the council has proposed it, or if it passed its ballot and has neither
    ended nor failed the standards. Until the council makes any proposal, an award that needs no
    ballot counts as passed if it is nominated and the rules allow it.
    """
    has_proposals = any("COUNCIL" in award.proposed_by for award in register.awards)
    best: dict[tuple[str, str], AwardTold] = {}
    for award in register.awards:  # of each unit the highest comes first
        has_passed = award.ballot_met
        if has_passed is None and "BALLOT" not in award.steps and not has_proposals:
            has_passed = award.status == "NOMINATED" and award.allowed_now == award.level
        ready = has_passed and not award.ended and award.standards_met is not False
        if "COUNCIL" in award.proposed_by or ready:
            best.setdefault((award.unit, award.level if award.beside else ""), award)
    return list(best.values())


def award_proposal(
    register: AwardRegister, council: ProposingCouncil, letter: Letterhead
) -> PrintedPaper:
    """Return the proposal and its annex (clause B.II.3). Raises Refused if it would be empty."""
    rules = council.rules
    awards = {award.code: award.name for award in rules.awards}
    all_awards = [award for award in proposed_awards(register) if award.level in awards]
    listed_awards = [
        award for award in register.awards if (award.unit, award.level) in council.drafted_awards
    ] or all_awards
    ballots = _ballots(council, listed_awards)
    by_level = {
        level: [award for award in listed_awards if award.level == level] for level in awards
    }
    used_levels = {level: of_level for level, of_level in by_level.items() if of_level}
    count = len({award.unit for award in listed_awards})
    if not count:
        votes = any("BALLOT" in award.before for award in rules.awards)
        raise Refused(
            f"{council.name} chưa đề nghị khen thưởng tập thể nào"
            f"{' và chưa ghi kết quả bỏ phiếu' if votes else ''}, nên chưa lập được tờ trình"
        )
    all_voted = all(award.ballot_met is not None for award in listed_awards)
    procedure = ", xét điều kiện và bỏ phiếu" if all_voted else " và xét điều kiện"
    procedure += "" if rules.is_shipped else f" theo {rules.known_as}"
    grantors = {rules.grantor(level) for level in used_levels}
    requests = []
    if "DISTRICT" in grantors or rules.is_shipped:
        requests.append("khen thưởng")
    if grantors != {"DISTRICT"} or rules.is_shipped:
        requests.append("đề nghị cấp trên khen thưởng")
    guidance = register.guidance
    grounds = legal_basis(rules)
    if guidance:
        grounds.append(f"Căn cứ {guidance.document.printed};")
    grounds += _ballot_grounds(council, [*ballots.values()])
    return letter.paper(
        title="Tờ trình",
        about=f"Đề nghị khen thưởng các đơn vị thuộc cụm, khối thi đua {letter.year}",
        to=(council.addressee,),
        parts=(
            *ground_paragraphs(grounds),
            Paragraph(
                f"{council.name} trình {council.addressee} xem xét {' và '.join(requests)} "
                f"thành tích {letter.year} như sau:"
            ),
            Heading("1. Kết quả xét khen thưởng"),
            Paragraph(
                f"{council.name} đã tổng hợp kết quả chấm điểm{procedure}. Có "
                f"{count} tập thể được đề nghị khen thưởng; danh sách"
                f"{' và số phiếu đồng ý' if ballots else ''} ở Phụ lục."
            ),
            *_ballot_notes(council, listed_awards),
            *_passed_over(council, listed_awards, _listed_before(council, all_awards)),
            Heading("2. Số lượng đề nghị"),
            _counts_table(register, used_levels, rules),
            *(() if rules.is_shipped else _requests(council, used_levels)),
            letter.closing(f"Kính trình {council.addressee} xem xét, quyết định"),
            annex(
                f"Danh sách tập thể đề nghị khen thưởng {letter.year}",
                "Tờ trình",
                letter,
                "Phụ lục",
            ),
            _annex_table(council, used_levels, awards, count, ballots),
        ),
    )


def _ballots(council: ProposingCouncil, awards: Sequence[AwardTold]) -> _Ballots:
    """Return the council's last ballot on each of some awards, by unit and award."""
    ballots = council.proceedings.ballots() if council.proceedings else ()
    keys = {(award.unit, award.level) for award in awards}
    last_ballots = {(subject_code(event), event.facts.level): event.facts for event in ballots}
    return {key: ballot for key, ballot in last_ballots.items() if key in keys}


def _ballot_notes(council: ProposingCouncil, awards: Sequence[AwardTold]) -> Iterator[Paragraph]:
    if proceedings := council.proceedings:
        last = {award.ballots[-1].position for award in awards if award.ballots}
        cited_ballots = (r for r in proceedings.ballots() if r.position in last)
        for note in proceedings.notes(cited_ballots, lambda unit: council.names.get(unit, unit)):
            yield Paragraph(note, "Lưu ý:")


def _ballot_grounds(council: ProposingCouncil, ballots: Sequence[AwardBallotRecorded]) -> list[str]:
    """Return the distinct preamble lines that cite each ballot's session, attendance and record."""
    sessions = council.proceedings.sessions() if council.proceedings else {}
    grounds, records = [], distinct_documents(ballot.document for ballot in ballots)
    for ballot in ballots:
        record = next(paper for paper in records if is_same_document(paper, ballot.document))
        session = sessions.get(ballot.meeting or "")
        at_session = f" tại phiên họp ngày {viet_day(session.held_on)}" if session else ""
        in_writing = f", {ballot.in_writing} gửi ý kiến bằng văn bản" if ballot.in_writing else ""
        attendance = "" if ballot.present is None else f"có mặt {ballot.present}/"
        grounds.append(
            f"Căn cứ kết quả bỏ phiếu của Hội đồng{at_session} ({attendance}{ballot.members} "
            f"thành viên{in_writing}), theo {record.printed};"
        )
    return [*dict.fromkeys(grounds)]


def _listed_before(council: ProposingCouncil, awards: Sequence[AwardTold]) -> set[str]:
    """Return all units that the council has proposed, if this document lists only some."""
    return {
        award.unit for award in awards if council.drafted_awards and "COUNCIL" in award.proposed_by
    }


def _passed_over(
    council: ProposingCouncil, awards: Sequence[AwardTold], besides: set[str]
) -> Iterator[Paragraph]:
    """Yield a note on why each unlisted unit is passed over for a lower-ranked one.

    Only awards that go by rank are considered. The units in `besides` count as listed.
    """
    rules, names = council.rules, council.names
    by_place = [award for award in awards if rules.awards[rules.rank[award.level]].by_place]
    listed_units = {award.unit for award in awards} | besides
    for cluster in sorted({award.cluster for award in by_place if award.cluster}):
        if council.placing is None:
            return
        placing = council.placing(cluster)
        ranks = placing.ranks
        for unit in sorted(ranks.keys() - listed_units, key=lambda unit: (ranks[unit], unit)):
            below = [award.level for award in by_place if ranks.get(award.unit, 0) > ranks[unit]]
            if not below:
                break
            grounds = placing.grounds[unit]
            lowest_level = rules.in_order(below)[-1]
            reasons = "; ".join(
                finding.says[0].lower()
                + names.replace_codes(finding.says[1:])
                + (f" ({rules.citation(finding.clause)})" if finding.clause else "")
                for finding in grounds.verdict(lowest_level).findings
                if finding.effect not in {"EXCEPTED", "HINT"}
            )
            yield Paragraph(
                f"{names.get(unit, unit)} ({viet(grounds.facts.points)} điểm, đứng thứ "
                f"{ranks[unit]} {names.get(cluster, cluster)}) không được đề nghị"
                + (f": {reasons}." if reasons else ".")
            )


def _requests(
    council: ProposingCouncil, by_level: Mapping[str, Sequence[AwardTold]]
) -> Iterator[Heading | Paragraph]:
    """Yield the awards requested from each grantor, that of the lowest award first."""
    rules = council.rules
    yield Heading("3. Nội dung đề nghị")
    awards = [award for award in rules.awards if award.code in by_level]
    for grantor in dict.fromkeys(award.granted_by for award in reversed(awards)):
        above = "" if grantor == "DISTRICT" else f" trình {rules.grantor_name(grantor)}"
        yield Paragraph(f"Đề nghị {council.addressee}{above} tặng:")
        grantor_awards = [award for award in awards if award.granted_by == grantor]
        for award in grantor_awards:
            yield Paragraph(
                f"- {award.name} cho {len(by_level[award.code]):02d} tập thể, theo "
                f"{rules.citation(award.clause)}{_by_place_remark(award)}"
                f"{'.' if award is grantor_awards[-1] else ';'}"
            )


def _by_place_remark(award: AwardRule) -> str:
    return " (xét theo thứ hạng trong cụm, khối)" if award.by_place else ""


def _counts_table(
    register: AwardRegister, by_level: Mapping[str, Sequence[AwardTold]], rules: Regulation
) -> PrintedTable:
    awards = {award.code: award for award in rules.awards}
    count = sum(map(len, by_level.values()))
    rows = []
    for level, level_awards in by_level.items():
        quotas = [q.quota for q in register.structure if q.level == level and q.quota is not None]
        cells = (
            Cell(awards[level].name),
            Cell(rules.grantor_name(rules.grantor(level)), "center"),
            Cell(str(sum(quotas)) if quotas else "không giao", "center"),
            Cell(str(len(level_awards)), "center", bold=True),
        )
        rows.append(PrintedRow(cells))
    total = PrintedRow(
        (Cell("Cộng", "center", bold=True, across=3), Cell(str(count), "center", bold=True))
    )
    quota_heading = "Số lượng theo hướng dẫn" if rules.is_shipped else "Số lượng được giao"
    return PrintedTable(
        widths=(None, 44, 28, 20),
        head=header_row("Hình thức khen thưởng", "Cấp khen thưởng", quota_heading, "Đề nghị"),
        rows=(*rows, total),
    )


def _annex_table(
    council: ProposingCouncil,
    by_level: Mapping[str, Sequence[AwardTold]],
    awards: Mapping[str, str],
    count: int,
    ballots: _Ballots,
) -> PrintedTable:
    columns = {"STT": 12, "Tên tập thể": None, "Cụm, khối": 52 if ballots else 66, "Tổng điểm": 22}
    columns |= {"Phiếu đồng ý": 20} if ballots else {}
    rows, nth, across = [], 0, len(columns)
    for level, level_awards in by_level.items():
        rows.append(
            PrintedRow(
                (Cell(f"{awards[level]} ({len(level_awards)})", bold=True, across=across),),
                group=True,
            )
        )
        for award in sorted(
            level_awards, key=lambda entry: (entry.cluster or "", -(entry.points or 0))
        ):
            nth += 1
            cells = (
                Cell(str(nth), "center"),
                Cell(council.names.get(award.unit, award.unit)),
                Cell(council.names.get(award.cluster or "", "")),
                Cell(viet(award.points), "right"),
            )
            ballot = ballots.get((award.unit, level))
            votes = Cell(f"{ballot.in_favour}/{ballot.members}" if ballot else "—", "center")
            rows.append(PrintedRow((*cells, votes) if ballots else cells))
    total = PrintedRow((Cell(f"Tổng cộng: {count} tập thể", bold=True, across=across),))
    return PrintedTable(widths=(*columns.values(),), head=header_row(*columns), rows=(*rows, total))
