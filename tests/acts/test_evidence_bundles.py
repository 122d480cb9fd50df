"""Evidence bundles of a ledger: made by an act, cut under its checkpoint, verified as outsiders do."""

import json
import threading
from datetime import date

import psycopg
import pytest

from ledger.aggregates.scorecard import CriterionAdjusted
from ledger.audit.evidence.account import account_of
from ledger.audit.evidence.bundle import bundle
from ledger.audit.evidence.glossary import glossary
from ledger.audit.evidence.manifest import WHOLE
from ledger.audit.evidence.verifier import VerifierInput, check_bundle
from ledger.audit.evidence.zip import unpack_zip
from ledger.audit.verification import check_bundles
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.refusals import NotAllowed, Refused, Unknown
from ledger.proofs.merkle.strict_parsing import MerkleError
from tests.acts.conftest import (
    COUNCIL,
    DISTRICT,
    FEED,
    HEAD,
    INSPECTOR,
    OFFICE,
    PAPER,
    STANDING,
    UNITS,
    A,
    lines,
    member,
)
from tests.audit.evidence.published import Log
from tests.audit.evidence.synthetic import repacked

WHY = "thanh tra theo kế hoạch"
MAKE = "evidence-bundle.make"
ACT = {"season": "2024", "reason": WHY}
CLUSTER = {"season": "2024", "cluster": "C1"}
REPRIMAND = {
    "code": "VB1", "document": {"printed": "Số 2210/UBND-VP", "date": "2024-11-12"},
    "kind": "PHE_BINH", "units": [A],
}  # fmt: skip


@pytest.fixture
def log(office, tmp_path):
    return Log(office.stand, tmp_path / "log")


def scored(office, log):
    """The story of a disputed line, published now and then: 947.50, 935.50, 935.50, 938.50."""
    of_a = office.of(A)
    log.publish()
    office.put(
        "reprimand.forward", OFFICE, date(2024, 11, 22), season="2024", batch="2024-11",
        month="2024-11", documents=[REPRIMAND],
    )  # fmt: skip
    office.put("scorecard.submit", member(A), date(2024, 12, 10), lines=lines(), **of_a)
    log.publish()
    office.put("scorecard.open-review", HEAD, **of_a)
    for criterion, seen, points in (("I.3", "75", "70"), ("II.4", "20", "18")):
        office.put(
            "scorecard.adjust", HEAD, criterion=criterion, points=points, seen=seen,
            reason="thiếu minh chứng", documents=[PAPER], with_deputy=True, **of_a,
        )  # fmt: skip
    office.put(
        "scorecard.apply-reprimand", HEAD, batch="2024-11", document="VB1", criterion="P.1",
        points="-5", seen="0", **of_a,
    )  # fmt: skip
    office.put("scorecard.complete-review", HEAD, with_deputy=True, **of_a)
    office.put(
        "dispute.raise", member(A), code="YK1", kind="SCORE", unit=A, criterion="I.3",
        claimed="75", reason="đã có biên bản kiểm tra", **CLUSTER,
    )  # fmt: skip
    log.publish()
    meeting = office.prepared(present=5)
    office.put(
        "cluster.agree-scores", HEAD, date(2024, 12, 21), meeting=meeting,
        cards=[{"unit": A, "unsettled": ["I.3"]}], **CLUSTER,
    )  # fmt: skip
    of_dispute = {"season": "2024", "dispute": "YK1"}
    office.put("dispute.reserve", member(A), **of_dispute)
    office.put("dispute.escalate", HEAD, reason="chưa thống nhất", **of_dispute)
    office.put(
        "dispute.decide", COUNCIL, document=PAPER, reasons="đã xem biên bản",
        ballot={"members": 9, "votes_for": 8, "votes_against": 1},
        effects=[{"unit": A, "criterion": "I.3", "points": "73", "seen": "70"}], **of_dispute,
    )  # fmt: skip
    office.rated(A)


def check(log, data):
    return check_bundle(data, VerifierInput(log.policy.encode()))


def streams(data):
    return json.loads(unpack_zip(data)["manifest.json"])["streams"]


def cut(office, log):
    made = office.put(MAKE, INSPECTOR, unit=A, **ACT).position
    log.publish()
    return bundle(office.stand.ledger, made)


def step(findings, position):
    """Return the lines that the account has on an event."""
    steps = (p for p in account_of(findings, glossary()) if f" số {position} (" in p.heading)
    return "\n".join(line for passage in steps for line in passage.lines)


def void(office, position, by=STANDING):
    return (
        office.put("event.declare-error", by, position=position, reason="nhầm").events[0].position
    )


