"""Loads a node's credential files, and reloads them when they change. Replace a file atomically, with a rename."""

import base64
import json
import os
import re
import ssl
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any, Dict, List, Optional, Tuple, Union

from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat

from rollcall._internal.base import arguments
from rollcall._internal.base.errors import CredentialsError
from rollcall._internal.credentials.enrollment_state import current_issue, is_enrolled

from . import pem
from .certificate import Certificate, certificates
from .files import as_path, file_stamp, parse_file

SPIFFE_ID = re.compile(
    r"spiffe://(?P<domain>[A-Za-z0-9._-]+)/ns/(?P<namespace>[a-z0-9-]+)"
    r"/(?:node/(?P<node>0|[1-9][0-9]*)|(?:operator|reader)/[A-Za-z0-9._-]+)"
)
# The gateway accepts tokens up to this length. The client checks the length itself, because a much longer token makes
# the gateway close the connection without an error message.
_MAX_TOKEN_LENGTH = 4096
_MAX_WARNING_PERIOD = timedelta(days=1)


@dataclass(frozen=True)
class Identity:
    """The node, operator or reader that a certificate identifies. ``node_id`` is None unless it is a node."""

    uri: str
    namespace: str
    node_id: Optional[int]
    is_ephemeral: bool = field(compare=False)


@dataclass(frozen=True)
class Validity:
    """The validity period of the certificate or token in a file."""

    path: Path
    not_before: datetime
    expires_at: datetime

    def has_expired(self) -> bool:
        return datetime.now(timezone.utc) > self.expires_at

    def expires_soon(self) -> bool:
        """Returns whether less than a tenth of the lifetime is left, and less than a day."""
        warning_period = min((self.expires_at - self.not_before) / 10, _MAX_WARNING_PERIOD)
        return self.expires_at - datetime.now(timezone.utc) < warning_period


@dataclass(frozen=True)
class TlsMaterial:
    """The contents of the certificate, key and CA files, read together and validated."""

    identity: Identity
    certificate: bytes
    key: bytes = field(repr=False)
    ca_certificates: bytes
    validity: Validity

    def load_into(self, context: ssl.SSLContext) -> None:
        """Makes the context present the certificate. Raises OSError."""
        with as_path(self.key + self.certificate) as path:
            context.load_cert_chain(path)


@dataclass(frozen=True)
class NodeCredentials:
    """The paths of a client's four credential files.

    The client certificate and the gateway's CA certificates are in PEM or DER format, and the private key in PEM
    format. The certificate file may also hold intermediate certificates, in any order. The token is a JWT.
    """

    certificate: Path
    key: Path
    ca_certificates: Path
    token: Path

    def __post_init__(self) -> None:
        for name, value in list(vars(self).items()):
            object.__setattr__(self, name, arguments.path(name, value))

    @classmethod
    def from_directory(
        cls, directory: Union[str, Path], *, ca_certificates: Optional[Union[str, Path]] = None
    ) -> "NodeCredentials":
        """Returns credentials that use ``cert.pem``, ``key.pem``, ``token.jwt`` and ``ca.pem`` in the directory.

        If a PEM file is missing, the name that Kubernetes TLS secrets use for it is tried instead: ``tls.crt``,
        ``tls.key`` or ``ca.crt``. If the directory has no CA file, ``../../gateway/ca.pem`` is used, which is the CA's
        location in credentials that were generated for development.
        """
        base = arguments.path("directory", directory).absolute()
        if ca_certificates is None:
            shared = base.parent.parent / "gateway" / "ca.pem"
            ca_certificates = _first_existing(base / "ca.pem", base / "ca.crt", shared)
        return cls(
            _first_existing(base / "cert.pem", base / "tls.crt"),
            _first_existing(base / "key.pem", base / "tls.key"),
            arguments.path("ca_certificates", ca_certificates),
            base / "token.jwt",
        )

    def _enrolled_directory(self) -> Optional[Path]:
        """Returns the directory of these files if it is enrolled, in which case a client renews the files."""
        base = self.certificate.parent
        standard = (base / "cert.pem", base / "key.pem", base / "token.jwt")
        return base if (self.certificate, self.key, self.token) == standard and is_enrolled(base) else None

    def _resolved(self) -> "NodeCredentials":
        """Returns a copy whose certificate and token paths point into the latest ``issued-…`` directory.

        In an enrolled directory, each renewal writes a new ``issued-…`` subdirectory, and the certificate and token
        files are links into it. A token works only with its own certificate. If the client read both through the links,
        a renewal between the two reads could pair the old certificate with the new token. Credentials that are not
        enrolled are returned unchanged.
        """
        base = self._enrolled_directory()
        issued = base and current_issue(base)
        return replace(self, certificate=issued / "cert.pem", token=issued / "token.jwt") if issued else self

    def _read(self, may_be_expired: bool = False) -> TlsMaterial:
        """Reads and validates the certificate, key and CA files. Raises CredentialsError if one cannot be used."""
        key = _read_key(self.key)
        public_key = key.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
        chain = read_certificates(self.certificate)
        leaf = next((each for each in chain if each.public_key_info == public_key), None)
        if leaf is None:
            raise CredentialsError(f"{self.key} does not match {self.certificate}")
        if not may_be_expired:
            _require_valid_now(self.certificate, leaf)
        return TlsMaterial(
            identity_of(self.certificate, leaf),
            "".join(dict.fromkeys(each.pem for each in (leaf, *chain))).encode(),
            key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()),
            read_ca_certificates(self.ca_certificates).encode(),
            Validity(self.certificate, leaf.not_before, leaf.not_after),
        )

    def _stamp(self) -> Tuple[Tuple[int, int, int, int], ...]:
        """Returns a value that changes when the certificate, key or CA file is replaced or modified."""
        return tuple(file_stamp(path) for path in (self.certificate, self.key, self.ca_certificates))


