"""Tells the agent that the program uses serve, so that no other server on PORT, such as one for health checks, gets its jobs.

That cannot wait for the call of serve, because programs connect and load before it. So the import of the package claims the jobs,
unless the program is evidently a plain HTTP handler. A wrong claim stops the jobs visibly, and a missing one loses them.
"""

from __future__ import annotations

import os
from contextlib import suppress


def make(certain: bool = True) -> bool:
    """Create the agent's file, and return whether it exists. An empty one counts only if the pool's path is /."""
    if path := os.environ.get("WORKPULL_SERVE_FILE", ""):
        with suppress(OSError):
            os.makedirs(os.path.dirname(path), 0o700, exist_ok=True)
            with open(path, "a") as file:
                file.write("serve" if certain and not file.tell() else "")
    return os.path.exists(path)


def make_unless_plain() -> None:
    path = os.environ.get("WORKPULL_SERVE_FILE")
    if path and not os.path.exists(path):
        from ._source import is_plain

        if not is_plain():
            make(certain=False)
