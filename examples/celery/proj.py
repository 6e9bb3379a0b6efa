# mypy: disable-error-code="import, misc"
"""An ordinary Celery application. `python3 proj.py 40` publishes forty chains of two tasks."""

import sys
import time

from celery import Celery
from celery.schedules import crontab
from celery.utils.log import get_task_logger

app = Celery("proj")
app.conf.update(
    broker_url="workpull://app",
    broker_transport="workpull.celery:Transport",
    beat_scheduler="workpull.celery:Scheduler",
    beat_schedule={"nightly": {"task": "proj.render", "schedule": crontab(hour=2, minute=0), "args": [0]}},
)
log = get_task_logger(__name__)


@app.task(name="proj.render", time_limit=60)
def render(customer: int) -> str:
    log.warning("rendering report %d", customer)
    time.sleep(3)
    return f"report {customer}"


@app.task(name="proj.mail", queue="mails", autoretry_for=(OSError,), retry_backoff=True)
def mail(report: str) -> None:
    log.warning("mailing %s", report)


if __name__ == "__main__":
    for number in range(1, int(sys.argv[1]) + 1):
        (render.s(number) | mail.s()).delay()
