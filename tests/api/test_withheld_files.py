"""The file that an erased event cites goes to inspectors only; an uncited one to few more."""

from hashlib import sha256

from tests.api.office import ADJUSTED, CARD, DEPUTY, HEAD

COUNCIL = "p-hoidong:HD:COUNCIL"
SENTENCE = "ông Mẫu ở tổ 7 nộp chậm"
APPROVER = {"person": "p-thanhtra", "body": "TT", "role": "INSPECTOR"}


def kept(web, text, by=HEAD):
    headers = {**web.writing(by), "Content-Type": "text/plain"}
    assert web.client.post("/v1/files", content=text.encode(), headers=headers).status_code == 201
    return sha256(text.encode()).hexdigest()


def test_after_an_erasure_only_inspectors_get_the_file_that_the_event_cites(review):
    file, original = (kept(review, text) for text in (SENTENCE, f"{SENTENCE}."))
    other = kept(review, "khác", COUNCIL)
    paper = {"printed": "Biên bản số 5/BB-CTĐ", "file": file, "sha256": original}
    change = {**ADJUSTED, "reason": SENTENCE, "documents": [paper]}
    position = review.done(review.post(f"{CARD}/adjustments", change, HEAD)).json()["position"]
    addresses = [f"/v1/files/{file}{part}" for part in ("", "/signatures")]
    addresses += [f"/v1/files/{original}"]

    def statuses(person):
        return {review.get(address, person).status_code for address in addresses}

    assert statuses("p-truong") == {200}
    decision = {"printed": "QĐ 9/QĐ-HĐ", "file": other}
    order = {"positions": [position], "law": "Điều 14", "document": decision, "approver": APPROVER}
    receipt = review.done(review.post("/v1/councils/HD/erasures", order, COUNCIL)).json()

    assert statuses("p-truong") == statuses("p-hoidong") == {403}
    assert statuses("p-thanhtra") == {200}
    assert review.get(addresses[0], "p-thanhtra").text == SENTENCE
    assert review.get(f"/v1/files/{other}", "p-truong").status_code == 200
    assert file in review.get(f"/v1/events/{position}", "p-truong").text
    notices = " ".join(receipt["notices"])
    assert [one in notices for one in (file, original, other)] == [True, True, False]


def test_another_file_of_the_same_document_is_withheld_too(review):
    def adjusted(file, **change):
        paper = {"printed": "Biên bản số 5/BB-CTĐ", "file": file}
        body = {**ADJUSTED, "documents": [paper], **change}
        return review.done(review.post(f"{CARD}/adjustments", body, HEAD)).json()["position"]

    first, corrected = kept(review, SENTENCE), kept(review, f"{SENTENCE}, bản sửa")
    position = adjusted(first, reason=SENTENCE)
    adjusted(corrected, reason="khác", seen=ADJUSTED["points"], points="1")
    decision = {"printed": "QĐ 9/QĐ-HĐ"}
    order = {"positions": [position], "law": "Điều 14", "document": decision, "approver": APPROVER}
    receipt = review.done(review.post("/v1/councils/HD/erasures", order, COUNCIL)).json()
    assert review.get(f"/v1/files/{corrected}", "p-truong").status_code == 403
    assert corrected in " ".join(receipt["notices"])


def test_a_file_goes_to_other_wards_only_while_a_valid_event_cites_it(review):
    file = kept(review, "hồ sơ của người khác")
    addresses = [f"/v1/files/{file}", f"/v1/files/{file}/signatures"]

    def readers():
        people = ("p-truong", "p-pho", "p-hoidong", "p-thuongtruc", "p-thanhtra")
        statuses = {p: {review.get(url, p).status_code for url in addresses} for p in people}
        assert all(status in ({200}, {403}) for status in statuses.values())
        return {person for person, status in statuses.items() if status == {200}}

    def voided(position):
        url = f"/v1/events/{position}/errors"
        return review.done(review.post(url, {"reason": "nhầm"}, HEAD)).json()["position"]

    few = {"p-truong", "p-thuongtruc", "p-thanhtra"}
    assert readers() == few
    change = {**ADJUSTED, "documents": [{"printed": "Biên bản số 5/BB-CTĐ", "file": file}]}
    position = review.done(review.post(f"{CARD}/adjustments", change, HEAD)).json()["position"]
    assert readers() == {*few, "p-pho", "p-hoidong"}
    voiding = voided(position)
    assert readers() == few
    by_another = review.post(f"{CARD}/adjustments", change, DEPUTY)
    assert (by_another.status_code, "tệp" in by_another.text) == (422, True)
    voided(voiding)
    assert readers() == {*few, "p-pho", "p-hoidong"}
