"""Loads the certificate, key and CAs for connections between nodes, and reloads them when they change."""

import logging
import ssl
import threading
from dataclasses import replace
from typing import Any, Dict, NamedTuple, Tuple, cast

from rollcall._internal.base.errors import CredentialsError

from .credentials import Identity, NodeCredentials, TlsMaterial
from .revocation_file import RevocationFile

_log = logging.getLogger("rollcall")

_PARTIAL_CHAIN = 0x80000  # Python 3.9 lacks the constant ssl.VERIFY_X509_PARTIAL_CHAIN.


class Snapshot(NamedTuple):
    """One version of the certificate, key and CA files, with the SSL contexts that were built from it.

    Each version needs new contexts, because a CA cannot be removed from an existing SSLContext.
    """

    material: TlsMaterial
    client: ssl.SSLContext
    server: ssl.SSLContext


class PeerFiles:
    """Supplies the latest usable version of the certificate, key and CA files. Thread-safe.

    The constructor raises CredentialsError if the files cannot be used. If they become unusable later, a warning is
    logged, and the previous version stays in use.
    """

    def __init__(self, credentials: NodeCredentials, identity: Identity, alpn: Tuple[str, ...] = ()) -> None:
        self.identity = identity
        self._alpn = alpn
        self._variants: Dict[Tuple[str, ...], PeerFiles] = {alpn: self}
        self._credentials = _with_bundle(credentials)
        bundle = self._credentials.ca_certificates
        if not bundle.exists():
            raise CredentialsError(
                f"{bundle} is missing; TLS between nodes needs the namespace's CA certificates there"
            )
        self.revocations = RevocationFile(bundle.parent)
        self._lock = threading.Lock()
        self._stamp = self._reported_stamp = self._credentials._stamp()
        self._snapshot = self._read(may_be_expired=True)  # A renewal may be in progress.

    def with_alpn(self, alpn: Tuple[str, ...]) -> "PeerFiles":
        """Returns a variant whose contexts offer the given ALPN protocols.

        Each list of protocols needs its own contexts, because ``ssl`` cannot set ALPN for a single connection.
        """
        with self._lock:
            if alpn not in self._variants:
                self._variants[alpn] = PeerFiles(self._credentials, self.identity, alpn)
            return self._variants[alpn]

    def current(self) -> Snapshot:
        with self._lock:
            stamp = self._credentials._stamp()
            if stamp != self._stamp:
                try:
                    snapshot = self._read(may_be_expired=self._credentials._enrolled_directory() is not None)
                    if self._credentials._stamp() == stamp:  # Otherwise, the snapshot may mix two versions.
                        self._stamp, self._snapshot = stamp, snapshot
                except CredentialsError as e:
                    if stamp != self._reported_stamp:
                        _log.warning("Cannot use the new credentials between nodes; keeping the previous ones: %s", e)
                    self._reported_stamp = stamp
            return self._snapshot

    def _read(self, may_be_expired: bool) -> Snapshot:
        files = _with_bundle(self._credentials._resolved())
        material = files._read(may_be_expired)
        if material.identity != self.identity:
            raise CredentialsError(
                f"{files.certificate} now contains the identity {material.identity.uri},"
                f" but a running client cannot change its identity from {self.identity.uri}"
            )
        client, server = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        client.check_hostname = False  # The SPIFFE ID is checked instead.
        cast(Any, server).num_tickets = 0  # A resumed session would admit a certificate that has since expired.
        for context in client, server:
            context.minimum_version = ssl.TLSVersion.TLSv1_3
            if self._alpn:
                context.set_alpn_protocols(self._alpn)
            context.verify_mode = ssl.CERT_REQUIRED
            context.verify_flags |= _PARTIAL_CHAIN  # As at the gateway, a trusted CA need not be a root.
            context.load_verify_locations(cadata=material.ca_certificates.decode())
            try:
                material.load_into(context)
            except (OSError, ValueError) as e:
                raise CredentialsError(f"cannot load {files.certificate} and {files.key}: {e}") from e
        return Snapshot(material, client, server)


def _with_bundle(credentials: NodeCredentials) -> NodeCredentials:
    return replace(credentials, ca_certificates=credentials.certificate.with_name("bundle.pem"))
