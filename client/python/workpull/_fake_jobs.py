"""The jobs of a FakeClient, with a producer's rules for keys and sets. client/fake_cases_test.go compares the two."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass
from typing import Any

from ._fake_checks import expiry
from ._handler import RunningJob
from ._types import Result

_UNSTARTED = ("scheduled", "waiting", "delayed")
_UNFINISHED = (*_UNSTARTED, "running")


@dataclass(eq=False)
class Stored:
    job: RunningJob
    options: dict[str, Any]
    state: str
    reason: str = ""
    result: Result | None = None
    replaced_by: str = ""
    set: int = 0  # of its tag
    reads: int | None = None  # the set of a join, once that is decided
    released: bool = False

    @property
    def key(self) -> str:
        return str(self.options.get("uniqueKey", ""))

    @property
    def is_run(self) -> bool:
        return self.key.startswith("periodic:")

    @property
    def is_due(self) -> bool:
        return self.state == "running" or self.state == "waiting" and (self.released or not self.job.after)

    @property
    def work(self) -> object:
        return self.is_run or (self.job.kind, self.options.get("group"))

    def covers(self, old: Stored) -> bool:
        """Whether this job does the work of an earlier one with its key."""
        same = (self.work, self.job.tag, self.set, self.job.after) == (old.work, old.job.tag, old.set, old.job.after)
        return self.is_run or same and expiry(old.options) <= expiry(self.options)


class FakeJobs:
    def __init__(self) -> None:
        self.by_id: dict[str, Stored] = {}
        self._by_key: defaultdict[str, list[Stored]] = defaultdict(list)
        self._by_tag: defaultdict[str, list[Stored]] = defaultdict(list)
        self._joins: list[Stored] = []
        self._latest: defaultdict[str, int] = defaultdict(int)  # each tag's last set
        self._open: set[str] = set()  # the tags whose last set is open

    def add(self, new: Stored, submitter: str) -> tuple[str | None, str | None]:
        """Return the ids of a job that the new one replaces, and of one with its key that stays."""
        tag, after, parent = new.job.tag, new.job.after, self.by_id.get(submitter)
        if tag and parent and parent.job.tag == tag and parent.state in _UNFINISHED:
            new.set = parent.set
        elif tag:
            new.set = self._latest[tag] = self._latest[tag] + (tag not in self._open)
            self._open.add(tag)
        if after in self._open or not (new.key or "runAt" in new.options):
            new.reads = self._latest[after]
        self.by_id[new.job.id] = new
        for index, name in (self._by_key, new.key), (self._by_tag, tag):
            if name:
                index[name].append(new)
        if after:
            self._joins.append(new)
        self.move(new, new.state)
        earlier = self._earlier(new)[::-1]
        return (next((old.job.id for old in earlier if old.replaced_by == new.job.id), None),
                next((old.job.id for old in earlier if old.state in _UNFINISHED), None))

    def move(self, stored: Stored, state: str) -> None:
        """Change a job's state, with the effects on other jobs."""
        stored.state = state
        for old in self._earlier(stored) if state == "confirmed" else ():
            if old.work == stored.work and (old.state in _UNSTARTED or old.state == "dead" and not old.is_run):
                old.state, old.replaced_by = "dropped", stored.job.id
        self._replace(stored.key)
        for join in self._joins:
            self._release(join)

    def close(self, tag: str) -> None:
        self._open.discard(tag)

    def members(self, tag: str, number: int | None = None) -> list[Stored]:
        return [each for each in self._by_tag[tag] if each.set == (self._latest[tag] if number is None else number)]

    def sets_read(self, tag: str, reader: str) -> set[int | None]:
        """Return the set of a named join, or else those of the running joins."""
        joins = [each for each in self._joins if each.job.after == tag]
        joins = [each for each in joins if each.job.id == reader] or [each for each in joins if each.state == "running"]
        if any(each.is_run or each.key and self._latest[tag] > 1 for each in joins):
            raise NotImplementedError("a FakeClient does not model which sets a periodic run reads, or a join with a unique key "
                                      "whose tag has had several; wanted a test in local mode")
        return {each.reads for each in joins}

    def is_ready(self, stored: Stored) -> bool:
        return stored.is_due and self._has_key(stored) and stored.state == "waiting"

    def _earlier(self, stored: Stored) -> list[Stored]:
        line = self._by_key.get(stored.key, [])
        return line[:line.index(stored)] if line else []

    def _has_key(self, stored: Stored) -> bool:
        return not (any(each.state == "running" for each in self._by_key.get(stored.key, ()))
                    or any(each.is_due and not stored.covers(each) for each in self._earlier(stored)))

    def _replace(self, key: str) -> None:
        """A job that is due is replaced only by one that is due."""
        line = [each for each in self._by_key.get(key, ()) if each.state in _UNFINISHED]
        for at, old in enumerate(line):
            new = next((each for each in line[:at:-1] if each.covers(old) and each.is_due >= old.is_due), None)
            if new and old.state != "running":
                if old.state == "delayed" and new.state == "waiting":  # only a snooze delays a job here
                    new.state = "delayed"
                old.state, old.replaced_by = "dropped", new.job.id

    def _release(self, join: Stored) -> None:
        tag = join.job.after
        if join.state != "waiting" or join.released or not self._has_key(join):
            return
        if not any(each.state in _UNFINISHED for each in self.members(tag, join.reads)):
            join.released, join.reads = True, self._latest[tag] if join.reads is None else join.reads
            if join.reads == self._latest[tag]:
                self.close(tag)
            self._replace(join.key)
