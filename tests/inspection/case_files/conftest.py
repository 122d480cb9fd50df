from tests.desk.conftest import at_desk, office, stand  # noqa: F401 — fixtures
