"""Parses join tokens, whose format is defined in docs/reference/protocol.md#enrollment."""

import base64
import re
from dataclasses import dataclass, field
from typing import Optional, Tuple

from rollcall._internal.base import input_text
from rollcall._internal.base.errors import CredentialsError
from rollcall._internal.base.hosts import address_list

DEFAULT_ENROLL_PORT = 8091
_PREFIX = "rollcall1."
_FORMAT = re.compile(
    r"rollcall1\.(?P<addresses>[\w-]{1,4096})\.(?P<namespace>[a-z0-9-]{1,63})\.(?P<pin>[\w-]{43})"
    r"(?:\.(?P<id>[a-z0-9]{12})\.(?P<secret>[\w-]{43}))?",
    re.ASCII,
)
_DAMAGED = "the join token is incomplete or damaged; copy it again, as one line"


@dataclass(frozen=True)
class JoinToken:
    """A join token. ``id`` and ``secret`` are None in the token for Kubernetes pods."""

    addresses: Tuple[str, ...]
    namespace: str
    pin: str
    id: Optional[str]
    secret: Optional[str] = field(repr=False)

    @classmethod
    def parse(cls, text: str) -> "JoinToken":
        """Parses a join token, ignoring white space and quotation marks around it.

        Raises CredentialsError if the token is malformed. The message never quotes the token, which can contain a
        secret.
        """
        text = input_text.unquote(text)
        if not text.startswith(_PREFIX):
            raise CredentialsError(
                "this is not a join token (expected: the output of 'rollcall join-token create', which starts with"
                f" '{_PREFIX}')"
            )
        parts = _FORMAT.fullmatch(text)
        if parts is None:
            raise CredentialsError(_DAMAGED)
        try:
            listed = base64.urlsafe_b64decode(parts["addresses"] + "==").decode("ascii").split(",")
            addresses = address_list(listed, DEFAULT_ENROLL_PORT)
        except ValueError:
            raise CredentialsError(_DAMAGED) from None
        return cls(addresses, parts["namespace"], parts["pin"], parts["id"], parts["secret"])
