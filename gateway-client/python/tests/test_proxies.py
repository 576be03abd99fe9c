"""Tests that calls, enrollment, renewal and diagnosis all use the same proxy."""

import base64
import contextlib
import os
import re
import shutil
import socket
import socketserver
import subprocess
import threading
import traceback
from unittest import mock

from fake_enrollment import with_addresses
from harness import TIMEOUT, GatewayCase, eventually, long_form, needs, reserve_ports, untrusted_files
from rollcall import EnrollmentError, GatewayClient, GatewayError, enroll
from test_enrollment_faults import FakeEnrollmentCase, without_retries
from test_renewal import make_due


class _Refusal(socketserver.StreamRequestHandler):
    def handle(self):
        head = ""
        while line := self.rfile.readline().strip():
            head += line.decode() + "\n"
        user = re.search("Proxy-Authorization: Basic (.*)", head)
        self.server.requests.append((head.split()[1], user and base64.b64decode(user[1]).decode()))
        self.wfile.write(b"HTTP/1.1 %d Refused\r\n\r\n" % self.server.status)


class ProxyRuleTest(FakeEnrollmentCase):
    """The proxy refuses every request, and nothing listens at the targets."""

    def setUp(self):
        super().setUp()
        self.proxy = socketserver.TCPServer(("127.0.0.1", 0), _Refusal)
        self.proxy.status = 403
        self.address = f"127.0.0.1:{self.proxy.server_address[1]}"
        self.url = f"http://{self.address}"
        threading.Thread(target=self.proxy.serve_forever, args=(0.005,)).start()
        self.addCleanup(self.proxy.server_close)
        self.addCleanup(self.proxy.shutdown)

    def connect(self, target, **environment):
        """Makes three connections: for a call, its diagnosis and an enrollment. Returns the two errors."""
        self.proxy.requests = []
        with mock.patch.dict(os.environ, environment, clear=True):
            with GatewayClient(target, untrusted_files().node(1), timeout=TIMEOUT) as client:
                with self.assertRaises(GatewayError) as call:
                    client.stats()
            with without_retries(), self.assertRaises(EnrollmentError) as enrollment:
                enroll(with_addresses(self.server.token, target), self.directory, timeout=TIMEOUT)
        return call.exception, enrollment.exception

    def assert_proxied(self, target, user=None):
        self.assertEqual({(target, user)}, set(self.proxy.requests))
        self.assertGreaterEqual(len(self.proxy.requests), 3)

    def test_all_connections_follow_the_same_variables(self):
        url, other = self.url, "http://127.0.0.1:1"
        for is_proxied, host, environment in (
            (True, "localhost", dict(http_proxy=url.upper() + "/")),
            (True, "[::1]", dict(https_proxy=url, http_proxy=other)),
            (True, "localhost", dict(grpc_proxy=url, https_proxy=other)),
            (False, "localhost", dict(grpc_proxy="", https_proxy=url)),
            (True, "localhost", dict(HTTPS_PROXY=url)),
            (True, "localhost", dict(HTTPS_PROXY=url, http_proxy=other)),
            (True, "localhost", dict(HTTPS_PROXY=other, https_proxy=url)),
            (False, "localhost", dict(HTTPS_PROXY=url, https_proxy="")),
            (False, "localhost", dict(HTTPS_PROXY=url, no_proxy="localhost")),
            (False, "localhost", dict(https_proxy=url, NO_PROXY="localhost")),
            (True, "localhost", dict(HTTPS_PROXY=url, NO_PROXY="localhost", no_proxy="example.org")),
            (True, "localhost", dict(HTTPS_PROXY=url, NO_PROXY="example.org, ")),
            (False, "localhost", dict(HTTPS_PROXY=url, NO_PROXY="*")),
            (False, "localhost", dict(HTTP_PROXY=url)),
            (False, "localhost", dict(https_proxy=f"https://{self.address}")),
            (False, "localhost", dict(https_proxy=url, no_proxy="example.org, HOST")),
            (False, "127.0.0.1", dict(https_proxy=url, no_grpc_proxy="127.0.0.0/8")),
            (True, "localhost", dict(https_proxy=url, no_proxy="127.0.0.0/8,.localhost,localhost:1,")),
            (True, "localhost", dict(https_proxy=url, no_grpc_proxy="", no_proxy="localhost")),
            (True, "unix", dict(https_proxy=url)),  # gRPC must not mistake this host for a URI scheme.
        ):
            with self.subTest(host=host, **environment):
                self.connect(f"{host}:1", **environment)
                if is_proxied:
                    self.assert_proxied(f"{host}:1")
                else:
                    self.assertEqual([], self.proxy.requests)

    def test_errors_name_the_proxy_but_not_its_password(self):
        for self.proxy.status in (407, 403, 503):
            for error in self.connect("gateway.invalid:1", https_proxy=f"http://ana:hidden%40@{self.address}"):
                self.assertRegex(str(error), rf"proxy {self.address} \(from https_proxy\).*status {self.proxy.status}")
                self.assertTrue(error.is_transient)
                self.assertNotIn("hidden", "".join(traceback.format_exception(type(error), error, None)))
            self.assert_proxied("gateway.invalid:1", "ana:hidden@")
        for error in self.connect("gateway.invalid:1", https_proxy="http://127.0.0.1:1"):
            self.assertRegex(str(error), "proxy 127.0.0.1:1 .*Connection refused")
            self.assertTrue(error.is_transient)


