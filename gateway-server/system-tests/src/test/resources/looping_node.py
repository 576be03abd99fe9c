"""The Python form of LoopingNode.java: looping_node.py CREDENTIALS PORT RUN..."""

import socket
import sys
import time

from rollcall import GatewayClient


def check_peers(nodes, run):
    for node in nodes:
        if node.metadata["experiment"] != run:
            print("wrong peer", node, "in", run, flush=True)


def take_part(client, port, run):
    with client.join("127.0.0.1", port, metadata={"experiment": run}, run=run) as member:
        member.watch(listener=lambda view: check_peers(view.all_nodes.values(), run))
        with member.start() as start:
            check_peers(start.members, run)
        print("ready", run, "bootstrapped" if start.is_bootstrap else "joined", start.epoch, flush=True)
        time.sleep(int(input()) / 1000)


def main(credentials, port, *runs):
    with socket.create_server(("127.0.0.1", int(port))), GatewayClient(credentials=credentials) as client:
        for run in runs:
            take_part(client, int(port), run)


main(*sys.argv[1:])