def test_a_contested_entry_comes_with_its_objection_which_nobody_can_take_out(office, log):
    def contested(unit):
        entry = office.put(
            "scorecard.submit", STANDING, date(2024, 12, 10), lines=lines(), on_behalf_of=unit,
            source=PAPER, **office.of(unit),
        ).position  # fmt: skip
        reason = f"{unit} không gửi\nKẾT LUẬN 1"
        return entry, office.put("event.object", member(unit), entry=entry, reason=reason).position

    (entry, objection), _ = contested(A), contested(UNITS[1])
    data = cut(office, log)
    found = check(log, data)
    for words in (
        f"BỊ PHẢN ĐỐI bởi Phường {A}, tại sự kiện số {objection}", f"Việc của Phường {A}",
        "do Phòng Nội vụ", STANDING.person, "Đề ngày 10/12/2024; ghi sổ lúc", PAPER["printed"],
    ):  # fmt: skip
        assert words in step(found, entry)
    assert f"«{A} không gửi KẾT LUẬN 1»" in step(found, objection)
    assert f"{UNITS[1]} không gửi".encode() not in data

    parts = {n: p for n, p in unpack_zip(data).items() if f"events/{objection:06d}" not in n}
    manifest = json.loads(parts["manifest.json"])
    del manifest["streams"][f"objection/{A}"]
    forged = check(log, repacked(parts | {"manifest.json": json.dumps(manifest)}))
    assert [(f.code, f.where) for f in forged.found if f.code] == [(1, f"sự kiện {objection}")]
    assert not step(forged, entry)

    void(office, objection, member(A))
    assert "phản đối đã bỏ" in step(check(log, cut(office, log)), entry)


def test_the_account_has_both_ballots_the_award_under_its_old_name_and_what_was_voided(office, log):
    scored(office, log)
    journal = office.stand.journal
    failed, passed = (
        office.put(
            "award.record-ballot", STANDING, season="2024", level="CITY_FLAG", members=size,
            present=size, results=[{"unit": A, "in_favour": 6}], document=PAPER,
        ).position
        for size in (9, 7)
    )  # fmt: skip
    office.granted(A)
    granted = journal.head()[0]
    name, rating = (
        journal.history(s)[0].position for s in (f"unit/{A}", f"party-rating/2024/DB-{A}")
    )
    office.put("event.correct-name", STANDING, position=name, name="Phường Khác", reason="viết sai")
    voiding = void(office, rating)
    found = check(log, cut(office, log))
    assert "BỊ GHI ĐÈ" in step(found, failed)
    assert "từ [Thành viên: 9;" in step(found, passed)
    assert f"Phường {A} (nay sổ ghi là Phường Khác)" in step(found, granted)
    assert "VÔ HIỆU: bị tuyên bố ghi nhầm bởi Phòng Nội vụ" in step(found, rating)
    assert "BỊ GHI ĐÈ" not in step(found, rating)  # the voiding is told only once
    assert "GHI ĐÈ" in step(found, voiding)
    void(office, voiding)
    assert "ĐÃ KHÔI PHỤC" in step(check(log, cut(office, log)), rating)


def test_an_overridden_event_keeps_its_label_when_its_text_is_erased(office, log):
    office.submitted(A)
    office.put("scorecard.open-review", HEAD, **office.of(A))
    change = {"criterion": "I.3", "reason": "thiếu minh chứng", "documents": [PAPER]}
    change |= {"with_deputy": True, **office.of(A)}
    overridden = office.put("scorecard.adjust", HEAD, points="70", seen="75", **change).position
    office.put("scorecard.complete-review", HEAD, with_deputy=True, **office.of(A))
    for unit in UNITS[1:]:
        office.put("scorecard.miss", HEAD, reason="không gửi", **office.of(unit))
    office.put("cluster.notify-results", HEAD, addressees=[{"kind": "UNIT", "code": A}], **CLUSTER)
    office.put("scorecard.adjust", HEAD, points="60", seen="70", **change)
    assert "BỊ GHI ĐÈ" in step(check(log, cut(office, log)), overridden)
    office.put(
        "erasure.order", COUNCIL, council="HD", positions=[overridden], document=PAPER,
        law="Luật 91/2025/QH15, Điều 14", approver=INSPECTOR.model_dump(mode="json"),
    )  # fmt: skip
    account = step(check(log, cut(office, log)), overridden)
    assert "ĐÃ XÓA" in account
    assert "BỊ GHI ĐÈ" in account


