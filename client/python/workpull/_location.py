"""Finds the line of the application at which an exception has happened."""

import os
import re
import traceback

_STANDARD, _OWN = (os.path.dirname(path) + os.sep for path in (traceback.__file__, __file__))
_INSTALLED = re.compile(r".*[/\\](?:site|dist)-packages[/\\]([^/\\]+)")


def of(error: BaseException) -> str:
    """Return the innermost line in the application, as in "tasks.py:7". Without one, return the line that raised the exception.

    The application is the code that is not installed. If there is none, it is the outermost installed package.
    """
    places = [(frame.f_code.co_filename, line) for frame, line in traceback.walk_tb(error.__traceback__)]
    packages = [package for path, _ in places if (package := _package(path)) is not None]
    if packages:
        application = "" if "" in packages else packages[0]
        places = [(path, line) for path, line in places if _package(path) == application]
    return f"{os.path.basename(places[-1][0])}:{places[-1][1]}" if places else ""


def _package(path: str) -> str | None:
    """Return the installed package of a file, or "" if it is not installed. Python's own code, generated code and ours have None."""
    if path.startswith((_OWN, "<")):
        return None
    if installed := _INSTALLED.match(path):  # that folder can be inside the standard library's
        return installed[1]
    return None if path.startswith(_STANDARD) else ""
