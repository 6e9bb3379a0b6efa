"""A task has moved from here. The worker does not import this module at its start."""

from .tasks import add as total  # noqa: F401
