"""The node's P-256 key, which signs enrollment requests."""

import base64
import json
from pathlib import Path
from typing import Any, Mapping

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, utils

from rollcall._internal.base.errors import CredentialsError
from rollcall._internal.credentials import pem


def generate_key() -> bytes:
    """Returns a new private key in PEM format."""
    return ec.generate_private_key(ec.SECP256R1()).private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )


class NodeKey:
    """A private key. ``path`` is the source of the PEM text, and is used only in the message of a CredentialsError."""

    def __init__(self, path: Path, content: bytes) -> None:
        try:
            key = pem.private_key(content)
        except ValueError as e:
            raise CredentialsError(f"{path} {e}; enroll in an empty directory") from e
        if not isinstance(key, ec.EllipticCurvePrivateKey) or not isinstance(key.curve, ec.SECP256R1):
            raise CredentialsError(f"{path} cannot be used for enrollment (expected: a P-256 key, as unencrypted PEM)")
        self.private_key = key

    @property
    def public_key_info(self) -> bytes:
        """The DER-encoded SubjectPublicKeyInfo."""
        return self.private_key.public_key().public_bytes(
            serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo
        )

    @property
    def jwk(self) -> Mapping[str, str]:
        """The public key as a JSON Web Key (RFC 7518 §6.2)."""
        point = self.private_key.public_key().public_numbers()
        return {"kty": "EC", "crv": "P-256", "x": _encode_integers(point.x), "y": _encode_integers(point.y)}

    def sign(self, claims: Mapping[str, Any], **header: object) -> bytes:
        """Returns a compact JWS (RFC 7515)."""
        header["alg"] = "ES256"
        signed = ".".join(base64url(json.dumps(part).encode()) for part in (header, claims))
        signature = self.private_key.sign(signed.encode(), ec.ECDSA(hashes.SHA256()))
        return f"{signed}.{_encode_integers(*utils.decode_dss_signature(signature))}".encode()


def base64url(content: bytes) -> str:
    return base64.urlsafe_b64encode(content).decode().rstrip("=")


def _encode_integers(*values: int) -> str:
    """Encodes coordinates or a signature. Each integer has 32 bytes, even with leading zeros (RFC 7518 §3.4)."""
    return base64url(b"".join(value.to_bytes(32, "big") for value in values))
