"""Runs each client and command on two Debian machines, and checks what the status says about the node's address."""

import os
import re
import shlex
import unittest
from typing import Dict, Iterable

from harness import eventually, long_form, needs
from machines import Machine, Shell

GATEWAY_IP, OTHER_IP, NEW_IP = "198.18.1.2", "198.18.2.2", "198.18.2.3"
LOST = f"this machine no longer has the advertised address {OTHER_IP}"

# The file that Debian's installer writes on a machine without a fixed address.
DEBIAN_HOSTS = """127.0.0.1\tlocalhost
127.0.1.1\t{name}.example.org\t{name}

# The following lines are desirable for IPv6 capable hosts
::1     localhost ip6-localhost ip6-loopback
ff02::1 ip6-allnodes
ff02::2 ip6-allrouters
"""

# A member is unready, with its own reason, while the file "busy" exists.
JAVA = """
import io.rollcall.client.*;

public class Member {
    public static void main(String[] args) throws Exception {
        GatewayClient client = GatewayClient.builder().build();
        ClusterMember member = client.join(NodeDescription.of(client.localAddress(), 5000));
        member.start(start -> {});
        for (; ; Thread.sleep(200)) {
            member.setReady(!new java.io.File("busy").exists(), "compacting");
        }
    }
}
"""
PRELUDE = "import asyncio, os, time, rollcall, rollcall.aio, rollcall.legacy\n"
PYTHON = """
client = rollcall.GatewayClient()
member = client.join(client.local_address(), 5000)
member.report_ready(member.wait_for_start())
while not time.sleep(0.2):
    member.set_ready(not os.path.exists("busy"), reason="compacting")
"""
ASYNCIO = """
async def main():
    async with rollcall.aio.GatewayClient() as client:
        member = client.join(await client.local_address(), 5000)
        await member.report_ready(await member.wait_for_start())
        while not await asyncio.sleep(0.2):
            member.set_ready(not os.path.exists("busy"), reason="compacting")
asyncio.run(main())
"""
SERVICE = """
client = rollcall.GatewayClient()
client.register(client.local_address(), 5000)
time.sleep(3600)
"""
# These are the steps of torchrun's handler, apart from those that need torch.
TORCHRUN = """
from rollcall.torchrun._rendezvous import Job, Rendezvous, await_local_address
client = rollcall.GatewayClient()
job = Job("job", min_agents=1, max_agents=1, last_call_timeout=0, join_timeout=600)
Rendezvous(client, (await_local_address(client, 600), 5000), job).next_round()
time.sleep(3600)
"""
LEGACY = "V/bin/python -m rollcall.legacy --gateway-host gateway --node-id 1 --port 5000"
RUN = "rollcall run --address :5000 --check true"
SERVER = "sh -c 'touch $ROLLCALL_DATA/rows; exec sleep 3600'"
RUN_MEMBER = f"mkdir -p volume; exec {RUN} --volume volume --members 1 -- {SERVER}"
RUN_JAVA = f"echo {shlex.quote(JAVA)} > Member.java; java -cp 'gateway-client/cli/target/lib/*' Member.java"


def python(program: str) -> str:
    return f"V/bin/python -c {shlex.quote(PRELUDE + program)}"


UNREADY, FAILED = rf"(?s)cannot serve.*{LOST}", rf"(?s)reported a failure.*{LOST}"
WARNING = f"advertises the address {OTHER_IP}, which its machine has lost"

# Each client has a namespace of its own name. The values are the bootstrap policy, the command, and the status while
# the address is lost.
CLIENTS = {
    "java": ("when-empty", RUN_JAVA, UNREADY),
    "python": ("when-empty", python(PYTHON), UNREADY),
    "asyncio": ("when-empty", python(ASYNCIO), UNREADY),
    "legacy": ("when-empty", LEGACY, UNREADY),
    "legacy-once": ("once", LEGACY, WARNING),
    "service": ("once", python(SERVICE), WARNING),
    "torchrun": ("once", python(TORCHRUN), WARNING),
    "register": ("once", "rollcall register --address :5000", WARNING),
    "run-member": ("once", RUN_MEMBER, UNREADY),
    "run-service": ("once", f"{RUN} -- sleep 3600", FAILED),
}
WITH_OWN_READINESS = ("java", "python", "asyncio")


