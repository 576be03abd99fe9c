"""Diagnoses a failed connection by performing a separate TLS handshake.

gRPC's errors do not reveal why a connection failed: grpcio reports "Endpoint read failed" whether the client
certificate is missing, untrusted or expired. After the handshake, the diagnosis also reads from the socket. In TLS 1.3,
a client does not learn that its certificate was refused until its first read returns the server's alert.
"""

import contextlib
import socket
import ssl
import threading
from dataclasses import dataclass
from typing import Iterator, Optional

from rollcall._internal.base.errors import REVOKED, CredentialsError
from rollcall._internal.base.hosts import Endpoint, address
from rollcall._internal.credentials.certificate import parse
from rollcall._internal.credentials.credentials import NodeCredentials

from .https import Deadline, connect
from .proxy import proxy_for

_TIMEOUT = 5.0

# OpenSSL's X509_V_ERR_* codes.
_NOT_YET_VALID, _EXPIRED, _HOST_MISMATCH, _ADDRESS_MISMATCH = 9, 10, 62, 64


@dataclass(frozen=True)
class Fault:
    """Describes why a gateway is unreachable. ``text`` states the cause and, if it is known, how to fix it."""

    text: str
    is_transient: bool
    reason: Optional[str] = None
    needs_renewal: bool = False


def diagnose(endpoint: Endpoint, credentials: NodeCredentials, server_name: Optional[str]) -> Optional[Fault]:
    """Makes a test connection and returns why it failed, or None if TLS works. Blocks for at most five seconds."""
    target, name = endpoint.address, server_name or address(endpoint.target)[0]
    deadline = Deadline(_TIMEOUT, threading.Event())
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.set_alpn_protocols(["h2"])
    try:
        material = credentials._read(may_be_expired=True)
        context.load_verify_locations(cadata=material.ca_certificates.decode())
        material.load_into(context)
    except (CredentialsError, OSError, ValueError) as e:
        return Fault(f"gateway {target} is unreachable, and the credential files have become unusable: {e}", True)
    # Until the handshake has verified the server, a TLS alert could come from an impostor instead of the gateway.
    is_authenticated = False
    try:
        with _handshake(endpoint, context, name, deadline) as tls:
            is_authenticated = True
            if tls.selected_alpn_protocol() != "h2":
                problem = "does not serve gRPC on this port; use the node port (8090 by default)"
                return Fault(f"gateway {target} {problem}", False)
            if deadline.run(lambda: tls.recv(1)):
                return None  # TLS works, because the gateway has sent the first byte of an HTTP/2 frame.
            return Fault(f"gateway {target} closed the connection after the TLS handshake", True)
    except ssl.SSLCertVerificationError as e:
        return _verification_fault(e, endpoint, name, credentials, deadline)
    except ssl.SSLError as e:
        return _alert_fault(e, target, credentials, is_authenticated)
    except socket.timeout:
        return Fault(f"gateway {target} did not respond in time", True)
    except socket.gaierror:
        return Fault(f"gateway {target}: the host name {address(target)[0]} cannot be resolved", True)
    except ConnectionRefusedError:
        return Fault(f"gateway {target}: connection refused", True)
    except OSError as e:
        return Fault(f"gateway {target} is unreachable: {e}", True)


def accepts_connections(target: str, canceled: threading.Event) -> bool:
    """Returns whether a TCP connection to the target succeeds.

    This distinguishes a slow server from a network that drops packets, which gRPC reports in the same way.
    """
    try:
        with connect(target, proxy_for(target), Deadline(_TIMEOUT, canceled)):
            return True
    except OSError:
        return False


@contextlib.contextmanager
def _handshake(endpoint: Endpoint, context: ssl.SSLContext, name: str, deadline: Deadline) -> Iterator[ssl.SSLSocket]:
    with connect(endpoint.address, proxy_for(endpoint.target), deadline) as connection:
        with context.wrap_socket(connection, server_hostname=name, do_handshake_on_connect=False) as tls:
            deadline.run(tls.do_handshake)
            yield tls


def _verification_fault(
    e: ssl.SSLCertVerificationError, endpoint: Endpoint, name: str, credentials: NodeCredentials, deadline: Deadline
) -> Fault:
    target = endpoint.address
    if is_name_mismatch(e):
        return Fault(
            f"gateway {target} presented a certificate that is not valid for the name {name}"
            " (connect to a name in the certificate, or set the client's server_name)",
            False,
        )
    if problem := certificate_time_fault(e):
        return Fault(f"gateway {target} {problem}", True)  # This machine may not have set its clock yet.
    issuer = _fetch_issuer(endpoint, name, deadline)
    return Fault(
        f"gateway {target} is not trusted: it presented a certificate issued by CA '{issuer}';"
        f" {credentials.ca_certificates} does not contain that CA",
        False,
    )


def is_name_mismatch(e: ssl.SSLCertVerificationError) -> bool:
    return e.verify_code in (_HOST_MISMATCH, _ADDRESS_MISMATCH)


def certificate_time_fault(e: ssl.SSLCertVerificationError) -> Optional[str]:
    """Describes a server certificate that is outside its validity period. Returns None for other errors."""
    if e.verify_code == _EXPIRED:
        return "presented an expired certificate; renew the gateway's certificate, or check this machine's clock"
    if e.verify_code == _NOT_YET_VALID:
        return "presented a certificate that is not valid yet; check the clocks of this machine and the gateway"
    return None


def is_plaintext(e: ssl.SSLError) -> bool:
    reason = (e.reason or str(e)).upper()
    return "WRONG_VERSION_NUMBER" in reason or "RECORD_LAYER_FAILURE" in reason or "HTTP_REQUEST" in reason


def _fetch_issuer(endpoint: Endpoint, name: str, deadline: Deadline) -> str:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    # Skipping verification is safe, because this connection only reads the issuer's name and sends no data.
    context.verify_mode = ssl.CERT_NONE
    with contextlib.suppress(OSError, ValueError):
        with _handshake(endpoint, context, name, deadline) as tls:
            presented = tls.getpeercert(binary_form=True)
            return parse(presented).issuer if presented else "unknown"
    return "unknown"


def _alert_fault(e: ssl.SSLError, target: str, credentials: NodeCredentials, is_authenticated: bool) -> Fault:
    reason = (e.reason or str(e)).upper()
    if "CERTIFICATE_REQUIRED" in reason:
        return Fault(f"gateway {target} requires a client certificate, but received none", False)
    if "CERTIFICATE_EXPIRED" in reason:
        return Fault(
            f"gateway {target} refuses {credentials.certificate}: the certificate has expired; obtain a new one",
            False,
            needs_renewal=True,
        )
    if "CERTIFICATE_REVOKED" in reason:
        return Fault(
            f"gateway {target} refuses {credentials.certificate}: the certificate is revoked; obtain a new one",
            False,
            REVOKED if is_authenticated else None,
        )
    if "PROTOCOL_VERSION" in reason:
        return Fault(f"gateway {target} requires a newer TLS version than this Python's OpenSSL supports", False)
    if "ALERT" in reason:
        return Fault(
            f"gateway {target} refuses {credentials.certificate} ({_readable(reason)}): check the certificate's CA,"
            " name and revocation status; the gateway's log and console show the exact reason",
            False,
            needs_renewal=True,
        )
    if is_plaintext(e):
        return Fault(f"gateway {target} does not speak TLS on this port; use the node port (8090 by default)", False)
    return Fault(f"gateway {target}: the TLS handshake failed ({_readable(reason)})", True)


def _readable(reason: str) -> str:
    return reason.replace("_", " ").lower()
