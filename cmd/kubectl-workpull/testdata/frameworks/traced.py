"""Prints its spans. It is a worker, or with a Producer's address a web server that answers one request of its own."""

import sys

from django.conf import settings
from django.http import HttpResponse
from django.test import Client
from django.urls import path
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import ConsoleSpanExporter, SimpleSpanProcessor

import workpull


def describe(span):
    parent = span.parent.span_id if span.parent else 0
    attribute = span.attributes.get
    outcome = f"{span.status.status_code.value}/{attribute('messaging.operation.name', '')}/{attribute('error.type', '')}"
    return f"span {span.context.trace_id:032x} {span.context.span_id:016x} {parent:016x} {outcome} {span.name}\n"


def work(job):
    with trace.get_tracer("shop").start_as_current_span("work"):
        pass


async def work_async(job):
    work(job)
    raise workpull.Dead("no water")


def view(request):
    with trace.get_tracer("shop").start_as_current_span("POST"), workpull.Client(sys.argv[1]) as jobs:
        jobs.submit(workpull.Job(id="one", body="", headers={"kind": "plain"}))
        jobs.submit_many([workpull.Job(id="many", body="", headers={"kind": "async"})])
    return HttpResponse()


urlpatterns = [path("", view)]
trace.set_tracer_provider(provider := TracerProvider())
provider.add_span_processor(SimpleSpanProcessor(ConsoleSpanExporter(formatter=describe)))
if sys.argv[1:]:
    settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["*"], SECRET_KEY="test")
    Client().post("/")
else:
    workpull.serve(workpull.by_kind({"plain": work, "async": work_async}))
