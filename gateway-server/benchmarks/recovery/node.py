"""A node of the recovery benchmark: node.py ROLE CREDENTIALS [ARGUMENT]

Prints one line per event, which begins with the time of the system-wide monotonic clock. This program also runs with
the client of a baseline, so it uses only the public API.
"""

import contextlib
import socket
import sys
import time

import rollcall

HOST = "127.0.0.1"
POLL_INTERVAL = 0.01


def report(event):
    print(time.monotonic(), event, flush=True)


def serve(listener):
    while True:
        with listener.accept()[0] as peer, contextlib.suppress(ConnectionError):  # A probe does not read.
            peer.sendall(b"+")


def admits(member):
    """Returns whether a member accepts a new node. The node list is not enough, because a member that was just killed
    is still listed, and its restarted process opens the port before it is ready.
    """
    try:
        with socket.create_connection((HOST, member.port), 1) as connection:
            return connection.recv(1) == b"+"
    except OSError:
        return False


def bootstrap_forever(client):
    listener = socket.create_server((HOST, 0))
    if client.join(*listener.getsockname()).wait_for_start().is_bootstrap:
        report("bootstrapping")
    serve(listener)


def join(client, port):
    listener = socket.create_server((HOST, int(port)))
    member = client.join(*listener.getsockname())
    report("joining")
    while True:
        try:
            start = member.wait_for_start()
            if start.is_bootstrap or any(map(admits, start.members)):
                member.report_ready(start)
                break
            time.sleep(0.1)
        except rollcall.EpochEndedError:
            report("retrying")
    report("ready")
    serve(listener)


def register(client, last_event):
    listener = socket.create_server((HOST, 0))
    session = client.register(*listener.getsockname())
    if last_event == "updated":
        time.sleep(1)
        session.update(metadata={"version": "2"})
        while not any(node.metadata for node in client.nodes()):
            time.sleep(POLL_INTERVAL)
    report(last_event)
    serve(listener)


def watch(client):
    """Reports each new status of a node. It polls, because the client of an older build may have no view iterator."""
    watched, previous = client.watch(), set()
    while watched.view is None:
        time.sleep(POLL_INTERVAL)
    report("snapshot")
    while True:
        current = {(node.incarnation, node.status) for node in watched.view.all_nodes.values()}
        for _, status in current - previous:
            report(status)
        previous = current
        time.sleep(POLL_INTERVAL)


if __name__ == "__main__":
    role, credentials, *arguments = sys.argv[1:]
    if role == "enroll":
        rollcall.enroll(sys.stdin.read().strip(), credentials)
    else:
        roles = {"bootstrap": bootstrap_forever, "join": join, "register": register, "watch": watch}
        roles[role](rollcall.GatewayClient(credentials=credentials), *arguments)
