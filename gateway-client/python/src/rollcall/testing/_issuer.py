"""Issues the credentials of :class:`rollcall.testing.Gateway`.

The credentials have the form that docs/guides/identity.md requires.

The test gateway does not issue credentials through enrollment, because enrollment keeps the CA in the gateway's store.
A test may restart the gateway with an empty store, which would lose that CA and invalidate the clients' credentials.
"""

import ipaddress
import json
import secrets
import tempfile
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Callable, Dict, Iterable, List, Tuple

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.serialization import Encoding
from cryptography.x509.oid import ExtendedKeyUsageOID

from rollcall._internal.credentials.credentials import node_dns_name
from rollcall._internal.credentials.files import read_file
from rollcall._internal.enrollment.node_key import NodeKey, base64url, generate_key

_TRUST_DOMAIN = "rollcall.test"
_NAMESPACE = "test"
_CA_NAME = "Rollcall test CA"
_LIFETIME = timedelta(days=365)
_BACKDATING = timedelta(minutes=5)

Files = Dict[str, bytes]


class Issuer:
    """Issues test credentials, and stores them with their CA in a directory.

    Threads and processes may share the directory. The CA signs both the certificates and the tokens.
    """

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        directory.mkdir(0o700, parents=True, exist_ok=True)
        self._ca = _create_once(directory / "issuer", _ca_files)
        self._key = NodeKey(self._ca / "key.pem", read_file(self._ca / "key.pem"))

    def gateway_settings(self, directory: Path, hosts: Iterable[str]) -> Dict[str, object]:
        """Issues a server certificate for ``hosts`` into ``directory``.

        Returns the gateway settings that configure TLS with that certificate, and that make the test namespace trust
        this CA.
        """
        _create_once(directory, lambda: self._leaf([ExtendedKeyUsageOID.SERVER_AUTH], map(_general_name, hosts))[1])
        trust = {"trust-bundle": str(self._ca / "ca.pem"), "jwks": str(self._ca / "jwks.json"), "issuer": _TRUST_DOMAIN}
        return {
            "tls-certificate": str(directory / "cert.pem"),
            "tls-key-file": str(directory / "key.pem"),
            "trust-domain": _TRUST_DOMAIN,
            "max-token-lifetime": f"{_LIFETIME.days + 1}d",
            "namespaces": {_NAMESPACE: trust},
        }

    def client(self, identity: str) -> Path:
        """Returns the credentials directory of an identity such as ``node/3``."""
        uri = f"spiffe://{_TRUST_DOMAIN}/ns/{_NAMESPACE}/{identity}"
        return _create_once(self._directory / identity.replace("/", "-"), lambda: self._client_files(uri))

    def _client_files(self, uri: str) -> Files:
        usages = [ExtendedKeyUsageOID.CLIENT_AUTH]
        names: List[x509.GeneralName] = [x509.UniformResourceIdentifier(uri)]
        _, kind, name = uri.rsplit("/", 2)
        if kind == "node":
            usages.append(ExtendedKeyUsageOID.SERVER_AUTH)
            names.append(x509.DNSName(node_dns_name(_NAMESPACE, int(name))))
        certificate, files = self._leaf(usages, names)
        now = datetime.now(timezone.utc)
        claims = {
            "iss": _TRUST_DOMAIN,
            "sub": uri,
            "aud": "rollcall-gateway",
            "iat": int(now.timestamp()),
            "exp": int((now + _LIFETIME).timestamp()),
            "jti": secrets.token_hex(16),
            "cnf": {"x5t#S256": base64url(certificate.fingerprint(hashes.SHA256()))},  # RFC 8705 §3.1
        }
        token = self._key.sign(claims, typ="JWT", kid=_NAMESPACE)
        ca = read_file(self._ca / "ca.pem")
        return {**files, "token.jwt": token, "ca.pem": ca, "bundle.pem": ca}

    def _leaf(
        self, usages: List[x509.ObjectIdentifier], names: Iterable[x509.GeneralName]
    ) -> Tuple[x509.Certificate, Files]:
        pem = generate_key()
        certificate = (
            _builder(NodeKey(Path("key.pem"), pem), is_ca=False)
            .add_extension(x509.ExtendedKeyUsage(usages), critical=False)
            .add_extension(x509.SubjectAlternativeName(names), critical=False)
            .sign(self._key.private_key, hashes.SHA256())
        )
        return certificate, {"key.pem": pem, "cert.pem": certificate.public_bytes(Encoding.PEM)}


def _ca_files() -> Files:
    pem = generate_key()
    key = NodeKey(Path("key.pem"), pem)
    return {
        "key.pem": pem,
        "ca.pem": _builder(key, is_ca=True).sign(key.private_key, hashes.SHA256()).public_bytes(Encoding.PEM),
        "jwks.json": json.dumps({"keys": [{**key.jwk, "kid": _NAMESPACE, "use": "sig", "alg": "ES256"}]}).encode(),
    }


def _builder(key: NodeKey, is_ca: bool) -> x509.CertificateBuilder:
    now = datetime.now(timezone.utc)
    usage = x509.KeyUsage(
        digital_signature=True,
        key_cert_sign=is_ca,
        crl_sign=False,
        content_commitment=False,
        key_encipherment=False,
        data_encipherment=False,
        key_agreement=False,
        encipher_only=False,
        decipher_only=False,
    )
    return (
        x509.CertificateBuilder()
        .issuer_name(x509.Name.from_rfc4514_string(f"CN={_CA_NAME}"))
        .subject_name(x509.Name.from_rfc4514_string(f"CN={_CA_NAME if is_ca else 'Rollcall test'}"))
        .public_key(key.private_key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - _BACKDATING)
        .not_valid_after(now + _LIFETIME)
        .add_extension(x509.BasicConstraints(is_ca, None), critical=True)
        .add_extension(usage, critical=True)
    )


def _general_name(host: str) -> x509.GeneralName:
    try:
        return x509.IPAddress(ipaddress.ip_address(host))
    except ValueError:
        return x509.DNSName(host)


def _create_once(directory: Path, create: Callable[[], Files]) -> Path:
    """Creates the directory with the files that ``create`` returns, unless the directory exists.

    The files are written to a temporary directory that is then renamed, so that they all appear at once. Returns the
    directory.
    """
    if not directory.exists():
        with tempfile.TemporaryDirectory(dir=directory.parent) as temporary:
            staged = Path(temporary, "files")
            staged.mkdir(0o700)
            for name, content in create().items():
                (staged / name).touch(0o600)
                (staged / name).write_bytes(content)
            try:
                staged.rename(directory)
            except OSError:
                if not directory.exists():  # Otherwise, a concurrent call has created it.
                    raise
    return directory
