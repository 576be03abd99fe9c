"""Reads PEM and DER files (RFC 7468) as the Java client's package ``io.rollcall.pem`` does, with the same messages.

Every block of a file is read, or the file is refused with the block's name. The functions raise ValueError with a
message that follows the file's name, and that never includes key material.
"""

import base64
import re
from typing import List, NamedTuple, Tuple, Union

from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, load_der_private_key, pkcs7

from rollcall._internal.base import input_text

# This also matches a boundary whose hyphens an editor has changed, so that its block is refused instead of skipped.
_BOUNDARY = re.compile(r"[-\u2010-\u2015]{2,5}(BEGIN|END) ([A-Z0-9][A-Z0-9 .#+/]{0,63})[-\u2010-\u2015]{0,5}")
_COMMENT = re.compile(r"(?<![^\r\n])[ \t\ufeff]*#[^\r\n]*")
# A line of an encoded DER object. Outside a block, it shows that the boundaries were changed beyond recognition.
_ENCODED_OBJECT = re.compile(r"M[A-Za-z0-9+/]{59}")
_CERTIFICATES = ("CERTIFICATE", "X509 CERTIFICATE", "PKCS7")
_KEYS = ("PRIVATE KEY", "EC PRIVATE KEY", "RSA PRIVATE KEY")
_SEQUENCE = 0x30
_OBJECT_IDENTIFIER = b"\x06"

PrivateKey = Union[ec.EllipticCurvePrivateKey, rsa.RSAPrivateKey, ed25519.Ed25519PrivateKey]


class _Block(NamedTuple):
    label: str
    line: int
    body: str = ""

    def __str__(self) -> str:
        return f"the block '{self.label}' at line {self.line}"

    def damaged(self, problem: str) -> ValueError:
        return ValueError(f"is damaged: {self} {problem}")

    def der(self) -> bytes:
        try:
            text = "".join(self.body.split())
            return base64.b64decode(text if "=" in text else text + "=" * (-len(text) % 4), validate=True)
        except ValueError:
            raise self.damaged("is not valid base64") from None


def certificates(content: bytes) -> List[bytes]:
    """Returns at least one certificate in DER, in file order. The certificates themselves are not validated."""
    is_der = len(content) > 1 and content[0] == _SEQUENCE and content[1] & 0xFC == 0x80  # No UTF-8 text starts so.
    blocks = [] if is_der else _blocks(content)
    objects = _split(content) if is_der else [block.der() for block in blocks if block.label in _CERTIFICATES]
    found = [certificate for der in objects for certificate in _unwrap(der)]
    if not found:
        raise ValueError(f"contains no certificate (expected a 'BEGIN CERTIFICATE' PEM block{_labels(blocks)})")
    _refuse_others(blocks, "certificate")
    return found


def private_key(content: bytes) -> PrivateKey:
    """Returns the file's only unencrypted private key."""
    if content[:1] == bytes([_SEQUENCE]) and not content.isascii():
        raise ValueError("is DER, but must be PEM")
    blocks = _blocks(content)
    encrypted = {b for b in blocks if b.label == "ENCRYPTED PRIVATE KEY" or "Proc-Type: 4,ENCRYPTED" in b.body}
    keys = [block for block in blocks if block.label in _KEYS and block not in encrypted]
    if not keys:
        raise ValueError(
            "contains an encrypted private key, which is not supported; decrypt it with 'openssl pkey -in OLD -out NEW'"
            if encrypted
            else f"contains no private key (expected a 'BEGIN PRIVATE KEY' PEM block{_labels(blocks)})"
        )
    der = keys[0].der()
    for other in keys[1:]:
        if other.der() != der:
            raise ValueError(f"contains a second private key in {other}; keep only one")
    _refuse_others(blocks, "private key")
    try:
        key = load_der_private_key(der, None)
    except (ValueError, TypeError, UnsupportedAlgorithm):
        key = None
    if not isinstance(key, (ec.EllipticCurvePrivateKey, rsa.RSAPrivateKey, ed25519.Ed25519PrivateKey)):
        raise ValueError(f"contains no usable private key: {keys[0]} is damaged or has an unsupported key type")
    return key


def _blocks(content: bytes) -> List[_Block]:
    """Returns all blocks, in linear time. A block need not start on its own line, as in files that were joined."""
    text = _COMMENT.sub("", input_text.decode(content)).replace("\r\n", "\n").replace("\r", "\n")
    boundaries, blocks = _BOUNDARY.finditer(text), []
    line, counted, skipped_from = 1, 0, 0
    for begin in boundaries:
        line, counted = line + text.count("\n", counted, begin.start()), begin.start()
        block = _Block(begin[2], line)
        if begin[0] != f"-----BEGIN {block.label}-----":
            raise block.damaged("has no BEGIN line" if begin[1] == "END" else "needs five hyphens around its name")
        _require_no_object(text, skipped_from, begin.start())
        end = next(boundaries, None)
        if end is None or end[0] != f"-----END {block.label}-----":
            raise block.damaged("has no END line")
        blocks.append(block._replace(body=text[begin.end() : end.start()]))
        skipped_from = end.end()
    if blocks:
        _require_no_object(text, skipped_from, len(text))
    return blocks


def _require_no_object(text: str, start: int, end: int) -> None:
    if found := _ENCODED_OBJECT.search(text, start, end):
        line = 1 + text.count("\n", 0, found.start())
        raise ValueError(
            f"is damaged: the block around line {line} has no valid BEGIN line; check its hyphens, spaces and capitals"
        )


def _refuse_others(blocks: List[_Block], expected: str) -> None:
    """Refuses a block that is neither a certificate nor a key, because its author may expect that it has an effect."""
    for block in blocks:
        if block.label not in _CERTIFICATES and not block.label.endswith(("PRIVATE KEY", " PARAMETERS")):
            raise ValueError(f"contains {block}, which cannot be used as a {expected}")


def _labels(blocks: List[_Block]) -> str:
    labels = list(dict.fromkeys(block.label for block in blocks))[:5]
    return f"; found {', '.join(labels)}" if labels else ""


def _bounds(der: bytes, offset: int) -> Tuple[int, int]:
    """Returns where the content of the DER value at the offset starts and ends."""
    first = int.from_bytes(der[offset + 1 : offset + 2], "big")
    start = offset + 2 + max(0, first - 0x80)
    return start, start + (first if first < 0x80 else int.from_bytes(der[offset + 2 : start], "big"))


def _split(content: bytes) -> List[bytes]:
    """Splits a file into its DER objects, which may be separated by line breaks."""
    objects, offset = [], 0
    while offset < len(content):
        _, end = _bounds(content, offset)
        if content[offset] in b"\r\n":
            offset += 1
        elif content[offset] == _SEQUENCE and end <= len(content):
            objects.append(content[offset:end])
            offset = end
        else:
            raise ValueError(f"is damaged: it starts as DER, but has no DER object at byte {offset}")
    return objects


def _unwrap(der: bytes) -> List[bytes]:
    """Returns the certificates in a PKCS#7 structure, which starts with its type, or else the object itself."""
    if not der.startswith(_OBJECT_IDENTIFIER, _bounds(der, 0)[0]):
        return [der]
    try:
        return [each.public_bytes(Encoding.DER) for each in pkcs7.load_der_pkcs7_certificates(der)]
    except (ValueError, UnsupportedAlgorithm) as e:
        raise ValueError("is damaged: cannot parse its PKCS#7 certificates") from e