def ready_at(ip: str) -> str:
    """Matches a status without any issue."""
    return rf"(?s)\A(?!.*(warning|problem):).*\bready +{re.escape(ip)}:"


@long_form
@needs("iproute2", "ip")
@unittest.skipUnless(os.geteuid() == 0, "creating network namespaces needs root on Linux")
class AddressesTest(unittest.TestCase):
    def setUp(self) -> None:
        router = Machine(self)
        self.gateway = self.debian("gateway", router, GATEWAY_IP)
        self.other = self.debian("other", router, OTHER_IP)
        self.other.run(f"echo {GATEWAY_IP} gateway >> /etc/hosts")
        self.gateway.run("rollcall-gateway init --dns-name gateway")
        self.gateway.start("rollcall-gateway serve").await_text("Gateway ready")

    def debian(self, name: str, router: Machine, ip: str) -> Machine:
        machine = Machine(self)
        machine.run(f"hostname {name}; echo '{DEBIAN_HOSTS.format(name=name)}' > /etc/hosts")
        machine.connect_to(router, ip.rpartition(".")[0])
        return machine

    def create(self, namespace: str, policy: str = "once") -> str:
        """Returns a join token."""
        command = f"rollcall namespace create {namespace} --bootstrap-policy {policy} --join-token --uses 2"
        return re.search(r"\S{60,}", self.gateway.run(command))[0]

    def start(self, machine: Machine, namespace: str, token: str, command: str) -> Shell:
        machine.run(f"rollcall enroll {token} --credentials {namespace}")
        return machine.start(f"export ROLLCALL_CREDENTIALS={namespace}; {command}")

    def start_clients(self, machine: Machine) -> None:
        for name, (policy, command, _) in CLIENTS.items():
            self.start(machine, name, self.create(name, policy), command)

    def await_status(self, patterns: Dict[str, str]) -> None:
        """Each key holds the arguments of one ``rollcall status`` on the gateway's machine."""
        for arguments, pattern in patterns.items():
            with self.subTest(arguments):
                self.await_output(f"rollcall status {arguments} --timeout 60s", pattern)

    def await_output(self, command: str, pattern: str) -> None:
        try:
            eventually(lambda: re.search(pattern, self.gateway.run(command)), pattern)
        except AssertionError as e:
            self.fail(f"{e}\n{self.gateway.run(command)}")

    def await_all(self, names: Iterable[str], pattern: str) -> None:
        self.await_status(dict.fromkeys(names, pattern))

    def move(self, old: str, new: str) -> None:
        self.other.run(
            f"ip address del {old}/24 dev eth0; ip address add {new}/24 dev eth0; ip route add default via 198.18.2.1"
        )

    def test_each_client_on_the_gateways_machine_advertises_the_address_of_the_default_route(self) -> None:
        self.start_clients(self.gateway)
        self.await_all(CLIENTS, ready_at(GATEWAY_IP))

    def test_the_default_route_is_found_without_a_packet_and_only_for_the_machines_own_name(self) -> None:
        self.gateway.run(f"rollcall enroll {self.create('alpha')} --credentials alpha")
        program = """
for target in "gateway", "gateway.example.org", "localhost", "127.0.1.1":
    print(rollcall.GatewayClient(target, "alpha").local_address())
"""
        # IPv6 would send packets of its own.
        self.gateway.run("[ ! -d /proc/sys/net/ipv6 ] || sysctl -qw net.ipv6.conf.eth0.disable_ipv6=1")
        counters = "grep eth0 /proc/net/dev | awk '{ print $11 }'"
        before = self.gateway.run(counters)
        self.assertEqual([GATEWAY_IP] * 2 + ["127.0.0.1"] * 2, self.gateway.run(python(program)).split())
        self.assertIn("was registered", self.gateway.run("rollcall doctor --credentials alpha --register"))
        self.assertEqual(before, self.gateway.run(counters))

        self.gateway.run("ip route del default")
        self.assertEqual(["127.0.0.1"] * 4, self.gateway.run(python(program)).split())

    def test_a_loopback_address_is_reported_by_each_command_while_another_node_is_remote(self) -> None:
        token = self.create("alpha")
        self.start(self.gateway, "alpha", token, "rollcall register --address 127.0.0.1:5000")
        both_ports = ("alpha", "--credentials alpha")
        self.await_all(both_ports, ready_at("127.0.0.1"))
        doctor = "rollcall doctor --credentials alpha --timeout 60s"
        self.assertNotIn("loopback", self.gateway.run(doctor))

        # The second machine's own server would answer a connection to node 1.
        self.other.run(f"rollcall enroll {token} --credentials alpha")
        self.other.start("V/bin/python -um http.server 5000").await_text("Serving")
        self.assertIn("cannot reach node 1 at 127.0.0.1:5000", self.other.run(doctor))

        remote = self.other.start("echo $$ > pid; exec rollcall register --credentials alpha --address :5000")
        remote.await_text("staying registered")
        warning = "advertises the loopback address 127.0.0.1"
        self.await_all(both_ports, warning)
        for machine in self.gateway, self.other:
            self.assertIn(warning, machine.run(doctor))

        self.other.run("kill $(cat pid)")
        self.await_all(both_ports, ready_at("127.0.0.1"))

    def test_the_status_of_each_client_shows_a_lost_address_until_it_returns(self) -> None:
        # With this setting, a socket can be bound to the address even after the machine has lost it.
        self.other.run("sysctl -qw net.ipv4.ip_nonlocal_bind=1")
        self.start_clients(self.other)
        self.await_all(CLIENTS, ready_at(OTHER_IP))
        self.other.run("touch busy")
        self.await_all(WITH_OWN_READINESS, "compacting")

        self.move(OTHER_IP, NEW_IP)
        self.await_status({name: pattern for name, (_, _, pattern) in CLIENTS.items()})

        self.move(NEW_IP, OTHER_IP)
        self.await_all(CLIENTS.keys() - WITH_OWN_READINESS, ready_at(OTHER_IP))
        self.await_all(["legacy"], r"leader +ready")
        self.await_all(WITH_OWN_READINESS, r"(?s)cannot serve.*compacting")
        self.other.run("rm busy")
        self.await_all(WITH_OWN_READINESS, ready_at(OTHER_IP))

    def test_a_member_keeps_a_saved_loopback_address(self) -> None:
        self.gateway.run("ip route del default")
        self.run_member_once("127.0.0.1")
        self.gateway.run("ip route add default via 198.18.1.1")
        member = self.gateway.start(f"export ROLLCALL_CREDENTIALS=alpha; {RUN_MEMBER}")
        member.await_text("other machines cannot reach this node at the loopback address 127.0.0.1")
        self.await_all(["alpha"], ready_at("127.0.0.1"))

    @needs("a kernel with IPv6", "/proc/sys/net/ipv6")
    def test_a_member_waits_for_its_saved_address_while_its_machine_has_only_ipv6(self) -> None:
        self.run_member_once(GATEWAY_IP)
        self.gateway.run(
            f"ip address del {GATEWAY_IP}/24 dev eth0; ip address add fd00::2/64 dev eth0 nodad;"
            " ip route add default via fd00::1"
        )
        member = self.gateway.start(f"export ROLLCALL_CREDENTIALS=alpha; {RUN_MEMBER}")
        member.await_text("has only the address fd00::2")
        self.gateway.run(f"ip address add {GATEWAY_IP}/24 dev eth0")
        self.await_all(["alpha"], ready_at(GATEWAY_IP))

    def run_member_once(self, ip: str) -> None:
        """Leaves a volume with the saved address on the gateway's machine."""
        member = self.start(self.gateway, "alpha", self.create("alpha"), f"echo $$ > pid; {RUN_MEMBER}")
        self.await_all(["alpha"], ready_at(ip))
        self.gateway.run("kill $(cat pid)")
        member.finish()
