# mypy: disable-error-code="import"
"""Finds tasks by their paths. A path from a job never calls or imports anything that is not declared as a task."""

from __future__ import annotations

import ast
import functools
import sys
from contextlib import suppress
from importlib import import_module
from importlib.machinery import PathFinder
from pathlib import Path
from typing import Any

from django.tasks import Task
from django.utils.module_loading import autodiscover_modules

from .._spawning import outside_job

known: dict[str, Any] = {}  # the tasks that this process has declared for Workpull, by their paths


def note(task: Any) -> None:
    """The first of a path is the declaration. The others come from Task.using."""
    known.setdefault(task.module_path, task)


@functools.cache
def discover() -> None:
    """Import the module tasks of each installed app."""
    autodiscover_modules("tasks")


def find(path: str) -> Any:
    """Return the task of a path, or None."""
    if task := known.get(path):
        return task
    module, _, name = path.rpartition(".")
    if _declares(module, name):  # a view may import its task only when it is called
        outside_job(import_module, module)
    task = known.get(path) or getattr(sys.modules.get(module), "__dict__", {}).get(name)  # it may be declared for another backend
    return task if isinstance(task, Task) and task.module_path == path else None


def _declares(module: str, name: str) -> bool:
    """Tell from the source whether a module has a function of this name, with a decorator that is called like `task`."""
    folders, spec = None, None
    for part in module.split("."):
        if not part.isidentifier() or not (spec := PathFinder.find_spec(part, folders)):
            return False
        folders = list(spec.submodule_search_locations or ())
    with suppress(OSError, SyntaxError, ValueError):
        tree = ast.parse(Path(spec and spec.origin or "").read_bytes())
        functions = (each for each in tree.body if isinstance(each, (ast.FunctionDef, ast.AsyncFunctionDef)) and each.name == name)
        decorators = (each.func if isinstance(each, ast.Call) else each for function in functions for each in function.decorator_list)
        return any(ast.unparse(each).endswith("task") for each in decorators)
    return False
