# mypy: disable-error-code="import, misc"
"""Gives a task the options of a job for which Django has no field."""

from __future__ import annotations

import dataclasses
from datetime import datetime, timedelta
from typing import Any

from django.tasks import Task


@dataclasses.dataclass(frozen=True, slots=True, kw_only=True)
class _WithOptions(Task):
    job_options: tuple[tuple[str, object], ...] = ()


def with_options(task: Any, *, id: str | None = None, max_attempts: int | None = None, timeout: float | timedelta | None = None,
                 start_by: datetime | timedelta | None = None, unique_key: str | None = None, tag: str | None = None,
                 after: str | None = None) -> Any:
    """Like Task.using, return a copy of a task whose jobs have these options. Other backends ignore them."""
    options = {"id": id, "max_attempts": max_attempts, "timeout": timeout, "start_by": start_by,
               "unique_key": unique_key, "tag": tag, "after": after}
    given = {name: value for name, value in options.items() if value is not None}
    fields = {field.name: getattr(task, field.name) for field in dataclasses.fields(Task)}
    return _WithOptions(**fields, job_options=tuple((options_of(task) | given).items()))


def options_of(task: Any) -> dict[str, Any]:
    return dict(task.job_options) if isinstance(task, _WithOptions) else {}
