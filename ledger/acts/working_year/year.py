"""Commands for what a cluster adopts, registers and introduces in its year (năm hoạt động).

A "model" is an exemplary initiative that a member unit registers and others may take up.
"""

from typing import Annotated

from pydantic import Field

from ledger.acts.act import JUDGES_OTHERS, Desk, act
from ledger.acts.lookups import check_cluster_members, meeting_named
from ledger.acts.offering import AT_ANY_MEETING, Offering
from ledger.acts.required_fields import NeededWhen, Paper
from ledger.acts.rights import DELEGATED, HEAD, MEMBER
from ledger.acts.working_year.meetings import LIST_LIMIT
from ledger.aggregates.year import ClusterSession, ClusterYear, PaperDraft
from ledger.aggregates.year.terms import (
    AdoptedOn,
    KindOfModel,
    KindOfPaper,
    ModelAt,
    OpinionAbout,
    Recipients,
    RegisteredOn,
    ReplacedPaperAt,
    SelfScoreDue,
    Signers,
    Title,
)
from ledger.journal.journal import Receipt
from ledger.kernel.refusals import Refused
from ledger.kernel.terms import ClusterCode, Content, Document, MeetingCode, SeasonCode, UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import viet_day

YEAR = ClusterYear.stream_template
YEAR_PATH = "seasons/{season}/clusters/{cluster}/year"
Units = Annotated[tuple[UnitCode, ...], LIST_LIMIT]
SomeUnits = Annotated[tuple[UnitCode, ...], Field(min_length=1, max_length=1_000)]


@act(
    "year.adopt-document",
    YEAR_PATH + "/documents",
    says="Thông qua quy chế, chương trình, kế hoạch; ký giao ước thi đua",
    records="year.document-adopted",
    about="year.programme",
    may=(HEAD, DELEGATED),
    stream=YEAR,
    offer=Offering(meetings=AT_ANY_MEETING, creates=("year.document-adopted.v1",)),
)
def adopt(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    kind: KindOfPaper,
    document: Paper = None,
    adopted_on: AdoptedOn | None = None,
    meeting: Annotated[MeetingCode | None, JUDGES_OTHERS] = None,
    signers: Annotated[Signers, LIST_LIMIT, NeededWhen("khi ghi giao ước thi đua")] = (),
    replaces: Annotated[
        ReplacedPaperAt | None,
        NeededWhen("khi cụm, khối đã có quy chế: ghi sự kiện được thay"),
    ] = None,
    self_score_due: SelfScoreDue | None = None,
    content: Content | None = None,
) -> Receipt:
    """Record a document that the cluster adopted, or the pledge that its units signed.

    The day is that of the meeting if one is named, else the act's. Members are those of that day.
    """
    meeting_state = meeting_named(desk, season, meeting)
    session = None
    if meeting_state and meeting_state.held_on:
        session = ClusterSession(
            meeting_state.stream,
            meeting_state.held_on,
            meeting_state.ended_on,
            meeting_state.quorate,
        )
    day = adopted_on or (session.held_on if session else desk.mandate.on)
    cluster_state = desk.scope.cluster_state
    members = cluster_state.roster(day) if cluster_state else ()
    if cluster_state is None or not members:
        raise Refused(
            f"ngày {viet_day(day)} cụm, khối {cluster} không có thành viên nào",
            under=clause_about("cluster.members"),
            field="adopted_on",
        )
    draft = PaperDraft(document, day, signers, replaces, self_score_due, content)
    return desk.on(ClusterYear, season, cluster).decide(
        lambda y: y.adopt(kind, draft, members=members, session=session),
        relies_on={
            cluster_state.stream: cluster_state.version,
            **({meeting_state.stream: meeting_state.version} if meeting_state else {}),
        },
    )


@act(
    "year.register-model",
    YEAR_PATH + "/models",
    says="Đăng ký mô hình, chuyên đề thi đua",
    records="year.model-registered",
    about="model.register",
    may=(MEMBER,),
    stream=YEAR,
    offer=Offering(creates=("year.model-registered.v1",)),
)
def register(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    kind: KindOfModel,
    title: Title,
    sent_to: Recipients = (
        "COUNCIL",
        "HEAD",
    ),
    registered_on: RegisteredOn | None = None,
    document: Document | None = None,
    content: Content | None = None,
) -> Receipt:
    """Register, as a member, a model or topic with the council and the Head."""
    return desk.on(ClusterYear, season, cluster).decide(
        lambda year: year.register(
            desk.mandate.by.body,
            kind,
            title,
            registered_on=registered_on or desk.mandate.on,
            sent_to=sent_to,
            document=document,
            content=content,
        )
    )


@act(
    "year.introduce-model",
    YEAR_PATH + "/introductions",
    says="Giới thiệu mô hình, điển hình tiên tiến, cách làm mới",
    records="year.model-introduced",
    about="model.introduce",
    may=(MEMBER, HEAD, DELEGATED),
    stream=YEAR,
    offer=Offering(meetings=AT_ANY_MEETING),
)
def introduce(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    title: Annotated[Title | None, NeededWhen("khi không dẫn mô hình đã đăng ký")] = None,
    unit: UnitCode | None = None,
    model: ModelAt | None = None,
    meeting: MeetingCode | None = None,
    document: Document | None = None,
    content: Content | None = None,
) -> Receipt:
    """Introduce a model of the unit itself or of another member."""
    check_cluster_members(desk, [unit] if unit else [], "unit")
    meeting_state = meeting_named(desk, season, meeting)
    return desk.on(ClusterYear, season, cluster).decide(
        lambda year: year.introduce(
            title,
            by_unit=acting_unit(desk),
            unit=unit,
            model=model,
            meeting=meeting_state.stream if meeting_state else None,
            document=document,
            content=content,
        ),
        relies_on={meeting_state.stream: meeting_state.version} if meeting_state else {},
    )


@act(
    "year.spread-model",
    YEAR_PATH + "/spreads",
    says="Nhân rộng mô hình, điển hình tiên tiến",
    records="year.model-spread",
    about="model.spread",
    may=(HEAD, DELEGATED),
    stream=YEAR,
)
def spread(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    model: ModelAt,
    units: SomeUnits,
    document: Document | None = None,
    content: Content | None = None,
) -> Receipt:
    """Record that members adopted a model that was registered or introduced."""
    check_cluster_members(desk, units, "units")
    return desk.on(ClusterYear, season, cluster).decide(
        lambda y: y.spread(model, units, document=document, content=content)
    )


@act(
    "year.give-opinion",
    YEAR_PATH + "/opinions",
    says="Góp ý xây dựng quy chế, chương trình, tiêu chí",
    records="year.opinion-given",
    about="year.opinion",
    may=(MEMBER,),
    stream=YEAR,
)
def give_opinion(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    about: OpinionAbout,
    content: Annotated[Content | None, NeededWhen("khi không dẫn văn bản góp ý")] = None,
    document: Annotated[Document | None, NeededWhen("khi không ghi nội dung góp ý")] = None,
) -> Receipt:
    """Comment, as a member, on a draft of the cluster's rules, programme or criteria."""
    return desk.on(ClusterYear, season, cluster).decide(
        lambda y: y.give_opinion(desk.mandate.by.body, about, content=content, document=document)
    )


def acting_unit(desk: Desk) -> str:
    """Return the unit for which the author acts; by delegation, a Deputy acts for the Head."""
    return desk.mandate.on_behalf_of or desk.mandate.by.body
