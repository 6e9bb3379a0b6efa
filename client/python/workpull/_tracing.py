"""Carries a trace from a submission to the handler, if the program has imported OpenTelemetry."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module
from typing import Any

from ._handler import Dead, Failure, RunningJob, Snooze
from ._mask import without_secrets


def is_loaded() -> bool:
    return hasattr(sys.modules.get("opentelemetry.trace"), "use_span")


def _propagator() -> Any:
    """A producer passes on only the W3C's headers, whichever others the program has chosen."""
    return import_module("opentelemetry.trace.propagation.tracecontext").TraceContextTextMapPropagator()


def current_trace() -> dict[str, str]:
    """Return traceparent and tracestate of the current span, or nothing."""
    headers: dict[str, str] = {}
    if is_loaded():
        _propagator().inject(headers)
    return headers


@contextmanager
def span(job: RunningJob) -> Iterator[None]:
    """The hook that runs a job in a span of its own."""
    trace = sys.modules["opentelemetry.trace"]
    attributes = {"messaging.system": "workpull", "messaging.operation.type": "process", "messaging.message.id": job.id,
                  "workpull.attempt": job.attempt}
    with trace.get_tracer("workpull").start_as_current_span(
            f"process {job.headers.get('kind') or 'job'}", _propagator().extract(job.trace), trace.SpanKind.CONSUMER, attributes,
            record_exception=False, set_status_on_exception=False) as current:
        try:
            yield
        except BaseException as error:
            if not isinstance(error, Snooze):
                cause = isinstance(error, (Dead, Failure)) and error.__cause__ or error
                current.record_exception(without_secrets(cause))
                current.set_status(trace.Status(trace.StatusCode.ERROR, type(cause).__name__))
            raise
