"""Mail addresses (địa chỉ thư): which texts every mail server takes as one."""


def is_mail_address(text: str) -> bool:
    """Return whether a text is one mailbox of RFC 5321, 4.1.2, without quotes or an IP address.

    >>> is_mail_address("van.an+thidua@don-vi.vn"), is_mail_address("an@don-vi.vn.")
    (True, False)
    """
    import email_validator  # noqa: PLC0415 — few commands check an address

    email_validator.SPECIAL_USE_DOMAIN_NAMES.clear()  # an office's own server may be at .local
    try:
        email_validator.validate_email(
            text, strict=True, check_deliverability=False, globally_deliverable=False
        )
    except email_validator.EmailNotValidError:
        return False
    return text.isascii() and "=?" not in text  # headers would read an encoded word (RFC 2047)
