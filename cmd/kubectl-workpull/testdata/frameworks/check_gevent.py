"""Makes a client before gevent patches ssl, as gunicorn --preload does. Its argument is the URL of a server with HTTPS."""

import os
import sys

import workpull

client = workpull.Client(sys.argv[1], retry_for=0)


def refusal():
    try:
        client.get("a")
    except workpull.WorkpullError as error:
        return str(error)


assert "certificate is not trusted" in refusal()
if os.fork():
    sys.exit(os.waitstatus_to_exitcode(os.wait()[1]))

from gevent import monkey  # noqa: E402

monkey.patch_all()
assert "certificate is not trusted" in refusal()
