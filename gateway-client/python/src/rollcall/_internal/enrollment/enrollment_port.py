"""Sends requests to a gateway's enrollment port, and explains their failures."""

import hashlib
import http.client
import json
import re
import socket
import ssl
from typing import List, Optional

from rollcall._internal.base.errors import CLOCK_SKEW, EnrollmentError, clock_error
from rollcall._internal.base.hosts import address
from rollcall._internal.connection.diagnosis import certificate_time_fault, is_name_mismatch, is_plaintext
from rollcall._internal.connection.https import Deadline, request
from rollcall._internal.credentials.certificate import Certificate, certificates

from .join_token import DEFAULT_ENROLL_PORT
from .node_key import base64url

_MAX_MESSAGE_LENGTH = 500
_PARTIAL_CHAIN = 0x80000  # ssl.VERIFY_X509_PARTIAL_CHAIN, which Python 3.9 lacks. The pinned CA need not be a root.


def pinned_ca(candidates: List[Certificate], pin: str) -> Optional[str]:
    """Returns the PEM text of the certificate whose public key has the fingerprint ``pin``, or None."""
    for certificate in candidates:
        if base64url(hashlib.sha256(certificate.public_key_info).digest()) == pin:
            return certificate.pem
    return None


class EnrollmentPort:
    """One address of an enrollment port. The methods raise EnrollmentError."""

    def __init__(self, target: str, deadline: Deadline) -> None:
        self._target = target
        self._deadline = deadline

    def fetch_ca(self, pin: str) -> str:
        """Downloads the gateway's CA certificates, and returns the one that matches the join token's pin.

        The download is not authenticated, so an impostor could send its own CA beside the real one. The other
        certificates are therefore discarded (E3).
        """
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE  # This request carries no secret, and the pin verifies the response.
        pem = self._request(context, "/v1/ca", None, "")
        try:
            candidates = certificates(pem)
        except ValueError:
            raise self._wrong_port("its response contains a malformed certificate") from None
        if not candidates:
            raise self._wrong_port("its response contains no CA certificate")
        ca = pinned_ca(candidates, pin)
        if ca is None:
            raise self._permanent(
                "untrusted_server",
                "has a CA that does not match the join token's pin, so no secret was sent; either the token is for"
                " another gateway, or a proxy intercepts the connection",
            )
        return ca

    def post(self, body: bytes, ca: str, ca_description: str, secret: Optional[str]) -> bytes:
        """Sends a signed request to a server that ``ca`` verifies. The ``secret`` is removed from error messages."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.hostname_checks_common_name = False
        context.verify_flags |= _PARTIAL_CHAIN
        try:
            context.load_verify_locations(cadata=ca)
        except ssl.SSLError:
            raise self._permanent(
                "untrusted_server", f"cannot be verified, because {ca_description} is malformed"
            ) from None
        try:
            return self._request(context, "/v1/enroll", body, secret or "")
        except ssl.SSLCertVerificationError as e:
            raise self._untrusted(e, ca_description) from e

    def _request(self, context: ssl.SSLContext, path: str, body: Optional[bytes], secret: str) -> bytes:
        try:
            status, content = request(self._target, context, path, body, self._deadline)
        except ssl.SSLCertVerificationError:
            raise
        except OSError as e:
            raise self._unreachable(e) from e
        except (http.client.HTTPException, ValueError):  # The exception would quote the response.
            raise self._wrong_port("its response is not HTTP, or is too large") from None
        if status == 200:
            return content
        refusal = self._refusal(status, content, secret)
        if body is None and not refusal.is_transient:  # The console's port also responds with errors in JSON.
            raise self._wrong_port(f"it responded with HTTP status {status}")
        raise refusal

    def _refusal(self, status: int, content: bytes, secret: str) -> EnrollmentError:
        is_transient = status == 429 or status >= 500
        try:
            error = json.loads(content)
            reason, message = error["error"], error["message"]
            if re.fullmatch(r"[a-z_]{1,64}", reason) and isinstance(message, str):
                message = (message.replace(secret, "…") if secret else message)[:_MAX_MESSAGE_LENGTH]
                message = f"gateway {self._target}: {message} ({reason})"
                if reason == CLOCK_SKEW:
                    return clock_error(message)
                return EnrollmentError(message, reason, is_transient=is_transient)
        except (ValueError, KeyError, TypeError, RecursionError):
            pass  # The error comes from the HTTP server's limits, a load balancer or another service.
        if is_transient:
            return _outage(f"gateway {self._target} is unavailable (HTTP status {status})")
        return self._wrong_port(f"it responded with HTTP status {status}")

    def _untrusted(self, e: ssl.SSLCertVerificationError, ca_description: str) -> EnrollmentError:
        if is_name_mismatch(e):
            return self._permanent(
                "wrong_host_name",
                f"presented a certificate that is not valid for the name {address(self._target)[0]}; add the name to"
                " the gateway's certificate, or correct its enroll-addresses",
            )
        if problem := certificate_time_fault(e):
            return clock_error(f"gateway {self._target} {problem}")
        return self._permanent(
            "untrusted_server",
            f"presented a certificate that was not issued by {ca_description}, so the request was not sent",
        )

    def _unreachable(self, e: OSError) -> EnrollmentError:
        if isinstance(e, ssl.SSLError) and is_plaintext(e):
            return self._wrong_port("it does not speak TLS")
        if isinstance(e, ssl.SSLError) and re.search("CERTIFICATE_REQUIRED|BAD_CERTIFICATE", e.reason or ""):
            return self._wrong_port("it requires a client certificate, as the node port does")
        if isinstance(e, socket.timeout):
            return _outage(f"gateway {self._target} did not respond in time")
        if isinstance(e, socket.gaierror):
            return _outage(f"gateway {self._target}: the host name cannot be resolved")
        return _outage(f"gateway {self._target} is unreachable: {e.strerror or e}")

    def _wrong_port(self, evidence: str) -> EnrollmentError:
        return self._permanent(
            "wrong_port",
            f"is not an enrollment port: {evidence}; check the gateway's enroll-addresses and enroll-port"
            f" ({DEFAULT_ENROLL_PORT} by default)",
        )

    def _permanent(self, reason: str, problem: str) -> EnrollmentError:
        return EnrollmentError(f"gateway {self._target} {problem}", reason)


def _outage(message: str) -> EnrollmentError:
    return EnrollmentError(message, "unreachable", is_transient=True)
