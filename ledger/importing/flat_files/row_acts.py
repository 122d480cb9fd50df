"""Translate each row of a flat table into the ordinary command (act) that records its fact.

A row of adjustments becomes `scorecard.adjust`, for example. The command is run on behalf
of whoever decided the fact, such as the cluster's head. Throughout, `wrong` is the recorded
fact that the row corrects, or None for a new row. A card is a unit's scorecard; its leaves
are single criteria, and its groups are sums of them.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from datetime import date
from itertools import count
from typing import Any

from ledger.acts.act import ACTIONS, Desk
from ledger.acts.awarding.award_flags import step_verdict
from ledger.acts.lookups import with_groups
from ledger.acts.organising.new_codes import NewCodes
from ledger.acts.scope import Scope, cluster_of, scope_of
from ledger.acts.submitting import put
from ledger.aggregates.award import Award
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
from ledger.importing.flat_files.facts import ROLES, Fact, RecordedFact, Row, name_of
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
from ledger.kernel.events import AnyRecorded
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
        self._ledger, self._code, self._by, self._correcting = ledger, season, actor, correcting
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
        common["other_matter"] = is_other_matter(row, self._rows[row["unit"]]) or None
        if wrong:
            # Rows state points, not amounts, so the later steps of a line keep their points.
            target = {"position": wrong.event.position, "keep_size": False}
            common["corrects"] = target | {"reason": self._correcting}
        return self._put(name, **common | {"document": _paper(row)} | fields)

    def void(self, position: int, reason: str) -> Receipt:
        """Declare an event entered in error, with what depends on it."""
        return self._put("event.declare-error", position=position, reason=reason, along="DEPENDENT")

    def close_empty_review(self, unit: str) -> None:
        """Void the opening of a review that only a row implied, once no row is left."""
        last = self.card(unit).past[-1:]
        if last and isinstance(last[0].facts, ReviewOpened) and last[0].facts.implied:
            self.void(last[0].position, self._correcting or "")

    def open_review_earlier(self, row: Row, reason: str) -> Sequence[AnyRecorded]:
        """Move the opening of a review that a later row implied to the day of this row."""
        for event in self.card(row["unit"]).past:
            if isinstance(event.facts, ReviewOpened) and event.facts.implied and event.on > row.day:
                corrects = {"position": event.position, "reason": reason}
                fields = {"on": row.day, "unit": row["unit"], **self._leader(row, "HEAD")}
                return self._put("scorecard.open-review", corrects=corrects, **fields).events
        return ()

    def is_outdated(self, award: RecordedFact) -> bool:
        """Return whether an award's verdict or flags differ from those that it would get now."""
        event, unit, level = award.event, award["unit"], award["level"]
        mandate = Mandate(by=self._by, on=event.on, dated=True)
        desk = Desk(self._ledger, mandate, scope_of(self._ledger, event, event.on))
        verdict = step_verdict(desk, self._code, unit, level)
        decision = self._ledger.state(Award, self._code, unit).decisions[level]
        is_flagged_in_vain = (
            decision.position == event.position and decision.flags and not verdict.cause
        )
        return verdict.then.differs(event.facts.verdict) or bool(is_flagged_in_vain)

    def overlap(self, fact: Fact, criterion: str) -> bool:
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
            f"không có đơn vị {unit} trong năm thi đua {self._code}",
            f"Season {self._code} has no unit {unit}; see units.csv.",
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
                f"ngoài năm thi đua {self._code}, từ {viet_day(first)} đến {viet_day(last)}",
                f"This day is outside season {self._code}, which lasts from {first} to {last}.",
            )
            raise Refused(says, field=row.day_column, code="wrong-day")

    def card(self, unit: str, criteria: Collection[str] = ()) -> Scorecard:
        """Return a unit's scorecard, with the group definitions that `criteria` need."""
        desk = Desk(self._ledger, Mandate(by=self._by, on=date.max), Scope())
        return with_groups(desk, self._ledger.state(Scorecard, self._code, unit), criteria)

    def _put(self, name: str, /, **values: object) -> Receipt:
        """Run a command with those of the values that it accepts."""
        action, values = ACTIONS[name], {"season": self._code, **values}
        body = {n: v for n, v in values.items() if n in action.body.model_fields and v is not None}
        path = {n: values[n] for n in action.parameters}
        return put(self._ledger, name, path, action.body(**body), by=self._by)

    def _reprimand(self, rows: Sequence[Row], wrong: RecordedFact | None) -> _Request:
        row, month = rows[0], f"{rows[0].day:%Y-%m}"
        if wrong:
            batch, old_batch = wrong.event.stream.rpartition("/")[2], wrong.event.facts
            documents = [entry.model_dump(exclude_none=True) for entry in old_batch.documents]
            wrong_entry = next(entry for entry in documents if entry["code"] == wrong["code"])
            wrong_entry["kind"] = row["kind"]
            wrong_entry["document"] |= _paper(row)
            month = old_batch.month if documents[1:] else month
        else:
            streams = self._ledger.journal.streams(ReprimandBatch.stream_prefix(self._code))
            codes = (f"{month}-{n}" for n in count(1))
            batch = next(c for c in codes if ReprimandBatch.stream_id(self._code, c) not in streams)
            # One document may reprimand some units and only remind others.
            parts: dict[object, dict[str, Any]] = {}
            for unit_row in sorted(rows, key=lambda unit_row: unit_row["unit"]):
                new = {
                    "code": str(len(parts) + 1),
                    "document": _paper(unit_row),
                    "kind": unit_row["kind"],
                }
                part = parts.setdefault(
                    (unit_row["kind"], unit_row["subject"]), new | {"units": []}
                )
                part["units"].append(unit_row["unit"])
            documents = [*parts.values()]
        sent_on = row["sent_on"] or (wrong and wrong["sent_on"])
        return "reprimand.forward", {
            "on": sent_on or max(entry["document"]["date"] for entry in documents),
            "sent_on": sent_on, "assumed": ["sent_on"], "batch": batch, "month": month,
            "adds_units": True,  # the rows were compared with the recorded documents
            "documents": documents, "on_behalf_of": self._body(BodyKind.OFFICE),
        }  # fmt: skip

    def _withdrawal(self, row: Row) -> _Request:
        reference = self._find_reprimand(row["unit"], row["document"])
        return "reprimand.withdraw", {
            "batch": reference["batch"], "code": reference["document"], "units": [row["unit"]],
            "document": {"printed": row["subject"] or REPRIMANDS.file, "date": row.day},
            "reason": row["reason"] or f"Theo {REPRIMANDS.file}",
            "on_behalf_of": self._body(BodyKind.OFFICE),
        }  # fmt: skip

    def _rating(self, row: Row, wrong: RecordedFact | None) -> _Request:
        committee = self._body(BodyKind.PARTY_COMMITTEE)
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
            status = old_rating.status
        else:
            organisations = self._ledger.states(PartyOrganisation).items()
            code = next(
                (c for c, party in organisations if row["unit"] in party.units(row.day)), None
            )
            rating = self._ledger.state(PartyRating, self._code, code).rating if code else None
            fields |= {"organisation": code, "seen": rating and rating.level}
            if not rating or (rating.status, row["status"]) == ("PROVISIONAL", "OFFICIAL"):
                entry = {"unit": row["unit"], "level": row["party_rating"], "seen": fields["seen"]}
                return "party-rating.record-units", fields | {"ratings": [entry]}
            status = rating.status
        if status != row["status"]:
            says = both(
                "dòng này điều chỉnh một xếp loại đã có, nên phải cùng trạng thái",
                "This row revises an earlier rating, so it must have the same status.",
            )
            raise Refused(says, field="status", expected=(status,))
        if not (reason := row["reason"] or (wrong and wrong["reason"])):
            says = both(
                "đơn vị đã có xếp loại; điều chỉnh xếp loại thì phải nêu lý do",
                "The unit already has a rating, so this row revises it and needs a reason.",
            )
            raise Refused(says, field="reason")
        return "party-rating.revise", fields | {"reason": reason}

    def _award(self, row: Row) -> _Request:
        rules, level = self._rules(row), row["level"]
        if level not in rules.rank:
            says = both(
                f"quy định không có mức khen thưởng {level}",
                f"The regulation has no award {level}.",
            )
            raise Refused(says, field="level", code="unknown", expected=tuple(rules.rank))
        kind = BodyKind.__members__.get(rules.grantor(level), BodyKind.CITY)
        fields = {"outcome": row["status"], "level": level, "on_behalf_of": self._body(kind)}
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
            is_first = isinstance(wrong.event.facts, CriterionScored)
        else:
            is_first = not row["reprimand"] and card.figure(row["criterion"], Layer.AGREED) is None
        is_of_cluster = not (leaf and is_first) or leaf.scored_by == "HEAD"
        author = self._author(row) if is_of_cluster else self._leader(row, "HEAD")
        if card.stage is CardStage.SUBMITTED:
            # A table marks the opening as implied: no document states it.
            self._put(
                "cluster.adjust", on=row.day, cluster=self.cluster_of(row), **author,
                table=[{"unit": row["unit"], "opened": True}],
            )  # fmt: skip
        if leaf and is_first:
            if row["from_points"] not in {None, card.own.get(row["criterion"])}:
                says = both(
                    "tiêu chí này chưa có điểm của nơi được giao chấm; hãy để trống",
                    "This criterion has no points from its scorer yet. Leave the cell empty.",
                )
                raise Refused(says, field="from_points")
            if leaf.scored_by == "HEAD":
                line |= author
            elif leaf.scored_by != "STANDING_BODY":
                line |= {"on_behalf_of": leaf.scored_by, "source": paper}
            return "scorecard.score", line | {"documents": [paper]}
        if not row["reprimand"]:
            return "scorecard.adjust", line | author | {"documents": [paper]}
        reference = self._find_reprimand(row["unit"], row["reprimand"])
        batch = self._ledger.state(ReprimandBatch, self._code, reference["batch"])
        withdrawal = batch.withdrawal(reference["document"], row["unit"])
        is_reversal = isinstance(wrong.event.facts, ReprimandReversed) if wrong else withdrawal
        if is_reversal and (batch.stream, reference["document"]) in card.reprimands:
            return "scorecard.reverse-reprimand", line | author | {"withdrawal": withdrawal}
        # With both the amount and the points, a later correction keeps the row's points.
        before = wrong["from_points"] if wrong else card.figure(row["criterion"], Layer.AGREED)
        amount = before - row["to_points"] if before and before > row["to_points"] else None
        return "scorecard.apply-reprimand", line | author | reference | {"amount": amount}

    def _line(
        self, row: Row, wrong: RecordedFact | None, layer: Layer
    ) -> tuple[Scorecard, dict[str, Any]]:
        """Return the unit's scorecard, and the change of points as the acts take it."""
        unit, criterion = row["unit"], row["criterion"]
        card = self.card(unit, [criterion])
        if not card.leaves:
            says = both(
                f"{unit} chưa có điểm tự chấm",
                f"{unit} has no self-score to change; see self_scores.csv.",
            )
            raise Refused(says, field="unit")
        if not card.has(criterion):
            says = both(
                f"phiếu của {unit} không có tiêu chí {criterion}; tổng điểm ghi là {TOTAL_LINE}",
                f"{unit} has no criterion or group {criterion}. The total's code is {TOTAL_LINE}.",
            )
            raise Refused(says, field="criterion", code="unknown", expected=tuple(card.leaves))
        if card.unitemised_groups(criterion, layer) and row["itemises"] is None and not wrong:
            group = card.unitemised_groups(criterion, layer)[0]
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
        head, deputy = (cluster.holder(role, row.day, self._code) for role in ROLES)
        named_author = row["by"] or row["role"]
        if deputy and named_author in {"DEPUTY", deputy}:
            return self._leader(row, "DEPUTY")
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
        return self._leader(row, "HEAD")

    def _leader(self, row: Row, role: Leads) -> dict[str, Any]:
        """Return the fields that attribute an act to a leader of the unit's cluster on that day."""
        cluster = self.cluster_of(row)
        if leader := self._ledger.state(Cluster, cluster).holder(role, row.day, self._code):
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
            for code, batch in self._ledger.states(ReprimandBatch, self._code).items()
            for reprimand in batch.documents.values()
            if unit in reprimand.units
        }
        by_name = {name_of(citation): reference for citation, reference in references.items()}
        if name_of(document) not in by_name:
            says = both(
                f"đến ngày này {unit} không có văn bản phê bình, nhắc nhở đó",
                f"{unit} has no such reprimand up to this day; see reprimands.csv.",
            )
            raise Refused(says, field="reprimand", expected=tuple(references))
        return by_name[name_of(document)]

    def _rules(self, row: Row) -> Regulation:
        return self._ledger.regulations.of(self._season, self._season.within(row.day))

    def _body(self, kind: BodyKind) -> str:
        """Return the council's one body of a kind. If it has none, register a generic one."""
        if kind in self._bodies:
            return self._bodies[kind]
        council, first_day = self._season.council, self._season.starts_on
        codes = []
        for code, body in self._ledger.states(Body).items():
            if body.kind is not kind or body.to_day:
                continue
            if kind is BodyKind.CITY or any(term.what == council for term in body.councils):
                codes.append(code)
        if codes[1:]:
            says = both(
                f"sổ có nhiều {kind.viet} ({', '.join(codes)}); hãy ghi bằng «thidua act»",
                f"The ledger has several bodies of the kind {kind.value} ({', '.join(codes)}), "
                "and a row cannot say which one decided. Record it with «thidua act».",
            )
            raise Refused(says)
        if not codes:
            name = GENERIC_BODIES.get(kind.value, phrase(kind.viet))
            codes = [NewCodes(self._ledger).of(name)]
            self._put(
                "body.register",
                code=codes[0],
                name=as_recorded(name),
                kind=kind,
                from_day=first_day,
            )
            if kind is not BodyKind.CITY:
                self._put("body.bind", body=codes[0], council=council, from_day=first_day)
        return self._bodies.setdefault(kind, codes[0])


def _paper(row: Row) -> dict[str, Any]:
    """Return a row's document as the acts take it.

    An adjustment may cite an older document as its evidence, so its day is not that document's.
    """
    details = {name: row[name] for name in ("subject", "file") if row[name]}
    issued_on = None if row.file == ADJUSTMENTS.file else row.day
    return {"printed": row["document"], "date": issued_on, **details}
