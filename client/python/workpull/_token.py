"""Reads bearer tokens. No error quotes a token, or a path, which may be a token in the wrong argument."""

import os
import re
import stat

_MAX_TOKEN, _MAX_FILE = 8 << 10, 64 << 10


def parse_token(source: str, text: str) -> str:
    """Return the first line that is neither empty nor a comment, or raise ValueError."""
    if not isinstance(text, str):
        raise TypeError(f"{source} must be a str, not {type(text).__name__}")
    lines = (line.strip() for line in text.removeprefix("\ufeff").split("\n"))
    token = next((line for line in lines if line and not line.startswith("#")), None)
    if not token:
        raise ValueError(f"{source} is empty; wanted a ServiceAccount token or an API key")
    if len(token) > _MAX_TOKEN or re.search("[^!-~]", token):
        raise ValueError(f'{source} is invalid; wanted at most 8 KiB of ASCII, without spaces or "Bearer", and not UTF-16')
    return token


def read_token(path: str) -> str:
    """Return the token of a file, or raise ValueError."""
    try:
        info = os.stat(path)
        if not stat.S_ISREG(info.st_mode) or info.st_size > _MAX_FILE:
            raise ValueError("the token file is invalid; wanted a regular file of at most 64 KiB")
        with open(path, "rb") as file:
            return parse_token("the token file", file.read().decode(errors="replace"))
    except OSError as error:
        raise ValueError(f"the token file cannot be read: {error.strerror}") from None
