"""Reads the fields of a certificate that the client checks: identity, validity period and public key."""

import base64
import functools
import hashlib
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import List, Tuple

from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from . import pem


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


def certificates(content: bytes) -> List[Certificate]:
    """Parses a file's certificates, of which there is at least one. Raises ValueError as the module ``pem`` does."""
    return [parse(der) for der in pem.certificates(content)]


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
        raise ValueError("is damaged: cannot parse a certificate") from e


def _time(certificate: x509.Certificate, name: str) -> datetime:
    """Reads a time attribute of the certificate, such as ``not_valid_after``.

    Version 42 of the package ``cryptography`` added the suffix ``_utc`` to these attributes, so both names are tried.
    """
    value: datetime = getattr(certificate, f"{name}_utc", None) or getattr(certificate, name)
    return value.replace(tzinfo=timezone.utc)
