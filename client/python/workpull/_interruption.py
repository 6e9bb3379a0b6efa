"""Decides where Canceled may be raised in a plain handler. At a wrong place, it would harm the jobs that follow."""

from __future__ import annotations

import ast
import functools
import linecache
from collections.abc import Iterator
from types import CodeType, FrameType
from typing import NamedTuple

_CLEANING = ("__del__", "__exit__", "release", "_start_process")
_TAKING = ("__enter__", "acquire")
_LOCKING_MODULES = ("concurrent", "logging", "queue", "threading")


def may_interrupt(frame: FrameType | None, caller: CodeType, spare_taking: bool) -> bool:
    """Report whether the handler that caller has called can take an exception at this frame.

    It cannot while it cleans up or imports. With spare_taking, it also cannot while it takes something that it would
    give back, such as a lock. In a thread that is the likeliest place, because the exception follows a blocking call.
    """
    stack = []
    while frame and frame.f_code is not caller:
        stack.append(frame)
        frame = frame.f_back
    for each in stack:
        name = each.f_code.co_name
        if name in _CLEANING or spare_taking and name in _TAKING or each.f_code.co_filename.startswith("<frozen importlib"):
            return False
        if each.f_globals is globals():  # a second signal has interrupted this function
            return False
    for top in stack[:1]:
        module = str(top.f_globals.get("__name__")).partition(".")[0]
        if module == "asyncio":  # its loop would only log the exception
            return False
        if spare_taking and module in _LOCKING_MODULES and top.f_code.co_name != "wait":
            return False
    for each in stack:
        lines = _lines_of(each.f_code.co_filename)
        if each.f_lineno in lines.cleaning or spare_taking and each.f_lineno in lines.taking:
            return False
    return True


class _Lines(NamedTuple):
    cleaning: set[int]  # a `finally`, and an `except` that ends with `raise`
    taking: set[int]  # the head of a `with`, and of the statement before a `try` with `finally`


@functools.lru_cache(maxsize=1024)
def _lines_of(filename: str) -> _Lines:
    """Read the source, because the bytecode does not mark a `finally`."""
    lines = _Lines(set(), set())
    try:
        tree = ast.parse("".join(linecache.getlines(filename)))
    except Exception:
        return lines
    for node in ast.walk(tree):
        if isinstance(node, ast.ExceptHandler) and isinstance(node.body[-1], ast.Raise):
            lines.cleaning.update(_span(node))
        if isinstance(node, ast.With):
            lines.taking.update(_head(node))
        for block in _blocks(node):
            for i, statement in enumerate(block):
                for cleanup in getattr(statement, "finalbody", ()):
                    lines.cleaning.update(_span(cleanup))
                    lines.taking.update(_head(block[i - 1]) if i else ())
    return lines


def _blocks(node: ast.AST) -> Iterator[list[ast.stmt]]:
    return (block for name in ("body", "orelse", "finalbody") if isinstance(block := getattr(node, name, None), list))


def _span(node: ast.stmt | ast.ExceptHandler) -> range:
    return range(node.lineno, (node.end_lineno or node.lineno) + 1)


def _head(statement: ast.stmt) -> range:
    body = next(_blocks(statement), None)
    return range(statement.lineno, max(body[0].lineno, statement.lineno + 1)) if body else _span(statement)
