"""The worker does not import this module at its start."""

from django import tasks as background

urgent = background.task(priority=10)


@urgent
def greet():
    return "hello"
