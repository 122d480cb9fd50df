"""Build any document of a season from the ledger's query results for one point in time.

`DocumentBuilder` runs the queries and picks the builder function for each kind of
"paper", that is, generated document. An "office" is the organisation that issues a paper.
Papers "of proceedings" report a vote or decision of the council, or of the "district": the
organisation that the council works for. A "sheet" is the query result for one disagreement,
and a "card" is a unit's scorecard.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import date, datetime
from functools import cached_property
from typing import NamedTuple, TypedDict

from ledger.aggregates.award import AwardProposed
from ledger.aggregates.dispute import (
    CouncilBallotRecorded,
    CouncilDecisionIssued,
    Dispute,
    DisputeStage,
)
from ledger.aggregates.meeting import Meeting, MeetingHeld, MeetingKind
from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.exports.documents.award_decision import award_decision
from ledger.exports.documents.award_proposal import ProposingCouncil, award_proposal
from ledger.exports.documents.council import CouncilYear, full_body_name, head_title, is_committee
from ledger.exports.documents.council_minutes import ballot_record, council_minutes
from ledger.exports.documents.disagreement_report import describe_matter, disagreement_report
from ledger.exports.documents.dispute_decision import dispute_decision, dispute_notice
from ledger.exports.documents.grade_decision import (
    grade_decision,
    is_decided_by_council,
    last_grades,
)
from ledger.exports.documents.hearing_paper import hearing_paper
from ledger.exports.documents.kinds import PROCEEDINGS_PAPERS, PaperKind
from ledger.exports.documents.legal_basis import with_laws_dated
from ledger.exports.documents.minutes import MinutedMeeting, minutes
from ledger.exports.documents.office import BLANK, Letterhead, OfficeSettings, Particulars
from ledger.exports.documents.parts import BlankBallot, Notes, PrintedPaper
from ledger.exports.documents.period_facts import report_facts
from ledger.exports.documents.periodic_report import periodic_report
from ledger.exports.documents.result_statement import result_statement
from ledger.exports.documents.review_notice import review_notice
from ledger.exports.documents.score_sheet import score_sheet, self_score
from ledger.exports.documents.scores import ClusterNames, ClusterScores, cluster_names, scores_in
from ledger.exports.documents.summary import summary
from ledger.exports.documents.upward_proposal import awards_granted_above, upward_proposal
from ledger.exports.workbooks.results import ResultsWorkbook, cluster_results
from ledger.journal.journal import Cut
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import VIETNAM, viet_day
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.questions.answer import Moment, cut_view, season_at
from ledger.questions.awarding.award_register import listing_cluster_by_unit, register_in
from ledger.questions.awarding.proceedings import Proceedings, subject_code
from ledger.questions.awarding.unit_result import UnitResult, result_on_card
from ledger.questions.disagreements.dispute import hearing_file
from ledger.questions.disagreements.dispute_list import DisputeRow, dispute_rows
from ledger.questions.disagreements.hearing_sheet import HearingSheet, hearing_sheet_in
from ledger.questions.disagreements.roll_call import RollCall, roll_call
from ledger.questions.disagreements.rulings import describe_outcome
from ledger.questions.inspecting.attribution import objections_at, objections_to, positions_in
from ledger.questions.inspecting.corrections import corrected_figures
from ledger.questions.inspecting.log_root import provenance_line
from ledger.questions.organising.directory import (
    NamesView,
    names_in_season,
    season_name_for_documents,
    short_name,
    standing_bodies,
)
from ledger.questions.organising.districts import districts
from ledger.questions.organising.persons import NOBODY, NameAccess
from ledger.questions.scoring.explanation import (
    Explanation,
    build_explanation,
    with_ranking_cluster,
)
from ledger.questions.scoring.scorecard import load_card_from
from ledger.questions.working_year.year import meetings_in
from ledger.rulebook.regulation import Regulation

NO_PARTICULARS = Particulars()

_UNIT_BUILDERS = {PaperKind.SELF_SCORE: self_score, PaperKind.SCORE_SHEET: score_sheet}
_CLUSTER_BUILDERS = {PaperKind.SUMMARY: summary, PaperKind.REVIEW_NOTICE: review_notice}
"""Builders of the documents that need only scores; the other builders are called directly."""

Settings = Callable[[str], OfficeSettings]
"""Looks up the letterhead settings of a unit, cluster or council by its code."""


class PaperRequest(NamedTuple):
    """A paper that somebody wants: its kind, and the code of what it is about."""

    kind: PaperKind
    subject: str


class DocumentBuilder:
    """Builds the documents of one season for one point in time, and caches their queries."""

    def __init__(
        self,
        ledger: Ledger,
        season: str,
        settings: Settings,
        *,
        as_of: Moment = None,
        valid_on: date | None = None,
        seer: NameAccess = NOBODY,
        coming: Sequence[AnyRecorded] = (),
    ) -> None:
        """Fix the point in time, by default now. Raises Unknown if the season did not exist yet.

        Council members are named only as far as `seer` may see their names (ADR 14). `coming` are
        the events of a command's dry run. They are treated as recorded, so that the document which
        the command will cite can be drafted first.
        """
        self._seer = seer
        self._dry_run_events = coming
        cut, point = ledger.cut(coming[0].position - 1 if coming else as_of, valid_on)
        self.as_of = cut_view(point)
        self.asked_as_of = as_of
        self.valid_on = valid_on
        self._ledger = ledger
        self._reckoning = ledger.reckoning(cut).supposing(coming)
        self._query_args = ledger, self._reckoning, point, season
        self._season_code = season
        self._proceedings = Proceedings(self._reckoning, season)
        self._season = season_at(ledger, season, Cut(cut.position))
        self._settings = settings
        self._scores: dict[str, ClusterScores] = {}
        self._names_by_cluster: dict[str, ClusterNames] = {}
        self._sheets: dict[str, HearingSheet] = {}

    def paper(self, wanted: PaperRequest, typed: Particulars = NO_PARTICULARS) -> PrintedPaper:
        """Return a finished document. Raises Unknown if its subject is not in the ledger.

        Laws are cited as of the document's date or, if it has none, as of the point in time.
        """
        self._ledger.expect_verified()
        self._ledger.cache.expect_complete(recount_for=self.as_of)
        day = typed.date or self.valid_on or self.recorded_at.astimezone(VIETNAM).date()
        return with_laws_dated(self.content(wanted, typed), day)

    def content(self, paper_request: PaperRequest, particulars: Particulars) -> PrintedPaper:
        """Return a document with notes on any corrections of, and objections to, its events.

        The notes go above the blank ballot, if there is one, or else at the end. Laws are not
        dated yet, so that documents of different days can be compared.
        """
        paper = self._paper(paper_request, particulars)
        note_texts = self._notes_on_sources(paper_request)
        if not note_texts:
            return paper
        parts = paper.parts
        ballot_indexes = (n for n, part in enumerate(parts) if isinstance(part, BlankBallot))
        index = next(ballot_indexes, len(parts))
        return replace(paper, parts=(*parts[:index], Notes(tuple(note_texts)), *parts[index:]))

    def _notes_on_sources(self, paper_request: PaperRequest) -> list[str]:
        """Return the corrections of, and objections to, the events that a paper is drawn from."""
        objections = objections_at(self._ledger, self._reckoning.cut)
        cited_positions: set[int] = set()
        if objections or self._correction_notes:  # otherwise the sources need not be loaded
            cited_positions.update(positions_in(self._sources(paper_request)))
        # A self-score form is drawn from the whole card, but shows only the unit's own points.
        is_self_score_form = paper_request.kind is PaperKind.SELF_SCORE
        notes = []
        for event, note in self._correction_notes:
            is_shown = not is_self_score_form or type(event.facts) is SelfScoreSubmitted
            if event.position in cited_positions and is_shown:
                notes.append(note)
        cited_objections = objections_to(objections, cited_positions)
        return [*notes, *(objection.words(self._names) for objection in cited_objections)]

    @cached_property
    def _correction_notes(self) -> list[tuple[AnyRecorded, str]]:
        return [
            *corrected_figures(self._ledger, self._season_code, self._reckoning.cut, self._names)
        ]

    def _sources(self, paper_request: PaperRequest) -> object:
        """Return the query results or events from which a paper is built."""
        code, proceedings = paper_request.subject, self._proceedings
        sources: dict[str, Callable[[], object]] = {
            "unit": lambda: self._card(code),
            "cluster": lambda: (self.scores(code).cards, self._meeting(code)),
            "dispute": lambda: self._sheet(code),
            "meeting": lambda: proceedings.at_session(Meeting.stream_id(self._season_code, code)),
            "level": lambda: proceedings.last_ballot(code),
            "council": lambda: (proceedings.ballots(), proceedings.events_of_type(AwardProposed)),
            PaperKind.RESULT_STATEMENT: lambda: [
                step for step in self._result(code).steps if not step.rival
            ],
            PaperKind.AWARD_DECISION: proceedings.last_decisions,
            PaperKind.GRADE_DECISION: lambda: last_grades(self._council_year, code),
        }
        # An entry for the kind of paper takes precedence over that for its type of subject.
        load = sources.get(paper_request.kind, sources[paper_request.kind.trait.subject_type])
        return load()

    def _paper(self, wanted: PaperRequest, typed: Particulars) -> PrintedPaper:
        letter = self.letterhead(wanted, typed)
        if not wanted.kind.exists_under(self._rules):
            raise Unknown(f"quy định đang áp dụng không có {wanted.kind.trait.viet_name}")
        if wanted.kind in PROCEEDINGS_PAPERS:
            return self._proceedings_paper(wanted, letter)
        match wanted.kind.trait.subject_type:
            case "unit" if wanted.kind is PaperKind.RESULT_STATEMENT:
                return result_statement(
                    self._ledger, self._result(wanted.subject), self._names, letter
                )
            case "unit":
                card = self._card(wanted.subject)
                if wanted.kind is PaperKind.SELF_SCORE and card.totals.own is None:
                    name = self._names.get(card.unit, card.unit)
                    raise Refused(f"{name} không gửi điểm tự chấm, nên không có phiếu tự chấm")
                return _UNIT_BUILDERS[wanted.kind](card, self._cluster_names(card.cluster), letter)
            case "cluster":
                return self._cluster_paper(wanted, letter)
            case "dispute":
                return self._dispute_paper(wanted, letter)
            case _:
                return award_proposal(register_in(*self._query_args), self._council(), letter)

    def _cluster_paper(self, paper_request: PaperRequest, letter: Letterhead) -> PrintedPaper:
        if period := paper_request.kind.trait.period:
            # By its own day, so that an issued report can be made again with the same bytes.
            on = self.valid_on or letter.particulars.date or self._ledger.today()
            facts = report_facts(
                self._ledger,
                self._season,
                paper_request.subject,
                period,
                as_of=self.position,
                on=on,
            )
            return periodic_report(facts, letter)
        scores = self.scores(paper_request.subject)
        if paper_request.kind is PaperKind.MINUTES:
            return minutes(scores, self._meeting(paper_request.subject), letter)
        return _CLUSTER_BUILDERS[paper_request.kind](scores, letter)

    def _dispute_paper(self, paper_request: PaperRequest, letter: Letterhead) -> PrintedPaper:
        sheet = self._sheet(paper_request.subject)
        names = self._cluster_names(sheet.matter.cluster)
        if paper_request.kind is PaperKind.DISAGREEMENT_REPORT:
            return disagreement_report(sheet, names, letter)
        if paper_request.kind is PaperKind.DISPUTE_NOTICE:
            return dispute_notice(sheet, names, self._council_year, letter)
        file = hearing_file(self._ledger, self._season_code, paper_request.subject, **self._moment)
        return hearing_paper(sheet, file, names, letter)

    def _proceedings_paper(self, paper_request: PaperRequest, letter: Letterhead) -> PrintedPaper:
        year, code = self._council_year, paper_request.subject
        match paper_request.kind:
            case PaperKind.COUNCIL_MINUTES:
                return council_minutes(
                    self._roll_call(code), year, self._matter, letter, self._outcomes()
                )
            case PaperKind.BALLOT_RECORD:
                ballots = year.proceedings.last_ballot(code)
                session = ballots[-1].facts.meeting if ballots else None
                # The session is missing if it was voided as entered in error.
                is_valid = session and session in year.proceedings.sessions()
                roll = self._roll_call(session.rpartition("/")[2]) if session and is_valid else None
                return ballot_record(ballots, roll, year, letter)
            case PaperKind.DISPUTE_DECISION:
                sheet = self._sheet(code)
                return dispute_decision(
                    sheet, self._cluster_names(sheet.matter.cluster), year, letter
                )
            case PaperKind.GRADE_DECISION:
                of_council = self.office(paper_request) == self._season.council
                return grade_decision(year, code, letter, of_council=of_council)
            case PaperKind.AWARD_DECISION:
                return award_decision(year, letter)
            case _:
                return upward_proposal(year, letter)

    def proceedings_requests(self) -> list[PaperRequest]:
        """List the documents of proceedings whose vote or decision has been recorded."""
        year, council = self._council_year, self._season.council
        proceedings = year.proceedings
        carried_votes = proceedings.events_of_type(
            CouncilBallotRecorded, lambda e: e.motion and e.ballot.has_passed
        )
        dispute_codes = {
            *map(subject_code, carried_votes),
            *map(subject_code, proceedings.events_of_type(CouncilDecisionIssued)),
        }
        upward = proceedings.last_proposals(awards_granted_above(self._rules))
        codes_by_kind = {
            PaperKind.DISPUTE_DECISION: sorted(dispute_codes),
            PaperKind.BALLOT_RECORD: self._rules.in_order(
                event.facts.level for event in proceedings.ballots()
            ),
            PaperKind.COUNCIL_MINUTES: [
                stream.rpartition("/")[2] for stream in proceedings.sessions()
            ],
            PaperKind.GRADE_DECISION: [
                cluster
                for cluster in sorted({*year.clusters.values()})
                if last_grades(year, cluster)
            ],
            PaperKind.AWARD_DECISION: [council] if proceedings.last_decisions() else [],
            PaperKind.UPWARD_PROPOSAL: [council] if upward else [],
        }
        kinds = (kind for kind in codes_by_kind if kind.exists_under(self._rules))
        return [PaperRequest(kind, code) for kind in kinds for code in codes_by_kind[kind]]

    def office(self, wanted: PaperRequest) -> str:
        """Return the code of the unit, cluster, council or other body that issues a paper."""
        council = self._season.council
        if wanted.kind.trait.subject_type == "council" and wanted.subject != council:
            raise Unknown(f"năm thi đua {self._season_code} không thuộc Hội đồng {wanted.subject}")
        if wanted.kind in PROCEEDINGS_PAPERS:
            return council if self._is_issued_by_council(wanted) else self._district_code()
        match wanted.kind:
            case PaperKind.DISAGREEMENT_REPORT | PaperKind.DISPUTE_NOTICE:
                return self._sheet(wanted.subject).matter.cluster or wanted.subject
            case PaperKind.HEARING_PAPER | PaperKind.RESULT_STATEMENT:
                return council
            case _:
                return wanted.subject

    def _is_issued_by_council(self, paper_request: PaperRequest) -> bool:
        """Return whether the council, rather than the district, issues a paper of proceedings.

        Raises Unknown if the paper's subject does not exist.
        """
        if paper_request.kind is PaperKind.GRADE_DECISION:
            self._cluster_names(paper_request.subject)  # called only to raise Unknown
            return is_decided_by_council(
                last_grades(self._council_year, paper_request.subject), self._season.council
            )
        self.subject_name(paper_request)  # called only to raise Unknown
        # The award decision and the upward proposal are about the council, but by the district.
        return paper_request.kind.trait.subject_type != "council"

    def subject_name(self, paper_request: PaperRequest) -> str:
        """Return the name of a document's subject; for a disagreement, its unit and code.

        An award decision or upward proposal gets the name of the district, which issues it.
        """
        kind, code = paper_request
        match kind.trait.subject_type:
            case "meeting":
                return f"phiên họp ngày {viet_day(self._roll_call(code).held_on)}"
            case "level":  # of an award
                if code not in self._rules.rank:
                    raise Unknown(f"quy định đang áp dụng không có mức khen thưởng {code}")
                return self._rules.award_label(code)
            case "council" if kind in PROCEEDINGS_PAPERS:  # the district issues these
                return self._district or self._rules.name_of("DISTRICT")
            case "dispute":
                unit = self._sheet(code).matter.raised_by
                return f"{self._names.get(unit, unit)}, {code}"
            case _:
                return self._names.get(code, code)

    def scores(self, cluster: str) -> ClusterScores:
        """Return the scores of a cluster. Raises Unknown if there was no such cluster."""
        if cluster not in self._scores:
            cluster_scores = scores_in(*self._query_args, cluster)
            self._scores[cluster] = cluster_scores
            self._names_by_cluster[cluster] = cluster_scores.naming
        return self._scores[cluster]

    def results(self, cluster: str) -> ResultsWorkbook:
        """Return the results of a cluster, for a workbook."""
        return cluster_results(self._ledger, self._season_code, cluster, **self._moment)

    def disputes(self, cluster: str) -> list[DisputeRow]:
        """Return a cluster's disagreements, except those that it settled or that were withdrawn."""
        rows = dispute_rows(self._ledger, self._reckoning, self._season_code)
        return [row for row in rows if row.cluster == cluster and row.stage not in _SETTLED]

    @property
    def position(self) -> int:
        """Return the position of the last recorded event that the papers count."""
        return self.as_of.position

    @property
    def recorded_at(self) -> datetime:
        """Return when that event was recorded."""
        return self.as_of.recorded_at

    @cached_property
    def proof(self) -> str:
        """Return the footer line that identifies the ledger state a document was made from."""
        line = provenance_line(
            self._ledger, self.as_of.position, self.recorded_at, self.valid_on, self._rules
        )
        return f"Soạn trước khi ghi việc này vào sổ. {line}" if self._dry_run_events else line

    @property
    def _moment(self) -> _Moment:
        """Return the point in time, as queries take it."""
        return {"as_of": self.position, "valid_on": self.valid_on}

    def letterhead(self, wanted: PaperRequest, typed: Particulars) -> Letterhead:
        """Return a document's letterhead, with defaults from the ledger for blank settings.

        Raises Unknown if the document's subject is not in the ledger.
        """
        office = self.office(wanted)
        settings = self._settings(office)
        defaults = self._default_settings(wanted, office)
        blanks_filled = {
            name: default
            for name, default in defaults.model_dump().items()
            if not getattr(settings, name)
        }
        settings = settings.model_copy(update=blanks_filled)
        return Letterhead(settings, typed, wanted.kind.trait.symbol, self.proof, self._season_name)

    def _default_settings(self, paper_request: PaperRequest, office: str) -> OfficeSettings:
        """Return the letterhead settings that can be derived from the ledger."""
        name = self._names.get(office, office)
        file_copy = ("Lưu: VT",)  # the recipient "for the office's own records"
        if not name:
            raise Unknown("vào ngày được hỏi, sổ chưa có cơ quan ban hành văn bản này")
        if office == self._season.council:
            return OfficeSettings(
                over=self._district or None,
                name=name,
                signs_as=("TM. Hội đồng", "Chủ tịch"),
                receivers=file_copy,
            )
        if paper_request.kind in PROCEEDINGS_PAPERS:  # the office is the district
            name = self._district or name
            title = head_title(name, self._rules)
            if is_committee(name):
                signs_as = ("TM. Ủy ban nhân dân", title)
                return OfficeSettings(
                    name=full_body_name(name), symbol="UBND", signs_as=signs_as, receivers=file_copy
                )
            return OfficeSettings(name=name, signs_as=(title,), receivers=file_copy)
        if paper_request.kind.trait.subject_type == "unit":
            return OfficeSettings(name=name, signs_as=("Thủ trưởng đơn vị",), receivers=file_copy)
        names = self._cluster_names(office)
        if not names.rules.scoring.review:  # clusters have no head, so the secretariat signs
            return OfficeSettings(
                name=names.standing_body or None,
                signs_as=("Thủ trưởng cơ quan",),
                receivers=file_copy,
            )
        head = self._names.get(names.head_unit or "") or None
        return OfficeSettings(
            over=head,
            name=short_name(name),
            signs_as=(names.titles[Role.HEAD],),
            receivers=file_copy,
        )

    @cached_property
    def _names(self) -> NamesView:
        return names_in_season(self._ledger, self._season_code, self.position, self.valid_on)

    @cached_property
    def _season_name(self) -> str:
        return season_name_for_documents(self._ledger, self._season_code)

    @property
    def _day(self) -> date:
        return self._season.clamp_date(self.valid_on or date.max)

    @cached_property
    def _rules(self) -> Regulation:
        return self._ledger.regulations.for_season(self._season, self._day)

    @cached_property
    def _district(self) -> str | None:
        """Return the name of the body that the council works for; None if it is unknown.

        The name in an office's own regulation wins. Otherwise it is the first of `_districts`.
        """
        if not self._rules.is_shipped and (name := self._rules.names.get("DISTRICT")):
            return name
        return next((self._names[code] for code in self._districts), None)

    @cached_property
    def _districts(self) -> list[str]:
        """Return the organisations that the council may work for, the latest to decide first."""
        codes = districts(self._ledger, self._season.council, self._day, Cut(self.position))
        last = self._proceedings.last_position_by_body() if len(codes) > 1 else {}
        named_codes = (code for code in codes if code in self._names)
        return sorted(named_codes, key=lambda code: -last.get(code, 0))

    def _district_code(self) -> str:
        if not self._districts:
            body = self._rules.name_of("DISTRICT")
            raise Unknown(f"sổ chưa có cơ quan ban hành văn bản này ({body}); hãy đăng ký trước")
        return self._districts[0]

    @cached_property
    def _council_year(self) -> CouncilYear:
        council = self._season.council
        standing = standing_bodies(self._ledger, self._day, Cut(self.position)).get(council, "")
        return CouncilYear(
            council=self._names.get(council, council),
            standing_body=self._names.get(standing) or self._rules.name_of("STANDING_BODY"),
            names=self._names,
            clusters=listing_cluster_by_unit(self._reckoning, self._season_code),
            rules=self._rules,
            proceedings=self._proceedings,
        )

    def _roll_call(self, meeting: str) -> RollCall:
        """Return a council session's attendance, with names as of its first vote."""
        events = self._proceedings.at_session(Meeting.stream_id(self._season_code, meeting))
        # `settles` marks votes and the like; `stands_at` is an event's place in the history.
        first_vote_at = next((event.stands_at for event in events if event.facts.settles), None)
        cut = self._reckoning.cut
        return roll_call(
            self._ledger, self._season_code, meeting, self._seer, cut, named_at=first_vote_at
        )

    def _outcomes(self) -> dict[int, str]:
        """Map the position of each decision still in force to the text of its outcome."""
        histories = self._reckoning.below(Dispute.stream_prefix(self._season_code))
        states = (Dispute.folded(stream, history) for stream, history in histories.items())
        return {
            state.result: says
            for state in states
            if state.result and (says := describe_outcome(self._reckoning, state))
        }

    def _matter(self, dispute: str) -> str:
        sheet = self._sheet(dispute)
        return describe_matter(sheet, self._cluster_names(sheet.matter.cluster), introduced=True)

    def _cluster_names(self, cluster: str | None) -> ClusterNames:
        if cluster is None:
            raise Refused("đơn vị không thuộc cụm, khối nào trong năm thi đua này")
        if cluster not in self._names_by_cluster:
            self._names_by_cluster[cluster] = cluster_names(
                self._ledger, self._season_code, cluster, **self._moment
            )
        return self._names_by_cluster[cluster]

    def _card(self, unit: str) -> Explanation:
        """Return a unit's scorecard. Raises Refused if the unit has no scores yet."""
        card = next((s.cards[unit] for s in self._scores.values() if unit in s.cards), None)
        card = card or build_explanation(
            self._ledger,
            load_card_from(*self._query_args, unit),
            self._season_code,
            unit,
            valid_on=self.valid_on,
        )
        if not card.way:  # the steps by which its total came about
            name = self._names.get(unit, unit)
            lacking = "gửi điểm tự chấm" if self._rules.scoring.self else "được chấm điểm"
            raise Refused(f"{name} chưa {lacking}, nên chưa lập được phiếu")
        return with_ranking_cluster(self._reckoning, card)

    def _result(self, unit: str) -> UnitResult:
        return result_on_card(self._ledger, self._card(unit))

    def _sheet(self, dispute: str) -> HearingSheet:
        if dispute not in self._sheets:
            self._sheets[dispute] = hearing_sheet_in(*self._query_args, dispute)
        return self._sheets[dispute]

    def _meeting(self, cluster: str) -> MinutedMeeting:
        """Return the cluster's latest preparatory meeting, if any, and its disagreements."""
        season_at(self._ledger, self._season_code, self._reckoning.cut)  # only to raise Unknown
        meetings = meetings_in(self._reckoning, self._season_code, cluster, {}, self._rules)
        held_meetings = [m for m in meetings if m.kind == MeetingKind.PREPARATORY and m.held_on]
        if not held_meetings:
            return MinutedMeeting(None, self.disputes(cluster))
        past = self._reckoning.state(
            Meeting, self._season_code, held_meetings[-1].meeting, undated=True
        ).past
        signed_minutes = next(
            (r.facts.minutes for r in past if isinstance(r.facts, MeetingHeld)), None
        )
        return MinutedMeeting(held_meetings[-1], self.disputes(cluster), signed_minutes)

    def _council(self) -> ProposingCouncil:
        name = self._names.get(self._season.council, self._season.council)
        addressee = self._rules.names.get("CHAIR") or self._district or BLANK
        drafted_only = {(subject_code(event), event.facts.level) for event in self._dry_run_events}
        return ProposingCouncil(
            name,
            addressee,
            self._names,
            self._rules,
            lambda cluster: cluster_result(self._reckoning, self._season_code, cluster).placing,
            self._proceedings,
            drafted_only,
        )


_SETTLED = frozenset({DisputeStage.SETTLED.value, DisputeStage.WITHDRAWN.value})


class _Moment(TypedDict):
    as_of: int
    valid_on: date | None
