"""A scripted enrollment port in the test's process, for responses and times that a real gateway does not produce."""

import base64
import contextlib
import hashlib
import http.server
import json
import ssl
import threading
import time
from datetime import datetime, timezone

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

SECRET = "S" * 43


def encode(content):
    return base64.urlsafe_b64encode(content).decode().rstrip("=")


def decode(text):
    return base64.urlsafe_b64decode(text + "==")


def pin_of(ca_pem):
    key = x509.load_pem_x509_certificate(ca_pem.encode()).public_key()
    info = key.public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
    return encode(hashlib.sha256(info).digest())


def with_addresses(token, *addresses):
    """Returns the join token with other enrollment addresses."""
    prefix, _, rest = token.split(".", 2)
    return ".".join([prefix, encode(",".join(addresses).encode()), rest])


class FakeEnrollment:
    """Serves TLS with the given development certificates, and issues credentials for node 1 of the namespace alpha."""

    def __init__(self, files):
        self.ca = (files.certs / "gateway" / "ca.pem").read_text()
        self.served_ca = self.ca
        self.clock_offset = 0
        self.lifetime = 3600
        self.uris = ["spiffe://example.org/ns/alpha/node/1"]
        self.fields = {}
        """The fields that replace those of a successful reply."""
        self.respond = None
        """A function that receives the handler of a POST request and writes the response, or None to issue."""
        self.paths = []
        self.claims = []
        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), _Handler)
        self._server.daemon_threads = False
        self._server.fake = self
        self._server.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self._server.tls.load_cert_chain(files.certs / "gateway" / "cert.pem", files.certs / "gateway" / "key.pem")
        self.port = self._server.server_port
        self.target = f"localhost:{self.port}"
        self.pod_token = f"rollcall1.{encode(self.target.encode())}.alpha.{pin_of(self.ca)}"
        self.token = f"{self.pod_token}.abcdefghijkl.{SECRET}"
        self._thread = threading.Thread(target=self._server.serve_forever, args=(0.005,))
        self._thread.start()

    def refuse(self, status, error, message="refused by the fake gateway"):
        self.respond = lambda handler: handler.reply(status, json.dumps({"error": error, "message": message}))

    def close(self):
        self._server.shutdown()
        self._server.server_close()
        self._thread.join()

    def issue(self, jwk):
        x, y = (int.from_bytes(decode(jwk[name]), "big") for name in "xy")
        now = int(time.time()) + self.clock_offset
        name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "node")])
        key = ec.EllipticCurvePublicNumbers(x, y, ec.SECP256R1()).public_key()
        validity = [datetime.fromtimestamp(seconds, timezone.utc) for seconds in (now, now + self.lifetime)]
        uris = map(x509.UniformResourceIdentifier, self.uris)
        builder = x509.CertificateBuilder(name, name, key, x509.random_serial_number(), *validity)
        builder = builder.add_extension(x509.SubjectAlternativeName(uris), False)
        certificate = builder.sign(ec.generate_private_key(ec.SECP256R1()), hashes.SHA256())
        claims = {"iat": now, "exp": now + self.lifetime, "serial": certificate.serial_number}
        return {
            "identity": "node/1",
            "certificate": certificate.public_bytes(serialization.Encoding.PEM).decode(),
            "token": f"e30.{encode(json.dumps(claims).encode())}.e30",
            "bundle": self.ca,
            "gateway_ca": self.ca,
            "targets": ["localhost:1"],
            "enroll_addresses": [self.target],
            "version": "1",
            "renew_after": self.lifetime // 2,
            "a_future_field": True,
            **self.fields,
        }


class _Handler(http.server.BaseHTTPRequestHandler):
    def setup(self):
        self.request = self.server.tls.wrap_socket(self.request, server_side=True, do_handshake_on_connect=False)
        super().setup()

    def handle(self):
        with self.request, contextlib.suppress(OSError):  # Clients abort connections on purpose.
            super().handle()

    def do_GET(self):
        self.server.fake.paths.append(self.path)
        self.reply(200, self.server.fake.served_ca)

    def do_POST(self):
        fake = self.server.fake
        fake.paths.append(self.path)
        header, claims, _ = self.rfile.read(int(self.headers["Content-Length"])).decode().split(".")
        respond = fake.respond
        fake.claims.append(json.loads(decode(claims)))
        if respond:
            respond(self)
        else:
            self.reply(200, json.dumps(fake.issue(json.loads(decode(header))["jwk"])))

    def reply(self, status, text, *headers):
        head = [f"HTTP/1.1 {status} Status", f"Content-Length: {len(text.encode())}", *headers]
        self.wfile.write("\r\n".join([*head, "", text]).encode())
