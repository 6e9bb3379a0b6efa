"""Continues a submission's trace in the handler."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager

from ._handler import Dead, Failure, RunningJob, Snooze
from ._mask import without_secrets
from ._tracing import propagator


@contextmanager
def span(job: RunningJob) -> Iterator[None]:
    """The hook that runs a job in a span of its own."""
    trace = sys.modules["opentelemetry.trace"]
    attributes = {"messaging.system": "workpull", "messaging.operation.name": "process", "messaging.operation.type": "process",
                  "messaging.message.id": job.id, "workpull.attempt": job.attempt}
    with trace.get_tracer("workpull").start_as_current_span(
            f"process {job.headers.get('kind') or 'job'}", propagator().extract(job.trace), trace.SpanKind.CONSUMER, attributes,
            record_exception=False, set_status_on_exception=False) as current:
        try:
            yield
        except BaseException as error:
            if not isinstance(error, Snooze):
                cause = isinstance(error, (Dead, Failure)) and error.__cause__ or error
                current.record_exception(without_secrets(cause))
                current.set_attribute("error.type", type(cause).__name__)
                current.set_status(trace.Status(trace.StatusCode.ERROR, type(cause).__name__))
            raise
