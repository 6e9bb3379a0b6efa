"""Does what worker.steps describes."""

import workpull


def handle(job: workpull.RunningJob) -> bytes:
    match job.body:
        case b"fail":
            raise OSError("upstream failed:\n  connection refused")
        case b"dead":
            raise workpull.Dead("no such user")
        case b"snooze":
            raise workpull.Snooze(3600)
        case b"hold":
            job.sleep(3600)
    return f"{job.id} {job.attempt} {job.content_type} {job.headers.get('kind')} ".encode() + job.body


workpull.serve(handle)