class ProxiedGatewayTest(GatewayCase):
    def test_the_addresses_of_an_excluded_name_are_excluded_too(self):
        gateway = self.shared()
        with socket.create_server(("127.0.0.1", 0)) as silent:
            port = silent.getsockname()[1]
            with (
                mock.patch.dict(os.environ, grpc_proxy="http://127.0.0.1:1", no_grpc_proxy="localhost"),
                mock.patch(
                    "rollcall._internal.base.hosts.resolve",
                    return_value=["127.0.0.1:1", f"127.0.0.1:{gateway.port}"],
                ),
            ):
                client = self.client(1, f"localhost:{port}")
                with client._connections.preferred() as connection:
                    client._connections.count_untried(connection, set(), TIMEOUT)
                    client._calls.record_missed_deadline(connection)
                self.assertEqual(0, client.stats().total_nodes)

    @contextlib.contextmanager
    def tinyproxy(self):
        """Yields the proxy's log. Meanwhile, only the proxy can resolve the gateway's name."""
        port = reserve_ports()
        config, log = (self.files.directory / f"tinyproxy.{suffix}" for suffix in ("conf", "log"))
        config.write_text(f'Port {port}\nListen 127.0.0.1\nBasicAuth ana secret\nLogFile "{log}"\nTimeout 600\n')
        process = subprocess.Popen(["tinyproxy", "-d", "-c", config])
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        eventually(lambda: log.exists() and "Accepting connections" in log.read_text(), "tinyproxy is ready")

        def look_up(host, *arguments, real=socket.getaddrinfo, **options):
            if host == "localhost":
                raise socket.gaierror()
            return real(host, *arguments, **options)

        with mock.patch.dict(os.environ, {"https_proxy": f"http://ana:secret@127.0.0.1:{port}"}, clear=True):
            with mock.patch("socket.getaddrinfo", look_up):
                yield log

    @long_form
    @needs("tinyproxy-bin", "tinyproxy")
    def test_a_node_enrolls_renews_and_diagnoses_through_tinyproxy(self):
        gateway, name = self.shared(), f"managed-{self.namespace}"
        gateway.administer("", name=name)
        token, directory = gateway.administer(f"/{name}/join-tokens")["token"], self.files.directory / name
        wrong_ca = self.files.copy_of_node(1, "wrong-ca-behind-proxy", self.namespace)
        shutil.copy(untrusted_files().certs / "gateway" / "ca.pem", wrong_ca)
        with self.tinyproxy() as log:
            enroll(token, directory)
            make_due(directory)
            issued = os.readlink(directory / "current")
            with GatewayClient(credentials=directory, timeout=TIMEOUT) as client:
                eventually(lambda: os.readlink(directory / "current") != issued, "the renewal")
                self.assertTrue(client.join("10.0.0.1", 5000).wait_for_start().is_bootstrap)
            self.assertEqual(3, log.read_text().count(f"CONNECT localhost:{gateway.enroll_port} "))
            self.assertIn(f"CONNECT {gateway.target} ", log.read_text())

            with self.assertRaisesRegex(GatewayError, "issued by CA '(?!unknown).*does not contain that CA") as raised:
                self.client_of(wrong_ca, gateway.target).stats()
            self.assertFalse(raised.exception.is_transient)

            os.environ["https_proxy"] = os.environ["https_proxy"].replace("secret", "wrong")
            self.assertRaisesRegex(GatewayError, "check the user and password", self.client(1, gateway.target).stats)
