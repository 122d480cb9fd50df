"""A clerk who takes what the pages offer: the inbox from the top, and no fold."""

from collections.abc import Callable, Mapping
from urllib.parse import urljoin

from tests.operations.test_clerk_alone import Clerk


class ClerkFromTheTop(Clerk):
    """Never opens a fold. Playwright types only into what can be seen."""

    mistyped: str | None = None
    """A file that was entered under a wrong number, and so still waits."""

    def tick(self, label: str) -> None:
        self.clicks += 1
        self._shown("label", label).click()

    def work_off(self, steps: Mapping[str, Callable[[Clerk], object]]) -> None:
        """Open the inbox's first link and take the step whose words it has, until all are taken."""
        left = dict(steps)
        while left:
            if not self.page.locator("#inbox").count():
                self.home()
            first = self.page.locator("#inbox a.to").filter(has_not_text=self.mistyped).first
            says = first.inner_text()
            meant = [words for words in left if words in says]
            assert meant, f"«{says}» is first in: {self.sees}"
            self.clicks += 1
            with self.page.expect_navigation():
                first.click()
            left.pop(meant[0])(self)

    def expect_nothing_red(self, season: str) -> None:
        """No row of «Cần xem» is red, or calls anything strong."""
        assert self.page.goto(urljoin(self.page.url, f"/seasons/{season}/matters")).ok
        assert "việc cần xem" in self.page.inner_text("h1")
        assert self.page.locator(".to-see .tags .down").count() == 0
        assert "Dấu hiệu mạnh" not in self.page.content()

    def expect_nothing_left(self, season: str) -> None:
        """No file and no task waits, and nothing awaits a verification."""
        assert self.page.goto(urljoin(self.page.url, "/")).ok
        assert "Tệp chờ ghi" not in self.sees
        assert "Đến lượt anh/chị" not in self.sees
        assert self.page.goto(f"{self.page.url}seasons/{season}").ok
        assert "đã có kết quả" in self.page.inner_text("h1")
        assert "chờ thẩm định" not in self.sees
