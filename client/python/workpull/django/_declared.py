# mypy: disable-error-code="import"
"""Finds tasks by their paths. A path from a job never calls or imports anything that is not declared as a task."""

from __future__ import annotations

import ast
import functools
import sys
from collections.abc import Iterator
from contextlib import suppress
from importlib import import_module, util
from importlib.machinery import ModuleSpec, PathFinder
from pathlib import Path
from types import ModuleType
from typing import Any

from django import tasks
from django.tasks.exceptions import InvalidTask
from django.utils.module_loading import autodiscover_modules

from .._spawning import outside_job

known: dict[str, list[Any]] = {}  # the tasks that this process has declared for Workpull, by their paths, one for each function


def note(task: Any) -> None:
    """The first task of a function is its declaration. The others come from Task.using."""
    declared = known.setdefault(task.module_path, [])
    if all(each.func is not task.func for each in declared):
        declared.append(task)


@functools.cache
def discover() -> None:
    """Import the module tasks of each installed app."""
    autodiscover_modules("tasks")


def find(path: str) -> Any:
    """Return the task of a path, or raise InvalidTask."""
    module, _, name = path.rpartition(".")
    if path not in known and module not in sys.modules and _declares(module, name):  # a view may import its task only when it is called
        outside_job(import_module, module)
    named = getattr(sys.modules.get(module), "__dict__", {}).get(name)
    if isinstance(named, tasks.Task) and named.module_path == path:  # it may be declared for another backend, or for the second time
        return named
    if len(declared := known.get(path, [])) == 1:
        return declared[0]
    if not declared and isinstance(named, tasks.Task):  # it has moved, and its old module imports it
        return named
    raise ambiguous(path) if declared else InvalidTask(
        f"{path!r:.200} is not declared as a task in this worker; wanted a function with @task, in a module that an app's tasks.py imports")


def paths() -> Iterator[str]:
    """Yield the paths of the tasks, and then the other names under which loaded modules have them. Those are slower to find."""
    yield from list(known)
    for module_name, module in sys.modules.copy().items():
        for name, value in vars(module).copy().items() if type(module) is ModuleType else ():
            if issubclass(type(value), tasks.Task):  # isinstance would evaluate a lazy object
                yield f"{module_name}.{name}"


def ambiguous(path: str) -> Any:
    return InvalidTask(f"tasks of different functions have the path {path!r}; wanted a name of its own for each function")


def _declares(module: str, name: str) -> bool:
    """Tell from its source whether a module passes a function of this name to Django's `task`, or imports a task under this name."""
    with suppress(ImportError, OSError, RecursionError, SyntaxError, ValueError):
        if spec := _spec_of(module):
            nodes = list(ast.walk(ast.parse(Path(spec.origin or "").read_bytes())))
            imported = _imported(nodes, spec.parent)
            sources = ((util.resolve_name("." * node.level + (node.module or ""), spec.parent), each.name)
                       for node in nodes if isinstance(node, ast.ImportFrom) for each in node.names if (each.asname or each.name) == name)
            return (any(_evaluate(each, imported) is tasks.task for node in nodes for each in _applied_to(name, node))
                    or isinstance(imported.get(name), tasks.Task) or any(_declares(*each) for each in sources))
    return False


def _spec_of(module: str) -> ModuleSpec | None:
    """Unlike find_spec, it imports no parent."""
    first, *rest = parts = module.split(".")
    spec = util.find_spec(first) if all(part.isidentifier() for part in parts) else None
    for part in rest:
        found = spec and PathFinder.find_spec(part, list(spec.submodule_search_locations or ()))
        if spec and found:
            found.name = f"{spec.name}.{part}"
        spec = found
    return spec


def _applied_to(name: str, node: ast.AST) -> list[ast.expr]:
    """Return the decorators if the node defines a function of this name, or the callee if it passes that function on."""
    if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)) and node.name == name:
        return node.decorator_list
    return [node.func] if isinstance(node, ast.Call) and [ast.unparse(each) for each in node.args] == [name] else []


def _imported(nodes: list[ast.AST], package: str | None) -> dict[str, object]:
    """Return what a module's names stand for, as far as they come from modules that are loaded."""
    names: dict[str, object] = {}
    for node in nodes:
        if isinstance(node, ast.Import):
            names |= {each.asname or each.name.partition(".")[0]: sys.modules.get(each.name if each.asname else each.name.partition(".")[0])
                      for each in node.names}
        elif isinstance(node, ast.ImportFrom):
            source = sys.modules.get(util.resolve_name("." * node.level + (node.module or ""), package))
            names |= {each.asname or each.name: _member(source, each.name) for each in node.names}
        elif isinstance(node, ast.Assign) and _evaluate(node.value, names) is tasks.task:
            names |= {ast.unparse(each): tasks.task for each in node.targets}
    return names


def _evaluate(node: ast.expr, names: dict[str, object]) -> object:
    """Return what a dotted name stands for. A call, as in task(priority=1), stands for its callee."""
    if isinstance(node, ast.Call):
        return _evaluate(node.func, names)
    if isinstance(node, ast.Attribute):
        return _member(_evaluate(node.value, names), node.attr)
    return names.get(node.id) if isinstance(node, ast.Name) else None


def _member(module: object, name: str) -> object:
    return vars(module).get(name) if isinstance(module, ModuleType) else None
