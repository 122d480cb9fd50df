"""Describe operating system errors in plain Vietnamese, and look up account names."""

import errno
import os
import pwd
from os import PathLike
from pathlib import Path
from shlex import quote

DISK_FULL_ERRNOS = frozenset({errno.ENOSPC, errno.EDQUOT})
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


def os_error_reason(error: OSError) -> str:
    """Return the reason for an OS error in Vietnamese, without the file name.

    An error that has no translation here gives the system's own message.

    >>> os_error_reason(FileNotFoundError(errno.ENOENT, "No such file or directory", "so.tar"))
    'không có tệp này'
    """
    return _WORDS.get(error.errno or 0) or error.strerror or str(error)


def describe_os_error(error: OSError) -> str:
    """Describe an OS error in Vietnamese, prefixed with its file name if it has one.

    >>> describe_os_error(FileNotFoundError(errno.ENOENT, "No such file or directory", "so.tar"))
    'so.tar: không có tệp này'
    """
    return (
        os_error_reason(error)
        if error.filename is None
        else f"{error.filename}: {os_error_reason(error)}"
    )


def chown_advice(error: OSError, data: Path) -> str:
    """Return advice to `chown` the data directory, if `error` is a permission error inside it.

    Return "" for any other error. Such errors occur after the service or a command was run as root,
    which leaves files that belong to root.

    >>> chown_advice(FileNotFoundError(errno.ENOENT, "", "/so/promises"), Path("/so"))
    ''
    """
    if not isinstance(error, PermissionError) or not isinstance(error.filename, str | PathLike):
        return ""
    if not Path(error.filename).is_relative_to(data):
        return ""
    account = account_name(os.geteuid())
    return f"; hãy chạy bằng tài khoản root: chown -R {account}: {quote(str(data))}"


def account_name(uid: int) -> str:
    """Return the user name for a Unix user id, or the id as text if it has no name."""
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


def path_exists(path: Path) -> bool:
    """Return whether a path exists. Raises OSError if that is unknown, as when access is denied.

    `Path.exists` returns False in that case, so a key or a log would seem absent.
    """
    try:
        path.stat()
    except (FileNotFoundError, NotADirectoryError):
        return False
    return True