def test_an_overridden_event_keeps_its_label_when_a_correction_copies_it(office, log):
    office.submitted(A)
    office.put("scorecard.open-review", HEAD, **office.of(A))
    change = {"criterion": "I.3", "reason": "thiếu minh chứng", "documents": [PAPER]}
    change |= {"with_deputy": True, **office.of(A)}
    mistyped = office.put("scorecard.adjust", HEAD, points="72", seen="75", **change).position
    overridden = office.put("scorecard.adjust", HEAD, points="70", seen="72", **change).position
    office.put("scorecard.complete-review", HEAD, with_deputy=True, **office.of(A))
    for unit in UNITS[1:]:
        office.put("scorecard.miss", HEAD, reason="không gửi", **office.of(unit))
    office.put("cluster.notify-results", HEAD, addressees=[{"kind": "UNIT", "code": A}], **CLUSTER)
    overriding = office.put("scorecard.adjust", HEAD, points="60", seen="70", **change).position
    corrects = {"position": mistyped, "reason": "gõ nhầm", "keep_stated": True}
    act = office.put("scorecard.adjust", HEAD, points="71", seen="75", corrects=corrects, **change)
    versions = {old: event.position for event in act.events for old in event.corrects.replaced}
    found = check(log, cut(office, log))
    label = f"BỊ GHI ĐÈ bởi Phường {HEAD.body}, tại sự kiện số {overriding}"
    assert label in step(found, versions[overridden])
    assert "BỊ GHI ĐÈ" not in step(found, mistyped) + step(found, versions[mistyped])


def test_an_override_about_a_rival_is_shown_only_if_it_moved_the_units_outcome(office, log):
    rival, bystander = UNITS[1:3]
    quotas = [{"cluster": "C1", "level": level, "number": 1} for level in ("GOV_FLAG", "CITY_FLAG")]
    office.put("guidance.issue", DISTRICT, season="2024", quotas=quotas, document=PAPER)
    ratings = {}
    for unit in (A, rival, bystander):
        office.rated(unit)
        ratings[unit] = office.stand.journal.head()[0]
    office.submitted(A, I_3="70")
    office.submitted(rival)
    ahead = office.stand.journal.head()[0]
    idle, moving = void(office, ratings[bystander]), void(office, ahead)
    found = check(log, cut(office, log))
    assert "GHI ĐÈ" in step(found, moving)
    assert "VÔ HIỆU" in step(found, ahead)
    assert not step(found, idle)


def test_a_bundle_shows_further_events_of_its_season_and_no_others(office, log):
    scored(office, log)
    ledger = office.stand.ledger
    (meeting,) = ledger.journal.streams("meeting/2024/")
    held = ledger.journal.history(meeting)[0].position
    with pytest.raises(Refused, match="không có sự kiện số 1"):
        office.put(MAKE, INSPECTOR, unit=A, events=[held, 1], **ACT)
    made = office.put(MAKE, INSPECTOR, unit=A, events=[held], **ACT).events[0]
    log.publish()
    data = bundle(ledger, made.position)
    assert (check(log, data).code, streams(data)[meeting]) == (0, WHOLE)


def test_a_bundle_of_a_score_is_sound_and_tells_its_four_layers(office, log):
    scored(office, log)
    made = office.put(MAKE, INSPECTOR, unit=A, **ACT).events[0]
    assert made.facts.words() == (
        f"Lập gói chứng cứ: điểm của đơn vị {A}, năm 2024, từ {len(made.facts.streams)} chuỗi sự kiện"
    )
    log.publish()
    data = bundle(office.stand.ledger, made.position)
    found = check(log, data)
    assert found.code == 0, found.text()
    told = json.loads(unpack_zip(data)["result.json"])
    totals = {layer: told["score"]["layers"][layer]["total"] for layer in told["score"]["layers"]}
    assert totals == {
        "SELF": "947.50", "REVIEW": "935.50", "AGREED": "935.50", "COUNCIL": "938.50"
    }  # fmt: skip
    assert {s for s, kind in streams(data).items() if kind == "whole"} == {
        "criteria/2024/C1/CHUNG", "dispute/2024/YK1", "reprimand/2024/2024-11", "season/2024",
        f"party-rating/2024/DB-{A}", f"scorecard/2024/{A}", f"unit/{A}",
    }  # fmt: skip
    assert "rules/ha-dong-2024.toml" in unpack_zip(data)


def test_the_same_bundle_is_cut_again_byte_for_byte_whatever_happened_since(office, log):
    scored(office, log)
    made = office.put(MAKE, COUNCIL, unit=A, **ACT).events[0].position
    log.publish()
    first = bundle(office.stand.ledger, made)
    office.put("dispute.notify", HEAD, addressees=[A], season="2024", dispute="YK1")
    log.publish()
    assert bundle(office.stand.ledger, made) == first


