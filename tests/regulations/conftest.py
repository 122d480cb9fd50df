"""Every test here begins with the office of the act tests."""

from tests.acts.conftest import office, template

__all__ = ["office", "template"]
