"""Carries a trace from a submission to the handler, if the program has imported OpenTelemetry."""

import sys
from importlib import import_module
from typing import Any


def is_loaded() -> bool:
    return hasattr(sys.modules.get("opentelemetry.trace"), "use_span")


def propagator() -> Any:
    """A producer passes on only the W3C's headers, whichever others the program has chosen."""
    return import_module("opentelemetry.trace.propagation.tracecontext").TraceContextTextMapPropagator()


def current_trace() -> dict[str, str]:
    """Return traceparent and tracestate of the current span, or nothing."""
    headers: dict[str, str] = {}
    if is_loaded():
        propagator().inject(headers)
    return headers
