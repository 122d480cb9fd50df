"""The register of ledgers, and adding one."""

import shutil
from uuid import uuid4

import psycopg
import pytest
from psycopg.conninfo import make_conninfo

from ledger.log.alarm import CannotRun
from ledger.operations.bootstrap import addresses, keyring
from ledger.operations.hosting.adding import add_ledger, drop_database
from ledger.operations.hosting.outcomes import note_outcome
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.state import states_of
from tests.operations.hosting.wards import registered


def test_each_ledger_has_its_own_database_role_keys_and_address(wards: Register):
    an, binh = map(wards.settings_of, wards.names())
    assert (an.address, binh.address) == ("http://an.localhost:8000", "http://binh.localhost:8000")
    assert an.audience != binh.audience
    assert keyring(an).log().name.startswith("an.localhost/")
    assert keyring(an).app().verifier.public != keyring(binh).app().verifier.public
    with addresses(an, there=True) as where:
        psycopg.connect(where.service).close()
        with pytest.raises(psycopg.OperationalError, match="permission denied for database"):
            psycopg.connect(make_conninfo(where.service, dbname=wards.listing("binh").database))

    running = Register(wards.service, wards.server)
    assert running.name_for_host("AN.localhost.:8000") == "an"
    assert running.name_for_host("so.cat.example") is None
    add_ledger(wards, "cat", host="So.Cat.example")
    assert running.name_for_host("so.cat.example") == "cat"
    assert running.settings_of("cat").address == "https://so.cat.example"


def test_the_state_of_a_damaged_ledger_names_every_fault(wards: Register):
    an = wards.settings_of("an")
    note_outcome(an.data, "backup", "xong", good=True)
    note_outcome(an.data, "backup", "đĩa đầy", good=False)
    (an.data / "keys" / "app.key").unlink()
    drop_database(wards.server, wards.listing("an").database)
    shutil.copytree(wards.directory / "binh", wards.directory / "binh-cu")

    damaged, sound, copy = states_of(wards)

    assert (sound.stage, sound.faults, wards.name_for_host("binh.localhost")) == (
        "EMPTY",
        [],
        "binh",
    )
    assert "name phải trùng tên thư mục" in copy.faults[0]
    database, key = damaged.faults
    assert "không có cơ sở dữ liệu" in database
    assert "app.key" in key
    assert not damaged.last_backup.good
    assert damaged.last_backup.last_good < damaged.last_backup.at


def test_the_owner_needs_to_create_databases_and_roles_and_nothing_more(postgres, tmp_path):
    role = f"tinh_{uuid4().hex}"
    with psycopg.connect(postgres, autocommit=True) as server:
        server.execute(f"create role {role} login createdb")
        with registered(make_conninfo(postgres, user=role), tmp_path) as register:
            with pytest.raises(CannotRun, match=f"ALTER ROLE {role} CREATEDB CREATEROLE"):
                add_ledger(register, "an")
            server.execute(f"alter role {role} createrole")
            add_ledger(register, "an")
            assert [(s.name, s.stage, s.faults) for s in states_of(register)] == [
                ("an", "EMPTY", [])
            ]
        server.execute(f"drop role {role}")
