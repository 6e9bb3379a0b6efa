"""frameworks_django_test.go writes the file "database", and appends the settings of the guide."""

import json
from pathlib import Path

SECRET_KEY = "test"
INSTALLED_APPS = ["shop"]
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", **json.loads(Path("database").read_text())}}
