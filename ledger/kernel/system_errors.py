"""Errors and account names of the operating system, in plain Vietnamese."""

import errno
import os
import pwd
from os import PathLike
from pathlib import Path
from shlex import quote

NO_ROOM = frozenset({errno.ENOSPC, errno.EDQUOT})
"""Error numbers of a full disk, which disappear once there is space again."""

_WORDS = {
    errno.ENOENT: "không có tệp này",
    errno.ENOTDIR: "không có thư mục này",
    errno.EISDIR: "đây là thư mục, không phải tệp",
    errno.EEXIST: "đã có tệp hoặc thư mục này",
    errno.EACCES: "tài khoản chạy chương trình không có quyền",
    errno.EPERM: "tài khoản chạy chương trình không có quyền",
    errno.EROFS: "đĩa chỉ cho đọc",
    errno.ENOSPC: "đĩa đã đầy",
    errno.EDQUOT: "đã hết phần đĩa dành cho tài khoản chạy chương trình",
    errno.EFBIG: "tệp lớn quá mức cho phép",
    errno.EIO: "đĩa hỏng, không đọc hay ghi được",
    errno.ENAMETOOLONG: "tên tệp quá dài",
    errno.EMFILE: "chương trình mở quá nhiều tệp cùng lúc",
    errno.ENFILE: "máy mở quá nhiều tệp cùng lúc",
    errno.ENOMEM: "máy hết bộ nhớ",
    errno.EADDRNOTAVAIL: "máy này không có địa chỉ đó",
}


def why(error: OSError) -> str:
    """Return the reason for an error, without the file; the system's own words if unknown here.

    >>> why(FileNotFoundError(errno.ENOENT, "No such file or directory", "so.tar"))
    'không có tệp này'
    """
    return _WORDS.get(error.errno or 0) or error.strerror or str(error)


def in_words(error: OSError) -> str:
    """Return the same after the name of the file, if the error has one.

    >>> in_words(FileNotFoundError(errno.ENOENT, "No such file or directory", "so.tar"))
    'so.tar: không có tệp này'
    """
    return why(error) if error.filename is None else f"{error.filename}: {why(error)}"


def given_back(error: OSError, data: Path) -> str:
    """Return how to give the data directory back to this account; empty if that is no remedy.

    This happens after the service, or a command, was once run as root: its files belong to root.

    >>> given_back(FileNotFoundError(errno.ENOENT, "", "/so/promises"), Path("/so"))
    ''
    """
    if not isinstance(error, PermissionError) or not isinstance(error.filename, str | PathLike):
        return ""
    if not Path(error.filename).is_relative_to(data):
        return ""
    account = account_name(os.geteuid())
    return f"; hãy chạy bằng tài khoản root: chown -R {account}: {quote(str(data))}"


def account_name(uid: int) -> str:
    """Return the name of an account of this machine; its number if it has no name."""
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


def is_there(path: Path) -> bool:
    """Say whether a path exists. OSError: that cannot be told, as in a closed directory.

    From Python 3.14 on `Path.exists` says no in that case, so a key or a log would seem absent.
    """
    try:
        path.stat()
    except (FileNotFoundError, NotADirectoryError):
        return False
    return True
