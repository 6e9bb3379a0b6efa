"""Greets the name in each job, such as {"name": "Ann", "seconds": 20}."""

import math

import workpull


def greet(job: workpull.RunningJob) -> dict[str, str]:
    print(f"job {job.id} attempt {job.attempt} started")
    body = job.json()
    if not isinstance(body, dict) or "name" not in body:
        raise workpull.Dead("the job has no name")
    seconds = body.get("seconds", 0)
    for second in range(math.ceil(seconds)):
        job.set_progress(second / seconds, f"thinking of a greeting for {body['name']}")
        job.sleep(min(1, seconds - second))  # stands in for real work
    print(f"Hello, {body['name']}!")
    print(f"job {job.id} attempt {job.attempt} done")
    return {"greeting": f"Hello, {body['name']}!"}


if __name__ == "__main__":
    workpull.serve(greet)
