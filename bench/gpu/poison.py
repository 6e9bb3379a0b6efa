"""Sends one poisonous job among good ones to worker.py, with default settings, and prints when each sort has ended.

It needs a GPU, PyTorch, and kubectl-workpull in the PATH. Run it as `PYTHONPATH=$PWD/client/python python3 bench/gpu/poison.py`.
"""

import shutil
import signal
import subprocess
import tempfile
import time
from pathlib import Path

from workpull import Client, Job

GOOD = 1000

with tempfile.TemporaryDirectory() as folder:
    shutil.copytree(Path(__file__).parent, folder, dirs_exist_ok=True)
    with subprocess.Popen(["kubectl-workpull", "dev", "-f", "app.yaml", "--", "python3", "worker.py"], cwd=folder) as local_mode:
        try:
            client = Client("http://127.0.0.1:8080")
            client.result(client.submit(Job(json=[1] * 64)).id, timeout=180)
            began, ended = time.monotonic(), set()
            client.submit_many(Job(json=[10**6 if n == GOOD // 2 else n] * 64, id=str(n)) for n in range(GOOD + 1))
            while len(ended) < 2 and time.monotonic() - began < 400:
                counts = client.status()
                for what, over in ("the good jobs are done", counts["confirmed"] > GOOD), ("the poison is dead", counts["dead"] > 0):
                    if over and what not in ended:
                        ended.add(what)
                        print(f"RESULT after {time.monotonic() - began:.0f} s, {what}", flush=True)
                time.sleep(1)
            print("RESULT", client.count(), client.get(str(GOOD // 2)).get("reason"), flush=True)
        finally:
            local_mode.send_signal(signal.SIGINT)
