"""Reads the source of the program that is importing the package, and runs none of it."""

from __future__ import annotations

import ast
import os
import sys
import warnings
from importlib.machinery import ModuleSpec, PathFinder
from importlib.util import find_spec, resolve_name
from types import FrameType

_MAX_FILES, _MAX_BYTES = 2000, 4 << 20
_SERVE = {"serve", "serve_async"}
# These load code that no import statement names. The last two run Django's commands.
_LOADERS = {"__import__", "import_module", "import_string", "exec_module", "load_module", "run_module", "run_path",
            "call_command", "execute_from_command_line"}


class _Doubt(Exception):
    """The program may use serve."""


def is_plain() -> bool:
    """Return whether all of the program's own source is readable, and takes only other names than serve from the package."""
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # the import of a module repeats those of its syntax
            _Program().check()
    except Exception:  # a file that cannot be found or parsed is a doubt too
        return False
    return True


def _installed(path: str) -> bool:
    return path.startswith(os.path.dirname(os.__file__) + os.sep) or not {"site-packages", "dist-packages"}.isdisjoint(path.split(os.sep))


def _name(node: ast.AST) -> str:
    return getattr(node, "id", "") or getattr(node, "attr", "")


class _Program:
    """The own modules of a program. They lie outside Python's folders, or belong to a package that is importing this one."""

    def __init__(self) -> None:
        self._packages: set[str] = set()
        self._files: list[tuple[str, str]] = []  # each with the package of its relative imports
        self._aliases: set[str] = set()  # names of this package
        self._servers: set[str] = set()  # names whose attribute serve is used

    def check(self) -> None:
        self._add_entries()
        size = 0
        for path, package in self._files:  # the list grows
            size += os.path.getsize(path)
            if size > _MAX_BYTES or len(self._files) > _MAX_FILES:
                raise _Doubt
            with open(path, "rb") as file:
                self._check_module(ast.parse(file.read()), package)
        if self._aliases & self._servers:
            raise _Doubt

    def _add_entries(self) -> None:
        """Add the main module and those on the stack, which under a server such as gunicorn begin with the app."""
        importing, running = [], []
        frame: FrameType | None = sys._getframe()
        while frame:
            if frame.f_code.co_name == "_find_and_load":  # it has the name of a module whose parent is still loading
                importing.append(frame.f_locals["name"])
            elif frame.f_globals.get("__name__", "").partition(".")[0] not in ("workpull", "importlib", "_frozen_importlib",
                                                                               "_frozen_importlib_external"):
                running.append(frame.f_globals)
            frame = frame.f_back
        main = vars(sys.modules["__main__"])
        self._packages = {name.partition(".")[0] for name in (*importing, running[0].get("__package__") or running[0]["__name__"])}
        for name in importing:
            self._add_import(name, [])
        if sys.argv[:1] == ["-m"]:  # the parents of the main module are loading
            self._add_import(sys.orig_argv[-len(sys.argv)], ["__main__"])
        elif "__file__" not in main and "multiprocessing.spawn" not in sys.modules:  # python -c
            raise _Doubt
        for module in main, *running:
            if (path := module.get("__file__")) and (module is running[0] or not _installed(path)):
                self._add_file(path, module.get("__package__") or "")

    def _add_file(self, path: str, package: str) -> None:
        if (path, package) not in self._files:
            self._files.append((path, package))

    def _add_import(self, module: str, names: list[str]) -> None:
        """Add the own files that `from module import names` runs."""
        top, *parts = module.split(".")
        if top in ("workpull", "__main__"):
            return
        if not (spec := find_spec(top)):
            if top in sys.stdlib_module_names:  # of another system
                return
            raise _Doubt
        places = [spec.origin or ""] if spec.has_location else list(spec.submodule_search_locations or ())
        if not places or top not in self._packages and all(map(_installed, places)):
            return
        folders = self._add_module(top, spec)
        for part in parts:
            top += "." + part
            folders = self._add_module(top, PathFinder.find_spec(part, folders))
        for name in names:
            if name == "*" and folders:  # __all__ can list modules
                raise _Doubt
            if spec := PathFinder.find_spec(name, folders):
                self._add_module(f"{module}.{name}", spec)

    def _add_module(self, name: str, spec: ModuleSpec | None) -> list[str]:
        """Return the folders of its submodules."""
        if not spec:
            raise _Doubt
        folders = list(spec.submodule_search_locations or ())
        if spec.origin:
            self._add_file(spec.origin, name if folders else name.rpartition(".")[0])
        return folders

    def _check_module(self, tree: ast.Module, package: str) -> None:
        for statement in tree.body:
            if isinstance(statement, ast.If) and _name(statement.test) == "TYPE_CHECKING":
                statement.body = []
        nodes = list(ast.walk(tree))
        aliases = set()
        for node in nodes:
            if isinstance(node, ast.Import):
                for each in node.names:
                    self._add_import(each.name, [])
                    if each.name.partition(".")[0] == "workpull":
                        aliases.add(each.asname or "workpull")
            elif isinstance(node, ast.ImportFrom):
                module, names = resolve_name("." * node.level + (node.module or ""), package), [each.name for each in node.names]
                if _LOADERS.intersection(names) or module.partition(".")[0] == "workpull" and {"*", *_SERVE}.intersection(names):
                    raise _Doubt
                self._add_import(module, names)
            elif isinstance(node, ast.Attribute) and node.attr in _SERVE:
                self._servers.add(_name(node.value))
            elif _name(node) in _LOADERS or isinstance(node, ast.Name) and node.id == "exec":
                raise _Doubt
        owners = {node.value for node in nodes if isinstance(node, ast.Attribute)}
        if any(isinstance(node, ast.Name) and node.id in aliases and node not in owners for node in nodes):  # the package is passed on
            raise _Doubt
        self._aliases |= aliases
