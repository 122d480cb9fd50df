"""Translate each row of a flat table into the ordinary command (act) that records its fact.

A row of adjustments becomes `scorecard.adjust`, for example. The command is run on behalf
of whoever decided the fact, such as the cluster's head. Throughout, `wrong` is the recorded
fact that the row corrects, or None for a new row. A card is a unit's scorecard; its leaves
are single criteria, and its groups are sums of them. A body is an organisation. Commands take
`seen`, the value that the author saw before the change (optimistic concurrency).
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from datetime import date
from itertools import count
from typing import Any

from ledger.acts.act import ACTIONS, Desk
from ledger.acts.correcting.past_of_day import stream_at_day
from ledger.acts.days import is_later
from ledger.acts.lookups import with_groups
from ledger.acts.organising.new_codes import CodeGenerator
from ledger.acts.scope import Scope, cluster_of
from ledger.acts.submitting import put
from ledger.aggregates.body import Body, BodyKind
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating, PartyRatingRevised
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import (
    CardStage,
    CriterionScored,
    ReprimandReversed,
    ReviewOpened,
    Scorecard,
)
from ledger.aggregates.scorecard.stages import Layer
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.english.phrases import phrase
from ledger.importing.flat_files.facts import ROLES, Fact, RecordedFact, Row, cited_document_name
from ledger.importing.flat_files.other_matters import is_other_matter
from ledger.importing.flat_files.tables import (
    ADJUSTMENTS,
    AWARDS,
    COUNCIL,
    RATINGS,
    REPRIMANDS,
    WITHDRAWALS,
)
from ledger.journal.journal import Mandate, Receipt
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import both
from ledger.kernel.chosen_language import as_recorded
from ledger.kernel.events import State
from ledger.kernel.refusals import Refused
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.rulebook.leadership import Leads
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.total_line import TOTAL_LINE

GENERIC_BODIES = {
    "DISTRICT": both("Cơ quan tổ chức thi đua", "Organising Authority"),
    "OFFICE": both("Văn phòng", "Office"),
    "PARTY_COMMITTEE": both("Cấp ủy", "Party Committee"),
    "CITY": both("Cơ quan cấp trên", "Superior Authority"),
}
"""By kind, the name of a body that no file names but that must have decided a row."""
_Request = tuple[str, dict[str, Any]]
"""A command's name and its fields."""


