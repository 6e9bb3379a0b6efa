# mypy: disable-error-code="import, misc"
"""The database backend of django-tasks."""

import django
from django.apps import apps
from django.core.management import call_command
from django_tasks import task

from . import handle

django.setup()
call_command("migrate", verbosity=0)


@task
def run(text: str) -> None:
    handle(text)


def submit(n: int, text: str) -> None:
    run.enqueue(text)


def held() -> object:
    return apps.get_model("django_tasks_database", "DBTaskResult").objects.count()


def work() -> None:
    call_command("db_worker", "--no-startup-delay", verbosity=0)
