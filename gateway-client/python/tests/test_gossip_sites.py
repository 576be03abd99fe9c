"""Runs the gossip example on several simulated machines, with default settings and the commands of the guides."""

import json
import logging
import os
import re
import statistics
import unittest
from pathlib import Path

import rollcall
from harness import ROOT, TIMEOUT, code_blocks, eventually, long_form, needs
from machines import Machine
from test_gossip_learning import EXAMPLE, needs_libraries

GUIDE = ROOT / "docs" / "guides" / "sites.md"
CREATE_KEY, START_HUB, ADD_PEER, START_TUNNEL = code_blocks(GUIDE, "Connect the sites with WireGuard")
CREATE_NAMESPACE, ENROLL, START_NODE = code_blocks(GUIDE, "Start the nodes")
# All machines share the cores, so the first call of a new JVM can exceed the default timeout.
STATUS, DOCTOR = (f"{line} --timeout 60s" for line in code_blocks(GUIDE, "Check the connections")[0].splitlines())
HOST_NETWORK, PUBLISHED_PORTS = code_blocks(GUIDE, "Run a node in Docker")
RUN_TIMEOUT = 5 * TIMEOUT

# The hub gets the lowest address. PySyncObj connects from the higher address to the lower one, so Raft works through
# the NATs if the hub leads. Only the gossip fails then, and that is the case which yields wrong results.
HUB_NETWORK, PRIVATE_NETWORK = "192.0.2", "192.168"
NAT = """
iptables -t nat -A POSTROUTING -o eth0 -j MASQUERADE --random
iptables -A FORWARD -i eth0 -m conntrack ! --ctstate ESTABLISHED,RELATED -j DROP
"""
# Podman runs without systemd or cgroups, for a user other than root. The image borrows the machine's programs.
DOCKER = f"""
[[ -e /sys/fs/cgroup/cgroup.controllers ]] || mount -t cgroup2 -o ro none /sys/fs/cgroup
printf '[containers]\\ndefault_ulimits = []\\ndefault_sysctls = []\\n' > containers.conf
mkdir -p image/etc; mkdir -m 1777 image/tmp; ln -s usr/lib usr/lib64 image
chown -R 1000:1000 node
id() {{ echo 1000; }}
docker() {{
  CONTAINERS_CONF=~/containers.conf podman --runtime crun --storage-driver vfs --cgroup-manager cgroupfs \\
    --events-backend file "$1" --cgroups disabled --log-driver k8s-file --env OPENBLAS_NUM_THREADS --rootfs \\
    --volume /usr:/usr:ro --volume /etc/alternatives:/etc/alternatives:ro --volume '{EXAMPLE}:/app:ro' --workdir /app \\
    --volume '{Path(rollcall.__file__).parent}:/client/rollcall:ro' --env PYTHONPATH=/client --dns 127.0.0.1 "${{@:2}}"
}}
"""


def without_tunnel(rounds):
    return START_NODE.replace(" --host TUNNEL-ADDRESS", "").replace("--rounds 120", f"--rounds {rounds}")


def results(node):
    return [json.loads(line) for line in re.findall(r"^\{.*\}$", node.output, re.MULTILINE)]


def accuracy(node):
    """Averages ten rounds, because the accuracy of one round depends on its random peers."""
    return round(statistics.mean(result["accuracy"] for result in results(node)[-10:]), 1)


def await_rounds(nodes, count):
    targets = {node: len(results(node)) + count for node in nodes}
    eventually(lambda: all(len(results(node)) >= targets[node] for node in nodes), f"{count} more rounds")


