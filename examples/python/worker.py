"""Greets the name in each job, such as {"name": "Ann", "seconds": 20}."""

import workpull


def greet(job: workpull.RunningJob) -> dict[str, str]:
    print(f"job {job.id} attempt {job.attempt} started")
    body = job.json()
    if not isinstance(body, dict) or "name" not in body:
        raise workpull.Dead("the job has no name")
    job.sleep(body.get("seconds", 0))  # stands in for real work
    print(f"Hello, {body['name']}!")
    print(f"job {job.id} attempt {job.attempt} done")
    return {"greeting": f"Hello, {body['name']}!"}


if __name__ == "__main__":
    workpull.serve(greet)
