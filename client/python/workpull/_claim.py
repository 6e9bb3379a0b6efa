"""Tells the agent that the program uses serve, so that no other server on PORT, such as one for health checks, gets its jobs.

That cannot wait for the call of serve, because programs connect and load before it. An import of the package is not enough either,
because a plain HTTP handler imports it for its Client. So the source of the importing modules decides.
"""

from __future__ import annotations

import os
import sys
from contextlib import suppress
from types import FrameType

_NAMES = "serve", "serve_async"


def make() -> bool:
    """Create the agent's file, and return whether it exists. Without it, the agent posts jobs to PORT."""
    if path := os.environ.get("WORKPULL_SERVE_FILE", ""):
        with suppress(OSError):
            os.makedirs(os.path.dirname(path), 0o700, exist_ok=True)
            open(path, "ab").close()
    return os.path.exists(path)


def make_if_serve_is_used() -> None:
    path = os.environ.get("WORKPULL_SERVE_FILE")
    if path and not os.path.exists(path) and ("workpull_worker" in sys.argv[1:2] or any(map(_names_serve, _running_sources()))):
        make()


def _running_sources() -> list[str]:
    """Return the source of the main module, and of each module on the stack."""
    import linecache

    main = vars(sys.modules.get("__main__", sys))
    modules = {main.get("__file__") or "": main}
    frame: FrameType | None = sys._getframe()
    while frame:
        modules[frame.f_code.co_filename] = frame.f_globals
        frame = frame.f_back
    return ["".join(linecache.getlines(path, names)) for path, names in modules.items() if names.get("__package__") != __package__]


def _names_serve(source: str) -> bool:
    """Return whether a module has `from workpull import serve` or `workpull.serve`. Other packages have a serve too."""
    if "workpull" not in source or "serve" not in source:
        return False
    import ast

    try:
        nodes = list(ast.walk(ast.parse(source)))
    except (SyntaxError, ValueError):  # the code was compiled from a template
        return False
    aliases = {each.asname or each.name for node in nodes if isinstance(node, ast.Import) for each in node.names if each.name == "workpull"}
    return any(isinstance(node, ast.ImportFrom) and node.module == "workpull" and any(each.name in _NAMES for each in node.names)
               or isinstance(node, ast.Attribute) and node.attr in _NAMES and getattr(node.value, "id", "") in {"workpull", *aliases}
               for node in nodes)
