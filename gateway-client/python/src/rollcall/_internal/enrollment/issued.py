"""Validates the gateway's reply to an enrollment or a renewal, so that a bad reply never replaces working files."""

import json
import time
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, Mapping, Optional

from rollcall._internal.base.errors import CredentialsError, EnrollmentError, clock_error
from rollcall._internal.base.hosts import address_list
from rollcall._internal.credentials.certificate import Certificate, certificates
from rollcall._internal.credentials.credentials import identity_of, parse_jwt, read_certificates
from rollcall._internal.credentials.enrollment_state import EnrollmentState
from rollcall._internal.credentials.files import read_file

# The client renews its credentials at the time that the gateway has set, but no later than after this fraction of their
# remaining lifetime, as measured by this machine's clock. If that clock is ahead, the credentials could otherwise
# appear expired here before the gateway's renewal time.
_MAX_SHARE_BEFORE_RENEWAL = 0.75


@dataclass(frozen=True)
class Issued:
    """New credentials: the content of each file by name, and the state for the next renewal."""

    files: Mapping[str, str] = field(repr=False)
    state: EnrollmentState
    revocations: Optional[str] = field(repr=False)
    """The text of the namespace's revocation list, or None if the gateway has not sent it."""

    @classmethod
    def parse(cls, content: bytes, target: str, public_key_info: bytes, previous: EnrollmentState) -> "Issued":
        """Parses and validates the gateway's reply to an enrollment or a renewal.

        Raises EnrollmentError if the reply is malformed, or if the credentials are expired or not yet valid according
        to this machine's clock.
        """
        now = time.time()
        try:
            reply: Any = json.loads(content)
            leaf = certificates(reply["certificate"].encode())[0]
            path = f"/ns/{previous.namespace}/{reply['identity']}"
            if leaf.public_key_info != public_key_info or not identity_of(Path("cert.pem"), leaf).uri.endswith(path):
                raise ValueError("the certificate is for another key or identity")
            for name in "gateway_ca", "bundle":
                certificates(reply[name].encode())
            files = {
                "cert.pem": reply["certificate"],
                "token.jwt": parse_jwt(Path("token.jwt"), reply["token"]) + "\n",
                "ca.pem": reply["gateway_ca"],
                "bundle.pem": reply["bundle"],
            }
            if not all(text.isascii() for text in files.values()):
                raise ValueError("a certificate is not in PEM format")
            revocations = reply.get("revocations")
            if revocations is not None and not revocations.isascii():
                raise ValueError("the revocation list is malformed")
            latest = _MAX_SHARE_BEFORE_RENEWAL * (leaf.not_after.timestamp() - now)
            # Store the address that has just worked in addition to the enrollment addresses in the reply. If an
            # administrator has mistyped those, the node can still reach the gateway and fetch corrected ones.
            addresses = dict.fromkeys([*address_list(reply["enroll_addresses"]), target])
            state = replace(
                previous,
                identity=reply["identity"],
                targets=address_list(reply["targets"]),
                enroll_addresses=tuple(addresses),
                version=str(reply["version"]),
                renew_at=round(now + max(1, min(reply["renew_after"], latest))),
            )
        except (ValueError, LookupError, TypeError, AttributeError, RecursionError, CredentialsError):
            # Drop the original exception, because its message could quote the token in the reply.
            raise EnrollmentError(f"gateway {target} sent malformed credentials", "invalid_reply") from None
        if previous.identity not in ("", state.identity):
            raise EnrollmentError(
                f"gateway {target} now assigns {state.identity} to the key of {previous.identity}, but a directory"
                " cannot change its identity; enroll again, into an empty directory",
                "invalid_reply",
            )
        _require_valid(leaf, target, now)
        return cls(files, state, revocations)

    def supersedes(self, issued: Path) -> bool:
        """Returns whether these new credentials should replace the ones in the directory ``issued``.

        That is the case if the old ones are due for renewal, or have outdated gateway addresses, CAs or settings.
        """
        state, leaf = EnrollmentState.read(issued), read_certificates(issued / "cert.pem")[0]
        return (
            not leaf.not_before.timestamp() <= time.time() < min(state.renew_at, leaf.not_after.timestamp())
            or (state.version, state.kubernetes_token_file) != (self.state.version, self.state.kubernetes_token_file)
            # Equal versions do not prove that the directory is up to date. The node may have enrolled again without
            # receiving the reply. It may then have become ephemeral, or belong to a recreated namespace with another
            # CA, so compare both of these too.
            or leaf.is_ephemeral != certificates(self.files["cert.pem"].encode())[0].is_ephemeral
            or read_file(issued / "bundle.pem") != self.files["bundle.pem"].encode()
        )


def _require_valid(leaf: Certificate, target: str, now: float) -> None:
    if now < leaf.not_before.timestamp():
        problem = f"are not valid for another {leaf.not_before.timestamp() - now:.0f} s on this machine, whose clock is"
        problem += " behind the gateway's"
    elif now >= leaf.not_after.timestamp():
        problem = f"expired {now - leaf.not_after.timestamp():.0f} s ago on this machine, whose clock is"
        problem += " ahead of the gateway's"
    else:
        return
    raise clock_error(f"gateway {target} issued credentials that {problem}; synchronize the clocks")
