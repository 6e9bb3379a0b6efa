"""Hides the secrets in errors. The Go package internal/mask explains the rules, and has the cases that test them."""

from __future__ import annotations

import functools
import logging
import os
import re

_SHORTEST = 6  # characters of a known secret
_MAX_CAUSES = 10

_NAME = (r"(?:password|passwd|passphrase|pwd|[_-]pass|secret|token|authorization|cookie"
         r"|(?:api|access|account|auth|private|secret|subscription)[_-]?key)")
_PASSWORD = "(?:password|passwd|passphrase|pwd)"
_STRONG_NAME = f"(?:{_PASSWORD}|secret|(?:api|access|auth|private|secret)[_-]?(?:key|token))"
_NEXT_LINE = r":(?: [|>]-?)?[ \t]{0,20}\r?\n[ \t]{1,20}"
_LETTER = r"""[^\s"'\\.,;:=*()<\[\]{}]"""
_MORE_WORDS = "(?: " + _LETTER + "{1,30}){1,11}"
_PHRASE_END = r"""\.?(?:[\r\n,;)\]}"']|$)"""
_PROSE = ("(?:a|an|the|is|are|was|has|have|be|not?|too|must|should|can|could|does|did|may|will|of|to|for|in|at|or|bad|error|field|value"
          "|characters?|required|missing|invalid|expired|failed|denied|refused|rejected|incorrect|wrong|unknown|expected|unexpected"
          "|cannot|empty|exceeded|closed|reset|unavailable)")
_ASSIGNED = r"""\\?["']? ?(?:=>|[:=]) ?b?"""
_WORD = r"""[^\s"']*[^\s"'\\.,:;)\]}]"""
_SIGN, _MIXED = r"[\w+/=.~!@#$%^&*-]", r"(?:[a-z]\d|\d[a-z])"
_RANDOM = f"(?:{_SIGN}{{4,}}{_MIXED}|{_SIGN}*{_MIXED}{_SIGN}{{4}})(?:{_WORD})?"
_NEXT = r"""(?:\\?["'], ?\\?["']| ["']?)"""
_PLAIN = r"(?:[a-z]{1,12}|v?\d{1,4})(?:[_.:/-](?:[a-z]{1,12}|v?\d{1,4}))*"

