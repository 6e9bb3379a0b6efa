"""The settings of a run, and the work of a job. ../load.go describes the variables.

Each other module drives one job queue, with those of these functions that its rows need:

    submit(n, text), submit_async(n, text)  submit job number n
    submit_many(first, texts)               submits jobs with the numbers from first on
    call(n, text)                           submits a job, and returns its result
    held()                                  returns the number of jobs that have arrived and are not replaced
    work()                                  runs a worker
"""

import os
import time
from collections.abc import Sized

URL, DIR, HANDLER, OPTION = (os.environ["BENCH_" + name] for name in ("URL", "DIR", "HANDLER", "OPTION"))
SLOTS = int(os.environ["BENCH_SLOTS"])
LANES = os.environ["BENCH_LANES"].split() or ["default"]

_runs = os.open(DIR + "/runs", os.O_WRONLY | os.O_APPEND)


def lane(n: int) -> str:
    return LANES[n % len(LANES)]


def handle(text: str) -> str | None:
    """Append a byte to the file runs, whose size thus counts the jobs of all processes."""
    if HANDLER == "exec":
        import subprocess
        subprocess.run(["sh", "-c", os.environ["BENCH_SCRIPT"]], input=text.encode(), check=True)
        return None
    if HANDLER == "slow":
        time.sleep(0.01)
    os.write(_runs, b".")
    return text if HANDLER == "echo" else None


BATCH_SIZE = 256


def handle_batch(jobs: Sized) -> None:
    """Take 20 ms without the processor, as a model on a GPU does."""
    time.sleep(0.02)
    os.write(_runs, b"." * len(jobs))
