"""Runs the sections of client-cases.txt on files, variables and text as people save or type them."""

import base64
import os
import random
import re
import ssl
import unittest
from unittest import mock

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec, ed25519
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, pkcs7

from harness import cases, untrusted_files
from rollcall import CredentialsError, GatewayClient, NodeCredentials
from rollcall._internal.base import input_text
from rollcall._internal.base.description import NodeDescription
from rollcall._internal.credentials import pem
from rollcall._internal.credentials.files import read_file
from rollcall._internal.enrollment import environment


def block(label):
    return f"-----BEGIN {label}-----\nAAAA\n-----END {label}-----\n"


def key_text(key):
    return key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()


def code_points(text):
    return re.sub("<([0-9A-F]+)>", lambda match: chr(int(match[1], 16)), text)


CHANGES = {
    "bare": str.rstrip,
    "bom": lambda text: "\ufeff" + text,
    "crlf": lambda text: text.replace("\n", "\r\n"),
    "cr": lambda text: text.replace("\n", "\r"),
    "indented": lambda text: re.sub("(?m)^(?=.)", "    ", text),
    "commented": lambda text: re.sub("(?m)^(?=.)", "# ", text),
    "cut": lambda text: re.sub("-----END.*", "", text),
    "headless": lambda text: re.sub("-----BEGIN.*", "", text),
    "dashes": lambda text: text.replace("-----BEGIN", "\u2013\u2013-BEGIN"),
    "nbsp": lambda text: text.replace(" ", "\u00a0"),
    "lower": lambda text: text.replace("BEGIN", "begin").replace("END C", "end C"),
    "unpadded": lambda text: text.replace("=", ""),
    "quoted": lambda text: f'"{text.strip()}"\n',
    "der": lambda text: base64.b64decode(re.sub("-----.*-----", "", text)),
    "utf16": lambda text: text.encode("utf-16"),
    "utf16le": lambda text: text.encode("utf-16-le"),
    "legacy": lambda text: text.replace("CERTIFICATE", "X509 CERTIFICATE"),
    "trusted": lambda text: text.replace("CERTIFICATE", "TRUSTED CERTIFICATE"),
    "pkcs7": lambda text: pkcs7.serialize_certificates(
        [x509.load_pem_x509_certificate(text.encode())], Encoding.PEM
    ).decode(),
}


class InputsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.files = untrusted_files()
        cls.directory = cls.files.copy_of_node(1, "inputs")
        cls.originals = {name: (cls.directory / name).read_text() for name in ("cert.pem", "key.pem", "token.jwt")}
        cls.originals["ca.pem"] = (cls.files.certs / "gateway" / "ca.pem").read_text()
        cls.parts = {
            "leaf": cls.originals["cert.pem"],
            "key": cls.originals["key.pem"],
            "token": cls.originals["token.jwt"].strip() + "\n",
            "ca": cls.originals["ca.pem"],
            "issuer": (cls.files.certs / "alpha" / "ca.pem").read_text(),
            "p256": key_text(ec.generate_private_key(ec.SECP256R1())),
            "p521": key_text(ec.generate_private_key(ec.SECP521R1())),
            "ed25519": key_text(ed25519.Ed25519PrivateKey.generate()),
            "encrypted": block("ENCRYPTED PRIVATE KEY"),
            "request": block("CERTIFICATE REQUEST"),
            "crl": block("X509 CRL"),
        }

    def part(self, description):
        name, *changes = description.split(":")
        content = self.parts[name]
        for change in changes:
            content = CHANGES[change](content)
        return content if isinstance(content, bytes) else content.encode()

    @cases("credential-files")
    def test_credential_files(self, file, parts, cause):
        for name, text in self.originals.items():
            (self.directory / name).write_text(text)
        (self.directory / file).write_bytes(b"".join(map(self.part, parts.split())))
        if cause:
            pattern = re.escape(cause).replace(r"\*", r"\d+")
            self.assertRaisesRegex(CredentialsError, pattern, GatewayClient, "localhost:1", self.directory)
            return
        with GatewayClient("localhost:1", self.directory) as client:
            self.assertEqual(1, client.node_id)
        material = NodeCredentials.from_directory(self.directory)._read()
        material.load_into(ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))
        authorities = [each for each in parts.split() if "commented" not in each] if file == "ca.pem" else ["ca"]
        self.assertEqual(
            [self.part(each.split(":")[0] + ":der") for each in authorities], pem.certificates(material.ca_certificates)
        )

    def test_blocks_survive_any_way_of_joining_them(self):
        choose = random.Random(1)
        for _ in range(300):
            names = choose.choices(["leaf", "ca", "issuer"], k=choose.randint(1, 5))
            spellings = [
                [name, *choose.sample(["bare", "bom", "crlf", "indented"], choose.randint(0, 3))] for name in names
            ]
            glue = [b"", b"\n", b" ", b"subject=CN = x", b"\n# a comment\n", self.part("key:bare")]
            content = b"".join(self.part(":".join(each)) + choose.choice(glue) for each in spellings)
            self.assertEqual([self.part(f"{name}:der") for name in names], pem.certificates(content), spellings)

    def test_a_file_is_read_up_to_its_limit(self):
        file = self.directory / "large"
        file.write_bytes(bytes(1 << 20))
        self.assertEqual(1 << 20, len(read_file(file)))
        file.write_bytes(bytes((1 << 20) + 1))
        self.assertRaisesRegex(CredentialsError, "larger than the limit of 1 MiB", read_file, file)

    @cases("variables")
    def test_variables(self, value, meaning):
        with mock.patch.dict(os.environ, ROLLCALL_CREDENTIALS=code_points(value)):
            directory = environment._named_directory()
        self.assertEqual(meaning, directory and str(directory))

    def test_a_variable_that_is_not_utf8_is_refused(self):
        with mock.patch.dict(os.environ, ROLLCALL_CREDENTIALS=os.fsdecode(b"gr\xfcn")):
            self.assertRaisesRegex(ValueError, "is not UTF-8", input_text.variable, "ROLLCALL_CREDENTIALS")

    @cases("printable-text")
    def test_printable_text(self, text, result):
        metadata = {"a": code_points(text)}
        if result == "accepted":
            self.assertEqual(metadata, dict(NodeDescription(("10.0.0.1", 1), (), metadata, True).metadata))
        else:
            self.assertRaisesRegex(ValueError, "non-printable", NodeDescription, ("10.0.0.1", 1), (), metadata, True)
