"""A backend for django.tasks, and the management command that runs its tasks. docs/guides/django.md is the guide."""

from ._backend import Backend

__all__ = ["Backend"]