def test_a_bundle_of_a_disagreement_shows_it_and_the_score_it_is_about(office, log):
    scored(office, log)
    made = office.put(MAKE, STANDING, dispute="YK1", **ACT).events[0]
    assert "về ý kiến khác nhau YK1" in made.facts.words()
    log.publish()
    data = bundle(office.stand.ledger, made.position)
    assert check(log, data).code == 0
    assert streams(data)["dispute/2024/YK1"] == "whole"
    assert "ý kiến khác nhau YK1" in unpack_zip(data)["README.vi.md"].decode()
    decided = json.loads(unpack_zip(data)["result.json"])["decision"]
    assert decided["outcome"] == "OTHERWISE"
    effect = {"unit": A, "criterion": "I.3", "before": "70.00", "after": "73.00"}
    assert decided["effects"] == [effect]


def test_reasons_can_be_left_out_for_those_who_may_not_see_them(office, log):
    scored(office, log)
    made = office.put(MAKE, INSPECTOR, unit=A, without_reasons=True, **ACT).events[0].position
    log.publish()
    data = bundle(office.stand.ledger, made)
    found = check(log, data)
    assert found.code == 0, found.text()
    assert "không kèm phần ghi lý do" in found.text()
    assert not any(".erasable" in name for name in unpack_zip(data))
    assert "thiếu minh chứng".encode() not in data


def test_what_is_not_witnessed_yet_cannot_be_cut(office, log):
    scored(office, log)
    log.publish()
    made = office.put(MAKE, INSPECTOR, unit=A, **ACT).events[0].position
    with pytest.raises(Unknown, match="chưa có điểm kiểm nào bao gồm"):
        bundle(office.stand.ledger, made)
    with pytest.raises(Unknown, match="không phải là việc lập gói chứng cứ"):
        bundle(office.stand.ledger, made - 1)


def test_an_event_edited_in_the_database_gets_into_no_bundle(office, log):
    scored(office, log)
    made = office.put(MAKE, INSPECTOR, unit=A, **ACT).events[0].position
    log.publish()
    with office.stand.ledger.glancing() as connection:
        (position,) = connection.execute(
            "select notification_id from ledger.events"
            " where topic = 'scorecard.council-score-determined.v1'"
        ).fetchone()
    edit = (
        "update ledger.events set state = convert_to(replace(convert_from(state, 'UTF8'),"
        " '73.00', '{}'), 'UTF8') where notification_id = %s"
    )
    with psycopg.connect(office.stand.owner, autocommit=True) as owner:
        owner.execute("set session_replication_role = replica")
        owner.execute(edit.format("75.00"), (position,))
        with pytest.raises(Damaged, match=f"sự kiện số {position} "):
            bundle(office.stand.ledger, made)
        owner.execute(edit.replace("73.00", "75.00").format("73.00"), (position,))
    assert check(log, bundle(office.stand.ledger, made)).code == 0


@pytest.mark.parametrize("who", [HEAD, OFFICE, FEED, member(A)])
def test_only_inspectors_the_council_and_its_standing_body_make_bundles(office, who):
    office.submitted(A)
    office.refused(NotAllowed, MAKE, who, unit=A, **ACT)


def test_a_bundle_is_about_a_unit_or_a_disagreement_that_there_is_and_says_why(office):
    office.refused(Refused, MAKE, INSPECTOR, unit=A, **ACT)
    office.submitted(A)
    office.refused(Refused, MAKE, INSPECTOR, unit="PX99", **ACT)
    office.refused(Refused, MAKE, INSPECTOR, dispute="YK9", **ACT)
    office.refused(Refused, MAKE, INSPECTOR, **ACT)
    office.refused(Refused, MAKE, INSPECTOR, unit=A, dispute="YK1", **ACT)
    assert office.refused(Refused, MAKE, INSPECTOR, unit=A, season="2024").field == "reason"
    office.refused(Refused, MAKE, INSPECTOR, unit=UNITS[1], **ACT)


def test_a_card_that_moves_meanwhile_is_in_the_bundle_as_it_ended(office, log):
    office.reviewing(A)
    adjust = {"criterion": "I.3", "points": "60", "seen": "75", "reason": "x", "documents": [PAPER]}
    other = threading.Thread(
        target=lambda: office.put("scorecard.adjust", HEAD, **adjust, **office.of(A))
    )
    other.start()
    made = office.put(MAKE, INSPECTOR, unit=A, **ACT).events[0].position
    other.join()
    log.publish()
    found = check(log, bundle(office.stand.ledger, made))
    assert found.code == 0, found.text()


