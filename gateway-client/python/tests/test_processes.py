"""Verifies what the README states about worker processes and about long calls that hold the GIL."""

import subprocess
import sys

from harness import ROOT, SHORT_LEASES, TIMEOUT, GatewayCase, code_blocks, e2e, long_form

# A function of PyDLL holds the GIL, and a function of CDLL releases it.
LONG_CALL = """
import ctypes, sys
from rollcall import GatewayClient
with GatewayClient(*sys.argv[2:]) as client, client.register("10.0.0.1", 5000) as session:
    before = session.registration
    getattr(ctypes, sys.argv[1])(None).sleep(2 * int(before.node_timeout))
    session._heartbeat()
    print(session.state.value, session.registration.incarnation == before.incarnation)
"""


@e2e
class ProcessTest(GatewayCase):
    def python(self, *arguments):
        command = [sys.executable, *arguments, self.shared(SHORT_LEASES).target, self.node(1)]
        return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, timeout=TIMEOUT).stdout

    @long_form
    def test_long_call_loses_the_lease_only_if_it_holds_the_gil(self):
        self.assertEqual("registered True\n", self.python("-c", LONG_CALL, "CDLL"))
        self.assertEqual("registered False\n", self.python("-c", LONG_CALL, "PyDLL"))

    @long_form
    def test_readme_example_with_a_spawned_worker(self):
        (program,) = code_blocks(ROOT / "gateway-client" / "python" / "README.md", "Worker processes and long calls")
        path = self.files.directory / "train.py"
        path.write_text(program)
        self.assertEqual("node 1 has trained with [1]\n", self.python(path))