# What stands before a secret, the secret, and what follows it. The first is the password of a URL.
_RULES = [
    (r'://[^\s"/:\[]*:', r'[^\s"/]+|\d*[^\s"/\d][^\s":]*', "@"),
    (r"https?://", r"[\w.~%-]{20,}", r"(?::[^\s/@]*)?@"),
    (r"(?:nonnumeric port|with base 10): '", r"[^\s']+", "@"),
    (r"""header value:? b?'|headers\.(?:append|set): \"""", r"""[^'"\n]+""", ""),
    (r"\w:", r"[^\s:]+", r"@tcp\("),
    (r"""(?:\?|(?:(?:^|[ "'(])[a-z]{1,2})?&(?:amp;)?|\\u0026)[\w.%\[\]-]+=""", r"""[^\s"'&<>\\]*[^\s"'&<>\\.,:;)\]}]""", ""),
    (r"authorization\W{1,6}(?:basic|bearer|token) ", _WORD, ""),
    ("bearer ", r"[\w+/=.~-]{16,}|" + _RANDOM, ""),
    (_NAME + _ASSIGNED + '"', r'(?:[^"\\\n]|\\.){3,}', ""),
    (_NAME + _ASSIGNED + "'", r"(?:[^'\\\n]|\\.){3,}", ""),
    (_NAME + _ASSIGNED + r"""\\["']""", r"[^\\\n]{3,}", ""),
    (_NAME + "=", rf"""[^\s"'\\>](?:{_WORD})?""", ""),
    (r"(?:^|[\n{,:])[ \t]{0,20}[\w.-]{0,30}" + _PASSWORD + r"(?::[ \t]{1,20}|" + _NEXT_LINE + ")", _LETTER + "{1,30}" + _MORE_WORDS,
     _PHRASE_END),
    (_PASSWORD + r":[ \t]{1,20}", _LETTER + "{6,30}" + _MORE_WORDS, _PHRASE_END),
    (_STRONG_NAME + _NEXT_LINE + """["']?""", r"""[^\s"']{2,200}[^\s"':]""", r"""["']?(?:[\r\n]|$)"""),
    (r"<[\w:.-]{0,30}" + _NAME + "(?: [^<>]{0,200})?>", r"(?:<!\[CDATA\[)?[^<]+", r"</[\w:.-]{0,30}" + _NAME),
    (r"""\(b?["'][\w-]{0,30}""" + _NAME + """["'], ?b?["']""", r"""[^"'\n]{3,}""", r"""["']\)"""),
    (_NAME + "(?::| =) ?", _RANDOM, ""),
    (_STRONG_NAME + r":[ \t]{1,20}", r"""[^\s"']{5}""" + _WORD, ""),
    (_NAME + r":\[?", r"""[^\s"'\\:/\[\]{}]""" + f"(?:{_WORD})?", ""),
    (_NAME + r"(?::| {1,20}=)[ \t]{1,20}", r"""[^\s"'\\,;:()<\[\]{}]{2,64}[^\s"'\\,;:()<\[\]{}.]""",
     _PHRASE_END + r"| \w{1,30}[:=]"),
    (_NAME + r"(?::| =)?[ \t]{1,20}", r"[a-z\d]{20}[\w+/=-]*", ""),
    ("-pass(?:in|out|word)?" + _NEXT + "pass:", _WORD, ""),
    (r"jdbc:oracle:\w{1,10}:[^\s/@:]{1,128}/", r"[^\s@:]+", "@"),
    (r"--[\w-]{0,30}" + _NAME + _NEXT, r"""[^\s"'-][^\s"']{2}""" + _WORD, ""),
    (r"""(?:mysql|mariadb|mongo|sshpass|sqlcmd|login)[^\n]{0,200}?[ "']-p""" + _NEXT + "?", _WORD, ""),
    (r"""redis-cli[^\n]{0,200}?[ "']-a""" + _NEXT + r"""|curl[^\n]{0,200}?[ "'](?:-[a-z]{0,5}u|--user)""" + _NEXT + r"""[^\s"':]{0,100}:""",
     _WORD, ""),
    (r"\.eyJ|\b(?:sk-|[sr]k_live_|gh[ps]_|github_pat_|glpat-|xox[bp]-|hooks\.slack\.com/services/|discord\.com/api/webhooks/|bot\d{6,12}:)",
     r"[\w./-]{15,}[\w-]", ""),
    (r"BEGIN [A-Z ]{0,20}PRIVATE KEY-----", r"[\s\\\w+/=]{16,}", ""),
]
_HARMLESS = (r"""(?ai)[ "'(]?[a-z]{1,2}&[a-z]=.*|token[=:]\d{1,5}|token eyj\w+|sk-""" + _PLAIN +
             rf"|[\s{{,:]*[\w.-]*{_PASSWORD}:\s+(?:(?:\S+ )+{_PROSE}(?: {_LETTER}+)*|{_PROSE}{_MORE_WORDS}){_PHRASE_END}"
             r"""|\(.*, ?["'][a-z_]*(?:name|user|mail|login|password|token|secret|_key|_id|confirm|confirmation|required|missing)"""
             r"""\d?["']\)"""
             r"|[\w-]+(?::| =)\s*\[?(?:required|missing|invalid|expired|undefined|unknown|expected|cannot|failed"
             r"|timeout|context|connection|permission|environment|variable|parameter|header|string|incorrect|mismatch|malformed|revoked"
             r"|unauthorized|forbidden|unexpected|secrets|empty|unset|wrong|null|none|nil|true|false|eof|basic|bearer|token)"
             r"(?:\.?[\r\n,;)\]}\x22']?| \w+[:=])")
