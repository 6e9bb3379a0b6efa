#!/bin/sh
# A worker that greets the name in each job. It runs once for each job, and its exit code decides what happens to the job.
#
# The body is a name as plain text. Two headers are optional:
#   Workpull-Header-Seconds      how long the job takes
#   Workpull-Header-Not-Before   the earliest start, in seconds since 1970
# If the variable GUEST_BOOK names a file, each greeting is also added to it.
set -eu

# Only stderr reaches the log, where each line gets the job's id. printf, unlike echo, leaves backslashes and a leading dash alone.
log() { printf '%s\n' "$1" >&2; }

# quit CODE REASON: the end of stderr becomes the reason of a failed or dead job.
quit() { log "$2"; exit "$1"; }

# Shells cannot compare numbers of any length, so this allows 10 digits.
is_number() { case $1 in '' | *[!0-9]* | ???????????*) return 1 ;; esac; }

# SIGTERM comes when the job is canceled, or when a drain has run out of time. The running command gets it too.
trap 'quit 143 "cancelled"' TERM
log "started"

# read fails if the line has no line break, but it has set the variable by then.
IFS= read -r name || true
name=${name%"$(printf '\r')"}
seconds=${WORKPULL_JOB_HEADER_SECONDS:-0}
not_before=${WORKPULL_JOB_HEADER_NOT_BEFORE:-0}

# 65: the job can never succeed. It is dead at once.
[ -n "$name" ] || quit 65 "the job has no name"
{ is_number "$seconds" && [ "$seconds" -le 86400 ]; } || quit 65 "Seconds must be a whole number from 0 to 86400"
is_number "$not_before" || quit 65 "Not-Before must be a whole number of seconds since 1970"

# 75: not now. The job runs again later, and no attempt is spent.
if [ "$not_before" -gt 0 ]; then
  now=$(date +%s)
  [ "$now" -ge "$not_before" ] || quit 75 "snoozed"
fi

[ "$seconds" -eq 0 ] || sleep "$seconds" # stands in for real work
greeting="Hello, $name!"

if [ -n "${GUEST_BOOK:-}" ]; then
  # A job can run twice. The id in the entry shows that an earlier run has written it.
  entry="$WORKPULL_JOB_ID: $greeting"
  if ! printf '%s\n' "$entry" | grep -qsxF -f - -- "$GUEST_BOOK"; then
    # 1, or any other code: the attempt has failed. The job is tried again after a pause.
    printf '%s\n' "$entry" >>"$GUEST_BOOK" || quit 1 "cannot write to the guest book"
  fi
fi

printf '%s\n' "$greeting" # stdout is the job's result
log "$greeting"
log "done"
