"""Validate and hash passwords (mật khẩu), following NIST SP 800-63B.

A password must be long and hard to guess; no particular character classes are required.
"""

import unicodedata
from functools import cache

from argon2 import PasswordHasher
from argon2.exceptions import VerificationError
from zxcvbn import zxcvbn  # type: ignore[import-untyped]

from ledger.kernel.refusals import Faults

MIN_LENGTH, MAX_LENGTH = 15, 200
"""NIST SP 800-63B-4, 3.1.1.2, asks for 15 where the password alone lets somebody in."""
_HARD_TO_GUESS = 4
"""The highest zxcvbn score: more than ten thousand million guesses."""
_JUDGED_LENGTH = 72
"""Only this many characters are scored, because zxcvbn's time grows faster than the length."""
_LOCAL_WORDS = (
    "matkhau",
    "thidua",
    "khenthuong",
    "thiduakhenthuong",
    "socai",
    "anhyeuem",
    "emyeuanh",
)
"""Words that are guessed first here, besides those that the library knows."""

_HASHER = PasswordHasher(time_cost=2, memory_cost=19 * 1024, parallelism=1)
"""As OWASP recommends: 19 MiB and two passes, so that many can sign in at once."""


def normalise_password(password: str) -> str:
    """Return a password in one spelling: keyboards write «ế» as one letter, or as up to three."""
    return unicodedata.normalize("NFKC", password)


def check_new(faults: Faults, password: str, repetition: str, *personal_words: str) -> None:
    """Add what is wrong with a new password; `personal_words` would be guessed first."""
    plain_password = normalise_password(password)
    if not plain_password:
        faults.check(sound=False, says="chưa có; hãy đặt một mật khẩu", field="password")
    elif len(plain_password) < MIN_LENGTH:
        says = (
            f"cần ít nhất {MIN_LENGTH} ký tự, ở đây mới có {len(plain_password)}; "
            "một câu ngắn dễ nhớ, có dấu cách, là đủ"
        )
        faults.check(sound=False, says=says, field="password")
    elif len(plain_password) > MAX_LENGTH:
        faults.check(sound=False, says=f"dài quá {MAX_LENGTH} ký tự", field="password")
    else:
        words = [word for name in personal_words for word in (name, *name.split()) if word]
        strength = zxcvbn(plain_password[:_JUDGED_LENGTH], user_inputs=[*_LOCAL_WORDS, *words])
        says = "quá dễ đoán: hãy chọn một câu mà chỉ mình anh/chị nghĩ ra"
        faults.check(strength["score"] >= _HARD_TO_GUESS, says, field="password")
    faults.check(
        normalise_password(repetition) == plain_password,
        "không giống mật khẩu ở ô trên",
        field="again",
    )


def hash_password(password: str) -> str:
    """Return what is stored of a password."""
    return _HASHER.hash(normalise_password(password))


def matches(password_hash: str | None, password: str) -> bool:
    """Return whether a password matches the hash. A None hash takes as long, and never matches."""
    try:
        _HASHER.verify(password_hash or _dummy_hash(), normalise_password(password))
    except VerificationError:
        return False
    return password_hash is not None


@cache
def _dummy_hash() -> str:
    return _HASHER.hash("")