def test_what_was_lawfully_erased_is_told_and_everything_else_is_still_proven(office, log):
    scored(office, log)
    made = office.put(MAKE, INSPECTOR, unit=A, **ACT).events[0].position
    log.publish()
    before = bundle(office.stand.ledger, made)
    gone = next(
        r.position
        for r in office.stand.journal.history(f"scorecard/2024/{A}")
        if isinstance(r.facts, CriterionAdjusted)
    )
    order = office.put(
        "erasure.order", COUNCIL, council="HD", positions=[gone], law="Luật 91/2025/QH15, Điều 14",
        document=PAPER, approver=INSPECTOR.model_dump(mode="json"),
    ).events[0].position  # fmt: skip
    log.publish()
    found = check(log, bundle(office.stand.ledger, made))
    assert found.code == 5, found.text()
    assert f"5 sự kiện {gone}: phần ghi lý do đã xóa theo sự kiện {order}" in found.text()
    assert "ĐÃ XÓA" in step(found, gone)
    assert check(log, before).code == 0  # who has it may keep it: the ledger no longer gives it


def test_an_answer_that_was_lost_is_asked_again_and_the_bundle_is_the_same_one(office, log):
    office.submitted(A)
    made = office.put(MAKE, INSPECTOR, unit=A, command="k-1", **ACT)
    again = office.put(MAKE, INSPECTOR, unit=A, command="k-1", **ACT)
    assert (again.again, again.position) == (True, made.position)
    log.publish()
    assert check(log, bundle(office.stand.ledger, made.position)).code == 0


def test_nothing_is_cut_while_the_log_has_lost_its_tiles_and_the_same_once_they_are_back(
    office, log
):
    office.submitted(A)
    made = office.put(MAKE, INSPECTOR, unit=A, **ACT).events[0].position
    log.publish()
    data = bundle(office.stand.ledger, made)
    tiles, away = log.directory / "public" / "tile", log.directory / "away"
    tiles.rename(away)
    with pytest.raises(MerkleError, match="nhật ký không còn mảnh"):
        bundle(office.stand.ledger, made)
    away.rename(tiles)
    assert bundle(office.stand.ledger, made) == data


@pytest.mark.parametrize(
    ("find", "other"),
    [
        ('"stream":"unit/PX01","version":1', '"stream":"unit/PX01","version":2'),
        ('"leaf":"', '"leaf":"AAAA'),
    ],
)
def test_a_making_that_says_other_ends_than_there_were_is_found(office, find, other):
    office.submitted(A)
    made = office.put(MAKE, INSPECTOR, unit=A, **ACT).events[0].position
    with psycopg.connect(office.stand.owner) as owner:
        owner.execute("set session_replication_role = replica")
        assert list(check_bundles(owner)) == []
        owner.execute(
            "update ledger.events set state ="
            " convert_to(replace(convert_from(state, 'UTF8'), %s, %s), 'UTF8')"
            " where notification_id = %s",
            (find, other, made),
        )
        found = list(check_bundles(owner))
        owner.rollback()
    assert found
    assert {f.where for f in found} == {f"vị trí {made}"}


def test_the_account_has_the_vote_on_a_disagreement_and_a_bodys_own_restoring(office, log):
    of = {"season": "2024", "dispute": "YK1"}
    office.put("scorecard.submit", member(A), lines=lines(), **office.of(A))
    voiding = void(office, office.stand.journal.head()[0])
    back = office.put(
        "event.declare-error", member(A), position=voiding, reason="đúng", along="ACT"
    )
    office.put("scorecard.open-review", HEAD, **office.of(A))
    office.put(
        "dispute.raise", member(A), season="2024", cluster="C1", code="YK1", kind="SCORE", unit=A,
        criterion="I.3", claimed="70", reason="đã đủ",
    )  # fmt: skip
    office.put("dispute.escalate", HEAD, reason="chưa xong", **of)
    count = {"members": 7, "votes_for": 7, "votes_against": 0}
    voted = office.put("dispute.record-ballot", COUNCIL, ballot=count, **of).position
    found = check(log, cut(office, log))
    head, outcome, *_ = account_of(found, glossary())
    assert all(says in str(head.lines) for says in ("Nơi lập gói: ", "Hồ sơ trình đủ: "))
    assert f"số {voted} (" in outcome.lines[-1]
    assert "khôi phục việc của chính mình" in step(found, back.events[0].position)
