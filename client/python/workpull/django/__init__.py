"""A backend for django.tasks, and the management command that runs its tasks. docs/guides/django.md is the guide."""

from ._backend import Backend
from ._options import with_options

__all__ = ["Backend", "with_options"]
