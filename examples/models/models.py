"""An HTTP handler that stands in for a model on a GPU. It needs Python 3.9 or later, and no packages.

Its argument is tag, embed or summarize. A job's body is a text, and its result is JSON. The results are really computed,
but by a few lines of counting. No GPU is used: two pauses take the place of loading a model and of running it.
"""

import json
import math
import os
import re
import signal
import sys
import time
import zlib
from collections import Counter
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

LOAD_SECONDS = float(os.environ.get("LOAD_SECONDS", "3"))
JOB_SECONDS = float(os.environ.get("JOB_SECONDS", "1"))
DIMENSIONS = 8


def words(text: str) -> list[str]:
    """Returns the words of four or more letters, in lower case."""
    return re.findall(r"[^\W\d_]{4,}", text.lower())


def tag(text: str) -> object:
    """Returns the three most frequent words."""
    return {"tags": [word for word, _ in Counter(words(text)).most_common(3)]}


def embed(text: str) -> object:
    """Returns the counts of the hashed words as a vector of length 1, or zeros for a text without words."""
    counts = Counter(zlib.crc32(word.encode()) % DIMENSIONS for word in words(text))
    length = math.hypot(*counts.values()) or 1
    return {"vector": [round(counts[i] / length, 3) for i in range(DIMENSIONS)]}


def summarize(text: str) -> object:
    """Returns the sentence whose words are the most frequent in the text."""
    counts = Counter(words(text))
    sentences = re.split(r"(?<=[.!?])\s+", text.strip())
    return {"summary": max(sentences, key=lambda sentence: sum(counts[word] for word in set(words(sentence))))}


MODELS = {"tag": tag, "embed": embed, "summarize": summarize}


def serve(model: Callable[[str], object]) -> None:
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", "0")))
            try:
                text = body.decode()
            except UnicodeDecodeError:
                self.answer(422, {"error": "the body is not UTF-8"})  # 422 makes the job dead at once
                return
            time.sleep(JOB_SECONDS)
            self.answer(200, model(text))

        def answer(self, status: int, value: object) -> None:
            body = json.dumps(value).encode()
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_request(self, code: object = "-", size: object = "-") -> None:
            """Logs nothing, because a line for each job would bury those about scaling."""

    ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1] not in MODELS:
        sys.exit("usage: models.py " + "|".join(MODELS))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # It comes after the last job has ended.
    time.sleep(LOAD_SECONDS)  # The worker gets no job until it listens.
    print("loaded the model", sys.argv[1], flush=True)
    serve(MODELS[sys.argv[1]])