class RowActs:
    """Runs the commands for one season's rows. Its refusals name the row's columns as fields."""

    def __init__(
        self, ledger: Ledger, season: str, actor: Actor, correcting: str | None, rows: Sequence[Row]
    ) -> None:
        self._rows = defaultdict[str, list[Row]](list)
        for row in rows:
            self._rows[row["unit"]].append(row)
        self._ledger = ledger
        self._season_code = season
        self._actor = actor
        self._correction_reason = correcting
        self._season = ledger.state(Season, season)
        self._bodies: dict[BodyKind, str] = {}

    def record(self, rows: Sequence[Row], wrong: RecordedFact | None = None) -> Receipt:
        """Record one row, or all rows of one reprimand document; in place of `wrong`, if given."""
        row = rows[0]
        if row.file == REPRIMANDS.file:
            name, fields = self._reprimand(rows, wrong)
        elif row.file == WITHDRAWALS:
            name, fields = self._withdrawal(row)
        elif row.file == RATINGS.file:
            name, fields = self._rating(row, wrong)
        elif row.file == AWARDS.file:
            name, fields = self._award(row)
        elif row.file == COUNCIL.file:
            name, fields = self._council_decision(row, wrong)
        else:
            name, fields = self._adjustment(row, wrong)
        common = {"on": row.day, "unit": row["unit"], "reason": row["reason"]}
        # Whether the rows declare that this is not a second deduction for the same reprimand.
        common["other_matter"] = is_other_matter(row, self._rows[row["unit"]]) or None
        if wrong:
            # Rows state points, not amounts, so the later steps of a line keep their points.
            target = {"position": wrong.event.position, "keep_size": False}
            common["corrects"] = target | {"reason": self._correction_reason}
        return self._run_command(name, **common | {"document": _paper(row)} | fields)

    def void(self, position: int, reason: str) -> Receipt:
        """Declare an event entered in error, with what depends on it."""
        return self._run_command(
            "event.declare-error", position=position, reason=reason, along="DEPENDENT"
        )

    def close_empty_review(self, unit: str) -> None:
        """Void a review's opening that only a row implied, if it is the card's last valid event."""
        last = self.card(unit).past[-1:]
        if last and isinstance(last[0].facts, ReviewOpened) and last[0].facts.implied:
            self.void(last[0].position, self._correction_reason or "")

    def shares_points(self, fact: Fact, criterion: str) -> bool:
        """Return whether a criterion or a group shares any points with that of a fact."""
        if criterion == fact["criterion"]:
            return True
        groups = self.card(fact["unit"], [criterion, fact["criterion"]]).groups
        leaves, other_leaves = (
            groups.get(code, (code,)) for code in (fact["criterion"], criterion)
        )
        return not {*leaves}.isdisjoint(other_leaves)

    def cluster_of(self, row: Row) -> str:
        """Return the cluster of a row's unit. Raises Refused if the season has no such unit."""
        unit = row["unit"]
        if cluster := cluster_of(self._ledger, unit, row.day, self._season):
            return cluster
        says = both(
            f"không có đơn vị {unit} trong năm thi đua {self._season_code}",
            f"Season {self._season_code} has no unit {unit}; see units.csv.",
        )
        others = tuple(code for code in self._ledger.states(Unit) if code != unit)
        raise Refused(says, field="unit", code="unknown", expected=others)

    def require_in_season(self, row: Row) -> None:
        """Raise Refused if a row predates the season, or is a reprimand issued after its end."""
        first, last = self._season.starts_on, self._season.ends_on
        if not (first and last):
            return
        last_allowed = last if row.file == REPRIMANDS.file else date.max
        if not first <= row.day <= last_allowed:
            says = both(
                f"ngoài năm thi đua {self._season_code}, từ {viet_day(first)} đến {viet_day(last)}",
                f"This day is outside season {self._season_code}, "
                f"which lasts from {first} to {last}.",
            )
            raise Refused(says, field=row.day_column, code="wrong-day")

    def card(self, unit: str, criteria: Collection[str] = (), day: date = date.max) -> Scorecard:
        """Return a unit's scorecard on `day`, with the group definitions that `criteria` need."""
        desk = Desk(self._ledger, Mandate(by=self._actor, on=date.max), Scope())
        return with_groups(desk, self._state_on(day, Scorecard, unit), criteria)

    def _state_on[S: State](self, day: date, kind: type[S], code: str) -> S:
        """Return the state of one of the season's streams, as a command of `day` sees it."""
        state = self._ledger.state(kind, self._season_code, code)
        if all(event.on <= day for event in state.past):
            return state
        earlier_events, moved_ahead, _ = stream_at_day(state.past, day)
        return kind.folded(state.stream, (*earlier_events, *moved_ahead))

    def _run_command(self, name: str, /, **values: object) -> Receipt:
        """Run a command with those of the values that it accepts."""
        action, values = ACTIONS[name], {"season": self._season_code, **values}
        body = {n: v for n, v in values.items() if n in action.body.model_fields and v is not None}
        path = {n: values[n] for n in action.parameters}
        return put(self._ledger, name, path, action.body(**body), by=self._actor)

    def _reprimand(self, rows: Sequence[Row], wrong: RecordedFact | None) -> _Request:
        """Return the command that forwards a document in a new batch, or corrects its batch."""
        row, batch_month = rows[0], f"{rows[0].day:%Y-%m}"
        if wrong:
            batch, old_batch = wrong.event.stream.rpartition("/")[2], wrong.event.facts
            documents = [entry.model_dump(exclude_none=True) for entry in old_batch.documents]
            wrong_entry = next(entry for entry in documents if entry["code"] == wrong["code"])
            wrong_entry["kind"] = row["kind"]
            wrong_entry["document"] |= _paper(row)
            batch_month = old_batch.month if len(documents) > 1 else batch_month
        else:
            batch = self._unused_batch_code(batch_month)
            documents = _batch_entries(rows)
        sent_on = row["sent_on"] or (wrong and wrong["sent_on"])
        return "reprimand.forward", {
            "on": sent_on or max(entry["document"]["date"] for entry in documents),
            "sent_on": sent_on, "assumed": ["sent_on"], "batch": batch, "month": batch_month,
            "adds_units": True,  # the rows were compared with the recorded documents
            "documents": documents, "on_behalf_of": self._deciding_body(BodyKind.OFFICE),
        }  # fmt: skip

    def _unused_batch_code(self, month: str) -> str:
        season = self._season_code
        streams = self._ledger.journal.streams(ReprimandBatch.stream_prefix(season))
        codes = (f"{month}-{number}" for number in count(1))
        return next(code for code in codes if ReprimandBatch.stream_id(season, code) not in streams)

    def _withdrawal(self, row: Row) -> _Request:
        reference = self._find_reprimand(row["unit"], row["document"])
        return "reprimand.withdraw", {
            "batch": reference["batch"], "code": reference["document"], "units": [row["unit"]],
            "document": {"printed": row["subject"] or REPRIMANDS.file, "date": row.day},
            "reason": row["reason"] or f"Theo {REPRIMANDS.file}",
            "on_behalf_of": self._deciding_body(BodyKind.OFFICE),
        }  # fmt: skip

    def _rating(self, row: Row, wrong: RecordedFact | None) -> _Request:
        """Return the command that records a unit's party rating, or revises an existing one."""
        committee = self._deciding_body(BodyKind.PARTY_COMMITTEE)
        rated_by = row["rated_by"] or (wrong and wrong["rated_by"])
        fields = {
            "on_behalf_of": committee, "level": row["party_rating"], "status": row["status"],
            "rated_by": rated_by or self._ledger.state(Body, committee).names.last,
        }  # fmt: skip
        if wrong:
            old_rating = wrong.event.facts
            fields |= {
                "organisation": wrong.event.stream.rpartition("/")[2],
                "seen": old_rating.before,
            }
            if not isinstance(old_rating, PartyRatingRevised):
                return "party-rating.record", fields
            return _rating_revision(row, wrong, fields, earlier_status=old_rating.status)
        code = self._party_organisation_of(row)
        rating = self._state_on(row.day, PartyRating, code).rating if code else None
        fields |= {"organisation": code, "seen": rating and rating.level}
        # The official rating that follows a provisional one is not a revision.
        if not rating or (rating.status == "PROVISIONAL" and row["status"] == "OFFICIAL"):
            entry = {"unit": row["unit"], "level": row["party_rating"], "seen": fields["seen"]}
            return "party-rating.record-units", fields | {"ratings": [entry]}
        return _rating_revision(row, wrong, fields, earlier_status=rating.status)

    def _party_organisation_of(self, row: Row) -> str | None:
        """Return the code of the party organisation that covers a row's unit on its day."""
        for code, organisation in self._ledger.states(PartyOrganisation).items():
            if row["unit"] in organisation.units(row.day):
                return code
        return None

    def _award(self, row: Row) -> _Request:
        rules, level = self._rules(row), row["level"]
        if level not in rules.rank:
            says = both(
                f"quy định không có mức khen thưởng {level}",
                f"The regulation has no award {level}.",
            )
            raise Refused(says, field="level", code="unknown", expected=tuple(rules.rank))
        kind = BodyKind.__members__.get(rules.grantor(level), BodyKind.CITY)
        fields = {
            "outcome": row["status"],
            "level": level,
            "on_behalf_of": self._deciding_body(kind),
        }
        return "award.decide", fields

    def _council_decision(self, row: Row, wrong: RecordedFact | None) -> _Request:
        card, line = self._line(row, wrong, Layer.COUNCIL)
        if row["criterion"] in card.groups and not card.is_determinable(self._rules(row)):
            says = both(
                "Hội đồng chỉ quyết định điểm của cả mục hoặc tổng điểm khi cụm, khối đã chấm "
                "xong; hãy ghi từng tiêu chí, hoặc ghi việc chấm xong bằng «thidua act» trước",
                "The council can set a group or the total only after the cluster has finished "
                "scoring, which no table records. Give single criteria, or first record the end "
                "of the review and the agreement with «thidua act».",
            )
            raise Refused(says, field="criterion", code="invalid")
        reprimand = row["reprimand"] or (wrong and wrong["reprimand"])
        return "scorecard.determine", {
            "on_behalf_of": self._season.council, "lines": [line],
            "reprimands": [self._find_reprimand(row["unit"], reprimand)] if reprimand else None,
        }  # fmt: skip

    def _adjustment(self, row: Row, wrong: RecordedFact | None) -> _Request:
        """Return the command for a row of adjustments, after opening the review if necessary.

        It is a criterion's first score, an adjustment, or a reprimand's deduction or reversal.
        """
        card, line = self._line(row, wrong, Layer.AGREED)
        leaf = card.leaves.get(row["criterion"])
        paper = _paper(row)
        row = row.completed_by(wrong)
        if wrong:
            is_first_score = isinstance(wrong.event.facts, CriterionScored)
        elif row["reprimand"]:
            is_first_score = False
        else:
            is_first_score = card.figure(row["criterion"], Layer.AGREED) is None
        if leaf and is_first_score and leaf.scored_by != "HEAD":
            # Another body gives this score. The head is only the author of the review's opening.
            author = self._on_behalf_of_leader(row, "HEAD")
        else:
            author = self._author(row)
        if card.stage is self.card(row["unit"]).stage is CardStage.SUBMITTED:
            # Open the review by the table command, which marks it as implied by no document. A
            # review that was opened later moves up when the row is inserted.
            self._run_command(
                "cluster.adjust", on=row.day, cluster=self.cluster_of(row), **author,
                table=[{"unit": row["unit"], "opened": True}],
            )  # fmt: skip
        if leaf and is_first_score:
            _require_no_starting_points(row, card)
            if leaf.scored_by == "HEAD":
                line |= author
            elif leaf.scored_by != "STANDING_BODY":  # which runs the import in its own name
                line |= {"on_behalf_of": leaf.scored_by, "source": paper}
            return "scorecard.score", line | {"documents": [paper]}
        if not row["reprimand"]:
            return "scorecard.adjust", line | author | {"documents": [paper]}
        return self._deduction_or_reversal(row, wrong, card, line | author)

    def _deduction_or_reversal(
        self, row: Row, wrong: RecordedFact | None, card: Scorecard, fields: dict[str, Any]
    ) -> _Request:
        """Return the command that deducts for a reprimand, or gives back a withdrawn one's cost."""
        reference = self._find_reprimand(row["unit"], row["reprimand"])
        batch = self._ledger.state(ReprimandBatch, self._season_code, reference["batch"])
        withdrawal = batch.withdrawal_position(reference["document"], row["unit"])
        if withdrawal and not wrong and is_later(self._ledger.journal.at(withdrawal), row.day):
            withdrawal = None
        is_reversal = isinstance(wrong.event.facts, ReprimandReversed) if wrong else withdrawal
        if is_reversal and (batch.stream, reference["document"]) in card.reprimands:
            return "scorecard.reverse-reprimand", fields | {"withdrawal": withdrawal}
        # With both the amount and the points, a later correction keeps the row's points.
        before = wrong["from_points"] if wrong else card.figure(row["criterion"], Layer.AGREED)
        amount = before - row["to_points"] if before and before > row["to_points"] else None
        return "scorecard.apply-reprimand", fields | reference | {"amount": amount}

    def _line(
        self, row: Row, wrong: RecordedFact | None, layer: Layer
    ) -> tuple[Scorecard, dict[str, Any]]:
        """Return the unit's scorecard, and the change of points as the acts take it."""
        unit, criterion = row["unit"], row["criterion"]
        card = self.card(unit, [criterion], date.max if wrong else row.day)
        if not card.leaves:  # If the self-score is of a later day, the command says so.
            card = self.card(unit, [criterion])
        if not card.leaves:
            says = both(
                f"{unit} chưa có điểm tự chấm",
                f"{unit} has no self-score to change; see self_scores.csv.",
            )
            raise Refused(says, field="unit")
        if not card.has_criterion_or_group(criterion):
            says = both(
                f"phiếu của {unit} không có tiêu chí {criterion}; tổng điểm ghi là {TOTAL_LINE}",
                f"{unit} has no criterion or group {criterion}. The total's code is {TOTAL_LINE}.",
            )
            raise Refused(says, field="criterion", code="unknown", expected=tuple(card.leaves))
        groups_changed_as_whole = card.unitemised_groups(criterion, layer)
        if groups_changed_as_whole and row["itemises"] is None and not wrong:
            group = groups_changed_as_whole[0]  # the innermost
            says = both(
                f"{group} có điểm chưa chia theo tiêu chí: ghi yes nếu thay đổi này đã nằm trong "
                "điểm đó, no nếu là thay đổi mới",
                f"An earlier figure changed {group} as a whole. In the column itemises, write yes "
                "if that figure already includes this change, or no if this is a further change.",
            )
            raise Refused(says, field="itemises")
        before = wrong["from_points"] if wrong else card.figure(criterion, layer)
        return card, {
            "criterion": criterion, "points": row["to_points"],
            "seen": before if row["from_points"] is None else row["from_points"],
            "itemises": wrong["itemises"] if wrong and row["itemises"] is None else row["itemises"],
        }  # fmt: skip

    def _author(self, row: Row) -> dict[str, Any]:
        """Return the fields that attribute a change to the head, or to a deputy the row names."""
        cluster = self._ledger.state(Cluster, self.cluster_of(row))
        head, deputy = (cluster.holder(role, row.day, self._season_code) for role in ROLES)
        named_author = row["by"] or row["role"]
        if deputy and named_author in {"DEPUTY", deputy}:
            return self._on_behalf_of_leader(row, "DEPUTY")
        if head and named_author not in {None, "HEAD", head}:
            says = both(
                "chỉ cụm, khối trưởng hoặc phó của ngày đó điều chỉnh điểm; việc của Hội đồng thì "
                f"ghi ở {COUNCIL.file}",
                "Only that day's head or deputy of the unit's cluster adjusts points. The "
                f"council's rows belong in {COUNCIL.file}.",
            )
            raise Refused(
                says, field="by", code="invalid", expected=(*filter(None, (head, deputy)),)
            )
        if head and deputy and not named_author and row["unit"] == head:
            says = both(
                f"{head} là cụm, khối trưởng; hãy ghi ở cột by ai đã sửa điểm của đơn vị này",
                f"{head} heads the cluster. Say in a column «by» who changed its own points.",
            )
            raise Refused(says, field="by", code="invalid", expected=(deputy, head))
        return self._on_behalf_of_leader(row, "HEAD")

    def _on_behalf_of_leader(self, row: Row, role: Leads) -> dict[str, Any]:
        """Return the fields that attribute an act to a leader of the unit's cluster on that day."""
        cluster = self.cluster_of(row)
        if leader := self._ledger.state(Cluster, cluster).holder(role, row.day, self._season_code):
            return {"on_behalf_of": leader, "represented": role, "source": _paper(row)}
        if not self._rules(row).scoring.review:  # then the standing body acts in its own name
            return {}
        says = both(
            f"ngày này {cluster} không có cụm, khối trưởng; hãy xem lại ngày và leaders.csv",
            f"An adjustment is made by the cluster's head, and {cluster} has none on this day. "
            "Check the day, and leaders.csv.",
        )
        raise Refused(says, field="day", code="wrong-day")

    def _find_reprimand(self, unit: str, document: str) -> dict[str, Any]:
        """Return the batch and the code of a reprimand of a unit."""
        references = {
            reprimand.document.printed: {"batch": code, "document": reprimand.code}
            for code, batch in self._ledger.states(ReprimandBatch, self._season_code).items()
            for reprimand in batch.documents.values()
            if unit in reprimand.units
        }
        by_name = {
            cited_document_name(citation): reference for citation, reference in references.items()
        }
        if cited_document_name(document) not in by_name:
            says = both(
                f"đến ngày này {unit} không có văn bản phê bình, nhắc nhở đó",
                f"{unit} has no such reprimand up to this day; see reprimands.csv.",
            )
            raise Refused(says, field="reprimand", expected=tuple(references))
        return by_name[cited_document_name(document)]

    def _rules(self, row: Row) -> Regulation:
        return self._ledger.regulations.for_season(self._season, self._season.clamp_date(row.day))

    def _deciding_body(self, kind: BodyKind) -> str:
        """Return the council's body of a kind; register one if none, and refuse if several."""
        if kind in self._bodies:
            return self._bodies[kind]
        council, first_day = self._season.council, self._season.starts_on
        codes = []
        for code, body in self._ledger.states(Body).items():
            if body.kind is not kind or body.to_day:
                continue
            if kind is BodyKind.CITY or any(term.what == council for term in body.councils):
                codes.append(code)
        if len(codes) > 1:
            says = both(
                f"sổ có nhiều {kind.viet} ({', '.join(codes)}); hãy ghi bằng «thidua act»",
                f"The ledger has several bodies of the kind {kind.value} ({', '.join(codes)}), "
                "and a row cannot say which one decided. Record it with «thidua act».",
            )
            raise Refused(says)
        if not codes:
            name = GENERIC_BODIES.get(kind.value, phrase(kind.viet))
            codes = [CodeGenerator(self._ledger).code_for(name)]
            self._run_command(
                "body.register",
                code=codes[0],
                name=as_recorded(name),
                kind=kind,
                from_day=first_day,
            )
            if kind is not BodyKind.CITY:
                self._run_command("body.bind", body=codes[0], council=council, from_day=first_day)
        return self._bodies.setdefault(kind, codes[0])


