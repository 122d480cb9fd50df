from tests.cli.conftest import thidua  # noqa: F401 — a fixture
from tests.desk.conftest import at_desk, office, stand  # noqa: F401 — fixtures
