"""A page refuses a misspelt point in time, and ignores what links pick up on their way."""

import pytest

from tests.pages.conftest import HTML

PAGE = "/seasons/2024/clusters/C1/standings"


@pytest.mark.parametrize(
    ("name", "meant"),
    [("validon", "valid_on"), ("valid-on", "valid_on"), ("asOf", "as_of"), ("as_off", "as_of")],
)
def test_a_page_names_a_misspelt_time_parameter(visit, name, meant):
    response = visit.client.get(f"{PAGE}?{name}=2024-12-10&as_of=1", headers=HTML)
    assert response.status_code == 422
    assert f"không nhận tham số {name} (gần giống: {meant})" in response.text
    assert f'name="{name}"' not in response.text  # the form would send it again


def test_a_page_ignores_other_unknown_parameters(visit):
    address = f"{PAGE}?utm_source=zalo&utm_medium=x&fbclid=1&zarsrc=30"
    assert visit.client.get(address, headers=HTML).status_code == 200