def _batch_entries(rows: Sequence[Row]) -> list[dict[str, Any]]:
    """Group one document's rows by kind and subject: it may reprimand some units, remind others."""
    entries: dict[object, dict[str, Any]] = {}
    for row in sorted(rows, key=lambda row: row["unit"]):
        new_entry = {"code": str(len(entries) + 1), "document": _paper(row), "kind": row["kind"]}
        entry = entries.setdefault((row["kind"], row["subject"]), new_entry | {"units": []})
        entry["units"].append(row["unit"])
    return [*entries.values()]


def _rating_revision(
    row: Row, wrong: RecordedFact | None, fields: dict[str, Any], *, earlier_status: str
) -> _Request:
    """Return the command that revises a party rating. It needs the same status, and a reason."""
    if earlier_status != row["status"]:
        says = both(
            "dòng này điều chỉnh một xếp loại đã có, nên phải cùng trạng thái",
            "This row revises an earlier rating, so it must have the same status.",
        )
        raise Refused(says, field="status", expected=(earlier_status,))
    if not (reason := row["reason"] or (wrong and wrong["reason"])):
        says = both(
            "đơn vị đã có xếp loại; điều chỉnh xếp loại thì phải nêu lý do",
            "The unit already has a rating, so this row revises it and needs a reason.",
        )
        raise Refused(says, field="reason")
    return "party-rating.revise", fields | {"reason": reason}


def _require_no_starting_points(row: Row, card: Scorecard) -> None:
    """Refuse a criterion's first score that starts from any points but the unit's self-score."""
    if row["from_points"] not in {None, card.own.get(row["criterion"])}:
        says = both(
            "tiêu chí này chưa có điểm của nơi được giao chấm; hãy để trống",
            "This criterion has no points from its scorer yet. Leave the cell empty.",
        )
        raise Refused(says, field="from_points")


def _paper(row: Row) -> dict[str, Any]:
    """Return a row's document as the acts take it.

    An adjustment may cite an older document as its evidence, so its day is not that document's.
    """
    details = {name: row[name] for name in ("subject", "file") if row[name]}
    issued_on = None if row.file == ADJUSTMENTS.file else row.day
    return {"printed": row["document"], "date": issued_on, **details}
