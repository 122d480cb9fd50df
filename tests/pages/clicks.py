"""Playwright's click returns when the next page begins; what is counted then may still come."""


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
