# mypy: disable-error-code="import, misc"
"""The app, which only provides the management command."""

from django.apps import AppConfig


class WorkpullConfig(AppConfig):
    name = "workpull.django"
    label = "workpull"
