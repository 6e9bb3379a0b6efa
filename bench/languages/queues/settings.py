"""Django's settings, for Workpull's backend, django-tasks and Celery."""

import os
from urllib.parse import unquote, urlsplit

from . import URL

SECRET_KEY = "unused"

if os.environ["BENCH_QUEUE"] == "workpull_django":
    INSTALLED_APPS = ["workpull.django"]
    TASKS = {"default": {"BACKEND": "workpull.django.Backend", "OPTIONS": {"URL": URL}}}
elif os.environ["BENCH_QUEUE"] == "django_tasks":
    INSTALLED_APPS = ["django_tasks", "django_tasks.backends.database"]
    TASKS = {"default": {"BACKEND": "django_tasks.backends.database.DatabaseBackend"}}
    url = urlsplit(URL)
    DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "HOST": url.hostname, "PORT": url.port, "NAME": url.path[1:],
                             "USER": url.username, "PASSWORD": unquote(url.password or ""), "CONN_MAX_AGE": None}}