_COMMON_WORD = f"(?i)postgres|{_NAME}"
_VARIABLE = (r"(?i)(?:password|passwd|passphrase|secret|token|(?:api|access|auth|private|secret|signing|encryption|master)_?key"
             r"|_(?:pass|pwd|key_base|credentials|webhook|webhook_url))$")


@functools.cache
def _patterns() -> list[re.Pattern[str]]:
    return [re.compile(f"({before})(?:{secret})({after})", re.ASCII | re.IGNORECASE) for before, secret, after in _RULES]


@functools.cache
def _known() -> list[str]:
    """Return the secrets of the environment, the longest first. They are read at the first error, and so after a file .env."""
    listed, values = os.environ.get("WORKPULL_SECRET_VARIABLES", "").split(","), set[str]()
    for name, value in os.environ.copy().items():
        suggested = re.search(_VARIABLE, name) or name.lower().endswith("_key") and not re.fullmatch("(?ai)" + _PLAIN, value)
        if name in listed or suggested and not re.match(r"\.{0,2}/[a-z]+/", value):
            values.update(line.strip() for line in value.split("\n"))
        if url := _patterns()[0].search(value):
            values.add(value[url.end(1):url.start(2)])
    return sorted((value for value in values if len(value) >= _SHORTEST and not re.fullmatch(_COMMON_WORD, value)), key=len, reverse=True)


def mask(text: str) -> str:
    """Replace the secrets with ***. Cut a text only after this."""
    for value in _known():
        text = text.replace(value, "***")
    for pattern in _patterns():
        text = pattern.sub(lambda found: found[0] if re.fullmatch(_HARMLESS, found[0]) else f"{found[1]}***{found[2]}", text)
    return text


def without_secrets(error: BaseException) -> BaseException:
    """Return the exception, or a masked copy if it or one of its causes shows a secret."""
    seen: dict[int, BaseException] = {}
    waiting = [error]
    while waiting:
        if id(each := waiting.pop()) not in seen:
            seen[id(each)] = each
            waiting += [other for other in (each.__cause__, each.__context__, *members(each)) if other is not None]
    text = "\n".join(map(_shown, seen.values()))
    return error if mask(text) == text else _copy(error, _MAX_CAUSES)


def _shown(error: BaseException) -> str:
    """Return an exception's text and notes."""
    try:
        return "\n".join(map(str, (error, *getattr(error, "__notes__", ()))))
    except Exception:
        return ""


def members(error: BaseException) -> tuple[BaseException, ...]:
    """Return the exceptions of a group, such as that of a TaskGroup. Python 3.10 has no such class."""
    is_group = any(base.__name__ == "BaseExceptionGroup" for base in type(error).__mro__)
    return getattr(error, "exceptions", ()) if is_group else ()


def cause_of(error: BaseException) -> BaseException | None:
    """Return the exception that a traceback shows before this one, or the first of a group."""
    return next(iter(members(error)), error.__cause__ if error.__suppress_context__ else error.__context__)


def _copy(error: BaseException, causes: int) -> BaseException:
    """The copy's class only has the same name, because a class can build its text from anything."""
    kind = type(error)
    namesake = type(kind.__name__, (Exception,), {"__module__": kind.__module__, "__qualname__": kind.__qualname__})
    copy: BaseException = namesake(mask(_shown(error)))
    if causes and (cause := cause_of(error)) is not None:
        copy.__cause__ = _copy(cause, causes - 1)
    return copy.with_traceback(error.__traceback__)


def mask_record(record: logging.LogRecord) -> bool:
    """A filter of a logger. It replaces the exception itself, because each formatter and Sentry read that anew."""
    if record.exc_info and (error := record.exc_info[1]) is not None and (masked := without_secrets(error)) is not error:
        record.exc_info = type(masked), masked, record.exc_info[2]
    return True
