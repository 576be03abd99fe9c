"""Simulates machines, routers and NATs with Linux namespaces. Requires root, and never uses the real host's network."""

import logging
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from harness import ROOT, TIMEOUT, eventually

# The init script of a machine. Its final cat exits when its input closes, at the latest when the test process exits.
# The kernel then kills all other processes of the machine. Until then, the shell reaps orphans.
_BOOT = """
for directory in /run /var/lib /dev/shm; do mount -t tmpfs tmpfs $directory; done
mkdir /run/etc /run/etc-work
mount -t overlay overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/etc-work /etc
for directory in /etc/rollcall /etc/wireguard; do mkdir -p $directory; mount -t tmpfs -o mode=700 tmpfs $directory; done
rm -f /etc/hosts /etc/resolv.conf
echo 127.0.0.1 localhost > /etc/hosts
echo nameserver 127.0.0.1 > /etc/resolv.conf # grpcio would wait for an unreachable name server.
sysctl -qw net.ipv4.ip_forward=0
ip link set lo up
echo started
cat
exit
"""


class Shell:
    """Commands that are running on a machine."""

    def __init__(self, command, home, environment):
        self._file = Path(tempfile.mkdtemp(dir=home)) / "output"
        with self._file.open("w") as output:
            self.process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=environment
            )

    @property
    def output(self):
        return self._file.read_text()

    def await_text(self, text):
        eventually(lambda: text in self.output or self.process.poll() is not None, f"the output contains '{text}'")
        assert text in self.output, self.output

    def finish(self, exit_code=0, timeout=TIMEOUT):
        """Waits for the commands to exit with the code, and returns their output."""
        assert self.process.wait(timeout) == exit_code, f"exit code {self.process.returncode}: {self.output}"
        return self.output.strip()


class Machine:
    """Has its own network, host name, processes, /etc, /run, /var/lib and home directory, until the test ends."""

    def __init__(self, test):
        directory = tempfile.TemporaryDirectory(prefix="rollcall-machine")
        test.addCleanup(directory.cleanup)
        self.home = Path(directory.name)
        self._environment = {
            "HOME": directory.name,
            "TMPDIR": directory.name,
            "PATH": f"{ROOT}/scripts:{os.environ['PATH']}",
            "PYTHONPATH": os.environ.get("PYTHONPATH", ""),
            "PYTHONDONTWRITEBYTECODE": "1",
            "OPENBLAS_NUM_THREADS": "1",
            "ROLLCALL_SKIP_BUILD": "true",
        }
        (self.home / "gateway-client").symlink_to(ROOT / "gateway-client")
        self._shells = []
        command = ["unshare", "--net", "--uts", "--pid", "--mount-proc", "--kill-child", "bash", "-ec", _BOOT]
        self._init = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        test.addCleanup(self._power_off)
        test.assertEqual("started\n", self._init.stdout.readline())

    def start(self, commands):
        """Starts a shell in the home directory. V/bin/python stands for the interpreter of the tests."""
        pid = self._init.pid
        enter = ["nsenter", f"--target={pid}", "--mount", "--net", "--uts", f"--pid=/proc/{pid}/ns/pid_for_children"]
        script = "cd\n" + commands.replace("V/bin/python", sys.executable)
        self._shells.append(Shell([*enter, "bash", "-ec", script], self.home, self._environment))
        return self._shells[-1]

    def run(self, commands):
        return self.start(commands).finish()

    def connect_to(self, router, prefix):
        """Adds the interface eth0 with the address PREFIX.2, and a default route through the router at PREFIX.1."""
        port = f"lan{self._init.pid}"
        link = f"ip link add eth0 netns {self._init.pid} type veth peer name {port} netns {router._init.pid}"
        subprocess.run(link.split(), check=True)
        router.run(f"ip address add {prefix}.1/24 dev {port}; ip link set {port} up; sysctl -qw net.ipv4.ip_forward=1")
        self.run(f"ip address add {prefix}.2/24 dev eth0; ip link set eth0 up; ip route add default via {prefix}.1")

    def _power_off(self):
        self._init.communicate(timeout=TIMEOUT)
        for shell in self._shells:
            shell.process.wait(TIMEOUT)
            if shell.output:
                logging.info("%s: %s\n%s", self.home.name, shell.process.args[-1], shell.output)
