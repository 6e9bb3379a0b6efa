"""Lets Celery use a Producer as its broker. docs/guides/celery.md is the guide."""

from ._beat import Scheduler
from ._transport import Transport

__all__ = ["Scheduler", "Transport"]
