"""Reads the fields of a certificate that the client checks: identity, validity period and public key."""

import base64
import functools
import hashlib
import re
import ssl
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import List, Tuple

from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

_BEGIN = "-----BEGIN CERTIFICATE-----"
_BLOCK = re.compile(rf"{_BEGIN}[A-Za-z0-9+/=\s]*-----END CERTIFICATE-----", re.ASCII)


@dataclass(frozen=True)
class Certificate:
    """An X.509 certificate (RFC 5280)."""

    not_before: datetime
    not_after: datetime
    uris: Tuple[str, ...]
    issuer: str
    """The common name of the issuing CA, or an empty string if the CA has none."""
    is_ephemeral: bool
    """Whether the subject shows that an ephemeral join token enrolled the node."""
    public_key_info: bytes
    pem: str
    """The certificate as PEM text, generated from the parsed certificate instead of copied from the input.

    Pass this text to a TLS library, not the original input. The library's parser could read a malformed input
    differently, and then use another certificate than the one that this client has checked (E3).
    """

    @functools.cached_property
    def key_fingerprint(self) -> str:
        """The SHA-256 hash of ``public_key_info`` in base64url, by which the gateway identifies a key."""
        return base64.urlsafe_b64encode(hashlib.sha256(self.public_key_info).digest()).decode().rstrip("=")


def pem_blocks(text: str) -> List[str]:
    """Returns the text's CERTIFICATE blocks, in order and unparsed. Raises ValueError if a block is incomplete."""
    blocks = _BLOCK.findall(text)
    if len(blocks) != text.count(_BEGIN):
        raise ValueError("a PEM block is incomplete")
    return [ssl.DER_cert_to_PEM_cert(ssl.PEM_cert_to_DER_cert(block)) for block in blocks]


def certificates(pem: str) -> List[Certificate]:
    """Parses PEM text and returns its certificates, in order. Raises ValueError if any certificate is malformed."""
    return [parse(ssl.PEM_cert_to_DER_cert(block)) for block in pem_blocks(pem)]


def parse(der: bytes) -> Certificate:
    """Parses a DER-encoded certificate. Raises ValueError if it is malformed."""
    try:
        parsed = x509.load_der_x509_certificate(der)
        names = [each.value for each in parsed.extensions if isinstance(each.value, x509.SubjectAlternativeName)]
        issuers = parsed.issuer.get_attributes_for_oid(x509.NameOID.COMMON_NAME)
        units = parsed.subject.get_attributes_for_oid(x509.NameOID.ORGANIZATIONAL_UNIT_NAME)
        return Certificate(
            _time(parsed, "not_valid_before"),
            _time(parsed, "not_valid_after"),
            tuple(names[0].get_values_for_type(x509.UniformResourceIdentifier)) if names else (),
            str(issuers[0].value) if issuers else "",
            any(unit.value == "ephemeral-node" for unit in units),
            parsed.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo),
            parsed.public_bytes(Encoding.PEM).decode(),
        )
    except Exception as e:  # The exceptions of cryptography have no common base class, and differ between versions.
        raise ValueError("the data is not an X.509 certificate") from e


def _time(certificate: x509.Certificate, name: str) -> datetime:
    """Reads a time attribute of the certificate, such as ``not_valid_after``.

    Version 42 of the package ``cryptography`` added the suffix ``_utc`` to these attributes, so both names are tried.
    """
    value: datetime = getattr(certificate, f"{name}_utc", None) or getattr(certificate, name)
    return value.replace(tzinfo=timezone.utc)
