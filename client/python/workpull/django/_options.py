# mypy: disable-error-code="import, misc"
"""Gives a task the options of a job for which Django has no field."""

from __future__ import annotations

import dataclasses
from typing import Any

from django.tasks import Task


@dataclasses.dataclass(frozen=True, slots=True, kw_only=True)
class _WithOptions(Task):
    job_options: tuple[tuple[str, str], ...] = ()


def with_options(task: Any, *, unique_key: str | None = None, tag: str | None = None, after: str | None = None) -> Any:
    """Like Task.using, return a copy of a task whose jobs have these options. Other backends ignore them."""
    given = {name: value for name, value in {"unique_key": unique_key, "tag": tag, "after": after}.items() if value is not None}
    fields = {field.name: getattr(task, field.name) for field in dataclasses.fields(Task)}
    return _WithOptions(**fields, job_options=tuple((options_of(task) | given).items()))


def options_of(task: Any) -> dict[str, Any]:
    return dict(task.job_options) if isinstance(task, _WithOptions) else {}
