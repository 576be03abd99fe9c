"""A minimal X.509 parser for the fields that the client checks: identity, validity period and public key."""

import ssl
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Iterator, List, Tuple

_COMMON_NAME = bytes.fromhex("550403")  # The DER encoding of OID 2.5.4.3.
_SUBJECT_ALTERNATIVE_NAME = bytes.fromhex("551d11")  # The DER encoding of OID 2.5.29.17.
_VERSION = 0xA0
_EXTENSIONS = 0xA3
_OBJECT_IDENTIFIER = 0x06
_OCTET_STRING = 0x04
_SEQUENCE = 0x30
_UTC_TIME = 0x17
_URI = 0x86

_BEGIN = "-----BEGIN CERTIFICATE-----"
_END = "-----END CERTIFICATE-----"


@dataclass(frozen=True)
class Certificate:
    """An X.509 certificate (RFC 5280)."""

    not_before: datetime
    not_after: datetime
    uris: Tuple[str, ...]
    issuer: str
    """The common name of the issuing CA, or an empty string if the CA has none."""
    public_key_info: bytes
    der: bytes


def certificates(pem: str) -> List[Certificate]:
    """Parses PEM text and returns its certificates, in order. Raises ValueError if any certificate is malformed."""
    parsed = []
    offset = pem.find(_BEGIN)
    while offset >= 0:
        end = pem.find(_END, offset)
        if end < 0:
            raise ValueError("the END CERTIFICATE line is missing")
        parsed.append(parse(ssl.PEM_cert_to_DER_cert(pem[offset : end + len(_END)])))
        offset = pem.find(_BEGIN, end)
    return parsed


def parse(der: bytes) -> Certificate:
    """Parses a DER-encoded certificate. Raises ValueError if it is malformed."""
    try:
        ((_, certificate),) = _elements(der)
        (_, signed), *_ = _elements(certificate)
        fields = [element for element in _elements(signed) if element[0] != _VERSION]
        # `fields` starts with serialNumber, signature, issuer, validity, subject and subjectPublicKeyInfo
        # (RFC 5280 §4.1).
        not_before, not_after = (_time(tag, value) for tag, value in _elements(fields[3][1]))
        uris = [uri for tag, value in fields[6:] if tag == _EXTENSIONS for uri in _uris(value)]
        public_key_info = _sequence(fields[5][1])
        issuer = _common_name(fields[2][1])
    except (IndexError, ValueError) as e:
        raise ValueError("the data is not an X.509 certificate") from e
    return Certificate(not_before, not_after, tuple(uris), issuer, public_key_info, der)


def _sequence(content: bytes) -> bytes:
    """Returns the DER encoding of a SEQUENCE with the given content."""
    if len(content) < 0x80:
        return bytes([_SEQUENCE, len(content)]) + content
    length = len(content).to_bytes((len(content).bit_length() + 7) // 8, "big")
    return bytes([_SEQUENCE, 0x80 | len(length)]) + length + content


def _common_name(name: bytes) -> str:
    for _, relative in _elements(name):
        for _, attribute in _elements(relative):
            (_, kind), (_, value) = _elements(attribute)
            if kind == _COMMON_NAME:
                return value.decode("utf-8", "replace")
    return ""


def _uris(extensions: bytes) -> Iterator[str]:
    ((_, sequence),) = _elements(extensions)
    for _, extension in _elements(sequence):
        parts = list(_elements(extension))
        if parts[0] == (_OBJECT_IDENTIFIER, _SUBJECT_ALTERNATIVE_NAME) and parts[-1][0] == _OCTET_STRING:
            ((_, names),) = _elements(parts[-1][1])
            for tag, name in _elements(names):
                if tag == _URI:
                    yield name.decode("ascii")


def _time(tag: int, value: bytes) -> datetime:
    text = value.decode("ascii")
    if tag == _UTC_TIME:
        text = ("19" if text[:2] >= "50" else "20") + text
    return datetime.strptime(text, "%Y%m%d%H%M%SZ").replace(tzinfo=timezone.utc)


def _elements(der: bytes) -> Iterator[Tuple[int, bytes]]:
    """Yields the tag and content of each element in a sequence of DER elements."""
    offset = 0
    while offset < len(der):
        tag, length, start = der[offset], der[offset + 1], offset + 2
        if length & 0x80:
            count = length & 0x7F
            length, start = int.from_bytes(der[start : start + count], "big"), start + count
        if start + length > len(der):
            raise ValueError("truncated DER element")
        yield tag, der[start : start + length]
        offset = start + length
