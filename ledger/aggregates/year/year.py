"""The aggregate for a cluster's working year (năm hoạt động của cụm, khối).

Besides scoring, a cluster must adopt documents, share model practices and send reports in each
season. This aggregate records that work:

    DocumentAdopted*                                        rules, programme, plan, pledge (A.II.1)
    ModelRegistered* -> ModelIntroduced* -> ModelSpread*    model practices (A.II.2.3.a, A.II.1.3)
    OpinionGiven*, ActivityHeld*, Reminded*                 participation and reminders
    ReportSubmitted*, AchievementsAppraised*, AgreedScoresReported*

A new version of a document is a new event that refers to the version it replaces. Only one set of
operating rules (quy chế) is in force at a time. Work done after its deadline is reported as a
finding, and never refused. Meetings have their own streams. Stream: `year/<season>/<cluster>`.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import NamedTuple, Self

from ledger.aggregates.year.events import (
    DocumentAdopted,
    ModelIntroduced,
    ModelRegistered,
    ModelSpread,
)
from ledger.aggregates.year.routine_commands import Work
from ledger.aggregates.year.terms import VIET_ADOPTED, Adoptable, ModelKind, Recipient
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, viet_day

PROGRAMME_CLAUSE = clause_about("year.programme")
PLEDGE_CLAUSE = clause_about("year.pledge")
MODEL_SPREAD_CLAUSE = clause_about("model.spread")
MODEL_REGISTRATION_CLAUSE = clause_about("model.register")
MODEL_INTRODUCTION_CLAUSE = clause_about("model.introduce")
QUORUM_CLAUSE = clause_about("cluster.quorum")


class ClusterSession(NamedTuple):
    """A meeting of the cluster at which a document may have been adopted."""

    stream: str
    held_on: date
    ended_on: date | None
    quorate: bool


class PaperDraft(NamedTuple):
    """The details of a document that the cluster is about to adopt or sign."""

    document: DocumentRef | None
    adopted_on: date
    signers: Sequence[str] = ()
    replaces: int | None = None
    self_score_due: date | None = None
    content: str | None = None


class AdoptedDocument(NamedTuple):
    """An adopted document; it is in force until another one replaces it."""

    kind: Adoptable
    document: DocumentRef
    adopted_on: date
    self_score_due: date | None
    replaced_by: int | None = None


class ModelPractice(NamedTuple):
    """A model practice or emulation theme recorded in the cluster: its owner and title."""

    unit: str
    title: str


@dataclass(frozen=True, kw_only=True)
class ClusterYear(
    Work, kind="year", key=("season", "cluster"), called="hoạt động trong năm {0} của {1}"
):
    """The state of a cluster's year: its documents and model practices, by event position."""

    of_members = True

    papers: Mapping[int, AdoptedDocument] = field(default_factory=dict)
    models: Mapping[int, ModelPractice] = field(default_factory=dict)

    # Questions

    def positions_in_force(self, kind: Adoptable) -> tuple[int, ...]:
        """Return the event positions of the documents of this kind still in force, oldest first."""
        return tuple(
            position
            for position, paper in self.papers.items()
            if paper.kind == kind and not paper.replaced_by
        )

    @property
    def self_score_due(self) -> tuple[date, int] | None:
        """Return the self-score deadline and the position of the event that set it.

        The deadline comes from the cluster's current operating rules (quy chế). None if there are
        no rules, or they set no deadline.
        """
        for position in reversed(self.positions_in_force("REGULATION")):
            if due := self.papers[position].self_score_due:
                return due, position
        return None

    # The cluster's documents

    def adopt(
        self,
        kind: Adoptable,
        draft: PaperDraft,
        *,
        members: Sequence[str],
        session: ClusterSession | None = None,
    ) -> DocumentAdopted:
        """Adopt rules, a programme or a plan, or sign the pledge (A.II.1.1, A.II.1.2, C.1-1).

        `session` is the meeting that adopted the document, if any. Only the rules may set a
        self-score deadline. Raises Refused with all errors in the document, the signers, the
        deadline, the version replaced and the meeting.
        """
        kind_name = VIET_ADOPTED[kind]
        clause = PLEDGE_CLAUSE if kind == "PLEDGE" else PROGRAMME_CLAUSE
        document, adopted_on, signers, replaces, self_score_due, content = draft
        faults = Faults(clause)
        paper = faults.require_document(document, kind_name)
        with faults.at():
            self._check_signers(kind, signers, members)
        if faults.check(
            kind == "REGULATION" or self_score_due is None,
            f"{kind_name} không quy định hạn gửi điểm tự chấm; hạn này ghi trong quy chế",
            field="self_score_due",
        ):
            faults.check(
                self_score_due is None or self_score_due >= adopted_on,
                f"hạn gửi điểm tự chấm {viet_day(self_score_due or adopted_on)} đứng trước ngày "
                f"thông qua quy chế {viet_day(adopted_on)}",
                field="self_score_due",
            )
        with faults.at():
            self._check_replacement(kind, replaces, clause)
        with faults.at():
            _check_session(kind, adopted_on, session, clause)
        faults.refuse()
        return DocumentAdopted(
            kind=kind,
            document=paper,
            adopted_on=adopted_on,
            meeting=session.stream if session else None,
            units=tuple(members),
            signers=tuple(signers),
            replaces=replaces,
            self_score_due=self_score_due,
            content=content,
        )

    def _check_signers(
        self, kind: Adoptable, signers: Sequence[str], members: Sequence[str]
    ) -> None:
        """Check the signers: a pledge needs distinct member units, and other documents have none.

        Raises Refused otherwise.
        """
        if kind != "PLEDGE":
            if signers:
                raise Refused(
                    "chỉ giao ước thi đua mới ghi đơn vị ký kết",
                    under=PLEDGE_CLAUSE,
                    field="signers",
                )
            return
        if not signers:
            raise Refused(
                "giao ước phải ghi các đơn vị ký kết", under=PLEDGE_CLAUSE, field="signers"
            )
        faults = Faults()
        faults.check_unique(signers, under=PLEDGE_CLAUSE, field="signers")
        for index, unit in enumerate(signers):
            says = f"{unit} không phải là thành viên cụm, khối ngày ký"
            faults.check(unit in members, says, under=PLEDGE_CLAUSE, path=("signers", index))
        faults.refuse()

    def _check_replacement(self, kind: Adoptable, replaces: int | None, clause: str) -> None:
        """Raise Refused if `replaces` is given but is not a current document of the same kind.

        New operating rules must replace the current rules, if there are any.
        """
        standing = self.positions_in_force(kind)
        if replaces is not None and replaces not in standing:
            raise Refused(
                f"sự kiện số {replaces} không phải là {VIET_ADOPTED[kind]} đang có hiệu lực "
                "của cụm, khối",
                under=clause,
                field="replaces",
            )
        if kind == "REGULATION" and standing and replaces is None:
            raise Refused(
                f"cụm, khối đã có quy chế tại sự kiện số {standing[-1]}; quy chế mới phải nêu "
                "là thay cho sự kiện đó",
                under=clause,
                field="replaces",
            )

    # Models

    def register(
        self,
        unit: str,
        kind: ModelKind,
        title: str,
        *,
        registered_on: date,
        sent_to: Sequence[Recipient],
        document: DocumentRef | None = None,
        content: str | None = None,
    ) -> ModelRegistered:
        """Register a unit's model practice or theme with the `sent_to` recipients (A.II.2.3.a).

        Raises Refused if the unit already has one with this title.
        """
        if ModelPractice(unit, title) in self.models.values():
            raise Refused(
                f"đơn vị {unit} đã đăng ký hoặc giới thiệu «{title}»",
                under=MODEL_REGISTRATION_CLAUSE,
                field="title",
            )
        return ModelRegistered(
            unit=unit,
            kind=kind,
            title=title,
            registered_on=registered_on,
            sent_to=tuple(dict.fromkeys(sent_to)),
            document=document,
            content=content,
        )

    def introduce(
        self,
        title: str | None,
        *,
        by_unit: str,
        unit: str | None = None,
        model: int | None = None,
        meeting: str | None = None,
        document: DocumentRef | None = None,
        content: str | None = None,
    ) -> ModelIntroduced:
        """Record that a unit presented a model practice to the cluster (A.II.1.3, A.II.2.3.c).

        For a practice that is already recorded, `model` is the position of its event. A new
        practice needs a `title`, and its owner `unit` defaults to the presenter, `by_unit`. Raises
        Refused if `model` is unknown or contradicts `title` or `unit`, or if a new practice has no
        title.
        """
        practice = (
            self._require_model(model, MODEL_INTRODUCTION_CLAUSE) if model is not None else None
        )
        owner, name = (practice.unit, practice.title) if practice else (unit or by_unit, title)
        if practice and (unit not in {None, owner} or title not in {None, name}):
            raise Refused(
                f"sự kiện số {model} là «{name}» của đơn vị {owner}",
                under=MODEL_INTRODUCTION_CLAUSE,
                field="model",
            )
        if not name:
            raise Refused(
                "phải nêu tên mô hình, cách làm hoặc sự kiện đăng ký nó",
                under=MODEL_INTRODUCTION_CLAUSE,
                field="title",
            )
        return ModelIntroduced(
            unit=owner,
            by_unit=by_unit,
            title=name,
            model=model,
            meeting=meeting,
            document=document,
            content=content,
        )

    def spread(
        self,
        model: int,
        units: Sequence[str],
        *,
        document: DocumentRef | None = None,
        content: str | None = None,
    ) -> ModelSpread:
        """Record that other units adopted the model practice at event position `model` (A.II.1.3).

        Raises Refused if the practice is unknown, or `units` has duplicates or includes its owner.
        """
        practice = self._require_model(model, MODEL_SPREAD_CLAUSE)
        faults = Faults(MODEL_SPREAD_CLAUSE)
        faults.check_unique(units, field="units")
        faults.check(
            practice.unit not in units,
            f"«{practice.title}» là của chính đơn vị {practice.unit}",
            field="units",
        )
        faults.refuse()
        return ModelSpread(
            model=model,
            title=practice.title,
            unit=practice.unit,
            units=tuple(units),
            document=document,
            content=content,
        )

    def _require_model(self, position: int, clause: str) -> ModelPractice:
        """Return the model practice recorded at an event position. Raises Refused if none is."""
        if position not in self.models:
            raise Refused(
                f"sự kiện số {position} không phải là mô hình, chuyên đề của cụm, khối này",
                under=clause,
                field="model",
            )
        return self.models[position]

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the year's new state."""
        position = recorded.position
        match recorded.facts:
            case DocumentAdopted() as e:
                papers = dict(self.papers)
                if e.replaces in papers:
                    papers[e.replaces] = papers[e.replaces]._replace(replaced_by=position)
                papers[position] = AdoptedDocument(
                    e.kind, e.document, e.adopted_on, e.self_score_due
                )
                return replace(self, papers=papers)
            case ModelRegistered() as e:
                return replace(
                    self, models={**self.models, position: ModelPractice(e.unit, e.title)}
                )
            case ModelIntroduced(model=None) as e:
                return replace(
                    self, models={**self.models, position: ModelPractice(e.unit, e.title)}
                )
            case _:
                return self


def _check_session(
    kind: Adoptable, adopted_on: date, session: ClusterSession | None, clause: str
) -> None:
    """Check that a document could have been adopted at the given meeting, if there is one.

    Raises Refused if `adopted_on` is outside the meeting's dates, or the meeting had no quorum.
    Signing the pledge needs no quorum.
    """
    if session is None:
        return
    faults = Faults(clause)
    faults.check(
        session.held_on <= adopted_on <= (session.ended_on or session.held_on),
        f"cuộc họp diễn ra ngày {viet_day(session.held_on)}, không phải ngày "
        f"{viet_day(adopted_on)}",
        field="adopted_on",
    )
    faults.check(
        kind == "PLEDGE" or session.quorate,
        f"cuộc họp không đủ số thành viên dự để thông qua {VIET_ADOPTED[kind]}",
        under=QUORUM_CLAUSE,
        field="meeting",
    )
    faults.refuse()
