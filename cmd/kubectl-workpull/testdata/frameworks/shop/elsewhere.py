"""The worker does not import this module at its start."""

from django.tasks import task


@task
def greet():
    return "hello"
