"""Keep old imports working (tên cũ): modules and names that moved since the first release.

Each line of `old_names.txt` has the old place and the new one; a colon separates a module from a
name in it. A package takes its modules along. `Class.name` is an attribute, `Class.name()` the
result of a method, and `function(name)` a keyword argument. `import ledger` installs the finder
below before Python's own. It handles modules that no longer exist, and names that are missing from
modules that do.
"""

import sys
from collections.abc import Callable, Mapping, Sequence
from functools import partial, reduce, wraps
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import find_spec, spec_from_file_location
from operator import attrgetter, methodcaller
from pathlib import Path
from pkgutil import resolve_name
from types import CodeType, ModuleType

TABLE = Path(__file__).with_suffix(".txt")


def read_table(text: str) -> tuple[dict[str, str], dict[str, dict[str, str]]]:
    r"""Return the moved modules, and for each module the names that moved away from it.

    >>> read_table("ledger.a ledger.b\nledger.c:Old ledger.d:New\n")
    ({'ledger.a': 'ledger.b'}, {'ledger.c': {'Old': 'ledger.d:New'}})
    """
    modules: dict[str, str] = {}
    names: dict[str, dict[str, str]] = {}
    for line in text.splitlines():
        old, new = line.split()
        module, colon, name = old.partition(":")
        if colon:
            names.setdefault(module, {})[name] = new
        else:
            modules[old] = new
    return modules, names


MODULES, NAMES = read_table(TABLE.read_text("utf-8"))
_LEFT = {old.rpartition(".")[0] for old in MODULES}
"""The packages from which modules moved away."""


def new_place(name: str) -> str:
    """Return the present name of a module.

    >>> new_place("ledger.merkle.tree"), new_place("ledger.public")
    ('ledger.proofs.merkle.tree', 'ledger.public')
    """
    if name in MODULES:
        return MODULES[name]
    package, dot, module = name.rpartition(".")
    return new_place(package) + dot + module if dot else name


class _Moved(Loader):
    """Loads the new module when the old one is imported, or run by `python -m`."""

    def get_code(self, name: str) -> CodeType:
        """Return the code that runs the new module as the program."""
        run = f"__import__('runpy').run_module({new_place(name)!r}, run_name='__main__')"
        return compile(run, name, "exec")

    def exec_module(self, module: ModuleType) -> None:
        """Put the new module where the import system looks for the result."""
        sys.modules[module.__name__] = import_module(new_place(module.__name__))


class _WithOldNames(SourceFileLoader):
    """Loads a module and adds access to names that moved away from it."""

    def exec_module(self, module: ModuleType) -> None:
        """Run the module's code first, as names that it still has are not looked up here."""
        super().exec_module(module)
        moved = NAMES.get(self.name, {})
        module.__dict__["__getattr__"] = partial(_moved_name, module.__name__, moved)
        for old, new in moved.items():
            if "." in old or "(" in old:
                _add_old_member(module, old, new)


def _add_old_member(module: ModuleType, old: str, new: str) -> None:
    """Let a class have an attribute, or a function take a keyword, under its old name too."""
    path, _, keyword = old.removesuffix(")").partition("(")
    *owners, name = path.split(".")
    owner = reduce(getattr, owners, module)
    if keyword:
        new_keyword = new.removesuffix(")").partition("(")[2]
        setattr(owner, name, _taking(getattr(owner, name), keyword, new_keyword))
    elif new.startswith("ledger.compat.") and module.__package__ != __package__:
        setattr(owner, name, _OldMethod(new))
    else:
        member = new.rpartition(".")[2]
        read = methodcaller(member[:-2]) if member.endswith("()") else attrgetter(member)
        setattr(owner, name, property(read))


class _OldMethod:
    """A method that only a class of this package still has; it is imported at its first use."""

    def __init__(self, place: str) -> None:
        self._place = place

    def __get__(self, instance: object, owner: type) -> object:
        return resolve_name(self._place).__get__(instance, owner)


def _taking(function: Callable[..., object], old: str, new: str) -> Callable[..., object]:
    @wraps(function)
    def call(*args: object, **kwargs: object) -> object:
        if old in kwargs:
            kwargs[new] = kwargs.pop(old)
        return function(*args, **kwargs)

    return call


def _moved_name(module: str, moved: Mapping[str, str], name: str) -> object:
    """Return an object by its old name in a module. AttributeError: there was no such name."""
    if name not in moved and f"{module}.{name}" in MODULES:
        return import_module(f"{module}.{name}")
    if name not in moved:
        raise AttributeError(f"module {module!r} has no attribute {name!r}")
    home, _, new = moved[name].partition(":")
    return getattr(import_module(home), new)


class _Finder(MetaPathFinder):
    """Finds moved modules, and modules from which names were moved."""

    def find_spec(
        self,
        fullname: str,
        path: Sequence[str] | None,
        target: ModuleType | None = None,
    ) -> ModuleSpec | None:
        """Return how to load such a module; None for any other."""
        if (new := new_place(fullname)) != fullname:
            return ModuleSpec(fullname, _Moved()) if find_spec(new) else None
        if fullname not in NAMES and fullname not in _LEFT:
            return None
        found = PathFinder.find_spec(fullname, path, target)
        if found is None or found.origin is None:
            return found
        return spec_from_file_location(
            fullname,
            found.origin,
            loader=_WithOldNames(fullname, found.origin),
            submodule_search_locations=found.submodule_search_locations,
        )


def serve_old_names() -> None:
    """Install the finder; further calls do nothing."""
    if not any(isinstance(finder, _Finder) for finder in sys.meta_path):
        sys.meta_path.insert(0, _Finder())
