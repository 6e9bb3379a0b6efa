"""Tests that the errors of a handler show no secret. CASES names the file of cases that all languages share."""

import io
import json
import logging
import os
import subprocess
import unittest
from pathlib import Path

from workpull import Dead, Job, RunningJob, testing

CASES = json.loads(Path(os.environ["CASES"]).read_bytes())
os.environ.update(CASES["environment"])


def run(error: BaseException) -> tuple[str, str]:
    """Return the reason and the log."""
    def handle(_: RunningJob) -> None:
        raise error

    logging.basicConfig(stream=(log := io.StringIO()), force=True)
    return testing.run(handle, Job(body="")).reason, log.getvalue()


class Unprintable(Exception):
    def __str__(self) -> str:
        raise ValueError


class MaskTest(unittest.TestCase):
    def test_the_shared_cases(self) -> None:
        for text, want in CASES["masked"] + [(text, text) for text in CASES["unchanged"]]:
            self.assertEqual(run(Dead(text))[0], want)

    def test_a_traceback_keeps_its_classes_and_lines(self) -> None:
        error = Unprintable()
        error.__cause__ = subprocess.CalledProcessError(2, ["psql", "postgres://shop:hunter@db/shop", "from-a-Secret"])
        reason, log = run(error)
        for text in reason, log:
            self.assertRegex(text, r"CalledProcessError: Command '?\['psql', 'postgres://shop:\*\*\*@db/shop', '\*\*\*'\]'? returned")
            self.assertNotRegex(text, "hunter|from-a-Secret")
        self.assertRegex(log, "(?s)subprocess.CalledProcessError.*direct cause.*in handle\n +raise error.*Unprintable")

    def test_an_error_without_a_secret_is_logged_itself(self) -> None:
        with self.assertLogs("workpull") as logs:
            run(error := OSError("no water"))
        self.assertIs(logs.records[0].exc_info and logs.records[0].exc_info[1], error)


unittest.main()
