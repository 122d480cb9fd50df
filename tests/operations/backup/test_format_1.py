"""A backup of format 1 is restored by every later release. The file and its keys are never made anew."""

from hashlib import sha256
from pathlib import Path

from tests.format_1.conftest import Stored
from tests.operations.backup.conftest import answer

FILE = Path(__file__).with_name("format_1.backup")
SHA256 = "164c300ba6d79b3c78538f950040cfcc108dc6f0c7f307b433e7fb4836627d2f"
ORIGIN = "thidua.example.vn/sao-luu"
KEYS = {  # of an invented office
    "app": f"{ORIGIN}/app+62d5b621+AYSPbPIPuFXJk7YTOxz3HylWV2RkSWXVF8rfIPI6EJEm",
    "log": f"{ORIGIN}+f54178be+ASVV0LEIBbdL5+9mNcs/UWJBmzLAPNvchXzJ+ZQkxyaQ",
    "witness": f"{ORIGIN}/nhan-chung-tai-cho+838615d0+BLt41dyhDsyC+S50ipl34c2hrivSFdXGY56/3ec2lnV1",
}
BY = ("--as", "p-thuongtruc:PNV:STANDING_BODY", "--in", "council=HDTDKT")


def test_it_comes_back_and_goes_on(postgres, elsewhere, thidua, log_round, tmp_path):
    assert sha256(FILE.read_bytes()).hexdigest() == SHA256
    keys = tmp_path / "office" / "keys"
    keys.mkdir(parents=True)
    for which, key in KEYS.items():
        (keys / f"{which}.key").write_text(f"PRIVATE+KEY+{key}\n")
    place = elsewhere(Stored("", keys.parent))
    status, said, complained = thidua(place, "restore", FILE, "--complete")
    assert (status, "đến sự kiện số 9" in said) == (0, True), complained
    names = "select array_agg((person, name)::text order by person) from ledger.names"
    assert answer(place.owner, names) == ['(n-001,"Trần Văn Mẫu")', "(n-002,)"]
    body = tmp_path / "name.json"
    body.write_text('{"name": "Lê Văn Mẫu"}', "utf-8")
    assert thidua(place, "act", "person.name", body, *BY, "--in", "person=n-003")[0] == 0
    assert log_round(place) == set()
    assert thidua(place, "verify")[0] == 0
