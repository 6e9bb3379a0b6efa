"""Finds and ends the processes that a job has started, and theirs."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from contextlib import suppress
from typing import NamedTuple

MARK = "STARTED_BY_WORKPULL_JOB"  # a variable, by which a process is still known after its parent has ended
HAS_PROC = sys.platform == "linux"
_KILL_AFTER = 5  # seconds from SIGTERM to SIGKILL


class _Process(NamedTuple):
    parent: int
    start: str  # tells the processes of one id apart


class Family:
    """Some processes and their descendants. Any thread may call add."""

    def __init__(self) -> None:
        self.mark = os.urandom(8).hex()
        self._known: dict[int, str | None] = {}  # the start of each process; None stands for any child of this process
        self._terminated: set[int] = set()
        self._kill_at = 0.0

    def add(self, pid: int) -> None:
        if not HAS_PROC:
            self._known[pid] = None
        elif process := _read(pid):
            self._known[pid] = process.start

    def find(self) -> list[int]:
        """Return the running members, parents first. They are remembered, because their parents may end before them."""
        table, mark = _table(), f"{MARK}={self.mark}\0".encode()
        children: dict[int, list[int]] = {}
        found = []
        for pid, (parent, start) in table.items():
            children.setdefault(parent, []).append(pid)
            known = self._known.get(pid, "")
            if known == start or known is None and parent == os.getpid() or HAS_PROC and mark in _file(pid, "environ"):
                found.append(pid)
        members = set(found)
        for pid in found:  # the list grows
            self._known[pid] = table[pid].start
            found.extend(child for child in children.get(pid, ()) if child not in members)
        return sorted(found, key=lambda pid: (len(table[pid].start), table[pid].start, pid))

    def end(self) -> list[str]:
        """Send SIGTERM, and SIGKILL in a later call. Return the ids and names of the members that were still running."""
        found = self.find()
        names = [f"{pid} {os.fsdecode(_file(pid, 'comm'))}".strip() for pid in found]
        if found and not self._kill_at:
            self._kill_at = time.monotonic() + _KILL_AFTER
        for pid in found:
            with suppress(ProcessLookupError, PermissionError):
                if time.monotonic() >= self._kill_at:
                    os.kill(pid, signal.SIGKILL)
                elif pid not in self._terminated:
                    self._terminated.add(pid)
                    os.kill(pid, signal.SIGTERM)
        return names


def _file(pid: int, name: str) -> bytes:
    try:
        with open(f"/proc/{pid}/{name}", "rb") as file:
            return file.read()
    except OSError:
        return b""


def _read(pid: int) -> _Process | None:
    """Describe a process on Linux, unless it has ended. A zombie with several threads is still running."""
    fields = _file(pid, "stat").rpartition(b")")[2].split()
    return _Process(int(fields[1]), fields[19].decode()) if fields and (fields[0] != b"Z" or int(fields[17]) > 1) else None


def _table() -> dict[int, _Process]:
    if HAS_PROC:
        return {int(name): process for name in os.listdir("/proc") if name.isdecimal() and (process := _read(int(name)))}
    lines = subprocess.run(["ps", "-A", "-o", "pid=,ppid=,stat=,lstart="], capture_output=True, text=True).stdout.splitlines()
    rows = (line.split(None, 3) for line in lines)
    return {int(pid): _Process(int(parent), start) for pid, parent, state, start in rows if not state.startswith("Z")}
