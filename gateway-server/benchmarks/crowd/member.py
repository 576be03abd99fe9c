"""The Python member of crowd.py: member.py CREDENTIALS JAVA_MEMBERS

Reads the commands that Crowd.java has executed, and prints a line when this member has seen their effect. This program
also runs with the client of a baseline, so it uses only the public API.
"""

import sys

import rollcall

FIRST_PORTS = {"form": 10_000, "update": 20_000}
"""The lowest port of the Java members after each command."""
TIMEOUT = 300


def wait_for_members(member, count, port):
    member.wait_for_view(lambda view: sum(node.port >= port for node in view.nodes.values()) == count, timeout=TIMEOUT)


def main(credentials, java_members):
    with rollcall.GatewayClient(credentials=credentials) as client:
        member = client.join("127.0.0.1", 7000)
        member.report_ready(member.wait_for_start(timeout=TIMEOUT), timeout=TIMEOUT)
        print("started", flush=True)
        for command in sys.stdin:
            wait_for_members(member, int(java_members), FIRST_PORTS[command.strip()])
            print("seen", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
