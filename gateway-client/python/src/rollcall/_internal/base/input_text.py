"""The rule for text that people save or type (docs/reference/inputs.md). Java's InputText applies the same rule."""

import os
import re

NOT_UTF8 = "is not UTF-8 text"

UNPRINTABLE = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u206f\ud800-\udfff\ufeff\ufff9-\ufffb]")
"""Matches a character that can mislead a terminal or a reader: a control, or one that reorders or hides text."""

_PADDING = "".join(c for c in map(chr, range(0x3001)) if c.isspace()) + "\ufeff"


def decode(content: bytes) -> str:
    """Decodes UTF-8, and drops a leading byte order mark. Raises ValueError with the message NOT_UTF8."""
    try:
        text = content.decode("utf-8-sig")
    except UnicodeDecodeError:
        raise ValueError(NOT_UTF8) from None  # The original exception holds the content, which may be a secret.
    if "\0" in text:  # UTF-16 without a byte order mark can be valid UTF-8, but no text has this code.
        raise ValueError(NOT_UTF8)
    return text


def trim(text: str) -> str:
    """Removes white space and byte order marks from both ends."""
    return text.strip(_PADDING)


def unquote(text: str) -> str:
    """Like :func:`trim`, but also removes one pair of quotation marks, which ``docker run --env-file`` passes on."""
    value = trim(text)
    return trim(value[1:-1]) if len(value) >= 2 and value[0] == value[-1] and value[0] in "\"'" else value


def variable(name: str) -> str:
    """Returns the unquoted value of an environment variable, or "" if it is not set. Raises ValueError."""
    value = os.environ.get(name, "")
    if re.search(r"[\udc80-\udcff]", value):  # Python maps each byte that it cannot decode to one of these.
        raise ValueError(f"{name} {NOT_UTF8}")
    return unquote(value)