@long_form
@needs_libraries
@needs("iproute2 iptables", "ip", "iptables")
@unittest.skipUnless(os.geteuid() == 0, "creating network namespaces needs root on Linux")
class SitesTest(unittest.TestCase):
    def setUp(self):
        self.internet = Machine(self)
        self.internet.run(f"ip route add blackhole {PRIVATE_NETWORK}.0.0/16")
        self.hub = self.machine(self.internet, HUB_NETWORK)
        self.hub.run("rollcall-gateway init --dns-name gateway.example.org")
        self.hub.start("rollcall-gateway serve").await_text("Gateway ready")

    def machine(self, router, prefix):
        machine = Machine(self)
        machine.connect_to(router, prefix)
        machine.run(f"echo {HUB_NETWORK}.2 gateway.example.org hub.example.org >> /etc/hosts")
        return machine

    def routed_machines(self, count):
        return [self.machine(self.internet, f"198.19.{number}") for number in range(1, count + 1)]

    def machines_behind_nat(self, count):
        machines = []
        for number in range(1, count + 1):
            router = self.machine(self.internet, f"198.18.{number}")
            router.run(NAT)
            machines.append(self.machine(router, f"{PRIVATE_NETWORK}.{number}"))
        return machines

    def enroll(self, machines, namespace="study"):
        token = re.search(r"\S{60,}", self.hub.run(CREATE_NAMESPACE.replace("study", namespace)))[0]
        for machine in machines:
            machine.run(ENROLL.replace("JOIN-TOKEN", token))
        return machines

    def await_status(self, machine, pattern):
        eventually(lambda: re.search(pattern, machine.run(f"sleep 2; {STATUS}")), pattern, 2 * TIMEOUT)

    def await_healthy(self, count, namespace="study"):
        self.hub.run(f"rollcall status {namespace} --wait 60s --nodes {count}")

    def start_in_order(self, machines, command):
        """Makes the first machine the bootstrap node."""
        first = machines[0].start(command)
        first.await_text("accuracy")
        return [first, *(machine.start(command) for machine in machines[1:])]

    def final_accuracies(self, description, nodes, exit_code=0):
        for node in nodes:
            node.finish(exit_code, RUN_TIMEOUT)
        accuracies = list(map(accuracy, nodes))
        logging.info("Accuracy %s: %s", description, accuracies)
        return accuracies

    def connect_with_wireguard(self, addresses):
        self.hub.run("iptables -P FORWARD DROP")  # Docker sets this policy.
        hub_key = self.hub.run(CREATE_KEY)
        self.hub.run(START_HUB)
        for machine, address in addresses.items():
            if machine is not self.hub:
                key = machine.run(CREATE_KEY)
                self.hub.run(ADD_PEER.replace("MACHINE-PUBLIC-KEY", key).replace("TUNNEL-ADDRESS", address))
                machine.run(START_TUNNEL.replace("HUB-PUBLIC-KEY", hub_key).replace("TUNNEL-ADDRESS", address))

    @needs("wireguard-tools wireguard-go iputils-ping podman crun", "wg-quick", "ping", "podman", "crun")
    def test_nodes_behind_nat_fail_visibly_and_reach_the_accuracy_of_one_network_with_the_guide(self):
        sites = self.enroll([self.hub, *self.machines_behind_nat(4)])
        lab = self.enroll(self.routed_machines(5), "lab")

        nodes = self.start_in_order(sites, without_tunnel(rounds=50))
        await_rounds(nodes, 1)
        other_tenant = [machine.start(without_tunnel(rounds=120)) for machine in lab]
        await_rounds(other_tenant, 1)
        self.await_status(sites[1], r"(?s)(degraded|down).*Cannot fetch models from 192\.168\.")
        self.await_healthy(5, "lab")
        self.assertRegex(sites[1].run(DOCTOR), r"(?s)cannot reach node 3 at 192\.168\.2\.2:7100.*reached 1 of 4")
        one_network = self.final_accuracies("on one network", other_tenant)
        self.assertGreater(min(one_network), 90)
        self.assertLess(max(self.final_accuracies("behind NAT", nodes, exit_code=1)), 80)
        for node in nodes:
            self.assertIn("has mostly trained alone", node.output)

        addresses = {machine: f"10.77.0.{number}" for number, machine in enumerate(sites, 1)}
        self.connect_with_wireguard(addresses)
        # The two containers with published ports have the same address at their sites.
        containers = [HOST_NETWORK, PUBLISHED_PORTS, PUBLISHED_PORTS]
        commands = [START_NODE, START_NODE, *(DOCKER + command.replace("IMAGE", "~/image") for command in containers)]
        nodes = [site.start(text.replace("TUNNEL-ADDRESS", addresses[site])) for site, text in zip(sites, commands)]
        for node in nodes:
            node.await_text("accuracy")
        self.await_healthy(5)
        self.assertIn("reached 4 of 4 nodes", sites[1].run(DOCTOR))
        for value in self.final_accuracies("with the guide", nodes):
            self.assertAlmostEqual(statistics.mean(one_network), value, delta=1.5)

    def test_a_run_whose_bootstrap_node_is_behind_nat_fails_instead_of_hanging(self):
        sites = self.enroll(self.machines_behind_nat(2))
        first, second = self.start_in_order(sites, without_tunnel(rounds=120))
        self.await_status(sites[0], r"Cannot fetch models from 192\.168\.2\.2:7100")
        self.assertIn("Most members have been down or unreachable", first.finish(1, RUN_TIMEOUT))
        self.assertRegex(second.finish(1), "has not added this node|ended before this node joined")

    def test_a_slow_start_stays_ready_and_a_partitioned_node_is_unready_until_the_partition_heals(self):
        machines = self.enroll(self.routed_machines(3))
        command = without_tunnel(rounds=120).strip() + " --parts 3"
        nodes = [machines[0].start(command)]
        await_rounds(nodes, 8)
        self.await_healthy(1)
        nodes += [machine.start(command) for machine in machines[1:]]
        await_rounds(nodes, 3)

        # All nodes become unready, so the rounds continue only if unready nodes still vote.
        self.internet.run("iptables -A FORWARD -p tcp --dport 7101 -j DROP")
        self.await_status(machines[0], "(?s)0 of 3 ready.*Cannot fetch models")
        await_rounds(nodes, 2)
        self.internet.run("iptables -F FORWARD")
        self.await_healthy(3)

        # The first node loses Raft too, and reaches only the gateway.
        self.internet.run("iptables -A FORWARD -s 198.19.1.2 -d 198.19.0.0/16 -j DROP")
        self.await_status(machines[0], r"(?s)2 of 3 ready.*Cannot fetch models from 198\.19\.2\.2:7100, 198\.19\.3\.2")
        self.internet.run("iptables -F FORWARD")
        self.await_healthy(3)
        self.assertGreater(min(self.final_accuracies("after the partitions", nodes)), 90)

    def test_five_machines_loop_over_runs_without_a_pause(self):
        loop = code_blocks(ROOT / "docs" / "integrations" / "training.md", "Gossip learning")[1]
        machines = self.enroll(self.routed_machines(5))
        nodes = [machine.start(loop.replace("--rounds 60", "--rounds 30")) for machine in machines]
        self.assertGreater(min(self.final_accuracies("in the last run", nodes)), 90)
        rounds = [result["round"] for node in nodes for result in results(node)]
        self.assertEqual(3, rounds.count(1), "each run has one bootstrap node, which is alone in the first round")
