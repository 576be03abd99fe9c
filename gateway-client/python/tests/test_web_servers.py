"""Runs the README's program for pre-forking web servers with gunicorn and each common type of worker."""

import contextlib
import http.client
import os
import signal
import subprocess
import sys
from pathlib import Path

from harness import ROOT, TIMEOUT, GatewayCase, code_blocks, eventually, long_form, needs, reserve_ports
from rollcall import GatewayClient, enroll

PACKAGES = ("gunicorn", "gevent", "uvicorn")
GEVENT = "import grpc.experimental.gevent; grpc.experimental.gevent.init_gevent()"
# Each worker creates a file once its own watch has a view, and answers each request with the nodes in that view.
APPLICATION = """
import os
from rollcall import GatewayClient

watch = GatewayClient().watch()
watch.wait_for_view(lambda view: view.nodes)
open(f"worker-{os.getpid()}", "w").close()

def wsgi(environ, start_response):
    start_response("200 OK", [])
    return [str(list(watch.view.nodes)).encode()]

async def asgi(scope, receive, send):
    if scope["type"] == "http":
        await send({"type": "http.response.start", "status": 200})
        await send({"type": "http.response.body", "body": str(list(watch.view.nodes)).encode()})
"""


def children(pid):
    return {int(child) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()}


@long_form
@needs(" ".join(f"python3-{it}" for it in PACKAGES), *(f"/usr/lib/python3/dist-packages/{it}" for it in PACKAGES))
class GunicornTest(GatewayCase):
    def setUp(self):
        super().setUp()
        name = f"managed-{self.namespace}"
        self.shared().administer("", name=name)
        self.token = self.shared().administer(f"/{name}/join-tokens", max_uses=2)["token"]
        self.directory = self.files.directory / name
        self.port = reserve_ports()
        self.observer = GatewayClient(credentials=enroll(self.token, self.directory / "observer"), timeout=TIMEOUT)
        self.addCleanup(self.observer.close)

    def serve(self, worker_type, application, preamble=""):
        (program,) = code_blocks(ROOT / "gateway-client" / "python" / "README.md", "Pre-forking web servers")
        (self.directory / "serve.py").write_text(
            program.replace("0.0.0.0", "127.0.0.1").replace("8000", str(self.port))
        )
        (self.directory / "app.py").write_text(preamble + APPLICATION)
        variables = {"ROLLCALL_JOIN_TOKEN": self.token, "ROLLCALL_CREDENTIALS": str(self.directory / "node")}
        command = [sys.executable, "serve.py", "--workers", "3", "--worker-class", worker_type, application]
        self.program = subprocess.Popen(
            command, cwd=self.directory, env={**os.environ, **variables}, start_new_session=True
        )
        self.addCleanup(self.kill)
        eventually(lambda: children(self.program.pid), "gunicorn has started")
        (self.master,) = children(self.program.pid)

    def kill(self):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.program.pid, signal.SIGKILL)
        self.program.wait()

    def await_workers(self, without=frozenset()):
        def are_running():
            workers = children(self.master)
            has_view = all((self.directory / f"worker-{pid}").exists() for pid in workers)
            return len(workers) == 3 and has_view and not workers & without

        eventually(are_running, "three workers have a view")
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=TIMEOUT)) as connection:
            connection.request("GET", "/")
            self.assertEqual(b"[2]", connection.getresponse().read())
        return children(self.master)

    def sessions(self):
        return [(node.port, node.incarnation) for node in self.observer.nodes()]

    def failed_nodes(self):
        with self.observer.watch() as watch:
            view = watch.wait_for_view(lambda _: True, timeout=TIMEOUT)
        return [node_id for node_id in view.all_nodes if node_id not in view.nodes]

    def assert_listed_while_serving(self, *server, stop=signal.SIGTERM):
        self.serve(*server)
        workers = self.await_workers()
        (session,) = self.sessions()
        self.assertEqual(self.port, session[0])

        for worker, ending in zip(workers, (signal.SIGTERM, signal.SIGKILL)):
            os.kill(worker, ending)
            workers = self.await_workers(without={worker})
            self.assertEqual([session], self.sessions())

        self.program.send_signal(signal.SIGHUP)
        self.await_workers(without=workers)
        self.assertEqual([session], self.sessions())

        self.program.send_signal(stop)
        self.assertEqual(0, self.program.wait(TIMEOUT))
        self.assertEqual(([], []), (self.sessions(), self.failed_nodes()))

    def test_sync_workers(self):
        self.assert_listed_while_serving("sync", "app:wsgi", stop=signal.SIGINT)

    def test_gthread_workers(self):
        self.assert_listed_while_serving("gthread", "app:wsgi")

    def test_gevent_workers(self):
        self.assert_listed_while_serving("gevent", "app:wsgi", GEVENT)

    def test_uvicorn_workers(self):
        self.assert_listed_while_serving("uvicorn.workers.UvicornWorker", "app:asgi")

    def test_a_killed_master_is_listed_as_failed(self):
        self.serve("sync", "app:wsgi")
        self.await_workers()
        os.kill(self.master, signal.SIGKILL)
        self.assertNotEqual(0, self.program.wait(TIMEOUT))
        self.assertEqual(([], [2]), (self.sessions(), self.failed_nodes()))
