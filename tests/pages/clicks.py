"""Playwright's click returns when the next page begins; what is counted then may still come."""

BOARD = ".places >> text=Việc cần làm"


def clicks_wait_for_the_whole_page(page):
    """Let `page.click` return when the page that it leads to is there whole."""
    click = page.click

    def click_and_wait(selector, **options):
        click(selector, **options)
        page.wait_for_load_state()

    page.click = click_and_wait


def from_menu(page, name):
    """Open the reader's own menu in the bar and follow one of its entries."""
    page.click(".who > summary")
    page.click(f".who li >> text={name}")


def board_of(page, role):
    """Return the selectors that lead to a role's board; the menu names one of several roles."""
    among = f".who .desks >> text={role}"
    if page.locator(among).count():
        return [".who > summary", among]
    return [BOARD] if page.is_visible(BOARD) else [".who > summary", ".who .on-phone a"]


def to_board(page, role):
    """Go to the board of one of the reader's roles."""
    for selector in board_of(page, role):
        page.click(selector)


def unfold(found):
    """Open the folds in which something stands, and return it."""
    for fold in found.locator("xpath=ancestor::details").all():
        if fold.get_attribute("open") is None:
            fold.locator("summary").first.click()
    return found


def follow(page, selector):
    """Click the first thing that a selector finds, folded or not."""
    unfold(page.locator(selector).first)
    page.click(selector)