def read_ca_certificates(path: Path) -> str:
    """Returns the PEM text of the CAs with which a connection verifies the gateway. Raises CredentialsError.

    The certificates are validated with OpenSSL instead of the package ``cryptography``. The file may be the system's CA
    bundle, which has old root certificates that ``cryptography`` objects to.
    """
    text = "".join(map(ssl.DER_cert_to_PEM_cert, parse_file(path, pem.certificates)))
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=text)
    except ssl.SSLError as e:
        raise CredentialsError(f"{path} is damaged: cannot parse a certificate") from e
    return text


def read_certificates(path: Path) -> List[Certificate]:
    """Returns at least one certificate. Raises CredentialsError."""
    return parse_file(path, certificates)


def _read_key(path: Path) -> pem.PrivateKey:
    """Reads a client's key, and refuses a type with which the gateway's TLS 1.3 handshake would fail."""
    key = parse_file(path, pem.private_key)
    kind = "RSA" if isinstance(key, rsa.RSAPrivateKey) else "Ed25519"
    if isinstance(key, ec.EllipticCurvePrivateKey):
        kind = f"P-{key.key_size}"
    if kind not in ("P-256", "P-384", "RSA"):
        raise CredentialsError(f"{path} has a key of the type {kind} (expected: P-256, P-384 or RSA)")
    return key


def _first_existing(*paths: Path) -> Path:
    """Returns the first path that exists. If none does, returns the first path, so that the error names that file."""
    return next((path for path in paths if os.path.exists(path)), paths[0])


def parse_jwt(path: Path, text: str) -> str:
    if not re.fullmatch(r"[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+", text):
        raise CredentialsError(f"{path} does not contain a token (expected: one line, a signed JWT)")
    if len(text) > _MAX_TOKEN_LENGTH:
        raise CredentialsError(f"{path} has a token of {len(text)} characters (expected: at most {_MAX_TOKEN_LENGTH})")
    return text


def jwt_claims(jwt: str) -> Dict[str, Any]:
    payload = jwt.split(".")[1]
    try:
        claims = json.loads(base64.urlsafe_b64decode(payload + "=" * (-len(payload) % 4)))
    except ValueError:
        return {}  # The claims are malformed. Send the token anyway; the gateway's error will explain the problem.
    return claims if isinstance(claims, dict) else {}


def identity_of(path: Path, certificate: Certificate) -> Identity:
    for uri in certificate.uris:
        match = SPIFFE_ID.fullmatch(uri)
        if match:
            node_id = int(match["node"]) if match["node"] else None
            return Identity(uri, match["namespace"], node_id, certificate.is_ephemeral)
    raise CredentialsError(
        f"{path} has no valid SPIFFE ID among its URI SANs: {', '.join(certificate.uris) or 'none'}"
        " (expected: spiffe://DOMAIN/ns/NAMESPACE/node/ID, .../operator/NAME or .../reader/NAME)"
    )


def node_dns_name(namespace: str, node_id: int) -> str:
    """Returns the DNS name that a node's certificate contains in addition to its SPIFFE ID.

    The name is for TLS libraries that can verify a host name but not a URI. It does not have to exist in DNS.
    """
    return f"node-{node_id}.{namespace}.rollcall.internal"


def _require_valid_now(path: Path, certificate: Certificate) -> None:
    now = datetime.now(timezone.utc)
    if now > certificate.not_after:
        raise CredentialsError(
            f"{path} expired at {certificate.not_after:%Y-%m-%d %H:%M:%S} UTC; replace it with a new one"
        )
    if now < certificate.not_before:
        raise CredentialsError(
            f"{path} is not valid until {certificate.not_before:%Y-%m-%d %H:%M:%S} UTC; check this machine's clock"
        )
