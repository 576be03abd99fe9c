"""A node of FaultMatrixIT, which accepts the same commands as ClientNode.java: client_node.py API TARGET CREDENTIALS"""

import asyncio
import logging
import sys

import rollcall
import rollcall.aio
from rollcall.legacy import GRPCGatewayClient

ADDRESS = ("127.0.0.1", 5000)


def describe(nodes, leader_id):
    """Each node is a tuple of its id, whether it is ready, and its metadata."""
    members = (
        f"{i}:{'ready' if is_ready else 'unready'}:{entries['version']}" for i, is_ready, entries in sorted(nodes)
    )
    return f"members={','.join(members)} leader={leader_id or 0}"


class Register(rollcall.SessionListener):
    CLIENT = rollcall.GatewayClient

    def __init__(self, target, credentials):
        self.client = self.CLIENT(target, credentials)
        self.lost_leases = 0

    def lease_lost(self):
        self.lost_leases += 1

    async def start(self, version):
        self.session = self.client.register(*ADDRESS, metadata={"version": version}, listener=self)
        self.watch = self.client.watch()
        self.epoch = self.session.registration.epoch
        return self.session.registration.is_bootstrap

    def update(self, version):
        self.session.update(metadata={"version": version})

    def view(self):
        if (view := self.watch.view) is None:
            return "none"
        nodes = [(node.id, not (node.joining or node.unready), node.metadata) for node in view.nodes.values()]
        return describe(nodes, view.leader_id)

    def state(self):
        return f"{self.session.state.name} epoch={self.epoch} lost-leases={self.lost_leases}"


class Join(Register):
    async def start(self, version):
        self.session = self.watch = self.client.join(*ADDRESS, metadata={"version": version}, listener=self)
        with self.session.start() as start:
            self.epoch = start.epoch
        return start.is_bootstrap

    def lead(self):
        self.session.report_leader(self.session.node_id, term=1)

    def ready(self, is_ready):
        self.session.set_ready(is_ready == "true")


class Aio(Join):
    CLIENT = rollcall.aio.GatewayClient

    async def start(self, version):
        self.session = self.watch = self.client.join(*ADDRESS, metadata={"version": version}, listener=self)
        async with self.session.start() as start:
            self.epoch = start.epoch
        return start.is_bootstrap

    def lead(self):
        self.session.report_leader(self.session.node_id)  # Reports without a term follow other rules (L5).


class Legacy:
    def __init__(self, target, credentials):
        host, port = target.split(":")
        self.client = GRPCGatewayClient(host, int(port), credentials=credentials)
        self.node_id = int(credentials.rpartition("-")[2])

    async def start(self, version):
        return self.client.discover_cluster(self.node_id, *ADDRESS, [], {"version": version})[0]

    def update(self, version):
        while self.client.register_node(self.node_id, *ADDRESS, [], {"version": version}) is None:
            logging.info("Repeating the update, because the legacy interface is synchronous")

    def lead(self):
        return self.client.update_leader(self.node_id)

    def view(self):
        nodes = [(node["node_id"], True, node["metadata"]) for node in self.client.get_nodes(exclude_self=False) or []]
        return describe(nodes, (self.client.get_leader() or {}).get("node_id"))

    def state(self):
        return "REGISTERED" if self.client.is_registered else "CLOSED"


async def main(api, target, credentials):
    node = {"REGISTER": Register, "JOIN": Join, "AIO": Aio, "LEGACY": Legacy}[api](target, credentials)
    while line := await asyncio.to_thread(sys.stdin.readline):
        tag, command, *arguments = line.split()
        if command == "start":
            reply = "bootstraps" if await node.start(*arguments) else "joins"
        else:
            reply = getattr(node, command)(*arguments)
        print(f"{tag} {reply}", flush=True)


if __name__ == "__main__":
    logging.basicConfig(level=logging.INFO)
    asyncio.run(main(*sys.argv[1:]))
