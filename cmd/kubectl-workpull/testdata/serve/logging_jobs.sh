#!/bin/sh
# The handler of job_logs_test.go. logging_jobs.py and logging_jobs.mjs do the same.
other=$(cat)
echo "$WORKPULL_JOB_ID of ${WORKPULL_JOB_SUBMITTED:+$WORKPULL_JOB_GROUP} opens postgres://app:hunter2@db/shop" >&2
touch "$WORKPULL_JOB_ID"
until [ -e "$other" ]; do sleep 0.01; done
echo "$WORKPULL_JOB_ID ends" >&2
if [ "$WORKPULL_JOB_ID" = crash ]; then kill -KILL $$; fi
exit 1
