"""Keeps the end of each running task's log in memory that the pool's processes share. It outlasts a process that is killed."""

from __future__ import annotations

import mmap
import struct

_HEAD = struct.Struct("QQ")  # the number of the run that has the slot, and the length of its text
_SIZE = 32 << 10  # of a slot; half of that is far more than the history keeps, so that a secret is whole when it is masked
_KEPT = (_SIZE - _HEAD.size) // 2


class Logs:
    """It must be made before the pool forks."""

    def __init__(self, slots: int) -> None:
        self._memory = mmap.mmap(-1, slots * _SIZE)

    def begin(self, slot: int, run: int) -> None:
        _HEAD.pack_into(self._memory, slot * _SIZE, run, 0)

    def write(self, slot: int, run: int, line: str) -> None:
        """A process that is being killed may write after its run has left the slot."""
        owner, length = _HEAD.unpack_from(self._memory, slot * _SIZE)
        if owner != run:
            return
        text, start = (line + "\n").encode(errors="backslashreplace")[-_KEPT:], slot * _SIZE + _HEAD.size
        if length + len(text) > 2 * _KEPT:
            self._memory.move(start, start + length - _KEPT, _KEPT)
            length = _KEPT
        self._memory[start + length:start + length + len(text)] = text
        struct.pack_into("Q", self._memory, start - 8, length + len(text))

    def read(self, slot: int) -> str:
        start = slot * _SIZE + _HEAD.size
        return self._memory[start:start + _HEAD.unpack_from(self._memory, slot * _SIZE)[1]].decode(errors="replace").rstrip("\n")
